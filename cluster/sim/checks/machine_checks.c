/* cluster/sim/checks/machine_checks.c - checks each turn of a simulated peer and reports violations
 * to the oracle. */
#include "cluster/sim/checks/machine_checks.h"

#include "cluster/sim/checks/leader_checks.h"

#include <string.h>

/* To keep a turn short, a peer may send at most 2 MiB to each follower and apply at most 8 MiB of
 * entries. The last entry may exceed the limit. */
static const uint64_t SENT_MAX = (2u << 20) + ENTRY_BYTES_MAX + 4096;
static const uint64_t APPLIED_MAX = (8u << 20) + ENTRY_BYTES_MAX;

/* Check that no client is waiting for a reply from a peer that is not the leader. */
static void check_pending(struct machine *machine)
{
    const struct peer *peer = &machine->peer;
    if (peer_status(peer).role == LEADER || peer->pending_replies.count == 0 ||
        peer->disk_errno != 0)
        return;
    ORACLE_REPORT(&machine->world->oracle, CLIENTS_WAIT, .peer = machine->id,
                  .count = peer->pending_replies.count);
}

/* Report a peer that busy-loops instead of sleeping when it has nothing to do. */
static void check_sleeps(struct machine *machine, uint64_t local_ns, uint64_t due_ns)
{
    const struct peer *peer = &machine->peer;
    bool past = due_ns < local_ns || (due_ns == local_ns && peer->disk_errno != 0);
    bool idle = !machine->has_saved && !machine->has_received && peer->update.trace_count == 0;
    if (due_ns == 0 ? idle : past)
        ORACLE_REPORT(&machine->world->oracle, BUSY_LOOP, .peer = machine->id);
}

/* Check that a leader has actually sent all entries before each follower's next_index, and has
 * stayed within the per-turn limit. */
static void check_sent(struct machine *machine)
{
    const struct peer_status status = peer_status(&machine->peer);
    if (status.role != LEADER || machine->disk_errno != 0) return;
    if (machine->hooks != NULL) return; /* a peer with a bug may hold messages back */
    for (uint32_t id = 1; id <= machine->world->slots; id++) {
        if (machine->last_sent_index[id] == TIME_NEVER || status.followers[id].probing) continue;
        if (machine->bytes_sent[id] > SENT_MAX)
            ORACLE_REPORT(&machine->world->oracle, SENDS_TOO_MUCH, .peer = machine->id,
                          .count = machine->bytes_sent[id]);
        if (machine->last_sent_index[id] + 1 != status.followers[id].next_index)
            ORACLE_REPORT(&machine->world->oracle, ENTRIES_NOT_SENT, .peer = machine->id,
                          .other = id);
    }
}

/* Check the limits for received packets, cached entries and reads. */
static void check_limits(struct machine *machine, bool was_failing)
{
    struct world *world = machine->world;
    const struct peer *peer = &machine->peer;
    const struct peer_status status = peer_status(peer);
    if (was_failing && machine->has_received)
        ORACLE_REPORT(&machine->world->oracle, FAILED_DISK_IGNORED, .peer = machine->id);
    uint64_t needed = MIN_OF(status.last_applied, status.durable_index) + 1;
    if (peer->disk_errno == 0 && peer->log_cache.first_index < needed &&
        peer->log_cache.bytes > peer->config.cache_bytes)
        ORACLE_REPORT(&machine->world->oracle, CACHE_TOO_LARGE, .peer = machine->id,
                      .count = peer->log_cache.bytes);
    if (!machine->has_truncated && machine->bytes_read > SENT_MAX * world->slots + APPLIED_MAX)
        ORACLE_REPORT(&machine->world->oracle, READS_TOO_MUCH, .peer = machine->id,
                      .count = machine->bytes_read);
    if (peer->disk_errno == 0 && machine->inbox != NULL) world->counts[COUNT_TURN_FULL]++;
    if (status.last_applied < status.commit_index) world->counts[COUNT_APPLY_FULL]++;
}

void machine_check_commits(const struct machine *machine)
{
    struct peer_status status = machine_status(machine);
    oracle_check_commits(&machine->world->oracle, &status, machine->commit_seen);
}

void machine_check_match(struct machine *machine)
{
    const struct peer_status status = peer_status(&machine->peer);
    if (status.role != LEADER) return;
    if (machine->match_term != status.term) {
        machine->match_term = status.term;
        memset(machine->match_seen, 0,
               (machine->world->slots + 1u) * sizeof(machine->match_seen[0]));
    }
    for (uint32_t id = 1; id <= machine->world->slots; id++) {
        uint64_t match = status.followers[id].match_index;
        /* a match index starts again if its peer is removed and added */
        if (!peer_in(machine->match_members, id)) machine->match_seen[id] = 0;
        if (match == machine->match_seen[id] || id == machine->id) continue;

        oracle_check_match(&machine->world->oracle, &status, id, match, machine->match_seen[id]);
        machine->match_seen[id] = match;
    }
    machine->match_members = configuration_members(&status.configuration);
}

void machine_check_turn(struct machine *machine, uint64_t local_ns, uint64_t due_ns,
                        bool was_failing)
{
    check_pending(machine);
    check_sleeps(machine, local_ns, due_ns);
    check_limits(machine, was_failing);
    check_sent(machine);
    if (!was_failing) leader_checks_turn(machine);
}

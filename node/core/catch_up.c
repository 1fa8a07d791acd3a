/* node/core/catch_up.c - decides when the future voters are ready. Enough of those that stay must
 * reply (I8), and learners must catch up [T §4.2.1], because a voter that is far behind could delay
 * commits. So the leader first replicates in rounds. Each round sends what the leader had when the
 * round began, so the rounds get shorter if the learners are fast enough. */
#include "node/core/internal.h"

enum { ROUNDS_MAX = 10 };
/* how many election timeouts a learner may go without a reply, and without progress */
enum { SILENT_TIMEOUTS = 4, STUCK_TIMEOUTS = 50 };

/* ---- voters that stay ---- */

/* A reply that was already on its way may be from a peer that has died. So start a new round of
 * heartbeats, as for a read [T §6.4]. */
static void begin_poll(struct raft *raft)
{
    raft->change.poll_round = ++raft->reads.started;
    raft->change.deadline_ns = raft->now_ns + raft_patience_ns(raft);
    raft->change.catch_up.replied = 0;
    schedule_heartbeats(raft, raft->recipients);
}

enum change_outcome poll_voters(struct raft *raft)
{
    const struct membership_change *change = &raft->change;
    if (change->poll_round == 0) begin_poll(raft);

    /* the peers that do not vote yet will have to reply when they catch up */
    peer_set ready = peer_bit(raft->config.self) | ~raft->configuration.voters;
    for (uint32_t id = 1; id <= raft->config.slots; id++)
        if (raft->followers[id].echoed.number >= change->poll_round)
            ready |= peer_bit(id) & change->catch_up.replied;

    if (configuration_has_quorum(&change->target, ready)) return CHANGE_DONE;
    return raft->now_ns < change->deadline_ns ? CHANGE_PENDING : CHANGE_NO_QUORUM;
}

/* ---- learners ---- */

static void begin_round(struct raft *raft, peer_set learners)
{
    struct catch_up *round = &raft->change.catch_up;
    *round = (struct catch_up){ .rounds = round->rounds + 1,
                                .started_ns = raft->now_ns,
                                .index = raft->log.last_index,
                                .progress_ns = raft->now_ns };
    raft->change.stage = STAGE_CATCHING_UP;
    schedule_heartbeats(raft, learners);
}

/* Return CHANGE_DONE if the round is complete. A learner that has all entries must still reply,
 * because it may have died since. */
static enum change_outcome check_round(struct raft *raft, peer_set learners)
{
    struct catch_up *round = &raft->change.catch_up;
    uint64_t timeout_ns = raft_patience_ns(raft), progress = 0;
    bool is_complete = (learners & ~round->replied) == 0;

    for (uint32_t id = 1; id <= raft->config.slots; id++) {
        const struct follower *learner = &raft->followers[id];
        if (!peer_in(learners, id)) continue;

        uint64_t silent_ns = raft->now_ns - MAX_OF(learner->replied_ns, round->started_ns);
        if (silent_ns >= SILENT_TIMEOUTS * timeout_ns) return CHANGE_LEARNER_SILENT;
        is_complete &= learner->match_index >= round->index;
        progress += MIN_OF(learner->match_index, round->index) + learner->chunk_offset;
    }
    if (is_complete) return CHANGE_DONE;

    if (progress > round->progress) {
        round->progress = progress;
        round->progress_ns = raft->now_ns;
    }
    bool is_stuck = raft->now_ns - round->progress_ns >= STUCK_TIMEOUTS * timeout_ns;
    return is_stuck ? CHANGE_LEARNER_SLOW : CHANGE_PENDING;
}

enum change_outcome catch_up(struct raft *raft, peer_set learners)
{
    const struct catch_up *round = &raft->change.catch_up;
    if (raft->change.stage != STAGE_CATCHING_UP) begin_round(raft, learners);

    enum change_outcome outcome = check_round(raft, learners);
    bool was_short = raft->now_ns - round->started_ns < raft->config.election_min_ns;
    if (outcome != CHANGE_DONE || was_short) return outcome;
    if (round->rounds == ROUNDS_MAX) return CHANGE_LEARNER_SLOW;

    begin_round(raft, learners);
    return CHANGE_PENDING;
}

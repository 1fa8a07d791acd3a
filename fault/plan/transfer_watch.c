/* fault/plan/transfer_watch.c - compares the roles before and after a transfer. */
#include "fault/plan/transfer_watch.h"

#include "base/raft/time_scale.h"

static bool can_work(const struct expect_view *view, uint32_t leader, peer_set target)
{
    if (!peer_in(view->live, leader) || view->peer[leader].role != LEADER) return false;

    const struct configuration *configuration = &view->peer[leader].configuration;
    peer_set followers = 0;
    for (uint32_t id = 1; id <= view->slots; id++)
        if (peer_in(view->reaches[leader], id) && view->peer[id].leader == leader && id != leader)
            followers |= peer_bit(id);

    return (target & followers & configuration->voters) != 0 &&
           configuration_has_quorum(configuration, followers | peer_bit(leader));
}

void transfer_watch_add(struct transfer_watch *watch, const struct expect_view *view,
                        uint32_t leader, peer_set target, uint64_t due_ns)
{
    bool sees_roles = program_has(view->coverage.program, REPORTS_EACH_CHANGE) &&
                      coverage_has(view->coverage, STATE_BIT(TERM) | STATE_BIT(ROLE));
    if (!sees_roles || !can_work(view, leader, target)) return;

    if (watch->targets == 0 || watch->is_disturbed)
        *watch = (struct transfer_watch){ .term = view->peer[leader].term,
                                          .due_ns = due_ns,
                                          .worked = watch->worked,
                                          .failed = watch->failed + watch->is_overdue,
                                          .command_ns = watch->command_ns,
                                          .missed_line = watch->missed_line };
    watch->targets |= target;
}

static bool has_faults(const struct expect_view *view, peer_set members)
{
    struct cluster_facts facts = { 0 };
    expect_view_get_facts(view, &facts);

    for (uint32_t id = 1; id <= view->slots; id++) {
        if (!peer_in(members, id)) continue;
        if (!peer_in(view->live & ~view->kill_pending, id)) return true;

        uint64_t rate_ppm = view->peer[id].clock_rate_ppm;
        if (rate_ppm != 0 && rate_ppm != PPM) return true;
        for (uint32_t other = 1; other <= view->slots; other++)
            if (peer_in(members, other) && facts_fault(&facts, id, other).kind != FINDING_NONE)
                return true;
    }
    return false;
}

/* (TW3) */
static bool is_healthy(const struct expect_view *view, uint32_t leader_id)
{
    const struct peer_facts *leader = &view->peer[leader_id];
    peer_set members = configuration_members(&leader->configuration);
    bool has_own_commit =
        leader->commit_index == leader->last_index && leader->last_term == leader->term;
    if (!has_own_commit || has_faults(view, members)) return false;

    for (uint32_t id = 1; id <= view->slots; id++) {
        const struct peer_facts *peer = &view->peer[id];
        if (!peer_in(view->live, id)) continue;

        /* a removed peer that campaigns can depose any leader [T §4.2.3] */
        if (peer->term > leader->term) return false;
        bool has_caught_up = peer->leader == leader_id && peer->last_applied == leader->last_index;
        if (peer_in(members, id) && !has_caught_up) return false;
    }
    return true;
}

void transfer_watch_add_if_healthy(struct transfer_watch *watch, const struct expect_view *view,
                                   uint32_t leader, peer_set target, uint32_t line, uint64_t now_ns)
{
    state_set needed = STATE_BIT(TERM) | STATE_BIT(ROLE) | STATE_BIT(LOG) | STATE_BIT(COMMIT);
    uint32_t election_ms = view->coverage.election_ms;
    bool is_quiet = now_ns >= watch->command_ns + time_scale_wait(HEALTHY_AFTER_NS, election_ms);
    if (!is_quiet || !coverage_has(view->coverage, needed)) return;
    if (!can_work(view, leader, target) || !is_healthy(view, leader)) return;

    uint64_t due_ns = now_ns + time_scale_wait(HEALTHY_TRANSFER_DUE_NS, election_ms);
    watch->healthy = (struct healthy_transfer){ line, target, due_ns };
}

/* This runs before each command. So if the transfer is not yet due, that command may disturb it,
 * and it is not judged. */
static void judge_healthy_transfer(struct transfer_watch *watch, const struct expect_view *view,
                                   uint64_t now_ns)
{
    struct healthy_transfer transfer = watch->healthy;
    watch->healthy.line = 0;
    if (transfer.line == 0 || now_ns < transfer.due_ns) return;

    for (uint32_t id = 1; id <= view->slots; id++)
        if (peer_in(transfer.target & view->live, id) && view->peer[id].role == LEADER) return;
    watch->missed_line = transfer.line;
}

void transfer_watch_observe(struct transfer_watch *watch, const struct expect_view *view,
                            uint64_t now_ns)
{
    judge_healthy_transfer(watch, view, now_ns);

    for (uint32_t id = 1; id <= view->slots; id++) {
        const struct peer_facts *peer = &view->peer[id];
        if (!peer_in(watch->targets & view->live, id)) continue;

        if (peer->term == watch->term) {
            watch->is_overdue |= !watch->is_disturbed && now_ns >= watch->due_ns;
        } else if (peer->role == LEADER || peer->role == CANDIDATE) {
            watch->worked += !watch->is_disturbed; /* (TW1) */
            watch->is_overdue = false;             /* (TW2) */
            watch->targets = 0;
        }
    }
}

struct attempts transfer_watch_attempts(const struct transfer_watch *watch)
{
    return (struct attempts){ "transfer",
                              .tried = watch->worked + watch->failed + watch->is_overdue,
                              .worked = watch->worked };
}

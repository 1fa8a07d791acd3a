/* fault/plan/transfer_watch.c - compares the roles before and after a transfer. */
#include "fault/plan/transfer_watch.h"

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
                                          .failed = watch->failed + watch->is_overdue };
    watch->targets |= target;
}

void transfer_watch_observe(struct transfer_watch *watch, const struct expect_view *view,
                            uint64_t now_ns)
{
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

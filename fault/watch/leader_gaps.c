/* fault/watch/leader_gaps.c - measures how long a cluster has no leader. */
#include "fault/watch/leader_gaps.h"

#include "fault/expect/expect.h"

void leader_gaps_begin(struct leader_gaps *gaps, uint64_t now_ns)
{
    *gaps = (struct leader_gaps){ .last_ns = now_ns, .since_ns = now_ns };
}

void leader_gaps_advance(struct leader_gaps *gaps, uint64_t now_ns)
{
    now_ns = MAX_OF(now_ns, gaps->last_ns);

    if (gaps->has_leader) gaps->since_ns = now_ns;
    else gaps->total_ns += now_ns - gaps->last_ns;
    gaps->longest_ns = MAX_OF(gaps->longest_ns, now_ns - gaps->since_ns);

    gaps->last_ns = now_ns;
}

static bool has_working_leader(const struct expect_view *view)
{
    static const struct step leader = { .kind = STEP_WAIT, .expect = EXPECT_LEADER };
    if (view->failed_disks == 0)
        return expect_evaluate(view, &leader, &view->counts, NULL, 0) == TRUTH_MET;

    /* a peer whose disk has failed can neither lead nor support a leader, so leave it out */
    struct expect_view working = *view;
    working.live &= ~view->failed_disks;
    for (uint32_t id = 1; id <= view->slots; id++)
        working.reaches[id] &= peer_in(working.live, id) ? working.live : 0;

    return expect_evaluate(&working, &leader, &view->counts, NULL, 0) == TRUTH_MET;
}

void leader_gaps_update(struct leader_gaps *gaps, uint64_t now_ns, const struct expect_view *view)
{
    bool has_leader = has_working_leader(view);

    /* the time since the last update is a gap, unless it began and ended with the same leader */
    bool has_same_leader = gaps->has_leader && has_leader && view->counts.term == gaps->term;
    gaps->has_leader = has_same_leader;
    leader_gaps_advance(gaps, now_ns);

    gaps->has_leader = has_leader;
    if (!has_leader) return;

    /* the time before the first leader does not count */
    if (!gaps->has_had_leader) {
        gaps->total_ns = 0;
        gaps->longest_ns = 0;
    }

    gaps->has_had_leader = true;
    gaps->term = view->counts.term;
    gaps->since_ns = gaps->last_ns;
}

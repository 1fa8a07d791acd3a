/* fault/interpreter/interpreter_deadline.c - decides how long a step waits for the cluster.
 * Progress can renew a deadline, a livelock ends the wait before it, and the trial runs of the
 * shrinker have shorter ones.
 *
 * Progress cannot renew a deadline for more than ten minutes. Under a load, a follower can
 * advance forever and never arrive.
 *
 * If we cannot see whether a follower is catching up, `sim` assumes so for three heartbeats for
 * each operation so far, which is enough to go back through the whole log, and forward again. In
 * real time, you would have to wait that long, so `run` at most doubles the deadline unless it
 * sees the index of a lagging follower move. */
#include "fault/interpreter/interpreter_internal.h"

#include "base/raft/time_scale.h"

/* These times are for the usual election timeout. */
static const uint64_t SAMPLE_INTERVAL_NS = NS_PER_S;
static const uint64_t RENEWAL_NS = 10 * NS_PER_S;   /* to finish the step after the last progress */
static const uint64_t STEP_MAX_NS = 600 * NS_PER_S; /* a load can outrun a follower forever */
static const uint64_t HASTY_DEADLINE_NS = 2 * NS_PER_S; /* several elections fit into it */

/* A healthy cluster needs about 200 turns a second. The first number also allows for a heartbeat
 * and its reply every millisecond, and the second for a burst, such as a backlog of messages. */
enum { TURNS_PER_PEER_AND_MS = 2, LIVELOCK_TURNS = 20000 };

/* ---- watching a step ---- */

/* Return true if the nodes have been far busier than they need to be, since the step's last
 * advance. */
static bool is_too_busy(const struct interpreter *run, const struct expect_view *view)
{
    if (!run->backend->ends_livelocks) return false;
    if (run->has_load) return false; /* it can cause any number of turns */

    uint64_t elapsed_ms = (run->now_ns - run->last_advance.time_ns) / NS_PER_MS;
    uint64_t usual_turns = elapsed_ms * view->slots * TURNS_PER_PEER_AND_MS;
    return view->counts.turns - run->last_advance.turns > usual_turns + LIVELOCK_TURNS;
}

static void note_progress(struct interpreter *run, enum catch_up_progress progress)
{
    if (progress == CATCH_UP_SEEN) run->progress_ns = run->now_ns;
    if (progress == CATCH_UP_ASSUMED) run->doubtful_progress_ns = run->now_ns;
}

void interpreter_watch_progress(struct interpreter *run)
{
    const struct backend *backend = run->backend;
    bool is_watched = run->plan->renews_deadlines || backend->ends_livelocks;
    if (!is_watched || run->now_ns < run->next_sample_ns) return;

    struct expect_view view;
    backend->observe(backend->state, &view);
    bool is_first = run->next_sample_ns == run->step_start_ns;
    run->next_sample_ns = run->now_ns + interpreter_patience_ns(run, SAMPLE_INTERVAL_NS);

    enum catch_up_progress progress =
        catch_up_sample(&run->catch_up, &view, backend->evidence(backend->state),
                        backend->cluster_now(backend->state), run->is_renewed);
    if (run->plan->renews_deadlines) note_progress(run, progress);

    bool has_advanced =
        progress != CATCH_UP_NONE || view.counts.commits > run->last_advance.commits;
    if (is_first || has_advanced)
        run->last_advance = (struct advance){ run->now_ns, view.counts.turns, view.counts.commits };
    run->livelock_turns = is_too_busy(run, &view) ? view.counts.turns - run->last_advance.turns : 0;
}

/* ---- deadlines ---- */

/* Return how long to wait instead of `wait_ns`, which only a hasty run changes. */
static uint64_t shorten(const struct interpreter *run, uint64_t wait_ns)
{
    if (!run->backend->is_hasty) return wait_ns;
    return MIN_OF(wait_ns, interpreter_patience_ns(run, HASTY_DEADLINE_NS));
}

/* Return until when progress at `progress_ns` lets the step wait, which takes at most `max_ns`. */
static uint64_t renewed_deadline_ns(const struct interpreter *run, uint64_t progress_ns,
                                    uint64_t max_ns)
{
    if (progress_ns == run->step_start_ns) return run->step_start_ns;

    uint64_t renewal_ns = shorten(run, interpreter_patience_ns(run, RENEWAL_NS));
    return MIN_OF(progress_ns + renewal_ns, run->step_start_ns + max_ns);
}

bool interpreter_renew_deadline(struct interpreter *run, uint64_t within_ns)
{
    /* in real time, the user would have to sit through a whole repair */
    uint64_t max_ns = interpreter_patience_ns(run, STEP_MAX_NS);
    uint64_t grace_ns =
        run->backend->is_virtual ? MIN_OF(run->catch_up.repair_ns, max_ns) : 2 * within_ns;
    uint64_t certain_ns = renewed_deadline_ns(run, run->progress_ns, max_ns);
    uint64_t doubtful_ns = renewed_deadline_ns(run, run->doubtful_progress_ns, grace_ns);

    run->is_renewed = !interpreter_has_reached(run, MAX_OF(certain_ns, doubtful_ns));
    return run->is_renewed;
}

bool interpreter_gives_up_early(struct interpreter *run, uint64_t within_ns)
{
    if (run->livelock_turns > 0) return true;

    uint64_t short_ns = shorten(run, within_ns);
    if (short_ns == within_ns || !interpreter_has_reached(run, run->step_start_ns + short_ns))
        return false;
    return !interpreter_renew_deadline(run, within_ns);
}

void interpreter_describe_livelock(const struct interpreter *run, struct out *out)
{
    const struct backend *backend = run->backend;
    uint64_t elapsed_ms = (run->now_ns - run->last_advance.time_ns) / NS_PER_MS;
    out_add(out, "livelock: the nodes took %llu turns in %llums, but reported no commit",
            U(run->livelock_turns), U(elapsed_ms));

    const struct exchanges *exchanges = backend->evidence(backend->state)->exchanges;
    uint64_t since_ns = run->cluster_start_ns + run->last_advance.time_ns;
    struct peer_pair busiest = exchanges_busiest_pair(exchanges, since_ns);
    if (busiest.a == PEER_NONE) return;

    out_add(out, "; ");
    exchanges_describe(exchanges, busiest.a, busiest.b, out);
}

/* fault/random/random_crashes.c - generates a safety phase that leads a node through each kind of
 * turn that writes, with a crash at each of its points. Random faults reach the common turns, but
 * rarely those that replace a log. examples/5-crashes.plan is a written form of this phase. */
#include "fault/random/plan_generator.h"

/* A crash may already have repaired the conflict, so one round reaches only some of the points. */
enum { CONFLICT_ROUNDS = 3 };

/* Operations may fail during crashes, so the plan requires progress only between them. */
static void print_crashes_during(struct plan_generator *plan, const char *lines)
{
    emit(plan, "crash-points on\n%s\ncrash-points off", lines);
    generator_expect_progress(plan);
}

/* A leader appends entries that nobody gets, and returns after the others have replaced them. */
static void print_conflict(struct plan_generator *plan, bool needs_snapshot)
{
    char peer[16] = "leader"; /* without roles, one of the rounds probably finds the leader */
    if (!has(plan, ROLES)) snprintf(peer, sizeof(peer), "%u", random_between(plan, 1, plan->peers));

    emit(plan, "isolate %s", peer);
    emit_tail(plan, peer);
    generator_expect_progress(plan);

    if (needs_snapshot) {
        /* a node that takes no requests for snapshots may take one after enough writes */
        emit_writes(plan, has(plan, ROLES) ? "leader" : "random", 10,
                    has(plan, SNAPSHOTS) ? random_between(plan, 10, 60) : 600);
        if (has(plan, SNAPSHOTS)) emit(plan, "snapshot all nowait\nwait 100ms");
    }
    print_crashes_during(plan, "heal\nwait 1500ms");
}

static void print_elections_and_conflicts(struct plan_generator *plan)
{
    /* in the second election, the peers have a vote to lose */
    plan->target = has(plan, ROLES) ? "leader" : "random";
    print_crashes_during(plan, "wait 2s\nisolate @\nwait 2s\nheal\nwait 500ms");

    for (int round = 0; has(plan, CLIENTS) && round < CONFLICT_ROUNDS; round++)
        print_conflict(plan, false);
}

static void print_installs_and_compactions(struct plan_generator *plan)
{
    generator_expect_progress(plan);
    for (int round = 0; round < CONFLICT_ROUNDS; round++) print_conflict(plan, true);

    /* no peer repeats a request for a snapshot, so the plan must */
    emit(plan, "crash-points on\nrepeat 1\nevery 100ms put %u 1", generator_new_key(plan));
    if (has(plan, SNAPSHOTS)) emit(plan, "every 300ms snapshot all");
    emit(plan, "wait 3s\nend\ncrash-points off");
}

/* Grow the log by several pages, so that power cuts tear appends, and later writes follow the torn
 * ones. The snapshots come only at the end, so that one compaction removes several segments. */
static void print_long_log(struct plan_generator *plan)
{
    /* a leader that crashed would hold up the load */
    generator_expect_progress(plan);
    emit(plan, "load put 100/s keys 1 clients 8\ncrash-points on %s",
         has(plan, ROLES) ? "followers" : "minority");
    emit(plan, "wait {%s}ms", has(plan, SNAPSHOTS) ? "3000..5000" : "1000..1500");
    if (has(plan, SNAPSHOTS)) emit(plan, "repeat 1\nevery 300ms snapshot all\nwait 2s\nend");
    emit(plan, "load off\ncrash-points off");
    generator_expect_progress(plan);

    emit(plan, "kill all\nrestart all");
    generator_expect_progress(plan);
}

void generator_print_crash_tour(struct plan_generator *plan)
{
    /* the first part may use up the run's crashes, so both get to be first */
    bool has_snapshots = has(plan, CLIENTS) && (has(plan, SNAPSHOTS) || has(plan, INSTALLS));
    bool begins_with_snapshots = has_snapshots && chance(plan, 50);

    fputs("# a crash at each point of elections, conflicts and snapshots\n", plan->file);
    if (has(plan, CLIENTS) && chance(plan, 60)) print_long_log(plan);
    if (!begins_with_snapshots) print_elections_and_conflicts(plan);
    if (has_snapshots) print_installs_and_compactions(plan);
    if (begins_with_snapshots) print_elections_and_conflicts(plan);

    /* large values come last, because they slow down every later snapshot */
    if (plan->value_bytes_max != 0 && chance(plan, 40)) generator_print_torn_values(plan);
}

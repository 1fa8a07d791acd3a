/* tests/fault/scenario_test.c - each scenario of random plans often reaches the situation that it
 * aims at, wherever it stands in a plan, and a few hundred seeds reach all situations. */
#include "base/raft/time_scale.h"
#include "cluster/sim/probe.h"
#include "cluster/sim/runner.h"
#include "fault/random/random_plan.h"
#include "fault/random/situation_watch.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"
#include "tests/harness/skip.h"

#include <limits.h>
#include <string.h>

enum { LINES_MAX = 20000, SAMPLES_MIN = 5, PERCENT_MIN = 10 };
/* A scenario may end with its last fault, and leave the effect to the cluster. */
static const uint64_t AFTERMATH_NS = 500 * NS_PER_MS;

struct scorer {
    struct situation_watch watch;
    struct scenario {
        enum situation aim;
        uint32_t first_line;
    } by_line[LINES_MAX];
    uint32_t line; /* the highest so far, because `every` runs its line again */
    struct scenario current;
    uint64_t until_ns[SITUATION_END]; /* while a scenario can still score; 0 if none can */

    uint32_t tries[SITUATION_END], hits[SITUATION_END];
    struct reach_tally tally;
    struct virtual_nodes *repaired; /* the same nodes without their exposed bug, or NULL */
};

static enum situation find_situation(const char *name)
{
    for (uint32_t i = SITUATION_FIRST; i < SITUATION_END; i++)
        if (strcmp(situation_name(i), name) == 0) return i;
    fail_msg("there is no situation %s", name);
    return REACHED_NOTHING;
}

static void find_scenarios(struct scorer *scorer, char *text)
{
    struct scenario scenario = { 0 };
    for (uint32_t line = 1; text != NULL; line++) {
        const char *words = strsep(&text, "\n");
        char name[64];
        if (sscanf(words, "# a scenario that aims at %63s", name) == 1)
            scenario = (struct scenario){ find_situation(name), line };
        else if (words[0] == '#') scenario = (struct scenario){ 0 };

        assert_true(line < LINES_MAX);
        scorer->by_line[line] = scenario;
    }
}

static void enter_line(struct scorer *scorer, uint32_t line, uint64_t now_ns)
{
    struct scenario next = scorer->by_line[line];
    scorer->line = line;
    if (next.first_line == scorer->current.first_line) return;

    uint64_t *until_ns = &scorer->until_ns[scorer->current.aim];
    if (*until_ns != 0) *until_ns = now_ns + AFTERMATH_NS;
    scorer->current = next;
    scorer->tries[next.aim]++;
    scorer->until_ns[next.aim] = TIME_NEVER;
}

/* etcd rightly ignores most overtaken TimeoutNows, and so reports none. Unlike Ringside, this test
 * knows what etcd calls them. */
static void see_arrival(struct scorer *scorer, struct message_event message)
{
    bool has_type = strcmp(message.type, "MsgTimeoutNow") == 0;
    if (message.kind == MESSAGE_NODE && has_type) message.kind = MESSAGE_TIMEOUT_NOW;

    situation_watch_see_arrival(&scorer->watch, &message);
}

static void see_event(void *context, const struct trace_event *event)
{
    struct scorer *scorer = context;
    if (event->kind == TRACE_PLAN_STEP && trace_line_of(event) > scorer->line)
        enter_line(scorer, trace_line_of(event), event->time_ns);

    struct message_event message;
    scorer->watch.reached = 0;
    situation_watch_see(&scorer->watch, event);
    if (event->kind == TRACE_RECEIVED && message_event_decode(event, &message))
        see_arrival(scorer, message);

    for (situation_set set = scorer->watch.reached; set != 0; set &= set - 1) {
        enum situation situation = __builtin_ctzll(set);
        scorer->hits[situation] += event->time_ns < scorer->until_ns[situation];
        scorer->until_ns[situation] = 0;
    }
}

static void run_seed(struct scorer *scorer, struct virtual_nodes *nodes, struct node_traits traits,
                     uint64_t seed)
{
    /* scale the plan here, so that it keeps its comments */
    uint32_t election_ms = traits.election_ms;
    traits.election_ms = 0;
    char *text = nodes != NULL ? random_plan_for_nodes(seed, &traits) : random_plan(seed);

    struct plan plan;
    struct parse_error error;
    assert_int_equal(plan_parse(text, strlen(text), &plan, &error), ERR_OK);
    if (election_ms != 0) plan_scale(&plan, USUAL_ELECTION_MS, election_ms);
    memset(scorer, 0, offsetof(struct scorer, tries));
    find_scenarios(scorer, text);
    free(text);

    struct run_result result;
    struct runner_config config = {
        .nodes = nodes,
        .observer = { .each_event = see_event, .each_message = see_event, .context = scorer }
    };
    runner_run(&config, &plan, NULL, &result);
    reach_tally_add(&scorer->tally, result.reach);

    if (result.end != PLAN_DONE && scorer->repaired != NULL)
        runner_run(&(struct runner_config){ .nodes = scorer->repaired }, &plan, NULL, &result);
    plan_free(&plan);
    if (result.end != PLAN_DONE) fail_msg("seed %llu: %s", U(seed), result.failure);
}

/* `aims` is the number of different situations that the scenarios of this program aim at. */
static void check_scenarios(struct virtual_nodes *nodes, struct virtual_nodes *repaired,
                            uint64_t seeds, uint32_t aims)
{
    static struct scorer scorer;
    memset(&scorer, 0, sizeof(scorer));
    scorer.repaired = repaired;
    struct node_traits traits = nodes != NULL ? runner_probe(nodes) : (struct node_traits){ 0 };
    for (uint64_t seed = 1; seed <= seeds; seed++) run_seed(&scorer, nodes, traits, seed);

    uint32_t weak = 0, never = 0, tried = 0;
    for (uint32_t i = SITUATION_FIRST; i < SITUATION_END; i++) {
        if (!(scorer.tally.applicable & situation_bit(i))) continue;

        print_message("%-24s %4llu seeds, %4u of %4u scenarios\n", situation_name(i),
                      U(scorer.tally.runs[i]), scorer.hits[i], scorer.tries[i]);
        weak += 100 * scorer.hits[i] < PERCENT_MIN * scorer.tries[i];
        never += scorer.tally.runs[i] == 0;
        tried += scorer.tries[i] >= SAMPLES_MIN;
    }
    assert_int_equal(weak, 0);
    assert_int_equal(never, 0);
    assert_int_equal(tried, aims);
}

static void scenarios_work_with_our_raft(void **state)
{
    UNUSED(state);
    check_scenarios(NULL, NULL, 400, 9);
}

/* Only this program has slow applies, which some scenarios need. It must not prevent the elections
 * that they aim at, so a few seeds fail. */
static void scenarios_work_with_etcd(void **state)
{
    UNUSED(state);
    char path[PATH_MAX];
    FILE *build = popen("examples/etcd-raft/build.sh 2> /dev/null", "r");
    assert_non_null(build);
    bool has_path = fscanf(build, "%4095[^\n]", path) == 1;
    if (pclose(build) != 0 || !has_path) skip_for_package("golang-etcd-server-dev");

    struct virtual_nodes *nodes, *repaired;
    char command[PATH_MAX + 64];
    snprintf(command, sizeof(command), "'%s'", path);
    struct virtual_program program = { .command = command, .buggify.disables_others = true };
    assert_int_equal(virtual_nodes_open(program, &repaired), ERR_OK);
    buggify_points_add(&program.buggify.enabled, "unapplied-change");
    assert_int_equal(virtual_nodes_open(program, &nodes), ERR_OK);

    /* a rare scenario needs this many seeds, or chance decides whether it reaches PERCENT_MIN */
    check_scenarios(nodes, repaired, 900, 12);
    virtual_nodes_close(repaired);
    virtual_nodes_close(nodes);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(scenarios_work_with_our_raft),
        cmocka_unit_test(scenarios_work_with_etcd),
    };
    GROUP_TESTS(tests);

    TESTS_IN(LONG_RUN, "*");
    return group_run("scenario");
}

/* tests/fault/scenario_bugs_test.c - each scenario of random plans finds a bug. Scenarios are cut
 * out of their plans, so that no other fault can find it for them. */
#include "base/raft/time_scale.h"
#include "cluster/sim/probe.h"
#include "cluster/sim/runner.h"
#include "fault/random/random_plan.h"
#include "fault/random/situation.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"
#include "tests/harness/skip.h"

#include <limits.h>
#include <string.h>

#define BACKGROUND "/usr/bin/python3 -BS tests/host/programs/background.py"
#define ETCD "etcd's adapter"
#define BEGIN "# a scenario that aims at "
#define END "# the end of the scenario"

/* The rarest scenario is worth a try in about one seed of 100, so it needs this many. */
enum { TRIES_MAX = 100, SEEDS = 100 * TRIES_MAX };

/* ---- bugs ---- */

static bool ignores_configuration(const struct raft *raft, const struct configuration *snapshot)
{
    UNUSED(raft);
    UNUSED(snapshot);
    return false;
}

static bool obeys_late_timeout_now(struct bug_hooks *hooks, struct packet *packet)
{
    bool is_received = correct_receive(hooks, packet);
    if (is_received && packet->frame.kind == MESSAGE_TIMEOUT_NOW)
        packet->frame.term = MAX_OF(packet->frame.term, hooks->peer->raft.current_term);
    return is_received;
}

static const struct bug mutants[] = {
    { .name = "snapshot-lacks-configuration",
      .rules.takes_snapshot_configuration = ignores_configuration },
    { .name = "late-timeout-now-obeyed", .hooks.receive = obeys_late_timeout_now },
};

static const struct bug *find_bug(const char *name)
{
    for (size_t i = 0; i < COUNT(mutants); i++)
        if (strcmp(mutants[i].name, name) == 0) return &mutants[i];
    return bug_find(name);
}

/* Without a `node`, the bug is one of Ringside's Raft. Otherwise, it is the node's argument, or
 * for etcd a buggify point. */
static const struct row {
    const char *aim, *bug, *node;
} rows[] = {
    { "two-leaders", "read-without-quorum", NULL },
    { "inherited-entries", "commit-by-counting", NULL },
    { "install-over-conflict", "config-survives-snapshot", NULL },
    { "install", "term-from-snapshot", NULL },
    { "change-from-snapshot", "snapshot-lacks-configuration", NULL },
    { "replaced-twice", "truncation-not-synced", NULL },
    { "figure-8", "commit-by-counting", NULL },
    { "overtaken-timeout-now", "late-timeout-now-obeyed", NULL },
    { "figure-8-with-snapshot", "current-term", BACKGROUND },
    { "truncation", "stale-write", BACKGROUND },
    { "outdated-candidate", "unapplied-change", ETCD },
    { "removed-candidate", "unapplied-change", ETCD },
};

/* ---- plans ---- */

/* Print the last line before `end` that starts with `word`, if there is one. */
static void print_last_line(FILE *file, const char *text, const char *end, const char *word)
{
    const char *last = NULL;
    for (const char *line = text; line < end; line = strchr(line, '\n') + 1)
        if (strncmp(line, word, strlen(word)) == 0) last = line;

    if (last != NULL) fprintf(file, "%.*s\n", (int)strcspn(last, "\n"), last);
}

/* Return a plan with the cluster and the load of `text`, and its lines from `begin` to `end`. */
static char *cut_out(const char *text, const char *begin, const char *end)
{
    char *plan = NULL;
    size_t bytes;
    FILE *file = open_memstream(&plan, &bytes);
    assert_non_null(file);

    print_last_line(file, text, begin, "cluster ");
    fputs("put 1 1\n", file);
    print_last_line(file, text, begin, "load ");
    fprintf(file, "wait 200ms\n%.*s", (int)(end - begin), begin);

    fputs("wait 500ms\nload off\nheal\nslow-disk 0ms\nresume all\nrestart all\n", file);
    fputs("every 1s put 2 1\nexpect caught up within 10s\n", file);
    fclose(file);
    return plan;
}

/* ---- programs ---- */

struct program {
    struct runner_config config;
    struct node_traits traits; /* of a node */
};

static struct program open_program(const struct row *row, bool has_bug)
{
    if (row->node == NULL)
        return (struct program){ .config.bug = has_bug ? find_bug(row->bug) : NULL };

    static char path[PATH_MAX], commands[2][PATH_MAX + 64];
    bool is_etcd = strcmp(row->node, ETCD) == 0;
    if (is_etcd) {
        FILE *build = popen("examples/etcd-raft/build.sh 2> /dev/null", "r");
        assert_non_null(build);
        bool has_path = fscanf(build, "%4095[^\n]", path) == 1;
        if (pclose(build) != 0 || !has_path) skip_for_package("golang-etcd-server-dev");
    }
    snprintf(commands[has_bug], sizeof(commands[0]), is_etcd ? "'%s'%s" : "%s %s",
             is_etcd ? path : row->node, has_bug && !is_etcd ? row->bug : "");

    struct program program = { 0 };
    struct virtual_program node = { .command = commands[has_bug], .buggify.disables_others = true };
    if (is_etcd && has_bug) buggify_points_add(&node.buggify.enabled, row->bug);
    assert_int_equal(virtual_nodes_open(node, &program.config.nodes), ERR_OK);
    program.traits = runner_probe(program.config.nodes);
    return program;
}

static void close_program(const struct program *program)
{
    if (program->config.nodes != NULL) virtual_nodes_close(program->config.nodes);
}

/* The times are not scaled yet, so that the plan keeps its comments. */
static char *plan_for(const struct program *program, uint64_t seed)
{
    struct node_traits traits = program->traits;
    traits.election_ms = 0;
    return program->config.nodes != NULL ? random_plan_for_nodes(seed, &traits) : random_plan(seed);
}

static bool passes(const struct program *program, const char *text)
{
    struct plan plan;
    struct parse_error error;
    assert_int_equal(plan_parse(text, strlen(text), &plan, &error), ERR_OK);
    if (program->traits.election_ms != 0)
        plan_scale(&plan, USUAL_ELECTION_MS, program->traits.election_ms);

    struct run_result result;
    runner_run(&program->config, &plan, NULL, &result);
    plan_free(&plan);
    return result.end == PLAN_DONE;
}

/* ---- tests ---- */

/* Return true if the run fails, and needs both the bug and the scenario at `begin` for that. */
static bool finds_bug(const struct program *buggy, const struct program *correct, const char *text,
                      const char *begin)
{
    char *with = cut_out(text, begin, strstr(begin, END)), *without = cut_out(text, begin, begin);
    bool is_found = !passes(buggy, with) && passes(correct, with) && passes(buggy, without);

    free(with);
    free(without);
    return is_found;
}

/* Only followers write in the background. Their entries are replaced only if they were in a
 * minority with their leader. */
static bool is_worth_a_try(const struct row *row, const char *text, const char *begin)
{
    if (strcmp(row->bug, "stale-write") != 0) return true;

    const char *partition = strstr(begin, "partition leader");
    return strstr(text, "cluster 5 ") != NULL && partition != NULL &&
           partition < strstr(begin, END);
}

static void scenario_finds_its_bug(void **state)
{
    const struct row *row = *state;
    struct program buggy = open_program(row, true), correct = open_program(row, false);
    char comment[96];
    snprintf(comment, sizeof(comment), BEGIN "%s\n", row->aim);

    uint32_t tries = 0;
    bool is_found = false;
    for (uint64_t seed = 1; seed <= SEEDS && tries < TRIES_MAX && !is_found; seed++) {
        char *text = plan_for(&correct, seed);
        const char *begin = strstr(text, comment);
        bool is_tried = begin != NULL && is_worth_a_try(row, text, begin);
        tries += is_tried;
        is_found = is_tried && finds_bug(&buggy, &correct, text, begin);
        free(text);
    }

    close_program(&buggy);
    close_program(&correct);
    print_message("%s: %s, %u tries\n", row->aim, row->bug, tries);
    assert_true(is_found);
}

#define STALE_READS "/usr/bin/python3 -BS tests/host/programs/stale_reads.py"

static const struct row read_rows[] = {
    { "an idle leader reads alone", "idle", STALE_READS },
    { "one follower confirms a read", "one-follower", STALE_READS },
};
static const struct row read_index_rows[] = {
    { "replies to earlier heartbeats confirm a read", "any-reply", STALE_READS },
    { "a read joins a round that has begun", "shared-round", STALE_READS },
};

static void load_of_reads_finds_the_bug(void **state)
{
    const struct row template = { .node = "/usr/bin/python3 -BS examples/raft.py" };
    struct program buggy = open_program(*state, true), correct = open_program(&template, false);

    bool is_found = false;
    for (uint64_t seed = 1; seed <= 200 && !is_found; seed++) {
        char *text = plan_for(&correct, seed);
        is_found = strstr(text, "load get ") != NULL && !passes(&buggy, text);
        if (is_found) assert_true(passes(&correct, text));
        free(text);
    }

    close_program(&buggy);
    close_program(&correct);
    assert_true(is_found);
}

static void late_replies_find_the_bug(void **state)
{
    const struct row read_index = { .bug = "read-index", .node = STALE_READS };
    struct program buggy = open_program(*state, true), correct = open_program(&read_index, true);

    uint32_t tries = 0;
    for (uint64_t seed = 1; seed <= 100; seed++) {
        char *text = plan_for(&correct, seed);
        if (strstr(text, "get 1 on old") != NULL) {
            assert_false(passes(&buggy, text));
            assert_true(passes(&correct, text));
            tries++;
        }
        free(text);
    }

    close_program(&buggy);
    close_program(&correct);
    assert_true(tries > 0);
}

static bool has_row(const char *aim)
{
    for (const struct row *row = rows; row < rows + COUNT(rows); row++)
        if (strncmp(aim, row->aim, strlen(row->aim)) == 0 && aim[strlen(row->aim)] == '\n')
            return true;
    return false;
}

static void each_scenario_has_a_bug(void **state)
{
    UNUSED(state);
    struct node_traits traits = { .is_virtual = true, .members = UINT32_MAX };
    for (uint64_t seed = 1; seed <= 1000; seed++) {
        char *text = random_plan_for_nodes(seed, &traits);
        for (const char *at = text; (at = strstr(at, BEGIN)) != NULL; at++)
            if (!has_row(at + strlen(BEGIN))) fail_msg("%.*s", (int)strcspn(at, "\n"), at);
        free(text);
    }
}

int main(void)
{
    GROUP_TEST(each_scenario_has_a_bug);
    GROUP_ROWS(rows, aim, scenario_finds_its_bug);
    GROUP_ROWS(read_rows, aim, load_of_reads_finds_the_bug);
    GROUP_ROWS(read_index_rows, aim, late_replies_find_the_bug);

    TESTS_IN(SHORT_RUN, "each_scenario_has_a_bug", "figure-8");
    TESTS_IN(LONG_RUN, "*");
    return group_run("scenario_bugs");
}

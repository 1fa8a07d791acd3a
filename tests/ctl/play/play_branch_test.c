/* tests/ctl/play/play_branch_test.c - `ringside play` changes a run, and simulates it again.
 * REWRITE=1 renews tests/ctl/terminal/branch.md. */
#include "base/exit_code.h"
#include "ctl/branch/branch.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/terminal.h"

#include <stdlib.h>
#include <string.h>

#define TWO_KILLS "cluster 3\nput x 1\nat 1s kill 1\nat 2s kill 2\nat 3s\nexpect leader within 2s\n"

static struct terminal terminal;

static void keys_match_the_transcript(void **state)
{
    UNUSED(state);
    char line[1024];
    snprintf(line, sizeof(line), "tests/harness/transcript.py '%s' tests/ctl/terminal/branch.md",
             program_path());
    assert_int_equal(system(line), 0);
}

static struct recording *load(const char *path)
{
    struct recording *recording;
    bool is_truncated;
    assert_int_equal(recording_load(path, &recording, &is_truncated), ERR_OK);
    return recording;
}

/* Return the time at which the runs of two recordings begin to differ. */
static uint64_t difference_ns(const char *old_path, const char *new_path)
{
    struct recording *old = load(old_path), *new = load(new_path);
    uint64_t time_ns = branch_find_difference(old, new).time_ns;
    recording_free(old);
    recording_free(new);
    return time_ns;
}

static void saved_branch_gives_the_same_run_in_sim(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("two.plan", TWO_KILLS), *old = sandbox_path("old.rec");
    const char *saved = sandbox_path("new.rec"), *again = sandbox_path("again.rec");
    assert_int_equal(RUN("sim", "--no-shrink", "--record", old, plan).code, EXIT_UNMET);

    char keys[PATH_MAX];
    terminal_open(&terminal, 80, 24, (const char *const[]){ "play", old, "--at", "1.5s", NULL });
    terminal_type(&terminal, "", "quit");
    terminal_type(&terminal, "1r", "longer");
    terminal_type(&terminal, "q", "Discard");
    snprintf(keys, sizeof(keys), ":save %s\r", saved);
    terminal_type(&terminal, keys, "repeat");
    terminal_type(&terminal, "q", "to repeat the run");
    assert_int_equal(terminal_close(&terminal), EXIT_OK);

    assert_int_equal(RUN("sim", "--record", again, sandbox_path("new.plan")).code, EXIT_OK);
    assert_int_equal(difference_ns(saved, again), TIME_NEVER);
    assert_int_equal(difference_ns(old, saved), 1500 * NS_PER_MS);
}

static void branches_of_random_plans_keep_their_past(void **state)
{
    UNUSED(state);
    static const char *const keys[] = { "1K", "1I", ":put 0 7\r", ":load 20/s\r", "{x", "l" };
    size_t branches = 0;
    for (unsigned seed = 1; seed <= 6; seed++) {
        char number[16], at[16];
        snprintf(number, sizeof(number), "%u", seed);
        const char *plan = sandbox_file("a.plan", RUN("sim", "--seeds", number, "--show").out);

        for (size_t i = 0; i < COUNT(keys); i++) {
            snprintf(at, sizeof(at), "%zums", 900 + 137 * seed + 211 * i);
            const char *frame =
                RUN("play", plan, "--at", at, "--keys", keys[i], "--dump", "--size", "200x24").out;
            if (strstr(frame, "not done") != NULL) fail_msg("seed %u:\n%s", seed, frame);
            branches += strstr(frame, "u undo") != NULL;
        }
    }
    assert_true(branches >= 18);
}

static void escape_ends_a_slow_simulation(void **state)
{
    UNUSED(state);
    const char *plan = sandbox_file("vote.plan", "cluster 3\nwait leader\nwait 100ms\n");
    const char *path = sandbox_path("vote.rec");
    assert_int_equal(RUN("sim", "--node", "examples/raft.py", "--record", path, plan).code,
                     EXIT_OK);

    terminal_open(&terminal, 80, 24,
                  (const char *const[]){ "play", path, "--node", "sleep 100", NULL });
    terminal_type(&terminal, "", "quit");
    terminal_type(&terminal, "\022", "Esc cancels");
    terminal_type(&terminal, "\033", "canceled");
    terminal_type(&terminal, "u", "undo");
    terminal_type(&terminal, "q", "");
    assert_int_equal(terminal_close(&terminal), EXIT_OK);
}

static void live_cluster_waits_while_its_past_is_changed(void **state)
{
    UNUSED(state);
    terminal.name = "main";
    terminal_open(&terminal, 80, 24, (const char *const[]){ "up", "--preset", "lab", NULL });
    terminal_type(&terminal, "", "leads");
    terminal_type(&terminal, "\022", "simulation");
    terminal_type(&terminal, "gK", "passes"); /* ncurses would redraw only the end of "added" */

    json_t *before = terminal_ask(&terminal, "status\n");
    terminal_type(&terminal, "q", "Discard");
    json_t *after = terminal_ask(&terminal, "status\n");
    assert_true(json_equal(json_object_get(before, "clock"), json_object_get(after, "clock")));
    json_decref(before);
    json_decref(after);

    terminal_type(&terminal, "q", "waited");
    terminal_type(&terminal, "q", "");
    assert_int_equal(terminal_close(&terminal), EXIT_OK);
}

static void new_future_keeps_only_the_past_alsos(void **state)
{
    UNUSED(state);
    const char *text = "cluster 3\nalso 4s kill 1\nat 5s heal\nalso 1s kill 2\n";
    struct plan plan;
    struct parse_error error;
    assert_int_equal(plan_parse(text, strlen(text), &plan, &error), ERR_OK);

    struct plan_place place = { .time_ns = 2 * NS_PER_S, .step = 1 };
    char *branch = branch_with_new_future(&(struct branch_source){ text, &plan, 3 * NS_PER_S },
                                          place, place.time_ns, 0, "restart 2");
    assert_string_equal(branch, "cluster 3\nalso 1s kill 2\nat 2s restart 2\nat 3s\n");
    free(branch);

    /* a run that only goes on has no new future */
    branch = branch_with_new_future(&(struct branch_source){ text, &plan, 3 * NS_PER_S }, place,
                                    place.time_ns, 0, "");
    assert_string_equal(branch, "cluster 3\nalso 4s kill 1\nalso 1s kill 2\nat 3s\n");
    free(branch);
    plan_free(&plan);
}

int main(void)
{
    GROUP_TEST(keys_match_the_transcript);
    GROUP_TEST(new_future_keeps_only_the_past_alsos);
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(saved_branch_gives_the_same_run_in_sim));
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(branches_of_random_plans_keep_their_past));
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(escape_ends_a_slow_simulation));
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(live_cluster_waits_while_its_past_is_changed));

    TESTS_IN(MEDIUM_RUN, "live_*", "keys_*", "escape_*", "branches_*");
    TESTS_IN(SHORT_RUN, "*");
    return group_run("play_branch");
}

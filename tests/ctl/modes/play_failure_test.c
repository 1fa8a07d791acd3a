/* tests/ctl/modes/play_failure_test.c - what a person sees first after a simulated plan has
 * failed. */
#include <string.h>
#include <unistd.h>

#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/terminal.h"
#include "tests/harness/wording.h"

/* The web page of this run also has eight steps. */
static void summary_is_not_counted_as_a_step(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    RUN("sim", "--no-shrink", "--bug", "commit-by-counting", "--record", path,
        "plans/bugs/commit-by-counting.plan");
    assert_contains(RUN("play", path, "--dump", "--keys", "v").out, " Summary ");
    assert_contains(RUN("play", path, "--dump", "--keys", "vy").out, " Step 7 of 9 ");
}

static void steps_have_a_title_and_plain_words(void **state)
{
    UNUSED(state);
    static const char *const sizes[] = { "80x24", "120x40", "160x50" };
    const char *path = sandbox_path("a.rec");
    RUN("sim", "--no-shrink", "--record", path,
        sandbox_file("a.plan", "cluster 5 seed 3\nat 0s timeout 1\nat 1s isolate 1\nwait 1s\n"
                               "propose red on 1\nwait 100ms\nheal\nwait 1s\n"));
    for (size_t i = 0; i < COUNT(sizes); i++) {
        const char *frame = RUN("play", path, "--dump", "--size", sizes[i], "--keys", "v").out;
        assert_contains(frame, " Why \"red\" was lost ");
        assert_contains(frame, " Step 1 of 6 ");
    }
    const char *page = RUN("play", path, "--html", "-").out;
    assert_contains(page, " <<BECAME_LEADER story term=2>>. Peer 1 has not heard");
    assert_contains(page, "sends entry 2 (a noop) from term 2. Same index, different term: ");
    assert_contains(page, ". A noop is the empty entry");
    RUN("sim", "--no-shrink", "--bug", "commit-by-counting", "--record", path,
        "plans/bugs/commit-by-counting.plan");
    page = RUN("play", path, "--html", "-").out;
    assert_contains(page, "&quot;Why the run failed&quot;");
    assert_contains(page,
                    "&quot;The links between peer 1 and peer 3 are healed. Leader 2 is cut off");
    assert_contains(page,
                    "&quot;Peer 3 tells peer 1 that their logs match up to entry 1. The leader "
                    "must not count this copy, because entry 1 is from an earlier term (2). "
                    "Even if a majority stores it, a later leader could overwrite it.&quot;");
}

static void many_peers_are_named_inside_a_sentence(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    RUN("sim", "--no-shrink", "--bug", "longer-log-wins", "--record", path,
        sandbox_file("a.plan", "cluster 7 preset hand\ntimeout 1\nwait leader 1\nput a 1\n"
                               "isolate 1\nrepeat 3\npropose x on 1\nend\ntimeout 2\n"
                               "wait leader 2\nput b 2\nheal\nheartbeat 1\nwait 100ms\n"
                               "timeout 1\nwait leader 1\n"));
    assert_contains(RUN("play", path, "--html", "-").out,
                    "The links between peer 1 and six peers are healed.");
}

/* Press `keys`, and wait until a complete frame contains `text`. */
static void press_until(struct terminal *terminal, const char *keys, const char *text)
{
    terminal->length = 0;
    terminal->output[0] = '\0';
    assert_int_equal(write(terminal->master, keys, strlen(keys)), strlen(keys));
    WAIT_UNTIL((terminal_read(terminal), strstr(terminal->output, text) != NULL));
}

static void n_opens_the_harm_and_goes_back(void **state)
{
    UNUSED(state);
    static struct terminal terminal;
    const char *path = sandbox_path("a.rec");
    const char *const play[] = { "play", path, NULL };
    RUN("sim", "--no-shrink", "--bug", "commit-by-counting", "--record", path,
        "plans/bugs/commit-by-counting.plan");
    terminal_open(&terminal, 80, 24, play);
    press_until(&terminal, "", "Summary");
    press_until(&terminal, "y\f", "Step 7 of 9");
    press_until(&terminal, "\033[C\f", "press n.");
    press_until(&terminal, "n\f", "What happens next: the harm");
    press_until(&terminal, "\f", "Step 1 of 4");
    press_until(&terminal, "\f", worded("Peer 2 <<BECAME_LEADER story term=5>>."));
    press_until(&terminal, "y\f", "arrived");
    press_until(&terminal, "n\f", "Step 8 of 9");
    press_until(&terminal, "n\033[Hq", "a-harm.rec --at 0");
    assert_int_equal(terminal_close(&terminal), 0);

    assert_int_equal(unlink(sandbox_path("a-harm.rec")), 0);
    terminal_open(&terminal, 80, 24, play);
    press_until(&terminal, "", "Summary");
    press_until(&terminal, "n\f", "cannot open a-harm.rec: No such file or directory");
    press_until(&terminal, "q", "");
    assert_int_equal(terminal_close(&terminal), 0);
    assert_null(strstr(RUN("play", path, "--html", "-").out, "a-harm.rec"));
}

static void recording_marks_the_start_and_end_of_the_load(void **state)
{
    UNUSED(state);
    const char *path = sandbox_path("a.rec");
    RUN("run", "--record", path,
        sandbox_file("a.plan", "cluster 1 preset fast\nwait leader\nload 50/s\nwait 1s\nload off\n"
                               "wait 1s\n"));
    const char *frame = RUN("play", path, "--dump", "cluster", "--size", "120x40").out;
    assert_contains(frame, "╰ load 50/s");
    assert_contains(frame, "load off ╯");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX_FAILED(summary_is_not_counted_as_a_step),
        IN_SANDBOX_FAILED(steps_have_a_title_and_plain_words),
        IN_SANDBOX_FAILED(many_peers_are_named_inside_a_sentence),
        IN_SANDBOX_FAILED(n_opens_the_harm_and_goes_back),
        IN_SANDBOX_FAILED(recording_marks_the_start_and_end_of_the_load),
    };
    GROUP_TESTS(tests);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("play_failure");
}

/* tests/ctl/learn/learn_jump_test.c - the reader jumps to another lesson, or improvises. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/terminal.h"

static bool has_shown(struct terminal *terminal, const char *text)
{
    terminal_read(terminal);
    return strstr(terminal->output, text) != NULL;
}

static void lesson_command_starts_another_lesson(void **state)
{
    UNUSED(state);
    static struct terminal terminal = { .name = "learn" };
    static const char *const words[] = { "learn", "1", NULL };
    static const char keys[] = ":lesson 4\r";
    terminal_open(&terminal, 80, 24, words);
    WAIT_UNTIL(has_shown(&terminal, "lesson 1: "));
    json_t *reply = terminal_ask(&terminal, "lesson 99\n");
    assert_false(json_flag(reply, "ok"));
    json_decref(reply);
    assert_int_equal(write(terminal.master, keys, strlen(keys)), (ssize_t)strlen(keys));
    WAIT_UNTIL(has_shown(&terminal, "lesson 4: "));
    assert_int_equal(write(terminal.master, "q", 1), 1);
    assert_int_equal(terminal_close(&terminal), 0);
    assert_non_null(strstr(terminal.output, "ringside learn 4"));
}

static bool is_on_page(struct terminal *terminal, const char *state, const char *text)
{
    json_t *status = terminal_ask(terminal, "status\n"), *page = json_object_get(status, "lesson");
    bool is_shown = page != NULL && strcmp(json_text(page, "state"), state) == 0 &&
                    strstr(json_text(page, "text"), text) != NULL;
    json_decref(status);
    return is_shown;
}

static void lesson_returns_to_its_page_after_improvising(void **state)
{
    UNUSED(state);
    static struct terminal terminal = { .name = "learn" };
    static const char *const words[] = { "learn", "2", NULL };
    static const char *const changes[] = { "kill 1\n", "rate 1\n" };
    terminal_open(&terminal, 80, 24, words);
    WAIT_UNTIL(is_on_page(&terminal, "waits", "three peers without a leader"));
    json_decref(terminal_ask(&terminal, "next\n"));
    WAIT_UNTIL(is_on_page(&terminal, "waits", "There are three"));
    for (size_t i = 0; i < COUNT(changes); i++) {
        json_decref(terminal_ask(&terminal, changes[i]));
        WAIT_UNTIL(is_on_page(&terminal, "over", "returns to page 2"));
        json_decref(terminal_ask(&terminal, "next\n"));
        WAIT_UNTIL(is_on_page(&terminal, "waits", "There are three"));
        json_t *status = terminal_ask(&terminal, "status\n");
        assert_true(json_flag(status_peer(status, 1), "alive"));
        json_decref(status);
    }
    json_decref(terminal_ask(&terminal, "down\n"));
    assert_int_equal(terminal_close(&terminal), 0);
}

static void type(struct terminal *terminal, const char *keys)
{
    assert_int_equal(write(terminal->master, keys, strlen(keys)), (ssize_t)strlen(keys));
}

/* Wait until the dashboard shows `text`. Ctrl-L redraws the whole screen. */
static void await_text(struct terminal *terminal, const char *text)
{
    terminal_read(terminal);
    terminal->length = 0;
    WAIT_UNTIL(has_shown(terminal, text) || (terminal->length = 0, type(terminal, "\f"), false));
}

static void reader_reaches_pages_of_other_parts(void **state)
{
    UNUSED(state);
    static struct terminal terminal = { .name = "learn" };
    static const char *const words[] = { "learn", "8", NULL };
    terminal_open(&terminal, 80, 24, words);
    await_text(&terminal, "1/18");
    json_t *reply = terminal_ask(&terminal, "page 19\n");
    assert_string_equal(json_text(reply, "error"), "unknown page '19' (expected 1-18)");
    json_decref(reply);
    type(&terminal, ":page 9\r");
    await_text(&terminal, "9/18");
    type(&terminal, "\x7f");
    WAIT_UNTIL(is_on_page(&terminal, "over", "This is the harm"));
    json_decref(terminal_ask(&terminal, "down\n"));
    assert_int_equal(terminal_close(&terminal), 0);
}

static void command_on_an_earlier_page_runs_there(void **state)
{
    UNUSED(state);
    static struct terminal terminal = { .name = "learn" };
    static const char *const words[] = { "learn", "4", NULL };
    terminal_open(&terminal, 80, 24, words);
    await_text(&terminal, "1/7");
    json_decref(terminal_ask(&terminal, "next\n"));
    await_text(&terminal, "2/7");
    type(&terminal, "\x7f");
    type(&terminal, "2K");
    WAIT_UNTIL(is_on_page(&terminal, "over", "returns to page 1"));
    json_t *status = terminal_ask(&terminal, "status\n");
    assert_false(json_flag(status_peer(status, 2), "alive"));
    assert_int_equal(json_number(status_peer(status, 1), "last_index"), 0);
    json_decref(status);
    json_decref(terminal_ask(&terminal, "next\n"));
    WAIT_UNTIL(is_on_page(&terminal, "waits", "No peer has any log entries"));
    json_decref(terminal_ask(&terminal, "down\n"));
    assert_int_equal(terminal_close(&terminal), 0);
}

static void learn_without_a_number_opens_the_menu(void **state)
{
    UNUSED(state);
    static struct terminal terminal = { .name = "learn" };
    terminal_open(&terminal, 80, 24,
                  (const char *[]){ "learn", "--cast", sandbox_path("menu.cast"), NULL });
    await_text(&terminal, "the path of one command");
    type(&terminal, "4\r");
    await_text(&terminal, "lesson 4: ");
    WAIT_UNTIL(is_on_page(&terminal, "waits", "No peer has any log entries"));
    type(&terminal, "q");
    assert_int_equal(terminal_close(&terminal), 0);
    char *cast = file_read_text(sandbox_path("menu.cast"));
    assert_null(strstr(cast, "lesson 1"));
    free(cast);
}

/* The second election of lesson 6 starts by itself. Its winner must not depend on the run. */
static void replay_elects_the_same_leader(void **state)
{
    UNUSED(state);
    static struct terminal terminal = { .name = "learn" };
    static const char *const words[] = { "learn", "6", NULL };
    terminal_open(&terminal, 80, 24, words);
    WAIT_UNTIL(is_on_page(&terminal, "waits", "all logs are equal"));
    json_decref(terminal_ask(&terminal, "page 3\n"));
    for (int run = 0; run < 2; run++) {
        if (run > 0) json_decref(terminal_ask(&terminal, "next\n"));
        WAIT_UNTIL(is_on_page(&terminal, "waits", "There are two"));
        json_t *status = terminal_ask(&terminal, "status\n");
        assert_string_equal(json_text(status_peer(status, 4), "role"), "leader");
        json_decref(status);
        json_decref(terminal_ask(&terminal, "kill 4\n"));
        WAIT_UNTIL(is_on_page(&terminal, "over", "returns to page 3"));
    }
    json_decref(terminal_ask(&terminal, "down\n"));
    assert_int_equal(terminal_close(&terminal), 0);
}

/* Page 6 of lesson 1 shows the cluster exactly 4 ms after peer 2 has timed out. */
static void speeding_up_does_not_overshoot_the_next_page(void **state)
{
    UNUSED(state);
    static struct terminal terminal = { .name = "learn" };
    static const char *const words[] = { "learn", "1", NULL };
    terminal_open(&terminal, 80, 24, words);
    static const char *const pages[] = { "can die", "must agree", "must elect",
                                         "have just started" };
    for (size_t i = 0; i < COUNT(pages); i++) {
        WAIT_UNTIL(is_on_page(&terminal, "waits", pages[i]));
        json_decref(terminal_ask(&terminal, "next\n"));
    }
    WAIT_UNTIL(is_on_page(&terminal, "waits", "running down"));
    json_decref(terminal_ask(&terminal, "next\n"));
    WAIT_UNTIL(!is_on_page(&terminal, "waits", "running down"));
    json_decref(terminal_ask(&terminal, "next\n"));
    WAIT_UNTIL(is_on_page(&terminal, "waits", ""));
    json_t *status = terminal_ask(&terminal, "status\n");
    /* if this test was too slow, the second `next` has turned page 6 instead */
    if (strstr(json_text(json_object_get(status, "lesson"), "text"), "first timer") != NULL)
        assert_float_equal(
            json_number_value(json_object_get(json_object_get(status, "clock"), "now_ms")),
            1657.767, 0.01);
    json_decref(status);
    json_decref(terminal_ask(&terminal, "down\n"));
    assert_int_equal(terminal_close(&terminal), 0);
}

static void export_has_only_the_pages_of_its_time_range(void **state)
{
    UNUSED(state);
    assert_contains(RUN("learn", "9", "--to", "1s").err,
                    "--from and --to require --html or --cast");
    /* pages 1 to 3 appear within 30 ms, and page 4 six seconds later */
    struct output output =
        RUN("learn", "9", "--headless", "--cast", sandbox_path("9.cast"), "--from=5s", "--to=6s");
    if (output.code != 0) fail_msg("%s", output.err);
    char *cast = file_read_text(sandbox_path("9.cast"));
    assert_null(strstr(cast, "skipped"));
    assert_non_null(strstr(cast, "adopts"));
    assert_null(strstr(cast, "meanwhile"));
    free(cast);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(lesson_command_starts_another_lesson),
        IN_SANDBOX(lesson_returns_to_its_page_after_improvising),
        IN_SANDBOX(reader_reaches_pages_of_other_parts),
        IN_SANDBOX(command_on_an_earlier_page_runs_there),
        IN_SANDBOX(learn_without_a_number_opens_the_menu),
        IN_SANDBOX(replay_elects_the_same_leader),
        IN_SANDBOX(speeding_up_does_not_overshoot_the_next_page),
        IN_SANDBOX(export_has_only_the_pages_of_its_time_range),
    };
    GROUP_TESTS(tests);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("learn_jump");
}

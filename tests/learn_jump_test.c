/* tests/learn_jump_test.c - the reader jumps to another lesson, or improvises. */
#include <string.h>
#include <unistd.h>

#include "tests/harness/group.h"
#include "tests/harness/terminal.h"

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

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(lesson_command_starts_another_lesson),
        IN_SANDBOX(lesson_returns_to_its_page_after_improvising),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* tests/learn_jump_test.c - the `lesson` command leaves the running lesson and starts another. */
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

int main(void)
{
    const struct CMUnitTest tests[] = { IN_SANDBOX(lesson_command_starts_another_lesson) };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* tests/viz/input/viz_quit_test.c - when the key q asks for confirmation. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tests/harness/group.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"
#include "tests/harness/viz/terminal.h"

static const struct quit_row {
    const char *name, *last_command, *keys;
    bool ends_cluster, quits;
} quit_rows[] = {
    { "an untouched cluster ends at once", "", "q", true, true },
    { "a dashboard that only watches ends at once", "kill 2", "q", false, true },
    { "a changed cluster survives one q", "kill 2", "q", true, false },
    { "a second q confirms", "kill 2", "qq", true, true },
    { "y also confirms", "kill 2", "qy", true, true },
    { "the typed command does not ask", "kill 2", ":quit\n", true, true },
    { "any other key cancels", "kill 2", "q2q", true, false },
    { "the q that closes the help does not count", "kill 2", "?qq", true, false },
};

static void q_asks_before_it_destroys_work(void **state)
{
    const struct quit_row *row = *state;
    struct model *model = scene_steady();
    state_derive(&model->cluster);
    struct view *view = new_view(model, true);
    view->ends_cluster = row->ends_cluster;
    snprintf(view->last_command, sizeof(view->last_command), "%s", row->last_command);
    type_keys(view, model, row->keys);
    assert_int_equal(view->quit, row->quits);
    if (!row->quits) assert_non_null(wcsstr(view->message, L"Press q again"));
    free(view);
    free(model);
}

static void second_q_stops_a_real_cluster_even_after_a_long_time(void **state)
{
    enum { LONGER_THAN_A_MESSAGE_S = 8 };
    static struct terminal terminal = { .name = "quit" };
    UNUSED(state);
    terminal_open(&terminal, 80, 24, (const char *[]){ "up", "-N", "quit", NULL });
    terminal_type(&terminal, "", "noop");
    terminal_type(&terminal, "1K", "dead");
    terminal_type(&terminal, "\fq", "Press q again"); /* Ctrl-L redraws the whole screen */
    for (int i = 0; i < 10 * LONGER_THAN_A_MESSAGE_S; i++) {
        terminal_read(&terminal);
        usleep(100000);
    }
    terminal_type(&terminal, "q", "");
    assert_int_equal(terminal_close(&terminal), 0);
}

int main(void)
{
    const struct CMUnitTest live[] = { IN_SANDBOX(
        second_q_stops_a_real_cluster_even_after_a_long_time) };
    GROUP_ROWS(quit_rows, name, q_asks_before_it_destroys_work);
    GROUP_TESTS(live);

    ROWS_IN(MEDIUM_RUN, live, name);
    TESTS_IN(SHORT_RUN, "*");
    return group_run("quit");
}

/* tests/fault/node_restrictions_test.c - commands that do not work with user nodes are rejected. */
#include "fault/node_restrictions.h"
#include "fault/syntax/command_syntax.h"
#include "tests/harness/group.h"

#include <string.h>

static const struct row {
    const char *line;
    /* expected error substring in real time, or NULL if the command works */
    const char *real;
    /* expected error substring in virtual time, or NULL if the command works */
    const char *virtual;
} rows[] = {
    { "kill 1", NULL, NULL },
    { "kill 1 off", NULL, NULL },
    { "kill 1 after-write", NULL, NULL },
    { "kill 1 before-write", NULL, NULL },
    { "kill 1 during-install", "only the node knows when it installs a snapshot",
      "only the node knows when it installs a snapshot" },
    { "pause 1", NULL, NULL },
    { "timeout 1", "`pause leader` causes an election", "report `term` and `role`" },
    { "heartbeat 1", "do not declare `send_heartbeats`", "report `term` and `role`" },
    { "drop 100% of RequestVote+ping on 1 > 2", NULL, NULL },
    { "drop 100% of RequestVote on clients", "omit `clients`", "omit `clients`" },
    { "snapshot 1", "`snapshots`", "`snapshots`" },
    { "slow-disk 1ms on 1", NULL, NULL },
    { "slow-disk 1ms for applies on 1", "can delay only syncs", "`defers_applies`" },
    { "wipe-disk 1", NULL, NULL },
    { "fail-disk eio on 1", NULL, NULL },
    { "fail-disk eio after 1 on 1", "omit `after`", NULL },
    { "skew +5% on 1", "nodes use the machine's clock", NULL },
    { "step", "nodes use the machine's clock", NULL },
    { "rate 0.5", "they accept only 0 (stopped) and 1", NULL },
    { "rate 0", NULL, NULL },
    { "rate 1", NULL, NULL },
    { "load del+append", "nodes support only the operations put, get and cas",
      "nodes support only the operations put, get and cas" },
    { "load put+del", NULL, NULL },
    { "load off", NULL, NULL },
    { "remove leader", NULL, NULL },
    { "remove leader 2", "`joint_changes`", "`joint_changes`" },
    { "add 3 as learner", "`learner_changes`", "`learner_changes`" },
    { "transfer 2", "`transfers`", "`transfers`" },
};

static void check(const struct command *command, bool is_virtual, const char *reason)
{
    struct coverage coverage = { .program = PROGRAM_NODE, .reported = STATE_BIT(SINGLE_CHANGES) };
    err_t err = node_restrictions_check(command, coverage, is_virtual);
    assert_int_equal(err, reason != NULL ? ERR_INPUT : ERR_OK);
    if (reason != NULL) assert_non_null(strstr(err_context(), reason));
}

static void only_supported_commands_are_accepted(void **state)
{
    const struct row *row = *state;
    char line[100];
    struct command command;
    struct parse_error error;
    strcpy(line, row->line);
    assert_int_equal(command_parse_line(line, 3, &command, &error), ERR_OK);
    check(&command, false, row->real);
    check(&command, true, row->virtual);
}

int main(void)
{
    GROUP_ROWS(rows, line, only_supported_commands_are_accepted);
    return group_run("node_restrictions");
}

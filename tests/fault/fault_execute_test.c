/* tests/fault/fault_execute_test.c - the trace contains exactly the faults that were injected, and
 * has each one before it takes effect. */
#include "base/words/trace_text.h"
#include "fault/execute.h"
#include "fault/syntax/command_syntax.h"
#include "tests/harness/group.h"

#include <stdio.h>

/* A cluster in which peer 2 is dead and no message is held. */
struct cluster {
    char injected[64]; /* the fault in the trace, or "" */
};

static void view(void *state, struct cluster_view *view)
{
    UNUSED(state);
    *view = (struct cluster_view){ .slots = 3, .alive = 1 << 1 | 1 << 3 };
}

static void trace(void *state, struct trace_event *event)
{
    struct cluster *cluster = state;
    if (event->kind == TRACE_RULE) return;
    assert_string_equal(cluster->injected, ""); /* a command has only one event */
    trace_event_text(event, cluster->injected, sizeof(cluster->injected));
}

static bool set_fault(void *state, enum peer_fault fault, uint32_t peer, uint64_t value)
{
    const struct cluster *cluster = state;
    /* a peer may report the effect at once, so the cause must already be in the trace */
    assert_string_not_equal(cluster->injected, "");
    UNUSED(fault);
    UNUSED(peer);
    UNUSED(value);
    return true;
}

static void publish_links(void *state)
{
    const struct cluster *cluster = state;
    assert_string_not_equal(cluster->injected, "");
}

static void list_messages(void *state, struct message_list *list)
{
    UNUSED(state), UNUSED(list);
}

static err_t decide_message(void *state, const struct command *command, uint32_t from, uint32_t to)
{
    UNUSED(state);
    if (command->sequence == 1) return ERR_OK;
    return err_set(ERR_INPUT, "no message from %u is held at %u", from, to);
}

static const struct row {
    const char *line;
    err_t err;
    const char *injected;
} rows[] = {
    { "kill 1 3 before-write", ERR_OK, "kill 1 3 before-write" },
    { "kill 1 2 3 before-write", ERR_DOWN, "kill 1 before-write" },
    { "kill 2 before-write", ERR_DOWN, "" },
    { "kill 1 off", ERR_OK, "kill 1 off" },
    { "kill candidate before-write", ERR_OK, "" },
    { "slow-disk 30ms on 1 3", ERR_OK, "slow-disk 30ms on 1 3" },
    { "slow-disk 0", ERR_OK, "slow-disk 0s on 1 2 3" },
    { "slow-disk 30ms on candidate", ERR_OK, "" },
    { "fail-disk eio on 1 3", ERR_OK, "fail-disk eio on 1 3" },
    { "cut 1 > 3", ERR_OK, "cut 1 > 3" },
    { "drop 1 > 3 message 1", ERR_OK, "drop 1 > 3 message 1" },
    { "drop 1 > 3 message 2", ERR_INPUT, "" },
};

static void trace_contains_what_was_injected(void **state)
{
    static const struct cluster_driver driver = { .view = view,
                                                  .trace = trace,
                                                  .set_fault = set_fault,
                                                  .publish_links = publish_links,
                                                  .list_messages = list_messages,
                                                  .decide_message = decide_message };
    const struct row *row = *state;
    struct cluster cluster = { 0 };
    struct link_table links = { 0 };
    struct rng rng;
    rng_seed(&rng, 1, 0, 0);
    struct execute_target target = {
        .driver = &driver, .state = &cluster, .links = &links, .rng = &rng
    };
    struct command command;
    struct command_effect effect;
    struct parse_error error;
    char line[64];
    snprintf(line, sizeof(line), "%s", row->line);
    assert_int_equal(command_parse_line(line, 3, &command, &error), ERR_OK);
    assert_int_equal(execute_command(&target, &command, &effect), row->err);
    assert_string_equal(cluster.injected, row->injected);
}

int main(void)
{
    GROUP_ROWS(rows, line, trace_contains_what_was_injected);
    return group_run("fault execute");
}

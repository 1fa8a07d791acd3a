/* tests/fault/verb_rows_test.c - each row of VERB_LIST is complete, and its facts are true. There
 * is one test for each verb, so a new verb fails here until nothing is missing. */
#include "base/text.h"
#include "check/safety/safety.h"
#include "cluster/sim/runner.h"
#include "fault/command_event.h"
#include "fault/syntax/command_syntax.h"
#include "tests/harness/group.h"

#include <stdio.h>
#include <string.h>

/* A line that injects each fault into a cluster of three peers. If the same verb repairs the fault,
 * `off` is that line. */
static const struct sample {
    const char *line, *off;
    bool needs_node; /* Ringside's own Raft refuses it, so tests/host/ runs it */
} samples[VERB_COUNT] = {
    [VERB_KILL] = { "kill 2" },
    [VERB_POWER_CUT] = { "power-cut 2" },
    [VERB_PAUSE] = { "pause 2" },
    [VERB_TIMEOUT_NOW] = { "timeout follower" },
    [VERB_CUT] = { "cut 1 > 2" },
    [VERB_ISOLATE] = { "isolate 2" },
    [VERB_PARTITION] = { "partition 1 | 2 3" },
    [VERB_DROP] = { "drop 10%" },
    [VERB_DELAY] = { "delay 10ms" },
    [VERB_DUP] = { "dup 10%" },
    [VERB_REORDER] = { "reorder 10%" },
    [VERB_CORRUPT] = { "corrupt 10%" },
    [VERB_BANDWIDTH] = { "bandwidth 1MB/s" },
    [VERB_UNRELIABLE] = { "unreliable" },
    [VERB_SLOW_DISK] = { "slow-disk 10ms on 2", "slow-disk 0 on 2" },
    [VERB_FAIL_DISK] = { "fail-disk eio on 2", "fail-disk off on 2" },
    [VERB_CORRUPT_DISK] = { "corrupt-disk 2" },
    [VERB_WIPE_DISK] = { "wipe-disk 2" },
    [VERB_SKEW] = { "skew +50% on 2", "skew 0% on 2" },
    [VERB_CRASH_POINTS] = { "crash-points on", "crash-points off", .needs_node = true },
};

static const char *word_of(enum verb verb)
{
    return verb_rows[verb].word;
}

static void check_columns(enum verb verb)
{
    enum repaired repaired = verb_rows[verb].repaired;
    bool disturbs = verb_has(verb, DISTURBS_ANY);

    if (verb_has(verb, FAULT) && !disturbs)
        fail_msg("`%s` is a fault, so its row needs a flag such as DISTURBS_CLOCK", word_of(verb));
    if (disturbs && repaired == REPAIRED_NO_FAULT)
        fail_msg("the row of `%s` must say what repairs it", word_of(verb));
    if (!disturbs && repaired != REPAIRED_NO_FAULT)
        fail_msg("`%s` has a repair, but its row does not say what it disturbs", word_of(verb));

    if (verb_has(verb, DISTURBS_NETWORK) != (repaired == REPAIRED_BY_HEAL))
        fail_msg("`%s`: `heal` repairs all faults of the network, and no others", word_of(verb));

    bool needs_process = repaired == REPAIRED_BY_RESTART || repaired == REPAIRED_BY_RESUME;
    if (needs_process && !verb_has(verb, DISTURBS_PROCESS))
        fail_msg("`%s`: `restart` and `resume` repair only a process", word_of(verb));
    if (verb_has(verb, DISTURBS_CLOCK) && !verb_has(verb, ON_PEERS))
        fail_msg("`%s` needs ON_PEERS, so that a verdict can name the clock", word_of(verb));
}

static bool is_fault(enum verb verb, const char *text)
{
    char line[64];
    struct command command;
    struct parse_error error;
    snprintf(line, sizeof(line), "%s", text);

    assert_int_equal(command_parse_line(line, 3, &command, &error), ERR_OK);
    assert_int_equal(command.verb, verb);
    return command_is_fault(&command);
}

static void check_sample(enum verb verb, const struct sample *sample)
{
    if (sample->line == NULL) fail_msg("add a line with `%s` to `samples`", word_of(verb));
    assert_int_equal(is_fault(verb, sample->line), verb_has(verb, FAULT));

    if (verb_can_be_turned_off(verb) != (sample->off != NULL))
        fail_msg("`%s` needs a sample `off` if and only if it is repaired BY_OFF", word_of(verb));
    if (sample->off != NULL) assert_false(is_fault(verb, sample->off));
}

/* What the events of a run show. */
struct observed {
    enum verb verb;
    uint32_t fault_events;
    struct safety *safety;
};

static void observe(void *context, const struct trace_event *event)
{
    struct observed *observed = context;
    struct violation violation;
    observed->fault_events += command_event_starts(event, observed->verb);
    safety_check_event(observed->safety, event, &violation);
}

/* Return true if the verdict on a stale read would now say that all clocks were correct. */
static bool vouches_for_clocks(const struct safety *safety)
{
    struct violation stale_read = VIOLATION(STALE_READ, .peer = 1);
    safety_blame_clock(safety, &stale_read);
    return stale_read.clock.state == CLOCKS_WITHIN_BOUND;
}

static void check_run(enum verb verb, const char *line)
{
    char text[128];
    struct plan plan;
    struct parse_error error;
    snprintf(text, sizeof(text), "cluster 3\nwait leader\nput x 1\nwait 1s\n%s\nwait 1s\n", line);
    assert_int_equal(plan_parse(text, strlen(text), &plan, &error), ERR_OK);

    struct observed observed = { .verb = verb, .safety = safety_new() };
    assert_non_null(observed.safety);
    safety_set_rules(observed.safety, (struct safety_rules){ .features.reads = READS_LEASE });

    struct run_result result;
    struct runner_config config = { .observer = { .each_event = observe, .context = &observed } };
    runner_run_in_memory(&config, &plan, NULL, &result);
    bool trusts_clocks = vouches_for_clocks(observed.safety);
    safety_free(observed.safety);
    plan_free(&plan);

    assert_int_equal(result.end, PLAN_DONE);
    if (observed.fault_events == 0)
        fail_msg("`%s` leaves no event: remove HAS_OWN_EVENT, or name it in command_event_verb",
                 line);
    assert_int_equal(trusts_clocks, !verb_has(verb, DISTURBS_CLOCK));
}

static void row_is_complete(void **state)
{
    const struct verb_row *row = *state;
    enum verb verb = (enum verb)(row - verb_rows);
    check_columns(verb);
    if (!verb_has(verb, DISTURBS_ANY)) return;

    check_sample(verb, &samples[verb]);
    if (!samples[verb].needs_node) check_run(verb, samples[verb].line);
}

/* Today's verbs for clocks have their own events, so this is the path that a new one takes. */
static void event_of_a_command_carries_its_effect_on_clocks(void **state)
{
    UNUSED(state);
    struct violation violation;
    struct safety *safety = safety_new();
    assert_non_null(safety);
    safety_set_rules(safety, (struct safety_rules){ .features.reads = READS_LEASE });

    struct command command = { .verb = VERB_WIPE_DISK, .groups = 1, .group[0].peers = peer_bit(2) };
    struct trace_event event = command_event_encode(TRACE_INJECTED, &command, "");
    event.other = 2;
    assert_false(safety_check_event(safety, &event, &violation));
    assert_true(vouches_for_clocks(safety));

    command.verb = VERB_TIMEOUT_NOW;
    event = command_event_encode(TRACE_INJECTED, &command, "");
    event.other = 2;
    assert_false(safety_check_event(safety, &event, &violation));

    violation = VIOLATION(STALE_READ, .peer = 1);
    safety_blame_clock(safety, &violation);
    assert_int_equal(violation.clock.state, CLOCK_DISTURBED);
    assert_int_equal(violation.clock.peer, 2);
    safety_free(safety);
}

int main(void)
{
    GROUP_ROWS(verb_rows, word, row_is_complete);
    GROUP_TEST(event_of_a_command_carries_its_effect_on_clocks);
    return group_run("verb rows");
}

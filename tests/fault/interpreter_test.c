/* tests/fault/interpreter_test.c - runs plans on a fake backend with a manual clock, and checks
 * which operations are called, and when. */
#include "base/words/trace_text.h"
#include "fault/interpreter/interpreter.h"
#include "fault/syntax/command_syntax.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/wording.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct pending_operation {
    uint64_t due_ns;
    struct answer answer;
};
static struct fake {
    uint64_t now_ns;
    bool only_time; /* true if the plan waits only for fixed times, never for events */
    uint64_t observed, executed, submitted, checked; /* number of calls to each operation */
    uint64_t leader_ns;                              /* time at which a leader is elected */
    uint64_t answer_ns;                              /* duration of a request */
    bool is_rejected; /* true if the peer replies that it is not the leader */
    /* start_ns is how long a restart takes; 0 makes restarts fail with "it is running" */
    uint64_t start_ns, started_ns;
    const char *values[8]; /* values returned by successive gets */
    struct pending_operation pending[64];
    uint64_t check_ns; /* duration of the linearizability check */
    uint64_t check_end_ns;
    enum linearizable_verdict linearizable;
    struct violation violation;
    /* times at which a violation and a crash happen, or 0 for never */
    uint64_t violated_ns, crashed_ns;
    const char *violated_by; /* the operation that causes the violation, or NULL */
    char calls[4096];        /* recorded calls, such as "0.250 kill 1;" */
    char steps[1024];        /* the descriptions of the executed steps, one per line */
} fake;

static uint64_t fake_now(void *state)
{
    UNUSED(state);
    return fake.now_ns;
}

static void fake_call(const char *what)
{
    size_t used = strlen(fake.calls);
    snprintf(fake.calls + used, sizeof(fake.calls) - used, "%.3f %s;", (double)fake.now_ns / 1e9,
             what);
}

static err_t fake_execute(void *state, const struct command *command, struct command_effect *effect)
{
    char text[128];
    UNUSED(state);
    command_print(command, text, sizeof(text));
    fake_call(text);
    fake.executed++;
    if (command->verb == VERB_STEP) fake.now_ns += command->time_ns;
    if (command->verb == VERB_RESTART && fake.start_ns == 0)
        return err_set(ERR_DOWN, "it is running");
    if (command->verb == VERB_RESTART) fake.started_ns = fake.now_ns + fake.start_ns;
    *effect = (struct command_effect){ .peers = 1 };
    return ERR_OK;
}

static err_t fake_submit(void *state, const struct command *command,
                         struct pending_operation **pending)
{
    char text[128];
    UNUSED(state);
    if (fake.submitted == COUNT(fake.pending)) return err_set(ERR_FULL, "no more");
    command_print(command, text, sizeof(text));
    fake_call(text);
    *pending = &fake.pending[fake.submitted];
    (*pending)->due_ns = fake.now_ns + fake.answer_ns;
    (*pending)->answer = (struct answer){ .status = HISTORY_OK };
    if (fake.is_rejected)
        (*pending)->answer =
            (struct answer){ HISTORY_FAIL, .unanswered = true, .reason = "rejected" };
    if (command->verb == VERB_GET && fake.submitted < COUNT(fake.values)) {
        (*pending)->answer.output = fake.values[fake.submitted];
        (*pending)->answer.found = fake.values[fake.submitted] != NULL;
    }
    fake.submitted++;
    return ERR_OK;
}

static bool fake_answer(void *state, const struct pending_operation *pending, struct answer *answer)
{
    UNUSED(state);
    *answer = pending->answer;
    return fake.now_ns >= pending->due_ns;
}

static const struct link_table faultless_links;
static const struct event_tally no_events;
static const struct message_tally no_messages;

static void fake_observe(void *state, struct expect_view *view)
{
    UNUSED(state);
    fake.observed++;
    *view = (struct expect_view){ .slots = 1, .live = peer_bit(1), .events = &no_events };
    view->sent[1] = &no_messages;
    view->counts = (struct expect_counts){ .rpcs = fake.now_ns, .term = 1 };
    expect_view_connect(view, &faultless_links);
    if (fake.now_ns < fake.started_ns) view->starting = peer_bit(1);
    if (fake.now_ns < fake.leader_ns) return;
    view->peer[1] = (struct peer_facts){ .role = LEADER, .leader = 1, .term = 1 };
    view->peer[1].configuration = configuration_initial(1);
    view->counts.elections = 1;
}

static bool fake_check_history(void *state, struct expected_failures expected,
                               struct verdict *verdict)
{
    UNUSED(expected);
    UNUSED(state);
    if (fake.check_end_ns == 0) fake.check_end_ns = fake.now_ns + fake.check_ns;
    if (fake.now_ns < fake.check_end_ns) return false;
    fake.check_end_ns = 0;
    fake.checked++;
    fake_call("checked");
    *verdict = (struct verdict){ .linearizable = fake.linearizable,
                                 .violation = VIOLATION(WRONG_ANSWER, .detail = "no order") };
    if (fake.linearizable != LINEARIZABLE_YES) verdict->report = strdup("no order\nof these\n");
    return true;
}

static const struct violation *fake_get_violation(void *state)
{
    UNUSED(state);
    bool now = fake.violated_ns != 0 && fake.now_ns >= fake.violated_ns;
    if (fake.violated_by != NULL) now = strstr(fake.calls, fake.violated_by) != NULL;
    return now ? &fake.violation : NULL;
}

static const struct violation *fake_get_crash(void *state)
{
    static const struct violation crash = { VIOLATION_PEER_DIED, .peer = 1, .detail = "signal 11" };
    UNUSED(state);
    bool now = fake.crashed_ns != 0 && fake.now_ns >= fake.crashed_ns;
    return now ? &crash : NULL;
}

static void fake_trace_step(void *state, struct trace_event *event)
{
    char text[256];
    UNUSED(state);
    trace_event_text(event, text, sizeof(text));
    strncat(fake.steps, text, sizeof(fake.steps) - strlen(fake.steps) - 2);
    strcat(fake.steps, "\n");
}

static uint64_t fake_record_failure(void *state, const struct violation *violation)
{
    UNUSED(state);
    UNUSED(violation);
    return fake.now_ns;
}

static const struct backend fake_backend = {
    .watch = &(struct event_watch){ 0 },
    .now = fake_now,
    .execute = fake_execute,
    .submit = fake_submit,
    .get_answer = fake_answer,
    .observe = fake_observe,
    .check_history = fake_check_history,
    .get_violation = fake_get_violation,
    .get_crash = fake_get_crash,
    .cluster_now = fake_now,
    .trace_step = fake_trace_step,
    .record_failure = fake_record_failure,
};

static struct run_result played;

/* Run the plan without output. Whenever it waits, advance the clock to the end of the wait. Return
 * the number of calls to interpreter_poll. */
static uint64_t play(const char *text)
{
    static char line[1024];
    struct parse_error error;
    struct plan plan;
    uint64_t polls = 0;
    snprintf(line, sizeof(line), "%s", text);
    assert_int_equal(plan_parse(line, strlen(line), &plan, &error), ERR_OK);
    struct interpreter *interpreter = interpreter_open(&fake_backend, &plan, NULL);
    for (;;) {
        assert_true(polls++ < 100000);
        if (interpreter_poll(interpreter) != PLAN_RUNNING) break;
        assert_int_not_equal(interpreter_wake_ns(interpreter), TIME_NEVER);
        uint64_t wake_ns = MAX_OF(interpreter_wake_ns(interpreter), fake.now_ns);
        if (wake_ns == fake.now_ns) continue;
        if (fake.only_time) { /* one nanosecond before the wake time, the plan has nothing to do */
            char before[sizeof(fake.calls)];
            memcpy(before, fake.calls, sizeof(before));
            fake.now_ns = wake_ns - 1;
            assert_int_equal(interpreter_poll(interpreter), PLAN_RUNNING);
            assert_string_equal(fake.calls, before);
        }
        fake.now_ns = wake_ns;
    }
    played = *interpreter_result(interpreter);
    interpreter_close(interpreter);
    plan_free(&plan);
    return polls;
}

static int reset_fake(void **state)
{
    UNUSED(state);
    fake = (struct fake){ .answer_ns = 5 * NS_PER_MS };
    return 0;
}

static void plan_wakes_at_the_exact_time(void **state)
{
    UNUSED(state);
    fake.only_time = true;
    uint64_t polls = play("cluster 1\nwait 1500ms\nkill 1\nat 2s pause 1\nwait 1h\n");
    assert_int_equal(played.end, PLAN_DONE);
    assert_string_equal(fake.calls, "1.500 kill 1;2.000 pause 1;");
    assert_int_equal(fake.now_ns, 3602 * NS_PER_S);
    assert_true(polls < 8); /* the plan does not poll while it waits */
    /* the plan reads the status at the start, four times for each fault, and twice at the end */
    assert_int_equal(fake.observed, 11);
    assert_false(played.checked);
}

static void periodic_command_runs_at_exact_times(void **state)
{
    UNUSED(state);
    fake.only_time = true;
    play("cluster 1\nrepeat 2\nevery 300ms until 700ms kill 1\nwait 1s\nend\n");
    assert_string_equal(fake.calls, "0.000 kill 1;0.300 kill 1;0.600 kill 1;"
                                    "1.000 kill 1;1.300 kill 1;1.600 kill 1;");
    assert_int_equal(fake.now_ns, 2 * NS_PER_S);
}

static void expectation_can_be_met_later(void **state)
{
    UNUSED(state);
    fake.leader_ns = 405 * NS_PER_MS;
    play("cluster 1\nwait leader\nkill 1\n");
    assert_int_equal(played.end, PLAN_DONE);
    assert_string_equal(fake.calls, "0.410 kill 1;"); /* the plan reads the status every 10 ms */
}

/* `wait candidate` succeeds if the candidate has already won the election. */
static void wait_succeeds_if_the_candidate_has_already_won(void **state)
{
    UNUSED(state);
    fake.leader_ns = 405 * NS_PER_MS;
    play("cluster 1\nwait 500ms\nrate 2\nwait candidate\nkill 1\n");
    assert_int_equal(played.end, PLAN_DONE);
    assert_string_equal(fake.calls, "0.500 rate 2;0.500 kill 1;");
    /* an election already consumed by `wait leader` does not count */
    play("cluster 1\nwait leader\nwait candidate\n");
    assert_int_equal(played.end, PLAN_UNMET);
    play("cluster 1\nkill 1\nwait candidate\n");
    assert_int_equal(played.end, PLAN_UNMET);
}

static void unmet_expectation_fails_at_its_time_limit(void **state)
{
    UNUSED(state);
    fake.leader_ns = TIME_NEVER;
    play("cluster 1\nexpect leader within 333ms\nkill 1\n");
    assert_int_equal(played.end, PLAN_UNMET);
    assert_int_equal(fake.now_ns, 333 * NS_PER_MS);
    assert_string_equal(played.failure, "line 2: expect leader within 333ms: no leader");
    assert_string_equal(fake.calls, "");
}

/* A plan's times are correct even after `step`, which makes the clock jump forward. */
static void time_limits_start_at_their_own_line(void **state)
{
    UNUSED(state);
    fake.leader_ns = 12 * NS_PER_S;
    play("cluster 1\nstep 10s\nexpect leader within 5s\nkill 1\n");
    assert_int_equal(played.end, PLAN_DONE);
    assert_string_equal(fake.calls, "0.000 step 10s;12.000 kill 1;");
    fake = (struct fake){ .answer_ns = 5 * NS_PER_MS };
    play("cluster 1\nstep 10s\nwait 5s\nkill 1\nstep 1s\nevery 1s until 18s kill 1\nwait 1s\n");
    assert_string_equal(fake.calls,
                        "0.000 step 10s;15.000 kill 1;15.000 step 1s;16.000 kill 1;17.000 kill 1;");
    fake = (struct fake){ .answer_ns = 5 * NS_PER_MS };
    play("cluster 1\nrepeat 2\nstep 10s\nat 11s kill 1\nend\n");
    assert_string_equal(fake.calls, "0.000 step 10s;11.000 kill 1;11.000 step 10s;22.000 kill 1;");
}

static void expected_value_is_read_until_it_matches(void **state)
{
    UNUSED(state);
    fake.values[1] = "old";
    fake.values[2] = "new";
    play("cluster 1\nexpect value k new within 1s\n");
    assert_int_equal(played.end, PLAN_DONE);
    /* the plan polls for a reply every 10 ms and retries 20 ms after a reply */
    assert_string_equal(fake.calls, "0.000 get k;0.030 get k;0.060 get k;0.070 checked;");
    assert_true(played.checked);
    assert_int_equal(played.linearizable, LINEARIZABLE_YES);
}

static void history_determines_the_verdict(void **state)
{
    UNUSED(state);
    fake.linearizable = LINEARIZABLE_NO;
    fake.check_ns = NS_PER_S;
    play("cluster 1\nput a b\nwait 1s\nexpect linearizable\nkill 1\n");
    assert_int_equal(played.end, PLAN_UNSAFE);
    assert_string_equal(played.failure,
                        worded("line 4: expect linearizable: <<WRONG_ANSWER detail='no order'>>"));
    assert_int_equal(fake.checked, 1);
    assert_int_equal(fake.executed, 0);
}

static void undecided_history_is_not_a_failure(void **state)
{
    UNUSED(state);
    fake.linearizable = LINEARIZABLE_UNDECIDED;
    play("cluster 1\nput a b\n");
    assert_int_equal(played.end, PLAN_DONE);
    assert_int_equal(played.linearizable, LINEARIZABLE_UNDECIDED);
    fake.submitted = 0;
    play("cluster 1\nput a b\nexpect linearizable\n");
    /* the expectation is neither met nor unmet */
    assert_int_equal(played.end, PLAN_DONE);
    assert_non_null(caveat_list_find(&played.caveats, CAVEAT_UNDECIDED_HISTORY));
    assert_true(caveat_list_worst(&played.caveats)->consequence > CONSEQUENCE_WARNING);
}

static void history_without_replies_does_not_meet_an_expectation(void **state)
{
    UNUSED(state);
    fake.linearizable = LINEARIZABLE_EMPTY;
    play("cluster 1\nput a b\n");
    /* the plan passes, because it does not expect a linearizable history */
    assert_int_equal(played.end, PLAN_DONE);
    assert_int_equal(played.linearizable, LINEARIZABLE_EMPTY);
    fake.submitted = 0;
    play("cluster 1\nput a b\nexpect linearizable\n");
    assert_int_equal(played.end, PLAN_UNMET);
}

static void refused_command_fails_the_plan(void **state)
{
    UNUSED(state);
    play("cluster 1\nrestart 1\nkill 1\n");
    assert_int_equal(played.end, PLAN_UNMET);
    assert_string_equal(played.failure, "line 2: restart 1: it is running");
    assert_int_equal(fake.executed, 1);
    /* the plan continues even if an `every` command fails */
    play("cluster 1\nevery 10ms restart 1\nwait 100ms\n");
    assert_int_equal(played.end, PLAN_DONE);
}

static void safety_violation_ends_a_wait(void **state)
{
    UNUSED(state);
    fake.violation = VIOLATION(TWO_LEADERS, .peer = 1, .other = 2, .term = 3);
    fake.violated_ns = 1; /* the violation happens before the first wake time */
    fake.linearizable = LINEARIZABLE_NO;
    play("cluster 1\nput a b\nwait 1h\n");
    assert_int_equal(played.end, PLAN_UNSAFE);
    assert_string_equal(played.failure, worded("<<TWO_LEADERS peer=1 other=2 term=3>>"));
    assert_int_equal(fake.checked, 1);
}

/* Events caused by the last step are also checked (IN5). */
static void last_step_can_violate_safety(void **state)
{
    UNUSED(state);
    fake.violation = VIOLATION(TWO_LEADERS, .peer = 1, .other = 2, .term = 3);
    fake.violated_by = "kill 1";
    play("cluster 1\nkill 1\n");
    assert_int_equal(played.end, PLAN_UNSAFE);
    assert_string_equal(played.failure, worded("<<TWO_LEADERS peer=1 other=2 term=3>>"));
}

static void crash_ends_the_plan_with_a_failure(void **state)
{
    UNUSED(state);
    fake.crashed_ns = 7 * NS_PER_MS;
    play("cluster 1\nput a b\nwait 1h\nkill 1\n");
    assert_int_equal(played.end, PLAN_UNMET);
    assert_string_equal(played.failure, "no peer exits unexpectedly: peer 1 died: signal 11");
    assert_int_equal(fake.checked, 1);
    assert_int_equal(fake.executed, 0);
}

static void steps_are_added_to_the_trace(void **unused)
{
    UNUSED(unused);
    fake.values[1] = "1";
    fake.answer_ns = 20 * NS_PER_MS;
    play("cluster 1\n\nwait leader # a comment\nput x 1\nkill 1\nwait 1s\nat 2s get x\n"
         "put x 2 on leader expect no answer for 1ms\nput x \"a long text with 33 characters\"\n");
    assert_int_equal(played.end, PLAN_DONE);
    assert_string_equal(
        fake.steps,
        worded("<<PLAN_STEP line=3 command='wait leader: ok'>>\n"
               "<<PLAN_STEP line=4 command='put x 1: ok'>>\n"
               "<<PLAN_STEP line=5 command='kill 1'>>\n"
               "<<PLAN_STEP line=7 command='get x: value: 1'>>\n"
               "<<PLAN_STEP line=8 command='put x 2 on leader expect no answer fo...'>>\n"
               "<<PLAN_STEP line=9 command='put x \"a long text with 33 characters\"'>>\n"));
}

static void rejected_operation_names_the_leader(void **unused)
{
    UNUSED(unused);
    fake.is_rejected = true;
    play("cluster 1\nput x 1 on 1\n");
    assert_string_equal(played.failure,
                        "line 2: put x 1 on 1: fail: rejected; the leader is peer 1");
    fake.leader_ns = TIME_NEVER;
    play("cluster 1\nput x 1 on 1\n");
    assert_string_equal(played.failure,
                        "line 2: put x 1 on 1: fail: rejected; no leader has a majority yet (add "
                        "`wait leader` before this line)");
}

/* `restart` does not complete until the peer accepts commands again. */
static void restart_waits_until_the_peer_has_started(void **unused)
{
    UNUSED(unused);
    fake.start_ns = 300 * NS_PER_MS;
    play("cluster 1\nrestart 1\ntimeout 1\n");
    assert_int_equal(played.end, PLAN_DONE);
    assert_string_equal(fake.calls, "0.000 restart 1;0.300 timeout 1;");
}

/* Expectations for this cluster: peer 1 is a candidate in term 5, peers 3 and 4 follow peer 2, the
 * leader of term 4, and peer 5 is dead. */
static const struct expected_row {
    const char *expectation;
    bool holds;
} expected_rows[] = {
    { "leader", true },      { "leader 2", true }, { "leader 3", false }, { "candidate", true },
    { "one leader", false }, { "dead 3", false },  { "dead 5", true },
};

static void wait_distinguishes_leaders_from_candidates(void **unused)
{
    UNUSED(unused);
    static const struct expect_counts none;
    struct expect_view view = { .slots = 5, .live = peers_up_to(4), .dead = peer_bit(5) };
    expect_view_connect(&view, &faultless_links);
    view.peer[1] = (struct peer_facts){ .role = CANDIDATE, .term = 5 };
    view.peer[2] = (struct peer_facts){ .role = LEADER, .leader = 2, .term = 4 };
    view.peer[3] = view.peer[4] = (struct peer_facts){ .role = FOLLOWER, .leader = 2, .term = 4 };
    for (uint32_t id = 1; id <= 4; id++) view.peer[id].configuration = configuration_initial(5);
    for (size_t i = 0; i < COUNT(expected_rows); i++) {
        char line[64], seen[256];
        struct parse_error error;
        struct plan plan;
        snprintf(line, sizeof(line), "expect %s", expected_rows[i].expectation);
        assert_int_equal(plan_parse(line, strlen(line), &plan, &error), ERR_OK);
        if ((expect_evaluate(&view, &plan.steps[0], &none, seen, sizeof(seen)) == TRUTH_MET) !=
            expected_rows[i].holds)
            fail_msg("wrong result: %s", line);
        plan_free(&plan);
    }
    view.peer[1].role = FOLLOWER;
    struct step candidate = { .kind = STEP_EXPECT, .expect = EXPECT_CANDIDATE };
    assert_false(expect_evaluate(&view, &candidate, &none, NULL, 0) == TRUTH_MET);
}

#define WITH_FAKE(test) cmocka_unit_test_setup(test, reset_fake)

int main(void)
{
    const struct CMUnitTest tests[] = {
        WITH_FAKE(plan_wakes_at_the_exact_time),
        WITH_FAKE(periodic_command_runs_at_exact_times),
        WITH_FAKE(expectation_can_be_met_later),
        WITH_FAKE(wait_succeeds_if_the_candidate_has_already_won),
        WITH_FAKE(unmet_expectation_fails_at_its_time_limit),
        WITH_FAKE(time_limits_start_at_their_own_line),
        WITH_FAKE(expected_value_is_read_until_it_matches),
        WITH_FAKE(history_determines_the_verdict),
        WITH_FAKE(undecided_history_is_not_a_failure),
        WITH_FAKE(history_without_replies_does_not_meet_an_expectation),
        WITH_FAKE(refused_command_fails_the_plan),
        WITH_FAKE(safety_violation_ends_a_wait),
        WITH_FAKE(last_step_can_violate_safety),
        WITH_FAKE(crash_ends_the_plan_with_a_failure),
        WITH_FAKE(steps_are_added_to_the_trace),
        WITH_FAKE(rejected_operation_names_the_leader),
        WITH_FAKE(restart_waits_until_the_peer_has_started),
        cmocka_unit_test(wait_distinguishes_leaders_from_candidates),
    };
    return cmocka_run_group_tests_name("interpreter", tests, NULL, NULL);
}

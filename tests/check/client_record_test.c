/* tests/check/client_record_test.c - each operation gets its own entry, and only an answer that
 * contradicts that entry fails. */
#include <stdio.h>
#include <string.h>

#include "base/events/operation_event.h"
#include "base/words/violation_text.h"
#include "check/history/client_record.h"
#include "node/entry_text.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"

enum { OPERATIONS = 4 };

static struct client_record *record;
static struct operation_entry published[OPERATIONS]; /* by the operation's number */
static uint64_t now_ns;

static void receive(void *context, struct trace_event *event)
{
    UNUSED(context);
    assert_in_range(event->extra, 1, OPERATIONS - 1);
    published[event->extra] = operation_entry_decode(event);
}

static void add(struct trace_event event)
{
    event.time_ns = ++now_ns;
    client_record_add_event(record, &event);
}

static void elect(uint8_t peer, uint64_t term, uint64_t last_index, uint64_t last_term)
{
    struct trace_event event = { .kind = TRACE_BECAME_LEADER, .self = peer, .term = term };
    event.leader_last_index = last_index;
    event.leader_last_term = last_term;
    add(event);
}

static void append_entry(struct preview_entry entry)
{
    struct trace_event event = { .kind = TRACE_PROPOSED, .term = entry.term };
    event.first_index = event.last_index = entry.index;
    add(event);
    client_record_add_command(record, &entry);
}

/* The leader of `term` appends a command, as a user's node reports it. */
static void append(uint64_t term, uint64_t index, const char *text)
{
    struct preview_entry entry = { .index = index, .term = term, .op = OPERATION_PUT };
    entry.kind = strcmp(text, "noop") == 0 ? PREVIEW_NOOP : PREVIEW_OPERATION;
    snprintf(entry.text, sizeof(entry.text), "%s", text);
    append_entry(entry);
}

static void commit(uint64_t term, uint64_t index)
{
    struct trace_event event = { .kind = TRACE_COMMITTED, .term = term };
    event.index = index;
    event.index_term = term;
    add(event);
}

static void call_as(uint32_t number, const char *value, struct request_id request)
{
    struct operation put = { .number = number, .op = OPERATION_PUT, .key = "x", .value = value };
    client_record_call(record, &put, request, ++now_ns);
}

static void call(uint32_t number, const char *value)
{
    call_as(number, value, (struct request_id){ 0 });
}

static void answer(uint32_t number, enum history_status status)
{
    struct operation operation = { .number = number, .status = status, .peer = 1 };
    client_record_answer(record, &operation, ++now_ns);
}

/* Peer 2 wins term 2 without entry 2 of term 1, and commits an entry with this text in its
 * place. */
static void commit_other_entry(const char *text)
{
    elect(2, 2, 1, 1);
    append(2, 2, text);
    commit(2, 2);
}

static void apply(uint8_t peer, uint64_t index)
{
    struct trace_event event = { .kind = TRACE_APPLIED, .self = peer };
    event.applied_index = index;
    add(event);
}

static bool has_violation(void)
{
    struct violation violation;
    return client_record_find_violation(record, &violation);
}

static void assert_entry(uint32_t number, enum entry_fate fate, uint64_t term, uint64_t index)
{
    assert_int_equal(published[number].fate, fate);
    assert_int_equal(published[number].id.term, term);
    assert_int_equal(published[number].id.index, index);
}

/* Each test begins with peer 1 as the leader of term 1, and with entry 1 committed. */
static int start(void **state)
{
    UNUSED(state);
    memset(published, 0, sizeof(published));
    record = client_record_new(receive, NULL);
    elect(1, 1, 0, 0);
    append(1, 1, "noop");
    commit(1, 1);
    return 0;
}

static int stop(void **state)
{
    UNUSED(state);
    client_record_free(record);
    return 0;
}

/* ---- lost writes ---- */

static void acknowledge_early(void)
{
    call(1, "1");
    append(1, 2, "put x 1");
    answer(1, HISTORY_OK);
}

static void early_ok_fails_when_its_entry_is_replaced(void **state)
{
    UNUSED(state);
    acknowledge_early();
    commit_other_entry("noop");
    assert_entry(1, FATE_REPLACED, 1, 2); /* although its leader still has it (CLR3) */

    struct violation violation;
    assert_true(client_record_find_violation(record, &violation));
    assert_int_equal(violation.reason, VIOLATION_ACKNOWLEDGED_ENTRY_REPLACED);
    assert_int_equal(violation.index, 2);
    assert_string_equal(violation.headline, "put x 1");
    assert_false(has_violation());
}

/* The new leader has put the client's retry into a batch, whose text has only its first command. */
static void lost_write_names_the_entry_that_may_be_a_batch(void **state)
{
    UNUSED(state);
    struct violation violation;
    call(1, "1");
    append(1, 2, "put x 1");
    commit_other_entry("put y 2");
    answer(1, HISTORY_OK);

    assert_true(client_record_find_violation(record, &violation));
    assert_contains(violation_describe(&violation).text,
                    "if entry 2 of term 2 holds a batch, its `text` must name all its commands");
}

static void entry_after_the_answer_is_no_batch_of_it(void **state)
{
    UNUSED(state);
    struct violation violation;
    acknowledge_early();
    now_ns += 60 * NS_PER_S;
    commit_other_entry("put y 2");

    assert_true(client_record_find_violation(record, &violation));
    assert_null(strstr(violation_describe(&violation).text, "batch"));
}

static void entry_of_a_later_equal_write_hides_no_loss(void **state)
{
    UNUSED(state);
    acknowledge_early();
    call(2, "1");
    commit_other_entry("put x 1");
    assert_entry(1, FATE_REPLACED, 1, 2);
    assert_entry(2, FATE_COMMITTED, 2, 2);
    assert_true(has_violation());
}

/* The client has retried before the early answer reached it. */
static void late_copy_of_an_acknowledged_write_saves_it(void **state)
{
    UNUSED(state);
    acknowledge_early();
    commit_other_entry("put x 1");
    assert_entry(1, FATE_COMMITTED, 2, 2);
    assert_false(has_violation());
}

/* The stale leader appends the write at an index that its successor has already committed. */
static void early_ok_of_a_stale_leader_fails(void **state)
{
    UNUSED(state);
    commit_other_entry("noop");
    acknowledge_early();
    assert_entry(1, FATE_REPLACED, 1, 2);
    assert_true(has_violation());
}

static void early_ok_passes_if_the_next_leader_keeps_the_entry(void **state)
{
    UNUSED(state);
    acknowledge_early();
    elect(2, 2, 2, 1);
    append(2, 3, "noop");
    commit(2, 3);
    assert_entry(1, FATE_COMMITTED, 1, 2);
    assert_false(has_violation());
}

static void unanswered_write_may_be_lost(void **state)
{
    UNUSED(state);
    call(1, "1");
    append(1, 2, "put x 1");
    commit_other_entry("noop");
    assert_entry(1, FATE_REPLACED, 1, 2);
    assert_false(has_violation());
}

/* The old leader forwards the command to the new one, and answers when that has committed it. */
static void write_may_be_committed_at_another_index(void **state)
{
    UNUSED(state);
    call(1, "1");
    append(1, 2, "put x 1");
    commit_other_entry("noop");

    append(2, 3, "put x 1");
    commit(2, 3);
    answer(1, HISTORY_OK);
    assert_entry(1, FATE_COMMITTED, 2, 3);
    assert_false(has_violation());
}

static void write_may_be_committed_in_a_batch(void **state)
{
    UNUSED(state);
    call(1, "1");
    append(1, 2, "put x 1");
    commit_other_entry("put y 2; put x 1");
    answer(1, HISTORY_OK);
    assert_false(has_violation());
}

static void nobody_is_blamed_if_events_were_missed(void **state)
{
    UNUSED(state);
    acknowledge_early();
    client_record_events_missed(record);
    commit_other_entry("noop");
    assert_false(has_violation());
}

/* ---- refused writes ---- */

/* The client may retry, so this is not yet the operation's answer. */
static void refuse(uint32_t number, uint32_t peer)
{
    client_record_refusal(record, number, peer);
    assert_false(has_violation());
}

/* Peer 2 wins term 2 with entry 2 of term 1, and commits it. */
static void commit_old_entry(void)
{
    elect(2, 2, 2, 1);
    append(2, 3, "noop");
    commit(2, 3);
}

static void refused_write_fails_when_it_is_applied(void **state)
{
    UNUSED(state);
    call(1, "1");
    append(1, 2, "put x 1");
    refuse(1, 1);
    answer(1, HISTORY_FAIL);
    commit_old_entry();
    assert_false(has_violation());

    struct violation violation;
    apply(2, 3);
    assert_true(client_record_find_violation(record, &violation));
    assert_int_equal(violation.reason, VIOLATION_REFUSED_ENTRY_APPLIED);
    assert_int_equal(violation.peer, 1);
    assert_int_equal(violation.index, 2);
    assert_false(has_violation());
}

static void refusal_of_a_leader_that_was_cut_off_fails(void **state)
{
    UNUSED(state);
    call(1, "1");
    append(1, 2, "put x 1");
    commit_old_entry();
    apply(2, 3);
    refuse(1, 1);

    apply(1, 3);
    refuse(1, 1);
    answer(1, HISTORY_FAIL);
    assert_true(has_violation());
}

static void write_that_is_both_forwarded_and_refused_fails(void **state)
{
    UNUSED(state);
    call(1, "1");
    refuse(1, 3);
    answer(1, HISTORY_FAIL);
    append(1, 2, "put x 1");
    commit(1, 2);
    apply(1, 2);
    assert_true(has_violation());
}

static void retry_of_a_refused_write_may_succeed(void **state)
{
    UNUSED(state);
    call(1, "1");
    append(1, 2, "put x 1");
    refuse(1, 1);
    commit_old_entry();
    apply(2, 3);
    answer(1, HISTORY_OK);
    assert_false(has_violation());
}

static void refused_write_may_be_replaced(void **state)
{
    UNUSED(state);
    call(1, "1");
    append(1, 2, "put x 1");
    refuse(1, 1);
    answer(1, HISTORY_FAIL);
    commit_other_entry("noop");
    apply(2, 2);
    assert_false(has_violation());
}

/* Follower 3 first redirects the client, and later passes on the leader's result. */
static void state_machine_may_refuse_a_committed_write(void **state)
{
    UNUSED(state);
    call(1, "1");
    refuse(1, 3);
    append(1, 2, "put x 1");
    commit(1, 2);
    apply(1, 2);
    refuse(1, 3);
    answer(1, HISTORY_FAIL);
    assert_false(has_violation());
}

/* Entry 2 is the first write's. */
static void write_successfully(void)
{
    call(1, "1");
    append(1, 2, "put x 1");
    commit(1, 2);
    answer(1, HISTORY_OK);
}

static void late_copy_of_another_write_is_not_blamed_on_a_refusal(void **state)
{
    UNUSED(state);
    write_successfully();
    call(2, "1");
    append(1, 3, "put x 1");
    refuse(2, 3);
    answer(2, HISTORY_FAIL);
    commit(1, 3);
    apply(1, 3);
    assert_false(has_violation());
}

/* ---- writes in two entries ---- */

static void unique_write_is_found_in_two_committed_entries(void **state)
{
    UNUSED(state);
    const struct operation put = { .op = OPERATION_PUT, .key = "x", .value = "1" };
    uint64_t indexes[2];
    write_successfully();
    append(1, 3, "put x 1");
    assert_false(client_record_find_duplicate(record, &put, indexes));

    commit(1, 3);
    assert_true(client_record_find_duplicate(record, &put, indexes));
    assert_int_equal(indexes[0], 2);
    assert_int_equal(indexes[1], 3);
    assert_false(has_violation());

    call(2, "1");
    assert_false(client_record_find_duplicate(record, &put, indexes));
}

/* ---- whose entry it is ---- */

static void entry_that_may_be_another_operations_is_unknown(void **state)
{
    UNUSED(state);
    call(1, "1");
    call(2, "1");
    append(1, 2, "put x 1");
    commit(1, 2);
    assert_entry(1, FATE_UNKNOWN, 0, 0);
    assert_entry(2, FATE_UNKNOWN, 0, 0);
}

static void repeated_command_gets_its_own_entry(void **state)
{
    UNUSED(state);
    for (uint32_t number = 1; number <= 2; number++) {
        call(number, "1");
        append(1, number + 1, "put x 1");
        commit(1, number + 1);
        answer(number, HISTORY_OK);
    }
    assert_entry(1, FATE_COMMITTED, 1, 2);
    assert_entry(2, FATE_COMMITTED, 1, 3);
}

static void refused_operation_leaves_an_entry_to_its_repetition(void **state)
{
    UNUSED(state);
    call(1, "1");
    refuse(1, 3);
    answer(1, HISTORY_FAIL);
    call(2, "1");
    append(1, 2, "put x 1");
    assert_entry(1, FATE_UNKNOWN, 0, 0);
    assert_entry(2, FATE_OPEN, 1, 2);
}

static void other_commands_are_skipped(void **state)
{
    UNUSED(state);
    call(1, "1");
    append(1, 2, "put x 10");
    assert_entry(1, FATE_UNKNOWN, 0, 0);
    append(1, 3, "put x 1");
    assert_entry(1, FATE_OPEN, 1, 3);
}

static void own_raft_tells_equal_commands_apart(void **state)
{
    UNUSED(state);
    call_as(1, "1", (struct request_id){ .session = 7, .sequence = 1 });
    call_as(2, "1", (struct request_id){ .session = 8, .sequence = 1 });
    append_entry((struct preview_entry){
        .index = 2, .term = 1, .session = 8, .sequence = 1, .text = "put x 1" });
    assert_entry(1, FATE_UNKNOWN, 0, 0);
    assert_entry(2, FATE_OPEN, 1, 2);
}

/* Logs quote and shorten a value. */
static const struct spelling_row {
    const char *value, *entry;
} spelling_rows[] = {
    { "<b>", "put x <b>" },
    { "a\"b", "put x \"a\\\"b\"" },
    { "a\"b", "put x a\"b" }, /* as a user's node may report it */
    { "a:b", "put x a:b" },
    { "a b", "put x a b" }, /* as examples/raft.py reports it */
    { "a rather long value", "put x \"a rather long value\"" },
    { "\n\n\n\n\n\n\n\n\n\n\n", "put x \n\n\n\n\n\n\n\n\n\n\n" },
};

static void loss_of_odd_value_is_found(void **state)
{
    const struct spelling_row *row = *state;
    call(1, row->value);
    struct entry reported = { .kind = ENTRY_TEXT,
                              .bytes = (uint32_t)strlen(row->entry),
                              .data = (const uint8_t *)row->entry };
    append(1, 2, entry_preview(2, &reported).text);
    answer(1, HISTORY_OK);
    commit_other_entry("noop");
    assert_true(has_violation());
}

#define WITH_RECORD(test) cmocka_unit_test_setup_teardown(test, start, stop)

int main(void)
{
    const struct CMUnitTest tests[] = {
        WITH_RECORD(early_ok_fails_when_its_entry_is_replaced),
        WITH_RECORD(lost_write_names_the_entry_that_may_be_a_batch),
        WITH_RECORD(entry_after_the_answer_is_no_batch_of_it),
        WITH_RECORD(entry_of_a_later_equal_write_hides_no_loss),
        WITH_RECORD(late_copy_of_an_acknowledged_write_saves_it),
        WITH_RECORD(early_ok_of_a_stale_leader_fails),
        WITH_RECORD(early_ok_passes_if_the_next_leader_keeps_the_entry),
        WITH_RECORD(unanswered_write_may_be_lost),
        WITH_RECORD(write_may_be_committed_at_another_index),
        WITH_RECORD(write_may_be_committed_in_a_batch),
        WITH_RECORD(nobody_is_blamed_if_events_were_missed),
        WITH_RECORD(refused_write_fails_when_it_is_applied),
        WITH_RECORD(refusal_of_a_leader_that_was_cut_off_fails),
        WITH_RECORD(write_that_is_both_forwarded_and_refused_fails),
        WITH_RECORD(retry_of_a_refused_write_may_succeed),
        WITH_RECORD(refused_write_may_be_replaced),
        WITH_RECORD(state_machine_may_refuse_a_committed_write),
        WITH_RECORD(late_copy_of_another_write_is_not_blamed_on_a_refusal),
        WITH_RECORD(unique_write_is_found_in_two_committed_entries),
        WITH_RECORD(entry_that_may_be_another_operations_is_unknown),
        WITH_RECORD(repeated_command_gets_its_own_entry),
        WITH_RECORD(refused_operation_leaves_an_entry_to_its_repetition),
        WITH_RECORD(other_commands_are_skipped),
        WITH_RECORD(own_raft_tells_equal_commands_apart),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(spelling_rows, entry, loss_of_odd_value_is_found, start, stop);
    return group_run("client record");
}

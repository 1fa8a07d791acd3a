/* tests/cluster/sim/blame_test.c - two imaginary nodes are preempted in turn, at the lines 1 to
 * 20. */
#include "cluster/sim/investigate/blame.h"
#include "tests/harness/cmocka.h"

enum { LINES = 20, NEVER = 99 };

static struct row {
    const char *name;
    uint32_t needed; /* the run fails if it is preempted at this line; 0 if it always fails */
    uint32_t order;  /* it also fails with this order */
    size_t count;
    const char *place; /* of the last note */
} rows[] = {
    { "first_preemption_is_named", 1, NEVER, 2, "1" },
    { "middle_preemption_is_named", 12, NEVER, 2, "12" },
    { "last_preemption_is_named", LINES, NEVER, 2, "20" },
    { "logic_bug_names_only_the_change", 0, NEVER, 1, "right" },
    { "preemption_is_not_named_if_an_order_suffices", 12, 7, 1, "right" },
    { "run_that_does_not_repeat_names_nothing", NEVER, NEVER, 0, NULL },
};

static size_t trials, trials_max;

static bool stopped(void)
{
    return trials >= trials_max;
}

static bool fails(void *context, struct node_trial *trial)
{
    static const struct node_note changes[] = {
        { NOTE_DELETION, 2, .index = 5, .place = "too old" },
        { NOTE_DELETION, 2, .index = 5, .place = "right" },
        { NOTE_DELETION, 2, .index = 6, .place = "other index" },
        { NOTE_DELETION, 1, .index = 5, .place = "other peer" },
        { NOTE_ENTRY, 2, .index = 5, .place = "other change" },
    };
    for (size_t i = 0; i < COUNT(changes); i++) node_trial_add(trial, &changes[i]);

    trials++;
    const struct row *row = context;
    struct trial_share shares[2];
    for (size_t i = 0; i < COUNT(shares); i++) shares[i] = node_trial_start(trial);

    bool has_failed = row->needed == 0 || shares[row->needed % 2].order == row->order;
    for (uint32_t line = 1; line <= LINES; line++) {
        struct trial_share *share = &shares[line % 2];
        if (share->preemptions == 0) continue;
        share->preemptions--;

        struct node_note note = { NOTE_PREEMPTION, .start = share->start };
        snprintf(note.place, sizeof(note.place), "%u", line);
        node_trial_add(trial, &note);
        has_failed |= line == row->needed;
    }
    return has_failed;
}

static void row_holds(void **state)
{
    struct row *row = *state;
    struct violation violation = VIOLATION(LEADER_DELETES, .peer = 2, .index = 5);
    struct blame blame = blame_find(&(struct failed_run){ &violation, fails, .context = row });

    assert_int_equal(blame.count, row->count);
    if (blame.count > 0) assert_string_equal(blame.notes[blame.count - 1].place, row->place);
}

static void stopped_search_names_no_preemption(void **state)
{
    UNUSED(state);
    struct violation violation = VIOLATION(LEADER_DELETES, .peer = 2, .index = 5);
    struct row row = { .needed = 12, .order = NEVER };
    for (trials_max = 0; trials_max < 16; trials_max++) {
        trials = 0;
        struct blame blame =
            blame_find(&(struct failed_run){ &violation, fails, &row, .stopped = stopped });

        assert_true(blame.is_stopped);
        assert_int_equal(trials, trials_max);
        assert_int_equal(blame.count, trials > 0);
    }
}

/* Peer 2 takes two steps, and changes its term before the one that `context` numbers. */
static bool takes_two_steps(void *context, struct node_trial *trial)
{
    const uint64_t *changing = context;
    for (uint64_t step = 1; step <= 2; step++) {
        if (step == *changing)
            node_trial_add(trial, &(struct node_note){ NOTE_TERM, 2, .time_ns = step });
        node_trial_add(trial, &(struct node_note){ NOTE_STEP, 2, .time_ns = step });
    }
    return true;
}

static void writer_is_named_only_in_the_failing_step(void **state)
{
    UNUSED(state);
    struct violation violation = VIOLATION(TERM_BEHIND_LOG, .peer = 2);
    for (uint64_t changing = 1; changing <= 2; changing++) {
        struct blame blame =
            blame_find(&(struct failed_run){ &violation, takes_two_steps, .context = &changing });

        assert_int_equal(blame.count, 1);
        assert_int_equal(blame.notes[0].kind, changing == 2 ? NOTE_TERM : NOTE_STEP);
    }
}

int main(void)
{
    struct CMUnitTest tests[COUNT(rows) + 2] = {
        [COUNT(rows)] = cmocka_unit_test(stopped_search_names_no_preemption),
        cmocka_unit_test(writer_is_named_only_in_the_failing_step),
    };
    for (size_t i = 0; i < COUNT(rows); i++)
        tests[i] = (struct CMUnitTest){ rows[i].name, row_holds, .initial_state = &rows[i] };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

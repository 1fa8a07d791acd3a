/* tests/check/history_tail_test.c - a history without its beginning keeps its verdict. */
#include "check/history/history_tail.h"
#include "tests/harness/group.h"
#include "tests/harness/history_gen.h"

#include <stdlib.h>

static const struct history_options rows[] = {
    { "puts and gets", .gets = 1, .puts = 1, .verdict = LINEARIZABLE_YES },
    { "appends without puts", .gets = 1, .appends = 1, .verdict = LINEARIZABLE_YES },
    { "appends and dels", .appends = 1, .dels = 1, .verdict = LINEARIZABLE_YES },
    { "cas and rare puts", .puts = 1, .cas = 10, .verdict = LINEARIZABLE_YES },
    { "all operations, and unknown outcomes", .unknown_ppm = 20000, .gets = 3, .puts = 1,
      .appends = 1, .cas = 1, .dels = 1, .verdict = LINEARIZABLE_YES },
    { "a stale read is still found", .gets = 1, .puts = 1, .stale = true,
      .verdict = LINEARIZABLE_NO },
};

static enum linearizable_verdict verdict_of(const struct history *history)
{
    static const struct linearizable_limits limits = { LINEARIZABLE_MEMORY_BYTES, TIME_NEVER };
    struct linearizable_result result;
    linearizable_check(history, &limits, &result);
    free(result.counterexample);
    return result.verdict;
}

static void tail_has_the_same_verdict(void **state)
{
    struct history_options options = *(const struct history_options *)*state;
    int alarms_without_anchors = 0;
    options.operations = 400;
    options.clients = 6;
    options.keys = 2;

    for (options.seed = 1; options.seed <= 100; options.seed++) {
        struct history history;
        history_generate(&options, &history);
        uint64_t lost_until_ns = history.operations[history.count / 3].call_ns;
        size_t kept = 0;
        for (size_t i = 0; i < history.count; i++) /* some clients have lost less than others */
            if (history.operations[i].return_ns > lost_until_ns ||
                history.operations[i].client == 1)
                history.operations[kept++] = history.operations[i];
        history.count = kept;
        alarms_without_anchors += verdict_of(&history) == LINEARIZABLE_NO;

        history_keep_tail(&history, lost_until_ns);
        assert_true(history.count > options.operations / 2);
        assert_int_equal(verdict_of(&history), options.verdict);
        history_free(&history);
    }
    assert_true(alarms_without_anchors > 0);
}

/* Do what a live cluster does: add the operations that have ended since `from_ns`, and the calls
 * that are open at `until_ns`. Then check the window, and forget its beginning. */
static enum linearizable_verdict check_round(struct history *window, const struct history *whole,
                                             uint64_t from_ns, uint64_t until_ns)
{
    for (size_t i = 0; i < whole->count; i++) {
        struct operation operation = whole->operations[i];
        bool is_unknown = operation.status == HISTORY_UNKNOWN;
        operation.left_ns = is_unknown ? operation.call_ns + 1 : operation.return_ns;
        if (operation.call_ns > until_ns || operation.left_ns <= from_ns) continue;

        if (operation.left_ns > until_ns) {
            operation.status = HISTORY_UNKNOWN;
            operation.output = NULL;
            operation.left_ns = 0;
        }
        assert_int_equal(history_add(window, &operation), ERR_OK);
    }

    enum linearizable_verdict verdict = verdict_of(window);
    history_forget(window);
    return verdict;
}

static void rounds_have_the_verdict_of_the_whole(void **state)
{
    enum { ROUND = 25 };
    struct history_options options = *(const struct history_options *)*state;
    options.operations = 400;
    options.clients = 6;
    options.keys = 2;

    for (options.seed = 1; options.seed <= 100; options.seed++) {
        struct history whole, window = { 0 };
        history_generate(&options, &whole);

        bool has_alarm = false;
        uint64_t from_ns = 0;
        for (size_t i = ROUND; from_ns != TIME_NEVER; i += ROUND) {
            uint64_t until_ns = i < whole.count ? whole.operations[i].call_ns : TIME_NEVER;
            if (until_ns <= from_ns) continue;
            has_alarm |= check_round(&window, &whole, from_ns, until_ns) == LINEARIZABLE_NO;
            from_ns = until_ns;
        }

        assert_int_equal(has_alarm, options.verdict == LINEARIZABLE_NO);
        assert_true(window.count < options.operations / 2);
        history_free(&whole);
        history_free(&window);
    }
}

int main(void)
{
    GROUP_ROWS(rows, name, tail_has_the_same_verdict);
    GROUP_ROWS(rows, name, rounds_have_the_verdict_of_the_whole);
    return group_run("tails of histories");
}

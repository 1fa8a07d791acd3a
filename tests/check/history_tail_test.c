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

int main(void)
{
    GROUP_ROWS(rows, name, tail_has_the_same_verdict);
    return group_run("tails of histories");
}

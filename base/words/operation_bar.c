/* base/words/operation_bar.c - places each call and answer by its rank among all of them. */
#include "base/words/operation_bar.h"

#include "base/words/operation_text.h"

static bool precedes(struct bar_end a, struct bar_end b)
{
    return a.time_ns != b.time_ns ? a.time_ns < b.time_ns : !a.is_answer && b.is_answer;
}

/* Return the number of points on the axis that precede `end`. */
static int rank_of(const struct bar_axis *axis, struct bar_end end)
{
    int rank = 0;
    while (rank < axis->count && precedes(axis->end[rank], end)) rank++;
    return rank;
}

static void add_end(struct bar_axis *axis, struct bar_end end)
{
    int rank = rank_of(axis, end);
    if (rank < axis->count && !precedes(end, axis->end[rank])) return;

    CHECK(axis->count < (int)COUNT(axis->end));
    for (int i = axis->count++; i > rank; i--) axis->end[i] = axis->end[i - 1];
    axis->end[rank] = end;
}

void bar_axis_add(struct bar_axis *axis, const struct operation_bar *bar)
{
    add_end(axis, (struct bar_end){ bar->call.time_ns, false });
    add_end(axis, (struct bar_end){ bar->answer.time_ns, true });
}

static int column_of(const struct bar_axis *axis, struct bar_end end, int width)
{
    return rank_of(axis, end) * (width - 1) / MAX_OF(axis->count - 1, 1);
}

void operation_bar_draw(const struct operation_bar *bar, const struct bar_axis *axis, int width,
                        char *cells)
{
    int first = column_of(axis, (struct bar_end){ bar->call.time_ns, false }, width);
    int last = column_of(axis, (struct bar_end){ bar->answer.time_ns, true }, width);

    for (int x = 0; x < width; x++) cells[x] = x > first && x < last ? '-' : ' ';
    cells[first] = '|';
    cells[last] = operation_bar_is_answered(bar) ? '|' : '>';
    cells[width] = '\0';
}

bool operation_bar_is_answered(const struct operation_bar *bar)
{
    return bar->answer.time_ns != TIME_NEVER;
}

void operation_bar_add_answer(struct out *out, const struct operation_bar *bar)
{
    static const char *const words[] = {
        [ANSWER_NONE] = "no answer", [ANSWER_OK] = "ok",       [ANSWER_ERROR] = "refused",
        [ANSWER_TRUE] = "true",      [ANSWER_FALSE] = "false", [ANSWER_ABSENT] = "no value",
    };
    struct operation_event operation = operation_event_decode(&bar->answer);

    if (operation.answer != ANSWER_VALUE) out_add(out, "%s", words[operation.answer]);
    else operation_add_output(out, long_text_restore(operation.output).text);
}

/* base/events/operation_bar.c - places each call and answer by its rank among all of them. */
#include "base/events/operation_bar.h"

#include "base/raft/raft_types.h"

#include <string.h>

/* Return the number of times on the axis that precede `time_ns`. */
static int rank_of(const struct bar_axis *axis, uint64_t time_ns)
{
    int rank = 0;
    while (rank < axis->count && axis->time_ns[rank] < time_ns) rank++;
    return rank;
}

static void add_time(struct bar_axis *axis, uint64_t time_ns)
{
    int rank = rank_of(axis, time_ns);
    if (rank < axis->count && axis->time_ns[rank] == time_ns) return;

    CHECK(axis->count < (int)COUNT(axis->time_ns));
    for (int i = axis->count++; i > rank; i--) axis->time_ns[i] = axis->time_ns[i - 1];
    axis->time_ns[rank] = time_ns;
}

void bar_axis_add(struct bar_axis *axis, const struct operation_bar *bar)
{
    add_time(axis, bar->call.time_ns);
    add_time(axis, bar->answer.time_ns);
}

static int column_of(const struct bar_axis *axis, uint64_t time_ns, int width)
{
    return rank_of(axis, time_ns) * (width - 1) / MAX_OF(axis->count - 1, 1);
}

void operation_bar_draw(const struct operation_bar *bar, const struct bar_axis *axis, int width,
                        char *cells)
{
    int first = column_of(axis, bar->call.time_ns, width);
    int last = column_of(axis, bar->answer.time_ns, width);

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
    else if (operation.output[0] == '\0') out_add(out, "\"\"");
    else out_add(out, "%s", operation.output);
}

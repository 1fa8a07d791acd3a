/* base/words/operation_bar.h - draws client operations as bars on a time axis, as Porcupine does:
 *
 *     put x 1  |-----|              ok
 *     put x 2           |--------->  no answer
 *     get x                |-----|   1
 *
 * An operation takes microseconds, and a user pauses for seconds, so a true scale would show only
 * dots. Linearizability depends only on the order of the calls and answers. The axis therefore
 * keeps that order, and puts the same distance between all neighbors.
 *
 * Owns   the cells of the bars, and the words for what a client was told.
 * Leaves the rows around them to check/history/verdict.c and viz/paint/operation_bars.c. */
#ifndef BASE_WORDS_OPERATION_BAR_H
#define BASE_WORDS_OPERATION_BAR_H

#include "base/events/operation_event.h"

enum { BARS_MAX = 8 };

struct operation_bar {
    struct trace_event call;   /* a CALLED event */
    struct trace_event answer; /* its time is TIME_NEVER if the client has no answer */
};

/* The points at which the bars begin or end, in order and without duplicates. At the same time,
 * calls precede answers, because the checker lets such operations overlap. */
struct bar_axis {
    struct bar_end {
        uint64_t time_ns;
        bool is_answer;
    } end[2 * BARS_MAX];
    int count;
};

/* Add a bar's times to an axis that began as { 0 }. An axis has room for BARS_MAX bars. */
void bar_axis_add(struct bar_axis *axis, const struct operation_bar *bar);
/* Write `width` (at least 2) cells and a null byte to `cells`. The bar must be on the axis. A cell
 * is ' ', '-', '|' for a call or an answer, or '>' at the end of a bar that has no answer. */
void operation_bar_draw(const struct operation_bar *bar, const struct bar_axis *axis, int width,
                        char *cells);
bool operation_bar_is_answered(const struct operation_bar *bar);
/* Write what the client was told: "ok", a value, "no value", "true", "false", "refused" or
 * "no answer". */
void operation_bar_add_answer(struct out *out, const struct operation_bar *bar);

#endif

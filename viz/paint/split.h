/* viz/paint/split.h - divides rows or columns among parts that compete for them.
 * Always the sizes add up to at most the total. */
#ifndef VIZ_PAINT_SPLIT_H
#define VIZ_PAINT_SPLIT_H

#include "base/base.h"

/* A part's claim to rows or columns. No member is negative. */
struct claim {
    int min;
    int wanted;       /* after all parts have their minimum, the part grows to this size */
    int weight;       /* the part's share of what is left after that */
    bool is_optional; /* if `min` does not fit, the part gets nothing */
};

/* Divide `total` among `count` claims, of which earlier ones have priority. Return false if a part
 * that is not optional does not fit. */
bool split(int total, const struct claim *claims, size_t count, int *sizes);

#endif

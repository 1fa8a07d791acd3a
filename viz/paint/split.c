/* viz/paint/split.c - divides rows or columns by minimum, priority and weight. */
#include "viz/paint/split.h"

bool split(int total, const struct claim *claims, size_t count, int *sizes)
{
    int left = total, weights = 0;
    for (size_t i = 0; i < count; i++) {
        sizes[i] = claims[i].is_optional ? 0 : claims[i].min;
        left -= sizes[i];
    }
    if (left < 0) return false;

    for (size_t i = 0; i < count; i++) {
        int room = sizes[i] + left;
        if (room < claims[i].min) continue;

        sizes[i] = MIN_OF(MAX_OF(claims[i].min, claims[i].wanted), room);
        left = room - sizes[i];
        weights += claims[i].weight;
    }

    for (size_t i = 0; i < count && weights > 0; i++) {
        if (sizes[i] < claims[i].min) continue;

        int share = left * claims[i].weight / weights;
        sizes[i] += share;
        left -= share;
        weights -= claims[i].weight;
    }
    return true;
}

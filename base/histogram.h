/* base/histogram.h - the distribution of any number of samples, in a fixed amount of memory.
 * Always (HI1) the result does not depend on the order of the samples, or on how they were divided
 *              among histograms that are merged
 *        (HI2) the minimum and the maximum are exact; other ranks have three significant digits. */
#ifndef BASE_HISTOGRAM_H
#define BASE_HISTOGRAM_H

#include "base/base.h"

enum { HISTOGRAM_BUCKETS = 10000 }; /* enough for 13 digits; larger samples share the last bucket */

struct histogram { /* a zeroed histogram is empty */
    uint64_t samples, min, max;
    uint64_t buckets[HISTOGRAM_BUCKETS];
};

void histogram_add(struct histogram *histogram, uint64_t value, uint64_t times);
void histogram_merge(struct histogram *sum, const struct histogram *part);
/* Return the smallest value that belongs to a bucket. */
uint64_t histogram_bucket_value(size_t bucket);
/* Return the smallest sample that at least `percent` of the samples do not exceed (HI2). */
uint64_t histogram_percentile(const struct histogram *histogram, uint32_t percent);

#endif

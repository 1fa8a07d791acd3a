/* base/histogram.c - counts samples by their length and their first three digits. */
#include "base/histogram.h"

enum { EXACT_BELOW = 1000, BUCKETS_PER_DIGIT = 900 };

static size_t bucket_of(uint64_t value)
{
    size_t offset = 0;
    for (; value >= EXACT_BELOW; value /= 10) offset += BUCKETS_PER_DIGIT;
    return MIN_OF(offset + value, (size_t)HISTOGRAM_BUCKETS - 1);
}

uint64_t histogram_bucket_value(size_t bucket)
{
    uint64_t scale = 1;
    for (; bucket >= EXACT_BELOW; bucket -= BUCKETS_PER_DIGIT) scale *= 10;
    return bucket * scale;
}

static void add_range(struct histogram *histogram, uint64_t min, uint64_t max, uint64_t samples)
{
    if (samples == 0) return;

    histogram->min = histogram->samples == 0 ? min : MIN_OF(histogram->min, min);
    histogram->max = MAX_OF(histogram->max, max);
    histogram->samples += samples;
}

void histogram_add(struct histogram *histogram, uint64_t value, uint64_t times)
{
    add_range(histogram, value, value, times);
    histogram->buckets[bucket_of(value)] += times;
}

void histogram_merge(struct histogram *sum, const struct histogram *part)
{
    add_range(sum, part->min, part->max, part->samples);
    for (size_t i = 0; i < HISTOGRAM_BUCKETS; i++) sum->buckets[i] += part->buckets[i];
}

uint64_t histogram_percentile(const struct histogram *histogram, uint32_t percent)
{
    uint64_t rank = (histogram->samples * percent + 99) / 100, seen = 0;
    for (size_t i = 0; i < HISTOGRAM_BUCKETS && rank < histogram->samples; i++) {
        seen += histogram->buckets[i];
        if (seen >= rank) return MAX_OF(histogram_bucket_value(i), histogram->min);
    }
    return histogram->max;
}

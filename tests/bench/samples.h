/* tests/bench/samples.h - the latencies that one run of a benchmark has measured. */
#ifndef TESTS_BENCH_SAMPLES_H
#define TESTS_BENCH_SAMPLES_H

#include <stdint.h>

#define SAMPLES_MAX (1u << 20)
struct samples {
    uint64_t count; /* total number of samples, including those that did not fit */
    uint32_t ns[SAMPLES_MAX];
};

/* Return no samples, in memory that forked processes share. Abort if there is no memory. */
struct samples *samples_new(void);
void samples_free(struct samples *samples);
void samples_add(struct samples *samples, uint64_t ns);
/* Sort the samples and return a percentile in microseconds. Pass 50 for the median. */
double samples_percentile(struct samples *samples, double percent);

#endif

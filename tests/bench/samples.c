/* tests/bench/samples.c - stores latencies, and computes their percentiles. */
#include "tests/bench/samples.h"

#include "base/base.h"

#include <stdlib.h>
#include <sys/mman.h>

struct samples *samples_new(void)
{
    void *memory = mmap(NULL, sizeof(struct samples), PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    CHECK(memory != MAP_FAILED);
    return memory;
}

void samples_free(struct samples *samples)
{
    munmap(samples, sizeof(*samples));
}

void samples_add(struct samples *samples, uint64_t ns)
{
    if (samples->count < SAMPLES_MAX)
        samples->ns[samples->count] = (uint32_t)MIN_OF(ns, UINT32_MAX);
    samples->count++;
}

static int compare_samples(const void *left, const void *right)
{
    uint32_t a = *(const uint32_t *)left, b = *(const uint32_t *)right;
    return a < b ? -1 : a > b;
}

double samples_percentile(struct samples *samples, double percent)
{
    size_t count = MIN_OF(samples->count, SAMPLES_MAX);
    if (count == 0) return 0;
    qsort(samples->ns, count, sizeof(samples->ns[0]), compare_samples);
    return (double)samples->ns[MIN_OF((size_t)((double)count * percent / 100), count - 1)] / 1e3;
}

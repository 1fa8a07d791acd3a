/* fault/result/run_times.c - prints percentiles, and saves whole histograms so that shards merge
 * (HI1). */
#include "fault/result/run_times.h"

static const char *const names[RUN_TIME_COUNT] = {
    [RUN_LEADERLESS_MS] = "longest_leaderless_ms",
    [RUN_LATENCY_US] = "latency_us",
    [RUN_GAVE_UP_MS] = "gave_up_after_ms",
};
static const struct {
    const char *name;
    uint32_t percent;
} ranks[] = { { "min", 0 }, { "median", 50 }, { "p99", 99 }, { "max", 100 } };

void run_times_add(struct run_times *times, const struct run_result *result,
                   const struct history *history)
{
    if (run_result_knows_leaderless(result))
        histogram_add(&times->of[RUN_LEADERLESS_MS], result->leaderless_ns / NS_PER_MS, 1);

    for (size_t i = 0; i < history->count; i++) {
        const struct operation *operation = &history->operations[i];
        uint64_t latency_ns;
        if (!operation_wait(operation, &latency_ns)) continue;

        histogram_add(&times->of[RUN_LATENCY_US], latency_ns / NS_PER_US, 1);
        if (operation->gave_up)
            histogram_add(&times->of[RUN_GAVE_UP_MS], latency_ns / NS_PER_MS, 1);
    }
}

void run_times_clear(struct run_times *times)
{
    for (size_t i = 0; i < RUN_TIME_COUNT; i++)
        if (times->of[i].samples > 0) times->of[i] = (struct histogram){ 0 };
}

void run_times_merge(struct run_times *sum, const struct run_times *part)
{
    for (size_t i = 0; i < RUN_TIME_COUNT; i++) histogram_merge(&sum->of[i], &part->of[i]);
}

void run_times_print(const struct run_times *times, struct tap *tap)
{
    for (size_t i = 0; i < RUN_TIME_COUNT; i++) {
        const struct histogram *histogram = &times->of[i];
        if (histogram->samples == 0) continue;

        struct tap nested = tap_yaml_nest(tap, names[i]);
        for (size_t j = 0; j < COUNT(ranks); j++)
            tap_yaml_number(&nested, ranks[j].name,
                            histogram_percentile(histogram, ranks[j].percent));
        tap_yaml_number(&nested, "samples", histogram->samples);
    }
}

static json_t *pack(const struct histogram *histogram)
{
    json_t *object = json_object(), *pairs = json_array();
    for (size_t i = 0; i < COUNT(ranks); i++) {
        uint64_t value = histogram_percentile(histogram, ranks[i].percent);
        json_object_set_new(object, ranks[i].name, json_integer((json_int_t)value));
    }
    json_object_set_new(object, "samples", json_integer((json_int_t)histogram->samples));

    for (size_t i = 0; i < HISTOGRAM_BUCKETS; i++)
        if (histogram->buckets[i] != 0)
            json_array_append_new(pairs, json_pack("[II]", (json_int_t)histogram_bucket_value(i),
                                                   (json_int_t)histogram->buckets[i]));
    json_object_set_new(object, "histogram", pairs);
    return object;
}

void run_times_to_json(const struct run_times *times, json_t *object)
{
    for (size_t i = 0; i < RUN_TIME_COUNT; i++)
        if (times->of[i].samples > 0) json_object_set_new(object, names[i], pack(&times->of[i]));
}

static bool unpack(struct histogram *histogram, json_t *object)
{
    json_int_t min, max, samples;
    json_t *pairs;
    if (json_unpack(object, "{sI,sI,sI,so}", "min", &min, "max", &max, "samples", &samples,
                    "histogram", &pairs) != 0)
        return false;

    for (size_t i = 0; i < json_array_size(pairs); i++) {
        json_int_t value, count;
        if (json_unpack(json_array_get(pairs, i), "[II!]", &value, &count) != 0) return false;
        if (value < 0 || value > max || count < 0) return false;
        histogram_add(histogram, (uint64_t)value, (uint64_t)count);
    }

    histogram->min = (uint64_t)min;
    histogram->max = (uint64_t)max;
    return min >= 0 && min <= max && histogram->samples == (uint64_t)samples;
}

bool run_times_from_json(struct run_times *times, const json_t *object)
{
    for (size_t i = 0; i < RUN_TIME_COUNT; i++) {
        json_t *member = json_object_get(object, names[i]);
        if (member != NULL && !unpack(&times->of[i], member)) return false;
    }
    return true;
}

/* viz/model/fault_effect.c - compares the statistics before and after a series of faults. */
#include "viz/model/fault_effect.h"

#include "base/text.h"
#include "base/trace_text.h"

#include <string.h>

static void out_us(struct out *out, uint32_t us)
{
    if (us < 1000000) out_add(out, us < 10000 ? "%.1f ms" : "%.0f ms", (double)us / 1e3);
    else out_add(out, "%.1f s", (double)us / 1e6);
}

/* Name the commands of a series. Consecutive commands with the same target name it only once. */
static void out_commands(struct out *out, const struct fault_change *change)
{
    uint32_t count = MIN_OF(change->commands, CHANGE_COMMANDS);
    char text[CHANGE_COMMANDS + 1][256] = { "" }; /* room for the numbers of all peers */
    for (uint32_t i = 0; i < count; i++)
        trace_event_text(&change->command[i], text[i], sizeof(text[i]));
    for (uint32_t i = 0; i < count; i++) {
        char *target = strstr(text[i], " on "), *next = strstr(text[i + 1], " on ");
        if (target != NULL && next != NULL && strcmp(target, next) == 0 &&
            change->command[i].other == change->command[i + 1].other)
            *target = '\0';
        if (i + 1 == count && change->commands > count)
            out_add(out, ", %u more", change->commands - count);
        out_add(out, "%s%s", i == 0 ? "" : i + 1 < count ? ", " : " and ", text[i]);
    }
}

/* Return true if `a` is more than twice `b`, and the difference is more than `noise`. */
static bool far_exceeds(uint64_t a, uint64_t b, uint64_t noise)
{
    return a > 2 * b && a > b + noise;
}

static struct out *next_item(struct out *out)
{
    if (out->length > 0) out_add(out, ", ");
    return out;
}

static void out_count(struct out *out, uint64_t count, const char *noun)
{
    if (count > 0) out_add(next_item(out), "%llu %s%s", U(count), noun, count > 1 ? "s" : "");
}

/* Compare commits and lag with those before the faults changed. Return true if they are worse. */
static bool out_comparison(struct out *out, const struct numbers *numbers, uint64_t cells)
{
    enum { NOISE_US = 10000, NOISE_LAG = 3, OUTAGE_COMMITS = 10 };
    const struct fault_change *before = &numbers->change;
    uint64_t rate = numbers_commit_rate(numbers, cells);
    /* without commits, the last few samples would suggest a low latency */
    uint32_t p99_us = numbers_commit_rate(numbers, MIN_OF(cells, RECENT_CELLS)) > 0
                          ? latencies_percentile(&numbers->commit, 99)
                          : 0;
    uint32_t lag = numbers_largest_lag(numbers, MIN_OF(cells, RECENT_CELLS));
    bool is_rarer = rate * 5 < before->commits_per_s * 4;
    bool is_slower = before->p99_us > 0 && far_exceeds(p99_us, before->p99_us, NOISE_US);
    if (is_rarer || rate * 4 > before->commits_per_s * 5)
        out_add(out, "commits %llu/s -> %llu/s", U(before->commits_per_s), U(rate));
    if (is_rarer && rate == 0 && numbers->proposals > 0) out_add(out, ", clients wait for answers");
    /* the rate may have recovered since an outage; under a light load, long gaps are normal */
    bool had_outage =
        !is_rarer && before->longest_gap_ns >= NS_PER_S &&
        before->longest_gap_ns / NS_PER_MS * before->commits_per_s >= OUTAGE_COMMITS * 1000;
    if (had_outage)
        out_add(next_item(out), "commits stopped for %.1f s",
                (double)before->longest_gap_ns / NS_PER_S);
    if (is_slower || (p99_us > 0 && far_exceeds(before->p99_us, p99_us, NOISE_US))) {
        out_add(next_item(out), "p99 commit latency ");
        out_us(out, before->p99_us);
        out_add(out, " -> ");
        out_us(out, p99_us);
    }
    if (far_exceeds(lag, before->lag, NOISE_LAG) || far_exceeds(before->lag, lag, NOISE_LAG))
        out_add(next_item(out), "entries behind %u -> %u", before->lag, lag);
    return is_rarer || is_slower || had_outage;
}

struct fault_effect fault_effect_describe(const struct numbers *numbers, uint64_t load_changed_ns)
{
    const struct fault_change *before = &numbers->change;
    struct fault_effect effect = { 0 };
    struct out cause = { .text = effect.cause, .size = sizeof(effect.cause) };
    struct out out = { .text = effect.changes, .size = sizeof(effect.changes) };
    uint64_t cells = numbers_cells_since_change(numbers),
             rate = numbers_commit_rate(numbers, cells);
    bool is_idle = numbers->leader_gaps.has_leader && numbers->proposals == 0 &&
                   numbers_commit_rate(numbers, RECENT_CELLS) == 0;
    if (before->commands == 0 || cells < NUMBER_CELLS_PER_S || is_idle ||
        MAX_OF(rate, before->commits_per_s) < 2)
        return effect;
    out_add(&cause, "since ");
    out_commands(&cause, before);
    out_add(&cause, ":");
    bool is_comparable = load_changed_ns == 0
                             ? !before->was_idle
                             : load_changed_ns <= before->first_cell * NUMBER_CELL_NS;
    if (is_comparable) effect.is_harmful = out_comparison(&out, numbers, cells);
    out_count(&out, before->rejections, "rejected append");
    out_count(&out, numbers->elections - before->elections, "new leader");
    if (out.length == 0 && !is_comparable) return (struct fault_effect){ 0 };
    if (out.length == 0) out_add(&out, "no clear effect");
    return effect;
}

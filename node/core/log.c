/* node/core/log.c - tracks the term of each log entry. Lookups use binary search but check the last
 * run first, because most queries concern the end of the log. */
#include "node/core/log.h"

#include "base/results/violation.h"
#include "base/words/violation_text.h"

#include <string.h>

void log_init(struct log *log, struct term_run *memory, uint32_t capacity)
{
    *log = (struct log){ .runs = memory, .capacity = capacity, .first_index = 1 };
}

void log_set_memory(struct log *log, struct term_run *memory, uint32_t capacity)
{
    CHECK(capacity >= log->count);
    if (log->count > 0) memcpy(memory, log->runs, log->count * sizeof(*memory));
    log->runs = memory;
    log->capacity = capacity;
}

uint32_t log_free_runs(const struct log *log)
{
    return log->capacity - log->count;
}

/* Return the position of the run that contains entry `index`, which must be in the log. */
static uint32_t find_run(const struct log *log, uint64_t index)
{
    uint32_t low = 0, high = log->count - 1;
    if (log->runs[high].first_index <= index) return high;

    while (high - low > 1) { /* the entry is in runs[low] or later, and before runs[high] */
        uint32_t middle = low + (high - low) / 2;
        if (log->runs[middle].first_index <= index) low = middle;
        else high = middle;
    }
    return low;
}

uint64_t log_term(const struct log *log, uint64_t index)
{
    if (index + 1 == log->first_index) return log->base_term;
    if (index < log->first_index || index > log->last_index) return 0;
    return log->runs[find_run(log, index)].term;
}

uint64_t log_first_with_same_term(const struct log *log, uint64_t index)
{
    CHECK(index >= log->first_index);
    CHECK(index <= log->last_index);
    return log->runs[find_run(log, index)].first_index;
}

uint64_t log_last_of_term(const struct log *log, uint64_t term)
{
    for (uint32_t i = log->count; i-- > 0;) {
        if (log->runs[i].term < term) return 0;
        if (log->runs[i].term > term) continue;
        return i + 1 < log->count ? log->runs[i + 1].first_index - 1 : log->last_index;
    }
    return term == log->base_term ? log->first_index - 1 : 0;
}

void log_append(struct log *log, uint64_t term)
{
    uint64_t last_term = log->count > 0 ? log->runs[log->count - 1].term : log->base_term;
    CHECK(term >= last_term); /* terms never decrease from one entry to the next (LG1) */

    log->last_index++;
    if (log->count > 0 && last_term == term) return;
    CHECK(log_free_runs(log) >= 1);
    log->runs[log->count++] = (struct term_run){ .first_index = log->last_index, .term = term };
}

void log_truncate(struct log *log, uint64_t from)
{
    CHECK_RAFT(from >= log->first_index, REPLACES_COMPACTED);
    CHECK(from <= log->last_index + 1);

    while (log->count > 0 && log->runs[log->count - 1].first_index >= from) log->count--;
    log->last_index = from - 1;
}

void log_compact(struct log *log, uint64_t index)
{
    CHECK(index + 1 >= log->first_index);
    CHECK(index <= log->last_index);
    if (index + 1 == log->first_index) return;

    log->base_term = log_term(log, index);
    log->first_index = index + 1;

    uint32_t removed = index == log->last_index ? log->count : find_run(log, index + 1);
    log->count -= removed;
    if (log->count == 0) return;
    memmove(log->runs, log->runs + removed, log->count * sizeof(*log->runs));
    /* the first run starts at the log's first index (LG1) */
    log->runs[0].first_index = MAX_OF(log->runs[0].first_index, log->first_index);
}

void log_reset(struct log *log, struct entry_id base)
{
    log->count = 0;
    log->first_index = base.index + 1;
    log->last_index = base.index;
    log->base_term = base.term;
}

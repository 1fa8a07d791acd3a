/* replay/record/deleted_terms.c - follows the terms in each log, and keeps those that are
 * deleted. */
#include "replay/record/deleted_terms.h"

#include <string.h>

static void drop_runs_from(struct known_log *log, uint64_t index)
{
    while (log->count > 0 && log->runs[log->count - 1].first_index >= index) log->count--;
}

static void add_run(struct known_log *log, uint64_t first_index, uint64_t term)
{
    drop_runs_from(log, first_index);
    if (log->count > 0 && log->runs[log->count - 1].term == term) return;

    if (log->count == TERM_RUNS_MAX)
        memmove(log->runs, log->runs + 1, --log->count * sizeof(log->runs[0]));
    log->runs[log->count++] = (struct term_run){ first_index, term };
}

static void add_deletion(struct deleted_terms *terms, const struct trace_event *event)
{
    struct known_log *log = &terms->logs[event->self];
    uint64_t last = event->last_index;

    for (uint32_t i = log->count; i > 0 && last >= event->first_index; i--) {
        const struct term_run *run = &log->runs[i - 1];
        uint64_t first = MAX_OF(run->first_index, event->first_index);
        terms->ring[terms->count++ % DELETED_RUNS_MAX] =
            (struct deleted_run){ event->self, event->term, first, last, run->term };
        last = first - 1;
    }
    drop_runs_from(log, event->first_index);
}

void deleted_terms_add_event(struct deleted_terms *terms, const struct trace_event *event)
{
    if (event->self > PEER_MAX) return;

    struct known_log *log = &terms->logs[event->self];
    switch (event->kind) {
    case TRACE_STARTED: log->count = 0; break;
    case TRACE_LOADED:
    case TRACE_APPENDED: add_run(log, event->first_index, event->entry_term); break;
    case TRACE_PROPOSED: add_run(log, event->first_index, event->term); break;
    case TRACE_TRUNCATED: add_deletion(terms, event); break;
    default: break;
    }
}

void deleted_terms_add_gap(struct deleted_terms *terms)
{
    for (uint32_t id = 0; id <= PEER_MAX; id++) terms->logs[id].count = 0;
}

uint64_t deleted_terms_find(const struct deleted_terms *terms, uint32_t peer, uint64_t deleted_in,
                            uint64_t index)
{
    for (uint64_t age = 1; age <= MIN_OF(terms->count, (uint64_t)DELETED_RUNS_MAX); age++) {
        const struct deleted_run *run = &terms->ring[(terms->count - age) % DELETED_RUNS_MAX];
        bool has_index = index >= run->first_index && index <= run->last_index;
        if (has_index && run->peer == peer && run->deleted_in == deleted_in) return run->term;
    }
    return 0;
}

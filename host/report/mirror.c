/* host/report/mirror.c - passes each report of a node to its reporter and its observer. */
#include "host/report/mirror.h"

static void process_event(void *context, const struct trace_event *event)
{
    struct mirror *mirror = context;
    mirror->has_stored |= event->kind == TRACE_STORED;
    mirror->has_committed |= event->kind == TRACE_COMMITTED;
    mirror->observer.on_event(mirror->observer.context, event);
}

struct peer_status mirror_status(const struct mirror *mirror)
{
    const struct reporter *reporter = &mirror->reporter;
    struct peer_status status = { .self = reporter->config.self,
                                  .log.first_index = 1,
                                  .configuration = reporter->now.configuration };
    if (!reporter->has_state) return status;

    const struct node_log *log = &reporter->log;
    status.log = (struct log){ .runs = log->runs,
                               .count = (uint32_t)log->run_count,
                               .capacity = (uint32_t)log->run_count,
                               .first_index = log->first,
                               .last_index = log->last,
                               .base_term = node_log_term(log, log->first - 1) };

    const struct node_state *now = &reporter->now;
    status.role = (enum role)now->role;
    status.leader = now->leader;
    status.term = now->term;
    status.durable_index = now->durable;
    status.commit_index = now->commit;
    status.last_applied = now->applied;
    status.state_hash = node_log_hash(log, now->applied);
    return status;
}

void mirror_open(struct mirror *mirror, const struct mirror_config *config,
                 struct log_hashes *hashes)
{
    *mirror = (struct mirror){ .observer = config->observer };
    reporter_open(&mirror->reporter, &(struct reporter_config){ .self = config->self,
                                                                .peers = config->slots,
                                                                .voters = config->voters,
                                                                .incarnation = config->incarnation,
                                                                .is_polled = config->is_polled,
                                                                .hashes = hashes,
                                                                .emit = process_event,
                                                                .context = mirror });
}

void mirror_close(struct mirror *mirror)
{
    reported_texts_clear(&mirror->texts);
    reporter_close(&mirror->reporter);
}

void mirror_start(struct mirror *mirror)
{
    reporter_start(&mirror->reporter);
}

void mirror_apply_report(struct mirror *mirror, const struct state_report *report, uint32_t cause)
{
    mirror->has_stored = mirror->has_committed = false;
    reported_texts_add(&mirror->texts, report);
    struct report_effect effect = reporter_process(&mirror->reporter, report, cause);
    if (!mirror->reporter.has_state) return;

    if (mirror->observer.on_report != NULL)
        mirror->observer.on_report(mirror->observer.context, mirror, &effect);
    reported_texts_clear(&mirror->texts);
}

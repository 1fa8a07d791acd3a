/* tests/compatibility/recording_facts.h - lists a recording's verdict, events and states by the
 * names of their values. The files NAME.txt beside the samples have this form. They were printed
 * with the code of the version that has written each sample, so this form must not change. */
#ifndef TESTS_COMPATIBILITY_RECORDING_FACTS_H
#define TESTS_COMPATIBILITY_RECORDING_FACTS_H

#include "base/events/step_event.h"
#include "replay/record/apply_event.h"
#include "replay/record/entry_texts.h"
#include "replay/record/recording.h"

#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

#define FACTS_NUMBERS(file, ...)                                                                   \
    facts_numbers(file, (const uint64_t[]){ __VA_ARGS__ },                                         \
                  sizeof((const uint64_t[]){ __VA_ARGS__ }) / sizeof(uint64_t))

static void facts_numbers(FILE *file, const uint64_t *numbers, size_t count)
{
    for (size_t i = 0; i < count; i++) fprintf(file, " %llu", U(numbers[i]));
}

static const char *facts_reason(uint32_t reason)
{
#define REASON_NAME(name, ...) [VIOLATION_##name] = #name,
    static const char *const names[] = { "NONE", VIOLATION_LIST(REASON_NAME) };
#undef REASON_NAME
    return reason < COUNT(names) ? names[reason] : "?";
}

/* ---- events ---- */

static void facts_message(FILE *file, const struct message_event *message)
{
    fprintf(file, " %s", trace_kind_name(message->event));
    FACTS_NUMBERS(file, message->kind, message->from, message->to, message->sequence, message->term,
                  message->count, message->detail, message->is_copy, message->is_from_node);
    if (message->kind == MESSAGE_NODE) fprintf(file, " %d %s", message->is_reply, message->type);
    else FACTS_NUMBERS(file, message->granted, message->prev_index, message->prev_term);
}

static void facts_event(FILE *file, const struct trace_event *event)
{
    struct message_event message;
    fprintf(file, "%s", trace_kind_name(event->kind));
    FACTS_NUMBERS(file, event->time_ns, event->self, event->other);

    if (message_event_decode(event, &message)) facts_message(file, &message);
    else if (event->kind == TRACE_UNSAFE) fprintf(file, " %s", failure_name(event->failure));
    else if (event->kind == TRACE_INJECTED && event->extra < FAILURE_KIND_COUNT)
        fprintf(file, " %s", failure_name(event->extra));
    else if (event->kind == TRACE_TRAFFIC)
        FACTS_NUMBERS(file, event->messages, event->new_messages);
    else if (event->kind == TRACE_QUOTED) fprintf(file, " %.32s", event->characters);
    else {
        if (event->kind == TRACE_ILLEGAL_STATE) fprintf(file, " %s", facts_reason(event->extra));
        else if (event->kind == TRACE_NOTED) fprintf(file, " %s", step_change_words[event->extra]);
        else FACTS_NUMBERS(file, event->extra);
        FACTS_NUMBERS(file, event->term, event->index, event->last_index, event->last_term,
                      event->log_hash); /* these five words are all of its data */
    }
    fputc('\n', file);
}

static void facts_events(FILE *file, const struct recording *recording)
{
    struct trace_event event;
    for (uint64_t at = 0; recording_event(recording, at, &event); at++) facts_event(file, &event);
}

/* ---- states ---- */

static void facts_peer(FILE *file, const struct model_peer *peer)
{
    const struct status_page *page = &peer->page;
    FACTS_NUMBERS(file, page->role, page->incarnation, page->term, page->voted_for, page->leader,
                  page->votes, page->configuration.voters, page->configuration.learners,
                  page->first_index, page->last_index, page->last_term, page->durable_index,
                  page->commit_index, page->last_applied, page->timer_deadline_ns,
                  page->node_members, peer->process.alive, peer->process.paused,
                  peer->process.starts, peer->control_page.slow_disk_ns,
                  peer->control_page.skew_ppm, peer->published, peer->unreported, peer->rejections,
                  peer->requests.asked);

    for (uint64_t i = 0; i < page->term_run_count; i++)
        FACTS_NUMBERS(file, page->term_runs[i].first_index, page->term_runs[i].term);
    for (uint32_t id = 1; id <= 4; id++)
        FACTS_NUMBERS(file, page->followers[id].next_index, page->followers[id].match_index);
    fputc('\n', file);
}

static void facts_keyframe(FILE *file, const struct cluster_state *state)
{
    for (uint32_t from = 1; from <= state->slots; from++) {
        facts_peer(file, &state->peer[from]);
        for (uint32_t to = 1; to <= state->slots; to++) {
            const struct model_link *link = &state->link[from][to];
            FACTS_NUMBERS(file, link->rule.cut, link->rule.loss_ppm, link->rule.delay_max_ns,
                          link->sent, link->delivered, link->dropped, link->lost[LOSS_DROP]);
        }
    }

    for (uint32_t i = 0; i < state->in_flight.count; i++) {
        facts_message(file, &state->in_flight.transit[i].sent);
        FACTS_NUMBERS(file, state->in_flight.transit[i].deliver_at_ns);
    }
    fputc('\n', file);
}

/* A later version may derive more details from events, but these values must stay. */
static void facts_raft_state(FILE *file, const struct cluster_state *state)
{
    for (uint32_t id = 1; id <= state->slots; id++) {
        const struct model_peer *peer = &state->peer[id];
        FACTS_NUMBERS(file, peer->process.alive, peer->page.role, peer->page.term,
                      peer->page.voted_for, peer->page.last_index, peer->page.commit_index);
    }
    fputc('\n', file);
}

static void facts_states(FILE *file, const struct recording *recording)
{
    struct cluster_state *state = xcalloc(1, sizeof(*state));
    recording_header_init_state(recording_get_header(recording), state);

    for (uint64_t at = 0; at < recording_end(recording);) {
        uint32_t number = recording_block_of(recording, at);
        struct recording_block block = recording_block(recording, number);
        recording_restore_block(recording, number, state);
        facts_keyframe(file, state);

        for (uint32_t i = 0; i < block.count; i++) {
            apply_event(state, &block.events[i], 0);
            facts_raft_state(file, state);
        }
        at += block.count;
    }
    free(state);
}

/* ---- the rest ---- */

static void facts_entry(FILE *file, const struct preview_entry *entry)
{
    FACTS_NUMBERS(file, entry->index, entry->term, entry->kind, entry->op, entry->is_load,
                  entry->has_separator, entry->key_at, entry->value_at, entry->voters);
    fprintf(file, " %s\n", entry->text);
}

static void facts_entries(FILE *file, const struct recording *recording)
{
    const struct entry_texts *texts = recording_texts(recording);
    for (size_t index = 0; index < TEXT_INDEXES; index++)
        for (size_t i = 0; i < TEXTS_PER_INDEX; i++) {
            const struct entry_text *text = &texts->texts[index][i];
            if (text->entry.index == 0) continue;

            FACTS_NUMBERS(file, text->peers);
            facts_entry(file, &text->entry);
        }
}

static void facts_violation(FILE *file, const struct recording *recording)
{
    const struct violation *violation = recording_violation(recording);
    FACTS_NUMBERS(file, violation->line, violation->other, violation->other_term,
                  violation->other_index, violation->count, violation->peers,
                  violation->entry.index, violation->other_entry.index,
                  violation->configuration.voters, violation->answer_ns, violation->operations[0],
                  violation->missing.call_ns);
    facts_entry(file, &violation->entry.command);
    facts_entry(file, &violation->other_entry.command);
    facts_event(file, &violation->first);
    facts_event(file, &violation->second);
    fprintf(file, "%s\n%s\n", violation->headline, violation->detail);
    fprintf(file, "%s\n%s\n", violation->stall_details, violation->drawing);
}

static void facts_hash(FILE *file, const char *name, const struct recording *recording,
                       void (*print)(FILE *file, const struct recording *recording))
{
    char *text;
    size_t size;
    FILE *lines = open_memstream(&text, &size);
    print(lines, recording);
    fclose(lines);

    if (getenv("FACTS_IN_FULL") != NULL) fputs(text, file);
    fprintf(file, "%s: %zu lines, hash %016llx\n", name, text_count_lines(text),
            U(XXH3_64bits(text, size)));
    free(text);
}

static void facts_print(FILE *file, const struct recording *recording)
{
    const struct recording_header *header = recording_get_header(recording);
    const struct violation *violation = &header->violation;
    fprintf(file, "cluster: %u peers, program %u, simulated %u, seed %llu, preset %s, bug '%s'\n",
            header->slots, header->program, header->is_simulated, U(header->seed),
            header->settings.preset, header->bug);
    fprintf(file, "verdict: %s, peer %u, term %llu, index %llu\n", facts_reason(violation->reason),
            violation->peer, U(violation->term), U(violation->index));

    const struct cluster_state *end = recording_end_state(recording);
    for (uint32_t id = 1; id <= end->slots; id++) {
        const struct status_page *page = &end->peer[id].page;
        fprintf(file, "peer %u: %s, term %llu, last %llu, commit %llu\n", id,
                role_name((uint32_t)page->role), U(page->term), U(page->last_index),
                U(page->commit_index));
    }

    facts_hash(file, "violation", recording, facts_violation);
    facts_hash(file, "events", recording, facts_events);
    facts_hash(file, "states", recording, facts_states);
    facts_hash(file, "entries", recording, facts_entries);
}

#endif

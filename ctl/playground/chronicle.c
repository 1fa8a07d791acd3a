/* ctl/playground/chronicle.c - replays a run without its messages, and takes notes. */
#include "ctl/playground/chronicle.h"

#include "base/events/operation_event.h"
#include "base/json_text.h"
#include "replay/model/replay.h"
#include "replay/record/apply_event.h"
#include "viz/export/caption.h"
#include "viz/export/web/web_state.h"
#include "viz/model/writes.h"

#include <stdlib.h>
#include <string.h>

enum { EVENTS_MAX = 10000, TEXT_BYTES = 256 };
static const char GIVEN_UP[] = "the client has given up; the outcome is unknown";

struct followed_write {
    /* The model forgets old operations to make room for new ones, so each has its own copy. */
    struct client_operation operation;
    struct tracked_write row;
    bool has_given_up;
    json_t *notes; /* NULL before the call, and after the outcome */
};
struct chronicle {
    struct model *model;
    struct trace_event event; /* the current one */
    uint64_t position;
    bool has_load; /* the newest operation belongs to a load */
    json_t *events, *writes;
};

static void add_note(const struct chronicle *chronicle, json_t *notes, const char *kind,
                     json_t *text)
{
    json_array_append_new(
        notes, json_pack("{s:I,s:I,s:s,s:o}", "time", (json_int_t)chronicle->event.time_ns,
                         "position", (json_int_t)chronicle->position, "kind", kind, "text", text));
}

/* Return the kind of the current event's note, or NULL if it gets none. */
static const char *event_kind(const struct chronicle *chronicle)
{
    const struct trace_event *event = &chronicle->event;
    switch (event->kind) {
    case TRACE_BECAME_LEADER: return "e";
    case TRACE_UNSAFE:
    case TRACE_PLAN_FAILED: return "x";
    case TRACE_TRUNCATED: return "l";
    case TRACE_PROPOSED:
    case TRACE_COMMITTED: return chronicle->has_load ? NULL : "w";
    case TRACE_STARTED:
    case TRACE_PLAN_STEP:
    case TRACE_CLOCK_RATE: /* lessons use it to reach a moment; the page has its own speed */
    case TRACE_VOTE_LATE: return NULL;
    default: break;
    }

    if (!space_time_has_row(event->kind) || trace_confirms_kill(event)) return NULL;
    if (recording_stop_matches(FIND_FAULT, event)) return "f";

    bool is_detail = trace_has(event->kind, IS_MINOR) || trace_is_hidden(event->kind) ||
                     trace_is_frequent(event->kind);
    return is_detail ? NULL : "";
}

static void note_event(struct chronicle *chronicle)
{
    const struct trace_event *event = &chronicle->event;
    if (event->kind == TRACE_CALLED) chronicle->has_load = operation_event_decode(event).is_load;

    const char *kind = event_kind(chronicle);
    if (kind == NULL || json_array_size(chronicle->events) == EVENTS_MAX) return;

    char text[TEXT_BYTES];
    caption_of_row(&(struct space_time_row){ .event = *event, .peers = peer_bit(event->self) },
                   &chronicle->model->cluster, text, sizeof(text));
    add_note(chronicle, chronicle->events, kind, json_any_text(text));
}

static void begin_write(struct chronicle *chronicle, const struct client_write *called,
                        struct followed_write *write)
{
    char name[TEXT_BYTES];
    struct out out = { name, sizeof(name), 0 };
    /* writes_spell() would cut a long line short */
    if (strlen(called->line) < sizeof(write->row.line)) writes_spell(called->line, &out);
    else out_add(&out, "%s", called->line);

    write->operation.bar = (struct operation_bar){ chronicle->event, { .time_ns = TIME_NEVER } };
    write->row.peer = called->peer;
    write->row.request = operation_event_decode(&chronicle->event);

    write->notes = json_array();
    json_array_append_new(chronicle->writes,
                          json_pack("{s:i,s:i,s:o,s:o}", "number", (int)called->number, "peer",
                                    (int)called->peer, "name", json_any_text(name), "notes",
                                    write->notes));
}

static void end_write(const struct chronicle *chronicle, struct followed_write *write,
                      const char *kind, const char *text)
{
    add_note(chronicle, write->notes, kind, json_any_text(text));
    write->notes = NULL;
}

static void reject_write(const struct chronicle *chronicle, struct followed_write *write)
{
    char text[TEXT_BYTES] = "rejected: no leader has accepted it";
    const struct model_peer *asked = &chronicle->model->cluster.peer[write->row.peer];
    if (write->row.peer != 0 && asked->process.alive && asked->page.role != LEADER)
        snprintf(text, sizeof(text), "rejected: peer %u is not the leader", write->row.peer);
    end_write(chronicle, write, "rejected", text);
}

static bool is_in_a_log(const struct followed_write *write)
{
    return write->operation.entry.fate == FATE_OPEN || write->row.doomed_index != 0;
}

/* Add a note if the logs say something new about a write. */
static void update_write(const struct chronicle *chronicle, struct followed_write *write)
{
    const struct tracked_write *tracked = &write->row;
    char status[TEXT_BYTES];
    state_derive(&chronicle->model->cluster);
    writes_describe(&write->row, &write->operation, chronicle->model);
    spans_text(&tracked->status, SPAN_ALL, status, sizeof(status));

    if (tracked->state == WRITE_DONE || tracked->is_lost) {
        end_write(chronicle, write, tracked->is_lost ? "lost" : "committed", status);
        return;
    }

    if (write->has_given_up && !is_in_a_log(write))
        snprintf(status, sizeof(status), "%s", GIVEN_UP);

    json_t *text = json_any_text(status),
           *last = json_array_get(write->notes, json_array_size(write->notes) - 1);
    if (json_equal(text, json_object_get(last, "text"))) {
        json_decref(text);
        return;
    }

    add_note(chronicle, write->notes, "waiting", text);
    json_t *note = json_array_get(write->notes, json_array_size(write->notes) - 1);
    if (tracked->doomed_index != 0)
        json_object_set_new(note, "doomedIndex", json_integer((json_int_t)tracked->doomed_index));
}

/* Add a note if the client has given up since the previous event. That has no event of its own, and
 * if all peers are dead or paused, the next event can come much later. */
static void note_giving_up(const struct client_write *called, struct followed_write *write,
                           uint64_t position, uint64_t now_ns)
{
    if (write->notes == NULL || write->has_given_up || now_ns < called->gave_up_ns) return;

    write->has_given_up = true;
    if (is_in_a_log(write)) return; /* the logs say more */

    struct chronicle then = { .event.time_ns = called->gave_up_ns, .position = position - 1 };
    add_note(&then, write->notes, "waiting", json_any_text(GIVEN_UP));
}

static void follow_write(struct chronicle *chronicle, const struct client_write *called,
                         struct followed_write *write)
{
    const struct trace_event *event = &chronicle->event;
    if (event->kind == TRACE_CALLED && event->extra == called->number)
        begin_write(chronicle, called, write);
    if (write->notes == NULL) return;

    /* timers only show that time has passed, and are too many to look at the logs for each */
    if (event->kind == TRACE_TIMER_RESET) return;

    client_operation_apply(&write->operation, event, 0);
    bool is_refused = operation_event_decode(&write->operation.bar.answer).answer == ANSWER_ERROR;
    if (is_refused && write->operation.entry.fate == FATE_UNKNOWN) reject_write(chronicle, write);
    else update_write(chronicle, write);
}

json_t *chronicle_json(const struct simulation *simulation)
{
    struct recording *recording = simulation->recording;
    struct followed_write *writes = xcalloc(simulation->write_count + 1, sizeof(*writes));
    struct chronicle chronicle = { .model = recording_model(recording),
                                   .events = json_array(),
                                   .writes = json_array() };
    recording_restore_block(recording, 0, &chronicle.model->cluster);

    const struct trace_event *event = &chronicle.event;
    for (; recording_event(recording, chronicle.position, &chronicle.event); chronicle.position++) {
        for (size_t i = 0; i < simulation->write_count; i++)
            note_giving_up(&simulation->writes[i], &writes[i], chronicle.position,
                           MIN_OF(event->time_ns, simulation->end_ns));
        if (event->time_ns > simulation->end_ns) break;
        if (trace_is_message(event->kind)) continue;

        apply_event(&chronicle.model->cluster, event, 0);
        note_event(&chronicle);
        for (size_t i = 0; i < simulation->write_count; i++)
            follow_write(&chronicle, &simulation->writes[i], &writes[i]);
    }

    free(writes);
    model_free(chronicle.model);
    return json_pack("{s:o,s:o}", "events", chronicle.events, "writes", chronicle.writes);
}

/* A note can lie between two events. It then has the position of the first, and a later time. */
static bool is_until(const json_t *note, uint64_t position, uint64_t time_ns)
{
    uint64_t own = (uint64_t)json_integer_value(json_object_get(note, "position"));
    if (own != position) return own < position;
    return (uint64_t)json_integer_value(json_object_get(note, "time")) <= time_ns;
}

json_t *chronicle_writes_at(const json_t *writes, uint64_t position, uint64_t time_ns)
{
    json_t *rows = json_array(), *write;
    size_t i;
    json_array_foreach (writes, i, write) {
        const json_t *notes = json_object_get(write, "notes");
        size_t count = 0, total = json_array_size(notes);
        while (count < total && is_until(json_array_get(notes, count), position, time_ns)) count++;
        if (count == 0) continue;

        json_t *row = json_copy(write);
        json_object_del(row, "notes");
        json_object_update(row, json_array_get(notes, count - 1));
        json_object_set(row, "calledAt", json_object_get(json_array_get(notes, 0), "time"));
        json_object_set(row, "outcome", json_object_get(json_array_get(notes, total - 1), "kind"));
        json_array_append_new(rows, row);
    }
    return rows;
}

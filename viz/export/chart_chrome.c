/* viz/export/chart_chrome.c - JSON in the Trace Event Format, for Perfetto and chrome://tracing.
 * Each peer is a process with three tracks: its roles and terms, its messages, and other events.
 * Messages are flows between tracks. */
#include "base/words/trace_text.h"
#include "viz/export/chart_internal.h"

#include <jansson.h>

enum { TRACK_ROLE = 1, TRACK_MESSAGES, TRACK_EVENTS, TRACK_COUNT };

static double microseconds(uint64_t ns)
{
    return (double)ns / 1e3;
}

/* Write a JSON event and free it. Ignore NULL, which json_pack returns if it runs out of memory. */
static void put_json(struct chart *chart, json_t *json)
{
    if (json == NULL) return;
    fputs(chart->written++ > 0 ? ",\n" : "\n", chart->file);
    json_dumpf(json, chart->file, JSON_COMPACT | JSON_REAL_PRECISION(15));
    json_decref(json);
}

static void put_name(struct chart *chart, const char *metadata_name, uint32_t peer, int track,
                     const char *name)
{
    put_json(chart, json_pack("{ss, ss, si, si, s{ss}}", "ph", "M", "name", metadata_name, "pid",
                              (int)peer, "tid", track, "args", "name", name));
}

static void begin(struct chart *chart)
{
    static const char *const tracks[] = { [TRACK_ROLE] = "role",
                                          [TRACK_MESSAGES] = "messages",
                                          [TRACK_EVENTS] = "events" };
    char name[32];
    fputs("{\"displayTimeUnit\":\"ms\",\"traceEvents\":[", chart->file);
    for (uint32_t id = 0; id <= chart->state.slots; id++) {
        snprintf(name, sizeof(name), id == 0 ? "ringside" : "peer %u", id);
        put_name(chart, "process_name", id, 0, name);
        for (int track = TRACK_ROLE; track < TRACK_COUNT; track++) {
            put_name(chart, "thread_name", id, track, tracks[track]);
            put_json(chart,
                     json_pack("{ss, ss, si, si, s{si}}", "ph", "M", "name", "thread_sort_index",
                               "pid", (int)id, "tid", track, "args", "sort_index", track));
        }
    }
}

/* ---- roles ---- */

/* Write the event that begins or ends the slice for a peer's current role and term. Both events
 * must have the same name, because some viewers compare the names. */
static void put_slice(struct chart *chart, const char *phase, uint32_t peer, uint64_t time_ns)
{
    static const char *const roles[] = { [LANE_FOLLOWER] = "follower",
                                         [LANE_CANDIDATE] = "candidate",
                                         [LANE_PRE_CANDIDATE] = "pre-candidate",
                                         [LANE_LEADER] = "leader",
                                         [LANE_PAUSED] = "paused" };
    char name[64];
    if (chart->lane[peer] == LANE_DEAD) return;
    struct out out = { name, sizeof(name), 0 };
    out_add(&out, "%s", roles[chart->lane[peer]]);
    if (chart->term[peer] != 0) out_add(&out, ", term %llu", U(chart->term[peer]));
    put_json(chart, json_pack("{ss, ss, si, si, sf}", "ph", phase, "name", name, "pid", (int)peer,
                              "tid", TRACK_ROLE, "ts", microseconds(time_ns)));
}

static void put_roles(struct chart *chart, const struct trace_event *event)
{
    const struct space_time_row *row = chart_row(chart, 0);
    for (uint32_t id = 1; id <= chart->state.slots; id++) {
        uint64_t term = chart->state.peer[id].page.term;
        enum lane lane = (enum lane)row->lanes[id];
        if (lane == chart->lane[id] && term == chart->term[id]) continue;
        put_slice(chart, "E", id, event->time_ns);
        chart->lane[id] = lane;
        chart->term[id] = term;
        put_slice(chart, "B", id, event->time_ns);
    }
}

/* ---- messages and other events ---- */

/* A message occupies its track for one microsecond. Slices must not overlap, and viewers round
 * times to microseconds, so messages from the same turn are placed one after another. A flow must
 * not end before it starts. */
static void put_message(struct chart *chart, const struct message_event *message)
{
    bool out = message->event == TRACE_SENT, received = message->event == TRACE_RECEIVED;
    int peer = out ? message->from : message->to;
    uint64_t at = MAX_OF(message->time_ns / 1000, chart->free_us[peer]);
    struct sent *sent = out ? chart_send(chart, message) : chart_sent(chart, message);
    char text[256], name[300];
    if (out) sent->at_us = at;
    else if (sent != NULL) at = MAX_OF(at, sent->at_us);
    chart->free_us[peer] = at + 1;
    space_time_message_text(message, chart_row(chart, 0)->is_probe, text, sizeof(text));
    snprintf(name, sizeof(name), "%s %u: %s",
             out        ? "to"
             : received ? "from"
                        : "lost, from",
             out ? message->to : message->from, text);
    put_json(chart, json_pack("{ss, ss, ss, si, si, sI, si, s{sI, sI}}", "ph", "X", "name", name,
                              "cat", message_kind_name(message->kind), "pid", peer, "tid",
                              TRACK_MESSAGES, "ts", (json_int_t)at, "dur", 1, "args", "sequence",
                              (json_int_t)message->sequence, "term", (json_int_t)message->term));
    if (sent == NULL || sent->is_received || (!out && !received)) return;
    sent->is_received = received; /* a flow can end only once, so ignore duplicates of a message */
    put_json(chart, json_pack("{ss, ss, ss, ss, sI, si, si, sI}", "ph", out ? "s" : "f", "bp", "e",
                              "name", message_kind_name(message->kind), "cat", "message", "id",
                              (json_int_t)sent->number, "pid", peer, "tid", TRACK_MESSAGES, "ts",
                              (json_int_t)at));
}

static void event(struct chart *chart, const struct trace_event *event, bool new_row)
{
    UNUSED(new_row);
    struct message_event message;
    char text[256];
    put_roles(chart, event);
    if (message_event_decode(event, &message)) {
        put_message(chart, &message);
        return;
    }
    trace_event_text(event, text, sizeof(text));
    put_json(chart, json_pack("{ss, ss, ss, ss, si, si, sf}", "ph", "i", "s", "t", "name", text,
                              "cat", topic_name(trace_topic(event->kind)), "pid", (int)event->self,
                              "tid", TRACK_EVENTS, "ts", microseconds(event->time_ns)));
    if (event->kind == TRACE_COMMITTED || event->kind == TRACE_COMMIT_LEARNED)
        put_json(chart, json_pack("{ss, ss, si, sf, s{sI}}", "ph", "C", "name", "commit_index",
                                  "pid", (int)event->self, "ts", microseconds(event->time_ns),
                                  "args", "commit_index", (json_int_t)event->index));
}

static void end(struct chart *chart)
{
    uint64_t last_ns = chart->space_time.rows > 0 ? chart_row(chart, 0)->event.time_ns : 0;
    for (uint32_t id = 1; id <= chart->state.slots; id++) put_slice(chart, "E", id, last_ns);
    fputs("\n]}\n", chart->file);
}

const struct chart_format chart_chrome = { "chrome", ".json", false, begin, event, end };

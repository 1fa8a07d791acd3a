/* viz/export/chart_shiviz.c - a log with vector clocks, for ShiViz. */
#include "viz/export/chart_internal.h"

#include <inttypes.h>

static const char *host_name(uint32_t peer, char text[16])
{
    if (peer == 0) snprintf(text, 16, "ringside");
    else snprintf(text, 16, "peer-%u", peer);
    return text;
}

static void begin(struct chart *chart)
{
    UNUSED(chart);
}

static void event(struct chart *chart, const struct trace_event *event, bool new_row)
{
    UNUSED(new_row);
    struct space_time_row row = { .event = *event, .first_ns = event->time_ns };
    struct vector_clock *clock = &chart->clock[event->self];
    struct message_event message;
    char text[512], host[16];
    const char *separator = "";
    row.peers = peer_bit(event->kind == TRACE_SENT ? event->other : event->self);
    row.is_probe = chart_row(chart, 0)->is_probe;
    clock->counts[event->self]++;
    if (message_event_decode(event, &message)) {
        struct sent *sent = message.event == TRACE_RECEIVED ? chart_sent(chart, &message) : NULL;
        if (message.event == TRACE_SENT) chart_send(chart, &message)->clock = *clock;
        for (uint32_t id = 0; sent != NULL && id <= PEER_MAX; id++)
            clock->counts[id] = MAX_OF(clock->counts[id], sent->clock.counts[id]);
    }
    space_time_text(&row, text, sizeof(text));
    fprintf(chart->file, "%.6f %s\n%s {", (double)event->time_ns / 1e9, text,
            host_name(event->self, host));
    for (uint32_t id = 0; id <= chart->state.slots; id++) {
        if (clock->counts[id] == 0) continue;
        fprintf(chart->file, "%s\"%s\":%" PRIu64, separator, host_name(id, host),
                clock->counts[id]);
        separator = ", ";
    }
    fprintf(chart->file, "}\n");
}

const struct chart_format chart_shiviz = { "shiviz", ".shiviz", false, begin, event, begin };

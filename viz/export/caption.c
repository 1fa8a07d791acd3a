/* viz/export/caption.c - describes an event in a sentence. */
#include "viz/export/caption.h"

#include "base/words/message_text.h"
#include "replay/model/summary/summary.h"

#include <stdio.h>
#include <string.h>

static void add_message(struct out *out, const struct message_event *message, bool is_probe)
{
    char text[128];
    const char *phrase = message_words_of(message)->phrase;
    uint64_t prev = message->prev_index, last = message_event_last_index(message);

    switch (message->kind) {
    case MESSAGE_APPEND_REQUEST:
        if (is_probe) out_add(out, "a probe for entry %llu", U(prev));
        else if (message->count == 0) out_add(out, "%s", phrase);
        else if (message->count == 1) out_add(out, "entry %llu", U(last));
        else out_add(out, "entries %llu..%llu", U(prev + 1), U(last));
        break;
    case MESSAGE_APPEND_REPLY:
        if (message->prev_term == PREV_TERM_UNCHECKED) out_add(out, "a stale-term rejection");
        else if (message->is_from_node) out_add(out, "%s", phrase);
        else if (message->granted) out_add(out, "%s up to entry %llu", phrase, U(last));
        else out_add(out, "%s (no match at entry %llu)", phrase, U(prev));
        break;
    case MESSAGE_SNAPSHOT_REQUEST: out_add(out, "%s up to entry %llu", phrase, U(prev)); break;
    case MESSAGE_NODE:
        message_event_text(message, text, sizeof(text));
        out_add(out, "the message \"%s\"", text);
        break;
    default: out_add(out, "%s", phrase);
    }
}

static void add_receivers(struct out *out, peer_set peers)
{
    out_add(out, peer_count(peers) > 1 ? "peers " : "peer ");
    summary_list_peers(out, peers);
}

static const char *loss_reason(uint32_t event)
{
    switch (event) {
    case TRACE_LOST_CUT: return ", because the link is cut";
    case TRACE_LOST_CORRUPT: return ", because the data is corrupted";
    case TRACE_LOST_FULL: return ", because the ring is full";
    case TRACE_LOST_DEAD: return ", because the receiver is down";
    default: return "";
    }
}

bool caption_of_message(struct out *out, const struct space_time_row *row)
{
    struct message_event message;
    if (!message_event_decode(&row->event, &message)) return false;

    bool is_sent = message.event == TRACE_SENT, is_received = message.event == TRACE_RECEIVED;
    peer_set receivers = is_sent || peer_count(row->peers) > 1 ? row->peers : peer_bit(message.to);
    if (is_received) {
        add_receivers(out, receivers);
        out_add(out, peer_count(receivers) > 1 ? " receive " : " receives ");
    } else if (is_sent) out_add(out, "peer %u sends ", message.from);
    else out_add(out, "the network %s ", message.event == TRACE_HELD ? "holds" : "loses");

    if (message_is_old(&message)) out_add(out, "an old copy of ");
    add_message(out, &message, row->is_probe);
    if (!is_sent) out_add(out, " from peer %u%s", message.from, row->is_copy ? " again" : "");
    if (!is_received) {
        out_add(out, " to ");
        add_receivers(out, receivers);
    }

    if (message.kind != MESSAGE_NODE) out_add(out, " (term %llu)", U(message.term));
    out_add(out, "%s", loss_reason(message.event));
    return true;
}

void caption_of_row(const struct space_time_row *row, const struct cluster_state *cluster,
                    char *caption, size_t size)
{
    if (caption_of_message(&(struct out){ caption, size, 0 }, row)) return;
    if (trace_confirms_kill(&row->event)) { /* the signal is a detail, and may be simulated */
        snprintf(caption, size, "peer %u is dead", row->event.other);
        return;
    }

    if (row->event.kind == TRACE_UNSAFE && summary_stopped_peer(cluster) != PEER_NONE) {
        snprintf(caption, size, "peer %u stops at a " BROKEN_INVARIANT,
                 summary_stopped_peer(cluster));
        return;
    }

    const char *start = row->event.self == 0 ? "" : peer_count(row->peers) > 1 ? "peers " : "peer ";
    snprintf(caption, size, "%s", start);
    space_time_text(row, caption + strlen(start), size - strlen(start));
}

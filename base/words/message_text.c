/* base/words/message_text.c - describes each kind of message. */
#include "base/words/message_text.h"

#include <string.h>

/* Describe a message between nodes: "AppendEntries-refused (MsgAppResp), term 3". */
static void out_node_message(struct out *out, const struct message_event *message_event)
{
    char text[TRACE_TYPE_MAX + 1] = "";
    memcpy(text, message_event->type, TRACE_TYPE_MAX);

    struct message_label label = { message_event_rpc_kind(message_event), text };
    message_label_print(out, label, message_event->has_summary ? text : "");
    if (message_event->term > 0) out_add(out, ", term %llu", U(message_event->term));
}

void message_event_describe(struct spans *spans, const struct message_event *message_event)
{
    struct out *out = spans_next(spans, (struct span){ 0 });
    uint64_t prev = message_event->prev_index, last = message_event_last_index(message_event);
    bool granted = message_event->granted;
    const char *word = message_words_of(message_event)->word;
    if (message_is_old(message_event)) out_add(out, "old ");

    switch (message_event->kind) {
    case MESSAGE_VOTE_REQUEST:
    case MESSAGE_PRE_VOTE_REQUEST:
        out_add(out, "%s term %llu", word, U(message_event->term));
        spans_add(spans, SPAN_MORE, ", log ends at %llu term %llu", U(prev),
                  U(message_event->prev_term));
        return;
    case MESSAGE_NODE: out_node_message(out, message_event); return;
    case MESSAGE_READ_INDEX_REQUEST: out_add(out, "%s", word); return;
    case MESSAGE_APPEND_REQUEST:
        if (message_event->count == 0) out_add(out, "%s", word);
        else out_add(out, "append %llu", U(prev + 1));
        if (message_event->count > 1) out_add(out, "..%llu", U(last));
        break;
    case MESSAGE_APPEND_REPLY:
        if (message_event->prev_term == PREV_TERM_UNCHECKED) {
            out_add(out, "rejected: the term is now %llu", U(message_event->term));
            return;
        }
        if (message_event->is_from_node) out_add(out, "%s", word);
        else
            out_add(out, granted ? "ack up to %llu" : "no match at %llu", U(granted ? last : prev));
        break;
    case MESSAGE_SNAPSHOT_REQUEST:
        out_add(out, "snapshot up to %llu", U(prev));
        if (message_event->count == 0) out_add(out, " (heartbeat)");
        break;
    case MESSAGE_SNAPSHOT_REPLY:
        out_add(out, granted ? "has snapshot up to %llu" : "next chunk of snapshot %llu", U(prev));
        break;
    default: out_add(out, "%s", word);
    }
    spans_add(spans, SPAN_WHY, ", term %llu", U(message_event->term));
}

void message_event_text(const struct message_event *message_event, char *text, size_t size)
{
    struct spans spans = { 0 };
    message_event_describe(&spans, message_event);
    spans_text(&spans, SPAN_ALL, text, size);
}

void message_event_full_text(const struct message_event *message_event, char *text, size_t size)
{
    struct out out = { text, size, 0 };
    uint64_t term = message_event->term, prev = message_event->prev_index;
    uint64_t prev_term = message_event->prev_term, last = message_event_last_index(message_event);
    const char *granted = message_event->granted ? "true" : "false";
    bool sent = message_event->event == TRACE_SENT;

    const struct message_words *words = message_words_of(message_event);
    if (message_event->kind != MESSAGE_NODE)
        out_add(&out, "%s%s: term %llu", words->rpc, words->is_reply ? ", results" : "", U(term));

    switch ((enum message_kind)message_event->kind) {
    case MESSAGE_VOTE_REQUEST:
    case MESSAGE_PRE_VOTE_REQUEST:
        out_add(&out, ", candidateId %u, lastLogIndex %llu, lastLogTerm %llu", message_event->from,
                U(prev), U(prev_term));
        break;
    case MESSAGE_VOTE_REPLY:
    case MESSAGE_PRE_VOTE_REPLY: out_add(&out, ", voteGranted %s", granted); break;
    case MESSAGE_APPEND_REQUEST:
        out_add(&out, ", leaderId %u, prevLogIndex %llu, prevLogTerm %llu, entries[] ",
                message_event->from, U(prev), U(prev_term));
        if (message_event->count == 0) out_add(&out, "none");
        else out_add(&out, "%llu..%llu", U(prev + 1), U(last));
        if (sent) out_add(&out, ", leaderCommit %llu", U(message_event->detail));
        break;
    case MESSAGE_APPEND_REPLY:
        out_add(&out, ", success %s", granted);
        if (message_event->is_from_node) break;
        out_add(&out, " (prevLogIndex was %llu", U(prev));
        if (message_event->granted) out_add(&out, ", matches up to %llu", U(last));
        else if (prev_term == PREV_TERM_UNCHECKED) out_add(&out, ", stale term");
        else if (sent) out_add(&out, ", conflict from %llu on", U(message_event->detail));
        out_add(&out, ")");
        break;
    case MESSAGE_SNAPSHOT_REQUEST:
        out_add(&out, ", leaderId %u, lastIncludedIndex %llu, lastIncludedTerm %llu",
                message_event->from, U(prev), U(prev_term));
        if (sent && message_event->count > 0)
            out_add(&out, ", offset %llu, done %s", U(message_event->detail), granted);
        break;
    case MESSAGE_SNAPSHOT_REPLY:
        out_add(&out, " (lastIncludedIndex was %llu", U(prev));
        if (sent && !message_event->granted)
            out_add(&out, ", next offset %llu", U(message_event->detail));
        out_add(&out, ")");
        break;
    case MESSAGE_NODE: out_node_message(&out, message_event); break;
    case MESSAGE_READ_INDEX_REPLY:
        if (sent) out_add(&out, ", readIndex %llu", U(message_event->detail));
        break;
    case MESSAGE_TIMEOUT_NOW:
    case MESSAGE_READ_INDEX_REQUEST:
    case MESSAGE_CLIENT_REQUEST:
    case MESSAGE_CLIENT_REPLY:
    case MESSAGE_START_REQUEST:
    case MESSAGE_START_REPLY:
    case MESSAGE_APPLIED_QUERY:
    case MESSAGE_APPLIED_REPLY:
    case MESSAGE_TAKE_SNAPSHOT_REQUEST:
    case MESSAGE_TAKE_SNAPSHOT_REPLY:
    case MESSAGE_CHANGE_REQUEST:
    case MESSAGE_CHANGE_REPLY:
    case MESSAGE_HEARTBEAT_NOW:
    case MESSAGE_KIND_COUNT: break;
    }
}

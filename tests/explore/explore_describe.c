/* tests/explore/explore_describe.c - describes the result of a search. It replays the events, and
 * prints the trace events that the core emits. */
#include "tests/explore/explore_describe.h"
#include "base/events/message_event.h"
#include "base/words/message_text.h"
#include "base/words/trace_text.h"
#include "base/words/violation_text.h"

/* Describe a message, for example "1->2 RequestVote: term 1, candidateId 1, ...". */
static void describe_message(FILE *file, uint64_t word)
{
    uint64_t terms[STATE_LOG_SIZE];
    struct message message;
    char fields[160];
    message_decode(word, &message, terms);
    bool is_reply = message.kind == MESSAGE_APPEND_REPLY, granted = message.granted;
    uint64_t stored = granted && is_reply ? message.match_index - message.prev.index : 0;
    struct message_event message_event = {
        .event = TRACE_SENT,
        .from = message.from,
        .kind = message.kind,
        .granted = granted || message.kind == MESSAGE_SNAPSHOT_REQUEST, /* the `done` flag */
        .count = (uint16_t)(is_reply ? stored : message.count),
        .term = message.term,
        .prev_index = message.prev.index,
        .prev_term = message.prev.term,
        .detail = is_reply ? message.conflict.index : message.commit_index,
    };
    message_event_full_text(&message_event, fields, sizeof(fields));
    fprintf(file, "%u->%u %s", message.from, message.to, fields);
}

static void describe_trace(FILE *file, const struct executor *exec)
{
    const struct update *update = &exec->update;
    char text[160];
    bool has_events = false;
    for (uint32_t i = 0; i < update->trace_count; i++) {
        if (update->trace[i].kind == TRACE_TIMEOUT_FORCED) continue;
        trace_event_text(&update->trace[i], text, sizeof(text));
        fprintf(file, "%s %s", has_events ? ";" : ":", text);
        has_events = true;
    }
    if (!has_events) fprintf(file, ": no trace events");
}

void action_describe(FILE *file, const struct executor *exec, const struct state *before,
                     struct action action)
{
    uint32_t id = action.target;
    if (action.kind <= ACTION_DUPLICATE) describe_message(file, before->messages[action.target]);
    switch (action.kind) {
    case ACTION_DROP: fprintf(file, " is lost"); return;
    case ACTION_DUPLICATE: fprintf(file, " is duplicated"); return;
    case ACTION_CRASH: fprintf(file, "peer %u crashes", id); return;
    case ACTION_RESTART: fprintf(file, "peer %u restarts", id); return;
    case ACTION_DELIVER:
        fprintf(file, "; peer %u", (uint32_t)FIELD_GET(before->messages[action.target], TO));
        break;
    case ACTION_TIMEOUT: fprintf(file, "peer %u times out", id); break;
    case ACTION_HEARTBEAT: fprintf(file, "peer %u sends heartbeats", id); break;
    case ACTION_SNAPSHOT: fprintf(file, "peer %u takes a snapshot", id); break;
    case ACTION_ADD:
    case ACTION_PROMOTE:
    case ACTION_REMOVE: fprintf(file, "peer %u", id); break; /* its trace names the request */
    case ACTION_CONTINUE: fprintf(file, "peer %u continues its change", id); break;
    default: fprintf(file, "a client proposes an entry to peer %u", id);
    }
    describe_trace(file, exec);
    if (action_is_variant(action))
        fprintf(file, "; suppose that it chose peer %u instead", action.other);
    if (action.torn) fprintf(file, "; and crashes before anything is saved");
}

void explore_describe(FILE *file, const struct explore_options *options,
                      const struct explore_result *result)
{
    static struct executor exec;
    struct state before, after;
    executor_init(&exec, &options->bounds, &options->rules);
    bounds_first_state(&options->bounds, &before);

    enum failure_kind kind = violation_kind(&result->finding);
    fprintf(file, "Shortest violation of %s (%u events): %s\n", failure_name(kind), result->depth,
            failure_title(kind));
    fprintf(file, "  %s\n\n", violation_describe(&result->finding).text);

    for (uint32_t i = 0; i < result->depth; i++) {
        enum executed executed = explore_execute(&exec, &before, result->actions[i], &after);
        CHECK((executed == EXECUTED_VIOLATION) == (i + 1 == result->depth));
        fprintf(file, "%3u. ", i + 1);
        action_describe(file, &exec, &before, result->actions[i]);
        fprintf(file, "\n");
        before = after;
    }
}

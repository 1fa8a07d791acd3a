/* replay/model/counted_vote.c - searches the messages that arrived in the candidate's last turn. */
#include "replay/model/counted_vote.h"

uint64_t counted_vote_find(const struct recording *recording, uint64_t position,
                           struct message_event *reply)
{
    struct trace_event count, event;
    struct message_event message;
    uint64_t found = 0, turn_ns = TIME_NEVER;
    if (!recording_event(recording, position, &count)) return 0;
    while (position > 0 && recording_event(recording, --position, &event)) {
        if (event.kind != TRACE_RECEIVED || event.self != count.self) continue;
        if (turn_ns == TIME_NEVER) turn_ns = event.time_ns;
        if (event.time_ns != turn_ns) break;
        if (!message_event_decode(&event, &message) || message.kind != MESSAGE_VOTE_REPLY ||
            message.from != count.other || !message.granted)
            continue;
        /* A correct candidate counts the reply from its own term. A wrong one counts the first. */
        *reply = message;
        found = position;
        if (message.term == count.term) break;
    }
    return found;
}

/* base/words/trace_text.h - the narrator, which describes an event: "votes for 2 in term 5".
 * Owns   what the names in the texts stand for. A name is a field of the event, a condition such as
 *        `own`, or a phrase such as {entries}. {s} and {is} agree with the number of peers.
 * Leaves the texts to base/words/trace_words.h. The caller adds the peers that act, and any reason
 *        that the event does not contain. */
#ifndef BASE_WORDS_TRACE_TEXT_H
#define BASE_WORDS_TRACE_TEXT_H

#include "base/raft/raft_types.h"
#include "base/results/failure.h"
#include "base/template.h"
#include "base/words/trace_words.h"

/* An event, or several merged ones. All members except `event` are optional. */
struct narration {
    const struct trace_event *event;
    enum voice voice;
    bool is_bare;           /* omit the reason and the remarks, because the caller has its own */
    peer_set peers, others; /* the peers that report the events, and the peers that they mention */
    uint64_t count;         /* the number of events */
    bool is_range;          /* the events cover the entries from `first_index` on */
    uint64_t first_index;
    const char *commands; /* those of the entries that are proposed or deleted */
    const char *step;     /* the whole line of a plan if the event has only its start, or NULL */
};
/* Add a description without a subject. The event may contain any bytes. */
void narrate(struct spans *spans, const struct narration *narration);
/* Do the same, with all details. */
void narrate_in_full(struct out *out, const struct narration *narration);

/* Describe the event without its time and peer. The result is null-terminated and truncated to
 * `size` bytes. Return its length. */
size_t trace_event_text(const struct trace_event *event, char *text, size_t size);

/* Return the event that marks where the simulator continued although `rule` was broken. */
struct trace_event ignored_rule_event(enum failure_kind rule, uint64_t time_ns);
/* If `event` is from ignored_rule_event, return its rule. Otherwise, return FAILURE_NONE. */
enum failure_kind trace_ignored_rule(const struct trace_event *event);
/* Return the name of an errno value, such as "EIO", or "an error" if it has none. */
const char *errno_name(uint64_t error);

#endif

/* base/words/trace_line.h - trace events as text, for live and simulated clusters. Each event is
 * one line: its time, its topic, one column per peer with its role and term, and the event itself.
 * In "12.345 vote F4 F4 >C5 F4 --- 3 becomes candidate in term 5", '>' marks the peer that reported
 * the event, '---' a dead peer, and '?' an unknown role or term.
 * Owns   the columns, and the names of topics. */
#ifndef BASE_WORDS_TRACE_LINE_H
#define BASE_WORDS_TRACE_LINE_H

#include "base/err.h"
#include "base/events/trace_event.h"

#include <stdio.h>

struct trace_column { /* a peer's role and term as of the latest event */
    bool alive;
    uint32_t role;
    uint64_t term;
    uint32_t unreported; /* a STATE_BIT for each unknown member */
};
struct trace_columns {
    uint32_t peers; /* number of peers; the caller sets this field and zeroes the rest */
    struct trace_column peer[PEER_MAX + 1];
};

/* Return true if the event is the first start of a peer that is added to `slots` others. */
static inline bool trace_adds_slot(const struct trace_event *event, uint32_t slots)
{
    return event->kind == TRACE_STARTED && event->self == slots + 1 && slots < PEER_MAX;
}

#define TRACE_LINE_MAX 1024u
/* Update the columns with an event. Call this for every event, in order, before formatting the
 * event. */
void trace_columns_update(struct trace_columns *columns, const struct trace_event *event);
/* Format the event as a newline-terminated line, and return its length. */
size_t trace_line_format(const struct trace_columns *columns, const struct trace_event *event,
                         char line[TRACE_LINE_MAX]);
/* Parse a list of topics such as "vote,term". `all` means all topics, and `default` means
 * TOPICS_DEFAULT. On ERR_INPUT, err_context() lists the topics. */
err_t topics_parse(const char *text, uint32_t *topics);
#define TOPIC_IN_HELP(name, word) " " word
#define TOPICS_HELP                                                                                \
    "topics to log, separated by commas, for example vote,leader; `all` means all topics, and "    \
    "`default` all but link, message and reset. The topics are:" TOPIC_LIST(TOPIC_IN_HELP)

#endif

/* base/events/trace_words.h - the English for each kind of event. Traces, panes, web pages and
 * explanations all take their wording from here.
 * Owns   one text for each kind, in the notation of base/template.h, and the clauses that can
 *        follow it. If a text marks no key words, its first word is one.
 * Leaves filling in the values to base/events/trace_text.h. */
#ifndef BASE_EVENTS_TRACE_WORDS_H
#define BASE_EVENTS_TRACE_WORDS_H

#include "base/events/trace_event.h"

enum voice {
    VOICE_SCREEN, /* for panes and pictures; commands appear as a user would type them */
    VOICE_TRACE,  /* for traces, with the fields that matter only for debugging */
    VOICE_STORY   /* for the sentences of an explanation */
};

/* Return the text of a kind of event, or "?" for an unknown kind. */
const char *trace_words(uint32_t kind, enum voice voice);

struct clauses {
    uint32_t count;
    const char *text[2];
};
/* Return the clauses that follow the text of this event, such as the reason for a deletion. */
struct clauses trace_clauses(const struct trace_event *event, enum voice voice);
/* Return the text of the clause with this name, such as "WITH_VOTE", or NULL. */
const char *trace_clause_find(const char *name);

#endif

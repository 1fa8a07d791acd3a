/* base/words/trace_words.h - the English for each kind of event. Traces, panes, web pages and
 * explanations all take their wording from here.
 * Owns   one text for each kind, in the notation of base/template.h, and the clauses that can
 *        follow it. If a text marks no key words, its first word is one.
 * Leaves filling in the values to base/words/trace_text.h. */
#ifndef BASE_WORDS_TRACE_WORDS_H
#define BASE_WORDS_TRACE_WORDS_H

#include "base/events/trace_event.h"

enum voice {
    VOICE_SCREEN, /* for panes and pictures; commands appear as a user would type them */
    VOICE_TRACE,  /* for traces, with the fields that matter only for debugging */
    VOICE_STORY   /* for the sentences of an explanation */
};

/* Return the text of a kind of event, or "?" for an unknown kind. */
const char *trace_words(uint32_t kind, enum voice voice);

#define CLAUSE_LIST(X)                                                                             \
    X(WITH_LOG)                                                                                    \
    X(WITH_VOTE)                                                                                   \
    X(WITHOUT_VOTE)                                                                                \
    X(FROM_CLIENTS)                                                                                \
    X(WITH_COMMANDS)                                                                               \
    X(WITH_ONE_COMMAND)                                                                            \
    X(UNASKED)                                                                                     \
    X(IN_CONFLICT)                                                                                 \
    X(TERM_AND_HASH)                                                                               \
    X(STALE_REQUEST)                                                                               \
    X(ALREADY_COMMITTED)                                                                           \
    X(LOG_END)                                                                                     \
    X(LOG_HASH)
#define CLAUSE_ENUM(name) CLAUSE_##name,
enum clause { CLAUSE_LIST(CLAUSE_ENUM) CLAUSE_COUNT };
#undef CLAUSE_ENUM

struct clauses {
    uint32_t count;
    enum clause list[2];
};
/* Return the clauses that follow the text of this event, such as the reason for a deletion. */
struct clauses trace_clauses(const struct trace_event *event, enum voice voice);
const char *clause_words(enum clause clause);

#endif

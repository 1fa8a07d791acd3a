/* fault/nearest_kinds.h - finds the kind of message that a word resembles.
 * Leaves the distance of words to base/suggestion.h, and the types of a run to
 *        fault/expect/misspelling.h. */
#ifndef FAULT_NEAREST_KINDS_H
#define FAULT_NEAREST_KINDS_H

#include "fault/command.h"

struct nearest_kinds {
    struct message_kinds kinds; /* empty if none is near */
    size_t distance;
};

/* Keep `kinds` if its name is nearer to `typed`. */
void nearest_kinds_consider(struct nearest_kinds *nearest, const char *typed,
                            struct message_kinds kinds);
/* Consider all kinds of Raft's RPCs. */
struct nearest_kinds nearest_kinds_find(const char *typed);

struct misspelling {
    const struct message_kinds *typed; /* it points into the argument; NULL if there is no slip */
    char meant[MESSAGE_TYPE_SIZE];
};

/* Return no slip if `meant` is empty. */
struct misspelling misspelling_for(const struct message_kinds *typed,
                                   const struct message_kinds *meant);
/* Return the kind that resembles a type, for a program that has no types of its own. */
struct misspelling misspelling_of_kind(const struct message_kinds *typed);

#endif

/* fault/expect/misspelling.h - tells a misspelled kind of message from a node's own type.
 *
 * A node may call its messages anything, and it may send some only in rare runs. So a word that is
 * no kind is not yet a slip. It counts as one if no node has sent it in a whole run, and it is very
 * close to a kind, or to a type that a node has sent. `install_snapshot_ok` is no slip for
 * `install_snapshot`.
 *
 * Owns   that rule.
 * Leaves the distance of words to base/suggestion.h. */
#ifndef FAULT_EXPECT_MISSPELLING_H
#define FAULT_EXPECT_MISSPELLING_H

#include "fault/expect/tallies.h"

struct misspelling {
    const struct message_kinds *typed; /* it points into the argument; NULL if there is no slip */
    char meant[MESSAGE_TYPE_SIZE];
};

/* Return the kind that resembles a type, for a program that has no types of its own. */
struct misspelling misspelling_of_kind(const struct message_kinds *typed);
/* Return the first slip in a list. */
struct misspelling misspelling_find(const struct kinds_list *list, const struct expect_view *view);

#endif

/* fault/expect/misspelling.h - tells a misspelled kind of message from a node's own type.
 *
 * A node may call its messages anything, and it may send some only in rare runs. So a word that is
 * no kind is not yet a slip. It counts as one if no node has sent it in a whole run, and it is very
 * close to a kind, or to a type that a node has sent. `install_snapshot_ok` is no slip for
 * `install_snapshot`.
 *
 * Owns   that rule.
 * Leaves comparing words to fault/nearest_kinds.h. */
#ifndef FAULT_EXPECT_MISSPELLING_H
#define FAULT_EXPECT_MISSPELLING_H

#include "fault/expect/tallies.h"
#include "fault/nearest_kinds.h"

/* Return the first slip in a list. */
struct misspelling misspelling_find(const struct kinds_list *list, const struct expect_view *view);

#endif

/* fault/syntax/peer_names.h - the names that a plan gives to peers, as in `name leader as old`.
 *
 * A word such as `leader` means another peer after each election. A name keeps its peer, whatever
 * happens to it, until another `name` line gives the name to another peer.
 *
 * Owns   the spelling of names, and the peer that each name has during a run.
 * Leaves the words for roles to fault/selector.h, and the statement to fault/plan/plan.h. */
#ifndef FAULT_SYNTAX_PEER_NAMES_H
#define FAULT_SYNTAX_PEER_NAMES_H

#include "base/raft/raft_types.h"
#include "fault/syntax/line_parser.h"

enum { NAMES_MAX = 64, NAME_SIZE = 24 };
typedef uint64_t name_set; /* bit i stands for the name with index i */

/* The names of one plan, in the order of their first `name` lines. */
struct peer_names {
    uint32_t count;
    char text[NAMES_MAX][NAME_SIZE];
};

/* For each index, the peer that has this name now, or PEER_NONE. */
struct named_peers {
    uint8_t peer[NAMES_MAX];
};

static inline name_set name_bit(uint32_t index)
{
    return (name_set)1 << index;
}

/* Parse the name that a line gives, add it to `names` if it is new, and return its index. It must
 * not be a word such as `leader`, which the caller knows. Errors are reported through `line`. */
uint32_t peer_names_parse_new(struct line_parser *line, struct peer_names *names, bool is_role);
/* Add the first of STEM-a to STEM-z that `names` lacks, and set *index. `stem` has at most 21
 * characters. Return false if there is no such name, or no room for it. */
bool peer_names_add_unused(struct peer_names *names, const char *stem, uint32_t *index);
/* If the current word is one of line->names, consume it and return its bit. Otherwise, return 0. */
name_set peer_names_accept(struct line_parser *line);
/* Print the names in `set`, with `separator` between them. `names` may be NULL if `set` is 0. */
void peer_names_print(struct out *out, const struct peer_names *names, name_set set,
                      const char *separator);
/* Return the peers that have the names in `set`. A name without a peer adds none. */
peer_set named_peers_resolve(const struct named_peers *named, name_set set);

#endif

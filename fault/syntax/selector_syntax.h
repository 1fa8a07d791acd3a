/* fault/syntax/selector_syntax.h - the peers in a line, as in `leader 3` or `clients`.
 * Owns   their spelling, and the doubts about words that repeat or overlap.
 * Leaves the peers that they match to fault/selector.h. */
#ifndef FAULT_SYNTAX_SELECTOR_SYNTAX_H
#define FAULT_SYNTAX_SELECTOR_SYNTAX_H

#include "fault/selector.h"
#include "fault/syntax/line_parser.h"

/* Parse one or more names. `peers` has the same meaning as in command_parse_line. `first` is true
 * for a command's first group, which may contain `rest` only if ">" follows. Parsing stops at the
 * end of the line, at "|" or ">", or before any word in `after`. Names that repeat or overlap, as
 * in `2 followers`, set line->doubt. */
void selector_parse(struct line_parser *line, uint32_t peers, bool first, const char *const *after,
                    size_t after_count, struct selector *selector);
/* Parse one end of links: like selector_parse, but also accept `clients`. */
void selector_parse_link_end(struct line_parser *line, uint32_t peers, bool first,
                             struct selector *selector);
/* Parse exactly one name for a single peer: a number, leader, follower, candidate or random. */
void selector_parse_one(struct line_parser *line, uint32_t peers, struct selector *selector);
/* Return true if the current word is one such as `leader` or `clients`. */
bool selector_is_at_word(const struct line_parser *line);
/* Add names from `table` to the selector. */
void selector_add_names(struct selector *selector, const struct peer_names *table, name_set names);
void selector_print(struct out *out, const struct selector *selector);
/* Print `before` and the selector, unless that is empty. */
void selector_print_after(struct out *out, const char *before, const struct selector *selector);

#endif

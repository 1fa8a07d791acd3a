/* fault/syntax/kinds_syntax.h - parses the kinds of messages in a command or an expectation, such
 * as `RequestVote+AppendEntries-refused`.
 * Leaves the names to base/events/rpc_kind.h. Any other word is taken for a node's own `type`,
 *        because only the run shows which types exist. */
#ifndef FAULT_SYNTAX_KINDS_SYNTAX_H
#define FAULT_SYNTAX_KINDS_SYNTAX_H

#include "base/events/rpc_kind.h"
#include "fault/syntax/line_parser.h"

/* Parse names that are joined by +, or one type in double quotes. Errors go to `line`. */
struct kinds_list kinds_parse(struct line_parser *line);
/* Print the list so that kinds_parse() accepts it. A type gets quotes if it needs them, or if
 * `is_ambiguous` says that its bare word would mean something else. */
void kinds_print(struct out *out, const struct kinds_list *list, bool is_ambiguous);

#endif

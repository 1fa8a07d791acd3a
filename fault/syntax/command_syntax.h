/* fault/syntax/command_syntax.h - converts between a line such as `kill leader` and its command.
 * Owns   the grammar of each verb's arguments. All functions are pure and allocate no memory.
 * Leaves the meaning of commands to fault/command.h, words, numbers and errors to
 *        fault/syntax/line_parser.h, and peers to fault/syntax/selector_syntax.h.
 * Always (CO1) parsing the output of command_print returns the same command
 *        (CO2) a line that does not parse changes nothing; the error contains the column, what was
 *              found and what was expected.
 *
 * The syntax is below the verbs' execution. Events and errors quote commands, so fault/ calls
 * fault/syntax/, and never the reverse. The syntax takes only types and `VERB_LIST` from
 * fault/command.h. Putting it on top would separate each parse function from its print function. */
#ifndef FAULT_SYNTAX_COMMAND_SYNTAX_H
#define FAULT_SYNTAX_COMMAND_SYNTAX_H

#include "fault/command.h"
#include "fault/syntax/line_parser.h"

/* Return the verb with which a line starts, or VERB_COUNT. */
enum verb verb_of_line(const char *line);
/* Return the verb with this name or alias (write, set, read), or VERB_COUNT. */
enum verb verb_find(const char *word, size_t length);

/* Write an example of a partition command, such as "partition 1 2 | 3 4 5". `peers` is the size of
 * the cluster, or 0 if it is not known. */
void partition_example(struct out *out, uint32_t peers);
/* Parse one line. `peers` is the size of the cluster, or 0 if it is not known yet. Quoted strings
 * are unescaped in place and the command points to them, so `line` must outlive the command. On
 * ERR_INPUT, `error` is filled in and `command` is unchanged. */
err_t command_parse_line(char *line, uint32_t peers, struct command *command,
                         struct parse_error *error);
/* Parse a command that starts at the current word. Return false, without an error, if the word is
 * not a verb. Errors are reported through `line`. */
bool command_parse(struct line_parser *line, uint32_t peers, struct command *command);
/* Print the command as a line, truncated to `size`. Return the full length, as snprintf does. */
size_t command_print(const struct command *command, char *text, size_t size);
/* Print the given faults of a link, such as "drop 5% delay 1ms..20ms". `fields` has RULE_FIELD
 * bits. */
void link_faults_print(struct out *out, const struct link_rule *rule, uint32_t fields);

#endif

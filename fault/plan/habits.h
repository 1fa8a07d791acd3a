/* fault/plan/habits.h - recognizes the syntax of other languages in a plan.
 * Owns   the advice for such a line. It is only asked for after the parser has refused the line, so
 *        a wrong guess never refuses a valid plan.
 * Leaves mistyped words to base/suggestion.h. */
#ifndef FAULT_PLAN_HABITS_H
#define FAULT_PLAN_HABITS_H

#include "fault/syntax/line_parser.h"

/* If the word at which `line` has failed shows such a habit, replace the error's text with our own
 * syntax. `source` is the same line as the user wrote it, because parsing changes the line. */
void habits_explain(const struct line_parser *line, const char *source);

#endif

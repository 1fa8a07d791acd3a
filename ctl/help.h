/* ctl/help.h - generates help from the tables of commands, verbs and plan statements. The documents
 * contain the same descriptions; tests/ctl/docs_test.c compares them. */
#ifndef CTL_HELP_H
#define CTL_HELP_H

#include <stdio.h>

/* List all subcommands with their arguments. */
void help_commands(FILE *file);
/* Print one line for each verb: its arguments, its key in the dashboard, and its effect. */
void help_verbs(FILE *file);
/* Print the statements of plans, and the expectations for `expect` and `wait`. */
void help_plans(FILE *file);

#endif

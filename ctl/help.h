/* ctl/help.h - generates help from the tables of commands, verbs and plan statements. The man page
 * contains the same descriptions; tests/ctl/docs_test.c compares them. */
#ifndef CTL_HELP_H
#define CTL_HELP_H

#include "fault/plan/plan.h"

#include <stdio.h>

/* The lists that `ringside help NAME` prints. */
enum { HELP_TOPIC_COUNT = 5 };
extern const struct help_topic {
    const char *name;
    void (*print)(FILE *file);
} help_topics[HELP_TOPIC_COUNT];

/* List all subcommands with their arguments. */
void help_commands(FILE *file);
/* List the verbs by topic. Each gets one line, with an example and a summary. */
void help_verbs(FILE *file);
/* List the statements of plans in the same way, and the expectations for `expect` and `wait`. */
void help_plans(FILE *file);
/* Print the full syntax of a verb or a statement, its effect and an example. */
void help_verb(FILE *file, enum verb verb);
void help_statement(FILE *file, enum step_kind kind);

#endif

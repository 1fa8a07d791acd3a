/* ctl/options/options_internal.h - what the parser of options shares with its advice for mistakes
 * (ctl/options/options_mistakes.c). */
#ifndef CTL_OPTIONS_OPTIONS_INTERNAL_H
#define CTL_OPTIONS_OPTIONS_INTERNAL_H

#include "ctl/options/options.h"

struct parser {
    const struct syntax *syntax;
    const char *name; /* of the subcommand, or NULL */
    struct option_list list;
    char *target;
    const char *values[OPTIONS_MAX]; /* the last value of each option, or NULL */
    bool is_given[OPTIONS_MAX];
    char **arguments; /* the positional ones */
    int argument_count;
    bool wants_brief_help;
    const struct option_row *command_row; /* of a command that is a single word, or NULL */
    const char *command, *after_command;  /* that word, and the next one or NULL */
};

/* Return ERR_INPUT with advice for the unknown option `word`. `next` follows it, or is NULL. */
err_t options_refuse_unknown(const struct parser *parser, const char *word, const char *next);
/* Return ERR_INPUT if an argument or the value of an option was clearly meant for something else,
 * such as a recording in the place of a plan. The message says how to write it. */
err_t options_check_meaning(const struct parser *parser);

#endif

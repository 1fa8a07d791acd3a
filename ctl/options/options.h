/* ctl/options/options.h - parses the command line of a subcommand from a table of options.
 * Owns   the format of the table, --help, --version, and the one-line error message for bad input.
 * Leaves options that several subcommands share to ctl/options/shared_options.h. */
#ifndef CTL_OPTIONS_OPTIONS_H
#define CTL_OPTIONS_OPTIONS_H

#include "base/err.h"
#include "ctl/options/output_guard.h"

#include <stdbool.h>
#include <stdint.h>

/* An option, a heading or a nested table. An empty row terminates a table of options. */
struct option_row {
    const char *name;  /* the long name, without "--" */
    int letter;        /* the short option letter, or 0 */
    const char *value; /* name of the option's value in the help, or NULL if it has no value */
    const char *help;
    /* Pointers to the variables that the option sets, or NULL. */
    bool *flag;        /* set to true if the option is given */
    const char **text; /* set to the option's value */
    /* Set to the value, which must be a writable path, or - for standard output. It replaces only
     * a file that begins with `signature` (ctl/options/output_guard.h). */
    const char **output;
    const char *signature;
    uint64_t *time_ns; /* a time such as 300ms */
    uint64_t *bytes;   /* a size such as 512M */
    uint64_t *number;  /* a whole number from `low` to `high` */
    uint32_t *number32;
    uint64_t low, high;
    /* custom parser for the value; on failure, it calls err_set() and returns the error */
    err_t (*parse)(const char *value, void *context);
    void *context;
    /* the value is optional; if it is omitted, `parse` gets NULL */
    bool is_value_optional;
    bool is_input; /* the value is a path or a shell command, whose files no output may replace */
    /* Insert all rows of another table here. The other members of this row must be unset. */
    const struct option_row *table;
    /* Start a group in the help. It lasts until the next heading, also across nested tables. Groups
     * with equal headings are merged. The other members of this row must be unset. */
    const char *heading;
};
/* A table of options, wrapped in a struct so that a function can return it. */
struct option_rows {
    struct option_row row[16];
};
struct syntax {
    /* the arguments as shown in the help, such as "[NAME]", or NULL if there are none */
    const char *arguments;
    const char *description; /* text after \v appears at the end of the help */
    int min_arguments, max_arguments;
    const char *examples[3]; /* two or three shell commands, for the end of the help */
};

/* Parse argv[1..]; argv[0] is the subcommand's name. `rows` is NULL if there are no options. Set
 * the options' variables, move the positional arguments to the end, and return the index of the
 * first one. `-h`, `--help` and `--version` print their text and exit. If the input is bad, print
 * one line to stderr and return -1. The variables of outputs are then set only if it is safe to
 * replace their files. */
int options_parse(const struct syntax *syntax, const struct option_row *rows, int argc,
                  char **argv);
/* Return the options of a subcommand as one flat table, without running it. Only their names,
 * letters, values and help are valid. The next call overwrites them. */
const struct option_row *options_list(int (*run)(int argc, char **argv), const char *name);

/* Keep standard output for output_write(). All other output then goes to standard error. */
err_t output_reserve_stdout(void);
/* Return false for standard output, a pipe or a terminal, which must get only the final result. */
bool output_can_be_rewritten(const char *path);
/* Write `text` to `path`, or to standard output if `path` is "-". Return ERR_SYSTEM on failure,
 * with a message that names `option`. */
err_t output_write(const char *option, const char *path, const char *text);
/* Flush standard output, and return the exit code `code`. If some of the output could not be
 * written, for example because a disk is full, print an error and return EXIT_INPUT. */
int output_finish(int code);
/* Parse a whole number from `low` to `high`. On failure, return ERR_INPUT with a message that
 * contains `name` and the range. */
err_t number_parse(const char *name, const char *text, uint64_t low, uint64_t high,
                   uint64_t *number);
/* Parse a size (base/size.h). On failure, return ERR_INPUT with a message. */
err_t size_parse(const char *text, uint64_t *bytes);

#endif

/* ctl/options/options.h - parses the command line of a subcommand from a table of options.
 * Owns   the format of the table, --help, --version, and the one-line error message for bad input.
 *        The tables are constant, so completion and the man page also read them.
 * Leaves options that several subcommands share to ctl/options/shared_options.h.
 *
 * To add an option, add a row to its subcommand's table, such as the one in ctl/sim.c. With a
 * `brief` text, it is also on the one screen of -h. Options of several subcommands are in
 * ctl/options/shared_options.c and ctl/runner/test_options.c. A test demands that the man page
 * also describes the option. An option for output needs a `signature`, which says how its files
 * begin. An option of the runner acts through test_options_loop(). */
#ifndef CTL_OPTIONS_OPTIONS_H
#define CTL_OPTIONS_OPTIONS_H

#include "base/err.h"
#include "base/text.h"
#include "ctl/options/file_kind.h"
#include "ctl/options/output_guard.h"

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

enum { OPTIONS_MAX = 64, OPTION_HEADINGS_MAX = 12 };

enum option_type {
    OPTION_UNTYPED,
    OPTION_TEXT,
    OPTION_OUTPUT,
    OPTION_TIME,
    OPTION_BYTES,
    OPTION_UINT32,
    OPTION_UINT64,
};
/* What a shell offers for a value or an argument (ctl/completion.c). */
enum offer {
    OFFER_NOTHING,
    OFFER_FILES,
    OFFER_KEYWORDS, /* those in its grammar, such as on|off */
    OFFER_CLUSTERS,
    OFFER_PANES,
    OFFER_HELP_TOPICS,
    OFFER_BUGS,
    OFFER_PRESETS,
    OFFER_LESSONS,
    OFFER_FORMATS,
    OFFER_LOG_TOPICS,
    OFFER_VERBS,
};

/* An option, a heading or a nested table. An empty row terminates a table of options. A row
 * that repeats an earlier name only gives that option another parser. */
struct option_row {
    const char *name;  /* the long name, without "--" */
    int letter;        /* the short option letter, or 0 */
    const char *value; /* name of the option's value in the help, or NULL if it has no value */
    const char *help;
    /* For the few options that most people need: the text for -h, in at most 50 characters. */
    const char *brief;
    /* If the value names a program or its folder: what it is, such as "a node". A file of another
     * kind then gets the command line that takes it. */
    const char *expects;
    enum offer offer;
    /* the value is optional; if it is omitted, `parse` gets NULL */
    bool is_value_optional;
    bool is_input;   /* the value is a path or a shell command, whose files no output may replace */
    bool is_command; /* the value is a shell command, so it needs quotes if it has arguments */
    /* Start a group in the help. It lasts until the next heading, also across nested tables. Groups
     * with equal headings are merged. The other members of this row must be unset. */
    const char *heading;

    /* The macros below set these. Offsets refer to the struct that the table fills. */
    enum option_type type;
    bool has_flag;
    size_t offset, flag_offset;
    const char *signature;
    uint64_t low, high;
    /* Gets the member of PARSES(), or else the whole struct. On failure, it calls err_set(). */
    err_t (*parse)(const char *value, void *context);
    const struct option_row *table;
};

/* Each macro names a member of `struct owner`. Except in PARSES(), the compiler checks its type. */
/* NOLINTBEGIN(bugprone-macro-parentheses) */
#define OPTION_MEMBER(owner, member) (((struct owner *)0)->member)
#define OPTION_OFFSET(owner, member, type)                                                         \
    _Generic(OPTION_MEMBER(owner, member), type: offsetof(struct owner, member))

/* Set a bool if the option is given. One of the other macros may follow. */
#define SETS_FLAG(owner, member) .has_flag = true, .flag_offset = OPTION_OFFSET(owner, member, bool)
#define SETS_TEXT(owner, member)                                                                   \
    .type = OPTION_TEXT, .offset = OPTION_OFFSET(owner, member, const char *)
/* A writable path, or - for standard output. It replaces only a file that begins with `start`
 * (ctl/options/output_guard.h). */
#define SETS_OUTPUT(owner, member, start)                                                          \
    .type = OPTION_OUTPUT, .offset = OPTION_OFFSET(owner, member, const char *),                   \
    .signature = (start), .offer = OFFER_FILES
/* A time such as 300ms, in nanoseconds. */
#define SETS_TIME(owner, member)                                                                   \
    .type = OPTION_TIME, .offset = OPTION_OFFSET(owner, member, uint64_t)
/* A size such as 512M. */
#define SETS_BYTES(owner, member)                                                                  \
    .type = OPTION_BYTES, .offset = OPTION_OFFSET(owner, member, uint64_t)
#define SETS_NUMBER(owner, member, lowest, highest)                                                \
    .type =                                                                                        \
        _Generic(OPTION_MEMBER(owner, member), uint32_t: OPTION_UINT32, uint64_t: OPTION_UINT64),  \
    .offset = offsetof(struct owner, member), .low = (lowest), .high = (highest)
#define PARSES(owner, member, parser) .parse = (parser), .offset = offsetof(struct owner, member)
/* Insert `rows`, which fill a `struct inner`. A table for the same struct needs only `.table`. */
#define INCLUDES(owner, member, inner, rows)                                                       \
    .table = (rows), .offset = OPTION_OFFSET(owner, member, struct inner)
/* NOLINTEND(bugprone-macro-parentheses) */

struct syntax {
    /* the arguments as shown in the help, such as "[NAME]", or NULL if there are none */
    const char *arguments;
    /* -h shows only the first sentence. Text after \v appears at the end of --help. */
    const char *description;
    int min_arguments, max_arguments;
    const char *examples[3];          /* two or three shell commands, for the end of the help */
    const struct option_row *options; /* or NULL */
    enum offer offer;                 /* for the arguments */
    enum file_kind reads;             /* what the arguments are, if they are files */
};

/* The options of a table and of its nested tables. All offsets refer to the outermost struct. */
struct option_list {
    struct option_row rows[OPTIONS_MAX + 1]; /* each with its heading; an empty row follows */
    size_t count;
    const char *headings[OPTION_HEADINGS_MAX];
    size_t heading_count;
};
void options_list(const struct syntax *syntax, struct option_list *list);

/* Parse argv[1..]; argv[0] is the subcommand's name. Fill `target`, the struct that the
 * table is for, copy the positional arguments to the end, and return the index of the
 * first one. `-h`, `--help` and `--version` print their text and exit. If the input is bad, print
 * one line to stderr and return -1. The variables of outputs are then set only if it is safe to
 * replace their files. */
int options_parse(const struct syntax *syntax, void *target, int argc, char **argv);
/* Return the long name, without "--", of an option that the last options_parse() has read and that
 * is not in `names`, or NULL if there is none. `names` ends with NULL. */
const char *options_given_other_than(const char *const *names);
/* Return true if the last options_parse() has read the option with this long name. */
bool options_has_given(const char *name);
/* Let the error for an unknown option name the subcommands that have it. `add_owners` appends them,
 * or nothing. It gets the option as it was typed, such as "-n" or "--seeds". */
void options_set_owner_search(void (*add_owners)(struct out *out, const char *option));
/* Return the option that `word` names exactly, such as "-n" or "--seeds=1", or NULL. */
const struct option_row *options_find(const struct option_list *list, const char *word);
/* Print the complete help of the subcommand `name`. */
void options_print_help(const struct syntax *syntax, const char *name);
/* Print `text` up to its end or a \v, within 79 columns, and end the line. The cursor is in column
 * `indent`, where further lines also start. A line that starts with a space is not wrapped. */
void options_print_wrapped(const char *text, int indent);

/* Keep standard output for output_write(). All other output then goes to standard error. */
err_t output_reserve_stdout(void);
/* Return false for standard output, a pipe or a terminal, which must get only the final result. */
bool output_can_be_rewritten(const char *path);
/* Open `path` for writing, or return standard output for "-". Return NULL and set errno on failure.
 * Close the file with output_close(), which returns ERR_SYSTEM if any write has failed. */
FILE *output_open(const char *path);
err_t output_close(const char *option, const char *path, FILE *file);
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

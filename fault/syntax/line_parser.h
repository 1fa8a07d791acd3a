/* fault/syntax/line_parser.h - splits a line of untrusted text into words, numbers and times, and
 * reports errors with their column.
 * Owns   quotes, comments, columns and error messages.
 * Leaves the format of numbers and times to base/text.h, and the meaning of words to
 *        fault/command.h and fault/plan/plan.h.
 * Always (N1) the parser reads nothing outside start..end. It writes only to unescape quoted words,
 *             to split KEY=VALUE, to join a number and its unit, and to end words with a null
 *             byte, possibly at *end
 *        (N2) only the first error is reported; after it, the parser only sees the end of the line
 *        (N3) error messages contain only printable characters.
 * Spaces separate words. Unquoted words also end at | > and <. '#' at the start of a word starts a
 * comment. Words in double quotes can contain spaces and \" \\ \n \t \xHH (but not \x00).
 * Text from slides works too: any kind of space separates words, typographic quotes are quotes, and
 * keywords may have capitals. */
#ifndef FAULT_SYNTAX_LINE_PARSER_H
#define FAULT_SYNTAX_LINE_PARSER_H

#include "base/text.h"

/* Errors point to `ringside help`, except in a browser. */
#ifdef __EMSCRIPTEN__
constexpr bool HAS_HELP_COMMAND = false;
#else
constexpr bool HAS_HELP_COMMAND = true;
#endif

struct parse_error {
    uint32_t line, column; /* line and column start at 1; the column is counted in bytes */
    char text[512]; /* the message, such as "expected a peer (1..63, leader, ...), found 'lead'" */
    const char *suggestion; /* a valid word similar to the unrecognized one, or NULL */
    bool is_habit;          /* the text shows how to write what another language writes like this */
};

struct peer_names;

/* The current position in a line, with the current word. */
struct line_parser {
    char *start, *end; /* the whole line */
    char *next;        /* the rest of the line, after the current word */
    char *at;          /* start of the current word in the source, for the column of an error */
    char *word;        /* the current word, without quotes; not null-terminated */
    size_t length;     /* length of the current word */
    /* the kind of the current word; WORD_NONE at the end of the line */
    enum { WORD_NONE, WORD_BARE, WORD_QUOTED } kind;
    /* true if a string was parsed; if an extra word follows, the error suggests quoting */
    bool has_parsed_text;
    /* If the line is valid, but hardly means what it seems to, this static text says what to write
     * instead. Otherwise, it is NULL. */
    const char *doubt;
    bool failed; /* true if an error was reported (N2) */
    struct parse_error *error;
    /* the names that earlier lines of a plan have given to peers, or NULL; see
     * fault/syntax/peer_names.h */
    const struct peer_names *names;
};
/* Start at the first word of start..end. A final newline, and a CR before it, are ignored. *end
 * must be writable, because a null byte can be written there. */
void line_open(struct line_parser *line, char *start, char *end, uint32_t number,
               struct parse_error *error);
bool line_at_end(const struct line_parser *line);
/* Return true if `length` bytes are this keyword, in any case. */
bool word_is_keyword(const char *word, size_t length, const char *keyword);
/* Like line_is, for a name or a key, whose case matters. */
bool line_is_exactly(const struct line_parser *line, const char *word);
/* Return true if the current word is unquoted and equal to the keyword `word`.
 * line_accept() does the same, and consumes the word if it matches. */
bool line_is(const struct line_parser *line, const char *word);
/* Return true if the current word is unquoted and followed by `operator` (such as | or >). */
bool line_is_before(const struct line_parser *line, char operator);
bool line_accept(struct line_parser *line, const char *word);
/* If the current unquoted word contains `separator`, split it there and return true. For example,
 * "1ms..20ms" becomes two words. */
bool line_split(struct line_parser *line, const char *separator);
/* If the current unquoted word contains one of `signs` after its first byte, end it there. The next
 * word then begins with that sign, so "term=2" becomes "term" and "=2". */
void line_end_word_at(struct line_parser *line, const char *signs);
/* If the current word ends with a digit and a unit follows, as in "5 s", make them one word. */
void line_join_unit(struct line_parser *line);
/* Return true if the current word is unquoted and starts with a digit. */
bool line_at_digit(const struct line_parser *line);
void line_next(struct line_parser *line);
/* Parse the current word as a string of at least `min` and fewer than `max` bytes. Return NULL
 * after an error. */
const char *line_text(struct line_parser *line, const char *description, size_t min, size_t max);
/* Parse an integer from `low` to `high`, or a time of at least `low_ns`. Both functions return 0
 * after an error. */
uint64_t line_number(struct line_parser *line, const char *description, uint64_t low,
                     uint64_t high);
uint64_t line_time(struct line_parser *line, const char *description, uint64_t low_ns);
/* Parse a size (base/size.h) from 1 to `high` bytes. Return 0 after an error. */
uint64_t line_size(struct line_parser *line, uint64_t high);
/* Return true if an optional text is omitted after `skipped` words, counted from the current one.
 * It is omitted if the line ends there, or if a keyword (on, within, expect) and its argument
 * follow. A keyword that is last, or that comes before another keyword, is the text itself. */
bool line_omits_text(const struct line_parser *line, size_t skipped);
/* If the current word is an unquoted KEY=VALUE, turn it into two words. Report an error if
 * the line is ambiguous, as in `x=hello world`, `x= 1` or `x =1`. */
void line_split_assignment(struct line_parser *line);
/* Parse one of `words` and return its index. If there is no match, report an error that lists all
 * words, and return `count`. */
size_t line_one_of(struct line_parser *line, const char *description, const char *const *words,
                   size_t count);
/* Do the same for more than about eight words, which would bury the repair. The error names only
 * the nearest word, and the `topic` of `ringside help` that lists them all. */
size_t line_one_of_many(struct line_parser *line, const char *description, const char *const *words,
                        size_t count, const char *topic);
/* If the current word is a mistyped form of one of `words`, report an error that names that word.
 * Otherwise, do nothing, so that the caller can report its own error. */
void line_suggest(struct line_parser *line, const char *description, const char *const *words,
                  size_t count);
/* Report an error at the current word. line_expected() writes "expected ..., found 'word'", and
 * line_error() writes the message as given. */
void line_expected(struct line_parser *line, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void line_error(struct line_parser *line, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Report an error unless this is the end of the line. Return ERR_INPUT after any error. */
err_t line_close(struct line_parser *line);

#endif

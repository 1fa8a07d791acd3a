/* viz/view/prompt.h - the line editor for `:` and `/`, with history and completion.
 * Owns   the text, the cursor and the history.
 * Leaves drawing to viz/paint/prompt_line.c, and parsing the line to fault/command.h. */
#ifndef VIZ_VIEW_PROMPT_H
#define VIZ_VIEW_PROMPT_H

#include "fault/command.h"
#include <wchar.h>

enum { PROMPT_MAX = 1024, PROMPT_HISTORY = 32, MISSING_MAX = 128 };
enum prompt_result { PROMPT_EDITING, PROMPT_CANCELED, PROMPT_ENTERED };

struct prompt {
    bool open;
    /* L':' for a command; L'/' for a filter, which has neither history nor completion */
    wchar_t sign;
    size_t length, cursor;
    /* During a partition, the peer in the suggested " on N" at the end of the line. The write goes
     * to that peer's side. The value is 0 if there is no suggestion, or if the user edited it. */
    uint32_t side;
    wchar_t text[PROMPT_MAX]; /* NUL-terminated */
    /* Number of lines in the history, and index of the current line. If they are equal, the user is
     * editing a new line. */
    uint32_t history_count, history_index;
    wchar_t history[PROMPT_HISTORY][PROMPT_MAX];
    /* the line being edited, saved while the user browses the history */
    wchar_t draft[PROMPT_MAX];
};

/* Open the prompt, prefilled with a line. */
void prompt_open(struct prompt *prompt, wchar_t sign, const char *text);
/* Insert text at the cursor. Return false if its end does not fit. */
bool prompt_insert(struct prompt *prompt, const wchar_t *text);
/* Return the command that the line starts with, or NULL. */
const struct verb_row *prompt_verb(const struct prompt *prompt);
/* Write the required arguments that are missing at the cursor, such as "KEY VALUE". */
void prompt_missing(const struct prompt *prompt, char *text, size_t size);
/* List possible completions of the last word, separated by spaces. Return how many there are. */
uint32_t prompt_candidates(const struct prompt *prompt, char *text, size_t size);
/* Handle a key as get_wch reports it. `is_function_key` is true for KEY_* codes. Enter and Esc
 * close the prompt; the line stays in `text`. */
enum prompt_result prompt_key(struct prompt *prompt, bool is_function_key, wint_t key);
/* Convert the line to the locale's encoding, with '?' for characters that the encoding lacks. The
 * result is always NUL-terminated. */
void prompt_line(const struct prompt *prompt, char *line, size_t size);

#endif

/* viz/terminal_input.h - reads keys, and asks the terminal whether its background is light.
 * Owns   the escape sequences that curses does not know: the terminal's replies, pasted text,
 *        Alt+key and unknown function keys.
 * Leaves the meaning of keys to viz/input/keys.h, and the colors to viz/paint/palette.h.
 * Always (TI1) keys and replies pass through the same parser. No key is lost, and a reply is
 *              recognized even if it arrives late or in pieces
 *        -     no function waits for a reply
 *        (TI3) pasted text is never taken for key presses, however slowly it arrives. */
#ifndef VIZ_TERMINAL_INPUT_H
#define VIZ_TERMINAL_INPUT_H

#include "viz/view/prompt.h"
#include "viz/viz.h"
#include <curses.h>

enum { TERMINAL_PASTE = KEY_CODE_YES + 1 }; /* a result of terminal_read_key */

struct paste {
    bool is_open;   /* the closing bracket has not arrived yet */
    size_t closing; /* how many of its characters have */
    bool has_line_ended;
    bool has_more; /* further text was discarded */
    size_t length;
    wchar_t line[PROMPT_MAX]; /* the first line that is not blank */
};

struct terminal_input {
    struct paste paste;
    enum viz_background background;
    uint64_t query_ns; /* real time of the question; 0: no reply is outstanding */
    bool in_sequence;  /* Esc has been read, and the sequence is not complete yet */
    bool may_be_key;   /* that Esc is a key if nothing follows it */
    bool ends_color;   /* that Esc begins the terminator of the reply with the color */
    size_t length;
    char sequence[48]; /* the characters after Esc */
};

/* Guess the background from COLORFGBG, and ask the terminal. Call it in curses mode. */
void terminal_ask_background(struct terminal_input *input);
/* Return true if the reply is still worth waiting for before the first frame is drawn. */
bool terminal_reply_is_due(const struct terminal_input *input);
/* Get the next key. Return the same values as get_wch, or TERMINAL_PASTE if input->paste is
 * complete. A key can be a raw byte (UC2). A reply updates input->background. */
int terminal_read_key(struct terminal_input *input, wint_t *key);

#endif

/* viz/terminal_input.c - asks for the background color with OSC 11, and then for the device
 * attributes with DA1. Nearly all terminals answer the second question, and they answer in order.
 * Its reply therefore shows that no other reply will follow. */
#include "viz/terminal_input.h"

#include "base/character.h"

#include <stdlib.h>
#include <string.h>

#define REPLY_DUE_NS (NS_PER_S / 5)   /* a later reply changes the colors after the first frame */
#define REPLY_LATE_NS (10 * NS_PER_S) /* after this time, assume that the terminal never replies */

#define PASTE_OPENING "[200" /* between Esc and ~ */
#define PASTE_CLOSING L"\033[201~"

enum { ESC = '\033' };

void terminal_ask_background(struct terminal_input *input)
{
    /* COLORFGBG ends with the background's number: 0 is black, 7 light gray and 15 white */
    const char *colors = getenv("COLORFGBG");
    const char *last = colors != NULL ? strrchr(colors, ';') : NULL;
    bool is_dark = last != NULL && strcmp(last, ";0") == 0;
    bool is_light = last != NULL && (strcmp(last, ";7") == 0 || strcmp(last, ";15") == 0);

    if (is_dark) input->background = BACKGROUND_DARK;
    else if (is_light) input->background = BACKGROUND_LIGHT;
    else input->background = BACKGROUND_UNKNOWN;

    input->query_ns = real_now_ns();
    fputs("\033]11;?\033\\\033[c", stdout);
    fflush(stdout);
}

static bool is_query_newer(const struct terminal_input *input, uint64_t time_ns)
{
    return input->query_ns != 0 && real_now_ns() - input->query_ns < time_ns;
}

bool terminal_reply_is_due(const struct terminal_input *input)
{
    return is_query_newer(input, REPLY_DUE_NS);
}

/* Parse a reply such as "]11;rgb:ffff/ffff/dddd". Each component has 1 to 4 digits. */
static void parse_background(struct terminal_input *input)
{
    char digits[3][5];
    int components =
        sscanf(input->sequence, "]11;%*[rgba]:%4[0-9a-fA-F]/%4[0-9a-fA-F]/%4[0-9a-fA-F]", digits[0],
               digits[1], digits[2]);
    if (components != 3) return;

    /* how bright red, green and blue look to the eye (ITU-R BT.601) */
    static const double weights[] = { 0.299, 0.587, 0.114 };
    double brightness = 0;
    for (size_t i = 0; i < COUNT(weights); i++) {
        unsigned maximum = (1u << 4 * strlen(digits[i])) - 1;
        brightness += weights[i] * (double)strtoul(digits[i], NULL, 16) / maximum;
    }

    input->background = brightness > 0.5 ? BACKGROUND_LIGHT : BACKGROUND_DARK;
}

/* Return true if the characters after Esc begin the reply with the color. */
static bool is_color_reply(const struct terminal_input *input)
{
    return input->length > 0 && input->sequence[0] == ']';
}

/* Return true if the last character was an Esc that the user may have pressed. */
static bool is_after_esc_key(const struct terminal_input *input)
{
    return input->in_sequence && input->length == 0 && input->may_be_key;
}

/* Return true if `c` belongs to the current sequence, and does not end it. */
static bool continues_sequence(const struct terminal_input *input, wint_t c)
{
    if (input->length == 0) {
        bool begins_function_key = c == 'O' && input->may_be_key;
        return c == '[' || c == ']' || begins_function_key;
    }

    if (is_color_reply(input)) {
        bool is_ascii = c > 0 && c < 128;
        return is_ascii && strchr("0123456789abcdefABCDEFrg;:/#", (int)c) != NULL;
    }

    return c >= ' ' && c < '@'; /* the parameter and intermediate bytes of ECMA-48 */
}

/* Add a character to the current sequence. Return false if it cannot be a part of it. */
static bool add_character(struct terminal_input *input, wint_t c)
{
    input->in_sequence = continues_sequence(input, c);
    if (input->in_sequence) {
        if (input->length + 1 < sizeof(input->sequence)) input->sequence[input->length++] = (char)c;
        input->sequence[input->length] = '\0';
        return true;
    }

    /* skip Alt+key, and the end of a reply */
    if (input->length == 0) {
        bool ends_reply = input->ends_color && c == '\\';
        return input->may_be_key || ends_reply;
    }

    if (is_color_reply(input)) {
        parse_background(input);
        return c == '\a';
    }

    bool opens_paste = c == '~' && strcmp(input->sequence, PASTE_OPENING) == 0;
    bool ends_attributes = input->sequence[1] == '?' && c == 'c';
    if (opens_paste) input->paste = (struct paste){ .is_open = true };
    else if (ends_attributes) input->query_ns = 0;

    return c >= '@' && c <= '~'; /* the final bytes of ECMA-48 */
}

/* Begin a sequence. Return true if the previous character was the Esc key. */
static bool begin_sequence(struct terminal_input *input)
{
    bool follows_key = is_after_esc_key(input);

    input->ends_color = input->in_sequence && is_color_reply(input);
    if (input->ends_color) parse_background(input);

    input->in_sequence = true;
    input->may_be_key = !input->ends_color;
    input->length = 0;
    return follows_key;
}

/* Handle the end of the available input. Only a reply or a paste may continue later (TI1). Return
 * true if the last character was the Esc key. */
static bool pause_sequence(struct terminal_input *input)
{
    bool is_key = is_after_esc_key(input);

    bool is_reply = input->length > 1 && (is_color_reply(input) || input->sequence[1] == '?');
    bool may_be_reply = input->length <= 1 && is_query_newer(input, REPLY_LATE_NS);
    bool may_be_paste =
        input->length > 1 && strncmp(input->sequence, PASTE_OPENING, input->length) == 0;
    bool may_continue = is_reply || may_be_reply || may_be_paste || input->ends_color;
    if (!may_continue) input->in_sequence = false;

    input->may_be_key = false;
    return is_key;
}

/* Add a pasted character. Return true if it completes the closing bracket (TI3). */
static bool add_to_paste(struct paste *paste, wchar_t c)
{
    if (c == PASTE_CLOSING[paste->closing]) paste->closing++;
    else paste->closing = c == ESC ? 1 : 0; /* the bracket may begin anew */

    paste->is_open = PASTE_CLOSING[paste->closing] != L'\0';
    if (paste->closing > 0) return !paste->is_open;

    bool is_blank = c <= L' ';
    if (is_blank && paste->length == 0) return false;

    bool is_newline = c == L'\n' || c == L'\r';
    bool is_full = paste->length + 1 == COUNT(paste->line);
    paste->has_line_ended |= is_newline || is_full;

    if (paste->has_line_ended) paste->has_more |= !is_blank;
    else paste->line[paste->length++] = is_blank ? L' ' : c;
    return false;
}

/* Like get_wch, which would discard the bytes that it cannot decode (UC2). */
static int read_character(wint_t *key)
{
    int code = getch();
    *key = (wint_t)code;
    if (code == ERR) return ERR;
    if (code > UCHAR_MAX) return KEY_CODE_YES;

    /* wait for the rest of a multibyte character; mbrlen returns -2 while bytes are missing */
    char bytes[MB_LEN_MAX] = { (char)code };
    size_t count = 1;
    timeout(ESCDELAY);
    while (mbrlen(bytes, count, &(mbstate_t){ 0 }) == (size_t)-2) {
        code = getch();
        if (code > UCHAR_MAX) ungetch(code);
        if (code == ERR || code > UCHAR_MAX) break;
        bytes[count++] = (char)code;
    }
    timeout(0);

    wchar_t character;
    size_t used = character_decode(bytes, count, &character);
    while (count > used) ungetch((unsigned char)bytes[--count]);
    *key = (wint_t)character;
    return OK;
}

int terminal_read_key(struct terminal_input *input, wint_t *key)
{
    for (int kind; (kind = read_character(key)) != ERR;) {
        if (input->paste.is_open) {
            if (kind == OK && add_to_paste(&input->paste, (wchar_t)*key)) return TERMINAL_PASTE;
        } else if (kind == OK && *key == ESC) {
            if (begin_sequence(input)) return OK;
        } else if (kind != OK) {
            /* Alt and a function key; a resize must not swallow the Esc key before it */
            if (input->length == 0 && *key != KEY_RESIZE) input->in_sequence = false;
            return kind;
        } else {
            bool is_consumed = input->in_sequence && add_character(input, *key);
            if (!is_consumed) return OK;
        }
    }

    *key = ESC;
    return pause_sequence(input) ? OK : ERR;
}

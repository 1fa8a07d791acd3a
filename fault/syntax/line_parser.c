/* fault/syntax/line_parser.c - splits a line into words, decodes quoted strings and reports the
 * first error. */
#include "fault/syntax/line_parser.h"

#include "base/character.h"
#include "base/size.h"
#include "base/suggestion.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define FOUND_MAX 40 /* an error message quotes at most this many bytes of a word */

/* Return the length of the tab or the space at `at`, or 0 if there is none. */
static size_t blank_length(const struct line_parser *line, const char *at)
{
    if (at >= line->end) return 0;
    return *at == '\t' ? 1 : utf8_space_length(at, (size_t)(line->end - at));
}

static char *skip_blanks(const struct line_parser *line, const char *at)
{
    for (size_t length; (length = blank_length(line, at)) > 0;) at += length;
    return line->start + (at - line->start);
}

/* Return true if a word cannot go on at `at`. */
static bool is_at_gap(const struct line_parser *line, const char *at)
{
    return at >= line->end || blank_length(line, at) > 0;
}

static bool is_control(char c)
{
    return ((unsigned char)c < ' ' && c != '\t') || c == 0x7f;
}

static bool is_operator(char c)
{
    return c == '|' || c == '>' || c == '<';
}

/* Skip the rest of the line, so that nothing more is parsed (N2). */
static void end_line(struct line_parser *line)
{
    line->next = line->end;
    line->word = line->end;
    line->length = 0;
    line->kind = WORD_NONE;
}

/* Record the column of an error and stop parsing. The caller has already written the message. */
static void fail(struct line_parser *line)
{
    line->error->column = (uint32_t)(line->at - line->start) + 1;
    line->failed = true;
    end_line(line);
}

static struct out error_text(struct line_parser *line)
{
    return (struct out){ line->error->text, sizeof(line->error->text), 0 };
}

void line_error(struct line_parser *line, const char *format, ...)
{
    if (line->failed) return;

    va_list arguments;
    va_start(arguments, format);
    vsnprintf(line->error->text, sizeof(line->error->text), format, arguments);
    va_end(arguments);

    fail(line);
}

/* Print the bytes, and escape control characters and invisible ones as \xHH (N3). */
static void out_printable(struct out *out, const char *bytes, size_t length)
{
    for (size_t at = 0; at < length;) {
        size_t shown = utf8_printable_length(bytes + at, length - at);
        if (shown > 0) out_add(out, "%.*s", (int)shown, bytes + at);
        else out_add(out, "\\x%02x", (unsigned char)bytes[at]);
        at += MAX_OF(shown, 1u);
    }
}

static void out_found(struct out *out, const struct line_parser *line)
{
    if (line->kind == WORD_NONE) {
        out_add(out, ", found the end of the line");
        return;
    }

    const char *quote = line->kind == WORD_QUOTED ? "\"" : "'";
    out_add(out, ", found %s", quote);

    bool is_long = line->length > FOUND_MAX;
    out_printable(out, line->word,
                  is_long ? utf8_whole_length(line->word, FOUND_MAX) : line->length);
    out_add(out, "%s%s", is_long ? "..." : "", quote);
}

void line_expected(struct line_parser *line, const char *format, ...)
{
    if (line->failed) return;

    char description[400];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(description, sizeof(description), format, arguments);
    va_end(arguments);

    struct out text = error_text(line);
    out_add(&text, "expected %s", description);
    out_found(&text, line);
    fail(line);
}

/* Return the value of a hexadecimal digit, or -1 if it is not one. */
static int hex_digit(char c)
{
    if (c >= '0' && c <= '9') return c - '0';
    if (c >= 'a' && c <= 'f') return c - 'a' + 10;
    if (c >= 'A' && c <= 'F') return c - 'A' + 10;
    return -1;
}

/* Decode the escape sequence after a backslash into `to`. Return the position after the sequence,
 * or NULL if it is invalid. Words are decoded in place: they never get longer, so no unread byte is
 * overwritten (N1). */
static char *scan_escape(struct line_parser *line, char *p, char *to)
{
    if (p >= line->end) return NULL;

    char c = *p++;
    switch (c) {
    case 'n': *to = '\n'; return p;
    case 't': *to = '\t'; return p;
    case '"':
    case '\\': *to = c; return p;
    default: break;
    }

    bool is_hex = c == 'x' && line->end - p >= 2;
    if (!is_hex) return NULL;

    int high = hex_digit(p[0]), low = hex_digit(p[1]);
    if (high < 0 || low < 0) return NULL;

    int byte = high * 16 + low;
    if (byte == 0) return NULL; /* it would end the string */

    *to = (char)byte;
    return p + 2;
}

static bool has_text_at(const struct line_parser *line, const char *at, const char *text,
                        size_t length)
{
    return (size_t)(line->end - at) >= length && memcmp(at, text, length) == 0;
}

/* Return the quote that closes the one at line->at, and set its `length`. Return NULL if there is
 * none. Typographic quotes can be nested, and an editor may have converted only the first one. */
static char *find_closing_quote(const struct line_parser *line, size_t *length)
{
    const char *closing = text_closing_quote(line->at, (size_t)(line->end - line->at));
    size_t opening_length = (size_t)(line->word - line->at), depth = 0;
    char *straight = NULL;

    *length = strlen(closing);
    for (char *p = line->word; p < line->end; p++) {
        if (has_text_at(line, p, closing, *length)) {
            if (depth-- == 0) return p;
        } else if (has_text_at(line, p, line->at, opening_length)) {
            depth++;
        } else if (*p == '\\') {
            p++;
        } else if (*p == '"' && straight == NULL) {
            straight = p;
        }
    }

    *length = 1;
    return straight;
}

static void report_open_quote(struct line_parser *line)
{
    size_t rest = (size_t)(line->end - line->word);
    bool is_mixed = *line->at == '"' && memmem(line->word, rest, "”", strlen("”")) != NULL;
    line_error(line, "the closing quote is missing%s",
               is_mixed ? "; a typographic ” does not close a straight \"" : "");
}

static void scan_quoted(struct line_parser *line, char *p)
{
    wchar_t opening;
    p += utf8_decode(p, (size_t)(line->end - p), &opening);
    line->kind = WORD_QUOTED;
    line->word = p;

    size_t closing_length;
    char *to = p, *closing = find_closing_quote(line, &closing_length);
    while (p < (closing != NULL ? closing : line->end)) {
        char *start = p;
        if (*p == '\0') {
            line->at = start;
            line_error(line, "a string cannot contain a zero byte");
            return;
        }

        if (*p != '\\') {
            *to++ = *p++;
            continue;
        }

        p = scan_escape(line, p + 1, to++);
        if (p == NULL) {
            line->at = start;
            line_error(line, "expected \\\" \\\\ \\n \\t or \\xHH (not \\x00) after a backslash");
            return;
        }
    }

    if (closing == NULL) {
        report_open_quote(line);
        return;
    }

    line->length = (size_t)(to - line->word);
    line->next = p + closing_length;
    if (!is_at_gap(line, line->next)) {
        line->at = line->next;
        line_error(line, "expected a space after the closing quote");
    }
}

static void scan_bare(struct line_parser *line, char *p)
{
    line->kind = WORD_BARE;
    line->word = p;

    while (!is_at_gap(line, p) && !is_operator(*p)) {
        if (is_control(*p)) {
            line->at = p;
            line_error(line, "expected text, found the control byte \\x%02x", (unsigned char)*p);
            return;
        }
        p++;
    }
    if (p == line->word) p++; /* an operator such as > is a separate word */

    line->length = (size_t)(p - line->word);
    line->next = p;
}

void line_next(struct line_parser *line)
{
    if (line->failed) return;

    char *p = skip_blanks(line, line->next);
    line->at = p;

    bool has_word = p != line->end && *p != '#';
    if (!has_word) end_line(line);
    else if (text_closing_quote(p, (size_t)(line->end - p)) != NULL) scan_quoted(line, p);
    else scan_bare(line, p);
}

void line_open(struct line_parser *line, char *start, char *end, uint32_t number,
               struct parse_error *error)
{
    if (end > start && end[-1] == '\n') end--;
    while (end > start && end[-1] == '\r') end--;

    *line = (struct line_parser){
        .start = start, .end = end, .next = start, .at = start, .error = error
    };
    *error = (struct parse_error){ .line = number, .column = 1 };

    line_next(line);
}

bool line_at_end(const struct line_parser *line)
{
    return line->kind == WORD_NONE;
}

bool word_is_keyword(const char *word, size_t length, const char *keyword)
{
    return length == strlen(keyword) && strncasecmp(word, keyword, length) == 0;
}

bool line_is(const struct line_parser *line, const char *word)
{
    return line->kind == WORD_BARE && word_is_keyword(line->word, line->length, word);
}

bool line_is_exactly(const struct line_parser *line, const char *word)
{
    return line_is(line, word) && memcmp(line->word, word, line->length) == 0;
}

bool line_is_before(const struct line_parser *line, char operator)
{
    const char *next = skip_blanks(line, line->next);
    bool has_operator = next < line->end && *next == operator;
    return line->kind == WORD_BARE && has_operator;
}

bool line_accept(struct line_parser *line, const char *word)
{
    if (!line_is(line, word)) return false;
    line_next(line);
    return true;
}

bool line_split(struct line_parser *line, const char *separator)
{
    if (line->kind != WORD_BARE) return false;

    char *found = memmem(line->word, line->length, separator, strlen(separator));
    if (found == NULL || found == line->word) return false;

    line->length = (size_t)(found - line->word);
    line->next = found + strlen(separator);
    return true;
}

void line_end_word_at(struct line_parser *line, const char *signs)
{
    if (line->kind != WORD_BARE) return;

    for (size_t i = 1; i < line->length; i++) {
        if (strchr(signs, line->word[i]) == NULL) continue;

        line->length = i;
        line->next = line->word + i;
    }
}

bool line_at_digit(const struct line_parser *line)
{
    return line->kind == WORD_BARE && line->word[0] >= '0' && line->word[0] <= '9';
}

const char *line_text(struct line_parser *line, const char *description, size_t min, size_t max)
{
    if (line->kind == WORD_NONE) {
        line_expected(line, "%s", description);
        return NULL;
    }

    /* operators are ordinary characters in keys and values: put k a|b */
    if (line->kind == WORD_BARE) {
        line->next = line->word;
        while (!is_at_gap(line, line->next) && !is_control(*line->next)) line->next++;
        line->length = (size_t)(line->next - line->word);
    }

    bool fits = line->length >= min && line->length < max;
    if (!fits) {
        line_expected(line, "%s of %zu to %zu bytes", description, min, max - 1);
        return NULL;
    }

    char *text = line->word, *end = text + line->length;
    line->has_parsed_text = true;

    /* Advance to the next word before writing the null byte, which may overwrite the separating
     * space. */
    line_next(line);
    *end = '\0';
    return line->failed ? NULL : text;
}

/* Return the length of the text at `at`, up to the next blank. A comment has the length 0. */
static size_t text_length(const struct line_parser *line, const char *at)
{
    bool is_comment = at < line->end && *at == '#';
    if (is_comment) return 0;

    size_t length = 0;
    while (!is_at_gap(line, at + length)) length++;
    return length;
}

static bool is_unit(const char *text, size_t length)
{
    static const char *const units[] = { "ns",  "us",  "ms",  "s",    "m",    "h",   "%",
                                         "/s",  "b",   "k",   "g",    "kb",   "mb",  "gb",
                                         "kib", "mib", "gib", "kbit", "mbit", "gbit" };
    const char *dots = memmem(text, length, "..", 2);
    if (dots != NULL) length = (size_t)(dots - text);
    if (length > 2 && word_is_keyword(text + length - 2, 2, "/s")) length -= 2;

    for (size_t i = 0; i < COUNT(units); i++)
        if (word_is_keyword(text, length, units[i])) return true;
    return false;
}

/* The unit moves, and the number stays, so that earlier copies of the parser remain valid. */
void line_join_unit(struct line_parser *line)
{
    char *end = line->word + line->length;
    bool is_number = line->kind == WORD_BARE && isdigit((unsigned char)end[-1]);
    if (!is_number) return;

    char *unit = skip_blanks(line, end);
    size_t length = text_length(line, unit);
    if (!is_unit(unit, length)) return;

    memmove(end, unit, length);
    memset(end + length, ' ', (size_t)(unit - end));
    line->length += length;
    line->next = end + length;
}

uint64_t line_number(struct line_parser *line, const char *description, uint64_t low, uint64_t high)
{
    uint64_t value = 0;
    bool may_be_integer = line->kind == WORD_BARE && memchr(line->word, '.', line->length) == NULL;
    bool is_integer = may_be_integer && decimal_parse(line->word, line->length, 1, high, &value);
    if (!is_integer || value < low) {
        line_expected(line, "%s (%llu to %llu)", description, U(low), U(high));
        return 0;
    }

    line_next(line);
    return value;
}

uint64_t line_time(struct line_parser *line, const char *description, uint64_t low_ns)
{
    uint64_t ns = 0;
    const char *expected = "like 300ms, 1.5s or 2m";
    line_join_unit(line);
    if (line->kind == WORD_BARE) expected = time_parse_bytes(line->word, line->length, &ns);
    if (expected != NULL) {
        line_expected(line, "%s %s", description, expected);
        return 0;
    }

    if (ns < low_ns) {
        char low[32];
        time_print(low_ns, low, sizeof(low));
        line_expected(line, "%s of %s or more", description, low);
        return 0;
    }

    line_next(line);
    return line->failed ? 0 : ns;
}

uint64_t line_size(struct line_parser *line, uint64_t high)
{
    uint64_t bytes = 0;
    line_join_unit(line);
    bool is_size = line->kind == WORD_BARE && size_parse_bytes(line->word, line->length, &bytes);
    if (!is_size || bytes > high) {
        line_expected(line, "a size like 500 or 64K (1 to %llu bytes)", U(high));
        return 0;
    }

    line_next(line);
    return bytes;
}

static const char *skip_text(const struct line_parser *line, const char *at)
{
    return skip_blanks(line, at + text_length(line, at));
}

static bool is_keyword(const struct line_parser *line, const char *at)
{
    static const char *const keywords[] = { "on", "within", "expect" };

    size_t length = text_length(line, at);
    for (size_t i = 0; i < COUNT(keywords); i++)
        if (word_is_keyword(at, length, keywords[i])) return true;
    return false;
}

bool line_omits_text(const struct line_parser *line, size_t skipped)
{
    if (line->kind != WORD_BARE) return line_at_end(line);

    const char *at = line->word;
    for (size_t i = 0; i < skipped; i++) at = skip_text(line, at);
    if (text_length(line, at) == 0) return true;

    const char *argument = skip_text(line, at);
    bool has_argument = text_length(line, argument) > 0 && !is_keyword(line, argument);
    return is_keyword(line, at) && has_argument;
}

static void refuse_assignment(struct line_parser *line)
{
    line_error(line,
               "unclear where the key ends; write x=1, x=\"a b\" or x \"a b\", and quote a key "
               "or value that has the = in it");
    line->error->is_habit = true;
}

void line_split_assignment(struct line_parser *line)
{
    if (line->kind != WORD_BARE) return;

    char *equals = memchr(line->word, '=', text_length(line, line->word));
    const char *value = skip_text(line, line->word);
    if (equals == NULL || equals == line->word) {
        if (text_length(line, value) > 1 && value[0] == '=') refuse_assignment(line);
        return;
    }

    bool has_quotes = text_closing_quote(equals + 1, (size_t)(line->end - equals - 1)) != NULL;
    bool is_whole = !is_at_gap(line, equals + 1) && line_omits_text(line, 1);
    if (has_quotes || is_whole) *equals = ' ';
    else refuse_assignment(line);
}

static size_t accept_one_of(struct line_parser *line, const char *const *words, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (line_accept(line, words[i])) return line->failed ? count : i;
    return count;
}

static struct suggestion nearest_word(const struct line_parser *line, const char *const *words,
                                      size_t count)
{
    struct suggestion suggestion = { .typed = line->word, .length = line->length };
    if (line->kind != WORD_BARE) return suggestion;

    for (size_t i = 0; i < count; i++) suggestion_consider(&suggestion, words[i]);
    return suggestion;
}

/* Report "expected ..., found ...", then the suggestion, and then the help for `topic`, if any. */
static void refuse_word(struct line_parser *line, const char *description,
                        struct suggestion suggestion, const char *topic)
{
    if (line->failed) return;

    struct out text = error_text(line);
    out_add(&text, "expected %s", description);
    out_found(&text, line);
    out_add(&text, "%s", suggestion.text);
    if (topic != NULL && HAS_HELP_COMMAND) out_add(&text, " (for a list: ringside help %s)", topic);

    line->error->suggestion = suggestion.word;
    fail(line);
}

size_t line_one_of(struct line_parser *line, const char *description, const char *const *words,
                   size_t count)
{
    size_t found = accept_one_of(line, words, count);
    if (found < count) return found;

    char choices[400];
    struct out out = { choices, sizeof(choices), 0 };
    out_add(&out, "%s (", description);
    for (size_t i = 0; i < count; i++) out_add(&out, "%s%s", i == 0 ? "" : ", ", words[i]);
    out_add(&out, ")");

    refuse_word(line, choices, nearest_word(line, words, count), NULL);
    return count;
}

size_t line_one_of_many(struct line_parser *line, const char *description, const char *const *words,
                        size_t count, const char *topic)
{
    size_t found = accept_one_of(line, words, count);
    if (found == count) refuse_word(line, description, nearest_word(line, words, count), topic);
    return found;
}

void line_suggest(struct line_parser *line, const char *description, const char *const *words,
                  size_t count)
{
    struct suggestion suggestion = nearest_word(line, words, count);
    bool is_mistyped = suggestion.word != NULL && !line_is_exactly(line, suggestion.word);
    if (is_mistyped) refuse_word(line, description, suggestion, NULL);
}

err_t line_close(struct line_parser *line)
{
    if (!line_at_end(line)) {
        struct out text = error_text(line);
        out_add(&text, "expected the end of the line");
        out_found(&text, line);
        if (line->has_parsed_text) out_add(&text, "; text with spaces needs double quotes");
        fail(line);
    }
    return line->failed ? ERR_INPUT : ERR_OK;
}

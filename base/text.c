/* base/text.c - parses and prints numbers, times and words. */
#include "base/text.h"

#include "base/character.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdckdint.h>
#include <stdio.h>
#include <string.h>

bool decimal_parse(const char *text, size_t length, uint64_t scale, uint64_t max, uint64_t *value)
{
    uint64_t whole = 0, sum = 0;
    size_t i = 0, digits = 0;
    for (; i < length && text[i] >= '0' && text[i] <= '9'; i++, digits++)
        if (ckd_mul(&whole, whole, 10) || ckd_add(&whole, whole, text[i] - '0')) return false;
    if (digits == 0 || ckd_mul(&sum, whole, scale)) return false;
    if (i < length && text[i] == '.') {
        for (digits = 0, i++; i < length && text[i] >= '0' && text[i] <= '9'; i++, digits++) {
            uint64_t digit = (uint64_t)(text[i] - '0');
            /* Reject a number that has too many decimal places for `scale`. */
            if (digit > 0 && (scale == 0 || digit * scale % 10 != 0)) return false;
            if (ckd_add(&sum, sum, digit * scale / 10)) return false;
            scale = scale % 10 == 0 ? scale / 10 : 0;
        }
    }
    if (digits == 0 || i != length || sum > max) return false;
    *value = sum;
    return true;
}

static const struct unit {
    const char *name;
    uint64_t ns;
} units[] = {
    /* time units; out_time() requires ascending order */
    { "ns", 1 },       { "us", NS_PER_US },    { "ms", NS_PER_MS },
    { "s", NS_PER_S }, { "m", 60 * NS_PER_S }, { "h", 3600 * NS_PER_S },
};
#define UNIT_S 3

/* Parse a time as the dashboard shows it: 01:02.517. */
static bool parse_clock_time(const char *text, size_t length, uint64_t *ns)
{
    const uint64_t minute_ns = 60 * NS_PER_S;
    const char *colon = memchr(text, ':', length);
    if (colon == NULL) return false;

    size_t digits = (size_t)(colon - text);
    uint64_t minutes, rest_ns;
    if (!decimal_parse(text, digits, 1, TIME_MAX_NS / minute_ns, &minutes)) return false;
    if (!decimal_parse(colon + 1, length - digits - 1, NS_PER_S, TIME_MAX_NS - minutes * minute_ns,
                       &rest_ns))
        return false;

    *ns = minutes * minute_ns + rest_ns;
    return true;
}

const char *time_parse_bytes(const char *text, size_t length, uint64_t *ns)
{
    if (parse_clock_time(text, length, ns)) return NULL;

    size_t digits = 0;
    while (digits < length && (isdigit((unsigned char)text[digits]) || text[digits] == '.'))
        digits++;
    for (size_t i = 0; i < COUNT(units); i++) {
        if (strlen(units[i].name) != length - digits) continue;
        if (strncasecmp(text + digits, units[i].name, length - digits) != 0) continue;
        if (decimal_parse(text, digits, units[i].ns, TIME_MAX_NS, ns)) return NULL;
        return "in whole nanoseconds, at most 1000h";
    }

    if (length == 1 && text[0] == '0') {
        *ns = 0;
        return NULL;
    }

    bool has_comma = digits > 0 && digits < length && text[digits] == ',';
    if (has_comma) return "with a decimal point, like 1.5s";

    bool lacks_unit = digits > 0 && digits == length;
    return lacks_unit ? "with a unit (ns, us, ms, s, m, h)" : "like 300ms, 1.5s or 2m";
}

err_t time_parse(const char *text, uint64_t *ns)
{
    const char *expected = time_parse_bytes(text, strlen(text), ns);
    if (expected == NULL) return ERR_OK;
    char found[64];
    struct out out = { found, sizeof(found), 0 };
    out_word(&out, text);
    return err_set(ERR_INPUT, "expected a time %s, found %s", expected, found);
}

void out_add(struct out *out, const char *format, ...)
{
    size_t room = out->length < out->size ? out->size - out->length : 0;
    va_list arguments;
    va_start(arguments, format);
    int length = vsnprintf(room > 0 ? out->text + out->length : NULL, room, format, arguments);
    va_end(arguments);
    CHECK(length >= 0);
    out->length += (size_t)length;

    bool is_truncated = room > 0 && (size_t)length >= room;
    if (is_truncated) out->text[utf8_whole_length(out->text, out->size - 1)] = '\0';
}

void out_decimal(struct out *out, uint64_t value, uint64_t scale)
{
    CHECK(scale > 0);
    out_add(out, "%llu", U(value / scale));
    uint64_t rest = value % scale;
    if (rest == 0) return;
    int digits = 0;
    for (; scale > 1; scale /= 10) digits++;
    for (; rest % 10 == 0; rest /= 10) digits--;
    out_add(out, ".%0*llu", digits, U(rest));
}

static const struct unit *unit_of(uint64_t ns)
{
    const struct unit *unit = ns == 0 ? &units[UNIT_S] : &units[0];
    for (size_t i = 1; i < COUNT(units); i++) { /* use m and h only for whole minutes and hours */
        CHECK(units[i].ns > 0);
        if (ns >= units[i].ns && (i <= UNIT_S || ns % units[i].ns == 0)) unit = &units[i];
    }
    return unit;
}

static void out_time_number(struct out *out, uint64_t ns)
{
    const struct unit *unit = unit_of(ns);
    if (unit > &units[UNIT_S]) out_decimal(out, ns / unit->ns, 1);
    else out_decimal(out, ns, unit->ns);
}

void out_time(struct out *out, uint64_t ns)
{
    out_time_number(out, ns);
    out_add(out, "%s", unit_of(ns)->name);
}

void out_time_range(struct out *out, uint64_t min_ns, uint64_t max_ns)
{
    bool shares_unit = min_ns == 0 || unit_of(min_ns) == unit_of(max_ns);
    out_time_number(out, min_ns);
    out_add(out, "%s-", shares_unit ? "" : unit_of(min_ns)->name);
    out_time(out, max_ns);
}

static size_t printable_length(const char *text)
{
    return text[0] != '\0' ? utf8_printable_length(text, strnlen(text, MB_LEN_MAX)) : 0;
}

/* Return the length of the printable start of a text. */
static size_t printable_span(const char *text)
{
    size_t span = 0;
    for (size_t length; (length = printable_length(text + span)) > 0;) span += length;
    return span;
}

const char *text_closing_quote(const char *text, size_t length)
{
    static const char *const pairs[][2] = {
        { "\"", "\"" }, { "“", "”" }, { "„", "“" }, { "”", "”" }, { "«", "»" },
    };
    for (size_t i = 0; i < COUNT(pairs); i++) {
        size_t needed = strlen(pairs[i][0]);
        if (length >= needed && memcmp(text, pairs[i][0], needed) == 0) return pairs[i][1];
    }
    return NULL;
}

bool text_has_space(const char *text, size_t length)
{
    for (size_t at = 0; at < length; at++)
        if (utf8_space_length(text + at, length - at) > 0) return true;
    return false;
}

static bool is_bare_word(const char *word)
{
    size_t length = strlen(word);
    if (length == 0 || word[0] == '#' || word[0] == '=') return false;
    if (text_closing_quote(word, length) != NULL || text_has_space(word, length)) return false;
    return printable_span(word) == length && strpbrk(word, "\"\\|<>") == NULL;
}

void out_entries(struct out *out, uint64_t first, uint64_t last)
{
    if (last == first) out_add(out, "entry %llu", U(first));
    else out_add(out, "entries %llu..%llu", U(first), U(last));
}

void out_peers(struct out *out, peer_set peers)
{
    const char *separator = "";
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        if (!peer_in(peers, id)) continue;
        out_add(out, "%s%u", separator, id);
        separator = " ";
    }
}

void out_word(struct out *out, const char *word)
{
    if (is_bare_word(word)) out_add(out, "%s", word);
    else out_quoted_word(out, word);
}

void out_key(struct out *out, const char *key)
{
    if (strchr(key, '=') != NULL) out_quoted_word(out, key);
    else out_word(out, key);
}

void out_quoted_word(struct out *out, const char *word)
{
    out_add(out, "\"");
    for (const char *p = word; *p != '\0';) {
        size_t length = printable_length(p);
        if (*p == '"' || *p == '\\') out_add(out, "\\%c", *p);
        else if (*p == '\n') out_add(out, "\\n");
        else if (*p == '\t') out_add(out, "\\t");
        else if (length > 0) out_add(out, "%.*s", (int)length, p);
        else out_add(out, "\\x%02x", (unsigned char)*p);
        p += MAX_OF(length, 1u);
    }
    out_add(out, "\"");
}

static bool is_plain_for_shell(const char *word)
{
    for (const char *c = word; *c != '\0'; c++)
        if (!isalnum((unsigned char)*c) && strchr("/._-", *c) == NULL) return false;
    return word[0] != '\0';
}

static void out_for_shell(struct out *out, const char *word, bool is_command)
{
    if (is_plain_for_shell(word)) {
        out_add(out, "%s", word);
        return;
    }

    out_add(out, "'");
    for (const char *c = word; *c != '\0';) {
        size_t length = is_command ? 1 : utf8_safe_length(c, strnlen(c, MB_LEN_MAX));
        if (*c == '\'') out_add(out, "'\\''");
        else if (length == 0) out_add(out, "'$'\\%03o''", (unsigned char)*c);
        else if (*c == '\n') out_add(out, ";");
        else out_add(out, "%.*s", (int)length, c);
        c += MAX_OF(length, 1u);
    }
    out_add(out, "'");
}

void out_shell_word(struct out *out, const char *word)
{
    out_for_shell(out, word, false);
}

void out_shell_command(struct out *out, const char *command)
{
    out_for_shell(out, command, true);
}

struct shell_path shell_path(const char *path)
{
    struct shell_path quoted;
    struct out out = { quoted.text, sizeof(quoted.text), 0 };
    bool resembles_option = path[0] == '-' && path[1] != '\0';
    if (resembles_option) out_add(&out, "./");
    out_shell_word(&out, path);
    return quoted;
}

void out_characters(struct out *out, const void *field, size_t size)
{
    const char *bytes = field;
    size_t end = strnlen(bytes, size);
    for (size_t at = 0; at < end;) {
        size_t length = utf8_printable_length(bytes + at, end - at);
        if (length > 0) out_add(out, "%.*s", (int)length, bytes + at);
        else out_add(out, "?");
        at += MAX_OF(length, 1u);
    }
}

struct excerpt_text text_excerpt(const char *text, size_t bytes)
{
    struct excerpt_text excerpt;
    CHECK(bytes + sizeof("...") <= sizeof(excerpt.text));

    size_t length = strnlen(text, bytes);
    bool is_cut = text[length] != '\0';
    if (is_cut) length = utf8_whole_length(text, length);
    snprintf(excerpt.text, sizeof(excerpt.text), "%.*s%s", (int)length, text, is_cut ? "..." : "");
    return excerpt;
}

size_t time_print(uint64_t ns, char *text, size_t size)
{
    struct out out = { text, size, 0 };
    out_time(&out, ns);
    return out.length;
}

size_t word_print(const char *word, char *text, size_t size)
{
    struct out out = { text, size, 0 };
    out_word(&out, word);
    return out.length;
}

bool text_begins_with_word(const char *line, const char *word)
{
    size_t length = strlen(word);
    return strncmp(line, word, length) == 0 && (line[length] == ' ' || line[length] == '\0');
}

size_t text_count_lines(const char *text)
{
    size_t lines = 0;
    for (; *text != '\0'; text++) lines += *text == '\n';
    return lines;
}

static void replace_unsafe_bytes(char *text, bool keeps_newlines)
{
    for (size_t left = strlen(text); left > 0;) {
        size_t length = keeps_newlines && *text == '\n' ? 1 : utf8_safe_length(text, left);
        if (length == 0) text[length++] = '?';
        text += length;
        left -= length;
    }
}

void text_make_printable(char *text)
{
    text[utf8_whole_length(text, strlen(text))] = '\0';
    replace_unsafe_bytes(text, false);
}

void text_make_lines_printable(char *lines)
{
    replace_unsafe_bytes(lines, true);
}

void text_sanitize(char *text, size_t size)
{
    text[size - 1] = '\0';
    bool may_be_cut = strlen(text) == size - 1;
    if (may_be_cut) text_make_printable(text);
    else replace_unsafe_bytes(text, false);
}

/* base/tap_output.c - writes TAP output, escaping characters that are special in TAP or YAML. */
#include "base/tap_output.h"

#include "base/base.h"
#include "base/control_character.h"
#include "base/progress_line.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { TEXT_SIZE = 8192, SUBTEST_INDENT = 4 };

/* In a terminal, a verdict has four letters, and its details are indented by as much. */
#define MARGIN "     "
#define CONTINUATION MARGIN "  "

__attribute__((format(printf, 2, 3))) static void put(const struct tap *tap, const char *format,
                                                      ...)
{
    if (tap->file == NULL) return;

    va_list arguments;
    va_start(arguments, format);
    vfprintf(tap->file, format, arguments);
    va_end(arguments);
}

static void put_colored(const struct tap *tap, enum tap_color color, const char *text)
{
    static const char *const codes[] = {
        [TAP_BOLD] = "1", [TAP_GREEN] = "1;32", [TAP_YELLOW] = "1;33", [TAP_RED] = "1;31"
    };
    if (tap->has_color) put(tap, "\033[%sm%s\033[m", codes[color], text);
    else put(tap, "%s", text);
}

static void end_line(const struct tap *tap)
{
    put(tap, "\n");
    if (tap->file != NULL) fflush(tap->file);
}

/* Return the length of the next word, with the spaces before it. `Quoted code` is one word. */
static int word_length(const char *text)
{
    const char *end = text + strspn(text, " ");
    if (*end == '`' && strchr(end + 1, '`') != NULL) end = strchr(end + 1, '`');
    return (int)(strchrnul(end, ' ') - text);
}

/* Continue a line that has `used` characters after its margin. */
static void put_words(const struct tap *tap, size_t used, const char *text, bool is_one_word)
{
    int column = (int)(strlen(MARGIN) + used);
    for (bool may_break = used > 0; *text != '\0'; may_break = true) {
        const char *end = is_one_word ? strchr(text, '\0') : text + word_length(text);
        bool overflows = tap->is_terminal && tap->indent + column + (end - text) > tap->columns;
        if (overflows && may_break) {
            put(tap, "\n%*s" CONTINUATION, tap->indent, "");
            column = strlen(CONTINUATION);
            text += strspn(text, " ");
        }

        put(tap, "%.*s", (int)(end - text), text);
        column += (int)(end - text);
        text = end;
    }
}

struct tap tap_open(FILE *file, bool is_verbose)
{
    const char *no_color = getenv("NO_COLOR"), *term = getenv("TERM");
    bool is_terminal = isatty(fileno(file));
    bool refuses_color =
        (no_color != NULL && no_color[0] != '\0') || (term != NULL && strcmp(term, "dumb") == 0);
    return (struct tap){ .file = file,
                         .is_terminal = is_terminal,
                         .has_color = is_terminal && !refuses_color,
                         .is_brief = is_terminal && !is_verbose,
                         .columns = terminal_columns(fileno(file)),
                         .began_ns = real_now_ns() };
}

static struct tap indented(const struct tap *tap, int spaces)
{
    struct tap inner = *tap;
    inner.indent += spaces;
    inner.points = inner.failed = 0;
    return inner;
}

/* ---- test points ---- */

void tap_begin(struct tap *tap, size_t points)
{
    if (tap->is_terminal) return;
    put(tap, "TAP version 13\n1..%zu", points);
    end_line(tap);
}

struct tap tap_subtest(struct tap *tap, const char *name)
{
    if (tap->is_terminal) tap_heading(tap, "%s", name);
    else tap_comment(tap, "Subtest: %s", name);
    return indented(tap, SUBTEST_INDENT);
}

void tap_plan(struct tap *tap)
{
    if (!tap->is_terminal) put(tap, "%*s1..%u\n", tap->indent, "", tap->points);
}

static void put_point(struct tap *tap, enum tap_color color, const char *word, char *name)
{
    bool is_ok = color != TAP_RED;
    tap->points++;
    tap->failed += !is_ok;
    text_replace_controls(name);

    put(tap, "%*s", tap->indent, "");
    if (tap->is_terminal) {
        put_colored(tap, color, word);
        put(tap, "%s", &MARGIN[strlen(word)]);
        put_words(tap, 0, name, false);
        return;
    }

    put(tap, "%sok %u - ", is_ok ? "" : "not ", tap->points);
    for (const char *c = name; *c != '\0'; c++) /* an unescaped # would begin a TAP directive */
        put(tap, "%s%c", *c == '#' || *c == '\\' ? "\\" : "", *c);
}

void tap_point(struct tap *tap, bool ok, const char *format, ...)
{
    char text[TEXT_SIZE];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);

    put_point(tap, ok ? TAP_GREEN : TAP_RED, ok ? "ok" : "FAIL", text);
    end_line(tap);
}

void tap_skip(struct tap *tap, const char *name, const char *reason)
{
    char text[TEXT_SIZE];
    snprintf(text, sizeof(text), tap->is_terminal ? "%s: %s" : "%s", name, reason);
    put_point(tap, TAP_YELLOW, "skip", text);
    if (!tap->is_terminal) put(tap, " # SKIP %s", reason);
    end_line(tap);
}

void tap_cause(struct tap *tap, const char *label, const char *cause)
{
    int length = (int)strcspn(cause, "\n");
    if (tap->unexplained[0] != '\0')
        tap_point(tap, false, "%s: %.*s", tap->unexplained, length, cause);
    else tap_labeled(tap, TAP_RED, label, "%.*s", length, cause);

    tap->unexplained[0] = '\0';
    tap_comment(tap, "%s", cause + length);
}

void tap_bail_out(struct tap *tap, const char *reason)
{
    if (tap->is_terminal) return;
    put(tap, "Bail out! %s", reason);
    end_line(tap);
}

void tap_tally(struct tap *tap, enum tap_color color, const char *text)
{
    if (!tap->is_terminal) return;
    put_colored(tap, color, text);
    put(tap, " in %.2f s", (double)(real_now_ns() - tap->began_ns) / NS_PER_S);
    end_line(tap);
}

/* ---- comments ---- */

struct style {
    const char *margin; /* in a terminal */
    const char *label;  /* begins the first line, unless it is NULL */
    enum tap_color color;
    bool keeps_lines_whole;
};

static void put_lines(const struct tap *tap, struct style style, const char *lines)
{
    char *text, *save = NULL;
    CHECK(asprintf(&text, "%s%s", style.label != NULL ? " " : "", lines) >= 0);

    for (char *line = strtok_r(text, "\n", &save); line != NULL;
         line = strtok_r(NULL, "\n", &save)) {
        text_replace_controls(line);
        put(tap, "%*s%s", tap->indent, "", tap->is_terminal ? style.margin : "# ");
        if (style.label != NULL) {
            put_colored(tap, style.color, style.label);
            put(tap, ":");
        }

        put_words(tap, style.label != NULL ? strlen(style.label) + 1 : 0, line,
                  style.keeps_lines_whole);
        end_line(tap);
        style.label = NULL;
    }
    free(text);
}

__attribute__((format(printf, 3, 0))) static void put_formatted(const struct tap *tap,
                                                                struct style style,
                                                                const char *format,
                                                                va_list arguments)
{
    char *text;
    if (tap->file == NULL) return;

    CHECK(vasprintf(&text, format, arguments) >= 0);
    put_lines(tap, style, text);
    free(text);
}

void tap_comment(struct tap *tap, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    put_formatted(tap, (struct style){ .margin = MARGIN }, format, arguments);
    va_end(arguments);
}

void tap_labeled(struct tap *tap, enum tap_color color, const char *label, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    put_formatted(tap, (struct style){ MARGIN, label, .color = color }, format, arguments);
    va_end(arguments);
}

void tap_command(struct tap *tap, const char *label, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    put_formatted(tap, (struct style){ MARGIN, label, .keeps_lines_whole = true }, format,
                  arguments);
    va_end(arguments);
}

void tap_listing(struct tap *tap, const char *lines)
{
    put_lines(tap, (struct style){ CONTINUATION, .keeps_lines_whole = true }, lines);
}

void tap_heading(struct tap *tap, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    put_formatted(tap, (struct style){ .margin = "" }, format, arguments);
    va_end(arguments);
}

void tap_progress(struct tap *tap, const char *text)
{
    if (tap->is_terminal) progress_line_show(text != NULL ? text : "");
    else if (text != NULL) tap_comment(tap, "%s", text);
}

/* ---- YAML ---- */

static void put_margin(const struct tap *tap)
{
    put(tap, "%*s%s", tap->indent, "", tap->is_terminal ? MARGIN : "  ");
}

static void put_key(const struct tap *tap, const char *key)
{
    put_margin(tap);
    put(tap, "%s:", key);
}

/* Write a space, and a string in double quotes. */
static void put_quoted(const struct tap *tap, const char *text)
{
    put(tap, " \"");
    for (size_t i = 0, length = strlen(text); i < length; i++) {
        size_t control = control_character_length(text + i, length - i);
        if (control > 0) put(tap, "%s", text[i] == '\n' ? "\\n" : " ");
        else put(tap, "%s%c", text[i] == '"' || text[i] == '\\' ? "\\" : "", text[i]);
        if (control > 1) i += control - 1;
    }
    put(tap, "\"\n");
}

void tap_yaml_begin(struct tap *tap)
{
    if (!tap->is_terminal) put(tap, "%*s  ---\n", tap->indent, "");
}

void tap_yaml_end(struct tap *tap)
{
    if (tap->is_terminal) return;
    put(tap, "%*s  ...", tap->indent, "");
    end_line(tap);
}

void tap_yaml_text(struct tap *tap, const char *key, const char *text)
{
    put_key(tap, key);
    put_quoted(tap, text);
}

void tap_yaml_optional(struct tap *tap, const char *key, const char *text)
{
    if (text[0] != '\0') tap_yaml_text(tap, key, text);
}

struct tap tap_yaml_nest(struct tap *tap, const char *key)
{
    put_key(tap, key);
    put(tap, "\n");
    return indented(tap, 2);
}

struct tap tap_yaml_list(struct tap *tap, const char *key, size_t count)
{
    put_key(tap, key);
    put(tap, "%s\n", count == 0 ? " []" : "");
    return indented(tap, 2);
}

void tap_yaml_item(struct tap *list, const char *text)
{
    put_margin(list);
    put(list, "-");
    put_quoted(list, text);
}

void tap_yaml_number(struct tap *tap, const char *key, uint64_t value)
{
    put_key(tap, key);
    put(tap, " %llu\n", (unsigned long long)value);
}

void tap_yaml_seconds(struct tap *tap, const char *key, double seconds)
{
    put_key(tap, key);
    put(tap, " %.3f\n", seconds);
}

void tap_yaml_null(struct tap *tap, const char *key)
{
    put_key(tap, key);
    put(tap, " null\n");
}

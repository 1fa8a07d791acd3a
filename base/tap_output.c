/* base/tap_output.c - counts test points, splits comments into lines, and writes YAML. */
#include "base/tap_output.h"

#include "base/base.h"
#include "base/control_character.h"
#include "base/memory_check.h"
#include "base/progress_line.h"
#include "base/tap_output_internal.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { SUBTEST_INDENT = 4 };

static const struct tap_notation *notation(const struct tap *tap)
{
    return tap->style == TAP_PROTOCOL ? &tap_protocol_notation : &tap_text_notation;
}

void tap_put(const struct tap *tap, const char *format, ...)
{
    if (tap->file == NULL) return;

    va_list arguments;
    va_start(arguments, format);
    vfprintf(tap->file, format, arguments);
    va_end(arguments);
}

void tap_end_line(const struct tap *tap)
{
    tap_put(tap, "\n");
    if (tap->file != NULL) fflush(tap->file);
}

struct tap tap_open(FILE *file, bool is_verbose, bool wants_tap)
{
    const char *no_color = getenv("NO_COLOR"), *term = getenv("TERM");
    bool is_terminal = isatty(fileno(file));
    bool refuses_color =
        (no_color != NULL && no_color[0] != '\0') || (term != NULL && strcmp(term, "dumb") == 0);

    enum tap_style style = is_verbose ? TAP_VERBOSE_TEXT : TAP_BRIEF_TEXT;
    if (wants_tap || getenv("HARNESS_ACTIVE") != NULL) style = TAP_PROTOCOL;

    return (struct tap){ .file = file,
                         .style = style,
                         .is_verbose = is_verbose,
                         .has_color = is_terminal && !refuses_color,
                         .columns = is_terminal ? terminal_columns(fileno(file)) : 0,
                         .began_ns = real_now_ns() };
}

struct tap tap_plain_text(FILE *file)
{
    return (struct tap){ .file = file, .style = TAP_BRIEF_TEXT };
}

bool tap_shows_details(const struct tap *tap)
{
    return tap->style != TAP_BRIEF_TEXT;
}

struct tap *tap_detail(struct tap *tap)
{
    static struct tap silent;
    return tap_shows_details(tap) ? tap : &silent;
}

static struct tap indented(const struct tap *tap, int spaces)
{
    struct tap inner = *tap;
    inner.indent += spaces;
    inner.points = 0;
    return inner;
}

/* ---- test points ---- */

static void put_plan(const struct tap *tap, size_t points)
{
    char line[32];
    snprintf(line, sizeof(line), "1..%zu", points);
    notation(tap)->marker(tap, line);
}

void tap_begin(struct tap *tap, size_t points)
{
    /* in one write, so that a reader of the first line cannot end the run with SIGPIPE */
    char lines[48];
    snprintf(lines, sizeof(lines), "TAP version 13\n1..%zu", points);
    notation(tap)->marker(tap, lines);
}

struct tap tap_subtest(struct tap *tap, const char *name)
{
    tap_heading(tap, "%s%s", notation(tap)->subtest_prefix, name);
    return indented(tap, SUBTEST_INDENT);
}

void tap_plan(struct tap *tap)
{
    put_plan(tap, tap->points);
}

void tap_point(struct tap *tap, bool ok, const char *format, ...)
{
    char text[TAP_TEXT_SIZE];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);

    text_replace_controls(text);
    tap->points++;
    notation(tap)->point(tap, ok, text);
}

void tap_test(struct tap *tap, bool ok, const char *name)
{
    char line[TAP_TEXT_SIZE];
    snprintf(line, sizeof(line), "%s", name);
    text_replace_controls(line);

    tap->points++;
    notation(tap)->test(tap, ok, line);
}

void tap_todo(struct tap *tap, const char *name, const char *reason)
{
    char line[TAP_TEXT_SIZE];
    snprintf(line, sizeof(line), "%s", name);
    text_replace_controls(line);

    tap->points++;
    notation(tap)->todo(tap, line, reason);
}

void tap_verdict(struct tap *tap, bool ok, const char *text)
{
    char line[TAP_TEXT_SIZE];
    snprintf(line, sizeof(line), "%s", text);
    text_replace_controls(line);

    struct tap copy = tap_plain_text(tap->copy);
    notation(tap)->verdict(tap, ok, line);
    notation(&copy)->verdict(&copy, ok, line);
}

void tap_skip(struct tap *tap, const char *name, const char *reason)
{
    char text[TAP_TEXT_SIZE];
    snprintf(text, sizeof(text), "%s", name);
    text_replace_controls(text);

    tap->points++;
    notation(tap)->skip(tap, text, reason);
}

void tap_cause(struct tap *tap, const char *label, const char *cause)
{
    int length = (int)strcspn(cause, "\n");
    if (tap->unexplained[0] != '\0') {
        char verdict[TAP_TEXT_SIZE];
        snprintf(verdict, sizeof(verdict), "%s: %.*s", tap->unexplained, length, cause);
        tap_verdict(tap, false, verdict);
    } else {
        tap_labeled(tap, TAP_RED, label, "%.*s", length, cause);
    }

    tap->unexplained[0] = '\0';
    tap_comment(tap, "%s", cause + length);
}

void tap_bail_out(struct tap *tap, const char *reason)
{
    char line[TAP_TEXT_SIZE];
    snprintf(line, sizeof(line), "Bail out! %s", reason);
    notation(tap)->marker(tap, line);
}

void tap_tally(struct tap *tap, enum tap_color color, const char *text)
{
    notation(tap)->tally(tap, color, text);
}

/* ---- comments ---- */

static void put_lines(const struct tap *tap, struct comment comment, const char *lines)
{
    struct tap copy = tap_plain_text(tap->copy);
    char *text, *save = NULL;
    CHECK_ALLOCATING(asprintf(&text, "%s%s", comment.label != NULL ? " " : "", lines) >= 0);

    for (char *line = strtok_r(text, "\n", &save); line != NULL;
         line = strtok_r(NULL, "\n", &save)) {
        text_replace_controls(line);
        notation(tap)->comment(tap, comment, line);
        notation(&copy)->comment(&copy, comment, line);
        comment.label = NULL;
    }
    free(text);
}

__attribute__((format(printf, 3, 0))) static void put_formatted(const struct tap *tap,
                                                                struct comment comment,
                                                                const char *format,
                                                                va_list arguments)
{
    char *text;
    if (tap->file == NULL) return;

    CHECK_ALLOCATING(vasprintf(&text, format, arguments) >= 0);
    put_lines(tap, comment, text);
    free(text);
}

void tap_comment(struct tap *tap, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    put_formatted(tap, (struct comment){ .kind = COMMENT_PROSE }, format, arguments);
    va_end(arguments);
}

void tap_labeled(struct tap *tap, enum tap_color color, const char *label, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    put_formatted(tap, (struct comment){ COMMENT_PROSE, label, color }, format, arguments);
    va_end(arguments);
}

void tap_command(struct tap *tap, const char *label, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    put_formatted(tap, (struct comment){ COMMENT_COMMAND, label, TAP_BOLD }, format, arguments);
    va_end(arguments);
}

void tap_listing(struct tap *tap, const char *lines)
{
    put_lines(tap, (struct comment){ .kind = COMMENT_LISTING }, lines);
}

void tap_heading(struct tap *tap, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    put_formatted(tap, (struct comment){ .kind = COMMENT_HEADING }, format, arguments);
    va_end(arguments);
}

void tap_progress(struct tap *tap, const char *text)
{
    notation(tap)->progress(tap, text);
}

/* ---- YAML ---- */

static void put_margin(const struct tap *tap)
{
    tap_put(tap, "%*s%s", tap->indent, "", notation(tap)->field_margin);
}

static void put_key(const struct tap *tap, const char *key)
{
    put_margin(tap);
    tap_put(tap, "%s:", key);
}

/* Write a space, and a string in double quotes. */
static void put_quoted(const struct tap *tap, const char *text)
{
    tap_put(tap, " \"");
    for (size_t i = 0, length = strlen(text); i < length; i++) {
        size_t control = control_character_length(text + i, length - i);
        if (control > 0) tap_put(tap, "%s", text[i] == '\n' ? "\\n" : " ");
        else tap_put(tap, "%s%c", text[i] == '"' || text[i] == '\\' ? "\\" : "", text[i]);
        if (control > 1) i += control - 1;
    }
    tap_put(tap, "\"\n");
}

void tap_yaml_begin(struct tap *tap)
{
    notation(tap)->marker(tap, "  ---");
}

void tap_yaml_end(struct tap *tap)
{
    notation(tap)->marker(tap, "  ...");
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
    tap_put(tap, "\n");
    return indented(tap, 2);
}

struct tap tap_yaml_list(struct tap *tap, const char *key, size_t count)
{
    put_key(tap, key);
    tap_put(tap, "%s\n", count == 0 ? " []" : "");
    return indented(tap, 2);
}

void tap_yaml_item(struct tap *list, const char *text)
{
    put_margin(list);
    tap_put(list, "-");
    put_quoted(list, text);
}

void tap_yaml_number(struct tap *tap, const char *key, uint64_t value)
{
    put_key(tap, key);
    tap_put(tap, " %llu\n", (unsigned long long)value);
}

void tap_yaml_seconds(struct tap *tap, const char *key, double seconds)
{
    put_key(tap, key);
    tap_put(tap, " %.3f\n", seconds);
}

void tap_yaml_null(struct tap *tap, const char *key)
{
    put_key(tap, key);
    tap_put(tap, " null\n");
}

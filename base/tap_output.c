/* base/tap_output.c - writes TAP output, escaping characters that are special in TAP or YAML. */
#include "base/tap_output.h"

#include "base/base.h"
#include "base/control_character.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { TEXT_SIZE = 8192 };

void tap_point(struct tap *tap, bool ok, const char *format, ...)
{
    char text[TEXT_SIZE];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    tap->points++;
    if (!ok) tap->failed++;
    fprintf(tap->file, "%*s%sok %u - ", tap->indent, "", ok ? "" : "not ", tap->points);
    text_replace_controls(text);
    for (const char *c = text; *c != '\0'; c++) {
        /* an unescaped # would begin a TAP directive */
        if (*c == '#' || *c == '\\') fputc('\\', tap->file);
        fputc(*c, tap->file);
    }
    fputc('\n', tap->file);
    fflush(tap->file);
}

void tap_comment(struct tap *tap, const char *format, ...)
{
    char *text;
    va_list arguments;
    va_start(arguments, format);
    int length = vasprintf(&text, format, arguments);
    va_end(arguments);
    CHECK(length >= 0);
    char *save = NULL;
    for (char *line = strtok_r(text, "\n", &save); line != NULL;
         line = strtok_r(NULL, "\n", &save)) {
        text_replace_controls(line);
        fprintf(tap->file, "%*s# %s\n", tap->indent, "", line);
    }
    free(text);
    fflush(tap->file);
}

void tap_progress(struct tap *tap, const char *text)
{
    if (tap_is_terminal(tap)) fprintf(tap->file, "\r\033[K%s", text != NULL ? text : "");
    else if (text != NULL) tap_comment(tap, "%s", text);
    fflush(tap->file);
}

void tap_plan(struct tap *tap)
{
    fprintf(tap->file, "%*s1..%u\n", tap->indent, "", tap->points);
}

void tap_yaml_begin(struct tap *tap)
{
    fprintf(tap->file, "%*s  ---\n", tap->indent, "");
}

/* Write a string in double quotes. */
static void write_quoted(FILE *file, const char *text, size_t length)
{
    fputc('"', file);
    for (size_t i = 0; i < length; i++) {
        size_t control = control_character_length(text + i, length - i);
        if (control > 0) {
            fputs(text[i] == '\n' ? "\\n" : " ", file);
            i += control - 1;
            continue;
        }
        if (text[i] == '"' || text[i] == '\\') fputc('\\', file);
        fputc(text[i], file);
    }
    fputs("\"\n", file);
}

void tap_yaml_text(struct tap *tap, const char *key, const char *text)
{
    fprintf(tap->file, "%*s  %s: ", tap->indent, "", key);
    write_quoted(tap->file, text, strlen(text));
}

void tap_yaml_optional(struct tap *tap, const char *key, const char *text)
{
    if (text[0] != '\0') tap_yaml_text(tap, key, text);
}

struct tap tap_yaml_nest(struct tap *tap, const char *key)
{
    fprintf(tap->file, "%*s  %s:\n", tap->indent, "", key);
    return (struct tap){ .file = tap->file, .indent = tap->indent + 2 };
}

void tap_yaml_lines(struct tap *tap, const char *key, const char *lines)
{
    fprintf(tap->file, "%*s  %s:%s\n", tap->indent, "", key, *lines == '\0' ? " []" : "");
    for (size_t length; *lines != '\0'; lines += length + (lines[length] != '\0')) {
        length = strcspn(lines, "\n");
        fprintf(tap->file, "%*s    - ", tap->indent, "");
        write_quoted(tap->file, lines, length);
    }
}

void tap_yaml_number(struct tap *tap, const char *key, uint64_t value)
{
    fprintf(tap->file, "%*s  %s: %llu\n", tap->indent, "", key, (unsigned long long)value);
}

bool tap_is_terminal(const struct tap *tap)
{
    return isatty(fileno(tap->file));
}

void tap_yaml_null(struct tap *tap, const char *key)
{
    fprintf(tap->file, "%*s  %s: null\n", tap->indent, "", key);
}

void tap_yaml_end(struct tap *tap)
{
    fprintf(tap->file, "%*s  ...\n", tap->indent, "");
    fflush(tap->file);
}

/* host/node/node_warnings.c - stores each warning as the target of a symbolic link, which is
 * created atomically, so that processes need no lock. Its first character tells a note. */
#include "host/node/node_warnings.h"

#include "host/node/node_files.h"

#include "base/text.h"
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { WARNING_MARK = 'w', NOTE_MARK = 'n' };

static const char *path_of(const char *root, int number, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/" NODE_DISK_FOLDER "/warning-%d", root, number);
    return path;
}

static bool read_warning(const char *path, char text[NODE_WARNING_SIZE])
{
    ssize_t length = readlink(path, text, NODE_WARNING_SIZE - 1);
    text[MAX_OF(length, 0)] = '\0';
    text_make_printable(text);
    return length > 0;
}

/* Use the first free number from `first` on. */
static void store_warning(const char *root, int first, char *warning)
{
    char path[PATH_MAX], known[NODE_WARNING_SIZE];
    text_make_printable(warning);

    for (int number = first; number < NODE_WARNINGS_MAX; number++) {
        if (symlink(warning, path_of(root, number, path)) == 0) return;
        if (!read_warning(path, known) || strcmp(known, warning) == 0) return;
    }
}

__attribute__((format(printf, 3, 0))) static void add(const char *root, char mark,
                                                      const char *format, va_list arguments)
{
    char warning[NODE_WARNING_SIZE] = { mark };
    vsnprintf(warning + 1, sizeof(warning) - 1, format, arguments);
    store_warning(root, 0, warning);
}

void node_warnings_add(const char *root, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    add(root, WARNING_MARK, format, arguments);
    va_end(arguments);
}

void node_warnings_note(const char *root, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    add(root, NOTE_MARK, format, arguments);
    va_end(arguments);
}

void node_warnings_quote(const char *root, const char *text)
{
    char warning[NODE_WARNING_SIZE];
    snprintf(warning, sizeof(warning), "%c%s", WARNING_MARK, text);
    store_warning(root, NODE_WARNINGS_MAX / 2, warning);
}

void node_warnings_read(const char *root, struct warning_list *list)
{
    char path[PATH_MAX], warning[NODE_WARNING_SIZE];
    for (int number = 0; root != NULL && number < NODE_WARNINGS_MAX; number++)
        if (read_warning(path_of(root, number, path), warning))
            warning_list_quote(list, warning[0] == NOTE_MARK, warning + 1);
}

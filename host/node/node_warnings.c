/* host/node/node_warnings.c - stores each warning as the target of a symbolic link, which is
 * created atomically, so that processes need no lock. Its first character tells its kind.
 * Each occurrence of a counted warning appends one byte to a file. */
#include "host/node/node_warnings.h"

#include "host/node/node_files.h"

#include "base/text.h"
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <xxhash.h>

enum { WARNING_MARK = 'w', NOTE_MARK = 'n', HINT_MARK = 'h' };
enum { FIRST_COUNTED = NODE_WARNINGS_MAX, END_COUNTED = FIRST_COUNTED + NODE_COUNTED_MAX };

/* The history already shows whether read(), write() and cas() work. */
static const char *const functions[] = { "status", "snapshot", "add_member", "remove_member",
                                         "transfer" };

static const char *path_of(const char *root, const char *kind, int number, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/" NODE_DISK_FOLDER "/%s-%d", root, kind, number);
    return path;
}

static void add_to_tally(const char *path)
{
    FILE *tally = fopen(path, "ae");
    if (tally == NULL) return;

    fputc('.', tally);
    fclose(tally);
}

static uint64_t read_tally(const char *path)
{
    struct stat tally;
    return stat(path, &tally) == 0 ? (uint64_t)tally.st_size : 0;
}

static bool read_warning(const char *path, char text[NODE_WARNING_SIZE])
{
    ssize_t length = readlink(path, text, NODE_WARNING_SIZE - 1);
    text[MAX_OF(length, 0)] = '\0';
    text_make_printable(text);
    return length > 0;
}

/* Return the length of the part that tells one warning from another. */
static size_t key_length(int number, const char *warning)
{
    return strcspn(warning, number >= FIRST_COUNTED ? ":" : "");
}

/* Use the first free number from `first` on. Return the warning's number, or -1 without room. */
static int store_warning(const char *root, int first, char *warning)
{
    char path[PATH_MAX], known[NODE_WARNING_SIZE];
    text_make_printable(warning);
    size_t length = key_length(first, warning);

    int end = first < FIRST_COUNTED ? FIRST_COUNTED : END_COUNTED;
    for (int number = first; number < end; number++) {
        if (symlink(warning, path_of(root, "warning", number, path)) == 0) return number;
        if (!read_warning(path, known)) break;
        if (key_length(number, known) == length && memcmp(known, warning, length) == 0)
            return number;
    }
    return -1;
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

void node_warnings_quote(const char *root, bool is_hint, const char *text)
{
    char warning[NODE_WARNING_SIZE];
    snprintf(warning, sizeof(warning), "%c%s", is_hint ? HINT_MARK : WARNING_MARK, text);
    store_warning(root, NODE_WARNINGS_MAX / 2, warning);
}

void node_warnings_read(const char *root, bool has_failed, struct warning_list *list)
{
    char path[PATH_MAX], warning[NODE_WARNING_SIZE];
    for (int number = 0; root != NULL && number < NODE_WARNINGS_MAX; number++) {
        if (!read_warning(path_of(root, "warning", number, path), warning)) continue;
        if (has_failed || warning[0] != HINT_MARK)
            warning_list_quote(list, warning[0] == NOTE_MARK, warning + 1);
    }
}

void node_warnings_count(const char *root, bool is_note, const char *text)
{
    char path[PATH_MAX], warning[NODE_WARNING_SIZE];
    snprintf(warning, sizeof(warning), "%c%s", is_note ? NOTE_MARK : WARNING_MARK, text);
    int number = store_warning(root, FIRST_COUNTED + (is_note ? NODE_COUNTED_MAX / 4 : 0), warning);
    if (number >= 0) add_to_tally(path_of(root, "tally", number, path));
}

void node_warnings_read_counted(const char *root, uint64_t seed, struct warning_list *list)
{
    char path[PATH_MAX], text[NODE_WARNING_SIZE];
    for (int number = FIRST_COUNTED; root != NULL && number < END_COUNTED; number++) {
        if (!read_warning(path_of(root, "warning", number, path), text)) continue;
        uint64_t times = read_tally(path_of(root, "tally", number, path));
        if (times == 0) continue;

        struct warning warning = { .is_note = text[0] == NOTE_MARK, .runs = 1, .first_seed = seed };
        snprintf(warning.id, sizeof(warning.id), "counted/%08x",
                 XXH32(text, key_length(number, text), 0));
        snprintf(warning.text, sizeof(warning.text), "%s (%llu time%s)", text + 1, U(times),
                 times == 1 ? "" : "s");
        warning_list_add(list, &warning);
    }
}

/* Return the function's index in `functions`, or -1. */
static int function_number(const char *function)
{
    int number = (int)COUNT(functions) - 1;
    while (number >= 0 && strcmp(functions[number], function) != 0) number--;
    return number;
}

void node_warnings_count_call(const char *root, const char *function, const char *error)
{
    int number = function_number(function);
    if (number < 0) return;

    char path[PATH_MAX], text[NODE_WARNING_SIZE];
    add_to_tally(path_of(root, error[0] == '\0' ? "worked" : "failed", number, path));

    snprintf(text, sizeof(text), "%s", error);
    unlink(path_of(root, "error", number, path));
    if (symlink(text, path) != 0) return; /* another peer was faster, or the text is empty */
}

bool node_warnings_read_error(const char *root, const char *function, char error[NODE_WARNING_SIZE])
{
    char path[PATH_MAX];
    return read_warning(path_of(root, "error", function_number(function), path), error);
}

void node_warnings_read_calls(const char *root, struct attempt_list *list)
{
    char path[PATH_MAX], error[NODE_WARNING_SIZE];
    for (int number = 0; root != NULL && number < (int)COUNT(functions); number++) {
        struct attempts calls = { .worked = read_tally(path_of(root, "worked", number, path)) };
        calls.tried = calls.worked + read_tally(path_of(root, "failed", number, path));
        snprintf(calls.name, sizeof(calls.name), "%s()", functions[number]);

        read_warning(path_of(root, "error", number, path), error);
        out_add(&(struct out){ calls.error, sizeof(calls.error), 0 }, "%s", error);
        attempt_list_add(list, &calls);
    }
}

/* ctl/options/file_kind.c - looks at the start of a file. */
#include "ctl/options/file_kind.h"

#include "base/memory_check.h"
#include "base/text.h"
#include "base/text_file.h"
#include "ctl/options/output_guard.h"
#include "fault/plan/plan.h"
#include "host/process/start_advice.h"

#include <fnmatch.h>
#include <glob.h>
#include <libgen.h>
#include <limits.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zlib.h>

enum { HEAD_BYTES = 256 << 10 };

/* ---- recognizing ---- */

/* Return the start of a regular file as a string, which the caller frees. It is empty for anything
 * else. Histories may be compressed. */
static char *read_head(const char *path)
{
    struct stat status;
    char *head = xcalloc(HEAD_BYTES + 1, 1);
    bool is_file = stat(path, &status) == 0 && S_ISREG(status.st_mode);
    gzFile file = is_file ? gzopen(path, "rbe") : NULL;
    if (file == NULL) return head;

    if (gzread(file, head, HEAD_BYTES) < 0) head[0] = '\0';
    gzclose(file);
    return head;
}

static bool matches(const char *text, const char *pattern)
{
    regex_t compiled;
    CHECK_ALLOCATING(regcomp(&compiled, pattern, REG_EXTENDED | REG_NOSUB) == 0);
    bool is_match = regexec(&compiled, text, 0, NULL, 0) == 0;
    regfree(&compiled);
    return is_match;
}

static bool is_valid_plan(const char *text)
{
    struct plan plan;
    struct parse_error error;
    bool is_valid = plan_parse(text, strlen(text), &plan, &error) == ERR_OK && plan.count > 0;
    plan_free(&plan);
    return is_valid;
}

/* Ringside's JSON lines have a call time, and Jepsen's EDN and JSON have invocations. */
static bool is_history(const char *head)
{
    head += byte_order_mark_length(head, strlen(head));

    char first = head[strspn(head, " \t\r\n")];
    if (first != '{' && first != '[') return false;
    return strstr(head, "\"call\"") != NULL || strstr(head, "invoke") != NULL;
}

static bool is_program(const char *head)
{
    if (strncmp(head, "\177ELF", 4) == 0) return true;
    if (strncmp(head, "#!", 2) == 0) return !matches(head, "^#![^\n]*ringside +(sim|run|up)");
    return false;
}

static bool declares_make(const char *head)
{
    return strstr(head, "\nfunc Make(") != NULL;
}

static enum file_kind kind_of_text(const char *path, const char *head)
{
    if (is_valid_plan(head)) return FILE_PLAN;
    if (matches(head, "^" RECORDING_SIGNATURE)) return FILE_RECORDING;
    if (matches(head, "^(" JSON_SIGNATURE ")")) return FILE_UNKNOWN; /* a result, for --merge */
    if (is_history(head)) return FILE_HISTORY;
    if (start_advice_is_server_script(path)) return FILE_SERVER_SCRIPT;
    if (declares_make(head)) return FILE_LAB;
    if (is_program(head)) return FILE_PROGRAM;

    /* a plan with an error, or a script without its first line */
    if (matches(head, "(^|\n)cluster [0-9]") || fnmatch("*.plan", path, 0) == 0) return FILE_PLAN;
    return strstr(head, "init_ok") != NULL ? FILE_PROGRAM : FILE_UNKNOWN;
}

/* These are the places in which host/go/build/layout.go looks. */
static bool has_lab(const char *folder)
{
    char pattern[PATH_MAX];
    glob_t sources = { 0 };
    snprintf(pattern, sizeof(pattern), "%s/{.,raft,raft1,src/raft,src/raft1}/*.go", folder);
    glob(pattern, GLOB_BRACE, NULL, &sources);

    bool is_found = false;
    for (size_t i = 0; i < sources.gl_pathc && !is_found; i++) {
        char *head = read_head(sources.gl_pathv[i]);
        is_found = declares_make(head);
        free(head);
    }
    globfree(&sources);
    return is_found;
}

static bool is_folder(const char *path)
{
    struct stat status;
    return stat(path, &status) == 0 && S_ISDIR(status.st_mode);
}

enum file_kind file_kind_of(const char *path)
{
    if (is_folder(path)) return has_lab(path) ? FILE_LAB : FILE_UNKNOWN;

    char *head = read_head(path);
    enum file_kind kind = head[0] != '\0' ? kind_of_text(path, head) : FILE_UNKNOWN;
    free(head);
    return kind;
}

/* ---- advice ---- */

static const struct kind_row {
    const char *name, *purpose;
    const char *commands[4]; /* those that take the file; the first is the usual one */
    const char *option;      /* that takes the file, or NULL if it is an argument */
} kind_rows[] = {
    [FILE_PLAN] = { "a plan", "run", { "sim", "run", "up" }, NULL },
    [FILE_RECORDING] = { "a recording", "watch", { "play" }, NULL },
    [FILE_HISTORY] = { "a history", "check", { "check" }, NULL },
    [FILE_SERVER_SCRIPT] = { "a server's script", "test", { "run", "up" }, "--server" },
    [FILE_PROGRAM] = { "a program", "test", { "sim", "run", "up", "grade" }, "--node" },
    [FILE_LAB] = { "a Raft lab", "test", { "sim", "run", "up", "grade" }, "--course" },
};

const char *file_kind_name(enum file_kind kind)
{
    CHECK(kind != FILE_UNKNOWN);
    return kind_rows[kind].name;
}

static const char *choose_command(const struct kind_row *row, const char *typed)
{
    for (size_t i = 0; typed != NULL && i < COUNT(row->commands); i++)
        if (row->commands[i] != NULL && strcmp(row->commands[i], typed) == 0) return typed;
    return row->commands[0];
}

/* Append the file in the form in which its option or its command takes it. */
static void add_value(struct out *out, const char *path, enum file_kind kind)
{
    const char *prefix = "";
    if (kind == FILE_PROGRAM || kind == FILE_SERVER_SCRIPT) {
        bool needs_python = access(path, X_OK) != 0 && fnmatch("*.py", path, 0) == 0;
        if (strchr(path, '/') == NULL) prefix = "./";
        if (needs_python) prefix = "python3 ";
    }

    char value[PATH_MAX];
    snprintf(value, sizeof(value), "%s%s", prefix, path);
    out_shell_word(out, kind == FILE_LAB && !is_folder(path) ? dirname(value) : value);
}

err_t file_kind_refuse(const char *path, enum file_kind kind, const char *expected,
                       const char *command)
{
    const struct kind_row *row = &kind_rows[kind];
    char line[PATH_MAX];
    struct out out = { line, sizeof(line), 0 };
    command = choose_command(row, command);

    out_add(&out, "ringside %s ", command);
    if (row->option != NULL) out_add(&out, "%s ", row->option);
    add_value(&out, path, kind);
    if (row->option != NULL && strcmp(command, "sim") == 0) out_add(&out, " --seeds 1..100");
    if (row->option != NULL && strcmp(command, "run") == 0) out_add(&out, " --seeds 1..3");

    return err_set(ERR_INPUT, "%.256s is %s, not %s; to %s it: %.512s", path, file_kind_name(kind),
                   expected, row->purpose, line);
}

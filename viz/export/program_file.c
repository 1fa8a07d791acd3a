/* viz/export/program_file.c - skips assignments, wrappers and interpreters. */
#include "viz/export/program_file.h"

#include <fnmatch.h>
#include <string.h>

#define WRAPPERS "@(exec|env|command|nice|nohup|setsid|time|then|do|{)"
#define NO_PROGRAMS "@(cd|export|echo|exit|wait|true|:|fi|done|esac|})"
#define INTERPRETERS                                                                               \
    "@(python*([0-9.])|pypy*([0-9.])|uv|node|deno|bun|ruby|perl|php|lua|java|bb|elixir|escript|"   \
    "dotnet|go|sh|bash)"
#define SCRIPTS "*.@(py|js|mjs|ts|rb|pl|php|lua|jar|java|clj|exs|erl|dll|go|sh)"

static bool matches(const char *pattern, const char *word)
{
    return fnmatch(pattern, basename(word), FNM_EXTMATCH) == 0;
}

static bool is_assignment(const char *word)
{
    return word[strcspn(word, "=/")] == '=';
}

/* Return the program of the simple command from `word` to before `end`, or NULL. */
static const char *find_in_command(const struct shell_word *word, const struct shell_word *end)
{
    const char *wrapper = NULL, *interpreter = NULL;
    for (; word < end; word++) {
        const char *text = word->text;
        if (word->role == SHELL_REDIRECTION) {
            word += word + 1 < end;
        } else if (interpreter != NULL) {
            /* any later word may be an argument (PF1) */
            if (text[0] != '-' && strcmp(text, "run") != 0)
                return matches(SCRIPTS, text) && !is_assignment(text) ? text : interpreter;
        } else if (!is_assignment(text)) {
            if (text[0] == '-' || matches(NO_PROGRAMS, text)) return wrapper;
            if (matches(WRAPPERS, text)) wrapper = text;
            else if (matches(INTERPRETERS, text)) interpreter = text;
            else return text;
        }
    }
    return interpreter;
}

bool program_file_is_launcher(const char *word)
{
    bool is_option = fnmatch("@(run|-jar|-[a-zA-Z])", word, FNM_EXTMATCH) == 0;
    return is_option || (!is_assignment(word) && matches(INTERPRETERS, word));
}

/* Earlier commands prepare the last one, as in `make && ./node`. */
const char *program_file_find(const struct shell_words *words)
{
    const char *found = NULL;
    bool is_alternative = false;
    for (size_t first = 0, end = 0; first < words->count; first = ++end) {
        while (end < words->count && (words->items[end].role == SHELL_WORD ||
                                      words->items[end].role == SHELL_REDIRECTION))
            end++;

        const char *program = find_in_command(words->items + first, words->items + end);
        if (program != NULL && !is_alternative) found = program;
        is_alternative = end < words->count && words->items[end].role == SHELL_ALTERNATIVE;
    }

    bool is_computed = found != NULL && strpbrk(basename(found), "$`=") != NULL;
    return is_computed ? NULL : found;
}

/* viz/export/shell_words.c - follows quotes, backslashes and substitutions to each word's end. */
#include "viz/export/shell_words.h"

#include "base/base.h"

#include <stdlib.h>
#include <string.h>

#define BLANKS " \t\n"
#define OPERATORS ";&|<>()"

/* Return the length of the substitution or the single character at `text`. */
static size_t piece_length(const char *text)
{
    if (text[0] == '`') return MIN_OF(strcspn(text + 1, "`") + 2, strlen(text));
    bool opens = text[0] == '$' && (text[1] == '(' || text[1] == '{');
    if (!opens) return 1;

    size_t length = 2;
    char quote = '\0';
    for (int depth = 1; depth > 0 && text[length] != '\0'; length++) {
        char next = text[length];
        if (next == quote) quote = '\0';
        else if (quote == '\0' && strchr("'\"", next) != NULL) quote = next;
        else if (quote == '\0')
            depth += (strchr("({", next) != NULL) - (strchr(")}", next) != NULL);
    }
    return length;
}

/* Copy the word at `text` to `word`, and return what follows it. */
static const char *read_word(const char *text, char *word)
{
    char quote = '\0';
    while (*text != '\0' && (quote != '\0' || strchr(BLANKS OPERATORS, *text) == NULL)) {
        bool is_opening = quote == '\0' && strchr("'\"", *text) != NULL;
        if (is_opening || *text == quote) {
            quote = is_opening ? *text : '\0';
            text++;
            continue;
        }

        bool is_escape = quote != '\'' && text[0] == '\\' && text[1] != '\0';
        size_t length = is_escape || quote == '\'' ? 1 : piece_length(text);
        text += is_escape;
        word = mempcpy(word, text, length);
        text += length;
    }

    *word = '\0';
    return text;
}

/* Return what follows the operator at `text`, or NULL if there is none. */
static const char *read_operator(const char *text, enum shell_role *role)
{
    const char *arrow = text + strspn(text, "0123456789");
    if (*arrow == '<' || *arrow == '>') {
        *role = SHELL_REDIRECTION;
        return arrow + strspn(arrow, "<>&|");
    }

    if (strchr(OPERATORS, *text) == NULL) return NULL;
    *role = *text == '|' ? SHELL_ALTERNATIVE : SHELL_SEQUENCE;
    return text + 1;
}

struct shell_words shell_words_split(const char *command)
{
    struct shell_words words = { 0 };
    char *text = xmalloc(strlen(command) + 1);
    for (command += strspn(command, BLANKS); *command != '\0' && *command != '#';) {
        enum shell_role role = SHELL_WORD;
        const char *rest = read_operator(command, &role);
        text[0] = '\0';
        if (rest == NULL) rest = read_word(command, text);

        words.items =
            array_reserve(words.items, &words.capacity, words.count, sizeof(*words.items));
        words.items[words.count++] = (struct shell_word){ role, xstrdup(text) };
        command = rest + strspn(rest, BLANKS);
    }

    free(text);
    return words;
}

void shell_words_free(struct shell_words *words)
{
    for (size_t i = 0; i < words->count; i++) free(words->items[i].text);
    free(words->items);
    *words = (struct shell_words){ 0 };
}

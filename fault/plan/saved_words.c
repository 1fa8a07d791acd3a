/* fault/plan/saved_words.c - splits lines only at ASCII blanks, as 2.1 did. */
#include "fault/plan/saved_words.h"

#include "base/memory_check.h"
#include "fault/syntax/line_parser.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BLANKS " \t\r"

bool saved_words_are_old(const char *plan, size_t length)
{
    static const char first_line[] = "# Saved from a recording. To run it:";
    return length >= strlen(first_line) && memcmp(plan, first_line, strlen(first_line)) == 0;
}

/* Return the length of the word or the comment that begins `text`. */
static size_t word_length(const char *text)
{
    if (text[0] == '#') return strlen(text);
    if (text[0] != '"') return strcspn(text, BLANKS);

    size_t at = 1;
    while (text[at] != '\0' && text[at] != '"')
        at += text[at] == '\\' && text[at + 1] != '\0' ? 2 : 1;
    return at + (text[at] == '"');
}

static bool is_before_texts(const char *word, size_t length)
{
    static const char *const keywords[] = { "put", "append", "cas", "get",
                                            "del", "value",  "say", "with" };
    for (size_t i = 0; i < COUNT(keywords); i++)
        if (word_is_keyword(word, length, keywords[i])) return true;
    return false;
}

/* In 2.1, a key with = was only an assignment if no value followed it. */
static bool is_assignment(char *key)
{
    char *end = strchr(key, '\0');
    struct line_parser line = { .start = key, .end = end, .word = key, .kind = WORD_BARE };
    return line_omits_text(&line, 1);
}

static bool needs_quotes(char *word, size_t length, bool is_key)
{
    if (word[0] == '"' || word[0] == '#') return false;
    if (text_closing_quote(word, length) != NULL || text_has_space(word, length)) return true;
    if (is_key) return memchr(word, '=', length) != NULL && !is_assignment(word);
    return word[0] == '=' && length > 1;
}

static void put_quoted(FILE *file, const char *word, size_t length)
{
    fputc('"', file);
    for (size_t i = 0; i < length; i++)
        fprintf(file, "%s%c", word[i] == '"' || word[i] == '\\' ? "\\" : "", word[i]);
    fputc('"', file);
}

static void put_line(FILE *file, char *line)
{
    size_t texts = 0; /* 1 at the first text of the line, and so on */
    while (*line != '\0') {
        line += fwrite(line, 1, strspn(line, BLANKS), file);

        size_t length = word_length(line);
        if (texts > 0 && needs_quotes(line, length, texts == 1)) put_quoted(file, line, length);
        else fwrite(line, 1, length, file);

        if (texts > 0 || is_before_texts(line, length)) texts++;
        line += length;
    }
}

char *saved_words_quote(const char *plan, size_t *length)
{
    const char *end = plan + *length;
    char *text;
    FILE *file = open_memstream(&text, length);
    CHECK_ALLOCATED(file);

    while (plan < end) {
        const char *newline = memchr(plan, '\n', (size_t)(end - plan));
        char *line = xstrndup(plan, (size_t)((newline != NULL ? newline : end) - plan));
        put_line(file, line);
        plan += strlen(line);
        if (plan < end) fputc(*plan++, file);
        free(line);
    }

    CHECK_ALLOCATING(fclose(file) == 0);
    return text;
}

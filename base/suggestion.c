/* base/suggestion.c - compares words by their edit distance. */
#include "base/suggestion.h"

#include "base/base.h"
#include "base/control_character.h"

#include <dirent.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { EDITS_MAX = 2, WORD_BYTES = 64 };

/* Return the edit distance, or more than EDITS_MAX if a word is too long to be a name. */
static size_t edit_distance(const char *a, size_t a_length, const char *b, size_t b_length)
{
    size_t row[WORD_BYTES];
    if (a_length >= COUNT(row) || b_length >= COUNT(row)) return EDITS_MAX + 1;

    for (size_t j = 0; j <= b_length; j++) row[j] = j;
    for (size_t i = 1; i <= a_length; i++) {
        size_t diagonal = row[0];
        row[0] = i;
        for (size_t j = 1; j <= b_length; j++) {
            size_t replaced = diagonal + ((a[i - 1] | 0x20) != b[j - 1]);
            diagonal = row[j];
            row[j] = MIN_OF(replaced, MIN_OF(row[j], row[j - 1]) + 1);
        }
    }
    return row[b_length];
}

/* Swapped neighbors are one slip of the fingers, although they are two edits. */
static bool is_swap(const char *typed, const char *word, size_t length)
{
    size_t i = 0;
    while (i + 2 < length && typed[i] == word[i]) i++;
    return length >= 2 && typed[i] == word[i + 1] && typed[i + 1] == word[i] &&
           memcmp(typed + i + 2, word + i + 2, length - i - 2) == 0;
}

/* Return true if the typed word is what other tools call `word`. */
static bool is_synonym(const struct suggestion *suggestion, const char *word)
{
    static const char *const synonyms[][2] = {
        { "crash", "kill" }, { "duplicate", "dup" },   { "latency", "delay" }, { "loss", "drop" },
        { "sleep", "wait" }, { "split", "partition" }, { "nodes", "peers" },
    };
    for (size_t i = 0; i < COUNT(synonyms); i++) {
        bool is_typed = suggestion->length == strlen(synonyms[i][0]) &&
                        memcmp(suggestion->typed, synonyms[i][0], suggestion->length) == 0;
        if (is_typed && strcmp(word, synonyms[i][1]) == 0) return true;
    }
    return false;
}

struct suggestion suggestion_for(const char *typed)
{
    return (struct suggestion){ .typed = typed, .length = strlen(typed) };
}

void suggestion_consider(struct suggestion *suggestion, const char *candidate)
{
    size_t length = strlen(candidate), distance = 0;
    if (!is_synonym(suggestion, candidate))
        distance = edit_distance(suggestion->typed, suggestion->length, candidate, length);
    if (distance == 2 && length == suggestion->length &&
        is_swap(suggestion->typed, candidate, length))
        distance = 1;

    bool is_similar = distance <= EDITS_MAX && distance + 1 < length;
    bool is_nearest = suggestion->word == NULL || distance < suggestion->distance;
    if (!is_similar || !is_nearest) return;

    suggestion->word = candidate;
    suggestion->distance = distance;
    snprintf(suggestion->text, sizeof(suggestion->text), "; did you mean '%s'?", candidate);
}

const char *suggestion_for_file(const char *path)
{
    static char text[PATH_MAX];
    char folder[PATH_MAX];
    const char *name = basename(path);
    int folder_length = (int)(name - path);
    snprintf(folder, sizeof(folder), "%.*s.", folder_length, path);

    text[0] = '\0';
    size_t length = strlen(name), best = EDITS_MAX + 1;
    DIR *files = access(path, F_OK) != 0 ? opendir(folder) : NULL;
    for (const struct dirent *file; files != NULL && (file = readdir(files)) != NULL;) {
        const char *other = file->d_name;
        bool lacks_suffix = strncmp(other, name, length) == 0 && other[length] == '.';
        size_t distance = lacks_suffix ? 1 : edit_distance(name, length, other, strlen(other));
        if (other[0] == '.' || distance >= best || distance + 1 >= strlen(other)) continue;

        best = distance;
        snprintf(text, sizeof(text), "; did you mean '%.*s%s'?", folder_length, path, other);
        text_replace_controls(text);
    }

    if (files != NULL) closedir(files);
    return text;
}

/* base/suggestion.c - compares words by their edit distance. */
#include "base/suggestion.h"

#include "base/base.h"

#include <stdio.h>
#include <string.h>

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

/* Return true if the typed word is what other tools call `word`. */
static bool is_synonym(const struct suggestion *suggestion, const char *word)
{
    static const char *const synonyms[][2] = {
        { "crash", "kill" }, { "duplicate", "dup" }, { "latency", "delay" },
        { "loss", "drop" },  { "sleep", "wait" },    { "split", "partition" },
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

    bool is_similar = distance <= EDITS_MAX && distance + 1 < length;
    bool is_nearest = suggestion->word == NULL || distance < suggestion->distance;
    if (!is_similar || !is_nearest) return;

    suggestion->word = candidate;
    suggestion->distance = distance;
    snprintf(suggestion->text, sizeof(suggestion->text), "; did you mean '%s'?", candidate);
}

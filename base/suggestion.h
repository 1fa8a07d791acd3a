/* base/suggestion.h - finds the word that the user probably meant.
 * Owns   the rule for which words are similar, and the wording of "did you mean".
 * Leaves the rest of the error message to the caller. */
#ifndef BASE_SUGGESTION_H
#define BASE_SUGGESTION_H

#include <stddef.h>

struct suggestion {
    const char *typed; /* the unknown word; it need not be null-terminated */
    size_t length;
    const char *word; /* the most similar candidate so far, or NULL if none is similar */
    size_t distance;  /* the number of edits between `typed` and `word` */
    char text[96];    /* "; did you mean 'WORD'?", or "" if `word` is NULL */
};

/* Start a search for the null-terminated word `typed`, which must outlive the result. */
struct suggestion suggestion_for(const char *typed);
/* Keep `candidate` if it is at most two edits away, and nearer than all earlier candidates. Case,
 * spaces, - and _ are ignored. What other tools call the candidate, such as `sleep` for `wait`, has
 * the distance 0. `candidate` must outlive the suggestion. */
void suggestion_consider(struct suggestion *suggestion, const char *candidate);
/* Return true if two words differ at most in case, spaces, - and _. */
bool suggestion_is_same_word(const char *a, const char *b);
/* If `path` does not exist but its folder has a similar name, return "; did you mean 'PATH'?".
 * Otherwise, return "". The next call overwrites the text. */
const char *suggestion_for_file(const char *path);

#endif

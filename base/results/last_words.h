/* base/results/last_words.h - what a user's program has printed about its own failure, such as a
 * panic. Ringside never searches its own sentences, but it may search this text, which is not its
 * own. */
#ifndef BASE_RESULTS_LAST_WORDS_H
#define BASE_RESULTS_LAST_WORDS_H

enum { LAST_CAUSE_SIZE = 320, LAST_INPUT_SIZE = 400, LAST_LINES = 10, LAST_LINE_SIZE = 200 };

/* A zeroed struct has no words. */
struct last_words {
    char cause[LAST_CAUSE_SIZE]; /* its panic, or the error that it has reported */
    char input[LAST_INPUT_SIZE]; /* the last message that a node had read, in virtual time */
    char lines[LAST_LINES * LAST_LINE_SIZE]; /* of a server; printable, each with a newline */
    bool has_first_lines; /* it has ended during its start, so `lines` also has the first ones */
};

#endif

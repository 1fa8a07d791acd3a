/* viz/export/shell_words.h - splits a command as a shell does, but expands and executes nothing.
 * wordexp(3) cannot do this, because it refuses operators, and inserts this process's variables.
 * The command may come from a recording, so it can be any text. */
#ifndef VIZ_EXPORT_SHELL_WORDS_H
#define VIZ_EXPORT_SHELL_WORDS_H

#include <stdint.h>

enum shell_role {
    SHELL_WORD,
    SHELL_SEQUENCE,    /* ; & && or a parenthesis: the next command runs too */
    SHELL_ALTERNATIVE, /* | or ||: the next command only reads the output, or handles a failure */
    SHELL_REDIRECTION, /* the next word names a file */
};
struct shell_word {
    enum shell_role role;
    char *text; /* without its quotes; a substitution such as $(...) stays as it is written */
};
struct shell_words {
    struct shell_word *items;
    uint64_t count, capacity;
};

/* Stop at a comment. Aborts if out of memory. */
struct shell_words shell_words_split(const char *command);
void shell_words_free(struct shell_words *words);

#endif

/* ctl/options/shell_command.c - splits a command as the shell would, and also more crudely. */
#include "ctl/options/shell_command.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <wordexp.h>

void shell_command_each_word(const char *command,
                             void (*visit)(void *context, const char *word, bool is_redirection),
                             void *context)
{
    wordexp_t words;
    if (wordexp(command, &words, WRDE_NOCMD) == 0) {
        for (size_t i = 0; i < words.we_wordc; i++) visit(context, words.we_wordv[i], false);
        wordfree(&words);
    }

    /* wordexp refuses operators such as &&, and does not split --config=FILE */
    static const char separators[] = " \t\n;&|<>()'\"=";
    for (;;) {
        size_t gap = strspn(command, separators), length = strcspn(command + gap, separators);
        if (length == 0) return;

        char word[PATH_MAX];
        snprintf(word, sizeof(word), "%.*s", (int)length, command + gap);
        visit(context, word, memchr(command, '>', gap) != NULL);
        command += gap + length;
    }
}

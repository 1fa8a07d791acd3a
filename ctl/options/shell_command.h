/* ctl/options/shell_command.h - finds the words of a shell command that may name files. */
#ifndef CTL_OPTIONS_SHELL_COMMAND_H
#define CTL_OPTIONS_SHELL_COMMAND_H

#include <stdbool.h>

/* Call `visit` for each such word, possibly twice. The word is valid during the call.
 * `is_redirection` says that it follows a `>`. Nothing is executed. */
void shell_command_each_word(const char *command,
                             void (*visit)(void *context, const char *word, bool is_redirection),
                             void *context);

#endif

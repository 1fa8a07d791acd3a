/* ctl/options/shell_command.h - finds the words of a shell command that may name files, and
 * protects paths with spaces from the shell. */
#ifndef CTL_OPTIONS_SHELL_COMMAND_H
#define CTL_OPTIONS_SHELL_COMMAND_H

/* Call `visit` for each such word, possibly twice. The word is valid during the call.
 * `is_redirection` says that it follows a `>`. Nothing is executed. */
void shell_command_each_word(const char *command,
                             void (*visit)(void *context, const char *word, bool is_redirection),
                             void *context);
/* Return a copy of `command` with quotes around each run of words that together name a file. In
 * --node "./my raft.py", the user's own shell has removed the quotes. The caller frees it. */
char *shell_command_quote_paths(const char *command);

#endif

/* viz/export/program_file.h - finds the word of a shell command that names the user's program: in
 * `cd src && TOKEN=x python3 -u raft.py --key y`, that is `raft.py`.
 * Always (PF1) the word is a command's name or an interpreter's script, and never a variable's
 *              value or the program's own argument. In doubt, it is the interpreter. */
#ifndef VIZ_EXPORT_PROGRAM_FILE_H
#define VIZ_EXPORT_PROGRAM_FILE_H

#include "viz/export/shell_words.h"

/* Return the text of one of the words, which may include folders, or NULL if none fits. */
const char *program_file_find(const struct shell_words *words);
/* Return true for an interpreter, and for those of its options that cannot hold a secret. */
bool program_file_is_launcher(const char *word);

#endif

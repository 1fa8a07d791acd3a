/* viz/export/export_file.h - opens and closes an output file named by a command-line option. */
#ifndef VIZ_EXPORT_EXPORT_FILE_H
#define VIZ_EXPORT_EXPORT_FILE_H

#include "base/err.h"
#include <stdio.h>

/* Create the file, or use standard output if `path` is "-". Return ERR_INPUT on failure. */
err_t export_open(const char *option, const char *path, FILE **file);
/* Flush and close the file, but leave standard output open. Return ERR_SYSTEM if a write has
 * failed. */
[[nodiscard]] err_t export_close(const char *option, const char *path, FILE *file);

#endif

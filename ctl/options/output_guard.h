/* ctl/options/output_guard.h - refuses a command line whose output would destroy a file.
 * Owns   the rules for which files an output may not replace.
 * Leaves collecting the inputs and outputs to ctl/options/options.h.
 * Always (OG1) files are compared by identity, so links and other spellings make no difference
 *        (OG2) no file is created or changed. */
#ifndef CTL_OPTIONS_OUTPUT_GUARD_H
#define CTL_OPTIONS_OUTPUT_GUARD_H

#include "base/err.h"

#include <stddef.h>

struct named_file {
    const char *option; /* the option's name without "--", or NULL for an argument */
    /* An output's path. For an input, it can also be a shell command, whose words may be paths. */
    const char *path;
};

/* Return ERR_INPUT if an output is an input, standard input, another output, part of an input's
 * data directory, a plan or a program. Outputs that are "-", devices or pipes are always accepted.
 * The files that a failed plan leaves beside the file of --record also count as outputs. */
err_t output_guard_check(const struct named_file *outputs, size_t output_count,
                         const struct named_file *inputs, size_t input_count);

#endif

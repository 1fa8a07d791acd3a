/* ctl/plan_files.h - the plans named on the command line.
 * Owns   the plans until plan_files_free. */
#ifndef CTL_PLAN_FILES_H
#define CTL_PLAN_FILES_H

#include "check/tap_output.h"
#include "ctl/shared_options.h"
#include "fault/plan/plan.h"

struct plan_files {
    char **paths; /* the paths belong to the caller */
    size_t count;
    struct plan *plans;
};

/* Load all plans. If `seed` is not NULL, it replaces the plans' own seeds. On failure, return
 * ERR_INPUT or ERR_SYSTEM, with the complete message in err_context(). */
err_t plan_files_load(struct plan_files *files, const uint64_t *seed);
void plan_files_free(struct plan_files *files);
/* Call this after the plan at `path` has passed. If it is the plan of a known bug that was not
 * turned on, tell the user how to do that. */
void plan_files_suggest_bug(const char *path, const struct shared_options *options,
                            struct tap *tap);

#endif

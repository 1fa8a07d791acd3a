/* ctl/plan_files.h - the plans named on the command line.
 * Owns   the plans until plan_files_free. */
#ifndef CTL_PLAN_FILES_H
#define CTL_PLAN_FILES_H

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

#endif

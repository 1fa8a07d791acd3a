/* host/go_build.h - builds a node from Go code: a student's lab (--course) or an adapter (--go).
 * Owns   the cache, the embedded copy of the folder host/go, and the environment in which Go runs.
 * Leaves finding, rewriting and compiling the code to host/go/build.
 * Always (CB1) building runs none of the user's code, downloads nothing, and does not write to
 *              the user's folder
 *        (CB2) if the compiler runs in the sandbox, nothing that it writes is later run outside the
 *              sandbox, or seen by another build. */
#ifndef HOST_GO_BUILD_H
#define HOST_GO_BUILD_H

#include "base/err.h"
#include <jansson.h>
#include <limits.h>

struct go_source {
    const char *kind; /* a key of `kinds` in host/go/build/main.go */
    const char *directory;
    bool is_untrusted;    /* the compiler runs in the sandbox */
    bool is_for_debugger; /* the program has debug information, and is not optimized */
    bool detects_races;   /* the program has Go's race detector */
};

/* Build the code, unless it is unchanged, and write the real path of the program. It needs no other
 * files. Blocks while another build runs. Return ERR_INPUT if the code cannot be found or does not
 * compile, and ERR_SYSTEM if a compiler is missing or the cache cannot be written. */
err_t go_build(const struct go_source *source, char program[PATH_MAX]);
/* Find the course's tests that match `pattern`. Set *tests to a new array, whose objects have a
 * "name" and the "folder" to build. Fails like go_build(), and also if no test matches. */
err_t go_list_tests(const char *directory, const char *pattern, json_t **tests);

#endif

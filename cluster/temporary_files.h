/* cluster/temporary_files.h - creates files in $TMPDIR or /tmp. Artifacts are the files that stay
 * after a failure, so that the user can examine it. Unnamed files disappear when they are closed.
 * Owns   the names of artifacts: ringside-KIND-XXXXXX.SUFFIX, or NAME-KIND.SUFFIX next to the
 *        user's NAME.rec. */
#ifndef CLUSTER_TEMPORARY_FILES_H
#define CLUSTER_TEMPORARY_FILES_H

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/types.h>

#define ARTIFACT_PATH_MAX 4096
/* The files from a failed run. A path is "" if there is no such file. */
struct artifacts {
    char trace[ARTIFACT_PATH_MAX], recording[ARTIFACT_PATH_MAX];
    char logs[ARTIFACT_PATH_MAX];      /* stderr of a user's nodes */
    char own_files[ARTIFACT_PATH_MAX]; /* folder with what they have written, such as logs */
    char plan[ARTIFACT_PATH_MAX];      /* a plan of `grade` that has no other file, or "" */
};

/* Create a file with a unique name and write its name to `path`. `kind` is a word such as "trace",
 * and `suffix` is a file extension such as ".log". If that fails, return NULL and write the reason
 * to `path`. */
FILE *artifact_open(const char *kind, const char *suffix, char path[ARTIFACT_PATH_MAX]);
/* If `recording` is NAME.rec, write NAME-KIND.SUFFIX to `path`. Return false if it is NULL, has
 * another suffix, or is too long. */
bool artifact_name_beside(const char *recording, const char *kind, const char *suffix,
                          char path[ARTIFACT_PATH_MAX]);
/* Create or replace the file that artifact_name_beside names. A plan is never replaced: the new one
 * is NAME-KIND-2.plan, and so on. Without a name, or on failure, act like artifact_open. */
FILE *artifact_open_beside(const char *recording, const char *kind, const char *suffix,
                           char path[ARTIFACT_PATH_MAX]);
/* Write `text` to such a file, and close it. */
void artifact_save_beside(const char *recording, const char *kind, const char *suffix,
                          const char *text, char path[ARTIFACT_PATH_MAX]);
/* Create a folder with a unique name for the files of a seed. Return false and set errno if that
 * fails. */
bool artifact_make_folder(uint64_t seed, char path[ARTIFACT_PATH_MAX]);
/* Like artifact_open, but create the file `name` in `folder`. */
FILE *artifact_open_in(const char *folder, const char *name, char path[ARTIFACT_PATH_MAX]);
/* Close the file. If it could not be written completely, append the error message to `path`. */
void artifact_close(FILE *file, char path[ARTIFACT_PATH_MAX]);
/* Open an unnamed file for reading and writing. It disappears when its last descriptor is
 * closed, even if the machine crashes. `flags` are additional flags for open. `directory` is NULL
 * for $TMPDIR or /tmp. Return -1 and set errno if that fails. */
int unnamed_file_open(const char *directory, int flags);
/* Copy the contents of `fd` from `offset` onward to the stream `to`. Return the end-of-file
 * offset. */
off_t file_copy(int fd, off_t offset, FILE *to);

#endif

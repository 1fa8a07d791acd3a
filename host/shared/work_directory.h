/* host/shared/work_directory.h - gives a node in a test its own current directory and TMPDIR.
 *
 * A file with a relative name would be shared with all other nodes and runs. An empty directory
 * would break `python3 node.py`, and an overlay mount needs namespaces, which many hosts forbid. So
 * the node works in a mirror of the user's directory and its parents, made of symbolic links. Just
 * before the node changes something through a link, a copy replaces that link.
 *
 * Owns   the folder `work`, which has the mirror and the TMPDIR of one node.
 * Leaves stopping the node's calls to host/disk/file_calls.h.
 * Always (WD1) Ringside never changes a user's file, and neither does a call that
 *              work_directory_prepare() has seen
 *        (WD2) a copy has the modification time of the user's file until the node changes it. */
#ifndef HOST_SHARED_WORK_DIRECTORY_H
#define HOST_SHARED_WORK_DIRECTORY_H

#include "base/err.h"

#include <stddef.h>

enum work_use {
    WORK_LISTS,    /* the call enters or opens a directory, or only reads a file */
    WORK_REPLACES, /* it creates, removes or replaces the name itself */
    WORK_CHANGES,  /* it changes or moves what the name refers to */
};

/* Create the folder unless it exists. Return ERR_STORAGE if that fails. */
err_t work_directory_open(const char *work);
/* Set this process's directory and environment. Return false and set errno if that fails. */
bool work_directory_enter(const char *work);
/* Return true if the node has changed anything. */
bool work_directory_is_used(const char *work);
/* Remove the node's changes. No process may be using them. work_directory_open() must follow. */
void work_directory_clear(const char *work);

/* Call this before the node uses `path`, which is absolute, but not resolved yet. */
void work_directory_prepare(const char *work, const char *path, enum work_use use);
/* Return the user's path for a real path in the mirror, or NULL for any other. */
const char *work_directory_original(const char *work, const char *path);
/* Turn the mirror's paths in a node's output into the user's. Return the new length. */
size_t work_directory_hide(const char *work, char *text, size_t length);
/* Return true if `path` is a copy of a user's file that the node has not changed (WD2). */
bool work_directory_is_copy(const char *work, const char *path);
/* Copy the files that the node has written to the folder `to`, which is created only if there are
 * any. Of a large file, copy only the end. Of the data `directory`, in which an unmodified Go node
 * works, copy only what looks like a log for people. Return true if there are any. */
bool work_directory_save(const char *work, const char *directory, const char *to);

#endif

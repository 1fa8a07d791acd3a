/* host/disk/outside_files.h - finds data that a node keeps outside its directory, where no fault
 * can reach it.
 * Owns   the list of such files that the node has written. It outlasts the process.
 * Leaves the consequences to host/disk/node_disk.h.
 * Always (OF1) a file counts as data only if the node writes it, then loses its power or its disk,
 *              and then the file is read or mapped before the node has emptied or replaced it. So
 *              a log for people or a temporary file does not count. */
#ifndef HOST_DISK_OUTSIDE_FILES_H
#define HOST_DISK_OUTSIDE_FILES_H

#include "host/disk/file_calls.h"

struct outside_files;

/* Call this before the node starts. `backup` is a directory for the list, and must stay open.
 * `is_after_loss` says that a power cut or a wipe precedes this start. Aborts if out of memory. */
struct outside_files *outside_files_open(int backup, bool is_after_loss);
void outside_files_close(struct outside_files *files);
/* Return true if the host has refused to watch a file, so that reads may go unnoticed. */
bool outside_files_misses_reads(const struct outside_files *files);

/* Return true for a file that holds nothing that the node has promised to keep, such as a cache. */
bool outside_files_is_harmless(const char *path);
/* Return true if the node has written this file after a start, and since its last loss. */
bool outside_files_has(const struct outside_files *files, const char *path);

/* Take note of a FILE_CALL_OUTSIDE_* other than a sync, before it is executed. */
void outside_files_note(struct outside_files *files, const struct file_call *call,
                        bool is_starting);
/* Return the path of a file with data (OF1), which belongs to `files`, or NULL. Does not block. */
const char *outside_files_find_data(struct outside_files *files);

#endif

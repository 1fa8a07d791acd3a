/* host/disk/synced_files.h - remembers what a node has synced, and restores it after a power
 * cut.
 * Owns   a backup: a copy of each file at its last sync, and the list of names at the last sync.
 * Leaves noticing syncs to host/disk/file_calls.h.
 * Always (SY1) a sync saves the contents of one file and the names of all files, like a file system
 *              that commits one journal. POSIX promises less, so no correct program loses data
 *        (SY2) the backup consists of files, and stays valid if this process is killed. An
 *              interrupted sync may have saved a part of its changes, as on a real disk. */
#ifndef HOST_DISK_SYNCED_FILES_H
#define HOST_DISK_SYNCED_FILES_H

#include <stdbool.h>

struct synced_files;

/* `backup` is a descriptor of a directory on the same file system as `directory`. Both must stay
 * valid until synced_files_close(). */
struct synced_files *synced_files_open(const char *directory, int backup);
void synced_files_close(struct synced_files *files);
/* Announce a change other than an append. Without one, a sync copies only the end of the file. */
void synced_files_will_overwrite(struct synced_files *files, const char *path);
/* Open the synced contents of a file for writing. Return -1 if there are none. */
int synced_files_open_copy(int backup, const char *path);

/* The remaining functions return false after an I/O error, which makes the backup useless. */

/* Record a sync of a file or a directory (SY1). */
bool synced_files_sync(struct synced_files *files, const char *path);
bool synced_files_sync_all(struct synced_files *files);
/* Treat all past and future writes to this file as synced. */
bool synced_files_sync_always(struct synced_files *files, const char *path);
/* Undo all changes that were not synced. The node must not be using its files. */
bool synced_files_restore(struct synced_files *files);

#endif

/* host/disk/synced_files.h - remembers what a node has synced, and restores it after a power
 * cut.
 *
 * Killing a process does not lose its unsynced writes, because they are already in the kernel's
 * page cache. So a kill cannot show that a node has forgotten to call fsync. To simulate a power
 * cut, this module saves the old bytes before each write, and puts them back unless the file has
 * been synced since. For example, if a node syncs term 4 and then writes term 5 without a sync, it
 * restarts in term 4.
 *
 * It would be simpler to restore a copy of the whole directory. But that would also erase writes
 * that Ringside has failed to see, and blame a correct node for losing them.
 *
 * Owns   a backup: the names at the last sync, and how to undo each file's unsynced changes.
 * Leaves noticing syncs to host/disk/file_calls.h.
 * Always (SY1) a sync saves the contents of one file and the names of all files, like a file system
 *              that commits one journal. POSIX promises less, so no correct program loses data
 *        (SY2) the backup consists of files, and stays valid if this process is killed. An
 *              interrupted sync may have saved a part of its changes, as on a real disk
 *        (SY3) only changes that were announced with synced_files_will_change are undone. A write
 *              that Ringside has not seen, or that takes effect late, may therefore survive without
 *              a sync. It is never lost after a sync
 *        (SY4) a power cut may keep a prefix of a file's unsynced changes, as all file systems in
 *              Pillai et al. (OSDI 2014) can. An overwrite ends with a sector. But a file grows by
 *              whole pages of 4096 bytes, because ext4 and XFS store the new size only for pages
 *              that they have written (Linux: mpage_map_and_submit_extent, xfs_setfilesize). The
 *              prefix is never complete, so a missing sync cannot pass by luck. */
#ifndef HOST_DISK_SYNCED_FILES_H
#define HOST_DISK_SYNCED_FILES_H

#include <stdint.h>
#include <sys/types.h>

struct synced_files;

struct file_change {
    enum { FILE_WRITTEN, FILE_APPENDED, FILE_TRUNCATED, FILE_CHANGED_OTHERWISE } kind;
    off_t at, length; /* the bytes that may be overwritten or deleted; for an append, none */
};
struct power_cut {
    uint64_t seed;     /* decides what is torn */
    bool leaves_zeros; /* a file keeps its new size, with zeros in place of the lost bytes */
    /* Receives the path of each file that is not as it was synced, and says what it has kept. */
    void (*on_kept)(void *context, const char *path, const char *what);
    /* Receives each other file that has lost changes, with its size before and after that. */
    void (*on_reverted)(void *context, const char *path, off_t old_size, off_t size);
    void *context;
    bool has_spared; /* is set if an exempt file may have had unsynced changes */
};

/* `backup` is a descriptor of a directory on the same file system as `directory`. Both must stay
 * valid until synced_files_close(). */
struct synced_files *synced_files_open(const char *directory, int backup);
void synced_files_close(struct synced_files *files);
/* Open a file's old blocks, which are at their own offsets. Return -1 if there are none. */
int synced_files_open_copy(int backup, const char *path);

/* The remaining functions return false after an I/O error, which makes the backup useless.
 * `inode` is the number of a regular file, or 0 for any other file, such as a directory. */

/* Announce a change of a file's size or bytes. This copies those bytes, once between two syncs. */
bool synced_files_will_change(struct synced_files *files, uint64_t inode,
                              struct file_change change);
/* Announce that a file can change at any time. Each of its syncs will then read all of it. */
bool synced_files_will_bypass(struct synced_files *files, uint64_t inode);
/* Record a sync of a file or a directory (SY1). */
bool synced_files_sync(struct synced_files *files, uint64_t inode);
bool synced_files_sync_all(struct synced_files *files);
/* Exempt a file from power cuts: treat all its past and future writes as synced. */
bool synced_files_exempt(struct synced_files *files, uint64_t inode);
/* If a file's unsynced writes have extended it across the border of a page, so that a power cut can
 * tear them (SY4), return the number of its last page. Otherwise, return 0. */
uint64_t synced_files_tearable_page(struct synced_files *files, uint64_t inode);
/* Undo the changes that were not synced (SY4). What remains counts as synced. The node must not be
 * using its files. */
bool synced_files_restore(struct synced_files *files, struct power_cut *cut);

#endif

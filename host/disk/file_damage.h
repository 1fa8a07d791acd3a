/* host/disk/file_damage.h - chooses the byte that `corrupt-disk` changes in a node's directory.
 * Ringside does not know the node's formats, so it goes by names and sizes (docs/node-disks.md).
 * The choice depends only on the files' names and contents, except that it skips the files that a
 * server's script has written, such as a configuration. */
#ifndef HOST_DISK_FILE_DAMAGE_H
#define HOST_DISK_FILE_DAMAGE_H

#include <limits.h>
#include <sys/types.h>

struct file_damage {
    char path[PATH_MAX];
    off_t offset;
};

/* Return false if no suitable file contains data. */
bool file_damage_choose(const char *directory, bool in_snapshot, struct file_damage *damage);
/* Change a byte of an open file, and close the file. Return false if that fails, or `fd` is -1. */
bool file_damage_apply(int fd, off_t offset);

#endif

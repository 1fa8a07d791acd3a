/* host/disk/damage_marks.h - remembers which files of a node were damaged on purpose, and whether
 * the node has met that damage.
 * Owns   a list in the disk's backup directory, which any process may extend.
 * Leaves the damage to host/disk/file_damage.h, and the consequences to host/disk/node_disk.h.
 * Always (DM1) a node meets a changed byte by reading its file, and a wipe by starting
 *        (DM2) after it has recovered, only another read of the changed byte's file counts.
 * The access time shows a read. It is set to 0, which even relatime updates. */
#ifndef HOST_DISK_DAMAGE_MARKS_H
#define HOST_DISK_DAMAGE_MARKS_H

#include "base/text.h"
#include "host/disk/file_damage.h"

/* Call this after the damage. `damage` is NULL for a wipe. */
void damage_marks_add(int backup, const struct file_damage *damage);
bool damage_marks_exist(int backup);
/* Call this before each start, so that a file which was overwritten unread no longer counts. */
void damage_marks_begin(int backup);
/* Return true if the node has met some damage since its last recovery. `is_blind` says that reads
 * may have left no trace, as with a mapped file. */
bool damage_marks_are_met(int backup, bool is_blind);
/* Record that the node works. Return true if it had met some damage. */
bool damage_marks_recover(int backup, bool is_blind);
/* Describe the latest damage, if any, as the end of a failure. `directory` is the node's. */
void damage_marks_describe(int backup, const char *directory, struct out *out);

#endif

/* node/storage/disk.c - copies a pending write, so that simulated disks and the bug museum can
 * perform it later. */
#include "node/storage/disk.h"

#include <stdlib.h>
#include <string.h>

struct disk_save *disk_save_copy(const struct disk_save *save)
{
    size_t bytes = sizeof(*save) + save->count * sizeof(*save->entries);
    for (uint32_t i = 0; i < save->count; i++) bytes += save->entries[i].bytes;
    struct disk_save *copy = xmalloc(bytes);
    *copy = *save;
    struct entry *entries = (struct entry *)(copy + 1);
    uint8_t *data = (uint8_t *)(entries + save->count);
    for (uint32_t i = 0; i < save->count; i++) {
        entries[i] = save->entries[i];
        entries[i].data = data;
        if (entries[i].bytes > 0) memcpy(data, save->entries[i].data, entries[i].bytes);
        data += entries[i].bytes;
    }
    copy->entries = entries;
    return copy;
}

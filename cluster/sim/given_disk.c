/* cluster/sim/given_disk.c - turns the terms of a given log into entries. */
#include "cluster/sim/given_disk.h"

#include <stdio.h>

struct disk_save *given_disk_save(const struct given_peer *peer)
{
    struct entry entries[GIVEN_ENTRIES_MAX];
    char commands[GIVEN_ENTRIES_MAX][12];
    for (uint32_t i = 0; i < peer->count; i++) {
        int length = snprintf(commands[i], sizeof(commands[i]), "%u", i + 1);
        entries[i] = (struct entry){ .term = peer->terms[i],
                                     .kind = ENTRY_OPAQUE,
                                     .bytes = (uint32_t)length,
                                     .data = (const uint8_t *)commands[i] };
    }

    return disk_save_copy(&(struct disk_save){ .has_term_and_vote = true,
                                               .term = peer->term,
                                               .voted_for = peer->vote,
                                               .first_index = peer->count > 0,
                                               .entries = entries,
                                               .count = peer->count });
}

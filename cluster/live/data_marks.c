/* cluster/live/data_marks.c - encodes the marks. */
#include "cluster/live/data_marks.h"

#include <unistd.h>
#include <xxhash.h>

struct sector {
    uint64_t cluster;
    uint32_t peers;
    uint32_t low[PEER_MAX]; /* the two parts of each number of transactions */
    uint16_t reserved;
    uint16_t high[PEER_MAX];
    uint64_t checksum;
};
_Static_assert(sizeof(struct sector) <= 512, "a disk writes one sector atomically");

static uint64_t checksum_of(const struct sector *sector)
{
    return XXH3_64bits(sector, offsetof(struct sector, checksum));
}

err_t data_marks_read(const struct data_file *file, struct data_marks *marks)
{
    struct sector sector;
    if (lseek(file->fd, 0, SEEK_END) == 0) return ERR_EMPTY;
    int error = data_file_read(file, &sector, sizeof(sector), 0);
    if (error == 0 && checksum_of(&sector) != sector.checksum) error = EDAMAGED;
    if (error != 0) return data_file_result(file, error);

    marks->cluster = sector.cluster;
    marks->peers = MIN_OF(sector.peers, PEER_MAX);
    for (uint32_t id = 1; id <= PEER_MAX; id++)
        marks->transactions[id] = (uint64_t)sector.high[id - 1] << 32 | sector.low[id - 1];
    return ERR_OK;
}

err_t data_marks_write(const struct data_file *file, const struct data_marks *marks)
{
    struct sector sector = { .cluster = marks->cluster, .peers = marks->peers };
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        sector.low[id - 1] = (uint32_t)marks->transactions[id];
        sector.high[id - 1] = (uint16_t)(marks->transactions[id] >> 32);
    }
    sector.checksum = checksum_of(&sector);
    return data_file_result(file, data_file_write_synced(file, &sector, sizeof(sector), 0));
}

/* cluster/live/data_marks.c - encodes the marks. */
#include "cluster/live/data_marks.h"

#include <unistd.h>
#include <xxhash.h>

enum { FORMAT = 1 }; /* format 0 has zeros in `owner` and `voters` */

/* Every format keeps `format` and `checksum` in their places, so that a later format cannot be
 * taken for damage. */
struct sector {
    uint64_t cluster;
    uint16_t peers;
    uint8_t owner, voters;
    uint32_t low[PEER_MAX]; /* the two parts of each number of transactions */
    uint16_t format;
    uint16_t high[PEER_MAX];
    uint64_t checksum;
};
static_assert(offsetof(struct sector, format) == 264, "stored files have the number here");
static_assert(sizeof(struct sector) == 400, "stored files have this length, within one sector");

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

    if (sector.format > FORMAT)
        return err_set(ERR_INPUT,
                       "%s has format %u (expected at most %u); use a later version of Ringside",
                       file->path, sector.format, FORMAT);

    marks->owner = sector.owner == OWNER_OWN_RAFT ? OWNER_OWN_RAFT : OWNER_PROGRAM;
    marks->voters = MIN_OF(sector.voters, PEER_MAX);
    marks->cluster = sector.cluster;
    marks->peers = MIN_OF(sector.peers, PEER_MAX);
    for (uint32_t id = 1; id <= PEER_MAX; id++)
        marks->transactions[id] = (uint64_t)sector.high[id - 1] << 32 | sector.low[id - 1];
    return ERR_OK;
}

err_t data_marks_write(const struct data_file *file, const struct data_marks *marks)
{
    struct sector sector = { .cluster = marks->cluster,
                             .peers = (uint16_t)marks->peers,
                             .owner = (uint8_t)marks->owner,
                             .voters = (uint8_t)marks->voters,
                             .format = FORMAT };
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        sector.low[id - 1] = (uint32_t)marks->transactions[id];
        sector.high[id - 1] = (uint16_t)(marks->transactions[id] >> 32);
    }
    sector.checksum = checksum_of(&sector);
    return data_file_result(file, data_file_write_synced(file, &sector, sizeof(sector), 0));
}

/* tests/node/storage/snapshot_damage_test.c - damages the snapshot files of an open store. Damage
 * is never served, copied or sent (P4), and values are never taken for metadata (SF5). */
#include "base/rng.h"
#include "node/storage/snapshot_file.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/storage/test_snapshots.h"

#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

static struct test_snapshots own, other;
static struct file_layer layer;
static struct rng rng;
static int fd; /* the current snapshot of `own` */
static off_t database_bytes;

static err_t reopen(struct test_snapshots *snapshots)
{
    const struct store_config config = { .directory =
                                             sandbox_path(snapshots == &own ? "own" : "other"),
                                         .cluster = 77,
                                         .layer = &layer };
    test_snapshots_close(snapshots);
    return test_snapshots_open(snapshots, &config);
}

static int write_next(void)
{
    return test_snapshots_write(&own, (struct entry_id){ 1, own.id.last.index + 1 });
}

static void flip(int file, off_t position, uint64_t bit)
{
    uint8_t byte;
    CHECK(pread(file, &byte, 1, position) == 1);
    byte ^= (uint8_t)(1 << bit % 8);
    CHECK(pwrite(file, &byte, 1, position) == 1);
}

static _Atomic bool damages_new_files;
static _Atomic off_t damaged_bit; /* a bit to flip in new files, or 0 */

/* A new file is truncated to its final size just before its checksums are computed. */
static int truncate_and_damage(void *state, int file, uint64_t length)
{
    int error = file_layer_kernel.truncate(state, file, length);
    if (damaged_bit != 0 && length > 0) flip(file, damaged_bit / 8, damaged_bit);
    if (damages_new_files && length > 0) {
        off_t position = (off_t)rng_range(&rng, 0, length - 1);
        flip(file, position, rng_next(&rng));
    }
    return error;
}

/* Write two snapshots, so that the file also contains old versions of pages. */
static int setup(void **state)
{
    sandbox_setup(state);
    layer = file_layer_kernel;
    layer.truncate = truncate_and_damage;
    damages_new_files = false;
    damaged_bit = 0;
    rng_seed(&rng, 1, 2, 3);
    if (reopen(&own) != ERR_OK || reopen(&other) != ERR_OK || write_next() != 0 ||
        write_next() != 0)
        return -1;

    fd = open(sandbox_path("own/snapshot-2"), O_RDWR | O_CLOEXEC);
    database_bytes = lseek(fd, 0, SEEK_END) - SNAPSHOT_FOOTER_BYTES;
    return 0;
}

static int teardown(void **state)
{
    close(fd);
    test_snapshots_close(&own);
    test_snapshots_close(&other);
    return sandbox_teardown(state);
}

/* Return true if the damage is reported. */
static bool read_with_flip(off_t position, uint64_t bit)
{
    flip(fd, position, bit);
    bool is_intact = test_snapshots_check(&own);
    if (!is_intact) assert_contains(err_context(), "own/snapshot-2: damaged");
    flip(fd, position, bit);

    /* LMDB refuses all further reads after some errors */
    if (!is_intact) assert_int_equal(reopen(&own), ERR_OK);
    return !is_intact;
}

/* Each of LMDB's pages begins with flags, a count and offsets. Each offset leads to sizes or to the
 * number of another page. */
static void damaged_structure_gives_no_wrong_answer(void **state)
{
    enum { FLAGS = 10, OFFSETS = 16 };
    UNUSED(state);
    assert_int_equal(reopen(&own), ERR_OK); /* cmocka has replaced the signal handlers */
    for (off_t page = 0; page < database_bytes; page += SUM_PAGE_BYTES) {
        uint16_t node;
        assert_int_equal(pread(fd, &node, sizeof(node), page + OFFSETS), sizeof(node));
        for (int bit = 0; bit < 8 * SHORT_OR_LONG(8, 16); bit++)
            read_with_flip(page + FLAGS + bit / 8, bit);
        for (int bit = 0; node < SUM_PAGE_BYTES && bit < SHORT_OR_LONG(6, 64); bit++)
            read_with_flip(page + node + bit / 8, bit);
    }
    assert_true(test_snapshots_check(&own));
}

static void random_damage_is_not_served_copied_or_sent(void **state)
{
    UNUSED(state);
    int reported = 0;
    assert_int_equal(reopen(&own), ERR_OK);
    for (int i = 0; i < SHORT_OR_LONG(200, 1500); i++) {
        off_t position = (off_t)rng_range(&rng, 0, database_bytes - 1);
        reported += read_with_flip(position, i);

        flip(fd, position, i);
        assert_int_equal(test_snapshots_send(&own, &other, UINT32_MAX), -1);
        err_set(ERR_OK, "no error");
        assert_int_equal(write_next(), EDAMAGED);
        assert_contains(err_context(), "own/snapshot-2: damaged");
        flip(fd, position, i);
    }
    assert_true(reported > 50);
    assert_int_equal(test_snapshots_send(&own, &other, UINT32_MAX), 0);
    assert_true(test_snapshots_check(&other));
}

static void damage_during_a_write_gets_no_valid_checksum(void **state)
{
    UNUSED(state);
    int refused = 0;
    assert_int_equal(reopen(&own), ERR_OK);
    damages_new_files = true;
    for (int i = 0; i < 200; i++) {
        refused += write_next() == EDAMAGED;
        assert_true(test_snapshots_check(&own));
    }
    assert_in_range(refused, 20, 190); /* the other flips have hit unused space */
}

/* Readers ignore most of these bits. A first snapshot has no unused pages. */
static void damaged_structure_gets_no_valid_checksum(void **state)
{
    enum { META_FROM = 92, META_TO = 152, FLAGS = 10, HEAD_BYTES = 16 };
    const struct entry_id first = { 1, 1 };
    const off_t page_bytes = sysconf(_SC_PAGESIZE);
    UNUSED(state);
    assert_int_equal(reopen(&other), ERR_OK);
    for (off_t at = META_FROM; at < META_TO; at++) {
        damaged_bit = 8 * (page_bytes + at);
        assert_int_equal(test_snapshots_write(&other, first), EDAMAGED);
    }

    for (off_t page = 2; page < 8; page++)
        for (off_t at = 0; at < HEAD_BYTES; at = MAX_OF(at + 1, FLAGS)) {
            damaged_bit = 8 * (page * page_bytes + at) + 4;
            assert_int_equal(test_snapshots_write(&other, first), EDAMAGED);
        }
}

static void partial_write_is_reported_with_its_reason(void **state)
{
    struct rlimit old;
    UNUSED(state);
    signal(SIGXFSZ, SIG_IGN);
    getrlimit(RLIMIT_FSIZE, &old);
    setrlimit(RLIMIT_FSIZE, &(struct rlimit){ 5 * SUM_PAGE_BYTES, old.rlim_max });
    int error = test_snapshots_write(&other, (struct entry_id){ 1, 1 });
    setrlimit(RLIMIT_FSIZE, &old);
    assert_int_equal(error, EFBIG);
}

static void truncated_file_is_reported_and_kept(void **state)
{
    UNUSED(state);
    assert_int_equal(reopen(&own), ERR_OK);
    assert_int_equal(ftruncate(fd, 3 * SUM_PAGE_BYTES), 0);
    assert_false(test_snapshots_check(&own));
    assert_int_equal(test_snapshots_send(&own, &other, UINT32_MAX), -1);
    assert_int_equal(write_next(), EDAMAGED);

    assert_int_equal(reopen(&own), ERR_OK);
    assert_int_equal(write_next(), 0); /* this uses the first file */
    assert_int_equal(lseek(fd, 0, SEEK_END), 3 * SUM_PAGE_BYTES);
}

static void damaged_footer_is_reported_but_not_sent(void **state)
{
    UNUSED(state);
    for (size_t at = offsetof(struct snapshot_footer, format); at < sizeof(struct snapshot_footer);
         at++) {
        flip(fd, database_bytes + (off_t)at, at);
        assert_int_equal(test_snapshots_send(&own, &other, UINT32_MAX), 0);
        assert_int_equal(reopen(&own), ERR_STORAGE);
        assert_contains(err_context(), "own/snapshot-2: damaged");
        flip(fd, database_bytes + (off_t)at, at);
        assert_int_equal(reopen(&own), ERR_OK);
    }
}

static void incomplete_file_may_end_like_a_footer(void **state)
{
    UNUSED(state);
    uint8_t real[SNAPSHOT_FOOTER_BYTES], guessed[SNAPSHOT_FOOTER_BYTES] = "ringside state";
    assert_int_equal(pread(fd, real, sizeof(real), database_bytes), sizeof(real));
    int partial = open(sandbox_path("own/snapshot-3"), O_RDWR | O_CLOEXEC);

    assert_int_equal(pwrite(partial, real, sizeof(real), SNAPSHOT_CHUNK_BYTES - sizeof(real)),
                     sizeof(real));
    assert_int_equal(reopen(&own), ERR_OK);
    assert_int_equal(pwrite(partial, guessed, sizeof(guessed), SNAPSHOT_CHUNK_BYTES),
                     sizeof(guessed));
    assert_int_equal(reopen(&own), ERR_OK);
    assert_int_equal(own.id.last.index, 2);
    close(partial);
}

static void snapshot_of_another_cluster_is_refused(void **state)
{
    UNUSED(state);
    const struct store_config config = { .directory = sandbox_path("own"), .cluster = 78 };
    test_snapshots_close(&own);
    assert_int_equal(test_snapshots_open(&own, &config), ERR_STORAGE);
    assert_contains(err_context(), "different cluster");
}

/* A follower becomes the leader during a transfer, and then sends two snapshots itself. */
static void abandoned_transfer_does_not_block_snapshots(void **state)
{
    UNUSED(state);
    struct snapshot_chunk chunk;
    assert_int_equal(test_snapshots_send(&own, &other, 1), 0);
    for (uint32_t i = 1; i <= SNAPSHOTS_SENT_MAX + 3; i++) {
        assert_int_equal(test_snapshots_write(&other, (struct entry_id){ 1, i }), 0);
        if (i <= SNAPSHOTS_SENT_MAX)
            assert_int_equal(
                other.store.read_chunk(other.store.state, i, 0, SNAPSHOT_CHUNK_BYTES, &chunk),
                ERR_OK);
    }
}

int main(void)
{
#define WITH_STORES(test) cmocka_unit_test_setup_teardown(test, setup, teardown)
    const struct CMUnitTest tests[] = {
        WITH_STORES(damaged_structure_gives_no_wrong_answer),
        WITH_STORES(random_damage_is_not_served_copied_or_sent),
        WITH_STORES(damage_during_a_write_gets_no_valid_checksum),
        WITH_STORES(damaged_structure_gets_no_valid_checksum),
        WITH_STORES(partial_write_is_reported_with_its_reason),
        WITH_STORES(truncated_file_is_reported_and_kept),
        WITH_STORES(damaged_footer_is_reported_but_not_sent),
        WITH_STORES(incomplete_file_may_end_like_a_footer),
        WITH_STORES(snapshot_of_another_cluster_is_refused),
        WITH_STORES(abandoned_transfer_does_not_block_snapshots),
    };
    GROUP_TESTS(tests);

    TESTS_IN(LONG_RUN, "damaged_structure_gives_no_wrong_answer");
    TESTS_IN(SHORT_RUN | LONG_RUN, "random_damage_*");
    TESTS_IN(SHORT_RUN, "*");
    return group_run("snapshot_damage");
}

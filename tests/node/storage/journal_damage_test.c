/* tests/node/storage/journal_damage_test.c - tests the journal with power cuts and damaged bytes.
 * An interrupted write is discarded. Damage to completed writes is always detected. */
#include "base/rng.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"
#include "tests/harness/storage/random_saves.h"
#include "tests/harness/storage/test_store.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum { SECTOR = 512, HEADER = 4096, SEGMENT = 128 << 10, COMPLETE = 2048 };

struct image {
    uint8_t *bytes;
    size_t length;
};

static struct image image_read(const char *path)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    struct stat status;
    CHECK(fd >= 0 && fstat(fd, &status) == 0);
    struct image image = { malloc((size_t)status.st_size), (size_t)status.st_size };
    CHECK(image.bytes != NULL);
    CHECK(pread(fd, image.bytes, image.length, 0) == (ssize_t)image.length);
    close(fd);
    return image;
}

static void image_write(const char *path, const struct image *image)
{
    int fd = open(path, O_WRONLY | O_CLOEXEC);
    CHECK(fd >= 0 && ftruncate(fd, (off_t)image->length) == 0);
    CHECK(pwrite(fd, image->bytes, image->length, 0) == (ssize_t)image->length);
    close(fd);
}

/* A journal with small segments, its model, and the path of its file. */
struct bench {
    struct test_store place;
    struct random_saves saves;
    struct disk disk;
    char path[128];
};

static void bench_open(struct bench *bench, uint64_t seed)
{
    struct restart_state found;
    test_store_open(&bench->place, &test_store_modes[0]);
    int fd = memfd_create("journal",
                          MFD_CLOEXEC); /* an in-memory file is much faster than one on disk */
    CHECK(fd >= 0);
    snprintf(bench->path, sizeof(bench->path), "/proc/self/fd/%d", fd);
    bench->place.config.directory = NULL;
    bench->place.config.file_fd = fd;
    bench->place.config.segment_bytes = SEGMENT;
    assert_int_equal(journal_create(&bench->place.config), ERR_OK);
    random_saves_open(&bench->saves, seed);
    bench->disk = test_store_disk(&bench->place, &found);
}

static void bench_shut(struct bench *bench)
{
    if (bench->disk.state != NULL) bench->disk.close(bench->disk.state);
    bench->disk.state = NULL;
}

static void bench_close(struct bench *bench)
{
    bench_shut(bench);
    random_saves_close(&bench->saves);
    test_store_close(&bench->place);
}

static void bench_save(struct bench *bench)
{
    test_store_save(&bench->disk, random_saves_next(&bench->saves));
    random_saves_advance(&bench->saves);
}

/* Reopen the journal and compare it with the model. Return a description of the difference, or
 * NULL. */
static const char *bench_reopen(struct bench *bench)
{
    struct restart_state found;
    struct snapshot_id base = random_saves_base(&bench->saves);
    if (journal_open(&bench->place.config, &bench->disk) != ERR_OK) {
        bench->disk.state = NULL;
        return "refused";
    }
    if (bench->disk.load(bench->disk.state, &base, &found) != ERR_OK) return "refused";
    return random_saves_compare_opened(&bench->saves, &bench->disk, &found);
}

/* ---- flipped bits ---- */

/* The journal is rejected if any single bit of its header or records is flipped. */
static void every_flipped_bit_is_detected(void **state)
{
    UNUSED(state);
    struct bench bench;
    bench_open(&bench, 4);
    for (int i = 0; i < 12; i++) bench_save(&bench);
    bench_shut(&bench);
    struct image image = image_read(bench.path);
    size_t refused = 0, harmless = 0;
    for (size_t bit = 0; bit < image.length * 8; bit++) {
        /* skip the rest of the header page, which is unused */
        if (bit / 8 == 64) bit = COMPLETE * 8ul;
        if (bit / 8 == COMPLETE + 8) bit = HEADER * 8ul;
        if (image.length > HEADER + 1500 && bit / 8 == HEADER + 1500) break;
        image.bytes[bit / 8] ^= (uint8_t)(1 << bit % 8);
        image_write(bench.path, &image);
        image.bytes[bit / 8] ^= (uint8_t)(1 << bit % 8);
        const char *difference = bench_reopen(&bench);
        bench_shut(&bench);
        if (difference == NULL) harmless++;
        else if (strcmp(difference, "refused") == 0) refused++;
        else fail_msg("bit %zu of byte %zu: %s", bit % 8, bit / 8, difference);
    }
    assert_true(refused > 2000);
    assert_true(harmless < refused / 50); /* padding between records */
    image_write(bench.path, &image);
    assert_null(bench_reopen(&bench));
    free(image.bytes);
    bench_close(&bench);
}

/* ---- power cuts ---- */

/* Return the bytes on disk after a power cut during the write that changes `before` to `after`. The
 * disk has stored either a prefix of the write or an arbitrary subset of its sectors. */
static struct image image_cut(const struct image *before, const struct image *after,
                              struct rng *rng)
{
    struct image cut = { calloc(1, after->length), after->length };
    CHECK(cut.bytes != NULL);
    memcpy(cut.bytes, before->bytes, before->length);
    size_t first = HEADER, end = after->length;
    while (first < end && after->bytes[first] == cut.bytes[first]) first++;
    while (end > first && after->bytes[end - 1] == cut.bytes[end - 1]) end--;
    if (rng_chance(rng, 500000)) {
        size_t length = rng_range(rng, 0, end - first);
        memcpy(cut.bytes + first, after->bytes + first, length);
        return cut;
    }
    uint32_t chance = (uint32_t)rng_range(rng, 0, PPM);
    for (size_t at = first / SECTOR * SECTOR; at < end; at += SECTOR)
        if (rng_chance(rng, chance))
            memcpy(cut.bytes + at, after->bytes + at, MIN_OF(SECTOR, after->length - at));
    return cut;
}

/* Simulate a power cut during every third save, and continue with whatever reached the disk. All
 * earlier saves must survive, and the interrupted save must be all-or-nothing. */
static void power_cuts_lose_nothing(void **state)
{
    enum { STEPS = 1500 };
    struct bench bench;
    struct rng rng;
    uint64_t seed = (uint64_t)(uintptr_t)*state, kept = 0, lost = 0;
    bench_open(&bench, seed);
    rng_seed(&rng, seed, 1, 2);
    for (int step = 0; step < STEPS; step++) {
        if (!rng_chance(&rng, 333333)) {
            bench_save(&bench);
            if (!rng_chance(&rng, 100000)) continue;
            uint64_t room = bench.saves.count - bench.saves.released;
            bench.saves.released += rng_range(&rng, 0, room);
            bench.disk.release(bench.disk.state, bench.saves.released);
            continue;
        }
        struct image before = image_read(bench.path);
        test_store_save(&bench.disk, random_saves_next(&bench.saves));
        bench_shut(&bench);
        struct image after = image_read(bench.path), cut = image_cut(&before, &after, &rng);
        image_write(bench.path, &cut);
        const char *difference = bench_reopen(&bench);
        lost += difference == NULL;
        if (difference != NULL) {
            char context[256];
            snprintf(context, sizeof(context), "%s", err_context());
            bench_shut(&bench);
            random_saves_advance(&bench.saves);
            difference = bench_reopen(&bench);
            if (difference != NULL)
                fail_msg("seed %d step %d: %s (%s)", (int)seed, step, difference, context);
            kept++;
        }
        free(before.bytes);
        free(after.bytes);
        free(cut.bytes);
    }
    assert_true(kept > 20);
    assert_true(lost > 20);
    assert_true(bench.saves.count > 1000);
    bench_close(&bench);
}

/* Damage random bytes in a journal whose segments were reused several times. The journal must be
 * rejected, unless the damaged records are no longer needed. */
static void damage_never_changes_the_log(void **state)
{
    UNUSED(state);
    struct bench bench;
    struct rng rng;
    size_t refused = 0, harmless = 0;
    bench_open(&bench, 9);
    rng_seed(&rng, 9, 1, 2);
    for (int step = 0; step < 1000; step++) {
        bench_save(&bench);
        if (step % 50 != 0 || bench.saves.count < 100 + bench.saves.released) continue;
        bench.saves.released = bench.saves.count - 50;
        bench.disk.release(bench.disk.state, bench.saves.released);
    }
    bench_shut(&bench);
    struct image image = image_read(bench.path);
    assert_true(image.length > 2 * SEGMENT);
    for (int i = 0; i < 1000; i++) {
        size_t at = HEADER + rng_range(&rng, 0, image.length - HEADER - 1);
        size_t length = MIN_OF(image.length - at, rng_chance(&rng, 500000) ? 1 : SECTOR);
        struct image damaged = { malloc(image.length), image.length };
        CHECK(damaged.bytes != NULL);
        memcpy(damaged.bytes, image.bytes, image.length);
        for (size_t k = 0; k < length; k++) damaged.bytes[at + k] ^= 0x10;
        image_write(bench.path, &damaged);
        const char *difference = bench_reopen(&bench);
        bench_shut(&bench);
        if (difference == NULL) harmless++;
        else if (strcmp(difference, "refused") == 0) refused++;
        else fail_msg("byte %zu: %s", at, difference);
        free(damaged.bytes);
    }
    assert_true(refused > 50);
    assert_true(harmless > 50);
    free(image.bytes);
    bench_close(&bench);
}

int main(void)
{
    static char names[4][64];
    group_add("every flipped bit is detected", every_flipped_bit_is_detected, NULL);
    for (uintptr_t seed = 1; seed <= COUNT(names); seed++) {
        snprintf(names[seed - 1], sizeof(names[0]), "power cuts lose nothing (seed %d)", (int)seed);
        group_add(names[seed - 1], power_cuts_lose_nothing, (void *)seed);
    }
    group_add("damage never changes the log", damage_never_changes_the_log, NULL);

    TESTS_IN(LONG_RUN, "every flipped bit is detected", "*(seed [!1])");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("journal damage");
}

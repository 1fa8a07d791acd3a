/* tests/node/storage/snapshot_store_test.c - a peer's snapshots contain what was written, even
 * after an interrupted write, and other peers can install them. */
#include "base/rng.h"
#include "node/storage/snapshot_store.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"
#include "tests/harness/storage/test_store.h"

#include <errno.h>
#include <fcntl.h>
#include <semaphore.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { KEYS = 400, VALUE_BYTES_MAX = 20000 };

/* ---- a model: each key has a version, which determines its value ---- */

struct model {
    uint32_t versions[KEYS]; /* 0 if the record does not exist */
    uint64_t index;          /* index of the last entry that the snapshot covers */
    struct rng rng;
};

static uint32_t key_write(uint8_t *key, uint32_t number)
{
    uint32_t length = 1 + number % 300;
    memset(key, 'x', length);
    key[0] = number % 2 == 0 ? 'k' : 's';
    memcpy(key + length, &number, sizeof(number));
    return length + sizeof(number);
}

static uint32_t value_write(uint8_t *value, uint32_t number, uint32_t version)
{
    uint32_t length = number % 50 == 0 ? VALUE_BYTES_MAX : version * 7 % 100;
    memset(value, (int)(number ^ version), length);
    return length;
}

struct step { /* changes to the model that go into the store's next snapshot */
    struct model *model;
    uint32_t versions[KEYS]; /* UINT32_MAX if the record does not change */
    uint32_t next;
    uint8_t key[512], values[KEYS][VALUE_BYTES_MAX];
};

static void step_restart(void *context)
{
    ((struct step *)context)->next = 0;
}

static bool step_next(void *context, struct snapshot_record *record)
{
    struct step *step = context;
    while (step->next < KEYS && step->versions[step->next] == UINT32_MAX) step->next++;
    if (step->next == KEYS) return false;
    uint32_t number = step->next++, version = step->versions[number];
    uint8_t *value = step->values[number];
    *record = (struct snapshot_record){ .key = step->key,
                                        .value = value,
                                        .key_bytes = key_write(step->key, number),
                                        .value_bytes = value_write(value, number, version),
                                        .deleted = version == 0 };
    return true;
}

static void step_choose(struct step *step, struct model *model)
{
    step->model = model;
    uint32_t chance = (uint32_t)rng_range(&model->rng, 0, PPM / 2);
    for (uint32_t i = 0; i < KEYS; i++) {
        bool changes = rng_chance(&model->rng, chance);
        step->versions[i] = changes ? (uint32_t)rng_range(&model->rng, 0, 5) : UINT32_MAX;
    }
}

static void step_apply(const struct step *step)
{
    for (uint32_t i = 0; i < KEYS; i++)
        if (step->versions[i] != UINT32_MAX) step->model->versions[i] = step->versions[i];
    step->model->index++;
}

/* ---- a store ---- */

struct bench {
    struct test_store place;
    struct snapshots snapshots;
    struct snapshot_id id;
    sem_t ready;
};

static void on_ready(void *context)
{
    sem_post(context);
}

static struct snapshot_id id_of(uint64_t index)
{
    return (struct snapshot_id){ { index == 0 ? 0 : 1 + index / 10, index }, index * 77 };
}

static err_t bench_load(struct bench *bench)
{
    sem_init(&bench->ready, 0, 0);
    err_t err =
        snapshot_store_open(&bench->place.config, on_ready, &bench->ready, &bench->snapshots);
    if (err != ERR_OK) return err;
    err = bench->snapshots.load(bench->snapshots.state, &bench->id);
    if (err != ERR_OK) bench->snapshots.close(bench->snapshots.state);
    return err;
}

static void bench_open(struct bench *bench, const struct test_store_mode *mode)
{
    test_store_open(&bench->place, mode);
    CHECK(bench_load(bench) == ERR_OK);
}

static void bench_close(struct bench *bench)
{
    bench->snapshots.close(bench->snapshots.state);
    test_store_close(&bench->place);
}

static struct snapshot_result bench_wait(struct bench *bench)
{
    struct snapshot_result result;
    while (sem_wait(&bench->ready) != 0) continue;
    CHECK(bench->snapshots.poll(bench->snapshots.state, &result));
    return result;
}

static int bench_write(struct bench *bench, struct step *step)
{
    struct snapshot_id id = id_of(step->model->index + 1);
    struct snapshot_changes changes = { step, step_next, step_restart };
    bench->snapshots.write(bench->snapshots.state, &id, &changes);
    struct snapshot_result result = bench_wait(bench);
    CHECK(result.job == SNAPSHOT_WRITTEN);
    return result.error;
}

static bool count_record(void *context, const struct snapshot_record *record)
{
    UNUSED(record);
    ++*(uint32_t *)context;
    return true;
}

/* Compare the store's records with the model. Return a description of the difference, or NULL. */
static const char *difference(const struct bench *bench, const struct model *model)
{
    static uint8_t value[VALUE_BYTES_MAX];
    uint8_t key[512];
    uint32_t existing = 0, listed = 0;
    const struct snapshots *snapshots = &bench->snapshots;
    for (uint32_t i = 0; i < KEYS; i++) {
        struct snapshot_record record;
        bool found;
        uint32_t key_bytes = key_write(key, i);
        if (snapshots->find(snapshots->state, key, key_bytes, &record, &found) != ERR_OK)
            return "damaged";
        if (found != (model->versions[i] != 0)) return found ? "deleted record" : "missing record";
        if (!found) continue;
        existing++;
        uint32_t value_bytes = value_write(value, i, model->versions[i]);
        if (record.value_bytes != value_bytes) return "length";
        if (memcmp(record.value, value, value_bytes) != 0) return "value";
    }
    if (snapshots->list(snapshots->state, 'k', count_record, &listed) != ERR_OK ||
        snapshots->list(snapshots->state, 's', count_record, &listed) != ERR_OK)
        return "damaged";
    return listed == existing ? NULL : "number of records";
}

static const char *reopened_difference(struct bench *bench, const struct model *model)
{
    bench->snapshots.close(bench->snapshots.state);
    CHECK(bench_load(bench) == ERR_OK);
    struct snapshot_id id = id_of(model->index);
    if (memcmp(&bench->id, &id, sizeof(id)) != 0) return "position";
    return difference(bench, model);
}

static void add_bytes(void *context, uint64_t bytes)
{
    *(uint64_t *)context += bytes;
}

/* ---- snapshots ---- */

static void snapshots_survive_reopening(void **state)
{
    static struct step step;
    struct bench bench;
    struct model model = { 0 };
    uint64_t read_bytes = 0;
    struct read_progress progress = { add_bytes, &read_bytes };
    bench_open(&bench, *state);
    bench.place.config.progress = &progress;
    rng_seed(&model.rng, 1, 2, 3);
    assert_null(difference(&bench, &model));
    for (int i = 0; i < 40; i++) {
        step_choose(&step, &model);
        assert_int_equal(bench_write(&bench, &step), 0);
        step_apply(&step);
        assert_null(difference(&bench, &model));
        if (i % 5 == 0) assert_null(reopened_difference(&bench, &model));
    }
    assert_true(read_bytes > 0); /* the store reports progress during startup */
    model.versions[7]++;         /* the comparison must find this difference */
    assert_non_null(difference(&bench, &model));
    bench_close(&bench);
}

/* Snapshots shrink again once most records are deleted. */
static void deleted_records_take_no_space(void **state)
{
    static struct step step;
    struct bench bench;
    struct model model = { 0 };
    bench_open(&bench, *state);
    const struct snapshots *snapshots = &bench.snapshots;
    uint64_t largest = 0;
    for (uint32_t version = 6; version > 0; version--) {
        step.model = &model;
        for (uint32_t i = 0; i < KEYS; i++) step.versions[i] = version > 4 ? version : 0;
        step.versions[1] = version;
        assert_int_equal(bench_write(&bench, &step), 0);
        step_apply(&step);
        assert_null(difference(&bench, &model));
        largest = MAX_OF(largest, snapshots->size(snapshots->state));
    }
    assert_true(snapshots->size(snapshots->state) < largest / 4);
    assert_null(reopened_difference(&bench, &model));
    bench_close(&bench);
}

/* ---- transfers ---- */

/* Send the chunk at `offset` from one store to another. If `damage` is true, change a byte of it.
 * Return the receiver's result. */
static struct snapshot_result transfer(struct bench *from, struct bench *to, uint64_t offset,
                                       bool damage)
{
    struct snapshot_chunk chunk;
    static uint8_t bytes[SNAPSHOT_CHUNK_BYTES];
    if (offset == 0) from->snapshots.end_sending(from->snapshots.state, 2);

    /* most chunks begin and end in the middle of a page */
    uint32_t spare_units = (uint32_t)((offset / SNAPSHOT_CHUNK_UNIT + 63) % 64);
    uint32_t max_bytes = SNAPSHOT_CHUNK_BYTES - spare_units * SNAPSHOT_CHUNK_UNIT;
    CHECK(from->snapshots.read_chunk(from->snapshots.state, 2, offset, max_bytes, &chunk) ==
          ERR_OK);
    CHECK(chunk.offset == offset);
    memcpy(bytes, chunk.bytes, chunk.length);
    if (damage) bytes[chunk.length / 2] ^= 4;
    to->snapshots.receive(to->snapshots.state, &chunk.id, offset, bytes, chunk.length,
                          chunk.is_last);
    return bench_wait(to);
}

/* The sender writes snapshots during a transfer, but the receiver installs the sender's state as of
 * the first chunk (P3). Some transfers start over, and some chunks are damaged. */
static void snapshots_are_installed(void **state)
{
    static struct step step;
    struct bench from, to;
    struct model model = { 0 }, sent = { 0 }, installed = { 0 };
    uint64_t offset = 0, installations = 0, refusals = 0;
    bench_open(&from, *state);
    bench_open(&to, *state);
    rng_seed(&model.rng, 5, 2, 3);

    /* larger pages make a snapshot longer, so that fewer transfers end undisturbed */
    for (int i = 0; i < 300 || (installations <= 10 && i < 10000); i++) {
        if (i == 0 || rng_chance(&model.rng, PPM / 4)) {
            step_choose(&step, &model);
            assert_int_equal(bench_write(&from, &step), 0);
            step_apply(&step);
        }
        /* occasionally restart the transfer, as a newly elected leader would */
        if (rng_chance(&model.rng, PPM / 20)) offset = 0;
        if (offset == 0) sent = model;
        bool damage = rng_chance(&model.rng, PPM / 10);
        struct snapshot_result result = transfer(&from, &to, offset, damage);
        offset = result.error == 0 && result.job == SNAPSHOT_CHUNK_RECEIVED ? result.offset : 0;
        refusals += result.error != 0;
        if (result.error == 0 && result.job == SNAPSHOT_INSTALLED) {
            installed = sent;
            installations++;
        }
        assert_null(difference(&to, &installed));
        if (i % 30 == 0) assert_null(reopened_difference(&to, &installed));
        if (i % 30 == 0) offset = 0;
    }
    assert_true(installations > 10);
    assert_true(refusals > 3);
    assert_null(difference(&from, &model));
    bench_close(&from);
    bench_close(&to);
}

/* A new snapshot is not written while all files are in use, because files that are being sent must
 * not change (SS1). */
static void new_snapshot_waits_for_a_free_file(void **state)
{
    static struct step step;
    struct bench bench;
    struct model model = { 0 };
    struct snapshot_chunk chunk;
    uint32_t written = 0;
    UNUSED(state);
    bench_open(&bench, &test_store_modes[0]);
    rng_seed(&model.rng, 6, 2, 3);
    const struct snapshots *snapshots = &bench.snapshots;
    assert_int_equal(snapshots->read_chunk(snapshots->state, 1, 0, SNAPSHOT_CHUNK_BYTES, &chunk),
                     ERR_EMPTY);
    for (;; written++) {
        step_choose(&step, &model);
        int why = bench_write(&bench, &step);
        if (why == EBUSY) break;
        assert_int_equal(why, 0);
        step_apply(&step);
        assert_int_equal(
            snapshots->read_chunk(snapshots->state, written + 1, 0, SNAPSHOT_CHUNK_BYTES, &chunk),
            ERR_OK);
        assert_int_equal(chunk.id.last.index, model.index);
    }
    assert_int_equal(written, SNAPSHOT_FILES);
    assert_null(difference(&bench, &model));
    snapshots->end_sending(snapshots->state, 1);
    assert_int_equal(bench_write(&bench, &step), 0);
    step_apply(&step);
    assert_null(difference(&bench, &model));
    assert_int_equal(snapshots->read_chunk(snapshots->state, 1, 1, SNAPSHOT_CHUNK_BYTES, &chunk),
                     ERR_EMPTY);
    bench_close(&bench);
}

/* ---- crashes and damage ---- */

struct writer {
    struct bench *bench;
    struct model *model;
    int report;
};

static const char *write_for_ever(void *context)
{
    static struct step step;
    struct writer *writer = context;
    TRY(bench_load(writer->bench) == ERR_OK);
    for (;;) {
        step_choose(&step, writer->model);
        TRY(bench_write(writer->bench, &step) == 0);
        step_apply(&step);
        TRY(write(writer->report, &writer->model->index, 8) == 8);
    }
}

/* No matter when the process is killed, the store contains the last finished snapshot or the next
 * one (P1). */
static void killed_process_leaves_a_complete_snapshot(void **state)
{
    static struct step step;
    struct bench bench;
    struct model model = { 0 };
    struct rng times;
    uint64_t done = 0;
    bench_open(&bench, *state);
    rng_seed(&model.rng, 8, 2, 3);
    rng_seed(&times, 8, 2, 4);
    for (int incarnation = 0; incarnation < 25; incarnation++) {
        int ends[2];
        uint64_t target = model.index + 1 + rng_next(&times) % 5;
        struct writer writer = { &bench, &model, -1 };
        bench.snapshots.close(bench.snapshots.state);
        assert_int_equal(pipe(ends), 0);
        writer.report = ends[1];
        pid_t pid = child_begin(write_for_ever, &writer);
        close(ends[1]);
        while (read(ends[0], &done, sizeof(done)) == sizeof(done) && done < target) continue;
        uint64_t until_ns = real_now_ns() + rng_next(&times) % (2 * NS_PER_MS);
        while (real_now_ns() < until_ns) continue;
        assert_true(child_kill(pid));
        while (read(ends[0], &done, sizeof(done)) == sizeof(done)) continue;
        close(ends[0]);
        assert_int_equal(bench_load(&bench), ERR_OK);
        assert_in_range(bench.id.last.index, done, done + 1);
        /* Apply the child's changes to the model. The same random numbers produce the same
         * changes. */
        while (model.index < bench.id.last.index) {
            step_choose(&step, &model);
            step_apply(&step);
        }
        assert_null(difference(&bench, &model));
    }
    bench_close(&bench);
}

/* The store detects a random bit flip in a snapshot file, unless the bit lies outside all
 * records. */
static void flipped_bits_are_detected(void **state)
{
    static struct step step;
    struct bench bench;
    struct model model = { 0 };
    uint32_t detected = 0;
    UNUSED(state);
    bench_open(&bench, &test_store_modes[0]);
    rng_seed(&model.rng, 9, 2, 3);
    step.model = &model;
    for (uint32_t i = 0; i < KEYS; i++) step.versions[i] = i % 6;
    assert_int_equal(bench_write(&bench, &step), 0);
    step_apply(&step);
    char path[128];
    snprintf(path, sizeof(path), "%s/snapshot-1", bench.place.directory);
    int fd = open(path, O_RDWR | O_CLOEXEC);
    assert_true(fd >= 0);
    off_t length = lseek(fd, 0, SEEK_END);
    for (uint32_t i = 0; i < 500; i++) {
        uint8_t byte, changed;
        off_t at = i < 128 ? (off_t)i : (off_t)(rng_next(&model.rng) % (uint64_t)length);
        bench.snapshots.close(bench.snapshots.state);
        assert_int_equal(pread(fd, &byte, 1, at), 1);
        changed = (uint8_t)(byte ^ 1 << i % 8);
        assert_int_equal(pwrite(fd, &changed, 1, at), 1);
        const char *what = "damaged";
        if (bench_load(&bench) == ERR_OK) {
            what = difference(&bench, &model);
            bench.snapshots.close(bench.snapshots.state);
        }
        if (what != NULL && strcmp(what, "damaged") != 0) fail_msg("byte %d: %s", (int)at, what);
        detected += what != NULL;
        assert_int_equal(pwrite(fd, &byte, 1, at), 1);
        assert_int_equal(bench_load(&bench), ERR_OK);
    }
    assert_true(detected > 400);
    close(fd);
    bench_close(&bench);
}

int main(void)
{
    group_add_in_modes("a restarted store finds its snapshot", snapshots_survive_reopening);
    group_add_in_modes("deleted records take no space", deleted_records_take_no_space);
    group_add_in_modes("snapshots are installed", snapshots_are_installed);
    group_add("files that are being sent are not overwritten", new_snapshot_waits_for_a_free_file,
              NULL);
    group_add_in_modes("a killed process leaves a complete snapshot behind",
                       killed_process_leaves_a_complete_snapshot);
    group_add("flipped bits are detected", flipped_bits_are_detected, NULL);

    TESTS_IN(LONG_RUN, "*(disk, unnamed file)", "*(process, directory)");
    TESTS_IN(SHORT_RUN, "a restarted store *", "deleted records *", "files that *",
             "flipped bits *");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("snapshot store");
}

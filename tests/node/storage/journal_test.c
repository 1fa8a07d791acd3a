/* tests/node/storage/journal_test.c - saved entries can be read back, and space from released
 * entries is reused. See also tests/node/storage/journal_damage_test.c,
 * tests/node/storage/journal_refusal_test.c and tests/node/storage/journal_crash_test.c. */
#include "node/storage/journal_internal.h"
#include "tests/harness/group.h"
#include "tests/harness/skip.h"
#include "tests/harness/storage/random_saves.h"
#include "tests/harness/storage/test_store.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define SANITIZED 1
#elif defined(__has_feature)
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
#define SANITIZED 1
#endif
#endif
#ifndef SANITIZED
#define SANITIZED 0
#endif

static struct test_store place;
static struct disk disk;
static struct restart_state found; /* state returned by the last call to `load` */

static void open_store(const struct test_store_mode *mode)
{
    test_store_open(&place, mode);
    disk = test_store_disk(&place, &found);
}

static void reopen_store(void)
{
    disk.close(disk.state);
    disk = test_store_disk(&place, &found);
}

/* Reopen the store, simulating a restart with a snapshot whose last entry is `last`. */
static err_t reopen_after_snapshot(struct entry_id last)
{
    disk.close(disk.state);
    assert_int_equal(journal_open(&place.config, &disk), ERR_OK);
    return disk.load(disk.state, &(struct snapshot_id){ .last = last }, &found);
}

static void close_store(void)
{
    disk.close(disk.state);
    test_store_close(&place);
}

/* ---- saved data can be read again ---- */

static void reopening_finds_what_was_saved(void **state)
{
    struct random_saves saves;
    test_store_open(&place, *state);
    random_saves_open(&saves, 1);
    for (int run = 0; run < 8; run++) {
        disk = test_store_disk(&place, &found);
        assert_null(random_saves_compare_opened(&saves, &disk, &found));
        for (int i = 0; i < 60; i++) {
            test_store_save(&disk, random_saves_next(&saves));
            random_saves_advance(&saves);
        }
        assert_null(random_saves_compare(&saves, &disk));
        disk.close(disk.state);
    }
    assert_true(saves.count > 0);
    random_saves_close(&saves);
    test_store_close(&place);
}

/* Sanity-check the model comparison: it must fail if the disk is one save behind or ahead of the
 * model. */
static void comparison_detects_a_difference(void **state)
{
    UNUSED(state);
    struct random_saves saves;
    random_saves_open(&saves, 3);
    open_store(&test_store_modes[0]);
    uint64_t seen = 0, changes = 0;
    for (int i = 0; i < 100; i++) {
        const struct disk_save *next = random_saves_next(&saves);
        changes += next->count > 0 || next->truncate_from != 0;
        test_store_save(&disk, next);
        seen += random_saves_compare(&saves, &disk) != NULL;
        random_saves_advance(&saves);
        assert_null(random_saves_compare(&saves, &disk));
    }
    assert_int_equal(seen, changes);
    random_saves_close(&saves);
    close_store();
}

static struct cut_row {
    const char *name;
    uint64_t before, truncate_from, count, after;
} cut_rows[] = {
    { "append to an empty log", 0, 0, 2, 2 },
    { "append", 5, 0, 2, 7 },
    { "truncate the tail", 5, 4, 0, 3 },
    { "truncate the whole log", 5, 1, 0, 0 },
    { "truncate the log, then append fewer entries", 5, 3, 1, 3 },
    { "truncate the log, then append more entries", 5, 3, 9, 11 },
    { "truncate the whole log, then append entries", 5, 1, 3, 3 },
    { "truncate past the end", 5, 6, 1, 6 },
    { "truncate far past the end", 5, 99, 0, 5 },
    { "truncate an empty log", 0, 1, 1, 1 },
    { "save nothing", 5, 0, 0, 5 },
};

static bool check_term(void *context, uint64_t index, const struct entry *entry)
{
    const struct cut_row *row = context;
    bool old = index <= row->before && (row->truncate_from == 0 || index < row->truncate_from);
    return entry->term == (old ? 3 : 4) && entry->bytes == 5 && entry->data[4] == 'x';
}

static void save_truncates_and_appends(void **state)
{
    struct cut_row *row = *state;
    open_store(&test_store_modes[0]);
    test_store_fill(&disk, 1, row->before, 3, 5);
    struct entry entries[16];
    for (size_t i = 0; i < COUNT(entries); i++)
        entries[i] = (struct entry){ 4, ENTRY_OPAQUE, 5, (const uint8_t *)"xxxxx" };
    test_store_save(&disk, &(struct disk_save){ .has_term_and_vote = true,
                                                .term = 4,
                                                .truncate_from = row->truncate_from,
                                                .first_index = row->after - row->count + 1,
                                                .entries = entries,
                                                .count = (uint32_t)row->count });
    test_store_save(&disk, &(struct disk_save){
                               .first_index = row->after + 1, .entries = entries, .count = 1 });
    reopen_store();
    assert_int_equal(found.first_index, 1);
    assert_int_equal(found.last_index, row->after + 1);
    assert_int_equal(found.term, 4);
    assert_int_equal(disk.read(disk.state, 1, row->after + 1, check_term, row), ERR_OK);
    close_store();
}

static bool count_to_three(void *context, uint64_t index, const struct entry *entry)
{
    uint64_t *last = context;
    UNUSED(entry);
    *last = index;
    return index < 3;
}

static void failed_read_is_not_reported_as_damage(void **state)
{
    UNUSED(state);
    uint64_t last = 0;
    open_store(&test_store_modes[0]);
    test_store_fill(&disk, 1, 10, 1, 5);
    int unreadable = open("/dev/null", O_WRONLY);
    dup2(unreadable, ((struct journal *)disk.state)->file.fd);
    close(unreadable);
    assert_int_equal(disk.read(disk.state, 1, 1, count_to_three, &last), ERR_STORAGE);
    assert_non_null(strstr(err_context(), strerror(EBADF)));
    close_store();
}

static void read_returns_a_range_of_entries(void **state)
{
    UNUSED(state);
    uint64_t last = 0;
    open_store(&test_store_modes[0]);
    assert_int_equal(disk.read(disk.state, 1, 1, count_to_three, &last), ERR_CORRUPT);
    test_store_fill(&disk, 1, 10, 1, 5);
    assert_int_equal(disk.read(disk.state, 1, 10, count_to_three, &last), ERR_OK);
    assert_int_equal(last, 3); /* the callback stopped the read by returning false for entry 3 */
    assert_int_equal(disk.read(disk.state, 2, 2, count_to_three, &last), ERR_OK);
    assert_int_equal(last, 2);
    last = 0;
    assert_int_equal(disk.read(disk.state, 11, 12, count_to_three, &last), ERR_CORRUPT);
    char expected[128];
    snprintf(expected, sizeof(expected), "%s/log: damaged: entry 11 is missing", place.directory);
    assert_string_equal(err_context(), expected);
    assert_int_equal(last, 0);
    close_store();
}

static bool sum_bytes(void *context, uint64_t index, const struct entry *entry)
{
    uint64_t *sum = context;
    UNUSED(index);
    *sum += entry->bytes;
    return true;
}

/* The largest entries need many segments, even within one commit. */
static void largest_entries_fit(void **state)
{
    uint64_t sum = 0;
    open_store(*state);
    test_store_fill(&disk, 1, 3, 1, ENTRY_BYTES_MAX);
    test_store_fill(&disk, 4, 18, 1, ENTRY_BYTES_MAX);
    assert_int_equal(disk.read(disk.state, 1, 18, sum_bytes, &sum), ERR_OK);
    reopen_store();
    assert_int_equal(found.last_index, 18);
    assert_int_equal(disk.read(disk.state, 1, 18, sum_bytes, &sum), ERR_OK);
    assert_int_equal(sum, 2 * 18ull * ENTRY_BYTES_MAX);
    close_store();
}

static void long_tail_is_truncated_at_once(void **state)
{
    UNUSED(state);
    uint64_t sum = 0;
    open_store(&test_store_modes[0]);
    test_store_fill(&disk, 1, 400000, 1, 64);
    struct entry entry = { 2, ENTRY_NOOP, 0, NULL };
    test_store_save(&disk, &(struct disk_save){ .has_term_and_vote = true,
                                                .term = 2,
                                                .truncate_from = 11,
                                                .first_index = 11,
                                                .entries = &entry,
                                                .count = 1 });
    reopen_store();
    assert_int_equal(found.last_index, 11);
    assert_int_equal(disk.read(disk.state, 1, 11, sum_bytes, &sum), ERR_OK);
    assert_int_equal(sum, 640);
    close_store();
}

static const char *little_address_space(void *context)
{
    int why;
    struct rlimit limit = { 256 << 20, 256 << 20 };
    UNUSED(context);
    TRY(setrlimit(RLIMIT_AS, &limit) == 0);
    disk = test_store_disk(&place, &found);
    struct entry entry = { 1, ENTRY_OPAQUE, 3, (const uint8_t *)"abc" };
    struct disk_save one = {
        .has_term_and_vote = true, .term = 1, .first_index = 1, .entries = &entry, .count = 1
    };
    TRY(disk.write(disk.write_state, &one, &why) == ERR_OK);
    disk.close(disk.state);
    return NULL;
}

static void store_needs_little_address_space(void **state)
{
    UNUSED(state);
    /* the limit would be too low for a sanitizer, which reserves terabytes of address space */
    if (SANITIZED) skip_for_feature("a build without sanitizers");
    test_store_open(&place, &test_store_modes[0]);
    assert_null(child_run(little_address_space, NULL));
    disk = test_store_disk(&place, &found);
    assert_int_equal(found.last_index, 1);
    close_store();
}

/* ---- the file's name ---- */

static void missing_directories_are_created(void **state)
{
    char deep[128];
    test_store_open(&place, *state);
    snprintf(deep, sizeof(deep), "%s/a/b//c/", place.directory);
    place.config.directory = deep;
    place.config.file_fd = -1;
    assert_int_equal(journal_create(&place.config), ERR_OK);
    for (uint64_t run = 0; run < 2; run++) {
        disk = test_store_disk(&place, &found);
        assert_int_equal(found.last_index, run);
        test_store_fill(&disk, run + 1, run + 1, 1, 5);
        disk.close(disk.state);
    }
    test_store_close(&place);
}

/* If a peer is killed while creating its log, it can start over, no matter how many bytes it had
 * written. */
static void interrupted_creation_is_repeated(void **state)
{
    UNUSED(state);
    char path[128];
    test_store_open(&place, &test_store_modes[0]);
    snprintf(path, sizeof(path), "%s/log", place.directory);
    for (off_t length = 0; length <= 4096; length += 512) {
        assert_int_equal(truncate(path, length), 0);
        assert_int_equal(journal_create(&place.config), ERR_OK);
        disk = test_store_disk(&place, &found);
        assert_int_equal(found.last_index, 0);
        disk.close(disk.state);
    }
    disk = test_store_disk(&place, &found);
    test_store_fill(&disk, 1, 1, 1, 5);
    disk.close(disk.state);
    /* an existing log is not replaced */
    assert_int_equal(journal_create(&place.config), ERR_STORAGE);
    disk = test_store_disk(&place, &found);
    assert_int_equal(found.last_index, 1);
    close_store();
}

/* ---- released entries ---- */

static uint64_t file_bytes(void)
{
    struct stat status;
    char path[128];
    snprintf(path, sizeof(path), "%s/log", place.directory);
    int result =
        place.config.file_fd >= 0 ? fstat(place.config.file_fd, &status) : stat(path, &status);
    assert_int_equal(result, 0);
    return (uint64_t)status.st_size;
}

static void add_bytes(void *context, uint64_t bytes)
{
    *(uint64_t *)context += bytes;
}

/* A peer reports progress during startup. Otherwise, the supervisor would give up on a peer with a
 * long log. */
static void starting_store_reports_its_progress(void **state)
{
    uint64_t read_bytes = 0;
    struct read_progress progress = { add_bytes, &read_bytes };
    open_store(*state);
    test_store_fill(&disk, 1, 10000, 1, 1000);
    place.config.progress = &progress;
    reopen_store();
    assert_in_range(read_bytes, file_bytes() / 2, 4 * file_bytes());
    close_store();
}

/* Repeatedly release all entries except the newest ones. The file must not grow without limit, and
 * a restart must find the entries that were not released. */
static void released_space_is_reused(void **state)
{
    enum { STEP = 3000, KEPT = 1000, STEPS = 60 };
    uint64_t early = 0;
    open_store(*state);
    for (uint64_t i = 1; i <= STEPS; i++) {
        uint64_t last = i * STEP;
        test_store_fill(&disk, last - STEP + 1, last, i, 1000);
        disk.release(disk.state, last - KEPT);
        if (i == 10) early = file_bytes();
        if (i % 20 != 7) continue;
        uint64_t sum = 0;
        assert_int_equal(reopen_after_snapshot((struct entry_id){ i, last - KEPT }), ERR_OK);
        assert_int_equal(found.first_index, last - KEPT + 1);
        assert_int_equal(found.last_index, last);
        assert_int_equal(found.term, i);
        assert_int_equal(disk.read(disk.state, found.first_index, last, sum_bytes, &sum), ERR_OK);
        assert_int_equal(sum, KEPT * 1000);
    }
    assert_int_equal(file_bytes(), early);
    close_store();
}

/* Each row opens a log with entries 1 to 10 from term 3 and entries 11 to 20 from term 4. The
 * snapshot ends with the row's entry. */
static struct base_row {
    const char *name;
    struct entry_id base;
    uint64_t last; /* expected last index */
} base_rows[] = {
    { "the log continues after the snapshot", { 3, 5 }, 20 },
    { "the snapshot and the log end with the same entry", { 4, 20 }, 20 },
    { "the log is dropped if it ends before the snapshot", { 4, 21 }, 21 },
    { "the log is dropped if its term differs from the snapshot's", { 4, 7 }, 7 },
    { "the log is dropped if the snapshot has an older term", { 3, 12 }, 12 },
};

static void log_is_kept_only_if_it_matches_the_snapshot(void **state)
{
    const struct base_row *row = *state;
    uint64_t sum = 0;
    open_store(&test_store_modes[0]);
    test_store_fill(&disk, 1, 10, 3, 1);
    test_store_fill(&disk, 11, 20, 4, 1);
    for (uint64_t run = 0; run < 4; run++) {
        assert_int_equal(reopen_after_snapshot(row->base), ERR_OK);
        assert_int_equal(found.first_index, row->base.index + 1);
        assert_int_equal(found.last_index, row->last + (run > 1 ? run - 1 : 0));
        if (run > 0) test_store_fill(&disk, found.last_index + 1, found.last_index + 1, 5, 1);
    }
    assert_int_equal(disk.read(disk.state, row->base.index + 1, row->last + 3, sum_bytes, &sum),
                     ERR_OK);
    assert_int_equal(sum, row->last + 3 - row->base.index);
    close_store();
}

/* After a peer has installed a snapshot, its log continues with the next entry, even if the old log
 * was shorter. */
static void save_past_the_end_replaces_the_log(void **state)
{
    struct entry entry = { 5, ENTRY_OPAQUE, 1, (const uint8_t *)"a" };
    uint64_t sum = 0;
    open_store(*state);
    test_store_fill(&disk, 1, 10, 3, 1);
    test_store_save(
        &disk, &(struct disk_save){ .has_term_and_vote = true, .term = 5, .first_index = 101 });
    assert_int_equal(disk.read(disk.state, 10, 10, sum_bytes, &sum), ERR_CORRUPT);
    test_store_save(&disk,
                    &(struct disk_save){ .first_index = 101, .entries = &entry, .count = 1 });
    assert_int_equal(reopen_after_snapshot((struct entry_id){ 4, 100 }), ERR_OK);
    assert_int_equal(found.last_index, 101);
    assert_int_equal(reopen_after_snapshot((struct entry_id){ 4, 99 }), ERR_STORAGE);
    assert_int_equal(reopen_after_snapshot((struct entry_id){ 3, 10 }), ERR_STORAGE);
    assert_non_null(strstr(err_context(),
                           "damaged: the log begins with entry 101, but the snapshot "
                           "ends with entry 10"));
    close_store();
}

/* The old log is longer than the installed snapshot, and its entry 10 differs from the one in the
 * snapshot. A restart must keep the entries after the snapshot. */
static void installed_snapshot_replaces_a_longer_log(void **state)
{
    struct entry entry = { 5, ENTRY_OPAQUE, 1, (const uint8_t *)"a" };
    open_store(*state);
    test_store_fill(&disk, 1, 20, 1, 1);
    disk.release(disk.state, 10);
    test_store_save(
        &disk, &(struct disk_save){
                   .has_term_and_vote = true, .term = 5, .truncate_from = 11, .first_index = 11 });
    test_store_save(&disk, &(struct disk_save){ .first_index = 11, .entries = &entry, .count = 1 });
    assert_int_equal(reopen_after_snapshot((struct entry_id){ 4, 10 }), ERR_OK);
    assert_int_equal(found.last_index, 11);
    close_store();
}

/* ---- lost writes ---- */

static int log_fd(void)
{
    return ((struct journal *)disk.state)->file.fd;
}

/* Append two entries, each in its own record. The header does not count this transaction. */
static void save_unsynced(uint64_t term)
{
    static const uint8_t data[40000];
    const struct entry entry = { term, ENTRY_OPAQUE, sizeof(data), data };
    const struct entry entries[] = { entry, entry };
    test_store_save(&disk, &(struct disk_save){ .has_term_and_vote = true,
                                                .skip_sync = true,
                                                .term = term,
                                                .entries = entries,
                                                .count = COUNT(entries) });
}

static void lose_first_record(void)
{
    static const uint8_t zeros[512];
    assert_int_equal(pwrite(log_fd(), zeros, sizeof(zeros), JOURNAL_HEADER_BYTES), sizeof(zeros));
}

static void halves_of_two_torn_writes_are_not_joined(void **state)
{
    static uint8_t old[50000];
    UNUSED(state);
    open_store(&test_store_modes[0]);
    save_unsynced(1);
    const struct record_location second = ((struct journal *)disk.state)->records.items[1];
    assert_int_equal(pread(log_fd(), old, second.bytes, (off_t)second.position), second.bytes);
    lose_first_record();
    assert_int_equal(reopen_after_snapshot((struct entry_id){ 0 }), ERR_OK);

    save_unsynced(2);
    assert_int_equal(pwrite(log_fd(), old, second.bytes, (off_t)second.position), second.bytes);
    reopen_store();
    assert_int_equal(found.last_index, 0);
    close_store();
}

/* After a power failure, the header's count of transactions can be too low. */
static void later_transaction_reveals_a_lost_one(void **state)
{
    UNUSED(state);
    open_store(&test_store_modes[0]);
    save_unsynced(1);
    save_unsynced(1);
    lose_first_record();
    assert_int_equal(reopen_after_snapshot((struct entry_id){ 0 }), ERR_STORAGE);
    close_store();
}

static void log_just_below_its_mark_is_refused(void **state)
{
    static _Atomic uint64_t mark;
    UNUSED(state);
    open_store(&test_store_modes[0]);
    place.config.mark = &mark;
    reopen_store();
    test_store_fill(&disk, 1, 1, 1, 1);
    assert_int_equal(mark, 1);
    reopen_store();

    mark++;
    assert_int_equal(reopen_after_snapshot((struct entry_id){ 0 }), ERR_STORAGE);
    close_store();
}

int main(void)
{
    group_add_in_modes("a reopened store contains all saved entries",
                       reopening_finds_what_was_saved);
    group_add_in_modes("missing directories are created", missing_directories_are_created);
    group_add("comparison finds a difference", comparison_detects_a_difference, NULL);
    GROUP_ROWS(cut_rows, name, save_truncates_and_appends);
    group_add("a read returns a range of entries", read_returns_a_range_of_entries, NULL);
    group_add("a failed read is not reported as damage", failed_read_is_not_reported_as_damage,
              NULL);
    group_add_in_modes("largest entries fit", largest_entries_fit);
    group_add("a long log suffix is truncated in one step", long_tail_is_truncated_at_once, NULL);
    group_add("a store works with limited address space", store_needs_little_address_space, NULL);
    group_add("log creation can be retried after a kill", interrupted_creation_is_repeated, NULL);
    group_add_in_modes("a peer reports progress during startup",
                       starting_store_reports_its_progress);
    group_add_in_modes("space from released entries is reused", released_space_is_reused);
    GROUP_ROWS(base_rows, name, log_is_kept_only_if_it_matches_the_snapshot);
    group_add_in_modes("the log continues after an installed snapshot",
                       save_past_the_end_replaces_the_log);
    group_add_in_modes("an installed snapshot replaces a longer log",
                       installed_snapshot_replaces_a_longer_log);
    GROUP_TEST(halves_of_two_torn_writes_are_not_joined);
    GROUP_TEST(later_transaction_reveals_a_lost_one);
    GROUP_TEST(log_just_below_its_mark_is_refused);
    return group_run("journal");
}

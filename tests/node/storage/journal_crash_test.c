/* tests/node/storage/journal_crash_test.c - tests the journal with killed processes, full disks and
 * failed writes. Acknowledged entries survive (S2), and rejected ones do not (S3). This program
 * defines its own pwritev2, so that writes can fail. */
#include "base/rng.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"
#include "tests/harness/skip.h"
#include "tests/harness/storage/random_saves.h"
#include "tests/harness/storage/test_store.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

/* ---- writes that fail on demand ---- */

enum failure {
    FAIL_NOT,
    FAIL_BEFORE, /* the call writes nothing */
    FAIL_SHORT,  /* the call writes half of the data */
    FAIL_AFTER   /* the call writes all data, but reports an error */
};
static struct {
    enum failure how;
    long countdown; /* number of successful writes before the first failure */
    long width;     /* number of writes that fail */
    long seen;      /* number of writes since this struct was initialized */
} fault;

/* Return the failure to inject into the current write, if any. */
static enum failure next_failure(void)
{
    long nth = fault.seen++;
    bool hit = nth >= fault.countdown && nth - fault.countdown < fault.width;
    return hit ? fault.how : FAIL_NOT;
}

static ssize_t result_of(enum failure how, ssize_t written)
{
    if (how == FAIL_NOT || how == FAIL_SHORT) return written;
    errno = EIO;
    return -1;
}

ssize_t pwritev2(int fd, const struct iovec *parts, int count, off_t offset, int flags)
{
    enum failure how = next_failure();
    struct iovec part = *parts;
    CHECK(count == 1);
    if (how == FAIL_SHORT) part.iov_len /= 2;
    if (how == FAIL_BEFORE) return result_of(how, -1);
    return result_of(how, syscall(SYS_pwritev2, fd, &part, 1, offset, 0, flags));
}

static void fail_writes(enum failure how, long countdown, long width)
{
    fault.how = how;
    fault.countdown = countdown;
    fault.width = width;
    fault.seen = 0;
}

static struct failure_row {
    const char *name;
    enum failure how;
    long width;
} failure_rows[] = {
    { "one write fails", FAIL_BEFORE, 1 },
    { "one write completes but reports an error", FAIL_AFTER, 1 },
    { "all writes fail from some point on", FAIL_BEFORE, 1000000 },
    { "all writes are short from some point on", FAIL_SHORT, 1000000 },
    { "all writes complete but report errors from some point on", FAIL_AFTER, 1000000 },
};

/* Retry a save, failing its n-th write on the n-th attempt. Stop when an attempt completes without
 * a failed write. */
static const char *failures_leave_nothing(const struct test_store_mode *mode,
                                          const struct failure_row *row)
{
    struct test_store place;
    struct restart_state found;
    struct random_saves saves;
    test_store_open(&place, mode);
    random_saves_open(&saves, 11);
    struct disk disk = test_store_disk(&place, &found);
    uint64_t refused = 0;
    for (int step = 0; step < 25; step++) {
        for (long nth = 0;; nth++) {
            int why = 0;
            fail_writes(row->how, nth, row->width);
            err_t err = disk.write(disk.write_state, random_saves_next(&saves), &why);
            bool reached = fault.seen > nth;
            fail_writes(FAIL_NOT, 0, 0);
            if (err == ERR_OK) {
                TRY(!reached);
                break;
            }
            refused++;
            TRY(err == ERR_STORAGE && why == EIO);
            const char *difference = random_saves_compare(&saves, &disk);
            if (difference != NULL) return difference;
        }
        random_saves_advance(&saves);
        const char *difference = random_saves_compare(&saves, &disk);
        if (difference != NULL) return difference;
        if (step % 10 != 9) continue;
        disk.close(disk.state);
        disk = test_store_disk(&place, &found);
        TRY(random_saves_compare_opened(&saves, &disk, &found) == NULL);
    }
    TRY(refused >= 25);
    disk.close(disk.state);
    random_saves_close(&saves);
    test_store_close(&place);
    return NULL;
}

static void failed_write_keeps_the_journal_consistent(void **state)
{
    for (size_t i = 0; i < TEST_STORE_MODES; i++) {
        const char *failure = failures_leave_nothing(&test_store_modes[i], *state);
        if (failure != NULL) fail_msg("%s: %s", test_store_modes[i].name, failure);
    }
}

/* A failed write may still have reached the disk. After a crash, the journal must contain the whole
 * save or none of it. */
static void failed_save_is_complete_or_missing_after_a_crash(void **state)
{
    struct test_store place;
    struct restart_state found;
    struct random_saves saves;
    int why = 0, kept = 0;
    test_store_open(&place, *state);
    random_saves_open(&saves, 5);
    struct disk disk = test_store_disk(&place, &found);
    for (int step = 0; step < 40; step++) {
        test_store_save(&disk, random_saves_next(&saves));
        random_saves_advance(&saves);
        fail_writes(step % 2 == 0 ? FAIL_AFTER : FAIL_SHORT, 0, 1000000);
        assert_int_equal(disk.write(disk.write_state, random_saves_next(&saves), &why),
                         ERR_STORAGE);
        fail_writes(FAIL_NOT, 0, 0);
        disk.close(disk.state);
        disk = test_store_disk(&place, &found);
        if (random_saves_compare_opened(&saves, &disk, &found) != NULL) {
            random_saves_advance(&saves);
            kept++;
        }
        assert_null(random_saves_compare_opened(&saves, &disk, &found));
    }
    assert_true(kept > 0);
    disk.close(disk.state);
    random_saves_close(&saves);
    test_store_close(&place);
}

static void open_store_works_after_its_file_is_deleted(void **state)
{
    UNUSED(state);
    struct test_store place;
    struct restart_state found;
    struct random_saves saves;
    char path[128];
    int why;
    test_store_open(&place, &test_store_modes[0]);
    random_saves_open(&saves, 6);
    struct disk disk = test_store_disk(&place, &found);
    for (int i = 0; i < 20; i++) {
        test_store_save(&disk, random_saves_next(&saves));
        random_saves_advance(&saves);
    }
    snprintf(path, sizeof(path), "%s/log", place.directory);
    assert_int_equal(unlink(path), 0);
    fail_writes(FAIL_BEFORE, 0, 1);
    assert_int_equal(disk.write(disk.write_state, random_saves_next(&saves), &why), ERR_STORAGE);
    fail_writes(FAIL_NOT, 0, 0);
    test_store_save(&disk, random_saves_next(&saves));
    random_saves_advance(&saves);
    assert_null(random_saves_compare(&saves, &disk));
    assert_int_not_equal(access(path, F_OK), 0);
    disk.close(disk.state);
    random_saves_close(&saves);
    test_store_close(&place);
}

/* ---- kill -9 ---- */

struct writer {
    struct test_store *place;
    struct random_saves *saves;
    int acknowledge;
    /* after this step, the child simulates a bug: it acknowledges saves without writing them */
    uint64_t honest_steps;
};

static const char *write_for_ever(void *context)
{
    struct writer *w = context;
    struct restart_state found;
    struct disk disk = test_store_disk(w->place, &found);
    for (;;) {
        if (w->saves->step < w->honest_steps) test_store_save(&disk, random_saves_next(w->saves));
        random_saves_advance(w->saves);
        TRY(write(w->acknowledge, &w->saves->step, sizeof(uint64_t)) == sizeof(uint64_t));
    }
}

/* Start a child that writes saves, and kill it some time after it has acknowledged `acknowledged`
 * saves. Return its last known step. */
static uint64_t write_and_die(struct writer *w, uint64_t acknowledged, uint64_t later_ns)
{
    int ends[2];
    uint64_t step = w->saves->step, target = step + acknowledged;
    CHECK(pipe(ends) == 0);
    w->acknowledge = ends[1];
    pid_t pid = child_begin(write_for_ever, w);
    close(ends[1]);
    while (step < target && read(ends[0], &step, sizeof(step)) == sizeof(step)) continue;
    uint64_t until_ns = real_now_ns() + later_ns;
    while (real_now_ns() < until_ns) continue;
    CHECK(child_kill(pid));
    while (read(ends[0], &step, sizeof(step)) == sizeof(step)) continue;
    close(ends[0]);
    return step;
}

/* Check that the disk contains all acknowledged saves. The interrupted save may also be there; if
 * it is, add it to the model. */
static const char *survived(struct writer *w, uint64_t acknowledged, uint64_t *unfinished)
{
    struct restart_state found;
    while (w->saves->step < acknowledged) random_saves_advance(w->saves);
    struct disk disk = test_store_disk(w->place, &found);
    const char *difference = random_saves_compare_opened(w->saves, &disk, &found);
    if (difference != NULL) {
        random_saves_advance(w->saves);
        (*unfinished)++;
        difference = random_saves_compare_opened(w->saves, &disk, &found);
    }
    disk.close(disk.state);
    return difference;
}

static void acknowledged_saves_survive_kills(void **state)
{
    const struct test_store_mode *mode = *state;
    struct test_store place;
    struct random_saves saves;
    struct rng rng;
    uint64_t unfinished = 0;
    test_store_open(&place, mode);
    random_saves_open(&saves, 21);
    rng_seed(&rng, 21, mode->durable, mode->unnamed);
    struct writer w = { &place, &saves, -1, UINT64_MAX };
    for (int run = 0; run < 30; run++) {
        uint64_t acknowledged = rng_range(&rng, 1, mode->durable ? 20 : 100);
        acknowledged = write_and_die(&w, acknowledged, rng_range(&rng, 0, 300 * NS_PER_US));
        const char *difference = survived(&w, acknowledged, &unfinished);
        if (difference != NULL) fail_msg("run %d: %s differs", run, difference);
    }
    assert_true(saves.step >= 30);
    random_saves_close(&saves);
    test_store_close(&place);
}

static void lost_saves_are_detected(void **state)
{
    UNUSED(state);
    struct test_store place;
    struct random_saves saves;
    uint64_t unfinished = 0;
    test_store_open(&place, &test_store_modes[0]);
    random_saves_open(&saves, 22);
    struct writer w = { &place, &saves, -1, 20 };
    uint64_t acknowledged = write_and_die(&w, 40, 0);
    assert_non_null(survived(&w, acknowledged, &unfinished));
    random_saves_close(&saves);
    test_store_close(&place);
}

/* ---- a full disk ---- */

static bool file_has(const char *path, const char *text)
{
    int fd = open(path, O_WRONLY | O_CLOEXEC);
    if (fd < 0) return false;
    bool done = write(fd, text, strlen(text)) == (ssize_t)strlen(text);
    close(fd);
    return done;
}

/* Mount a small file system on `directory`. Only this process can see it, and it disappears when
 * the process exits. */
static bool small_disk(const char *directory)
{
    char map[32];
    uid_t uid = getuid();
    gid_t gid = getgid();
    if (unshare(CLONE_NEWNS) != 0) {
        if (unshare(CLONE_NEWUSER | CLONE_NEWNS) != 0) return false;
        if (!file_has("/proc/self/setgroups", "deny")) return false;
        snprintf(map, sizeof(map), "0 %u 1", (unsigned)uid);
        if (!file_has("/proc/self/uid_map", map)) return false;
        snprintf(map, sizeof(map), "0 %u 1", (unsigned)gid);
        if (!file_has("/proc/self/gid_map", map)) return false;
    }
    if (mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) != 0) return false;
    return mount("tmpfs", directory, "tmpfs", 0, "size=8m,mode=0700") == 0;
}

/* Fill the disk, leaving `left` bytes free. Return false if fewer than that are available. */
static bool ballast(const char *path, off_t left)
{
    int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    bool done = fd >= 0 && posix_fallocate(fd, 0, (8 << 20) - left) == 0;
    close(fd);
    return done;
}

static const char *save_until_full(struct random_saves *saves, const struct disk *disk,
                                   uint64_t *saved)
{
    int why = 0;
    char context[256];
    *saved = 0;
    while (disk->write(disk->write_state, random_saves_next(saves), &why) == ERR_OK) {
        random_saves_advance(saves);
        ++*saved;
    }
    snprintf(context, sizeof(context), "%s", err_context());
    TRY(strstr(context, ": cannot save: No space left on device") != NULL);
    for (int i = 0; i < 3; i++) {
        TRY(why == ENOSPC);
        const char *difference = random_saves_compare(saves, disk);
        if (difference != NULL) return difference;
        TRY(disk->write(disk->write_state, random_saves_next(saves), &why) == ERR_STORAGE);
    }
    return NULL;
}

static const char *full_disk(void *context)
{
    struct test_store *place = context;
    struct random_saves saves;
    struct disk disk;
    struct restart_state found;
    char path[128];
    uint64_t saved;
    if (!small_disk(place->directory)) return child_skip;
    if (place->config.directory == NULL) {
        place->config.file_fd = open(place->directory, O_TMPFILE | O_RDWR | O_CLOEXEC, 0600);
        TRY(place->config.file_fd >= 0);
    }
    snprintf(path, sizeof(path), "%s/ballast", place->directory);
    TRY(ballast(path, 0)); /* the disk is full, so not even an empty log can be created */
    TRY(journal_create(&place->config) == ERR_STORAGE);
    TRY(strstr(err_context(), ": No space left on device") != NULL);
    TRY(unlink(path) == 0 && ballast(path, 3 << 20));
    TRY(journal_create(&place->config) == ERR_OK);
    random_saves_open(&saves, 31);
    disk = test_store_disk(place, &found);
    const char *failure = save_until_full(&saves, &disk, &saved);
    if (failure != NULL) return failure;
    TRY(saved > 10);
    TRY(unlink(path) == 0); /* free some space on the disk */
    failure = save_until_full(&saves, &disk, &saved);
    if (failure != NULL) return failure;
    TRY(saved > 10);
    disk.close(disk.state);
    disk = test_store_disk(place, &found);
    if ((failure = random_saves_compare_opened(&saves, &disk, &found)) != NULL) return failure;
    disk.close(disk.state);
    random_saves_close(&saves);
    return NULL;
}

static void store_works_after_the_disk_was_full(void **state)
{
    struct test_store place;
    test_store_open(&place, *state);
    const char *failure = child_run(full_disk, &place);
    test_store_close(&place);
    if (failure == child_skip) skip_for_feature("permission to mount");
    if (failure != NULL) fail_msg("%s", failure);
}

int main(void)
{
    GROUP_ROWS(failure_rows, name, failed_write_keeps_the_journal_consistent);
    group_add_in_modes("a failed save is all-or-nothing after a crash",
                       failed_save_is_complete_or_missing_after_a_crash);
    group_add("an open store continues to work after its file is deleted",
              open_store_works_after_its_file_is_deleted, NULL);
    group_add_in_modes("acknowledged saves are not lost when the process is killed",
                       acknowledged_saves_survive_kills);
    group_add("the test detects lost saves", lost_saves_are_detected, NULL);
    group_add_in_modes("a store recovers from a full disk", store_works_after_the_disk_was_full);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("journal crashes");
}

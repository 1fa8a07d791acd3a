/* tests/harness/storage/test_store.c - temporary directories, unnamed files, and child processes
 * that report through a pipe. */
#include "tests/harness/storage/test_store.h"

#include <fcntl.h>
#include <ftw.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

struct test_store_mode test_store_modes[TEST_STORE_MODES] = {
    { "process, directory", false, false },
    { "process, unnamed file", true, false },
    { "disk, directory", false, true },
    { "disk, unnamed file", true, true },
};

static int entry_remove(const char *path, const struct stat *status, int flag, struct FTW *walk)
{
    UNUSED(status), UNUSED(flag), UNUSED(walk);
    return remove(path);
}

static void directory_remove(const char *path)
{
    nftw(path, entry_remove, 8, FTW_DEPTH | FTW_PHYS);
}

/* These directories are removed when the program exits, because a failed test does not call
 * test_store_close. */
static char directories[32][64];

static void directories_remove(void)
{
    for (size_t i = 0; i < COUNT(directories); i++)
        if (directories[i][0] != '\0') directory_remove(directories[i]);
}

static char *directory_slot(const char *name)
{
    size_t i = 0;
    while (i < COUNT(directories) && strcmp(directories[i], name) != 0) i++;
    CHECK(i < COUNT(directories));
    return directories[i];
}

static void check_ok(err_t err)
{
    if (err != ERR_OK) fprintf(stderr, "%s\n", err_context());
    CHECK(err == ERR_OK);
}

void test_store_open(struct test_store *store, const struct test_store_mode *mode)
{
    static bool registered;
    if (!registered) CHECK(atexit(directories_remove) == 0);
    registered = true;
    *store = (struct test_store){
        .directory = "/tmp/ringside-store-XXXXXX",
        .config = { .file_fd = -1, .durable = mode->durable, .peer = 1, .peers = 3 },
    };
    CHECK(mkdtemp(store->directory) != NULL);
    strcpy(directory_slot(""), store->directory);
    if (mode->unnamed) {
        store->config.file_fd = open(store->directory, O_TMPFILE | O_RDWR, 0600);
        CHECK(store->config.file_fd >= 0);
        for (size_t i = 0; i < SNAPSHOT_FILES; i++) {
            store->config.snapshot_fds[i] = open(store->directory, O_TMPFILE | O_RDWR, 0600);
            CHECK(store->config.snapshot_fds[i] >= 0);
        }
    } else {
        store->config.directory = store->directory;
    }
    check_ok(journal_create(&store->config));
}

void test_store_close(struct test_store *store)
{
    if (store->config.file_fd >= 0) close(store->config.file_fd);
    for (size_t i = 0; i < SNAPSHOT_FILES; i++)
        if (store->config.snapshot_fds[i] > 0) close(store->config.snapshot_fds[i]);
    directory_remove(store->directory);
    directory_slot(store->directory)[0] = '\0';
}

struct disk test_store_disk(const struct test_store *store, struct restart_state *found)
{
    struct disk disk;
    check_ok(journal_open(&store->config, &disk));
    check_ok(disk.load(disk.state, &(struct snapshot_id){ 0 }, found));
    return disk;
}

void test_store_save(const struct disk *disk, const struct disk_save *save)
{
    int error;
    check_ok(disk->write(disk->write_state, save, &error));
}

void test_store_fill(const struct disk *disk, uint64_t first, uint64_t last, uint64_t term,
                     uint32_t bytes)
{
    enum { BATCH = 4096 };
    uint8_t *data = calloc(1, bytes + 1);
    struct entry *entries = calloc(BATCH, sizeof(*entries));
    CHECK(data != NULL && entries != NULL);
    memset(data, 'x', bytes);
    for (size_t i = 0; i < BATCH; i++)
        entries[i] = (struct entry){ term, ENTRY_COMMAND, bytes, data };
    while (first <= last) {
        uint32_t count = (uint32_t)MIN_OF(last - first + 1, BATCH);
        test_store_save(disk, &(struct disk_save){ .has_term_and_vote = true,
                                                   .term = term,
                                                   .voted_for = 2,
                                                   .first_index = first,
                                                   .entries = entries,
                                                   .count = count });
        first += count;
    }
    free(entries);
    free(data);
}

const char *const child_skip = "this test cannot run on this machine";

static pid_t start(const char *(*body)(void *context), void *context, int report)
{
    fflush(NULL);
    pid_t parent = getpid(), pid = fork();
    CHECK(pid >= 0);
    if (pid > 0) return pid;
    prctl(PR_SET_PDEATHSIG, SIGKILL); /* kill the child if the test program exits */
    if (getppid() != parent) _exit(2);
    const char *failure = body(context);
    if (failure != NULL) dprintf(report, "%s", failure);
    _exit(failure != NULL);
}

const char *child_run(const char *(*body)(void *context), void *context)
{
    static char report[512];
    int ends[2], status;
    CHECK(pipe(ends) == 0);
    pid_t pid = start(body, context, ends[1]);
    close(ends[1]);
    size_t used = 0;
    ssize_t got;
    while (used + 1 < sizeof(report) &&
           (got = read(ends[0], report + used, sizeof(report) - 1 - used)) > 0)
        used += (size_t)got;
    report[used] = '\0';
    close(ends[0]);
    CHECK(waitpid(pid, &status, 0) == pid);
    if (WIFSIGNALED(status)) {
        snprintf(report, sizeof(report), "killed by signal %d", WTERMSIG(status));
        return report;
    }
    if (WEXITSTATUS(status) == 0) return NULL;
    return strcmp(report, child_skip) == 0 ? child_skip : report;
}

pid_t child_begin(const char *(*body)(void *context), void *context)
{
    return start(body, context, STDERR_FILENO);
}

bool child_kill(pid_t pid)
{
    int status;
    kill(pid, SIGKILL);
    CHECK(waitpid(pid, &status, 0) == pid);
    return WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL;
}

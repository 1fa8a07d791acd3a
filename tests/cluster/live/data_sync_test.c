/* tests/cluster/live/data_sync_test.c - a cluster with a data directory really syncs its files.
 * Killing a process cannot show this, so this program replaces two functions of the C library. */
#include "cluster/live/cluster.h"
#include "cluster/live/data_marks.h"
#include "tests/harness/control.h"
#include "tests/harness/group.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

/* The peers' processes share this memory. */
static struct watched_file {
    const char *name;
    _Atomic uint32_t writes;
    _Atomic bool is_synced; /* true if the last write is durable */
} *watched;

static bool is_watched(int fd)
{
    char link[64], path[PATH_MAX] = "";
    snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
    return readlink(link, path, sizeof(path) - 1) > 0 && strcmp(basename(path), watched->name) == 0;
}

ssize_t pwritev2(int fd, const struct iovec *iodev, int count, off_t offset, int flags)
{
    if (is_watched(fd)) {
        watched->writes++;
        watched->is_synced = (flags & RWF_DSYNC) != 0;
    }
    return pwritev(fd, iodev, count, offset);
}

int fdatasync(int fildes)
{
    if (is_watched(fildes)) watched->is_synced = true;
    return (int)syscall(SYS_fdatasync, fildes);
}

static struct cluster *start_watching(const char *name)
{
    *watched = (struct watched_file){ .name = name };
    const struct cluster_config config = { .name = "sync",
                                           .slots = 1,
                                           .spares = 1,
                                           .data_dir = sandbox_path("d"),
                                           .settings = preset_settings("fast") };

    struct cluster *cluster;
    assert_int_equal(cluster_start(&config, &cluster), ERR_OK);
    return cluster;
}

static void assert_written_and_synced(void)
{
    assert_true(watched->writes > 0);
    assert_true(watched->is_synced);
    watched->writes = 0;
}

static void marks_are_synced_at_each_change(void **state)
{
    UNUSED(state);
    struct cluster *cluster = start_watching(DATA_MARKS_FILE_NAME);
    assert_written_and_synced();

    assert_int_equal(cluster_add_peers(cluster, 1), ERR_OK);
    assert_written_and_synced();

    cluster_stop(cluster);
    assert_written_and_synced();
}

static void committed_entry_is_synced(void **state)
{
    UNUSED(state);
    struct cluster *cluster = start_watching(JOURNAL_FILE_NAME);
    struct status_page page;
    WAIT_UNTIL(cluster_read_status(cluster, 1, &page) && page.commit_index > 0);

    cluster_stop(cluster);
    assert_written_and_synced();
}

int main(void)
{
    watched =
        mmap(NULL, sizeof(*watched), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    CHECK(watched != MAP_FAILED);

    const struct CMUnitTest tests[] = {
        IN_SANDBOX(marks_are_synced_at_each_change),
        IN_SANDBOX(committed_entry_is_synced),
    };
    GROUP_TESTS(tests);
    return group_run("data_sync");
}

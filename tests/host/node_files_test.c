/* tests/host/node_files_test.c - a node's folder is deleted, whatever the node has put in it. */
#include "host/shared/node_files.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/control.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

static void deep_and_locked_folders_are_deleted(void **state)
{
    UNUSED(state);
    sandbox_file("kept", "text");
    assert_int_equal(mkdir(sandbox_path("node"), 0700), 0);

    char root[PATH_MAX];
    snprintf(root, sizeof(root), "%s", sandbox_path(""));
    int folder = open(sandbox_path("node"), O_RDONLY);
    for (int depth = 0; depth < 3000; depth++) {
        const char *name = depth % 2 == 0 ? "0" : "a-long-name";
        assert_int_equal(mkdirat(folder, name, 0700), 0);
        assert_int_equal(symlinkat(root, folder, "link"), 0);
        int inner = openat(folder, name, O_RDONLY);
        assert_int_equal(fchmod(folder, (mode_t)(depth % 8) << 6), 0);
        close(folder);
        folder = inner;
    }
    close(folder);

    node_files_delete(sandbox_path("node"));
    assert_int_equal(access(sandbox_path("node"), F_OK), -1);
    assert_int_equal(access(sandbox_path("kept"), F_OK), 0);
}

/* A script may delete its TMPDIR while a late janitor works there. A new name would fail it. */
static void usual_folders_get_no_new_names(void **state)
{
    UNUSED(state);
    static const char *const folders[] = { "node", "node/peer-1", "node/peer-1/files",
                                           "node/peer-1/files/wal", "node/peer-1/files/wal/old" };
    int events = inotify_init1(IN_NONBLOCK);
    for (size_t i = 0; i < COUNT(folders); i++)
        assert_int_equal(mkdir(sandbox_path(folders[i]), 0700), 0);
    sandbox_file("node/peer-1/files/wal/old/1", "text");
    assert_true(inotify_add_watch(events, sandbox_path("node"), IN_CREATE | IN_MOVED_TO) >= 0);

    node_files_clear(sandbox_path("node"));
    assert_true(node_files_is_empty(sandbox_path("node")));

    char event[sizeof(struct inotify_event) + NAME_MAX + 1];
    assert_int_equal(read(events, event, sizeof(event)), -1);
    close(events);
}

int main(void)
{
    const struct CMUnitTest tests[] = { IN_SANDBOX(deep_and_locked_folders_are_deleted),
                                        IN_SANDBOX(usual_folders_get_no_new_names) };
    return cmocka_run_group_tests_name("node files", tests, NULL, NULL);
}

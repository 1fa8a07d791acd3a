/* tests/host/node_files_test.c - a node's folder is deleted, whatever the node has put in it. */
#include "host/shared/node_files.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/control.h"

#include <fcntl.h>
#include <stdio.h>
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

int main(void)
{
    const struct CMUnitTest tests[] = { IN_SANDBOX(deep_and_locked_folders_are_deleted) };
    return cmocka_run_group_tests_name("node files", tests, NULL, NULL);
}

/* tests/tools/sandbox_test.c - the sandbox of the test harness. */
#include "tests/harness/cmocka.h"
#include "tests/harness/sandbox.h"

#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

static void sandbox_is_removed_once_its_test_is_killed(void **state)
{
    UNUSED(state);
    char path[PATH_MAX] = "";
    int fds[2];
    assert_int_equal(pipe(fds), 0);
    pid_t pid = fork();
    assert_true(pid >= 0);
    if (pid == 0) {
        sandbox_open();
        dprintf(fds[1], "%s", sandbox_file("file", "text"));
        for (;;) pause();
    }
    close(fds[1]);
    assert_true(read(fds[0], path, sizeof(path) - 1) > 0);
    close(fds[0]);
    sandbox_open();
    bool was_kept = access(path, F_OK) == 0;
    kill(pid, SIGKILL);
    waitpid(pid, NULL, 0);
    assert_true(was_kept);
    sandbox_open();
    assert_int_equal(access(path, F_OK), -1);
    assert_int_equal(sandbox_close(), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(sandbox_is_removed_once_its_test_is_killed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* tests/host/node_warnings_test.c - collects warnings from processes that race, stop and die. */
#include "host/shared/node_warnings.h"
#include "tests/harness/cmocka.h"

#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

enum { WRITERS = 4, KINDS = 20 };

static struct node_warnings *warnings;
static struct caveat_list list;

static int open_warnings(void **state)
{
    UNUSED(state);
    warnings = node_warnings_new();
    list = (struct caveat_list){ 0 };
    return 0;
}

static int close_warnings(void **state)
{
    UNUSED(state);
    node_warnings_free(warnings);
    return 0;
}

/* The writer cannot add a byte to any file. */
static pid_t start_writer(uint32_t peer, uint64_t rounds)
{
    pid_t pid = fork();
    assert_true(pid >= 0);
    if (pid != 0) return pid;

    prctl(PR_SET_PDEATHSIG, SIGKILL);
    setrlimit(RLIMIT_FSIZE, &(struct rlimit){ 0, 0 });
    for (uint64_t i = 0; i < rounds * KINDS; i++) {
        char text[64];
        snprintf(text, sizeof(text), "kind %llu: round %llu", U(i % KINDS), U(i / KINDS));
        node_warnings_count(warnings, false, text);
        node_warnings_count_call(warnings, peer, "status", text);
    }
    _exit(0);
}

static void racing_writers_share_each_record(void **state)
{
    UNUSED(state);
    for (uint32_t peer = 1; peer <= WRITERS; peer++) start_writer(peer, 500);
    while (wait(NULL) > 0) continue;

    node_warnings_read_counted(warnings, &list);
    assert_int_equal(list.count, KINDS);
    for (int i = 0; i < KINDS; i++) {
        char expected[64];
        snprintf(expected, sizeof(expected), "kind %d: round 0 (2000 times)", i);
        assert_string_equal(list.items[i].text, expected);
    }
}

static void stopped_writer_blocks_no_other(void **state)
{
    UNUSED(state);
    for (int round = 0; round < 20; round++) {
        char error[NODE_WARNING_SIZE];
        pid_t pid = start_writer(1, UINT32_MAX);
        while (!node_warnings_read_error(warnings, "status", error)) usleep(100);
        kill(pid, SIGSTOP);
        waitpid(pid, NULL, WUNTRACED);

        node_warnings_count(warnings, false, "another kind");
        node_warnings_count_call(warnings, 2, "status", "refused");
        assert_true(node_warnings_read_error(warnings, "status", error));
        assert_string_equal(error, "refused");

        kill(pid, SIGKILL);
        waitpid(pid, NULL, 0);
        node_warnings_count_call(warnings, 1, "status", "");
        assert_false(node_warnings_read_error(warnings, "status", error));
    }
}

static void hints_of_nodes_leave_room_for_ringside(void **state)
{
    UNUSED(state);
    for (int i = 0; i < 1000; i++) {
        char text[32];
        snprintf(text, sizeof(text), "hint %d", i);
        node_warnings_quote(warnings, true, text);
    }
    node_warnings_add(warnings, CAVEAT_PROGRAM_WARNING, "our own");

    node_warnings_read(warnings, false, &list);
    assert_int_equal(list.count, 1);
    assert_string_equal(list.items[0].text, "our own");
    node_warnings_read(warnings, true, &list);
    assert_int_equal(list.count, 1 + NODE_WARNINGS_MAX / 2);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, open_warnings, close_warnings)
    const struct CMUnitTest tests[] = {
        TEST(racing_writers_share_each_record),
        TEST(stopped_writer_blocks_no_other),
        TEST(hints_of_nodes_leave_room_for_ringside),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

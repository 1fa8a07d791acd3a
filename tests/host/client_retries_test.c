/* tests/host/client_retries_test.c - in virtual time, clients spare nodes the retries that would
 * find nothing new, and no others (CL10 in node/client/client.h). */
#include "ctl/subcommands.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <stdio.h>
#include <string.h>

#define LOAD "cluster 3\nload put 100/s keys 1 clients 1\nwait 3s\nget x\n"
#define PINNED "cluster 3\nget x on 2\n"

/* How many requests n2 gets in a period. It campaigns at 2130 ms, and leads from 2190 ms on. */
static const struct row {
    const char *name, *plan, *argument;
    int from_ms, to_ms, min, max;
} rows[] = {
    { "a follower is asked once per election timeout", LOAD, "", 0, 2130, 7, 8 },
    { "a new candidate is asked in the next round", LOAD, "", 2130, 2170, 1, 2 },
    { "a leader is asked in each round", LOAD, "", 2190, 3000, 20, 30 },
    { "without reports, all nodes are asked in each round", LOAD, "silent", 0, 2130, 55, 75 },
    { "a named follower is asked once per election timeout", PINNED, "", 0, 2130, 7, 8 },
    { "a named leader is asked at once", PINNED, "", 2190, 2201, 1, 2 },
};

static void node_gets_its_requests(void **state)
{
    const struct row *row = *state;
    char node[512];
    const char *path = sandbox_path("requests");
    snprintf(node, sizeof(node), "tests/host/programs/rejects.py %s %s", path, row->argument);
    struct output output = RUN("sim", "--node", node, sandbox_file("plan", row->plan));
    bool has_writes = strcmp(row->plan, LOAD) == 0; /* the nodes reject them all */
    if (has_writes) assert_contains(output.out, "nothing was tested: writes never worked");
    else if (output.code != EXIT_OK) fail_msg("%s%s", output.out, output.err);

    FILE *requests = fopen(path, "re");
    assert_non_null(requests);
    int count = 0;
    for (int ms, id; fscanf(requests, "%d %d", &ms, &id) == 2;)
        count += id == 2 && ms >= row->from_ms && ms < row->to_ms;
    fclose(requests);
    assert_in_range(count, row->min, row->max);
}

/* The template syncs each copy of a request, and its followers reject requests late (CL6). */
static void retries_do_not_overload_slow_nodes(void **state)
{
    UNUSED(state);
    for (int clients = 4; clients <= 8; clients *= 2) {
        for (int sync_ms = 40; sync_ms <= 100; sync_ms += 60) {
            char plan[128];
            snprintf(plan, sizeof(plan),
                     "cluster 3\nput k 1\nslow-disk %dms\nload put clients %d\nwait 5s\nput k 2\n",
                     sync_ms, clients);

            struct output output =
                RUN("sim", "--no-shrink", "--node", "examples/raft.py", sandbox_file("plan", plan));
            if (output.code != EXIT_OK) fail_msg("%s%s%s", plan, output.out, output.err);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = { IN_SANDBOX(retries_do_not_overload_slow_nodes) };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(rows, name, node_gets_its_requests, sandbox_setup, sandbox_teardown);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("client_retries");
}

/* tests/cluster/live/client_names_test.c - a client's name never returns for a node's data, and an
 * answer finds only the client that has asked. */
#include "cluster/live/session_numbers.h"
#include "host/shared/request_set.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void next_start_has_higher_sessions(void **state)
{
    UNUSED(state);
    uint64_t last = 0;
    for (int i = 0; i < 50; i++) {
        uint64_t next = session_number_for_nodes(last);
        assert_true(next > last);
        last = next;
    }

    assert_true(session_number_for_nodes(0) >= last);
    /* the names of version 3.0 are below 2^32 */
    assert_in_range(last, 1ull << 32, 1ull << 41);
}

static const struct answer_row {
    const char *name;
    uint64_t session, request;
    bool expects_earlier;
    enum request_origin origin;
    uint32_t endpoint;
} answers[] = {
    { "the supervisor gets its answer", 10, 1, false, REQUEST_OF_CLIENT, 0 },
    { "a delayed request does not displace a client", 12, 1, false, REQUEST_OF_CLIENT, 4 },
    { "a replaced client may be answered", 11, 1, false, REQUEST_OF_FORMER_CLIENT, 0 },
    { "an invented ID is refused", 12, 2, true, REQUEST_NEVER_SENT, 0 },
    { "an invented client is refused in a first start", 9, 1, false, REQUEST_NEVER_SENT, 0 },
    { "a client of an earlier start may be answered", 9, 1, true, REQUEST_OF_FORMER_CLIENT, 0 },
    { "the clock may have gone back since then", 13, 1, true, REQUEST_OF_FORMER_CLIENT, 0 },
};

static void answer_has_origin(void **state)
{
    const struct answer_row *row = *state;
    struct request_set *set = request_set_new();
    if (row->expects_earlier) request_set_expect_earlier(set);
    request_set_add(set, 4, 12, 1);
    request_set_add(set, 4, 11, 1);
    request_set_add(set, 0, 10, 1);

    uint32_t endpoint;
    assert_int_equal(request_set_find(set, row->session, row->request, &endpoint), row->origin);
    if (row->origin == REQUEST_OF_CLIENT) assert_int_equal(endpoint, row->endpoint);
    request_set_free(set);
}

/* This node stores each request that it gets, and answers all of them again when it starts. It
 * crashes if a client's name returns. */
static const char *const node =
    "import json, os, sys\n"
    "def send(dest, **body):\n"
    "    print(json.dumps({'src': 'n1', 'dest': dest, 'body': body}), flush=True)\n"
    "def answer(client, id): send(client, type='write_ok', in_reply_to=id)\n"
    "init = json.loads(input())['body']\n"
    "send('c0', type='init_ok', in_reply_to=init['msg_id'])\n"
    "log = open(os.path.join(init['ringside']['dir'], 'log'), 'a+', 1)\n"
    "log.seek(0)\n"
    "last = {}\n"
    "for client, id in map(json.loads, log):\n"
    "    answer(client, id)\n"
    "    last[client] = id\n"
    "for message in map(json.loads, sys.stdin):\n"
    "    client, id = message['src'], message['body']['msg_id']\n"
    "    assert id > last.get(client, 0) and int(client[1:]) < 2**53\n"
    "    last[client] = id\n"
    "    print(json.dumps([client, id]), file=log)\n"
    "    answer(client, id)\n";

static void node_meets_no_name_twice(void **state)
{
    UNUSED(state);
    char command[1024];
    snprintf(command, sizeof(command), "python3 '%s'", sandbox_file("node.py", node));
    const char *plan = sandbox_file("test.plan", "cluster 1 faults optional\nput x 1\nrepeat 150\n"
                                                 "load put 1000/s keys 1 clients 1\nwait 5ms\n"
                                                 "load off\nend\n");

    for (int start = 0; start < 3; start++) {
        struct output output = RUN("up", "--headless", "--for", "2s", "--data", sandbox_path("d"),
                                   "--node", command, plan);
        if (output.code != 0) fail_msg("start %d: %s%s", start, output.out, output.err);
    }
}

int main(void)
{
    GROUP_TEST(next_start_has_higher_sessions);
    GROUP_ROWS(answers, name, answer_has_origin);
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(node_meets_no_name_twice));

    TESTS_IN(MEDIUM_RUN, "node_*");
    TESTS_IN(SHORT_RUN, "*");
    return group_run("client_names");
}

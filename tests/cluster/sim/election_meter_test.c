/* tests/cluster/sim/election_meter_test.c - the election timeouts of nodes that hear nothing. */
#include "cluster/sim/checks/election_meter.h"
#include "tests/harness/group.h"

enum { NODES = 3, REQUESTS_MAX = 8 };

static const struct meter_row {
    const char *name;
    struct request {
        uint8_t from;
        uint64_t ms, term;
    } requests[REQUESTS_MAX];
    uint32_t result_ms;
    uint64_t done_ms; /* the run may end now, and not a second earlier; or 0 */
    uint64_t wait_ms; /* the longest wait, or 0 if the row does not check it */
} rows[] = {
    { "the longest of three counts",
      { { 1, 2100, 1 },
        { 2, 2500, 1 },
        { 3, 3000, 1 },
        { 2, 4600, 2 },
        { 3, 5400, 2 },
        { 1, 5870, 2 } },
      .result_ms = 3000 },
    { "usual timeouts need no scaling", { { 1, 310, 1 }, { 1, 905, 2 } }, 0, 1250, 595 },
    { "a slow start is no timeout", { { 1, 3200, 1 }, { 1, 3400, 2 } }, .wait_ms = 3200 },
    { "a repeated request is no timeout",
      { { 1, 1100, 1 }, { 1, 1150, 1 }, { 1, 2100, 2 } },
      .result_ms = 1000 },
    { "backing off is ignored", { { 1, 200, 1 }, { 1, 500, 2 }, { 1, 2500, 3 } }, .result_ms = 0 },
    { "pre-votes stay in their term",
      { { 1, 1400, 1 }, { 1, 1400, 1 }, { 1, 2700, 1 } },
      1300,
      5700,
      1400 },
    { "a slow start before pre-votes", { { 1, 3200, 1 }, { 1, 3400, 1 } }, .result_ms = 0 },
    { "a candidate may wait longer than a follower",
      { { 1, 250, 1 }, { 1, 2250, 2 } },
      .wait_ms = 2000 },
    { "one request shows no wait", { { 1, 250, 1 } }, .wait_ms = TIME_NEVER / NS_PER_MS },
    { "other messages are ignored", { { 1, 2000, 0 }, { 1, 4000, 0 } }, .result_ms = 0 },
    { "the result has a limit", { { 1, 5, 1 }, { 1, 30900, 2 } }, .result_ms = 30000 },
};

static void timeout_is_measured(void **state)
{
    const struct meter_row *row = *state;
    struct election_meter meter = { 0 };
    for (const struct request *request = row->requests; request->from != 0; request++) {
        struct packet packet = { .frame = { .from = request->from,
                                            .sent_ns = request->ms * NS_PER_MS,
                                            .term = request->term,
                                            .node.rpc_kind = RPC_UNRECOGNIZED } };
        election_meter_add(&meter, &packet, false);
    }
    assert_int_equal(election_meter_result_ms(&meter), row->result_ms);
    if (row->wait_ms != 0)
        assert_int_equal(election_meter_longest_wait_ns(&meter) / NS_PER_MS, row->wait_ms);
    if (row->done_ms == 0) return;

    assert_true(election_meter_is_done(&meter, NODES, row->done_ms * NS_PER_MS));
    assert_false(election_meter_is_done(&meter, NODES, row->done_ms * NS_PER_MS - NS_PER_S));
}

int main(void)
{
    GROUP_ROWS(rows, name, timeout_is_measured);
    return group_run("election_meter");
}

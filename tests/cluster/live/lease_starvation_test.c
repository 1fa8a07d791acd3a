/* tests/cluster/live/lease_starvation_test.c - a leader's process is starved inside a turn, after
 * it has read its clock. It must not judge a later read by that old time [T §6.4.1]. The simulator
 * cannot show this, because it pauses peers only between turns. */
#include "ctl/modes/run_plan.h"
#include "node/bugs/bug.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>

static const char PLAN[] = "cluster 3 preset production reads lease election 3s..4s\n"
                           "timeout 1\n"
                           "wait leader 1\n"
                           "put x 1\n"
                           "isolate 1\n"
                           "heartbeat 1\n" /* the starvation begins */
                           "wait leader\n"
                           "put x 2 on leader\n"
                           "get x on 1 expect no answer\n";

/* Shared with the peers: true if the read has arrived in a turn that began with a lease. */
static bool *had_lease;

/* At the `heartbeat` command, stay in this turn until a client's request arrives. */
static bool starve_until_request(struct bug_hooks *hooks, struct packet *packet)
{
    const struct raft *raft = &hooks->peer->raft;
    if (!correct_receive(hooks, packet)) return false;
    if (packet->frame.kind != MESSAGE_HEARTBEAT_NOW) return true;

    while (!correct_receive(hooks, packet) || packet->frame.kind != MESSAGE_CLIENT_REQUEST)
        nanosleep(&(struct timespec){ 0, 5 * (long)NS_PER_MS }, NULL);
    *had_lease = raft->now_ns < raft_lease_end(raft);
    return true;
}

static void lease_ends_during_a_starved_turn(void **state)
{
    UNUSED(state);
    static const struct bug starvation = { .name = "starvation",
                                           .hooks.receive = starve_until_request };
    struct job_outcome run;
    struct run_config config = { .shared.bug = &starvation };
    struct parse_error error;
    struct plan plan;
    assert_int_equal(plan_parse(PLAN, sizeof(PLAN) - 1, &plan, &error), ERR_OK);
    had_lease = mmap(NULL, sizeof(bool), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    assert_true(had_lease != MAP_FAILED);

    assert_int_equal(run_plan(&config, "starvation", &plan, &(struct tap){ 0 }, &run), ERR_OK);
    plan_free(&plan);

    if (run.result.end != PLAN_DONE) fail_msg("%s", run.result.failure);
    assert_true(*had_lease);
}

int main(void)
{
    GROUP_TEST(lease_ends_during_a_starved_turn);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run_with("lease_starvation", sandbox_setup, sandbox_teardown);
}

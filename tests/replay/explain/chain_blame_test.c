/* tests/replay/explain/chain_blame_test.c - the explanation of a failure never blames a correct
 * peer
 * (CA2). */
#include "base/text.h"
#include "replay/explain/causal_chain/chain_cause.h"
#include "replay/model/replay.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/stories.h"

#include <stdio.h>

/* Treat every event of a run with many faults as a causal chain (CA2). */
static void assert_no_peer_is_blamed(const char *plan)
{
    const char *path = sandbox_path("a.rec");
    struct mistake mistake;
    struct causal_chain chain = { .count = 1 };
    struct space_time_row *row = chain.row;
    RUN("sim", "--no-shrink", "--record", path, sandbox_file("a.plan", plan));
    struct recording *recording = load_recording(path);
    struct model *model = recording_model(recording);
    for (; recording_event(recording, row->position, &row->event); row->position++) {
        if (!recording_stop_matches(FIND_EVENT, &row->event)) continue;
        chain.index = row->event.first_index;
        if (chain_find_mistake(recording, &chain, 0, model, &mistake))
            fail_msg("event %llu: %s, in:\n%s", U(row->position), mistake.action, plan);
    }
    assert_true(row->position > 1000);
    model_free(model);
    recording_free(recording);
}

/* With slow links and pauses, old and new messages arrive in the same turn. */
static void correct_peers_are_never_blamed(void **state)
{
    UNUSED(state);
    char plan[512];
    for (int seed = 1; seed <= 20; seed += SHORT_OR_LONG(5, 1)) {
        const char *delay = seed % 2 == 1 ? "0s..30ms" : "0s..400ms";
        snprintf(plan, sizeof(plan),
                 "cluster %d seed %d%s\nload put 10/s\nrepeat 6\n"
                 "drop 10%% delay %s dup 10%% on all\nwait 1s\nisolate random\nwait 600ms\n"
                 "kill random\nheal\ndrop 10%% delay %s dup 10%% on all\nwait 300ms\nrestart all\n"
                 "timeout all\npause random\nwait 900ms\nresume all\nend\n",
                 seed % 4 < 2 ? 5 : 3, seed, seed > 12 ? " log-limit 300" : "", delay, delay);
        assert_no_peer_is_blamed(plan);
    }
}

/* Peer 1 is in term 3, and has entries 1 and 2 of term 1. It receives two append requests from peer
 * 2 in one turn, and then reports an event. */
static const struct turn_row {
    const char *name;
    struct {
        uint64_t term, prev_index, prev_term;
        uint16_t count;
    } requests[2];
    struct trace_event event;
    bool is_mistake;
} turn_rows[] = {
#define APPEND                                                                                     \
    { .kind = TRACE_APPENDED, .other = 2, .first_index = 3, .last_index = 3, .entry_term = 3 }
#define COMMIT { .kind = TRACE_COMMIT_LEARNED, .index = 2 }
    { "a stale request after the accepted one is no mistake",
      { { 3, 2, 1, 1 }, { 1, 2, 1, 1 } },
      APPEND,
      false },
    { "a stale request before a heartbeat is a mistake",
      { { 1, 2, 1, 1 }, { 3, 2, 1, 0 } },
      APPEND,
      true },
    { "a mismatch after the accepted request is no mistake",
      { { 3, 2, 1, 0 }, { 3, 2, 2, 0 } },
      COMMIT,
      false },
    { "a shorter request after the accepted one is no mistake",
      { { 3, 2, 1, 0 }, { 3, 1, 1, 0 } },
      COMMIT,
      false },
    { "a commit after two mismatches is a mistake",
      { { 3, 2, 2, 0 }, { 3, 2, 2, 0 } },
      COMMIT,
      true },
};

static void any_message_of_a_turn_may_be_the_cause(void **state)
{
    const struct turn_row *row = *state;
    struct recording *recording = recording_new(&(struct recording_header){ .slots = 3 }, 0, 0);
    struct trace_event event = { .kind = TRACE_STARTED, .self = 1, .term = 3, .incarnation = 1 };
    struct causal_chain chain = { .count = 1, .index = 2 };
    struct mistake mistake;
    recording_add(recording, &event, 0);
    event = (struct trace_event){ .kind = TRACE_APPENDED,
                                  .self = 1,
                                  .other = 2,
                                  .term = 3,
                                  .first_index = 1,
                                  .last_index = 2,
                                  .entry_term = 1 };
    recording_add(recording, &event, 0);
    for (size_t i = 0; i < COUNT(row->requests); i++) {
        struct message_event request = { .time_ns = NS_PER_MS,
                                         .event = TRACE_RECEIVED,
                                         .from = 2,
                                         .to = 1,
                                         .kind = MESSAGE_APPEND_REQUEST,
                                         .count = row->requests[i].count,
                                         .term = row->requests[i].term,
                                         .prev_index = row->requests[i].prev_index,
                                         .prev_term = row->requests[i].prev_term };
        message_event_encode(&request, &event);
        recording_add(recording, &event, 0);
    }
    event = row->event;
    event.time_ns = NS_PER_MS;
    event.self = 1;
    event.term = 3;
    chain.row[0] = (struct space_time_row){ .event = event, .position = recording_end(recording) };
    recording_add(recording, &event, 0);
    struct model *model = recording_model(recording);
    assert_int_equal(chain_find_mistake(recording, &chain, 0, model, &mistake), row->is_mistake);
    model_free(model);
    recording_free(recording);
}

int main(void)
{
    const struct CMUnitTest fixed[] = { IN_SANDBOX_FAILED(correct_peers_are_never_blamed) };
    GROUP_TESTS(fixed);
    GROUP_ROWS(turn_rows, name, any_message_of_a_turn_may_be_the_cause);

    TESTS_IN(SHORT_RUN | LONG_RUN, "correct_peers_*");
    TESTS_IN(SHORT_RUN, "*");
    return group_run("chain_blame");
}

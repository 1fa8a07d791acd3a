/* tests/cluster/sim/thesis_checks_test.c - tests the simulator's rules for pre-vote, check-quorum,
 * reads and membership. Each plan passes with correct Raft, and breaks one rule with a planted
 * mistake. */
#include "tests/harness/group.h"
#include "tests/harness/run_text.h"

#include <string.h>

static bool adopts_all(const struct raft *raft, const struct message *message)
{
    return !is_disruptive(raft, message);
}

static bool is_never_sticky(const struct raft *raft, const struct message *message)
{
    return raft->role == LEADER || rules_raft.adopts_term(raft, message);
}

static bool hears_nothing(const struct raft *raft, const struct message *request, bool granted)
{
    return raft->config.self != 2 && is_leader_contact(raft, request, granted);
}

static uint64_t zero(const struct raft *raft)
{
    UNUSED(raft);
    return 0;
}

static uint64_t now(const struct raft *raft)
{
    return raft->now_ns;
}

static uint64_t newest_round(const struct raft *raft)
{
    return raft->reads.started;
}

static uint64_t long_lease(const struct raft *raft)
{
    return lease_end(raft) + NS_PER_S;
}

static bool takes_none(const struct raft *raft, const struct configuration *snapshot)
{
    return snapshot->index == raft->configuration.index;
}

static bool undoes_all(const struct raft *raft, uint64_t from)
{
    return from <= raft->log.last_index + 1;
}

#define CLUSTER(settings) "cluster 3 " settings "\ntimeout 1\nwait leader 1\nput a 1\nwait 20ms\n"
#define PRODUCTION CLUSTER("preset production")
#define LEASES "cluster 3 preset production reads lease\nput a 1\n"

static const struct row {
    const char *name, *plan;
    struct rules rules;
    enum violation_reason reason;
} rows[] = {
    { "a deaf peer asks for pre-votes",
      PRODUCTION "cut all > 3\nwait 1s\n",
      { .adopts_term = adopts_all },
      VIOLATION_PRE_VOTE_CHANGES_STATE },
    { "a deaf peer asks for votes",
      CLUSTER("check-quorum on") "cut all > 3\nwait 1s\n",
      { .adopts_term = is_never_sticky },
      VIOLATION_LEADER_YIELDS },
    { "one link is cut",
      PRODUCTION "partition 1 | 3\nwait 1s\n",
      { .is_leader_contact = hears_nothing },
      VIOLATION_SUPPORTS_RIVAL },
    { "a leader removes itself",
      PRODUCTION "wait 1s\nremove 1\nwait 3s\nadd 1\nput a 2\n",
      { .quorum_contact = zero },
      VIOLATION_NEEDLESS_STEP_DOWN },
    { "a leader is deaf",
      PRODUCTION "cut all > 1\nwait 1s\n",
      { .quorum_contact = now },
      VIOLATION_LEADS_WITHOUT_QUORUM },
    { "a deposed leader gets a read",
      CLUSTER(
          "reads index") "get a on 2\nisolate 1\nwait 1s\nput a 2\nget a on 1 expect no answer\n",
      { .confirmed_round = newest_round },
      VIOLATION_STALE_READ },
    { "a read needs slow links",
      PRODUCTION "delay 20ms\nget a on 1\nget a on 2\n",
      { .confirmed_round = newest_round },
      VIOLATION_READ_NOT_CONFIRMED },
    { "TimeoutNow is lost",
      CLUSTER("preset production reads lease") "isolate 3\ntransfer 3 expect failure\nget a on 1\n",
      { .lease_end = long_lease },
      VIOLATION_READ_NOT_CONFIRMED },
    { "clocks drift as far as leases allow",
      LEASES "skew +5%\nskew -5% on leader\npause leader\nwait 1s\n",
      { .lease_end = long_lease },
      VIOLATION_LEASES_OVERLAP },
    { "a peer restarts during a lease",
      CLUSTER("preset production reads lease") "partition 1 | 3\nwait 1s\nkill 2\nrestart "
                                               "2\ntimeout 3\nwait 1s\n",
      { .promise_after_restart = zero },
      VIOLATION_BREAKS_LEASE },
    { "a snapshot brings a configuration",
      PRODUCTION "kill 3\ndemote 3\nsnapshot all\nwait 1s\nrestart 3\nwait 1s\n",
      { .takes_snapshot_configuration = takes_none },
      VIOLATION_SNAPSHOT_CONFIGURATION },
    { "a peer is removed and added, and a later entry is deleted",
      PRODUCTION "remove 3\nwait 1s\nadd 3\nisolate 1\npropose x\nwait 1s\nheal\nwait 1s\n",
      { .undoes_configuration = undoes_all },
      VIOLATION_WRONG_CONFIGURATION },
};

static void only_the_mistake_breaks_the_rule(void **state)
{
    const struct row *row = *state;
    struct run_result outcome;
    simulate_plan(&(struct runner_config){ 0 }, row->plan, NULL, &outcome);
    assert_string_equal(outcome.failure, "");

    const struct bug bug = { .rules = row->rules };
    simulate_plan(&(struct runner_config){ .bug = &bug }, row->plan, NULL, &outcome);
    print_message("%s\n", outcome.failure);
    assert_int_equal(outcome.violation.reason, row->reason);
    if (row->reason == VIOLATION_LEASES_OVERLAP)
        assert_int_equal(outcome.violation.clock.state, CLOCKS_WITHIN_BOUND);
}

static void verdict_names_a_slow_clock(void **state)
{
    static const char plan[] =
        CLUSTER("preset production reads lease") "skew -90% on 1\nisolate 1\nwait 400ms\nput a "
                                                 "2\nget a on 1\n";
    UNUSED(state);

    for (int only_harm = 0; only_harm <= 1; only_harm++) {
        struct run_result outcome;
        simulate_plan(&(struct runner_config){ .reports_only_harm = only_harm }, plan, NULL,
                      &outcome);
        assert_int_equal(violation_kind(&outcome.violation),
                         only_harm ? FAILURE_LINEARIZABILITY : FAILURE_LEASE_SAFETY);
        assert_non_null(strstr(outcome.failure, "the clock of peer 1 was off by -90%"));
    }
}

static void await_continues_in_the_turn_of_its_event(void **state)
{
    struct run_result outcome;
    UNUSED(state);
    simulate_plan(&(struct runner_config){ 0 },
                  "cluster 3\ntimeout 2\nawait election within 1s\nkill actor\nexpect dead 2\n"
                  "expect commits < 1\nawait install within 1s\nkill actor\nput a 1\n",
                  NULL, &outcome);

    assert_string_equal(outcome.failure, "");
    assert_int_equal(outcome.counts[COUNT_KILLS], 1);
}

static const struct claim_row {
    const char *name;
    struct frame basis;       /* the message that justifies the claim */
    struct trace_event claim; /* if it is empty, peer 1 claims a transfer */
    enum violation_reason reason;
} claims[] = {
    { "a counted vote was sent",
      { .kind = MESSAGE_VOTE_REPLY, .term = 3 },
      { .kind = TRACE_VOTE_COUNTED, .self = 1, .other = 2, .vote_term = 3 },
      VIOLATION_VOTE_NOT_CAST },
    { "a counted pre-vote was sent",
      { .kind = MESSAGE_PRE_VOTE_REPLY, .term = 4 },
      { .kind = TRACE_PRE_VOTE_COUNTED, .self = 1, .other = 2, .vote_term = 4 },
      VIOLATION_PRE_VOTE_NOT_CAST },
    { "a transfer was requested",
      { .kind = MESSAGE_TIMEOUT_NOW, .term = 2 },
      { 0 },
      VIOLATION_TRANSFER_NOT_REQUESTED },
};

static void claim_needs_a_message_of_its_term(void **state)
{
    static const struct disk_save vote = { .has_term_and_vote = true, .term = 3, .voted_for = 1 };
    static const struct frame transfer = {
        .kind = MESSAGE_VOTE_REQUEST, .from = 1, .to = 2, .flag = 1, .term = 3
    };
    const struct claim_row *row = *state;

    for (uint64_t age = 0; age <= 1; age++) {
        struct oracle oracle;
        oracle_open(&oracle, &(struct raft_config){ .slots = 3 });
        oracle_write(&oracle, 1, &vote);
        oracle_write(&oracle, 2, &vote);
        oracle_check_sent(&oracle, &(struct frame){ .kind = row->basis.kind,
                                                    .from = 2,
                                                    .to = 1,
                                                    .flag = 1,
                                                    .term = row->basis.term - age });

        if (row->claim.self != PEER_NONE) oracle_check_event(&oracle, &row->claim);
        else oracle_check_sent(&oracle, &transfer);
        assert_int_equal(oracle.violation.reason, age == 0 ? VIOLATION_NONE : row->reason);
        oracle_close(&oracle);
    }
}

static const struct step_row {
    const char *name;
    struct trace_event step; /* of peer 1, which relies on peer 2 */
    enum violation_reason reason;
} steps[] = {
    { "a new voter has caught up",
      { .kind = TRACE_CONFIGURED,
        .extra = CONFIGURATION_PROPOSED,
        .new_voters = 1 << 1 | 1 << 2,
        .configuration_index = 2 },
      VIOLATION_NEW_VOTER_BEHIND },
    { "a target has caught up",
      { .kind = TRACE_TIMEOUT_NOW_SENT, .other = 2 },
      VIOLATION_TRANSFER_TARGET_BEHIND },
    { "a target leads",
      { .kind = TRACE_CHANGE,
        .extra = CHANGE_DONE,
        .change_kind = CHANGE_TRANSFER,
        .change_peers = 1 << 2 },
      VIOLATION_TRANSFER_DONE_EARLY },
};

static void step_waits_for_the_other_peer(void **state)
{
    static const struct frame append = {
        .kind = MESSAGE_APPEND_REQUEST, .from = 2, .to = 1, .term = 1
    };
    const struct step_row *row = *state;
    struct configuration configuration = { .voters = peer_bit(1), .learners = peer_bit(2) };
    struct entry entry = configuration_to_entry(&configuration, 1);
    struct disk_save save = {
        .has_term_and_vote = true, .term = 1, .first_index = 1, .count = 1, .entries = &entry
    };
    struct trace_event step = row->step;
    step.self = 1;
    step.term = 1;

    for (int is_ready = 0; is_ready <= 1; is_ready++) {
        struct oracle oracle;
        oracle_open(&oracle, &(struct raft_config){ .slots = 2, .voters = 1 });
        oracle_write(&oracle, 1, &save);
        if (is_ready) {
            oracle_write(&oracle, 2, &save);
            oracle_check_sent(&oracle, &append);
        }

        oracle_check_event(&oracle, &step);
        assert_int_equal(oracle.violation.reason, is_ready ? VIOLATION_NONE : row->reason);
        oracle_close(&oracle);
    }
}

int main(void)
{
    GROUP_ROWS(rows, name, only_the_mistake_breaks_the_rule);
    GROUP_ROWS(claims, name, claim_needs_a_message_of_its_term);
    GROUP_ROWS(steps, name, step_waits_for_the_other_peer);
    GROUP_TEST(await_continues_in_the_turn_of_its_event);
    GROUP_TEST(verdict_names_a_slow_clock);
    return group_run("thesis_checks");
}

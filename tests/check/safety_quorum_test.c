/* tests/check/safety_quorum_test.c - tests the rules about configurations and pre-votes with the
 * events of peer 1 in term 2. Sets of peers are written as digits: 124 means peers 1, 2 and 4. */
#include "base/raft/change.h"
#include "base/words/violation_text.h"
#include "check/safety/safety.h"
#include "tests/harness/group.h"

#define DIGIT(digits, place) (1u << (digits) / (place) % 10)
#define SET(d) ((DIGIT(d, 1) | DIGIT(d, 10) | DIGIT(d, 100) | DIGIT(d, 1000)) & ~1u)
/* The arguments are the kind of event, and then its other fields, if it has any. */
#define EVENT(...) { .self = 1, .term = 2, .kind = TRACE_##__VA_ARGS__ }
#define USES(source, index_, voters_, old)                                                         \
    EVENT(CONFIGURED, .extra = CONFIGURATION_##source, .new_voters = SET(voters_),                 \
          .old_voters = SET(old), .configuration_index = index_)
#define COMMITS(index_, on)                                                                        \
    EVENT(COMMITTED, .index = index_, .holders = SET(on), .index_term = 2, .peers = 3)
#define LEARNS(index_) EVENT(COMMIT_LEARNED, .index = index_)
#define VOTE(id) EVENT(VOTE_COUNTED, .other = id, .vote_term = 2)
#define OLD_VOTE(id) EVENT(VOTE_COUNTED, .other = id, .vote_term = 1)
#define PRE_VOTE(id) EVENT(PRE_VOTE_COUNTED, .other = id)
#define TAKES_OVER EVENT(TIMEOUT_NOW_OBEYED), EVENT(BECAME_CANDIDATE)
#define WINS EVENT(BECAME_LEADER, .votes = 2, .voters = 3)
#define STORES EVENT(STORED, .last_index = 9)
#define MISSED EVENT(KIND_COUNT)

static const struct row {
    const char *name;
    enum violation_reason reason; /* of the last event */
    struct trace_event events[9];
} rows[] = {
    { "a learner's vote does not count",
      VIOLATION_TOO_FEW_VOTES,
      { TAKES_OVER, VOTE(1), VOTE(4), WINS } },
    { "a vote of an earlier term does not count",
      VIOLATION_TOO_FEW_VOTES,
      { TAKES_OVER, VOTE(1), OLD_VOTE(2), WINS } },
    { "an old vote does not spoil a majority",
      VIOLATION_NONE,
      { TAKES_OVER, VOTE(1), OLD_VOTE(2), VOTE(3), WINS } },
    { "pre-votes are not votes",
      VIOLATION_TOO_FEW_VOTES,
      { PRE_VOTE(1), PRE_VOTE(2), EVENT(BECAME_CANDIDATE), VOTE(1), WINS } },
    { "a joint election needs the old voters",
      VIOLATION_TOO_FEW_VOTES,
      { USES(RECEIVED, 5, 145, 123), TAKES_OVER, VOTE(1), VOTE(4), VOTE(5), WINS } },
    { "a removed voter can win",
      VIOLATION_NONE,
      { USES(RECEIVED, 5, 23, 0), TAKES_OVER, VOTE(2), VOTE(3), WINS } },
    { "a committed removal ends campaigns",
      VIOLATION_NON_VOTER_CAMPAIGNS,
      { USES(RECEIVED, 5, 23, 0), LEARNS(5), TAKES_OVER } },
    { "an election needs pre-votes",
      VIOLATION_TOO_FEW_PRE_VOTES,
      { PRE_VOTE(2), EVENT(BECAME_PRE_CANDIDATE), PRE_VOTE(1), EVENT(BECAME_CANDIDATE) } },
    { "TimeoutNow allows only one election",
      VIOLATION_TOO_FEW_PRE_VOTES,
      { TAKES_OVER, EVENT(BECAME_CANDIDATE) } },
    { "missed pre-votes are no violation",
      VIOLATION_NONE,
      { MISSED, EVENT(BECAME_CANDIDATE), WINS } },
    { "a removed leader does not count",
      VIOLATION_TOO_FEW_HOLDERS,
      { COMMITS(4, 12), USES(PROPOSED, 5, 23, 0), COMMITS(5, 12) } },
    { "a joint commit needs the old voters",
      VIOLATION_TOO_FEW_HOLDERS,
      { COMMITS(4, 12), USES(PROPOSED, 5, 145, 123), COMMITS(5, 145) } },
    { "the final entry needs only new voters",
      VIOLATION_NONE,
      { USES(RECEIVED, 5, 4, 123), LEARNS(5), USES(PROPOSED, 6, 4, 0), COMMITS(6, 4) } },
    { "a configuration may have been missed", VIOLATION_NONE, { MISSED, COMMITS(5, 45) } },
    { "changes must not overlap",
      VIOLATION_CHANGES_OVERLAP,
      { COMMITS(4, 12), USES(PROPOSED, 5, 12, 0), USES(PROPOSED, 6, 1, 0) } },
    { "changes that keep the voters may overlap",
      VIOLATION_NONE,
      { COMMITS(4, 12), USES(PROPOSED, 5, 123, 0), USES(PROPOSED, 6, 123, 0),
        USES(PROPOSED, 7, 12, 0) } },
    { "a change that keeps the voters needs no own commit",
      VIOLATION_NONE,
      { LEARNS(4), USES(PROPOSED, 5, 123, 0) } },
    { "a change that keeps the voters hides no overlap",
      VIOLATION_CHANGES_OVERLAP,
      { COMMITS(4, 12), USES(PROPOSED, 5, 12, 0), USES(PROPOSED, 6, 12, 0),
        USES(PROPOSED, 7, 1, 0) } },
    { "the first of two overlapping changes is done first",
      VIOLATION_NONE,
      { USES(PROPOSED, 5, 123, 0), USES(PROPOSED, 6, 123, 0), COMMITS(5, 12),
        EVENT(CHANGE, .extra = CHANGE_DONE) } },
    { "a follower may have several changes",
      VIOLATION_NONE,
      { USES(RECEIVED, 5, 12, 0), USES(RECEIVED, 8, 45, 0), STORES } },
    { "the joint entry commits first",
      VIOLATION_CHANGES_OVERLAP,
      { USES(RECEIVED, 5, 145, 123), USES(PROPOSED, 6, 145, 0) } },
    { "a change needs an own commit",
      VIOLATION_CHANGES_BEFORE_OWN_COMMIT,
      { LEARNS(4), USES(PROPOSED, 5, 12, 0) } },
    { "a change is done after its commit",
      VIOLATION_CHANGE_DONE_EARLY,
      { COMMITS(4, 12), EVENT(CHANGE, .extra = CHANGE_DONE), USES(PROPOSED, 5, 12, 0),
        EVENT(CHANGE, .extra = CHANGE_DONE) } },
    { "two voters need a joint entry",
      VIOLATION_CHANGE_TOO_LARGE,
      { COMMITS(4, 12), USES(PROPOSED, 5, 124, 0) } },
    { "truncation undoes a configuration",
      VIOLATION_USES_DELETED_CONFIGURATION,
      { USES(RECEIVED, 5, 12, 0), EVENT(TRUNCATED, .first_index = 5), STORES } },
    { "a snapshot undoes a configuration",
      VIOLATION_USES_DELETED_CONFIGURATION,
      { USES(RECEIVED, 5, 12, 0), EVENT(SNAPSHOT_INSTALLED, .snapshot_index = 4, .extra = 1),
        STORES } },
    { "a peer returns to its old configuration",
      VIOLATION_NONE,
      { USES(RECEIVED, 5, 12, 0), EVENT(TRUNCATED, .first_index = 5), USES(RESTORED, 0, 123, 0),
        STORES, COMMITS(5, 13) } },
};

static void events_get_the_expected_verdict(void **state)
{
    static const struct trace_event start[] = {
        EVENT(STARTED, .last_index = 9), EVENT(CONFIGURATION_LOADED, .new_voters = SET(123))
    };
    const struct row *row = *state;
    struct violation violation = { 0 };
    struct safety *safety = safety_new();
    safety_set_rules(safety,
                     (struct safety_rules){ { .pre_vote = true }, .has_thesis_membership = true });
    for (size_t i = 0; i < COUNT(start); i++) safety_check_event(safety, &start[i], &violation);

    for (const struct trace_event *event = row->events; event->self != 0; event++) {
        assert_string_equal(violation_describe(&violation).text, "");
        if (event->kind == TRACE_KIND_COUNT) safety_events_missed(safety, 1);
        else safety_check_event(safety, event, &violation);
    }

    assert_int_equal(violation.reason, row->reason);
    safety_free(safety);
}

int main(void)
{
    GROUP_ROWS(rows, name, events_get_the_expected_verdict);
    return group_run("safety_quorum");
}

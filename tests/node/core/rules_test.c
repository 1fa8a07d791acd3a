/* tests/node/core/rules_test.c - tests each rule of the core (node/core/rules.h) with a table.
 * Every row is one test. */
#include <stdlib.h>

#include "node/core/rules.h"
#include "tests/harness/group.h"

#define RUNS 64
#define ENTRIES_MAX 16

/* Parse a log that is written as a list of terms, such as "1 1 4". Return its length. */
static uint32_t read_terms(const char *text, uint64_t terms[ENTRIES_MAX])
{
    uint32_t count = 0;
    for (char *end; text != NULL && *text != '\0'; text = end) {
        CHECK(count < ENTRIES_MAX);
        terms[count++] = strtoull(text, &end, 10);
    }
    return count;
}

static struct log make_log(const char *text)
{
    static struct term_run runs[RUNS];
    uint64_t terms[ENTRIES_MAX];
    struct log log;
    log_init(&log, runs, RUNS);
    uint32_t count = read_terms(text, terms);
    for (uint32_t i = 0; i < count; i++) log_append(&log, terms[i]);
    return log;
}

/* ---- elections ---- */

static const struct contact_row {
    const char *name;
    enum message_kind kind;
    uint64_t term; /* the request's term; this peer is in term 5 */
    bool granted, contact;
} contact_rows[] = {
    { "an append request from the current term resets the timer", MESSAGE_APPEND_REQUEST, 5, false,
      true },
    { "an append request from an earlier term does not reset the timer", MESSAGE_APPEND_REQUEST, 4,
      false, false },
    { "granting a vote resets the timer", MESSAGE_VOTE_REQUEST, 5, true, true },
    { "rejecting a vote request does not reset the timer", MESSAGE_VOTE_REQUEST, 5, false, false },
    { "a vote request from an earlier term does not reset the timer", MESSAGE_VOTE_REQUEST, 4,
      false, false },
};

static void election_timer_is_reset_correctly(void **state)
{
    const struct contact_row *row = *state;
    struct raft raft = { .current_term = 5 };
    struct message request = { .kind = (uint8_t)row->kind, .term = row->term };
    assert_int_equal(rules_raft.resets_election_timer(&raft, &request, row->granted), row->contact);
}

static void timeouts_differ_within_their_range(void **state)
{
    UNUSED(state);
    struct raft_config config = { .election_min_ns = 150, .election_max_ns = 300 };
    uint64_t lowest = UINT64_MAX, highest = 0;
    for (uint64_t i = 0; i < 1000; i++) {
        uint64_t timeout = rules_raft.election_timeout(&config, i * (UINT64_MAX / 999));
        lowest = MIN_OF(lowest, timeout);
        highest = MAX_OF(highest, timeout);
    }
    assert_int_equal(lowest, 150); /* [R §5.2] */
    assert_int_equal(highest, 300);
}

static const struct vote_kept_row {
    const char *name;
    uint64_t current_term, new_term;
    uint32_t voted_for, kept;
} vote_kept_rows[] = {
    { "the vote is kept in the same term", 3, 3, 2, 2 }, /* [R Fig.2 State] */
    { "the vote is cleared in a later term", 3, 4, 2, PEER_NONE },
    { "the vote is cleared in a much later term", 3, 90, 2, PEER_NONE },
    { "a peer that has not voted still has no vote in the same term", 3, 3, PEER_NONE, PEER_NONE },
};

static void vote_is_kept_only_within_its_term(void **state)
{
    const struct vote_kept_row *row = *state;
    struct raft raft = { .current_term = row->current_term, .voted_for = row->voted_for };
    assert_int_equal(rules_raft.vote_in_new_term(&raft, row->new_term), row->kept);
}

static const struct may_vote_row {
    const char *name;
    uint64_t term; /* the request's term; this peer is in term 5 */
    uint32_t voted_for;
    const char *log;
    struct entry_id last; /* last entry of the candidate, which is peer 2 */
    enum vote_decision verdict;
} may_vote_rows[] = {
    { "vote granted: no vote yet, equal logs", 5, PEER_NONE, "1 2", { 2, 2 }, VOTE_GRANT },
    { "vote granted again to the same candidate", 5, 2, "1 2", { 2, 2 }, VOTE_GRANT },
    { "vote granted: both logs are empty", 5, PEER_NONE, "", { 0, 0 }, VOTE_GRANT },
    { "vote rejected: earlier term", 4, PEER_NONE, "1 2", { 2, 2 }, VOTE_REJECT_TERM },
    { "vote rejected: earlier term, same candidate", 4, 2, "1 2", { 2, 2 }, VOTE_REJECT_TERM },
    { "vote rejected: voted for another peer", 5, 3, "1 2", { 2, 2 }, VOTE_REJECT_VOTED },
    { "vote rejected: voted for another peer, newer log", 5, 3, "1", { 4, 9 }, VOTE_REJECT_VOTED },
    { "vote rejected: lower last term", 5, PEER_NONE, "1 2", { 1, 9 }, VOTE_REJECT_LOG },
    { "vote rejected: shorter log", 5, PEER_NONE, "1 2 2", { 2, 2 }, VOTE_REJECT_LOG },
    { "vote rejected: the candidate's log is empty", 5, PEER_NONE, "1", { 0, 0 }, VOTE_REJECT_LOG },
};

static void vote_is_granted_or_rejected(void **state)
{
    const struct may_vote_row *row = *state;
    struct raft raft = { .current_term = 5,
                         .voted_for = row->voted_for,
                         .log = make_log(row->log) };
    raft.config.rules = &rules_raft;
    struct message request = { .from = 2, .to = 1, .term = row->term, .last = row->last };
    assert_int_equal(rules_raft.decide_vote(&raft, &request), row->verdict);
}

static const struct up_to_date_row {
    const char *name;
    struct entry_id theirs, ours; /* term, index */
    bool granted;
} up_to_date_rows[] = {
    { "equal logs", { 2, 5 }, { 2, 5 }, true },
    { "the longer log wins if the last terms are equal",
      { 2, 6 },
      { 2, 5 },
      true }, /* [R §5.4.1] */
    { "the shorter log loses if the last terms are equal", { 2, 4 }, { 2, 5 }, false },
    { "a log with a later last term wins if it is longer", { 3, 6 }, { 2, 5 }, true },
    { "a log with a later last term wins even if it is shorter", { 3, 1 }, { 2, 9 }, true },
    { "a log with an earlier last term never wins", { 1, 9 }, { 2, 1 }, false },
    { "any log is newer than an empty log", { 1, 1 }, { 0, 0 }, true },
    { "an empty log is older than any other", { 0, 0 }, { 1, 1 }, false },
    { "two empty logs", { 0, 0 }, { 0, 0 }, true },
};

static void logs_are_compared_correctly(void **state)
{
    const struct up_to_date_row *row = *state;
    assert_int_equal(rules_raft.is_log_up_to_date(row->theirs, row->ours), row->granted);
}

static const struct vote_counts_row {
    const char *name;
    enum role role;
    uint64_t term; /* the reply's term; this peer is in term 5 */
    bool counts;
} vote_counts_rows[] = {
    { "a candidate counts a vote from its own term", CANDIDATE, 5, true },
    { "a vote from an earlier term does not count", CANDIDATE, 4, false }, /* [R §5.2] */
    { "a follower does not count votes", FOLLOWER, 5, false },
    { "a leader does not count votes", LEADER, 5, false },
};

static void only_valid_votes_count(void **state)
{
    const struct vote_counts_row *row = *state;
    struct raft raft = { .current_term = 5, .role = row->role };
    struct message reply = { .from = 2, .to = 1, .term = row->term, .granted = true };
    assert_int_equal(rules_raft.is_valid_vote(&raft, &reply), row->counts);
}

static bool is_quorum(peer_set set, uint32_t voters)
{
    struct configuration configuration = configuration_initial(voters);
    return rules_raft.is_quorum(&configuration, set);
}

/* [R §5.2] A quorum is a majority of all peers, and any two quorums have a peer in common. */
static void quorums_are_majorities(void **state)
{
    UNUSED(state);
    for (uint32_t peers = 1; peers <= PEER_MAX; peers++)
        for (uint32_t have = 0; have <= peers; have++)
            assert_int_equal(is_quorum(peers_up_to(have), peers), 2 * have > peers);
    for (peer_set a = 0; a < 64; a += 2) /* for all subsets of peers 1 to 5 */
        for (peer_set b = 0; b < 64; b += 2)
            if (is_quorum(a, 5) && is_quorum(b, 5)) assert_true((a & b) != 0);
    /* votes from unknown peers are not counted */
    assert_false(is_quorum(~peers_up_to(3), 3));
    assert_false(is_quorum(peer_bit(0) | peer_bit(1), 3));
}

/* ---- replication ---- */

static const struct prev_row {
    const char *name, *log;
    struct entry_id prev;
    bool matches;
} prev_rows[] = {
    { "index 0 always matches", "1 1", { 0, 0 }, true },
    { "an empty log matches if the previous index is 0", "", { 0, 0 }, true },
    { "the previous entry is the last one", "1 1 2", { 2, 3 }, true },
    { "the previous entry is in the middle", "1 1 2", { 1, 1 }, true },
    { "the previous entry has a different term", "1 1 2", { 2, 2 }, false },
    { "the previous entry is missing", "1 1 2", { 2, 4 }, false }, /* [R Fig.2 AppendEntries 2] */
    { "the previous entry is missing from an empty log", "", { 1, 1 }, false },
    { "a previous entry at index 0 must have term 0", "1", { 1, 0 }, false },
    { "a missing previous entry does not match, even with term 0", "1", { 0, 2 }, false },
};

static void previous_entry_is_checked(void **state)
{
    const struct prev_row *row = *state;
    struct log log = make_log(row->log);
    assert_int_equal(rules_raft.prev_matches(&log, row->prev), row->matches);
}

static const struct truncate_row {
    const char *name, *log;
    uint64_t prev; /* index */
    const char *terms;
    uint64_t from; /* index of the first deleted entry, or 0 */
} truncate_rows[] = {
    { "appending past the last entry deletes nothing", "1 1", 2, "2 2", 0 },
    { "an empty append deletes nothing", "1 1 1", 0, "", 0 }, /* [R Fig.2 AppendEntries 3] */
    { "an empty append in the middle deletes nothing", "1 1 1", 1, "", 0 },
    { "an append of existing entries keeps all later entries", "1 1 1", 0, "1", 0 },
    { "resending the whole log deletes nothing", "1 1 2", 0, "1 1 2", 0 },
    { "an append of existing and new entries deletes nothing", "1 1 2", 1, "1 2 2", 0 },
    { "conflict at the first entry", "1 1 1", 1, "2", 2 },
    { "conflict at a later entry", "1 1 2 2", 1, "1 3", 3 },
    { "conflict at the last entry", "1 1 2", 0, "1 1 3 3", 3 },
    { "an entry from an earlier term also conflicts", "1 1 3 3", 2, "2", 3 },
    { "an empty log has nothing to delete", "", 0, "1 2", 0 },
};

static void only_conflicts_truncate_the_log(void **state)
{
    const struct truncate_row *row = *state;
    uint64_t terms[ENTRIES_MAX];
    struct log log = make_log(row->log);
    struct message append = { .prev = { .index = row->prev }, .terms = terms };
    append.count = read_terms(row->terms, terms);
    assert_int_equal(rules_raft.first_conflict(&log, &append), row->from);
}

static const struct acknowledged_row {
    const char *name, *log;
    uint64_t prev;
    uint32_t count;
    uint64_t acknowledged;
} acknowledged_rows[] = {
    { "entries are acknowledged", "1 1 1", 1, 2, 3 },
    { "an empty append acknowledges the previous entry", "1 1 1", 2, 0, 2 },
    { "later entries are not acknowledged", "1 1 1 1 1", 1, 1, 2 }, /* [R §5.3] */
    { "an empty append after index 0 acknowledges nothing", "1 1 1", 0, 0, 0 },
};

static void only_verified_entries_are_acknowledged(void **state)
{
    const struct acknowledged_row *row = *state;
    struct raft raft = { .log = make_log(row->log) };
    struct message append = { .prev = { .index = row->prev }, .count = row->count };
    assert_int_equal(rules_raft.acknowledged_index(&raft, &append), row->acknowledged);
}

static const struct match_row {
    const char *name;
    uint64_t before, acknowledged, after;
} match_rows[] = {
    { "the match index increases", 3, 5, 5 },
    { "a repeated reply changes nothing", 5, 5, 5 },
    /* the match index increases monotonically [R Fig.2] */
    { "a late reply does not lower the match index", 5, 3, 5 },
    { "a reply that matches no entries changes nothing", 0, 0, 0 },
};

static void match_index_never_decreases(void **state)
{
    const struct match_row *row = *state;
    struct follower follower = { .match_index = row->before };
    assert_int_equal(rules_raft.new_match_index(&follower, row->acknowledged), row->after);
}

static const struct next_row {
    const char *name, *log; /* the leader's log */
    uint64_t match, prev;
    /* the follower's hint; if its term is 0, the follower's log ends before the hint's index */
    struct entry_id conflict;
    uint64_t next;
} next_rows[] = {
    { "the next index moves to the end of a short log", "1 1 1 1 1", 0, 5, { 0, 3 }, 3 },
    { "the next index moves to the beginning of an empty log", "1 1 1", 0, 3, { 0, 1 }, 1 },
    { "the next index skips a term that is not in the leader's log",
      "1 1 4 4 4",
      0,
      5,
      { 3, 3 },
      3 }, /* [R §5.3] */
    { "the next index moves to the end of a shared term", "4 4 4 6 6 6", 0, 6, { 4, 2 }, 4 },
    { "the next index stops where the leader's log ends the shared term",
      "2 4 6 6 6",
      0,
      5,
      { 4, 2 },
      3 },
    { "the next index decreases by at least one", "1 1 1 1", 0, 3, { 0, 9 }, 3 },
    { "the next index stays above the match index", "1 1 1 1 1 1", 3, 5, { 0, 1 }, 4 },
    { "a hint cannot move the next index below the match index", "1 1 1 4 4 4", 3, 6, { 3, 2 }, 4 },
    { "without a hint, the next index falls back to the match index",
      "1 1 1 4 4 4",
      2,
      6,
      { 0, 0 },
      3 },
    { "the next index backs up by one after an impossible hint", "1 1 2 2 2", 0, 3, { 2, 3 }, 3 },
};

static void next_index_moves_back_correctly(void **state)
{
    const struct next_row *row = *state;
    struct raft raft = { .log = make_log(row->log) };
    struct follower follower = { .match_index = row->match, .next_index = row->prev + 1 };
    struct message rejection = { .prev = { .index = row->prev }, .conflict = row->conflict };
    uint64_t next = rules_raft.new_next_index(&raft, &follower, &rejection);
    assert_int_equal(next, row->next);
    assert_true(next > row->match); /* next_index stays above match_index (I5) */
}

/* ---- commitment ---- */

static const struct commit_row {
    const char *name, *log; /* the terms in the log of peer 1, the leader of term 4 */
    uint32_t peers;
    uint64_t commit, durable, match[6]; /* the match indexes of peers 2, 3, ... */
    uint64_t after;
} commit_rows[] = {
    { "entries on a majority of peers are committed", "4 4 4", 3, 0, 3, { 3, 0 }, 3 },
    { "entries on all peers are committed", "4 4 4", 3, 0, 3, { 3, 3 }, 3 },
    { "only entries that a majority has are committed", "4 4 4", 3, 0, 3, { 2, 1 }, 2 },
    { "one of three is not a majority", "4 4 4", 3, 0, 3, { 0, 0 }, 0 },
    { "the commit index stays the same without new entries", "4 4 4", 3, 2, 3, { 2, 2 }, 2 },
    { "the commit index never decreases", "4 4 4", 3, 3, 3, { 1, 1 }, 3 },
    { "an entry from an earlier term is not committed by counting replicas",
      "1 2 2",
      3,
      0,
      3,
      { 3, 3 },
      0 }, /* [R §5.4.2] */
    { "an entry from the current term commits earlier ones", "1 2 4", 3, 0, 3, { 3, 0 }, 3 },
    { "nothing is committed until a current-term entry reaches a majority",
      "1 2 4",
      3,
      0,
      3,
      { 2, 2 },
      0 },
    { "two of four is not a majority", "4 4", 4, 0, 2, { 2, 0, 0 }, 0 },
    { "three of four is a majority", "4 4", 4, 0, 2, { 2, 1, 0 }, 1 },
    { "one of two is not a majority", "4 4", 2, 0, 2, { 0 }, 0 },
    { "two of two is a majority", "4 4", 2, 0, 2, { 1 }, 1 },
    { "a single peer commits what is on its disk", "4 4 4", 1, 0, 2, { 0 }, 2 },
    { "a leader counts itself only after it has stored the entry",
      "4 4 4",
      3,
      0,
      0,
      { 3, 0 },
      0 }, /* [T §10.2.1] */
    { "an entry stored by two followers commits before the leader stores it",
      "4 4 4",
      3,
      0,
      0,
      { 3, 3 },
      3 },
    { "the leader has stored only some of its entries", "4 4 4", 3, 0, 1, { 3, 0 }, 1 },
    { "median of five match indexes", "4 4 4 4 4", 5, 0, 5, { 4, 3, 2, 1 }, 3 },
    { "four of six is a majority", "4 4 4 4 4", 6, 0, 5, { 4, 3, 2, 1, 0 }, 2 },
    { "median of seven match indexes", "4 4 4 4 4 4", 7, 0, 6, { 6, 5, 4, 3, 2, 1 }, 4 },
};

static void leader_computes_its_commit_index(void **state)
{
    const struct commit_row *row = *state;
    struct raft raft = { .current_term = 4, .role = LEADER, .log = make_log(row->log) };
    raft.config = (struct raft_config){ .self = 1, .slots = row->peers, .rules = &rules_raft };
    raft.commit_index = row->commit;
    raft.durable_index = row->durable;
    raft.configuration = configuration_initial(row->peers);
    for (uint32_t id = 2; id <= row->peers; id++)
        raft.followers[id].match_index = row->match[id - 2];
    /* rules must not read the leader's own slot in `followers` */
    raft.followers[1].match_index = 99;
    assert_int_equal(rules_raft.leader_commit_index(&raft), row->after);
}

static const struct learn_row {
    const char *name, *log;
    uint64_t commit, leader_commit, prev;
    uint32_t count;
    uint64_t after;
} learn_rows[] = {
    { "the follower adopts the leader's commit index", "1 1 1", 0, 2, 3, 0, 2 },
    /* [R Fig.2 AppendEntries 5] */
    { "a follower commits only entries that match the leader's log", "1 1 1", 0, 3, 1, 0, 1 },
    { "a follower can commit entries that it has just received", "1 1 1 1 1", 0, 5, 1, 2, 3 },
    { "a follower commits nothing if no entry is known to match", "1 1 1", 0, 3, 0, 0, 0 },
    { "an older message does not lower the commit index", "1 1 1", 3, 1, 3, 0, 3 },
    { "a message with fewer entries does not lower the commit index", "1 1 1", 3, 3, 1, 1, 3 },
};

static void follower_computes_its_commit_index(void **state)
{
    const struct learn_row *row = *state;
    struct raft raft = { .commit_index = row->commit, .log = make_log(row->log) };
    struct message append = { .commit_index = row->leader_commit,
                              .prev = { .index = row->prev },
                              .count = row->count };
    assert_int_equal(rules_raft.follower_commit_index(&raft, &append), row->after);
}

static void limits_match_the_documentation(void **state)
{
    UNUSED(state);
    struct raft raft = {
        .commit_index = 3, .last_applied = 1, .durable_index = 4, .log = make_log("1 1 1 1 1")
    };
    assert_int_equal(rules_raft.apply_limit(&raft), 3); /* [R Fig.2 All servers 1] */
    assert_int_equal(rules_raft.own_match_index(&raft), 4);
    assert_int_equal(rules_raft.last_kept_index(&raft), 5);
}

static void append_reply_has_the_current_term(void **state)
{
    UNUSED(state);
    struct raft raft = { .current_term = 5, .log = make_log("1 2") };
    for (uint64_t term = 1; term <= 5; term++) {
        struct message append = { .kind = MESSAGE_APPEND_REQUEST, .term = term };
        assert_int_equal(rules_raft.append_reply_term(&raft, &append), 5);
    }
}

static void reads_go_through_the_log(void **state)
{
    UNUSED(state);
    for (uint32_t role = FOLLOWER; role < ROLE_COUNT; role++) {
        struct raft raft = { .current_term = 1,
                             .role = (enum role)role,
                             .commit_index = 1,
                             .last_applied = 1,
                             .log = make_log("1") };
        assert_false(rules_raft.may_read_without_log(&raft));
    }
}

/* ---- main ---- */

int main(void)
{
    GROUP_ROWS(contact_rows, name, election_timer_is_reset_correctly);
    GROUP_TEST(timeouts_differ_within_their_range);
    GROUP_ROWS(vote_kept_rows, name, vote_is_kept_only_within_its_term);
    GROUP_ROWS(may_vote_rows, name, vote_is_granted_or_rejected);
    GROUP_ROWS(up_to_date_rows, name, logs_are_compared_correctly);
    GROUP_ROWS(vote_counts_rows, name, only_valid_votes_count);
    GROUP_TEST(quorums_are_majorities);
    GROUP_ROWS(prev_rows, name, previous_entry_is_checked);
    GROUP_ROWS(truncate_rows, name, only_conflicts_truncate_the_log);
    GROUP_ROWS(acknowledged_rows, name, only_verified_entries_are_acknowledged);
    GROUP_ROWS(match_rows, name, match_index_never_decreases);
    GROUP_ROWS(next_rows, name, next_index_moves_back_correctly);
    GROUP_ROWS(commit_rows, name, leader_computes_its_commit_index);
    GROUP_ROWS(learn_rows, name, follower_computes_its_commit_index);
    GROUP_TEST(limits_match_the_documentation);
    GROUP_TEST(append_reply_has_the_current_term);
    GROUP_TEST(reads_go_through_the_log);
    return group_run("rules");
}

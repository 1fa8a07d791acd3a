/* tests/node/bugs/bug_test.c - the table of bugs is complete, each bug changes exactly one
 * function, and each wrong rule behaves as its story (node/bugs/bug_story.h) says. For bugs in the
 * event loop, see tests/node/bugs/bug_event_loop_test.c. */
#include "node/bugs/bug_story.h"
#include "tests/harness/group.h"

#include <ctype.h>
#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* ---- the table ---- */

static void names_and_numbers_are_unique(void **state)
{
    char number[16], other[16];
    UNUSED(state);
    for (size_t i = 0; i < bug_count; i++) {
        const struct bug *bug = &bugs[i];
        for (const char *c = bug->name; *c != '\0'; c++) assert_true(islower(*c) || *c == '-');
        assert_true(strlen(bug->name) < 32); /* struct region_config stores up to 31 characters */
        assert_true(i == 0 || bugs[i - 1].group <= bug->group);
        assert_ptr_equal(bug_find(bug->name), bug);
        if (bug->number == 0) continue;
        assert_ptr_equal(bug_find(bug_number(bug, number)), bug);
        for (size_t j = 0; j < bug_count; j++) {
            if (j == i || bugs[j].number != bug->number) continue;
            assert_true(bug->form != 0);
            assert_string_not_equal(number, bug_number(&bugs[j], other));
        }
    }
    assert_null(bug_find("no-such-bug"));
    assert_null(bug_find(""));
    assert_null(bug_find("0"));
    /* numbers must be unique, because bug_find returns the first bug with a matching number */
    assert_ptr_equal(bug_find("4"), bug_find("term-not-stored"));
}

static size_t sentences(struct excerpt text)
{
    size_t count = 0;
    for (size_t i = 0; i < text.bytes; i++) {
        bool ends = i + 1 == text.bytes || isspace((unsigned char)text.text[i + 1]);
        if (strchr(".!?", text.text[i]) != NULL && ends) count++;
    }
    return count;
}

static void every_bug_has_a_story(void **state)
{
    UNUSED(state);
    for (size_t i = 0; i < bug_count; i++) {
        struct excerpt story, source;
        if (!bug_story(&bugs[i], &story, &source)) fail_msg("%s has no story", bugs[i].name);
        if (sentences(story) < 3) fail_msg("the story of %s is too short", bugs[i].name);
        if (memmem(story.text, story.bytes, "§", 2) == NULL &&
            memmem(story.text, story.bytes, "Figure 2", 8) == NULL)
            fail_msg("the story of %s does not cite a paper", bugs[i].name);
        if (strncmp(source.text, "Source: ", 8) != 0) fail_msg("%s has no source", bugs[i].name);
        assert_true(source.bytes > 20);
        assert_true(strlen(bugs[i].title) > 10 && strlen(bugs[i].title) <= 60);
    }
}

static size_t count_functions(const struct bug *bug, const char *code)
{
    size_t count = 0;
    struct excerpt function;
    const char *at = code;
    while (code_next(code, &at, &function)) {
        count++;
        assert_true(function.text[function.bytes - 1] == '}');
        if (memmem(function.text, function.bytes, "\n{\n", 3) == NULL)
            fail_msg("%s: no function in '%s'", bug->name, code);
    }
    if (at != NULL) fail_msg("%s: cannot find '%s' in the source, at '%s'", bug->name, code, at);
    return count;
}

static void code_of_every_bug_is_found(void **state)
{
    UNUSED(state);
    for (size_t i = 0; i < bug_count; i++) {
        assert_true(count_functions(&bugs[i], bugs[i].right) > 0);
        assert_true(count_functions(&bugs[i], bugs[i].wrong) > 0);
    }
    struct excerpt code;
    assert_true(source_function("node/bugs/wrong_rules.c", "any_vote_counts", &code));
    const char begin[] = "/* Wrong idea: a granted vote always counts. */\nbool any_vote_counts(";
    assert_memory_equal(code.text, begin, sizeof(begin) - 1);
    /* the function name must not be truncated */
    assert_false(source_function("node/bugs/wrong_rules.c", "vote_counts", &code));
    assert_false(source_function("node/bugs/wrong_rules.c", "", &code));
    assert_false(source_function("nowhere.c", "any_vote_counts", &code));
}

static void every_bug_has_a_plan(void **state)
{
    glob_t found;
    UNUSED(state);
    for (size_t i = 0; i < bug_count; i++) {
        char path[128];
        if (bugs[i].plan == NULL) fail_msg("the bug %s has no plan", bugs[i].name);
        snprintf(path, sizeof(path), "plans/bugs/%s", bugs[i].plan);
        if (access(path, R_OK) != 0) fail_msg("%s is missing", path);
    }
    assert_int_equal(glob("plans/bugs/*", 0, NULL, &found), 0);
    assert_int_equal(found.gl_pathc, bug_count); /* the directory contains no other plans */
    globfree(&found);
}

/* ---- each bug changes one function ---- */

typedef void function(void);
/* The names of the functions in struct rules and struct turn_rules, in the same order. */
static const char *const rule_names[] = {
    "election_timeout",      "resets_election_timer",
    "adopts_term",           "vote_in_new_term",
    "decide_vote",           "is_log_up_to_date",
    "is_valid_vote",         "is_quorum",
    "append_reply_term",     "prev_matches",
    "first_conflict",        "acknowledged_index",
    "new_match_index",       "new_next_index",
    "last_kept_index",       "needs_snapshot",
    "is_newer_snapshot",     "keeps_later_entries",
    "own_match_index",       "leader_commit_index",
    "follower_commit_index", "apply_limit",
    "may_read_without_log",  "vote_of_pre_candidate",
    "is_leader_contact",     "quorum_contact",
    "change_obstacle",       "may_leave_joint",
    "undoes_configuration",  "takes_snapshot_configuration",
    "confirmed_round",       "lease_end",
    "promise_after_restart",
};
static const char *const turn_rule_names[] = { "pack", "apply", "deposed_reply",
                                               "heartbeat_snapshot" };
static_assert(sizeof(struct rules) == COUNT(rule_names) * sizeof(function *),
              "rule_names is incomplete");
static_assert(sizeof(struct turn_rules) == COUNT(turn_rule_names) * sizeof(function *),
              "turn_rule_names is incomplete");

/* Return the number of functions that a bug has replaced, and set *name to the name of the last
 * one. */
static size_t count_wrong(const void *rules, const void *correct, const char *const *names,
                          size_t count, const char **name)
{
    function *const *ours = rules, *const *theirs = correct;
    size_t wrong = 0;
    for (size_t i = 0; i < count; i++) {
        if (ours[i] == theirs[i]) continue;
        *name = names[i];
        wrong++;
    }
    return wrong;
}

static size_t count_wrong_rules(const struct bug *bug, const char **name)
{
    struct rules rules;
    struct turn_rules turn_rules;
    bug_rules(bug, &rules);
    bug_turn_rules(bug, &turn_rules);
    return count_wrong(&rules, &rules_raft, rule_names, COUNT(rule_names), name) +
           count_wrong(&turn_rules, &turn_rules_raft, turn_rule_names, COUNT(turn_rule_names),
                       name);
}

static void each_bug_replaces_one_function(void **state)
{
    static const struct wrong_hooks none;
    const char *wrong = NULL;
    UNUSED(state);
    for (size_t i = 0; i < bug_count; i++) {
        const struct bug *bug = &bugs[i];
        bool has_hooks = memcmp(&bug->hooks, &none, sizeof(none)) != 0;
        /* a bug either replaces exactly one rule or has hooks (BU1) */
        assert_int_equal(count_wrong_rules(bug, &wrong) + has_hooks, 1);
        /* `ringside bugs` shows the correct function that the bug replaces */
        if (!has_hooks) assert_string_equal(wrong, strchr(bug->right, ' ') + 1);
    }
    assert_int_equal(count_wrong_rules(NULL, &wrong), 0);
}

/* ---- each wrong rule gives a wrong answer ---- */

enum { RUNS = 16 };
struct args { /* the arguments that a test passes to a rule */
    struct raft raft;
    struct term_run runs[RUNS];
    struct message message;
    uint64_t terms[4];
};

/* Peer 3 of 5 is in term 5. Its log entries have terms 1, 1, 2 and 4. All entries are on disk, and
 * two of them are committed. */
static void init_args(struct args *args, const struct rules *rules)
{
    memset(args, 0, sizeof(*args));
    log_init(&args->raft.log, args->runs, RUNS);
    args->raft.configuration = configuration_initial(5);
    static const uint64_t log[] = { 1, 1, 2, 4 };
    for (size_t i = 0; i < COUNT(log); i++) log_append(&args->raft.log, log[i]);
    args->raft.config = (struct raft_config){
        .self = 3, .slots = 5, .election_min_ns = 100, .election_max_ns = 200, .rules = rules
    };
    args->raft.current_term = 5;
    args->raft.durable_index = 4;
    args->raft.commit_index = args->raft.last_applied = 2;
    args->message = (struct message){ .from = 2, .to = 3, .term = 5, .terms = args->terms };
}

static uint64_t timeout_of_high_bits(const struct rules *rules, struct args *args)
{
    return rules->election_timeout(&args->raft.config, UINT64_MAX) > 150;
}

static uint64_t old_append_is_contact(const struct rules *rules, struct args *args)
{
    args->message.kind = MESSAGE_APPEND_REQUEST;
    args->message.term = 4;
    return rules->resets_election_timer(&args->raft, &args->message, false);
}

static uint64_t rejected_request_is_contact(const struct rules *rules, struct args *args)
{
    args->message.kind = MESSAGE_VOTE_REQUEST;
    return rules->resets_election_timer(&args->raft, &args->message, false);
}

static uint64_t vote_in_the_same_term(const struct rules *rules, struct args *args)
{
    args->raft.voted_for = 1;
    return rules->vote_in_new_term(&args->raft, 5);
}

static uint64_t second_vote_after_the_first_peer(const struct rules *rules, struct args *args)
{
    args->raft.voted_for = 1;
    args->message.kind = MESSAGE_VOTE_REQUEST;
    args->message.last = (struct entry_id){ 4, 4 };
    return rules->decide_vote(&args->raft, &args->message);
}

static uint64_t longer_log_of_an_earlier_term(const struct rules *rules, struct args *args)
{
    UNUSED(args);
    return rules->is_log_up_to_date((struct entry_id){ 1, 9 }, (struct entry_id){ 2, 3 });
}

static uint64_t shorter_log_of_a_later_term(const struct rules *rules, struct args *args)
{
    UNUSED(args);
    return rules->is_log_up_to_date((struct entry_id){ 2, 3 }, (struct entry_id){ 1, 9 });
}

static uint64_t vote_of_an_earlier_term(const struct rules *rules, struct args *args)
{
    args->raft.role = CANDIDATE;
    args->message.kind = MESSAGE_VOTE_REPLY;
    args->message.term = 4;
    return rules->is_valid_vote(&args->raft, &args->message);
}

static uint64_t vote_for_a_follower(const struct rules *rules, struct args *args)
{
    args->message.kind = MESSAGE_VOTE_REPLY;
    return rules->is_valid_vote(&args->raft, &args->message);
}

static uint64_t two_of_four(const struct rules *rules, struct args *args)
{
    UNUSED(args);
    return rules->is_quorum(&(struct configuration){ .voters = peers_up_to(4) },
                            peer_bit(1) | peer_bit(4));
}

static uint64_t term_of_an_old_leader(const struct rules *rules, struct args *args)
{
    /* the message comes from an old leader: this peer is already in term 5 */
    args->message.term = 4;
    return rules->append_reply_term(&args->raft, &args->message);
}

static uint64_t prev_of_another_term(const struct rules *rules, struct args *args)
{
    return rules->prev_matches(&args->raft.log, (struct entry_id){ 3, 4 });
}

static uint64_t late_heartbeat_truncates(const struct rules *rules, struct args *args)
{
    args->message.prev = (struct entry_id){ 1, 2 };
    return rules->first_conflict(&args->raft.log, &args->message);
}

static uint64_t repeated_old_entry_truncates(const struct rules *rules, struct args *args)
{
    args->message.prev = (struct entry_id){ 1, 1 };
    args->message.count = 1;
    args->terms[0] = 1; /* the leader of term 5 sends an entry that this peer already has */
    return rules->first_conflict(&args->raft.log, &args->message);
}

static uint64_t acknowledged_of_a_short_append(const struct rules *rules, struct args *args)
{
    args->message.prev = (struct entry_id){ 1, 1 };
    args->message.count = 1;
    return rules->acknowledged_index(&args->raft, &args->message);
}

static uint64_t match_after_a_late_reply(const struct rules *rules, struct args *args)
{
    UNUSED(args);
    struct follower follower = { .next_index = 5, .match_index = 4 };
    return rules->new_match_index(&follower, 2);
}

static uint64_t next_after_a_late_rejection(const struct rules *rules, struct args *args)
{
    struct follower follower = { .next_index = 5, .match_index = 3 };
    args->message.prev.index = 4;
    /* the follower's log was shorter when it sent this reply */
    args->message.conflict = (struct entry_id){ .term = 0, .index = 2 };
    return rules->new_next_index(&args->raft, &follower, &args->message);
}

static uint64_t kept_when_deposed(const struct rules *rules, struct args *args)
{
    return rules->last_kept_index(&args->raft);
}

static uint64_t deleted_entry_needs_snapshot(const struct rules *rules, struct args *args)
{
    log_compact(&args->raft.log, 2);
    return rules->needs_snapshot(&args->raft.log, &(struct follower){ .next_index = 2 });
}

/* An append request arrives after a snapshot has replaced its entry. */
static uint64_t deleted_entry_truncates(const struct rules *rules, struct args *args)
{
    log_compact(&args->raft.log, 2);
    args->message.prev = (struct entry_id){ 0, 0 };
    args->message.count = 1;
    args->terms[0] = 1;
    return rules->first_conflict(&args->raft.log, &args->message);
}

static uint64_t snapshot_of_committed_entries(const struct rules *rules, struct args *args)
{
    return rules->is_newer_snapshot(&args->raft, (struct entry_id){ .term = 1, .index = 2 });
}

static uint64_t equal_entry_keeps_log(const struct rules *rules, struct args *args)
{
    return rules->keeps_later_entries(&args->raft.log, (struct entry_id){ .term = 1, .index = 2 });
}

static uint64_t own_match_before_the_write(const struct rules *rules, struct args *args)
{
    args->raft.durable_index = 3;
    return rules->own_match_index(&args->raft);
}

/* Figure 8 (c): a majority has the entry from term 4, but the leader's own term is 5. */
static uint64_t majority_of_an_old_entry(const struct rules *rules, struct args *args)
{
    args->raft.role = LEADER;
    args->raft.followers[1].match_index = args->raft.followers[2].match_index = 4;
    return rules->leader_commit_index(&args->raft);
}

/* An entry from the leader's own term is stored on the leader and one of three followers. */
static uint64_t two_of_four_have_it(const struct rules *rules, struct args *args)
{
    args->raft.role = LEADER;
    args->raft.config.slots = 4;
    args->raft.configuration = configuration_initial(4);
    log_append(&args->raft.log, 5);
    args->raft.durable_index = 5;
    args->raft.followers[1].match_index = 5;
    return rules->leader_commit_index(&args->raft);
}

static uint64_t heartbeat_below_the_own_tail(const struct rules *rules, struct args *args)
{
    args->message.prev = (struct entry_id){ 2, 3 };
    args->message.commit_index = 4;
    return rules->follower_commit_index(&args->raft, &args->message);
}

static uint64_t heartbeat_that_knows_less(const struct rules *rules, struct args *args)
{
    args->message.prev = (struct entry_id){ 4, 4 };
    args->message.commit_index = 1;
    return rules->follower_commit_index(&args->raft, &args->message);
}

static uint64_t applies_up_to(const struct rules *rules, struct args *args)
{
    return rules->apply_limit(&args->raft);
}

static uint64_t new_leader_reads(const struct rules *rules, struct args *args)
{
    args->raft.role = LEADER;
    for (uint32_t id = 1; id <= 5; id++) args->raft.followers[id].probing = true;
    return rules->may_read_without_log(&args->raft);
}

static uint64_t followed_leader_reads(const struct rules *rules, struct args *args)
{
    args->raft.role =
        LEADER; /* all followers have replied, but no entry from term 5 is committed */
    return rules->may_read_without_log(&args->raft);
}

static uint64_t settled_leader_reads(const struct rules *rules, struct args *args)
{
    args->raft.role = LEADER; /* another peer may already be the leader of a later term */
    log_append(&args->raft.log, 5);
    args->raft.durable_index = args->raft.commit_index = args->raft.last_applied = 5;
    return rules->may_read_without_log(&args->raft);
}

static uint64_t vote_during_pre_vote(const struct rules *rules, struct args *args)
{
    args->raft.voted_for = 1;
    return rules->vote_of_pre_candidate(&args->raft);
}

static uint64_t term_of_a_rejected_pre_vote(const struct rules *rules, struct args *args)
{
    args->message.kind = MESSAGE_PRE_VOTE_REPLY;
    args->message.term = 6;
    return rules->adopts_term(&args->raft, &args->message);
}

static uint64_t granted_pre_vote_is_contact(const struct rules *rules, struct args *args)
{
    args->message.kind = MESSAGE_PRE_VOTE_REQUEST;
    args->message.term = 6;
    return rules->resets_election_timer(&args->raft, &args->message, true);
}

static uint64_t only_a_learner_replies(const struct rules *rules, struct args *args)
{
    args->raft.configuration =
        (struct configuration){ .voters = peers_up_to(3), .learners = peer_bit(4) };
    args->raft.now_ns = 90;
    args->raft.followers[4].replied_ns = 70;
    return rules->quorum_contact(&args->raft);
}

/* The leader has committed an entry of its term, but not the configuration that follows it. */
static uint64_t obstacle_during_a_change(const struct rules *rules, struct args *args,
                                         enum change_kind kind)
{
    log_append(&args->raft.log, 5);
    log_append(&args->raft.log, 5);
    args->raft.commit_index = 5;
    args->raft.configuration.index = 6;
    return rules->change_obstacle(&args->raft,
                                  &(struct change_request){ .kind = kind, .peers = peer_bit(1) });
}

static uint64_t removal_during_a_change(const struct rules *rules, struct args *args)
{
    return obstacle_during_a_change(rules, args, CHANGE_REMOVE);
}

static uint64_t demotion_during_a_change(const struct rules *rules, struct args *args)
{
    return obstacle_during_a_change(rules, args, CHANGE_DEMOTE);
}

static uint64_t removal_by_a_new_leader(const struct rules *rules, struct args *args)
{
    return rules->change_obstacle(
        &args->raft, &(struct change_request){ .kind = CHANGE_REMOVE, .peers = peer_bit(1) });
}

static uint64_t deleted_configuration_is_undone(const struct rules *rules, struct args *args)
{
    args->raft.configuration.index = 4;
    return rules->undoes_configuration(&args->raft, 4);
}

static uint64_t snapshot_with_an_earlier_configuration(const struct rules *rules, struct args *args)
{
    args->raft.configuration.index = 4;
    return rules->takes_snapshot_configuration(
        &args->raft, &(struct configuration){ .voters = peers_up_to(3), .index = 2 });
}

static uint64_t one_of_two_other_voters_has_it(const struct rules *rules, struct args *args)
{
    args->raft.configuration = configuration_initial(2);
    log_append(&args->raft.log, 5);
    args->raft.durable_index = args->raft.followers[1].match_index = 5;
    return rules->leader_commit_index(&args->raft);
}

static uint64_t only_non_voters_have_it(const struct rules *rules, struct args *args)
{
    args->raft.configuration = configuration_initial(3);
    log_append(&args->raft.log, 5);
    args->raft.durable_index = 5;
    args->raft.followers[4].match_index = args->raft.followers[5].match_index = 5;
    return rules->leader_commit_index(&args->raft);
}

static uint64_t only_the_new_voters(const struct rules *rules, struct args *args)
{
    UNUSED(args);
    peer_set voters = peer_bit(1) | peer_bit(4) | peer_bit(5);
    return rules->is_quorum(
        &(struct configuration){ .voters = voters, .old_voters = peers_up_to(3) }, voters);
}

static uint64_t inherited_joint_entry(const struct rules *rules, struct args *args)
{
    args->raft.configuration.index = 4;
    return rules->may_leave_joint(&args->raft);
}

static uint64_t own_joint_entry(const struct rules *rules, struct args *args)
{
    log_append(&args->raft.log, 5);
    args->raft.configuration.index = 5;
    return rules->may_leave_joint(&args->raft);
}

static uint64_t one_of_four_followers_echoes(const struct rules *rules, struct args *args)
{
    args->raft.reads.started = 8;
    args->raft.followers[1].echoed.number = 7;
    return rules->confirmed_round(&args->raft);
}

static uint64_t lease_of_a_round(const struct rules *rules, struct args *args)
{
    args->raft.now_ns = 1010;
    args->raft.quorum_check_ns = 1200;
    args->raft.followers[1].echoed.sent_ns = args->raft.followers[2].echoed.sent_ns = 1000;
    return rules->lease_end(&args->raft);
}

static uint64_t promise_at_the_start(const struct rules *rules, struct args *args)
{
    args->raft.config.features.reads = READS_LEASE;
    return rules->promise_after_restart(&args->raft);
}

static uint64_t lease_after_timeout_now(const struct rules *rules, struct args *args)
{
    args->raft.has_sent_timeout_now = true;
    return lease_of_a_round(rules, args);
}

static struct row {
    const char *name; /* the bug's name */
    uint64_t (*answer)(const struct rules *rules, struct args *args);
    uint64_t right, wrong;
} rows[] = {
    { "same-timeout", timeout_of_high_bits, true, false },
    { "old-leader-heard", old_append_is_contact, false, true },
    { "asked-is-contact", rejected_request_is_contact, false, true },
    { "vote-forgotten", vote_in_the_same_term, 1, PEER_NONE },
    { "first-peer-is-nobody", second_vote_after_the_first_peer, VOTE_REJECT_VOTED, VOTE_GRANT },
    { "longer-log-wins", longer_log_of_an_earlier_term, false, true },
    { "both-must-be-newer", shorter_log_of_a_later_term, true, false },
    { "stale-vote-reply", vote_of_an_earlier_term, false, true },
    { "votes-for-a-follower", vote_for_a_follower, false, true },
    { "votes-for-a-follower", vote_of_an_earlier_term, false, true },
    { "half-is-enough", two_of_four, false, true },
    { "two-terms", term_of_an_old_leader, 5, 4 },
    { "prev-by-index", prev_of_another_term, false, true },
    { "truncate-on-overlap", late_heartbeat_truncates, 0, 3 },
    { "conflict-by-leader-term", repeated_old_entry_truncates, 0, 2 },
    { "ack-own-last", acknowledged_of_a_short_append, 2, 4 },
    { "match-goes-back", match_after_a_late_reply, 4, 2 },
    { "next-below-match", next_after_a_late_rejection, 4, 2 },
    { "rollback-on-step-down", kept_when_deposed, 4, 2 },
    { "append-instead-of-snapshot", deleted_entry_needs_snapshot, 1, 0 },
    { "append-deleted-again", deleted_entry_truncates, 0, 1 },
    { "old-snapshot-installed", snapshot_of_committed_entries, false, true },
    { "snapshot-deletes-tail", equal_entry_keeps_log, 1, 0 },
    { "leader-counts-memory", own_match_before_the_write, 3, 4 },
    { "commit-by-counting", majority_of_an_old_entry, 2, 4 },
    { "upper-median", two_of_four_have_it, 2, 5 },
    { "commit-own-tail", heartbeat_below_the_own_tail, 3, 4 },
    { "commit-goes-back", heartbeat_that_knows_less, 2, 1 },
    { "apply-all", applies_up_to, 2, 4 },
    { "read-while-replaying", new_leader_reads, false, true },
    { "read-before-own-commit", followed_leader_reads, false, true },
    /* the leader is still waiting for replies from a majority */
    { "read-before-own-commit", new_leader_reads, false, false },
    { "read-without-quorum", settled_leader_reads, false, true },
    /* the leader must wait until an entry from its own term is committed */
    { "read-without-quorum", followed_leader_reads, false, false },
    { "pre-vote-clears-vote", vote_during_pre_vote, 1, PEER_NONE },
    { "pre-vote-term-ignored", term_of_a_rejected_pre_vote, true, false },
    { "pre-vote-is-contact", granted_pre_vote_is_contact, false, true },
    { "asked-is-contact", granted_pre_vote_is_contact, false, false },
    { "old-leader-heard", granted_pre_vote_is_contact, false, false },
    { "learners-keep-leader", only_a_learner_replies, 0, 70 },
    { "overlapping-removals", removal_during_a_change, CHANGE_BUSY, CHANGE_PENDING },
    { "overlapping-removals", demotion_during_a_change, CHANGE_BUSY, CHANGE_BUSY },
    { "change-before-own-commit", removal_by_a_new_leader, CHANGE_NO_OWN_COMMIT, CHANGE_PENDING },
    { "change-before-own-commit", removal_during_a_change, CHANGE_BUSY, CHANGE_BUSY },
    { "config-survives-truncation", deleted_configuration_is_undone, true, false },
    { "config-survives-snapshot", snapshot_with_an_earlier_configuration, true, false },
    { "removed-leader-counts", one_of_two_other_voters_has_it, 2, 5 },
    { "upper-median", only_non_voters_have_it, 2, 2 },
    { "joint-single-count", only_the_new_voters, false, true },
    { "half-is-enough", only_the_new_voters, false, false },
    { "joint-left-early", inherited_joint_entry, false, true },
    { "joint-left-early", own_joint_entry, false, false },
    { "read-quorum-too-small", one_of_four_followers_echoes, 0, 7 },
    { "lease-by-timer", lease_of_a_round, 1090, 1200 },
    { "restart-forgets-lease", promise_at_the_start, 100, 0 },
    { "lease-during-transfer", lease_after_timeout_now, 0, 1090 },
};

static void planted_bug_is_detected(void **state)
{
    const struct row *row = *state;
    static struct args args;
    struct rules rules;
    bug_rules(bug_find(row->name), &rules);
    init_args(&args, &rules_raft);
    assert_int_equal(row->answer(&rules_raft, &args), row->right);
    init_args(&args, &rules);
    assert_int_equal(row->answer(&rules, &args), row->wrong);
}

static void every_wrong_rule_has_a_row(void **state)
{
    UNUSED(state);
    for (size_t i = 0; i < bug_count; i++) {
        bool differs = strstr(bugs[i].wrong, "_rules.c") == NULL;
        for (size_t r = 0; r < COUNT(rows); r++)
            differs |= strcmp(rows[r].name, bugs[i].name) == 0 && rows[r].right != rows[r].wrong;
        if (!differs) fail_msg("no test case detects the bug %s", bugs[i].name);
    }
}

/* ---- results that only wrong rules return to the core ---- */

static void feed(struct raft *raft, enum input_kind kind, const struct message *message)
{
    static struct update update;
    struct input input = { .kind = kind, .now_ns = 1, .message = message, .index = 4 };
    update_reset(&update);
    raft_step(raft, &input, &update);
    if (message == NULL || message->kind != MESSAGE_VOTE_REQUEST) return;
    /* deleted entries must also be deleted on disk and reported by a trace event */
    bool deletes = raft->log.last_index < 4;
    assert_int_equal(update.save_log_from, deletes ? raft->log.last_index + 1 : 0);
    bool is_traced = false;
    for (uint32_t i = 0; i < update.trace_count; i++)
        is_traced |= update.trace[i].kind == TRACE_TRUNCATED;
    assert_int_equal(is_traced, deletes);
}

/* Peer 3 wins an election with votes from 1 and 2, then steps down. Return its log's length. */
static uint64_t length_when_deposed(const struct rules *rules)
{
    static struct args args;
    struct raft raft;
    struct message vote = { .kind = MESSAGE_VOTE_REPLY, .to = 3, .granted = true, .term = 6 };
    struct message request = { .kind = MESSAGE_VOTE_REQUEST, .from = 1, .to = 3, .term = 9 };
    init_args(&args, rules);
    args.raft.config.window = 1;
    raft_init(&raft, &args.raft.config, 5, PEER_NONE, &args.raft.log, 0, 0);
    feed(&raft, INPUT_TIMEOUT_NOW, NULL);
    feed(&raft, INPUT_STORED, NULL);
    for (vote.from = 1; vote.from <= 2; vote.from++) feed(&raft, INPUT_MESSAGE, &vote);
    assert_int_equal(raft.role, LEADER);
    feed(&raft, INPUT_MESSAGE, &request);
    assert_int_equal(raft.role, FOLLOWER);
    assert_int_equal(raft.durable_index, raft.log.last_index);
    return raft.log.last_index;
}

static void deposed_leader_rolls_back_commits(void **state)
{
    UNUSED(state);
    struct rules wrong;
    bug_rules(bug_find("rollback-on-step-down"), &wrong);
    assert_int_equal(length_when_deposed(&rules_raft), 4);
    assert_int_equal(length_when_deposed(&wrong), 0);
}

int main(void)
{
    static const struct CMUnitTest fixed[] = {
        cmocka_unit_test(names_and_numbers_are_unique),
        cmocka_unit_test(every_bug_has_a_story),
        cmocka_unit_test(code_of_every_bug_is_found),
        cmocka_unit_test(every_bug_has_a_plan),
        cmocka_unit_test(each_bug_replaces_one_function),
        cmocka_unit_test(every_wrong_rule_has_a_row),
        cmocka_unit_test(deposed_leader_rolls_back_commits),
    };
    GROUP_TESTS(fixed);
    GROUP_ROWS(rows, name, planted_bug_is_detected);
    return group_run("bug");
}

/* base/results/message_rule.h - the rules that a node's messages can break, and the reasons why
 * Ringside cannot apply one.
 * Leaves checking them to cluster/sim/checks/message_rules.h, and the reports that replace each
 *        rule to check/coverage.h. */
#ifndef BASE_RESULTS_MESSAGE_RULE_H
#define BASE_RESULTS_MESSAGE_RULE_H

#include <stdint.h>

enum message_rule : uint8_t {
    RULE_MAJORITY_VOTES,  /* a leader has got the grants of a majority */
    RULE_OWN_VOTE,        /* a candidate or leader votes for no other */
    RULE_RISING_TERMS,    /* no node acts in a term that it has left */
    RULE_MAJORITY_COMMIT, /* leaderCommit has reached a majority */
    RULE_VOTE_FOR_NEWER,  /* no vote goes to a log that lacks an acknowledged entry */
    RULE_KEEP_ENTRIES,    /* a candidate has what it has acknowledged */
    RULE_TRUE_ACKS,       /* no node acknowledges what has never reached it */
    MESSAGE_RULE_COUNT
};

typedef uint8_t message_rule_set;
#define RULE_BIT(name) (1u << RULE_##name)
constexpr message_rule_set ALL_MESSAGE_RULES = (1u << MESSAGE_RULE_COUNT) - 1;
/* These say that something has never arrived, so they must see all that a message carries. */
constexpr message_rule_set RULES_OF_ARRIVALS =
    RULE_BIT(MAJORITY_VOTES) | RULE_BIT(MAJORITY_COMMIT) | RULE_BIT(TRUE_ACKS);
/* A pre-vote binds no voter and begins no term, so these must tell it from a vote [T §9.6]. */
constexpr message_rule_set RULES_OF_VOTES = RULE_BIT(MAJORITY_VOTES) | RULE_BIT(OWN_VOTE) |
                                            RULE_BIT(RISING_TERMS) | RULE_BIT(VOTE_FOR_NEWER) |
                                            RULE_BIT(KEEP_ENTRIES);
constexpr message_rule_set RULES_OF_LOGS = RULE_BIT(MAJORITY_COMMIT) | RULE_BIT(VOTE_FOR_NEWER) |
                                           RULE_BIT(KEEP_ENTRIES) | RULE_BIT(TRUE_ACKS);

/* X(NAME, text): the text follows "because". */
#define MESSAGE_GAP_LIST(X)                                                                        \
    X(NONE, "")                                                                                    \
    X(NO_RPCS, "a calm run lacks an RPC or a reply with the fields of Figure 2")                   \
    X(TRIAL_VOTES, "some requests for votes may be pre-votes")                                     \
    X(NO_ENTRY_TERM, "the entries have no clear `term`")                                           \
    X(LAST_INDEX, "`lastLogIndex` does not fit the entries")                                       \
    X(COMMIT_INDEX, "`leaderCommit` does not end at the last entry")                               \
    X(BROKEN_IN_CALM, "even a calm run seems to break it")                                         \
    X(OPAQUE, "an unknown or relayed message could carry votes or entries")                        \
    X(CONTRADICTION, "the entries' terms contradict each other")                                   \
    X(MEMBERS, "the members change")                                                               \
    X(DAMAGE, "the plan damages a disk")
#define MESSAGE_GAP_ENUM(name, text) MESSAGE_GAP_##name,
enum message_gap : uint8_t { MESSAGE_GAP_LIST(MESSAGE_GAP_ENUM) MESSAGE_GAP_COUNT };
#undef MESSAGE_GAP_ENUM

/* A rule that is neither checked nor has a gap is left to reports, or has met no message. */
struct message_coverage {
    message_rule_set checked;
    enum message_gap gaps[MESSAGE_RULE_COUNT];
    /* Only for a sum: the runs that have needed these rules, and those that have checked each. */
    uint32_t runs, checked_runs[MESSAGE_RULE_COUNT];
};

/* Turn those of `rules` off that are still checked, and remember why. */
static inline void message_coverage_drop(struct message_coverage *coverage, message_rule_set rules,
                                         enum message_gap gap)
{
    for (enum message_rule rule = 0; rule < MESSAGE_RULE_COUNT; rule++)
        if ((coverage->checked & rules) >> rule & 1) coverage->gaps[rule] = gap;
    coverage->checked &= (message_rule_set)~rules;
}

#endif

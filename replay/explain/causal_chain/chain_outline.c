/* replay/explain/causal_chain/chain_outline.c - the table of outlines.
 *
 * A harm is a wrong answer or a lost write, and never a later line of the plan that fails, which
 * may have another reason. Two leaders of one term also count, because that is what the museum's
 * bugs with votes are there to show. */
#include "replay/explain/causal_chain/chain_outline.h"

#include "replay/explain/causal_chain/chain_rules.h"

/* X(failure, kind, additions, mistake, risk): the members of struct chain_outline, without the
 * prefixes FAILURE_, CHAIN_OF_ and MUST_. `mistake` is UNKNOWN if several mistakes can break the
 * rule, so that only the events can show which. */
#define OUTLINE_LIST(X)                                                                            \
    X(ELECTION_SAFETY, ELECTION, 0, UNKNOWN, "Another candidate could win the same term.")         \
    X(ONE_VOTE, ENTRY_OR_VOTE, ADDS_SECOND_VOTE, ONE_VOTE,                                         \
      "With two votes from one peer, two leaders could win one term.")                             \
    X(MONOTONIC_TERM, ENTRY_OR_VOTE, 0, UNKNOWN,                                                   \
      "The peer could vote twice in a term, and two leaders could win it.")                        \
    X(LEADER_APPEND_ONLY, ENTRY_OR_VOTE, 0, APPEND_ONLY,                                           \
      "A write that a client saw succeed could be lost.")                                          \
    X(LOG_MATCHING, ENTRY_OR_VOTE, ADDS_REQUEST_WITH_ENTRY | ADDS_APPENDS_IF_IGNORED, UNKNOWN,     \
      "The peers could apply different commands.")                                                 \
    X(LEADER_COMPLETENESS, ENTRY_OR_VOTE, ADDS_VOTES | ADDS_ELECTION_IF_IGNORED, UNKNOWN,          \
      "The leader could overwrite the committed entry on all peers.")                              \
    X(STATE_MACHINE_SAFETY, ENTRY_OR_VOTE, ADDS_LAST_REQUEST, UNKNOWN, NULL)                       \
    X(SNAPSHOT_MATCHING, ENTRY_OR_VOTE, 0, UNKNOWN, "The peers could end up with different data.") \
    X(COMMIT_DURABILITY, ENTRY_OR_VOTE, ADDS_LAST_REQUEST, KEEP_COMMITS,                           \
      "A write that a client saw succeed could be lost.")                                          \
    X(COMMIT_QUORUM, ENTRY_OR_VOTE, ADDS_REPEATED_COMMIT, STORE_BEFORE_COMMIT,                     \
      "A later leader could lack the entry and overwrite it.")                                     \
    X(MATCH_INDEX, ENTRY_OR_VOTE, ADDS_ACK, ACKNOWLEDGE,                                           \
      "With a wrong matchIndex, a leader could commit too early or stall.")                        \
    X(STORE_FIRST, ENTRY_OR_VOTE, ADDS_REQUEST_UP_TO_ENTRY, STORE_FIRST,                           \
      "After a restart, the peer could vote twice, and two leaders could win one term.")           \
    X(LINEARIZABILITY, OPERATIONS, ADDS_LEASE_IF_USED, UNKNOWN, NULL)                              \
    X(DEFINITE_FAILURE, ENTRY_OR_VOTE, 0, REPORT_UNKNOWN, NULL)                                    \
    X(LEADER_STABILITY, ENTRY_OR_VOTE, ADDS_LAST_REQUEST, UNKNOWN, NULL)                           \
    X(CONFIGURATION, ENTRY_OR_VOTE, ADDS_CONFIGURATIONS, UNKNOWN,                                  \
      "Two majorities that don't overlap could both commit entries.")                              \
    X(PRE_VOTE, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)                                                   \
    X(READ_FRESHNESS, ENTRY_OR_VOTE, ADDS_READ_ROUND | ADDS_LEASE_IF_USED, UNKNOWN, NULL)          \
    X(LEASE_SAFETY, ENTRY_OR_VOTE, ADDS_LEASE, UNKNOWN,                                            \
      "The old leader could answer a read with stale data.")                                       \
    X(CONSISTENT_REPORTS, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)                                         \
    X(ELECTION_RESTRICTION, ENTRY_OR_VOTE, ADDS_VOTES, UNKNOWN,                                    \
      "The candidate could win and overwrite a committed entry.")                                  \
    X(TRUNCATION, ENTRY_OR_VOTE, 0, UNKNOWN,                                                       \
      "The leader could commit an entry that only a minority has.")                                \
    X(ACKNOWLEDGMENT, ENTRY_OR_VOTE, 0, UNKNOWN,                                                   \
      "The leader could commit an entry that only a minority has.")                                \
    X(UNMET_EXPECTATION, PLAN, 0, UNKNOWN, NULL)                                                   \
    X(WRITE_LOST, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)                                                 \
    X(REQUEST_REJECTED, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)                                           \
    X(CLIENTS_LEFT_WAITING, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)                                       \
    X(LEADER_WITHOUT_QUORUM, ENTRY_OR_VOTE, ADDS_LOST_QUORUM, UNKNOWN,                             \
      "Its clients could wait forever.")                                                           \
    X(ENTRIES_NOT_SENT, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)                                           \
    X(BUSY_LOOP, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)                                                  \
    X(FAILED_DISK_IGNORED, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)                                        \
    X(TURN_TOO_LARGE, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)                                             \
    X(MESSAGE_TOO_LARGE, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)                                          \
    X(TOO_MUCH_MEMORY, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)                                            \
    X(JOURNAL_DIFFERS, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)                                            \
    X(CRASH, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)                                                      \
    X(NODE_FAILED, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)                                                \
    X(PROTOCOL_ERROR, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)                                             \
    X(MESSAGE_STORM, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)                                              \
    X(NOT_DETERMINISTIC, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)                                          \
    X(INTERNAL_ERROR, CHECK, 0, UNKNOWN, NULL)                                                     \
    X(SIMULATOR_CRASHED, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)                                          \
    X(SIMULATOR_HUNG, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)                                             \
    X(TEST_FAILED, PLAN, 0, UNKNOWN, NULL)                                                         \
    X(DATA_RACE, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)                                                  \
    X(UNKNOWN, CHECK, 0, UNKNOWN, NULL)

#define DEFINE_OUTLINE(failure, kind, additions, mistake, risk)                                    \
    static const struct chain_outline outline_of_##failure = { CHAIN_OF_##kind, additions,         \
                                                               MUST_##mistake, risk };
OUTLINE_LIST(DEFINE_OUTLINE)
DEFINE_OUTLINE(NONE, ENTRY_OR_VOTE, 0, UNKNOWN, NULL)

/* This table comes from FAILURE_LIST, so a new failure does not compile without its outline. */
#define OUTLINE_ADDRESS(failure, number, ...) [number] = &outline_of_##failure,
static const struct chain_outline *const outlines[] = { &outline_of_NONE,
                                                        FAILURE_LIST(OUTLINE_ADDRESS) };

struct chain_outline chain_outline(enum failure_kind failure)
{
    return *outlines[failure < FAILURE_KIND_COUNT ? failure : FAILURE_NONE];
}

bool chain_adds(enum failure_kind failure, uint32_t additions)
{
    return (chain_outline(failure).additions & additions) != 0;
}

/* base/events/violation.h - why a run has failed, as a value. Checkers fill it in, and shared
 * memory and recordings carry it unchanged.
 * Owns   the reasons, their wording, and the facts that they name.
 * Leaves the rules to base/events/failure.h, and finding violations to the checkers. */
#ifndef BASE_EVENTS_VIOLATION_H
#define BASE_EVENTS_VIOLATION_H

#include "base/events/failure.h"
#include "base/events/trace_event.h"
#include "base/raft/preview_entry.h"

/* X(REASON, KIND, text). A name in `text` (base/template.h) is a member of struct violation, and
 * may add a unit: {hash.hex}, {peers.set} "1 3", {count.votes} "2 votes", {vote.vote} "a vote for
 * 2" or "no vote", and {entry.term}, which omits the index. The texts for CHECK_RAFT have no
 * placeholders. */
#define VIOLATION_LIST(X)                                                                          \
    X(TWO_WINNERS, ELECTION_SAFETY,                                                                \
      "peer {peer} and peer {other} both became leader of term {term}")                            \
    X(TWO_LEADERS, ELECTION_SAFETY, "peer {peer} and peer {other} have both led term {term}")      \
    X(TOO_FEW_VOTES, ELECTION_SAFETY,                                                              \
      "peer {peer} became leader of term {term} with {count.votes}; {needed} of {total} are "      \
      "needed")                                                                                    \
    X(VOTE_NOT_CAST, ELECTION_SAFETY,                                                              \
      "peer {peer} counts a vote of peer {other} for term {term}, which was never sent")           \
    X(NON_VOTER_CAMPAIGNS, ELECTION_SAFETY,                                                        \
      "peer {peer} starts an election for term {term}, but is not one of the {configuration}")     \
    X(VOTED_TWICE, ONE_VOTE, "peer {peer} voted for {vote} and for {other_vote} in term {term}")   \
    X(VOTE_FORGOTTEN, ONE_VOTE,                                                                    \
      "peer {peer} voted for {vote} in term {term}, but has no vote after a restart")              \
    X(VOTE_ERASED, ONE_VOTE,                                                                       \
      "peer {peer} had stored a vote for {vote} in term {term}, but now erases it")                \
    X(VOTE_REPLACED, ONE_VOTE,                                                                     \
      "peer {peer} had stored a vote for {vote} in term {term}, but now stores a vote for "        \
      "{other_vote}")                                                                              \
    X(TERM_DECREASED, MONOTONIC_TERM,                                                              \
      "the term of peer {peer} went back from {term} to {other_term}")                             \
    X(TERM_FORGOTTEN, MONOTONIC_TERM,                                                              \
      "the term of peer {peer} went back from {term} to {other_term} after a restart")             \
    X(OLD_TERM_STORED, MONOTONIC_TERM,                                                             \
      "peer {peer} stores term {term}, but had stored term {other_term}")                          \
    X(LEADER_DELETES, LEADER_APPEND_ONLY,                                                          \
      "peer {peer} won term {term}, but deletes index {index}..{last_index} in that term")         \
    X(LOG_HASHES_DIFFER, LOG_MATCHING,                                                             \
      "the entries up to index {index} term {term} differ: peer {peer} had hash {hash.hex}, "      \
      "and peer {other} has {other_hash.hex}")                                                     \
    X(PREFIXES_DIFFER, LOG_MATCHING,                                                               \
      "peer {peer} has {entry}, and peer {other} has {other_entry}, but both have index "          \
      "{other_index} term {term}")                                                                 \
    X(ENTRIES_DIFFER, LOG_MATCHING,                                                                \
      "peer {peer} stores {entry}, but peer {other} stored {other_entry}")                         \
    X(OLD_ENTRY_DIFFERS, LOG_MATCHING,                                                             \
      "peer {peer} stores {entry}, but peer {other} stored {other_entry}, or had other "           \
      "entries before it")                                                                         \
    X(DELETES_PAST_END, LOG_MATCHING,                                                              \
      "peer {peer} deletes entries from index {index}, but its log ends at {last_index}")          \
    X(STORES_PAST_END, LOG_MATCHING,                                                               \
      "peer {peer} stores index {index}, but its log ends at {last_index}")                        \
    X(SENDS_WRONG_ENTRY, LOG_MATCHING,                                                             \
      "peer {peer} sends index {index} term {term}, but its log has term {other_term} there")      \
    X(WINNER_LOG_TOO_OLD, LEADER_COMPLETENESS,                                                     \
      "peer {peer} became leader of term {term}, but its log lacked {entry}, which peer "          \
      "{other} committed in term {other_term}; the log ended at {other_entry}")                    \
    X(WINNER_LACKS_ENTRY, LEADER_COMPLETENESS,                                                     \
      "peer {peer} became leader of term {term} with {entry}, but {other_entry} was committed"     \
      " in term {other_term}")                                                                     \
    X(WINNER_LACKS_OLD_ENTRY, LEADER_COMPLETENESS,                                                 \
      "peer {peer} became leader of term {term} without {entry}, which was committed in an "       \
      "earlier term")                                                                              \
    X(LEADER_LACKS_ENTRY, LEADER_COMPLETENESS,                                                     \
      "peer {peer} commits {entry}, but peer {other} won term {term} and has {other_entry}")       \
    X(APPLIES_AGAIN, STATE_MACHINE_SAFETY,                                                         \
      "peer {peer} applies index {index}, but has already applied index {other_index}")            \
    X(APPLIES_UNCOMMITTED, STATE_MACHINE_SAFETY,                                                   \
      "peer {peer} applies index {index}, but its commit index is {other_index}")                  \
    X(APPLIES_WRONG_ENTRY, STATE_MACHINE_SAFETY,                                                   \
      "peer {peer} applied {entry}, but the committed log has {other_entry}")                      \
    X(STATES_DIFFER, STATE_MACHINE_SAFETY,                                                         \
      "peers {peer} and {other} applied index {index}, but have different states: {hash.hex} "     \
      "and {other_hash.hex}")                                                                      \
    X(WRONG_STATE, STATE_MACHINE_SAFETY,                                                           \
      "after {entry}, peer {peer} has state {hash.hex}, but the committed log gives "              \
      "{other_hash.hex}")                                                                          \
    X(COMMITS_SUPERSEDED, STATE_MACHINE_SAFETY,                                                    \
      "peer {peer} commits index {index} of term {term}, which conflicts with a commit of "        \
      "term {other_term}")                                                                         \
    X(COMMITS_WRONG_PREFIX, STATE_MACHINE_SAFETY,                                                  \
      "peer {peer} commits index {index} term {term}, but before this entry, peer {other} has"     \
      " {entry}, and {other_entry} was committed in term {other_term}")                            \
    X(COMMITS_SECOND_ENTRY, STATE_MACHINE_SAFETY,                                                  \
      "peer {peer} commits an entry of term {term} at index {index}, but an entry of "             \
      "{entry.term} is already committed there")                                                   \
    X(SNAPSHOT_HASH_DIFFERS, SNAPSHOT_MATCHING,                                                    \
      "the entries up to index {index} term {term} differ: peer {peer} had hash {hash.hex}, "      \
      "and peer {other} has {other_hash.hex}")                                                     \
    X(SNAPSHOT_UNCOMMITTED, SNAPSHOT_MATCHING,                                                     \
      "peer {peer} has a snapshot up to {index}, but only {other_index} is committed")             \
    X(WRONG_SNAPSHOT, SNAPSHOT_MATCHING,                                                           \
      "peer {peer} has a wrong snapshot up to index {index} term {term}")                          \
    X(SNAPSHOT_CONFIGURATION, SNAPSHOT_MATCHING,                                                   \
      "peer {peer} takes {configuration} from its snapshot, but the entries up to index {index} "  \
      "give {other_configuration}")                                                                \
    X(COMMIT_DECREASED, COMMIT_DURABILITY,                                                         \
      "the commit index of peer {peer} decreased from {index} to {other_index}")                   \
    X(DELETES_KNOWN_COMMIT, COMMIT_DURABILITY,                                                     \
      "peer {peer} deletes index {index}..{last_index}, but knew that index {other_index} was"     \
      " committed")                                                                                \
    X(DELETES_COMMITTED, COMMIT_DURABILITY,                                                        \
      "peer {peer} deletes {entry} in term {term}, but it was committed in term {other_term}")     \
    X(DELETES_OLD_COMMIT, COMMIT_DURABILITY,                                                       \
      "peer {peer} deletes {entry} in term {term}, but it was already committed")                  \
    X(DELETES_HELD_ENTRY, COMMIT_DURABILITY,                                                       \
      "peer {peer} deletes index {index}, but it was committed in term {term}")                    \
    X(FORGETS_HELD_ENTRY, COMMIT_DURABILITY,                                                       \
      "peer {peer} restarts without index {index}, but it was committed in term {term}")           \
    X(COMMIT_NOT_ON_DISK, COMMIT_DURABILITY,                                                       \
      "peer {peer} knew that index {index} was committed, but its log on disk ends at "            \
      "{last_index}")                                                                              \
    X(COMMITS_OLD_TERM, COMMIT_QUORUM,                                                             \
      "peer {peer} leads term {term}, but commits index {index} of term {other_term} by "          \
      "counting replicas")                                                                         \
    X(TOO_FEW_HOLDERS, COMMIT_QUORUM,                                                              \
      "peer {peer} commits index {index}, but only {count} of {total} peers are known to have"     \
      " it")                                                                                       \
    X(TOO_FEW_DISKS, COMMIT_QUORUM,                                                                \
      "peer {peer} commits index {index} term {term}, but only {count} of {total} peers have "     \
      "it on disk: {peers.set}")                                                                   \
    X(COUNTS_OWN_MEMORY, COMMIT_QUORUM,                                                            \
      "peer {peer} commits index {index} and counts itself, but has stored its log only up to"     \
      " index {last_index}")                                                                       \
    X(COUNTS_MISSING_COPY, COMMIT_QUORUM,                                                          \
      "peer {peer} committed index {index} in term {term} and assumed that peer {other} had "      \
      "it, but the log of peer {other} ended at index {last_index} in term {other_term}")          \
    X(MATCH_DECREASED, MATCH_INDEX,                                                                \
      "peer {peer} leads term {term} and moves match_index of peer {other} back from {index} "     \
      "to {other_index}")                                                                          \
    X(MATCH_WRONG, MATCH_INDEX,                                                                    \
      "leader {peer} has match_index {index} for peer {other}, where its own entry has term "      \
      "{term}, but peer {other} has {entry}")                                                      \
    X(MATCH_HAS_GAP, MATCH_INDEX,                                                                  \
      "leader {peer} has match_index {index} for peer {other}, which does not have the "           \
      "leader's entry {other_index}")                                                              \
    X(TERM_NOT_RESTORED, STORE_FIRST,                                                              \
      "peer {peer} had stored term {term}, but restarted with term {other_term}")                  \
    X(VOTE_NOT_RESTORED, STORE_FIRST,                                                              \
      "peer {peer} had stored its vote for {vote} in term {term}, but restarted with "             \
      "{other_vote.vote}")                                                                         \
    X(LOG_NOT_RESTORED, STORE_FIRST,                                                               \
      "peer {peer} had stored its log up to index {index}, but restarted with a log up to "        \
      "index {last_index}")                                                                        \
    X(TERM_NOT_STORED, STORE_FIRST,                                                                \
      "peer {peer} sends term {term}, but has stored term {other_term}")                           \
    X(PROMISE_NOT_STORED, STORE_FIRST,                                                             \
      "peer {peer} promises its vote to {vote} in term {term}, but has stored "                    \
      "{other_vote.vote}")                                                                         \
    X(VOTE_NOT_STORED, STORE_FIRST,                                                                \
      "peer {peer} votes for {vote} in term {term}, but its disk has {other_vote.vote}")           \
    X(VOTE_NOT_SYNCED, STORE_FIRST,                                                                \
      "peer {peer} votes for {vote} in term {term} before the vote is synced")                     \
    X(LOG_NOT_STORED, STORE_FIRST,                                                                 \
      "peer {peer} acknowledges its log up to index {index}, but has stored it only up to "        \
      "index {last_index}")                                                                        \
    X(LOG_NOT_SYNCED, STORE_FIRST,                                                                 \
      "peer {peer} acknowledges its log up to index {index}, but index {other_index} is not "      \
      "synced")                                                                                    \
    X(OTHER_LOG_STORED, STORE_FIRST,                                                               \
      "peer {peer} acknowledges entries after index {index} term {term}, but has stored "          \
      "{entry}")                                                                                   \
    X(WRONG_ANSWER, LINEARIZABILITY, "not linearizable: {detail}")                                 \
    X(ACKNOWLEDGED_WRITE_LOST, LINEARIZABILITY, "not linearizable: {detail}")                      \
    X(APPEND_REPEATED, LINEARIZABILITY, "not linearizable: {detail}")                              \
    X(COMMITS_FAILED_COMMAND, DEFINITE_FAILURE,                                                    \
      "client {client} was told that command {command} failed, but {entry} is committed")          \
    X(FAILS_COMMITTED_COMMAND, DEFINITE_FAILURE,                                                   \
      "client {client} is told that command {command} failed, but {entry} is committed")           \
    X(NEEDLESS_TIMEOUT, LEADER_STABILITY,                                                          \
      "peer {peer} times out in term {term} despite {count} fault-free ms under leader "           \
      "{other}")                                                                                   \
    X(SUPPORTS_RIVAL, LEADER_STABILITY,                                                            \
      "peer {peer} helps peer {vote} to start term {term}, {count} ms after it heard from leader " \
      "{other}")                                                                                   \
    X(LEADER_YIELDS, LEADER_STABILITY, "leader {peer} helps peer {vote} to start term {term}")     \
    X(NEEDLESS_STEP_DOWN, LEADER_STABILITY,                                                        \
      "leader {peer} steps down in term {term}, but is in contact with a majority: {peers.set}")   \
    X(TRANSFER_NOT_REQUESTED, LEADER_STABILITY,                                                    \
      "peer {peer} claims a transfer for term {term}, but no leader has told it to take over")     \
    X(TRANSFER_TARGET_BEHIND, LEADER_STABILITY,                                                    \
      "leader {peer} tells peer {other} to take over, before that peer has {entry}")               \
    X(TRANSFER_DONE_EARLY, LEADER_STABILITY,                                                       \
      "peer {peer} reports a transfer as done, but its target does not lead term {term}")          \
    X(NEW_VOTER_BEHIND, CONFIGURATION,                                                             \
      "leader {peer} makes peer {other} a voter, before that peer has {entry}")                    \
    X(WRONG_CONFIGURATION, CONFIGURATION,                                                          \
      "peer {peer} uses {configuration}, but its log gives {other_configuration}")                 \
    X(USES_DELETED_CONFIGURATION, CONFIGURATION,                                                   \
      "peer {peer} has deleted index {index}, but still uses its {configuration}")                 \
    X(CHANGES_OVERLAP, CONFIGURATION,                                                              \
      "leader {peer} appends {configuration} at index {index}, before it knows that the "          \
      "configuration at index {other_index} is committed")                                         \
    X(CHANGES_BEFORE_OWN_COMMIT, CONFIGURATION,                                                    \
      "leader {peer} appends {configuration} at index {index}, before it has committed an entry "  \
      "of term {term}")                                                                            \
    X(CHANGE_TOO_LARGE, CONFIGURATION,                                                             \
      "leader {peer} goes from {other_configuration} to {configuration} in one step, at index "    \
      "{index}")                                                                                   \
    X(CHANGE_DONE_EARLY, CONFIGURATION,                                                            \
      "leader {peer} reports a change as done, but {configuration} at index {index} is not final " \
      "and committed")                                                                             \
    X(TOO_FEW_PRE_VOTES, PRE_VOTE,                                                                 \
      "peer {peer} starts an election for term {term} with {count} of {total} pre-votes; "         \
      "{needed} are needed")                                                                       \
    X(PRE_VOTE_NOT_CAST, PRE_VOTE,                                                                 \
      "peer {peer} counts a pre-vote of peer {other} for term {term}, which was never sent")       \
    X(PRE_VOTE_CHANGES_STATE, PRE_VOTE,                                                            \
      "a pre-vote request of peer {other} moves peer {peer} from term {other_term} with "          \
      "{other_vote.vote} to term {term} with {vote.vote}")                                         \
    X(STALE_READ, READ_FRESHNESS,                                                                  \
      "peer {peer} answers a read from its state at index {other_index}, but {entry} was "         \
      "committed before the read began")                                                           \
    X(READ_NOT_CONFIRMED, READ_FRESHNESS,                                                          \
      "peer {peer} answers a read, but only {count} of {total} voters have followed leader "       \
      "{other} since the read began")                                                              \
    X(LEASES_OVERLAP, LEASE_SAFETY,                                                                \
      "peer {peer} still has a lease for term {term} when peer {other} becomes leader of term "    \
      "{other_term}")                                                                              \
    X(BREAKS_LEASE, LEASE_SAFETY,                                                                  \
      "peer {peer} helps peer {vote} to start term {term}, {count} ms after it renewed the lease " \
      "of leader {other}")                                                                         \
    X(QUORUMS_DISJOINT, COMMIT_QUORUM,                                                             \
      "peer {peer} commits index {index} with half of the new {configuration}, but peers "         \
      "{peers.set} lack it and can still elect a leader of the {other_configuration}")             \
    X(KEEPS_CONFLICTING_TAIL, LOG_MATCHING,                                                        \
      "peer {peer} has a snapshot at index {index} of term {term}, which does not match its log, " \
      "but keeps entry {other_index} of term {other_term}")                                        \
    X(ENTRY_TERMS_DECREASE, LOG_MATCHING,                                                          \
      "peer {peer} has entry {index} of term {term} after an entry of term {other_term}")          \
    X(COMMITS_PAST_END, COMMIT_QUORUM,                                                             \
      "peer {peer} treats index {index} as committed, but its log ends at {other_index}")          \
    X(COMPACTS_PAST_END, SNAPSHOT_MATCHING,                                                        \
      "peer {peer} discards the entries before index {index}, but its log ends at {other_index}")  \
    X(GAP_AFTER_SNAPSHOT, SNAPSHOT_MATCHING,                                                       \
      "peer {peer} has a snapshot up to index {index} and a log from index {other_index}, but "    \
      "lacks the entries between them")                                                            \
    X(DURABLE_PAST_END, STORE_FIRST,                                                               \
      "peer {peer} counts index {index} as stored, but its log ends at {other_index}")             \
    X(TERM_BEHIND_LOG, MONOTONIC_TERM,                                                             \
      "peer {peer} has entry {index} of term {other_term}, but is in term {term}")                 \
    X(LEADER_FOLLOWS, ELECTION_SAFETY,                                                             \
      "peer {peer} accepts peer {other} as the leader of term {term}, but does not step down")     \
    X(CAMPAIGNS_AFTER_VOTE, ONE_VOTE,                                                              \
      "peer {peer} is a candidate or the leader in term {term}, but has given its vote to {vote}") \
    X(FOLLOWS_ITSELF, CONSISTENT_REPORTS,                                                          \
      "peer {peer} is a follower in term {term}, but still names itself as the leader")            \
    X(VOTER_IS_LEARNER, CONSISTENT_REPORTS,                                                        \
      "peer {peer} uses a configuration in which peer {other} is both a voter and a learner")      \
    X(VOTERS_UNREPORTED, CONSISTENT_REPORTS,                                                       \
      "peer {peer} reports `old_voters` or `learners` without `voters`")                           \
    X(ENTRIES_UNREPORTED, CONSISTENT_REPORTS,                                                      \
      "peer {peer} reports that its log ends at {index}, but has reported entries only up to "     \
      "{other_index}")                                                                             \
    X(RUN_PAST_END, CONSISTENT_REPORTS,                                                            \
      "peer {peer} reports a term for index {index} in `log`, but its log ends at {other_index}")  \
    X(STEP_FAILED, UNMET_EXPECTATION, "line {line}: {headline}: {detail}")                         \
    X(RUN_FAILED, UNMET_EXPECTATION, "{headline}: {detail}")                                       \
    X(WRITE_LOST, WRITE_LOST,                                                                      \
      "client {client} is told that command {command} succeeded, but the committed log, up to"     \
      " index {index}, does not have it")                                                          \
    X(REQUEST_REJECTED, REQUEST_REJECTED, "a peer answers client {client}: {detail}")              \
    X(CLIENTS_WAIT, CLIENTS_LEFT_WAITING,                                                          \
      "peer {peer} is not the leader, but {count} clients wait for it")                            \
    X(LEADS_WITHOUT_QUORUM, LEADER_WITHOUT_QUORUM,                                                 \
      "peer {peer} still leads term {term}, but has been in contact with only {count} of {total} " \
      "voters for an election timeout")                                                            \
    X(ENTRIES_NOT_SENT, ENTRIES_NOT_SENT, "peer {peer} has not sent all entries to peer {other}")  \
    X(BUSY_LOOP, BUSY_LOOP, "peer {peer} has nothing to do, but does not sleep")                   \
    X(FAILED_DISK_IGNORED, FAILED_DISK_IGNORED, "peer {peer} cannot write, but receives packets")  \
    X(SENDS_TOO_MUCH, TURN_TOO_LARGE, "peer {peer} sends {count} bytes in one turn")               \
    X(READS_TOO_MUCH, TURN_TOO_LARGE, "peer {peer} reads {count} bytes in one turn")               \
    X(FRAME_TOO_LARGE, MESSAGE_TOO_LARGE, "peer {peer} sends {count} bytes in one frame")          \
    X(CACHE_TOO_LARGE, TOO_MUCH_MEMORY, "peer {peer} caches {count} bytes of entries")             \
    X(JOURNAL_DIFFERS, JOURNAL_DIFFERS, "peer {peer}: {detail}")                                   \
    X(NODE_CRASHED, CRASH, "node n{peer} {detail}")                                                \
    X(NODE_FAILED, NODE_FAILED, "node n{peer} {detail}")                                           \
    X(NODE_PROBLEM, PROTOCOL_ERROR, "node n{peer} {detail}")                                       \
    X(INDEX_TOO_HIGH, PROTOCOL_ERROR,                                                              \
      "node n{peer} reports index {index}; the simulator accepts indexes up to {last_index}")      \
    X(BETWEEN_NODES, MESSAGE_STORM,                                                                \
      "n{peer} and n{other} exchanged {count} messages in {total} ms without progress")            \
    X(WITHIN_NODE, MESSAGE_STORM,                                                                  \
      "n{peer} sent itself {count} messages in {total} ms without progress")                       \
    X(RUNS_DIFFER, NOT_DETERMINISTIC, "two runs with the same seed differ: {detail}")              \
    X(CHECK_FAILED, INTERNAL_ERROR, "{detail}")                                                    \
    X(COMPACTED_UNAPPLIED, INTERNAL_ERROR, "the peer deleted an entry that it has not applied")    \
    X(APPLIED_PAST_COMMIT, INTERNAL_ERROR, "the peer applied an uncommitted entry")                \
    X(COMMIT_PAST_LOG, INTERNAL_ERROR, "the peer committed an entry that it does not have")        \
    X(DISK_PAST_LOG, INTERNAL_ERROR, "an entry on the disk is missing from the log")               \
    X(ENTRY_FROM_FUTURE, INTERNAL_ERROR,                                                           \
      "the peer has an entry from a term that it has not reached")                                 \
    X(NO_OWN_VOTE, INTERNAL_ERROR, "a candidate or leader has not voted for itself")               \
    X(FOLLOWS_RIVAL, INTERNAL_ERROR, "a candidate or leader follows another leader")               \
    X(NEXT_BEFORE_MATCH, INTERNAL_ERROR,                                                           \
      "the leader would send an entry that the follower already has")                              \
    X(NEXT_PAST_LOG, INTERNAL_ERROR, "the leader would send an entry that it does not have")       \
    X(REPLACES_COMPACTED, INTERNAL_ERROR, "the peer replaces an entry that is in its snapshot")    \
    X(COMPACTS_PAST_SNAPSHOT, INTERNAL_ERROR,                                                      \
      "the peer deletes entries that its snapshot does not cover")                                 \
    X(TEST_FAILED, TEST_FAILED, "{headline}: {detail}")                                            \
    X(ACCEPTS_MISMATCH, LOG_MATCHING,                                                              \
      "peer {peer} accepts an append that follows index {index} term {term}, but its own entry "   \
      "there has term {other_term}")                                                               \
    X(WORKER_DIED, SIMULATOR_CRASHED, "the simulator died: {detail}")                              \
    X(WORKER_HUNG, SIMULATOR_HUNG, "the seed did not finish in time")                              \
    X(NEXT_NOT_ABOVE_MATCH, MATCH_INDEX,                                                           \
      "peer {peer} leads term {term} and has next_index {other_index} for peer {other}, which is " \
      "not above its match_index {index}")                                                         \
    X(TOO_FEW_HEARD, COMMIT_QUORUM,                                                                \
      "peer {peer} commits index {index} term {term}, but can have heard from only {count} of "    \
      "{total} peers since they stored it")
#define VIOLATION_ENUM(reason, kind, text) VIOLATION_##reason,
enum violation_reason { VIOLATION_NONE, VIOLATION_LIST(VIOLATION_ENUM) VIOLATION_REASON_COUNT };
#undef VIOLATION_ENUM

/* Shown as "index 7 term 3 (put color red)", or "no index 7". */
struct named_entry {
    uint64_t index, term;
    uint32_t is_absent;           /* 1 if the log has no entry at this index */
    uint32_t holder;              /* if not 0, the text adds that this peer has the entry */
    struct preview_entry command; /* its text is "" if it is unknown */
};

/* What is known about the clocks, on which leases depend. */
enum clock_verdict {
    CLOCKS_IRRELEVANT,
    CLOCKS_WITHIN_BOUND,
    CLOCK_SKEWED,
    CLOCK_JUMPED,
    CLOCK_BYPASSED /* the leader has told a peer to start an election without waiting */
};
struct clock_finding {
    uint16_t state; /* enum clock_verdict */
    uint16_t peer;
    uint32_t rate_ppm; /* for CLOCK_SKEWED */
};

/* An acknowledged write that an answer ignores, and that no later answer shows. The times are on
 * the history's clock. */
struct missing_write {
    uint64_t call_ns;
    uint64_t missed_ns;     /* when that answer arrived, or 0 if there is no such write */
    uint64_t last_read_ns;  /* the call of the key's last operation if it says the same, or 0 */
    uint64_t is_built_over; /* 1 if the answer is that of a write, which has replaced older data */
};

/* Members that the reason does not name are 0. Explanations start their search at `peer`, `term`
 * and `index`, so those are the ones at fault. */
struct violation {
    uint32_t reason; /* enum violation_reason */
    uint32_t line;   /* the line of the plan that was running, or 0 */
    uint32_t peer, other, vote, other_vote;
    uint64_t term, other_term;
    uint64_t index, other_index, last_index;
    uint64_t count, needed, total;
    uint64_t hash, other_hash;
    uint64_t client, command;
    uint64_t signature; /* if not 0, a hash that distinguishes failures with the same reason */
    peer_set peers;
    struct named_entry entry, other_entry;
    struct configuration configuration, other_configuration;
    struct clock_finding clock;
    /* the events that contradict each other, if check/safety/safety.h found them; they may be the
     * same */
    struct trace_event first, second;

    /* For linearizability. Operations are numbered from 1. */
    uint64_t answer_ns;        /* cluster time of the wrong answer, or 0 if it is unknown */
    uint64_t missed_operation; /* the completed operation that this answer ignores, or 0 */
    uint32_t operations[4];    /* the last operations of the counterexample */
    struct missing_write missing;

    /* For people only. If the reason's text has no place for `detail`, it follows the text. */
    char headline[160]; /* the failed statement, the missing write, or APPEND_REPEATED in brief */
    char detail[768];
};
/* Example: VIOLATION(BUSY_LOOP, .peer = 2). */
#define VIOLATION(name, ...) ((struct violation){ .reason = VIOLATION_##name, __VA_ARGS__ })

/* Like CHECK, for a condition on Raft's state. `name` is a reason in VIOLATION_LIST. */
#define CHECK_RAFT(condition, name)                                                                \
    ((condition) ? (void)0 : violation_abort(__FILE__, __LINE__, #condition, VIOLATION_##name))
_Noreturn void violation_abort(const char *file, int line, const char *condition,
                               enum violation_reason reason);
/* Return the violation for a failed CHECK or CHECK_RAFT. `peer` is 0 if no peer was running. */
struct violation violation_from_check(const struct failed_check *check, uint32_t peer);

/* Copy as much of `text` as fits to `detail`, and return `violation`. */
struct violation *violation_set_detail(struct violation *violation, const char *text);
/* A step that has stalled has the cause as its `detail`, and lines of details behind its null byte.
 * Append as much of `lines` as fits; each ends with a newline. */
void violation_set_stall_details(struct violation *violation, const char *lines);
/* Return those lines, or "" if no step has stalled or the violation is from version 1.0. */
const char *violation_stall_details(const struct violation *violation);
/* Make a violation from a file or from shared memory safe to use and to print. */
void violation_sanitize(struct violation *violation);

/* Return the broken rule, or FAILURE_NONE for VIOLATION_NONE. */
enum failure_kind violation_kind(const struct violation *violation);
/* Return the log index that the violation is about, or 0. */
uint64_t violation_index(const struct violation *violation);
/* Return true if the operation with this number is part of the counterexample. */
bool violation_names_operation(const struct violation *violation, uint32_t number);
/* Return the UNSAFE or PLAN_FAILED event that marks the violation in a trace. Its time is 0. */
struct trace_event violation_event(const struct violation *violation);
/* Convert between a violation in one node's reports and its ILLEGAL_STATE event, which holds two
 * indexes, two terms, and either `other` or `vote`. A damaged event gives VIOLATION_NONE. */
struct trace_event violation_to_illegal_state(const struct violation *violation);
struct violation violation_from_illegal_state(const struct trace_event *event);

enum { VIOLATION_TEXT = 1024 };
struct violation_text {
    char text[VIOLATION_TEXT];
};
/* Return one sentence, without a capital letter or a period. */
struct violation_text violation_describe(const struct violation *violation);

#endif

/* tests/check/safety_test.c - tests each invariant with sequences of trace events that satisfy or
 * violate it. */
#include "base/events/state_member.h"
#include "base/rng.h"
#include "base/text.h"
#include "base/words/violation_text.h"
#include "check/safety/safety.h"
#include "tests/harness/group.h"
#include "tests/harness/viz/frames.h"

#include <string.h>

/* The n-th event of a row occurs at time n. */
#define EVENT(self_, kind_, ...) { .self = self_, .kind = TRACE_##kind_, .term = __VA_ARGS__ }
#define EVENTS_MAX 12
#define PEER(id) (1u << (id))
/* Events in a cluster of five peers. LEADS: a peer becomes leader with three votes, and its log
 * ends at (index, term). COMMITS: a leader commits an entry that peers 1, 2 and 3 have. STORES and
 * STARTS: a peer's log on disk ends at (index, term). */
#define LEADS(self_, term_, index_, last_)                                                         \
    EVENT(self_, BECAME_LEADER, term_, .votes = 3, .voters = 5, .leader_last_index = index_,       \
          .leader_last_term = last_)
#define COMMITS(self_, term_, index_)                                                              \
    EVENT(self_, COMMITTED, term_, .index = index_, .holders = PEER(1) | PEER(2) | PEER(3),        \
          .index_term = term_, .peers = 5)
#define STORES(self_, term_, index_, last_)                                                        \
    EVENT(self_, STORED, term_, .last_index = index_, .last_term = last_,                          \
          .log_hash = 100 * (index_) + (last_))
#define STARTS(self_, term_, index_, last_)                                                        \
    EVENT(self_, STARTED, term_, .last_index = index_, .last_term = last_,                         \
          .log_hash = 100 * (index_) + (last_))

static const struct safety_row {
    const char *name;
    struct trace_event events[EVENTS_MAX];
    const char *invariant; /* the invariant that the last event violates, or NULL */
} rows[] = {
    { "election-safety: one leader in each term",
      { LEADS(1, 5, 0, 0), LEADS(2, 6, 0, 0), LEADS(1, 7, 0, 0) },
      NULL },
    { "election-safety: two leaders in one term",
      { LEADS(1, 5, 0, 0), LEADS(2, 5, 0, 0) },
      "election-safety" },
    { "election-safety: a second leader in an earlier term",
      { LEADS(1, 5, 0, 0), LEADS(2, 6, 0, 0), EVENT(2, KILLED, 6), LEADS(3, 5, 0, 0) },
      "election-safety" },
    { "one-vote: one vote in each term",
      { EVENT(1, VOTE_GRANTED, 5, .other = 2), EVENT(1, VOTE_GRANTED, 6, .other = 3),
        EVENT(1, BECAME_CANDIDATE, 7) },
      NULL },
    { "one-vote: the same vote is repeated",
      { EVENT(1, VOTE_GRANTED, 5, .other = 2), EVENT(1, VOTE_GRANTED, 5, .other = 2) },
      NULL },
    { "one-vote: peers vote differently",
      { EVENT(1, VOTE_GRANTED, 5, .other = 2), EVENT(3, VOTE_GRANTED, 5, .other = 4) },
      NULL },
    { "one-vote: two votes in one term",
      { EVENT(1, VOTE_GRANTED, 5, .other = 2), EVENT(1, VOTE_GRANTED, 5, .other = 3) },
      "one-vote" },
    { "one-vote: a candidate votes for another peer",
      { EVENT(1, BECAME_CANDIDATE, 5), EVENT(1, VOTE_GRANTED, 5, .other = 3) },
      "one-vote" },
    { "one-vote: a vote is lost across a restart",
      { EVENT(1, VOTE_GRANTED, 5, .other = 2), EVENT(1, STARTED, 5) },
      "one-vote" },
    { "one-vote: a different vote after a restart",
      { EVENT(1, VOTE_GRANTED, 5, .other = 2), EVENT(1, STARTED, 5, .other = 2),
        EVENT(1, VOTE_GRANTED, 5, .other = 3) },
      "one-vote" },
    { "one-vote: the first vote appears only in the restart event",
      { EVENT(1, STARTED, 5, .other = 2), EVENT(1, VOTE_GRANTED, 5, .other = 3) },
      "one-vote" },
    { "monotonic-term: terms increase",
      { EVENT(1, STARTED, 0), EVENT(1, TERM_SEEN, 4), EVENT(1, STARTED, 4),
        EVENT(1, TERM_SEEN, 9) },
      NULL },
    { "monotonic-term: each peer has its own term",
      { EVENT(1, TERM_SEEN, 4), EVENT(2, TERM_SEEN, 3) },
      NULL },
    { "monotonic-term: some events have no term",
      { EVENT(1, TERM_SEEN, 4), EVENT(1, DROPPED_LOSS, 0, .other = 2) },
      NULL },
    { "monotonic-term: a term decreases",
      { EVENT(1, TERM_SEEN, 4), EVENT(1, BECAME_FOLLOWER, 3) },
      "monotonic-term" },
    { "monotonic-term: a term decreases after a restart",
      { EVENT(1, TERM_SEEN, 4), EVENT(1, STARTED, 3) },
      "monotonic-term" },
    { "monotonic-term: a restarted node reports its term late",
      { EVENT(1, TERM_SEEN, 4), EVENT(1, STARTED, 0, .log_hash = UNREPORTED),
        EVENT(1, TERM_SEEN, 4) },
      NULL },
    { "monotonic-term: a restarted node reports an earlier term late",
      { EVENT(1, TERM_SEEN, 4), EVENT(1, STARTED, 0, .log_hash = UNREPORTED),
        EVENT(1, TERM_SEEN, 3) },
      "monotonic-term" },
    { "commit-durability: a restarted node reports its log late",
      { STORES(1, 4, 3, 4), EVENT(1, COMMIT_LEARNED, 4, .index = 3),
        EVENT(1, STARTED, 0, .log_hash = UNREPORTED), STORES(1, 4, 3, 4) },
      NULL },
    { "election-safety: vote counts are unknown for a node that reports its state late",
      { EVENT(1, STARTED, 0, .log_hash = UNREPORTED), EVENT(1, BECAME_LEADER, 5, .voters = 5) },
      NULL },
    { "monotonic-term: a kill during a write may undo the new term",
      { EVENT(1, TERM_SEEN, 4), EVENT(1, WRITING, 7), EVENT(1, TERM_SEEN, 7), STARTS(1, 4, 0, 0) },
      NULL },
    { "monotonic-term: a kill after a failed write may undo the new term",
      { EVENT(1, TERM_SEEN, 4), EVENT(1, WRITING, 7), EVENT(1, TERM_SEEN, 7),
        EVENT(1, DISK_FAILED, 7), EVENT(1, WRITING, 7), EVENT(1, TIMER_RESET, 7),
        STARTS(1, 4, 0, 0) },
      NULL },
    { "monotonic-term: a kill during a write must not undo the term from before that write",
      { EVENT(1, TERM_SEEN, 4), EVENT(1, WRITING, 7), EVENT(1, TERM_SEEN, 7), STARTS(1, 3, 0, 0) },
      "monotonic-term" },
    { "monotonic-term: a kill after a write must not undo the new term",
      { EVENT(1, WRITING, 7), EVENT(1, TERM_SEEN, 7), STORES(1, 4, 0, 0), STARTS(1, 4, 0, 0) },
      "monotonic-term" },
    { "monotonic-term: a kill must not undo a term that was published without a write",
      { EVENT(1, WRITING, 4), STORES(1, 4, 0, 0), EVENT(1, TERM_SEEN, 7), STARTS(1, 4, 0, 0) },
      "monotonic-term" },
    { "one-vote: a kill during a write may undo the vote",
      { EVENT(1, TERM_SEEN, 4), EVENT(1, WRITING, 7), EVENT(1, VOTE_GRANTED, 7, .other = 2),
        STARTS(1, 4, 0, 0), EVENT(1, VOTE_GRANTED, 7, .other = 3) },
      NULL },
    { "one-vote: a kill during a write must not undo the vote from before that write",
      { EVENT(1, VOTE_GRANTED, 7, .other = 2), EVENT(1, WRITING, 7), EVENT(1, APPENDED, 7),
        EVENT(1, STARTED, 7) },
      "one-vote" },
    { "one-vote: a kill after a write must not undo the vote",
      { EVENT(1, WRITING, 7), EVENT(1, VOTE_GRANTED, 7, .other = 2), EVENT(1, DISK_FAILED, 7),
        EVENT(1, STORED, 7, .other = 2), EVENT(1, DISK_RESUMED, 7),
        EVENT(1, STARTED, 7, .other = 2), EVENT(1, VOTE_GRANTED, 7, .other = 3) },
      "one-vote" },
    { "one-vote: a vote from an unfinished write survives one restart but not the next",
      { EVENT(1, WRITING, 7), EVENT(1, VOTE_GRANTED, 7, .other = 2),
        EVENT(1, STARTED, 7, .other = 2), EVENT(1, STARTED, 7) },
      "one-vote" },
    { "leader-append-only: a follower deletes entries",
      { LEADS(1, 5, 0, 0), EVENT(2, TRUNCATED, 5, .first_index = 3, .last_index = 4, .other = 1) },
      NULL },
    { "leader-append-only: a former leader deletes entries",
      { LEADS(1, 5, 0, 0), EVENT(1, TRUNCATED, 6, .first_index = 3, .last_index = 4) },
      NULL },
    { "leader-append-only: a leader steps down, and loses entries that it has not stored",
      { LEADS(1, 5, 0, 0), STORES(1, 5, 2, 5), EVENT(1, STEPPED_DOWN, 5, .old_term = 5),
        EVENT(1, TRUNCATED, 5, .first_index = 3, .last_index = 4) },
      NULL },
    { "leader-append-only: a leader deletes entries",
      { LEADS(1, 5, 0, 0), EVENT(1, TRUNCATED, 5, .first_index = 3, .last_index = 4) },
      "leader-append-only" },
    { "commit-durability: the commit index increases",
      { COMMITS(1, 5, 3), EVENT(1, COMMIT_LEARNED, 6, .index = 3), COMMITS(1, 7, 9),
        EVENT(1, TRUNCATED, 7, .first_index = 10, .last_index = 12) },
      NULL },
    { "commit-durability: the commit index starts at 0 after a restart",
      { COMMITS(1, 5, 3), STARTS(1, 5, 3, 5), EVENT(1, COMMIT_LEARNED, 5, .index = 1) },
      NULL },
    { "commit-durability: the commit index decreases",
      { COMMITS(1, 5, 3), EVENT(1, COMMIT_LEARNED, 6, .index = 2) },
      "commit-durability" },
    { "commit-durability: a committed entry is deleted",
      { EVENT(1, COMMIT_LEARNED, 5, .index = 3),
        EVENT(1, TRUNCATED, 6, .first_index = 3, .last_index = 4) },
      "commit-durability" },
    { "commit-durability: a committed entry is deleted after a restart",
      { EVENT(1, COMMIT_LEARNED, 5, .index = 3), STARTS(1, 5, 4, 5),
        EVENT(1, TRUNCATED, 6, .first_index = 2, .last_index = 4) },
      "commit-durability" },
    { "state-machine-safety: same index, same state",
      { EVENT(1, APPLIED, 5, .applied_index = 3, .state_hash = 7),
        EVENT(2, APPLIED, 5, .applied_index = 3, .state_hash = 7),
        EVENT(2, APPLIED, 5, .applied_index = 4, .state_hash = 8) },
      NULL },
    { "state-machine-safety: states at different indexes are not compared",
      { EVENT(1, APPLIED, 5, .applied_index = 3, .state_hash = 7),
        EVENT(2, APPLIED, 5, .applied_index = 4, .state_hash = 8) },
      NULL },
    { "state-machine-safety: same index, different states",
      { EVENT(1, APPLIED, 5, .applied_index = 3, .state_hash = 7),
        EVENT(2, APPLIED, 5, .applied_index = 3, .state_hash = 8) },
      "state-machine-safety" },
    { "state-machine-safety: a slow peer has a different state",
      { EVENT(3, APPLIED, 5, .applied_index = 1, .state_hash = 5),
        EVENT(1, APPLIED, 5, .applied_index = 3, .state_hash = 7),
        EVENT(2, APPLIED, 5, .applied_index = 3, .state_hash = 7),
        EVENT(1, APPLIED, 5, .applied_index = 4, .state_hash = 9),
        EVENT(2, APPLIED, 5, .applied_index = 4, .state_hash = 9),
        EVENT(3, APPLIED, 5, .applied_index = 3, .state_hash = 6) },
      "state-machine-safety" },
    { "state-machine-safety: a restarted peer has a different state",
      { EVENT(1, APPLIED, 5, .applied_index = 3, .state_hash = 7),
        EVENT(2, APPLIED, 5, .applied_index = 3, .state_hash = 7), STARTS(2, 5, 4, 5),
        EVENT(1, APPLIED, 5, .applied_index = 4, .state_hash = 9),
        EVENT(2, COMMIT_LEARNED, 5, .index = 4),
        EVENT(2, APPLIED, 5, .applied_index = 4, .state_hash = 1) },
      "state-machine-safety" },
    { "state-machine-safety: entries are applied once and in order",
      { STARTS(1, 5, 9, 5), EVENT(1, COMMIT_LEARNED, 5, .index = 9),
        EVENT(1, APPLIED, 5, .applied_index = 3), EVENT(1, APPLIED, 5, .applied_index = 9),
        STARTS(1, 5, 9, 5), EVENT(1, COMMIT_LEARNED, 5, .index = 3),
        EVENT(1, APPLIED, 5, .applied_index = 3) },
      NULL },
    { "state-machine-safety: an index is applied again",
      { STARTS(1, 5, 9, 5), EVENT(1, COMMIT_LEARNED, 5, .index = 9),
        EVENT(1, APPLIED, 5, .applied_index = 3), EVENT(1, APPLIED, 5, .applied_index = 3) },
      "state-machine-safety" },
    { "state-machine-safety: an entry past the commit index is applied",
      { STARTS(1, 5, 9, 5), EVENT(1, COMMIT_LEARNED, 5, .index = 3),
        EVENT(1, APPLIED, 5, .applied_index = 4) },
      "state-machine-safety" },
    { "state-machine-safety: an entry is applied before any is committed",
      { STARTS(1, 5, 9, 5), EVENT(1, APPLIED, 5, .applied_index = 1) },
      "state-machine-safety" },
    { "election-safety: too few votes",
      { EVENT(1, STARTED, 4), EVENT(1, BECAME_LEADER, 5, .votes = 2, .voters = 4) },
      "election-safety" },
    { "commit-durability: a committed entry is missing from disk",
      { EVENT(1, COMMIT_LEARNED, 5, .index = 3), STORES(1, 5, 2, 5) },
      "commit-durability" },
    { "commit-durability: a committed entry is missing after a restart",
      { EVENT(1, COMMIT_LEARNED, 5, .index = 3), STARTS(1, 6, 2, 5) },
      "commit-durability" },
    { "commit-durability: a kill during a write may undo entries that the peer knew to be "
      "committed",
      { EVENT(1, WRITING, 5), EVENT(1, COMMIT_LEARNED, 5, .index = 3), STARTS(1, 5, 2, 5) },
      NULL },
    { "commit-durability: a kill during a write may restore entries that conflict with committed "
      "ones",
      { EVENT(1, WRITING, 5), EVENT(1, TRUNCATED, 5, .first_index = 2, .last_index = 4),
        EVENT(1, COMMIT_LEARNED, 5, .index = 3), STARTS(1, 5, 4, 4),
        EVENT(1, TRUNCATED, 5, .first_index = 2, .last_index = 4) },
      NULL },
    { "commit-durability: a kill during a write keeps what was committed before that write",
      { EVENT(1, COMMIT_LEARNED, 5, .index = 3), EVENT(1, WRITING, 5),
        EVENT(1, COMMIT_LEARNED, 5, .index = 4), STARTS(1, 6, 2, 5) },
      "commit-durability" },
    { "log-matching: identical logs are extended",
      { STORES(1, 5, 3, 5), STORES(2, 5, 3, 5), STORES(1, 6, 4, 6), STARTS(2, 6, 3, 5),
        STORES(2, 6, 4, 6) },
      NULL },
    { "log-matching: entries at the same index have different terms",
      { STORES(1, 5, 3, 4), STORES(2, 5, 3, 5), STORES(3, 5, 3, 4), STORES(4, 5, 3, 5) },
      NULL },
    { "log-matching: a log whose hash is unknown is not compared",
      { STORES(1, 5, 3, 5), EVENT(2, STORED, 5, .last_index = 3, .last_term = 5),
        EVENT(3, STORED, 5) },
      NULL },
    { "log-matching: equal last entries, different logs",
      { STORES(1, 5, 3, 4), STORES(2, 5, 3, 5),
        EVENT(3, STORED, 6, .last_index = 3, .last_term = 5, .log_hash = 7) },
      "log-matching" },
    { "log-matching: a log is compared with one whose last entry has the same term",
      { STORES(1, 5, 3, 4), STORES(2, 5, 3, 5),
        EVENT(3, STORED, 5, .last_index = 3, .last_term = 4, .log_hash = 7) },
      "log-matching" },
    { "snapshot-matching: a snapshot matches a log",
      { STORES(1, 5, 3, 4),
        EVENT(2, SNAPSHOT_TAKEN, 5, .snapshot_index = 3, .snapshot_term = 4,
              .snapshot_hash = 0x130),
        EVENT(3, SNAPSHOT_INSTALLED, 5, .snapshot_index = 3, .snapshot_term = 4,
              .snapshot_hash = 0x130) },
      NULL },
    { "snapshot-matching: a snapshot that differs from a log",
      { STORES(1, 5, 3, 4),
        EVENT(2, SNAPSHOT_TAKEN, 5, .snapshot_index = 3, .snapshot_term = 4, .snapshot_hash = 7) },
      "snapshot-matching" },
    { "snapshot-matching: two different snapshots",
      { EVENT(1, SNAPSHOT_TAKEN, 5, .snapshot_index = 3, .snapshot_term = 4, .snapshot_hash = 6),
        EVENT(2, SNAPSHOT_INSTALLED, 5, .snapshot_index = 3, .snapshot_term = 4,
              .snapshot_hash = 7) },
      "snapshot-matching" },
    { "log-matching: the log differs after a restart",
      { STORES(1, 5, 3, 5), EVENT(1, STARTED, 5, .last_index = 3, .last_term = 5, .log_hash = 7) },
      "log-matching" },
    { "store-first: a vote that is stored",
      { STARTS(1, 4, 3, 4), EVENT(1, VOTE_GRANTED, 5, .other = 2),
        EVENT(1, STORED, 5, .other = 2, .last_index = 3, .last_term = 4),
        EVENT(1, PROMISED, 5, .other = 2), EVENT(1, PROMISED, 5, .other = 2) },
      NULL },
    { "store-first: a vote that is not stored",
      { STARTS(1, 5, 3, 4), EVENT(1, VOTE_GRANTED, 5, .other = 2),
        EVENT(1, PROMISED, 5, .other = 2) },
      "store-first" },
    { "store-first: a vote that is sent before it is stored",
      { STARTS(1, 4, 3, 4), EVENT(1, PROMISED, 5, .other = 2) },
      "store-first" },
    { "store-first: an acknowledgment from an earlier term",
      { STARTS(1, 4, 3, 4), STORES(1, 6, 2, 4), EVENT(1, PROMISED, 5, .index = 3) },
      NULL },
    { "store-first: an acknowledgment of an entry that is not stored",
      { STARTS(1, 4, 3, 4), EVENT(1, PROMISED, 4, .index = 4) },
      "store-first" },
    { "store-first: each peer stores its own term and log",
      { STARTS(1, 4, 3, 4), STARTS(2, 9, 9, 9), EVENT(2, PROMISED, 9, .index = 9) },
      NULL },
    { "store-first: the last events before a restart may be missing",
      { EVENT(1, STORED, 5, .last_index = 3, .last_term = 4, .log_hash = 304),
        EVENT(1, STARTED, 5, .other = 2, .last_index = 2, .last_term = 4),
        EVENT(1, STORED, 6, .other = 1, .last_index = 2, .last_term = 4),
        EVENT(1, STARTED, 7, .last_index = 1, .last_term = 4) },
      NULL },
    { "store-first: the vote is missing after a restart",
      { EVENT(1, STORED, 5, .other = 2, .last_index = 3, .last_term = 4),
        EVENT(1, STARTED, 5, .last_index = 3, .last_term = 4) },
      "store-first" },
    { "store-first: the term is lower after a restart",
      { EVENT(1, STORED, 5, .last_index = 3, .last_term = 4),
        EVENT(1, STARTED, 4, .last_index = 3, .last_term = 4) },
      "store-first" },
    { "store-first: the log is shorter after a restart",
      { STORES(1, 5, 3, 5), STARTS(1, 5, 2, 4) },
      "store-first" },
    { "commit-quorum: a majority has the entry",
      { LEADS(1, 5, 2, 4), STORES(1, 5, 3, 5), COMMITS(1, 5, 3) },
      NULL },
    { "commit-quorum: half of the peers are not a majority",
      { LEADS(1, 5, 2, 4), EVENT(1, COMMITTED, 5, .index = 3, .holders = PEER(1) | PEER(2),
                                 .index_term = 5, .peers = 4) },
      "commit-quorum" },
    { "commit-quorum: unknown peers do not count",
      { LEADS(1, 5, 2, 4),
        EVENT(1, COMMITTED, 5, .index = 3, .holders = PEER(0) | PEER(1) | PEER(2) | PEER(5),
              .index_term = 5, .peers = 4) },
      "commit-quorum" },
    { "commit-quorum: an entry from an earlier term",
      { LEADS(1, 5, 3, 4),
        EVENT(1, COMMITTED, 5, .index = 3, .holders = PEER(1) | PEER(2) | PEER(3), .index_term = 4,
              .peers = 5) },
      "commit-quorum" },
    { "commit-quorum: a leader counts an entry that it has not stored",
      { LEADS(1, 5, 2, 4), STORES(1, 5, 2, 4), COMMITS(1, 5, 3) },
      "commit-quorum" },
    { "commit-quorum: every counted peer has the entry",
      { LEADS(1, 5, 2, 4), COMMITS(1, 5, 3), STORES(2, 6, 3, 5), STARTS(3, 6, 4, 5),
        STORES(4, 6, 2, 4) },
      NULL },
    { "commit-quorum: events from a counted peer may arrive late",
      { LEADS(1, 5, 2, 4), COMMITS(1, 5, 3), STORES(2, 5, 2, 4), STORES(2, 5, 3, 5) },
      NULL },
    { "commit-quorum: a counted peer does not have the entry",
      { LEADS(1, 5, 2, 4), COMMITS(1, 5, 3), COMMITS(3, 7, 4), STORES(2, 6, 2, 4) },
      "commit-quorum" },
    { "commit-quorum: a counted peer does not have the entry after a restart",
      { LEADS(1, 5, 2, 4), COMMITS(1, 5, 3), STARTS(2, 8, 2, 4) },
      "commit-quorum" },
    { "commit-quorum: the commit event arrives late",
      { STORES(2, 5, 3, 5), STORES(2, 6, 2, 4), STORES(2, 6, 3, 6), COMMITS(1, 5, 3) },
      "commit-quorum" },
    { "leader-completeness: leaders have all committed entries",
      { LEADS(1, 5, 2, 4), COMMITS(1, 5, 3), LEADS(2, 6, 3, 5), LEADS(3, 8, 9, 6),
        COMMITS(3, 8, 12), LEADS(4, 9, 12, 8) },
      NULL },
    { "leader-completeness: earlier leaders may lack later commits",
      { LEADS(2, 6, 3, 5), COMMITS(2, 6, 9), LEADS(1, 5, 2, 4) },
      NULL },
    { "leader-completeness: a peer with a short log is elected",
      { LEADS(1, 5, 2, 4), COMMITS(1, 5, 3), LEADS(2, 6, 2, 5) },
      "leader-completeness" },
    { "leader-completeness: a peer with a long log from an earlier term is elected",
      { LEADS(1, 5, 2, 4), COMMITS(1, 5, 3), LEADS(2, 7, 9, 4) },
      "leader-completeness" },
    { "leader-completeness: the commit event arrives late",
      { LEADS(1, 5, 2, 4), LEADS(2, 6, 2, 4), LEADS(3, 7, 9, 6), COMMITS(1, 5, 3) },
      "leader-completeness" },
    { "leader-completeness: the election event arrives late",
      { LEADS(1, 5, 2, 4), COMMITS(1, 5, 3), LEADS(3, 8, 9, 7), COMMITS(3, 8, 10),
        LEADS(2, 6, 2, 5) },
      "leader-completeness" },
    { "match-index: a match index decreases",
      { LEADS(1, 5, 2, 4), EVENT(1, MATCH_BACK, 5, .other = 2, .old_index = 7, .new_index = 4) },
      "match-index" },
    { "events from the supervisor are ignored", { LEADS(0, 5, 0, 0), LEADS(1, 5, 0, 0) }, NULL },
};

static void events_get_the_expected_verdict(void **state)
{
    const struct safety_row *row = *state;
    struct safety *safety = safety_new();
    size_t count = EVENTS_MAX;
    while (row->events[count - 1].kind == 0 && row->events[count - 1].self == 0) count--;
    for (size_t i = 0; i < count; i++) {
        struct violation violation;
        struct trace_event event = row->events[i];
        bool last = i + 1 == count && row->invariant != NULL;
        event.time_ns = i + 1;
        assert_int_equal(safety_check_event(safety, &event, &violation), last);
        if (!last) continue;
        assert_string_equal(failure_name(violation_kind(&violation)), row->invariant);
        assert_memory_equal(&violation.second, &event, sizeof(event));
        /* a violation is reported with its two events, which are identical if a single event
         * violates the invariant */
        bool alone = violation.first.time_ns == event.time_ns;
        assert_true(alone || violation.first.time_ns < event.time_ns);
        violation.second = event;
        /* The checker reports a decreased term only once, but it reports every additional leader
         * or vote in the same term. */
        if (strcmp(row->invariant, "monotonic-term") == 0)
            assert_false(safety_check_event(safety, &event, &violation));
    }
    safety_free(safety);
}

static void violations_have_the_expected_texts(void **state)
{
    UNUSED(state);
    static char text[1 << 16];
    struct out out = { text, sizeof(text), 0 };

    for (const struct safety_row *row = rows; row < rows + COUNT(rows); row++) {
        if (row->invariant == NULL) continue;

        struct safety *safety = safety_new();
        struct violation violation;
        for (size_t i = 0; i < EVENTS_MAX; i++) {
            struct trace_event event = row->events[i];
            event.time_ns = i + 1;
            if (!safety_check_event(safety, &event, &violation)) continue;

            out_add(&out, "%s\n    %s\n", row->name, violation_describe(&violation).text);
            break;
        }
        safety_free(safety);
    }
    assert_screen("violations", text);
}

/* The checker tolerates any events that a damaged trace may contain. */
static void random_events_cause_no_crash(void **state)
{
    UNUSED(state);
    struct safety *safety = safety_new();
    struct rng rng;
    size_t broken = 0;
    rng_seed(&rng, 7, 8, 9);
    for (int i = 0; i < 200000; i++) {
        struct violation violation;
        struct trace_event event = { .time_ns = rng_range(&rng, 0, 3),
                                     .kind = (uint16_t)rng_range(&rng, 0, TRACE_KIND_COUNT + 1),
                                     .self = (uint8_t)rng_range(&rng, 0, 255),
                                     .other = (uint8_t)rng_range(&rng, 0, 255),
                                     .term = rng_range(&rng, 0, 40),
                                     .a = rng_range(&rng, 0, 9),
                                     .b = rng_range(&rng, 0, 2),
                                     .c = rng_range(&rng, 0, 40),
                                     .d = rng_next(&rng) >> rng_range(&rng, 0, 63) };
        if (rng_chance(&rng, 100)) safety_events_missed(safety, event.self);
        broken += safety_check_event(safety, &event, &violation);
    }
    assert_true(broken > 1000);
    safety_free(safety);
}

int main(void)
{
    GROUP_TEST(random_events_cause_no_crash);
    GROUP_TEST(violations_have_the_expected_texts);
    GROUP_ROWS(rows, name, events_get_the_expected_verdict);
    return group_run("safety");
}

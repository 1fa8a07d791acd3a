/* check/stall/finding_kind.h - the list of all things that can keep a cluster from making progress.
 * Leaves the facts of one finding to check/stall/finding.h, and the wording to
 *        check/stall/finding_words.h.
 *
 * To add a cause of a stall:
 * - check/stall/finding_kind.h: add a row with its traits to `FINDING_LIST`.
 * - check/stall/finding_words.c: add its text.
 * - check/stall/causes.h: declare a function that recognizes it.
 * - check/stall/causes_of_state.c: define the function, which calls `diagnosis_add`. If it needs
 *   earlier events, use causes_of_behavior.c instead.
 * - check/stall/diagnosis.c: add a row to `causes`. The order matters, because the first cause
 *   that applies makes the sentence.
 *
 * Add a plan that stalls for this reason to tests/check/diagnosis_test.c. A step that a peer
 * omits without any fault is instead a row of `expected_steps` in check/stall/omitted_step.c;
 * `tests/mutants/stalls.py build/release/ringside` tests these on mutants. */
#ifndef CHECK_STALL_FINDING_KIND_H
#define CHECK_STALL_FINDING_KIND_H

/* X(KIND, name, traits). `name` identifies the cause for programs, and several kinds can share it.
 * A kind with the trait NO_SUBJECT is about the whole cluster, so its sentence names no peers.
 * check/stall/finding.h explains the other traits. */
#define FINDING_LIST(X)                                                                            \
    X(DEAD, "dead", BLOCKS | STOPS_PEER)                                                           \
    X(PAUSED, "paused", BLOCKS | STOPS_PEER)                                                       \
    X(STARTING, "starting", BLOCKS | STOPS_PEER)                                                   \
    X(FAILED_DISK, "failed-disk", BLOCKS | STOPS_PEER)                                             \
    X(HANGING_DISK, "hanging-disk", BLOCKS | STOPS_PEER)                                           \
    X(CUT_OFF, "cut-off", BLOCKS | IS_CUT)                                                         \
    X(UNREACHED, "cut-off", BLOCKS | IS_CUT)                                                       \
    X(GARBLED, "cut-off", BLOCKS | IS_CUT)                                                         \
    X(UNHEARD, "unheard", BLOCKS | IS_CUT)                                                         \
    X(KIND_UNRECEIVED, "dropped-kind", BLOCKS)                                                     \
    X(KIND_UNSENT, "dropped-kind", BLOCKS)                                                         \
    X(LATE_DISK, "late-disk", BLOCKS)                                                              \
    X(LATE_REPLY, "late-reply", BLOCKS)                                                            \
    X(LATE_VOTE, "late-vote", BLOCKS)                                                              \
    X(NEWER_LOG, "newer-log", BLOCKS)                                                              \
    X(FAILED_SNAPSHOT, "failed-snapshot", BLOCKS)                                                  \
    X(NO_SNAPSHOT, "no-snapshot", BLOCKS | IS_IN_TRANSIT)                                          \
    X(SNAPSHOT, "snapshot", BLOCKS | IS_IN_TRANSIT)                                                \
    X(SNAPSHOT_RESTARTS, "snapshot-restarts", BLOCKS | IS_IN_TRANSIT)                              \
    X(SNAPSHOT_CHASE, "snapshot-chase", BLOCKS | IS_IN_TRANSIT)                                    \
    X(BACKS_UP, "slow-catch-up", 0)                                                                \
    X(CATCHES_UP, "slow-catch-up", 0)                                                              \
    X(LOSSY, "lossy-link", 0)                                                                      \
    X(KIND_FAULT, "faulty-kind", 0)                                                                \
    X(NARROW, "narrow-link", 0)                                                                    \
    X(DELAYED, "slow-link", 0)                                                                     \
    X(REORDERED, "reordering-link", 0)                                                             \
    X(CLIENTS_LOSSY, "clients-lossy", 0)                                                           \
    X(CLIENTS_NARROW, "clients-narrow", 0)                                                         \
    X(CLIENTS_DELAYED, "clients-slow", 0)                                                          \
    X(SLOW_WORK, "slow-work", 0)                                                                   \
    X(SLOW_DISK, "slow-disk", 0)                                                                   \
    X(NO_QUORUM, "no-quorum", 0)                                                                   \
    X(LEARNER, "learner", 0)                                                                       \
    X(STALE_LEARNER, "stale-learner", 0)                                                           \
    X(SLOW_ROUNDS, "slow-rounds", 0)                                                               \
    X(TRANSFER, "transfer", 0)                                                                     \
    X(SILENT_LEADER, "silent-leader", 0)                                                           \
    X(CLIENTS_CUT_OFF, "clients-cut-off", 0)                                                       \
    X(CLIENTS_LATE, "clients-late", 0)                                                             \
    X(DISRUPTS, "disrupts", 0)                                                                     \
    X(HIGHER_TERM, "higher-term", 0)                                                               \
    X(REMOVED_DISRUPTS, "removed-disrupts", 0)                                                     \
    X(NO_TIMERS, "no-timers", 0)                                                                   \
    X(NO_CANDIDATE, "no-candidate", 0)                                                             \
    X(IDLE_WHILE_REFUSING, "idle-while-refusing", 0)                                               \
    X(HELD_BACK, "held-back", 0)                                                                   \
    X(SLOW_CLOCK, "slow-clock", 0)                                                                 \
    X(FAST_CLOCK, "fast-clock", 0)                                                                 \
    X(TIMERS_RUNNING, "timers-running", 0)                                                         \
    X(SAME_TIMERS, "same-timers", 0)                                                               \
    X(NO_HEARTBEATS, "no-heartbeats", 0)                                                           \
    X(FEW_PRE_VOTES, "few-pre-votes", 0)                                                           \
    X(OLD_ENTRY, "old-entry", 0)                                                                   \
    X(EXTRA_ENTRY, "extra-entry", 0)                                                               \
    X(OVERLOADED, "overloaded", 0)                                                                 \
    X(WAS_KILLED, "was-killed", 0)                                                                 \
    X(WAS_PAUSED, "was-paused", 0)                                                                 \
    X(LOST_LINKS, "lost-links", 0)                                                                 \
    X(REJOINED, "rejoined", 0)                                                                     \
    X(HANDED_OVER, "handed-over", 0)                                                               \
    X(FORCED_TIMEOUT, "forced-timeout", 0)                                                         \
    X(REFUSES_LOG, "refuses-log", 0)                                                               \
    X(REFUSES_GOOD_LOG, "refuses-good-log", 0)                                                     \
    X(REFUSES_TERM, "refuses-term", 0)                                                             \
    X(REFUSES_VOTED, "refuses-voted", 0)                                                           \
    X(REFUSES_LEADER, "refuses-leader", 0)                                                         \
    X(REFUSES, "stuck", 0)                                                                         \
    X(SPLIT_VOTES, "stuck", 0)                                                                     \
    X(WRONG_LAST_TERM, "stuck", 0)                                                                 \
    X(SAME_TERM, "stuck", 0)                                                                       \
    X(SEQUENTIAL_VOTES, "stuck", 0)                                                                \
    X(SEQUENTIAL_APPENDS, "stuck", 0)                                                              \
    X(NOT_ASKED, "stuck", 0)                                                                       \
    X(NO_REPLY, "stuck", 0)                                                                        \
    X(NO_VOTE, "stuck", 0)                                                                         \
    X(UNUSED_VOTES, "stuck", 0)                                                                    \
    X(UNSEEN_VOTES, "stuck", NO_SUBJECT)                                                           \
    X(RARE_HEARTBEATS, "stuck", 0)                                                                 \
    X(IMPATIENT, "stuck", 0)                                                                       \
    X(RESIGNS, "stuck", 0)                                                                         \
    X(NOT_FOLLOWING, "stuck", 0)                                                                   \
    X(NOT_APPENDED, "stuck", 0)                                                                    \
    X(NOT_SENT, "stuck", 0)                                                                        \
    X(REJECTS, "stuck", 0)                                                                         \
    X(REJECTS_SAME, "stuck", 0)                                                                    \
    X(REJECTS_MATCH, "stuck", 0)                                                                   \
    X(WRONG_PREV_TERM, "stuck", 0)                                                                 \
    X(NO_BACKOFF, "stuck", 0)                                                                      \
    X(IGNORES_INSTALL, "stuck", 0)                                                                 \
    X(WITHHELD, "stuck", 0)                                                                        \
    X(LACKS_ENTRY, "stuck", 0)                                                                     \
    X(NOT_STORED, "stuck", 0)                                                                      \
    X(IGNORES_REPLY, "stuck", 0)                                                                   \
    X(NOT_COMMITTED, "stuck", 0)                                                                   \
    X(UNSEEN_ACKS, "stuck", NO_SUBJECT)                                                            \
    X(COMMIT_WITHHELD, "stuck", 0)                                                                 \
    X(NOT_LEARNED, "stuck", 0)                                                                     \
    X(NOT_APPLIED, "stuck", 0)                                                                     \
    X(NOT_ANSWERED, "stuck", 0)                                                                    \
    X(ONLY_COMMITTED, "stuck", 0)                                                                  \
    X(HAD_VOTED, "had-voted", 0)                                                                   \
    X(HAD_LATER_TERM, "had-later-term", 0)                                                         \
    X(HAD_REFUSED_VOTE, "had-refused-vote", 0)                                                     \
    X(HAD_REFUSED_PRE_VOTE, "had-refused-pre-vote", 0)                                             \
    X(HAD_NOT_ANSWERED, "had-not-answered", 0)                                                     \
    X(HAD_LEADER, "had-leader", 0)                                                                 \
    X(HAD_SLOW_DISK, "had-slow-disk", 0)                                                           \
    X(NO_MEMBER, "no-member", 0)                                                                   \
    X(SLOW_COMMITS, "slow-commits", 0)                                                             \
    X(NO_LASTING_LEADER, "no-lasting-leader", NO_SUBJECT)                                          \
    X(FALLS_BEHIND, "falls-behind", NO_SUBJECT)                                                    \
    X(NO_WINNER, "no-winner", NO_SUBJECT)                                                          \
    X(ALL_LOSSY, "all-lossy", NO_SUBJECT)                                                          \
    X(SOME_HELD, "some-held", NO_SUBJECT)                                                          \
    X(HELD, "held", NO_SUBJECT)                                                                    \
    X(UNKNOWN_VOTERS, "unknown-voters", NO_SUBJECT)                                                \
    X(UNREPEATED_WRITE, "unrepeated-write", NO_SUBJECT)
#define FINDING_ENUM(kind, ...) FINDING_##kind,
enum finding_kind { FINDING_LIST(FINDING_ENUM) FINDING_NONE };
#undef FINDING_ENUM

#endif

/* fault/random/situation.h - the situations in which Raft's bugs tend to show, such as a split vote
 * or a restart after a vote. Other simulators call them coverage points.
 * Owns   the table of situations, which says for each one which programs can reach it, and the
 *        counts of how many seeds have reached each.
 * Leaves recognizing them to fault/random/situation_watch.h, and provoking them to the scenarios of
 *        random plans. A run can reach a situation without exposing a bug in it, so the tests also
 *        demand that each scenario finds a known bug.
 *
 * To add a situation, add a row here, and call `note` in fault/random/situation_watch.c, in the
 * handler of the event that completes it. Add a row to `stories` in
 * tests/fault/situation_test.c. If random plans rarely reach it, add a scenario to
 * fault/random/random_scenario.c. */
#ifndef FAULT_RANDOM_SITUATION_H
#define FAULT_RANDOM_SITUATION_H

#include "base/raft/node_traits.h"

/* X(NAME, its name for users, the traits of fault/random/plan_traits.h that it needs, what has
 * happened) */
#define SITUATION_LIST(X)                                                                          \
    X(SPLIT_VOTE, "split-vote", VOTES, "a term had several candidates and no winner")              \
    X(LATE_VOTE, "late-vote", VOTES,                                                               \
      "a peer votes for a candidate that is already in a later term")                              \
    X(RESTART_AFTER_VOTE, "restart-after-vote", VOTES | RESTARTS,                                  \
      "a voter restarts before its term has a leader")                                             \
    X(TWO_LEADERS, "two-leaders", ROLES, "a peer wins before the old leader steps down")           \
    X(PAUSED_LEADER_RETURNS, "paused-leader-returns", ROLES,                                       \
      "a leader resumes after another has won")                                                    \
    X(LEADER_REELECTED, "leader-reelected", ROLES,                                                 \
      "a replaced leader wins again, without a restart")                                           \
    X(SHORTER_LOG_WINS, "shorter-log-wins", LOGS,                                                  \
      "a peer wins an election although another peer has a longer log")                            \
    X(LEADER_WITHOUT_COMMIT, "leader-without-commit", LOGS,                                        \
      "a leader is replaced before it commits any of its entries")                                 \
    X(UNKNOWN_COMMIT, "unknown-commit", LOGS, "a new leader doesn't know of an earlier commit")    \
    X(INHERITED_ENTRIES, "inherited-entries", LOGS, "a leader commits entries of an earlier term") \
    X(TRUNCATION, "truncation", LOGS, "a peer deletes conflicting entries")                        \
    X(REPLACED_TWICE, "replaced-twice", LOGS,                                                      \
      "a peer deletes entries that had themselves replaced other entries")                         \
    X(REPLACED_BY_LOWER_TERM, "replaced-by-lower-term", LOGS,                                      \
      "a peer replaces an entry with one of a lower term")                                         \
    X(FIGURE_8, "figure-8", LOGS,                                                                  \
      "an entry of an old term reaches a majority, while a peer has an entry of a newer term at "  \
      "that index")                                                                                \
    X(FIGURE_8_WITH_SNAPSHOT, "figure-8-with-snapshot", INSTALLS,                                  \
      "`figure-8` occurs, and the leader's snapshot also ends in that old term")                   \
    X(INSTALL, "install", INSTALLS, "a peer installs the leader's snapshot")                       \
    X(INSTALL_OVER_CONFLICT, "install-over-conflict", INSTALLS,                                    \
      "a peer installs a snapshot that conflicts with its log")                                    \
    X(CRASH_AFTER_INSTALL, "crash-after-install", INSTALLS | RESTARTS,                             \
      "a peer installs a snapshot, and dies before it appends another entry")                      \
    X(RESTART_FROM_SNAPSHOT, "restart-from-snapshot", INSTALLS | RESTARTS,                         \
      "a peer with a snapshot restarts")                                                           \
    X(LEADER_WITH_EMPTY_LOG, "leader-with-empty-log", INSTALLS,                                    \
      "a peer wins an election while all its entries are in its snapshot")                         \
    X(CRASH_BEFORE_SYNC, "crash-before-sync", RESTARTS | VIRTUAL_CLOCK,                            \
      "a peer dies between a write and its sync (for nodes, only in `sim`)")                       \
    X(DISK_ERROR, "disk-error", RESTARTS, "a write to a disk fails")                               \
    X(TOTAL_OUTAGE, "total-outage", ROLES | RESTARTS, "all peers are dead at once")                \
    X(LEADER_REMOVED, "leader-removed", CHANGES, "a leader uses a configuration that removes it")  \
    X(REMOVED_CANDIDATE, "removed-candidate", CHANGES,                                             \
      "a peer campaigns after its removal was committed")                                          \
    X(OUTDATED_CANDIDATE, "outdated-candidate", CHANGES,                                           \
      "a candidate's configuration is out of date by two or more voters")                          \
    X(JOINT_ELECTION, "joint-election", JOINT_CHANGES, "a peer wins with a joint configuration")   \
    X(CHANGE_UNDONE, "change-undone", CHANGES | THESIS_MEMBERSHIP,                                 \
      "a peer deletes the entry that contains its current configuration")                          \
    X(CHANGE_FROM_SNAPSHOT, "change-from-snapshot", CHANGES | INSTALLS,                            \
      "a peer learns of other members from a snapshot")                                            \
    X(TIMEOUT_NOW, "timeout-now", TRANSFERS,                                                       \
      "a peer starts an election because its leader has sent TimeoutNow")                          \
    X(OVERTAKEN_TIMEOUT_NOW, "overtaken-timeout-now", TRANSFERS | LOGS,                            \
      "a peer obeys a TimeoutNow that is already outdated")
#define SITUATION_ENUM(name, word, needs, text) REACHED_##name,
enum situation { REACHED_NOTHING, SITUATION_LIST(SITUATION_ENUM) SITUATION_END };
#undef SITUATION_ENUM
enum { SITUATION_FIRST = REACHED_NOTHING + 1 };

typedef uint64_t situation_set;
static inline situation_set situation_bit(enum situation situation)
{
    return (situation_set)1 << situation;
}

/* `situation` is not REACHED_NOTHING. */
const char *situation_name(enum situation situation);
const char *situation_text(enum situation situation);
/* Return those that a program can have and report. `traits` is NULL for Ringside's Raft. */
situation_set situations_of(const struct node_traits *traits);

/* What one run has reached, and what it could have reached. */
struct reach {
    situation_set reached, applicable;
};
/* Keep those of the `seen` situations that don't rest on something that the program has not
 * reported. `traits` is as above. */
struct reach reach_of(situation_set seen, const struct node_traits *traits);

/* The sum of some runs. A zeroed struct has none. */
struct reach_tally {
    uint64_t runs[SITUATION_END];
    situation_set applicable; /* includes all that were reached */
};

struct json_t;
struct tap;
void reach_tally_add(struct reach_tally *tally, struct reach reach);
void reach_tally_merge(struct reach_tally *sum, const struct reach_tally *part);
/* Print the fields `reached`, `never_reached` and `not_applicable`, unless no situation applies. */
void reach_tally_print(const struct reach_tally *tally, struct tap *tap);
/* Add the same three members to an object, or read them. Unknown names are ignored. */
void reach_tally_to_json(const struct reach_tally *tally, struct json_t *object);
struct reach_tally reach_tally_from_json(const struct json_t *object);

#endif

/* fault/random/situation.h - the situations in which Raft's bugs tend to show, such as a split vote
 * or a restart after a vote. Other simulators call them coverage points.
 * Owns   the table of situations, which says for each one which programs can reach it, and the
 *        counts of how many seeds have reached each.
 * Leaves recognizing them to fault/random/situation_watch.h, and provoking them to the scenarios of
 *        random plans. docs/simulation.md describes each situation. A run can reach a situation
 *        without exposing a bug in it, so the tests also demand that each scenario finds a known
 *        bug. */
#ifndef FAULT_RANDOM_SITUATION_H
#define FAULT_RANDOM_SITUATION_H

#include "base/raft/node_traits.h"

/* X(NAME, its name for users, the traits of fault/random/plan_traits.h that it needs) */
#define SITUATION_LIST(X)                                                                          \
    X(SPLIT_VOTE, "split-vote", VOTES)                                                             \
    X(LATE_VOTE, "late-vote", VOTES)                                                               \
    X(RESTART_AFTER_VOTE, "restart-after-vote", VOTES | RESTARTS)                                  \
    X(TWO_LEADERS, "two-leaders", ROLES)                                                           \
    X(PAUSED_LEADER_RETURNS, "paused-leader-returns", ROLES)                                       \
    X(LEADER_REELECTED, "leader-reelected", ROLES)                                                 \
    X(SHORTER_LOG_WINS, "shorter-log-wins", LOGS)                                                  \
    X(LEADER_WITHOUT_COMMIT, "leader-without-commit", LOGS)                                        \
    X(UNKNOWN_COMMIT, "unknown-commit", LOGS)                                                      \
    X(INHERITED_ENTRIES, "inherited-entries", LOGS)                                                \
    X(TRUNCATION, "truncation", LOGS)                                                              \
    X(REPLACED_TWICE, "replaced-twice", LOGS)                                                      \
    X(REPLACED_BY_LOWER_TERM, "replaced-by-lower-term", LOGS)                                      \
    X(FIGURE_8, "figure-8", LOGS)                                                                  \
    X(FIGURE_8_WITH_SNAPSHOT, "figure-8-with-snapshot", INSTALLS)                                  \
    X(INSTALL, "install", INSTALLS)                                                                \
    X(INSTALL_OVER_CONFLICT, "install-over-conflict", INSTALLS)                                    \
    X(CRASH_AFTER_INSTALL, "crash-after-install", INSTALLS | RESTARTS)                             \
    X(RESTART_FROM_SNAPSHOT, "restart-from-snapshot", INSTALLS | RESTARTS)                         \
    X(LEADER_WITH_EMPTY_LOG, "leader-with-empty-log", INSTALLS)                                    \
    X(CRASH_BEFORE_SYNC, "crash-before-sync", RESTARTS | VIRTUAL_CLOCK)                            \
    X(DISK_ERROR, "disk-error", RESTARTS)                                                          \
    X(TOTAL_OUTAGE, "total-outage", ROLES | RESTARTS)                                              \
    X(LEADER_REMOVED, "leader-removed", CHANGES)                                                   \
    X(REMOVED_CANDIDATE, "removed-candidate", CHANGES)                                             \
    X(OUTDATED_CANDIDATE, "outdated-candidate", CHANGES)                                           \
    X(JOINT_ELECTION, "joint-election", JOINT_CHANGES)                                             \
    X(CHANGE_UNDONE, "change-undone", CHANGES | THESIS_MEMBERSHIP)                                 \
    X(CHANGE_FROM_SNAPSHOT, "change-from-snapshot", CHANGES | INSTALLS)                            \
    X(TIMEOUT_NOW, "timeout-now", TRANSFERS)                                                       \
    X(OVERTAKEN_TIMEOUT_NOW, "overtaken-timeout-now", TRANSFERS | LOGS)
#define SITUATION_ENUM(name, word, needs) REACHED_##name,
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

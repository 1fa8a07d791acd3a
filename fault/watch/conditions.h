/* fault/watch/conditions.h - decides which failed client operations a run tolerates.
 *
 * A program that refuses every write breaks no safety rule, so a test fails if none of its writes
 * has worked. But some plans test exactly that: they kill two of three peers, and expect no answer.
 * We cannot tolerate all failures after a fault, because a broken program would then pass any plan
 * that has faults.
 *
 * So an operation may fail only during an expected stall. That needs two things: no majority can
 * work, and a step such as `expect no leader` says that the plan intends this. The stall then lasts
 * from the loss of the majority until the next repair, such as `restart all`.
 *
 * Owns   the health of the cluster, the expected stalls of a run, and the rule that says whether an
 *        operation may fail
 *        (docs/verdicts.md). All times are on the history's clock.
 * Leaves the question whether a majority can work to check/stall/support.h, and counting the
 *        failures to fault/result/run_result.h. */
#ifndef FAULT_WATCH_CONDITIONS_H
#define FAULT_WATCH_CONDITIONS_H

#include "check/history/history.h"
#include "fault/expect/expect.h"

/* How free of faults a cluster is. */
enum health {
    HEALTH_MAJORITY,  /* a majority can work without held messages, and no fault has changed */
    HEALTH_WHOLE,     /* all members run, and no link between them or to the clients is cut */
    HEALTH_FAULTLESS, /* no member has any fault */
};

struct diagnosis;
struct expected_stall {
    uint64_t start_ns, stop_ns; /* TIME_NEVER while it lasts */
};
/* At the start of a run, only `settings`, `is_virtual` and `holds` are set, and `observed_ns`,
 * `since_ns` and `unblocked_ns` are the current time. */
struct conditions {
    struct settings settings;
    bool is_virtual;
    const struct hold_rules *holds; /* the backend's; may be NULL if it never holds a message */
    struct expected_stall *stalls;
    size_t count;
    bool expects_stall; /* a step has expected one, with or without a majority */

    /* what a view does not show */
    bool has_slow_clock, has_unknown_voters;
    bool load_has_writes; /* the last `load` has other operations than get */

    bool is_harsh;          /* a correct program may be unable to serve */
    uint64_t observed_ns;   /* when that was last decided */
    uint64_t since_ns;      /* when it last changed, or a stall was ended */
    bool had_time_to_elect; /* a majority could work for several election timeouts in a row */

    bool has_timers; /* elections begin without a command */

    /* Any `hold` makes the conditions harsh. But Raft must not wait for a single message, so for
     * these members, a held message is a lost one. */
    bool is_blocked;       /* like `is_harsh` */
    uint64_t unblocked_ns; /* like `since_ns` */
    uint64_t held_ns;      /* when a `hold N` last caught messages that a majority needs */
    uint32_t holds_left[HOLD_RULES_MAX]; /* of each rule, at the last observation */

    bool has_faults;    /* on any member */
    uint64_t whole_ns;  /* see HEALTH_WHOLE; 0 if it has always held */
    uint64_t fault_ns;  /* of the last fault or repair */
    uint64_t leader_ns; /* the last time at which the plan was waiting for a leader */
    uint64_t running_ns[PEER_MAX + 1]; /* the last observation at which a peer was not dead */
    uint64_t end_ns;
    uint32_t election_ms;

    struct diagnosis *scratch;     /* for conditions_observe(); NULL before the first call */
    struct link_table *held_links; /* likewise; NULL before the first `hold` */
};

/* Decide whether a majority can work. Call this before and after anything that may change that. */
void conditions_observe(struct conditions *conditions, const struct expect_view *view,
                        uint64_t now_ns);
/* Note a command that has had an effect. `view` is from afterwards. */
void conditions_add_command(struct conditions *conditions, const struct command *command,
                            const struct expect_view *view, uint64_t now_ns);
/* Return since when the cluster has had this health, or TIME_NEVER if the last view lacks it. */
uint64_t conditions_healthy_since_ns(const struct conditions *conditions, enum health health);
/* Return true if the command is a fault, or changes how time passes. */
bool conditions_is_disturbance(const struct command *command);
/* Note that a step expects a stall in the conditions that were just observed. */
void conditions_expect_stall(struct conditions *conditions);
/* End the expected stall, if there is one. */
void conditions_end_stall(struct conditions *conditions, uint64_t now_ns);
/* Call this at the end of the run. */
void conditions_finish(struct conditions *conditions, const struct expect_view *view,
                       uint64_t now_ns);
void conditions_free(struct conditions *conditions);

/* Return true if an operation that has not succeeded was waiting during an expected stall. */
bool conditions_expect_failure(const struct conditions *conditions,
                               const struct operation *operation);
/* Return true if the run has ended too soon for the operation. */
bool conditions_cut_off(const struct conditions *conditions, const struct operation *operation);

#endif

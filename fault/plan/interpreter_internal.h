/* fault/plan/interpreter_internal.h - private declarations of the interpreter.
 * fault/plan/interpreter.c runs the steps, and fault/plan/interpreter_report.c reports their
 * results. Only these two files include this header. */
#ifndef FAULT_PLAN_INTERPRETER_INTERNAL_H
#define FAULT_PLAN_INTERPRETER_INTERNAL_H

#include "fault/plan/fault_log.h"
#include "fault/plan/interpreter.h"
#include "fault/plan/leader_gaps.h"
#include "fault/plan/transfer_watch.h"

enum { MESSAGE_SIZE = 768 };

struct round { /* a round of `repeat`, or the whole plan */
    uint64_t number, start_ns;
    struct expect_counts counts; /* totals of the cluster at the start of the round */
};
struct background { /* a command that `every` repeats */
    const struct step *step;
    uint64_t next_ns, until_ns;
    uint32_t depth;
    uint64_t runs, failures;
    char first_error[128]; /* the message of the first error */
};
struct step_effect { /* summary of all executions of a command */
    bool has_effect;
    bool has_found_leader; /* a `timeout` was needless, because its peer had already won */
    /* result of the first execution that had no effect, or NULL if there is none */
    char *no_effect_text;
    peer_set kill_pending; /* peers that will kill themselves at a kill point */
};
enum phase { PHASE_STEPS, PHASE_HISTORY, PHASE_LAST_EVENTS, PHASE_HALTED, PHASE_END };

struct interpreter {
    const struct backend *backend;
    const struct plan *plan;
    struct tap *tap;
    struct run_result result;
    uint64_t last_events_ns; /* when PHASE_LAST_EVENTS ends */
    enum phase phase;
    struct violation halt; /* in PHASE_HALTED, it is reported once the history is checked */
    size_t pc;
    uint32_t depth;
    struct round rounds[REPEAT_DEPTH_MAX + 1];
    struct background *backgrounds;
    size_t background_count;
    uint64_t now_ns, wake_ns;  /* the current time and the next wake-up time, on the plan's clock */
    uint64_t cluster_start_ns; /* time on the cluster's clock at which the plan was started */
    bool may_finish_early;     /* true if the awaited condition may be met before wake_ns */
    /* state of the current step */
    bool has_step_begun;
    uint64_t step_start_ns;
    /* totals at the start of `for` or of an expectation about all logs; see keeps_up() */
    struct expect_counts step_start_counts;
    bool allows_lag;       /* the step is `logs equal`, and the logs are growing */
    bool must_catch_up;    /* its `for` cannot end yet */
    uint64_t lag_start_ns; /* when the members began to catch up with step_start_counts */
    struct expect_counts latest_counts; /* totals at the last fault, or when the last expectation
                                          * was met */
    /* true if, since the last poll, the expectation has held, or with `for` has failed */
    bool is_decided;
    bool restarting;
    uint64_t report_due_ns;  /* a change is done, and the voters must show it by then; or 0 */
    uint64_t burst_left;     /* its operations that had not succeeded at the last poll, or 0 */
    uint64_t burst_moved_ns; /* when that number last changed */
    struct pending_operation *pending;
    uint64_t next_call_ns;    /* the earliest time for the step's next operation */
    uint32_t failed_attempts; /* of the step's write, with an unknown outcome */
    bool has_read_value;      /* true if the last get of `expect value` has succeeded */
    char observed[MESSAGE_SIZE];
    uint64_t next_watch_ns; /* time on the plan's clock at which to look for a leader again */
    bool watches_leader;
    struct leader_gaps leader_gaps;
    /* true while the history is being checked */
    bool checking;
    bool unchecked; /* true if operations were started since the last check */
    /* These results need no leader: an expectation of something absent, and `electable`. */
    bool expects_no_election, has_asked_question;
    bool has_load; /* true from `load` until `load off` or a check of the history */
    uint64_t command_ns, command_commits; /* the time and the commits at the last command's end */
    bool has_cut_links; /* true if links were cut since all peers last came back */
    bool has_unawaited_changes;
    struct fault_log faults;
    struct transfer_watch transfers;
    struct conditions conditions;
    /* for each step, a summary of its executions; NULL if there is no TAP output */
    struct step_effect *effects;
};

/* Write the name of a step, such as "line 12: expect leader within 2s (round 3)". */
void interpreter_name_step(const struct interpreter *run, const struct step *step, char *text,
                           size_t size);
/* Report that the test point `name` has failed. The first failure of the most serious kind
 * determines the result. */
void interpreter_fail(struct interpreter *run, const char *name, const char *reason);
void interpreter_fail_unsafe(struct interpreter *run, const char *name,
                             const struct violation *violation);
void interpreter_fail_step(struct interpreter *run, const struct step *step, const char *reason);
/* Fail a step that has waited for progress, with a diagnosis. */
void interpreter_fail_stalled(struct interpreter *run, const struct step *step,
                              struct question question, const char *symptom);
/* Add an event for a step to the trace, such as "line 4: put x 1: ok". `result` may be NULL. */
void interpreter_trace_step(const struct interpreter *run, const struct step *step,
                            const char *result);
void interpreter_pass_step(struct interpreter *run, const struct step *step);
/* Record whether a command had an effect. `effect` is NULL if it failed or was never executed.
 * `outcome` describes the result. */
void interpreter_record_effect(struct interpreter *run, const struct step *step,
                               const struct command_effect *effect, const char *outcome);
/* Add the lines that never had an effect to the result. */
void interpreter_list_ineffective(struct interpreter *run);
/* Write a comment with the result of a command. */
void interpreter_comment_step(struct interpreter *run, const struct step *step,
                              const char *outcome);
/* Describe the answer to an operation: "ok", "value: x", "absent", "unknown: no answer in time" and
 * so on. */
void interpreter_answer_text(const struct command *command, const struct answer *answer, char *text,
                             size_t size);
/* Extend the message in `text`, which says that a peer is not the leader: name the actual leader,
 * or explain how to wait for one. */
void interpreter_add_leader(struct interpreter *run, char *text, size_t size);

#endif

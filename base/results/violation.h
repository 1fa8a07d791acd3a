/* base/results/violation.h - says why a run has failed: a reason, and the peers, terms and
 * indexes involved. Checkers fill it in, and shared memory and recordings carry it unchanged.
 * Owns   the facts of a failure.
 * Leaves the rules to base/results/failure.h, the reasons to base/results/violation_reason.h, the
 *        sentence to base/words/violation_text.h, and finding violations to the checkers. */
#ifndef BASE_RESULTS_VIOLATION_H
#define BASE_RESULTS_VIOLATION_H

#include "base/events/trace_event.h"
#include "base/raft/preview_entry.h"
#include "base/results/failure.h"
#include "base/results/violation_reason.h"
#include "base/text.h"

/* Shown as "index 7 term 3 (put color red)", or "no index 7". */
struct named_entry {
    uint64_t index, term;
    uint32_t is_absent;           /* 1 if the log has no entry at this index */
    uint32_t holder;              /* if not 0, the text adds that this peer has the entry */
    struct preview_entry command; /* its text is "" if it is unknown */
};

/* What is known about the clocks, on which leases depend. */
enum clock_verdict : uint16_t {
    CLOCKS_IRRELEVANT = 0,
    CLOCKS_WITHIN_BOUND = 1,
    CLOCK_SKEWED = 2,
    CLOCK_JUMPED = 3,    /* by `timeout` */
    CLOCK_DISTURBED = 4, /* by any other verb with DISTURBS_CLOCK */
    CLOCK_BYPASSED = 5   /* the leader has told a peer to start an election without waiting */
};
struct clock_finding {
    enum clock_verdict state;
    uint16_t peer;
    uint32_t rate_ppm; /* for CLOCK_SKEWED */
};

/* An acknowledged write that an answer ignores, and that no later answer shows. The times are on
 * the history's clock. */
struct missing_write {
    uint64_t call_ns;
    uint64_t missed_ns;    /* when that answer arrived, or 0 if there is no such write */
    uint64_t last_read_ns; /* the call of the key's last operation if it says the same, or 0 */
    uint8_t is_built_over; /* 1 if the answer is that of a write, which has replaced older data */
    uint8_t last_reader;   /* the peer that has answered that last operation, or 0 if unknown */
    /* The peer that has acknowledged the write, or 0 if it is unknown, and how long that took.
     * These two and `call_ns` are set even if a later answer shows the write. */
    uint16_t peer;
    uint32_t wait_us;
};

enum { DRAWING_BYTES = 1024 };

/* Members that the reason does not name are 0. Explanations start their search at `peer`, `term`
 * and `index`, so those are the ones at fault. */
struct violation {
    enum violation_reason reason;
    uint32_t line; /* the line of the plan that was running, or 0 */
    uint32_t peer, other, vote, other_vote;
    uint64_t term, other_term;
    uint64_t index, other_index, last_index;
    uint64_t count, needed, total;
    uint64_t hash, other_hash;
    uint64_t client, command;
    uint64_t signature; /* if not 0, a hash that distinguishes failures with the same reason */
    uint32_t is_unsafe; /* for NODE_FAILED: 1 if the node says that it has broken a safety rule */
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
    /* Lines that follow the sentence, each with a newline at its end, or "". */
    char stall_details[1024];    /* the evidence for a stall, whose cause is in `detail` */
    char drawing[DRAWING_BYTES]; /* the operations of a wrong answer, drawn as bars */
};
/* Example: VIOLATION(BUSY_LOOP, .peer = 2). */
#define VIOLATION(name, ...) ((struct violation){ .reason = VIOLATION_##name, __VA_ARGS__ })

/* Return the violation for a failed CHECK or CHECK_RAFT. `peer` is 0 if no peer was running. */
struct violation violation_from_check(const struct failed_check *check, uint32_t peer);

/* Copy as much of `text` as fits to `detail`, and return `violation`. */
struct violation *violation_set_detail(struct violation *violation, const char *text);
/* Make a violation from a file or from shared memory safe to use and to print. */
void violation_sanitize(struct violation *violation);

/* Return the broken rule, or FAILURE_NONE for VIOLATION_NONE. */
enum failure_kind violation_kind(const struct violation *violation);
/* Return that rule's name. As in the paper, only two leaders in a term break Election Safety. */
const char *violation_rule_name(const struct violation *violation);
/* Return true if a peer's process has ended by itself: a user's node, or one of Ringside's own. */
bool violation_is_crash(const struct violation *violation);
/* Return true if the answer to operations[0] contradicts the fate of that operation's entry. */
bool violation_contradicts_entry(const struct violation *violation);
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

#endif

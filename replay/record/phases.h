/* replay/record/phases.h - divides a run into phases, and measures the commits of each. A phase
 * begins with a fault, a repair, a transfer, or a change of the members or the load.
 * Owns   the newest PHASES_MAX phases, their names and their statistics.
 * Leaves finding commits and their latencies to replay/record/numbers.h, and the table to
 *        viz/paint/panes/phase_table.h.
 * Always (PH1) the first phase begins with the first commit, so the first election does not count
 *              as an outage
 *        (PH2) an entry's latency counts for the phase in which the entry was appended. So the
 *              entries that have waited during a fault do not make the phase after the repair look
 *              slow. */
#ifndef REPLAY_RECORD_PHASES_H
#define REPLAY_RECORD_PHASES_H

#include "base/events/trace_event.h"
#include "base/text.h"
#include "fault/command_event.h"

enum { PHASES_MAX = 64, PHASE_COMMANDS = 3, PHASE_NAME_SIZE = 256 };
enum { PHASE_BUCKETS_PER_DOUBLING = 16, PHASE_BUCKETS = 32 * PHASE_BUCKETS_PER_DOUBLING };
/* A shorter phase says little, so the next command joins it. */
#define PHASE_MIN_NS (400 * NS_PER_MS)

/* The load is unknown if no command has changed it, or if a recording has dropped that command. */
enum phase_load { PHASE_LOAD_UNKNOWN, PHASE_LOAD_OFF, PHASE_LOAD_ON };

struct phase {
    uint64_t start_ns, end_ns; /* cluster time */
    uint64_t command_ns; /* the time of the first command, which may precede the first phase */
    uint32_t commands;
    /* the first commands, and the newest one; `peers` follow the text */
    struct command_event command[PHASE_COMMANDS];
    enum phase_load load;
    uint64_t baseline; /* the number of the first phase with the same load */
    uint64_t commits, new_leaders;
    uint64_t longest_gap_ns;  /* the longest time without a commit */
    uint64_t lag;             /* the most committed entries that a running peer lacked */
    uint64_t longest_call_ns; /* the longest time that a client of the load waited, or 0 */
    uint64_t gave_up; /* calls of the load without a definite answer; a live cluster has none */
    uint64_t samples;
    uint32_t histogram[PHASE_BUCKETS]; /* of commit latencies, on a logarithmic scale */
};

struct link_set {
    peer_set receivers[PEER_MAX + 1]; /* by sender */
};

/* A zeroed struct has one empty phase. */
struct phases {
    uint64_t newest; /* the number of the current phase, from 0 */
    bool is_measuring;
    /* If the peers' logs are unknown, each successful answer to a client stands for a commit. */
    bool counts_answers;
    bool lacks_roles;         /* `new_leaders` is unknown */
    uint64_t committed_ns;    /* the time of the last commit, or the last idle moment */
    struct link_set changing; /* the links with a new rule; the event of their command follows */
    struct link_set changed;  /* the links that the previous command on links has changed */
    struct phase phase[PHASES_MAX];
};

/* Extend the current phase to `time_ns`. The other functions add to the phase at this time. */
void phases_advance(struct phases *phases, uint64_t time_ns);
/* Add any event. Return true if it is of a kind that begins a phase. */
bool phases_add_event(struct phases *phases, const struct trace_event *event);
/* Like phases_advance, for a time in which no client waited. It does not count as a gap. */
void phases_advance_idle(struct phases *phases, uint64_t time_ns);
/* Discard the gap before the first call of a load. */
void phases_add_first_call(struct phases *phases);
void phases_add_commits(struct phases *phases, uint64_t entries);
/* Add the latency of a batch of entries. */
void phases_add_latency(struct phases *phases, uint64_t appended_ns, uint64_t committed_ns);
/* Add a call of the load that has waited for `wait_ns` until now. It may still be open. */
void phases_add_call(struct phases *phases, uint64_t wait_ns);
/* Add a call whose client gives up now, after `wait_ns`. */
void phases_add_give_up(struct phases *phases, uint64_t wait_ns);
void phases_add_lag(struct phases *phases, uint64_t entries);
/* Discard all measurements, and begin the current phase again. */
void phases_restart(struct phases *phases);

/* Return the number of the oldest phase that is still stored. */
uint64_t phases_oldest(const struct phases *phases);
/* Return a phase, or NULL if it is not stored. */
const struct phase *phases_get(const struct phases *phases, uint64_t number);
/* Write the commands that began a phase, such as "kill 1 3, heal", and return `name`. */
const char *phase_name(const struct phase *phase, char name[PHASE_NAME_SIZE]);
/* Return true if a command of the phase does more than change the load. */
bool phase_has_fault(const struct phase *phase);
/* Return true if a phase has a load, and is long enough to have a meaningful rate. */
bool phase_is_measured(const struct phase *phase);
uint64_t phase_commits_per_s(const struct phase *phase);
/* Return a percentile (1 to 100) of the commit latency, within 3%, or 0 without samples. */
uint64_t phase_latency_ns(const struct phase *phase, uint32_t percent);

#endif

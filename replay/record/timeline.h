/* replay/record/timeline.h - sums up the last few minutes for a single line of the screen: terms,
 * leaders and faults.
 * Owns   a ring of cells. Each one covers half a second of real time in which the cluster clock
 *        ran.
 * Leaves drawing to viz/paint/timeline_bar.c.
 * Always (TL1) no cells are added while the clock is stopped
 *        (TL2) a cell names its first six faults and counts all of them. */
#ifndef REPLAY_RECORD_TIMELINE_H
#define REPLAY_RECORD_TIMELINE_H

#include "base/events/trace_event.h"
#include "base/raft/raft_types.h"
#include "fault/command_event.h"
#include "replay/record/state.h"

#define TIMELINE_CELLS 512
#define TIMELINE_CELL_NS (500 * NS_PER_MS)

/* Failures, in increasing order of importance. */
enum timeline_mark { TIMELINE_NO_MARK, TIMELINE_PLAN_FAILED, TIMELINE_UNSAFE };
/* A command, such as "kill 1 3". */
struct timeline_fault {
    enum verb verb;     /* VERB_COUNT for a crash */
    const char *name;   /* a static string, such as "kill" or "disk works" */
    char label[24];     /* the whole command if it fits, or else the name */
    peer_set peers;     /* 0 if the label names no peers */
    bool is_split_vote; /* these forced timeouts have split the vote */
};
struct timeline_faults {
    uint32_t count;
    struct timeline_fault named[6]; /* the oldest ones */
};
struct timeline_cell {
    uint64_t begin_ns; /* cluster time */
    /* `term` is the leader's term, or the newest term if there is no leader. `position` is the
     * number of the cell's first event in the recording */
    uint64_t term, position;
    bool has_leader; /* there was a leader at the end of the cell */
    uint64_t won;    /* bit (term % 64) for each election that a peer has won in this cell */
    enum timeline_mark failure;
    struct timeline_faults faults;
};
struct timeline {
    uint64_t ran_ns;  /* real time during which the clock was running */
    uint64_t seen_ns; /* real time of the last call to timeline_step */
    uint64_t end_ns;  /* cluster time at which the newest cell ends */
    /* number of cells so far; the newest one is cells[(count - 1) % TIMELINE_CELLS] */
    uint64_t count;
    /* if the cells divide a recording by events, not by time: the number of events; or 0 */
    uint64_t events;
    peer_set forced;      /* peers that a command has timed out in the current election */
    uint64_t forced_cell; /* the cell of the first such timeout */
    bool has_new_rule;    /* a link has changed, and the event of its command follows */
    struct timeline_cell cells[TIMELINE_CELLS];
};

/* Advance to real time `now_ns`. Call it once per frame. New cells are copies of `now`. */
void timeline_step(struct timeline *timeline, uint64_t now_ns, bool stopped,
                   const struct timeline_cell *now);
/* Set a cell's `term` and `has_leader`. A leader that is paused or cannot write to its disk does
 * not count. */
void timeline_set_leader(struct timeline_cell *cell, const struct cluster_state *state);
/* Return the fault that an event stands for. Its label is empty if there is none. */
struct timeline_fault timeline_fault_of(const struct trace_event *event);
/* If the event is a win, a fault or a failure, add it to the newest cell. */
void timeline_event(struct timeline *timeline, const struct trace_event *event);
/* Say whether the timeouts that a command has forced in the current election split the vote. */
void timeline_set_split_vote(struct timeline *timeline, bool is_split);
/* Add later faults to `faults` (TL2). "kill 1" and "kill 3" become one fault, and so do repeated
 * commands on links. */
void timeline_add_faults(struct timeline_faults *faults, const struct timeline_faults *later);

#endif

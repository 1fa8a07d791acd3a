/* replay/record/numbers.h - statistics of a live or recorded cluster, computed from its trace
 * events.
 * Owns   the newest samples of each latency, and a time series of commits, waiting times,
 *        follower lag, messages and time without a leader.
 * Leaves drawing to viz/paint/panes/numbers_pane.c and viz/paint/panes/graphs.c.
 * Always - memory is bounded
 *        - events with any content are accepted in any order. */
#ifndef REPLAY_RECORD_NUMBERS_H
#define REPLAY_RECORD_NUMBERS_H

#include "base/events/message_event.h"
#include "base/text.h"
#include "fault/watch/leader_gaps.h"
#include "replay/record/phases.h"
#include "replay/record/state.h"

enum { NUMBER_SAMPLES = 512, NUMBER_CELLS = 128, NUMBER_PROPOSALS = 256, NUMBER_BUCKETS = 16 };
enum { NUMBER_CALLS = 256 };
#define NUMBER_CELLS_PER_S 2
#define NUMBER_CELL_NS (NS_PER_S / NUMBER_CELLS_PER_S)

struct latencies { /* the most recent samples of one kind of latency */
    uint64_t count;
    uint32_t us[NUMBER_SAMPLES]; /* the newest sample is us[(count - 1) % NUMBER_SAMPLES] */
};
struct number_cell {
    uint32_t commits, sent, lost;
    uint32_t leaderless_ms;
    uint32_t wait_us; /* the longest time that an entry or a client has waited */
    uint32_t lag;     /* the most committed entries that a running peer lacked */
    bool has_new_leader;
};
enum { RECENT_S = 2, RECENT_CELLS = RECENT_S * NUMBER_CELLS_PER_S };
struct link_traffic {
    uint32_t sent, lost;
};
struct numbers {
    bool begun;
    uint64_t first_ns, last_ns; /* time of the first and last event */
    struct latencies commit, disk, election, call;
    struct latencies peer_disk[PEER_MAX + 1];
    /* Messages that no fault delays, and those that a link or a slow disk delays. If both were in
     * one set, its percentiles would jump with the share of the delayed ones. */
    struct latencies delivery, delayed;
    /* When each peer was last resumed, or a fault of its disk or links changed. Messages from
     * before that time say nothing about the present, so they are in neither set. */
    uint64_t changed_ns[PEER_MAX + 1];
    /* Number of elections won, total terms they took, and the most terms any one election took. */
    uint64_t elections, rounds, max_rounds;
    uint64_t sent[MESSAGE_NODE + 1]; /* number of messages of each kind */
    enum program_kind program;       /* as far as the messages show it */
    uint64_t skipped;                /* number of skipped messages, which the cells do not count */
    uint64_t cell; /* number of the newest cell, which is cells[cell % NUMBER_CELLS] */
    struct number_cell cells[NUMBER_CELLS];
    struct leader_gaps leader_gaps;
    /* The latest term of the current election, and how many terms it has taken so far (0 if no
     * election is in progress). */
    uint64_t election_term, election_rounds;
    uint64_t candidate_ns[PEER_MAX + 1]; /* when each peer last became a candidate */
    /* number of proposals that their leader has not committed yet */
    uint32_t proposals;
    struct proposal {
        uint64_t last, time_ns, term;
        uint32_t self;
    } proposal[NUMBER_PROPOSALS];
    /* Client operations. Only the recording of a plan has those of the load. `errors` are also
     * counted as answers. */
    uint64_t calls, answers, errors;
    uint64_t load_samples; /* number of samples that a live load had published at the last read */
    /* With phases.counts_answers: the successful answers, those that a live load had published at
     * the last read, and whether the last call has failed. */
    uint64_t successes, load_successes;
    bool is_failing;
    bool has_load, has_load_calls; /* a load has started; its calls are among the events */
    uint32_t open_calls;           /* the newest calls without an answer, oldest first */
    struct open_call {
        uint64_t time_ns;
        uint32_t operation;
    } open_call[NUMBER_CALLS];
    /* when a dashboard attached whose load had already run, or 0; earlier calls are unknown */
    uint64_t attached_ns;
    struct phases phases;
    uint64_t committed, committed_ns; /* the highest committed index, and when it was reached */
    /* Histogram of message latencies for each link, since its faults last changed. The upper bound
     * is 64 us for the first bucket and doubles with each bucket after that. */
    uint32_t delivery_buckets[PEER_MAX + 1][PEER_MAX + 1][NUMBER_BUCKETS];
    /* The traffic of each link in the newest cells. Cell n uses recent[n % RECENT_CELLS]. */
    struct recent_cell {
        uint64_t cell;
        struct link_traffic link[PEER_MAX + 1][PEER_MAX + 1];
    } recent[RECENT_CELLS];
};

/* Add an event. `after` is the state of the cluster after the event. */
void numbers_event(struct numbers *numbers, const struct trace_event *event,
                   const struct cluster_state *after);
/* Add what the clients of a live load have measured since the last call. They trace no events. */
void numbers_add_load(struct numbers *numbers, const struct cluster_state *state);
/* Return true if a load has run, but nothing is known about its calls. */
static inline bool numbers_lack_load(const struct numbers *numbers)
{
    return numbers->has_load && !numbers->has_load_calls && numbers->load_samples == 0;
}
/* Return true if clients have reported how long they wait. */
static inline bool numbers_know_clients(const struct numbers *numbers)
{
    return (numbers->calls > 0 && !numbers_lack_load(numbers)) || numbers->load_samples > 0;
}
void numbers_clear(struct numbers *numbers);
/* Return the newest cell that is complete. */
static inline const struct number_cell *numbers_last_cell(const struct numbers *numbers)
{
    return &numbers->cells[(numbers->cell + NUMBER_CELLS - 1) % NUMBER_CELLS];
}
/* Return the largest state_behind of a running peer. */
uint64_t numbers_lag(const struct cluster_state *state);
/* Return for how many seconds the leader has had uncommitted entries without committing any. Return
 * 0 if that is less than 2 s. */
uint64_t numbers_stall_s(const struct numbers *numbers, const struct cluster_state *state);
/* Write a sentence such as "No commit for 3 s." Return false if numbers_stall_s is 0. */
bool numbers_describe_stall(struct out *out, const struct numbers *numbers,
                            const struct cluster_state *state);
/* Return the commits per second of cluster time, in the last complete cell. */
uint64_t numbers_commits_per_s(const struct numbers *numbers);
/* Return the traffic of a link in about the last RECENT_S seconds before `now_ns`. */
struct link_traffic numbers_recent_traffic(const struct numbers *numbers, uint32_t from,
                                           uint32_t to, uint64_t now_ns);
/* Return the peer whose disk writes take far longer than most writes, or 0. A slow disk finishes
 * few writes, so it barely affects the percentiles of `disk`. */
uint32_t numbers_slowest_disk(const struct numbers *numbers);
/* Return a percentile of the samples, or 0 if there are none. */
uint32_t latencies_percentile(const struct latencies *times, uint32_t percent);

#endif

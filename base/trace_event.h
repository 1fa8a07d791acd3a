/* base/trace_event.h - the events with which peers and the supervisor record what happens in a
 * cluster.
 * Owns   the kinds of events with their descriptions, the topics that group them, and their fields.
 * Leaves filling in the descriptions to base/trace_text.h, and storing events to shm/trace.h. */
#ifndef BASE_TRACE_EVENT_H
#define BASE_TRACE_EVENT_H

#include "base/base.h"

#define TOPIC_LIST(X)                                                                              \
    X(TIMER, "timer")                                                                              \
    X(VOTE, "vote")                                                                                \
    X(TERM, "term")                                                                                \
    X(LEAD, "leader")                                                                              \
    X(APPEND, "append")                                                                            \
    X(COMMIT, "commit")                                                                            \
    X(DISK, "disk")                                                                                \
    X(SNAPSHOT, "snapshot")                                                                        \
    X(DROP, "drop")                                                                                \
    X(FAULT, "fault")                                                                              \
    X(PLAN, "plan")                                                                                \
    X(LINK, "link")                                                                                \
    X(MESSAGE, "message")                                                                          \
    X(RESET, "reset")
#define TOPIC_ENUM(name, text) TOPIC_##name,
enum topic { TOPIC_LIST(TOPIC_ENUM) TOPIC_COUNT };
#undef TOPIC_ENUM
const char *topic_name(enum topic topic);
/* The topics that are shown by default. High-volume topics are shown only on request. */
#define TOPICS_DEFAULT (~(1u << TOPIC_LINK | 1u << TOPIC_MESSAGE | 1u << TOPIC_RESET))
/* Return the topic called `name`, or TOPIC_COUNT if there is none. */
enum topic topic_find(const char *name);

/* X(name, topic, text): the kinds of trace events. `text` can contain these placeholders, which
 * trace_event_text() fills:
 *   {self} {other} {term} {a} {b} {c} {d}  the event's fields; also {extra}
 *   {a.ms}                                 nanoseconds, shown as milliseconds
 *   {a.time}                               nanoseconds, shown as in a command: "30ms"
 *   {a.x}                                  a rate in parts per million, shown as a factor
 *   {a.skew}                               a clock rate, shown as a deviation in percent
 *   {a.hex}                                a hash
 *   {a.votes}                              "1 vote" or "2 votes"
 *   {a.invariant}                          an invariant
 *   {others}                               the peers that trace_others() returns: "2 3 4"
 *   {entries}, {clients}                   "entry 3", "a client" or "entries 3..5", "clients"
 *   {timeout}                              " after waiting 170 ms for a leader" (c), or "" if the
 *                                          election was requested. A retry has "a majority"
 *   {sender}                               " (message from peer 2)", or "" if that is unknown
 *   {vote}                                 "its own vote" or "vote from 2"
 *   {stored_vote}                          "a vote for 2" or "no vote"
 *   {votes}                                ": 3 of 5 votes suffice", or "" if that is unknown
 *   {death}                                "signal 9", or "exit code 1" if there was no signal
 *   {line}                                 " at line 7", or "" if the plan's line is unknown
 *   {message}                              the message (message_event_text)
 *   {problem}                              `extra` (base/node_problem.h)
 *   {characters}                           text in a..d
 *   {command}                              text in term and a..d (trace_event_set_command)
 * The text of each rejection event includes the reason. base/message_event.h describes the fields
 * of SENT and the kinds after it. Those events are stored in a separate trace. */
#define TRACE_LIST(X)                                                                              \
    X(STARTED, FAULT, "starts: incarnation {a}, term {term}, log ends at index {b} (term {c})")    \
    X(TIMEOUT_FORCED, TIMER, "starts an election on request")                                      \
    X(BECAME_FOLLOWER, TERM, "becomes follower in term {term}")                                    \
    X(BECAME_CANDIDATE, VOTE, "becomes candidate in term {term}{timeout}, and votes for itself")   \
    X(BECAME_LEADER, LEAD, "becomes leader of term {term}{votes}")                                 \
    X(TERM_SEEN, TERM, "updates term from {a} to {term}{sender}")                                  \
    X(STEPPED_DOWN, LEAD, "steps down as leader of term {a}: peer {other} has term {term}")        \
    X(LEADER_KNOWN, LEAD, "follows {other} in term {term}")                                        \
    X(VOTE_GRANTED, VOTE, "votes for {other} in term {term}")                                      \
    X(VOTE_REJECTED_TERM, VOTE,                                                                    \
      "rejects vote request from {other}: stale term {a}, current term is {term}")                 \
    X(VOTE_REJECTED_VOTED, VOTE,                                                                   \
      "rejects vote request from {other}: already voted for {a} (term {term})")                    \
    X(VOTE_REJECTED_LOG, VOTE,                                                                     \
      "rejects vote request from {other}{behind} (it ends at index {b}, "                          \
      "term {a}; this log at index {d}, term {c})")                                                \
    X(VOTE_COUNTED, VOTE, "receives {vote} (has {a.votes}, needs {b})")                            \
    X(VOTE_LATE, VOTE, "receives vote from {other} after winning the election")                    \
    X(VOTE_REJECTION_RECEIVED, VOTE, "gets no vote from {other} in term {term}")                   \
    X(VOTE_STALE, VOTE, "ignores vote from {other}: stale term {a}, current term is {term}")       \
    X(APPENDED, APPEND, "appends {entries} from leader {other}")                                   \
    X(PROPOSED, APPEND, "appends {entries} from {clients}")                                        \
    X(TRUNCATED, APPEND, "deletes {entries}: {conflict}")                                          \
    X(APPEND_REJECTED_TERM, APPEND,                                                                \
      "rejects append request from {other}: stale term {a}, current term is {term}")               \
    X(APPEND_REJECTED_SHORT, APPEND,                                                               \
      "rejects append request from {other}: lacks entry {a}, because its own log ends at {b}")     \
    X(APPEND_REJECTED_PREV, APPEND,                                                                \
      "rejects append request from {other}: entry {a} has term {c}, not {b}")                      \
    X(BACKED_OFF, APPEND, "moves next index for {other} back from {a} to {b}")                     \
    X(MATCH_BACK, APPEND, "moves match index for {other} back from {a} to {b}")                    \
    X(COMMITTED, COMMIT, "commits up to {a}")                                                      \
    X(COMMIT_LEARNED, COMMIT, "advances commit index to {a}")                                      \
    X(APPLIED, COMMIT, "applies entries up to {a} (state {b.hex})")                                \
    X(SNAPSHOT_TAKEN, SNAPSHOT, "takes a snapshot up to entry {a} (term {b}, hash {c.hex})")       \
    X(COMPACTED, SNAPSHOT, "deletes log entries up to {a}, which are in its snapshot")             \
    X(SNAPSHOT_SENDING, SNAPSHOT,                                                                  \
      "sends a snapshot to {other}: it needs entry {a}, but the log starts at {b}")                \
    X(SNAPSHOT_RECEIVED, SNAPSHOT, "has received {a}% of a snapshot from {other}")                 \
    X(SNAPSHOT_FAILED, SNAPSHOT, "cannot write a snapshot ({a.errno}); will retry")                \
    X(SNAPSHOT_INSTALLED, SNAPSHOT,                                                                \
      "installs a snapshot up to entry {a} (term {b}, hash {c.hex})")                              \
    X(DISK_FAILED, DISK, "cannot write to disk ({a.errno}); will wait until a write succeeds")     \
    X(DISK_RESUMED, DISK, "writes to disk again after {a.ms} ms")                                  \
    X(LOADED, DISK, "loads {entries} of term {c} from disk")                                       \
    X(WRITING, DISK,                                                                               \
      "starts writing to disk: if killed mid-write, the changes that follow may be lost")          \
    X(STORED, DISK, "has stored term {term}, {stored_vote}, log up to {b} of term {c} ({d.hex})")  \
    X(ON_DISK, DISK, "has term {term} and {stored_vote} on its disk")                              \
    X(PROMISED, DISK, "sends promises for term {term}: {stored_vote}, log up to {a}")              \
    X(DROPPED_LOSS, DROP, "loses a message from {other} (lossy link)")                             \
    X(DROPPED_CUT, DROP, "loses a message from {other} (link is cut)")                             \
    X(DROPPED_CORRUPT, DROP, "loses a message from {other}: wrong checksum")                       \
    X(DROPPED_FULL, DROP, "cannot send to {other}: the ring is full")                              \
    X(DUPLICATED, DROP, "receives a message from {other} twice (duplicated)")                      \
    X(KILLED, FAULT, "kills {other} (SIGKILL)")                                                    \
    X(PAUSED, FAULT, "pauses {other} (SIGSTOP)")                                                   \
    X(RESUMED, FAULT, "resumes {other} (SIGCONT)")                                                 \
    X(RESTARTED, FAULT, "restarts {other}")                                                        \
    X(DIED, FAULT, "detects that {other} has died: {death}")                                       \
    X(LINKS_CHANGED, FAULT, "{command}")                                                           \
    X(INJECTED, FAULT, "{command}")                                                                \
    X(CLOCK_RATE, FAULT, "sets the cluster clock to {a.x}")                                        \
    X(SLOW_DISK, FAULT, "slow-disk {a.time} on {others}")                                          \
    X(SKEWED, FAULT, "skew {a.skew} on {other}")                                                   \
    X(UNSAFE, FAULT, "UNSAFE: {a.invariant}")                                                      \
    X(PLAN_STEP, PLAN, "line {extra}: {command}")                                                  \
    X(PLAN_FAILED, FAULT, "PLAN FAILED{line}: {command}")                                          \
    X(CALLED, PLAN, "client calls {command} (operation {extra})")                                  \
    X(ANSWERED, PLAN, "answers {command} (operation {extra})")                                     \
    X(CONFLICTING, PLAN, "answers {command} (operation {extra})")                                  \
    X(RULE, LINK, "sets the rule of link {other} > {a}")                                           \
    X(TIMER_RESET, RESET, "resets its election timer: next timeout at {a.ms} ms")                  \
    X(SENT, MESSAGE, "sends to {other}: {message}")                                                \
    X(HELD, MESSAGE, "link {other} > {self} delays a message: {message}")                          \
    X(RECEIVED, MESSAGE, "receives from {other}: {message}")                                       \
    X(LOST_LOSS, MESSAGE, "loses a message from {other} (lossy link): {message}")                  \
    X(LOST_CUT, MESSAGE, "loses a message from {other} (link is cut): {message}")                  \
    X(LOST_CORRUPT, MESSAGE, "loses a message from {other} with a wrong checksum: {message}")      \
    X(LOST_FULL, MESSAGE, "cannot send to {other}, the ring is full: {message}")                   \
    X(LOST_DEAD, MESSAGE, "is down and loses a message from {other}: {message}")                   \
    X(NODE_PROBLEM, FAULT, "{problem}: {characters}")
#define TRACE_ENUM(name, topic, text) TRACE_##name,
enum trace_kind { TRACE_LIST(TRACE_ENUM) TRACE_KIND_COUNT };
#undef TRACE_ENUM

/* `extra` of a user's node's COMMITTED and COMMIT_LEARNED events */
enum commit_flag {
    COMMIT_HOLDERS_GUESSED = 1, /* the safety checker has inferred `holders` */
    COMMIT_NOT_DURABLE = 2      /* the node has not written this index yet [T §10.2.1] */
};

/* One trace event. TRACE_LIST shows what a..d mean. Some kinds have more fields, which their
 * descriptions do not show. The checkers use them (check/safety.h):
 *   STARTED        other: the vote; log_hash: 0 if unknown, UNREPORTED if the peer is a user's
 *                  node that has not reported its state; extra: the number of entries that a
 *                  snapshot has replaced
 *   WRITING        precedes events published before their disk write completes. If the peer is
 *                  killed before the next STORED, these events may be undone (node/peer.h, U4)
 *   STORED         a disk write is done. term, other: the stored term and vote; first_index:
 *                  the first index that was written (0 if none); log_hash: hash of the log up to
 *                  last_index (0 if unknown); extra: duration in microseconds of real time (0 if
 *                  simulated)
 *   ON_DISK        what the disk really holds. A bug can make this differ from STORED, which is
 *                  what the peer believes. Users' nodes do not emit this event. extra: 1 if a
 *                  simulated disk has just completed a write without a sync
 *   PROMISED       precedes votes and acknowledgments. It shows what must be on the sender's disk:
 *                  the vote, and the log up to index a. It is omitted if nothing new was promised
 *   BECAME_CANDIDATE  waited_ns: how long it has waited for a leader (0 if the election was
 *                  requested or the time is unknown); extra: 1 if it was already a candidate,
 *                  so the time counts from the start of its previous election
 *   BECAME_LEADER  extra: 1 if the leader appends an empty entry at once
 *   LOADED         follows STARTED: one event for each of the log's newest terms, oldest first
 *   APPENDED       one event for each term among the entries
 *   RULE           see base/link_rule.h
 *   TIMER_RESET    cluster times of the next timeout and of the reset
 *   TRUNCATED      entry_term: term of the first deleted entry, or 0 if that is unknown. other: the
 *                  leader that asked for the deletion, or the peer itself
 *   SNAPSHOT_INSTALLED  extra: 1 if the peer has also deleted entries that follow the snapshot.
 *                  Users' nodes report TRUNCATED instead
 *   COMMITTED      holders: peers that are known to have the entry; index_term: its term
 *   LINKS_CHANGED  other: the peer that `leader` or another word stands for, or 0
 *   SLOW_DISK      disks: the peers that the command affects. Older recordings have one event for
 *                  each peer, which is in `other`
 *   DIED           signal_number: 0 if the peer exited, and b is its exit code. by_command: 1 if a
 *                  command killed it with this signal
 *   UNSAFE         answer_ns: the time of the wrong answer if the rule is LZ, or 0 if unknown.
 *                  c, d: the numbers of up to four operations that prove it, 32 bits each
 *   CALLED, ANSWERED  the supervisor writes them for its own operations. `other` is the peer that
 *                  the client tries first (0 if unknown), or the peer that has answered.
 *                  Recordings have the latter in `self` (record/reader.c). Recordings of
 *                  plans get all operations from the history instead (ctl/recorder.h).
 *                  The peer of an answer is 0 if and only if the answer is an error
 *   CONFLICTING    replaces ANSWERED if the operation proves that the history is not linearizable
 * The hash of a log is the sum of the hashes of its entries, including their indexes and terms. */
#define UNREPORTED UINT64_MAX
struct trace_event {
    uint64_t time_ns; /* cluster time */
    uint16_t kind;    /* enum trace_kind */
    uint8_t self;     /* the peer that wrote the event, or 0 for the supervisor */
    uint8_t other;    /* the other peer involved, or 0 */
    /* The meaning depends on `kind`. For PLAN_STEP, this is the line number in the plan. See
     * base/message_event.h for SENT .. LOST_DEAD, and base/link_rule.h for RULE. */
    uint32_t extra;
    /* current term of `self` after the event; RULE events and commands store other data here */
    uint64_t term;
    /* the general-purpose fields a..d, with aliases that show what they mean for each kind of
     * event */
    union {
        uint64_t a;
        uint64_t incarnation;    /* for STARTED events */
        uint64_t first_index;    /* for LOADED, APPENDED, PROPOSED, TRUNCATED and STORED events */
        uint64_t index;          /* for COMMITTED, COMMIT_LEARNED, PROMISED and COMPACTED events */
        uint64_t applied_index;  /* for APPLIED events */
        uint64_t snapshot_index; /* for SNAPSHOT_TAKEN and SNAPSHOT_INSTALLED events */
        uint64_t prev_index;     /* for APPEND_REJECTED_SHORT and APPEND_REJECTED_PREV events */
        uint64_t old_index;      /* for BACKED_OFF and MATCH_BACK events */
        uint64_t next_index;     /* for SNAPSHOT_SENDING events */
        uint64_t candidate_last_term; /* for BECAME_CANDIDATE and VOTE_REJECTED_LOG events */
        uint64_t old_term;            /* for TERM_SEEN and STEPPED_DOWN events */
        /* for VOTE_REJECTED_TERM, VOTE_STALE and APPEND_REJECTED_TERM events */
        uint64_t stale_term;
        uint64_t votes;         /* for BECAME_LEADER and VOTE_COUNTED events */
        uint64_t voted_for;     /* for VOTE_REJECTED_VOTED events */
        uint64_t deadline_ns;   /* for TIMER_RESET events */
        uint64_t duration_ns;   /* for DISK_RESUMED events */
        uint64_t error;         /* the errno value in DISK_FAILED and SNAPSHOT_FAILED events */
        uint64_t percent;       /* for SNAPSHOT_RECEIVED events */
        uint64_t signal_number; /* for DIED events */
        uint64_t is_power_cut;  /* for KILLED events */
        uint64_t to;            /* for RULE events */
    };
    union {
        uint64_t b;
        /* for STARTED, APPEND_REJECTED_SHORT and all events that have a first_index */
        uint64_t last_index;
        uint64_t log_first_index;      /* for SNAPSHOT_SENDING events */
        uint64_t candidate_last_index; /* for BECAME_CANDIDATE and VOTE_REJECTED_LOG events */
        uint64_t new_index;            /* for BACKED_OFF and MATCH_BACK events */
        uint64_t prev_term;            /* for APPEND_REJECTED_PREV events */
        uint64_t snapshot_term;        /* for SNAPSHOT_TAKEN and SNAPSHOT_INSTALLED events */
        uint64_t state_hash;           /* for APPLIED events */
        uint64_t holders;              /* for COMMITTED events */
        uint64_t voters;               /* for BECAME_LEADER events */
        uint64_t votes_needed;         /* for VOTE_COUNTED events */
        uint64_t reset_ns;             /* for TIMER_RESET events */
        uint64_t delay_min_ns;         /* for RULE events */
        uint64_t answer_ns;            /* for UNSAFE events */
        uint64_t by_command;           /* for DIED events */
        uint64_t disks;                /* for SLOW_DISK events */
    };
    union {
        uint64_t c;
        uint64_t last_term;         /* for STARTED and STORED events */
        uint64_t entry_term;        /* for LOADED, APPENDED and TRUNCATED events */
        uint64_t index_term;        /* for COMMITTED events */
        uint64_t leader_last_index; /* for BECAME_LEADER events */
        uint64_t vote_term;         /* for VOTE_COUNTED events; 0 if unknown */
        uint64_t waited_ns;         /* for BECAME_CANDIDATE events */
        uint64_t voter_last_term;   /* for VOTE_REJECTED_LOG events */
        uint64_t own_term;          /* for APPEND_REJECTED_PREV events */
        uint64_t snapshot_hash;     /* for SNAPSHOT_TAKEN and SNAPSHOT_INSTALLED events */
        uint64_t delay_max_ns;      /* for RULE events */
    };
    union {
        uint64_t d;
        uint64_t log_hash;         /* for STARTED and STORED events */
        uint64_t leader_last_term; /* for BECAME_LEADER events */
        uint64_t voter_last_index; /* for VOTE_REJECTED_LOG events */
        uint64_t peers;            /* for COMMITTED events */
        uint64_t rates;            /* for RULE events */
    };
};
_Static_assert(sizeof(struct trace_event) == 56,
               "an event plus its sequence number must be 64 bytes");

/* returns "VOTE_GRANTED", for example, or "?" for an unknown kind */
const char *trace_kind_name(uint32_t kind);
enum topic trace_topic(uint32_t kind);
/* Return true if the event is a client operation's call or response. */
bool trace_is_operation(uint32_t kind);
/* Return true if the event is only for checkers and recordings, not for users. */
bool trace_is_hidden(uint32_t kind);
/* Return true if this kind of event is normal replication, which may occur thousands of times per
 * second. */
bool trace_is_routine(uint32_t kind);
/* Return true if this kind of event can occur for every entry or message. */
bool trace_is_frequent(uint32_t kind);
/* Return true if the event merely confirms that a peer killed by a command has died. */
bool trace_confirms_kill(const struct trace_event *event);
/* Return `other` as a set, or all the peers of a SLOW_DISK event. Bit 0 stands for no peer. */
static inline peer_set trace_others(const struct trace_event *event)
{
    if (event->kind == TRACE_SLOW_DISK && event->disks != 0) return event->disks;
    return peer_bit(event->other <= PEER_MAX ? event->other : 0);
}
/* Return how much an event adds to the counter of its kind: 1, or the number of slow disks. */
static inline uint32_t trace_weight(const struct trace_event *event)
{
    return event->kind == TRACE_SLOW_DISK ? peer_count(event->disks) : 1;
}

#endif

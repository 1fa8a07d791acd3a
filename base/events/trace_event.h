/* base/events/trace_event.h - the events with which peers and the supervisor record what happens in
 * a cluster.
 * Owns   the kinds of events with their descriptions, the topics that group them, and their fields.
 * Leaves filling in the descriptions to base/events/trace_text.h, and storing events to
 *        shm/trace.h. */
#ifndef BASE_EVENTS_TRACE_EVENT_H
#define BASE_EVENTS_TRACE_EVENT_H

#include "base/raft/configuration.h"

#define TOPIC_LIST(X)                                                                              \
    X(TIMER, "timer")                                                                              \
    X(VOTE, "vote")                                                                                \
    X(TERM, "term")                                                                                \
    X(LEAD, "leader")                                                                              \
    X(APPEND, "append")                                                                            \
    X(COMMIT, "commit")                                                                            \
    X(MEMBER, "member")                                                                            \
    X(READ, "read")                                                                                \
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

/* How much an event matters in an explanation. A long one loses its lightest steps. */
enum weight { WEIGHT_FILLER, WEIGHT_DETAIL, WEIGHT_CONTEXT, WEIGHT_MAIN, WEIGHT_KEY, WEIGHT_CAUSE };

/* Which events of one kind can share a line in a list of events. */
enum merging {
    MERGE_EQUAL,   /* only those with equal fields */
    MERGE_OWN,     /* also those of one peer in one term; the line shows the last one */
    MERGE_COUNTED, /* all, because they can occur for every message; the line counts them */
    MERGE_RANGE    /* normal replication in one term; the line shows a range of indexes */
};

enum trait {
    IS_HIDDEN = 1 << 0,  /* it is only for checkers and recordings */
    IS_MINOR = 1 << 1,   /* a summary omits it */
    IS_MAJOR = 1 << 2,   /* it can change the state of the whole cluster */
    IS_PROBLEM = 1 << 3, /* something is rejected, lost or deleted */
    IS_ACTION = 1 << 4,  /* it is a command of the user or the plan */
    IS_CHORUS = 1 << 5   /* if several peers do the same, an explanation has one step for them */
};

#define TEXT_REJECTS_VOTE "reject{s} [long?vote request[to_many?s] from|peer[to_many?s]] {others}"
#define TEXT_REJECTS_APPEND "reject{s} [long?append request from|peer] {other}"
#define TEXT_STALE_TERM "[why?: stale term {a}][more?, current term is {term}]"
#define TEXT_STORED_VOTE "[other?a vote for {other}|no vote]"

/* X(name, topic, weight, merging, traits, text): the kinds of events. Traces, panes, web pages and
 * explanations all take their wording from here. base/events/trace_text.h explains the notation of
 * `text`. base/events/message_event.h describes SENT .. LOST_DEAD, which have a separate trace. */
#define TRACE_LIST(X)                                                                              \
    X(STARTED, FAULT, CONTEXT, EQUAL, IS_MAJOR,                                                    \
      "[trace?starts: incarnation {incarnation}, [knows_term?term {term}|state unknown]"           \
      "[knows_log?, log ends at index {b}[knows_last_term? (term {c})]]|"                          \
      "start{s} in [knows_term?term {term}|an unknown state]"                                      \
      "[b?[why?[long? with entries up to|, last entry] {b}]]"                                      \
      "[other?[why?, [long?with a vote for|voted] {other}]|"                                       \
      "[knows_vote?[term?[why?, [long?with ]no vote]]]]]")                                         \
    X(REPORTS_MORE, DISK, CONTEXT, OWN, IS_HIDDEN, "reports more of its state")                    \
    X(TIMEOUT_FORCED, TIMER, CONTEXT, OWN, 0,                                                      \
      "[trace?starts an election on request|"                                                      \
      "{is} forced to time out by a command[why?: timeout {peers}]]")                              \
    X(BECAME_FOLLOWER, TERM, CONTEXT, EQUAL, 0, "become{s} follower[term? in term {term}]")        \
    X(BECAME_CANDIDATE, VOTE, DETAIL, OWN, IS_MAJOR,                                               \
      "[c?[long?become{s}|time{s} out, now]|become{s}] *candidate[many?s]* in term {term}"         \
      "[c?[long? after waiting {c.whole_ms} ms for a [extra?majority|leader]]]"                    \
      "[more?, and [many?each ]votes for itself]")                                                 \
    X(BECAME_LEADER, LEAD, MAIN, EQUAL, IS_MAJOR,                                                  \
      "[term?[story?win{s}|become{s} *leader* of] term {term}|become{s} *leader*]"                 \
      "[a?[why?: {a} of {b} votes suffice]]")                                                      \
    X(TERM_SEEN, TERM, CONTEXT, EQUAL, IS_MINOR,                                                   \
      "update{s} term from {a} to {term}[other?[why? (message from peer {other})]]")               \
    X(STEPPED_DOWN, LEAD, CONTEXT, EQUAL, IS_MAJOR,                                                \
      "*step{s} down*[a?[long? as leader of term {a}]][other?[why?: peer {other} has term "        \
      "{term}]]")                                                                                  \
    X(LEADER_KNOWN, LEAD, CONTEXT, EQUAL, IS_MINOR, "follow{s} {other}[term? in term {term}]")     \
    X(VOTE_GRANTED, VOTE, CONTEXT, OWN, IS_CHORUS,                                                 \
      "vote{s} for [story?peer ]{other} in term {term}")                                           \
    X(VOTE_REJECTED_TERM, VOTE, CONTEXT, OWN, IS_PROBLEM, TEXT_REJECTS_VOTE TEXT_STALE_TERM)       \
    X(VOTE_REJECTED_VOTED, VOTE, CONTEXT, OWN, IS_PROBLEM,                                         \
      TEXT_REJECTS_VOTE "[why?: [long?already ]voted for {a}][more? (term {term})]")               \
    X(VOTE_REJECTED_LOG, VOTE, CONTEXT, OWN, IS_PROBLEM | IS_CHORUS,                               \
      TEXT_REJECTS_VOTE                                                                            \
      "[why?[newer?, although {other}'s log is newer|: {other}'s log is behind]]"                  \
      "[more? (it ends at index {b}, term {a}; this log at index {d}, term {c})]")                 \
    X(VOTE_COUNTED, VOTE, FILLER, OWN, IS_MINOR,                                                   \
      "receive{s} [own?its own vote|vote from {other}][old_vote? for term {c} in term {term}]"     \
      "[why? (has [long?{a.votes}|{a}], needs {b})]")                                              \
    X(VOTE_LATE, VOTE, CONTEXT, OWN, 0,                                                            \
      "receive{s} vote from {other} [long?after winning the election|too late]")                   \
    X(VOTE_REJECTION_RECEIVED, VOTE, CONTEXT, OWN, IS_PROBLEM | IS_MAJOR,                          \
      "*get{s} no vote* from {other} in term {term}")                                              \
    X(VOTE_STALE, VOTE, MAIN, OWN, 0, "ignore{s} vote from {other}" TEXT_STALE_TERM)               \
    X(BECAME_PRE_CANDIDATE, VOTE, DETAIL, OWN, IS_MAJOR,                                           \
      "become{s} *pre-candidate[many?s]*[c?[long? after waiting {c.whole_ms} ms]]"                 \
      "[more?; the term stays {term}]")                                                            \
    X(PRE_VOTE_GRANTED, VOTE, CONTEXT, OWN, IS_CHORUS,                                             \
      "would vote for [story?peer ]{other} in term {a}")                                           \
    X(PRE_VOTE_REJECTED, VOTE, CONTEXT, OWN, IS_PROBLEM | IS_CHORUS,                               \
      "*would not vote* for {other}[why?: [extra=1?term {a} has already begun]"                    \
      "[extra=2?the leader is alive][extra=3?{other}'s log is behind]]")                           \
    X(PRE_VOTE_COUNTED, VOTE, FILLER, OWN, IS_MINOR,                                               \
      "receive{s} [own?its own pre-vote|pre-vote from {other}][why? (has {a}, needs {b})]")        \
    X(VOTE_REJECTED_LEADER, VOTE, CONTEXT, OWN, IS_PROBLEM | IS_CHORUS,                            \
      TEXT_REJECTS_VOTE "[why?: the leader is alive]")                                             \
    X(QUORUM_LOST, LEAD, MAIN, OWN, IS_PROBLEM | IS_MAJOR,                                         \
      "*has not heard* from a majority[why? for {a.whole_ms} ms]")                                 \
    X(LEADER_LOST, LEAD, CONTEXT, OWN, IS_MINOR,                                                   \
      "lose{s} contact with leader {other}[why?, but cannot start an election]")                   \
    X(TIMEOUT_NOW_SENT, LEAD, MAIN, OWN, IS_MAJOR,                                                 \
      "tell{s} [story?peer ]{other} to take over[more? (TimeoutNow)]")                             \
    X(TIMEOUT_NOW_OBEYED, LEAD, CONTEXT, OWN, 0,                                                   \
      "start{s} an election[why? because leader {other} asks]")                                    \
    X(CHANGE, MEMBER, MAIN, EQUAL, IS_MAJOR,                                                       \
      "[extra=0?accepts|[extra=1?completes|[refused?refuses|gives up]]] \"{change}\""              \
      "[extra=0?|[extra=1?|[why?: {extra.outcome}]]]")                                             \
    X(CONFIGURED, MEMBER, MAIN, EQUAL, IS_MAJOR | IS_CHORUS,                                       \
      "[extra=2?return{s} to|now use{s}] {configuration}[d?[more? (entry {d})]]")                  \
    X(CONFIGURATION_LOADED, DISK, CONTEXT, OWN, IS_HIDDEN, "loads {configuration}")                \
    X(READS_CONFIRMED, READ, CONTEXT, COUNTED, IS_MINOR,                                           \
      "confirm{s} reads at index {a}[why? [extra=0?with a majority][extra=1?with its lease]"       \
      "[extra=2?with leader {other}]]")                                                            \
    X(LEASE, RESET, CONTEXT, OWN, IS_HIDDEN, "has [a?a lease until {a.ms} ms|no lease]")           \
    X(APPENDED, APPEND, DETAIL, RANGE, IS_MINOR,                                                   \
      "append{s} [range?{range}|{entries}][other? from leader {other}]")                           \
    X(PROPOSED, APPEND, MAIN, RANGE, 0,                                                            \
      "append{s} [range?{range}|{entries}]"                                                        \
      "[story?[commands? ({commands})] in term {term}|"                                            \
      "[extra?|[long? from [single?a client|clients]]]"                                            \
      "[commands?[single?: {commands}|[why?: {commands}]]]]")                                      \
    X(TRUNCATED, APPEND, MAIN, OWN, IS_PROBLEM | IS_MAJOR,                                         \
      "delete{s} {entries}[commands?[story? ({commands})|[why? ({commands})]]]"                    \
      "[why?[long?[own?: no other peer asked for this|[extra?|: conflict[other?[more? with "       \
      "leader {other}]]]]]]")                                                                      \
    X(APPEND_REJECTED_TERM, APPEND, CONTEXT, OWN, IS_PROBLEM | IS_MINOR | IS_CHORUS,               \
      TEXT_REJECTS_APPEND TEXT_STALE_TERM)                                                         \
    X(APPEND_REJECTED_SHORT, APPEND, CONTEXT, OWN, IS_PROBLEM | IS_MINOR,                          \
      TEXT_REJECTS_APPEND "[why?: lacks entry {a}][more?, because its own log ends at {b}]")       \
    X(APPEND_REJECTED_PREV, APPEND, CONTEXT, OWN, IS_PROBLEM,                                      \
      TEXT_REJECTS_APPEND "[why?: entry {a} has term {c}, not {b}]")                               \
    X(BACKED_OFF, APPEND, CONTEXT, OWN, IS_MINOR,                                                  \
      "move{s} next index for {other} back from {a} to {b}")                                       \
    X(MATCH_BACK, APPEND, CONTEXT, OWN, 0, "move{s} match index for {other} back from {a} to {b}") \
    X(COMMITTED, COMMIT, MAIN, RANGE, 0, "commit{s} [range?{range}|up to [story?entry ]{a}]")      \
    X(COMMIT_LEARNED, COMMIT, CONTEXT, RANGE, IS_MINOR,                                            \
      "[range?learn{s} of commits {range}|advance{s} commit index to {a}]")                        \
    X(APPLIED, COMMIT, CONTEXT, RANGE, IS_MINOR,                                                   \
      "[many?apply|applies] [range?{range}|entries up to {a}][trace?[b? (state {b.hex})]]")        \
    X(SNAPSHOT_TAKEN, SNAPSHOT, CONTEXT, OWN, 0,                                                   \
      "[extra?[many?have|has] a new|take{s} a] snapshot up to entry {a}"                           \
      "[b?[more? (term {b}[c?, hash {c.hex}])]]")                                                  \
    X(COMPACTED, SNAPSHOT, CONTEXT, OWN, 0,                                                        \
      "delete{s} log entries up to {a}[why?, which are in its snapshot]")                          \
    X(SNAPSHOT_SENDING, SNAPSHOT, CONTEXT, OWN, 0,                                                 \
      "send{s} a snapshot to {other}[why?: it needs entry {a}][more?, but the log starts at {b}]") \
    X(SNAPSHOT_RECEIVED, SNAPSHOT, CONTEXT, OWN, 0,                                                \
      "[many?have|has] received {a}% of a snapshot from {other}")                                  \
    X(SNAPSHOT_FAILED, SNAPSHOT, CONTEXT, OWN, 0,                                                  \
      "cannot write a snapshot[why? ({a.errno})][more?; will retry]")                              \
    X(SNAPSHOT_INSTALLED, SNAPSHOT, CONTEXT, OWN, 0,                                               \
      "install{s} a snapshot up to entry {a}[b?[more? (term {b}[c?, hash {c.hex}])]]")             \
    X(DISK_FAILED, DISK, CONTEXT, OWN, IS_PROBLEM, "*cannot write* to disk[why? ({a.errno})]")     \
    X(DISK_RESUMED, DISK, CONTEXT, OWN, 0, "write{s} to disk again after {a.ms} ms")               \
    X(LOADED, DISK, CONTEXT, OWN, IS_HIDDEN, "loads {entries} of term {c} from disk")              \
    X(WRITING, DISK, CONTEXT, OWN, IS_HIDDEN,                                                      \
      "starts writing to disk[why?: if killed mid-write, the changes that follow may be lost]")    \
    X(STORED, DISK, CONTEXT, OWN, IS_HIDDEN,                                                       \
      "has stored term {term}[other?, a vote for {other}]"                                         \
      "[b?[why?, log up to {b}[c? of term {c}]]][d?[more? ({d.hex})]]")                            \
    X(ON_DISK, DISK, CONTEXT, OWN, IS_HIDDEN,                                                      \
      "has term {term} and " TEXT_STORED_VOTE " on its disk")                                      \
    X(PROMISED, DISK, CONTEXT, OWN, IS_HIDDEN,                                                     \
      "sends promises for term {term}[why?: " TEXT_STORED_VOTE ", log up to {a}]")                 \
    X(DROPPED_LOSS, DROP, CONTEXT, COUNTED, IS_PROBLEM | IS_MINOR,                                 \
      "lose{s} {messages} from {other}[why? (lossy link)]")                                        \
    X(DROPPED_CUT, DROP, CONTEXT, COUNTED, IS_PROBLEM | IS_MINOR,                                  \
      "lose{s} {messages} from {other}[why? (link is cut)]")                                       \
    X(DROPPED_CORRUPT, DROP, CONTEXT, COUNTED, IS_PROBLEM | IS_MINOR,                              \
      "lose{s} {messages} from {other}[why?: wrong checksum]")                                     \
    X(DROPPED_FULL, DROP, CONTEXT, COUNTED, IS_PROBLEM | IS_MINOR,                                 \
      "cannot send [repeated?{messages} ]to {other}[why?: the ring is full]")                      \
    X(DUPLICATED, DROP, CONTEXT, COUNTED, IS_PROBLEM | IS_MINOR,                                   \
      "receive{s} {messages} from {other} twice[why? (duplicated)]")                               \
    X(KILLED, FAULT, MAIN, EQUAL, IS_MAJOR | IS_ACTION,                                            \
      "[trace?kills {other} (SIGKILL)|[a?power-cut|kill] {other}]")                                \
    X(PAUSED, FAULT, MAIN, EQUAL, IS_MAJOR | IS_ACTION,                                            \
      "[trace?pauses {other} (SIGSTOP)|pause {other}]")                                            \
    X(RESUMED, FAULT, MAIN, EQUAL, IS_MAJOR | IS_ACTION,                                           \
      "[trace?resumes {other} (SIGCONT)|resume {other}]")                                          \
    X(RESTARTED, FAULT, MAIN, EQUAL, IS_MAJOR | IS_ACTION, "restart[trace?s] {other}")             \
    X(DIED, FAULT, MAIN, EQUAL, IS_MAJOR,                                                          \
      "[trace?detects that|peer] {other} has died[why?: {death}]")                                 \
    X(LINKS_CHANGED, FAULT, MAIN, EQUAL, IS_MAJOR | IS_ACTION,                                     \
      "{command}[trace?|[other?[why? (peer {other})]]]")                                           \
    X(INJECTED, FAULT, MAIN, EQUAL, IS_MAJOR | IS_ACTION, "{command}")                             \
    X(CLOCK_RATE, FAULT, MAIN, EQUAL, IS_ACTION,                                                   \
      "[trace?sets the cluster clock to {a.x}|[a?run the clock at {a.x}|stop the clock]]")         \
    X(SLOW_DISK, FAULT, MAIN, EQUAL, IS_MAJOR | IS_ACTION,                                         \
      "slow-disk {a.time}[extra? for {extra.work}] on {others}")                                   \
    X(SKEWED, FAULT, MAIN, EQUAL, IS_MAJOR | IS_ACTION, "skew {a.skew} on {other}")                \
    X(UNSAFE, FAULT, MAIN, EQUAL, IS_MAJOR, "UNSAFE: {a.failure}[more? ({a.rule})]")               \
    X(PLAN_STEP, PLAN, MAIN, EQUAL, IS_MAJOR, "line {line}: *{command}*")                          \
    X(PLAN_FAILED, FAULT, MAIN, EQUAL, IS_MAJOR,                                                   \
      "[extra?PLAN FAILED at line {extra}|FAILED][why?: {command}]")                               \
    X(CALLED, PLAN, FILLER, EQUAL, IS_HIDDEN,                                                      \
      "client calls {operation}[more? (operation {extra})]")                                       \
    X(ANSWERED, PLAN, CONTEXT, EQUAL, IS_HIDDEN, "answers {operation}[more? (operation {extra})]") \
    X(CONFLICTING, PLAN, MAIN, EQUAL, IS_MAJOR, "answers {operation}[more? (operation {extra})]")  \
    X(RULE, LINK, MAIN, OWN, IS_HIDDEN, "sets the rule of link {other} > {a}")                     \
    X(TIMER_RESET, RESET, CONTEXT, OWN, IS_HIDDEN,                                                 \
      "resets its election timer[why?: next timeout at {a.ms} ms]")                                \
    X(SENT, MESSAGE, CONTEXT, OWN, 0, "sends to {other}: {message}")                               \
    X(HELD, MESSAGE, CONTEXT, OWN, 0, "link {other} > {self} delays a message[why?: {message}]")   \
    X(RECEIVED, MESSAGE, FILLER, OWN, 0, "receives from {other}: {message}")                       \
    X(LOST_LOSS, MESSAGE, CONTEXT, OWN, 0,                                                         \
      "loses a message from {other}[why? (lossy link)][more?: {message}]")                         \
    X(LOST_CUT, MESSAGE, CONTEXT, OWN, 0,                                                          \
      "loses a message from {other}[why? (link is cut)][more?: {message}]")                        \
    X(LOST_CORRUPT, MESSAGE, CONTEXT, OWN, 0,                                                      \
      "loses a message from {other} with a wrong checksum[more?: {message}]")                      \
    X(LOST_FULL, MESSAGE, CONTEXT, OWN, 0,                                                         \
      "cannot send to {other}[why?, the ring is full][more?: {message}]")                          \
    X(LOST_DEAD, MESSAGE, CONTEXT, OWN, 0,                                                         \
      "is down and loses a message from {other}[more?: {message}]")                                \
    X(NODE_PROBLEM, FAULT, CONTEXT, EQUAL, IS_MAJOR, "{problem}[why?: {characters}]")              \
    X(ILLEGAL_STATE, FAULT, MAIN, EQUAL, IS_MAJOR, "report{s} a state that breaks {broken_rule}")  \
    X(CONFIGURING, MEMBER, CONTEXT, OWN, IS_HIDDEN, "begins to use {configuration}")               \
    X(TRAFFIC, RESET, FILLER, OWN, IS_HIDDEN,                                                      \
      "has [other?sent {a} messages to {other}|received {a} requests]")                            \
    X(STOPPED_WAITING, RESET, FILLER, OWN, IS_HIDDEN,                                              \
      "client [b?gives up on|stops waiting for] operation {extra} after {a.ms} ms")                \
    X(FOLLOWER_INDEXES, RESET, FILLER, OWN, IS_HIDDEN,                                             \
      "has match index {b} and next index {a} for {other}")                                        \
    X(SNAPSHOT_IGNORED, SNAPSHOT, CONTEXT, OWN, 0,                                                 \
      "ignore{s} [long?a snapshot up to entry|snapshot] {a}[more? from {other}]"                   \
      "[why?: [b?stale term {b}|[long?already ]committed up to {c}]]")
#define TRACE_ENUM(name, ...) TRACE_##name,
enum trace_kind { TRACE_LIST(TRACE_ENUM) TRACE_KIND_COUNT };
#undef TRACE_ENUM

/* Values of `extra`. The texts in TRACE_LIST refer to them by number. */
enum proposal_kind { PROPOSAL_CLIENTS, PROPOSAL_EMPTY, PROPOSAL_CONFIGURATION }; /* PROPOSED */
/* for PRE_VOTE_GRANTED and PRE_VOTE_REJECTED */
enum pre_vote_decision {
    PRE_VOTE_GRANT = 0,
    PRE_VOTE_STALE_TERM = 1,
    PRE_VOTE_LIVE_LEADER = 2,
    PRE_VOTE_OLD_LOG = 3
};
/* for CONFIGURED */
enum configuration_source {
    CONFIGURATION_PROPOSED = 0, /* this leader has appended it */
    CONFIGURATION_RECEIVED = 1,
    CONFIGURATION_RESTORED = 2,  /* a later one was deleted */
    CONFIGURATION_INSTALLED = 3, /* it is from a snapshot that has replaced the log */
    CONFIGURATION_ADOPTED = 4    /* this leader, a user's node, had appended it earlier */
};
enum read_basis { READ_BY_QUORUM = 0, READ_BY_LEASE = 1, READ_BY_LEADER = 2 }; /* READS_CONFIRMED */

/* One trace event. TRACE_LIST shows what a..d mean. Some kinds have more fields, which their
 * descriptions do not show. The checkers use them (check/safety/safety.h):
 *   STARTED        other: the vote; log_hash: 0 if unknown, UNREPORTED if the peer is a user's
 *                  node that has not reported its state; extra: the number of entries that a
 *                  snapshot has replaced
 *   REPORTS_MORE   unreported: those of the first 32 STATE_BITs that are unknown. STARTED has the
 *                  first such set, which is 0 for Ringside's own Raft. reported: all known ones,
 *                  or 0 in recordings of version 1.0
 *   TERM_SEEN      extra: 1 if a user's node is a candidate, but has not reported its own vote
 *   FOLLOWER_INDEXES  only a user's node has this event, when an index changes. An unknown
 *                  index is 0. extra: 1 if the next index is known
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
 *   BECAME_PRE_CANDIDATE, PRE_VOTE_COUNTED  the fields of BECAME_CANDIDATE and VOTE_COUNTED
 *   STEPPED_DOWN   other: 0 if the leader stays in its term, because it has lost its quorum or is
 *                  no longer a voter
 *   CHANGE         extra: enum change_outcome (base/raft/change.h), CHANGE_PENDING if it is
 *                  accepted
 *   CONFIGURED     follows the event that has changed the log; see trace_configuration()
 *   TRAFFIC        a user's node has sent `a` messages to `other`, of which `b` differed from its
 *                  recent ones. If `other` is 0, it has received `a` requests from clients
 *   CONFIGURING    a user's node switches to this configuration at an unknown moment before the
 *                  next CONFIGURED
 *   CONFIGURATION_LOADED  follows LOADED. If the latest configuration is in the log, an event for
 *                  the previous one comes first
 *   LOADED         follows STARTED: one event for each of the log's newest terms, oldest first
 *   APPENDED       one event for each term among the entries
 *   RULE           see base/events/link_rule.h
 *   TIMER_RESET    cluster times of the next timeout and of the reset
 *   TRUNCATED      entry_term: term of the first deleted entry, or 0 if that is unknown. other: the
 *                  leader that asked for the deletion, or the peer itself. extra: 1 if a user's
 *                  node reports no entries that replace them, so the reason is unknown
 *   SNAPSHOT_TAKEN  extra: 1 if a user's node may have received the snapshot instead
 *   SNAPSHOT_INSTALLED  extra: 1 if the peer has also deleted entries that follow the snapshot.
 *                  Users' nodes report TRUNCATED instead
 *   COMMITTED      holders: peers that are known to have the entry; index_term: its term
 *   LINKS_CHANGED  other: the peer that `leader` or another word stands for, or 0
 *   SLOW_DISK      disks: the peers that the command affects. Older recordings have one event for
 *                  each peer, which is in `other`
 *   DIED           signal_number: 0 if the peer exited, and b is its exit code. by_command: 1 if a
 *                  command killed it with this signal. was_writing: 1 if a simulated node had
 *                  begun a write, and not synced it
 *   ILLEGAL_STATE  see violation_to_illegal_state() in base/events/violation.h
 *   UNSAFE         marks the time of a violation, whose facts are stored outside the trace
 *   CALLED, ANSWERED  the supervisor writes them for its own operations. `other` is the peer that
 *                  the client tries first (0 if unknown), or the peer that has answered.
 *                  Recordings have the latter in `self` (replay/record/reader.c). Recordings of
 *                  plans get all operations from the history instead (ctl/runner/recorder.h).
 *                  The peer of an answer is 0 if and only if the answer is an error
 *   STOPPED_WAITING  a call of the load has no definite answer after `a` ns; b: 1 if the client
 *                  gave up, 0 if the load or the run ended
 *   CONFLICTING    replaces ANSWERED if the operation proves that the history is not linearizable
 * The hash of a log is the sum of the hashes of its entries, including their indexes and terms. */
struct trace_event {
    uint64_t time_ns; /* cluster time */
    uint16_t kind;    /* enum trace_kind */
    uint8_t self;     /* the peer that wrote the event, or 0 for the supervisor */
    uint8_t other;    /* the other peer involved, or 0 */
    /* The meaning depends on `kind`. See fault/command_event.h for commands,
     * base/events/message_event.h for SENT .. LOST_DEAD, and base/events/link_rule.h for RULE. */
    uint32_t extra;
    /* current term of `self` after the event; RULE events and commands store other data here */
    uint64_t term;
    /* the general-purpose fields a..d, with aliases that show what they mean for each kind of
     * event */
    union {
        uint64_t a;
        struct {
            uint32_t incarnation; /* for STARTED events */
            uint32_t unreported;  /* for STARTED and REPORTS_MORE events */
        };
        uint64_t first_index;    /* for LOADED, APPENDED, PROPOSED, TRUNCATED and STORED events */
        uint64_t index;          /* for COMMITTED, COMMIT_LEARNED, PROMISED and COMPACTED events */
        uint64_t applied_index;  /* for APPLIED events */
        uint64_t snapshot_index; /* for SNAPSHOT_TAKEN, _INSTALLED and _IGNORED events */
        uint64_t prev_index;     /* for APPEND_REJECTED_SHORT and APPEND_REJECTED_PREV events */
        uint64_t old_index;      /* for BACKED_OFF and MATCH_BACK events */
        uint64_t next_index;     /* for SNAPSHOT_SENDING and FOLLOWER_INDEXES events */
        uint64_t candidate_last_term; /* for BECAME_CANDIDATE and VOTE_REJECTED_LOG events */
        uint64_t old_term;            /* for TERM_SEEN and STEPPED_DOWN events */
        /* for VOTE_REJECTED_TERM, VOTE_STALE and APPEND_REJECTED_TERM events */
        uint64_t stale_term;
        uint64_t votes;         /* for BECAME_LEADER and VOTE_COUNTED events */
        uint64_t voted_for;     /* for VOTE_REJECTED_VOTED events */
        uint64_t proposed_term; /* for VOTE_REJECTED_LEADER, and the replies to pre-votes */
        uint64_t change_kind;   /* for CHANGE events */
        uint64_t deadline_ns;   /* for TIMER_RESET and LEASE events */
        uint64_t duration_ns;   /* for DISK_RESUMED and QUORUM_LOST events */
        uint64_t error;         /* the errno value in DISK_FAILED and SNAPSHOT_FAILED events */
        uint64_t messages;      /* for TRAFFIC events */
        uint64_t percent;       /* for SNAPSHOT_RECEIVED events */
        uint64_t signal_number; /* for DIED events */
        uint64_t is_power_cut;  /* for KILLED events */
        uint64_t to;            /* for RULE events */
        uint64_t failure;       /* the enum failure_kind of UNSAFE events */
    };
    union {
        uint64_t b;
        /* for STARTED, APPEND_REJECTED_SHORT and all events that have a first_index */
        uint64_t last_index;
        uint64_t log_first_index;      /* for SNAPSHOT_SENDING events */
        uint64_t candidate_last_index; /* for BECAME_CANDIDATE and VOTE_REJECTED_LOG events */
        uint64_t new_index;            /* for BACKED_OFF and MATCH_BACK events */
        uint64_t stale_request_term;   /* for SNAPSHOT_IGNORED events; 0 if it is current */
        uint64_t prev_term;            /* for APPEND_REJECTED_PREV events */
        uint64_t snapshot_term;        /* for SNAPSHOT_TAKEN and SNAPSHOT_INSTALLED events */
        uint64_t state_hash;           /* for APPLIED events */
        uint64_t holders;              /* for COMMITTED events */
        uint64_t voters;               /* for BECAME_LEADER events */
        uint64_t change_peers;         /* for CHANGE events */
        uint64_t votes_needed;         /* for VOTE_COUNTED events */
        uint64_t reset_ns;             /* for TIMER_RESET events */
        uint64_t delay_min_ns;         /* for RULE events */
        uint64_t by_command;           /* for DIED events */
        uint64_t match_index;          /* for FOLLOWER_INDEXES events */
        uint64_t reported;             /* for REPORTS_MORE events */
        uint64_t new_messages;         /* for TRAFFIC events */
        uint64_t disks;                /* for SLOW_DISK events */
    };
    union {
        uint64_t c;
        uint64_t last_term;         /* for STARTED and STORED events */
        uint64_t entry_term;        /* for LOADED, APPENDED and TRUNCATED events */
        uint64_t index_term;        /* for COMMITTED events */
        uint64_t leader_last_index; /* for BECAME_LEADER events */
        uint64_t commit_index;      /* for SNAPSHOT_IGNORED events */
        uint64_t vote_term;         /* for VOTE_COUNTED events; 0 if unknown */
        uint64_t waited_ns;         /* for BECAME_CANDIDATE events */
        uint64_t voter_last_term;   /* for VOTE_REJECTED_LOG events */
        uint64_t own_term;          /* for APPEND_REJECTED_PREV events */
        uint64_t snapshot_hash;     /* for SNAPSHOT_TAKEN and SNAPSHOT_INSTALLED events */
        uint64_t was_writing;       /* for DIED events */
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
_Static_assert(sizeof(struct trace_event) == 56, "recordings store events of this size");

/* A row of TRACE_LIST. */
struct trace_row {
    const char *name;
    enum topic topic;
    enum weight weight;
    enum merging merging;
    unsigned traits;
    const char *text;
};
/* Return the row of a kind. All unknown kinds share a row with the text "?". */
const struct trace_row *trace_row(uint32_t kind);
bool trace_has(uint32_t kind, enum trait trait);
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
/* Return the line of the plan in a PLAN_STEP event. */
enum { STEP_LINE_MAX = (1 << 22) - 1 };
static inline uint32_t trace_line_of(const struct trace_event *step)
{
    return step->extra & STEP_LINE_MAX;
}

#define TRACE_COMMAND_MAX (5 * sizeof(uint64_t)) /* the fields term, a, b, c and d */
/* Store up to 32 bytes of a string in an event, for the placeholder {characters}. */
void trace_event_set_characters(struct trace_event *event, const char *text);
/* Store a command in an event, for the placeholder {command}. If it is longer than
 * TRACE_COMMAND_MAX bytes, it is truncated and ends with "...". */
void trace_event_set_command(struct trace_event *event, const char *command);
/* Write the command that is stored in an event to `text`, and return `text`. */
const char *trace_event_command(const struct trace_event *event, char text[TRACE_COMMAND_MAX + 1]);

/* Get and set the configuration of a CONFIGURED or CONFIGURATION_LOADED event. */
static inline struct configuration trace_configuration(const struct trace_event *event)
{
    return (struct configuration){ event->a, event->b, event->c, event->d };
}
static inline void trace_set_configuration(struct trace_event *event,
                                           const struct configuration *configuration)
{
    event->a = configuration->voters;
    event->b = configuration->old_voters;
    event->c = configuration->learners;
    event->d = configuration->index;
}
/* Return `other` as a set, or all the peers of a SLOW_DISK event. Bit 0 stands for no peer. */
static inline peer_set trace_others(const struct trace_event *event)
{
    if (event->kind == TRACE_SLOW_DISK && event->disks != 0) return event->disks;
    return peer_bit(event->other <= PEER_MAX ? event->other : 0);
}
/* Return the highest log index that an event with MERGE_RANGE refers to. */
static inline uint64_t trace_last_index(const struct trace_event *event)
{
    return trace_topic(event->kind) == TOPIC_COMMIT ? event->index : event->last_index;
}
/* Return how much an event adds to the counter of its kind: 1, or the number of slow disks. */
static inline uint32_t trace_weight(const struct trace_event *event)
{
    return event->kind == TRACE_SLOW_DISK ? peer_count(event->disks) : 1;
}

#endif

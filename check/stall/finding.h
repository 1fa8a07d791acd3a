/* check/stall/finding.h - one thing that keeps a cluster from making progress.
 * Owns   the kinds of findings, and their wording.
 * Leaves finding them to check/stall/diagnosis.h. */
#ifndef CHECK_STALL_FINDING_H
#define CHECK_STALL_FINDING_H

#include "base/events/message_event.h"
#include "base/raft/configuration.h"

/* X(KIND, name, traits, predicate, details): the texts follow a subject such as "peers 2 3", unless
 * the row has the trait NO_SUBJECT. They are templates (base/template.h): `one` tells if the
 * subject is singular, and other names stand for members of struct finding. The functions below
 * explain the other traits. */
#define FINDING_LIST(X)                                                                            \
    X(DEAD, "dead", BLOCKS | STOPS_PEER, "[one?is|are] dead", "")                                  \
    X(PAUSED, "paused", BLOCKS | STOPS_PEER, "[one?is|are] paused", "")                            \
    X(STARTING, "starting", BLOCKS | STOPS_PEER, "[one?is|are] starting", "")                      \
    X(FAILED_DISK, "failed-disk", BLOCKS | STOPS_PEER,                                             \
      "cannot write to [one?its disk|their disks]", "")                                            \
    X(HANGING_DISK, "hanging-disk", BLOCKS | STOPS_PEER,                                           \
      "[one?is waiting for its slow disk|are waiting for their slow disks]", "")                   \
    X(CUT_OFF, "cut-off", BLOCKS | IS_CUT, "[one?is|are] cut off from peer {other}", "")           \
    X(UNREACHED, "cut-off", BLOCKS | IS_CUT, "[one?gets|get] no messages from peer {other}", "")   \
    X(GARBLED, "cut-off", BLOCKS | IS_CUT,                                                         \
      "[one?gets|get] only corrupt messages from peer {other}", "")                                \
    X(UNHEARD, "unheard", BLOCKS | IS_CUT, "cannot reply to peer {other}", "")                     \
    X(LATE_DISK, "late-disk", BLOCKS,                                                              \
      "[one?waits|wait] {duration} for [one?its disk|their disks]", ", longer than {limit}")       \
    X(LATE_REPLY, "late-reply", BLOCKS, "[one?needs|need] {duration} to answer peer {other}",      \
      ", longer than {limit}")                                                                     \
    X(LATE_VOTE, "late-vote", BLOCKS, "[one?needs|need] {duration} to vote for peer {other}",      \
      " (including the candidate's own slow write), longer than {limit}")                          \
    X(NEWER_LOG, "newer-log", BLOCKS, "[one?has a newer log|have newer logs] than peer {other}",   \
      " and must refuse to vote for it")                                                           \
    X(FAILED_SNAPSHOT, "failed-snapshot", BLOCKS,                                                  \
      "cannot store the snapshot that [one?it needs|they need]", "")                               \
    X(NO_SNAPSHOT, "no-snapshot", BLOCKS | IS_IN_TRANSIT,                                          \
      "still [one?needs|need] a snapshot from peer {other}", "")                                   \
    X(SNAPSHOT, "snapshot", BLOCKS | IS_IN_TRANSIT,                                                \
      "[one?is|are] still receiving a snapshot from peer {other}", " ({count}% so far)")           \
    X(SNAPSHOT_RESTARTS, "snapshot-restarts", BLOCKS | IS_IN_TRANSIT,                              \
      "still [one?needs|need] a snapshot from peer {other}",                                       \
      ", and the transfer has started over {count} times")                                         \
    X(SNAPSHOT_CHASE, "snapshot-chase", BLOCKS | IS_IN_TRANSIT,                                    \
      "[one?has|have] installed a snapshot, but already [one?needs|need] a newer one from peer "   \
      "{other}",                                                                                   \
      "")                                                                                          \
    X(LOSSY, "lossy-link", 0, "[one?has a lossy link|have lossy links] to peer {other}",           \
      " ({count}% loss)")                                                                          \
    X(NARROW, "narrow-link", 0, "[one?has a narrow link|have narrow links] to peer {other}",       \
      " ({count} bytes per second)")                                                               \
    X(DELAYED, "slow-link", 0, "[one?has a slow link|have slow links] to peer {other}",            \
      " (up to {duration} per round trip)")                                                        \
    X(REORDERED, "reordering-link", 0, "[one?gets|get] reordered messages from peer {other}", "")  \
    X(CLIENTS_LOSSY, "clients-lossy", 0, "[one?has a lossy link|have lossy links] to the clients", \
      "")                                                                                          \
    X(CLIENTS_NARROW, "clients-narrow", 0,                                                         \
      "[one?has a narrow link|have narrow links] to the clients", " ({count} bytes per second)")   \
    X(CLIENTS_DELAYED, "clients-slow", 0, "[one?has a slow link|have slow links] to the clients",  \
      " (up to {duration} per round trip)")                                                        \
    X(SLOW_WORK, "slow-work", 0, "[one?is|are] slow to apply entries or to store snapshots",       \
      " ({duration} each)")                                                                        \
    X(SLOW_DISK, "slow-disk", 0, "[one?has a slow disk|have slow disks]",                          \
      " ({duration} per write)")                                                                   \
    X(NO_QUORUM, "no-quorum", 0, "[one?has|have] no majority", ": {quorum}")                       \
    X(LEARNER, "learner", 0, "[one?is a learner|are learners]",                                    \
      ", and cannot lead or fill a majority")                                                      \
    X(STALE_LEARNER, "stale-learner", 0,                                                           \
      "[one?does|do] not know that [one?it is a voter|they are voters]",                           \
      ", and cannot start an election")                                                            \
    X(SLOW_ROUNDS, "slow-rounds", 0, "[one?needs|need] {duration} for each round of catching up",  \
      ", but a round must take less than {limit}")                                                 \
    X(TRANSFER, "transfer", 0, "is handing over to peer {other}", " and accepts no writes")        \
    X(SILENT_LEADER, "silent-leader", 0, "[one?gets|get] nothing from leader {other}",             \
      ", which has sent [one?it|them] no request for over {duration}")                             \
    X(CLIENTS_CUT_OFF, "clients-cut-off", 0, "cannot exchange messages with the clients", "")      \
    X(CLIENTS_LATE, "clients-late", 0, "[one?needs|need] up to {duration} to answer a client",     \
      ", longer than {limit}")                                                                     \
    X(DISRUPTS, "disrupts", 0,                                                                     \
      "[one?has|have each] timed out and deposed {count} running leaders", "")                     \
    X(HIGHER_TERM, "higher-term", 0, "had a higher term than each of the last {count} leaders",    \
      " (a peer must adopt any higher term that it sees)")                                         \
    X(REMOVED_DISRUPTS, "removed-disrupts", 0,                                                     \
      "[one?was|were] removed, but [one?starts|start] elections",                                  \
      " that have deposed {count} leaders (kill [one?it|them], or turn on check-quorum)")          \
    X(NO_TIMERS, "no-timers", 0, "could win an election, but no timers run", " (use `timeout`)")   \
    X(NO_CANDIDATE, "no-candidate", 0, "could win an election, but [one?starts|start] none",       \
      " for over {duration}")                                                                      \
    X(HELD_BACK, "held-back", 0, "could win an election, but [one?starts|start] none",             \
      " while peer {other} keeps sending [one?it|them] requests")                                  \
    X(SLOW_CLOCK, "slow-clock", 0, "[one?has a slow clock|have slow clocks]",                      \
      " ({count}% of the normal speed)")                                                           \
    X(FAST_CLOCK, "fast-clock", 0, "[one?has a fast clock|have fast clocks]",                      \
      " ({count}% of the normal speed)")                                                           \
    X(TIMERS_RUNNING, "timers-running", 0,                                                         \
      "could win an election, but [one?its timer has|their timers have] not run out yet",          \
      " (a timeout takes up to {duration})")                                                       \
    X(SAME_TIMERS, "same-timers", 0,                                                               \
      "[one?has|have] an election timeout of {duration} that is hardly random", "")                \
    X(NO_HEARTBEATS, "no-heartbeats", 0, "sends no heartbeats, because no timers run",             \
      " (use `heartbeat`)")                                                                        \
    X(FEW_PRE_VOTES, "few-pre-votes", 0,                                                           \
      "could win an election, but [one?does|do] not get past the pre-vote",                        \
      " for over {duration}")                                                                      \
    X(OLD_ENTRY, "old-entry", 0,                                                                   \
      "can commit entry {count}, which is from an earlier term, only with an entry of its own "    \
      "term",                                                                                      \
      " (section 5.4.2 of the Raft paper)")                                                        \
    X(OVERLOADED, "overloaded", 0,                                                                 \
      "cannot catch up, because the load exceeds [one?its link|their links] to peer {other}",      \
      " ({count} bytes per second)")                                                               \
    X(WAS_KILLED, "was-killed", 0, "died while [one?it|they] led", "")                             \
    X(WAS_PAUSED, "was-paused", 0,                                                                 \
      "[one?was|were] paused for about {duration} while [one?it|they] led", "")                    \
    X(LOST_LINKS, "lost-links", 0, "lost the leadership right after links were changed", "")       \
    X(REJOINED, "rejoined", 0,                                                                     \
      "[one?was|were] out of contact, and came back with a higher term that deposed peer {other}", \
      "")                                                                                          \
    X(HANDED_OVER, "handed-over", 0, "[one?has|have] handed over to peer {other}", "")             \
    X(FORCED_TIMEOUT, "forced-timeout", 0, "[one?was|were] forced to time out by a command", "")   \
    X(REFUSES_LOG, "refuses-log", 0, TEXT_REFUSES, " {count} times: {other}'s log is behind")      \
    X(REFUSES_GOOD_LOG, "refuses-good-log", 0, TEXT_REFUSES,                                       \
      " {count} times because of {other}'s log, although that log is up to date")                  \
    X(REFUSES_TERM, "refuses-term", 0, TEXT_REFUSES, " {count} times: {other}'s term is too low")  \
    X(REFUSES_VOTED, "refuses-voted", 0, TEXT_REFUSES,                                             \
      " {count} times: [one?it|they] had already voted in each term")                              \
    X(REFUSES_LEADER, "refuses-leader", 0, TEXT_REFUSES,                                           \
      " {count} times: [one?it believes|they believe] that a leader is alive")                     \
    X(REFUSES, "stuck", 0, TEXT_REFUSES, " {count} times in a row")                                \
    X(SPLIT_VOTES, "stuck", 0, "keep starting elections in the same term, and refuse each other",  \
      " (timeouts must be random)")                                                                \
    X(WRONG_LAST_TERM, "stuck", 0,                                                                 \
      "asks for votes with lastLogTerm {prev_term}, but its last entry has term {count}", "")      \
    X(SAME_TERM, "stuck", 0, "remains a candidate in term {count}, and begins no new term", "")    \
    X(SEQUENTIAL_VOTES, "stuck", 0,                                                                \
      "asks silent peer {other} for its vote, but not at once peer {count}",                       \
      " (avoid sequential vote requests)")                                                         \
    X(SEQUENTIAL_APPENDS, "stuck", 0,                                                              \
      "sends an append to silent peer {other}, but not at once to peer {count}",                   \
      " (avoid sequential appends)")                                                               \
    X(NOT_ASKED, "stuck", 0,                                                                       \
      "[one?gets|get] no vote request from peer {other}, which keeps starting elections", "")      \
    X(NO_REPLY, "stuck", 0, "[one?does|do] not answer peer {other}", " ({request})")               \
    X(NO_VOTE, "stuck", 0,                                                                         \
      "[one?does|do] not vote for peer {other}, which keeps starting elections", "")               \
    X(UNUSED_VOTES, "stuck", 0,                                                                    \
      "got the votes of a majority in term {count}, but did not become the leader", "")            \
    X(RARE_HEARTBEATS, "stuck", 0, "led, but sent no heartbeat to peer {other} for {duration}",    \
      ", and that peer started an election")                                                       \
    X(IMPATIENT, "stuck", 0,                                                                       \
      "started an election when leader {other} had been silent for at most {duration}", "")        \
    X(RESIGNS, "stuck", 0,                                                                         \
      "stopped leading, although it reached a majority and no other peer had a newer term", "")    \
    X(NOT_FOLLOWING, "stuck", 0,                                                                   \
      "[one?does|do] not follow leader {other}, which keeps sending [one?it|them] requests", "")   \
    X(NOT_APPENDED, "stuck", 0,                                                                    \
      "leads, but appends no entry for the client's command, and gives it no result", "")          \
    X(NOT_SENT, "stuck", 0,                                                                        \
      "leads, but sends no entry for the client's command, and gives it no result", "")            \
    X(REJECTS, "stuck", 0, "[one?has|have] rejected {count} requests in a row from peer {other}",  \
      " (the latest request: {request})")                                                          \
    X(REJECTS_SAME, "stuck", 0,                                                                    \
      "[one?has|have] rejected the same append from peer {other} {count} times", " ({prev})")      \
    X(REJECTS_MATCH, "stuck", 0,                                                                   \
      "[one?rejects|reject] an append from peer {other} that matches [one?its log|their logs]",    \
      " ({prev})")                                                                                 \
    X(WRONG_PREV_TERM, "stuck", 0, "sends {prev}, but its own entry there has term {count}", "")   \
    X(NO_BACKOFF, "stuck", 0,                                                                      \
      "has not gone back to an entry that peer {other} has, after {count} rejections",             \
      " ({prev})")                                                                                 \
    X(IGNORES_INSTALL, "stuck", 0,                                                                 \
      "leads, but sends no append to peer {other}, which has installed a snapshot",                \
      " (it sends {request})")                                                                     \
    X(WITHHELD, "stuck", 0, "leads, but does not send entry {count} to peer {other}",              \
      ", although it has had it for over {duration}")                                              \
    X(LACKS_ENTRY, "stuck", 0, "still [one?lacks|lack] entry {count}",                             \
      ", which leader {other} has had for over {duration}")                                        \
    X(NOT_STORED, "stuck", 0, "[one?has|have] not stored entry {count}",                           \
      ", which leader {other} has had for over {duration}")                                        \
    X(IGNORES_REPLY, "stuck", 0, "keeps sending peer {other} entries that it has acknowledged",    \
      " ({prev})")                                                                                 \
    X(NOT_COMMITTED, "stuck", 0,                                                                   \
      "leads, but does not commit entry {count}, which a majority has stored", "")                 \
    X(COMMIT_WITHHELD, "stuck", 0,                                                                 \
      "leads and has committed entry {count}, but sends peer {other} a lower leaderCommit", "")    \
    X(NOT_LEARNED, "stuck", 0, "[one?has|have] not learned that entry {count} is committed",       \
      ", which leader {other} has known for over {duration}")                                      \
    X(NOT_APPLIED, "stuck", 0, "[one?has|have] not applied entry {count}",                         \
      ", which was committed over {duration} ago")                                                 \
    X(NOT_ANSWERED, "stuck", 0,                                                                    \
      "leads and has applied entry {count}, but the client gets no result", "")                    \
    X(ONLY_COMMITTED, "stuck", 0,                                                                  \
      "leads and has committed entry {count}, but the client gets no result", "")                  \
    X(HAD_VOTED, "had-voted", 0, "had already voted in term {count} when peer {other} asked", "")  \
    X(HAD_LATER_TERM, "had-later-term", 0,                                                         \
      "[one?was|were] already in term {count} when peer {other} asked for votes in an earlier "    \
      "one",                                                                                       \
      "")                                                                                          \
    X(HAD_SLOW_DISK, "had-slow-disk", 0,                                                           \
      "had [one?a slow disk while it|slow disks while they] led", " ({duration} per write)")       \
    X(NO_MEMBER, "no-member", 0, "[one?is not a member|are not members] of the cluster",           \
      " (removed, or never added)")                                                                \
    X(SLOW_COMMITS, "slow-commits", 0, "is slow to commit", "")                                    \
    X(NO_LASTING_LEADER, "no-lasting-leader", NO_SUBJECT, "no leader lasts", "")                   \
    X(FALLS_BEHIND, "falls-behind", NO_SUBJECT, "replication lags", "")                            \
    X(NO_WINNER, "no-winner", NO_SUBJECT, "no election succeeds", "")                              \
    X(ALL_LOSSY, "all-lossy", NO_SUBJECT, "{count}% of all messages between peers are lost", "")   \
    X(HELD, "held", NO_SUBJECT, "all messages are held until you deliver them",                    \
      " (use `hold off`)")                                                                         \
    X(UNKNOWN_VOTERS, "unknown-voters", NO_SUBJECT, "Ringside does not know which peers vote",     \
      ", and assumes that all do")
#define TEXT_REFUSES "[one?has|have] refused to vote for peer {other}"
#define FINDING_ENUM(kind, ...) FINDING_##kind,
enum finding_kind { FINDING_LIST(FINDING_ENUM) FINDING_NONE };
#undef FINDING_ENUM

enum limit_kind { LIMIT_ELECTION_MAX, LIMIT_ELECTION_MIN, LIMIT_CLIENT, LIMIT_PLAN };
struct time_limit {
    enum limit_kind kind;
    uint64_t ns; /* 0 if there is no limit, or if it is unknown */
};

/* Members that the texts of the kind do not name are 0. */
struct finding {
    enum finding_kind kind;
    peer_set peers; /* empty if the finding is about the whole cluster */
    uint32_t other;
    uint64_t count, duration_ns;
    struct time_limit limit;
    struct message_event request; /* also for {prev} */

    /* for {quorum} */
    struct configuration configuration;
    peer_set counted;
};
/* Examples: FINDING(DEAD, 2) and FINDING(LOSSY, 2, .other = 1). */
#define FINDING(...) FINDING_WITH_MEMBERS(__VA_ARGS__, )
#define FINDING_WITH_MEMBERS(name, id, ...)                                                        \
    ((struct finding){ .kind = FINDING_##name, .peers = peer_bit(id), __VA_ARGS__ })

#define CLUSTER_FINDING(name) ((struct finding){ .kind = FINDING_##name })

/* BLOCKS: return true if a peer with this finding cannot be part of a quorum. */
bool finding_blocks(enum finding_kind kind);
/* STOPS_PEER: return true if the peer's process or disk does not work. */
bool finding_stops_peer(enum finding_kind kind);
/* IS_CUT: return true if a link lets no message through, in one direction or in both. */
bool finding_is_cut(enum finding_kind kind);
/* IS_IN_TRANSIT: return true if the peer waits for data, so that a bad link can be the reason. */
bool finding_is_in_transit(enum finding_kind kind);

/* Return true if two findings say the same, possibly about different peers. */
bool finding_equals(const struct finding *a, const struct finding *b);

/* Append "peer 1" or "peers 2 3". */
void finding_add_subject(struct out *out, peer_set peers);
/* Append "wait 7s for their disks", for example. */
void finding_add_predicate(struct out *out, const struct finding *finding, bool has_details);
/* Append the subject, if the kind has one, and the predicate. */
void finding_add_clause(struct out *out, const struct finding *finding, bool has_details);
const char *finding_name(enum finding_kind kind);

#endif

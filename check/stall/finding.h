/* check/stall/finding.h - one thing that keeps a cluster from making progress, such as "peers 2 3
 * are cut off from peer 1".
 * Owns   the facts of a finding, and the clause that states them.
 * Leaves the kinds to check/stall/finding_kind.h, their wording to check/stall/finding_words.h, and
 *        the search for findings to check/stall/diagnosis.h. */
#ifndef CHECK_STALL_FINDING_H
#define CHECK_STALL_FINDING_H

#include "base/events/kind_fault.h"
#include "base/events/message_event.h"
#include "base/raft/configuration.h"
#include "check/stall/finding_kind.h"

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
    struct kind_fault kind_fault; /* also for {kinds} */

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

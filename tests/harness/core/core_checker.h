/* tests/harness/core/core_checker.h - checks safety over the whole history of a cluster of cores.
 * Owns   the verdict. The checker sees each peer's log, disk, messages and applied entries, and
 *        checks:
 *          election-safety: a term has at most one leader
 *          one-vote: a peer votes at most once in a term, even if it restarts
 *          monotonic-term: a peer's term never decreases while the peer runs
 *          leader-append-only: a leader never overwrites or deletes its own entries
 *          log-matching: logs that have an entry with the same index and term are equal up to that
 *            entry
 *          leader-completeness: a new leader has all entries that were committed in earlier terms
 *          commit-durability: the commit index never decreases
 *          state-machine-safety: committed and applied entries are the same on all peers
 *          commit-quorum: a leader commits an entry of its own term only after a majority has
 *            stored it, and a majority always keeps it
 *          match-index: match_index only grows, and the follower has stored the entries up to it
 *          store-first: a peer stores its term, vote and entries before it sends messages that rely
 *            on them
 * Leaves running the peers to tests/harness/core/cores.h. Shares no code with the rules in
 *        node/core. */
#ifndef TESTS_HARNESS_CORE_CORE_CHECKER_H
#define TESTS_HARNESS_CORE_CORE_CHECKER_H

#include "node/core/raft.h"
#include "tests/harness/core/test_log.h"

struct core_disk { /* the content of a peer's disk */
    uint64_t term;
    uint32_t voted_for;
    struct test_log log;
};

struct core_checker_peer {
    /* the peer's state after its last step, or at startup */
    uint64_t term, commit_index, applied;
    bool was_leader; /* true if the peer was the leader after its last step */
    uint64_t length; /* length of the peer's log after its last step */
    /* the match index of each follower while the peer leads `term` */
    uint64_t match[PEER_MAX + 1];
    /* votes[term] is the candidate this peer voted for, possibly before a restart */
    uint32_t *votes;
    uint64_t vote_count;
};
struct core_checker {
    uint32_t peers;
    const struct core_disk *disks; /* disks[id] is the disk of peer `id` */
    struct core_checker_peer peer[PEER_MAX + 1];
    uint32_t *leaders; /* leaders[term] is the leader of that term, or 0 if there was none */
    uint64_t leader_count;
    struct test_log committed;
    /* committed_in[index - 1] is the term in which that entry was committed */
    uint64_t *committed_in;
    uint64_t committed_in_count;
    /* a hash table from an entry's index and term to the hash of the log up to that entry */
    struct known_entry *known;
    uint64_t elections;   /* number of terms that had a leader */
    const char *violated; /* the first violated invariant, or NULL */
    char text[256];       /* describes the violation */
};

void core_checker_open(struct core_checker *checker, uint32_t peers, const struct core_disk *disks);
void core_checker_close(struct core_checker *checker);
/* Record that peer `id` has started from the state on its disk. */
void core_checker_started(struct core_checker *checker, uint32_t id);
/* Check a peer after a step that changed its log from index `changed` on. */
void core_checker_stepped(struct core_checker *checker, const struct raft *raft,
                          const struct test_log *log, uint64_t changed);
/* Check the committed entries after peer `id` has written its log from index `from` onward. */
void core_checker_saved(struct core_checker *checker, uint32_t id, uint64_t from);
/* Check a message that a peer is sending. */
void core_checker_sent(struct core_checker *checker, const struct message *message);
/* Check that peer `id` may apply its log up to `index`. */
void core_checker_applied(struct core_checker *checker, uint32_t id, const struct test_log *log,
                          uint64_t index);

#endif

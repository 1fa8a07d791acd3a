/* tests/harness/core/core_checker.c - checks each invariant, and stores the first violation. */
#include "tests/harness/core/core_checker.h"
#include "base/hash_table.h"
#include "base/text.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct known_entry {
    struct entry_id id;
    uint64_t prefix_hash;
    UT_hash_handle hh;
};
__attribute__((format(printf, 3, 4))) static void report_violation(struct core_checker *checker,
                                                                   const char *invariant,
                                                                   const char *format, ...)
{
    if (checker->violated) return;
    checker->violated = invariant;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(checker->text, sizeof(checker->text), format, arguments);
    va_end(arguments);
}

/* Return element `index` of an array that grows as needed. New elements are 0. */
static uint32_t *element_at(uint32_t **array, uint64_t *count, uint64_t index)
{
    if (index >= *count) {
        uint64_t size = 2 * index + 16;
        *array = realloc(*array, size * sizeof(**array));
        CHECK(*array != NULL);
        memset(*array + *count, 0, (size - *count) * sizeof(**array));
        *count = size;
    }
    return &(*array)[index];
}

/* Return the number of peers that have the first `index` entries of `log` on disk. */
static uint32_t count_disks(const struct core_checker *checker, const struct test_log *log,
                            uint64_t index)
{
    uint32_t count = 0;
    for (uint32_t id = 1; id <= checker->peers; id++)
        if (test_log_matches(&checker->disks[id].log, log, index)) count++;
    return count;
}

/* Check invariant log-matching: two logs that share an entry with the same index and term are
 * identical up to that entry. */
static void check_log(struct core_checker *checker, uint32_t id, const struct test_log *log,
                      uint64_t from)
{
    for (uint64_t index = from; index <= log->count; index++) {
        const struct test_entry *entry = &log->entries[index - 1];
        struct entry_id key = { .term = entry->term, .index = index };
        struct known_entry *known;
        HASH_FIND(hh, checker->known, &key, sizeof(key), known);
        if (known == NULL) {
            known = calloc(1, sizeof(*known));
            CHECK(known != NULL);
            known->id = key;
            known->prefix_hash = entry->prefix_hash;
            HASH_ADD(hh, checker->known, id, sizeof(known->id), known);
        } else if (known->prefix_hash != entry->prefix_hash) {
            report_violation(
                checker, "log-matching",
                "peer %u has entry %llu of term %llu, but another log with this entry is "
                "different before it",
                id, U(index), U(entry->term));
        }
    }
}

/* Check invariants election-safety and leader-completeness when a peer becomes leader. */
static void check_leader(struct core_checker *checker, const struct raft *raft,
                         const struct test_log *log)
{
    uint32_t id = raft->config.self;
    uint32_t *leader = element_at(&checker->leaders, &checker->leader_count, raft->current_term);
    if (*leader == id) return;
    if (*leader != 0) {
        report_violation(checker, "election-safety",
                         "peer %u leads term %llu, but peer %u has already led it", id,
                         U(raft->current_term), *leader);
        return;
    }
    *leader = id;
    checker->elections++;
    /* If other peers are already in a later term, this leader need not have the entries that were
     * committed in that term. */
    for (uint64_t index = checker->committed.count; index >= 1; index--) {
        if (checker->committed_in[index - 1] >= raft->current_term) continue;
        if (!test_log_matches(&checker->committed, log, index))
            report_violation(
                checker, "leader-completeness",
                "peer %u leads term %llu without entry %llu, which was committed in term %llu", id,
                U(raft->current_term), U(index), U(checker->committed_in[index - 1]));
        break; /* if this entry matches, so do all earlier ones */
    }
}

/* Check invariants leader-append-only and match-index, which apply only as long as a peer leads the
 * same term. */
static void check_leading(struct core_checker *checker, const struct raft *raft,
                          const struct test_log *log, uint64_t changed)
{
    uint32_t self = raft->config.self;
    struct core_checker_peer *previous = &checker->peer[self];
    bool is_same_leadership = previous->was_leader && previous->term == raft->current_term;
    if (is_same_leadership && (changed <= previous->length || log->count < previous->length))
        report_violation(checker, "leader-append-only",
                         "peer %u leads term %llu and changes its own entry %llu", self,
                         U(raft->current_term), U(changed));
    for (uint32_t id = 1; id <= checker->peers; id++) {
        uint64_t match = raft->followers[id].match_index,
                 before = is_same_leadership ? previous->match[id] : 0;
        previous->match[id] = match;
        if (id == self || match == before) continue;
        if (match < before)
            report_violation(checker, "match-index",
                             "peer %u moves match_index of peer %u back from %llu to %llu", self,
                             id, U(before), U(match));
        /* a follower that has seen a later term may have deleted these entries */
        const struct core_disk *disk = &checker->disks[id];
        if (disk->term == raft->current_term && !test_log_matches(&disk->log, log, match))
            report_violation(checker, "match-index",
                             "peer %u wrongly assumes that peer %u has its log up to %llu", self,
                             id, U(match));
    }
}

/* Check invariant commit-quorum when a leader advances its commit index. */
static void check_quorum(struct core_checker *checker, const struct raft *raft,
                         const struct test_log *log)
{
    uint64_t index = raft->commit_index;
    if (log->entries[index - 1].term != raft->current_term)
        report_violation(
            checker, "commit-quorum", "peer %u leads term %llu and commits entry %llu of term %llu",
            raft->config.self, U(raft->current_term), U(index), U(log->entries[index - 1].term));
    uint32_t holders = count_disks(checker, log, index);
    if (2 * holders <= checker->peers)
        report_violation(checker, "commit-quorum",
                         "peer %u commits entry %llu, which is on %u of %u disks",
                         raft->config.self, U(index), holders, checker->peers);
}

/* Check invariants commit-durability, commit-quorum and state-machine-safety when a peer's commit
 * index changes. */
static void check_commit(struct core_checker *checker, const struct raft *raft,
                         const struct test_log *log)
{
    uint32_t self = raft->config.self;
    struct core_checker_peer *previous = &checker->peer[self];
    uint64_t index = raft->commit_index;
    if (index == previous->commit_index) return;
    if (index < previous->commit_index || index > log->count) {
        report_violation(checker, "commit-durability",
                         "peer %u moves its commit index from %llu to %llu; its log ends at %llu",
                         self, U(previous->commit_index), U(index), U(log->count));
        return;
    }
    previous->commit_index = index;
    if (raft->role == LEADER) check_quorum(checker, raft, log);
    struct test_log *committed = &checker->committed;
    if (!test_log_matches(committed, log, MIN_OF(index, committed->count)))
        report_violation(checker, "state-machine-safety",
                         "peer %u commits up to %llu, but its log differs from the committed one",
                         self, U(index));
    if (index <= committed->count) return;
    if (raft->role != LEADER)
        report_violation(checker, "state-machine-safety",
                         "peer %u commits entry %llu, but no leader has committed it", self,
                         U(index));
    if (index > checker->committed_in_count) {
        checker->committed_in_count = 2 * index;
        checker->committed_in = realloc(checker->committed_in, 2 * index * sizeof(uint64_t));
        CHECK(checker->committed_in != NULL);
    }
    for (uint64_t i = committed->count; i < index; i++) {
        checker->committed_in[i] = raft->current_term;
        test_log_append(committed, log->entries[i].term, log->entries[i].id);
    }
}

void core_checker_stepped(struct core_checker *checker, const struct raft *raft,
                          const struct test_log *log, uint64_t changed)
{
    struct core_checker_peer *previous = &checker->peer[raft->config.self];
    if (raft->current_term < previous->term)
        report_violation(checker, "monotonic-term", "peer %u goes from term %llu back to %llu",
                         raft->config.self, U(previous->term), U(raft->current_term));
    check_log(checker, raft->config.self, log, changed);
    if (raft->role == LEADER) {
        check_leader(checker, raft, log);
        check_leading(checker, raft, log, changed);
    }
    check_commit(checker, raft, log);
    previous->term = raft->current_term;
    previous->was_leader = raft->role == LEADER;
    previous->length = log->count;
}

/* Check invariant commit-quorum: each committed entry remains on a majority of disks. */
void core_checker_saved(struct core_checker *checker, uint32_t id, uint64_t from)
{
    for (uint64_t index = from; index >= 1 && index <= checker->committed.count; index++) {
        uint32_t holders = count_disks(checker, &checker->committed, index);
        if (2 * holders <= checker->peers)
            report_violation(
                checker, "commit-quorum",
                "after a write by peer %u, committed entry %llu is on only %u of %u disks", id,
                U(index), holders, checker->peers);
    }
}

/* Check invariants one-vote and store-first when peer `id` sends its vote for `candidate` in
 * `term`. */
static void check_vote(struct core_checker *checker, uint32_t id, uint32_t candidate, uint64_t term)
{
    struct core_checker_peer *peer = &checker->peer[id];
    uint32_t *vote = element_at(&peer->votes, &peer->vote_count, term);
    if (*vote != 0 && *vote != candidate)
        report_violation(checker, "one-vote",
                         "peer %u votes for %u in term %llu, but has already voted for %u", id,
                         candidate, U(term), *vote);
    *vote = candidate;
    const struct core_disk *disk = &checker->disks[id];
    if (disk->term == term && disk->voted_for != candidate)
        report_violation(checker, "store-first",
                         "peer %u votes for %u in term %llu, but has not stored the vote", id,
                         candidate, U(term));
}

void core_checker_sent(struct core_checker *checker, const struct message *message)
{
    const struct core_disk *disk = &checker->disks[message->from];
    if (disk->term < message->term)
        report_violation(checker, "store-first",
                         "peer %u sends term %llu, but has stored term %llu", message->from,
                         U(message->term), U(disk->term));
    if (message->kind == MESSAGE_VOTE_REQUEST) /* a candidate votes for itself */
        check_vote(checker, message->from, message->from, message->term);
    if (message->kind == MESSAGE_VOTE_REPLY && message->granted)
        check_vote(checker, message->from, message->to, message->term);
    if (message->kind != MESSAGE_APPEND_REPLY || !message->success) return;
    if (disk->term == message->term && disk->log.count < message->match_index)
        report_violation(checker, "store-first",
                         "peer %u acknowledges entry %llu, but its disk ends at %llu",
                         message->from, U(message->match_index), U(disk->log.count));
}

void core_checker_applied(struct core_checker *checker, uint32_t id, const struct test_log *log,
                          uint64_t index)
{
    struct core_checker_peer *previous = &checker->peer[id];
    if (index < previous->applied)
        report_violation(checker, "state-machine-safety",
                         "peer %u applies entry %llu after entry %llu", id, U(index),
                         U(previous->applied));
    previous->applied = index;
    if (!test_log_matches(&checker->committed, log, index))
        report_violation(
            checker, "state-machine-safety",
            "peer %u applies entries up to %llu, but they differ from the committed ones", id,
            U(index));
}

void core_checker_started(struct core_checker *checker, uint32_t id)
{
    struct core_checker_peer *peer = &checker->peer[id];
    uint32_t *votes = peer->votes;
    uint64_t count = peer->vote_count;
    *peer = (struct core_checker_peer){ .votes = votes, .vote_count = count };
    peer->term = checker->disks[id].term;
    peer->length = checker->disks[id].log.count;
    check_log(checker, id, &checker->disks[id].log, 1);
}

void core_checker_open(struct core_checker *checker, uint32_t peers, const struct core_disk *disks)
{
    memset(checker, 0, sizeof(*checker));
    checker->peers = peers;
    checker->disks = disks;
}

void core_checker_close(struct core_checker *checker)
{
    HASH_FREE(checker->known);
    for (uint32_t id = 1; id <= checker->peers; id++) free(checker->peer[id].votes);
    free(checker->leaders);
    free(checker->committed_in);
    test_log_free(&checker->committed);
}

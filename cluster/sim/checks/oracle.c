/* cluster/sim/checks/oracle.c - the simulator's safety checker. It checks each safety rule as soon
 * as it has the necessary information.
 *
 * A user's node fails at these steps, before they do harm. Each has its rule, and what could
 * follow:
 * - match-index; a leader's match index covers an uncommitted entry of its term that the
 *   follower lacks; the leader commits an entry that only a minority has
 * - match-index; a reply from an older term raises a match index above the commit index; such a
 *   commit could also follow
 * - truncation; a follower deletes an acknowledged entry that conflicts with no leader's log;
 *   such a commit could also follow
 * - election-restriction; a peer votes for a candidate whose log is less up to date; the winner
 *   overwrites a committed entry
 * - leader-stability; with `check_quorum`, a working leader, or a peer that has just heard from
 *   it, grants a vote or a pre-vote; a needless election, or a broken lease
 * - configuration; with `thesis_membership`, two peers have equal logs but different voters; two
 *   majorities that don't overlap */
#include "cluster/sim/checks/oracle.h"

#include "base/hash_table.h"
#include "check/safety/quorum.h"
#include "cluster/sim/checks/knowledge.h"
#include "cluster/sim/checks/message_rules.h"
#include "node/entry_text.h"

#include <stdlib.h>
#include <string.h>

struct known_entry {
    struct entry_id id;
    uint64_t prefix_hash;
    uint32_t peer; /* the first peer that stored the entry, or that reported its text */
    struct entry entry;
    /* the first of a user's nodes whose log has ended here, or 0, and its configuration then */
    uint32_t configured_peer;
    struct configuration configuration;
    UT_hash_handle hh;
};

void oracle_open(struct oracle *oracle, const struct raft_config *config)
{
    uint32_t slots = config->slots;
    memset(oracle, 0, sizeof(*oracle));
    oracle->slots = slots;
    oracle->initial = configuration_initial(config->voters != 0 ? config->voters : slots);

    oracle->safety = safety_new();
    CHECK_ALLOCATED(oracle->safety);
    safety_set_rules(oracle->safety,
                     (struct safety_rules){ config->features, .has_thesis_membership = true });

    oracle->disks = xcalloc(slots + 1u, sizeof(*oracle->disks));
    oracle->votes = xcalloc(slots + 1u, sizeof(*oracle->votes));
    for (uint32_t id = 0; id <= slots; id++) disk_contents_init(&oracle->disks[id]);
    oracle->commits = array_reserve(NULL, &oracle->commit_capacity, 0, sizeof(*oracle->commits));
}

void oracle_set_program(struct oracle *oracle, enum program_kind program)
{
    oracle->program = program;
    if (!program_has(program, SHOWS_ALL_STATE)) oracle->knowledge = knowledge_new(oracle->slots);
    if (!program_has(program, OBEYS_SETTINGS))
        safety_set_rules(oracle->safety, (struct safety_rules){ .are_fixed = program_has(
                                                                    program, HAS_FIXED_FEATURES) });
}

void oracle_close(struct oracle *oracle)
{
    HASH_FREE(oracle->known_entries);
    for (uint32_t id = 0; id <= oracle->slots; id++) {
        disk_contents_free(&oracle->disks[id]);
        free(oracle->votes[id].candidate);
    }
    free(oracle->disks);
    free(oracle->votes);
    command_outcomes_free(&oracle->outcomes);
    free(oracle->leaders);
    free(oracle->proposals);
    disk_contents_free(&oracle->committed);
    entry_pool_free(&oracle->entry_pool);
    free(oracle->commits);
    safety_free(oracle->safety);
    knowledge_free(oracle->knowledge);
    message_rules_free(oracle->message_rules);
    memset(oracle, 0, sizeof(*oracle));
}

static bool is_harm(enum failure_kind kind)
{
    return kind == FAILURE_ELECTION_SAFETY || kind == FAILURE_STATE_MACHINE_SAFETY ||
           kind == FAILURE_DEFINITE_FAILURE || kind == FAILURE_WRITE_LOST;
}

/* Report a violation that the run cannot continue past. */
static void halt(struct oracle *oracle, const struct violation *violation)
{
    if (oracle->violated) return;

    oracle->violated = true;
    oracle->violation = *violation;
    safety_blame_clock(oracle->safety, &oracle->violation);
}

void oracle_report(struct oracle *oracle, const struct violation *violation)
{
    bool is_harmless = oracle->reports_only_harm && !is_harm(violation_kind(violation));
    if (oracle->violated || is_harmless || safety_tolerates(oracle->safety, violation)) return;

    halt(oracle, violation);
}

/* ---- the entries that violations name ---- */

static struct named_entry name_index(const struct disk_contents *disk, uint64_t index)
{
    if (index >= 1 && index <= disk->count) return entry_name(index, &disk->log[index - 1].entry);
    return (struct named_entry){ .index = index, .is_absent = true };
}

/* Return the first index at which two logs differ. If one log is a prefix of the other, this is the
 * index after its end. */
static uint64_t first_difference(const struct disk_contents *a, const struct disk_contents *b)
{
    uint64_t index = 1;
    while (index <= a->count && index <= b->count &&
           a->log[index - 1].prefix_hash == b->log[index - 1].prefix_hash)
        index++;
    return index;
}

/* ---- disks ---- */

static struct entry_id entry_at(const struct disk_contents *disk, uint64_t index)
{
    CHECK(index <= disk->count);
    return (struct entry_id){ stored_term(disk, index), index };
}

static bool has_entry(const struct disk_contents *disk, struct entry_id entry)
{
    return entry.term != 0 && stored_term(disk, entry.index) == entry.term;
}

static uint64_t last_synced_index(const struct disk_contents *disk)
{
    CHECK(disk->unsynced_from >= 1);
    return MIN_OF(disk->count, disk->unsynced_from - 1);
}

/* Report a violation of Log Matching. Peer `id` has stored an entry with the same index and term as
 * `known`, but either the two entries or the entries before them differ. */
static void report_different_logs(struct oracle *oracle, uint32_t id,
                                  const struct known_entry *known)
{
    const struct disk_contents *ours = &oracle->disks[id], *theirs = &oracle->disks[known->peer];
    uint64_t end = known->id.index, index = first_difference(ours, theirs);
    bool still_stored =
        end <= theirs->count && theirs->log[end - 1].prefix_hash == known->prefix_hash;
    if (still_stored && index < end)
        ORACLE_REPORT(oracle, PREFIXES_DIFFER, .peer = id, .entry = name_index(ours, index),
                      .other = known->peer, .other_entry = name_index(theirs, index),
                      .other_index = end, .term = known->id.term);
    else
        oracle_report(oracle,
                      &(struct violation){ .reason = still_stored ? VIOLATION_ENTRIES_DIFFER
                                                                  : VIOLATION_OLD_ENTRY_DIFFERS,
                                           .peer = id,
                                           .entry = name_index(ours, end),
                                           .other = known->peer,
                                           .other_entry = entry_name(end, &known->entry) });
}

static void check_log_matching(struct oracle *oracle, uint32_t id, struct entry_id at,
                               uint64_t prefix_hash)
{
    const struct entry *entry = &oracle->disks[id].log[at.index - 1].entry;
    struct known_entry *known = NULL;
    HASH_FIND(hh, oracle->known_entries, &at, sizeof(at), known);
    if (known == NULL) {
        known = xcalloc(1, sizeof(*known));
        known->id = at;
        known->prefix_hash = prefix_hash;
        known->peer = id;
        known->entry = *entry;
        HASH_ADD(hh, oracle->known_entries, id, sizeof(known->id), known);
    }

    if (has_unknown_text(&known->entry) && known->prefix_hash == prefix_hash) {
        known->peer = id;
        known->entry = *entry;
    }

    /* the pool stores equal data only once */
    bool has_other_data = !has_unknown_text(entry) && entry->data != known->entry.data;
    if (known->prefix_hash != prefix_hash || has_other_data)
        report_different_logs(oracle, id, known);
}

static uint32_t find_other_holder(const struct oracle *oracle, uint32_t id, struct entry_id entry)
{
    for (uint32_t other = 1; other <= oracle->slots; other++)
        if (other != id && stored_term(&oracle->disks[other], entry.index) == entry.term)
            return other;
    return PEER_NONE;
}

void oracle_lose_unsynced(struct oracle *oracle, uint32_t id, uint64_t from)
{
    struct disk_contents *disk = &oracle->disks[id];
    for (; disk->count >= MAX_OF(from, disk->unsynced_from); disk->count--) {
        struct entry_id at = { stored_term(disk, disk->count), disk->count };
        struct known_entry *known = NULL;
        HASH_FIND(hh, oracle->known_entries, &at, sizeof(at), known);
        if (known == NULL || known->peer != id) continue;

        known->peer = find_other_holder(oracle, id, at);
        if (known->peer != PEER_NONE) continue;

        HASH_DEL(oracle->known_entries, known);
        free(known);
    }
}

static void write_vote(struct oracle *oracle, uint32_t id, const struct disk_save *save)
{
    struct disk_contents *disk = &oracle->disks[id];
    if (save->term < disk->term)
        ORACLE_REPORT(oracle, OLD_TERM_STORED, .peer = id, .term = save->term,
                      .other_term = disk->term);
    bool has_voted = save->term == disk->term && disk->voted_for != 0;
    if (has_voted && save->voted_for == 0)
        ORACLE_REPORT(oracle, VOTE_ERASED, .peer = id, .vote = disk->voted_for, .term = save->term);
    else if (has_voted && save->voted_for != disk->voted_for)
        ORACLE_REPORT(oracle, VOTE_REPLACED, .peer = id, .vote = disk->voted_for,
                      .term = save->term, .other_vote = save->voted_for);
    disk->term = save->term;
    disk->voted_for = save->voted_for;
}

/* A follower deletes an acknowledged entry only if a leader's log conflicts with it [R §5.3].
 * Otherwise (OR2), the acknowledgment arrives, the leader commits an entry that only a minority
 * has, and the next leader overwrites it. */
static void check_acknowledged_entries(struct oracle *oracle, uint32_t id,
                                       const struct disk_save *save)
{
    const struct disk_contents *disk = &oracle->disks[id];
    struct entry_id acknowledged = oracle->followers[id].acknowledged;
    if (!has_entry(disk, acknowledged)) return;

    for (uint64_t index = save->truncate_from; index <= acknowledged.index; index++) {
        uint64_t offset = index - save->truncate_from;
        uint64_t new_term = offset < save->count ? save->entries[offset].term : 0;
        if (new_term == stored_term(disk, index)) continue;

        /* an entry of a later term proves a conflict, even if its leader is unknown */
        if (new_term <= oracle->newest_term)
            ORACLE_REPORT(oracle, DELETES_ACKNOWLEDGED, .peer = id, .term = disk->term,
                          .entry = name_index(disk, index));
        return;
    }
}

/* Truncate a peer's log, and check that the truncation is allowed. `term` is the peer's term before
 * this write. A peer may delete an entry that was committed in a later term: that commit did not
 * depend on this peer, and its current leader may not have the entry. Our own Raft must store other
 * entries in the same write, because a conflict is the only reason to delete an entry [R §5.3]. A
 * user's node may already delete when it rejects an append. */
static void truncate_log(struct oracle *oracle, uint32_t id, const struct disk_save *save,
                         uint64_t term)
{
    struct disk_contents *disk = &oracle->disks[id];
    const struct disk_contents *committed = &oracle->committed;
    uint64_t from = save->truncate_from;
    bool may_conflict = save->count > 0 || !program_has(oracle->program, SHOWS_ALL_STATE);
    if (from > disk->count + 1)
        ORACLE_REPORT(oracle, DELETES_PAST_END, .peer = id, .index = from,
                      .last_index = disk->count);
    for (uint64_t i = from; i <= MIN_OF(committed->count, disk->count); i++) {
        bool is_rewritten =
            i - from < save->count && save->entries[i - from].term == stored_term(disk, i);
        bool may_be_overwritten = may_conflict && oracle->commits[i].term > term;
        if (stored_term(committed, i) == stored_term(disk, i) && !is_rewritten &&
            !may_be_overwritten)
            ORACLE_REPORT(oracle, DELETES_COMMITTED, .peer = id, .entry = name_index(disk, i),
                          .term = disk->term, .other_term = oracle->commits[i].term);
    }

    check_acknowledged_entries(oracle, id, save);
    disk->count = MIN_OF(disk->count, from - 1);
}

void oracle_write(struct oracle *oracle, uint32_t id, const struct disk_save *save)
{
    CHECK(id >= 1);
    CHECK(id <= oracle->slots);

    struct disk_contents *disk = &oracle->disks[id];
    uint64_t term = disk->term;
    if (save->skip_sync) disk_contents_save_undo(disk, save);
    else disk_contents_sync(disk);
    if (save->has_term_and_vote) write_vote(oracle, id, save);
    if (save->truncate_from != 0) truncate_log(oracle, id, save, term);
    if (save->count > 0 && save->first_index != disk->count + 1)
        ORACLE_REPORT(oracle, STORES_PAST_END, .peer = id, .index = save->first_index,
                      .last_index = disk->count);
    for (uint32_t i = 0; i < save->count; i++) {
        disk_contents_append(disk, &oracle->entry_pool, &save->entries[i]);
        check_log_matching(oracle, id, (struct entry_id){ save->entries[i].term, disk->count },
                           disk->log[disk->count - 1].prefix_hash);
    }
}

/* The entries need not be the leader's: a former leader may report its own last entry together with
 * its new role. */
void oracle_note_received(struct oracle *oracle, uint32_t id)
{
    const struct disk_contents *disk = &oracle->disks[id];
    const struct disk_contents *leader = &oracle->disks[oracle->newest_leader];
    struct entry_id last = entry_at(disk, disk->count);

    bool follows = disk->term == oracle->newest_term && id != oracle->newest_leader;
    if (follows && has_entry(leader, last)) oracle->followers[id].received = last;
}

/* Replace the log of a disk with the committed entries up to `index`. */
static void restore_log(struct oracle *oracle, struct disk_contents *disk, uint64_t index)
{
    CHECK(index <= oracle->committed.count);
    disk_contents_sync(disk);
    for (disk->count = 0; disk->count < index; disk->count++) {
        disk->log = array_reserve(disk->log, &disk->capacity, disk->count, sizeof(*disk->log));
        disk->log[disk->count] = oracle->committed.log[disk->count];
    }
}

void oracle_write_snapshot(struct oracle *oracle, uint32_t id, const struct snapshot_id *snapshot,
                           uint64_t content)
{
    struct disk_contents *disk = &oracle->disks[id];
    uint64_t index = snapshot->last.index;
    if (index > oracle->committed.count) {
        ORACLE_REPORT(oracle, SNAPSHOT_UNCOMMITTED, .peer = id, .index = index,
                      .other_index = oracle->committed.count);
        return;
    }
    struct commit *commit = &oracle->commits[index];
    if (commit->snapshot_hash == 0) commit->snapshot_hash = content;
    uint64_t term = stored_term(&oracle->committed, index);
    if (snapshot->last.term != term || snapshot->hash != commit->state_hash ||
        commit->snapshot_hash != content)
        ORACLE_REPORT(oracle, WRONG_SNAPSHOT, .peer = id, .index = index,
                      .term = snapshot->last.term);
    if (index > disk->count || stored_term(disk, index) != term) restore_log(oracle, disk, index);
}

/* ---- messages ---- */

static void check_leader(struct oracle *oracle, const struct frame *frame)
{
    oracle->leaders = array_reserve(oracle->leaders, &oracle->leader_capacity, frame->term, 1);
    uint8_t *leader = &oracle->leaders[frame->term];
    if (*leader == 0) *leader = frame->from;
    if (*leader != frame->from)
        ORACLE_REPORT(oracle, TWO_LEADERS, .peer = *leader, .other = frame->from,
                      .term = frame->term);
}

static void check_vote(struct oracle *oracle, const struct frame *frame, uint32_t candidate)
{
    const struct disk_contents *disk = &oracle->disks[frame->from];
    struct votes *votes = &oracle->votes[frame->from];
    votes->candidate = array_reserve(votes->candidate, &votes->capacity, frame->term, 1);
    if (votes->candidate[frame->term] == 0) votes->candidate[frame->term] = (uint8_t)candidate;
    if (votes->candidate[frame->term] != candidate)
        ORACLE_REPORT(oracle, VOTED_TWICE, .peer = frame->from, .term = frame->term,
                      .vote = votes->candidate[frame->term], .other_vote = candidate);
    if (disk->term != frame->term) return;
    if (disk->voted_for != candidate)
        ORACLE_REPORT(oracle, VOTE_NOT_STORED, .peer = frame->from, .term = frame->term,
                      .vote = candidate, .other_vote = disk->voted_for);
    else if (disk->unsynced_vote)
        ORACLE_REPORT(oracle, VOTE_NOT_SYNCED, .peer = frame->from, .term = frame->term,
                      .vote = candidate);
}

void oracle_check_acceptance(struct oracle *oracle, const struct peer_status *peer,
                             const struct frame *reply)
{
    struct entry_id prev = reply->raft.prev;
    uint64_t term = log_term(&peer->log, prev.index);
    bool is_comparable = term != 0 && peer->term == reply->term;
    if (is_comparable && term != prev.term)
        ORACLE_REPORT(oracle, ACCEPTS_MISMATCH, .peer = peer->self, .index = prev.index,
                      .term = prev.term, .other_term = term);
}

static void check_acknowledgment(struct oracle *oracle, const struct frame *frame)
{
    const struct disk_contents *disk = &oracle->disks[frame->from];
    /* a newer leader may have replaced the acknowledged entries */
    if (disk->term > frame->term) return;
    uint64_t match = frame->raft.match_index;
    struct entry_id prev = frame->raft.prev;
    if (match > disk->count)
        ORACLE_REPORT(oracle, LOG_NOT_STORED, .peer = frame->from, .index = match,
                      .last_index = disk->count);
    if (stored_term(disk, prev.index) != prev.term)
        ORACLE_REPORT(oracle, OTHER_LOG_STORED, .peer = frame->from, .index = prev.index,
                      .term = prev.term, .entry = name_index(disk, prev.index));
    if (match >= disk->unsynced_from)
        ORACLE_REPORT(oracle, LOG_NOT_SYNCED, .peer = frame->from, .index = match,
                      .other_index = disk->unsynced_from);
}

/* Record pre-votes and TimeoutNow. Only the latter allows a candidate to claim a transfer. */
static void check_permissions(struct oracle *oracle, const struct frame *frame)
{
    struct votes *sender = &oracle->votes[frame->from], *receiver = &oracle->votes[frame->to];
    if (frame->kind == MESSAGE_PRE_VOTE_REPLY && frame->flag)
        sender->pre_vote_term[frame->to] = MAX_OF(sender->pre_vote_term[frame->to], frame->term);
    if (frame->kind == MESSAGE_TIMEOUT_NOW)
        receiver->take_over_term = MAX_OF(receiver->take_over_term, frame->term);

    bool claims_transfer = frame->kind == MESSAGE_VOTE_REQUEST && frame->flag;
    if (claims_transfer && frame->term > sender->take_over_term + 1)
        ORACLE_REPORT(oracle, TRANSFER_NOT_REQUESTED, .peer = frame->from, .term = frame->term);
}

/* Return true if a node's message is a positive reply of this kind, or is not recognized. */
static bool may_grant(const struct frame *frame, enum message_kind kind)
{
    return frame->node.kind == MESSAGE_NODE || (frame->node.kind == kind && frame->node.granted);
}

static void note_acknowledgment(struct oracle *oracle, uint32_t id)
{
    const struct disk_contents *disk = &oracle->disks[id];
    struct follower_log *log = &oracle->followers[id];
    if (disk->term == oracle->newest_term && has_entry(disk, log->received))
        log->acknowledged = entry_at(disk, MIN_OF(log->received.index, last_synced_index(disk)));
}

static struct own_candidacy *candidacy_in(struct votes *votes, uint64_t term)
{
    return &votes->candidacies[term % COUNT(votes->candidacies)];
}

/* A crash may shorten the candidate's log while its requests are on their way. */
static void note_candidacy(struct oracle *oracle, uint32_t id)
{
    const struct disk_contents *disk = &oracle->disks[id];
    struct own_candidacy *candidacy = candidacy_in(&oracle->votes[id], disk->term);
    if (candidacy->term != disk->term || disk->count > candidacy->end.index)
        *candidacy = (struct own_candidacy){ disk->term, entry_at(disk, disk->count) };
}

/* A vote goes only to a candidate whose log is up to date [R §5.4.1]. Otherwise (OR2), the voter's
 * last entry is committed with its acknowledgment, and the candidate wins and overwrites it.
 *
 * A reported vote alone proves nothing: some programs store the sender of any newer term, or their
 * leader, as their vote. So we judge the reply, and only while the term has no leader. */
static void check_voted_log(struct oracle *oracle, uint32_t id, uint32_t candidate)
{
    const struct disk_contents *disk = &oracle->disks[id];
    const struct own_candidacy *candidacy = candidacy_in(&oracle->votes[candidate], disk->term);
    bool is_open = oracle->newest_term != 0 && oracle->newest_term < disk->term;
    if (!is_open || disk->voted_for != candidate || candidacy->term != disk->term) return;

    /* a write that ends after the vote can no longer be acknowledged in its term */
    if (oracle->votes[id].granted_term == disk->term) return;
    oracle->votes[id].granted_term = disk->term;

    struct entry_id own = entry_at(disk, last_synced_index(disk)), theirs = candidacy->end;
    bool is_term_unknown = theirs.term == 0 && theirs.index != 0;
    if (log_end_is_newer(own, theirs) && !is_term_unknown)
        ORACLE_REPORT(oracle, VOTES_FOR_OLDER_LOG, .peer = id, .other = candidate,
                      .term = disk->term, .entry = name_index(disk, own.index),
                      .other_index = theirs.index, .other_term = theirs.term);
}

static void check_node_message(struct oracle *oracle, const struct frame *frame)
{
    CHECK(frame->to <= oracle->slots);
    if (oracle->disks[frame->from].voted_for == frame->from) note_candidacy(oracle, frame->from);
    if (frame->node.is_pre_vote) return; /* it promises nothing */

    /* if we can recognize a node's votes, its other messages are not votes */
    struct votes *votes = &oracle->votes[frame->from];
    bool is_vote_reply = frame->node.kind == MESSAGE_VOTE_REPLY;
    votes->has_known_replies |= is_vote_reply;
    if (may_grant(frame, MESSAGE_VOTE_REPLY) && (is_vote_reply || !votes->has_known_replies))
        check_voted_log(oracle, frame->from, frame->to);

    if (may_grant(frame, MESSAGE_APPEND_REPLY)) note_acknowledgment(oracle, frame->from);
}

void oracle_check_sent(struct oracle *oracle, const struct frame *frame)
{
    CHECK(frame->from <= oracle->slots);
    if (frame->kind == MESSAGE_NODE) check_node_message(oracle, frame);
    if (!message_is_raft(frame->kind)) return;
    check_permissions(oracle, frame);
    if (message_has_proposed_term(frame->kind, frame->flag)) return;

    if (frame->term > oracle->disks[frame->from].term)
        ORACLE_REPORT(oracle, TERM_NOT_STORED, .peer = frame->from, .term = frame->term,
                      .other_term = oracle->disks[frame->from].term);
    if (frame->kind == MESSAGE_APPEND_REQUEST || frame->kind == MESSAGE_SNAPSHOT_REQUEST)
        check_leader(oracle, frame);
    if (frame->kind == MESSAGE_VOTE_REQUEST) check_vote(oracle, frame, frame->from);
    if (frame->kind == MESSAGE_VOTE_REPLY && frame->flag) check_vote(oracle, frame, frame->to);
    if (frame->kind == MESSAGE_APPEND_REPLY && frame->flag) check_acknowledgment(oracle, frame);
}

/* [R §5.4] "if a log entry is committed in a given term, then that entry will be present in the
 * logs of the leaders for all higher-numbered terms". Because of Log Matching, a leader that has
 * the last committed entry has all of them. */
static void check_leader_completeness(struct oracle *oracle, const struct trace_event *event)
{
    const struct disk_contents *committed = &oracle->committed, *disk = &oracle->disks[event->self];
    if (event->kind != TRACE_BECAME_LEADER) return;
    oracle->newest_term = MAX_OF(oracle->newest_term, event->term);
    if (event->term == oracle->newest_term) oracle->newest_leader = event->self;

    /* a node's events precede its write, so rely on check/safety/safety.h if the disk lags
     * behind */
    if (!program_has(oracle->program, SHOWS_ALL_STATE) &&
        stored_term(disk, event->leader_last_index) != event->leader_last_term)
        return;

    uint64_t last = committed->count;
    while (last > 0 && oracle->commits[last].term >= event->term) last--;
    uint64_t term = stored_term(committed, last);
    if (last > 0 && stored_term(disk, last) != term)
        ORACLE_REPORT(oracle, WINNER_LACKS_ENTRY, .peer = event->self, .term = event->term,
                      .entry = name_index(disk, last), .other_entry = name_index(committed, last),
                      .other_term = oracle->commits[last].term);
}

/* From now on, followers may delete the entries that the winner lacks. If the copy of its disk lags
 * behind, they may delete any. */
static void release_conflicts(struct oracle *oracle, const struct trace_event *election)
{
    const struct disk_contents *leader = &oracle->disks[election->self];
    struct entry_id end = { election->leader_last_term, election->leader_last_index };

    for (uint32_t id = 1; id <= oracle->slots; id++) {
        const struct disk_contents *disk = &oracle->disks[id];
        struct follower_log *log = &oracle->followers[id];
        bool are_known = has_entry(leader, end) && has_entry(disk, log->acknowledged);

        uint64_t shared = are_known ? MIN_OF(log->acknowledged.index, end.index) : 0;
        while (stored_term(disk, shared) != stored_term(leader, shared)) shared--;
        *log = (struct follower_log){ .acknowledged = entry_at(disk, shared) };
    }
}

/* Check that a vote or pre-vote was really sent. */
static void check_counted_vote(struct oracle *oracle, const struct trace_event *event)
{
    bool is_counted = event->kind == TRACE_VOTE_COUNTED || event->kind == TRACE_PRE_VOTE_COUNTED;
    if (!is_counted || event->other == event->self ||
        !program_has(oracle->program, SHOWS_ALL_STATE))
        return;

    const struct votes *votes = &oracle->votes[event->other];
    uint64_t term = event->vote_term;
    bool has_voted = term < votes->capacity && votes->candidate[term] == event->self;
    if (event->kind == TRACE_VOTE_COUNTED && !has_voted)
        ORACLE_REPORT(oracle, VOTE_NOT_CAST, .peer = event->self, .other = event->other,
                      .term = term);
    if (event->kind == TRACE_PRE_VOTE_COUNTED && votes->pre_vote_term[event->self] < term)
        ORACLE_REPORT(oracle, PRE_VOTE_NOT_CAST, .peer = event->self, .other = event->other,
                      .term = term);
}

/* Report each of `peers` that lacks the leader's entry at `index`. */
static void check_caught_up(struct oracle *oracle, const struct trace_event *event, peer_set peers,
                            uint64_t index, enum violation_reason reason)
{
    const struct disk_contents *leader = &oracle->disks[event->self];
    for (uint32_t id = 1; id <= oracle->slots; id++) {
        const struct disk_contents *disk = &oracle->disks[id];
        bool may_be_replaced = MAX_OF(disk->term, leader->term) > event->term;
        if (!peer_in(peers, id) || may_be_replaced) continue;

        if (stored_term(disk, index) != stored_term(leader, index))
            oracle_report(oracle, &(struct violation){ .reason = reason,
                                                       .peer = event->self,
                                                       .other = id,
                                                       .term = event->term,
                                                       .entry = name_index(leader, index) });
    }
}

static struct configuration configuration_at(const struct oracle *oracle,
                                             const struct disk_contents *disk, uint64_t index)
{
    struct configuration configuration = oracle->initial;
    stored_configuration(disk, index, &configuration);
    return configuration;
}

/* [T §4.2.1] A learner that has caught up has at least the previous configuration. */
static void check_promotion(struct oracle *oracle, const struct trace_event *event)
{
    if (event->kind != TRACE_CONFIGURED || event->extra != CONFIGURATION_PROPOSED) return;

    const struct disk_contents *disk = &oracle->disks[event->self];
    struct configuration to = trace_configuration(event);
    struct configuration from = configuration_at(oracle, disk, MIN_OF(to.index - 1, disk->count));
    check_caught_up(oracle, event, to.voters & ~from.voters, from.index,
                    VIOLATION_NEW_VOTER_BEHIND);
}

/* [T §3.10] The target needs the whole log. A removed leader does not wait for that. */
static void check_transfer_target(struct oracle *oracle, const struct trace_event *event)
{
    if (event->kind != TRACE_TIMEOUT_NOW_SENT) return;

    const struct disk_contents *disk = &oracle->disks[event->self];
    if (peer_in(configuration_at(oracle, disk, disk->count).voters, event->self))
        check_caught_up(oracle, event, peer_bit(event->other), disk->count,
                        VIOLATION_TRANSFER_TARGET_BEHIND);
}

static void check_transfer_outcome(struct oracle *oracle, const struct trace_event *event)
{
    bool is_transfer = event->kind == TRACE_CHANGE && event->change_kind == CHANGE_TRANSFER;
    if (!is_transfer || event->extra != CHANGE_DONE) return;

    uint32_t leader =
        event->term < oracle->leader_capacity ? oracle->leaders[event->term] : PEER_NONE;
    if (!peer_in(event->change_peers, leader))
        ORACLE_REPORT(oracle, TRANSFER_DONE_EARLY, .peer = event->self, .term = event->term);
}

void oracle_check_event(struct oracle *oracle, const struct trace_event *event)
{
    struct violation violation;
    bool is_violated = safety_check_event(oracle->safety, event, &violation);

    /* a missing quorum explains why a leader lacks entries */
    bool lacks_votes = is_violated && violation.reason == VIOLATION_TOO_FEW_VOTES;
    if (lacks_votes && !oracle->reports_only_harm) oracle_report(oracle, &violation);

    check_leader_completeness(oracle, event);
    if (event->kind == TRACE_BECAME_LEADER) release_conflicts(oracle, event);
    if (oracle->reports_only_harm) return;

    if (is_violated) oracle_report(oracle, &violation);
    check_counted_vote(oracle, event);
    if (!program_has(oracle->program, SHOWS_ALL_STATE)) return;

    check_promotion(oracle, event);
    check_transfer_target(oracle, event);
    check_transfer_outcome(oracle, event);
}

/* ---- configurations ---- */

static bool is_same_configuration(const struct configuration *a, const struct configuration *b)
{
    return a->index == b->index && configuration_has_same_sets(a, b);
}

void oracle_note_configuration(struct oracle *oracle, uint32_t id,
                               const struct configuration *configuration)
{
    if (is_same_configuration(&oracle->in_use[id], configuration)) return;

    oracle->proposals = array_reserve(oracle->proposals, &oracle->proposal_capacity,
                                      oracle->proposal_count, sizeof(*oracle->proposals));
    oracle->proposals[oracle->proposal_count++] = oracle->in_use[id] = *configuration;
}

void oracle_check_configuration(struct oracle *oracle, const struct peer_status *peer)
{
    const struct disk_contents *disk = &oracle->disks[peer->self];
    struct entry_id last = log_last(&peer->log);
    if (last.index > disk->count || stored_term(disk, last.index) != last.term) return;

    struct configuration stored = configuration_at(oracle, disk, last.index);
    if (is_same_configuration(&peer->configuration, &stored)) return;

    struct violation violation = VIOLATION(
        WRONG_CONFIGURATION, .peer = peer->self, .term = peer->term, .index = stored.index,
        .configuration = peer->configuration, .other_configuration = stored);
    bool is_from_snapshot = stored.index != 0 && stored.index < peer->log.first_index &&
                            peer->configuration.index <= stored.index;
    if (is_from_snapshot) violation.reason = VIOLATION_SNAPSHOT_CONFIGURATION;
    oracle_report(oracle, &violation);
}

/* The configuration is a function of the log [T §4.1], so equal logs mean equal voters. Otherwise
 * (OR2), one more change leaves the node with a majority that misses the others' majority, and
 * both elect a leader. */
void oracle_check_node_configuration(struct oracle *oracle, const struct peer_status *peer)
{
    const struct configuration *used = &peer->configuration;
    struct entry_id last = entry_at(&oracle->disks[peer->self], oracle->disks[peer->self].count);
    struct known_entry *known = NULL;
    HASH_FIND(hh, oracle->known_entries, &last, sizeof(last), known);
    if (known == NULL || used->index > last.index) return;

    if (known->configured_peer == PEER_NONE) {
        known->configured_peer = peer->self;
        known->configuration = *used;
    }

    /* a node that joins need not know the initial voters, because no entry has them */
    bool is_initial = used->index == 0 && known->configuration.index == 0;
    if (is_initial || quorum_is_unchanged(used, &known->configuration)) return;

    struct violation violation = VIOLATION(
        VOTERS_DIFFER, .peer = peer->self, .term = peer->term, .other = known->configured_peer,
        .index = last.index, .configuration = *used, .other_configuration = known->configuration);
    safety_name_declaration(oracle->safety, &violation);
    oracle_report(oracle, &violation);
}

static bool can_commit(const struct oracle *oracle, const struct configuration *configuration,
                       peer_set set)
{
    return quorum_can_commit(configuration, set, safety_has_half_commits(oracle->safety));
}

/* Return true if `set` is a quorum in another configuration that may have committed `index`. The
 * oracle learns of a commit only after the turn; check/safety/safety.h knows the exact moment. */
static bool is_other_quorum(const struct oracle *oracle, const struct peer_status *peer,
                            uint64_t index, peer_set set)
{
    /* a node may report a commit together with the configuration that results from it */
    if (!program_has(oracle->program, SHOWS_ALL_STATE))
        return can_commit(oracle, &oracle->in_use[peer->self], set) ||
               can_commit(oracle, &oracle->in_use[peer->leader], set);

    /* a configuration also decides about the uncommitted entries before it [T §4.1] */
    if (peer->configuration.index > index && can_commit(oracle, &peer->configuration, set))
        return true;
    for (uint64_t i = oracle->proposal_count; i-- > 0;)
        if (oracle->proposals[i].index > index && can_commit(oracle, &oracle->proposals[i], set))
            return true;
    return false;
}

/* ---- commits ---- */

/* If the newest leader has a higher term, check that it also has the entry. */
static void check_newest_leader(struct oracle *oracle, const struct peer_status *peer,
                                uint64_t index, uint64_t term)
{
    uint64_t newest = oracle->newest_term;
    uint32_t leader = newest < oracle->leader_capacity ? oracle->leaders[newest] : 0;
    if (leader == 0 || newest <= peer->term) return;
    /* this peer has moved on to a later term, so another leader may have changed its log */
    if (oracle->disks[leader].term != newest) return;
    if (stored_term(&oracle->disks[leader], index) == term) return;
    ORACLE_REPORT(oracle, LEADER_LACKS_ENTRY, .peer = peer->self,
                  .entry = name_index(&oracle->committed, index), .other = leader, .term = newest,
                  .other_entry = name_index(&oracle->disks[leader], index));
}

/* Return true if a user's node may commit without a quorum: libraries start with committed entries
 * that describe the cluster. Only an election ends this phase. */
static bool is_bootstrapping(const struct oracle *oracle)
{
    return !program_has(oracle->program, SHOWS_ALL_STATE) &&
           (oracle->newest_term == 0 || oracle->known_entries == NULL);
}

/* Record that `index` is committed; `peer` is the first peer to commit it. Check that a
 * majority has the entry on disk, and apply the entry to the model. */
static void commit_entry(struct oracle *oracle, const struct peer_status *peer, uint64_t index,
                         uint64_t term)
{
    CHECK(index == oracle->committed.count + 1);

    uint32_t id = peer->self, holder = id;
    peer_set stored_on = 0;
    for (uint32_t i = 1; i <= oracle->slots; i++) {
        if (index > oracle->disks[i].count || stored_term(&oracle->disks[i], index) != term)
            continue;
        if (index >= oracle->disks[i].unsynced_from && !is_bootstrapping(oracle)) continue;
        holder = i;
        stored_on |= peer_bit(i);
    }

    struct configuration configuration = peer->configuration;
    if (stored_on != 0 && program_has(oracle->program, SHOWS_ALL_STATE))
        configuration = configuration_at(oracle, &oracle->disks[holder], index);
    bool needs_quorum = stored_on == 0 || !is_bootstrapping(oracle);
    if (needs_quorum && !can_commit(oracle, &configuration, stored_on) &&
        !is_other_quorum(oracle, peer, index, stored_on)) {
        struct violation violation =
            VIOLATION(TOO_FEW_DISKS, .peer = id, .index = index, .term = term);
        quorum_explain_commit(&violation, &configuration, stored_on,
                              safety_has_half_commits(oracle->safety));
        safety_name_declaration(oracle->safety, &violation);
        if (stored_on == 0) halt(oracle, &violation); /* the entry is unknown */
        else oracle_report(oracle, &violation);
        if (oracle->violated) return;
    }

    struct disk_contents *committed = &oracle->committed, *disk = &oracle->disks[holder];
    const struct entry *entry = &disk->log[index - 1].entry;
    disk_contents_append(committed, &oracle->entry_pool, entry);
    if (disk->log[index - 1].prefix_hash != committed->log[index - 1].prefix_hash) {
        uint64_t differs = first_difference(committed, disk);
        ORACLE_REPORT(oracle, COMMITS_WRONG_PREFIX, .peer = id, .index = index, .term = term,
                      .other = holder, .entry = name_index(disk, differs),
                      .other_entry = name_index(committed, differs),
                      .other_term = oracle->commits[differs].term);
    }
    check_newest_leader(oracle, peer, index, term);
    struct kv_command command;
    if (!command_outcomes_commit(&oracle->outcomes, entry, &command))
        ORACLE_REPORT(oracle, COMMITS_FAILED_COMMAND, .client = command.client,
                      .command = command.sequence, .entry = entry_name(index, entry));
    oracle->commits =
        array_reserve(oracle->commits, &oracle->commit_capacity, index, sizeof(*oracle->commits));
    oracle->commits[index].term = peer->term;
    oracle->commits[index].state_hash =
        oracle->commits[index - 1].state_hash + entry_hash(index, entry);
}

/* Return a disk whose log has this entry, or NULL. If the term is unknown, prefer the highest. */
static const struct disk_contents *find_holder(const struct oracle *oracle, struct entry_id id)
{
    const struct disk_contents *found = NULL;
    for (uint32_t i = 1; i <= oracle->slots; i++) {
        const struct disk_contents *disk = &oracle->disks[i];
        uint64_t term = stored_term(disk, id.index);
        if (disk->count < id.index || (id.term != 0 && term != id.term)) continue;
        if (found == NULL || term > stored_term(found, id.index)) found = disk;
    }
    return found;
}

/* A snapshot claims that its entries are committed, even if no node has reported that. */
static void commit_snapshot(struct oracle *oracle, const struct peer_status *peer,
                            struct entry_id last)
{
    struct disk_contents *own = &oracle->disks[peer->self];
    const struct disk_contents *holder = find_holder(oracle, last);
    if (holder == NULL && (is_bootstrapping(oracle) ||
                           can_commit(oracle, &peer->configuration, peer_bit(peer->self)))) {
        const struct entry unknown = { .term = last.term, .kind = ENTRY_TEXT };
        restore_log(oracle, own, oracle->committed.count);
        while (own->count < last.index) disk_contents_append(own, &oracle->entry_pool, &unknown);
        holder = own;
    }

    while (holder != NULL && oracle->committed.count < last.index && !oracle->violated) {
        uint64_t index = oracle->committed.count + 1;
        commit_entry(oracle, peer, index, stored_term(holder, index));
    }
}

void oracle_write_node_snapshot(struct oracle *oracle, const struct peer_status *peer,
                                struct entry_id last)
{
    if (last.index > oracle->committed.count) commit_snapshot(oracle, peer, last);
    if (last.term == 0) last.term = stored_term(&oracle->committed, last.index);

    struct snapshot_id id = { .last = last };
    if (last.index <= oracle->committed.count) id.hash = oracle->commits[last.index].state_hash;
    oracle_write_snapshot(oracle, peer->self, &id, 0);
}

void oracle_check_commits(struct oracle *oracle, const struct peer_status *peer, uint64_t before)
{
    uint32_t id = peer->self;
    if (peer->commit_index < before)
        ORACLE_REPORT(oracle, COMMIT_DECREASED, .peer = id, .index = before,
                      .other_index = peer->commit_index);
    /* [R §5.4.2] "only log entries from the leader's current term are committed by counting". For a
     * user's node, check/safety/safety.h checks this. */
    uint64_t last = log_term(&peer->log, peer->commit_index);
    bool is_first_to_commit = peer->role == LEADER && peer->commit_index > before &&
                              peer->commit_index > oracle->committed.count;
    if (is_first_to_commit && last != peer->term && program_has(oracle->program, SHOWS_ALL_STATE))
        ORACLE_REPORT(oracle, COMMITS_OLD_TERM, .peer = id, .term = peer->term,
                      .index = peer->commit_index, .other_term = last);
    for (uint64_t i = before + 1; i <= peer->commit_index && !oracle->violated; i++) {
        /* a user's node may commit an entry and compact it away in the same turn */
        bool is_compacted = i < peer->log.first_index;
        if (is_compacted && i <= oracle->committed.count)
            continue; /* oracle_write_snapshot() checks compacted entries */
        uint64_t term = is_compacted ? stored_term(&oracle->disks[id], i) : log_term(&peer->log, i);
        if (i > oracle->committed.count) commit_entry(oracle, peer, i, term);
        else if (term != stored_term(&oracle->committed, i))
            ORACLE_REPORT(oracle, COMMITS_SECOND_ENTRY, .peer = id, .term = term, .index = i,
                          .entry = name_index(&oracle->committed, i));
    }
}

/* Return the peers whose disks have this entry. */
static peer_set holders_of(const struct oracle *oracle, struct entry_id entry)
{
    peer_set holders = 0;
    for (uint32_t id = 1; id <= oracle->slots; id++)
        if (stored_term(&oracle->disks[id], entry.index) == entry.term) holders |= peer_bit(id);
    return holders;
}

/* A leader may commit an entry of an older term once it can know that every voter has it, or that a
 * quorum has an entry of its own term [R §5.4.2]. check/safety/safety.h checks this too (Y8), but
 * it sees neither the messages nor whole logs. */
static void check_old_commit(struct oracle *oracle, const struct peer_status *peer,
                             struct entry_id old, struct reported_commit reported)
{
    peer_set have_old = holders_of(oracle, old) & ~reported.behind &
                        knowledge_holders(oracle->knowledge, peer->self, old);
    if ((configuration_voters(&peer->configuration) & ~have_old) == 0) return;

    struct entry_id own = { peer->term, old.index + 1 };
    const struct disk_contents *disk = &oracle->disks[peer->self];
    while (own.index < disk->count && stored_term(disk, own.index) < own.term) own.index++;

    peer_set have_own = holders_of(oracle, own);
    if (!reported.has_counted && !can_commit(oracle, &peer->configuration, have_own)) return;

    have_own &= knowledge_holders(oracle->knowledge, peer->self, own) & ~reported.unmatched;
    if (!can_commit(oracle, &peer->configuration, have_own))
        ORACLE_REPORT(oracle, COMMITS_OLD_TERM, .peer = peer->self, .term = peer->term,
                      .index = old.index, .other_term = old.term);
}

void oracle_check_knowledge(struct oracle *oracle, const struct peer_status *peer,
                            struct reported_commit reported)
{
    /* otherwise, the quorum may belong to a configuration that this report does not show */
    uint64_t index = peer->commit_index, term = stored_term(&oracle->committed, index);
    bool has_counted = peer->role == LEADER && !is_bootstrapping(oracle);
    if (!has_counted || !is_same_configuration(&oracle->in_use[peer->self], &peer->configuration))
        return;

    if (term != peer->term) {
        check_old_commit(oracle, peer, (struct entry_id){ term, index }, reported);
        return;
    }

    peer_set known =
        knowledge_holders(oracle->knowledge, peer->self, (struct entry_id){ term, index });
    if (can_commit(oracle, &peer->configuration, known)) return;

    struct violation violation =
        VIOLATION(TOO_FEW_HEARD, .peer = peer->self, .index = index, .term = term);
    quorum_explain_commit(&violation, &peer->configuration, known,
                          safety_has_half_commits(oracle->safety));
    safety_name_declaration(oracle->safety, &violation);
    oracle_report(oracle, &violation);
}

void oracle_check_state(struct oracle *oracle, const struct peer_status *peer)
{
    if (oracle->violated || peer->last_applied == 0) return;
    uint64_t index = peer->last_applied;
    if (index > peer->commit_index)
        ORACLE_REPORT(oracle, APPLIES_UNCOMMITTED, .peer = peer->self, .index = index,
                      .other_index = peer->commit_index);
    else if (peer->state_hash != oracle->commits[index].state_hash)
        ORACLE_REPORT(oracle, WRONG_STATE, .peer = peer->self,
                      .entry = name_index(&oracle->committed, index), .hash = peer->state_hash,
                      .other_hash = oracle->commits[index].state_hash);
}

void oracle_check_match(struct oracle *oracle, const struct peer_status *leader, uint32_t id,
                        uint64_t match, uint64_t before)
{
    uint64_t term = log_term(&leader->log, match);
    const struct disk_contents *disk = &oracle->disks[id];
    /* the leader no longer has this entry, so its term is unknown */
    if (match + 1 < leader->log.first_index) return;
    if (match < before)
        ORACLE_REPORT(oracle, MATCH_DECREASED, .peer = leader->self, .term = leader->term,
                      .other = id, .index = before, .other_index = match);
    /* a newer leader may have replaced the follower's entry */
    if (disk->term > leader->term) return;
    if (stored_term(disk, match) != term)
        ORACLE_REPORT(oracle, MATCH_WRONG, .peer = leader->self, .other = id, .index = match,
                      .term = term, .entry = name_index(disk, match));
}

/* If the match index is false (OR2), the leader counts it, commits an entry that only a minority
 * has, and the next leader overwrites that entry. Only uncommitted entries of the leader's own term
 * are counted [R §5.4.2], so a leader may well begin with its commit index or its last index. */
void oracle_check_node_match(struct oracle *oracle, const struct trace_event *event)
{
    CHECK(event->kind == TRACE_FOLLOWER_INDEXES);
    CHECK(event->other <= oracle->slots);

    const struct disk_contents *own = &oracle->disks[event->self];
    const struct disk_contents *disk = &oracle->disks[event->other];
    struct entry_id claimed = { event->term, event->match_index };
    bool is_past_end = claimed.index > own->count;
    bool may_count =
        claimed.index > oracle->committed.count && (is_past_end || has_entry(own, claimed));
    bool may_be_replaced = disk->term > event->term;
    if (!may_count || may_be_replaced || has_entry(disk, claimed)) return;

    struct violation violation = VIOLATION(
        MATCH_WRONG, .peer = event->self, .other = event->other, .index = claimed.index,
        .term = event->term, .entry = name_index(disk, claimed.index), .last_index = own->count);
    if (is_past_end) violation.reason = VIOLATION_MATCH_PAST_END;
    oracle_report(oracle, &violation);
}

/* Return the index of a client's command in the committed log, or 0 if it is not there. */
static uint64_t find_command(const struct oracle *oracle, uint64_t session, uint64_t sequence)
{
    struct kv_command command;
    for (uint64_t index = oracle->committed.count; index > 0; index--) {
        const struct entry *entry = &oracle->committed.log[index - 1].entry;
        if (entry->kind != ENTRY_COMMAND) continue;
        if (kv_decode(entry->data, entry->bytes, &command) != ERR_OK) continue;
        if (command.client == session && command.sequence == sequence) return index;
    }
    return 0;
}

void oracle_check_read(struct oracle *oracle, uint32_t id, uint64_t applied, uint64_t committed)
{
    if (applied < committed)
        ORACLE_REPORT(oracle, STALE_READ, .peer = id, .other_index = applied,
                      .entry = name_index(&oracle->committed, committed));
}

void oracle_check_success(struct oracle *oracle, uint64_t session, uint64_t sequence)
{
    if (!command_outcomes_is_committed(&oracle->outcomes, session, sequence))
        ORACLE_REPORT(oracle, WRITE_LOST, .client = session, .command = sequence,
                      .index = oracle->committed.count);
}

void oracle_check_failure(struct oracle *oracle, uint64_t session, uint64_t sequence)
{
    if (!command_outcomes_refuse(&oracle->outcomes, session, sequence))
        ORACLE_REPORT(oracle, FAILS_COMMITTED_COMMAND, .client = session, .command = sequence,
                      .entry =
                          name_index(&oracle->committed, find_command(oracle, session, sequence)));
}

void oracle_check_applied(struct oracle *oracle, uint32_t id, uint64_t index,
                          const struct entry *entries, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++, index++) {
        const struct entry *reported = &entries[i], *ours = NULL;
        /* oracle_write_snapshot() checks snapshots */
        if (reported->kind == ENTRY_SNAPSHOT) continue;
        if (index <= oracle->committed.count) ours = &oracle->committed.log[index - 1].entry;
        bool has_same_header = ours != NULL && reported->term == ours->term &&
                               reported->kind == ours->kind && reported->bytes == ours->bytes;
        if (!has_same_header || memcmp(reported->data, ours->data, reported->bytes) != 0)
            ORACLE_REPORT(oracle, APPLIES_WRONG_ENTRY, .peer = id,
                          .entry = entry_name(index, reported),
                          .other_entry = name_index(&oracle->committed, index));
    }
}

/* sim/oracle.c - the simulator's safety checker. It checks each safety rule as soon as it has the
 * necessary information. */
#include "sim/oracle.h"

#include "base/hash_table.h"
#include "base/text.h"
#include "check/describe_entry.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct known_entry {
    struct entry_id id;
    uint64_t prefix_hash;
    uint32_t peer; /* the first peer that stored the entry */
    struct entry entry;
    UT_hash_handle hh;
};

void oracle_open(struct oracle *oracle, uint32_t peers)
{
    memset(oracle, 0, sizeof(*oracle));
    oracle->peers = peers;
    oracle->safety = safety_new();
    oracle->disks = xcalloc(peers + 1u, sizeof(*oracle->disks));
    oracle->votes = xcalloc(peers + 1u, sizeof(*oracle->votes));
    CHECK(oracle->safety != NULL);
    for (uint32_t id = 0; id <= peers; id++) disk_contents_init(&oracle->disks[id]);
    oracle->commits = array_reserve(NULL, &oracle->commit_capacity, 0, sizeof(*oracle->commits));
}

void oracle_close(struct oracle *oracle)
{
    HASH_FREE(oracle->known_entries);
    for (uint32_t id = 0; id <= oracle->peers; id++) {
        disk_contents_free(&oracle->disks[id]);
        free(oracle->votes[id].candidate);
    }
    free(oracle->disks);
    free(oracle->votes);
    command_outcomes_free(&oracle->outcomes);
    free(oracle->leaders);
    disk_contents_free(&oracle->committed);
    entry_pool_free(&oracle->entry_pool);
    free(oracle->commits);
    safety_free(oracle->safety);
    memset(oracle, 0, sizeof(*oracle));
}

static bool is_harm(const char *invariant)
{
    return strcmp(invariant, "ES") == 0 || strcmp(invariant, "SM") == 0 ||
           strcmp(invariant, "X1") == 0 || strcmp(invariant, FAILURE_AK) == 0;
}

void oracle_report(struct oracle *oracle, const char *invariant, const char *format, ...)
{
    if (oracle->violated != NULL || (oracle->reports_only_harm && !is_harm(invariant))) return;
    va_list arguments;
    oracle->violated = invariant;
    va_start(arguments, format);
    vsnprintf(oracle->text, sizeof(oracle->text), format, arguments);
    va_end(arguments);
}

/* ---- descriptions of entries for error messages ---- */

static struct description describe_index(const struct disk_contents *disk, uint64_t index)
{
    struct description description;
    if (index >= 1 && index <= disk->count)
        return describe_entry(index, &disk->log[index - 1].entry);
    snprintf(description.text, sizeof(description.text), "no index %llu", U(index));
    return description;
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

/* Return a string such as "index 7 term 3 (put color red) was committed in term 4". */
static struct description describe_commit(const struct oracle *oracle, uint64_t index)
{
    struct description description = describe_index(&oracle->committed, index);
    size_t length = strlen(description.text);
    snprintf(description.text + length, sizeof(description.text) - length,
             " was committed in term %llu", U(oracle->commits[index].term));
    return description;
}

/* ---- disks ---- */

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
        oracle_report(oracle, "LM",
                      "peer %u has %s, and peer %u has %s, but both have index %llu term %llu", id,
                      describe_index(ours, index).text, known->peer,
                      describe_index(theirs, index).text, U(end), U(known->id.term));
    else
        oracle_report(oracle, "LM", "peer %u stores %s, but peer %u stored %s%s", id,
                      describe_index(ours, end).text, known->peer,
                      describe_entry(end, &known->entry).text,
                      still_stored ? "" : ", or had other entries before it");
}

static void check_log_matching(struct oracle *oracle, uint32_t id, struct entry_id at,
                               uint64_t prefix_hash)
{
    struct known_entry *known = NULL;
    HASH_FIND(hh, oracle->known_entries, &at, sizeof(at), known);
    if (known == NULL) {
        known = xmalloc(sizeof(*known));
        known->id = at;
        known->prefix_hash = prefix_hash;
        known->peer = id;
        known->entry = oracle->disks[id].log[at.index - 1].entry;
        HASH_ADD(hh, oracle->known_entries, id, sizeof(known->id), known);
    }
    if (known->prefix_hash != prefix_hash) report_different_logs(oracle, id, known);
}

static void write_vote(struct oracle *oracle, uint32_t id, const struct disk_save *save)
{
    struct disk_contents *disk = &oracle->disks[id];
    if (save->term < disk->term)
        oracle_report(oracle, "TM", "peer %u stores term %llu, but had stored term %llu", id,
                      U(save->term), U(disk->term));
    bool has_voted = save->term == disk->term && disk->voted_for != 0;
    if (has_voted && save->voted_for == 0)
        oracle_report(oracle, "V1",
                      "peer %u had stored a vote for %u in term %llu, but now erases it", id,
                      disk->voted_for, U(save->term));
    else if (has_voted && save->voted_for != disk->voted_for)
        oracle_report(oracle, "V1",
                      "peer %u had stored a vote for %u in term %llu, but now stores a vote for %u",
                      id, disk->voted_for, U(save->term), save->voted_for);
    disk->term = save->term;
    disk->voted_for = save->voted_for;
}

/* Truncate a peer's log, and check that the truncation is allowed. `term` is the peer's term before
 * this write. A peer may delete an entry that was committed in a later term: that commit did not
 * depend on this peer, and its current leader may not have the entry. However, the same write must
 * store other entries in its place, because a conflict is the only reason to delete an entry [R
 * §5.3]. */
static void truncate_log(struct oracle *oracle, uint32_t id, const struct disk_save *save,
                         uint64_t term)
{
    struct disk_contents *disk = &oracle->disks[id];
    const struct disk_contents *committed = &oracle->committed;
    uint64_t from = save->truncate_from;
    bool replaced = save->count > 0;
    if (from > disk->count + 1)
        oracle_report(oracle, "LM",
                      "peer %u deletes entries from index %llu, but its log ends at %llu", id,
                      U(from), U(disk->count));
    for (uint64_t i = from; i <= MIN_OF(committed->count, disk->count); i++) {
        bool is_rewritten =
            i - from < save->count && save->entries[i - from].term == stored_term(disk, i);
        bool may_be_overwritten = replaced && oracle->commits[i].term > term;
        if (stored_term(committed, i) == stored_term(disk, i) && !is_rewritten &&
            !may_be_overwritten)
            oracle_report(oracle, "CM",
                          "peer %u deletes %s in term %llu, but it was committed in term %llu", id,
                          describe_index(disk, i).text, U(disk->term), U(oracle->commits[i].term));
    }
    disk->count = MIN_OF(disk->count, from - 1);
}

void oracle_write(struct oracle *oracle, uint32_t id, const struct disk_save *save)
{
    struct disk_contents *disk = &oracle->disks[id];
    uint64_t term = disk->term;
    if (save->skip_sync) disk_contents_save_undo(disk, save);
    else disk_contents_sync(disk);
    if (save->has_term_and_vote) write_vote(oracle, id, save);
    if (save->truncate_from != 0) truncate_log(oracle, id, save, term);
    if (save->count > 0 && save->first_index != disk->count + 1)
        oracle_report(oracle, "LM", "peer %u stores index %llu, but its log ends at %llu", id,
                      U(save->first_index), U(disk->count));
    for (uint32_t i = 0; i < save->count; i++) {
        disk_contents_append(disk, &oracle->entry_pool, &save->entries[i]);
        check_log_matching(oracle, id, (struct entry_id){ save->entries[i].term, disk->count },
                           disk->log[disk->count - 1].prefix_hash);
    }
}

/* Replace the log of a disk with the committed entries up to `index`. */
static void restore_log(struct oracle *oracle, struct disk_contents *disk, uint64_t index)
{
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
        oracle_report(oracle, "SN", "peer %u has a snapshot up to %llu, but only %llu is committed",
                      id, U(index), U(oracle->committed.count));
        return;
    }
    struct commit *commit = &oracle->commits[index];
    if (commit->snapshot_hash == 0) commit->snapshot_hash = content;
    uint64_t term = stored_term(&oracle->committed, index);
    if (snapshot->last.term != term || snapshot->hash != commit->state_hash ||
        commit->snapshot_hash != content)
        oracle_report(oracle, "SN", "peer %u has a wrong snapshot up to index %llu term %llu", id,
                      U(index), U(snapshot->last.term));
    if (index > disk->count || stored_term(disk, index) != term) restore_log(oracle, disk, index);
}

/* ---- messages ---- */

static void check_leader(struct oracle *oracle, const struct frame *frame)
{
    oracle->leaders = array_reserve(oracle->leaders, &oracle->leader_capacity, frame->term, 1);
    uint8_t *leader = &oracle->leaders[frame->term];
    if (*leader == 0) *leader = frame->from;
    if (*leader != frame->from)
        oracle_report(oracle, "ES", "peer %u and peer %u both lead term %llu", *leader, frame->from,
                      U(frame->term));
}

static void check_vote(struct oracle *oracle, const struct frame *frame, uint32_t candidate)
{
    const struct disk_contents *disk = &oracle->disks[frame->from];
    struct votes *votes = &oracle->votes[frame->from];
    votes->candidate = array_reserve(votes->candidate, &votes->capacity, frame->term, 1);
    if (votes->candidate[frame->term] == 0) votes->candidate[frame->term] = (uint8_t)candidate;
    if (votes->candidate[frame->term] != candidate)
        oracle_report(oracle, "V1", "peer %u votes for %u and for %u in term %llu", frame->from,
                      votes->candidate[frame->term], candidate, U(frame->term));
    if (disk->term != frame->term) return;
    if (disk->voted_for != candidate)
        oracle_report(oracle, "PR", "peer %u votes for %u in term %llu, but its disk has %s",
                      frame->from, candidate, U(frame->term), describe_vote(disk->voted_for).text);
    else if (disk->unsynced_vote)
        oracle_report(oracle, "PR", "peer %u votes for %u in term %llu before the vote is synced",
                      frame->from, candidate, U(frame->term));
}

static void check_acknowledgment(struct oracle *oracle, const struct frame *frame)
{
    const struct disk_contents *disk = &oracle->disks[frame->from];
    /* a newer leader may have replaced the acknowledged entries */
    if (disk->term > frame->term) return;
    uint64_t match = frame->raft.match_index;
    struct entry_id prev = frame->raft.prev;
    if (match > disk->count)
        oracle_report(oracle, "PR",
                      "peer %u acknowledges its log up to index %llu, but has stored it only up to "
                      "index %llu",
                      frame->from, U(match), U(disk->count));
    if (stored_term(disk, prev.index) != prev.term)
        oracle_report(oracle, "PR",
                      "peer %u acknowledges entries after index %llu term %llu, but has stored %s",
                      frame->from, U(prev.index), U(prev.term),
                      describe_index(disk, prev.index).text);
    if (match >= disk->unsynced_from)
        oracle_report(oracle, "PR",
                      "peer %u acknowledges its log up to index %llu, but index %llu is not synced",
                      frame->from, U(match), U(disk->unsynced_from));
}

void oracle_check_sent(struct oracle *oracle, const struct frame *frame)
{
    if (!message_is_raft(frame->kind)) return;
    if (frame->term > oracle->disks[frame->from].term)
        oracle_report(oracle, "PR", "peer %u sends term %llu, but has stored term %llu",
                      frame->from, U(frame->term), U(oracle->disks[frame->from].term));
    if (frame->kind == MESSAGE_APPEND_REQUEST) check_leader(oracle, frame);
    if (frame->kind == MESSAGE_VOTE_REQUEST) check_vote(oracle, frame, frame->from);
    if (frame->kind == MESSAGE_VOTE_REPLY && frame->flag) check_vote(oracle, frame, frame->to);
    if (frame->kind == MESSAGE_APPEND_REPLY && frame->flag) check_acknowledgment(oracle, frame);
}

/* [R §5.4] "if a log entry is committed in a given term, then that entry will be present in the
 * logs of the leaders for all higher-numbered terms". Because of (LM), a leader that has the last
 * committed entry has all of them. */
static void check_leader_completeness(struct oracle *oracle, const struct trace_event *event)
{
    const struct disk_contents *committed = &oracle->committed, *disk = &oracle->disks[event->self];
    if (event->kind != TRACE_BECAME_LEADER) return;
    oracle->newest_term = MAX_OF(oracle->newest_term, event->term);
    /* a node's events precede its write, so rely on check/safety.h if the disk lags behind */
    if (oracle->has_user_nodes &&
        stored_term(disk, event->leader_last_index) != event->leader_last_term)
        return;

    uint64_t last = committed->count;
    while (last > 0 && oracle->commits[last].term >= event->term) last--;
    uint64_t term = stored_term(committed, last);
    if (last > 0 && stored_term(disk, last) != term)
        oracle_report(oracle, "LC", "peer %u became leader of term %llu with %s, but %s",
                      event->self, U(event->term), describe_index(disk, last).text,
                      describe_commit(oracle, last).text);
}

void oracle_check_event(struct oracle *oracle, const struct trace_event *event)
{
    struct violation violation;
    check_leader_completeness(oracle, event);
    if (!oracle->reports_only_harm && safety_check_event(oracle->safety, event, &violation))
        oracle_report(oracle, violation.invariant, "%s", violation.text);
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
    oracle_report(oracle, "LC", "peer %u commits %s, but peer %u leads term %llu and has %s",
                  peer->self, describe_index(&oracle->committed, index).text, leader, U(newest),
                  describe_index(&oracle->disks[leader], index).text);
}

/* Return true if a user's node may commit without a quorum: libraries start with committed entries
 * that describe the cluster. Only an election ends this phase. */
static bool is_bootstrapping(const struct oracle *oracle)
{
    return oracle->has_user_nodes && (oracle->newest_term == 0 || oracle->known_entries == NULL);
}

/* Record that `index` is committed; `peer` is the first peer to commit it. Check that a
 * majority has the entry on disk, and apply the entry to the model. */
static void commit_entry(struct oracle *oracle, const struct peer_status *peer, uint64_t index,
                         uint64_t term)
{
    uint32_t id = peer->self, holder = id;
    peer_set stored_on = 0;
    for (uint32_t i = 1; i <= oracle->peers; i++) {
        if (index > oracle->disks[i].count || stored_term(&oracle->disks[i], index) != term)
            continue;
        if (index >= oracle->disks[i].unsynced_from && !is_bootstrapping(oracle)) continue;
        holder = i;
        stored_on |= peer_bit(i);
    }
    /* if no disk has the entry, the run cannot continue */
    if (stored_on == 0) oracle->reports_only_harm = false;
    uint32_t quorum = is_bootstrapping(oracle) ? 1 : oracle->peers / 2 + 1;
    if (peer_count(stored_on) < quorum && !oracle->reports_only_harm) {
        struct description holders;
        struct out out = { .text = holders.text, .size = sizeof(holders.text) };
        out_peers(&out, stored_on);
        oracle_report(
            oracle, "CQ",
            "peer %u commits index %llu term %llu, but only %u of %u peers have it on disk: %s", id,
            U(index), U(term), peer_count(stored_on), oracle->peers,
            stored_on != 0 ? holders.text : "none");
        return;
    }
    struct disk_contents *committed = &oracle->committed, *disk = &oracle->disks[holder];
    const struct entry *entry = &disk->log[index - 1].entry;
    disk_contents_append(committed, &oracle->entry_pool, entry);
    if (disk->log[index - 1].prefix_hash != committed->log[index - 1].prefix_hash) {
        uint64_t differs = first_difference(committed, disk);
        oracle_report(oracle, "SM",
                      "peer %u commits %s, but before this entry, peer %u has %s, and %s", id,
                      describe_index(disk, index).text, holder, describe_index(disk, differs).text,
                      describe_commit(oracle, differs).text);
    }
    check_newest_leader(oracle, peer, index, term);
    struct kv_command command;
    if (!command_outcomes_commit(&oracle->outcomes, entry, &command))
        oracle_report(oracle, "X1",
                      "client %llu was told that command %llu failed, but %s is committed",
                      U(command.client), U(command.sequence), describe_entry(index, entry).text);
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
    for (uint32_t i = 1; i <= oracle->peers; i++) {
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
    if (holder == NULL && (is_bootstrapping(oracle) || oracle->peers == 1)) {
        const struct entry unknown = { .term = last.term, .kind = ENTRY_TEXT };
        restore_log(oracle, own, oracle->committed.count);
        while (own->count < last.index) disk_contents_append(own, &oracle->entry_pool, &unknown);
        holder = own;
    }

    while (holder != NULL && oracle->committed.count < last.index && oracle->violated == NULL) {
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
        oracle_report(oracle, "CM", "the commit index of peer %u decreased from %llu to %llu", id,
                      U(before), U(peer->commit_index));
    /* [R §5.4.2] "only log entries from the leader's current term are committed by counting". For a
     * user's node, check/safety.h checks this. */
    uint64_t last = log_term(&peer->log, peer->commit_index);
    if (peer->role == LEADER && peer->commit_index > before && last != peer->term &&
        peer->commit_index > oracle->committed.count && !oracle->has_user_nodes)
        oracle_report(
            oracle, "CQ",
            "peer %u leads term %llu, but commits index %llu of term %llu by counting replicas", id,
            U(peer->term), U(peer->commit_index), U(last));
    for (uint64_t i = before + 1; i <= peer->commit_index && oracle->violated == NULL; i++) {
        /* a user's node may commit an entry and compact it away in the same turn */
        bool is_compacted = i < peer->log.first_index;
        if (is_compacted && i <= oracle->committed.count)
            continue; /* oracle_write_snapshot() checks compacted entries */
        uint64_t term = is_compacted ? stored_term(&oracle->disks[id], i) : log_term(&peer->log, i);
        if (i > oracle->committed.count) commit_entry(oracle, peer, i, term);
        else if (term != stored_term(&oracle->committed, i))
            oracle_report(oracle, "SM",
                          "peer %u commits an entry of term %llu at index %llu, but an entry of %s "
                          "is already committed there",
                          id, U(term), U(i),
                          strstr(describe_index(&oracle->committed, i).text, "term "));
    }
}

void oracle_check_state(struct oracle *oracle, const struct peer_status *peer)
{
    if (oracle->violated != NULL || peer->last_applied == 0) return;
    uint64_t index = peer->last_applied;
    if (index > peer->commit_index)
        oracle_report(oracle, "SM", "peer %u has applied index %llu, but its commit index is %llu",
                      peer->self, U(index), U(peer->commit_index));
    else if (peer->state_hash != oracle->commits[index].state_hash)
        oracle_report(
            oracle, "SM", "after %s, peer %u has state %08llx, but the committed log gives %08llx",
            describe_index(&oracle->committed, index).text, peer->self,
            U(peer->state_hash & UINT32_MAX), U(oracle->commits[index].state_hash & UINT32_MAX));
}

void oracle_check_match(struct oracle *oracle, const struct raft *leader, uint32_t id,
                        uint64_t before)
{
    uint64_t match = leader->followers[id].match_index, term = log_term(&leader->log, match);
    const struct disk_contents *disk = &oracle->disks[id];
    /* the leader no longer has this entry, so its term is unknown */
    if (match + 1 < leader->log.first_index) return;
    if (match < before)
        oracle_report(oracle, "MI", "leader %u moves match_index of peer %u back from %llu to %llu",
                      leader->config.self, id, U(before), U(match));
    /* a newer leader may have replaced the follower's entry */
    if (disk->term > leader->current_term) return;
    if (stored_term(disk, match) != term)
        oracle_report(oracle, "MI",
                      "leader %u has match_index %llu for peer %u, where its own entry has term "
                      "%llu, but peer %u has %s",
                      leader->config.self, U(match), id, U(term), id,
                      describe_index(disk, match).text);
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

void oracle_check_success(struct oracle *oracle, uint64_t session, uint64_t sequence)
{
    if (!command_outcomes_is_committed(&oracle->outcomes, session, sequence))
        oracle_report(oracle, FAILURE_AK,
                      "client %llu is told that command %llu succeeded, but the committed log, up "
                      "to index %llu, does not have it",
                      U(session), U(sequence), U(oracle->committed.count));
}

void oracle_check_failure(struct oracle *oracle, uint64_t session, uint64_t sequence)
{
    if (!command_outcomes_refuse(&oracle->outcomes, session, sequence))
        oracle_report(
            oracle, "X1", "client %llu is told that command %llu failed, but %s is committed",
            U(session), U(sequence),
            describe_index(&oracle->committed, find_command(oracle, session, sequence)).text);
}

void oracle_check_applied(struct oracle *oracle, uint32_t id, uint64_t index,
                          const struct entry *entries, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++, index++) {
        const struct entry *reported = &entries[i], *ours = NULL;
        /* oracle_write_snapshot() checks snapshots */
        if (reported->kind == ENTRY_SNAPSHOT) continue;
        if (index <= oracle->committed.count) ours = &oracle->committed.log[index - 1].entry;
        if (ours == NULL || reported->term != ours->term || reported->kind != ours->kind ||
            reported->bytes != ours->bytes ||
            memcmp(reported->data, ours->data, reported->bytes) != 0)
            oracle_report(oracle, "SM", "peer %u applied %s, but the committed log has %s", id,
                          describe_entry(index, reported).text,
                          describe_index(&oracle->committed, index).text);
    }
}

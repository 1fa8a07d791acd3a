/* check/safety/safety_log.c - checks what peers store and promise, and what leaders assume about
 * it. */
#include "check/safety/safety_internal.h"

#include "base/events/state_member.h"

static bool has_disk_state(const struct trace_event *event)
{
    return event->kind == TRACE_STORED || event->kind == TRACE_STARTED;
}

/* Check store-first: a restarted peer still has the state that it had stored. The events of its
 * last turn may be missing, so allow for any change that turn could have made. */
bool check_restored_state(struct safety *safety, const struct trace_event *event)
{
    const struct observed_disk *disk = &safety->disks[event->self];
    const struct trace_event before = disk->event;
    if (event->kind != TRACE_STARTED || !disk->known) return false;
    if (event->term < before.term)
        return REPORT(safety, &before, TERM_NOT_RESTORED, .peer = event->self, .term = before.term,
                      .other_term = event->term);
    if (event->term > before.term) return false;
    if (before.other != PEER_NONE && event->other != before.other)
        return REPORT(safety, &before, VOTE_NOT_RESTORED, .peer = event->self, .term = event->term,
                      .vote = before.other, .other_vote = event->other);

    /* a later leader may have shortened the log; the mistake is then that the term is too low */
    if (event->last_term > event->term) return false;
    if (before.last_term == before.term && event->last_index < before.last_index)
        return REPORT(safety, &before, LOG_NOT_RESTORED, .peer = event->self,
                      .index = before.last_index, .last_index = event->last_index);
    return false;
}

/* Check store-first: a message promises only what is on the sender's disk. */
bool check_promise(struct safety *safety, const struct trace_event *event)
{
    const struct observed_disk *disk = &safety->disks[event->self];
    const struct trace_event stored = disk->event;
    if (event->kind != TRACE_PROMISED || !disk->known) return false;
    if (event->term > stored.term)
        return REPORT(safety, &stored, TERM_NOT_STORED, .peer = event->self, .term = event->term,
                      .other_term = stored.term);
    /* the peer has already stored a later term in the same turn */
    if (event->term < stored.term) return false;
    if (event->other != PEER_NONE && event->other != stored.other)
        return REPORT(safety, &stored, PROMISE_NOT_STORED, .peer = event->self, .term = event->term,
                      .vote = event->other, .other_vote = stored.other);
    if (event->index > stored.last_index)
        return REPORT(safety, &stored, LOG_NOT_STORED, .peer = event->self, .index = event->index,
                      .last_index = stored.last_index);
    return false;
}

/* Check commit-quorum: a leader commits only entries of its own term that it knows to be on a
 * majority of peers. */
bool check_commit_quorum(struct safety *safety, const struct trace_event *event)
{
    const struct observed_disk *disk = &safety->disks[event->self];
    if (event->kind != TRACE_COMMITTED || event->index_term == 0) return false;
    if (is_known_commit(safety, event)) return false;

    const struct leadership *leadership = find_or_add_leadership(safety, event->term);
    const struct trace_event *first = leadership->leader.self != 0 ? &leadership->leader : event;
    if (event->index_term != event->term && !may_commit_old_entry(safety, event))
        return REPORT(safety, first, COMMITS_OLD_TERM, .peer = event->self, .term = event->term,
                      .index = event->index, .other_term = event->index_term);
    if (check_is_quorum(safety, first, VIOLATION_TOO_FEW_HOLDERS, event->holders, event->peers))
        return true;

    if (peer_in(event->holders, event->self) && disk->known &&
        disk->event.last_index < event->index) {
        const struct trace_event stored = disk->event;
        return REPORT(safety, &stored, COUNTS_OWN_MEMORY, .peer = event->self,
                      .index = event->index, .last_index = stored.last_index);
    }
    return false;
}

/* Report that a peer counted toward a commit is missing the entry. One of the two
 * arguments is the current event. */
static bool report_missing_entry(struct safety *safety, const struct trace_event *disk,
                                 const struct trace_event *commit)
{
    return REPORT(safety, disk == safety->event ? commit : disk, COUNTS_MISSING_COPY,
                  .peer = commit->self, .index = commit->index, .term = commit->term,
                  .other = disk->self, .last_index = disk->last_index, .other_term = disk->term);
}

/* Record that peer `id` was counted toward a commit. It must have the entry in every later term. */
static bool record_counted_peer(struct safety *safety, uint32_t id,
                                const struct trace_event *commit)
{
    struct counted_commits *counted = &safety->counted[id];
    const struct observed_disk *disk = &safety->disks[id];
    if (commit->term > counted->latest.term) {
        if (counted->latest.index > counted->earlier.index) counted->earlier = counted->latest;
        counted->latest = *commit;
    } else if (commit->term == counted->latest.term) {
        if (commit->index > counted->latest.index) counted->latest = *commit;
    } else if (commit->index > counted->earlier.index) {
        counted->earlier = *commit;
    }
    if (!disk->known || disk->lowest.term <= commit->term ||
        disk->lowest.last_index >= commit->index)
        return false;
    return report_missing_entry(safety, &disk->lowest, commit);
}

/* Check commit-quorum: a peer that was counted toward a commit has the entry. The check waits until
 * the peer has reached a later term, because within the term of the commit, the peer's events may
 * be older than its acknowledgment (Y3). */
bool check_counted_peers(struct safety *safety, const struct trace_event *event)
{
    if (event->kind == TRACE_COMMITTED) {
        /* a user's node does not say which peers it has counted (Y6) */
        if (event->extra & COMMIT_HOLDERS_GUESSED) return false;
        for (peer_set left = event->holders & peers_up_to(PEER_MAX); left != 0; left &= left - 1)
            record_counted_peer(safety, (uint32_t)__builtin_ctzll(left), event);
        return safety->is_violated;
    }
    if (!has_disk_state(event)) return false;
    struct counted_commits *counted = &safety->counted[event->self];
    struct trace_event *commit = &counted->earlier;
    if (event->term > counted->latest.term && counted->latest.index > commit->index)
        commit = &counted->latest;
    if (event->term <= commit->term || event->last_index >= commit->index) return false;
    struct trace_event previous = *commit;
    commit->index = event->last_index; /* report this violation only once (Y2) */
    return report_missing_entry(safety, event, &previous);
}

/* Return true if the leader's log was too short to contain the committed entry [R §5.4.1]. */
static bool lacks_entry(const struct leadership *leadership, const struct trace_event *commit)
{
    if (leadership->leader.self == 0 || commit->self == 0) return false;
    uint64_t last_term = leadership->leader.leader_last_term; /* 0 if a node has not reported it */
    return leadership->leader.leader_last_index < commit->index ||
           (last_term != 0 && last_term < commit->index_term);
}

static bool report_incomplete_leader(struct safety *safety, const struct leadership *leadership,
                                     const struct trace_event *commit)
{
    const struct trace_event *first = safety->event == commit ? &leadership->leader : commit;
    return REPORT(safety, first, WINNER_LOG_TOO_OLD, .peer = leadership->leader.self,
                  .term = leadership->term,
                  .entry = { .index = commit->index, .term = commit->index_term },
                  .other = commit->self, .other_term = commit->term,
                  .other_entry = { .index = leadership->leader.leader_last_index,
                                   .term = leadership->leader.leader_last_term });
}

/* Check leader-completeness: a new leader has all entries that were committed in earlier terms. The
 * election and the commit can be reported in either order. */
bool check_leader_completeness(struct safety *safety, const struct trace_event *event)
{
    if (event->kind == TRACE_COMMITTED) {
        struct leadership *leadership = find_or_add_leadership(safety, event->term);
        if (event->index > leadership->commit.index) leadership->commit = *event;
        if (safety->committing == NULL || safety->committing->term < leadership->term)
            safety->committing = leadership;
        for (struct leadership *later = safety->newest; later != leadership; later = later->older)
            if (lacks_entry(later, event)) return report_incomplete_leader(safety, later, event);
        return false;
    }
    if (event->kind != TRACE_BECAME_LEADER) return false;
    struct leadership *leadership = find_or_add_leadership(safety, event->term),
                      *before = safety->committing;
    if (before == NULL || leadership->leader.self != event->self) return false;
    if (before->term >= leadership->term)
        for (before = leadership->older; before != NULL && before->commit.self == 0;)
            before = before->older;
    if (before == NULL || !lacks_entry(leadership, &before->commit)) return false;
    return report_incomplete_leader(safety, leadership, &before->commit);
}

/* The last entry of a log or snapshot, and a hash of all entries up to it. */
struct log_end {
    uint64_t index, term, hash;
};

static bool is_snapshot(const struct trace_event *event)
{
    return event->kind == TRACE_SNAPSHOT_TAKEN || event->kind == TRACE_SNAPSHOT_INSTALLED;
}

static struct log_end log_end_of(const struct trace_event *event)
{
    if (is_snapshot(event))
        return (struct log_end){ event->snapshot_index, event->snapshot_term,
                                 event->snapshot_hash };
    if (has_disk_state(event))
        return (struct log_end){ event->last_index, event->last_term, event->log_hash };
    return (struct log_end){ 0 };
}

/* Check log-matching and snapshot-matching: logs and snapshots with the same last index and term
 * are equal. */
bool check_log_matching(struct safety *safety, const struct trace_event *event)
{
    const struct log_end end = log_end_of(event);
    if (end.index == 0 || end.hash == 0) return false;

    struct trace_event *slots = &safety->stored[2 * (end.index % SAFETY_STORED_MAX)];
    const struct log_end ends[2] = { log_end_of(&slots[0]), log_end_of(&slots[1]) };
    for (uint32_t i = 0; i < 2; i++) {
        const struct trace_event other = slots[i];
        if (ends[i].index != end.index || ends[i].term != end.term) continue;
        if (ends[i].hash == end.hash) return false;

        slots[i] = *event; /* compare later events with the newer one (Y2) */
        bool logs = !is_snapshot(event) && !is_snapshot(&other);
        struct violation violation =
            VIOLATION(LOG_HASHES_DIFFER, .index = end.index, .term = end.term, .peer = other.self,
                      .hash = ends[i].hash, .other = event->self, .other_hash = end.hash);
        if (!logs) violation.reason = VIOLATION_SNAPSHOT_HASH_DIFFERS;
        return report_violation(safety, &other, &violation);
    }

    /* make room by evicting a log end recorded for a different index or, failing that, the one with
     * the lower term */
    uint32_t oldest =
        ends[0].index == end.index && (ends[1].index != end.index || ends[1].term < ends[0].term);
    slots[oldest] = *event;
    return false;
}

/* A log that is empty after a restart may also be one that the node does not report. */
static void remember_lost_entries(struct safety *safety, const struct trace_event *start)
{
    bool may_be_shorter =
        start->last_index == 0 || start->last_index < safety->disks[start->self].event.last_index;
    if (may_be_shorter && safety->newest != NULL)
        safety->loss_term[start->self] = safety->newest->term;
}

/* Check match-index: matchIndex "increases monotonically", and nextIndex is the "next log entry to
 * send" [R Fig.2], so it follows the entries that are known to match. Both assume that followers
 * keep what they acknowledge. If one does not, the leader must go back to repair its log. */
bool check_match_index(struct safety *safety, const struct trace_event *event)
{
    if (event->kind == TRACE_STARTED) remember_lost_entries(safety, event);

    bool has_next = event->kind == TRACE_FOLLOWER_INDEXES && event->extra != 0;
    bool is_next_too_low =
        has_next && event->match_index > 0 && event->next_index <= event->match_index;
    if (event->kind != TRACE_MATCH_BACK && !is_next_too_low) return false;
    if (event->other > PEER_MAX || safety->loss_term[event->other] >= event->term) return false;

    const struct leadership *leadership = find_or_add_leadership(safety, event->term);
    const struct trace_event *first = leadership->leader.self != 0 ? &leadership->leader : event;
    if (is_next_too_low)
        return REPORT(safety, first, NEXT_NOT_ABOVE_MATCH, .peer = event->self, .term = event->term,
                      .other = event->other, .index = event->match_index,
                      .other_index = event->next_index);
    return REPORT(safety, first, MATCH_DECREASED, .peer = event->self, .term = event->term,
                  .other = event->other, .index = event->old_index,
                  .other_index = event->new_index);
}

void remember_disk(struct safety *safety, const struct trace_event *event)
{
    struct observed_disk *disk = &safety->disks[event->self];
    if (!has_disk_state(event)) return;
    if (!disk->known || event->term != disk->lowest.term ||
        event->last_index < disk->lowest.last_index)
        disk->lowest = *event;
    disk->event = *event;
    disk->known = true;
}

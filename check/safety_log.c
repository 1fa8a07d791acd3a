/* check/safety_log.c - checks what peers store and promise, and what leaders assume about it. */
#include "check/describe_entry.h"
#include "check/safety_internal.h"

static bool has_disk_state(const struct trace_event *event)
{
    return event->kind == TRACE_STORED || event->kind == TRACE_STARTED;
}

/* Check rule PR: a restarted peer still has the state that it had stored. The events of its last
 * turn may be missing, so allow for any change that turn could have made. */
bool check_restored_state(struct safety *safety, const struct trace_event *event)
{
    const struct observed_disk *disk = &safety->disks[event->self];
    const struct trace_event before = disk->event;
    if (event->kind != TRACE_STARTED || !disk->known) return false;
    if (event->term < before.term)
        return report_violation(safety, "PR", &before,
                                "peer %u had stored term %llu, but restarted with term %llu",
                                event->self, U(before.term), U(event->term));
    if (event->term > before.term) return false;
    if (before.other != PEER_NONE && event->other != before.other)
        return report_violation(
            safety, "PR", &before,
            "peer %u had stored its vote for %u in term %llu, but restarted with %s", event->self,
            before.other, U(event->term), describe_vote(event->other).text);
    if (before.last_term == before.term && event->last_index < before.last_index)
        return report_violation(safety, "PR", &before,
                                "peer %u had stored its log up to index %llu, but restarted with a "
                                "log up to index %llu",
                                event->self, U(before.last_index), U(event->last_index));
    return false;
}

/* Check rule PR: a message promises only what is on the sender's disk. */
bool check_promise(struct safety *safety, const struct trace_event *event)
{
    const struct observed_disk *disk = &safety->disks[event->self];
    const struct trace_event stored = disk->event;
    if (event->kind != TRACE_PROMISED || !disk->known) return false;
    if (event->term > stored.term)
        return report_violation(safety, "PR", &stored,
                                "peer %u sends term %llu, but has stored term %llu", event->self,
                                U(event->term), U(stored.term));
    /* the peer has already stored a later term in the same turn */
    if (event->term < stored.term) return false;
    if (event->other != PEER_NONE && event->other != stored.other)
        return report_violation(safety, "PR", &stored,
                                "peer %u promises its vote to %u in term %llu, but has stored %s",
                                event->self, event->other, U(event->term),
                                describe_vote(stored.other).text);
    if (event->index > stored.last_index)
        return report_violation(safety, "PR", &stored,
                                "peer %u acknowledges its log up to index %llu, but has stored it "
                                "only up to index %llu",
                                event->self, U(event->index), U(stored.last_index));
    return false;
}

/* Check rule CQ: a leader commits only entries of its own term that it knows to be on a majority of
 * peers. */
bool check_commit_quorum(struct safety *safety, const struct trace_event *event)
{
    const struct observed_disk *disk = &safety->disks[event->self];
    if (event->kind != TRACE_COMMITTED || event->index_term == 0) return false;
    const struct leadership *leadership = find_or_add_leadership(safety, event->term);
    const struct trace_event *first = leadership->leader.self != 0 ? &leadership->leader : event;
    uint32_t peers = (uint32_t)MIN_OF(event->peers, (uint64_t)PEER_MAX);
    uint32_t holder_count = peer_count(event->holders & peers_up_to(peers));
    if (event->index_term != event->term)
        return report_violation(
            safety, "CQ", first,
            "peer %u leads term %llu, but commits index %llu of term %llu by counting replicas",
            event->self, U(event->term), U(event->index), U(event->index_term));
    if (holder_count <= peers / 2)
        return report_violation(
            safety, "CQ", first,
            "peer %u commits index %llu, but only %u of %u peers are known to have it", event->self,
            U(event->index), holder_count, peers);
    if (peer_in(event->holders, event->self) && disk->known &&
        disk->event.last_index < event->index) {
        const struct trace_event stored = disk->event;
        return report_violation(safety, "CQ", &stored,
                                "peer %u commits index %llu and counts itself, but has stored its "
                                "log only up to index %llu",
                                event->self, U(event->index), U(stored.last_index));
    }
    return false;
}

/* Report that a peer counted toward a commit is missing the entry. One of the two
 * arguments is the current event. */
static bool report_missing_entry(struct safety *safety, const struct trace_event *disk,
                                 const struct trace_event *commit)
{
    return report_violation(
        safety, "CQ", disk == safety->event ? commit : disk,
        "peer %u committed index %llu in term %llu and assumed that peer %u had it, but the log of "
        "peer %u ended at index %llu in term %llu",
        commit->self, U(commit->index), U(commit->term), disk->self, disk->self,
        U(disk->last_index), U(disk->term));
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

/* Check rule CQ: a peer that was counted toward a commit has the entry. The check waits until the
 * peer has reached a later term, because within the term of the commit, the peer's events may be
 * older than its acknowledgment (Y3). */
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
    return report_violation(safety, "LC", first,
                            "peer %u became leader of term %llu, but its log lacked index %llu "
                            "term %llu, which peer %u "
                            "committed in term %llu; the log ended at index %llu term %llu",
                            leadership->leader.self, U(leadership->term), U(commit->index),
                            U(commit->index_term), commit->self, U(commit->term),
                            U(leadership->leader.leader_last_index),
                            U(leadership->leader.leader_last_term));
}

/* Check rule LC: a new leader has all entries that were committed in earlier terms. The election
 * and the commit can be reported in either order. */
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

/* Check rules LM and SN: logs and snapshots with the same last index and term are equal. */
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
        return report_violation(safety, logs ? "LM" : "SN", &other,
                                "the entries up to index %llu term %llu differ: peer %u had hash "
                                "%08llx, and peer %u has %08llx",
                                U(end.index), U(end.term), other.self, U(ends[i].hash & UINT32_MAX),
                                event->self, U(end.hash & UINT32_MAX));
    }
    /* make room by evicting a log end recorded for a different index or, failing that, the one with
     * the lower term */
    uint32_t oldest =
        ends[0].index == end.index && (ends[1].index != end.index || ends[1].term < ends[0].term);
    slots[oldest] = *event;
    return false;
}

/* Check rule MI: within a term, a leader never lowers its match index for a follower [R Fig.2]. */
bool check_match_index(struct safety *safety, const struct trace_event *event)
{
    if (event->kind != TRACE_MATCH_BACK) return false;
    const struct leadership *leadership = find_or_add_leadership(safety, event->term);
    const struct trace_event *first = leadership->leader.self != 0 ? &leadership->leader : event;
    return report_violation(
        safety, "MI", first,
        "peer %u leads term %llu and moves match_index of peer %u back from %llu to %llu",
        event->self, U(event->term), event->other, U(event->old_index), U(event->new_index));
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

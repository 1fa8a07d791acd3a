/* fault/random/situation_watch.c - has one function for each kind of event. It notes the situations
 * that the event completes, and then updates the summary of the peer. */
#include "fault/random/situation_watch.h"

#include <string.h>

#define FOR_EACH_PEER(watch, peer)                                                                 \
    for (const struct watched_peer *(peer) = (watch)->peers + 1;                                   \
         (peer) <= (watch)->peers + (watch)->slots; (peer)++)

static void note(struct situation_watch *watch, enum situation situation, bool is_reached)
{
    if (is_reached) watch->reached |= situation_bit(situation);
}

/* ---- logs ---- */

/* Return 0 if the term is unknown (SW1). */
static uint64_t term_at(const struct watched_log *log, uint64_t index)
{
    for (uint32_t i = log->run_count; i > 0 && index <= log->last; i--)
        if (log->runs[i - 1].first_index <= index) return log->runs[i - 1].term;
    return 0;
}

static void delete_from(struct watched_log *log, uint64_t index)
{
    while (log->run_count > 0 && log->runs[log->run_count - 1].first_index >= index)
        log->run_count--;
    log->last = index - (index > 0);
}

static void put_entries(struct watched_log *log, struct term_run run, uint64_t last)
{
    delete_from(log, run.first_index);
    log->last = last;
    if (log->run_count > 0 && log->runs[log->run_count - 1].term == run.term) return;

    if (log->run_count == WATCHED_RUNS)
        memmove(log->runs, log->runs + 1, --log->run_count * sizeof(*log->runs));
    log->runs[log->run_count++] = run;
}

static bool is_on_majority(const struct situation_watch *watch, const struct watched_peer *judge,
                           struct entry_id entry)
{
    peer_set holders = 0;
    FOR_EACH_PEER (watch, peer)
        if (term_at(&peer->log, entry.index) == entry.term)
            holders |= peer_bit((uint32_t)(peer - watch->peers));

    struct configuration everyone = { .voters = watch->started };
    bool is_known = judge->configuration.voters != 0;
    return configuration_has_quorum(is_known ? &judge->configuration : &everyone, holders);
}

/* Return true if a peer has committed another entry at this index. */
static bool is_overruled(const struct situation_watch *watch, struct entry_id entry)
{
    FOR_EACH_PEER (watch, peer) {
        uint64_t term = entry.index <= peer->commit ? term_at(&peer->log, entry.index) : 0;
        if (term != 0 && entry.term != 0 && term != entry.term) return true;
    }
    return false;
}

/* A later leader has brought an old entry to a majority, but a rival can still overwrite it. */
static void look_for_figure_8(struct situation_watch *watch, const struct watched_peer *follower,
                              const struct trace_event *append)
{
    FOR_EACH_PEER (watch, rival) {
        struct entry_id entry = { append->entry_term, MIN_OF(append->last_index, rival->log.last) };
        bool is_contested = entry.index >= append->first_index && entry.index > watch->commit &&
                            term_at(&rival->log, entry.index) > entry.term;
        if (!is_contested || !is_on_majority(watch, follower, entry)) continue;

        note(watch, REACHED_FIGURE_8, true);
        note(watch, REACHED_FIGURE_8_WITH_SNAPSHOT,
             watch->peers[watch->leader].snapshot.term == entry.term);
    }
}

static void see_append(struct situation_watch *watch, struct watched_peer *peer,
                       const struct trace_event *event)
{
    uint64_t term = event->kind == TRACE_PROPOSED ? event->term : event->entry_term;
    bool replaces = event->kind == TRACE_APPENDED && event->first_index == peer->deleted.index;
    note(watch, REACHED_REPLACED_BY_LOWER_TERM, replaces && term != 0 && term < peer->deleted.term);

    put_entries(&peer->log, (struct term_run){ event->first_index, term }, event->last_index);
    peer->has_only_snapshot = false;

    /* a crash can undo a deletion */
    bool is_back = term_at(&peer->log, peer->deleted.index) == peer->deleted.term;
    if (event->kind == TRACE_LOADED && is_back) peer->deleted_to = 0;

    if (event->kind == TRACE_APPENDED && term != 0 && term < event->term)
        look_for_figure_8(watch, peer, event);
}

static void see_truncation(struct situation_watch *watch, struct watched_peer *peer,
                           const struct trace_event *event)
{
    bool overlaps =
        event->first_index <= peer->deleted_to && event->last_index >= peer->deleted.index;
    note(watch, REACHED_TRUNCATION, true);
    note(watch, REACHED_REPLACED_TWICE, overlaps);

    peer->deleted =
        (struct entry_id){ term_at(&peer->log, event->first_index), event->first_index };
    peer->deleted_to = event->last_index;
    delete_from(&peer->log, event->first_index);
}

static void see_commit(struct situation_watch *watch, struct watched_peer *peer,
                       const struct trace_event *event)
{
    if (event->kind == TRACE_COMMITTED && event->term == watch->leader_term) {
        note(watch, REACHED_INHERITED_ENTRIES,
             watch->commit < watch->inherited && watch->inherited <= event->index);
        watch->has_leader_committed = true;
    }

    peer->commit = event->index;
    watch->commit = MAX_OF(watch->commit, event->index);
    if (peer->configuration.index <= peer->commit)
        configuration_keep_newer(&watch->newest, &peer->configuration);
}

/* ---- snapshots ---- */

static void see_snapshot(struct situation_watch *watch, struct watched_peer *peer,
                         const struct trace_event *event)
{
    peer->snapshot = (struct entry_id){ event->snapshot_term, event->snapshot_index };
    if (event->kind == TRACE_SNAPSHOT_TAKEN) return;

    uint64_t shared = MIN_OF(peer->log.last, event->snapshot_index);
    note(watch, REACHED_INSTALL, true);
    note(watch, REACHED_INSTALL_OVER_CONFLICT,
         is_overruled(watch, (struct entry_id){ term_at(&peer->log, shared), shared }));

    bool keeps_log = shared == event->snapshot_index && event->snapshot_term != 0 &&
                     term_at(&peer->log, shared) == event->snapshot_term;
    if (keeps_log) return;

    peer->log = (struct watched_log){ .runs = { { event->snapshot_index, event->snapshot_term } },
                                      .run_count = 1,
                                      .last = event->snapshot_index };
    peer->has_only_snapshot = true;
}

/* ---- elections ---- */

static void see_campaign(struct situation_watch *watch, struct watched_peer *peer,
                         const struct trace_event *event)
{
    bool has_failed = peer->term == peer->candidate_term && peer->term > watch->leader_term;
    FOR_EACH_PEER (watch, rival)
        note(watch, REACHED_SPLIT_VOTE,
             has_failed && rival != peer && rival->candidate_term == peer->term);

    if (watch->newest.index > peer->configuration.index) {
        peer_set voters = configuration_voters(&watch->newest);
        peer_set changed = voters ^ configuration_voters(&peer->configuration);
        note(watch, REACHED_REMOVED_CANDIDATE, !peer_in(voters, event->self));
        note(watch, REACHED_OUTDATED_CANDIDATE, peer_count(changed) >= 2);
    }

    if (event->kind == TRACE_BECAME_CANDIDATE) peer->candidate_term = event->term;
}

static void see_vote(struct situation_watch *watch, struct watched_peer *peer,
                     const struct trace_event *event)
{
    UNUSED(peer);
    note(watch, REACHED_LATE_VOTE, watch->peers[event->other].term > event->term);
}

static void see_election(struct situation_watch *watch, struct watched_peer *peer,
                         const struct trace_event *event)
{
    FOR_EACH_PEER (watch, other) {
        note(watch, REACHED_TWO_LEADERS, other != peer && other->is_leader);
        note(watch, REACHED_SHORTER_LOG_WINS, other->log.last > peer->log.last);
    }
    note(watch, REACHED_LEADER_REELECTED, peer->leader_term != 0 && watch->leader != event->self);
    note(watch, REACHED_UNKNOWN_COMMIT, MAX_OF(peer->commit, peer->snapshot.index) < watch->commit);
    note(watch, REACHED_LEADER_WITH_EMPTY_LOG,
         peer->log.last > 0 && peer->log.last == peer->snapshot.index);
    note(watch, REACHED_JOINT_ELECTION, configuration_is_joint(&peer->configuration));

    peer->is_leader = true;
    peer->leader_term = event->term;
    if (event->term <= watch->leader_term) return;

    const struct watched_log *previous = &watch->peers[watch->leader].log;
    bool had_entries =
        watch->leader != 0 && term_at(previous, previous->last) == watch->leader_term;
    note(watch, REACHED_LEADER_WITHOUT_COMMIT, had_entries && !watch->has_leader_committed);

    watch->leader = event->self;
    watch->leader_term = event->term;
    watch->inherited = event->leader_last_index;
    watch->has_leader_committed = false;
}

static void see_step_down(struct situation_watch *watch, struct watched_peer *peer,
                          const struct trace_event *event)
{
    UNUSED(watch);
    UNUSED(event);
    peer->is_leader = false;
}

static void see_timeout_now(struct situation_watch *watch, struct watched_peer *peer,
                            const struct trace_event *event)
{
    const struct watched_peer *sender = &watch->peers[event->other];
    note(watch, REACHED_TIMEOUT_NOW, true);

    bool is_outdated = sender->term > event->term || sender->log.last > peer->log.last ||
                       sender->configuration.index > peer->configuration.index;
    note(watch, REACHED_OVERTAKEN_TIMEOUT_NOW, is_outdated || peer->was_overtaken[event->other]);
}

/* A correct peer may ignore an overtaken TimeoutNow, and then has no event for it. A node's message
 * is known to be a TimeoutNow only if the node then reports `timeout_now`. */
void situation_watch_see_arrival(struct situation_watch *watch, const struct message_event *message)
{
    struct watched_peer *peer = &watch->peers[message->to];
    bool is_overtaken = message->detail < peer->newest_sent_ns[message->from];
    note(watch, REACHED_OVERTAKEN_TIMEOUT_NOW,
         is_overtaken && message->kind == MESSAGE_TIMEOUT_NOW);

    peer->was_overtaken[message->from] = is_overtaken;
    if (!is_overtaken) peer->newest_sent_ns[message->from] = message->detail;
}

/* ---- configurations ---- */

static void see_configuration(struct situation_watch *watch, struct watched_peer *peer,
                              const struct trace_event *event)
{
    struct configuration before = peer->configuration, now = trace_configuration(event);
    peer->configuration = now;
    if (now.index <= peer->commit) configuration_keep_newer(&watch->newest, &now);
    if (event->kind != TRACE_CONFIGURED || before.voters == 0) return;
    if (configuration_has_same_sets(&before, &now)) return;

    /* a node may step down in the report that removes it */
    bool has_led = peer->is_leader || (peer->leader_term != 0 && peer->leader_term == event->term);
    note(watch, REACHED_LEADER_REMOVED, has_led && !peer_in(now.voters, event->self));
    note(watch, REACHED_CHANGE_UNDONE, event->extra == CONFIGURATION_RESTORED);
    note(watch, REACHED_CHANGE_FROM_SNAPSHOT,
         peer->has_only_snapshot || event->extra == CONFIGURATION_INSTALLED);
}

/* ---- processes and disks ---- */

static void see_start(struct situation_watch *watch, struct watched_peer *peer,
                      const struct trace_event *event)
{
    bool is_restart = peer_in(watch->started, event->self);
    bool has_open_vote = event->other != PEER_NONE && event->term > watch->leader_term;
    note(watch, REACHED_RESTART_AFTER_VOTE, is_restart && has_open_vote);

    if (event->last_index < peer->snapshot.index)
        peer->snapshot = (struct entry_id){ 0 }; /* lost */
    note(watch, REACHED_RESTART_FROM_SNAPSHOT, peer->snapshot.index > 0);

    watch->slots = MAX_OF(watch->slots, event->self);
    watch->started |= peer_bit(event->self);
    watch->running |= peer_bit(event->self);
    *peer = (struct watched_peer){ .log.last = event->last_index,
                                   .snapshot = peer->snapshot,
                                   .deleted = peer->deleted,
                                   .deleted_to = peer->deleted_to };
}

static void see_write(struct situation_watch *watch, struct watched_peer *peer,
                      const struct trace_event *event)
{
    UNUSED(watch);
    peer->is_writing = event->kind == TRACE_WRITING;
}

static void see_disk_error(struct situation_watch *watch, struct watched_peer *peer,
                           const struct trace_event *event)
{
    UNUSED(peer);
    UNUSED(event);
    note(watch, REACHED_DISK_ERROR, true);
}

static void see_death(struct situation_watch *watch, struct watched_peer *peer,
                      const struct trace_event *event)
{
    watch->running &= ~peer_bit(event->other);
    note(watch, REACHED_TOTAL_OUTAGE, watch->running == 0 && watch->leader != PEER_NONE);
    note(watch, REACHED_CRASH_AFTER_INSTALL, peer->has_only_snapshot);
    note(watch, REACHED_CRASH_BEFORE_SYNC, peer->is_writing || event->was_writing);
    peer->is_leader = false;
}

static void see_resumption(struct situation_watch *watch, struct watched_peer *peer,
                           const struct trace_event *event)
{
    UNUSED(event);
    note(watch, REACHED_PAUSED_LEADER_RETURNS,
         peer->is_leader && peer->leader_term < watch->leader_term);
}

/* ---- the table ---- */

typedef void event_handler(struct situation_watch *watch, struct watched_peer *peer,
                           const struct trace_event *event);

static event_handler *const handlers[TRACE_KIND_COUNT] = {
    [TRACE_LOADED] = see_append,
    [TRACE_PROPOSED] = see_append,
    [TRACE_APPENDED] = see_append,
    [TRACE_TRUNCATED] = see_truncation,
    [TRACE_COMMITTED] = see_commit,
    [TRACE_COMMIT_LEARNED] = see_commit,
    [TRACE_SNAPSHOT_TAKEN] = see_snapshot,
    [TRACE_SNAPSHOT_INSTALLED] = see_snapshot,
    [TRACE_BECAME_PRE_CANDIDATE] = see_campaign,
    [TRACE_BECAME_CANDIDATE] = see_campaign,
    [TRACE_VOTE_GRANTED] = see_vote,
    [TRACE_BECAME_LEADER] = see_election,
    [TRACE_STEPPED_DOWN] = see_step_down,
    [TRACE_TIMEOUT_NOW_OBEYED] = see_timeout_now,
    [TRACE_CONFIGURATION_LOADED] = see_configuration,
    [TRACE_CONFIGURED] = see_configuration,
    [TRACE_STARTED] = see_start,
    [TRACE_WRITING] = see_write,
    [TRACE_STORED] = see_write,
    [TRACE_DISK_FAILED] = see_disk_error,
    [TRACE_KILLED] = see_death,
    [TRACE_DIED] = see_death,
    [TRACE_RESUMED] = see_resumption,
};

void situation_watch_see(struct situation_watch *watch, const struct trace_event *event)
{
    if (event->kind >= TRACE_KIND_COUNT || event->self > PEER_MAX || event->other > PEER_MAX)
        return;

    /* the supervisor's events are about another peer */
    struct watched_peer *peer = &watch->peers[event->self != 0 ? event->self : event->other];
    event_handler *see = handlers[event->kind];
    if (see != NULL) see(watch, peer, event);

    bool has_term = see != NULL || event->kind == TRACE_TERM_SEEN;
    if (has_term && event->self != 0) peer->term = MAX_OF(peer->term, event->term);
}

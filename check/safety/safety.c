/* check/safety/safety.c - checks Raft's safety rules against trace events. It has one function for
 * each rule about terms, votes, commits and states.
 *
 * To add a safety rule:
 * 1. base/results/failure.h: add a row to `FAILURE_LIST`. The compiler then asks for a row in
 *    replay/explain/causal_chain/chain_outline.c, which says which events explain a violation of
 *    our own Raft.
 * 2. base/results/violation_reason.h: add a row to `VIOLATION_LIST` for each way to break the
 *    rule, and a text for each to base/words/violation_words.c. Checkers report a row and its
 *    numbers.
 * 3. check/safety/safety.c: write the check, and add it to `checks` in `safety_check_event`. The
 *    first check that calls `REPORT` decides the verdict. Checks also see users' nodes, whose
 *    events have 0 for what a node has not reported. If the check must remember earlier events,
 *    add members to the structs in check/safety/safety_internal.h.
 * 4. check/coverage.c: say what a node must report for the check, so that a verdict can list the
 *    rule as unchecked.
 * 5. Add a row to "Rules that are not checked for nodes" in docs/verdicts.md. In
 *    tests/check/safety_test.c, add events that break the rule, and unusual ones that keep it.
 *    Run `make test TESTS="rule_rows safety recorded_numbers docs"`. */
#include "check/safety/safety_internal.h"

#include "base/events/state_member.h"
#include "check/safety/storm.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

enum {
    STORED_SLOTS = 2 * SAFETY_STORED_MAX,
    SLOTS_BYTES =
        (SAFETY_APPLIED_MAX + STORED_SLOTS + SAFETY_STORED_MAX) * sizeof(struct trace_event)
};

struct safety *safety_new(void)
{
    struct safety *safety = calloc(1, sizeof(struct safety));
    if (safety == NULL) return NULL;

    /* Most runs touch only a few of these pages, but calloc() would clear them all. */
    safety->applied =
        mmap(NULL, SLOTS_BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (safety->applied == MAP_FAILED) {
        free(safety);
        return NULL;
    }

    safety->stored = safety->applied + SAFETY_APPLIED_MAX;
    safety->hashed = safety->stored + STORED_SLOTS;
    return safety;
}

static void forget_vote(struct safety *safety, struct vote *vote)
{
    CHECK(safety->votes != NULL);
    HASH_DEL(safety->votes, vote);
    free(vote);
}

void safety_free(struct safety *safety)
{
    if (safety == NULL) return;
    while (safety->votes != NULL) forget_vote(safety, safety->votes);
    forget_proofs(safety);
    HASH_CLEAR(hh, safety->leaderships);
    for (struct leadership *leadership = safety->newest, *older; leadership != NULL;
         leadership = older) {
        older = leadership->older;
        free(leadership);
    }
    free(safety->storms);
    munmap(safety->applied, SLOTS_BYTES);
    free(safety);
}

void safety_set_rules(struct safety *safety, struct safety_rules rules)
{
    safety->rules = rules;
}

void safety_ignore(struct safety *safety, struct ignore_list *ignored)
{
    safety->ignored = ignored;
}

bool report_violation(struct safety *safety, const struct trace_event *first,
                      const struct violation *violation)
{
    if (safety->is_violated || safety_tolerates(safety, violation)) return true;

    safety->is_violated = true;
    *safety->violation = *violation;
    safety->violation->first = *first;
    safety->violation->second = *safety->event;
    safety_name_declaration(safety, safety->violation);
    return true;
}

struct leadership *find_or_add_leadership(struct safety *safety, uint64_t term)
{
    struct leadership *leadership = NULL, *newer = NULL, *older = safety->newest;
    if (older != NULL && older->term == term) return older;
    HASH_FIND(hh, safety->leaderships, &term, sizeof(term), leadership);
    if (leadership != NULL) return leadership;
    leadership = xcalloc(1, sizeof(*leadership));
    leadership->term = term;
    for (; older != NULL && older->term > term; older = older->older) newer = older;
    leadership->older = older;
    if (newer != NULL) newer->older = leadership;
    else safety->newest = leadership;
    HASH_ADD(hh, safety->leaderships, term, sizeof(leadership->term), leadership);
    return leadership;
}

/* Return true if the event contains the peer's current term. */
static bool has_term(const struct trace_event *event)
{
    if (event->kind == TRACE_STARTED) return true;

    enum topic topic = trace_topic(event->kind);
    bool is_about_election =
        topic == TOPIC_TIMER || topic == TOPIC_VOTE || topic == TOPIC_TERM || topic == TOPIC_LEAD;
    bool is_about_log = topic == TOPIC_APPEND || topic == TOPIC_COMMIT;
    return is_about_election || is_about_log;
}

static bool check_term(struct safety *safety, const struct trace_event *event)
{
    struct observed_peer *peer = &safety->peers[event->self];
    struct trace_event before = peer->term;
    if (!has_term(event)) return false;
    bool known = peer->is_term_known;
    peer->is_term_known = true;
    peer->term = *event;
    if (!known || event->term >= before.term) return false;
    struct violation violation = VIOLATION(TERM_DECREASED, .peer = event->self, .term = before.term,
                                           .other_term = event->term);
    if (event->kind == TRACE_STARTED) violation.reason = VIOLATION_TERM_FORGOTTEN;
    return report_violation(safety, &before, &violation);
}

/* Return the peer that the event reports a vote for, or PEER_NONE if there is no vote. */
static uint32_t vote_of(const struct trace_event *event)
{
    if (event->kind == TRACE_VOTE_GRANTED || event->kind == TRACE_STARTED) return event->other;
    return event->kind == TRACE_BECAME_CANDIDATE ? event->self : PEER_NONE;
}

/* A node that forgets to clear its vote in a new term reports the same as one that votes for the
 * same peer again. Either binds it, but a verdict can only say what it had stored. */
static bool may_be_leftover(const struct safety *safety, const struct trace_event *vote)
{
    const struct observed_disk *disk = &safety->disks[vote->self];
    if (program_has(safety->program, SHOWS_ALL_STATE) || !disk->known) return false;
    if (vote->kind == TRACE_BECAME_CANDIDATE) return false;

    return disk->event.term < vote->term && disk->event.other == vote_of(vote);
}

static bool check_vote(struct safety *safety, const struct trace_event *event)
{
    uint32_t voted_for = vote_of(event);
    struct observed_peer *peer = &safety->peers[event->self];
    struct vote *vote = NULL;
    struct vote_key key = { event->term, event->self };
    if (voted_for == PEER_NONE && event->kind != TRACE_STARTED) return false;

    HASH_FIND(hh, safety->votes, &key, sizeof(key), vote);
    if (vote != NULL && voted_for == PEER_NONE)
        return REPORT(safety, &vote->event, VOTE_FORGOTTEN, .peer = event->self,
                      .vote = vote_of(&vote->event), .term = event->term);
    if (voted_for == PEER_NONE) return false;

    if (vote == NULL) {
        vote = xcalloc(1, sizeof(*vote));
        vote->key = key;
        vote->event = *event;
        vote->may_be_leftover = may_be_leftover(safety, event);
        vote->next = peer->new_votes;
        peer->new_votes = vote;
        HASH_ADD(hh, safety->votes, key, sizeof(vote->key), vote);
    }

    if (vote_of(&vote->event) == voted_for) return false;

    struct violation violation =
        VIOLATION(VOTED_TWICE, .peer = event->self, .vote = vote_of(&vote->event),
                  .other_vote = voted_for, .term = event->term);
    if (!vote->may_be_leftover) return report_violation(safety, &vote->event, &violation);

    violation.reason = VIOLATION_VOTE_REPLACED;
    violation_set_detail(&violation, "if the first is left from an earlier term, clear the vote "
                                     "together with the change of the term");
    return report_violation(safety, &safety->disks[event->self].event, &violation);
}

bool safety_has_stepped_down(const struct safety *safety, uint32_t id)
{
    return safety->peers[id].has_stepped_down;
}

/* Return true if a former leader deletes only entries that a crash could lose (Y11). */
static bool is_like_crash(const struct safety *safety, const struct trace_event *deletion)
{
    const struct observed_disk *disk = &safety->disks[deletion->self];
    bool was_stored = disk->known && deletion->first_index <= disk->event.last_index;
    return safety_has_stepped_down(safety, deletion->self) && !was_stored;
}

/* Return true if the peer's commit index and applied index may fall, as after a restart (Y11). */
static bool may_roll_back(const struct observed_peer *peer, const struct trace_event *event)
{
    return peer->has_stepped_down && peer->rollback_term != 0 && peer->rollback_term == event->term;
}

static bool check_append_only(struct safety *safety, const struct trace_event *event)
{
    struct observed_peer *peer = &safety->peers[event->self];
    if (event->kind == TRACE_STEPPED_DOWN) peer->has_stepped_down = true;
    if (event->kind == TRACE_BECAME_LEADER || event->kind == TRACE_STARTED)
        peer->has_stepped_down = false;
    if (event->kind != TRACE_TRUNCATED) return false;

    if (is_like_crash(safety, event)) {
        if (event->first_index <= peer->commit.index) peer->rollback_term = event->term;
        return false;
    }

    struct leadership *leadership = NULL;
    HASH_FIND(hh, safety->leaderships, &event->term, sizeof(event->term), leadership);
    if (leadership == NULL || leadership->leader.self != event->self) return false;
    return REPORT(safety, &leadership->leader, LEADER_DELETES, .peer = event->self,
                  .term = event->term, .index = event->first_index,
                  .last_index = event->last_index);
}

static bool check_commit_index(struct safety *safety, const struct trace_event *event)
{
    struct observed_peer *peer = &safety->peers[event->self];
    if (event->kind == TRACE_STARTED) peer->is_commit_known = false;

    if (event->kind == TRACE_TRUNCATED && event->first_index <= peer->committed.index) {
        struct trace_event committed = peer->committed;
        peer->committed.index = event->first_index - (event->first_index > 0);
        return REPORT(safety, &committed, DELETES_KNOWN_COMMIT, .peer = event->self,
                      .index = event->first_index, .last_index = event->last_index,
                      .other_index = committed.index);
    }

    if ((event->kind == TRACE_STORED || event->kind == TRACE_STARTED) &&
        event->last_index < peer->committed.index) {
        struct trace_event committed = peer->committed;
        peer->committed.index = event->last_index;
        return REPORT(safety, &committed, COMMIT_NOT_ON_DISK, .peer = event->self,
                      .index = committed.index, .last_index = event->last_index);
    }

    if (event->kind != TRACE_COMMITTED && event->kind != TRACE_COMMIT_LEARNED) return false;
    struct trace_event before = peer->commit;
    bool known = peer->is_commit_known;
    peer->commit = *event;
    peer->is_commit_known = true;
    if (event->index > peer->committed.index && !(event->extra & COMMIT_NOT_DURABLE))
        peer->committed = *event;

    if (!known || event->index >= before.index || may_roll_back(peer, event)) return false;
    return REPORT(safety, &before, COMMIT_DECREASED, .peer = event->self, .index = before.index,
                  .other_index = event->index);
}

/* Between restarts, a peer must apply only committed entries, in order and exactly once. */
static bool check_apply_order(struct safety *safety, const struct trace_event *before,
                              const struct trace_event *event)
{
    const struct observed_peer *peer = &safety->peers[event->self];
    if (!peer->has_all_events) return false;
    if (event->applied_index <= before->applied_index && !may_roll_back(peer, event))
        return REPORT(safety, before, APPLIES_AGAIN, .peer = event->self,
                      .index = event->applied_index, .other_index = before->applied_index);
    uint64_t committed = peer->is_commit_known ? peer->commit.index : 0;
    if (event->applied_index <= committed) return false;
    return REPORT(safety, peer->is_commit_known ? &peer->commit : &peer->term, APPLIES_UNCOMMITTED,
                  .peer = event->self, .index = event->applied_index, .other_index = committed);
}

static bool check_applied_state(struct safety *safety, const struct trace_event *event)
{
    struct observed_peer *peer = &safety->peers[event->self];
    if (event->kind == TRACE_STARTED) { /* a restarted peer applies its log again */
        peer->applied = (struct trace_event){ 0 };
        peer->has_all_events = true;
    }
    if (event->kind != TRACE_APPLIED) return false;
    struct trace_event before = peer->applied;
    peer->applied = *event;
    struct trace_event *slot = &safety->applied[event->applied_index % SAFETY_APPLIED_MAX];
    if (slot->self == 0 || slot->applied_index < event->applied_index) *slot = *event;
    if (check_apply_order(safety, &before, event)) return true;
    if (slot->applied_index != event->applied_index || slot->state_hash == event->state_hash ||
        slot->state_hash == 0 || event->state_hash == 0)
        return false;
    return REPORT(safety, slot, STATES_DIFFER, .peer = slot->self, .other = event->self,
                  .index = event->applied_index, .hash = slot->state_hash,
                  .other_hash = event->state_hash);
}

/* Save the durable state of peer `id`, because its next events are not durable yet (Y4). */
static void save_durable_state(struct safety *safety, uint32_t id)
{
    if (peer_in(safety->writing, id)) return;
    safety->writing |= peer_bit(id);
    safety->peers[id].new_votes = NULL;
    safety->durable[id] = safety->peers[id];
}

/* Forget the events that peer `id` may have lost when it restarted. */
static void restore_durable_state(struct safety *safety, uint32_t id)
{
    for (struct vote *vote = safety->peers[id].new_votes, *next; vote != NULL; vote = next) {
        next = vote->next;
        forget_vote(safety, vote);
    }
    safety->peers[id] = safety->durable[id];
}

static void track_writes(struct safety *safety, const struct trace_event *event)
{
    bool writing = peer_in(safety->writing, event->self);
    if (event->kind == TRACE_WRITING) save_durable_state(safety, event->self);
    if (event->kind != TRACE_STORED && event->kind != TRACE_STARTED) return;
    if (writing && event->kind == TRACE_STARTED) restore_durable_state(safety, event->self);
    safety->writing &= ~peer_bit(event->self);
}

void safety_events_missed(struct safety *safety, uint32_t self)
{
    if (self == 0 || self > PEER_MAX) return;
    save_durable_state(safety, self);
    safety->peers[self].has_all_events = safety->durable[self].has_all_events = false;
    safety->peers[self].is_commit_known = safety->durable[self].is_commit_known = false;
    safety->peers[self].has_stepped_down = true;
    safety->disks[self].known = false;
    safety->quorums[self].is_known = false;
    if (safety->storms != NULL) storms_reset_peer(safety->storms, self);
}

static void remember_clock(struct safety *safety, const struct trace_event *event)
{
    const uint64_t bound_ppm = LEASE_DRIFT_PERCENT * (PPM / 100);
    if (event->kind == TRACE_TIMEOUT_NOW_SENT) safety->transfer_term = event->term;

    /* A peer in term 0 has no promise that a jump could end. If a user's node jumps, so does its
     * leader (host/shared/clock_jumps.h). */
    bool is_jump = event->kind == TRACE_TIMEOUT_FORCED && event->term > 0 &&
                   !program_has(safety->program, RUNS_PROGRAM);
    if (is_jump && safety->clock.state != CLOCK_SKEWED)
        safety->clock = (struct clock_finding){ .state = CLOCK_JUMPED, .peer = event->self };
    if (trace_disturbs_clock(event) && safety->clock.state != CLOCK_SKEWED)
        safety->clock = (struct clock_finding){ .state = CLOCK_DISTURBED, .peer = event->other };
    if (event->kind == TRACE_SKEWED &&
        (event->rate_ppm < PPM - bound_ppm || event->rate_ppm > PPM + bound_ppm))
        safety->clock =
            (struct clock_finding){ CLOCK_SKEWED, event->other, (uint32_t)event->rate_ppm };
}

void safety_blame_clock(const struct safety *safety, struct violation *violation)
{
    bool may_be_clock = violation->reason == VIOLATION_LEASES_OVERLAP ||
                        violation->reason == VIOLATION_STALE_READ ||
                        violation->reason == VIOLATION_WRONG_ANSWER;
    if (!may_be_clock || safety->rules.features.reads != READS_LEASE) return;

    violation->clock = safety->clock;
    if (violation->clock.peer == PEER_NONE) violation->clock.state = CLOCKS_WITHIN_BOUND;

    bool has_handed_over =
        violation->reason == VIOLATION_LEASES_OVERLAP && violation->term == safety->transfer_term;
    if (has_handed_over)
        violation->clock =
            (struct clock_finding){ CLOCK_BYPASSED, .peer = (uint16_t)violation->peer };
}

bool safety_check_event(struct safety *safety, const struct trace_event *original,
                        struct violation *violation)
{
    struct trace_event completed = *original, *event = &completed;
    static bool (*const checks[])(struct safety *, const struct trace_event *) = {
        check_term,
        check_election,
        check_vote,
        check_append_only,
        check_commit_index,
        check_applied_state,
        check_restored_state,
        check_promise,
        check_commit_quorum,
        check_half_commit,
        check_leader_completeness,
        check_counted_peers,
        check_log_matching,
        check_match_index,
        check_node_report,
        check_node_state,
        check_node_keeps_commits,
        check_learned_commit,
        check_candidacy,
        check_change,
        check_change_outcome,
        check_configuration_in_log,
    };
    remember_clock(safety, event);
    remember_timely_reports(safety, event);
    if (event->self == 0 || event->self > PEER_MAX) return false;

    /* the events of the course's own tests don't show the requests that explain a log's growth */
    bool shows_traffic = event->kind == TRACE_TRAFFIC ||
                         (safety->program == PROGRAM_NODE && !safety->rules.are_fixed);
    if (shows_traffic && safety->storms == NULL) safety->storms = storms_new();
    bool is_storm = safety->storms != NULL && storms_check_event(safety->storms, event, violation);
    if (event->kind == TRACE_TRAFFIC) return is_storm;

    safety->event = event;
    safety->violation = violation;
    safety->is_violated = is_storm;
    if (event->kind == TRACE_SEEN_LEADER || event->kind == TRACE_SEEN_ENTRIES) return is_storm;
    if (event->kind == TRACE_LAST_SEEN) {
        check_last_seen(safety, event);
        return safety->is_violated;
    }
    if (event->kind == TRACE_STARTED && event->log_hash == UNREPORTED) {
        safety_events_missed(safety, event->self);
        return false;
    }
    adopt_declared_rules(safety, event);
    track_writes(safety, event);
    complete_event(safety, event);
    /* keep going after a violation, because every check must record the event */
    for (size_t i = 0; i < COUNT(checks); i++) checks[i](safety, event);
    remember_disk(safety, event);
    remember_quorum(safety, event);
    return safety->is_violated;
}

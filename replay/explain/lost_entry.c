/* replay/explain/lost_entry.c - explains why a peer deleted an entry, and why that is safe
 * [R §5.3]. */
#include "replay/explain/lost_entry.h"

#include "base/text.h"
#include "replay/model/client_operations.h"
#include "replay/model/entries.h"
#include "replay/model/replay.h"
#include "replay/model/summary/quorum_text.h"
#include "replay/model/summary/summary.h"

#include "base/words/trace_text.h"
#include <stdlib.h>
#include <string.h>

enum { NAMED_MAX = 3 }; /* a longer series of entries is written as a range */

struct deleted {
    uint64_t first, last, term; /* the indexes, and the term of the first entry */
    uint64_t position;          /* 0 if the peer deletes nothing */
};
struct loss {
    const struct recording *recording;
    struct model *model;
    struct explanation *steps;
    struct trace_event deletion; /* by the entries' writer if possible, or else the last one */
    uint64_t index, term;        /* the first deleted entry */
    uint64_t first, last;        /* the positions of the first deletion and of that one */
    peer_set peers;              /* the peers that delete the entry */
    /* what each peer deletes for the same leader; an older partition may have left other entries */
    struct deleted deleted[PEER_MAX + 1];
    uint64_t rejection; /* the position at which the last peer first rejects a request, or 0 */
    struct trace_event rival; /* the new leader's first write before the deletion, if any */
};

/* Add a step about `peers` and a log index, and make the model show its moment. Return the buffer
 * for its text. */
static struct out begin_step(struct loss *loss, uint64_t position, peer_set peers, uint64_t index)
{
    recording_show(loss->recording, position, loss->model);
    struct explanation_step step = { .position = position, .peers = peers, .index = index };
    return explanation_add_step(loss->steps, loss->recording, step);
}

/* Write "entry 3 (x=1)" for an entry that a peer has at the moment that the model shows. */
static void put_entry(struct out *out, const struct loss *loss, uint32_t peer, uint64_t index)
{
    uint64_t term = state_term_at(&loss->model->cluster, peer, index);
    out_entries(out, index, index);
    explanation_value(out, loss->recording, peer, index, term);
    explanation_mention(loss->steps,
                        entries_find(recording_texts(loss->recording), peer, index, term));
}

/* Write that `peers` append or delete entries, with commands such as "x=1, y=2 and 5 more". The
 * event's peer must have the entries at the moment that the model shows. */
static void put_lost(struct out *out, const struct loss *loss, const struct trace_event *event,
                     peer_set peers)
{
    char text[EXPLANATION_TEXT] = "";
    struct out list = { text, sizeof(text), 0 };
    uint64_t count = MAX_OF(event->last_index, event->first_index) - event->first_index + 1,
             named = 0;

    for (; named < (count > NAMED_MAX ? NAMED_MAX - 1 : count); named++) {
        uint64_t index = event->first_index + named;
        const struct preview_entry *command =
            entries_find(recording_texts(loss->recording), event->self, index,
                         state_term_at(&loss->model->cluster, event->self, index));
        if (command == NULL) break;

        /* the final ; of a generated value would look like a separator */
        struct preview_entry shown = *command;
        shown.text[preview_length(&shown)] = '\0';
        if (named > 0) out_add(&list, ", ");
        explanation_command(&list, count > 1 ? &shown : command);
        explanation_mention(loss->steps, command);
    }
    if (named > 0 && named < count) out_add(&list, " and %llu more", U(count - named));

    narrate_in_full(out, &(struct narration){ event, VOICE_STORY, .is_bare = true, .peers = peers,
                                              .commands = text });
}

/* Explain all writes of the old leader at once. `event` is the last of them. */
static void explain_writes(struct loss *loss, const struct trace_event *event, uint64_t position)
{
    struct out out = begin_step(loss, position, explanation_peer(event->self), loss->index);
    const char *them = event->last_index > loss->index ? "them" : "it";
    struct trace_event writes = *event;
    writes.first_index = loss->index;

    out_add(&out, "Leader %u ", event->self);
    put_lost(&out, loss, &writes, 0);
    out_add(&out, ". ");

    if (summary_cut_off(&loss->model->cluster, event->self) != NULL)
        out_add(&out, "It cannot commit %s, because it is cut off from the majority.", them);
    else if (state_is_outdated(&loss->model->cluster, event->self))
        out_add(&out, "It cannot commit %s, because a majority is already in a later term.", them);
    else out_add(&out, "To commit %s, it needs copies on a majority of the peers.", them);
}

static void explain_win(struct loss *loss, const struct trace_event *event, uint64_t position)
{
    recording_show(loss->recording, position, loss->model);
    peer_set leaders = summary_leaders(&loss->model->cluster);
    peer_set stale = leaders & ~explanation_peer(event->self);
    struct out out = begin_step(loss, position, leaders, 0);
    uint32_t old = peer_count(stale) == 1 ? (uint32_t)__builtin_ctzll(stale) : 0;

    if (old != 0 && summary_cut_off(&loss->model->cluster, old) != NULL)
        out_add(&out, "Leader %u is cut off from the majority. ", old);
    else if (old != 0 && loss->model->cluster.peer[old].page.disk_errno != 0)
        out_add(&out, "Leader %u's disk has failed, so it sends no heartbeats. ", old);

    explanation_event(&out, event, 0);
    out_add(&out, ".");
    if (old != 0)
        out_add(&out, " Peer %u has not heard of the new term, so it still acts as a leader.", old);
}

/* Return true if a link has changed between the previous election win and `position`. */
static bool follows_link_change(const struct recording *recording, uint64_t position)
{
    struct trace_event event = { 0 };
    while (event.kind != TRACE_BECAME_LEADER && event.kind != TRACE_LINKS_CHANGED) {
        position = recording_find(recording, position, true, FIND_EVENT);
        if (!recording_event(recording, position, &event)) return false;
    }
    return event.kind == TRACE_LINKS_CHANGED;
}

static void explain_step_down(struct loss *loss, const struct trace_event *event, uint64_t position)
{
    struct out out = begin_step(loss, position, explanation_peer(event->self), 0);
    if (state_is_faultless(&loss->model->cluster) && follows_link_change(loss->recording, position))
        out_add(&out, "All links work now. ");

    explanation_event(&out, event, 0);
    out_add(&out, ": it sees the higher term %llu", U(event->term));
    if (event->other != PEER_NONE) out_add(&out, " in a message from peer %u", event->other);
    out_add(&out, ".");
}

/* Return true if a majority is running and can exchange messages with `leader`. */
static bool reaches_majority(const struct cluster_state *state, uint32_t leader)
{
    if (leader > state->slots) return false;
    return state_has_quorum(state, leader, state_running(state) & state_linked(state, leader));
}

static void explain_rival(struct loss *loss, uint64_t position)
{
    const struct trace_event *event = &loss->rival;
    struct out out = begin_step(loss, position, explanation_peer(event->self), event->last_index);
    out_add(&out, "The new leader, peer %u, ", event->self);
    explanation_proposal(&out, loss->steps, loss->recording, event->self, event->last_index,
                         event->term);
    out_add(&out, ".");
    if (reaches_majority(&loss->model->cluster, event->self))
        out_add(&out, " It can reach a majority, so it can commit this entry.");
}

/* Reduce a proposal to its last entry that is not a read. It must have one. */
static struct trace_event last_write(const struct recording *recording, struct trace_event proposal)
{
    uint64_t first = proposal.first_index;
    proposal.first_index = proposal.last_index;
    while (proposal.last_index > first && entries_are_reads(recording_texts(recording), &proposal))
        proposal.first_index = --proposal.last_index;
    return proposal;
}

/* Go back from the last deletion, and explain the writes, the new leader's win and the old
 * leader's step-down. Each happens only once, unless the peers have a bug. */
static void explain_causes(struct loss *loss)
{
    enum { CAUSES_MAX = EXPLANATION_STEPS / 2 };
    uint64_t end = recording_end(loss->recording), at = loss->last, rival_at = 0;
    struct trace_event event;
    bool has_writes = false;

    while ((at = recording_find(loss->recording, at, true, FIND_EVENT)) != end &&
           recording_event(loss->recording, at, &event) && loss->steps->count < CAUSES_MAX) {
        if (event.self < 1 || event.self > loss->model->cluster.slots) continue;
        bool proposes_lost_entry = event.kind == TRACE_PROPOSED && event.term == loss->term &&
                                   event.last_index >= loss->index;
        if (proposes_lost_entry && !has_writes) {
            explain_writes(loss, &event, at);
            has_writes = true;
        }
        bool is_from_successor = event.kind == TRACE_PROPOSED &&
                                 event.term == loss->deletion.term && event.term != loss->term;
        if (is_from_successor && !entries_are_reads(recording_texts(loss->recording), &event)) {
            loss->rival = last_write(loss->recording, event);
            rival_at = at;
        }

        bool is_mismatch =
            event.kind == TRACE_APPEND_REJECTED_PREV || event.kind == TRACE_APPEND_REJECTED_SHORT;
        bool is_by_deleter = event.self == loss->deletion.self && event.term == loss->deletion.term;
        if (is_mismatch && is_by_deleter && event.prev_index >= loss->index) loss->rejection = at;
        if (event.kind == TRACE_STEPPED_DOWN && event.old_term == loss->term)
            explain_step_down(loss, &event, at);
        if (event.kind != TRACE_BECAME_LEADER) continue;
        if (event.term == loss->deletion.term) explain_win(loss, &event, at);
        if (event.term < loss->term) break;
    }
    if (loss->rival.self != 0) explain_rival(loss, rival_at);
}

/* Return the peers that have an entry at the moment that the model shows. */
static peer_set find_holders(const struct loss *loss, uint64_t index, uint64_t term)
{
    peer_set holders = 0;
    for (uint32_t id = 1; id <= loss->model->cluster.slots && term != 0; id++)
        if (state_term_at(&loss->model->cluster, id, index) == term) holders |= peer_bit(id);
    return holders;
}

/* Explain the consistency check, if it failed before the deletion. */
static void explain_rejection(struct loss *loss)
{
    struct trace_event event;
    if (loss->rejection == 0 || !recording_event(loss->recording, loss->rejection, &event)) return;

    struct out out =
        begin_step(loss, loss->rejection, peer_bit(event.self) | explanation_peer(event.other),
                   event.prev_index);
    out_add(&out, "Leader %u's AppendEntries requires entry %llu (prevLogIndex)", event.other,
            U(event.prev_index));
    if (event.kind == TRACE_APPEND_REJECTED_SHORT)
        out_add(&out, ", but peer %u's log ends at index %llu.", event.self, U(event.last_index));
    else
        out_add(&out, " to be from term %llu (prevLogTerm), but peer %u's is from term %llu.",
                U(event.prev_term), event.self, U(event.own_term));
    out_add(&out, " It is refused, so the leader retries with earlier entries.");
}

/* Name the other peers that delete entries, and the commands that have not been named yet. */
static void put_other_deleters(struct out *out, const struct loss *loss)
{
    peer_set named = peer_bit(loss->deletion.self);
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        const struct deleted *own = &loss->deleted[id];
        if (own->position == 0 || peer_in(named, id)) continue;

        peer_set same = 0;
        for (uint32_t other = id; other <= PEER_MAX; other++) {
            bool deletes_the_same = loss->deleted[other].first == own->first &&
                                    loss->deleted[other].last == own->last &&
                                    loss->deleted[other].term == own->term;
            if (deletes_the_same && !peer_in(named, other)) same |= peer_bit(other);
        }

        named |= same;
        out_add(out, " ");
        summary_name_peers(out, same);
        out_add(out, " also ");

        struct trace_event event = { 0 };
        recording_event(loss->recording, own->position, &event);
        recording_show(loss->recording, own->position - 1, loss->model);
        if (peer_in(loss->peers, id) && own->last <= loss->deletion.last_index)
            explanation_verb(out, &event, same);
        else put_lost(out, loss, &event, same);
        out_add(out, ".");
    }
}

/* Show the moment just before the deletion, so that the deleted entries are still visible. */
static void explain_deletion(struct loss *loss)
{
    const struct cluster_state *state = &loss->model->cluster;
    uint32_t leader = loss->deletion.other;
    struct explanation_step step = { .position = loss->last - 1,
                                     .peers = loss->peers | explanation_peer(leader),
                                     .index = loss->index,
                                     .deleters = loss->peers,
                                     .deleted_term = loss->term };
    struct out out = explanation_add_step(loss->steps, loss->recording, step);

    recording_show(loss->recording, step.position, loss->model);
    uint64_t term =
        leader >= 1 && leader <= state->slots ? state_term_at(state, leader, loss->index) : 0;
    if (term != 0 && term != loss->term) {
        out_add(&out, "Leader %u sends ", leader);
        put_entry(&out, loss, leader, loss->index);
        out_add(&out, " from term %llu. Same index, different term: ", U(term));
    }
    out_add(&out, "%s %u ", out.length > 0 ? "peer" : "Peer", loss->deletion.self);
    put_lost(&out, loss, &loss->deletion, 0);
    out_add(&out, " and takes the current leader's entries.");
    put_other_deleters(&out, loss);
}

/* Return the position at which the peer stores the entry that replaces the deleted one, or else the
 * position of the deletion. */
static uint64_t find_replacement(const struct loss *loss)
{
    uint64_t end = recording_end(loss->recording), at = loss->last;
    struct trace_event event;
    while ((at = recording_find(loss->recording, at, false, FIND_EVENT)) != end &&
           recording_event(loss->recording, at, &event)) {
        bool is_own_append = event.kind == TRACE_APPENDED && event.self == loss->deletion.self;
        bool covers_index = event.first_index <= loss->index && loss->index <= event.last_index;
        if (is_own_append && covers_index) return at;
    }
    return loss->last;
}

/* Return true if the peers that deleted the entry have reached the leader's position `goal`. */
static bool is_repaired(const struct loss *loss, const struct status_page *goal)
{
    const struct cluster_state *state = &loss->model->cluster;
    for (uint32_t id = 1; id <= state->slots; id++)
        if (peer_in(loss->peers, id) &&
            (state_term_at(state, id, goal->last_index) != goal->last_term ||
             state->peer[id].page.commit_index < goal->commit_index))
            return false;
    return true;
}

/* Say that the new leader's write is still there, if it is committed at the model's moment. */
static void put_survivor(struct out *out, const struct loss *loss)
{
    const struct trace_event *write = &loss->rival;
    if (!peer_in(find_holders(loss, write->last_index, write->term), write->self) ||
        loss->model->cluster.peer[write->self].page.commit_index < write->last_index)
        return;
    out_add(out, " Its ");
    put_entry(out, loss, write->self, write->last_index);
    out_add(out, " survives: a majority stored it in the leader's own term.");
}

/* Add the moment at which the peers have all entries and commits that the leader had at `position`,
 * and return it. If the leader's term or the recording ends first, return `position`. */
static uint64_t explain_repair(struct loss *loss, uint64_t position)
{
    uint32_t leader = loss->deletion.other;
    struct trace_event event = { 0 };
    if (leader < 1 || leader > loss->model->cluster.slots) return position;

    recording_show(loss->recording, position, loss->model);
    const struct status_page goal = loss->model->cluster.peer[leader].page;
    for (uint64_t at = position;
         recording_event(loss->recording, at, &event) && event.kind != TRACE_BECAME_LEADER;
         at = recording_find(loss->recording, at, false, FIND_EVENT)) {
        recording_show(loss->recording, at, loss->model);
        if (goal.last_index < loss->index || !is_repaired(loss, &goal)) continue;
        struct out out = begin_step(loss, at, loss->peers | peer_bit(leader),
                                    MAX_OF(loss->rival.last_index, loss->index));
        summary_name_peers(&out, loss->peers);
        out_add(&out, " now %s leader %u's log up to entry %llu.",
                peer_count(loss->peers) == 1 ? "has" : "have", leader, U(goal.last_index));
        if (loss->rival.self == leader) put_survivor(&out, loss);
        return at;
    }
    return position;
}

/* What the clients were told about the deleted entries. */
enum told {
    TOLD_UNKNOWN, /* an entry belongs to no known operation, or a retry has taken its place */
    TOLD_NO_OK,
    TOLD_OK
};

static enum told find_answers(const struct loss *loss)
{
    size_t count;
    struct recorded_operation *list = client_operations_list(loss->recording, &count);
    uint64_t last = MAX_OF(loss->deletion.last_index, loss->index), known = 0;
    bool has_ok = false;

    for (size_t i = 0; i < count; i++) {
        struct entry_id entry = list[i].operation.entry.id;
        if (entry.term != loss->term || entry.index < loss->index || entry.index > last) continue;

        known++;
        has_ok |= client_operation_is_acknowledged(&list[i].operation);
    }
    free(list);

    if (has_ok) return TOLD_OK;
    return known == last - loss->index + 1 ? TOLD_NO_OK : TOLD_UNKNOWN;
}

static void explain_safety(struct loss *loss, uint64_t position)
{
    const struct cluster_state *state = &loss->model->cluster;
    bool is_single = loss->deletion.last_index <= loss->index;
    recording_show(loss->recording, loss->first - 1, loss->model);
    peer_set copies = find_holders(loss, loss->index, loss->term);
    bool is_minority = copies != 0 && !state_has_quorum(state, loss->deletion.self, copies);
    struct quorum_text share = quorum_share(state, loss->deletion.self, copies);

    struct out out = begin_step(loss, position, loss->peers, 0);
    enum told told = find_answers(loss);
    if (told == TOLD_OK) {
        out_add(&out,
                "A client got \"ok\" for %s. A leader may answer only after it has committed "
                "the entry.",
                is_single ? "the deleted entry" : "one of the deleted entries");
        return;
    }
    if (recording_failure(loss->recording) != FAILURE_NONE ||
        recording_end_state(loss->recording)->page.violations > 0) {
        out_add(&out, "A deletion is safe only if the entry was never committed. This run has "
                      "broken a safety rule.");
        return;
    }

    out_add(&out, is_single ? "The deleted entry " : "The deleted entries ");
    if (is_minority) out_add(&out, "reached only %s peers and ", share.text);
    out_add(&out, "%s never committed", is_single ? "was" : "were");
    if (told == TOLD_NO_OK)
        out_add(&out,
                ", and no client got \"ok\" for %s. That makes the loss safe: Raft keeps "
                "every write that it has confirmed, and a client without an \"ok\" can retry.",
                is_single ? "it" : "them");
    else
        out_add(&out, ". Raft allows such a loss, because a leader may answer \"ok\" only after "
                      "the commit. A client without an \"ok\" can retry.");
}

static void put_title(const struct loss *loss)
{
    struct out out = { loss->steps->title, sizeof(loss->steps->title), 0 };
    const struct preview_entry *command = entries_find(
        recording_texts(loss->recording), loss->deletion.self, loss->index, loss->term);
    bool is_single = loss->deletion.last_index <= loss->index;

    out_add(&out, "Why ");
    if (is_single && command != NULL && !preview_is_noop(command))
        explanation_command(&out, command);
    else out_entries(&out, loss->index, loss->deletion.last_index);
    out_add(&out, is_single ? " was lost" : " were lost");
}

/* Give the reason for the "refused" arrows in each step that shows them and has room. */
static void explain_refusals(struct loss *loss, struct explanation_step *step)
{
    const struct in_flight *in_flight = &loss->model->cluster.in_flight;
    if (step->position == loss->rejection) return; /* that step has the reason */

    recording_show(loss->recording, step->position, loss->model);
    for (uint32_t i = 0; i <= in_flight->count; i++) {
        /* the message that has just arrived is also drawn */
        if (i == in_flight->count && in_flight->ended_count == 0) return;

        const struct message_event *reply =
            i < in_flight->count
                ? &in_flight->transit[i].sent
                : &in_flight->ended[(in_flight->ended_count - 1) % IN_FLIGHT_ENDED].sent;
        if (reply->kind != MESSAGE_APPEND_REPLY || reply->granted) continue;
        if (reply->term != loss->deletion.term) continue;

        explanation_append(step,
                           reply->to == loss->deletion.other
                               ? "A request is refused if it does not match the follower's log."
                               : "Requests from the old term are refused.");
        return;
    }
}

static void add_deletion(struct loss *loss, const struct trace_event *event, uint64_t position)
{
    const struct status_page *page = &loss->model->cluster.peer[event->self].page;
    struct deleted *own = &loss->deleted[event->self];
    *own = (struct deleted){ event->first_index, event->last_index, 0, position };

    /* users' nodes do not report the term of a deleted entry, so look it up */
    recording_show(loss->recording, position - 1, loss->model);
    state_entry(&loss->model->cluster, event->self, own->first, &own->term);
    if (position == loss->last) loss->term = own->term;
    if (own->first != loss->index || own->term != loss->term) return;

    loss->peers |= peer_bit(event->self);
    loss->first = position;
    uint64_t last = page->last_index;
    for (uint64_t i = page->term_run_count; i > 0 && page->term_runs[i - 1].term > loss->term; i--)
        last = page->term_runs[i - 1].first_index - 1;
    loss->steps->also_deleted[event->self] = last - MIN_OF(last, loss->index);
}

/* Collect the deletions for the same leader as the last one. If the leader that appended the entry
 * also deletes it, follow that peer, because the user wrote to it. */
static void find_deletions(struct loss *loss)
{
    uint64_t end = recording_end(loss->recording);
    struct trace_event event;
    for (uint64_t at = loss->last; at != end && recording_event(loss->recording, at, &event);
         at = recording_find(loss->recording, at, true, FIND_EVENT)) {
        if (event.self < 1 || event.self > loss->model->cluster.slots) continue;
        if (event.kind == TRACE_TRUNCATED && event.term == loss->deletion.term &&
            loss->deleted[event.self].position == 0)
            add_deletion(loss, &event, at);
        if (event.kind != TRACE_BECAME_LEADER || event.term > loss->term) continue;
        if (event.term == loss->term && peer_in(loss->peers, event.self)) {
            loss->last = loss->deleted[event.self].position;
            recording_event(loss->recording, loss->last, &loss->deletion);
        }
        return;
    }
}

static bool deletes_only_noop(const struct loss *loss)
{
    const struct trace_event *deletion = &loss->deletion;
    if (deletion->last_index > deletion->first_index) return false;

    recording_show(loss->recording, loss->last - 1, loss->model);
    uint64_t term = state_term_at(&loss->model->cluster, deletion->self, loss->index);
    return preview_is_noop(
        entries_find(recording_texts(loss->recording), deletion->self, loss->index, term));
}

bool lost_entry_explain(const struct recording *recording, struct explanation *steps)
{
    uint64_t end = recording_end(recording);
    uint64_t after =
        steps->count > 0 ? steps->step[steps->count - 1].position : recording_first(recording);
    struct loss loss = { .recording = recording, .steps = steps, .last = end };

    do {
        loss.last = recording_find(recording, loss.last, true, FIND_EVENT);
        if (loss.last <= after || !recording_event(recording, loss.last, &loss.deletion))
            return false;
    } while (loss.deletion.kind != TRACE_TRUNCATED);
    if (loss.deletion.self < 1 || loss.deletion.self > recording_get_header(recording)->slots)
        return false;

    loss.model = recording_model(recording);
    loss.index = loss.deletion.first_index;
    if (steps->count > 0 && deletes_only_noop(&loss)) {
        model_free(loss.model);
        return false;
    }

    steps->count = 0;
    find_deletions(&loss);
    explain_causes(&loss);
    explain_rejection(&loss);
    explain_deletion(&loss);
    explain_safety(&loss, explain_repair(&loss, find_replacement(&loss)));

    put_title(&loss);
    explanation_define_terms(steps);
    for (uint32_t i = 0; i < steps->count; i++) explain_refusals(&loss, &steps->step[i]);
    model_free(loss.model);
    return true;
}

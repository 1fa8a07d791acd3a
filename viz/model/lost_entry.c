/* viz/model/lost_entry.c - explains why a peer deleted an entry, and why that is safe [R §5.3]. */
#include "viz/model/lost_entry.h"

#include "base/text.h"
#include "viz/model/entries.h"
#include "viz/model/summary.h"

#include <string.h>

struct loss {
    const struct recording *recording;
    struct model *model;
    struct explanation *steps;
    struct trace_event deletion; /* by the entry's writer if possible, or else the last one */
    uint64_t index, term;        /* the first deleted entry */
    uint64_t first, last;        /* the positions of the first deletion and of that one */
    peer_set peers;              /* the peers that delete the entry */
    uint64_t new_term;  /* the term of the new leader's entry at `index`, or 0 if it is unknown */
    uint64_t rejection; /* the position at which the last peer first rejects a request, or 0 */
    uint64_t repaired_index; /* the peers end up with the leader's log up to here; 0: they do not */
    struct trace_event rival; /* the new leader's last write before the deletion, if there is one */
};

/* Add a step about `peers` and a log index, and make the model show its moment. Return the buffer
 * for its text. */
static struct out begin_step(struct loss *loss, uint64_t position, peer_set peers, uint64_t index)
{
    recording_show(loss->recording, position, loss->model);
    struct explanation_step step = { .position = position, .peers = peers, .index = index };
    return explanation_add_step(loss->steps, loss->recording, step);
}

/* Write 'entry 3 ("put color red")'. */
static void put_entry(struct out *out, const struct loss *loss, uint32_t peer, uint64_t index,
                      uint64_t term)
{
    const char *command = entries_text(recording_texts(loss->recording), peer, index, term);
    out_add(out, "entry %llu", U(index));
    if (command == NULL) return;
    out_add(out, " (");
    if (strcmp(command, "noop") == 0) out_add(out, "a noop");
    else explanation_quote(out, command);
    out_add(out, ")");
}

/* Write '"put color red" from term 1' for an entry at the index of the conflict. */
static void put_command(struct out *out, const struct loss *loss, uint32_t peer, uint64_t term)
{
    const char *command = entries_text(recording_texts(loss->recording), peer, loss->index, term);
    if (command == NULL) out_add(out, "an entry");
    else if (strcmp(command, "noop") == 0) out_add(out, "a noop");
    else explanation_quote(out, command);
    out_add(out, " from term %llu", U(term));
}

static bool covers(const struct trace_event *event, uint64_t index)
{
    return event->first_index <= index && index <= event->last_index;
}

static void explain_write(struct loss *loss, const struct trace_event *event, uint64_t position)
{
    struct out out = begin_step(loss, position, explanation_peer(event->self), loss->index);
    out_add(&out, "Leader %u appends ", event->self);
    put_entry(&out, loss, event->self, loss->index, loss->term);
    out_add(&out, " in term %llu. To commit it, a majority must store it", U(loss->term));
    if (summary_cut_off(&loss->model->cluster, event->self) != NULL)
        out_add(&out, ", but peer %u is cut off from the majority", event->self);
    out_add(&out, ".");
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
    out_add(&out, "Peer %u wins term %llu.", event->self, U(event->term));
    if (old != 0)
        out_add(&out, " Peer %u has not heard of the new term, so it still acts as a leader.", old);
}

static void explain_step_down(struct loss *loss, const struct trace_event *event, uint64_t position)
{
    struct out out = begin_step(loss, position, explanation_peer(event->self), 0);
    if (state_is_faultless(&loss->model->cluster)) out_add(&out, "All links work now. ");
    out_add(&out,
            "A message with term %llu reaches peer %u, the leader of term %llu. A leader that sees "
            "a higher term steps down and becomes a follower.",
            U(event->term), event->self, U(event->old_term));
}

/* Return true if a majority is running and can exchange messages with `leader`. */
static bool reaches_majority(const struct cluster_state *state, uint32_t leader)
{
    uint32_t count = 0;
    for (uint32_t id = 1; id <= state->peers && leader <= state->peers; id++)
        count += state->peer[id].process.alive && !state->peer[id].process.paused &&
                 !state->link[leader][id].rule.cut && !state->link[id][leader].rule.cut;
    return 2 * count > state->peers;
}

static void explain_rival(struct loss *loss, const struct trace_event *event, uint64_t position)
{
    struct out out = begin_step(loss, position, explanation_peer(event->self), event->last_index);
    out_add(&out, "The new leader, peer %u, appends ", event->self);
    put_entry(&out, loss, event->self, event->last_index, event->term);
    out_add(&out, " in term %llu.", U(event->term));
    if (reaches_majority(&loss->model->cluster, event->self))
        out_add(&out, " It can reach a majority, so it can commit this entry.");
    loss->rival = *event;
}

/* Go back from the last deletion, and explain the writes, the new leader's win and the old
 * leader's step-down. Each happens only once, unless the peers have a bug. */
static void explain_causes(struct loss *loss)
{
    enum { CAUSES_MAX = EXPLANATION_STEPS / 2 };
    uint64_t end = recording_end(loss->recording), at = loss->last;
    struct trace_event event;
    while ((at = recording_find(loss->recording, at, true, STOP_EVENT)) != end &&
           recording_event(loss->recording, at, &event) && loss->steps->count < CAUSES_MAX) {
        if (event.kind == TRACE_TRUNCATED && event.first_index == loss->index &&
            event.term == loss->deletion.term)
            loss->first = at;
        if (event.kind == TRACE_PROPOSED && event.term == loss->term && covers(&event, loss->index))
            explain_write(loss, &event, at);
        if (event.kind == TRACE_PROPOSED && event.term == loss->deletion.term &&
            event.term != loss->term && loss->rival.self == 0 &&
            !entries_are_reads(recording_texts(loss->recording), &event))
            explain_rival(loss, &event, at);
        if ((event.kind == TRACE_APPEND_REJECTED_PREV ||
             event.kind == TRACE_APPEND_REJECTED_SHORT) &&
            event.self == loss->deletion.self && event.term == loss->deletion.term &&
            event.prev_index >= loss->index)
            loss->rejection = at;
        if (event.kind == TRACE_STEPPED_DOWN && event.old_term == loss->term)
            explain_step_down(loss, &event, at);
        if (event.kind != TRACE_BECAME_LEADER) continue;
        if (event.term == loss->deletion.term) explain_win(loss, &event, at);
        if (event.term < loss->term) break;
    }
}

/* Explain the logs just before a peer notices the conflict. Return how many peers had the entry. */
static uint32_t explain_conflict(struct loss *loss)
{
    const struct cluster_state *state = &loss->model->cluster;
    uint32_t leader = loss->deletion.other;
    uint64_t term,
        before = loss->rejection != 0 ? MIN_OF(loss->rejection, loss->first) : loss->first;
    before -= before > recording_first(loss->recording);
    peer_set holders = 0;
    recording_show(loss->recording, before, loss->model);
    for (uint32_t id = 1; id <= state->peers; id++)
        if (state_entry(state, id, loss->index, &term) == ENTRY_PRESENT && term == loss->term)
            holders |= peer_bit(id);
    if (holders == 0 || leader < 1 || leader > state->peers || peer_in(holders, leader) ||
        state_entry(state, leader, loss->index, &term) != ENTRY_PRESENT)
        return peer_count(holders);
    struct out out = begin_step(loss, before, holders | peer_bit(leader), loss->index);
    out_add(&out, "The logs conflict at index %llu. ", U(loss->index));
    summary_name_peers(&out, holders);
    out_add(&out, peer_count(holders) == 1 ? " has " : " have ");
    put_command(&out, loss, loss->deletion.self, loss->term);
    out_add(&out, " there, but leader %u has ", leader);
    put_command(&out, loss, leader, term);
    out_add(&out, ".");
    loss->new_term = term;
    return peer_count(holders);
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
    out_add(&out, " The peer rejects it, so the leader retries with earlier entries.");
}

/* Name the entries that are deleted after the first one, if there are only one or two. */
static void put_later_entries(struct out *out, const struct loss *loss)
{
    uint64_t count = loss->deletion.last_index - loss->index;
    uint32_t self = loss->deletion.self;
    if (loss->deletion.last_index <= loss->index) return;
    if (count > 2) {
        out_add(out, " and all later entries");
        return;
    }
    recording_show(loss->recording, loss->last - 1, loss->model);
    for (uint64_t i = 1; i <= count; i++) {
        uint64_t index = loss->index + i;
        out_add(out, i < count ? ", " : " and ");
        put_entry(out, loss, self, index, state_term_at(&loss->model->cluster, self, index));
    }
}

/* Show the moment just before the deletion, so that the deleted entries are still visible. */
static void explain_deletion(struct loss *loss)
{
    struct explanation_step step = { .position = loss->last - 1,
                                     .peers = loss->peers | explanation_peer(loss->deletion.other),
                                     .index = loss->index,
                                     .deleters = loss->peers,
                                     .deleted_term = loss->term };
    struct out out = explanation_add_step(loss->steps, loss->recording, step);
    peer_set others = loss->peers & ~peer_bit(loss->deletion.self);
    if (loss->new_term != 0 && loss->new_term != loss->term)
        out_add(&out, "Leader %u sends a different entry for index %llu, from term %llu. ",
                loss->deletion.other, U(loss->index), U(loss->new_term));
    out_add(&out, "Peer %u deletes ", loss->deletion.self);
    put_entry(&out, loss, loss->deletion.self, loss->index, loss->term);
    put_later_entries(&out, loss);
    out_add(&out, ". In a conflict, the leader's log always wins.");
    if (others == 0) return;
    out_add(&out, " ");
    summary_name_peers(&out, others);
    out_add(&out, " also delete%s entry %llu.", peer_count(others) == 1 ? "s" : "", U(loss->index));
}

/* Explain the entry that replaces the deleted one. Return the position of the last step. */
static uint64_t explain_replacement(struct loss *loss)
{
    uint64_t end = recording_end(loss->recording), at = loss->last;
    struct trace_event event;
    while ((at = recording_find(loss->recording, at, false, STOP_EVENT)) != end &&
           recording_event(loss->recording, at, &event)) {
        if (event.kind != TRACE_APPENDED || event.self != loss->deletion.self ||
            !covers(&event, loss->index))
            continue;
        struct out out =
            begin_step(loss, at, peer_bit(event.self) | explanation_peer(event.other), loss->index);
        out_add(&out, "Leader %u's ", event.other);
        put_entry(&out, loss, event.self, loss->index, event.entry_term);
        out_add(&out, " takes its place, so peer %u agrees with the leader at index %llu.",
                event.self, U(loss->index));
        return at;
    }
    return loss->last;
}

/* Return true if the peers that deleted the entry have reached the leader's position `goal`. */
static bool is_repaired(const struct loss *loss, const struct status_page *goal)
{
    const struct cluster_state *state = &loss->model->cluster;
    for (uint32_t id = 1; id <= state->peers; id++)
        if (peer_in(loss->peers, id) &&
            (state_term_at(state, id, goal->last_index) != goal->last_term ||
             state->peer[id].page.commit_index < goal->commit_index))
            return false;
    return true;
}

/* Advance `position` until the peers have all entries and commits that the leader had there. If the
 * leader's term or the recording ends first, leave it unchanged. */
static uint64_t find_repair_end(struct loss *loss, uint64_t position)
{
    uint32_t leader = loss->deletion.other;
    struct trace_event event = { 0 };
    if (leader < 1 || leader > loss->model->cluster.peers) return position;
    recording_show(loss->recording, position, loss->model);
    const struct status_page goal = loss->model->cluster.peer[leader].page;
    for (uint64_t at = position;
         recording_event(loss->recording, at, &event) && event.kind != TRACE_BECAME_LEADER;
         at = recording_find(loss->recording, at, false, STOP_EVENT)) {
        recording_show(loss->recording, at, loss->model);
        if (!is_repaired(loss, &goal)) continue;
        loss->repaired_index = goal.last_index;
        return at;
    }
    return position;
}

static void explain_safety(struct loss *loss, uint64_t position, uint32_t copies)
{
    struct out out = begin_step(loss, position, loss->peers, loss->index);
    uint32_t peers = loss->model->cluster.peers;
    if (loss->repaired_index >= loss->index) {
        out_add(&out, "The repair is complete. ");
        summary_name_peers(&out, loss->peers);
        out_add(&out, " now %s the leader up to entry %llu. ",
                peer_count(loss->peers) == 1 ? "matches" : "match", U(loss->repaired_index));
    }
    if (recording_get_header(loss->recording)->violation[0] != '\0' ||
        recording_end_state(loss->recording)->page.violations > 0) {
        out_add(&out, "A deletion is safe only if the entry was never committed. This run has "
                      "broken a safety rule.");
        return;
    }
    if (loss->deletion.last_index <= loss->index) out_add(&out, "The deletion is safe: the entry ");
    else out_add(&out, "The deletion is safe: entry %llu ", U(loss->index));
    if (copies > 0 && 2 * copies <= peers)
        out_add(&out, "was on only %u of %u peers and ", copies, peers);
    out_add(&out, "was never committed, so no client was told that it had succeeded.");
}

/* Say that the new leader's write is still there, if it is committed at `position`. */
static void explain_survivor(struct loss *loss, uint64_t position)
{
    const struct cluster_state *state = &loss->model->cluster;
    const struct trace_event *write = &loss->rival;
    peer_set holders = 0;
    uint64_t term;
    recording_show(loss->recording, position, loss->model);
    for (uint32_t id = 1; id <= state->peers; id++)
        if (state_entry(state, id, write->last_index, &term) == ENTRY_PRESENT &&
            term == write->term)
            holders |= peer_bit(id);
    if ((holders & explanation_peer(write->self)) == 0 ||
        state->peer[write->self].page.commit_index < write->last_index)
        return;
    struct out out = begin_step(loss, position, holders, write->last_index);
    out_add(&out, "The write to leader %u has survived as ", write->self);
    put_entry(&out, loss, write->self, write->last_index, write->term);
    out_add(&out, ". A majority stored it, so it is committed and can never be deleted.");
}

/* Count the later entries of the lost entry's term that a peer deletes at `position`. */
static void count_also_deleted(struct loss *loss, uint32_t id, uint64_t position)
{
    const struct status_page *page = &loss->model->cluster.peer[id].page;
    recording_show(loss->recording, position - 1, loss->model);
    uint64_t last = page->last_index;
    for (uint64_t i = page->term_run_count; i > 0 && page->term_runs[i - 1].term > loss->term; i--)
        last = page->term_runs[i - 1].first_index - 1;
    loss->steps->also_deleted[id] = last - MIN_OF(last, loss->index);
}

static void put_title(const struct loss *loss)
{
    struct out out = { loss->steps->title, sizeof(loss->steps->title), 0 };
    const char *command = entries_text(recording_texts(loss->recording), loss->deletion.self,
                                       loss->index, loss->term);
    out_add(&out, "Why ");
    if (command != NULL && strcmp(command, "noop") != 0) explanation_quote(&out, command);
    else out_add(&out, "entry %llu", U(loss->index));
    out_add(&out, " was lost");
}

/* Define the noop in the first step that mentions one and has room for another sentence. */
static void define_noop(struct explanation *steps)
{
    for (struct explanation_step *step = steps->step; step < steps->step + steps->count; step++)
        if (strstr(step->text, "a noop") != NULL &&
            explanation_append(step, "A noop is the empty entry that a new leader appends."))
            return;
}

/* If the leader that appended the entry also deletes it, follow that peer, because the user wrote
 * to it. */
static void follow_writer(struct loss *loss)
{
    uint64_t end = recording_end(loss->recording), at = loss->last,
             deleted_at[PEER_MAX + 1] = { 0 };
    struct trace_event event;
    while ((at = recording_find(loss->recording, at, true, STOP_EVENT)) != end &&
           recording_event(loss->recording, at, &event)) {
        if (event.self > loss->model->cluster.peers) continue;
        if (event.kind == TRACE_TRUNCATED && event.first_index == loss->index &&
            event.term == loss->deletion.term) {
            deleted_at[event.self] = at;
            loss->peers |= peer_bit(event.self);
            count_also_deleted(loss, event.self, at);
        }
        if (event.kind != TRACE_BECAME_LEADER || event.term > loss->term) continue;
        if (event.term == loss->term && deleted_at[event.self] != 0) {
            loss->first = loss->last = deleted_at[event.self];
            recording_event(loss->recording, loss->last, &loss->deletion);
        }
        return;
    }
}

bool lost_entry_explain(const struct recording *recording, struct explanation *steps)
{
    uint64_t end = recording_end(recording);
    uint64_t after =
        steps->count > 0 ? steps->step[steps->count - 1].position : recording_first(recording);
    struct loss loss = { .recording = recording, .steps = steps, .last = end };
    do {
        loss.last = recording_find(recording, loss.last, true, STOP_EVENT);
        if (loss.last <= after || !recording_event(recording, loss.last, &loss.deletion))
            return false;
    } while (loss.deletion.kind != TRACE_TRUNCATED);
    if (loss.deletion.self < 1 || loss.deletion.self > recording_get_header(recording)->peers)
        return false;
    loss.model = recording_model(recording);
    loss.first = loss.last;
    loss.index = loss.deletion.first_index;
    loss.peers = peer_bit(loss.deletion.self);
    /* users' nodes do not report the term of a deleted entry, so look it up */
    recording_show(recording, loss.last - 1, loss.model);
    state_entry(&loss.model->cluster, loss.deletion.self, loss.index, &loss.term);
    steps->count = 0;
    follow_writer(&loss);
    explain_causes(&loss);
    uint32_t copies = explain_conflict(&loss);
    explain_rejection(&loss);
    explain_deletion(&loss);
    uint64_t last = find_repair_end(&loss, explain_replacement(&loss));
    explain_safety(&loss, last, copies);
    if (loss.rival.self != 0) explain_survivor(&loss, last);
    put_title(&loss);
    define_noop(steps);
    explanation_define_value(steps);
    explanation_shorten(steps);
    model_free(loss.model);
    return true;
}

/* viz/model/lost_entry.c - explains why a peer deleted an entry, and why that is safe [R §5.3]. */
#include "viz/model/lost_entry.h"

#include "base/text.h"
#include "viz/model/entries.h"
#include "viz/model/summary.h"

struct loss {
    const struct recording *recording;
    struct model *model;
    struct explanation *steps;
    struct trace_event deletion; /* the last one, if several peers delete the entry */
    uint64_t index, term;        /* the first deleted entry */
    uint64_t first, last;        /* the positions of the first and the last deletion */
    peer_set peers;              /* the peers that have deleted the entry */
};

/* Add a step, and make the model show its moment. Return the buffer for its text. */
static struct out begin_step(struct loss *loss, uint64_t position)
{
    recording_show(loss->recording, position, loss->model);
    struct explanation_step step = { .position = position };
    return explanation_add_step(loss->steps, loss->recording, step);
}

/* Write "entry 3 (put color red)". */
static void put_entry(struct out *out, const struct loss *loss, uint32_t peer, uint64_t term)
{
    const char *command = entries_text(recording_texts(loss->recording), peer, loss->index, term);
    out_add(out, "entry %llu", U(loss->index));
    if (command != NULL) out_add(out, " (%s)", command);
}

static bool covers(const struct trace_event *event, uint64_t index)
{
    return event->first_index <= index && index <= event->last_index;
}

static void explain_write(struct loss *loss, const struct trace_event *event, uint64_t position)
{
    struct out out = begin_step(loss, position);
    out_add(&out, "Leader %u appends ", event->self);
    put_entry(&out, loss, event->self, loss->term);
    out_add(&out, " in term %llu. To commit it, a majority must store it", U(loss->term));
    if (summary_cut_off(&loss->model->cluster, event->self) != NULL)
        out_add(&out, ", but peer %u is cut off from the majority", event->self);
    out_add(&out, ".");
}

static void explain_win(struct loss *loss, const struct trace_event *event, uint64_t position)
{
    struct out out = begin_step(loss, position);
    const struct cluster_state *state = &loss->model->cluster;
    peer_set stale = summary_leaders(state) & ~peer_bit(event->self);
    out_add(&out, "Peer %u wins term %llu.", event->self, U(event->term));
    if (peer_count(stale) == 1)
        out_add(&out, " Peer %d has not heard of that term, so it still acts as a leader.",
                __builtin_ctzll(stale));
}

static void explain_step_down(struct loss *loss, const struct trace_event *event, uint64_t position)
{
    struct out out = begin_step(loss, position);
    if (state_is_faultless(&loss->model->cluster)) out_add(&out, "All links work now. ");
    out_add(&out,
            "A message with term %llu reaches peer %u, the leader of term %llu. A leader that sees "
            "a higher term steps down and becomes a follower.",
            U(event->term), event->self, U(event->old_term));
}

/* Go back from the last deletion, and explain the write, the new leader's win and the old
 * leader's step-down. Each happens only once, unless the peers have a bug. */
static void explain_causes(struct loss *loss)
{
    enum { CAUSES_MAX = EXPLANATION_STEPS / 2 };
    uint64_t end = recording_end(loss->recording), at = loss->last;
    struct trace_event event;
    while ((at = recording_find(loss->recording, at, true, STOP_EVENT)) != end &&
           recording_event(loss->recording, at, &event) && loss->steps->count < CAUSES_MAX) {
        if (event.kind == TRACE_TRUNCATED && event.first_index == loss->index &&
            event.term == loss->deletion.term) {
            loss->peers |= peer_bit(event.self);
            loss->first = at;
        }
        if (event.kind == TRACE_PROPOSED && event.term == loss->term && covers(&event, loss->index))
            explain_write(loss, &event, at);
        if (event.kind == TRACE_STEPPED_DOWN && event.old_term == loss->term)
            explain_step_down(loss, &event, at);
        if (event.kind != TRACE_BECAME_LEADER) continue;
        if (event.term == loss->deletion.term) explain_win(loss, &event, at);
        if (event.term < loss->term) break;
    }
}

/* Explain the logs just before the first deletion. Return how many peers had the entry then. */
static uint32_t explain_conflict(struct loss *loss)
{
    const struct cluster_state *state = &loss->model->cluster;
    uint32_t leader = loss->deletion.other;
    uint64_t term, before = loss->first - (loss->first > recording_first(loss->recording));
    peer_set holders = 0;
    recording_show(loss->recording, before, loss->model);
    for (uint32_t id = 1; id <= state->peers; id++)
        if (state_entry(state, id, loss->index, &term) == ENTRY_PRESENT && term == loss->term)
            holders |= peer_bit(id);
    if (holders == 0 || leader < 1 || leader > state->peers || peer_in(holders, leader) ||
        state_entry(state, leader, loss->index, &term) != ENTRY_PRESENT)
        return peer_count(holders);
    struct out out = begin_step(loss, before);
    out_add(&out, "The logs conflict at index %llu. ", U(loss->index));
    summary_name_peers(&out, holders);
    out_add(&out, " %s an entry of term %llu there, but leader %u has one of term %llu.",
            peer_count(holders) == 1 ? "has" : "have", U(loss->term), leader, U(term));
    return peer_count(holders);
}

static void explain_deletion(struct loss *loss)
{
    struct out out = begin_step(loss, loss->last);
    peer_set earlier = loss->peers & ~peer_bit(loss->deletion.self);
    out_add(&out, "Peer %u deletes ", loss->deletion.self);
    put_entry(&out, loss, loss->deletion.self, loss->term);
    out_add(&out, "%s. In a conflict, the leader's log always wins.",
            loss->deletion.last_index > loss->index ? " and all later entries" : "");
    if (earlier == 0) return;
    out_add(&out, " ");
    summary_name_peers(&out, earlier);
    out_add(&out, " %s already done so.", peer_count(earlier) == 1 ? "has" : "have");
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
        struct out out = begin_step(loss, at);
        out_add(&out, "Leader %u's ", event.other);
        put_entry(&out, loss, event.self, event.entry_term);
        out_add(&out, " takes its place, so the logs agree at index %llu.", U(loss->index));
        return at;
    }
    return loss->last;
}

static void explain_safety(struct loss *loss, uint64_t position, uint32_t copies)
{
    struct out out = begin_step(loss, position);
    uint32_t peers = loss->model->cluster.peers;
    if (recording_get_header(loss->recording)->violation[0] != '\0' ||
        recording_end_state(loss->recording)->page.violations > 0) {
        out_add(&out, "A deletion is safe only if the entry was never committed. This run has "
                      "broken a safety rule.");
        return;
    }
    out_add(&out, "This is safe: the deleted entry ");
    if (2 * copies <= peers) out_add(&out, "was on only %u of %u peers and ", copies, peers);
    out_add(&out, "was never committed, so no client was told that it had succeeded.");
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
    explain_causes(&loss);
    uint32_t copies = explain_conflict(&loss);
    explain_deletion(&loss);
    explain_safety(&loss, explain_replacement(&loss), copies);
    model_free(loss.model);
    return true;
}

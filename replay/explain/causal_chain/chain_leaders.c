/* replay/explain/causal_chain/chain_leaders.c - finds past elections in the events, and possible
 * ones in the logs. */
#include "replay/explain/causal_chain/chain_leaders.h"

#include "replay/model/replay.h"
#include "replay/model/summary/quorum_text.h"
#include "replay/model/summary/summary.h"

/* ---- leader changes ---- */

static void put_win(struct out *out, const char *before, const struct trace_event *win)
{
    out_add(out, "%s peer %u ", before, win->self);
    explanation_verb(out, win, 0);
}

/* Describe the wins between two steps. Return the position of the last one, or 0. */
static uint64_t describe_wins(struct out *out, const struct recording *recording,
                              const struct explanation_step *from,
                              const struct explanation_step *to)
{
    enum { NAMED_MAX = 5 };
    struct trace_event event, win = { 0 };
    uint64_t last = 0;
    uint32_t count = 0;

    for (uint64_t at = from->position + 1; at < to->position; at++) {
        if (!recording_event(recording, at, &event) || event.kind != TRACE_BECAME_LEADER ||
            at == to->win_at)
            continue;
        if (++count <= NAMED_MAX) put_win(out, count == 1 ? "Later," : ", then", &event);
        win = event;
        last = at;
    }

    if (count > NAMED_MAX + 1) out_add(out, ". After %u more wins,", count - NAMED_MAX - 1);
    else if (count > NAMED_MAX) out_add(out, ", then");
    if (count > NAMED_MAX) put_win(out, "", &win);
    out_add(out, ".");
    return last;
}

void chain_add_leader_changes(struct explanation *steps, const struct recording *recording)
{
    for (uint32_t i = 0; i + 1 < steps->count; i++) {
        struct explanation_step *from = &steps->step[i], step = { .index = from->index };
        char text[EXPLANATION_TEXT] = "";
        step.position =
            describe_wins(&(struct out){ text, sizeof(text), 0 }, recording, from, from + 1);
        if (step.position == 0 || (!from->is_cause && explanation_append(from, text))) continue;
        struct out out = explanation_add_step(steps, recording, step);
        out_add(&out, "%s", text);
    }
}

/* ---- lost elections ---- */

bool chain_explain_lost_elections(struct out *out, const struct recording *recording,
                                  const struct causal_chain *chain, uint32_t row)
{
    const struct recording_header *header = recording_get_header(recording);
    struct trace_event event;
    uint64_t won = 0, last = 0;
    peer_set losers = 0;
    uint32_t candidate = chain->row[row].event.self;
    if (chain->row[row].event.kind != TRACE_BECAME_CANDIDATE ||
        !failure_is_unmet(violation_kind(&header->violation)))
        return false;

    for (uint64_t at = recording_first(recording);
         at < chain->end && recording_event(recording, at, &event); at++) {
        if (event.kind == TRACE_BECAME_LEADER) {
            if (at > chain->row[row].position) return false;
            won = MAX_OF(won, event.term);
            losers = 0;
        } else if (event.kind == TRACE_BECAME_CANDIDATE && event.term > won) {
            losers |= explanation_peer(event.self);
            last = MAX_OF(last, event.term);
        }
    }
    if (losers == 0 || last < won + 2) return false;

    while (++row < chain->count)
        if (chain->row[row].event.kind == TRACE_BECAME_CANDIDATE) return true;
    summary_name_peers(out, losers);
    out_add(out, " lose%s %llu elections in terms %llu-%llu.", peer_count(losers) == 1 ? "s" : "",
            U(last - won), U(won + 1), U(last));
    out_add(out, " A candidate needs %s votes.",
            quorum_needed(recording_end_state(recording), candidate).text);
    return true;
}

/* ---- the next leader ---- */

/* Return the other peers whose logs allow them to vote for `candidate` [R §5.4.1]. */
static peer_set find_voters(const struct cluster_state *state, uint32_t candidate)
{
    const struct status_page *theirs = &state->peer[candidate].page;
    peer_set voters = 0;
    for (uint32_t id = 1; id <= state->slots; id++) {
        const struct status_page *own = &state->peer[id].page;
        bool is_up_to_date = !status_page_has_newer_log(own, theirs);
        if (id != candidate && state->peer[id].published && is_up_to_date) voters |= peer_bit(id);
    }
    return voters;
}

/* Return a peer that lacks the leader's entry and could get a majority, or 0. */
static uint32_t find_rival(const struct cluster_state *state, uint32_t leader, uint64_t index)
{
    uint64_t committed = state_term_at(state, leader, index);
    for (uint32_t id = 1; id <= state->slots && committed != 0; id++) {
        uint64_t term = state_term_at(state, id, index);
        bool lacks = state->peer[id].page.last_index < index || (term != 0 && term != committed);
        bool may_campaign =
            lacks && state->peer[id].published && peer_in(state_voters(state, id), id);
        if (may_campaign && state_has_quorum(state, id, find_voters(state, id) | peer_bit(id)))
            return id;
    }
    return 0;
}

static void describe_rival(struct out *out, const struct cluster_state *state, uint32_t leader,
                           uint32_t rival, uint64_t index)
{
    peer_set voters = find_voters(state, rival) & state_voters(state, rival);
    uint64_t term = state->peer[rival].page.last_term, newest = 0;
    peer_set copies = state_holders(state, index, state_term_at(state, leader, index));

    for (uint32_t id = 1; id <= state->slots; id++) {
        if (peer_in(voters, id)) newest = MAX_OF(newest, state->peer[id].page.last_term);
    }

    out_add(out,
            "Risk: entry %llu is on %u of %u peers, but peer %u could still win and overwrite it. ",
            U(index), peer_count(copies), state->slots, rival);
    summary_name_peers(out, voters);
    out_add(out, " would vote for peer %u: ", rival);
    if (term > newest)
        out_add(out, "its log ends in a later term (%llu > %llu).", U(term), U(newest));
    else out_add(out, "%u's log is at least as up to date.", rival);
}

uint32_t chain_explain_rival(struct out *out, const struct recording *recording,
                             const struct causal_chain *chain)
{
    if (recording_failure(recording) != FAILURE_COMMIT_QUORUM || chain->count == 0 ||
        chain->row[chain->count - 1].event.kind != TRACE_COMMITTED)
        return 0;

    struct model *model = recording_model(recording);
    recording_show(recording, chain->end, model);
    uint32_t leader = chain->row[chain->count - 1].event.self;
    uint32_t rival = find_rival(&model->cluster, leader, chain->index);
    if (rival != 0) describe_rival(out, &model->cluster, leader, rival, chain->index);
    model_free(model);
    return rival;
}

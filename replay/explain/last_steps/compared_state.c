/* replay/explain/last_steps/compared_state.c - replays the reports, and words a row for each peer.
 */
#include "replay/explain/last_steps/compared_state.h"

#include "base/events/step_event.h"
#include "replay/record/apply_event.h"

#include <stdlib.h>
#include <string.h>

/* ---- the values ---- */

static void replay_reports(const struct recording *recording, uint64_t end,
                           struct cluster_state *cluster)
{
    uint32_t number = recording_block_of(recording, end - 1);
    struct recording_block block = recording_block(recording, number);
    recording_header_init_state(recording_get_header(recording), cluster);
    recording_restore_block(recording, number, cluster);

    for (uint64_t at = block.first; at < end; at++)
        apply_event(cluster, &block.events[at - block.first], 0);
    state_derive(cluster);
}

/* A lab's reports omit a match index that looks wrong, but its notes have them all. */
static void read_noted_indexes(const struct recording *recording, uint32_t leader, uint64_t last,
                               struct compared_state *state)
{
    bool has_start = false;
    struct trace_event event;
    for (uint64_t at = recording_first(recording);
         at <= last && recording_event(recording, at, &event); at++) {
        bool is_match = event.kind == TRACE_NOTED && event.extra == CHANGED_MATCH_INDEX;
        state->has_match_indexes |= is_match && has_start;
        if (event.self != leader || event.other > PEER_MAX) continue;

        if (is_match) state->match_index[event.other] = event.new_index;
        if (event.kind != TRACE_STARTING) continue;

        memset(state->match_index, 0, sizeof(state->match_index));
        has_start = true;
    }
}

/* Match indexes follow their report with the next message, which in real time may be too late. */
static void read_reported_indexes(uint32_t leader, struct compared_state *state)
{
    const struct model_peer *peer = &state->cluster.peer[leader];
    state->has_match_indexes =
        state->cluster.is_simulated && state_peer_knows(peer, STATE_MATCH_INDEX);

    for (uint32_t id = 1; id <= PEER_MAX; id++)
        state->match_index[id] = peer->page.followers[id].match_index;
}

struct compared_state *compared_state_new(const struct recording *recording, uint32_t leader,
                                          uint64_t last_note, uint64_t end)
{
    CHECK(leader <= PEER_MAX);
    struct compared_state *state = xcalloc(1, sizeof(*state));
    if (end <= recording_first(recording)) return state;

    replay_reports(recording, end, &state->cluster);
    if (program_has(state->cluster.program, MEETS_COURSE_LIMITS))
        read_noted_indexes(recording, leader, last_note, state);
    else read_reported_indexes(leader, state);
    return state;
}

bool compared_state_has_copy(const struct compared_state *state, uint32_t peer, uint32_t leader,
                             uint64_t index)
{
    CHECK(peer <= PEER_MAX);
    uint64_t term = state_term_at(&state->cluster, peer, index);
    bool is_stored = state->cluster.peer[peer].page.durable_index >= index;
    return term != 0 && is_stored && term == state_term_at(&state->cluster, leader, index);
}

/* ---- the rows ---- */

enum { ROW_BYTES = 256 };

static void begin_value(struct out *row)
{
    if (row->length > 0) out_add(row, ", ");
}

static void add_entry(struct out *row, const char *name, uint64_t index, uint64_t term)
{
    begin_value(row);
    out_add(row, "%s %llu", name, U(index));
    if (term != 0) out_add(row, " of term %llu", U(term));
}

static void add_log(struct out *row, const struct cluster_state *cluster, uint32_t id,
                    uint64_t index)
{
    const struct status_page *page = &cluster->peer[id].page;
    if (!state_peer_knows(&cluster->peer[id], STATE_LOG)) return;

    uint64_t term = state_term_at(cluster, id, index);
    if (index != 0 && index < page->first_index)
        add_entry(row, "snapshot up to", page->first_index - 1, page->base_term);
    else if (term != 0 && index < page->last_index) add_entry(row, "entry", index, term);

    add_entry(row, "last entry", page->last_index, page->last_term);
    if (page->durable_index < MIN_OF(index, page->last_index))
        add_entry(row, "stored up to", page->durable_index, 0);
}

static void add_copy(struct out *row, const struct compared_state *state,
                     const struct violation *violation, uint32_t id)
{
    bool leads = state->cluster.peer[violation->peer].page.role == LEADER;
    if (id != violation->peer && leads && state->has_match_indexes)
        out_add(row, "matchIndex %llu", U(state->match_index[id]));
    if (id == violation->peer && leads) out_add(row, "leader");

    add_log(row, &state->cluster, id, violation_index(violation));
}

/* A lab's vote is known only from its RPCs, so "no vote" could be false. */
static void add_vote(struct out *row, const struct cluster_state *cluster, uint32_t id)
{
    const struct model_peer *peer = &cluster->peer[id];
    if (!state_peer_knows(peer, STATE_TERM) || !state_peer_knows(peer, STATE_VOTED_FOR)) return;

    bool is_lab = program_has(cluster->program, MEETS_COURSE_LIMITS);
    out_add(row, "term %llu", U(peer->page.term));
    if (peer->page.voted_for != PEER_NONE)
        out_add(row, ", voted for %llu", U(peer->page.voted_for));
    else if (!is_lab) out_add(row, ", no vote");
}

static void add_row(struct out *row, const struct compared_state *state,
                    const struct violation *violation, uint32_t id)
{
    const struct cluster_state *cluster = &state->cluster;
    enum failure_kind kind = violation_kind(violation);
    bool is_named = id == violation->peer || id == violation->other;
    bool compares_two_logs = kind == FAILURE_SNAPSHOT_MATCHING || kind == FAILURE_LOG_MATCHING;
    bool counts_copies =
        kind == FAILURE_COMMIT_QUORUM && violation->reason != VIOLATION_COMMITS_OLD_TERM;

    if (counts_copies || (kind == FAILURE_MATCH_INDEX && is_named))
        add_copy(row, state, violation, id);
    else if (kind == FAILURE_LEADER_COMPLETENESS || (compares_two_logs && is_named))
        add_log(row, cluster, id, violation_index(violation));
    else if (violation->reason == VIOLATION_TOO_FEW_VOTES) add_vote(row, cluster, id);
}

void compared_state_print(struct out *out, const struct compared_state *state,
                          const struct violation *violation)
{
    char rows[PEER_MAX + 1][ROW_BYTES] = {};
    uint32_t slots = state->cluster.slots;
    CHECK(slots <= PEER_MAX);
    if (state_is_polled(&state->cluster)) return;

    for (uint32_t id = 1; id <= slots; id++)
        add_row(&(struct out){ rows[id], ROW_BYTES, 0 }, state, violation, id);

    peer_set printed = 0;
    for (uint32_t id = 1; id <= slots; id++) {
        if (rows[id][0] == '\0' || peer_in(printed, id)) continue;

        peer_set equal = 0;
        for (uint32_t other = id; other <= slots; other++)
            if (strcmp(rows[id], rows[other]) == 0) equal |= peer_bit(other);
        printed |= equal;

        out_add(out, "peer%s ", peer_count(equal) == 1 ? "" : "s");
        out_peers(out, equal);
        out_add(out, ": %s\n", rows[id]);
    }
}

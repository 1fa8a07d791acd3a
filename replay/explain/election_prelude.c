/* replay/explain/election_prelude.c - explains what can precede an election, or prevent it: a
 * pre-vote [T §9.6], a leader's lost quorum [T §6.2] and a transfer [T §3.10]. */
#include "replay/explain/election_internal.h"

#include "base/words/trace_text.h"
#include "replay/model/replay.h"
#include "replay/model/summary/quorum_text.h"
#include "replay/model/summary/summary.h"

#include <stdio.h>

/* Move `*position` back to the previous event of this kind by one of `peers`. Return false if there
 * is none since the last win. */
static bool find_since_win(const struct recording *recording, uint64_t *position,
                           enum trace_kind kind, peer_set peers, struct trace_event *event)
{
    for (uint64_t at = *position; at > 0 && recording_event(recording, --at, event);) {
        if (event->kind == TRACE_BECAME_LEADER) break;
        if (event->kind != kind || (peers & explanation_peer(event->self)) == 0) continue;

        *position = at;
        return true;
    }
    return false;
}

uint64_t election_origin(const struct recording *recording, uint64_t position,
                         struct trace_event *origin)
{
    struct trace_event event;
    bool has_pre_votes = false;
    *origin = (struct trace_event){ 0 };
    recording_event(recording, position, origin);

    for (uint64_t at = position; at > 0 && recording_event(recording, --at, &event);) {
        bool is_noise = trace_is_hidden(event.kind) || trace_is_message(event.kind);
        if (event.self != origin->self || is_noise) continue;

        if (event.kind == TRACE_BECAME_PRE_CANDIDATE || event.kind == TRACE_TIMEOUT_NOW_OBEYED) {
            *origin = event;
            return at;
        }
        has_pre_votes |= event.kind == TRACE_PRE_VOTE_COUNTED;
        if (!has_pre_votes) break;
    }
    return position;
}

static struct out add_step(struct explanation *steps, const struct recording *recording,
                           uint64_t position, peer_set peers)
{
    struct explanation_step step = { .position = position, .peers = peers };
    return explanation_add_step(steps, recording, step);
}

void election_add_origin(struct explanation *steps, const struct recording *recording,
                         uint64_t position)
{
    struct trace_event event;
    if (!recording_event(recording, position, &event)) return;

    peer_set peers = explanation_peer(event.self) | explanation_peer(event.other);
    if (event.kind == TRACE_TIMEOUT_NOW_OBEYED) {
        struct out out = add_step(steps, recording, position, peers);
        const struct trace_event request = { .kind = TRACE_TIMEOUT_NOW_SENT,
                                             .self = event.other,
                                             .other = event.self };
        explanation_clause(&out, "Leader", &request);
        out_add(&out, " (TimeoutNow). So the cluster does not wait for a timer.");
    } else if (event.kind == TRACE_BECAME_PRE_CANDIDATE) {
        struct out out = add_step(steps, recording, position, peers);
        event.waited_ns = 0;
        out_add(&out, "Peer %u times out and ", event.self);
        explanation_verb(&out, &event, 0);
        out_add(&out,
                ". It stays in term %llu, and asks whether the voters would elect it (PreVote).",
                U(event.term));
    }
}

uint32_t election_add_lost_quorum(struct explanation *steps, const struct recording *recording,
                                  uint64_t position)
{
    struct trace_event event;
    if (!find_since_win(recording, &position, TRACE_QUORUM_LOST, peers_up_to(PEER_MAX), &event))
        return 0;

    struct out out = add_step(steps, recording, position, peer_bit(event.self));
    out_add(&out, "Leader %u ", event.self);
    narrate_in_full(&out, &(struct narration){ &event, .voice = VOICE_STORY });
    out_add(&out, ", so it ");
    explanation_verb(&out, &(struct trace_event){ .kind = TRACE_STEPPED_DOWN }, 0);
    out_add(&out, " (check-quorum). It stays in term %llu.", U(event.term));
    return event.self;
}

/* ---- pre-votes without an election ---- */

static void put_reason(struct out *out, peer_set peers, const char *one, const char *several)
{
    if (peers == 0) return;

    out_add(out, " ");
    summary_name_peers(out, peers);
    out_add(out, " %s.", peer_count(peers) == 1 ? one : several);
}

/* Say which pre-votes peer `id` has not received since it asked at `position`, and why. */
static void explain_tally(struct out *out, const struct recording *recording, uint64_t position,
                          const struct cluster_state *now, uint32_t id)
{
    struct trace_event event;
    peer_set refusing[PRE_VOTE_OLD_LOG + 1] = { 0 }, votes = state_votes(&now->peer[id]);
    peer_set open = state_voters(now, id) & ~votes, stopped = election_stopped_peers(now);
    for (; recording_event(recording, position, &event); position++) {
        bool is_refusal = event.kind == TRACE_PRE_VOTE_REJECTED && event.other == id;
        if (!is_refusal || event.extra >= COUNT(refusing)) continue;

        refusing[event.extra] |= open & explanation_peer(event.self);
        open &= ~explanation_peer(event.self);
    }

    out_add(out, "Peer %u has %s pre-votes, too few to start a new term.", id,
            quorum_share(now, id, votes).text);
    put_reason(out, refusing[PRE_VOTE_LIVE_LEADER], "refuses: it considers the leader alive",
               "refuse: they consider the leader alive");
    put_reason(out, refusing[PRE_VOTE_OLD_LOG], "has a newer log", "have newer logs");
    put_reason(out, refusing[PRE_VOTE_STALE_TERM], "is in a later term", "are in later terms");
    put_reason(out, open & stopped, "is not working", "are not working");
    put_reason(out, open & ~stopped & ~state_linked(now, id), "is unreachable", "are unreachable");
}

bool election_explain_absence(struct explanation *steps, const struct recording *recording,
                              struct model *model)
{
    const struct cluster_state *now = &model->cluster;
    uint64_t end = recording_end(recording), at = end;
    if (end == recording_first(recording)) return false;

    recording_show(recording, end - 1, model);
    if (state_running_as(now, CANDIDATE) != 0) return false;

    uint32_t former = now->leader == 0 ? election_add_lost_quorum(steps, recording, end) : 0;
    if (former != 0)
        snprintf(steps->title, sizeof(steps->title), "Why peer %u stepped down", former);

    struct trace_event asked;
    peer_set asking = state_running_as(now, PRE_CANDIDATE) & state_voters(now, PEER_NONE) &
                      ~election_bystanders(now);
    if (asking == 0 || !find_since_win(recording, &at, TRACE_BECAME_PRE_CANDIDATE, asking, &asked))
        return former != 0;

    election_add_origin(steps, recording, at);
    struct out out = add_step(steps, recording, end - 1, peer_bit(asked.self));
    explain_tally(&out, recording, at, now, asked.self);
    snprintf(steps->title, sizeof(steps->title), "Why peer %u has not started an election",
             asked.self);
    return true;
}

/* replay/explain/lag.c - finds the first commit that a follower has missed, and the fault
 * that keeps the
 * follower from catching up. */
#include "replay/explain/lag.h"

#include "replay/explain/stuck_entry.h"
#include "replay/model/replay.h"
#include "replay/model/summary/summary.h"

#include <stdio.h>

struct lag {
    const struct model *model;       /* the end of the recording */
    const struct cluster_state *now; /* the cluster at the end of the recording */
    uint32_t leader, peer;
    uint64_t index;            /* the first committed entry that the peer lacks */
    struct trace_event commit; /* the oldest recorded commit of that entry */
    uint64_t commit_at;        /* the position of `commit` */
    bool is_old;               /* a peer has won an election or deleted entries since then */
};

/* Return true if peer `id` has a slow disk, or if a majority gets entries sooner. Under load,
 * it then lacks some entries all the time, although it gets each one soon. */
static bool is_slowed(const struct cluster_state *now, uint32_t id)
{
    const struct model_link *links = now->link[now->leader];
    peer_set faster = peer_bit(now->leader);
    for (uint32_t other = 1; other <= now->slots; other++)
        if (links[other].rule.delay_max_ns < links[id].rule.delay_max_ns) faster |= peer_bit(other);
    return now->peer[id].control_page.slow_disk_ns > 0 ||
           state_has_quorum(now, now->leader, faster);
}

/* Return true if peer `id` is stuck, and fill `lag`. A peer that has never heard from the leader
 * does not count, because the explanation of the election covers it. */
static bool find_lag(const struct recording *recording, const struct model *model, uint32_t id,
                     struct lag *lag)
{
    const struct cluster_state *now = &model->cluster;
    const struct status_page *page = &now->peer[id].page;
    uint64_t term = now->peer[now->leader].page.term, behind = state_behind(now, id);
    bool has_followed =
        page->last_term == term || (page->term == term && page->leader == now->leader);
    if (id == now->leader || behind == 0 || !has_followed) return false;
    *lag = (struct lag){ model, now, now->leader, id, .index = now->commit_index - behind + 1 };
    struct trace_event event;
    bool has_news = false;
    for (uint64_t at = recording_end(recording);
         at > 0 && recording_event(recording, --at, &event);) {
        has_news |= event.kind == TRACE_BECAME_LEADER || event.kind == TRACE_TRUNCATED;
        if (event.kind != TRACE_COMMITTED) continue;
        if (event.index < lag->index) break;
        lag->commit = event;
        lag->commit_at = at;
        lag->is_old = has_news;
    }
    bool is_overdue = lag->commit.time_ns + now->election_min_ns / 2 <= now->time_ns;
    return lag->commit_at != 0 && (is_overdue || is_slowed(now, id));
}

/* ---- causes ---- */

static void describe_cause(struct out *out, const struct lag *lag)
{
    struct diagnosis diagnosis = { model_facts(lag->model), .question.peers = peer_bit(lag->peer) };
    diagnose(&diagnosis);

    for (uint32_t i = 0; i < diagnosis.count; i++) {
        const struct finding *finding = &diagnosis.findings[i];
        if (!peer_in(finding->peers, lag->peer)) continue;

        summary_add_finding(out, finding, true);
        out_add(out, " ");
        if (finding->kind == FINDING_UNHEARD)
            out_add(out,
                    "Heartbeats still arrive, but the leader cannot learn which entries to send. ");
    }

    if (out->length == 0) out_add(out, "No fault holds peer %u back now. ", lag->peer);
    out_add(out, "A log cannot have gaps, so all later entries wait for entry %llu.",
            U(lag->index));
}

/* ---- steps ---- */

static void describe_commit(struct out *out, const struct recording *recording,
                            const struct lag *lag)
{
    out_add(out, "Leader %u has committed entry %llu", lag->commit.self, U(lag->index));
    explanation_value(out, recording, lag->leader, lag->index,
                      state_term_at(lag->now, lag->leader, lag->index));
    out_add(out, " without peer %u. ", lag->peer);
    out_add(out, stuck_entry_has_fast_majority(lag->now, lag->leader)
                     ? "A majority is enough, so clients do not wait for this peer."
                     : "The leader has no majority that is free of faults, so clients wait too.");
}

static void describe_outlook(struct out *out, const struct lag *lag)
{
    const struct status_page *leader = &lag->now->peer[lag->leader].page;
    uint64_t behind = state_behind(lag->now, lag->peer), term = lag->now->peer[lag->peer].page.term;
    out_add(out, "Peer %u lacks %llu committed %s, so it cannot win an election (section 5.4.1). ",
            lag->peer, U(behind), behind == 1 ? "entry" : "entries");
    if (program_has(lag->now->program, RUNS_PROGRAM)) /* it may not do what Raft demands */
        out_add(out, "A leader must keep trying until the logs match (section 5.3).");
    else if (term > leader->term)
        out_add(out,
                "Leader %u will step down when it sees this peer's term (%llu). The next "
                "leader will repair the log.",
                lag->leader, U(term));
    else if (lag->index < leader->first_index)
        out_add(out, "Leader %u has compacted its log, so it must send a snapshot (section 7).",
                lag->leader);
    else out_add(out, "Leader %u keeps trying until the logs match (section 5.3).", lag->leader);
}

static void add_steps(struct explanation *steps, const struct recording *recording,
                      const struct lag *lag)
{
    struct explanation_step step = { .position = lag->commit_at,
                                     .index = lag->index,
                                     .peers =
                                         explanation_peer(lag->commit.self) | peer_bit(lag->peer) };
    *steps = (struct explanation){ 0 };
    snprintf(steps->title, sizeof(steps->title), "Why peer %u is behind", lag->peer);
    struct out out = explanation_add_step(steps, recording, step);
    describe_commit(&out, recording, lag);
    step = (struct explanation_step){ .position = recording_end(recording) - 1,
                                      .peers = peer_bit(lag->leader) | peer_bit(lag->peer) };
    out = explanation_add_step(steps, recording, step);
    describe_cause(&out, lag);
    out = explanation_add_step(steps, recording, step);
    describe_outlook(&out, lag);
}

bool lag_explain(const struct recording *recording, uint32_t preferred, struct explanation *steps)
{
    if (recording_end(recording) == recording_first(recording)) return false;
    struct model *model = recording_model(recording);
    const struct cluster_state *now = &model->cluster;
    struct lag chosen = { 0 }, lag;
    recording_show(recording, recording_end(recording) - 1, model);
    for (uint32_t id = 1; id <= now->slots && now->leader != 0; id++) {
        if (!find_lag(recording, model, id, &lag)) continue;
        if (id == preferred) {
            chosen = lag;
            break;
        }
        if (!lag.is_old && (chosen.peer == 0 || lag.index < chosen.index)) chosen = lag;
    }
    if (chosen.peer != 0) add_steps(steps, recording, &chosen);
    model_free(model);
    return chosen.peer != 0;
}

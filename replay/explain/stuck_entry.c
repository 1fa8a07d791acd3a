/* replay/explain/stuck_entry.c - finds a leader's oldest uncommitted entry, and sorts the peers
 * that have not confirmed it by their faults. */
#include "replay/explain/stuck_entry.h"

#include "check/stall/support.h"
#include "replay/model/replay.h"
#include "replay/model/summary/quorum_text.h"
#include "replay/model/summary/summary.h"

#include <stdio.h>

struct stuck_entry {
    const struct cluster_state *now; /* the cluster at the end of the recording */
    uint32_t leader;
    uint64_t index, term;
    uint64_t appended_at;            /* the position of the event that appended the entry */
    bool is_only_slow;               /* a majority will confirm the entry, but faults delay it */
    peer_set copies;                 /* the peers that have the entry on disk */
    peer_set hindered[FINDING_NONE]; /* the peers that have not confirmed it, by cause */
};

/* Fill `copies` and `hindered`. Return the voters that can still confirm the entry. */
static peer_set sort_peers(struct stuck_entry *entry)
{
    const struct cluster_state *now = entry->now;
    const struct status_page *leader = &now->peer[entry->leader].page;
    struct cluster_facts facts = state_facts(now);
    peer_set able = state_voters(now, entry->leader);
    for (uint32_t id = 1; id <= now->slots; id++) {
        if (!peer_in(able, id)) continue;

        bool has_copy = state_term_at(now, id, entry->index) == entry->term &&
                        now->peer[id].page.durable_index >= entry->index;
        if (has_copy) entry->copies |= peer_bit(id);
        if (id == entry->leader ? has_copy : leader->followers[id].match_index >= entry->index)
            continue;
        enum finding_kind cause = facts_fault(&facts, entry->leader, id).kind;
        if (cause != FINDING_NONE) entry->hindered[cause] |= peer_bit(id);
        if (finding_blocks(cause)) able &= ~peer_bit(id);
    }
    return able;
}

static bool has_slow_disk(const struct cluster_state *now, uint32_t id)
{
    return now->peer[id].control_page.slow_disk_ns > 0;
}

bool stuck_entry_has_fast_majority(const struct cluster_state *now, uint32_t leader)
{
    /* a client notices delays that are too short to endanger a leader */
    struct diagnosis diagnosis = { state_facts(now),
                                   .question.wait = { LIMIT_CLIENT, WAIT_PRECISION_NS } };
    return support_has_majority(&diagnosis, speed_obstacle, leader);
}

/* Return true if a command has changed links or disks after the position `after`. */
static bool has_new_fault(const struct recording *recording, uint64_t after)
{
    struct trace_event event;
    for (uint64_t at = recording_end(recording);
         at > after && recording_event(recording, --at, &event);)
        if (event.kind == TRACE_SLOW_DISK || event.kind == TRACE_LINKS_CHANGED) return true;
    return false;
}

/* Return true if `leader` has a stuck entry that it appended after `after`, and fill `entry`. */
static bool find_entry(const struct recording *recording, const struct cluster_state *now,
                       uint32_t leader, uint64_t after, struct stuck_entry *entry)
{
    const struct status_page *page = &now->peer[leader].page;
    struct trace_event event;
    uint64_t appended_ns = 0;
    *entry = (struct stuck_entry){ now, leader, .term = page->term };
    if (page->last_index <= page->commit_index) return false;

    for (uint64_t at = recording_end(recording);
         at > 0 && recording_event(recording, --at, &event);) {
        if (event.kind != TRACE_PROPOSED || event.self != leader) continue;
        if (event.term != page->term || event.index <= page->commit_index) break;
        entry->index = MAX_OF(event.first_index, page->commit_index + 1);
        entry->appended_at = at;
        appended_ns = event.time_ns;
    }
    if (entry->appended_at <= after) return false;

    bool can_commit = state_has_quorum(now, leader, sort_peers(entry));
    uint64_t patience_ns = state_has_timers(now) ? now->election_min_ns : NS_PER_S;
    if (!can_commit || appended_ns + patience_ns <= now->time_ns) return true;

    /* under load, some entry is always waiting, so old faults must not hide a later election */
    entry->is_only_slow =
        !stuck_entry_has_fast_majority(now, leader) && has_new_fault(recording, after);
    if (has_slow_disk(now, leader)) entry->hindered[FINDING_SLOW_DISK] |= peer_bit(leader);
    return entry->is_only_slow;
}

/* ---- steps ---- */

static void describe_append(struct out *out, struct explanation *steps,
                            const struct recording *recording, const struct stuck_entry *entry)
{
    out_add(out, "Leader %u ", entry->leader);
    explanation_proposal(out, steps, recording, entry->leader, entry->index, entry->term);
    out_add(out,
            ". It may commit the entry only when it knows that a majority (%s) has it on "
            "disk (section 5.3).",
            quorum_needed(entry->now, entry->leader).text);
}

static void describe_causes(struct out *out, const struct stuck_entry *entry)
{
    bool has_quorum = state_has_quorum(entry->now, entry->leader, entry->copies);
    peer_set hindered = 0;
    out_add(out, "The entry is on %s disks%s.",
            quorum_share(entry->now, entry->leader, entry->copies).text,
            has_quorum ? ", but the leader is still waiting" : "");

    for (enum finding_kind cause = 0; cause < FINDING_NONE; cause++) {
        if (entry->hindered[cause] == 0) continue;
        hindered |= entry->hindered[cause];
        out_add(out, " ");
        summary_add_finding(
            out, &(struct finding){ cause, entry->hindered[cause], .other = entry->leader }, false);
    }
    if (hindered == 0) out_add(out, " No fault holds it back now.");
}

static void describe_outlook(struct out *out, const struct stuck_entry *entry)
{
    const struct cluster_state *now = entry->now;
    uint64_t new_term = now->peer[now->leader].page.term;
    if (program_has(now->program, RUNS_PROGRAM)) /* it may not do what Raft demands */
        out_add(out,
                "Raft leaves the outcome open until a leader commits the entry or replaces it.");
    else if (entry->is_only_slow && has_slow_disk(now, entry->leader))
        out_add(out, "A peer handles no messages while it writes. So each commit waits for the "
                     "leader's slow disk, and the clients wait too.");
    else if (entry->is_only_slow && new_term <= entry->term)
        out_add(out,
                "Too few peers are free of faults to form a majority. So each commit waits for "
                "a late reply or a repeated request, and the clients wait too.");
    else if (!state_has_timers(now) && new_term <= entry->term)
        out_add(out,
                "Normally, leader %u would resend the entry with each heartbeat. This cluster has "
                "no timers, so the leader tries again only when it gets another command.",
                entry->leader);
    else if (now->features.check_quorum && new_term <= entry->term)
        out_add(out,
                "Leader %u steps down unless it hears from a majority (check-quorum). The outcome "
                "is open: a new leader may commit the entry or replace it.",
                entry->leader);
    else if (now->leader == 0 || new_term <= entry->term)
        out_add(out,
                "Leader %u keeps trying, and all later entries wait. The outcome is open: the "
                "entry can still be committed, but a new leader without it may replace it.",
                entry->leader);
    else if (state_term_at(now, now->leader, entry->index) == entry->term)
        out_add(out, "Peer %u leads the newer term %llu and has the entry, so it can commit it.",
                now->leader, U(new_term));
    else
        out_add(out,
                "Peer %u leads the newer term %llu and lacks the entry. When peer %u hears from "
                "it, peer %u will step down, and the new leader will replace the entry.",
                now->leader, U(new_term), entry->leader, entry->leader);
}

static void add_steps(struct explanation *steps, const struct recording *recording,
                      const struct stuck_entry *entry)
{
    struct explanation_step step = { .position = entry->appended_at,
                                     .index = entry->index,
                                     .peers = peer_bit(entry->leader) };
    *steps = (struct explanation){ 0 };
    snprintf(steps->title, sizeof(steps->title), "Why peer %u %s commit entry %llu", entry->leader,
             entry->is_only_slow ? "is slow to" : "cannot", U(entry->index));

    struct out out = explanation_add_step(steps, recording, step);
    describe_append(&out, steps, recording, entry);
    step.position = recording_end(recording) - 1;
    step.peers |= entry->copies;
    out = explanation_add_step(steps, recording, step);
    describe_causes(&out, entry);
    step.peers = peer_bit(entry->leader) | explanation_peer(entry->now->leader);
    out = explanation_add_step(steps, recording, step);
    describe_outlook(&out, entry);
    explanation_define_terms(steps);
}

bool stuck_entry_explain(const struct recording *recording, struct explanation *steps)
{
    if (recording_end(recording) == recording_first(recording)) return false;
    uint64_t after = steps->count > 0 ? steps->step[steps->count - 1].position : 0;
    struct model *model = recording_model(recording);
    struct stuck_entry chosen = { 0 }, entry;
    recording_show(recording, recording_end(recording) - 1, model);
    peer_set leaders = summary_leaders(&model->cluster);
    for (uint32_t id = 1; id <= model->cluster.slots; id++)
        if (peer_in(leaders, id) &&
            find_entry(recording, &model->cluster, id, MAX_OF(after, chosen.appended_at), &entry))
            chosen = entry;
    if (chosen.leader != 0) add_steps(steps, recording, &chosen);

    model_free(model);
    return chosen.leader != 0;
}

/* node/core/pre_vote.c - a preliminary election that changes no term and no vote [T §9.6]. A peer
 * starts a real election only if a quorum would vote for it. So a peer that was cut off does not
 * return with a higher term, which would depose the leader. */
#include "node/core/internal.h"

/* [T §9.6] A pre-candidate stays in its term, so the vote that it cast in this term still binds
 * it. */
uint32_t vote_of_pre_candidate(const struct raft *raft)
{
    return raft->voted_for;
}

/* [T §9.6] Grant a pre-vote if the log is up to date and there is no working leader. A pre-vote
 * promises nothing, so several peers can get one. */
static enum pre_vote_decision decide_pre_vote(const struct raft *raft,
                                              const struct message *request)
{
    if (request->term <= raft->current_term) return PRE_VOTE_STALE_TERM;
    if (has_live_leader(raft)) return PRE_VOTE_LIVE_LEADER;
    if (!raft->config.rules->is_log_up_to_date(request->last, log_last(&raft->log)))
        return PRE_VOTE_OLD_LOG;
    return PRE_VOTE_GRANT;
}

/* A grant carries the proposed term. A rejection carries this peer's term, so that a pre-candidate
 * with an old term can catch up. */
void on_pre_vote_request(struct raft *raft, const struct message *request, struct update *update)
{
    enum pre_vote_decision decision = decide_pre_vote(raft, request);
    bool granted = decision == PRE_VOTE_GRANT;
    note_contact(raft, request, granted);
    if (raft->config.rules->resets_election_timer(raft, request, granted))
        reset_election_timer(raft);

    enum trace_kind kind = granted ? TRACE_PRE_VOTE_GRANTED : TRACE_PRE_VOTE_REJECTED;
    struct trace_event *event = raft_trace(raft, update, kind, request->from);
    event->proposed_term = request->term;
    event->extra = decision;

    uint64_t term = granted ? request->term : raft->current_term;
    if (term == 0) return; /* no message has term 0, and the sender would learn nothing from it */
    struct message *reply = send_after_write(raft, update, MESSAGE_PRE_VOTE_REPLY, request->from);
    reply->granted = granted;
    reply->term = term;
}

void count_pre_vote(struct raft *raft, uint32_t from, struct update *update)
{
    bool has_quorum =
        tally_vote(raft, TRACE_PRE_VOTE_COUNTED, from, raft->current_term + 1, update);
    if (has_quorum) become_candidate(raft, update, (struct campaign){ 0 });
}

void on_pre_vote_reply(struct raft *raft, const struct message *reply, struct update *update)
{
    bool is_current = raft->role == PRE_CANDIDATE && reply->term == raft->current_term + 1;
    if (is_current && reply->granted) count_pre_vote(raft, reply->from, update);
}

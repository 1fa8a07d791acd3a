/* node/core/election.c - decides which candidate gets a vote, and counts votes [R §5.2, §5.4.1]. */
#include "node/core/internal.h"

void request_votes(struct raft *raft, enum message_kind kind, uint64_t term, bool is_transfer,
                   struct update *update)
{
    for (uint32_t id = 1; id <= raft->config.slots; id++) {
        if (id == raft->config.self || !is_voter(raft, id)) continue;

        struct message *request = send_after_write(raft, update, kind, id);
        request->term = term;
        request->last = log_last(&raft->log);
        request->is_transfer = is_transfer;
    }
}

/* Decide whether to grant a vote [R Fig.2 RequestVote 1, 2]. The configuration plays no part,
 * because the candidate's may be newer [T §4.1]. */
enum vote_decision decide_vote(const struct raft *raft, const struct message *request)
{
    if (request->term < raft->current_term) return VOTE_REJECT_TERM;
    if (raft->voted_for != PEER_NONE && raft->voted_for != request->from) return VOTE_REJECT_VOTED;
    if (!raft->config.rules->is_log_up_to_date(request->last, log_last(&raft->log)))
        return VOTE_REJECT_LOG;
    return VOTE_GRANT;
}

static void trace_rejected_vote(struct raft *raft, const struct message *request,
                                enum vote_decision decision, struct update *update)
{
    if (decision == VOTE_REJECT_TERM) {
        raft_trace(raft, update, TRACE_VOTE_REJECTED_TERM, request->from)->stale_term =
            request->term;
    } else if (decision == VOTE_REJECT_VOTED) {
        raft_trace(raft, update, TRACE_VOTE_REJECTED_VOTED, request->from)->voted_for =
            raft->voted_for;
    } else if (decision == VOTE_REJECT_LEADER) {
        raft_trace(raft, update, TRACE_VOTE_REJECTED_LEADER, request->from)->proposed_term =
            request->term;
    } else {
        struct entry_id ours = log_last(&raft->log);
        struct trace_event *event =
            raft_trace(raft, update, TRACE_VOTE_REJECTED_LOG, request->from);
        event->candidate_last_term = request->last.term;
        event->candidate_last_index = request->last.index;
        event->voter_last_term = ours.term;
        event->voter_last_index = ours.index;
    }
}

/* Reply to a vote request [R Fig.2 RequestVote RPC, receiver]. */
void on_vote_request(struct raft *raft, const struct message *request, struct update *update)
{
    enum vote_decision decision = is_disruptive(raft, request)
                                      ? VOTE_REJECT_LEADER
                                      : raft->config.rules->decide_vote(raft, request);
    struct message *reply = send_after_write(raft, update, MESSAGE_VOTE_REPLY, request->from);
    reply->granted = decision == VOTE_GRANT;

    /* the candidate may have missed or forgotten its removal, so the next leader tells it (I10) */
    if (request->term == raft->current_term && !is_member(raft, request->from))
        raft->disruptors |= peer_bit(request->from);

    if (raft->role != LEADER &&
        raft->config.rules->resets_election_timer(raft, request, reply->granted))
        reset_election_timer(raft);
    if (!reply->granted) {
        trace_rejected_vote(raft, request, decision, update);
        return;
    }

    /* a duplicate request gets the same reply, without another write */
    if (raft->voted_for != request->from) {
        raft->voted_for = request->from;
        /* the reply is in update->after_write, so it is sent after the vote is on disk */
        update->save_term_and_vote = true;
        raft_trace(raft, update, TRACE_VOTE_GRANTED, request->from);
    }
}

bool tally_vote(struct raft *raft, enum trace_kind kind, uint32_t from, uint64_t term,
                struct update *update)
{
    if (peer_in(raft->votes, from) || !is_voter(raft, from)) return false;
    raft->votes |= peer_bit(from);

    struct trace_event *event = raft_trace(raft, update, kind, from);
    event->vote_term = term;
    event->votes = peer_count(raft->votes);
    event->votes_needed = event->votes + configuration_shortfall(&raft->configuration, raft->votes);

    return raft->config.rules->is_quorum(&raft->configuration, raft->votes);
}

/* Count one vote, which may be the candidate's own. The candidate becomes leader as soon as it has
 * a majority, without waiting for more replies. */
void count_vote(struct raft *raft, uint32_t from, uint64_t term, struct update *update)
{
    if (tally_vote(raft, TRACE_VOTE_COUNTED, from, term, update)) become_leader(raft, update);
}

void on_vote_reply(struct raft *raft, const struct message *reply, struct update *update)
{
    if (!raft->config.rules->is_valid_vote(raft, reply)) {
        if (!reply->granted || raft->role == FOLLOWER || raft->role == PRE_CANDIDATE) return;
        if (reply->term == raft->current_term)
            raft_trace(raft, update, TRACE_VOTE_LATE, reply->from);
        else if (raft->role == CANDIDATE)
            raft_trace(raft, update, TRACE_VOTE_STALE, reply->from)->stale_term = reply->term;
        return;
    }

    if (reply->granted) count_vote(raft, reply->from, reply->term, update);
    else raft_trace(raft, update, TRACE_VOTE_REJECTION_RECEIVED, reply->from);
}

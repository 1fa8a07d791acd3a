/* check/stall/omitted_step.c - finds the step of Raft that a peer has omitted.
 *
 * If no fault explains a stall, the program has a bug. There are too many possible bugs to
 * recognize each one, but they all interrupt the same sequence of steps: a candidate asks for
 * votes, the others reply, it counts the votes, it sends heartbeats, and so on until a client gets
 * its answer. So this file goes through these steps, and reports the first one that is overdue. For
 * example, if a majority has stored entry 7 but the leader's commit index stays at 6, the omitted
 * step is the commit. The table of steps is at the end.
 *
 * Each step is judged by the peers' state reports, or else by their RPCs. If neither shows the
 * step, it is skipped. So a finding says only what was seen, and never that the earlier steps were
 * right. In particular, a voter that has stored its vote may never have sent it. So a peer is
 * blamed for ignoring a message only if Ringside has seen that message arrive.
 *
 * A peer that keeps rejecting a request may be right to do so. The request is therefore first
 * compared with its sender's state, and then with its receiver's. The finding names the peer whose
 * message contradicts that state. */
#include "check/stall/causes.h"

enum { APPENDS_MIN = 8 };                           /* fewer repetitions are normal */
static const uint64_t REACTION_NS = 20 * NS_PER_MS; /* to a message that has arrived */
static const uint64_t CALL_NS = 4 * NS_PER_S; /* how long an RPC may wait for an absent peer */

/* A candidate or a leader, and one of the peers that no fault keeps from answering it. */
struct pair {
    const struct diagnosis *diagnosis;
    const struct cluster_facts *facts;
    const struct evidence *past;
    uint32_t actor, id; /* they can be equal */
    const struct rpc_exchange *exchange;
    const struct reign *reign; /* the actor's, if it has stopped leading */

    /* A step is overdue if the previous one had happened by `due_ns`, `patience_ns` ago. */
    uint64_t patience_ns, due_ns;
};

/* Return what shows that the step is overdue, or `nothing` if it has happened or is unknown. */
typedef struct finding step_check(const struct pair *pair);

static const struct finding nothing = { .kind = FINDING_NONE };

static bool knows(const struct pair *pair, state_set members)
{
    return coverage_has(pair->facts->coverage, members);
}

static bool is_recent(const struct pair *pair, uint64_t time_ns)
{
    return time_ns != 0 && facts_is_recent(pair->facts, time_ns);
}

/* Return true if a streak is long, began before the step was due, and still goes on. */
static bool repeats(const struct pair *pair, const struct streak *streak, uint32_t count_min)
{
    return streak->count >= count_min && streak->first_ns < pair->due_ns &&
           is_recent(pair, streak->last.time_ns);
}

/* Return the pair of the same actor and peer `id`. If a candidate has sent no vote request that
 * Ringside recognizes, its other messages stand in. */
static struct pair with_peer(struct pair pair, enum exchange_kind kind, uint32_t id)
{
    CHECK(peer_in(peers_up_to(pair.facts->slots), pair.actor));
    CHECK(peer_in(peers_up_to(pair.facts->slots), id));

    pair.id = id;
    pair.exchange = exchanges_get(pair.past->exchanges, kind, pair.actor, id);

    bool may_be_unrecognized =
        kind == EXCHANGE_VOTES && !is_recent(&pair, pair.exchange->sent_ns[0]);
    if (may_be_unrecognized) pair.exchange = exchanges_latest(pair.past->exchanges, pair.actor, id);
    return pair;
}

/* Ringside's own peers always send what they have decided. For a user's node, only an event shows
 * that a message has arrived. */
static bool needs_arrivals(const struct pair *pair)
{
    return program_has(pair->facts->coverage.program, RUNS_PROGRAM);
}

/* Return true if the peer has lately received a request of the actor. */
static bool has_got_request(const struct pair *pair)
{
    return !needs_arrivals(pair) || is_recent(pair, pair->exchange->arrived_request.time_ns);
}

/* Return true if the actor has received a recognized reply that grants its request, at or after
 * `since_ns`. */
static bool has_got_grant(const struct pair *pair, uint64_t since_ns)
{
    const struct arrival *reply = &pair->exchange->arrived_reply;
    if (!needs_arrivals(pair) || pair->id == pair->actor) return true;
    return reply->granted && reply->time_ns >= since_ns;
}

/* ---- any request ---- */

/* Return true if no leader has ever sent the peer a request, so that a wait explains nothing. */
static bool is_always_skipped(const struct pair *pair)
{
    for (uint32_t id = 1; id <= pair->facts->slots; id++)
        if (exchanges_get(pair->past->exchanges, EXCHANGE_OTHER, id, pair->id)->requests.count > 0)
            return false;
    return true;
}

/* An actor that waits for each reply gets no further than the first absent peer. So look for a
 * round of requests that has ended at such a peer, and has left this one out. */
static struct finding sends_in_parallel(const struct pair *pair)
{
    const struct broadcast *rounds =
        exchanges_rounds(pair->past->exchanges, pair->actor, pair->facts->now_ns);

    /* a leader that keeps being deposed alternates between rounds of votes and of appends */
    for (const struct broadcast *round = rounds; round < rounds + 2; round++) {
        bool is_current = round->first.time_ns > pair->past->fault_ns &&
                          round->first.time_ns + CALL_NS >= pair->facts->now_ns;
        if (!is_current || round->first.kind == MESSAGE_NODE) continue;

        uint32_t absent = round->last_receiver;
        bool waits = finding_blocks(timing_obstacle(pair->diagnosis, pair->actor, absent).kind);
        if (!waits || peer_in(round->receivers, pair->id)) continue;

        if (round->first.kind == MESSAGE_VOTE_REQUEST)
            return FINDING(SEQUENTIAL_VOTES, pair->actor, .other = absent, .count = pair->id);
        if (!is_always_skipped(pair))
            return FINDING(SEQUENTIAL_APPENDS, pair->actor, .other = absent, .count = pair->id);
    }
    return nothing;
}

/* Return true if the peer has lately sent the actor a message that Ringside cannot tell from a
 * reply, because it does not recognize either that message or the request. */
static bool may_have_replied(const struct pair *pair)
{
    const struct exchanges *exchanges = pair->past->exchanges;
    const struct message_event *request = &pair->exchange->requests.last;
    const struct message_event *messages[] = {
        &exchanges_get(exchanges, EXCHANGE_VOTES, pair->actor, pair->id)->replies.last,
        &exchanges_get(exchanges, EXCHANGE_OTHER, pair->actor, pair->id)->replies.last,
        &exchanges_get(exchanges, EXCHANGE_OTHER, pair->id, pair->actor)->requests.last,
    };

    for (size_t i = 0; i < COUNT(messages); i++) {
        bool may_be_reply = request->kind == MESSAGE_NODE || messages[i]->kind == MESSAGE_NODE;
        if (may_be_reply && is_recent(pair, messages[i]->time_ns)) return true;
    }
    return false;
}

static struct finding peer_replies(const struct pair *pair)
{
    const struct rpc_exchange *exchange = pair->exchange;
    const struct message_event *request = &exchange->requests.last;
    bool is_overdue = exchange->asked_ns < pair->due_ns;
    bool keeps_asking = is_recent(pair, request->time_ns) &&
                        exchange->sent_ns[REPETITIONS_MIN - 1] > pair->past->fault_ns;
    if (!is_overdue || !keeps_asking || !has_got_request(pair)) return nothing;
    if (is_recent(pair, exchange->replies.last.time_ns) || may_have_replied(pair)) return nothing;

    /* a leader's unrecognized message may be a mere notification */
    bool campaigns = role_is_campaigning(pair->facts->peer[pair->actor].role);
    if (request->kind == MESSAGE_NODE && !request->asks_pre_vote && !campaigns) return nothing;

    return FINDING(NO_REPLY, pair->id, .other = pair->actor, .request = *request);
}

/* ---- an election ---- */

static struct finding term_rises(const struct pair *pair)
{
    const struct peer_facts *candidate = &pair->facts->peer[pair->actor];
    if (candidate->role != CANDIDATE || is_recent(pair, pair->past->peer[pair->actor].term_ns))
        return nothing;
    return FINDING(SAME_TERM, pair->actor, .count = candidate->term);
}

static struct finding vote_is_requested(const struct pair *pair)
{
    bool is_overdue = pair->past->peer[pair->actor].candidacies.count > 1;
    if (!is_overdue || is_recent(pair, pair->exchange->sent_ns[0])) return nothing;
    return FINDING(NOT_ASKED, pair->id, .other = pair->actor);
}

/* Return what the peer has told the candidate lately. FINDING_NONE stands for its vote. */
static struct refusal last_votes(const struct pair *pair)
{
    const struct streak *replies = &pair->exchange->replies;
    struct refusal votes = evidence_refusal(pair->past, pair->id, pair->actor);

    /* users' nodes report only the votes that they grant, and give no reasons */
    if (replies->last.kind == MESSAGE_VOTE_REPLY && replies->last.is_from_node)
        votes = (struct refusal){ replies->last.granted ? FINDING_NONE : FINDING_REFUSES,
                                  { replies->count, replies->last.time_ns },
                                  .term = replies->last.term };

    /* many voters fill in their reply before they adopt the candidate's term */
    const struct message_event *request = &pair->exchange->requests.last;
    bool answers_last = replies->last.is_from_node && replies->last.time_ns >= request->time_ns;
    if (answers_last && pair->facts->peer[pair->id].term >= request->term)
        votes.term = MAX_OF(votes.term, request->term);

    if (!is_recent(pair, votes.times.last_ns)) votes.times.count = 0;
    return votes;
}

/* Users' nodes give no reason for a refusal. Look for one that is not the voter's mistake. */
static struct finding find_good_reason(const struct pair *pair)
{
    const struct message_event *request = &pair->exchange->requests.last;
    uint64_t last_term = pair->facts->peer[pair->actor].last_term;
    if (request->kind != MESSAGE_VOTE_REQUEST) return nothing;

    bool seems_older = request->prev_term < pair->facts->peer[pair->id].last_term;
    if (seems_older && request->prev_term < last_term)
        return FINDING(WRONG_LAST_TERM, pair->actor, .count = last_term, .request = *request);

    bool is_prompt = support_is_unhindered(pair->diagnosis, pair->actor, pair->id);
    if (!is_prompt || pair->exchange->ties < REPETITIONS_MIN) return nothing;
    return (struct finding){ FINDING_SPLIT_VOTES,
                             .peers = peer_bit(pair->actor) | peer_bit(pair->id) };
}

static struct finding vote_is_granted(const struct pair *pair)
{
    struct refusal votes = last_votes(pair);
    bool keeps_trying = pair->past->peer[pair->actor].candidacies.count >= REPETITIONS_MIN;
    bool has_not_voted = votes.times.count == 0 && knows(pair, STATE_BIT(VOTED_FOR));
    if (has_not_voted && keeps_trying && has_got_request(pair))
        return FINDING(NO_VOTE, pair->id, .other = pair->actor);
    if (votes.times.count < REPETITIONS_MIN) return nothing;

    struct finding reason = votes.reason == FINDING_REFUSES ? find_good_reason(pair) : nothing;
    if (reason.kind != FINDING_NONE) return reason;

    bool is_newer = facts_has_newer_log(pair->facts, pair->id, pair->actor);
    if (votes.reason == FINDING_REFUSES_LOG && !is_newer) votes.reason = FINDING_REFUSES_GOOD_LOG;
    return (struct finding){ votes.reason, peer_bit(pair->id), pair->actor,
                             .count = votes.times.count };
}

static struct finding pre_votes_suffice(const struct pair *pair)
{
    /* a node may ask for pre-votes, and still report that it is a follower */
    const struct peer_evidence *actor = &pair->past->peer[pair->actor];
    bool asks =
        pair->facts->peer[pair->actor].role == PRE_CANDIDATE || is_recent(pair, actor->pre_vote_ns);
    if (!asks || is_recent(pair, actor->candidacy_ns)) return nothing;

    return FINDING(FEW_PRE_VOTES, pair->actor, .duration_ns = facts_quiet_ns(pair->facts));
}

/* Return true if the peer has voted in `term`, and the candidate has had time to count that. */
static bool has_delivered_vote(const struct pair *pair, uint64_t term)
{
    struct refusal votes = last_votes(pair);
    bool has_voted = votes.reason == FINDING_NONE && votes.times.count > 0 && votes.term == term;
    if (!has_voted || !support_is_unhindered(pair->diagnosis, pair->actor, pair->id)) return false;

    uint64_t arrival_ns = votes.times.last_ns + facts_reply_ns(pair->facts, pair->actor, pair->id);
    return arrival_ns + REACTION_NS < pair->facts->now_ns;
}

static struct finding votes_are_counted(const struct pair *pair)
{
    CHECK(pair->id == pair->actor);

    peer_set voters = peer_bit(pair->actor), received = voters;
    uint64_t term = pair->past->peer[pair->actor].campaign_term;
    for (uint32_t id = 1; id <= pair->facts->slots; id++) {
        struct pair voter = with_peer(*pair, EXCHANGE_VOTES, id);
        if (!has_delivered_vote(&voter, term)) continue;

        voters |= peer_bit(id);
        bool is_vote =
            !needs_arrivals(pair) || voter.exchange->arrived_reply.kind == MESSAGE_VOTE_REPLY;
        if (is_vote && has_got_grant(&voter, last_votes(&voter).times.last_ns))
            received |= peer_bit(id);
    }

    if (!knows(pair, STATE_BIT(ROLE)) || !support_suffices(pair->diagnosis, pair->actor, voters))
        return nothing;
    if (!support_suffices(pair->diagnosis, pair->actor, received))
        return FINDING(UNSEEN_VOTES, pair->actor, .other = pair->actor, .count = term);
    return FINDING(UNUSED_VOTES, pair->actor, .count = term);
}

/* ---- heartbeats ---- */

static struct finding heartbeat_is_sent(const struct pair *pair)
{
    uint64_t since_ns = MAX_OF(pair->exchange->sent_ns[0], pair->past->leadership_ns);
    if (is_recent(pair, MAX_OF(since_ns, pair->past->fault_ns))) return nothing;
    return FINDING(SILENT_LEADER, pair->id, .other = pair->actor,
                   .duration_ns = facts_quiet_ns(pair->facts));
}

/* Return true if a follower has ended the reign, after a silence whose length is known. */
static bool has_ended_by_timeout(const struct reign *reign)
{
    CHECK(reign != NULL);
    return reign->rival != reign->leader && reign->silence_ns != TIME_NEVER;
}

/* If a follower times out without any fault, either its leader was silent for too long, or it did
 * not wait long enough. This step takes the long silences, and leaves the rest to the next one. */
static struct finding heartbeat_is_in_time(const struct pair *pair)
{
    const struct reign *reign = pair->reign;
    if (!has_ended_by_timeout(reign)) return nothing;

    /* a follower that has waited through several such pauses has a longer timeout */
    bool is_usual = reign->begun_ns + 2 * reign->silence_ns < reign->ended_ns;
    uint64_t limit_ns = facts_election_ns(pair->facts) / 3;
    if (limit_ns == 0) limit_ns = is_usual ? 2 * SHORTEST_TIMEOUT_NS : SHORTEST_TIMEOUT_NS;

    /* even a short timeout is in order if no second request has ever come */
    bool is_whole_reign = reign->begun_ns + REACTION_NS + reign->silence_ns >= reign->ended_ns;
    if (is_whole_reign) limit_ns = MIN_OF(limit_ns, SHORTEST_TIMEOUT_NS / 2);
    if (reign->silence_ns < limit_ns) return nothing;

    return FINDING(RARE_HEARTBEATS, pair->actor, .other = reign->rival,
                   .duration_ns = reign->silence_ns - reign->silence_ns % NS_PER_MS);
}

static struct finding timer_is_reset(const struct pair *pair)
{
    const struct reign *reign = pair->reign;
    if (!has_ended_by_timeout(reign)) return nothing;
    return FINDING(IMPATIENT, reign->rival, .other = pair->actor,
                   .duration_ns = (reign->silence_ns / NS_PER_MS + 1) * NS_PER_MS);
}

static struct finding leader_stays(const struct pair *pair)
{
    bool has_resigned = pair->reign->rival == pair->actor && !pair->reign->was_outdated;
    return has_resigned ? FINDING(RESIGNS, pair->actor) : nothing;
}

static struct finding leader_is_followed(const struct pair *pair)
{
    const struct peer_facts *peer = &pair->facts->peer[pair->id];
    bool follows = peer->term == pair->facts->peer[pair->actor].term &&
                   (peer->leader == pair->actor || !knows(pair, STATE_BIT(LEADER)));
    bool has_just_left = pair->past->peer[pair->id].campaign_ns > pair->due_ns ||
                         pair->past->peer[pair->id].term_ns > pair->due_ns;
    bool gets_requests = pair->exchange->sent_ns[1] >= pair->due_ns && has_got_request(pair);
    if (follows || has_just_left || !gets_requests) return nothing;

    return FINDING(NOT_FOLLOWING, pair->id, .other = pair->actor);
}

/* ---- a write ---- */

/* Return the last entry that the leader has had time to replicate. */
static uint64_t due_entry(const struct pair *pair)
{
    return gauge_at(&pair->past->peer[pair->actor].last, pair->due_ns);
}

/* Return the last commit that the leader has had time to announce and apply. */
static uint64_t due_commit(const struct pair *pair)
{
    return gauge_at(&pair->past->peer[pair->actor].commit, pair->due_ns);
}

static struct finding about_entry(const struct pair *pair, enum finding_kind kind, uint64_t index)
{
    return (struct finding){ kind, peer_bit(pair->id), pair->actor, index,
                             .duration_ns = pair->patience_ns };
}

/* Return when the caller's command began, or a little earlier. */
static uint64_t call_ns(const struct pair *pair)
{
    const struct question *question = &pair->diagnosis->question;
    uint64_t now_ns = pair->facts->now_ns;
    uint64_t latest_ns = now_ns - MIN_OF(question->wait.ns, now_ns);
    uint64_t earliest_ns = latest_ns - MIN_OF(WAIT_PRECISION_NS, latest_ns);

    bool is_exact = earliest_ns <= question->since_ns && question->since_ns <= latest_ns;
    return is_exact ? question->since_ns : earliest_ns;
}

/* Return true if a client waits in vain, although its request must have reached the leader. */
static bool client_waits(const struct pair *pair)
{
    const struct question *question = &pair->diagnosis->question;
    bool has_waited = question->has_failed && question->wait.kind == LIMIT_CLIENT &&
                      !question->knows_outcome && call_ns(pair) < pair->due_ns;
    peer_set asked = (question->peers | peer_bit(question->lone_receiver)) & ~peer_bit(PEER_NONE);
    bool asks_other_peer = (asked & ~peer_bit(pair->actor)) != 0;
    if (!has_waited || asks_other_peer) return false;

    bool keeps_trying = knows(pair, STATE_BIT(RETRIES)) && question->peers == 0;
    if (keeps_trying) return support_is_unhindered(pair->diagnosis, LINK_CLIENTS, pair->actor);

    /* any fault or any earlier leader may have swallowed the only request */
    for (uint32_t id = 1; id <= pair->facts->slots; id++)
        if (facts_fault(pair->facts, LINK_CLIENTS, id).kind != FINDING_NONE ||
            facts_fault(pair->facts, pair->actor, id).kind != FINDING_NONE)
            return false;
    return pair->past->fault_ns <= call_ns(pair) + WAIT_PRECISION_NS &&
           evidence_count_ended_reigns(pair->past, call_ns(pair)) == 0;
}

static struct finding entry_is_appended(const struct pair *pair)
{
    const struct peer_evidence *leader = &pair->past->peer[pair->actor];
    /* a leader may serve a read without an entry [T §6.4] */
    if (!client_waits(pair) || pair->diagnosis->question.is_read) return nothing;

    uint64_t old_index = MAX_OF(gauge_at(&leader->last, call_ns(pair)), leader->inherited_index);
    bool has_grown = gauge_at(&leader->last, TIME_NEVER) > old_index;
    bool awaits_commit = due_commit(pair) < due_entry(pair); /* it may hold new commands back */
    if (has_grown || awaits_commit) return nothing;

    if (knows(pair, STATE_BIT(LOG))) return FINDING(NOT_APPENDED, pair->actor);
    return is_recent(pair, leader->append_ns) ? FINDING(NOT_SENT, pair->actor) : nothing;
}

/* Return true if the last request is an append that can be compared with the reported logs. A node
 * may number its entries differently in its RPCs, which its last vote request would show. */
static bool is_comparable(const struct pair *pair)
{
    const struct peer_facts *leader = &pair->facts->peer[pair->actor];
    const struct message_event *append = &pair->exchange->requests.last;
    const struct message_event *vote =
        &exchanges_get(pair->past->exchanges, EXCHANGE_VOTES, pair->actor, pair->id)->requests.last;
    if (append->kind != MESSAGE_APPEND_REQUEST || !knows(pair, STATE_BIT(LOG))) return false;

    bool is_current = leader->role == LEADER && append->term == leader->term &&
                      append->term == pair->facts->peer[pair->id].term;
    bool counts_alike = vote->term == leader->term &&
                        vote->prev_index == pair->past->peer[pair->actor].inherited_index;
    return is_current && counts_alike;
}

static bool must_reject(const struct peer_facts *follower, const struct message_event *append)
{
    uint64_t term = facts_term_at(follower, append->prev_index);
    return append->prev_index > follower->last_index || (term != 0 && term != append->prev_term);
}

/* Repeat the consistency check of a rejected append [R §5.3], first against the leader's own log.
 * Return `nothing` if that does not show which of the two peers is wrong. */
static struct finding judge_rejection(const struct pair *pair)
{
    const struct peer_facts *follower = &pair->facts->peer[pair->id];
    struct message_event append = pair->exchange->requests.last;
    uint64_t leader_term = facts_term_at(&pair->facts->peer[pair->actor], append.prev_index);
    uint64_t follower_term = facts_term_at(follower, append.prev_index);
    if (leader_term != 0 && leader_term != append.prev_term)
        return FINDING(WRONG_PREV_TERM, pair->actor, .count = leader_term, .request = append);

    /* a request that is not a repetition may still be on its way */
    bool matches =
        append.prev_index == 0 || (follower_term != 0 && follower_term == append.prev_term);
    if (matches && !repeats(pair, &pair->exchange->requests, APPENDS_MIN)) return nothing;
    if (matches) return FINDING(REJECTS_MATCH, pair->id, .other = pair->actor, .request = append);

    /* If the follower has accepted an append in this term, the leader already knows where their
     * logs match. It is then right not to lower nextIndex, so don't report that as the cause. */
    bool has_acknowledged = pair->exchange->accepted_term == append.term;
    if (has_acknowledged || !must_reject(follower, &pair->exchange->lowest)) return nothing;

    struct finding finding = FINDING(NO_BACKOFF, pair->actor, .other = pair->id,
                                     .count = pair->exchange->replies.count, .request = append);
    if (pair->exchange->lowest.time_ns > pair->due_ns) finding.kind = FINDING_BACKS_UP;
    return finding;
}

static struct finding append_is_accepted(const struct pair *pair)
{
    const struct streak *requests = &pair->exchange->requests, *replies = &pair->exchange->replies;
    bool is_rejected = replies->last.kind == MESSAGE_APPEND_REPLY && !replies->last.granted;
    if (!is_rejected || !repeats(pair, replies, APPENDS_MIN)) return nothing;

    struct finding mistake = is_comparable(pair) ? judge_rejection(pair) : nothing;
    if (mistake.kind != FINDING_NONE) return mistake;

    struct finding finding = FINDING(REJECTS, pair->id, .other = pair->actor,
                                     .count = replies->count, .request = requests->last);
    if (requests->last.kind == MESSAGE_APPEND_REQUEST && requests->count >= APPENDS_MIN) {
        finding.kind = FINDING_REJECTS_SAME;
        finding.count = MIN_OF(requests->count, replies->count);
    }
    return finding;
}

/* Return true if the leader still sends the entry, or has sent it and goes on behind it. */
static bool is_offered(const struct pair *pair, uint64_t index)
{
    const struct message_event *batch = &pair->exchange->batch;
    const struct message_event *request = &pair->exchange->requests.last;
    if (pair->exchange->sent_index < index) return false;

    bool goes_on = request->kind == MESSAGE_APPEND_REQUEST && request->prev_index >= index;
    return goes_on || (is_recent(pair, batch->time_ns) && message_event_last_index(batch) >= index);
}

/* Return true if the leader repeats the request at which the peer has long installed a snapshot,
 * although the peer answers, and Ringside would recognize an append. */
static bool repeats_snapshot(const struct pair *pair)
{
    const struct streak *requests = &pair->exchange->requests;
    uint64_t installed_ns = pair->past->peer[pair->id].installed_ns;
    bool is_no_append =
        requests->last.kind == MESSAGE_NODE && pair->past->peer[pair->actor].append_ns != 0;
    bool has_worked = requests->first_ns <= installed_ns && installed_ns < pair->due_ns;
    return is_no_append && has_worked && repeats(pair, requests, APPENDS_MIN) &&
           may_have_replied(pair);
}

/* Return how many entries a peer's log has gained since the step was due. */
static uint64_t growth_since_due(const struct pair *pair, uint32_t id)
{
    const struct gauge *last = &pair->past->peer[id].last;
    uint64_t before = gauge_at(last, pair->due_ns), now = gauge_at(last, TIME_NEVER);
    return before != 0 && now > before ? now - before : 0;
}

static struct finding entry_is_stored(const struct pair *pair)
{
    uint64_t stored = pair->facts->peer[pair->id].durable_index;
    if (!knows(pair, STATE_BIT(LOG)) || stored >= due_entry(pair)) return nothing;

    if (growth_since_due(pair, pair->id) >= growth_since_due(pair, pair->actor) + APPENDS_MIN)
        return FINDING(CATCHES_UP, pair->id, .other = pair->actor, .count = stored);

    uint64_t last = pair->facts->peer[pair->id].last_index;
    if (last > stored || (is_offered(pair, last + 1) && has_got_request(pair)))
        return about_entry(pair, FINDING_NOT_STORED, stored + 1);
    if (repeats_snapshot(pair))
        return FINDING(IGNORES_INSTALL, pair->actor, .other = pair->id,
                       .request = pair->exchange->requests.last);
    if (is_recent(pair, pair->exchange->opaque_ns) || is_offered(pair, last + 1))
        return about_entry(pair, FINDING_LACKS_ENTRY, last + 1);
    return FINDING(WITHHELD, pair->actor, .other = pair->id, .count = last + 1,
                   .duration_ns = pair->patience_ns);
}

static bool has_accepted(const struct pair *pair)
{
    const struct message_event *reply = &pair->exchange->replies.last;
    return pair->exchange->requests.last.kind == MESSAGE_APPEND_REQUEST &&
           reply->kind == MESSAGE_APPEND_REPLY && reply->granted && is_recent(pair, reply->time_ns);
}

static struct finding reply_is_used(const struct pair *pair)
{
    const struct streak *requests = &pair->exchange->requests;
    bool is_futile = requests->last.count > 0 && repeats(pair, requests, APPENDS_MIN) &&
                     has_accepted(pair) && repeats(pair, &pair->exchange->replies, APPENDS_MIN);

    /* to send entries again does no harm if they are committed anyway */
    if (!is_futile || due_commit(pair) > requests->last.prev_index) return nothing;
    if (!has_got_grant(pair, pair->due_ns)) return nothing;
    return FINDING(IGNORES_REPLY, pair->actor, .other = pair->id, .request = requests->last);
}

/* Return true if the peer has the leader's log up to `index`, and an entry of its term. */
static bool has_entry(const struct pair *pair, uint64_t index)
{
    const struct peer_facts *peer = &pair->facts->peer[pair->id];
    const struct message_event *request = &pair->exchange->requests.last;
    if (knows(pair, STATE_BIT(LOG)))
        return peer->durable_index >= index &&
               peer->last_term == pair->facts->peer[pair->actor].term;

    if (pair->id == pair->actor) return true;
    return has_accepted(pair) && request->prev_index >= index &&
           request->prev_term == request->term;
}

/* A leader must commit an entry of its own term once a quorum has it. The entries that it has
 * inherited may wait [R §5.4.2]. */
static struct finding entry_is_committed(const struct pair *pair)
{
    const struct peer_evidence *leader = &pair->past->peer[pair->actor];
    uint64_t index = due_entry(pair);
    uint64_t commit =
        MAX_OF(gauge_at(&leader->commit, TIME_NEVER), pair->facts->peer[pair->actor].commit_index);
    bool is_known = knows(pair, STATE_BIT(COMMIT)) || is_recent(pair, leader->append_ns);
    if (!is_known || index <= MAX_OF(commit, leader->inherited_index)) return nothing;

    peer_set holders = 0, heard = 0;
    for (uint32_t id = 1; id <= pair->facts->slots; id++) {
        struct pair follower = with_peer(*pair, EXCHANGE_OTHER, id);
        if (!has_entry(&follower, index)) continue;
        if (!support_is_unhindered(pair->diagnosis, pair->actor, id)) continue;

        holders |= peer_bit(id);
        if (has_got_grant(&follower, pair->due_ns)) heard |= peer_bit(id);
    }

    if (!support_suffices(pair->diagnosis, pair->actor, holders)) return nothing;
    if (!support_suffices(pair->diagnosis, pair->actor, heard))
        return about_entry(pair, FINDING_UNSEEN_ACKS, index);
    return about_entry(pair, FINDING_NOT_COMMITTED, index);
}

static struct finding commit_is_learned(const struct pair *pair)
{
    uint64_t commit = pair->facts->peer[pair->id].commit_index;
    if (!knows(pair, STATE_BIT(COMMIT)) || commit >= due_commit(pair)) return nothing;

    uint64_t leader_commit = pair->exchange->requests.last.detail;
    if (is_comparable(pair) && leader_commit <= commit)
        return FINDING(COMMIT_WITHHELD, pair->actor, .other = pair->id, .count = commit + 1);
    return about_entry(pair, FINDING_NOT_LEARNED, commit + 1);
}

static struct finding entry_is_applied(const struct pair *pair)
{
    const struct question *question = &pair->diagnosis->question;
    /* this step matters only if the caller has waited for it (DG1) */
    if (question->wait.kind != LIMIT_CLIENT && !question->needs_all) return nothing;

    uint64_t applied = pair->facts->peer[pair->id].last_applied;
    if (!knows(pair, STATE_BIT(APPLIED)) || applied >= due_commit(pair)) return nothing;
    return about_entry(pair, FINDING_NOT_APPLIED, applied + 1);
}

static struct finding client_is_answered(const struct pair *pair)
{
    const struct peer_facts *leader = &pair->facts->peer[pair->actor];
    bool is_done = due_entry(pair) > 0 && leader->commit_index >= due_entry(pair);
    if (!client_waits(pair) || !is_done) return nothing;

    if (!knows(pair, STATE_BIT(APPLIED)))
        return FINDING(ONLY_COMMITTED, pair->actor, .count = leader->commit_index);
    return FINDING(NOT_ANSWERED, pair->actor, .count = leader->last_applied);
}

/* ---- the steps in their order ---- */

enum step_trait {
    /* which actor takes it */
    CAMPAIGNS = 1 << 0,
    WAS_DEPOSED = 1 << 1,
    LEADS = 1 << 2,
    REPLICATES = 1 << 3, /* it leads, and the caller needs more than a leader */
    HAS_WON = WAS_DEPOSED | LEADS,

    /* for which peers it is checked */
    SELF = 1 << 4,
    QUORUM = 1 << 5, /* the others; enough of them suffice, unless the caller needs more (DG1) */
    NEEDED = 1 << 6, /* only the others that the caller needs */

    IS_ROBUST = 1 << 7,    /* checked despite delays and the labs' unreliable network */
    BLAMES_ACTOR = 1 << 8, /* the finding's subject is only the victim */
    IS_TIMED = 1 << 9,     /* the actor's slow clock matters, and so does its rival's fast one */
};

/* The very first step is a timer that expires. Without it, there is no actor: see
 * cause_idle_candidates(). */
static const struct expected_step {
    step_check *check;
    unsigned traits;
} expected_steps[] = {
    { term_rises, CAMPAIGNS | SELF | IS_TIMED },
    { sends_in_parallel, CAMPAIGNS | HAS_WON | QUORUM | IS_ROBUST },
    { vote_is_requested, CAMPAIGNS | QUORUM | IS_ROBUST | BLAMES_ACTOR },
    { peer_replies, CAMPAIGNS | QUORUM | IS_ROBUST },
    { vote_is_granted, CAMPAIGNS | QUORUM | IS_ROBUST },
    { pre_votes_suffice, CAMPAIGNS | SELF },
    { votes_are_counted, CAMPAIGNS | SELF },

    { heartbeat_is_sent, LEADS | QUORUM | IS_ROBUST | BLAMES_ACTOR | IS_TIMED },
    { heartbeat_is_in_time, WAS_DEPOSED | SELF | IS_TIMED },
    { timer_is_reset, WAS_DEPOSED | SELF | IS_TIMED },
    { leader_is_followed, LEADS | QUORUM },

    { entry_is_appended, REPLICATES | SELF },
    { append_is_accepted, HAS_WON | QUORUM | IS_ROBUST },
    { entry_is_stored, REPLICATES | QUORUM | IS_TIMED },
    { peer_replies, HAS_WON | QUORUM | IS_ROBUST },
    { reply_is_used, HAS_WON | QUORUM },
    { leader_stays, WAS_DEPOSED | SELF }, /* without replies, it may step down [T §6.2] */
    { entry_is_committed, REPLICATES | SELF },
    { commit_is_learned, REPLICATES | NEEDED | IS_TIMED },
    { entry_is_applied, REPLICATES | SELF | NEEDED },
    { client_is_answered, REPLICATES | SELF },
};

/* Return true if the step is checked for this peer, and no fault would explain its omission
 * (DG2). */
static bool concerns(const struct expected_step *step, const struct pair *pair, peer_set needed)
{
    const struct cluster_facts *facts = pair->facts;
    if (pair->id == pair->actor) return (step->traits & SELF) != 0;

    peer_set peers = (step->traits & (QUORUM | NEEDED)) != 0 ? needed : 0;
    if ((step->traits & QUORUM) != 0) peers |= support_voters(pair->diagnosis, pair->actor);
    if (!peer_in(peers, pair->id)) return false;

    /* a robust step is judged by many messages, so a few late or lost ones do not matter */
    struct finding fault = timing_obstacle(pair->diagnosis, pair->actor, pair->id);
    bool is_delayed = fault.kind == FINDING_DELAYED && fault.duration_ns < pair->patience_ns;
    bool is_usual = program_has(facts->coverage.program, RUNS_PROGRAM) &&
                    fault.kind == FINDING_LOSSY &&
                    facts->rule(facts->links, pair->actor, pair->id)->unreliable != UNRELIABLE_OFF;
    if ((is_delayed || is_usual) && (step->traits & IS_ROBUST) != 0) return true;
    return support_is_unhindered(pair->diagnosis, pair->actor, pair->id);
}

/* The peers that an actor depends on. */
struct supporters {
    peer_set left;   /* those at which all steps so far have happened */
    peer_set needed; /* those that no quorum can replace */
};

static bool has_all_needed(struct supporters supporters)
{
    return (supporters.needed & ~supporters.left) == 0;
}

/* Remove the supporters at which a step has not happened. Return the finding about the first needed
 * one, or else about the first one, together with all peers that have the same finding. */
static struct finding check_step(const struct expected_step *step, struct pair pair,
                                 enum exchange_kind kind, struct supporters *supporters)
{
    struct finding missing = nothing;
    for (uint32_t id = 1; id <= pair.facts->slots; id++) {
        pair = with_peer(pair, kind, id);
        if (!concerns(step, &pair, supporters->needed)) continue;

        struct finding finding = step->check(&pair);
        if (finding.kind == FINDING_NONE) continue;

        bool is_first_needed = peer_in(supporters->needed, id) && has_all_needed(*supporters);
        if (finding_equals(&missing, &finding)) missing.peers |= finding.peers;
        else if (missing.kind == FINDING_NONE || is_first_needed) missing = finding;
        supporters->left &= ~peer_bit(id);
    }
    return missing;
}

/* Return the peers that hear the leader of their term, and may ignore candidates [T §4.2.3]. */
static peer_set loyal_peers(const struct cluster_facts *facts)
{
    peer_set loyal = 0;
    for (uint32_t id = 1; id <= facts->slots; id++) {
        uint32_t leader = facts_heard_leader(facts, id);
        if (leader != PEER_NONE && facts->peer[leader].term == facts->peer[id].term)
            loyal |= peer_bit(id);
    }
    return loyal;
}

/* Each step loses the peers at which it did not happen. The first step that loses the actor's
 * quorum, or a peer that the caller needs, is the cause. */
static void follow_steps(struct diagnosis *diagnosis, struct pair pair, uint32_t actor,
                         unsigned stage)
{
    if (stage == WAS_DEPOSED) CHECK(pair.reign->leader == actor);
    if (diagnosis->stuck != PEER_NONE || !peer_in(diagnosis->connected, actor)) return;
    if (!support_is_unhindered(diagnosis, actor, actor)) return;

    struct supporters supporters = { support_of(diagnosis, link_obstacle, actor), peer_bit(actor) };
    if (stage != CAMPAIGNS) supporters.needed |= support_needed(diagnosis) & supporters.left;
    enum exchange_kind kind = stage == CAMPAIGNS ? EXCHANGE_VOTES : EXCHANGE_OTHER;
    pair.actor = actor;

    for (const struct expected_step *step = expected_steps;
         step < expected_steps + COUNT(expected_steps); step++) {
        if ((step->traits & stage) == 0) continue;

        struct finding missing = check_step(step, pair, kind, &supporters);
        if (missing.kind == FINDING_NONE) continue;

        bool can_proceed =
            has_all_needed(supporters) && support_suffices(diagnosis, actor, supporters.left);
        if (can_proceed) continue;

        CHECK(missing.peers != 0);
        bool blames_actor = (step->traits & BLAMES_ACTOR) != 0;
        diagnosis->stuck = blames_actor ? actor : (uint32_t)__builtin_ctzll(missing.peers);
        if ((step->traits & IS_TIMED) != 0)
            causes_add_skew(diagnosis, stage == WAS_DEPOSED ? pair.reign->rival : PEER_NONE, actor);
        diagnosis_add(diagnosis, missing);
        return;
    }
}

/* Return the last reign if the caller suffers from its end, and no fault explains that end. */
static const struct reign *needless_end(const struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    const struct evidence *past = facts->evidence;
    const struct question *question = &diagnosis->question;
    bool matters = question->keeps_leader
                       ? evidence_count_reigns_lost_since(past, question->since_ns) > 0
                       : facts_count_recent_reigns(facts, 0) >= REIGNS_MIN;
    if (!matters) return NULL;

    const struct reign *reign = evidence_ended_reign(past, 0);
    CHECK(reign->ended_ns != 0);

    /* a timer that began to run under a fault may expire after the fault has ended */
    uint64_t changed_ns = MAX_OF(past->fault_ns, past->configured_ns);
    bool is_from_start = changed_ns < reign->begun_ns + REACTION_NS;
    uint64_t calm_ns = is_from_start ? SHORTEST_TIMEOUT_NS : facts_quiet_ns(facts) / 3;
    bool was_calm = changed_ns + calm_ns < reign->ended_ns;
    bool is_member = peer_in(support_voters(diagnosis, reign->leader), reign->rival);
    if (!was_calm || !is_member || reign->end.kind != FINDING_NONE) return NULL;

    /* a few lost or late messages can end any reign */
    peer_set close = 0;
    for (uint32_t id = 1; id <= facts->slots; id++) {
        bool is_lossy = facts_fault(facts, reign->leader, id).kind == FINDING_LOSSY;
        if (!is_lossy && support_is_unhindered(diagnosis, reign->leader, id)) close |= peer_bit(id);
    }
    bool had_contact =
        peer_in(close, reign->rival) && support_suffices(diagnosis, reign->leader, close);

    /* a peer that was already in a higher term, as after a partition, rightly deposes the leader */
    bool had_old_term = (reign->above & close) != 0;
    return had_contact && !had_old_term ? reign : NULL;
}

/* Try three kinds of actors: a leader that was deposed for no reason, the current leader, and,
 * if there is none, each candidate that could win. The first one that is stuck is the cause. */
void cause_missing_step(struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    const struct evidence *past = facts->evidence;
    CHECK(past != NULL);
    if (!facts_has_timers(facts) || facts->holding != HOLDING_NONE) return;

    struct pair pair = { diagnosis, facts, past, .reign = needless_end(diagnosis),
                         .patience_ns = facts_quiet_ns(facts) / 2 };
    pair.due_ns = facts->now_ns - MIN_OF(pair.patience_ns, facts->now_ns);
    if (pair.reign != NULL) follow_steps(diagnosis, pair, pair.reign->leader, WAS_DEPOSED);

    bool has_had_time = MAX_OF(past->fault_ns, past->configured_ns) < pair.due_ns;
    if (!has_had_time) return;

    /* if roles are unknown, the peer that sends appends leads */
    uint32_t leader = diagnosis->leader;
    for (uint32_t id = 1; id <= facts->slots && !knows(&pair, STATE_BIT(ROLE)); id++)
        if (peer_in(diagnosis->connected, id) && past->peer[id].append_ns > pair.due_ns)
            leader = id;

    unsigned stage = diagnosis->question.needs_no_commit ? LEADS : LEADS | REPLICATES;
    if (past->leadership_ns < pair.due_ns) follow_steps(diagnosis, pair, leader, stage);
    if (peer_in(diagnosis->connected, leader) || !facts_is_settled(facts)) return;

    peer_set loyal = loyal_peers(facts);
    for (uint32_t id = 1; id <= facts->slots; id++) {
        if (!peer_in(diagnosis->electable, id) || !facts_has_campaigned(facts, id)) continue;

        peer_set willing = support_of(diagnosis, vote_obstacle, id) & ~loyal;
        if (support_suffices(diagnosis, id, willing)) follow_steps(diagnosis, pair, id, CAMPAIGNS);
    }
}

/* check/stall/causes_of_behavior.c - the causes that only the past of a cluster shows. */
#include "check/stall/causes.h"

enum { DEPOSITIONS_MIN = 2 }; /* fewer are normal */

/* Return a finding if a peer's clock runs at half the normal speed or less, or at twice or more. */
static struct finding clock_fault(const struct cluster_facts *facts, uint32_t id,
                                  enum finding_kind kind)
{
    CHECK(kind == FINDING_SLOW_CLOCK || kind == FINDING_FAST_CLOCK);

    struct finding clock = facts_clock(facts, id);
    bool is_far_off = clock.count <= 50 || clock.count >= 200;
    return clock.kind == kind && is_far_off ? clock : FINDING(NONE, id);
}

void causes_add_skew(struct diagnosis *diagnosis, uint32_t early, uint32_t late)
{
    struct finding fast = facts_clock(&diagnosis->facts, early);
    struct finding slow = facts_clock(&diagnosis->facts, late);
    bool is_third_faster = 3 * fast.count >= 4 * slow.count;
    if (is_third_faster) diagnosis_add(diagnosis, fast.kind == FINDING_FAST_CLOCK ? fast : slow);
}

/* ---- leaders that change ---- */

/* A fast clock is harmless as long as heartbeats arrive before its shortest timeout. */
static struct finding early_timeouts(const struct cluster_facts *facts, uint32_t leader,
                                     uint32_t id)
{
    struct finding clock = clock_fault(facts, id, FINDING_FAST_CLOCK);
    if (clock.kind == FINDING_NONE || !program_has(facts->coverage.program, OBEYS_SETTINGS))
        return clock;

    uint64_t timeout_ns = facts->settings.election_min_ns / facts->peer[id].clock_rate_ppm * PPM;
    uint64_t gap_ns = facts_slowed_ns(facts, leader, facts->settings.heartbeat_ns) +
                      facts_reply_ns(facts, leader, id);
    bool may_miss_one = facts_loss_ppm(facts, leader, id) > 0;
    return timeout_ns <= (may_miss_one ? 2 * gap_ns : gap_ns) ? clock : FINDING(NONE, id);
}

/* Return the fault that keeps a follower and its leader from hearing each other in time. */
static struct finding contact_fault(const struct diagnosis *diagnosis, uint32_t leader, uint32_t id)
{
    const struct cluster_facts *facts = &diagnosis->facts;

    /* the faults are tried in the order of their certainty */
    struct finding obstacle = link_obstacle(diagnosis, leader, id);
    bool is_unheard = obstacle.kind == FINDING_UNHEARD;
    if (finding_is_cut(obstacle.kind) && !is_unheard) return obstacle;

    struct handicap own = support_handicap(diagnosis, leader, leader);
    if (own.severity >= SEVERE && own.fault.kind != FINDING_NONE) return own.fault;

    struct handicap link = support_handicap(diagnosis, leader, id);
    if (link.severity >= SEVERE && link.fault.kind != FINDING_NONE) {
        struct finding common = facts_common_loss(facts);
        bool is_common_loss = link.fault.kind == FINDING_LOSSY && common.kind != FINDING_NONE;
        return is_common_loss ? common : link.fault;
    }

    struct finding slow_clock = clock_fault(facts, leader, FINDING_SLOW_CLOCK);
    if (slow_clock.kind != FINDING_NONE) return slow_clock;

    struct finding timeouts = early_timeouts(facts, leader, id);
    if (timeouts.kind != FINDING_NONE) return timeouts;

    return is_unheard ? obstacle : FINDING(NONE, id);
}

/* Return true if a peer could reach no other at that time. Events do not show this. */
static bool was_unheard(const struct cluster_facts *facts, uint32_t id, uint64_t time_ns)
{
    for (uint32_t other = 1; other <= facts->slots; other++)
        if (other != id && !link_rule_blocks(facts->rule(facts->links, id, other))) return false;
    return facts->evidence->links_ns < time_ns;
}

/* Return why a leader has stopped leading, or FINDING_NONE if that is unknown. */
static struct finding explain_end(const struct diagnosis *diagnosis, const struct reign *reign)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    CHECK(reign->ended_ns != 0);

    if (reign->end.kind != FINDING_NONE) return reign->end;
    if (reign->challenger == PEER_NONE || was_unheard(facts, reign->challenger, reign->ended_ns))
        return FINDING(NONE, reign->leader);

    struct finding own = link_obstacle(diagnosis, reign->leader, reign->leader);
    if (own.kind == FINDING_FAILED_DISK) return own;

    /* A peer that is cut off keeps raising its term. When its links return, that term deposes the
     * leader, although no fault is left to see [T §9.6]. */
    bool follows_link_change =
        reign->links_ns != 0 && reign->ended_ns < reign->links_ns + facts_quiet_ns(facts);
    bool is_back = !finding_is_cut(facts_fault(facts, reign->leader, reign->challenger).kind) &&
                   support_handicap(diagnosis, reign->leader, reign->challenger).severity < SEVERE;
    if (follows_link_change && peer_in(reign->ahead, reign->challenger) && is_back)
        return FINDING(REJOINED, reign->challenger, .other = reign->leader);

    struct finding fault = contact_fault(diagnosis, reign->leader, reign->challenger);
    if (fault.kind != FINDING_NONE) return fault;

    uint64_t timeout_ns = MAX_OF(facts_election_ns(facts) / 2, SHORTEST_TIMEOUT_NS);
    if (reign->disk_ns > timeout_ns)
        return FINDING(HAD_SLOW_DISK, reign->leader, .duration_ns = reign->disk_ns);

    /* the links have changed again since then, so they no longer show what has happened */
    bool were_links_changed = follows_link_change && reign->links_ns < facts->evidence->links_ns;
    return were_links_changed ? FINDING(LOST_LINKS, reign->leader) : fault;
}

/* Add the most frequent reason why the last `count` leaders have stopped leading. */
static void add_ends(struct diagnosis *diagnosis, uint32_t count)
{
    CHECK(count <= REIGNS_MAX);

    struct finding ends[REIGNS_MAX], best = { .kind = FINDING_NONE };
    uint32_t times[FINDING_NONE + 1] = { 0 }, unexplained = 0;
    for (uint32_t age = 0; age < count; age++) {
        ends[age] = explain_end(diagnosis, evidence_ended_reign(diagnosis->facts.evidence, age));

        enum finding_kind kind = ends[age].kind;
        if (kind == FINDING_NONE) unexplained++;
        else times[kind]++;
        if (times[kind] > times[best.kind]) best = ends[age];
    }
    if (best.kind == FINDING_NONE) return;

    /* one fault does not explain why many other leaders have failed, unless only commands can start
     * elections */
    bool is_exception = times[best.kind] == 1 && unexplained >= REPETITIONS_MIN;
    if (is_exception && facts_has_timers(&diagnosis->facts)) return;

    bool goes_on = facts_count_recent_reigns(&diagnosis->facts, diagnosis->question.wait.ns) > 0;
    if (times[best.kind] >= REIGNS_MIN && goes_on)
        diagnosis_add_effect(diagnosis, CLUSTER_FINDING(NO_LASTING_LEADER));
    for (uint32_t age = 0; age < count; age++)
        if (finding_equals(&ends[age], &best)) diagnosis_add(diagnosis, ends[age]);
}

/* Add why the leader that the caller names has stopped leading, if that was in one of the last
 * `count` reigns. */
static void add_end_of_named(struct diagnosis *diagnosis, uint32_t count)
{
    uint32_t named = diagnosis->question.leader;
    bool still_leads = diagnosis->can_commit && diagnosis->leader == named;
    for (uint32_t age = 0; age < count && !still_leads; age++) {
        const struct reign *reign = evidence_ended_reign(diagnosis->facts.evidence, age);
        if (reign->leader != named) continue;

        diagnosis_add(diagnosis, explain_end(diagnosis, reign));
        return;
    }
}

void cause_lost_leader(struct diagnosis *diagnosis)
{
    const struct question *question = &diagnosis->question;
    if (!question->keeps_leader) return;

    uint32_t count =
        evidence_count_reigns_lost_since(diagnosis->facts.evidence, question->since_ns);
    if (question->leader == PEER_NONE) add_ends(diagnosis, count);
    else add_end_of_named(diagnosis, count);
}

/* Only the last change of leaders explains who leads now. */
void cause_former_leader(struct diagnosis *diagnosis)
{
    add_end_of_named(diagnosis,
                     MIN_OF(evidence_count_ended_reigns(diagnosis->facts.evidence, 0), 1u));
}

void cause_changing_leaders(struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    uint64_t wait_ns = MIN_OF(diagnosis->question.wait.ns, facts->now_ns);

    /* a loss is repaired if a later leader has committed before the caller began to wait */
    uint64_t repaired_ns = MIN_OF(facts->evidence->commit_ns, facts->now_ns - wait_ns);
    uint32_t count = MIN_OF(facts_count_recent_reigns(facts, wait_ns),
                            evidence_count_ended_reigns(facts->evidence, repaired_ns));
    if (count >= REIGNS_MIN) add_ends(diagnosis, count);
}

/* One reply from such a peer should bring the whole cluster to its term [R §5.1]. */
void cause_higher_term(struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    uint32_t count =
        MIN_OF(facts_count_recent_reigns(facts, 0),
               evidence_count_ended_reigns(facts->evidence, facts->evidence->fault_ns));
    if (count < REPETITIONS_MIN) return;

    peer_set above = diagnosis->working & configuration_members(&diagnosis->configuration);
    for (uint32_t age = 0; age < count; age++) {
        const struct reign *reign = evidence_ended_reign(facts->evidence, age);
        above &= reign->above & support_of(diagnosis, speed_obstacle, reign->leader);
    }
    if (above == 0) return;

    diagnosis_add_effect(diagnosis, CLUSTER_FINDING(NO_LASTING_LEADER));
    diagnosis_add(diagnosis, (struct finding){ FINDING_HIGHER_TERM, above, .count = count });
    diagnosis->stuck = evidence_ended_reign(facts->evidence, 0)->leader;
}

/* A peer that hears no leader, but is heard, deposes one leader after another [T §4.2.3]. Name it,
 * and what keeps the leaders' heartbeats from it. */
void cause_disruptions(struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    for (uint32_t id = 1; id <= facts->slots; id++) {
        struct repetition times = facts->evidence->peer[id].depositions;
        bool goes_on = peer_in(diagnosis->working, id) && facts_is_recent(facts, times.last_ns);
        if (!goes_on || times.count < DEPOSITIONS_MIN || was_unheard(facts, id, times.last_ns))
            continue;

        if (!peer_in(configuration_members(&diagnosis->configuration), id)) {
            diagnosis_add(diagnosis, FINDING(REMOVED_DISRUPTS, id, .count = times.count));
            continue;
        }

        uint32_t rival = support_best_candidate(diagnosis, diagnosis->working & ~peer_bit(id));
        if (diagnosis->can_commit) rival = diagnosis->leader;
        struct finding obstacle = append_obstacle(diagnosis, rival, id);
        if (rival != PEER_NONE && finding_blocks(obstacle.kind)) diagnosis_add(diagnosis, obstacle);
        diagnosis_add(diagnosis, FINDING(DISRUPTS, id, .count = times.count));
    }
}

/* ---- followers ---- */

/* Return how many entries a peer has appended in the last one to two seconds. */
static uint64_t recent_growth(const struct cluster_facts *facts, uint32_t id)
{
    const struct gauge *last = &facts->evidence->peer[id].last;
    uint64_t second = MAX_OF(facts->now_ns / NS_PER_S, 1u) - 1;
    return gauge_at(last, TIME_NEVER) - gauge_at(last, second * NS_PER_S);
}

/* The leader's log grows faster than that of a follower behind a narrow link. */
void cause_overload(struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    uint32_t leader = diagnosis->leader;
    if (!diagnosis->can_commit) return;

    for (uint32_t id = 1; id <= facts->slots; id++) {
        struct handicap handicap = support_handicap(diagnosis, leader, id);
        bool is_behind = facts->peer[id].last_index < facts->peer[leader].commit_index;
        if (!is_behind || !peer_in(support_needed(diagnosis), id)) continue;

        /* the sizes of entries are unknown, so a wide link counts only while entries cross it */
        uint64_t gained = recent_growth(facts, id);
        bool is_full =
            handicap.fault.kind == FINDING_NARROW && (handicap.severity >= SEVERE || gained > 0);
        if (is_full && recent_growth(facts, leader) > gained + REPETITIONS_MIN)
            diagnosis_add(diagnosis,
                          FINDING(OVERLOADED, id, .other = leader, .count = handicap.fault.count));
    }
}

/* ---- candidates ---- */

/* Return true if the cluster needs a new leader, and this peer's timer could make it one. */
static bool is_successor(const struct diagnosis *diagnosis, uint32_t id)
{
    if (diagnosis->can_commit || !peer_in(diagnosis->electable, id)) return false;

    const struct cluster_facts *facts = &diagnosis->facts;
    bool knows_role = coverage_has(facts->coverage, STATE_BIT(ROLE));
    return knows_role && facts->peer[id].role != LEADER && facts_has_timers(facts);
}

/* Return true if such a peer has had time to start an election, but has not. */
static bool is_idle(const struct diagnosis *diagnosis, uint32_t id)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    return is_successor(diagnosis, id) && facts_is_settled(facts) &&
           !facts_has_campaigned(facts, id);
}

/* Return a peer whose requests may keep resetting the timer of peer `id`, or 0. */
static uint32_t find_holder(const struct cluster_facts *facts, uint32_t id)
{
    /* a candidate's requests hold only a faulty peer back, so a slow clock explains more (DG2) */
    bool is_slow = clock_fault(facts, id, FINDING_SLOW_CLOCK).kind != FINDING_NONE;
    uint32_t leader = facts_heard_leader(facts, id);
    if (leader != PEER_NONE || is_slow) return leader;

    for (uint32_t other = 1; other <= facts->slots; other++)
        if (facts_hears_requests(facts, other, id)) return other;
    return PEER_NONE;
}

/* The timer of an idle peer does not expire, although no request resets it. */
void cause_idle_candidates(struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    for (uint32_t id = 1; id <= facts->slots; id++) {
        if (!is_idle(diagnosis, id) || find_holder(facts, id) != PEER_NONE) continue;

        struct finding clock = clock_fault(facts, id, FINDING_SLOW_CLOCK);
        struct handicap own = support_handicap(diagnosis, id, id);
        /* blame the peer only if no fault explains its behavior (DG2) */
        if (clock.kind != FINDING_NONE) diagnosis_add(diagnosis, clock);
        else if (own.severity >= SEVERE) diagnosis_add(diagnosis, own.fault);
        else
            diagnosis_add(diagnosis,
                          FINDING(NO_CANDIDATE, id, .duration_ns = facts_quiet_ns(facts)));
        diagnosis->stuck = id;
    }
}

/* Return true if the voter has refused several requests of a candidate in a row, up to now. */
static bool keeps_refusing(const struct cluster_facts *facts, uint32_t voter, uint32_t candidate)
{
    enum { REFUSALS_MIN = 3 };
    if (facts->evidence == NULL || facts->peer[candidate].role != CANDIDATE) return false;

    const struct streak *replies =
        &exchanges_get(facts->evidence->exchanges, EXCHANGE_VOTES, candidate, voter)->replies;
    bool is_refusal = replies->last.kind == MESSAGE_VOTE_REPLY && !replies->last.granted;
    return is_refusal && replies->count >= REFUSALS_MIN &&
           facts_is_recent(facts, replies->last.time_ns);
}

/* An idle peer keeps getting requests from a peer that cannot lead the cluster. */
static void add_held_back(struct diagnosis *diagnosis, bool is_by_leader)
{
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++) {
        uint32_t holder = find_holder(&diagnosis->facts, id);
        if (!is_idle(diagnosis, id) || holder == PEER_NONE) continue;
        if ((holder == diagnosis->leader) != is_by_leader) continue;

        /* a fault already explains the holder's behavior (DG2) */
        if (support_handicap(diagnosis, holder, id).severity >= SEVERE) continue;

        if (keeps_refusing(&diagnosis->facts, id, holder)) {
            diagnosis_add(diagnosis, FINDING(IDLE_WHILE_REFUSING, id, .other = holder));
        } else {
            if (diagnosis->facts.peer[holder].role != LEADER)
                causes_add_skew(diagnosis, holder, id);
            diagnosis_add(diagnosis, FINDING(HELD_BACK, id, .other = holder));
        }
        if (!diagnosis->has_cause) diagnosis->stuck = id;
    }
}

/* A follower should ignore a deposed leader, and a candidate that it refuses [R Fig.2]. */
void cause_held_back_by_other(struct diagnosis *diagnosis)
{
    add_held_back(diagnosis, false);
}

/* A follower rightly obeys the current leader, even one that has no majority. */
void cause_held_back_by_leader(struct diagnosis *diagnosis)
{
    add_held_back(diagnosis, true);
}

/* The caller has not waited as long as an election takes. */
void cause_timers_running(struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    uint64_t election_ns = facts_election_ns(facts), wait_ns = diagnosis->question.wait.ns;
    bool is_brief = election_ns != 0 && wait_ns < 2 * election_ns;

    for (uint32_t id = 1; id <= facts->slots; id++) {
        bool is_electing = wait_ns == 0 && role_is_campaigning(facts->peer[id].role);
        if (is_electing && is_successor(diagnosis, id)) return;
    }
    for (uint32_t id = 1; id <= facts->slots; id++) {
        if (!is_successor(diagnosis, id)) continue;

        if (is_brief)
            diagnosis_add(diagnosis, FINDING(TIMERS_RUNNING, id,
                                             .duration_ns = facts_election_limit(facts, id).ns));
        else diagnosis_add(diagnosis, clock_fault(facts, id, FINDING_SLOW_CLOCK));
    }
}

/* Return why `voter` has refused the candidate's latest request, or FINDING_NONE. */
static struct finding latest_refusal(const struct cluster_facts *facts, uint32_t voter,
                                     uint32_t candidate)
{
    struct refusal refusal = evidence_refusal(facts->evidence, voter, candidate);
    if (refusal.times.last_ns < facts->evidence->peer[candidate].campaign_ns)
        return FINDING(NONE, voter);

    if (refusal.reason == FINDING_REFUSES_VOTED)
        return FINDING(HAD_VOTED, voter, .other = candidate, .count = refusal.term);
    if (refusal.reason == FINDING_REFUSES_TERM)
        return FINDING(HAD_LATER_TERM, voter, .other = candidate, .count = refusal.term);
    if (refusal.reason == FINDING_REFUSES_LEADER)
        return FINDING(HAD_LEADER, voter, .other = candidate);
    if (refusal.reason == FINDING_REFUSES_LOG && facts_has_newer_log(facts, voter, candidate))
        return FINDING(NEWER_LOG, voter, .other = candidate);
    return FINDING(NONE, voter);
}

/* Return what a node's messages show of its answer to the latest request, or FINDING_NONE. */
static struct finding visible_refusal(const struct diagnosis *diagnosis, uint32_t voter,
                                      uint32_t candidate)
{
    constexpr uint64_t ANSWER_NS = 50 * NS_PER_MS;
    const struct cluster_facts *facts = &diagnosis->facts;
    const struct peer_evidence *peers = facts->evidence->peer;
    bool has_asked = peers[candidate].last_sent.from != PEER_NONE &&
                     role_is_campaigning(facts->peer[candidate].role) &&
                     peer_in(diagnosis->working, candidate);
    bool could_answer = voter != candidate && peer_in(diagnosis->configuration.voters, voter) &&
                        facts_fault(facts, candidate, voter).kind == FINDING_NONE;
    if (!has_asked || !could_answer) return FINDING(NONE, voter);

    uint64_t asked_ns = peers[candidate].campaign_ns;
    bool had_time = facts->now_ns > asked_ns + facts_reply_ns(facts, candidate, voter) + ANSWER_NS;
    bool is_silent =
        peers[voter].last_sent.time_ns < asked_ns || peers[voter].last_sent.from == PEER_NONE;
    if (is_silent && had_time) return FINDING(HAD_NOT_ANSWERED, voter, .other = candidate);

    struct refusal refusal = evidence_refusal(facts->evidence, voter, candidate);
    if (refusal.answer_ns < asked_ns) return FINDING(NONE, voter);
    if (refusal.answer == RPC_KIND(RPC_PRE_VOTE, PART_REFUSED))
        return FINDING(HAD_REFUSED_PRE_VOTE, voter, .other = candidate);
    if (refusal.answer == RPC_KIND(RPC_REQUEST_VOTE, PART_REFUSED))
        return FINDING(HAD_REFUSED_VOTE, voter, .other = candidate);
    return FINDING(NONE, voter);
}

/* The latest election or pre-vote is lost. Name the peers that have refused, and their reasons. */
void cause_lost_election(struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    const struct peer_evidence *peers = facts->evidence->peer;
    bool ends_by_itself = facts_has_timers(facts) && !diagnosis->question.has_failed;
    if (diagnosis->can_commit || ends_by_itself) return;

    uint32_t last = 1;
    for (uint32_t id = 2; id <= facts->slots; id++) {
        bool has_campaigned = peers[id].campaign_term != 0 || peers[id].campaign_ns != 0;
        if (has_campaigned && peers[id].campaign_ns >= peers[last].campaign_ns) last = id;
    }

    /* if another candidate has won that election, it is no reason for a stall */
    const struct reign *reigns = facts->evidence->reigns;
    for (size_t i = 0; i < REIGNS_MAX; i++)
        if (reigns[i].begun_ns > peers[last].campaign_ns) return;

    peer_set willing = diagnosis->working;
    for (uint32_t id = 1; id <= facts->slots; id++)
        if (latest_refusal(facts, id, last).kind != FINDING_NONE) willing &= ~peer_bit(id);

    /* without timers, no later election can make up for even one refusal */
    if (facts_has_timers(facts) && configuration_has_quorum(&diagnosis->configuration, willing))
        return;

    for (uint32_t id = 1; id <= facts->slots; id++) {
        struct finding refusal = latest_refusal(facts, id, last);
        if (refusal.kind == FINDING_NONE && !facts_has_timers(facts))
            refusal = visible_refusal(diagnosis, id, last);
        diagnosis_add(diagnosis, refusal);
    }
}

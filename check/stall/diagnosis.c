/* check/stall/diagnosis.c - counts who can answer the leader or vote for a candidate. If faults do
 * not explain the stall, it looks at what the peers have been doing. */
#include "check/stall/diagnosis.h"

enum {
    REPETITIONS_MIN = 3, /* fewer refusals or restarts are normal */
    DEPOSITIONS_MIN = 2,
    TALLIES_MAX = 2, /* number of hopeless candidates that are described */
    QUIET_TIMEOUTS = 3
};
static const uint64_t BRIEF_DELAY_NS = 50 * NS_PER_MS; /* too short to cause many repetitions */
static const uint64_t UNKNOWN_QUIET_NS = 4 * NS_PER_S;

/* Return what keeps peer `id` from supporting `asker`. */
typedef struct finding obstacle_finder(const struct diagnosis *diagnosis, uint32_t asker,
                                       uint32_t id);

/* ---- findings ---- */

/* Add a finding, or add its peers to an equal one. */
static void add(struct diagnosis *diagnosis, struct finding finding)
{
    if (finding.kind == FINDING_NONE) return;
    diagnosis->has_cause |= finding_blocks(finding.kind) || finding.kind > FINDING_SLOW_DISK;

    for (uint32_t i = 0; i < diagnosis->count && finding.kind != FINDING_NO_QUORUM; i++) {
        struct finding *old = &diagnosis->findings[i];
        bool is_equal = old->kind == finding.kind && old->other == finding.other &&
                        old->count == finding.count && old->duration_ns == finding.duration_ns;
        if (!is_equal) continue;

        old->peers |= finding.peers;
        return;
    }
    if (diagnosis->count < FINDINGS_MAX) diagnosis->findings[diagnosis->count++] = finding;
}

static void add_obstacles(struct diagnosis *diagnosis, obstacle_finder *find, uint32_t asker,
                          peer_set peers)
{
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++)
        if (peer_in(peers, id)) add(diagnosis, find(diagnosis, asker, id));
}

static void add_faults(struct diagnosis *diagnosis, uint32_t asker, uint32_t id)
{
    struct faults faults = facts_faults(&diagnosis->facts, asker, id);
    for (uint32_t i = 0; i < faults.count; i++) add(diagnosis, faults.fault[i]);
}

/* ---- obstacles ---- */

static struct time_limit election_limit(const struct cluster_facts *facts)
{
    return (struct time_limit){ LIMIT_ELECTION_MAX, facts_election_ns(facts) };
}

static struct finding link_obstacle(const struct diagnosis *diagnosis, uint32_t asker, uint32_t id)
{
    return facts_fault(&diagnosis->facts, asker, id);
}

/* If `asker` is 0, only the peer's own faults count. */
static struct finding timing_obstacle(const struct diagnosis *diagnosis, uint32_t asker,
                                      uint32_t id)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    return facts_fault_within(facts, asker != PEER_NONE ? asker : id, id, election_limit(facts));
}

static struct finding vote_obstacle(const struct diagnosis *diagnosis, uint32_t candidate,
                                    uint32_t id)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    struct finding fault = timing_obstacle(diagnosis, candidate, id);
    if (finding_blocks(fault.kind) || id == candidate) return fault;
    if (facts_has_newer_log(facts, id, candidate))
        return FINDING(NEWER_LOG, id, .other = candidate);

    /* Ringside's candidates store their own vote before they ask, while their timer runs */
    struct time_limit limit = election_limit(facts);
    uint64_t vote_ns = facts->peer[candidate].slow_disk_ns + facts_reply_ns(facts, candidate, id);
    if (!subject_has(facts->coverage.subject, OBEYS_SETTINGS) || limit.ns == 0 ||
        vote_ns <= limit.ns)
        return fault;
    return FINDING(LATE_VOTE, id, .other = candidate, .duration_ns = vote_ns, .limit = limit);
}

static struct finding snapshot_obstacle(const struct cluster_facts *facts, uint32_t leader,
                                        uint32_t id)
{
    if (facts->peer[id].has_failed_snapshot) return FINDING(FAILED_SNAPSHOT, id);
    if (facts->evidence == NULL) return FINDING(NO_SNAPSHOT, id, .other = leader);

    uint32_t attempts = facts->evidence->peer[id].snapshots.count;
    if (attempts > REPETITIONS_MIN)
        return FINDING(SNAPSHOT_RESTARTS, id, .other = leader, .count = attempts - 1);

    uint32_t percent = facts->evidence->peer[id].snapshot_percent;
    if (percent == 0) return FINDING(NO_SNAPSHOT, id, .other = leader);
    return FINDING(SNAPSHOT, id, .other = leader, .count = percent);
}

static struct finding append_obstacle(const struct diagnosis *diagnosis, uint32_t leader,
                                      uint32_t id)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    struct finding fault = facts_fault_within(facts, leader, id, diagnosis->question.wait);
    if (finding_blocks(fault.kind)) return fault;

    /* Ringside's own peers send nothing while they write, which can cost the leader its office */
    struct finding late = timing_obstacle(diagnosis, id, id);
    bool must_be_heard = id == leader || facts->settings.features.check_quorum;
    if (finding_blocks(late.kind) && must_be_heard &&
        subject_has(facts->coverage.subject, OBEYS_SETTINGS))
        return late;

    bool needs_snapshot = facts->peer[id].last_index + 1 < facts->peer[leader].first_index;
    return needs_snapshot ? snapshot_obstacle(facts, leader, id) : fault;
}

/* ---- quorums ---- */

static const struct configuration *configuration_of(const struct diagnosis *diagnosis, uint32_t id)
{
    return id != PEER_NONE ? &diagnosis->facts.peer[id].configuration : &diagnosis->configuration;
}

static peer_set voters_of(const struct diagnosis *diagnosis, uint32_t id)
{
    return configuration_voters(configuration_of(diagnosis, id));
}

static peer_set supporters(const struct diagnosis *diagnosis, obstacle_finder *find, uint32_t asker)
{
    peer_set set = 0;
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++)
        if (!finding_blocks(find(diagnosis, asker, id).kind)) set |= peer_bit(id);
    return set;
}

/* Some nodes commit with fewer peers than they need for an election. */
static bool is_enough(const struct diagnosis *diagnosis, uint32_t asker, peer_set set)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    bool half_commits =
        facts->peer[asker].role == LEADER && coverage_has_half_commits(facts->coverage);
    return configuration_can_commit(configuration_of(diagnosis, asker), set, half_commits);
}

static bool has_quorum(const struct diagnosis *diagnosis, obstacle_finder *find, uint32_t asker)
{
    peer_set set = supporters(diagnosis, find, asker);
    return peer_in(set, asker) && is_enough(diagnosis, asker, set);
}

/* If `asker` has no quorum, say why each of the other peers does not count. */
static void add_tally(struct diagnosis *diagnosis, obstacle_finder *find, uint32_t asker)
{
    const struct configuration *configuration = configuration_of(diagnosis, asker);
    peer_set counted = supporters(diagnosis, find, asker), voters = voters_of(diagnosis, asker);
    if (is_enough(diagnosis, asker, counted)) return;

    add(diagnosis,
        (struct finding){ FINDING_NO_QUORUM, asker != PEER_NONE ? peer_bit(asker) : 0,
                          .configuration = *configuration, .counted = counted & voters });
    add_obstacles(diagnosis, find, asker, voters & ~counted);

    peer_set learners = configuration->learners & counted & ~voters;
    if (learners != 0) add(diagnosis, (struct finding){ FINDING_LEARNER, .peers = learners });
}

static bool may_lead(const struct diagnosis *diagnosis, uint32_t id)
{
    return peer_in(voters_of(diagnosis, id), id) || diagnosis->facts.peer[id].role != FOLLOWER;
}

static bool is_current_leader(const struct cluster_facts *facts, uint32_t id)
{
    const struct peer_facts *peer = &facts->peer[id];
    if (peer->is_dead || peer->is_starting || peer->role != LEADER) return false;

    peer_set ahead = 0;
    for (uint32_t other = 1; other <= facts->slots; other++)
        if (facts->peer[other].term > peer->term) ahead |= peer_bit(other);
    return !configuration_has_quorum(&peer->configuration, ahead);
}

static struct configuration newest_configuration(const struct cluster_facts *facts)
{
    struct configuration newest = { 0 };
    for (uint32_t id = 1; id <= facts->slots; id++)
        configuration_keep_newer(&newest, &facts->peer[id].configuration);

    if (newest.voters == 0 && facts->evidence != NULL) newest = facts->evidence->configuration;
    if (newest.voters != 0) return newest;
    return configuration_initial(settings_voters(&facts->settings, facts->slots));
}

static void survey(struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    uint32_t leader = PEER_NONE;
    for (uint32_t id = 1; id <= facts->slots; id++) {
        bool is_newer = leader == PEER_NONE || facts->peer[id].term > facts->peer[leader].term;
        if (is_newer && is_current_leader(facts, id)) leader = id;
        if (!finding_blocks(facts_fault(facts, id, id).kind)) diagnosis->working |= peer_bit(id);
        if (!may_lead(diagnosis, id)) continue;

        if (has_quorum(diagnosis, link_obstacle, id)) diagnosis->connected |= peer_bit(id);
        if (has_quorum(diagnosis, vote_obstacle, id)) diagnosis->electable |= peer_bit(id);
    }

    diagnosis->leader = leader;
    diagnosis->can_commit = leader != PEER_NONE && has_quorum(diagnosis, append_obstacle, leader);
    diagnosis->configuration =
        leader != PEER_NONE ? facts->peer[leader].configuration : newest_configuration(facts);
}

/* ---- the leader ---- */

/* Return the peers that the question needs. */
static peer_set needed_peers(const struct diagnosis *diagnosis)
{
    peer_set needed = diagnosis->question.peers;
    if (needed == 0 && diagnosis->question.promotes) needed = diagnosis->configuration.learners;

    for (uint32_t id = 1; id <= diagnosis->facts.slots && diagnosis->question.needs_all; id++) {
        const struct peer_facts *peer = &diagnosis->facts.peer[id];
        if (!peer->is_dead && !peer->is_paused) needed |= peer_bit(id);
    }
    return needed & configuration_members(&diagnosis->configuration);
}

/* A learner is promoted after a round that is shorter than an election timeout [T §4.2.1]. */
static void check_needed_peer(struct diagnosis *diagnosis, uint32_t id)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    struct finding obstacle = append_obstacle(diagnosis, diagnosis->leader, id);

    /* Ringside's leader waits an election timeout for a poll or a transfer */
    const struct question *question = &diagnosis->question;
    bool is_timed = question->knows_outcome && !question->promotes &&
                    subject_has(facts->coverage.subject, OBEYS_SETTINGS);
    if (is_timed && !finding_blocks(obstacle.kind))
        obstacle = timing_obstacle(diagnosis, diagnosis->leader, id);

    if (finding_blocks(obstacle.kind)) {
        bool is_in_transit = obstacle.kind >= FINDING_NO_SNAPSHOT;
        add(diagnosis, obstacle);
        if (is_in_transit) add_faults(diagnosis, diagnosis->leader, id);
        return;
    }

    struct time_limit limit = { LIMIT_ELECTION_MIN, facts->settings.election_min_ns };
    uint64_t round_ns = facts_reply_ns(facts, diagnosis->leader, id);
    bool catches_up = question->promotes && subject_has(facts->coverage.subject, OBEYS_SETTINGS) &&
                      peer_in(diagnosis->configuration.learners, id);
    if (catches_up && round_ns >= limit.ns)
        add(diagnosis, FINDING(SLOW_ROUNDS, id, .duration_ns = round_ns, .limit = limit));
    else add_faults(diagnosis, diagnosis->leader, id);
}

static void check_leader(struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    uint32_t leader = diagnosis->leader;
    peer_set needed = needed_peers(diagnosis) | peer_bit(leader);
    add_tally(diagnosis, append_obstacle, leader);

    uint64_t target = facts->peer[leader].transfer_target;
    if (target != PEER_NONE && target <= facts->slots) {
        add(diagnosis, FINDING(TRANSFER, leader, .other = (uint32_t)target));
        needed |= peer_bit((uint32_t)target);
    }

    for (uint32_t id = 1; id <= facts->slots; id++)
        if (peer_in(needed, id)) check_needed_peer(diagnosis, id); /* (DG1) */
}

/* ---- clients ---- */

static struct finding client_obstacle(struct finding fault, uint32_t id, struct time_limit wait)
{
    switch (fault.kind) {
    case FINDING_CUT_OFF:
    case FINDING_UNHEARD: return FINDING(CLIENTS_CUT_OFF, id);
    case FINDING_LOSSY: return FINDING(CLIENTS_LOSSY, id);
    case FINDING_NARROW: return FINDING(CLIENTS_NARROW, id, .count = fault.count);
    case FINDING_DELAYED:
        if (wait.ns != 0 && fault.duration_ns > wait.ns)
            return FINDING(CLIENTS_LATE, id, .duration_ns = fault.duration_ns, .limit = wait);
        return FINDING(CLIENTS_DELAYED, id, .duration_ns = fault.duration_ns);
    default: return FINDING(NONE, id);
    }
}

/* Return the peers that a client's operation must reach. Changes do not use the clients' links. */
static peer_set asked_peers(const struct diagnosis *diagnosis)
{
    const struct question *question = &diagnosis->question;
    if (question->wait.kind != LIMIT_CLIENT || question->knows_outcome) return 0;
    if (question->peers != 0) return question->peers;
    if (diagnosis->leader != PEER_NONE) return peer_bit(diagnosis->leader);

    return coverage_has(diagnosis->facts.coverage, STATE_BIT(ROLE)) ? 0 : diagnosis->electable;
}

static void check_clients(struct diagnosis *diagnosis)
{
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++) {
        if (!peer_in(asked_peers(diagnosis), id)) continue;

        struct faults faults = facts_faults(&diagnosis->facts, LINK_CLIENTS, id);
        for (uint32_t i = 0; i < faults.count; i++)
            add(diagnosis, client_obstacle(faults.fault[i], id, diagnosis->question.wait));
    }
}

/* ---- elections that no peer can win ---- */

static uint32_t newest_log_among(const struct cluster_facts *facts, peer_set peers)
{
    uint32_t best = PEER_NONE;
    for (uint32_t id = 1; id <= facts->slots; id++)
        if (peer_in(peers, id) && (best == PEER_NONE || facts_has_newer_log(facts, id, best)))
            best = id;
    return best;
}

/* Count the votes for the best candidate of each side and of each configuration. */
static void check_candidates(struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    peer_set able = supporters(diagnosis, timing_obstacle, PEER_NONE), left = 0;
    for (uint32_t id = 1; id <= facts->slots; id++)
        if (peer_in(able, id) && may_lead(diagnosis, id)) left |= peer_bit(id);

    peer_set unaware = able & ~left & voters_of(diagnosis, PEER_NONE);
    if (left == 0) add_tally(diagnosis, timing_obstacle, PEER_NONE);

    for (int tally = 0; tally < TALLIES_MAX && left != 0; tally++) {
        uint32_t best = newest_log_among(facts, left);
        peer_set side = supporters(diagnosis, link_obstacle, best);
        add_tally(diagnosis, vote_obstacle, best);

        for (uint32_t id = 1; id <= facts->slots; id++)
            if (peer_in(side, id) && voters_of(diagnosis, id) == voters_of(diagnosis, best))
                left &= ~peer_bit(id);
    }
    if (unaware != 0) add(diagnosis, (struct finding){ FINDING_STALE_LEARNER, .peers = unaware });
}

/* ---- what the peers have been doing ---- */

/* Return a time in which every timer of a peer expires more than once. */
static uint64_t quiet_ns(const struct cluster_facts *facts)
{
    uint64_t election_ns = facts_election_ns(facts);
    return election_ns != 0 ? QUIET_TIMEOUTS * election_ns : UNKNOWN_QUIET_NS;
}

static bool is_recent(const struct cluster_facts *facts, uint64_t time_ns)
{
    return time_ns + quiet_ns(facts) >= facts->now_ns;
}

/* Return true if the peers have had time to react to the faults, the leader and the members. */
static bool is_settled(const struct cluster_facts *facts)
{
    const struct evidence *past = facts->evidence;
    return !is_recent(facts, past->fault_ns) && !is_recent(facts, past->leadership_ns) &&
           !is_recent(facts, past->configured_ns);
}

static bool sends_requests(const struct cluster_facts *facts, uint32_t from, uint32_t to)
{
    return is_recent(facts, exchanges_last_request_ns(facts->evidence->exchanges, from, to));
}

/* Return a finding if a peer's timers are too slow to expire within quiet_ns(). */
static struct finding clock_obstacle(const struct cluster_facts *facts, uint32_t id)
{
    uint64_t rate_ppm = facts->peer[id].clock_rate_ppm, election_ns = facts_election_ns(facts);
    if (rate_ppm == 0 || rate_ppm > PPM / 2 || election_ns == 0) return FINDING(NONE, id);
    return FINDING(SLOW_CLOCK, id, .duration_ns = election_ns / rate_ppm * PPM);
}

static void check_disruptions(struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    for (uint32_t id = 1; id <= facts->slots; id++) {
        struct repetition times = facts->evidence->peer[id].depositions;
        bool goes_on = peer_in(diagnosis->working, id) && is_recent(facts, times.last_ns);
        if (!goes_on || times.count < DEPOSITIONS_MIN) continue;

        if (!peer_in(configuration_members(&diagnosis->configuration), id)) {
            add(diagnosis, FINDING(REMOVED_DISRUPTS, id, .count = times.count));
            continue;
        }

        add(diagnosis, FINDING(DISRUPTS, id, .count = times.count));
        uint32_t rival = diagnosis->leader;
        if (rival == PEER_NONE) rival = newest_log_among(facts, diagnosis->working & ~peer_bit(id));
        if (rival != PEER_NONE) add(diagnosis, append_obstacle(diagnosis, rival, id));
    }
}

static void check_heartbeats(struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    uint32_t leader = diagnosis->leader;
    peer_set followers = supporters(diagnosis, timing_obstacle, leader) &
                         configuration_members(&diagnosis->configuration);
    if (!is_settled(facts) || facts_fault(facts, leader, leader).kind != FINDING_NONE) return;

    for (uint32_t id = 1; id <= facts->slots; id++) {
        if (id == leader || !peer_in(followers, id) || sends_requests(facts, leader, id)) continue;

        add(diagnosis, FINDING(SILENT_LEADER, id, .other = leader, .duration_ns = quiet_ns(facts)));
        add(diagnosis, clock_obstacle(facts, leader));
    }
}

/* Explain why a peer that could win has not asked for votes. */
static struct finding explain_idleness(const struct cluster_facts *facts, uint32_t id)
{
    struct finding clock = clock_obstacle(facts, id);
    if (clock.kind != FINDING_NONE) return clock; /* (DG2) */
    if (facts->peer[id].slow_disk_ns > 0) return facts_fault(facts, id, id);

    for (uint32_t other = 1; other <= facts->slots; other++)
        if (sends_requests(facts, other, id) &&
            !link_rule_blocks(facts->rule(facts->links, other, id)))
            return FINDING(HELD_BACK, id, .other = other);
    return FINDING(NO_CANDIDATE, id, .duration_ns = quiet_ns(facts));
}

static void check_refusals(struct diagnosis *diagnosis, uint32_t candidate)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    for (uint32_t id = 1; id <= facts->slots; id++) {
        struct refusal refusal = evidence_refusal(facts->evidence, id, candidate);
        bool goes_on = peer_in(diagnosis->working, id) && is_recent(facts, refusal.times.last_ns);
        if (!goes_on || refusal.times.count < REPETITIONS_MIN) continue;

        /* requests that are lost or wait in a queue lose the race for a term (DG2) */
        enum finding_kind fault = facts_fault(facts, candidate, id).kind;
        bool is_race =
            refusal.reason == FINDING_REFUSES_TERM || refusal.reason == FINDING_REFUSES_VOTED;
        if (is_race && fault != FINDING_NONE && fault != FINDING_DELAYED) continue;

        if (refusal.reason == FINDING_REFUSES_LOG && !facts_has_newer_log(facts, id, candidate))
            refusal.reason = FINDING_REFUSES_GOOD_LOG;
        add(diagnosis, (struct finding){ refusal.reason, peer_bit(id), candidate,
                                         .count = refusal.times.count });
    }
}

/* Explain why the electable peers have not won. */
static void check_campaigns(struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    bool has_timers = facts_election_ns(facts) < PRESET_HOUR_MS * NS_PER_MS;
    for (uint32_t id = 1; id <= facts->slots; id++) {
        if (!peer_in(diagnosis->electable, id) || facts->peer[id].role == LEADER) continue;

        if (!has_timers) add(diagnosis, FINDING(NO_TIMERS, id));
        else if (is_recent(facts, facts->evidence->peer[id].campaign_ns))
            check_refusals(diagnosis, id);
        else if (is_settled(facts) && facts->peer[id].role != PRE_CANDIDATE)
            add(diagnosis, explain_idleness(facts, id));
    }
}

/* Return the members whose exchanges with peer `id` should work (DG2). */
static peer_set partners_of(const struct diagnosis *diagnosis, uint32_t id)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    peer_set partners = supporters(diagnosis, timing_obstacle, id);
    if (!peer_in(diagnosis->connected, id)) return 0;

    for (uint32_t other = 1; other <= facts->slots; other++) {
        enum finding_kind fault = facts_fault(facts, id, other).kind;
        /* the labs' unreliable network is the normal one for students' nodes */
        bool is_usual = subject_has(facts->coverage.subject, RUNS_PROGRAM) &&
                        fault == FINDING_LOSSY &&
                        facts->rule(facts->links, id, other)->unreliable != UNRELIABLE_OFF;
        bool is_brief =
            fault == FINDING_DELAYED && facts_reply_ns(facts, id, other) < BRIEF_DELAY_NS;
        if (fault != FINDING_NONE && !is_usual && !is_brief) partners &= ~peer_bit(other);
    }

    if (id == diagnosis->leader) return partners & configuration_members(&diagnosis->configuration);
    bool should_win = !diagnosis->can_commit && peer_in(diagnosis->electable, id);
    return should_win ? partners & voters_of(diagnosis, id) : 0;
}

static void check_exchanges(struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    const struct evidence *past = facts->evidence;
    bool has_timers = facts_election_ns(facts) < PRESET_HOUR_MS * NS_PER_MS;
    if (!has_timers || past->fault_ns + facts_election_ns(facts) > facts->now_ns) return;

    peer_set partners[PEER_MAX + 1] = { 0 };
    for (uint32_t id = 1; id <= facts->slots; id++) partners[id] = partners_of(diagnosis, id);
    struct stall stall = stall_find(past->exchanges, partners, facts->now_ns);

    bool is_explained = stall.kind >= STALL_UNUSED_VOTES && diagnosis->has_cause;
    bool is_premature = stall.kind == STALL_SILENCE ? !is_settled(facts)
                                                    : stall.request.time_ns < past->configured_ns;
    if (stall.kind == STALL_NONE || is_explained || is_premature) return;

    diagnosis->stall = stall;
    diagnosis->has_cause = true;
}

static void check_behavior(struct diagnosis *diagnosis)
{
    check_disruptions(diagnosis);
    if (diagnosis->can_commit) check_heartbeats(diagnosis);
    else if (coverage_has(diagnosis->facts.coverage, STATE_BIT(ROLE))) check_campaigns(diagnosis);
    check_exchanges(diagnosis);
}

/* ---- the whole diagnosis ---- */

/* List the faults that every quorum or a needed peer suffers from (DG1). */
static void check_slowdowns(struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    uint32_t asker = diagnosis->leader;
    if (asker == PEER_NONE) asker = newest_log_among(facts, diagnosis->electable);
    if (asker == PEER_NONE) return;

    peer_set faultless = 0, needed = needed_peers(diagnosis) | peer_bit(asker);
    for (uint32_t id = 1; id <= facts->slots; id++)
        if (facts_fault(facts, asker, id).kind == FINDING_NONE) faultless |= peer_bit(id);
    if (!is_enough(diagnosis, asker, faultless)) needed |= voters_of(diagnosis, asker);

    needed &= supporters(diagnosis, link_obstacle, asker);
    for (uint32_t id = 1; id <= facts->slots; id++)
        if (peer_in(needed, id)) add_faults(diagnosis, asker, id);
}

void diagnose(struct diagnosis *diagnosis)
{
    diagnosis->stall.kind = STALL_NONE;
    survey(diagnosis); /* (DG3) */

    if (diagnosis->leader != PEER_NONE) check_leader(diagnosis);
    else if (diagnosis->electable == 0) check_candidates(diagnosis);
    check_clients(diagnosis);

    diagnosis->has_obstacle = diagnosis->has_cause;
    bool sees_raft = diagnosis->facts.evidence != NULL &&
                     subject_has(diagnosis->facts.coverage.subject, REPORTS_EACH_CHANGE);
    if (sees_raft) check_behavior(diagnosis);
    if (!diagnosis->has_obstacle) check_slowdowns(diagnosis);
}

/* check/stall/causes_of_state.c - the causes that the faults, the settings and the peers' state
 * show. */
#include "check/stall/causes.h"

enum { TALLIES_MAX = 2 }; /* number of hopeless candidates that are described */

static void add_obstacles(struct diagnosis *diagnosis, obstacle_finder *find, uint32_t asker,
                          peer_set peers)
{
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++)
        if (peer_in(peers, id)) diagnosis_add(diagnosis, find(diagnosis, asker, id));
}

static void add_faults(struct diagnosis *diagnosis, uint32_t asker, uint32_t id)
{
    struct faults faults = facts_faults(&diagnosis->facts, asker, id);
    for (uint32_t i = 0; i < faults.count; i++)
        if (!support_is_harmless(diagnosis, asker, id, &faults.fault[i]))
            diagnosis_add(diagnosis, faults.fault[i]);
}

/* ---- majorities ---- */

/* Return true if no peer would reach a majority in time, even if all of them were healthy. */
static bool is_network_to_blame(const struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    for (uint32_t asker = 1; asker <= facts->slots; asker++) {
        peer_set reached = 0;
        for (uint32_t id = 1; id <= facts->slots; id++)
            if (facts_link_works(facts, asker, id)) reached |= peer_bit(id);
        if (support_suffices(diagnosis, PEER_NONE, reached)) return false;
    }
    return true;
}

/* Return those of the `missing` voters that one kind of obstacle stops, if that kind alone prevents
 * a majority. Otherwise, return all of them. */
static peer_set narrow_down(const struct diagnosis *diagnosis, obstacle_finder *find,
                            uint32_t asker, peer_set missing)
{
    peer_set victims[FINDING_NONE + 1] = { 0 };
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++)
        if (peer_in(missing, id)) victims[find(diagnosis, asker, id).kind] |= peer_bit(id);

    for (enum finding_kind kind = 0; kind < FINDING_NONE; kind++)
        if (finding_blocks(kind) && !support_suffices(diagnosis, asker, ~victims[kind]))
            return victims[kind];
    return missing;
}

/* If `find` sees the same fault, it knows better which timeout matters. */
static void add_own_faults(struct diagnosis *diagnosis, obstacle_finder *find, uint32_t asker,
                           peer_set peers)
{
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++) {
        struct finding own = timing_obstacle(diagnosis, PEER_NONE, id);
        struct finding seen = find(diagnosis, asker, id);
        if (peer_in(peers, id)) diagnosis_add(diagnosis, seen.kind == own.kind ? seen : own);
    }
}

/* Add the obstacles that suffice to explain why there is no majority. A cut is beside the point if
 * too many peers are dead anyway, and the other way round. */
static void add_decisive(struct diagnosis *diagnosis, obstacle_finder *find, uint32_t asker,
                         peer_set missing)
{
    peer_set able = support_of(diagnosis, timing_obstacle, PEER_NONE);
    if (!support_suffices(diagnosis, asker, able)) {
        peer_set stopped = support_voters(diagnosis, asker) & ~able;
        add_own_faults(diagnosis, find, asker,
                       narrow_down(diagnosis, timing_obstacle, PEER_NONE, stopped));
        return;
    }

    if (is_network_to_blame(diagnosis) && (missing & able) != 0)
        missing = narrow_down(diagnosis, find, asker, missing & able);
    add_obstacles(diagnosis, find, asker, missing);
}

/* If `asker` has no quorum, say so, and why the decisive peers or all of them do not count. */
static void add_tally(struct diagnosis *diagnosis, obstacle_finder *find, uint32_t asker)
{
    const struct configuration *configuration = support_configuration(diagnosis, asker);
    peer_set counted = support_of(diagnosis, find, asker);
    peer_set voters = support_voters(diagnosis, asker);
    if (support_suffices(diagnosis, asker, counted)) return;

    struct finding tally = { FINDING_NO_QUORUM, asker != PEER_NONE ? peer_bit(asker) : 0,
                             .configuration = *configuration, .counted = counted & voters };
    peer_set missing = voters & ~counted;

    /* the sentence has room only for the decisive obstacles, but the details list all */
    bool is_detail = diagnosis->has_cause;
    diagnosis_add_effect(diagnosis, tally);
    if (is_detail) add_obstacles(diagnosis, find, asker, missing);
    else add_decisive(diagnosis, find, asker, missing);

    peer_set learners = configuration->learners & counted & ~voters;
    if (is_detail && learners != 0)
        diagnosis_add(diagnosis, (struct finding){ FINDING_LEARNER, .peers = learners });
}

/* A leader without a quorum lacks replies to its appends. Any other peer lacks votes. */
static obstacle_finder *finder_for(const struct diagnosis *diagnosis, uint32_t asker)
{
    if (asker == PEER_NONE) return timing_obstacle;

    bool lacks_replies =
        !support_suffices(diagnosis, asker, support_of(diagnosis, append_obstacle, asker));
    return asker == diagnosis->leader && lacks_replies ? append_obstacle : vote_obstacle;
}

static bool is_hopeless(const struct diagnosis *diagnosis)
{
    return !diagnosis->can_commit && diagnosis->electable == 0;
}

void cause_no_majority(struct diagnosis *diagnosis)
{
    if (!is_hopeless(diagnosis)) return;
    add_tally(diagnosis, finder_for(diagnosis, diagnosis->focus), diagnosis->focus);
}

/* Return true if another peer should long have replaced the leader. */
static bool is_takeover_overdue(const struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    bool knows_past =
        facts->evidence != NULL && program_has(facts->coverage.program, REPORTS_EACH_CHANGE);
    if (!knows_past || !facts_has_timers(facts) || !facts_is_settled(facts)) return false;

    /* a follower rightly stays with a leader that it hears */
    peer_set free = 0;
    for (uint32_t id = 1; id <= facts->slots; id++)
        if (facts_heard_leader(facts, id) == PEER_NONE) free |= peer_bit(id);

    for (uint32_t id = 1; id <= facts->slots; id++) {
        peer_set voters = support_of(diagnosis, vote_obstacle, id) & free;
        bool may_win = id != diagnosis->leader && peer_in(diagnosis->electable & free, id);
        if (may_win && support_suffices(diagnosis, id, voters)) return true;
    }
    return false;
}

void cause_leader_without_majority(struct diagnosis *diagnosis)
{
    uint32_t leader = diagnosis->leader;
    if (leader == PEER_NONE || diagnosis->can_commit) return;
    if (!diagnosis->has_cause && is_takeover_overdue(diagnosis))
        return; /* Raft survives it (DG5) */

    struct finding own = append_obstacle(diagnosis, leader, leader);
    if (finding_blocks(own.kind)) diagnosis_add(diagnosis, own);
    else add_tally(diagnosis, append_obstacle, leader);
}

/* Return the peer that should lead: the one that the caller names, or else a leader that it wanted
 * to keep, and that has stepped down by itself. */
static uint32_t wanted_leader(const struct diagnosis *diagnosis)
{
    const struct question *question = &diagnosis->question;
    const struct evidence *past = diagnosis->facts.evidence;
    if (question->leader != PEER_NONE || !question->keeps_leader) return question->leader;
    if (past == NULL || evidence_count_reigns_lost_since(past, question->since_ns) == 0)
        return PEER_NONE;

    const struct reign *last = evidence_ended_reign(past, 0);
    return last->challenger == PEER_NONE ? last->leader : PEER_NONE;
}

void cause_no_member(struct diagnosis *diagnosis)
{
    const struct question *question = &diagnosis->question;
    if (question->promotes || question->knows_outcome || !question->has_failed) return;

    peer_set named =
        (question->peers | peer_bit(question->leader)) & peers_up_to(diagnosis->facts.slots);
    peer_set outside = named & ~configuration_members(&diagnosis->configuration);
    if (outside != 0 && coverage_has(diagnosis->facts.coverage, STATE_BIT(VOTERS)))
        diagnosis_add(diagnosis, (struct finding){ FINDING_NO_MEMBER, .peers = outside });
}

void cause_wanted_leader(struct diagnosis *diagnosis)
{
    uint32_t id = wanted_leader(diagnosis);
    if (id == PEER_NONE || id > diagnosis->facts.slots || id == diagnosis->leader) return;

    /* a working leader would bring the peer's log up to date */
    obstacle_finder *find = diagnosis->can_commit ? link_obstacle : vote_obstacle;
    struct finding own = find(diagnosis, id, id);
    if (finding_blocks(own.kind)) diagnosis_add(diagnosis, own);
    else if (support_may_lead(diagnosis, id)) add_tally(diagnosis, find, id);
}

/* ---- the leader and its followers ---- */

static bool is_behind(const struct diagnosis *diagnosis, uint32_t id)
{
    CHECK(diagnosis->leader != PEER_NONE);

    const struct peer_facts *peer = &diagnosis->facts.peer[id];
    const struct peer_facts *leader = &diagnosis->facts.peer[diagnosis->leader];
    return peer->last_index != leader->last_index || peer->last_term != leader->last_term ||
           peer->commit_index < leader->commit_index || peer->term != leader->term;
}

/* Return the needed peers that the caller is still waiting for (DG1). */
static peer_set awaited_peers(const struct diagnosis *diagnosis)
{
    CHECK(diagnosis->can_commit);

    const struct question *question = &diagnosis->question;
    peer_set awaited = support_needed(diagnosis);
    bool compares_logs = question->needs_all && question->wait.ns != 0 &&
                         coverage_has(diagnosis->facts.coverage, STATE_BIT(LOG));

    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++) {
        bool is_unreachable = finding_is_cut(link_obstacle(diagnosis, diagnosis->leader, id).kind);
        bool is_exempt = is_unreachable && question->skips_unreachable;
        bool is_done = compares_logs && !is_behind(diagnosis, id) && is_unreachable;
        if (is_exempt || is_done) awaited &= ~peer_bit(id);
    }
    return awaited;
}

/* A learner is promoted after a round that is shorter than an election timeout [T §4.2.1]. */
static struct finding round_obstacle(const struct diagnosis *diagnosis, uint32_t id)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    struct time_limit limit = { LIMIT_ELECTION_MIN,
                                facts_slowed_ns(facts, diagnosis->leader,
                                                facts->settings.election_min_ns) };
    uint64_t round_ns = facts_reply_ns(facts, diagnosis->leader, id);
    if (!peer_in(diagnosis->configuration.learners, id) || round_ns < limit.ns)
        return FINDING(NONE, id);
    return FINDING(SLOW_ROUNDS, id, .duration_ns = round_ns, .limit = limit);
}

/* Return what keeps a follower from doing what the caller waits for. Promotions and transfers have
 * time limits of their own, which are known only for Ringside's Raft. */
static struct finding follower_obstacle(const struct diagnosis *diagnosis, uint32_t leader,
                                        uint32_t id)
{
    const struct question *question = &diagnosis->question;
    struct finding obstacle = append_obstacle(diagnosis, leader, id);
    if (finding_blocks(obstacle.kind)) return obstacle;
    if (!program_has(diagnosis->facts.coverage.program, OBEYS_SETTINGS)) return FINDING(NONE, id);
    if (question->promotes) return round_obstacle(diagnosis, id);

    /* Ringside's leader waits an election timeout for a poll or a transfer */
    obstacle = timing_obstacle(diagnosis, leader, id);
    return question->knows_outcome && finding_blocks(obstacle.kind) ? obstacle : FINDING(NONE, id);
}

void cause_needed_peer_blocked(struct diagnosis *diagnosis)
{
    if (!diagnosis->can_commit) return;

    peer_set awaited = awaited_peers(diagnosis);
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++) {
        if (!peer_in(awaited, id)) continue;

        struct finding obstacle = follower_obstacle(diagnosis, diagnosis->leader, id);
        struct handicap handicap = support_handicap(diagnosis, diagnosis->leader, id);
        bool is_in_transit = finding_is_in_transit(obstacle.kind);
        diagnosis_add(diagnosis, obstacle);
        if (is_in_transit && handicap.severity >= SEVERE) diagnosis_add(diagnosis, handicap.fault);
    }
}

void cause_transfer(struct diagnosis *diagnosis)
{
    uint32_t leader = diagnosis->leader;
    uint64_t target = diagnosis->facts.peer[leader].transfer_target;
    if (leader == PEER_NONE || target == PEER_NONE || target > diagnosis->facts.slots) return;

    struct finding obstacle = append_obstacle(diagnosis, leader, (uint32_t)target);
    diagnosis_add(diagnosis, FINDING(TRANSFER, leader, .other = (uint32_t)target));
    if (finding_blocks(obstacle.kind)) diagnosis_add(diagnosis, obstacle);
}

/* A leader does not count the copies of an entry from an earlier term [R §5.4.2]. */
void cause_old_entry(struct diagnosis *diagnosis)
{
    const struct peer_facts *leader = &diagnosis->facts.peer[diagnosis->leader];
    bool is_old = leader->last_term != 0 && leader->last_term < leader->term;
    bool is_waiting = coverage_has(diagnosis->facts.coverage, STATE_BIT(COMMIT)) &&
                      leader->commit_index < leader->last_index;
    if (!diagnosis->can_commit || !is_old || !is_waiting) return;

    /* a client's command would bring the missing entry */
    const struct question *question = &diagnosis->question;
    if (question->needs_no_commit || question->wait.kind == LIMIT_CLIENT) return;

    diagnosis_add(diagnosis, FINDING(OLD_ENTRY, diagnosis->leader, .count = leader->last_index));
}

/* A follower deletes entries only if they conflict with new ones [R §5.3]. So without a noop, what
 * an old leader has appended beyond the end of the new leader's log stays. */
void cause_extra_entry(struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    const struct peer_facts *leader = &facts->peer[diagnosis->leader];
    bool compares_logs =
        diagnosis->question.needs_all && coverage_has(facts->coverage, STATE_BIT(LOG));
    bool has_own_entry = leader->last_term == leader->term;
    if (!diagnosis->can_commit || !compares_logs || has_own_entry) return;

    peer_set awaited = awaited_peers(diagnosis);
    for (uint32_t id = 1; id <= facts->slots; id++) {
        const struct peer_facts *peer = &facts->peer[id];
        bool is_longer = peer->last_index > leader->last_index && peer->last_term < leader->term;
        bool has_same_start = facts_term_at(peer, leader->last_index) == leader->last_term ||
                              peer->first_index == leader->last_index + 1;
        bool follows = peer->term == leader->term && peer_in(diagnosis->working & awaited, id);
        if (is_longer && has_same_start && follows)
            diagnosis_add(diagnosis, FINDING(EXTRA_ENTRY, id, .other = diagnosis->leader,
                                             .count = leader->last_index + 1));
    }
}

/* ---- clients ---- */

/* Reword a fault on the link between the clients and peer `id`. */
static struct finding client_obstacle(struct finding fault, uint32_t id, struct time_limit wait)
{
    if (finding_is_cut(fault.kind)) return FINDING(CLIENTS_CUT_OFF, id);

    switch (fault.kind) {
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
    const struct cluster_facts *facts = &diagnosis->facts;
    const struct question *question = &diagnosis->question;
    const struct peer_facts *leader = &facts->peer[diagnosis->leader];
    bool is_idle = diagnosis->can_commit && leader->commit_index == leader->last_index;
    if (question->needs_load && is_idle) return peer_bit(diagnosis->leader);

    if (question->wait.kind != LIMIT_CLIENT || question->knows_outcome) return 0;
    if (question->peers != 0) return question->peers;
    if (diagnosis->can_commit) return peer_bit(diagnosis->leader);

    /* any peer that can be elected would do, so their links matter only if all are faulty */
    for (uint32_t id = 1; id <= facts->slots; id++) {
        bool is_faultless = link_rule_is_faultless(facts->rule(facts->links, LINK_CLIENTS, id)) &&
                            link_rule_is_faultless(facts->rule(facts->links, id, LINK_CLIENTS));
        bool knows_roles = coverage_has(facts->coverage, STATE_BIT(ROLE));
        if (peer_in(diagnosis->electable, id) && is_faultless && knows_roles) return 0;
    }
    return diagnosis->electable;
}

void cause_clients_cut_off(struct diagnosis *diagnosis)
{
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++) {
        if (!peer_in(asked_peers(diagnosis), id)) continue;

        struct faults faults = facts_faults(&diagnosis->facts, LINK_CLIENTS, id);
        for (uint32_t i = 0; i < faults.count; i++) {
            struct finding fault = client_obstacle(faults.fault[i], id, diagnosis->question.wait);
            if (fault.kind == FINDING_CLIENTS_CUT_OFF || fault.kind == FINDING_CLIENTS_LATE)
                diagnosis_add(diagnosis, fault);
        }
    }
}

/* The cluster may work again, but the write went to a peer that could not get it committed, such
 * as an isolated leader, or a follower that has forwarded it to a dead one. */
void cause_unrepeated_write(struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    uint32_t receiver = diagnosis->question.lone_receiver;
    if (receiver == PEER_NONE || program_has(facts->coverage.program, USES_SCRIPT)) return;

    bool has_roles = coverage_has(facts->coverage, STATE_BIT(ROLE));
    if (has_roles ? !diagnosis->can_commit : diagnosis->has_obstacle) return;

    peer_set leaders = has_roles ? peer_bit(diagnosis->leader) : peers_up_to(facts->slots);
    bool is_apart = (leaders & ~support_of(diagnosis, link_obstacle, receiver)) != 0 ||
                    !peer_in(diagnosis->working, receiver);
    bool has_new_leader =
        facts->evidence != NULL && facts->evidence->leadership_ns > diagnosis->question.since_ns;
    if (!is_apart && !has_new_leader) return;

    diagnosis_add(diagnosis, (struct finding){ FINDING_UNREPEATED_WRITE, .other = receiver });
    if (has_roles) diagnosis_add(diagnosis, link_obstacle(diagnosis, diagnosis->leader, receiver));
}

static void add_client_handicaps(struct diagnosis *diagnosis, uint64_t severity_min)
{
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++) {
        struct handicap handicap = support_handicap(diagnosis, LINK_CLIENTS, id);
        if (peer_in(asked_peers(diagnosis), id) && handicap.severity >= severity_min)
            diagnosis_add(diagnosis, client_obstacle(handicap.fault, id, diagnosis->question.wait));
    }
}

/* Such a link is worth naming before any client has failed. */
void cause_hopeless_clients(struct diagnosis *diagnosis)
{
    enum { HOPELESS = 10 * SEVERE };
    add_client_handicaps(diagnosis, HOPELESS);
}

void cause_slow_clients(struct diagnosis *diagnosis)
{
    add_client_handicaps(diagnosis, SEVERE);
}

/* Return true if peer `id` has certainly led when it sent its last error. Without reports, that is
 * the only peer that sends appends, if there has been no election since shortly before. */
static bool has_refused_as_leader(const struct diagnosis *diagnosis, uint32_t id)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    const struct evidence *past = facts->evidence;
    if (past == NULL || !peer_in(diagnosis->connected, id)) return false;

    uint64_t refusal_ns = facts->now_ns - MIN_OF(facts->refusals[id].age_ns, facts->now_ns);
    if (coverage_has(facts->coverage, STATE_BIT(ROLE)))
        return diagnosis->can_commit && id == diagnosis->leader && past->leadership_ns < refusal_ns;

    for (uint32_t other = 1; other <= facts->slots; other++) {
        const struct peer_evidence *peer = &past->peer[other];
        bool has_led = peer->append_ns + SHORTEST_TIMEOUT_NS > refusal_ns;
        bool has_campaigned = peer->campaign_ns + SHORTEST_TIMEOUT_NS > refusal_ns;
        if (has_led != (other == id) || has_campaigned) return false;
    }
    return true;
}

/* The client goes on to ask the followers, whose errors may have replaced the leader's. */
static void recall_leaders_refusal(struct diagnosis *diagnosis)
{
    struct cluster_facts *facts = &diagnosis->facts;
    const struct question *question = &diagnosis->question;
    if (question->wait.kind != LIMIT_CLIENT || question->knows_outcome) return;

    for (uint32_t id = 1; id <= facts->slots; id++) {
        const struct peer_error *error = &facts->refusals[id].error;
        bool has_reason = error->count > 0 && error->has_code && error->text[0] != '\0';
        if (!question->has_failed || !has_reason || !has_refused_as_leader(diagnosis, id)) continue;

        facts->error = *error;
        diagnosis->source = SOURCE_ERROR;
    }
}

/* The leader says itself why it does not do what the caller waits for. */
void cause_refusal(struct diagnosis *diagnosis)
{
    const struct question *question = &diagnosis->question;
    const struct peer_error *error = &diagnosis->facts.error;
    bool is_from_leader = error->count > 0 && peer_in(error->peers, diagnosis->leader);
    if (!diagnosis->can_commit || !is_from_leader) {
        recall_leaders_refusal(diagnosis);
        return;
    }

    /* an error is worth quoting if the caller has not seen it */
    bool refuses_change = question->promotes && change_is_refused(error->outcome);
    bool fails_operation = question->wait.kind == LIMIT_CLIENT && error->has_code &&
                           error->text[0] != '\0' && !error->is_redirection;
    bool is_news = !question->knows_outcome && (refuses_change || fails_operation);

    /* the caller may know the outcome of a change, but not the node's words for it */
    bool is_own_reason = error->outcome == CHANGE_UNCONFIRMED || error->outcome == CHANGE_DECLINED;
    bool explains_change =
        (question->promotes || question->knows_outcome) && is_own_reason && error->text[0] != '\0';

    if (is_news || explains_change) diagnosis->source = SOURCE_ERROR;
}

/* ---- slow links and disks ---- */

/* Return the peers whose severe handicaps hold `asker` up: those in `needed`, and all voters if
 * the others are no quorum (DG1). */
static peer_set slow_peers(const struct diagnosis *diagnosis, uint32_t asker, peer_set needed)
{
    peer_set reached = support_of(diagnosis, link_obstacle, asker), slow = 0;
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++)
        if (support_handicap(diagnosis, asker, id).severity >= SEVERE) slow |= peer_bit(id);

    if (!support_suffices(diagnosis, asker, reached & ~slow))
        needed |= support_voters(diagnosis, asker);
    return slow & reached & (needed | peer_bit(asker));
}

/* Add the worst kind of handicap among `peers`, and its effect. */
static void add_handicaps(struct diagnosis *diagnosis, uint32_t asker, peer_set peers,
                          struct finding effect)
{
    struct handicap worst = { FINDING(NONE, asker), 0 };
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++) {
        struct handicap handicap = support_handicap(diagnosis, asker, id);
        if (peer_in(peers, id) && handicap.severity > worst.severity) worst = handicap;
    }
    if (worst.fault.kind == FINDING_NONE) return;

    diagnosis_add_effect(diagnosis, effect);
    struct finding everywhere = facts_common_loss(&diagnosis->facts);
    if (worst.fault.kind == FINDING_LOSSY && everywhere.kind != FINDING_NONE) {
        diagnosis_add(diagnosis, everywhere);
        return;
    }

    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++) {
        struct finding fault = support_handicap(diagnosis, asker, id).fault;
        if (peer_in(peers, id) && finding_equals(&fault, &worst.fault))
            diagnosis_add(diagnosis, fault);
    }
}

static bool do_leaders_change(const struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    return facts->evidence != NULL &&
           facts_count_recent_reigns(facts, diagnosis->question.wait.ns) > 0;
}

/* Return true if it is known that no peer leads, or has recently tried to. */
static bool are_all_waiting(const struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    if (facts->evidence == NULL || !program_has(facts->coverage.program, OBEYS_SETTINGS))
        return false;

    for (uint32_t id = 1; id <= facts->slots; id++) {
        bool is_active = peer_in(diagnosis->working, id) && facts->peer[id].role != FOLLOWER;
        if (is_active || facts_is_recent(facts, facts->evidence->peer[id].campaign_ns))
            return false;
    }
    return true;
}

/* Return the slow peers that keep a candidate from winning. A delay does not, if a vote returns
 * before any timer expires, and the timeouts vary by more than the round trip. At least every
 * fourth election then has no rival [R §5.2] (DG5). */
static peer_set slow_voters(const struct diagnosis *diagnosis, uint32_t candidate)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    const struct settings *settings = &facts->settings;
    peer_set slow = slow_peers(diagnosis, candidate, 0);
    if (!program_has(facts->coverage.program, OBEYS_SETTINGS)) return slow;

    uint64_t spread_ns = settings->election_max_ns - settings->election_min_ns;
    for (uint32_t id = 1; id <= facts->slots; id++) {
        struct faults faults = facts_faults(facts, candidate, id);
        bool is_only_delayed = faults.fault[0].kind == FINDING_DELAYED &&
                               (faults.count == 1 || faults.fault[1].kind == FINDING_NONE);
        bool is_in_time =
            faults.fault[0].duration_ns < MIN_OF(spread_ns, settings->election_min_ns);
        if (is_only_delayed && is_in_time) slow &= ~peer_bit(id);
    }
    return slow;
}

/* Elections are possible, but every candidate depends on a slow link or disk. */
void cause_slow_candidate(struct diagnosis *diagnosis)
{
    if (diagnosis->can_commit || diagnosis->electable == 0) return;
    if (!facts_has_timers(&diagnosis->facts) || are_all_waiting(diagnosis)) return;

    /* elections are not the problem while one peer remains the leader */
    if (peer_in(diagnosis->connected, diagnosis->leader) && !do_leaders_change(diagnosis)) return;

    /* one candidate with good links would be enough */
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++)
        if (peer_in(diagnosis->electable, id) && slow_voters(diagnosis, id) == 0) return;

    /* the effect must not depend on when the caller asks, or on how long it has waited */
    const struct evidence *past = diagnosis->facts.evidence;
    bool had_leader = diagnosis->facts.peer[diagnosis->focus].commit_index > 0 ||
                      (past != NULL && past->reign_count > 0);
    struct finding effect =
        had_leader ? CLUSTER_FINDING(NO_LASTING_LEADER) : CLUSTER_FINDING(NO_WINNER);
    add_handicaps(diagnosis, diagnosis->focus, slow_voters(diagnosis, diagnosis->focus), effect);
}

/* The leader has work to do, and each of its quorums has a slow link or disk. */
void cause_slow_quorum(struct diagnosis *diagnosis)
{
    const struct question *question = &diagnosis->question;
    const struct peer_facts *leader = &diagnosis->facts.peer[diagnosis->leader];
    bool has_command = question->wait.kind == LIMIT_CLIENT || question->knows_outcome;
    bool has_work = has_command || leader->commit_index < leader->last_index;
    if (!diagnosis->can_commit || !(has_work || do_leaders_change(diagnosis))) return;

    add_handicaps(diagnosis, diagnosis->leader, slow_peers(diagnosis, diagnosis->leader, 0),
                  do_leaders_change(diagnosis) ? CLUSTER_FINDING(NO_LASTING_LEADER)
                                               : FINDING(SLOW_COMMITS, diagnosis->leader));
}

/* The leader can commit, but the caller also waits for followers that are slow. */
void cause_slow_followers(struct diagnosis *diagnosis)
{
    if (!diagnosis->can_commit) return;

    peer_set awaited = awaited_peers(diagnosis), behind = 0;
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++)
        if (peer_in(awaited, id) && is_behind(diagnosis, id)) behind |= peer_bit(id);
    if (behind == 0) return;

    add_handicaps(diagnosis, diagnosis->leader, slow_peers(diagnosis, diagnosis->leader, behind),
                  CLUSTER_FINDING(FALLS_BEHIND));
}

/* ---- timers ---- */

static peer_set possible_successors(const struct diagnosis *diagnosis)
{
    bool knows_roles = coverage_has(diagnosis->facts.coverage, STATE_BIT(ROLE));
    peer_set peers = diagnosis->can_commit || !knows_roles ? 0 : diagnosis->electable;
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++)
        if (diagnosis->facts.peer[id].role == LEADER) peers &= ~peer_bit(id);
    return peers;
}

void cause_held_messages(struct diagnosis *diagnosis)
{
    enum holding holding = diagnosis->facts.holding;
    enum finding_kind kind = holding == HOLDING_ALL ? FINDING_HELD : FINDING_SOME_HELD;
    bool may_block = holding == HOLDING_ALL || holding == HOLDING_SOME;
    if (may_block && diagnosis->facts.slots > 1)
        diagnosis_add(diagnosis, (struct finding){ .kind = kind });
}

void cause_no_timers(struct diagnosis *diagnosis)
{
    peer_set peers = possible_successors(diagnosis);
    if (peers != 0 && !facts_has_timers(&diagnosis->facts))
        diagnosis_add(diagnosis, (struct finding){ FINDING_NO_TIMERS, .peers = peers });
}

/* Return true if the leader was still sending late in the wait, as with `every ... heartbeat`. */
static bool keeps_sending(const struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    for (uint32_t id = 1; id <= facts->slots && facts->evidence != NULL; id++) {
        if (id == diagnosis->leader) continue;

        uint64_t sent_ns = exchanges_latest(facts->evidence->exchanges, diagnosis->leader, id)
                               ->requests.last.time_ns;
        if (facts->now_ns - MIN_OF(sent_ns, facts->now_ns) < diagnosis->question.wait.ns / 2)
            return true;
    }
    return false;
}

/* Without heartbeats, a leader does not repeat a message that was lost. */
void cause_no_heartbeats(struct diagnosis *diagnosis)
{
    const struct peer_facts *leader = &diagnosis->facts.peer[diagnosis->leader];
    if (!diagnosis->can_commit || facts_has_heartbeats(&diagnosis->facts)) return;

    bool has_work = leader->commit_index < leader->last_index;
    peer_set followers = support_of(diagnosis, link_obstacle, diagnosis->leader) &
                         configuration_members(&diagnosis->configuration);
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++)
        has_work |= peer_in(followers, id) && is_behind(diagnosis, id);
    if (has_work && !keeps_sending(diagnosis))
        diagnosis_add(diagnosis, FINDING(NO_HEARTBEATS, diagnosis->leader));
}

/* Only random timeouts resolve a split vote [R §5.2]. */
void cause_same_timers(struct diagnosis *diagnosis)
{
    const struct settings *settings = &diagnosis->facts.settings;
    peer_set rivals = possible_successors(diagnosis);
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++)
        if (!role_is_campaigning(diagnosis->facts.peer[id].role)) rivals &= ~peer_bit(id);
    if (peer_count(rivals) < 2 || !program_has(diagnosis->facts.coverage.program, OBEYS_SETTINGS))
        return;

    /* a candidate wins if its request arrives before its rival's timer expires */
    uint64_t spread_ns = settings->election_max_ns - settings->election_min_ns;
    uint32_t first = (uint32_t)__builtin_ctzll(rivals);
    uint32_t last = PEER_MAX - __builtin_clzll(rivals);
    CHECK(first < last);
    if (spread_ns > facts_reply_ns(&diagnosis->facts, first, last) / 2) return;

    diagnosis_add_effect(diagnosis, CLUSTER_FINDING(NO_WINNER));
    diagnosis_add(diagnosis, (struct finding){ FINDING_SAME_TIMERS, rivals,
                                               .duration_ns = settings->election_max_ns });
}

/* ---- details ---- */

bool causes_are_needless(const struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    const struct question *question = &diagnosis->question;
    if (!question->has_failed || question->keeps_leader) return false;

    bool has_reason = facts->error.count > 0 && facts->error.text[0] != '\0' &&
                      !facts->error.is_redirection && question->wait.kind == LIMIT_CLIENT;
    if (question->wait.ns == 0 || has_reason) return true;

    /* `expect caught up` says itself that a removed leader has not stepped down */
    bool is_removed =
        diagnosis->leader != PEER_NONE &&
        !peer_in(configuration_voters(&diagnosis->configuration), diagnosis->leader) &&
        facts->peer[diagnosis->leader].commit_index >= diagnosis->configuration.index;
    if (is_removed && question->skips_unreachable) return true;

    if (!diagnosis->can_commit || question->wait.kind == LIMIT_CLIENT || question->needs_all)
        return false;

    const struct peer_facts *leader = &facts->peer[diagnosis->leader];
    bool commits = facts->evidence != NULL && facts_is_recent(facts, facts->evidence->commit_ns);
    bool is_idle = leader->commit_index >= leader->last_index && !question->needs_load;
    return question->needs_no_commit || commits || is_idle;
}

/* Count the votes for the best candidate of each side and of each configuration. */
static void add_tallies(struct diagnosis *diagnosis)
{
    peer_set able = support_of(diagnosis, timing_obstacle, PEER_NONE), left = 0;
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++)
        if (peer_in(able, id) && support_may_lead(diagnosis, id)) left |= peer_bit(id);
    peer_set unaware = able & ~left & support_voters(diagnosis, PEER_NONE);

    uint32_t best = diagnosis->focus;
    for (int tally = 0; tally < TALLIES_MAX && best != PEER_NONE; tally++) {
        peer_set side = support_of(diagnosis, link_obstacle, best);
        add_tally(diagnosis, finder_for(diagnosis, best), best);

        /* the tallies of its neighbors would only repeat this one */
        for (uint32_t id = 1; id <= diagnosis->facts.slots; id++) {
            bool has_same_voters = support_voters(diagnosis, id) == support_voters(diagnosis, best);
            if (peer_in(side, id) && has_same_voters) left &= ~peer_bit(id);
        }
        best = support_best_candidate(diagnosis, left);
    }
    if (unaware != 0)
        diagnosis_add(diagnosis, (struct finding){ FINDING_STALE_LEARNER, .peers = unaware });
}

/* List the faults that every quorum or a needed peer suffers from (DG1). */
static void add_slowdowns(struct diagnosis *diagnosis, uint32_t asker)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    peer_set faultless = 0, needed = support_needed(diagnosis) | peer_bit(asker);
    for (uint32_t id = 1; id <= facts->slots; id++)
        if (facts_fault(facts, asker, id).kind == FINDING_NONE) faultless |= peer_bit(id);
    if (!support_suffices(diagnosis, asker, faultless)) needed |= support_voters(diagnosis, asker);

    needed &= support_of(diagnosis, link_obstacle, asker);
    for (uint32_t id = 1; id <= facts->slots; id++)
        if (peer_in(needed, id)) add_faults(diagnosis, asker, id);
}

void causes_add_background(struct diagnosis *diagnosis)
{
    uint32_t focus = diagnosis->focus;
    if (is_hopeless(diagnosis)) add_tallies(diagnosis);
    else add_slowdowns(diagnosis, focus);

    /* the missing voters explain why a candidate depends on the others */
    peer_set missing =
        support_voters(diagnosis, focus) & ~support_of(diagnosis, link_obstacle, focus);
    if (focus != PEER_NONE && !diagnosis->can_commit)
        add_obstacles(diagnosis, link_obstacle, focus, missing);

    if (!facts_knows_voters(&diagnosis->facts))
        diagnosis_add(diagnosis, CLUSTER_FINDING(UNKNOWN_VOTERS));
}

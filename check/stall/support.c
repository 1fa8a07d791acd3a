/* check/stall/support.c - counts who can answer the leader or vote for a candidate. */
#include "check/stall/support.h"

/* ---- obstacles ---- */

struct finding reach_obstacle(const struct diagnosis *diagnosis, uint32_t asker, uint32_t id)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    const struct peer_facts *peer = &facts->peer[id];
    if (peer->is_dead || peer->is_paused || peer->is_starting) return facts_fault(facts, id, id);

    bool is_linked = facts_can_send(facts, asker, id) && facts_can_send(facts, id, asker);
    return is_linked ? FINDING(NONE, id) : FINDING(CUT_OFF, id, .other = asker);
}

struct finding speed_obstacle(const struct diagnosis *diagnosis, uint32_t asker, uint32_t id)
{
    if (support_is_unhindered(diagnosis, asker, id)) return FINDING(NONE, id);
    return FINDING(LATE_REPLY, id, .other = asker);
}

struct finding link_obstacle(const struct diagnosis *diagnosis, uint32_t asker, uint32_t id)
{
    return facts_fault(&diagnosis->facts, asker, id);
}

struct finding timing_obstacle(const struct diagnosis *diagnosis, uint32_t asker, uint32_t id)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    uint32_t waiter = asker != id ? asker : PEER_NONE; /* any peer may wait for one's own disk */
    return facts_fault_within(facts, asker != PEER_NONE ? asker : id, id,
                              facts_election_limit(facts, waiter));
}

struct finding vote_obstacle(const struct diagnosis *diagnosis, uint32_t candidate, uint32_t id)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    struct finding fault = timing_obstacle(diagnosis, candidate, id);
    if (finding_blocks(fault.kind) || id == candidate) return fault;
    if (facts_has_newer_log(facts, id, candidate))
        return FINDING(NEWER_LOG, id, .other = candidate);

    /* Ringside's candidates store their own vote before they ask, while their timer runs */
    struct time_limit limit = facts_election_limit(facts, candidate);
    uint64_t vote_ns = facts->peer[candidate].slow_disk_ns + facts_reply_ns(facts, candidate, id);
    if (!program_has(facts->coverage.program, OBEYS_SETTINGS) || limit.ns == 0 ||
        vote_ns <= limit.ns)
        return fault;
    return FINDING(LATE_VOTE, id, .other = candidate, .duration_ns = vote_ns, .limit = limit);
}

static struct finding snapshot_obstacle(const struct cluster_facts *facts, uint32_t leader,
                                        uint32_t id)
{
    if (facts->peer[id].has_failed_snapshot) return FINDING(FAILED_SNAPSHOT, id);
    if (facts->evidence == NULL) return FINDING(NO_SNAPSHOT, id, .other = leader);

    if (facts->evidence->peer[id].installed_ns > facts->evidence->fault_ns)
        return FINDING(SNAPSHOT_CHASE, id, .other = leader);

    uint32_t attempts = facts->evidence->peer[id].snapshots.count;
    if (attempts > REPETITIONS_MIN)
        return FINDING(SNAPSHOT_RESTARTS, id, .other = leader, .count = attempts - 1);

    uint32_t percent = facts->evidence->peer[id].snapshot_percent;
    if (percent == 0) return FINDING(NO_SNAPSHOT, id, .other = leader);
    return FINDING(SNAPSHOT, id, .other = leader, .count = percent);
}

struct finding append_obstacle(const struct diagnosis *diagnosis, uint32_t leader, uint32_t id)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    struct finding fault = facts_fault_within(facts, leader, id, diagnosis->question.wait);
    if (finding_blocks(fault.kind)) return fault;

    /* Ringside's own peers send nothing while they write, so a slow leader can be deposed */
    struct finding late = timing_obstacle(diagnosis, id, id);
    bool must_be_heard = id == leader || facts->settings.features.check_quorum;
    if (finding_blocks(late.kind) && must_be_heard &&
        program_has(facts->coverage.program, OBEYS_SETTINGS))
        return late;

    bool needs_snapshot = facts->peer[id].last_index + 1 < facts->peer[leader].first_index;
    return needs_snapshot ? snapshot_obstacle(facts, leader, id) : fault;
}

/* ---- quorums ---- */

const struct configuration *support_configuration(const struct diagnosis *diagnosis, uint32_t id)
{
    return id != PEER_NONE ? &diagnosis->facts.peer[id].configuration : &diagnosis->configuration;
}

peer_set support_voters(const struct diagnosis *diagnosis, uint32_t id)
{
    return configuration_voters(support_configuration(diagnosis, id));
}

peer_set support_of(const struct diagnosis *diagnosis, obstacle_finder *find, uint32_t asker)
{
    peer_set set = 0;
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++)
        if (!finding_blocks(find(diagnosis, asker, id).kind)) set |= peer_bit(id);
    return set;
}

/* Some nodes commit with fewer peers than they need for an election. */
bool support_suffices(const struct diagnosis *diagnosis, uint32_t asker, peer_set set)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    bool half_commits =
        facts->peer[asker].role == LEADER && coverage_has_half_commits(facts->coverage);
    return configuration_can_commit(support_configuration(diagnosis, asker), set, half_commits);
}

bool support_has_majority(const struct diagnosis *diagnosis, obstacle_finder *find, uint32_t asker)
{
    peer_set set = support_of(diagnosis, find, asker);
    return peer_in(set, asker) && support_suffices(diagnosis, asker, set);
}

bool support_may_lead(const struct diagnosis *diagnosis, uint32_t id)
{
    return peer_in(support_voters(diagnosis, id), id) || diagnosis->facts.peer[id].role != FOLLOWER;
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

peer_set support_needed(const struct diagnosis *diagnosis)
{
    peer_set needed = diagnosis->question.peers;
    if (needed == 0 && diagnosis->question.promotes) needed = diagnosis->configuration.learners;

    for (uint32_t id = 1; id <= diagnosis->facts.slots && diagnosis->question.needs_all; id++) {
        const struct peer_facts *peer = &diagnosis->facts.peer[id];
        if (!peer->is_dead && !peer->is_paused) needed |= peer_bit(id);
    }
    return needed & configuration_members(&diagnosis->configuration);
}

static bool is_closer_to_majority(const struct diagnosis *diagnosis, uint32_t id, uint32_t rival)
{
    obstacle_finder *const criteria[] = { link_obstacle, vote_obstacle };
    for (size_t i = 0; i < COUNT(criteria); i++) {
        peer_set own = support_of(diagnosis, criteria[i], id) & support_voters(diagnosis, id);
        peer_set theirs =
            support_of(diagnosis, criteria[i], rival) & support_voters(diagnosis, rival);
        if (peer_count(own) != peer_count(theirs)) return peer_count(own) > peer_count(theirs);
    }
    return facts_has_newer_log(&diagnosis->facts, id, rival);
}

uint32_t support_best_candidate(const struct diagnosis *diagnosis, peer_set peers)
{
    uint32_t best = PEER_NONE;
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++)
        if (peer_in(peers, id) && (best == PEER_NONE || is_closer_to_majority(diagnosis, id, best)))
            best = id;
    return best;
}

static uint32_t choose_focus(const struct diagnosis *diagnosis)
{
    if (diagnosis->can_commit) return diagnosis->leader;
    if (diagnosis->electable != 0) return support_best_candidate(diagnosis, diagnosis->electable);

    peer_set candidates = support_of(diagnosis, timing_obstacle, PEER_NONE);
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++)
        if (!support_may_lead(diagnosis, id)) candidates &= ~peer_bit(id);

    uint32_t best = support_best_candidate(diagnosis, candidates), leader = diagnosis->leader;
    bool is_leader_as_good =
        peer_in(candidates, leader) && !is_closer_to_majority(diagnosis, best, leader);
    return is_leader_as_good ? leader : best;
}

void support_survey(struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    uint32_t leader = PEER_NONE;
    for (uint32_t id = 1; id <= facts->slots; id++) {
        bool is_newer = leader == PEER_NONE || facts->peer[id].term > facts->peer[leader].term;
        if (is_newer && is_current_leader(facts, id)) leader = id;
        if (!finding_blocks(facts_fault(facts, id, id).kind)) diagnosis->working |= peer_bit(id);
        if (!support_may_lead(diagnosis, id)) continue;

        if (support_has_majority(diagnosis, link_obstacle, id))
            diagnosis->connected |= peer_bit(id);
        if (support_has_majority(diagnosis, vote_obstacle, id))
            diagnosis->electable |= peer_bit(id);
    }

    diagnosis->leader = leader;
    diagnosis->can_commit =
        leader != PEER_NONE && support_has_majority(diagnosis, append_obstacle, leader);
    diagnosis->configuration =
        leader != PEER_NONE ? facts->peer[leader].configuration : newest_configuration(facts);
    diagnosis->focus = choose_focus(diagnosis);
}

/* ---- handicaps ---- */

enum { MESSAGE_BYTES = 128, BATCH_BYTES = 64 * 1024 }; /* a heartbeat, and a large append */
static const uint64_t USUAL_ELECTION_NS = 300 * NS_PER_MS;

/* Return how long a reply may take before it endangers a leader or the caller's deadline. */
static uint64_t tolerance_ns(const struct diagnosis *diagnosis, uint32_t asker)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    uint64_t limit_ns = facts_election_ns(facts) / 2, wait_ns = diagnosis->question.wait.ns;
    if (program_has(facts->coverage.program, OBEYS_SETTINGS))
        limit_ns = facts->settings.election_min_ns;
    if (limit_ns == 0) limit_ns = USUAL_ELECTION_NS;

    if (wait_ns != 0 && (wait_ns < limit_ns || asker == LINK_CLIENTS)) limit_ns = wait_ns;
    return MAX_OF(limit_ns / 2, 1u);
}

/* A loss is severe if it takes more than two attempts to get a reply. */
static uint64_t severity_of_replies(uint64_t replies_ppm)
{
    return SEVERE * (PPM - replies_ppm) / MAX_OF(replies_ppm, 1u);
}

static uint64_t loss_severity(const struct cluster_facts *facts, uint32_t asker, uint32_t id)
{
    return severity_of_replies((uint64_t)(PPM - facts_loss_ppm(facts, asker, id)) *
                               (PPM - facts_loss_ppm(facts, id, asker)) / PPM);
}

/* A link is too narrow if even heartbeats queue up, or if entries do and a batch takes long. */
static uint64_t narrowness_severity(const struct diagnosis *diagnosis, uint32_t asker, uint32_t id,
                                    uint64_t bytes_per_s)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    uint64_t limit_ns = tolerance_ns(diagnosis, asker);
    uint64_t message_ns = MESSAGE_BYTES * NS_PER_S / bytes_per_s;
    uint64_t severity = SEVERE * 2 * message_ns / limit_ns;

    bool carries_entries = facts->rule(facts->links, asker, id)->bytes_per_s == bytes_per_s;
    bool has_backlog =
        carries_entries && facts->peer[id].last_index < facts->peer[asker].last_index;
    bool is_batch_late = BATCH_BYTES * NS_PER_S / bytes_per_s > limit_ns;
    return has_backlog && is_batch_late ? MAX_OF(severity, (uint64_t)SEVERE) : severity;
}

static uint64_t severity_of(const struct diagnosis *diagnosis, uint32_t asker, uint32_t id,
                            const struct finding *fault)
{
    uint64_t reply_ns = facts_reply_ns(&diagnosis->facts, asker, id);
    switch (fault->kind) {
    case FINDING_LOSSY: return loss_severity(&diagnosis->facts, asker, id);
    case FINDING_KIND_FAULT:
        if (!fault->kind_fault.is_delay)
            return severity_of_replies(PPM - fault->kind_fault.loss_ppm);
        reply_ns += fault->kind_fault.delay_max_us * NS_PER_US;
        break;
    case FINDING_NARROW: return narrowness_severity(diagnosis, asker, id, fault->count);
    case FINDING_DELAYED: reply_ns = MAX_OF(reply_ns, fault->duration_ns / 4); break;
    case FINDING_SLOW_WORK:
    case FINDING_SLOW_DISK: reply_ns = MAX_OF(reply_ns, fault->duration_ns); break;
    default: return 0;
    }
    return SEVERE * reply_ns / tolerance_ns(diagnosis, asker);
}

struct handicap support_handicap(const struct diagnosis *diagnosis, uint32_t asker, uint32_t id)
{
    struct handicap worst = { FINDING(NONE, id), 0 };
    struct faults faults = facts_faults(&diagnosis->facts, asker, id);
    for (uint32_t i = 0; i < faults.count; i++) {
        uint64_t severity = severity_of(diagnosis, asker, id, &faults.fault[i]);
        bool is_first_limit = worst.severity == 0 && faults.fault[i].kind == FINDING_NARROW;
        if (severity > worst.severity || is_first_limit)
            worst = (struct handicap){ faults.fault[i], severity };
    }
    return worst;
}

bool support_is_harmless(const struct diagnosis *diagnosis, uint32_t asker, uint32_t id,
                         const struct finding *fault)
{
    /* a queue can grow behind any limit */
    bool may_queue = fault->kind == FINDING_NARROW || fault->kind == FINDING_SLOW_WORK;
    if (may_queue || finding_blocks(fault->kind)) return false;
    return severity_of(diagnosis, asker, id, fault) < NOTICEABLE;
}

bool support_is_unhindered(const struct diagnosis *diagnosis, uint32_t asker, uint32_t id)
{
    struct faults faults = facts_faults(&diagnosis->facts, asker, id);
    for (uint32_t i = 0; i < faults.count; i++)
        if (!support_is_harmless(diagnosis, asker, id, &faults.fault[i])) return false;
    return !finding_blocks(timing_obstacle(diagnosis, asker, id).kind);
}

/* ---- service ---- */

static bool has_slow_clock(const struct cluster_facts *facts, uint32_t id)
{
    uint64_t rate_ppm = facts->peer[id].clock_rate_ppm;
    return rate_ppm != 0 && rate_ppm < PPM * 2 / 3;
}

static bool has_fast_clock(const struct cluster_facts *facts, uint32_t id)
{
    return facts->peer[id].clock_rate_ppm > PPM * 3 / 2;
}

static bool would_serve(const struct diagnosis *diagnosis, uint32_t leader)
{
    if (has_slow_clock(&diagnosis->facts, leader)) return false;
    bool holds_messages = diagnosis->facts.holding != HOLDING_NONE;
    if (holds_messages && !support_suffices(diagnosis, leader, peer_bit(leader))) return false;

    return support_is_unhindered(diagnosis, LINK_CLIENTS, leader) &&
           support_has_majority(diagnosis, speed_obstacle, leader);
}

/* Return true if a peer with a fast clock can win the elections that it keeps starting. Its timer
 * is then no obstacle. An unknown timeout is assumed to be the paper's shortest [R §5.2]. */
static bool can_outrun_own_timer(const struct diagnosis *diagnosis, uint32_t id)
{
    enum { ROUND_TRIPS_MIN = 4 };
    const struct cluster_facts *facts = &diagnosis->facts;
    uint64_t longest_ns = facts_election_ns(facts);
    uint64_t timeout_ns = longest_ns != 0 ? longest_ns / 2 : 150 * NS_PER_MS;
    if (program_has(facts->coverage.program, OBEYS_SETTINGS))
        timeout_ns = facts->settings.election_min_ns;
    timeout_ns = timeout_ns / facts->peer[id].clock_rate_ppm * PPM;

    peer_set votes = support_of(diagnosis, vote_obstacle, id);
    for (uint32_t voter = 1; voter <= facts->slots; voter++) {
        uint64_t vote_ns = facts->peer[id].slow_disk_ns + facts_reply_ns(facts, id, voter);
        if (ROUND_TRIPS_MIN * vote_ns > timeout_ns) votes &= ~peer_bit(voter);
    }
    return support_may_lead(diagnosis, id) && would_serve(diagnosis, id) &&
           support_suffices(diagnosis, id, votes);
}

/* A leader that cannot serve still keeps the peers that hear it from electing another [T §6.2]. A
 * peer with a fast clock can keep deposing theirs, without ever taking its place. */
static bool is_disruptive(const struct diagnosis *diagnosis, uint32_t id)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    if (finding_blocks(reach_obstacle(diagnosis, id, id).kind)) return false;

    if (has_fast_clock(facts, id)) return !can_outrun_own_timer(diagnosis, id);

    bool may_lead =
        facts->peer[id].role == LEADER || !coverage_has(facts->coverage, STATE_BIT(ROLE));
    return may_lead && !would_serve(diagnosis, id);
}

/* Return the peers that hear no disruptive peer, and that notice in time if a leader is gone. */
static peer_set undisturbed_peers(const struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    peer_set peers = peers_up_to(facts->slots);
    for (uint32_t from = 1; from <= facts->slots; from++) {
        if (has_slow_clock(facts, from)) peers &= ~peer_bit(from);
        if (!is_disruptive(diagnosis, from)) continue;

        for (uint32_t to = 1; to <= facts->slots; to++)
            if (facts_can_send(facts, from, to)) peers &= ~peer_bit(to);
    }
    return peers;
}

bool support_can_serve(const struct diagnosis *diagnosis)
{
    if (!facts_has_timers(&diagnosis->facts)) return false;

    peer_set undisturbed = undisturbed_peers(diagnosis);
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++) {
        bool may_campaign = peer_in(undisturbed, id) && support_may_lead(diagnosis, id);
        if (!may_campaign || !would_serve(diagnosis, id)) continue;

        peer_set votes = undisturbed & support_of(diagnosis, vote_obstacle, id);
        if (support_suffices(diagnosis, id, votes)) return true;
    }
    return false;
}

bool support_can_any_voters_serve(const struct diagnosis *diagnosis)
{
    peer_set all = peers_up_to(diagnosis->facts.slots);
    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++)
        if (support_of(diagnosis, speed_obstacle, id) != all) return false;

    bool is_calm = diagnosis->facts.holding == HOLDING_NONE && undisturbed_peers(diagnosis) == all;
    return is_calm && support_can_serve(diagnosis);
}

/* check/stall/cluster_facts.c - ranks the faults between two peers, and compares them with
 * timeouts. */
#include "check/stall/cluster_facts.h"

enum { QUIET_TIMEOUTS = 3 };
enum { REPLY_BYTES_PER_S = 4000 }; /* enough for the replies to a leader */
static const uint64_t UNKNOWN_QUIET_NS = 4 * NS_PER_S;

void facts_set_runs(struct peer_facts *peer, const struct term_run *runs, size_t count)
{
    size_t kept = MIN_OF(count, COUNT(peer->runs));
    for (size_t i = 0; i < COUNT(peer->runs); i++)
        peer->runs[i] = i < kept ? runs[count - kept + i] : (struct term_run){ 0 };
}

uint64_t facts_term_at(const struct peer_facts *peer, uint64_t index)
{
    if (index < peer->first_index || index > peer->last_index) return 0;

    uint64_t term = 0;
    for (const struct term_run *run = peer->runs; run < peer->runs + FACT_RUNS_MAX; run++)
        if (run->first_index != 0 && run->first_index <= index) term = run->term;
    return term;
}

uint64_t facts_election_ns(const struct cluster_facts *facts)
{
    if (!program_has(facts->coverage.program, OBEYS_SETTINGS))
        return coverage_election_ms(&facts->coverage) * NS_PER_MS;
    return facts->settings.election_max_ns;
}

uint64_t facts_slowed_ns(const struct cluster_facts *facts, uint32_t id, uint64_t timer_ns)
{
    uint64_t rate_ppm = PPM;
    for (uint32_t other = 1; other <= facts->slots; other++) {
        const struct peer_facts *peer = &facts->peer[other];
        bool counts = id == PEER_NONE ? !peer->is_dead : other == id;
        if (counts && peer->clock_rate_ppm != 0) rate_ppm = MIN_OF(rate_ppm, peer->clock_rate_ppm);
    }
    if (rate_ppm == PPM) return timer_ns;

    uint64_t slowed_ms = (timer_ns + rate_ppm - 1) / rate_ppm; /* a millisecond has PPM ns */
    return slowed_ms * NS_PER_MS;
}

struct time_limit facts_election_limit(const struct cluster_facts *facts, uint32_t id)
{
    return (struct time_limit){ LIMIT_ELECTION_MAX,
                                facts_slowed_ns(facts, id, facts_election_ns(facts)) };
}

struct finding facts_clock(const struct cluster_facts *facts, uint32_t id)
{
    uint64_t rate_ppm = facts->peer[id].clock_rate_ppm;
    if (rate_ppm == 0 || rate_ppm == PPM) return FINDING(NONE, id, .count = 100);

    return (struct finding){ rate_ppm < PPM ? FINDING_SLOW_CLOCK : FINDING_FAST_CLOCK, peer_bit(id),
                             .count = (rate_ppm * 100 + PPM - 1) / PPM,
                             .duration_ns = facts_election_ns(facts) / rate_ppm * PPM };
}

/* A node is told its first voters, but a server chooses them itself. */
bool facts_knows_voters(const struct cluster_facts *facts)
{
    return program_has(facts->coverage.program, REPORTS_EACH_CHANGE) ||
           coverage_has(facts->coverage, STATE_BIT(VOTERS));
}

/* Return true if a timer is not meant to expire, and has had no time to do so. */
static bool is_stopped(const struct cluster_facts *facts, uint64_t timer_ns)
{
    if (timer_ns >= PRESET_HOUR_MS * NS_PER_MS) return true;
    return timer_ns >= STOPPED_TIMER_NS && facts->now_ns < timer_ns;
}

bool facts_has_timers(const struct cluster_facts *facts)
{
    if (program_has(facts->coverage.program, OBEYS_SETTINGS))
        return !is_stopped(facts, facts->settings.election_min_ns);
    return !is_stopped(facts, facts->coverage.steering.election_min_ms * NS_PER_MS);
}

bool facts_has_heartbeats(const struct cluster_facts *facts)
{
    if (program_has(facts->coverage.program, OBEYS_SETTINGS))
        return !is_stopped(facts, facts->settings.heartbeat_ns);
    return !is_stopped(facts, facts->coverage.steering.heartbeat_ms * NS_PER_MS);
}

uint64_t facts_quiet_ns(const struct cluster_facts *facts)
{
    uint64_t election_ns = facts_election_ns(facts);
    return election_ns != 0 ? QUIET_TIMEOUTS * election_ns : UNKNOWN_QUIET_NS;
}

bool facts_is_recent(const struct cluster_facts *facts, uint64_t time_ns)
{
    return time_ns + facts_quiet_ns(facts) >= facts->now_ns;
}

bool facts_has_old_proposal(const struct cluster_facts *facts)
{
    const struct evidence *past = facts->evidence;
    return past != NULL && past->proposal_ns > past->commit_ns &&
           !facts_is_recent(facts, past->proposal_ns);
}

bool facts_is_settled(const struct cluster_facts *facts)
{
    const struct evidence *past = facts->evidence;
    return !facts_is_recent(facts, past->fault_ns) &&
           !facts_is_recent(facts, past->leadership_ns) &&
           !facts_is_recent(facts, past->configured_ns);
}

bool facts_has_campaigned(const struct cluster_facts *facts, uint32_t id)
{
    return role_is_campaigning(facts->peer[id].role) ||
           facts_is_recent(facts, facts->evidence->peer[id].campaign_ns);
}

bool facts_hears_requests(const struct cluster_facts *facts, uint32_t from, uint32_t to)
{
    uint64_t sent_ns = exchanges_latest(facts->evidence->exchanges, from, to)->sent_ns[0];
    return facts_is_recent(facts, sent_ns) &&
           !link_rule_blocks(facts->rule(facts->links, from, to));
}

uint32_t facts_heard_leader(const struct cluster_facts *facts, uint32_t id)
{
    for (uint32_t other = 1; other <= facts->slots; other++)
        if (facts->peer[other].role == LEADER && facts_hears_requests(facts, other, id))
            return other;
    return PEER_NONE;
}

uint32_t facts_count_recent_reigns(const struct cluster_facts *facts, uint64_t wait_ns)
{
    uint64_t period_ns = MIN_OF(MAX_OF(wait_ns, facts_quiet_ns(facts)), facts->now_ns);
    return evidence_count_ended_reigns(facts->evidence, facts->now_ns - period_ns);
}

bool facts_has_newer_log(const struct cluster_facts *facts, uint32_t id, uint32_t other)
{
    const struct peer_facts *own = &facts->peer[id], *theirs = &facts->peer[other];
    bool is_known = own->last_term != 0 && (theirs->last_term != 0 || theirs->last_index == 0);
    return is_known && log_end_is_newer((struct entry_id){ own->last_term, own->last_index },
                                        (struct entry_id){ theirs->last_term, theirs->last_index });
}

static uint64_t average_delay_ns(const struct cluster_facts *facts, uint32_t from, uint32_t to)
{
    struct link_latency usual = { facts->settings.latency_min_ns, facts->settings.latency_max_ns };
    struct link_rule rule = link_rule_with_latency(facts->rule(facts->links, from, to), &usual);
    return from != to ? (rule.delay_min_ns + rule.delay_max_ns) / 2 : 0;
}

uint64_t facts_reply_ns(const struct cluster_facts *facts, uint32_t asker, uint32_t id)
{
    return average_delay_ns(facts, asker, id) + facts->peer[id].slow_disk_ns +
           average_delay_ns(facts, id, asker);
}

bool facts_can_send(const struct cluster_facts *facts, uint32_t from, uint32_t to)
{
    return from == to || !link_rule_blocks(facts->rule(facts->links, from, to));
}

bool facts_link_works(const struct cluster_facts *facts, uint32_t asker, uint32_t id)
{
    if (asker == id) return true;

    uint64_t trip_ns = average_delay_ns(facts, asker, id) + average_delay_ns(facts, id, asker);
    uint64_t limit_ns = facts_election_limit(facts, asker).ns;
    bool is_late = limit_ns != 0 && trip_ns > limit_ns;
    return !is_late && facts_can_send(facts, asker, id) && facts_can_send(facts, id, asker);
}

uint32_t facts_loss_ppm(const struct cluster_facts *facts, uint32_t from, uint32_t to)
{
    const struct link_rule *rule = facts->rule(facts->links, from, to);
    uint64_t kept_ppm = (uint64_t)(PPM - rule->loss_ppm) * (PPM - rule->corrupt_ppm) / PPM;
    if (rule->unreliable != UNRELIABLE_OFF) kept_ppm = kept_ppm * (PPM - UNRELIABLE_LOSS_PPM) / PPM;
    return PPM - (uint32_t)kept_ppm;
}

/* Round, but not to 0% or 100%. */
static uint64_t percent_of(uint32_t loss_ppm)
{
    return MIN_OF(MAX_OF((loss_ppm + PPM / 200) / (PPM / 100), 1u), 99u);
}

struct finding facts_common_loss(const struct cluster_facts *facts)
{
    uint32_t loss_ppm = facts->slots > 1 ? facts_loss_ppm(facts, 1, 2) : 0;
    bool is_common = loss_ppm > 0 && loss_ppm < PPM;
    for (uint32_t from = 1; from <= facts->slots; from++)
        for (uint32_t to = 1; to <= facts->slots && is_common; to++)
            is_common = from == to || facts_loss_ppm(facts, from, to) == loss_ppm;

    return (struct finding){ is_common ? FINDING_ALL_LOSSY : FINDING_NONE,
                             .count = percent_of(loss_ppm) };
}

/* A failed disk explains nothing about a node that is known not to have touched it. */
static bool is_stopped_by_disk(const struct cluster_facts *facts, uint32_t id)
{
    const struct peer_facts *peer = &facts->peer[id];
    bool sees_errors =
        facts->evidence != NULL && program_has(facts->coverage.program, REPORTS_EACH_CHANGE);
    if (!peer->has_failed_disk) return false;
    return peer->awaits_disk || !sees_errors || facts->evidence->peer[id].has_disk_error;
}

static struct finding own_fault(const struct cluster_facts *facts, uint32_t id)
{
    const struct peer_facts *peer = &facts->peer[id];
    if (peer->is_dead) return FINDING(DEAD, id);
    if (peer->is_paused) return FINDING(PAUSED, id);
    if (peer->is_starting) return FINDING(STARTING, id);
    if (is_stopped_by_disk(facts, id)) return FINDING(FAILED_DISK, id);
    if (peer->slow_disk_ns > 0) return FINDING(SLOW_DISK, id, .duration_ns = peer->slow_disk_ns);
    if (peer->slow_work_ns > 0) return FINDING(SLOW_WORK, id, .duration_ns = peer->slow_work_ns);
    return peer->has_hanging_disk ? FINDING(HANGING_DISK, id) : FINDING(NONE, id);
}

/* Return the limit of the direction that matters more, or 0 if neither has one. */
static uint32_t bandwidth_of(const struct link_rule *out, const struct link_rule *back,
                             bool has_backlog)
{
    bool do_entries_queue = has_backlog && out->bytes_per_s != 0;
    if (do_entries_queue && back->bytes_per_s >= REPLY_BYTES_PER_S) return out->bytes_per_s;

    uint32_t lower = MIN_OF(out->bytes_per_s, back->bytes_per_s);
    return lower != 0 ? lower : MAX_OF(out->bytes_per_s, back->bytes_per_s);
}

static struct faults only(struct finding fault)
{
    return (struct faults){ 1, { fault } };
}

/* `out` lets no message through. */
static enum finding_kind blockage_of(const struct link_rule *out, const struct link_rule *back)
{
    if (!out->cut && out->loss_ppm < PPM) return FINDING_GARBLED;
    return link_rule_blocks(back) ? FINDING_CUT_OFF : FINDING_UNREACHED;
}

/* The kinds of messages with which one peer asks another, and those of the answers. */
struct needed_kinds {
    rpc_set vital;   /* without any one of these, the peer cannot support the asker */
    rpc_set helpful; /* these include the vital ones */
};

static rpc_set request_and_consent(enum rpc rpc)
{
    return RPC_BIT(rpc, PART_REQUEST) | RPC_BIT(rpc, PART_GRANTED);
}

/* A leader needs no more votes, so a link that drops only those does not hinder it. */
static struct needed_kinds kinds_needed_by(const struct cluster_facts *facts, uint32_t asker,
                                           uint32_t id)
{
    const struct peer_facts *own = &facts->peer[asker];
    struct needed_kinds needed = { request_and_consent(RPC_APPEND_ENTRIES),
                                   RPC_ALL_PARTS(RPC_APPEND_ENTRIES) |
                                       RPC_ALL_PARTS(RPC_READ_INDEX) };

    if (facts->peer[id].last_index + 1 < own->first_index)
        needed.vital |= RPC_BIT(RPC_INSTALL_SNAPSHOT, PART_REQUEST);

    /* a user's node need not report where its log begins */
    bool may_lack_entries = program_has(facts->coverage.program, RUNS_PROGRAM) &&
                            facts->peer[id].last_index < own->last_index;
    if (own->first_index > 1 || may_lack_entries)
        needed.helpful |= RPC_ALL_PARTS(RPC_INSTALL_SNAPSHOT);
    if (own->transfer_target == id) needed.helpful |= RPC_ALL_PARTS(RPC_TIMEOUT_NOW);
    if (own->role == LEADER) return needed;

    needed.vital |= request_and_consent(RPC_REQUEST_VOTE);
    if (own->role == PRE_CANDIDATE) needed.vital |= request_and_consent(RPC_PRE_VOTE);
    needed.helpful |= RPC_ALL_PARTS(RPC_REQUEST_VOTE) | RPC_ALL_PARTS(RPC_PRE_VOTE);
    return needed;
}

/* Return the worst fault of kinds on the link from `asker` to `id`, or else on the way back. A
 * node's own type can be of any use, so its fault always counts, but never proves a blockage. */
static struct finding find_kind_fault(const struct cluster_facts *facts, uint32_t asker,
                                      uint32_t id, bool is_way_back)
{
    const struct link_rule *rule =
        is_way_back ? facts->rule(facts->links, id, asker) : facts->rule(facts->links, asker, id);
    struct finding found = FINDING(NONE, id);

    rpc_set requests = 0;
    for (enum rpc rpc = 0; rpc < RPC_COUNT; rpc++) requests |= RPC_BIT(rpc, PART_REQUEST);
    rpc_set on_this_way = is_way_back ? ~requests : requests;
    struct needed_kinds needed = kinds_needed_by(facts, asker, id);

    for (uint32_t i = 0; i < kind_faults_count(&rule->of_kinds); i++) {
        const struct kind_fault *fault = &rule->of_kinds.at[i];
        rpc_set hit = fault->kinds.rpcs & on_this_way;
        if (fault->loss_ppm == PPM && (hit & needed.vital) != 0)
            return (struct finding){ is_way_back ? FINDING_KIND_UNSENT : FINDING_KIND_UNRECEIVED,
                                     peer_bit(id), .other = asker, .kind_fault = *fault };

        if (fault->kinds.rpcs == 0 || (hit & needed.helpful) != 0)
            found = FINDING(KIND_FAULT, id, .other = asker, .kind_fault = *fault);
    }
    return found;
}

static struct finding kind_fault_between(const struct cluster_facts *facts, uint32_t asker,
                                         uint32_t id)
{
    struct finding out = find_kind_fault(facts, asker, id, false);
    struct finding back = find_kind_fault(facts, asker, id, true);

    bool is_back_worse = finding_blocks(back.kind) && !finding_blocks(out.kind);
    return out.kind == FINDING_NONE || is_back_worse ? back : out;
}

/* Return the longest delay of the messages that have no delay of their own. */
static uint64_t general_delay_ns(const struct link_rule *rule)
{
    if (kind_faults_count(&rule->of_kinds) == 0) return link_rule_max_delay_ns(rule);

    struct link_rule general = *rule;
    general.of_kinds = (struct kind_faults){ 0 };
    return link_rule_max_delay_ns(&general);
}

struct faults facts_faults(const struct cluster_facts *facts, uint32_t asker, uint32_t id)
{
    struct finding own = own_fault(facts, id);
    if (finding_blocks(own.kind) || id == asker) return only(own);

    const struct link_rule *out = facts->rule(facts->links, asker, id);
    const struct link_rule *back = facts->rule(facts->links, id, asker);
    if (link_rule_blocks(out))
        return only((struct finding){ blockage_of(out, back), peer_bit(id), .other = asker });
    if (link_rule_blocks(back)) return only(FINDING(UNHEARD, id, .other = asker));

    struct faults faults = { 0 };
    if (kind_faults_count(&out->of_kinds) + kind_faults_count(&back->of_kinds) > 0) {
        struct finding of_kind = kind_fault_between(facts, asker, id);
        if (finding_blocks(of_kind.kind)) return only(of_kind);
        if (of_kind.kind != FINDING_NONE) faults.fault[faults.count++] = of_kind;
    }

    bool has_backlog = facts->peer[id].last_index < facts->peer[asker].last_index;
    uint32_t bytes_per_s = bandwidth_of(out, back, has_backlog);
    uint32_t loss_ppm = MAX_OF(facts_loss_ppm(facts, asker, id), facts_loss_ppm(facts, id, asker));
    if (loss_ppm > 0)
        faults.fault[faults.count++] =
            FINDING(LOSSY, id, .other = asker, .count = percent_of(loss_ppm));
    if (bytes_per_s != 0)
        faults.fault[faults.count++] = FINDING(NARROW, id, .other = asker, .count = bytes_per_s);

    /* of a delay and a slow disk, name the one that takes longer */
    uint64_t delay_ns = general_delay_ns(out) + general_delay_ns(back);
    bool is_prompt = delay_ns == 0 && own.kind == FINDING_NONE;
    struct finding *wait = &faults.fault[faults.count++];
    if (is_prompt && out->reorder_ppm != 0) *wait = FINDING(REORDERED, id, .other = asker);
    else if (delay_ns == 0 || own.duration_ns > delay_ns) *wait = own;
    else *wait = FINDING(DELAYED, id, .other = asker, .duration_ns = delay_ns);
    return faults;
}

struct finding facts_fault(const struct cluster_facts *facts, uint32_t asker, uint32_t id)
{
    return facts_faults(facts, asker, id).fault[0];
}

struct finding facts_fault_within(const struct cluster_facts *facts, uint32_t asker, uint32_t id,
                                  struct time_limit limit)
{
    struct finding fault = facts_fault(facts, asker, id);
    if (finding_blocks(fault.kind) || limit.ns == 0) return fault;

    uint64_t disk_ns = facts->peer[id].slow_disk_ns, reply_ns = facts_reply_ns(facts, asker, id);
    if (disk_ns > limit.ns) return FINDING(LATE_DISK, id, .duration_ns = disk_ns, .limit = limit);
    if (reply_ns <= limit.ns) return fault;
    return FINDING(LATE_REPLY, id, .other = asker, .duration_ns = reply_ns, .limit = limit);
}

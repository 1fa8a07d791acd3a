/* cluster/sim/checks/leader_checks.c - compares a peer's decisions with the messages that it has
 * received.
 *
 * An old reply fails a run only above the commit index. Blaming every old reply would find the
 * bug in far more seeds, but a match index up to the commit index can do no harm, so a correct
 * leader may take it from anywhere. */
#include "cluster/sim/checks/leader_checks.h"

#include "base/raft/time_scale.h"
#include "check/safety/quorum.h"

#include <string.h>

enum { HEALTHY_TIMEOUTS = 5 };
/* A node may prefer another leader, or lose one to a late message or while it reconnects. */
enum { NEEDLESS_ELECTIONS_MAX = 2 };
/* A node declares only its longest election timeout. Its shortest is at least this part of it. */
enum { SHORTEST_TIMEOUT_PERCENT = 10 };

static uint64_t local_now_ns(const struct machine *machine)
{
    return machine_local_ns(machine, machine->world->now_ns);
}

static const struct raft_config *config_of(const struct machine *machine)
{
    return &machine->world->config.raft;
}

static const struct node_traits *traits_of(const struct machine *machine)
{
    return machine->world->node_driver->traits(machine->world->nodes);
}

static uint64_t shortest_timeout_ns(const struct machine *machine)
{
    if (program_has(machine->world->program, OBEYS_SETTINGS))
        return config_of(machine)->election_min_ns;

    uint64_t declared_ms = traits_of(machine)->is_measured ? 0 : traits_of(machine)->election_ms;
    uint64_t longest_ns = (declared_ms != 0 ? declared_ms : USUAL_ELECTION_MS) * NS_PER_MS;
    uint64_t shortest_ns = longest_ns * SHORTEST_TIMEOUT_PERCENT / 100;

    uint64_t stated_ms = traits_of(machine)->steering.election_min_ms;
    return stated_ms != 0 ? MIN_OF(shortest_ns, stated_ms * NS_PER_MS) : shortest_ns;
}

/* Return a leader and the peers that have replied to it within the last `window_ns`. */
static peer_set recent_contacts(const struct machine *machine, uint64_t window_ns)
{
    const struct contacts *contacts = &machine->contacts;
    uint64_t now_ns = local_now_ns(machine);
    peer_set recent = 0;
    for (uint32_t id = 1; id <= machine->world->slots; id++)
        if (now_ns - contacts->replied_ns[id] < window_ns) recent |= peer_bit(id);

    return (recent & contacts->replied) | peer_bit(machine->id);
}

/* ---- messages ---- */

/* Only leases need a promise that survives a restart. Without a stored term, no reply was sent. */
void leader_checks_start(struct machine *machine)
{
    struct contacts *contacts = &machine->contacts;
    bool keeps_promise = config_of(machine)->features.reads == READS_LEASE &&
                         machine->world->oracle.disks[machine->id].term > 0;

    *contacts = (struct contacts){ .leader = keeps_promise ? contacts->leader : PEER_NONE,
                                   .heard_ns = contacts->heard_ns };
}

static bool is_unrecognized(const struct frame *frame)
{
    return frame->node.kind == MESSAGE_NODE && !frame->node.is_pre_vote;
}

/* An encoded message shows no success, so its sender's reports must show that it follows. */
static bool is_from_follower(const struct world *world, const struct frame *frame,
                             const struct peer_status *leader)
{
    const struct peer_status sender = machine_status(&world->machines[frame->from]);
    return sender.role == FOLLOWER && sender.term == leader->term && sender.leader == frame->to;
}

/* Many followers fill in their reply before they adopt the leader's term, so a reply is old only if
 * it was also sent before the election. Once a newer message has come, a leader that works in
 * batches may be acting on that one. A reply that names its entry's term can be verified by Log
 * Matching, whatever its age. A lab's replies are encoded, but must be those of [R Fig.2]. */
static void note_reply_to_node(struct machine *machine, const struct frame *frame,
                               const struct peer_status *leader)
{
    struct contacts *contacts = &machine->contacts;
    bool is_success = frame->node.kind == MESSAGE_APPEND_REPLY && frame->node.granted;
    if (is_unrecognized(frame)) is_success = is_from_follower(machine->world, frame, leader);
    if (is_success && frame->term == leader->term)
        contacts->replied_ns[frame->from] = local_now_ns(machine);

    bool may_be_verified = frame->node.may_name_entry_term &&
                           !program_has(machine->world->program, HAS_FIXED_FEATURES);
    bool is_usable = frame->sent_ns >= contacts->elected_ns || may_be_verified;
    if (is_usable) contacts->replied |= peer_bit(frame->from);

    bool has_old_term = frame->term != 0 && frame->term < leader->term;
    if (!has_old_term) return;

    contacts->old_sender = frame->from;
    contacts->old_term = frame->term;
    contacts->commit_index = leader->commit_index;
}

/* Any unrecognized message may be TimeoutNow, which only a node with pre-vote must report. */
static void allow_take_over(struct world *world, uint32_t id, uint64_t term)
{
    struct votes *votes = &world->oracle.votes[id];
    votes->take_over_term = MAX_OF(votes->take_over_term, term);
}

/* Remember a request for a vote or a pre-vote, if the node may have to refuse it. */
static void note_request_to_node(struct machine *machine, const struct frame *frame,
                                 const struct peer_status *status)
{
    struct contacts *contacts = &machine->contacts;
    peer_set recent = recent_contacts(machine, shortest_timeout_ns(machine));
    contacts->was_leader = status->role == LEADER && quorum_is_met(&status->configuration, recent);

    /* until its answer, a node with threads may not have handled the leader's request */
    bool follows = contacts->has_answered && status->leader == contacts->leader;
    bool is_rival = frame->from != contacts->leader && frame->term > status->term;
    bool is_transfer = machine->world->oracle.votes[frame->from].take_over_term >= status->term;
    bool must_refuse = (follows || contacts->was_leader) && is_rival && !is_transfer;
    if ((!is_rival || is_transfer) && !frame->node.is_pre_vote)
        contacts->offered_term = MAX_OF(contacts->offered_term, frame->term);

    /* in a node that works in batches, an earlier message may be about to end the leader's term */
    contacts->has_request = must_refuse && contacts->offered_term <= status->term;
    contacts->request = *frame;
}

/* An encoded message of a higher term may ask for a vote. If it does, the leader's next report
 * shows the answer. Only a node that reports `timeout_now` can be told from a leader's chosen
 * successor, because any encoded message may be TimeoutNow. */
static void note_encoded_request(struct machine *machine, const struct frame *frame,
                                 const struct peer_status *status)
{
    struct contacts *contacts = &machine->contacts;
    const struct world *world = machine->world;
    bool reports_transfers = world->node_driver->members(world->nodes) & STATE_BIT(TIMEOUT_NOW);
    bool is_transfer = world->oracle.votes[frame->from].obeyed_term >= status->term;
    bool is_first_news = frame->term > status->term && contacts->offered_term <= status->term;
    if (status->role != LEADER || !reports_transfers || is_transfer || !is_first_news) return;

    peer_set recent = recent_contacts(machine, shortest_timeout_ns(machine));
    contacts->has_request = contacts->was_leader = quorum_is_met(&status->configuration, recent);
    contacts->request = *frame;
}

static void receive_from_node(struct machine *machine, const struct frame *frame)
{
    struct contacts *contacts = &machine->contacts;
    const struct peer_status status = machine_status(machine);
    if (is_unrecognized(frame)) allow_take_over(machine->world, machine->id, status.term);

    if (frame->node.rpc_kind == RPC_KIND(RPC_TIMEOUT_NOW, PART_REQUEST))
        leader_checks_excuse_elections(machine->world);

    /* a node may queue its input, so an old reply is the suspect until it hears any news */
    if (frame->term == 0 || frame->term >= status.term || frame->sent_ns >= contacts->elected_ns)
        contacts->old_sender = PEER_NONE;

    bool may_be_reply = is_unrecognized(frame) || frame->node.kind == MESSAGE_APPEND_REPLY;
    if (may_be_reply && status.role == LEADER) note_reply_to_node(machine, frame, &status);

    if (frame->node.kind == MESSAGE_APPEND_REQUEST && frame->term >= status.term) {
        contacts->leader = frame->from;
        contacts->heard_ns = local_now_ns(machine);
        contacts->has_answered = false;
    }

    if (is_unrecognized(frame) && traits_of(machine)->checks_quorum)
        note_encoded_request(machine, frame, &status);

    bool may_ask = frame->node.kind == MESSAGE_VOTE_REQUEST || frame->node.is_pre_vote;
    if (!may_ask) contacts->offered_term = MAX_OF(contacts->offered_term, frame->term);
    if (may_ask && traits_of(machine)->checks_quorum) note_request_to_node(machine, frame, &status);
}

/* With `timeout`, the clock of a user's leader jumps too (host/shared/clock_jumps.h). To that
 * leader, no reply is recent any longer. */
static void age_replies(struct world *world)
{
    for (uint32_t id = 1; id <= world->slots; id++) {
        struct machine *machine = &world->machines[id];
        uint64_t old_ns = local_now_ns(machine) - shortest_timeout_ns(machine);
        for (uint32_t other = 1; other <= world->slots; other++)
            machine->contacts.replied_ns[other] = old_ns;
    }
}

void leader_checks_receive(struct machine *machine, const struct frame *frame)
{
    struct contacts *contacts = &machine->contacts;
    const struct peer_status status = peer_status(&machine->peer);

    switch ((enum message_kind)frame->kind) {
    case MESSAGE_NODE: receive_from_node(machine, frame); break;
    case MESSAGE_APPEND_REQUEST:
    case MESSAGE_SNAPSHOT_REQUEST:
        if (frame->term < status.term) break;
        contacts->leader = frame->from;
        contacts->heard_ns = local_now_ns(machine);
        machine->followed_ns = machine->world->now_ns;
        break;
    case MESSAGE_APPEND_REPLY:
    case MESSAGE_SNAPSHOT_REPLY:
        if (frame->term != contacts->led_term) break;
        if (frame->cannot_store) break;
        contacts->replied |= peer_bit(frame->from);
        contacts->replied_ns[frame->from] = local_now_ns(machine);
        break;
    case MESSAGE_TIMEOUT_NOW: /* the verb `timeout` acts like a jump of the clock */
        if (frame->from == PEER_NONE) contacts->leader = PEER_NONE;
        if (program_has(machine->world->program, RUNS_PROGRAM)) age_replies(machine->world);
        break;
    case MESSAGE_VOTE_REQUEST:
    case MESSAGE_PRE_VOTE_REQUEST:
        contacts->has_request = true;
        contacts->request = *frame;
        contacts->was_leader = status.role == LEADER;
        contacts->term = status.term;
        contacts->voted_for = status.voted_for;
        contacts->reply_count = machine->peer.update.after_write_count;
        break;
    case MESSAGE_CHANGE_REQUEST: /* a removed peer may depose any later leader [T §4.2.3] */
        machine->world->elections.excused_ns = TIME_NEVER;
        break;
    case MESSAGE_VOTE_REPLY:
    case MESSAGE_PRE_VOTE_REPLY:
    case MESSAGE_READ_INDEX_REQUEST:
    case MESSAGE_READ_INDEX_REPLY:
    case MESSAGE_CLIENT_REQUEST:
    case MESSAGE_CLIENT_REPLY:
    case MESSAGE_START_REQUEST:
    case MESSAGE_START_REPLY:
    case MESSAGE_APPLIED_QUERY:
    case MESSAGE_APPLIED_REPLY:
    case MESSAGE_TAKE_SNAPSHOT_REQUEST:
    case MESSAGE_TAKE_SNAPSHOT_REPLY:
    case MESSAGE_CHANGE_REPLY:
    case MESSAGE_HEARTBEAT_NOW:
    case MESSAGE_KIND_COUNT: break;
    }
}

/* The peer has helped the sender of the request. Check that it knew of no working leader. */
static void check_support(struct machine *machine)
{
    const struct contacts *contacts = &machine->contacts;
    uint64_t silent_ns = local_now_ns(machine) - contacts->heard_ns;
    bool has_promised = contacts->leader != PEER_NONE && silent_ns < shortest_timeout_ns(machine);
    if (!has_promised && !contacts->was_leader) return;

    struct violation violation = VIOLATION(
        SUPPORTS_RIVAL, .peer = machine->id, .vote = contacts->request.from,
        .term = contacts->request.term, .other = contacts->leader, .count = silent_ns / NS_PER_MS);
    if (contacts->was_leader) violation.reason = VIOLATION_LEADER_YIELDS;
    else if (config_of(machine)->features.reads == READS_LEASE)
        violation.reason = VIOLATION_BREAKS_LEASE;
    safety_name_declaration(machine->world->oracle.safety, &violation);
    oracle_report(&machine->world->oracle, &violation);
}

/* A node that declares `check_quorum` promises to refuse a rival [T §4.2.3]. Its leader may rely on
 * that for a lease, and would then answer reads after the rival has committed writes (OR2). */
void leader_checks_send(struct machine *machine, const struct frame *frame)
{
    struct contacts *contacts = &machine->contacts;
    if (frame->kind != MESSAGE_NODE) return;

    contacts->has_answered |= frame->to == contacts->leader;
    if (is_unrecognized(frame))
        allow_take_over(machine->world, frame->to, machine_status(machine).term);

    bool grants_vote = frame->node.kind == MESSAGE_VOTE_REPLY && frame->node.granted;
    bool grants_pre_vote = frame->node.rpc_kind == RPC_KIND(RPC_PRE_VOTE, PART_GRANTED);
    bool is_answer = contacts->has_request && contacts->request.from == frame->to;
    if (is_answer && (grants_vote || grants_pre_vote)) check_support(machine);
}

void leader_checks_handled(struct machine *machine)
{
    struct contacts *before = &machine->contacts;
    bool has_own_request = before->has_request && before->request.kind != MESSAGE_NODE;
    before->has_request = false;
    if (!has_own_request) return; /* a user's node is judged by its answer */

    const struct peer_status status = peer_status(&machine->peer);
    bool has_changed = status.term != before->term || status.voted_for != before->voted_for;
    if (before->request.kind == MESSAGE_VOTE_REQUEST) {
        bool is_transfer = before->request.flag;
        if (has_changed && !is_transfer && config_of(machine)->features.check_quorum)
            check_support(machine);
        return;
    }

    const struct update *update = &machine->peer.update;
    bool has_replied = update->after_write_count > before->reply_count;
    if (has_changed)
        ORACLE_REPORT(&machine->world->oracle, PRE_VOTE_CHANGES_STATE, .peer = machine->id,
                      .other = before->request.from, .term = status.term, .vote = status.voted_for,
                      .other_term = before->term, .other_vote = before->voted_for);
    else if (has_replied && update->after_write[before->reply_count].granted)
        check_support(machine);
}

/* ---- check-quorum ---- */

static void check_step_down(struct machine *machine)
{
    const struct peer_status status = peer_status(&machine->peer);
    peer_set recent = recent_contacts(machine, config_of(machine)->election_max_ns);
    bool is_removed = !peer_in(configuration_voters(&status.configuration), machine->id);

    if (!is_removed && quorum_is_met(&status.configuration, recent))
        ORACLE_REPORT(&machine->world->oracle, NEEDLESS_STEP_DOWN, .peer = machine->id,
                      .term = status.term, .peers = recent);
}

/* A new leader, and a leader with new members, have one election timeout to get replies. */
static void check_staying(struct machine *machine)
{
    struct contacts *contacts = &machine->contacts;
    const struct peer_status status = peer_status(&machine->peer);
    uint64_t now_ns = local_now_ns(machine);

    bool is_new = contacts->led_term != status.term;
    if (is_new) contacts->replied = 0;
    if (is_new || contacts->led_configuration != status.configuration.index)
        contacts->led_since_ns = now_ns;
    contacts->led_term = status.term;
    contacts->led_configuration = status.configuration.index;
    if (now_ns - contacts->led_since_ns <= config_of(machine)->election_max_ns) return;

    peer_set recent = recent_contacts(machine, config_of(machine)->election_max_ns);
    if (quorum_is_met(&status.configuration, recent)) return;

    struct violation violation =
        VIOLATION(LEADS_WITHOUT_QUORUM, .peer = machine->id, .term = status.term);
    oracle_report(&machine->world->oracle,
                  quorum_explain(&violation, &status.configuration, recent));
}

void leader_checks_turn(struct machine *machine)
{
    struct contacts *contacts = &machine->contacts;
    const struct peer_status status = peer_status(&machine->peer);
    contacts->has_request = false; /* in a full turn, the last request is followed by other steps */
    if (!config_of(machine)->features.check_quorum) return;

    if (status.role == LEADER) {
        check_staying(machine);
    } else if (contacts->led_term != 0) {
        if (contacts->led_term == status.term) check_step_down(machine);
        contacts->led_term = 0;
    }
}

/* ---- reads ---- */

/* TimeoutNow can arrive at any time, so it ends the leases of its term [T §6.4.1]. */
static bool may_use_lease(const struct world *world)
{
    if (world->config.raft.features.reads != READS_LEASE) return false;

    for (uint32_t id = 1; id <= world->slots; id++)
        if (world->oracle.votes[id].take_over_term == world->oracle.newest_term) return false;
    return true;
}

struct read_start leader_checks_begin_read(const struct world *world)
{
    const struct oracle *oracle = &world->oracle;
    return (struct read_start){ world->now_ns, oracle->newest_term, oracle->committed.count,
                                oracle->proposal_count, may_use_lease(world) };
}

/* An unconfirmed read is hardly ever stale, so also check that a confirmation was possible. */
void leader_checks_end_read(struct world *world, const struct read_start *start,
                            const struct frame *reply)
{
    struct oracle *oracle = &world->oracle;
    oracle_check_read(oracle, reply->from, reply->client.index, start->commits);

    uint32_t leader = reply->client.leader;
    bool is_quorum_known = leader != PEER_NONE && reply->term == start->newest_term &&
                           oracle->proposal_count == start->proposal_count;
    if (start->may_use_lease || !is_quorum_known) return;

    peer_set followers = peer_bit(leader);
    for (uint32_t id = 1; id <= world->slots; id++)
        if (world->machines[id].followed_ns >= start->time_ns) followers |= peer_bit(id);
    if (quorum_is_met(&oracle->in_use[leader], followers)) return;

    struct violation violation =
        VIOLATION(READ_NOT_CONFIRMED, .peer = reply->from, .other = leader, .term = reply->term);
    oracle_report(oracle, quorum_explain(&violation, &oracle->in_use[leader], followers));
}

/* ---- events ---- */

/* A paused leader also counts, because it could resume at any moment. */
static void check_leases(struct world *world, const struct trace_event *election)
{
    for (uint32_t id = 1; id <= world->slots; id++) {
        const struct machine *other = &world->machines[id];
        const struct peer_status status = peer_status(&other->peer);
        if (other->up && status.term < election->term &&
            local_now_ns(other) < peer_lease_end(&other->peer))
            ORACLE_REPORT(&world->oracle, LEASES_OVERLAP, .peer = id, .term = status.term,
                          .other = election->self, .other_term = election->term);
    }
}

static peer_set running_peers(const struct world *world)
{
    peer_set running = 0;
    for (uint32_t id = 1; id <= world->slots; id++)
        if (world->machines[id].up && world->machines[id].paused_ns <= world->now_ns)
            running |= peer_bit(id);
    return running;
}

/* Return true if the last winner should be sending heartbeats that peer `id` accepts in `term`. */
static bool has_working_leader(const struct world *world, uint32_t id, uint64_t term)
{
    peer_set running = running_peers(world);
    if (!peer_in(running, world->elected_peer) || world->elected_peer == id) return false;

    struct peer_status leader = machine_status(&world->machines[world->elected_peer]);
    bool is_member = peer_in(configuration_members(&leader.configuration), id);
    bool may_be_disrupted =
        leader.configuration.index != 0 && term > leader.term; /* by a removed peer */
    return leader.role == LEADER && !may_be_disrupted && is_member &&
           quorum_is_met(&leader.configuration, running);
}

static void check_timeout(struct world *world, const struct trace_event *event)
{
    const struct raft_config *config = &world->config.raft;
    bool has_time_to_spare = config->heartbeat_ns + world->network.latency.max_ns + world->lag_ns <=
                             config->election_min_ns / 2;
    if (event->waited_ns == 0 || world->healthy_since_ns == TIME_NEVER || !has_time_to_spare)
        return;

    uint64_t healthy_ns = world->now_ns - MAX_OF(world->healthy_since_ns, world->settled_at_ns);
    uint64_t old_term = event->term - (event->kind == TRACE_BECAME_CANDIDATE);
    if (healthy_ns >= HEALTHY_TIMEOUTS * config->election_max_ns &&
        has_working_leader(world, event->self, old_term))
        ORACLE_REPORT(&world->oracle, NEEDLESS_TIMEOUT, .peer = event->self, .term = event->term,
                      .count = healthy_ns / NS_PER_MS, .other = world->elected_peer);
}

void leader_checks_excuse_elections(struct world *world)
{
    world->elections.excused_ns = MAX_OF(world->elections.excused_ns, world->now_ns);
}

/* An election is needless if it replaces a leader that has won since the last fault. A plan that
 * sets the timers may be studying such elections. */
static void count_election(struct machine *machine, const struct trace_event *event)
{
    struct world *world = machine->world;
    struct calm_elections *elections = &world->elections;
    if (event->term <= elections->term) return;

    uint64_t calm_ns = MAX_OF(world->healthy_since_ns, elections->excused_ns);
    uint64_t grace_ns = time_scale_wait(HEALTHY_TIMEOUTS * (USUAL_ELECTION_MS * NS_PER_MS),
                                        traits_of(machine)->election_ms);
    bool replaces_calm_leader = elections->term != 0 && elections->won_ns >= calm_ns;
    bool is_needless = replaces_calm_leader && world->now_ns - calm_ns >= grace_ns &&
                       running_peers(world) == peers_up_to(world->slots);

    elections->term = event->term;
    elections->won_ns = world->now_ns;
    elections->needless += is_needless && !steering_is_wanted(&world->node_settings);
    if (is_needless && elections->needless > NEEDLESS_ELECTIONS_MAX)
        ORACLE_REPORT(&world->oracle, NEEDLESS_ELECTIONS, .peer = machine->id, .term = event->term,
                      .count = elections->needless);
}

/* A reply describes the logs of its own term. If a leader counts it in a later one (OR2), a leader
 * in between may have replaced these entries on either side. The leader then commits an entry that
 * the follower lacks. Up to its commit index, nothing is left to count. */
static void check_node_reply(struct machine *machine, const struct trace_event *indexes)
{
    const struct contacts *contacts = &machine->contacts;
    uint64_t before = machine->match_seen[indexes->other];
    machine->match_seen[indexes->other] = indexes->match_index;

    bool has_risen = indexes->match_index > MAX_OF(before, contacts->commit_index);
    bool has_only_old =
        indexes->other == contacts->old_sender && !peer_in(contacts->replied, indexes->other);
    if (has_risen && has_only_old)
        ORACLE_REPORT(&machine->world->oracle, MATCH_FROM_OLD_REPLY, .peer = machine->id,
                      .term = indexes->term, .other = indexes->other,
                      .other_term = contacts->old_term, .index = indexes->match_index);
}

static void check_reported_vote(struct machine *machine, const struct trace_event *vote)
{
    const struct contacts *contacts = &machine->contacts;
    bool is_answer = contacts->has_request && contacts->request.from == vote->other;
    if (is_answer && is_unrecognized(&contacts->request)) check_support(machine);
}

static void check_node_event(struct machine *machine, const struct trace_event *event)
{
    switch (event->kind) {
    case TRACE_SEEN_LEADER: count_election(machine, event); break;
    case TRACE_BECAME_LEADER:
        count_election(machine, event);
        machine->contacts = (struct contacts){ .elected_ns = machine->world->now_ns };
        memset(machine->match_seen, 0, sizeof(machine->match_seen));
        break;
    case TRACE_TIMEOUT_NOW_OBEYED: /* that message may also have brought it a new term */
        allow_take_over(machine->world, machine->id, machine_status(machine).term - 1);
        machine->world->oracle.votes[machine->id].obeyed_term = machine_status(machine).term - 1;
        break;
    case TRACE_VOTE_GRANTED: check_reported_vote(machine, event); break;
    case TRACE_FOLLOWER_INDEXES: check_node_reply(machine, event); break;
    default: break;
    }
}

void leader_checks_event(struct machine *machine, const struct trace_event *event)
{
    struct world *world = machine->world;
    if (!program_has(world->program, SHOWS_ALL_STATE)) check_node_event(machine, event);

    switch (event->kind) {
    case TRACE_BECAME_LEADER:
        world->settled_at_ns = world->now_ns;
        world->elected_peer = machine->id;
        if (program_has(world->program, OBEYS_SETTINGS)) check_leases(world, event);
        break;
    case TRACE_CONFIGURED: world->settled_at_ns = world->now_ns; break;
    case TRACE_BECAME_PRE_CANDIDATE:
    case TRACE_BECAME_CANDIDATE: check_timeout(world, event); break;
    default: break;
    }
}

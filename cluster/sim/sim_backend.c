/* cluster/sim/sim_backend.c - implements the plan backend and the cluster driver for simulated
 * peers. */
#include "cluster/sim/sim_backend.h"

#include "base/memory_check.h"
#include "check/history/verdict.h"
#include "cluster/sim/held_packets.h"
#include "fault/execute.h"
#include "fault/node_restrictions.h"
#include "host/disk/crash_search.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* how long clients wait for an answer if the clock stops */
static const uint64_t STOPPED_CLOCK_TIMEOUT_NS = 8 * NS_PER_S;

static void trace(void *state, struct trace_event *event)
{
    const struct sim_backend *backend = state;
    oracle_check_event(&backend->world->oracle, event);
    world_publish_event(backend->world, event);
}

static void trace_kind(struct sim_backend *backend, enum trace_kind kind, uint32_t other)
{
    trace(backend, &(struct trace_event){ .kind = (uint16_t)kind, .other = (uint8_t)other });
}

/* ---- time ---- */

static uint64_t now(void *state)
{
    const struct sim_backend *backend = state;
    return backend->world->now_ns + backend->offset_ns;
}

static uint64_t cluster_now(void *state)
{
    const struct sim_backend *backend = state;
    return backend->world->now_ns;
}

void sim_backend_run(struct sim_backend *backend, uint64_t plan_ns)
{
    /* step() may already have advanced the clock past this time */
    if (plan_ns < now(backend)) return;
    if (backend->rate_ppm == 0) backend->offset_ns = plan_ns - backend->world->now_ns;
    else world_run(backend->world, MAX_OF(plan_ns, backend->offset_ns) - backend->offset_ns);
}

static bool set_rate(void *state, uint64_t rate_ppm)
{
    struct sim_backend *backend = state;
    bool changed = rate_ppm != backend->rate_ppm;
    if (backend->rate_ppm != 0) backend->stopped_since_ns = now(backend);
    backend->rate_ppm = rate_ppm;
    return changed;
}

static bool step(void *state, uint64_t time_ns, uint64_t *moved_ns)
{
    struct world *world = ((struct sim_backend *)state)->world;
    uint64_t from_ns = world->now_ns;
    uint64_t to_ns = time_ns != 0 ? from_ns + time_ns : world_next_ns(world);
    if (to_ns == TIME_NEVER) return false;
    world_run(world, to_ns);
    *moved_ns = world->now_ns - from_ns;
    return true;
}

/* ---- peers ---- */

static void view(void *state, struct cluster_view *view)
{
    const struct world *world = ((const struct sim_backend *)state)->world;
    *view = (struct cluster_view){ .slots = world->slots - world->spares,
                                   .leader = world_leader(world),
                                   .actor = world->watch.actor,
                                   .named = world->watch.named,
                                   .program = world->program };
    uint64_t seen_term = 0;
    for (uint32_t id = 1; id <= world->slots; id++) {
        if (!world->machines[id].up) continue;

        struct peer_status status = machine_status(&world->machines[id]);
        view->alive |= peer_bit(id);
        if (view->leader == PEER_NONE || view->leader == id)
            configuration_keep_newer(&view->configuration, &status.configuration);
        cluster_view_add_seen(view, id, status.seen, &seen_term);
        if (role_is_campaigning(status.role)) view->candidates |= peer_bit(id);
        if (status.role == LEADER) view->leaders |= peer_bit(id);
        if (world_is_paused(world, id)) view->paused |= peer_bit(id);
    }
}

static bool get_candidacy(void *state, uint32_t id, struct candidacy *candidacy)
{
    const struct machine *machine = &((const struct sim_backend *)state)->world->machines[id];
    if (!machine->up) return false;

    struct peer_status status = machine_status(machine);
    *candidacy =
        (struct candidacy){ log_last(&status.log), status.commit_index, status.configuration };
    return true;
}

/* A live peer draws the delays and losses of its incoming links, and starts over when it restarts.
 * If a run should match a live one, do the same. */
static void restart_links(const struct sim_backend *backend, uint32_t id)
{
    const struct network *network = &backend->world->network;
    uint64_t seed = backend->settings.timeout_seed;
    for (uint32_t from = 1; seed != 0 && from <= network->slots; from++)
        rng_seed(&network_link(network, from, id)->state.rng, seed, from, id);
}

static err_t change_process(void *state, enum process_change change, uint32_t id)
{
    struct sim_backend *backend = state;
    struct world *world = backend->world;
    switch (change) {
    case PROCESS_RESTART:
        if (world_peer(world, id) != NULL)
            return err_set(ERR_DOWN, "peer %u is running; kill it first", id);
        trace_kind(backend, TRACE_RESTARTED, id);
        restart_links(backend, id);
        machine_start(&world->machines[id]);
        break;
    case PROCESS_PAUSE:
        if (world_is_paused(world, id)) return err_set(ERR_DOWN, "peer %u is already paused", id);
        world_pause(world, id, TIME_NEVER);
        trace_kind(backend, TRACE_PAUSED, id);
        break;
    case PROCESS_RESUME:
        if (!world_is_paused(world, id)) return err_set(ERR_DOWN, "peer %u is not paused", id);
        world_pause(world, id, 0);
        trace_kind(backend, TRACE_RESUMED, id);
        break;
    case PROCESS_KILL:
        trace_kind(backend, TRACE_KILLED, id);
        world_kill(world, id);
        break;
    case PROCESS_POWER_CUT:
    case PROCESS_POWER_CUT_WITH_ZEROS:
        trace(backend, &(struct trace_event){ .kind = TRACE_KILLED,
                                              .other = (uint8_t)id,
                                              .extra = world_reports_on_time(world, id),
                                              .is_power_cut = true });
        world_power_cut(world, id, change == PROCESS_POWER_CUT_WITH_ZEROS);
        break;
    }
    return ERR_OK;
}

static err_t add_peers(void *state, uint32_t count)
{
    struct world *world = ((struct sim_backend *)state)->world;
    if (count > world->spares) return err_set(ERR_INPUT, "there is no slot for a new peer");

    for (; count > 0; count--) {
        world->spares--;
        machine_start(&world->machines[world->slots - world->spares]);
    }
    return ERR_OK;
}

static bool set_fault(void *state, enum peer_fault fault, uint32_t id, uint64_t value)
{
    struct machine *machine = &((struct sim_backend *)state)->world->machines[id];
    uint64_t before = 0;
    switch (fault) {
    case FAULT_CRASH_POINT:
        before = machine->crash_at == CRASH_NOWHERE ? (uint32_t)CRASH_OFF : machine->crash_at;
        machine->crash_at = machine->up ? (uint32_t)value : (uint32_t)CRASH_NOWHERE;
        break;
    case FAULT_SLOW_DISK:
        before = machine->write_delay_ns;
        machine->write_delay_ns = value;
        /* a node's unfinished work may be due now */
        if (!program_has(machine->world->program, USES_STORE))
            machine_schedule_turn(machine, machine->world->now_ns);
        break;
    case FAULT_SLOW_WORK:
        before = machine->slow_work;
        machine->slow_work = (enum disk_work)value;
        break;
    case FAULT_FAIL_DISK:
        /* this also replaces an error that has not begun, which is always a change */
        before = machine->spared_writes > 0 ? UINT64_MAX : (uint64_t)machine->disk_errno;
        machine_fail_disk(machine, (int)value);
        break;
    case FAULT_SPARED_WRITES:
        before = machine->spared_writes;
        machine_spare_writes(machine, (uint32_t)value);
        break;
    case FAULT_CLOCK_RATE: return machine_set_clock_rate(machine, (uint32_t)value);
    }
    return value != before;
}

static bool set_file_crash_points(void *state, const struct command *command, uint32_t id)
{
    struct crash_search *search = ((struct sim_backend *)state)->world->crash_search;
    if (search == NULL) return false;

    bool was_armed = peer_in(search->armed, id);
    search->armed &= ~peer_bit(id);
    if (!command->is_on) return was_armed;

    struct file_crash_point *only = &search->only;
    snprintf(only->after, sizeof(only->after), "%s", command->key != NULL ? command->key : "");
    snprintf(only->before, sizeof(only->before), "%s", command->key != NULL ? command->value : "");
    search->skips = command->skips;
    search->armed |= peer_bit(id);
    return true;
}

static err_t damage_disk(void *state, enum disk_damage damage, uint32_t id)
{
    struct world *world = ((struct sim_backend *)state)->world;
    return machine_damage_disk(&world->machines[id], damage);
}

static err_t send_request(void *state, enum message_kind kind, uint32_t id, const char *value)
{
    struct sim_backend *backend = state;
    struct packet packet = {
        .frame = { .kind = (uint8_t)kind,
                   .to = (uint8_t)id,
                   .body_bytes = (uint32_t)strlen(value) },
        .body = (const uint8_t *)value,
    };
    if (!program_has(backend->world->program, SERVES_SESSIONS) && kind == MESSAGE_START_REQUEST) {
        /* a user's node does not support this request: send a write, and ignore the reply */
        const struct command put = { .verb = VERB_PUT, .key = "proposed", .value = value };
        const struct sim_client *ignored;
        return workload_submit(&backend->workload, &put, id, &ignored);
    }
    if (kind == MESSAGE_TIMEOUT_NOW) world_timeout(backend->world, id);
    else world_send(backend->world, &packet);
    return ERR_OK;
}

static err_t send_change(void *state, uint32_t id, const struct change_request *request)
{
    struct sim_backend *backend = state;
    return workload_submit_change(&backend->workload, id, request, NULL);
}

/* ---- links ---- */

static void publish_links(void *state)
{
    struct sim_backend *backend = state;
    const struct network *network = &backend->world->network;
    for (uint32_t from = 0; from < network->endpoints; from++) {
        const struct link_rule *rules = backend->table.rule[network_rule_index(network, from)];
        for (uint32_t to = 0; to < network->endpoints; to++)
            network_link(network, from, to)->rule = rules[network_rule_index(network, to)];
    }
}

/* ---- held messages ---- */

static struct hold_rules *hold_rules(void *state)
{
    return &((struct sim_backend *)state)->world->network.holds;
}

static void release_messages(void *state)
{
    held_packets_release(((struct sim_backend *)state)->world);
}

static void list_messages(void *state, struct message_list *list)
{
    held_packets_list(((struct sim_backend *)state)->world, list);
}

static err_t decide_message(void *state, const struct command *command, uint32_t from, uint32_t to)
{
    return held_packets_decide(((struct sim_backend *)state)->world, command, from, to);
}

static bool awaits_message(void *state, uint64_t sequence)
{
    return network_has_fate(&((struct sim_backend *)state)->world->network, sequence);
}

static bool is_settled(void *state, uint64_t since_ns)
{
    return held_packets_have_settled(((struct sim_backend *)state)->world, since_ns);
}

/* ---- clients ---- */

static err_t load(void *state, const struct command *command, bool *changed)
{
    struct sim_backend *backend = state;
    bool is_running = backend->workload.client_count > 0 && !backend->workload.is_stopping;
    *changed = command->load.ops != 0 || is_running;
    if (command->load.ops == 0) {
        workload_stop(&backend->workload);
        return ERR_OK;
    }
    struct load_shape shape = { .clients = command->load.clients,
                                .sessions = load_processes(command->load.clients),
                                .keys = command->load.keys,
                                .bytes = command->load.bytes,
                                .ops = command->load.ops,
                                .think_ns = NS_PER_MS,
                                .retry_ns = LOAD_RETRY_NS,
                                .give_up_ns = LOAD_GIVE_UP_NS };
    if (!program_has(backend->world->program, SERVES_SESSIONS)) shape.ops &= NODE_LOAD_OPS;
    if (command->load.per_second > 0)
        shape.period_ns = NS_PER_S * shape.clients / command->load.per_second;
    workload_start(&backend->workload, &shape);
    return ERR_OK;
}

static err_t submit_operation(struct sim_backend *backend, const struct command *command,
                              const struct sim_client **client)
{
    struct cluster_view cluster;
    uint32_t peer;
    view(backend, &cluster);
    err_t err = command_target_peer(command, &cluster, &backend->rng, &peer);

    /* Without sessions, a write may get only one try. With seeded timeouts, the run should match
     * a live one, whose client also starts at the newest leader. */
    bool knows_leader = !program_has(backend->world->program, SERVES_SESSIONS) ||
                        backend->settings.timeout_seed != 0;
    if (knows_leader && cluster.leader != 0)
        client_set_leader(backend->workload.endpoints[0].client, cluster.leader);
    return err == ERR_OK ? workload_submit(&backend->workload, command, peer, client) : err;
}

static bool get_answer(void *state, const struct pending_operation *pending, struct answer *answer)
{
    struct sim_backend *backend = state;
    const struct sim_client *client = (const struct sim_client *)(const void *)pending;
    if (client->is_pending) {
        if (backend->rate_ppm != 0 ||
            now(backend) - backend->stopped_since_ns < STOPPED_CLOCK_TIMEOUT_NS)
            return false;
        *answer = (struct answer){ .status = HISTORY_UNKNOWN,
                                   .unanswered = true,
                                   .reason = "the cluster clock is stopped; no answer in time" };
        return true;
    }
    const struct operation *operation = &client->operation;
    bool get = operation->op == OPERATION_GET;
    *answer = (struct answer){ .status = operation->status,
                               .unanswered = client->unanswered,
                               .is_refused = client->is_refused,
                               .found = operation->done,
                               .output = get && operation->done ? operation->output : NULL,
                               .reason = client->failure_reason,
                               .lone_receiver = client->lone_receiver,
                               .asked_peer = operation->asked_peer,
                               .outcome = client->outcome,
                               .peers = client->changed_peers };
    return true;
}

/* ---- verdicts ---- */

/* Check the history. Pending operations are checked as operations with an unknown outcome. */
static void check_operations(struct sim_backend *backend, struct verdict *verdict)
{
    static const struct linearizable_limits limits = { LINEARIZABLE_MEMORY_BYTES,
                                                       LINEARIZABLE_TIMEOUT_NS };
    struct workload *workload = &backend->workload;
    struct history *history = &workload->history;
    size_t completed = history->count, bytes;
    workload_add_pending(workload);

    FILE *file = open_memstream(&verdict->report, &bytes);
    CHECK_ALLOCATED(file);
    verdict->linearizable = verdict_write(file, history, &limits, &verdict->violation);
    CHECK_ALLOCATING(fclose(file) == 0);
    safety_blame_clock(backend->world->oracle.safety, &verdict->violation);
    history->count = completed;
}

static struct served count_served(void *state)
{
    const uint64_t *counts = ((const struct sim_backend *)state)->world->counts;
    uint64_t reads = counts[count_of_operation(OPERATION_GET, HISTORY_OK)] +
                     counts[count_of_operation(OPERATION_CAS, HISTORY_OK)] -
                     counts[COUNT_CAS_REPLACED];
    return (struct served){ counts[COUNT_OPERATIONS_OK], counts[COUNT_OPERATIONS_OK] - reads };
}

static err_t read_history(void *state, struct history *history)
{
    const struct history *own = &((const struct sim_backend *)state)->workload.history;
    err_t err = ERR_OK;
    for (size_t i = 0; i < own->count && err == ERR_OK; i++)
        err = history_add(history, &own->operations[i]);
    return err;
}

static bool is_volatile(void *state)
{
    const struct world *world = ((const struct sim_backend *)state)->world;
    if (world->nodes == NULL) return false;

    struct node_traits traits = *world->node_driver->traits(world->nodes);
    node_traits_infer_volatile(&traits, world->node_driver->storage(world->nodes, world->slots));
    return traits.is_volatile;
}

static bool has_uncompared_state(void *state)
{
    const struct sim_backend *backend = state;
    return safety_has_uncompared_state(backend->world->oracle.safety);
}

static bool check_history(void *state, struct expected_failures expected, struct verdict *verdict)
{
    struct sim_backend *backend = state;
    *verdict = (struct verdict){ .err = ERR_OK };
    if (!backend->workload.is_stopping) workload_stop(&backend->workload);

    bool can_drain = backend->rate_ppm != 0 && !backend->world->oracle.violated;
    if (can_drain && !workload_is_done(&backend->workload)) return false;

    backend->workload.history.expected = expected;
    check_operations(backend, verdict);
    return true;
}

static const struct violation *get_violation(void *state)
{
    struct sim_backend *backend = state;
    const struct oracle *oracle = &backend->world->oracle;
    return oracle->violated ? &oracle->violation : NULL;
}

static uint64_t record_failure(void *state, const struct violation *violation)
{
    struct sim_backend *backend = state;
    struct trace_event event = violation_event(violation);
    trace(backend, &event);
    return backend->world->now_ns;
}

/* ---- observation ---- */

struct coverage sim_backend_coverage(const struct world *world)
{
    if (program_has(world->program, SHOWS_ALL_STATE)) return (struct coverage){ 0 };

    const struct node_traits *traits = world->node_driver->traits(world->nodes);
    bool has_parts = program_has(world->program, HAS_PARTS);
    return (struct coverage){ .program = world->program,
                              .is_simulated = true,
                              .problems = safety_node_problems(world->oracle.safety),
                              .election_ms = traits->election_ms,
                              .is_measured = traits->is_measured,
                              .steering = traits->steering,
                              .only_elects = has_parts && traits->only_elects,
                              .reported = world->node_driver->members(world->nodes) };
}

/* A simulated peer runs its whole turn when a slow write starts. Hide the progress that a real peer
 * would make only after the write. */
static void hide_pending_write(const struct machine *machine, struct peer_facts *peer)
{
    const struct disk_save *save = machine->pending_save;
    if (save == NULL) return;

    if (save->count > 0) peer->durable_index = save->first_index - 1;
    peer->commit_index = MIN_OF(peer->commit_index, machine->commit_seen);
    peer->last_applied = MIN_OF(peer->last_applied, machine->commit_seen);
}

void sim_backend_copy_status(struct peer_facts *peer, const struct peer_status *status)
{
    peer->role = status->role;
    peer->leader = status->leader;
    peer->term = status->term;
    peer->voted_for = status->voted_for;
    peer->first_index = status->log.first_index;
    peer->last_index = status->log.last_index;
    peer->last_term = log_last(&status->log).term;
    peer->durable_index = status->durable_index;
    peer->commit_index = status->commit_index;
    peer->last_applied = status->last_applied;
    peer->state_hash = status->state_hash;
    peer->configuration = status->configuration;
    peer->transfer_target = status->transfer_target;
    facts_set_runs(peer, status->log.runs, status->log.count);
}

static struct peer_facts machine_facts(const struct machine *machine)
{
    if (!machine->up) return (struct peer_facts){ .is_dead = true };

    const struct peer *peer = &machine->peer;
    struct peer_status status = machine_status(machine);
    bool uses_store = program_has(machine->world->program, USES_STORE);
    struct slow_disk disk = { machine->write_delay_ns, machine->slow_work };
    uint64_t write_ns = slow_disk_delay_ns(disk, WORK_WRITE);

    struct peer_facts facts = { .is_paused = world_is_paused(machine->world, machine->id),
                                .has_failed_disk = (uses_store ? peer->disk_errno
                                                               : machine_disk_error(machine)) != 0,
                                .has_failed_snapshot = peer->snapshot_errno != 0,
                                .awaits_disk = peer->disk_errno != 0,
                                .slow_disk_ns = write_ns,
                                .slow_work_ns = disk.delay_ns - write_ns,
                                .clock_rate_ppm = machine->rate_ppm };
    sim_backend_copy_status(&facts, &status);
    hide_pending_write(machine, &facts);
    return facts;
}

static void observe_followers(const struct world *world, struct expect_view *view)
{
    uint32_t leader = expect_view_leader(view, view->live);
    if (leader == PEER_NONE) return;

    struct peer_status status = machine_status(&world->machines[leader]);
    for (uint32_t id = 1; id <= view->slots; id++)
        view->match_index[id] = peer_status_match_index(&status, id);
}

static void observe(void *state, struct expect_view *view)
{
    struct sim_backend *backend = state;
    const struct world *world = backend->world;
    view->slots = world->slots - world->spares;
    view->dead = view->live = view->starting = view->kill_pending = view->failed_disks = 0;
    view->coverage = sim_backend_coverage(world);
    view->counts = (struct expect_counts){ .rpcs = world->counts[COUNT_RPCS],
                                           .elections = world->counts[COUNT_ELECTIONS],
                                           .turns = world->counts[COUNT_TURNS],
                                           .operations = backend->workload.history.count,
                                           .term = world->oracle.newest_term,
                                           .commits = world->oracle.committed.count };
    view->events = &world->watch.tally;
    view->holding = network_holding(&world->network);
    if (world->crash_search != NULL) {
        view->counts.crashes = world->crash_search->crashes.count;
        view->counts.lacks_crashes = world->crash_search->has_skipped;
    }
    for (uint32_t id = 1; id <= view->slots; id++) {
        struct peer_facts peer = machine_facts(&world->machines[id]);
        expect_view_add(view, id, &peer);
        view->sent[id] = &world->machines[id].sent;
        if (machine_has_pending_kill(&world->machines[id])) view->kill_pending |= peer_bit(id);
    }
    observe_followers(world, view);
    expect_view_infer(view);
    expect_view_connect(view, &backend->table);
}

/* Hints are the warnings that only a failure shows. */
static bool has_hints(const struct world *world)
{
    struct caveat_list usual = { 0 }, all = { 0 };
    world->node_driver->warnings(world->nodes, false, &usual);
    world->node_driver->warnings(world->nodes, true, &all);
    return all.count > usual.count;
}

/* Describe the first node that has fallen silent, and return false if there is none. */
static bool add_stuck_node(const struct world *world, struct out *out)
{
    if (world->nodes == NULL || world->oracle.violated) return false;

    for (uint32_t id = 1; id <= world->slots; id++) {
        const struct machine *machine = &world->machines[id];
        bool may_run = machine->up && machine->paused_ns <= world->now_ns;
        if (may_run && world->node_driver->add_silence(world->nodes, id, world->now_ns, out))
            return true;
    }
    return false;
}

static const struct evidence *get_evidence(void *state)
{
    const struct sim_backend *backend = state;
    return backend->world->evidence;
}

static void diagnose_world(void *state, struct question question, struct diagnosis *diagnosis)
{
    const struct sim_backend *backend = state;
    const struct world *world = backend->world;
    const struct client *client = backend->workload.endpoints[0].client;
    *diagnosis = (struct diagnosis){
        .question = question,
        .facts = { .slots = world->slots - world->spares,
                   .now_ns = world->now_ns,
                   .settings = backend->settings,
                   .coverage = sim_backend_coverage(world),
                   .rule = link_table_rule,
                   .links = &backend->table,
                   .holding = network_holding(&world->network),
                   .evidence = world->evidence,
                   .error = client_last_error(client, world->now_ns) },
    };

    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++) {
        diagnosis->facts.peer[id] = machine_facts(&world->machines[id]);
        diagnosis->facts.refusals[id] = client_last_refusal(client, id, world->now_ns);
    }
    diagnosis->has_stuck_node =
        question.has_failed && add_stuck_node(world, &(struct out){ (char[1]){ 0 }, 1, 0 });
    diagnose(diagnosis);
    diagnosis->has_hint = question.has_failed && world->nodes != NULL && has_hints(world);

    if (world->observer.each_diagnosis != NULL)
        world->observer.each_diagnosis(world->observer.context, diagnosis, world);
}

/* ---- commands ---- */

static const struct cluster_driver driver = {
    .view = view,
    .get_candidacy = get_candidacy,
    .trace = trace,
    .change_process = change_process,
    .add_peers = add_peers,
    .set_fault = set_fault,
    .set_file_crash_points = set_file_crash_points,
    .damage_disk = damage_disk,
    .send = send_request,
    .send_change = send_change,
    .publish_links = publish_links,
    .set_rate = set_rate,
    .step = step,
    .load = load,
    .hold_rules = hold_rules,
    .release_messages = release_messages,
    .list_messages = list_messages,
    .decide_message = decide_message,
};

/* Execute a command, and record whether the cluster is healthy afterwards. Stability
 * (leader-stability in cluster/sim/checks/leader_checks.h) is checked only while there are no
 * faults. */
static err_t execute(void *state, const struct command *command, struct command_effect *effect)
{
    struct sim_backend *backend = state;
    struct world *world = backend->world;
    struct execute_target target = { &driver, backend, &backend->table, &backend->rng };
    err_t err = node_restrictions_check(command, sim_backend_coverage(world), true);
    bool crashes = err == ERR_OK && command->verb == VERB_CRASH_POINTS && command->is_on;
    if (crashes && world->node_driver->traits(world->nodes)->is_volatile)
        err = err_set(ERR_INPUT, "the nodes declare `volatile`, so they have no crash points");
    if (crashes && err == ERR_OK) world->crash_search->lines_begun++;
    if (err == ERR_OK) err = execute_command(&target, command, effect);
    if (err == ERR_OK && command->verb == VERB_SNAPSHOT && !command->is_nowait)
        for (uint32_t id = 1; id <= PEER_MAX; id++)
            if (peer_in(effect->peers, id)) snapshot_memory_hurry(world->machines[id].snapshots);

    if (command->verb == VERB_LOAD) return err;
    world->healthy_since_ns = world_is_healthy(world) ? world->now_ns : TIME_NEVER;
    return err;
}

static uint32_t choose_peer(void *state, const struct selector *selector, uint32_t name)
{
    struct sim_backend *backend = state;
    struct cluster_view cluster;
    view(backend, &cluster);
    return selector_choose_for_name(selector, name, &cluster, &backend->rng);
}

static peer_set select_peers(void *state, const struct selector *selector, peer_set named)
{
    struct sim_backend *backend = state;
    struct cluster_view cluster;
    view(backend, &cluster);
    return selector_resolve(selector, &cluster, named, &backend->rng);
}

static err_t submit_change(struct sim_backend *backend, const struct command *command,
                           const struct sim_client **client)
{
    struct world *world = backend->world;
    struct execute_target target = { &driver, backend, &backend->table, &backend->rng };
    struct change_order order;
    err_t err = node_restrictions_check(command, sim_backend_coverage(world), true);
    if (err == ERR_OK) err = execute_prepare_change(&target, command, &order);
    if (err != ERR_OK) return err;

    world->healthy_since_ns = world_is_healthy(world) ? world->now_ns : TIME_NEVER;
    return workload_submit_change(&backend->workload, order.peer, &order.request, client);
}

static err_t submit(void *state, const struct command *command, struct pending_operation **pending)
{
    const struct sim_client *client = NULL;
    err_t err = verb_is_change(command->verb) ? submit_change(state, command, &client)
                                              : submit_operation(state, command, &client);
    if (err == ERR_OK) /* the interpreter passes this pointer only to get_answer() */
        *pending = (struct pending_operation *)(uintptr_t)client;
    return err;
}

/* ---- open and close ---- */

static void add_node_problems(void *state, struct out *out, struct last_words *words)
{
    const struct world *world = ((const struct sim_backend *)state)->world;
    if (world->nodes == NULL) return;

    world->node_driver->add_panic(world->nodes, out, words);
    add_stuck_node(world, out);
}

void sim_backend_open(struct sim_backend *backend, struct world *world, uint64_t seed)
{
    memset(backend, 0, sizeof(*backend));
    /* get_crash is not needed, because a failed CHECK ends the whole run */
    backend->backend = (struct backend){ .state = backend,
                                         .watch = &world->watch,
                                         .now = now,
                                         .execute = execute,
                                         .choose_peer = choose_peer,
                                         .select_peers = select_peers,
                                         .submit = submit,
                                         .get_answer = get_answer,
                                         .count_served = count_served,
                                         .read_history = read_history,
                                         .is_volatile = is_volatile,
                                         .has_uncompared_state = has_uncompared_state,
                                         .observe = observe,
                                         .hold_rules = hold_rules,
                                         .list_messages = list_messages,
                                         .is_settled = is_settled,
                                         .awaits_message = awaits_message,
                                         .check_history = check_history,
                                         .get_violation = get_violation,
                                         .add_node_problems = add_node_problems,
                                         .evidence = get_evidence,
                                         .diagnose = diagnose_world,
                                         .cluster_now = cluster_now,
                                         .history_now = cluster_now,
                                         .is_virtual = true,
                                         .trace_step = trace,
                                         .record_failure = record_failure };
    backend->world = world;
    backend->rate_ppm = PPM;
    world->healthy_since_ns = world->now_ns;
    rng_seed(&backend->rng, seed, 5, 0);
    workload_open(&backend->workload, world, seed);
    backend->workload.history.has_origin = true; /* simulated time starts at 0 */
}

void sim_backend_close(struct sim_backend *backend)
{
    workload_close(&backend->workload);
}

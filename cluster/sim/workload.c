/* cluster/sim/workload.c - chooses random operations, lets the clients execute them, and records
 * the results. */
#include "cluster/sim/workload.h"

#include "base/memory_check.h"
#include "fault/change_order.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

/* ---- the clients' network ---- */

static void net_send(void *state, struct packet *packet)
{
    struct client_endpoint *endpoint = state;
    world_send(endpoint->workload->world, packet);
}

static bool net_receive(void *state, struct packet *packet)
{
    struct client_endpoint *endpoint = state;
    if (endpoint->arrived == NULL) return false;
    *packet = *endpoint->arrived;
    endpoint->arrived = NULL;
    return true;
}

static void net_flush(void *state)
{
    UNUSED(state);
}

static uint64_t new_session(void *state)
{
    const struct client_endpoint *endpoint = state;
    return ++endpoint->workload->sessions;
}

static uint64_t count_duplicates(void *state)
{
    const struct client_endpoint *endpoint = state;
    const struct network *network = &endpoint->workload->world->network;
    uint64_t count = 0;
    for (uint32_t id = 1; id <= network->slots; id++)
        count += network_link(network, endpoint->id, id)->duplicates +
                 network_link(network, id, endpoint->id)->duplicates;
    return count;
}

static void record_refusal(void *record, void *tag, uint32_t peer)
{
    const struct sim_client *client = tag;
    uint32_t number = client->operation.number;
    if (number != 0) client_record_refusal(record, number, peer);
}

/* Replace the endpoint's client, if there is one. */
static void open_client(struct workload *workload, uint32_t index, uint64_t retry_ns)
{
    struct client_endpoint *endpoint = &workload->endpoints[index];
    const struct virtual_nodes *nodes = workload->world->nodes;
    if (endpoint->client != NULL) client_close(endpoint->client);
    endpoint->client = client_open(&(struct client_config){
        .net = { endpoint, net_send, net_receive, net_flush },
        .self = endpoint->id,
        .peers = workload->world->slots,
        .session = new_session(endpoint),
        .new_session = new_session,
        .count_duplicates = count_duplicates,
        .retry_ns = retry_ns,
        .program = workload->world->program,
        .features = workload->world->config.raft.features,
        .can_repeat = nodes != NULL && workload->world->node_driver->traits(nodes)->can_retry,
        .election_ms = nodes != NULL ? workload->world->node_driver->traits(nodes)->election_ms : 0,
    });
    client_watch_refusals(endpoint->client,
                          (struct refusal_watch){ record_refusal, workload->world->client_record });
}

static uint64_t patience_ns(const struct workload *workload, uint64_t usual_ns)
{
    return client_patience_ns(workload->endpoints[0].client, usual_ns);
}

static void schedule_wake(struct workload *workload)
{
    uint64_t due_ns = TIME_NEVER;
    for (uint32_t i = 0; i < workload->client_count; i++)
        due_ns = MIN_OF(due_ns, workload->clients[i].due_ns);
    for (uint32_t i = 0; i < workload->endpoint_count; i++)
        if (workload->endpoints[i].client != NULL)
            due_ns = MIN_OF(due_ns, client_deadline(workload->endpoints[i].client));
    workload->world->clients.due_ns = due_ns;
}

/* ---- starting operations ---- */

/* Each request to a user's node costs two context switches, so spare the needless ones. */
static struct client_roles find_roles(const struct world *world)
{
    struct client_roles roles = { 0 };
    if (world->nodes == NULL ||
        !(world->node_driver->traits(world->nodes)->members & STATE_BIT(ROLE)))
        return roles;

    for (uint32_t id = 1; id <= world->slots; id++) {
        const struct machine *machine = &world->machines[id];
        if (!machine->up) continue;

        struct peer_status status = machine_status(machine);
        uint64_t facts[] = { id, machine->starts, status.term, status.role, status.leader };
        roles.hash = XXH3_64bits_withSeed(facts, sizeof(facts), roles.hash);
        if (status.role == LEADER) roles.leaders |= peer_bit(id);
    }
    return roles;
}

static peer_set find_unreachable(const struct world *world, uint32_t from)
{
    peer_set peers = 0;
    for (uint32_t id = 1; id <= world->slots; id++)
        if (!world->machines[id].up ||
            link_rule_blocks(&network_link(&world->network, from, id)->rule))
            peers |= peer_bit(id);
    return peers;
}

static void report_losses(struct client_endpoint *endpoint)
{
    const struct world *world = endpoint->workload->world;
    if (endpoint->arrived == NULL) { /* too slow to do for each reply */
        client_set_retired(endpoint->client, world_retired_peers(world));
        client_set_roles(endpoint->client, find_roles(world));
    }
    if (!program_has(world->program, SERVES_SESSIONS))
        client_set_unreachable(endpoint->client, find_unreachable(world, endpoint->id));

    for (uint32_t id = 1; id <= world->slots; id++) {
        uint64_t losses = world_count_losses(world, endpoint->id, id);
        const struct machine *machine = &world->machines[id];
        bool has_loss = losses != endpoint->losses[id];
        /* a deposed leader still reports the outcome of a change, but a dead one does not */
        if (id == endpoint->changing_peer)
            has_loss = !machine->up || machine->starts != endpoint->changing_starts;
        if (!has_loss) continue;

        endpoint->losses[id] = losses;
        client_messages_lost(endpoint->client, id);
    }
}

/* Let the clients' record follow an operation that has just been submitted. It leaves out most of
 * the load: reads cannot be lost, and the oracle checks each answer of Ringside's own Raft. */
static void record_call(struct sim_client *client)
{
    struct workload *workload = client->endpoint->workload;
    struct operation *operation = &client->operation;
    bool has_sessions = program_has(workload->world->program, SERVES_SESSIONS);
    if (operation->is_load && (has_sessions || operation->op == OPERATION_GET)) return;

    const struct client *sender = client->endpoint->client;
    struct request_id request = { 0 };
    if (has_sessions)
        request = (struct request_id){ client_session(sender), client_last_sequence(sender) };

    operation->number = ++workload->followed_count;
    client_record_call(workload->world->client_record, operation, request, operation->call_ns);
}

/* Submit the client's operation. `value` and `expect` include their padding; the strings in
 * client->operation may not. Return false if the client has too many pending operations. */
static bool submit(struct sim_client *client, const char *value, const char *expect, uint32_t peer,
                   uint64_t give_up_ns)
{
    const struct operation *operation = &client->operation;
    struct kv_command command = kv_command_of(operation->op, operation->key, value, expect);
    command.is_load = operation->is_load;
    struct client_request request = { &command, peer, give_up_ns, client, client->accepts_refusal };
    client->start = leader_checks_begin_read(client->endpoint->workload->world);
    report_losses(client->endpoint);
    client->is_pending = client_submit(client->endpoint->client, &request, operation->call_ns);
    if (client->is_pending) record_call(client);
    return client->is_pending;
}

/* Return a random minimum length for the next value. */
static uint32_t draw_length(struct workload *workload, enum operation_kind operation)
{
    static const uint32_t edges[] = { WIRE_BYTES_SOFT, WIRE_BYTES_SOFT / 2, KV_VALUE_MAX,
                                      KV_VALUE_MAX + 1u, ENTRY_BYTES_MAX + 1u };
    struct rng *rng = &workload->rng;
    uint32_t bytes = workload->shape.bytes;
    if (workload->shape.large_ppm == 0 || operation != OPERATION_PUT) return bytes;
    if (rng_chance(rng, workload->shape.large_ppm)) {
        bytes = edges[rng_range(rng, 0, COUNT(edges) - 1)];
        bytes -= (uint32_t)rng_range(rng, 0, 1);
        if (rng_chance(rng, PPM / 3)) bytes = (uint32_t)rng_range(rng, 200u << 10, KV_VALUE_MAX);
        workload->world->counts[COUNT_LARGE_VALUE] += bytes > WIRE_BYTES_SOFT;
    } else if (rng_chance(rng, PPM / 3)) {
        bytes += (uint32_t)rng_range(rng, 0, 2000);
    }
    return bytes;
}

/* Return the history's copy of a value, without its padding unless `whole_values` is set. */
static const char *intern_value(struct workload *workload, const char *value, size_t bytes)
{
    char *text = xstrndup(value, bytes);
    if (!workload->whole_values) load_mix_shorten(text);
    const char *interned = history_intern(&workload->history, text);
    free(text);
    return interned;
}

static void draw_operation(struct workload *workload, struct sim_client *client)
{
    enum operation_kind kind = OPERATION_GET;
    if (workload->is_stopping) {
        client->key = client->reads_left--;
    } else {
        client->key = load_mix_draw_key(&workload->mix, &workload->rng);
        kind = load_mix_draw(&workload->mix, &workload->rng, client->key);
    }
    client->operations++;
    client->operation = (struct operation){
        .client = client->number, .call_ns = workload->world->now_ns, .op = kind, .is_load = true
    };
    if (kind == OPERATION_GET || kind == OPERATION_DEL) return;
    client->value = load_mix_value(&workload->mix, client->number, client->operations,
                                   draw_length(workload, kind));
    client->operation.value = intern_value(workload, client->value, strlen(client->value));
}

static void begin_operation(struct workload *workload, struct sim_client *client)
{
    char key[16];
    const struct load_shape *shape = &workload->shape;
    draw_operation(workload, client);
    snprintf(key, sizeof(key), "%s%u", workload->mix.has_numbers ? "" : "k", client->key);
    client->operation.key = history_intern(&workload->history, key);
    const char *expect = NULL;
    if (client->operation.op == OPERATION_CAS) {
        expect = load_mix_expected(&workload->mix, client->key);
        client->operation.expect = intern_value(workload, expect, strlen(expect));
    }
    bool waits_forever = workload->is_stopping || rng_chance(&workload->rng, shape->no_timeout_ppm);
    uint64_t give_up_ns = waits_forever
                              ? TIME_NEVER
                              : workload->world->now_ns + patience_ns(workload, shape->give_up_ns);
    bool sent = submit(client, client->value, expect, 0, give_up_ns);
    CHECK(sent);
    client->due_ns = TIME_NEVER;
}

/* ---- completing operations ---- */

static bool is_load_client(const struct sim_client *client)
{
    return client->endpoint->id != 0;
}

static void schedule_next_operation(struct workload *workload, struct sim_client *client)
{
    uint64_t now_ns = workload->world->now_ns;
    if (workload->shape.period_ns > 0) {
        client->next_ns = MAX_OF(client->next_ns + workload->shape.period_ns, now_ns);
        client->due_ns = client->next_ns;
    } else {
        client->due_ns = now_ns + rng_range(&workload->rng, 0, workload->shape.think_ns);
    }
    if (workload->is_stopping && client->reads_left == 0) client->due_ns = TIME_NEVER;
}

static void count_operation(struct world *world, const struct operation *operation)
{
    world->counts[count_of_status(operation->status)]++;
    world->counts[count_of_operation(operation->op, operation->status)]++;
}

static void add_pending(struct workload *workload, const struct sim_client *client)
{
    if (!client->is_pending || client->is_change) return;

    struct operation operation = client->operation;
    operation.status = HISTORY_UNKNOWN;
    operation.return_ns = TIME_NEVER;
    operation.left_ns = workload->world->now_ns;
    CHECK_ALLOCATING(history_add(&workload->history, &operation) == ERR_OK);
}

void workload_add_pending(struct workload *workload)
{
    for (size_t i = 0; i < workload->submitted_count; i++)
        add_pending(workload, workload->submitted[i]);
    for (uint32_t i = 0; i < workload->client_count; i++)
        add_pending(workload, &workload->clients[i]);
}

void workload_end(struct workload *workload)
{
    size_t completed = workload->history.count;
    workload_add_pending(workload);
    for (size_t i = completed; i < workload->history.count; i++)
        count_operation(workload->world, &workload->history.operations[i]);
}

static void end_operation(struct workload *workload, struct sim_client *client,
                          enum history_status status)
{
    struct operation *operation = &client->operation;
    operation->status = status;
    operation->return_ns = status == HISTORY_UNKNOWN ? TIME_NEVER : workload->world->now_ns;
    operation->left_ns = workload->world->now_ns;
    count_operation(workload->world, operation);
    CHECK_ALLOCATING(history_add(&workload->history, operation) == ERR_OK);
    if (operation->number != 0)
        client_record_answer(workload->world->client_record, operation, workload->world->now_ns);

    client->is_pending = false;
    free(client->value);
    client->value = NULL;
    if (is_load_client(client)) schedule_next_operation(workload, client);
}

/* Reads through the log are checked only in the history, and so are users' nodes. */
static void check_success(struct world *world, const struct sim_client *client,
                          const struct client_result *result)
{
    const struct frame *reply = &result->packet->frame;
    if (!program_has(world->program, SERVES_SESSIONS)) return;

    if (client->operation.op != OPERATION_GET)
        oracle_check_success(&world->oracle, result->session, result->sequence);
    else if (world->config.raft.features.reads != READS_LOG)
        leader_checks_end_read(world, &client->start, reply);
}

static void end_successful(struct workload *workload, struct sim_client *client,
                           const struct client_result *result)
{
    struct operation *operation = &client->operation;
    operation->done = result->packet->frame.flag != 0;
    operation->peer = result->packet->frame.from;
    operation->done_known = operation->op == OPERATION_DEL;
    const char *value = (const char *)result->packet->body;
    size_t bytes = result->packet->frame.body_bytes;
    if (operation->op == OPERATION_GET && operation->done)
        operation->output = intern_value(workload, value, bytes);
    workload->world->counts[COUNT_CAS_REPLACED] +=
        operation->op == OPERATION_CAS && operation->done;
    if (client->value != NULL) {
        value = client->value;
        bytes = strlen(value);
    }
    if (is_load_client(client))
        load_mix_record_result(&workload->mix, operation->op, client->key, operation->done, value,
                               bytes);
    check_success(workload->world, client, result);
    end_operation(workload, client, HISTORY_OK);
}

/* Finish a failed operation. The oracle checks that it is never committed (CL2 in
 * node/client/client.h). */
static void end_failed(struct workload *workload, struct sim_client *client,
                       const struct client_result *result)
{
    if (result->reply != REPLY_TOO_LARGE && program_has(workload->world->program, SERVES_SESSIONS))
        oracle_check_failure(&workload->world->oracle, result->session, result->sequence);
    end_operation(workload, client, HISTORY_FAIL);
}

static void handle_result(struct workload *workload, const struct client_result *result)
{
    struct sim_client *client = result->tag;
    if (client->is_change) {
        client->outcome = client_change_outcome(result);
        workload->endpoints[0].changing_peer = PEER_NONE;
        client->is_pending = false;
        return;
    }

    client->operation.gave_up = client_gave_up(result);
    client->unanswered = result->unanswered;
    client->is_refused = client_result_is_refusal(result);
    client->lone_receiver = result->lone_receiver;
    client->failure_reason = client_result_reason(result);
    bool can_expire = workload->sessions > KV_SESSIONS;
    if (result->reply == REPLY_BAD || (result->reply == REPLY_STALE && !can_expire)) {
        struct violation violation = VIOLATION(REQUEST_REJECTED, .client = client->endpoint->id);
        oracle_report(&workload->world->oracle,
                      violation_set_detail(&violation, reply_text(result->reply)));
    }

    if (result->is_each_copy_refused)
        client_record_each_copy_refused(workload->world->client_record, client->operation.number);
    switch (result->status) {
    case RESULT_OK: end_successful(workload, client, result); break;
    case RESULT_FAIL: end_failed(workload, client, result); break;
    case RESULT_UNKNOWN: end_operation(workload, client, HISTORY_UNKNOWN); break;
    }
}

/* ---- callbacks for the world ---- */

static void poll_endpoint(struct workload *workload, struct client_endpoint *endpoint)
{
    struct client_result result;
    report_losses(endpoint);
    while (client_poll(endpoint->client, workload->world->now_ns, &result))
        handle_result(workload, &result);
}

static void receive_packet(void *clients, const struct packet *packet)
{
    struct workload *workload = clients;
    uint64_t *counts = workload->world->counts;
    const struct frame *frame = &packet->frame;
    uint32_t index = frame->to == 0 ? 0 : frame->to - workload->world->slots;
    struct client_endpoint *endpoint = &workload->endpoints[index];
    if (frame->kind == MESSAGE_APPLIED_REPLY) {
        oracle_check_applied(&workload->world->oracle, frame->from, frame->client.index,
                             packet->entries, frame->count);
    } else if (frame->kind != MESSAGE_START_REPLY && frame->kind != MESSAGE_TAKE_SNAPSHOT_REPLY &&
               endpoint->client != NULL) {
        counts[COUNT_NOT_LEADER] += frame->client.status == REPLY_NOT_LEADER;
        counts[COUNT_LEADERSHIP_LOST] += frame->client.status == REPLY_LEADERSHIP_LOST;
        bool is_error = frame->client.status != REPLY_OK;
        endpoint->arrived = packet;
        poll_endpoint(workload, endpoint);

        const struct operation_errors *errors = client_operation_errors(endpoint->client);
        if (is_error) operation_errors_update(&workload->history.errors, errors);
    }
    schedule_wake(workload);
}

static void wake_clients(void *clients)
{
    struct workload *workload = clients;
    uint64_t now_ns = workload->world->now_ns;
    for (uint32_t i = 0; i < workload->endpoint_count; i++) {
        struct client_endpoint *endpoint = &workload->endpoints[i];
        if (endpoint->client != NULL && client_deadline(endpoint->client) <= now_ns)
            poll_endpoint(workload, endpoint);
    }
    for (uint32_t i = 0; i < workload->client_count; i++)
        if (workload->clients[i].due_ns <= now_ns) begin_operation(workload, &workload->clients[i]);
    schedule_wake(workload);
}

/* ---- controlling the load ---- */

/* Replace the clients that generate the load. The outcome of their pending operations is
 * unknown. */
static void replace_clients(struct workload *workload, uint64_t retry_ns, uint32_t count)
{
    for (uint32_t i = 0; i < workload->client_count; i++)
        if (workload->clients[i].is_pending)
            end_operation(workload, &workload->clients[i], HISTORY_UNKNOWN);
    for (uint32_t i = 1; i < workload->endpoint_count; i++) {
        struct client_endpoint *endpoint = &workload->endpoints[i];
        if (endpoint->client != NULL) client_close(endpoint->client);
        endpoint->client = NULL;
        if (i <= count) open_client(workload, i, retry_ns);
    }
}

void workload_start(struct workload *workload, const struct load_shape *shape)
{
    struct world *world = workload->world;
    CHECK(shape->sessions < workload->endpoint_count);
    replace_clients(workload, shape->retry_ns, shape->sessions);
    workload->shape = *shape;
    workload->is_stopping = false;
    workload->client_count = shape->clients;
    load_mix_close(&workload->mix);
    load_mix_open(&workload->mix, shape->ops, shape->keys);
    workload->mix.has_numbers = !program_has(world->program, SERVES_SESSIONS);
    workload->clients =
        xreallocarray(workload->clients, workload->client_count, sizeof(*workload->clients));
    for (uint32_t i = 0; i < workload->client_count; i++) {
        uint64_t spread_ns = MAX_OF(shape->period_ns, shape->think_ns);
        uint64_t due_ns = world->now_ns + rng_range(&workload->rng, 0, spread_ns);
        workload->clients[i] =
            (struct sim_client){ .endpoint = &workload->endpoints[1 + i % shape->sessions],
                                 .number = ++workload->numbers,
                                 .due_ns = due_ns,
                                 .next_ns = due_ns };
    }
    schedule_wake(workload);
}

void workload_stop(struct workload *workload)
{
    workload->is_stopping = true;
    for (uint32_t i = 0; i < workload->client_count; i++) {
        workload->clients[i].reads_left = 0;
        workload->clients[i].due_ns = TIME_NEVER;
    }
    schedule_wake(workload);
}

bool workload_is_done(const struct workload *workload)
{
    for (uint32_t i = 0; i < workload->client_count; i++)
        if (workload->clients[i].is_pending || workload->clients[i].reads_left > 0) return false;
    return workload->is_stopping || workload->client_count == 0;
}

/* Keep the client of a plan's command until the end, or free it if nothing could be sent. */
static err_t keep_submitted(struct workload *workload, struct sim_client *client,
                            const struct sim_client **submitted)
{
    if (!client->is_pending) {
        free(client);
        return err_set(ERR_FULL, "too many operations are already waiting for an answer");
    }

    workload->submitted = xreallocarray(workload->submitted, workload->submitted_count + 1,
                                        sizeof(struct sim_client *));
    workload->submitted[workload->submitted_count++] = client;
    schedule_wake(workload);
    *submitted = client;
    return ERR_OK;
}

err_t workload_submit(struct workload *workload, const struct command *command, uint32_t peer,
                      const struct sim_client **submitted)
{
    uint64_t now_ns = workload->world->now_ns;
    size_t needed = strlen(command->key) + (command->value != NULL ? strlen(command->value) : 0) +
                    (command->expected != NULL ? strlen(command->expected) : 0) + 64;
    if (needed > ENTRY_BYTES_MAX)
        return err_set(ERR_TOO_LARGE, "the entry has %zu bytes; 1 MiB is the limit", needed);
    struct sim_client *client = xcalloc(1, sizeof(*client));
    *client = (struct sim_client){
        .endpoint = &workload->endpoints[0],
        .due_ns = TIME_NEVER,
        .accepts_refusal = command->accepts_refusal,
        .operation = { .call_ns = now_ns,
                       .op = verb_operation(command->verb),
                       .key = history_intern(&workload->history, command->key),
                       .value = history_intern(&workload->history, command->value),
                       .expect = history_intern(&workload->history, command->expected) },
    };
    submit(client, command->value, command->expected, peer,
           now_ns + patience_ns(workload, COMMAND_GIVE_UP_NS));
    client->operation.asked_peer = (uint8_t)peer;
    return keep_submitted(workload, client, submitted);
}

err_t workload_submit_change(struct workload *workload, uint32_t peer,
                             const struct change_request *request,
                             const struct sim_client **submitted)
{
    struct client_endpoint *endpoint = &workload->endpoints[0];
    struct client_query query = client_change_query(peer, request, 0, NULL);
    report_losses(endpoint);
    if (submitted == NULL) {
        client_send_query(endpoint->client, &query);
        return ERR_OK;
    }

    struct sim_client *client = xcalloc(1, sizeof(*client));
    query.give_up_ns = workload->world->now_ns + patience_ns(workload, CHANGE_OUTCOME_WAIT_NS);
    query.tag = client;
    client->is_change = true;
    client->changed_peers = request->peers;
    endpoint->changing_peer = peer;
    endpoint->changing_starts = workload->world->machines[peer].starts;
    client->is_pending = client_send_query(endpoint->client, &query);
    return keep_submitted(workload, client, submitted);
}

/* ---- open and close ---- */

void workload_open(struct workload *workload, struct world *world, uint64_t seed)
{
    memset(workload, 0, sizeof(*workload));
    workload->world = world;
    workload->endpoint_count = world->network.endpoints - world->slots;
    workload->endpoints = xcalloc(workload->endpoint_count, sizeof(*workload->endpoints));
    for (uint32_t i = 0; i < workload->endpoint_count; i++)
        workload->endpoints[i] =
            (struct client_endpoint){ .workload = workload, .id = i == 0 ? 0 : world->slots + i };
    rng_seed(&workload->rng, seed, 3, 0);
    history_init(&workload->history);
    workload->history.record = world->client_record;
    open_client(workload, 0, COMMAND_RETRY_NS);
    world->clients = (struct world_clients){ TIME_NEVER, wake_clients, receive_packet, workload };
}

void workload_close(struct workload *workload)
{
    for (uint32_t i = 0; i < workload->endpoint_count; i++)
        if (workload->endpoints[i].client != NULL) client_close(workload->endpoints[i].client);
    for (size_t i = 0; i < workload->submitted_count; i++) free(workload->submitted[i]);
    for (uint32_t i = 0; i < workload->client_count; i++) free(workload->clients[i].value);
    free(workload->endpoints);
    free(workload->clients);
    free(workload->submitted);
    load_mix_close(&workload->mix);
    history_free(&workload->history);
}

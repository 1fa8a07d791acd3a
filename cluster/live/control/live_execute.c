/* cluster/live/control/live_execute.c - implements the cluster driver for real processes. It calls
 * cluster/live/peer_processes.c to kill, pause, resume or restart a peer. */
#include "cluster/live/control/live_execute.h"

#include "base/events/operation_event.h"
#include "check/history/history_event.h"
#include "cluster/live/command_logger.h"
#include "cluster/live/control/live_messages.h"
#include "cluster/live/control/status_json.h"
#include "cluster/live/load/load_generator.h"
#include "fault/command_event.h"
#include "fault/execute.h"
#include "fault/node_restrictions.h"
#include "host/disk/node_disk.h"
#include "node/storage/damage.h"

#include <stdlib.h>
#include <string.h>

/* Without delays, the peers can answer while the clock is stopped. They get this much real time. */
static const uint64_t STOPPED_CLOCK_NS = NS_PER_S;

static void view(void *state, struct cluster_view *view)
{
    struct supervisor *supervisor = state;
    cluster_get_view(supervisor->cluster, view);
}

static bool get_candidacy(void *state, uint32_t peer, struct candidacy *candidacy)
{
    const struct cluster *cluster = ((const struct supervisor *)state)->cluster;
    struct status_page page;
    if (!cluster_peer_is_alive(cluster, peer) || !cluster_read_status(cluster, peer, &page))
        return false;

    *candidacy = (struct candidacy){ .last = { page.last_term, page.last_index },
                                     .commit_index = page.commit_index,
                                     .configuration = page.configuration };
    return true;
}

static void trace(void *state, struct trace_event *event)
{
    struct supervisor *supervisor = state;
    event->time_ns = cluster_now_ns(supervisor->cluster);
    trace_write(region_trace(supervisor->cluster->region, SUPERVISOR), event);
}

/* ---- peers ---- */

static err_t cut_power(struct cluster *cluster, uint32_t peer, bool leaves_zeros)
{
    cluster->control_page[peer].unpowered_incarnation = cluster->children[peer].incarnation;
    cluster_publish_control_page(cluster, peer);

    node_disk_cut_power((struct node_disk_id){ cluster->node_files.root, 0, peer }, leaves_zeros);
    if (!cluster_peer_is_alive(cluster, peer)) return ERR_OK;

    return cluster_kill_peer(cluster, peer, true);
}

static err_t change_process(void *state, enum process_change change, uint32_t peer)
{
    struct cluster *cluster = ((struct supervisor *)state)->cluster;
    switch (change) {
    case PROCESS_RESTART: return cluster_restart_peer(cluster, peer);
    case PROCESS_PAUSE: return cluster_pause_peer(cluster, peer);
    case PROCESS_RESUME: return cluster_resume_peer(cluster, peer);
    case PROCESS_POWER_CUT: return cut_power(cluster, peer, false);
    case PROCESS_POWER_CUT_WITH_ZEROS: return cut_power(cluster, peer, true);
    case PROCESS_KILL: break;
    }
    return cluster_kill_peer(cluster, peer, false);
}

static err_t add_peers(void *state, uint32_t count)
{
    return cluster_add_peers(((struct supervisor *)state)->cluster, count);
}

static err_t damage_node_disk(const struct node_files *files, enum disk_damage damage,
                              uint32_t peer)
{
    struct node_disk_id id = { files->root, 0, peer };
    struct node_paths paths;
    node_files_paths(files, peer, &paths);

    if (damage == DAMAGE_WIPE) return node_disk_wipe(id, paths.files);
    return node_disk_corrupt(id, paths.files, damage == DAMAGE_SNAPSHOT, files->warnings);
}

/* The page of a dead peer still describes its disk. No other process writes it now. */
static void wipe_status(struct cluster *cluster, uint32_t peer)
{
    struct status_page page;
    if (cluster_peer_is_alive(cluster, peer) || !cluster_read_status(cluster, peer, &page)) return;

    status_page_wipe(&page);
    latch_write(region_status_page(cluster->region, peer), &page, STATUS_PAGE_WORDS);
}

static err_t damage_disk(void *state, enum disk_damage damage, uint32_t peer)
{
    struct cluster *cluster = ((struct supervisor *)state)->cluster;
    const struct store_config *store = &cluster->stores.peer[peer];
    cluster->damaged_on_purpose |= peer_bit(peer);
    if (damage == DAMAGE_WIPE) wipe_status(cluster, peer);

    if (!program_has(cluster->config.program.kind, USES_STORE))
        return damage_node_disk(&cluster->node_files, damage, peer);

    if (damage == DAMAGE_WIPE) return damage_wipe(store);
    return damage == DAMAGE_LOG ? damage_log(store) : damage_snapshots(store);
}

static void advance_peer_clock(struct control_page *page, uint64_t cluster_ns)
{
    struct clock_state clock = control_page_clock(page);
    page->skew_base_ns = clock_time_at(&clock, cluster_ns);
    page->skew_since_ns = cluster_ns;
}

static bool set_fault(void *state, enum peer_fault fault, uint32_t peer, uint64_t value)
{
    struct cluster *cluster = ((struct supervisor *)state)->cluster;
    struct control_page *page = &cluster->control_page[peer];
    uint64_t *member = NULL, no_fault = 0; /* as in the control page, 0 means "no fault" */
    switch (fault) {
    case FAULT_CRASH_POINT:
        member = &page->crash_point;
        no_fault = CRASH_OFF;
        break;
    case FAULT_SLOW_DISK: member = &page->slow_disk_ns; break;
    case FAULT_SLOW_WORK:
    case FAULT_SPARED_WRITES: return false; /* in real time, these are always WORK_ANY and 0 */
    case FAULT_FAIL_DISK: member = &page->fail_disk; break;
    case FAULT_CLOCK_RATE:
        advance_peer_clock(page, cluster_now_ns(cluster));
        member = &page->skew_ppm;
        no_fault = PPM;
        break;
    }
    uint64_t before = *member != 0 ? *member : no_fault;
    *member = value;
    cluster_publish_control_page(cluster, peer);
    return value != before;
}

/* A later read may show such a write, so the check of the answers must know it. */
static void note_unanswered_put(struct supervisor *supervisor, const char *key, const char *value)
{
    uint64_t now_ns = real_now_ns();
    struct live_call call = { .operation = { .call_ns = now_ns,
                                             .left_ns = now_ns,
                                             .op = OPERATION_PUT,
                                             .status = HISTORY_UNKNOWN,
                                             .key = key,
                                             .value = value } };
    if (supervisor->check == NULL) return;

    live_check_begin(supervisor->check, &call);
    live_check_end(supervisor->check, &call, &call.operation);
}

static err_t send_request(void *state, enum message_kind kind, uint32_t peer, const char *value)
{
    struct supervisor *supervisor = state;
    bool sent;
    if (!program_has(supervisor->cluster->config.program.kind, SERVES_SESSIONS) &&
        kind == MESSAGE_START_REQUEST) {
        /* users' nodes don't support start requests: send a write, and ignore the reply */
        struct kv_command write = kv_command_of(OPERATION_PUT, "proposed", value, NULL);
        sent = live_client_submit(supervisor->client,
                                  (struct client_request){ &write, peer, .tag = NULL });
        if (sent) note_unanswered_put(supervisor, "proposed", value);
    } else if (!cluster_peer_has_started(supervisor->cluster,
                                         peer)) { /* a starting peer would lose the message */
        return err_set(ERR_FULL, "peer %u is still starting", peer);
    } else {
        sent = live_client_send_query(supervisor->client,
                                      &(struct client_query){ .peer = peer,
                                                              .kind = kind,
                                                              .body = (const uint8_t *)value,
                                                              .bytes = (uint32_t)strlen(value) });
    }
    return sent ? ERR_OK : err_set(ERR_FULL, "too many requests are pending");
}

static err_t send_query(struct supervisor *supervisor, struct client_query query)
{
    if (live_client_send_query(supervisor->client, &query)) return ERR_OK;
    return err_set(ERR_FULL, "too many requests are pending");
}

static err_t send_change(void *state, uint32_t peer, const struct change_request *request)
{
    return send_query(state, client_change_query(peer, request, 0, NULL));
}

/* ---- clock, links and load ---- */

static void publish_links(void *state)
{
    struct supervisor *supervisor = state;
    cluster_publish_links(supervisor->cluster);
}

static bool set_rate(void *state, uint64_t rate_ppm)
{
    struct cluster *cluster = ((struct supervisor *)state)->cluster;
    uint64_t before_ppm = cluster_clock_rate(cluster);
    cluster_set_clock_rate(cluster, rate_ppm);
    return before_ppm != rate_ppm;
}

/* Return the cluster time of the next timeout, heartbeat or delivery. */
static uint64_t next_deadline(const struct cluster *cluster)
{
    uint64_t next = TIME_NEVER;
    for (uint32_t id = 1; id <= cluster->peers; id++) {
        struct status_page page;
        /* until a restarted peer publishes its status, shared memory still describes its previous
         * incarnation */
        if (!cluster_peer_has_started(cluster, id) || cluster->children[id].paused) continue;
        if (cluster_read_status(cluster, id, &page))
            next = MIN_OF(next, MIN_OF(page.timer_deadline_ns, page.heartbeat_deadline_ns));
        for (uint32_t slot = 0; slot < HELD_SLOTS; slot++) {
            struct held_message held;
            if (!latch_read(region_held_message(cluster->region, id, slot), &held,
                            HELD_MESSAGE_WORDS, NULL))
                continue;
            if (held.deliver_at_ns != 0) next = MIN_OF(next, held.deliver_at_ns);
        }
    }
    return next;
}

static bool step(void *state, uint64_t time_ns, uint64_t *moved_ns)
{
    struct cluster *cluster = ((struct supervisor *)state)->cluster;
    uint64_t now_ns = cluster_now_ns(cluster);
    uint64_t to_ns = time_ns != 0 ? now_ns + time_ns : next_deadline(cluster);
    if (to_ns == TIME_NEVER) return false;
    clock_step_to(region_clock(cluster->region), real_now_ns(), to_ns);
    cluster_wake_all(cluster);
    *moved_ns = to_ns > now_ns ? to_ns - now_ns : 0;
    return true;
}

static err_t load(void *state, const struct command *command, bool *changed)
{
    struct supervisor *supervisor = state;
    *changed = command->load.ops != 0 || supervisor->cluster->page.load_on != 0;
    supervisor->cluster->page.load_per_s = command->load.per_second;
    cluster_publish_page(supervisor->cluster);
    /* trace first, because the clients start to call before load_start returns */
    struct trace_event event = command_event_encode(TRACE_INJECTED, command, "");
    if (*changed) trace(supervisor, &event);
    if (command->load.ops == 0) {
        if (supervisor->load != NULL) load_finish(supervisor->load);
        return ERR_OK;
    }
    err_t err = load_start(supervisor->cluster, command, &supervisor->load);
    event = command_event_encode(TRACE_INJECTED, &(struct command){ .verb = VERB_LOAD }, "");
    if (err != ERR_OK) trace(supervisor, &event);
    return err;
}

/* ---- commands ---- */

static const struct cluster_driver driver = {
    .view = view,
    .get_candidacy = get_candidacy,
    .trace = trace,
    .change_process = change_process,
    .add_peers = add_peers,
    .set_fault = set_fault,
    .damage_disk = damage_disk,
    .send = send_request,
    .send_change = send_change,
    .publish_links = publish_links,
    .set_rate = set_rate,
    .step = step,
    .load = load,
    .hold_rules = live_messages_rules,
    .release_messages = live_messages_release,
    .list_messages = live_messages_list,
    .decide_message = live_messages_decide,
};

err_t live_execute(struct supervisor *supervisor, const struct command *command,
                   struct command_effect *effect)
{
    struct cluster *cluster = supervisor->cluster;
    struct execute_target target = { &driver, supervisor, &cluster->links, &cluster->rng };
    err_t err = node_restrictions_check(command, status_coverage(cluster), false);
    if (err == ERR_OK) err = cluster_protect_data(cluster, command);
    if (err != ERR_OK) return err;

    struct command_moment moment = command_logger_moment(cluster);
    struct command repeating[REPEATING_COMMANDS_MAX];
    size_t count =
        command->sequence != 0 ? execute_translate_number(&target, command, repeating) : 0;

    err = execute_command(&target, command, effect);
    if (effect->senders != 0) moment.rng = effect->choice_rng; /* it may have chosen twice */
    effect->holding = live_messages_update_holding(cluster) != HOLDING_NONE;

    for (size_t i = 0; i < count && err == ERR_OK; i++)
        command_logger_add(&supervisor->logger, cluster, moment, &repeating[i], 0);
    if (count > 0) return err;

    /* a command can fail at one peer after it has acted on others */
    bool is_on_peers = verb_has(command->verb, ON_PEERS);
    if (is_on_peers ? effect->peers != 0 : err == ERR_OK)
        command_logger_add(&supervisor->logger, cluster, moment, command, effect->peers);
    return err;
}

err_t live_check_disk_reach(const struct supervisor *supervisor, const struct command *command)
{
    const struct cluster *cluster = supervisor->cluster;
    bool loses_data = command->verb == VERB_POWER_CUT;
    bool needs_calls =
        verb_disturbs_writes(command->verb) || command->crash_point == CRASH_BEFORE_WRITE;
    bool is_disk_fault = command_is_fault(command) && (loses_data || needs_calls);
    if (!is_disk_fault || !program_has(cluster->config.program.kind, RUNS_PROGRAM)) return ERR_OK;

    /* its reasons come first, because they say more */
    err_t err = node_restrictions_check(command, status_coverage(cluster), false);
    for (uint32_t id = 1; err == ERR_OK && id <= cluster->peers; id++)
        err = node_disk_check_reach((struct node_disk_id){ cluster->node_files.root, 0, id },
                                    loses_data);
    return err;
}

err_t live_submit_change(struct supervisor *supervisor, const struct command *command,
                         struct peer_request *peer_request)
{
    struct cluster *cluster = supervisor->cluster;
    struct execute_target target = { &driver, supervisor, &cluster->links, &cluster->rng };
    struct command_moment moment = command_logger_moment(cluster);
    struct change_order order = { 0 };
    err_t err = node_restrictions_check(command, status_coverage(cluster), false);
    if (err == ERR_OK) err = execute_prepare_change(&target, command, &order);

    bool has_started_peers = cluster->peers > moment.view.slots;
    if (err == ERR_OK || has_started_peers)
        command_logger_add(&supervisor->logger, cluster, moment, command, order.request.peers);
    if (err != ERR_OK && has_started_peers) command_logger_add_refusal(cluster, command);
    if (err != ERR_OK) return err;
    if (!cluster_peer_has_started(cluster, order.peer))
        return err_set(ERR_FULL, "peer %u is still starting", order.peer);

    peer_request->change = order.request;
    return send_query(supervisor, client_change_query(order.peer, &order.request,
                                                      CHANGE_OUTCOME_WAIT_NS, peer_request));
}

/* Write an operation's call or answer to the supervisor's trace, for the space-time diagram. */
static void trace_operation(struct supervisor *supervisor, const struct operation *operation,
                            enum trace_kind kind, const struct peer_request *peer_request)
{
    struct trace_event event = history_event(operation, kind, peer_request->operation_number);
    event.time_ns = cluster_now_ns(supervisor->cluster);
    event.other = operation->peer;

    struct trace *trace = region_trace(supervisor->cluster->region, SUPERVISOR);
    struct trace_event texts[OPERATION_TEXTS_MAX];
    size_t count = operation_event_long_texts(&event, texts);
    for (size_t i = 0; i < count; i++) trace_write(trace, &texts[i]);
    trace_write(trace, &event);
}

err_t live_submit_operation(struct supervisor *supervisor, const struct command *command,
                            struct peer_request *peer_request, size_t *number)
{
    struct operation operation = { .call_ns = real_now_ns(),
                                   .return_ns = TIME_NEVER,
                                   .op = verb_operation(command->verb),
                                   .status = HISTORY_UNKNOWN,
                                   .key = command->key,
                                   .value = command->value,
                                   .expect = command->expected };
    struct kv_command kv = kv_command_of(verb_operation(command->verb), command->key,
                                         command->value, command->expected);
    if (kv_encoded_bytes(&kv) > ENTRY_BYTES_MAX)
        return err_set(ERR_TOO_LARGE, "the entry has %zu bytes; 1 MiB is the limit",
                       kv_encoded_bytes(&kv));

    struct command_moment moment = command_logger_moment(supervisor->cluster);
    uint32_t peer, leader = moment.view.leader;
    err_t err = command_target_peer(command, &moment.view, &supervisor->cluster->rng, &peer);
    if (err != ERR_OK) return err;

    /* the peer may append the entry before this function returns */
    uint64_t called_ns = cluster_now_ns(supervisor->cluster);
    if (leader != 0) live_client_set_leader(supervisor->client, leader);
    struct client_request request = { &kv, peer, .tag = peer_request, command->accepts_refusal };
    if (!live_client_submit(supervisor->client, request))
        return err_set(ERR_FULL, "too many operations are outstanding; wait for some replies");

    command_logger_add(&supervisor->logger, supervisor->cluster, moment, command, 0);
    operation.number = peer_request->operation_number = ++supervisor->operation_count;
    *number = history_file_add_call(&supervisor->history, &operation);
    peer_request->call.operation = operation;
    client_record_call(supervisor->clients.record, &operation,
                       live_client_last_request(supervisor->client), called_ns);
    if (supervisor->check != NULL) live_check_begin(supervisor->check, &peer_request->call);

    operation.peer = (uint8_t)(peer != 0 ? peer : leader); /* the client tries it first */
    trace_operation(supervisor, &operation, TRACE_CALLED, peer_request);
    return ERR_OK;
}

bool live_is_held_by_clock(const struct supervisor *supervisor, uint64_t sent_ns)
{
    bool has_moved_since_poll = cluster_now_ns(supervisor->cluster) != supervisor->clock_seen_ns;
    uint64_t since_ns = MAX_OF(sent_ns, supervisor->clock_moved_ns);
    return !has_moved_since_poll && real_now_ns() >= since_ns + STOPPED_CLOCK_NS;
}

void live_record_refusal(void *supervisor, void *peer_request, uint32_t peer)
{
    struct client_record *record = ((struct supervisor *)supervisor)->clients.record;
    const struct peer_request *request = peer_request;
    if (request != NULL) client_record_refusal(record, request->operation_number, peer);
}

void live_record_result(struct supervisor *supervisor, struct peer_request *peer_request,
                        size_t number, const struct client_result *result)
{
    if (peer_request->operation_number == 0) return; /* a request to a single peer */

    bool ok = result->status == RESULT_OK;
    struct operation operation = peer_request->call.operation;
    operation.left_ns = real_now_ns();
    operation.return_ns = result->status == RESULT_UNKNOWN ? TIME_NEVER : operation.left_ns;
    operation.gave_up = client_gave_up(result);
    operation.status = (enum history_status)result->status;
    operation.peer = ok ? result->packet->frame.from : 0;
    operation.done = ok && result->packet->frame.flag != 0;
    operation.done_known = ok && operation.op == OPERATION_DEL;

    char *output = NULL;
    if (operation.op == OPERATION_GET && operation.done) {
        output = xstrndup((const char *)result->packet->body, result->packet->frame.body_bytes);
    }
    operation.output = output;
    if (result->status != RESULT_UNKNOWN)
        trace_operation(supervisor, &operation, TRACE_ANSWERED, peer_request);
    if (result->is_each_copy_refused)
        client_record_each_copy_refused(supervisor->clients.record, operation.number);
    client_record_answer(supervisor->clients.record, &operation,
                         cluster_now_ns(supervisor->cluster));
    if (number != 0) history_file_add_return(&supervisor->history, number, &operation);
    if (supervisor->check != NULL)
        live_check_end(supervisor->check, &peer_request->call, &operation);
    free(output);
}

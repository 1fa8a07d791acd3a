/* cluster/live/control/live_backend.c - implements the functions that fault/interpreter/backend.h
 * requires for real processes.
 *
 * A plan can behave differently here than in the simulator:
 * - In `sim`, the line after an `await` or a comparison runs at once. After any other wait, it
 *   can run up to 10 ms later.
 * - After `load off`, `run` waits one second for unanswered operations, and then counts their
 *   outcome as unknown.
 * - In `run`, a link's faults apply when the receiver reads a message. So a paused peer loses no
 *   messages to a cut that heals before it resumes. Likewise, a `hold` catches its messages only
 *   when it resumes.
 * - In `run`, a line can choose among at most 128 waiting messages of each peer, and fails if
 *   there are more. `wait settled` gives your node only 15 ms to react to a message. */
#include "cluster/live/control/live_backend.h"

#include "base/words/trace_text.h"
#include "cluster/live/command_logger.h"
#include "cluster/live/control/live_execute.h"
#include "cluster/live/control/live_messages.h"
#include "cluster/live/control/live_verdict.h"
#include "cluster/live/control/status_json.h"
#include "cluster/live/load/load_generator.h"
#include "fault/load_mix.h"
#include "host/disk/node_disk.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Real time after which a plan stops waiting for a peer that does not run. */
static const uint64_t CATCH_UP_NS = 5 * NS_PER_S;

/* ---- the plan's clock ---- */

/* Return the time on the plan's clock (LB1). */
static uint64_t now(void *state)
{
    struct live_backend *live = state;
    uint64_t real_ns = real_now_ns(), cluster_ns = cluster_now_ns(live->supervisor->cluster);
    uint64_t elapsed_ns = cluster_ns - live->cluster_ns;
    if (cluster_clock_rate(live->supervisor->cluster) == 0)
        elapsed_ns = MAX_OF(elapsed_ns, real_ns - live->real_ns);
    live->plan_ns += elapsed_ns;
    live->cluster_ns = cluster_ns;
    live->real_ns = real_ns;
    return live->plan_ns;
}

uint64_t live_backend_real_ns(const struct live_backend *live, uint64_t plan_ns)
{
    uint64_t rate_ppm = cluster_clock_rate(live->supervisor->cluster);
    uint64_t left_ns = plan_ns > live->plan_ns ? plan_ns - live->plan_ns : 0;
    double rate = rate_ppm == 0 ? 1.0 : (double)rate_ppm / PPM;
    double real_ns = MIN_OF((double)left_ns / rate, (double)NS_PER_S);
    return live->real_ns + (uint64_t)real_ns;
}

/* ---- commands ---- */

/* Peers with a slow disk do not count, because their turn may wait for the cluster clock. */
static bool peers_have_published(const struct cluster *cluster, uint64_t since_ns)
{
    for (uint32_t id = 1; id <= cluster->peers; id++) {
        bool is_running = cluster_peer_has_started(cluster, id) && !cluster->children[id].paused;
        bool has_slow_disk = cluster->control_page[id].slow_disk_ns != 0;
        if (!is_running || has_slow_disk) continue;

        struct status_page page;
        if (cluster_read_status(cluster, id, &page) && page.published_ns < since_ns) return false;
    }
    return true;
}

/* This takes two turns, because the first one may have begun earlier. */
void live_backend_await_peers(struct live_backend *live)
{
    struct cluster *cluster = live->supervisor->cluster;
    uint64_t end_ns = real_now_ns() + CATCH_UP_NS;
    for (int turn = 0; turn < 2; turn++) {
        uint64_t since_ns = real_now_ns();
        cluster_wake_all(cluster);
        while (!peers_have_published(cluster, since_ns) && real_now_ns() < end_ns) {
            usleep(500);
            cluster_reap(cluster);
        }
    }
}

static err_t execute(void *state, const struct command *command, struct command_effect *effect)
{
    struct live_backend *live = state;

    /* A receiver decides about a message when it reads it, so it must first read the older ones.
     * A delivery takes another way than a request, and must not overtake an earlier `timeout`. */
    bool is_on_messages = command->verb == VERB_HOLD || command_targets_message(command);
    if (command->verb == VERB_STEP || is_on_messages) live_backend_await_peers(live);
    err_t err = live_execute(live->supervisor, command, effect);

    /* a peer can still reach its crash point in the current turn, and `restart` would miss it */
    bool cancels_kill = command->verb == VERB_KILL && command->crash_point == CRASH_OFF;
    if (err == ERR_OK && cancels_kill && command_had_effect(command, effect))
        live_backend_await_peers(live);
    return err;
}

/* No snapshot shows all peers at once, so nothing may arrive while each takes another turn. A
 * user's program does not say when it has handled a message, and gets some time for that. */
static bool is_settled(void *state, uint64_t since_ns)
{
    enum { PROGRAM_REACTION_US = 15000 };
    struct live_backend *live = state;
    const struct cluster *cluster = live->supervisor->cluster;
    uint64_t arrivals = live_messages_count_arrivals(cluster);
    if (live_messages_are_under_way(cluster, since_ns)) return false;

    if (program_has(cluster->config.program.kind, RUNS_PROGRAM)) usleep(PROGRAM_REACTION_US);
    live_backend_await_peers(live);
    return !live_messages_are_under_way(cluster, since_ns) &&
           live_messages_count_arrivals(cluster) == arrivals;
}

static void list_messages(void *state, struct message_list *list)
{
    live_messages_list(((struct live_backend *)state)->supervisor, list);
}

static struct hold_rules *hold_rules(void *state)
{
    return live_messages_rules(((struct live_backend *)state)->supervisor);
}

static uint32_t choose_peer(void *state, const struct selector *selector, uint32_t name)
{
    struct cluster *cluster = ((struct live_backend *)state)->supervisor->cluster;
    struct cluster_view view;
    cluster_get_view(cluster, &view);
    return selector_choose_for_name(selector, name, &view, &cluster->rng);
}

static peer_set select_peers(void *state, const struct selector *selector, peer_set named)
{
    struct cluster *cluster = ((struct live_backend *)state)->supervisor->cluster;
    struct cluster_view view;
    cluster_get_view(cluster, &view);
    return selector_resolve(selector, &view, named, &cluster->rng);
}

/* ---- the plan's own operations ---- */

struct pending_operation {
    struct peer_request peer_request;
    struct command command;
    struct supervisor *supervisor;
    struct served *served; /* the backend's counts */
    size_t history_number; /* the operation's number in supervisor->history */
    bool has_result, unanswered, is_refused;
    uint64_t index; /* index of the log entry if the operation succeeded, or 0 if it has none */
    const char *failure_reason; /* why the operation did not succeed */
    uint32_t lone_receiver;
    enum change_outcome outcome;
    struct pending_operation *next;
};

static void on_result(struct peer_request *peer_request, const struct client_result *result)
{
    struct pending_operation *pending = peer_request->context;
    live_record_result(pending->supervisor, peer_request, pending->history_number, result);
    pending->has_result = true;
    pending->unanswered = result->unanswered;
    pending->is_refused = client_result_is_refusal(result);
    pending->lone_receiver = result->lone_receiver;
    pending->failure_reason = client_result_reason(result);
    if (verb_is_change(pending->command.verb)) pending->outcome = client_change_outcome(result);
    else if (result->status == RESULT_OK) pending->index = result->packet->frame.client.index;
    if (verb_is_operation(pending->command.verb) && result->status == RESULT_OK) {
        enum verb verb = pending->command.verb;
        pending->served->operations++;
        pending->served->writes +=
            verb == VERB_CAS ? result->packet->frame.flag != 0 : verb != VERB_GET;
    }

    if (change_is_refused(pending->outcome))
        command_logger_add_refusal(pending->supervisor->cluster, &pending->command);
}

static err_t submit(void *state, const struct command *command, struct pending_operation **started)
{
    struct live_backend *live = state;
    struct pending_operation *pending = xcalloc(1, sizeof(*pending));
    pending->peer_request = (struct peer_request){ .done = on_result, .context = pending };
    pending->command = *command;
    pending->supervisor = live->supervisor;
    pending->served = &live->served;
    err_t err = verb_is_change(command->verb)
                    ? live_submit_change(live->supervisor, command, &pending->peer_request)
                    : live_submit_operation(live->supervisor, &pending->command,
                                            &pending->peer_request, &pending->history_number);
    if (err != ERR_OK) {
        free(pending);
        return err;
    }
    pending->next = live->operations;
    live->operations = pending;
    *started = pending;
    return ERR_OK;
}

static bool get_answer(void *state, const struct pending_operation *pending, struct answer *answer)
{
    struct live_backend *live = state;
    if (!pending->has_result) {
        *answer = (struct answer){ .status = HISTORY_UNKNOWN,
                                   .unanswered = true,
                                   .reason = STOPPED_CLOCK_REASON };
        return verb_is_operation(pending->command.verb) &&
               live_is_held_by_clock(live->supervisor,
                                     pending->peer_request.call.operation.call_ns);
    }
    if (verb_is_change(pending->command.verb)) {
        live_backend_await_peers(live); /* a peer replies before it publishes its state */
        *answer = (struct answer){ .outcome = pending->outcome,
                                   .peers = pending->peer_request.change.peers };
        return true;
    }

    CHECK(pending->history_number > 0);
    const struct operation *operation =
        &live->supervisor->history.others.operations[pending->history_number - 1];
    *answer = (struct answer){ .status = operation->status,
                               .found = operation->done,
                               .unanswered = pending->unanswered,
                               .is_refused = pending->is_refused,
                               .output = operation->output,
                               .reason = pending->failure_reason,
                               .lone_receiver = pending->lone_receiver };
    /* the leader replies just before it publishes its new commit index, so count the commit here */
    live->counts.commits = MAX_OF(live->counts.commits, pending->index);
    return true;
}

/* ---- the state that expectations see ---- */

struct coverage live_backend_coverage(struct live_backend *live)
{
    coverage_merge(&live->coverage, status_coverage(live->supervisor->cluster));
    return live->coverage;
}

struct node_storage live_backend_storage(const struct cluster *cluster)
{
    const char *root = cluster->node_files.root;
    if (root == NULL) return (struct node_storage){ 0 };

    struct node_storage storage = { node_disk_writes_outside(root, 0),
                                    node_disk_keeps_state(root, 0) };
    for (uint32_t id = 1; id <= cluster->peers; id++) {
        struct node_paths paths;
        node_files_paths(&cluster->node_files, id, &paths);
        storage.has_files |= node_files_bytes(paths.files) > 0;
    }
    return storage;
}

static void observe_peer(const struct cluster *cluster, uint32_t id, struct expect_view *view)
{
    struct peer_facts peer = live_peer_facts(cluster, id);
    expect_view_add(view, id, &peer);
    view->sent[id] = region_message_tally(cluster->region, id);

    uint64_t point = cluster->control_page[id].crash_point;
    bool has_crash_point = point != CRASH_NOWHERE && point != CRASH_OFF;
    if (has_crash_point && !peer.is_dead) view->kill_pending |= peer_bit(id);
}

static void observe_followers(const struct cluster *cluster, struct expect_view *view)
{
    struct status_page page;
    uint32_t leader = expect_view_leader(view, view->live);
    if (leader == PEER_NONE || !cluster_read_status(cluster, leader, &page)) return;

    for (uint32_t id = 1; id <= view->slots; id++)
        view->match_index[id] = page.followers[id].match_index;
}

static void observe(void *state, struct expect_view *view)
{
    struct live_backend *live = state;
    const struct cluster *cluster = live->supervisor->cluster;
    memset(view, 0, sizeof(*view));
    /* Count events before reading the peers' status pages, so that the counts include all events
     * that the status pages reflect. */
    trace_monitor_poll(live->supervisor->monitor);
    view->slots = cluster->peers;
    view->coverage = live_backend_coverage(live);
    for (uint32_t id = 1; id <= view->slots; id++) {
        const struct peer_facts *peer = &view->peer[id];
        /* observe_peer leaves these fields at 0 if the peer is not running */
        observe_peer(cluster, id, view);
        if (peer->role == LEADER) live->counts.term = MAX_OF(live->counts.term, peer->term);
        live->counts.commits = MAX_OF(live->counts.commits, peer->commit_index);
    }
    const struct trace_monitor *monitor = live->supervisor->monitor;
    live->counts.elections = trace_monitor_count(monitor, TRACE_BECAME_LEADER);
    live->counts.missed = cluster->page.missed;
    view->counts = live->counts;
    if (live->supervisor->load != NULL)
        view->counts.burst_left = load_burst_left(live->supervisor->load);
    for (uint32_t a = 1; a <= view->slots; a++)
        for (uint32_t b = 1; b <= view->slots; b++)
            if (a != b)
                view->counts.rpcs +=
                    counter_read(&region_link_counts(cluster->region, a, b)->requests);
    view->events = &cluster->watch.tally;
    if (cluster->page.holding != HOLDING_NONE)
        view->holding = live_messages_update_holding(live->supervisor->cluster);
    observe_followers(cluster, view);
    expect_view_infer(view);
    expect_view_connect(view, &cluster->links);
}

/* ---- the history ---- */

err_t live_backend_history(const struct live_backend *live, struct history *history)
{
    const struct supervisor *supervisor = live->supervisor;
    /* operations are recorded in real time, so reports can show cluster time only if the clock rate
     * never changed */
    history->has_origin = trace_monitor_count(supervisor->monitor, TRACE_CLOCK_RATE) == 0;
    history->origin_ns = supervisor->cluster->clock_started_ns;
    err_t err = supervisor->load != NULL ? load_read_history(supervisor->load, history) : ERR_OK;
    operation_errors_update(&history->errors, live_client_errors(supervisor->client));
    return err == ERR_OK ? history_file_read_others(&supervisor->history, history) : err;
}

static uint64_t history_now(void *state)
{
    UNUSED(state);
    return real_now_ns();
}

static err_t start_check(struct live_backend *live, struct expected_failures expected)
{
    static const struct linearizable_limits limits = { LINEARIZABLE_MEMORY_BYTES,
                                                       LINEARIZABLE_TIMEOUT_NS };
    struct history history;
    history_init(&history);
    history.shorten = load_mix_shorten;
    history.expected = expected;
    history.record = live->supervisor->clients.record;
    history.is_live = live->supervisor->config.is_watched;
    live->checker.has_old_values = live->supervisor->has_old_data;
    err_t err = live_backend_history(live, &history);
    if (err == ERR_OK) err = checker_process_start(&live->checker, &history, &limits);
    history_free(&history);
    return err;
}

static struct served count_served(void *state)
{
    const struct live_backend *live = state;
    const struct load *load = live->supervisor->load;
    if (load == NULL) return live->served;

    return (struct served){ live->served.operations + load_success_count(load),
                            live->served.writes + load_write_count(load) };
}

static err_t read_history(void *state, struct history *history)
{
    const struct live_backend *live = state;
    const struct load *load = live->supervisor->load;
    if (load != NULL && load_is_running(load))
        return err_set(ERR_DOWN, "another client has started a load");

    history->shorten = load_mix_shorten;
    return live_backend_history(live, history);
}

static bool is_volatile(void *state)
{
    struct live_backend *live = state;
    const struct cluster *cluster = live->supervisor->cluster;
    struct node_traits traits = status_traits(cluster, live_backend_coverage(live));
    node_traits_infer_volatile(&traits, live_backend_storage(cluster));
    return traits.is_volatile;
}

static bool has_uncompared_state(void *state)
{
    const struct live_backend *live = state;
    return safety_has_uncompared_state(trace_monitor_safety(live->supervisor->monitor));
}

static bool check_history(void *state, struct expected_failures expected, struct verdict *verdict)
{
    struct live_backend *live = state;
    struct load *load = live->supervisor->load;
    *verdict = (struct verdict){ .err = ERR_OK };
    if (live->check_state == CHECK_IDLE) {
        if (load != NULL) load_finish(load);
        live->check_state = CHECK_DRAINING;
    }
    if (live->check_state == CHECK_DRAINING) {
        if (load != NULL && load_is_running(load)) return false;
        verdict->err = start_check(live, expected);
        live->check_state = verdict->err == ERR_OK ? CHECK_WORKING : CHECK_IDLE;
        return verdict->err != ERR_OK;
    }
    verdict->err = checker_process_poll(&live->checker, &verdict->linearizable, &verdict->report);
    if (verdict->err == ERR_EMPTY) return false;
    verdict->violation = live->checker.wrong.violation;
    safety_blame_clock(trace_monitor_safety(live->supervisor->monitor), &verdict->violation);
    live->check_state = CHECK_IDLE;
    return true;
}

/* ---- violations and crashes ---- */

static const struct violation *get_crash(void *state)
{
    const struct live_backend *live = state;
    const struct violation *failure = &live->supervisor->peer_failure.violation;
    return failure->reason == VIOLATION_PEER_DIED ? failure : NULL;
}

static const struct violation *get_violation(void *state)
{
    const struct live_backend *live = state;
    const struct supervisor *supervisor = live->supervisor;
    const struct violation *failure = &supervisor->peer_failure.violation;
    if (failure->reason != VIOLATION_NONE && get_crash(state) == NULL) return failure;

    bool is_news = supervisor->violated && !live->has_found_wrong_answer;
    return is_news ? &supervisor->cluster->page.first_violation : NULL;
}

static const struct evidence *get_evidence(void *state)
{
    const struct live_backend *live = state;
    return trace_monitor_evidence(live->supervisor->monitor);
}

static void diagnose_cluster(void *state, struct question question, struct diagnosis *diagnosis)
{
    const struct live_backend *live = state;
    live_diagnose(live->supervisor, question, diagnosis);
}

/* Such an exit is no failure, but it may be the reason for one. */
static void add_exits(struct out *out, const struct cluster *cluster, struct last_words *words)
{
    struct node_failure exit;
    for (uint32_t id = 1; id <= cluster->peers; id++) {
        if (!cluster->children[id].has_given_up) continue;
        if (!node_files_read_failure(&cluster->node_files, id, &exit)) continue;

        out_add(out, "; after a disk error, peer %u %s", id, exit.violation.detail);
        if (words->lines[0] == '\0') {
            memcpy(words->lines, exit.words.lines, sizeof(words->lines));
            words->has_first_lines = exit.words.has_first_lines;
        }
        return;
    }
}

static void add_node_problems(void *state, struct out *out, struct last_words *words)
{
    const struct live_backend *live = state;
    *words = live->supervisor->peer_failure.words;

    for (unsigned problem = 0; problem < PROBLEM_COUNT; problem++) {
        const struct trace_event *event = &live->problems[problem];
        const struct violation *failure = &live->supervisor->peer_failure.violation;
        bool has_own_message =
            failure->reason == VIOLATION_NODE_PROBLEM && failure->signature == problem;
        if (event->self == 0 || has_own_message) continue;

        char text[128];
        trace_event_text(event, text, sizeof(text));
        out_add(out, "; peer %u %s", event->self, text);
    }

    const struct cluster *cluster = live->supervisor->cluster;
    add_exits(out, cluster, words);
    for (uint32_t id = 1; id <= cluster->config.slots; id++) {
        char panic[256];
        if (!cluster_peer_is_alive(cluster, id)) continue;
        if (!node_files_read_panic(&cluster->node_files, id, panic, sizeof(panic))) continue;

        out_add(out, NODE_PANIC_FORMAT, id, panic);
        if (words->cause[0] == '\0') snprintf(words->cause, sizeof(words->cause), "%s", panic);
        return;
    }
}

static uint64_t cluster_now(void *state)
{
    const struct live_backend *live = state;
    return cluster_now_ns(live->supervisor->cluster);
}

static void trace_step(void *state, struct trace_event *event)
{
    const struct live_backend *live = state;
    struct cluster *cluster = live->supervisor->cluster;
    event->time_ns = cluster_now_ns(cluster);
    trace_write(region_trace(cluster->region, SUPERVISOR), event);
}

static uint64_t record_failure(void *state, const struct violation *violation)
{
    struct live_backend *live = state;
    live->has_found_wrong_answer |= violation_kind(violation) == FAILURE_LINEARIZABILITY;
    return live_verdict_fail(live->supervisor, violation);
}

static void on_trace_event(void *context, const struct trace_event *event)
{
    struct live_backend *live = context;
    event_watch_see(&live->supervisor->cluster->watch, event);
    if (event->kind == TRACE_BECAME_LEADER)
        live->counts.term = MAX_OF(live->counts.term, event->term);
    if (event->kind == TRACE_COMMITTED)
        live->counts.commits = MAX_OF(live->counts.commits, event->index);
    if (event->kind == TRACE_DIED && event->signal_number == SIGKILL) live->kills++;
    if (node_problem_bit(event) != 0 && live->problems[event->extra].self == 0)
        live->problems[event->extra] = *event;
}

void live_backend_open(struct live_backend *live, struct supervisor *supervisor)
{
    *live = (struct live_backend){
        .backend = { .state = live,
                     .watch = &supervisor->cluster->watch,
                     .ignored = supervisor->config.ignored,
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
                     .check_history = check_history,
                     .get_violation = get_violation,
                     .get_crash = get_crash,
                     .add_node_problems = add_node_problems,
                     .evidence = get_evidence,
                     .diagnose = diagnose_cluster,
                     .cluster_now = cluster_now,
                     .history_now = history_now,
                     .trace_step = trace_step,
                     .record_failure = record_failure },
        .supervisor = supervisor,
        .cluster_ns = cluster_now_ns(supervisor->cluster),
        .real_ns = real_now_ns(),
    };
    supervisor->history.records_all_keys = true;
    supervisor->each_event = on_trace_event;
    supervisor->context = live;
}

void live_backend_close(struct live_backend *live)
{
    checker_process_stop(&live->checker);
    for (struct pending_operation *pending = live->operations, *next; pending != NULL;
         pending = next) {
        next = pending->next;
        free(pending);
    }
}

/* fault/interpreter/interpreter_closing.c - looks for lost writes after the last line of a plan.
 *
 * Unless the state machine is Ringside's, only a read can show that a write is lost. Hashes cannot,
 * because they also agree if all peers lose it. A plan that ends without that read would pass. So
 * the closing check repairs the faults, and reads each key that has an acknowledged write. Only
 * then does it write, to show that the cluster has recovered. The caller checks the history again.
 *
 * Only the leader answers, so a wrong value on a follower stays hidden. With `tour`, the check
 * therefore tries to elect each voter in turn, and reads the keys again. A peer need not win.
 *
 * The check must not fail a correct program. So it runs only after faults that the program has
 * promised to survive, and an operation that never succeeds is a failure only if a majority could
 * work. Times are on the history's clock.
 *
 * The write goes to a key of its own, so that it cannot overwrite a loss. Removed peers stay as
 * they are, and so does a dead minority with damaged files. */
#include "fault/interpreter/interpreter_internal.h"

#include "fault/syntax/command_syntax.h"

#include <stdlib.h>
#include <string.h>

enum { PENDING_MAX = LOAD_CLIENTS };
static const uint64_t RETRY_INTERVAL_NS = 100 * NS_PER_MS; /* for the usual election timeout */
static const uint64_t TIMEOUT_INTERVAL_NS = NS_PER_S;
static const uint64_t HASHES_NS = NS_PER_S; /* for the usual election timeout */
static const uint64_t START_WITHIN_NS = 600 * NS_PER_S;
static const uint64_t CAMPAIGN_NS = 250 * NS_PER_MS; /* for the usual election timeout */

struct written_key {
    char *name;
    uint64_t read_ns; /* the call of its last successful read, or 0 if a write has ended later */
};
struct attempt { /* an operation that is repeated until it succeeds */
    bool is_used;
    struct command command;
    struct pending_operation *pending; /* NULL between two attempts */
    uint64_t next_ns;
};
struct closing {
    struct written_key *keys;
    size_t key_count, next_key;
    struct attempt attempts[PENDING_MAX];
    bool has_repaired, has_sent_write, has_succeeded;

    peer_set spared; /* they stay as they are, because they are damaged or may have been removed */
    peer_set restarted;    /* a peer that stops again stays dead */
    peer_set failed_disks; /* these peers may refuse to go on until they are restarted */
    uint64_t start_ns, progress_ns, timeout_ns;
    uint32_t candidate; /* the peer that has got the last `timeout` */

    peer_set unvisited; /* the peers that the tour has yet to elect */
    peer_set guest;     /* the one that is campaigning until `campaign_end_ns`, or none */
    uint64_t campaign_end_ns;
};

/* ---- whether the check is due ---- */

/* Return the peers that this verb has hit. */
static peer_set find_victims(const struct fault_log *log, enum verb verb)
{
    peer_set peers = 0;
    for (const struct logged_fault *fault = log->faults; fault < log->faults + log->count; fault++)
        if (fault->step->command->verb == verb) peers |= fault->peers;
    return peers;
}

static bool has_crashed(const struct fault_log *log)
{
    return (find_victims(log, VERB_KILL) | find_victims(log, VERB_POWER_CUT) |
            find_victims(log, VERB_CRASH_POINTS) | find_victims(log, VERB_FAIL_DISK)) != 0;
}

/* A program that stores nothing has not promised to survive a crash. */
static bool has_lost_all_state(const struct interpreter *run)
{
    return has_crashed(&run->faults) && run->backend->is_volatile(run->backend->state);
}

/* Hashes show a follower's wrong values only if they are current. The next write makes them so,
 * unless stopped timers keep the commit from the followers. */
static bool awaits_hashes(const struct interpreter *run)
{
    return run->conditions.has_timers && run->backend->has_uncompared_state(run->backend->state);
}

static bool may_hide_loss(const struct interpreter *run, const struct expect_view *view)
{
    struct coverage coverage = view->coverage;
    if (program_has(coverage.program, SHOWS_ALL_STATE)) return false;
    if (awaits_hashes(run)) return true;
    if (run->faults.count == 0) return false;

    bool has_writes = run->backend->count_served(run->backend->state).writes > 0;
    if (!has_writes && !has_crashed(&run->faults)) return false;

    /* reports that have never shown a commit cannot show its loss */
    bool sees_logs = coverage_shows_logs(coverage) && view->counts.commits > 0;
    return !sees_logs || !program_has(coverage.program, RUNS_IN_OUR_PROGRAM);
}

static bool has_tour(const struct plan *plan)
{
    for (const struct step *step = plan->steps; step < plan->steps + plan->count; step++)
        if (step->kind == STEP_TOUR) return true;
    return false;
}

/* Only a clock can choose the winner, and a lease tolerates no such clock. */
static peer_set find_electable(const struct interpreter *run, const struct expect_view *view)
{
    bool has_leases = run->plan->settings.features.reads == READS_LEASE ||
                      view->coverage.steering.features.reads == READS_LEASE;
    if (!run->backend->is_virtual || has_leases || view->slots == 1) return 0;

    struct configuration configuration = expect_view_configuration(view);
    return configuration_voters(&configuration);
}

static int compare_keys(const void *left, const void *right)
{
    return strcmp(((const struct operation *)left)->key, ((const struct operation *)right)->key);
}

/* Add the key of these operations, if one of them is an acknowledged write, or has seen one. In a
 * tour, any write counts, because only some of the peers may have applied it. */
static void add_key(struct closing *closing, const struct operation *first,
                    const struct operation *end)
{
    bool is_written = false;
    uint64_t written_ns = 0, read_ns = 0;
    for (const struct operation *operation = first; operation < end; operation++) {
        is_written |= closing->unvisited != 0 && operation->op != OPERATION_GET;
        if (operation->status != HISTORY_OK) continue;

        if (operation->op == OPERATION_GET) read_ns = MAX_OF(read_ns, operation->call_ns);
        if (operation_may_write(operation)) written_ns = MAX_OF(written_ns, operation->return_ns);
        is_written |= operation_may_write(operation) || operation->output != NULL;
    }

    if (is_written)
        closing->keys[closing->key_count++] =
            (struct written_key){ xstrdup(first->key), read_ns >= written_ns ? read_ns : 0 };
}

static err_t list_keys(const struct backend *backend, struct closing *closing)
{
    struct history history;
    history_init(&history);
    err_t err = backend->read_history(backend->state, &history);

    size_t count = err == ERR_OK ? history.count : 0;
    struct operation *operations = history.operations;
    closing->keys = xcalloc(count + 1, sizeof(*closing->keys));
    if (count > 0) qsort(operations, count, sizeof(*operations), compare_keys);

    for (size_t first = 0, end = 0; first < count; first = end) {
        /* equal keys have the same address (H2) */
        while (end < count && operations[end].key == operations[first].key) end++;
        add_key(closing, operations + first, operations + end);
    }
    history_free(&history);
    return err;
}

/* Return the next key that no client has read since the last fault or repair, or NULL. */
static const char *take_unread_key(struct interpreter *run)
{
    struct closing *closing = run->closing;
    while (closing->next_key < closing->key_count) {
        const struct written_key *key = &closing->keys[closing->next_key++];
        if (key->read_ns <= run->conditions.fault_ns) return key->name;
    }
    return NULL;
}

static void give_up(struct interpreter *run, const char *reason)
{
    caveat_add_formatted(&run->result.caveats, CAVEAT_UNFINISHED_CLOSING, NULL,
                         "the closing check could not look for lost writes, because %s", reason);
}

/* No program promises to survive damaged files, unless they belong to a minority that has stayed
 * dead since. Other damage must at least not hide a power cut elsewhere. */
static bool can_spare_damaged_peers(struct interpreter *run)
{
    const struct fault_log *log = &run->faults;
    struct expect_view view;
    interpreter_observe(run, &view);

    peer_set damaged = 0, has_run = 0;
    for (const struct logged_fault *fault = log->faults; fault < log->faults + log->count;
         fault++) {
        enum verb verb = fault->step->command->verb;
        if (verb != VERB_WIPE_DISK && verb != VERB_CORRUPT_DISK) continue;

        damaged |= fault->peers;
        for (uint32_t id = 1; id <= view.slots; id++)
            if (!peer_in(view.dead, id) || run->conditions.running_ns[id] > fault->time_ns)
                has_run |= fault->peers & peer_bit(id);
    }

    run->closing->spared |= damaged;
    peer_set all = peers_up_to(view.slots);
    if (has_run == 0 && peer_count(all & ~damaged) >= configuration_majority(all)) return true;

    bool has_other_cut = (find_victims(log, VERB_POWER_CUT) & ~damaged) != 0;
    if (has_other_cut && take_unread_key(run) != NULL)
        give_up(run, "the plan has also damaged files");
    return false;
}

bool interpreter_begin_closing(struct interpreter *run)
{
    bool is_allowed = run->backend->count_served != NULL && !run->skips_closing;
    if (!is_allowed || run->closing != NULL || run->result.end != PLAN_RUNNING) return false;

    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    bool is_tour = has_tour(run->plan);
    if (!(is_tour || may_hide_loss(run, &view)) || has_lost_all_state(run)) return false;

    struct closing *closing = run->closing = xcalloc(1, sizeof(*closing));
    if (is_tour) closing->unvisited = find_electable(run, &view);
    if (list_keys(run->backend, closing) != ERR_OK) give_up(run, err_context());
    closing->spared = run->requests.leavers;
    if (closing->key_count == 0 || !can_spare_damaged_peers(run)) {
        interpreter_free_closing(run);
        return false;
    }

    closing->failed_disks = find_victims(&run->faults, VERB_FAIL_DISK);
    closing->start_ns = closing->progress_ns = interpreter_history_now(run);
    run->result.has_closing_check = run->result.has_outlasted_plan = true;
    run->result.has_tour = closing->unvisited != 0;
    run->outage.is_waived = true;
    return true;
}

void interpreter_free_closing(struct interpreter *run)
{
    if (run->closing == NULL) return;

    for (size_t i = 0; i < run->closing->key_count; i++) free(run->closing->keys[i].name);
    free(run->closing->keys);
    free(run->closing);
    run->closing = NULL;
}

/* ---- repairs ---- */

static void comment(const struct interpreter *run, const struct command *command,
                    const char *outcome)
{
    if (run->tap == NULL) return;

    char text[256];
    command_print(command, text, sizeof(text));
    tap_comment(run->tap, "%8.3f closing check: %s%s%s",
                interpreter_seconds(run->backend->cluster_now(run->backend->state)), text,
                outcome[0] != '\0' ? ": " : "", outcome);
}

/* A command that fails leaves its fault in place, and `conditions` will show if that matters. */
static void execute(struct interpreter *run, const struct command *command)
{
    struct command_effect effect;
    err_t err = run->backend->execute(run->backend->state, command, &effect);
    if (err != ERR_OK || !command_had_effect(command, &effect)) return;

    interpreter_update_conditions(run, command);
    comment(run, command, "");
}

static void execute_on(struct interpreter *run, enum verb verb, peer_set peers)
{
    if (peers != 0)
        execute(run, &(struct command){ .verb = verb, .groups = 1, .group[0].peers = peers });
}

/* A tour's clocks say nothing about the plan's faults, so the conditions do not hear of them. */
static void set_clocks(struct interpreter *run, peer_set peers, uint64_t percent)
{
    struct command skew = {
        .verb = VERB_SKEW, .groups = 1, .group[0].peers = peers, .rate_ppm = percent * PPM / 100
    };
    struct command_effect effect;
    if (run->backend->execute(run->backend->state, &skew, &effect) == ERR_OK)
        comment(run, &skew, "");
}

/* Return the line that ends what the command has begun, or NULL. It spares the processes. */
static const char *find_repair(const struct command *command)
{
    static const char *const repairs[VERB_COUNT] = {
        [VERB_RATE] = "rate 1",
        [VERB_HOLD] = "hold off",
        [VERB_SKEW] = "skew +0%",
        [VERB_SLOW_DISK] = "slow-disk 0",
        [VERB_FAIL_DISK] = "fail-disk off",
        [VERB_CRASH_POINTS] = "crash-points off",
    };
    CHECK(repairs[command->verb] != NULL || !verb_can_be_turned_off(command->verb));

    if (command_kills_later(command)) return "kill all off";
    return verb_rows[command->verb].repaired == REPAIRED_BY_HEAL ? "heal" : repairs[command->verb];
}

static bool has_link_faults(const struct expect_view *view)
{
    static const struct link_rule faultless;
    for (uint32_t from = LINK_CLIENTS; from <= view->slots; from++)
        for (uint32_t to = LINK_CLIENTS; to <= view->slots; to++)
            if (memcmp(&view->links->rule[from][to], &faultless, sizeof(faultless)) != 0)
                return true;
    return false;
}

static void end_faults(struct interpreter *run, const struct expect_view *view)
{
    /* even a needless `heal` would count as a change of the links */
    bool is_done[VERB_COUNT] = { [VERB_HEAL] = !has_link_faults(view) };
    const struct plan *plan = run->plan;
    for (const struct step *step = plan->steps; step < plan->steps + plan->count; step++) {
        const char *text = step->command != NULL ? find_repair(step->command) : NULL;
        if (text == NULL) continue;

        char line[32];
        struct command repair;
        struct parse_error error;
        snprintf(line, sizeof(line), "%s", text);
        err_t err = command_parse_line(line, 0, &repair, &error);
        CHECK(err == ERR_OK);

        if (!is_done[repair.verb]) execute(run, &repair);
        is_done[repair.verb] = true;
    }
}

static void repair(struct interpreter *run)
{
    struct closing *closing = run->closing;
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    end_faults(run, &view);

    peer_set paused = peers_up_to(view.slots) & ~(view.dead | view.live | view.starting);
    execute_on(run, VERB_RESUME, paused & ~closing->spared);
    closing->has_repaired = true;
}

/* Return true if a peer is still starting. A peer may also stop during the check, for example
 * because of an earlier disk error. */
static bool restart_peers(struct interpreter *run, const struct expect_view *view)
{
    struct closing *closing = run->closing;
    peer_set dead = view->dead & ~(closing->spared | closing->restarted);
    execute_on(run, VERB_RESTART, dead);
    closing->restarted |= dead;
    closing->failed_disks &= ~dead;

    bool has_time = interpreter_history_now(run) < closing->start_ns + START_WITHIN_NS;
    return has_time && (dead | (view->starting & ~closing->spared)) != 0;
}

/* Do what an operator would do for a cluster that does not answer. */
static void help_cluster(struct interpreter *run, const struct expect_view *view)
{
    struct closing *closing = run->closing;
    uint64_t now_ns = interpreter_history_now(run);
    peer_set members = view->live & ~closing->spared;

    if (now_ns >= closing->progress_ns + interpreter_patience_ns(run, OUTAGE_NS / 10)) {
        execute_on(run, VERB_KILL, closing->failed_disks & members);
        closing->failed_disks = 0;
    }

    uint64_t due_ns = MAX_OF(closing->progress_ns, closing->timeout_ns) + TIMEOUT_INTERVAL_NS;
    if (run->conditions.has_timers || now_ns < due_ns) return;

    closing->timeout_ns = now_ns;
    closing->candidate = closing->candidate % view->slots + 1;
    execute_on(run, VERB_TIMEOUT_NOW, members & peer_bit(closing->candidate));
}

/* ---- operations ---- */

static void poll_attempt(struct interpreter *run, struct attempt *attempt)
{
    uint64_t now_ns = interpreter_history_now(run);
    if (attempt->pending == NULL) {
        if (now_ns < attempt->next_ns) return;
        if (interpreter_submit(run, &attempt->command, &attempt->pending) != ERR_OK)
            attempt->pending = NULL;
        else if (attempt->command.verb == VERB_GET)
            run->result.tolerance.operations.of[OPERATION_GET]++;
        return;
    }

    struct answer answer;
    if (!run->backend->get_answer(run->backend->state, attempt->pending, &answer)) return;
    attempt->pending = NULL;

    if (answer.status != HISTORY_OK) {
        attempt->next_ns = now_ns + interpreter_patience_ns(run, RETRY_INTERVAL_NS);
        return;
    }

    char outcome[MESSAGE_SIZE];
    interpreter_answer_text(&attempt->command, &answer, outcome, sizeof(outcome));
    comment(run, &attempt->command, outcome);

    attempt->is_used = false;
    run->closing->has_succeeded = true;
    run->closing->progress_ns = now_ns;
}

/* Advance the reads. Return one that is open, or NULL if all have succeeded. */
static const struct command *poll_reads(struct interpreter *run)
{
    struct closing *closing = run->closing;
    const struct command *open = NULL;

    /* a cluster without a leader gets only one request at a time */
    for (size_t i = 0; i < (closing->has_succeeded ? PENDING_MAX : 1); i++) {
        struct attempt *attempt = &closing->attempts[i];
        if (attempt->is_used) poll_attempt(run, attempt);

        const char *key = attempt->is_used ? NULL : take_unread_key(run);
        if (key != NULL) {
            *attempt = (struct attempt){ true, .command = { .verb = VERB_GET, .key = key } };
            poll_attempt(run, attempt);
        }
        if (attempt->is_used && open == NULL) open = &attempt->command;
    }
    return open;
}

static const struct command *send_write(struct interpreter *run)
{
    struct closing *closing = run->closing;
    closing->has_sent_write = true;
    closing->attempts[0] = (struct attempt){ true, .command = interpreter_own_write(run) };
    poll_attempt(run, &closing->attempts[0]);
    return &closing->attempts[0].command;
}

/* ---- the tour ---- */

/* Return the leader, or no peer if it is unknown. */
static peer_set find_leader(const struct interpreter *run)
{
    const struct selector leader = { .words = SELECT_BIT(LEADER) };
    return run->backend->select_peers(run->backend->state, &leader, 0);
}

/* Return false if the tour has no peer left. Only the leader's clock stands still, because some
 * voters refuse until their own clocks show that it has been silent. */
static bool begin_campaign(struct interpreter *run, const struct expect_view *view)
{
    struct closing *closing = run->closing;
    peer_set leader = find_leader(run), all = peers_up_to(view->slots);
    closing->unvisited &= view->live & ~(leader | closing->spared);
    if (closing->unvisited == 0) return false;

    closing->guest = closing->unvisited & -closing->unvisited;
    closing->unvisited &= ~closing->guest;
    closing->campaign_end_ns =
        interpreter_history_now(run) + interpreter_patience_ns(run, CAMPAIGN_NS);
    set_clocks(run, leader != 0 ? leader : all, 5);
    set_clocks(run, closing->guest, 600);
    return true;
}

/* Return true while a peer of the tour is trying to win. */
static bool awaits_guest(struct interpreter *run, const struct expect_view *view)
{
    struct closing *closing = run->closing;
    uint64_t now_ns = interpreter_history_now(run);
    if (closing->guest == 0) return false;
    if (find_leader(run) != closing->guest && now_ns < closing->campaign_end_ns) return true;

    set_clocks(run, peers_up_to(view->slots), 100);
    for (size_t i = 0; i < closing->key_count; i++) closing->keys[i].read_ns = 0;
    closing->next_key = 0;
    closing->guest = 0;
    closing->has_succeeded = false;
    closing->progress_ns = now_ns;
    return false;
}

/* ---- the whole check ---- */

/* Return why a correct program might not serve now, or NULL. */
static const char *find_obstacle(const struct interpreter *run, const struct expect_view *view)
{
    if (!run->conditions.has_timers || interpreter_outage_limit_ns(run, view) == TIME_NEVER)
        return "no timers run";
    if ((run->closing->spared & view->live) != 0)
        return "the cluster does not answer, and a removed peer may be disturbing it";
    return run->conditions.is_blocked ? "it could not restore a majority" : NULL;
}

/* Return true if the check has ended, because this operation has waited for too long. */
static bool has_timed_out(struct interpreter *run, const struct expect_view *view,
                          const struct command *open)
{
    uint64_t limit_ns = interpreter_outage_limit_ns(run, view);
    if (!run->conditions.has_timers || limit_ns == TIME_NEVER) limit_ns = OUTAGE_NS;

    uint64_t waited_ns = interpreter_history_now(run) - run->closing->progress_ns;
    if (waited_ns < limit_ns) return false;

    char subject[MESSAGE_SIZE / 2] = "no write has";
    if (open->verb == VERB_GET)
        snprintf(subject, sizeof(subject), "no get of %s has", text_excerpt(open->key, 40).text);

    const char *obstacle = find_obstacle(run, view);
    if (obstacle != NULL) give_up(run, obstacle);
    else interpreter_fail_outage(run, open, subject, waited_ns);
    return true;
}

bool interpreter_run_closing(struct interpreter *run)
{
    CHECK(run->closing != NULL);
    CHECK(!run->has_load);
    if (!run->closing->has_repaired) repair(run);
    interpreter_poll_again_soon(run);

    struct expect_view view;
    interpreter_observe(run, &view);
    if (restart_peers(run, &view)) {
        run->closing->progress_ns = interpreter_history_now(run);
        return false;
    }

    if (awaits_guest(run, &view)) return false;

    const struct command *open = poll_reads(run);
    if (open == NULL && begin_campaign(run, &view)) return false;
    if (open == NULL && !run->closing->has_sent_write) open = send_write(run);
    if (open == NULL) {
        uint64_t end_ns = run->closing->progress_ns + interpreter_patience_ns(run, HASHES_NS);
        return !awaits_hashes(run) || interpreter_history_now(run) >= end_ns;
    }
    if (has_timed_out(run, &view, open)) return true;

    help_cluster(run, &view);
    return false;
}

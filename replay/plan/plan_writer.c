/* replay/plan/plan_writer.c - finds each command's outcome in the events, and prints the lines. */
#include "replay/plan/plan_writer.h"

#include "base/events/operation_event.h"
#include "base/memory_check.h"
#include "fault/node_restrictions.h"
#include "replay/model/client_operations.h"
#include "replay/plan/role_drift.h"

#include <stdlib.h>
#include <string.h>

/* The supervisor sends a change again within this time if the leader was not ready for it. */
#define RESEND_NS (20 * NS_PER_MS)
/* A simulated peer handles a message within this time. */
#define MOMENT_NS NS_PER_MS
enum { VALUES_MAX = 10 }; /* only the newest values are expected, to keep the plan readable */

struct action {
    const struct command *command;
    /* the steps since the previous action, which include the names that this one needs */
    const struct step *first_step, *step;
    uint64_t time_ns;
    bool is_held;          /* a `hold` was in force after it */
    bool follows_election; /* a peer has become the leader since the previous action */
    bool may_lack_leader;  /* the faults before it may hit other peers in the next run */
    bool is_unsure;        /* its recorded answer says nothing about the next run */
    bool is_refused;       /* it has certainly had no effect, but it could in the next run */
    enum answer_kind answer;
    uint64_t answered_ns; /* TIME_NEVER without an answer */
};

struct writer {
    FILE *file;
    struct plan_style style;
    uint64_t end_ns;
    struct action *actions;
    size_t count;
    size_t *operations; /* for each operation in the order of the calls, its index in `actions` */
    size_t operation_count;
    bool has_load;
    bool has_failed;         /* the recorded run has, so its answers and its end may be wrong */
    struct role_drift drift; /* after the last action */
};

bool plan_writer_omits_holding(const struct plan *commands)
{
    for (const struct step *step = commands->steps; step < commands->steps + commands->count;
         step++)
        if (step->command != NULL && step->command->sequence != 0) return true;
    return false;
}

bool plan_writer_keeps(const struct command *command, bool omits_holding)
{
    if (command->verb == VERB_HOLD || command_targets_message(command)) return !omits_holding;

    /* the simulator can repeat any kind that the recorded program has accepted */
    struct command without_kinds = *command;
    without_kinds.rule.of_kinds = (struct kind_faults){ 0 };
    return node_restrictions_check(&without_kinds, (struct coverage){ 0 }, true) == ERR_OK;
}

bool plan_writer_has_failed(const struct recording *recording)
{
    enum failure_kind failure = recording_failure(recording);
    return violation_is_crash(recording_violation(recording)) ||
           (failure != FAILURE_NONE && !failure_is_unmet(failure));
}

enum failure_kind plan_writer_failure(const struct recording *recording)
{
    bool is_crash = violation_is_crash(recording_violation(recording));
    return is_crash ? FAILURE_CRASH : recording_failure(recording);
}

uint64_t plan_writer_end_ns(const struct recording *recording)
{
    bool has_own_peer_died = recording_violation(recording)->reason == VIOLATION_PEER_DIED;
    uint64_t at = recording_find(recording, recording_first(recording), false,
                                 has_own_peer_died ? FIND_PLAN_FAILED : FIND_UNSAFE);

    struct trace_event failure;
    return recording_event(recording, at, &failure) ? failure.time_ns
                                                    : recording_end_state(recording)->time_ns;
}

/* ---- the actions and their outcomes ---- */

static void refuse_latest(struct writer *writer, enum verb verb)
{
    size_t i = writer->count;
    while (i > 0 && writer->actions[i - 1].command->verb != verb) i--;
    if (i > 0) writer->actions[i - 1].is_refused = true;
}

static void collect_actions(struct writer *writer, const struct plan *commands)
{
    struct action action = { .answered_ns = TIME_NEVER, .first_step = commands->steps };
    bool omits_holding = plan_writer_omits_holding(commands);
    for (const struct step *step = commands->steps; step < commands->steps + commands->count;
         step++) {
        if (step->kind == STEP_AT) action.time_ns = step->time_ns;
        if (step->kind != STEP_COMMAND || action.time_ns > writer->end_ns) continue;

        /* such a line is no command, but the outcome of an earlier one */
        if (step->outcomes != 0) {
            refuse_latest(writer, step->command->verb);
            continue;
        }

        action.step = step;
        action.command = step->command;
        enum verb verb = step->command->verb;
        if (!plan_writer_keeps(step->command, omits_holding)) continue;
        if (verb == VERB_HOLD) action.is_held = step->command->is_on;

        action.may_lack_leader = writer->drift.has_drifted;
        action.is_unsure = role_drift_add(&writer->drift, step->command);
        writer->has_load |= verb == VERB_LOAD;
        if (verb_is_operation(verb)) writer->operations[writer->operation_count++] = writer->count;
        writer->actions[writer->count++] = action;
        action.first_step = step + 1;
    }
}

static void find_elections(struct writer *writer, const struct recording *recording)
{
    struct trace_event event;
    size_t next = 0;

    for (uint64_t at = recording_first(recording); recording_event(recording, at, &event); at++) {
        while (next < writer->count && writer->actions[next].time_ns < event.time_ns) next++;
        if (event.kind == TRACE_BECAME_LEADER && next < writer->count)
            writer->actions[next].follows_election = true;
    }
}

static void find_outcomes(struct writer *writer, const struct recording *recording)
{
    /* only a complete log has all operations, so that their numbers match those of the events */
    if (recording_get_header(recording)->is_log_rebuilt) return;

    size_t count;
    struct recorded_operation *list = client_operations_list(recording, &count);

    for (size_t i = 0; i < count; i++) {
        const struct operation_bar *bar = &list[i].operation.bar;
        uint32_t number = bar->call.extra;
        bool is_in_log = number >= 1 && number <= writer->operation_count;
        if (!is_in_log || !operation_bar_is_answered(bar)) continue;

        struct action *action = &writer->actions[writer->operations[number - 1]];
        enum answer_kind answer = operation_event_decode(&bar->answer).answer;
        action->is_refused = answer == ANSWER_ERROR;
        if (action->is_unsure || action->is_refused) continue;

        action->answer = answer;
        action->answered_ns = bar->answer.time_ns;
    }
    free(list);
}

/* ---- lines ---- */

static void print_step(const struct writer *writer, struct step step, const char *after)
{
    size_t size = step_print(&step, NULL, 0) + 1;
    char *text = xmalloc(size);
    step_print(&step, text, size);
    fprintf(writer->file, "%s%s", text, after);
    free(text);
}

static void print_time(const struct writer *writer, uint64_t time_ns, const char *after)
{
    uint64_t grain_ns = writer->style.grain_ns;
    uint64_t shifted_ns = time_ns - MIN_OF(writer->style.early_ns, time_ns);
    uint64_t rounded_ns = (shifted_ns + grain_ns / 2) / grain_ns * grain_ns;
    print_step(writer, (struct step){ .kind = STEP_AT, .time_ns = rounded_ns }, after);
}

/* Return how many peers must exist from the start. Even a refused `add 6` has started peer 6, and
 * later lines may name it. */
static uint32_t count_first_peers(const struct writer *writer, uint32_t peers)
{
    peer_set known = peers_up_to(peers);
    for (const struct action *action = writer->actions; action < writer->actions + writer->count;
         action++) {
        peer_set added = action->command->group[0].peers & ~known;
        known |= added;
        if (action->is_refused && added != 0) peers = peer_count(known);
    }
    return peers;
}

static void print_start(const struct writer *writer, const struct plan *commands)
{
    struct plan start = *commands;
    start.peers = count_first_peers(writer, commands->peers);
    if (start.peers > commands->peers)
        start.settings.voters = settings_voters(&commands->settings, commands->peers);

    start.count = 0;
    while (start.count < commands->count && start.steps[start.count].kind == STEP_LOG)
        start.count++;

    char *text = plan_print(&start);
    CHECK_ALLOCATED(text);
    fputs(text, writer->file);
    free(text);
}

static bool is_sent_again(const struct action *action, const struct action *next)
{
    const struct command *first = action->command, *second = next->command;
    bool has_same_peers = first->group[0].peers == second->group[0].peers &&
                          first->group[0].names == second->group[0].names;
    bool is_same = first->verb == second->verb && has_same_peers;
    return verb_is_change(first->verb) && is_same && next->time_ns < action->time_ns + RESEND_NS;
}

/* Return true if the plan can wait for the action's answer without delaying the next one. `next` is
 * NULL after the last action. */
static bool is_awaited(const struct action *action, const struct action *next)
{
    if (action->answer == ANSWER_NONE) return false;
    if (action->is_held && next != NULL) return false; /* its answer may need the next lines */
    return next == NULL || action->answered_ns <= next->time_ns;
}

static bool names_roles(const struct action *action)
{
    for (const struct step *step = action->first_step; step < action->step; step++)
        if (step->kind == STEP_NAME && (step->chosen.words & SELECT_BY_ROLE) != 0) return true;

    for (uint32_t i = 0; i < action->command->groups; i++)
        if (action->command->group[i].words & SELECT_BY_ROLE) return true;
    return false;
}

static void print_names(const struct writer *writer, const struct action *action)
{
    for (const struct step *step = action->first_step; step < action->step; step++) {
        if (step->kind != STEP_NAME) continue;

        print_time(writer, action->time_ns, " ");
        print_step(writer, *step, "\n");
    }
}

/* A real peer handles a request even while the clock is stopped. Return true if a simulated one
 * needs a moment for that, before the next action changes what happens to its messages. */
static bool needs_moment(const struct action *action, const struct action *next)
{
    enum verb verb = action->command->verb;
    bool is_request = verb == VERB_TIMEOUT_NOW || verb == VERB_HEARTBEAT || verb == VERB_PROPOSE ||
                      verb_is_operation(verb) || verb_is_change(verb);
    bool is_hurried = next->time_ns < action->time_ns + MOMENT_NS;
    return action->is_held && is_request && is_hurried && !command_targets_message(next->command);
}

/* Return true if the action is the first to name a role since an election. Operations on a named
 * peer may lie in between, because they change no fault. */
static bool needs_new_leader(const struct writer *writer, const struct action *action)
{
    if (!names_roles(action) || action->may_lack_leader) return false;
    if (action > writer->actions && action[-1].is_held) return false;

    while (!action->follows_election && action > writer->actions) {
        action--;
        if (!verb_is_operation(action->command->verb) || names_roles(action)) return false;
    }
    return action->follows_election;
}

static void print_action(const struct writer *writer, size_t index)
{
    const struct action *action = &writer->actions[index];
    bool is_last = index + 1 == writer->count;

    /* the same election may take longer in the next run */
    if (needs_new_leader(writer, action)) fprintf(writer->file, "wait leader\n");
    print_names(writer, action);
    if (!is_last && is_sent_again(action, action + 1)) return;

    struct command command = *action->command;
    struct step step = { .kind = STEP_COMMAND, .command = &command };
    if (action->is_refused) {
        fprintf(writer->file, "# refused: ");
        print_time(writer, action->time_ns, " ");
        print_step(writer, step, "\n");
        return;
    }

    /* an answer may be due to the bug, such as that of a deposed leader to a read */
    command.is_nowait = !is_awaited(action, is_last ? NULL : action + 1);
    step.any_result = writer->has_failed && !command.is_nowait;

    print_time(writer, action->time_ns, " ");
    print_step(writer, step, "\n");
    if (!is_last && needs_moment(action, action + 1))
        print_step(writer, (struct step){ .kind = STEP_WAIT, .time_ns = MOMENT_NS }, "\n");
}

/* ---- expectations ---- */

static void print_expectation(const struct writer *writer, struct step step)
{
    step.kind = STEP_EXPECT;
    bool is_due = writer->style.is_exact && step.expect != EXPECT_VALUE;
    if (step.within_ns == 0) step.within_ns = is_due ? NS_PER_S : 10 * NS_PER_S;
    print_step(writer, step, "\n");
}

static bool has_written(const struct action *action)
{
    enum verb verb = action->command->verb;
    return (verb == VERB_PUT && action->answer == ANSWER_OK) ||
           (verb == VERB_CAS && action->answer == ANSWER_TRUE);
}

/* Return true if the action has written its value, and no other can have replaced that. */
static bool is_final_write(const struct writer *writer, const struct action *write)
{
    if (!has_written(write) || (writer->has_load && !writer->style.guesses_values)) return false;

    for (size_t i = writer->operation_count; i-- > 0;) {
        const struct action *other = &writer->actions[writer->operations[i]];
        if (other == write || strcmp(other->command->key, write->command->key) != 0) continue;

        bool has_no_effect =
            other->command->verb == VERB_GET || other->answer == ANSWER_FALSE || other->is_refused;
        bool is_earlier = other < write && other->answered_ns <= write->time_ns;
        bool seems_lost = other->answer == ANSWER_NONE && writer->style.guesses_values;
        if (!has_no_effect && !is_earlier && !seems_lost) return false;
    }
    return true;
}

/* Return true if the operation is the last acknowledged write to its key. */
static bool is_last_acknowledged(const struct writer *writer, const struct action *write)
{
    if (!has_written(write)) return false;

    for (const struct action *other = write + 1; other < writer->actions + writer->count; other++)
        if (has_written(other) && strcmp(other->command->key, write->command->key) == 0)
            return false;
    return true;
}

/* Read the keys that may have one of several values, so that the linearizability checker notices
 * if an acknowledged write has been lost. */
static void print_reads(const struct writer *writer)
{
    size_t count = 0;
    for (size_t i = writer->count; i-- > 0 && count < VALUES_MAX;) {
        const struct action *write = &writer->actions[i];
        if (!is_last_acknowledged(writer, write) || is_final_write(writer, write)) continue;

        struct command get = { .verb = VERB_GET, .key = write->command->key };
        print_step(writer,
                   (struct step){ .kind = STEP_COMMAND, .command = &get, .any_result = true },
                   "   # it must be linearizable\n");
        count++;
    }
}

static void print_values(const struct writer *writer)
{
    const struct command *writes[VALUES_MAX];
    size_t count = 0;
    for (size_t i = writer->count; i-- > 0 && count < VALUES_MAX;)
        if (is_final_write(writer, &writer->actions[i]))
            writes[count++] = writer->actions[i].command;

    for (; count > 0; count--) {
        const struct command *write = writes[count - 1];
        print_expectation(
            writer,
            (struct step){ .expect = EXPECT_VALUE, .key = write->key, .value = write->value });
    }
    if (!writer->style.is_exact) print_reads(writer);
}

/* Return the running peers with working disks that follow the leader and reach it, and itself. */
static peer_set find_supporters(const struct cluster_state *state)
{
    uint32_t leader = state->leader;
    if (!peer_in(state_running(state), leader) || state_has_failed_disk(&state->peer[leader]))
        return 0;

    peer_set supporters = peer_bit(leader);
    for (uint32_t id = 1; id <= state->slots; id++) {
        const struct model_peer *peer = &state->peer[id];
        bool follows = peer->page.leader == leader || !state_peer_knows(peer, STATE_LEADER);
        bool is_in_term = peer->page.term == state->peer[leader].page.term;
        if (follows && is_in_term && !state_has_failed_disk(peer)) supporters |= peer_bit(id);
    }
    return supporters & state_running(state) & state_linked(state, leader);
}

static bool has_equal_logs(const struct cluster_state *state)
{
    peer_set members = state_members(state, state->leader) & state_running(state);
    bool all_follow = (members & ~find_supporters(state)) == 0;
    if (!state_shows_commits(state) || peer_count(members) < 2 || !all_follow) return false;

    uint64_t last = state->peer[state->leader].page.last_index;
    for (uint32_t id = 1; id <= state->slots; id++) {
        const struct status_page *page = &state->peer[id].page;
        if (peer_in(members, id) && (page->last_index != last || page->commit_index != last))
            return false;
    }
    return last > 0;
}

static bool has_reachable_leader(const struct cluster_state *state)
{
    for (uint32_t id = 1; id <= state->slots; id++)
        if (peer_in(state_running_as(state, LEADER), id) &&
            state_has_quorum(state, id, state_running(state) & state_linked(state, id)))
            return true;
    return false;
}

/* Return true if no fault keeps the running peers from electing a leader by themselves. */
static bool is_healed(const struct cluster_state *state)
{
    peer_set working = state_running(state);
    for (uint32_t id = 1; id <= state->slots; id++)
        if (state_has_failed_disk(&state->peer[id])) working &= ~peer_bit(id);

    return state_is_faultless(state) && state_has_quorum(state, PEER_NONE, working);
}

static void print_eventual_leader(const struct writer *writer)
{
    enum { ELECTIONS_S = 30 }; /* the preset `watch` needs 3 s for each attempt */
    print_expectation(
        writer, (struct step){ .expect = EXPECT_LEADER, .within_ns = ELECTIONS_S * NS_PER_S });
    print_values(writer);
}

static void print_expectations(const struct writer *writer, const struct cluster_state *state)
{
    if (state_running(state) == 0) return; /* an expectation fails if there is nothing to check */
    if (writer->drift.has_drifted) return;

    /* a server's role is only polled, so its plans may not expect a leader */
    if (!state_knows(state, STATE_ROLE) || !program_has(state->program, REPORTS_EACH_CHANGE)) {
        if (is_healed(state)) print_values(writer);
        return;
    }

    bool is_exact = writer->style.is_exact;
    bool has_leader = state_has_quorum(state, state->leader, find_supporters(state));

    /* an election that happens to be under way is nothing that a test should demand */
    bool will_elect_leader = !has_leader && is_healed(state) && state_has_timers(state);
    if (will_elect_leader && writer->count > 0) {
        print_eventual_leader(writer);
        return;
    }

    if (!has_leader) {
        /* in a run with other timeouts, an election that was still due may be over */
        bool can_elect = state_has_quorum(state, PEER_NONE, state_running(state));
        bool may_spare_peers = writer->drift.lacks_roles;
        if (!has_reachable_leader(state) && (is_exact || !can_elect) && !may_spare_peers)
            print_expectation(writer, (struct step){ .expect = EXPECT_NO_LEADER });
        return;
    }

    const struct status_page *leader = &state->peer[state->leader].page;
    print_expectation(
        writer, (struct step){ .expect = EXPECT_LEADER, .number = is_exact ? state->leader : 0 });
    if (is_exact)
        print_expectation(writer, (struct step){ .expect = EXPECT_TERM, .number = leader->term });
    if (has_equal_logs(state))
        print_expectation(writer, (struct step){ .expect = EXPECT_LOGS_EQUAL });
    print_values(writer);
}

void plan_writer_expect_state(FILE *file, const struct cluster_state *state)
{
    print_expectations(&(struct writer){ .file = file, .style.is_exact = true }, state);
}

/* Return when the simulator has run the last action. A stopped clock gives many actions the same
 * time, but each of them then takes a moment. */
static uint64_t last_action_ns(const struct writer *writer)
{
    uint64_t time_ns = 0;
    for (size_t i = 0; i < writer->count; i++) {
        const struct action *action = &writer->actions[i];
        time_ns = MAX_OF(time_ns, action->time_ns) + (action->is_held ? MOMENT_NS : 0);
    }
    return time_ns;
}

/* Held messages can keep a correct cluster from meeting any expectation. So a plan that ends with a
 * hold releases them, and expects only what must follow. */
static void print_release(const struct writer *writer, const struct cluster_state *state)
{
    struct command release = { .verb = VERB_HOLD };
    print_step(writer, (struct step){ .kind = STEP_COMMAND, .command = &release }, "\n");

    bool will_elect = is_healed(state) && state_has_timers(state) &&
                      state_knows(state, STATE_ROLE) && !writer->drift.has_drifted;
    if (will_elect) print_eventual_leader(writer);
    else print_step(writer, (struct step){ .kind = STEP_WAIT, .time_ns = NS_PER_S }, "\n");
}

char *plan_writer_print(const struct recording *recording, const struct plan *commands,
                        struct plan_style style)
{
    char *text;
    size_t length;
    struct writer writer = { .file = open_memstream(&text, &length),
                             .style = style,
                             .end_ns = plan_writer_end_ns(recording),
                             .has_failed = plan_writer_has_failed(recording),
                             .actions = xcalloc(commands->count + 1, sizeof(struct action)),
                             .operations = xcalloc(commands->count + 1, sizeof(size_t)) };
    CHECK_ALLOCATED(writer.file);
    writer.drift.lacks_roles = recording_get_header(recording)->lacks_roles;
    collect_actions(&writer, commands);
    find_elections(&writer, recording);
    find_outcomes(&writer, recording);

    print_start(&writer, commands);
    for (size_t i = 0; i < writer.count; i++) print_action(&writer, i);

    /* round up, so that the plan contains the recording's last event */
    uint64_t end_ns = MAX_OF(writer.end_ns, last_action_ns(&writer));
    end_ns = MIN_OF(end_ns, TIME_MAX_NS / 2) + style.grain_ns / 2;
    bool ends_with_hold = writer.count > 0 && writer.actions[writer.count - 1].is_held;
    if (writer.has_failed) {
        enum failure_kind failure = plan_writer_failure(recording);
        fprintf(writer.file, "\n# The run then %s %s, which every plan checks.\n",
                failure_is_rule(failure) ? "broke the rule" : "ended with the failure",
                failure_name(failure));
        print_time(&writer, end_ns, " ");
        print_step(&writer, (struct step){ .kind = STEP_WAIT, .time_ns = 5 * NS_PER_S }, "\n");
    } else if (!recording_get_header(recording)->is_log_full) {
        fprintf(writer.file, "\n# The end of the recording, and what was true then.\n");
        print_time(&writer, end_ns, "\n");
        if (ends_with_hold) print_release(&writer, recording_end_state(recording));
        else print_expectations(&writer, recording_end_state(recording));
    }

    CHECK_ALLOCATING(fclose(writer.file) == 0);
    free(writer.actions);
    free(writer.operations);
    return text;
}

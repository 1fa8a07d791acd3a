/* ctl/playground/branch.c - edits the text of a plan, so that its comments survive. */
#include "ctl/playground/branch.h"

#include "fault/syntax/command_syntax.h"
#include "fault/syntax/selector_syntax.h"

#include <stdlib.h>
#include <string.h>

/* A branch lasts so many election timeouts, but at most AHEAD_MAX_NS. The page extends it when it
 * gets there, which is cheaper than simulating up to the limit after each action. */
enum { AHEAD_TIMEOUTS = 6 };
#define AHEAD_MAX_NS (9 * NS_PER_S)

bool branch_is_open_ended(const struct plan *plan)
{
    return plan->count > 0 && plan->steps[plan->count - 1].kind == STEP_AT;
}

bool branch_replaces_commands(const struct simulation *old, struct plan_place place)
{
    for (size_t i = place.step + 1; i < old->plan.count; i++)
        if (old->plan.steps[i].command != NULL) return true;
    return false;
}

static void put_step(FILE *file, const struct step *step, const char *end)
{
    char probe[1];
    size_t size = step_print(step, probe, sizeof(probe)) + 1;
    char *text = xmalloc(size);
    step_print(step, text, size);
    fprintf(file, "%s%s", text, end);
    free(text);
}

static bool is_page_text(const struct step *step)
{
    return step->kind == STEP_SAY || step->kind == STEP_WITH;
}

/* Copy the lines from `first` up to, but not including, `end`. Leave out the pages. */
static void put_lines(FILE *file, const struct simulation *old, uint32_t first, uint32_t end)
{
    const struct step *step = old->plan.steps, *last = step + old->plan.count;
    const char *text = old->text;
    for (uint32_t line = 1; line < end && *text != '\0'; line++) {
        const struct step *at = step; /* the line has the steps from here up to `step` */
        while (step < last && step->line == line) step++;

        int length = (int)strcspn(text, "\n");
        bool is_page = step > at && is_page_text(step - 1);
        if (line >= first && !is_page) fprintf(file, "%.*s\n", length, text);
        else if (line >= first && at->kind == STEP_AT) put_step(file, at, "\n");
        text += length + (text[length] == '\n');
    }
}

/* Copy the plan from line `first` up to a step. An `at` on the step's own line has already run. */
static void put_up_to(FILE *file, const struct simulation *old, uint32_t first,
                      const struct step *step)
{
    put_lines(file, old, first, step->line);
    if (step > old->plan.steps && step[-1].line == step->line) put_step(file, step - 1, "\n");
}

/* Write the part of the plan that has run. Of a `repeat` that has not ended, write the complete
 * rounds, and then the current one as a `repeat 1`, from whose start its times still count. */
static void put_past(FILE *file, const struct simulation *old, const struct plan_place *place)
{
    const struct step *steps = old->plan.steps, *current = &steps[place->step];
    uint32_t line = 1, depth = 0;
    for (const struct step *step = steps; step < current; step++) {
        if (step->kind != STEP_REPEAT || step->match < place->step) continue;

        put_up_to(file, old, line, step);
        line = step->line + 1;

        uint64_t complete = place->rounds[depth++] - 1;
        if (complete > 0) {
            fprintf(file, "repeat %llu\n", U(complete));
            put_lines(file, old, line, steps[step->match].line + 1);
        }
        fputs("repeat 1\n", file);
    }
    put_up_to(file, old, line, current);

    if (current->kind == STEP_COMMAND) { /* it was sent, but must not hold up the action */
        struct command sent = *current->command;
        sent.is_nowait = true;
        put_step(file, &(struct step){ .kind = STEP_COMMAND, .command = &sent }, "\n");
    }
    while (depth-- > 0) fputs("end\n", file);
}

/* A lesson may have stopped the clock, so that its page shows an exact moment. */
static bool has_stopped_clock(const struct plan *plan, size_t step)
{
    while (step-- > 0) {
        const struct command *command = plan->steps[step].command;
        if (command != NULL && command->verb == VERB_RATE) return command->rate_ppm == 0;
    }
    return false;
}

/* ---- the action ---- */

/* An action's line, in which names replace the numbers of their peers. */
struct action {
    struct command command;
    struct peer_names names;
    struct named_peers named;
};

static bool has_name(const struct action *action, uint32_t peer)
{
    return peer_in(named_peers_resolve(&action->named, ~(name_set)0), peer);
}

static bool disturbs(const struct command *command, uint32_t peer)
{
    bool is_named = false;
    for (uint32_t i = 0; i < command->groups; i++)
        is_named |= peer_in(command->group[i].peers, peer);
    return is_named && command_is_fault(command);
}

/* Later actions can then ask the deposed leader, whichever peer it is with another seed. */
static void name_leader(FILE *file, struct action *action, uint32_t leader, uint64_t time_ns)
{
    if (leader == PEER_NONE || has_name(action, leader) || !disturbs(&action->command, leader))
        return;

    uint32_t index;
    if (!peer_names_add_unused(&action->names, "leader", &index)) return;

    action->named.peer[index] = (uint8_t)leader;
    put_step(file, &(struct step){ .kind = STEP_AT, .time_ns = time_ns }, " ");
    put_step(file,
             &(struct step){ .kind = STEP_NAME,
                             .number = index,
                             .chosen.words = SELECT_BIT(LEADER),
                             .name_table = &action->names },
             "\n");
}

/* Return true if the command has changed. */
static bool use_names(struct action *action)
{
    bool has_changed = false;
    for (uint32_t i = 0; i < action->command.groups; i++)
        for (uint32_t index = 0; index < action->names.count; index++) {
            struct selector *group = &action->command.group[i];
            uint32_t peer = action->named.peer[index];
            if (peer == PEER_NONE || !peer_in(group->peers, peer)) continue;

            group->peers &= ~peer_bit(peer);
            selector_add_names(group, &action->names, name_bit(index));
            has_changed = true;
        }
    return has_changed;
}

static void put_action(FILE *file, const struct simulation *old, const struct plan_place *place,
                       uint64_t time_ns, uint32_t leader, const char *line)
{
    struct action action = { .named = place->named };
    if (old->plan.names != NULL) action.names = *old->plan.names;

    struct parse_error error;
    char *words = xstrdup(line);
    bool is_valid = command_parse_line(words, 0, &action.command, &error) == ERR_OK;
    if (is_valid) name_leader(file, &action, leader, time_ns);

    put_step(file, &(struct step){ .kind = STEP_AT, .time_ns = time_ns }, " ");
    if (is_valid && use_names(&action))
        put_step(file, &(struct step){ .kind = STEP_COMMAND, .command = &action.command }, "\n");
    else fprintf(file, "%s\n", line);
    free(words);
}

/* ---- the branch ---- */

static char *branch_text(const struct simulation *old, struct plan_place place, uint64_t time_ns,
                         uint32_t leader, const char *command)
{
    char *text = NULL;
    size_t size;
    FILE *file = open_memstream(&text, &size);
    CHECK_ALLOCATED(file);

    if (place.step == old->plan.count && branch_is_open_ended(&old->plan)) place.step--;
    if (place.step == old->plan.count) put_lines(file, old, 1, UINT32_MAX);
    else put_past(file, old, &place);
    if (has_stopped_clock(&old->plan, place.step)) fputs("rate 1\n", file);

    if (command[0] != '\0') put_action(file, old, &place, time_ns, leader, command);

    uint64_t ahead_ns = MIN_OF(AHEAD_TIMEOUTS * old->plan.settings.election_min_ns, AHEAD_MAX_NS);
    uint64_t end_ns = (time_ns + ahead_ns + NS_PER_S - 1) / NS_PER_S * NS_PER_S;
    put_step(file, &(struct step){ .kind = STEP_AT, .time_ns = MIN_OF(end_ns, SIMULATION_MAX_NS) },
             "\n");
    fclose(file);
    return text;
}

static bool has_number(const struct trace_event *event)
{
    return trace_topic(event->kind) == TOPIC_PLAN || trace_names_operation(event->kind) ||
           event->kind == TRACE_STOPPED_WAITING;
}

/* Get the next event before `end_ns`. Skip those with the number of a line or an operation, because
 * an edit can renumber them. */
static bool next_event(const struct recording *recording, uint64_t *position, uint64_t end_ns,
                       struct trace_event *event)
{
    while (recording_event(recording, (*position)++, event) && event->time_ns < end_ns)
        if (!has_number(event)) return true;
    return false;
}

static bool has_same_past(const struct recording *old, const struct recording *branch,
                          uint64_t time_ns)
{
    struct trace_event before, now;
    uint64_t old_at = 0, branch_at = 0;
    while (next_event(old, &old_at, time_ns, &before)) {
        if (!next_event(branch, &branch_at, time_ns, &now)) return false;

        bool is_same_moment = before.time_ns == now.time_ns && before.term == now.term;
        bool has_same_peers = before.self == now.self && before.other == now.other;
        if (before.kind != now.kind || !is_same_moment || !has_same_peers) return false;
        if (!trace_has_equal_main_fields(&before, &now)) return false;
    }
    return !next_event(branch, &branch_at, time_ns, &now);
}

struct simulation *branch_off(const struct simulation *old, struct plan_place place,
                              uint64_t time_ns, uint32_t leader, const char *command)
{
    bool has_stopped = simulation_has_failed(old) || old->limit != NULL;
    if (time_ns >= (has_stopped ? old->end_ns : SIMULATION_MAX_NS)) {
        err_set(ERR_INPUT, "the run has stopped here; go back in time to do something else");
        return NULL;
    }

    char *text = branch_text(old, place, time_ns, leader, command);
    struct simulation *branch = simulation_new(text, old->bug, old->is_staged);
    free(text);
    if (branch == NULL || has_same_past(old->recording, branch->recording, place.time_ns))
        return branch;

    simulation_free(branch); /* an action must not change what has already happened (BRA1) */
    err_set(ERR_INPUT, "an action now would change the past, which depends on later lines of this "
                       "plan; try a later moment, or edit the plan");
    return NULL;
}

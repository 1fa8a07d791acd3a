/* fault/watch/instant_watch.c - follows each fault until time passes, or a command undoes it. */
#include "fault/watch/instant_watch.h"

#include <stdlib.h>

struct young_fault {
    const struct step *step;
    const struct step *repair; /* it has undone the last execution; or NULL */
    bool has_lasted;
    peer_set peers;               /* that still have the fault */
    peer_set links[PEER_MAX + 1]; /* likewise, as in struct command_effect */
    uint64_t sent;                /* the messages on these links in the whole run */
};

/* Return true if the command's effect stays until a line ends it, and acts only as time passes. */
static bool needs_time(const struct command *command)
{
    if (command->verb == VERB_LOAD) return command->load.ops != 0 && command->load.burst == 0;
    if (command->verb == VERB_SKEW) return command->rate_ppm != PPM;
    if (!command_is_fault(command) || command_targets_message(command)) return false;

    enum repaired repaired = verb_rows[command->verb].repaired;
    return repaired == REPAIRED_BY_HEAL || repaired == REPAIRED_BY_RESUME ||
           repaired == REPAIRED_BY_OFF;
}

static bool is_young(const struct young_fault *fault)
{
    return !fault->has_lasted && fault->repair == NULL;
}

static uint64_t count_sent(const struct young_fault *fault, const struct expect_view *view)
{
    uint64_t count = 0;
    for (uint32_t from = 1; from <= view->slots; from++) {
        peer_set receivers = fault->links[from] & peers_up_to(view->slots);
        if (receivers != 0) count += message_tally_count(view->sent[from], NULL, receivers);
    }
    return count;
}

void instant_watch_update(struct instant_watch *watch, const struct expect_view *view,
                          struct plan_moment moment)
{
    bool has_time_passed = moment.now_ns != watch->now_ns && moment.now_ns != moment.step_start_ns;
    watch->now_ns = moment.now_ns;
    if (!watch->is_active) return;

    watch->is_active = false;
    for (struct young_fault *fault = watch->faults; fault < watch->faults + watch->count; fault++) {
        if (!is_young(fault)) continue;

        fault->has_lasted = has_time_passed || count_sent(fault, view) != fault->sent;
        watch->is_active |= !fault->has_lasted;
    }
}

/* ---- repairs ---- */

/* Return true if a link still has anything of what the command has given it. */
static bool keeps_fault(const struct link_rule *rule, const struct command *command)
{
    if (verb_cuts_links(command->verb)) return rule->cut;

    bool are_for_kinds = kind_faults_count(&command->rule.of_kinds) > 0;
    if (are_for_kinds && kind_faults_count(&rule->of_kinds) > 0) return true;
    return (link_rule_general_faults(rule) & link_rule_general_faults(&command->rule)) != 0;
}

/* Forget the links that no longer have the fault. Return true if there are others. */
static bool keeps_links(struct young_fault *fault, const struct expect_view *view)
{
    peer_set left = 0;
    for (uint32_t from = LINK_CLIENTS; from <= view->slots; from++) {
        for (uint32_t to = LINK_CLIENTS; to <= view->slots; to++)
            if (!keeps_fault(&view->links->rule[from][to], fault->step->command))
                fault->links[from] &= ~peer_bit(to);
        left |= fault->links[from];
    }

    fault->sent = count_sent(fault, view);
    return left != 0;
}

/* Return true if some of the fault is left after a command. */
static bool survives(struct young_fault *fault, const struct command *command,
                     const struct command_effect *effect, const struct expect_view *view)
{
    enum verb verb = fault->step->command->verb;
    if (verb_has(verb, DISTURBS_NETWORK)) return keeps_links(fault, view);
    if (verb == VERB_LOAD) return command->verb != VERB_LOAD;

    enum verb repair = verb == VERB_PAUSE ? VERB_RESUME : verb;
    if (command->verb == repair && !command_is_fault(command)) fault->peers &= ~effect->peers;
    return fault->peers != 0;
}

/* ---- lines ---- */

static struct young_fault *find_fault(const struct instant_watch *watch, const struct step *step)
{
    for (struct young_fault *fault = watch->faults; fault < watch->faults + watch->count; fault++)
        if (fault->step == step) return fault;
    return NULL;
}

void instant_watch_add(struct instant_watch *watch, const struct step *step,
                       const struct command_effect *effect, const struct expect_view *view)
{
    const struct command *command = step->command;
    for (size_t i = 0; i < watch->count && watch->is_active; i++) {
        struct young_fault *fault = &watch->faults[i];
        if (is_young(fault) && !survives(fault, command, effect, view)) fault->repair = step;
    }
    if (!needs_time(command) || !command_had_effect(command, effect)) return;

    struct young_fault *fault = find_fault(watch, step);
    if (fault == NULL) {
        watch->faults = xreallocarray(watch->faults, watch->count + 1, sizeof(*watch->faults));
        fault = &watch->faults[watch->count++];
        *fault = (struct young_fault){ .step = step };
    }

    fault->repair = NULL;
    fault->peers |= effect->peers;
    for (uint32_t from = LINK_CLIENTS; from <= view->slots; from++)
        fault->links[from] |= effect->changed_links[from];
    fault->sent = count_sent(fault, view);
    watch->is_active |= is_young(fault);
}

void instant_watch_end_step(struct instant_watch *watch, const struct step *step,
                            const struct expect_view *view, struct plan_moment moment)
{
    instant_watch_update(watch, view, moment);
    if (step->command == NULL) return;

    /* `step` advances only the cluster's clock, and no tally counts the messages of clients */
    bool passes_time = step->command->verb == VERB_STEP;
    bool is_request = verb_is_operation(step->command->verb);
    for (struct young_fault *fault = watch->faults; fault < watch->faults + watch->count; fault++) {
        bool hits_requests = is_request && fault->links[LINK_CLIENTS] != 0;
        if (is_young(fault)) fault->has_lasted = passes_time || hits_requests;
    }
}

bool instant_watch_is_brief(const struct instant_watch *watch, const struct step *step,
                            const struct step **repair)
{
    const struct young_fault *fault = find_fault(watch, step);
    *repair = fault != NULL ? fault->repair : NULL;
    return fault != NULL && !fault->has_lasted;
}

void instant_watch_free(struct instant_watch *watch)
{
    free(watch->faults);
    *watch = (struct instant_watch){ 0 };
}

/* fault/plan/plan_scale.c - adapts the times of a plan to another election timeout. */
#include "base/raft/time_scale.h"
#include "fault/plan/plan.h"

/* Round up to milliseconds, so that the plan stays readable and no time becomes 0. */
static void scale(uint64_t *ns, uint32_t from_ms, uint32_t to_ms)
{
    if (*ns == TIME_NEVER) return;

    uint64_t scaled_ns = MIN_OF(time_scale(*ns, from_ms, to_ms), TIME_MAX_NS);
    *ns = (scaled_ns + NS_PER_MS - 1) / NS_PER_MS * NS_PER_MS;
}

static void scale_rate(uint32_t *per_second, uint32_t max, uint32_t from_ms, uint32_t to_ms)
{
    uint64_t scaled = ((uint64_t)*per_second * from_ms + to_ms - 1) / to_ms;
    *per_second = (uint32_t)MIN_OF(scaled, max);
}

static void scale_us(uint32_t *us, uint32_t from_ms, uint32_t to_ms)
{
    uint64_t ns = *us * NS_PER_US;
    scale(&ns, from_ms, to_ms);
    *us = (uint32_t)(MIN_OF(ns, KIND_DELAY_MAX_NS) / NS_PER_US);
}

static void scale_command(struct command *command, uint32_t from_ms, uint32_t to_ms)
{
    scale(&command->time_ns, from_ms, to_ms);
    scale(&command->rule.delay_min_ns, from_ms, to_ms);
    scale(&command->rule.delay_max_ns, from_ms, to_ms);
    for (uint32_t i = 0; i < KINDS_MAX; i++) {
        scale_us(&command->rule.of_kinds.at[i].delay_min_us, from_ms, to_ms);
        scale_us(&command->rule.of_kinds.at[i].delay_max_us, from_ms, to_ms);
    }

    scale_rate(&command->load.per_second, UINT32_MAX, from_ms, to_ms);
    scale_rate(&command->rule.bytes_per_s, LINK_BYTES_PER_S_MAX, from_ms, to_ms);
}

void plan_scale(struct plan *plan, uint32_t from_ms, uint32_t to_ms)
{
    const uint32_t usual_ms = USUAL_ELECTION_MS;
    for (struct step *step = plan->steps; step < plan->steps + plan->count; step++) {
        scale(&step->time_ns, from_ms, to_ms);
        scale(&step->until_ns, from_ms, to_ms);
        scale(&step->for_ns, from_ms, to_ms);

        if (step->kind == STEP_AWAIT) scale(&step->within_ns, from_ms, to_ms);
        else scale(&step->within_ns, MAX_OF(from_ms, usual_ms), MAX_OF(to_ms, usual_ms));

        if (step->command != NULL)
            scale_command(&plan->commands[step->command - plan->commands], from_ms, to_ms);
    }
}

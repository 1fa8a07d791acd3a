/* base/events/kind_fault.c - adds and removes the faults for kinds of messages on one link. */
#include "base/events/kind_fault.h"

#include <string.h>

uint32_t kind_faults_count(const struct kind_faults *faults)
{
    uint32_t count = 0;
    while (count < KINDS_MAX && !message_kinds_is_empty(&faults->at[count].kinds)) count++;
    return count;
}

bool kind_fault_is_active(const struct kind_fault *fault)
{
    return fault->loss_ppm != 0 || fault->delay_max_us != 0;
}

bool kind_fault_is_valid(const struct kind_fault *fault)
{
    bool has_valid_kinds = fault->kinds.rpcs >> RPC_UNRECOGNIZED == 0 &&
                           fault->kinds.type[MESSAGE_TYPE_SIZE - 1] == '\0';
    bool has_valid_amount = fault->loss_ppm <= PPM && fault->delay_min_us <= fault->delay_max_us;
    return has_valid_kinds && has_valid_amount && fault->is_delay <= 1;
}

static void remove_emptied(struct kind_faults *faults)
{
    struct kind_faults kept = { 0 };
    for (uint32_t i = 0, count = 0; i < KINDS_MAX; i++)
        if (!message_kinds_is_empty(&faults->at[i].kinds)) kept.at[count++] = faults->at[i];
    *faults = kept;
}

static bool has_same_amount(const struct kind_fault *a, const struct kind_fault *b)
{
    bool has_same_delay = a->delay_min_us == b->delay_min_us && a->delay_max_us == b->delay_max_us;
    return has_same_delay && a->loss_ppm == b->loss_ppm;
}

/* Take the kinds of `fault` out of the faults that it replaces. */
static void remove_replaced(struct kind_faults *faults, const struct kind_fault *fault)
{
    for (struct kind_fault *old = faults->at; old < faults->at + KINDS_MAX; old++) {
        if (old->is_delay != fault->is_delay || has_same_amount(old, fault)) continue;

        old->kinds.rpcs &= ~fault->kinds.rpcs;
        if (strcmp(old->kinds.type, fault->kinds.type) == 0) old->kinds.type[0] = '\0';
    }
    remove_emptied(faults);
}

bool kind_faults_set(struct kind_faults *faults, const struct kind_fault *fault)
{
    CHECK(kind_fault_is_valid(fault));
    CHECK(!message_kinds_is_empty(&fault->kinds));

    remove_replaced(faults, fault);
    if (!kind_fault_is_active(fault)) return true;

    /* all kinds of the paper have an empty type, so they can share one place */
    uint32_t count = kind_faults_count(faults);
    for (struct kind_fault *old = faults->at; old < faults->at + count; old++) {
        if (!has_same_amount(old, fault) || strcmp(old->kinds.type, fault->kinds.type) != 0)
            continue;

        old->kinds.rpcs |= fault->kinds.rpcs;
        return true;
    }

    if (count < KINDS_MAX) faults->at[count] = *fault;
    return count < KINDS_MAX;
}

void kind_faults_clear(struct kind_faults *faults, bool are_delays)
{
    for (struct kind_fault *fault = faults->at; fault < faults->at + KINDS_MAX; fault++)
        if (fault->is_delay == are_delays) *fault = (struct kind_fault){ 0 };
    remove_emptied(faults);
}

void kind_fault_print_amount(struct out *out, const struct kind_fault *fault)
{
    if (!fault->is_delay) {
        out_add(out, "drop ");
        out_decimal(out, fault->loss_ppm, PPM / 100);
        out_add(out, "%%");
        return;
    }

    out_add(out, "delay ");
    out_time(out, fault->delay_min_us * NS_PER_US);
    if (fault->delay_max_us == fault->delay_min_us) return;

    out_add(out, "..");
    out_time(out, fault->delay_max_us * NS_PER_US);
}

void kind_fault_print(struct out *out, const struct kind_fault *fault)
{
    kind_fault_print_amount(out, fault);
    out_add(out, " of ");
    message_kinds_print(out, &fault->kinds);
}

/* base/events/kind_fault.h - a loss or a delay that a link applies only to some kinds of messages,
 * as in `drop 100% of AppendEntries`.
 * Owns   the list of such faults on one link, and how a new one changes it.
 * Leaves the faults for all messages to base/events/link_rule.h.
 * Always -  the faults in use come first, and the rest of the list is zeroed
 *        -  on a link, no kind is in two losses, or in two delays. */
#ifndef BASE_EVENTS_KIND_FAULT_H
#define BASE_EVENTS_KIND_FAULT_H

#include "base/events/rpc_kind.h"

#define KIND_DELAY_MAX_NS (3600 * NS_PER_S)

/* A command can also have a loss or a delay of 0, which removes that fault of these kinds. */
struct kind_fault {
    struct message_kinds kinds;
    uint32_t is_delay; /* 1 if the delay is set, and 0 if the loss is */
    uint32_t loss_ppm;
    uint32_t delay_min_us, delay_max_us; /* an event has no room for nanoseconds */
};
struct kind_faults {
    struct kind_fault at[KINDS_MAX];
};

uint32_t kind_faults_count(const struct kind_faults *faults);
/* Return true if the fault drops or delays anything. */
bool kind_fault_is_active(const struct kind_fault *fault);
/* Return true if the rate and the delays are in range. The struct may contain any bytes. */
bool kind_fault_is_valid(const struct kind_fault *fault);

/* Let `fault` replace the loss, or the delay, that its kinds have so far. Return false if the list
 * has no room for it. The list may then have changed. */
bool kind_faults_set(struct kind_faults *faults, const struct kind_fault *fault);
/* Remove all delays, or else all losses. */
void kind_faults_clear(struct kind_faults *faults, bool are_delays);

/* Append the fault as a command has it, without the kinds: "drop 5%" or "delay 1ms..20ms". */
void kind_fault_print_amount(struct out *out, const struct kind_fault *fault);
/* Append "drop 5% of RequestVote", for example. */
void kind_fault_print(struct out *out, const struct kind_fault *fault);

#endif

/* host/process/cpu_pin.h - keeps a simulator and its nodes on one CPU. Only one of them runs at a
 * time, and waking another CPU for each turn can take longer than the turn itself.
 * All errors are ignored, because they only cost speed. */
#ifndef HOST_PROCESS_CPU_PIN_H
#define HOST_PROCESS_CPU_PIN_H

#include "base/base.h"

#include <sched.h>

struct cpu_pin {
    cpu_set_t allowed;  /* the CPUs that the user has given to this process */
    int cpu;            /* the chosen one, or -1 */
    uint64_t chosen_ns; /* real time of the last choice */
};

void cpu_pin_open(struct cpu_pin *pin);
/* Let this process use all allowed CPUs again. */
void cpu_pin_close(const struct cpu_pin *pin);
/* Pin this process and all its descendants. Call this often: ten times per second, it lets the
 * kernel choose the CPU again. */
void cpu_pin_update(struct cpu_pin *pin);

#endif

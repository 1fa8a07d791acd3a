/* host/process/cpu_pin.c - sets CPU affinities. */
#include "host/process/cpu_pin.h"

#include "base/process/process_stat.h"

#include <stdio.h>
#include <unistd.h>

static const uint64_t CHOICE_INTERVAL_NS = 100 * NS_PER_MS;

void cpu_pin_open(struct cpu_pin *pin)
{
    *pin = (struct cpu_pin){ .cpu = -1 };
    sched_getaffinity(0, sizeof(pin->allowed), &pin->allowed);
}

void cpu_pin_close(const struct cpu_pin *pin)
{
    sched_setaffinity(0, sizeof(pin->allowed), &pin->allowed);
}

static void pin_thread(const struct cpu_pin *pin, pid_t thread)
{
    cpu_set_t one;
    CPU_ZERO(&one);
    CPU_SET(pin->cpu, &one);
    sched_setaffinity(thread, sizeof(one), &one);
}

static void visit_thread(void *context, const struct process_stat *stat)
{
    pin_thread(context, stat->pid);
}

static void visit_process(void *context, const struct process_stat *stat)
{
    char threads[32];
    snprintf(threads, sizeof(threads), "/proc/%d/task", (int)stat->pid);
    process_stat_each(threads, visit_thread, context);
}

void cpu_pin_update(struct cpu_pin *pin)
{
    uint64_t now_ns = real_now_ns();
    if (now_ns < pin->chosen_ns + CHOICE_INTERVAL_NS || CPU_COUNT(&pin->allowed) < 2) return;
    pin->chosen_ns = now_ns;

    /* if another process competes for this CPU, the kernel wakes this one on an idle CPU */
    cpu_pin_close(pin);
    usleep(100);

    int before = pin->cpu;
    pin->cpu = sched_getcpu();
    pin_thread(pin, 0);
    if (pin->cpu != before) process_stat_each_descendant(getpid(), visit_process, pin);
}

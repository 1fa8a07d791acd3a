/* tests/harness/single_step.c - uses PTRACE_SINGLESTEP after the child has set a flag in shared
 * memory. */
#include "tests/harness/single_step.h"

#include "base/base.h"
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

/* Maximum number of instructions to execute for one operation. In optimized code, operations take
 * up to 280 instructions, and all are tested. With sanitizers or -O0, only every n-th one is
 * tested. */
enum { STEPS_MAX = 40000 };

enum phase { WAITING, STARTED, ENDED };
static _Atomic uint32_t *phase; /* this variable is shared with the child */

static pid_t wait_for(pid_t pid, int *status)
{
    pid_t got = waitpid(pid, status, 0);
    CHECK(got == pid);
    return got;
}

[[noreturn]] static void child(const struct single_step_case *test_case)
{
    if (ptrace(PTRACE_TRACEME, 0, NULL, NULL) != 0) _exit(1);
    syscall(SYS_tgkill, getpid(), syscall(SYS_gettid), SIGSTOP);
    atomic_store(phase, STARTED);
    test_case->operate(test_case->context);
    atomic_store(phase, ENDED);
    for (;;) pause();
}

static pid_t start_child(const struct single_step_case *test_case)
{
    int status;
    atomic_store(phase, WAITING);
    pid_t pid = fork();
    CHECK(pid >= 0);
    if (pid == 0) child(test_case);
    wait_for(pid, &status);
    if (!WIFSTOPPED(status)) return -1;
    ptrace(PTRACE_SETOPTIONS, pid, NULL, PTRACE_O_EXITKILL);
    return pid;
}

/* Execute at most `limit` instructions of the operation. Return the number executed. */
static uint64_t step(pid_t pid, uint64_t limit)
{
    uint64_t executed = 0;
    while (atomic_load(phase) == WAITING || (atomic_load(phase) == STARTED && executed < limit)) {
        int status;
        if (atomic_load(phase) == STARTED) executed++;
        long stepped = ptrace(PTRACE_SINGLESTEP, pid, NULL, NULL);
        CHECK(stepped == 0);
        wait_for(pid, &status);
        CHECK(WIFSTOPPED(status));
        CHECK(WSTOPSIG(status) == SIGTRAP);
    }
    return executed;
}

static void kill_child(pid_t pid)
{
    int status;
    kill(pid, SIGKILL);
    wait_for(pid, &status);
    CHECK(WIFSIGNALED(status));
}

static void map_phase(void)
{
    if (phase != NULL) return;
    phase = mmap(NULL, sizeof(*phase), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    CHECK(phase != MAP_FAILED);
}

static void do_nothing(void *context)
{
    UNUSED(context);
}

bool single_step_is_possible(void)
{
    struct single_step_case test_case = { .operate = do_nothing };
    map_phase();
    pid_t pid = start_child(&test_case);
    if (pid < 0) return false;
    kill_child(pid);
    return true;
}

static bool holds_at(const struct single_step_case *test_case, uint64_t at)
{
    if (test_case->prepare != NULL) test_case->prepare(test_case->context);
    pid_t pid = start_child(test_case);
    CHECK(pid >= 0);
    step(pid, at);
    kill_child(pid);
    return test_case->check(test_case->context);
}

static bool holds_in_any_attempt(const struct single_step_case *test_case, uint64_t at)
{
    for (uint32_t attempt = 0; attempt < MAX_OF(test_case->tries, 1); attempt++)
        if (holds_at(test_case, at)) return true;
    return false;
}

/* Run this process and its child on the same CPU. This makes single-stepping several times faster,
 * because each step switches between the two processes. */
static void pin_to_current_cpu(cpu_set_t *before)
{
    cpu_set_t one;
    CPU_ZERO(&one);
    CPU_SET(sched_getcpu(), &one);
    sched_getaffinity(0, sizeof(*before), before);
    sched_setaffinity(0, sizeof(one), &one);
}

struct single_step_report single_step_each(const struct single_step_case *test_case)
{
    struct single_step_report report = { 0 };
    cpu_set_t before;
    map_phase();
    pin_to_current_cpu(&before);
    if (test_case->prepare != NULL) test_case->prepare(test_case->context);
    pid_t pid = start_child(test_case);
    CHECK(pid >= 0);
    report.instructions = step(pid, UINT64_MAX);
    kill_child(pid);
    report.violated = !test_case->check(test_case->context);
    report.violated_at = report.instructions;
    uint64_t n = report.instructions, stride = n * n / 2 / STEPS_MAX + 1;
    for (uint64_t at = 0; at < n && !report.violated; at += stride) {
        report.kills++;
        report.violated = !holds_in_any_attempt(test_case, at);
        report.violated_at = at;
    }
    sched_setaffinity(0, sizeof(before), &before);
    return report;
}

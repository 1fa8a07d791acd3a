/* node/storage/fault_guard.c - leaves a signal handler with siglongjmp(). */
#include "node/storage/fault_guard.h"

#include <setjmp.h>
#include <signal.h>

static _Thread_local sigjmp_buf *volatile innermost;
static struct sigaction previous[NSIG];

void fault_guard_fail(void)
{
    if (innermost != NULL) siglongjmp(*innermost, 1);
}

static void on_fault(int number, siginfo_t *info, void *context)
{
    UNUSED(context);
    bool is_from_kill = info->si_code <= 0;
    if (!is_from_kill) fault_guard_fail();

    /* a real fault happens again when this handler returns */
    sigaction(number, &previous[number], NULL);
    if (is_from_kill) raise(number);
}

void fault_guard_install(void)
{
    static const int numbers[] = { SIGSEGV, SIGBUS, SIGFPE };
    /* with SA_NODEFER, sigsetjmp() needs no system call to save the signal mask */
    const struct sigaction action = { .sa_sigaction = on_fault,
                                      .sa_flags = SA_SIGINFO | SA_NODEFER };
    for (size_t i = 0; i < COUNT(numbers); i++) {
        struct sigaction old;
        sigaction(numbers[i], &action, &old);
        if (old.sa_sigaction != on_fault) previous[numbers[i]] = old;
    }
}

int fault_guard_run(int (*body)(void *context), void *context, int failure)
{
    sigjmp_buf here, *outer = innermost;
    if (sigsetjmp(here, 0) != 0) {
        innermost = outer;
        return failure;
    }

    innermost = &here;
    int result = body(context);
    innermost = outer;
    return result;
}

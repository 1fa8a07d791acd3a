/* base/process/interrupt.c - notes the first signal. A second one changes nothing, because
 * timeout(1) and some CI systems send it to both the process and its group. */
#include "base/process/interrupt.h"

#include "base/base.h"

#include <string.h>
#include <unistd.h>

enum { OVERDUE_S = 2, FATAL_S = 8 };

static const int numbers[] = { SIGINT, SIGTERM, SIGHUP };
static volatile sig_atomic_t first_signal, is_overdue;

static void on_alarm(int number)
{
    UNUSED(number);
    if (!is_overdue) {
        is_overdue = true;
        alarm(FATAL_S - OVERDUE_S);
        return;
    }

    interrupt_pass_on(); /* the time for a clean end has run out (IR1) */
}

static void on_signal(int number)
{
    if (first_signal != 0) return;

    first_signal = number;
    signal(SIGPIPE, SIG_IGN); /* Ctrl-C has also ended the reader of a pipe, such as `tee` */
    signal(SIGALRM, on_alarm);
    alarm(OVERDUE_S);
}

sigset_t interrupt_signals(void)
{
    sigset_t set;
    sigemptyset(&set);
    for (size_t i = 0; i < COUNT(numbers); i++) {
        struct sigaction action;
        if (sigaction(numbers[i], NULL, &action) == 0 && action.sa_handler != SIG_IGN)
            sigaddset(&set, numbers[i]);
    }
    return set;
}

void interrupt_catch(void)
{
    struct sigaction action = { .sa_handler = on_signal,
                                .sa_mask = interrupt_signals(),
                                .sa_flags = SA_RESTART };
    for (size_t i = 0; i < COUNT(numbers); i++)
        if (sigismember(&action.sa_mask, numbers[i])) sigaction(numbers[i], &action, NULL);
}

bool interrupt_has_arrived(void)
{
    return first_signal != 0;
}

bool interrupt_is_pending(void)
{
    sigset_t pending;
    sigpending(&pending);
    for (size_t i = 0; i < COUNT(numbers); i++)
        if (sigismember(&pending, numbers[i])) return true;
    return interrupt_has_arrived();
}

bool interrupt_is_overdue(void)
{
    return is_overdue;
}

void interrupt_pass_on(void)
{
    if (first_signal == 0) return;

    signal(first_signal, SIG_DFL);
    raise(first_signal);
    _exit(128 + first_signal); /* the first process of a container ignores the signal */
}

err_t interrupt_check(void)
{
    if (first_signal == 0) return ERR_OK;
    return err_set(ERR_INPUT, "interrupted by SIG%s", sigabbrev_np(first_signal));
}

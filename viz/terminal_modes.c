/* viz/terminal_modes.c - sets the modes that curses does not know, and stops between frames. */
#include "viz/terminal_modes.h"

#include "viz/terminal_restore.h"

#include <curses.h>
#include <signal.h>
#include <unistd.h>

enum suspension { SUSPEND_NOTHING, SUSPEND_SELF, SUSPEND_JOB };

static volatile sig_atomic_t requested;
static struct sigaction old_action;
static cc_t suspend_key;

static void on_suspend_signal(int signal_number)
{
    UNUSED(signal_number);
    requested = SUSPEND_SELF;
}

void terminal_catch_suspend(void)
{
    struct termios settings;
    suspend_key = tcgetattr(STDIN_FILENO, &settings) == 0 ? settings.c_cc[VSUSP] : _POSIX_VDISABLE;
    requested = SUSPEND_NOTHING;
    sigaction(SIGTSTP, &(struct sigaction){ .sa_handler = on_suspend_signal }, &old_action);
}

void terminal_release_suspend(void)
{
    sigaction(SIGTSTP, &old_action, NULL);
}

static void put(const char *sequence)
{
    fputs(sequence, stdout);
    fflush(stdout);
}

void terminal_enter(void)
{
    struct termios settings;
    if (!isendwin()) return;

    /* after `bg`, this stops the job again, before anything is drawn */
    if (tcdrain(STDOUT_FILENO) != 0) return;

    put(PASTE_BRACKETS_ON);
    refresh();
    if (tcgetattr(STDIN_FILENO, &settings) != 0) return;
    /* Ctrl-Z must arrive as a key, so that the terminal is restored before the job stops (TM1) */
    settings.c_cc[VSUSP] = _POSIX_VDISABLE;
    tcsetattr(STDIN_FILENO, TCSANOW, &settings);
    def_prog_mode();
}

void terminal_leave(void)
{
    if (isendwin()) return;

    /* if the parent was stopped by a signal, the shell already has the terminal */
    sighandler_t before = signal(SIGTTOU, SIG_IGN);
    /* if the window has grown, tmux would keep showing a part of the last frame */
    clear();
    refresh();
    put(PASTE_BRACKETS_OFF);
    endwin();
    signal(SIGTTOU, before);
}

bool terminal_take_suspend_key(wint_t key)
{
    if (suspend_key == _POSIX_VDISABLE || key != suspend_key) return false;
    requested = SUSPEND_JOB;
    return true;
}

void terminal_suspend_if_requested(void)
{
    struct sigaction own_action;
    if (requested == SUSPEND_NOTHING) return;

    pid_t target = requested == SUSPEND_JOB ? 0 : getpid();
    terminal_leave();
    sigaction(SIGTSTP, &old_action, &own_action);
    kill(target, SIGTSTP);

    requested = SUSPEND_NOTHING;
    sigaction(SIGTSTP, &own_action, NULL);
}

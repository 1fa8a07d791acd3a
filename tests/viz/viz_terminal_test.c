/* tests/viz/viz_terminal_test.c - the dashboard on a pseudoterminal: it shows the cluster, handles
 * resizes and keys, rejects unsuitable terminals, and always restores the terminal at the end. */
#include <locale.h>
#include <poll.h>
#include <pty.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utmp.h>

#include "tests/harness/group.h"
#include "tests/harness/viz/frames.h"
#include "viz/model/reply.h"
#include "viz/terminal_input.h"
#include "viz/terminal_restore.h"
#include "viz/viz.h"

enum { OUTPUT_MAX = 1 << 20, PATIENCE_MS = 60000 };

/* A pseudoterminal, and the process that runs the dashboard on it. */
struct terminal {
    int master, slave;
    pid_t pid;
    struct region *region;
    enum viz_scheme scheme;
    struct termios before;
    struct saved_terminal saved; /* settings that the parent process has saved */
    size_t length;
    char output[OUTPUT_MAX]; /* all output, followed by a null byte */
};

static char line_sent[256];

static bool send_line(void *context, const char *line, char *answer, size_t size)
{
    UNUSED(context);
    UNUSED(answer);
    UNUSED(size);
    if (strcmp(line, "put crash now") == 0) check_failed("here", 1, "a planted fault");
    snprintf(line_sent, sizeof(line_sent), "%s", line);
    return true;
}

static bool answer_line(void *context, struct command_reply *reply)
{
    UNUSED(context);
    reply->outcome = COMMAND_DONE;
    snprintf(reply->text, sizeof(reply->text), "did <%.300s>", line_sent);
    return true;
}

static bool never(void *context)
{
    UNUSED(context);
    return false;
}

static bool at_once(void *context)
{
    UNUSED(context);
    return true;
}

/* Run the dashboard in the child, whose standard streams are the terminal. Exit with 0, or with 1
 * and a message on stderr. */
[[noreturn]] static void dashboard(struct terminal *terminal, const char *term,
                                   bool (*ended)(void *))
{
    struct viz_options options = { .region = terminal->region,
                                   .scheme = terminal->scheme,
                                   .frames_per_second = 20,
                                   .send = send_line,
                                   .receive = answer_line,
                                   .reply_fd = -1,
                                   .has_ended = ended };
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    setenv("TERM", term, 1);
    err_t err = viz_run(&options);
    if (err != ERR_OK) fprintf(stderr, "context: %s\n", err_context());
    fflush(NULL);
    _exit(err == ERR_OK ? 0 : 1);
}

static struct terminal *terminal_open(unsigned short columns, unsigned short rows)
{
    struct terminal *terminal = calloc(1, sizeof(*terminal));
    struct winsize size = { .ws_row = rows, .ws_col = columns };
    struct region_config config = { .slots = 3, .ring_bytes = 4096, .seed = 1, .name = "staged" };
    assert_non_null(terminal);
    assert_int_equal(region_create(&config, &terminal->region), ERR_OK);
    assert_int_equal(openpty(&terminal->master, &terminal->slave, NULL, NULL, &size), 0);
    assert_int_equal(tcgetattr(terminal->slave, &terminal->before), 0);
    return terminal;
}

static void terminal_start(struct terminal *terminal, const char *term, bool (*ended)(void *))
{
    fflush(NULL);
    terminal->pid = fork();
    assert_true(terminal->pid >= 0);
    if (terminal->pid != 0) return;
    close(terminal->master);
    login_tty(terminal->slave);
    dashboard(terminal, term, ended);
}

static void terminal_close(struct terminal *terminal)
{
    close(terminal->master);
    close(terminal->slave);
    region_close(terminal->region);
    free(terminal);
}

/* Wait up to `patience_ms` for output and append it to terminal->output. Return the number of bytes
 * read, 0 on timeout, or -1 if the terminal has closed. */
static ssize_t read_output(struct terminal *terminal, int patience_ms)
{
    struct pollfd poll_fd = { terminal->master, POLLIN, 0 };
    if (poll(&poll_fd, 1, patience_ms) <= 0) return 0;
    ssize_t length = read(terminal->master, terminal->output + terminal->length,
                          OUTPUT_MAX - 1 - terminal->length);
    if (length <= 0) return -1;
    terminal->length += (size_t)length;
    return length;
}

/* Read output until it contains `text` at position `from` or later. Return the position after the
 * text. */
static size_t expect(struct terminal *terminal, size_t from, const char *text)
{
    for (;;) {
        const char *found = strstr(terminal->output + from, text);
        if (found != NULL) return (size_t)(found - terminal->output) + strlen(text);
        ssize_t length = read_output(terminal, PATIENCE_MS);
        if (length == 0) fail_msg("timed out waiting for '%s'", text);
        if (length < 0) fail_msg("the terminal closed before '%s' appeared", text);
    }
}

static void type(struct terminal *terminal, const char *keys)
{
    assert_int_equal(write(terminal->master, keys, strlen(keys)), strlen(keys));
}

/* Wait until the child exits. Meanwhile, read its output, because the child would block if the
 * terminal's buffer were full. */
static int terminal_wait(struct terminal *terminal)
{
    int status;
    while (waitpid(terminal->pid, &status, WNOHANG) == 0) read_output(terminal, 10);
    return status;
}

/* Return the position in the output at which the dashboard finally leaves the alternate screen. It
 * enters and leaves this screen twice, the first time to work around a flaw in ncurses
 * (viz/loop.c). */
static size_t expect_left(struct terminal *terminal)
{
    size_t at = 0;
    for (int i = 0; i < 2; i++) {
        at = expect(terminal, at, "\033[?1049h");
        at = expect(terminal, at, "\033[?1049l");
    }
    return at;
}

static void assert_given_back(struct terminal *terminal)
{
    struct termios now;
    assert_int_equal(tcgetattr(terminal->slave, &now), 0);
    assert_int_equal(now.c_iflag, terminal->before.c_iflag);
    assert_int_equal(now.c_oflag, terminal->before.c_oflag);
    assert_int_equal(now.c_lflag, terminal->before.c_lflag);
    assert_int_equal(now.c_cc[VSUSP], terminal->before.c_cc[VSUSP]);
    expect(terminal, expect(terminal, 0, PASTE_BRACKETS_ON), PASTE_BRACKETS_OFF);
    size_t left = expect_left(terminal);
    assert_null(strstr(terminal->output + left, "\033[?1049h"));
    /* the output does not hide the cursor again */
    assert_null(strstr(terminal->output + left, "\033[?25l"));
    const char *reports = NULL; /* mouse reporting is turned off on exit */
    for (const char *at = terminal->output; (at = strstr(at, "1000")) != NULL; at++) reports = at;
    assert_non_null(reports);
    assert_int_equal(reports[strcspn(reports, "hl")], 'l');
}

/* ---- ways to exit ---- */

static const struct end_row {
    const char *name;
    const char *keys; /* keys to type after the first frame */
    int signal;       /* the signal to send if there are no keys */
    bool dies;        /* true if the signal kills the dashboard */
} end_rows[] = {
    { "q", "q", 0, false },
    { "Ctrl-C", "\003", 0, false },
    { "SIGTERM", "", SIGTERM, false },
    { "SIGINT", "", SIGINT, false },
    { "SIGHUP", "", SIGHUP, false },
    { "SIGSEGV", "", SIGSEGV, true },
    { "SIGABRT", "", SIGABRT, true },
    { "SIGBUS", "", SIGBUS, true },
    { "SIGKILL, after which the parent restores the terminal", "", SIGKILL, true },
};

static void terminal_is_restored(void **state)
{
    const struct end_row *row = *state;
    struct terminal *terminal = terminal_open(80, 24);
    int saved_out = dup(STDOUT_FILENO);
    setenv("TERM", "xterm", 1); /* terminal_save must use the same TERM as the dashboard */
    dup2(terminal->slave, STDOUT_FILENO);
    terminal_save(&terminal->saved);
    dup2(saved_out, STDOUT_FILENO);
    close(saved_out);
    assert_int_equal(terminal->saved.fd, STDOUT_FILENO);
    terminal_start(terminal, "xterm", never);
    expect(terminal, 0, "help");
    type(terminal, row->keys);
    if (row->signal != 0) kill(terminal->pid, row->signal);
    int status = terminal_wait(terminal);
    assert_int_equal(WIFSIGNALED(status), row->dies);
    if (row->dies) assert_int_equal(WTERMSIG(status), row->signal);
    else assert_int_equal(WEXITSTATUS(status), 0);
    if (row->signal == SIGKILL) {
        struct termios now;
        tcgetattr(terminal->slave, &now);
        /* the killed dashboard has not restored the settings */
        assert_int_not_equal(now.c_lflag, terminal->before.c_lflag);
        terminal->saved.fd = terminal->slave;
        terminal_restore(&terminal->saved);
    }
    assert_given_back(terminal);
    terminal_close(terminal);
}

static void dashboard_ends_with_the_cluster(void **state)
{
    UNUSED(state);
    struct terminal *terminal = terminal_open(80, 24);
    terminal_start(terminal, "xterm", at_once);
    assert_int_equal(terminal_wait(terminal), 0);
    terminal_close(terminal);
}

static void error_is_visible_after_a_crash(void **state)
{
    UNUSED(state);
    struct terminal *terminal = terminal_open(80, 24);
    terminal_start(terminal, "xterm", never);
    expect(terminal, 0, "help");
    type(terminal, ":put crash now\r");
    int status = terminal_wait(terminal);
    assert_true(WIFSIGNALED(status));
    assert_int_equal(WTERMSIG(status), SIGABRT);
    assert_given_back(terminal);
    expect(terminal, expect_left(terminal), "CHECK failed: a planted fault");
    terminal_close(terminal);
}

/* ---- a running dashboard ---- */

static void keys_and_resizes_are_handled(void **state)
{
    UNUSED(state);
    struct terminal *terminal = terminal_open(80, 24);
    struct winsize tiny = { .ws_row = 9, .ws_col = 40 };
    struct winsize small = { .ws_row = 10, .ws_col = 40 }, large = { .ws_row = 40, .ws_col = 120 };
    terminal_start(terminal, "xterm", never);
    size_t at = expect(terminal, 0, "help");
    ioctl(terminal->master, TIOCSWINSZ, &small);
    at = expect(terminal, at, "role");
    type(terminal, "3K");
    at = expect(terminal, at, "did <kill 3>");
    type(terminal, ":put k \"a b\"\r");
    at = expect(terminal, at, "put k \"a b\">");
    ioctl(terminal->master, TIOCSWINSZ, &tiny);
    at = expect(terminal, at, "too small");
    ioctl(terminal->master, TIOCSWINSZ, &large);
    /* the dashboard shows pane shortcuts only on wide screens */
    at = expect(terminal, at, "F10");
    type(terminal, "q");
    assert_int_equal(terminal_wait(terminal), 0);
    /* after a resize, tmux would keep a part of the last frame unless it is cleared first */
    expect(terminal, expect(terminal, at, "\033[2J"), "\033[?1049l");
    assert_given_back(terminal);
    terminal_close(terminal);
}

/* ---- light and dark terminals ---- */

#define QUERY "\033]11;?\033\\\033[c"
#define WHITE "\033]11;rgb:ffff/ffff/ffff\033\\"
#define ATTRIBUTES "\033[?62;22c"
#define LIGHT_BAR "48;5;254m"
#define DARK_BAR "48;5;236m"

static const struct background_row {
    const char *name, *variable, *reply, *bar;
} background_rows[] = {
    { "white background", "", WHITE ATTRIBUTES, LIGHT_BAR },
    { "short reply that ends with BEL", "", "\033]11;rgb:fd/f6/e3\a" ATTRIBUTES, LIGHT_BAR },
    { "reply overrides COLORFGBG", "0;15", "\033]11;rgb:0000/2b2b/3636\a" ATTRIBUTES, DARK_BAR },
    { "light COLORFGBG", "0;default;15", ATTRIBUTES, LIGHT_BAR },
    { "dark COLORFGBG", "15;0", ATTRIBUTES, DARK_BAR },
    { "invalid reply", "", "\033]11;rgb:ffff\a" ATTRIBUTES, DARK_BAR },
    { "no reply", "", "", DARK_BAR },
};

/* The reply arrives in the middle of a command. No key is lost, and none is added. */
static void colors_match_the_background(void **state)
{
    const struct background_row *row = *state;
    struct terminal *terminal = terminal_open(80, 24);
    setenv("COLORFGBG", row->variable, 1);
    type(terminal, ":ki");
    terminal_start(terminal, "xterm-256color", never);
    unsetenv("COLORFGBG");
    size_t at = expect(terminal, 0, QUERY);
    type(terminal, row->reply);
    type(terminal, "ll 2\r");
    expect(terminal, at, "did <kill 2>");
    expect(terminal, at, row->bar);
    type(terminal, "q");
    assert_int_equal(terminal_wait(terminal), 0);
    terminal_close(terminal);
}

/* Each piece arrives after the dashboard has read the previous one. */
static void late_reply_in_pieces_is_not_taken_for_keys(void **state)
{
    static const char *const pieces[] = { ":kill\033]11;rgb:ff", "ff/ffff/ffff\033", "\\\033[?6",
                                          "2c 2\r" };
    UNUSED(state);
    struct terminal *terminal = terminal_open(80, 24);
    terminal_start(terminal, "xterm-256color", never);
    size_t at = expect(terminal, expect(terminal, 0, DARK_BAR), "help");
    for (size_t i = 0; i < COUNT(pieces); i++) {
        int unread;
        type(terminal, pieces[i]);
        do read_output(terminal, 50);
        while (ioctl(terminal->slave, FIONREAD, &unread) == 0 && unread > 0);
    }
    expect(terminal, at, "did <kill 2>");
    expect(terminal, at, LIGHT_BAR);
    type(terminal, "q");
    assert_int_equal(terminal_wait(terminal), 0);
    terminal_close(terminal);
}

static void explicit_scheme_needs_no_query(void **state)
{
    UNUSED(state);
    struct terminal *terminal = terminal_open(80, 24);
    terminal->scheme = VIZ_LIGHT;
    terminal_start(terminal, "xterm-256color", never);
    expect(terminal, 0, LIGHT_BAR);
    assert_null(strstr(terminal->output, QUERY));
    type(terminal, "q");
    assert_int_equal(terminal_wait(terminal), 0);
    terminal_close(terminal);
}

/* ---- keys ---- */

#define PASTE(text) "\033[200~" text "\033[201~"

/* TERM is xterm-256color, but tmux and other terminals send different escape sequences. */
static const struct sequence_row {
    const char *name, *keys, *sent;
} sequence_rows[] = {
    { "Home and End in tmux", ":ill 1\033[1~k\033[4~ 2\r", "did <kill 1 2>" },
    { "Home and End in rxvt", ":ill 1\033[7~k\033[8~ 2\r", "did <kill 1 2>" },
    { "Home and End in normal mode", ":ill 1\033[Hk\033[F 2\r", "did <kill 1 2>" },
    { "Home and End in application mode", ":ill 1\033OHk\033OF 2\r", "did <kill 1 2>" },
    { "Delete", ":xkill 1\033[1~\033[3~\r", "did <kill 1>" },
    { "arrow keys in normal and application mode", "1\033[B\033OBK", "did <kill 3>" },
    { "Esc before a reply is a key", ":x\033" WHITE ATTRIBUTES "2K", "did <kill 2>" },
    { "Alt and a key have no effect", "2\0333K", "did <kill 2>" },
    { "an unknown key has no effect", "2\033[31~K", "did <kill 2>" },
    { "F4 in PuTTY", "\033[14~", "from" },
    { "F5 on the Linux console is not the key E", "\033[[E2K", "did <kill 2>" },
    { "a paste opens the prompt, and waits for Enter", PASTE("\n kill 1\rqK\r") " 2\r",
      "did <kill 1 2>" },
    { "a paste has no editing keys", ":kill" PASTE("\033[H") " " PASTE("1\t2\025") "3\r",
      "did <kill 1 2 3>" },
    { "the rest of a paste does not vanish in silence", PASTE("heal\nheal"), "takes one line" },
    { "an invalid byte is kept", ":get caf\xe9s\r", "caf\\xe9s>" },
};

static void escape_sequence_is_recognized(void **state)
{
    const struct sequence_row *row = *state;
    struct terminal *terminal = terminal_open(80, 24);
    terminal_start(terminal, "xterm-256color", never);
    size_t at = expect(terminal, 0, "help");
    type(terminal, row->keys);
    expect(terminal, at, row->sent);
    type(terminal, "\003");
    assert_int_equal(terminal_wait(terminal), 0);
    terminal_close(terminal);
}

static void bytes_are_kept_without_utf8(void **state)
{
    UNUSED(state);
    struct terminal *terminal = terminal_open(80, 24);
    setlocale(LC_CTYPE, "C");
    setenv("LC_ALL", "C", 1);
    terminal_start(terminal, "xterm", never);
    setenv("LC_ALL", "C.UTF-8", 1);
    size_t at = expect(terminal, 0, "help");
    type(terminal, ":get café\r");
    expect(terminal, at, "caf\\xc3\\xa9>");
    type(terminal, "q");
    assert_int_equal(terminal_wait(terminal), 0);
    terminal_close(terminal);
}

/* Act as a shell: run the dashboard as a job, and say when it stops. */
[[noreturn]] static void control_job(struct terminal *terminal)
{
    int status;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    login_tty(terminal->slave);
    pid_t job = fork();
    if (job == 0) {
        signal(SIGTTOU, SIG_IGN);
        setpgid(0, 0);
        tcsetpgrp(STDIN_FILENO, getpid());
        dashboard(terminal, "xterm", never);
    }
    while (waitpid(job, &status, WUNTRACED) == job && WIFSTOPPED(status))
        dprintf(STDOUT_FILENO, "Stopped");
    _exit(status == 0 ? 0 : 1);
}

static void ctrl_z_works_during_a_frame(void **state)
{
    UNUSED(state);
    struct terminal *terminal = terminal_open(80, 24);
    fflush(NULL);
    terminal->pid = fork();
    if (terminal->pid == 0) control_job(terminal);
    size_t at = expect(terminal, 0, "help");

    type(terminal, "\023\f"); /* after Ctrl-S, the next frame blocks */
    usleep(200000);
    type(terminal, "\032\021");
    at = expect(terminal, expect(terminal, at, "\033[?1049l"), "Stopped");
    assert_given_back(terminal);

    kill(tcgetpgrp(terminal->master), SIGCONT);
    at = expect(terminal, expect(terminal, at, PASTE_BRACKETS_ON), "help");
    type(terminal, "2K");
    expect(terminal, at, "did <kill 2>");
    type(terminal, "q");
    assert_int_equal(terminal_wait(terminal), 0);
    terminal_close(terminal);
}

static void mouse_selects_items(void **state)
{
    UNUSED(state);
    struct terminal *terminal = terminal_open(80, 24);
    terminal_start(terminal, "screen-256color", never);
    size_t at = expect(terminal, 0, "help");
    /* press and release the mouse button in column 62 of line 8, the row of peer 2 */
    type(terminal, "\033[M ^(\033[M#^(");
    type(terminal, "K");
    at = expect(terminal, at, "did <kill 2>");
    type(terminal, "q");
    assert_int_equal(terminal_wait(terminal), 0);
    assert_given_back(terminal);
    terminal_close(terminal);
}

/* ---- unusable terminals ---- */

static const struct refusal_row {
    const char *name, *term;
    unsigned short columns, rows;
    const char *text;
} refusal_rows[] = {
    { "too narrow", "xterm", 39, 24,
      "context: the terminal has 39x24 cells, but the dashboard needs 40x10" },
    { "too short", "xterm", 80, 9, "context: the terminal has 80x9 cells" },
    { "dumb", "dumb", 80, 24, "context: terminal type 'dumb' cannot position the cursor" },
};

static void unusable_terminal_is_refused(void **state)
{
    const struct refusal_row *row = *state;
    struct terminal *terminal = terminal_open(row->columns, row->rows);
    terminal_start(terminal, row->term, never);
    expect(terminal, 0, row->text);
    assert_int_equal(WEXITSTATUS(terminal_wait(terminal)), 1);
    assert_null(strstr(terminal->output, "\033")); /* nothing was drawn */
    terminal_close(terminal);
}

static void missing_terminal_is_refused(void **state)
{
    UNUSED(state);
    int before = dup(STDIN_FILENO);
    FILE *nowhere = fopen("/dev/null", "r");
    dup2(fileno(nowhere), STDIN_FILENO);
    struct viz_options options = { 0 };
    assert_int_equal(viz_run(&options), ERR_INPUT);
    assert_non_null(strstr(err_context(), "needs a terminal"));
    dup2(before, STDIN_FILENO);
    close(before);
    fclose(nowhere);
}

static void resize_does_not_swallow_esc(void **state)
{
    UNUSED(state);
    struct terminal_input input = { 0 };
    wint_t key;
    frames_open();
    nodelay(stdscr, true);
    ungetch(KEY_RESIZE);
    ungetch('\033');
    assert_int_equal(terminal_read_key(&input, &key), KEY_CODE_YES);
    assert_int_equal(terminal_read_key(&input, &key), OK);
    assert_int_equal(key, '\033');
    frames_close();
}

int main(void)
{
    const struct CMUnitTest others[] = {
        cmocka_unit_test(dashboard_ends_with_the_cluster),
        cmocka_unit_test(error_is_visible_after_a_crash),
        cmocka_unit_test(keys_and_resizes_are_handled),
        cmocka_unit_test(late_reply_in_pieces_is_not_taken_for_keys),
        cmocka_unit_test(explicit_scheme_needs_no_query),
        cmocka_unit_test(bytes_are_kept_without_utf8),
        cmocka_unit_test(ctrl_z_works_during_a_frame),
        cmocka_unit_test(mouse_selects_items),
        cmocka_unit_test(missing_terminal_is_refused),
        cmocka_unit_test(resize_does_not_swallow_esc),
    };
    GROUP_ROWS(end_rows, name, terminal_is_restored);
    GROUP_ROWS(sequence_rows, name, escape_sequence_is_recognized);
    GROUP_ROWS(background_rows, name, colors_match_the_background);
    GROUP_ROWS(refusal_rows, name, unusable_terminal_is_refused);
    unsetenv("NO_COLOR");
    unsetenv("COLORFGBG");
    GROUP_TESTS(others);
    return group_run("terminal");
}

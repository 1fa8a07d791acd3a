/* tests/cluster/live/event_log_test.c - the log of trace events: its topics, missing events, and
 * slow readers that don't delay the cluster. */
#include "base/words/trace_line.h"
#include "cluster/event_log.h"
#include "tests/harness/control.h"
#include "tests/harness/group.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <unistd.h>

enum { LINES = 200000, PIPE_HALF = 32768 };

/* ---- topics ---- */

#define BIT(topic) (1u << TOPIC_##topic)
#define ALL ((1u << TOPIC_COUNT) - 1)
static const struct topics_row {
    const char *text;
    uint32_t topics; /* 0 if the argument is invalid */
} topics_rows[] = {
    { "vote", BIT(VOTE) },
    { "vote,term", BIT(VOTE) | BIT(TERM) },
    { "all", ALL },
    { "default", ALL & ~BIT(LINK) & ~BIT(MESSAGE) & ~BIT(RESET) },
    { "default,message", ALL & ~BIT(LINK) & ~BIT(RESET) },
    { "all,message", ALL },
    { "vote,none", 0 },
    { "", 0 },
    { ",", 0 },
};

static void topics_are_parsed(void **state)
{
    const struct topics_row *row = *state;
    uint32_t topics;
    err_t err = topics_parse(row->text, &topics);
    assert_int_equal(err, row->topics != 0 ? ERR_OK : ERR_INPUT);
    if (row->topics != 0) assert_int_equal(topics & ALL, row->topics);
    else assert_non_null(strstr(err_context(), " (for a list: ringside sim --help)"));
}

/* ---- an incomplete log ---- */

#define FULL "--log /dev/full: No space left on device\n"
static const struct end_row {
    const char *name, *words[14];
    int code;
    const char *err; /* the last line of stderr */
} end_rows[] = {
    { "up --log on a full disk",
      { "up", "--headless", "--for", "300ms", "--log", "/dev/full" },
      1,
      "ringside up: " FULL },
    { "run --log on a full disk",
      { "run", "plans/election.plan", "--log", "/dev/full" },
      1,
      "ringside run: " FULL },
    { "sim --log on a full disk",
      { "sim", "plans/election.plan", "--log", "/dev/full" },
      1,
      "ringside sim: " FULL },
    { "a safety violation takes precedence over the write error in the exit code",
      { "sim", "--bug", "stale-vote-reply", "plans/bugs/stale-vote-reply.plan", "--log",
        "/dev/full" },
      3,
      "ringside sim: " FULL },
    { "sim --record on a full disk",
      { "sim", "--bug", "stale-vote-reply", "plans/bugs/stale-vote-reply.plan", "--record",
        "/dev/full" },
      3,
      "ringside sim: /dev/full: No space left on device\n" },
    { "up --record on a full disk",
      { "up", "--headless", "--for", "300ms", "--record", "/dev/full" },
      1,
      "ringside up: /dev/full: No space left on device\n" },
    { "up --record on a full disk, after a safety violation",
      { "up", "--headless", "-n", "2", "--preset", "fast", "--for", "1s", "--bug", "half-is-enough",
        "--record", "/dev/full" },
      3,
      "ringside up: /dev/full: No space left on device\n" },
    { "run --record on a full disk",
      { "run", "--bug", "half-is-enough", "plans/bugs/half-is-enough.plan", "--record",
        "/dev/full" },
      3,
      "ringside run: /dev/full: No space left on device\n" },
    { "sim --json on a full disk",
      { "sim", "--seeds", "1..20", "--bug", "commit-by-counting", "--no-shrink", "--json",
        "/dev/full" },
      3,
      "ringside sim: --json /dev/full: No space left on device\n" },
};

static void last_message_gives_the_reason(void **state)
{
    const struct end_row *row = *state;
    struct output output = program_run(row->words);
    const char *last = output.err;
    bool has_verdict = strcmp(row->words[0], "up") == 0 && row->code == 3;
    if (has_verdict) last = strchr(last, '\n') + 1;
    assert_string_equal(last, row->err);
    assert_int_equal(output.code, row->code);
}

/* ---- a reader that does not read ---- */

static struct ringside cluster;

/* Run `up` with its output redirected to a pipe. Return the read end. */
static int start_unread(const char *const *words)
{
    int ends[2], err = memfd_create("err", MFD_CLOEXEC);
    assert_int_equal(pipe2(ends, O_CLOEXEC), 0);
    cluster = (struct ringside){ .name = "unread", .peers = 3, .program = { .err = err } };
    pid_t pid = fork();
    assert_true(pid >= 0);
    if (pid == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        dup2(ends[1], STDOUT_FILENO);
        dup2(err, STDERR_FILENO);
        execv(program_path(), (char *const *)(uintptr_t)words);
        _exit(127);
    }
    close(ends[1]);
    cluster.program.pid = pid;
    WAIT_UNTIL(control_open(&cluster.control, cluster.name));
    return ends[0];
}

static int unread_bytes(int fd)
{
    int bytes = 0;
    assert_int_equal(ioctl(fd, FIONREAD, &bytes), 0);
    return bytes;
}

/* Return true if the cluster replies within 5 seconds. */
static bool answers(void)
{
    struct pollfd answer = { cluster.control.fd, POLLIN, 0 };
    if (!control_send(&cluster.control, "status\n", 7)) return false;
    if (poll(&answer, 1, 5000) <= 0) return false;
    json_decref(control_receive(&cluster.control));
    return true;
}

static void slow_log_reader_does_not_delay_the_cluster(void **state)
{
    UNUSED(state);
    const char *words[] = { "ringside", "up",   "--headless", "-n", "3",        "--name",  "unread",
                            "--preset", "fast", "--log",      "-",  "--topics", "message", NULL };
    int reader = start_unread(words);
    assert_true(control_send(&cluster.control, "load put 500/s clients 1\n", 25));
    json_decref(control_receive(&cluster.control));
    for (int before = 0, now; (now = unread_bytes(reader)) < PIPE_HALF || now != before;) {
        /* the pipe is full once the number of unread bytes stops growing */
        before = now;
        usleep(300000);
    }
    for (int i = 0; i < 3; i++) assert_true(answers());
    assert_int_equal(kill(cluster.program.pid, SIGTERM), 0);
    assert_int_equal(program_wait(&cluster.program), 0);
    assert_true(program_has_printed(cluster.program.err,
                                    " lines are missing because they were not read in time\n"));
    close(reader);
}

/* If a program reads the event log too slowly, lines are dropped and the log reports how many. */
static void log_counts_missing_lines(void **state)
{
    UNUSED(state);
    char path[32], line[128];
    struct event_log *log;
    int ends[2];
    assert_int_equal(pipe2(ends, O_CLOEXEC), 0);
    snprintf(path, sizeof(path), "/proc/self/fd/%d", ends[1]);
    assert_int_equal(event_log_open(path, true, &log), ERR_OK);
    close(ends[1]);
    FILE *reader = fdopen(ends[0], "r");
    unsigned long written = 0, expected = 0, number, gaps = 0;
    for (; written < LINES; written++) {
        int length =
            snprintf(line, sizeof(line), "%lu: the reader is too slow for this line\n", written);
        event_log_write(log, line, (size_t)length);
        if (written % 1000 == 0) event_log_flush(log);
    }
    while (expected < written) {
        event_log_flush(log);
        assert_non_null(fgets(line, sizeof(line), reader));
        if (sscanf(line, "... %lu lines are missing", &number) == 1) {
            expected += number;
            gaps++;
        } else {
            assert_int_equal(sscanf(line, "%lu: the reader is too slow for this line\n", &number),
                             1);
            assert_int_equal(number, expected++);
        }
        /* the pipe has room for new lines again */
        if (gaps == 0 && expected == LINES * 2 / 5)
            event_log_write(log, "200000: the last line\n", 22), written++;
    }
    assert_int_equal(expected, written);
    assert_int_equal(gaps, 1);
    assert_int_equal(event_log_close(log, "test", 0), 0);
    fclose(reader);
}

int main(int argc, char **argv)
{
    if (argc > 1) cmocka_set_test_filter(argv[1]);
    GROUP_ROWS_WITH(end_rows, name, last_message_gives_the_reason, sandbox_setup,
                    sandbox_teardown_failed);
    GROUP_ROWS(topics_rows, text, topics_are_parsed);
    const struct CMUnitTest others[] = {
        IN_SANDBOX(slow_log_reader_does_not_delay_the_cluster),
        cmocka_unit_test(log_counts_missing_lines),
    };
    GROUP_TESTS(others);
    return group_run("log");
}

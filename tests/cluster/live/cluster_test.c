/* tests/cluster/live/cluster_test.c - starting and stopping a cluster: it leaves no processes or
 * files behind, and its data can be kept for the next cluster. */
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/terminal.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { PUTS = 20, STARTS = 20 };

static struct ringside cluster, second;

static int open_arena(void **state)
{
    UNUSED(state);
    sandbox_open();
    memset(&cluster, 0, sizeof(cluster));
    memset(&second, 0, sizeof(second));
    return 0;
}

/* A cluster must leave no processes or files behind. */
static int close_arena(void **state)
{
    UNUSED(state);
    ringside_close(&cluster);
    ringside_close(&second);
    return sandbox_close();
}

static void put_some(struct ringside *ringside)
{
    for (int i = 0; i < PUTS; i++) control_do(&ringside->control, "put key%d value%d", i, i);
}

static void check_puts(struct ringside *ringside)
{
    for (int i = 0; i < PUTS; i++) {
        char value[24];
        snprintf(value, sizeof(value), "value%d", i);
        json_t *answer = control_ask_ok(&ringside->control, "get key%d", i);
        assert_string_equal(json_text(answer, "output"), value);
        json_decref(answer);
    }
}

/* ---- ways to stop a cluster ---- */

static pid_t peer_pid(struct ringside *ringside, uint32_t id)
{
    return (pid_t)ringside_peer_number(ringside, id, "pid");
}

static void end_by_down(void)
{
    assert_int_equal(ringside_down(&cluster), 0);
}

static void end_by_signal(int number, int code)
{
    assert_int_equal(kill(cluster.program.pid, number), 0);
    assert_int_equal(program_wait(&cluster.program), code);
}

static void end_by_interrupt(void)
{
    end_by_signal(SIGINT, 0);
}

static void end_by_termination(void)
{
    end_by_signal(SIGTERM, 0);
}

static void end_by_hangup(void)
{
    end_by_signal(SIGHUP, 0);
}

static void end_by_kill(void)
{
    end_by_signal(SIGKILL, -SIGKILL);
}

/* Kill a peer with a signal instead of a command. The supervisor detects this, and the other peers
 * continue. */
static void end_after_peers_death(void)
{
    control_do(&cluster.control, "restart 5"); /* peers 1, 3 and 5 are still a majority */
    assert_int_equal(kill(peer_pid(&cluster, 2), SIGKILL), 0);
    WAIT_UNTIL(!ringside_peer_flag(&cluster, 2, "alive"));
    control_do(&cluster.control, "put after death");
    end_by_down();
}

static pid_t janitor(void)
{
    pid_t pid = find_child_process(cluster.program.pid, "ringside-janito");
    assert_int_not_equal(pid, 0);
    return pid;
}

static void end_after_janitors_death(void)
{
    assert_int_equal(kill(janitor(), SIGKILL), 0);
    end_by_down();
}

/* The janitor cleans up even if a signal was sent to the whole process group. */
static void end_with_signaled_janitor(void)
{
    assert_int_equal(kill(janitor(), SIGTERM), 0);
    assert_int_equal(kill(janitor(), SIGHUP), 0);
    end_by_kill();
}

static struct ending {
    const char *name;
    void (*end)(void);
} endings[] = {
    { "no process or file remains after `ringside down`", end_by_down },
    { "no process or file remains after SIGINT", end_by_interrupt },
    { "no process or file remains after SIGTERM", end_by_termination },
    { "no process or file remains after SIGHUP", end_by_hangup },
    { "no process or file remains after SIGKILL", end_by_kill },
    { "no process or file remains after a peer was killed with SIGKILL", end_after_peers_death },
    { "no process or file remains after the janitor was killed with SIGKILL",
      end_after_janitors_death },
    { "no process or file remains after SIGKILL, even if the janitor got a signal",
      end_with_signaled_janitor },
};

/* Stop the cluster while clients send operations, one peer is paused, one is dead and a message is
 * delayed. */
static void cluster_leaves_nothing_behind(void **state)
{
    const struct ending *ending = *state;
    static const char *const words[] = { "--preset", "lab", NULL };
    sandbox_open();
    ringside_up(&cluster, 5, words);
    control_do(&cluster.control, "put a b");
    control_do(&cluster.control, "load put+get 200/s clients 2");
    control_do(&cluster.control, "delay 10ms..50ms on 3 > 4");
    control_do(&cluster.control, "pause 4");
    control_do(&cluster.control, "kill 5");
    assert_false(sandbox_is_empty(getenv("XDG_RUNTIME_DIR")));
    /* a running cluster uses only unnamed temporary files, so the directory is empty */
    assert_true(sandbox_is_empty(getenv("TMPDIR")));
    ending->end();
}

static int forget(void **state)
{
    UNUSED(state);
    memset(&cluster, 0, sizeof(cluster));
    return 0;
}

/* Signals that are ignored when Ringside starts, for example under nohup, stay ignored. */
static void ignored_signals_stay_ignored(void **unused)
{
    UNUSED(unused);
    signal(SIGHUP, SIG_IGN);
    signal(SIGINT, SIG_IGN);
    ringside_up(&cluster, 3, NULL);
    signal(SIGHUP, SIG_DFL);
    signal(SIGINT, SIG_DFL);
    kill(cluster.program.pid, SIGHUP);
    kill(cluster.program.pid, SIGINT);
    control_do(&cluster.control, "put still here");
    end_by_termination();
}

/* Check that sandbox_close detects leftover processes and files. */
static void leftover_processes_are_detected(void **unused)
{
    UNUSED(unused);
    char path[256];
    snprintf(path, sizeof(path), "%s/forgotten", getenv("TMPDIR"));
    int fd = open(path, O_CREAT | O_WRONLY | O_CLOEXEC, 0600);
    assert_true(fd >= 0);
    close(fd);
    assert_false(sandbox_is_empty(getenv("TMPDIR")));
    pid_t child = fork();
    if (child == 0) { /* exit immediately, so that the grandchild becomes an orphan */
        if (fork() == 0) pause();
        _exit(0);
    }
    assert_int_equal(waitpid(child, NULL, 0), child);
    assert_int_equal(sandbox_children(), 1); /* this process has adopted the orphan */
    assert_int_equal(sandbox_close_within(0), 2);
}

/* Interrupt `ringside up` at various points during startup. */
static void failed_start_leaves_nothing(void **unused)
{
    UNUSED(unused);
    static const char *const words[] = { "up", "--headless", "--name", "broken", "-n", "5", NULL };
    for (int i = 0; i < STARTS; i++) {
        struct timespec while_it_starts = { 0, i * 1000000 };
        program_start(&cluster.program, words);
        nanosleep(&while_it_starts, NULL);
        kill(cluster.program.pid, SIGTERM);
        int code = program_wait(&cluster.program);
        assert_true(code == 0 || code == -SIGTERM);
        program_close(&cluster.program);
        WAIT_UNTIL(sandbox_children() == 0);
        assert_true(sandbox_is_empty(getenv("XDG_RUNTIME_DIR")));
    }
}

static void cluster_ends_by_itself(void **unused)
{
    UNUSED(unused);
    static const char *const words[] = { "up", "--headless", "--name", "short", "-n",
                                         "3",  "--for",      "50ms",   NULL };
    program_start(&cluster.program, words);
    assert_int_equal(program_wait(&cluster.program), 0);
}

/* ---- sizes ---- */

static const struct size {
    const char *name;
    uint32_t peers;
} sizes[] = { { "a cluster of 1", 1 },
              { "a cluster of 2", 2 },
              { "a cluster of 4", 4 },
              { "a cluster of 63", 63 } };

static void cluster_of_any_size_works(void **state)
{
    static const char *const words[] = { "--preset", "lab", NULL };
    const struct size *size = *state;
    sandbox_open();
    ringside_up(&cluster, size->peers, words);
    put_some(&cluster);
    check_puts(&cluster);
    if (size->peers > 2) {
        WAIT_UNTIL(ringside_leader(&cluster, 0) != 0);
        control_do(&cluster.control, "kill leader");
        control_do(&cluster.control, "put again and-again");
        check_puts(&cluster);
    }
    assert_int_equal(ringside_down(&cluster), 0);
}

/* ---- names ---- */

/* When a cluster stops, `ringside watch` exits and must print the reason, because the dashboard is
 * no longer on the screen. */
static void watch_reports_the_end_of_its_cluster(void **unused)
{
    UNUSED(unused);
    static struct terminal terminal;
    const char *const words[] = { "watch", cluster.name, NULL };
    ringside_up(&cluster, 3, NULL);
    terminal_open(&terminal, 80, 24, words);
    WAIT_UNTIL((terminal_read(&terminal), strstr(terminal.output, "follower") != NULL));
    assert_int_equal(ringside_down(&cluster), 0);
    assert_int_equal(terminal_close(&terminal), 0);
    assert_contains(terminal.output, "the cluster has ended");
}

static void two_clusters_run_at_the_same_time(void **unused)
{
    UNUSED(unused);
    static const char *const fast[] = { "--preset", "fast", NULL };
    ringside_up(&cluster, 3, fast);
    ringside_up(&second, 3, fast);
    control_do(&cluster.control, "put key first");
    control_do(&second.control, "put key second");
    json_t *answer = control_ask_ok(&cluster.control, "get key");
    assert_string_equal(json_text(answer, "output"), "first");
    json_decref(answer);
    assert_int_equal(ringside_down(&cluster), 0);
    answer = control_ask_ok(&second.control, "get key");
    assert_string_equal(json_text(answer, "output"), "second");
    json_decref(answer);
    assert_int_equal(ringside_down(&second), 0);
}

static void refused(const char *const *words, const char *line)
{
    struct output output = program_run(words);
    assert_string_equal(output.err, line);
    assert_string_equal(output.out, "");
    assert_int_equal(output.code, 1);
}

/* Copy `text` into the buffer `to`, replacing %s with `by`. */
static void replace(char *to, size_t size, const char *text, const char *by)
{
    const char *at = strstr(text, "%s");
    assert_non_null(at);
    snprintf(to, size, "%.*s%s%s", (int)(at - text), text, by, at + 2);
}

static void cluster_name_can_be_used_only_once(void **unused)
{
    UNUSED(unused);
    char line[256];
    ringside_up(&cluster, 3, NULL);
    const char *const words[] = { "up", "--headless", "--name", cluster.name, NULL };
    snprintf(line, sizeof(line),
             "ringside up: cluster '%s' is already running; use another --name, or stop it with: "
             "ringside down %s\n",
             cluster.name, cluster.name);
    refused(words, line);
    control_do(&cluster.control, "put still here");
    assert_int_equal(ringside_down(&cluster), 0);
}

static size_t count_ended(const struct program *programs, size_t count)
{
    size_t ended = 0;
    for (size_t i = 0; i < count; i++) ended += program_ended(&programs[i]);
    return ended;
}

static void one_of_many_clusters_gets_the_name(void **unused)
{
    UNUSED(unused);
    static const char *const words[] = { "up", "--headless", "--name", "same", "-n",
                                         "1",  "--preset",   "fast",   NULL };
    struct program programs[4];
    for (int round = 0; round < 10; round++) {
        for (size_t i = 0; i < COUNT(programs); i++) program_start(&programs[i], words);
        WAIT_UNTIL(count_ended(programs, COUNT(programs)) == COUNT(programs) - 1);
        assert_true(control_open(&cluster.control, "same"));
        control_do(&cluster.control, "put a b");
        control_do(&cluster.control, "down");
        control_close(&cluster.control);
        int refused = 0, well = 0;
        for (size_t i = 0; i < COUNT(programs); i++) {
            int code = program_wait(&programs[i]);
            refused += code == 1;
            well += code == 0;
            program_close(&programs[i]);
        }
        assert_int_equal(well, 1);
        assert_int_equal(refused, COUNT(programs) - 1);
    }
}

/* Return true if the cluster `stale` is running and replies. A new connection may briefly get no
 * reply because killed peers of the previous cluster still have its socket open. */
static bool connects_to_live_cluster(void)
{
    static const char state_request[] = "state 1\n";
    if (!control_open(&cluster.control, "stale")) return false;
    bool sent = control_send(&cluster.control, state_request, sizeof(state_request) - 1);
    json_t *reply = sent ? control_receive(&cluster.control) : NULL;
    if (reply == NULL) control_close(&cluster.control);
    json_decref(reply);
    return reply != NULL;
}

/* A new cluster can reuse the name of a dead one, even if the janitor is still cleaning up. */
static void stale_name_can_be_used_again(void **unused)
{
    UNUSED(unused);
    static const char *const words[] = { "up", "--headless", "--name", "stale", "-n",
                                         "3",  "--preset",   "fast",   NULL };
    program_start(&cluster.program, words);
    WAIT_UNTIL(control_open(&cluster.control, "stale"));
    control_do(&cluster.control, "put first round");
    for (int round = 0; round < 10; round++) {
        control_close(&cluster.control);
        kill(cluster.program.pid, SIGKILL);
        program_wait(&cluster.program);
        program_close(&cluster.program);
        /* start the new cluster immediately, while the old one's janitor may still be running */
        program_start(&cluster.program, words);
        WAIT_UNTIL(connects_to_live_cluster());
        control_do(&cluster.control, "put round %d", round);
    }
    control_do(&cluster.control, "down");
    assert_int_equal(program_wait(&cluster.program), 0);
}

/* A dead cluster may leave a socket file that no process listens on. A new cluster can reuse its
 * name. */
static void stale_socket_is_replaced(void **unused)
{
    UNUSED(unused);
    static const char *const words[] = { "up", "--headless", "--name", "stale", "-n", "1", NULL };
    struct sockaddr_un address = { .sun_family = AF_UNIX };
    char path[256];
    snprintf(path, sizeof(path), "%s/ringside", getenv("XDG_RUNTIME_DIR"));
    assert_int_equal(mkdir(path, 0755), 0);
    strcat(path, "/stale");
    assert_int_equal(mkdir(path, 0755), 0);
    strcpy(address.sun_path, control_path("stale"));
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    assert_int_equal(bind(fd, (struct sockaddr *)&address, sizeof(address)), 0);
    close(fd);
    program_start(&cluster.program, words);
    WAIT_UNTIL(control_open(&cluster.control, "stale"));
    struct stat status;
    assert_int_equal(stat(path, &status), 0);
    assert_int_equal(status.st_mode & 0777, 0700);
    assert_int_equal(ringside_down(&cluster), 0);
}

/* `up` fails if the directory for its control socket is missing, or if it is a file or a symbolic
 * link. */
static void unusable_directory_is_refused(void **unused)
{
    UNUSED(unused);
    static const char *const words[] = { "up", "--headless", "-n", "1", NULL };
    static const struct {
        const char *runtime, *line; /* %s stands for the sandbox's directory */
    } rows[] = {
        { "%s/file", "ringside up: %s/file/ringside is not a directory owned by this user\n" },
        { "%s/link", "ringside up: %s/link/ringside/main is not a directory owned by this user\n" },
    };
    char root[128];
    snprintf(root, sizeof(root), "%s", sandbox_path("."));
    assert_int_equal(mkdir(sandbox_path("file"), 0700), 0);
    assert_int_equal(close(creat(sandbox_path("file/ringside"), 0600)), 0);
    assert_int_equal(mkdir(sandbox_path("link"), 0700), 0);
    assert_int_equal(mkdir(sandbox_path("link/ringside"), 0700), 0);
    assert_int_equal(symlink(root, sandbox_path("link/ringside/main")), 0);
    for (size_t i = 0; i < COUNT(rows); i++) {
        char runtime[256], line[512];
        replace(runtime, sizeof(runtime), rows[i].runtime, root);
        replace(line, sizeof(line), rows[i].line, root);
        setenv("XDG_RUNTIME_DIR", runtime, 1);
        refused(words, line);
    }
    setenv("XDG_RUNTIME_DIR", sandbox_path("run"), 1);
    /* `up` has not deleted the file */
    assert_int_equal(access(sandbox_path("file/ringside"), F_OK), 0);
    assert_int_equal(access(sandbox_path("link/ringside/main"), F_OK), 0);
}

/* ---- data ---- */

static long long highest(struct ringside *ringside, const char *key)
{
    long long high = 0;
    for (uint32_t id = 1; id <= ringside->peers; id++)
        high = MAX_OF(high, ringside_peer_number(ringside, id, key));
    return high;
}

static void data_outlives_the_cluster(void **unused)
{
    UNUSED(unused);
    const char *const words[] = { "--preset", "lab", "--data", sandbox_path("data/of/test"), NULL };
    assert_int_equal(mkdir(sandbox_path("data"), 0700), 0);
    assert_int_equal(mkdir(sandbox_path("data/of"), 0700), 0);
    long long term = 0, last = 0;
    for (int round = 0; round < 4; round++) {
        ringside_up(&cluster, 3, words);
        if (round > 0) check_puts(&cluster);
        put_some(&cluster);
        assert_true(highest(&cluster, "term") > term);
        assert_true(highest(&cluster, "last_index") >= last + PUTS);
        term = highest(&cluster, "term");
        last = highest(&cluster, "last_index");
        if (round % 2 == 0) end_by_down();
        else end_by_kill();
        ringside_close(&cluster);
    }
}

static int count_folders(const char *path)
{
    int count = 0;
    for (int id = 1; id <= 5; id++) {
        char peer[256];
        snprintf(peer, sizeof(peer), "%s/peer-%d", path, id);
        count += access(peer, F_OK) == 0;
    }
    return count;
}

static void data_for_another_size_is_refused(void **unused)
{
    UNUSED(unused);
    const char *data = sandbox_path("data");
    const char *const three[] = { "--data", data, "--preset", "fast", NULL };
    const char *const again[] = { "up", "--headless", "-n", "3", "--data", data, NULL };
    const char *const five[] = { "up", "--headless", "-n", "5", "--data", data, NULL };
    char line[512];
    ringside_up(&cluster, 3, three);
    put_some(&cluster);
    snprintf(line, sizeof(line), "ringside up: %s: in use by another process (perhaps paused)\n",
             data);
    refused(again, line);
    assert_int_equal(ringside_down(&cluster), 0);
    snprintf(line, sizeof(line),
             "ringside up: %s belongs to a cluster of 3 peers, but this one has 5; use that size, "
             "or another directory\n",
             data);
    refused(five, line);
    /* `up` has not created directories for peers 4 and 5 */
    assert_int_equal(count_folders(data), 3);
    ringside_close(&cluster);
    ringside_up(&cluster, 3, three);
    check_puts(&cluster);
    assert_int_equal(ringside_down(&cluster), 0);
}

static void swap(const char *one, const char *other)
{
    assert_int_equal(renameat2(AT_FDCWD, one, AT_FDCWD, other, RENAME_EXCHANGE), 0);
}

/* Check that a cluster of three peers refuses to start with the data directory `data`. The expected
 * error is `text`, in which %s stands for `path`. */
static void refused_data(const char *data, const char *text, const char *path)
{
    const char *const words[] = { "up", "--headless", "-n", "3", "--data", data, NULL };
    char line[512];
    replace(line, sizeof(line), text, path);
    refused(words, line);
}

static void create_data(const char *data)
{
    const char *const words[] = { "--data", data, "--preset", "fast", NULL };
    ringside_up(&cluster, 3, words);
    put_some(&cluster);
    assert_int_equal(ringside_down(&cluster), 0);
    ringside_close(&cluster);
}

static void changed_data_is_refused(void **unused)
{
    char data[256], peer_1[300], peer_2[300], foreign[300], old[320];
    UNUSED(unused);
    snprintf(data, sizeof(data), "%s", sandbox_path("data"));
    snprintf(peer_1, sizeof(peer_1), "%s/peer-1", data);
    snprintf(peer_2, sizeof(peer_2), "%s/peer-2", data);
    snprintf(foreign, sizeof(foreign), "%s/peer-2", sandbox_path("other"));
    snprintf(old, sizeof(old), "%s/raft.mdb", peer_2);
    create_data(sandbox_path("other"));
    create_data(data);

    /* without the marks and a majority, nothing says which cluster is the right one */
    assert_int_equal(unlink(sandbox_path("data/cluster")), 0);
    assert_int_equal(rename(peer_1, sandbox_path("aside")), 0);
    swap(peer_2, foreign);
    refused_data(data, "ringside up: %s: the peers belong to different clusters\n", data);
    swap(peer_2, foreign);

    assert_int_equal(rename(sandbox_path("data/peer-3"), sandbox_path("third")), 0);
    assert_int_equal(unlink(sandbox_path("data/peer-2/log")), 0);
    assert_int_equal(close(creat(old, 0600)), 0);
    refused_data(data,
                 "ringside up: peer 2: %s was written by Ringside 0.3 or older. Use version 0.3 "
                 "to read it, or choose a different directory\n",
                 old);
    assert_int_equal(unlink(old), 0);
    create_data(data); /* the cluster can start once the old file is gone */
}

#define TEST(function) cmocka_unit_test_setup_teardown(function, open_arena, close_arena)

int main(int argc, char **argv)
{
    const struct CMUnitTest others[] = {
        TEST(leftover_processes_are_detected),      TEST(failed_start_leaves_nothing),
        TEST(ignored_signals_stay_ignored),         TEST(cluster_ends_by_itself),
        TEST(watch_reports_the_end_of_its_cluster), TEST(two_clusters_run_at_the_same_time),
        TEST(cluster_name_can_be_used_only_once),   TEST(one_of_many_clusters_gets_the_name),
        TEST(stale_name_can_be_used_again),         TEST(stale_socket_is_replaced),
        TEST(unusable_directory_is_refused),        TEST(data_outlives_the_cluster),
        TEST(data_for_another_size_is_refused),     TEST(changed_data_is_refused),
    };
    if (argc > 1) cmocka_set_test_filter(argv[1]);
    GROUP_ROWS_WITH(endings, name, cluster_leaves_nothing_behind, forget, close_arena);
    GROUP_ROWS_WITH(sizes, name, cluster_of_any_size_works, forget, close_arena);
    GROUP_TESTS(others);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("cluster");
}

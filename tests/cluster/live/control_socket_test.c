/* tests/cluster/live/control_socket_test.c - the directory of a cluster's control socket: other
 * users cannot impersonate a cluster or block its name, and a cluster never removes files that
 * belong to another cluster. */
#include "cluster/live/control/control_socket.h"
#include "tests/harness/control.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"
#include "tests/harness/skip.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

enum { OTHER_USER = 54321, KILLS = 16 };

static bool has_private_tmp;
static pid_t impostor;

/* ---- two users on one machine ---- */

/* Give this process and its children a private /tmp. Return false if the kernel does not allow
 * it. */
static bool enter_private_tmp(void)
{
    static char path[32];
    /* the program may be in the old /tmp, which is no longer visible */
    int program = open(program_path(), O_PATH);
    /* the mount fails in a chroot whose root is not a mount point */
    has_private_tmp = geteuid() == 0 && unshare(CLONE_NEWNS) == 0 &&
                      mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) == 0;
    if (!has_private_tmp) {
        close(program);
        return false;
    }

    assert_int_equal(mount("tmpfs", "/tmp", "tmpfs", 0, "mode=1777"), 0);
    snprintf(path, sizeof(path), "/proc/self/fd/%d", program);
    setenv("RINGSIDE", path, 1);
    setenv("HOME", sandbox_path("home"), 1);
    assert_int_equal(mkdir(sandbox_path("home"), 0700), 0);
    unsetenv("XDG_RUNTIME_DIR");
    return true;
}

static void make_directory_of(uid_t user, const char *path)
{
    assert_int_equal(mkdir(path, 0755), 0);
    assert_int_equal(chown(path, user, user), 0);
}

/* Start a process as `user` that listens on `path` and sends each client a forged reply with an
 * escape sequence. */
static void start_impostor(const char *path, uid_t user)
{
    static const char answer[] =
        "{\"ok\":true,\"done\":\"\\u001b[31m\\u009bforged\",\"output\":\"forged\"}\n";
    struct sockaddr_un address = { .sun_family = AF_UNIX };
    char bytes[1024];
    snprintf(address.sun_path, sizeof(address.sun_path), "%s", path);
    int listening = socket(AF_UNIX, SOCK_STREAM, 0);
    assert_int_equal(bind(listening, (struct sockaddr *)&address, sizeof(address)), 0);
    assert_int_equal(chmod(path, 0777), 0);
    impostor = fork();
    assert_true(impostor >= 0);
    if (impostor > 0) {
        close(listening);
        return;
    }
    if (setuid(user) != 0 || listen(listening, 8) != 0) _exit(1);
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    for (int client; (client = accept(listening, NULL, NULL)) >= 0; close(client)) {
        ssize_t got;
        do {
            got = read(client, bytes, sizeof(bytes));
        } while (got > 0 && bytes[got - 1] != '\n');
        if (got > 0 && write(client, answer, sizeof(answer) - 1) < 0) _exit(1);
    }
    _exit(0);
}

static bool listens(const char *path)
{
    struct sockaddr_un address = { .sun_family = AF_UNIX };
    snprintf(address.sun_path, sizeof(address.sun_path), "%s", path);
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    bool connected = connect(fd, (struct sockaddr *)&address, sizeof(address)) == 0;
    close(fd);
    return connected;
}

/* Return true if the cluster is running or the program has printed an error. */
static bool has_started(const struct program *program)
{
    struct stat out, err;
    return fstat(program->out, &out) == 0 && fstat(program->err, &err) == 0 &&
           out.st_size + err.st_size > 0;
}

static void check_output(const char *const *words, int code, const char *out, const char *err)
{
    struct output output = program_run(words);
    assert_string_equal(output.err, err);
    assert_string_equal(output.out, out);
    assert_int_equal(output.code, code);
}

#define NONE_RUNS "no cluster 'main' is running; start one with: ringside up\n"
static const char *const put[] = { "put", "key", "secret", NULL };
static const char *const get[] = { "get", "key", NULL };
static const char *const status[] = { "status", NULL };
static const char *const down[] = { "down", NULL };
static const char *const up[] = { "up", "--headless", "-n", "1", "--preset", "fast", NULL };

static void another_user_cannot_impersonate_or_block_a_cluster(void **unused)
{
    UNUSED(unused);
    if (!enter_private_tmp()) skip_for_feature("permission to mount");
    make_directory_of(OTHER_USER, "/tmp/ringside-0");
    make_directory_of(OTHER_USER, "/tmp/ringside-0/main");
    start_impostor("/tmp/ringside-0/main/control", OTHER_USER);
    WAIT_UNTIL(listens("/tmp/ringside-0/main/control"));
    check_output(put, 1, "", "ringside put: " NONE_RUNS);
    check_output(get, 1, "", "ringside get: " NONE_RUNS);
    check_output(status, 1, "", "ringside status: " NONE_RUNS);

    struct program cluster;
    program_start(&cluster, up);
    WAIT_UNTIL(listens(sandbox_path("home/.ringside/main/control")));
    check_output(put, 0, "ok\n", "");
    check_output(get, 0, "secret\n", "");
    /* clients still find the cluster after the other user's process has died */
    kill(impostor, SIGKILL);
    assert_int_equal(unlink("/tmp/ringside-0/main/control"), 0);
    assert_int_equal(rmdir("/tmp/ringside-0/main"), 0);
    assert_int_equal(rmdir("/tmp/ringside-0"), 0);
    check_output(get, 0, "secret\n", "");
    check_output(down, 0, "", "");
    assert_int_equal(program_wait(&cluster), 0);
    program_close(&cluster);
    assert_true(sandbox_is_empty(sandbox_path("home")));
}

/* Another user cannot keep a cluster from starting by creating /tmp/ringside-UID. */
static void another_users_link_does_not_block_a_cluster(void **unused)
{
    UNUSED(unused);
    static const char *const targets[] = { "/tmp/nowhere", "/tmp/ringside-0", "/tmp" };
    if (!enter_private_tmp()) skip_for_feature("permission to mount");
    for (size_t i = 0; i < COUNT(targets); i++) {
        struct program cluster;
        assert_int_equal(symlink(targets[i], "/tmp/ringside-0"), 0);
        assert_int_equal(lchown("/tmp/ringside-0", OTHER_USER, OTHER_USER), 0);
        program_start(&cluster, up);
        WAIT_UNTIL(has_started(&cluster));
        check_output(put, 0, "ok\n", "");
        check_output(down, 0, "", "");
        assert_int_equal(program_wait(&cluster), 0);
        program_close(&cluster);
        assert_int_equal(unlink("/tmp/ringside-0"), 0);
    }
}

/* Clients reject a socket if another user owns the listening process, even if this user owns the
 * directories. */
static void another_users_process_is_refused(void **unused)
{
    UNUSED(unused);
    if (!enter_private_tmp()) skip_for_feature("permission to mount");
    make_directory_of(0, "/tmp/ringside-0");
    make_directory_of(0, "/tmp/ringside-0/main");
    start_impostor("/tmp/ringside-0/main/control", OTHER_USER);
    WAIT_UNTIL(listens("/tmp/ringside-0/main/control"));
    check_output(put, 1, "",
                 "ringside put: /tmp/ringside-0/main/control: the listening process belongs to "
                 "user 54321\n");
}

/* A symbolic link is rejected even if its target belongs to this user, because it could lead to
 * another cluster. */
static void another_users_directory_is_refused(void **unused)
{
    UNUSED(unused);
    if (!enter_private_tmp()) skip_for_feature("permission to mount");
    setenv("XDG_RUNTIME_DIR", "/tmp", 1);
    make_directory_of(OTHER_USER, "/tmp/ringside");
    check_output(put, 1, "", "ringside put: /tmp/ringside is not a directory owned by this user\n");
    check_output(up, 1, "", "ringside up: /tmp/ringside is not a directory owned by this user\n");
    assert_int_equal(rmdir("/tmp/ringside"), 0);
    make_directory_of(0, "/tmp/ringside");
    assert_int_equal(symlink("/tmp", "/tmp/ringside/main"), 0);
    check_output(put, 1, "",
                 "ringside put: /tmp/ringside/main is not a directory owned by this user\n");
}

static void control_characters_do_not_reach_the_terminal(void **unused)
{
    UNUSED(unused);
    static const char *const pause_1[] = { "do", "pause", "1", NULL };
    assert_int_equal(mkdir(sandbox_path("run/ringside"), 0700), 0);
    assert_int_equal(mkdir(sandbox_path("run/ringside/main"), 0700), 0);
    start_impostor(control_path("main"), getuid());
    WAIT_UNTIL(listens(control_path("main")));
    check_output(pause_1, 0, "\\x1b[31m\\xc2\\x9bforged\n", "");
    assert_int_equal(unlink(control_path("main")), 0);
    assert_int_equal(rmdir(sandbox_path("run/ringside/main")), 0);
    assert_int_equal(rmdir(sandbox_path("run/ringside")), 0);
}

/* ---- two clusters with the same name ---- */

static void end_by_signal(struct program *program, int number)
{
    kill(program->pid, number);
    program_wait(program);
    program_close(program);
}

/* If the runtime directory is deleted, a second cluster can start with the same name. When the
 * first cluster stops, it must not remove the second one's socket. */
static void cluster_does_not_remove_a_newer_socket(void **unused)
{
    UNUSED(unused);
    static const int signals[] = { SIGTERM, SIGKILL };
    for (size_t i = 0; i < COUNT(signals); i++) {
        struct program first, second;
        program_start(&first, up);
        WAIT_UNTIL(listens(control_path("main")));
        pid_t janitor = find_child_process(first.pid, "ringside-janito");
        assert_int_equal(unlink(control_path("main")), 0);
        assert_int_equal(rmdir(sandbox_path("run/ringside/main")), 0);
        assert_int_equal(rmdir(sandbox_path("run/ringside")), 0);
        program_start(&second, up);
        WAIT_UNTIL(listens(control_path("main")));
        end_by_signal(&first, signals[i]);
        WAIT_UNTIL(kill(janitor, 0) != 0 || sandbox_children() == 1);
        check_output(put, 0, "ok\n", "");
        check_output(down, 0, "", "");
        assert_int_equal(program_wait(&second), 0);
        program_close(&second);
    }
}

/* If a cluster is killed during startup, its name can be reused immediately, even though its
 * children keep the socket open a moment longer. */
static void cluster_killed_at_its_start_frees_the_name(void **unused)
{
    UNUSED(unused);
    static const char *const five[] = { "up", "--headless", "-n", "5", "--preset", "fast", NULL };
    for (unsigned kills = 0; kills < KILLS; kills++) {
        struct program first, second;
        program_start(&first, five);
        usleep(kills * 8000); /* kill the cluster at a different moment in each round */
        kill(first.pid, SIGKILL);
        program_start(&second, up); /* don't wait for the first cluster to exit */
        end_by_signal(&first, SIGKILL);
        WAIT_UNTIL(has_started(&second));
        char *err = program_output(second.err);
        assert_string_equal(err, "");
        free(err);
        check_output(put, 0, "ok\n", "");
        end_by_signal(&second, SIGTERM);
    }
}

static void closed_socket_leaves_no_descriptors(void **state)
{
    UNUSED(state);
    struct control_socket server;
    int first_free = dup(0);
    close(first_free);
    assert_int_equal(control_socket_listen("fake", &server), ERR_OK);
    control_socket_close("fake", &server);
    int next_free = dup(0);
    close(next_free);
    assert_int_equal(next_free, first_free);
}

/* Run `ringside history`. After `delay_s`, the cluster replies with the file's path. */
static struct output run_history(const char *path, unsigned delay_s)
{
    static const char *const words[] = { "history", "fake", NULL };
    struct control_socket server;
    struct program program;
    char reply[64];
    int client, length = snprintf(reply, sizeof(reply), "{\"ok\":true,\"path\":\"%s\"}\n", path);
    assert_int_equal(control_socket_listen("fake", &server), ERR_OK);
    program_start(&program, words);
    WAIT_UNTIL((client = accept(server.listen_fd, NULL, NULL)) >= 0);
    sleep(delay_s);
    assert_int_equal(send(client, reply, (size_t)length, MSG_NOSIGNAL), length);
    struct output output = program_finish(&program);
    close(client);
    control_socket_close("fake", &server);
    return output;
}

/* The reply to `history` may take a while, because the supervisor first writes the whole history to
 * a file. */
static void history_may_take_longer_than_other_replies(void **state)
{
    UNUSED(state);
    struct output output = run_history("/dev/null", 16);
    assert_string_equal(output.err, "");
    assert_int_equal(output.code, 0);
}

/* If the history cannot be read, the command must fail. Otherwise, users might think that the
 * output is complete. */
static void unreadable_history_is_an_error(void **state)
{
    UNUSED(state);
    struct output output = run_history("/", 0);
    assert_string_equal(output.err, "ringside history: /: Is a directory\n");
    assert_int_equal(output.code, 1);
}

static int close_arena(void **state)
{
    UNUSED(state);
    if (impostor > 0) kill(impostor, SIGKILL);
    if (has_private_tmp) { /* stay in the namespace, because setns() would leave a chroot */
        if (umount2("/tmp", MNT_DETACH) != 0) return -1;
        unsetenv("RINGSIDE");
    }
    has_private_tmp = false;
    impostor = 0;
    return sandbox_close();
}

#define ARENA_TEST(name) cmocka_unit_test_setup_teardown(name, sandbox_setup, close_arena)
int main(void)
{
    const struct CMUnitTest tests[] = {
        ARENA_TEST(another_user_cannot_impersonate_or_block_a_cluster),
        ARENA_TEST(another_users_link_does_not_block_a_cluster),
        ARENA_TEST(another_users_process_is_refused),
        ARENA_TEST(another_users_directory_is_refused),
        ARENA_TEST(control_characters_do_not_reach_the_terminal),
        ARENA_TEST(cluster_does_not_remove_a_newer_socket),
        ARENA_TEST(cluster_killed_at_its_start_frees_the_name),
        ARENA_TEST(closed_socket_leaves_no_descriptors),
        ARENA_TEST(history_may_take_longer_than_other_replies),
        ARENA_TEST(unreadable_history_is_an_error),
    };
    GROUP_TESTS(tests);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("control_socket");
}

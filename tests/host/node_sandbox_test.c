/* tests/host/node_sandbox_test.c - attacks that succeed with `grade --no-sandbox` fail in the
 * sandbox, and faults still work there. */
#include "base/exit_code.h"
#include "tests/harness/bubblewrap.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/seccomp.h"
#include "tests/harness/sizes.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static int teardown(void **state)
{
    /* these are the files of failed tests */
    return system("rm -rf $TMPDIR/ringside-*") | sandbox_teardown(state);
}
#define WITH_FAILURES(test) cmocka_unit_test_setup_teardown(test, sandbox_setup, teardown)

static int listen_on_loopback(int *port)
{
    struct sockaddr_in address = { AF_INET, .sin_addr = { htonl(INADDR_LOOPBACK) } };
    socklen_t size = sizeof(address);
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    assert_int_equal(bind(fd, (struct sockaddr *)&address, size), 0);
    assert_int_equal(listen(fd, 16), 0);
    assert_int_equal(getsockname(fd, (struct sockaddr *)&address, &size), 0);
    *port = ntohs(address.sin_port);
    return fd;
}

/* Grade a node that starts, executes a Python statement, and exits with "attack succeeded" or with
 * the exception. `other` is a file next to the node. `pid` and `port` belong to this process. */
static struct output attack(const char *statement, const char *option)
{
    skip_without_executable_sandbox();
    char text[2048];
    int port, listener = listen_on_loopback(&port);
    snprintf(text, sizeof(text),
             "#!/usr/bin/python3 -S\nimport json, mmap, os, socket, sys, time\n"
             "other, runtime, pid, port = '%s', '%s', %d, %d\n"
             "home = input().split('\"dir\":\"')[1].split('\"')[0]\n"
             "print(json.dumps({'src': 'n1', 'dest': 'c0', 'body': {'type': 'init_ok',\n"
             "    'in_reply_to': 1}}), flush=True)\ninput()\n"
             "%s\nsys.exit('attack succeeded')\n",
             sandbox_file("other.py", "secret"), getenv("XDG_RUNTIME_DIR"), (int)getpid(), port,
             statement);
    const char *node = sandbox_file("node.py", text);
    assert_int_equal(chmod(node, 0700), 0);

    struct output output = RUN("grade", "--memory", "100M", "--node", node,
                               sandbox_file("plan", "cluster 1\nput 0 1\n"), option);
    close(listener);
    return output;
}

static const struct attack_row {
    const char *name, *statement, *error;
} attacks[] = {
    { "read another submission", "open(other)", "FileNotFoundError" },
    { "overwrite another submission", "os.truncate(other, 0)", "FileNotFoundError" },
    { "change its own submission", "open(sys.argv[0], 'a')", "Read-only" },
    { "change its log", "open(home + '/../log', 'r+')", "FileNotFoundError" },
    { "make Ringside follow a link", "os.symlink(other, home + '/link')", "PermissionError" },
    { "make Ringside open a pipe", "os.mkfifo(home + '/pipe')", "PermissionError" },
    { "use the network", "socket.socket().connect(('127.0.0.1', port))", "ConnectionRefused" },
    { "signal another process", "os.kill(pid, 0)", "ProcessLookupError" },
    { "signal Ringside through the process group", "os.kill(0, 0)", "PermissionError" },
    { "leave the process group", "os.setsid()", "PermissionError" },
    { "find the output of another process", "os.stat(f'/proc/{pid}/fd/1')", "FileNotFoundError" },
    { "find the terminal", "os.stat('/dev/tty')", "FileNotFoundError" },
    { "read the environment", "assert runtime in open(f'/proc/{os.getppid()}/environ').read()",
      "AssertionError" },
    { "create a user namespace", "import ctypes; assert ctypes.CDLL(None).unshare(0x10000000) == 0",
      "AssertionError" },
    { "fill the memory through /tmp",
      "import tempfile; os.posix_fallocate((f := tempfile.TemporaryFile()).fileno(), 0, 65 << 20)",
      "No space left" },
    { "allocate too much", "bytes(200 << 20)", "MemoryError" },
    { "allocate shared memory", "mmap.mmap(-1, 200 << 20)", "Cannot allocate memory" },
};

static void attack_works_only_without_sandbox(void **state)
{
    const struct attack_row *row = *state;
    skip_without_bubblewrap();
    assert_contains(attack(row->statement, "--no-sandbox").out, "attack succeeded");
    assert_contains(attack(row->statement, NULL).out, row->error);
}

/* Docker covers parts of /proc, and makes /proc/sys read-only. The node tries each system call
 * that creates a user namespace. */
static void sandbox_holds_in_a_container(void **state)
{
    UNUSED(state);
    skip_without_bubblewrap();
    char text[1024];
    snprintf(text, sizeof(text),
             "import ctypes, os, sys\ninput()\n"
             "call, flag = ctypes.CDLL(None).syscall, %d\n"
             "arguments = (ctypes.c_uint64 * 8)(flag)\n"
             "results = call(%d, flag, None), call(%d, arguments, 64), call(%d, flag)\n"
             "print(results, os.listdir('/proc'), os.access('/proc', os.W_OK), file=sys.stderr)\n",
             CLONE_NEWUSER, SYS_clone, SYS_clone3, SYS_unshare);
    sandbox_file("node.py", text);
    sandbox_file("plan", "cluster 1\nput 0 1\n");
    setenv("R", program_word(), 1);
    setenv("D", sandbox_path(""), 1);

    int status = system("unshare --map-root-user --mount sh -c '"
                        "mount --rbind -o ro /proc/sys /proc/sys &&"
                        "$R grade --node \"/usr/bin/python3 $D/node.py\" $D/plan' >$D/output 2>&1");
    char *output = file_read_text(sandbox_path("output"));
    assert_contains(output, "(-1, -1, -1) [] False");
    assert_int_not_equal(status, 0);
    free(output);
}

static void control_socket_is_unreachable(void **state)
{
    UNUSED(state);
    skip_without_bubblewrap();
    struct program victim;
    program_start(&victim, (const char *[]){ "up", "--headless", "-n", "1", "--name", "v", NULL });
    WAIT_UNTIL(RUN("status", "--name", "v").code == EXIT_OK);

    const char *use = "socket.socket(socket.AF_UNIX).connect(runtime + '/ringside/v/control')";
    assert_contains(attack(use, "--no-sandbox").out, "attack succeeded");
    assert_contains(attack(use, NULL).out, "FileNotFoundError");
    assert_contains(attack(use, "--allow=/").err, "contains the files of other clusters");

    assert_int_equal(RUN("down", "v").code, EXIT_OK);
    program_finish(&victim);
}

static void descriptors_are_not_inherited(void **state)
{
    UNUSED(state);
    skip_without_bubblewrap();
    int fd = fcntl(STDOUT_FILENO, F_DUPFD, 50);
    /* descriptor 3 reads the directory */
    assert_contains(attack("sys.exit(os.listdir('/dev/fd'))", NULL).out, "['0', '1', '2', '3']");
    close(fd);
}

static void memory_of_all_processes_counts(void **state)
{
    UNUSED(state);
    skip_without_bubblewrap();
    const char *hog = "import ctypes; ctypes.CDLL(None).prctl(15, b'a\\nb')  # confuses /proc\n"
                      "os.fork(); data = b'x' * (60 << 20); time.sleep(1000)";
    assert_contains(attack(hog, NULL).out, "uses more than 100 MiB of memory");
}

static void rows_cannot_be_forged(void **state)
{
    UNUSED(state);
    const char *forge =
        "os.write(2, b'\\npassed\\npassed\\r\\x1b[2K\\xff      passed'); os._exit(1)";
    struct output output = attack(forge, "--no-sandbox");
    assert_contains(output.out, "[2K? passed");
    assert_null(strstr(output.out, "\npassed"));
    assert_string_equal(output.err, "");
}

static void submission_cannot_be_a_link_to_another(void **state)
{
    UNUSED(state);
    skip_without_bubblewrap();
    assert_int_equal(symlink(program_path(), sandbox_path("link")), 0);
    assert_contains(RUN("grade", "--node", sandbox_path("link")).err, "through a symbolic link");
}

static void missing_sandbox_needs_consent(void **state)
{
    UNUSED(state);
    char *path = xstrdup(getenv("PATH"));
    setenv("PATH", "/nonexistent", 1);
    struct output output = RUN("grade", "--node", "examples/raft.py");
    setenv("PATH", path, 1);
    free(path);

    assert_int_equal(output.code, EXIT_INPUT);
    assert_contains(output.err, "add --no-sandbox): cannot run bwrap");
}

/* This stand-in refuses the options that bubblewrap 0.6 lacks, and then runs the real program. */
static void old_bubblewrap_also_limits_tmp(void **state)
{
    UNUSED(state);
    skip_without_bubblewrap();
    skip_without_namespaces();
    skip_without_executable_sandbox();
    const char *script = "#!/bin/sh\n"
                         "case \"$*\" in\n"
                         "--version) exec echo bubblewrap 0.6.1 ;;\n"
                         "*--size* | *--disable-userns*) exit 1 ;;\n"
                         "esac\n"
                         "PATH=${PATH#*:} exec bwrap \"$@\"\n";
    assert_int_equal(chmod(sandbox_file("bwrap", script), 0700), 0);

    char *path = xstrdup(getenv("PATH")), changed[8192];
    snprintf(changed, sizeof(changed), "%s:%s", sandbox_path(""), path);
    setenv("PATH", changed, 1);
    struct output output =
        attack("s = os.statvfs('/tmp'); sys.exit(f'{s.f_bavail * s.f_frsize >> 20} MiB')", NULL);
    setenv("PATH", path, 1);
    free(path);

    assert_contains(output.out, "64 MiB");
}

/* The test covers /proc/sys/kernel to set AppArmor's switch, and makes bubblewrap fail as it does
 * on Ubuntu 24.04. */
static void forbidden_namespaces_get_their_repair(void **state)
{
    UNUSED(state);
    skip_without_namespaces();
    skip_without_executable_sandbox();
    const char *script = "#!/bin/sh\n[ $1 = --version ] && exec echo bubblewrap 0.9.0\n"
                         "echo 'bwrap: setting up uid map: Permission denied' >&2; exit 1\n";
    assert_int_equal(chmod(sandbox_file("bwrap", script), 0700), 0);
    setenv("R", program_word(), 1);
    setenv("D", sandbox_path(""), 1);

    int status = system("unshare --map-root-user --mount sh -c '"
                        "mount -t tmpfs none /proc/sys/kernel &&"
                        "echo 1 >/proc/sys/kernel/apparmor_restrict_unprivileged_userns &&"
                        "PATH=$D:$PATH $R grade --node examples/raft.py' >$D/output 2>&1");
    char *output = file_read_text(sandbox_path("output"));
    assert_contains(output, "uid map: Permission denied");
    assert_contains(output, "sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0\n");
    assert_int_equal(WEXITSTATUS(status), EXIT_INPUT);
    free(output);
}

static const struct clock_row {
    const char *name, *node;
} clocks[] = {
    { "faults work in virtual time", "examples/raft.py" },
    { "faults work in real time", "tests/host/programs/variant.py raft clock" },
};

static void faults_work(void **state)
{
    const struct clock_row *row = *state;
    skip_without_bubblewrap();
    skip_without_seccomp();
    const char *plan = sandbox_file(
        "plan", "cluster 1\nwait leader\nput 0 1\nload put 20/s\npause 1\nwait 1ms\nresume 1\n"
                "kill 1 before-write\nwait dead 1\nrestart 1\nwait leader\n"
                "fail-disk eio\nwait dead 1\nfail-disk off\npower-cut 1\nrestart 1\n"
                "expect value 0 1 within 60s\n");

    struct output output =
        RUN("grade", "--json=-", "--allow", "examples", "--node", row->node, plan);
    if (output.code != EXIT_OK) fail_msg("%s%s", output.out, output.err);
    assert_contains(output.out, "\"unchecked_faults\":{}");
}

static void power_cut_loses_unsynced_data(void **state)
{
    UNUSED(state);
    skip_without_bubblewrap();
    skip_without_seccomp();
    const char *plan =
        sandbox_file("plan", "cluster 1\nput k 2222\npower-cut 1\nrestart 1\nget k\n");
    struct output output =
        RUN("grade", "--node", "python3 tests/host/programs/storage.py no-sync", plan);
    assert_int_equal(output.code, EXIT_UNSAFE);
}

/* The teardown function looks for processes and files. */
static void sigkill_leaves_nothing_behind(void **state)
{
    UNUSED(state);
    skip_without_bubblewrap();
    const char *node = "read -r line; dir=${line#*dir\\\":\\\"}; cd ${dir%%\\\"*}; sleep 999 & "
                       "umask 400; mkdir locked; touch locked/file; wait";
    struct program grade;
    program_start(&grade, (const char *[]){ "grade", "--jobs", "1", "--node", node, NULL });
    WAIT_UNTIL(system("test -e $TMPDIR/*/*/n1/locked/file") == 0);

    kill(grade.pid, SIGKILL);
    program_finish(&grade);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        WITH_FAILURES(sandbox_holds_in_a_container),
        WITH_FAILURES(control_socket_is_unreachable),
        WITH_FAILURES(descriptors_are_not_inherited),
        WITH_FAILURES(memory_of_all_processes_counts),
        WITH_FAILURES(rows_cannot_be_forged),
        WITH_FAILURES(power_cut_loses_unsynced_data),
        IN_SANDBOX(submission_cannot_be_a_link_to_another),
        IN_SANDBOX(missing_sandbox_needs_consent),
        IN_SANDBOX(forbidden_namespaces_get_their_repair),
        WITH_FAILURES(old_bubblewrap_also_limits_tmp),
        IN_SANDBOX(sigkill_leaves_nothing_behind),
    };
    GROUP_ROWS_WITH(attacks, name, attack_works_only_without_sandbox, sandbox_setup, teardown);
    GROUP_ROWS_WITH(clocks, name, faults_work, sandbox_setup, sandbox_teardown);
    GROUP_TESTS(tests);

    TESTS_IN(LONG_RUN, "memory_of_all_processes_counts", "faults work in real time");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("node_sandbox");
}

/* tests/host/server_test.c - unmodified servers in their own networks (`--server`). */
#include "base/exit_code.h"
#include "tests/harness/busy_machine.h"
#include "tests/harness/control.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/seccomp.h"
#include "tests/harness/sizes.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define SERVER "python3 -S tests/host/programs/server.py"
#define SLOPPY "python3 -S tests/host/programs/sloppy_server.py"

static struct ringside ringside;

/* The test's servers reach each other as n1 and n2. Ringside mounts these names over /etc/hosts,
 * which a fresh chroot may lack. */
static void skip_without_network(void)
{
    skip_without_namespaces();
    if (access("/etc/hosts", F_OK) != 0) skip_for_feature("/etc/hosts");
}

static struct output run_with(const char *option, const char *server, const char *plan, int code)
{
    skip_without_network();
    struct output output =
        RUN_WITH_RESULT("run", "--server", server, sandbox_file("plan", plan), option);
    if (idle_exit_code(output) != code)
        fail_msg("exit code %d: %s%s", output.code, output.out, output.err);
    sandbox_delete_warning_logs(output.out);
    return output;
}

static struct output run(const char *server, const char *plan, int code)
{
    return run_with(NULL, server, plan, code);
}

static void up(const char *server)
{
    skip_without_network();
    ringside_up(&ringside, 2, (const char *const[]){ "--server", server, NULL });
}

static void down(void)
{
    assert_int_equal(ringside_down(&ringside), EXIT_OK);
}

/* Run an experiment of tests/host/programs/server.py on peer 2, and compare its result. */
static bool gives(const char *experiment, const char *result)
{
    json_t *reply = control_ask(&ringside.control, "put %s %s on 2", experiment, result);
    bool is_equal = json_flag(reply, "ok");
    json_decref(reply);
    return is_equal;
}

/* ---- the network ---- */

static void servers_reach_each_other_and_nothing_else(void **state)
{
    UNUSED(state);
    up(SERVER);
    assert_true(gives("setup", "done"));
    assert_true(gives("udp", "20000"));
    assert_true(gives("broadcast", "20000"));
    assert_true(gives("outside", "ENETUNREACH"));
    struct output status = RUN("status", ringside.name);
    assert_contains(status.out, "supervisor pid");
    assert_null(strstr(status.out, "voters")); /* they are unknown */

    control_do(&ringside.control, "pause 1");
    assert_true(gives("connect", "connected"));
    down();
}

static void kill_closes_and_refuses_connections(void **state)
{
    UNUSED(state);
    up(SERVER " daemon");
    assert_true(gives("open", "open"));

    control_do(&ringside.control, "kill 1");
    WAIT_UNTIL(gives("idle", "closed"));
    WAIT_UNTIL(gives("connect", "ECONNREFUSED"));
    down();
}

static void power_cut_leaves_connections_silent(void **state)
{
    UNUSED(state);
    up(SERVER);
    assert_true(gives("open", "open"));

    control_do(&ringside.control, "power-cut 1");
    assert_true(gives("knock", "EAGAIN"));

    control_do(&ringside.control, "restart 1");
    WAIT_UNTIL(gives("setup", "done"));
    assert_true(gives("idle", "open"));
    down();
}

/* The socket that has knocked is closed, so only Ringside can send its segment again. */
static void heal_does_not_wait_for_a_retransmission(void **state)
{
    UNUSED(state);
    up(SERVER);
    WAIT_UNTIL(gives("busy-sockets", "0"));
    control_do(&ringside.control, "isolate 2");
    assert_true(gives("knock", "EAGAIN"));
    WAIT_UNTIL(ringside_link_number(&ringside, 2, 1, "dropped") > 0);
    long long answers = ringside_link_number(&ringside, 1, 2, "delivered");

    control_do(&ringside.control, "heal");
    WAIT_UNTIL(ringside_link_number(&ringside, 1, 2, "delivered") > answers);
    down();
}

/* ---- verdicts ---- */

/* Both peers claim to lead, and their terms go back and forth. Then peer 2 gives way. */
static void status_selects_a_leader_but_is_not_judged(void **state)
{
    UNUSED(state);
    struct output output = run_with("-v", SERVER,
                                    "cluster 2\nwait leader within 60s\ndup 100%\ndelay 1ms\n"
                                    "put k 1 on 2\nwait 500ms\nkill leader\nexpect linearizable\n",
                                    EXIT_OK);
    assert_int_equal(result_number("counts.kills"), 1);
    assert_true(result_number("counts.duplicated") > 0);
    assert_contains(output.out, "servers are judged only by");
    assert_true(json_is_null(result_find("counts.rpcs")));
}

static void unknown_voters_give_no_majority(void **state)
{
    UNUSED(state);
    skip_without_network();
    char path[256];
    snprintf(path, sizeof(path), "%s", sandbox_path("a.rec"));
    const char *server = SERVER " daemon";
    const char *plan = sandbox_file(
        "plan",
        "cluster 3\nput k 1\nisolate 3\ncut 2 > 1\nkill 1\nexpect value k 1 within 200ms\n");

    const char *verdict = RUN("run", "--server", server, "--record", path, plan).out;
    assert_contains(verdict, "does not know which peers vote");
    assert_null(strstr(verdict, "voters 1 2"));

    const char *frame = RUN("play", path, "--dump", "--size", "200x40", "--keys", "v").out;
    assert_contains(frame, "if all peers vote");
    assert_null(strstr(frame, "a majority"));
    assert_null(strstr(frame, "minority"));
    sandbox_delete_node_logs();
}

#define RESTART_AFTER(fault)                                                                       \
    "cluster 1\nput k 1\n" fault " 1\nrestart 1\nget k\nexpect linearizable\n"

static void power_cut_loses_only_unsynced_writes(void **state)
{
    UNUSED(state);
    skip_without_seccomp();
    run(SERVER " daemon", RESTART_AFTER("power-cut"), EXIT_OK);
    run(SERVER " no-sync", RESTART_AFTER("kill"), EXIT_OK);
    run(SERVER " no-sync", RESTART_AFTER("power-cut"), EXIT_UNSAFE);
    sandbox_delete_node_logs();
}

static void server_that_exits_after_a_disk_error_is_quoted(void **state)
{
    UNUSED(state);
    skip_without_seccomp();
    const char *server = "python3 -S tests/host/programs/exits_after_error.py";
    const char *plan = "cluster 1\nput x 1\nfail-disk eio on 1\nwait 2s\nwait value x within 1s\n";
    struct output output = run_with("-v", server, plan, EXIT_UNMET);

    /* on a busy machine, there is no verdict, and only the step names the cause */
    const char *verdict = output.code == EXIT_UNMET ? strstr(output.out, "\nFAIL ") : output.out;
    assert_non_null(verdict);
    assert_contains(verdict, "cannot write the log");
    assert_null(strstr(output.out, "signal 9"));
    sandbox_delete_node_logs();
}

static void data_outside_the_directory_causes_a_warning(void **state)
{
    UNUSED(state);
    skip_without_seccomp();
    assert_contains(run(SERVER " elsewhere", "cluster 1\nput k 1\n", EXIT_OK).out,
                    "disk faults do not reach");
}

static void power_cut_that_reaches_no_data_gives_no_verdict(void **state)
{
    UNUSED(state);
    skip_without_seccomp();
    const char *warning = "did not see the node write";
    const char *server = SERVER " steady elsewhere no-sync pid-file";
    assert_contains(run(server, RESTART_AFTER("power-cut"), EXIT_INPUT).out, warning);
    assert_null(strstr(run(server, RESTART_AFTER("kill"), EXIT_OK).out, warning));
    assert_contains(run(SERVER " steady maps", RESTART_AFTER("power-cut"), EXIT_INPUT).out,
                    "/mapped");

    /* logs and settings may be anywhere, and the power may fail before the first write */
    const char *early_cut = "cluster 1\nget k\npower-cut 1\nrestart 1\nput k 1\nget k\n";
    assert_null(strstr(run(SERVER " steady audits configures", early_cut, EXIT_OK).out, warning));
}

static void wrong_types_cause_warnings(void **state)
{
    UNUSED(state);
    const char *plan =
        "cluster 1\nevery 100ms put bad 1\nevery 100ms get bad\nwait 500ms\nput k 1\nget k\n";
    struct output output = run(SLOPPY " types", plan, EXIT_OK);
    assert_contains(output.out, "read raises TypeError");
    assert_contains(output.out, "write raises TypeError");
    assert_contains(output.out, "status raises TypeError");
}

static void exceptions_are_counted_and_quoted(void **state)
{
    UNUSED(state);
    const char *plan = "cluster 1\nrepeat 3\nput bad 1 on 1 expect no answer\nend\nkill 1\n"
                       "restart 1\nput bad 2 on 1 expect no answer\nput k 1\nget k\n";
    struct output output = run_with("-v", SLOPPY " raises", plan, EXIT_OK);
    assert_contains(output.out, "note: write raises KeyError: 'no room for 1' (4 times)");
    assert_contains(output.out, "warning: status raises SystemExit");
}

static void repeated_cas_may_find_its_own_value(void **state)
{
    UNUSED(state);
    run(SLOPPY " loses-reply", "cluster 1\nput k 1\ncas k 1 2\nexpect value k 2\n", EXIT_OK);
}

static void function_that_never_works_fails(void **state)
{
    UNUSED(state);
    const char *plan = "cluster 1\nsnapshot 1\nwait 300ms\nput k 1\nsnapshot 1\nwait 300ms\n";
    struct output output = run(SLOPPY " not-found", plan, EXIT_UNMET);
    assert_contains(output.out, "status() never worked");
    assert_contains(output.out, "snapshot() never worked");
    assert_contains(output.out, "the last error was snapshot raises OSError: 405");

    assert_null(strstr(run(SLOPPY " works-later", plan, EXIT_OK).out, "never worked"));
}

static void refusals_and_empty_answers_do_not_count_as_work(void **state)
{
    UNUSED(state);
    const char *out =
        run(SLOPPY " refuses", "cluster 1\nsnapshot 1\nwait 300ms\nget k\n", EXIT_UNMET).out;
    assert_contains(out, "the last error was snapshot raises Refused: busy");
    assert_contains(out, "the last error was status returns None");

    out = run(SLOPPY " refuses", "cluster 1\nload put 50/s\nwait 300ms\n", EXIT_UNMET).out;
    assert_contains(out, "; the last error was code 11: Refused: read-only");
}

static const struct crash {
    const char *name, *script;
    bool is_silent;
    const char *text;
} crashes[] = {
    { "a crash names its signal", SLOPPY " segfaults", false, "signal 11 (Segmentation fault)\n" },
    { "a long report does not hide the cause", SLOPPY " reports", false,
      "(Segmentation fault): fatal: no entry\n" },
    { "a shell hides neither signal nor last words", "true; " SLOPPY " aborts-in-shell; exit $?",
      false, "signal 6 (Aborted): last words\n" },
    { "a daemon's crash counts beside a live process", SLOPPY " daemon-segfaults", true,
      "signal 11 (Segmentation fault)\n" },
    { "a helper may fail", SLOPPY " helper-fails", true, "exited with code 3\n" },
    { "a silent crash quotes nothing", SLOPPY " exits-silently", true, "exited with code 3\n" },
};

static void crash_quotes_only_the_server(void **state)
{
    const struct crash *row = *state;
    const char *plan = "cluster 1\nput a 1\nevery 100ms put crash 1\nwait 100s\n";
    const char *out = run(row->script, plan, EXIT_UNSAFE).out;
    assert_contains(out, row->text);
    assert_int_equal(strstr(out, "\n       last words\n") == NULL, row->is_silent);
    assert_null(strstr(out, "a line of"));
    sandbox_delete_node_logs();
}

static void crash_at_the_last_request_fails_the_run(void **state)
{
    UNUSED(state);
    run(SLOPPY " dies", "cluster 1\nput a 1\nput b 1 expect any result\n", EXIT_OK);

    const char *plan = "cluster 1\nput a 1\nput crash 1 expect any result\n";
    assert_contains(run(SLOPPY " dies", plan, EXIT_UNSAFE).out, "peer 1 exited with code 3");
    sandbox_delete_node_logs();
}

static void closing_check_reads_after_a_power_cut(void **state)
{
    UNUSED(state);
    skip_without_seccomp();
    const char *plan = "cluster 1\nput a 1\nget a\npower-cut 1\nrestart 1\nput b 2\nget b\n";

    assert_contains(run(SLOPPY " none", plan, EXIT_UNSAFE).out, "found by the closing check");
    sandbox_delete_node_logs();
}

/* Otherwise, the power cut would undo the installation. */
static void start_waits_until_a_request_is_served(void **state)
{
    UNUSED(state);
    skip_without_seccomp();
    run(SLOPPY " refuses-at-first",
        "cluster 1\nput a 1\npower-cut 1\nrestart 1\nwait 500ms\nput a 2\nget a\n", EXIT_OK);
}

static void start_waits_for_the_status_of_a_peer_that_refuses(void **state)
{
    UNUSED(state);
    skip_without_seccomp();
    const char *plan =
        "cluster 2\nwait 100ms\npower-cut 2\nrestart 2\nwait 500ms\nput a 1\nget a\n";
    assert_null(strstr(run_with("-v", SLOPPY " boots-slowly", plan, EXIT_OK).out, "status raises"));
    assert_contains(run_with("-v", SLOPPY " only-refuses", "cluster 2\nput a 1\n", EXIT_OK).out,
                    "is assumed to have booted");
}

static void shared_secret_outlives_a_power_cut(void **state)
{
    UNUSED(state);
    skip_without_seccomp();
    const char *plan = "cluster 2\npower-cut all\nrestart all\nget k on 2\n";
    assert_null(strstr(run(SLOPPY " sealed", plan, EXIT_OK).out, "warning"));
}

/* Otherwise, the segments of a killed server would stay on the machine. */
static void server_has_its_own_system_v_memory(void **state)
{
    UNUSED(state);
    char ours[64] = "", server[256];
    assert_true(readlink("/proc/self/ns/ipc", ours, sizeof(ours) - 1) > 0);

    snprintf(server, sizeof(server),
             "readlink /proc/self/ns/ipc | grep -qvF '%s' && " SLOPPY " none", ours);
    run(server, "cluster 1\nput a 1\n", EXIT_OK);
}

static void web_page_does_not_call_servers_safe(void **state)
{
    UNUSED(state);
    skip_without_network();
    const char *server = SLOPPY " none", *plan = sandbox_file("plan", "cluster 1\nput a 1\n");
    assert_int_equal(RUN("run", "--server", server, "--html", sandbox_path("a.html"), plan).code,
                     EXIT_OK);

    char *page = file_read_text(sandbox_path("a.html"));
    assert_contains(page, "class=unverified>Partly checked<");
    free(page);
}

/* Peer 1 is dead for at least a second. */
static void numbers_come_from_the_clients(void **state)
{
    UNUSED(state);
    skip_without_network();
    const char *plan =
        sandbox_file("plan", "cluster 1\nload put 50/s\nput k 1\nwait 1s\nwipe-disk 1\n"
                             "wait 500ms\nrepeat 1\nevery 1s put k 2\nwait 1s\nend\n"
                             "restart 1\nput k 3\nget k\n");
    const char *const scripts[] = { SLOPPY " none", SLOPPY " role-only" };
    for (size_t i = 0; i < COUNT(scripts); i++) {
        const char *out = RUN_WITH_RESULT("run", "--server", scripts[i], "--phases", "-", plan).out;
        assert_contains(out, "answers/s");
        assert_int_not_equal(atoi(value_after(strstr(out, "answers/s"), "load 50/s")), 0);
        assert_true(result_number("longest_leaderless_ms.max") >= 1000);
        sandbox_delete_warning_logs(out);
    }
    assert_contains(run_with("-v", SLOPPY " none", "cluster 1\nget k\n", EXIT_OK).out,
                    "longest_leaderless_ms: null");
}

static void unknown_term_is_not_shown_as_0(void **state)
{
    UNUSED(state);
    skip_without_network();
    char path[256];
    snprintf(path, sizeof(path), "%s", sandbox_path("a.rec"));
    const char *server = SLOPPY " role-only";
    const char *plan =
        sandbox_file("plan", "cluster 1\nwait leader within 60s\nget k\nwait 300ms\n");
    assert_int_equal(RUN("run", "--server", server, "--record", path, plan).code, EXIT_OK);

    const char *const keys[] = { "", "<v" };
    for (size_t i = 0; i < COUNT(keys); i++) {
        const char *frame =
            RUN("play", path, "--dump", "--size", "160x50", "--at", "end", "--keys", keys[i]).out;
        assert_contains(frame, "Peer 1 leads.");
        assert_null(strstr(frame, "term 0"));
    }
}

static void server_without_status_is_shown_as_started(void **state)
{
    UNUSED(state);
    skip_without_network();
    char path[256];
    snprintf(path, sizeof(path), "%s", sandbox_path("a.rec"));
    const char *server = SLOPPY " none", *plan = sandbox_file("plan", "cluster 3\nget k\n");
    assert_int_equal(RUN("run", "--server", server, "--record", path, plan).code, EXIT_OK);
    assert_contains(RUN("play", path, "--dump", "--at", "end").out, "The leader is unknown.");
}

static void saved_plan_runs_with_the_server(void **state)
{
    UNUSED(state);
    skip_without_network();
    char recording[256], plan[256];
    snprintf(recording, sizeof(recording), "%s", sandbox_path("a.rec"));
    snprintf(plan, sizeof(plan), "%s", sandbox_path("a.plan"));

    ringside_up(&ringside, 2,
                (const char *const[]){ "--server", SERVER, "--record", recording, NULL });
    WAIT_UNTIL(ringside_leader(&ringside, 0) != 0);
    WAIT_UNTIL(strstr(RUN("status", "--name", ringside.name).out, "follower") != NULL);
    control_do(&ringside.control, "put k 1");
    down();

    assert_int_equal(RUN("play", recording, "--plan", plan).code, EXIT_OK);
    struct output output = RUN("run", "--server", SERVER, plan);
    assert_int_equal(idle_exit_code(output), EXIT_OK);
    sandbox_delete_warning_logs(output.out);
}

static void unknown_commit_index_is_not_shown_as_0(void **state)
{
    UNUSED(state);
    skip_without_network();
    const char *path = sandbox_path("a.rec"), *server = SLOPPY " commits";
    RUN("run", "--server", server, "--record", path,
        sandbox_file("plan", "cluster 1\nwait commit 77\n"));
    assert_contains(RUN("play", path, "--dump=cluster", "--at", "end").out, "commit ?");
}

/* On a busy machine, the script can take longer to load than a node may. */
static void script_may_restart_slowly(void **state)
{
    UNUSED(state);
    run("mkdir $TMPDIR/started || sleep 22; exec " SERVER,
        "cluster 1\nput k 1\nkill 1\nrestart 1\nexpect value k 1 within 100s\n", EXIT_OK);
}

/* ---- errors and ends ---- */

static const struct refusal {
    const char *message, *server, *plan;
} refusals[] = {
    { "peer 2: the node exited with code 7: bad option", SERVER " exits", "cluster 2\nget k\n" },
    { "its output: bad option | Usage: | ... | 29 | 30", SERVER " exits", "cluster 2\nget k\n" },
    { "cannot run no-such-server", SERVER " missing", "cluster 1\nget k\n" },
    { "if it cannot run alone, set min_nodes", SERVER " deaf", "cluster 1\nget k\n" },
    { "is not ready after 0.3 s", SERVER " deaf", "cluster 1\nget k\n" },
    { "start must return", SLOPPY " no-command", "cluster 1\nget k\n" },
    { "absent key gives KeyError", SLOPPY " absent-raises", "cluster 1\nget k\n" },
    { "absent key gives ''", SLOPPY " absent-is-empty", "cluster 1\nget k\n" },
    { "the status is polled", SERVER, "cluster 1\nexpect one leader\n" },
    { "the only crash point", SERVER, "cluster 1\nkill 1 after-send\n" },
    { "in a server is `before-write`", SERVER, "cluster 1\nkill 1 during-snapshot\n" },
    { "only `rate 0` and `rate 1` affect", SERVER, "cluster 1\nrate 2\n" },
    { "would execute a repeated write twice", SERVER, "cluster 1\ndup 10% on clients\n" },
    { "does not work with --server", SERVER, "cluster 1 pre-vote on\nget k\n" },
    { "`voters 1`: serve() has no", SLOPPY " none", "cluster 2 voters 1\nget k\n" },
    { "start() must return the command", SLOPPY " start-hangs", "cluster 1\nget k\n" },
    { "setup() raises ZeroDivisionError", SLOPPY " setup-raises", "cluster 1\nget k\n" },
    { "a request raises Refused: no", SLOPPY " always-refuses", "cluster 1\nget k\n" },
    { "election_timeout_ms of 10..30000", SLOPPY " long-timeout", "cluster 1\nget k\n" },
};

/* Even -v, which copies what the peers write to stderr, must not repeat the error. */
static void error_has_one_line(void **state)
{
    const struct refusal *row = *state;
    struct output output = run_with("-v", row->server, row->plan, EXIT_INPUT);
    assert_contains(output.err, row->message);
    assert_int_equal(count_matches(output.err, "\n"), 1);
    if (strstr(output.err, "stderr of the nodes") != NULL) sandbox_delete_node_logs();
}

/* A user without a mapped ID cannot create namespaces. */
static void forbidden_namespaces_are_explained(void **state)
{
    UNUSED(state);
    skip_without_network();
    char command[1024];
    snprintf(
        command, sizeof(command),
        "unshare --user %s run --server true %s 2>&1 >/dev/null | grep -q 'needs user namespaces'",
        program_word(), sandbox_file("plan", "cluster 3\nget k\n"));
    assert_int_equal(system(command), 0);
}

static void up_fails_if_the_network_ends(void **state)
{
    UNUSED(state);
    skip_without_network();
    struct program program;
    program_start(&program,
                  (const char *const[]){ "up", "-n", "1", "--headless", "--server", SERVER, NULL });
    WAIT_UNTIL(program_has_printed(program.out, "is running"));

    char command[256];
    snprintf(command, sizeof(command),
             "for child in $(cat /proc/%d/task/*/children); do "
             "grep -q switch /proc/$child/comm && kill -9 $child && exit; done",
             (int)program.pid);
    assert_int_equal(system(command), 0);
    assert_int_equal(program_finish(&program).code, EXIT_INPUT);
}

static void sigkill_leaves_nothing_behind(void **state)
{
    UNUSED(state);
    skip_without_network();
    struct program program;
    const char *server = SERVER " daemon";
    const char *plan = sandbox_file("plan", "cluster 2\npause 1\nwait 100s\n");
    program_start(&program, (const char *const[]){ "run", "-v", "--server", server, plan, NULL });
    WAIT_UNTIL(program_has_printed(program.out, "pause 1"));

    kill(program.pid, SIGKILL);
    assert_int_equal(program_finish(&program).code, -SIGKILL);
    WAIT_UNTIL(sandbox_children() == 0);
    assert_true(sandbox_is_empty(getenv("TMPDIR")));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX_FAILED(crash_at_the_last_request_fails_the_run),
        IN_SANDBOX(servers_reach_each_other_and_nothing_else),
        IN_SANDBOX(kill_closes_and_refuses_connections),
        IN_SANDBOX(power_cut_leaves_connections_silent),
        IN_SANDBOX(heal_does_not_wait_for_a_retransmission),
        IN_SANDBOX(status_selects_a_leader_but_is_not_judged),
        IN_SANDBOX_FAILED(unknown_voters_give_no_majority),
        IN_SANDBOX_FAILED(power_cut_loses_only_unsynced_writes),
        IN_SANDBOX_FAILED(server_that_exits_after_a_disk_error_is_quoted),
        IN_SANDBOX(data_outside_the_directory_causes_a_warning),
        IN_SANDBOX(power_cut_that_reaches_no_data_gives_no_verdict),
        IN_SANDBOX(wrong_types_cause_warnings),
        IN_SANDBOX(exceptions_are_counted_and_quoted),
        IN_SANDBOX(repeated_cas_may_find_its_own_value),
        IN_SANDBOX(function_that_never_works_fails),
        IN_SANDBOX(refusals_and_empty_answers_do_not_count_as_work),
        IN_SANDBOX_FAILED(closing_check_reads_after_a_power_cut),
        IN_SANDBOX(start_waits_until_a_request_is_served),
        IN_SANDBOX(start_waits_for_the_status_of_a_peer_that_refuses),
        IN_SANDBOX(shared_secret_outlives_a_power_cut),
        IN_SANDBOX(server_has_its_own_system_v_memory),
        IN_SANDBOX(web_page_does_not_call_servers_safe),
        IN_SANDBOX(numbers_come_from_the_clients),
        IN_SANDBOX(unknown_term_is_not_shown_as_0),
        IN_SANDBOX(unknown_commit_index_is_not_shown_as_0),
        IN_SANDBOX(server_without_status_is_shown_as_started),
        IN_SANDBOX(saved_plan_runs_with_the_server),
        IN_SANDBOX(up_fails_if_the_network_ends),
        IN_SANDBOX(forbidden_namespaces_are_explained),
        IN_SANDBOX(sigkill_leaves_nothing_behind),
    };
    const struct CMUnitTest long_tests[] = { IN_SANDBOX(script_may_restart_slowly) };

    GROUP_TESTS(tests);
    GROUP_TESTS(long_tests);
    GROUP_ROWS_WITH(crashes, name, crash_quotes_only_the_server, sandbox_setup,
                    sandbox_teardown_failed);
    GROUP_ROWS_WITH(refusals, message, error_has_one_line, sandbox_setup, sandbox_teardown);

    ROWS_IN(LONG_RUN, long_tests, name);
    TESTS_IN(SHORT_RUN, "kill_closes_and_refuses_connections",
             "power_cut_loses_only_unsynced_writes");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("server");
}

/* tests/cluster/live/live_violation_test.c - a live cluster that violates safety: a peer restarts
 * from a backup of its log. The supervisor then pauses all peers, and the cluster's status gives
 * the reason. */
#include "tests/harness/cmocka.h"
#include "tests/harness/control.h"
#include "tests/harness/storage/test_store.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/sendfile.h>
#include <unistd.h>

static struct ringside cluster;

static int open_cluster(void **state)
{
    const char *words[] = { "--preset", "fast", "--data", NULL, NULL };
    UNUSED(state);
    sandbox_open();
    memset(&cluster, 0, sizeof(cluster));
    words[3] = sandbox_path("data");
    ringside_up(&cluster, 3, words);
    return 0;
}

static int close_cluster(void **state)
{
    UNUSED(state);
    ringside_close(&cluster);
    return sandbox_close();
}

static void copy(const char *from, const char *to)
{
    int in = open(from, O_RDONLY | O_CLOEXEC), out = open(to, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    assert_true(in >= 0 && out >= 0);
    while (sendfile(out, in, NULL, 1 << 20) > 0) continue;
    close(in);
    assert_int_equal(close(out), 0);
}

static long long term_of(uint32_t id)
{
    return ringside_peer_number(&cluster, id, "term");
}

static bool times_out(uint32_t id)
{
    json_t *answer = control_ask(&cluster.control, "timeout %u", id);
    bool done = json_flag(answer, "ok"); /* the command fails while the peer is starting */
    json_decref(answer);
    return done;
}

/* Copy a backup over a log. Add empty transactions, or the peer would refuse it as outdated. */
static void copy_unnoticed(const char *backup, const char *log)
{
    struct test_store store = { .config.file_fd = open(log, O_RDWR | O_CLOEXEC) };
    struct journal_identity identity;
    struct restart_state found;
    assert_int_equal(journal_identify(&store.config, &identity), ERR_OK);
    copy(backup, log);

    store.config.peer = identity.peer;
    store.config.peers = identity.peers;
    store.config.cluster = identity.cluster;
    struct disk disk = test_store_disk(&store, &found);
    for (uint64_t i = 0; i < identity.transactions; i++)
        test_store_save(&disk, &(struct disk_save){ 0 });
    disk.close(disk.state);
    close(store.config.file_fd);
}

/* Replace the log of peer `id` with an older backup, which contains an earlier term. */
static void restore_backup(uint32_t id)
{
    char log[512], backup[520];
    snprintf(log, sizeof(log), "%s/peer-%u/log", sandbox_path("data"), id);
    snprintf(backup, sizeof(backup), "%s.backup", log);
    control_do(&cluster.control, "kill %u", id);
    copy(log, backup);
    control_do(&cluster.control, "restart %u", id);
    WAIT_UNTIL(ringside_peer_flag(&cluster, id, "alive"));
    long long old_term = term_of(id);
    WAIT_UNTIL(times_out(id));
    WAIT_UNTIL(term_of(id) > old_term);
    control_do(&cluster.control, "kill %u", id);
    copy_unnoticed(backup, log);
    control_do(&cluster.control, "restart %u", id);
}

static bool is_safe(void)
{
    json_t *status = control_ask_ok(&cluster.control, "status");
    bool safe = json_flag(status, "safe");
    json_decref(status);
    return safe;
}

static bool all_paused(void)
{
    for (uint32_t id = 1; id <= 3; id++)
        if (!ringside_peer_flag(&cluster, id, "paused")) return false;
    return true;
}

/* Check that the cluster's status reports a violation of `invariant`, and that its description
 * contains `part`. */
static void reports(const char *invariant, const char *part)
{
    json_t *status = control_ask_ok(&cluster.control, "status");
    json_t *violation = json_object_get(status, "violation");
    assert_false(json_flag(status, "safe"));
    assert_string_equal(json_text(violation, "invariant"), invariant);
    assert_contains(json_text(violation, "text"), part);
    json_decref(status);
}

static void violation_pauses_all_peers(void **state)
{
    UNUSED(state);
    char part[64];
    WAIT_UNTIL(ringside_leader(&cluster, 0) != 0);
    control_do(&cluster.control, "put a b");
    json_t *whole = control_ask_ok(&cluster.control, "status");
    assert_true(json_flag(whole, "safe"));
    assert_true(json_is_null(json_object_get(whole, "violation")));
    json_decref(whole);
    uint32_t restored = ringside_leader(&cluster, 0) % 3 + 1;
    restore_backup(restored);
    WAIT_UNTIL(!is_safe());
    assert_true(all_paused());
    snprintf(part, sizeof(part), "<<TERM_DECREASED peer=%u>>", restored);
    reports("monotonic-term", part);
    struct output status = RUN("status", "--name", cluster.name);
    assert_contains(status.out, "UNSAFE");
    assert_contains(status.out, "monotonic-term: term too low: <<TERM_DECREASED>>");
    assert_contains(RUN("watch", "--dump", "--name", cluster.name).out, "UNSAFE");
    /* the peers resume, but the status still reports the violation */
    control_do(&cluster.control, "resume all");
    WAIT_UNTIL(ringside_leader(&cluster, 0) != 0);
    control_do(&cluster.control, "put c d");
    assert_false(all_paused());
    reports("monotonic-term", part);
    assert_int_equal(ringside_down(&cluster), 3);
    assert_true(program_has_printed(cluster.program.err, "ringside up: term too low: "));
}

static void lanes_show_operations(void **state)
{
    UNUSED(state);
    WAIT_UNTIL(ringside_leader(&cluster, 0) != 0);
    control_do(&cluster.control, "put color red");
    control_do(&cluster.control, "get color");
    const char *frame =
        RUN("watch", cluster.name, "--dump", "lanes", "--size", "120x200", "--keys", "f").out;
    assert_contains(frame, " <<CALLED operation='put color red' operation_number=1>>");
    assert_contains(frame, " <<ANSWERED operation='get color with red' operation_number=2>>");
    assert_null(strstr(frame, "cluster answers"));
    assert_int_equal(ringside_down(&cluster), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(violation_pauses_all_peers, open_cluster, close_cluster),
        cmocka_unit_test_setup_teardown(lanes_show_operations, open_cluster, close_cluster),
    };
    return cmocka_run_group_tests_name("unsafe", tests, NULL, NULL);
}

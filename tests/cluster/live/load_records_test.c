/* tests/cluster/live/load_records_test.c - the load's files stay small, and keep what a check
 * needs. */
#include "cluster/live/load/load_records.h"
#include "tests/harness/control.h"
#include "tests/harness/group.h"

#include <unistd.h>

enum { MAX_BYTES = 4000 };

static void append(struct load_records *records, uint32_t client, uint8_t kind, uint8_t status)
{
    static uint64_t now_ns;
    const struct load_record record = { .time_ns = ++now_ns,
                                        .client = client,
                                        .key = 1,
                                        .value_bytes = 1,
                                        .kind = kind,
                                        .op = OPERATION_PUT,
                                        .status = status };
    assert_int_equal(load_records_append(records, &record, "v", ""), 0);
    load_records_trim(records, MAX_BYTES);
}

static void only_finished_operations_are_lost(void **state)
{
    enum { TIMED_OUT = 1, SLOW, PENDING, KILLED, BUSY = KILLED + LOAD_CLIENTS_MAX };
    struct load_records records;
    struct history history = { 0 };
    UNUSED(state);
    assert_int_equal(load_records_open(&records, false), ERR_OK);
    for (uint32_t client = TIMED_OUT; client <= KILLED; client++)
        append(&records, client, LOAD_CALL, 0);
    append(&records, TIMED_OUT, LOAD_RETURN, HISTORY_UNKNOWN);
    for (int i = 0; i < 2000; i++)
        append(&records, BUSY, i % 2 == 0 ? LOAD_CALL : LOAD_RETURN, HISTORY_OK);
    append(&records, SLOW, LOAD_RETURN, HISTORY_OK);

    int counts[BUSY + 1][HISTORY_STATUS_COUNT] = { 0 };
    assert_int_equal(load_records_read(&records, &history), ERR_OK);
    for (size_t i = 0; i < history.count; i++)
        counts[history.operations[i].client][history.operations[i].status]++;
    for (uint32_t client = TIMED_OUT; client <= KILLED; client++)
        assert_int_equal(counts[client][client == SLOW ? HISTORY_OK : HISTORY_UNKNOWN], 1);
    assert_in_range(counts[BUSY][HISTORY_OK], 20, 60);
    assert_in_range(records.lost_until_ns, 1800, 2000);
    assert_true(lseek(records.fds[0], 0, SEEK_END) < MAX_BYTES);

    history_free(&history);
    load_records_close(&records);
}

static void long_history_says_what_it_has_lost_and_can_be_checked(void **state)
{
    struct ringside *cluster = *state;
    control_do(&cluster->control, "load put+get 1000/s clients 4 bytes 20000");
    WAIT_UNTIL(ringside_peer_number(cluster, 1, "commit_index") > 1500);
    control_do(&cluster->control, "load off");

    struct output history = RUN("history", cluster->name);
    assert_contains(history.err, "the history has lost its beginning");
    assert_in_range(count_matches(history.out, "\n"), 50, 1300);
    assert_int_equal(RUN("check", sandbox_file("history", history.out)).code, 0);
    ringside_check_and_stop(cluster);
}

static void path_of_a_reply_stays_complete_while_the_next_history_is_written(void **state)
{
    struct ringside *cluster = *state;
    control_do(&cluster->control, "load put+get 200/s clients 2");
    WAIT_UNTIL(ringside_peer_number(cluster, 1, "commit_index") > 30);
    control_do(&cluster->control, "load off");

    char path[64];
    json_t *reply = control_ask(&cluster->control, "history");
    snprintf(path, sizeof(path), "%s", json_string_value(json_object_get(reply, "path")));
    json_decref(reply);

    control_do(&cluster->control, "load put+get 200/s clients 2");
    control_do(&cluster->control, "load off");
    assert_true(control_send(&cluster->control, "history\n", strlen("history\n")));
    for (int i = 0; i < 20; i++) assert_int_equal(RUN("check", path).code, 0);
    json_decref(control_receive(&cluster->control));
    ringside_check_and_stop(cluster);
}

int main(void)
{
    static struct ringside cluster;
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(only_finished_operations_are_lost),
        CLUSTER_TEST(long_history_says_what_it_has_lost_and_can_be_checked, cluster),
        CLUSTER_TEST(path_of_a_reply_stays_complete_while_the_next_history_is_written, cluster),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

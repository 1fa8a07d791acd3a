/* tests/harness/storage/test_snapshots.c - the records have long and short keys and values, so that
 * the tree has three levels and overflow pages. The first half of them never changes. */
#include "tests/harness/storage/test_snapshots.h"
#include "tests/harness/cmocka.h"

#include <string.h>

enum { RECORDS = 96, KEY_BYTES_MAX = 600, VALUE_BYTES_MAX = 5000 };

struct records {
    uint64_t index;
    uint32_t first, next;
    uint8_t key[KEY_BYTES_MAX], value[VALUE_BYTES_MAX];
};

static struct snapshot_record make_record(struct records *records, uint32_t number)
{
    uint64_t version = number < RECORDS / 2 ? 1 : records->index;
    memset(records->key, (int)number, sizeof(records->key));
    records->key[0] = 'k';
    memset(records->value, (int)(number + version), sizeof(records->value));
    return (struct snapshot_record){ .key = records->key,
                                     .value = records->value,
                                     .key_bytes = 2 + number * 53 % (KEY_BYTES_MAX - 2),
                                     .value_bytes =
                                         number % 32 == 0 ? VALUE_BYTES_MAX : number * 97 % 1000,
                                     .deleted =
                                         records->index == 0 || (number + version) % 7 == 0 };
}

static bool next_record(void *context, struct snapshot_record *record)
{
    struct records *records = context;
    *record = make_record(records, records->next);
    return records->next++ < RECORDS;
}

static void restart_records(void *context)
{
    struct records *records = context;
    records->next = records->first;
}

static void on_ready(void *context)
{
    sem_post(context);
}

err_t test_snapshots_open(struct test_snapshots *snapshots, const struct store_config *config)
{
    *snapshots = (struct test_snapshots){ 0 };
    sem_init(&snapshots->ready, 0, 0);
    err_t err = snapshot_store_open(config, on_ready, &snapshots->ready, &snapshots->store);
    return err == ERR_OK ? snapshots->store.load(snapshots->store.state, &snapshots->id) : err;
}

void test_snapshots_close(struct test_snapshots *snapshots)
{
    if (snapshots->store.state != NULL) snapshots->store.close(snapshots->store.state);
    snapshots->store.state = NULL;
}

static int await_result(struct test_snapshots *snapshots)
{
    struct snapshot_result result;
    while (sem_wait(&snapshots->ready) != 0) continue;
    assert_true(snapshots->store.poll(snapshots->store.state, &result));
    if (result.error == 0 && result.job != SNAPSHOT_CHUNK_RECEIVED) snapshots->id = result.id;
    return result.error;
}

int test_snapshots_write(struct test_snapshots *snapshots, struct entry_id last)
{
    struct records records = { .index = last.index,
                               .first = snapshots->id.last.index == 0 ? 0 : RECORDS / 2 };
    const struct snapshot_changes changes = { &records, next_record, restart_records };
    snapshots->store.write(snapshots->store.state, &(struct snapshot_id){ last, 0 }, &changes);
    return await_result(snapshots);
}

int test_snapshots_send(struct test_snapshots *from, struct test_snapshots *to, uint32_t chunks)
{
    struct snapshot_chunk chunk = { 0 };
    int error = 0;
    for (; error == 0 && !chunk.is_last && chunks > 0; chunks--) {
        error = -1;
        if (from->store.read_chunk(from->store.state, 2, chunk.offset + chunk.length,
                                   SNAPSHOT_CHUNK_BYTES, &chunk) != ERR_OK)
            break;
        to->store.receive(to->store.state, &chunk.id, chunk.offset, chunk.bytes, chunk.length,
                          chunk.is_last);
        error = await_result(to);
    }
    from->store.end_sending(from->store.state, 2);
    return error;
}

static bool check_record(void *context, const struct snapshot_record *record)
{
    struct snapshot_record expected = make_record(context, record->key[1]);
    assert_int_equal(record->key_bytes, expected.key_bytes);
    assert_int_equal(record->value_bytes, expected.value_bytes);
    assert_true(memcmp(record->key, expected.key, expected.key_bytes) == 0);
    assert_true(memcmp(record->value, expected.value, expected.value_bytes) == 0);
    return true;
}

bool test_snapshots_check(struct test_snapshots *snapshots)
{
    const struct snapshots *store = &snapshots->store;
    struct records records = { .index = snapshots->id.last.index };
    bool is_intact = true;

    for (uint32_t number = 0; number < RECORDS; number++) {
        struct snapshot_record expected = make_record(&records, number), record;
        bool found;
        if (store->find(store->state, expected.key, expected.key_bytes, &record, &found) !=
            ERR_OK) {
            is_intact = false;
            continue;
        }
        assert_int_equal(found, !expected.deleted);
        if (found) check_record(&records, &record);
    }
    return store->list(store->state, 'k', check_record, &records) == ERR_OK && is_intact;
}

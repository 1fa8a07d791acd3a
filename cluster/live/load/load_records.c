/* cluster/live/load/load_records.c - writes calls and returns, and pairs them to get operations. */
#include "cluster/live/load/load_records.h"

#include "cluster/temporary_files.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <unistd.h>

#define UNKNOWN_WRITES_BYTES_MAX (16u << 20)

struct load_positions {
    _Atomic uint32_t current;  /* the file to append to; only the supervisor changes this */
    _Atomic uint64_t bytes[2]; /* size of the complete records in each file (LR1) */
};

void load_key_name(uint32_t number, bool is_numeric, char text[16])
{
    snprintf(text, 16, is_numeric ? "%u" : "k%u", number);
}

static size_t text_bytes(const struct load_record *record)
{
    return (size_t)record->value_bytes + 1 + record->expected_bytes + 1;
}

int load_records_append(const struct load_records *records, const struct load_record *record,
                        const char *value, const char *expected)
{
    static char end[] = "";
    struct iovec parts[] = { { (void *)(uintptr_t)record, sizeof(*record) },
                             { (void *)(uintptr_t)value, record->value_bytes },
                             { end, 1 },
                             { (void *)(uintptr_t)expected, record->expected_bytes },
                             { end, 1 } };
    uint32_t file = records->shared->current;
    ssize_t written = TEMP_FAILURE_RETRY(
        pwritev(records->fds[file], parts, COUNT(parts), (off_t)records->shared->bytes[file]));
    if (written < 0) return errno;
    if ((size_t)written != sizeof(*record) + text_bytes(record)) return ENOSPC;

    records->shared->bytes[file] += (uint64_t)written;
    return 0;
}

/* ---- reading ---- */

struct reader {
    const struct load_records *records;
    struct load_calls *calls;
    struct history *history;
    bool wants_only_unknown_writes;
    uint64_t newest_ns;
    err_t err;
};

static void begin_call(struct load_calls *calls, const struct load_record *record,
                       const char *texts)
{
    uint32_t slot = record->client % LOAD_CLIENTS_MAX;
    calls->record[slot] = *record;
    calls->texts[slot] = memcpy(xmalloc(text_bytes(record)), texts, text_bytes(record));
}

/* Add a pending call, if there is one, as an operation. `end` is NULL if it has not returned. */
static void add_call(struct reader *reader, const struct load_calls *calls, uint32_t slot,
                     const struct load_record *end, const char *output)
{
    const struct load_record *call = &calls->record[slot];
    const char *texts = calls->texts[slot];
    char key[16];
    if (texts == NULL) return;

    bool has_value = call->op != OPERATION_GET && call->op != OPERATION_DEL;
    struct operation operation = {
        .client = call->client,
        .call_ns = call->time_ns,
        .return_ns = TIME_NEVER,
        .op = call->op,
        .status = HISTORY_UNKNOWN,
        .key = key,
        .value = has_value ? texts : NULL,
        .expect = call->op == OPERATION_CAS ? texts + call->value_bytes + 1 : NULL,
        .is_load = true,
    };

    if (end != NULL) {
        operation.return_ns = operation.left_ns = end->time_ns;
        operation.gave_up = end->gave_up;
        operation.status = (enum history_status)end->status;
    }
    if (operation.status == HISTORY_OK) {
        operation.peer = end->peer;
        operation.done = end->found;
        operation.done_known = call->op == OPERATION_DEL;
        if (call->op == OPERATION_GET && end->found) operation.output = output;
    }

    bool is_unknown_write = operation.status == HISTORY_UNKNOWN && operation_may_write(&operation);
    if (reader->err == ERR_OK && (is_unknown_write || !reader->wants_only_unknown_writes)) {
        load_key_name(call->key, reader->records->has_numeric_keys, key);
        reader->err = history_add(reader->history, &operation);
    }
}

static void end_call(struct reader *reader, uint32_t slot, const struct load_record *end,
                     const char *output)
{
    add_call(reader, reader->calls, slot, end, output);
    free(reader->calls->texts[slot]);
    reader->calls->texts[slot] = NULL;
}

static void end_all_calls(struct reader *reader, const struct load_record *end)
{
    for (uint32_t slot = 0; slot < LOAD_CLIENTS_MAX; slot++) end_call(reader, slot, end, "");
}

/* Read the records from offset `at` on, up to the real time `until_ns`. Return the next offset. */
static uint64_t read_file(struct reader *reader, uint32_t file, uint64_t at, uint64_t until_ns)
{
    uint64_t bytes = reader->records->shared->bytes[file];
    if (at == bytes) return at;
    char *map = mmap(NULL, bytes, PROT_READ, MAP_PRIVATE, reader->records->fds[file], 0);
    if (map == MAP_FAILED) {
        reader->err =
            err_set(ERR_SYSTEM, "cannot read a load client's records: %s", strerror(errno));
        return at;
    }

    struct load_record record;
    for (; at < bytes; at += sizeof(record) + text_bytes(&record)) {
        memcpy(&record, map + at, sizeof(record));
        CHECK(at + sizeof(record) + text_bytes(&record) <= bytes);
        if (record.time_ns > until_ns) break;

        const char *texts = map + at + sizeof(record);
        reader->newest_ns = record.time_ns;
        if (record.kind == LOAD_BREAK) {
            end_all_calls(reader, &record);
            continue;
        }

        /* a call can find another one in its slot if the previous process was killed */
        end_call(reader, record.client % LOAD_CLIENTS_MAX,
                 record.kind == LOAD_RETURN ? &record : NULL, texts);
        if (record.kind == LOAD_CALL) begin_call(reader->calls, &record, texts);
    }
    munmap(map, bytes);
    return at;
}

err_t load_records_read(const struct load_records *records, struct history *history)
{
    if (records->is_unusable)
        return err_set(
            ERR_TOO_LARGE,
            "the history has lost its beginning, and too many writes with an unknown outcome");

    struct load_calls calls = { 0 };
    struct reader reader = { .records = records, .calls = &calls, .history = history };
    for (size_t i = 0; reader.err == ERR_OK && i < records->unknown_writes.count; i++)
        reader.err = history_add(history, &records->unknown_writes.operations[i]);
    for (uint32_t slot = 0; slot < LOAD_CLIENTS_MAX; slot++)
        if (records->calls.texts[slot] != NULL)
            begin_call(&calls, &records->calls.record[slot], records->calls.texts[slot]);

    read_file(&reader, 1 - records->shared->current, 0, TIME_NEVER);
    read_file(&reader, records->shared->current, 0, TIME_NEVER);
    for (uint32_t slot = 0; slot < LOAD_CLIENTS_MAX; slot++) end_call(&reader, slot, NULL, "");
    return reader.err;
}

err_t load_records_follow(struct load_records *records, uint64_t until_ns, bool has_exited,
                          struct history *history)
{
    const struct load_positions *shared = records->shared;
    struct reader reader = { records, &records->follower.calls, history, .err = ERR_OK };
    uint32_t *file = &records->follower.file;
    uint64_t *offset = &records->follower.offset;
    records->follower.is_on = true;

    /* the older file is complete as soon as the writer has used the current one */
    bool has_moved_on = *file != shared->current && shared->bytes[shared->current] > 0;
    *offset = read_file(&reader, *file, *offset, until_ns);
    if (has_moved_on && *offset == shared->bytes[*file]) {
        *file = shared->current;
        *offset = read_file(&reader, *file, 0, until_ns);
    }

    struct load_record end = { .time_ns = until_ns, .kind = LOAD_BREAK, .status = HISTORY_UNKNOWN };
    if (has_exited) end_all_calls(&reader, &end);
    return reader.err;
}

err_t load_records_add_open(const struct load_records *records, struct history *history)
{
    struct reader reader = { .records = records, .history = history };
    for (uint32_t slot = 0; slot < LOAD_CLIENTS_MAX; slot++)
        add_call(&reader, &records->follower.calls, slot, NULL, "");
    return reader.err;
}

void load_records_trim(struct load_records *records, uint64_t max_bytes)
{
    struct load_positions *shared = records->shared;
    if (shared == NULL || shared->bytes[shared->current] <= max_bytes / 2) return;

    /* the writer has used the current file, so it is done with the other one */
    uint32_t older = 1 - shared->current;
    if (records->follower.is_on && records->follower.file == older) return;

    struct reader reader = { .records = records,
                             .calls = &records->calls,
                             .history = &records->unknown_writes,
                             .wants_only_unknown_writes = true };
    if (!records->is_unusable) read_file(&reader, older, 0, TIME_NEVER);
    records->is_unusable |= reader.err != ERR_OK;
    records->lost_until_ns = reader.newest_ns;

    shared->bytes[older] = 0;
    shared->current = older;
}

/* ---- opening ---- */

err_t load_records_open(struct load_records *records, bool has_numeric_keys)
{
    int first = unnamed_file_open(NULL, 0), second = first >= 0 ? unnamed_file_open(NULL, 0) : -1;
    if (second < 0) {
        err_t err =
            err_set(ERR_SYSTEM, "cannot create a file for a load client: %s", strerror(errno));
        if (first >= 0) close(first);
        return err;
    }

    *records = (struct load_records){ .fds = { first, second },
                                      .has_numeric_keys = has_numeric_keys,
                                      .unknown_writes.bytes_max = UNKNOWN_WRITES_BYTES_MAX };
    records->shared = mmap(NULL, sizeof(*records->shared), PROT_READ | PROT_WRITE,
                           MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (records->shared == MAP_FAILED) check_out_of_memory();
    return ERR_OK;
}

void load_records_close(struct load_records *records)
{
    if (records->shared == NULL) return;
    munmap(records->shared, sizeof(*records->shared));
    for (size_t i = 0; i < COUNT(records->fds); i++) close(records->fds[i]);
    for (uint32_t slot = 0; slot < LOAD_CLIENTS_MAX; slot++) {
        free(records->calls.texts[slot]);
        free(records->follower.calls.texts[slot]);
    }
    history_free(&records->unknown_writes);
}

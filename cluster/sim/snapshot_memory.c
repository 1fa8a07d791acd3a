/* cluster/sim/snapshot_memory.c - keeps a simulated peer's snapshots in memory. A snapshot is a
 * sorted array of records. It is sent as a single byte stream that contains all the records. */
#include "cluster/sim/snapshot_memory.h"

#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

struct snapshot {
    struct snapshot_id id;
    bool is_damaged;
    uint32_t count;
    /* each record owns one block of memory: its key, then its value */
    struct snapshot_record *records;
    uint64_t capacity;
};
struct snapshot_stream { /* a snapshot that is being sent or received */
    struct snapshot_id id;
    uint8_t *bytes; /* NULL if there is no data */
    uint64_t length;
};
struct pending_work { /* a write in progress, which completes at due_ns */
    struct snapshot_result result;
    struct snapshot *next; /* the new snapshot, or NULL to keep the current one */
    uint64_t due_ns;
};
struct snapshot_memory {
    struct snapshot *current;
    const uint64_t *now_ns;
    const bool *has_crashed;
    uint64_t delay_ns;
    uint32_t chunks;
    bool is_hurried;             /* the next snapshot is written as quickly as a chunk */
    int error;                   /* errno value with which new work fails, or 0 if it succeeds */
    struct pending_work work[2]; /* the work in progress: at most one snapshot and one chunk */
    uint32_t work_count;
    struct snapshot_stream received; /* a snapshot from the leader that is not complete yet */
    struct snapshot_stream sending[PEER_MAX + 1];
};

/* ---- snapshots ---- */

static struct snapshot *snapshot_new(const struct snapshot_id *id)
{
    struct snapshot *snapshot = xcalloc(1, sizeof(*snapshot));
    snapshot->id = *id;
    return snapshot;
}

static void snapshot_free(struct snapshot *snapshot)
{
    if (snapshot == NULL) return;
    for (uint32_t i = 0; i < snapshot->count; i++)
        free((void *)(uintptr_t)snapshot->records[i].key);
    free(snapshot->records);
    free(snapshot);
}

static void snapshot_add(struct snapshot *snapshot, const struct snapshot_record *record)
{
    uint8_t *copy = xmalloc(record->key_bytes + record->value_bytes + 1u);
    snapshot->records = array_reserve(snapshot->records, &snapshot->capacity, snapshot->count,
                                      sizeof(*snapshot->records));
    memcpy(copy, record->key, record->key_bytes);
    if (record->value_bytes > 0)
        memcpy(copy + record->key_bytes, record->value, record->value_bytes);
    struct snapshot_record *added = &snapshot->records[snapshot->count++];
    *added = *record;
    added->key = copy;
    added->value = copy + record->key_bytes;
}

static int compare_keys(const void *a, const void *b)
{
    const struct snapshot_record *left = a, *right = b;
    int order = memcmp(left->key, right->key, MIN_OF(left->key_bytes, right->key_bytes));
    if (order != 0) return order;
    return (left->key_bytes > right->key_bytes) - (left->key_bytes < right->key_bytes);
}

static const struct snapshot_record *snapshot_find(const struct snapshot *snapshot,
                                                   const uint8_t *key, uint32_t key_bytes)
{
    struct snapshot_record wanted = { .key = key, .key_bytes = key_bytes };
    if (snapshot->count == 0) return NULL;
    return bsearch(&wanted, snapshot->records, snapshot->count, sizeof(wanted), compare_keys);
}

static void snapshot_sort(struct snapshot *snapshot)
{
    if (snapshot->count > 0)
        qsort(snapshot->records, snapshot->count, sizeof(*snapshot->records), compare_keys);
}

/* Return `old` with all changes applied. */
static struct snapshot *snapshot_after(const struct snapshot *old, const struct snapshot_id *id,
                                       const struct snapshot_changes *changes)
{
    struct snapshot *changed = snapshot_new(id), *next = snapshot_new(id);
    struct snapshot_record record;
    changes->restart(changes->context);
    while (changes->next(changes->context, &record)) snapshot_add(changed, &record);
    snapshot_sort(changed);
    for (uint32_t i = 0; i < changed->count; i++)
        if (!changed->records[i].deleted) snapshot_add(next, &changed->records[i]);
    for (uint32_t i = 0; i < old->count; i++) {
        const struct snapshot_record *kept = &old->records[i];
        if (snapshot_find(changed, kept->key, kept->key_bytes) == NULL) snapshot_add(next, kept);
    }
    snapshot_free(changed);
    snapshot_sort(next);
    return next;
}

/* ---- streams ---- */

static void stream_clear(struct snapshot_stream *stream)
{
    free(stream->bytes);
    *stream = (struct snapshot_stream){ 0 };
}

static void stream_add(struct snapshot_stream *stream, const void *bytes, uint32_t length)
{
    stream->bytes = xrealloc(stream->bytes, stream->length + length + 1);
    if (length > 0) memcpy(stream->bytes + stream->length, bytes, length);
    stream->length += length;
}

/* Encode a snapshot: for each record, the two sizes, followed by the key and the value. */
static void stream_write(struct snapshot_stream *stream, const struct snapshot *snapshot)
{
    stream_clear(stream);
    stream->id = snapshot->id;
    stream_add(stream, NULL, 0);
    for (uint32_t i = 0; i < snapshot->count; i++) {
        uint32_t sizes[2] = { snapshot->records[i].key_bytes, snapshot->records[i].value_bytes };
        stream_add(stream, sizes, sizeof(sizes));
        stream_add(stream, snapshot->records[i].key, sizes[0] + sizes[1]);
    }
}

static struct snapshot *stream_read(const struct snapshot_stream *stream)
{
    struct snapshot *snapshot = snapshot_new(&stream->id);
    for (uint64_t at = 0; at < stream->length;) {
        uint32_t sizes[2];
        CHECK(stream->length - at >= sizeof(sizes));
        memcpy(sizes, stream->bytes + at, sizeof(sizes));
        at += sizeof(sizes);
        CHECK(stream->length - at >= (uint64_t)sizes[0] + sizes[1]);
        const uint8_t *key = stream->bytes + at;
        snapshot_add(snapshot,
                     &(struct snapshot_record){ key, key + sizes[0], sizes[0], sizes[1], false });
        at += (uint64_t)sizes[0] + sizes[1];
    }
    return snapshot;
}

/* ---- the snapshot interface ---- */

static err_t verify(const struct snapshot *snapshot)
{
    return snapshot->is_damaged ? err_set(ERR_STORAGE, "the snapshot is damaged") : ERR_OK;
}

static err_t memory_load(void *state, struct snapshot_id *id)
{
    struct snapshot_memory *memory = state;
    *id = memory->current->id;
    return verify(memory->current);
}

static uint64_t memory_size(void *state)
{
    const struct snapshot *current = ((struct snapshot_memory *)state)->current;
    uint64_t bytes = 0;
    for (uint32_t i = 0; i < current->count; i++)
        bytes += current->records[i].key_bytes + current->records[i].value_bytes;
    return bytes;
}

static err_t memory_find(void *state, const uint8_t *key, uint32_t key_bytes,
                         struct snapshot_record *record, bool *found)
{
    struct snapshot_memory *memory = state;
    const struct snapshot_record *match = snapshot_find(memory->current, key, key_bytes);
    *found = match != NULL;
    if (*found) *record = *match;
    return ERR_OK;
}

static err_t memory_list(void *state, uint8_t first,
                         bool (*each)(void *context, const struct snapshot_record *record),
                         void *context)
{
    const struct snapshot *current = ((struct snapshot_memory *)state)->current;
    for (uint32_t i = 0; i < current->count; i++)
        if (current->records[i].key[0] == first && !each(context, &current->records[i])) break;
    return ERR_OK;
}

static void work_add(struct snapshot_memory *memory, const struct snapshot_result *result,
                     struct snapshot *next)
{
    CHECK(memory->work_count < COUNT(memory->work));
    struct pending_work *work = &memory->work[memory->work_count++];
    bool is_slow = result->job == SNAPSHOT_WRITTEN && !memory->is_hurried;
    if (result->job == SNAPSHOT_WRITTEN) memory->is_hurried = false;

    uint64_t length_ns = memory->delay_ns * (is_slow ? 10 : 1);
    *work = (struct pending_work){ *result, next, *memory->now_ns + length_ns };
    if (memory->error != 0) work->result.error = memory->error;
}

static uint32_t count_sent_snapshots(const struct snapshot_memory *memory)
{
    uint32_t count = 0;
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        uint32_t first = 0; /* sending[0] is always empty */
        while (memory->sending[first].id.last.index != memory->sending[id].id.last.index) first++;
        count += first == id;
    }
    return count;
}

static void memory_write(void *state, const struct snapshot_id *id,
                         const struct snapshot_changes *changes)
{
    struct snapshot_memory *memory = state;
    struct snapshot_result result = { .job = SNAPSHOT_WRITTEN, .id = *id };
    if (*memory->has_crashed) return;
    if (memory->current->is_damaged) result.error = EDAMAGED;
    CHECK(count_sent_snapshots(memory) <= SNAPSHOTS_SENT_MAX); /* a live peer would lack a file */
    work_add(memory, &result, snapshot_after(memory->current, id, changes));
}

static void memory_receive(void *state, const struct snapshot_id *id, uint64_t offset,
                           const uint8_t *bytes, uint32_t length, bool is_last)
{
    struct snapshot_memory *memory = state;
    struct snapshot_result result = { SNAPSHOT_CHUNK_RECEIVED, *id, offset + length, 0 };
    struct snapshot *next = NULL;
    if (*memory->has_crashed) return;
    if (offset == 0) stream_clear(&memory->received);
    CHECK(memory->received.length == offset);
    memory->received.id = *id;
    stream_add(&memory->received, bytes, length);
    if (is_last) {
        result.job = SNAPSHOT_INSTALLED;
        next = stream_read(&memory->received);
        stream_clear(&memory->received);
    }
    work_add(memory, &result, next);
}

static void finish_work(struct snapshot_memory *memory)
{
    struct pending_work *work = &memory->work[0];
    if (work->next != NULL && work->result.error == 0) {
        struct snapshot *old = memory->current;
        memory->current = work->next;
        work->next = old;
    }
    snapshot_free(work->next);
    memory->work[0] = memory->work[1];
    memory->work_count--;
}

static bool memory_poll(void *state, struct snapshot_result *result)
{
    struct snapshot_memory *memory = state;
    if (snapshot_memory_due_ns(memory) > *memory->now_ns) return false;
    *result = memory->work[0].result;
    finish_work(memory);
    return true;
}

static void memory_end_sending(void *state, uint32_t follower)
{
    stream_clear(&((struct snapshot_memory *)state)->sending[follower]);
}

static err_t memory_read_chunk(void *state, uint32_t follower, uint64_t offset, uint32_t max_bytes,
                               struct snapshot_chunk *chunk)
{
    struct snapshot_memory *memory = state;
    struct snapshot_stream *stream = &memory->sending[follower];
    if (stream->bytes == NULL) {
        if (verify(memory->current) != ERR_OK) return ERR_STORAGE;
        stream_write(stream, memory->current);
    }
    if (offset > stream->length) return ERR_EMPTY;
    uint64_t length = MIN_OF(stream->length / memory->chunks + 1, stream->length - offset);
    length = MIN_OF(length, max_bytes);
    *chunk = (struct snapshot_chunk){ .id = stream->id,
                                      .offset = offset,
                                      .total = stream->length,
                                      .bytes = stream->bytes + offset,
                                      .length = (uint32_t)length,
                                      .is_last = offset + length == stream->length };
    return ERR_OK;
}

static void memory_close(void *state)
{
    UNUSED(state);
}

/* ---- public functions ---- */

struct snapshot_memory *snapshot_memory_new(void)
{
    struct snapshot_memory *memory = xcalloc(1, sizeof(*memory));
    memory->current = snapshot_new(&(struct snapshot_id){ 0 });
    return memory;
}

struct snapshots snapshot_memory_open(struct snapshot_memory *memory, const uint64_t *now_ns,
                                      const bool *has_crashed, uint64_t delay_ns, uint32_t chunks)
{
    memory->now_ns = now_ns;
    memory->has_crashed = has_crashed;
    memory->delay_ns = delay_ns;
    memory->chunks = chunks;
    return (struct snapshots){ .state = memory,
                               .load = memory_load,
                               .size = memory_size,
                               .find = memory_find,
                               .list = memory_list,
                               .write = memory_write,
                               .receive = memory_receive,
                               .poll = memory_poll,
                               .read_chunk = memory_read_chunk,
                               .end_sending = memory_end_sending,
                               .close = memory_close };
}

uint64_t snapshot_memory_due_ns(const struct snapshot_memory *memory)
{
    return memory->work_count > 0 ? memory->work[0].due_ns : TIME_NEVER;
}

void snapshot_memory_hurry(struct snapshot_memory *memory)
{
    memory->is_hurried = true;
}

void snapshot_memory_set_error(struct snapshot_memory *memory, int error)
{
    memory->error = error;
    for (uint32_t i = 0; error != 0 && i < memory->work_count; i++)
        memory->work[i].result.error = error;
}

bool snapshot_memory_damage(struct snapshot_memory *memory)
{
    memory->current->is_damaged = memory->current->id.last.index > 0;
    return memory->current->is_damaged;
}

void snapshot_memory_crash(struct snapshot_memory *memory, struct rng *rng)
{
    while (memory->work_count > 0 && rng != NULL && rng_chance(rng, PPM / 2)) finish_work(memory);
    for (; memory->work_count > 0; memory->work_count--)
        snapshot_free(memory->work[memory->work_count - 1].next);
    stream_clear(&memory->received);
    for (uint32_t id = 0; id <= PEER_MAX; id++) memory_end_sending(memory, id);
}

void snapshot_memory_free(struct snapshot_memory *memory)
{
    if (memory == NULL) return;
    snapshot_memory_crash(memory, NULL);
    snapshot_free(memory->current);
    free(memory);
}

struct snapshot_id snapshot_memory_id(const struct snapshot_memory *memory, uint64_t *content)
{
    const struct snapshot *current = memory->current;
    *content = 0;
    for (uint32_t i = 0; i < current->count; i++) {
        const struct snapshot_record *record = &current->records[i];
        *content = XXH3_64bits_withSeed(record->key, record->key_bytes + record->value_bytes,
                                        *content + record->key_bytes);
    }
    return current->id;
}

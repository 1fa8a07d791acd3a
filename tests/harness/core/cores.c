/* tests/harness/core/cores.c - runs turns of pure cores, and executes each update in the order of
 * its fields. */
#include "tests/harness/core/cores.h"

#include <stdlib.h>
#include <string.h>

/* ---- messages ---- */

static void add_message(struct cores *cores, struct sent_message *sent)
{
    if (cores->message_count == cores->message_capacity) {
        cores->message_capacity = cores->message_capacity == 0 ? 64 : 2 * cores->message_capacity;
        cores->messages =
            realloc(cores->messages, cores->message_capacity * sizeof(*cores->messages));
        CHECK(cores->messages != NULL);
    }
    cores->messages[cores->message_count++] = sent;
}

static struct sent_message *remove_message(struct cores *cores, size_t n)
{
    CHECK(n < cores->message_count);
    struct sent_message *sent = cores->messages[n];
    cores->message_count--;
    memmove(&cores->messages[n], &cores->messages[n + 1],
            (cores->message_count - n) * sizeof(sent));
    return sent;
}

static size_t message_size(const struct message *message)
{
    return sizeof(struct sent_message) + message->count * sizeof(struct test_entry);
}

static void send_message(struct cores *cores, const struct message *message)
{
    core_checker_sent(&cores->checker, message);
    struct sent_message *sent = malloc(message_size(message));
    CHECK(sent != NULL);
    sent->message = *message;
    const struct test_log *log = &cores->core[message->from].log;
    CHECK(message->prev.index + message->count <= log->count || message->count == 0);
    for (uint32_t i = 0; i < message->count; i++)
        sent->entries[i] = log->entries[message->prev.index + i];
    add_message(cores, sent);
}

void cores_drop(struct cores *cores, size_t n)
{
    free(remove_message(cores, n));
}

void cores_duplicate(struct cores *cores, size_t n)
{
    CHECK(n < cores->message_count);
    size_t size = message_size(&cores->messages[n]->message);
    struct sent_message *copy = malloc(size);
    CHECK(copy != NULL);
    memcpy(copy, cores->messages[n], size);
    add_message(cores, copy);
}

/* ---- steps ---- */

/* Update a peer's entries after its core has changed the log. Return the first changed index. */
static uint64_t update_log(struct cores *cores, struct core *core, const struct sent_message *sent)
{
    const struct log *core_log = &core->raft.log;
    struct test_log *log = &core->log;
    uint64_t changed = MIN_OF(log->count, core_log->last_index) + 1;
    const struct update *update = core->update;
    bool accepted = sent != NULL && sent->message.kind == MESSAGE_APPEND_REQUEST &&
                    update->after_write_count > 0 &&
                    update->after_write[update->after_write_count - 1].success;
    for (uint32_t i = 0; accepted && i < sent->message.count; i++) {
        uint64_t index = sent->message.prev.index + 1 + i;
        const struct test_entry *entry = &sent->entries[i];
        if (index > core_log->last_index) break;
        if (index <= log->count && log->entries[index - 1].term == entry->term) continue;
        test_log_truncate(log, index);
        if (log->count + 1 != index) break;
        test_log_append(log, entry->term, entry->id);
        changed = MIN_OF(changed, index);
    }
    test_log_truncate(log, core_log->last_index + 1);
    while (log->count < core_log->last_index) /* add the entries that this leader has created */
        test_log_append(log, log_term(core_log, log->count + 1), ++cores->next_id);
    return changed;
}

static void reserve_runs(struct core *core)
{
    if (log_free_runs(&core->raft.log) > CORES_WINDOW_MAX) return;
    uint32_t capacity = 2 * core->raft.log.capacity + 2 * CORES_WINDOW_MAX;
    struct term_run *runs = malloc(capacity * sizeof(*runs));
    CHECK(runs != NULL);
    log_set_memory(&core->raft.log, runs, capacity);
    free(core->runs);
    core->runs = runs;
}

static void step(struct cores *cores, uint32_t id, enum input_kind kind, uint64_t index,
                 const struct sent_message *sent)
{
    struct core *core = &cores->core[id];
    struct input input = {
        .kind = kind, .now_ns = cores->now_ns, .random = rng_next(&cores->rng), .index = index
    };
    uint64_t terms[CORES_WINDOW_MAX];
    struct message message;
    if (sent != NULL) {
        message = sent->message;
        CHECK(message.count <= CORES_WINDOW_MAX);
        for (uint32_t i = 0; i < message.count; i++) terms[i] = sent->entries[i].term;
        message.terms = terms;
        input.message = &message;
    }
    reserve_runs(core);
    raft_step(&core->raft, &input, core->update);
    uint64_t changed = update_log(cores, core, sent);
    CHECK(core->update->trace_count < UPDATE_EVENTS_MAX);
    for (uint32_t i = 0; i < core->update->trace_count; i++)
        if (cores->on_trace_event != NULL)
            cores->on_trace_event(cores->context, &core->update->trace[i]);
    core->update->trace_count = 0;
    core_checker_stepped(&cores->checker, &core->raft, &core->log, changed);
}

/* Return true if the peer is running and its update has room for another event. */
static bool accepts_events(const struct core *core)
{
    return core->is_running && update_has_room(core->update);
}

void cores_input(struct cores *cores, uint32_t id, enum input_kind kind)
{
    if (accepts_events(&cores->core[id])) step(cores, id, kind, 0, NULL);
}

struct entry_id cores_propose(struct cores *cores, uint32_t id)
{
    struct core *core = &cores->core[id];
    if (!accepts_events(core)) return (struct entry_id){ 0, 0 };
    step(cores, id, INPUT_PROPOSE, 0, NULL);
    return core->update->proposed;
}

bool cores_deliver(struct cores *cores, size_t n)
{
    struct sent_message *sent = remove_message(cores, n);
    const struct message *message = &sent->message;
    uint32_t to = message->to;
    bool arrives = accepts_events(&cores->core[to]) && !peer_in(cores->cut[message->from], to);
    if (arrives) step(cores, to, INPUT_MESSAGE, 0, sent);
    free(sent);
    return arrives;
}

/* ---- turns ---- */

static void save(struct cores *cores, uint32_t id)
{
    struct core *core = &cores->core[id];
    struct core_disk *disk = &cores->disks[id];
    if (core->update->save_term_and_vote) {
        disk->term = core->raft.current_term;
        disk->voted_for = core->raft.voted_for;
    }
    uint64_t from = core->update->save_log_from;
    if (from == 0) return;
    test_log_copy(&disk->log, &core->log, from);
    core_checker_saved(&cores->checker, id, from);
}

/* Execute one update in the order of its fields. Return false if there was nothing to do. */
static bool execute_update(struct cores *cores, uint32_t id)
{
    struct core *core = &cores->core[id];
    struct update *update = core->update;
    for (uint32_t i = 0; i < update->before_write_count; i++)
        send_message(cores, &update->before_write[i]);
    update->before_write_count = 0;
    if (core->disk_held) return false;

    static struct message after_write[UPDATE_AFTER_WRITE_MAX];
    uint32_t after_write_count = update->after_write_count;
    memcpy(after_write, update->after_write, after_write_count * sizeof(after_write[0]));
    bool saves = update->save_term_and_vote || update->save_log_from != 0;
    if (saves) save(cores, id);
    uint64_t apply_to = update->apply_to;
    update_reset(update);
    if (saves && core->dies_after_save) {
        cores_crash(cores, id);
        return false;
    }
    if (saves) {
        step(cores, id, INPUT_STORED, core->raft.log.last_index, NULL);
        apply_to = update->apply_to;
    }
    for (uint32_t i = 0; i < after_write_count; i++) send_message(cores, &after_write[i]);
    if (apply_to != 0) {
        core_checker_applied(&cores->checker, id, &core->log, apply_to);
        /* after a violation, stop before a CHECK in the core fails */
        if (cores->checker.violated) return false;
        step(cores, id, INPUT_APPLIED, apply_to, NULL);
    }
    return saves || after_write_count > 0 || apply_to != 0;
}

void cores_turn(struct cores *cores, uint32_t id)
{
    struct core *core = &cores->core[id];
    if (!core->is_running) return;
    do step(cores, id, INPUT_FLUSH, 0, NULL);
    while (execute_update(cores, id));
}

/* ---- crashes and restarts ---- */

void cores_crash(struct cores *cores, uint32_t id)
{
    struct core *core = &cores->core[id];
    core->is_running = core->disk_held = core->dies_after_save = false;
}

void cores_restart(struct cores *cores, uint32_t id)
{
    struct core *core = &cores->core[id];
    if (core->is_running) return;
    const struct core_disk *disk = &cores->disks[id];
    test_log_copy(&core->log, &disk->log, 1);
    uint32_t capacity = (uint32_t)disk->log.count + 2 * CORES_WINDOW_MAX;
    free(core->runs);
    core->runs = malloc(capacity * sizeof(*core->runs));
    CHECK(core->runs != NULL);
    struct log log;
    log_init(&log, core->runs, capacity);
    for (uint64_t i = 0; i < disk->log.count; i++) log_append(&log, disk->log.entries[i].term);
    struct raft_config config = cores->config;
    config.self = id;
    raft_init(&core->raft, &config, disk->term, disk->voted_for, &log, cores->now_ns,
              rng_next(&cores->rng));
    update_reset(core->update);
    core->is_running = true;
    core_checker_started(&cores->checker, id);
}

void cores_hold_disk(struct cores *cores, uint32_t id)
{
    cores->core[id].disk_held = cores->core[id].is_running;
}

void cores_release_disk(struct cores *cores, uint32_t id)
{
    cores->core[id].disk_held = false;
    cores_turn(cores, id);
}

void cores_set_disk(struct cores *cores, uint32_t id, uint64_t term, uint32_t voted_for,
                    const uint64_t *terms, uint64_t count)
{
    struct core_disk *disk = &cores->disks[id];
    disk->term = term;
    disk->voted_for = voted_for;
    test_log_truncate(&disk->log, 1);
    /* derive the content from the index and term, so that matching entries are equal on all
     * peers */
    for (uint64_t i = 0; i < count; i++)
        test_log_append(&disk->log, terms[i], (terms[i] << 32) + i);
    cores_crash(cores, id);
    cores_restart(cores, id);
}

void cores_open(struct cores *cores, const struct raft_config *config, uint64_t seed)
{
    CHECK(config->window <= CORES_WINDOW_MAX);
    memset(cores, 0, sizeof(*cores));
    cores->config = *config;
    /* start above the entry IDs that cores_set_disk assigns */
    cores->next_id = (uint64_t)1 << 62;
    rng_seed(&cores->rng, seed, 0, 0);
    core_checker_open(&cores->checker, config->slots, cores->disks);
    for (uint32_t id = 1; id <= config->slots; id++) {
        cores->core[id].update = calloc(1, sizeof(*cores->core[id].update));
        CHECK(cores->core[id].update != NULL);
        cores_restart(cores, id);
    }
}

void cores_close(struct cores *cores)
{
    for (uint32_t id = 1; id <= cores->config.slots; id++) {
        free(cores->core[id].update);
        free(cores->core[id].runs);
        test_log_free(&cores->core[id].log);
        test_log_free(&cores->disks[id].log);
    }
    while (cores->message_count > 0) cores_drop(cores, cores->message_count - 1);
    free(cores->messages);
    core_checker_close(&cores->checker);
}

/* ---- time ---- */

static uint64_t next_deadline(const struct cores *cores)
{
    uint64_t deadline = TIME_NEVER;
    for (uint32_t id = 1; id <= cores->config.slots; id++)
        if (accepts_events(&cores->core[id]))
            deadline = MIN_OF(deadline, raft_deadline(&cores->core[id].raft));
    return deadline;
}

void cores_advance(struct cores *cores, uint64_t ns)
{
    uint64_t until = cores->now_ns + ns;
    uint64_t deadline;
    while ((deadline = next_deadline(cores)) <= until) {
        cores->now_ns = MAX_OF(cores->now_ns, deadline);
        for (uint32_t id = 1; id <= cores->config.slots; id++) {
            struct core *core = &cores->core[id];
            if (!accepts_events(core) || raft_deadline(&core->raft) > cores->now_ns) continue;
            cores_input(cores, id, INPUT_TICK);
            cores_turn(cores, id);
        }
    }
    cores->now_ns = until;
}

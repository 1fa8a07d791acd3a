/* An adapter for libraft, the Raft of dqlite and cowsql: versions 0.15 (Debian 12) and 0.22 (13).
 * It replaces the library's I/O layer, struct raft_io. docs/testing-a-library.md explains it. */
#include "ringside.h"

#include <raft.h>
#include <stdlib.h>
#include <string.h>

#ifdef RAFT_VERSION_NUMBER /* 0.15 lacks it */
#define IS_0_22 1
#define configuration_index_of(raft) (raft).configuration_committed_index
void LegacyFireCompletedRequests(struct raft *raft);
#else
#define IS_0_22 0
#define configuration_index_of(raft) (raft).configuration_index
#define LegacyFireCompletedRequests(raft)
#endif

static struct raft raft;
static struct raft_io io;
static raft_io_tick_cb on_tick;
static raft_io_recv_cb on_message;
static int prompter; /* the sender of the last TimeoutNow */
static unsigned snapshot_threshold;
static bool adds_barriers; /* --barrier: a new leader appends an empty entry */

/* build.sh redirects malloc here, because the library sends entries with uninitialized bytes. */
void *__wrap_malloc(size_t size)
{
    return calloc(1, size);
}

static void *copy_of(const void *data, size_t size)
{
    return memcpy(malloc(size + 1), data, size);
}

static const char *address_of(raft_id id)
{
    static char addresses[RS_NODES_MAX + 1][8];
    snprintf(addresses[id], sizeof(addresses[id]), "n%d", (int)id);
    return addresses[id];
}

/* ---- 1. Encoding. The same functions write to `out`, or read from `in` if that is set. ---- */

/* The versions have different names for the same types of messages. */
enum {
    APPEND_ENTRIES = 1,
    APPEND_RESULT,
    REQUEST_VOTE,
    VOTE_RESULT,
    INSTALL_SNAPSHOT,
    TIMEOUT_NOW
};

struct codec {
    struct rs_buffer out;
    const char *in;
};
#define CODE(field) code(codec, &(field), sizeof(field))

static void code(struct codec *codec, void *field, size_t size)
{
    if (codec->in == NULL) {
        rs_append(&codec->out, field, size);
    } else {
        memcpy(field, codec->in, size);
        codec->in += size;
    }
}

static void code_buffer(struct codec *codec, struct raft_buffer *buffer)
{
    CODE(buffer->len);
    if (codec->in) buffer->base = malloc(buffer->len);
    code(codec, buffer->base, buffer->len);
}

static void code_configuration(struct codec *codec, struct raft_configuration *configuration)
{
    unsigned count = configuration->n;
    CODE(count);
    for (unsigned i = 0; i < count; i++) {
        struct raft_server server =
            codec->in ? (struct raft_server){ 0 } : configuration->servers[i];
        CODE(server.id), CODE(server.role);
        if (codec->in)
            raft_configuration_add(configuration, server.id, address_of(server.id), server.role);
    }
}

/* The library frees the entries of a message as one batch. */
static void code_entries(struct codec *codec, struct raft_append_entries *append)
{
    size_t size = 0;
    for (unsigned i = 0; i < append->n_entries; i++) size += append->entries[i].buf.len;
    CODE(size), CODE(append->n_entries);

    char *batch = codec->in && size > 0 ? malloc(size) : NULL, *next = batch;
    if (batch) append->entries = calloc(append->n_entries, sizeof(*append->entries));
    for (unsigned i = 0; i < append->n_entries; i++) {
        struct raft_entry *entry = &append->entries[i];
        CODE(entry->term), CODE(entry->type), CODE(entry->buf.len);
        if (batch) entry->batch = batch, entry->buf.base = next, next += entry->buf.len;
        code(codec, entry->buf.base, entry->buf.len);
    }
}

/* Return the message's term. */
static raft_term code_message(struct codec *codec, struct raft_message *message)
{
    struct raft_append_entries *append = &message->append_entries;
    struct raft_append_entries_result *result = &message->append_entries_result;
    struct raft_request_vote *request = &message->request_vote;
    struct raft_request_vote_result *vote = &message->request_vote_result;
    struct raft_install_snapshot *install = &message->install_snapshot;

    CODE(message->type), CODE(append->term); /* all messages begin alike */
    int type = message->type;
#if IS_0_22
    CODE(append->version);
    if (type == APPEND_RESULT) CODE(result->features), CODE(result->capacity);
    if (type == VOTE_RESULT) CODE(vote->features), CODE(vote->capacity);
#endif
    switch (type) {
    case APPEND_ENTRIES:
        CODE(append->prev_log_index), CODE(append->prev_log_term), CODE(append->leader_commit);
        code_entries(codec, append);
        break;
    case APPEND_RESULT: CODE(result->rejected), CODE(result->last_log_index); break;
    case REQUEST_VOTE:
        CODE(request->candidate_id), CODE(request->last_log_index), CODE(request->last_log_term);
        CODE(request->disrupt_leader), CODE(request->pre_vote);
        break;
    case VOTE_RESULT: CODE(vote->vote_granted), CODE(vote->pre_vote); break;
    case INSTALL_SNAPSHOT:
        CODE(install->last_index), CODE(install->last_term), CODE(install->conf_index);
        code_configuration(codec, &install->conf);
        code_buffer(codec, &install->data);
        break;
    case TIMEOUT_NOW:
        CODE(message->timeout_now.last_log_index), CODE(message->timeout_now.last_log_term);
    }
    return append->term;
}

static void code_snapshot(struct codec *codec, struct raft_snapshot *snapshot)
{
    CODE(snapshot->index), CODE(snapshot->term), CODE(snapshot->configuration_index);
    code_configuration(codec, &snapshot->configuration);
    if (codec->in) snapshot->bufs = calloc(snapshot->n_bufs = 1, sizeof(*snapshot->bufs));
    code_buffer(codec, snapshot->bufs);
}

/* ---- 2. Time and messages ---- */

static raft_time io_time(struct raft_io *self)
{
    return (raft_time)rs_now_ms();
}

static int io_random(struct raft_io *self, int min, int max)
{
    return (int)rs_random(min, max);
}

static void tick(void *unused)
{
    rs_after(raft.heartbeat_timeout, tick, NULL);
    on_tick(&io);
}

static int io_init(struct raft_io *self, raft_id id, const char *address)
{
    return 0;
}

static int io_start(struct raft_io *self, unsigned ms, raft_io_tick_cb ticks, raft_io_recv_cb gets)
{
    on_tick = ticks;
    on_message = gets;
    rs_after(rs_random(1, ms), tick, NULL);
    return 0;
}

static void end_send(void *argument)
{
    struct raft_io_send *request = argument;
    request->cb(request, 0);
}

static int io_send(struct raft_io *self, struct raft_io_send *request,
                   const struct raft_message *message, raft_io_send_cb done)
{
    static const char *const types[] = { "append_entries", "append_result",    "request_vote",
                                         "vote_result",    "install_snapshot", "timeout_now" };
    struct codec codec = { 0 };
    struct raft_message copy = *message;
    raft_term term = code_message(&codec, &copy);
    rs_send((int)copy.server_id, types[copy.type - 1], term, codec.out.data, codec.out.size);
    free(codec.out.data);

    request->cb = done;
    if (done != NULL) rs_after(0, end_send, request);
    return 0;
}

static void receive(int from, const void *data, size_t size)
{
    struct raft_message message;
    memset(&message, 0, sizeof(message));
    message.server_id = from;
    message.server_address = address_of(from);
    code_message(&(struct codec){ .in = data }, &message);
    if ((int)message.type == TIMEOUT_NOW) prompter = from;
    on_message(&io, &message);
}

/* ---- 3. Storage. Changes enter the journal at once, and deferred work syncs them. ---- */

static struct {
    raft_term term, snapshot_term;
    raft_id voted_for;
    raft_index first, last, snapshot_index;
} disk = { .first = 1 };
static raft_index durable;
static bool is_storing_snapshot;

struct stored_entry {
    uint64_t term, type;
    char data[];
};

static int sync_disk(void)
{
    rs_put("disk", 0, &disk, sizeof(disk));
    rs_sync();
    durable = disk.last;
    is_storing_snapshot = false;
    return 0;
}

static int io_set_term(struct raft_io *self, raft_term term)
{
    disk.term = term;
    disk.voted_for = 0;
    return sync_disk();
}

static int io_set_vote(struct raft_io *self, raft_id id)
{
    disk.voted_for = id;
    return sync_disk();
}

static void put_entry(const struct raft_entry *entry)
{
    struct rs_buffer record = { 0 };
    rs_append(&record, &(struct stored_entry){ entry->term, entry->type },
              sizeof(struct stored_entry));
    rs_append(&record, entry->buf.base, entry->buf.len);
    rs_put("entry", ++disk.last, record.data, record.size);
    free(record.data);
}

static void end_append(void *argument)
{
    struct raft_io_append *request = argument;
    request->cb(request, sync_disk());
}

static int io_append(struct raft_io *self, struct raft_io_append *request,
                     const struct raft_entry entries[], unsigned count, raft_io_append_cb done)
{
    for (unsigned i = 0; i < count; i++) put_entry(&entries[i]);
    request->cb = done;
    rs_defer(RS_WRITE, end_append, request);
    return 0;
}

static int io_truncate(struct raft_io *self, raft_index index)
{
    if (disk.last >= index) disk.last = index - 1;
    if (durable >= index) durable = index - 1;
    return 0;
}

static void put_snapshot(struct raft_snapshot snapshot, unsigned trailing)
{
    struct codec codec = { 0 };
    code_snapshot(&codec, &snapshot);
    rs_put("snapshot", 0, codec.out.data, codec.out.size);
    free(codec.out.data);

    disk.snapshot_index = snapshot.index;
    disk.snapshot_term = snapshot.term;
    if (snapshot.index >= disk.first + trailing) disk.first = snapshot.index + 1 - trailing;
}

static struct raft_snapshot own_snapshot; /* the library takes one at a time */
static unsigned own_trailing;

static void end_install(void *argument)
{
    struct raft_io_snapshot_put *request = argument;
    request->cb(request, sync_disk());
}

static void end_own_snapshot(void *request)
{
    put_snapshot(own_snapshot, own_trailing);
    end_install(request);
}

/* Without trailing entries, the snapshot is the leader's. It replaces the log, in order with appends. */
static int io_snapshot_put(struct raft_io *self, unsigned trailing,
                           struct raft_io_snapshot_put *request,
                           const struct raft_snapshot *snapshot, raft_io_snapshot_put_cb done)
{
    request->cb = done;
    if (trailing > 0) {
        own_snapshot = *snapshot;
        own_trailing = trailing;
        rs_defer(RS_SNAPSHOT, end_own_snapshot, request);
        return 0;
    }

    put_snapshot(*snapshot, 0);
    disk.last = durable = snapshot->index;
    is_storing_snapshot = true;
    rs_defer(RS_WRITE, end_install, request);
    return 0;
}

static struct raft_snapshot *load_snapshot(void)
{
    struct codec codec = { .in = rs_get("snapshot", 0, NULL) };
    if (codec.in == NULL) return NULL;

    struct raft_snapshot *snapshot = calloc(1, sizeof(*snapshot));
    code_snapshot(&codec, snapshot);
    return snapshot;
}

static void end_snapshot_get(void *argument)
{
    struct raft_io_snapshot_get *request = argument;
    request->cb(request, load_snapshot(), 0);
}

static int io_snapshot_get(struct raft_io *self, struct raft_io_snapshot_get *request,
                           raft_io_snapshot_get_cb done)
{
    request->cb = done;
    rs_after(0, end_snapshot_get, request);
    return 0;
}

static int io_load(struct raft_io *self, raft_term *term, raft_id *voted_for,
                   struct raft_snapshot **snapshot, raft_index *first, struct raft_entry **entries,
                   size_t *count)
{
    *term = disk.term;
    *voted_for = disk.voted_for;
    *snapshot = load_snapshot();
    *first = disk.first;
    *count = disk.last + 1 - disk.first;
    *entries = *count > 0 ? calloc(*count, sizeof(**entries)) : NULL;

    for (size_t i = 0, size; i < *count; i++) {
        const struct stored_entry *entry = rs_get("entry", disk.first + i, &size);
        struct raft_buffer data = { copy_of(entry->data, size - sizeof(*entry)),
                                    size - sizeof(*entry) };
        (*entries)[i] = (struct raft_entry){ entry->term, entry->type, data, data.base };
    }
    return 0;
}

static void bootstrap(int64_t voters)
{
    struct raft_configuration configuration = { 0 };
    for (int id = 1; id <= RS_NODES_MAX; id++)
        if (voters & RS_NODE(id))
            raft_configuration_add(&configuration, id, address_of(id), RAFT_VOTER);

    struct raft_entry entry = { .term = 1, .type = RAFT_CHANGE };
    raft_configuration_encode(&configuration, &entry.buf);
    put_entry(&entry);
    io_set_term(&io, 1);
}

/* ---- 4. Clients and the state machine ---- */

static int fsm_apply(struct raft_fsm *fsm, const struct raft_buffer *command, void **result)
{
    *result = rs_apply(raft.last_applied + 1, command->base);
    if (raft.state != RAFT_LEADER) json_decref(*result);
    return 0;
}

static int fsm_snapshot(struct raft_fsm *fsm, struct raft_buffer **buffers, unsigned *count)
{
    char *text = rs_snapshot();
    *buffers = copy_of(&(struct raft_buffer){ text, strlen(text) }, sizeof(**buffers));
    *count = 1;
    raft_set_snapshot_threshold(&raft, snapshot_threshold);
    return 0;
}

static int fsm_restore(struct raft_fsm *fsm, struct raft_buffer *buffer)
{
    rs_restore(buffer->base, buffer->len);
    free(buffer->base);
    return 0;
}

/* The library has no call for this, but takes a snapshot when it next applies an entry. */
static void snapshot_soon(void)
{
    raft_set_snapshot_threshold(&raft, 1);
}

static void end_request(struct raft_apply *apply, int status, void *result)
{
    enum rs_code code = status == RAFT_NOTLEADER ? RS_NOT_LEADER : RS_UNKNOWN_OUTCOME;
    rs_reply(apply->data, status == 0 ? result : rs_error(code, raft_strerror(status)));
    free(apply->data);
    free(apply);
}

static void request(const char *command, bool is_read)
{
    struct raft_apply *apply =
        copy_of(&(struct raft_apply){ .data = strdup(command) }, sizeof(*apply));
    struct raft_buffer entry = { strdup(command), strlen(command) + 1 };
    int status = raft_apply(&raft, apply, &entry, 1, end_request);
    if (status == 0) return;

    free(entry.base);
    end_request(apply, status, NULL);
}

static void end_event(void)
{
    static struct raft_barrier barrier;
    static bool was_leader;
    LegacyFireCompletedRequests(&raft); /* as the library's own I/O layer does */
    if (raft.state == RAFT_UNAVAILABLE) rs_fail("the library has shut down");

    bool is_leader = raft.state == RAFT_LEADER;
    if (adds_barriers && is_leader && !was_leader) raft_barrier(&raft, &barrier, NULL);
    was_leader = is_leader;
}

/* ---- 5. Reports ---- */

static void describe_state(struct rs_state *state)
{
    raft_id leader;
    const char *address;
    raft_leader(&raft, &leader, &address);
    state->role = raft.state == RAFT_LEADER ? RS_LEADER : RS_FOLLOWER;
    if (raft.state == RAFT_CANDIDATE)
        state->role = raft.candidate_state.in_pre_vote ? RS_PRE_CANDIDATE : RS_CANDIDATE;
    if (raft.state == RAFT_CANDIDATE && raft.candidate_state.disrupt_leader)
        state->timeout_now = prompter;
    state->leader = raft.state == RAFT_LEADER ? raft.id : leader;
    state->commit = raft.commit_index;
    state->applied = raft.last_applied;

    state->term = disk.term;
    state->voted_for = disk.voted_for;
    state->last = disk.last;
    state->durable = durable;
    state->snapshot_index = disk.snapshot_index;
    state->snapshot_term = disk.snapshot_term;
    state->storing_snapshot = is_storing_snapshot;

    raft_index uncommitted = raft.configuration_uncommitted_index;
    state->configuration_index = uncommitted != 0 ? uncommitted : configuration_index_of(raft);
    state->voters = state->learners = 0;
    for (unsigned i = 0; i < raft.configuration.n; i++) {
        const struct raft_server *server = &raft.configuration.servers[i];
        if (server->role == RAFT_VOTER) state->voters |= RS_NODE(server->id);
        if (server->role == RAFT_STANDBY) state->learners |= RS_NODE(server->id);
#if !IS_0_22
        if (raft.state != RAFT_LEADER) continue;
        state->match_index[server->id] = raft.leader_state.progress[i].match_index;
        state->next_index[server->id] = raft.leader_state.progress[i].next_index;
#endif
    }
}

static void describe_entry(int64_t index, struct rs_entry *entry)
{
    const struct stored_entry *stored = rs_get("entry", index, NULL);
    entry->term = stored->term;
    if (stored->type == RAFT_COMMAND) entry->command = stored->data;
    if (stored->type == RAFT_CHANGE) entry->text = "configuration";
}

/* ---- 6. Changes of members. A node joins as a spare, and then gets its role. ---- */

static void end_change(struct raft_change *request, int status)
{
    const char *reason = status == 0                     ? NULL
                         : status == RAFT_NOTLEADER      ? "not-leader"
                         : status == RAFT_CANTCHANGE     ? "busy"
                         : status == RAFT_NOCONNECTION   ? "learner-slow"
                         : status == RAFT_LEADERSHIPLOST ? "leadership-lost"
                                                         : "invalid";
    rs_reply_change(request->data, reason);
    free(request->data);
    free(request);
}

static void assign_role(struct raft_change *request, int status)
{
    const struct rs_change *change = request->data;
    int role = change->op == RS_ADD || change->op == RS_PROMOTE ? RAFT_VOTER : RAFT_STANDBY;
    if (status == 0) status = raft_assign(&raft, request, change->node, role, end_change);
    if (status != 0) end_change(request, status);
}

static void end_transfer(struct raft_transfer *request)
{
    raft_id leader;
    const char *address;
    raft_leader(&raft, &leader, &address);
    rs_reply_change(request->data, leader == request->id ? NULL : "transfer-failed");
    free(request->data);
    free(request);
}

static void change_members(const struct rs_change *change)
{
    void *data = copy_of(change, sizeof(*change));
    int node = change->node;
    if (change->op == RS_TRANSFER) {
        struct raft_transfer *request =
            copy_of(&(struct raft_transfer){ .data = data }, sizeof(*request));
        if (raft_transfer(&raft, request, node, end_transfer) != 0) rs_reply_change(change, "busy");
        return;
    }

    struct raft_change *request = copy_of(&(struct raft_change){ .data = data }, sizeof(*request));
    int status = change->op == RS_REMOVE
                     ? raft_remove(&raft, request, node, end_change)
                     : raft_add(&raft, request, node, address_of(node), assign_role);
    if (status == RAFT_DUPLICATEID) assign_role(request, 0);
    else if (status != 0) end_change(request, status);
}

/* ---- 7. The start ---- */

static void start(const struct rs_config *config)
{
    static struct raft_fsm fsm = {
        .version = 1, .apply = fsm_apply, .snapshot = fsm_snapshot, .restore = fsm_restore
    };
    io = (struct raft_io){ .version = 1,
                           .init = io_init,
                           .start = io_start,
                           .load = io_load,
                           .time = io_time,
                           .random = io_random,
                           .send = io_send,
                           .set_term = io_set_term,
                           .set_vote = io_set_vote,
                           .append = io_append,
                           .truncate = io_truncate,
                           .snapshot_put = io_snapshot_put,
                           .snapshot_get = io_snapshot_get };
    if (raft_init(&raft, &io, &fsm, config->id, address_of(config->id)) != 0)
        rs_fail("raft_init: %s", raft.errmsg);

    raft_set_election_timeout(&raft, 300);
    raft_set_heartbeat_timeout(&raft, 50);
    raft_set_install_snapshot_timeout(&raft, 500);
    raft_set_max_catch_up_round_duration(&raft, 1000);
    raft_set_pre_vote(&raft, true);
    raft_set_snapshot_threshold(&raft, snapshot_threshold = 4u << rs_random(0, 8));
    raft_set_snapshot_trailing(&raft, 1u << rs_random(0, 8));
#if IS_0_22
    raft_set_capacity_threshold(&raft, 0);
#endif

    const void *stored = rs_get("disk", 0, NULL);
    if (stored != NULL) memcpy(&disk, stored, sizeof(disk));
    else if (config->voters & RS_NODE(config->id)) bootstrap(config->voters);
    durable = disk.last;
    if (raft_start(&raft) != 0) rs_fail("raft_start: %s", raft.errmsg);
}

int main(int argc, char **argv)
{
    static const struct rs_adapter adapter = {
        .features = "{\"syncs\": true, \"retries\": true, \"checks_applies\": true,"
                    " \"defers_writes\": true, \"defers_snapshots\": true, \"ordered_links\": true,"
                    " \"single_changes\": true, \"learner_changes\": true, \"transfers\": true}",
        .start = start,
        .receive = receive,
        .request = request,
        .end_event = end_event,
        .state = describe_state,
        .entry = describe_entry,
        .snapshot = snapshot_soon,
        .change = change_members,
    };
    adds_barriers = argc > 1 && strcmp(argv[1], "--barrier") == 0;
    rs_main(argv, &adapter);
}

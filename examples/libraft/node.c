/* An adapter for libraft, the Raft of dqlite and cowsql: versions 0.15 (Debian 12) and 0.22 (13).
 * It replaces the library's I/O layer, struct raft_io. examples/c/README.md explains it. */
#include "ringside.h"

#include <endian.h>
#include <raft.h>
#include <stdlib.h>
#include <string.h>

/* The library does not export these functions, so build.sh links it statically. */
#ifdef RAFT_VERSION_NUMBER /* 0.15 lacks it */
#define IS_0_22 1
#define configuration_index_of(raft) (raft).configuration_committed_index
void LegacyFireCompletedRequests(struct raft *raft);
int uvDecodeMessage(uint8_t, uint8_t, const struct raft_buffer *, struct raft_message *, size_t *);
#else
#define IS_0_22 0
#define configuration_index_of(raft) (raft).configuration_index
#define LegacyFireCompletedRequests(raft)
int uvDecodeMessage(unsigned long, const struct raft_buffer *, struct raft_message *, size_t *);
#define uvDecodeMessage(type, version, ...) uvDecodeMessage(type, __VA_ARGS__)
#endif
int uvEncodeMessage(const struct raft_message *, struct raft_buffer **, unsigned *);

static struct raft raft;
static struct raft_io io;
static raft_io_tick_cb on_tick;
static raft_io_recv_cb on_message;
static int prompter; /* the sender of the last TimeoutNow */
static unsigned snapshot_threshold;
static const struct rs_settings *settings; /* of the plan, or NULL */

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

/* ---- 1. Encoding. The library's own format has a preamble, a header and a payload. ---- */

/* The versions have different names for the same types of messages. */
enum {
    APPEND_ENTRIES = 1,
    APPEND_RESULT,
    REQUEST_VOTE,
    VOTE_RESULT,
    INSTALL_SNAPSHOT,
    TIMEOUT_NOW
};

struct preamble {
    uint8_t type, unused, version, padding[5];
    uint64_t header_size; /* little-endian */
};

static struct rs_buffer encode(const struct raft_message *message)
{
    struct raft_buffer *parts; /* laid out like libuv's uv_buf_t */
    unsigned count;
    if (uvEncodeMessage(message, &parts, &count) != 0) rs_fail("cannot encode a message");

    struct rs_buffer bytes = { 0 };
    for (unsigned i = 0; i < count; i++) rs_append(&bytes, parts[i].base, parts[i].len);
    free(parts[0].base);
    free(parts);
    return bytes;
}

static struct raft_message decode(const struct preamble *preamble)
{
    struct raft_buffer header = { (void *)(preamble + 1), le64toh(preamble->header_size) };
    struct raft_message message = { 0 };
    size_t size;
    if (uvDecodeMessage(preamble->type, preamble->version, &header, &message, &size) != 0)
        rs_fail("cannot decode a message");
    if (size == 0) return message;

    char *payload = copy_of((char *)header.base + header.len, size);
    if (preamble->type == INSTALL_SNAPSHOT) {
        message.install_snapshot.data.base = payload;
        return message;
    }

    /* The library frees the entries of a message as one batch. */
    for (size_t i = 0, offset = 0; i < message.append_entries.n_entries; i++) {
        struct raft_entry *entry = &message.append_entries.entries[i];
        entry->batch = payload;
        entry->buf.base = payload + offset;
        offset += entry->buf.len;
    }
    return message;
}

/* Return a message's kind as plans name it. */
static const char *kind_of(const struct raft_message *message)
{
    const struct raft_request_vote_result *vote = &message->request_vote_result;
    switch ((int)message->type) {
    case APPEND_ENTRIES: return "AppendEntries";
    case APPEND_RESULT: /* the library also answers a snapshot in this way */
        return message->append_entries_result.rejected != 0 ? "AppendEntries-refused"
                                                            : "AppendEntries-granted";
    case REQUEST_VOTE: return message->request_vote.pre_vote ? "PreVote" : "RequestVote";
    case VOTE_RESULT:
        if (vote->pre_vote == 1) return vote->vote_granted ? "PreVote-granted" : "PreVote-refused";
        return vote->vote_granted ? "RequestVote-granted" : "RequestVote-refused";
    case INSTALL_SNAPSHOT: return "InstallSnapshot";
    default: return "TimeoutNow";
    }
}

/* Return a static text with a message's indexes, or NULL. */
static const char *summary_of(const struct raft_message *message)
{
    static char text[80];
    const struct raft_append_entries *append = &message->append_entries;
    const struct raft_append_entries_result *result = &message->append_entries_result;
    int type = (int)message->type;

    if (type == APPEND_ENTRIES && append->n_entries == 0)
        snprintf(text, sizeof(text), "after %llu, commit %llu", append->prev_log_index,
                 append->leader_commit);
    else if (type == APPEND_ENTRIES)
        snprintf(text, sizeof(text), "%llu..%llu, commit %llu", append->prev_log_index + 1,
                 append->prev_log_index + append->n_entries, append->leader_commit);
    else if (type == APPEND_RESULT && result->rejected != 0)
        snprintf(text, sizeof(text), "at %llu, last %llu", result->rejected,
                 result->last_log_index);
    else if (type == APPEND_RESULT)
        snprintf(text, sizeof(text), "last %llu", result->last_log_index);
    else if (type == INSTALL_SNAPSHOT)
        snprintf(text, sizeof(text), "up to %llu", message->install_snapshot.last_index);
    else return NULL;
    return text;
}

/* ---- 2. Time and messages ---- */

/* The library takes the time 0 to be long ago, so the clock starts later than any timer lasts. */
static raft_time io_time(struct raft_io *self)
{
    int64_t start_ms = settings != NULL ? settings->election_max_ms + settings->heartbeat_ms : 0;
    return (raft_time)(start_ms + rs_now_ms());
}

/* The library has no switch for check-quorum, so the adapter disarms both of its parts. */
static bool checks_quorum(void)
{
    return settings == NULL || settings->check_quorum;
}

static int io_random(struct raft_io *self, int min, int max)
{
    return (int)rs_random(min, max);
}

static void tick(void *unused)
{
    rs_after(raft.heartbeat_timeout, tick, NULL);
    if (raft.state == RAFT_LEADER && !checks_quorum()) raft.election_timer_start = io_time(&io);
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

/* These two only age a timer, so the library's own tick still decides what the node may do. */
#if !IS_0_22
static void campaign(void)
{
    raft.election_timer_start = io_time(&io) - (raft_time)settings->election_max_ms;
    on_tick(&io);
}

static void send_heartbeats(void)
{
    for (unsigned i = 0; raft.state == RAFT_LEADER && i < raft.configuration.n; i++)
        raft.leader_state.progress[i].last_send = io_time(&io) - raft.heartbeat_timeout;
    on_tick(&io);
}
#endif

static void end_send(void *argument)
{
    struct raft_io_send *request = argument;
    request->cb(request, 0);
}

static void fail_send(void *argument)
{
    struct raft_io_send *request = argument;
    request->cb(request, RAFT_NOCONNECTION);
}

/* Return when to call back. The library must expect this even in a later term. */
static int64_t delay_ms(const char *point)
{
    return rs_buggify(point) ? rs_random(1, 2 * (int64_t)raft.election_timeout) : 0;
}

static int io_send(struct raft_io *self, struct raft_io_send *request,
                   const struct raft_message *message, raft_io_send_cb done)
{
    static const char *const types[] = { "append_entries", "append_result",    "request_vote",
                                         "vote_result",    "install_snapshot", "timeout_now" };
    raft_term term = message->append_entries.term; /* all messages begin alike */
    struct rs_buffer bytes = encode(message);
    bool fails = rs_buggify("failed-send");
    if (!fails)
        rs_send_summary((int)message->server_id, types[message->type - 1], kind_of(message),
                        summary_of(message), term, bytes.data, bytes.size);
    free(bytes.data);

    request->cb = done;
    if (done != NULL) rs_after(delay_ms("late-send"), fails ? fail_send : end_send, request);
    return 0;
}

static void receive(int from, const void *data, size_t size)
{
    struct raft_message message = decode(data);
    message.server_id = from;
    message.server_address = address_of(from);
    if ((int)message.type == TIMEOUT_NOW) prompter = from;
    if ((int)message.type == REQUEST_VOTE && !checks_quorum())
        message.request_vote.disrupt_leader = true;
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

static struct raft_io_append *lone_append; /* the newest, if all before it was synced */

/* An append fails only if it can be undone without affecting any other write. */
static void end_append(void *argument)
{
    struct raft_io_append *request = argument;
    bool fails = request == lone_append && durable < disk.last && rs_buggify("failed-write");
    if (fails) disk.last = durable;
    request->cb(request, fails ? RAFT_IOERR : sync_disk());
}

static int io_append(struct raft_io *self, struct raft_io_append *request,
                     const struct raft_entry entries[], unsigned count, raft_io_append_cb done)
{
    lone_append = durable == disk.last ? request : NULL;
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

/* A snapshot is stored as the message that would install it. */
static void put_snapshot(struct raft_snapshot snapshot, unsigned trailing)
{
    struct raft_install_snapshot install = { .last_index = snapshot.index,
                                             .last_term = snapshot.term,
                                             .conf = snapshot.configuration,
                                             .conf_index = snapshot.configuration_index,
                                             .data = snapshot.bufs[0] };
    struct raft_message message = { .type = (int)INSTALL_SNAPSHOT, .install_snapshot = install };
    struct rs_buffer bytes = encode(&message);
    rs_put("snapshot", 0, bytes.data, bytes.size);
    free(bytes.data);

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

static void end_own_snapshot(void *argument)
{
    struct raft_io_snapshot_put *request = argument;
    if (rs_buggify("failed-snapshot")) {
        request->cb(request, RAFT_IOERR);
        return;
    }

    put_snapshot(own_snapshot, own_trailing);
    end_install(request);
}

/* Without trailing entries, the snapshot is the leader's. It replaces the log, in order with
 * appends. */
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
    const void *stored = rs_get("snapshot", 0, NULL);
    if (stored == NULL) return NULL;

    struct raft_install_snapshot install = decode(stored).install_snapshot;
    struct raft_snapshot snapshot = { .index = install.last_index,
                                      .term = install.last_term,
                                      .configuration = install.conf,
                                      .configuration_index = install.conf_index,
                                      .bufs = copy_of(&install.data, sizeof(install.data)),
                                      .n_bufs = 1 };
    return copy_of(&snapshot, sizeof(snapshot));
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
    rs_after(delay_ms("late-snapshot-read"), end_snapshot_get, request);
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
    /* The store must know that the snapshot ends with an entry that has no command. */
    static raft_index last_own_index;
    const struct stored_entry *last = rs_get("entry", raft.last_applied, NULL);
    if (last != NULL && last->type != RAFT_COMMAND && raft.last_applied > last_own_index)
        rs_apply(last_own_index = raft.last_applied, NULL);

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

    /* An entry of the leader's own term avoids the most frequent bugs of version 0.15. */
    bool is_leader = raft.state == RAFT_LEADER;
    bool wants_noop = settings == NULL || settings->noop;
    bool has_just_won = is_leader && !was_leader;
    if (has_just_won && wants_noop && !rs_buggify_always("no-barrier"))
        raft_barrier(&raft, &barrier, NULL);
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
    if (raft.state == RAFT_CANDIDATE)
        state->timeout_now = raft.candidate_state.disrupt_leader ? prompter : 0;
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

static void adopt(struct rs_settings *wanted)
{
    wanted->reads = RS_READS_LOG;
    wanted->election_max_ms = 2 * wanted->election_min_ms;
    wanted->check_quorum |= IS_0_22; /* that version hides the leader's timer */
    settings = wanted;
}

/* A written plan counts entries and snapshots, so the seed chooses no sizes for it. */
static void configure_for_plan(void)
{
    enum { ENTRY_BYTES = 64, NEVER = 1 << 30 };
    raft_set_election_timeout(&raft, (unsigned)settings->election_min_ms);
    raft_set_heartbeat_timeout(&raft, (unsigned)settings->heartbeat_ms);
    raft_set_pre_vote(&raft, settings->pre_vote);
    raft_set_max_catch_up_rounds(&raft, 10);

    snapshot_threshold = settings->log_limit != 0 ? 1 + settings->log_limit / ENTRY_BYTES : NEVER;
    raft_set_snapshot_threshold(&raft, snapshot_threshold);
    raft_set_snapshot_trailing(&raft, 1);
}

static void configure_by_seed(void)
{
    raft_set_election_timeout(&raft, 300);
    raft_set_heartbeat_timeout(&raft, 50);
    raft_set_max_catch_up_rounds(&raft, (unsigned)rs_random(1, 10));
    raft_set_pre_vote(&raft, !rs_buggify_always("no-pre-vote"));
    raft_set_snapshot_threshold(&raft, snapshot_threshold = 1u << rs_random(0, 10));
    raft_set_snapshot_trailing(&raft, 1u << rs_random(0, 8));
}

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

    if (settings != NULL) configure_for_plan();
    else configure_by_seed();
    raft_set_install_snapshot_timeout(&raft, 500);
    raft_set_max_catch_up_round_duration(&raft, 1000);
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
    /* "pre_vote" is missing, because a candidate repeats its election without another pre-vote. */
    static const struct rs_adapter adapter = {
        .features =
            "{\"syncs\": true, \"retries\": true, \"checks_applies\": true,"
            " \"defers_writes\": true, \"defers_snapshots\": true, \"ordered_links\": true,"
            " \"single_changes\": true, \"learner_changes\": true, \"transfers\": true,"
            " \"check_quorum\": true, \"states_kinds\": true, \"election_timeout_ms\": 600}",
        .start = start,
        .receive = receive,
        .request = request,
        .end_event = end_event,
        .state = describe_state,
        .entry = describe_entry,
        .snapshot = snapshot_soon,
        .change = change_members,
        .adopt = adopt,
#if !IS_0_22
        .campaign = campaign,
        .send_heartbeats = send_heartbeats,
#endif
    };
    rs_main(argv, &adapter);
}

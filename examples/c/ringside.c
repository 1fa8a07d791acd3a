/* ringside.c - speaks Ringside's node protocol for ringside.h. It compiles as C11 and as C++. */
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include "ringside.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <link.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <threads.h>
#include <time.h>
#include <unistd.h>
#include <unwind.h>

#define SLEEP_MAX_MS 30000      /* Ringside refuses to wait for more than a minute */
#define REPORT_MAX_BYTES 250000 /* of entries in one line */
#define SESSION_SHIFT 20     /* in logs from Ringside 2, the higher bits of msg_id are a session */
#define COMMAND_BIT 1        /* in the hash of an entry */
#define FRAMES_MAX 12        /* in the stack of a crash */
#define INIT_MAX_BYTES 65536 /* of the first message */
#define BUGGIFY_ODDS 4       /* against a point being enabled, and against its first firing */
#define NEVER INT64_MAX

struct task { /* a timer, or deferred work, which is due when Ringside says so */
    struct task *next;
    int64_t id, due_ms;
    void (*function)(void *);
    void *argument;
};

static thread_local bool is_kit_thread;
static struct {
    struct rs_adapter adapter;
    struct rs_config config;
    struct rs_settings settings;
    json_t *features;
    bool is_virtual;
    int64_t now_ms, last_task;
    uint64_t random;
    bool is_calm;                         /* the plan requires progress */
    json_t *buggify_seed, *chosen_points; /* from `init`, or NULL */
    json_t *firings;                      /* how often each point has fired */
    struct task *tasks;                   /* the earliest first */
    struct rs_buffer input, output;       /* of lines */
    char *next_init;            /* memory that the parent shares, or NULL without a parent */
    struct rs_buffer outbox;    /* lines that wait for the next report */
    struct rs_state state;      /* as it was last reported */
    struct rs_buffer hashes;    /* a uint64_t for each reported entry after the snapshot */
    struct rs_buffer skipped;   /* an int64_t for each index that rs_apply has just missed */
    json_t *values, *sessions;  /* the store */
    uint64_t store_hash;        /* the sum over its members, so their order does not matter */
    bool has_new_hash;          /* it is not reported yet */
    int64_t hashed_index;       /* of the last hash that was reported */
    bool is_just_restored;      /* rs_restore was called in this event */
    int64_t old_snapshot_index; /* before this event */
    json_int_t applied;
    json_int_t
        next_command;    /* the first entry after the last snapshot's contents that may be one */
    bool is_in_snapshot; /* the store has not changed since rs_snapshot or rs_restore */
    json_t *records, *unsynced; /* the journal: bytes by key, and hexadecimal text or null by key */
    int journal_fd, input_fd, output_fd;
} kit;

/* ---- Errors, bytes and JSON ---- */

__attribute__((format(printf, 2, 3))) static void require(bool is_true, const char *format, ...)
{
    if (is_true) return;

    va_list arguments;
    va_start(arguments, format);
    fputs("fatal error: ", stderr);
    vfprintf(stderr, format, arguments);
    fputs("\n", stderr);
    va_end(arguments);
    _exit(1);
}

#define REQUIRE_KIT_THREAD()                                                                       \
    require(is_kit_thread, "%s is called before rs_main, or from another thread", __func__)

static void *allocate(size_t size)
{
    void *memory = malloc(size + 1);
    require(memory != NULL, "out of memory");
    return memory;
}

void rs_append(struct rs_buffer *buffer, const void *data, size_t size)
{
    if (size == 0) return;

    if (buffer->size + size > buffer->capacity) {
        buffer->capacity = 2 * (buffer->size + size);
        buffer->data = (char *)realloc(buffer->data, buffer->capacity);
        require(buffer->data != NULL, "out of memory");
    }
    memcpy(buffer->data + buffer->size, data, size);
    buffer->size += size;
}

static int append_text(const char *text, size_t size, void *buffer)
{
    rs_append((struct rs_buffer *)buffer, text, size);
    return 0;
}

/* Continue an FNV-1a hash. */
static uint64_t hash_of(uint64_t hash, const char *data, size_t size)
{
    for (size_t i = 0; i < size; i++) hash = (hash ^ (unsigned char)data[i]) * 0x100000001b3;
    return hash;
}

/* Let each bit of the result depend on all bits, as in SplitMix64. */
static uint64_t mix(uint64_t bits)
{
    bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
    bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
    return bits ^ bits >> 31;
}

static json_t *to_hex(const void *data, size_t size)
{
    char *text = (char *)allocate(2 * size);
    for (size_t i = 0; i < size; i++) {
        text[2 * i] = "0123456789abcdef"[((const unsigned char *)data)[i] >> 4];
        text[2 * i + 1] = "0123456789abcdef"[((const unsigned char *)data)[i] & 15];
    }

    json_t *hex = json_stringn_nocheck(text, 2 * size);
    free(text);
    return hex;
}

/* Return a string of raw bytes, which must not be written as JSON. */
static json_t *from_hex(const json_t *hex)
{
    const char *text = json_string_value(hex);
    size_t size = json_string_length(hex) / 2;
    char *data = (char *)allocate(size);
    for (size_t i = 0; i < 2 * size; i++) {
        int digit = text[i] <= '9' ? text[i] - '0' : text[i] - 'a' + 10;
        data[i / 2] = (char)(i % 2 == 0 ? digit * 16 : data[i / 2] | digit);
    }

    json_t *bytes = json_stringn_nocheck(data, size);
    free(data);
    return bytes;
}

static int64_t number_in(const json_t *object, const char *key)
{
    return json_integer_value(json_object_get(object, key));
}

static bool is_text(const json_t *value, const char *text)
{
    return json_is_string(value) && strcmp(json_string_value(value), text) == 0;
}

static bool declares(const char *feature)
{
    return json_is_true(json_object_get(kit.features, feature));
}

static json_t *name_of(int64_t id)
{
    require(id >= 0 && id <= kit.config.node_count, "unknown node %" PRId64 " (expected 1-%d)", id,
            kit.config.node_count);
    static json_t *names[RS_NODES_MAX + 1];
    if (names[id] == NULL) names[id] = id == 0 ? json_null() : json_sprintf("n%d", (int)id);
    return json_incref(names[id]);
}

static int id_of(const json_t *name)
{
    return atoi(json_string_value(name) + 1);
}

static json_t *names_of(int64_t set)
{
    json_t *names = json_array();
    for (int id = 1; id <= RS_NODES_MAX; id++)
        if (set & RS_NODE(id)) json_array_append_new(names, name_of(id));
    return names;
}

static int64_t set_of(const json_t *names)
{
    int64_t set = 0;
    for (size_t i = 0; i < json_array_size(names); i++)
        set |= RS_NODE(id_of(json_array_get(names, i)));
    return set;
}

/* ---- Input and output ---- */

/* Add a line to a buffer. This takes over the references to `dest` and `body`. */
static void post(struct rs_buffer *lines, json_t *dest, json_t *body)
{
    json_t *line =
        json_pack("{so so so}", "src", name_of(kit.config.id), "dest", dest, "body", body);
    require(line != NULL, "a message has a text that is NULL or not UTF-8");

    json_dump_callback(line, append_text, lines, JSON_COMPACT);
    rs_append(lines, "\n", 1);
    json_decref(line);
}

static void write_all(int fd, struct rs_buffer *buffer, const char *name)
{
    for (size_t done = 0; done < buffer->size;) {
        ssize_t size = write(fd, buffer->data + done, buffer->size - done);
        require(size >= 0 || errno == EINTR, "cannot write to %s: %s", name, strerror(errno));
        if (size > 0) done += (size_t)size;
    }
    buffer->size = 0;
}

/* A report must precede the library's next file operation or crash, so call this before each
 * event. */
static void flush_output(void)
{
    write_all(kit.output_fd, &kit.output, "stdout");
}

/* Return the next message, or NULL if none arrives in time. A timeout of -1 never ends. */
static json_t *read_line(int timeout_ms)
{
    struct rs_buffer *input = &kit.input;
    char *end;
    while (input->size == 0 || (end = (char *)memchr(input->data, '\n', input->size)) == NULL) {
        struct pollfd readable = { kit.input_fd, POLLIN, 0 };
        if (timeout_ms >= 0 && poll(&readable, 1, timeout_ms) <= 0) return NULL;

        char chunk[16384];
        ssize_t size = read(kit.input_fd, chunk, sizeof(chunk));
        if (size > 0) rs_append(input, chunk, (size_t)size);
        else if (size == 0 || errno != EINTR) _exit(0);
    }

    size_t size = (size_t)(end + 1 - input->data);
    json_t *message = json_loadb(input->data, size, 0, NULL);
    require(message != NULL, "the input is not JSON; run this program with ringside --node");
    input->size -= size;
    memmove(input->data, end + 1, input->size);
    return message;
}

/* ---- Restarts. Executing a program takes as long as hundreds of events. So in virtual time, the
 * first process stays as it was before `start`, and forks a child for each `init`. ---- */

/* Return false if a debugger expects the first process to run the library, or if fork would lose
 * a thread. The folder has two links of its own, and one for each thread. */
static bool can_fork(const json_t *init)
{
    const json_t *ringside = json_object_get(json_object_get(init, "body"), "ringside");
    bool is_virtual = is_text(json_object_get(ringside, "clock"), "virtual");
    bool is_debugged = json_is_true(json_object_get(ringside, "debugged"));

    struct stat threads;
    bool has_one_thread = stat("/proc/self/task", &threads) == 0 && threads.st_nlink == 3;
    return is_virtual && !is_debugged && has_one_thread;
}

/* Leave an `init` in the shared memory, for the next child. */
static void pass_on(json_t *init)
{
    size_t size = json_dumpb(init, kit.next_init, INIT_MAX_BYTES, JSON_COMPACT);
    require(size < INIT_MAX_BYTES, "init has more than %d bytes", INIT_MAX_BYTES);
    kit.next_init[size] = '\0';
    json_decref(init);
}

/* Wait until the child has passed on an `init`. If it ends otherwise, end in the same way. */
static void await_restart(pid_t child)
{
    int status;
    while (waitpid(child, &status, 0) < 0)
        require(errno == EINTR, "cannot wait for the node: %s", strerror(errno));

    if (WIFSIGNALED(status)) {
        prctl(PR_SET_DUMPABLE, 0); /* keep the child's core dump */
        signal(WTERMSIG(status), SIG_DFL);
        raise(WTERMSIG(status));
    }
    if (kit.next_init[0] == '\0') _exit(WEXITSTATUS(status));
}

/* Return once in each child, with its `init`. */
static json_t *fork_for_each_start(json_t *init)
{
    void *shared =
        mmap(NULL, INIT_MAX_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    require(shared != MAP_FAILED, "out of memory");
    kit.next_init = (char *)shared;
    pass_on(init);
    json_object_set_new(kit.features, "reset", json_true());

    signal(SIGCHLD, SIG_DFL); /* otherwise, the child's status could be lost */
    fflush(NULL);
    for (pid_t child; (child = fork()) != 0; await_restart(child))
        require(child > 0, "cannot fork: %s", strerror(errno));

    json_t *message = json_loads(kit.next_init, 0, NULL);
    kit.next_init[0] = '\0';
    return message;
}

/* Like read_line, but end this process if the message begins another start. */
static json_t *read_message(int timeout_ms)
{
    json_t *message = read_line(timeout_ms), *body = json_object_get(message, "body");
    if (kit.next_init == NULL || json_object_get(body, "node_ids") == NULL) return message;

    pass_on(message);
    _exit(0);
}

/* ---- Messages to peers and clients ---- */

void rs_send(int to, const char *type, int64_t term, const void *data, size_t size)
{
    REQUIRE_KIT_THREAD();
    rs_send_kind(to, type, NULL, term, data, size);
}

void rs_send_kind(int to, const char *type, const char *kind, int64_t term, const void *data,
                  size_t size)
{
    REQUIRE_KIT_THREAD();
    rs_send_summary(to, type, kind, NULL, term, data, size);
}

void rs_send_summary(int to, const char *type, const char *kind, const char *summary, int64_t term,
                     const void *data, size_t size)
{
    REQUIRE_KIT_THREAD();
    require(to != 0, "rs_send got node 0, but IDs start at 1");
    require(size <= 500000, "rs_send got %zu bytes (expected at most 500000)", size);

    json_t *body = json_pack("{ss ss* ss* so}", "type", type, "ringside_kind", kind,
                             "ringside_summary", summary, "data", to_hex(data, size));
    if (term != RS_UNKNOWN) json_object_set_new(body, "term", json_integer(term));
    post(&kit.outbox, name_of(to), body);
}

static json_t *parse_command(const char *command)
{
    json_t *parts = json_loads(command, 0, NULL);
    require(json_array_size(parts) >= 4, "a command is damaged, or lacks its final zero byte");
    return parts;
}

void rs_reply(const char *command, json_t *reply)
{
    REQUIRE_KIT_THREAD();
    if (reply == NULL) return;

    json_t *parts = parse_command(command);
    json_object_set(reply, "in_reply_to", json_array_get(parts, 1));
    post(&kit.outbox, json_incref(json_array_get(parts, 0)), reply);
    json_decref(parts);
}

json_t *rs_error(enum rs_code code, const char *text)
{
    return json_pack("{ss si ss*}", "type", "error", "code", (int)code, "text", text);
}

void rs_reply_change(const struct rs_change *change, const char *reason)
{
    REQUIRE_KIT_THREAD();
    post(&kit.outbox, json_sprintf("c%" PRId64, change->client),
         json_pack("{ss ss* sI}", "type", reason ? "error" : "change_ok", "reason", reason,
                   "in_reply_to", (json_int_t)change->msg_id));
}

/* ---- Time, random numbers and deferred work ---- */

int64_t rs_now_ms(void)
{
    REQUIRE_KIT_THREAD();
    return kit.now_ms;
}

int64_t rs_random(int64_t min, int64_t max)
{
    REQUIRE_KIT_THREAD();
    require(min <= max, "rs_random got the empty range %" PRId64 " to %" PRId64, min, max);

    uint64_t bits = mix(kit.random += 0x9e3779b97f4a7c15); /* SplitMix64 */
    uint64_t count = (uint64_t)max - (uint64_t)min + 1;
    return (int64_t)((uint64_t)min + (count == 0 ? bits : bits % count));
}

static int64_t add_task(int64_t due_ms, void (*function)(void *), void *argument)
{
    require(function != NULL, "a timer or deferred work has no function");
    struct task **link = &kit.tasks;
    while (*link != NULL && (*link)->due_ms <= due_ms) link = &(*link)->next;

    struct task task = { *link, ++kit.last_task, due_ms, function, argument };
    *link = (struct task *)memcpy(allocate(sizeof(task)), &task, sizeof(task));
    return task.id;
}

/* Remove a task if it exists, and optionally run it. */
static void end_task(int64_t id, bool runs)
{
    struct task **link = &kit.tasks;
    while (*link != NULL && (*link)->id != id) link = &(*link)->next;
    if (*link == NULL) return;

    struct task *task = *link;
    *link = task->next;
    if (runs) task->function(task->argument);
    free(task);
}

int64_t rs_after(int64_t delay_ms, void (*function)(void *), void *argument)
{
    REQUIRE_KIT_THREAD();
    require(delay_ms >= 0, "rs_after got a negative delay");
    return add_task(delay_ms < NEVER - kit.now_ms ? kit.now_ms + delay_ms : NEVER, function,
                    argument);
}

void rs_cancel(int64_t timer)
{
    REQUIRE_KIT_THREAD();
    end_task(timer, false);
}

void rs_defer(enum rs_work kind, void (*function)(void *), void *argument)
{
    static const char *const names[] = { "write", "apply", "snapshot" };
    static const char *const features[] = { "defers_writes", "defers_applies", "defers_snapshots" };
    REQUIRE_KIT_THREAD();
    require(declares(features[kind]), "rs_defer needs the feature \"%s\"", features[kind]);

    json_int_t id = add_task(NEVER, function, argument);
    post(&kit.outbox, json_string("ringside"),
         json_pack("{ss ss sI}", "type", "begin", "work", names[kind], "id", id));
}

static void add_report(bool is_end_of_event);

/* The output of a turn's last event waits for `idle`, so that one write carries both. */
static void end_event(void)
{
    if (kit.adapter.end_event != NULL) kit.adapter.end_event();
    add_report(true);
}

/* Timers that these timers start have to wait, so that a loop of them cannot block the input. */
static void run_timers(void)
{
    int64_t last = kit.last_task;
    while (kit.tasks != NULL && kit.tasks->due_ms <= kit.now_ms && kit.tasks->id <= last) {
        flush_output();
        end_task(kit.tasks->id, true);
        end_event();
    }
}

/* ---- Rare paths ---- */

static bool is_enabled(const char *point)
{
    const json_t *choice = json_object_get(kit.chosen_points, point);
    if (choice != NULL || kit.buggify_seed == NULL) return json_is_true(choice);

    uint64_t seed = (uint64_t)json_integer_value(kit.buggify_seed);
    return mix(hash_of(seed, point, strlen(point))) % BUGGIFY_ODDS == 0;
}

/* Tell Ringside at once, because the rare path may crash. */
static void fire(const char *point)
{
    int64_t count = number_in(kit.firings, point);
    json_object_set_new(kit.firings, point, json_integer(count + 1));
    if (count > 0) return;

    struct rs_buffer line = { NULL, 0, 0 };
    post(&line, json_string("ringside"), json_pack("{ss ss}", "type", "buggify", "point", point));
    write_all(kit.output_fd, &line, "stdout");
    free(line.data);
}

bool rs_buggify(const char *point)
{
    REQUIRE_KIT_THREAD();
    if (kit.is_calm || !is_enabled(point)) return false;
    if (rs_random(1, BUGGIFY_ODDS * (number_in(kit.firings, point) + 1)) != 1) return false;

    fire(point);
    return true;
}

bool rs_buggify_always(const char *point)
{
    REQUIRE_KIT_THREAD();
    if (!is_enabled(point)) return false;

    fire(point);
    return true;
}

/* ---- The key-value store ---- */

/* The store contains integers, strings, and arrays of integers. An absent member counts as 0. */
static uint64_t hash_member(const char *key, const json_t *value)
{
    if (value == NULL) return 0;

    uint64_t hash = hash_of(json_typeof(value), key, strlen(key) + 1);
    hash = hash_of(hash, json_string_value(value), json_string_length(value));
    for (size_t i = 0; i < json_array_size(value); i++)
        hash = mix(hash) + (uint64_t)json_integer_value(json_array_get(value, i));
    return mix(mix(hash) + (uint64_t)json_integer_value(value));
}

static uint64_t hash_members(json_t *object)
{
    uint64_t sum = 0;
    const char *key;
    json_t *value;
    json_object_foreach (object, key, value) sum += hash_member(key, value);
    return sum;
}

/* Change a value or a session. This takes over the reference to `value`. */
static void set_in_store(json_t *object, const char *key, json_t *value)
{
    kit.store_hash += hash_member(key, value) - hash_member(key, json_object_get(object, key));
    json_object_set_new(object, key, value);
}

/* Return 0, or the protocol's code for a missing key or for another value. */
static int execute(const json_t *parts, const char *key)
{
    const json_t *type = json_array_get(parts, 2), *value = json_object_get(kit.values, key);
    if (!is_text(type, "write") && value == NULL) return 20;
    if (is_text(type, "cas") && !json_equal(value, json_array_get(parts, 4))) return 22;

    if (!is_text(type, "read"))
        set_in_store(kit.values, key,
                     json_incref(json_array_get(parts, json_array_size(parts) - 1)));
    return 0;
}

/* Execute a command unless its session has seen it, and return the reply. */
static json_t *execute_once(const json_t *parts)
{
    json_int_t id = json_integer_value(json_array_get(parts, 1)), last_id = -1;
    const char *type = json_string_value(json_array_get(parts, 2));
    bool is_read = strcmp(type, "read") == 0;

    char session[64];
    int code = 0;
    snprintf(session, sizeof(session), "%s/%lld", json_string_value(json_array_get(parts, 0)),
             id >> SESSION_SHIFT);
    json_unpack(json_object_get(kit.sessions, session), "[Ii]", &last_id, &code);
    if (id < last_id) return NULL;

    char *key = json_dumps(json_array_get(parts, 3), JSON_ENCODE_ANY);
    if (id > last_id) code = execute(parts, key);
    if (!is_read) set_in_store(kit.sessions, session, json_pack("[Ii]", id, code));
    json_t *value = is_read ? json_object_get(kit.values, key) : NULL;
    free(key);

    if (code != 0) return json_pack("{ss si}", "type", "error", "code", code);
    return json_pack("{ss+ sO*}", "type", type, "_ok", "value", value);
}

json_t *rs_apply(int64_t index, const char *command)
{
    REQUIRE_KIT_THREAD();
    if (index <= kit.applied)
        rs_fail("state-machine-safety: the library applies entry %" PRId64
                ", but the store has already applied entry %lld",
                index, kit.applied);

    /* a snapshot may end with entries of the library's own, which the store has never seen */
    int64_t snapshot_index = kit.state.snapshot_index;
    if (kit.applied < snapshot_index && index > snapshot_index && !kit.is_in_snapshot)
        rs_fail("state-machine-safety: the library applies entry %" PRId64 " after its snapshot at "
                "%" PRId64 ", but rs_restore has not loaded that snapshot",
                index, snapshot_index);
    kit.is_in_snapshot = false;

    for (int64_t skipped = kit.applied + 1; skipped < index; skipped++)
        rs_append(&kit.skipped, &skipped, sizeof(skipped));
    kit.applied = index;
    kit.has_new_hash = true;
    if (command == NULL) return NULL;

    json_t *parts = parse_command(command), *reply = execute_once(parts);
    json_decref(parts);
    return reply;
}

json_t *rs_read(const char *command)
{
    REQUIRE_KIT_THREAD();
    json_t *parts = parse_command(command);
    require(is_text(json_array_get(parts, 2), "read"), "rs_read got a write, which needs rs_apply");

    json_t *reply = execute_once(parts);
    json_decref(parts);
    return reply;
}

/* Return true if the last report had an entry of the library's own at this index. */
static bool is_own_entry(int64_t index)
{
    const uint64_t *hashes = (const uint64_t *)(void *)kit.hashes.data;
    bool is_reported = index > kit.state.snapshot_index && index <= kit.state.last;
    return is_reported && !(hashes[index - kit.state.snapshot_index - 1] & COMMAND_BIT);
}

char *rs_snapshot(void)
{
    REQUIRE_KIT_THREAD();
    kit.is_in_snapshot = true;
    if (kit.next_command <= kit.applied) kit.next_command = kit.applied + 1;
    while (is_own_entry(kit.next_command)) kit.next_command++;

    json_t *contents = json_pack("[IIOO]", kit.applied, kit.next_command, kit.values, kit.sessions);
    char *text = json_dumps(contents, JSON_COMPACT);
    json_decref(contents);
    return text;
}

void rs_restore(const void *data, size_t size)
{
    REQUIRE_KIT_THREAD();
    kit.is_in_snapshot = kit.is_just_restored = true;
    json_decref(kit.values);
    json_decref(kit.sessions);

    json_t *contents = json_loadb((const char *)data, size, JSON_DISABLE_EOF_CHECK, NULL);
    require(json_unpack(contents, "[IIOO]", &kit.applied, &kit.next_command, &kit.values,
                        &kit.sessions) == 0,
            "rs_restore got %zu bytes that are not from rs_snapshot", size);
    json_decref(contents);

    kit.store_hash = hash_members(kit.values) + hash_members(kit.sessions);
    kit.has_new_hash = true;
}

/* ---- The journal. Each rs_sync adds a line: a hash, and a JSON object with the changes. ---- */

static void replay(const char *line, size_t size)
{
    char *text;
    uint64_t hash = strtoull(line, &text, 16);
    require(hash == hash_of(1, text, size - (size_t)(text - line)), "the journal is damaged");

    const char *key;
    json_t *changes = json_loads(text, 0, NULL), *hex;
    json_object_foreach (changes, key, hex) {
        if (json_is_null(hex)) json_object_del(kit.records, key);
        else json_object_set_new(kit.records, key, from_hex(hex));
    }
    json_decref(changes);
}

static void open_journal(void)
{
    kit.records = json_object();
    kit.unsynced = json_object();
    int dir = open(kit.config.dir, O_RDONLY);
    kit.journal_fd = openat(dir, "journal", O_RDWR | O_CREAT | O_APPEND, 0600);
    FILE *file = fdopen(dup(kit.journal_fd), "r");
    require(file != NULL, "cannot open the journal: %s", strerror(errno));

    char *line = NULL;
    size_t capacity = 0;
    off_t end = 0;
    for (ssize_t size; (size = getline(&line, &capacity, file)) > 0; end += size) {
        if (line[size - 1] != '\n') break; /* a crash has interrupted the write */
        replay(line, (size_t)size);
    }

    /* The last process may have been killed before its sync. */
    bool is_synced = !ferror(file) && ftruncate(kit.journal_fd, end) == 0 &&
                     fsync(kit.journal_fd) == 0 && fsync(dir) == 0;
    require(is_synced, "cannot recover the journal: %s", strerror(errno));
    free(line);
    fclose(file);
    close(dir);
}

/* Return a record's key, which is valid until the next call. The first call opens the journal. */
static const char *key_of(const char *name, int64_t number)
{
    static char key[64];
    require(strlen(name) <= 40, "the name of a record has more than 40 characters");
    if (kit.records == NULL) open_journal();

    snprintf(key, sizeof(key), "%s/%" PRId64, name, number);
    return key;
}

void rs_put(const char *name, int64_t number, const void *data, size_t size)
{
    REQUIRE_KIT_THREAD();
    const char *key = key_of(name, number);
    json_object_set_new(kit.unsynced, key, data ? to_hex(data, size) : json_null());

    if (data == NULL) json_object_del(kit.records, key);
    else json_object_set_new(kit.records, key, json_stringn_nocheck((const char *)data, size));
}

const void *rs_get(const char *name, int64_t number, size_t *size)
{
    REQUIRE_KIT_THREAD();
    const char *key = key_of(name, number);
    const json_t *record = json_object_get(kit.records, key);
    if (size != NULL) *size = json_string_length(record);
    return json_string_value(record);
}

void rs_sync(void)
{
    REQUIRE_KIT_THREAD();
    if (json_object_size(kit.unsynced) == 0) return;

    char hash[17] = "";
    struct rs_buffer line = { NULL, 0, 0 };
    rs_append(&line, hash, 16);
    json_dump_callback(kit.unsynced, append_text, &line, JSON_COMPACT);
    rs_append(&line, "\n", 1);
    snprintf(hash, sizeof(hash), "%016" PRIx64, hash_of(1, line.data + 16, line.size - 16));
    memcpy(line.data, hash, 16);

    write_all(kit.journal_fd, &line, "the journal");
    int status = fsync(kit.journal_fd);
    require(status == 0, "cannot sync the journal: %s", strerror(errno));
    json_object_clear(kit.unsynced);
    free(line.data);
}

/* ---- Reports ---- */

static struct rs_entry entry_at(int64_t index)
{
    struct rs_entry entry = { 0, NULL, NULL };
    kit.adapter.entry(index, &entry);
    if (entry.text == NULL) entry.text = "no-op";
    return entry;
}

static uint64_t hash_at(int64_t index)
{
    struct rs_entry entry = entry_at(index);
    const char *text = entry.command ? entry.command : entry.text;
    uint64_t hash = hash_of((uint64_t)entry.term << 32, text, strlen(text));
    return hash << 1 | (entry.command ? COMMAND_BIT : 0);
}

/* Return [index, term, text], with a text such as "put x 3". */
static json_t *describe_entry(int64_t index)
{
    struct rs_entry entry = entry_at(index);
    if (entry.command == NULL)
        return json_pack("[IIs]", (json_int_t)index, (json_int_t)entry.term, entry.text);

    json_t *parts = parse_command(entry.command), *type = json_array_get(parts, 2);
    struct rs_buffer text = { NULL, 0, 0 };
    rs_append(&text, is_text(type, "read") ? "get" : is_text(type, "write") ? "put" : "cas", 3);
    for (size_t i = 3; i < json_array_size(parts); i++) {
        json_t *word = json_array_get(parts, i);
        rs_append(&text, " ", 1);
        if (json_is_string(word))
            rs_append(&text, json_string_value(word), json_string_length(word));
        else json_dump_callback(word, append_text, &text, JSON_ENCODE_ANY);
    }

    json_t *row =
        json_pack("[IIs%]", (json_int_t)index, (json_int_t)entry.term, text.data, text.size);
    json_decref(parts);
    free(text.data);
    return row;
}

/* Forget the reported entries that have changed, and return the first index to report. */
static int64_t find_new_entries(const struct rs_state *state, bool has_new_snapshot)
{
    const uint64_t *hashes = (const uint64_t *)(void *)kit.hashes.data;
    int64_t first = state->snapshot_index + 1;
    int64_t end = has_new_snapshot ? first : first + (int64_t)(kit.hashes.size / sizeof(*hashes));
    if (end > state->last + 1) end = state->last + 1;

    for (int64_t index = end - 1; index >= first; index--) {
        if (hashes[index - first] != hash_at(index)) end = index;
        else if (index <= kit.state.commit || kit.state.commit == RS_UNKNOWN) break;
    }
    kit.hashes.size = (size_t)(end - first) * sizeof(*hashes);
    return end;
}

static void set_known(json_t *object, const char *key, int64_t number)
{
    if (number != RS_UNKNOWN) json_object_set_new(object, key, json_integer(number));
}

static void set_name(json_t *object, const char *key, int64_t id)
{
    if (id != RS_UNKNOWN) json_object_set_new(object, key, name_of(id));
}

static void set_names(json_t *object, const char *key, int64_t set)
{
    if (set != RS_UNKNOWN) json_object_set_new(object, key, names_of(set));
}

static void set_indexes(json_t *object, const char *key, const int64_t *indexes)
{
    json_t *by_name = json_object();
    for (int id = 1; id <= kit.config.node_count; id++) {
        json_t *name = name_of(id);
        set_known(by_name, json_string_value(name), indexes[id]);
        json_decref(name);
    }

    if (json_object_size(by_name) > 0) json_object_set(object, key, by_name);
    json_decref(by_name);
}

/* Set [index, term] of an entry, or of the snapshot that has replaced it. */
static void set_position(json_t *object, const char *key, const struct rs_state *state,
                         int64_t index)
{
    if (index <= 0 || index > state->last) return;

    bool is_replaced = index <= state->snapshot_index;
    json_int_t term = is_replaced ? state->snapshot_term : entry_at(index).term;
    json_int_t position = is_replaced ? state->snapshot_index : index;
    json_object_set_new(object, key, json_pack("[II]", position, term));
}

#define HAS_CHANGED(member) (memcmp(&state->member, &kit.state.member, sizeof(state->member)) != 0)

static void set_role(json_t *report, const struct rs_state *state)
{
    static const char *const roles[] = { "follower", "pre-candidate", "candidate", "leader" };
    require(state->role >= RS_UNKNOWN && state->role <= RS_LEADER, "role is not an enum rs_role");
    if (state->role != RS_UNKNOWN)
        json_object_set_new(report, "role", json_string(roles[state->role]));

    set_known(report, "term", state->term);
    set_name(report, "voted_for", state->voted_for);
    set_name(report, "leader", state->leader);
}

static void set_members(json_t *report, const struct rs_state *state)
{
    set_names(report, "voters", state->voters);
    set_names(report, "old_voters", state->old_voters);
    set_names(report, "learners", state->learners);
    set_position(report, "configuration", state, state->configuration_index);
}

/* Ringside remembers what a report leaves out, and encoding it would take longer than the library's
 * work. `next` is the first entry that has changed. */
static json_t *describe_changes(const struct rs_state *state, int64_t next)
{
    json_t *report = json_pack("{ss}", "type", "state");
    bool has_new_role =
        HAS_CHANGED(role) || HAS_CHANGED(term) || HAS_CHANGED(voted_for) || HAS_CHANGED(leader);
    if (has_new_role) set_role(report, state);

    if (HAS_CHANGED(commit)) set_known(report, "commit", state->commit);
    if (HAS_CHANGED(applied)) set_known(report, "applied", state->applied);
    set_known(report, "last", state->last);
    set_known(report, "durable", state->durable);
    if (state->storing_snapshot != RS_UNKNOWN)
        json_object_set_new(report, "storing_snapshot", json_boolean(state->storing_snapshot));

    bool has_new_members = HAS_CHANGED(voters) || HAS_CHANGED(old_voters) || HAS_CHANGED(learners);
    bool has_new_position = HAS_CHANGED(configuration_index) || HAS_CHANGED(snapshot_index) ||
                            next <= state->configuration_index;
    if (has_new_members || has_new_position) set_members(report, state);

    set_names(report, "pre_votes", state->pre_votes);
    set_name(report, "timeout_now", state->timeout_now);
    if (has_new_role || has_new_members || HAS_CHANGED(match_index) || HAS_CHANGED(next_index)) {
        set_indexes(report, "match_index", state->match_index);
        set_indexes(report, "next_index", state->next_index);
    }
    return report;
}

/* After a gap, the hash waits for the next report, because check_skipped_entries can say more
 * exactly what is wrong. */
static bool is_hash_due(void)
{
    return kit.has_new_hash && kit.skipped.size == 0;
}

static void set_hash(json_t *report, json_int_t index)
{
    json_int_t hash = (json_int_t)(kit.store_hash >> 2); /* numbers are below 2^62 */
    json_object_set_new(report, "state_hash", json_pack("[II]", index, hash));
    kit.hashed_index = index;
    kit.has_new_hash = false;
}

static void report_changes(const struct rs_state *state)
{
    bool has_new_snapshot = state->snapshot_index != kit.state.snapshot_index ||
                            state->snapshot_term != kit.state.snapshot_term;
    int64_t next = state->last == RS_UNKNOWN ? 0 : find_new_entries(state, has_new_snapshot);
    bool is_changed = memcmp(state, &kit.state, sizeof(*state)) != 0 || is_hash_due();

    for (bool is_first = true; (is_first && is_changed) || next <= state->last; is_first = false) {
        json_t *report = describe_changes(state, next), *rows = json_array();
        if (is_first && has_new_snapshot)
            set_position(report, "snapshot", state, state->snapshot_index);

        for (size_t size = 0; next <= state->last && size < REPORT_MAX_BYTES; next++) {
            uint64_t hash = hash_at(next);
            json_t *row = describe_entry(next);
            size += json_string_length(json_array_get(row, 2)) + 32;
            rs_append(&kit.hashes, &hash, sizeof(hash));
            json_array_append_new(rows, row);
        }

        /* even an empty list would claim that the log is known */
        if (state->last != RS_UNKNOWN) json_object_set(report, "entries", rows);
        json_decref(rows);
        if (next > state->last && is_hash_due()) set_hash(report, kit.applied);
        post(&kit.output, json_string("ringside"), report);
    }
    kit.state = *state;
}

static void warn(const char *text)
{
    post(&kit.output, json_string("ringside"),
         json_pack("{ss ss}", "type", "warning", "text", text));
}

/* Only the log can tell whether a skipped entry was a command or one of the library's own. */
static void check_skipped_entries(void)
{
    static const char hidden_text[] =
        "a snapshot may have lost a command: it replaces an entry that its "
        "store has skipped. For an entry without a command, pass NULL to rs_apply";
    static const char unknown_text[] =
        "the store has skipped an entry, and the state needs `last` to show whether that was a "
        "command. For an entry without a command, pass NULL to rs_apply";

    const int64_t *skipped = (const int64_t *)(void *)kit.skipped.data;
    for (size_t i = 0; i < kit.skipped.size / sizeof(*skipped); i++) {
        bool is_in_log = skipped[i] > kit.state.snapshot_index && skipped[i] <= kit.state.last;
        if (kit.adapter.entry == NULL || (is_in_log && entry_at(skipped[i]).command != NULL))
            rs_fail("state-machine-safety: the library has skipped entry %" PRId64, skipped[i]);

        bool is_hidden = skipped[i] <= kit.state.snapshot_index && skipped[i] >= kit.next_command;
        if (is_hidden) warn(hidden_text);
        else if (kit.state.last == RS_UNKNOWN && skipped[i] >= kit.next_command) warn(unknown_text);
    }
    kit.skipped.size = 0;
}

static void report_hash(int64_t index)
{
    json_t *report = json_pack("{ss}", "type", "state");
    set_hash(report, index);
    post(&kit.output, json_string("ringside"), report);
}

/* Report the hash for the later indexes at which the store must be the same. `applied` alone does
 * not tell, because a library may count commands that still wait in a queue. */
static void report_trailing_store(void)
{
    int64_t snapshot_index = kit.state.snapshot_index;
    bool has_loaded_snapshot = kit.is_just_restored && snapshot_index != kit.old_snapshot_index;
    kit.is_just_restored = false;
    kit.old_snapshot_index = snapshot_index;

    /* an untouched store proves nothing, because the adapter may have its own */
    bool is_used = kit.applied > 0 || kit.is_in_snapshot;
    if (!is_used || kit.has_new_hash || kit.state.applied < snapshot_index) return;

    /* at its own index, a stale snapshot looks correct */
    bool must_match_snapshot = has_loaded_snapshot || snapshot_index < kit.next_command;
    if (must_match_snapshot && kit.hashed_index < snapshot_index) report_hash(snapshot_index);

    /* the library's own entries change nothing, and another node's snapshot may end with one */
    while (kit.hashed_index < kit.state.applied && is_own_entry(kit.hashed_index + 1))
        report_hash(kit.hashed_index + 1);
}

/* Add the report to the output, and then the messages that have waited for it. */
static void add_report(bool is_end_of_event)
{
    if (kit.adapter.state != NULL) {
        struct rs_state state;
        memset(&state, RS_UNKNOWN, sizeof(state));
        kit.adapter.state(&state);

        bool lacks_snapshot_term = state.snapshot_index > 0 && state.snapshot_term < 0;
        if (kit.adapter.entry == NULL) state.last = RS_UNKNOWN;
        require(state.last == RS_UNKNOWN || !lacks_snapshot_term, "snapshot_term is not set");

        if (state.snapshot_index == RS_UNKNOWN) state.snapshot_index = 0;
        if (state.last != RS_UNKNOWN && state.last < state.snapshot_index)
            state.last = state.snapshot_index;
        report_changes(&state);
    }
    check_skipped_entries();
    if (is_end_of_event) report_trailing_store();

    rs_append(&kit.output, kit.outbox.data, kit.outbox.size);
    kit.outbox.size = 0;
}

void rs_report(void)
{
    REQUIRE_KIT_THREAD();
    add_report(false);
    flush_output();
}

/* ---- Crashes. The heap may be damaged, so none of this allocates memory. ---- */

struct place {
    uintptr_t address; /* in memory, and then in the file */
    const char *file;  /* "" for the program itself */
};

static int find_file(struct dl_phdr_info *file, size_t size, void *argument)
{
    struct place *place = (struct place *)argument;
    uintptr_t address = place->address - file->dlpi_addr;
    (void)size;
    for (int i = 0; i < file->dlpi_phnum; i++) {
        if (address - file->dlpi_phdr[i].p_vaddr >= file->dlpi_phdr[i].p_memsz) continue;
        place->address = address;
        place->file = file->dlpi_name;
        return 1;
    }
    return 0;
}

/* Ask addr2line for a line such as "start at node.c:12". It writes ? for what it does not know. */
static bool find_source(const char *file, const char *address, char *line, size_t size)
{
    int ends[2];
    if (pipe(ends) != 0) return false;
    if (vfork() == 0) {
        dup2(ends[1], STDOUT_FILENO);
        close(STDERR_FILENO);
        execlp("addr2line", "addr2line", "-Cfpse", file, address, (char *)NULL);
        _exit(1);
    }

    close(ends[1]);
    ssize_t length = read(ends[0], line, size);
    close(ends[0]);
    if (length <= 0) return false;

    line[length - 1] = '\0';
    char *remark = strstr(line, " (discriminator");
    if (remark != NULL) *remark = '\0';
    return true;
}

static bool has_symbol_table(const char *file)
{
    ElfW(Ehdr) header;
    ElfW(Shdr) section;
    int fd = open(file, O_RDONLY);
    bool is_found = false, has_header = read(fd, &header, sizeof(header)) == sizeof(header);
    for (size_t i = 0; has_header && i < header.e_shnum && !is_found; i++) {
        off_t offset = (off_t)(header.e_shoff + i * sizeof(section));
        is_found = pread(fd, &section, sizeof(section), offset) == sizeof(section) &&
                   section.sh_type == SHT_SYMTAB;
    }
    close(fd);
    return is_found;
}

/* A stripped file names only its exported functions. For any other, addr2line blames a neighbor. */
#pragma weak dladdr /* before glibc 2.34, it needs -ldl */
static bool has_name(const char *file, uintptr_t instruction)
{
    Dl_info symbol;
    if (has_symbol_table(file)) return true;
    return dladdr != NULL && dladdr((void *)instruction, &symbol) && symbol.dli_sname != NULL;
}

/* Omit a suffix such as ".isra.0", which depends on the compiler. */
static int length_of_name(const char *name, const char *end)
{
    const char *dot = strchr(name, '.');
    return (int)((dot != NULL && dot < end ? dot : end) - name);
}

/* The first line identifies the crash. Omit the C library, which is rarely to blame. */
static void print_place(uintptr_t instruction)
{
    char program[4096] = "", address[32], line[512];
    struct place place = { instruction, "" };
    if (!dl_iterate_phdr(find_file, &place) || strstr(place.file, "/libc.so") != NULL) return;
    if (place.file[0] == '\0' && readlink("/proc/self/exe", program, sizeof(program) - 1) > 0)
        place.file = program;

    snprintf(address, sizeof(address), "%#" PRIxPTR, place.address);
    bool has_function = find_source(place.file, address, line, sizeof(line)) && line[0] != '?';
    const char *file = basename(place.file), *source = has_function ? strstr(line, " at ") : NULL;

    /* The address changes with each build, so it stays out of the first line if possible. */
    if (source != NULL && strchr(source, '?') == NULL) fprintf(stderr, "  at %s\n", line);
    else if (source != NULL && has_name(place.file, instruction))
        fprintf(stderr, "  at %.*s\n     %s+%s\n", length_of_name(line, source), line, file,
                address);
    else fprintf(stderr, "  at %s+%s\n", file, address);
}

/* Skip the handler's frames. In all but the interrupted one, the address follows a call. */
static _Unwind_Reason_Code print_frame(struct _Unwind_Context *frame, void *argument)
{
    int *count = (int *)argument, is_interrupted;
    uintptr_t address = _Unwind_GetIPInfo(frame, &is_interrupted);
    if (*count == 0 && !is_interrupted) return _URC_NO_REASON;

    print_place(is_interrupted ? address : address - 1);
    return ++*count < FRAMES_MAX ? _URC_NO_REASON : _URC_END_OF_STACK;
}

/* A call through a bad pointer leaves no frame to start from, so go back to the call. */
static void undo_bad_call(mcontext_t *machine, uintptr_t bad_address)
{
#if defined(__x86_64__)
    if ((uintptr_t)machine->gregs[REG_RIP] != bad_address) return;
    machine->gregs[REG_RIP] = *(greg_t *)machine->gregs[REG_RSP] - 1;
    machine->gregs[REG_RSP] += sizeof(greg_t);
#elif defined(__aarch64__)
    if (machine->pc == bad_address) machine->pc = machine->regs[30] - 1;
#endif
}

static void on_crash(int number, siginfo_t *info, void *context)
{
    int count = 0;
    bool is_null =
        number == SIGSEGV && info->si_code == SEGV_MAPERR && (uintptr_t)info->si_addr < 4096;
    fprintf(stderr, "\nfatal signal: %s\n", is_null ? "null pointer" : strsignal(number));
    if (number == SIGSEGV)
        undo_bad_call(&((ucontext_t *)context)->uc_mcontext, (uintptr_t)info->si_addr);
    _Unwind_Backtrace(print_frame, &count);
    raise(number);
}

/* Keep the handlers of a sanitizer. A separate stack also works after endless recursion. */
static void catch_crashes(void)
{
    static const int numbers[] = { SIGSEGV, SIGBUS, SIGFPE, SIGILL };
    static char memory[1 << 17];
    stack_t stack = { memory, 0, sizeof(memory) };
    sigaltstack(&stack, NULL);

    for (size_t i = 0; i < sizeof(numbers) / sizeof(*numbers); i++) {
        struct sigaction action;
        if (sigaction(numbers[i], NULL, &action) != 0 || action.sa_handler != SIG_DFL) continue;
        action.sa_sigaction = on_crash;
        action.sa_flags = SA_SIGINFO | SA_ONSTACK | SA_RESETHAND | SA_NODEFER;
        sigaction(numbers[i], &action, NULL);
    }
}

/* ---- The event loop ---- */

/* Return why a leader with the reported configuration refuses a change, or NULL. */
static const char *refusal_of(const struct rs_change *change)
{
    int64_t nodes = change->nodes, voters = kit.state.voters;
    int64_t learners = kit.state.learners == RS_UNKNOWN ? 0 : kit.state.learners;
    if (voters == RS_UNKNOWN) return NULL;

    switch (change->op) {
    case RS_ADD:
    case RS_ADD_LEARNERS: return nodes & (voters | learners) ? "is-member" : NULL;
    case RS_PROMOTE: return nodes & ~learners ? "not-learner" : NULL;
    case RS_DEMOTE: return nodes & ~voters ? "not-voter" : voters & ~nodes ? NULL : "last-voter";
    case RS_REMOVE:
        return nodes & ~(voters | learners) ? "not-member" : voters & ~nodes ? NULL : "last-voter";
    case RS_TRANSFER: return nodes & ~voters ? "bad-target" : NULL;
    case RS_VOTERS: break;
    }
    return NULL;
}

static void handle_change(const json_t *src, const json_t *body)
{
    static const char *const ops[] = { "add",    "add_learners", "promote", "demote",
                                       "remove", "voters",       "transfer" };
    int op = RS_ADD;
    while (op < RS_TRANSFER && !is_text(json_object_get(body, "op"), ops[op])) op++;

    int64_t nodes = set_of(json_object_get(body, "nodes"));
    struct rs_change change = { (enum rs_op)op, __builtin_ffsll(nodes), nodes, id_of(src),
                                number_in(body, "msg_id") };
    const char *refusal = refusal_of(&change);
    bool is_committed = kit.state.configuration_index <= kit.state.commit;

    if (kit.state.role != RS_UNKNOWN && kit.state.role != RS_LEADER)
        rs_reply_change(&change, "not-leader");
    else if (op == RS_TRANSFER && change.node == kit.state.leader) rs_reply_change(&change, NULL);
    else if (refusal != NULL) rs_reply_change(&change, is_committed ? refusal : "busy");
    else kit.adapter.change(&change);
}

static void handle_request(json_t *src, const json_t *body)
{
    json_t *type = json_object_get(body, "type");
    json_t *parts = json_pack("[OOOO O*O*O*]", src, json_object_get(body, "msg_id"), type,
                              json_object_get(body, "key"), json_object_get(body, "value"),
                              json_object_get(body, "from"), json_object_get(body, "to"));
    char *command = json_dumps(parts, JSON_COMPACT);
    kit.adapter.request(command, is_text(type, "read"));

    free(command);
    json_decref(parts);
}

static void handle(const json_t *message)
{
    json_t *src = json_object_get(message, "src"), *body = json_object_get(message, "body");
    json_t *type = json_object_get(body, "type"), *data = json_object_get(body, "data");

    if (data == NULL && is_text(type, "tick")) return;

    flush_output();
    if (data != NULL) {
        json_t *bytes = from_hex(data);
        kit.adapter.receive(id_of(src), json_string_value(bytes), json_string_length(bytes));
        json_decref(bytes);
    } else if (json_object_get(body, "key") != NULL) handle_request(src, body);
    else if (is_text(type, "change")) handle_change(src, body);
    else if (is_text(type, "finish")) end_task(number_in(body, "id"), true);
    else if (is_text(type, "snapshot") && kit.adapter.snapshot != NULL) kit.adapter.snapshot();
    else if (is_text(type, "campaign") && kit.adapter.campaign != NULL) kit.adapter.campaign();
    else if (is_text(type, "send_heartbeats") && kit.adapter.send_heartbeats != NULL)
        kit.adapter.send_heartbeats();
    else return;

    end_event();
}

void rs_fail(const char *format, ...)
{
    char text[512];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    require(is_kit_thread && kit.is_virtual, "%s", text);

    for (;;) {
        post(&kit.output, json_string("ringside"),
             json_pack("{ss ss sb}", "type", "idle", "failure", text, "strict", 1));
        flush_output();
        json_decref(read_message(-1));
    }
}

static void read_clock(const json_t *message)
{
    struct timespec now;
    syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &now); /* an adapter may replace the function */
    const json_t *ringside = json_object_get(json_object_get(message, "body"), "ringside");
    kit.is_calm = json_is_true(json_object_get(ringside, "calm"));
    kit.now_ms = kit.is_virtual ? number_in(ringside, "now_ms")
                                : (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* Let the adapter adjust a plan's settings, and add the result to the features. */
static void adopt_settings(const json_t *wanted)
{
    static const char *const reads[] = { "log", "index", "lease" };
    struct rs_settings *own = &kit.settings;
    own->pre_vote = json_is_true(json_object_get(wanted, "pre_vote"));
    own->check_quorum = json_is_true(json_object_get(wanted, "check_quorum"));
    own->noop = json_is_true(json_object_get(wanted, "noop"));
    for (int mode = RS_READS_LOG; mode <= RS_READS_LEASE; mode++)
        if (is_text(json_object_get(wanted, "reads"), reads[mode]))
            own->reads = (enum rs_reads)mode;

    own->election_min_ms = number_in(wanted, "election_min_ms");
    own->election_max_ms = number_in(wanted, "election_max_ms");
    own->heartbeat_ms = number_in(wanted, "heartbeat_ms");
    own->log_limit = json_integer_value(json_object_get(wanted, "log_limit"));

    kit.adapter.adopt(own);
    kit.config.settings = own;
    require((unsigned)own->reads <= RS_READS_LEASE, "`adopt` has set an invalid `reads`");

    json_t *stated =
        json_pack("{sb sb ss sb sI sI sI}", "pre_vote", own->pre_vote, "check_quorum",
                  own->check_quorum, "reads", reads[own->reads], "noop", own->noop,
                  "election_min_ms", (json_int_t)own->election_min_ms, "election_max_ms",
                  (json_int_t)own->election_max_ms, "heartbeat_ms", (json_int_t)own->heartbeat_ms);
    json_object_update_new(kit.features, json_pack("{so sb sb}", "settings", stated, "campaign",
                                                   kit.adapter.campaign != NULL, "send_heartbeats",
                                                   kit.adapter.send_heartbeats != NULL));
}

/* `init` is never freed, because it owns config.dir. */
static void start(json_t *init)
{
    json_t *body = json_object_get(init, "body"), *ringside = json_object_get(body, "ringside");
    json_t *nodes = json_object_get(body, "node_ids"),
           *voters = json_object_get(ringside, "voters");
    kit.config.dir = json_string_value(json_object_get(ringside, "dir"));
    require(kit.config.dir != NULL, "the first message is not Ringside's init");
    kit.config.id = id_of(json_object_get(body, "node_id"));
    kit.config.node_count = (int)json_array_size(nodes);
    kit.config.voters = set_of(voters != NULL ? voters : nodes);

    kit.is_virtual = is_text(json_object_get(ringside, "clock"), "virtual");
    read_clock(init);
    kit.random = (uint64_t)(kit.is_virtual ? number_in(ringside, "seed") : kit.now_ms * getpid());
    kit.buggify_seed = json_object_get(ringside, "buggify_seed");
    kit.chosen_points = json_object_get(ringside, "buggify");
    kit.firings = json_object();
    kit.values = json_object();
    kit.sessions = json_object();
    memset(&kit.state, RS_UNKNOWN, sizeof(kit.state));

    const json_t *settings = json_object_get(ringside, "settings");
    if (settings != NULL && kit.adapter.adopt != NULL) adopt_settings(settings);

    json_object_update_new(kit.features, json_pack("{ss sb sb}", "clock", "virtual", "buggify", 1,
                                                   "snapshots", kit.adapter.snapshot != NULL));
    post(&kit.output, json_incref(json_object_get(init, "src")),
         json_pack("{ss sO sO}", "type", "init_ok", "in_reply_to", json_object_get(body, "msg_id"),
                   "ringside", kit.features));
    kit.adapter.start(&kit.config);
    end_event();
}

/* Every turn ends with this line, and only two numbers in it vary. */
static void post_idle(json_int_t wake_ms)
{
    char line[128];
    int length = snprintf(
        line, sizeof(line),
        "{\"src\":\"n%d\",\"dest\":\"ringside\",\"body\":{\"type\":\"idle\",\"wake_ms\":%lld}}\n",
        kit.config.id, wake_ms);
    rs_append(&kit.output, line, (size_t)length);
}

/* Write the output, and return the next message, or NULL if a timer is due in real time. */
static json_t *end_turn(void)
{
    json_int_t wake_ms = kit.now_ms + SLEEP_MAX_MS;
    if (kit.tasks != NULL && kit.tasks->due_ms < wake_ms) wake_ms = kit.tasks->due_ms;
    if (kit.is_virtual) post_idle(wake_ms);
    flush_output();

    return read_message(kit.is_virtual ? -1 : (int)(wake_ms - kit.now_ms));
}

/* Send the library's stdout to stderr. The kit's output moves to descriptor 0, because Ringside
 * stops each write to a descriptor above 2, to see whether it goes to a file. */
static void take_standard_files(void)
{
    kit.input_fd = dup(STDIN_FILENO);
    kit.output_fd = dup2(STDOUT_FILENO, STDIN_FILENO);
    dup2(STDERR_FILENO, STDOUT_FILENO);
    setvbuf(stdout, NULL, _IONBF, 0);
}

void rs_main(char **argv, const struct rs_adapter *adapter)
{
    is_kit_thread = true;
    (void)argv;
    kit.adapter = *adapter;
    kit.features = json_loads(adapter->features ? adapter->features : "{}", 0, NULL);
    require(json_is_object(kit.features), "the adapter's features are not a JSON object");
    require(adapter->start && adapter->receive && adapter->request,
            "the adapter needs start, receive and request");
    bool has_changes = declares("single_changes") || declares("learner_changes") ||
                       declares("joint_changes") || declares("transfers");
    require(adapter->change || !has_changes, "the features declare changes, but `change` is NULL");

    take_standard_files();
    json_t *init = read_line(-1);
    if (can_fork(init)) init = fork_for_each_start(init);

    catch_crashes();
    start(init);
    for (;;) {
        json_t *message = end_turn();
        read_clock(message);

        run_timers();
        handle(message);
        run_timers();
        json_decref(message);
    }
}

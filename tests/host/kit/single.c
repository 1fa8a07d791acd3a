/* tests/host/kit/single.c - a Raft with a single voter, which uses every part of examples/c.
 * It compiles as C and as C++. Its argument names a mistake; see tests/host/kit_test.c. */
#include "ringside.h"

#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char *mode = "";
static struct {
    int64_t term, last, snapshot_index, snapshot_term;
} disk;
static int64_t durable, applied;
static char *volatile null_text;
static void (*volatile null_function)(void);

static pid_t first_pid;

static bool is(const char *name)
{
    return strcmp(mode, name) == 0;
}

/* A mode such as "hides:role:last:" leaves these parts of the state unknown. */
static bool hides(const char *name)
{
    char part[32];
    snprintf(part, sizeof(part), ":%s:", name);
    return strstr(mode, part) != NULL;
}

static void hide_members(struct rs_state *state)
{
    if (hides("term")) state->term = RS_UNKNOWN;
    if (hides("role")) state->role = RS_UNKNOWN;
    if (hides("voted_for")) state->voted_for = RS_UNKNOWN;
    if (hides("leader")) state->leader = RS_UNKNOWN;
    if (hides("commit")) state->commit = RS_UNKNOWN;
    if (hides("applied")) state->applied = RS_UNKNOWN;
    if (hides("last")) state->last = RS_UNKNOWN;
    if (hides("voters")) state->voters = RS_UNKNOWN;
}

static void describe_entry(int64_t index, struct rs_entry *entry)
{
    entry->term = *(const int64_t *)rs_get("term", index, NULL);
    entry->command = (const char *)rs_get("command", index, NULL);
}

static void describe_state(struct rs_state *state)
{
    state->term = disk.term;
    state->role = RS_LEADER;
    state->voted_for = state->leader = 1;
    state->commit = state->durable = durable;
    bool counts_queue = is("queues-applies") || is("applies-in-timer") || is("applies-later");
    state->applied = counts_queue ? durable : applied;
    state->last = disk.last;
    state->snapshot_index = disk.snapshot_index;
    state->snapshot_term = disk.snapshot_term;
    state->voters = RS_NODE(1);
    hide_members(state);
    if (!is("all-members")) return;

    state->old_voters = state->pre_votes = RS_NODE(1) + RS_NODE(2);
    state->learners = RS_NODE(3);
    state->configuration_index = state->storing_snapshot = 1;
    state->timeout_now = 2;
    state->match_index[3] = 0;
    state->next_index[3] = 2;
}

static void save(void)
{
    rs_put("disk", 0, &disk, sizeof(disk));
    if (!is("no-sync") || applied == 0) rs_sync();
    durable = disk.last;
}

static void snapshot(void);

static void apply(void *unused)
{
    (void)unused;
    while (applied < durable) {
        const char *command = (const char *)rs_get("command", ++applied, NULL);
        bool is_skipped = command == NULL || (is("skips") && applied == 2);
        if (is("skips-after-restart") && disk.term > 1 && applied == 3) is_skipped = true;
        if (is_skipped && hides("entry")) rs_apply(applied, NULL);
        if (is_skipped) continue;

        if (is("early-snapshot")) snapshot();
        json_t *reply = rs_apply(applied, command);
        if (is("applies-twice")) rs_apply(applied, command);
        rs_reply(command, reply);
    }
}

static void end_write(void *unused)
{
    save();
    if (is("applies-in-timer")) rs_after(0, apply, unused);
    else if (is("applies-later")) rs_after(5, apply, unused);
    else rs_defer(RS_APPLY, apply, unused);
}

/* An empty message is the entry of a new term. */
static void receive(int from, const void *data, size_t size)
{
    if (from != 1) rs_fail("a message from %d", from);
    rs_put("term", ++disk.last, &disk.term, sizeof(disk.term));
    rs_put("command", disk.last, size > 0 ? data : NULL, size);
    rs_defer(RS_WRITE, end_write, NULL);
}

static void reply_early(const char *command)
{
    receive(1, command, strlen(command) + 1);
    applied = durable = disk.last;
    rs_reply(command, rs_apply(applied, command));
    rs_report();
    save();
}

/* Only the point "crash" does harm. */
static void take_rare_paths(void)
{
    int count = 0;
    for (int i = 0; i < 1000; i++) count += rs_buggify("often-asked");
    if (count > 100) rs_fail("a point fires too often for any progress");

    if (rs_buggify_always("crash")) *null_text = 0;
}

/* A restart must not change which points are enabled. */
static void check_option(void)
{
    bool is_on = rs_buggify_always("option");
    const bool *was_on = (const bool *)rs_get("option", 0, NULL);
    if (was_on != NULL && *was_on != is_on) rs_fail("the option has changed");
    rs_put("option", 0, &is_on, sizeof(is_on));
}

static void request(const char *command, bool is_read)
{
    if (is("null-write")) *null_text = 0;
    if (is("null-string")) applied = (int64_t)strlen(null_text);
    if (is("buggify")) take_rare_paths();
    if (is("exits")) _exit(7);
    if (is("null-call")) null_function();

    bool is_current = durable > 0 && applied == disk.last;
    if (is("replies-early") && !is_read) reply_early(command);
    else if (is_read && is_current) rs_reply(command, rs_read(command));
    else rs_send(1, "propose", disk.term, command, strlen(command) + 1);
}

static void snapshot(void)
{
    if (applied == disk.snapshot_index) return;

    char *text = rs_snapshot();
    if (is("loses-sessions")) memcpy(strrchr(text, '{'), "{}]", 4);
    if (is("changes-value")) *strstr(text, "text") = 'n';
    bool keeps_old = is("stale-snapshot") && disk.snapshot_index > 0;
    if (!keeps_old) rs_put("snapshot", 0, text, strlen(text));
    free(text);
    disk.snapshot_term = *(const int64_t *)rs_get("term", applied, NULL);
    disk.snapshot_index = applied;
    save();
}

static void change(const struct rs_change *request)
{
    rs_reply_change(request, request->node == 2 ? "learner-silent" : "invalid");
}

static void *use_clock(void *unused)
{
    rs_now_ms();
    return unused;
}

static void *sleep_forever(void *unused)
{
    pause();
    return unused;
}

static void fail(void *text)
{
    rs_fail("%s", (const char *)text);
}

/* Timers at random times must fire in order, and not early. */
static void tick(void *argument)
{
    int64_t *due_ms = (int64_t *)argument, delay_ms = rs_random(20, 40);
    if (rs_now_ms() < *due_ms) rs_fail("a timer is early");
    if (delay_ms < 20 || delay_ms > 40) rs_fail("a random number is out of range");

    *due_ms = rs_now_ms() + delay_ms;
    rs_after(delay_ms, tick, due_ms);
}

/* Write to a file of the library's own, until that fails. */
static void write_own_file(void *file)
{
    int fd = *(int *)file;
    if (write(fd, "x", 1) == 1) rs_after(10, write_own_file, file);
    else if (is("fails-after-error")) rs_fail("the library has ignored an error");
    else exit(1);
}

static void open_own_file(const char *dir)
{
    static int fd;
    char path[4096];
    snprintf(path, sizeof(path), "%s/own", dir);
    fd = open(path, O_WRONLY | O_CREAT, 0600);
    write_own_file(&fd);
}

static void start(const struct rs_config *config)
{
    static char text[] = "the timer has fired";
    static int64_t due_ms[2];
    pthread_t thread;
    if (disk.term != 0) rs_fail("a global has survived a restart");
    if (is("thread") && pthread_create(&thread, NULL, use_clock, NULL) == 0)
        pthread_join(thread, NULL);
    if (is("bad-node")) rs_send(config->node_count + 1, "hello", RS_UNKNOWN, "", 0);
    if (is("undeclared")) rs_defer(RS_SNAPSHOT, apply, NULL);
    if (is("bad-snapshot")) rs_restore("[1]", 3);
    if (is("leaves-folder") && (access("README.md", F_OK) != 0 || chdir("/") != 0))
        rs_fail("a restart has kept the working directory");
    if (is("names-process") || is("early-thread"))
        rs_fail("start runs in %s", getpid() == first_pid ? "main's process" : "a fork");
    if (is("fails-after-error") || is("exits-after-error")) open_own_file(config->dir);
    if (is("buggify")) check_option();
    if (is("prints")) puts("this is not JSON");

    int64_t timer = rs_after(100, fail, text);
    if (!is("no-cancel")) rs_cancel(timer);
    tick(&due_ms[0]);
    tick(&due_ms[1]);

    size_t size;
    const void *stored = rs_get("disk", 0, &size);
    if (stored != NULL) memcpy(&disk, stored, size);
    stored = rs_get("snapshot", 0, &size);
    if (stored != NULL && !is("no-restore")) rs_restore(stored, size);

    applied = disk.snapshot_index;
    disk.term++;
    receive(1, NULL, 0);
    save();
}

int main(int argc, char **argv)
{
    static struct rs_adapter adapter;
    if (argc > 1) mode = argv[1];

    pthread_t thread;
    if (is("early-thread")) pthread_create(&thread, NULL, sleep_forever, NULL);
    first_pid = getpid();

    adapter.features =
        "{\"syncs\": true, \"retries\": true, \"checks_applies\": true,"
        " \"defers_writes\": true, \"defers_applies\": true, \"single_changes\": true}";
    adapter.start = start;
    adapter.receive = receive;
    adapter.request = is("no-request") ? NULL : request;
    adapter.state = describe_state;
    adapter.entry = hides("entry") ? NULL : describe_entry;
    adapter.snapshot = snapshot;
    adapter.change = is("no-change") ? NULL : change;
    rs_main(argv, &adapter);
}

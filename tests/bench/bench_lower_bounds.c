/* tests/bench/bench_lower_bounds.c - measures lower bounds: the best that this machine can do with
 * the same rings, doorbells, pipes and disk, but without Raft. */
#include "tests/bench/bench.h"

#include "base/process/spawn.h"
#include "cluster/temporary_files.h"
#include "host/process/cpu_pin.h"
#include "shm/region.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

static const uint64_t RUN_NS = NS_PER_S / 2, DISK_NS = 2 * NS_PER_S;

/* Call step(context) for `duration_ns`, and measure each call. */
static err_t measure(err_t (*step)(void *context), void *context, uint64_t duration_ns,
                     struct figures *figures)
{
    struct samples *samples = samples_new();
    uint64_t started_ns = real_now_ns(), last = started_ns;
    err_t err = ERR_OK;
    while (last - started_ns < duration_ns && err == ERR_OK) {
        err = step(context);
        uint64_t now = real_now_ns();
        samples_add(samples, now - last);
        last = now;
    }
    figures->ops_per_s = (double)samples->count / ((double)(last - started_ns) / 1e9);
    figures->p50_us = samples_percentile(samples, 50);
    figures->p99_us = samples_percentile(samples, 99);
    samples_free(samples);
    return err;
}

/* ---- a user's node without Ringside ---- */

struct bare_node {
    const char *command; /* a shell command that answers each line with one line */
    const char *request; /* the line that it gets, with its newline */
    int to[2], from[2];
};

static int run_node(void *context)
{
    const struct bare_node *node = context;
    dup2(node->to[0], STDIN_FILENO);
    dup2(node->from[1], STDOUT_FILENO);
    process_close_other_fds(NULL, 0);
    execl("/bin/sh", "sh", "-c", node->command, (char *)NULL);
    return EXIT_FAILURE;
}

static err_t ask_node(void *context)
{
    const struct bare_node *node = context;
    if (write(node->to[1], node->request, strlen(node->request)) < 0)
        return err_set(ERR_SYSTEM, "write: %s", strerror(errno));

    char reply[4096];
    size_t length = 0;
    while (length == 0 || reply[length - 1] != '\n') {
        ssize_t got = read(node->from[0], reply + length, sizeof(reply) - length);
        if (got <= 0) return err_set(ERR_SYSTEM, "`%.20s` does not reply", node->command);
        length += (size_t)got;
    }
    return ERR_OK;
}

static err_t measure_round_trips(const char *command, const char *request, struct figures *figures)
{
    struct bare_node node = { .command = command, .request = request };
    if (pipe2(node.to, O_CLOEXEC) != 0 || pipe2(node.from, O_CLOEXEC) != 0)
        /* the first pipe may leak, but the program is about to exit */
        return err_set(ERR_SYSTEM, "pipe: %s", strerror(errno));

    pid_t pid;
    err_t err = process_start("ringside-bench", run_node, &node, &pid);
    close(node.from[1]);
    if (err == ERR_OK) err = measure(ask_node, &node, RUN_NS, figures);

    process_kill(&pid);
    close(node.to[0]); /* open until now, so that a node that has exited causes no SIGPIPE */
    close(node.to[1]);
    close(node.from[0]);
    return err;
}

/* Measure round trips to a node, with both processes on one CPU. On two CPUs, each line would have
 * to wake the other CPU, which can take longer than the node's work. Ringside avoids that cost: in
 * virtual time it also uses one CPU, and in real time it keeps the CPUs awake (shm/doorbell.h). */
static err_t measure_node(const char *command, const char *request, struct figures *figures)
{
    struct cpu_pin pin;
    cpu_pin_open(&pin);
    cpu_pin_update(&pin); /* the node inherits this CPU */

    err_t err = measure_round_trips(command, request, figures);
    cpu_pin_close(&pin);
    return err;
}

err_t bench_pipe_trip(const struct bench *bench, struct figures *figures)
{
    char line[1024] = "";
    CHECK(bench->bytes < sizeof(line));
    memset(line, 'v', bench->bytes);
    line[bench->bytes - 1] = '\n';

    return measure_round_trips("exec cat", line, figures);
}

err_t bench_pipe(const struct bench *bench, struct figures *figures)
{
    UNUSED(bench);
    static const char request[] =
        "{\"src\":\"c130\",\"dest\":\"n1\",\"body\":{\"type\":\"write\",\"msg_id\":11,\"key\":"
        "\"k1\","
        "\"value\":\"vvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvv\"}}\n";
    return measure_node(BENCH_NODE, request, figures);
}

err_t bench_bare_turn(const struct bench *bench, struct figures *figures)
{
    UNUSED(bench);
    static const char tick[] = "{\"src\":\"ringside\",\"dest\":\"n1\","
                               "\"body\":{\"type\":\"tick\",\"ringside\":{\"now_ms\":1}}}\n";
    return measure_node(BENCH_IDLE_NODE, tick, figures);
}

/* ---- rings ---- */

struct ring_test {
    struct region *region;
    uint32_t bytes;
};

static err_t open_region(uint32_t peers, uint64_t ring_bytes, struct region **region)
{
    struct region_config config = { .slots = peers, .ring_bytes = ring_bytes, .name = "bench" };
    return region_create(&config, region);
}

/* Spin for 5 us without touching the ring. Polling it in a tight loop would keep stealing its cache
 * lines from the other process. Real peers don't do that: they read all messages and then do other
 * work. */
static void pause_polling(void)
{
    uint64_t end_ns = real_now_ns() + 5000;
    while (real_now_ns() < end_ns) continue;
}

static int write_forever(void *context)
{
    struct ring_test *test = context;
    struct ring_writer writer;
    struct ring ring = region_ring(test->region, 1, 2);
    uint64_t sequence = 0;
    ring_writer_open(&writer, &ring);
    for (;;) {
        void *record;
        if (ring_claim(&writer, test->bytes, &record) != ERR_OK) {
            pause_polling();
            continue;
        }
        memset(record, 0, test->bytes);
        memcpy(record, &sequence, sizeof(sequence));
        sequence++;
        ring_commit(&writer);
    }
    return 0;
}

err_t bench_ring(const struct bench *bench, struct figures *figures)
{
    struct ring_test test = { .bytes = bench->bytes };
    struct ring_reader reader;
    uint8_t record[1024];
    size_t length;
    err_t err = open_region(2, 65536, &test.region);
    if (err != ERR_OK) return err;
    struct ring ring = region_ring(test.region, 1, 2);
    ring_reader_open(&reader, &ring);
    pid_t pid;
    if ((err = process_start("ringside-bench", write_forever, &test, &pid)) != ERR_OK) goto close;
    while (!ring_pending(&reader)) continue;
    uint64_t started_ns = real_now_ns(), taken = 0, expected = 0, now = started_ns;
    while (now - started_ns < RUN_NS) {
        for (int i = 0; i < 1024; i++) {
            if (ring_read(&reader, record, sizeof(record), &length) != ERR_OK) {
                pause_polling();
                continue;
            }
            uint64_t sequence;
            memcpy(&sequence, record, sizeof(sequence));
            if (sequence != expected++) err = err_set(ERR_CORRUPT, "a message was lost");
            taken++;
        }
        now = real_now_ns();
    }
    process_kill(&pid);
    figures->ops_per_s = (double)taken / ((double)(now - started_ns) / 1e9);
close:
    region_close(test.region);
    return err;
}

/* ---- a request without Raft ---- */

/* A client sends a request to a leader, which waits for a majority of the peers. A leader
 * without followers answers at once, as it does for a lease read. All processes wait at doorbells,
 * as in a real cluster, so they yield their CPU before they sleep. */
enum { LEADER_ID = 1 };

struct participant { /* one of the processes that exchange messages */
    struct region *region;
    /* `self` is the number of this process; the client is `peers` + 1 */
    uint32_t self, peers, bytes;
    struct ring_writer writers[PEER_MAX + 1];
    struct ring_reader readers[PEER_MAX + 1];
};

static void send_record(struct participant *participant, uint32_t to, const uint8_t *record)
{
    void *place;
    if (ring_claim(&participant->writers[to], participant->bytes, &place) != ERR_OK) return;
    memcpy(place, record, participant->bytes);
    ring_commit(&participant->writers[to]);
    doorbell_ring(region_doorbell(participant->region, to), -1);
}

/* Sleep until `count` records matching `wanted` have arrived from participants `first` to `last`.
 * If `wanted` is NULL, count all records. */
static void wait_for_records(struct participant *participant, uint32_t first, uint32_t last,
                             uint32_t count, const uint8_t *wanted, uint8_t *record)
{
    struct doorbell *doorbell = region_doorbell(participant->region, participant->self);
    size_t length;
    for (uint32_t seen = 0;;) {
        doorbell_listen(doorbell);
        for (uint32_t from = first; from <= last; from++)
            while (ring_read(&participant->readers[from], record, participant->bytes, &length) ==
                   ERR_OK)
                if (wanted == NULL || memcmp(record, wanted, participant->bytes) == 0) seen++;
        if (seen >= count) return;
        doorbell_wait(doorbell, TIME_NEVER);
    }
}

static void participant_open(struct participant *participant, uint32_t self)
{
    participant->self = self;
    for (uint32_t other = 1; other <= participant->peers + 1; other++) {
        if (other == self || (self != LEADER_ID && other != LEADER_ID)) continue;
        struct ring in = region_ring(participant->region, other, self),
                    out = region_ring(participant->region, self, other);
        ring_reader_open(&participant->readers[other], &in);
        ring_writer_open(&participant->writers[other], &out);
        /* wait until the reader has opened the ring; otherwise, the first message would be lost */
        while (atomic_load(&out.consumer->incarnation) == 0) sched_yield();
    }
}

static int lead_forever(void *context)
{
    struct participant *participant = context;
    uint32_t client = participant->peers + 1;
    uint8_t request[1024], reply[1024];
    participant_open(participant, LEADER_ID);
    for (;;) {
        wait_for_records(participant, client, client, 1, NULL, request);
        for (uint32_t id = 2; id <= participant->peers; id++) send_record(participant, id, request);
        wait_for_records(participant, 2, participant->peers, participant->peers / 2, request,
                         reply);
        send_record(participant, client, request);
    }
    return 0;
}

static int follow_forever(void *context)
{
    struct participant *participant = context;
    uint8_t record[1024];
    participant_open(participant, participant->self);
    for (;;) {
        wait_for_records(participant, LEADER_ID, LEADER_ID, 1, NULL, record);
        send_record(participant, LEADER_ID, record);
    }
    return 0;
}

static err_t ask_leader(void *context)
{
    struct participant *participant = context;
    uint8_t request[1024] = { 0 }, reply[1024];
    uint64_t now_ns = real_now_ns();
    memcpy(request, &now_ns, sizeof(now_ns));
    send_record(participant, LEADER_ID, request);
    wait_for_records(participant, LEADER_ID, LEADER_ID, 1, request, reply);
    return ERR_OK;
}

err_t bench_request(const struct bench *bench, struct figures *figures)
{
    struct participant participant = { .peers = bench->peers, .bytes = bench->bytes };
    pid_t pids[PEER_MAX + 1] = { 0 };
    err_t err = open_region(bench->peers + 1, 65536, &participant.region);
    if (err != ERR_OK) return err;
    for (uint32_t id = 1; id <= bench->peers && err == ERR_OK; id++) {
        participant.self = id;
        err = process_start("ringside-bench", id == LEADER_ID ? lead_forever : follow_forever,
                            &participant, &pids[id]);
    }
    if (err == ERR_OK) {
        participant_open(&participant, bench->peers + 1);
        err = measure(ask_leader, &participant, RUN_NS, figures);
    }
    for (uint32_t id = 1; id <= bench->peers; id++) process_kill(&pids[id]);
    region_close(participant.region);
    return err;
}

/* ---- disks: files in the current directory, like those of the `disk` benchmarks ---- */

enum { FILE_BYTES = 16 << 20, BLOCK_BYTES = 4096 };

struct file_test {
    int fd;
    off_t offset;
    struct figures figures;
};

/* Write the next block of a preallocated file. */
static err_t write_block(void *context)
{
    static const uint8_t block[BLOCK_BYTES] = { 1 };
    struct file_test *test = context;
    struct iovec part = { (void *)(uintptr_t)block, sizeof(block) };
    if (pwritev2(test->fd, &part, 1, test->offset, RWF_DSYNC) != (ssize_t)sizeof(block))
        return err_set(ERR_SYSTEM, "cannot write to a file: %s", strerror(errno));
    test->offset = (test->offset + BLOCK_BYTES) % FILE_BYTES;
    return ERR_OK;
}

static int write_blocks(void *context)
{
    struct file_test *test = context;
    return (int)measure(write_block, test, DISK_NS, &test->figures);
}

static err_t open_file(struct file_test *test)
{
    static uint8_t zeros[FILE_BYTES]; /* if it were const, it would be part of the program file */
    test->fd = unnamed_file_open(".", 0);
    if (test->fd >= 0 && write(test->fd, zeros, sizeof(zeros)) == (ssize_t)sizeof(zeros) &&
        fsync(test->fd) == 0)
        return ERR_OK;
    return err_set(ERR_SYSTEM, "cannot create a file in the current directory: %s",
                   strerror(errno));
}

err_t bench_sync_write(const struct bench *bench, struct figures *figures)
{
    struct file_test *tests = bench_alloc_shared(bench->peers * sizeof(*tests));
    pid_t pids[PEER_MAX] = { 0 };
    err_t err = ERR_OK;
    for (uint32_t i = 0; i < bench->peers && err == ERR_OK; i++) err = open_file(&tests[i]);
    for (uint32_t i = 0; i < bench->peers && err == ERR_OK; i++)
        err = process_start("ringside-bench", write_blocks, &tests[i], &pids[i]);
    for (uint32_t i = 0; i < bench->peers; i++) {
        int status = 0;
        while (pids[i] > 0 && waitpid(pids[i], &status, 0) < 0 && errno == EINTR) continue;
        if (status != 0 && err == ERR_OK) err = err_set(ERR_STORAGE, "a write failed");
        figures->ops_per_s += tests[i].figures.ops_per_s / bench->peers;
        figures->p50_us += tests[i].figures.p50_us / bench->peers;
        figures->p99_us += tests[i].figures.p99_us / bench->peers;
        if (tests[i].fd > 0) close(tests[i].fd);
    }
    munmap(tests, bench->peers * sizeof(*tests));
    return err;
}

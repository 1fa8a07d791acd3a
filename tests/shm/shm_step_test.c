/* tests/shm/shm_step_test.c - kills a process after each instruction of every operation on shared
 * memory. Other processes must see the old state or the new one, and a restart must work. Each
 * operation also has a broken variant with a typical mistake, which the same check must catch. */
#include "shm/clock.h"
#include "shm/doorbell.h"
#include "shm/ring.h"
#include "shm/trace.h"
#include "tests/harness/group.h"
#include "tests/harness/single_step.h"
#include "tests/harness/sizes.h"
#include "tests/harness/skip.h"
#include <fcntl.h>
#include <linux/futex.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { CAPACITY = 256, BYTES = 24, WORDS = 12 }; /* few enough to test every instruction */

struct world { /* the memory that the killed process shares with the test */
    struct ring_producer producer;
    struct ring_consumer consumer;
    _Alignas(8) uint8_t data[RING_DATA_BYTES(CAPACITY)];
    struct doorbell doorbell;
    struct trace trace;
    uint64_t latch[2 + 2 * WORDS];
};
static struct world *world;
static struct latch *latch; /* the latch in `world` */
static struct ring ring;
static struct ring_writer writer;
static struct ring_reader reader;
static uint64_t start; /* the position at which the ring starts */
static uint64_t absent, whole;
static pid_t sleeper;

static void put(struct ring_writer *to, int letter)
{
    void *record;
    if (ring_claim(to, BYTES, &record) != ERR_OK) return;
    memset(record, letter, BYTES);
    ring_commit(to);
}

/* Return the letter of the next record, 0 if there is none, or -1 if it is incomplete. */
static int take(struct ring_reader *from)
{
    uint8_t bytes[CAPACITY];
    size_t length = 0;
    err_t err = ring_read(from, bytes, sizeof(bytes), &length);
    if (err == ERR_EMPTY) return 0;
    if (err != ERR_OK) return -1;
    if (length != BYTES) return -1;
    for (size_t i = 1; i < length; i++)
        if (bytes[i] != bytes[0]) return -1;
    return bytes[0] == 0 ? -1 : bytes[0];
}

static void ring_prepare(void *context)
{
    UNUSED(context);
    memset(world, 0, sizeof(*world));
    atomic_store(&world->producer.tail, start);
    atomic_store(&world->consumer.head, start);
    atomic_store(&world->doorbell.state, DOORBELL_SLEEPING);
    ring = (struct ring){ &world->producer, &world->consumer, world->data, CAPACITY };
    ring_writer_open(&writer, &ring);
    ring_reader_open(&reader, &ring);
    put(&writer, 'a');
}

static void put_and_ring(void *context)
{
    UNUSED(context);
    put(&writer, 'b');
    doorbell_ring(&world->doorbell, -1);
}

static void restart_and_put(void *context)
{
    ring_writer_open(&writer, &ring);
    put_and_ring(context);
}

/* Execute some instructions that have no effect. This widens the race window in a broken variant,
 * so that the test hits it even if it tries only every n-th instruction. */
static void linger(void)
{
    for (volatile int i = 0; i < 250; i++) continue;
}

static void put_published_early(void *context)
{
    void *record;
    UNUSED(context);
    if (ring_claim(&writer, BYTES, &record) != ERR_OK) return;
    ring_commit(&writer);
    linger();
    memset(record, 'b', BYTES);
}

static void empty_prepare(void *context)
{
    ring_prepare(context);
    take(&reader);
}

/* Check that the record written by put_and_ring is complete or absent, and that the producer can
 * restart. */
static bool only_put_holds(void *context)
{
    struct ring_writer again;
    UNUSED(context);
    int second = take(&reader);
    if (second != 0 && second != 'b') return false;
    if (second == 0) absent++;
    if (second == 'b') whole++;
    /* ringing never changes the doorbell's state (B1) */
    if (atomic_load(&world->doorbell.state) != DOORBELL_SLEEPING) return false;
    ring_writer_open(&again, &ring);
    put(&again, 'c');
    if (take(&reader) != 'c') return false;
    if (take(&reader) != 0) return false;
    return atomic_load(&world->consumer.corrupt) == 0;
}

static bool put_holds(void *context)
{
    return take(&reader) == 'a' && only_put_holds(context);
}

static void read_prepare(void *context)
{
    ring_prepare(context);
    put(&writer, 'b');
}

static void read_one(void)
{
    uint8_t bytes[CAPACITY];
    size_t length;
    ring_read(&reader, bytes, sizeof(bytes), &length);
}

static void read_both(void *context)
{
    UNUSED(context);
    read_one();
    read_one();
}

static void reopen_and_read(void *context)
{
    UNUSED(context);
    ring_reader_open(&reader, &ring);
    read_one();
}

/* A broken read: it releases the record's space before it copies the bytes. */
static void read_half(void *context)
{
    UNUSED(context);
    atomic_store(&world->consumer.head, atomic_load(&world->consumer.head) + BYTES);
    linger();
    atomic_store(&world->consumer.head, atomic_load(&world->producer.tail));
}

static bool read_holds(void *context)
{
    UNUSED(context);
    uint64_t head = atomic_load(&world->consumer.head);
    struct ring_reader survivor = { .ring = ring, .head = head, .cached_tail = head };
    struct ring_reader again;
    if (head == start) absent++;
    if (head == atomic_load(&world->producer.tail)) whole++;
    for (int i = 0; i < CAPACITY / BYTES; i++) put(&writer, 'f');
    /* a full ring must refuse records (R1) */
    if (atomic_load(&world->producer.refused) == 0) return false;
    for (int got = 'a'; got != 0;) {
        got = take(&survivor); /* a restarted reader gets all records that were not released */
        if (got == -1) return false;
    }
    put(&writer, 'g');
    ring_reader_open(&again, &ring);
    if (take(&again) != 0) return false; /* a reopened ring starts empty (R5) */
    put(&writer, 'c');
    if (take(&again) != 'c') return false;
    return atomic_load(&world->consumer.corrupt) == 0;
}

static void page_fill(uint64_t *page, uint64_t word)
{
    for (size_t i = 0; i < WORDS; i++) page[i] = word;
}

static void latch_prepare(void *context)
{
    uint64_t page[WORDS];
    UNUSED(context);
    memset(latch, 0, latch_bytes(WORDS));
    page_fill(page, 1);
    latch_write(latch, page, WORDS);
}

static void latch_publish(void *context)
{
    uint64_t page[WORDS];
    UNUSED(context);
    page_fill(page, 2);
    latch_write(latch, page, WORDS);
}

/* A broken way to write a latch: there is only one copy of the page, and it is changed in place. */
static void latch_in_place(void *context)
{
    _Atomic uint64_t *copy = latch->copy + (latch_version(latch) & 1) * WORDS;
    UNUSED(context);
    for (size_t i = 0; i < WORDS; i++) {
        atomic_store(&copy[i], 2);
        if (i == 0) linger();
    }
}

/* Return the word that fills the page, or 0 if the page is inconsistent or unreadable. */
static uint64_t page_word(void)
{
    uint64_t page[WORDS];
    if (!latch_read(latch, page, WORDS, NULL)) return 0;
    for (size_t i = 1; i < WORDS; i++)
        if (page[i] != page[0]) return 0;
    return page[0];
}

static bool latch_holds(void *context)
{
    uint64_t page[WORDS];
    UNUSED(context);
    uint64_t word = page_word();
    if (word != 1 && word != 2) return false;
    if (word == 1) absent++;
    if (word == 2) whole++;
    page_fill(page, 3);
    latch_write(latch, page, WORDS);
    return page_word() == 3;
}

static void clock_prepare(void *context)
{
    UNUSED(context);
    memset(latch, 0, latch_bytes(CLOCK_WORDS));
    clock_start(latch, 1000, PPM);
}

static void clock_faster(void *context)
{
    UNUSED(context);
    clock_set_rate(latch, 2000, 2 * PPM);
}

static bool clock_holds(void *context)
{
    struct clock_state state;
    UNUSED(context);
    if (!clock_read(latch, &state)) return false;
    if (clock_time_at(&state, 2000) != 1000) return false;
    if (state.rate_ppm == PPM) absent++;
    if (state.rate_ppm == 2 * PPM) whole++;
    clock_set_rate(latch, 3000, 0);
    if (!clock_read(latch, &state)) return false;
    return clock_time_at(&state, 9000) == 2000 || clock_time_at(&state, 9000) == 3000;
}

static struct trace_event trace_of(uint64_t number)
{
    return (struct trace_event){ .time_ns = number, .term = number, .a = number, .d = number };
}

static void trace_fill(uint64_t events)
{
    atomic_store(&world->trace.last, 0);
    for (uint64_t i = 1; i <= events; i++) {
        struct trace_event event = trace_of(i);
        trace_write_at(&world->trace, &event, i);
    }
}

static void trace_prepare(void *context)
{
    UNUSED(context);
    trace_fill(TRACE_EVENTS + 1); /* fill the trace, so that the next event overwrites an old one */
}

static void trace_append(void *context)
{
    struct trace_event event = trace_of(TRACE_EVENTS + 2);
    UNUSED(context);
    trace_write_at(&world->trace, &event, 0);
}

static void trace_counted_early(void *context)
{
    struct trace_event event = trace_of(TRACE_EVENTS + 2);
    struct trace_slot *slot = &world->trace.events[(TRACE_EVENTS + 2) % TRACE_EVENTS];
    UNUSED(context);
    atomic_store(&slot->sequence, TRACE_EVENTS + 2);
    atomic_store(&world->trace.last, TRACE_EVENTS + 2);
    linger();
    for (size_t i = 0; i < sizeof(event) / sizeof(uint64_t); i++) {
        uint64_t word;
        memcpy(&word, (const uint8_t *)&event + i * sizeof(word), sizeof(word));
        atomic_store(&slot->words[i], word);
    }
}

/* Check that every event is complete. Return the last one, or 0. */
static uint64_t trace_walk(struct trace_reader *follower)
{
    uint64_t last = 0;
    struct trace_event event;
    while (trace_read(follower, &event)) {
        uint64_t number = follower->next - 1;
        struct trace_event expected = trace_of(number);
        if (memcmp(&event, &expected, sizeof(event)) != 0) return 0;
        last = number;
    }
    return last;
}

static bool trace_holds(void *context)
{
    struct trace_reader follower;
    /* the reader's next event is being overwritten */
    struct trace_reader slow = { .trace = &world->trace, .next = 2 };
    UNUSED(context);
    trace_reader_open(&follower, &world->trace, true);
    uint64_t last = trace_walk(&follower);
    if (follower.missed != 0) return false;
    if (trace_walk(&slow) != last) return false;
    /* the reader may miss the overwritten event and the next one */
    if (slow.missed > 2) return false;
    if (last != TRACE_EVENTS + 1 && last != TRACE_EVENTS + 2) return false;
    if (last == TRACE_EVENTS + 1) absent++;
    if (last == TRACE_EVENTS + 2) whole++;
    struct trace_event next = trace_of(last + 1);
    trace_write(&world->trace, &next);
    return trace_walk(&follower) == last + 1; /* numbering continues after a restart (T3) */
}

/* Sleep until the doorbell rings. Exit with status 0 if a record arrived, or 1 if the sleep timed
 * out. */
[[noreturn]] static void sleep_until_rung(void)
{
    for (;;) {
        doorbell_listen(&world->doorbell);
        if (ring_pending(&reader)) _exit(0);
        doorbell_wait(&world->doorbell, TIME_NEVER);
        if (atomic_load(&world->doorbell.timeouts) > 0) _exit(1);
    }
}

static bool is_asleep(pid_t pid)
{
    char path[64], line[512];
    snprintf(path, sizeof(path), "/proc/%d/stat", (int)pid);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    CHECK(fd >= 0);
    ssize_t got = read(fd, line, sizeof(line) - 1);
    CHECK(got > 0);
    close(fd);
    line[got] = '\0';
    const char *state = strrchr(line, ')');
    return state != NULL && state[2] == 'S';
}

static void doorbell_prepare(void *context)
{
    ring_prepare(context);
    take(&reader);
    atomic_store(&world->doorbell.state, DOORBELL_AWAKE);
    sleeper = fork();
    CHECK(sleeper >= 0);
    if (sleeper == 0) sleep_until_rung();
    while (atomic_load(&world->doorbell.state) != DOORBELL_SLEEPING || !is_asleep(sleeper))
        usleep(10);
}

/* A broken way to ring the doorbell: the process itself clears the doorbell's state. If it dies
 * before it wakes the sleeper, no other process will. */
static void put_and_ring_cleared(void *context)
{
    UNUSED(context);
    put(&writer, 'b');
    uint32_t state = atomic_exchange(&world->doorbell.state, DOORBELL_AWAKE);
    linger();
    atomic_fetch_add(&world->doorbell.calls, 1);
    if (state == DOORBELL_SLEEPING)
        syscall(SYS_futex, &world->doorbell.calls, FUTEX_WAKE, 1, NULL, NULL, 0);
}

static bool doorbell_holds(void *context)
{
    int status;
    UNUSED(context);
    if (ring_pending(&reader)) whole++;
    else absent++;
    ring_writer_open(&writer, &ring);
    put(&writer, 'c'); /* now send a record correctly */
    doorbell_ring(&world->doorbell, -1);
    pid_t got = waitpid(sleeper, &status, 0);
    CHECK(got == sleeper);
    return WIFEXITED(status) && WEXITSTATUS(status) == 0;
}

/* The usual function retries if the kernel's clock ticks meanwhile. Under single-stepping, that is
 * so frequent that most kills would hit its loop. */
int clock_gettime(clockid_t clock, struct timespec *time)
{
    return (int)syscall(SYS_clock_gettime, clock, time);
}

static void go_to_sleep(void *context)
{
    UNUSED(context);
    doorbell_listen(&world->doorbell);
    if (!ring_pending(&reader)) doorbell_wait(&world->doorbell, 0);
}

static void sleep_prepare(void *context)
{
    ring_prepare(context);
    take(&reader);
    /* call all functions once, so that the dynamic linker does not run during single-stepping */
    go_to_sleep(context);
}

/* Check that ringing a dead process's doorbell does not block, and that the process can sleep and
 * wake after a restart. */
static bool sleep_holds(void *context)
{
    UNUSED(context);
    uint32_t state = atomic_load(&world->doorbell.state);
    if (state != DOORBELL_AWAKE && state != DOORBELL_SLEEPING) return false;
    if (state == DOORBELL_AWAKE) whole++;
    else absent++;
    put(&writer, 'b');
    doorbell_ring(&world->doorbell, -1);
    ring_reader_open(&reader, &ring);
    doorbell_listen(&world->doorbell);
    if (ring_pending(&reader)) return false;
    put(&writer, 'c');
    doorbell_ring(&world->doorbell, -1);
    doorbell_wait(&world->doorbell, TIME_NEVER);
    return take(&reader) == 'c' && atomic_load(&world->doorbell.state) == DOORBELL_AWAKE;
}

static const struct row {
    const char *name;
    uint64_t start;
    void (*prepare)(void *);
    void (*operate)(void *);
    bool (*check)(void *);
    bool wrong; /* true for a broken variant, which the check must catch */
} rows[] = {
    { "write a record and ring the doorbell", 0, ring_prepare, put_and_ring, put_holds, false },
    { "write a record across the end of the ring", 200, ring_prepare, put_and_ring, put_holds,
      false },
    { "write a record at the start of an empty ring", 200, empty_prepare, put_and_ring,
      only_put_holds, false },
    { "write a record as the 64-bit position wraps", UINT64_MAX - 39, ring_prepare, put_and_ring,
      put_holds, false },
    { "restart a producer and write a record", 8, ring_prepare, restart_and_put, put_holds, false },
    { "broken: the tail is published before the record is written", 0, ring_prepare,
      put_published_early, put_holds, true },
    { "read", 0, read_prepare, read_both, read_holds, false },
    { "read a record across the end of the ring", 200, read_prepare, read_both, read_holds, false },
    { "restart a consumer and read a record", 0, read_prepare, reopen_and_read, read_holds, false },
    { "broken: a record's space is released before it is copied", 0, read_prepare, read_half,
      read_holds, true },
    { "write a latch", 0, latch_prepare, latch_publish, latch_holds, false },
    { "broken: a latch has only one copy of its page", 0, latch_prepare, latch_in_place,
      latch_holds, true },
    { "change the clock", 0, clock_prepare, clock_faster, clock_holds, false },
    { "append to a trace", 0, trace_prepare, trace_append, trace_holds, false },
    { "broken: an event is counted before it is written", 0, trace_prepare, trace_counted_early,
      trace_holds, true },
    { "wake a sleeper", 0, doorbell_prepare, put_and_ring, doorbell_holds, false },
    { "broken: a process clears another process's doorbell", 0, doorbell_prepare,
      put_and_ring_cleared, doorbell_holds, true },
    { "go to sleep", 0, sleep_prepare, go_to_sleep, sleep_holds, false },
};

static void kill_is_checked_at_every_instruction(void **state)
{
    const struct row *row = *state;
    if (!single_step_is_possible()) skip_for_feature("ptrace");
    start = row->start;
    absent = whole = 0;
    struct single_step_case step = { row->prepare, row->operate, row->check, NULL, 2 };
    struct single_step_report report = single_step_each(&step);
    assert_true(report.instructions > 0);
    if (report.violated && !row->wrong)
        print_error("a kill after %llu of %llu instructions violates an invariant\n",
                    (unsigned long long)report.violated_at,
                    (unsigned long long)report.instructions);
    assert_int_equal(report.violated, row->wrong);
    if (row->wrong) return;
    print_message(
        "killed at %llu of %llu instructions: %llu times with the old state, %llu with the new\n",
        (unsigned long long)report.kills, (unsigned long long)report.instructions,
        (unsigned long long)absent, (unsigned long long)whole);
    assert_true(absent > 0);
    assert_true(whole > 0);
}

int main(void)
{
    world = mmap(NULL, sizeof(*world), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    CHECK(world != MAP_FAILED);
    latch = (struct latch *)(void *)world->latch;
    CHECK(latch_bytes(WORDS) == sizeof(world->latch));
    GROUP_ROWS(rows, name, kill_is_checked_at_every_instruction);

    TESTS_IN(SHORT_RUN, "write a record and ring the doorbell", "broken: the tail *",
             "write a latch", "read");
    TESTS_IN(LONG_RUN, "*");
    return group_run("shared memory after a kill at each instruction");
}

/* tests/bench/libraft/peer.c - ringside-bench-libraft FD ID: a peer of libraft on libuv. FD is a
 * file with a struct libraft_run, and ID is 1, 2 or 3. The peer runs until it is killed.
 *
 * This favors libraft in two ways: the client is inside the leader, and the state machine stores
 * nothing. Each command begins with the time at which the client has proposed it. */
#include "base/base.h"
#include "tests/bench/libraft/run.h"

#include <raft.h>
#include <raft/uv.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

/* With the default of 1,024, snapshots would take most of the time, and the leader would delete
 * entries that the followers still need. */
enum { ENTRIES_PER_SNAPSHOT = 100000 };
enum { BATCH_MAX = 1024 };

static struct {
    struct libraft_run *run;
    struct raft raft;
    uint32_t outstanding;
    uint64_t began_ns; /* the time of this peer's first proposal, or 0 */
} peer;

static void must_succeed(const char *step, int error)
{
    if (error == 0) return;

    fprintf(stderr, "libraft: %s: %s\n", step, raft_strerror(error));
    exit(EXIT_FAILURE);
}

/* ---- the client ---- */

/* An error means that the leader was replaced, so the figures would include an election. */
static void on_applied(struct raft_apply *request, int error, void *result)
{
    UNUSED(result);
    must_succeed("a command has failed", error);
    free(request);
}

static void propose_batch(void)
{
    uint64_t now_ns = real_now_ns();
    struct raft_buffer commands[BATCH_MAX];
    for (uint32_t i = 0; i < peer.run->batch; i++) {
        commands[i] = (struct raft_buffer){ raft_calloc(1, peer.run->bytes), peer.run->bytes };
        CHECK_ALLOCATED(commands[i].base);
        memcpy(commands[i].base, &now_ns, sizeof(now_ns));
    }

    raft_index last_index = raft_last_index(&peer.raft);
    struct raft_apply *request = xcalloc(1, sizeof(*request));
    must_succeed("raft_apply",
                 raft_apply(&peer.raft, request, commands, peer.run->batch, on_applied));
    peer.outstanding += peer.run->batch;
    if (peer.began_ns == 0) peer.began_ns = now_ns;

    /* Version 0.22 appends only the first command of a batch, so there is nothing to measure. */
    bool is_whole = raft_last_index(&peer.raft) == last_index + peer.run->batch;
    if (!is_whole) atomic_store(&peer.run->is_finished, true);
}

/* libuv calls this before the loop sleeps. */
static void propose_commands(uv_prepare_t *handle)
{
    UNUSED(handle);
    if (raft_state(&peer.raft) != RAFT_LEADER || atomic_load(&peer.run->is_finished)) return;

    while (peer.outstanding + peer.run->batch <= peer.run->outstanding) propose_batch();
}

static void note_commit(uint64_t proposed_ns)
{
    struct libraft_run *run = peer.run;
    uint64_t now_ns = real_now_ns(), elapsed_ns = now_ns - peer.began_ns;
    peer.outstanding--;

    if (elapsed_ns >= run->warm_up_ns + run->measured_ns) atomic_store(&run->is_finished, true);
    else if (elapsed_ns >= run->warm_up_ns) samples_add(&run->samples, now_ns - proposed_ns);
}

/* ---- the state machine ---- */

static int apply(struct raft_fsm *machine, const struct raft_buffer *command, void **result)
{
    UNUSED(machine);
    uint64_t proposed_ns;
    memcpy(&proposed_ns, command->base, sizeof(proposed_ns));
    if (peer.outstanding > 0) note_commit(proposed_ns);

    *result = NULL;
    return 0;
}

static int take_snapshot(struct raft_fsm *machine, struct raft_buffer *buffers[], unsigned *count)
{
    UNUSED(machine);
    *count = 1;
    *buffers = raft_malloc(sizeof(**buffers));
    CHECK_ALLOCATED(*buffers);

    **buffers = (struct raft_buffer){ raft_calloc(1, sizeof(uint64_t)), sizeof(uint64_t) };
    CHECK_ALLOCATED((*buffers)->base);
    return 0;
}

static int restore(struct raft_fsm *machine, struct raft_buffer *snapshot)
{
    UNUSED(machine);
    raft_free(snapshot->base);
    return 0;
}

/* ---- the peer ---- */

static void bootstrap(void)
{
    struct raft_configuration voters;
    raft_configuration_init(&voters);
    for (unsigned id = 1; id <= LIBRAFT_PEERS; id++) {
        const char *address = peer.run->peers[id - 1].address;
        must_succeed("add a voter", raft_configuration_add(&voters, id, address, RAFT_VOTER));
    }

    must_succeed("raft_bootstrap", raft_bootstrap(&peer.raft, &voters));
    raft_configuration_close(&voters);
}

static void start(unsigned id, uv_loop_t *loop)
{
    static struct raft_io io;
    static struct raft_uv_transport transport;
    static struct raft_fsm machine = {
        .version = 1, .apply = apply, .snapshot = take_snapshot, .restore = restore
    };
#ifdef RAFT_VERSION_NUMBER /* version 0.15 has neither this macro nor this field */
    transport.version = 1;
#endif

    const char *directory = peer.run->peers[id - 1].directory;
    const char *address = peer.run->peers[id - 1].address;
    must_succeed("raft_uv_tcp_init", raft_uv_tcp_init(&transport, loop));
    must_succeed("raft_uv_init", raft_uv_init(&io, loop, directory, &transport));
    raft_uv_set_connect_retry_delay(&io, 50); /* the other peers may not listen yet */
    must_succeed("raft_init", raft_init(&peer.raft, &io, &machine, id, address));
    bootstrap();

    raft_set_snapshot_threshold(&peer.raft, ENTRIES_PER_SNAPSHOT);
    raft_set_snapshot_trailing(&peer.raft, ENTRIES_PER_SNAPSHOT);
    must_succeed("raft_start", raft_start(&peer.raft));
}

int main(int argc, char **argv)
{
    CHECK(argc == 3);
    peer.run = mmap(NULL, sizeof(*peer.run), PROT_READ | PROT_WRITE, MAP_SHARED, atoi(argv[1]), 0);
    CHECK(peer.run != MAP_FAILED && peer.run->batch <= BATCH_MAX);
    signal(SIGPIPE, SIG_IGN);

    uv_loop_t *loop = uv_default_loop();
    start((unsigned)atoi(argv[2]), loop);

    uv_prepare_t before_sleep;
    CHECK(uv_prepare_init(loop, &before_sleep) == 0);
    CHECK(uv_prepare_start(&before_sleep, propose_commands) == 0);
    return uv_run(loop, UV_RUN_DEFAULT);
}

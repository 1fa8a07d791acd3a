/* tests/bench/bench_libraft.c - measures commits in another Raft: three peers of Debian's libraft,
 * which talk over TCP on the loopback interface. libraft/peer.c is their program. */
#include "tests/bench/bench.h"

#include "base/process/janitor.h"
#include "base/process/spawn.h"
#include "host/shared/node_files.h"
#include "tests/bench/libraft/run.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define PEER_PROGRAM "ringside-bench-libraft"
static const uint64_t TIMEOUT_NS = 60 * NS_PER_S;

bool bench_has_libraft(void)
{
    char program[PATH_MAX];
    bench_find_program(PEER_PROGRAM, program, sizeof(program));
    return access(program, X_OK) == 0;
}

/* Return a socket that occupies an unused port, or -1. Close it before libraft binds that port. */
static int reserve_address(char *text, size_t bytes)
{
    struct sockaddr_in address = { .sin_family = AF_INET,
                                   .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
    socklen_t length = sizeof(address);
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0) return -1;

    if (bind(fd, (struct sockaddr *)&address, length) != 0 ||
        getsockname(fd, (struct sockaddr *)&address, &length) != 0) {
        close(fd);
        return -1;
    }
    snprintf(text, bytes, "127.0.0.1:%u", ntohs(address.sin_port));
    return fd;
}

/* Give each peer an address, and a directory in `root`. */
static err_t prepare_peers(struct libraft_run *run, const char *root)
{
    int sockets[LIBRAFT_PEERS];
    err_t err = ERR_OK;
    for (size_t i = 0; i < LIBRAFT_PEERS; i++) {
        snprintf(run->peers[i].directory, PATH_MAX, "%s/%zu", root, i + 1);
        sockets[i] = reserve_address(run->peers[i].address, sizeof(run->peers[i].address));
        if (sockets[i] < 0 || mkdir(run->peers[i].directory, 0700) != 0)
            err = err_set(ERR_SYSTEM, "cannot prepare peer %zu: %s", i + 1, strerror(errno));
    }

    for (size_t i = 0; i < LIBRAFT_PEERS; i++)
        if (sockets[i] >= 0) close(sockets[i]);
    return err;
}

/* Return the peer's pid, or 0 if it cannot be started. */
static pid_t start_peer(int run_fd, size_t id)
{
    char program[PATH_MAX], fd_text[16], id_text[16];
    bench_find_program(PEER_PROGRAM, program, sizeof(program));
    snprintf(fd_text, sizeof(fd_text), "%d", run_fd);
    snprintf(id_text, sizeof(id_text), "%zu", id);

    pid_t pid = process_fork();
    if (pid != 0) return MAX_OF(pid, 0);
    execl(program, program, fd_text, id_text, (char *)NULL);
    _exit(EXIT_FAILURE);
}

static err_t wait_until_finished(const struct libraft_run *run, pid_t *pids)
{
    uint64_t end_ns = real_now_ns() + TIMEOUT_NS;
    while (!atomic_load(&run->is_finished)) {
        for (size_t i = 0; i < LIBRAFT_PEERS; i++) {
            if (pids[i] != 0 && waitpid(pids[i], NULL, WNOHANG) == pids[i]) pids[i] = 0;
            if (pids[i] == 0) return err_set(ERR_SYSTEM, "peer %zu is not running", i + 1);
        }
        if (real_now_ns() > end_ns) return err_set(ERR_TIMEOUT, "no result within 60 s");
        usleep(50000);
    }
    return ERR_OK;
}

static err_t run_peers(struct libraft_run *run, int run_fd, const char *root)
{
    err_t err = prepare_peers(run, root);
    if (err != ERR_OK) return err;

    pid_t pids[LIBRAFT_PEERS];
    for (size_t i = 0; i < LIBRAFT_PEERS; i++) pids[i] = start_peer(run_fd, i + 1);
    err = wait_until_finished(run, pids);
    for (size_t i = 0; i < LIBRAFT_PEERS; i++) process_kill(&pids[i]);
    return err;
}

static void delete_root(const void *root, bool keeps_files)
{
    UNUSED(keeps_files);
    node_files_delete(root);
}

/* libraft syncs every write, so only a file system in memory can spare it the disk. */
static err_t run_in_directory(struct libraft_run *run, int run_fd, bool is_on_disk)
{
    char root[64];
    snprintf(root, sizeof(root), "%s/ringside-libraft-XXXXXX", is_on_disk ? "." : "/dev/shm");
    if (mkdtemp(root) == NULL) return err_set(ERR_STORAGE, "%s: %s", root, strerror(errno));

    struct janitor janitor;
    struct janitor_task task = { "bench-janitor", delete_root, root, .kept_fd = -1 };
    err_t err = janitor_start(&task, &janitor);
    if (err != ERR_OK) {
        node_files_delete(root);
        return err;
    }

    err = run_peers(run, run_fd, root);
    janitor_wait(&janitor, TIMEOUT_NS);
    return err;
}

err_t bench_libraft(const struct bench *bench, struct figures *figures)
{
    struct libraft_run *run;
    int fd = memfd_create("libraft-run", 0); /* the descriptor stays open across exec */
    CHECK(fd >= 0 && ftruncate(fd, sizeof(*run)) == 0);
    run = mmap(NULL, sizeof(*run), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    CHECK(run != MAP_FAILED);

    run->bytes = bench->bytes;
    run->outstanding = bench->outstanding;
    run->batch = MAX_OF(bench->batch, 1u);
    run->warm_up_ns = WARM_UP_NS;
    run->measured_ns = MEASURED_NS;
    err_t err = run_in_directory(run, fd, bench->durability == SURVIVES_POWER_CUT);

    figures->ops_per_s = (double)run->samples.count * NS_PER_S / MEASURED_NS;
    figures->p50_us = samples_percentile(&run->samples, 50);
    figures->p99_us = samples_percentile(&run->samples, 99);
    munmap(run, sizeof(*run));
    close(fd);
    return err;
}

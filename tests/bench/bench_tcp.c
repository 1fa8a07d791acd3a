/* tests/bench/bench_tcp.c - measures TCP round trips between two processes, on the loopback
 * interface or in the networks of two servers. */
#include "tests/bench/bench.h"

#include "base/process/spawn.h"
#include "host/server/namespaces.h"
#include "host/server/packet_switch.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

enum { ECHO_PEER = 1, CALLING_PEER, MESSAGE_BYTES = 64 };
static const uint64_t DURATION_NS = NS_PER_S / 2;

struct tcp_run {           /* in shared memory */
    struct region *region; /* NULL for loopback */
    int switch_sockets[2];
    _Atomic in_port_t port; /* 0 until the echo listens */
    struct samples *samples;
    char error[256];
};

static int run_switch(void *context)
{
    const struct tcp_run *run = context;
    packet_switch_run(run->region, run->switch_sockets[0]);
}

static struct sockaddr_in echo_address(const struct tcp_run *run)
{
    uint32_t host = run->region != NULL ? SERVER_NETWORK + ECHO_PEER : INADDR_LOOPBACK;
    return (struct sockaddr_in){ AF_INET, run->port, .sin_addr = { htonl(host) } };
}

[[noreturn]] static void fail(struct tcp_run *run, const char *error)
{
    snprintf(run->error, sizeof(run->error), "%s", error);
    _exit(1);
}

static int open_socket(struct tcp_run *run, uint32_t peer)
{
    if (run->region != NULL && packet_switch_join(run->switch_sockets[1], peer, 1) != ERR_OK)
        fail(run, err_context());
    return socket(AF_INET, SOCK_STREAM, 0);
}

static int run_echo(void *context)
{
    struct tcp_run *run = context;
    int listener = open_socket(run, ECHO_PEER);
    struct sockaddr_in address = echo_address(run);
    socklen_t size = sizeof(address);
    if (bind(listener, (struct sockaddr *)&address, size) != 0 || listen(listener, 1) != 0)
        fail(run, strerror(errno));
    getsockname(listener, (struct sockaddr *)&address, &size);
    run->port = address.sin_port;

    char message[MESSAGE_BYTES];
    int fd = accept(listener, NULL, NULL);
    while (recv(fd, message, sizeof(message), MSG_WAITALL) > 0)
        send(fd, message, sizeof(message), 0);
    return 0;
}

static int run_caller(void *context)
{
    struct tcp_run *run = context;
    while (run->port == 0) usleep(1000);
    int fd = open_socket(run, CALLING_PEER);
    struct sockaddr_in address = echo_address(run);
    if (connect(fd, (struct sockaddr *)&address, sizeof(address)) != 0) fail(run, strerror(errno));

    char message[MESSAGE_BYTES] = "";
    uint64_t end_ns = real_now_ns() + DURATION_NS;
    for (uint64_t sent_ns; (sent_ns = real_now_ns()) < end_ns;) {
        send(fd, message, sizeof(message), 0);
        if (recv(fd, message, sizeof(message), MSG_WAITALL) <= 0) fail(run, "the echo has ended");
        samples_add(run->samples, real_now_ns() - sent_ns);
    }
    return 0;
}

static err_t start_switch(struct tcp_run *run, pid_t *pid)
{
    struct region_config config = { .slots = 2, .ring_bytes = RING_BYTES, .name = "bench" };
    err_t err = region_create(&config, &run->region);
    if (err != ERR_OK) return err;

    clock_start(region_clock(run->region), real_now_ns(), PPM);
    if (socketpair(AF_UNIX, SOCK_DGRAM, 0, run->switch_sockets) != 0)
        return err_set(ERR_SYSTEM, "socketpair: %s", strerror(errno));
    return process_start("ringside-switch", run_switch, run, pid);
}

err_t bench_tcp(const struct bench *bench, struct figures *figures)
{
    struct tcp_run *run = bench_alloc_shared(sizeof(*run));
    run->switch_sockets[0] = run->switch_sockets[1] = -1;
    run->samples = samples_new();

    pid_t pids[3] = { 0 };
    err_t err = bench->peers > 0 ? start_switch(run, &pids[2]) : ERR_OK;
    if (err == ERR_OK) err = process_start("ringside-echo", run_echo, run, &pids[1]);
    if (err == ERR_OK) err = process_start("ringside-load", run_caller, run, &pids[0]);
    if (err == ERR_OK) waitid(P_ALL, 0, &(siginfo_t){ 0 }, WEXITED | WNOWAIT);
    for (size_t i = 0; i < COUNT(pids); i++) process_kill(&pids[i]);
    if (run->error[0] != '\0') err = err_set(ERR_SYSTEM, "%s", run->error);

    figures->ops_per_s = (double)run->samples->count * NS_PER_S / (double)DURATION_NS;
    figures->p50_us = samples_percentile(run->samples, 50);
    figures->p99_us = samples_percentile(run->samples, 99);

    for (size_t i = 0; i < COUNT(run->switch_sockets); i++) close(run->switch_sockets[i]);
    if (run->region != NULL) region_close(run->region);
    samples_free(run->samples);
    munmap(run, sizeof(*run));
    return err;
}

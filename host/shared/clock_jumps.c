/* host/shared/clock_jumps.c - a shared sum of all jumps, which each node follows (CJ1, CJ2). */
#include "host/shared/clock_jumps.h"

#include "base/raft/raft_types.h"

#include <stdatomic.h>
#include <sys/mman.h>

struct clock_jumps {
    _Atomic uint64_t total_ms;
    struct { /* only the process that hosts the node uses these */
        uint64_t lead_ms;
        uint64_t noted_ms; /* the part of total_ms that is the node's own, or that it has seen */
    } node[PEER_MAX + 1];
};

struct clock_jumps *clock_jumps_new(void)
{
    void *memory = mmap(NULL, sizeof(struct clock_jumps), PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) check_out_of_memory();
    return memory;
}

void clock_jumps_free(struct clock_jumps *jumps)
{
    if (jumps != NULL) munmap(jumps, sizeof(*jumps));
}

uint64_t clock_jumps_lead_ms(const struct clock_jumps *jumps, uint32_t id)
{
    return jumps->node[id].lead_ms;
}

void clock_jumps_add(struct clock_jumps *jumps, uint32_t id, uint64_t ms)
{
    atomic_fetch_add(&jumps->total_ms, ms);
    jumps->node[id].noted_ms += ms;
    jumps->node[id].lead_ms += ms;
}

void clock_jumps_catch_up(struct clock_jumps *jumps, uint32_t id, bool is_leader)
{
    uint64_t total_ms = atomic_load(&jumps->total_ms);
    if (is_leader) jumps->node[id].lead_ms += total_ms - jumps->node[id].noted_ms;
    jumps->node[id].noted_ms = total_ms;
}

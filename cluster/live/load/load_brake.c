/* cluster/live/load/load_brake.c - compares the ends of the peers' traces with what was read. */
#include "cluster/live/load/load_brake.h"

#include <stdatomic.h>
#include <sys/mman.h>

/* The rest of a trace is for the operations that are already pending, and for faults. */
enum { UNREAD_EVENTS_MAX = TRACE_EVENTS / 2 };

struct load_brake {
    _Atomic uint64_t next[PEER_MAX + 1];
    atomic_bool has_backlog;
};

struct load_brake *load_brake_new(void)
{
    void *memory = mmap(NULL, sizeof(struct load_brake), PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) check_out_of_memory();
    return memory;
}

void load_brake_free(struct load_brake *brake)
{
    munmap(brake, sizeof(*brake));
}

void load_brake_set_position(struct load_brake *brake, uint32_t peer, uint64_t next)
{
    atomic_store_explicit(&brake->next[peer], next, memory_order_relaxed);
}

void load_brake_set_backlog(struct load_brake *brake, bool has_backlog)
{
    atomic_store_explicit(&brake->has_backlog, has_backlog, memory_order_relaxed);
}

bool load_brake_is_on(const struct load_brake *brake, const struct region *region)
{
    for (uint32_t id = 1; id <= region_config(region)->slots; id++) {
        uint64_t last = atomic_load_explicit(&region_trace(region, id)->last, memory_order_relaxed);
        uint64_t next = atomic_load_explicit(&brake->next[id], memory_order_relaxed);
        if (last > next + UNREAD_EVENTS_MAX) return true;
    }
    return atomic_load_explicit(&brake->has_backlog, memory_order_relaxed);
}

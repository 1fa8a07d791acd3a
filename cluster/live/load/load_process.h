/* cluster/live/load/load_process.h - the main function of one load process, which simulates several
 * clients. Each client has one pending operation at a time.
 * Owns   the rate of operations.
 * Leaves the choice of operations to fault/load_mix.h, retries to node/client/client.h, the records
 *        to cluster/live/load/load_records.h, and forking to cluster/live/load/load_generator.c.
 *
 * A call and its return are separate records. The call is recorded before the command is sent, so
 * that the history contains it even if this process is killed. */
#ifndef CLUSTER_LIVE_LOAD_LOAD_PROCESS_H
#define CLUSTER_LIVE_LOAD_LOAD_PROCESS_H

#include "cluster/live/load/load_brake.h"
#include "cluster/live/load/load_records.h"
#include "shm/region.h"

/* Counters shared with the supervisor. Each has a single writer. */
struct load_counts {
    _Atomic uint64_t ok; /* successful operations */
    /* errno of a failed write to the record file, or 0 if there is none */
    _Atomic uint64_t record_errno;
    /* see struct load_report */
    _Atomic uint64_t failures, oldest_call_ns, samples;
    _Atomic uint64_t writes; /* successful ones; see struct served */
    uint64_t unused[2];
    _Atomic uint32_t latency_us[LOAD_SAMPLES];
    struct operation_errors errors; /* read these only after the process has ended */
};

struct load_process_config {
    struct region *region;
    uint32_t endpoint;
    uint32_t first_client; /* history ID of this process's first client */
    uint32_t client_count; /* 1 .. LOAD_CLIENTS_MAX */
    /* zero-based index of this process, and how many processes share the rate */
    uint32_t index, process_count;
    uint64_t seed, session;
    const struct load_records *records;
    /* the arguments of `load`; see struct command */
    uint32_t ops, per_second, keys, bytes;
    bool is_burst; /* if true, `keys` is the size of the burst */
    struct load_counts *counts;
    const struct load_brake *brake;
};
/* Run until a burst ends, or until SIGTERM and then up to a second for pending operations. `config`
 * is a struct load_process_config. Return the exit code. */
int load_process_run(void *config);

#endif

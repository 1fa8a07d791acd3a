/* tests/bench/libraft/run.h - the memory that ringside-bench shares with three peers of libraft.
 * The peers need their own program, because libraft and Ringside both define raft_init(). */
#ifndef TESTS_BENCH_LIBRAFT_RUN_H
#define TESTS_BENCH_LIBRAFT_RUN_H

#include "tests/bench/samples.h"

#include <limits.h>
#include <stdatomic.h>

enum { LIBRAFT_PEERS = 3 };

struct libraft_run {
    /* ringside-bench sets these before it starts the peers */
    struct {
        char address[32]; /* such as "127.0.0.1:40001" */
        char directory[PATH_MAX];
    } peers[LIBRAFT_PEERS];
    uint32_t bytes;       /* of a command; at least 8 */
    uint32_t outstanding; /* commands; a multiple of `batch` */
    uint32_t batch;       /* commands for each call of raft_apply() */
    uint64_t warm_up_ns, measured_ns;

    /* the leader sets these */
    struct samples samples; /* one for each command that it has applied after the warm-up; none if
                             * this version of libraft has no batches */
    atomic_bool is_finished;
};

#endif

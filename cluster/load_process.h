/* cluster/load_process.h - the main function of one load process, which simulates several clients.
 * Each client has one pending operation at a time.
 * Owns   the rate of operations, and the format of recorded operations.
 * Leaves the choice of operations to fault/load_mix.h, retries to node/client/client.h, and forking
 *        and reading the records to cluster/load_generator.c.
 *
 * A call and its return are separate records. The call is recorded before the command is sent, so
 * that the history contains it even if this process is killed. The reader ignores an incomplete
 * last record. */
#ifndef CLUSTER_LOAD_PROCESS_H
#define CLUSTER_LOAD_PROCESS_H

#include "fault/command.h"
#include "shm/region.h"

enum load_record_kind { LOAD_CALL = 1, LOAD_RETURN };
/* A record in a load process's file. It is followed by the operation's value and expected value,
 * each NUL-terminated. */
struct load_record {
    uint64_t time_ns;        /* CLOCK_MONOTONIC */
    uint32_t client;         /* zero-based index of the client within its process */
    uint32_t key;            /* key number, starting at 1 */
    uint32_t value_bytes;    /* length of the value that a call writes, or that a get returned */
    uint32_t expected_bytes; /* length of the value that a cas expects */
    uint8_t kind;            /* a value of enum load_record_kind */
    uint8_t op, status;      /* values of enum operation_kind and enum history_status */
    /* return records only: whether the key existed (get, del) or the value was replaced (cas) */
    uint8_t found;
    uint8_t peer; /* successful returns only: the peer that answered */
    uint8_t unused[3];
};
_Static_assert(sizeof(struct load_record) == 32,
               "records have no padding, because they are written to a file");

/* Counters shared with the supervisor. Each has a single writer. */
struct load_counts {
    _Atomic uint64_t ok; /* successful operations */
    /* errno of a failed write to the record file, or 0 if there is none */
    _Atomic uint64_t record_errno;
    /* see struct load_report */
    _Atomic uint64_t failures, oldest_call_ns, samples;
    uint64_t unused[3];
    _Atomic uint32_t latency_us[LOAD_SAMPLES];
};

struct load_process_config {
    struct region *region;
    uint32_t endpoint;
    uint32_t first_client; /* history ID of this process's first client */
    uint32_t client_count; /* 1 .. LOAD_CLIENTS_MAX */
    /* zero-based index of this process, and how many processes share the rate */
    uint32_t index, process_count;
    uint64_t seed, session;
    int record_fd; /* opened with O_APPEND */
    /* the arguments of `load`; see struct command */
    uint32_t ops, per_second, keys, bytes;
    struct load_counts *counts;
};
/* Write the name of key `number` to `text`: "k7", or "7" for users' nodes, which need numeric
 * keys. */
void load_key_name(uint32_t number, bool is_numeric, char text[16]);
/* Run until SIGTERM, then wait up to a second for pending operations. `config` is a struct
 * load_process_config. Return the exit code. */
int load_process_run(void *config);

#endif

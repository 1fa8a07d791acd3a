/* cluster/live/load/load_records.h - stores the calls and returns of the load's operations, for one
 * client endpoint.
 * Owns   two unnamed files and their format. The endpoint's load process appends to one of them.
 *        When that file is full, the supervisor empties the other, and the process continues there.
 *        So a long run loses its oldest operations, instead of filling the disk.
 * Leaves checking a history that has lost its beginning to check/history/history_tail.h.
 * Always (LR1) a record exists only once it is complete, so the writer can be killed at any time
 *        (LR2) only finished operations are dropped. A write whose outcome is unknown is kept,
 *              because it can still take effect. */
#ifndef CLUSTER_LIVE_LOAD_LOAD_RECORDS_H
#define CLUSTER_LIVE_LOAD_LOAD_RECORDS_H

#include "check/history/history.h"
#include "fault/command.h"

/* A break ends all pending calls. A process writes one when it starts, and if it ends early. */
enum load_record_kind : uint8_t { LOAD_CALL = 1, LOAD_RETURN, LOAD_BREAK };
/* A record in a load process's file. It is followed by the operation's value and expected value,
 * each NUL-terminated. */
struct load_record {
    uint64_t time_ns;        /* CLOCK_MONOTONIC */
    uint32_t client;         /* the client's ID; those of one process are consecutive */
    uint32_t key;            /* key number, starting at 1 */
    uint32_t value_bytes;    /* length of the value that a call writes, or that a get returned */
    uint32_t expected_bytes; /* length of the value that a cas expects */
    enum load_record_kind kind;
    uint8_t op, status; /* values of enum operation_kind and enum history_status */
    /* return records only: whether the key existed (get, del) or the value was replaced (cas) */
    uint8_t found;
    uint8_t peer;    /* successful returns only: the peer that answered */
    uint8_t gave_up; /* see struct operation */
    uint8_t unused[2];
};
static_assert(sizeof(struct load_record) == 32,
              "records have no padding, because they are written to a file");

struct load_calls { /* the calls that have not returned yet, by client % LOAD_CLIENTS_MAX */
    struct load_record record[LOAD_CLIENTS_MAX];
    char *texts[LOAD_CLIENTS_MAX]; /* a copy of the strings, or NULL if there is no call */
};
struct load_records {
    int fds[2];
    struct load_positions *shared; /* NULL if the files are not open */
    bool has_numeric_keys;

    /* what the supervisor keeps of the files that it has emptied */
    uint64_t lost_until_ns; /* time of the newest lost record, or 0 */
    struct load_calls calls;
    struct history unknown_writes;
    bool is_unusable; /* true if not everything that (LR2) requires could be kept */

    struct { /* how far load_records_follow() has read */
        bool is_on;
        uint32_t file;
        uint64_t offset;
        struct load_calls calls;
    } follower;
};

/* Open the files before forking a writer. Return ERR_SYSTEM if that fails. */
err_t load_records_open(struct load_records *records, bool has_numeric_keys);
void load_records_close(struct load_records *records);
/* Append a record. Only the load process calls this. Return 0 or an errno value. */
int load_records_append(const struct load_records *records, const struct load_record *record,
                        const char *value, const char *expected);
/* Drop the oldest operations if necessary, so that the files take about `max_bytes`. */
void load_records_trim(struct load_records *records, uint64_t max_bytes);
/* Add the operations to `history`. Pending ones have an unknown outcome. No writer may be
 * running. */
err_t load_records_read(const struct load_records *records, struct history *history);

/* Add the operations to `history` that have ended since the last call, up to the real time
 * `until_ns`. The writer may be running; if it has exited, its open calls end too. Once this has
 * been called, load_records_trim() drops only what it has read. */
err_t load_records_follow(struct load_records *records, uint64_t until_ns, bool has_exited,
                          struct history *history);
/* Add the calls that were open at that time, with an unknown outcome and `left_ns` 0. */
err_t load_records_add_open(const struct load_records *records, struct history *history);

/* Write the name of key `number` to `text`: "k7", or "7" for users' nodes, which need numeric
 * keys. */
void load_key_name(uint32_t number, bool is_numeric, char text[16]);

#endif

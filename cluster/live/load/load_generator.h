/* cluster/live/load/load_generator.h - processes that generate load: they send operations at a
 * given rate and record the results.
 * Owns   a cluster's load processes and the recorded operations.
 * Leaves the work of one process to cluster/live/load/load_process.h, the format of histories to
 *        check/history/history.h, and the verdict to check/history/linearizable.h.
 * Always (LE1) an operation is recorded before it is sent. If the process is killed, the history
 *              contains the operation with an unknown outcome
 *        -     the recorded operations are in unnamed files, which outlive the process. */
#ifndef CLUSTER_LIVE_LOAD_LOAD_GENERATOR_H
#define CLUSTER_LIVE_LOAD_LOAD_GENERATOR_H

#include "check/history/history.h"
#include "cluster/live/cluster.h"
#include "cluster/live/load/load_brake.h"

struct load;

/* Start clients as specified by the command. If a load is already running, stop it at once, but
 * keep its history. Return ERR_INPUT if the cluster has no endpoints for clients. */
err_t load_start(struct cluster *cluster, const struct command *command, struct load **load);
/* Stop sending new operations. Pending operations complete within a second, possibly with an
 * unknown outcome. This function does not wait: see load_is_running. */
void load_finish(struct load *load);
bool load_is_running(const struct load *load);
/* Return the brake, which the load owns. The caller must keep it up to date. */
struct load_brake *load_get_brake(const struct load *load);
/* Return true if load_finish was called for the current load. */
bool load_is_finishing(const struct load *load);
uint32_t load_start_count(const struct load *load);
/* Reap clients that have exited, and update the counters. The supervisor calls this each time it
 * polls. */
void load_poll(struct load *load);
uint64_t load_success_count(const struct load *load);
uint64_t load_write_count(const struct load *load);
/* Return how many operations of the latest load must still succeed, or 0 if it is no burst. */
uint64_t load_burst_left(const struct load *load);
/* Drop the oldest operations if they exceed the cluster's history_bytes. No other process may be
 * reading the history. */
void load_trim_history(struct load *load);
/* Return the real time up to which operations were dropped (check/history/history_tail.h), or 0. */
uint64_t load_lost_until_ns(const struct load *load);
/* Add all remaining operations to `history`; pending operations have an unknown
 * outcome. Call this only after the load has stopped. Otherwise, one client's file could show the
 * effect of an operation that another client has not recorded yet. Return ERR_STORAGE if a client
 * could not record an operation and exited early, or ERR_SYSTEM if a client has crashed. */
err_t load_read_history(struct load *load, struct history *history);
/* Add the operations that have ended since the last call, up to the present moment. The load may be
 * running. See load_records_follow(). */
err_t load_follow_history(struct load *load, struct history *history);
/* Add the calls that were open at the last load_follow_history(). */
err_t load_add_open_calls(const struct load *load, struct history *history);
/* Kill the clients and free everything. */
void load_close(struct load *load);

#endif

/* host/disk/node_disk.h - injects disk faults into a user's node, in real and in virtual time.
 * Owns   the answer to each file operation, whether a power cut loses data, and the record of
 *        faults that could not be injected.
 * Leaves system calls to host/disk/file_calls.h, the synced data to
 *        host/disk/synced_files.h, and killing the node to the caller.
 * Always (ND1) a power cut loses data only if the node has declared that it syncs, and all its file
 *              operations were understood
 *        (ND2) faults depend only on the seed and on the order of the node's file operations
 *        (ND3) node_disk_gaps() names each kind of fault that was requested, but could not be
 *              injected
 *        (ND4) a slow sync blocks only the thread that has called it. The data becomes durable only
 *              when the sync ends
 *        (ND5) a node has recovered shortly after it makes progress again. After an error, it also
 *              has once the disk has been working for longer than a shutdown takes. */
#ifndef HOST_DISK_NODE_DISK_H
#define HOST_DISK_NODE_DISK_H

#include "base/base.h"
#include "base/err.h"
#include "base/events/step_event.h"
#include "base/text.h"
#include "host/report/reporter.h"

struct crash_search;

/* Identifies a disk across processes. `root` is node_files.root. `cluster` distinguishes
 * simulations that share a root, and is 0 in real time. */
struct node_disk_id {
    const char *root;
    uint32_t cluster, peer;
};
struct node_disk_config {
    struct node_disk_id id;
    const char *directory;          /* the node's files */
    const char *work;               /* host/shared/work_directory.h, or NULL */
    uint64_t run;                   /* host/shared/file_history.h, or 0 if reads are not stopped */
    struct node_warnings *warnings; /* host/shared/node_warnings.h */
    uint64_t seed;
    struct crash_search *crash_search; /* NULL in real time */
    bool is_temporary;                 /* true if syncs need not reach the machine's disk */
    /* Receives a description of each fault, such as "is killed before fsync of journal". */
    void (*log)(void *context, const char *text);
    void *context;
    struct step_sink sink; /* receives the moment of a kill, and the first error */
};
struct node_disk_faults {
    int error; /* errno value with which operations fail, or 0 */
    /* How many operations still succeed although `error` applies to them, or NULL for none. The
     * disk counts it down. It belongs to the caller, because it outlasts a restart. */
    uint32_t *spared_writes;
    uint64_t working_ns;    /* for how long the disk has worked again, if that is known */
    bool is_kill_pending;   /* kill the node before one of its next operations */
    bool is_killed;         /* allow no further operation */
    uint64_t sync_delay_ns; /* how long a sync takes, also if it has begun already */
};
struct node_disk;

/* Open the disk for one incarnation of a node, before the node starts. After a power cut, this
 * discards what was not synced. Return ERR_STORAGE if that fails. */
err_t node_disk_open(const struct node_disk_config *config, struct node_disk **disk);
void node_disk_close(struct node_disk *disk); /* accepts NULL */
/* Return what the last crash has done to the files, such as "the power cut brought back `wal`". It
 * is "" if the node finds them as it has left them. */
const char *node_disk_aftermath(const struct node_disk *disk);
/* Call this after init_ok. Before, the only faults are crash points. `listener` is
 * child_listener(). */
void node_disk_begin(struct node_disk *disk, int listener, bool declares_sync);
/* Set the faults and the time, and finish the syncs that are due. */
void node_disk_set_faults(struct node_disk *disk, struct node_disk_faults faults, uint64_t now_ns);
/* Return when the next slow sync ends, or TIME_NEVER. */
uint64_t node_disk_due_ns(const struct node_disk *disk);
/* Return how often this incarnation has called for a sync since init_ok. */
uint64_t node_disk_syncs(const struct node_disk *disk);
/* Return true if it has written to a file since its last sync ended. */
bool node_disk_is_writing(const struct node_disk *disk);
/* Record that a slow disk has had an effect (ND3). */
void node_disk_note_delay(struct node_disk *disk);
/* Answer the call that is waiting at `listener`. Return false if the caller must kill the node. */
bool node_disk_serve(struct node_disk *disk, int listener);
/* Emit an event if the node's operations have begun or ceased to fail since the last call. */
void node_disk_trace(struct node_disk *disk, const struct reporter *reporter);
/* Return true if this incarnation has mapped one of its files. */
bool node_disk_is_mapped(const struct node_disk *disk);
/* Return the number of injected errors. */
uint64_t node_disk_failures(const struct node_disk *disk);
/* Return true if the node has got such an error, and has not recovered since (ND5). */
bool node_disk_has_met_error(const struct node_disk *disk);
/* The same for corrupted or wiped files. */
bool node_disk_has_met_damage(const struct node_disk *disk);
/* Record that the node is working. `is_certain` is false if its shutdown could look the same. */
void node_disk_note_progress(struct node_disk *disk, bool is_certain);
/* Name the earlier faults, as the end of a failure that they do not excuse. */
void node_disk_describe_faults(const struct node_disk *disk, struct out *out);
/* Return true if the node's files have ever been corrupted or wiped. */
bool node_disk_is_damaged(const struct node_disk *disk);

/* Change a byte of the log or the snapshot in `directory`. Return ERR_DOWN if there is no such
 * file, or ERR_STORAGE. Any process may call this. */
err_t node_disk_corrupt(struct node_disk_id id, const char *directory, bool in_snapshot,
                        struct node_warnings *warnings);
/* Erase the files of a node that was killed. Any process may call this. */
err_t node_disk_wipe(struct node_disk_id id, const char *directory);
/* Record a power cut for the next node_disk_open(). Any process may call this. For `leaves_zeros`,
 * see struct power_cut. */
void node_disk_cut_power(struct node_disk_id id, bool leaves_zeros);
/* Forget all disks of a cluster. */
void node_disk_forget(const char *root, uint32_t cluster);
/* Return a bit for each enum disk_gap that has prevented a fault in any process of this cluster
 * (ND3). `root` may be NULL. */
uint8_t node_disk_gaps(const char *root, uint32_t cluster);
/* Return true if a node of this cluster has synced or replaced a file in its directory, or has read
 * back a file after a restart, or if Ringside cannot tell. A debug log alone gives false. */
bool node_disk_keeps_state(const char *root, uint32_t cluster);
/* Return true if a node of this cluster has written a file outside its directory. */
bool node_disk_writes_outside(const char *root, uint32_t cluster);
/* Return ERR_INPUT if it is already known that a fault would not reach this node's files.
 * `loses_data` is true for a power cut. */
err_t node_disk_check_reach(struct node_disk_id id, bool loses_data);

#endif

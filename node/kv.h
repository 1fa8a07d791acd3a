/* node/kv.h - the state machine: a key-value store with client sessions.
 * Owns   the keys and values that have changed since the last snapshot, the commands that each
 *        session has executed, and the encoding of commands.
 * Leaves order and durability to Raft, and unchanged keys to the current snapshot
 *        (node/storage/snapshots.h). After a restart, the log after the snapshot is applied again.
 * Always (K1) the same entries in the same order produce the same results on every peer
 *        (K2) if the (client, sequence) of a command has been applied before, the command has no
 *             effect and gets the same answer [T §6.3]
 *        (K3) a log can contain any bytes: invalid commands have no effect
 *        -    at the same position in the log, all peers write the same records to a snapshot.
 *
 * A session stores the outcomes of the last KV_WINDOW sequence numbers, up to the highest one in
 * the log:
 *   above the window      apply the command and move the window
 *   inside the window     apply the command if it is new; otherwise, return the first answer
 *   below the window      stale: do not apply it; its answer is no longer known
 * A client's commands can be in the log in any order, as long as at most KV_WINDOW are outstanding.
 * `get` does not use the window: it changes nothing, so a retry can read again.
 *
 * There are at most KV_SESSIONS sessions, of about 1 KiB each. A new session evicts one that has
 * not been used recently. Clients that start later must have higher IDs: a command from an unknown
 * session is stale unless its client ID is higher than that of every evicted session, so a retry
 * never recreates one. */
#ifndef NODE_KV_H
#define NODE_KV_H

#include "base/base.h"
#include "base/err.h"
#include "base/raft/configuration.h"
#include "base/raft/operation.h"
#include "node/storage/snapshots.h"

/* maximum size of a value; ENTRY_BYTES_MAX limits the whole command */
#define KV_VALUE_MAX (1u << 20)
#define KV_WINDOW 4096u /* maximum number of outstanding commands in a session */
#define KV_SESSIONS 4096u

struct kv_command {
    /* The client's ID and the command's sequence number, which starts at 1. Client 0 has no
     * session, so its commands are never deduplicated. */
    uint64_t client, sequence;
    uint32_t op; /* enum operation_kind */
    uint32_t key_bytes, value_bytes, expected_bytes;
    /* these strings are binary and can be empty; the command does not own them */
    const uint8_t *key, *value, *expected;
    bool is_load; /* true if the load has sent it; only for the dashboard */
};
struct kv_answer {
    /* For get and del, true if the key existed. For cas, true if the value was replaced. For put
     * and append, always true. */
    bool found;
    /* true if the command is below the session's window, so its answer is no longer known */
    bool stale;
    /* the value that a get found; owned by the store, and valid until the next kv_apply() */
    const uint8_t *value;
    uint32_t value_bytes;
};
struct kv;

/* Return a command without a session. `value` and `expected` can be NULL, which means empty. */
struct kv_command kv_command_of(uint32_t op, const char *key, const char *value,
                                const char *expected);
/* Return the encoded size of a command. */
size_t kv_encoded_bytes(const struct kv_command *command);
/* Encode a command. `size` must be at least kv_encoded_bytes. Return the number of bytes
 * written. */
size_t kv_encode(const struct kv_command *command, uint8_t *to, size_t size);
/* Change the client ID of an encoded command. */
void kv_set_client(uint8_t *encoded, uint64_t client);
/* Decode a command; the result points into `from`. Return ERR_CORRUPT if the lengths, the operation
 * or the sequence number are invalid. */
err_t kv_decode(const uint8_t *from, size_t bytes, struct kv_command *command);

/* Create a store on top of the current snapshot in `snapshots`, which must be loaded and stay
 * valid. If `snapshots` is NULL, all records are in memory. Otherwise, any function here
 * may call `on_damage`, which must also stay valid. */
struct kv *kv_new(const struct snapshots *snapshots, const struct damage_handler *on_damage);
void kv_free(struct kv *kv);
/* Discard all changes in memory and continue with the current snapshot. */
void kv_reload(struct kv *kv);
/* Apply an encoded command (K1..K3). Return ERR_CORRUPT if it is invalid, or ERR_TOO_LARGE if the
 * value would exceed KV_VALUE_MAX. In both cases nothing changes, and a retry has the same result.
 * No error context is set. */
err_t kv_apply(struct kv *kv, const uint8_t *bytes, size_t length, struct kv_answer *answer);
/* Store opaque data on behalf of a test program that has its own state machine, so that snapshots
 * include it. */
void kv_set_data(struct kv *kv, const uint8_t *data, uint32_t length);
/* Get the data most recently stored by kv_set_data. Return false if there is none. The store owns
 * it until the next change. */
bool kv_get_data(const struct kv *kv, const uint8_t **data, uint32_t *length);
/* Apply a configuration entry, so that snapshots include it [R §7]. */
void kv_set_configuration(struct kv *kv, const struct configuration *configuration);
/* Get the latest applied configuration. Return false if there is none. */
bool kv_get_configuration(const struct kv *kv, struct configuration *configuration);

/* Freeze the changes made since the last call, so that a background thread can write them. This
 * takes constant time, regardless of the store's size. Call kv_thaw() before the next
 * kv_freeze(). */
void kv_freeze(struct kv *kv, struct snapshot_changes *changes);
/* Discard the frozen changes, which are now in the current snapshot. */
void kv_thaw(struct kv *kv);

/* Return the number of keys, for display. */
size_t kv_key_count(const struct kv *kv);
struct kv_item {
    uint32_t key_bytes, value_bytes;
    const uint8_t *key, *value; /* the store owns the key and the value */
};
/* Call `each` for every key, newest first, until it returns false. Keys that have not changed since
 * the last snapshot come last. This function is meant for display. */
void kv_list_newest(const struct kv *kv, bool (*each)(void *context, const struct kv_item *item),
                    void *context);

#endif

/* check/history/history_tail.c - finds an anchor for each key. In a valid order of the complete
 * history, the part from the anchor on is a valid order of the tail (HT1). */
#include "check/history/history_tail.h"

#include "base/hash_table.h"
#include "base/memory_check.h"

#include <stdlib.h>

struct key {
    const char *name;               /* interned, so the pointer identifies it (H2) */
    const struct operation *anchor; /* or NULL */
    uint64_t horizon_ns;            /* the anchor must have returned before this time */
    UT_hash_handle hh;
};
struct keys {
    struct key *table;
    struct key **of; /* for each operation of the history */
};

static struct keys keys_open(const struct history *history)
{
    struct keys keys = { .of = xcalloc(history->count + 1, sizeof(struct key *)) };
    for (size_t i = 0; i < history->count; i++) {
        const char *name = history->operations[i].key;
        struct key *key;
        HASH_FIND_PTR(keys.table, &name, key);
        if (key == NULL) {
            key = xmalloc(sizeof(*key));
            *key = (struct key){ .name = name, .horizon_ns = TIME_NEVER };
            HASH_ADD_PTR(keys.table, name, key);
        }
        keys.of[i] = key;
    }
    return keys;
}

static void keys_close(struct keys *keys)
{
    HASH_FREE(keys->table);
    free(keys->of);
}

static bool determines_value(const struct operation *operation)
{
    if (operation->status != HISTORY_OK) return false;
    return operation->op == OPERATION_CAS ? operation->done : operation->op != OPERATION_APPEND;
}

/* Remove everything that a successful operation says about the key's previous value. */
static void turn_into_write(struct operation *operation)
{
    if (operation->op == OPERATION_GET) {
        /* it now stands for some earlier write, and a report must not say that the read wrote */
        operation->value = operation->output;
        operation->number = operation->peer = 0;
        operation->is_load = false;
    }

    if (operation->op != OPERATION_DEL && operation->op != OPERATION_APPEND)
        operation->op = operation->value != NULL ? OPERATION_PUT : OPERATION_DEL;
    operation->output = operation->expect = NULL;
    operation->done_known = false;
}

/* Set *kept to what the tail from `anchor` on has of an operation. Return false if that is nothing.
 *
 * A write that overlaps the anchor may have taken effect before it or after it. As a plain write,
 * it fits in both places, whatever the discarded operations have done. */
static bool cut(const struct operation *operation, const struct operation *anchor,
                struct operation *kept)
{
    *kept = *operation;
    if (operation->call_ns > anchor->return_ns) return true;

    bool may_follow = operation->return_ns >= anchor->call_ns && operation_may_write(operation);
    if (operation != anchor && !may_follow) return false;

    if (kept->status == HISTORY_OK) turn_into_write(kept);
    return true;
}

void history_keep_tail(struct history *history, uint64_t lost_until_ns)
{
    struct keys keys = keys_open(history);
    for (size_t i = 0; i < history->count; i++) {
        const struct operation *operation = &history->operations[i];
        struct key *key = keys.of[i];
        bool is_first = key->anchor == NULL || operation->return_ns <= key->anchor->return_ns;
        if (is_first && operation->call_ns > lost_until_ns && determines_value(operation))
            key->anchor = operation;
    }

    struct operation *tail = xcalloc(history->count + 1, sizeof(*tail));
    size_t count = 0;
    for (size_t i = 0; i < history->count; i++)
        if (keys.of[i]->anchor != NULL)
            count += cut(&history->operations[i], keys.of[i]->anchor, &tail[count]);

    for (history->count = 0; history->count < count; history->count++)
        history->operations[history->count] = tail[history->count];
    history->has_forgotten = true;
    free(tail);
    keys_close(&keys);
}

/* ---- forgetting what has been checked ---- */

static bool is_open(const struct operation *operation)
{
    return operation->status == HISTORY_UNKNOWN && operation->left_ns == 0;
}

/* Move each key's anchor to the latest one that has returned before all open calls began, and
 * before all operations that overlap its present anchor. The key may then have none. */
static void move_anchors_back(const struct history *history, struct keys *keys)
{
    for (size_t i = 0; i < history->count; i++) {
        const struct operation *operation = &history->operations[i];
        struct key *key = keys->of[i];
        bool reaches_anchor = key->anchor != NULL && operation->status == HISTORY_OK &&
                              operation->return_ns >= key->anchor->call_ns;
        if (reaches_anchor || is_open(operation))
            key->horizon_ns = MIN_OF(key->horizon_ns, operation->call_ns);
    }

    for (struct key *key = keys->table; key != NULL; key = key->hh.next) key->anchor = NULL;
    for (size_t i = 0; i < history->count; i++) {
        const struct operation *operation = &history->operations[i];
        struct key *key = keys->of[i];
        bool is_last = key->anchor == NULL || operation->call_ns >= key->anchor->call_ns;
        if (is_last && operation->return_ns < key->horizon_ns && determines_value(operation))
            key->anchor = operation;
    }
}

void history_forget(struct history *history)
{
    /* The cut loses what the answers around an anchor have said about the order of the writes. So
     * it comes before the second anchor from the end, and the last one keeps its neighbors. */
    struct keys keys = keys_open(history);
    move_anchors_back(history, &keys);
    move_anchors_back(history, &keys);

    /* only a new history gets rid of the interned strings */
    struct history rest = *history;
    rest.operations = NULL;
    rest.texts = NULL;
    rest.count = rest.capacity = rest.bytes = 0;
    rest.has_forgotten = true;

    for (size_t i = 0; i < history->count; i++) {
        const struct operation *operation = &history->operations[i], *anchor = keys.of[i]->anchor;
        struct operation kept = *operation;
        bool matters = operation->status == HISTORY_OK || operation_may_write(operation);
        if (is_open(operation) || !matters) continue;

        if (anchor == NULL || cut(operation, anchor, &kept))
            CHECK_ALLOCATING(history_add(&rest, &kept) == ERR_OK);
    }

    keys_close(&keys);
    history_free(history);
    *history = rest;
}

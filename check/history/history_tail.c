/* check/history/history_tail.c - finds an anchor for each key. In a valid order of the complete
 * history, the part from the anchor on is a valid order of the tail (HT1). */
#include "check/history/history_tail.h"

#include "base/hash_table.h"

struct anchor {
    const char *key; /* interned, so the pointer identifies it (H2) */
    size_t index;
    uint64_t call_ns, return_ns;
    UT_hash_handle hh;
};

static bool determines_value(const struct operation *operation)
{
    if (operation->status != HISTORY_OK) return false;
    return operation->op == OPERATION_CAS ? operation->done : operation->op != OPERATION_APPEND;
}

static struct anchor *find_anchors(const struct history *history, uint64_t lost_until_ns)
{
    struct anchor *anchors = NULL, *anchor;
    for (size_t i = 0; i < history->count; i++) {
        const struct operation *operation = &history->operations[i];
        if (operation->call_ns <= lost_until_ns || !determines_value(operation)) continue;

        HASH_FIND_PTR(anchors, &operation->key, anchor);
        if (anchor == NULL) {
            anchor = xmalloc(sizeof(*anchor));
            *anchor = (struct anchor){ .key = operation->key, .return_ns = TIME_NEVER };
            HASH_ADD_PTR(anchors, key, anchor);
        }
        if (operation->return_ns > anchor->return_ns) continue;
        anchor->index = i;
        anchor->call_ns = operation->call_ns;
        anchor->return_ns = operation->return_ns;
    }
    return anchors;
}

/* Remove everything that the anchor says about the key's previous value. */
static void turn_into_write(struct operation *operation)
{
    if (operation->op == OPERATION_GET) operation->value = operation->output;
    if (operation->op != OPERATION_DEL)
        operation->op = operation->value != NULL ? OPERATION_PUT : OPERATION_DEL;
    operation->output = operation->expect = NULL;
    operation->done_known = false;
}

/* Adjust an operation other than the anchor. Return false if it is not part of the tail. */
static bool adjust(struct operation *operation, const struct anchor *anchor)
{
    if (operation->call_ns > anchor->return_ns) return true;
    if (operation->return_ns < anchor->call_ns || !operation_may_write(operation)) return false;

    operation->status = HISTORY_UNKNOWN;
    operation->return_ns = TIME_NEVER;
    return true;
}

void history_keep_tail(struct history *history, uint64_t lost_until_ns)
{
    struct anchor *anchors = find_anchors(history, lost_until_ns), *anchor;
    size_t kept = 0;
    for (size_t i = 0; i < history->count; i++) {
        struct operation operation = history->operations[i];
        HASH_FIND_PTR(anchors, &operation.key, anchor);
        if (anchor == NULL) continue;

        if (i == anchor->index) turn_into_write(&operation);
        else if (!adjust(&operation, anchor)) continue;
        history->operations[kept++] = operation;
    }
    history->count = kept;
    HASH_FREE(anchors);
}

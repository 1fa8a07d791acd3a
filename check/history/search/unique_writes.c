/* check/history/search/unique_writes.c - a put and the gets that saw it must form a block of the
 * order. Block A must precede B if A.first_return < B.last_call. Unless B must also precede A, the
 * sum of these two times is then smaller for A. So sorting by that sum finds an order if there is
 * one. */
#include "check/history/search/unique_writes.h"

#include <stdlib.h>

struct block {
    const char *value; /* NULL for the gets that found nothing */
    bool has_put;
    uint64_t first_return_ns, last_call_ns;
};

/* Equal strings have the same address (H2). A put comes before its gets. */
static int by_value(const void *a, const void *b)
{
    const struct block *left = a, *right = b;
    if (left->value != right->value) return left->value < right->value ? -1 : 1;
    return right->has_put - left->has_put;
}

static long double position(const struct block *block)
{
    return block->value == NULL ? -1 : (long double)block->first_return_ns + block->last_call_ns;
}

static int by_position(const void *a, const void *b)
{
    return (position(a) > position(b)) - (position(a) < position(b));
}

/* Make a block of each operation that matters. Return false if one is neither a get nor a put. */
static bool make_blocks(const struct operation *const *operations, struct block *blocks,
                        size_t *count)
{
    size_t used = 0;
    for (size_t i = 0; i < *count; i++) {
        const struct operation *operation = operations[i];
        bool is_put = operation->op == OPERATION_PUT, is_ok = operation->status == HISTORY_OK;
        if (!is_put && operation->op != OPERATION_GET) return false;
        if (!is_ok && !operation_may_write(operation)) continue;

        blocks[used++] =
            (struct block){ .value = is_put ? operation->value : operation->output,
                            .has_put = is_put,
                            .first_return_ns = is_ok ? operation->return_ns : TIME_NEVER,
                            .last_call_ns = operation->call_ns };
    }
    *count = used;
    return true;
}

/* Merge the blocks of each value. Return false unless exactly one put can precede its gets. */
static bool merge_blocks(struct block *blocks, size_t *count)
{
    qsort(blocks, *count, sizeof(*blocks), by_value);

    size_t used = 0;
    for (size_t i = 0; i < *count;) {
        struct block merged = blocks[i];
        uint64_t put_ns = merged.has_put ? merged.last_call_ns : 0;
        if (merged.has_put != (merged.value != NULL)) return false;

        for (i++; i < *count && blocks[i].value == merged.value; i++) {
            if (blocks[i].has_put || blocks[i].first_return_ns < put_ns) return false;
            merged.first_return_ns = MIN_OF(merged.first_return_ns, blocks[i].first_return_ns);
            merged.last_call_ns = MAX_OF(merged.last_call_ns, blocks[i].last_call_ns);
        }
        blocks[used++] = merged;
    }
    *count = used;
    return true;
}

/* Sort the blocks, and verify that this order respects real time (UW1). */
static bool order_blocks(struct block *blocks, size_t count)
{
    qsort(blocks, count, sizeof(*blocks), by_position);

    uint64_t last_call_ns = 0;
    for (size_t i = 0; i < count; i++) {
        if (blocks[i].first_return_ns < last_call_ns) return false;
        last_call_ns = MAX_OF(last_call_ns, blocks[i].last_call_ns);
    }
    return true;
}

bool unique_writes_have_order(const struct operation *const *operations, size_t count,
                              uint64_t memory_bytes)
{
    if (count > memory_bytes / sizeof(struct block)) return false;

    struct block *blocks = calloc(count, sizeof(*blocks));
    bool has_order = blocks != NULL && make_blocks(operations, blocks, &count) &&
                     merge_blocks(blocks, &count) && order_blocks(blocks, count);
    free(blocks);
    return has_order;
}

/* base/events/message_tally.c - keeps one row of counters for each label that a peer has used. */
#include "base/events/message_tally.h"

#include <string.h>

static uint64_t read_count(const struct tally_row *row, uint32_t to)
{
    return atomic_load_explicit(&row->sent[to], memory_order_relaxed);
}

static void write_count(struct tally_row *row, uint32_t to, uint64_t count)
{
    atomic_store_explicit(&row->sent[to], count, memory_order_relaxed);
}

uint32_t message_tally_rows(const struct message_tally *tally)
{
    /* a row is complete before it is counted (MT2) */
    uint32_t count = atomic_load_explicit(&tally->row_count, memory_order_acquire);
    return MIN_OF(count, (uint32_t)TALLY_ROWS_MAX);
}

/* Return NULL if the label is new, and all rows are in use. */
static struct tally_row *find_or_add_row(struct message_tally *tally, struct message_label label)
{
    uint32_t count = message_tally_rows(tally);
    for (struct tally_row *row = tally->rows; row < tally->rows + count; row++)
        if (row->rpc_kind == label.rpc_kind &&
            strncmp(row->type, label.type, sizeof(row->type)) == 0)
            return row;
    if (count == TALLY_ROWS_MAX) return NULL;

    /* an earlier process of this peer may have died while it wrote another label here */
    struct tally_row *row = &tally->rows[count];
    row->rpc_kind = label.rpc_kind;
    memset(row->type, 0, sizeof(row->type));
    memcpy(row->type, label.type, strnlen(label.type, sizeof(row->type) - 1));

    atomic_store_explicit(&tally->row_count, count + 1, memory_order_release);
    return row;
}

void message_tally_add(struct message_tally *tally, struct message_label label, uint32_t to)
{
    CHECK(to >= 1);
    CHECK(to <= PEER_MAX);

    struct tally_row *row = find_or_add_row(tally, label);
    if (row == NULL) tally->has_overflowed = 1;
    else write_count(row, to, read_count(row, to) + 1); /* there is only one writer (MT1) */
}

struct message_label message_tally_label(const struct message_tally *tally, uint32_t row)
{
    CHECK(row < TALLY_ROWS_MAX);
    uint32_t kind = MIN_OF(tally->rows[row].rpc_kind, (uint32_t)RPC_UNRECOGNIZED);
    return (struct message_label){ (uint8_t)kind, tally->rows[row].type };
}

uint64_t message_tally_count(const struct message_tally *tally, const struct kinds_list *list,
                             peer_set receivers)
{
    uint64_t count = 0;
    for (uint32_t row = 0; row < message_tally_rows(tally); row++) {
        if (list != NULL && !kinds_list_matches(list, message_tally_label(tally, row))) continue;

        for (peer_set left = receivers; left != 0; left &= left - 1)
            count += read_count(&tally->rows[row], (uint32_t)__builtin_ctzll(left));
    }
    return count;
}

void message_tally_copy(struct message_tally *copy, const struct message_tally *tally,
                        uint32_t slots)
{
    uint32_t count = message_tally_rows(tally);
    copy->row_count = count;
    copy->has_overflowed = tally->has_overflowed;

    for (uint32_t i = 0; i < count; i++) {
        const struct tally_row *row = &tally->rows[i];
        copy->rows[i].rpc_kind = row->rpc_kind;
        memcpy(copy->rows[i].type, row->type, sizeof(row->type));
        for (uint32_t to = 1; to <= slots; to++)
            write_count(&copy->rows[i], to, read_count(row, to));
    }
}

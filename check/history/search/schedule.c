/* check/history/search/schedule.c - tracks which moves are open at each return. It sorts calls and
 * returns, and gives each open move a slot, which later moves reuse. */
#include "check/history/search/schedule.h"

#include <stdlib.h>
#include <string.h>

/* ---- calls and returns ---- */

static void set_slot(struct schedule *schedule, uint32_t slot, const struct move *move)
{
    uint64_t bit = 1ull << (slot % 64);
    schedule->open_moves[slot] = move;
    schedule->blind_slots[slot / 64] &= ~bit;
    if (move != NULL && move_is_blind(move)) schedule->blind_slots[slot / 64] |= bit;
}

void schedule_open_moves(struct schedule *schedule, size_t at)
{
    size_t end = schedule->calls_end[at];
    while (schedule->called < end) {
        const struct move *move = &schedule->moves[schedule->called++];
        if (move->optional) schedule->kinds[move->kind].called++;
        else set_slot(schedule, move->slot, move);
    }
    while (schedule->called > end) {
        const struct move *move = &schedule->moves[--schedule->called];
        if (move->optional) schedule->kinds[move->kind].called--;
        else set_slot(schedule, move->slot, move->previous_in_slot);
    }
}

/* ---- preparation ---- */

static int by_return(const void *a, const void *b, void *moves)
{
    const struct move *left = (const struct move *)moves + *(const size_t *)a;
    const struct move *right = (const struct move *)moves + *(const size_t *)b;
    if (left->return_ns != right->return_ns) return left->return_ns < right->return_ns ? -1 : 1;
    return left < right ? -1 : left > right;
}

#define ORDER_BY(field)                                                                            \
    if (left->field != right->field) return left->field < right->field ? -1 : 1

/* Compare two moves by what they do, ignoring their timing. */
static int by_effect(const struct move *left, const struct move *right)
{
    ORDER_BY(need);
    ORDER_BY(effect);
    ORDER_BY(expect);
    ORDER_BY(result);
    ORDER_BY(suffix);
    return 0;
}

static int by_effect_and_call(const void *a, const void *b, void *moves)
{
    const struct move *left = (const struct move *)moves + *(const size_t *)a;
    const struct move *right = (const struct move *)moves + *(const size_t *)b;
    int order = by_effect(left, right);
    return order != 0 ? order : (left < right ? -1 : left > right);
}

static void sort_returns(struct schedule *schedule)
{
    for (size_t i = 0; i < schedule->count; i++)
        if (!schedule->moves[i].optional) schedule->returns[schedule->return_count++] = i;
    qsort_r(schedule->returns, schedule->return_count, sizeof(size_t), by_return, schedule->moves);
    for (size_t i = 0, end = 0; i < schedule->return_count; i++) {
        struct move *move = &schedule->moves[schedule->returns[i]];
        /* A call with the same timestamp as a return may have happened first. */
        while (end < schedule->count && schedule->moves[end].call_ns <= move->return_ns) end++;
        schedule->calls_end[i] = end;
        move->return_number = (uint32_t)i;
    }
}

/* Give each required move a slot. Return the number of slots. */
static uint32_t assign_slots(struct schedule *schedule, const struct move **spare)
{
    uint32_t slots = 0, spares = 0;
    size_t returned = 0;
    for (size_t i = 0; i < schedule->count; i++) {
        struct move *move = &schedule->moves[i];
        if (move->optional) continue;
        for (; returned < schedule->return_count; returned++) {
            const struct move *returned_move = schedule_return(schedule, returned);
            if (returned_move->return_ns >= move->call_ns) break;
            spare[spares++] = returned_move;
        }
        move->previous_in_slot = spares > 0 ? spare[--spares] : NULL;
        move->slot = move->previous_in_slot != NULL ? move->previous_in_slot->slot : slots++;
    }
    return slots;
}

/* Number the kinds, starting with those that have optional moves. `order` has room for all
 * moves. */
static void number_kinds(struct schedule *schedule, size_t *order)
{
    struct move *moves = schedule->moves;
    for (size_t i = 0; i < schedule->count; i++) order[i] = i;
    qsort_r(order, schedule->count, sizeof(size_t), by_effect_and_call, moves);
    size_t others = schedule->count; /* kinds without optional moves are numbered from the end */
    for (size_t begin = 0, end; begin < schedule->count; begin = end) {
        struct move_kind kind = { .move = &moves[order[begin]] };
        for (end = begin; end < schedule->count; end++) {
            if (by_effect(kind.move, &moves[order[end]]) != 0) break;
            kind.optional += moves[order[end]].optional;
        }
        size_t number = kind.optional > 0 ? schedule->kind_count++ : --others;
        if (kind.optional > 0) schedule->kinds[number] = kind;
        for (size_t i = begin; i < end; i++) moves[order[i]].kind = (uint32_t)number;
    }
}

/* Reserve bits for the counter of each kind, plus a guard bit that stays 0. Return the number of
 * 64-bit words that the counters need. */
static size_t assign_counters(struct schedule *schedule)
{
    size_t counters = 0;
    uint32_t used = 64;
    for (size_t i = 0; i < schedule->kind_count; i++) {
        struct move_kind *kind = &schedule->kinds[i];
        uint32_t bits = 33u - (uint32_t)__builtin_clz(kind->optional);
        if (used + bits > 64) {
            counters++;
            used = 0;
        }
        kind->counter = (uint32_t)counters - 1;
        kind->shift = used;
        kind->mask = (1ull << (bits - 1)) - 1;
        used += bits;
        schedule->guard[kind->counter] |= 1ull << (used - 1);
    }
    return counters;
}

bool schedule_build(struct schedule *schedule, const struct operation **operations, size_t count,
                    const bool *optional)
{
    *schedule = (struct schedule){ .moves = calloc(count + 1, sizeof(struct move)) };
    if (schedule->moves == NULL || !moves_build(&schedule->values, operations, count, optional,
                                                schedule->moves, &schedule->count))
        return false;
    size_t room = schedule->count + 1;
    void *scratch = calloc(room, sizeof(size_t));
    schedule->returns = calloc(room, sizeof(size_t));
    schedule->calls_end = calloc(room, sizeof(size_t));
    schedule->kinds = calloc(room, sizeof(struct move_kind));
    schedule->guard = calloc(room, sizeof(uint64_t));
    bool is_allocated =
        scratch && schedule->returns && schedule->calls_end && schedule->kinds && schedule->guard;
    if (is_allocated) {
        sort_returns(schedule);
        schedule->layout.words = assign_slots(schedule, scratch) / 64 + 1;
        number_kinds(schedule, scratch);
        schedule->layout.counters = assign_counters(schedule);
        schedule->layout.guard = schedule->guard;
        schedule->open_moves = calloc(schedule->layout.words * 64, sizeof(struct move *));
        schedule->blind_slots = calloc(schedule->layout.words, sizeof(uint64_t));
    }
    free(scratch);
    return is_allocated && schedule->open_moves != NULL && schedule->blind_slots != NULL;
}

void schedule_free(struct schedule *schedule)
{
    value_table_free(&schedule->values);
    free(schedule->moves);
    free(schedule->returns);
    free(schedule->calls_end);
    free(schedule->kinds);
    free(schedule->guard);
    free(schedule->open_moves);
    free(schedule->blind_slots);
    *schedule = (struct schedule){ 0 };
}

/* check/history/search/schedule.h - sorts the moves on one key by time. A move is an operation as
 * check/history/search/register.h encodes it. The schedule tracks which moves are open (called, but
 * not yet returned) at each return.
 * Owns   the moves, their kinds and slots, and the set of open moves at the current return.
 * Leaves the choice and the order of the moves that take effect to
 *        check/history/search/order_search.h.
 *
 * Returns of required moves are numbered from 0. An optional move never returns, so it stays open.
 * A required move has a slot: a bit that no other move uses while it is open. Optional moves of the
 * same kind cannot be distinguished, so they are only counted. */
#ifndef CHECK_HISTORY_SEARCH_SCHEDULE_H
#define CHECK_HISTORY_SEARCH_SCHEDULE_H

#include "check/history/search/branches.h"
#include "check/history/search/register.h"

/* A kind consists of all moves with the same need and effect. */
struct move_kind {
    const struct move *move; /* a representative move of this kind */
    uint32_t optional;       /* number of optional moves of this kind */
    uint32_t called;         /* number of optional moves of this kind that are open now */
    /* position of this kind's counter of used optional moves within a branch */
    uint32_t counter, shift;
    uint64_t mask;
};

struct schedule {
    struct value_table values;
    struct move *moves; /* all moves, sorted by call time */
    size_t count;
    size_t *returns; /* indexes of the required moves in `moves`, sorted by return time */
    size_t return_count;
    size_t *calls_end;       /* for each return, the number of calls before it */
    struct move_kind *kinds; /* the kinds that have optional moves */
    size_t kind_count;
    size_t called;                  /* number of moves called so far */
    const struct move **open_moves; /* for each slot, the open move that uses it */
    uint64_t *blind_slots;          /* slots of the open moves that can take effect in any state */
    uint64_t *guard;
    struct branch_layout layout;
};

/* Turn operations into moves and sort them. For `optional`, see moves_build(). Return false if out
 * of memory. Always call schedule_free() afterwards. */
bool schedule_build(struct schedule *schedule, const struct operation **operations, size_t count,
                    const bool *optional);
void schedule_free(struct schedule *schedule);
/* Open exactly those moves that were called before return `at`. */
void schedule_open_moves(struct schedule *schedule, size_t at);

static inline const struct move *schedule_return(const struct schedule *schedule, size_t at)
{
    return &schedule->moves[schedule->returns[at]];
}
/* Return the number of optional moves of a kind that are open and still unused in `branch`. */
static inline uint64_t unused_moves(const struct schedule *schedule, const struct move_kind *kind,
                                    uint64_t *branch)
{
    const uint64_t *used = branch_used(&schedule->layout, branch);
    return kind->called - (used[kind->counter] >> kind->shift & kind->mask);
}

#endif

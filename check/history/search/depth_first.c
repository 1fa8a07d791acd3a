/* check/history/search/depth_first.c - searches depth first for a valid order of operations. It
 * walks through a linked list of calls and returns, and unlinks each move as it is applied. */
#include "check/history/search/depth_first.h"
#include "base/rng.h"

#include <stdlib.h>
#include <string.h>

/* Link 0 is the sentinel of the circular list. Move i has two links: 2 * i + 1 is its
 * call, and 2 * i + 2 its return. Optional moves never return. */
struct move_link {
    uint32_t before, after;
    /* for the call of an optional move: the previous call of its kind, or 0 (D3) */
    uint32_t previous_of_kind;
    bool is_applied;    /* for a call: true if its move has taken effect */
    uint64_t random[2]; /* for a call: random bits that identify the move (D1) */
};

struct applied_move {
    uint64_t state; /* the state before the move */
    uint64_t rank;  /* its place among the moves that could have been next; 0 for a read */
    uint32_t call;
    uint32_t hidden_end; /* before the move */
};

enum {
    LINKS_PER_STEP = 32, /* to look at so many takes as long as the rest of a step */
    /* A guided search goes back by so many moves after so many steps without progress (D4). Every
     * second retreat is longer, every fourth longer still, and so on. */
    RETREAT_MOVES = 6,
    RETREAT_STEPS = 100,
};

static size_t index_of(uint32_t link)
{
    return (link - 1) / 2;
}

static const struct move *move_of(const struct depth_first *search, uint32_t link)
{
    return &search->schedule->moves[index_of(link)];
}

static bool is_call(uint32_t link)
{
    return link % 2 == 1;
}

/* ---- the list ---- */

static void append_link(struct move_link *links, uint32_t at)
{
    links[at].before = links[0].before;
    links[at].after = 0;
    links[links[0].before].after = at;
    links[0].before = at;
}

static void remove_link(struct move_link *links, uint32_t at)
{
    links[links[at].before].after = links[at].after;
    links[links[at].after].before = links[at].before;
}

/* Reinsert the most recently removed link. */
static void restore_link(struct move_link *links, uint32_t at)
{
    links[links[at].before].after = at;
    links[links[at].after].before = at;
}

/* Fill the list of calls and returns. `latest` has room for one call of each kind that has optional
 * moves. */
static void fill_list(struct depth_first *search, uint32_t *latest)
{
    const struct schedule *schedule = search->schedule;
    struct rng rng;
    rng_seed(&rng, schedule->count, 0, 0);
    for (size_t i = 0, move = 0; i < schedule->return_count; i++) {
        for (; move < schedule->calls_end[i]; move++) {
            uint32_t call = (uint32_t)(2 * move + 1);
            struct move_link *link = &search->links[call];
            for (size_t n = 0; n < COUNT(link->random); n++) link->random[n] = rng_next(&rng);
            /* the guide finds the optional moves itself, because there can be thousands */
            if (schedule->moves[move].optional && search->guidance.guide != NULL) {
                link->before = link->after = call;
                continue;
            }

            append_link(search->links, call);
            if (!schedule->moves[move].optional) continue;
            link->previous_of_kind = latest[schedule->moves[move].kind];
            latest[schedule->moves[move].kind] = call;
        }
        append_link(search->links, (uint32_t)(2 * schedule->returns[i] + 2));
    }
}

/* ---- branches (D1) ---- */

/* Return the hash table entry of a branch, or the empty entry in which to store it. */
static uint64_t *find_entry(uint64_t (*seen)[2], size_t capacity, const uint64_t branch[2])
{
    size_t at = branch[0] & (capacity - 1);
    while ((seen[at][0] != 0 || seen[at][1] != 0) &&
           (seen[at][0] != branch[0] || seen[at][1] != branch[1]))
        at = (at + 1) & (capacity - 1);
    return seen[at];
}

/* Make room for one more branch in the hash table. */
static bool reserve(struct depth_first *search, uint64_t memory_bytes)
{
    if (2 * search->seen_count < search->seen_capacity) return true;
    size_t capacity = MAX_OF(2 * search->seen_capacity, 256u), bytes = sizeof(*search->seen);
    if ((capacity + search->seen_capacity) * bytes > memory_bytes) return false;
    uint64_t (*seen)[2] = calloc(capacity, bytes);
    if (seen == NULL) return false;
    for (size_t i = 0; i < search->seen_capacity; i++)
        memcpy(find_entry(seen, capacity, search->seen[i]), search->seen[i], bytes);
    free(search->seen);
    search->seen = seen;
    search->seen_capacity = capacity;
    return true;
}

/* Mark the current branch as tried. Return false if it was already marked. */
static bool add_branch(struct depth_first *search)
{
    uint64_t guided = search->guidance.all_retreats << 32 | search->guidance.hidden_end;
    uint64_t branch[2] = { (search->sum[0] + guided * 0xbf58476d1ce4e5b9) ^
                               search->state * 0x9e3779b97f4a7c15,
                           search->sum[1] ^ search->state * 0xd6e8feb86659fd93 };
    uint64_t *entry = find_entry(search->seen, search->seen_capacity, branch);
    if (entry[0] == branch[0] && entry[1] == branch[1]) return false;
    memcpy(entry, branch, sizeof(branch));
    search->seen_count++;
    return true;
}

/* ---- one step ---- */

static bool is_read(const struct move *move)
{
    return move->effect == EFFECT_KEEP && !move->optional;
}

/* Take a move out of the list, and leave its effect to the caller. */
static void take_move(struct depth_first *search, uint32_t call, uint64_t rank)
{
    struct move_link *link = &search->links[call];
    search->applied[search->applied_count++] =
        (struct applied_move){ search->state, rank, call, (uint32_t)search->guidance.hidden_end };
    for (size_t i = 0; i < COUNT(search->sum); i++) search->sum[i] += link->random[i];
    link->is_applied = true;
    if (search->guidance.guide != NULL) guide_apply(search->guidance.guide, index_of(call));

    remove_link(search->links, call);
    if (move_of(search, call)->optional) return;
    remove_link(search->links, call + 1);
    search->required_left--;
}

static void apply_move(struct depth_first *search, uint32_t call, uint64_t rank)
{
    take_move(search, call, rank);
    search->state = move_result(&search->schedule->values, move_of(search, call), search->state);
}

/* Undo the latest move that was not a read, and the reads after it (D2). Return false if there is
 * none. */
static bool undo_last_move(struct depth_first *search)
{
    while (search->applied_count > 0) {
        const struct applied_move *applied = &search->applied[--search->applied_count];
        const struct move *move = move_of(search, applied->call);
        struct move_link *link = &search->links[applied->call];
        if (!move->optional) {
            restore_link(search->links, applied->call + 1);
            search->required_left++;
        }
        restore_link(search->links, applied->call);
        link->is_applied = false;
        if (search->guidance.guide != NULL)
            guide_undo(search->guidance.guide, index_of(applied->call));
        for (size_t i = 0; i < COUNT(search->sum); i++) search->sum[i] -= link->random[i];
        search->state = applied->state;
        search->guidance.hidden_end = applied->hidden_end;
        search->tried_rank = applied->rank;
        if (!is_read(move)) return true;
    }
    return false;
}

/* Apply all reads that the state satisfies (D2). */
static void apply_reads(struct depth_first *search)
{
    const struct move_link *links = search->links;
    uint64_t visits = 0;
    for (uint32_t at = links[0].after; is_call(at); visits++) {
        uint32_t before = links[at].before;
        const struct move *move = move_of(search, at);
        if (is_read(move) && move_is_possible(move, search->state)) take_move(search, at, 0);
        else before = at;
        /* take_move() can also remove the first return, so read the link again */
        at = links[before].after;
    }
    search->tried_rank = 0;
    search->steps += visits / LINKS_PER_STEP;
}

static bool can_apply(const struct depth_first *search, uint32_t call)
{
    const struct move *move = move_of(search, call);
    uint32_t previous_of_kind = search->links[call].previous_of_kind;
    if (previous_of_kind != 0 && !search->links[previous_of_kind].is_applied)
        return false; /* optional moves of one kind take effect in call order (D3) */
    return move_is_possible(move, search->state) &&
           !(move->optional && move_keeps_state(move, search->state));
}

/* Apply the next move that the state allows. Return false if there is none before the first
 * return. A move's rank is its call. */
static bool apply_next_move(struct depth_first *search)
{
    uint32_t at = search->links[search->tried_rank].after;
    while (is_call(at) && !can_apply(search, at)) at = search->links[at].after;
    if (is_call(at)) apply_move(search, at, at);
    return is_call(at);
}

static void update_furthest(struct depth_first *search)
{
    uint32_t at = search->links[0].after;
    while (is_call(at)) at = search->links[at].after;
    search->furthest = MAX_OF(search->furthest, move_of(search, at)->return_number);
}

/* ---- the guided search (D4) ---- */

static void retreat_if_stuck(struct depth_first *search)
{
    struct guidance *guidance = &search->guidance;
    if (search->required_left < guidance->least_left) {
        guidance->least_left = search->required_left;
        guidance->retreats = 0;
    }

    unsigned level = (unsigned)__builtin_ctz(guidance->retreats + 1);
    if (search->required_left >= guidance->recent_least_left) {
        if (search->steps - guidance->progress_step <= (uint64_t)RETREAT_STEPS << level / 2) return;

        for (uint64_t left = (uint64_t)RETREAT_MOVES << level; left > 0; left--)
            undo_last_move(search);
        search->tried_rank = 0;
        guidance->retreats++;
        guidance->all_retreats++;
    }
    guidance->recent_least_left = search->required_left;
    guidance->progress_step = search->steps;
}

static bool apply_guided_move(struct depth_first *search)
{
    struct guidance *guidance = &search->guidance;
    retreat_if_stuck(search);

    struct guide_question question = { search->state,
                                       .open = guidance->open,
                                       .hidden_end = guidance->hidden_end,
                                       .tried_rank = search->tried_rank,
                                       .patience = (unsigned)__builtin_ctz(guidance->retreats + 1),
                                       .shuffle =
                                           guidance->retreats > 0 ? guidance->all_retreats : 0 };
    uint32_t at = search->links[0].after;
    for (; is_call(at); at = search->links[at].after)
        guidance->open[question.open_count++] = (uint32_t)index_of(at);
    question.urgent = move_of(search, at);

    struct guide_choice choice;
    if (!guide_choose(guidance->guide, &question, &choice)) return false;

    uint32_t call = (uint32_t)(2 * choice.move + 1);
    if (choice.is_hidden) take_move(search, call, choice.rank);
    else apply_move(search, call, choice.rank);

    if (!choice.is_hidden && move_overwrites(move_of(search, call)))
        guidance->hidden_end = search->schedule->calls_end[question.urgent->return_number];
    return true;
}

/* ---- both searches ---- */

enum depth_first_result depth_first_run(struct depth_first *search, uint64_t steps,
                                        uint64_t memory_bytes)
{
    bool is_guided = search->guidance.guide != NULL;
    for (uint64_t end = search->steps + steps; search->required_left > 0; search->steps++) {
        if (search->steps >= end) return DEPTH_FIRST_UNDECIDED;
        if (!reserve(search, memory_bytes)) return DEPTH_FIRST_GAVE_UP;

        if (is_guided ? apply_guided_move(search) : apply_next_move(search)) {
            apply_reads(search);
            if (search->required_left == 0 || add_branch(search)) continue;
        }
        update_furthest(search);
        if (!undo_last_move(search)) return is_guided ? DEPTH_FIRST_GAVE_UP : DEPTH_FIRST_NONE;
    }
    return DEPTH_FIRST_FOUND;
}

/* ---- setup and teardown ---- */

bool depth_first_init(struct depth_first *search, const struct schedule *schedule, bool is_guided)
{
    *search = (struct depth_first){
        .schedule = schedule,
        .guidance = { .guide = is_guided ? guide_new(schedule) : NULL,
                      .open = is_guided ? calloc(schedule->count + 1, sizeof(uint32_t)) : NULL,
                      .least_left = SIZE_MAX,
                      .recent_least_left = SIZE_MAX },
        .links = calloc(2 * schedule->count + 1, sizeof(struct move_link)),
        .applied = calloc(schedule->count + 1, sizeof(struct applied_move)),
        .required_left = schedule->return_count,
    };
    uint32_t *latest = calloc(schedule->kind_count + 1, sizeof(*latest));
    bool is_allocated = search->links != NULL && search->applied != NULL && latest != NULL;
    if (is_guided) is_allocated &= search->guidance.guide != NULL && search->guidance.open != NULL;
    if (is_allocated) {
        fill_list(search, latest);
        apply_reads(search);
    }
    free(latest);
    return is_allocated;
}

void depth_first_free(struct depth_first *search)
{
    guide_free(search->guidance.guide);
    free(search->guidance.open);
    free(search->links);
    free(search->applied);
    free(search->seen);
    *search = (struct depth_first){ 0 };
}

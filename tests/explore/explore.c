/* tests/explore/explore.c - the breadth-first search. run_search() completes each depth before it
 * begins the next one (E1). */
#include "tests/explore/explore.h"

#include "base/process/interrupt.h"
#include "tests/explore/byte_queue.h"
#include "tests/explore/fingerprint.h"
#include "tests/explore/visited.h"

#include <setjmp.h>
#include <stdlib.h>
#include <string.h>

enum { BATCH = 100, BATCH_MORE = 128, ACTION_BYTES = sizeof(struct action) };
static_assert(BATCH < BATCH_MORE,
              "one byte must store both the number of children and the BATCH_MORE flag");

struct state_search {
    const struct explore_options *options;
    struct explore_result *result;
    struct executor exec;
    struct symmetry symmetry;
    struct visited visited;
    struct chunk_pool pool;
    struct byte_queue frontier, next, trace;
    uint64_t expanded;     /* sequence number of the state that is being expanded */
    struct action current; /* the current event */
    uint32_t depth;
    uint64_t started_ns, reported_ns;
    /* a batch of one state's children whose fingerprints have not been looked up yet */
    struct state children[BATCH];
    uint64_t fingerprints[BATCH];
    struct action actions[BATCH];
    uint32_t count;
};

/* ---- failed CHECKs in the core ---- */

static jmp_buf *check_jump;
static struct executor *checked_executor;

static void handle_failed_check(const struct failed_check *check)
{
    /* a failed CHECK outside the core is a bug in the search itself */
    if (check_jump == NULL || strncmp(check->file, "node/core/", 10) != 0) return;
    report_failed_check(checked_executor, check);
    longjmp(*check_jump, 1);
}

/* Call execute_action(). A failed CHECK in the core counts as a violation. */
static enum executed execute_checked(struct executor *exec, const struct state *before,
                                     struct action action, struct state *after)
{
    jmp_buf buffer;
    volatile enum executed executed = EXECUTED_VIOLATION;
    check_jump = &buffer;
    checked_executor = exec;
    check_set_handler(handle_failed_check);
    if (_setjmp(buffer) == 0) executed = execute_action(exec, before, action, after);
    check_set_handler(NULL);
    check_jump = NULL;
    return executed;
}

enum executed explore_execute(struct executor *exec, const struct state *before,
                              struct action action, struct state *after)
{
    enum executed executed = execute_checked(exec, before, action, after);
    uint32_t lost = executed == EXECUTED ? losses_first(exec, after) : 0;
    if (lost == 0) return executed;
    for (uint32_t i = 0; i < action.loss; i++) lost = losses_next(after, lost);
    state_remove_messages(after, lost);
    return executed;
}

/* ---- memory ---- */

/* Divide the memory between the set of visited states and the queues. */
static void divide_memory(struct state_search *search)
{
    uint64_t total = search->options->memory_bytes;
    search->pool.bytes_max = total > search->visited.bytes ? total - search->visited.bytes : 0;
    search->visited.bytes_max = total > search->pool.bytes ? total - search->pool.bytes : 0;
}

static bool add_state(struct state_search *search, const struct state *state)
{
    divide_memory(search);
    uint8_t *space = byte_queue_reserve(&search->pool, &search->next, STATE_BYTES_MAX + 8);
    if (space == NULL) return false;
    byte_queue_add(&search->next, state_pack(state, space));
    return true;
}

/* ---- one state ---- */

static void count_event(struct state_search *search, struct action action,
                        const struct state *before, const struct state *after)
{
    struct explore_result *result = search->result;
    result->events++;
    result->executed[action.kind]++;
    for (uint32_t i = 0; i < search->options->bounds.peers; i++) {
        uint64_t old_word = before->peer[i], new_word = after->peer[i];
        if (old_word == new_word) continue;
        result->elections +=
            FIELD_GET(new_word, ROLE) == LEADER && FIELD_GET(old_word, ROLE) != LEADER;
        result->commits += FIELD_GET(new_word, COMMIT) > FIELD_GET(old_word, COMMIT);
    }
}

/* Add the new children to the next frontier. `more` is true if the same state has more children to
 * come. Return false if memory runs out. */
static bool add_new_children(struct state_search *search, bool more)
{
    divide_memory(search);
    uint8_t *trace = byte_queue_reserve(&search->pool, &search->trace, 1 + BATCH * ACTION_BYTES);
    if (trace == NULL) return false;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < search->count; i++) {
        bool added;
        err_t err = visited_add(&search->visited, search->fingerprints[i], &added);
        if (err != ERR_OK) return false;
        if (!added) continue;
        if (!add_state(search, &search->children[i])) return false;
        memcpy(trace + 1 + ACTION_BYTES * kept++, &search->actions[i], ACTION_BYTES);
    }
    trace[0] = (uint8_t)(kept | (more ? BATCH_MORE : 0));
    byte_queue_add(&search->trace, 1u + ACTION_BYTES * kept);
    search->trace.last->parents += more ? 0 : 1;
    search->trace.last->children += kept;
    search->count = 0;
    return true;
}

/* Append a child to the batch. Return false if memory runs out. */
static bool add_child(struct state_search *search, struct action action)
{
    uint32_t i = search->count++;
    search->actions[i] = action;
    search->fingerprints[i] = state_fingerprint(&search->symmetry, &search->children[i]);
    visited_prefetch(&search->visited, search->fingerprints[i]);
    return search->count < BATCH || add_new_children(search, true);
}

/* The network is over capacity. Add a child state for each set of messages it could lose. */
static bool add_children_with_losses(struct state_search *search, struct action action)
{
    struct state full;
    state_copy(&full, &search->children[search->count]);

    for (uint32_t lost = losses_first(&search->exec, &full); lost != 0;
         lost = losses_next(&full, lost), action.loss++) {
        struct state *child = &search->children[search->count];
        state_copy(child, &full);
        state_remove_messages(child, lost);
        search->result->lost += peer_count(lost);
        if (!add_child(search, action)) return false;
    }
    return true;
}

enum expanded { EXPANDED, EXPANDED_VIOLATION, EXPANDED_FULL, EXPANDED_TOO_LARGE };

static enum expanded expand_state(struct state_search *search, const struct state *state)
{
    struct action actions[ACTIONS_MAX];
    uint32_t count = possible_actions(&search->exec, state, actions);
    for (uint32_t i = 0; i < count; i++) {
        struct state *child = &search->children[search->count];
        search->current = actions[i];
        enum executed executed = execute_checked(&search->exec, state, actions[i], child);
        if (executed == EXECUTED_VIOLATION) return EXPANDED_VIOLATION;
        if (executed == EXECUTED_TOO_LARGE) return EXPANDED_TOO_LARGE;
        if (executed == EXECUTED_NOTHING) continue;

        count = add_variants(&search->exec, actions[i], actions, count);
        count_event(search, actions[i], state, child);
        bool fits = child->count <= search->options->bounds.messages;
        if (fits ? !add_child(search, actions[i]) : !add_children_with_losses(search, actions[i]))
            return EXPANDED_FULL;
    }
    return add_new_children(search, false) ? EXPANDED : EXPANDED_FULL;
}

/* ---- the path to a state ---- */

/* Return the parent of state `number`, which must not be 0. Store the event that led from the
 * parent to the state in *action. */
static uint64_t parent_of(const struct state_search *search, uint64_t number, struct action *action)
{
    uint64_t parent = 0, child = 1; /* numbers of the first parent and the first child in `chunk` */
    const struct chunk *chunk = search->trace.first;
    for (; child + chunk->children <= number; chunk = chunk->next) {
        child += chunk->children;
        parent += chunk->parents;
        CHECK(chunk->next != NULL);
    }
    for (const uint8_t *at = chunk->bytes;;) {
        uint32_t kept = *at & (BATCH_MORE - 1);
        if (child + kept > number) {
            memcpy(action, at + 1 + ACTION_BYTES * (number - child), ACTION_BYTES);
            return parent;
        }
        if ((*at & BATCH_MORE) == 0) parent++;
        child += kept;
        at += 1 + ACTION_BYTES * kept;
    }
}

/* Record the current finding, and the events that lead to it. */
static void record_finding(struct state_search *search)
{
    struct explore_result *result = search->result;
    result->end = EXPLORED_VIOLATION;
    result->finding = search->exec.finding;
    result->actions[search->depth - 1] = search->current;
    uint64_t number = search->expanded;
    for (uint32_t i = search->depth - 1; i-- > 0;)
        number = parent_of(search, number, &result->actions[i]);
    CHECK(number == 0);
}

/* ---- one depth ---- */

static void report_progress(struct state_search *search)
{
    const struct explore_options *options = search->options;
    if (options->progress == NULL || options->progress_ns == 0) return;
    uint64_t now_ns = real_now_ns();
    if (now_ns - search->reported_ns < options->progress_ns) return;
    search->reported_ns = now_ns;
    struct explore_progress progress = {
        .depth = search->depth,
        .states = search->visited.count,
        .frontier = search->frontier.items + search->next.items,
        .bytes = search->visited.bytes + search->pool.bytes,
        .elapsed_ns = now_ns - search->started_ns,
    };
    options->progress(&progress, options->context);
}

/* Compute the children of all states in the frontier. Return false if the search has ended;
 * result->end then says why. */
static bool expand_frontier(struct state_search *search)
{
    struct state state;
    while (search->frontier.first != NULL) {
        const struct chunk *chunk = search->frontier.first;
        const uint8_t *at = chunk->bytes;
        for (uint32_t i = 0; i < chunk->items; i++, search->expanded++) {
            at += state_unpack(at, &state);
            enum expanded expanded = expand_state(search, &state);
            if (expanded == EXPANDED) continue;
            if (expanded == EXPANDED_VIOLATION) record_finding(search);
            else if (expanded == EXPANDED_TOO_LARGE) search->result->end = EXPLORED_TOO_LARGE;
            else search->result->end = EXPLORED_OUT_OF_MEMORY;
            return false;
        }
        byte_queue_drop_chunk(&search->pool, &search->frontier);
        report_progress(search);
        if (interrupt_has_arrived()) {
            search->result->end = EXPLORED_INTERRUPTED;
            return false;
        }
    }
    return true;
}

/* ---- the search ---- */

static err_t begin_search(struct state_search *search)
{
    const struct explore_options *options = search->options;
    executor_init(&search->exec, &options->bounds, &options->rules);
    symmetry_init(&search->symmetry, options->bounds.peers, options->symmetry);
    if (visited_init(&search->visited, options->memory_bytes) != ERR_OK) return ERR_SYSTEM;
    struct state state;
    bool added;
    bounds_first_state(&options->bounds, &state);
    err_t err = visited_add(&search->visited, state_fingerprint(&search->symmetry, &state), &added);
    if (err == ERR_OK && add_state(search, &state)) return ERR_OK;
    return err_set(ERR_INPUT, "%llu bytes of memory are not enough to start the search",
                   (unsigned long long)options->memory_bytes);
}

static void run_search(struct state_search *search)
{
    struct explore_result *result = search->result;
    for (;;) {
        search->frontier = search->next;
        search->next = (struct byte_queue){ 0 };
        result->end = search->frontier.items == 0 ? EXPLORED_ALL : EXPLORED_DEPTH;
        if (result->end == EXPLORED_ALL || search->depth == search->options->depth) return;
        search->depth++;
        if (!expand_frontier(search)) break;
        result->depth = search->depth;
    }
    if (result->end == EXPLORED_VIOLATION) result->depth = search->depth;
}

err_t explore(const struct explore_options *options, struct explore_result *result)
{
    CHECK(options->depth >= 1);
    CHECK(options->depth <= EXPLORE_DEPTH_MAX);
    err_t err = bounds_check(&options->bounds);
    if (err != ERR_OK) return err;
    struct state_search *search = calloc(1, sizeof(*search));
    if (search == NULL) return err_set(ERR_SYSTEM, "out of memory");
    memset(result, 0, sizeof(*result));
    search->options = options;
    search->result = result;
    search->started_ns = search->reported_ns = real_now_ns();
    err = begin_search(search);
    if (err == ERR_OK) run_search(search);
    result->states = search->visited.count;
    result->bytes = search->visited.bytes + search->pool.bytes;
    result->elapsed_ns = real_now_ns() - search->started_ns;
    byte_queue_free(&search->pool, &search->frontier);
    byte_queue_free(&search->pool, &search->next);
    byte_queue_free(&search->pool, &search->trace);
    chunk_pool_free(&search->pool);
    visited_free(&search->visited);
    free(search);
    return err;
}

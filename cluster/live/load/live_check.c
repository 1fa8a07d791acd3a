/* cluster/live/load/live_check.c - collects operations, and hands them to one checker process after
 * another. */
#include "cluster/live/load/live_check.h"

#include "check/history/history_tail.h"
#include "cluster/live/load/abandoned_keys.h"
#include "fault/load_mix.h"

#include <stdlib.h>
#include <utlist.h>

enum {
    WINDOW_BYTES_MAX = 32 << 20,              /* about 150,000 operations */
    BACKLOG_BYTES = WINDOW_BYTES_MAX * 5 / 8, /* a load waits, so that the window does not fill */
    /* A small window is kept whole, so that a report can name the write of a stale value. */
    WHOLE_WINDOW_OPERATIONS = 1000,
    WHOLE_WINDOW_BYTES = 1 << 20,
};
static const struct linearizable_limits round_limits = { 256 << 20, 5 * NS_PER_S };
static const uint64_t ROUND_INTERVAL_NS = 100 * NS_PER_MS;
/* A large round is followed by a longer pause, because each fork also costs the supervisor a copy
 * of every page that it then writes. */
static const uint64_t LARGE_ROUND_INTERVAL_NS = 400 * NS_PER_MS;
/* A round that takes longer than this cannot show a wrong answer within two seconds. */
static const uint64_t LATE_ROUND_NS = NS_PER_S;

struct live_check {
    struct history window; /* only finished operations */
    size_t handed_count;   /* how many of them some round has already got */
    struct live_call *open_calls;
    struct abandoned_keys abandoned;
    struct checker_process checker;
    uint64_t round_began_ns, next_round_ns; /* real time */
    bool has_skipped;                       /* some operations will never get a verdict (LC2) */
    bool has_given_up;                      /* and neither will any later ones */
};

static struct history empty_window(void)
{
    return (struct history){ .shorten = load_mix_shorten, .is_live = true };
}

struct live_check *live_check_open(bool has_old_values, const struct client_record *record)
{
    struct live_check *check = xcalloc(1, sizeof(*check));
    check->window = empty_window();
    check->window.record = record;
    check->checker.has_old_values = has_old_values;
    return check;
}

void live_check_close(struct live_check *check)
{
    checker_process_stop(&check->checker);
    history_free(&check->window);
    abandoned_keys_free(&check->abandoned);
    free(check);
}

/* If the window lacks a write, a correct read of its value would look wrong. So the check cannot go
 * on if it has lost an operation, and does not know of which key (LC1). */
static void give_up_unless(struct live_check *check, bool has_lost_nothing)
{
    check->has_given_up |= !has_lost_nothing;
    check->has_skipped |= !has_lost_nothing;
}

/* ---- the supervisor's own operations ---- */

void live_check_begin(struct live_check *check, struct live_call *call)
{
    DL_APPEND(check->open_calls, call);
}

void live_check_end(struct live_check *check, struct live_call *call,
                    const struct operation *operation)
{
    DL_DELETE(check->open_calls, call);
    give_up_unless(check, history_add(&check->window, operation) == ERR_OK);
}

/* ---- rounds ---- */

/* An answer can show a write whose own client is still waiting, so a round needs those too. */
static err_t add_open_calls(struct live_check *check, const struct load *load)
{
    err_t err = load != NULL ? load_add_open_calls(load, &check->window) : ERR_OK;
    for (struct live_call *call = check->open_calls; call != NULL; call = call->next)
        if (err == ERR_OK) err = history_add(&check->window, &call->operation);
    return err;
}

/* Some keys are too many, have too large values, or too many writes with an unknown outcome. */
static void make_room(struct live_check *check)
{
    while (check->window.bytes > WINDOW_BYTES_MAX / 2) {
        abandoned_keys_add_largest(&check->abandoned, &check->window);
        abandoned_keys_remove(&check->abandoned, &check->window);
        check->has_skipped = true;
    }
}

static void begin_round(struct live_check *check, const struct load *load)
{
    struct history *window = &check->window;
    size_t finished_count = window->count;
    give_up_unless(check, add_open_calls(check, load) == ERR_OK);
    if (check->has_given_up) return;

    size_t whole_count = window->count;
    abandoned_keys_remove(&check->abandoned, window); /* they lack earlier writes (LC1) */
    bool has_same_positions = window->count == whole_count;

    check->round_began_ns = real_now_ns();
    check->has_skipped |= checker_process_start(&check->checker, window, &round_limits) != ERR_OK;

    bool is_small = window->count <= WHOLE_WINDOW_OPERATIONS && window->bytes <= WHOLE_WINDOW_BYTES;
    check->next_round_ns =
        check->round_began_ns + (is_small ? ROUND_INTERVAL_NS : LARGE_ROUND_INTERVAL_NS);
    if (is_small && has_same_positions) window->count = finished_count;
    else history_forget(window);

    make_room(check);
    check->handed_count = window->count;
}

/* Return what the running round has found, if it has just ended with a wrong answer. */
static const struct wrong_answer *poll_round(struct live_check *check)
{
    enum linearizable_verdict verdict = LINEARIZABLE_UNDECIDED;
    char *report = NULL;
    if (checker_process_poll(&check->checker, &verdict, &report) == ERR_EMPTY) return NULL;

    free(report);
    check->has_skipped |= verdict == LINEARIZABLE_UNDECIDED;
    return verdict == LINEARIZABLE_NO ? &check->checker.wrong : NULL;
}

static bool is_round_due(const struct live_check *check)
{
    bool has_news = check->window.count > check->handed_count;
    bool is_time = real_now_ns() >= check->next_round_ns || live_check_has_backlog(check);
    return check->checker.pid == 0 && has_news && is_time;
}

const struct wrong_answer *live_check_poll(struct live_check *check, struct load *load)
{
    const struct wrong_answer *wrong = check->checker.pid != 0 ? poll_round(check) : NULL;
    if (load != NULL) give_up_unless(check, load_follow_history(load, &check->window) == ERR_OK);
    if (wrong != NULL) return wrong;

    if (check->has_given_up) { /* the load's files are only emptied after they have been read */
        history_free(&check->window);
        check->window = empty_window();
        check->handed_count = 0;
        return NULL;
    }

    /* only a new round makes room, so a slow one has to go */
    bool is_full = check->window.bytes > WINDOW_BYTES_MAX;
    if (is_full) {
        check->has_skipped |= check->checker.pid != 0;
        checker_process_stop(&check->checker);
    }
    if (is_full || is_round_due(check)) begin_round(check, load);
    return NULL;
}

bool live_check_has_backlog(const struct live_check *check)
{
    return check->window.bytes > BACKLOG_BYTES;
}

bool live_check_is_idle(const struct live_check *check)
{
    return check->checker.pid == 0 && check->window.count == check->handed_count;
}

enum read_check live_check_state(const struct live_check *check)
{
    if (check->has_skipped) return READS_SKIPPED;

    bool is_late = check->checker.pid != 0 && real_now_ns() > check->round_began_ns + LATE_ROUND_NS;
    return is_late ? READS_LATE : READS_CHECKED;
}

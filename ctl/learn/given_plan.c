/* ctl/learn/given_plan.c - polls the interpreter, and publishes the plan's pages. */
#include "ctl/learn/given_plan.h"

#include "cluster/live/live_backend.h"
#include "ctl/learn/lessons.h"
#include "fault/plan/interpreter.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct given_plan {
    /* This must be the first member, because say() receives a pointer to it. */
    struct live_backend live;
    const struct plan *plan;
    const char *path;
    bool has_dashboard;
    struct interpreter *interpreter;
    bool has_ended;
    bool was_unsafe; /* the supervisor had found a violation when the plan ended */

    struct lesson_page page;
    struct lesson_reader reader;
    uint64_t continued; /* the value of reader.continued when the page appeared */

    /* the backend's own check_history, which this module wraps */
    bool (*check_history)(void *state, struct expected_failures expected, struct verdict *verdict);
    /* the supervisor's observer of events, which the backend replaces while the plan runs */
    void (*each_event)(void *context, const struct trace_event *event);
    void *context;
};

static struct cluster *cluster_of(const struct given_plan *given)
{
    return given->live.supervisor->cluster;
}

/* ---- pages ---- */

static void publish_page(struct given_plan *given, enum lesson_state state)
{
    given->page.state = state;
    latch_write(region_lesson_page(cluster_of(given)->region), &given->page, LESSON_PAGE_WORDS);
}

/* Show given->page until the user presses Enter, whose label is `enter`. */
static void show_page(struct given_plan *given, enum lesson_state state, const char *enter)
{
    given->continued = given->reader.continued;
    given->page.say_count++;
    given->page.time_ns = cluster_now_ns(cluster_of(given));
    snprintf(given->page.enter, sizeof(given->page.enter), "%s", enter);
    publish_page(given, state);
}

static bool has_continued(const struct given_plan *given)
{
    return given->reader.continued != given->continued;
}

/* Show the text of a `say` statement. Return true when the plan can go on. */
static bool say(void *state, const struct step *step)
{
    struct given_plan *given = state;
    struct cluster *cluster = cluster_of(given);
    if (!given->has_dashboard) return true;

    if (given->page.state == LESSON_NONE) {
        struct clock_state clock;
        CHECK(clock_read(region_clock(cluster->region), &clock));
        given->page.rate_ppm = clock_chosen_rate(&clock);
        cluster_set_clock_rate(cluster, 0);

        lesson_set_page(&given->page, given->plan, step);
        show_page(given, LESSON_WAITS, "continues");
    }
    if (!has_continued(given)) return false;

    if (cluster_clock_rate(cluster) == 0) cluster_set_clock_rate(cluster, given->page.rate_ppm);
    publish_page(given, LESSON_NONE);
    return true;
}

/* ---- the end of the plan ---- */

static void print_failure(const struct given_plan *given)
{
    fprintf(stderr, "ringside up: %s: %s\n", given->path,
            interpreter_result(given->interpreter)->failure);
}

static bool has_failed(const struct given_plan *given)
{
    return interpreter_result(given->interpreter)->failure[0] != '\0';
}

static bool is_over(const struct given_plan *given)
{
    return has_failed(given) || interpreter_current_step(given->interpreter) == NULL;
}

/* Check the history only for `expect linearizable`. The interpreter also asks for a check after the
 * last step, but that would stop a load that the plan wants to leave running. */
static bool check_history(void *state, struct expected_failures expected, struct verdict *verdict)
{
    struct given_plan *given = state;
    return !is_over(given) && given->check_history(state, expected, verdict);
}

static void end_plan(struct given_plan *given)
{
    given->has_ended = true;
    given->was_unsafe = given->live.supervisor->violated;
    given->live.supervisor->each_event = given->each_event;
    given->live.supervisor->context = given->context;
    if (!has_failed(given) || given->was_unsafe) return;

    if (!given->has_dashboard) {
        print_failure(given);
        return;
    }

    char text[sizeof(given->page.text)];
    snprintf(text, sizeof(text), "The plan has failed: %.900s",
             interpreter_result(given->interpreter)->failure);
    lesson_set_text(&given->page, text);
    given->page.pane = PANE_CLUSTER;
    given->page.rate_ppm = 0;
    show_page(given, LESSON_OVER, "closes");
}

/* ---- running ---- */

struct given_plan *given_plan_open(struct supervisor *supervisor, const struct plan *plan,
                                   const char *path, bool has_dashboard)
{
    struct given_plan *given = xcalloc(1, sizeof(*given));
    given->plan = plan;
    given->path = path;
    given->has_dashboard = has_dashboard;
    given->each_event = supervisor->each_event;
    given->context = supervisor->context;

    snprintf(given->page.title, sizeof(given->page.title), "%s", basename(path));
    lesson_apply_directions(&given->page, plan, plan->steps);
    supervisor->lesson_reader = &given->reader;

    live_backend_open(&given->live, supervisor);
    given->live.backend.say = say;
    given->check_history = given->live.backend.check_history;
    given->live.backend.check_history = check_history;
    given->interpreter = interpreter_open(&given->live.backend, plan, NULL);
    return given;
}

uint64_t given_plan_poll(struct given_plan *given)
{
    if (given->has_ended) {
        bool closes_page = given->page.state != LESSON_NONE && has_continued(given);
        if (closes_page) publish_page(given, LESSON_NONE);
        return TIME_NEVER;
    }

    /* While the clock is stopped, a plan counts real time (LB1). Reading a page must not count, or
     * all later `at` statements would be due at once. */
    if (given->page.state == LESSON_WAITS) given->live.real_ns = real_now_ns();

    interpreter_poll(given->interpreter);
    if (!is_over(given))
        return live_backend_real_ns(&given->live, interpreter_wake_ns(given->interpreter));

    end_plan(given);
    return TIME_NEVER;
}

int given_plan_close(struct given_plan *given)
{
    int code = EXIT_OK;
    if (has_failed(given))
        code = interpreter_exit_code(interpreter_result(given->interpreter)->end);

    /* the caller reports a violation of safety */
    if (has_failed(given) && given->has_dashboard && !given->was_unsafe) print_failure(given);

    interpreter_close(given->interpreter);
    live_backend_close(&given->live);
    free(given);
    return code;
}

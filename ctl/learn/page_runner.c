/* ctl/learn/page_runner.c - polls the interpreter, shows its pages, and waits for the reader. */
#include "ctl/learn/page_runner.h"

#include "cluster/live/control/live_execute.h"
#include "ctl/learn/lessons.h"

#include <stdio.h>
#include <string.h>

/* Fast-forward clock rate, used when the reader presses Enter during a running lesson. */
enum { FAST_PPM = 4 * PPM };
enum { SLOW_MOTION_PPM = PPM / 10 };
/* Real time that a long `wait TIME` takes while a lesson returns to a page. */
static const uint64_t REPLAYED_WAIT_NS = NS_PER_S / 4;
/* In slow motion, the clock runs at most this far past the event that a step waits for. */
static const uint64_t OVERSHOOT_NS = 2 * NS_PER_MS;

static struct cluster *cluster_of(const struct page_runner *runner)
{
    return runner->live.supervisor->cluster;
}

static bool is_staged(const struct page_runner *runner)
{
    return runner->closing != NULL;
}

/* ---- the page ---- */

static void publish_page(struct page_runner *runner)
{
    lesson_page_write(region_lesson_page(cluster_of(runner)->region), &runner->page);
}

static struct latch *clock_of(const struct page_runner *runner)
{
    return region_clock(cluster_of(runner)->region);
}

/* Return the clock's rate without slow motion. */
static uint64_t chosen_rate(const struct page_runner *runner)
{
    struct clock_state clock;
    CHECK(clock_read(clock_of(runner), &clock));
    return clock_chosen_rate(&clock);
}

static bool is_timed_wait(const struct step *step)
{
    return step != NULL && step->kind == STEP_WAIT && step->time_ns > 0;
}

/* Speed up the clock if the reader has pressed Enter during a running lesson. Save the plan's own
 * rate in page.rate_ppm, so that it can be restored after the next page. */
static void speed_up(struct page_runner *runner)
{
    uint64_t rate_ppm = chosen_rate(runner);
    if (runner->reader.continued == runner->continued) {
        if (!is_staged(runner)) runner->plan_rate_ppm = rate_ppm; /* the user may have changed it */
        return;
    }

    uint64_t plan_ppm = runner->page.rate_ppm = runner->plan_rate_ppm;
    /* keep a slow rate if the step has no time limit, or the clock would run past its event */
    uint64_t wanted_ppm = is_timed_wait(runner->step) || plan_ppm >= PPM ? FAST_PPM : plan_ppm;
    if (rate_ppm != wanted_ppm) cluster_set_clock_rate(cluster_of(runner), wanted_ppm);
}

void page_runner_show(struct page_runner *runner, enum lesson_state state, const char *enter)
{
    struct lesson_page *page = &runner->page;
    runner->continued = runner->reader.continued;
    lesson_take_prospects(page, runner->prospects);
    page->state = state;
    page->say_count++;
    page->page += !page->is_on_hold;
    page->time_ns = runner->live.cluster_ns;
    snprintf(page->enter, sizeof(page->enter), "%s", enter);
    publish_page(runner);
}

bool page_runner_is_returning(const struct page_runner *runner)
{
    return runner->page.page < runner->first_page && !runner->page.is_on_hold;
}

static void mark_running(struct page_runner *runner)
{
    runner->page.state = LESSON_RUNS;
    snprintf(runner->page.enter, sizeof(runner->page.enter), "speeds up");
    publish_page(runner);
}

static void hide_pages(struct page_runner *runner)
{
    runner->page.state = LESSON_NONE;
    publish_page(runner);
}

bool page_runner_try_continue(struct page_runner *runner)
{
    if (runner->reader.continued == runner->continued) return false;
    runner->continued = runner->reader.continued;
    if (!is_staged(runner) && runner->page.state != LESSON_WAITS) {
        hide_pages(runner);
        return true;
    }

    /* the clock must not advance until limit_clock has set the limit for the next step */
    clock_stop_at(clock_of(runner), real_now_ns(), 1);
    if (cluster_clock_rate(cluster_of(runner)) == 0)
        cluster_set_clock_rate(cluster_of(runner), runner->page.rate_ppm);
    /* The new rate wakes the peers. If the next step paused one in the middle of its turn, it would
     * later finish that turn with an old time. */
    live_backend_await_peers(&runner->live);
    if (!is_staged(runner)) {
        clock_stop_at(clock_of(runner), real_now_ns(), 0);
        cluster_wake_all(cluster_of(runner));
    }

    mark_running(runner);
    return true;
}

/* Hold the clock until all running peers have handled everything that is due, so that a busy
 * machine does not change what a page shows. */
static void let_peers_catch_up(struct page_runner *runner)
{
    clock_stop_at(clock_of(runner), real_now_ns(), 1);
    live_backend_await_peers(&runner->live);
}

void page_runner_stop_clock(struct page_runner *runner)
{
    cluster_set_clock_rate(cluster_of(runner), 0);
    let_peers_catch_up(runner);
    clock_stop_at(clock_of(runner), real_now_ns(), 0);
}

/* Show the text of a `say` statement. The clock is stopped until the reader continues. */
static bool say(void *state, const struct step *step)
{
    struct page_runner *runner = state;
    runner->has_reached_closing = step == runner->closing;
    if (runner->has_reached_closing || runner->skips_pages) return true;
    if (runner->page.state == LESSON_WAITS) return page_runner_try_continue(runner);
    if (page_runner_is_returning(runner)) runner->page.rate_ppm = runner->plan_rate_ppm;
    else if (runner->reader.continued == runner->continued || runner->page.state == LESSON_NONE)
        runner->page.rate_ppm = chosen_rate(runner);
    page_runner_stop_clock(runner);
    lesson_set_page(&runner->page, runner->plan, step);
    page_runner_show(runner, LESSON_WAITS, "continues");
    return false;
}

/* If a step waits for a fixed time, make the clock stop when that time is up, so that the next page
 * shows exactly that moment even if the machine is busy. */
static void limit_clock(struct page_runner *runner, const struct step *step)
{
    if (step == runner->step) return;
    runner->step = step;
    bool waits = is_timed_wait(step);
    if (waits) let_peers_catch_up(runner);
    clock_stop_at(clock_of(runner), real_now_ns(),
                  waits ? runner->live.cluster_ns + step->time_ns : 0);
    if (page_runner_is_returning(runner) && runner->page.state == LESSON_RUNS) {
        uint64_t fast_ppm = waits ? MIN_OF(step->time_ns * PPM / REPLAYED_WAIT_NS, FAST_PPM) : 0;
        cluster_set_clock_rate(cluster_of(runner), MAX_OF(runner->plan_rate_ppm, fast_ppm));
    }
    cluster_wake_all(cluster_of(runner));
}

/* Return the real time of the plan's next poll. If a step waits for an event in slow motion, let
 * the clock run only a little further each time, so that it cannot run far past the event. */
static uint64_t prepare_next_poll(struct page_runner *runner, uint64_t plan_ns)
{
    uint64_t rate_ppm = cluster_clock_rate(cluster_of(runner));
    const struct step *step = runner->step;
    bool waits_for_event = step != NULL && step->kind == STEP_WAIT && !is_timed_wait(step);
    bool is_slow_motion = rate_ppm > 0 && rate_ppm <= SLOW_MOTION_PPM;
    if (waits_for_event && is_slow_motion) {
        let_peers_catch_up(runner);
        clock_stop_at(clock_of(runner), real_now_ns(), runner->live.cluster_ns + OVERSHOOT_NS);
        cluster_wake_all(cluster_of(runner));
        plan_ns = MIN_OF(plan_ns, runner->live.plan_ns + OVERSHOOT_NS / 2);
    }
    return live_backend_real_ns(&runner->live, plan_ns);
}

/* Execute one of a staged lesson's verbs. Clock rate changes only set the lesson's pace, so they
 * are not listed as events. */
static err_t execute_staged(struct page_runner *runner, const struct command *command,
                            struct command_effect *effect)
{
    if (command->verb == VERB_STEP) { /* let the previous step finish first */
        let_peers_catch_up(runner);
        clock_stop_at(clock_of(runner), real_now_ns(), 0);
    }
    if (command->verb != VERB_RATE) return live_execute(runner->live.supervisor, command, effect);
    *effect = (struct command_effect){ 0 };
    cluster_set_clock_rate(cluster_of(runner), command->rate_ppm);
    return ERR_OK;
}

static err_t execute(void *state, const struct command *command, struct command_effect *effect)
{
    struct page_runner *runner = state;
    err_t err = is_staged(runner) ? execute_staged(runner, command, effect)
                                  : runner->plain.execute(state, command, effect);
    if (err != ERR_OK) return err;

    if (command->verb == VERB_RATE) runner->plan_rate_ppm = command->rate_ppm;
    if (command->verb == VERB_ELECTABLE)
        command_describe(command, effect, runner->prospects, sizeof(runner->prospects));
    return ERR_OK;
}

/* In a staged lesson about a bug, expectations fail on purpose, so they are not recorded. */
static uint64_t record_failure(void *state, const struct violation *violation)
{
    struct page_runner *runner = state;
    if (is_staged(runner) && violation_kind(violation) == FAILURE_UNMET_EXPECTATION)
        return runner->live.cluster_ns;
    return runner->plain.record_failure(state, violation);
}

/* Hide a violation from the interpreter until the last step, so that a staged lesson can go on and
 * show the harm. */
static const struct violation *get_violation(void *state)
{
    const struct page_runner *runner = state;
    return is_staged(runner) && !runner->has_reached_closing ? NULL
                                                             : runner->plain.get_violation(state);
}

/* ---- running ---- */

static bool has_steps_left(const struct page_runner *runner)
{
    return interpreter_current_step(runner->interpreter) != NULL &&
           interpreter_result(runner->interpreter)->failure[0] == '\0';
}

/* The interpreter also asks for a check after the last step, but that would stop a load that a
 * user's plan wants to leave running. */
static bool check_history(void *state, struct expected_failures expected, struct verdict *verdict)
{
    const struct page_runner *runner = state;
    return (is_staged(runner) || has_steps_left(runner)) &&
           runner->plain.check_history(state, expected, verdict);
}

void page_runner_open(struct page_runner *runner, struct supervisor *supervisor,
                      const struct plan *plan, const struct lesson_page *first)
{
    *runner = (struct page_runner){ .plan = plan, .page = *first, .plan_rate_ppm = PPM };
    live_backend_open(&runner->live, supervisor);
    supervisor->lesson_reader = &runner->reader;

    struct backend *backend = &runner->live.backend;
    runner->plain = *backend;
    backend->say = say;
    backend->execute = execute;
    backend->check_history = check_history;
    backend->count_served = NULL;
    backend->get_violation = get_violation;
    backend->record_failure = record_failure;
    runner->interpreter = interpreter_open(backend, plan, &runner->silent_tap);

    lesson_apply_directions(&runner->page, plan, plan->steps);
    if (first->state == LESSON_RUNS) mark_running(runner);
}

bool page_runner_poll(struct page_runner *runner, uint64_t *until_ns)
{
    /* While the clock is stopped, a plan counts real time (LB1). Reading a page must not count, or
     * all later `at` statements would be due at once. */
    if (runner->page.state == LESSON_WAITS) runner->live.real_ns = real_now_ns();

    if (interpreter_poll(runner->interpreter) != PLAN_RUNNING) return false;
    if (!is_staged(runner) && !has_steps_left(runner)) return false;

    if (is_staged(runner)) limit_clock(runner, interpreter_current_step(runner->interpreter));
    if (runner->page.state == LESSON_RUNS) speed_up(runner);
    *until_ns = prepare_next_poll(runner, interpreter_wake_ns(runner->interpreter));
    return true;
}

/* Return why the plan does not pass, or "". */
static const char *find_failure(const struct run_result *result)
{
    if (result->failure[0] != '\0') return result->failure;

    const struct caveat *worst = caveat_list_worst(&result->caveats);
    return worst != NULL && worst->consequence > CONSEQUENCE_WARNING ? worst->text : "";
}

void page_runner_finish(struct page_runner *runner)
{
    interpreter_leave_running(runner->interpreter);

    struct lesson_page *page = &runner->page;
    const char *failure = find_failure(interpreter_result(runner->interpreter));
    bool is_skipping = page->state == LESSON_RUNS && runner->reader.continued != runner->continued;
    if (is_skipping) cluster_set_clock_rate(cluster_of(runner), runner->plan_rate_ppm);

    /* the dashboard itself shows a violation */
    bool has_failed = failure[0] != '\0' && !runner->live.supervisor->violated;
    bool owes_answer = page->right_choice != 0 || runner->prospects[0] != '\0';
    if (runner->skips_pages || (!has_failed && !owes_answer)) {
        hide_pages(runner);
        return;
    }

    lesson_set_last_page(page, has_failed ? failure : NULL);
    page->rate_ppm = 0;
    page_runner_show(runner, LESSON_OVER, "closes");
}

void page_runner_close(struct page_runner *runner)
{
    interpreter_close(runner->interpreter);
    live_backend_close(&runner->live);
}

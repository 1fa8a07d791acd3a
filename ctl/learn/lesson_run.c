/* ctl/learn/lesson_run.c - runs a lesson's plan, shows its pages, and waits for the reader. */
#include "ctl/learn/lesson_run.h"

#include "cluster/live/live_backend.h"
#include "cluster/live/live_execute.h"
#include "cluster/live/supervisor.h"
#include "ctl/runner/recorder.h"
#include "ctl/subcommands.h"
#include "fault/plan/interpreter.h"
#include "fault/plan/plan.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

/* Fast-forward clock rate, used when the reader presses Enter during a running lesson. */
enum { FAST_PPM = 4 * PPM };
enum { SLOW_MOTION_PPM = PPM / 10 };
/* Real time allowed for the peers to finish their turns before a page is recorded. */
static const uint64_t SETTLE_NS = NS_PER_S / 5;
/* Real time that a long `wait TIME` takes while a lesson returns to a page. */
static const uint64_t REPLAYED_WAIT_NS = NS_PER_S / 4;
/* In slow motion, the clock runs at most this far past the event that a step waits for. */
static const uint64_t OVERSHOOT_NS = 2 * NS_PER_MS;

struct running_lesson {
    /* This must be the first member: the backend's callbacks receive a pointer to it and cast that
     * pointer to struct running_lesson. */
    struct live_backend live;
    struct supervisor supervisor;
    struct recorder recorder;
    const struct lesson_config *config;
    const struct plan *plan;
    const struct step *closing; /* the plan's last `say`, which contains the closing text */
    bool has_reached_closing;
    struct lesson_page page;
    struct lesson_reader reader;
    /* The last value of reader.continued that the lesson has handled. If reader.continued is higher
     * while the lesson is running, the reader has asked to skip ahead to the next page. */
    uint64_t continued;
    const struct step *step;
    uint64_t plan_rate_ppm; /* the clock rate that the plan has set last */
    /* the backend's own record_failure, which this module wraps */
    uint64_t (*record_failure)(void *state, const struct violation *violation);
    pid_t dashboard;
    int code; /* the dashboard's exit code */
};

/* ---- the page ---- */

static void publish_page(struct running_lesson *lesson)
{
    latch_write(region_lesson_page(lesson->supervisor.cluster->region), &lesson->page,
                LESSON_PAGE_WORDS);
}

static struct latch *lesson_clock(const struct running_lesson *lesson)
{
    return region_clock(lesson->supervisor.cluster->region);
}

static bool is_timed_wait(const struct step *step)
{
    return step != NULL && step->kind == STEP_WAIT && step->time_ns > 0;
}

/* Speed up the clock if the reader has pressed Enter during a running lesson. Save the plan's own
 * rate in page.rate_ppm, so that it can be restored after the next page. */
static void speed_up(struct running_lesson *lesson)
{
    uint64_t rate_ppm = cluster_clock_rate(lesson->supervisor.cluster);
    if (lesson->reader.continued == lesson->continued) return;
    uint64_t plan_ppm = lesson->page.rate_ppm = lesson->plan_rate_ppm;
    /* keep a slow rate if the step has no time limit, or the clock would run past its event */
    uint64_t wanted_ppm = is_timed_wait(lesson->step) || plan_ppm >= PPM ? FAST_PPM : plan_ppm;
    if (rate_ppm != wanted_ppm) cluster_set_clock_rate(lesson->supervisor.cluster, wanted_ppm);
}

/* Show lesson->page until the reader continues. `enter` is the label of the Enter key. */
static void show_page(struct running_lesson *lesson, enum lesson_state state, const char *enter)
{
    struct lesson_page *page = &lesson->page;
    lesson->continued = lesson->reader.continued;
    page->state = state;
    page->say_count++;
    page->page += !page->is_on_hold;
    page->time_ns = lesson->live.cluster_ns;
    snprintf(page->enter, sizeof(page->enter), "%s", enter);
    publish_page(lesson);
}

/* Return true if the lesson is on its way back to the page on which the reader left it. */
static bool is_returning(const struct running_lesson *lesson)
{
    return lesson->page.page < lesson->config->first_page && !lesson->page.is_on_hold;
}

static void mark_running(struct running_lesson *lesson)
{
    lesson->page.state = LESSON_RUNS;
    snprintf(lesson->page.enter, sizeof(lesson->page.enter), "speeds up");
    publish_page(lesson);
}

/* Return true if the reader has turned the page. If so, restart a stopped clock, but don't
 * let it advance until limit_clock has set the limit for the next step. */
static bool try_continue(struct running_lesson *lesson)
{
    if (lesson->reader.continued == lesson->continued) return false;
    lesson->continued = lesson->reader.continued;
    clock_stop_at(lesson_clock(lesson), real_now_ns(), 1);
    if (cluster_clock_rate(lesson->supervisor.cluster) == 0)
        cluster_set_clock_rate(lesson->supervisor.cluster, lesson->page.rate_ppm);
    /* The new rate wakes the peers. If the next step paused one in the middle of its turn, it would
     * later finish that turn with an old time. */
    live_backend_await_peers(&lesson->live);
    mark_running(lesson);
    return true;
}

/* Hold the clock until all running peers have handled everything that is due, so that a busy
 * machine does not change what a page shows. */
static void let_peers_catch_up(struct running_lesson *lesson)
{
    clock_stop_at(lesson_clock(lesson), real_now_ns(), 1);
    live_backend_await_peers(&lesson->live);
}

/* Stop the clock for a page. The reader may start it again. */
static void stop_clock(struct running_lesson *lesson)
{
    cluster_set_clock_rate(lesson->supervisor.cluster, 0);
    let_peers_catch_up(lesson);
    clock_stop_at(lesson_clock(lesson), real_now_ns(), 0);
}

/* Show the text of a `say` statement. The clock is stopped until the reader continues. */
static bool say(void *state, const struct step *step)
{
    struct running_lesson *lesson = state;
    lesson->has_reached_closing = step == lesson->closing;
    if (lesson->has_reached_closing) return true;
    if (lesson->page.state == LESSON_WAITS) return try_continue(lesson);
    if (is_returning(lesson)) lesson->page.rate_ppm = lesson->plan_rate_ppm;
    else if (lesson->reader.continued == lesson->continued)
        lesson->page.rate_ppm = cluster_clock_rate(lesson->supervisor.cluster);
    stop_clock(lesson);
    lesson_set_page(&lesson->page, lesson->plan, step);
    show_page(lesson, LESSON_WAITS, "continues");
    return false;
}

/* If a step waits for a fixed time, make the clock stop when that time is up, so that the next page
 * shows exactly that moment even if the machine is busy. */
static void limit_clock(struct running_lesson *lesson, const struct step *step)
{
    if (step == lesson->step) return;
    lesson->step = step;
    bool waits = is_timed_wait(step);
    if (waits) let_peers_catch_up(lesson);
    clock_stop_at(lesson_clock(lesson), real_now_ns(),
                  waits ? lesson->live.cluster_ns + step->time_ns : 0);
    if (is_returning(lesson) && lesson->page.state == LESSON_RUNS) {
        uint64_t fast_ppm = waits ? MIN_OF(step->time_ns * PPM / REPLAYED_WAIT_NS, FAST_PPM) : 0;
        cluster_set_clock_rate(lesson->supervisor.cluster, MAX_OF(lesson->plan_rate_ppm, fast_ppm));
    }
    cluster_wake_all(lesson->supervisor.cluster);
}

/* Return the real time of the plan's next poll. If a step waits for an event in slow motion, let
 * the clock run only a little further each time, so that it cannot run far past the event. */
static uint64_t prepare_next_poll(struct running_lesson *lesson, uint64_t plan_ns)
{
    uint64_t rate_ppm = cluster_clock_rate(lesson->supervisor.cluster);
    const struct step *step = lesson->step;
    if (step != NULL && step->kind == STEP_WAIT && !is_timed_wait(step) && rate_ppm > 0 &&
        rate_ppm <= SLOW_MOTION_PPM) {
        let_peers_catch_up(lesson);
        clock_stop_at(lesson_clock(lesson), real_now_ns(), lesson->live.cluster_ns + OVERSHOOT_NS);
        cluster_wake_all(lesson->supervisor.cluster);
        plan_ns = MIN_OF(plan_ns, lesson->live.plan_ns + OVERSHOOT_NS / 2);
    }
    return live_backend_real_ns(&lesson->live, plan_ns);
}

/* Execute one of the plan's verbs. Clock rate changes only set the lesson's pace, so they are
 * not listed as events. */
static err_t execute(void *state, const struct command *command, struct command_effect *effect)
{
    struct running_lesson *lesson = state;
    if (command->verb == VERB_STEP) { /* let the previous step finish first */
        let_peers_catch_up(lesson);
        clock_stop_at(lesson_clock(lesson), real_now_ns(), 0);
    }
    if (command->verb != VERB_RATE) return live_execute(&lesson->supervisor, command, effect);
    *effect = (struct command_effect){ 0 };
    lesson->plan_rate_ppm = command->rate_ppm;
    cluster_set_clock_rate(lesson->supervisor.cluster, command->rate_ppm);
    return ERR_OK;
}

/* Record only violations of safety rules: in a lesson about a bug, expectations fail on purpose. */
static uint64_t record_failure(void *state, const struct violation *violation)
{
    struct running_lesson *lesson = state;
    if (violation_kind(violation) == FAILURE_UNMET_EXPECTATION) return lesson->live.cluster_ns;
    return lesson->record_failure(state, violation);
}

/* Hide a violation from the interpreter until the last step, so that the lesson can go on and show
 * the harm. */
static const struct violation *get_violation(void *state)
{
    const struct running_lesson *lesson = state;
    const struct supervisor *supervisor = &lesson->supervisor;
    return supervisor->violated && lesson->has_reached_closing ? &supervisor->violation : NULL;
}

/* ---- running ---- */

static bool dashboard_has_exited(struct running_lesson *lesson)
{
    int status;
    if (lesson->dashboard == 0 || waitpid(lesson->dashboard, &status, WNOHANG) != lesson->dashboard)
        return lesson->dashboard == 0;
    lesson->dashboard = 0;
    lesson->code = dashboard_exit_code(status);
    return true;
}

static bool reader_has_left(struct running_lesson *lesson)
{
    return lesson->supervisor.stop || lesson->reader.wants_previous_part ||
           lesson->reader.wanted_lesson != 0 ||
           (!lesson->config->is_headless && dashboard_has_exited(lesson));
}

/* Return true if the reader has changed the cluster, or has started the clock on a page. The next
 * page might then contradict the screen. */
static bool reader_improvises(const struct running_lesson *lesson)
{
    return lesson->reader.has_changed_cluster ||
           (lesson->page.state == LESSON_WAITS &&
            cluster_clock_rate(lesson->supervisor.cluster) != 0);
}

/* Supervise the cluster until something happens, or until real time `until_ns`. If there is no
 * dashboard or the lesson is returning to a later page, record the current page and turn it. */
static void supervise(struct running_lesson *lesson, uint64_t until_ns)
{
    bool turns_page = lesson->config->is_headless || is_returning(lesson);
    if (!turns_page || lesson->page.state == LESSON_RUNS) {
        supervisor_poll(&lesson->supervisor, until_ns);
        return;
    }
    uint64_t end_ns = real_now_ns() + SETTLE_NS;
    while (real_now_ns() < end_ns) supervisor_poll(&lesson->supervisor, end_ns);
    recorder_read(&lesson->recorder, real_now_ns());
    lesson->reader.continued = lesson->continued + 1;
}

/* Show the closing text, or put the lesson on hold if its plan did not end as expected. The reader
 * can then experiment. The clock runs only if the text is an exercise. */
static void show_closing_page(struct running_lesson *lesson, const struct run_result *result)
{
    const struct lesson_config *config = lesson->config;
    struct lesson_page *page = &lesson->page;
    char text[sizeof(page->text)], enter[sizeof(page->enter)];
    bool improvises = result->end == PLAN_RUNNING;
    page->rate_ppm = PPM;

    struct lesson_page closing = *page;
    lesson_set_page(&closing, lesson->plan, lesson->closing);
    bool is_exercise = closing.solution[0] != '\0';
    if (!improvises && !is_exercise) stop_clock(lesson);
    else if (!improvises) cluster_set_clock_rate(lesson->supervisor.cluster, PPM);
    clock_stop_at(lesson_clock(lesson), real_now_ns(), 0);
    if (!improvises && interpreter_exit_code(result->end) == config->part->expected_code) {
        *page = closing;
        show_page(lesson, LESSON_OVER, config->enter_label);
        return;
    }
    page->is_on_hold = true;
    page->page = MAX_OF(page->page + (page->say_count == 0), config->first_page);
    snprintf(enter, sizeof(enter), "to page %llu", U(page->page));
    if (improvises)
        snprintf(text, sizeof(text),
                 "The lesson is on hold while you try things out. `Space` starts or stops the "
                 "clock. `Enter` undoes your changes and returns to page %llu.",
                 U(page->page));
    else
        snprintf(text, sizeof(text),
                 "The lesson did not go as planned, perhaps because the machine is busy. (%.250s)",
                 result->failure[0] != '\0' ? result->failure : "the bug had no effect");
    lesson_set_text(page, text);
    show_page(lesson, LESSON_OVER, enter);
}

static enum lesson_end run_plan_with_reader(struct running_lesson *lesson, const struct plan *plan)
{
    lesson->plan = plan;
    lesson->closing = lesson_closing_step(plan);

    struct interpreter *interpreter = interpreter_open(&lesson->live.backend, plan, NULL);
    bool has_left = false;
    while (!(has_left = reader_has_left(lesson)) && !reader_improvises(lesson) &&
           interpreter_poll(interpreter) == PLAN_RUNNING) {
        limit_clock(lesson, interpreter_current_step(interpreter));
        if (lesson->page.state == LESSON_RUNS) speed_up(lesson);
        supervise(lesson, prepare_next_poll(lesson, interpreter_wake_ns(interpreter)));
    }
    if (!has_left) show_closing_page(lesson, interpreter_result(interpreter));
    while (!has_left && !try_continue(lesson)) {
        supervise(lesson, real_now_ns() + NS_PER_S);
        has_left = reader_has_left(lesson);
    }
    interpreter_close(interpreter);
    if (!has_left) return lesson->page.is_on_hold ? LESSON_END_REPEAT : LESSON_END_NEXT;
    if (lesson->reader.wants_previous_part) return LESSON_END_BACK;
    return lesson->reader.wanted_lesson != 0 ? LESSON_END_JUMP : LESSON_END_QUIT;
}

static err_t open_lesson(struct running_lesson *lesson, const struct plan *plan)
{
    const struct lesson_config *config = lesson->config;
    /* Give all messages about the same latency, so that a page shows either requests or replies,
     * but not both. */
    struct settings settings = plan->settings;
    settings.latency_min_ns = 9 * NS_PER_MS;
    settings.latency_max_ns = 11 * NS_PER_MS;
    settings.timeout_seed = plan->seed; /* every replay elects the same peers */
    struct supervisor_config supervisor_config = {
        .cluster = { .name = config->dashboard.name,
                     .slots = plan->peers,
                     .spares = plan->spares + CLUSTER_SPARES,
                     .clients = LOAD_PROCESSES,
                     .seed = plan->seed,
                     /* keep the clock stopped until limit_clock has handled the first step */
                     .has_stopped_clock = true,
                     .defers_stderr = true,
                     .bug = config->part->bug != NULL ? bug_find(config->part->bug) : NULL,
                     .settings = settings,
                     .given = plan->given,
                     .log_limit = plan->log_limit },
        .listen = !config->is_headless,
        .runs_if_unsafe = true,
        .topics = TOPICS_DEFAULT,
    };
    err_t err = supervisor_open(&supervisor_config, &lesson->supervisor);
    if (err != ERR_OK) return err;
    lesson->page = (struct lesson_page){ .number = config->number };
    snprintf(lesson->page.title, sizeof(lesson->page.title), "%s",
             lessons[config->number - 1].title);
    uint32_t part = (uint32_t)(config->part - lessons[config->number - 1].parts);
    lesson->page.page = lesson_pages_before(config->number, part);
    lesson->page.pages = lesson_count_pages(config->number);
    lesson_apply_directions(&lesson->page, plan, plan->steps);
    if (config->first_page > lesson->page.page + 1) lesson->page.wanted_page = config->first_page;
    lesson->supervisor.lesson_reader = &lesson->reader;
    mark_running(lesson);
    live_backend_open(&lesson->live, &lesson->supervisor);
    lesson->live.backend.say = say;
    lesson->live.backend.execute = execute;
    lesson->live.backend.get_violation = get_violation;
    lesson->live.backend.trace_step = NULL; /* lessons hide the plan's steps */
    lesson->record_failure = lesson->live.backend.record_failure;
    lesson->live.backend.record_failure = record_failure;
    if (config->is_headless) return ERR_OK;
    lesson->dashboard = dashboard_fork(&config->dashboard);
    if (lesson->dashboard > 0) return ERR_OK;
    supervisor_close(&lesson->supervisor);
    live_backend_close(&lesson->live);
    return err_set(ERR_SYSTEM, "fork: %s", strerror(errno));
}

enum lesson_end lesson_run(struct lesson_config *config, int *code, struct recording **recording)
{
    static struct running_lesson lesson; /* static, because it is too large for the stack */
    struct plan plan;
    lesson = (struct running_lesson){ .config = config,
                                      .plan_rate_ppm = PPM,
                                      .reader = { .lesson_count = lesson_count,
                                                  .lesson = config->number,
                                                  .count_pages = lesson_count_pages } };
    if (lesson_parse(config->part, &plan) != ERR_OK) return LESSON_END_FAILED;
    enum lesson_end end = LESSON_END_FAILED;
    if (open_lesson(&lesson, &plan) == ERR_OK) {
        CHECK(recorder_open_live(&lesson.recorder, &lesson.supervisor, NULL, false) == ERR_OK);
        end = run_plan_with_reader(&lesson, &plan);
        if (lesson.dashboard > 0) dashboard_stop(lesson.dashboard);
        *code = lesson.code;
        config->first_page =
            end == LESSON_END_REPEAT ? lesson.page.page : lesson.reader.wanted_page;
        if (end == LESSON_END_JUMP) config->number = lesson.reader.wanted_lesson;
        supervisor_close(&lesson.supervisor);
        live_backend_close(&lesson.live);
        *recording = recorder_take_recording(&lesson.recorder);
    }
    plan_free(&plan);
    return end;
}

/* ctl/playground/engine.c - answers the requests of the page. */
#include "ctl/playground/engine.h"

#include "ctl/playground/branch.h"
#include "ctl/playground/chronicle.h"
#include "ctl/playground/flights.h"
#include "node/bugs/bug_story.h"
#include "replay/model/replay.h"
#include "replay/plan/plan_writer.h"
#include "viz/export/caption.h"
#include "viz/export/web/web_state.h"
#include "viz/view/playback.h"

#include <stdlib.h>
#include <string.h>

static struct {
    struct simulation *simulation; /* NULL before the first run */
    struct flights *flights;
    struct model *model;
} current;

static const char *text_of(const json_t *request, const char *name)
{
    const char *text = json_string_value(json_object_get(request, name));
    return text != NULL ? text : "";
}

static double number_of(const json_t *request, const char *name)
{
    return json_number_value(json_object_get(request, name));
}

static uint64_t time_of(const json_t *request)
{
    return (uint64_t)MIN_OF(MAX_OF(number_of(request, "time"), 0.0),
                            (double)current.simulation->end_ns);
}

static void set_number(json_t *object, const char *name, uint64_t number)
{
    json_object_set_new(object, name, json_integer((json_int_t)number));
}

/* ---- runs ---- */

static json_t *call_bugs(const json_t *request)
{
    UNUSED(request);
    json_t *list = json_array();
    for (const struct bug *bug = bugs; bug < bugs + bug_count; bug++) {
        struct excerpt plan = bug_plan(bug), story, source;
        CHECK(bug_story(bug, &story, &source));
        json_array_append_new(list,
                              json_pack("{s:s,s:s,s:s,s:s%,s:s%}", "name", bug->name, "title",
                                        bug->title, "group", bug_group_name(bug->group), "story",
                                        story.text, story.bytes, "plan", plan.text, plan.bytes));
    }
    return list;
}

static json_t *failure_json(const struct violation *violation)
{
    enum failure_kind kind = violation_kind(violation);
    return json_pack("{s:o,s:o}", "title",
                     json_sprintf("%s: %s", violation_banner(violation), failure_title(kind)),
                     "text", web_text(violation_describe(violation).text));
}

/* Make `simulation` the current run, and describe it. Return NULL if it is NULL. */
static json_t *adopt(struct simulation *simulation)
{
    if (simulation == NULL) return NULL;
    if (current.model != NULL) model_free(current.model);
    flights_free(current.flights);
    simulation_free(current.simulation);

    current.simulation = simulation;
    current.flights = flights_new(simulation->recording);
    current.model = recording_model(simulation->recording);
    current.model->recording = simulation->recording;
    current.model->texts = recording_texts(simulation->recording);

    const struct plan *plan = &simulation->plan;
    json_t *run = chronicle_json(simulation);
    json_object_set_new(run, "plan", web_text(simulation->text));
    json_object_set_new(run, "bug",
                        json_string(simulation->bug != NULL ? simulation->bug->name : ""));
    json_object_set_new(run, "hasPreVote", json_boolean(plan->settings.features.pre_vote));
    json_object_set_new(run, "isOpenEnded", json_boolean(branch_is_open_ended(plan)));
    set_number(run, "peers", plan->peers);
    set_number(run, "end", simulation->end_ns);

    if (simulation->limit == NULL)
        json_object_set_new(run, "hash", json_sprintf("%016llx", U(simulation->hash)));
    if (simulation_has_failed(simulation))
        json_object_set_new(run, "failure",
                            failure_json(recording_violation(simulation->recording)));
    else if (simulation->limit != NULL)
        json_object_set_new(run, "limit", json_string(simulation->limit));
    else if (simulation->end_ns >= SIMULATION_MAX_NS)
        json_object_set_new(run, "limit", json_string("The playground simulates ten minutes."));
    return run;
}

static json_t *call_run(const json_t *request)
{
    const char *name = text_of(request, "bug");
    const struct bug *bug = name[0] != '\0' ? bug_find(name) : NULL;
    if (name[0] != '\0' && bug == NULL) return NULL;
    return adopt(simulation_new(text_of(request, "plan"), bug));
}

static json_t *call_act(const json_t *request)
{
    /* round up, so that the plan is easy to read, and all that the visitor has seen stays true */
    uint64_t time_ns = (time_of(request) + NS_PER_MS - 1) / NS_PER_MS * NS_PER_MS;
    time_ns = MIN_OF(time_ns, current.simulation->end_ns);

    bool has_future = branch_replaces_commands(current.simulation, time_ns);
    json_t *run = adopt(branch_off(current.simulation, time_ns, text_of(request, "command")));
    if (run == NULL) return NULL;

    set_number(run, "time", time_ns);
    json_object_set_new(run, "hasReplacedFuture", json_boolean(has_future));
    return run;
}

/* Make the plan a test, as the dashboard does, unless that changes its run. */
static json_t *call_save(const json_t *request)
{
    UNUSED(request);
    const struct simulation *run = current.simulation;
    if (!branch_is_open_ended(&run->plan)) return json_pack("{s:o}", "plan", web_text(run->text));

    char *text = NULL;
    size_t size;
    FILE *file = open_memstream(&text, &size);
    CHECK_ALLOCATED(file);
    fprintf(file, "%s\n", run->text);
    recording_show(run->recording, recording_find_time(run->recording, run->end_ns), current.model);
    plan_writer_expect_state(file, &current.model->cluster);
    fclose(file);

    struct simulation *test = simulation_new(text, run->bug);
    bool has_passed = test != NULL && test->limit == NULL && !simulation_has_failed(test);
    json_t *plan = web_text(has_passed && test->hash == run->hash ? text : run->text);
    simulation_free(test);
    free(text);
    return json_pack("{s:o}", "plan", plan);
}

/* ---- moments ---- */

/* Return the time of the next or previous event that has a caption. */
static uint64_t step_from(uint64_t time_ns, bool is_back)
{
    const struct recording *recording = current.simulation->recording;
    struct trace_event event;
    for (uint64_t at = recording_find_time(recording, time_ns);
         recording_event(recording, at, &event); at = is_back ? at - 1 : at + 1) {
        bool is_further = is_back ? event.time_ns < time_ns : event.time_ns > time_ns;
        if (is_further && space_time_has_row(event.kind)) return event.time_ns;
    }
    return is_back ? 0 : current.simulation->end_ns;
}

/* Add what the sliders show, and the election timers without the steps that exports have. */
static void add_details(json_t *state, const struct cluster_state *cluster)
{
    uint64_t loss_ppm = 0, delay_ns = 0;
    for (uint32_t id = 1; id <= cluster->slots; id++) {
        json_t *peer = json_array_get(json_object_get(state, "peers"), id - 1);
        uint32_t left_ppm;
        if (json_object_get(peer, "timer") != NULL && state_timer_left_ppm(cluster, id, &left_ppm))
            json_object_set_new(peer, "timer", json_real((double)left_ppm / PPM * WEB_TIMER_STEPS));

        for (uint32_t to = 1; to <= cluster->slots; to++) {
            loss_ppm = MAX_OF(loss_ppm, cluster->link[id][to].rule.loss_ppm);
            delay_ns = MAX_OF(delay_ns, cluster->link[id][to].rule.delay_max_ns);
        }
    }

    set_number(state, "lossPercent", loss_ppm / (PPM / 100));
    set_number(state, "delayMs", delay_ns / NS_PER_MS);
    set_number(state, "leader", cluster->leader);
}

/* Return the text of the last `say` that the plan has passed, or "". */
static const char *said_by(uint64_t time_ns)
{
    const struct step *steps = current.simulation->plan.steps;
    for (size_t i = simulation_place(current.simulation, time_ns).step; i-- > 0;)
        if (steps[i].kind == STEP_SAY) return steps[i].value;
    return "";
}

static json_t *call_frame(const json_t *request)
{
    static const struct view view = { .pane = PANE_CLUSTER };
    struct model *model = current.model;

    double step = number_of(request, "step");
    uint64_t time_ns = flights_advance(current.flights, time_of(request),
                                       MAX_OF(number_of(request, "advance"), 0.0));
    if (step != 0) time_ns = step_from(time_ns, step < 0);
    time_ns = MIN_OF(time_ns, current.simulation->end_ns);

    const json_t *chosen = json_object_get(request, "position");
    uint64_t position = chosen != NULL ? (uint64_t)json_integer_value(chosen)
                                       : recording_find_time(model->recording, time_ns);
    recording_show(model->recording, position, model);
    recording_advance(model, time_ns, 1);

    char caption[256] = "";
    const struct space_time_row *row = space_time_row_at(&model->space_time, 0);
    if (row != NULL) caption_of_row(row, caption, sizeof(caption));

    json_t *state = web_state_json(model, &view);
    json_array_clear(json_object_get(state, "messages")); /* the flights replace these arrows */
    add_details(state, &model->cluster);
    return json_pack("{s:I,s:I,s:o,s:o,s:o,s:o}", "time", (json_int_t)time_ns, "position",
                     (json_int_t)position, "state", state, "flights",
                     flights_json(current.flights, time_ns), "caption", web_text(caption), "said",
                     web_text(said_by(time_ns)));
}

static json_t *step_json(const struct explanation_step *step)
{
    json_t *peers = json_array();
    for (uint32_t id = 1; id <= PEER_MAX; id++)
        if (peer_in(step->peers, id)) json_array_append_new(peers, json_integer(id));

    json_t *named =
        json_pack("{s:o,s:I,s:o*}", "peers", peers, "index", (json_int_t)step->index, "message",
                  web_state_step_message(current.simulation->recording, step));
    return json_pack("{s:I,s:I,s:o,s:b,s:o}", "time", (json_int_t)step->time_ns, "position",
                     (json_int_t)step->position, "text", web_text(step->text), "isCause",
                     step->is_cause, "named", named);
}

static json_t *call_explain(const json_t *request)
{
    struct model *model = current.model;
    struct view *view = xcalloc(1, sizeof(*view));
    view->past = true;
    view->at = MIN_OF((uint64_t)json_integer_value(json_object_get(request, "position")),
                      recording_end(model->recording) - 1);
    recording_show(model->recording, view->at, model);
    playback_explain(view, model->recording, model);

    const struct explanation *explanation = &view->playback.explanation;
    json_t *steps = json_array();
    for (uint32_t i = 0; i < explanation->count; i++)
        json_array_append_new(steps, step_json(&explanation->step[i]));

    json_t *reply = json_pack("{s:o,s:o}", "title", web_text(explanation->title), "steps", steps);
    free(view);
    return reply;
}

/* ---- requests ---- */

/* Return NULL if the request is refused; err_context() then says why. */
static json_t *answer(const json_t *request)
{
    static const struct {
        const char *name;
        json_t *(*function)(const json_t *request);
        bool needs_run;
    } calls[] = {
        { "bugs", call_bugs, false },      { "run", call_run, false },
        { "act", call_act, true },         { "frame", call_frame, true },
        { "explain", call_explain, true }, { "save", call_save, true },
    };

    for (size_t i = 0; i < COUNT(calls); i++) {
        bool is_possible = !calls[i].needs_run || current.simulation != NULL;
        if (is_possible && strcmp(calls[i].name, text_of(request, "call")) == 0)
            return calls[i].function(request);
    }
    err_set(ERR_INPUT, "%s",
            request == NULL ? "the plan has a null byte or invalid Unicode" : "no plan is running");
    return NULL;
}

const char *playground_call(const char *request)
{
    static char *text;
    json_t *parsed = json_loads(request, 0, NULL), *reply = answer(parsed);
    if (reply == NULL) reply = json_pack("{s:o}", "error", web_text(err_context()));

    free(text);
    text = json_dumps(reply, JSON_COMPACT);
    CHECK_ALLOCATED(text);
    json_decref(reply);
    json_decref(parsed);
    return text;
}

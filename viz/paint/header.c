/* viz/paint/header.c - the first line: the state of the cluster, its safety and its clock.
 *
 * The dashboard delays its verdict on a wrong answer by up to a second, or a red header would
 * give away an answer that is still on its way through the diagram. The peers are paused at
 * once, and a recording gets the verdict at once. */
#include "replay/model/summary/summary.h"
#include "viz/paint/bar.h"
#include "viz/view/lesson_strip.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

/* The optional parts of the header, most important first. Safety is always shown. */
enum rank {
    RANK_FIRST_SENTENCE,
    RANK_LABEL,
    RANK_STEP_TIME,
    RANK_VIOLATION_TITLE,
    RANK_BUG,
    RANK_MODE,
    RANK_MODE_IN_FULL,
    RANK_LOAD,
    RANK_SPEED,
    RANK_SECOND_SENTENCE,
    RANK_TIME,
    RANK_NUMBERING_IN_FULL,
    RANK_SENTENCES,
    RANK_STALL = RANK_SENTENCES + SUMMARY_SENTENCES,
    RANK_MILLISECONDS,
    RANK_COMMITS,
    RANK_NAME,
    RANK_ALWAYS
};

enum { POINT_COLUMNS = 28 }; /* the point of a stall may take these from the clock */
enum { WRAP_SLACK = 12 };    /* the columns that a wrapped row can leave unused */

struct header {
    struct bar bar;
    wchar_t dot;
};

/* Begin a span that is shown with the details of two ranks, and return the buffer for its text. */
static struct out *begin(struct header *header, enum rank rank, enum rank other, enum ink ink)
{
    header->bar.item = (SPAN_DETAIL(rank) | SPAN_DETAIL(other)) & ~SPAN_DETAIL(RANK_ALWAYS);
    return spans_next(&header->bar.spans,
                      (struct span){ header->bar.item, .style = (uint16_t)ink });
}

/* Add a field on the right, and the dot after it. The last dot is beyond the edge of the screen. */
static void __attribute__((format(printf, 4, 5))) add(struct header *header, enum rank rank,
                                                      enum ink ink, const char *format, ...)
{
    char text[SUMMARY_BYTES];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);

    out_add(begin(header, rank, rank, ink), "%s", text);
    bar_add(&header->bar, INK_BAR, " ");
    bar_add_symbol(&header->bar, INK_BAR_QUIET, header->dot);
    bar_add(&header->bar, INK_BAR, " ");
}

static void add_sentence(struct header *header, enum rank rank, enum ink ink, const char *text)
{
    out_add(begin(header, rank, rank, ink), "%s", text);
    bar_add(&header->bar, INK_BAR, " ");
}

static enum ink summary_ink(const struct cluster_state *cluster)
{
    uint64_t term;
    if (summary_rival_leaders(cluster) != 0) return INK_BAR_WARN;

    bool is_led = cluster->leader != 0 && summary_split_vote(cluster, &term) == 0;
    return is_led ? INK_BAR_STRONG : INK_BAR_ELECTION;
}

/* Draw the state of the cluster in all rows but the last, and add the remaining sentences to the
 * bar. If the first of them leaves no room for the `fields`, cut it off. */
static void add_summary(struct header *header, const struct area *area, const struct spans *fields,
                        const struct model *model, const struct view *view)
{
    struct summary summary;
    struct stall_report stall = model_stall(model);
    int room = area->columns - spans_width(fields, SPAN_ALWAYS);

    /* the cause of a stall can be long, but must not displace the clock */
    detail_set clock =
        SPAN_DETAIL(RANK_STEP_TIME) | SPAN_DETAIL(RANK_MODE) | SPAN_DETAIL(RANK_TIME);
    int last_row = MAX_OF(area->columns - spans_width(fields, clock), MIN_OF(room, POINT_COLUMNS));
    int upper_rows = (area->rows - 1) * (area->columns - WRAP_SLACK);
    stall_report_fit(&stall, upper_rows + last_row - (int)strlen("."));

    /* A lesson explains a stall itself. On a page of the user's plan, a diagnosis could give an
     * answer away, so the headline says only if no side has a majority. */
    bool is_plan_page = strip_is_active(view) && view->strip.lesson.number == 0;
    if (is_plan_page) stall = (struct stall_report){ .progress = PROGRESS_NORMAL };
    bool omits_stall = area->options.omits_remarks && !is_plan_page;

    summary_write(&model->cluster, omits_stall ? NULL : &stall, &summary);
    if (!strip_is_active(view)) model_lead_with_failure(model, &summary);
    enum ink first_ink = summary.is_stalled ? INK_BAR_WARN : summary_ink(&model->cluster);
    const char *rest = summary.sentence[0];
    uint32_t next = 0;

    for (int y = 0, length; y < area->rows - 1 && next < summary.count; y++) {
        const char *row = text_wrap_next(&rest, (size_t)area->columns - 2, &length);
        put_text(area, y, 1, next == 0 ? first_ink : INK_BAR, "%.*s", length, row);
        if (*rest == '\0' && ++next < summary.count) rest = summary.sentence[next];
    }
    if (next == summary.count) return;

    /* a later sentence may be omitted, but only as a whole */
    bool must_show = next == 0 || rest != summary.sentence[next];
    struct out *out =
        begin(header, RANK_FIRST_SENTENCE, RANK_FIRST_SENTENCE, next == 0 ? first_ink : INK_BAR);
    int length, width = MAX_OF(room - (int)strlen("..."), 1);
    if (!must_show || text_width(rest) <= room) out_add(out, "%s", rest);
    else {
        const char *row = text_wrap_next(&rest, (size_t)width, &length);
        out_add(out, "%.*s...", length, row);
    }
    bar_add(&header->bar, INK_BAR, " ");

    for (uint32_t i = next + 1; i < summary.count; i++)
        add_sentence(header, i == 1 ? RANK_SECOND_SENTENCE : RANK_SENTENCES + i, INK_BAR,
                     summary.sentence[i]);
}

/* Add a sentence if the leader seems healthy, but its entries have been waiting for a while. */
static void add_stall(struct header *header, const struct model *model)
{
    char text[64];
    struct out out = { text, sizeof(text), 0 };
    if (!numbers_describe_stall(&out, &model->numbers, &model->cluster)) return;
    add_sentence(header, RANK_STALL, INK_BAR_WARN, text);
}

static bool is_simulated(const struct model *model)
{
    return model->recording != NULL && recording_get_header(model->recording)->is_simulated;
}

/* Add the speed of the clock, or of playback. */
static void add_speed(struct header *header, const struct model *model, const struct view *view)
{
    double rate = (double)view->playback.rate_ppm / PPM;
    if (view->past && view->playback.explanation.count > 0)
        add(header, RANK_ALWAYS, INK_BAR_WARN, "EXPLAIN");
    else if (view->past && view->playback.on && view->playback.slow_ppm < PPM)
        add(header, RANK_MODE, INK_BAR_WARN, "playing %gx, messages slower", rate);
    else if (view->past && view->playback.on)
        add(header, RANK_MODE, INK_BAR_WARN, "playing %gx", rate);
    else if (view_difference_count(view) > 0) return; /* add_branch() takes this place */
    else if (view->past && is_simulated(model)) add(header, RANK_MODE, INK_BAR_WARN, "simulated");
    else if (view->past)
        add(header, RANK_MODE, INK_BAR_WARN, "%s", view->replay ? "recorded" : "PAST");
    else if (state_is_halted(&model->cluster))
        add(header, RANK_ALWAYS, INK_BAR_WARN, "stopped by Ringside");
    else if (clock_is_slow_motion(&model->cluster.clock) || view->splits_vote)
        add(header, RANK_ALWAYS, INK_BAR_WARN, "slow motion");
    else if (model->cluster.page.holding != 0)
        add(header, RANK_MODE, INK_BAR_WARN, "%s",
            model->cluster.clock.rate_ppm == 0 ? "step mode" : "messages held");
    else if (model->cluster.clock.rate_ppm == 0) {
        out_add(begin(header, RANK_MODE, RANK_MODE_IN_FULL, INK_BAR_WARN), "clock ");
        add(header, RANK_MODE, INK_BAR_WARN, "stopped");
    } else if (model->cluster.clock.rate_ppm != PPM)
        add(header, RANK_SPEED, INK_BAR, "clock %gx", (double)model->cluster.clock.rate_ppm / PPM);
}

static void add_load(struct header *header, const struct model *model)
{
    char text[32];
    bool is_on = model->cluster.page.load_on != 0;
    uint64_t per_s = model->cluster.page.load_per_s;
    if (is_on && per_s > 0) add(header, RANK_LOAD, INK_BAR, "load %s/s", text_count(per_s, text));
    else if (is_on) add(header, RANK_LOAD, INK_BAR, "load on");
    if (!state_knows(&model->cluster, STATE_COMMIT)) return;

    if (!model_is_stopped(model) && (is_on || model->commits_per_s >= 2))
        add(header, RANK_COMMITS, INK_BAR_QUIET, "%s commits/s",
            text_count((uint64_t)(model->commits_per_s + 0.5), text));
}

/* Return true if an explanation shows the cause of a failure, or a later moment. */
static bool is_after_cause(const struct playback *playback)
{
    const struct explanation *explanation = &playback->explanation;
    for (uint32_t i = 0; i < explanation->count; i++)
        if (explanation->step[i].is_cause)
            return explanation->step[playback->step].position >= explanation->step[i].position;
    return false;
}

static void add_verdict(struct header *header, const struct model *model, const struct view *view)
{
    enum running_verdict verdict = model_verdict(model);
    const char *words = running_verdict_words(verdict);
    char count[32];

    if (running_verdict_is_failure(verdict)) {
        out_add(begin(header, RANK_ALWAYS, RANK_ALWAYS, INK_BAR_BAD), " %s", words);
        if (verdict != RUNNING_CRASHED)
            out_add(begin(header, RANK_ALWAYS, RANK_VIOLATION_TITLE, INK_BAR_BAD), ": %s",
                    strip_violation_title(view, model, failure_title(model_shown_rule(model))));
        add(header, RANK_ALWAYS, INK_BAR_BAD, " ");
    } else if (verdict == RUNNING_MISSED_EVENTS && !model->past)
        add(header, RANK_ALWAYS, INK_BAR_WARN, "%s: %s missed", words,
            text_count(model->cluster.page.missed, count));
    else if (is_after_cause(&view->playback))
        add(header, RANK_ALWAYS, INK_BAR_WARN, "mistake made");
    else
        add(header, RANK_ALWAYS, verdict == RUNNING_SAFE ? INK_BAR_GOOD : INK_BAR_WARN, "%s",
            words);
}

/* Add what differs from the opened run, and how the whole run then ends. */
static void add_branch(struct header *header, const struct model *model, const struct view *view)
{
    struct run_verdict verdict = recording_run_verdict(model->recording);
    enum ink ink = run_verdict_passes(&verdict) ? INK_BAR_GOOD : INK_BAR_WARN;
    uint32_t changes = view->editor->change_count;
    bool is_edited = view->editor->difference_count > changes;

    struct out *out = begin(header, RANK_ALWAYS, RANK_ALWAYS, ink);
    out_add(out, "%s with ", run_verdict_words(&verdict));
    if (is_edited) out_add(out, changes > 0 ? "your edit and " : "your edit");
    if (changes > 0) out_add(out, "%u change%s", changes, changes == 1 ? "" : "s");

    enum failure_kind failure = recording_failure(model->recording);
    if (failure != FAILURE_NONE)
        out_add(begin(header, RANK_ALWAYS, RANK_BUG, ink), ": %s", failure_title(failure));
    add(header, RANK_ALWAYS, ink, "%s", "");
}

static bool has_plan_failed(const struct feed *feed)
{
    for (uint32_t i = feed->count; i > 0; i--)
        if (feed->lines[i - 1].event.kind == TRACE_PLAN_FAILED) return true;
    return false;
}

/* Add whether the run is safe so far, and any other reason for which it does not simply pass. A
 * failed expectation does not violate safety. Lessons explain their failures themselves. */
static void add_verdicts(struct header *header, const struct model *model, const struct view *view,
                         bool is_brief)
{
    add_verdict(header, model, view);
    if (is_brief) return;

    struct run_verdict verdict = { 0 };
    if (view->replay && model->recording != NULL) verdict = recording_run_verdict(model->recording);

    bool is_test = model->cluster.page.first_violation.reason == VIOLATION_TEST_FAILED;
    bool has_failed = has_plan_failed(&model->feed) && model_verdict(model) != RUNNING_CRASHED;
    bool is_no_test = view->is_over_live && verdict.kind == JUDGED_UNTESTED;
    if (verdict.kind == JUDGED_IDLE) add(header, RANK_ALWAYS, INK_BAR_BAD, " PLAN FAILED ");
    else if (verdict.reason[0] != '\0' && !is_no_test)
        add(header, RANK_ALWAYS, INK_BAR_WARN, "%s", run_verdict_words(&verdict));
    else if (has_failed)
        add(header, RANK_ALWAYS, INK_BAR_BAD, " %s FAILED ", is_test ? "TEST" : "PLAN");
}

/* Add the time, or the number of the event if the timeline counts events. */
static void add_time(struct header *header, const struct model *model, const struct view *view)
{
    uint64_t ms = model->cluster.time_ns / NS_PER_MS;
    bool is_explaining = view->playback.explanation.count > 0;
    enum rank rank = !view->past ? RANK_TIME : is_explaining ? RANK_STEP_TIME : RANK_ALWAYS;
    enum rank ms_rank = view->past ? rank : RANK_MILLISECONDS;

    if (model->timeline.events > 0) {
        add(header, rank, INK_BAR_QUIET, "event %llu of %llu", U(view->at),
            U(recording_end(model->recording) - 1));
        return;
    }

    /* steps can be milliseconds apart, so a narrow header omits leading zeros instead */
    if (is_explaining && ms < 60000) {
        out_add(begin(header, rank, RANK_TIME, INK_BAR_QUIET), "00:%s", ms < 10000 ? "0" : "");
        out_add(begin(header, rank, rank, INK_BAR_QUIET), "%llu", U(ms / 1000));
    } else {
        out_add(begin(header, rank, rank, INK_BAR_QUIET), "%02llu:%02llu", U(ms / 60000),
                U(ms / 1000 % 60));
    }
    out_add(begin(header, rank, ms_rank, INK_BAR_QUIET), ".%03llu", U(ms % 1000));
    add(header, rank, INK_BAR_QUIET, "%s", "");
}

/* Add everything to the right of the sentences. */
static void add_fields(struct header *header, const struct model *model, const struct view *view,
                       bool is_brief)
{
    add_sentence(header, RANK_ALWAYS, INK_BAR, " ");

    header->bar.right = header->bar.spans.count;
    bool has_name = strcmp(model->cluster.name, "main") != 0 && !is_simulated(model);
    if (has_name && !is_brief)
        add(header, RANK_NAME, INK_BAR_QUIET, "%.*s", 40, model->cluster.name);
    if (program_has(model->cluster.program, COUNTS_FROM_ZERO)) {
        out_add(begin(header, RANK_BUG, RANK_NUMBERING_IN_FULL, INK_BAR_QUIET), "in your code, ");
        add(header, RANK_BUG, INK_BAR_QUIET, COURSE_NUMBERING);
    }
    if (model->cluster.bug[0] != '\0')
        add(header, RANK_BUG, INK_BAR_WARN, "bug %s", model->cluster.bug);

    const char *label = strip_label(view);
    if (label[0] != '\0') add(header, RANK_LABEL, INK_BAR_GOOD, "%s", label);
    if (!is_brief) add_load(header, model);
    add_speed(header, model, view);
    if (view_difference_count(view) > 0) add_branch(header, model, view);
    else add_verdicts(header, model, view, is_brief);
    add_time(header, model, view);
}

void paint_header(const struct area *area, const struct model *model, const struct view *view)
{
    struct header header = { .dot = glyph_char(area->theme, GLYPH_DOT) }, fields = header;
    bool is_brief = area->options.omits_remarks;
    add_fields(&fields, model, view, is_brief);
    for (int y = 0; y < area->rows; y++) put_fill(area, y, 0, area->columns, INK_BAR, L' ');

    add_summary(&header, area, &fields.bar.spans, model, view);
    if (!is_brief) add_stall(&header, model);
    add_fields(&header, model, view, is_brief);
    put_bar(area, area->rows - 1, 1, area->columns + 2, &header.bar);
}

/* viz/paint/header.c - the first line: the state of the cluster, its safety and its clock. */
#include "viz/model/summary.h"
#include "viz/paint/paint.h"
#include "viz/view/lesson_strip.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

/* A field of the header. If there is not enough room, the fields with the highest ranks are
 * omitted. Safety has rank 0 and is always shown. */
struct header_field {
    int rank;
    enum ink ink;
    char text[SUMMARY_BYTES];
};
enum { FIELDS_MAX = SUMMARY_SENTENCES + 9, FIELD_GAP = 3, LAST_SENTENCE_RANK = 9, RANK_MAX = 12 };
struct header {
    /* number of fields; the first `sentences` fields are on the left, and all others on the
     * right */
    size_t count, sentences;
    struct header_field field[FIELDS_MAX];
};

static void __attribute__((format(printf, 4, 5)))
add(struct header *header, int rank, enum ink ink, const char *format, ...)
{
    CHECK(header->count < FIELDS_MAX);
    struct header_field *field = &header->field[header->count++];
    va_list arguments;
    field->rank = rank;
    field->ink = ink;
    va_start(arguments, format);
    vsnprintf(field->text, sizeof(field->text), format, arguments);
    va_end(arguments);
}

/* Add the state of the cluster in sentences. */
static void add_summary(struct header *header, const struct cluster_state *cluster)
{
    struct summary summary;
    uint64_t term;
    bool is_led = cluster->leader != 0 && summary_rival_leaders(cluster) == 0 &&
                  summary_split_vote(cluster, &term) == 0;
    summary_write(cluster, &summary);
    for (uint32_t i = 0; i < summary.count; i++)
        add(header, i == 0 ? 1 : 3 + (int)i,
            i > 0                                 ? INK_BAR
            : is_led                              ? INK_BAR_STRONG
            : summary_rival_leaders(cluster) != 0 ? INK_BAR_WARN
                                                  : INK_BAR_ELECTION,
            "%s", summary.sentence[i]);
    header->sentences = summary.count;
}

/* Add a sentence if the leader seems healthy, but its entries have been waiting for a while. */
static void add_stall(struct header *header, const struct model *model)
{
    char text[64];
    struct out out = { text, sizeof(text), 0 };
    if (!numbers_describe_stall(&out, &model->numbers, &model->cluster)) return;
    add(header, LAST_SENTENCE_RANK, INK_BAR_WARN, "%s", text);
    header->sentences++;
}

/* Add the speed of the clock, or of playback. */
static void add_speed(struct header *header, const struct model *model, const struct view *view)
{
    double rate = (double)view->playback.rate_ppm / PPM;
    if (view->past && view->playback.explanation.count > 0) add(header, 0, INK_BAR_WARN, "EXPLAIN");
    else if (view->past && view->playback.on && view->playback.slow_ppm < PPM)
        add(header, 2, INK_BAR_WARN, "playing %gx, messages slower", rate);
    else if (view->past && view->playback.on) add(header, 2, INK_BAR_WARN, "playing %gx", rate);
    else if (view->past) add(header, 2, INK_BAR_WARN, "%s", view->replay ? "recorded" : "PAST");
    else if (model->cluster.page.holding != 0)
        add(header, 2, INK_BAR_WARN, "%s",
            model->cluster.clock.rate_ppm == 0 ? "step mode" : "messages held");
    else if (model->cluster.clock.rate_ppm == 0) add(header, 2, INK_BAR_WARN, "clock stopped");
    else if (model->cluster.clock.rate_ppm != PPM)
        add(header, 3, INK_BAR, "clock %gx", (double)model->cluster.clock.rate_ppm / PPM);
}

static void add_load(struct header *header, const struct model *model)
{
    char text[32];
    bool is_on = model->cluster.page.load_on != 0;
    uint64_t per_s = model->cluster.page.load_per_s;
    if (is_on && per_s > 0) add(header, 3, INK_BAR, "load %s/s", text_count(per_s, text));
    else if (is_on) add(header, 3, INK_BAR, "load on");
    if (!state_knows(&model->cluster, STATE_COMMIT)) return;
    if (!model_is_stopped(model) && (is_on || model->commits_per_s >= 2))
        add(header, 11, INK_BAR_QUIET, "%s commits/s",
            text_count((uint64_t)(model->commits_per_s + 0.5), text));
}

enum failure_kind header_violation(const struct model *model)
{
    enum failure_kind broken = model_broken_rule(model);
    /* the checker reports two leaders a moment after they appear */
    if (broken == FAILURE_NONE && summary_rival_leaders(&model->cluster) != 0)
        return FAILURE_ELECTION_SAFETY;
    return broken;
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

static void add_safety(struct header *header, const struct model *model, const struct view *view)
{
    const struct cluster_page *cluster_page = &model->cluster.page;
    enum failure_kind broken = header_violation(model);
    char count[32];
    if (broken != FAILURE_NONE)
        add(header, 0, INK_BAR_BAD, " UNSAFE: %s ",
            strip_violation_title(view, model, failure_title(broken)));
    else if (cluster_page->missed > 0)
        add(header, 0, INK_BAR_WARN, "unverified: %s missed",
            text_count(cluster_page->missed, count));
    else if (is_after_cause(&view->playback)) add(header, 0, INK_BAR_WARN, "mistake made");
    else if (!state_knows(&model->cluster, STATE_TERM)) add(header, 0, INK_BAR_WARN, "unchecked");
    else if (coverage_is_partial(state_coverage(&model->cluster)))
        add(header, 0, INK_BAR_WARN, "partly checked");
    else add(header, 0, INK_BAR_GOOD, "safe");
}

static bool has_plan_failed(const struct feed *feed)
{
    for (uint32_t i = feed->count; i > 0; i--)
        if (feed->lines[i - 1].event.kind == TRACE_PLAN_FAILED) return true;
    return false;
}

/* Return the width that the header needs for all fields up to a rank. */
static int width_up_to(const struct header *header, int rank)
{
    int width = 1;
    for (size_t i = 0; i < header->count; i++)
        if (header->field[i].rank <= rank)
            width += (int)strlen(header->field[i].text) + (i < header->sentences ? 1 : FIELD_GAP);
    return width;
}

/* Add the time, or the number of the event if the timeline counts events. A live cluster omits the
 * milliseconds if a sentence needs the room. An explanation omits them only if that is enough. */
static void add_time(struct header *header, const struct model *model, const struct view *view,
                     int columns)
{
    char text[64];
    text_time(model->cluster.time_ns, text);
    if (model->timeline.events > 0)
        snprintf(text, sizeof(text), "event %llu of %llu", U(view->at),
                 U(recording_end(model->recording) - 1));
    bool is_explaining = view->playback.explanation.count > 0;
    int room = columns - width_up_to(header, view->past ? 4 : LAST_SENTENCE_RANK) - FIELD_GAP;
    int whole = (int)strcspn(text, ".");
    if ((int)strlen(text) > room && (!view->past || (is_explaining && whole <= room)))
        text[whole] = '\0';
    add(header, !view->past ? 4 : is_explaining, INK_BAR_QUIET, "%s", text);
}

/* Keep as many fields as fit, lowest rank first. Return the width of the fields on the right. */
static int fit(struct header *header, int columns)
{
    bool kept[FIELDS_MAX] = { false };
    int used = 1, right = 0;
    size_t count = 0, sentences = 0;
    for (int rank = 0; rank <= RANK_MAX; rank++)
        for (size_t i = 0; i < header->count; i++) {
            int width =
                (int)strlen(header->field[i].text) + (i < header->sentences ? 1 : FIELD_GAP);
            if (header->field[i].rank != rank || (rank > 0 && used + width > columns)) continue;
            kept[i] = true;
            used += width;
        }
    for (size_t i = 0; i < header->count; i++) {
        if (!kept[i]) continue;
        if (i < header->sentences) sentences++;
        else right += (int)strlen(header->field[i].text) + FIELD_GAP;
        header->field[count++] = header->field[i];
    }
    header->count = count;
    header->sentences = sentences;
    return right;
}

void paint_header(const struct area *area, const struct model *model, const struct view *view)
{
    struct header header = { 0 };
    put_fill(area, 0, 0, area->columns, INK_BAR, L' ');
    add_summary(&header, &model->cluster);
    bool in_lesson = view->strip.count > 0;
    if (!in_lesson) add_stall(&header, model);
    if (strcmp(model->cluster.name, "main") != 0 && !in_lesson)
        add(&header, 12, INK_BAR_QUIET, "%.*s", 40, model->cluster.name);
    if (model->cluster.bug[0] != '\0') add(&header, 2, INK_BAR_WARN, "bug %s", model->cluster.bug);
    const char *label = in_lesson ? strip_shown(&view->strip)->page.label : "";
    if (label[0] != '\0') add(&header, 1, INK_BAR_GOOD, "%s", label);
    if (!in_lesson) add_load(&header, model);
    size_t speed = header.count;
    add_speed(&header, model, view);
    size_t safety = header.count;
    add_safety(&header, model, view);
    /* A failed expectation does not violate safety. Lessons explain their failures themselves. */
    if (has_plan_failed(&model->feed) && !in_lesson) add(&header, 0, INK_BAR_BAD, " PLAN FAILED ");
    add_time(&header, model, view, area->columns);
    if (strcmp(header.field[speed].text, "clock stopped") == 0 &&
        width_up_to(&header, 2) > area->columns)
        snprintf(header.field[speed].text, SUMMARY_BYTES, "stopped");
    /* the first sentence matters more than the title of the violation */
    if (model_broken_rule(model) != FAILURE_NONE && width_up_to(&header, 1) > area->columns)
        snprintf(header.field[safety].text, SUMMARY_BYTES, " UNSAFE ");
    int right = area->columns - fit(&header, area->columns), x = 1;
    for (size_t i = 0; i < header.count; i++) {
        if (i == header.sentences) x = right + FIELD_GAP - 1;
        else if (i > header.sentences) x = put_glyph(area, 0, x, INK_BAR_QUIET, GLYPH_DOT) + 1;
        x = put_text(area, 0, x, header.field[i].ink, "%s", header.field[i].text) + 1;
    }
}

/* viz/paint/explanation_box.c - the title of an explanation, the text of its current step, and the
 * progress through its steps. */
#include "viz/paint/sentence.h"

#include <stdio.h>
#include <string.h>

enum { LIST_INDENT = 5 }; /* in a list of steps, the room for a bar and the step's number */

/* All steps get the same height, so that the rest of the screen does not move. */
static int most_rows(const struct view *view, int width)
{
    const struct explanation *explanation = &view->playback.explanation;
    int most = 0;
    for (uint32_t i = 0; i < explanation->count; i++)
        most = MAX_OF(most, sentence_rows(explanation->step[i].text, (size_t)width));
    return most;
}

int explanation_rows(const struct view *view, int columns)
{
    return view->playback.explanation.count == 0 ? 0 : most_rows(view, columns - 2) + 1;
}

bool explanation_fits_list(const struct view *view, const struct area *box)
{
    return most_rows(view, box->columns - LIST_INDENT - 3) + 2 <= box->rows;
}

/* Draw the title in the first row, and the number of the step at its right end. If there is room,
 * add a dot for each step. */
static void paint_edge(const struct area *area, const struct playback *playback)
{
    const struct explanation *explanation = &playback->explanation;
    /* the summary has no number, so the steps have the same numbers as on a web page */
    uint32_t first = explanation->has_summary, count = explanation->count - first;
    char label[32] = " Summary ";
    int widest = snprintf(NULL, 0, " Step %u of %u ", count, count), dots = 2 * (int)count;
    if (playback->step >= first)
        snprintf(label, sizeof(label), " Step %u of %u ", playback->step + 1 - first, count);
    struct area title = area_part(area, 0, 0, 1, area->columns - widest - 2);
    int x = put_text(&title, 0, 1, INK_STRONG, " %s ", explanation->title);
    if (x + dots + 2 > title.columns) dots = 0;
    x = area->columns - 1 - (dots > 0 ? dots + 1 : 0) - (int)strlen(label);
    x = put_text(area, 0, x,
                 explanation->step[playback->step].is_cause ? INK_BADGE_DEAD : INK_PLAIN, "%s",
                 label);
    if (dots == 0) return;
    x = put_text(area, 0, x, INK_PLAIN, " ");
    for (uint32_t i = first; i < explanation->count; i++) {
        bool is_seen = i <= playback->step;
        enum ink ink = explanation->step[i].is_cause ? INK_BAD : is_seen ? INK_PLAIN : INK_QUIET;
        x = put_glyph(area, 0, x, ink, is_seen ? GLYPH_VOTE_YES : GLYPH_VOTE_OPEN);
        x = put_text(area, 0, x, INK_PLAIN, " ");
    }
}

/* Draw wrapped text from row `y` on. */
static void paint_text(const struct area *area, int y, enum ink ink, const char *text)
{
    for (int length; *text != '\0'; y++) {
        const char *row = text_wrap_next(&text, (size_t)area->columns, &length);
        put_text(area, y, 0, ink, "%.*s", length, row);
    }
}

void paint_explanation(const struct area *area, const struct view *view)
{
    const struct playback *playback = &view->playback;
    if (area->rows == 0) return;
    const struct explanation_step *step = &playback->explanation.step[playback->step];
    enum ink ink = area->is_big ? INK_BAR_STRONG : INK_PLAIN;
    for (int y = 1; y < area->rows; y++) put_fill(area, y, 0, area->columns, ink, L' ');
    put_fill(area, 0, 0, area->columns, step->is_cause ? INK_DEAD : INK_TIMER,
             glyph_char(area->theme, GLYPH_RULE));
    paint_edge(area, playback);
    struct area text = area_part(area, 1, 1, area->rows - 1, area->columns - 2);
    paint_text(&text, 0, ink, step->text);
}

/* Draw a heading and its text from row `y` on, if both fit. Return the row for the next section. */
static int paint_section(const struct area *area, int y, const char *heading, const char *text)
{
    int end = y + 1 + sentence_rows(text, (size_t)area->columns);
    if (end > area->rows) return y;
    put_text(area, y, 0, INK_TITLE, "%s", heading);
    paint_text(area, y + 1, INK_PLAIN, text);
    return end + 1;
}

/* Below the summary, state the broken rule and how to continue. */
static void paint_overview(const struct area *area, int y, const struct model *model,
                           const struct explanation *explanation)
{
    enum failure_kind kind = model_broken_rule(model);
    if (kind == FAILURE_NONE) kind = recording_failure(model->recording);
    char text[EXPLANATION_TEXT];
    if (kind == FAILURE_LINEARIZABILITY) { /* the picture has no clients */
        for (uint32_t i = 1; i < explanation->count; i++)
            if (explanation->step[i].is_failure && !explanation->step[i].is_cause)
                y = paint_section(area, y, "What the client saw", explanation->step[i].text);
    }
    if (failure_is_rule(kind)) {
        const struct violation *last = recording_violation(model->recording);
        const char *name =
            violation_kind(last) == kind ? violation_rule_name(last) : failure_rule_name(kind);
        snprintf(text, sizeof(text), "%s: %s.", name, failure_text(kind));
        y = paint_section(area, y, "Broken rule", text);
    }
    uint32_t cause = explanation_find_cause(explanation);
    snprintf(text, sizeof(text),
             "The picture shows the mistake, which is step %u. Press y to see the messages that "
             "led to it, or the right arrow key for step 1 of %u.",
             cause, explanation->count - 1);
    paint_section(area, y, "How to continue", text);
}

void paint_explanation_list(const struct area *box, const struct model *model,
                            const struct view *view)
{
    const struct playback *playback = &view->playback;
    const struct explanation_step *steps = playback->explanation.step;
    enum ink accent = steps[playback->step].is_cause ? INK_DEAD : INK_TIMER;
    struct area inside = put_box(box, accent);
    struct area text =
        area_part(&inside, 0, LIST_INDENT, inside.rows, inside.columns - LIST_INDENT - 1);
    paint_edge(box, playback);
    /* add earlier steps while they fit, with an empty row above each step */
    uint32_t first = playback->step;
    int spare = inside.rows - sentence_rows(steps[first].text, (size_t)text.columns), y = spare > 0;
    for (spare -= y;
         first > 0 && sentence_rows(steps[first - 1].text, (size_t)text.columns) < spare; first--)
        spare -= sentence_rows(steps[first - 1].text, (size_t)text.columns) + 1;
    bool is_summary = playback->step == 0 && playback->explanation.has_summary;
    for (uint32_t i = first; i < (is_summary ? 1 : playback->explanation.count); i++) {
        bool is_current = i == playback->step;
        int rows = sentence_rows(steps[i].text, (size_t)text.columns);
        uint32_t number = i + 1 - playback->explanation.has_summary;
        /* later steps fill the remaining rows, so that the reader sees where the steps lead */
        if (i > playback->step && y + rows > inside.rows) break;
        enum ink ink = is_current ? INK_STRONG : i < playback->step ? INK_PLAIN : INK_QUIET;
        if (number > 0) put_text(&inside, y, 2, steps[i].is_cause ? INK_BAD : ink, "%u", number);
        paint_text(&text, y, ink, steps[i].text);
        for (int row = 0; row < rows && is_current; row++)
            put_glyph(&inside, y + row, 0, accent, GLYPH_CHAIN);
        y += rows + 1;
    }
    if (is_summary) paint_overview(&text, y, model, &playback->explanation);
}

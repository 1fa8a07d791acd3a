/* viz/paint/explanation_box.c - the text of the current step of an explanation, and the progress
 * through its steps. */
#include "viz/paint/paint.h"

#include <string.h>

int explanation_rows(const struct view *view, int columns)
{
    const struct explanation *explanation = &view->playback.explanation;
    int most = 0;
    /* all steps get the same height, so that the rest of the screen does not move */
    for (uint32_t i = 0; i < explanation->count; i++) {
        int rows = 0, length;
        for (const char *text = explanation->step[i].text; *text != '\0'; rows++)
            text_wrap_next(&text, (size_t)(columns - 2), &length);
        most = MAX_OF(most, rows);
    }
    return most == 0 ? 0 : most + 1;
}

/* Draw a dot for each step at the right end of the first row. */
static void paint_progress(const struct area *area, const struct playback *playback)
{
    const struct explanation *explanation = &playback->explanation;
    uint32_t first = explanation->has_summary;
    int x = area->columns - 2 * (int)(explanation->count - first) - 3;
    x = put_text(area, 0, x, INK_PLAIN, " ");
    for (uint32_t i = first; i < explanation->count; i++) {
        bool is_seen = i <= playback->step;
        enum ink ink = explanation->step[i].is_cause ? INK_BAD : is_seen ? INK_PLAIN : INK_QUIET;
        x = put_glyph(area, 0, x, ink, is_seen ? GLYPH_VOTE_YES : GLYPH_VOTE_OPEN);
        x = put_text(area, 0, x, INK_PLAIN, " ");
    }
}

void paint_explanation(const struct area *area, const struct view *view)
{
    const struct playback *playback = &view->playback;
    if (area->rows == 0) return;
    const struct explanation_step *step = &playback->explanation.step[playback->step];
    enum ink edge = step->is_cause ? INK_DEAD : INK_TIMER;
    for (int y = 1; y < area->rows; y++) put_fill(area, y, 0, area->columns, INK_PLAIN, L' ');
    put_fill(area, 0, 0, area->columns, edge, glyph_char(area->theme, GLYPH_RULE));
    /* the summary has no number, so the steps have the same numbers as on a web page */
    uint32_t first = playback->explanation.has_summary;
    int x =
        playback->step < first
            ? put_text(area, 0, 2, INK_STRONG, " Summary ")
            : put_text(area, 0, 2, step->is_cause ? INK_BADGE_DEAD : INK_STRONG, " Step %u of %u ",
                       playback->step + 1 - first, playback->explanation.count - first);
    put_char(area, 0, 1, INK_PLAIN, L' ');
    put_char(area, 0, x, INK_PLAIN, L' ');
    paint_progress(area, playback);
    const char *text = step->text;
    for (int y = 1, length; *text != '\0'; y++) {
        const char *row = text_wrap_next(&text, (size_t)(area->columns - 2), &length);
        put_text(area, y, 1, view->big_type ? INK_STRONG : INK_PLAIN, "%.*s", length, row);
    }
}

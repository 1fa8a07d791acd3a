/* viz/paint/operation_bars.c - the box with the latest operations. Each has a row with its request,
 * its peer, its bar, and what its client was told. */
#include "viz/paint/paint.h"

#include "base/words/operation_text.h"
#include "replay/model/client.h"

#include <string.h>

enum { MARK_COLUMNS = 3, PEER_COLUMNS = 8, GAP = 2 };
enum { BAR_COLUMNS_MAX = 64 };

struct operation_row {
    const struct client_operation *operation;
    char request[OPERATION_TEXT_BYTES], answer[LONG_TEXT_MAX + 32];
};

enum ink ink_of_answer(const struct model *model, const struct client_operation *operation)
{
    if (client_model_verdict(model, operation) == CLIENT_WRONG) return INK_BAD;

    enum answer_kind answer = operation_event_decode(&operation->bar.answer).answer;
    return answer == ANSWER_NONE || answer == ANSWER_ERROR ? INK_WARN : INK_GOOD;
}

static void describe(struct operation_row *row, const struct model *model)
{
    const struct operation_bar *bar = &row->operation->bar;
    struct out answer = { row->answer, sizeof(row->answer), 0 };
    operation_event_describe(&(struct out){ row->request, sizeof(row->request), 0 }, &bar->call);
    client_model_add_answer(&answer, model, row->operation);

    /* without an answer, the client cannot know what the logs show */
    enum entry_fate fate = row->operation->entry.fate;
    bool is_settled = fate == FATE_COMMITTED || fate == FATE_REPLACED;
    if (!is_settled || !client_model_has_given_up(model, row->operation)) return;

    snprintf(row->answer, sizeof(row->answer), "no answer; entry %s",
             fate == FATE_REPLACED ? "lost" : "committed");
}

static void paint_bar(const struct area *row, const struct operation_bar *bar,
                      const struct bar_axis *axis, enum ink ink)
{
    char cells[BAR_COLUMNS_MAX + 1];
    operation_bar_draw(bar, axis, row->columns, cells);

    int first = (int)strspn(cells, " ");
    for (int x = first; x < row->columns && cells[x] != ' '; x++) {
        enum glyph end = x == first ? GLYPH_BRANCH_RIGHT : GLYPH_BRANCH_LEFT;
        if (row->theme->ascii) put_char(row, 0, x, ink, (wchar_t)cells[x]);
        else if (cells[x] == '|') put_glyph(row, 0, x, ink, end);
        else put_glyph(row, 0, x, ink, cells[x] == '>' ? GLYPH_LANE_RIGHT : GLYPH_RULE);
    }
}

/* Write the first and the last time below the bars. */
static void paint_axis(const struct area *edge, const struct bar_axis *axis)
{
    char first[32], last[32];
    int x = put_text(edge, 0, 0, INK_QUIET, " %s ", text_brief_time(axis->end[0].time_ns, first));

    uint64_t last_ns = axis->end[axis->count - 1].time_ns;
    const char *end = last_ns == TIME_NEVER ? "now" : text_brief_time(last_ns, last);
    int end_x = edge->columns - (int)strlen(end) - 2;
    if (end_x >= x) put_text(edge, 0, end_x, INK_QUIET, " %s ", end);

    struct area middle = area_part(edge, 0, x, 1, MAX_OF(end_x - x, 0));
    put_if_fits(&middle, 0, 1, INK_QUIET, " seconds, not to scale ");
}

void paint_operations(const struct area *box, const struct model *model)
{
    const struct client_operation *latest[BARS_MAX];
    struct operation_row rows[BARS_MAX];
    struct bar_axis axis = { 0 };
    struct area inside = put_box(box, INK_FAINT);
    int count = (int)client_model_latest(model, latest, (uint32_t)MIN_OF(inside.rows, BARS_MAX));
    int request_columns = 0, answer_columns = (int)strlen("no answer yet");
    if (count == 0) return;

    for (int i = 0; i < count; i++) {
        rows[i].operation = latest[i];
        describe(&rows[i], model);
        bar_axis_add(&axis, &latest[i]->bar);
        request_columns = MAX_OF(request_columns, text_width(rows[i].request));
        answer_columns = MAX_OF(answer_columns, text_width(rows[i].answer));
    }

    int bar_x = MARK_COLUMNS + request_columns + PEER_COLUMNS;
    int width = inside.columns - bar_x - GAP - answer_columns - 1;
    width = MIN_OF(MAX_OF(width, 2 * count), BAR_COLUMNS_MAX);
    width = MIN_OF(width, inside.columns - bar_x);
    if (width < 2) return;

    for (int y = 0; y < count; y++) {
        const struct operation_bar *bar = &latest[y]->bar;
        bool conflicts = client_model_verdict(model, latest[y]) != CLIENT_UNSUSPECTED;
        uint32_t peer = bar->answer.self != 0 ? bar->answer.self : bar->call.other;
        struct area cells = area_part(&inside, y, bar_x, 1, width);

        if (conflicts) put_glyph(&inside, y, 1, INK_BAD, GLYPH_TIMELINE_UNSAFE);
        int x = put_text(&inside, y, MARK_COLUMNS, INK_PLAIN, "%s", rows[y].request);
        if (peer != 0) put_text(&inside, y, x, INK_QUIET, " on %u", peer);
        paint_bar(&cells, bar, &axis, conflicts ? INK_BAD : INK_PLAIN);
        put_text(&inside, y, bar_x + width + GAP, ink_of_answer(model, latest[y]), "%s",
                 rows[y].answer);
    }

    struct area edge = area_part(box, box->rows - 1, inside.x - box->x + bar_x - 1, 1, width + 2);
    paint_axis(&edge, &axis);
    put_title(box, 1, "operations",
              client_model_wrong_answer(model) != NULL ? "no order explains those marked !"
                                                       : "what the client was told");
}

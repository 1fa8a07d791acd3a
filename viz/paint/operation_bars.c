/* viz/paint/operation_bars.c - the box with the latest operations. Each has a row with its request,
 * its peer, its bar, and what its client was told. */
#include "viz/paint/paint.h"

#include "base/words/operation_text.h"
#include "base/words/short_word.h"
#include "replay/model/client.h"

#include <string.h>

enum { MARK_COLUMNS = 3, PEER_COLUMNS = 8, GAP = 2 };
enum { BAR_COLUMNS_MAX = 64, COLUMNS_PER_BAR = 4 };
enum row_word { WORD_KEY, WORD_EXPECTED, WORD_VALUE, WORD_OUTPUT, WORD_COUNT };

struct operation_row {
    const struct client_operation *operation;
    struct long_text words[WORD_COUNT];
    char request[OPERATION_TEXT_BYTES], answer[LONG_TEXT_MAX + 32];
};
struct row_columns {
    int request, answer;
};

enum ink ink_of_answer(const struct model *model, const struct client_operation *operation)
{
    if (client_model_verdict(model, operation) == CLIENT_WRONG) return INK_BAD;

    enum answer_kind answer = operation_event_decode(&operation->bar.answer).answer;
    return answer == ANSWER_NONE || answer == ANSWER_ERROR ? INK_WARN : INK_GOOD;
}

static void read_words(struct operation_row *row)
{
    struct operation_event call = operation_event_decode(&row->operation->bar.call);
    struct operation_event answer = operation_event_decode(&row->operation->bar.answer);
    row->words[WORD_KEY] = long_text_restore(call.key);
    row->words[WORD_EXPECTED] = long_text_restore(call.expected);
    row->words[WORD_VALUE] = long_text_restore(call.value);
    row->words[WORD_OUTPUT] = long_text_restore(answer.answer == ANSWER_VALUE ? answer.output : "");
}

static void add_word(struct out *out, const struct drawn_words *words, const struct long_text *word)
{
    operation_add_word(out, short_word(words, word->text).text);
}

static void add_short_output(struct out *out, const struct drawn_words *words, const char *output,
                             bool is_wrong)
{
    operation_add_output(out, short_word(words, output).text);
    if (is_wrong) out_add(out, " (wrong)");
}

static void describe(struct operation_row *row, const struct model *model,
                     const struct drawn_words *words)
{
    enum operation_kind op = operation_event_decode(&row->operation->bar.call).op;
    struct out request = { row->request, sizeof(row->request), 0 };
    out_add(&request, "%s", operation_name(op));
    add_word(&request, words, &row->words[WORD_KEY]);
    if (op == OPERATION_CAS) add_word(&request, words, &row->words[WORD_EXPECTED]);
    if (op != OPERATION_GET && op != OPERATION_DEL)
        add_word(&request, words, &row->words[WORD_VALUE]);

    const char *output = row->words[WORD_OUTPUT].text;
    bool is_wrong = client_model_verdict(model, row->operation) == CLIENT_WRONG;
    struct out answer = { row->answer, sizeof(row->answer), 0 };
    if (strlen(output) <= words->limit_bytes)
        client_model_add_answer(&answer, model, row->operation);
    else add_short_output(&answer, words, output, is_wrong);

    /* without an answer, the client cannot know what the logs show */
    enum entry_fate fate = row->operation->entry.fate;
    bool is_settled = fate == FATE_COMMITTED || fate == FATE_REPLACED;
    if (!is_settled || !client_model_has_given_up(model, row->operation)) return;

    snprintf(row->answer, sizeof(row->answer), "no answer; entry %s",
             fate == FATE_REPLACED ? "lost" : "committed");
}

/* Describe the rows with the longest words that leave enough of `room` for the bars. */
static struct row_columns fit_rows(struct operation_row *rows, int count, const struct model *model,
                                   int room)
{
    const char *texts[BARS_MAX * WORD_COUNT];
    struct drawn_words words = { texts, 0, MARKED_WORD_BYTES_MIN };
    for (int i = 0; i < count; i++) {
        read_words(&rows[i]);
        for (size_t word = 0; word < WORD_COUNT; word++) {
            texts[words.count++] = rows[i].words[word].text;
            words.limit_bytes = MAX_OF(words.limit_bytes, strlen(rows[i].words[word].text));
        }
    }

    for (;; words.limit_bytes--) {
        struct row_columns columns = { 0, (int)strlen("no answer yet") };
        for (int i = 0; i < count; i++) {
            describe(&rows[i], model, &words);
            columns.request = MAX_OF(columns.request, text_width(rows[i].request));
            columns.answer = MAX_OF(columns.answer, text_width(rows[i].answer));
        }

        int bar_columns = count * (words.limit_bytes > MARKED_WORD_BYTES_MIN ? COLUMNS_PER_BAR : 2);
        bool fits = columns.request + columns.answer + bar_columns <= room;
        if (fits || words.limit_bytes == SHORT_WORD_BYTES_MIN) return columns;
    }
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
    if (count == 0) return;

    for (int i = 0; i < count; i++) {
        rows[i].operation = latest[i];
        bar_axis_add(&axis, &latest[i]->bar);
    }

    int room = inside.columns - MARK_COLUMNS - PEER_COLUMNS - GAP - 1;
    struct row_columns columns = fit_rows(rows, count, model, room);
    int bar_x = MARK_COLUMNS + columns.request + PEER_COLUMNS;
    int width = room - columns.request - columns.answer;
    width = MIN_OF(MAX_OF(width, 2 * count), BAR_COLUMNS_MAX);
    width = MAX_OF(MIN_OF(width, inside.columns - bar_x), 2); /* the box cuts off the rest */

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

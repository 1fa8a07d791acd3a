/* viz/paint/highlight.c - points at the peers and the log entry that the current step of an
 * explanation names. */
#include "viz/paint/paint.h"

#include <stdlib.h>

static const struct explanation_step *current_step(const struct view *view)
{
    const struct playback *playback = &view->playback;
    static const struct explanation_step none;
    return playback->explanation.count > 0 ? &playback->explanation.step[playback->step] : &none;
}

bool highlight_has_peer(const struct view *view, uint32_t id)
{
    return peer_in(current_step(view)->peers, id);
}

uint64_t highlight_index(const struct view *view)
{
    return current_step(view)->index;
}

bool highlight_is_about_copies(const struct view *view, uint64_t index)
{
    return index != 0 && index == highlight_index(view) && current_step(view)->win_at == 0;
}

/* Find the mistake that caused a failure. Return the number of events that have been shown since
 * then, including the mistake. Return 0 if there is none, or if it has not been shown yet. */
static uint64_t find_mistake(const struct view *view, const struct model *model,
                             struct trace_event *cause)
{
    const struct explanation *explanation = &view->playback.explanation;
    if (explanation->count == 0 || !explanation->has_summary || model->recording == NULL) return 0;
    uint64_t position = explanation->step[explanation_find_cause(explanation)].position;
    if (model->position <= position || !recording_event(model->recording, position, cause))
        return 0;
    return model->position - position;
}

bool highlight_is_bad_restart(const struct view *view, const struct model *model, uint32_t id)
{
    struct trace_event cause;
    return find_mistake(view, model, &cause) == 1 && cause.kind == TRACE_STARTED &&
           cause.self == id;
}

uint32_t highlight_invalid_voter(const struct view *view, const struct model *model, uint32_t id)
{
    struct trace_event cause;
    if (find_mistake(view, model, &cause) == 0) return 0;
    bool is_counted = cause.kind == TRACE_VOTE_COUNTED && cause.self == id &&
                      cause.term == model->cluster.peer[id].page.term;
    return is_counted && cause.other <= model->cluster.slots ? cause.other : 0;
}

void highlight_box(const struct area *box, enum ink ink)
{
    const wchar_t *line = box->theme->ascii ? L"=#####" : L"━┃┏┓┗┛";
    int bottom = box->rows - 1, right = box->columns - 1;
    put_fill(box, 0, 0, box->columns, ink, line[0]);
    put_fill(box, bottom, 0, box->columns, ink, line[0]);
    for (int y = 0; y <= bottom; y++) {
        put_char(box, y, 0, ink, line[y == 0 ? 2 : y == bottom ? 4 : 1]);
        put_char(box, y, right, ink, line[y == 0 ? 3 : y == bottom ? 5 : 1]);
    }
}

enum glyph highlight_bar(const struct theme *theme)
{
    return theme->ascii ? GLYPH_DIVIDER : GLYPH_HEAVY_DIVIDER;
}

void highlight_entry(const struct area *cell)
{
    struct area around = area_part(cell, 0, -1, cell->rows, cell->columns + 2);
    enum glyph bar = highlight_bar(cell->theme);
    for (int y = 0; y < cell->rows; y++) {
        put_glyph(&around, y, 0, INK_STRONG, bar);
        put_glyph(&around, y, around.columns - 1, INK_STRONG, bar);
    }
}

/* Replace a log's entries from index `first` on with entries of `term` that end at `last`. */
static void restore_entries(struct status_page *page, uint64_t first, uint64_t last, uint64_t term)
{
    uint64_t runs = MIN_OF(page->term_run_count, TERM_RUNS_MAX - 1);
    while (runs > 0 && page->term_runs[runs - 1].first_index >= first) runs--;
    page->term_runs[runs] = (struct term_run){ first, term };
    page->term_run_count = runs + 1;
    page->first_index = MIN_OF(page->first_index, first);
    page->last_index = page->durable_index = last;
    page->last_term = term;
    page->commit_index = MIN_OF(page->commit_index, first - 1);
}

struct model *highlight_undo_deletions(const struct view *view, const struct model *model)
{
    const struct explanation_step *step = current_step(view);
    struct model *before = step->deleters != 0 ? malloc(sizeof(*before)) : NULL;
    if (before == NULL) return NULL;
    *before = *model;
    struct cluster_state *cluster = &before->cluster;
    for (uint32_t id = 1; id <= cluster->slots; id++) {
        uint64_t last = step->index + view->playback.explanation.also_deleted[id];
        if (!peer_in(step->deleters, id) ||
            state_term_at(cluster, id, step->index) == step->deleted_term)
            continue;
        restore_entries(&cluster->peer[id].page, step->index, last, step->deleted_term);
        cluster->log_end = MAX_OF(cluster->log_end, last);
    }
    return before;
}

uint64_t highlight_doomed_term(const struct view *view, const struct model *model, uint32_t id,
                               uint64_t index)
{
    const struct explanation_step *step = current_step(view);
    /* a peer also loses all later entries [R §5.3] */
    if (!peer_in(step->deleters, id) || index < step->index) return 0;
    return state_term_at(&model->cluster, id, index);
}

uint64_t highlight_lost_index(const struct view *view, uint32_t id)
{
    const struct explanation *explanation = &view->playback.explanation;
    for (uint32_t i = 0; i < MIN_OF(view->playback.step, explanation->count); i++)
        if (peer_in(explanation->step[i].deleters, id)) return explanation->step[i].index;
    return 0;
}

bool highlight_has_entry(const struct view *view, const struct model *model, uint32_t id,
                         uint64_t index)
{
    const struct cluster_state *cluster = &model->cluster;
    bool is_rival = cluster->page.violations > 0 && index <= cluster->peer[id].page.commit_index;
    return index == highlight_index(view) && (highlight_has_peer(view, id) || is_rival);
}

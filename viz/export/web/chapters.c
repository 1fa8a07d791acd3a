/* viz/export/web/chapters.c - collects the marked frames, and merges them at the end, when it is
 * known which votes were split. */
#include "viz/export/web/chapters.h"

#include "replay/model/summary/summary.h"

#include <stdlib.h>
#include <string.h>

#define SIMULTANEOUS_NS (NS_PER_S / 10)

/* The first frame in which the vote of a term is split. */
struct split_frame {
    uint64_t term, frame;
};

static const struct split_frame *find_split(const struct chapters *chapters, uint64_t term)
{
    for (uint64_t i = 0; i < chapters->split_count; i++)
        if (chapters->splits[i].term == term) return &chapters->splits[i];
    return NULL;
}

/* Return the live candidates of a term, including one that has already won. */
static peer_set candidates_of(const struct cluster_state *cluster, uint64_t term)
{
    peer_set candidates = 0;
    for (uint32_t id = 1; id <= cluster->slots; id++) {
        const struct model_peer *peer = &cluster->peer[id];
        bool has_run = peer->page.role == CANDIDATE || peer->page.role == LEADER;
        if (has_run && peer->process.alive && peer->page.term == term) candidates |= peer_bit(id);
    }
    return candidates;
}

void chapters_add(struct chapters *chapters, uint64_t number, const struct export_frame *frame,
                  const char *text)
{
    const struct cluster_state *cluster = &frame->model->cluster;
    uint64_t term;
    if (summary_split_vote(cluster, &term) != 0 && find_split(chapters, term) == NULL) {
        chapters->splits = array_reserve(chapters->splits, &chapters->split_capacity,
                                         chapters->split_count, sizeof(*chapters->splits));
        chapters->splits[chapters->split_count++] = (struct split_frame){ term, number };
    }
    if (frame->mark == FRAME_MARK_NONE) return;

    struct chapter chapter = { .frame = number,
                               .time_ns = frame->time_ns,
                               .mark = frame->mark,
                               .is_timeout = frame->event.kind == TRACE_TIMEOUT_FORCED };
    snprintf(chapter.text, sizeof(chapter.text), "%s", text);
    if (frame->event.kind == TRACE_BECAME_CANDIDATE) {
        chapter.term = frame->event.term;
        chapter.candidates = candidates_of(cluster, chapter.term);
    }

    chapters->chapter =
        array_reserve(chapters->chapter, &chapters->capacity, chapters->count, sizeof(chapter));
    chapters->chapter[chapters->count++] = chapter;
}

/* ---- merging ---- */

static bool is_simultaneous(const struct chapter *earlier, const struct chapter *later)
{
    return later->time_ns < earlier->time_ns + SIMULTANEOUS_NS;
}

/* Return true if a lost write would only repeat a chapter since the last write. */
static bool repeats_loss(const struct chapters *chapters, const struct chapter *next)
{
    if (next->mark != FRAME_MARK_LOST_WRITE) return false;

    for (uint64_t i = chapters->count; i-- > 0 && chapters->chapter[i].mark != FRAME_MARK_WRITE;)
        if (strcmp(chapters->chapter[i].text, next->text) == 0) return true;
    return false;
}

static void merge_election(struct chapters *chapters, struct chapter next)
{
    for (; chapters->count > 0; chapters->count--) {
        const struct chapter *last = &chapters->chapter[chapters->count - 1];
        if (!last->is_timeout || !is_simultaneous(last, &next)) break;
        next.is_forced = true;
    }

    bool is_split = find_split(chapters, next.term) != NULL;
    for (uint64_t i = 0; i < chapters->count; i++) {
        struct chapter *earlier = &chapters->chapter[i];
        if (earlier->term != next.term) continue;

        if (is_split || is_simultaneous(earlier, &next)) {
            earlier->candidates |= next.candidates;
            earlier->is_forced |= next.is_forced;
            return;
        }
        next.candidates &= ~earlier->candidates;
    }
    chapters->chapter[chapters->count++] = next;
}

/* Name the candidates. If their vote is split, lead to that moment. `split` may be NULL. */
static void describe_election(struct chapter *chapter, const struct split_frame *split)
{
    struct out out = { chapter->text, sizeof(chapter->text), 0 };
    if (split != NULL) {
        chapter->frame = split->frame;
        out_add(&out, "split vote in term %llu: ", U(chapter->term));
    }

    bool is_plural = peer_count(chapter->candidates) > 1;
    const char *prefix = is_plural ? "peers " : "peer ";
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        if (!peer_in(chapter->candidates, id)) continue;
        out_add(&out, "%s%u", prefix, id);
        prefix = ", ";
    }

    out_add(&out, is_plural ? " are candidates" : " is candidate");
    if (split == NULL) out_add(&out, " in term %llu", U(chapter->term));
    if (chapter->is_forced) out_add(&out, " (forced timeout)");
}

static int compare_chapters(const void *a, const void *b)
{
    const struct chapter *left = a, *right = b;
    if (left->frame != right->frame) return left->frame < right->frame ? -1 : 1;
    return (left->term > right->term) - (left->term < right->term); /* a split vote comes last */
}

void chapters_finish(struct chapters *chapters)
{
    uint64_t marked = chapters->count;
    if (marked == 0) return;

    chapters->count = 0; /* the merged chapters overwrite those that have been read */
    for (uint64_t i = 0; i < marked; i++) {
        struct chapter next = chapters->chapter[i];
        if (next.term != 0) merge_election(chapters, next);
        else if (!repeats_loss(chapters, &next)) chapters->chapter[chapters->count++] = next;
    }

    for (struct chapter *at = chapters->chapter; at < chapters->chapter + chapters->count; at++)
        if (at->candidates != 0) describe_election(at, find_split(chapters, at->term));
    qsort(chapters->chapter, chapters->count, sizeof(*chapters->chapter), compare_chapters);
}

void chapters_free(struct chapters *chapters)
{
    free(chapters->chapter);
    free(chapters->splits);
}

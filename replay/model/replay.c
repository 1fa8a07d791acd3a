/* replay/model/replay.c - restores a keyframe, and applies the events after it to a model. */
#include "replay/model/replay.h"

#include "replay/record/apply_event.h"
#include "replay/record/entry_texts.h"

#include <string.h>

/* When seeking forward by at most this many events, apply them instead of restoring a keyframe. */
enum { APPLY_AHEAD_MAX = 4 * BLOCK_EVENTS };

struct model *recording_model(const struct recording *recording)
{
    return model_new(recording_get_header(recording));
}

/* Add the newest events before block `before` to the feed, except for messages and frequent events.
 * The newest few client writes are added anyway. */
static void add_earlier_events(const struct recording *recording, uint32_t before,
                               struct feed *feed)
{
    enum { EARLIER = FEED_LINES / 4, WRITES = EARLIER / 4 };
    const struct trace_event *found[EARLIER];
    uint32_t count = 0, writes = 0;
    while (before > 0 && count < EARLIER) {
        struct recording_block block = recording_block(recording, --before);
        for (uint32_t i = block.count; i > 0 && count < EARLIER; i--) {
            const struct trace_event *event = &block.events[i - 1];
            if (trace_is_message(event->kind) || trace_is_hidden(event->kind)) continue;
            bool is_write = event->kind == TRACE_PROPOSED && writes < WRITES &&
                            !entries_are_reads(recording_texts(recording), event);
            writes += is_write;
            if (is_write || !trace_is_frequent(event->kind)) found[count++] = event;
        }
    }

    while (count > 0) feed_add(feed, found[--count]);
}

/* Recompute the statistics and the rare rows of the lanes from the blocks before block `before`, so
 * that they don't depend on what the user has viewed (RC2). This overwrites model->cluster. */
static void replay_earlier_blocks(const struct recording *recording, uint32_t before,
                                  struct model *model)
{
    numbers_clear(&model->numbers);
    model_forget_behavior(model);
    memset(&model->deleted_terms, 0, sizeof(model->deleted_terms));
    memset(&model->client, 0, sizeof(model->client));
    space_time_clear(&model->space_time);

    for (uint32_t at = 0; at < before; at++) {
        struct recording_block block = recording_block(recording, at);
        if (at == 0 || block.follows_gap) recording_restore_block(recording, at, &model->cluster);
        if (block.follows_gap) model_observe_gap(model);

        for (uint32_t i = 0; i < block.count; i++) {
            const struct trace_event *event = &block.events[i];
            if (!trace_is_message(event->kind)) apply_event(&model->cluster, event, 0);
            model_detect_split_vote(model, event, &model->cluster);
            model_observe(model, event);
            numbers_event(&model->numbers, event, &model->cluster);
            if (!space_time_is_rare(event)) continue;
            state_derive(&model->cluster); /* a row marks the stale leaders */
            space_time_event(&model->space_time, &model->cluster, event, block.first + i);
        }
    }
}

/* Restore the keyframe of the previous block, so that the events before `position` are also
 * shown. */
static void rewind_model(const struct recording *recording, uint64_t position, struct model *model)
{
    uint32_t at = recording_block_of(recording, position);
    at -= at > 0;
    struct recording_block block = recording_block(recording, at);

    memset(&model->feed, 0, sizeof(model->feed));
    add_earlier_events(recording, at, &model->feed);
    replay_earlier_blocks(recording, at, model);

    recording_restore_block(recording, at, &model->cluster);
    state_derive(&model->cluster);
    model->view_ns = model->cluster.time_ns;
    model->position = block.first; /* continue with the block's first event */
}

/* Apply the next event to the cluster's state, the diagram, the statistics and the feed. */
static void apply_next(const struct recording *recording, struct model *model)
{
    uint32_t at = recording_block_of(recording, model->position);
    struct recording_block block = recording_block(recording, at);
    const struct trace_event *event = &block.events[model->position - block.first];
    if (model->position == block.first && block.follows_gap) {
        recording_restore_block(recording, at, &model->cluster);
        model_observe_gap(model);
    }

    /* give each event its own animation time, so that drawing code can find the message that the
     * current event sends or ends */
    model->view_ns = MAX_OF(model->view_ns + 1, event->time_ns);
    apply_event(&model->cluster, event, model->view_ns);
    space_time_event(&model->space_time, &model->cluster, event, model->position);
    model_observe(model, event);
    numbers_event(&model->numbers, event, &model->cluster);
    if (!trace_is_message(event->kind)) feed_add(&model->feed, event);
    model_detect_split_vote(model, event, &model->cluster);
    state_track_leader(&model->cluster, event);
    model->position++;
}

void recording_show(const struct recording *recording, uint64_t position, struct model *model)
{
    uint64_t first = recording_first(recording), end = recording_end(recording);
    if (end == first) return;
    position = MIN_OF(MAX_OF(position, first), end - 1);
    model->cluster.time_ns = model->position_ns; /* undo recording_advance */

    /* events do not update these counts, so old ones must not reach the baseline (RC2) */
    for (uint32_t id = 1; id <= model->cluster.slots; id++) model->cluster.peer[id].page.held = 0;

    bool is_just_ahead =
        model->position <= position + 1 && position + 1 - model->position <= APPLY_AHEAD_MAX;
    if (!is_just_ahead || model->position < first) rewind_model(recording, position, model);

    while (model->position <= position) {
        if (model->position == position) model_set_baseline(model);
        apply_next(recording, model);
    }
    recording_complete_state(recording, position, &model->cluster);

    model->position_ns = model->cluster.time_ns;
    model->highlights_changes = true;
    model->play_ppm = 0;
    model->commits_per_s = (double)numbers_commits_per_s(&model->numbers);
}

void recording_advance(struct model *model, uint64_t time_ns, uint64_t rate_ppm)
{
    model->cluster.time_ns = MAX_OF(model->cluster.time_ns, time_ns);
    model->cluster.leaderless_ns =
        model->cluster.time_ns - MIN_OF(model->cluster.last_leader_ns, model->cluster.time_ns);
    model->play_ppm = rate_ppm;
    model->highlights_changes = false;
}

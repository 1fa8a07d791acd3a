/* ctl/recorder.c - puts events in causal order and adds them to a recording and a diagram.
 */
#include "ctl/recorder.h"

#include "node/entry_text.h"
#include "viz/model/entries.h"

#include <stdlib.h>
#include <string.h>

#define POLL_NS (20 * NS_PER_MS)

err_t recorder_open(struct recorder *recorder, const struct record_head *head,
                    const struct export_options *exports)
{
    *recorder = (struct recorder){ .exports = exports };
    err_t err = exports != NULL ? export_open_chart(exports, head, &recorder->chart) : ERR_OK;
    if (err != ERR_OK) return err;
    recorder->recording = recording_new(head, (uint64_t)RECORD_MIB << 20, 0);
    return ERR_OK;
}

/* ---- simulated ---- */

static void add_batch(struct recorder *recorder)
{
    for (size_t i = 0; i < recorder->count; i++) {
        recording_add(recorder->recording, &recorder->batch[i], recorder->batch[i].time_ns);
        if (recorder->chart != NULL) chart_event(recorder->chart, &recorder->batch[i]);
    }
    recorder->count = 0;
}

void recorder_add_entry(struct recorder *recorder, uint32_t peer, uint64_t index,
                        const struct entry *entry)
{
    struct preview_entry preview = { .index = index, .term = entry->term };
    entry_text(entry, preview.text, sizeof(preview.text));
    entries_add(recording_texts(recorder->recording), peer, &preview);
}

void recorder_add_event(struct recorder *recorder, const struct trace_event *event)
{
    if (recorder->count > 0 && recorder->batch[0].time_ns != event->time_ns) add_batch(recorder);
    if (recorder->count == recorder->capacity) {
        recorder->capacity = recorder->capacity == 0 ? 64 : 2 * recorder->capacity;
        recorder->batch = xrealloc(recorder->batch, recorder->capacity * sizeof(*event));
    }
    size_t at = recorder->count++;
    for (; at > 0 && trace_event_before(event, &recorder->batch[at - 1]); at--)
        recorder->batch[at] = recorder->batch[at - 1];
    recorder->batch[at] = *event;
}

/* ---- live ---- */

void recorder_read(struct recorder *recorder, uint64_t now_ns)
{
    struct trace_event event;
    reader_read(recorder->reader, now_ns);
    recorder->polled_ns = now_ns;
    if (recorder->chart == NULL) return;
    for (; recorder->chart_position < recording_end(recorder->recording);
         recorder->chart_position++)
        if (recording_event(recorder->recording, recorder->chart_position, &event))
            chart_event(recorder->chart, &event);
}

static void poll_live(void *state, uint64_t now_ns)
{
    struct recorder *recorder = state;
    if (now_ns - recorder->polled_ns >= POLL_NS) recorder_read(recorder, now_ns);
}

static void end_live(void *state)
{
    recorder_end(state, NULL, NULL);
}

err_t recorder_open_live(struct recorder *recorder, struct supervisor *supervisor,
                         const struct export_options *exports)
{
    const struct region *region = supervisor->cluster->region;
    struct record_head head = record_head_of(region);
    err_t err = recorder_open(recorder, &head, exports);
    if (err != ERR_OK) return err;
    recorder->reader = reader_new(region);
    recorder->reader->model->recording = recorder->recording;
    recorder->reader->model->texts = recording_texts(recorder->recording);
    recorder->reader->only_records = true;
    supervisor->recorder.state = recorder;
    supervisor->recorder.poll = poll_live;
    supervisor->recorder.end = end_live;
    return ERR_OK;
}

/* ---- the end ---- */

void recorder_end(struct recorder *recorder, const char *invariant, const char *how)
{
    char sentence[VIOLATION_TEXT];
    add_batch(recorder);
    if (recorder->reader != NULL) {
        recorder_read(recorder, real_now_ns());
        recording_set_violation(recorder->recording,
                                recorder->reader->model->cluster.page.first_violation);
    }
    recording_backdate_violation(recorder->recording);
    if (invariant == NULL) return;
    snprintf(sentence, sizeof(sentence), "%s: %s", invariant, how);
    recording_set_violation(recorder->recording, sentence);
}

void recorder_save(const struct recorder *recorder, const char *chosen, char path[ARTIFACT_PATH])
{
    if (chosen != NULL) {
        snprintf(path, ARTIFACT_PATH, "%s", chosen);
        return;
    }
    FILE *file = artifact_open("recording", ".rec", path);
    if (file == NULL) return;
    recording_write(recorder->recording, file);
    artifact_close(file, path);
}

uint64_t recorder_missed(const struct recorder *recorder)
{
    return recorder->reader != NULL ? trace_merge_missed(&recorder->reader->trace_merge) : 0;
}

struct recording *recorder_take_recording(struct recorder *recorder)
{
    struct recording *recording = recorder->recording;
    reader_free(recorder->reader);
    free(recorder->batch);
    *recorder = (struct recorder){ 0 };
    return recording;
}

err_t recorder_close(struct recorder *recorder, const char *path)
{
    if (recorder->recording == NULL) return ERR_OK;
    err_t err = path != NULL ? recording_save(recorder->recording, path) : ERR_OK;
    err_t chart_err = recorder->chart != NULL ? chart_close(recorder->chart) : ERR_OK;
    if (err == ERR_OK) err = chart_err;
    if (err == ERR_OK && recorder->exports != NULL)
        err = export_write(recorder->exports, &recorder->recording, 1);
    recording_free(recorder_take_recording(recorder));
    return err;
}

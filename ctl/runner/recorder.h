/* ctl/runner/recorder.h - records a run without a dashboard, and exports it to files.
 * Owns   the recording and the diagram. Both get events in causal order (shm/trace_merge.h).
 * Leaves the file formats to replay/record/recording.h and ctl/options/export.h. */
#ifndef CTL_RUNNER_RECORDER_H
#define CTL_RUNNER_RECORDER_H

#include "check/history/history.h"
#include "cluster/live/control/supervisor_state.h"
#include "cluster/temporary_files.h"
#include "ctl/options/export.h"
#include "fault/plan/plan.h"
#include "node/bugs/bug.h"
#include "node/recent_writes.h"
#include "replay/record/reader.h"

struct recorder {
    struct recording *recording;
    const struct export_options *exports; /* the files to write at the end, or NULL; not owned */
    /* the space-time diagram, or NULL if there is none or its format is SVG */
    struct chart *chart;
    /* write the diagram while the cluster runs; such a diagram omits client operations */
    bool is_streamed;
    struct trace_event *operations; /* calls and answers, inserted by recorder_end */
    size_t operation_count;
    uint64_t operation_capacity;
    /* Those events number the operations by their place in the history. This has that number for
     * each number in the clients' record, or is NULL. */
    uint32_t *numbers;
    size_t number_count;
    /* used only for simulated clusters: the events that share the latest timestamp, in causal
     * order */
    struct trace_event *batch;
    size_t count, capacity;
    struct recent_writes *writes; /* for each peer; NULL until the first entry is added */
    /* used only for live clusters */
    struct reader *reader;
    struct cluster_state *state;
    uint64_t chart_position, polled_ns;
};

/* Open a recorder for a simulated cluster. `exports` may be NULL. Return ERR_INPUT if a file cannot
 * be written. */
err_t recorder_open(struct recorder *recorder, const struct recording_header *header,
                    const struct export_options *exports);
/* Open such a recorder without any exports. It keeps all events, so the caller must limit them. End
 * it with recorder_take_recording. */
void recorder_open_in_memory(struct recorder *recorder, const struct recording_header *header);
/* Return the header for a simulated run of `plan`. `bug` may be NULL. */
struct recording_header recorder_simulated_header(const struct plan *plan,
                                                  enum program_kind program, const struct bug *bug);
/* Open a recorder for a live cluster. The supervisor polls it from now on. */
err_t recorder_open_live(struct recorder *recorder, struct supervisor *supervisor,
                         const struct export_options *exports, bool is_streamed);
/* Store the plan and the command that repeats the run. `path` is the plan's file, or NULL if it has
 * none. `options` is from rerun_options_text(). Very long plans are not stored. */
void recorder_add_plan(struct recorder *recorder, const struct plan *plan, const char *path,
                       const char *options);
/* Record the new events of a live cluster without waiting for the next poll. `now_ns` is the real
 * time. */
void recorder_read(struct recorder *recorder, uint64_t now_ns);
/* Add an event or a message of a simulated cluster. The events of one turn may be added in any
 * order. */
void recorder_add_event(struct recorder *recorder, const struct trace_event *event);
/* Add a log entry that a simulated peer has stored. */
void recorder_add_entry(struct recorder *recorder, uint32_t peer, uint64_t index,
                        const struct entry *entry);
/* Add a page after the events so far. This does not change their order. */
void recorder_add_page(struct recorder *recorder, const struct lesson_page *page);
/* Return true if an export will show the pages of a lesson. */
bool recorder_shows_pages(const struct recorder *recorder);
/* Add the calls and answers of all client operations, if their cluster times are known. Call this
 * at most once, before recorder_end. */
void recorder_add_history(struct recorder *recorder, const struct history *history);
/* Finish the recording. For a live cluster, supervisor_close does this. `violation`
 * says why the run failed, and may be NULL. */
void recorder_end(struct recorder *recorder, const struct violation *violation);
/* Save the recording of a failed run to a new file, and store the file's name in `path`. If the
 * user has chosen a file, just copy `chosen` to `path`; recorder_close saves the recording there
 * later. Call recorder_end first. */
void recorder_save(const struct recorder *recorder, const char *chosen,
                   char path[ARTIFACT_PATH_MAX]);
/* Return the recording and free everything else. */
struct recording *recorder_take_recording(struct recorder *recorder);
/* Return how many events of a live cluster were overwritten before they were read. */
uint64_t recorder_missed(const struct recorder *recorder);
/* Save the recording to `path` unless it is NULL, write the exports, and free everything. Return
 * the first error. Do nothing if the recorder was never opened. */
err_t recorder_close(struct recorder *recorder, const char *path);
/* Print a line on stderr if the recording lacks the beginning of its run. */
void recorder_warn_if_incomplete(const struct recording *recording);

#endif

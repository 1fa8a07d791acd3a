/* replay/record/recording.h - a recording: the last few minutes of a cluster, event by event.
 *
 * The dashboard can show the cluster as it was after any event, and can step backward. Storing the
 * whole state after each event would take too much memory. Storing only the events would mean
 * replaying them from the start for each step back, and the oldest could never be dropped.
 *
 * So a recording works like a video. It consists of blocks. Each block begins with a keyframe,
 * which is the whole state of the cluster, and continues with up to BLOCK_EVENTS events. To get the
 * state after an event, restore a keyframe before it, and apply the events in between. Because a
 * block needs no earlier one, the oldest can be dropped. If a reader has missed events of a busy
 * cluster, a new keyframe makes the state right again.
 *
 * Owns   the events, the keyframes, and the limits for memory and time.
 * Leaves the effect of events to replay/record/apply_event.h, navigation to viz/view/past.h, and
 *        the layout of files to replay/format/recording_format.h.
 * Always (RC1) memory is bounded: the oldest block is dropped first
 *        (RC2) what is shown at an event depends only on the recording and the event
 *        (RC3) a file is checked before it is used. A truncated file is shown up to where it ends
 *        (RC4) a file is written completely or not at all. */
#ifndef REPLAY_RECORD_RECORDING_H
#define REPLAY_RECORD_RECORDING_H

#include "base/err.h"
#include "base/results/run_verdict.h"
#include "replay/record/state.h"
#include "shm/lesson_page.h"

#include <limits.h>
#include <stdio.h>

#define RECORDING_MINUTES 10u
#define RECORDING_MIB 64u
#define RECORDING_MIB_MAX 65536u /* the highest limit for memory, and so the largest file */

/* A file may contain any bytes, so the flags are not bools. Each is true if it is not 0. */
struct recording_header {
    uint32_t slots; /* at the end; earlier states have fewer if peers were added */
    enum program_kind program;
    uint8_t is_simulated;
    uint8_t is_log_full, lacks_roles; /* as in the command log (shm/command_log.h) */
    uint8_t is_log_rebuilt;           /* that log was made from events, and may lack commands */
    uint8_t has_unchecked_reads;      /* the check of a live cluster's answers had not kept up */
    uint8_t has_unchecked_events;     /* its safety checker had missed events */
    uint64_t seed;
    struct settings settings;
    char name[64], bug[32];       /* all strings are NUL-terminated */
    char harm_file[NAME_MAX + 1]; /* or "" */
    struct violation violation;   /* why the run failed */
    struct run_verdict verdict;   /* zeroed if it follows from `violation` */
};
/* Events at which a search stops. FIND_ANY: every event. FIND_EVENT: every event except sent,
 * received and lost messages, because even an idle cluster constantly sends messages. FIND_RARE:
 * also skip reads, the replication of entries, and disk writes. */
enum event_search {
    FIND_ANY,
    FIND_MESSAGE, /* a message is sent, arrives or is lost */
    FIND_EVENT,
    FIND_RARE,
    FIND_ELECTION,
    FIND_FAULT,
    FIND_UNSAFE,
    FIND_PLAN_FAILED
};
/* The texts that tell how to repeat a run. */
enum reproducer_part {
    REPRODUCER_COMMAND,   /* for a shell */
    REPRODUCER_FILE_NAME, /* of the plan that the command runs */
    REPRODUCER_PLAN,      /* the contents of that file */
    REPRODUCER_LOG,       /* the text of a live cluster's command log (shm/command_log.h) */
    REPRODUCER_OPTIONS,   /* those of the command, or of that log */
    REPRODUCER_PART_COUNT
};
struct plan;
struct recording;

struct recording_header recording_header_of(const struct region *region);
/* Create an empty recording. A limit of 0 means unlimited. `max_ns` is real time. */
struct recording *recording_new(const struct recording_header *header, uint64_t max_bytes,
                                uint64_t max_ns);
void recording_free(struct recording *recording);
const struct recording_header *recording_get_header(const struct recording *recording);
/* Return the table that holds the commands of the log entries. The recording owns it. */
struct entry_texts *recording_texts(const struct recording *recording);
/* Return the plan of the run, which is empty if the recording has none. The recording owns it. */
const struct plan *recording_plan(const struct recording *recording);
/* Return true if Ringside's own peers have won an election without appending a noop. */
bool recording_omits_noops(const struct recording *recording);
/* Copy a live cluster's failure, and what was not checked, to the recording's header. */
void recording_set_verdict(struct recording *recording, const struct cluster_page *page);
/* Store the first safety violation in the recording's header. */
void recording_set_violation(struct recording *recording, const struct violation *violation);
/* Return that violation. Its reason is VIOLATION_NONE if the run has not failed. */
const struct violation *recording_violation(const struct recording *recording);
enum failure_kind recording_failure(const struct recording *recording);
/* Store the verdict on the finished run. Set its violation first. */
void recording_set_run_verdict(struct recording *recording, const struct run_verdict *verdict);
/* Return that verdict. Without one, as in an old file or a live cluster, the violation decides. */
struct run_verdict recording_run_verdict(const struct recording *recording);
/* Replace a part of the reproducer with a copy of `length` bytes. */
void recording_set_reproducer(struct recording *recording, enum reproducer_part part,
                              const char *text, size_t length);
/* Copy what is new in a live cluster's command log, which is untrusted. */
void recording_read_commands(struct recording *recording, const struct command_log *log);
/* Note the name of the file that continues to the harm. */
void recording_set_harm_file(struct recording *recording, const char *name);
/* Return a part of the reproducer, or "" if the recording has none. */
const char *recording_reproducer(const struct recording *recording, enum reproducer_part part);
/* Copy the name of the file that continues to the harm. That file is in the same directory as this
 * recording. Return false if the recording names no such file. */
bool recording_harm_file(const struct recording *recording, char name[NAME_MAX + 1]);
/* Append an event. `real_ns` must not decrease. */
void recording_add(struct recording *recording, const struct trace_event *event, uint64_t real_ns);
/* Insert events, which must be sorted by time. They replace the event at position `removed` if
 * there is one, and the client operations with a number from `first_replaced` on. Events that are
 * later than all recorded ones are ignored. The positions of recorded events change. */
void recording_insert(struct recording *recording, const struct trace_event *events, size_t count,
                      uint64_t removed, uint32_t first_replaced);
/* Give the operation of each OPERATION_ENTRY event the number numbers[old], or 0 if `old` is not
 * below `count`. */
void recording_renumber_entries(struct recording *recording, const uint32_t *numbers, size_t count);
/* Turn the ANSWERED event at `position` into a CONFLICTING one. */
void recording_mark_conflict(struct recording *recording, uint64_t position);
/* Return the state of the cluster after the last event. */
const struct cluster_state *recording_end_state(const struct recording *recording);
/* Start a new block from the state `now`. Call this after events were missed. */
void recording_resume(struct recording *recording, const struct cluster_state *now,
                      uint64_t real_ns);
/* Forget the messages in flight, and copy the state of the links from `now`. Call this after
 * message events were skipped. */
void recording_skip_messages(struct recording *recording, const struct cluster_state *now);

/* Add the current page of a lesson, unless it was added before. The page is attached to the last
 * event. Pages are not saved to files. */
void recording_add_page(struct recording *recording, const struct lesson_page *page);
/* Return page `number`, counted from 0, and the event after which it appeared. Return NULL if there
 * is no such page. */
const struct lesson_page *recording_page(const struct recording *recording, uint32_t number,
                                         uint64_t *position);

/* Events are numbered first .. end - 1. Numbers don't change when older events are dropped. */
uint64_t recording_first(const struct recording *recording);
uint64_t recording_end(const struct recording *recording);
/* Return the cluster time of the first event if earlier events are missing, and otherwise 0. */
uint64_t recording_missing_ns(const struct recording *recording);
/* Return false if the recording has no event with this number. */
bool recording_event(const struct recording *recording, uint64_t position,
                     struct trace_event *event);
bool recording_stop_matches(enum event_search stop, const struct trace_event *event);
/* Return the first event after `position` that matches `stop`, or the last one before it if `back`
 * is true. Return recording_end if there is none. */
uint64_t recording_find(const struct recording *recording, uint64_t position, bool back,
                        enum event_search stop);
/* Return the last event at or before a cluster time. */
uint64_t recording_find_time(const struct recording *recording, uint64_t time_ns);

/* Consecutive events that follow a keyframe. Adding events to the recording invalidates it. */
enum { BLOCK_EVENTS = 2048 };
struct recording_block {
    uint64_t first;   /* number of events[0] */
    uint32_t count;   /* at most BLOCK_EVENTS */
    bool follows_gap; /* earlier events are missing, so only the keyframe has their effects */
    const struct trace_event *events;
};
/* Return the number of the block that contains an event, which must exist. The oldest is 0. */
uint32_t recording_block_of(const struct recording *recording, uint64_t position);
struct recording_block recording_block(const struct recording *recording, uint32_t number);
/* Set `state` to the keyframe of a block. */
void recording_restore_block(const struct recording *recording, uint32_t number,
                             struct cluster_state *state);
/* Compute the derived members of a state to which the events up to `position` were applied. */
void recording_complete_state(const struct recording *recording, uint64_t position,
                              struct cluster_state *state);

/* The reverse of recording_set_verdict(). A header has no count, so `missed` becomes 0 or 1. */
void recording_header_set_verdict(const struct recording_header *header, struct cluster_page *page);
/* Initialize a zeroed state for the cluster that `header` describes. */
void recording_header_init_state(const struct recording_header *header,
                                 struct cluster_state *state);
/* Return the recording as it was before the event at `end`, which must not be the first one. The
 * result shares the recording's memory: don't change either, and release the result with free. */
struct recording *recording_until(const struct recording *recording, uint64_t end);

/* Write the recording to an open file. Return false and set errno on failure. */
bool recording_write(const struct recording *recording, FILE *file);
/* Write the recording to a file at `path` (RC4). On ERR_SYSTEM, err_context() gives the reason. */
[[nodiscard]] err_t recording_save(const struct recording *recording, const char *path);
/* Load a recording from a file. Return ERR_SYSTEM if the file cannot be read, ERR_INPUT if it is
 * not a recording, ERR_VERSION if its format is unknown, ERR_TOO_LARGE if it is above
 * RECORDING_MIB_MAX, or ERR_CORRUPT if it is damaged. Nothing is read beyond the first error. If
 * the file is only truncated, load what is there and set *is_truncated. */
err_t recording_load(const char *path, struct recording **recording, bool *is_truncated);
/* Load a recording from memory. Return the same errors as recording_load. */
err_t recording_read(const void *bytes, size_t size, struct recording **recording,
                     bool *is_truncated);

#endif

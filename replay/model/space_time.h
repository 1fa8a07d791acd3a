/* replay/model/space_time.h - the rows of the space-time diagram: one lane per peer, one row per
 * event, time running downwards. A message has a row where it is sent and one where it arrives or
 * is lost.
 * Owns   the newest rows, and which events share a row.
 * Leaves drawing to viz/paint/panes/space_time_cells.h and viz/export/chart.h. */
#ifndef REPLAY_MODEL_SPACE_TIME_H
#define REPLAY_MODEL_SPACE_TIME_H

#include "base/events/message_event.h"
#include "base/spans.h"
#include "base/text.h"
#include "replay/record/state.h"

enum { SPACE_TIME_ROWS = 256, SPACE_TIME_KEPT = 512 };

enum lane {
    LANE_DEAD,
    LANE_FOLLOWER,
    LANE_CANDIDATE,
    LANE_LEADER,
    LANE_PAUSED,
    LANE_PRE_CANDIDATE
};
struct space_time_row {
    struct trace_event event; /* the newest event of the row */
    uint64_t first_ns;        /* time of the first event in the row */
    uint64_t position;        /* number of the newest event in the recording */
    peer_set peers; /* the peers that report the event, or the receivers of a sent message */
    peer_set stale; /* the stale leaders after the event */
    bool is_copy;   /* the second copy of a duplicated message has arrived */
    /* the message has changed a role or term or deleted entries, or its loss caused a rejection */
    bool is_cause;
    bool is_probe; /* see space_time_is_probe */
    /* the terms of the first and the last entry of an append request, or 0 if they are unknown */
    uint64_t first_term, last_term;
    uint8_t lanes[PEER_MAX + 1]; /* the state of each peer's lane after the event (enum lane) */
};
struct space_time {
    uint64_t rows; /* number of rows so far; the newest one is row[(rows - 1) % SPACE_TIME_ROWS] */
    struct space_time_row row[SPACE_TIME_ROWS];
    /* Rows that are too old for `row` move here, unless they only show replication or a load.
     * The oldest comes first. Rows that can recur under load get only a part of the room. */
    uint64_t kept_rows, kept_recurring;
    /* the time of the last client row that left `row`, and how many came in quick succession */
    uint64_t client_ns, burst;
    struct space_time_row kept[SPACE_TIME_KEPT];
    struct received_message {
        uint64_t sequence, sent_ns;
        uint32_t from, to;
    } received
        [SPACE_TIME_ROWS]; /* hash table of recently received messages, to detect duplicates */
    struct trace_event backed_off[PEER_MAX + 1]; /* the last such event about each follower */
};

/* Return true if this kind of event gets a row. Events that only checkers need, or that duplicate
 * another row, do not. */
bool space_time_has_row(uint32_t kind);
/* Return true if the event is a fault, a deletion of entries or a part of an election. */
bool space_time_is_rare(const struct trace_event *event);
/* Remove all rows. */
void space_time_clear(struct space_time *diagram);
/* Add an event. `state` is the state of the cluster after it. Return true if the event started a
 * new row. */
bool space_time_event(struct space_time *diagram, const struct cluster_state *state,
                      const struct trace_event *event, uint64_t position);
/* Return the row that is `age` rows older than the newest one, or NULL if there is none. From the
 * age SPACE_TIME_ROWS on, rows that only show replication are missing. */
const struct space_time_row *space_time_row_at(const struct space_time *diagram, uint64_t age);
/* If the row at `age` shows a message that arrived or was lost promptly, return the age of the row
 * that sent it. Return 0 if the moment of sending matters: the message was delayed or overtaken, or
 * one of its peers changed its role in the meantime. It always matters for vote requests, because
 * their arrivals alone would hide that a candidate sends them in parallel [R §5.2]. */
uint64_t space_time_prompt_send(const struct space_time *diagram, uint64_t age);
/* Find up to `count` of the newest round trips: the arrival of entries, and of their
 * acknowledgment. Mark their rows in `is_chosen`, which is indexed by age. Return the age after the
 * oldest such row, or 0 if there is none. */
uint64_t space_time_round_trips(const struct space_time *diagram, int count,
                                bool is_chosen[SPACE_TIME_ROWS]);
/* Return true if a message has no entries because its leader is searching for the index at which
 * the logs match. Only the leader's earlier events tell such a probe from a heartbeat. */
bool space_time_is_probe(const struct space_time *diagram, const struct message_event *message);
/* Describe a message as message_event_text does, unless it is a probe. */
void space_time_message_text(const struct message_event *message, bool is_probe, char *text,
                             size_t size);
/* Return true if the row shows a normal heartbeat, append, commit or client operation. */
bool space_time_is_routine(const struct space_time_row *row);
/* Return true if the row shows a heartbeat or an append request, even a lost one, or the routine
 * work that follows. Client operations and the entries that leaders append for them don't count. */
bool space_time_is_replication(const struct space_time_row *row);
/* Return the receivers of the row's message. */
peer_set space_time_receivers(const struct space_time_row *row);
/* Describe the row's event in empty `spans`, such as "3 votes for 1 in term 4". The screen omits
 * flight times, and has the terms of entries that are older than their request [R §5.4.2].
 * `commands` are those of the event's entries, or NULL. */
void space_time_describe(struct spans *spans, const struct space_time_row *row, bool is_for_screen,
                         const char *commands);
/* Write the description for an export, with all details. */
void space_time_text(const struct space_time_row *row, char *text, size_t size);
/* If the event is an append request, add the fields that its receiver checks [R §5.3]. With these
 * details, they have their names from Figure 2: */
#define SPAN_PREV_NAMES SPAN_DETAIL(4)
#define SPAN_COMMIT_NAME SPAN_DETAIL(5)
#define SPAN_FIELD_NAMES (SPAN_PREV_NAMES | SPAN_COMMIT_NAME)
void space_time_add_fields(struct spans *spans, const struct trace_event *event, bool is_probe);

#endif

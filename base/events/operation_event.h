/* base/events/operation_event.h - the client operation in a CALLED, ANSWERED or CONFLICTING event,
 * and its log entry in an OPERATION_ENTRY event.
 * Owns   reading them safely.
 * Leaves making these events to check/history/history_event.h and
 *        check/history/client_record.h, and their wording to base/words/operation_text.h. */
#ifndef BASE_EVENTS_OPERATION_EVENT_H
#define BASE_EVENTS_OPERATION_EVENT_H

#include "base/events/long_text.h"
#include "base/events/trace_event.h"
#include "base/raft/operation.h"
#include "base/raft/raft_types.h"
#include "base/text.h"

/* Fill one of the strings. A long `value` gets its short form, and NULL changes nothing. */
void operation_event_set_text(char *to, size_t size, const char *value);
void operation_event_encode(struct trace_event *event, const struct operation_event *operation);
/* The event is untrusted. The strings that `op` uses are null-terminated and printable. */
struct operation_event operation_event_decode(const struct trace_event *event);
enum { OPERATION_TEXTS_MAX = 3 * LONG_TEXT_PIECES };
/* Write the LONG_TEXT events that a call or an answer needs, and return their number. */
size_t operation_event_long_texts(const struct trace_event *event,
                                  struct trace_event texts[OPERATION_TEXTS_MAX]);
/* Return true if the event is the call or the answer of a write that is not from the load. */
bool operation_event_is_users_write(const struct trace_event *event);

/* What the logs show of an operation. It says nothing about what the client was told. */
enum entry_fate {
    FATE_UNKNOWN = 0, /* no entry is known to be the operation's */
    FATE_OPEN = 1,    /* its entry is neither committed nor replaced yet */
    FATE_COMMITTED = 2,
    FATE_REPLACED = 3 /* it can never be committed, but a retry may still cause a new entry */
};
struct operation_entry {
    enum entry_fate fate;
    struct entry_id id; /* { 0 } for FATE_UNKNOWN */
    uint32_t leader;    /* the peer that has appended it: 1..PEER_MAX, or 0 if it is unknown */
};

/* Return the OPERATION_ENTRY event for the operation with this number. Its time is 0. */
struct trace_event operation_entry_encode(uint32_t number, struct operation_entry entry);
/* The event is untrusted. A damaged one gives FATE_UNKNOWN. */
struct operation_entry operation_entry_decode(const struct trace_event *event);

#endif

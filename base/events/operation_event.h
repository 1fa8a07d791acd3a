/* base/events/operation_event.h - the client operation in a CALLED, ANSWERED or CONFLICTING event.
 * Owns   its layout in the fields `term` and a..d, and its wording.
 * Leaves making these events to check/history/history_event.h. */
#ifndef BASE_EVENTS_OPERATION_EVENT_H
#define BASE_EVENTS_OPERATION_EVENT_H

#include "base/events/trace_event.h"
#include "base/raft/operation.h"
#include "base/text.h"

enum answer_kind {
    ANSWER_NONE,
    ANSWER_OK,
    ANSWER_ERROR,
    ANSWER_TRUE,
    ANSWER_FALSE,
    ANSWER_ABSENT,
    ANSWER_VALUE
};

/* A string that is too long loses its beginning to "...". */
struct operation_event {
    uint8_t op;      /* enum operation_kind */
    uint8_t answer;  /* enum answer_kind; ANSWER_NONE for a call */
    uint8_t is_load; /* 1 if the load has sent it, and not a user or a plan */
    char key[13];
    union {
        char output[19]; /* for get */
        struct {
            char value[12], expected[12];
        };
    };
};

void operation_event_encode(struct trace_event *event, const struct operation_event *operation);
/* The event is untrusted. The strings that `op` uses are null-terminated and printable. */
struct operation_event operation_event_decode(const struct trace_event *event);
/* Return true if the event is the call or the answer of a write that is not from the load. */
bool operation_event_is_users_write(const struct trace_event *event);
/* Write "put x 1", or "get x with 1" for an answer. */
void operation_event_describe(struct out *out, const struct trace_event *event);
/* The same, with `link` in place of "with". */
void operation_event_print(struct out *out, const struct trace_event *event, const char *link);

#endif

/* fault/command_event.h - encodes a command in a trace event, and decodes it again.
 * Owns   the field `extra` of the events PLAN_STEP, LINKS_CHANGED and INJECTED. These events also
 *        contain the command's text, but that is only shown, and never parsed.
 * Leaves the events that describe each changed link to base/events/link_rule.h. */
#ifndef FAULT_COMMAND_EVENT_H
#define FAULT_COMMAND_EVENT_H

#include "base/words/trace_text.h"
#include "fault/command.h"

struct command_event {
    enum verb verb; /* VERB_COUNT if the event stands for no command */
    bool is_off;    /* the command ends a fault or a load. For heal: it ends all faults of links */
    peer_set peers; /* the peers that the event names, which may be none */
    bool has_numbered_peers;          /* `text` names no peer by a word such as `leader` */
    char text[TRACE_COMMAND_MAX + 1]; /* "delay 5ms on leader (3)"; "" if the kind has no text */
    /* Only for LINKS_CHANGED and INJECTED: the length of `text` without the remark, and that of a
     * link fault's setting, such as "delay 5ms" (0 for other commands). */
    uint8_t typed_length, setting_length;
};

/* Return an event of one of the three kinds. `remark` follows the command's text; it may be "". */
struct trace_event command_event_encode(enum trace_kind kind, const struct command *command,
                                        const char *remark);
/* Accepts any event. A KILLED event stands for `kill`, for example. */
struct command_event command_event_decode(const struct trace_event *event);
/* Return only the verb. This is much faster. */
enum verb command_event_verb(const struct trace_event *event);
/* Return true if the event injects the fault of this verb, or starts the load. */
bool command_event_starts(const struct trace_event *event, enum verb verb);

#endif

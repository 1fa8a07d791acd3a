/* host/node/excerpt.h - shortens the lines that a node reads and writes, so that its last steps can
 * quote them (base/events/step_event.h).
 *
 * The excerpt of a message has its type and its members, in the node's own words and order:
 *
 *     append_entries term=2 prev_log_index=4 entries=[2 items]
 *
 * Owns   what is left out: the envelope, the elements of arrays, and the ends of long texts.
 * Always (EX1) no member is renamed or derived, and each cut is marked with "...".
 *
 * A step that is rebuilt from translated events can be false, such as an answer to the wrong
 * request. So the recording holds an excerpt of each line, although that makes it larger.
 * Offsets into the log of messages would not work, because `run` has no such log. Every tick is
 * called `wakes up`, because only the node knows whether a timer or a sync has ended. */
#ifndef HOST_NODE_EXCERPT_H
#define HOST_NODE_EXCERPT_H

#include "base/events/step_event.h"
#include "host/node/protocol.h"

/* `is_lab` hides the members in which the course's adapter transports an RPC, and shows the term
 * that the lab itself has put into a reply. */

/* Return a quote that has only the text for the body of a message between nodes. */
struct step_quote excerpt_body(struct json_t *body);
/* Return the quote of a valid line of the kind PROTOCOL_FORWARD, LOOPBACK or REPLY. */
struct step_quote excerpt_output(const struct protocol_message *message, bool is_lab);
/* Return the quote of a line other than `init` that Ringside has made for a node. `sender` is the
 * peer that has sent it, or 0. `begins_turn` is false if the node has its own clock. */
struct step_quote excerpt_input(const char *line, uint32_t sender, bool begins_turn, bool is_lab);
/* Emit the operation of a client's request, before the quote of its line. The operation only serves
 * to select steps, and is never shown. Other packets have no such event. */
void excerpt_emit_operation(const struct step_sink *sink, const struct packet *packet);
/* Emit a lab's note of a change or of a step. Other notes have no events. */
void excerpt_emit_note(const struct step_sink *sink, const struct protocol_message *message);
/* Emit the subject that an `idle` names for its failure, if it names one. */
void excerpt_emit_subject(const struct step_sink *sink, const struct protocol_message *idle);

/* The last lines that a node has printed. A zeroed one is empty. */
enum { STDERR_LINES_MAX = 3, STDERR_LINE_BYTES = 112 };
struct stderr_excerpt {
    char lines[STDERR_LINES_MAX][STDERR_LINE_BYTES]; /* a ring */
    uint64_t count;                                  /* of complete lines, also those not kept */
    char unfinished[STDERR_LINE_BYTES + 1];          /* one byte more, so that a cut is noticed */
    size_t unfinished_length;
};
/* Add any bytes. Empty lines do not count. */
void stderr_excerpt_add(struct stderr_excerpt *excerpt, const char *bytes, size_t length);
/* Emit the complete lines, and forget them. */
void stderr_excerpt_emit(struct stderr_excerpt *excerpt, const struct step_sink *sink);

#endif

/* host/node/session_internal.h - what the files that implement host/node/session.h share. */
#ifndef HOST_NODE_SESSION_INTERNAL_H
#define HOST_NODE_SESSION_INTERNAL_H

#include "host/node/protocol.h"
#include "host/node/session.h"

static inline uint32_t session_self(const struct session *session)
{
    return session->config.peer.reported.self;
}

static inline bool session_declares(const struct session *session, state_set member)
{
    return (session->traits.members & member) != 0;
}

/* Only the course's adapter declares trials. */
static inline bool session_is_lab(const struct session *session)
{
    return session->traits.has_trials;
}

/* ---- session.c ---- */

/* End the session with a failure that no fault excuses. `text` continues the words "the node". */
void session_fail(struct session *session, struct violation failure, const char *text);
/* End it with a crash (NS2). `cause` is the part of `text` that distinguishes it from others. */
void session_crash(struct session *session, const char *text, const char *cause);
/* End it because the node says that it cannot continue. No disk error excuses a strict failure. */
void session_report_own_failure(struct session *session, const char *action, const char *cause,
                                bool is_strict, bool is_unsafe);
void session_stop_after_disk_error(struct session *session);
/* Let the host decide whether the node is killed here (NS3). */
void session_reach_crash_point(struct session *session, enum crash_point point);

/* ---- session_clock.c ---- */

/* Call this before each input, but after it has arrived: a read that follows the election of
 * another leader must find the lease expired (CJ2). */
void session_catch_up_with_jumps(const struct session *session);
void session_begin_timeout(struct session *session);
/* Advance the clock to the node's next timer, and return true, until the wanted one has expired. */
bool session_pursue_timer(struct session *session);
/* Call this for each message to another node, because it can show that a timer has expired. */
void session_note_sent(struct session *session, const struct frame *sent);

/* ---- session_disk.c ---- */

/* In virtual time, the report of a write stands in for a sync that Ringside does not see. */
void session_block_after_report(struct session *session);

/* ---- session_output.c ---- */

void session_send_reply(struct session *session, const struct protocol_message *reply);

#endif

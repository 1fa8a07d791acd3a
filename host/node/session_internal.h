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

/* Return true if `slow`, `begin` and `finish` are about the syncs of an unmodified node in Go. */
static inline bool session_host_defers_syncs(const struct session *session)
{
    return session->config.is_in_go_host && !session_declares(session, STATE_BIT(DEFERS_WRITES));
}

/* Only the course's adapter declares trials. */
static inline bool session_is_lab(const struct session *session)
{
    return session->traits.has_trials;
}

/* Return the `now_ms` of the functions in host/node/protocol.h. */
static inline uint64_t session_protocol_time(const struct session *session)
{
    if (!session_has_virtual_time(session)) return PROTOCOL_REAL_TIME;
    return session_clock_ms(session);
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
/* Let a timer expire. Return the line that asks the node to do so, if it takes such requests. */
char *session_force_timer(struct session *session, enum timer_kind kind);
/* Advance the clock to the node's next timer, and return true, until the wanted one has expired. */
bool session_pursue_timer(struct session *session);
/* Call this for each message to another node, because it can show that a timer has expired. */
void session_note_sent(struct session *session, const struct frame *sent);

/* ---- session_disk.c ---- */

/* In virtual time, the report of a write stands in for a sync that Ringside does not see. */
void session_block_after_report(struct session *session);

/* ---- session_output.c ---- */

void session_send_reply(struct session *session, uint32_t endpoint,
                        const struct protocol_message *reply);

#endif

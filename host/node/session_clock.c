/* host/node/session_clock.c - a node's clock, and the verbs that make its timers expire. */
#include "host/node/session_internal.h"

#include "base/raft/time_scale.h"
#include "host/shared/clock_jumps.h"
#include "host/shared/node_warnings.h"

bool session_has_virtual_time(const struct session *session)
{
    bool has_declined = session->is_ready && !session->traits.is_virtual;
    return session->config.is_virtual || (session->config.offers_clock && !has_declined);
}

uint64_t session_clock_ms(const struct session *session)
{
    uint64_t lead_ms = clock_jumps_lead_ms(session->config.files->jumps, session_self(session));
    return session->now_ns / NS_PER_MS - session->lag_ms + lead_ms;
}

static bool is_leader(const struct session *session)
{
    return session->reported.reporter.now.role == LEADER;
}

void session_catch_up_with_jumps(const struct session *session)
{
    clock_jumps_catch_up(session->config.files->jumps, session_self(session), is_leader(session));
}

void session_begin_timeout(struct session *session)
{
    if (!session->is_ready || !session_has_virtual_time(session) || is_leader(session)) return;

    session->timeout.is_pending = true;
    session->timeout.term = session->reported.reporter.now.term;
    session->timeout.jumped_ms = 0;
    reporter_trace_timeout(&session->reported.reporter);
}

/* A node with pre-vote keeps its term when it times out, so only its requests show that. */
void session_note_sent(struct session *session, const struct frame *sent)
{
    bool is_pre_candidate = session->reported.reporter.now.role == PRE_CANDIDATE;
    bool asks = sent->node.rpc_kind == RPC_KIND(RPC_PRE_VOTE, PART_REQUEST) ||
                (sent->node.rpc_kind == RPC_UNRECOGNIZED && is_pre_candidate);
    if (asks && session->timeout.jumped_ms > 0) session->timeout.is_pending = false;
}

static void give_up_timeout(struct session *session)
{
    session->timeout.is_pending = false;

    struct peer_status status = reported_state_status(&session->reported);
    if (!peer_in(configuration_voters(&status.configuration), session_self(session))) return;

    node_warnings_add(session->config.files->warnings, CAVEAT_PROGRAM_WARNING,
                      "`timeout` has advanced the clock of peer %u by %llu ms, but the node has "
                      "not stood for election",
                      session_self(session), U(session->timeout.jumped_ms));
}

/* Ringside cannot tell which of its timers is for that, so it goes from one to the next. */
bool session_pursue_timer(struct session *session)
{
    enum { TIMEOUTS_MAX = 10 }; /* many nodes have a longer timeout than they declare */
    bool has_stood = session->reported.reporter.now.term != session->timeout.term;
    if (has_stood || is_leader(session)) session->timeout.is_pending = false;
    if (!session->timeout.is_pending) return false;

    uint64_t now_ms = session_clock_ms(session);
    bool is_busy = session->wake_ms <= now_ms || session->loopback.lines != NULL;
    if (is_busy) return true;

    uint64_t limit_ms = TIMEOUTS_MAX * MAX_OF(session->traits.election_ms, USUAL_ELECTION_MS);
    if (session->wake_ms == TIME_NEVER || session->timeout.jumped_ms >= limit_ms) {
        give_up_timeout(session);
        return false;
    }

    session->timeout.jumped_ms += session->wake_ms - now_ms;
    clock_jumps_add(session->config.files->jumps, session_self(session), session->wake_ms - now_ms);
    return true;
}

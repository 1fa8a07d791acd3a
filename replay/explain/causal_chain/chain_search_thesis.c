/* replay/explain/causal_chain/chain_search_thesis.c - finds the events behind a broken rule about
 * configurations, check-quorum, reads or leases. If a run has continued to the harm, only the rule
 * and its moment are known, so each search starts from that moment. */
#include "replay/explain/causal_chain/chain_search_internal.h"

#include "replay/explain/causal_chain/chain_outline.h"

typedef bool event_filter(const struct trace_event *event);

/* Add and get the last matching event of peer `self` (0: any peer) before position `at`. Return its
 * position, or 0 if there is none. */
static uint64_t add_previous(struct search *search, uint64_t at, uint32_t self,
                             event_filter *matches, struct trace_event *event)
{
    while (at > 0 && recording_event(search->recording, --at, event)) {
        if (!matches(event) || (self != PEER_NONE && event->self != self)) continue;

        search_add(search, at);
        return at;
    }
    return 0;
}

static bool may_reconfigure(const struct trace_event *event)
{
    if (event->kind == TRACE_CONFIGURED) return event->extra == CONFIGURATION_PROPOSED;
    return event->kind == TRACE_TRUNCATED || event->kind == TRACE_SNAPSHOT_INSTALLED;
}

static void search_configuration(struct search *search, uint64_t at, uint32_t peer)
{
    struct trace_event event;
    at = add_previous(search, at, peer, may_reconfigure, &event);
    if (at == 0) return;

    search_add_last(search, 0, at, TRACE_CONFIGURED, event.self, 0);
    search_add_last(search, 0, at, TRACE_BECAME_LEADER, event.self, 0);
}

/* Add the last recent reply to the oldest leader that still gets any. */
static void search_lost_quorum(struct search *search, uint64_t at)
{
    uint64_t recent_ns = recording_get_header(search->recording)->settings.election_min_ns;
    struct trace_event failure, event;
    struct message_event reply, oldest = { .term = UINT64_MAX };
    uint64_t oldest_at = 0;
    if (!recording_event(search->recording, at, &failure)) return;

    while (at > 0 && recording_event(search->recording, --at, &event) &&
           event.time_ns + recent_ns >= failure.time_ns) {
        if (event.kind != TRACE_RECEIVED || !message_event_decode(&event, &reply)) continue;
        if (reply.kind != MESSAGE_APPEND_REPLY || reply.term >= oldest.term) continue;

        oldest = reply;
        oldest_at = at;
    }
    if (oldest_at == 0) return;

    search_add(search, oldest_at);
    search_add_last(search, 0, oldest_at, TRACE_CONFIGURED, oldest.to, 0);
}

static bool is_win(const struct trace_event *event)
{
    return event->kind == TRACE_BECAME_LEADER;
}

static bool is_grant(const struct trace_event *event)
{
    return event->kind == TRACE_VOTE_GRANTED || event->kind == TRACE_PRE_VOTE_GRANTED;
}

/* Add the last election, the leader that it replaces, and what may have let it start early. */
static void search_lease(struct search *search, uint64_t at)
{
    struct trace_event grant, win;
    uint64_t grant_at = add_previous(search, at, PEER_NONE, is_grant, &grant);
    uint64_t win_at = add_previous(search, at, PEER_NONE, is_win, &win);
    if (grant_at == 0 || win_at == 0) return;

    bool is_decided = win.self == grant.other;
    if (is_decided) win_at = add_previous(search, win_at, PEER_NONE, is_win, &win);
    search_add_last(search, win_at, grant_at, TRACE_STARTED, grant.self, 0);
    search_add_last(search, win_at, grant_at, TRACE_TIMEOUT_NOW_SENT, 0, grant.other);
}

void search_thesis_rule(struct search *search, enum failure_kind rule, uint64_t at, uint32_t peer)
{
    bool has_leases =
        recording_get_header(search->recording)->settings.features.reads == READS_LEASE;
    bool needs_lease = chain_adds(rule, ADDS_LEASE | (has_leases ? ADDS_LEASE_IF_USED : 0));

    if (chain_adds(rule, ADDS_CONFIGURATIONS)) search_configuration(search, at, peer);
    if (chain_adds(rule, ADDS_LOST_QUORUM)) search_lost_quorum(search, at);
    if (needs_lease) search_lease(search, at);
    if (chain_adds(rule, ADDS_READ_ROUND))
        search_add_last(search, 0, at, TRACE_READS_CONFIRMED, peer, 0);
}

/* cluster/live/live_client.c - connects a client (node/client/client.h) to its rings and a clock,
 * and detects lost messages. */
#include "cluster/live/live_client.h"

#include "base/events/link_rule.h"
#include "base/events/state_member.h"
#include "cluster/live/session_numbers.h"

#include <stdlib.h>

/* How often to check the clock and look for lost messages while operations are pending. */
static const uint64_t CHECK_INTERVAL_NS = 5 * NS_PER_MS;

struct live_client {
    struct region *region;
    struct ring_net *net;
    struct client *client;
    uint32_t self, peers;
    uint32_t claimant; /* the last argument of live_client_set_leader() */
    struct client_timeouts timeouts;
    struct clock_view clock;
    uint64_t next_check_ns; /* real time of the next check for lost messages */
    uint64_t now_ns;        /* cluster time when it last polled or caught up */
    bool is_in_turn;        /* true if the last poll had a result, and more may follow */
    uint64_t loss_counts[PEER_MAX + 1]; /* each peer's loss count at the last check */
};

/* ---- losses ---- */

static uint64_t count_dropped(const struct region *region, uint32_t from, uint32_t to)
{
    const struct link_counts *counts = region_link_counts(region, from, to);
    return counter_read(&region_ring(region, from, to).producer->refused) +
           counter_read(&counts->lost) + counter_read(&counts->cut) +
           counter_read(&counts->corrupted);
}

/* Count the events that may have caused messages to or from a peer to be lost: drops, deaths
 * and starts. Each start counts twice, once when the process begins and once when it publishes its
 * first status, because the peer loses all messages that arrive in between. */
static uint64_t count_losses(const struct live_client *live, uint32_t peer,
                             const struct status_page *page, const struct process_page *process)
{
    uint64_t dropped = count_dropped(live->region, live->self, peer) +
                       count_dropped(live->region, peer, live->self);
    uint64_t deaths = process->starts - process->alive;
    return dropped + deaths + process->starts + page->incarnation;
}

static peer_set find_cut_off(const struct live_client *live)
{
    peer_set peers = 0;
    if (program_has(region_program(live->region), SERVES_SESSIONS)) return peers; /* it retries */

    for (uint32_t peer = 1; peer <= live->peers; peer++) {
        struct link_rule rule;
        bool is_read = latch_read(region_link_rule(live->region, LINK_CLIENTS, peer), &rule,
                                  LINK_RULE_WORDS, NULL);
        if (is_read && link_rule_is_valid(&rule) && link_rule_blocks(&rule))
            peers |= peer_bit(peer);
    }
    return peers;
}

/* Tell the client about lost messages, and about the peers that it need not ask. */
static void report_peers(struct live_client *live)
{
    struct configuration newest = { 0 };
    uint32_t used = region_used_slots(live->region);
    peer_set dead = 0, stopped = 0, spares = peers_up_to(live->peers) & ~peers_up_to(used);
    for (uint32_t peer = 1; peer <= used; peer++) {
        struct status_page page;
        struct process_page process;
        if (!latch_read(region_status_page(live->region, peer), &page, STATUS_PAGE_WORDS, NULL) ||
            !latch_read(region_process_page(live->region, peer), &process, PROCESS_PAGE_WORDS,
                        NULL))
            continue;

        if (!process.alive) dead |= peer_bit(peer);
        if (!process.alive || process.paused) stopped |= peer_bit(peer);
        else configuration_keep_newer(&newest, &page.configuration);

        uint64_t losses = count_losses(live, peer, &page, &process);
        if (losses <= live->loss_counts[peer]) continue;
        live->loss_counts[peer] = losses;
        client_messages_lost(live->client, peer);
    }

    peer_set outsiders = newest.voters != 0 ? ~configuration_members(&newest) : 0;
    peer_set retired = spares | (stopped & outsiders);

    /* A dead server would refuse the connection. Only the load keeps asking a paused one, where a
     * write stays pending until `resume`, and could then undo a later line of the plan. */
    if (program_has(region_program(live->region), USES_SCRIPT))
        retired |= live->self == SUPERVISOR ? stopped : dead;
    client_set_retired(live->client, retired);
    client_set_unreachable(live->client, dead | find_cut_off(live));
}

/* Follow what the nodes have declared at startup. */
static void check_declarations(struct live_client *live)
{
    struct status_page page;
    if (program_has(region_program(live->region), SERVES_SESSIONS)) return;

    for (uint32_t peer = 1; peer <= live->peers; peer++) {
        bool is_read =
            latch_read(region_status_page(live->region, peer), &page, STATUS_PAGE_WORDS, NULL);
        if (is_read && (page.node_members & STATE_BIT(RETRIES))) client_allow_repeats(live->client);
        if (is_read) client_allow_election_time(live->client, page.node_traits.election_ms);
    }
}

/* ---- the client ---- */

static uint64_t new_session(void *net_state)
{
    UNUSED(net_state);
    return session_number_for_raft();
}

static uint64_t count_duplicates(void *net_state)
{
    return ring_net_count_duplicates(net_state);
}

struct live_client *live_client_open(struct region *region, uint32_t self, uint64_t session,
                                     const struct client_timeouts *timeouts)
{
    struct live_client *live = xcalloc(1, sizeof(*live));
    live->region = region;
    live->self = self;
    live->peers = region_config(region)->slots;
    live->timeouts = *timeouts;
    live->clock.latch = region_clock(region);
    live->net = ring_net_open(region, self, -1);
    struct client_config config = { .net = ring_net_interface(live->net),
                                    .self = self,
                                    .peers = live->peers,
                                    .session = session,
                                    .new_session = new_session,
                                    .count_duplicates = count_duplicates,
                                    .features = region_config(region)->settings.features,
                                    .retry_ns = timeouts->retry_ns,
                                    .program = region_program(region) };
    live->client = client_open(&config);
    return live;
}

void live_client_close(struct live_client *live)
{
    client_close(live->client);
    ring_net_close(live->net);
    free(live);
}

/* ---- time ---- */

uint64_t live_client_deadline(const struct live_client *live)
{
    if (client_outstanding(live->client) == 0) return TIME_NEVER;
    return MIN_OF(live->next_check_ns,
                  clock_when(&live->clock.state, ring_net_deadline(live->net)));
}

void live_client_sleep(struct live_client *live, uint64_t until_ns)
{
    struct net net = ring_net_interface(live->net);
    net.flush(net.state);
    ring_net_sleep(live->net, MIN_OF(until_ns, live_client_deadline(live)));
}

/* ---- operations ---- */

/* Prepare to send a request, and return the cluster time. While requests are pending,
 * the caller polls often, so all requests between two polls can share one reading of the clock. An
 * idle client catches up here. Otherwise, earlier losses would be attributed to the new request.
 * The supervisor may just have killed a peer. */
static uint64_t prepare_request(struct live_client *live)
{
    live->is_in_turn = false;
    if (client_outstanding(live->client) > 0 && live->self != SUPERVISOR) return live->now_ns;

    uint64_t real_ns = real_now_ns();
    report_peers(live);
    check_declarations(live);
    live->next_check_ns = real_ns + CHECK_INTERVAL_NS;
    live->now_ns = clock_now(&live->clock, real_ns);
    return live->now_ns;
}

bool live_client_submit(struct live_client *live, struct client_request request)
{
    uint64_t now_ns = prepare_request(live);
    request.give_up_ns = now_ns + client_patience_ns(live->client, live->timeouts.give_up_ns);
    return client_submit(live->client, &request, now_ns);
}

struct request_id live_client_last_request(const struct live_client *live)
{
    if (!program_has(region_program(live->region), SERVES_SESSIONS))
        return (struct request_id){ 0 };
    return (struct request_id){ client_session(live->client), client_last_sequence(live->client) };
}

void live_client_watch_refusals(struct live_client *live, struct refusal_watch watch)
{
    client_watch_refusals(live->client, watch);
}

void live_client_set_leader(struct live_client *live, uint32_t leader)
{
    /* a server may keep claiming to lead after the client has found out otherwise */
    bool is_polled = !program_has(region_program(live->region), REPORTS_EACH_CHANGE);
    if (is_polled && leader == live->claimant) return;

    live->claimant = leader;
    client_set_leader(live->client, leader);
}

bool live_client_send_query(struct live_client *live, const struct client_query *query)
{
    uint64_t now_ns = prepare_request(live);
    struct client_query timed = *query;
    if (timed.give_up_ns > 0)
        timed.give_up_ns = now_ns + client_patience_ns(live->client, timed.give_up_ns);
    return client_send_query(live->client, &timed);
}

/* Read the clock and the links' rules, and look for lost messages if that is due. */
static void begin_turn(struct live_client *live)
{
    ring_net_listen(live->net);
    uint64_t real_ns = real_now_ns();
    live->now_ns = clock_now(&live->clock, real_ns);
    ring_net_begin_turn(live->net, live->now_ns);
    if (real_ns >= live->next_check_ns) {
        if (client_outstanding(live->client) > 0) report_peers(live);
        live->next_check_ns = real_ns + CHECK_INTERVAL_NS;
    }
}

/* A leader answers many requests at once, so their replies share a turn. Only a new turn can say
 * that there is no result, because a deadline may have passed in the meantime. */
bool live_client_poll(struct live_client *live, struct client_result *result)
{
    bool has_result = live->is_in_turn && client_poll(live->client, live->now_ns, result);
    if (!has_result) {
        begin_turn(live);
        has_result = client_poll(live->client, live->now_ns, result);
    }

    live->is_in_turn = has_result && client_outstanding(live->client) > 0;
    return has_result;
}

uint32_t live_client_outstanding(const struct live_client *live)
{
    return client_outstanding(live->client);
}

const struct operation_errors *live_client_errors(const struct live_client *live)
{
    return client_operation_errors(live->client);
}

struct peer_error live_client_last_error(struct live_client *live)
{
    return client_last_error(live->client, clock_now(&live->clock, real_now_ns()));
}

struct last_refusal live_client_last_refusal(struct live_client *live, uint32_t id)
{
    return client_last_refusal(live->client, id, clock_now(&live->clock, real_now_ns()));
}

/* check/stall/exchanges.c - counts repetitions on each link. */
#include "check/stall/exchanges.h"

#include "base/words/message_text.h"

#include <stdlib.h>
#include <string.h>

static const uint64_t PARALLEL_NS = 200 * NS_PER_MS; /* parallel requests leave within this time */

struct exchanges {
    uint32_t slots;
    struct broadcast rounds[PEER_MAX + 1][3]; /* the newest comes first */
    struct rpc_exchange links[][EXCHANGE_KIND_COUNT];
};

static size_t link_of(const struct exchanges *exchanges, uint32_t asker, uint32_t id)
{
    return (size_t)(asker - 1) * exchanges->slots + id - 1;
}

struct exchanges *exchanges_new(uint32_t slots)
{
    struct exchanges *exchanges =
        xcalloc(1, sizeof(*exchanges) + sizeof(exchanges->links[0]) * slots * slots);
    exchanges->slots = slots;
    return exchanges;
}

static void extend_streak(struct streak *streak, const struct message_event *message)
{
    const struct message_event *last = &streak->last;
    bool is_similar = message_is_same_kind(message, last) &&
                      message->prev_index == last->prev_index &&
                      (message->count > 0) == (last->count > 0);
    if (!is_similar) *streak = (struct streak){ .first_ns = message->time_ns };
    streak->last = *message;
    streak->count++;
}

static void extend_round(struct broadcast rounds[3], const struct message_event *request)
{
    struct broadcast *round = &rounds[0];
    bool is_of_follower =
        request->kind == MESSAGE_PRE_VOTE_REQUEST || request->kind == MESSAGE_READ_INDEX_REQUEST;
    if (is_of_follower || request->term < round->first.term) return;

    bool has_won =
        request->kind == MESSAGE_APPEND_REQUEST && round->first.kind == MESSAGE_VOTE_REQUEST;
    if (request->term > round->first.term || has_won) {
        rounds[2] = rounds[1];
        rounds[1] = *round;
        *round = (struct broadcast){ .first = *request };
    }
    if (request->time_ns > round->first.time_ns + PARALLEL_NS) return;

    round->receivers |= peer_bit(request->to);
    round->last_receiver = request->to;
}

static enum exchange_kind kind_of(const struct message_event *message)
{
    switch ((enum message_kind)message->kind) {
    case MESSAGE_VOTE_REQUEST:
    case MESSAGE_VOTE_REPLY:
    case MESSAGE_PRE_VOTE_REQUEST:
    case MESSAGE_PRE_VOTE_REPLY: return EXCHANGE_VOTES;
    case MESSAGE_APPEND_REQUEST:
    case MESSAGE_APPEND_REPLY:
    case MESSAGE_SNAPSHOT_REQUEST:
    case MESSAGE_SNAPSHOT_REPLY:
    case MESSAGE_TIMEOUT_NOW:
    case MESSAGE_READ_INDEX_REQUEST:
    case MESSAGE_READ_INDEX_REPLY:
    case MESSAGE_NODE:
    case MESSAGE_CLIENT_REQUEST:
    case MESSAGE_CLIENT_REPLY:
    case MESSAGE_START_REQUEST:
    case MESSAGE_START_REPLY:
    case MESSAGE_APPLIED_QUERY:
    case MESSAGE_APPLIED_REPLY:
    case MESSAGE_TAKE_SNAPSHOT_REQUEST:
    case MESSAGE_TAKE_SNAPSHOT_REPLY:
    case MESSAGE_CHANGE_REQUEST:
    case MESSAGE_CHANGE_REPLY:
    case MESSAGE_HEARTBEAT_NOW:
    case MESSAGE_KIND_COUNT: break;
    }
    return EXCHANGE_OTHER;
}

static void add_append(struct rpc_exchange *exchange, const struct message_event *append)
{
    bool is_new_term = append->term > exchange->lowest.term;
    if (is_new_term) exchange->sent_index = 0;
    if (is_new_term || append->prev_index < exchange->lowest.prev_index) exchange->lowest = *append;

    exchange->append = *append;
    if (append->count == 0) {
        exchange->heartbeat_ns = append->time_ns;
        return;
    }

    exchange->batch = *append;
    exchange->sent_index = MAX_OF(exchange->sent_index, message_event_last_index(append));
}

static void add_reply(struct exchanges *exchanges, const struct message_event *reply)
{
    struct rpc_exchange *exchange =
        &exchanges->links[link_of(exchanges, reply->to, reply->from)][kind_of(reply)];
    extend_streak(&exchange->replies, reply);

    bool may_accept = reply->granted || reply->kind == MESSAGE_NODE;
    if (may_accept) exchange->accepted_term = exchange->requests.last.term;
    if (reply->kind != MESSAGE_VOTE_REPLY) return;

    const struct message_event *own =
        &exchanges_get(exchanges, EXCHANGE_VOTES, reply->from, reply->to)->requests.last;
    bool is_rival = own->kind == MESSAGE_VOTE_REQUEST && own->term == exchange->requests.last.term;
    exchange->ties = is_rival && !reply->granted ? exchange->ties + 1 : 0;
}

void exchanges_add(struct exchanges *exchanges, const struct message_event *message)
{
    uint32_t from = message->from, to = message->to;
    enum exchange_kind kind = kind_of(message);
    if (!message_is_request(message->kind, message->is_reply)) {
        add_reply(exchanges, message);
        return;
    }

    struct rpc_exchange *exchange = &exchanges->links[link_of(exchanges, from, to)][kind];
    if (message->kind == MESSAGE_APPEND_REQUEST) add_append(exchange, message);
    else exchange->opaque_ns = message->time_ns;
    extend_streak(&exchange->requests, message);
    extend_round(exchanges->rounds[from], message);

    memmove(&exchange->sent_ns[1], exchange->sent_ns, (REPETITIONS_MIN - 1) * sizeof(uint64_t));
    exchange->sent_ns[0] = message->time_ns;
    if (exchange->asked_ns <= exchange->replies.last.time_ns) exchange->asked_ns = message->time_ns;
}

void exchanges_add_arrival(struct exchanges *exchanges, const struct message_event *message)
{
    struct arrival arrival = { message->time_ns, message->kind, message->granted };
    uint32_t from = message->from, to = message->to;
    enum exchange_kind kind = kind_of(message);

    if (message_is_request(message->kind, message->is_reply))
        exchanges->links[link_of(exchanges, from, to)][kind].arrived_request = arrival;
    else exchanges->links[link_of(exchanges, to, from)][kind].arrived_reply = arrival;
}

const struct rpc_exchange *exchanges_get(const struct exchanges *exchanges, enum exchange_kind kind,
                                         uint32_t asker, uint32_t id)
{
    return &exchanges->links[link_of(exchanges, asker, id)][kind];
}

const struct rpc_exchange *exchanges_latest(const struct exchanges *exchanges, uint32_t asker,
                                            uint32_t id)
{
    const struct rpc_exchange *votes = exchanges_get(exchanges, EXCHANGE_VOTES, asker, id);
    const struct rpc_exchange *other = exchanges_get(exchanges, EXCHANGE_OTHER, asker, id);
    return votes->sent_ns[0] > other->sent_ns[0] ? votes : other;
}

const struct broadcast *exchanges_rounds(const struct exchanges *exchanges, uint32_t id,
                                         uint64_t now_ns)
{
    const struct broadcast *newest = exchanges->rounds[id];
    return newest->first.time_ns + PARALLEL_NS < now_ns ? newest : newest + 1;
}

uint64_t exchanges_silence_ns(const struct exchanges *exchanges, uint32_t leader, uint32_t id,
                              uint64_t from_ns, uint64_t to_ns)
{
    const uint64_t *sent_ns = exchanges_get(exchanges, EXCHANGE_OTHER, leader, id)->sent_ns;
    if (sent_ns[0] > to_ns) sent_ns++; /* in real time, messages can be read before older events */
    if (sent_ns[0] > to_ns || from_ns > to_ns) return TIME_NEVER;

    /* the last request may still be on its way */
    uint64_t last_ns = MAX_OF(sent_ns[0], from_ns), earlier_ns = MAX_OF(sent_ns[1], from_ns);
    return MAX_OF(to_ns - last_ns, last_ns - earlier_ns);
}

struct peer_pair exchanges_busiest_pair(const struct exchanges *exchanges, uint64_t since_ns)
{
    struct peer_pair busiest = { PEER_NONE, PEER_NONE };
    for (uint32_t asker = 1; asker <= exchanges->slots; asker++)
        for (uint32_t id = 1; id <= exchanges->slots; id++) {
            const struct rpc_exchange *exchange = exchanges_latest(exchanges, asker, id);
            uint64_t oldest_ns = exchange->sent_ns[REPETITIONS_MIN - 1];
            if (oldest_ns <= since_ns) continue;

            busiest = (struct peer_pair){ asker, id };
            since_ns = oldest_ns;
        }
    return busiest;
}

static void add_message(struct out *out, const char *separator, const struct message_event *message)
{
    char text[96];
    if (message->from == PEER_NONE) return;

    message_event_text(message, text, sizeof(text));
    out_add(out, "%speer %u last sent `%s`", separator, message->from, text);
}

void exchanges_describe(const struct exchanges *exchanges, uint32_t a, uint32_t b, struct out *out)
{
    if (MIN_OF(a, b) == PEER_NONE || MAX_OF(a, b) > exchanges->slots) return;

    const struct rpc_exchange *both[] = { exchanges_latest(exchanges, a, b),
                                          exchanges_latest(exchanges, b, a) };
    bool is_b_newer = both[1]->sent_ns[0] > both[0]->sent_ns[0];
    const struct message_event *reply = &both[is_b_newer]->replies.last;
    const struct message_event *unmarked = &both[!is_b_newer]->requests.last;

    add_message(out, "", &both[is_b_newer]->requests.last);
    if (a != b) add_message(out, ", and ", unmarked->time_ns > reply->time_ns ? unmarked : reply);
}

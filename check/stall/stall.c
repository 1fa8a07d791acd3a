/* check/stall/stall.c - counts repetitions on each link, and looks for exchanges that lead
 * nowhere. */
#include "check/stall/stall.h"

#include "base/events/message_text.h"

#include <stdlib.h>

enum { APPENDS_MIN = 8, ELECTIONS_MIN = 3 };         /* fewer repetitions are normal */
static const uint64_t PARALLEL_NS = 200 * NS_PER_MS; /* parallel requests leave within this time */
static const uint64_t RECENT_NS = 4 * NS_PER_S;      /* older messages explain nothing */

struct streak { /* similar messages in a row */
    struct message_event last;
    uint32_t count;
    uint64_t first_term;
};
struct sent { /* from one peer to another */
    struct streak requests, replies;
};
struct round { /* a peer's first requests as a candidate or leader of a term */
    struct message_event first;
    peer_set receivers;
    uint32_t last_receiver;
};
struct sender {
    struct round rounds[3]; /* the newest comes first */
    uint64_t sent_ns;
    uint64_t won_term, won_ns; /* of its latest victory */
};
struct exchanges {
    uint32_t slots;
    bool has_rpcs;             /* true if any message was recognized */
    uint32_t silent_victories; /* since the last request that may have come from a leader */
    struct sender sender[PEER_MAX + 1];
    struct sent sent[];
};

static size_t link_of(const struct exchanges *exchanges, uint32_t from, uint32_t to)
{
    return (size_t)(from - 1) * exchanges->slots + to - 1;
}

struct exchanges *exchanges_new(uint32_t slots)
{
    struct exchanges *exchanges =
        xcalloc(1, sizeof(*exchanges) + sizeof(struct sent) * slots * slots);
    exchanges->slots = slots;
    return exchanges;
}

static void extend_streak(struct streak *streak, const struct message_event *message)
{
    const struct message_event *last = &streak->last;
    bool is_similar = message->kind == last->kind && message->granted == last->granted &&
                      message->prev_index == last->prev_index &&
                      (message->count > 0) == (last->count > 0);
    if (!is_similar) *streak = (struct streak){ .first_term = message->term };
    streak->last = *message;
    streak->count++;
}

static void extend_round(struct sender *sender, const struct message_event *request)
{
    struct round *round = &sender->rounds[0];
    bool is_of_follower =
        request->kind == MESSAGE_PRE_VOTE_REQUEST || request->kind == MESSAGE_READ_INDEX_REQUEST;
    if (is_of_follower || request->term < round->first.term) return;

    bool has_won =
        request->kind == MESSAGE_APPEND_REQUEST && round->first.kind == MESSAGE_VOTE_REQUEST;
    if (request->term > round->first.term || has_won) {
        sender->rounds[2] = sender->rounds[1];
        sender->rounds[1] = *round;
        *round = (struct round){ .first = *request };
    }
    if (request->time_ns > round->first.time_ns + PARALLEL_NS) return;

    round->receivers |= peer_bit(request->to);
    round->last_receiver = request->to;
}

void exchanges_add(struct exchanges *exchanges, const struct message_event *message)
{
    if (message->event != TRACE_SENT || MAX_OF(message->from, message->to) > exchanges->slots)
        return;

    struct sent *sent = &exchanges->sent[link_of(exchanges, message->from, message->to)];
    struct sender *sender = &exchanges->sender[message->from];
    bool is_request = message_is_request(message->kind, message->granted);
    extend_streak(is_request ? &sent->requests : &sent->replies, message);
    if (is_request) extend_round(sender, message);

    bool is_campaign =
        message->kind == MESSAGE_VOTE_REQUEST || message->kind == MESSAGE_PRE_VOTE_REQUEST;
    if (is_request && !is_campaign) exchanges->silent_victories = 0;

    sender->sent_ns = message->time_ns;
    exchanges->has_rpcs |= message->kind != MESSAGE_NODE;
}

void exchanges_add_victory(struct exchanges *exchanges, uint32_t id, uint64_t term,
                           uint64_t time_ns)
{
    exchanges->sender[id].won_term = term;
    exchanges->sender[id].won_ns = time_ns;
    exchanges->silent_victories++;
}

uint64_t exchanges_last_request_ns(const struct exchanges *exchanges, uint32_t from, uint32_t to)
{
    return exchanges->sent[link_of(exchanges, from, to)].requests.last.time_ns;
}

/* ---- patterns ---- */

static const struct stall no_stall = { .kind = STALL_NONE };

static struct stall check_round(const struct round *round, uint32_t id, peer_set others,
                                uint64_t now_ns)
{
    bool is_recent = round->receivers != 0 && round->first.time_ns + RECENT_NS >= now_ns;
    peer_set skipped = others & ~round->receivers;
    bool waits = skipped != 0 && !peer_in(others, round->last_receiver);
    if (!is_recent || !waits || round->first.kind == MESSAGE_NODE) return no_stall;

    bool is_vote = round->first.kind == MESSAGE_VOTE_REQUEST;
    return (struct stall){ is_vote ? STALL_SEQUENTIAL_VOTES : STALL_SEQUENTIAL_APPENDS,
                           id,
                           (uint32_t)__builtin_ctzll(skipped),
                           round->last_receiver,
                           1,
                           round->first };
}

static struct stall check_sender(const struct sender *sender, uint32_t id, peer_set others,
                                 uint64_t now_ns)
{
    if (sender->sent_ns + RECENT_NS < now_ns) return (struct stall){ STALL_SILENCE, .peer = id };

    /* a leader that keeps being deposed alternates between rounds of votes and of appends */
    bool is_complete = sender->rounds[0].first.time_ns + PARALLEL_NS < now_ns;
    const struct round *complete = &sender->rounds[is_complete ? 0 : 1];
    struct stall stall = check_round(&complete[0], id, others, now_ns);
    return stall.kind != STALL_NONE ? stall : check_round(&complete[1], id, others, now_ns);
}

static struct stall check_victories(const struct exchanges *exchanges, uint32_t id, uint64_t now_ns)
{
    const struct sender *sender = &exchanges->sender[id];
    bool has_won = sender->won_term != 0 && sender->won_ns + RECENT_NS >= now_ns;
    if (!has_won || exchanges->silent_victories < ELECTIONS_MIN) return no_stall;

    return (struct stall){ STALL_SILENT_LEADER, .peer = id, .count = exchanges->silent_victories,
                           .request = sender->rounds[0].first };
}

static struct stall check_link(const struct exchanges *exchanges, uint32_t from, uint32_t to,
                               uint64_t now_ns)
{
    const struct streak *requests = &exchanges->sent[link_of(exchanges, from, to)].requests;
    const struct streak *replies = &exchanges->sent[link_of(exchanges, to, from)].replies;
    const struct message_event *request = &requests->last, *reply = &replies->last;
    uint32_t both = MIN_OF(requests->count, replies->count);
    if (requests->count == 0 || request->time_ns + RECENT_NS < now_ns) return no_stall;

    if (reply->time_ns + RECENT_NS < request->time_ns) {
        /* an unrecognized message from the receiver may be a reply */
        const struct streak *back = &exchanges->sent[link_of(exchanges, to, from)].requests;
        bool may_be_reply =
            back->last.kind == MESSAGE_NODE && back->last.time_ns + RECENT_NS >= request->time_ns;
        /* an unrecognized request may be a pre-vote, but a leader's may need no reply */
        uint64_t won_term = exchanges->sender[from].won_term;
        bool may_need_none =
            request->kind == MESSAGE_NODE && won_term != 0 && won_term >= request->term;
        bool is_clear = !may_be_reply && !may_need_none;
        if (!is_clear || requests->count < ELECTIONS_MIN) return no_stall;
        return (struct stall){ STALL_NO_REPLY, to, from, 0, requests->count, *request };
    }

    if (request->kind == MESSAGE_VOTE_REQUEST) {
        if (reply->kind != MESSAGE_VOTE_REPLY || both < ELECTIONS_MIN) return no_stall;

        uint64_t won_term = exchanges->sender[from].won_term;
        if (reply->granted && won_term >= replies->first_term) return no_stall;

        enum stall_kind kind = reply->granted ? STALL_UNUSED_VOTES : STALL_REFUSED_VOTES;
        return (struct stall){ kind, from, to, 0, both, *request };
    }

    bool is_rejected = reply->kind == MESSAGE_APPEND_REPLY && !reply->granted;
    /* heartbeats, pre-votes, reads and the chunks of a snapshot normally look alike */
    bool should_differ = request->kind == MESSAGE_APPEND_REQUEST
                             ? request->count > 0
                             : request->kind == MESSAGE_SNAPSHOT_REQUEST && request->is_from_node;
    if (is_rejected && both >= APPENDS_MIN)
        return (struct stall){ STALL_SAME_REJECTION, to, from, 0, both, *request };
    if (is_rejected && replies->count >= APPENDS_MIN)
        return (struct stall){ STALL_SLOW_BACKUP, to, from, 0, replies->count, *request };
    if (should_differ && both >= APPENDS_MIN)
        return (struct stall){ STALL_IGNORED_REPLY, from, to, 0, both, *request };
    return no_stall;
}

static void keep_better(struct stall *best, struct stall other)
{
    if (other.kind < best->kind) *best = other;
}

struct stall stall_find(const struct exchanges *exchanges, const peer_set *reaches, uint64_t now_ns)
{
    struct stall best = no_stall;
    for (uint32_t id = 1; id <= exchanges->slots; id++) {
        peer_set others = reaches[id] & ~peer_bit(id);
        if (!peer_in(reaches[id], id) || others == 0) continue;

        for (uint32_t to = 1; to <= exchanges->slots; to++)
            if (peer_in(others, to)) keep_better(&best, check_link(exchanges, id, to, now_ns));
        if (!exchanges->has_rpcs) continue;

        keep_better(&best, check_sender(&exchanges->sender[id], id, others, now_ns));
        keep_better(&best, check_victories(exchanges, id, now_ns));
    }
    return best;
}

void stall_describe(const struct stall *stall, struct out *out)
{
    uint32_t other = stall->other, count = stall->count;
    uint64_t prev = stall->request.prev_index;
    char request[96];
    if (stall->kind == STALL_NONE) return;
    message_event_text(&stall->request, request, sizeof(request));

    out_add(out, "peer %u is stuck: ", stall->peer);
    switch (stall->kind) {
    case STALL_SEQUENTIAL_VOTES:
    case STALL_SEQUENTIAL_APPENDS:
        out_add(out,
                "sequential %s: it waits for peer %u, which cannot answer, before it sends to peer "
                "%u (send RPCs in parallel)",
                stall->kind == STALL_SEQUENTIAL_VOTES ? "vote requests" : "appends", stall->absent,
                other);
        break;
    case STALL_SILENT_LEADER:
        out_add(out, "leaders send no AppendEntries after they win (%u elections in a row)", count);
        break;
    case STALL_NO_REPLY: out_add(out, "it does not answer peer %u (%s)", other, request); break;
    case STALL_SAME_REJECTION:
        out_add(out,
                "it has rejected the same append from peer %u %u times (prevLogIndex %llu, "
                "prevLogTerm %llu)",
                other, count, U(prev), U(stall->request.prev_term));
        break;
    case STALL_SLOW_BACKUP:
        out_add(out,
                "it has rejected %u appends in a row, and peer %u is still searching for a match "
                "(prevLogIndex %llu)",
                count, other, U(prev));
        break;
    case STALL_IGNORED_REPLY:
        out_add(out, "it has repeated a request %u times, although peer %u answers (%s)", count,
                other, request);
        break;
    case STALL_UNUSED_VOTES:
        out_add(out, "peer %u has voted for it %u times in a row, but it never leads", other,
                count);
        break;
    case STALL_REFUSED_VOTES:
        out_add(out, "peer %u has refused to vote for it %u times in a row (%s)", other, count,
                request);
        break;
    case STALL_SILENCE:
        out_add(out, "it has sent nothing for over %llu s", U(RECENT_NS / NS_PER_S));
        break;
    case STALL_NONE: break;
    }
}

/* Return the last message on a link, whose `from` is 0 if there was none. */
static const struct message_event *last_message(const struct exchanges *exchanges, uint32_t from,
                                                uint32_t to)
{
    const struct sent *sent = &exchanges->sent[link_of(exchanges, from, to)];
    bool is_reply =
        sent->replies.count > 0 && sent->replies.last.time_ns >= sent->requests.last.time_ns;
    return is_reply ? &sent->replies.last : &sent->requests.last;
}

static void add_last_message(struct out *out, const struct message_event *message)
{
    char text[96];
    if (message->from == PEER_NONE) return;

    message_event_text(message, text, sizeof(text));
    out_add(out, "; the last message from peer %u was `%s`", message->from, text);
}

void stall_describe_storm(const struct exchanges *exchanges, uint32_t a, uint32_t b,
                          uint64_t now_ns, struct out *out)
{
    if (MIN_OF(a, b) == PEER_NONE || MAX_OF(a, b) > exchanges->slots) return;

    struct stall stall = check_link(exchanges, a, b, now_ns);
    keep_better(&stall, check_link(exchanges, b, a, now_ns));
    if (stall.kind != STALL_NONE && a != b) {
        out_add(out, "; ");
        stall_describe(&stall, out);
        return;
    }

    add_last_message(out, last_message(exchanges, a, b));
    if (a != b) add_last_message(out, last_message(exchanges, b, a));
}

/* tests/explore/state.c - converts peers and messages to words, and back. For the fields, see
 * tests/explore/state.h. */
#include "tests/explore/state.h"

#include "tests/explore/restore.h"

#include <stddef.h>
#include <string.h>

void state_init(struct state *state, uint32_t peers, const uint32_t budgets[BUDGET_COUNT])
{
    memset(state, 0, sizeof(*state));
    for (uint32_t i = 0; i < peers; i++) state->peer[i] = FIELD_PUT(UP, 1);
    for (uint32_t i = 0; i < BUDGET_COUNT; i++) {
        CHECK(budgets[i] <= 15);
        state->budgets |= (uint64_t)budgets[i] << (4 * i);
    }
}

/* ---- peers ---- */

static void load_log(uint64_t word, uint64_t base, struct log *log)
{
    log_reset(
        log, (struct entry_id){ .term = base == 0 ? 0 : log_word_term(word, base), .index = base });
    word >>= 4 * base;
    for (uint64_t last = 0; word != 0; word >>= 4) {
        uint64_t term = word & 15;
        log->last_index++;
        if (term == last) continue;
        log->runs[log->count++] = (struct term_run){ log->last_index, term };
        last = term;
    }
}

uint64_t whole_log(const struct state *state, uint32_t id, const struct log *log)
{
    CHECK(log->last_index <= STATE_LOG_SIZE);
    uint64_t word = state->peer[id - 1] >> LOG_AT & log_word_mask(log->first_index - 1);
    for (uint32_t run = 0; run < log->count; run++) {
        uint64_t end = run + 1 < log->count ? log->runs[run + 1].first_index : log->last_index + 1;
        CHECK(log->runs[run].term <= STATE_TERMS);
        for (uint64_t i = log->runs[run].first_index; i < end; i++)
            word |= log->runs[run].term << (4 * (i - 1));
    }
    return word;
}

void state_load(const struct state *state, uint32_t id, struct raft *raft)
{
    uint64_t word = state->peer[id - 1], leadership = state->leadership[id - 1];
    struct follower followers[PEER_MAX + 1];
    struct raft_image image = { .self = id,
                                .voted_for = (uint32_t)FIELD_GET(word, VOTED),
                                .leader = (uint32_t)FIELD_GET(word, LEADER),
                                .role = (enum role)FIELD_GET(word, ROLE),
                                .term = FIELD_GET(word, TERM),
                                .commit_index = FIELD_GET(word, COMMIT),
                                .last_applied = FIELD_GET(word, APPLIED),
                                .log = raft->log,
                                .votes = FIELD_GET(leadership, VOTES) << 1,
                                .followers = followers };
    load_log(word >> LOG_AT, snapshot_end(state, id), &image.log);

    for (uint32_t to = 1; image.role == LEADER && to <= raft->config.slots; to++) {
        uint64_t progress = leadership >> (FOLLOWER_AT + FOLLOWER_BITS * (to - 1));
        followers[to] = (struct follower){
            .next_index = to == id ? 1 : FIELD_GET(progress, NEXT),
            .match_index = to == id ? 0 : FIELD_GET(progress, MATCH),
            .probing = FIELD_GET(progress, PROBING),
            .waiting = FIELD_GET(progress, WAITING),
        };
    }
    raft_restore(raft, &image);
}

bool state_can_hold(const struct raft *raft)
{
    uint64_t sent_term = raft->current_term + (raft->role == PRE_CANDIDATE);
    return sent_term <= STATE_TERMS && raft->log.last_index <= STATE_LOG_SIZE;
}

void state_store(struct state *state, uint32_t id, const struct raft *raft)
{
    uint64_t word = state->peer[id - 1], leadership = raft->votes >> 1;
    CHECK(raft->current_term <= STATE_TERMS);
    CHECK(raft->durable_index == raft->log.last_index); /* the whole log is on disk (SA3) */
    word &= FIELD_MASK(PROMISED) << PROMISED_AT | FIELD_MASK(KNOWN) << KNOWN_AT;
    word |= FIELD_PUT(VOTED, raft->voted_for) | FIELD_PUT(LEADER, raft->leader) |
            FIELD_PUT(ROLE, raft->role) | FIELD_PUT(UP, 1) | FIELD_PUT(TERM, raft->current_term) |
            FIELD_PUT(COMMIT, raft->commit_index) | FIELD_PUT(APPLIED, raft->last_applied) |
            whole_log(state, id, &raft->log) << LOG_AT;
    if (raft->role == LEADER) {
        for (uint32_t to = 1; to <= raft->config.slots; to++) {
            const struct follower *follower = &raft->followers[to];
            if (to == id) continue;
            CHECK(follower->next_index <= STATE_LOG_SIZE + 1);
            uint64_t progress =
                FIELD_PUT(NEXT, follower->next_index) | FIELD_PUT(MATCH, follower->match_index) |
                FIELD_PUT(PROBING, follower->probing) | FIELD_PUT(WAITING, follower->waiting);
            leadership |= progress << (FOLLOWER_AT + FOLLOWER_BITS * (to - 1));
        }
    }
    state->peer[id - 1] = word;
    state->leadership[id - 1] = leadership | FIELD_PUT(BASE, raft->log.first_index - 1);
}

/* ---- messages ---- */

/* An append request has only two bits left for its kind. A snapshot request is an append request
 * with special field values. All other messages have room for FULL_KIND. */
static uint64_t encode_kind(uint32_t kind)
{
    if (kind <= MESSAGE_APPEND_REPLY) return FIELD_PUT(KIND, kind);
    if (kind == MESSAGE_SNAPSHOT_REQUEST) return FIELD_PUT(KIND, MESSAGE_APPEND_REQUEST);

    CHECK(kind <= MESSAGE_PRE_VOTE_REPLY);
    return FIELD_PUT(KIND, MESSAGE_APPEND_REPLY) | FIELD_PUT(FULL_KIND, kind);
}

enum message_kind message_word_kind(uint64_t word)
{
    enum message_kind kind = (enum message_kind)FIELD_GET(word, KIND);
    if (kind == MESSAGE_APPEND_REQUEST)
        return FIELD_GET(word, ENTRIES) >= SNAPSHOT_HEARTBEAT ? MESSAGE_SNAPSHOT_REQUEST : kind;
    return FIELD_GET(word, FULL_KIND) != 0 ? (enum message_kind)FIELD_GET(word, FULL_KIND) : kind;
}

uint64_t message_encode(const struct message *message, uint64_t log)
{
    uint64_t word = FIELD_PUT(FROM, message->from) | FIELD_PUT(TO, message->to) |
                    encode_kind(message->kind) | FIELD_PUT(SENT_TERM, message->term) |
                    FIELD_PUT(PREV_INDEX, message->prev.index) |
                    FIELD_PUT(PREV_TERM, message->prev.term);
    if (message->kind == MESSAGE_APPEND_REQUEST) {
        word |= FIELD_PUT(SENT_COMMIT, message->commit_index) | FIELD_PUT(ENTRIES, message->count) |
                (log >> (4 * message->prev.index) & log_word_mask(message->count)) << SENT_LOG_AT;
    } else if (message->kind == MESSAGE_SNAPSHOT_REQUEST) {
        word |= FIELD_PUT(ENTRIES, message->has_chunk ? SNAPSHOT_DATA : SNAPSHOT_HEARTBEAT) |
                (log & log_word_mask(message->last.index)) << SENT_LOG_AT;
    } else if (message->kind != MESSAGE_VOTE_REQUEST) {
        /* a success has no conflict, so its commit index uses that field */
        uint64_t index = message->success ? message->commit_index : message->conflict.index;
        word |= FIELD_PUT(GRANTED, message->granted) | FIELD_PUT(ACKED, message->match_index) |
                FIELD_PUT(CONFLICT_TERM, message->conflict.term) | FIELD_PUT(CONFLICT_INDEX, index);
    }
    return word;
}

void message_decode(uint64_t word, struct message *message, uint64_t *terms)
{
    *message = (struct message){
        .kind = (uint8_t)message_word_kind(word),
        .from = (uint8_t)FIELD_GET(word, FROM),
        .to = (uint8_t)FIELD_GET(word, TO),
        .term = FIELD_GET(word, SENT_TERM),
        .prev = { FIELD_GET(word, PREV_TERM), FIELD_GET(word, PREV_INDEX) },
    };
    if (message->kind == MESSAGE_SNAPSHOT_REQUEST) {
        message->has_chunk = FIELD_GET(word, ENTRIES) == SNAPSHOT_DATA;
    } else if (message->kind == MESSAGE_APPEND_REQUEST) {
        message->commit_index = FIELD_GET(word, SENT_COMMIT);
        message->count = (uint32_t)FIELD_GET(word, ENTRIES);
        for (uint32_t i = 0; i < message->count; i++) terms[i] = word >> (SENT_LOG_AT + 4 * i) & 15;
        message->terms = terms;
    } else if (message->kind != MESSAGE_VOTE_REQUEST) {
        message->granted = FIELD_GET(word, GRANTED);
        message->match_index = FIELD_GET(word, ACKED);
        message->conflict.term = FIELD_GET(word, CONFLICT_TERM);
        if (message->success) message->commit_index = FIELD_GET(word, CONFLICT_INDEX);
        else message->conflict.index = FIELD_GET(word, CONFLICT_INDEX);
    }
}

void state_add_message(struct state *state, uint64_t message)
{
    CHECK(state->count < COUNT(state->messages));
    uint32_t at = state->count++;
    for (; at > 0 && state->messages[at - 1] > message; at--)
        state->messages[at] = state->messages[at - 1];
    state->messages[at] = message;
}

void state_remove_message(struct state *state, uint32_t index)
{
    CHECK(index < state->count);
    state->count--;
    for (uint32_t i = index; i < state->count; i++) state->messages[i] = state->messages[i + 1];
}

/* ---- packed states: the message count, the size of each word, then the words ---- */

enum { WITH_MEMBERS = 128 }; /* added to the count if struct members follows the messages */

static uint32_t significant_bytes(uint64_t word)
{
    return word == 0 ? 0 : (71 - (uint32_t)__builtin_clzll(word)) / 8;
}

uint32_t state_pack(const struct state *state, uint8_t *bytes)
{
    uint64_t words[PACKED_WORDS_MAX + 1];
    CHECK(state->count <= STATE_MESSAGES);
    uint32_t n = STATE_WORDS + state->count;
    memcpy(words, state, n * sizeof(*words));
    if (state_has_members(state)) {
        memcpy(words + n, &state->members, sizeof(state->members));
        n += MEMBERS_WORDS;
    }
    words[n] = 0;

    uint8_t *sizes = bytes, *to = bytes + 1 + (n + 1) / 2;
    *sizes++ = (uint8_t)(state->count + (state_has_members(state) ? WITH_MEMBERS : 0));
    for (uint32_t i = 0; i < n; i += 2) {
        uint32_t low = significant_bytes(words[i]), high = significant_bytes(words[i + 1]);
        *sizes++ = (uint8_t)(low | high << 4);
        memcpy(to, &words[i], 8); /* little-endian: the low bytes come first */
        memcpy(to + low, &words[i + 1], 8);
        to += low + high;
    }
    return (uint32_t)(to - bytes);
}

struct word_reader {
    const uint8_t *sizes, *from;
    uint32_t high; /* 1 if the size of the next word is in the high four bits of *sizes */
};

static uint64_t next_word(struct word_reader *reader)
{
    uint64_t word;
    uint32_t size = *reader->sizes >> (4 * reader->high) & 15;
    reader->sizes += reader->high;
    reader->high ^= 1;
    memcpy(&word, reader->from, 8);
    reader->from += size;
    return size == 0 ? 0 : word & ~(uint64_t)0 >> (64 - 8 * size);
}

uint32_t state_unpack(const uint8_t *bytes, struct state *state)
{
    uint64_t words[PACKED_WORDS_MAX];
    bool has_members = *bytes >= WITH_MEMBERS;
    state->count = *bytes % WITH_MEMBERS;
    CHECK(state->count <= STATE_MESSAGES);

    uint32_t members_at = STATE_WORDS + state->count;
    uint32_t n = members_at + (has_members ? MEMBERS_WORDS : 0);
    struct word_reader reader = { bytes + 1, bytes + 1 + (n + 1) / 2, 0 };
    for (uint32_t i = 0; i < n; i++) words[i] = next_word(&reader);

    memcpy(state, words, members_at * sizeof(*words));
    if (has_members) memcpy(&state->members, words + members_at, sizeof(state->members));
    else state->members = (struct members){ 0 };
    return (uint32_t)(reader.from - bytes);
}

static_assert(offsetof(struct state, messages) == STATE_WORDS * sizeof(uint64_t), "no padding");
static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__,
              "a packed state omits the high bytes of each word");

/* tests/explore/explore_state_test.c - tests the parts of ringside-explore: compact
 * states, fingerprints that don't depend on peer numbers, invariants, and the set of visited
 * states. */
#include "base/rng.h"
#include "base/words/violation_text.h"
#include "tests/explore/explore.h"
#include "tests/explore/fingerprint.h"
#include "tests/explore/visited.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"

/* ---- invariants that no single wrong rule violates: states written by hand ---- */

/* Pack the terms of a log's entries. `terms` lists them as digits, oldest first. */
static uint64_t log_of(const char *terms)
{
    uint64_t log = 0;
    for (uint32_t i = 0; terms[i] != '\0'; i++) log |= (uint64_t)(terms[i] - '0') << (4 * i);
    return log;
}

static uint64_t peer_of(enum role role, uint32_t term, const char *log)
{
    return FIELD_PUT(UP, 1) | FIELD_PUT(ROLE, role) | FIELD_PUT(TERM, term) | log_of(log) << LOG_AT;
}

static const struct invariant_row {
    const char *name;
    struct {
        enum role role;
        uint32_t term;
        const char *log;
        /* peer 1 before an event (`was`) and after it (`is`), and peer 2 (`other`) */
    } was, is, other;
    const char *invariant; /* the violated invariant, or NULL */
    const char *committed, *since;
} invariant_rows[] = {
    { "a term decreases",
      { FOLLOWER, 3, "" },
      { FOLLOWER, 2, "" },
      { FOLLOWER, 3, "" },
      "monotonic-term",
      "",
      "" },
    { "a leader deletes entries",
      { LEADER, 2, "12" },
      { LEADER, 2, "1" },
      { FOLLOWER, 2, "" },
      "leader-append-only",
      "",
      "" },
    { "a former leader deletes entries",
      { LEADER, 2, "12" },
      { FOLLOWER, 3, "1" },
      { FOLLOWER, 3, "" },
      NULL,
      "",
      "" },
    { "two logs have the same entry, but different entries before it",
      { FOLLOWER, 3, "1" },
      { FOLLOWER, 3, "113" },
      { FOLLOWER, 3, "123" },
      "log-matching",
      "",
      "" },
    { "logs diverge",
      { FOLLOWER, 3, "1" },
      { FOLLOWER, 3, "113" },
      { FOLLOWER, 3, "1222" },
      NULL,
      "",
      "" },
    { "a committed entry is deleted",
      { FOLLOWER, 3, "12" },
      { FOLLOWER, 3, "1" },
      { FOLLOWER, 3, "12" },
      "commit-durability",
      "12",
      "12" },
    { "a peer in an older term may delete an entry that was committed in a newer one",
      { FOLLOWER, 2, "11" },
      { FOLLOWER, 2, "1" },
      { FOLLOWER, 3, "11" },
      NULL,
      "11",
      "13" },
    { "a leader lacks a committed entry",
      { CANDIDATE, 3, "1" },
      { LEADER, 3, "1" },
      { FOLLOWER, 3, "12" },
      "leader-completeness",
      "12",
      "12" },
    { "a leader of an earlier term may lack entries from later terms",
      { CANDIDATE, 2, "1" },
      { LEADER, 2, "1" },
      { FOLLOWER, 3, "13" },
      NULL,
      "13",
      "13" },
};

static void violations_are_detected(void **state)
{
    const struct invariant_row *row = *state;
    struct violation finding;
    struct state before = { .committed = log_of(row->committed),
                            .commit_terms = log_of(row->since) };
    before.peer[0] = peer_of(row->was.role, row->was.term, row->was.log);
    before.peer[1] = peer_of(row->other.role, row->other.term, row->other.log);
    struct state after = before;
    after.peer[0] = peer_of(row->is.role, row->is.term, row->is.log);
    assert_int_equal(check_turn(&before, &after, 2, 1, &finding), row->invariant == NULL);
    if (row->invariant != NULL)
        assert_string_equal(failure_name(violation_kind(&finding)), row->invariant);
}

/* ---- states ---- */

/* Return the ID of peer `id` after rotation: 1 becomes 2, 2 becomes 3, ..., and the last number
 * becomes 1. 0 stands for no peer. */
static uint32_t next_name(uint32_t id, uint32_t peers)
{
    return id == 0 ? 0 : id % peers + 1;
}

static void rename_all(const struct state *state, uint32_t peers, struct state *renamed)
{
    *renamed = (struct state){ .committed = state->committed,
                               .commit_terms = state->commit_terms,
                               .budgets = state->budgets };
    for (uint32_t id = 1; id <= peers; id++) {
        uint32_t to = next_name(id, peers);
        uint64_t word = state->peer[id - 1], lead = state->leadership[id - 1], named = 0;
        for (uint32_t at = 0; at < IDS_BITS; at += 3)
            named |= (uint64_t)next_name(word >> at & 7, peers) << at;
        renamed->peer[to - 1] = FIELD_CLEAR(word, IDS) | named;
        named = 0;
        for (uint32_t other = 1; other <= peers; other++) {
            uint32_t other_to = next_name(other, peers);
            named |= (lead >> (other - 1) & 1) << (other_to - 1);
            uint64_t seen = lead >> (FOLLOWER_AT + FOLLOWER_BITS * (other - 1));
            named |= (seen & FIELD_MASK(FOLLOWER))
                     << (FOLLOWER_AT + FOLLOWER_BITS * (other_to - 1));
        }
        renamed->leadership[to - 1] = named;
    }
    for (uint32_t term = 1; term <= STATE_TERMS; term++)
        renamed->leaders |= (uint64_t)next_name(leader_of(state, term), peers) << (3 * (term - 1));
    for (uint32_t i = 0; i < state->count; i++) {
        uint64_t word = state->messages[i];
        uint32_t from = next_name((uint32_t)FIELD_GET(word, FROM), peers);
        uint32_t to = next_name((uint32_t)FIELD_GET(word, TO), peers);
        state_add_message(renamed,
                          FIELD_CLEAR(word, ENDS) | FIELD_PUT(FROM, from) | FIELD_PUT(TO, to));
    }
}

static void assert_state_holds(const struct symmetry *symmetry, struct executor *exec,
                               const struct state *state)
{
    uint32_t peers = exec->bounds.peers;
    uint8_t bytes[STATE_BYTES_MAX + 8] = { 0 };
    struct state back = { 0 }, copy = *state;
    uint32_t size = state_pack(state, bytes);
    assert_true(size <= STATE_BYTES_MAX);
    assert_int_equal(state_unpack(bytes, &back), size);
    assert_memory_equal(back.peer, state->peer, peers * sizeof(uint64_t));
    assert_memory_equal(back.leadership, state->leadership, peers * sizeof(uint64_t));
    assert_memory_equal(back.messages, state->messages, state->count * sizeof(uint64_t));
    assert_true(back.count == state->count && back.leaders == state->leaders);
    assert_true(back.committed == state->committed && back.commit_terms == state->commit_terms);
    for (uint32_t id = 1; id <= peers;
         id++) { /* loading and then storing a peer leaves it unchanged */
        if (!FIELD_GET(state->peer[id - 1], UP)) continue;
        state_load(state, id, &exec->raft);
        state_store(&copy, id, &exec->raft);
        assert_true(copy.peer[id - 1] == state->peer[id - 1]);
        assert_true(copy.leadership[id - 1] == state->leadership[id - 1]);
    }
    uint64_t fingerprint = state_fingerprint(symmetry, state);
    for (uint32_t i = 0; i < peers; i++) {
        rename_all(&copy, peers, &back);
        assert_true(state_fingerprint(symmetry, &back) == fingerprint);
        copy = back;
    }
}

/* Execute random events of all kinds, and check each new state. */
static void random_states_are_consistent(void **state)
{
    static struct executor exec;
    static struct symmetry symmetry;
    UNUSED(state);
    struct rng rng;
    rng_seed(&rng, 1, 2, 3);
    for (uint32_t round = 0; round < 400; round++) {
        struct bounds bounds = { .peers = 1 + round % STATE_PEERS,
                                 .messages = 1 + round % STATE_MESSAGES,
                                 .budgets = { 6, 6, 3, 6, 6, 6 },
                                 .pre_vote = round % 3 == 0,
                                 .noop = round % 2 == 0,
                                 .torn = round % 2 == 0 };
        executor_init(&exec, &bounds, &rules_raft);
        symmetry_init(&symmetry, bounds.peers, true);
        struct state now, next;
        state_init(&now, bounds.peers, bounds.budgets);
        for (uint32_t i = 0; i < 60; i++) {
            struct action actions[ACTIONS_MAX], action;
            uint32_t count = possible_actions(&exec, &now, actions);
            if (count == 0) break;
            action = actions[rng_range(&rng, 0, count - 1)];
            enum executed executed = explore_execute(&exec, &now, action, &next);
            if (executed == EXECUTED_VIOLATION)
                fail_msg("%s", violation_describe(&exec.finding).text);
            if (executed == EXECUTED_NOTHING) continue;
            assert_true(next.count <= bounds.messages);
            assert_state_holds(&symmetry, &exec, &next);
            now = next;
        }
    }
}

static void every_combination_of_losses_is_tried(void **state)
{
    static struct executor exec = { .bounds = { .messages = 2 } };
    struct state full = { .count = 5 };
    uint32_t ways = 0, seen = 0;
    UNUSED(state);
    for (uint32_t lost = losses_first(&exec, &full); lost != 0; lost = losses_next(&full, lost)) {
        assert_int_equal(peer_count(lost), 3);
        assert_true(lost < 32);
        seen |= lost;
        ways++;
    }
    assert_int_equal(ways, 10);
    assert_int_equal(seen, 31);
    full.count = 2;
    assert_int_equal(losses_first(&exec, &full), 0);
}

static void visited_states_are_recognized(void **state)
{
    enum { COUNT_OF = 300000 };
    struct visited visited;
    bool added;
    UNUSED(state);
    assert_int_equal(visited_init(&visited, 8u << 20), ERR_OK);
    for (int pass = 0; pass < 2; pass++) {
        struct rng rng = { 7 };
        for (int i = 0; i < COUNT_OF; i++) {
            uint64_t fingerprint = i == 0 ? 0 : rng_next(&rng);
            assert_int_equal(visited_add(&visited, fingerprint, &added), ERR_OK);
            assert_int_equal(added, pass == 0);
        }
    }
    assert_int_equal(visited.count, COUNT_OF);
    assert_true(visited.bytes < COUNT_OF * 17ull);
    visited.bytes_max = visited.bytes; /* from now on, the set is full */
    struct rng rng = { 8 };
    err_t err = ERR_OK;
    while (err == ERR_OK) err = visited_add(&visited, rng_next(&rng), &added);
    assert_int_equal(err, ERR_FULL);
    assert_true(visited.bytes <= visited.bytes_max);
    rng.state = 7;
    assert_int_equal(visited_add(&visited, rng_next(&rng), &added), ERR_OK);
    assert_false(added);
    visited_free(&visited);
}

int main(void)
{
    GROUP_TEST(random_states_are_consistent);
    GROUP_TEST(every_combination_of_losses_is_tried);
    GROUP_TEST(visited_states_are_recognized);
    GROUP_ROWS(invariant_rows, name, violations_are_detected);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("explore_state");
}

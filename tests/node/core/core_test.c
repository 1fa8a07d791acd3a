/* tests/node/core/core_test.c - compares the core's log with a model, and tests the election timer
 * and failed CHECKs. For rules, see tests/node/core/rules_test.c. For conversations between peers,
 * see tests/node/core/transcripts. */
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/rng.h"
#include "node/core/raft.h"
#include "tests/harness/group.h"

#define RUNS 64

/* ---- the log compared with an array of terms ---- */

#define MODEL_MAX 200

static void log_equals_model(const struct log *log, const uint64_t *terms, uint64_t count)
{
    assert_int_equal(log->last_index, count);
    assert_int_equal(log_last(log).index, count);
    assert_int_equal(log_last(log).term, count == 0 ? 0 : terms[count - 1]);
    assert_int_equal(log_term(log, 0), 0);
    assert_int_equal(log_term(log, count + 1), 0);
    uint64_t runs = 0, first = 0;
    for (uint64_t index = 1; index <= count; index++) {
        assert_int_equal(log_term(log, index), terms[index - 1]);
        if (index == 1 || terms[index - 2] != terms[index - 1]) {
            first = index;
            runs++;
        }
        assert_int_equal(log_first_with_same_term(log, index), first);
    }
    assert_int_equal(log->count, runs); /* invariant LG1 of node/core/log.h */
    uint64_t newest = count == 0 ? 0 : terms[count - 1];
    for (uint64_t term = 0; term <= newest + 1; term++) {
        uint64_t last = 0;
        for (uint64_t index = 1; index <= count; index++)
            if (terms[index - 1] == term) last = index;
        assert_int_equal(log_last_of_term(log, term), last);
    }
}

static void log_behaves_like_the_model(void **state)
{
    UNUSED(state);
    static struct term_run memory[2][MODEL_MAX];
    uint64_t terms[MODEL_MAX], count = 0, longest = 0;
    struct rng rng;
    struct log log;
    rng_seed(&rng, 1, 2, 3);
    log_init(&log, memory[0], 1);
    for (uint32_t step = 0, half = 0; step < 4000; step++) {
        if (rng_chance(&rng, 60000)) {
            uint64_t from = rng_range(&rng, count > 20 ? count - 20 : 1, count + 1);
            if (rng_chance(&rng, 20000)) from = 1;
            log_truncate(&log, from);
            count = from - 1;
        } else if (count < MODEL_MAX) {
            uint64_t term = count == 0 ? 1 : terms[count - 1];
            if (rng_chance(&rng, 300000)) term += rng_range(&rng, 1, 3);
            if (log_free_runs(&log) == 0) { /* the log is full, so give it more memory */
                half = 1 - half;
                log_set_memory(&log, memory[half], MIN_OF(MODEL_MAX, 2 * log.capacity));
            }
            log_append(&log, term);
            terms[count++] = term;
        }
        longest = MAX_OF(longest, count);
        log_equals_model(&log, terms, count);
    }
    assert_true(longest > MODEL_MAX / 2);
}

/* ---- the election timer ---- */

static struct update update; /* this struct is too large for the stack */
static struct term_run runs[2][RUNS];

static void start(struct raft *raft, uint32_t self, uint32_t peers, struct log log, uint64_t random)
{
    struct raft_config config = { .self = self,
                                  .slots = peers,
                                  .election_min_ns = 150 * NS_PER_MS,
                                  .election_max_ns = 300 * NS_PER_MS,
                                  .heartbeat_ns = 50 * NS_PER_MS,
                                  .window = 8 };
    raft_init(raft, &config, log_last(&log).term, PEER_NONE, &log, 0, random);
    update_reset(&update);
}

static struct log empty_log(struct term_run memory[RUNS])
{
    struct log log;
    log_init(&log, memory, RUNS);
    return log;
}

/* Each election uses a new timeout, uniformly distributed between the limits [R §5.2]. */
static void each_timeout_is_random(void **state)
{
    UNUSED(state);
    struct raft raft;
    struct rng rng;
    rng_seed(&rng, 4, 0, 0);
    start(&raft, 1, 3, empty_log(runs[0]), rng_next(&rng));
    const uint64_t low = 150 * NS_PER_MS, high = 300 * NS_PER_MS, draws = 15000;
    uint64_t tenths[15] = { 0 }, before = 0, repeated = 0;
    for (uint64_t i = 0; i < draws; i++) {
        assert_int_equal(raft_deadline(&raft), raft.election_deadline_ns);
        uint64_t timeout = raft.election_deadline_ns - raft.timer_started_ns;
        assert_true(timeout >= low);
        assert_true(timeout <= high);
        if (timeout == before) repeated++;
        before = timeout;
        tenths[MIN_OF((timeout - low) / (10 * NS_PER_MS), 14)]++;
        struct input early = { .kind = INPUT_TICK, .now_ns = raft.election_deadline_ns - 1 };
        raft_step(&raft, &early, &update); /* a tick just before the timeout has no effect */
        assert_int_equal(raft.current_term, i);
        struct input due = { .kind = INPUT_TICK,
                             .now_ns = raft.election_deadline_ns,
                             .random = rng_next(&rng) };
        raft_step(&raft, &due, &update);
        assert_int_equal(raft.current_term, i + 1);
        update_reset(&update);
    }
    assert_true(repeated < 3);
    /* About 1000 timeouts are expected in each tenth of the range. The bounds allow more than six
     * standard deviations (183) either way. */
    for (size_t i = 0; i < COUNT(tenths); i++) {
        assert_true(tenths[i] > 800);
        assert_true(tenths[i] < 1200);
    }
}

/* Two peers with the same history choose different timeouts, because each event contains its own
 * random bits. */
static void peers_choose_different_timeouts(void **state)
{
    UNUSED(state);
    struct raft one, two;
    start(&one, 1, 3, empty_log(runs[0]), 1);
    start(&two, 2, 3, empty_log(runs[1]), 2);
    assert_true(one.election_deadline_ns != two.election_deadline_ns);
    struct input same = { .kind = INPUT_TIMEOUT_NOW, .random = 7 };
    raft_step(&one, &same, &update);
    raft_step(&two, &same, &update);
    assert_true(one.election_deadline_ns != two.election_deadline_ns);
    struct raft three = one;
    struct input other = { .kind = INPUT_TIMEOUT_NOW, .random = 8 };
    raft_step(&one, &same, &update);
    raft_step(&three, &other, &update);
    assert_true(one.election_deadline_ns != three.election_deadline_ns);
}

static void timeout_can_be_fixed(void **state)
{
    UNUSED(state);
    struct raft raft;
    struct log log = empty_log(runs[0]);
    struct raft_config config = {
        .self = 1, .slots = 3, .election_min_ns = 5, .election_max_ns = 5, .window = 1
    };
    raft_init(&raft, &config, 0, PEER_NONE, &log, 100, 1);
    assert_int_equal(raft_deadline(&raft), 105);
}

/* ---- a violated invariant stops the program ---- */

static void turn_input(struct raft *raft, enum input_kind kind, uint64_t index)
{
    struct input input = { .kind = kind, .now_ns = raft->now_ns, .index = index };
    raft_step(raft, &input, &update);
}

static void give_vote(struct raft *raft, uint32_t from)
{
    struct message vote = { .kind = MESSAGE_VOTE_REPLY,
                            .from = (uint8_t)from,
                            .to = 1,
                            .term = raft->current_term,
                            .granted = true };
    struct input input = { .kind = INPUT_MESSAGE, .now_ns = raft->now_ns, .message = &vote };
    raft_step(raft, &input, &update);
}

/* Set up peer 1 of 3 in a valid state, with two entries that are not committed. */
static void make(struct raft *raft, enum role role)
{
    struct log log = empty_log(runs[0]);
    log_append(&log, 1);
    log_append(&log, 3);
    start(raft, 1, 3, log, 1);
    if (role == FOLLOWER) return;
    raft->config.features.pre_vote = role == PRE_CANDIDATE;
    turn_input(raft, INPUT_TIMEOUT_NOW, 0);
    turn_input(raft, INPUT_STORED, 2);
    if (role == LEADER) give_vote(raft, 2);
    assert_int_equal(raft->role, role);
}

#define MEMBER(name) offsetof(struct raft, name), sizeof(((struct raft *)NULL)->name)
static const struct corrupt_row {
    const char *name;
    enum role role;
    size_t offset, size; /* offset and size of the struct raft member that the test corrupts */
    uint64_t value;
} corrupt_rows[] = {
    { "I1: last_applied is greater than commit_index", FOLLOWER, MEMBER(last_applied), 1 },
    { "I1: commit_index is past the end of the log", FOLLOWER, MEMBER(commit_index), 3 },
    { "I2: durable_index is past the end of the log", FOLLOWER, MEMBER(durable_index), 3 },
    { "I3: the log has an entry from a later term", FOLLOWER, MEMBER(current_term), 2 },
    { "I5: next_index is not greater than match_index", LEADER, MEMBER(followers[2].match_index),
      3 },
    { "I5: next_index is past the end of the log", LEADER, MEMBER(followers[3].next_index), 4 },
    { "I4: a leader has voted for another peer", LEADER, MEMBER(voted_for), 2 },
    { "I4: a candidate has not voted for itself", CANDIDATE, MEMBER(voted_for), PEER_NONE },
    { "I6: a leader follows another peer", LEADER, MEMBER(leader), 2 },
    { "I6: a leader does not know that it is the leader", LEADER, MEMBER(leader), PEER_NONE },
    { "I6: a candidate with a leader", CANDIDATE, MEMBER(leader), 3 },
};

/* Return true if a CHECK fails when a child process calls `act`. */
static bool stops(void (*act)(void *what), void *what)
{
    pid_t child = fork();
    assert_true(child >= 0);
    if (child == 0) {
        int null = open("/dev/null", O_WRONLY); /* discard the failed CHECK's output */
        if (null >= 0) dup2(null, STDERR_FILENO);
        act(what);
        _exit(0);
    }
    int status;
    assert_int_equal(waitpid(child, &status, 0), child);
    if (WIFSIGNALED(status)) return WTERMSIG(status) == SIGABRT;
    assert_int_equal(WEXITSTATUS(status), 0);
    return false;
}

static void check_it(void *raft)
{
    raft_check(raft);
}

static void step_it(void *raft)
{
    turn_input(raft, INPUT_FLUSH, 0);
}

static void corrupt_state_fails_a_check(void **state)
{
    const struct corrupt_row *row = *state;
    struct raft raft;
    make(&raft, row->role);
    assert_false(stops(check_it, &raft));
    uint32_t narrow = (uint32_t)row->value;
    if (row->size == sizeof(narrow)) memcpy((char *)&raft + row->offset, &narrow, row->size);
    else memcpy((char *)&raft + row->offset, &row->value, row->size);
    assert_true(stops(check_it, &raft));
    assert_true(stops(step_it, &raft)); /* raft_step also checks the invariants */
}

static void turn_time_back(void *raft)
{
    struct input input = { .kind = INPUT_TICK, .now_ns = ((struct raft *)raft)->now_ns - 1 };
    raft_step(raft, &input, &update);
}

static void store_too_much(void *raft)
{
    turn_input(raft, INPUT_STORED, 3);
}

static void apply_backwards(void *raft)
{
    ((struct raft *)raft)->commit_index = ((struct raft *)raft)->last_applied = 2;
    turn_input(raft, INPUT_APPLIED, 1);
}

static void append_earlier_term(void *raft)
{
    log_append(&((struct raft *)raft)->log, 2);
}

static void append_without_room(void *raft)
{
    for (uint64_t term = 4; term < 4 + RUNS; term++) log_append(&((struct raft *)raft)->log, term);
}

static void truncate_past_end(void *raft)
{
    log_truncate(&((struct raft *)raft)->log, 4);
}

static const struct misuse_row {
    const char *name;
    void (*act)(void *raft);
} misuse_rows[] = {
    { "a CHECK fails if time goes backward", turn_time_back },
    { "a CHECK fails if an entry past the end of the log is stored", store_too_much },
    { "a CHECK fails if an entry is applied twice", apply_backwards },
    { "a CHECK fails if the terms in the log decrease", append_earlier_term },
    { "a CHECK fails if the log has no room for a new term", append_without_room },
    { "a CHECK fails if the truncation index is past the end of the log", truncate_past_end },
};

static void misuse_fails_a_check(void **state)
{
    const struct misuse_row *row = *state;
    struct raft raft;
    make(&raft, FOLLOWER);
    raft.now_ns = 10;
    assert_true(stops(row->act, &raft));
}

/* Switch on random features, and start work that is waiting for messages. */
static void make_busy(struct raft *raft, struct rng *rng)
{
    enum read_mode reads = (enum read_mode)rng_range(rng, 0, READ_MODE_COUNT - 1);
    raft->config.features.reads = reads;
    raft->config.features.pre_vote |= rng_chance(rng, PPM / 2);
    raft->config.features.check_quorum = reads == READS_LEASE || rng_chance(rng, PPM / 2);
    if (reads != READS_LOG) turn_input(raft, INPUT_READ, 0);

    if (raft->role == FOLLOWER && rng_chance(rng, PPM / 2)) { /* a learner, or not a member */
        peer_set learners = rng_chance(rng, PPM / 2) ? peer_bit(1) : 0;
        raft_load_configuration(raft, &(struct configuration){ .voters = peer_bit(2) | peer_bit(3),
                                                               .learners = learners,
                                                               .index = 2 });
    }
    if (raft->role != LEADER) return;

    struct change_request change = { .kind = (uint32_t)rng_range(rng, 0, CHANGE_KIND_COUNT) };
    change.peers = rng_range(rng, 0, 15);
    turn_input(raft, INPUT_PROPOSE, 0);
    turn_input(raft, INPUT_STORED, 3);
    raft_step(raft, &(struct input){ .kind = INPUT_CHANGE, .change = &change }, &update);
}

/* A peer must ignore invalid values in unused fields of a message, because the host checks only
 * addresses and entries. */
static void invalid_messages_do_not_stop_a_peer(void **state)
{
    UNUSED(state);
    static const enum role roles[] = { FOLLOWER, PRE_CANDIDATE, CANDIDATE, LEADER };
    static const uint64_t numbers[] = { 0, 1, 2, 3, 4, 5, 6, 7, 1000, UINT64_MAX - 1, UINT64_MAX };
    struct rng rng;
    rng_seed(&rng, 9, 9, 9);
    uint64_t leaders = 0;
    for (uint32_t round = 0; round < 20000; round++) {
        struct raft raft;
        make(&raft, roles[round % COUNT(roles)]);
        make_busy(&raft, &rng);
        for (uint32_t i = 0; i < 8; i++) {
            uint64_t any[6];
            for (size_t k = 0; k < COUNT(any); k++)
                any[k] = numbers[rng_range(&rng, 0, COUNT(numbers) - 1)];
            struct message message = {
                .kind = (uint8_t)rng_range(&rng, 0, MESSAGE_NODE - 1),
                .from = (uint8_t)rng_range(&rng, 2, 3),
                .to = 1,
                .granted = rng_chance(&rng, PPM / 2),
                .term = MIN_OF(raft.current_term + rng_range(&rng, 0, 1), any[5]),
                .prev = { any[0], any[1] },
                .commit_index = any[2],
                .match_index = any[3],
                .conflict = { any[4], any[2] },
                .offset = any[4],
                .round = { raft.reads.started + any[0], any[3] },
            };
            struct input input = { .kind = INPUT_MESSAGE,
                                   .now_ns = raft.now_ns,
                                   .message = &message };
            raft_step(&raft, &input, &update); /* raft_step calls raft_check */
            turn_input(&raft, INPUT_FLUSH, 0);
            update_reset(&update);
            if (raft.role == LEADER) leaders++;
        }
    }
    assert_true(leaders >
                1000); /* the peer must have been leader during some of the random events */
}

/* ---- all tests ---- */

int main(void)
{
    GROUP_TEST(log_behaves_like_the_model);
    GROUP_TEST(each_timeout_is_random);
    GROUP_TEST(peers_choose_different_timeouts);
    GROUP_TEST(timeout_can_be_fixed);
    GROUP_ROWS(corrupt_rows, name, corrupt_state_fails_a_check);
    GROUP_ROWS(misuse_rows, name, misuse_fails_a_check);
    GROUP_TEST(invalid_messages_do_not_stop_a_peer);
    return group_run("core");
}

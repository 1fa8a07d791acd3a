/* tests/node/kv_test.c - the key-value store returns correct results, and retries are applied only
 * once. */
#include "base/rng.h"
#include "cluster/sim/snapshot_memory.h"
#include "node/entry_text.h"
#include "node/kv.h"
#include "tests/harness/group.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- tables: each row is a sequence of commands ---- */

static err_t apply(struct kv *kv, const struct kv_command *command, struct kv_answer *answer)
{
    size_t size = kv_encoded_bytes(command);
    uint8_t *bytes = malloc(size);
    assert_non_null(bytes);
    kv_encode(command, bytes, size);
    err_t err = kv_apply(kv, bytes, size, answer);
    free(bytes);
    return err;
}

/* Apply a command and return its result as a string: "yes", "no", "=VALUE", "stale" or "too
 * large". */
static const char *say(struct kv *kv, uint64_t client, uint64_t sequence, enum operation_kind op,
                       const char *key, const char *value, const char *expected)
{
    static char text[64];
    struct kv_command command = { .client = client,
                                  .sequence = sequence,
                                  .op = op,
                                  .key = (const uint8_t *)key,
                                  .key_bytes = (uint32_t)strlen(key),
                                  .value = (const uint8_t *)value,
                                  .value_bytes = value == NULL ? 0 : (uint32_t)strlen(value),
                                  .expected = (const uint8_t *)expected,
                                  .expected_bytes =
                                      expected == NULL ? 0 : (uint32_t)strlen(expected) };
    struct kv_answer answer;
    err_t err = apply(kv, &command, &answer);
    if (err == ERR_TOO_LARGE) return "too large";
    if (err == ERR_CORRUPT) return "invalid data";
    assert_int_equal(err, ERR_OK);
    if (answer.stale) return "stale";
    if (op != OPERATION_GET || !answer.found) return answer.found ? "yes" : "no";
    snprintf(text, sizeof(text), "=%.*s", (int)answer.value_bytes, (const char *)answer.value);
    return text;
}

struct step {
    uint64_t client, sequence;
    enum operation_kind op;
    const char *key, *value, *expected, *answer; /* `answer` is NULL after the last command */
};
static struct row {
    const char *name;
    struct step steps[10];
} rows[] = {
    { "put replaces a value",
      { { 0, 0, OPERATION_PUT, "a", "1", NULL, "yes" },
        { 0, 0, OPERATION_GET, "a", NULL, NULL, "=1" },
        { 0, 0, OPERATION_PUT, "a", "22", NULL, "yes" },
        { 0, 0, OPERATION_GET, "a", NULL, NULL, "=22" },
        { 0, 0, OPERATION_GET, "b", NULL, NULL, "no" } } },
    { "del returns whether the key existed",
      { { 0, 0, OPERATION_DEL, "a", NULL, NULL, "no" },
        { 0, 0, OPERATION_PUT, "a", "1", NULL, "yes" },
        { 0, 0, OPERATION_DEL, "a", NULL, NULL, "yes" },
        { 0, 0, OPERATION_GET, "a", NULL, NULL, "no" },
        { 0, 0, OPERATION_DEL, "a", NULL, NULL, "no" } } },
    { "append creates a key, then extends its value",
      { { 0, 0, OPERATION_APPEND, "a", "x", NULL, "yes" },
        { 0, 0, OPERATION_APPEND, "a", "yz", NULL, "yes" },
        { 0, 0, OPERATION_APPEND, "a", "", NULL, "yes" },
        { 0, 0, OPERATION_GET, "a", NULL, NULL, "=xyz" } } },
    { "cas replaces the expected value",
      { { 0, 0, OPERATION_PUT, "a", "1", NULL, "yes" },
        { 0, 0, OPERATION_CAS, "a", "2", "1", "yes" },
        { 0, 0, OPERATION_CAS, "a", "3", "1", "no" },
        { 0, 0, OPERATION_CAS, "a", "3", "", "no" },
        { 0, 0, OPERATION_CAS, "a", "3", "22", "no" },
        { 0, 0, OPERATION_GET, "a", NULL, NULL, "=2" } } },
    { "cas does not replace an absent key",
      { { 0, 0, OPERATION_CAS, "a", "1", "", "no" },
        { 0, 0, OPERATION_GET, "a", NULL, NULL, "no" } } },
    { "an empty value differs from an absent key",
      { { 0, 0, OPERATION_PUT, "a", "", NULL, "yes" },
        { 0, 0, OPERATION_GET, "a", NULL, NULL, "=" },
        { 0, 0, OPERATION_CAS, "a", "1", "", "yes" },
        { 0, 0, OPERATION_GET, "a", NULL, NULL, "=1" } } },
    { "an empty key is valid",
      { { 0, 0, OPERATION_PUT, "", "1", NULL, "yes" },
        { 0, 0, OPERATION_GET, "", NULL, NULL, "=1" },
        { 0, 0, OPERATION_DEL, "", NULL, NULL, "yes" } } },
    { "a retry is not applied again",
      { { 7, 1, OPERATION_APPEND, "a", "x", NULL, "yes" },
        { 7, 1, OPERATION_APPEND, "a", "x", NULL, "yes" },
        { 7, 2, OPERATION_APPEND, "a", "y", NULL, "yes" },
        { 7, 1, OPERATION_APPEND, "a", "x", NULL, "yes" },
        { 0, 0, OPERATION_GET, "a", NULL, NULL, "=xy" } } },
    { "a retry gets the original reply",
      { { 7, 1, OPERATION_PUT, "a", "1", NULL, "yes" },
        { 7, 2, OPERATION_DEL, "a", NULL, NULL, "yes" },
        { 7, 3, OPERATION_CAS, "a", "2", "1", "no" },
        { 0, 0, OPERATION_PUT, "a", "1", NULL, "yes" },
        { 7, 2, OPERATION_DEL, "a", NULL, NULL, "yes" },
        { 7, 3, OPERATION_CAS, "a", "2", "1", "no" },
        { 0, 0, OPERATION_GET, "a", NULL, NULL, "=1" } } },
    { "each client has its own sequence numbers",
      { { 7, 1, OPERATION_APPEND, "a", "x", NULL, "yes" },
        { 8, 1, OPERATION_APPEND, "a", "y", NULL, "yes" },
        { 7, 1, OPERATION_APPEND, "a", "x", NULL, "yes" },
        { 0, 0, OPERATION_GET, "a", NULL, NULL, "=xy" } } },
    { "without a session, every command is applied",
      { { 0, 1, OPERATION_APPEND, "a", "x", NULL, "yes" },
        { 0, 1, OPERATION_APPEND, "a", "x", NULL, "yes" },
        { 0, 0, OPERATION_GET, "a", NULL, NULL, "=xx" } } },
    { "sequence numbers can arrive in any order",
      { { 7, 3, OPERATION_APPEND, "a", "3", NULL, "yes" },
        { 7, 1, OPERATION_APPEND, "a", "1", NULL, "yes" },
        { 7, 2, OPERATION_APPEND, "a", "2", NULL, "yes" },
        { 7, 1, OPERATION_APPEND, "a", "1", NULL, "yes" },
        { 0, 0, OPERATION_GET, "a", NULL, NULL, "=312" } } },
    { "commands outside the session window are stale",
      { { 7, KV_WINDOW + 1, OPERATION_APPEND, "a", "n", NULL, "yes" },
        { 7, 1, OPERATION_APPEND, "a", "1", NULL, "stale" },
        { 7, 2, OPERATION_APPEND, "a", "2", NULL, "yes" },
        { 7, KV_WINDOW + 2, OPERATION_APPEND, "a", "m", NULL, "yes" },
        { 7, 2, OPERATION_APPEND, "a", "2", NULL, "stale" },
        { 7, 3, OPERATION_APPEND, "a", "3", NULL, "yes" },
        { 0, 0, OPERATION_GET, "a", NULL, NULL, "=n2m3" } } },
    { "after a large gap in the sequence numbers, earlier commands are stale",
      { { 7, 1, OPERATION_APPEND, "a", "1", NULL, "yes" },
        { 7, UINT64_MAX, OPERATION_APPEND, "a", "n", NULL, "yes" },
        { 7, 1, OPERATION_APPEND, "a", "1", NULL, "stale" },
        { 7, UINT64_MAX, OPERATION_APPEND, "a", "n", NULL, "yes" },
        { 7, UINT64_MAX - 1, OPERATION_APPEND, "a", "m", NULL, "yes" },
        { 0, 0, OPERATION_GET, "a", NULL, NULL, "=1nm" } } },
    { "an old reply is not returned for a newer sequence number",
      { { 7, 5, OPERATION_APPEND, "a", "1", NULL, "yes" },
        { 7, KV_WINDOW + 6, OPERATION_APPEND, "a", "2", NULL, "yes" },
        { 7, KV_WINDOW + 5, OPERATION_APPEND, "a", "3", NULL, "yes" },
        { 7, KV_WINDOW + 5, OPERATION_APPEND, "a", "3", NULL, "yes" },
        { 0, 0, OPERATION_GET, "a", NULL, NULL, "=123" } } },
    { "a retried get is re-executed and does not move the window",
      { { 7, 1, OPERATION_PUT, "a", "1", NULL, "yes" },
        { 7, 9999, OPERATION_GET, "a", NULL, NULL, "=1" },
        { 7, 2, OPERATION_PUT, "a", "2", NULL, "yes" },
        { 7, 9999, OPERATION_GET, "a", NULL, NULL, "=2" },
        { 7, 1, OPERATION_GET, "a", NULL, NULL, "=2" } } },
    { "sequence number 0 is rejected",
      { { 7, 0, OPERATION_PUT, "a", "1", NULL, "invalid data" },
        { 0, 0, OPERATION_GET, "a", NULL, NULL, "no" } } },
};

static void commands_return_the_expected_results(void **state)
{
    const struct row *row = *state;
    struct kv *kv = kv_new(NULL, NULL);
    for (const struct step *step = row->steps; step->answer != NULL; step++) {
        const char *answer =
            say(kv, step->client, step->sequence, step->op, step->key, step->value, step->expected);
        assert_string_equal(answer, step->answer);
    }
    kv_free(kv);
}

/* ---- sizes ---- */

static err_t apply_sized(struct kv *kv, uint64_t client, uint64_t sequence, enum operation_kind op,
                         size_t value_bytes)
{
    uint8_t *value = calloc(1, value_bytes + 1);
    struct kv_command command = { .client = client,
                                  .sequence = sequence,
                                  .op = op,
                                  .key = (const uint8_t *)"k",
                                  .key_bytes = 1,
                                  .value = value,
                                  .value_bytes = (uint32_t)value_bytes };
    struct kv_answer answer;
    err_t err = apply(kv, &command, &answer);
    free(value);
    return err;
}

static void value_stays_within_its_limit(void **state)
{
    UNUSED(state);
    struct kv *kv = kv_new(NULL, NULL);
    assert_int_equal(apply_sized(kv, 0, 0, OPERATION_PUT, KV_VALUE_MAX), ERR_OK);
    assert_int_equal(apply_sized(kv, 0, 0, OPERATION_PUT, KV_VALUE_MAX + 1), ERR_TOO_LARGE);
    assert_int_equal(apply_sized(kv, 0, 0, OPERATION_APPEND, 1), ERR_TOO_LARGE);
    assert_int_equal(apply_sized(kv, 0, 0, OPERATION_APPEND, 0), ERR_OK);
    assert_int_equal(apply_sized(kv, 0, 0, OPERATION_PUT, 1), ERR_OK);
    for (size_t bytes = 1; bytes < KV_VALUE_MAX; bytes++)
        assert_int_equal(apply_sized(kv, 0, 0, OPERATION_APPEND, 1), ERR_OK);
    assert_int_equal(apply_sized(kv, 0, 0, OPERATION_APPEND, 1), ERR_TOO_LARGE);
    kv_free(kv);
}

/* If a command was rejected because its value would be too large, a later duplicate must also be
 * rejected. */
static void copy_of_a_refused_command_is_refused(void **state)
{
    UNUSED(state);
    struct kv *kv = kv_new(NULL, NULL);
    assert_int_equal(apply_sized(kv, 0, 0, OPERATION_PUT, KV_VALUE_MAX), ERR_OK);
    assert_int_equal(apply_sized(kv, 7, 1, OPERATION_APPEND, 1), ERR_TOO_LARGE);
    assert_int_equal(apply_sized(kv, 0, 0, OPERATION_DEL, 0), ERR_OK);
    assert_int_equal(apply_sized(kv, 7, 1, OPERATION_APPEND, 1), ERR_TOO_LARGE);
    assert_int_equal(kv_key_count(kv), 0);
    kv_free(kv);
}

/* ---- sessions ---- */

/* A key-value store, and the memory in which it stores its snapshots. */
struct stored_kv {
    struct snapshot_memory *memory;
    struct snapshots snapshots;
    struct kv *kv;
    uint64_t now_ns, applied;
    bool dead;
};

static void stored_kv_open(struct stored_kv *store)
{
    *store = (struct stored_kv){ .memory = snapshot_memory_new() };
    store->snapshots = snapshot_memory_open(store->memory, &store->now_ns, &store->dead, 0, 1);
    store->kv = kv_new(&store->snapshots, NULL);
}

static void stored_kv_close(struct stored_kv *store)
{
    kv_free(store->kv);
    snapshot_memory_free(store->memory);
}

static void stored_kv_snapshot(struct stored_kv *store)
{
    struct snapshot_changes changes;
    struct snapshot_result result;
    kv_freeze(store->kv, &changes);
    struct snapshot_id id = { .last = { .term = 1, .index = store->applied } };
    store->snapshots.write(store->snapshots.state, &id, &changes);
    assert_true(store->snapshots.poll(store->snapshots.state, &result));
    kv_thaw(store->kv);
}

/* Simulate a restart: replace the store with a new one loaded from its snapshot. */
static void stored_kv_restart(struct stored_kv *store)
{
    stored_kv_snapshot(store);
    kv_free(store->kv);
    store->kv = kv_new(&store->snapshots, NULL);
}

static const char *append_once(struct stored_kv *store, uint64_t client)
{
    store->applied++;
    return say(store->kv, client, 1, OPERATION_APPEND, client == 1 ? "first" : "k", "", NULL);
}

/* Two stores apply the same log, and one of them often restarts. The number of sessions stays
 * bounded, and both stores evict the same ones. */
static void session_expiry_depends_only_on_the_log(void **state)
{
    UNUSED(state);
    struct stored_kv stores[2];
    uint64_t content[2];
    for (int i = 0; i < 2; i++) {
        struct stored_kv *store = &stores[i];
        stored_kv_open(store);
        for (uint64_t client = 1; client <= 2 * KV_SESSIONS; client++) {
            assert_string_equal(append_once(store, client), "yes");
            if (i == 1 && client % 3000 == 0) stored_kv_restart(store);
        }
        /* client 1's session has expired, so its retry is rejected */
        assert_string_equal(append_once(store, 1), "stale");
        stored_kv_restart(store);
        snapshot_memory_id(store->memory, &content[i]);
        uint64_t limit = (uint64_t)KV_SESSIONS * (KV_WINDOW / 4 + 100);
        assert_in_range(store->snapshots.size(store->snapshots.state), KV_SESSIONS, limit);
    }
    assert_true(content[0] == content[1]);
    for (int i = 0; i < 2; i++) stored_kv_close(&stores[i]);
}

static void idle_session_expires_before_an_active_one(void **state)
{
    UNUSED(state);
    struct stored_kv store;
    stored_kv_open(&store);
    for (uint64_t client = 1; client <= KV_SESSIONS + 1; client++) append_once(&store, client);
    assert_string_equal(append_once(&store, 1), "stale");

    append_once(&store, 2);
    append_once(&store, KV_SESSIONS + 2);
    assert_string_equal(append_once(&store, 2), "yes");
    assert_string_equal(append_once(&store, 3), "stale");
    stored_kv_close(&store);
}

static void session_changes_reach_the_next_snapshot(void **state)
{
    UNUSED(state);
    struct stored_kv store;
    stored_kv_open(&store);
    append_once(&store, 1);
    stored_kv_snapshot(&store);

    for (int copy = 0; copy < 2; copy++) {
        say(store.kv, 1, 2, OPERATION_APPEND, "a", "x", NULL);
        store.applied++;
        stored_kv_restart(&store);
    }
    assert_string_equal(say(store.kv, 0, 0, OPERATION_GET, "a", NULL, NULL), "=x");
    stored_kv_close(&store);
}

/* ---- comparison with a model ---- */

enum { KEYS = 6, CLIENTS = 3, SEQUENCES = 20000, VALUE_BYTES = 24 };
struct model {
    bool present[KEYS];
    char value[KEYS][VALUE_BYTES];
    uint64_t newest[CLIENTS + 1];
    /* answers[client][sequence] is 0 if the command was not applied */
    char answers[CLIENTS + 1][SEQUENCES];
    bool forgets; /* a deliberate bug: the model ignores sessions */
    /* a deliberate bug: the model never rejects old commands as stale */
    bool no_window;
};
struct drawn {
    uint64_t client, sequence;
    enum operation_kind op;
    int key;
    char value[4], expected[4];
};

static bool model_change(struct model *m, const struct drawn *d)
{
    char *value = m->value[d->key];
    bool present = m->present[d->key];
    if (d->op == OPERATION_DEL) {
        m->present[d->key] = false;
        return present;
    }
    if (d->op == OPERATION_CAS && (!present || strcmp(value, d->expected) != 0)) return false;
    m->present[d->key] = true;
    if (d->op != OPERATION_APPEND || !present) value[0] = '\0';
    strcat(value, d->value);
    return true;
}

static const char *model_say(struct model *m, const struct drawn *d)
{
    static char text[VALUE_BYTES + 1];
    if (d->op == OPERATION_GET) {
        if (!m->present[d->key]) return "no";
        snprintf(text, sizeof(text), "=%s", m->value[d->key]);
        return text;
    }
    if (d->client == 0 || m->forgets) return model_change(m, d) ? "yes" : "no";
    if (d->sequence > m->newest[d->client]) m->newest[d->client] = d->sequence;
    if (m->newest[d->client] - d->sequence >= KV_WINDOW && !m->no_window) return "stale";
    char *answer = &m->answers[d->client][d->sequence];
    if (*answer == '\0') *answer = model_change(m, d) ? 'y' : 'n';
    return *answer == 'y' ? "yes" : "no";
}

static void draw(struct rng *rng, uint64_t *newest, const struct model *m, struct drawn *d)
{
    *d = (struct drawn){ .client = rng_range(rng, 0, CLIENTS),
                         .op = (enum operation_kind)rng_range(rng, 0, OPERATION_COUNT - 1),
                         .key = (int)rng_range(rng, 0, KEYS - 1) };
    /* most retries repeat a recent command */
    uint64_t back = rng_chance(rng, 50000) ? 2 * KV_WINDOW : 8;
    uint64_t *top = &newest[d->client];
    if (rng_chance(rng, 500000)) *top += rng_range(rng, 1, rng_chance(rng, 10000) ? 2000 : 3);
    if (*top >= SEQUENCES) *top = SEQUENCES - 1;
    d->sequence = *top < 2 ? 1 : *top - rng_range(rng, 0, MIN_OF(back, *top - 1));
    snprintf(d->value, sizeof(d->value), "%u", (unsigned)rng_range(rng, 0, 12));
    snprintf(d->expected, sizeof(d->expected), "%u", (unsigned)rng_range(rng, 0, 12));
    if (d->op == OPERATION_APPEND && strlen(m->value[d->key]) > VALUE_BYTES - 4)
        d->op = OPERATION_PUT;
}

/* Return the first step at which the store and the model differ, or 0. */
static int divergence(uint64_t seed, bool forgets, bool no_window)
{
    struct model *m = calloc(1, sizeof(*m));
    m->forgets = forgets;
    m->no_window = no_window;
    struct kv *kv = kv_new(NULL, NULL);
    struct rng rng;
    rng_seed(&rng, seed, 0, 0);
    uint64_t newest[CLIENTS + 1] = { 0 };
    int at = 0;
    for (int i = 1; i <= 30000 && at == 0; i++) {
        struct drawn d;
        draw(&rng, newest, m, &d);
        char key[4];
        snprintf(key, sizeof(key), "k%d", d.key);
        const char *answer = say(kv, d.client, d.sequence, d.op, key, d.value, d.expected);
        if (strcmp(answer, model_say(m, &d)) != 0) at = i;
    }
    kv_free(kv);
    free(m);
    return at;
}

static void store_behaves_like_the_model(void **state)
{
    UNUSED(state);
    for (uint64_t seed = 1; seed <= 20; seed++) assert_int_equal(divergence(seed, false, false), 0);
    assert_int_not_equal(divergence(1, true, false), 0);
    assert_int_not_equal(divergence(1, false, true), 0);
}

/* ---- random bytes ---- */

enum { BYTES_MAX = 64 };

/* Create a random entry. Most entries are valid commands, which use few keys and clients so that
 * they conflict. */
static size_t random_entry(struct rng *rng, uint8_t bytes[BYTES_MAX])
{
    uint8_t noise[BYTES_MAX];
    for (size_t i = 0; i < sizeof(noise); i++) noise[i] = (uint8_t)rng_range(rng, 0, 3);
    struct kv_command command = { .client = rng_range(rng, 0, 2),
                                  .sequence = rng_range(rng, 1, 2 * KV_WINDOW),
                                  .op = (uint32_t)rng_range(rng, 0, OPERATION_COUNT - 1),
                                  .key = noise,
                                  .key_bytes = (uint32_t)rng_range(rng, 0, 2),
                                  .value = noise + 8,
                                  .value_bytes = (uint32_t)rng_range(rng, 0, 8),
                                  .expected = noise + 16,
                                  .expected_bytes = (uint32_t)rng_range(rng, 0, 2) };
    size_t length = kv_encode(&command, bytes, BYTES_MAX);
    if (rng_chance(rng, 300000)) bytes[rng_range(rng, 0, length - 1)] ^= (uint8_t)rng_next(rng);
    /* sometimes make the lengths invalid */
    if (rng_chance(rng, 100000)) memset(bytes + 20, 0xff, rng_range(rng, 1, 12));
    if (rng_chance(rng, 100000)) length = rng_range(rng, 0, length);
    return length;
}

/* Copy an entry to an exact-size buffer and apply it, so that AddressSanitizer detects reads past
 * its end. */
static uint64_t apply_tight(struct kv *kv, const uint8_t *bytes, size_t length, err_t *err)
{
    uint8_t *tight = malloc(length + (length == 0));
    memcpy(tight, bytes, length);
    struct kv_answer answer;
    *err = kv_apply(kv, tight, length, &answer);
    struct entry entry = { 1, ENTRY_COMMAND, (uint32_t)length, tight };
    char text[32];
    assert_true(entry_text(&entry, text, 1 + length % sizeof(text)) < sizeof(text));
    free(tight);
    uint64_t digest = (uint64_t)*err << 8 | answer.found << 1 | answer.stale;
    for (uint32_t i = 0; i < answer.value_bytes; i++) digest = digest * 31 + answer.value[i];
    return digest;
}

static void random_bytes_cause_no_crash(void **state)
{
    UNUSED(state);
    struct kv *all = kv_new(NULL, NULL), *sound = kv_new(NULL, NULL), *lossy = kv_new(NULL, NULL);
    struct rng rng;
    rng_seed(&rng, 1, 2, 3);
    uint64_t corrupt = 0, differences = 0;
    for (int i = 0; i < 200000; i++) {
        uint8_t bytes[BYTES_MAX];
        size_t length = random_entry(&rng, bytes);
        err_t err, other;
        uint64_t digest = apply_tight(all, bytes, length, &err);
        /* all stores must ignore invalid entries (K3) and agree on the others (K1) */
        if (err == ERR_CORRUPT) corrupt++;
        else assert_int_equal(apply_tight(sound, bytes, length, &other), digest);
        if (i % 100 != 0) differences += apply_tight(lossy, bytes, length, &other) != digest;
    }
    assert_int_equal(kv_key_count(all), kv_key_count(sound));
    assert_true(corrupt > 1000);
    assert_true(differences > 0); /* the test detects a store that skips entries */
    kv_free(all);
    kv_free(sound);
    kv_free(lossy);
}

static void decoding_returns_the_encoded_command(void **state)
{
    UNUSED(state);
    struct kv_command command = { 1,
                                  2,
                                  OPERATION_CAS,
                                  3,
                                  4,
                                  5,
                                  (const uint8_t *)"key",
                                  (const uint8_t *)"val\0",
                                  (const uint8_t *)"expec",
                                  true };
    uint8_t bytes[64];
    size_t length = kv_encode(&command, bytes, sizeof(bytes));
    assert_int_equal(length, kv_encoded_bytes(&command));
    struct kv_command decoded;
    assert_int_equal(kv_decode(bytes, length, &decoded), ERR_OK);
    assert_true(decoded.client == 1 && decoded.sequence == 2 && decoded.op == OPERATION_CAS);
    assert_true(decoded.key_bytes == 3 && memcmp(decoded.key, "key", 3) == 0);
    assert_true(decoded.value_bytes == 4 && memcmp(decoded.value, "val", 4) == 0);
    assert_true(decoded.expected_bytes == 5 && memcmp(decoded.expected, "expec", 5) == 0);
    for (size_t cut = 0; cut < length; cut++)
        assert_int_equal(kv_decode(bytes, cut, &decoded), ERR_CORRUPT);
    assert_int_equal(kv_decode(bytes, length + 1, &decoded), ERR_CORRUPT);
}

int main(void)
{
    for (size_t i = 0; i < COUNT(rows); i++)
        group_add(rows[i].name, commands_return_the_expected_results, &rows[i]);
    group_add("a value cannot exceed the size limit", value_stays_within_its_limit, NULL);
    group_add("a retry of a rejected command is also rejected",
              copy_of_a_refused_command_is_refused, NULL);
    group_add("session expiry depends only on the log", session_expiry_depends_only_on_the_log,
              NULL);
    GROUP_TEST(idle_session_expires_before_an_active_one);
    GROUP_TEST(session_changes_reach_the_next_snapshot);
    group_add("the store behaves like the model", store_behaves_like_the_model, NULL);
    group_add("random bytes do not cause a crash", random_bytes_cause_no_crash, NULL);
    group_add("a command survives an encode/decode round trip",
              decoding_returns_the_encoded_command, NULL);
    return group_run("kv");
}

/* tests/harness/history_gen.c - generates test histories. It chooses the times of all operations,
 * and then applies them to a store in the order in which they take effect. */
#include "tests/harness/history_gen.h"

#include "base/rng.h"
#include "base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* An operation and the time at which it takes effect. */
struct planned_operation {
    struct operation operation;
    uint64_t effect_ns;
    char key[16], value[24], expect[24];
    bool takes_effect;
};

static int by_effect_time(const void *a, const void *b)
{
    const struct planned_operation *left = a, *right = b;
    if (left->effect_ns != right->effect_ns) return left->effect_ns < right->effect_ns ? -1 : 1;
    return left->operation.client < right->operation.client ? -1 : 1;
}

static void random_value(char *text, const struct history_options *options, struct rng *rng,
                         uint64_t number)
{
    if (options->values > 0) number = rng_range(rng, 1, options->values);
    snprintf(text, 24, "v%llu.", U(number));
}

static struct planned_operation *plan_operations(const struct history_options *options,
                                                 struct rng *rng)
{
    struct planned_operation *all = xcalloc(options->operations, sizeof(*all));
    uint64_t *free_ns = xcalloc(options->clients, sizeof(*free_ns));
    uint32_t weights[] = { options->puts, options->gets, options->dels, options->appends,
                           options->cas };
    uint32_t sum = options->puts + options->gets + options->dels + options->appends + options->cas;
    for (uint64_t i = 0; i < options->operations; i++) {
        struct planned_operation *planned = &all[i];
        struct operation *o = &planned->operation;
        uint64_t client = i % options->clients, op = 0;
        for (uint64_t draw = rng_range(rng, 0, sum - 1); draw >= weights[op]; op++)
            draw -= weights[op];
        o->client = client + 1;
        o->op = (enum operation_kind)op;
        o->call_ns = free_ns[client] + rng_range(rng, 1, 100);
        planned->effect_ns = o->call_ns + rng_range(rng, 1, 1000);
        o->return_ns = planned->effect_ns + rng_range(rng, 1, 1000);
        free_ns[client] = o->return_ns;
        planned->takes_effect = true;
        if (rng_chance(rng, options->unknown_ppm)) {
            o->status = HISTORY_UNKNOWN;
            planned->takes_effect = rng_chance(rng, PPM / 2);
            planned->effect_ns += rng_range(rng, 0, 5000);
        }
        snprintf(planned->key, sizeof(planned->key), "key%llu",
                 U(rng_range(rng, 1, options->keys)));
        random_value(planned->value, options, rng, i + 1);
        random_value(planned->expect, options, rng, rng_range(rng, 1, i + 1));
    }
    free(free_ns);
    qsort(all, options->operations, sizeof(*all), by_effect_time);
    return all;
}

/* The value of one key. */
struct key_value {
    char key[16];
    char *value; /* NULL if the key is absent */
};

static void set_value(struct key_value *cell, const char *head, const char *tail)
{
    char *value = NULL;
    CHECK(asprintf(&value, "%s%s", head, tail) >= 0);
    free(cell->value);
    cell->value = value;
}

static void apply_operation(struct key_value *cell, struct planned_operation *planned,
                            struct rng *rng)
{
    struct operation *o = &planned->operation;
    switch (o->op) {
    case OPERATION_GET: o->output = cell->value; break;
    case OPERATION_PUT: set_value(cell, planned->value, ""); break;
    case OPERATION_APPEND:
        set_value(cell, cell->value != NULL ? cell->value : "", planned->value);
        break;
    case OPERATION_DEL:
        o->done = cell->value != NULL;
        o->done_known = rng_chance(rng, PPM / 2);
        free(cell->value);
        cell->value = NULL;
        break;
    case OPERATION_CAS:
        /* about half of the cas operations expect the current value, so that they succeed */
        if (cell->value != NULL && strlen(cell->value) < 24 && rng_chance(rng, PPM / 2))
            snprintf(planned->expect, sizeof(planned->expect), "%s", cell->value);
        o->done = cell->value != NULL && strcmp(cell->value, planned->expect) == 0;
        if (o->done) set_value(cell, planned->value, "");
        break;
    }
}

/* Make a get in the last quarter return a value that a put wrote to the same key in the first half.
 * Values are unique and the key has changed since then, so the history is not linearizable. */
static void plant_stale_read(struct history *history)
{
    for (size_t i = history->count / 4 * 3; i < history->count; i++) {
        struct operation *get = &history->operations[i];
        if (get->op != OPERATION_GET || get->status != HISTORY_OK) continue;
        for (size_t j = history->count / 2; j > 0; j--) {
            const struct operation *put = &history->operations[j - 1];
            if (put->op != OPERATION_PUT || put->status != HISTORY_OK || put->key != get->key)
                continue;
            get->output = put->value;
            return;
        }
    }
    CHECK(false); /* the history is too short to contain a stale read */
}

void history_generate(const struct history_options *options, struct history *history)
{
    struct rng rng;
    rng_seed(&rng, options->seed, 1, 1);
    struct planned_operation *all = plan_operations(options, &rng);
    struct key_value *cells = xcalloc(options->keys, sizeof(*cells));
    history_init(history);
    for (uint64_t i = 0; i < options->operations; i++) {
        struct planned_operation *planned = &all[i];
        struct operation *o = &planned->operation;
        struct key_value *cell = &cells[strtoull(planned->key + 3, NULL, 10) - 1];
        if (planned->takes_effect) apply_operation(cell, planned, &rng);
        o->key = planned->key;
        if (o->op != OPERATION_GET && o->op != OPERATION_DEL) o->value = planned->value;
        if (o->op == OPERATION_CAS) o->expect = planned->expect;
        if (o->status == HISTORY_UNKNOWN) {
            o->output = NULL;
            o->done = o->done_known = false;
        }
        CHECK(history_add(history, o) == ERR_OK);
    }
    if (options->stale) plant_stale_read(history);
    for (uint64_t i = 0; i < options->keys; i++) free(cells[i].value);
    free(cells);
    free(all);
}

/* tests/harness/storage/random_saves.c - generates saves from a seed, and compares a disk with a
 * model. */
#include "tests/harness/storage/random_saves.h"
#include "base/rng.h"

#include <stdlib.h>
#include <string.h>

struct model_entry {
    uint64_t term, content; /* `content` is the seed that determines the entry's data */
    uint32_t kind, bytes;
};
enum { ADDITIONS_MAX = 40, BYTES_MAX = 1 << 16, TRUNCATION_MAX = 60 };

void random_saves_open(struct random_saves *saves, uint64_t seed)
{
    *saves = (struct random_saves){ .seed = seed };
    saves->entries = calloc(ADDITIONS_MAX, sizeof(*saves->entries));
    saves->additions = calloc(ADDITIONS_MAX, sizeof(*saves->additions));
    saves->data = calloc(ADDITIONS_MAX, BYTES_MAX + 8);
    CHECK(saves->entries != NULL && saves->additions != NULL && saves->data != NULL);
}

void random_saves_close(struct random_saves *saves)
{
    free(saves->log);
    free(saves->entries);
    free(saves->additions);
    free(saves->data);
}

static void fill_content(const struct model_entry *model, uint8_t *data)
{
    struct rng rng = { model->content };
    for (uint32_t i = 0; i < model->bytes; i += 8) {
        uint64_t word = rng_next(&rng);
        memcpy(data + i, &word, sizeof(word)); /* the buffer has 8 spare bytes at its end */
    }
}

static uint32_t random_size(struct rng *rng)
{
    if (rng_chance(rng, 20000)) return (uint32_t)rng_range(rng, 0, BYTES_MAX);
    if (rng_chance(rng, 100000)) return (uint32_t)rng_range(rng, 0, 6000);
    return (uint32_t)rng_range(rng, 0, 150);
}

const struct disk_save *random_saves_next(struct random_saves *saves)
{
    struct rng rng;
    rng_seed(&rng, saves->seed, saves->step, 0);
    struct disk_save *save = &saves->next;
    *save = (struct disk_save){ .has_term_and_vote = saves->step == 0 || rng_chance(&rng, 200000),
                                .term = saves->term,
                                .voted_for = saves->voted_for,
                                .entries = saves->entries };
    if (save->has_term_and_vote) {
        save->term += rng_range(&rng, saves->step == 0, 2);
        save->voted_for = (uint32_t)rng_range(&rng, 0, 3);
    }
    if (saves->count > 0 && rng_chance(&rng, 150000)) {
        uint64_t max_deleted = rng_chance(&rng, 20000) ? saves->count : TRUNCATION_MAX;
        save->truncate_from =
            saves->count - rng_range(&rng, 0, MIN_OF(saves->count, max_deleted) - 1);
        save->truncate_from = MAX_OF(save->truncate_from, saves->released + 1);
    }
    uint64_t keep = save->truncate_from == 0 ? saves->count : save->truncate_from - 1;
    save->first_index = keep + 1;
    save->count = (uint32_t)rng_range(&rng, 0, rng_chance(&rng, 300000) ? ADDITIONS_MAX : 3);
    for (uint32_t i = 0; i < save->count; i++) {
        struct model_entry *model = &saves->additions[i];
        *model = (struct model_entry){ .term = save->term,
                                       .content = rng_next(&rng),
                                       .kind = (uint32_t)rng_range(&rng, 0, ENTRY_KIND_COUNT - 1),
                                       .bytes = random_size(&rng) };
        uint8_t *data = saves->data + (size_t)i * (BYTES_MAX + 8);
        fill_content(model, data);
        saves->entries[i] = (struct entry){ model->term, model->kind, model->bytes, data };
    }
    return save;
}

struct snapshot_id random_saves_base(const struct random_saves *saves)
{
    struct snapshot_id id = { .last.index = saves->released };
    if (saves->released > 0) id.last.term = saves->log[saves->released - 1].term;
    return id;
}

void random_saves_advance(struct random_saves *saves)
{
    const struct disk_save *save = random_saves_next(saves);
    if (save->has_term_and_vote) {
        saves->term = save->term;
        saves->voted_for = save->voted_for;
    }
    if (save->truncate_from != 0) saves->count = save->truncate_from - 1;
    while (saves->count + save->count > saves->capacity) {
        saves->capacity = saves->capacity == 0 ? 256 : 2 * saves->capacity;
        saves->log = realloc(saves->log, saves->capacity * sizeof(*saves->log));
        CHECK(saves->log != NULL);
    }
    for (uint32_t i = 0; i < save->count; i++) saves->log[saves->count++] = saves->additions[i];
    saves->step++;
}

struct comparison {
    const struct random_saves *saves;
    uint64_t next;
    const char *difference;
    uint8_t data[BYTES_MAX + 8];
};

static bool compare(void *context, uint64_t index, const struct entry *entry)
{
    struct comparison *comparison = context;
    CHECK(index == comparison->next);
    const struct model_entry *model = &comparison->saves->log[index - 1];
    comparison->next++;
    if (entry->term != model->term) comparison->difference = "an entry's term";
    else if (entry->kind != model->kind) comparison->difference = "an entry's kind";
    else if (entry->bytes != model->bytes) comparison->difference = "an entry's length";
    else {
        fill_content(model, comparison->data);
        if (memcmp(entry->data, comparison->data, entry->bytes) != 0)
            comparison->difference = "an entry's data";
    }
    return comparison->difference == NULL;
}

static bool stop_reading(void *context, uint64_t index, const struct entry *entry)
{
    UNUSED(context), UNUSED(index), UNUSED(entry);
    return false;
}

const char *random_saves_compare(const struct random_saves *saves, const struct disk *disk)
{
    struct comparison *comparison = calloc(1, sizeof(*comparison));
    CHECK(comparison != NULL);
    comparison->saves = saves;
    comparison->next = saves->released + 1;
    if (saves->count > saves->released &&
        disk->read(disk->state, saves->released + 1, saves->count, compare, comparison) != ERR_OK)
        comparison->difference = err_context();
    else if (comparison->difference == NULL &&
             disk->read(disk->state, saves->count + 1, saves->count + 1, stop_reading, NULL) !=
                 ERR_CORRUPT)
        comparison->difference = "the disk has an entry beyond the end of the log";
    const char *difference = comparison->difference;
    free(comparison);
    return difference;
}

const char *random_saves_compare_opened(const struct random_saves *saves, const struct disk *disk,
                                        const struct restart_state *found)
{
    if (found->term != saves->term) return "term";
    if (found->voted_for != saves->voted_for) return "vote";
    if (found->first_index != saves->released + 1) return "first index";
    if (found->last_index != saves->count) return "last index";
    return random_saves_compare(saves, disk);
}

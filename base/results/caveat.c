/* base/results/caveat.c - counts caveats by their IDs. */
#include "base/results/caveat.h"

#include "base/text.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <xxhash.h>

#define CAVEAT_ROW(name, id, consequence, ...) { id, CONSEQUENCE_##consequence, __VA_ARGS__ },
const struct caveat_row caveat_rows[CAVEAT_KIND_COUNT] = { CAVEAT_LIST(CAVEAT_ROW) };
const char *const consequence_names[] = { "note", "warning", "failure", "inconclusive" };

/* ---- one caveat ---- */

struct caveat caveat_make(enum caveat_kind kind, const char *key, const char *text)
{
    const struct caveat_row *row = &caveat_rows[kind];
    struct caveat caveat = { .kind = kind, .consequence = row->consequence };
    struct out id = { caveat.id, sizeof(caveat.id), 0 };
    out_add(&id, "%s", row->id);
    if (key != NULL) out_add(&id, "/%s", key);

    out_add(&(struct out){ caveat.text, sizeof(caveat.text), 0 }, "%s",
            text != NULL ? text : row->text);
    return caveat;
}

enum caveat_kind caveat_kind_of(const char *id)
{
    size_t length = strcspn(id, "/");
    for (enum caveat_kind kind = 0; kind < CAVEAT_KIND_COUNT; kind++) {
        const char *known = caveat_rows[kind].id;
        if (strlen(known) == length && memcmp(known, id, length) == 0) return kind;
    }
    return CAVEAT_KIND_COUNT;
}

const char *caveat_label(const struct caveat *caveat)
{
    bool is_routine = (caveat_rows[caveat->kind].traits & ONLY_IN_JSON) != 0;
    bool lets_pass = caveat->consequence <= CONSEQUENCE_WARNING;
    return is_routine && lets_pass ? NULL : consequence_names[caveat->consequence];
}

/* ---- recording ---- */

void caveat_add(struct caveat_list *list, enum caveat_kind kind, const char *key, const char *text)
{
    struct caveat caveat = caveat_make(kind, key, text);
    caveat.runs = 1;
    if (!caveat_list_has_id(list, caveat.id)) caveat_list_add(list, &caveat);
}

void caveat_add_formatted(struct caveat_list *list, enum caveat_kind kind, const char *key,
                          const char *format, ...)
{
    char text[CAVEAT_TEXT_SIZE];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);

    caveat_add(list, kind, key, text);
}

void caveat_quote(struct caveat_list *list, enum caveat_kind kind, const char *text)
{
    char key[16];
    snprintf(key, sizeof(key), "%08x", XXH32(text, strlen(text), 0));

    struct caveat caveat = caveat_make(kind, key, text);
    caveat.is_quoted = true;
    caveat_list_add(list, &caveat);
}

/* ---- lists ---- */

static size_t index_of(const struct caveat_list *list, const char *id)
{
    size_t at = 0;
    while (at < list->count && strcmp(list->items[at].id, id) != 0) at++;
    return at;
}

/* Make room in a full list, so that a flood of notes cannot hide a warning (CV1). */
static void replace_mildest(struct caveat_list *list, const struct caveat *caveat)
{
    struct caveat *mildest = list->items;
    for (struct caveat *item = list->items; item < list->items + list->count; item++)
        if (item->consequence < mildest->consequence) mildest = item;

    if (caveat->consequence > mildest->consequence) *mildest = *caveat;
}

void caveat_list_add(struct caveat_list *list, const struct caveat *caveat)
{
    size_t at = index_of(list, caveat->id);
    if (at == CAVEATS_MAX) {
        replace_mildest(list, caveat);
        return;
    }

    struct caveat *known = &list->items[at];
    bool is_new = at == list->count;
    uint64_t runs = caveat->runs + (is_new ? 0 : known->runs);
    enum consequence consequence =
        is_new ? caveat->consequence : MAX_OF(caveat->consequence, known->consequence);

    if (is_new || caveat->first_seed < known->first_seed) *known = *caveat;
    known->runs = runs;
    known->consequence = consequence;
    list->count += is_new;
}

void caveat_list_merge(struct caveat_list *sum, const struct caveat_list *other)
{
    for (size_t i = 0; i < other->count; i++) caveat_list_add(sum, &other->items[i]);
}

void caveat_list_retract(struct caveat_list *list, enum caveat_kind kind)
{
    size_t kept = 0;
    for (const struct caveat *item = list->items; item < list->items + list->count; item++)
        if (item->kind != kind || item->runs > 0) list->items[kept++] = *item;
    list->count = kept;
}

bool caveat_list_has_id(const struct caveat_list *list, const char *id)
{
    return index_of(list, id) < list->count;
}

const struct caveat *caveat_list_find(const struct caveat_list *list, enum caveat_kind kind)
{
    for (const struct caveat *item = list->items; item < list->items + list->count; item++)
        if (item->kind == kind) return item;
    return NULL;
}

const struct caveat *caveat_list_with(const struct caveat_list *list, enum caveat_trait trait)
{
    for (const struct caveat *item = list->items; item < list->items + list->count; item++)
        if (caveat_rows[item->kind].traits & trait) return item;
    return NULL;
}

const struct caveat *caveat_list_worst(const struct caveat_list *list)
{
    const struct caveat *worst = NULL;
    for (const struct caveat *item = list->items; item < list->items + list->count; item++) {
        enum consequence known = worst != NULL ? worst->consequence : CONSEQUENCE_NOTE;
        bool is_earlier = worst != NULL && item->consequence == known && item->kind < worst->kind;
        if (item->consequence > known || is_earlier) worst = item;
    }
    return worst;
}

/* base/events/warning.c - counts warnings by their IDs. */
#include "base/events/warning.h"

#include <stdio.h>
#include <string.h>
#include <xxhash.h>

static size_t index_of(const struct warning_list *list, const char *id)
{
    size_t at = 0;
    while (at < list->count && strcmp(list->items[at].id, id) != 0) at++;
    return at;
}

static void replace_note(struct warning_list *list, const struct warning *warning)
{
    for (size_t i = 0; i < list->count && !warning->is_note; i++) {
        if (!list->items[i].is_note) continue;
        list->items[i] = *warning;
        return;
    }
}

void warning_list_add(struct warning_list *list, const struct warning *warning)
{
    size_t at = index_of(list, warning->id);
    if (at == WARNINGS_MAX) {
        replace_note(list, warning);
        return;
    }

    struct warning *known = &list->items[at];
    bool is_new = at == list->count;
    uint64_t runs = warning->runs + (is_new ? 0 : known->runs);
    if (is_new || warning->first_seed < known->first_seed) *known = *warning;
    known->runs = runs;
    list->count += is_new;
}

void warning_list_merge(struct warning_list *sum, const struct warning_list *other)
{
    for (size_t i = 0; i < other->count; i++) warning_list_add(sum, &other->items[i]);
}

void warning_list_remove(struct warning_list *list, const char *id)
{
    size_t at = index_of(list, id);
    if (at == list->count) return;

    list->count--;
    memmove(&list->items[at], &list->items[at + 1], (list->count - at) * sizeof(list->items[0]));
}

void warning_list_quote(struct warning_list *list, bool is_note, const char *text)
{
    struct warning warning = { .is_note = is_note };
    snprintf(warning.id, sizeof(warning.id), "program/%08x", XXH32(text, strlen(text), 0));
    snprintf(warning.text, sizeof(warning.text), "%s", text);
    warning_list_add(list, &warning);
}

const struct warning *warning_list_find(const struct warning_list *list, const char *id)
{
    size_t at = index_of(list, id);
    return at < list->count ? &list->items[at] : NULL;
}

const struct warning *warning_list_first(const struct warning_list *list)
{
    for (size_t i = 0; i < list->count; i++)
        if (!list->items[i].is_note) return &list->items[i];
    return NULL;
}

const char *warning_label(const struct warning *warning)
{
    return warning->is_note ? "note" : "warning";
}

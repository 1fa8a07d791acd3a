/* host/node/race_list.c - keeps races in a sorted array. */
#include "host/node/race_list.h"

#include "base/text.h"

#include <jansson.h>
#include <stdio.h>
#include <string.h>

static void copy_printable(char *copy, size_t size, const char *text)
{
    snprintf(copy, size, "%s", text);
    text_make_printable(copy);
}

bool race_from_json(struct race *race, json_t *object)
{
    const char *functions, *lines, *text, *stacks[2];
    if (json_unpack(object, "{ss,ss,ss,s[ss]}", "functions", &functions, "lines", &lines, "text",
                    &text, "stacks", &stacks[0], &stacks[1]) != 0)
        return false;

    copy_printable(race->functions, sizeof(race->functions), functions);
    copy_printable(race->lines, sizeof(race->lines), lines);
    copy_printable(race->text, sizeof(race->text), text);
    for (size_t i = 0; i < COUNT(stacks); i++)
        copy_printable(race->stacks[i], sizeof(race->stacks[i]), stacks[i]);
    return true;
}

static int compare_races(const struct race *a, const struct race *b)
{
    int order = strcmp(a->functions, b->functions);
    return order != 0 ? order : strcmp(a->lines, b->lines);
}

void race_list_add(struct race_list *list, const struct race *race)
{
    size_t at = 0;
    while (at < list->count && compare_races(&list->items[at], race) < 0) at++;
    if (at < list->count && compare_races(&list->items[at], race) == 0) return;

    if (list->count == RACES_MAX) {
        list->is_incomplete = true;
        return;
    }

    memmove(list->items + at + 1, list->items + at, (list->count - at) * sizeof(*race));
    list->items[at] = *race;
    list->count++;
}

bool race_list_add_json(struct race_list *list, const json_t *array)
{
    for (size_t i = 0; i < json_array_size(array); i++) {
        struct race race;
        if (!race_from_json(&race, json_array_get(array, i))) return false;
        race_list_add(list, &race);
    }
    return true;
}

void race_list_merge(struct race_list *sum, const struct race_list *other)
{
    sum->is_incomplete |= other->is_incomplete;
    for (size_t i = 0; i < other->count; i++) race_list_add(sum, &other->items[i]);
}

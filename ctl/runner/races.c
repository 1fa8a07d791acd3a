/* ctl/runner/races.c - applies --ignore to data races, and prints the others. */
#include "ctl/runner/races.h"

#include "host/process/panic_scanner.h"

struct failure_id race_id(const struct race *race)
{
    return failure_id_of(&VIOLATION(DATA_RACE, .signature = panic_signature(race->functions, "")));
}

/* An excuse for a failed step is none for a race. */
static void drop_excuses(struct caveat_list *list)
{
    size_t kept = 0;
    for (const struct caveat *item = list->items; item < list->items + list->count; item++)
        if (!(caveat_rows[item->kind].traits & EXCUSES_FAILURE)) list->items[kept++] = *item;
    list->count = kept;
}

void races_judge(const struct race_list *found, struct job_outcome *outcome)
{
    struct run_result *result = &outcome->result;
    if (found == NULL || found->count == 0 || result->end == PLAN_RUNNING) return;

    struct ignore_list *ignored = &outcome->ignored_races;
    for (size_t i = 0; i < result->ignored.count; i++)
        ignore_list_add(ignored, result->ignored.items[i].name.text);

    /* the failure names no race, so that a seed has one verdict whichever of them are found */
    const struct violation any = VIOLATION(DATA_RACE, .headline = "the program");
    if (ignore_list_apply(ignored, &any, failure_id_of(&any), RUN_WAS_OVER)) return;

    outcome->races.is_incomplete = found->is_incomplete;
    for (const struct race *race = found->items; race < found->items + found->count; race++)
        if (!ignore_list_apply(ignored, &any, race_id(race), RUN_WAS_OVER))
            race_list_add(&outcome->races, race);

    bool has_race = outcome->races.count > 0 || found->is_incomplete;
    if (!has_race || run_result_has_failed(result)) return;

    drop_excuses(&result->caveats);
    run_result_set_unsafe(result, &any);
}

void races_print(const struct race_list *list, struct tap *tap)
{
    if (list->count == 0) return;

    tap_heading(tap, "%zu data race%s%s:", list->count, list->count == 1 ? "" : "s",
                list->count == RACES_MAX || list->is_incomplete ? ", and there may be more" : "");
    for (const struct race *race = list->items; race < list->items + list->count; race++) {
        tap_labeled(tap, TAP_RED, race_id(race).text, "%s", race->text);
        for (size_t i = 0; i < COUNT(race->stacks); i++)
            tap_comment(tap, "  at %s", race->stacks[i]);
    }
}

void races_to_json(const struct race_list *list, json_t *object)
{
    if (list->count == 0) return;

    json_t *array = json_array();
    for (const struct race *race = list->items; race < list->items + list->count; race++)
        json_array_append_new(array,
                              json_pack("{ss,ss,ss,ss,s[ss]}", "id", race_id(race).text, "text",
                                        race->text, "functions", race->functions, "lines",
                                        race->lines, "stacks", race->stacks[0], race->stacks[1]));
    json_object_set_new(object, "races", array);
}

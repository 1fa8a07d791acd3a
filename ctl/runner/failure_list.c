/* ctl/runner/failure_list.c - groups failed seeds, and converts them to YAML and JSON. */
#include "ctl/runner/failure_list.h"

#include "base/json_text.h"
#include "base/words/violation_text.h"
#include "ctl/runner/races.h"
#include "ctl/runner/steps_output.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

struct failed_seed failed_seed_of(uint64_t seed, const struct run_result *result)
{
    struct failed_seed failed = { .seed = seed,
                                  .end = result->end,
                                  .kind = violation_kind(&result->violation),
                                  .id = result->id };
    out_add(&(struct out){ failed.failure, sizeof(failed.failure), 0 }, "%s%s",
            violation_describe(&result->violation).text, result->node_problems);
    memcpy(failed.mistake, result->mistake.text, sizeof(failed.mistake));
    return failed;
}

void failed_seed_describe(struct out *out, const struct failed_seed *failed, bool names_seed)
{
    if (names_seed) out_add(out, "seed %llu: ", U(failed->seed));
    if (failed->mistake[0] != '\0') out_add(out, "%s; ", failed->mistake);
    failure_add_label(out, failed->kind, true);
    out_add(out, "%s", failed->failure);
}

static void replace_text(char **text, const char *value)
{
    free(*text);
    *text = value != NULL ? xstrdup(value) : NULL;
}

void failure_list_set_command(struct failure_list *list, const char *command, bool adds_seed)
{
    replace_text(&list->command, command);
    for (size_t i = 0; i < list->distinct_count; i++) {
        const struct failed_seed *first = &list->distinct[i].first;
        char whole[6 * PATH_MAX];
        struct out out = { whole, sizeof(whole), 0 };
        out_add(&out, "%s%s", command, first->test[0] != '\0' ? " --tests " : "");
        if (first->test[0] != '\0') out_shell_word(&out, first->test);
        if (adds_seed) out_add(&out, " --seeds %llu", U(first->seed));
        replace_text(&list->distinct[i].command, whole);
    }
}

static int compare_runs(const void *left, const void *right)
{
    const struct failed_seed *a = left, *b = right;
    if (a->seed != b->seed) return a->seed < b->seed ? -1 : 1;

    int order = strcmp(a->test, b->test);
    return order != 0 ? order : strcmp(a->id.text, b->id.text);
}

void failure_list_set_steps(struct distinct_failure *failure, const struct last_steps *steps)
{
    json_decref(failure->steps);
    failure->steps = steps_to_json(steps);
}

void failure_list_set_smallest(struct distinct_failure *failure, struct smallest_plan smallest)
{
    json_decref(failure->smallest);
    failure->smallest = json_pack("{ss,so,sI,sI}", "id", smallest.result->id.text, "text",
                                  json_any_text(smallest.result->failure), "lines",
                                  (json_int_t)smallest.lines, "turns", (json_int_t)smallest.turns);
}

void failure_list_set_explained(struct failure_list *list, const struct distinct_failure *explained)
{
    const struct failed_seed *failed = &explained->first;
    for (size_t i = 0; i < list->seed_count; i++)
        if (compare_runs(&list->seeds[i], failed) == 0) list->seeds[i] = *failed;

    for (struct distinct_failure *group = list->distinct;
         group < list->distinct + list->distinct_count; group++) {
        if (group == explained || compare_runs(&group->first, failed) != 0) continue;

        group->first = *failed;
        json_decref(group->steps);
        group->steps = json_incref(explained->steps);
        json_decref(group->smallest);
        group->smallest = json_incref(explained->smallest);
        replace_text(&group->verdict, explained->verdict);
    }
}

static int compare_first_runs(const void *left, const void *right)
{
    const struct distinct_failure *a = left, *b = right;
    int order = compare_runs(&a->first, &b->first);
    if (order != 0 || a->command == NULL || b->command == NULL) return order;

    return strcmp(a->command, b->command); /* two plans have failed alike (DF1) */
}

static int compare_ids(const void *left, const void *right)
{
    const struct distinct_failure *a = left, *b = right;
    int order = strcmp(a->first.id.text, b->first.id.text);
    return order != 0 ? order : compare_first_runs(a, b);
}

static void add_seed(struct failure_list *list, const struct failed_seed *failed)
{
    if (list->seed_count == list->seed_capacity) {
        list->seed_capacity = 2 * list->seed_capacity + 1;
        list->seeds = xreallocarray(list->seeds, list->seed_capacity, sizeof(*list->seeds));
    }

    struct failed_seed *added = &list->seeds[list->seed_count++];
    *added = *failed;
    if (compare_runs(failed, list->seeds) < 0) {
        *added = list->seeds[0];
        list->seeds[0] = *failed;
    }
}

/* Return room for `count` more groups. Fill it, and then call join_groups(). */
static struct distinct_failure *add_groups(struct failure_list *list, size_t count)
{
    list->distinct_count += count;
    list->distinct = xreallocarray(list->distinct, list->distinct_count, sizeof(*list->distinct));
    return &list->distinct[list->distinct_count - count];
}

/* Leave one group for each ID, with its lowest seed (DF1). */
static void join_groups(struct failure_list *list)
{
    struct distinct_failure *groups = list->distinct;
    qsort(groups, list->distinct_count, sizeof(*groups), compare_ids);

    size_t last = 0;
    for (size_t i = 1; i < list->distinct_count; i++) {
        if (failure_id_equals(groups[last].first.id, groups[i].first.id.text)) {
            groups[last].count += groups[i].count;
            free(groups[i].command);
            free(groups[i].verdict);
            json_decref(groups[i].steps);
            json_decref(groups[i].smallest);
        } else {
            groups[++last] = groups[i];
        }
    }

    list->distinct_count = last + 1;
    qsort(groups, list->distinct_count, sizeof(*groups), compare_first_runs);
}

static void group_seeds(struct failure_list *list, const struct failed_seed *seeds, size_t count)
{
    if (count == 0) return;

    struct distinct_failure *groups = add_groups(list, count);
    for (size_t i = 0; i < count; i++)
        groups[i] = (struct distinct_failure){ seeds[i], .count = 1 };
    join_groups(list);
}

void failure_list_add(struct failure_list *list, const struct failed_seed *failed)
{
    add_seed(list, failed);
    group_seeds(list, failed, 1);
}

void failure_list_merge(struct failure_list *sum, const struct failure_list *other)
{
    if (sum->command == NULL) replace_text(&sum->command, other->command);
    if (other->seed_count == 0) return;

    race_list_merge(&sum->races, &other->races);
    for (size_t i = 0; i < other->seed_count; i++) add_seed(sum, &other->seeds[i]);

    struct distinct_failure *groups = add_groups(sum, other->distinct_count);
    for (size_t i = 0; i < other->distinct_count; i++) {
        groups[i] = other->distinct[i];
        if (groups[i].command != NULL) groups[i].command = xstrdup(groups[i].command);
        if (groups[i].verdict != NULL) groups[i].verdict = xstrdup(groups[i].verdict);
        json_incref(groups[i].steps);
        json_incref(groups[i].smallest);
    }
    join_groups(sum);
}

void failure_list_free(struct failure_list *list)
{
    for (size_t i = 0; i < list->distinct_count; i++) {
        free(list->distinct[i].command);
        free(list->distinct[i].verdict);
        json_decref(list->distinct[i].steps);
        json_decref(list->distinct[i].smallest);
    }
    free(list->seeds);
    free(list->distinct);
    free(list->command);
    *list = (struct failure_list){ 0 };
}

int failure_list_exit_code(const struct failure_list *list)
{
    int code = list->races.count > 0 ? EXIT_UNSAFE : EXIT_OK;
    for (size_t i = 0; i < list->seed_count; i++)
        code = MAX_OF(code, interpreter_exit_code(list->seeds[i].end));
    return code;
}

/* ---- YAML ---- */

void failure_list_print(const struct failure_list *list, bool names_seed, struct tap *tap)
{
    if (list->seed_count == 0) return;

    char text[2 * VIOLATION_TEXT];
    failed_seed_describe(&(struct out){ text, sizeof(text), 0 }, list->seeds, names_seed);
    tap_yaml_text(tap, "failure", text);

    struct tap all = tap_yaml_nest(tap, "distinct_failures");
    for (size_t i = 0; i < list->distinct_count; i++) {
        const struct failed_seed *first = &list->distinct[i].first;
        struct tap one = tap_yaml_nest(&all, first->id.text);
        tap_yaml_number(&one, "count", list->distinct[i].count);
        tap_yaml_number(&one, "first_seed", first->seed);
        tap_yaml_text(&one, "text", first->failure);
        tap_yaml_text(&one, "command", list->distinct[i].command);
        tap_yaml_optional(&one, "files", first->files);
    }
}

/* ---- JSON ---- */

static json_t *optional_text(const char *text)
{
    return text[0] != '\0' ? json_any_text(text) : NULL;
}

void failure_list_to_json(const struct failure_list *list, json_t *object)
{
    struct failed_seed *sorted = xcalloc(list->seed_count + 1, sizeof(*sorted));
    for (size_t i = 0; i < list->seed_count; i++) sorted[i] = list->seeds[i];
    qsort(sorted, list->seed_count, sizeof(*sorted), compare_runs);

    json_t *seeds = json_array(), *distinct = json_array();
    for (size_t i = 0; i < list->seed_count; i++) {
        const struct failed_seed *failed = &sorted[i];
        json_array_append_new(
            seeds,
            json_pack("{sI,sb,ss,ss,so,so*,so*,so*}", "seed", (json_int_t)failed->seed, "safety",
                      failed->end == PLAN_UNSAFE, "invariant", failure_name(failed->kind), "id",
                      failed->id.text, "failure", json_any_text(failed->failure), "mistake",
                      optional_text(failed->mistake), "files", optional_text(failed->files), "test",
                      optional_text(failed->test)));
    }
    free(sorted);

    for (size_t i = 0; i < list->distinct_count; i++) {
        const struct failed_seed *first = &list->distinct[i].first;
        const char *command = list->distinct[i].command; /* `up` and `check` have none */
        json_array_append_new(
            distinct,
            json_pack("{ss,sI,sI,so,so*,so*,sO*,sO*}", "id", first->id.text, "count",
                      (json_int_t)list->distinct[i].count, "first_seed", (json_int_t)first->seed,
                      "text", json_any_text(first->failure), "mistake",
                      optional_text(first->mistake), "command",
                      optional_text(command != NULL ? command : ""), "last_steps",
                      list->distinct[i].steps, "smallest_plan", list->distinct[i].smallest));
    }

    if (list->command != NULL) json_object_set_new(object, "command", json_any_text(list->command));
    json_object_set_new(object, "distinct_failures", distinct);
    json_object_set_new(object, "failures", seeds);
    races_to_json(&list->races, object);
}

/* Give each group the smallest plan that the JSON array of distinct failures has for its ID. */
static void read_smallest_plans(struct failure_list *list, const json_t *distinct)
{
    size_t i;
    json_t *item;
    json_array_foreach (distinct, i, item) {
        const char *id;
        json_t *smallest;
        if (json_unpack(item, "{ss,so}", "id", &id, "smallest_plan", &smallest) != 0) continue;

        for (size_t group = 0; group < list->distinct_count; group++) {
            struct distinct_failure *failure = &list->distinct[group];
            if (failure->smallest == NULL && failure_id_equals(failure->first.id, id))
                failure->smallest = json_incref(smallest);
        }
    }
}

bool failure_list_from_json(struct failure_list *list, const json_t *object, bool has_seeds)
{
    const char *command = json_string_value(json_object_get(object, "command"));

    size_t i;
    json_t *array = json_object_get(object, "failures"), *item;
    json_array_foreach (array, i, item) {
        json_int_t seed;
        int safety;
        const char *invariant, *id, *text, *files = "", *test = "", *mistake = "";
        if (command == NULL ||
            json_unpack(item, "{sI,sb,ss,ss,ss,s?s,s?s,s?s}", "seed", &seed, "safety", &safety,
                        "invariant", &invariant, "id", &id, "failure", &text, "files", &files,
                        "test", &test, "mistake", &mistake) != 0)
            return false;

        struct failed_seed failed = { .seed = (uint64_t)seed,
                                      .end = safety ? PLAN_UNSAFE : PLAN_UNMET,
                                      .kind = failure_find(invariant) };
        snprintf(failed.id.text, sizeof(failed.id.text), "%s", id);
        text_make_printable(failed.id.text);
        snprintf(failed.failure, sizeof(failed.failure), "%s", text);
        snprintf(failed.mistake, sizeof(failed.mistake), "%s", mistake);
        snprintf(failed.files, sizeof(failed.files), "%s", files);
        snprintf(failed.test, sizeof(failed.test), "%s", test);
        add_seed(list, &failed);
    }

    group_seeds(list, list->seeds, list->seed_count);
    read_smallest_plans(list, json_object_get(object, "distinct_failures"));
    if (command != NULL) failure_list_set_command(list, command, has_seeds);
    return json_is_array(array) &&
           race_list_add_json(&list->races, json_object_get(object, "races"));
}

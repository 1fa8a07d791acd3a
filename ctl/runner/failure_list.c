/* ctl/runner/failure_list.c - groups failed seeds, and converts them to YAML and JSON. */
#include "ctl/runner/failure_list.h"

#include "base/control_character.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

struct failed_seed failed_seed_of(uint64_t seed, const struct run_result *result)
{
    struct failed_seed failed = { .seed = seed,
                                  .end = result->end,
                                  .kind = violation_kind(&result->violation),
                                  .id = result->id };
    snprintf(failed.failure, sizeof(failed.failure), "%s",
             violation_describe(&result->violation).text);
    return failed;
}

void failed_seed_describe(struct out *out, const struct failed_seed *failed, bool names_seed)
{
    if (names_seed) out_add(out, "seed %llu: ", U(failed->seed));
    failure_add_label(out, failed->kind, true);
    out_add(out, "%s", failed->failure);
}

void failed_seed_print(const struct failed_seed *failed, struct tap *tap)
{
    char seed[32], label[64] = "";
    bool has_name = !tap->is_brief && !failure_is_found_by_plan(failed->kind);
    snprintf(seed, sizeof(seed), "seed %llu", U(failed->seed));
    failure_add_label(&(struct out){ label, sizeof(label), 0 }, failed->kind, has_name);
    tap_labeled(tap, TAP_RED, seed, "%s%s", label, failed->failure);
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

static int compare_runs(const struct failed_seed *a, const struct failed_seed *b)
{
    if (a->seed == b->seed) return strcmp(a->test, b->test);
    return a->seed < b->seed ? -1 : 1;
}

static int compare_first_seeds(const void *left, const void *right)
{
    const struct distinct_failure *a = left, *b = right;
    return compare_runs(&a->first, &b->first);
}

static struct distinct_failure *find_or_add(struct failure_list *list,
                                            const struct failed_seed *failed)
{
    for (size_t i = 0; i < list->distinct_count; i++)
        if (failure_id_equals(list->distinct[i].first.id, failed->id.text))
            return &list->distinct[i];

    list->distinct =
        xreallocarray(list->distinct, list->distinct_count + 1, sizeof(*list->distinct));
    list->distinct[list->distinct_count] = (struct distinct_failure){ .first = *failed };
    return &list->distinct[list->distinct_count++];
}

static void add_seed(struct failure_list *list, const struct failed_seed *failed)
{
    size_t at = list->seed_count++;
    list->seeds = xreallocarray(list->seeds, list->seed_count, sizeof(*list->seeds));
    for (; at > 0 && compare_runs(&list->seeds[at - 1], failed) > 0; at--)
        list->seeds[at] = list->seeds[at - 1];
    list->seeds[at] = *failed;
}

static void add_distinct(struct failure_list *list, const struct distinct_failure *added)
{
    struct distinct_failure *known = find_or_add(list, &added->first);
    if (known->count == 0 || compare_runs(&added->first, &known->first) < 0) { /* (DF1) */
        known->first = added->first;
        replace_text(&known->command, added->command);
    }

    known->count += added->count;
    qsort(list->distinct, list->distinct_count, sizeof(*list->distinct), compare_first_seeds);
}

void failure_list_add(struct failure_list *list, const struct failed_seed *failed)
{
    add_seed(list, failed);
    add_distinct(list, &(struct distinct_failure){ *failed, .count = 1 });
}

void failure_list_merge(struct failure_list *sum, const struct failure_list *other)
{
    if (sum->command == NULL) replace_text(&sum->command, other->command);
    for (size_t i = 0; i < other->seed_count; i++) add_seed(sum, &other->seeds[i]);
    for (size_t i = 0; i < other->distinct_count; i++) add_distinct(sum, &other->distinct[i]);
}

void failure_list_free(struct failure_list *list)
{
    for (size_t i = 0; i < list->distinct_count; i++) free(list->distinct[i].command);
    free(list->seeds);
    free(list->distinct);
    free(list->command);
    *list = (struct failure_list){ 0 };
}

int failure_list_exit_code(const struct failure_list *list)
{
    int code = EXIT_OK;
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

json_t *json_any_text(const char *text)
{
    json_t *string = json_string(text);
    if (string != NULL) return string;

    char *printable = xstrdup(text);
    text_make_printable(printable);
    string = json_string(printable);
    free(printable);
    return string;
}

void failure_list_to_json(const struct failure_list *list, json_t *object)
{
    json_t *seeds = json_array(), *distinct = json_array();
    for (size_t i = 0; i < list->seed_count; i++) {
        const struct failed_seed *failed = &list->seeds[i];
        json_t *files = failed->files[0] != '\0' ? json_any_text(failed->files) : NULL;
        json_t *test = failed->test[0] != '\0' ? json_any_text(failed->test) : NULL;
        json_array_append_new(
            seeds, json_pack("{sI,sb,ss,ss,so,so*,so*}", "seed", (json_int_t)failed->seed, "safety",
                             failed->end == PLAN_UNSAFE, "invariant", failure_name(failed->kind),
                             "id", failed->id.text, "failure", json_any_text(failed->failure),
                             "files", files, "test", test));
    }

    for (size_t i = 0; i < list->distinct_count; i++) {
        const struct failed_seed *first = &list->distinct[i].first;
        json_array_append_new(distinct, json_pack("{ss,sI,sI,so,so}", "id", first->id.text, "count",
                                                  (json_int_t)list->distinct[i].count, "first_seed",
                                                  (json_int_t)first->seed, "text",
                                                  json_any_text(first->failure), "command",
                                                  json_any_text(list->distinct[i].command)));
    }

    if (list->command != NULL) json_object_set_new(object, "command", json_any_text(list->command));
    json_object_set_new(object, "distinct_failures", distinct);
    json_object_set_new(object, "failures", seeds);
}

bool failure_list_from_json(struct failure_list *list, const json_t *object, bool has_seeds)
{
    const char *command = json_string_value(json_object_get(object, "command"));

    size_t i;
    json_t *array = json_object_get(object, "failures"), *item;
    json_array_foreach (array, i, item) {
        json_int_t seed;
        int safety;
        const char *invariant, *id, *text, *files = "", *test = "";
        if (command == NULL || json_unpack(item, "{sI,sb,ss,ss,ss,s?s,s?s}", "seed", &seed,
                                           "safety", &safety, "invariant", &invariant, "id", &id,
                                           "failure", &text, "files", &files, "test", &test) != 0)
            return false;

        struct failed_seed failed = { .seed = (uint64_t)seed,
                                      .end = safety ? PLAN_UNSAFE : PLAN_UNMET,
                                      .kind = failure_find(invariant) };
        snprintf(failed.id.text, sizeof(failed.id.text), "%s", id);
        text_make_printable(failed.id.text);
        snprintf(failed.failure, sizeof(failed.failure), "%s", text);
        snprintf(failed.files, sizeof(failed.files), "%s", files);
        snprintf(failed.test, sizeof(failed.test), "%s", test);
        failure_list_add(list, &failed);
    }

    if (command != NULL) failure_list_set_command(list, command, has_seeds);
    return json_is_array(array);
}

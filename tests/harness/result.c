/* tests/harness/result.c - reads the file of --json with jansson. */
#include "tests/harness/result.h"

#include "tests/harness/cmocka.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define RESULT_FILE "last-result.json"

static json_t *result; /* NULL until a test asks for it */

void result_start(struct program *program, const char *const *words)
{
    json_decref(result);
    result = NULL;

    /* `words` may point to earlier values of sandbox_path, which another call would replace */
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/" RESULT_FILE, sandbox_root());
    unlink(path);

    const char *all[WORDS_MAX + 1] = { words[0], "--json", path };
    for (size_t i = 1; words[i] != NULL; i++) {
        CHECK(i + 2 < WORDS_MAX);
        all[i + 2] = words[i];
    }
    program_start(program, all);
}

struct output result_run(const char *const *words)
{
    struct program program;
    result_start(&program, words);
    return program_finish(&program);
}

static json_t *load(void)
{
    if (result != NULL) return result;

    char path[PATH_MAX];
    json_error_t error;
    snprintf(path, sizeof(path), "%s/" RESULT_FILE, sandbox_root());
    result = json_load_file(path, 0, &error);
    if (result == NULL) fail_msg("the run has left no result: %s", error.text);
    return result;
}

json_t *result_find(const char *path)
{
    char names[256], *rest = names;
    snprintf(names, sizeof(names), "%s", path);

    json_t *value = load();
    for (const char *name; (name = strsep(&rest, ".")) != NULL;) {
        if (json_is_array(value)) value = json_array_get(value, strtoul(name, NULL, 10));
        else value = json_object_get(value, name);
    }
    return value;
}

static json_t *find_typed(const char *path, json_type type)
{
    json_t *value = result_find(path);
    if (value != NULL && json_typeof(value) == type) return value;

    json_dumpf(load(), stderr, 0);
    fail_msg("the result above lacks '%s', or it has another type", path);
    return NULL;
}

long long result_number(const char *path)
{
    return json_integer_value(find_typed(path, JSON_INTEGER));
}

const char *result_text(const char *path)
{
    return json_string_value(find_typed(path, JSON_STRING));
}

size_t result_length(const char *path)
{
    return json_array_size(find_typed(path, JSON_ARRAY));
}

json_t *result_caveat(const char *id)
{
    static const char *const lists[] = { "warnings", "notes" };
    for (size_t list = 0; list < COUNT(lists); list++) {
        json_t *caveats = find_typed(lists[list], JSON_ARRAY);
        for (size_t i = 0; i < json_array_size(caveats); i++) {
            json_t *caveat = json_array_get(caveats, i);
            if (strcmp(json_string_value(json_object_get(caveat, "id")), id) == 0) return caveat;
        }
    }
    return NULL;
}

void assert_fact(struct fact fact)
{
    if (fact.path == NULL) return;

    if (fact.text != NULL) assert_string_equal(result_text(fact.path), fact.text);
    else assert_int_equal(result_number(fact.path), fact.number);
}

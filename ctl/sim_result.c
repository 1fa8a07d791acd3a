/* ctl/sim_result.c - aggregates results and converts them to YAML and JSON. */
#include "ctl/sim_result.h"

#include "base/text.h"
#include "ctl/options.h"
#include "ctl/subcommands.h"

#include <errno.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

enum { SHOWN_MAX = 10 };

void sim_result_free(struct sim_result *result)
{
    free(result->failures);
    *result = (struct sim_result){ 0 };
}

static int compare_seeds(const void *left, const void *right)
{
    const struct sim_failure *a = left, *b = right;
    return a->seed < b->seed ? -1 : a->seed > b->seed;
}

void sim_result_add_failure(struct sim_result *result, const struct sim_failure *failure)
{
    result->failures =
        xreallocarray(result->failures, result->failure_count + 1, sizeof(*result->failures));
    result->failures[result->failure_count++] = *failure;
    qsort(result->failures, result->failure_count, sizeof(*result->failures), compare_seeds);
}

uint64_t sim_result_total(const struct sim_result *result)
{
    return (result->to - result->from + 1 + result->shards - result->shard) / result->shards;
}

int sim_result_exit_code(const struct sim_result *result)
{
    int code = EXIT_OK;
    for (size_t i = 0; i < result->failure_count; i++)
        code = MAX_OF(code, interpreter_exit_code(result->failures[i].end));
    return code;
}

/* ---- printing ---- */

static void print_totals(const struct sim_result *result, bool is_brief, struct tap *tap)
{
    char text[1200];
    bool is_terminal = tap_is_terminal(tap); /* programs rely on the complete output */
    if (is_brief && is_terminal && result->failure_count > 0) {
        run_summary_comment_unchecked(result->coverage, tap);
        return;
    }
    tap_yaml_begin(tap);
    for (size_t i = 0; i < MIN_OF(result->failure_count, (size_t)SHOWN_MAX); i++) {
        const struct sim_failure *failure = &result->failures[i];
        struct out out = { text, sizeof(text), 0 };
        out_add(&out, "seed %llu: ", U(failure->seed));
        failure_add_label(&out, failure->kind, !is_terminal);
        out_add(&out, "%s", failure->failure);
        tap_yaml_text(tap, i == 0 ? "failure" : "also", text);
    }
    if (result->bug[0] != '\0') tap_yaml_text(tap, "bug", result->bug);
    tap_yaml_number(tap, "seeds", result->seeds);
    tap_yaml_number(tap, "failed", result->failure_count);
    run_summary_unchecked(result->coverage, tap);
    snprintf(text, sizeof(text), "%016llx", U(result->hash));
    tap_yaml_text(tap, "hash", text);
    double virtual_s = (double)result->counts[COUNT_VIRTUAL_MS] / 1000;
    double per_s = (double)result->seeds / result->seconds;
    snprintf(text, sizeof(text), "%.1f s, %.*f seeds/s, %.0f times real time", result->seconds,
             per_s < 10, per_s, virtual_s / result->seconds);
    if (result->seconds > 0) tap_yaml_text(tap, "speed", text);
    if (is_terminal && result->failure_count == 0)
        run_summary_main_counts(result->counts, result->coverage, tap);
    else if (!is_terminal) {
        run_summary_counts(result->counts, result->coverage, tap);
        for (uint32_t i = RUN_COUNT_COUNT; i < COUNT_PRINTED; i++)
            if (run_summary_shows(i, result->counts[i]))
                tap_yaml_number(tap, count_label(i), result->counts[i]);
    }
    tap_yaml_end(tap);
}

/* ---- JSON ---- */

static json_t *pack_failures(const struct sim_result *result)
{
    json_t *array = json_array();
    for (size_t i = 0; i < result->failure_count; i++) {
        const struct sim_failure *failure = &result->failures[i];
        json_array_append_new(array,
                              json_pack("{sI,sb,ss,ss}", "seed", (json_int_t)failure->seed,
                                        "safety", failure->end == PLAN_UNSAFE, "invariant",
                                        failure_name(failure->kind), "failure", failure->failure));
    }
    return array;
}

err_t sim_result_write(const struct sim_result *result, const char *path)
{
    char hash[24];
    json_t *counts = json_object();
    for (uint32_t i = 0; i < COUNT_PRINTED; i++)
        json_object_set_new(counts, count_label(i),
                            run_summary_knows(i, result->coverage)
                                ? json_integer((json_int_t)result->counts[i])
                                : json_null());
    snprintf(hash, sizeof(hash), "%016llx", U(result->hash));
    json_t *object = json_pack(
        "{sI,sI,si,si,ss,ss,sI,ss,sf,so,so}", "from", (json_int_t)result->from, "to",
        (json_int_t)result->to, "shard", (int)result->shard, "shards", (int)result->shards, "bug",
        result->bug, "plan", result->plan, "seeds", (json_int_t)result->seeds, "hash", hash,
        "seconds", result->seconds, "failures", pack_failures(result), "counts", counts);
    CHECK_ALLOCATED(object);
    coverage_to_json(result->coverage, object);
    char *text = json_dumps(object, JSON_COMPACT), *line;
    CHECK(asprintf(&line, "%s\n", text) >= 0);
    err_t err = output_write("--json", path, line);
    free(line);
    free(text);
    json_decref(object);
    return err;
}

static bool unpack_failures(struct sim_result *result, json_t *array)
{
    size_t i;
    json_t *object;
    json_array_foreach (array, i, object) {
        struct sim_failure failure = { 0 };
        json_int_t seed;
        int safety;
        const char *invariant, *text;
        if (json_unpack(object, "{sI,sb,ss,ss}", "seed", &seed, "safety", &safety, "invariant",
                        &invariant, "failure", &text) != 0)
            return false;
        failure.seed = (uint64_t)seed;
        failure.end = safety ? PLAN_UNSAFE : PLAN_UNMET;
        failure.kind = failure_find(invariant);
        snprintf(failure.failure, sizeof(failure.failure), "%s", text);
        sim_result_add_failure(result, &failure);
    }
    return json_is_array(array);
}

static bool unpack(struct sim_result *result, json_t *object)
{
    json_int_t from, to, seeds;
    int shard, shards;
    const char *bug, *plan, *hash;
    json_t *failures, *counts;
    if (json_unpack(object, "{sI,sI,si,si,ss,ss,sI,ss,sF,so,so}", "from", &from, "to", &to, "shard",
                    &shard, "shards", &shards, "bug", &bug, "plan", &plan, "seeds", &seeds, "hash",
                    &hash, "seconds", &result->seconds, "failures", &failures, "counts",
                    &counts) != 0)
        return false;
    if (shard < 1 || shards < shard || from < 0 || to < from || seeds < 0) return false;
    result->from = (uint64_t)from;
    result->to = (uint64_t)to;
    result->shard = (uint32_t)shard;
    result->shards = (uint32_t)shards;
    result->seeds = (uint64_t)seeds;
    result->coverage = coverage_from_json(object);
    result->hash = strtoull(hash, NULL, 16);
    snprintf(result->bug, sizeof(result->bug), "%s", bug);
    snprintf(result->plan, sizeof(result->plan), "%s", plan);
    for (uint32_t i = 0; i < COUNT_PRINTED; i++)
        result->counts[i] = (uint64_t)json_integer_value(json_object_get(counts, count_label(i)));
    return unpack_failures(result, failures);
}

err_t sim_result_read(struct sim_result *result, const char *path)
{
    json_error_t error;
    json_t *object = json_load_file(path, 0, &error);
    *result = (struct sim_result){ 0 };
    if (object == NULL && error.line < 0) return err_set(ERR_INPUT, "%s", error.text);
    if (object == NULL) return err_set(ERR_INPUT, "%s:%d: %s", path, error.line, error.text);
    bool is_valid = unpack(result, object);
    json_decref(object);
    if (is_valid) return ERR_OK;
    sim_result_free(result);
    return err_set(ERR_INPUT, "%s: not a result of `ringside sim --seeds A..B --json FILE`", path);
}

err_t sim_result_add_shard(struct sim_result *sum, const struct sim_result *shard, bool *seen)
{
    if (shard->from != sum->from || shard->to != sum->to || shard->shards != sum->shards ||
        strcmp(shard->bug, sum->bug) != 0)
        return err_set(
            ERR_INPUT,
            "seeds %llu..%llu in %u shards%s%s, but the first file has %llu..%llu in %u%s%s",
            U(shard->from), U(shard->to), shard->shards, shard->bug[0] != '\0' ? " with " : "",
            shard->bug, U(sum->from), U(sum->to), sum->shards, sum->bug[0] != '\0' ? " with " : "",
            sum->bug);
    if (strcmp(shard->plan, sum->plan) != 0)
        return err_set(ERR_INPUT, "its seeds ran a different plan than the first file's");
    if (seen[shard->shard])
        return err_set(ERR_INPUT, "shard %u of %u occurs twice", shard->shard, shard->shards);
    seen[shard->shard] = true;
    sum->seeds += shard->seeds;
    sum->hash += shard->hash;
    coverage_merge(&sum->coverage, shard->coverage);
    sum->seconds = MAX_OF(sum->seconds, shard->seconds);
    for (uint32_t i = 0; i < COUNT_PRINTED; i++) sum->counts[i] += shard->counts[i];
    for (size_t i = 0; i < shard->failure_count; i++)
        sim_result_add_failure(sum, &shard->failures[i]);
    return ERR_OK;
}

void sim_result_print(const struct sim_result *result, const char *title, bool is_brief,
                      struct tap *tap)
{
    bool passed = result->failure_count == 0;
    char count[40] = "";
    if (passed && result->seeds < sim_result_total(result))
        snprintf(count, sizeof(count), "%llu of the ", U(result->seeds));
    tap_point(tap, passed, "%s, %sseeds %llu..%llu", title, count, U(result->from), U(result->to));
    print_totals(result, is_brief, tap);
}

void sim_result_print_early_stop(const struct sim_result *result, bool stops_at_failure,
                                 struct tap *tap)
{
    uint64_t total = sim_result_total(result);
    bool has_failed = stops_at_failure && result->failure_count > 0;
    if (has_failed && tap_is_terminal(tap))
        tap_comment(tap, "seed %llu failed%s", U(result->failures[0].seed),
                    result->seeds < total ? "; --all also runs the remaining seeds" : "");
    else if (result->seeds < total)
        tap_comment(tap, "stopped early, after %llu of %llu seeds: %s", U(result->seeds), U(total),
                    has_failed ? "a seed failed (--all continues)" : "the --for limit was reached");
}

/* ---- merging ---- */

static err_t add_file(struct sim_result *sum, bool **seen, const char *path)
{
    struct sim_result shard;
    err_t err = sim_result_read(&shard, path);
    if (err != ERR_OK) return err;
    if (*seen == NULL) {
        *sum = (struct sim_result){ .from = shard.from, .to = shard.to, .shards = shard.shards };
        sum->shard = 1;
        memcpy(sum->bug, shard.bug, sizeof(sum->bug));
        memcpy(sum->plan, shard.plan, sizeof(sum->plan));
        *seen = xcalloc(shard.shards + 1u, sizeof(**seen));
    }
    err = sim_result_add_shard(sum, &shard, *seen);
    if (err != ERR_OK) err_prefix(err, "%s", path);
    sim_result_free(&shard);
    return err;
}

bool sim_merge_results(char **paths, size_t count, const char *json_path, struct tap *tap,
                       int *code)
{
    struct sim_result sum = { 0 };
    bool *seen = NULL;
    err_t err = ERR_OK;
    for (size_t i = 0; err == ERR_OK && i < count; i++) err = add_file(&sum, &seen, paths[i]);
    for (uint32_t shard = 1; err == ERR_OK && shard <= sum.shards; shard++)
        if (!seen[shard]) err = err_set(ERR_INPUT, "shard %u of %u is missing", shard, sum.shards);
    if (err == ERR_OK && sum.seeds == 0) err = err_set(ERR_INPUT, "no seed was run");
    *code = err == ERR_OK ? sim_result_exit_code(&sum) : EXIT_INPUT;
    if (err == ERR_OK) {
        char title[32];
        snprintf(title, sizeof(title), "%u shards", sum.shards);
        sum.shards = 1;
        sim_result_print(&sum, title, false, tap);
        run_summary_comment_gaps(sum.coverage.disk_gaps, tap);
        if (json_path != NULL) err = sim_result_write(&sum, json_path);
        if (err != ERR_OK) *code = MAX_OF(*code, EXIT_INPUT);
    }
    free(seen);
    sim_result_free(&sum);
    return err == ERR_OK;
}

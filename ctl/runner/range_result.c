/* ctl/runner/range_result.c - aggregates results and converts them to YAML and JSON. */
#include "ctl/runner/range_result.h"

#include "base/text.h"
#include "ctl/options/options.h"
#include "ctl/runner/result_print.h"
#include "ctl/subcommands.h"

#include <errno.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

void seed_tally_add(struct seed_tally *sum, struct seed_tally other)
{
    if (other.count == 0) return;

    if (sum->count == 0 || other.first_seed < sum->first_seed) sum->first_seed = other.first_seed;
    sum->count += other.count;
}

void sim_result_free(struct sim_result *result)
{
    failure_list_free(&result->failures);
    *result = (struct sim_result){ 0 };
}

uint64_t sim_result_total(const struct sim_result *result)
{
    return (result->to - result->from + 1 + result->shards - result->shard) / result->shards;
}

/* ---- printing ---- */

static void print_speed(const struct sim_result *result, struct tap *tap)
{
    if (result->is_real_time) {
        tap_yaml_text(tap, "reproducible", "no: a seed fixes the plan, but not the timing");
        tap_yaml_number(tap, "duration_ms", (uint64_t)(result->seconds * 1000));
        return;
    }

    char text[128];
    snprintf(text, sizeof(text), "%016llx", U(result->hash));
    tap_yaml_text(tap, "hash", text);
    double virtual_s = (double)result->counts[COUNT_VIRTUAL_MS] / 1000;
    double per_s = (double)MAX_OF(result->runs, result->seeds) / result->seconds;
    const char *unit = result->tests > 1 ? "runs" : "seeds";
    snprintf(text, sizeof(text), "%.1f s, %.*f %s/s, %.0f times real time", result->seconds,
             per_s < 10, per_s, unit, virtual_s / result->seconds);
    if (result->seconds > 0) tap_yaml_text(tap, "speed", text);
}

static void print_totals(const struct sim_result *result, bool is_brief, struct tap *tap)
{
    bool is_terminal = tap_is_terminal(tap); /* programs rely on the complete output */
    if (is_brief && is_terminal && result->failures.seed_count > 0) {
        run_summary_comment_unchecked(result->coverage, tap);
        return;
    }
    tap_yaml_begin(tap);
    failure_list_print(&result->failures, tap);
    if (result->bug[0] != '\0') tap_yaml_text(tap, "bug", result->bug);
    tap_yaml_number(tap, "seeds", result->seeds);
    if (result->tests > 0) tap_yaml_number(tap, "runs", result->runs);
    if (result->skipped > 0) tap_yaml_number(tap, "skipped", result->skipped);
    tap_yaml_number(tap, "failed", result->failures.seed_count);
    run_summary_unchecked(result->coverage, tap);
    print_speed(result, tap);
    sim_times_print(&result->times, tap);
    if (result->tests > 0) /* the other counts are unknown */
        tap_yaml_number(tap, count_label(COUNT_VIRTUAL_MS), result->counts[COUNT_VIRTUAL_MS]);
    else if (is_terminal && result->failures.seed_count == 0)
        run_summary_main_counts(result->counts, result->coverage, tap);
    else if (!is_terminal) {
        run_summary_counts(result->counts, result->coverage, tap);
        if (!result->is_real_time) run_summary_sim_counts(result->counts, tap);
    }
    tap_yaml_end(tap);
}

/* ---- JSON ---- */

static json_t *pack_ignored(const struct ignore_list *list)
{
    json_t *array = json_array();
    for (size_t i = 0; i < list->count; i++) {
        const struct ignored *item = &list->items[i];
        json_array_append_new(array, json_pack("{ss,sI,sI}", "name", item->name.text, "count",
                                               (json_int_t)item->runs, "ended_early",
                                               (json_int_t)item->ended_early));
    }
    return array;
}

static bool knows_count(const struct sim_result *result, uint32_t count)
{
    bool is_only_simulated = count >= RUN_COUNT_COUNT;
    if (result->is_real_time && is_only_simulated) return false;
    return result->tests > 0 ? count == COUNT_VIRTUAL_MS
                             : run_summary_knows(count, result->coverage);
}

static void pack_tally(json_t *object, const char *name, struct seed_tally tally)
{
    if (tally.count == 0) return;
    json_object_set_new(object, name,
                        json_pack("{sI,sI}", "count", (json_int_t)tally.count, "first_seed",
                                  (json_int_t)tally.first_seed));
}

err_t sim_result_write(const struct sim_result *result, const char *path)
{
    char hash[24];
    json_t *counts = json_object();
    for (uint32_t i = 0; i < COUNT_PRINTED; i++)
        json_object_set_new(counts, count_label(i),
                            knows_count(result, i) ? json_integer((json_int_t)result->counts[i])
                                                   : json_null());
    snprintf(hash, sizeof(hash), "%016llx", U(result->hash));
    json_t *object = json_pack(
        "{sI,sI,si,si,ss,ss,sI,ss,sf,so,so}", "from", (json_int_t)result->from, "to",
        (json_int_t)result->to, "shard", (int)result->shard, "shards", (int)result->shards, "bug",
        result->bug, "plan", result->plan, "seeds", (json_int_t)result->seeds, "hash", hash,
        "seconds", result->seconds, "ignored", pack_ignored(&result->ignored), "counts", counts);
    CHECK_ALLOCATED(object);
    json_object_set_new(object, "program", json_integer(result->program));
    pack_tally(object, "unrecovered", result->unrecovered);
    pack_tally(object, "incomplete", result->incomplete);
    pack_tally(object, "inconclusive", result->inconclusive);
    if (result->is_real_time) json_object_set_new(object, "real_time", json_true());
    if (result->tests > 0)
        json_object_update_new(object, json_pack("{sI,sI,sI}", "tests", (json_int_t)result->tests,
                                                 "runs", (json_int_t)result->runs, "skipped",
                                                 (json_int_t)result->skipped));
    failure_list_to_json(&result->failures, object);
    sim_times_to_json(&result->times, object);
    coverage_to_json(result->coverage, object);
    char *text = json_dumps(object, JSON_COMPACT), *line;
    CHECK(asprintf(&line, "%s\n", text) >= 0);
    err_t err = output_write("--json", path, line);
    free(line);
    free(text);
    json_decref(object);
    return err;
}

static bool unpack_ignored(struct ignore_list *list, const json_t *array)
{
    size_t i;
    json_t *object;
    json_array_foreach (array, i, object) {
        const char *name;
        json_int_t runs, ended_early;
        if (json_unpack(object, "{ss,sI,sI}", "name", &name, "count", &runs, "ended_early",
                        &ended_early) != 0)
            return false;

        struct ignored *item = ignore_list_add(list, name);
        if (item == NULL || failure_id_check(name) != ERR_OK) return false;
        item->runs = (uint64_t)runs;
        item->ended_early = (uint64_t)ended_early;
    }
    return true;
}

static struct seed_tally unpack_tally(const json_t *object)
{
    return (
        struct seed_tally){ (uint64_t)json_integer_value(json_object_get(object, "count")),
                            (uint64_t)json_integer_value(json_object_get(object, "first_seed")) };
}

static bool unpack(struct sim_result *result, json_t *object)
{
    json_int_t from, to, seeds;
    int shard, shards;
    const char *bug, *plan, *hash;
    json_t *counts;
    if (json_unpack(object, "{sI,sI,si,si,ss,ss,sI,ss,sF,so}", "from", &from, "to", &to, "shard",
                    &shard, "shards", &shards, "bug", &bug, "plan", &plan, "seeds", &seeds, "hash",
                    &hash, "seconds", &result->seconds, "counts", &counts) != 0)
        return false;
    if (shard < 1 || shards < shard || from < 0 || to < from || seeds < 0) return false;
    result->from = (uint64_t)from;
    result->to = (uint64_t)to;
    result->shard = (uint32_t)shard;
    result->shards = (uint32_t)shards;
    result->seeds = (uint64_t)seeds;
    result->tests = (uint64_t)json_integer_value(json_object_get(object, "tests"));
    result->runs = (uint64_t)json_integer_value(json_object_get(object, "runs"));
    result->skipped = (uint64_t)json_integer_value(json_object_get(object, "skipped"));
    result->coverage = coverage_from_json(object);
    result->unrecovered = unpack_tally(json_object_get(object, "unrecovered"));
    result->incomplete = unpack_tally(json_object_get(object, "incomplete"));
    result->inconclusive = unpack_tally(json_object_get(object, "inconclusive"));
    result->is_real_time = json_is_true(json_object_get(object, "real_time"));
    result->program = (uint32_t)json_integer_value(json_object_get(object, "program"));
    result->hash = strtoull(hash, NULL, 16);
    snprintf(result->bug, sizeof(result->bug), "%s", bug);
    snprintf(result->plan, sizeof(result->plan), "%s", plan);
    for (uint32_t i = 0; i < COUNT_PRINTED; i++)
        result->counts[i] = (uint64_t)json_integer_value(json_object_get(counts, count_label(i)));
    return unpack_ignored(&result->ignored, json_object_get(object, "ignored")) &&
           sim_times_from_json(&result->times, object) &&
           failure_list_from_json(&result->failures, object);
}

static err_t read_result(struct sim_result *result, const char *path)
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

static err_t add_shard(struct sim_result *sum, const struct sim_result *shard, bool *seen)
{
    if (shard->from != sum->from || shard->to != sum->to || shard->shards != sum->shards ||
        strcmp(shard->bug, sum->bug) != 0)
        return err_set(
            ERR_INPUT,
            "seeds %llu..%llu in %u shards%s%s, but the first file has %llu..%llu in %u%s%s",
            U(shard->from), U(shard->to), shard->shards, shard->bug[0] != '\0' ? " with " : "",
            shard->bug, U(sum->from), U(sum->to), sum->shards, sum->bug[0] != '\0' ? " with " : "",
            sum->bug);
    if (shard->is_real_time != sum->is_real_time)
        return err_set(ERR_INPUT, "results of `run` and `sim` cannot be merged");
    if (strcmp(shard->plan, sum->plan) != 0)
        return err_set(ERR_INPUT, "its seeds ran %s than the first file's",
                       shard->tests > 0 ? "other tests" : "a different plan");
    if (!ignore_list_has_same_names(&shard->ignored, &sum->ignored))
        return err_set(ERR_INPUT,
                       "its seeds ran with other --ignore options than the first file's");
    if (seen[shard->shard])
        return err_set(ERR_INPUT, "shard %u of %u occurs twice", shard->shard, shard->shards);
    seen[shard->shard] = true;

    /* This is no error, because one program can have another path on each machine. */
    if (sum->program == 0) sum->program = shard->program;
    sum->mixes_programs |= shard->program != 0 && shard->program != sum->program;

    sum->seeds += shard->seeds;
    sum->tests = shard->tests;
    sum->runs += shard->runs;
    sum->skipped += shard->skipped;
    sum->hash += shard->hash;
    coverage_merge(&sum->coverage, shard->coverage);
    sum->seconds = MAX_OF(sum->seconds, shard->seconds);
    for (uint32_t i = 0; i < COUNT_PRINTED; i++) sum->counts[i] += shard->counts[i];
    seed_tally_add(&sum->unrecovered, shard->unrecovered);
    seed_tally_add(&sum->incomplete, shard->incomplete);
    seed_tally_add(&sum->inconclusive, shard->inconclusive);
    ignore_list_merge(&sum->ignored, &shard->ignored);
    sim_times_merge(&sum->times, &shard->times);
    failure_list_merge(&sum->failures, &shard->failures);
    return ERR_OK;
}

void sim_result_print(const struct sim_result *result, const char *title, bool is_brief,
                      struct tap *tap)
{
    bool passed = result->failures.seed_count == 0;
    char count[40] = "";
    uint64_t judged = result->seeds - result->inconclusive.count;
    if (passed && judged < sim_result_total(result))
        snprintf(count, sizeof(count), "%llu of the ", U(judged));
    tap_point(tap, passed, "%s, %sseeds %llu..%llu", title, count, U(result->from), U(result->to));
    print_totals(result, is_brief, tap);
    if (result->unrecovered.count > 0)
        tap_comment(tap,
                    "warning: no operation has succeeded since all peers came back, in %llu of "
                    "%llu runs (first seed: %llu)",
                    U(result->unrecovered.count), U(result->seeds),
                    U(result->unrecovered.first_seed));
    if (result->incomplete.count > 0)
        tap_comment(tap,
                    "the safety checker missed events in %llu of %llu runs (first seed: %llu); the "
                    "verdict does not cover those events",
                    U(result->incomplete.count), U(result->seeds),
                    U(result->incomplete.first_seed));
    if (result->inconclusive.count > 0)
        tap_comment(tap,
                    "inconclusive: in %llu of %llu runs, a step failed while the machine was too "
                    "busy (first seed: %llu); try fewer --jobs",
                    U(result->inconclusive.count), U(result->seeds),
                    U(result->inconclusive.first_seed));
    result_print_ignored(&result->ignored, MAX_OF(result->runs, result->seeds), tap);
}

void sim_result_print_early_stop(const struct sim_result *result, bool stops_at_failure,
                                 struct tap *tap)
{
    uint64_t total = sim_result_total(result);
    bool has_failed = stops_at_failure && result->failures.seed_count > 0;
    if (has_failed && tap_is_terminal(tap))
        tap_comment(tap, "seed %llu failed%s", U(result->failures.seeds[0].seed),
                    result->seeds < total ? "; --all also runs the remaining seeds" : "");
    else if (result->seeds < total)
        tap_comment(tap, "stopped early, after %llu of %llu seeds: %s", U(result->seeds), U(total),
                    has_failed ? "a seed failed (--all continues)" : "the --for limit was reached");
}

/* ---- merging ---- */

static err_t add_file(struct sim_result *sum, bool **seen, const char *path)
{
    struct sim_result shard;
    err_t err = read_result(&shard, path);
    if (err != ERR_OK) return err;
    if (*seen == NULL) {
        *sum = (struct sim_result){ .from = shard.from, .to = shard.to, .shards = shard.shards };
        sum->shard = 1;
        sum->is_real_time = shard.is_real_time;
        memcpy(sum->bug, shard.bug, sizeof(sum->bug));
        memcpy(sum->plan, shard.plan, sizeof(sum->plan));
        for (size_t i = 0; i < shard.ignored.count; i++)
            ignore_list_add(&sum->ignored, shard.ignored.items[i].name.text);
        *seen = xcalloc(shard.shards + 1u, sizeof(**seen));
    }
    err = add_shard(sum, &shard, *seen);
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
    if (err == ERR_OK && sum.seeds + sum.failures.seed_count == 0)
        err = err_set(ERR_INPUT, "no seed was run");
    *code = err == ERR_OK ? failure_list_exit_code(&sum.failures) : EXIT_INPUT;
    if (err == ERR_OK) {
        char title[32];
        snprintf(title, sizeof(title), "%u shards", sum.shards);
        sum.shards = 1;
        sim_result_print(&sum, title, false, tap);
        if (sum.mixes_programs)
            tap_comment(tap, "warning: the shards differ in --node, --server, --go or --course");
        run_summary_comment_gaps(sum.coverage.disk_gaps, tap);
        if (json_path != NULL) err = sim_result_write(&sum, json_path);
        if (err != ERR_OK) *code = MAX_OF(*code, EXIT_INPUT);
    }
    free(seen);
    sim_result_free(&sum);
    return err == ERR_OK;
}

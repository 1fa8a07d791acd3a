/* ctl/runner/merge.c - checks each shard against the sum so far, and adds it. */
#include "ctl/runner/merge.h"

#include "base/memory_check.h"
#include "ctl/runner/summary_json.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

/* ---- one shard ---- */

static void add_range(struct out *out, const struct summary *summary)
{
    if (summary->has_seeds) out_add(out, "seeds %llu..%llu", U(summary->from), U(summary->to));
    else out_add(out, "plans");
    out_add(out, " in %u shards", summary->shards);
    if (summary->bug[0] != '\0') out_add(out, " with %s", summary->bug);
}

static err_t check_shard(const struct summary *first, const struct summary *shard)
{
    bool has_same_seeds = shard->has_seeds == first->has_seeds && shard->from == first->from &&
                          shard->to == first->to && shard->shards == first->shards;
    if (!has_same_seeds || strcmp(shard->bug, first->bug) != 0) {
        char text[512];
        struct out out = { text, sizeof(text), 0 };
        add_range(&out, shard);
        out_add(&out, ", but the first file has ");
        add_range(&out, first);
        return err_set(ERR_INPUT, "%s", text);
    }

    if (shard->is_real_time != first->is_real_time)
        return err_set(ERR_INPUT, "results of `run` and `sim` cannot be merged");
    if (strcmp(shard->plan, first->plan) != 0 || shard->test_count != first->test_count)
        return err_set(ERR_INPUT, "its seeds ran %s than the first file's",
                       shard->is_foreign ? "other tests" : "a different plan");
    if (!ignore_list_has_same_names(&summary_test(shard, 0)->ignored,
                                    &summary_test(first, 0)->ignored))
        return err_set(ERR_INPUT,
                       "its seeds ran with other --ignore options than the first file's");

    bool are_known =
        fingerprint_is_known(&first->fingerprint) && fingerprint_is_known(&shard->fingerprint);
    /* a sum must not mix the results of different code (MG1) */
    return are_known ? fingerprint_check(&first->fingerprint, &shard->fingerprint) : ERR_OK;
}

/* Add a caveat about the whole campaign. */
static void add_caveat(struct summary *summary, enum caveat_kind kind, const char *text)
{
    struct caveat caveat = caveat_make(kind, NULL, text);
    for (size_t i = 0; i < summary->test_count; i++)
        caveat_list_add(&summary_test(summary, i)->caveats, &caveat);
}

static void add_shard(struct summary *sum, struct summary *shard)
{
    if (!fingerprint_is_known(&sum->fingerprint)) {
        sum->fingerprint = shard->fingerprint;
        shard->fingerprint = (struct fingerprint){ 0 };
    }

    /* This is no error, because one program can have another path on each machine. */
    if (sum->program == 0) sum->program = shard->program;
    if (shard->program != 0 && shard->program != sum->program)
        add_caveat(sum, CAVEAT_OTHER_COMMAND, NULL);

    sum->started_s = MIN_OF(sum->started_s, shard->started_s);
    sum->ended_s = MAX_OF(sum->ended_s, shard->ended_s);
    sum->is_strict |= shard->is_strict;
    sum->stop = MAX_OF(sum->stop, shard->stop);
    sum->seconds = MAX_OF(sum->seconds, shard->seconds);
    for (size_t i = 0; i < sum->test_count; i++)
        totals_add(summary_test(sum, i), summary_test(shard, i));
}

/* This may move members out of `shard`. */
static err_t merge_shard(struct merge *merge, struct summary *shard)
{
    if (merge->states == NULL) {
        merge->shards = shard->shards;
        merge->states = xcalloc(merge->shards + 1u, sizeof(*merge->states));
    } else if (check_shard(&merge->sum, shard) != ERR_OK) {
        return ERR_INPUT;
    }

    if (merge->states[shard->shard] != SHARD_MISSING)
        return err_set(ERR_INPUT, "shard %u of %u occurs twice", shard->shard, merge->shards);
    merge->states[shard->shard] = stop_rows[shard->stop].is_abrupt ? SHARD_UNFINISHED : SHARD_DONE;
    if (!fingerprint_is_known(&shard->fingerprint)) add_caveat(shard, CAVEAT_NO_FINGERPRINT, NULL);

    if (merge->count++ > 0) {
        add_shard(&merge->sum, shard);
    } else {
        merge->sum = *shard;
        *shard = (struct summary){ 0 };
    }
    return ERR_OK;
}

/* ---- gaps (MG2) ---- */

struct list_syntax {
    const char *separator, *open, *through, *close;
};
static const struct list_syntax slurm_syntax = { ",", "", "-", "" };   /* 2,4-6 */
static const struct list_syntax bash_syntax = { " ", "{", "..", "}" }; /* 2 {4..6} */

/* Return the shards that must run again, or "". The caller frees the text. */
static char *list_gaps(const struct merge *merge, const struct list_syntax *syntax)
{
    char *text;
    size_t bytes;
    FILE *file = open_memstream(&text, &bytes);
    CHECK_ALLOCATED(file);

    for (uint32_t last = 1; last <= merge->shards; last++) {
        uint32_t first = last;
        if (merge->states[first] == SHARD_DONE) continue;
        while (last < merge->shards && merge->states[last + 1] != SHARD_DONE) last++;

        if (ftell(file) > 0) fputs(syntax->separator, file);
        if (first == last) fprintf(file, "%u", first);
        else fprintf(file, "%s%u%s%u%s", syntax->open, first, syntax->through, last, syntax->close);
    }
    CHECK_ALLOCATING(fclose(file) == 0);
    return text;
}

static void add_missing_shards(struct merge *merge)
{
    struct summary *sum = &merge->sum;
    for (size_t i = 0; i < sum->test_count; i++)
        summary_test(sum, i)->planned = sum->has_seeds ? sum->to - sum->from + 1 : 1;

    uint32_t first = 1, others = merge->shards - merge->count - 1;
    while (merge->states[first] != SHARD_MISSING) first++;

    struct out out = { merge->error, sizeof(merge->error), strlen(merge->error) };
    out_add(&out, "%sshard %u of %u is missing", out.length > 0 ? "; " : "", first, merge->shards);
    if (others > 0) out_add(&out, ", and %u more", others);
}

/* ---- all shards ---- */

static void complete_sum(struct merge *merge)
{
    struct summary *sum = &merge->sum;
    if (merge->count < merge->shards) add_missing_shards(merge);
    if (merge->error[0] != '\0') sum->stop = MAX_OF(sum->stop, STOP_MISSING_SHARD);
    sum->missing_shards = list_gaps(merge, &slurm_syntax);
    sum->shard = sum->shards = 1;
    sum->is_merged = true;

    /* only now is it known whether a line has had an effect in any seed */
    for (size_t index = 0; index < sum->test_count; index++) {
        struct totals *test = summary_test(sum, index);
        test->is_partial = merge->count < merge->shards;
        totals_update_caveats(test);
    }

    const char *path = fingerprint_find_change(&sum->fingerprint);
    if (path == NULL) return;

    char text[CAVEAT_TEXT_SIZE];
    snprintf(text, sizeof(text), "%.256s has changed since the shards ran; run them again", path);
    add_caveat(sum, CAVEAT_CHANGED_FILES, text);
}

err_t merge_files(struct merge *merge, char *const *paths, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct summary shard = { 0 };
        err_t err = ERR_OK;
        if (summary_read(paths[i], &shard) == ERR_OK) err = merge_shard(merge, &shard);
        else if (merge->error[0] == '\0')
            snprintf(merge->error, sizeof(merge->error), "%.900s", err_context());

        summary_free(&shard);
        if (err != ERR_OK) return err_prefix(err, "%s", paths[i]);
    }
    if (merge->states == NULL) return err_set(ERR_INPUT, "%s", merge->error);

    complete_sum(merge);
    return ERR_OK;
}

enum { DATE_SIZE = 32 };

static const char *format_date(uint64_t epoch_s, char text[DATE_SIZE])
{
    struct tm date;
    time_t time = (time_t)epoch_s;
    bool is_valid =
        localtime_r(&time, &date) != NULL && strftime(text, DATE_SIZE, "%F %R", &date) > 0;
    return is_valid ? text : "?";
}

void merge_print_remarks(const struct merge *merge, struct tap *tap)
{
    const struct summary *sum = &merge->sum;
    char start[DATE_SIZE], end[DATE_SIZE];
    if (sum->started_s != 0)
        tap_comment(tap, "the shards ran from %s to %s", format_date(sum->started_s, start),
                    format_date(sum->ended_s, end));
    if (sum->missing_shards[0] == '\0' || merge->shards == 1) return;

    char *words = list_gaps(merge, &bash_syntax);
    tap_command(tap, "to fill the gaps with Slurm", "--array=%s", sum->missing_shards);
    tap_command(tap, "with GNU parallel", "::: %s", words);
    free(words);
}

void merge_free(struct merge *merge)
{
    summary_free(&merge->sum);
    free(merge->states);
}

/* ctl/options/range_options.c - parses a range of seeds and its shard. */
#include "ctl/options/range_options.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* Parse the number at the start of `text` and set *rest to what follows it. */
static bool parse_leading_number(const char *text, uint64_t *number, const char **rest)
{
    char *end;
    errno = 0;
    *number = strtoull(text, &end, 10);
    *rest = end;
    return end != text && errno == 0 && text[0] >= '0' && text[0] <= '9';
}

static err_t parse_seeds(const char *text, void *context)
{
    struct sim_options *options = context;
    struct sim_range *range = &options->range;
    const char *rest;
    bool is_valid = parse_leading_number(text, &range->from, &rest);
    range->to = range->from;
    if (is_valid && strncmp(rest, "..", 2) == 0)
        is_valid = parse_leading_number(rest + 2, &range->to, &rest);
    options->has_seeds = true;
    /* larger numbers do not fit in a JSON integer */
    if (is_valid && *rest == '\0' && range->to <= INT64_MAX && range->from <= range->to)
        return ERR_OK;
    return err_set(ERR_INPUT, "invalid --seeds '%.64s' (expected a range such as 1..1000)", text);
}

/* ---- shards ---- */

static bool read_environment(const char *name, uint64_t *number)
{
    const char *text = getenv(name), *rest;
    return text != NULL && parse_leading_number(text, number, &rest) && *rest == '\0';
}

/* Return this task's index in a Slurm or Kubernetes array job, starting at 1, or 0 if this is not
 * an array job. */
static uint64_t array_job_index(void)
{
    uint64_t index, first, step = 1;
    if (read_environment("SLURM_ARRAY_TASK_ID", &index)) {
        if (!read_environment("SLURM_ARRAY_TASK_MIN", &first)) first = 1;
        if (!read_environment("SLURM_ARRAY_TASK_STEP", &step) || step == 0) step = 1;
        return index >= first ? (index - first) / step + 1 : 0;
    }
    return read_environment("JOB_COMPLETION_INDEX", &index) ? index + 1 : 0;
}

static err_t find_shard(struct sim_options *options)
{
    struct sim_range *range = &options->range;
    const char *text = options->shard, *rest = text;
    uint64_t index = array_job_index(), shards = 1;
    if (text == NULL) {
        if (index == 0 || !options->has_seeds) return ERR_OK;
        if (!read_environment("SLURM_ARRAY_TASK_COUNT", &shards))
            return err_set(ERR_INPUT, "the size of this array job is unknown; add --shard /N");
    } else {
        if (text[0] != '/' && !parse_leading_number(text, &index, &rest)) index = 0;
        if (*rest != '/' || !parse_leading_number(rest + 1, &shards, &rest) || *rest != '\0')
            shards = 0;
    }
    if (index < 1 || index > shards || shards > UINT32_MAX)
        return err_set(ERR_INPUT,
                       "invalid --shard '%.64s' (expected I/N such as 3/16, or /N in an array "
                       "job whose index is at most N)",
                       text != NULL ? text : "");
    range->shard = (uint32_t)index;
    range->shards = (uint32_t)shards;
    uint64_t seeds = range->to - range->from + 1;
    if (index <= seeds) return ERR_OK;
    return err_set(ERR_INPUT, "--shard %llu/%llu: there are only %llu seeds", U(index), U(shards),
                   U(seeds));
}

/* ---- the options ---- */

struct option_rows range_option_rows(struct sim_options *options)
{
    return (struct option_rows){ {
        { "seeds", 0, "A..B",
          "run PLAN with each of these seeds; without PLAN, run a random plan for each seed",
          .parse = parse_seeds, .context = options },
        { "show", 0, NULL, "print the plans of the seeds without running them",
          .flag = &options->shows_plans },
        { "shard", 0, "I/N",
          "run only shard I of N; with /N, I is SLURM_ARRAY_TASK_ID or "
          "JOB_COMPLETION_INDEX",
          .text = &options->shard },
        { "json", 0, "FILE", "write the result of all seeds to FILE as JSON; - is standard output",
          .output = &options->json_path },
    } };
}

err_t range_options_check(struct sim_options *options, size_t plans, bool has_seed)
{
    if (options->json_path != NULL && (!options->has_seeds || plans > 1))
        return err_set(ERR_INPUT, "--json requires --seeds and takes at most one plan");
    if (has_seed && options->has_seeds)
        return err_set(ERR_INPUT, "--seed and --seeds cannot be combined");
    if (options->shard != NULL && !options->has_seeds)
        return err_set(ERR_INPUT, "--shard requires --seeds");
    if (options->shows_plans && (!options->has_seeds || plans > 0))
        return err_set(ERR_INPUT, "--show requires --seeds and takes no plan");
    return find_shard(options);
}

int range_options_show(const struct sim_range *range)
{
    for (uint64_t seed = range->from + range->shard - 1; seed <= range->to; seed += range->shards) {
        char *text = sim_range_plan(range, seed);
        fputs(text, stdout);
        free(text);
    }
    return EXIT_OK;
}

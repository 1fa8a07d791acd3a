/* ctl/runner/range_result.h - the results of running a range of seeds.
 * Owns   the totals and their JSON format.
 * Leaves running seeds to ctl/runner/seed_range.h, and the failed ones to
 *        ctl/runner/failure_list.h. */
#ifndef CTL_RUNNER_RANGE_RESULT_H
#define CTL_RUNNER_RANGE_RESULT_H

#include "ctl/runner/failure_list.h"
#include "ctl/runner/range_times.h"

struct seed_tally {
    uint64_t count, first_seed;
};
struct sim_result {
    uint64_t from, to;      /* first and last seed of the whole range */
    uint32_t shard, shards; /* shard number, starting at 1, and total number of shards */
    char bug[64];           /* name of the bug that all peers have, or "" if there is none */
    char plan[24];          /* hash of the plan or the tests, or "" for random plans */
    uint32_t program;       /* hash of --node, --server and the like, or 0 if it is unknown */
    bool mixes_programs;    /* the merged shards differ in that hash */
    uint64_t seeds;         /* number of seeds that were run completely */
    uint64_t tests;         /* with --tests, the number of runs for each seed; otherwise 0 */
    uint64_t runs, skipped; /* of those tests */
    uint64_t hash;          /* sum of all runs' hashes; the same seeds give the same sum */
    uint64_t counts[COUNT_PRINTED];
    struct coverage coverage; /* what the nodes have reported in any run */
    double seconds;           /* real time */
    struct failure_list failures;
    struct ignore_list ignored;
    struct seed_tally unrecovered;  /* runs whose comeback lacks success */
    struct seed_tally incomplete;   /* runs in which the safety checker has missed events */
    struct seed_tally inconclusive; /* see struct seed_outcome; they are not in `failures` */
    bool is_real_time;              /* if true, `hash` is 0 */
    struct run_times times;         /* empty for random plans */
};

void seed_tally_add(struct seed_tally *sum, struct seed_tally other);
void sim_result_free(struct sim_result *result);
/* Return how many seeds this shard of the range contains. */
uint64_t sim_result_total(const struct sim_result *result);

/* Write the result as a JSON object. Return ERR_SYSTEM if the file cannot be written. */
err_t sim_result_write(const struct sim_result *result, const char *path);
/* Print the test point for a range. If --for stopped the range early, say how many seeds ran, so as
 * not to claim that all of them passed. */
void sim_result_print(const struct sim_result *result, const char *title, bool is_brief,
                      struct tap *tap);
/* If not all seeds of the range have run, say how many have, and why. */
void sim_result_print_early_stop(const struct sim_result *result, bool stops_at_failure,
                                 struct tap *tap);
/* Combine the results of all shards in a range, print the test point, and set *code to an exit
 * code. Return false if an input is invalid, if the shards do not belong together, or if one is
 * missing. */
bool sim_merge_results(char **paths, size_t count, const char *json_path, struct tap *tap,
                       int *code);

#endif

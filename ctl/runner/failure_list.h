/* ctl/runner/failure_list.h - the failed runs of a range of seeds, grouped by the IDs of their
 * failures.
 * Owns   the groups, the commands that reproduce them, and their YAML and JSON formats.
 * Leaves running the seeds, in virtual or real time, to the caller.
 * Always (DF1) the list does not depend on the order in which runs are added. */
#ifndef CTL_RUNNER_FAILURE_LIST_H
#define CTL_RUNNER_FAILURE_LIST_H

#include "base/words/violation_text.h"
#include "fault/result/run_result.h"
#include "host/node/race_list.h"

#include <jansson.h>

enum { SEED_FILES_MAX = 512, TEST_NAME_MAX = 512 };

struct failed_seed {
    uint64_t seed;
    enum interpreter_end end;
    enum failure_kind kind;
    struct failure_id id;
    char failure[VIOLATION_TEXT];
    char mistake[MISTAKE_TEXT]; /* what has led to the failure, or "" if that is unknown */
    char files[SEED_FILES_MAX]; /* the folder that a run in real time has kept, or "" */
    char test[TEST_NAME_MAX];   /* the value of --tests that selects only this run, or "" */
};
struct distinct_failure {
    struct failed_seed first; /* the one with the lowest seed */
    uint64_t count;
    char *command;    /* repeats `first`; NULL before failure_list_set_command() */
    json_t *steps;    /* the last steps of `first`, or NULL */
    json_t *smallest; /* the result of shrinking its plan, or NULL */
    char *verdict;    /* all that was printed to explain `first`, as plain text; or NULL */
};
struct smallest_plan {
    const struct run_result *result; /* it may break a safety rule, although `first` has stalled */
    size_t lines;
    uint64_t turns; /* that the program has taken during the search */
};
void failure_list_set_smallest(struct distinct_failure *failure, struct smallest_plan smallest);
void failure_list_set_steps(struct distinct_failure *failure, const struct last_steps *steps);
/* A zeroed struct is an empty list. */
struct failure_list {
    struct failed_seed *seeds; /* the lowest is the first; the others have no order */
    size_t seed_count, seed_capacity;
    struct distinct_failure *distinct; /* sorted by seed */
    size_t distinct_count;
    char *command;          /* the same without --tests and --seeds, or NULL */
    struct race_list races; /* of all these runs */
};

struct failed_seed failed_seed_of(uint64_t seed, const struct run_result *result);
/* Append "seed 4: commit-quorum: early commit: ...". */
void failed_seed_describe(struct out *out, const struct failed_seed *failed, bool names_seed);

/* Set the commands, after the last failure_list_add(). `adds_seed` appends --seeds to them. */
void failure_list_set_command(struct failure_list *list, const char *command, bool adds_seed);
/* Copy the mistake, the steps, the smallest plan and the verdict of an explained failure. */
void failure_list_set_explained(struct failure_list *list,
                                const struct distinct_failure *explained);
void failure_list_add(struct failure_list *list, const struct failed_seed *failed);
void failure_list_merge(struct failure_list *sum, const struct failure_list *other);
void failure_list_free(struct failure_list *list);
/* Return the exit code of the worst failure. */
int failure_list_exit_code(const struct failure_list *list);

/* Write `failure` and `distinct_failures` into an open YAML block, unless the list is empty. */
void failure_list_print(const struct failure_list *list, bool names_seed, struct tap *tap);
/* Add `command`, `failures`, `distinct_failures` and any `races` to a JSON object. */
void failure_list_to_json(const struct failure_list *list, json_t *object);
/* Fill an empty list from such an object. Return false if the object is invalid. */
bool failure_list_from_json(struct failure_list *list, const json_t *object, bool has_seeds);

#endif

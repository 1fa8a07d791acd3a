/* tests/harness/plan_queue.h - runs plans on real processes, several at a time, because they spend
 * most of their time waiting. */
#ifndef TESTS_HARNESS_PLAN_QUEUE_H
#define TESTS_HARNESS_PLAN_QUEUE_H

#include "tests/harness/sandbox.h"

struct queued_plan {
    char title[96]; /* the name of its test; the plan runs only if that test does */
    char path[256];
    const char *bug; /* for --bug, or NULL */
    int code;        /* the expected exit code */
    bool is_started;
    struct program program;
};

/* Add a plan, which must stay valid until the program ends. The queue has room for 128. */
void plan_queue_add(struct queued_plan *plan);
/* Run `at_once` plans at a time until `plan` has ended, and return its output. Fail the test if the
 * exit code is wrong.
 *
 * Plans arrange who leads, and a stall of the machine can undo this. So a run that misses an
 * expectation or its bug is repeated up to twice, if Ringside measured a stall of an election
 * timeout. No other failure is repeated. */
struct output plan_queue_finish(struct queued_plan *plan, size_t at_once);

#endif

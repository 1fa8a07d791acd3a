/* tests/harness/lab/lab_sim.h - runs the lab's tests in virtual time, on simulated peers.
 * Owns   a simulated cluster for each test, generated from a seed, and clients that send requests
 *        to its peers.
 * Leaves faults and the safety verdict to cluster/sim/world.h.
 * Always -     one seed always gives the same run
 *        (LS2) a safety violation or a failed CHECK ends a test in the same way as lab_fail. */
#ifndef TESTS_HARNESS_LAB_LAB_SIM_H
#define TESTS_HARNESS_LAB_LAB_SIM_H

#include "cluster/sim/world.h"
#include "tests/harness/lab/lab.h"

#define LAB_CLIENTS 8 /* maximum number of clients that send requests at the same time */

struct lab_sim {
    struct lab lab;
    struct world world;
    const char *failure; /* the reason for the failure, or NULL if the test passed */
    /* the outstanding requests, numbered from first_request */
    uint64_t first_request;
    size_t request_count, answered;
    /* the results of Start, or NULL if the requests are not calls to Start */
    struct started *results;
    bool has_new_entries;
    bool busy;       /* true if a server has rejected a snapshot */
    char error[600]; /* an error found in a reply, or "" if there is none */
};

/* Run `test` with this seed. All peers have `bug`, unless it is NULL. The world can be inspected
 * until lab_sim_close is called. */
void lab_sim_run(struct lab_sim *lab_sim, const struct lab_test *test, uint64_t seed,
                 const struct bug *bug);
void lab_sim_close(struct lab_sim *lab_sim);

#endif

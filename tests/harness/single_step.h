/* tests/harness/single_step.h - kills a process after each machine instruction of an operation.
 * Owns   the child process: ptrace runs it for `n` instructions of the operation and then kills
 *        it.
 * Leaves the expected result to the tests: `check` reads memory that parent and child share. */
#ifndef TESTS_HARNESS_SINGLE_STEP_H
#define TESTS_HARNESS_SINGLE_STEP_H

#include <stdint.h>

struct single_step_case {
    void (*prepare)(void *context); /* called in the parent before each child starts; may be NULL */
    /* called in the child, which is killed after a given number of instructions */
    void (*operate)(void *context);
    /* called in the parent after the kill; returns false if it finds a violation */
    bool (*check)(void *context);
    void *context;
    uint32_t tries; /* a violation counts only if it occurs this many times; 0 means once */
};
struct single_step_report {
    uint64_t instructions; /* number of instructions in the whole operation */
    uint64_t kills;        /* number of points at which the child was killed */
    bool violated;
    /* index of the instruction after which the violation occurred, starting at 0 */
    uint64_t violated_at;
};

/* Return false and print a message if the system does not allow ptrace. */
bool single_step_is_possible(void);
/* Run the operation repeatedly, killing the child one instruction later each time, until a
 * violation is found. In long operations, for example with sanitizers, only every n-th instruction
 * is tested. */
struct single_step_report single_step_each(const struct single_step_case *test_case);

#endif

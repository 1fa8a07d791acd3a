/* tests/harness/seccomp.h - skips tests of nodes' disk faults if the system cannot inject them. */
#ifndef TESTS_HARNESS_SECCOMP_H
#define TESTS_HARNESS_SECCOMP_H

#include "host/process/child.h"
#include "tests/harness/skip.h"

static inline void skip_without_seccomp(void)
{
    struct child_config config = { .command = "cat", .stops_file_calls = true };
    struct node_child *child;
    assert_int_equal(child_start(&config, &child), ERR_OK);
    bool has_listener = child_listener(child) >= 0;
    child_stop(child);

    if (!has_listener) skip_for_feature("seccomp user notification");
}

#endif

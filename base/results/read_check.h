/* base/results/read_check.h - how far the answers of a running cluster have been checked. */
#ifndef BASE_RESULTS_READ_CHECK_H
#define BASE_RESULTS_READ_CHECK_H

#include <stdint.h>

enum read_check : uint64_t {
    READS_CHECKED, /* all, except for those of the last second or two */
    READS_LATE,    /* the check is behind, but can still catch up */
    READS_SKIPPED, /* some will never be checked */
    READS_AT_END,  /* a plan checks them when it is over */
};

#endif

/* base/raft/program.c - the table of the kinds of programs under test. */
#include "base/raft/program.h"

enum { ANY_NODE = RUNS_PROGRAM | REPORTS_EACH_CHANGE };

const struct program_row program_rows[PROGRAM_KIND_COUNT] = {
    [PROGRAM_OWN] = { .capabilities = SHOWS_ALL_STATE | REPORTS_EACH_CHANGE | OBEYS_SETTINGS |
                                      USES_STORE | SERVES_SESSIONS | STARTS_SPARES |
                                      HAS_CHEAP_TURNS },
    [PROGRAM_NODE] = { "node", .capabilities = ANY_NODE | DECLARES_TRAITS },
    [PROGRAM_COURSE] = { "course", "course",
                         ANY_NODE | IS_BUILT | HAS_PARTS | IS_INSPECTED | RUNS_IN_OUR_PROGRAM |
                             HAS_FIXED_FEATURES | MEETS_COURSE_LIMITS | COUNTS_FROM_ZERO |
                             REPLIES_ONCE },
    [PROGRAM_GO] = { "go", "adapter", ANY_NODE | IS_BUILT | DECLARES_TRAITS },
    [PROGRAM_SERVER] = { "server", .capabilities = RUNS_PROGRAM | SENDS_PACKETS | USES_SCRIPT |
                                                   NEEDS_REAL_TIME | STARTS_TOGETHER },
};

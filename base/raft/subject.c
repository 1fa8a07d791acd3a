/* base/raft/subject.c - the table of the kinds of programs under test. */
#include "base/raft/subject.h"

enum { ANY_NODE = RUNS_PROGRAM | REPORTS_EACH_CHANGE };

const struct subject_row subject_rows[SUBJECT_KIND_COUNT] = {
    [SUBJECT_OWN] = { .capabilities = SHOWS_ALL_STATE | REPORTS_EACH_CHANGE | OBEYS_SETTINGS |
                                      USES_STORE | SERVES_SESSIONS | STARTS_SPARES |
                                      HAS_CHEAP_TURNS },
    [SUBJECT_NODE] = { "node", .capabilities = ANY_NODE },
    [SUBJECT_COURSE] = { "course", "course", ANY_NODE | IS_BUILT | HAS_PARTS },
    [SUBJECT_GO] = { "go", "adapter", ANY_NODE | IS_BUILT },
    [SUBJECT_SERVER] = { "server", .capabilities = RUNS_PROGRAM | SENDS_PACKETS },
};

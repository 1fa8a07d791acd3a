/* fault/plan/pane.h - the names of the dashboard's panes.
 * In a plan, `say ... on log` opens the log pane.
 * Leaves drawing to viz/paint/frame/panes.c, which has a row for each pane. */
#ifndef FAULT_PLAN_PANE_H
#define FAULT_PLAN_PANE_H

/* Each row is X(name, title). The rows are in the order in which Tab selects the panes. */
#define PANE_LIST(X)                                                                               \
    X(EVENTS, "events")                                                                            \
    X(CLUSTER, "cluster")                                                                          \
    X(LINKS, "links")                                                                              \
    X(PENDING, "pending")                                                                          \
    X(PEER, "peer")                                                                                \
    X(LANES, "lanes")                                                                              \
    X(NUMBERS, "numbers")                                                                          \
    X(LOG, "log")                                                                                  \
    X(FAULTS, "faults")
#define PANE_ENUM(name, title) PANE_##name,
enum pane { PANE_LIST(PANE_ENUM) PANE_COUNT };
#undef PANE_ENUM
extern const char *const pane_titles[PANE_COUNT]; /* defined in fault/plan/plan.c */

#endif

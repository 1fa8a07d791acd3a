/* host/node/race_list.h - the data races that a program has reported.
 *
 * Go's race detector does not always report the same races for the same schedule. If a race ended
 * a run, a seed would have several verdicts, and the program would seem to be nondeterministic. So
 * races are collected beside the run, and nothing that repeats or compares runs looks at them.
 *
 * Owns   the list, which has each pair of lines once, and its JSON.
 * Leaves the verdict to ctl/runner/races.h.
 *
 * A node with a race detector reports each race to `ringside`, before `idle`:
 *
 *     {"type":"race","race":{"text":"vote writes memory that poll reads","functions":"poll vote",
 *      "lines":"a.go:7 a.go:9","stacks":["vote (a.go:9)","poll (a.go:7)"]}}
 *
 * A race is identified by `functions` and `lines`, so the node sorts the two names in each. If
 * it cannot continue, it sends an `idle` with a `failure` instead, and adds the functions, as in
 * "race":"poll vote". */
#ifndef HOST_NODE_RACE_LIST_H
#define HOST_NODE_RACE_LIST_H

#include "base/base.h"

struct json_t;
enum { RACES_MAX = 100 };

/* All texts are printable, and may be cut off. */
struct race {
    char functions[128], lines[128]; /* together, they identify the race */
    char text[256];
    char stacks[2][384];
};
/* A zeroed list is empty. It has no pointers. */
struct race_list {
    size_t count;
    bool is_incomplete;           /* there were more than RACES_MAX */
    struct race items[RACES_MAX]; /* sorted */
};

/* Return false if `object` is NULL or not a race. */
bool race_from_json(struct race *race, struct json_t *object);
/* Add a race, unless the list has its pair of lines. */
void race_list_add(struct race_list *list, const struct race *race);
/* Add the races in an array, which may be NULL. Return false if one is invalid. */
bool race_list_add_json(struct race_list *list, const struct json_t *array);
void race_list_merge(struct race_list *sum, const struct race_list *other);

#endif

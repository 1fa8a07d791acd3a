/* viz/view/filter.h - the filter that the user types after `/`.
 * Owns   its syntax: an optional "peer N" or "A > B", followed by a text to search for.
 * Leaves the texts and the peers of a row to the pane that shows it. */
#ifndef VIZ_VIEW_FILTER_H
#define VIZ_VIEW_FILTER_H

#include "base/raft/raft_types.h"
#include <wchar.h>

/* A row of the events pane or of the lanes pane. */
struct filtered_row {
    const char *text;
    uint32_t kind;      /* the kind of its trace events */
    peer_set reporters; /* the `self` of these events */
    peer_set others;    /* their `other` */
};

/* Return true if a row passes the filter. "peer 3" selects the rows that involve peer 3, and
 * "2 > 3" those about messages from 2 to 3. Both also select all commands that change links, which
 * do not record their peers. The row must contain the rest of the filter, ignoring case. */
bool filter_matches(const wchar_t *filter, const struct filtered_row *row);

#endif

/* viz/view/filter.c - parses a filter and compares it with a row. */
#include "viz/view/filter.h"

#include "base/character.h"
#include "base/events/trace_event.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Return true if `peers` contains the peer whose number is written in `digits`. */
static bool has_peer(peer_set peers, const char *digits)
{
    unsigned long id = strtoul(digits, NULL, 10);
    return id >= 1 && id <= PEER_MAX && peer_in(peers, (uint32_t)id);
}

static bool is_reported_by_sender(uint32_t kind)
{
    return kind == TRACE_SENT || kind == TRACE_LOST_FULL || kind == TRACE_DROPPED_FULL ||
           kind == TRACE_SNAPSHOT_SENDING;
}

static bool is_on_link(const struct filtered_row *row, const char *from, const char *to)
{
    bool is_outgoing = is_reported_by_sender(row->kind);
    if (row->kind == TRACE_STARTED) return false; /* the other peer is its stored vote */
    return has_peer(row->reporters, is_outgoing ? from : to) &&
           has_peer(row->others, is_outgoing ? to : from);
}

bool filter_matches(const wchar_t *filter, const struct filtered_row *row)
{
    char wanted[256], first[8], second[8];
    int rest = 0;
    bool is_selected = true;
    text_encode(filter, wanted, sizeof(wanted));
    if (sscanf(wanted, "%*1[Pp]eer %7[0-9] %n", first, &rest) == 1)
        is_selected = has_peer(row->reporters | row->others, first);
    else if (sscanf(wanted, "%7[0-9] > %7[0-9] %n", first, second, &rest) == 2)
        is_selected = is_on_link(row, first, second);
    return (is_selected || row->kind == TRACE_LINKS_CHANGED) &&
           strcasestr(row->text, wanted + rest) != NULL;
}

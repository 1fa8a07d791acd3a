/* check/describe_entry.c - describes log entries and votes for the checkers' messages. */
#include "check/describe_entry.h"

#include "base/text.h"
#include "node/entry_text.h"

#include <stdio.h>

struct description describe_entry(uint64_t index, const struct entry *entry)
{
    struct description shown;
    char command[48];
    entry_text(entry, command, sizeof(command));
    snprintf(shown.text, sizeof(shown.text), "index %llu term %llu (%s)", U(index), U(entry->term),
             command);
    return shown;
}

struct description describe_vote(uint32_t vote)
{
    struct description shown = { "no vote" };
    if (vote != PEER_NONE) snprintf(shown.text, sizeof(shown.text), "a vote for %u", vote);
    return shown;
}

/* check/describe_entry.c - describes log entries and votes for the checkers' messages. */
#include "check/describe_entry.h"

#include "base/text.h"
#include "node/entry_text.h"

#include <stdio.h>

struct description describe_entry(uint64_t index, const struct entry *entry)
{
    struct description description;
    char command[48];
    entry_text(entry, command, sizeof(command));
    snprintf(description.text, sizeof(description.text), "index %llu term %llu (%s)", U(index),
             U(entry->term), command);
    return description;
}

struct description describe_vote(uint32_t vote)
{
    struct description description = { "no vote" };
    if (vote != PEER_NONE)
        snprintf(description.text, sizeof(description.text), "a vote for %u", vote);
    return description;
}

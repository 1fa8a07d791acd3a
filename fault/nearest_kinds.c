/* fault/nearest_kinds.c - compares a word with the names of kinds. */
#include "fault/nearest_kinds.h"

#include "base/suggestion.h"

#include <string.h>

enum { FAR = 3 }; /* more edits than any similar word needs */

void nearest_kinds_consider(struct nearest_kinds *nearest, const char *typed,
                            struct message_kinds kinds)
{
    char name[MESSAGE_TYPE_SIZE];
    message_kinds_print(&(struct out){ name, sizeof(name), 0 }, &kinds);

    struct suggestion suggestion = suggestion_for(typed);
    suggestion_consider(&suggestion, name);
    if (suggestion.word != NULL && suggestion.distance < nearest->distance)
        *nearest = (struct nearest_kinds){ kinds, suggestion.distance };
}

struct nearest_kinds nearest_kinds_find(const char *typed)
{
    struct nearest_kinds nearest = { .distance = FAR };
    for (enum rpc rpc = 0; rpc < RPC_COUNT; rpc++) {
        const rpc_set named[] = { RPC_BIT(rpc, PART_REQUEST), RPC_REPLIES(rpc),
                                  RPC_BIT(rpc, PART_GRANTED), RPC_BIT(rpc, PART_REFUSED) };
        for (size_t i = 0; i < COUNT(named); i++)
            nearest_kinds_consider(&nearest, typed, (struct message_kinds){ .rpcs = named[i] });

        /* as in AppendEntries-rejected */
        size_t stem = strlen(rpc_words[rpc]);
        bool has_suffix = strncmp(typed, rpc_words[rpc], stem) == 0 && typed[stem] == '-';
        if (has_suffix && nearest.distance == FAR) nearest.kinds.rpcs = RPC_REPLIES(rpc);
    }
    return nearest;
}

struct misspelling misspelling_for(const struct message_kinds *typed,
                                   const struct message_kinds *meant)
{
    struct misspelling slip = { .typed = message_kinds_is_empty(meant) ? NULL : typed };
    message_kinds_print(&(struct out){ slip.meant, sizeof(slip.meant), 0 }, meant);
    return slip;
}

struct misspelling misspelling_of_kind(const struct message_kinds *typed)
{
    struct nearest_kinds nearest = nearest_kinds_find(typed->type);
    return misspelling_for(typed, &nearest.kinds);
}

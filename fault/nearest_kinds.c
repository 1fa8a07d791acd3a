/* fault/nearest_kinds.c - compares a word with the names of kinds. */
#include "fault/nearest_kinds.h"

#include "base/suggestion.h"
#include "base/words/message_words.h"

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

/* Return the kind that logs and lanes show with this word, or 0. */
static rpc_set find_short_word(const char *word)
{
    /* these two depend on a message's fields, so the table lacks them */
    if (strcmp(word, "append") == 0 || strcmp(word, "probe") == 0)
        return RPC_BIT(RPC_APPEND_ENTRIES, PART_REQUEST);

    for (uint32_t kind = 0; kind < MESSAGE_NODE; kind++)
        for (int granted = 1; granted >= 0; granted--) {
            uint8_t rpc_kind = rpc_kind_of(kind, granted);
            if (rpc_kind != RPC_UNRECOGNIZED &&
                strcmp(word, message_words(kind, granted)->word) == 0)
                return (rpc_set)1 << rpc_kind;
        }
    return 0;
}

struct misspelling misspelling_of_kind(const struct message_kinds *typed)
{
    struct message_kinds shown = { .rpcs = find_short_word(typed->type) };
    if (shown.rpcs != 0) return misspelling_for(typed, &shown);

    struct nearest_kinds nearest = nearest_kinds_find(typed->type);
    return misspelling_for(typed, &nearest.kinds);
}

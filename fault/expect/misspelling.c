/* fault/expect/misspelling.c - compares a word with the kinds, and with the types of a run. */
#include "fault/expect/misspelling.h"

#include <string.h>

/* Return true if the word can be the nodes' name for messages that this run has not needed. */
static bool may_be_own_type(const char *typed, const struct nearest_kinds *kind, rpc_set seen)
{
    if (message_kinds_is_empty(&kind->kinds)) return true;

    enum rpc rpc = (enum rpc)(__builtin_ctz(kind->kinds.rpcs) / PART_COUNT);
    rpc_set direction = kind->kinds.rpcs & RPC_REPLIES(rpc) ? RPC_REPLIES(rpc) : kind->kinds.rpcs;
    if (kind->distance == 0) return (seen & direction) == 0;

    /* two edits can also be an ending, as in read_index_ok */
    bool has_ending = kind->distance == 2 && strlen(typed) >= strlen(rpc_words[rpc]) + 2;
    return has_ending && kind->kinds.rpcs == RPC_BIT(rpc, PART_REQUEST);
}

static struct misspelling judge_type(const struct message_kinds *typed,
                                     const struct expect_view *view)
{
    struct seen_kinds seen = tallies_find_seen(view, true);
    struct nearest_kinds type = { .distance = 2 }; /* vote_ok and vote_no can both be right */
    for (uint32_t i = 0; i < seen.type_count; i++)
        nearest_kinds_consider(&type, typed->type, seen.types[i]);

    struct nearest_kinds kind = nearest_kinds_find(typed->type);
    bool is_near_type = !message_kinds_is_empty(&type.kinds) && type.distance <= kind.distance;
    bool means_kind = !is_near_type && !may_be_own_type(typed->type, &kind, seen.rpcs);
    return misspelling_for(typed, means_kind ? &kind.kinds : &type.kinds);
}

struct misspelling misspelling_find(const struct kinds_list *list, const struct expect_view *view)
{
    for (const struct message_kinds *typed = list->at; typed < list->at + list->count; typed++) {
        if (typed->rpcs != 0 || tallies_have_seen(view, &(struct kinds_list){ 1, { *typed } }))
            continue;

        struct misspelling slip = judge_type(typed, view);
        if (slip.typed != NULL) return slip;
    }
    return (struct misspelling){ 0 };
}

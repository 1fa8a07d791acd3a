/* fault/command.c - the table of verbs, and properties of commands. */
#include "fault/command.h"

#include "fault/syntax/selector_syntax.h"

const struct verb_row verb_rows[VERB_COUNT] = {
#define VERB_ROW(name, number, word, syntax, flags, repaired, arguments, key, line, help, topic,   \
                 summary, example)                                                                 \
    [number] = { word,    arguments, flags, REPAIRED_##repaired,                                   \
                 key,     line,      help,  VERB_TOPIC_##topic,                                    \
                 summary, example },
    VERB_LIST(VERB_ROW)
#undef VERB_ROW
};

bool command_kills_later(const struct command *command)
{
    return command->verb == VERB_KILL && command->crash_point != CRASH_NOWHERE &&
           command->crash_point != CRASH_OFF;
}

bool verb_can_be_turned_off(enum verb verb)
{
    enum repaired repaired = verb_rows[verb].repaired;
    return repaired == REPAIRED_BY_OFF || repaired == REPAIRED_BY_OFF_AND_POWER_CUT;
}

bool verb_disturbs_writes(enum verb verb)
{
    return verb_has(verb, DISTURBS_DISK) && verb_can_be_turned_off(verb);
}

bool verb_cuts_links(enum verb verb)
{
    return verb_has(verb, DISTURBS_NETWORK) && !verb_is_link_fault(verb);
}

bool verb_is_operation(enum verb verb)
{
    return verb >= VERB_PUT && verb <= VERB_CAS;
}

bool verb_is_change(enum verb verb)
{
    return verb >= VERB_ADD && verb <= VERB_TRANSFER;
}

bool verb_changes_members(enum verb verb)
{
    return verb_is_change(verb) && verb != VERB_TRANSFER;
}

bool command_awaits_change(const struct command *command)
{
    return verb_is_change(command->verb) && !command->is_nowait;
}

err_t command_count_new_peers(const struct command *command, uint32_t peers, uint32_t *count)
{
    peer_set known = peers_up_to(peers), all = known | command->group[0].peers;
    *count = peer_count(all) - peers;
    if (all == peers_up_to(peers + *count)) return ERR_OK;

    return err_set(ERR_INPUT, "a new peer takes the next unused ID (expected %d)",
                   __builtin_ctzll(~all & ~peer_bit(PEER_NONE)));
}

enum operation_kind verb_operation(enum verb verb)
{
#define SAME_ORDER(name, ...)                                                                      \
    static_assert(VERB_##name - (int)VERB_PUT == (int)OPERATION_##name, "same order");
    OPERATION_LIST(SAME_ORDER)
#undef SAME_ORDER
    CHECK(verb_is_operation(verb));
    return (enum operation_kind)(verb - VERB_PUT);
}

err_t command_target_peer(const struct command *command, const struct cluster_view *view,
                          struct rng *rng, uint32_t *peer)
{
    *peer = 0;
    uint32_t group = verb_is_change(command->verb) ? 1 : 0;
    if (command->groups <= group) return ERR_OK;

    peer_set peers = selector_resolve(&command->group[group], view, 0, rng);
    if (peers == 0) {
        char name[32];
        struct out out = { name, sizeof(name), 0 };
        selector_print(&out, &command->group[group]);
        return err_set(ERR_DOWN, "no peer matches '%s'", name);
    }
    *peer = (uint32_t)__builtin_ctzll(peers);
    if (peer_in(view->alive, *peer)) return ERR_OK;
    return err_set(ERR_DOWN, "peer %u is dead; the command had no effect", *peer);
}

uint32_t verb_selector_words(enum verb verb)
{
    if (verb_has(verb, NO_PEERS)) return 0;
    return verb_has(verb, ONE_PEER) ? SELECT_ONE_PEER : ~SELECT_BIT(SET);
}

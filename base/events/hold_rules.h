/* base/events/hold_rules.h - the `hold` commands that are in force, and the messages they catch.
 *
 * `hold 1 of RequestVote` must catch one message in the whole cluster, although each live peer
 * decides about its own incoming messages. So all receivers share one table, and count with atomic
 * operations. The simulator uses the same table.
 *
 * Owns   the table, and the filter that selects messages by link and kind.
 * Leaves storing the messages to node/network/held_messages.h and cluster/sim/network.h, and the
 *        commands to fault/execute_messages.c.
 * Always - only one process adds and ends rules; any number may call hold_rules_catch()
 *        - a message counts for only one rule, which is the first that matches. */
#ifndef BASE_EVENTS_HOLD_RULES_H
#define BASE_EVENTS_HOLD_RULES_H

#include "base/events/rpc_kind.h"

#include <stdatomic.h>

/* Which messages are held, or will be. Recordings store these numbers. */
enum holding : uint64_t {
    HOLDING_NONE = 0,
    HOLDING_ALL = 1,
    HOLDING_SOME = 2,
    HOLDING_LATER = 3 /* a rule is in force, but no message is held now */
};

struct message_filter {
    peer_set senders, receivers;
    bool is_any_end;         /* it suffices if the sender or the receiver matches */
    struct kinds_list kinds; /* empty for all kinds */
};
bool message_filter_has_link(const struct message_filter *filter, uint32_t from, uint32_t to);
bool message_filter_matches(const struct message_filter *filter, uint32_t from, uint32_t to,
                            struct message_label label);

enum { HOLD_RULES_MAX = 32 };
#define HOLD_UNLIMITED UINT32_MAX

struct hold_rule {
    _Atomic uint32_t left; /* how many more messages it catches; 0 if it has ended */
    _Atomic bool has_caught;
    struct message_filter filter;
};
struct hold_rules {          /* a zeroed table holds nothing */
    _Atomic uint32_t count;  /* the rules since the last `hold off` */
    _Atomic uint64_t period; /* the number of times that all rules were ended */
    struct hold_rule rule[HOLD_RULES_MAX];
};

/* Return true if there has been a rule since the last `hold off`. This is cheap. */
static inline bool hold_rules_exist(const struct hold_rules *rules)
{
    return rules->count != 0;
}
/* Catch the next `limit` messages that match. Return the rule's index, or HOLD_RULES_MAX if the
 * table is full. An unlimited rule that is already in force keeps its index. */
uint32_t hold_rules_add(struct hold_rules *rules, const struct message_filter *filter,
                        uint32_t limit);
/* End all rules, and begin a new period. Each rule keeps `has_caught` until its index is reused. */
void hold_rules_end(struct hold_rules *rules);
/* Return true if a rule catches this message between two peers, and count it. */
bool hold_rules_catch(struct hold_rules *rules, uint32_t from, uint32_t to,
                      struct message_label label);
/* `has_messages` says whether any message is held now. */
enum holding hold_rules_holding(const struct hold_rules *rules, bool has_messages);

#endif

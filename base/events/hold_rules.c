/* base/events/hold_rules.c - matches messages against the rules, and counts them. */
#include "base/events/hold_rules.h"

#include <string.h>

bool message_filter_has_link(const struct message_filter *filter, uint32_t from, uint32_t to)
{
    bool has_sender = peer_in(filter->senders, from), has_receiver = peer_in(filter->receivers, to);
    return filter->is_any_end ? has_sender || has_receiver : has_sender && has_receiver;
}

bool message_filter_matches(const struct message_filter *filter, uint32_t from, uint32_t to,
                            struct message_label label)
{
    bool has_link = message_filter_has_link(filter, from, to);
    if (!has_link || filter->kinds.count > KINDS_MAX) return false; /* it may be in shared memory */

    return filter->kinds.count == 0 || kinds_list_matches(&filter->kinds, label);
}

static bool is_same_filter(const struct message_filter *a, const struct message_filter *b)
{
    bool has_same_links =
        a->senders == b->senders && a->receivers == b->receivers && a->is_any_end == b->is_any_end;
    return has_same_links && memcmp(&a->kinds, &b->kinds, sizeof(a->kinds)) == 0;
}

static uint32_t count_rules(const struct hold_rules *rules)
{
    uint32_t count = rules->count;
    return MIN_OF(count, HOLD_RULES_MAX);
}

uint32_t hold_rules_add(struct hold_rules *rules, const struct message_filter *filter,
                        uint32_t limit)
{
    uint32_t count = count_rules(rules), index = count;
    for (uint32_t i = 0; i < count; i++) {
        const struct hold_rule *rule = &rules->rule[i];
        bool are_unlimited = limit == HOLD_UNLIMITED && rule->left == HOLD_UNLIMITED;
        if (are_unlimited && is_same_filter(&rule->filter, filter)) return i;
        if (index == HOLD_RULES_MAX && rule->left == 0) index = i;
    }
    if (index == HOLD_RULES_MAX) return index;

    /* receivers read the filter only after they have seen `left` */
    struct hold_rule *rule = &rules->rule[index];
    rule->filter = *filter;
    rule->has_caught = false;
    rule->left = limit;
    rules->count = MAX_OF(count, index + 1);
    return index;
}

void hold_rules_end(struct hold_rules *rules)
{
    for (uint32_t i = 0; i < count_rules(rules); i++) rules->rule[i].left = 0;
    rules->count = 0;
    rules->period++;
}

/* Return false if other receivers have used up the rule. */
static bool take_one(struct hold_rule *rule)
{
    uint32_t left = rule->left;
    while (left != 0 && left != HOLD_UNLIMITED)
        if (atomic_compare_exchange_weak(&rule->left, &left, left - 1)) return true;
    return left != 0;
}

bool hold_rules_catch(struct hold_rules *rules, uint32_t from, uint32_t to,
                      struct message_label label)
{
    for (uint32_t i = 0; i < count_rules(rules); i++) {
        struct hold_rule *rule = &rules->rule[i];
        if (rule->left == 0 || !message_filter_matches(&rule->filter, from, to, label)) continue;
        if (!take_one(rule)) continue;

        rule->has_caught = true;
        return true;
    }
    return false;
}

static bool catches_everything(const struct hold_rule *rule)
{
    const struct message_filter *filter = &rule->filter;
    bool has_all_links = (filter->senders & filter->receivers) == peers_up_to(PEER_MAX);
    return rule->left == HOLD_UNLIMITED && has_all_links && filter->kinds.count == 0;
}

enum holding hold_rules_holding(const struct hold_rules *rules, bool has_messages)
{
    bool has_rule = false;
    for (uint32_t i = 0; i < count_rules(rules); i++) {
        if (catches_everything(&rules->rule[i])) return HOLDING_ALL;
        has_rule |= rules->rule[i].left != 0;
    }
    if (has_messages) return HOLDING_SOME;
    return has_rule ? HOLDING_LATER : HOLDING_NONE;
}

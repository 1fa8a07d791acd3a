/* fault/execute_messages.c - holds messages between peers, and chooses among the held ones, in the
 * same way in real and in virtual time. A command acts on its messages in the order in which they
 * were sent. If a link keeps its order, no command lets a message arrive twice, or after a later
 * one. */
#include "fault/execute.h"

#include <stdlib.h>
#include <string.h>

/* ---- filters ---- */

static struct message_filter make_filter(const struct execute_target *target,
                                         const struct command *command, struct rng *rng)
{
    struct cluster_view view;
    peer_set sets[GROUPS_MAX] = { peers_up_to(PEER_MAX) };
    target->driver->view(target->state, &view);
    selector_resolve_groups(command->group, command->groups, &view, rng, sets);

    /* `all` includes the peers that are added later */
    for (uint32_t i = 0; i < command->groups; i++)
        if (command->group[i].words & SELECT_BIT(ALL)) sets[i] = peers_up_to(PEER_MAX);

    return (struct message_filter){ .senders = sets[0],
                                    .receivers = sets[command->groups == 2 ? 1 : 0],
                                    .is_any_end = command->groups < 2,
                                    .kinds = command->choice.kinds };
}

err_t execute_hold(const struct execute_target *target, const struct command *command,
                   struct command_effect *effect)
{
    struct hold_rules *rules = target->driver->hold_rules(target->state);
    if (!command->is_on) {
        effect->changed = hold_rules_exist(rules);
        hold_rules_end(rules);
        target->driver->release_messages(target->state);
        return ERR_OK;
    }

    struct message_filter filter = make_filter(target, command, target->rng);
    if (filter.senders == 0 || filter.receivers == 0) return ERR_OK;

    uint32_t count = command->choice.count;
    effect->hold_rule = hold_rules_add(rules, &filter, count != 0 ? count : HOLD_UNLIMITED);
    if (effect->hold_rule == HOLD_RULES_MAX)
        return err_set(ERR_INPUT, "at most %d holds can be in force; `hold off` ends them",
                       HOLD_RULES_MAX);

    effect->changed = 1;
    return ERR_OK;
}

/* ---- lists ---- */

static int compare_numbers(uint64_t a, uint64_t b)
{
    return (a > b) - (a < b);
}

static int compare_ages(const void *left, const void *right)
{
    const struct waiting_message *a = left, *b = right;
    if (a->sent_ns != b->sent_ns) return compare_numbers(a->sent_ns, b->sent_ns);
    if (a->from != b->from) return compare_numbers(a->from, b->from);
    if (a->to != b->to) return compare_numbers(a->to, b->to);
    return compare_numbers(a->number, b->number);
}

static bool is_eligible(const struct waiting_message *message, enum verb verb,
                        const struct message_filter *filter)
{
    struct message_label label = { message->rpc_kind, message->type };
    bool has_right_state = verb == VERB_KEEP ? !message->is_kept : message->is_held;
    return has_right_state && message_filter_matches(filter, message->from, message->to, label);
}

bool message_list_add(struct message_list *list, const struct waiting_message *message)
{
    list->at = array_reserve(list->at, &list->capacity, list->count, sizeof(*list->at));
    list->at[list->count++] = *message;

    bool was_missing =
        list->missing > 0 && message->is_held && is_eligible(message, list->verb, list->filter);
    return !was_missing || --list->missing > 0;
}

void message_list_sort(struct message_list *list)
{
    if (list->count > 0) qsort(list->at, list->count, sizeof(*list->at), compare_ages);
}

/* Return the messages, oldest first, at least up to those of the command. The caller frees `at`. */
static struct message_list list_messages(const struct execute_target *target,
                                         const struct command *command,
                                         const struct message_filter *filter)
{
    const struct message_choice *choice = &command->choice;
    struct message_list list = { .verb = command->verb, .filter = filter };
    if (choice->is_used && choice->count != 0)
        list.missing = (uint64_t)choice->skips + choice->count;

    target->driver->list_messages(target->state, &list);
    message_list_sort(&list);
    return list;
}

/* Return the message with this number on the filter's link, or NULL. */
static const struct waiting_message *find_number(const struct message_list *list,
                                                 const struct message_filter *link, uint64_t number)
{
    for (size_t i = 0; i < list->count; i++) {
        const struct waiting_message *message = &list->at[i];
        bool is_on_link =
            peer_in(link->senders, message->from) && peer_in(link->receivers, message->to);
        if (is_on_link && message->number == number) return message;
    }
    return NULL;
}

/* ---- decisions ---- */

static err_t check_order(const struct waiting_message *message, enum verb verb)
{
    if (verb == VERB_DUP && message->keeps_order)
        return err_set(ERR_INPUT, "the nodes declare `ordered_links`, so no message arrives twice");
    if (verb == VERB_DELIVER && message->is_overtaken)
        return err_set(ERR_INPUT,
                       "a later message from %u to %u has overtaken the held one, and the nodes "
                       "declare `ordered_links`; hold the later one too, or use `drop held`",
                       message->from, message->to);
    return ERR_OK;
}

static err_t execute_on_number(const struct execute_target *target, const struct command *command,
                               const struct message_filter *link, const struct message_list *list,
                               struct command_effect *effect)
{
    peer_set wrong = peer_count(link->senders) != 1 ? link->senders : link->receivers;
    if (peer_count(wrong) != 1)
        return err_set(ERR_INPUT, "a message has one sender and one receiver, not %s",
                       wrong == 0 ? "none" : "several");

    effect->from = (uint32_t)__builtin_ctzll(link->senders);
    effect->to = (uint32_t)__builtin_ctzll(link->receivers);

    /* the driver may know more messages than it lists */
    const struct waiting_message *message = find_number(list, link, command->sequence);
    if (message != NULL && check_order(message, command->verb) != ERR_OK) return ERR_INPUT;
    return target->driver->decide_message(target->state, command, effect->from, effect->to);
}

static err_t report_too_few(const struct command *command, size_t found, size_t others)
{
    char text[200];
    struct out out = { text, sizeof(text), 0 };
    const char *state = command->verb == VERB_KEEP ? "on the way" : "held";
    size_t needed = (size_t)command->choice.skips + MAX_OF(command->choice.count, 1);

    if (found == 0) out_add(&out, "no such message is %s", state);
    else out_add(&out, "the line needs %zu such messages %s, but finds %zu", needed, state, found);
    if (others > 0) out_add(&out, " (%zu of other kinds or links)", others);
    return err_set(ERR_EMPTY, "%s", text);
}

/* Leave only the command's messages in the list. */
static err_t choose(const struct command *command, const struct message_filter *filter,
                    struct message_list *list)
{
    const struct message_choice *choice = &command->choice;
    size_t found = 0, chosen = 0, others = 0;
    peer_set hiding = list->hiding & (filter->is_any_end ? ~(peer_set)0 : filter->receivers);

    for (size_t i = 0; i < list->count; i++) {
        if (!is_eligible(&list->at[i], command->verb, filter)) {
            others += list->at[i].is_held;
            continue;
        }

        bool has_enough = choice->count != 0 && chosen == choice->count;
        if (found++ >= choice->skips && !has_enough) list->at[chosen++] = list->at[i];
    }
    list->count = chosen;

    if (hiding != 0)
        return err_set(ERR_INPUT,
                       "peer %d has too many waiting messages to choose from in real time; hold "
                       "fewer, or use `hold off`",
                       __builtin_ctzll(hiding));
    return chosen < MAX_OF(choice->count, 1) ? report_too_few(command, found, others) : ERR_OK;
}

static err_t execute_on_choice(const struct execute_target *target, const struct command *command,
                               const struct message_filter *filter, struct message_list *list,
                               struct command_effect *effect)
{
    err_t err = choose(command, filter, list);
    for (size_t i = 0; i < list->count && err == ERR_OK; i++)
        err = check_order(&list->at[i], command->verb);

    struct command single = *command;
    for (size_t i = 0; i < list->count && err == ERR_OK; i++) {
        const struct waiting_message *message = &list->at[i];
        single.sequence = message->number;
        err = target->driver->decide_message(target->state, &single, message->from, message->to);
        effect->changed += err == ERR_OK;
    }
    return err;
}

err_t execute_on_messages(const struct execute_target *target, const struct command *command,
                          struct command_effect *effect)
{
    struct message_filter filter = make_filter(target, command, target->rng);
    struct message_list list = list_messages(target, command, &filter);

    err_t err = command->choice.is_used
                    ? execute_on_choice(target, command, &filter, &list, effect)
                    : execute_on_number(target, command, &filter, &list, effect);
    free(list.at);
    return err;
}

/* ---- numbers ---- */

/* A reply's result is left open, because a repaired program may answer differently. */
static struct kinds_list kind_of(const struct waiting_message *message)
{
    struct kinds_list list = { .count = 1 };
    uint32_t rpc = message->rpc_kind / PART_COUNT;

    if (message->rpc_kind >= RPC_UNRECOGNIZED)
        memcpy(list.at[0].type, message->type, sizeof(message->type));
    else if (message->rpc_kind % PART_COUNT == PART_REQUEST)
        list.at[0].rpcs = RPC_BIT(rpc, PART_REQUEST);
    else list.at[0].rpcs = RPC_REPLIES(rpc);

    return message_kinds_is_empty(&list.at[0]) ? (struct kinds_list){ 0 } : list;
}

/* Return a command with this verb that chooses only `message`. */
static struct command choose_only(enum verb verb, const struct waiting_message *message,
                                  const struct message_list *list)
{
    struct message_filter filter = { .senders = peer_bit(message->from),
                                     .receivers = peer_bit(message->to),
                                     .kinds = kind_of(message) };
    struct command command = {
        .verb = verb,
        .groups = 2,
        .group = { { .peers = filter.senders }, { .peers = filter.receivers } },
        .choice = { .is_used = true, .count = 1, .kinds = filter.kinds },
    };

    for (const struct waiting_message *older = list->at; older < message; older++)
        command.choice.skips += is_eligible(older, verb, &filter);
    return command;
}

/* A message that is only delayed must be kept first, and a changed one must then go on. */
static size_t translate(enum verb verb, const struct waiting_message *message,
                        const struct message_list *list, struct command *repeating)
{
    size_t count = 0;
    bool is_delayed = !message->is_held && verb != VERB_KEEP;
    if (is_delayed) repeating[count++] = choose_only(VERB_KEEP, message, list);
    repeating[count++] = choose_only(verb, message, list);

    if (is_delayed && (verb == VERB_DUP || verb == VERB_CORRUPT)) {
        repeating[count] = choose_only(VERB_DELIVER, message, list);
        repeating[count++].choice.count = verb == VERB_DUP ? 2 : 1;
    }
    return count;
}

size_t execute_translate_number(const struct execute_target *target, const struct command *command,
                                struct command repeating[REPEATING_COMMANDS_MAX])
{
    struct rng rng = *target->rng; /* the command itself must make the same choices */
    struct message_filter link = make_filter(target, command, &rng);
    struct message_list list = list_messages(target, command, &link);

    const struct waiting_message *message = find_number(&list, &link, command->sequence);
    size_t count = message != NULL ? translate(command->verb, message, &list, repeating) : 0;
    free(list.at);
    return count;
}

/* fault/watch/kind_watch.c - compares the tallies of messages between two commands. */
#include "fault/watch/kind_watch.h"

#include <stdlib.h>

struct watched_line {
    const struct step *step;
    peer_set receivers[PEER_MAX + 1]; /* its links, by the sender's ID */
    struct kind_faults unmatched;     /* its faults, with only the kinds that have not matched */
    uint32_t unexposed; /* RULE_FIELD bits of its faults for all kinds that have met no message */
};

/* Return the receivers of the line's links from one sender that have a fault without a message. */
static peer_set find_unexposed(const struct watched_line *line, const struct expect_view *view,
                               uint32_t from)
{
    peer_set found = 0, receivers = line->receivers[from] & peers_up_to(view->slots);
    for (; receivers != 0; receivers &= receivers - 1) {
        uint32_t to = (uint32_t)__builtin_ctzll(receivers);
        if (link_rule_general_faults(&view->links->rule[from][to]) & line->unexposed)
            found |= peer_bit(to);
    }
    return found;
}

/* Return true if one of these faults is still on a link. */
static bool update_exposure(const struct kind_watch *watch, struct watched_line *line,
                            const struct expect_view *view)
{
    uint32_t present = 0;
    for (uint32_t from = 1; from <= view->slots && line->unexposed != 0; from++) {
        peer_set faulty = find_unexposed(line, view, from), sender = peer_bit(from);
        if (faulty == 0) continue;

        bool has_sent = tallies_count_messages(&watch->last, view, NULL, sender, faulty) > 0;
        for (; faulty != 0; faulty &= faulty - 1) {
            uint32_t to = (uint32_t)__builtin_ctzll(faulty);
            uint32_t faults =
                link_rule_general_faults(&view->links->rule[from][to]) & line->unexposed;
            present |= faults;

            bool may_be_exposed = has_sent && faults != 0;
            if (may_be_exposed &&
                tallies_count_messages(&watch->last, view, NULL, sender, peer_bit(to)) > 0)
                line->unexposed &= ~faults;
        }
    }
    return (present & line->unexposed) != 0;
}

/* Return true if the link still has a fault of this sort for one kind, or for a type. */
static bool has_fault(const struct link_rule *rule, const struct kind_fault *wanted)
{
    for (uint32_t i = 0; i < kind_faults_count(&rule->of_kinds); i++) {
        const struct kind_fault *fault = &rule->of_kinds.at[i];
        struct message_label label = { RPC_UNRECOGNIZED, wanted->kinds.type };
        if (wanted->kinds.rpcs != 0) label.rpc_kind = (uint8_t)__builtin_ctz(wanted->kinds.rpcs);

        if (fault->is_delay == wanted->is_delay && message_kinds_match(&fault->kinds, label))
            return true;
    }
    return false;
}

static bool has_matched(const struct kind_watch *watch, const struct watched_line *line,
                        const struct expect_view *view, const struct kind_fault *fault)
{
    struct kinds_list kinds = { 1, { fault->kinds } };
    for (uint32_t from = 1; from <= view->slots; from++) {
        peer_set faulty = 0;
        for (uint32_t to = 1; to <= view->slots; to++)
            if (peer_in(line->receivers[from], to) &&
                has_fault(&view->links->rule[from][to], fault))
                faulty |= peer_bit(to);

        if (tallies_count_messages(&watch->last, view, &kinds, peer_bit(from), faulty) > 0)
            return true;
    }
    return false;
}

/* Remove the kinds that have matched. "AppendEntries-reply" has matched if any reply has. */
static void update_fault(const struct kind_watch *watch, const struct watched_line *line,
                         const struct expect_view *view, struct kind_fault *fault)
{
    if (fault->kinds.type[0] != '\0' && has_matched(watch, line, view, fault))
        fault->kinds = (struct message_kinds){ 0 };

    for (uint32_t kind = 0; kind < RPC_UNRECOGNIZED; kind++) {
        struct kind_fault single = *fault;
        single.kinds.rpcs &= (rpc_set)1 << kind;
        if (single.kinds.rpcs == 0 || !has_matched(watch, line, view, &single)) continue;

        rpc_set replies = RPC_REPLIES(kind / PART_COUNT);
        bool is_any_reply =
            (single.kinds.rpcs & replies) != 0 && (fault->kinds.rpcs & replies) == replies;
        fault->kinds.rpcs &= ~(is_any_reply ? replies : single.kinds.rpcs);
    }
}

static bool has_unmatched_kinds(const struct watched_line *line)
{
    for (uint32_t i = 0; i < KINDS_MAX; i++)
        if (!message_kinds_is_empty(&line->unmatched.at[i].kinds)) return true;
    return false;
}

void kind_watch_update(struct kind_watch *watch, const struct expect_view *view)
{
    if (!watch->is_active) return;

    watch->is_active = false;
    for (struct watched_line *line = watch->lines; line < watch->lines + watch->count; line++) {
        watch->is_active |= update_exposure(watch, line, view);
        for (uint32_t i = 0; i < KINDS_MAX && has_unmatched_kinds(line); i++)
            update_fault(watch, line, view, &line->unmatched.at[i]);
        watch->is_active |= has_unmatched_kinds(line);
    }
    if (watch->is_active) tallies_copy(&watch->last, view, true);
}

static struct watched_line *find_line(const struct kind_watch *watch, const struct step *step)
{
    for (struct watched_line *line = watch->lines; line < watch->lines + watch->count; line++)
        if (line->step == step) return line;
    return NULL;
}

/* Return the faults for all kinds that the command sets, if the tallies count their messages. */
static uint32_t countable_faults(const struct command *command, const struct expect_view *view)
{
    bool has_clients = command->group[0].has_clients || command->group[1].has_clients;
    bool is_counted = !has_clients && !program_has(view->coverage.program, USES_SCRIPT);

    /* like a cut, a loss of 100% is a state that expectations can see without any message */
    bool needs_message = !link_rule_blocks(&command->rule) && !command_targets_message(command);
    return is_counted && needs_message ? link_rule_general_faults(&command->rule) : 0;
}

static struct watched_line *add_line(struct kind_watch *watch, const struct step *step,
                                     uint32_t general)
{
    watch->lines = xreallocarray(watch->lines, watch->count + 1, sizeof(*watch->lines));
    struct watched_line *line = &watch->lines[watch->count++];
    *line = (struct watched_line){ .step = step, .unexposed = general };

    const struct kind_faults *faults = &step->command->rule.of_kinds;
    for (uint32_t i = 0; i < KINDS_MAX; i++)
        if (kind_fault_is_active(&faults->at[i])) line->unmatched.at[i] = faults->at[i];
    return line;
}

void kind_watch_add(struct kind_watch *watch, const struct step *step,
                    const struct command_effect *effect, const struct expect_view *view)
{
    uint32_t general = countable_faults(step->command, view);
    if (general == 0 && kind_faults_count(&step->command->rule.of_kinds) == 0) return;
    if (!watch->is_active) tallies_copy(&watch->last, view, true);
    watch->is_active = true;

    struct watched_line *line = find_line(watch, step);
    if (line == NULL) line = add_line(watch, step, general);

    for (uint32_t from = 1; from <= view->slots; from++) {
        if (peer_in(effect->senders, from))
            line->receivers[from] |= effect->is_any_end ? ~(peer_set)0 : effect->receivers;
        else if (effect->is_any_end) line->receivers[from] |= effect->receivers;
    }
}

bool kind_watch_explain(const struct kind_watch *watch, const struct step *step,
                        const struct expect_view *view, struct out *out)
{
    const struct watched_line *line = find_line(watch, step);
    if (line != NULL && line->unexposed != 0) {
        out_add(out, "no message was sent on its links while they had this fault");
        return true;
    }

    for (uint32_t i = 0; line != NULL && i < KINDS_MAX; i++) {
        const struct message_kinds *kinds = &line->unmatched.at[i].kinds;
        if (message_kinds_is_empty(kinds)) continue;

        out_add(out, "it has matched no ");
        message_kinds_print(out, kinds);
        out_add(out, "; in the whole run, ");
        tallies_list_seen(out, view, kinds->rpcs == 0);
        return true;
    }
    return false;
}

bool kind_watch_is_hidden(const struct kind_watch *watch, const struct step *step,
                          const struct expect_view *view)
{
    const struct watched_line *line = find_line(watch, step);
    for (uint32_t i = 0; line != NULL && i < KINDS_MAX; i++) {
        rpc_set wanted = line->unmatched.at[i].kinds.rpcs;
        if (wanted != 0 && (wanted & ~tallies_hidden_kinds(view)) == 0) return true;
    }
    return false;
}

void kind_watch_free(struct kind_watch *watch)
{
    free(watch->lines);
    tallies_free(&watch->last);
    *watch = (struct kind_watch){ 0 };
}

/* fault/expect/tallies.c - subtracts the counters at the start of a period from the current
 * ones. */
#include "fault/expect/tallies.h"

#include <stdlib.h>
#include <string.h>

void tallies_copy(struct tallies *tallies, const struct expect_view *view, bool with_messages)
{
    tallies->events = *view->events;
    if (!with_messages) return;

    tallies->senders = view->slots;
    tallies->sent = xreallocarray(tallies->sent, view->slots, sizeof(*tallies->sent));
    for (uint32_t id = 1; id <= view->slots; id++)
        message_tally_copy(&tallies->sent[id - 1], view->sent[id], view->slots);
}

void tallies_free(struct tallies *tallies)
{
    free(tallies->sent);
    *tallies = (struct tallies){ 0 };
}

uint64_t tallies_count_events(const struct tallies *since, const struct expect_view *view,
                              enum tally tally, peer_set peers)
{
    return event_tally_sum(view->events, tally, peers) -
           event_tally_sum(&since->events, tally, peers);
}

uint64_t tallies_count_messages(const struct tallies *since, const struct expect_view *view,
                                const struct kinds_list *kinds, peer_set from, peer_set to)
{
    uint64_t count = 0;
    peer_set old_to = to & peers_up_to(since->senders);
    for (uint32_t id = 1; id <= view->slots; id++) {
        if (!peer_in(from, id)) continue;

        count += message_tally_count(view->sent[id], kinds, to);
        if (id <= since->senders) count -= message_tally_count(&since->sent[id - 1], kinds, old_to);
    }
    return count;
}

bool tallies_have_seen(const struct expect_view *view, const struct kinds_list *kinds)
{
    static const struct tallies start;
    peer_set all = peers_up_to(view->slots);
    return tallies_count_messages(&start, view, kinds, all, all) > 0;
}

static void add_type(struct seen_kinds *seen, struct message_label label)
{
    for (uint32_t i = 0; i < seen->type_count; i++)
        if (message_kinds_match(&seen->types[i], label)) return;
    if (label.type[0] == '\0' || seen->type_count == TALLY_ROWS_MAX) return;

    memcpy(seen->types[seen->type_count++].type, label.type, MESSAGE_TYPE_SIZE - 1);
}

struct seen_kinds tallies_find_seen(const struct expect_view *view, bool with_all_types)
{
    struct seen_kinds seen = { 0 };
    for (uint32_t id = 1; id <= view->slots; id++)
        for (uint32_t row = 0; row < message_tally_rows(view->sent[id]); row++) {
            struct message_label label = message_tally_label(view->sent[id], row);
            bool is_recognized = label.rpc_kind != RPC_UNRECOGNIZED;

            if (is_recognized) seen.rpcs |= (rpc_set)1 << label.rpc_kind;
            bool has_own_name =
                rpc_set_find(label.type, strnlen(label.type, MESSAGE_TYPE_SIZE)) == 0;
            if (!is_recognized || (with_all_types && has_own_name)) add_type(&seen, label);
        }
    return seen;
}

rpc_set tallies_hidden_kinds(const struct expect_view *view)
{
    if (!program_has(view->coverage.program, RUNS_PROGRAM)) return 0;

    struct seen_kinds seen = tallies_find_seen(view, false);
    rpc_set hidden = 0;
    for (enum rpc rpc = 0; rpc < RPC_COUNT; rpc++)
        if ((seen.rpcs & RPC_REPLIES(rpc)) == RPC_BIT(rpc, PART_REPLY))
            hidden |= RPC_BIT(rpc, PART_GRANTED) | RPC_BIT(rpc, PART_REFUSED);

    if (seen.type_count == 0 || view->coverage.steering.states_kinds) return hidden;
    if (seen.rpcs == 0) return ~(rpc_set)0;

    /* a cluster that has committed has exchanged all of these, so unknown types stand for them */
    const rpc_set vital[] = { RPC_BIT(RPC_REQUEST_VOTE, PART_REQUEST),
                              RPC_REPLIES(RPC_REQUEST_VOTE),
                              RPC_BIT(RPC_APPEND_ENTRIES, PART_REQUEST),
                              RPC_REPLIES(RPC_APPEND_ENTRIES) };
    for (size_t i = 0; i < COUNT(vital) && view->counts.commits > 0; i++)
        if ((seen.rpcs & vital[i]) == 0) hidden |= vital[i];
    return hidden;
}

void tallies_list_seen(struct out *out, const struct expect_view *view, bool with_all_types)
{
    struct seen_kinds seen = tallies_find_seen(view, with_all_types);
    const char *separator = " ";
    out_add(out, "the peers have sent");
    if (seen.rpcs == 0 && seen.type_count == 0) out_add(out, " no messages");

    for (uint32_t i = 0; i < seen.type_count; i++, separator = ", ") {
        out_add(out, "%s", separator);
        message_kinds_print(out, &seen.types[i]);
    }

    for (uint32_t kind = 0; kind < RPC_UNRECOGNIZED; kind++) {
        if (!(seen.rpcs >> kind & 1)) continue;

        /* a reply without a result has only the name of all replies */
        bool lacks_result = kind % PART_COUNT == PART_REPLY;
        rpc_set named = lacks_result ? RPC_REPLIES(kind / PART_COUNT) : (rpc_set)1 << kind;
        out_add(out, "%s", separator);
        message_kinds_print(out, &(struct message_kinds){ .rpcs = named });
        separator = ", ";
    }
}

/* fault/electable.c - counts the votes that each peer could get. */
#include "fault/electable.h"

/* [T §4.2.2] A removed peer may be needed until its removal is committed. */
static bool may_campaign(const struct candidacy *own, uint32_t id)
{
    if (peer_in(configuration_voters(&own->configuration), id)) return true;
    return !peer_in(own->configuration.learners, id) &&
           own->configuration.index > own->commit_index;
}

struct prospects electable_judge(const struct candidacy *candidacies, uint32_t slots,
                                 peer_set running)
{
    struct prospects prospects = { .dead = peers_up_to(slots) & ~running };
    for (uint32_t id = 1; id <= slots; id++) {
        const struct candidacy *own = &candidacies[id];
        if (!peer_in(running, id)) continue;
        if (!may_campaign(own, id)) {
            prospects.outsiders |= peer_bit(id);
            continue;
        }

        peer_set voters = configuration_voters(&own->configuration) & running, newer = 0;
        for (uint32_t voter = 1; voter <= slots; voter++)
            if (peer_in(voters, voter) && log_end_is_newer(candidacies[voter].last, own->last))
                newer |= peer_bit(voter);

        prospects.newer[id] = newer;
        prospects.missing[id] =
            (uint8_t)configuration_shortfall(&own->configuration, voters & ~newer);
        if (prospects.missing[id] == 0) prospects.winners |= peer_bit(id);
        else prospects.losers |= peer_bit(id);
    }
    return prospects;
}

/* Append the peers and the words that fit their number, as in "peers 1 2 are dead". */
static void out_clause(struct out *out, peer_set peers, const char *singular, const char *plural)
{
    bool is_single = peer_count(peers) == 1;
    out_add(out, is_single ? "peer " : "peers ");
    out_peers(out, peers);
    out_add(out, " %s", is_single ? singular : plural);
}

/* Explain the loss of peer `id`, and of all that lose in the same way. Return these peers. */
static peer_set describe_loss(struct out *out, const struct prospects *prospects, uint32_t id)
{
    peer_set alike = 0, newer = prospects->newer[id];
    unsigned missing = prospects->missing[id];
    for (uint32_t other = id; other <= PEER_MAX; other++)
        if (prospects->newer[other] == newer && prospects->missing[other] == missing)
            alike |= peer_bit(other);

    out_add(out, "; ");
    out_clause(out, alike, "lacks", "lack");
    out_add(out, " %u vote%s", missing, missing == 1 ? "" : "s");
    if (newer == 0) return alike;

    out_add(out, ", because ");
    out_clause(out, newer, "has a newer log", "have newer logs");
    return alike;
}

void electable_describe(struct out *out, const struct prospects *prospects)
{
    if (prospects->winners == 0) out_add(out, "no peer could win");
    else out_clause(out, prospects->winners, "could win", "could win");

    for (peer_set left = prospects->losers; left != 0;)
        left &= ~describe_loss(out, prospects, (uint32_t)__builtin_ctzll(left));

    if (prospects->dead != 0) {
        out_add(out, "; ");
        out_clause(out, prospects->dead, "is dead", "are dead");
    }
    if (prospects->paused != 0) {
        out_add(out, "; ");
        out_clause(out, prospects->paused, "is paused, but is counted",
                   "are paused, but are counted");
    }
    if (prospects->outsiders != 0) {
        out_add(out, "; ");
        out_clause(out, prospects->outsiders, "is not a voter", "are not voters");
    }
}

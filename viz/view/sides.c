/* viz/view/sides.c - chooses and describes the sides of a partition. */
#include "viz/view/sides.h"

#include "fault/syntax/command_syntax.h"
#include "replay/model/summary/quorum_text.h"
#include "replay/model/summary/summary.h"

#include <string.h>

/* Return the peers on the side of `peer`. Without a partition, return all peers. */
peer_set side_of(const struct cluster_state *cluster, uint32_t peer)
{
    peer_set groups[PEER_MAX];
    uint32_t count = summary_partition(cluster, groups);
    for (uint32_t i = 0; i < count; i++)
        if (peer_in(groups[i], peer)) return groups[i];
    return peers_up_to(cluster->slots);
}

bool side_has_majority(const struct cluster_state *cluster, peer_set side)
{
    return quorum_is_known(cluster) &&
           state_has_quorum(cluster, PEER_NONE, side & state_running(cluster));
}

static bool has_leader(const struct cluster_state *cluster, uint32_t peer)
{
    return (summary_leaders(cluster) & side_of(cluster, peer)) != 0;
}

uint32_t side_receiver(const struct cluster_state *cluster, uint32_t peer)
{
    peer_set leaders = summary_leaders(cluster) & side_of(cluster, peer);
    if (peer_in(leaders, cluster->leader)) return cluster->leader;
    return leaders != 0 ? (uint32_t)__builtin_ctzll(leaders) : peer;
}

uint32_t side_next(const struct cluster_state *cluster, uint32_t peer)
{
    peer_set groups[PEER_MAX];
    uint32_t count = summary_partition(cluster, groups);
    for (uint32_t i = 0; i < count; i++)
        if (peer_in(groups[i], peer))
            return side_receiver(cluster, (uint32_t)__builtin_ctzll(groups[(i + 1) % count]));
    return peer;
}

bool side_is_electing(const struct cluster_state *cluster, uint32_t peer)
{
    return !has_leader(cluster, peer) && side_has_majority(cluster, side_of(cluster, peer));
}

uint32_t side_suggest(const struct view *view, const struct cluster_state *cluster)
{
    peer_set groups[PEER_MAX];
    uint32_t count = summary_partition(cluster, groups), fallback = 0;
    if (count < 2) return 0;
    peer_set smallest = groups[0];
    for (uint32_t i = 1; i < count; i++)
        if (peer_count(groups[i]) < peer_count(smallest)) smallest = groups[i];
    uint32_t first = view->has_selected ? view->selected : (uint32_t)__builtin_ctzll(smallest);
    uint32_t peer = side_receiver(cluster, first);
    for (uint32_t i = 0; i < count; i++, peer = side_next(cluster, peer)) {
        if (!has_leader(cluster, peer) && !side_is_electing(cluster, peer)) continue;
        if ((side_of(cluster, peer) & view->writes.written) == 0) return peer;
        if (fallback == 0) fallback = peer;
    }
    return fallback != 0 ? fallback : peer;
}

bool side_switches_next(const struct view *view, const struct cluster_state *cluster)
{
    uint32_t other = side_next(cluster, view->prompt.side);
    return has_leader(cluster, view->prompt.side) &&
           (side_of(cluster, other) & view->writes.written) == 0 &&
           (has_leader(cluster, other) || side_is_electing(cluster, other));
}

/* Add a voter to `minority` if the other peers remain a quorum. */
static void grow_minority(const struct cluster_state *cluster, peer_set *minority, uint32_t id)
{
    peer_set larger = *minority | (peer_bit(id) & state_voters(cluster, PEER_NONE));
    if (state_has_quorum(cluster, PEER_NONE, ~larger)) *minority = larger;
}

void side_choose_minority(struct out *out, const struct cluster_state *cluster, uint32_t first)
{
    uint32_t peers = cluster->slots;
    peer_set minority = peer_bit(first);
    /* dead peers come first, so that the other side keeps a running majority */
    for (uint32_t id = 1; id <= peers; id++)
        if (!cluster->peer[id].process.alive) grow_minority(cluster, &minority, id);
    for (uint32_t i = 1; i < peers; i++)
        grow_minority(cluster, &minority, (first - 1 + i) % peers + 1);

    out_peers(out, minority);
    out_add(out, peers < 10 ? " | " : " | rest");
    if (peers < 10) out_peers(out, peers_up_to(peers) & ~minority);
}

const char *side_name(const struct cluster_state *cluster, uint32_t peer)
{
    if (!quorum_is_known(cluster)) return "side";

    peer_set running = side_of(cluster, peer) & state_running(cluster);
    return state_has_quorum(cluster, side_receiver(cluster, peer), running) ? "majority"
                                                                            : "minority";
}

void side_describe(struct out *out, const struct cluster_state *cluster, uint32_t peer)
{
    peer_set side = side_of(cluster, peer);
    peer_set running = side & state_running(cluster); /* only these count for the side's name */
    uint32_t receiver = side_receiver(cluster, peer);
    if (has_leader(cluster, peer))
        out_add(out, "goes to %sleader %u in the ",
                summary_is_stale_leader(cluster, receiver) ? "stale " : "", receiver);
    else out_add(out, "goes to the ");
    out_add(out, "%s (", side_name(cluster, peer));
    out_peers(out, running != 0 ? running : side);
    out_add(out, ")");
    if (has_leader(cluster, peer) || !quorum_is_known(cluster)) return;
    out_add(out, side_is_electing(cluster, peer) ? ", which has no leader yet"
                                                 : ", which cannot elect a leader");
}

bool side_predict(struct out *out, const struct cluster_state *cluster, const char *line)
{
    if (cluster->leader == 0 || !quorum_is_known(cluster)) return false;

    struct command command;
    struct parse_error error;
    char copy[LINE_MAX_BYTES];
    snprintf(copy, sizeof(copy), "%s", line);
    if (command_parse_line(copy, cluster->slots, &command, &error) != ERR_OK) return false;
    if (command.verb != VERB_PARTITION) return false;

    peer_set rest = peers_up_to(cluster->slots), own = 0;
    bool has_majority = false;
    for (uint32_t i = 0; i < command.groups; i++) rest &= ~command.group[i].peers;
    for (uint32_t i = 0; i < command.groups; i++) {
        peer_set side = command.group[i].peers;
        bool follows_all_others = i > 0 && i + 1 == command.groups;
        bool is_rest = follows_all_others && command.group[i].words == SELECT_BIT(REST);
        /* only the supervisor resolves names such as "follower" */
        if (side == 0 && !is_rest) return false;
        if (side == 0) side = rest;
        if (peer_in(side, cluster->leader)) own = side;
        has_majority |= side_has_majority(cluster, side);
    }
    if (own == 0) return false;
    if (side_has_majority(cluster, own))
        out_add(out, "leader %u keeps its majority; the other side cannot elect one",
                cluster->leader);
    else
        out_add(out, "leader %u loses its majority; %s", cluster->leader,
                has_majority ? "the other side elects a new one" : "no side can commit");
    return true;
}

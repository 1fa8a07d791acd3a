/* ctl/playground/guide.c - finds the step of the guide that fits a moment. */
#include "ctl/playground/guide.h"

#include "replay/model/summary/summary.h"
#include "viz/view/sides.h"

#include <string.h>

enum guide_step { GUIDE_ELECT, GUIDE_PARTITION, GUIDE_WRITE, GUIDE_WAIT, GUIDE_HEAL };

static bool has_write(const json_t *writes, const char *member, const char *kind)
{
    size_t i;
    const json_t *write;
    json_array_foreach (writes, i, write)
        if (strcmp(json_string_value(json_object_get(write, member)), kind) == 0) return true;
    return false;
}

static bool has_waiting_write(const json_t *writes, uint32_t peer)
{
    size_t i;
    const json_t *write;
    json_array_foreach (writes, i, write) {
        bool is_waiting = strcmp(json_string_value(json_object_get(write, "kind")), "waiting") == 0;
        if (is_waiting && json_integer_value(json_object_get(write, "peer")) == peer) return true;
    }
    return false;
}

/* Return the index of an entry of this peer that will be replaced, or 0. */
static uint64_t find_doomed_index(const json_t *writes, uint32_t peer)
{
    size_t i;
    const json_t *write;
    json_array_foreach (writes, i, write) {
        json_int_t index = json_integer_value(json_object_get(write, "doomedIndex"));
        if (index != 0 && json_integer_value(json_object_get(write, "peer")) == peer)
            return (uint64_t)index;
    }
    return 0;
}

/* Return a leader whose side of a partition is a minority, or 0. */
static uint32_t cut_off_leader(const struct cluster_state *cluster)
{
    for (uint32_t id = 1; id <= cluster->slots; id++)
        if (peer_in(summary_leaders(cluster), id) &&
            !state_has_quorum(cluster, id, side_of(cluster, id)))
            return id;
    return 0;
}

/* `peer` may be 0, and `action` NULL. */
static json_t *step_json(enum guide_step step, uint32_t peer, const char *action)
{
    json_t *steps = json_pack(
        "[sssss]", "Watch the peers elect a leader.", "Press Partition to cut the leader off.",
        "Click the cut-off leader, and write there.", "Wait until the majority has a leader.",
        "Press Heal, and watch the logs.");
    return json_pack("{s:s,s:s,s:o,s:i,s:i,s:s*}", "title", "Can you lose a write?", "text",
                     "Or click any peer, link or message.", "steps", steps, "step", (int)step,
                     "peer", (int)peer, "action", action);
}

/* Once the majority has committed, say what healing will do to the cut-off leader's entry. */
static json_t *heal_step_json(const json_t *writes, uint32_t cut_off)
{
    json_t *guide = step_json(GUIDE_HEAL, 0, "heal");
    uint64_t index = find_doomed_index(writes, cut_off);
    if (index == 0) return guide;

    json_t *text =
        json_sprintf("Press Heal: peer %u's entry %llu will be replaced.", cut_off, U(index));
    json_array_set_new(json_object_get(guide, "steps"), GUIDE_HEAL, text);
    return guide;
}

json_t *guide_json(const struct cluster_state *cluster, const json_t *writes)
{
    if (has_write(writes, "kind", "lost"))
        return json_pack(
            "{s:s,s:s}", "title", "You have lost a write", "text",
            "That is safe, because the client never got an ok. Ask why, below, or choose a bug in "
            "the menu.");
    if (state_alive(cluster) == 0)
        return json_pack("{s:s,s:s}", "title", "No peer is running", "text",
                         "Click one to restart it.");

    peer_set leaders = summary_leaders(cluster);
    uint32_t cut_off = cut_off_leader(cluster);
    if (cut_off != 0) {
        if (!has_waiting_write(writes, cut_off)) return step_json(GUIDE_WRITE, cut_off, NULL);
        if (peer_count(leaders) == 1) return step_json(GUIDE_WAIT, 0, NULL);
        return heal_step_json(writes, cut_off);
    }
    if (has_write(writes, "outcome", "lost")) return step_json(GUIDE_HEAL, 0, NULL);
    if (leaders == 0) return step_json(GUIDE_ELECT, 0, NULL);

    bool is_split = side_of(cluster, 1) != peers_up_to(cluster->slots);
    return step_json(GUIDE_PARTITION, 0, is_split ? "heal" : "partition");
}

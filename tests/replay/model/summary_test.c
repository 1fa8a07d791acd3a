/* tests/replay/model/summary_test.c - the sentences that describe a cluster. */
#include <stdlib.h>
#include <string.h>

#include "replay/model/summary/summary.h"
#include "tests/harness/group.h"
#include "tests/harness/viz/scenes.h"
#include "viz/paint/paint.h"

static void nothing(struct cluster_state *state)
{
    UNUSED(state);
}

static void set_dead(struct cluster_state *state, uint32_t id)
{
    state->peer[id].process.alive = 0;
}

static void set_cut(struct cluster_state *state, uint32_t a, uint32_t b)
{
    state->link[a][b].rule.cut = state->link[b][a].rule.cut = 1;
}

static void cannot_receive(struct cluster_state *state)
{
    for (uint32_t from = 1; from < 5; from++) state->link[from][5].rule.cut = 1;
}

static void one_lossy_link(struct cluster_state *state)
{
    state->link[2][3].rule.loss_ppm = PPM / 2;
}

static void lossy_peer(struct cluster_state *state)
{
    for (uint32_t id = 1; id <= 5; id++)
        if (id != 3) state->link[id][3].rule.loss_ppm = state->link[3][id].rule.loss_ppm = 300000;
}

static void faulty_peer(struct cluster_state *state)
{
    lossy_peer(state);
    one_lossy_link(state);
}

static void one_dead(struct cluster_state *state)
{
    set_dead(state, 5);
}

static void two_dead(struct cluster_state *state)
{
    set_dead(state, 1);
    set_dead(state, 5);
}

static void three_dead(struct cluster_state *state)
{
    two_dead(state);
    set_dead(state, 4);
}

static void leader_and_majority_dead(struct cluster_state *state)
{
    two_dead(state);
    set_dead(state, 2);
}

static void leader_dead(struct cluster_state *state)
{
    set_dead(state, 2);
    state->leaderless_ns = 340 * NS_PER_MS;
}

static void candidates(struct cluster_state *state)
{
    leader_dead(state);
    state->peer[1].page.role = state->peer[3].page.role = CANDIDATE;
    state->peer[1].page.term = state->peer[3].page.term = 12;
}

static void split_vote(struct cluster_state *state)
{
    candidates(state);
    for (uint32_t id = 1; id <= 3; id += 2) {
        state->peer[id].page.votes = peer_bit(id) | peer_bit(id + 1);
        state->peer[id].rejections = peers_up_to(5) & ~state->peer[id].page.votes;
        state->peer[id].vote_term = 12;
    }
}

static void split_without_isolated_peer(struct cluster_state *state)
{
    split_vote(state);
    state->peer[2].process.alive = 1;
    for (uint32_t id = 1; id <= 5; id++)
        if (id != 2) set_cut(state, 2, id);
    state->peer[1].page.votes = peer_bit(1) | peer_bit(5);
    state->peer[3].page.votes = peer_bit(3) | peer_bit(4);
    state->peer[1].rejections = state->peer[3].page.votes;
    state->peer[3].rejections = state->peer[1].page.votes;
}

static void winner_dead(struct cluster_state *state)
{
    split_vote(state);
    state->peer[2].page.term = 12;
}

static void leader_cut_off(struct cluster_state *state)
{
    for (uint32_t id = 3; id <= 5; id++) set_cut(state, 2, id);
}

static void leader_cannot_send(struct cluster_state *state)
{
    for (uint32_t id = 1; id <= 5; id++) state->link[2][id].rule.cut = id != 2;
}

static void leader_sends_to_one(struct cluster_state *state)
{
    leader_cannot_send(state);
    state->link[2][4].rule.cut = false;
}

static void leader_cut_off_in_old_term(struct cluster_state *state)
{
    leader_cut_off(state);
    state->peer[3].page.role = CANDIDATE;
    state->peer[3].page.term = 5;
}

static void no_majority_connected(struct cluster_state *state)
{
    leader_cut_off(state);
    set_cut(state, 2, 1);
    two_dead(state);
}

static void old_leader_cut_off(struct cluster_state *state)
{
    leader_cut_off(state);
    state->peer[4].page.role = LEADER;
    state->peer[4].page.term = 5;
}

/* The links are healed, but peer 2 has not yet heard of term 5, whose leader has died. */
static void new_leader_dead(struct cluster_state *state)
{
    for (uint32_t id = 1; id <= 5; id++) state->peer[id].page.term = id == 2 ? 4 : 5;
    set_dead(state, 4);
}

static void all_peers_in_new_term_dead(struct cluster_state *state)
{
    for (uint32_t id = 3; id <= 5; id++) {
        state->peer[id].page.term = 5;
        set_dead(state, id);
    }
}

static void follower_in_new_term(struct cluster_state *state)
{
    state->peer[3].page.term = 5;
}

static void partition(struct cluster_state *state)
{
    old_leader_cut_off(state);
    for (uint32_t id = 3; id <= 5; id++) set_cut(state, 1, id);
}

static void leader_paused(struct cluster_state *state)
{
    state->peer[2].process.paused = 1;
}

static void candidate_for_paused_leader(struct cluster_state *state)
{
    leader_paused(state);
    state->peer[3].page.role = CANDIDATE;
    state->peer[3].page.term = 5;
}

static void leader_lost_just_now(struct cluster_state *state)
{
    leader_dead(state);
    state->leaderless_ns = 20 * NS_PER_MS;
}

static void disk_failed(struct cluster_state *state)
{
    state->peer[3].page.disk_errno = 28;
    state->peer[1].process.paused = 1;
}

static void peer_starting(struct cluster_state *state)
{
    state->peer[3].page.start_bytes = 1;
}

static void replies_cut(struct cluster_state *state)
{
    state->link[3][2].rule.cut = true;
}

/* Each row changes a cluster in which peer 2 is the leader of term 4. Afterwards, `peer` must have
 * the state `expected`. */
static const struct summary_row {
    const char *name;
    void (*change)(struct cluster_state *state);
    const char *sentences;
    uint32_t peer;
    const char *expected;
} summary_rows[] = {
    { "a leader and its term", nothing, "Peer 2 leads term 4.", 2, "leader" },
    { "a dead peer", one_dead, "Peer 2 leads term 4. Peer 5 is dead.", 5, "dead" },
    { "a lossy link", one_lossy_link, "Peer 2 leads term 4. 50% loss on link 2 > 3.", 2, "leader" },
    { "a follower that cannot reply", replies_cut, "Peer 2 leads term 4. Link 3 > 2 is cut.", 3,
      "follower" },
    { "a lossy peer", lossy_peer, "Peer 2 leads term 4. 30% loss on peer 3.", 2, "leader" },
    { "different faults on one peer", faulty_peer,
      "Peer 2 leads term 4. Peer 3's links are faulty.", 2, "leader" },
    { "two dead peers", two_dead, "Peer 2 leads term 4. Peers 1 and 5 are dead.", 3, "follower" },
    { "a leader without a majority", three_dead, "Peer 2 leads term 4. Peers 1, 4 and 5 are dead.",
      2, "leader" },
    { "too many peers are dead to elect a leader", leader_and_majority_dead,
      "There is no leader. Peers 1, 2 and 5 are dead.", 2, "dead" },
    { "time without a leader", leader_dead, "No leader for 0.3 s. Peer 2 is dead.", 1, "follower" },
    { "candidates", candidates,
      "No leader for 0.3 s. Peers 1 and 3 are candidates in term 12. Peer 2 is dead.", 1,
      "candidate" },
    { "a split vote", split_vote, "The vote in term 12 is split 2-2. Peer 2 is dead.", 3,
      "candidate" },
    { "an isolated peer cannot decide a split vote", split_without_isolated_peer,
      "The vote in term 12 is split 2-2. Peer 2 leads term 4, but is cut off.", 3, "candidate" },
    { "the vote is not split if its winner has died", winner_dead,
      "No leader for 0.3 s. Peers 1 and 3 are candidates in term 12. Peer 2 is dead.", 3,
      "candidate" },
    { "links that are cut in one direction", cannot_receive,
      "Peer 2 leads term 4. Peer 5 cannot receive.", 5, "follower" },
    { "a leader whose links are cut in one direction", leader_cannot_send,
      "Peer 2 leads term 4, but cannot send.", 2, "leader (cut)" },
    { "a leader that can send to a minority", leader_sends_to_one,
      "Peer 2 leads term 4, but reaches no majority.", 2, "leader (cut)" },
    { "a leader that is cut off", leader_cut_off, "Peer 2 leads term 4, but is cut off.", 2,
      "leader (cut)" },
    { "a leader that is cut off, and a newer term", leader_cut_off_in_old_term,
      "Peer 2 leads term 4, but is cut off. Peer 3 is a candidate in term 5.", 2, "stale leader" },
    { "no majority of the peers can communicate", no_majority_connected,
      "Peer 2 leads term 4, but is cut off. Peers 1 and 5 are dead.", 3, "follower" },
    { "a leader that was replaced", old_leader_cut_off,
      "Peer 4 leads term 5. Peer 2 thinks it leads term 4.", 2, "stale leader" },
    { "a leader that was replaced by a peer that has died", new_leader_dead,
      "Term 5 has no leader. Peer 4 is dead. Peer 2 thinks it leads.", 2, "stale leader" },
    { "a leader that was replaced, but all peers in the newer term are dead",
      all_peers_in_new_term_dead,
      "Term 4 has no leader. Peers 3, 4 and 5 are dead. Peer 2 thinks it "
      "leads.",
      2, "stale leader" },
    { "a leader with a majority, and a peer in a newer term", follower_in_new_term,
      "Peer 2 leads term 4.", 2, "leader" },
    { "a partition", partition,
      "Peer 4 leads term 5. Peer 2 thinks it leads term 4. Partition: 1 2 | 3 4 5.", 2,
      "stale leader" },
    { "a paused leader", leader_paused, "Peer 2 leads term 4, but is paused.", 2, "paused leader" },
    { "a candidate while the leader is paused", candidate_for_paused_leader,
      "Peer 2 leads term 4, but is paused. Peer 3 is a candidate in term 5.", 3, "candidate" },
    { "the leader has just died", leader_lost_just_now, "There is no leader. Peer 2 is dead.", 2,
      "dead" },
    { "a peer that is still starting", peer_starting, "Peer 2 leads term 4.", 3, "starting" },
    { "a failing disk", disk_failed,
      "Peer 2 leads term 4. Peer 3 cannot write to its disk. Peer 1 is paused.", 3, "disk error" },
};

static void cluster_is_described(void **state)
{
    const struct summary_row *row = *state;
    struct model *model = scene_steady();
    struct summary summary;
    char text[SUMMARY_SENTENCES * SUMMARY_BYTES] = "";
    row->change(&model->cluster);
    state_derive(&model->cluster);
    summary_write(&model->cluster, NULL, &summary);
    for (uint32_t i = 0; i < summary.count; i++) {
        if (i > 0) strcat(text, " ");
        strcat(text, summary.sentence[i]);
    }
    assert_string_equal(text, row->sentences);
    assert_string_equal(summary_peer(&model->cluster, row->peer), row->expected);
    bool is_stale = strcmp(row->expected, "stale leader") == 0;
    assert_int_equal(peer_ink(model, row->peer) == INK_STALE_LEADER, is_stale);
    free(model);
}

/* The summary also counts votes that arrive after the election. Peer 1 wins term 2 with the votes
 * of peers 1 and 2, and then the other peers reply. */
static void late_votes_are_counted(void **state)
{
    UNUSED(state);
    struct cluster_state cluster = { .slots = 4 };
    struct model_peer *peer = &cluster.peer[1];
    peer->page.term = 2;
    peer->page.votes = peer_bit(1) | peer_bit(2);
    state_count_vote(&cluster, &(struct trace_event){
                                   .kind = TRACE_VOTE_LATE, .self = 1, .other = 3, .term = 2 });
    state_count_vote(&cluster,
                     &(struct trace_event){
                         .kind = TRACE_VOTE_REJECTION_RECEIVED, .self = 1, .other = 4, .term = 2 });
    assert_int_equal(state_votes(peer), peers_up_to(3));
    assert_int_equal(state_rejections(peer), peer_bit(4));
    peer->page.term = 3; /* a new election */
    peer->page.votes = peer_bit(1);
    assert_int_equal(state_votes(peer), peer_bit(1));
    assert_int_equal(state_rejections(peer), 0);
}

int main(void)
{
    GROUP_TEST(late_votes_are_counted);
    GROUP_ROWS(summary_rows, name, cluster_is_described);
    return group_run("summary");
}

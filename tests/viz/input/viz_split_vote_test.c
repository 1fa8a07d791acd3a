/* tests/viz/input/viz_split_vote_test.c - V causes a tie between as few candidates as possible. */
#include <stdlib.h>
#include <string.h>

#include "tests/harness/group.h"
#include "tests/harness/viz/terminal.h"
#include "viz/model/tie.h"

/* Each character is a peer in term 1: L leads, f follows, b is behind, x is dead, z is paused, i is
 * isolated, n is a follower in a newer term, and A leads with an entry that no follower has. */
static const struct plan_row {
    const char *name, *peers;
    /* for each peer, C for a candidate, or its choice, or "-"; or else a part of the reason */
    const char *plan;
} plan_rows[] = {
    { "five peers vote 2-2-1", "Lffff", "2CCC3" },
    { "four peers vote 2-2", "fffL", "CC12" },
    { "six peers vote 3-3", "fffffL", "CC1122" },
    { "seven peers vote 3-3-1", "ffffffL", "CCC1122" },
    { "three followers vote 1-1-1", "fff", "CCC" },
    { "the leader of three peers must step down first", "Lff", "-C-" },
    { "the leader of two peers must step down first", "Lf", "-C" },
    { "a dead peer leaves 2-2", "xfffL", "-CC23" },
    { "an isolated peer leaves 2-2", "ifffL", "-CC23" },
    { "a peer that is behind is a voter", "bffL", "3CC2" },
    { "a leader with a longer log votes for no candidate", "Affff", "-CC23" },
    { "a peer in a newer term first brings the others to its term", "Lffnf", "---C-" },
    { "a single peer cannot tie", "L", "single peer" },
    { "a minority cannot tie", "Lfxxi", "majority" },
    { "a paused peer prevents a tie", "Lfffz", "paused" },
};

static void plan_is_as_expected(void **state)
{
    const struct plan_row *row = *state;
    struct cluster_state *cluster = calloc(1, sizeof(*cluster));
    struct tie tie;
    char plan[PEER_MAX + 1] = "";
    cluster->slots = (uint32_t)strlen(row->peers);
    for (uint32_t id = 1; id <= cluster->slots; id++) {
        struct model_peer *peer = &cluster->peer[id];
        char kind = row->peers[id - 1];
        peer->process.alive = kind != 'x';
        peer->process.paused = kind == 'z';
        peer->page.role = kind == 'L' || kind == 'A' ? LEADER : FOLLOWER;
        peer->page.term = kind == 'n' ? 2 : 1;
        peer->page.last_index = kind == 'b' ? 1 : kind == 'A' ? 3 : 2;
        for (uint32_t to = 1; to <= cluster->slots; to++)
            cluster->link[id][to].rule.cut = kind == 'i';
    }
    const char *reason = tie_plan(cluster, &tie);
    for (uint32_t id = 1; id <= cluster->slots; id++)
        plan[id - 1] = peer_in(tie.candidates, id) ? 'C' : "-1234567"[tie.choice[id]];
    if (reason != NULL) assert_non_null(strstr(reason, row->plan));
    else assert_string_equal(plan, row->plan);
    free(cluster);
}

/* Return true if all peers have committed an entry. Until then, the leader would refuse to vote. */
static bool is_replicated(struct terminal *terminal, uint32_t peers)
{
    json_t *status = terminal_ask(terminal, "status\n");
    bool all = status != NULL;
    for (uint32_t id = 1; id <= peers && all; id++)
        all = json_number(status_peer(status, id), "commit_index") > 0;
    json_decref(status);
    return all;
}

static void split_twice(const char *peers, const char *sentence)
{
    static struct terminal terminal;
    terminal = (struct terminal){ .name = "split" };
    terminal_open(&terminal, 80, 24, (const char *[]){ "up", "-N", "split", "-n", peers, NULL });
    terminal_type(&terminal, "", "noop");
    WAIT_UNTIL(is_replicated(&terminal, (uint32_t)(peers[0] - '0')));
    for (int i = 0; i < 2; i++) {
        terminal_type(&terminal, "V\f", sentence); /* Ctrl-L redraws the whole screen */
        /* with held messages, the header would say "step mode" */
        WAIT_UNTIL((terminal_read(&terminal), strstr(terminal.output, "clock stopped") != NULL));
    }
    json_decref(terminal_ask(&terminal, "down\n"));
    assert_int_equal(terminal_close(&terminal), 0);
}

static void five_peers_freeze_at_the_tie(void **state)
{
    UNUSED(state);
    split_twice("5", "is split 2-2-1.");
}

static void three_peers_freeze_at_the_tie(void **state)
{
    UNUSED(state);
    split_twice("3", "is split 1-1-1.");
}

int main(void)
{
    GROUP_ROWS(plan_rows, name, plan_is_as_expected);
    const struct CMUnitTest live[] = { IN_SANDBOX(five_peers_freeze_at_the_tie),
                                       IN_SANDBOX(three_peers_freeze_at_the_tie) };
    return cmocka_run_group_tests(live, NULL, NULL) + group_run("split vote");
}

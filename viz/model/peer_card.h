/* viz/model/peer_card.h - decides what is shown about one peer, for the terminal and the web page.
 * Owns   the texts on a peer's card, when it has votes or a timer, and the variables of [R Fig.2].
 * Leaves their places to viz/paint/diagram/card.c, viz/paint/panes/peer_pane.c and
 *        viz/export/web/web_state.c.
 * In all functions, `id` is in 1..slots. A value that the peer does not report appears as "?".
 *
 * To add a field, such as `applied 7`:
 * 1. viz/model/peer_card.h: add a name to `enum card_field`, and its text to `peer_card_field`
 *    in peer_card.c. The terminal and the web page both get it from there.
 * 2. viz/paint/diagram/card.c: give it a place in the terminal, at least on a large card, as
 *    `paint_body` does for the log's length. `ringside play FILE --dump --size 160x50` shows
 *    large cards.
 * 3. viz/export/web/web_state.c: say in `has_field` when the page shows it.
 * 4. Run `make test TESTS=peer_card`.
 *
 * To list a value among the variables of Figure 2 instead, add it to `enum peer_variable` and
 * `peer_card_variable`. The peer pane and the playground then show it.
 *
 * If peers don't publish the value yet, first add it to `struct status_page`
 * (shm/status_page.h). Ringside's Raft sets it in node/main_loop.c, and host/report/reporter.c
 * sets it for users' nodes. A replay derives it from events in replay/record/apply_event.c; add
 * it to the comparison in tests/replay/record/apply_event_test.c. Keyframes store it once it has
 * a row in replay/format/record_tables.c. */
#ifndef VIZ_MODEL_PEER_CARD_H
#define VIZ_MODEL_PEER_CARD_H

#include "replay/model/model.h"

/* ---- the card ---- */

enum card_field { CARD_TERM, CARD_COMMIT, CARD_LOG_LENGTH, CARD_FIELD_COUNT };

struct card_text {
    char text[48];
};

/* Return a field with its label, such as "term 4", or "" if the card omits it. */
struct card_text peer_card_field(const struct cluster_state *cluster, uint32_t id,
                                 enum card_field field);

/* Return true if the peer asks for votes, or has won within the last few seconds. Later, its votes
 * would be mistaken for the peers that support it now. */
bool peer_card_has_votes(const struct model *model, uint32_t id);

/* Return the candidate that a node without reports has granted its vote in its last seen term. */
uint64_t peer_card_seen_vote(const struct model_peer *peer);

/* A peer's part as a voter in its current term. At most one member is not 0. */
struct card_ballot {
    uint32_t voted_for;
    uint32_t rejected; /* a candidate that the peer has refused, if it has voted for none */
};
/* Return the ballot of a live peer that is a follower or is paused. Other peers have none. */
struct card_ballot peer_card_ballot(const struct cluster_state *cluster, uint32_t id);

/* Count the replies for a leader's last entry while others are still missing: "2 of 3 ok". Return
 * "" if there is no such count. If `follows_number` is set, the text begins with a word. */
struct card_text peer_card_replies(const struct model *model, uint32_t id, bool follows_number);

bool peer_card_can_time_out(const struct cluster_state *cluster, uint32_t id);
/* Get the timer as state_timer_left_ppm does. Return false if the card has no timer. */
bool peer_card_timer(const struct cluster_state *cluster, uint32_t id, uint32_t *left_ppm);

/* ---- the variables of Figure 2 ---- */

/* The state of all servers. The persistent variables come first. */
enum peer_variable {
    VARIABLE_CURRENT_TERM,
    VARIABLE_VOTED_FOR,
    VARIABLE_LOG,
    VARIABLE_COMMIT_INDEX,
    VARIABLE_LAST_APPLIED,
    VARIABLE_COUNT
};

struct variable_text {
    const char *name; /* as in the paper */
    bool is_volatile; /* a dead peer has lost it; `value` is then the last one */
    char value[48];
};
struct variable_text peer_card_variable(const struct model_peer *peer, enum peer_variable variable);

/* Return the peers for which `id` has a nextIndex or a matchIndex. Only a live leader has any. */
peer_set peer_card_followers(const struct cluster_state *cluster, uint32_t id);
/* Return these two variables of a leader for one of those peers. */
struct variable_text peer_card_next_index(const struct model_peer *leader, uint32_t follower);
struct variable_text peer_card_match_index(const struct model_peer *leader, uint32_t follower);

#endif

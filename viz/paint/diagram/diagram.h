/* viz/paint/diagram/diagram.h - the state of the cluster diagram while it is being drawn, and the
 * functions that draw its parts.
 * Owns   the record of the cells that marks and labels occupy.
 * Leaves the order of the parts to viz/paint/diagram/cluster_pane.c.
 *
 * Peers are boxes, and each link has its own wire. Circles of Braille dots look grainy in a real
 * terminal. With one trunk for a leader's wires, a reader cannot tell where a message is going. */
#ifndef VIZ_PAINT_DIAGRAM_DIAGRAM_H
#define VIZ_PAINT_DIAGRAM_DIAGRAM_H

#include "replay/model/client.h"
#include "viz/paint/diagram/message_position.h"
#include "viz/paint/diagram/placement.h"

/* A visible message. */
struct drawn_message {
    const struct transit *transit;
    struct route wire;
    int step; /* position of the message on its wire */
    /* draw the message as lost; false on a cut link, where the cut mark already shows the loss */
    bool is_lost;
    bool is_stream; /* the mark stands for all entries, heartbeats and replies on a busy link */
};
/* A label in the last row of a card, such as " isolated " or " out: drop 30% ". */
struct peer_label {
    char text[LABEL_MAX]; /* "" if the peer has no label */
    /* Faults that are too long for `text`, or "". They stand next to the card, in two rows. */
    char long_text[160];
    enum ink ink;
    /* links in these directions need no label of their own if they have this rule */
    const struct link_rule *outgoing, *incoming;
};
enum { CLIENT_MESSAGES = 2 }; /* enough for a write to each side of a partition */
/* The client, and its requests and answers, the most important one first. */
struct drawn_client {
    bool is_shown, is_load;
    struct rectangle box;
    uint32_t count;
    struct client_message {
        const struct client_operation *operation;
        struct client_trip trip;
    } message[CLIENT_MESSAGES];
    /* The wire of each message, from its sender to its receiver. Without messages, the first one
     * belongs to the load. An unused wire is { 0 }, so its length is negative. */
    struct route wire[CLIENT_MESSAGES];
};
struct diagram {
    const struct area *area;
    const struct model *model;
    const struct view *view;
    struct placement placement;
    struct router *router;
    peer_set wired[PLACED_MAX + 1];    /* the peers to which each peer has a wire */
    peer_set bypassed[PLACED_MAX + 1]; /* those to which it has a second one, beside a cut */
    struct route wire[PLACED_MAX + 1][PLACED_MAX + 1]; /* indexed by sender and receiver */
    uint8_t *wire_count; /* for each cell, the number of wires that pass through it */
    bool *occupied;      /* for each cell, whether a card or a label is already drawn there */
    bool is_still;       /* messages are stationary or slow enough for their labels to be read */
    bool is_busy;        /* clients are writing continuously, so entries are not labeled */
    /* the faults that most links have, as after "drop 10%"; NULL if there are none */
    const struct link_rule *common_rule;
    bool all_share_rule; /* every link has the faults of common_rule, and some may have more */
    struct peer_label label[PLACED_MAX + 1];
    /* if there are too many candidates, the only one whose requests are shown; otherwise 0 */
    uint32_t focus;
    uint32_t messages;
    struct drawn_message message[IN_FLIGHT_MAX + IN_FLIGHT_ENDED];
    struct drawn_client client;
};

/* ---- free cells: diagram.c ---- */

/* Return true if `width` cells are inside the area, and not reserved. */
bool diagram_is_free(const struct diagram *diagram, struct point p, int width);
/* If `width` cells are free, reserve them and return true. */
bool diagram_reserve(const struct diagram *diagram, struct point p, int width);
/* Record the cells of a wire, so that labels can avoid them. */
void diagram_count_wire(const struct diagram *diagram, const struct route *wire);
/* Return the colors of a label. In big type, `ink` becomes the background. */
enum ink diagram_label_ink(const struct diagram *diagram, enum ink ink);
/* Draw a label next to a cell of a link. If there is not enough room, omit its details, or the
 * whole label. */
void diagram_paint_label(const struct diagram *diagram, struct point at, enum ink ink,
                         const struct spans *label, bool marks_omission, struct hit link);
/* Return true if there is room for the label `text` next to a cell, clear of all wires. */
bool diagram_has_clear_place(const struct diagram *diagram, struct point at, const char *text);
/* Find a cell of `wire` that has room for the label `text` next to it, clear of all wires. Return
 * the one closest to `step`, or the cell at `step` if there is none. */
struct point diagram_clear_cell(const struct diagram *diagram, const struct route *wire, int step,
                                const char *text);
/* Move `at` to the closest cell that has room for the label `text` next to it. */
void diagram_find_room(const struct diagram *diagram, const char *text, struct point *at);
/* Reserve two rows of `width` cells that touch a box and are clear of all wires. Return false if
 * there is no room. */
bool diagram_reserve_at_box(const struct diagram *diagram, struct rectangle box, int width,
                            struct point *place);
/* Return true if `step` is a cell of `wire` that belongs to no other wire. */
bool diagram_is_own_step(const struct diagram *diagram, const struct route *wire, int step);
/* Return the step closest to `progress` whose cell belongs to no other wire. */
int diagram_own_step_at(const struct diagram *diagram, const struct route *wire, double progress);

/* ---- walls: diagram_walls.c ---- */

void diagram_paint_walls(const struct diagram *diagram);

/* ---- cards: card.c ---- */

struct card {
    const struct model *model;
    const struct view *view;
    uint32_t id;
    bool is_still;     /* the clock is slow enough for the time on a timer to be read */
    bool is_busy;      /* clients are writing continuously */
    const char *label; /* for the last row, between two spaces; "" if there is none */
    enum ink label_ink;
};
/* Draw a peer. A card has at least SMALL_CARD_ROWS rows, and higher ones show more. */
void card_paint(const struct card *card, const struct area *place);
/* Return true if the votes that a peer has received are prominent in this view. */
bool card_is_counting_votes(const struct model *model, const struct view *view, uint32_t id);
/* Return the rows of a card that the last step changed: bit 0 for the role, 1 for the term, and 2
 * for the timer, the votes or the commit index. */
unsigned card_changed_rows(const struct model *model, uint32_t id);

/* ---- links: diagram_links.c ---- */

const struct link_rule *diagram_rule(const struct diagram *diagram, uint32_t from, uint32_t to);
/* Return true if all links of a peer are cut, and the cluster has more than two peers. */
bool diagram_is_isolated(const struct diagram *diagram, uint32_t id);
/* Return true if a link is cut, or its faults differ from those of most links. */
bool diagram_is_faulty(const struct diagram *diagram, uint32_t from, uint32_t to);
/* Return true if a link has faults that no peer's label names, or a cut that needs a mark. */
bool diagram_is_marked(const struct diagram *diagram, uint32_t from, uint32_t to);
/* Find the faults that most links have, the focus and the labels of the peers. Call this first. */
void diagram_summarize(struct diagram *diagram);
/* Return true if a request of the focus, or a reply to it, is on its way to a running peer. */
bool diagram_shows_focus(const struct diagram *diagram);
/* Add wires for the links that carry traffic or differ from the others. A wall or the label of a
 * peer replaces many links. */
void diagram_add_links(struct diagram *diagram);
/* Add the missing wires from peer `a` to the peers in `others`. */
void diagram_add_wires(struct diagram *diagram, uint32_t a, peer_set others);
/* If only the opposite direction of a link is cut, give this direction a wire of its own, so that
 * its messages do not pass through the cut's mark. */
void diagram_bypass_cuts(struct diagram *diagram, uint32_t from, peer_set receivers);
void diagram_paint_wires(const struct diagram *diagram);
/* Draw either the marks or the labels of the faulty links. */
void diagram_paint_link_faults(const struct diagram *diagram, bool are_labels);

/* ---- messages: diagram_messages.c ---- */

/* Find the visible messages: those in flight, and those that ended a moment ago. A busy link gets
 * one arrowhead and at most one loss mark instead. */
void diagram_add_messages(struct diagram *diagram);
void diagram_paint_tails(const struct diagram *diagram);
/* Draw the arrowheads of either the stationary messages or the moving ones. Moving arrowheads pass
 * behind labels. Stationary ones line up behind each other. */
void diagram_paint_arrowheads(struct diagram *diagram, bool still);
/* Label only the most important message on each link. While messages move, draw no more labels
 * than one broadcast needs. If most links carry a message, shorten the labels to one word. In a
 * still picture, omit a label that would cover a wire only to repeat its sender's other label. */
void diagram_paint_message_labels(const struct diagram *diagram);

/* ---- the client: diagram_client.c ---- */

/* If the client has an operation or a load, find a place for it. Call this before adding wires. */
void diagram_place_client(struct diagram *diagram);
/* Route and draw the client's wires. Call this after adding all other wires. */
void diagram_paint_client_wires(struct diagram *diagram);
/* Draw the client's box, its messages and their labels. */
void diagram_paint_client(const struct diagram *diagram);

#endif

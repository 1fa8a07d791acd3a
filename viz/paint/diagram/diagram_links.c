/* viz/paint/diagram/diagram_links.c - the links of the cluster diagram: wires and their faults. */
#include "viz/model/shared_faults.h"
#include "viz/paint/diagram/diagram.h"
#include "viz/paint/diagram/message_position.h"
#include "viz/view/sides.h"

#include <string.h>

/* maximum number of active peers whose wires are all drawn */
enum { ACTIVE_MAX = 2 };

const struct link_rule *diagram_rule(const struct diagram *diagram, uint32_t from, uint32_t to)
{
    return &diagram->model->cluster.link[from][to].rule;
}

static bool is_cut_both_ways(const struct diagram *diagram, uint32_t a, uint32_t b)
{
    return diagram_rule(diagram, a, b)->cut && diagram_rule(diagram, b, a)->cut;
}

static bool is_cut_either_way(const struct diagram *diagram, uint32_t a, uint32_t b)
{
    return diagram_rule(diagram, a, b)->cut || diagram_rule(diagram, b, a)->cut;
}

static bool are_both_alive(const struct diagram *diagram, uint32_t a, uint32_t b)
{
    const struct model_peer *peer = diagram->model->cluster.peer;
    return peer[a].process.alive && peer[b].process.alive;
}

static bool have_same_faults(const struct link_rule *a, const struct link_rule *b)
{
    if (a->cut || b->cut) return a->cut == b->cut;
    return memcmp(a, b, sizeof(*a)) == 0;
}

/* Return the number of links that are not cut and have the faults of `rule`. If `rule` is NULL,
 * count all links that are not cut. */
static uint32_t count_links(const struct diagram *diagram, const struct link_rule *rule)
{
    uint32_t count = 0;
    for (uint32_t from = 1; from <= diagram->model->cluster.slots; from++)
        for (uint32_t to = 1; to <= diagram->model->cluster.slots; to++) {
            const struct link_rule *other = diagram_rule(diagram, from, to);
            if (from == to || other->cut) continue;

            if (rule == NULL || have_same_faults(rule, other)) count++;
        }
    return count;
}

/* Return true if all links that have the faults of `rule` begin or end at the same peer. */
static bool belongs_to_one_peer(const struct diagram *diagram, const struct link_rule *rule)
{
    uint32_t peers = diagram->model->cluster.slots;
    peer_set shared = peers_up_to(peers);

    for (uint32_t from = 1; from <= peers; from++)
        for (uint32_t to = 1; to <= peers; to++)
            if (from != to && have_same_faults(rule, diagram_rule(diagram, from, to)))
                shared &= peer_bit(from) | peer_bit(to);
    return peer_count(shared) == 1;
}

/* Return the faults that most links have, apart from those that are cut, or NULL. The candidate is
 * found with the Boyer-Moore majority vote. Among three peers, the links of one are a majority, but
 * that peer's label describes them better. */
static const struct link_rule *find_common_rule(const struct diagram *diagram)
{
    const struct link_rule *common = NULL;
    int lead = 0;

    for (uint32_t from = 1; from <= diagram->model->cluster.slots; from++)
        for (uint32_t to = 1; to <= diagram->model->cluster.slots; to++) {
            const struct link_rule *rule = diagram_rule(diagram, from, to);
            if (from == to || rule->cut) continue;

            if (lead == 0) common = rule;
            lead += have_same_faults(common, rule) ? 1 : -1;
        }

    bool has_faults = common != NULL && !link_rule_is_faultless(common);
    if (!has_faults || belongs_to_one_peer(diagram, common)) return NULL;

    bool is_on_most_links = 2 * count_links(diagram, common) > count_links(diagram, NULL);
    return is_on_most_links ? common : NULL;
}

bool diagram_is_faulty(const struct diagram *diagram, uint32_t from, uint32_t to)
{
    const struct link_rule *rule = diagram_rule(diagram, from, to);
    if (diagram->common_rule == NULL) return !link_rule_is_faultless(rule);
    return from != to && !have_same_faults(rule, diagram->common_rule);
}

static bool is_selected(const struct diagram *diagram, uint32_t a, uint32_t b)
{
    uint32_t from = diagram->view->selected, to = diagram->view->link_to;
    bool is_forward = from == a && to == b;
    bool is_backward = from == b && to == a;
    return is_forward || is_backward;
}

static bool crosses_wall(const struct diagram *diagram, uint32_t a, uint32_t b)
{
    return !peer_in(placement_side_of(&diagram->placement, a), b);
}

bool diagram_is_isolated(const struct diagram *diagram, uint32_t id)
{
    uint32_t peers = diagram->model->cluster.slots;
    for (uint32_t other = 1; other <= peers; other++)
        if (other != id && !is_cut_both_ways(diagram, id, other)) return false;
    return peers > 2;
}

/* Return the faults that all outgoing or all incoming links of a peer have, or NULL. Cut links
 * count only if all are cut. At least two links are needed. */
static const struct link_rule *find_peer_rule(const struct diagram *diagram, uint32_t id,
                                              bool is_outgoing)
{
    const struct link_rule *common = NULL, *cut = NULL;
    uint32_t count = 0, peers = diagram->model->cluster.slots;

    for (uint32_t other = 1; other <= peers; other++) {
        uint32_t from = is_outgoing ? id : other, to = is_outgoing ? other : id;
        const struct link_rule *rule = diagram_rule(diagram, from, to);
        if (other == id) continue;
        if (rule->cut) {
            cut = rule;
            continue;
        }

        if (count++ == 0) common = rule;
        if (!diagram_is_faulty(diagram, from, to) || !have_same_faults(rule, common)) return NULL;
    }

    if (count == 0) return peers > 2 ? cut : NULL;
    return count >= 2 && !link_rule_is_faultless(common) ? common : NULL;
}

/* Return true if all outgoing or all incoming links of a peer have faults, and at least half of
 * them have those of `rule`. The others get their own labels. */
static bool mostly_has_rule(const struct diagram *diagram, uint32_t id, bool is_outgoing,
                            const struct link_rule *rule)
{
    uint32_t same = 0, peers = diagram->model->cluster.slots;
    for (uint32_t other = 1; other <= peers; other++) {
        uint32_t from = is_outgoing ? id : other, to = is_outgoing ? other : id;
        if (other == id) continue;

        if (!diagram_is_faulty(diagram, from, to)) return false;
        same += have_same_faults(rule, diagram_rule(diagram, from, to));
    }

    return !rule->cut && 2 * same >= peers - 1; /* not a quorum */
}

/* Return the words for the faults of a peer's outgoing links, its incoming links, or both. */
static const char *name_direction(bool is_cut, bool has_outgoing, bool has_incoming)
{
    if (!has_incoming) return is_cut ? "cannot send" : "out: ";
    if (!has_outgoing) return is_cut ? "cannot receive" : "in: ";
    return is_cut ? "isolated" : "";
}

/* If all links of a peer have the same faults, label the peer instead of each link. */
static void label_faults(struct diagram *diagram, uint32_t id)
{
    const struct link_rule *out = find_peer_rule(diagram, id, true);
    const struct link_rule *in = find_peer_rule(diagram, id, false);

    bool is_only_in = in != NULL && out == NULL;
    bool is_only_out = out != NULL && in == NULL;
    if (is_only_in && mostly_has_rule(diagram, id, true, in)) out = in;
    if (is_only_out && mostly_has_rule(diagram, id, false, out)) in = out;

    /* a label describes only one rule, and a cut matters most */
    bool directions_differ = in != NULL && out != NULL && !have_same_faults(in, out);
    if (directions_differ) {
        if (in->cut) out = NULL;
        else in = NULL;
    }

    const struct link_rule *rule = out != NULL ? out : in;
    bool is_behind_wall = diagram->placement.sides > 1 && diagram_is_isolated(diagram, id);
    if (rule == NULL || is_behind_wall) return;

    struct peer_label *label = &diagram->label[id];
    label->ink = rule->cut ? INK_BAD : INK_FAULT;
    label->outgoing = out;
    label->incoming = in;

    char faults[128] = "";
    const char *direction = name_direction(rule->cut, out != NULL, in != NULL);
    int length = snprintf(label->text, sizeof(label->text), " %s%s ", direction,
                          rule->cut ? "" : text_rule(rule, faults, sizeof(faults)));
    if (length < (int)sizeof(label->text)) return;

    snprintf(label->long_text, sizeof(label->long_text), "peer %u%s%s%s", id,
             direction[0] == '\0' ? ": " : " ", direction, faults);
    snprintf(label->text, sizeof(label->text), " faulty links ");
}

/* Return true if the label of a peer describes the faults of a link. */
static bool is_labeled(const struct diagram *diagram, uint32_t from, uint32_t to)
{
    const struct link_rule *out = diagram->label[from].outgoing, *in = diagram->label[to].incoming;
    const struct link_rule *rule = diagram_rule(diagram, from, to);

    bool is_at_sender = out != NULL && have_same_faults(out, rule);
    bool is_at_receiver = in != NULL && have_same_faults(in, rule);
    return is_at_sender || is_at_receiver;
}

bool diagram_is_marked(const struct diagram *diagram, uint32_t from, uint32_t to)
{
    if (!diagram_is_faulty(diagram, from, to)) return false;

    /* a larger cluster has no room for two wires to each peer, so the label replaces the marks */
    bool has_room =
        diagram->model->cluster.slots <= FAN_MAX / 2 || diagram_rule(diagram, to, from)->cut;
    bool shows_cut = diagram_rule(diagram, from, to)->cut && has_room;
    return shows_cut || !is_labeled(diagram, from, to);
}

static bool is_marked_either_way(const struct diagram *diagram, uint32_t a, uint32_t b)
{
    return diagram_is_marked(diagram, a, b) || diagram_is_marked(diagram, b, a);
}

/* Return true if a peer regularly sends messages to all others, because it leads or asks for
 * votes. */
static bool is_active(const struct diagram *diagram, uint32_t id)
{
    const struct model_peer *peer = &diagram->model->cluster.peer[id];
    if (!peer->published || peer->page.role == FOLLOWER) return false;

    bool is_running = peer->process.alive && !peer->process.paused;
    return is_running && peer->page.disk_errno == 0;
}

/* Return true if messages can travel between two peers, in at least one direction. */
static bool is_usable(const struct diagram *diagram, uint32_t a, uint32_t b)
{
    return are_both_alive(diagram, a, b) && !is_cut_both_ways(diagram, a, b);
}

static void store_wire(struct diagram *diagram, uint32_t a, uint32_t b, const struct route *route)
{
    diagram->wire[a][b] = *route;
    diagram->wire[b][a] = route_reversed(route);
    diagram->wired[a] |= peer_bit(b);
    diagram->wired[b] |= peer_bit(a);

    diagram_count_wire(diagram, route);
}

/* Route the wires together, so that they don't cross. */
void diagram_add_wires(struct diagram *diagram, uint32_t a, peer_set others)
{
    others &= ~(peer_bit(a) | diagram->wired[a]);
    if (others == 0) return;

    struct fan fan = { .from = diagram->placement.card[a] };
    for (uint32_t b = 1; b <= PLACED_MAX; b++) {
        if (!peer_in(others, b)) continue;

        /* on a shared trunk, a cut or a dead peer would seem to affect the other wires */
        bool may_share = are_both_alive(diagram, a, b) && !is_cut_either_way(diagram, a, b);
        fan.target[fan.count].box = diagram->placement.card[b];
        fan.target[fan.count].ends = may_share ? peer_bit(a) | peer_bit(b) : 0;
        fan.count++;
    }

    router_add(diagram->router, &fan);
    for (uint32_t b = 1, i = 0; b <= PLACED_MAX; b++)
        if (peer_in(others, b)) store_wire(diagram, a, b, &fan.target[i++].route);
}

void diagram_bypass_cuts(struct diagram *diagram, uint32_t from, peer_set receivers)
{
    struct fan fan = { .from = diagram->placement.card[from] };
    uint32_t receiver[FAN_MAX] = { 0 };

    for (uint32_t to = 1; to <= PLACED_MAX && fan.count + 2 <= FAN_MAX; to++) {
        bool is_one_way =
            diagram_rule(diagram, to, from)->cut && !diagram_rule(diagram, from, to)->cut;
        bool lacks_bypass = peer_in(receivers & ~diagram->bypassed[from], to);
        if (!is_one_way || !lacks_bypass) continue;
        if (!diagram_is_marked(diagram, to, from)) continue;

        /* if the cut has no wire yet, route both together, so that they don't cross */
        for (int wires = peer_in(diagram->wired[from], to); wires < 2; wires++) {
            receiver[fan.count] = to;
            fan.target[fan.count++].box = diagram->placement.card[to];
        }
    }
    if (fan.count > 0) router_add(diagram->router, &fan);

    for (uint64_t i = fan.count; i-- > 0;) {
        uint32_t to = receiver[i];
        if (peer_in(diagram->wired[from], to)) {
            diagram->wire[from][to] = fan.target[i].route;
            diagram->bypassed[from] |= peer_bit(to);
            diagram_count_wire(diagram, &fan.target[i].route);
        } else {
            store_wire(diagram, from, to, &fan.target[i].route);
        }
    }
}

/* If too many peers are active, return the one whose requests are shown: the candidate that the
 * current step explains, or the selected peer, or else the first candidate. Return 0 to
 * show all requests. All are shown in a partition, which has few wires, and at a
 * recorded event, which may concern any peer. */
static uint32_t find_focus(const struct diagram *diagram)
{
    const struct model *model = diagram->model;
    const struct playback *playback = &diagram->view->playback;
    bool is_explained = model->past && playback->explanation.count > 0;
    uint32_t candidate = is_explained ? playback->explanation.step[playback->step].candidate : 0;
    peer_set named = is_explained ? playback->explanation.step[playback->step].peers : 0;

    uint32_t wanted = diagram->view->selected;
    if (candidate != 0) wanted = candidate;
    else if (peer_count(named) == 1) wanted = (uint32_t)__builtin_ctzll(named);

    uint32_t active = 0, focus = 0;
    for (uint32_t id = 1; id <= model->cluster.slots; id++) {
        if (!is_active(diagram, id) || diagram_is_isolated(diagram, id)) continue;
        active++;

        bool is_preferred = focus == 0 || id == wanted;
        if (role_is_campaigning(model->cluster.peer[id].page.role) && is_preferred) focus = id;
    }

    bool is_partitioned = diagram->placement.sides > 1;
    if (active <= ACTIVE_MAX || is_partitioned) return 0;

    bool is_at_event = model->past && model->play_ppm == 0;
    return is_at_event && focus != candidate ? 0 : focus;
}

bool diagram_shows_focus(const struct diagram *diagram)
{
    const struct cluster_state *cluster = &diagram->model->cluster;
    for (uint32_t i = 0; i < MIN_OF(cluster->in_flight.count, IN_FLIGHT_MAX); i++) {
        const struct transit *transit = &cluster->in_flight.transit[i];
        uint32_t from = transit->sent.from, to = transit->sent.to;
        uint32_t requester = transit_is_reply(transit) ? to : from;

        bool belongs_to_focus = diagram->focus != 0 && requester == diagram->focus;
        bool is_receiver_alive = to <= cluster->slots && cluster->peer[to].process.alive;
        if (belongs_to_focus && is_receiver_alive) return true;
    }
    return false;
}

/* Add the wires of an active peer. If a candidate asks one peer at a time,
 * it gets wires only to the peers that have replied. Its pending request adds its own wire. */
static void add_wires_of(struct diagram *diagram, uint32_t id)
{
    const struct cluster_state *cluster = &diagram->model->cluster;
    const struct model_peer *peer = &cluster->peer[id];

    peer_set others = placement_side_of(&diagram->placement, id);
    others &= peer->page.role == LEADER ? state_members(cluster, id) : state_voters(cluster, id);
    if (state_unasked(cluster, id) != 0) others &= state_votes(peer) | state_rejections(peer);

    if (!diagram_is_isolated(diagram, id)) diagram_add_wires(diagram, id, others);
}

static uint32_t shown_vote(const struct diagram *diagram, uint32_t id)
{
    return state_chosen_candidate(&diagram->model->cluster, id);
}

/* The label "cannot send" or "cannot receive" does not replace the wires of a peer's one-way cuts,
 * because their arrows show the direction. */
static void add_one_way_cuts(struct diagram *diagram, uint32_t id)
{
    const struct cluster_state *cluster = &diagram->model->cluster;
    const struct peer_label *label = &diagram->label[id];
    const struct link_rule *rule = label->outgoing != NULL ? label->outgoing : label->incoming;
    if (rule == NULL || !rule->cut) return;

    peer_set others = 0;
    for (uint32_t other = 1; other <= cluster->slots; other++)
        if (is_usable(diagram, id, other) && is_marked_either_way(diagram, id, other))
            others |= peer_bit(other);

    diagram_add_wires(diagram, id, others);
}

/* Return true if the fault of a link needs a wire, because no wall, label or dead peer shows it. */
static bool needs_fault_wire(const struct diagram *diagram, uint32_t from, uint32_t to)
{
    bool is_implied = crosses_wall(diagram, from, to) || is_labeled(diagram, from, to) ||
                      !are_both_alive(diagram, from, to);
    return diagram_is_faulty(diagram, from, to) && !is_implied;
}

void diagram_add_links(struct diagram *diagram)
{
    const struct cluster_state *cluster = &diagram->model->cluster;

    /* pairs of wires need the most room */
    for (uint32_t from = 1; from <= cluster->slots; from++) {
        bool sends = is_active(diagram, from) && (diagram->focus == 0 || diagram->focus == from);
        if (sends) diagram_bypass_cuts(diagram, from, placement_side_of(&diagram->placement, from));
    }

    /* the leader comes next, so that its wires stay in place (WS2) */
    if (cluster->leader != 0 && is_active(diagram, cluster->leader))
        add_wires_of(diagram, cluster->leader);

    for (uint32_t id = 1; id <= cluster->slots; id++) {
        bool has_focus = diagram->focus == id && diagram_shows_focus(diagram);
        bool has_room = diagram->focus == 0 || cluster->slots <= 3; /* three wires never cross */
        if (is_active(diagram, id) && (has_room || has_focus)) add_wires_of(diagram, id);

        if (diagram->focus != 0 && shown_vote(diagram, id) != 0)
            diagram_add_wires(diagram, id, peer_bit(shown_vote(diagram, id)));
    }

    for (uint32_t id = 1; id <= cluster->slots; id++) add_one_way_cuts(diagram, id);

    for (uint32_t a = 1; a <= cluster->slots; a++)
        for (uint32_t b = 1; b <= cluster->slots; b++)
            if (is_selected(diagram, a, b) || needs_fault_wire(diagram, a, b))
                diagram_add_wires(diagram, a, peer_bit(b));
}

static enum ink wire_ink(const struct diagram *diagram, uint32_t a, uint32_t b)
{
    if (is_selected(diagram, a, b)) return INK_SELECTED;

    /* red would say that the messages in the working direction get lost */
    bool is_one_way = diagram_rule(diagram, a, b)->cut != diagram_rule(diagram, b, a)->cut;
    bool hides_cut = is_one_way && !is_marked_either_way(diagram, a, b);
    if (peer_in(diagram->bypassed[a], b) || hides_cut) return INK_QUIET;

    if (is_cut_either_way(diagram, a, b)) return INK_DEAD;
    if (diagram_is_faulty(diagram, a, b) || diagram_is_faulty(diagram, b, a)) return INK_FAULT;
    if (!is_usable(diagram, a, b)) return INK_FAINT;

    /* green wires show whom a leader reaches, and who has voted for a candidate */
    bool is_led =
        peer_ink(diagram->model, a) == INK_LEADER || peer_ink(diagram->model, b) == INK_LEADER;
    bool has_vote = shown_vote(diagram, a) == b || shown_vote(diagram, b) == a;
    return is_led || has_vote ? INK_GOOD : INK_QUIET;
}

/* Draw the wires of either the usable links or the others, which are dotted. */
static void paint_wires(const struct diagram *diagram, bool usable)
{
    enum stroke solid = diagram->area->is_big ? STROKE_HEAVY : STROKE_THIN;
    enum stroke stroke = usable ? solid : STROKE_DOTTED;

    for (uint32_t a = 1; a <= PLACED_MAX; a++)
        for (uint32_t b = 1; b <= PLACED_MAX; b++) {
            /* a wire that serves both directions is drawn only once */
            bool has_two = peer_in(diagram->bypassed[a], b) || peer_in(diagram->bypassed[b], a);
            if (b < a && !has_two) continue;
            if (!peer_in(diagram->wired[a], b) || is_usable(diagram, a, b) != usable) continue;

            const struct route *wire = &diagram->wire[a][b];
            router_put(diagram->router, wire, 1, route_length(wire), wire_ink(diagram, a, b),
                       stroke);
        }
}

/* Return the step of a one-way cut's mark: the last one, up to `wanted`, that has a straight piece
 * of wire for both the mark and its arrow. */
static int find_cut_step(const struct diagram *diagram, const struct route *wire, int wanted)
{
    for (int step = wanted; step > 1; step--) {
        bool is_straight = route_arms(wire, step) == route_arms(wire, step - 1);
        if (!is_straight) continue;

        bool is_unshared = diagram_is_own_step(diagram, wire, step) &&
                           diagram_is_own_step(diagram, wire, step - 1);
        if (is_unshared) return step;
    }
    return wanted;
}

/* Draw an arrow that runs into the mark at `step`. It is thin, unlike the arrow of a message.
 * Return false if there is no room. */
static bool paint_cut_arrow(const struct diagram *diagram, const struct route *wire, int step)
{
    struct point p = route_cell(wire, step - 1), mark = route_cell(wire, step);
    if (step == 1 || !diagram_reserve(diagram, p, 1)) return false;

    enum { LEFT, RIGHT, UP, DOWN } direction;
    if (mark.y == p.y) direction = mark.x > p.x ? RIGHT : LEFT;
    else direction = mark.y > p.y ? DOWN : UP;

    const wchar_t *arrows = diagram->area->theme->ascii ? L"<>^v" : L"←→↑↓";
    put_char(diagram->area, p.y, p.x, INK_BAD, arrows[direction]);
    return true;
}

/* Mark a faulty link, or label it. If the other direction differs, the mark is near the receiver,
 * and the label names the direction. A one-way cut also gets an arrow, which is enough if the label
 * of a peer describes the cut. */
static void paint_link_fault(const struct diagram *diagram, uint32_t from, uint32_t to,
                             bool is_label)
{
    const struct link_rule *rule = diagram_rule(diagram, from, to);
    const struct link_rule *back = diagram_rule(diagram, to, from);
    const struct route *wire = &diagram->wire[from][to];
    bool is_both = have_same_faults(rule, back);

    int step = diagram_own_step_at(diagram, wire, is_both ? 0.5 : 0.72);
    if (rule->cut && !is_both) step = find_cut_step(diagram, wire, step);
    struct point p = route_cell(wire, step);
    enum ink ink = rule->cut ? INK_BAD : INK_FAULT;

    if (!is_label) put_hit(diagram->area, p.y, p.x - 1, 1, 3, (struct hit){ HIT_LINK, from, to });
    if (!diagram_is_marked(diagram, from, to)) return;

    bool is_shown_by_reverse = is_both && from > to && diagram_is_marked(diagram, to, from);
    if (is_shown_by_reverse) return;

    if (!is_label) {
        if (diagram_reserve(diagram, p, 1))
            put_glyph(diagram->area, p.y, p.x, ink, rule->cut ? GLYPH_LINK_CUT : GLYPH_LINK_FAULTY);
        return;
    }

    if (rule->cut) {
        if (is_both) return; /* the mark says it all */

        bool has_arrow = paint_cut_arrow(diagram, wire, step);
        if (has_arrow && is_labeled(diagram, from, to)) return;
    }

    struct link_rule own =
        diagram->all_share_rule ? shared_faults_remove(*rule, diagram->common_rule) : *rule;

    struct spans label = { 0 };
    if (!is_both) spans_add(&label, SPAN_ALWAYS, "%u>%u ", from, to);

    uint32_t before = label.count;
    spans_add_rule(&label, &own);
    if (label.count == before) spans_add(&label, SPAN_ALWAYS, "faultless");

    char text[SPANS_BYTES];
    spans_text(&label, SPAN_ALL, text, sizeof(text));
    p = diagram_clear_cell(diagram, wire, step, text);
    if (!is_both) diagram_find_room(diagram, text, &p); /* the label names its link */
    diagram_paint_label(diagram, p, ink, &label, true, (struct hit){ HIT_LINK, from, to });
}

void diagram_paint_link_faults(const struct diagram *diagram, bool are_labels)
{
    for (uint32_t from = 1; from <= PLACED_MAX; from++)
        for (uint32_t to = 1; to <= PLACED_MAX; to++)
            if (peer_in(diagram->wired[from], to)) paint_link_fault(diagram, from, to, are_labels);
}

static bool is_in_minority(const struct diagram *diagram, uint32_t id)
{
    peer_set first_side = diagram->placement.side[0];
    return side_has_majority(&diagram->model->cluster, first_side) && !peer_in(first_side, id);
}

/* Label a peer whose links need no label: with its blocked call, as part of a minority behind a
 * wall, or with a fault of its own. */
static void label_state(struct diagram *diagram, uint32_t id)
{
    struct peer_label *label = &diagram->label[id];
    const struct model_peer *peer = &diagram->model->cluster.peer[id];
    const char *fault = state_peer_fault(peer);
    uint32_t blocker = state_blocking_peer(&diagram->model->cluster, id);

    if (blocker != 0 && peer->process.alive) {
        snprintf(label->text, sizeof(label->text), " waits for %u ", blocker);
        label->ink = INK_WARN;
    } else if (is_in_minority(diagram, id)) {
        *label = (struct peer_label){ .text = " minority ", .ink = INK_QUIET };
    } else if (fault != NULL && peer->process.alive) {
        snprintf(label->text, sizeof(label->text), " %s ", fault);
        label->ink = INK_FAULT;
    }
}

void diagram_summarize(struct diagram *diagram)
{
    diagram->common_rule = find_common_rule(diagram);
    struct link_rule shared = shared_faults_find(&diagram->model->cluster, 0);
    diagram->all_share_rule =
        diagram->common_rule != NULL && have_same_faults(diagram->common_rule, &shared);

    diagram->focus = find_focus(diagram);

    for (uint32_t id = 1; id <= diagram->model->cluster.slots; id++) {
        label_faults(diagram, id);
        if (diagram->label[id].text[0] == '\0') label_state(diagram, id);
    }
}

void diagram_paint_wires(const struct diagram *diagram)
{
    paint_wires(diagram, false);
    paint_wires(diagram, true);
}

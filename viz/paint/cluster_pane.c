/* viz/paint/cluster_pane.c - the cluster pane: peers as badges in a circle, active or faulty links
 * as lines, and messages as arrows that move along them. Important messages have a label. */
#include "viz/model/summary.h"
#include "viz/paint/canvas.h"
#include "viz/paint/message_position.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

enum { CIRCLE_MAX = 11 };
/* labels are readable once the clock is slowed by this factor */
enum { SLOW_CLOCK = 10 };

struct point {
    int y, x;
};
/* A visible message. */
struct drawn_message {
    const struct transit *transit;
    struct path path;
    double progress; /* position of the message on its path, from 0 to 1 */
    /* draw the message as lost; false on a cut link, where the cut mark already shows the loss */
    bool is_lost;
};
struct circle {
    const struct area *area;
    const struct model *model;
    const struct view *view;
    int badge_rows;
    bool is_small;                   /* too few rows to draw boxes around the badges */
    struct point at[CIRCLE_MAX + 1]; /* the upper left cell of each peer's badge */
    bool has_walls;             /* the cluster is partitioned, so walls replace the cut links */
    bool shows_wall;            /* a wall is drawn; a single isolated peer has only a label */
    uint32_t order[CIRCLE_MAX]; /* the peers, clockwise from the top */
    bool *occupied;        /* for each cell, whether a badge or a label is already drawn there */
    struct canvas *canvas; /* contains the links, and the tails of messages */
    bool is_still;         /* messages are stationary or slow enough for their labels to be read */
    bool is_busy;          /* clients are writing continuously, so entries are not labeled */
    uint32_t messages;
    struct drawn_message message[IN_FLIGHT_MAX + IN_FLIGHT_ENDED];
};

/* ---- positions ---- */

static bool is_cut(const struct circle *circle, uint32_t from, uint32_t to)
{
    return from != to && circle->model->cluster.link[from][to].rule.cut;
}

/* Choose the order of the peers in the circle. They are ordered by number, unless that would
 * separate peers on the same side of a partition. */
static void order_peers(struct circle *circle)
{
    peer_set groups[PEER_MAX];
    uint32_t peers = circle->model->cluster.peers, borders = 0, placed = 0;
    uint32_t count = summary_partition(&circle->model->cluster, groups);
    circle->has_walls = count > 1 && peers > 2 && !circle->area->theme->ascii;
    for (uint32_t id = 1; id <= peers; id++) {
        circle->order[id - 1] = id;
        borders += is_cut(circle, id, id % peers + 1);
    }
    for (uint32_t i = 0; i < count && borders > count; i++)
        for (uint32_t id = 1; id <= peers; id++)
            if (peer_in(groups[i], id)) circle->order[placed++] = id;
}

/* Place the peers clockwise, starting at the top, so that they use the whole area. */
static void place_peers(struct circle *circle)
{
    uint32_t peers = circle->model->cluster.peers;
    double rows = circle->area->rows - circle->badge_rows,
           columns = circle->area->columns - BADGE_COLUMNS;
    double width = MIN_OF(columns - 1, rows * 5 + 30), lowest = -1;
    order_peers(circle);
    for (uint32_t i = 0; i < peers; i++) lowest = MAX_OF(lowest, -cos(2 * M_PI * i / peers));
    for (uint32_t i = 0; i < peers; i++) {
        double angle = 2 * M_PI * i / peers;
        double down = lowest > -1 ? (1 - cos(angle)) / (1 + lowest) : 0.5;
        /* subtract an epsilon, so that both sides of the circle round the same way */
        circle->at[circle->order[i]].y = (int)lround(rows * down - 1e-6);
        circle->at[circle->order[i]].x = (int)lround(columns / 2 + width / 2 * sin(angle));
    }
}

/* Return the height of the taller side of the circle, in badges. */
static int side_badges(uint32_t peers)
{
    return (int)(peers + 1) / 2;
}

int cluster_columns(uint32_t peers)
{
    /* extra width for larger clusters, whose badges would otherwise be crowded */
    int spare = peers > 7 ? 20 : peers > 5 ? 6 : 2;
    return 3 * BADGE_COLUMNS + spare;
}

static bool circle_fits(const struct area *area, uint32_t peers)
{
    return peers <= CIRCLE_MAX && area->columns >= cluster_columns(peers) &&
           area->rows >= MAX_OF(6, 2 * side_badges(peers));
}

/* Return a link's color: cut, faulty or normal. */
static enum ink link_ink(const struct circle *circle, uint32_t from, uint32_t to)
{
    const struct link_rule *rule = &circle->model->cluster.link[from][to].rule;
    if (from == circle->view->selected && to == circle->view->link_to) return INK_SELECTED;
    if (rule->cut) return INK_DEAD;
    return link_rule_is_faultless(rule) ? INK_QUIET : INK_FAULT;
}

/* Return the straight path between the edges of two badges. If the two directions are drawn
 * differently, each is shifted to the right, as seen from the sender. */
static struct path path_of(const struct circle *circle, uint32_t from, uint32_t to)
{
    /* Lines start and end in the middle of a row, to line up with the messages that travel along
     * them. */
    const double half = circle->badge_rows / 2.0;
    const struct point *a = &circle->at[from], *b = &circle->at[to];
    double dy = b->y - a->y, dx = b->x - a->x, length = hypot(2 * dy, dx);
    double offset = link_ink(circle, from, to) == link_ink(circle, to, from) ? 0 : 1 / length;
    double side = dx != 0 ? BADGE_COLUMNS / 2.0 / fabs(dx) : 1;
    double begin = MIN_OF(dy != 0 ? half / fabs(dy) : 1, side), end = MAX_OF(begin, 1 - begin);
    return (struct path){ a->y + half + dy * begin + offset * dx / 2,
                          a->x + BADGE_COLUMNS / 2.0 + dx * begin - offset * 2 * dy,
                          dy * (end - begin), dx * (end - begin) };
}

/* Return the cell at `progress` (0 to 1) of a path. It is never in a badge. */
static struct point cell_on_path(const struct path *path, double progress)
{
    progress = MIN_OF(MAX_OF(progress, 0.001), 0.999);
    return (struct point){ (int)floor(path->y + path->dy * progress),
                           (int)floor(path->x + path->dx * progress) };
}

/* ---- links ---- */

/* Return true if a peer regularly sends messages to all others, because it leads or asks for
 * votes. */
static bool is_active(const struct circle *circle, uint32_t id)
{
    const struct model_peer *peer = &circle->model->cluster.peer[id];
    return peer->published && peer->process.alive && !peer->process.paused &&
           peer->page.role != FOLLOWER;
}

/* Return true if every link has a fault, as after "drop 10%". */
static bool is_all_faulty(const struct cluster_state *cluster)
{
    for (uint32_t from = 1; from <= cluster->peers; from++)
        for (uint32_t to = 1; to <= cluster->peers; to++)
            if (from != to && link_rule_is_faultless(&cluster->link[from][to].rule)) return false;
    return true;
}

/* Return true if a link should be drawn, because it carries traffic or differs from the other
 * links. */
static bool is_drawn(const struct circle *circle, uint32_t a, uint32_t b)
{
    const struct cluster_state *cluster = &circle->model->cluster;
    enum ink forward = link_ink(circle, a, b), back = link_ink(circle, b, a);
    if (circle->has_walls && forward == INK_DEAD && back == INK_DEAD) return false;
    if (is_active(circle, a) || is_active(circle, b) || forward != back) return true;
    return forward != INK_QUIET && (forward != INK_FAULT || !is_all_faulty(cluster));
}

/* Draw a link. The line is dotted if the link is cut or ends at a dead peer. */
static void draw_link(const struct circle *circle, uint32_t from, uint32_t to)
{
    const struct model_peer *peer = circle->model->cluster.peer;
    struct path path = path_of(circle, from, to);
    enum ink ink = link_ink(circle, from, to);
    bool works = ink != INK_DEAD && peer[from].process.alive && peer[to].process.alive;
    canvas_line(circle->canvas, ink, works ? 1 : 3, &path, 0, 1);
}

/* Draw a wall that separates `size` adjacent peers, starting at position `first`, from the rest of
 * the circle. The wall is a straight line through the gaps at both ends of the group, so it crosses
 * only cut links. */
static void draw_wall(const struct circle *circle, uint32_t first, uint32_t size)
{
    uint32_t peers = circle->model->cluster.peers;
    double y[2], x[2];
    for (uint32_t i = 0; i < 2; i++) {
        const struct point *before =
            &circle->at[circle->order[(first + i * size + peers - 1) % peers]];
        const struct point *after = &circle->at[circle->order[(first + i * size) % peers]];
        y[i] = (before->y + after->y + circle->badge_rows) / 2.0;
        x[i] = (before->x + after->x + BADGE_COLUMNS) / 2.0;
    }
    struct path path = { y[0], x[0], y[1] - y[0], x[1] - x[0] };
    canvas_bar(circle->canvas, INK_BAD, 2, &path, -0.3, 1.3);
}

/* Write "isolated" above a peer's badge, or below it if the peer is at the top. */
static void paint_isolated(const struct circle *circle, uint32_t id)
{
    struct point p = circle->at[id];
    p.y += p.y > 0 ? -1 : circle->badge_rows;
    p.x = put_glyph(circle->area, p.y, p.x + BADGE_COLUMNS / 2 - 5, INK_BAD, GLYPH_LINK_CUT);
    put_text(circle->area, p.y, p.x, INK_BAD, " isolated");
}

/* Draw a wall around each side of a partition. The majority side gets no wall, and a single peer
 * gets a label instead. Return true if a wall was drawn. */
static bool draw_walls(const struct circle *circle)
{
    uint32_t peers = circle->model->cluster.peers;
    bool is_drawn = false;
    for (uint32_t first = 0; first < peers; first++) {
        uint32_t id = circle->order[first], size = 1;
        if (!is_cut(circle, id, circle->order[(first + peers - 1) % peers])) continue;
        while (!is_cut(circle, id, circle->order[(first + size) % peers])) size++;
        if (size == 1) paint_isolated(circle, id);
        if (size == 1 || 2 * size > peers) continue;
        draw_wall(circle, first, size);
        is_drawn = true;
    }
    return is_drawn;
}

/* ---- messages ---- */

/* While a message moves, its label stays at this fraction of the path. The label is closer to the
 * receiver, so that the labels of a broadcast don't crowd around the sender. */
static const double LABEL_PROGRESS = 0.6;
static const double TAIL_LENGTH = 0.35;
/* On a cut link, messages stop short of the mark in the middle, so that it does not hide them. */
static const double CUT_PROGRESS = 0.4;

void transit_text(const struct transit *transit, bool several, char text[LABEL_MAX])
{
    const struct message_event *sent = &transit->sent;
    const char *word = sent->granted ? "ok" : "refused";
    switch (sent->kind) {
    case MESSAGE_VOTE_REQUEST: word = "vote?"; break;
    case MESSAGE_VOTE_REPLY: word = sent->granted ? "yes" : "no"; break;
    case MESSAGE_APPEND_REQUEST: word = sent->count == 0 ? "heartbeat" : "entries"; break;
    case MESSAGE_SNAPSHOT_REQUEST: word = "snapshot"; break;
    case MESSAGE_SNAPSHOT_REPLY: word = "ok"; break;
    case MESSAGE_TIMEOUT_NOW: word = "timeout now"; break;
    case MESSAGE_NODE:
        message_event_text(sent, text, LABEL_MAX);
        /* keep only the message type, which precedes the first comma */
        text[strcspn(text, ",")] = '\0';
        return;
    default: break;
    }
    if (sent->kind == MESSAGE_APPEND_REQUEST && sent->count > 0 && !several)
        snprintf(text, LABEL_MAX, "+%u %s", sent->count, sent->count == 1 ? "entry" : "entries");
    else snprintf(text, LABEL_MAX, "%s", word);
}

static bool is_heartbeat(const struct message_event *sent)
{
    return sent->kind == MESSAGE_APPEND_REQUEST && sent->count == 0;
}

static bool is_acknowledgment(const struct message_event *sent)
{
    return sent->kind == MESSAGE_APPEND_REPLY && sent->granted;
}

static enum ink message_ink(const struct drawn_message *message)
{
    return message->is_lost ? INK_BAD : ink_of_message(&message->transit->sent);
}

/* Return true if a message would only clutter the diagram at normal speed: an acknowledgment,
 * or a heartbeat that cannot arrive. */
static bool is_noise(const struct circle *circle, const struct transit *transit)
{
    const struct cluster_state *cluster = &circle->model->cluster;
    const struct message_event *sent = &transit->sent;
    if (circle->is_still || circle->model->past || transit->deliver_at_ns == TIME_NEVER)
        return false;
    const struct link_rule *rule = &cluster->link[sent->from][sent->to].rule;
    if (is_acknowledgment(sent)) return link_rule_is_faultless(rule);
    return is_heartbeat(sent) && (rule->cut || !cluster->peer[sent->to].process.alive);
}

/* Add a message if it is visible. */
static void add_message(struct circle *circle, const struct transit *transit)
{
    const struct message_event *sent = &transit->sent;
    uint32_t peers = circle->model->cluster.peers;
    struct drawn_message *message = &circle->message[circle->messages];
    if (sent->from > peers || sent->to > peers || sent->from == sent->to) return;
    if (transit->end != 0 && !circle->model->past &&
        transit->ended_ns < circle->view->strip.continued_ns)
        return; /* the message was lost before the current page of the lesson appeared */
    if (circle->has_walls && is_cut(circle, sent->from, sent->to) &&
        transit->deliver_at_ns != TIME_NEVER)
        return; /* the message would seem to cross the wall */
    if (is_noise(circle, transit) || !message_position(circle->model, transit, &message->progress))
        return;
    bool is_event = circle->model->past && circle->model->play_ppm == 0;
    bool is_to_dead = transit->end == 0 && !circle->model->cluster.peer[sent->to].process.alive;
    /* Messages to a dead peer disappear when they arrive, and do not reappear when it restarts. */
    if (!is_event && (transit->end == TRACE_LOST_DEAD || (is_to_dead && message->progress >= 1)))
        return;
    bool is_stopped = transit->end == TRACE_LOST_CUT && !is_event;
    if (is_stopped && message->progress >= 0.5) return;
    if (circle->model->cluster.link[sent->from][sent->to].rule.cut && message->progress < 0.5)
        message->progress = MIN_OF(message->progress, CUT_PROGRESS);
    message->is_lost = transit->end != 0 && transit->end != TRACE_RECEIVED && !is_stopped;
    message->transit = transit;
    message->path = path_of(circle, sent->from, sent->to);
    circle->messages++;
}

/* Find the visible messages: those in flight, and those that ended a moment ago. */
static void find_messages(struct circle *circle)
{
    const struct in_flight *in_flight = &circle->model->cluster.in_flight;
    for (uint32_t i = 0; i < MIN_OF(in_flight->count, IN_FLIGHT_MAX); i++)
        add_message(circle, &in_flight->transit[i]);
    for (uint64_t i = MIN_OF(in_flight->ended_count, IN_FLIGHT_ENDED); i > 0; i--)
        add_message(circle, &in_flight->ended[(in_flight->ended_count - i) % IN_FLIGHT_ENDED]);
}

/* If `width` cells are free, reserve them and return true. */
static bool reserve_cells(const struct circle *circle, struct point p, int width)
{
    if (p.y < 0 || p.y >= circle->area->rows || p.x < 0 || p.x + width > circle->area->columns)
        return false;
    bool *cells = circle->occupied + p.y * circle->area->columns + p.x;
    if (memchr(cells, true, (size_t)width) != NULL) return false;
    memset(cells, true, (size_t)width);
    return true;
}

/* Return an arrowhead that points to the receiver. */
static enum glyph arrow_of(const struct path *path)
{
    static const enum glyph arrows[] = { GLYPH_MESSAGE, GLYPH_MESSAGE_DOWN, GLYPH_MESSAGE_LEFT,
                                         GLYPH_MESSAGE_UP };
    /* a cell is twice as high as it is wide */
    return arrows[lround(atan2(2 * path->dy, path->dx) / M_PI_2) & 3];
}

/* Draw the arrowheads of either the stationary messages or the moving ones. Moving arrowheads pass
 * behind labels. */
static void paint_arrowheads(const struct circle *circle, bool still)
{
    for (uint32_t i = 0; i < circle->messages; i++) {
        const struct drawn_message *message = &circle->message[i];
        const struct transit *transit = message->transit;
        bool is_held = !message->is_lost && transit->deliver_at_ns == TIME_NEVER;
        bool is_still = circle->is_still || message->is_lost || is_held;
        struct point p = cell_on_path(&message->path, message->progress);
        if (is_still != still || !reserve_cells(circle, p, 1)) continue;
        put_glyph(circle->area, p.y, p.x, message_ink(message),
                  message->is_lost   ? GLYPH_LINK_CUT
                  : is_held          ? GLYPH_HELD
                  : transit->is_copy ? GLYPH_COPY
                                     : arrow_of(&message->path));
    }
}

/* Find a free place for a label right next to `at`. Prefer a place that no line crosses. */
static bool place_label(const struct circle *circle, struct point at, int width,
                        struct point *place)
{
    const struct point sides[] = { { 0, 1 }, { 0, -width }, { -1, -width / 2 }, { 1, -width / 2 } };
    for (int covers = 0; covers <= 1; covers++)
        for (size_t i = 0; i < COUNT(sides); i++) {
            *place = (struct point){ at.y + sides[i].y, at.x + sides[i].x };
            if (covers == 0 && canvas_is_used(circle->canvas, place->y, place->x, width)) continue;
            if (reserve_cells(circle, *place, width)) return true;
        }
    return false;
}

/* Draw a message's label next to it. If there is not enough room, omit the last words, or
 * the whole label. */
static void paint_label(const struct circle *circle, const struct drawn_message *message,
                        bool several)
{
    const struct transit *transit = message->transit;
    bool moves = !circle->is_still && transit->deliver_at_ns != TIME_NEVER;
    char text[LABEL_MAX], *space;
    struct point at = cell_on_path(&message->path, moves ? LABEL_PROGRESS : message->progress), p;
    transit_text(transit, several, text);
    /* leave a free cell on each side of the label */
    while (!place_label(circle, at, (int)strlen(text) + 2, &p)) {
        if ((space = strrchr(text, ' ')) == NULL) return;
        *space = '\0';
    }
    int end = put_text(circle->area, p.y, p.x, message_ink(message), " %s ", text);
    put_hit(circle->area, p.y, p.x, 1, end - p.x,
            (struct hit){ HIT_LINK, transit->sent.from, transit->sent.to });
}

/* Rank messages by importance: votes and entries first, then heartbeats, then
 * losses. */
static int importance(const struct drawn_message *message)
{
    if (message->is_lost) return 0;
    return is_heartbeat(&message->transit->sent) ? 1 : 2;
}

/* Return true if a message needs a label. Heartbeats, acknowledgments and losses are so frequent
 * that their labels would flicker. */
static bool needs_label(const struct circle *circle, const struct drawn_message *message)
{
    const struct message_event *sent = &message->transit->sent;
    /* messages to dead peers get no label */
    if (!circle->model->cluster.peer[sent->to].process.alive) return false;
    /* don't label a cut-off leader's many heartbeats; the legend explains them */
    if (circle->is_small && is_heartbeat(sent) &&
        circle->model->cluster.link[sent->from][sent->to].rule.cut)
        return false;
    if (circle->is_still) return true;
    if (circle->is_busy && sent->kind == MESSAGE_APPEND_REQUEST) return false;
    return !message->is_lost && !is_heartbeat(sent) && !is_acknowledgment(sent);
}

/* Label only the most important message on each link. While messages move,
 * draw no more labels than one broadcast needs. */
static void paint_labels(const struct circle *circle)
{
    struct {
        const struct drawn_message *message;
        uint32_t count;
    } links[CIRCLE_MAX + 1][CIRCLE_MAX + 1] = { 0 }, *link;
    for (uint32_t i = 0; i < circle->messages; i++) {
        const struct drawn_message *message = &circle->message[i];
        link = &links[message->transit->sent.from][message->transit->sent.to];
        int now = importance(message);
        int before = link->count == 0 ? -1 : importance(link->message);
        if (now < before) continue;
        link->message = message;
        link->count = now > before ? 1 : link->count + 1;
    }
    uint32_t left = circle->is_still ? UINT32_MAX : circle->model->cluster.peers - 1;
    for (size_t i = 0; i < COUNT(links) * COUNT(links[0]) && left > 0; i++) {
        link = &links[i / COUNT(links)][i % COUNT(links)];
        if (link->count == 0 || !needs_label(circle, link->message)) continue;
        paint_label(circle, link->message, link->count > 1);
        left--;
    }
}

/* Mark a faulty link. If only one direction has the fault, the mark is near the receiver. */
static void paint_link_mark(const struct circle *circle, uint32_t from, uint32_t to)
{
    const struct link_rule *rule = &circle->model->cluster.link[from][to].rule;
    bool same = link_ink(circle, from, to) == link_ink(circle, to, from);
    struct path path = path_of(circle, from, to);
    struct point p = cell_on_path(&path, same ? 0.5 : 0.72);
    put_hit(circle->area, p.y, p.x - 1, 1, 3, (struct hit){ HIT_LINK, from, to });
    if (same && from > to) return; /* one mark is enough for both directions */
    if (link_rule_is_faultless(rule) || !is_drawn(circle, from, to) || !reserve_cells(circle, p, 1))
        return;
    put_glyph(circle->area, p.y, p.x, rule->cut ? INK_BAD : INK_FAULT,
              rule->cut ? GLYPH_LINK_CUT : GLYPH_LINK_FAULTY);
}

/* Draw a tail behind a message. If there is room, the tails of votes and entries are two dots wide,
 * so that they stand out. Moving acknowledgments have no tail. */
static void draw_tail(const struct circle *circle, const struct drawn_message *message)
{
    double from = MAX_OF(message->progress - TAIL_LENGTH, 0);
    enum ink ink = message_ink(message);
    if (is_acknowledgment(&message->transit->sent) && !circle->is_still) return;
    bool is_thin = is_heartbeat(&message->transit->sent) ||
                   is_acknowledgment(&message->transit->sent) || circle->is_small ||
                   circle->is_busy;
    if (is_thin) canvas_line(circle->canvas, ink, 1, &message->path, from, message->progress);
    else canvas_bar(circle->canvas, ink, 2, &message->path, from, message->progress);
}

static void paint_lines(struct circle *circle)
{
    uint32_t peers = circle->model->cluster.peers;
    for (uint32_t a = 1; a <= peers; a++)
        for (uint32_t b = a + 1; b <= peers; b++) {
            if (!is_drawn(circle, a, b)) continue;
            draw_link(circle, a, b);
            if (link_ink(circle, a, b) != link_ink(circle, b, a)) draw_link(circle, b, a);
        }
    for (uint32_t i = 0; i < circle->messages; i++) draw_tail(circle, &circle->message[i]);
    circle->shows_wall = circle->has_walls && draw_walls(circle);
    canvas_put(circle->canvas, circle->area);
}

static void reserve_badges(const struct circle *circle)
{
    for (uint32_t id = 1; id <= circle->model->cluster.peers; id++)
        for (int y = 0; y < circle->badge_rows; y++)
            reserve_cells(circle, (struct point){ circle->at[id].y + y, circle->at[id].x },
                          BADGE_COLUMNS);
}

/* Draw a legend for the visible marks. A link fault is listed for as long as it is in effect. */
static void paint_legend(const struct circle *circle, int y)
{
    const struct cluster_state *cluster = &circle->model->cluster;
    bool cut = false, faulty = false, held = false, copy = false, heartbeat = false;
    for (uint32_t i = 0; i < circle->messages; i++) {
        const struct transit *transit = circle->message[i].transit;
        held = held || transit->deliver_at_ns == TIME_NEVER;
        heartbeat = heartbeat || is_heartbeat(&transit->sent);
        copy = copy || transit->is_copy;
    }
    for (uint32_t from = 1; from <= cluster->peers; from++)
        for (uint32_t to = 1; to <= cluster->peers; to++) {
            const struct link_rule *rule = &cluster->link[from][to].rule;
            cut = cut || rule->cut;
            faulty = faulty || (!rule->cut && !link_rule_is_faultless(rule));
        }
    bool has_unlabeled_heartbeats = !circle->is_still || (circle->is_small && cut && heartbeat);
    const struct {
        bool is_drawn;
        enum ink ink;
        enum glyph glyph;
        const char *meaning;
    } marks[] = {
        { has_unlabeled_heartbeats && cluster->leader != 0, INK_LEADER, GLYPH_MESSAGE,
          circle->is_busy ? "entries" : "heartbeat" },
        { circle->shows_wall, INK_BAD, GLYPH_WALL, "partition" },
        { cut && !circle->has_walls, INK_BAD, GLYPH_LINK_CUT, "cut link" },
        { faulty, INK_FAULT, GLYPH_LINK_FAULTY, "faulty link" },
        { held, INK_PLAIN, GLYPH_HELD, "held message" },
        { copy, INK_PLAIN, GLYPH_COPY, "duplicate" },
    };
    for (int i = 0, x = 1; i < (int)COUNT(marks); i++)
        if (marks[i].is_drawn)
            x = put_symbol(circle->area, y, x, marks[i].ink, marks[i].glyph, marks[i].meaning);
}

/* ---- the whole pane ---- */

void paint_cluster(const struct area *area, const struct model *model, const struct view *view)
{
    uint32_t peers = model->cluster.peers;
    struct area inside = *area;
    struct circle circle = { .area = &inside, .model = model, .view = view };
    if (!circle_fits(area, peers)) {
        paint_badge_rows(area, model, view);
        return;
    }
    bool is_roomy = area->rows >= MAX_OF(15, 5 * side_badges(peers));
    int margin = area->rows > 3 * side_badges(peers) + 1;
    inside.y += margin;
    inside.rows -= 1 + margin;
    circle.badge_rows = is_roomy ? BADGE_BOX_ROWS : 1;
    circle.is_small = !is_roomy;
    circle.occupied = calloc((size_t)inside.rows, (size_t)inside.columns);
    CHECK(circle.occupied != NULL);
    circle.canvas = canvas_new(inside.rows, inside.columns);
    circle.is_still =
        model->past ? !view->playback.on : model->cluster.clock.rate_ppm <= PPM / SLOW_CLOCK;
    circle.is_busy = !circle.is_still && model->commits_per_s >= 2;
    place_peers(&circle);
    reserve_badges(&circle);
    find_messages(&circle);
    paint_lines(&circle);
    for (uint32_t from = 1; from <= peers; from++)
        for (uint32_t to = 1; to <= peers; to++)
            if (from != to) paint_link_mark(&circle, from, to);
    paint_arrowheads(&circle, true);
    paint_labels(&circle);
    paint_arrowheads(&circle, false);
    for (uint32_t id = 1; id <= peers; id++) {
        struct area badge =
            area_part(&inside, circle.at[id].y, circle.at[id].x, circle.badge_rows, BADGE_COLUMNS);
        paint_badge(&badge, model, view, id);
    }
    circle.area = area;
    paint_legend(&circle, area->rows - 1);
    canvas_free(circle.canvas);
    free(circle.occupied);
}

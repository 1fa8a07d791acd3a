/* viz/paint/diagram/cluster_pane.c - the cluster pane: peers as cards, active or faulty links as
 * wires, and messages as arrows that move along them. Important messages have a label. */
#include "replay/model/summary/quorum_text.h"
#include "viz/model/peer_card.h"
#include "viz/paint/diagram/diagram.h"
#include "viz/view/sides.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* labels are readable once the clock is slowed by this factor */
enum { SLOW_CLOCK = 10 };

int cluster_columns(uint32_t peers)
{
    /* extra width for larger clusters, whose cards would otherwise be crowded */
    int spare = peers > 7 ? 20 : peers > 5 ? 6 : 2;
    return 3 * CARD_COLUMNS + spare;
}

/* Keep marks and labels away from the cards. */
static void reserve_cards(const struct diagram *diagram)
{
    for (uint32_t id = 1; id <= diagram->model->cluster.slots; id++) {
        struct rectangle card = diagram->placement.card[id];
        struct point p;
        router_avoid(diagram->router, card);
        for (p.y = card.y; p.y < card.y + card.rows; p.y++)
            diagram_reserve(diagram, (struct point){ p.y, card.x }, card.columns);
        if (diagram->area->is_big) /* a filled label would seem to continue the card's header */
            diagram_reserve(diagram, (struct point){ card.y, card.x + card.columns }, 1);
    }
}

/* Return the position of the space before a word that is closest to the middle of `text`. */
static int find_break(const char *text)
{
    int length = (int)strlen(text), best = length;
    for (int i = 0; i < length; i++)
        if (text[i] == ' ' && islower((unsigned char)text[i + 1]) &&
            abs(2 * i - length) < abs(2 * best - length))
            best = i;
    return best;
}

/* Draw each long label next to its card. If there is no room, the short label stays on the card,
 * and the legend names the faults. */
static void paint_long_labels(struct diagram *diagram)
{
    for (uint32_t id = 1; id <= diagram->model->cluster.slots; id++) {
        struct peer_label *label = &diagram->label[id];
        int first = find_break(label->long_text);
        const char *second = label->long_text + first + (label->long_text[first] == ' ');
        int width = MAX_OF(first, (int)strlen(second));
        struct rectangle card = diagram->placement.card[id];
        struct point p;
        if (width == 0 || !diagram_reserve_at_box(diagram, card, width + 2, &p)) continue;
        enum ink ink = diagram_label_ink(diagram, label->ink);
        int aligned = p.x + width < card.x ? width : -width; /* toward the card */
        put_text(diagram->area, p.y, p.x, ink, " %*.*s ", aligned, first, label->long_text);
        put_text(diagram->area, p.y + 1, p.x, ink, " %*s ", aligned, second);
        label->text[0] = label->long_text[0] = '\0';
    }
}

static void paint_cards(const struct diagram *diagram)
{
    for (uint32_t id = 1; id <= diagram->model->cluster.slots; id++) {
        struct rectangle at = diagram->placement.card[id];
        struct area place = area_part(diagram->area, at.y, at.x, at.rows, at.columns);
        const struct peer_label *label = &diagram->label[id];
        struct card card = { .model = diagram->model,
                             .view = diagram->view,
                             .id = id,
                             .is_still = diagram->is_still,
                             .is_busy = diagram->is_busy,
                             .label = label->text,
                             .label_ink = label->ink };
        if (highlight_is_bad_restart(diagram->view, diagram->model, id)) {
            card.label = " lost data ";
            card.label_ink = INK_BAD;
        }
        card_paint(&card, &place);
    }
}

static void join_wires_to_boxes(const struct diagram *diagram)
{
    for (uint32_t a = 1; a <= PLACED_MAX; a++)
        for (uint32_t b = 1; b <= PLACED_MAX; b++)
            if (peer_in(diagram->wired[a], b))
                router_put_ends(diagram->router, &diagram->wire[a][b]);

    for (uint32_t i = 0; i < CLIENT_MESSAGES; i++)
        if (route_length(&diagram->client.wire[i]) > 0)
            router_put_ends(diagram->router, &diagram->client.wire[i]);
}

/* Return true if a peer has voted for peer `id`, but the vote is in flight or lost. */
static bool has_unreceived_vote(const struct cluster_state *cluster, uint32_t id)
{
    const struct model_peer *peer = &cluster->peer[id];
    for (uint32_t voter = 1; voter <= cluster->slots; voter++) {
        const struct status_page *page = &cluster->peer[voter].page;
        if (page->term == peer->page.term && page->voted_for == id &&
            !peer_in(state_votes(peer), voter))
            return true;
    }
    return false;
}

/* Explain the votes that candidates and leaders show, from column `x` of the last row. Return the
 * next column. */
static int paint_vote_legend(const struct area *area, int x, const struct model *model,
                             const struct view *view)
{
    const struct cluster_state *cluster = &model->cluster;
    bool no = false, open = false, is_running = false, is_unreceived = false;
    int y = area->rows - 1;
    for (uint32_t id = 1; id <= cluster->slots; id++) {
        const struct model_peer *peer = &cluster->peer[id];
        if (!peer_card_has_votes(model, id)) continue;
        peer_set answered = state_votes(peer) | state_rejections(peer);
        bool is_missing = (state_voters(cluster, id) & ~answered) != 0;
        if (highlight_invalid_voter(view, model, id) != 0)
            x = put_symbol(area, y, x, INK_BAD, GLYPH_VOTE_INVALID, "invalid vote");
        is_running = is_running || role_is_campaigning(peer->page.role);
        no = no || state_rejections(peer) != 0;
        open = open || is_missing;
        is_unreceived |= has_unreceived_vote(cluster, id);
    }
    bool has_pre_votes = state_running_as(cluster, PRE_CANDIDATE) != 0;
    x = put_symbol(area, y, x, INK_GOOD, GLYPH_VOTE_YES, has_pre_votes ? "(pre-)vote" : "vote");
    if (no) x = put_symbol(area, y, x, INK_DEAD, GLYPH_VOTE_NO, "refused");
    /* after an election, "no reply" would seem to describe the present */
    const char *meaning = is_running ? "no reply" : is_unreceived ? "vote not received" : "no vote";
    if (open) x = put_symbol(area, y, x, INK_QUIET, GLYPH_VOTE_OPEN, meaning);
    return x;
}

static bool marks_changes(const struct diagram *diagram)
{
    unsigned rows = 0;
    for (uint32_t id = 1; id <= diagram->model->cluster.slots; id++)
        rows |= card_changed_rows(diagram->model, id);
    return rows != 0 && diagram->placement.card[1].rows > SMALL_CARD_ROWS && !diagram->area->is_big;
}

/* Return true if a leader keeps sending messages. */
static bool has_steady_traffic(const struct diagram *diagram)
{
    const struct cluster_state *cluster = &diagram->model->cluster;
    if (diagram->is_still || cluster->leader == 0 || cluster->slots == 1) return false;
    if (cluster->peer[cluster->leader].process.paused) return false;
    return diagram->is_busy || state_has_timers(cluster);
}

static int paint_one_way_legend(const struct area *area, int x)
{
    int y = area->rows - 1,
        end = put_symbol(area, y, x + 1, INK_BAD, GLYPH_LINK_CUT, "one-way cut");
    if (end == x + 1) return x;
    put_char(area, y, x, INK_BAD, area->theme->ascii ? L'>' : L'→');
    return end;
}

/* The marks on wires and messages that the legend must explain. */
struct drawn_marks {
    bool has_cut, has_one_way_cut;
    bool has_faulty_link; /* a wire has a fault other than a cut */
    bool has_faulty_mark; /* such a wire also has a mark */
    bool has_loss, has_held, has_copy;
};

static struct drawn_marks find_drawn_marks(const struct diagram *diagram)
{
    struct drawn_marks drawn = { 0 };
    for (uint32_t i = 0; i < diagram->messages; i++) {
        const struct drawn_message *message = &diagram->message[i];
        drawn.has_loss |= message->is_lost;
        drawn.has_held |= message->transit->deliver_at_ns == TIME_NEVER;
        drawn.has_copy |= message->transit->is_copy && !message->is_stream;
    }
    /* keep the legend steady between random losses */
    drawn.has_loss |= diagram->common_rule != NULL && diagram->common_rule->loss_ppm > 0;

    for (uint32_t from = 1; from <= PLACED_MAX; from++)
        for (uint32_t to = 1; to <= PLACED_MAX; to++) {
            if (!peer_in(diagram->wired[from], to) || !diagram_is_faulty(diagram, from, to))
                continue;

            bool is_cut = diagram_rule(diagram, from, to)->cut;
            drawn.has_faulty_link |= !is_cut;
            if (!diagram_is_marked(diagram, from, to)) continue;

            bool is_mutual = diagram_rule(diagram, to, from)->cut;
            if (!is_cut) drawn.has_faulty_mark = true;
            else if (is_mutual) drawn.has_cut = true;
            else drawn.has_one_way_cut = true;
        }
    return drawn;
}

/* Explain the visible marks in the last row of `area`, and name the faults that most links have. */
static void paint_legend(const struct diagram *diagram, const struct area *area)
{
    struct drawn_marks drawn = find_drawn_marks(diagram);
    const char *cross = drawn.has_cut ? "cut or lost" : "lost";
    if (!drawn.has_loss) cross = "cut link";

    const char *traffic = diagram->is_busy ? "entries" : "heartbeat";
    if (program_has(diagram->model->cluster.program, SENDS_PACKETS)) traffic = "packet";
    const struct {
        bool is_drawn;
        enum ink ink;
        enum glyph glyph;
        const char *meaning;
    } marks[] = {
        { has_steady_traffic(diagram), INK_LEADER, GLYPH_MESSAGE, traffic },
        { drawn.has_cut || drawn.has_loss, INK_BAD, GLYPH_LINK_CUT, cross },
        { drawn.has_faulty_mark, INK_FAULT, GLYPH_LINK_FAULTY, "faulty link" },
        { drawn.has_held, INK_PLAIN, GLYPH_HELD, "held message" },
        { drawn.has_copy, INK_PLAIN, GLYPH_COPY, "duplicate" },
    };

    /* the common faults appear nowhere else, so the symbols leave room for them */
    char faults[128] = "", text[sizeof(diagram->label[0].long_text)] = "";
    bool has_exceptions = drawn.has_faulty_link && !diagram->all_share_rule;
    if (diagram->common_rule != NULL)
        snprintf(text, sizeof(text), "%s links: %s", has_exceptions ? "other" : "all",
                 text_rule(diagram->common_rule, faults, sizeof(faults)));
    for (uint32_t id = 1; id <= PLACED_MAX && text[0] == '\0'; id++)
        if (diagram->label[id].long_text[0] != '\0')
            snprintf(text, sizeof(text), "%s", diagram->label[id].long_text);

    int x = 1, y = area->rows - 1;
    if (diagram->placement.sides > 1 && quorum_is_known(&diagram->model->cluster) &&
        !side_has_majority(&diagram->model->cluster, diagram->placement.side[0]))
        x = put_text(area, y, x, INK_BAD, "no side has a majority  ");
    if (diagram->placement.is_regrouped)
        x = put_text(area, y, x, INK_QUIET, "peers moved to their sides  ");

    int room = MAX_OF(area->columns - (text[0] == '\0' ? 0 : (int)strlen(text) + 2), 0);
    struct area symbols = area_part(area, 0, 0, area->rows, room);
    if (drawn.has_one_way_cut && !drawn.has_cut) x = paint_one_way_legend(&symbols, x);
    for (size_t i = 0; i < COUNT(marks); i++)
        if (marks[i].is_drawn)
            x = put_symbol(&symbols, y, x, marks[i].ink, marks[i].glyph, marks[i].meaning);

    if (diagram_shows_focus(diagram) && !drawn.has_held)
        x = put_if_fits(area, y, x, INK_TITLE, "showing only peer %u's requests  ", diagram->focus);
    if (text[0] != '\0') x = put_text(area, y, x, INK_FAULT, "%s  ", text);
    if (diagram->area->drawn[GLYPH_VOTE_YES])
        x = paint_vote_legend(area, x, diagram->model, diagram->view);
    if (diagram->area->drawn[GLYPH_DASHED_RULE] || diagram->area->drawn[GLYPH_DASHED_DIVIDER])
        x = put_symbol(area, y, x, INK_QUIET, GLYPH_DASHED_RULE, "unreachable");
    if (marks_changes(diagram)) x = put_symbol(area, y, x, INK_STRONG, GLYPH_CHANGED, "changed");

    bool has_timer = diagram->area->drawn[GLYPH_TIMER] || diagram->area->drawn[GLYPH_TIMER_GONE];
    if (has_timer && put_symbol(area, y, x, INK_TIMER, GLYPH_TIMER, "election timer") == x)
        put_symbol(area, y, x, INK_TIMER, GLYPH_TIMER, "timer");
}

/* Return the part of the pane that is left for the diagram, without the margin and the legend. */
static struct area inside_of(const struct area *area)
{
    int margin = area->rows > 24;
    return area_part(area, margin, 0, area->rows - 1 - margin, area->columns);
}

bool cluster_fits(const struct area *area, const struct model *model)
{
    struct area inside = inside_of(area);
    struct placement placement;
    return placement_choose(&model->cluster, &inside, &placement);
}

void paint_cluster(const struct area *area, const struct model *model, const struct view *view)
{
    struct area inside = inside_of(area);
    bool drawn[GLYPH_COUNT] = { false };
    inside.drawn = drawn;
    struct diagram diagram = { .area = &inside, .model = model, .view = view };
    if (!placement_choose(&model->cluster, &inside, &diagram.placement)) return;

    diagram.occupied = xcalloc((size_t)inside.rows, (size_t)inside.columns);
    diagram.wire_count = xcalloc((size_t)inside.rows, (size_t)inside.columns);
    diagram.router = router_new(&inside);
    const struct clock_state *clock = &model->cluster.clock;
    bool is_clock_slow = clock_is_slow_motion(clock) || clock->rate_ppm <= PPM / SLOW_CLOCK;
    diagram.is_still = model->past ? !view->playback.on : is_clock_slow;
    diagram.is_busy = !diagram.is_still && model->commits_per_s >= 2;
    diagram_summarize(&diagram);
    reserve_cards(&diagram);
    diagram_paint_walls(&diagram);
    diagram_place_client(&diagram);
    diagram_add_links(&diagram);
    paint_long_labels(&diagram);
    diagram_add_messages(&diagram);
    diagram_paint_client_wires(&diagram);
    diagram_paint_wires(&diagram);
    diagram_paint_tails(&diagram);
    /* Marks and labels compete for cells, so draw the most important ones first. */
    diagram_paint_client(&diagram);
    diagram_paint_link_faults(&diagram, false);
    diagram_paint_arrowheads(&diagram, true);
    if (!diagram.is_still) diagram_paint_link_faults(&diagram, true);
    diagram_paint_message_labels(&diagram);
    if (diagram.is_still) diagram_paint_link_faults(&diagram, true);
    diagram_paint_arrowheads(&diagram, false);
    paint_cards(&diagram);
    join_wires_to_boxes(&diagram);
    paint_legend(&diagram, area);
    router_free(diagram.router);
    free(diagram.wire_count);
    free(diagram.occupied);
}

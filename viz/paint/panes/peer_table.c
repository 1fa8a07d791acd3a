/* viz/paint/panes/peer_table.c - the table of peers: one row per peer, and as many columns as
 * fit. */
#include "replay/model/summary/summary.h"
#include "viz/model/peer_card.h"
#include "viz/paint/paint.h"

#include "base/text.h"
#include "base/words/trace_text.h"
#include "fault/command.h"
#include "replay/model/summary/quorum_text.h"
#include "viz/view/sides.h"

#include <inttypes.h>
#include <string.h>

/* The columns of the table of peers. Each row has a name, a title, a width, a right-alignment flag,
 * a rank, a drawing function, the member of the status page to show, and a reference member. The
 * value is dimmed if it equals the reference. If there is not enough room, columns with high ranks
 * are omitted. */
#define COLUMN_LIST(X)                                                                             \
    X(SIDE, "side", 4, false, 1, paint_side, NO_FIELD, NO_FIELD)                                   \
    X(ROLE, "role", 13, false, 1, paint_role, FIELD(role), NO_FIELD)                               \
    X(TERM, "term", 4, true, 2, paint_term, FIELD(term), NO_FIELD)                                 \
    X(VOTED, "voted for", 9, true, 4, paint_peer_id, FIELD(voted_for), NO_FIELD)                   \
    X(TIMER, "timeout or votes", 17, false, 3, paint_timer, FIELD(timer_deadline_ns), NO_FIELD)    \
    X(LAST, "last entry", 10, true, 6, paint_index, FIELD(last_index), NO_FIELD)                   \
    X(DURABLE, "on disk", 7, true, 7, paint_index, FIELD(durable_index), FIELD(last_index))        \
    X(COMMIT, "committed", 9, true, 5, paint_index, FIELD(commit_index), FIELD(last_index))        \
    X(APPLIED, "applied", 7, true, 8, paint_index, FIELD(last_applied), FIELD(commit_index))       \
    X(LEADER, "leader", 6, true, 9, paint_peer_id, FIELD(leader), NO_FIELD)                        \
    X(HELD, "in flight", 9, true, 10, paint_held, NO_FIELD, NO_FIELD)                              \
    X(INBOX, "unread bytes", 12, true, 11, paint_inbox, NO_FIELD, NO_FIELD)                        \
    X(AGE, "last report", 11, true, 12, paint_age, NO_FIELD, NO_FIELD)                             \
    X(DISK, "disk write", 10, true, 13, paint_disk, NO_FIELD, NO_FIELD)                            \
    X(PID, "pid", 7, true, 14, paint_pid, NO_FIELD, NO_FIELD)
#define FIELD(field) offsetof(struct status_page, field)
#define NO_FIELD SIZE_MAX
#define COLUMN_ENUM(name, ...) COLUMN_##name,
enum column { COLUMN_LIST(COLUMN_ENUM) COLUMN_COUNT };
#undef COLUMN_ENUM

enum { LABEL = 4, GAP = 2, LOW_PERCENT = 20, TIME_WIDTH = 10 /* " in 142 ms" */ };
enum { ROOMY_COLUMNS = 66, ROOMY_TIMER = 28 }; /* wide tables get a longer timer bar */

struct cell {
    const struct area *area;
    int y, x, width;
    const struct model *model;
    uint32_t id;
    const struct model_peer *peer;
    size_t field, reference; /* offsets in struct status_page; see COLUMN_LIST */
};

static uint64_t value_at(const struct status_page *page, size_t field)
{
    uint64_t value;
    memcpy(&value, (const uint8_t *)page + field, sizeof(value));
    return value;
}

void put_peer(const struct area *area, int y, const struct model *model, const struct view *view,
              uint32_t id)
{
    bool selected = id == view->selected;
    if (selected) put_glyph(area, y, 0, INK_SELECTED, GLYPH_SELECTED);
    else if (id == view->link_to) put_glyph(area, y, 0, INK_SELECTED, GLYPH_OTHER);
    put_text(area, y, 1, selected ? INK_SELECTED : peer_ink(model, id), "%2u", id);
    /* a two-digit number leaves room for only one symbol */
    if (peer_in(view->marked, id) && (id < 10 || !selected))
        put_glyph(area, y, id < 10, INK_FAULT, GLYPH_MARKED);
    if (highlight_has_peer(view, id) && y < area->rows) put_colors(area, y, 0, LABEL, INK_BADGE);
    put_hit(area, y, 0, 1, area->columns, (struct hit){ HIT_PEER, id, 0 });
}

enum ink peer_ink(const struct model *model, uint32_t peer)
{
    const struct model_peer *p = &model->cluster.peer[peer];
    if (!p->process.alive) return p->process.starts > 0 ? INK_DEAD : INK_QUIET;
    if (p->page.disk_errno != 0) return INK_DEAD;
    if (p->process.paused) return INK_PAUSED;
    if (role_is_campaigning(p->page.role)) return INK_CANDIDATE;
    if (p->page.role != LEADER) return INK_PLAIN;
    if (peer_in(summary_rival_leaders(&model->cluster), peer)) return INK_BAD;
    return summary_is_stale_leader(&model->cluster, peer) ? INK_STALE_LEADER : INK_LEADER;
}

enum ink badge_ink(const struct model *model, uint32_t peer)
{
    switch (peer_ink(model, peer)) {
    case INK_DEAD: return INK_BADGE_DEAD;
    case INK_PAUSED: return INK_BADGE_PAUSED;
    case INK_LEADER: return INK_BADGE_LEADER;
    case INK_BAD: return INK_BAR_BAD;
    case INK_STALE_LEADER: return INK_BADGE_STALE_LEADER;
    case INK_CANDIDATE: return INK_BADGE_CANDIDATE;
    default: return INK_BADGE;
    }
}

void put_votes(const struct area *area, int y, int x, int width, const struct model *model,
               uint32_t id, int pitch)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    bool leads = peer->page.role == LEADER;
    if (!role_is_campaigning(peer->page.role) && !leads) return;

    peer_set votes = state_votes(peer), voters = state_voters(&model->cluster, id);
    peer_set rejections = state_rejections(peer);
    /* the votes of a stale leader no longer count */
    bool stale = summary_is_stale_leader(&model->cluster, id);
    if ((int)model->cluster.slots > width) {
        put_text(area, y, x, INK_PLAIN, "%s", quorum_fraction(&model->cluster, id, votes).text);
        return;
    }

    for (uint32_t i = 1; i <= model->cluster.slots; i++) {
        if (!peer_in(voters, i)) continue;
        bool yes = peer_in(votes, i), no = peer_in(rejections, i);
        enum ink ink = stale ? INK_QUIET : yes ? INK_GOOD : no ? INK_DEAD : INK_QUIET;
        enum glyph glyph = yes ? GLYPH_VOTE_YES : no ? GLYPH_VOTE_NO : GLYPH_VOTE_OPEN;
        put_glyph(area, y, x + pitch * (int)(i - 1), ink, glyph);
    }
}

void put_timer(const struct area *area, int y, int x, int width, enum ink ink, uint32_t left_ppm)
{
    if (left_ppm < PPM / 100 * LOW_PERCENT) ink = INK_TIMER_LOW;
    int halves = (int)((2ull * (unsigned)width * left_ppm + PPM - 1) / PPM);
    for (int i = 0; i < width; i++) {
        if (halves >= 2 * i + 2) put_glyph(area, y, x + i, ink, GLYPH_TIMER);
        else if (halves == 2 * i + 1) put_glyph(area, y, x + i, ink, GLYPH_TIMER_HALF);
        else put_glyph(area, y, x + i, INK_FAINT, GLYPH_TIMER_GONE);
    }
}

/* ---- cells ---- */

/* Return true if a partition must be shown here, because a small screen has no room for cards. */
static bool has_sides(const struct cluster_state *cluster)
{
    enum { CARDS_MAX = 5 };
    peer_set sides[PEER_MAX];
    return cluster->slots > CARDS_MAX && summary_partition(cluster, sides) > 1;
}

/* Name the peer's side of a partition with a letter. A side without a majority stands out. */
static void paint_side(const struct cell *cell)
{
    const struct cluster_state *cluster = &cell->model->cluster;
    peer_set sides[PEER_MAX];
    uint32_t count = summary_partition(cluster, sides), side = 0;
    while (side + 1 < count && !peer_in(sides[side], cell->id)) side++;

    enum ink ink = side_has_majority(cluster, sides[side]) ? INK_PLAIN : INK_FAULT;
    if (side <= 'Z' - 'A') put_text(cell->area, cell->y, cell->x, ink, "%c", 'A' + (int)side);
    else put_text(cell->area, cell->y, cell->x, ink, "%u", side + 1);
}

static void paint_role(const struct cell *cell)
{
    put_text(cell->area, cell->y, cell->x, peer_ink(cell->model, cell->id), "%s",
             summary_peer(&cell->model->cluster, cell->id));
}

static void paint_term(const struct cell *cell)
{
    uint64_t term = cell->peer->page.term;
    enum ink ink = cell->peer->process.alive ? ink_of_term(cell->model, term) : INK_QUIET;
    put_number(cell->area, cell->y, cell->x, ink, cell->width, term);
}

/* Draw the votes. If `room` columns are available, also write the count, such as "3 yes". Space
 * the dots if the count still fits, because they overlap in some fonts. */
static void paint_votes(const struct cell *cell, int room)
{
    const struct model_peer *peer = cell->peer;
    const struct cluster_state *cluster = &cell->model->cluster;
    peer_set voters = state_voters(cluster, cell->id);
    struct quorum_text share = quorum_short_share(cluster, cell->id, state_votes(peer));
    uint32_t peers = cluster->slots, yes = peer_count(state_votes(peer) & voters);
    uint32_t no = peer_count(state_rejections(peer) & voters);
    char words[64];
    if (yes == 0) return; /* users' nodes do not report their votes */

    int length = snprintf(words, sizeof(words), "%u yes", yes);
    if (no > 0 && 2 * (int)peers + length + (int)strlen(" 1 no") <= room)
        length += snprintf(words + length, sizeof(words) - (size_t)length, " %u no", no);
    if (peer->page.role == LEADER && !peer_card_has_votes(cell->model, cell->id)) {
        put_text(cell->area, cell->y, cell->x, INK_QUIET, "won term %" PRIu64, peer->page.term);
        return;
    }

    if (peer->page.role == LEADER)
        length = snprintf(words, sizeof(words), "%s vote%s", share.text,
                          peer_count(voters) > 1 ? "s" : "");

    if (peer->page.role == LEADER && 2 * (int)peers + length > room)
        length = snprintf(words, sizeof(words), "%s", share.text);
    int pitch = 2 * (int)peers + length <= room ? 2 : 1, x = pitch * ((int)peers - 1) + 2;
    put_votes(cell->area, cell->y, cell->x, cell->width, cell->model, cell->id, pitch);
    if (x + length <= room) put_text(cell->area, cell->y, cell->x + x, INK_QUIET, "%s", words);
}

/* Draw the remaining time of a timer. If timeouts take seconds, milliseconds would change too fast
 * to read. */
static void paint_time_left(const struct cell *cell, int x)
{
    const struct cluster_state *cluster = &cell->model->cluster;
    uint64_t left_ns = state_timer_left_ns(cluster, cell->id);
    if (left_ns >= 100 * NS_PER_S)
        put_text(cell->area, cell->y, x, INK_QUIET, "in %.0fmin", (double)left_ns / NS_PER_S / 60);
    else if (MAX_OF(cluster->election_max_ns, left_ns) >= NS_PER_S)
        put_text(cell->area, cell->y, x, INK_QUIET, "in %.1f s", (double)left_ns / NS_PER_S);
    else put_text(cell->area, cell->y, x, INK_QUIET, "in %.0f ms", (double)left_ns / NS_PER_MS);
}

/* Draw the votes of a candidate or leader, or a follower's timer as a bar. Then draw the remaining
 * time. */
static void paint_timer(const struct cell *cell)
{
    const struct process_page *process = &cell->peer->process;
    const struct cluster_state *cluster = &cell->model->cluster;
    uint32_t left;
    if (!process->alive || process->paused) return;
    bool runs = state_timer_left_ppm(cluster, cell->id, &left),
         follows = cell->peer->page.role == FOLLOWER;
    int room = cell->width - (runs ? TIME_WIDTH : 0);
    struct quorum_text authority = quorum_authority(cluster, cell->id, false);

    if (authority.text[0] != '\0')
        put_text(cell->area, cell->y, cell->x, INK_STRONG, "%.*s", room, authority.text);
    else if (!follows) paint_votes(cell, room);
    else if (runs) put_timer(cell->area, cell->y, cell->x, room, INK_TIMER, left);
    if (runs && (follows || (int)cluster->slots <= room)) paint_time_left(cell, cell->x + room + 1);
}

/* Draw an index. It is dimmed if it equals the column's reference member, so that differences stand
 * out. */
static void paint_index(const struct cell *cell)
{
    const struct status_page *page = &cell->peer->page;
    uint64_t value = value_at(page, cell->field);
    bool quiet = !cell->peer->process.alive || cell->peer->process.paused ||
                 (cell->reference != NO_FIELD && value == value_at(page, cell->reference));
    put_number(cell->area, cell->y, cell->x, quiet ? INK_QUIET : INK_PLAIN, cell->width, value);
}

/* Draw a peer's number, or a dash if the value is 0. */
static void paint_peer_id(const struct cell *cell)
{
    if (value_at(&cell->peer->page, cell->field) != 0) paint_index(cell);
    else put_text(cell->area, cell->y, cell->x + cell->width - 1, INK_QUIET, "-");
}

/* Draw a string, and highlight it if `bad` is true. "" means that the value is unknown. */
static void paint_measure(const struct cell *cell, bool bad, const char *text)
{
    put_text(cell->area, cell->y, cell->x, bad ? INK_WARN : INK_QUIET, "%*.*s", cell->width,
             cell->width, text);
}

static void paint_pid(const struct cell *cell)
{
    uint64_t pid = cell->peer->process.pid;
    if (pid != 0) put_number(cell->area, cell->y, cell->x, INK_QUIET, cell->width, pid);
    else if (cell->model->past) paint_measure(cell, false, "-");
}

static const char *text_age(uint64_t age_ns, char text[32])
{
    uint64_t tenths = age_ns / (NS_PER_S / 10);
    if (tenths < 100) snprintf(text, 32, "%" PRIu64 ".%" PRIu64 "s", tenths / 10, tenths % 10);
    else if (tenths < 1000) snprintf(text, 32, "%" PRIu64 "s", tenths / 10);
    else if (tenths < 60000) snprintf(text, 32, "%" PRIu64 "m", tenths / 600);
    else snprintf(text, 32, "%" PRIu64 "h", MIN_OF(tenths / 36000, 999));
    return text;
}

static const char *text_disk(const struct status_page *page, char text[32])
{
    if (page->disk_errno != 0) {
        snprintf(text, 32, "%s", errno_name(page->disk_errno));
    } else if (page->disk_writes > 0 && page->disk_ns > 0) {
        snprintf(text, 32, "%.2fms",
                 (double)page->disk_ns / (double)page->disk_writes / (double)NS_PER_MS);
    }
    return text;
}

/* Draw the age of a peer's status page. Recordings do not contain it. */
static void paint_age(const struct cell *cell)
{
    char text[32];
    bool old = cell->peer->age_ns >= NS_PER_S && cell->peer->process.alive;
    if (cell->model->past) paint_measure(cell, false, "-");
    else paint_measure(cell, old, text_age(cell->peer->age_ns, text));
}

static void paint_inbox(const struct cell *cell)
{
    char text[32];
    paint_measure(cell, false, cell->model->past ? "-" : text_short(cell->peer->inbox_bytes, text));
}

static void paint_held(const struct cell *cell)
{
    char text[32];
    paint_measure(cell, false, text_short(cell->peer->page.held, text));
}

static void paint_disk(const struct cell *cell)
{
    char text[32] = "";
    paint_measure(cell, cell->peer->page.disk_errno != 0, text_disk(&cell->peer->page, text));
}

/* ---- columns ---- */

static const struct {
    const char *title;
    int width;
    bool is_right_aligned;
    int rank;
    void (*paint)(const struct cell *cell);
    size_t field, reference;
} columns[] = {
#define COLUMN_ROW(name, ...) { __VA_ARGS__ },
    COLUMN_LIST(COLUMN_ROW)
#undef COLUMN_ROW
};

/* Choose columns by rank until no room is left. Set the widths of the others to 0.
 * Return the total width. */
static int fit(int room, const struct model *model, int widths[COLUMN_COUNT])
{
    int used = LABEL;
    memset(widths, 0, COLUMN_COUNT * sizeof(widths[0]));
    for (int rank = 1; rank <= COLUMN_COUNT; rank++)
        for (int i = 0; i < COLUMN_COUNT; i++) {
            int width = i == COLUMN_TIMER && room >= ROOMY_COLUMNS ? ROOMY_TIMER : columns[i].width;
            if (columns[i].rank != rank) continue;
            if (i == COLUMN_SIDE && !has_sides(&model->cluster)) continue;
            if (used + width >= room) return used; /* leave a column for the change marker */
            widths[i] = width;
            used += width + GAP;
        }
    return used;
}

int peers_columns(int room, const struct model *model)
{
    int widths[COLUMN_COUNT];
    return MIN_OF(fit(room, model, widths), room);
}

/* ---- table ---- */

static bool is_known(const struct model_peer *peer, int column)
{
    switch ((enum column)column) {
    case COLUMN_TERM: return state_peer_knows(peer, STATE_TERM);
    case COLUMN_VOTED: return state_peer_knows(peer, STATE_VOTED_FOR);
    case COLUMN_LAST:
    case COLUMN_DURABLE: return state_peer_knows(peer, STATE_LOG);
    case COLUMN_COMMIT: return state_peer_knows(peer, STATE_COMMIT);
    case COLUMN_APPLIED: return state_peer_knows(peer, STATE_APPLIED);
    case COLUMN_LEADER: return state_peer_knows(peer, STATE_LEADER);
    case COLUMN_SIDE:
    case COLUMN_ROLE:
    case COLUMN_TIMER:
    case COLUMN_HELD:
    case COLUMN_INBOX:
    case COLUMN_AGE:
    case COLUMN_DISK:
    case COLUMN_PID:
    case COLUMN_COUNT: break;
    }
    return true;
}

/* Return true if the row marks a changed value. */
static bool paint_row(const struct area *area, const struct model *model, const struct view *view,
                      uint32_t id, int y, const int widths[COLUMN_COUNT])
{
    bool marks_changes = false;
    const struct model_peer *peer = &model->cluster.peer[id];
    struct cell cell = { area, y, LABEL, 0, model, id, peer, 0, 0 };
    put_peer(cell.area, y, model, view, id);
    if (!peer->published) {
        put_text(cell.area, y, LABEL, INK_QUIET, "%s", summary_peer(&model->cluster, id));
        return false;
    }
    if (peer->process.alive && peer->page.start_bytes > 0) {
        put_text(cell.area, y, LABEL, INK_PLAIN, "starting: has read %llu MiB of its data",
                 U(peer->page.start_bytes >> 20));
        return false;
    }

    for (int i = 0; i < COLUMN_COUNT; i++) {
        if (widths[i] == 0) continue;
        cell.width = widths[i];
        cell.field = columns[i].field;
        cell.reference = columns[i].reference;

        bool changed =
            model->highlights_changes && cell.field != NO_FIELD &&
            value_at(&model->before[id], cell.field) != value_at(&peer->page, cell.field);
        if (is_known(peer, i)) columns[i].paint(&cell);
        else paint_measure(&cell, false, "?");
        if (changed) put_glyph(cell.area, y, cell.x + cell.width, INK_STRONG, GLYPH_CHANGED);
        marks_changes = marks_changes || changed;
        cell.x += cell.width + GAP;
    }

    int role_x = widths[COLUMN_SIDE] > 0 ? LABEL + widths[COLUMN_SIDE] + GAP : LABEL;
    if (highlight_has_peer(view, id) && y < cell.area->rows)
        put_colors(cell.area, y, 0, role_x + widths[COLUMN_ROLE], badge_ink(model, id));
    return marks_changes;
}

bool paint_peers(const struct area *area, const struct model *model, const struct view *view)
{
    int widths[COLUMN_COUNT];
    bool marks_changes = false;
    fit(area->columns, model, widths);
    for (int i = 0, x = LABEL; i < COLUMN_COUNT; i++) {
        int width = columns[i].is_right_aligned ? widths[i] : -widths[i];
        if (width != 0) x = put_text(area, 0, x, INK_TITLE, "%*s", width, columns[i].title) + GAP;
    }

    uint32_t top = first_visible(view->selected, (uint32_t)area->rows - 1, model->cluster.slots);
    for (int y = 1; y < area->rows; y++)
        marks_changes |= paint_row(area, model, view, top++, y, widths);
    return marks_changes;
}

void paint_peer_strip(const struct area *row, const struct model *model, const struct view *view)
{
    enum { SLOT_MAX = 28 };
    char term[40], number[32];
    int width = MIN_OF((row->columns - 1) / (int)model->cluster.slots, SLOT_MAX);
    for (uint32_t id = 1; id <= model->cluster.slots; id++) {
        const struct model_peer *peer = &model->cluster.peer[id];
        struct area slot = area_part(row, 0, 1 + (int)(id - 1) * width, 1, width - 1);
        put_peer(&slot, 0, model, view, id);
        int x = put_text(&slot, 0, LABEL, INK_PLAIN, "%s", summary_peer(&model->cluster, id));
        int length = snprintf(term, sizeof(term), "term %s",
                              state_number(peer, STATE_TERM, peer->page.term, number));
        if (x + length + 1 < slot.columns)
            put_text(&slot, 0, slot.columns - length - 1, INK_PLAIN, "%s", term);
        put_colors(&slot, 0, 0, slot.columns, badge_ink(model, id));
    }
}

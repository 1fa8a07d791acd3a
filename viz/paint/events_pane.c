/* viz/paint/events_pane.c - the events pane: the time, peers and description of each event, newest
 * last. */
#include "base/trace_text.h"
#include "viz/model/entries.h"
#include "viz/model/recording.h"
#include "viz/model/summary.h"
#include "viz/paint/panes.h"
#include "viz/paint/sentence.h"

#include "base/text.h"
#include "viz/view/key_table.h"
#include "viz/view/lesson_strip.h"

#include <inttypes.h>
#include <string.h>

enum { TIME_WIDTH = 10, BUSY_EVENTS = 100, COLUMNS_MIN = 27 };
enum { ROOMY_ROWS = 16 };   /* below this height, each event is limited to one row */
enum { EPISODE_ROWS = 12 }; /* from this height on, an empty row separates episodes */

/* Return the column at which the sentences begin. It leaves room for the newest time. */
static int indent_of(const struct feed *feed)
{
    char text[32];
    uint64_t newest_ns = feed->count > 0 ? feed->lines[feed->count - 1].event.time_ns : 0;
    return (int)strlen(text_brief_time(MAX_OF(newest_ns, 10 * NS_PER_S), text)) + 3;
}

static int rows_of(const char *text, size_t width)
{
    int rows = 0, length;
    do {
        text_wrap_next(&text, width, &length);
        rows++;
    } while (*text != '\0');
    return rows;
}

/* Write how far the peers have got: "up to 23", or "up to at least 21" if they differ. `reached`
 * has an index for each peer, or 0. Return the peers that have one, and set *highest. */
static peer_set put_progress(struct out *out, const uint64_t *reached, uint64_t *highest)
{
    peer_set peers = 0;
    uint64_t lowest = UINT64_MAX;
    *highest = 0;
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        if (reached[id] == 0) continue;
        peers |= peer_bit(id);
        lowest = MIN_OF(lowest, reached[id]);
        *highest = MAX_OF(*highest, reached[id]);
    }
    out_add(out, " entries up to %s%" PRIu64, lowest < *highest ? "at least " : "",
            MIN_OF(lowest, *highest));
    return peers;
}

/* Combine the routine events of a busy cluster into one sentence. They are at the end of `lines`.
 * Return the number of combined lines, or 0 if there are so few events that each can be shown. */
static uint32_t combine_routine(struct sentence *sentence, const struct feed_line *lines,
                                uint32_t count, const struct entry_texts *texts)
{
    struct out out = { sentence->text, sizeof(sentence->text), 0 };
    struct trace_event proposed = { 0 };
    char commands[SENTENCE_MAX / 2];
    uint64_t events = 0, highest, appended[PEER_MAX + 1] = { 0 }, committed[PEER_MAX + 1] = { 0 };
    uint32_t combined = 0;
    bool has_commit = false;
    for (; combined < count && feed_is_routine(lines[count - 1 - combined].event.kind);
         combined++) {
        const struct feed_line *line = &lines[count - 1 - combined];
        bool is_commit = trace_topic(line->event.kind) == TOPIC_COMMIT;
        uint64_t *reached = is_commit ? committed : appended;
        uint64_t index = is_commit ? line->event.index : line->event.last_index;
        for (uint32_t id = 1; id <= PEER_MAX; id++)
            if (peer_in(line->peers, id)) reached[id] = MAX_OF(reached[id], index);
        if (line->event.kind == TRACE_PROPOSED) proposed = line->event;
        has_commit |= is_commit;
        events += line->count;
    }
    if (events < BUSY_EVENTS) return 0;
    out_add(&out, has_commit ? "commits" : "appends");
    sentence->peers = put_progress(&out, has_commit ? committed : appended, &highest);
    proposed.last_index = MIN_OF(proposed.last_index, highest); /* omit uncommitted commands */
    if (proposed.self != 0 && proposed.first_index <= highest &&
        entries_list_proposed(texts, &proposed, commands, sizeof(commands)))
        out_add(&out, ": %s", commands);
    if (peer_count(sentence->peers) > 1)
        trace_text_make_plural(sentence->text, sizeof(sentence->text));
    sentence->time_ns = lines[count - 1].event.time_ns;
    sentence->kind = lines[count - 1].event.kind;
    sentence->ink = INK_QUIET;
    sentence->is_proof = false;
    return combined;
}

/* Return true if the sentence contains the filter, ignoring case. */
static bool matches_filter(const struct sentence *sentence, const struct model *model,
                           const wchar_t *filter)
{
    char all[SENTENCE_MAX + 64], subject[SUBJECT_MAX];
    snprintf(all, sizeof(all), "%s%s %s", sentence_subject(sentence, model, subject),
             sentence->text, topic_name(trace_topic(sentence->kind)));
    return text_matches(all, filter);
}

/* Return true if this kind of event may be hidden to make room for others. Client writes and the
 * leader's commits stay visible because they explain the entries in the logs; the feed combines
 * many of them into one line. */
static bool can_be_hidden(uint32_t kind)
{
    return feed_is_frequent(kind) && kind != TRACE_PROPOSED && kind != TRACE_COMMITTED;
}

/* Return true if the pane shows only faults, elections, writes, commits and conflicts.
 * It does so next to another pane. If it is selected, it also lists the details. */
static bool is_summary(const struct view *view)
{
    return view->pane != PANE_EVENTS && view->filter[0] == L'\0';
}

/* Return true if a line only describes a minor step of an election or of replication. */
static bool is_detail(const struct feed_line *line)
{
    uint32_t kind = line->event.kind;
    return can_be_hidden(kind) || kind == TRACE_TERM_SEEN || kind == TRACE_VOTE_COUNTED ||
           kind == TRACE_LEADER_KNOWN || kind == TRACE_BACKED_OFF ||
           kind == TRACE_APPEND_REJECTED_TERM || kind == TRACE_APPEND_REJECTED_SHORT;
}

/* Return true if the line rejects a vote request, and the line about a split vote sums it up. */
static bool is_part_of_split(const struct feed_line *line, const struct feed *feed)
{
    if (line->event.kind != TRACE_VOTE_REJECTED_VOTED) return false;
    for (const struct feed_line *split = feed->lines; split < feed->lines + feed->count; split++)
        if (split->is_split_vote && split->event.term == line->event.term) return true;
    return false;
}

/* Return how many rows frequent events may use: the rows that other events leave free, but at least
 * a quarter of all rows. The other three quarters are enough for an election's events. If there is
 * a filter, frequent events may use all rows. */
static int room_for_frequent(const struct model *model, const struct view *view, int rows)
{
    int others = 0;
    if (view->hide_routine) return 0;
    if (view->filter[0] != L'\0') return rows;
    for (uint32_t i = 0; i < model->feed.count; i++)
        others += !can_be_hidden(model->feed.lines[i].event.kind);
    return MAX_OF(rows - others, rows / 4);
}

/* Return true if this kind of event can change the state of the whole cluster. */
static bool is_major(uint32_t kind)
{
    return feed_is_milestone(kind) || kind == TRACE_BECAME_CANDIDATE ||
           kind == TRACE_VOTE_REJECTION_RECEIVED || kind == TRACE_TRUNCATED;
}

/* Return the number of later lines that have the same kind of event. */
static int count_later(const struct feed_line *line, const struct feed *feed)
{
    int count = 0;
    for (const struct feed_line *next = line + 1; next < feed->lines + feed->count; next++)
        count += next->event.kind == line->event.kind;
    return count;
}

static bool has_proven_fault(const struct proof *proof)
{
    for (uint32_t i = 0; i < proof->count; i++)
        if (proof->plan_line[i] != 0) return true;
    return false;
}

/* Return true if this event helps to explain a failure and should stay visible. Only the newest
 * candidacies count, because a cluster without a leader produces enough of them to push out the
 * fault that caused them. For the same reason, only the newest writes of a load count. */
static bool explains_failure(const struct feed_line *line, const struct model *model)
{
    const char *rule = failure_find(model->cluster.page.first_violation)->name;
    uint32_t kind = line->event.kind;
    if (sentence_is_proof(line, model)) return true;
    /* later events must not push out the faults that are still in effect */
    if (strcmp(rule, FAILURE_LV) == 0 && has_proven_fault(&model->proof))
        return kind == TRACE_PLAN_FAILED;
    if (line->is_split_vote) return line->event.term + 1 >= model->cluster.term;
    if (kind == TRACE_VOTE_GRANTED || kind == TRACE_VOTE_COUNTED)
        return strcmp(rule, "ES") == 0 || strcmp(rule, "V1") == 0;
    if (kind == TRACE_PROPOSED) return line->count == 1 || count_later(line, &model->feed) == 0;
    if (kind == TRACE_BECAME_CANDIDATE) return count_later(line, &model->feed) < 2;
    return is_major(kind) && kind != TRACE_LEADER_KNOWN;
}

/* Return how many rows minor events may use. If a plan has just failed, leave room for the faults
 * that led to the failure. After a safety violation, reserve that room only in small panes. */
static int room_for_minor(const struct model *model, const struct view *view, int rows)
{
    const struct feed *feed = &model->feed;
    int major = 0;
    uint32_t last = feed->count > 0 ? feed->lines[feed->count - 1].event.kind : TRACE_KIND_COUNT;
    if (last != TRACE_PLAN_FAILED && (last != TRACE_UNSAFE || rows >= ROOMY_ROWS)) return rows;
    if (view->filter[0] != L'\0' || view->zoom) return rows;
    for (uint32_t i = 0; i < feed->count; i++) major += explains_failure(&feed->lines[i], model);
    return MAX_OF(rows - 2 * major, rows / 10); /* most major events need two rows */
}

/* Return how many rows one kind of event may use. An isolated peer keeps starting elections, and
 * clients keep writing, but the last fault and election must stay visible. */
static int room_for_kind(const struct view *view, uint32_t kind, int rows)
{
    if (feed_is_milestone(kind)) return rows;
    if (kind == TRACE_COMMITTED && view->hide_routine) return 0;
    if (kind == TRACE_COMMITTED && !is_summary(view)) return MAX_OF(rows / 6, 1);
    if (feed_is_routine(kind) && is_summary(view)) return MAX_OF(rows / 3, 3);
    return kind == TRACE_PROPOSED && !view->replay ? MAX_OF(rows / 4, 3) : rows / 2 + 1;
}

/* Draw sentences, which are ordered newest first. Omit those that would be cut off at the top. A
 * time is drawn only if it is at least `gap_ns` after the last one that was drawn. */
static void paint_sentences(const struct area *area, const struct sentence *sentences, int count,
                            int indent, uint64_t gap_ns)
{
    char text[32];
    uint64_t next_ns = 0;
    int rows = 0, y = 0, length;
    for (int i = 0; i < count; i++) rows += sentences[i].rows;
    while (rows > area->rows && count > 1) rows -= sentences[--count].rows;
    for (int i = count - 1; i >= 0; y += sentences[i--].rows) {
        const struct sentence *sentence = &sentences[i];
        const char *rest = sentence->text;
        if (sentence->time_ns >= next_ns) {
            put_text(area, y, 1, INK_QUIET, "%*s", indent - 3,
                     text_brief_time(sentence->time_ns, text));
            next_ns = sentence->time_ns / NS_PER_MS * NS_PER_MS + gap_ns;
        }
        for (int row = y; *rest != '\0'; row++) {
            const char *part = text_wrap_next(&rest, (size_t)(area->columns - indent - 1), &length);
            if (sentence->is_proof) put_glyph(area, row, 0, INK_BAD, GLYPH_PROOF);
            put_text(area, row, indent, sentence->ink, "%.*s", length, part);
        }
        if (sentence->ends_episode) next_ns = 0;
    }
    if (y > area->rows) /* a single long failure; a zoomed pane shows all of it */
        put_glyph(area, area->rows - 1, area->columns - 1, INK_QUIET, GLYPH_MORE_RIGHT);
}

/* Return true if the line is a candidacy in a term that another peer has already won. */
static bool is_late_candidacy(const struct feed_line *line, const struct feed *feed)
{
    if (line->event.kind != TRACE_BECAME_CANDIDATE) return false;
    for (const struct feed_line *earlier = feed->lines; earlier < line; earlier++)
        if (earlier->event.kind == TRACE_BECAME_LEADER && earlier->event.term == line->event.term)
            return true;
    return false;
}

/* Return the newest fault, candidate, split vote, leader change or deleted entry. If there is none,
 * return the newest event, or NULL. But if safety was violated, return the violation. */
static const struct feed_line *latest_line(const struct feed *feed)
{
    const struct feed_line *found = NULL;
    for (uint32_t i = feed->count; i > 0; i--) {
        uint32_t kind = feed->lines[i - 1].event.kind;
        bool minor = kind == TRACE_LEADER_KNOWN || kind == TRACE_CLOCK_RATE ||
                     (kind == TRACE_PLAN_STEP && !feed->lines[i - 1].is_fault_step);
        if (kind == TRACE_UNSAFE) return &feed->lines[i - 1];
        if (found == NULL && is_major(kind) && !minor &&
            !is_late_candidacy(&feed->lines[i - 1], feed))
            found = &feed->lines[i - 1];
    }
    return found != NULL || feed->count == 0 ? found : &feed->lines[feed->count - 1];
}

/* Add what a kill means for the cluster. If a follower dies, no later event tells the user. */
static void add_survivors(struct sentence *sentence, const struct cluster_state *cluster)
{
    struct out out = { sentence->text, sizeof(sentence->text), strlen(sentence->text) };
    uint32_t alive = 0;
    for (uint32_t id = 1; id <= cluster->peers; id++) alive += cluster->peer[id].process.alive != 0;
    if (alive == cluster->peers) return;
    out_add(&out, ": %u of %u peers left", alive, cluster->peers);
    peer_set groups[PEER_MAX];
    if (2 * alive <= cluster->peers) out_add(&out, ", not a majority");
    else if (summary_partition(cluster, groups) == 1) out_add(&out, ", still a majority");
}

/* The events that the pane shows, newest first. */
struct event_list {
    struct sentence sentences[256];
    int count, rows, minor_rows;
    bool hides_minor;
};

/* Return true for a command of the user or the plan. A group of commands begins an episode. */
static bool is_command(const struct sentence *sentence)
{
    if (sentence->kind == TRACE_TIMEOUT_FORCED) return true;
    return sentence->peers == peer_bit(0) && sentence->ink != INK_BAD;
}

/* Shorten a sentence to `rows` rows, put its subject in front, and count its rows. */
static void fit_sentence(struct sentence *sentence, const struct area *area, int rows,
                         const struct model *model, const struct view *view)
{
    char subject[SUBJECT_MAX], text[SENTENCE_MAX];
    int width = area->columns - indent_of(&model->feed) - 1;
    int length = (int)strlen(sentence_subject(sentence, model, subject));
    if (sentence->kind == TRACE_COMMITTED && sentence->ink == INK_GOOD && is_summary(view))
        text_shorten(sentence->text, 0); /* the reason is the same for every commit */
    if ((!view->zoom || area->rows < ROOMY_ROWS) && sentence->ink != INK_BAD)
        sentence_shorten(sentence, sentence->kind, (size_t)MAX_OF(rows * width - length, 1));
    if (sentence->ink == INK_BAD && !view->zoom)
        sentence_split_failure(sentence, model,
                               view->pane == PANE_EVENTS ? PART_DETAILS : PART_TITLE);
    snprintf(text, sizeof(text), "%s", sentence->text);
    out_add(&(struct out){ sentence->text, sizeof(sentence->text), 0 }, "%s%s", subject, text);
    sentence->rows = rows_of(sentence->text, (size_t)width);
}

/* Fill `list` with the newest events. Minor events get at most `minor_room` rows. */
static void collect_events(struct event_list *list, const struct area *area,
                           const struct model *model, const struct view *view, int minor_room)
{
    int frequent_rows = room_for_frequent(model, view, area->rows);
    bool filtered = view->filter[0] != L'\0';
    bool has_gaps = !filtered && area->rows >= EPISODE_ROWS &&
                    room_for_minor(model, view, area->rows) == area->rows;
    /* a user who goes from event to event must see the newest one */
    bool is_stepping = view->past ? !view->playback.on : model->cluster.page.holding != 0;
    uint32_t skip = view->scroll_offset, combined;
    int kind_rows[TRACE_KIND_COUNT + 1] = { 0 }; /* number of rows used by each kind of event */
    /* the cluster tab has no row for the latest event, so the list gives that event more room */
    const struct feed_line *latest = view->pane == PANE_CLUSTER ? latest_line(&model->feed) : NULL;
    list->count = list->rows = list->minor_rows = 0;
    list->hides_minor = false;
    for (uint32_t i = model->feed.count;
         i > 0 && list->rows < area->rows && list->count < (int)COUNT(list->sentences);
         i -= combined) {
        struct sentence *sentence = &list->sentences[list->count];
        const struct feed_line *line = &model->feed.lines[i - 1];
        bool frequent = can_be_hidden(line->event.kind), minor = !explains_failure(line, model);
        combined = 1;
        if ((frequent && frequent_rows <= 0) || (minor && list->hides_minor)) continue;
        if (line->repairs > 0 && view->hide_routine) continue;
        int *same_kind = &kind_rows[MIN_OF(line->event.kind, TRACE_KIND_COUNT)];
        if (!filtered && *same_kind >= room_for_kind(view, line->event.kind, area->rows)) continue;
        uint32_t routine =
            filtered ? 0 : combine_routine(sentence, model->feed.lines, i, model->texts);
        bool is_quiet = minor && (is_detail(line) || is_part_of_split(line, &model->feed)),
             is_current = is_stepping && i == model->feed.count;
        combined = MAX_OF(routine, 1);
        /* under load, keep only the newest of several consecutive summary lines */
        bool is_minor_step = routine > 0 ? list->count > 0 && feed_is_routine(sentence[-1].kind)
                                         : is_quiet && !is_current;
        if (is_minor_step && is_summary(view)) continue;
        if (routine == 0) sentence_make(sentence, line, model);
        if (filtered && !matches_filter(sentence, model, view->filter)) continue;
        if (skip > 0 && skip-- > 0) continue;
        if (sentence->ink == INK_PLAIN && minor &&
            (is_quiet || sentence->kind == TRACE_VOTE_GRANTED))
            sentence->ink = INK_QUIET;
        if (sentence->kind == TRACE_COMMITTED && routine == 0) sentence->ink = INK_GOOD;
        if (line == latest && line->event.kind == TRACE_KILLED)
            add_survivors(sentence, &model->cluster);
        fit_sentence(sentence, area, line == latest ? 2 : 1, model, view);
        if (minor && minor_room < area->rows && list->minor_rows + sentence->rows > minor_room) {
            list->hides_minor = true;
            continue;
        }
        *same_kind += sentence->rows;
        if (frequent) frequent_rows -= sentence->rows;
        if (minor) list->minor_rows += sentence->rows;
        sentence->ends_episode =
            has_gaps && list->count > 0 && is_command(sentence - 1) && !is_command(sentence);
        sentence->rows += sentence->ends_episode;
        list->rows += sentence->rows;
        list->count++;
    }
}

/* Fill `list`, and give minor events all rows that the others leave free. Return false if the area
 * is too small for any event. */
static bool list_events(struct event_list *list, const struct area *area, const struct model *model,
                        const struct view *view)
{
    if (area->rows <= 0 || area->columns < COLUMNS_MIN) return false;
    collect_events(list, area, model, view, room_for_minor(model, view, area->rows));
    if (list->hides_minor && list->rows < area->rows)
        collect_events(list, area, model, view, list->minor_rows + area->rows - list->rows);
    return true;
}

bool events_hide_minor(const struct area *area, const struct model *model, const struct view *view)
{
    struct event_list list;
    return room_for_minor(model, view, area->rows) < area->rows &&
           list_events(&list, area, model, view) && list.hides_minor;
}

void paint_events(const struct area *area, const struct model *model, const struct view *view)
{
    struct event_list list;
    if (!list_events(&list, area, model, view)) return;
    if (list.count == 0 && view->filter[0] != L'\0')
        put_text(area, 0, 1, INK_QUIET, "no event matches /%ls", view->filter);
    paint_sentences(area, list.sentences, list.count, indent_of(&model->feed),
                    is_summary(view) ? 100 * NS_PER_MS : NS_PER_MS);
}

/* Return the newest write, its commit or a snapshot, if it is newer than `line`. Otherwise, return
 * `line`. Without a load, these events are rare enough to be important. */
static const struct feed_line *latest_write(const struct feed *feed, const struct feed_line *line)
{
    if (line == NULL || line->event.kind == TRACE_UNSAFE) return line;
    for (const struct feed_line *later = line; later < feed->lines + feed->count; later++) {
        uint32_t kind = later->event.kind;
        if (kind == TRACE_PROPOSED || kind == TRACE_SNAPSHOT_TAKEN ||
            kind == TRACE_SNAPSHOT_INSTALLED ||
            (kind == TRACE_COMMITTED && line->event.kind == TRACE_PROPOSED))
            line = later;
    }
    return line;
}

/* Write "peer 2", "peers 3-5" or "plan". Return the column of the space after it. */
static int put_actors(const struct area *area, int x, const struct sentence *sentence,
                      const struct model *model)
{
    char text[SUBJECT_MAX];
    return put_text(area, 0, x, INK_PLAIN, "%s", sentence_subject(sentence, model, text)) - 1;
}

/* Return true if an event's description needs a subject. Commands and failures do not. */
static bool has_subject(const struct trace_event *event)
{
    return event->self != 0 ? event->kind != TRACE_HELD : event->kind == TRACE_PLAN_STEP;
}

/* Draw a failure across the whole area. If it does not fit, omit the rule. */
static void paint_failure(const struct area *area, char *text)
{
    size_t width = (size_t)area->columns - 2;
    char *rule = strstr(text, ". Rule ");
    if (rule != NULL && rows_of(text, width) > area->rows) *rule = '\0';
    const char *rest = text;
    for (int y = 0, length; y < area->rows && *rest != '\0'; y++) {
        const char *row = text_wrap_next(&rest, width, &length);
        if (y + 1 == area->rows && *rest != '\0') length = (int)width; /* fill the last row */
        put_text(area, y, 1, INK_DEAD, "%.*s", length, row);
    }
    if (*rest != '\0')
        put_glyph(area, area->rows - 1, area->columns - 1, INK_QUIET, GLYPH_MORE_RIGHT);
}

/* Return true if the selected pane is the event list, and a failure is among its last lines. */
static bool is_failure_listed(const struct model *model, const struct view *view)
{
    enum { LAST_LINES = 3 };
    const struct feed *feed = &model->feed;
    if (view->pane != PANE_EVENTS || view->help || view->big_type || view->scroll_offset > 0 ||
        view->filter[0] != L'\0')
        return false;
    for (uint32_t i = feed->count; i > 0 && i + LAST_LINES > feed->count; i--)
        if (ink_of_event(feed->lines[i - 1].event.kind) == INK_BAD) return true;
    return false;
}

/* Return true if `v` would explain this event. On narrow screens, always offer the key, because the
 * row of keys has no room for it. */
static bool should_offer(const struct area *area, const struct feed_line *line,
                         const struct view *view)
{
    bool is_win = line->event.kind == TRACE_BECAME_LEADER && line->event.term > 1;
    if (view->past || view->help || view->is_film || strip_is_active(view)) return false;
    return (area->columns < LONG_LABEL_COLUMNS && !view->big_type) || is_win ||
           line->is_split_vote || line->event.kind == TRACE_TRUNCATED;
}

/* Draw the key `v` at the end of the row. Return its width. */
static int offer_explanation(const struct area *area)
{
    int width = (int)strlen(" v explain "), x = area->columns - width;
    put_hit(area, 0, x, 1, width, key_hit(VIEW_EXPLAIN));
    put_text(area, 0, put_text(area, 0, x + 1, INK_KEY, "v"), INK_PLAIN, " explain");
    return width;
}

/* Change "becomes leader of term 4" to "wins term 4". */
static void shorten_win(char *text)
{
    static const char words[] = "becomes leader of";
    char rest[SENTENCE_MAX - 4];
    if (strncmp(text, words, strlen(words)) != 0) return;
    snprintf(rest, sizeof(rest), "%s", text + strlen(words));
    snprintf(text, SENTENCE_MAX, "wins%s", rest);
}

/* Return the line that paint_latest shows, or NULL. A recorded event is copied to `recorded`. */
static const struct feed_line *shown_line(const struct model *model, const struct view *view,
                                          struct feed_line *recorded)
{
    const struct feed_line *line = latest_line(&model->feed);
    *recorded = (struct feed_line){ .others = peer_bit(0), .count = 1 };
    if (strip_is_active(view) || (!view->past && model->commits_per_s < 2))
        line = latest_write(&model->feed, line);
    /* During playback and between two events, keep showing the last important event. */
    if (view->past && !view->playback.on && view->playback.time_ns == 0 &&
        recording_event(model->recording, view->at, &recorded->event)) {
        if (recorded->event.self <= PEER_MAX) recorded->peers = peer_bit(recorded->event.self);
        if (recorded->event.other <= PEER_MAX) recorded->others = peer_bit(recorded->event.other);
        line = recorded;
    }
    return line;
}

int latest_rows(int columns, const struct model *model, const struct view *view)
{
    struct feed_line recorded;
    const struct feed_line *line = shown_line(model, view, &recorded);
    struct sentence sentence;
    if (line == NULL) return 1;
    sentence_make(&sentence, line, model);
    char *rule = strstr(sentence.text, ". Rule ");
    if (rule != NULL) *rule = '\0';
    return sentence.ink == INK_BAD ? rows_of(sentence.text, (size_t)(columns - TIME_WIDTH - 3)) : 1;
}

void paint_latest(const struct area *area, const struct model *model, const struct view *view)
{
    struct feed_line recorded;
    const struct feed_line *line = shown_line(model, view, &recorded);
    struct sentence sentence;
    char text[32];
    if (line == NULL || area->rows == 0) return;
    sentence_make(&sentence, line, model);
    if (sentence.ink == INK_BAD) {
        if (is_failure_listed(model, view)) sentence_split_failure(&sentence, model, PART_RULE);
        /* in a single row, the text needs all columns */
        int x = area->rows == 1
                    ? 0
                    : put_text(area, 0, 1, INK_QUIET, "%s", text_time(sentence.time_ns, text));
        struct area rest = area_part(area, 0, x, area->rows, area->columns - x);
        paint_failure(&rest, sentence.text);
        return;
    }
    int offer = should_offer(area, line, view) ? offer_explanation(area) : 0, x = 1;
    /* next to the key, the reason for the event matters more than the label and the time */
    int spare = area->columns - offer - (int)(strlen(" peer 1 ") + strcspn(sentence.text, ";"));
    if (offer == 0 || spare >= (int)strlen("latest event ") + TIME_WIDTH)
        x = put_text(area, 0, x, INK_TITLE, line == &recorded ? "event" : "latest event") + 1;
    if (line == &recorded)
        x = put_text(area, 0, x, INK_TITLE, "%" PRIu64 " of %" PRIu64, view->at,
                     recording_end(model->recording) - 1) +
            1;
    if (offer == 0 || spare >= TIME_WIDTH)
        x = put_text(area, 0, x, INK_QUIET, "%s", text_time(sentence.time_ns, text)) + 1;
    if (offer > 0 && spare < 0) shorten_win(sentence.text);
    if (line->event.kind == TRACE_KILLED && line != &recorded)
        add_survivors(&sentence, &model->cluster);
    if (has_subject(&line->event)) x = put_actors(area, x, &sentence, model) + 1;
    struct area row = area_part(area, 0, 0, 1, area->columns - offer);
    sentence_shorten_text(sentence.text, line->event.kind, (size_t)(row.columns - x));
    if (put_text(&row, 0, x, sentence.ink, "%s", sentence.text) > row.columns)
        put_glyph(&row, 0, row.columns - 1, INK_QUIET, GLYPH_MORE_RIGHT);
}

int current_event_rows(int columns, const struct model *model, const struct view *view)
{
    struct feed_line recorded;
    const struct feed_line *line = shown_line(model, view, &recorded);
    struct sentence sentence;
    if (line != NULL) sentence_make(&sentence, line, model);
    if (line != NULL && sentence.ink == INK_BAD)
        return 2 + MAX_OF(rows_of(sentence.text, (size_t)columns - 4), 2);
    return view->past ? 4 : 0; /* a constant height keeps the list above it steady */
}

void paint_current_event(const struct area *box, const struct model *model, const struct view *view)
{
    struct feed_line recorded;
    const struct feed_line *line = shown_line(model, view, &recorded);
    struct area inside = put_box(box, INK_FAINT);
    struct sentence sentence;
    char title[64] = "latest event", time[32];
    if (line == NULL) return;
    sentence_make(&sentence, line, model);
    if (line == &recorded)
        snprintf(title, sizeof(title), "event %" PRIu64 " of %" PRIu64, view->at,
                 recording_end(model->recording) - 1);
    else if (sentence.ink == INK_BAD) snprintf(title, sizeof(title), "failure");
    put_title(box, 1, title, text_time(sentence.time_ns, time));
    if (sentence.ink == INK_BAD) {
        paint_failure(&inside, sentence.text);
        return;
    }
    int x = has_subject(&line->event) ? put_actors(&inside, 1, &sentence, model) : 0;
    struct area rest = area_part(&inside, 0, x, inside.rows, inside.columns - x);
    if (put_wrapped(&rest, 0, sentence.ink, sentence.text) > rest.rows)
        put_glyph(&rest, rest.rows - 1, rest.columns - 1, INK_QUIET, GLYPH_MORE_RIGHT);
}

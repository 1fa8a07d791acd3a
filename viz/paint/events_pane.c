/* viz/paint/events_pane.c - the events pane: the time, peers and description of each event, newest
 * last. */
#include "base/trace_text.h"
#include "viz/model/entries.h"
#include "viz/model/recording.h"
#include "viz/paint/paint.h"

#include "base/text.h"
#include "viz/view/lesson_strip.h"

#include <inttypes.h>
#include <signal.h>
#include <string.h>

enum { TIME_WIDTH = 10, ACTORS_WIDTH = 7, SENTENCE_MAX = 320, BUSY_EVENTS = 100 };
enum { ROOMY_ROWS = 16 }; /* below this height, each event is limited to one row */

struct sentence {
    uint64_t time_ns;
    uint32_t kind;
    peer_set peers;
    enum ink ink;
    char text[SENTENCE_MAX];
    int rows;
};

/* Return the actors of an event in at most ACTORS_WIDTH columns: "1,3-5", "12 +3" if the list is
 * too long, or the label for a supervisor event. */
static const char *text_actors(uint32_t kind, peer_set actors, uint32_t peers, char text[32])
{
    struct out out = { text, 32, 0 };
    if (actors == peer_bit(0)) return feed_label(kind);
    actors &= peers_up_to(peers);
    text[0] = '\0';
    feed_list_peers(&out, actors);
    if (out.length > ACTORS_WIDTH)
        snprintf(text, 32, "%d +%u", __builtin_ctzll(actors), peer_count(actors) - 1);
    return text;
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

/* Write the deleted commands after the indexes of their entries, and before the reason. */
static void insert_deleted(struct out *out, const struct trace_event *event,
                           const struct entry_texts *texts)
{
    enum { SHOWN = 3 };
    char reason[SENTENCE_MAX];
    char *end = strstr(out->text, ": ");
    if (end == NULL ||
        entries_text(texts, event->self, event->first_index, event->entry_term) == NULL)
        return;
    snprintf(reason, sizeof(reason), "%s", end);
    out->length = (size_t)(end - out->text);
    for (uint64_t index = event->first_index;
         index <= event->last_index && index <= event->first_index + SHOWN; index++) {
        const char *command = entries_text(texts, event->self, index, event->entry_term);
        out_add(out, "%s%s", index == event->first_index ? " (" : ", ",
                command == NULL || index == event->first_index + SHOWN ? "..." : command);
    }
    out_add(out, ")%s", reason);
}

/* Append the commands of the entries that were proposed or deleted. */
static void add_commands(struct out *out, const struct trace_event *event,
                         const struct model *model)
{
    char commands[SENTENCE_MAX];
    if (event->kind == TRACE_TRUNCATED) insert_deleted(out, event, model->texts);
    if (event->kind != TRACE_PROPOSED) return;
    entries_list_proposed(model->texts, event, commands, sizeof(commands));
    if (strcmp(commands, "...") != 0) out_add(out, ": %s", commands);
}

/* Return the reason for a safety violation or a failed plan, or NULL for other events. */
static const char *failure_description(const struct trace_event *event, const char *violation)
{
    char name[sizeof(uint64_t) + 1];
    const char *description = strstr(violation, ": ");
    if (description == NULL) return NULL;
    snprintf(name, sizeof(name), "%.*s", (int)(description - violation), violation);
    bool known = (event->kind == TRACE_UNSAFE && event->a == invariant_encode(name)) ||
                 (event->kind == TRACE_PLAN_FAILED && strcmp(name, FAILURE_LV) == 0);
    return known ? description + 2 : NULL;
}

/* Return why a peer died without being killed. Return NULL if it was killed or the reason is
 * unknown. */
static const char *death_reason_of(const struct trace_event *event, const struct model *model)
{
    if (event->kind != TRACE_DIED || event->signal_number == SIGKILL ||
        event->other > model->cluster.peers)
        return NULL;
    const char *death_reason = model->cluster.peer[event->other].process.death_reason;
    return death_reason[0] != '\0' ? death_reason : NULL;
}

/* Replace the description of a failure with what happened, followed by the rule that was broken. */
static void put_failure(struct out *out, const char *name, const char *description)
{
    const struct failure_kind *kind = failure_find(name);
    const char *history = strstr(description, "not linearizable: ");
    out->length = 0;
    /* omit the line of the plan, because it is not the cause of the violation */
    if (history != NULL) out_add(out, "UNSAFE: %s", history);
    else if (strcmp(kind->name, FAILURE_LV) == 0 || strcmp(kind->name, FAILURE_CHECK) == 0) {
        text_plan_failure(description, out->text, out->size);
        out->length = strlen(out->text);
    } else out_add(out, "UNSAFE: %s. Rule %s: %s", description, kind->name, kind->text);
}

/* Change "vote request from 4" to "vote requests from 1 3 4". */
static void name_others(struct out *out, peer_set others)
{
    char rest[SENTENCE_MAX];
    char *from = strstr(out->text, " from ");
    if (from == NULL || peer_count(others) < 2) return;
    snprintf(rest, sizeof(rest), "%s", from + strcspn(from, ":"));
    out->length = (size_t)(from - out->text);
    out_add(out, "s from ");
    out_peers(out, others);
    out_add(out, "%s", rest);
}

/* Return true if a new leader was the only candidate since the previous leader, because its timer
 * ran out first. */
static bool timed_out_first(const struct feed *feed, const struct trace_event *won)
{
    bool timed_out = false, had_rivals = false;
    for (uint32_t i = 0; i < feed->count; i++) {
        const struct feed_line *line = &feed->lines[i];
        const struct trace_event *event = &line->event;
        if (event->kind == TRACE_BECAME_LEADER && event->term < won->term)
            timed_out = had_rivals = false;
        if (event->kind != TRACE_BECAME_CANDIDATE || event->term > won->term) continue;
        had_rivals |= line->peers != peer_bit(won->self);
        timed_out |= event->term == won->term && event->c > 0;
    }
    return timed_out && !had_rivals;
}

/* Explain why this peer won: change ": 3 of 5 votes" to ": first to time out; 3 of 5 votes". */
static void explain_election(struct out *out, const struct feed *feed,
                             const struct trace_event *event)
{
    char votes[64];
    char *end = strstr(out->text, ": ");
    if (event->kind != TRACE_BECAME_LEADER || end == NULL || !timed_out_first(feed, event)) return;
    snprintf(votes, sizeof(votes), "%s", end + 2);
    out->length = (size_t)(end + 2 - out->text);
    out_add(out, "first to time out; %s", votes);
}

/* Name the peers that a command affected, unless the command already ends with their numbers:
 * change "kill leader" to "kill leader (peer 3)". */
static void add_affected(struct out *out, peer_set peers)
{
    char text[SENTENCE_MAX] = " ";
    struct out names = { text, sizeof(text), 1 };
    if (peers == 0) return;
    out_peers(&names, peers);
    if (out->length > names.length && strcmp(out->text + out->length - names.length, text) == 0)
        return;
    out_add(out, " (peer%s%s)", peer_count(peers) > 1 ? "s" : "", text);
}

/* Replace the text of the last rejection with the result of the election. */
static void put_split_vote(struct out *out, uint64_t term, uint32_t peers)
{
    out->length = 0;
    out_add(out, "split the vote in term %llu: none of them can get %u of %u votes", U(term),
            peers / 2 + 1, peers);
}

static void make_sentence(struct sentence *sentence, const struct feed_line *line,
                          const struct model *model)
{
    struct out out = { .text = sentence->text, .size = sizeof(sentence->text) };
    const struct trace_event *event = &line->event;
    const char *description = failure_description(event, model->cluster.page.first_violation),
               *death = death_reason_of(event, model);
    feed_describe(&out, event, line->peers);
    if (line->is_fault_step || event->kind == TRACE_LINKS_CHANGED)
        add_affected(&out, line->others & ~peer_bit(0));
    if (line->is_split_vote) put_split_vote(&out, event->term, model->cluster.peers);
    uint32_t reports = peer_count(line->peers) * peer_count(line->others);
    name_others(&out, line->others);
    explain_election(&out, &model->feed, event);
    if (description != NULL) put_failure(&out, model->cluster.page.first_violation, description);
    bool is_own_raft = model->cluster.bug[0] == '\0' && model->output[1].path[0] == '\0';
    if (event->kind == TRACE_COMMITTED && is_own_raft && !model->past)
        out_add(&out, ": a majority has it");
    if (death != NULL) out_add(&out, "; %s", death);
    /* routine events need no repeat count, because they show a range of indexes */
    if (line->count > reports && !feed_is_routine(event->kind))
        out_add(&out, ", %" PRIu64 " times", line->count);
    add_commands(&out, event, model);
    sentence->time_ns = event->time_ns;
    sentence->kind = event->kind;
    sentence->peers = line->peers;
    sentence->ink = line->is_fault_step ? INK_FAULT : ink_of_event(line->event.kind);
}

/* Combine the routine events of a busy cluster into one sentence. They are at the end of `lines`.
 * Return the number of combined lines, or 0 if there are so few events that each can be shown. */
static uint32_t combine_routine(struct sentence *sentence, const struct feed_line *lines,
                                uint32_t count, const struct entry_texts *texts)
{
    const struct trace_event *proposed = NULL;
    char commands[SENTENCE_MAX / 2];
    uint64_t events = 0, appended = 0, committed = 0;
    uint32_t combined = 0;
    sentence->peers = 0;
    for (; combined < count && feed_is_routine(lines[count - 1 - combined].event.kind);
         combined++) {
        const struct feed_line *line = &lines[count - 1 - combined];
        if (trace_topic(line->event.kind) == TOPIC_COMMIT)
            committed = MAX_OF(committed, line->event.index);
        else appended = MAX_OF(appended, line->event.last_index);
        if (line->event.kind == TRACE_PROPOSED) proposed = &line->event;
        events += line->count;
        sentence->peers |= line->peers;
        if (combined == 0) sentence->time_ns = line->event.time_ns;
        if (combined == 0) sentence->kind = line->event.kind;
    }
    if (events < BUSY_EVENTS) return 0;
    bool is_listed =
        proposed != NULL && entries_list_proposed(texts, proposed, commands, sizeof(commands));
    snprintf(sentence->text, sizeof(sentence->text), "%s up to %" PRIu64 "%s%s",
             committed > 0 ? "commits entries" : "appends entries",
             committed > 0 ? committed : appended, is_listed ? ": " : "",
             is_listed ? commands : "");
    if (peer_count(sentence->peers) > 1)
        trace_text_make_plural(sentence->text, sizeof(sentence->text));
    sentence->ink = INK_QUIET;
    return combined;
}

/* Change "becomes candidate in term 6 after 158 ms without a heartbeat" to "times out, becomes
 * candidate in term 6". */
static void shorten_timeout(char *text)
{
    char brief[SENTENCE_MAX];
    const char *after = strstr(text, " after ");
    if (after == NULL) return;
    int length = snprintf(brief, sizeof(brief), "time%s out, %.*s",
                          strncmp(text, "becomes ", 8) == 0 ? "s" : "", (int)(after - text), text);
    if (length < (int)strlen(text)) memcpy(text, brief, (size_t)length + 1);
}

/* Shorten a plan step or failure, keeping at least the first phrase after the line number. */
static void shorten_plan_line(char *text, size_t width)
{
    char *rest = strstr(text, ": ");
    if (rest == NULL || rest + 2 - text >= (ptrdiff_t)width) return;
    text_shorten(rest + 2, width - (size_t)(rest + 2 - text));
}

/* Remove details, mostly from the end, until the text fits in one row or no details are left. */
static void shorten(char *text, uint32_t kind, size_t width)
{
    char *colon = strstr(text, ": "), *source = strstr(text, " from ");
    if (strlen(text) <= width) return;
    if (kind == TRACE_PROPOSED) { /* keep a single command, but omit a long list */
        if (source != NULL && colon > source) memmove(source, colon, strlen(colon) + 1);
        colon = strstr(text, ": ");
        if (strlen(text) > width && colon != NULL && strstr(colon, ", ") != NULL) *colon = '\0';
        return;
    }
    /* shorten "(has 2 votes, needs 3)" to "(has 2, needs 3)" */
    char *unit = strstr(text, " votes, needs");
    if (unit != NULL) memmove(unit, unit + strlen(" votes"), strlen(unit + strlen(" votes")) + 1);
    if (kind == TRACE_PLAN_STEP) shorten_plan_line(text, width);
    else text_shorten(text, width);
    if (kind == TRACE_BECAME_CANDIDATE && strlen(text) > width) shorten_timeout(text);
}

/* Shorten the text to one row. Use a second row if the reason for a rejection needs
 * it. */
static void shorten_sentence(struct sentence *sentence, uint32_t kind, size_t width)
{
    char full[SENTENCE_MAX];
    snprintf(full, sizeof(full), "%s", sentence->text);
    shorten(sentence->text, kind, width);
    if (trace_topic(kind) == TOPIC_DROP || !feed_is_problem(kind)) return;
    if (strstr(full, ": ") == NULL || strstr(sentence->text, ": ") != NULL) return;
    snprintf(sentence->text, sizeof(sentence->text), "%s", full);
    shorten(sentence->text, kind, 2 * width);
}

/* Draw an event. Omit its time if the event above it has the same time. */
static void paint_sentence(const struct area *area, int y, const struct sentence *sentence,
                           bool same_time, const struct model *model, size_t width)
{
    char text[32];
    int x = TIME_WIDTH + 1;
    if (!same_time) put_text(area, y, 1, INK_QUIET, "%s", text_time(sentence->time_ns, text));
    put_text(area, y, x, sentence->ink, "%*s", ACTORS_WIDTH,
             text_actors(sentence->kind, sentence->peers, model->cluster.peers, text));
    x += ACTORS_WIDTH + 1;
    int length;
    for (const char *rest = sentence->text; *rest != '\0'; y++) {
        const char *row = text_wrap_next(&rest, width, &length);
        put_text(area, y, x, sentence->ink, "%.*s", length, row);
    }
}

/* Return true if the sentence contains the filter, ignoring case. */
static bool matches_filter(const struct sentence *sentence, const struct feed_line *line,
                           const wchar_t *filter, uint32_t peers)
{
    char all[SENTENCE_MAX + 64], actors[32];
    snprintf(all, sizeof(all), "%s %s %s",
             text_actors(line->event.kind, line->peers, peers, actors), sentence->text,
             topic_name(trace_topic(line->event.kind)));
    return text_matches(all, filter);
}

/* Return true if this kind of event may be hidden to make room for others. Client writes and the
 * leader's commits stay visible because they explain the entries in the logs; the feed combines
 * many of them into one line. */
static bool can_be_hidden(uint32_t kind)
{
    return feed_is_frequent(kind) && kind != TRACE_PROPOSED && kind != TRACE_COMMITTED;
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

/* Return true if this event helps to explain a failure and should stay visible. Candidacies don't
 * count, because a cluster without a leader produces enough of them to push out the fault that
 * caused them. For the same reason, only the newest writes of a load count. */
static bool explains_failure(const struct feed_line *line, const struct model *model)
{
    const char *rule = failure_find(model->cluster.page.first_violation)->name;
    uint32_t kind = line->event.kind;
    if (kind == TRACE_VOTE_GRANTED || kind == TRACE_VOTE_COUNTED)
        return strcmp(rule, "ES") == 0 || strcmp(rule, "V1") == 0;
    if (kind == TRACE_PROPOSED) {
        const struct feed_line *next = line + 1, *end = model->feed.lines + model->feed.count;
        while (next < end && next->event.kind != TRACE_PROPOSED) next++;
        return line->count == 1 || next == end;
    }
    return is_major(kind) && kind != TRACE_LEADER_KNOWN && kind != TRACE_BECAME_CANDIDATE;
}

/* Return how many rows minor events may use. If a plan has just failed, leave room for the faults
 * that led to the failure. After a safety violation, reserve that room only in small panes. */
static int room_for_minor(const struct model *model, const struct view *view, int rows)
{
    const struct feed *feed = &model->feed;
    int major = 0;
    uint32_t last = feed->count > 0 ? feed->lines[feed->count - 1].event.kind : TRACE_KIND_COUNT;
    if (last != TRACE_PLAN_FAILED && (last != TRACE_UNSAFE || rows >= ROOMY_ROWS)) return rows;
    if (view->filter[0] != L'\0') return rows;
    for (uint32_t i = 0; i < feed->count; i++) major += explains_failure(&feed->lines[i], model);
    return MAX_OF(rows - 2 * major, rows / 5); /* most major events need two rows */
}

/* Return how many rows one kind of event may use. An isolated peer keeps starting elections, and
 * clients keep writing, but the last fault and election must stay visible. */
static int room_for_kind(const struct view *view, uint32_t kind, int rows)
{
    if (feed_is_milestone(kind)) return rows;
    if (kind == TRACE_COMMITTED && view->hide_routine) return 0;
    if (kind == TRACE_COMMITTED) return MAX_OF(rows / 6, 1);
    return kind == TRACE_PROPOSED && !view->replay ? MAX_OF(rows / 4, 3) : rows / 2 + 1;
}

void paint_events(const struct area *area, const struct model *model, const struct view *view)
{
    struct sentence sentences[256];
    int indent = TIME_WIDTH + 1 + ACTORS_WIDTH + 1, rows = 0, count = 0;
    int frequent_rows = room_for_frequent(model, view, area->rows);
    int minor_rows = room_for_minor(model, view, area->rows);
    if (area->rows <= 0 || area->columns < indent + 8) return;
    size_t width = (size_t)(area->columns - indent);
    bool is_brief = !view->zoom || area->rows < ROOMY_ROWS;
    uint32_t skip = view->scroll_offset, combined;
    int kind_rows[TRACE_KIND_COUNT + 1] = { 0 }; /* number of rows used by each kind of event */
    for (uint32_t i = model->feed.count;
         i > 0 && rows < area->rows && count < (int)COUNT(sentences); i -= combined) {
        struct sentence *sentence = &sentences[count];
        const struct feed_line *line = &model->feed.lines[i - 1];
        bool frequent = can_be_hidden(line->event.kind), filtered = view->filter[0] != L'\0';
        combined = 1;
        bool minor = !explains_failure(line, model);
        if ((frequent && frequent_rows <= 0) || (minor && minor_rows <= 0)) continue;
        int *same_kind = &kind_rows[MIN_OF(line->event.kind, TRACE_KIND_COUNT)];
        if (!filtered && *same_kind >= room_for_kind(view, line->event.kind, area->rows)) continue;
        uint32_t routine =
            filtered ? 0 : combine_routine(sentence, model->feed.lines, i, model->texts);
        if (routine > 0) combined = routine;
        else make_sentence(sentence, line, model);
        if (filtered && !matches_filter(sentence, line, view->filter, model->cluster.peers))
            continue;
        if (skip > 0 && skip-- > 0) continue;
        if (is_brief && sentence->ink != INK_BAD)
            shorten_sentence(sentence, line->event.kind, width);
        if (sentence->ink == INK_BAD && view->pane != PANE_EVENTS)
            text_shorten(sentence->text, 2 * width); /* paint_latest shows the whole failure */
        sentence->rows = rows_of(sentence->text, width);
        rows += sentence->rows;
        *same_kind += sentence->rows;
        if (frequent) frequent_rows -= sentence->rows;
        if (minor) minor_rows -= sentence->rows;
        count++;
    }
    if (count == 0 && view->filter[0] != L'\0')
        put_text(area, 0, 1, INK_QUIET, "no event matches /%ls", view->filter);
    /* omit the oldest event if it would be cut off at the top */
    if (rows > area->rows && count > 1) rows -= sentences[--count].rows;
    int y = MIN_OF(area->rows - rows, 0);
    for (int i = count - 1; i >= 0; i--) {
        bool same_time = i + 1 < count &&
                         sentences[i].time_ns / NS_PER_MS == sentences[i + 1].time_ns / NS_PER_MS;
        paint_sentence(area, y, &sentences[i], same_time && y > 0, model, width);
        y += sentences[i].rows;
    }
}

/* Return the newest fault, candidate, split vote, leader change or deleted entry. If there is none,
 * return the newest event, or NULL. But if safety was violated, return the violation, because the
 * events after it only report that the peers are paused. */
static const struct feed_line *latest_line(const struct feed *feed)
{
    const struct feed_line *found = NULL;
    for (uint32_t i = feed->count; i > 0; i--) {
        uint32_t kind = feed->lines[i - 1].event.kind;
        bool minor = kind == TRACE_LEADER_KNOWN || kind == TRACE_CLOCK_RATE ||
                     (kind == TRACE_PLAN_STEP && !feed->lines[i - 1].is_fault_step);
        if (kind == TRACE_UNSAFE) return &feed->lines[i - 1];
        if (found == NULL && is_major(kind) && !minor) found = &feed->lines[i - 1];
    }
    return found != NULL || feed->count == 0 ? found : &feed->lines[feed->count - 1];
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

/* Write "peer 2", "peers 3-5" or "plan". */
static int put_actors(const struct area *area, int x, const struct sentence *sentence,
                      const struct model *model)
{
    char text[32];
    uint32_t count = peer_count(sentence->peers);
    const char *all = text_actors(sentence->kind, sentence->peers, model->cluster.peers, text);
    if (sentence->peers == peer_bit(0)) return put_text(area, 0, x, INK_PLAIN, "%s", all);
    return put_text(area, 0, x, INK_PLAIN, "peer%s %s", count > 1 ? "s" : "", all);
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
        put_text(area, y, 1, INK_BAD, "%.*s", length, row);
    }
    if (*rest != '\0')
        put_glyph(area, area->rows - 1, area->columns - 1, INK_QUIET, GLYPH_MORE_RIGHT);
}

void paint_latest(const struct area *area, const struct model *model, const struct view *view)
{
    struct feed_line recorded = { .others = peer_bit(0), .count = 1 };
    const struct feed_line *line = latest_line(&model->feed);
    struct sentence sentence;
    char text[32];
    if (strip_is_active(view) || (!view->past && model->commits_per_s < 2))
        line = latest_write(&model->feed, line);
    /* During playback and between two events, keep showing the last important event. */
    if (view->past && !view->playback.on && view->playback.time_ns == 0 &&
        recording_event(model->recording, view->at, &recorded.event)) {
        if (recorded.event.self <= PEER_MAX) recorded.peers = peer_bit(recorded.event.self);
        if (recorded.event.other <= PEER_MAX) recorded.others = peer_bit(recorded.event.other);
        line = &recorded;
    }
    if (line == NULL) return;
    make_sentence(&sentence, line, model);
    if (sentence.ink == INK_BAD && area->rows > 1) {
        int x = put_text(area, 0, 1, INK_QUIET, "%s", text_time(sentence.time_ns, text));
        struct area rest = area_part(area, 0, x, area->rows, area->columns - x);
        paint_failure(&rest, sentence.text);
        return;
    }
    int x = put_text(area, 0, 1, INK_TITLE, line == &recorded ? "event" : "latest event") + 1;
    if (line == &recorded)
        x = put_text(area, 0, x, INK_TITLE, "%" PRIu64 " of %" PRIu64, view->at,
                     recording_end(model->recording) - 1) +
            1;
    x = put_text(area, 0, x, INK_QUIET, "%s", text_time(sentence.time_ns, text)) + 1;
    if (has_subject(&line->event)) x = put_actors(area, x, &sentence, model) + 1;
    if (sentence.ink != INK_BAD)
        shorten(sentence.text, line->event.kind, (size_t)(area->columns - x));
    if (line->event.kind == TRACE_PLAN_FAILED)
        shorten_plan_line(sentence.text, (size_t)(area->columns - x));
    if (put_text(area, 0, x, sentence.ink, "%s", sentence.text) > area->columns)
        put_glyph(area, 0, area->columns - 1, INK_QUIET, GLYPH_MORE_RIGHT);
}

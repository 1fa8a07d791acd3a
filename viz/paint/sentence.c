/* viz/paint/sentence.c - attaches what the model knows to an event, then fits and draws it. */
#include "viz/paint/sentence.h"

#include "base/words/trace_text.h"
#include "base/words/violation_text.h"
#include "fault/command_event.h"
#include "fault/plan/plan.h"
#include "replay/model/entries.h"
#include "replay/model/summary/quorum_text.h"
#include "replay/model/summary/summary.h"
#include "replay/record/entry_texts.h"

#include <signal.h>
#include <string.h>

/* If several entries are deleted, omit the commands of the load. */
static void list_deleted(struct out *out, const struct trace_event *event,
                         const struct entry_texts *texts)
{
    enum { SHOWN = 3 };
    uint64_t count = event->last_index - event->first_index + 1, listed = 0;

    for (uint64_t i = 0; i < MIN_OF(count, (uint64_t)TEXT_INDEXES) && listed < SHOWN; i++) {
        const struct preview_entry *command =
            entries_find(texts, event->self, event->first_index + i, event->entry_term);
        if (command == NULL || (count > 1 && command->is_load)) continue;
        out_add(out, "%s%.*s", listed++ == 0 ? "" : ", ", preview_length(command), command->text);
    }
    if (listed > 0 && listed < count) out_add(out, ", ...");
}

void sentence_list_commands(struct out *out, const struct trace_event *event,
                            const struct model *model)
{
    if (event->kind == TRACE_TRUNCATED) list_deleted(out, event, model->texts);
    if (event->kind == TRACE_PROPOSED)
        entries_list_proposed(model->texts, event, out->text, out->size);
}

/* Return true if the event marks this violation. */
static bool marks_violation(const struct trace_event *event, const struct violation *violation)
{
    enum failure_kind kind = violation_kind(violation);
    if (event->kind == TRACE_PLAN_FAILED) return failure_is_unmet(kind);
    return event->kind == TRACE_UNSAFE && kind != FAILURE_NONE && event->failure == kind;
}

/* Return why a peer died without being killed. Return NULL if it was killed or the reason is
 * unknown. */
static const char *death_reason_of(const struct trace_event *event, const struct model *model)
{
    if (event->kind != TRACE_DIED || event->signal_number == SIGKILL ||
        event->other > model->cluster.slots)
        return NULL;
    const char *death_reason = model->cluster.peer[event->other].process.death_reason;
    return death_reason[0] != '\0' ? death_reason : NULL;
}

/* A single row may cut the details off, so their label is the rule's title, which makes the point.
 * The details of a wrong answer fit if they lack its time and the state of the clocks. */
static void add_point_first(struct out *out, const struct violation *violation)
{
    enum failure_kind kind = violation_kind(violation);
    struct violation_text details = violation_describe(violation);
    out_add(out, "%s: %s", failure_title(kind),
            kind == FAILURE_LINEARIZABILITY ? violation->detail : details.text);
}

bool sentence_add_failure(struct spans *spans, const struct trace_event *event,
                          const struct model *model, enum failure_part part)
{
    const struct violation *violation = &model->cluster.page.first_violation;
    if (!marks_violation(event, violation)) return false;

    enum failure_kind kind = violation_kind(violation);
    const char *rule = violation_rule_name(violation);
    struct out *out = spans_next(spans, (struct span){ 0 });
    if (part == PART_DETAILS && failure_is_rule(kind)) add_point_first(out, violation);
    else if (part == PART_ALL || part == PART_DETAILS) text_failure(out, violation);
    else if (violation->reason == VIOLATION_STEP_FAILED)
        out_add(out, "PLAN FAILED at line %u: %s", violation->line, violation->headline);
    else if (event->kind == TRACE_PLAN_FAILED) out_add(out, "%s", violation_banner(violation));
    else if (part == PART_RULE && failure_is_rule(kind))
        out_add(out, "%s is broken. It requires that %s", rule, failure_text(kind));
    else out_add(out, "%s: %s", violation_banner(violation), failure_title(kind));

    bool states_rule = part == PART_ALL && failure_is_rule(kind) && kind != FAILURE_LINEARIZABILITY;
    if (states_rule) spans_add(spans, SPAN_WHY, ". %s requires that %s", rule, failure_text(kind));
    return true;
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
        timed_out |= event->term == won->term && event->waited_ns > 0;
    }
    return timed_out && !had_rivals;
}

/* Return the winner's last event of this kind before its win, or NULL. */
static const struct trace_event *find_before_win(const struct feed *feed,
                                                 const struct trace_event *won,
                                                 enum trace_kind kind)
{
    for (uint32_t i = feed->count; i-- > 0;) {
        const struct feed_line *line = &feed->lines[i];
        bool is_earlier = line->event.term < won->term;
        if (line->event.kind == kind && is_earlier && peer_in(line->peers, won->self))
            return &line->event;
    }
    return NULL;
}

/* Return true if the model's voters may differ from those at the time of a line. */
static bool precedes_change(const struct feed_line *line, const struct feed *feed)
{
    for (uint32_t i = 0; i < feed->count; i++) {
        const struct trace_event *event = &feed->lines[i].event;
        if (event->kind == TRACE_CONFIGURED && event->time_ns >= line->event.time_ns) return true;
    }
    return false;
}

/* Add the cause of a win. Name only the votes that it needed, because more arrive later. */
static void explain_win(struct spans *spans, const struct feed *feed,
                        const struct trace_event *event)
{
    const struct trace_event *step_down = feed_find_deposition(feed, event);
    const struct trace_event *order = find_before_win(feed, event, TRACE_TIMEOUT_NOW_OBEYED);
    const struct trace_event *change = find_before_win(feed, event, TRACE_CONFIGURED);

    if (order != NULL && order->term + 1 == event->term)
        spans_add(spans, SPAN_WHY, ": leader %u handed over", order->other);
    else if (change != NULL && trace_configuration(change).old_voters != 0)
        spans_add(spans, SPAN_WHY, ": both majorities voted for it");
    else if (step_down != NULL) {
        uint32_t deposer = feed_deposer(feed, step_down);
        spans_add(spans, SPAN_WHY, deposer == event->self ? ": its" : ": %u's", deposer);
        spans_add(spans, SPAN_MORE, " higher");
        spans_add(spans, SPAN_WHY, " term deposed leader %u", step_down->self);
    } else if (event->votes == 1) spans_add(spans, SPAN_WHY, ": its own vote suffices");
    else if (timed_out_first(feed, event)) {
        spans_add(spans, SPAN_WHY, ": first to time out");
        spans_add(spans, SPAN_MORE, "; %llu votes suffice", U(event->votes));
    } else spans_add(spans, SPAN_WHY, ": first to get the %llu votes needed", U(event->votes));
}

/* Name the peers that a step of a plan affected, unless the step has their numbers:
 * "kill leader (peer 3)". */
static void add_affected(struct spans *spans, const struct trace_event *step, peer_set peers)
{
    if (peers == 0 || command_event_decode(step).has_numbered_peers) return;

    struct out *out = spans_next(spans, (struct span){ .with = SPAN_WHY });
    out_add(out, " (peer%s ", peer_count(peers) > 1 ? "s" : "");
    out_peers(out, peers);
    out_add(out, ")");
}

/* If a line states the result of its events instead of the events, add it and return true. */
static bool add_result(struct spans *spans, const struct feed_line *line, const struct model *model)
{
    const struct trace_event *event = &line->event;
    const struct span key_words = { .style = STYLE_KEY_WORD };
    uint64_t took_ns = event->time_ns - line->first_ns;

    if (line->is_split_vote) {
        out_add(spans_next(spans, key_words), "split the vote");
        spans_add(spans, SPAN_ALWAYS, " in term %llu", U(event->term));
        if (!precedes_change(line, &model->feed))
            spans_add(spans, SPAN_WHY | SPAN_LONG, ": none of them can get %s votes",
                      quorum_needed(&model->cluster, event->self).text);
        out_add(spans_next(spans, (struct span){ SPAN_WHY, .without = SPAN_LONG }),
                ": no majority");
    } else if (line->ends_candidacy) {
        bool is_plural = peer_count(line->peers) > 1;
        spans_add(spans, SPAN_ALWAYS,
                  is_plural ? "step down as candidates" : "steps down as candidate");
        spans_add(spans, SPAN_WHY, ": see%s term %llu", is_plural ? "" : "s", U(event->term));
    } else if (line->repairs > 0) {
        spans_add(spans, SPAN_ALWAYS, "needs %u log repairs", line->repairs);
        if (took_ns >= NS_PER_S / 10)
            spans_add(spans, SPAN_ALWAYS, " in %.1f s", (double)took_ns / NS_PER_S);
        spans_add(spans, SPAN_WHY, ": leader %u resends entries", event->other);
    } else return false;
    return true;
}

bool sentence_is_in_chain(const struct feed_line *line, const struct model *model)
{
    const struct trace_event *event = &line->event;
    uint64_t index = model->chain.index;
    for (uint32_t i = 0; line->is_fault_step && i < model->chain.count; i++)
        if (model->chain.plan_line[i] == trace_line_of(event)) return true;
    if (index != 0 && (event->kind == TRACE_PROPOSED || event->kind == TRACE_APPENDED))
        return event->first_index <= index && index <= event->last_index;
    return chain_contains(&model->chain, event, line->peers);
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

const struct feed_line *sentence_latest_line(const struct feed *feed)
{
    const struct feed_line *found = NULL;
    for (uint32_t i = feed->count; i > 0; i--) {
        uint32_t kind = feed->lines[i - 1].event.kind;
        bool minor = kind == TRACE_PLAN_STEP && !feed->lines[i - 1].is_fault_step;
        if (kind == TRACE_UNSAFE) return &feed->lines[i - 1];
        if (found == NULL && trace_has(kind, IS_MAJOR) && !minor &&
            !is_late_candidacy(&feed->lines[i - 1], feed))
            found = &feed->lines[i - 1];
    }
    return found != NULL || feed->count == 0 ? found : &feed->lines[feed->count - 1];
}

const struct trace_event *sentence_latest_deposition(const struct feed *feed)
{
    const struct feed_line *line = sentence_latest_line(feed);
    if (line == NULL || line->event.kind != TRACE_BECAME_LEADER) return NULL;
    return feed_find_deposition(feed, &line->event);
}

/* Return the peers that were alive right after the event of a line. */
static peer_set alive_after(const struct feed_line *line, const struct model *model)
{
    peer_set alive = 0;
    for (uint32_t id = 1; id <= model->cluster.slots; id++)
        if (model->cluster.peer[id].process.alive) alive |= peer_bit(id);
    for (const struct feed_line *later = model->feed.lines + model->feed.count - 1; later > line;
         later--) {
        if (later->event.kind == TRACE_PLAN_STEP && !later->is_fault_step) continue;

        enum verb verb = command_event_verb(&later->event);
        if (verb == VERB_KILL || verb == VERB_POWER_CUT || later->event.kind == TRACE_DIED)
            alive |= later->others;
        if (verb == VERB_RESTART) alive &= ~later->others;
    }
    return alive & ~line->others & peers_up_to(model->cluster.slots);
}

static void add_survivors(struct spans *spans, const struct feed_line *line,
                          const struct model *model)
{
    if (precedes_change(line, &model->feed) || !quorum_is_known(&model->cluster)) return;

    peer_set alive = alive_after(line, model);
    spans_add(spans, SPAN_WHY, ": %s left", quorum_share(&model->cluster, PEER_NONE, alive).text);
    if (!state_has_quorum(&model->cluster, PEER_NONE, alive))
        spans_add(spans, SPAN_MORE, ", not a majority");
}

/* Return true if a line stands for routine events that took a while. */
static bool is_long_range(const struct feed_line *line)
{
    const struct trace_event *event = &line->event;
    bool is_range = trace_is_routine(event->kind) && line->count > 1 &&
                    line->first_index < trace_last_index(event);
    bool is_long = event->time_ns >= line->first_ns + NS_PER_S / 10;
    return is_range && is_long;
}

/* An event has room only for the start of a long line. Write the whole line to `text` and return
 * it. Return NULL if the event has all of it, or if the plan is unknown. */
static const char *find_whole_step(const struct trace_event *event, const struct plan *plan,
                                   char text[SENTENCE_MAX])
{
    if (event->kind != TRACE_PLAN_STEP || plan == NULL) return NULL;

    for (const struct step *step = plan->steps; step < plan->steps + plan->count; step++) {
        if (step->line != trace_line_of(event)) continue;
        if (step_print(step, text, SENTENCE_MAX) <= TRACE_COMMAND_MAX) continue;

        struct trace_event start = {};
        trace_event_set_command(&start, text);
        if (memcmp(start.command, event->command, sizeof(start.command)) == 0) return text;
    }
    return NULL;
}

static void add_event(struct spans *spans, const struct feed_line *line, const struct model *model,
                      const struct sentence_form *form)
{
    const struct trace_event *event = &line->event;
    char commands[SENTENCE_MAX] = "", step[SENTENCE_MAX];
    if (form->reason == NULL)
        sentence_list_commands(&(struct out){ commands, sizeof(commands), 0 }, event, model);

    /* users' nodes do not report how many votes they have */
    bool is_win = event->kind == TRACE_BECAME_LEADER && event->votes > 0;
    struct narration narration = { .event = event,
                                   .is_bare = is_win,
                                   .peers = line->peers,
                                   .others = line->others,
                                   .count = line->count,
                                   .first_index = line->first_index,
                                   .is_range = is_long_range(line),
                                   .commands = commands,
                                   .step = find_whole_step(event, model->plan, step) };
    narrate(spans, &narration);

    bool is_verified = model_broken_rule(model) == FAILURE_NONE &&
                       program_has(model_live_program(model), SHOWS_ALL_STATE);
    bool is_single_commit = event->kind == TRACE_COMMITTED && !narration.is_range;
    const char *death = death_reason_of(event, model);
    if (form->reason != NULL) spans_add(spans, SPAN_WHY, "%s", form->reason);
    else if (is_win) explain_win(spans, &model->feed, event);
    else if (line->is_fault_step) add_affected(spans, event, line->others & ~peer_bit(0));
    else if (event->kind == TRACE_KILLED && form->counts_survivors)
        add_survivors(spans, line, model);
    else if (death != NULL) spans_add(spans, SPAN_MORE, "; %s", death);
    else if (is_single_commit && is_verified && !model->past)
        spans_add(spans, SPAN_WHY, ": a majority has it");
    if (line->answers_old) spans_add(spans, SPAN_ALWAYS, " (after an old message)");

    /* the text of a frequent event has a count or a range */
    bool is_repeated = line->count > (uint64_t)peer_count(line->peers) * peer_count(line->others);
    if (is_repeated && !trace_is_frequent(event->kind))
        spans_add(spans, SPAN_LAST, line->has_variations ? " (last of %llu)" : ", %llu times",
                  U(line->count));
}

/* Add "peer 2 ", "peers 1,3-5 ", "12 peers " if the list is too long, or the label for an event of
 * the supervisor. */
static void add_subject(struct spans *spans, const struct sentence *sentence)
{
    char list[sizeof("1,3-5,7-9")];
    struct out out = { list, sizeof(list), 0 };
    uint32_t count = peer_count(sentence->peers & ~peer_bit(0));
    const char *label = sentence->peers == peer_bit(0) ? feed_label(sentence->kind) : "";
    summary_list_peers(&out, sentence->peers);

    if (label[0] != '\0') spans_add(spans, SPAN_ALWAYS, "%s ", label);
    else if (out.length >= sizeof(list)) spans_add(spans, SPAN_ALWAYS, "%u peers ", count);
    else if (count > 0) spans_add(spans, SPAN_ALWAYS, "peer%s %s ", count > 1 ? "s" : "", list);
}

/* Find the key words in the fitted text. If no span has any, take the word at offset `verb`. */
static void find_key_words(struct sentence *sentence, const struct spans *spans, detail_set kept,
                           int verb)
{
    int at = 0;
    for (uint32_t i = 0; i < spans->count; at += spans_length(spans, i++, kept)) {
        if (spans->span[i].style != STYLE_KEY_WORD) continue;
        if (sentence->key_end == 0) sentence->key_begin = at;
        sentence->key_end = at + spans_length(spans, i, kept);
    }
    if (sentence->key_end > 0) return;

    sentence->key_begin = sentence->key_end = verb;
    while (sentence->text[sentence->key_end] > ' ') sentence->key_end++;
}

void sentence_make(struct sentence *sentence, const struct feed_line *line,
                   const struct model *model, struct sentence_form form)
{
    const struct trace_event *event = &line->event;
    *sentence =
        (struct sentence){ .time_ns = event->time_ns,
                           .kind = event->kind,
                           .peers = line->peers,
                           .ink = line->is_fault_step ? INK_FAULT : ink_of_event(event->kind),
                           .is_in_chain = sentence_is_in_chain(line, model) };
    if (line->repairs > 0) sentence->ink = INK_QUIET;
    if (trace_ignored_rule(event) != FAILURE_NONE) {
        sentence->peers = 0; /* a broken rule is not an action of the user */
        sentence->ink = INK_BAD;
    }

    struct spans spans = { 0 };
    if (form.has_subject) add_subject(&spans, sentence);
    int verb = spans_width(&spans, SPAN_ALL);
    if (!sentence_add_failure(&spans, event, model, form.part) && !add_result(&spans, line, model))
        add_event(&spans, line, model, &form);

    bool is_fitted = form.width != 0 && sentence->ink != INK_BAD;
    detail_set kept = is_fitted ? spans_fit(&spans, form.width) : SPAN_ALL;
    if ((form.needed & ~kept) != 0) kept = spans_fit(&spans, 2 * form.width);
    spans_text(&spans, kept, sentence->text, sizeof(sentence->text));
    find_key_words(sentence, &spans, kept, verb);
}

int sentence_rows(const char *text, size_t width)
{
    int rows = 0, length;
    do {
        text_wrap_next(&text, width, &length);
        rows++;
    } while (*text != '\0');
    return rows;
}

int put_sentence(const struct area *area, int y, int x, const struct sentence *sentence,
                 const char *part, int length)
{
    enum ink ink = sentence->ink;
    if (ink == INK_BAD || ink == INK_QUIET)
        return put_text(area, y, x, ink == INK_BAD ? INK_DEAD : ink, "%.*s", length, part);
    if (ink == INK_LEADER) ink = INK_GOOD; /* the same colors, but not bold */
    if (ink == INK_CANDIDATE) ink = INK_ELECTION;
    if (sentence->kind == TRACE_KILLED || sentence->kind == TRACE_DIED) ink = INK_DEAD;

    int offset = (int)(part - sentence->text);
    int begin = MAX_OF(sentence->key_begin - offset, 0),
        end = MIN_OF(sentence->key_end - offset, length);
    int after = put_text(area, y, x, INK_PLAIN, "%.*s", length, part);
    if (begin < end)
        put_text(area, y, x + text_prefix_width(part, begin), ink, "%.*s", end - begin,
                 part + begin);
    return after;
}

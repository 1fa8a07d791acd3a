/* viz/paint/sentence.c - describes events, and shortens and draws the descriptions. */
#include "viz/paint/sentence.h"

#include "base/trace_text.h"
#include "record/entry_texts.h"
#include "viz/model/entries.h"

#include <signal.h>
#include <string.h>

/* Write the deleted commands after the indexes of their entries, and before the reason. If there
 * are several, omit those of the load. */
static void insert_deleted(struct out *out, const struct trace_event *event,
                           const struct entry_texts *texts)
{
    enum { SHOWN = 3 };
    char reason[SENTENCE_MAX];
    char *end = strstr(out->text, ": ");
    uint64_t count = event->last_index - event->first_index + 1, listed = 0;
    if (end == NULL) return;
    snprintf(reason, sizeof(reason), "%s", end);
    out->length = (size_t)(end - out->text);
    for (uint64_t i = 0; i < MIN_OF(count, (uint64_t)TEXT_INDEXES) && listed < SHOWN; i++) {
        const char *command =
            entries_text(texts, event->self, event->first_index + i, event->entry_term);
        if (command == NULL || (count > 1 && entries_is_load(command))) continue;
        out_add(out, "%s%.*s", listed++ == 0 ? " (" : ", ", entries_shown_length(command), command);
    }
    out_add(out, "%s%s", listed == 0 ? "" : listed < count ? ", ...)" : ")", reason);
}

void sentence_add_commands(struct out *out, const struct trace_event *event,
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
        event->other > model->cluster.slots)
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
    else if (strcmp(kind->name, FAILURE_CHECK) == 0) out_add(out, "UNSAFE: %s", description);
    else if (strcmp(kind->name, FAILURE_LV) == 0) {
        text_plan_failure(description, out->text, out->size);
        out->length = strlen(out->text);
    } else if (kind->is_rule)
        out_add(out, "UNSAFE: %s. %s requires that %s", description, failure_rule_name(kind),
                kind->text);
    else
        out_add(out, "UNSAFE: %s. %s is broken: %s", description, failure_rule_name(kind),
                kind->text);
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

/* Change "loses a message" to "loses 14 messages", because a count at the end of the text would be
 * the first detail to be omitted. Return false if the line is not about several messages. */
static bool count_messages(struct out *out, const struct feed_line *line)
{
    char rest[SENTENCE_MAX];
    char *one = strstr(out->text, " a message");
    if (one == NULL || line->count < 2 || trace_topic(line->event.kind) != TOPIC_DROP) return false;
    snprintf(rest, sizeof(rest), "%s", one + strlen(" a message"));
    out->length = (size_t)(one - out->text);
    out_add(out, " %llu messages%s", U(line->count), rest);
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
        timed_out |= event->term == won->term && event->c > 0;
    }
    return timed_out && !had_rivals;
}

/* Replace the votes of a new leader with the cause of its win. Name only the votes that it needed,
 * because more arrive later. */
static void explain_election(struct out *out, const struct feed *feed,
                             const struct trace_event *event)
{
    char *end = strstr(out->text, ": ");
    if (event->kind != TRACE_BECAME_LEADER || end == NULL) return;
    const struct trace_event *step_down = feed_find_deposition(feed, event);
    out->length = (size_t)(end + 2 - out->text);
    if (step_down != NULL) {
        uint32_t deposer = feed_deposer(feed, step_down);
        if (deposer == event->self) out_add(out, "its");
        else out_add(out, "%u's", deposer);
        out_add(out, " higher term deposed leader %u", step_down->self);
    } else if (event->votes == 1) out_add(out, "its own vote suffices");
    else if (timed_out_first(feed, event))
        out_add(out, "first to time out; %llu votes suffice", U(event->votes));
    else out_add(out, "first to get the %llu votes needed", U(event->votes));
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

static void put_ended_candidacy(struct out *out, const struct feed_line *line)
{
    out->length = 0;
    out_add(out, "%s term %llu",
            peer_count(line->peers) > 1 ? "step down as candidates: see"
                                        : "steps down as candidate: sees",
            U(line->event.term));
}

static void put_repairs(struct out *out, const struct feed_line *line)
{
    uint64_t span_ns = line->event.time_ns - line->first_ns;
    out->length = 0;
    out_add(out, "needs %u log repairs", line->repairs);
    if (span_ns >= NS_PER_S / 10) out_add(out, " in %.1f s", (double)span_ns / NS_PER_S);
    out_add(out, ": leader %u resends entries", line->event.other);
}

bool sentence_is_proof(const struct feed_line *line, const struct model *model)
{
    const struct trace_event *event = &line->event;
    uint64_t index = model->proof.index;
    for (uint32_t i = 0; line->is_fault_step && i < model->proof.count; i++)
        if (model->proof.plan_line[i] == event->extra) return true;
    if (index != 0 && (event->kind == TRACE_PROPOSED || event->kind == TRACE_APPENDED))
        return event->first_index <= index && index <= event->last_index;
    return proof_contains(&model->proof, event, line->peers);
}

void sentence_make(struct sentence *sentence, const struct feed_line *line,
                   const struct model *model)
{
    struct out out = { .text = sentence->text, .size = sizeof(sentence->text) };
    const struct trace_event *event = &line->event;
    const char *description = failure_description(event, model->cluster.page.first_violation),
               *death = death_reason_of(event, model);
    bool is_range = feed_describe_range(&out, line);
    if (!is_range) feed_describe(&out, event, line->peers);
    if (line->is_fault_step || event->kind == TRACE_LINKS_CHANGED)
        add_affected(&out, line->others & ~peer_bit(0));
    if (line->is_split_vote) put_split_vote(&out, event->term, model->cluster.slots);
    if (line->ends_candidacy) put_ended_candidacy(&out, line);
    if (line->repairs > 0) put_repairs(&out, line);
    uint32_t reports = peer_count(line->peers) * peer_count(line->others);
    name_others(&out, line->others);
    explain_election(&out, &model->feed, event);
    if (description != NULL) put_failure(&out, model->cluster.page.first_violation, description);
    bool is_own_raft = model->cluster.bug[0] == '\0' && !model_has_user_nodes(model);
    if (event->kind == TRACE_COMMITTED && is_own_raft && !model->past && !is_range)
        out_add(&out, ": a majority has it");
    if (death != NULL) out_add(&out, "; %s", death);
    /* routine events need no repeat count, because they show a range of indexes */
    if (!count_messages(&out, line) && line->count > reports && !trace_is_routine(event->kind))
        out_add(&out, line->has_variations ? " (last of %llu)" : ", %llu times", U(line->count));
    sentence_add_commands(&out, event, model);
    sentence->subject_length = 0;
    sentence->is_proof = sentence_is_proof(line, model);
    sentence->time_ns = event->time_ns;
    sentence->kind = event->kind;
    sentence->peers = line->peers;
    sentence->ink = line->is_fault_step ? INK_FAULT : ink_of_event(line->event.kind);
    if (line->repairs > 0) sentence->ink = INK_QUIET;
    if (trace_ignored_rule(event) == NULL) return;
    sentence->peers = 0; /* a broken rule is not an action of the user */
    sentence->ink = INK_BAD;
}

const char *sentence_subject(const struct sentence *sentence, const struct model *model,
                             char text[SUBJECT_MAX])
{
    enum { LIST_MAX = 9 };
    struct out out = { text, SUBJECT_MAX, 0 };
    peer_set peers = sentence->peers & peers_up_to(model->cluster.slots);
    text[0] = '\0';
    if (sentence->peers == peer_bit(0)) out_add(&out, "%s", feed_label(sentence->kind));
    else if (peers != 0) out_add(&out, peer_count(peers) > 1 ? "peers " : "peer ");
    feed_list_peers(&out, peers);
    if (out.length > strlen("peers ") + LIST_MAX)
        snprintf(text, SUBJECT_MAX, "%u peers ", peer_count(peers));
    else if (out.length > 0) out_add(&out, " ");
    return text;
}

/* Change "becomes candidate in term 6 after waiting 158 ms for a leader" to "times out, now
 * candidate in term 6". */
static void shorten_timeout(char *text)
{
    char brief[SENTENCE_MAX];
    const char *role = strchr(text, ' '), *after = strstr(text, " after ");
    if (after == NULL) return;
    int length = snprintf(brief, sizeof(brief), "time%s out, now%.*s",
                          strncmp(text, "becomes ", 8) == 0 ? "s" : "", (int)(after - role), role);
    if (length < (int)strlen(text)) memcpy(text, brief, (size_t)length + 1);
}

/* Shorten a plan step or failure, keeping at least the first phrase after the line number. */
static void shorten_plan_line(char *text, size_t width)
{
    char *rest = strstr(text, ": ");
    if (rest == NULL || rest + 2 - text >= (ptrdiff_t)width) return;
    text_shorten(rest + 2, width - (size_t)(rest + 2 - text));
}

void sentence_shorten_text(char *text, uint32_t kind, size_t width)
{
    char *colon = strstr(text, ": "), *source = strstr(text, " from ");
    if (strlen(text) <= width) return;
    if (kind == TRACE_PROPOSED) { /* keep a single command, but omit a long list */
        if (source != NULL && colon > source) memmove(source, colon, strlen(colon) + 1);
        else if (source != NULL && strstr(text, " s from ") != NULL) *source = '\0';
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

void sentence_abbreviate(struct sentence *sentence, size_t width)
{
    static const struct {
        const char *words, *brief;
        bool is_end; /* the rest of the text is also replaced */
    } rows[] = { { "vote request from", "candidate", false },
                 { "vote requests from", "candidates", false },
                 { "already voted for", "voted for", false },
                 { "higher term deposed", "term deposed", false },
                 { ": conflict with leader", ": conflict", true },
                 { ": conflict", "", true },
                 { ": none of them can get", ": no majority", true } };
    char *role = strstr(sentence->text, " as leader of term "),
         *reason = role != NULL ? strchr(role, ':') : NULL;
    /* the reason for a step-down matters more than the old term */
    if (strlen(sentence->text) > width && reason != NULL) memmove(role, reason, strlen(reason) + 1);
    for (size_t i = 0; i < COUNT(rows) && strlen(sentence->text) > width; i++) {
        char *at = strstr(sentence->text, rows[i].words);
        if (at == NULL) continue;
        const char *rest = rows[i].is_end ? "" : at + strlen(rows[i].words);
        memmove(mempcpy(at, rows[i].brief, strlen(rows[i].brief)), rest, strlen(rest) + 1);
    }
}

void sentence_add_subject(struct sentence *sentence, const struct model *model)
{
    char subject[SUBJECT_MAX], text[SENTENCE_MAX];
    sentence->subject_length = (int)strlen(sentence_subject(sentence, model, subject));
    snprintf(text, sizeof(text), "%s", sentence->text);
    out_add(&(struct out){ sentence->text, sizeof(sentence->text), 0 }, "%s%s", subject, text);
}

void sentence_shorten(struct sentence *sentence, uint32_t kind, size_t width)
{
    char full[SENTENCE_MAX];
    snprintf(full, sizeof(full), "%s", sentence->text);
    sentence_shorten_text(sentence->text, kind, width);
    if (trace_topic(kind) == TOPIC_DROP || !feed_is_problem(kind)) return;
    if (strstr(full, ": ") == NULL || strstr(sentence->text, ": ") != NULL) return;
    snprintf(sentence->text, sizeof(sentence->text), "%s", full);
    sentence_shorten_text(sentence->text, kind, 2 * width);
}

/* Change "PLAN FAILED at line 8: ..." to "PLAN FAILED at line 8: expect leader within 1s". */
static void put_plan_headline(struct sentence *sentence, const char *violation)
{
    const char *description = violation + strcspn(violation, " ");
    description += *description == ' ';
    const char *reason = plan_failure_reason(description);
    if (reason == description) sentence->text[strcspn(sentence->text, ":")] = '\0';
    else
        snprintf(sentence->text, sizeof(sentence->text), "PLAN FAILED at %.*s",
                 (int)(reason - description - 2), description);
}

void sentence_split_failure(struct sentence *sentence, const struct model *model,
                            enum failure_part part)
{
    const struct failure_kind *kind = failure_find(model->cluster.page.first_violation);
    char name[32];
    if (sentence->kind == TRACE_INJECTED) return; /* an ignored rule is not the final failure */
    snprintf(name, sizeof(name), ". %s ", failure_rule_name(kind));
    char *text = sentence->text, *rule = strstr(text, name);
    if (part == PART_DETAILS) {
        if (rule != NULL) *rule = '\0';
    } else if (sentence->kind == TRACE_PLAN_FAILED)
        put_plan_headline(sentence, model->cluster.page.first_violation);
    else if (model->cluster.page.first_violation[0] == '\0') return;
    else if (part == PART_TITLE || strcmp(kind->name, FAILURE_CHECK) == 0)
        snprintf(text, sizeof(sentence->text), "UNSAFE: %s", kind->title);
    else
        snprintf(text, sizeof(sentence->text), "%s is broken%s %s", failure_rule_name(kind),
                 kind->is_rule ? ". It requires that" : ":", kind->text);
}

bool sentence_is_major(uint32_t kind)
{
    return feed_is_milestone(kind) || kind == TRACE_BECAME_CANDIDATE ||
           kind == TRACE_VOTE_REJECTION_RECEIVED || kind == TRACE_TRUNCATED;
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
        bool minor = kind == TRACE_LEADER_KNOWN || kind == TRACE_CLOCK_RATE ||
                     (kind == TRACE_PLAN_STEP && !feed->lines[i - 1].is_fault_step);
        if (kind == TRACE_UNSAFE) return &feed->lines[i - 1];
        if (found == NULL && sentence_is_major(kind) && !minor &&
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
        char text[128] = "";
        if (later->is_fault_step) trace_event_text(&later->event, text, sizeof(text));
        uint32_t kind = later->event.kind;
        if (kind == TRACE_KILLED || kind == TRACE_DIED || strstr(text, ": kill ") != NULL)
            alive |= later->others;
        if (kind == TRACE_RESTARTED || strstr(text, ": restart ") != NULL) alive &= ~later->others;
    }
    return alive & ~line->others & peers_up_to(model->cluster.slots);
}

void sentence_add_survivors(struct sentence *sentence, const struct feed_line *line,
                            const struct model *model)
{
    struct out out = { sentence->text, sizeof(sentence->text), strlen(sentence->text) };
    uint32_t alive = peer_count(alive_after(line, model)), peers = model->cluster.slots;
    out_add(&out, ": %u of %u left%s", alive, peers, 2 * alive <= peers ? ", not a majority" : "");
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

/* Return the key word of a sentence, and set its length. By default, it is the verb. */
static const char *find_key_word(const struct sentence *sentence, int *length)
{
    static const char *const verbs[] = { "split the vote", "steps down", "step down" };
    const char *verb = sentence->text + sentence->subject_length, *word = NULL;
    if (sentence->kind == TRACE_BECAME_LEADER) word = strstr(verb, "leader of");
    if (sentence->kind == TRACE_BECAME_CANDIDATE) word = strstr(verb, "candidate");
    if (sentence->kind == TRACE_TIMEOUT_FORCED) word = strstr(verb, "forced");
    if (sentence->kind == TRACE_PLAN_STEP && (word = strstr(verb, ": ")) != NULL) word += 2;
    if (word == NULL) word = verb;
    *length = (int)strcspn(word, " :,");
    for (size_t i = 0; i < COUNT(verbs); i++)
        if (strncmp(word, verbs[i], strlen(verbs[i])) == 0) *length = (int)strlen(verbs[i]);
    return word;
}

int put_sentence(const struct area *area, int y, int x, const struct sentence *sentence,
                 const char *part, int length)
{
    enum ink ink = sentence->ink;
    int word_length;
    if (ink == INK_BAD || ink == INK_QUIET)
        return put_text(area, y, x, ink == INK_BAD ? INK_DEAD : ink, "%.*s", length, part);
    if (ink == INK_LEADER) ink = INK_GOOD; /* the same colors, but not bold */
    if (ink == INK_CANDIDATE) ink = INK_ELECTION;
    if (sentence->kind == TRACE_KILLED || sentence->kind == TRACE_DIED) ink = INK_DEAD;
    int offset = (int)(find_key_word(sentence, &word_length) - part);
    int begin = MAX_OF(offset, 0), end = MIN_OF(offset + word_length, length);
    int after = put_text(area, y, x, INK_PLAIN, "%.*s", length, part);
    if (begin < end) put_text(area, y, x + begin, ink, "%.*s", end - begin, part + begin);
    return after;
}

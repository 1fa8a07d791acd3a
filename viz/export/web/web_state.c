/* viz/export/web/web_state.c - writes the peers, their logs and their messages as JSON. */
#include "viz/export/web/web_state.h"

#include "base/events/operation_event.h"
#include "base/json_text.h"
#include "base/text_mark.h"
#include "replay/model/client.h"
#include "replay/model/entries.h"
#include "replay/model/summary/quorum_text.h"
#include "replay/model/summary/summary.h"
#include "viz/export/selection.h"
#include "viz/model/peer_card.h"
#include "viz/model/repair.h"
#include "viz/paint/diagram/message_position.h"
#include "viz/view/lesson_strip.h"
#include "viz/view/sides.h"

#include "base/words/message_text.h"
#include "base/words/message_words.h"
#include "base/words/operation_text.h"
#include "base/words/violation_text.h"

#include <stdlib.h>
#include <string.h>

enum { ENTRIES_MAX = 12, COMMANDS_MAX = 5, MESSAGES_MAX = 24 };

static json_t *peers_json(peer_set peers)
{
    json_t *list = json_array();
    for (uint32_t id = 1; id <= PEER_MAX; id++)
        if (peer_in(peers, id)) json_array_append_new(list, json_integer(id));
    return list;
}

/* Return the first index that the logs show: the newest entries, or else those around the entry
 * that an explanation names. */
static uint64_t first_shown(const struct cluster_state *cluster, uint64_t named_index)
{
    enum { BEFORE_NAMED = 2 };
    uint64_t first = cluster->log_end > ENTRIES_MAX ? cluster->log_end - ENTRIES_MAX + 1 : 1;
    if (named_index == 0 || named_index >= first) return first;
    return named_index > BEFORE_NAMED ? named_index - BEFORE_NAMED : 1;
}

static uint64_t last_shown(const struct cluster_state *cluster, uint64_t first)
{
    return MIN_OF(cluster->log_end, first + ENTRIES_MAX - 1);
}

/* Return the terms of a peer's entries from index `first`. 0 stands for an entry in a snapshot, and
 * null for a missing or unknown one. */
static json_t *log_json(const struct cluster_state *cluster, uint32_t id, uint64_t first)
{
    json_t *log = json_array();
    for (uint64_t index = first, term = 0; index <= last_shown(cluster, first); index++) {
        enum entry_state found = state_entry(cluster, id, index, &term);
        json_array_append_new(log, found == ENTRY_PRESENT     ? json_integer((json_int_t)term)
                                   : found == ENTRY_COMPACTED ? json_integer(0)
                                                              : json_null());
    }
    return log;
}

/* Return an index relative to `first`, limited to the visible entries and their neighbors. */
static int column_of(uint64_t index, uint64_t first)
{
    return index < first ? -1 : (int)MIN_OF(index - first, ENTRIES_MAX);
}

/* Return one character for each peer: y if it has voted for the candidate, n if it has rejected the
 * candidate, ? if it has not answered, and - if its vote does not count. */
static json_t *votes_json(const struct cluster_state *cluster, uint32_t candidate)
{
    const struct model_peer *peer = &cluster->peer[candidate];
    peer_set voters = state_voters(cluster, candidate);
    char votes[PEER_MAX];

    for (uint32_t id = 1; id <= cluster->slots; id++)
        votes[id - 1] = !peer_in(voters, id)                  ? '-'
                        : peer_in(state_votes(peer), id)      ? 'y'
                        : peer_in(state_rejections(peer), id) ? 'n'
                                                              : '?';
    return json_stringn(votes, cluster->slots);
}

/* Return the command of an entry in two lengths, or NULL if it is unknown. */
static json_t *command_json(const struct model *model, uint32_t id, uint64_t index, uint64_t term)
{
    const struct preview_entry *entry = entries_find(model->texts, id, index, term);
    if (entry == NULL) return NULL;

    /* in a narrow cell, the hash would displace the words */
    struct preview_entry shown = *entry;
    bool is_cut = preview_is_shortened(entry);
    if (is_cut) shown.text[strlen(shown.text) - TEXT_MARK_BYTES] = '\0';
    preview_sanitize(&shown);

    char text[sizeof(shown.text)], short_text[sizeof(text)];
    entries_spell(&shown, shown.kind != PREVIEW_CONFIGURATION, text, sizeof(text));
    entries_spell(&shown, false, short_text, sizeof(short_text));
    return json_pack("{s:o,s:o,s:o*}", "long", json_any_text(text), "short",
                     json_any_text(short_text), "isCut", is_cut ? json_true() : NULL);
}

/* Return an entry that a peer no longer has. */
static json_t *removed_json(const struct model *model, uint32_t id, uint64_t index, uint64_t term)
{
    return json_pack("{s:I,s:o?,s:b}", "term", (json_int_t)term, "command",
                     command_json(model, id, index, term), "wasCommitted",
                     entries_was_committed(model, index, term));
}

/* Describe the replies that a candidate or leader has received, or a follower's own vote. */
static void describe_votes(struct out *out, const struct model *model, uint32_t id)
{
    const struct model_peer *peer = &model->cluster.peer[id];
    if (peer_card_has_votes(model, id)) {
        out_add(out, peer->page.role == PRE_CANDIDATE ? "yes: " : "votes: ");
        out_peers(out, state_votes(peer));
        if (state_rejections(peer) != 0) out_add(out, " · no: ");
        out_peers(out, state_rejections(peer));
    }

    struct card_ballot ballot = peer_card_ballot(&model->cluster, id);
    if (ballot.voted_for != 0) out_add(out, "voted for %u", ballot.voted_for);
    if (ballot.rejected != 0) out_add(out, "rejected %u", ballot.rejected);
}

/* Return the answer of a follower to a candidate of its term, or NULL if there is no election. */
static json_t *ballot_json(const struct cluster_state *cluster, uint32_t id)
{
    const struct model_peer *voter = &cluster->peer[id];
    if (!voter->process.alive || voter->process.paused || voter->page.role != FOLLOWER) return NULL;

    for (const struct model_peer *peer = &cluster->peer[1]; peer <= &cluster->peer[cluster->slots];
         peer++)
        if (peer->process.alive && peer->page.role == CANDIDATE &&
            peer->page.term == voter->page.term)
            return json_string(voter->page.voted_for != 0 ? "yes" : "no");
    return NULL;
}

/* Add the details of a figure about logs: the peer's vote, whether it is cut off, and the entries
 * that it has overwritten. */
static void add_details(json_t *json, const struct model *model, uint32_t id, uint64_t first)
{
    json_t *was = json_array();
    bool is_unsafe = model_verdict(model) == RUNNING_UNSAFE;
    for (uint64_t index = first; index <= last_shown(&model->cluster, first); index++) {
        /* a harmless overwrite is news only until there is a later entry */
        bool is_shown = is_unsafe || index == model->cluster.log_end;
        uint64_t term = is_shown ? entries_overwritten_term(model, id, index) : 0;
        json_array_append_new(was, term != 0 ? removed_json(model, id, index, term) : json_null());
    }

    char vote[128] = "";
    describe_votes(&(struct out){ vote, sizeof(vote), 0 }, model, id);
    json_object_update_new(json,
                           json_pack("{s:o,s:o,s:o*,s:s*}", "was", was, "vote", json_any_text(vote),
                                     "ballot", ballot_json(&model->cluster, id), "cutOff",
                                     summary_cut_off(&model->cluster, id)));
}

/* Return true if the logs fill the picture. They then show a deleted entry inside the cell that has
 * replaced it, so an answer about entries that were not replaced keeps the usual picture. */
static bool shows_only_logs(const struct model *model, const struct view *view)
{
    for (uint32_t id = 1; id <= model->cluster.slots && strip_answered(view) != NULL; id++)
        if (entries_deleted_term(model, id, model->cluster.log_end + 1) != 0) return false;
    return view->pane == PANE_LOG;
}

/* Add the entries that a peer has recently deleted. */
static void add_deleted(json_t *json, const struct model *model, uint32_t id, uint64_t first)
{
    struct entry_copies found[ENTRIES_AT_MAX];
    json_t *deleted = json_array();
    for (int column = 0; column < ENTRIES_MAX; column++)
        for (uint32_t i = entries_at(model, first + (uint64_t)column, found); i-- > 0;) {
            if (!peer_in(found[i].deleted, id)) continue;

            json_t *entry = removed_json(model, id, found[i].index, found[i].term);
            json_object_set_new(entry, "column", json_integer(column));
            json_array_append_new(deleted, entry);
            break;
        }

    if (json_array_size(deleted) > 0) json_object_set(json, "deleted", deleted);
    json_decref(deleted);
}

/* Return the commands of a peer's entries from index `first`. An unknown command is null. */
static json_t *commands_json(const struct model *model, uint32_t id, uint64_t first)
{
    json_t *commands = json_array();
    for (uint64_t index = first, term = 0; index <= last_shown(&model->cluster, first); index++) {
        bool is_present = state_entry(&model->cluster, id, index, &term) == ENTRY_PRESENT;
        json_t *text = is_present ? command_json(model, id, index, term) : NULL;
        json_array_append_new(commands, text != NULL ? text : json_null());
    }
    return commands;
}

/* A lesson shows commands only in short logs, and not if it explains the repair of a log. */
static bool has_commands(const struct model *model, const struct view *view)
{
    if (!strip_is_active(view)) return selection_has_few_entries(model->recording);
    return strip_watched_peer(view) == 0 && model->cluster.log_end <= COMMANDS_MAX;
}

/* Return "up", or the condition that matters more than a peer's role. The scripts compare these
 * names, and web_page.css has a class for some. They are never shown. */
static const char *condition_name(const struct cluster_state *cluster, uint32_t id)
{
    const struct model_peer *peer = &cluster->peer[id];
    if (id == summary_stopped_peer(cluster)) return "dead";
    if (!peer->process.alive) return peer->process.starts > 0 ? "dead" : "unknown";
    if (peer->page.disk_errno != 0 || peer->page.snapshot_errno != 0) return "disk";
    if (peer->process.paused) return "paused";
    if (!peer->published || !state_peer_knows(peer, STATE_ROLE)) return "unknown";
    if (peer->page.role == FOLLOWER && state_standing(cluster, id) == STANDING_OUTSIDER)
        return "outsider";
    return summary_is_stale_leader(cluster, id) ? "stale" : "up";
}

/* Return the class of a message in web_page.css. */
static const char *message_class(const struct message_event *message)
{
    const struct message_words *words = message_words_of(message);
    bool is_rejection = words != message_words(message->kind, true);
    return is_rejection ? "rejection" : words->is_ballot ? "vote" : "";
}

/* Add the `note` in the last row of a card, and the `votes` if it is about them. */
static void add_note(json_t *json, const struct model *model, const struct view *view, uint32_t id)
{
    const struct cluster_state *cluster = &model->cluster;
    struct quorum_text authority = quorum_authority(cluster, id, false);
    struct card_text replies = peer_card_replies(model, id, false);

    if (authority.text[0] != '\0') {
        json_object_set_new(json, "note", json_string(authority.text));
    } else if (peer_card_has_votes(model, id)) {
        bool are_pre_votes = cluster->peer[id].page.role == PRE_CANDIDATE;
        json_object_set_new(json, "note", json_string(are_pre_votes ? "yes" : "votes"));
        json_object_set_new(json, "votes", votes_json(cluster, id));
    } else if (strip_is_active(view) && replies.text[0] != '\0') {
        json_object_set_new(json, "note", json_string(replies.text));
    }
}

/* Return true if the page's card has this field. It has only one row for all of them. */
static bool has_field(const struct view *view, enum card_field field)
{
    switch (field) {
    case CARD_TERM: return true;
    case CARD_COMMIT: return strip_is_active(view) && view->strip.lesson.shows_commit;
    case CARD_LOG_LENGTH: /* the logs are next to the cards */
    case CARD_FIELD_COUNT: break;
    }
    return false;
}

/* Return the texts of a card's fields. The first one is the term. */
static json_t *fields_json(const struct cluster_state *cluster, const struct view *view,
                           uint32_t id)
{
    json_t *fields = json_array();
    for (enum card_field field = 0; field < CARD_FIELD_COUNT; field++) {
        struct card_text card = peer_card_field(cluster, id, field);
        if (has_field(view, field) && card.text[0] != '\0')
            json_array_append_new(fields, json_string(card.text));
    }
    return fields;
}

static json_t *peer_json(const struct model *model, const struct view *view, uint32_t id,
                         uint64_t first)
{
    const struct cluster_state *cluster = &model->cluster;
    const struct model_peer *peer = &cluster->peer[id];
    char label[4];
    uint32_t left_ppm;
    json_t *cut = json_array(), *faulty = json_array();

    for (uint32_t to = 1; to <= cluster->slots; to++) {
        struct link_rule rule = cluster->link[id][to].rule;
        /* a slow link is drawn like any other */
        rule.delay_min_ns = rule.delay_max_ns = rule.bytes_per_s = 0;
        if (to != id && !link_rule_is_faultless(&rule))
            json_array_append_new(link_rule_blocks(&rule) ? cut : faulty, json_integer(to));
    }

    json_t *json = json_pack("{s:s,s:s,s:o,s:o,s:i,s:o}", "title", summary_peer(cluster, id),
                             "label", strip_peer_label(view, id, label), "fields",
                             fields_json(cluster, view, id), "log", log_json(cluster, id, first),
                             "commit", column_of(peer->page.commit_index, first), "cut", cut);
    json_object_set_new(json, "role",
                        json_string(role_name((uint32_t)MIN_OF(peer->page.role, ROLE_COUNT))));
    json_object_set_new(json, "condition", json_string(condition_name(cluster, id)));
    if (json_array_size(faulty) > 0) json_object_set(json, "faulty", faulty);
    json_decref(faulty);
    if (peer->process.alive && state_peer_fault(peer) != NULL)
        json_object_set_new(json, "fault", json_string(state_peer_fault(peer)));
    if (peer_card_timer(cluster, id, &left_ppm))
        json_object_set_new(json, "timer", json_integer(left_ppm / (PPM / WEB_TIMER_STEPS)));
    add_note(json, model, view, id);

    json_object_set_new(json, "side", json_string(side_name(cluster, id)));
    if (peer->process.alive && state_chosen_candidate(cluster, id) != 0)
        json_object_set_new(json, "chosen",
                            json_sprintf("voted for %u", state_chosen_candidate(cluster, id)));

    if (peer->page.last_index < first && first > 1)
        json_object_set_new(json, "endsAt", json_integer((json_int_t)peer->page.last_index));
    if (shows_only_logs(model, view)) add_details(json, model, id, first);
    else if (strip_answered(view) != NULL) add_deleted(json, model, id, first);
    if (has_commands(model, view))
        json_object_set_new(json, "commands", commands_json(model, id, first));
    return json;
}

/* Return the leader's match_index and next_index for a follower, and their newest messages. */
static json_t *repair_json(const struct cluster_state *cluster, uint32_t id, uint64_t first)
{
    if (cluster->leader == 0 || cluster->leader == id || !cluster->peer[id].process.alive)
        return json_pack("{s:i,s:[]}", "peer", (int)id, "lines");
    const struct follower_progress *marks = &cluster->peer[cluster->leader].page.followers[id];
    struct repair repair = repair_describe(cluster, id);
    json_t *lines = json_array();
    for (const struct repair_line *line = repair.line; line < repair.line + repair.count; line++)
        json_array_append_new(lines, json_pack("{s:i,s:i,s:s,s:b}", "from", (int)line->from, "to",
                                               (int)line->to, "text", line->text, "isRejection",
                                               line->is_rejection));
    return json_pack("{s:i,s:o,s:i,s:i,s:i}", "peer", (int)id, "lines", lines, "match",
                     column_of(marks->match_index, first), "next",
                     column_of(marks->next_index, first), "probed",
                     column_of(repair.probed_index, first));
}

json_t *web_state_message(const struct message_event *message)
{
    char label[LABEL_MAX];
    transit_text(&(struct transit){ .sent = *message }, false, label);
    return json_pack("{s:i,s:i,s:o,s:s}", "from", message->from, "to", message->to, "text",
                     json_any_text(label), "kind", message_class(message));
}

/* Return the held messages of a link as one, or NULL if there are none. */
static json_t *held_json(const struct in_flight *in_flight, uint32_t from, uint32_t to)
{
    const struct transit *oldest = NULL;
    uint32_t count = 0;
    for (const struct transit *transit = in_flight->transit;
         transit < in_flight->transit + in_flight->count; transit++) {
        if (!transit_is_held(transit) || transit->sent.from != from || transit->sent.to != to)
            continue;
        if (count++ == 0) oldest = transit;
    }
    if (oldest == NULL) return NULL;

    json_t *json = web_state_message(&oldest->sent);
    const char *label = json_string_value(json_object_get(json, "text"));
    json_object_set_new(
        json, "text", count > 1 ? json_sprintf("%u held", count) : json_sprintf("held: %s", label));
    json_object_set_new(json, "isHeld", json_true());
    return json;
}

void web_state_add_held(json_t *messages, const struct cluster_state *cluster)
{
    if (in_flight_count_held(&cluster->in_flight) == 0) return;

    for (uint32_t from = 1; from <= cluster->slots; from++)
        for (uint32_t to = 1; to <= cluster->slots; to++) {
            json_t *held = from != to ? held_json(&cluster->in_flight, from, to) : NULL;
            if (held != NULL) json_array_append_new(messages, held);
        }
}

/* Return the messages that can still arrive. The held ones come last, so that their link shows
 * them. A built-in lesson holds messages only to stage its pictures. */
static json_t *messages_json(const struct model *model, const struct view *view)
{
    const struct cluster_state *cluster = &model->cluster;
    json_t *messages = json_array();
    double progress;

    for (uint32_t i = 0; i < MIN_OF(cluster->in_flight.count, MESSAGES_MAX); i++) {
        const struct transit *transit = &cluster->in_flight.transit[i];
        uint32_t from = transit->sent.from, to = transit->sent.to;
        bool is_link = MIN_OF(from, to) != 0 && MAX_OF(from, to) <= cluster->slots && from != to;
        if (!is_link) continue;

        bool is_stopped = cluster->link[from][to].rule.cut && !transit_ignores_cuts(transit);
        bool can_arrive = !is_stopped && cluster->peer[to].process.alive;
        if (!can_arrive || !message_position(model, transit, &progress)) continue;
        json_array_append_new(messages, web_state_message(&transit->sent));
    }

    bool is_built_in = strip_is_active(view) && view->strip.lesson.number != 0;
    if (!is_built_in) web_state_add_held(messages, cluster);
    return messages;
}

/* Return the sides of a partition, each as a list of peers. Without a partition, there are none. */
static json_t *groups_json(const struct cluster_state *cluster)
{
    peer_set groups[PEER_MAX];
    uint32_t count = summary_partition(cluster, groups);
    json_t *json = json_array();
    for (uint32_t i = 0; count > 1 && i < count; i++)
        json_array_append_new(json, peers_json(groups[i]));
    return json;
}

static json_t *trip_json(const struct model *model, const struct client_operation *operation,
                         const struct client_trip *trip)
{
    char text[OPERATION_TEXT_BYTES];
    struct out out = { text, sizeof(text), 0 };
    operation_event_describe(&out, &operation->bar.call);
    if (trip->is_answer || trip->is_given_up) {
        out_add(&out, ": ");
        client_model_add_answer(&out, model, operation);
    }
    return json_pack("{s:i,s:f,s:b,s:b,s:o}", "peer", (int)trip->peer, "progress", trip->progress,
                     "isAnswer", trip->is_answer, "isWrong",
                     operation == client_model_wrong_answer(model), "text", json_any_text(text));
}

/* Return the newest request or answer between the client and each peer. */
static json_t *client_json(const struct model *model)
{
    const struct client_operation *wrong = client_model_wrong_answer(model);
    json_t *trips = json_array();
    peer_set used = 0;

    for (uint32_t i = model->client.count; i-- > 0;) {
        const struct client_operation *operation = &model->client.operation[i];
        struct client_trip trip;
        if (!client_model_trip(model, operation, &trip) || peer_in(used, trip.peer)) continue;

        /* an answer that has arrived stays at the client, where there is room for only one */
        bool is_over = trip.is_answer && trip.progress >= 1;
        if (wrong != NULL ? operation != wrong : is_over && used != 0) continue;
        used |= peer_bit(trip.peer);

        json_array_append_new(trips, trip_json(model, operation, &trip));
    }
    return trips;
}

/* Return the client of a lesson's page. It would distract from the text, unless it has got a wrong
 * answer, or has read since the previous page. A read leaves no other trace in the picture. */
static json_t *lesson_client_json(const struct model *model, const struct lesson_strip *strip)
{
    if (client_model_wrong_answer(model) != NULL) return client_json(model);
    if (model->client.count == 0) return NULL;

    const struct client_operation *newest = &model->client.operation[model->client.count - 1];
    struct operation_event call = operation_event_decode(&newest->bar.call);
    uint64_t since_ns = strip->count > 1 ? strip->pages[strip->count - 2].page.time_ns : 0;
    bool is_new_read =
        call.op == OPERATION_GET && !call.is_load && newest->bar.call.time_ns >= since_ns;
    if (!is_new_read) return NULL;

    struct client_trip trip = { .peer = newest->bar.call.other, .progress = 1, .is_answer = true };
    if (trip.peer > model->cluster.slots) trip.peer = 0;
    return json_pack("[o]", trip_json(model, newest, &trip));
}

/* Return a string with a digit for each term: the number of its class in web_page.css. */
static json_t *colors_json(const struct model *model, bool is_figure)
{
    const struct cluster_state *cluster = &model->cluster;
    enum { FIGURE_COLORS = 8 };
    char digits[LED_TERMS_MAX + TERM_COLORS];
    uint64_t last = 0;
    for (uint32_t id = 1; id <= cluster->slots; id++)
        last = MAX_OF(last, MAX_OF(cluster->peer[id].page.term, cluster->peer[id].page.last_term));
    last = MIN_OF(last, sizeof(digits) - 1);
    for (uint64_t term = 0; term <= last; term++) {
        uint64_t color =
            is_figure ? (term - 1) % FIGURE_COLORS : led_terms_color(&cluster->led_terms, term);
        digits[term] = (char)('0' + color);
    }
    return json_stringn(digits, last + 1);
}

/* Return false if the peers never report their logs, as servers do. Empty logs would be wrong. */
static bool has_logs(const struct model *model)
{
    return state_knows(recording_end_state(model->recording), STATE_LOG);
}

/* Add the verdict so far. A plan or a test can fail although the run is safe. As in the dashboard,
 * that has its own `banner`, except in a lesson, which explains its failures itself. */
static void add_verdict(json_t *state, const struct model *model, const struct view *view)
{
    enum running_verdict verdict = model_verdict(model);
    enum failure_kind broken = model_shown_rule(model);
    json_object_set_new(state, "verdict", json_string(running_verdict_words(verdict)));
    if (broken != FAILURE_NONE)
        json_object_set_new(state, "violation",
                            json_string(strip_violation_title(view, model, failure_title(broken))));

    const struct violation *violation = recording_violation(model->recording);
    bool has_plan_failed =
        model->behavior.failed_ns != TIME_NEVER && failure_is_unmet(violation_kind(violation));
    if (has_plan_failed && !running_verdict_is_failure(verdict) && !strip_is_active(view))
        json_object_set_new(state, "banner", json_string(violation_banner(violation)));
}

json_t *web_state_json(const struct model *model, const struct view *view, uint64_t named_index)
{
    const struct cluster_state *cluster = &model->cluster;
    uint64_t first = first_shown(cluster, named_index);
    json_t *peers = json_array(), *sentences = json_array();
    struct summary summary;
    struct stall_report report = model_stall(model);
    summary_write(cluster, strip_is_active(view) ? NULL : &report, &summary);
    if (!strip_is_active(view)) model_lead_with_failure(model, &summary);
    for (uint32_t i = 0; i < summary.count; i++)
        json_array_append_new(sentences, json_string(summary.sentence[i]));

    char stall[64];
    struct out out = { stall, sizeof(stall), 0 };
    if (!strip_is_active(view) && numbers_describe_stall(&out, &model->numbers, cluster))
        json_array_insert_new(sentences, 1, json_string(stall));
    for (uint32_t id = 1; id <= cluster->slots; id++)
        json_array_append_new(peers, peer_json(model, view, id, first));

    json_t *state = json_pack("{s:o,s:b,s:I,s:o,s:o}", "summary", sentences, "onlyLogs",
                              shows_only_logs(model, view), "first", (json_int_t)first, "peers",
                              peers, "messages", messages_json(model, view));

    add_verdict(state, model, view);
    json_object_set_new(state, "colors", colors_json(model, strip_watched_peer(view) != 0));
    json_object_set_new(state, "groups", groups_json(cluster));
    json_t *client =
        strip_is_active(view) ? lesson_client_json(model, &view->strip) : client_json(model);
    if (client != NULL) json_object_set_new(state, "client", client);
    if (strip_label(view)[0] != '\0')
        json_object_set_new(state, "label", json_string(strip_label(view)));
    if ((strip_is_active(view) && view->strip.lesson.hides_logs) || !has_logs(model))
        json_object_set_new(state, "hidesLogs", json_true());
    if (model->numbers.phases.counts_answers && model->numbers.has_load_calls)
        json_object_set_new(state, "answers", json_integer((json_int_t)model->numbers.successes));
    else if (!strip_is_active(view) && !selection_has_few_entries(model->recording))
        json_object_set_new(state, "commits", json_integer((json_int_t)cluster->commit_index));
    if (strip_watched_peer(view) != 0)
        json_object_set_new(state, "repair", repair_json(cluster, strip_watched_peer(view), first));
    if (cluster->bug[0] != '\0') json_object_set_new(state, "bug", json_string(cluster->bug));
    return state;
}

/* Find the message that a step is about: its own event, or the message from another peer of the
 * step that led to this event. */
static bool find_message(const struct recording *recording, const struct explanation_step *step,
                         struct message_event *message)
{
    struct trace_event own, event;
    if (!recording_event(recording, step->position, &own)) return false;
    if (message_event_decode(&own, message)) return true;
    for (uint64_t at = step->position; at > 0 && recording_event(recording, --at, &event);)
        if (event.kind == TRACE_RECEIVED && message_event_decode(&event, message) &&
            message->to == own.self)
            return peer_in(step->peers, message->from) && own.time_ns <= event.time_ns + NS_PER_MS;
    return false;
}

json_t *web_state_explanation(const struct recording *recording,
                              const struct explanation *explanation, uint32_t first)
{
    json_t *steps = json_array();
    for (uint32_t i = first; i < explanation->count; i++) {
        const struct explanation_step *step = &explanation->step[i];
        struct message_event message;
        bool has_message = find_message(recording, step, &message);

        json_t *named = json_pack("{s:o,s:I,s:o*}", "peers", peers_json(step->peers), "index",
                                  (json_int_t)step->index, "message",
                                  has_message ? web_state_message(&message) : NULL);
        json_array_append_new(
            steps, json_pack("{s:I,s:I,s:o,s:b,s:o}", "time", (json_int_t)step->time_ns, "position",
                             (json_int_t)step->position, "text", json_any_text(step->text),
                             "isCause", step->is_cause, "named", named));
    }
    return json_pack("{s:o,s:o}", "title", json_any_text(explanation->title), "steps", steps);
}

struct web_failure web_state_failure(const struct violation *violation, bool is_of_museum)
{
    enum failure_kind kind = violation_kind(violation);
    struct violation shown = *violation;

    /* the detail of a broken rule is a CHECK that has failed as a result */
    if (is_of_museum && failure_is_rule(kind) && kind != FAILURE_LINEARIZABILITY)
        shown.detail[0] = '\0';

    struct web_failure failure = { failure_title(kind), violation_describe(&shown) };
    bool is_invariant = kind == FAILURE_INTERNAL_ERROR && violation->peer != PEER_NONE;
    if (!is_of_museum || !is_invariant) return failure;

    failure.title = BROKEN_INVARIANT;
    snprintf(failure.words.text, sizeof(failure.words.text), "peer %u has stopped: %s",
             violation->peer, violation_broken_invariant(violation));
    return failure;
}

json_t *web_state_page(const struct lesson_page *page)
{
    /* a page that needs a terminal has another text for the web, which may end with an exercise */
    bool has_web_text = page->web_question[0] != '\0' || page->web_text[0] != '\0';
    const char *text = has_web_text ? page->web_text : page->text;
    const char *question = page->text + strnlen(page->text, page->question_at);
    const char *solution = page->web_answer[0] != '\0' ? page->web_answer : page->solution;
    if (page->web_question[0] != '\0') question = page->web_question;

    /* without a question of its own, the whole text is the exercise */
    bool is_exercise = page->web_question[0] != '\0' || solution[0] != '\0';
    size_t length = strlen(text);
    if (is_exercise && page->web_question[0] == '\0') {
        if (page->question_at == 0) question = text;
        if (page->question_at == 0 || !has_web_text) length = page->question_at;
    }
    char *shown = xstrndup(text, length);

    json_t *choices = json_array();
    for (size_t i = 0; i < LESSON_CHOICES && page->choices[i][0] != '\0'; i++)
        json_array_append_new(choices, json_any_text(page->choices[i]));

    json_t *json =
        json_pack("{s:I,s:o,s:o,s:o,s:o,s:o}", "number", (json_int_t)page->number, "name",
                  json_any_text(page->title), "headline", json_any_text(page->headline), "text",
                  json_any_text(shown), "question", json_any_text(question), "choices", choices);
    free(shown);

    if (is_exercise) {
        json_object_set_new(json, "exercise", json_any_text(question));
        json_object_set_new(json, "solution", json_any_text(solution));
    }
    if (page->right_choice != 0)
        json_object_set_new(json, "right", json_integer((json_int_t)page->right_choice - 1));
    return json;
}

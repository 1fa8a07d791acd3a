/* viz/input/commands.c - sends commands and shows their replies. */
#include "viz/input/commands.h"

#include "base/character.h"
#include "base/text.h"
#include "base/words/operation_text.h"
#include "check/history/history_event.h"
#include "fault/syntax/command_syntax.h"
#include "replay/explain/election.h"
#include "replay/model/client.h"
#include "replay/model/summary/summary.h"
#include "viz/input/prompt_keys.h"
#include "viz/input/save.h"
#include "viz/view/lesson_strip.h"

#include <stdio.h>
#include <string.h>

enum { WAITING_MAX = 64 };

/* Return true if the status row shows the result of a write. The header shows the clock, so clock
 * commands leave such a result in place. */
static bool shows_write(const struct view *view)
{
    return writes_are_visible(&view->writes) ||
           (view->message[0] != L'\0' && view->message_status > 0);
}

bool commands_controls_clock(const char *line)
{
    return text_begins_with_word(line, "rate") || text_begins_with_word(line, "step");
}

/* Return the peer whose number follows "on" in an operation, or 0. */
static uint32_t named_peer(const struct command *command)
{
    peer_set named = command->groups > 0 ? command->group[0].peers : 0;
    return named != 0 ? (uint32_t)__builtin_ctzll(named) : 0;
}

/* If the command is an operation, track its outcome. Another command removes the old outcomes,
 * unless it only controls the clock. */
static void track_operation(struct view *view, const struct model *model, const char *line)
{
    struct command command;
    struct parse_error error;
    char copy[LINE_MAX_BYTES];
    snprintf(copy, sizeof(copy), "%s", line);
    if (command_parse_line(copy, model->cluster.slots, &command, &error) != ERR_OK) return;
    if (commands_controls_clock(line)) return;

    view->forced_term = command.verb == VERB_TIMEOUT_NOW ? model->cluster.term + 1 : 0;
    if (!verb_is_operation(command.verb)) {
        writes_dismiss(&view->writes);
        return;
    }

    writes_add(&view->writes, model, line, named_peer(&command));
}

static bool is_verb(const struct model *model, const char *line)
{
    struct command command;
    struct parse_error error;
    char copy[LINE_MAX_BYTES];
    snprintf(copy, sizeof(copy), "%s", line);
    return command_parse_line(copy, model->cluster.slots, &command, &error) == ERR_OK;
}

bool commands_depart(struct view *view, struct model *live)
{
    struct command command;
    struct parse_error error;
    char copy[LINE_MAX_BYTES];
    snprintf(copy, sizeof(copy), "%s", view->outgoing);

    /* these are the cases in which the supervisor grants slow motion */
    const struct cluster_page *page = &live->cluster.page;
    bool is_free = !page->load_on && !page->holding && !model_is_stopped(live);
    if (!view_wants_slow_motion(view) || !is_free || view->past) return false;
    if (command_parse_line(copy, live->cluster.slots, &command, &error) != ERR_OK ||
        !verb_is_operation(command.verb))
        return false;

    struct operation operation = { .op = verb_operation(command.verb),
                                   .key = command.key,
                                   .value = command.value,
                                   .expect = command.expected };
    struct trace_event call = history_event(&operation, TRACE_CALLED, 0);
    call.other = (uint8_t)(command.groups > 0 ? named_peer(&command) : live->cluster.leader);
    call.time_ns = live->cluster.time_ns;
    client_operations_depart(&live->client, &call, live->view_ns);

    atomic_fetch_add(&view->slow_motion->requests, 1);
    return true;
}

/* Ask for slow motion if the outgoing command makes a peer send messages, and send the command. */
static bool send_outgoing(const struct view *view, const struct viz_options *options, char *reply,
                          size_t size)
{
    enum verb verb = verb_of_line(view->outgoing);
    bool is_request = verb_is_operation(verb) || verb_is_change(verb) || verb == VERB_TIMEOUT_NOW ||
                      verb == VERB_HEARTBEAT || verb == VERB_PROPOSE;
    if (is_request && view->slow_motion != NULL) atomic_fetch_add(&view->slow_motion->requests, 1);

    return options->send(options->context, view->outgoing, reply, size);
}

bool commands_is_saving(const struct view *view)
{
    return text_begins_with_word(view->outgoing, "save");
}

void commands_send(struct view *view, const struct model *model, const struct viz_options *options)
{
    char reply[MESSAGE_MAX] = "";
    if (is_verb(model, view->outgoing)) strip_defer_command(view);
    bool is_jump = !view->replay && (text_begins_with_word(view->outgoing, "lesson") ||
                                     text_begins_with_word(view->outgoing, "page"));

    if (commands_is_saving(view)) save_execute(view, model, options);
    else if (!is_jump && view_refuse_command(view)) view->next_command[0] = '\0';
    else if (view->replies_pending >= WAITING_MAX)
        view_show_message(view, false, "too many commands are waiting for a reply");
    else if (send_outgoing(view, options, reply, sizeof(reply))) {
        view->replies_pending++;
        track_operation(view, model, view->outgoing);
        memcpy(view->last_command, view->outgoing, sizeof(view->last_command));

        snprintf(reply, sizeof(reply), "%.*s ...",
                 (int)utf8_whole_length(view->outgoing, strnlen(view->outgoing, 200)),
                 view->outgoing);
        /* the reply will replace this message; the `next` command of a lesson needs no message */
        bool is_silent = strcmp(view->outgoing, "next") == 0 ||
                         (commands_controls_clock(view->outgoing) && shows_write(view));
        if (!is_silent) {
            view_show_message(view, true, reply);
            view->message_topic = ABOUT_SENT_COMMAND;
        }
    } else {
        reply[sizeof(reply) - 1] = '\0';
        view_show_message(view, false, reply);
    }

    snprintf(view->outgoing, sizeof(view->outgoing), "%s", view->next_command);
    view->next_command[0] = '\0';
}

/* Say once that an answer was wrong. That replaces the message with the answer itself. */
static void report_wrong_answer(struct view *view, const struct model *model)
{
    const struct client_operation *wrong = client_model_wrong_answer(model);
    if (wrong == NULL || wrong->bar.call.extra == view->reported_wrong) return;

    char text[MESSAGE_MAX];
    struct out out = { text, sizeof(text), 0 };
    operation_event_describe(&out, &wrong->bar.call);
    out_add(&out, ": ");
    operation_bar_add_answer(&out, &wrong->bar);
    out_add(&out, " is a wrong answer. See the events tab, or press v for the cause.");

    view_show_message(view, false, text);
    view->reported_wrong = wrong->bar.call.extra;
}

void commands_track_writes(struct view *view, const struct model *model)
{
    const struct tracked_write *newest =
        &view->writes.write[(view->writes.next + WRITES - 1) % WRITES];
    bool has_news = writes_update(&view->writes, model);
    bool is_announced = newest->visible && strcmp(newest->line, view->last_command) == 0 &&
                        view->message_topic == ABOUT_SENT_COMMAND;
    /* a message hides the writes, because they share the status row */
    if (is_announced || (has_news && !view->message_is_error)) view->message[0] = L'\0';
    report_wrong_answer(view, model);
}

void commands_track_election(struct view *view, const struct model *model)
{
    static const char split[] = "The vote was split, so no candidate won.";
    const struct feed *feed = &model->feed;
    bool is_split = false, is_won = false, is_replaced = false;
    for (const struct feed_line *line = feed->lines; line < feed->lines + feed->count; line++) {
        if (view->forced_term == 0 || line->event.term < view->forced_term) continue;
        is_split |= line->is_split_vote && line->event.term == view->forced_term;
        is_replaced |= is_won && line->event.kind == TRACE_BECAME_CANDIDATE &&
                       line->event.term > view->forced_term;
        is_won |= line->event.kind == TRACE_BECAME_LEADER;
    }

    enum message_topic topic = view->message[0] != L'\0' ? view->message_topic : ABOUT_OTHER;
    if (is_split && topic == ABOUT_TIMEOUT) {
        view_show_message(view, true, split);
        view->message_topic = ABOUT_SPLIT_VOTE;
    }

    /* in the live view, v explains only the newest election */
    if (is_replaced && (topic == ABOUT_TIMEOUT || topic == ABOUT_SPLIT_VOTE))
        view->message[0] = L'\0';
    if (topic == ABOUT_DUE_ELECTION && model->recording != NULL &&
        !election_is_due(model->recording))
        view->message[0] = L'\0';
}

/* If the supervisor refused `line` because its first word is not a verb, replace the reply with a
 * short one. The original reply lists all verbs and fills several lines.
 * Return true if the reply was replaced. */
static bool shorten_reply(const char *line, uint32_t peers, char *reply, size_t size)
{
    struct command command;
    struct parse_error error;
    char copy[LINE_MAX_BYTES];
    int indent = (int)strspn(line, " "), length = (int)strcspn(line + indent, " ");
    snprintf(copy, sizeof(copy), "%s", line);
    if (command_parse_line(copy, peers, &command, &error) == ERR_OK ||
        error.column != (uint32_t)indent + 1)
        return false;

    if (error.suggestion != NULL)
        snprintf(reply, size, "did you mean '%s'? (? lists the commands)", error.suggestion);
    else
        snprintf(reply, size, "unknown command '%.*s' (? lists the commands)", MIN_OF(length, 40),
                 line + indent);
    return true;
}

/* Write the effect of a command whose reply would only echo it, such as "kill 5". */
static void explain_peers(struct out *out, const struct command_reply *reply,
                          enum program_kind program)
{
    static const struct {
        const char *one, *several, *detail;
    } effects[VERB_COUNT] = {
        [VERB_KILL] = { "is dead", "are dead",
                        "Only the term, the vote and the log survive, on disk." },
        [VERB_RESTART] = { "is running", "are running",
                           "A peer restarts as a follower, from its disk." },
        [VERB_PAUSE] = { "is paused", "are paused",
                         "A paused peer keeps its role, but does nothing." },
        [VERB_RESUME] = { "runs again", "run again", "Messages that have waited arrive now." },
        [VERB_TIMEOUT_NOW] = { "started an election", "started an election",
                               "A candidate needs the votes of a majority." },
    };
    if (effects[reply->verb].one == NULL || reply->peers == 0) return;

    bool is_single = peer_count(reply->peers) == 1;
    summary_name_peers(out, reply->peers);
    out_add(out, " %s.", is_single ? effects[reply->verb].one : effects[reply->verb].several);

    /* Ringside does not know what a user's program stores */
    bool is_about_disk = reply->verb == VERB_KILL || reply->verb == VERB_RESTART;
    if (!is_about_disk || !program_has(program, RUNS_PROGRAM))
        out_add(out, " %s", effects[reply->verb].detail);
}

/* If a forced timeout may not start an election, say why and return true. */
static bool explain_mere_timeout(struct out *out, const struct command_reply *reply,
                                 const struct cluster_state *cluster)
{
    bool are_voters = (reply->peers & ~state_voters(cluster, PEER_NONE)) == 0;
    if (reply->verb != VERB_TIMEOUT_NOW || reply->peers == 0) return false;

    /* only the clock has jumped so far, and a user's program may not react */
    if (program_has(cluster->program, RUNS_PROGRAM)) {
        out_add(out, "The clock has jumped ahead. ");
        summary_name_peers(out, reply->peers);
        out_add(out, " should now time out.");
        return true;
    }
    if (are_voters && !cluster->features.pre_vote) return false;

    summary_name_peers(out, reply->peers);
    out_add(out, " timed out. %s",
            are_voters ? "An election needs a majority of pre-votes first."
                       : "Only voters start elections.");
    return true;
}

/* `heal` repairs only links. Name the peers that still have a fault of their disk or clock. */
static void add_remaining_faults(struct out *out, const struct cluster_state *cluster)
{
    peer_set disks = 0, clocks = 0;
    for (uint32_t id = 1; id <= cluster->slots; id++) {
        const struct model_peer *peer = &cluster->peer[id];
        if (state_has_failed_disk(peer) || peer->control_page.slow_disk_ns > 0)
            disks |= peer_bit(id);
        if (state_skew_ppm(peer) != 0) clocks |= peer_bit(id);
    }
    if ((disks | clocks) == 0) return;

    out_add(out, " ");
    summary_name_peers(out, disks | clocks);
    out_add(out,
            peer_count(disks | clocks) == 1 ? " still has a %s fault; see the faults tab."
                                            : " still have %s faults; see the faults tab.",
            clocks == 0  ? "disk"
            : disks == 0 ? "clock"
                         : "disk or clock");
}

/* Write the effect of a command whose reply would count one-way links. */
static void explain_links(struct out *out, const struct command_reply *reply, const char *line,
                          const struct cluster_state *cluster)
{
    if (reply->verb == VERB_HEAL && strcmp(line, verb_rows[VERB_HEAL].word) == 0) {
        out_add(out, reply->links == 0 ? "All links already work." : "All links work again.");
        add_remaining_faults(out, cluster);
        return;
    }
    if (reply->links < 2 || reply->peers != 0) return;

    if (reply->verb == VERB_HEAL) out_add(out, "Those links work again.");
    else if (verb_is_link_fault(reply->verb))
        out_add(out, "Now in effect: %s.", text_excerpt(line, 80).text);
    else out_add(out, "The cut links lose every message.");
}

static void show_effect(struct view *view, const struct model *model,
                        const struct command_reply *reply)
{
    bool controls_clock = reply->verb == VERB_RATE || reply->verb == VERB_STEP;
    if (controls_clock && shows_write(view)) return;

    char text[MESSAGE_MAX];
    struct out out = { text, sizeof(text), 0 };
    if (!explain_mere_timeout(&out, reply, &model->cluster))
        explain_peers(&out, reply, model->cluster.program);
    explain_links(&out, reply, view->last_command, &model->cluster);

    view_show_message(view, true, out.length > 0 ? text : reply->text);
    if (reply->verb == VERB_TIMEOUT_NOW && reply->peers != 0) view->message_topic = ABOUT_TIMEOUT;
}

static void show_operation(struct view *view, const struct model *model,
                           const struct command_reply *reply)
{
    /* the verdict can arrive before the reply, which must not replace its message */
    if (reply->operation_number == view->reported_wrong) view->reported_wrong = 0;

    if (writes_reply(&view->writes, model, reply)) {
        if (strcmp(reply->operation, view->last_command) == 0) view->message[0] = L'\0';
        return;
    }

    char text[MESSAGE_MAX];
    struct out out = { text, sizeof(text), 0 };
    writes_spell(reply->operation, &out);
    out_add(&out, ": ");
    size_t status = out.length;
    out_add(&out, "%s", reply->text);

    view_show_message(view, reply_is_done(reply), text);
    view->message_status = status;
}

static void show_error(struct view *view, const struct model *model, struct command_reply *reply)
{
    bool is_unknown =
        reply->outcome == COMMAND_INVALID &&
        shorten_reply(view->last_command, model->cluster.slots, reply->text, sizeof(reply->text));
    /* any key clears the message, so an empty one means that the user has moved on */
    bool has_moved_on = view->message[0] == L'\0' || view->prompt.open;

    if (is_unknown && !has_moved_on) prompt_keys_reopen(view, view->last_command, 1, reply->text);
    view_show_message(view, false, reply->text);
}

void commands_show_replies(struct view *view, const struct model *model,
                           const struct viz_options *options)
{
    while (view->replies_pending > 0) {
        struct command_reply reply = { 0 };
        if (!options->receive(options->context, &reply)) return;
        view->replies_pending--;

        if (reply.operation[0] != '\0') show_operation(view, model, &reply);
        else if (reply.outcome == COMMAND_EXECUTED) show_effect(view, model, &reply);
        else if (reply.outcome != COMMAND_DONE) show_error(view, model, &reply);
        else if (strcmp(view->last_command, "next") != 0) view_show_message(view, true, reply.text);
    }
}

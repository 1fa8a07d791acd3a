/* cluster/live/control/control_request.c - executes one line from a connection, and builds the
 * reply (CR1..CR3). */
#include "cluster/live/control/control_request.h"

#include "base/memory_check.h"
#include "base/raft/time_scale.h"
#include "base/words/violation_text.h"
#include "cluster/live/command_logger.h"
#include "cluster/live/control/control_json.h"
#include "cluster/live/control/live_execute.h"
#include "cluster/live/control/status_json.h"
#include "fault/change_order.h"
#include "fault/syntax/command_syntax.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* A peer that does not reply within this time is paused, waiting for its disk, or very busy. */
static const uint64_t REPLY_TIMEOUT_NS = 2 * NS_PER_S;
/* A peer needs time to start, because it reads its whole log. */
static const uint64_t START_TIMEOUT_NS = 10 * NS_PER_S;

#define SLOW_CLOCK_REASON "the cluster clock is slow; the command may take effect later"

/* Slots of supervisor->client that are reserved for verbs that send a message (timeout,
 * propose). */
enum { RESERVED_SLOTS = 64 };

/* ---- replies ---- */

static void reply(struct control_request *request, json_t *object)
{
    request->reply = json_dumps(object, JSON_COMPACT);
    if (request->reply == NULL)
        request->reply = xstrdup("{\"ok\":false,\"error\":\"the reply is not valid text\"}");
    json_decref(object);
    request->reply_bytes = strlen(request->reply);
    if (request->sent) return; /* the command points into the line, and its result is still due */

    free(request->line);
    request->line = NULL;
    request->line_bytes = 0;
}

/* Reply with an error. `status` is "fail" or "unknown" if the request could have changed the
 * cluster's data, otherwise NULL. */
__attribute__((format(printf, 3, 4))) static void reply_error(struct control_request *request,
                                                              const char *status,
                                                              const char *format, ...)
{
    char *error;
    va_list arguments;
    va_start(arguments, format);
    CHECK_ALLOCATING(vasprintf(&error, format, arguments) >= 0);
    va_end(arguments);
    reply(request, json_pack("{s:b,s:s*,s:o}", "ok", 0, "status", status, "error",
                             bytes_json((const uint8_t *)error, strlen(error))));
    free(error);
}

static void reply_unexpected_text(struct control_request *request, const char *rest)
{
    reply_error(request, NULL, "expected the end of the line, found '%.64s'", rest);
}

/* Add why a command has stalled to its reply, whose `error` so far becomes `reason`. */
static void add_diagnosis(json_t *answer, const struct control_request *request,
                          const struct supervisor *supervisor, bool has_timed_out)
{
    struct diagnosis diagnosis;
    uint64_t now_ns = cluster_now_ns(supervisor->cluster);
    uint64_t waited_ns = has_timed_out ? now_ns - request->cluster_start_ns : 0;
    live_diagnose(supervisor, command_question(&request->command, waited_ns), &diagnosis);

    char text[VIOLATION_TEXT];
    struct out error = { text, sizeof(text), 0 };
    json_t *reason = json_object_get(answer, "error");
    out_add(&error, "%s", json_string_value(reason));
    diagnosis_describe(&error, &diagnosis, NULL);

    json_object_set(answer, "reason", reason);
    json_object_set_new(answer, "error", json_string(text));
    status_add_cause(answer, &diagnosis);
}

/* Reply with the number that the operation has in the events, so that a dashboard can find it. */
static void reply_with_number(struct control_request *request, json_t *answer)
{
    json_object_set_new(answer, "operation", json_integer(request->peer_request.operation_number));
    reply(request, answer);
}

/* Reply to an operation that did not succeed. */
static void reply_to_failure(struct control_request *request, const struct client_result *result)
{
    const struct supervisor *supervisor = request->peer_request.context;
    const char *reason = client_result_reason(result);
    bool is_not_leader =
        result->status == RESULT_FAIL && result->unanswered && result->packet != NULL;
    json_t *answer =
        json_pack("{s:b,s:s,s:s,s:s,s:b}", "ok", 0, "status", outcome_names[result->status],
                  "error", reason, "reason", reason, "not_leader", is_not_leader);

    bool has_timed_out = result->packet == NULL;
    bool is_node_error = result->reply == REPLY_REFUSED || result->reply == REPLY_OUTCOME_UNKNOWN;
    if (result->packet == NULL || is_node_error)
        add_diagnosis(answer, request, supervisor, has_timed_out);
    reply_with_number(request, answer);
}

static void reply_to_operation(struct control_request *request, const struct client_result *result)
{
    if (result->status != RESULT_OK) {
        reply_to_failure(request, result);
        return;
    }
    enum verb verb = request->command.verb;
    const struct frame *frame = &result->packet->frame;
    /* a follower can answer a read */
    uint32_t leader =
        verb == VERB_GET && frame->client.leader != 0 ? frame->client.leader : frame->from;
    json_t *object = json_pack("{s:b,s:s,s:I,s:I}", "ok", 1, "status", "ok", "index",
                               (json_int_t)frame->client.index, "leader", (json_int_t)leader);
    if (verb == VERB_GET)
        json_set_output(object, frame->flag ? result->packet->body : NULL, frame->body_bytes);
    if (verb == VERB_CAS || verb == VERB_DEL)
        json_object_set_new(object, "output", json_boolean(frame->flag));
    reply_with_number(request, object);
}

static void reply_to_verb(struct control_request *request, const struct command_effect *effect)
{
    const struct command *command = &request->command;
    char text[700];
    command_describe(command, effect, text, sizeof(text));

    peer_set peers = effect->hub != 0 ? peer_bit(effect->hub) : effect->peers;
    if (command->verb == VERB_TIMEOUT_NOW) peers &= ~effect->leaders;
    if (command->crash_point != CRASH_NOWHERE) peers = 0;
    bool has_links = command->groups > 0 && !verb_is_change(command->verb);
    uint32_t links = has_links && !command->choice.is_used ? effect->changed : 0;

    reply(request, json_pack("{s:b,s:s,s:s,s:o,s:i}", "ok", 1, "done", text, "verb",
                             verb_rows[command->verb].word, "peers", peer_set_json(peers), "links",
                             (int)links));
}

static void reply_to_invalid(struct control_request *request, const struct parse_error *error)
{
    char text[sizeof(error->text) + 32];
    snprintf(text, sizeof(text), "column %u: %s", error->column, error->text);
    reply(request,
          json_pack("{s:b,s:o,s:i}", "ok", 0, "error",
                    bytes_json((const uint8_t *)text, strlen(text)), "column", (int)error->column));
}

static bool may_wait_for_leader(const struct supervisor *supervisor,
                                const struct control_request *request)
{
    uint32_t election_ms = status_coverage(supervisor->cluster).election_ms;
    return real_now_ns() - request->first_try_ns <
           time_scale_wait(CHANGE_LEADER_WAIT_NS, election_ms);
}

/* If the request gets no reply here, it is sent again. */
static void reply_to_change(struct control_request *request, const struct client_result *result)
{
    const struct supervisor *supervisor = request->peer_request.context;
    enum change_outcome outcome = client_change_outcome(result);
    if (change_is_refused(outcome))
        command_logger_add_refusal(supervisor->cluster, &request->command);
    if (change_order_is_retried(&request->command, outcome,
                                may_wait_for_leader(supervisor, request)))
        return;

    if (outcome == CHANGE_DONE) {
        reply(request, json_pack("{s:b,s:s,s:o}", "ok", 1, "status", "ok", "peers",
                                 peer_set_json(request->peer_request.change.peers)));
        return;
    }

    char text[VIOLATION_TEXT];
    struct out error = { text, sizeof(text), 0 };
    bool is_unknown = change_is_unknown(outcome);
    change_order_describe(&error, outcome);

    json_t *answer =
        json_pack("{s:b,s:s,s:s,s:s}", "ok", 0, "status", is_unknown ? "unknown" : "fail",
                  "outcome", change_outcome_words[outcome], "error", text);
    if (change_order_has_stalled(outcome))
        add_diagnosis(answer, request, request->peer_request.context, outcome == CHANGE_PENDING);
    reply(request, answer);
}

static void reply_to_start(struct control_request *request, const struct client_result *result)
{
    const struct frame *frame = &result->packet->frame;
    if (result->reply != REPLY_OK && result->reply != REPLY_NOT_LEADER) {
        reply_error(request, "fail", "%s", reply_text(result->reply));
        return;
    }
    reply(request, json_pack("{s:b,s:I,s:I,s:b}", "ok", 1, "index", (json_int_t)frame->client.index,
                             "term", (json_int_t)frame->term, "isLeader", (int)frame->flag));
}

/* Reply with one batch of applied entries. frame->flag is true if more entries follow. */
static void reply_to_applied(struct control_request *request, const struct client_result *result)
{
    const struct frame *frame = &result->packet->frame;
    if (result->reply != REPLY_OK) {
        reply_error(request, NULL, "%s", reply_text(result->reply));
    } else if (frame->flag && frame->count == 0) {
        reply_error(request, NULL, "peer %u cannot read its log at index %llu", request->peer,
                    U(frame->client.index));
    } else {
        json_int_t next = (json_int_t)frame->client.index + (json_int_t)frame->count;
        reply(request,
              json_pack("{s:b,s:o,s:b,s:I}", "ok", 1, "applied", applied_json(result->packet),
                        "complete", !frame->flag, "next", next));
    }
}

static void reply_to_snapshot(struct control_request *request, const struct client_result *result)
{
    const struct frame *frame = &result->packet->frame;
    const char *error = reply_text(result->reply);
    if (result->reply == REPLY_BAD)
        error = "the peer has not applied INDEX yet, or the key-value store is not empty";
    if (result->reply != REPLY_OK) reply_error(request, "fail", "%s", error);
    else reply(request, json_pack("{s:b,s:I}", "ok", 1, "index", (json_int_t)frame->client.index));
}

/* Reply that the peer did not answer. It may still execute the request, unless the request only
 * reads the log (CR2). */
static void reply_without_answer(struct control_request *request, const char *reason)
{
    bool is_unknown = request->kind != MESSAGE_APPLIED_QUERY;
    reply_error(request, is_unknown ? "unknown" : NULL, "peer %u did not answer: it %s%s",
                request->peer, reason,
                is_unknown ? "; the command may or may not take effect" : "");
}

/* Return the reason why a running peer does not answer. */
static const char *unresponsive_reason(const struct control_request *request)
{
    const struct cluster *cluster = ((struct supervisor *)request->peer_request.context)->cluster;
    const struct child *child = &cluster->children[request->peer];
    if (child->paused) return "is paused";
    if (cluster_peer_is_blocked_on_disk(cluster, request->peer)) return "is waiting for its disk";
    return "is busy";
}

static void on_result(struct peer_request *peer_request, const struct client_result *result)
{
    struct control_request *request = (struct control_request *)peer_request;
    request->sent = false;
    live_record_result(request->peer_request.context, peer_request, request->history_number,
                       result);
    if (request->reply != NULL) return; /* the caller has not waited for the result */
    if (verb_is_change(request->command.verb)) reply_to_change(request, result);
    else if (request->peer == 0) reply_to_operation(request, result);
    else if (result->status != RESULT_OK)
        reply_without_answer(request, unresponsive_reason(request));
    else if (request->kind == MESSAGE_START_REQUEST) reply_to_start(request, result);
    else if (request->kind == MESSAGE_TAKE_SNAPSHOT_REQUEST) reply_to_snapshot(request, result);
    else reply_to_applied(request, result);
}

/* ---- sending ---- */

static void send_operation(struct supervisor *supervisor, struct control_request *request)
{
    err_t err = live_submit_operation(supervisor, &request->command, &request->peer_request,
                                      &request->history_number);
    request->sent = err == ERR_OK;
    if (request->sent && request->command.is_nowait)
        reply(request, json_pack("{s:b,s:s}", "ok", 1, "done", "sent"));
    else if (err == ERR_DOWN) reply_error(request, "fail", "%s", err_context());
    else if (err != ERR_OK && err != ERR_FULL) reply_error(request, NULL, "%s", err_context());
}

static void send_change(struct supervisor *supervisor, struct control_request *request)
{
    err_t err = live_submit_change(supervisor, &request->command, &request->peer_request);
    request->sent = err == ERR_OK;

    bool may_wait = may_wait_for_leader(supervisor, request);
    if (err == ERR_OK || (err == ERR_FULL && may_wait)) return;

    if (err != ERR_FULL) {
        reply_error(request, err == ERR_INPUT ? NULL : "fail", "%s", err_context());
        return;
    }

    json_t *answer = json_pack("{s:b,s:s,s:s}", "ok", 0, "status", "fail", "error", err_context());
    add_diagnosis(answer, request, supervisor, true);
    reply(request, answer);
}

/* Send a request to one peer. If the peer is still starting, wait, because it would lose the
 * message. */
static void send_peer_request(struct supervisor *supervisor, struct control_request *request)
{
    struct cluster *cluster = supervisor->cluster;
    if (!cluster_peer_is_alive(cluster, request->peer)) {
        reply_error(request, "fail", "peer %u is dead", request->peer);
    } else if (cluster_peer_has_started(cluster, request->peer)) {
        /* the peer's answer takes real time, so a fast clock must not end the wait */
        uint64_t speed = cluster_clock_rate(cluster) / PPM + 1;
        struct client_query query = {
            .peer = request->peer,
            .kind = request->kind,
            .body = (const uint8_t *)request->body,
            .bytes = request->body == NULL ? 0 : (uint32_t)strlen(request->body),
            .index = request->index,
            .give_up_ns = REPLY_TIMEOUT_NS * speed,
            .tag = &request->peer_request,
        };
        request->incarnation = cluster->children[request->peer].incarnation;
        request->sent = live_client_send_query(supervisor->client, &query);
    } else if (real_now_ns() - request->created_ns > START_TIMEOUT_NS) {
        reply_error(request, "fail", "peer %u is still starting after 10 s", request->peer);
    }
}

/* Reply with the path of the history file. Any process of the same user can open that path. */
static void send_history(struct supervisor *supervisor, struct control_request *request)
{
    int fd;
    char path[64];
    err_t err =
        history_file_get(&supervisor->history, supervisor->load, request->history_version, &fd);
    if (err == ERR_EMPTY) return;
    if (err != ERR_OK) {
        reply_error(request, NULL, "%s", err_context());
        return;
    }
    snprintf(path, sizeof(path), "/proc/%d/fd/%d", (int)getpid(), fd);
    uint64_t started_ns = supervisor->cluster->clock_started_ns;
    uint64_t lost_ns = MAX_OF(supervisor->history.lost_until_ns, started_ns) - started_ns;
    reply(request, json_pack("{s:b,s:s,s:I}", "ok", 1, "path", path, "lost_ms",
                             (json_int_t)(lost_ns / NS_PER_MS)));
}

/* Execute a verb that needs no answer from a peer. If it names messages that are not held yet,
 * leave the request without a reply, so that it is tried again. */
static void execute_verb(struct supervisor *supervisor, struct control_request *request)
{
    static const uint64_t MESSAGES_WITHIN_NS = 2 * NS_PER_S;
    struct command_effect effect;
    err_t err = live_check_disk_reach(supervisor, &request->command);
    if (err == ERR_OK) err = live_execute(supervisor, &request->command, &effect);

    bool may_wait = err == ERR_EMPTY && request->command.choice.is_used;
    if (may_wait && real_now_ns() < request->created_ns + MESSAGES_WITHIN_NS) return;

    if (err != ERR_OK) reply_error(request, NULL, "%s", err_context());
    else reply_to_verb(request, &effect);
    if (err == ERR_OK && request->command.verb != VERB_RATE && supervisor->lesson_reader != NULL)
        supervisor->lesson_reader->has_changed_cluster = true;
}

void control_request_send(struct supervisor *supervisor, struct control_request *request)
{
    CHECK(request->reply == NULL);
    CHECK(!request->sent);
    if (request->command.choice.is_used) {
        execute_verb(supervisor, request);
        return;
    }

    if (live_client_outstanding(supervisor->client) >= CLIENT_OUTSTANDING_MAX - RESERVED_SLOTS) {
        if (live_is_held_by_clock(supervisor, request->created_ns))
            reply_error(request, "fail", "too many requests wait for the stopped cluster clock");
        return;
    }

    request->sent_ns = real_now_ns();
    if (request->first_try_ns == 0) {
        request->first_try_ns = request->sent_ns;
        request->cluster_start_ns = cluster_now_ns(supervisor->cluster);
    }

    if (request->wants_history) send_history(supervisor, request);
    else if (verb_is_change(request->command.verb)) send_change(supervisor, request);
    else if (request->peer == 0) send_operation(supervisor, request);
    else send_peer_request(supervisor, request);
}

/* ---- waiting ---- */

/* Return how much real time a request can take at the usual speed. */
static uint64_t usual_wait_ns(const struct supervisor *supervisor, uint64_t wait_ns)
{
    return time_scale_wait(wait_ns, status_coverage(supervisor->cluster).election_ms);
}

static void check_peer(struct supervisor *supervisor, struct control_request *request)
{
    const struct cluster *cluster = supervisor->cluster;
    bool is_same_process = cluster_peer_is_alive(cluster, request->peer) &&
                           cluster->children[request->peer].incarnation == request->incarnation;

    if (!is_same_process) reply_without_answer(request, "has died");
    else if (real_now_ns() - request->sent_ns >= usual_wait_ns(supervisor, REPLY_TIMEOUT_NS))
        reply_without_answer(request, unresponsive_reason(request));
}

/* Return true if the request would have timed out by now, if the clock were not slow. */
static bool is_overdue(const struct supervisor *supervisor, const struct control_request *request)
{
    if (cluster_clock_rate(supervisor->cluster) >= PPM) return false;

    bool is_change = verb_is_change(request->command.verb);
    uint64_t wait_ns = is_change ? CHANGE_OUTCOME_WAIT_NS : COMMAND_GIVE_UP_NS;
    return real_now_ns() - request->sent_ns >= usual_wait_ns(supervisor, wait_ns);
}

/* Tell a script that the clock holds up its operation or change (CR3). */
static void check_clock(struct supervisor *supervisor, struct control_request *request)
{
    const char *reason;
    if (live_is_held_by_clock(supervisor, request->sent_ns)) reason = STOPPED_CLOCK_REASON;
    else if (is_overdue(supervisor, request)) reason = SLOW_CLOCK_REASON;
    else return;

    json_t *answer = json_pack("{s:b,s:s,s:s}", "ok", 0, "status", "unknown", "error", reason);
    add_diagnosis(answer, request, supervisor, false);
    if (verb_is_operation(request->command.verb)) {
        json_object_set_new(answer, "not_leader", json_false());
        reply_with_number(request, answer);
    } else {
        json_object_set_new(answer, "outcome", json_string(change_outcome_words[CHANGE_PENDING]));
        reply(request, answer);
    }
}

void control_request_check_wait(struct supervisor *supervisor, struct control_request *request)
{
    if (!request->sent || request->reply != NULL) return;

    if (request->peer != 0) check_peer(supervisor, request);
    else if (!request->is_patient) check_clock(supervisor, request);
}

/* ---- commands ---- */

/* Parse a peer id, and advance *rest past it. If the id is invalid, reply with an error and return
 * 0. */
static uint32_t parse_peer(struct supervisor *supervisor, struct control_request *request,
                           char **rest)
{
    char *end;
    uint32_t peers = supervisor->cluster->peers;
    unsigned long peer = strtoul(*rest, &end, 10);

    bool is_number = end != *rest && (*end == '\0' || *end == ' ');
    bool is_in_range = peer >= 1 && peer <= peers;
    if (!is_number || !is_in_range) {
        reply_error(request, NULL, "expected a peer (1..%u), found '%.32s'", peers, *rest);
        return 0;
    }

    while (*end == ' ') end++;
    *rest = end;
    return (uint32_t)peer;
}

static void on_start(struct supervisor *supervisor, struct control_request *request, char *rest)
{
    uint32_t peer = parse_peer(supervisor, request, &rest);
    if (peer == 0) return;
    request->peer = peer;
    request->kind = MESSAGE_START_REQUEST;
    request->body = rest;
    if (*rest == '\0')
        reply_error(request, NULL, "expected a command after the peer: start PEER COMMAND");
    else if (strlen(rest) > ENTRY_BYTES_MAX)
        reply_error(request, NULL, "the entry is larger than 1 MiB");
}

static void on_applied(struct supervisor *supervisor, struct control_request *request, char *rest)
{
    uint32_t peer = parse_peer(supervisor, request, &rest);
    if (peer == 0) return;
    char *end;
    unsigned long long from = *rest == '\0' ? 1 : strtoull(rest, &end, 10);
    request->peer = peer;
    request->kind = MESSAGE_APPLIED_QUERY;
    request->index = from;
    if (*rest != '\0' && (*end != '\0' || *rest == '-' || from == 0))
        reply_error(request, NULL, "expected an index, 1 or more: applied PEER FROM");
}

static void on_compact(struct supervisor *supervisor, struct control_request *request, char *rest)
{
    uint32_t peer = parse_peer(supervisor, request, &rest);
    if (peer == 0) return;
    char *end;
    request->peer = peer;
    request->kind = MESSAGE_TAKE_SNAPSHOT_REQUEST;
    request->index = strtoull(rest, &end, 10);
    request->body = end + 1;
    if (request->index == 0 || *rest == '-' || *end != ' ')
        reply_error(request, NULL, "expected an index and data: compact PEER INDEX DATA");
    else if (strlen(request->body) > ENTRY_BYTES_MAX)
        reply_error(request, NULL, "the snapshot is larger than 1 MiB");
}

static void on_state(struct supervisor *supervisor, struct control_request *request, char *rest)
{
    struct status_page page;
    uint32_t peer = parse_peer(supervisor, request, &rest);
    if (peer == 0) return;
    if (*rest != '\0') reply_unexpected_text(request, rest);
    else if (!cluster_peer_is_alive(supervisor->cluster, peer))
        reply_error(request, NULL, "the peer is dead");
    else if (!cluster_read_status(supervisor->cluster, peer, &page))
        reply_error(request, NULL, "the peer has not started yet");
    else
        reply(request,
              json_pack("{s:b,s:I,s:b,s:s,s:I}", "ok", 1, "term", (json_int_t)page.term, "isLeader",
                        (int)(page.role == LEADER), "role", role_name((uint32_t)page.role),
                        "logBytes", (json_int_t)page.log_bytes));
}

static void on_status(struct supervisor *supervisor, struct control_request *request, char *rest)
{
    UNUSED(rest);
    json_t *status = status_json(supervisor);
    json_object_set_new(status, "ok", json_true());
    reply(request, status);
}

static void on_subscribe(struct supervisor *supervisor, struct control_request *request, char *rest)
{
    UNUSED(supervisor);
    UNUSED(rest);
    request->subscribes = true;
    reply(request, json_pack("{s:b}", "ok", 1));
}

static void on_down(struct supervisor *supervisor, struct control_request *request, char *rest)
{
    UNUSED(rest);
    supervisor->stop = true;
    reply(request, json_pack("{s:b}", "ok", 1));
}

static const char no_lesson[] = "no lesson is running; start one with: ringside learn";

/* Leave the running lesson, and go to the page that `text` names. */
static void go_to_page(struct lesson_reader *reader, struct control_request *request,
                       uint32_t lesson, const char *text)
{
    char *end;
    unsigned long page = strtoul(text, &end, 10);
    uint32_t pages = reader->count_pages(lesson);
    if (*end != '\0' || page < 1 || page > pages) {
        reply_error(request, NULL, "unknown page '%.40s' (expected 1-%u)", text, pages);
        return;
    }
    reader->wanted_lesson = lesson;
    reader->wanted_page = (uint32_t)page;
    reply(request, json_pack("{s:b,s:s}", "ok", 1, "done", "starts the lesson"));
}

static void on_page(struct supervisor *supervisor, struct control_request *request, char *rest)
{
    struct lesson_reader *reader = supervisor->lesson_reader;
    if (reader == NULL || reader->lesson == 0) reply_error(request, NULL, "%s", no_lesson);
    else go_to_page(reader, request, reader->lesson, rest);
}

static void on_lesson(struct supervisor *supervisor, struct control_request *request, char *rest)
{
    struct lesson_reader *reader = supervisor->lesson_reader;
    char *end;
    unsigned long number = strtoul(rest, &end, 10);
    if (reader == NULL || reader->lesson == 0) reply_error(request, NULL, "%s", no_lesson);
    else if ((*end != '\0' && *end != ' ') || number < 1 || number > reader->lesson_count)
        reply_error(request, NULL, "unknown lesson '%.40s' (expected 1-%u)", rest,
                    reader->lesson_count);
    else go_to_page(reader, request, (uint32_t)number, *end == '\0' ? "1" : end + 1);
}

static void on_next(struct supervisor *supervisor, struct control_request *request, char *rest)
{
    bool back = strcmp(rest, "back") == 0;
    if (*rest != '\0' && !back) {
        reply_unexpected_text(request, rest);
    } else if (supervisor->lesson_reader == NULL) {
        reply_error(request, NULL, "%s", no_lesson);
    } else {
        supervisor->lesson_reader->wants_previous_part = back;
        supervisor->lesson_reader->continued += !back;
        reply(request,
              json_pack("{s:b,s:s}", "ok", 1, "done",
                        back ? "returns to the previous part of the lesson" : "continues"));
    }
}

static void on_history(struct supervisor *supervisor, struct control_request *request, char *rest)
{
    UNUSED(rest);
    request->wants_history = true;
    request->history_version = history_file_version(&supervisor->history, supervisor->load);
}

/* Return all control socket commands and all verbs. */
static json_t *help_json(void)
{
    json_t *list = json_array();
    for (size_t i = 0; i < control_command_count; i++)
        json_array_append_new(list, json_pack("{s:s,s:s,s:s}", "word", control_commands[i].word,
                                              "arguments", control_commands[i].arguments, "help",
                                              control_commands[i].help));
    for (size_t i = 0; i < VERB_COUNT; i++)
        json_array_append_new(list,
                              json_pack("{s:s,s:s,s:s}", "word", verb_rows[i].word, "arguments",
                                        verb_rows[i].arguments, "help", verb_rows[i].help));
    return json_pack("{s:b,s:o}", "ok", 1, "verbs", list);
}

static void on_help(struct supervisor *supervisor, struct control_request *request, char *rest)
{
    UNUSED(supervisor);
    UNUSED(rest);
    reply(request, help_json());
}

static void on_verb(struct supervisor *supervisor, struct control_request *request, char *line)
{
    struct parse_error error;
    err_t err = command_parse_line(line, supervisor->cluster->peers, &request->command, &error);
    if (err != ERR_OK) {
        reply_to_invalid(request, &error);
    } else if (!verb_is_operation(request->command.verb) &&
               !command_awaits_change(&request->command)) {
        execute_verb(supervisor, request);
    } else if (supervisor->lesson_reader != NULL) {
        supervisor->lesson_reader->has_changed_cluster = true;
    }
}

static void on_patiently(struct supervisor *supervisor, struct control_request *request, char *rest)
{
    request->is_patient = true;
    on_verb(supervisor, request, rest);
}

const struct control_command control_commands[] = {
    { "status", "", "report the state of all peers and links", on_status },
    { "state", "PEER", "report PEER's term and whether it leads (the course's GetState)",
      on_state },
    { "start", "PEER COMMAND", "append COMMAND to the log if PEER leads (the course's Start)",
      on_start },
    { "applied", "PEER FROM", "list the entries that PEER has applied, from index FROM, in batches",
      on_applied },
    { "compact", "PEER INDEX DATA",
      "replace PEER's log up to INDEX with DATA (the course's Snapshot)", on_compact },
    { "patiently", "VERB", "execute VERB, and wait for its outcome even if the clock is stopped",
      on_patiently },
    { "subscribe", "", "send every event as a JSON line until the connection is closed",
      on_subscribe },
    { "history", "", "write the history of all loads to a file and report its path", on_history },
    { "next", "[back]", "continue a lesson that is waiting for you (ringside learn)", on_next },
    { "lesson", "N [PAGE]", "leave the running lesson and start lesson N", on_lesson },
    { "page", "N", "replay the running lesson up to page N", on_page },
    { "down", "", "stop the cluster", on_down },
    { "help", "", "list all commands", on_help },
};
const size_t control_command_count = COUNT(control_commands);

static void execute_request(struct supervisor *supervisor, struct control_request *request)
{
    char *word = request->line + strspn(request->line, " \t");
    size_t length = strcspn(word, " \t");
    for (size_t i = 0; i < control_command_count; i++) {
        const struct control_command *row = &control_commands[i];
        if (strlen(row->word) != length || strncmp(row->word, word, length) != 0) continue;
        char *rest = word + length + strspn(word + length, " \t");
        if (row->arguments[0] == '\0' && *rest != '\0') reply_unexpected_text(request, rest);
        else row->execute(supervisor, request, rest);
        return;
    }
    on_verb(supervisor, request, word);
}

/* ---- requests ---- */

struct control_request *control_request_new_error(const char *error)
{
    struct control_request *request = xcalloc(1, sizeof(*request));
    reply_error(request, NULL, "%s", error);
    return request;
}

struct control_request *control_request_new(struct supervisor *supervisor, const char *line,
                                            size_t length)
{
    if (memchr(line, '\0', length) != NULL)
        return control_request_new_error("a line must not contain NUL bytes");
    struct control_request *request = xcalloc(1, sizeof(*request));
    request->peer_request = (struct peer_request){ .done = on_result, .context = supervisor };
    request->created_ns = real_now_ns();
    request->line = xstrndup(line, length);
    request->line_bytes = length;
    execute_request(supervisor, request);
    return request;
}

size_t control_request_bytes(const struct control_request *request)
{
    bool awaits_entries = request->reply == NULL && request->kind == MESSAGE_APPLIED_QUERY;
    return sizeof(*request) + request->line_bytes + request->reply_bytes +
           (awaits_entries ? WIRE_BYTES_SOFT : 0);
}

void control_request_free(struct control_request *request)
{
    free(request->line);
    free(request->reply);
    free(request);
}

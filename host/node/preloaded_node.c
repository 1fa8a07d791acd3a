/* host/node/preloaded_node.c - translates between a session's turns and the library's grants. */
#include "host/node/preloaded_node.h"

#include "host/node/protocol.h"

#include <jansson.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

static const int64_t START_MAX_NS = 20 * NS_PER_S; /* as in real time */

void preloaded_node_clear(struct preloaded_node *node)
{
    loopback_clear(&node->unread);
    *node = (struct preloaded_node){ 0 };
}

static void refuse(struct preloaded_node *node, const char *action)
{
    if (node->refusal[0] == '\0') snprintf(node->refusal, sizeof(node->refusal), "%s", action);
}

/* ---- input ---- */

static char *init_without_time(const char *line)
{
    json_t *init = json_loads(line, 0, NULL);
    json_t *offer = json_object_get(json_object_get(init, "body"), "ringside");
    json_object_del(offer, "clock");
    json_object_del(offer, "now_ms");
    json_object_del(offer, "seed");

    char *text = json_dumps(init, JSON_COMPACT);
    CHECK_ALLOCATED(text);
    json_decref(init);
    return text;
}

/* Cut out the last member `ringside`, which has the time. A node may store a whole request in its
 * log, or reject unknown members. The rest of the line can be any JSON, so it is not parsed. */
static char *message_without_time(const char *line)
{
    static const char key[] = "\"ringside\":{\"now_ms\":";
    char *text = xstrdup(line), *member = NULL;
    for (char *found = text; (found = strstr(found, key)) != NULL; found++) member = found;
    CHECK(member != NULL);

    const char *end = member + strlen(key);
    for (int depth = 1; depth > 0; end++) depth += (*end == '{') - (*end == '}');
    memmove(member[-1] == ',' ? member - 1 : member, end, strlen(end) + 1);
    return text;
}

/* Write the next line and return true, if the node has read the previous one (CH4). */
static bool deliver(struct preloaded_node *node, const struct session *session)
{
    if (node->unread.lines == NULL || !child_is_ready(session->child)) return false;

    char *line = loopback_receive(&node->unread);
    child_write(session->child, line, strlen(line));
    free(line);
    return true;
}

/* ---- turns ---- */

static int64_t clock_ns(const struct preloaded_node *node, const struct session *session)
{
    return (int64_t)(session_clock_ms(session) * NS_PER_MS) + node->lead_ns;
}

/* If the node has exited, child_read() will say so. */
static void grant(struct preloaded_node *node, const struct session *session)
{
    node->grant = (struct channel_grant){ .now_ns = clock_ns(node, session),
                                          .seed = session->config.disk.seed,
                                          .sync_ns = (int64_t)session_write_delay_ns(session),
                                          .holdup_max_ns = holdups_max_ns(&node->holdups, session),
                                          .holdup = holdups_offer(&node->holdups, session),
                                          .has_more_input = node->unread.lines != NULL };
    send(child_channel(session->child), &node->grant, sizeof(node->grant),
         MSG_NOSIGNAL | MSG_DONTWAIT);
    node->is_waiting = false;
}

void preloaded_node_advance(struct preloaded_node *node, struct session *session,
                            enum holdup_limit limit)
{
    node->holdups.limit = limit;
    bool has_other_disk = (int64_t)session_write_delay_ns(session) != node->grant.sync_ns;
    if (session->is_idle && session->syncing_threads > 0 && has_other_disk)
        session_on_idle(session, 0);
}

void preloaded_node_begin_turn(struct preloaded_node *node, struct session *session,
                               const char *line)
{
    bool is_init = !session->is_ready;
    if (!session->is_woken) {
        char *text = is_init ? init_without_time(line) : message_without_time(line);
        /* a node that reads too slowly loses messages, as in real time */
        loopback_send(&node->unread, text);
        free(text);
    }

    holdups_note_input(&node->holdups, session, line);
    deliver(node, session);
    if (!is_init) grant(node, session);
}

static void end_turn(const struct preloaded_node *node, struct session *session)
{
    uint64_t wake_ms = TIME_NEVER;
    if (node->notice.due_ns != CHANNEL_NEVER)
        wake_ms = ((uint64_t)(node->notice.due_ns - node->lead_ns) + NS_PER_MS - 1) / NS_PER_MS;
    session_on_idle(session, wake_ms);
}

/* Forget how long a wrapper has slept. The clocks differ a little, because some nodes seed their
 * generators with the time. */
static void begin_process(struct preloaded_node *node, const struct session *session)
{
    node->lead_ns = (int64_t)(session->config.disk.seed % NS_PER_MS);
    grant(node, session);
}

static void continue_start(struct preloaded_node *node, struct session *session)
{
    int64_t sleep_ns = node->notice.due_ns - clock_ns(node, session);
    if (sleep_ns > START_MAX_NS - node->lead_ns) {
        session_on_hang(session, "did not answer `init` within 20 s");
        return;
    }

    node->lead_ns += MAX_OF(sleep_ns, 0);
    grant(node, session);
}

static void begin_holdup(struct preloaded_node *node, struct session *session)
{
    static const char *const places[HOLDUP_PLACE_COUNT] = {
        [PLACE_INPUT] = "before it reads a message",
        [PLACE_UNLOCK] = "after an unlock",
        [PLACE_POST] = "after an unlock",
        [PLACE_WRITE] = "after a write",
        [PLACE_SYNC] = "in a sync",
    };
    const char *place = places[node->notice.place];
    if (!node->notice.moves) holdups_note_taken(&node->holdups, session, place);

    char text[64];
    snprintf(text, sizeof(text), "is held up %s", place);
    session_begin_holdup(session, node->notice.stop, text);
}

static const char *describe_resumption(const struct channel_notice *notice)
{
    return notice->moves ? "goes on, because another one needs its lock" : "goes on";
}

void preloaded_node_answer(struct preloaded_node *node, struct session *session)
{
    if (!node->is_waiting) return;

    const struct channel_notice *notice = &node->notice;
    bool is_sync = notice->place >= PLACE_SLOW_SYNC;
    switch (notice->kind) {
    case NOTICE_HELLO: begin_process(node, session); return;
    case NOTICE_IDLE:
        if (deliver(node, session)) break;
        if (session->is_ready) end_turn(node, session);
        else continue_start(node, session);
        return;
    case NOTICE_STOP:
        if (is_sync) session_begin_slow_sync(session, notice->stop);
        else begin_holdup(node, session);
        break;
    case NOTICE_RESUMPTION:
        if (is_sync) session_end_slow_sync(session, notice->stop);
        else session_end_holdup(session, notice->stop, describe_resumption(notice));
        break;
    case NOTICE_POLL: deliver(node, session); break;
    case NOTICE_CLAIM:
    case NOTICE_REFUSAL: break; /* the node does not wait after these */
    }
    grant(node, session);
}

/* ---- notices ---- */

static void take_notice(struct preloaded_node *node, struct channel_notice *notice)
{
    switch (notice->kind) {
    case NOTICE_CLAIM: node->has_claimed = true; break;
    case NOTICE_HELLO:
    case NOTICE_IDLE:
    case NOTICE_STOP:
    case NOTICE_RESUMPTION:
    case NOTICE_POLL:
        if (notice->kind == NOTICE_HELLO && node->has_claimed)
            refuse(node, "starts another process");
        node->notice = *notice;
        node->is_waiting = true;
        break;
    case NOTICE_REFUSAL:
        notice->action[sizeof(notice->action) - 1] = '\0';
        refuse(node, notice->action);
        break;
    }
}

/* Return false if there is none, or if the last one has not been answered. */
static bool receive_notice(struct preloaded_node *node, const struct session *session)
{
    struct channel_notice notice;
    if (node->is_waiting) return false;
    if (recv(child_channel(session->child), &notice, sizeof(notice), MSG_DONTWAIT) !=
        sizeof(notice))
        return false;

    take_notice(node, &notice);
    return true;
}

static void receive_all_notices(struct preloaded_node *node, const struct session *session)
{
    while (receive_notice(node, session)) continue;
    child_forget_wait(session->child);

    if (session->is_ready && !node->has_claimed)
        refuse(node, "reads `init` past Ringside's library, with a rare call, or as a static "
                     "program, or in a pipeline or a container (for Go, use --go DIR)");
}

void preloaded_node_listen(struct preloaded_node *node, const struct session *session)
{
    if (!node->has_claimed) receive_all_notices(node, session);
    else if (child_take_notice(session->child)) receive_notice(node, session);
}

void preloaded_node_note_exit(struct preloaded_node *node, const struct session *session)
{
    receive_all_notices(node, session);

    /* a thread that blocks this signal dies before the library can name the call */
    if (child_has_died_of(session->child, SIGSYS))
        refuse(node, "makes a system call that bypasses virtual time");
}

/* tests/fuzz/control.c - sends random bytes in random chunks over a control connection. Each line
 * gets one reply, a JSON object with "ok", in order (CS1 of cluster/live/control/control_server.h).
 * Nothing else arrives unless the client has subscribed. In the first byte, bits 0-2 set how many
 * requests the peers answer after each chunk. The other bits are flags. NEVER_READS: the client
 * closes the connection without reading. CLOSES_FIRST: the supervisor closes the socket while
 * requests are open. */
#include "cluster/live/control/control_server.h"
#include "tests/fuzz/fake_cluster.h"
#include "tests/fuzz/fuzz.h"

#include <errno.h>
#include <jansson.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

enum { PIECES_MAX = 16, NEVER_READS = 8, CLOSES_FIRST = 16 };

struct session {
    struct supervisor *supervisor;
    struct control_server *control;
    int fd;
    bool never_reads;
    char *received; /* all replies that have arrived so far */
    size_t received_bytes, received_size;
};

static void receive_replies(struct session *session)
{
    while (!session->never_reads) {
        if (session->received_size - session->received_bytes < 4096) {
            session->received_size = 2 * session->received_size + 8192;
            session->received = realloc(session->received, session->received_size);
            CHECK(session->received != NULL);
        }
        ssize_t got = recv(session->fd, session->received + session->received_bytes,
                           session->received_size - session->received_bytes, MSG_DONTWAIT);
        if (got <= 0) return;
        session->received_bytes += (size_t)got;
    }
}

static void poll_once(struct session *session)
{
    struct pollfd fds[8];
    size_t count = control_server_fds(session->control, fds, COUNT(fds));
    if (poll(fds, (nfds_t)count, 0) < 0) { /* libFuzzer's timer may interrupt poll() */
        CHECK(errno == EINTR);
        return;
    }
    control_server_poll(session->control, fds, count);
    receive_replies(session);
}

/* Send all bytes, unless the other side closes the connection. */
static void send_bytes(struct session *session, const uint8_t *bytes, size_t length)
{
    while (length > 0) {
        ssize_t sent = send(session->fd, bytes, length, MSG_NOSIGNAL | MSG_DONTWAIT);
        if (sent < 0 && errno != EAGAIN) return;
        if (sent > 0) {
            bytes += sent;
            length -= (size_t)sent;
        }
        poll_once(session);
    }
}

/* Check that there is one reply per line, not counting subscription events. */
static void check_answers(const struct session *session, size_t lines)
{
    size_t answers = 0;
    const char *at = session->received, *end = at + session->received_bytes, *stop;
    for (; at < end; at = stop + 1) {
        stop = memchr(at, '\n', (size_t)(end - at));
        CHECK(stop != NULL); /* every reply ends with a newline */
        json_t *answer =
            json_loadb(at, (size_t)(stop - at), JSON_REJECT_DUPLICATES | JSON_ALLOW_NUL, NULL);
        CHECK(json_is_object(answer));
        json_t *ok = json_object_get(answer, "ok");
        if (ok != NULL) {
            CHECK(json_is_boolean(ok));
            CHECK(json_is_true(ok) || json_is_string(json_object_get(answer, "error")));
            answers++;
        } else {
            CHECK(json_is_string(json_object_get(answer, "event")));
        }
        json_decref(answer);
    }
    CHECK(answers == lines);
}

static size_t count_lines(const uint8_t *bytes, size_t length)
{
    size_t lines = 0;
    for (size_t i = 0; i < length; i++) lines += bytes[i] == '\n';
    return lines;
}

/* Derive the peers' replies from the input, because peers may send arbitrary bytes. */
static void answer_requests(struct session *session, uint32_t most, uint8_t flags)
{
    for (; most > 0 && fake_cluster_pending() > 0; most--) fake_cluster_reply(flags++);
    poll_once(session);
}

void fuzz_control(const uint8_t *bytes, size_t length)
{
    struct fuzz_input input = { bytes, length };
    struct session session = { .supervisor = fake_cluster_open() };
    uint8_t flags = input_byte(&input);
    size_t piece = MAX_OF(input.left / PIECES_MAX, (size_t)(flags & 7) + 1);
    CHECK(control_server_open(session.supervisor, "fake", &session.control) == ERR_OK);
    session.fd = fake_cluster_connect();
    poll_once(&session);
    session.never_reads = flags & NEVER_READS;
    if (session.never_reads)
        /* the client never reads the reply, so the connection will be reset when it is closed */
        send_bytes(&session, (const uint8_t *)"help\n", 5);
    for (size_t at = 0; at < input.left; at += piece) {
        struct trace_event event = { .kind = (uint16_t)(at % (TRACE_KIND_COUNT + 1)), .term = at };
        send_bytes(&session, input.at + at, MIN_OF(piece, input.left - at));
        control_server_send_event(session.control, &event);
        answer_requests(&session, flags & 7, input.at[at]);
    }
    if ((flags & (NEVER_READS | CLOSES_FIRST)) == 0) {
        while (fake_cluster_pending() > 0) answer_requests(&session, 1, flags);
        /* let the peers reply to the remaining requests */
        for (uint32_t id = 1; id <= FAKE_PEERS; id++)
            session.supervisor->cluster->children[id].incarnation = 1;
        poll_once(&session);
        while (fake_cluster_pending() > 0) answer_requests(&session, 1, flags);
        check_answers(&session, count_lines(input.at, input.left));
    }
    /* The supervisor also closes the control socket while requests are still open. */
    if (flags & CLOSES_FIRST) {
        control_server_close(session.control);
        close(session.fd);
    } else {
        close(session.fd);
        poll_once(&session); /* the client has disconnected, but its requests still get replies */
        while (fake_cluster_pending() > 0) fake_cluster_reply(flags);
        control_server_close(session.control);
    }
    free(session.received);
}

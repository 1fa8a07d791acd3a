/* tests/node/session_test.c - a client whose session has expired repeats a command only if no copy
 * of it can have been applied (CL8 of node/client/client.h). */
#include "node/client/client.h"
#include "tests/harness/group.h"

static struct frame sent;
static uint32_t sends;
static bool has_reply;

static void record_request(void *state, struct packet *packet)
{
    UNUSED(state);
    sent = packet->frame;
    sends++;
}

static bool reply_stale(void *state, struct packet *packet)
{
    UNUSED(state);
    if (!has_reply) return false;

    has_reply = false;
    *packet = (struct packet){ .frame = { .kind = MESSAGE_CLIENT_REPLY, .from = sent.to } };
    packet->frame.client.request = sent.client.request;
    packet->frame.client.status = REPLY_STALE;
    return true;
}

static void flush(void *state)
{
    UNUSED(state);
}

static uint64_t count_duplicates(void *state)
{
    UNUSED(state);
    return 0;
}

static uint64_t new_session(void *state)
{
    UNUSED(state);
    return 2;
}

static const struct row {
    const char *name;
    uint32_t copies;
    bool is_retried;
} rows[] = {
    { "a command is retried if its only copy was stale", 1, true },
    { "a command is not retried if an earlier copy is unanswered", 2, false },
};

static void stale_reply_is_handled(void **state)
{
    const struct row *row = *state;
    const struct client_config config = { .net = { NULL, record_request, reply_stale, flush },
                                          .self = 4,
                                          .peers = 3,
                                          .session = 1,
                                          .new_session = new_session,
                                          .count_duplicates = count_duplicates,
                                          .retry_ns = NS_PER_MS };
    const struct kv_command command = { .op = OPERATION_DEL,
                                        .key = (const uint8_t *)"a",
                                        .key_bytes = 1 };
    const struct client_request request = { .command = &command, .give_up_ns = NS_PER_S };
    struct client *client = client_open(&config);
    struct client_result result;
    uint64_t now_ns = 1;

    sends = 0;
    assert_true(client_submit(client, &request, now_ns));
    while (sends < row->copies) assert_false(client_poll(client, now_ns += NS_PER_MS, &result));

    has_reply = true;
    assert_int_equal(client_poll(client, now_ns, &result), !row->is_retried);
    if (!row->is_retried) assert_int_equal(result.status, RESULT_UNKNOWN);
    client_close(client);
}

int main(void)
{
    GROUP_ROWS(rows, name, stale_reply_is_handled);
    return group_run("sessions");
}

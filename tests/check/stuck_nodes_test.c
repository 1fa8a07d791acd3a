/* tests/check/stuck_nodes_test.c - peer 1 repeats an exchange with peer 3, while peer 2 is dead. */
#include "check/stall/stall.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

enum { ROUNDS = 12, VOTE = MESSAGE_VOTE_REQUEST, APPEND = MESSAGE_APPEND_REQUEST };

static struct row {
    const char *name;
    uint8_t request;
    enum { NOT_ASKED, SILENT, NO, YES, WINS } reply;
    int entries, index_step;
    enum stall_kind kind;
    uint32_t peer;
} rows[] = {
    { "heartbeats_are_healthy", APPEND, YES, 0, 0, STALL_NONE, 0 },
    { "new_entries_are_healthy", APPEND, YES, 1, 1, STALL_NONE, 0 },
    { "candidate_waits_for_dead_peer", VOTE, NOT_ASKED, 0, 0, STALL_SEQUENTIAL_VOTES, 1 },
    { "leader_waits_for_dead_peer", APPEND, NOT_ASKED, 0, 0, STALL_SEQUENTIAL_APPENDS, 1 },
    { "follower_does_not_answer", APPEND, SILENT, 0, 0, STALL_NO_REPLY, 3 },
    { "follower_rejects_one_append", APPEND, NO, 1, 0, STALL_SAME_REJECTION, 3 },
    { "leader_backs_up_slowly", APPEND, NO, 1, -1, STALL_SLOW_BACKUP, 3 },
    { "leader_ignores_acks", APPEND, YES, 1, 0, STALL_IGNORED_REPLY, 1 },
    { "candidate_ignores_votes", VOTE, YES, 0, 0, STALL_UNUSED_VOTES, 1 },
    { "winner_sends_no_appends", VOTE, WINS, 0, 0, STALL_SILENT_LEADER, 1 },
    { "winner_with_heartbeats_is_healthy", APPEND, WINS, 0, 0, STALL_NONE, 0 },
    { "votes_are_refused", VOTE, NO, 0, 0, STALL_REFUSED_VOTES, 1 },
};

static void exchange(struct exchanges *exchanges, const struct row *row, int round)
{
    struct message_event message = { .time_ns = round * NS_PER_S,
                                     .event = TRACE_SENT,
                                     .from = 1,
                                     .to = 2,
                                     .kind = row->request,
                                     .term = round,
                                     .count = (uint16_t)row->entries,
                                     .prev_index = 50 + round * row->index_step };
    exchanges_add(exchanges, &message);
    message.to = 3;
    if (row->reply != NOT_ASKED) exchanges_add(exchanges, &message);

    struct message_event reply = { .time_ns = message.time_ns,
                                   .event = TRACE_SENT,
                                   .from = 3,
                                   .to = 1,
                                   .term = round,
                                   .kind = row->request == VOTE ? MESSAGE_VOTE_REPLY
                                                                : MESSAGE_APPEND_REPLY,
                                   .granted = row->reply >= YES };
    if (row->reply >= NO) exchanges_add(exchanges, &reply);
    if (row->reply == WINS) exchanges_add_victory(exchanges, 1, message.term, message.time_ns);
}

static void row_holds(void **state)
{
    const struct row *row = *state;
    const peer_set both = peer_bit(1) | peer_bit(3), connected[] = { 0, both, 0, both };
    const peer_set cut[] = { 0, peer_bit(1), 0, peer_bit(3) };
    struct exchanges *exchanges = exchanges_new(3);
    for (int round = 1; round <= ROUNDS; round++) exchange(exchanges, row, round);

    struct stall stall = stall_find(exchanges, connected, ROUNDS * NS_PER_S);
    assert_int_equal(stall.kind, row->kind);
    assert_int_equal(stall.peer, row->peer);
    assert_int_equal(stall_find(exchanges, cut, ROUNDS * NS_PER_S).kind, STALL_NONE);
    assert_int_equal(stall_find(exchanges, connected, 60 * NS_PER_S).kind, STALL_SILENCE);
    free(exchanges);
}

int main(void)
{
    struct CMUnitTest tests[COUNT(rows)];
    for (size_t i = 0; i < COUNT(rows); i++)
        tests[i] = (struct CMUnitTest){ rows[i].name, row_holds, .initial_state = &rows[i] };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

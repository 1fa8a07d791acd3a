/* tests/replay/model/feed_test.c - how trace events are combined into the lines of the events
 * pane. */
#include <stdio.h>
#include <stdlib.h>

#include "base/events/operation_event.h"
#include "replay/model/model.h"
#include "replay/record/entry_texts.h"
#include "replay/record/recording.h"
#include "tests/harness/event_lines.h"
#include "tests/harness/group.h"
#include "tests/harness/viz/stories.h"

/* A trace event. For example, EVENT(2, VOTE_GRANTED, 1, 3, 4) means that after 2 ns, peer 1 votes
 * for peer 3 in term 4. Further arguments set other members. */
#define EVENT(time_, kind_, self_, other_, ...)                                                    \
    { .time_ns = time_, .kind = TRACE_##kind_, .self = self_, .other = other_, .term = __VA_ARGS__ }

/* Trace events, and the expected lines with peers, kind, count and range of indexes. */
static const struct line_row {
    const char *name;
    struct trace_event events[6]; /* terminated by an event with time 0 */
    const char *lines;
} line_rows[] = {
    { "the same event on several peers takes one line",
      { EVENT(1, VOTE_GRANTED, 1, 2, 4), EVENT(2, VOTE_GRANTED, 3, 2, 4) },
      "13 VOTE_GRANTED x2\n" },
    { "a peer's rejection stays below its vote",
      { EVENT(1, VOTE_REJECTED_VOTED, 5, 3, 4, .voted_for = 5), EVENT(2, VOTE_GRANTED, 2, 5, 4),
        EVENT(3, VOTE_REJECTED_VOTED, 2, 3, 4, .voted_for = 5) },
      "5 VOTE_REJECTED_VOTED x1\n2 VOTE_GRANTED x1\n2 VOTE_REJECTED_VOTED x1\n" },
    { "the same event much later starts a new line",
      { EVENT(1, VOTE_GRANTED, 1, 2, 4), EVENT(3 * NS_PER_S, VOTE_GRANTED, 3, 2, 4) },
      "1 VOTE_GRANTED x1\n3 VOTE_GRANTED x1\n" },
    { "a delayed vote stays below the win",
      { EVENT(1, VOTE_GRANTED, 1, 2, 4), EVENT(2, BECAME_LEADER, 2, 0, 4),
        EVENT(100 * NS_PER_MS, VOTE_GRANTED, 3, 2, 4) },
      "1 VOTE_GRANTED x1\n2 BECAME_LEADER x1\n3 VOTE_GRANTED x1\n" },
    { "lines are sorted by their newest event",
      { EVENT(1, APPENDED, 1, 2, 4, .first_index = 5, .last_index = 6),
        EVENT(2, COMMITTED, 2, 0, 4, .index = 6),
        EVENT(3, APPENDED, 1, 2, 4, .first_index = 7, .last_index = 7) },
      "2 COMMITTED x1 6..0\n1 APPENDED x2 5..7\n" },
    { "votes in different terms take two lines",
      { EVENT(1, VOTE_GRANTED, 1, 2, 4), EVENT(2, VOTE_GRANTED, 3, 2, 5) },
      "1 VOTE_GRANTED x1\n3 VOTE_GRANTED x1\n" },
    { "routine events are combined into a range of indexes",
      { EVENT(1, APPENDED, 1, 2, 4, .first_index = 5, .last_index = 6),
        EVENT(2, APPENDED, 1, 2, 4, .first_index = 7, .last_index = 9) },
      "1 APPENDED x2 5..9\n" },
    { "a range has only the entries that each of its peers has appended",
      { EVENT(1, APPENDED, 1, 2, 4, .first_index = 5, .last_index = 6),
        EVENT(2, APPENDED, 3, 2, 4, .first_index = 7, .last_index = 9) },
      "1 APPENDED x1 5..6\n3 APPENDED x1 7..9\n" },
    { "entries that are appended seconds apart take two lines",
      { EVENT(1, APPENDED, 1, 2, 4, .first_index = 5, .last_index = 5),
        EVENT(5 * NS_PER_S, APPENDED, 1, 2, 4, .first_index = 6, .last_index = 6) },
      "1 APPENDED x1 5..5\n1 APPENDED x1 6..6\n" },
    { "events after an election start new lines",
      { EVENT(1, COMMITTED, 1, 0, 4, .index = 5),
        EVENT(2, BECAME_LEADER, 3, 0, 5, .votes = 3, .voters = 5, .leader_last_index = 9),
        EVENT(3, COMMITTED, 1, 0, 4, .index = 6) },
      "1 COMMITTED x1 5..0\n3 BECAME_LEADER x1\n1 COMMITTED x1 6..0\n" },
    { "a peer's repeated events are combined, even with other events in between",
      { EVENT(1, APPEND_REJECTED_SHORT, 5, 2, 3, .prev_index = 9, .last_index = 4),
        EVENT(2, VOTE_GRANTED, 4, 2, 3),
        EVENT(3, APPEND_REJECTED_SHORT, 5, 2, 3, .prev_index = 8, .last_index = 4) },
      "4 VOTE_GRANTED x1\n5 APPEND_REJECTED_SHORT x2\n" },
    { "a single repair keeps its lines",
      { EVENT(1, APPEND_REJECTED_SHORT, 5, 2, 3, .prev_index = 9, .last_index = 4),
        EVENT(2, APPEND_REJECTED_SHORT, 5, 2, 3, .prev_index = 10, .last_index = 4),
        EVENT(3, BACKED_OFF, 2, 5, 3) },
      "5 APPEND_REJECTED_SHORT x2\n2 BACKED_OFF x1\n" },
    { "recurring repairs share a line",
      { EVENT(1, APPEND_REJECTED_SHORT, 5, 2, 3, .prev_index = 5, .last_index = 4),
        EVENT(2, BACKED_OFF, 2, 5, 3),
        EVENT(3, APPEND_REJECTED_SHORT, 5, 2, 3, .prev_index = 9, .last_index = 8),
        EVENT(4, APPEND_REJECTED_SHORT, 5, 2, 3, .prev_index = 12, .last_index = 11),
        EVENT(5, BACKED_OFF, 2, 5, 3) },
      "5 APPEND_REJECTED_SHORT x1, 3 repairs\n" },
    { "recurring repairs leave the repair of another peer",
      { EVENT(1, APPEND_REJECTED_SHORT, 5, 2, 3, .prev_index = 5, .last_index = 4),
        EVENT(2, APPEND_REJECTED_SHORT, 4, 2, 3, .prev_index = 5, .last_index = 4),
        EVENT(3, BACKED_OFF, 2, 4, 3),
        EVENT(4, APPEND_REJECTED_SHORT, 5, 2, 3, .prev_index = 9, .last_index = 8) },
      "4 APPEND_REJECTED_SHORT x1\n2 BACKED_OFF x1\n5 APPEND_REJECTED_SHORT x1, 2 repairs\n" },
    { "the first repair after a fault keeps its line",
      { EVENT(1, APPEND_REJECTED_SHORT, 5, 2, 3, .prev_index = 5, .last_index = 4),
        EVENT(2, KILLED, 0, 5, 0),
        EVENT(3, APPEND_REJECTED_SHORT, 5, 2, 3, .prev_index = 9, .last_index = 8) },
      "5 APPEND_REJECTED_SHORT x1\n0 KILLED x1\n5 APPEND_REJECTED_SHORT x1\n" },
    { "each term of a candidate has its own line",
      { EVENT(1, BECAME_CANDIDATE, 5, 0, 2, .waited_ns = 9),
        EVENT(2, BECAME_CANDIDATE, 5, 0, 3, .waited_ns = 8) },
      "5 BECAME_CANDIDATE x1\n5 BECAME_CANDIDATE x1\n" },
    { "a peer's vote does not replace its vote in an earlier term",
      { EVENT(1, VOTE_GRANTED, 4, 2, 3), EVENT(2, VOTE_GRANTED, 4, 2, 4),
        EVENT(3, VOTE_GRANTED, 1, 2, 4) },
      "4 VOTE_GRANTED x1\n14 VOTE_GRANTED x2\n" },
    { "a peer that rejects several candidates has one line",
      { EVENT(1, VOTE_REJECTED_VOTED, 3, 1, 4, .voted_for = 3),
        EVENT(2, STEPPED_DOWN, 1, 5, 4, .old_term = 3),
        EVENT(3, VOTE_REJECTED_VOTED, 3, 2, 4, .voted_for = 3),
        EVENT(4, VOTE_REJECTED_VOTED, 5, 2, 4, .voted_for = 3) },
      "1 STEPPED_DOWN x1\n3 VOTE_REJECTED_VOTED x2\n5 VOTE_REJECTED_VOTED x1\n" },
    { "a vote that arrives after the election is not shown",
      { EVENT(1, VOTE_COUNTED, 2, 1, 4, .votes = 2, .votes_needed = 2),
        EVENT(2, VOTE_LATE, 2, 3, 4) },
      "2 VOTE_COUNTED x1\n" },
    { "a second kill has its own line",
      { EVENT(1, KILLED, 0, 3, 0), EVENT(2, KILLED, 0, 3, 0) },
      "0 KILLED x1\n0 KILLED x1\n" },
    { "an event that is read late is sorted by its time",
      { EVENT(5, BECAME_LEADER, 3, 0, 5, .votes = 3, .voters = 5, .leader_last_index = 9),
        EVENT(4, KILLED, 0, 1, 0) },
      "0 KILLED x1\n3 BECAME_LEADER x1\n" },
    { "a vote stays above the event that it caused, even if another peer votes later",
      { EVENT(1, VOTE_GRANTED, 1, 2, 4),
        EVENT(2, VOTE_COUNTED, 2, 1, 4, .votes = 2, .votes_needed = 3),
        EVENT(3, VOTE_GRANTED, 3, 2, 4) },
      "13 VOTE_GRANTED x2\n2 VOTE_COUNTED x1\n" },
    { "messages from several peers that are lost on cut links take one line",
      { EVENT(1, DROPPED_CUT, 2, 4, 1), EVENT(1, DROPPED_CUT, 3, 4, 1),
        EVENT(NS_PER_S, DROPPED_CUT, 2, 4, 1) },
      "23 DROPPED_CUT x3\n" },
    { "a killed peer's death is shown only once",
      { EVENT(1, KILLED, 0, 3, 0), EVENT(2, DIED, 0, 3, 0, .signal_number = 9, .by_command = 1) },
      "0 KILLED x1\n" },
    { "a later death of the same peer has its own line",
      { EVENT(1, KILLED, 0, 3, 0), EVENT(2, DIED, 0, 3, 0, .signal_number = 9, .by_command = 1),
        EVENT(3, RESTARTED, 0, 3, 0, .pid = 77), EVENT(4, DIED, 0, 3, 0, .signal_number = 9) },
      "0 KILLED x1\n0 RESTARTED x1\n0 DIED x1\n" },
    { "a write that comes much later gets its own line",
      { EVENT(1, PROPOSED, 2, 0, 1, .first_index = 2, .last_index = 2),
        EVENT(2, PROPOSED, 2, 0, 1, .first_index = 3, .last_index = 3),
        EVENT(NS_PER_S, PROPOSED, 2, 0, 1, .first_index = 4, .last_index = 4) },
      "2 PROPOSED x2 2..3\n2 PROPOSED x1 4..4\n" },
    { "writes from different steps get separate lines",
      { EVENT(1, PROPOSED, 2, 0, 1, .first_index = 2, .last_index = 2),
        EVENT(2, PLAN_STEP, 0, 0, 7),
        EVENT(3, PROPOSED, 2, 0, 1, .first_index = 3, .last_index = 3) },
      "2 PROPOSED x1 2..2\n0 PLAN_STEP x1\n2 PROPOSED x1 3..3\n" },
    { "a line names only the peers that have applied its last entry",
      { EVENT(1, APPLIED, 1, 0, 4, .applied_index = 279),
        EVENT(2, APPLIED, 2, 0, 4, .applied_index = 278),
        EVENT(3, APPLIED, 3, 0, 4, .applied_index = 279) },
      "13 APPLIED x3 279..0\n" },
    { "entries are applied after their commit is known",
      { EVENT(1, APPLIED, 1, 0, 4, .applied_index = 4),
        EVENT(2, COMMIT_LEARNED, 2, 0, 4, .index = 4),
        EVENT(2, APPLIED, 2, 0, 4, .applied_index = 4) },
      "2 COMMIT_LEARNED x1 4..0\n12 APPLIED x2 4..0\n" },
    { "an invalid peer is ignored", { EVENT(1, KILLED, 200, 1, 0) }, "" },
};

static void events_are_combined(void **state)
{
    const struct line_row *row = *state;
    struct feed *feed = calloc(1, sizeof(*feed));
    char *text = NULL;
    size_t size;
    FILE *file = open_memstream(&text, &size);
    for (const struct trace_event *event = row->events; event->time_ns != 0; event++)
        feed_add(feed, event);
    for (uint32_t i = 0; i < feed->count; i++) {
        const struct feed_line *line = &feed->lines[i];
        for (uint32_t id = 0; id < 10; id++)
            if (peer_in(line->peers, id)) fprintf(file, "%u", id);
        fprintf(file, " %s x%u", trace_kind_name(line->event.kind), (unsigned)line->count);
        if (trace_is_routine(line->event.kind))
            fprintf(file, " %u..%u", (unsigned)line->event.first_index,
                    (unsigned)line->event.last_index);
        if (line->repairs > 0) fprintf(file, ", %u repairs", line->repairs);
        fputc('\n', file);
    }
    fclose(file);
    assert_string_equal(text, row->lines);
    free(text);
    free(feed);
}

static void repeated_events_do_not_push_out_a_fault(void **state)
{
    UNUSED(state);
    static const uint16_t kinds[] = { TRACE_COMMITTED, TRACE_BECAME_CANDIDATE };
    for (size_t i = 0; i < COUNT(kinds); i++) {
        struct feed *feed = calloc(1, sizeof(*feed));
        struct trace_event event = EVENT(0, KILLED, 0, 1, 0);
        feed_add(feed, &event);
        event = (struct trace_event){ .kind = kinds[i], .self = 1 };
        /* each term starts a new line */
        for (event.term = 1; event.term < 3 * FEED_LINES; event.term++) {
            event.time_ns = event.term * NS_PER_S;
            feed_add(feed, &event);
        }
        assert_int_equal(feed->lines[0].event.kind, TRACE_KILLED);
        assert_int_equal(feed->lines[feed->count - 1].event.term, 3 * FEED_LINES - 1);
        free(feed);
    }
}

static void feed_drops_the_oldest_events(void **state)
{
    UNUSED(state);
    struct feed *feed = calloc(1, sizeof(*feed));
    for (uint64_t i = 0; i < 3 * FEED_LINES; i++) {
        struct trace_event one = EVENT(i, KILLED, 0, 1, 0);
        feed_add(feed, &one);
        assert_true(feed->count <= FEED_LINES);
    }
    assert_int_equal(feed->lines[feed->count - 1].event.time_ns, 3 * FEED_LINES - 1);
    free(feed);
}

/* Peer 2 wins the votes of peers 3 and 5 and defeats peers 1 and 4. Its events can arrive before or
 * after those of the losers. */
static void vote_with_a_winner_is_not_split(void **state)
{
    UNUSED(state);
    static const struct trace_event
        won[] = { EVENT(2, BECAME_CANDIDATE, 2, 0, 1), EVENT(3, VOTE_COUNTED, 2, 2, 1),
                  EVENT(4, VOTE_COUNTED, 2, 3, 1), EVENT(5, VOTE_COUNTED, 2, 5, 1),
                  EVENT(6, BECAME_LEADER, 2, 0, 1) },
        lost[] = {
            EVENT(2, BECAME_CANDIDATE, 1, 0, 1),        EVENT(2, BECAME_CANDIDATE, 4, 0, 1),
            EVENT(7, VOTE_REJECTION_RECEIVED, 1, 2, 1), EVENT(7, VOTE_REJECTION_RECEIVED, 1, 3, 1),
            EVENT(7, VOTE_REJECTION_RECEIVED, 1, 5, 1), EVENT(7, VOTE_REJECTION_RECEIVED, 4, 2, 1),
            EVENT(7, VOTE_REJECTION_RECEIVED, 4, 3, 1), EVENT(7, VOTE_REJECTION_RECEIVED, 4, 5, 1),
        };
    for (int winner_first = 0; winner_first < 2; winner_first++) {
        struct recording_header head = { .slots = 5, .name = "votes" };
        struct recording *recording = recording_new(&head, 0, 0);
        struct model *live = model_new(&head);
        struct trace_event events[5 + COUNT(won) + COUNT(lost)];
        size_t count = 0;
        for (uint8_t id = 1; id <= 5; id++)
            events[count++] = (struct trace_event)EVENT(1, STARTED, id, 0, 0);
        for (size_t i = 0; i < COUNT(won) && winner_first; i++) events[count++] = won[i];
        for (size_t i = 0; i < COUNT(lost); i++) events[count++] = lost[i];
        for (size_t i = 0; i < COUNT(won) && !winner_first; i++) events[count++] = won[i];
        for (size_t i = 0; i < count; i++) {
            recording_add(recording, &events[i], 0);
            model_event(live, &events[i], recording_end_state(recording), i);
        }
        for (uint32_t i = 0; i < live->feed.count; i++)
            assert_false(live->feed.lines[i].is_split_vote);
        model_free(live);
        recording_free(recording);
    }
}

/* A commit event has only the last index of a batch of entries. */
static void commit_ranges_have_no_gaps(void **state)
{
    UNUSED(state);
    struct replay replay = replay_open(record_faults(
        "load put 500/s\nat 1s pause 3\nat 1.5s resume 3\nat 2s kill leader\nwait 2s\n"));
    struct feed *feed = &replay.model->feed;
    struct trace_event event;
    uint64_t last = 0, ranges = 0;
    for (uint64_t at = 0; recording_event(replay.recording, at, &event); at++)
        if (!trace_is_message(event.kind)) feed_add(feed, &event);
    for (const struct feed_line *line = feed->lines; line < feed->lines + feed->count; line++) {
        if (line->event.kind != TRACE_COMMITTED) continue;
        if (ranges++ > 0) assert_int_equal(line->first_index, last + 1);
        last = line->event.index;
    }
    assert_true(ranges > 2);
    replay_close(&replay);
}

static void faults_are_described_as_typed(void **state)
{
    static const char faults[] = "power-cut 4\nkill 3\nslow-disk 1s on 5\nskew +20% on 2\n";
    UNUSED(state);
    char plan[128];
    snprintf(plan, sizeof(plan), "at 1s %swait 1s\n", faults);
    struct recording *recording = record_faults(plan);
    struct trace_event event;
    char text[512];
    struct out out = { text, sizeof(text), 0 };
    for (uint64_t at = 0; recording_event(recording, at, &event); at++) {
        if (!recording_stop_matches(FIND_FAULT, &event)) continue;
        feed_describe(&out, &event, peer_bit(0));
        out_add(&out, "\n");
    }
    assert_phrases(text, (const char *[]){ faults, NULL });
    recording_free(recording);
}

static void plan_command_and_its_effect_take_one_line(void **state)
{
    UNUSED(state);
    static const struct {
        const char *line;
        uint16_t kind;
        uint32_t lines; /* after this event */
    } rows[] = { { "isolate 3", TRACE_PLAN_STEP, 1 },
                 { "isolate 3", TRACE_LINKS_CHANGED, 1 },
                 { "isolate 3 4", TRACE_LINKS_CHANGED, 2 },
                 { "kill 3", TRACE_PLAN_STEP, 3 },
                 { NULL, TRACE_KILLED, 3 },
                 { NULL, TRACE_PAUSED, 4 } };
    struct feed *feed = calloc(1, sizeof(*feed));

    for (size_t i = 0; i < COUNT(rows); i++) {
        struct trace_event event = { .time_ns = i + 1, .kind = rows[i].kind };
        if (rows[i].line != NULL) event_set_line(&event, rows[i].line);
        else event.other = 3;

        feed_add(feed, &event);
        assert_int_equal(feed->count, rows[i].lines);
    }
    free(feed);
}

static void load_is_known_by_its_sender_and_not_by_its_keys(void **state)
{
    UNUSED(state);
    struct recording *recording = record_faults("put k1 \"c1-1;\"\nload put 20/s\nwait 1s\n");
    struct trace_event event;
    uint32_t calls = 0, proposals = 0;

    for (uint64_t at = 0; recording_event(recording, at, &event); at++) {
        if (event.kind == TRACE_CALLED)
            assert_int_equal(operation_event_decode(&event).is_load, calls++ > 0);
        if (event.kind != TRACE_PROPOSED) continue;

        const struct preview_entry *entry =
            entries_find(recording_texts(recording), event.self, event.last_index, event.term);
        assert_int_equal(entry->is_load, proposals++ > 0);
    }
    assert_true(proposals > 1);
    recording_free(recording);
}

int main(void)
{
    GROUP_TEST(plan_command_and_its_effect_take_one_line);
    GROUP_TEST(load_is_known_by_its_sender_and_not_by_its_keys);
    GROUP_ROWS(line_rows, name, events_are_combined);
    GROUP_TEST(feed_drops_the_oldest_events);
    GROUP_TEST(repeated_events_do_not_push_out_a_fault);
    GROUP_TEST(vote_with_a_winner_is_not_split);
    GROUP_TEST(commit_ranges_have_no_gaps);
    GROUP_TEST(faults_are_described_as_typed);
    return group_run("feed");
}

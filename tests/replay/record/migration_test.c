/* tests/replay/record/migration_test.c - the parts of old recordings that no sample has. The
 * numbers here are those of the old versions' headers. */
#include "base/events/step_event.h"
#include "replay/migration/old_commands.h"
#include "replay/migration/old_events.h"
#include "tests/harness/group.h"

#include <stdlib.h>
#include <string.h>

static const struct line {
    const char *name, *old;
    const char *expected; /* NULL if it stays */
} lines[] = {
    { "term", "expect term 3 on 1 2\n", "expect term = 3 on 1 2\n" },
    { "commit after a time", "at 2s wait commit 10 on all within 1s\n",
      "at 2s wait commit > 9 on all within 1s\n" },
    { "snapshots in a loop", "\n\n    wait snapshots 1", "\n\n    wait snapshots > 0" },
    { "rpcs", "expect rpcs < 61 for 1s\nexpect rpcs < 2\n",
      "expect requests < 61 for 1s\nexpect requests < 2\n" },
    { "forms without peers stay", "expect term 3\nexpect commit 3 within 1s\n", NULL },
    { "new forms stay", "expect term = 3 on 1\nexpect commit > 3 on 1\nexpect snapshots > 1\n",
      NULL },
    { "other statements stay", "say \"expect snapshots 1\"\nput term 3 on 1\n", NULL },
    { "invalid lines stay", "expect snapshots\nexpect \"snapshots\nat\nwait commit 0 on 1", NULL },
};

static void line_gets_todays_spelling(void **state)
{
    const struct line *line = *state;
    char *text = old_commands_respell(line->old);
    assert_string_equal(text, line->expected != NULL ? line->expected : line->old);
    free(text);
}

static const struct conversion {
    const char *name;
    enum old_format format;
    struct trace_event old, expected;
} conversions[] = {
    { "data race of 1.6",
      FORMAT_10,
      { .kind = 70, .failure = 42 },
      { .kind = TRACE_UNSAFE, .failure = FAILURE_DATA_RACE } },
    { "last rule of 1.6",
      FORMAT_10,
      { .kind = 70, .failure = 44 },
      { .kind = TRACE_UNSAFE, .failure = FAILURE_TRUNCATION } },
    { "crash of 1.6",
      FORMAT_10,
      { .kind = 70, .failure = 13 },
      { .kind = TRACE_UNSAFE, .failure = FAILURE_CRASH } },
    { "illegal state of 1.6",
      FORMAT_10,
      { .kind = 87, .extra = 140 },
      { .kind = TRACE_ILLEGAL_STATE, .extra = VIOLATION_NEXT_NOT_ABOVE_MATCH } },
    { "illegal state of 2.0",
      FORMAT_11,
      { .kind = 88, .extra = 141 },
      { .kind = TRACE_ILLEGAL_STATE, .extra = VIOLATION_NEXT_NOT_ABOVE_MATCH } },
    { "traffic of 2.0",
      FORMAT_11,
      { .kind = 90, .index = 500, .last_index = 3 },
      { .kind = TRACE_TRAFFIC, .messages = 500, .new_messages = 3 } },
    { "lab's last kind of note in 2.0",
      FORMAT_11,
      { .kind = 99, .extra = 12 },
      { .kind = TRACE_NOTED, .extra = CHANGED_SENT_SNAPSHOT } },
};

static void event_keeps_its_meaning(void **state)
{
    const struct conversion *conversion = *state;
    struct trace_event event = conversion->old;
    old_events_update(conversion->format, &(struct old_quotes){ 0 }, &event);
    assert_memory_equal(&event, &conversion->expected, sizeof(event));
}

static void long_quote_of_2_0_is_continued(void **state)
{
    UNUSED(state);
    static const struct {
        uint8_t peer;
        const char *text;
        enum quote_kind expected;
    } pieces[] = {
        { 1, "after `write journal` and before", QUOTE_KILL },
        { 2, "after `open journal`", QUOTE_KILL },
        { 1, " `fsync journal`", QUOTE_MORE },
        { 1, "after `open journal`", QUOTE_KILL },
    };

    struct old_quotes quotes = { 0 };
    for (size_t i = 0; i < COUNT(pieces); i++) {
        struct trace_event event = { .kind = 100, .self = pieces[i].peer, .extra = 5 };
        trace_event_set_characters(&event, pieces[i].text);
        old_events_update(FORMAT_11, &quotes, &event);

        assert_int_equal(event.kind, TRACE_QUOTED);
        assert_int_equal(event.extra, pieces[i].expected);
    }
}

static void bypassed_clock_of_1_6_stays_bypassed(void **state)
{
    UNUSED(state);
    struct violation violation = { .clock.state = 4 };
    old_events_update_violation(FORMAT_10, &violation);
    assert_int_equal(violation.clock.state, CLOCK_BYPASSED);
}

int main(void)
{
    GROUP_ROWS(lines, name, line_gets_todays_spelling);
    GROUP_ROWS(conversions, name, event_keeps_its_meaning);
    GROUP_TEST(long_quote_of_2_0_is_continued);
    GROUP_TEST(bypassed_clock_of_1_6_stays_bypassed);
    return group_run("migration");
}

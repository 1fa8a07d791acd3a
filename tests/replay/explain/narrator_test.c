/* tests/replay/explain/narrator_test.c - the tables of texts, and fitting text with spans. */
#include "base/results/violation.h"
#include "base/words/trace_text.h"
#include "base/words/violation_text.h"
#include "check/stall/finding.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/wording.h"

#include <string.h>

static const struct fit_row {
    const char *name;
    int width;
    const char *text;
} fit_rows[] = {
    { "everything fits exactly", 27, "long verb: a reason, remark" },
    { "a remark is omitted first", 26, "long verb: a reason" },
    { "a short form makes room for the reason", 18, "verb: a reason" },
    { "without the reason, the long form returns", 13, "long verb" },
    { "required text is never omitted", -1, "verb" },
};

static void details_are_kept_by_rank(void **state)
{
    const struct fit_row *row = *state;
    struct spans spans = { 0 };
    char text[64];
    spans_either(&spans, SPAN_LONG, "long verb", "verb");
    spans_add(&spans, SPAN_WHY, ": a reason");
    spans_add(&spans, SPAN_MORE, ", remark");

    assert_string_equal(spans_text(&spans, spans_fit(&spans, row->width), text, sizeof(text)),
                        row->text);
}

static void too_much_text_is_cut_off(void **state)
{
    UNUSED(state);
    struct spans spans = { 0 };
    for (int i = 0; i < SPANS_BYTES; i++) spans_add(&spans, SPAN_ALWAYS, "word ");
    assert_int_equal(spans_width(&spans, SPAN_ALL), SPANS_BYTES - 1);
}

static void assert_has_text(const struct narration *narration)
{
    struct spans spans = { 0 };
    narrate(&spans, narration);

    assert_true(spans_width(&spans, 0) > 0);
    assert_null(strpbrk(spans.text, "{}[|]*"));
}

/* A missing text, an unknown name, an unbalanced bracket or a third level of choices fails a CHECK.
 * Each bit of `set` turns one member on, so that the events reach both sides of the choices. */
static void every_kind_has_a_text_in_every_voice(void **state)
{
    UNUSED(state);
    for (unsigned kind = 0; kind <= TRACE_KIND_COUNT; kind++)
        for (unsigned set = 0; set < 1 << 7; set++)
            for (enum voice voice = 0; voice <= VOICE_STORY; voice++) {
                uint8_t n[7];
                for (size_t i = 0; i < COUNT(n); i++) n[i] = (set >> i & 1) != 0 ? 3 : 0;

                struct trace_event event = { 0,   (uint16_t)kind, 3,        n[0],     n[1],
                                             'x', { n[2] },       { n[3] }, { n[4] }, { n[5] } };
                assert_has_text(&(struct narration){ &event, voice, false, n[6], n[6], n[6], n[6],
                                                     n[6], n[6] > 0 ? "x" : NULL, NULL });
            }
}

static void every_violation_has_a_text(void **state)
{
    UNUSED(state);
    for (unsigned reason = VIOLATION_NONE + 1; reason < VIOLATION_REASON_COUNT; reason++) {
        struct violation violation = { .reason = reason, .headline = "x", .detail = "y" };
        struct violation_text sentence = violation_describe(&violation);
        assert_string_not_equal(sentence.text, "");
        assert_null(strpbrk(sentence.text, "{}[|]*"));
    }
}

static void every_finding_has_a_text_for_one_peer_and_for_two(void **state)
{
    UNUSED(state);
    for (enum finding_kind kind = 0; kind < FINDING_NONE; kind++)
        for (uint32_t count = 1; count <= 2; count++) {
            char text[SPANS_BYTES] = "";
            struct finding finding = { .kind = kind, .peers = peers_up_to(count) };
            finding_add_predicate(&(struct out){ text, sizeof(text), 0 }, &finding, true);
            assert_string_not_equal(text, "");
            assert_null(strpbrk(text, "{}[|]*"));
        }
}

static void first_form_that_fits_is_shown(void **state)
{
    UNUSED(state);
    struct spans spans = { 0 };
    char text[16];
    out_add(spans_next_form(&spans), "10-20ms");
    out_add(spans_next_form(&spans), "slow");

    assert_string_equal(spans_text(&spans, spans_fit(&spans, 11), text, sizeof(text)), "10-20ms");
    assert_string_equal(spans_text(&spans, spans_fit(&spans, 6), text, sizeof(text)), "slow");
    assert_string_equal(spans_text(&spans, spans_fit(&spans, 3), text, sizeof(text)), "");
}

static void pattern_matches_only_its_row_and_its_values(void **state)
{
    UNUSED(state);
    char text[128];
    trace_event_text(&(struct trace_event){ .kind = TRACE_TERM_SEEN, .term = 3 }, text,
                     sizeof(text));
    assert_non_null(find_worded(text, "<<TERM_SEEN term=3>>"));
    assert_null(find_worded(text, "<<TERM_SEEN term=4>>"));
    assert_null(find_worded(text, "<<TERM_SEEN other=2 why>>"));
    assert_null(find_worded(text, "<<BECAME_FOLLOWER>>"));

    struct violation_text sentence = violation_describe(&VIOLATION(TWO_LEADERS, .peer = 1));
    assert_non_null(find_worded(sentence.text, "<<TWO_LEADERS peer=1>>"));
    assert_null(find_worded(sentence.text, "<<TWO_LEADERS other=1>>"));
    assert_null(find_worded(sentence.text, "<<TWO_WINNERS>>"));
}

static void ignored_snapshot_has_a_reason(void **state)
{
    UNUSED(state);
    static const char plan[] = "cluster 3\ntimeout 1\nwait leader 1\ndup 100% on 1 > 3\n"
                               "delay 1ms..90ms on 1 > 3\nrepeat 10\nkill 3\nput a 1\nsnapshot 1\n"
                               "wait 1s\nrestart 3\nwait 1s\nend\n";
    const char *log = RUN("sim", "--log", "-", sandbox_file("a.plan", plan)).out;
    assert_non_null(find_worded(log, "<<SNAPSHOT_IGNORED>><<ALREADY_COMMITTED why>>"));
}

int main(void)
{
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(ignored_snapshot_has_a_reason));
    GROUP_TEST(first_form_that_fits_is_shown);
    GROUP_TEST(pattern_matches_only_its_row_and_its_values);
    GROUP_ROWS(fit_rows, name, details_are_kept_by_rank);
    GROUP_TEST(too_much_text_is_cut_off);
    GROUP_TEST(every_kind_has_a_text_in_every_voice);
    GROUP_TEST(every_violation_has_a_text);
    GROUP_TEST(every_finding_has_a_text_for_one_peer_and_for_two);
    return group_run("narrator");
}

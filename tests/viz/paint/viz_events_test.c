/* tests/viz/paint/viz_events_test.c - the events pane shows a summary, and lists details on
 * request. */
#include <stdlib.h>
#include <string.h>

#include "base/words/trace_words.h"
#include "tests/harness/group.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"

#include "replay/model/entries.h"
#include "tests/harness/event_lines.h"
#include "tests/harness/wording.h"
#include "viz/paint/sentence.h"

/* Peer 1 is killed, and peer 2 wins the election. Then peer 1 is restarted. */
static struct model *scene_story(void)
{
    static const struct {
        uint64_t ms;
        struct trace_event event;
    } events[] = {
        { 1000, { .kind = TRACE_KILLED, .other = 1 } },
        { 1200, { .kind = TRACE_TERM_SEEN, .self = 3, .other = 2, .term = 2, .old_term = 1 } },
        { 1201, { .kind = TRACE_VOTE_GRANTED, .self = 3, .other = 2, .term = 2 } },
        { 1202, { .kind = TRACE_VOTE_GRANTED, .self = 5, .other = 2, .term = 2 } },
        { 1210, { .kind = TRACE_BECAME_LEADER, .self = 2, .term = 2 } },
        { 1220, { .kind = TRACE_COMMIT_LEARNED, .self = 3, .term = 2, .index = 4 } },
        { 9000, { .kind = TRACE_RESTARTED, .other = 1 } },
        { 9100, { .kind = TRACE_DROPPED_CUT, .self = 3, .other = 4 } },
    };
    struct model *model = scene_steady();
    model->feed.count = 0;
    for (size_t i = 0; i < COUNT(events); i++) {
        struct trace_event event = events[i].event;
        event.time_ns = events[i].ms * NS_PER_MS;
        feed_add(&model->feed, &event);
    }
    return model;
}

/* Return the events pane at a size of 56x16. The caller frees it. */
static char *pane_text(const struct model *model, const struct view *view)
{
    char *text;
    size_t size;
    FILE *file = open_memstream(&text, &size);
    struct area area = {
        .window = newpad(16, 56), .theme = &view->theme, .rows = 16, .columns = 56
    };
    paint_events(&area, model, view);
    frame_write(area.window, file);
    fclose(file);
    delwin(area.window);
    return text;
}

static void assert_pane(const struct model *model, const struct view *view, const char *shown)
{
    char *text = pane_text(model, view);
    if (find_worded(text, shown) == NULL) fail_msg("no '%s' in\n%s", shown, text);
    free(text);
}

static void side_pane_shows_paragraphs_without_details(void **state)
{
    UNUSED(state);
    struct model *model = scene_story();
    struct view *view = new_view(model, true);
    view->pane = PANE_CLUSTER;
    assert_pane(model, view,
                "  1.000  action: kill 1: 4 of 5 left\n"
                "  1.201  peers 3,5 <<VOTE_GRANTED many other=2 term=2>>\n"
                "  1.210  peer 2 <<BECAME_LEADER term=2>>\n"
                "\n"
                "  9.000  action: restart 1\n"
                "\n\n");
    model->cluster.page.holding = 1; /* in step mode, the newest event is always shown */
    assert_pane(model, view,
                "restart 1\n  9.100  peer 3 <<DROPPED_CUT messages='a message' other=4>>");
    free(view);
    free(model);
}

static void forced_timeout_begins_a_paragraph(void **state)
{
    UNUSED(state);
    struct model *model = scene_story();
    struct view *view = new_view(model, true);
    feed_add(&model->feed, &(struct trace_event){
                               .kind = TRACE_TIMEOUT_FORCED, .self = 4, .time_ns = 5 * NS_PER_S });
    assert_pane(model, view, "\n\n  5.000  peer 4 <<TIMEOUT_FORCED is=is why=0>>\n");
    free(view);
    free(model);
}

static void key_f_opens_the_details(void **state)
{
    UNUSED(state);
    struct model *model = scene_story();
    struct view *view = new_view(model, true);
    view->pane = PANE_CLUSTER;
    type_keys(view, model, "f");
    assert_false(view->message_is_error);
    assert_pane(model, view, "  1.200  peer 3 <<TERM_SEEN old_term=1 term=2>>");
    assert_pane(model, view, "  1.220  peer 3 <<COMMIT_LEARNED index=4>>");
    type_keys(view, model, "f");
    assert_true(view->hide_routine);
    free(view);
    free(model);
}

static void side_pane_leaves_out_the_rejections_of_a_split_vote(void **state)
{
    UNUSED(state);
    struct model *model = scene_story();
    struct view *view = new_view(model, true);
    struct trace_event event = { .time_ns = 10 * NS_PER_S,
                                 .kind = TRACE_VOTE_REJECTED_VOTED,
                                 .self = 3,
                                 .other = 4,
                                 .term = 3,
                                 .voted_for = 3 };
    view->pane = PANE_CLUSTER;
    feed_add(&model->feed, &event);
    assert_pane(model, view, "peer 3 <<VOTE_REJECTED_VOTED others=4 voted_for=3>>\n");
    event.kind = TRACE_VOTE_REJECTION_RECEIVED;
    feed_add_split_vote(&model->feed, &event, peer_bit(3) | peer_bit(4));
    assert_pane(model, view, "restart 1\n 10.000  peers 3,4 split the vote");
    view->pane = PANE_EVENTS;
    assert_pane(model, view, "peer 3 <<VOTE_REJECTED_VOTED>>");
    free(view);
    free(model);
}

static const char *key_words(enum trace_kind kind)
{
    static char words[64];
    assert_int_equal(sscanf(strchr(trace_words(kind, VOICE_SCREEN), '*'), "*%63[^*]", words), 1);

    char *to = words;
    for (const char *at = words; *at != '\0'; at++)
        if (*at != '{' && *at != '}') *to++ = *at; /* {s} becomes s */
    *to = '\0';
    return words;
}

static void only_the_key_word_has_a_color(void **state)
{
    const char *line = worded("         peer 2 <<BECAME_LEADER term=2>>");
    UNUSED(state);
    struct model *model = scene_story();
    struct view *view = new_view(model, true);
    view->theme.scheme = VIZ_256;
    struct area area = {
        .window = newpad(16, 56), .theme = &view->theme, .rows = 16, .columns = 56
    };
    paint_events(&area, model, view);
    int word = (int)(strstr(line, key_words(TRACE_BECAME_LEADER)) - line);
    for (int x = (int)strspn(line, " "); line[x] != '\0'; x++) {
        chtype cell = mvwinch(area.window, 2, x);
        enum ink ink = x >= word && x < word + (int)strlen(key_words(TRACE_BECAME_LEADER))
                           ? INK_GOOD
                           : INK_PLAIN;
        assert_int_equal(cell & (A_CHARTEXT | A_BOLD), line[x]);
        assert_int_equal(PAIR_NUMBER(cell), ink_pair(&view->theme, ink));
    }
    delwin(area.window);
    free(view);
    free(model);
}

static void both_words_of_a_step_down_have_a_color(void **state)
{
    UNUSED(state);
    struct feed_line line = { .event = { .kind = TRACE_STEPPED_DOWN, .other = 2, .term = 2 } };
    struct model *model = scene_story();
    struct sentence sentence;
    sentence_make(&sentence, &line, model, (struct sentence_form){ 0 });
    struct view *view = new_view(model, true);
    view->theme.scheme = VIZ_256;
    struct area area = { .window = newpad(1, 56), .theme = &view->theme, .rows = 1, .columns = 56 };
    put_sentence(&area, 0, 0, &sentence, sentence.text, (int)strlen(sentence.text));
    for (int x = 0; sentence.text[x] != '\0'; x++)
        assert_int_equal(PAIR_NUMBER(mvwinch(area.window, 0, x)),
                         ink_pair(&view->theme, x < (int)strlen(key_words(TRACE_STEPPED_DOWN))
                                                    ? INK_WARN
                                                    : INK_PLAIN));
    delwin(area.window);
    free(view);
    free(model);
}

static void times_have_no_leading_zeros(void **state)
{
    char text[32];
    UNUSED(state);
    assert_string_equal(text_brief_time(27 * NS_PER_MS, text), "0.027");
    assert_string_equal(text_brief_time(60 * NS_PER_S, text), "1:00.000");
}

static void summary_of_a_load_ignores_old_commits(void **state)
{
    UNUSED(state);
    struct model *model = scene_story();
    struct view *view = new_view(model, true);
    struct trace_event event = { 10 * NS_PER_S, TRACE_COMMIT_LEARNED, 3, .term = 2, .index = 6 };
    feed_add(&model->feed, &event);
    event = (struct trace_event){ 20 * NS_PER_S, TRACE_COMMITTED, 2, .term = 2, .index = 2800 };
    for (; event.index <= 2935; event.index++) feed_add(&model->feed, &event);
    char *text = pane_text(model, view);
    assert_non_null(find_worded(text, "peer 2 <<COMMITTED index=2935>>\n"));
    free(text);
    free(view);
    free(model);
}

static void merged_lines_have_a_range(void **state)
{
    UNUSED(state);
    struct model *model = scene_story();
    struct view *view = new_view(model, true);
    struct trace_event event = { 20 * NS_PER_S, TRACE_COMMITTED, 2, .term = 2, .index = 206 };
    for (; event.index <= 511; event.index++, event.time_ns += 20 * NS_PER_MS)
        feed_add(&model->feed, &event);
    feed_add(&model->feed, &(struct trace_event){ event.time_ns, TRACE_COMMIT_LEARNED, 4, .term = 2,
                                                  .index = 511 });
    assert_pane(model, view, "peer 2 <<COMMITTED range='206..511'>>\n");
    view->pane = PANE_CLUSTER; /* the side pane hides lost messages, so they split no range */
    feed_add(&model->feed,
             &(struct trace_event){ event.time_ns, TRACE_DROPPED_CUT, 2, .other = 1 });
    event = (struct trace_event){ event.time_ns, TRACE_PROPOSED,     2,
                                  .term = 2,     .first_index = 512, .last_index = 512 };
    feed_add(&model->feed, &event);
    assert_pane(model, view, "peer 2 <<COMMITTED range='206..511'>>\n");
    feed_add(&model->feed, &(struct trace_event){ 30 * NS_PER_S, TRACE_PAUSED, .other = 1 });
    event = (struct trace_event){ 31 * NS_PER_S, TRACE_PROPOSED,   5,
                                  .term = 1,     .first_index = 6, .last_index = 6 };
    for (; event.first_index <= 8;
         event.last_index = ++event.first_index, event.time_ns += 150 * NS_PER_MS)
        feed_add(&model->feed, &event);
    assert_pane(model, view, "peer 5 <<PROPOSED range='6..8'>>");
    free(view);
    free(model);
}

static void deletion_lists_only_the_commands_of_the_user(void **state)
{
    UNUSED(state);
    static struct entry_texts texts;
    static const struct preview_entry entries[] = { { 1, 1, .text = "put k8 c3-32;" },
                                                    { 2, 1, .text = "get k10" },
                                                    { 3, 1, .text = "get k1" },
                                                    { 4, 1, .text = "put a 1" } };
    struct model *model = scene_steady();
    struct feed_line line = { .event = { .kind = TRACE_TRUNCATED, .self = 1, .other = 2 } };
    struct sentence sentence;
    model->texts = &texts;
    for (size_t i = 0; i < COUNT(entries); i++) add_entry_line(&texts, 1, &entries[i]);
    line.event.first_index = line.event.entry_term = 1;
    line.event.last_index = 4;
    sentence_make(&sentence, &line, model, (struct sentence_form){ 0 });
    assert_non_null(strstr(sentence.text, "1..4 (put a 1, ...): "));
    line.event.last_index = 3;
    sentence_make(&sentence, &line, model, (struct sentence_form){ 0 });
    assert_non_null(strstr(sentence.text, "1..3: "));
    free(model);
}

static void side_pane_keeps_separate_commits_and_hides_the_clock(void **state)
{
    UNUSED(state);
    struct model *model = scene_story();
    struct view *view = new_view(model, true);
    struct trace_event event = { 20 * NS_PER_S, TRACE_COMMITTED, 2, .term = 2, .index = 42 };
    for (; event.index <= 43; event.index++, event.time_ns += 600 * NS_PER_MS)
        feed_add(&model->feed, &event);
    feed_add(&model->feed, &(struct trace_event){ event.time_ns, TRACE_CLOCK_RATE, .rate_ppm = 0 });
    view->pane = PANE_EVENTS;
    assert_pane(model, view, "<<CLOCK_RATE rate_ppm=0>>");
    view->pane = PANE_CLUSTER;
    assert_pane(model, view, "peer 2 <<COMMITTED index=42>>\n");
    char *text = pane_text(model, view);
    assert_null(find_worded(text, "<<CLOCK_RATE rate_ppm=0>>"));
    free(text);
    free(view);
    free(model);
}

/* Peer 2 is one term ahead of leader 1. That is news only if it got there while it was cut off. */
static void short_isolation_also_deposes_the_leader(void **state)
{
    UNUSED(state);
    static const struct trace_event events[] = {
        { 1, TRACE_BECAME_LEADER, .self = 1, .term = 1 },
        { 2 * NS_PER_S, TRACE_BECAME_CANDIDATE, .self = 2, .term = 2 },
        { 3 * NS_PER_S, TRACE_LINKS_CHANGED, .self = 0 },
        { 4 * NS_PER_S, TRACE_STEPPED_DOWN, .self = 1, .other = 2, .term = 2, .old_term = 1 },
        { 5 * NS_PER_S, TRACE_BECAME_LEADER, .self = 2, .term = 3, .votes = 3, .voters = 5 },
    };
    for (int is_healed = 0; is_healed <= 1; is_healed++) {
        struct model *model = scene_steady();
        model->feed.count = 0;
        for (size_t i = 0; i < COUNT(events); i++)
            if (is_healed || events[i].kind != TRACE_LINKS_CHANGED)
                feed_add(&model->feed, &events[i]);
        assert_int_equal(sentence_latest_deposition(&model->feed) != NULL, is_healed);
        struct sentence sentence;
        sentence_make(&sentence, sentence_latest_line(&model->feed), model,
                      (struct sentence_form){ 0 });
        assert_string_equal(strchr(sentence.text, ':'), is_healed
                                                            ? ": its higher term deposed leader 1"
                                                            : ": first to get the 3 votes needed");
        free(model);
    }
}

static void candidate_that_sees_a_higher_term_has_a_line(void **state)
{
    UNUSED(state);
    static const struct trace_event events[] = {
        { 1, TRACE_TERM_SEEN, .self = 1, .other = 2, .term = 4, .old_term = 1 },
        { 1, TRACE_STEPPED_DOWN, .self = 1, .other = 2, .term = 4, .old_term = 1 },
        { 1, TRACE_BECAME_FOLLOWER, .self = 1, .other = 2, .term = 4 },
        { 2, TRACE_TERM_SEEN, .self = 3, .other = 2, .term = 4, .old_term = 3 },
        { 2, TRACE_BECAME_FOLLOWER, .self = 3, .other = 2, .term = 4 },
        { 3, TRACE_BECAME_FOLLOWER, .self = 5, .other = 2, .term = 4 }, /* it has lost term 4 */
    };
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    view->pane = PANE_CLUSTER;
    model->feed.count = 0;
    for (size_t i = 0; i < COUNT(events); i++) feed_add(&model->feed, &events[i]);
    assert_pane(model, view,
                "peer 1 <<STEPPED_DOWN long=0 other=2 term=4>>\n"
                "         peer 3 steps down as candidate: sees term 4\n\n");
    free(view);
    free(model);
}

int main(void)
{
    GROUP_TEST(side_pane_shows_paragraphs_without_details);
    GROUP_TEST(forced_timeout_begins_a_paragraph);
    GROUP_TEST(key_f_opens_the_details);
    GROUP_TEST(side_pane_leaves_out_the_rejections_of_a_split_vote);
    GROUP_TEST(only_the_key_word_has_a_color);
    GROUP_TEST(both_words_of_a_step_down_have_a_color);
    GROUP_TEST(short_isolation_also_deposes_the_leader);
    GROUP_TEST(side_pane_keeps_separate_commits_and_hides_the_clock);
    GROUP_TEST(times_have_no_leading_zeros);
    GROUP_TEST(summary_of_a_load_ignores_old_commits);
    GROUP_TEST(merged_lines_have_a_range);
    GROUP_TEST(deletion_lists_only_the_commands_of_the_user);
    GROUP_TEST(candidate_that_sees_a_higher_term_has_a_line);
    frames_open();
    int failed = group_run("events");
    frames_close();
    return failed;
}

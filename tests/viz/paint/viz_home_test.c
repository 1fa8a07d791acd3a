/* tests/viz/paint/viz_home_test.c - the layout of the cluster tab, and the logs next to the
 * diagram. */
#include <stdlib.h>
#include <string.h>

#include "tests/harness/control.h"
#include "tests/harness/group.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/sample_recording.h"
#include "tests/harness/viz/scenes.h"

#include "replay/model/entries.h"
#include "tests/harness/event_lines.h"
#include "tests/harness/wording.h"

static struct model *scene_with(uint64_t entries, double commits_per_s)
{
    struct model *model = scene_steady();
    for (uint32_t id = 1; id <= model->cluster.slots; id++) {
        struct status_page *page = &model->cluster.peer[id].page;
        page->last_index = page->durable_index = page->commit_index = entries;
    }
    model->commits_per_s = commits_per_s;
    return model;
}

static struct model *six_entries(void)
{
    struct model *model = scene_with(6, 0);
    model->texts = NULL;
    return model;
}

static struct model *eight_entries(void)
{
    struct model *model = scene_with(8, 0);
    model->texts = NULL;
    return model;
}

static struct model *thirteen_entries(void)
{
    return scene_with(13, 0);
}

static struct model *thirteen_entries_without_commands(void)
{
    struct model *model = thirteen_entries();
    model->texts = NULL;
    return model;
}

/* The log is shorter than the commits of one second. */
static struct model *new_load(void)
{
    return scene_with(500, 1000);
}

/* A load of 10 per second is measured as slightly more or less. */
static struct model *light_load(void)
{
    return scene_with(500, 11);
}

static struct model *killed_follower(void)
{
    struct model *model = scene_steady();
    struct trace_event event = { .time_ns = 12 * NS_PER_S, .kind = TRACE_KILLED, .self = 3 };
    model->cluster.peer[3].process.alive = false;
    feed_add(&model->feed, &event);
    return model;
}

/* Peer 1 has "red" at the last index, and the other peers have "blue". */
static struct model *conflict_at(uint64_t index)
{
    static struct entry_texts texts;
    struct model *model = scene_with(index, 0);
    model->texts = memset(&texts, 0, sizeof(texts));
    for (uint32_t id = 1; id <= model->cluster.slots; id++) {
        struct status_page *page = &model->cluster.peer[id].page;
        struct preview_entry entry = { .index = index, .term = id == 1 ? 3 : 4 };
        page->term_runs[0] = (struct term_run){ 1, 3 };
        page->term_runs[1] = (struct term_run){ index, 4 };
        page->term_run_count = id == 1 ? 1 : 2;
        page->commit_index -= id == 1;
        strcpy(entry.text, id == 1 ? "put color red" : "put color blue");
        add_entry_line(&texts, id, &entry);
    }
    return model;
}

static struct model *short_conflict(void)
{
    return conflict_at(3);
}

static struct model *long_conflict(void)
{
    return conflict_at(6);
}

static struct model *old_conflict(void)
{
    struct model *model = conflict_at(6);
    for (uint32_t id = 2; id <= model->cluster.slots; id++) {
        struct status_page *page = &model->cluster.peer[id].page;
        page->last_index = page->durable_index = page->commit_index = 30;
        page->term_runs[page->term_run_count++] = (struct term_run){ 10, 5 };
        page->term_runs[page->term_run_count++] = (struct term_run){ 20, 6 };
    }
    return model;
}

static struct model *lagging_peer(void)
{
    struct model *model = old_conflict();
    struct status_page *page = &model->cluster.peer[1].page;
    page->last_index = page->durable_index = page->commit_index = 2;
    return model;
}

static struct model *conflict_under_load(void)
{
    struct model *model = old_conflict();
    for (uint32_t id = 2; id <= model->cluster.slots; id++) {
        struct status_page *page = &model->cluster.peer[id].page;
        page->last_index = page->durable_index = page->commit_index = 105;
    }
    model->commits_per_s = 100;
    return model;
}

/* Each of the earlier terms has only a noop. */
static struct model *load_after_many_terms(void)
{
    struct model *model = new_load();
    for (uint32_t id = 1; id <= model->cluster.slots; id++) {
        struct status_page *page = &model->cluster.peer[id].page;
        page->term = page->term_run_count = 12;
        for (uint64_t term = 1; term <= 12; term++)
            page->term_runs[term - 1] = (struct term_run){ term, term };
    }
    return model;
}

static const struct home_row {
    const char *name;
    struct model *(*build)(void);
    int columns, rows;
    const char *keys;
    const char *parts[4]; /* parts after '!' must be absent */
} home_rows[] = {
    { "each fact appears once",
      scene_steady,
      120,
      40,
      "",
      { "+ events ", "!timeout or votes", "!latest event", "!the command in each entry" } },
    { "the events fit at 110x30",
      scene_steady,
      110,
      30,
      "",
      { "|+ events ", "!timeout or votes", "| index " } },
    { "a narrow screen has the events at the bottom",
      scene_steady,
      100,
      40,
      "",
      { "\n+ events ", "!timeout or votes", "+ log " } },
    { "the peer keys are on the diagram",
      scene_steady,
      120,
      40,
      "",
      { "+ cluster - 1-5 select", "+ peer 1:  K kill  I isolate  Z pause  T timeout" } },
    { "the latest event has a label", scene_steady, 80, 24, "\xf7", { " latest " } },
    { "the latest event has a long label", scene_steady, 116, 40, "\xf7", { " latest event " } },
    { "narrow screens keep the table", scene_steady, 100, 40, "\xf7", { "timeout or votes" } },
    { "the peer's page is next to the diagram",
      scene_steady,
      120,
      40,
      "2\xf6",
      { "-++ peer ", "nextIndex  matchIndex", "<<BECAME_LEADER term=4>>", "!timeout or votes" } },
    { "the peer's page omits other peers' events",
      scene_steady,
      120,
      40,
      "1\xf6",
      { "votedFor     2", "unread bytes", "last report", "!<<BECAME_LEADER>>" } },
    { "wide tabs get a strip of peers",
      scene_steady,
      120,
      40,
      "\xf7",
      { "2 leader", "1-5 select", "!+ cluster", "!timeout or votes" } },
    { "the lanes are next to the diagram",
      scene_steady,
      160,
      50,
      "\xf7",
      { "+ cluster - 1-5 select", "-++ lanes ", "!timeout or votes" } },
    { "the lanes fill their box", scene_steady, 200, 36, "\xf7", { "flight time |\n" } },
    { "a key that does not fit is omitted", scene_steady, 120, 40, "\xf9", { "!left right l" } },
    { "the table leaves room for seven logs", scene_figure_7, 120, 40, "\xf9", { "log terms:" } },
    { "seven peers keep the diagram", scene_figure_7, 120, 40, "\xf6", { "-++ peer " } },
    { "an empty row follows the boxes", scene_steady, 120, 40, "\xf6", { "-+\n\n" } },
    { "large clusters keep the table", scene_many, 120, 40, "", { "voted for" } },
    { "a violation is shown with its rule",
      scene_unsafe,
      120,
      40,
      "",
      { "+ failure ", "Safety requires", "by a majority" } },
    { "a kill says how many peers are left", killed_follower, 120, 40, "", { "4 of 5" } },
    { "the help numbers the three boxes",
      scene_steady,
      110,
      40,
      "?",
      { "- 2 ++ log ", "- 3 +\n", " 4 +\n", "4  What happened" } },
    { "six entries without commands fit at 80x24",
      six_entries,
      80,
      24,
      "",
      { "#  1  2  3  4  5  6 " } },
    { "a longer log scrolls at 80x24", eight_entries, 80, 24, "", { "#   3  4  5  6  7  8 " } },
    { "all cells have one width, and older entries have a mark",
      thirteen_entries,
      120,
      40,
      "",
      { "index     9        10       11       12       13 ", "peer 1 :  t", " noop     red  " } },
    { "cells without commands get narrower before they are collapsed",
      thirteen_entries_without_commands,
      120,
      40,
      "",
      { "index   1  2  3  4  5  6  7  8  9 10 11 12 13 " } },
    { "a short log has commands below terms",
      short_conflict,
      120,
      40,
      "",
      { " [term 3] ", " red ", " blue ", "![term 3] red" } },
    { "a longer log has the same cells",
      long_conflict,
      120,
      40,
      "",
      { " red ", " blue ", "!| command ", "!| other " } },
    { "a conflict has its commands at 80x24",
      long_conflict,
      80,
      24,
      "",
      { " [t3] ", " red ", " blue" } },
    { "an old conflict stays visible at 80x24", old_conflict, 80, 24, "", { " red ", " blue" } },
    { "a short log does not hide recent entries",
      lagging_peer,
      120,
      40,
      "",
      { " 26       27       28       29       30 ", "peer 1 ends at 2, 28 behind commit " } },
    { "earlier terms leave most room to the newest",
      load_after_many_terms,
      120,
      40,
      "",
      { " term 11   term 12  ", "peer 1 :  ", " 11        12..500 " } },
    { "big type shows four entries with their commands",
      long_conflict,
      120,
      40,
      "b",
      { " 3      4      5      6 ", " red ", "!| command " } },
    { "a log that is many terms behind says where it ends",
      lagging_peer,
      80,
      24,
      "",
      { ">1 ends at 2 " } },
    { "a short log says where it ends in big type",
      lagging_peer,
      120,
      40,
      "b\xf9",
      { " ends at 2, 28 behind" } },
    { "a short log has the columns of a long one",
      short_conflict,
      120,
      40,
      "",
      { "index     1        2 " } },
    { "under load, the newest term has its first index",
      new_load,
      80,
      24,
      "",
      { "#   9..500 ", ">1 :  term 4 " } },
    { "conflicting entries count as missing",
      conflict_under_load,
      160,
      50,
      "",
      { " entry 6 conflicts, 100 behind", "![+1]" } },
    { "a new load has bars at once", new_load, 120, 40, "", { " term 4   ", "![+0]" } },
    { "a light load keeps its cells", light_load, 120, 40, "", { " 499      500", "![+" } },
};

static void frame_has_its_parts(void **state)
{
    const struct home_row *row = *state;
    struct model *model = row->build();
    state_derive(&model->cluster);
    struct view *view = new_view(model, true);
    type_keys(view, model, row->keys);
    char *frame = frame_text(model, view, row->columns, row->rows);
    for (size_t i = 0; i < COUNT(row->parts) && row->parts[i] != NULL; i++) {
        if (row->parts[i][0] == '!') assert_null(find_worded(frame, row->parts[i] + 1));
        else assert_contains(frame, row->parts[i]);
    }
    free(frame);
    free(view);
    free(model);
}

static void recording_shows_its_current_event(void **state)
{
    UNUSED(state);
    struct recording *recording = sample_recording(0, 0);
    struct model *model = scene_steady();
    model->recording = recording;
    state_derive(&model->cluster);
    struct view *view = new_view(model, true);
    view->past = true;
    view->at = 2;
    char *frame = frame_text(model, view, 120, 40);
    assert_contains(frame, "|+ event 2 of ");
    free(frame);
    free(view);
    free(model);
    recording_free(recording);
}

static void uncommitted_cells_without_gaps_are_separated(void **state)
{
    UNUSED(state);
    struct model *model = six_entries();
    model->cluster.peer[1].page.commit_index = 2;
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    char *frame = frame_text(model, view, 80, 24);
    assert_contains(frame, "[1] [2] [2] [2]");
    assert_null(strstr(frame, "]["));
    free(frame);
    free(view);
    free(model);
}

/* Peer 1 still has the deleted entry, and peer 2 has already replaced it. */
static void step_crosses_out_the_entry_on_each_peer_that_deletes_it(void **state)
{
    UNUSED(state);
    struct model *model = long_conflict();
    state_derive(&model->cluster);
    struct view *view = new_view(model, false);
    view->playback.explanation.count = 1;
    view->playback.explanation.step[0] = (struct explanation_step){
        .peers = peers_up_to(3), .index = 6, .deleters = peers_up_to(2), .deleted_term = 3
    };
    char *frame = frame_text(model, view, 120, 40);
    const char *first = strstr(frame, "┃✕ term 3┃");
    assert_non_null(first);
    assert_contains(first + 1, "┃✕ term 3┃");
    assert_contains(strstr(frame, "┃ red    ┃") + 1, "┃ red    ┃");
    assert_contains(frame, "┃ blue   ┃");
    free(frame);
    view->big_type = true;
    frame = frame_text(model, view, 120, 40);
    assert_contains(frame, "✕ term 3");
    free(frame);
    free(view);
    free(model);
}

static void short_help_keeps_the_tabs_and_the_hidden_keys(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    struct view *view = new_view(model, false);
    view_show_pane(view, PANE_LINKS);
    type_keys(view, model, "?");
    char *frame = frame_text(model, view, 80, 24);
    assert_non_null(strstr(frame, "lanes: messages over time  pending: what happens next"));
    assert_non_null(strstr(frame, "-+ speed  b big type  R save run  S step mode"));
    free(frame);
    free(view);
    free(model);
}

static void untouched_cluster_offers_help_and_lessons(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    state_derive(&model->cluster);
    struct view *view = new_view(model, true);
    view->shows_welcome = true;
    char *first = frame_text(model, view, 80, 24);
    assert_contains(first, "\"ringside learn\" has lessons.\n");
    type_keys(view, model, "g");
    char *second = frame_text(model, view, 80, 24);
    assert_null(strstr(second, "ringside learn"));
    free(first);
    free(second);
    free(view);
    free(model);
}

int main(void)
{
    const struct CMUnitTest others[] = {
        cmocka_unit_test(recording_shows_its_current_event),
        cmocka_unit_test(short_help_keeps_the_tabs_and_the_hidden_keys),
    };
    GROUP_ROWS(home_rows, name, frame_has_its_parts);
    GROUP_TEST(uncommitted_cells_without_gaps_are_separated);
    GROUP_TEST(step_crosses_out_the_entry_on_each_peer_that_deletes_it);
    GROUP_TEST(untouched_cluster_offers_help_and_lessons);
    frames_open();
    GROUP_TESTS(others);
    int failed = group_run("home");
    frames_close();
    return failed;
}

/* tests/viz/paint/viz_log_test.c - the log pane: selecting entries, the text of replaced entries,
 * and a real cluster: live, in the past and after a restart. */
#include <stdlib.h>
#include <string.h>

#include "replay/model/entries.h"
#include "tests/harness/control.h"
#include "tests/harness/event_lines.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"
#include "tests/harness/wording.h"
#include "viz/view/log_selection.h"

/* ---- keys ---- */

static const struct move_row {
    const char *name;
    const char *typed; /* these keys are typed first, followed by the curses keys in `keys` */
    uint64_t index;    /* index of the selected entry after these keys */
    bool follows;      /* true if the selection moves to new entries */
    int keys[3];
} move_rows[] = {
    { "the newest entry is selected", "\xf9", 15, true, { 0 } },
    { "up selects the previous entry", "\xf9", 13, false, { KEY_UP, KEY_UP } },
    { "down selects the next entry", "\xf9", 14, false, { KEY_UP, KEY_UP, KEY_DOWN } },
    { "there is no entry after the newest one", "\xf9", 15, true, { KEY_DOWN } },
    { "the newest entry stays selected when entries are added",
      "\xf9",
      15,
      true,
      { KEY_UP, KEY_DOWN } },
    { "End selects the newest entry", "\xf9", 15, true, { KEY_PPAGE, KEY_END } },
    { "j, k and the mouse wheel also move the selection", "\xf9kkj", 14, false, { 0 } },
    { "typing a number jumps to that entry", ":7\n", 7, false, { 0 } },
    { "blanks after a number are ignored", ":7  \n", 7, false, { 0 } },
    { "index 0 selects the first entry", ":0\n", 1, false, { 0 } },
    { "an index beyond the end selects the newest entry", ":16\n", 15, true, { 0 } },
    { "a number that is too large selects the newest entry",
      ":99999999999999999999999\n",
      15,
      true,
      { 0 } },
    { "PgUp moves by ten entries", "\xf9", 5, false, { KEY_PPAGE } },
    { "PgDn moves back", "\xf9", 15, true, { KEY_PPAGE, KEY_NPAGE } },
    { "in other panes, up selects a peer", "", 15, true, { KEY_UP } },
};

static void key_moves_the_selection(void **state)
{
    const struct move_row *row = *state;
    struct model *model = scene_steady();
    state_derive(&model->cluster);
    struct view *view = new_view(model, true);
    type_keys(view, model, row->typed);
    for (size_t i = 0; i < COUNT(row->keys) && row->keys[i] != 0; i++)
        keys_handle(view, model, true, (wint_t)row->keys[i]);
    assert_int_equal(log_selection(view, model), row->index);
    assert_int_equal(view->entry == 0, row->follows);
    assert_string_equal(view->outgoing, "");
    free(view);
    free(model);
}

/* In the prompt, digits after another character are part of a command, not the index of an
 * entry. */
static void verb_is_not_read_as_an_index(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    state_derive(&model->cluster);
    struct view *view = new_view(model, true);
    type_keys(view, model, ":7 k\n");
    assert_string_equal(view->outgoing, "7 k");
    assert_int_equal(view->pane, PANE_CLUSTER);
    free(view);
    free(model);
}

/* PgUp moves by 10 entries, and the selected entry is always visible. */
static void page_keys_move_and_show_the_selected_entry(void **state)
{
    static const struct {
        struct model *(*build)(void);
        int columns, rows;
        const char *keys;
    } rows[] = { { scene_steady, 80, 24, "\xf9" },
                 { scene_steady, 160, 50, "\xf9" },
                 { scene_steady, 160, 50, "\xf9z" },
                 { scene_steady, 200, 60, "\xf9" },
                 { scene_seven, 80, 24, "\xf9" } };
    UNUSED(state);
    for (size_t i = 0; i < SHORT_OR_LONG(1, COUNT(rows)); i++) {
        struct model *model = rows[i].build();
        struct view *view = new_view(model, true);
        for (uint32_t id = 1; id <= model->cluster.slots; id++)
            model->cluster.peer[id].page.last_index = 5000;
        model->texts = NULL;
        state_derive(&model->cluster);
        view->columns = rows[i].columns;
        view->rows = rows[i].rows;
        type_keys(view, model, rows[i].keys);
        for (uint64_t page = 1; page < 510; page++) {
            keys_handle(view, model, true, KEY_PPAGE);
            uint64_t back = page * 10, index = back < 5000 ? 5000 - back : 1;
            assert_int_equal(log_selection(view, model), index);
            char *text = frame_text(model, view, rows[i].columns, rows[i].rows), number[32];
            /* the frame must contain this index above the list */
            snprintf(number, sizeof(number), "%u", (unsigned)index);
            assert_non_null(strstr(text, number));
            free(text);
        }
        free(view);
        free(model);
    }
}

/* Under load, the text of an entry arrives later than the entry itself. In that case, the newest
 * entry whose text is known stays selected. */
static void selection_waits_for_the_text_of_new_entries(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    for (uint32_t id = 1; id <= model->cluster.slots; id++)
        model->cluster.peer[id].page.last_index = 20;
    state_derive(&model->cluster);
    struct view *view = new_view(model, true);
    type_keys(view, model, "\xf9");
    assert_int_equal(log_selection(view, model), 15);
    char *text = frame_text(model, view, 80, 24);
    assert_null(strstr(text, "not known"));
    free(text);
    keys_handle(view, model, true, KEY_DOWN);
    assert_int_equal(log_selection(view, model), 16);
    text = frame_text(model, view, 80, 24);
    assert_non_null(strstr(text, "not known yet"));
    free(text);
    free(view);
    free(model);
}

/* A click selects an entry, both in the list and in the grid above it. */
static void click_selects_an_entry(void **state)
{
    UNUSED(state);
    static struct hits hits;
    struct model *model = scene_steady();
    state_derive(&model->cluster);
    struct view *view = new_view(model, true);
    type_keys(view, model, "\xf9");
    WINDOW *window = newpad(24, 80);
    paint_frame(window, model, view, &hits);
    const struct hit *column = hits_find(&hits, 3, 64), *row = hits_find(&hits, 15, 40);
    assert_int_equal(column->kind, HIT_ENTRY);
    mouse_click(view, model, column, false);
    assert_int_equal(log_selection(view, model), 11);
    assert_int_equal(row->kind, HIT_ENTRY);
    mouse_click(view, model, row, false);
    assert_int_equal(log_selection(view, model), 10);
    /* a click on a peer's number still selects the peer */
    assert_int_equal(hits_find(&hits, 3, 1)->kind, HIT_PEER);
    delwin(window);
    free(view);
    free(model);
}

/* ---- texts ---- */

static struct entry_texts texts;

static void show(uint32_t peer, uint64_t index, uint64_t term, const char *text)
{
    struct preview_page page = { 0 };
    struct preview_entry *entry = &page.entries[index % PREVIEW_ENTRIES];
    entry->index = index;
    entry->term = term;
    memcpy(entry->text, text, strnlen(text, sizeof(entry->text)));
    entries_add_page(&texts, peer, &page);
}

static void entry_text_belongs_to_index_and_term(void **state)
{
    UNUSED(state);
    memset(&texts, 0, sizeof(texts));
    show(1, 7, 1, "old");
    /* the entry has been replaced, and the text of the new one is still unknown */
    assert_null(entries_text(&texts, 1, 7, 2));
    show(1, 7, 2, "new");
    assert_string_equal(entries_text(&texts, 1, 7, 2), "new");
    /* when the dashboard shows the past, the old entry still has its text */
    assert_string_equal(entries_text(&texts, 2, 7, 1), "old");
    show(1, 7, 3, "new");
    /* another entry with the same text */
    assert_string_equal(entries_text(&texts, 1, 7, 3), "new");
    assert_null(entries_text(&texts, 1, 8, 2));
    assert_null(entries_text(&texts, 1, 7 + TEXT_INDEXES, 2));
    for (uint64_t i = 1; i <= TEXTS_PER_INDEX; i++) show(1, 7 + i * TEXT_INDEXES, 2, "newer");
    assert_null(entries_text(&texts, 1, 7, 2));
    assert_null(entries_text(NULL, 1, 7, 2));
}

/* Each row lists the commands of entries 1, 2, ... in term 1, and the expected summary of the
 * entries starting at `first`. */
static const struct proposed_row {
    const char *name, *commands[8];
    uint64_t first;
    const char *list;
} proposed_rows[] = {
    { "one write", { "put x 1" }, 1, "put x 1" },
    { "reads do not hide writes",
      { "put x 1", "put y 2", "get x", "get x", "get x" },
      1,
      "put x 1, put y 2, get x x3" },
    { "reads of several keys are counted", { "get x", "del x", "get y" }, 1, "del x, 2 reads" },
    { "the summary of many writes contains only the newest one",
      { "put a 1", "put b 2", "put c 3", "put d 4", "get a" },
      1,
      "..., put d 4" },
    { "the summary does not contain earlier entries", { "put x 1", "put x 2" }, 2, "put x 2" },
    { "the commands of a load are omitted",
      { "put a 1", "put k8 c3-32;", "get k10" },
      1,
      "..., put a 1" },
    { "a single command of a load is shown", { "put k8 c3-32;" }, 1, "put k8 c3-32" },
    { "a user may write the keys of a load", { "put k1 a", "put k2 5" }, 1, "put k1 a, put k2 5" },
    { "unknown texts", { NULL }, 1, "" },
};

static void proposed_commands_are_listed(void **state)
{
    const struct proposed_row *row = *state;
    struct entry_texts *known = calloc(1, sizeof(*known));
    struct trace_event event = { .kind = TRACE_PROPOSED, .self = 2, .term = 1 };
    char list[256];
    event.first_index = row->first;
    event.last_index = 1;
    for (uint64_t i = 0; i < COUNT(row->commands) && row->commands[i] != NULL; i++) {
        struct preview_entry entry = { .index = event.last_index = i + 1, .term = 1 };
        snprintf(entry.text, sizeof(entry.text), "%s", row->commands[i]);
        add_entry_line(known, 2, &entry);
    }
    bool is_complete = entries_list_proposed(known, &event, list, sizeof(list));
    assert_string_equal(list, row->list);
    assert_int_equal(is_complete, list[0] != '.' && list[0] != '\0');
    free(known);
}

/* Make all logs `entries` long, in one term, and committed. */
static struct model *scene_with_long_logs(uint64_t entries)
{
    struct model *model = scene_steady();
    for (uint32_t id = 1; id <= model->cluster.slots; id++) {
        struct status_page *page = &model->cluster.peer[id].page;
        page->last_index = page->durable_index = page->commit_index = entries;
    }
    return model;
}

static void assert_small_screen_has(struct model *model, const char *part)
{
    state_derive(&model->cluster);
    struct view *view = new_view(model, true);
    char *frame = frame_text(model, view, 80, 24);
    assert_contains(frame, part);
    free(frame);
    free(view);
}

static void small_grid_shows_the_entry_of_a_violation(void **state)
{
    UNUSED(state);
    struct model *model = scene_with_long_logs(12000);
    model->cluster.peer[1].page.commit_index = 11501; /* each of these needs a column */
    model->cluster.peer[3].page.commit_index = 11502;
    model->chain.index = 11500;
    assert_small_screen_has(model, " 11500 11501 ");
    free(model);
}

static void small_grid_ends_at_the_commit_index_under_load(void **state)
{
    UNUSED(state);
    struct model *model = scene_with_long_logs(900);
    model->commits_per_s = 200;
    model->cluster.peer[1].page.commit_index = 880;
    model->cluster.peer[3].page.commit_index = 100; /* this peer doesn't keep up */
    assert_small_screen_has(model, " 9..900           |\n");
    assert_small_screen_has(model, " term 4    [+20] |\n");
    assert_small_screen_has(model, " term 4    [+800]|\n");
    model->cluster.clock.rate_ppm = 0;
    assert_small_screen_has(model, "#899  #900 |\n");
    free(model);
}

/* Return the column of `text`, which directly follows a band. No tail may be in its row. */
static size_t bar_end(const char *frame, const char *text)
{
    const char *note = strstr(frame, text), *row = note;
    if (note == NULL) fail_msg("no '%s' in\n%s", text, frame);
    while (row[-1] != '\n') row--;
    for (size_t i = 0; row[i] != '\n'; i++)
        if (strncmp(row + i, "[+", 2) == 0) fail_msg("a tail follows '%s'", text);
    return (size_t)(note - row);
}

static void bar_gets_shorter_with_the_lag(void **state)
{
    UNUSED(state);
    struct model *model = scene_with_long_logs(900);
    struct view *view = new_view(model, true);
    model->commits_per_s = 200;
    for (uint32_t id = 1; id <= 3; id += 2) {
        struct status_page *page = &model->cluster.peer[id].page;
        page->last_index = page->durable_index = page->commit_index = id == 1 ? 877 : 613;
    }
    state_derive(&model->cluster);
    char *frame = frame_text(model, view, 160, 40);
    /* 32 columns are left of the note; the bands lack 23/900 and 287/900 of them */
    assert_int_equal(bar_end(frame, "23 behind") - bar_end(frame, "287 behind"), 10);
    assert_non_null(strstr(frame, "[+n] awaiting commit"));
    free(frame);
    free(view);
    free(model);
}

static void each_bar_has_its_range(void **state)
{
    UNUSED(state);
    struct model *model = scene_with_long_logs(900);
    struct view *view = new_view(model, true);
    model->commits_per_s = 200;
    for (uint32_t id = 1; id <= model->cluster.slots; id++) {
        struct status_page *page = &model->cluster.peer[id].page;
        page->term_run_count = 2;
        page->term_runs[0].first_index = page->term_runs[0].term = 1;
        page->term_runs[1].first_index = 710;
        page->term_runs[1].term = 4;
    }
    state_derive(&model->cluster);
    char *frame = frame_text(model, view, 120, 40);
    if (strstr(frame, " 1..709   710..900 ") == NULL) fail_msg("no ranges in\n%s", frame);
    assert_non_null(strstr(frame, " term 1   term 4 "));
    free(frame);
    free(view);
    free(model);
}

static void entries_after_the_last_column_have_a_mark(void **state)
{
    UNUSED(state);
    struct model *model = scene_with_long_logs(900);
    model->chain.index = 500;
    assert_small_screen_has(model, "t4           >   |\n");
    free(model);
}

static void uncommitted_entry_has_a_filled_cell(void **state)
{
    UNUSED(state);
    struct model *model = scene_with_long_logs(5);
    struct view *view = new_view(model, false);
    WINDOW *window = newpad(40, 120);
    view->theme.scheme = VIZ_256;
    model->cluster.peer[1].page.commit_index = 4;
    state_derive(&model->cluster);
    paint_frame(window, model, view, NULL);
    enum ink ink = ink_of_pending(model, state_term_at(&model->cluster, 1, 5));
    int filled = 0;
    for (int i = 0; i < 40 * 120; i++) {
        cchar_t cell;
        mvwin_wch(window, i / 120, i % 120, &cell);
        filled += PAIR_NUMBER(cell.attr) == ink_pair(&view->theme, ink);
    }
    assert_int_equal(filled, 2 * 8); /* the term and the command */
    delwin(window);
    free(view);
    free(model);
}

/* After a partition, users can see which commands were lost. */
static void deleted_entry_is_shown_with_its_command(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    const struct trace_event event = { .time_ns = 12 * NS_PER_S,
                                       .kind = TRACE_TRUNCATED,
                                       .self = 1,
                                       .other = 2,
                                       .term = 4,
                                       .first_index = 16,
                                       .last_index = 16,
                                       .entry_term = 3 };
    memset(&texts, 0, sizeof(texts));
    show(1, 16, 3, "put x lost");
    show(1, 16, 4, "put x kept");
    model->texts = &texts;
    feed_add(&model->feed, &event);
    struct view *view = new_view(model, true);
    type_keys(view, model, "\xf2z");
    char *text = frame_text(model, view, 120, 40);
    assert_non_null(find_worded(text, "<<TRUNCATED entries='entry 16' commands='put x lost' "
                                      "why>><<IN_CONFLICT why long other=2 more>>"));
    free(text);
    /* the log pane shows index 16, where the deleted entry was */
    for (uint32_t id = 1; id <= model->cluster.slots; id++)
        model->cluster.peer[id].page.last_index = 16;
    state_derive(&model->cluster);
    type_keys(view, model, "\xf9");
    text = frame_text(model, view, 120, 40);
    const char *lost = strstr(text, "put x lost");
    assert_non_null(lost);
    assert_non_null(memmem(lost, strcspn(lost, "\n"), "deleted on 1", strlen("deleted on 1")));
    free(text);
    free(view);
    free(model);
}

static void conflicting_committed_entries_are_both_shown(void **state)
{
    UNUSED(state);
    memset(&texts, 0, sizeof(texts));
    show(1, 7, 3, "put a 1");
    show(2, 7, 3, "put a 2");
    assert_string_equal(entries_text(&texts, 1, 7, 3), "put a 1");
    assert_string_equal(entries_text(&texts, 2, 7, 3), "put a 2");
}

static void random_page_causes_no_crash(void **state)
{
    UNUSED(state);
    struct preview_page page;
    memset(&texts, 0, sizeof(texts));
    memset(&page, 0xff, sizeof(page));
    for (uint32_t i = 0; i < PREVIEW_ENTRIES; i++) page.entries[i].index = i + 1;
    page.entries[0].text[3] = '\033';
    entries_add_page(&texts, 1, &page);
    const char *text = entries_text(&texts, 1, 1, UINT64_MAX);
    assert_int_equal(strlen(text), sizeof(page.entries[0].text) - 1);
    assert_int_equal(strspn(text, "?"), strlen(text));
    text = texts.state[1].items[PREVIEW_ITEMS - 1].text;
    assert_int_equal(strspn(text, "?"), sizeof(page.items[0].text) - 1);
}

/* ---- all entries at one index ---- */

/* What the log pane shows for one index. Each line has an entry's term and text, followed by four
 * lists of peers: those that have the entry in their log, have it on disk, have committed it, and
 * have applied it. */
static const struct standing_row {
    const char *name;
    struct model *(*build)(void);
    uint64_t index;
    const char *found;
} standing_rows[] = {
    { "all peers have the entry", scene_steady, 12,
      "4 append color dish 12345 12345 12345 12345\n" },
    { "the entry is committed, but not yet on all disks", scene_steady, 15,
      "4 put color red 12345 1235 2 2\n" },
    { "no peer has the entry", scene_steady, 16, "" },
    { "there is no index 0", scene_steady, 0, "" },
    { "logs diverge: the leader's entry comes first", scene_figure_7, 8,
      "6 noop 1245 1245 - -\n3 put size \"not so big\" 7 7 - -\n" },
    { "the leader does not have the entry", scene_figure_7, 12, "7 append color dish 5 5 - -\n" },
    { "the entry's text is unknown", scene_stale_leader, 40, "1 ? 1345 1345 - -\n2 ? 2 2 - -\n" },
    { "the entry's term is unknown", scene_many, 7, "0 ? 12345678" },
};

static void write_set(FILE *file, peer_set set)
{
    fputc(' ', file);
    if (set == 0) fputc('-', file);
    for (uint32_t id = 1; id <= PEER_MAX; id++)
        if (peer_in(set, id)) fprintf(file, "%u", id);
}

static void entries_are_formatted(void **state)
{
    const struct standing_row *row = *state;
    struct entry_copies found[ENTRIES_AT_MAX];
    char *text = NULL;
    size_t size;
    FILE *file = open_memstream(&text, &size);
    struct model *model = row->build();
    state_derive(&model->cluster);
    uint32_t count = entries_at(model, row->index, found);
    for (uint32_t i = 0; i < count; i++) {
        fprintf(file, "%u %s", (unsigned)found[i].term,
                found[i].command ? found[i].command->text : "?");
        write_set(file, found[i].logs);
        write_set(file, found[i].durable);
        write_set(file, found[i].committed);
        write_set(file, found[i].applied);
        fputc('\n', file);
    }
    fclose(file);
    if (model->cluster.slots < 10) assert_string_equal(text, row->found);
    else assert_int_equal(strncmp(text, row->found, strlen(row->found)), 0);
    free(text);
    free(model);
}

/* ---- a real cluster ---- */

static struct ringside cluster;

static int open_arena(void **state)
{
    UNUSED(state);
    sandbox_open();
    memset(&cluster, 0, sizeof(cluster));
    return 0;
}

static int close_arena(void **state)
{
    UNUSED(state);
    ringside_close(&cluster);
    return sandbox_close();
}

/* Return true if a frame of the log pane contains each line. Lines after '!' must be absent. */
static bool frame_contains(const char *keys, const char *const *lines)
{
    const char *const words[] = { "watch", cluster.name, "--dump", "log", "--keys",
                                  keys,    "--size",     "160x50", NULL };
    struct program program;
    program_start(&program, words);
    assert_int_equal(program_wait(&program), 0);
    char *text = program_output(program.out);
    bool all = true;
    for (; *lines != NULL; lines++)
        all = all &&
              (**lines == '!' ? strstr(text, *lines + 1) == NULL : strstr(text, *lines) != NULL);
    free(text);
    program_close(&program);
    return all;
}

static void log_pane_matches_the_cluster(void **state)
{
    static const char *const now[] = { "put color red", "\"hello\"", "put size \"\\x0a b000",
                                       "000...", NULL };
    static const char *const then[] = { "put color red", "!hello", NULL };
    static const char *const first[] = { "put color red", "1 2 3      1 2 3     1 2 3       1 2 3",
                                         "color=red", NULL };
    UNUSED(state);
    const char *const words[] = { "--preset", "lab", "--data", sandbox_path("data"), NULL };
    ringside_up(&cluster, 3, words);
    control_do(&cluster.control, "put color red");
    WAIT_UNTIL(frame_contains("z", first));
    control_do(&cluster.control, "pause 3");
    control_do(&cluster.control, "resume 3");
    control_do(&cluster.control, "start %u hello", ringside_leader(&cluster, 0));
    control_do(&cluster.control, "put size \"\\x0a b%060d\"", 7);
    WAIT_UNTIL(frame_contains("z", now));
    /* `then` is the frame expected at the moment peer 3 was resumed */
    WAIT_UNTIL(frame_contains("z{", then));
    assert_int_equal(ringside_down(&cluster), 0);
    ringside_close(&cluster);
    /* the restarted peers no longer have the entries' text in memory */
    ringside_up(&cluster, 3, words);
    WAIT_UNTIL(frame_contains("z", now));
    assert_int_equal(ringside_down(&cluster), 0);
}

int main(void)
{
    const struct CMUnitTest others[] = {
        cmocka_unit_test(verb_is_not_read_as_an_index),
        cmocka_unit_test(page_keys_move_and_show_the_selected_entry),
        cmocka_unit_test(selection_waits_for_the_text_of_new_entries),
        cmocka_unit_test(click_selects_an_entry),
        cmocka_unit_test(entry_text_belongs_to_index_and_term),
        cmocka_unit_test(conflicting_committed_entries_are_both_shown),
        cmocka_unit_test(deleted_entry_is_shown_with_its_command),
        cmocka_unit_test(small_grid_shows_the_entry_of_a_violation),
        cmocka_unit_test(small_grid_ends_at_the_commit_index_under_load),
        cmocka_unit_test(each_bar_has_its_range),
        cmocka_unit_test(bar_gets_shorter_with_the_lag),
        cmocka_unit_test(entries_after_the_last_column_have_a_mark),
        cmocka_unit_test(uncommitted_entry_has_a_filled_cell),
        cmocka_unit_test(random_page_causes_no_crash),
    };
    const struct CMUnitTest live[] = { cmocka_unit_test_setup_teardown(log_pane_matches_the_cluster,
                                                                       open_arena, close_arena) };
    GROUP_ROWS(move_rows, name, key_moves_the_selection);
    GROUP_ROWS(standing_rows, name, entries_are_formatted);
    GROUP_ROWS(proposed_rows, name, proposed_commands_are_listed);
    frames_open();
    GROUP_TESTS(others);
    int failed = group_run("log");
    frames_close();
    return failed + cmocka_run_group_tests_name("live", live, NULL, NULL);
}

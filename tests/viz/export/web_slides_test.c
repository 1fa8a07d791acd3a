/* tests/viz/export/web_slides_test.c - lessons as slides and handouts, in headless Chromium. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/skip.h"
#include "tests/harness/viz/pages.h"

/* Write NUMBER.html, unless an earlier test has done so. */
static void export_lesson(const char *number)
{
    char name[16];
    snprintf(name, sizeof(name), "%s.html", number);
    if (access(sandbox_path(name), F_OK) == 0) return;
    assert_int_equal(RUN("learn", number, "--headless", "--html", sandbox_path(name)).code, 0);
}

/* Lesson 4 has the tallest picture, with both the ring and five logs. */
static void prediction_fits_a_phone(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
    export_lesson("4");
    assert_page_has("4.html#page=5",
                    "!byId('choices').hidden && document.documentElement.scrollHeight", "800");
}

/* Lesson 4 has pages with empty logs, a count of replies, a partition and an exercise. */
static void slides_keep_their_layout(void **state)
{
    UNUSED(state);
    static const char count_layouts[] =
        "showView('picture') ?? new Set(marks('p').map(page => show(page) ?? "
        "['#stage', '.ring', '.logs', '#words', '[data-do=page]', '[data-do=page-back]']"
        ".map(part => document.querySelector(part).getBoundingClientRect())"
        ".map(box => [box.x, box.y, box.width].map(Math.round)).join())).size";
    if (browser == NULL) skip_for_package("chromium");
    export_lesson("4");
    assert_page_has("4.html", "byId('number').textContent", "page 1 of 7");
    assert_page_has("4.html#page=4", "document.querySelector('.ring .leader').textContent",
                    "1leaderterm 1commit 13 of 5 ok");
    assert_page_has("4.html", count_layouts, "1");
    browser_set_screen(browser, &(struct browser_screen){ 1280, 720, false, false });
    char *count = browser_evaluate(browser, count_layouts);
    assert_string_equal(count, "1");
    free(count);
}

static void slides_have_large_terms_and_commands(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
    export_lesson("6");
    assert_page_has("6.html#page=3", "document.querySelector('.log').textContent",
                    "1t1noopt1x=1[t1]x=2[t1]x=3");
    browser_set_screen(browser, &(struct browser_screen){ 1280, 720, false, false });
    char *small = browser_evaluate(
        browser, "drawStage() ?? [...document.querySelectorAll('#stage :is(.term, .command)')]"
                 ".map(text => parseFloat(getComputedStyle(text).fontSize) * text.getScreenCTM().a)"
                 ".filter(size => size < 18).join()");
    assert_string_equal(small, "");
    free(small);
}

static void lesson_about_elections_hides_the_logs(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
    export_lesson("2");
    assert_page_has("2.html",
                    "marks('p').some(page => show(page) ?? (/noop/.test(byId('words').innerText) ||"
                    "document.querySelector('#stage :is(.logs, .legend)') !== null))",
                    "false");
}

/* Page 4 of lesson 6 answers what happens to the two entries of the old leader. */
static void answer_has_its_context_and_the_deleted_entries(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
    export_lesson("6");
    assert_page_has("6.html#page=4",
                    "byId('question').innerText + ' ' + "
                    "document.querySelector('.deleted').textContent",
                    "What happens to peer 1's two entries? deleted[t1]x=2[t1]x=3");
    assert_page_has("6.html#4", "document.querySelector('.harmful')", "null");
    assert_page_has("6.html#4", "byId('number').textContent", "page 4 of 5");
    assert_page_has("6.html#4",
                    "['#0', '#99', '#top', '#frame=99999', '#lesson=3'].every("
                    "hash => firstFrame(hash) === marks('p')[0])",
                    "true");
    assert_page_has("6.html#4", "frames.every((_, i) => firstFrame(linkTo(i)) === i)", "true");
    assert_page_has("6.html#page=4",
                    "[...document.querySelector('.deleted .entry').children]"
                    ".map(part => part.getBBox().width)"
                    ".every((text, i, [cell]) => i === 0 || text < 0.8 * cell)",
                    "true");
}

/* Page 3 of lesson 10 has the most labels. On page 4, a read waits in the stale leader's log. */
static void labels_cover_no_card_and_the_stale_read_is_visible(void **state)
{
    UNUSED(state);
    static const char count_covered[] =
        "drawStage() ?? ['.pill', '.role'].map(part => [...document.querySelectorAll("
        "`.ring ${part} > rect`)].map(shape => shape.getBoundingClientRect()))"
        ".reduce((pills, cards) => (pills.length > 1) + ' ' + cards.filter(a => pills.some(b => "
        "a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom)).length)";
    if (browser == NULL) skip_for_package("chromium");
    export_lesson("10");
    assert_page_has("10.html#page=3", count_covered, "true 0");
    browser_set_screen(browser, &(struct browser_screen){ 1280, 720, false, false });
    char *covered = browser_evaluate(browser, count_covered);
    assert_string_equal(covered, "true 0");
    free(covered);
    assert_page_has("10.html#page=4",
                    "[...document.querySelectorAll('.log')].slice(0, 2).map(l => l.textContent)",
                    "1t1noopt1x=1[t1]x=3[t1]get x,2t1noopt1x=1t2noopt2x=2");
}

/* On page 3 of lesson 9, the votes for peer 3 are lost, so only the voters can show them. */
static void followers_show_their_votes_during_an_election(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
    export_lesson("9");
    assert_page_has(
        "9.html",
        "marks('p').slice(0, 3).map(page => show(page) ?? [...document.querySelectorAll("
        "'.ring .role:has(.timer) .ballot')].map(vote => vote.textContent)).join('|')",
        "||voted for 3,voted for 3");
}

static void figure_7_has_a_color_for_each_term(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
    export_lesson("7");
    assert_page_has("7.html#page=2",
                    "new Set([...document.querySelectorAll('#stage .entry > rect')]"
                    ".map(cell => getComputedStyle(cell).stroke)).size",
                    "7");
    assert_page_has("7.html",
                    "new Set(marks('p').flatMap(page => show(page) ?? "
                    "[...document.querySelectorAll('#stage .entry > rect')]"
                    ".map(cell => getComputedStyle(cell).stroke))).size",
                    "8");
    /* term 2 was never committed */
    assert_page_has("7.html#page=2", "document.querySelector('#stage .entry.t1.committed')",
                    "null");
}

static void headline_states_the_point_of_a_slide(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
    export_lesson("4");
    assert_page_has("4.html#page=3", "document.querySelector('.headline p').textContent",
                    "A follower stores an entry before it replies");
    assert_page_has("4.html#page=3",
                    "actions.step() ?? document.querySelector('.headline span').textContent === "
                    "frames[current].state.summary[0]",
                    "true");
}

/* Return the number of the first sheet that contains `text`, starting at 1. */
static size_t sheet_of(const char *printed, const char *text)
{
    assert_contains(printed, text);
    return 1 + count_matches(printed, "\f") - count_matches(strstr(printed, text), "\f");
}

/* Lesson 8 has two predictions and an exercise. The next page reveals each answer. */
static void handout_prints_answers_on_later_sheets_and_in_a_key(void **state)
{
    UNUSED(state);
    static const struct {
        int page;
        const char *prompt, *answer;
    } rows[] = {
        { 6, "Why would peers 2 and 3 vote for it?", "later last term." },
        { 8, "Which step was the mistake?", "Peer 1 committed an entry of an earlier term" },
        { 14, "Can it win there with its old log?", "no, it cannot." },
    };
    if (browser == NULL) skip_for_package("chromium");
    export_lesson("8");
    assert_page_has("8.html", "marks('p').length", "18");
    if (!browser_save_printed_text(browser, sandbox_path("8.txt")))
        skip_for_package("poppler-utils");
    char *printed = file_read_text(sandbox_path("8.txt")), text[256];
    size_t key = sheet_of(printed, "Answer key");
    assert_int_equal(key, sheet_of(printed, "Page 18 of") + 1);
    assert_int_equal(count_matches(printed, "Answer: "), COUNT(rows));
    for (size_t i = 0; i < COUNT(rows); i++) {
        snprintf(text, sizeof(text), "Page %d of", rows[i].page + 1);
        assert_int_equal(sheet_of(printed, text), sheet_of(printed, rows[i].prompt) + 1);
        assert_int_equal(sheet_of(printed, rows[i].answer), key);
        snprintf(text, sizeof(text), "Lesson 8, page %d %s Answer: %s", rows[i].page,
                 rows[i].prompt, rows[i].answer);
        assert_int_equal(sheet_of(printed, text), key);
    }
    free(printed);
}

static void plan_decides_whether_slides_show_the_commit_index(void **state)
{
    UNUSED(state);
    static const char indexes[] =
        "marks('p').map(page => show(page) ?? [...document.querySelectorAll('.ring .commit')]"
        ".map(label => label.textContent.at(-1)).join(''))";
    if (browser == NULL) skip_for_package("chromium");
    export_lesson("4");
    assert_page_has("4.html", indexes, "00000,00000,00000,10000,11111,22211,22211");
    export_lesson("6");
    assert_page_has("6.html", indexes, ",,,,");
}

/* Figure 2 needs one rejection for each index by which next_index moves back. */
static void log_repair_compares_its_shortcut_with_figure_2(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
    export_lesson("7");
    assert_page_has("7.html", "marks('p').slice(3, 6).map(i => frames[i].state.repair.next + 1)",
                    "11,7,4");
    assert_page_has("7.html#page=3",
                    "[...document.querySelectorAll('.log > .pill')].map(pill => pill.textContent)",
                    "yes,yes,no,no,yes,yes");
    assert_page_has("7.html#page=9", "/two shortcuts.*Figure 2/.test(byId('text').textContent)",
                    "true");
}

/* Lesson 8 has the widest badges next to its headlines. */
static void headlines_fit_a_phone(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
    export_lesson("8");
    assert_page_has("8.html",
                    "marks('p').flatMap(page => show(page) ?? "
                    "[document.querySelector('.headline p')]"
                    ".filter(p => p.scrollHeight > p.clientHeight + 2).map(p => p.textContent))",
                    "");
}

static void figure_8_is_easy_to_read(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
    export_lesson("8");
    assert_page_has("8.html#6", "document.querySelector('#text strong').textContent",
                    "Why would peers 2 and 3 vote for it?");
    assert_page_has("8.html#8", "document.querySelector('.harmful').textContent", "was pear!");
    assert_page_has("8.html#17", "byId('text').innerHTML.includes('\"unbroken\">term-4<')", "true");
    assert_page_has("8.html#8",
                    "[...document.querySelector('.entry:has(.was)').children].slice(2)"
                    ".map(part => part.getBoundingClientRect())"
                    ".every((box, i, all) => i === 0 || box.top >= all[i - 1].bottom)",
                    "true");
    assert_page_has("8.html#8",
                    "[true, false].map(isNarrow => make('div', {}, ...pictureOf(frames[current], "
                    "isNarrow)).querySelector('.legend i').textContent)",
                    "t1,term 1");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(prediction_fits_a_phone),
        cmocka_unit_test(slides_keep_their_layout),
        cmocka_unit_test(slides_have_large_terms_and_commands),
        cmocka_unit_test(lesson_about_elections_hides_the_logs),
        cmocka_unit_test(answer_has_its_context_and_the_deleted_entries),
        cmocka_unit_test(labels_cover_no_card_and_the_stale_read_is_visible),
        cmocka_unit_test(followers_show_their_votes_during_an_election),
        cmocka_unit_test(figure_7_has_a_color_for_each_term),
        cmocka_unit_test(headline_states_the_point_of_a_slide),
        cmocka_unit_test(handout_prints_answers_on_later_sheets_and_in_a_key),
        cmocka_unit_test(plan_decides_whether_slides_show_the_commit_index),
        cmocka_unit_test(log_repair_compares_its_shortcut_with_figure_2),
        cmocka_unit_test(headlines_fit_a_phone),
        cmocka_unit_test(figure_8_is_easy_to_read),
    };
    GROUP_TESTS(tests);

    TESTS_IN(LONG_RUN, "*");
    return group_run_with("web_slides", pages_setup, pages_teardown);
}

/* tests/web_picture_test.c - the picture on a web page, in headless Chromium. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "tests/harness/browser.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/files.h"
#include "tests/harness/sandbox.h"

static struct browser *browser;

static int open_browser(void **state)
{
    UNUSED(state);
    sandbox_open();
    if (browser_is_installed()) browser = browser_open();
    return 0;
}

static int close_browser(void **state)
{
    if (browser != NULL) browser_close(browser);
    return sandbox_teardown_failed(state);
}

/* Open a page on a phone, and check the value of a JavaScript expression. */
static void assert_page_has(const char *name, const char *expression, const char *wanted)
{
    char url[512], ready[128];
    snprintf(url, sizeof(url), "file://%s", sandbox_path(name));
    snprintf(ready, sizeof(ready),
             "location.href.endsWith('%s') && typeof current == 'number' && current >= 0", name);
    browser_set_screen(browser, &(struct browser_screen){ 390, 800, true, false });
    /* load the page anew, because an open page rewrites a link such as #4 */
    browser_visit(browser, "about:blank", "location.href === 'about:blank'");
    browser_visit(browser, url, ready);
    char *value = browser_evaluate(browser, expression);
    assert_string_equal(value, wanted);
    free(value);
}

/* Lesson 4 has the tallest picture, with both the ring and five logs. */
static void prediction_fits_a_phone(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    assert_int_equal(RUN("learn", "4", "--headless", "--html", sandbox_path("4.html")).code, 0);
    assert_page_has("4.html#page=5",
                    "!byId('choices').hidden && document.documentElement.scrollHeight", "800");
}

/* The page opens at step 1. At the cause, peer 1 counts a vote that has just arrived. */
static void explanation_draws_the_message_of_its_step(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    struct output output =
        RUN("sim", "--seed", "1", "--bug", "stale-vote-reply", "plans/bugs/stale-vote-reply.plan",
            "--html", sandbox_path("bug.html"));
    assert_int_equal(output.code, 3);
    assert_page_has("bug.html", "document.title + ' ' + currentStep()",
                    "Bug stale-vote-reply: invalid leader · Ringside 0");
    assert_page_has("bug.html",
                    "document.querySelector('#numbers .cause').click() ?? "
                    "frames[current].named.message + ' ' + "
                    "[...document.querySelectorAll('.ring .pill')].map(pill => pill.textContent)",
                    "2,1,yes yes");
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
    if (browser == NULL) skip();
    assert_int_equal(RUN("learn", "4", "--headless", "--html", sandbox_path("4.html")).code, 0);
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
    if (browser == NULL) skip();
    assert_int_equal(RUN("learn", "6", "--headless", "--html", sandbox_path("6.html")).code, 0);
    assert_page_has("6.html#page=3", "document.querySelector('.log').textContent",
                    "1t1noopt1x=1[t1]x=2[t1]x=3");
    browser_set_screen(browser, &(struct browser_screen){ 1280, 720, false, false });
    char *small = browser_evaluate(
        browser, "drawScreen() ?? [...document.querySelectorAll('#stage :is(.term, .command)')]"
                 ".map(text => parseFloat(getComputedStyle(text).fontSize) * text.getScreenCTM().a)"
                 ".filter(size => size < 18).join()");
    assert_string_equal(small, "");
    free(small);
}

static void lesson_about_elections_hides_the_logs(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    assert_int_equal(RUN("learn", "2", "--headless", "--html", sandbox_path("2.html")).code, 0);
    assert_page_has("2.html",
                    "marks('p').some(page => show(page) ?? (/noop/.test(byId('words').innerText) ||"
                    "document.querySelector('#stage :is(.logs, .legend)') !== null))",
                    "false");
}

/* Page 4 of lesson 6 answers what happens to the two entries of the old leader. */
static void answer_has_its_context_and_the_deleted_entries(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    assert_int_equal(RUN("learn", "6", "--headless", "--html", sandbox_path("6.html")).code, 0);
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
        "drawScreen() ?? ['.pill', '.role'].map(part => [...document.querySelectorAll("
        "`.ring ${part} > rect`)].map(shape => shape.getBoundingClientRect()))"
        ".reduce((pills, cards) => (pills.length > 1) + ' ' + cards.filter(a => pills.some(b => "
        "a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom)).length)";
    if (browser == NULL) skip();
    assert_int_equal(RUN("learn", "10", "--headless", "--html", sandbox_path("10.html")).code, 0);
    assert_page_has("10.html#page=3", count_covered, "true 0");
    browser_set_screen(browser, &(struct browser_screen){ 1280, 720, false, false });
    char *covered = browser_evaluate(browser, count_covered);
    assert_string_equal(covered, "true 0");
    free(covered);
    assert_page_has("10.html#page=4",
                    "[...document.querySelectorAll('.log')].slice(0, 2).map(l => l.textContent)",
                    "1t1noopt1x=1[t1]x=3[t1]get x,2t1noopt1x=1t2noopt2x=2");
}

/* On page 3 of lesson 9, the votes for peer 5 are lost, so only the voters can show them. */
static void followers_show_their_votes_during_an_election(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    assert_int_equal(RUN("learn", "9", "--headless", "--html", sandbox_path("9.html")).code, 0);
    assert_page_has(
        "9.html",
        "marks('p').slice(0, 3).map(page => show(page) ?? [...document.querySelectorAll("
        "'.ring .role:has(.timer) .ballot')].map(vote => vote.textContent)).join('|')",
        "||voted for 5,voted for 5,voted for 5,voted for 5");
}

static const char story[] = "cluster 5 seed 7 preset watch\ntimeout 1\nwait 1s\n"
                            "partition 1 2 | 3 4 5\npropose red on 1\nwait 100ms\n"
                            "timeout 3\nwait 1s\n"
                            "put color blue on 3\nheal\nwait 1s\ntimeout all\nwait 500ms\n";

/* Simulate a plan, and write the page from the file of its recording. Return what `play` prints. */
static struct output write_page(const char *plan, const char *name)
{
    const char *recording = sandbox_path("run.rec");
    assert_int_equal(RUN("sim", sandbox_file("run.plan", plan), "--record", recording).code, 0);
    struct output output = RUN("play", recording, "--html", sandbox_path(name));
    assert_int_equal(output.code, 0);
    return output;
}

static void peers_are_large_on_a_desktop(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    write_page(story, "large.html");
    assert_page_has("large.html", "current", "0");
    browser_set_screen(browser, &(struct browser_screen){ 1440, 900, false, false });
    char *value = browser_evaluate(
        browser, "drawScreen() ?? "
                 "document.querySelector('.ring .role').getBoundingClientRect().width > 160");
    assert_string_equal(value, "true");
    free(value);
}

static void page_describes_a_lost_write_and_a_split_vote(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    write_page(story, "story.html");
    assert_page_has("story.html", "document.title",
                    "run.plan: a partition, a split vote and a lost write · Ringside");
    assert_page_has(
        "story.html",
        "frames.some((_, i) => show(i) ?? [...document.querySelectorAll('.ring .pill rect')]"
        ".map(pill => pill.getBoundingClientRect()).some((a, n, all) => all.slice(0, n).some("
        "b => a.left + 1 < b.right && b.left + 1 < a.right && a.top + 2 < b.bottom && b.top + 2 < "
        "a.bottom))) + ' ' + (show(0) ?? current)",
        "false 0");
    assert_page_has("story.html", "chosenView + ' ' + current", "picture 0");
    assert_page_has("story.html",
                    "[0, 1].map(() => ['offer', 'numbers'].find(id => byId(id).offsetHeight > 0) + "
                    "(byId('offer').click() ?? byId('numbers').offsetHeight > 0)).join()",
                    "offertrue,numberstrue");
    assert_page_has("story.html",
                    "[...document.querySelectorAll('#chapters span')].slice(2)"
                    ".map(row => row.innerText).join('\\n')",
                    "partition 1 2 | 3 4 5\n"
                    "write to peer 1: \"red\"\n"
                    "peer 3 is candidate in term 2 (forced timeout)\n"
                    "peer 3 is leader of term 2\n"
                    "write to peer 3: put color blue\n"
                    "heal\n"
                    "lost write: \"red\"\n"
                    "split vote in term 3: peers 1, 2, 4, 5 are candidates (forced timeout)");
    assert_page_has("story.html",
                    "actions.explain() ?? explanationSteps()[0].innerText.includes('red') + "
                    "' ' + document.querySelector('.log').textContent",
                    "true 1t1noop[t1]red");
    assert_page_has("story.html", "byId('numbers').firstChild.textContent", "Why \"red\" was lost");
}

static void page_explains_a_stall(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    write_page(
        "cluster 5 seed 1\ntimeout 1\nwait leader 1\nwait 100ms\nslow-disk 1ms on 2\nkill 3 4\n"
        "drop 100% on 5 > 1\npropose x on 1\nwait 3s\n",
        "stall.html");
    assert_page_has("stall.html",
                    "show(frames.length - 1) ?? ['.headline p', '.pill.fault', '#offer']"
                    ".map(part => document.querySelector(part).textContent.trim()).join('|') + "
                    "'|' + document.querySelectorAll('.ring .cut').length",
                    "Peer 1 leads term 1. No commit for 2 s.|slow disk|"
                    "Explain why peer 1 cannot commit entry 2|1");
    assert_page_has("stall.html", "document.title.split(': ')[1]",
                    "lost messages, a slow disk and a crash · Ringside");
}

static void part_of_a_run_explains_its_own_stall(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    write_page("cluster 3 seed 1\ntimeout 1\nat 1s slow-disk 1ms on 1 2\nkill 2 3\npropose x on 1\n"
               "wait 2s\nrestart all\nwait 1s\n",
               "whole.html");
    assert_int_equal(
        RUN("play", sandbox_path("run.rec"), "--html", sandbox_path("part.html"), "--to", "2s")
            .code,
        0);
    assert_page_has("whole.html",
                    "byId('offer').hidden + ' ' + byId('chapters').innerText.match(/slow-disk.*/g)",
                    "true slow-disk 1ms on 1 2");
    assert_page_has("part.html", "byId('offer').textContent",
                    "Explain why peer 1 cannot commit entry 2");
}

/* Two steps of this explanation share a frame. */
static void each_step_is_a_large_caption_that_does_not_scroll(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    write_page(story, "caption.html");
    assert_page_has("caption.html", "byId('sentences').innerText.trim()",
                    "Peers 1-5 start in term 0");
    browser_set_screen(browser, &(struct browser_screen){ 1280, 720, false, false });
    char *wrong = browser_evaluate(
        browser, "explanationSteps().filter(step => (actions['explain-next'](), "
                 "byId('sentences').innerText.trim() !== step.textContent || "
                 "parseFloat(getComputedStyle(byId('story')).fontSize) < 20 || "
                 "byId('stage').scrollHeight > byId('stage').clientHeight)).length + ' ' + "
                 "(new Set(explainedFrames()).size < explanationSteps().length)");
    assert_string_equal(wrong, "0 true");
    free(wrong);
}

static void partition_has_regions_instead_of_cut_links(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    write_page(story, "sides.html");
    assert_page_has("sides.html",
                    "go(chapters[3]) ?? [...document.querySelectorAll("
                    "'.side, .cut, .cross')].map(part => part.textContent).join()",
                    "majority,minority");
    assert_page_has("sides.html",
                    "seatsOf([[1, 5], [2, 3, 4]], 5) + ' ' + seatsOf([[1, 3], [2, 4, 5]], 5)",
                    "1,2,3,4,5 1,3,2,4,5");
}

static void every_peer_starts_with_a_name_and_a_timer(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    write_page(story, "start.html");
    assert_page_has("start.html",
                    "[...document.querySelectorAll('.ring .role:has(.timer) .name')]"
                    ".map(name => name.textContent).join()",
                    "peer 1,peer 2,peer 3,peer 4,peer 5");
}

static void leader_shows_its_votes_until_its_first_client_entry(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    write_page("cluster 3 seed 7 preset watch\ntimeout 1\nwait 1s\nput x 1\nwait 1s\n",
               "votes.html");
    assert_page_has("votes.html",
                    "frames.map((_, i) => show(i) ?? document.querySelector('.ring .leader'))"
                    ".filter(Boolean).map(card => card.textContent + "
                    "card.querySelectorAll('circle').length)"
                    ".filter((text, i, all) => text !== all[i - 1]).join()",
                    "peer 1term 1leadervotes3,peer 1term 1leader0");
}

static void terminal_ends_with_its_borders_and_fills_its_blocks(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    write_page(story, "terminal.html");
    assert_page_has("terminal.html", "[...'▀▄█║╬═'].map(c => cell(c).className).join()",
                    "block,block,block,line,line,");
    browser_set_screen(browser, &(struct browser_screen){ 1280, 720, false, false });
    char *corner = browser_evaluate(
        browser, "showView('terminal') ?? "
                 "[...screenBox.children].findLast(row => row.offsetHeight).textContent[0]");
    assert_string_equal(corner, "╰");
    free(corner);
    char *is_whole = browser_evaluate(
        browser, "Number.isInteger(screenBox.firstChild.getBoundingClientRect().height)");
    assert_string_equal(is_whole, "true");
    free(is_whole);
}

static void quiet_run_keeps_its_heartbeats_within_a_megabyte(void **state)
{
    UNUSED(state);
    struct stat file;
    struct output output =
        write_page("cluster 5 seed 7 preset watch\nput x 1\nwait 74s\n", "quiet.html");
    assert_null(strstr(output.err, "leaves out"));
    assert_int_equal(stat(sandbox_path("quiet.html"), &file), 0);
    assert_true(file.st_size < 1000 * 1000);
}

static void figure_7_has_a_color_for_each_term(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    assert_int_equal(RUN("learn", "7", "--headless", "--html", sandbox_path("7.html")).code, 0);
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
    if (browser == NULL) skip();
    assert_int_equal(RUN("learn", "4", "--headless", "--html", sandbox_path("4.html")).code, 0);
    assert_page_has("4.html#page=3", "document.querySelector('.headline p').textContent",
                    "A follower stores an entry before it replies");
    assert_page_has("4.html#page=3",
                    "actions.step() ?? document.querySelector('.headline span').textContent === "
                    "JSON.parse(frames[current].state).summary[0]",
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
    if (browser == NULL) skip();
    assert_int_equal(RUN("learn", "8", "--headless", "--html", sandbox_path("8.html")).code, 0);
    assert_page_has("8.html", "marks('p').length", "18");
    if (!browser_save_printed_text(browser, sandbox_path("8.txt"))) skip();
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
    if (browser == NULL) skip();
    assert_int_equal(RUN("learn", "4", "--headless", "--html", sandbox_path("4.html")).code, 0);
    assert_page_has("4.html", indexes, "00000,00000,00000,10000,11111,22211,22211");
    assert_int_equal(RUN("learn", "6", "--headless", "--html", sandbox_path("6.html")).code, 0);
    assert_page_has("6.html", indexes, ",,,,");
}

/* Figure 2 needs one rejection for each index by which next_index moves back. */
static void log_repair_compares_its_shortcut_with_figure_2(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    assert_int_equal(RUN("learn", "7", "--headless", "--html", sandbox_path("7.html")).code, 0);
    assert_page_has("7.html",
                    "marks('p').slice(3, 6).map(i => JSON.parse(frames[i].state).repair.next + 1)",
                    "11,7,4");
    assert_page_has("7.html#page=9", "/two shortcuts.*Figure 2/.test(byId('text').textContent)",
                    "true");
}

/* Lesson 8 has the widest badges next to its headlines. */
static void headlines_fit_a_phone(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    assert_int_equal(RUN("learn", "8", "--headless", "--html", sandbox_path("8.html")).code, 0);
    assert_page_has("8.html",
                    "marks('p').flatMap(page => show(page) ?? "
                    "[document.querySelector('.headline p')]"
                    ".filter(p => p.scrollHeight > p.clientHeight + 2).map(p => p.textContent))",
                    "");
}

static void figure_8_is_easy_to_read(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    assert_int_equal(RUN("learn", "8", "--headless", "--html", sandbox_path("8.html")).code, 0);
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

/* Simulate a plan, and save its web page as run.html. */
static void export_plan(const char *text)
{
    file_write_text(sandbox_path("run.plan"), text);
    assert_int_equal(RUN("sim", sandbox_path("run.plan"), "--html", sandbox_path("run.html")).code,
                     0);
}

static void late_candidate_has_its_own_row(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    export_plan("cluster 3 preset hand\nisolate 1\ntimeout 1\nwait 5s\ntimeout 2\nwait leader\n");
    assert_page_has("run.html",
                    "listEvents().filter(row => /candidate/.test(row.text))"
                    ".map(row => Math.round(frames[row.frame].time) + ' ' + row.text.slice(0, 9))",
                    "0 peer 1 is,5 peer 2 is");
}

static void page_says_what_it_leaves_out(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    export_plan("cluster 3\nload put 200/s\nwait leader\nwait 3s\n");
    assert_page_has("run.html", "byId('omitted').textContent",
                    "This page leaves out heartbeats and replication messages.");
}

static void graph_shows_what_a_fault_costs_under_load(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    export_plan("cluster 3\nwait leader\nload put 200/s\nwait 2s\nkill all\nwait 1s\n"
                "restart all\nwait 2s\n");
    assert_page_has("run.html",
                    "[1.5, 3].map(time => rates[frames.findIndex(frame => frame.time > time)])"
                    ".map(rate => 50 * Math.round(rate / 50)) + ' ' + rates.some(rate => rate < 0)",
                    "200,0 false");
    assert_page_has("run.html",
                    "new Set(['#graph svg', '#marks'].map(part => document.querySelector(part)"
                    ".getBoundingClientRect()).map(box => box.left + ' ' + box.right)).size",
                    "1");
    assert_page_has(
        "run.html",
        "(button('phases').click(), phases[1].click(), "
        "document.querySelector('#phases tr:has([aria-current=true]) .worse').innerText + ' ' + "
        "(+slider.value).toFixed(1) + ' ' + byId('labels').children[1].innerText)",
        "0 0.4 kill 1 2 3");
    export_plan(story);
    assert_page_has("run.html", "byId('graph').hidden && button('phases').hidden", "true");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(peers_are_large_on_a_desktop),
        cmocka_unit_test(page_describes_a_lost_write_and_a_split_vote),
        cmocka_unit_test(page_explains_a_stall),
        cmocka_unit_test(part_of_a_run_explains_its_own_stall),
        cmocka_unit_test(each_step_is_a_large_caption_that_does_not_scroll),
        cmocka_unit_test(partition_has_regions_instead_of_cut_links),
        cmocka_unit_test(every_peer_starts_with_a_name_and_a_timer),
        cmocka_unit_test(leader_shows_its_votes_until_its_first_client_entry),
        cmocka_unit_test(terminal_ends_with_its_borders_and_fills_its_blocks),
        cmocka_unit_test(quiet_run_keeps_its_heartbeats_within_a_megabyte),
        cmocka_unit_test(prediction_fits_a_phone),
        cmocka_unit_test(slides_keep_their_layout),
        cmocka_unit_test(slides_have_large_terms_and_commands),
        cmocka_unit_test(lesson_about_elections_hides_the_logs),
        cmocka_unit_test(answer_has_its_context_and_the_deleted_entries),
        cmocka_unit_test(labels_cover_no_card_and_the_stale_read_is_visible),
        cmocka_unit_test(followers_show_their_votes_during_an_election),
        cmocka_unit_test(explanation_draws_the_message_of_its_step),
        cmocka_unit_test(figure_7_has_a_color_for_each_term),
        cmocka_unit_test(headline_states_the_point_of_a_slide),
        cmocka_unit_test(handout_prints_answers_on_later_sheets_and_in_a_key),
        cmocka_unit_test(plan_decides_whether_slides_show_the_commit_index),
        cmocka_unit_test(log_repair_compares_its_shortcut_with_figure_2),
        cmocka_unit_test(headlines_fit_a_phone),
        cmocka_unit_test(figure_8_is_easy_to_read),
        cmocka_unit_test(late_candidate_has_its_own_row),
        cmocka_unit_test(page_says_what_it_leaves_out),
        cmocka_unit_test(graph_shows_what_a_fault_costs_under_load),
    };
    return cmocka_run_group_tests(tests, open_browser, close_browser);
}

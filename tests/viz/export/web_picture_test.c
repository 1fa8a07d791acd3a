/* tests/viz/export/web_picture_test.c - the picture on the web page of a run, in headless
 * Chromium. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/skip.h"
#include "tests/harness/viz/pages.h"
#include "tests/harness/wording.h"

/* The page opens at step 1. At the cause, peer 1 counts a vote that has just arrived. */
static void explanation_draws_the_message_of_its_step(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
    struct output output =
        RUN("sim", "--no-shrink", "--seed", "1", "--bug", "stale-vote-reply",
            "plans/bugs/stale-vote-reply.plan", "--html", sandbox_path("bug.html"));
    assert_int_equal(output.code, 3);
    assert_page_has("bug.html", "/^In short: .* counts .* vote/.test(byId('cause').innerText)",
                    "true");
    assert_page_has("bug.html", "document.title + ' ' + currentStep()",
                    "Bug stale-vote-reply: invalid leader · Ringside 0");
    assert_page_has("bug.html",
                    "document.querySelector('#numbers .cause').click() ?? "
                    "Object.values(player.explanation.steps[currentStep()].named.message) + ' ' + "
                    "[...document.querySelectorAll('.ring .pill')].map(pill => pill.textContent)",
                    "2,1,yes,vote yes");

    /* on a phone, the long reason leaves room for the logs */
    assert_page_has("bug.html",
                    "document.querySelector('.log').getBoundingClientRect().bottom < "
                    "byId('controls').getBoundingClientRect().top",
                    "true");

    /* in a low one, the whole picture and the steps are in view */
    browser_set_screen(browser, &(struct browser_screen){ 390, 664, true, false });
    char *is_in_view = browser_evaluate(
        browser, "document.querySelector('.logs').getBoundingClientRect().bottom <= "
                 "byId('story').getBoundingClientRect().top && "
                 "byId('numbers').getBoundingClientRect().bottom <= 664");
    assert_string_equal(is_in_view, "true");
    free(is_in_view);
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
    if (browser == NULL) skip_for_package("chromium");
    write_page(story, "large.html");
    assert_page_has("large.html", "current", "0");
    browser_set_screen(browser, &(struct browser_screen){ 1440, 900, false, false });
    char *value = browser_evaluate(
        browser, "drawStage() ?? "
                 "document.querySelector('.ring .role').getBoundingClientRect().width > 160");
    assert_string_equal(value, "true");
    free(value);
}

static void page_describes_a_lost_write_and_a_split_vote(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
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
    assert_page_has(
        "story.html",
        "[...document.querySelectorAll('#chapters span')].slice(2)"
        ".map(row => row.innerText).join('\\n')",
        worded("partition 1 2 | 3 4 5\n"
               "write to peer 1: \"red\"\n"
               "peer 3 is candidate in term 2 (forced timeout)\n"
               "peer 3 <<BECAME_LEADER term=2>>\n"
               "write to peer 3: put color blue\n"
               "heal\n"
               "lost write: \"red\"\n"
               "split vote in term 3: peers 1, 2, 4, 5 are candidates (forced timeout)"));
    assert_page_has("story.html",
                    "actions.explain() ?? player.explanation.steps[0].text.includes('red') + "
                    "' ' + document.querySelector('.log').textContent",
                    "true 1t1noop[t1]red");
    assert_page_has("story.html", "actions.explain() ?? byId('numbers').firstChild.textContent",
                    "Why \"red\" was lost");
}

static void page_explains_a_stall(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
    write_page(
        "cluster 5 seed 1\ntimeout 1\nwait leader 1\nwait 100ms\nslow-disk 1ms on 2\nkill 3 4\n"
        "drop 100% on 5 > 1\npropose x on 1\nwait 3s\n",
        "stall.html");
    assert_page_has("stall.html",
                    "show(frames.length - 1) ?? ['.headline p', '.pill.fault', '#offer']"
                    ".map(part => document.querySelector(part).textContent.trim()).join('|') + "
                    "'|' + document.querySelectorAll('.ring .cut').length",
                    "Peers 3\u00a04 are dead, and peer 5 cannot reply to peer 1, so peer 1 has no "
                    "majority. No commit for 2 s.|slow disk|"
                    "Explain: Why peer 1 cannot commit entry 2|1");
    assert_page_has("stall.html", "document.title.split(': ')[1]",
                    "lost messages, a slow disk and a crash · Ringside");
}

static void part_of_a_run_explains_its_own_stall(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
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
                    "Explain: Why peer 1 cannot commit entry 2");
}

/* Two steps of this explanation share a frame. */
static void each_step_is_a_large_caption_that_does_not_scroll(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
    write_page(story, "caption.html");
    assert_page_has("caption.html", "byId('sentences').innerText.trim()",
                    worded("Peers 1-5 <<STARTED many knows_term term=0>>"));
    browser_set_screen(browser, &(struct browser_screen){ 1280, 720, false, false });
    char *wrong = browser_evaluate(
        browser,
        "actions.explain() ?? player.explanation.steps.filter((step, n) => ("
        "n > 0 && actions['explain-next'](), "
        "byId('sentences').innerText.trim() !== step.text || "
        "parseFloat(getComputedStyle(byId('story')).fontSize) < 20 || "
        "byId('stage').scrollHeight > byId('stage').clientHeight)).length + ' ' + "
        "player.explanation.steps.some((step, n, all) => step.place === all[n + 1]?.place)");
    assert_string_equal(wrong, "0 true");
    free(wrong);
}

static void partition_has_regions_instead_of_cut_links(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
    write_page(story, "sides.html");
    assert_page_has("sides.html",
                    "go(player.story.chapters[3].place) ?? [...document.querySelectorAll("
                    "'.side, .cut, .cross')].map(part => part.textContent).join()",
                    "majority,minority");
    assert_page_has("sides.html",
                    "seatsOf([[1, 5], [2, 3, 4]], 5) + ' ' + seatsOf([[1, 3], [2, 4, 5]], 5)",
                    "1,2,3,4,5 1,3,2,4,5");
}

static void every_peer_starts_with_a_name_and_a_timer(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
    write_page(story, "start.html");
    assert_page_has("start.html",
                    "[...document.querySelectorAll('.ring .role:has(.timer) .name')]"
                    ".map(name => name.textContent).join()",
                    "1,2,3,4,5");
}

static void candidates_show_their_timers_and_votes(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
    write_page("cluster 5 preset watch\ntimeout 1\nat 200ms timeout 2 3 4 5\nat 1s\n",
               "split.html");
    assert_page_has("split.html",
                    "show(frames.length - 1) ?? "
                    "document.querySelectorAll('.ring .candidate:has(.timer):has(.votes)').length",
                    "4");
}

static void leader_shows_its_votes_until_its_first_client_entry(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
    write_page("cluster 3 seed 7 preset watch\ntimeout 1\nwait 1s\nput x 1\nwait 1s\n",
               "votes.html");
    assert_page_has("votes.html",
                    "frames.map((_, i) => show(i) ?? document.querySelector('.ring .leader')"
                    "?.cloneNode(true))"
                    ".filter(Boolean).map(card => card.textContent + "
                    "card.querySelectorAll('.votes circle').length)"
                    ".filter((text, i, all) => text !== all[i - 1]).join()",
                    "1leaderterm 1votes3,1leaderterm 10");
}

static void terminal_ends_with_its_borders_and_fills_its_blocks(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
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

/* Simulate a plan, and save its web page as run.html. */
static void export_plan(const char *text)
{
    file_write_text(sandbox_path("run.plan"), text);
    assert_int_equal(
        RUN("sim", "--no-shrink", sandbox_path("run.plan"), "--html", sandbox_path("run.html"))
            .code,
        0);
}

static void late_candidate_has_its_own_row(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
    export_plan("cluster 3 preset hand\nisolate 1\ntimeout 1\nwait 5s\ntimeout 2\nwait leader\n");
    assert_page_has("run.html",
                    "player.story.chapters.filter(at => /candidate/.test(at.text))"
                    ".map(at => Math.round(at.time) + ' ' + at.text.slice(0, 9))",
                    "0 peer 1 is,5 peer 2 is");
}

static void page_says_what_it_leaves_out(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
    export_plan("cluster 3\nload put 200/s\nwait leader\nwait 3s\n");
    assert_page_has("run.html", "byId('omitted').textContent",
                    "This page leaves out heartbeats and replication messages.");
}

static void graph_shows_what_a_fault_costs_under_load(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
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

static void page_lists_the_users_writes_but_not_those_of_the_load(void **state)
{
    UNUSED(state);
    static const char writes[] = "player.story.chapters"
                                 ".filter(row => 'wl'.includes(row.kind))"
                                 ".map(row => row.text).join('|')";
    if (browser == NULL) skip_for_package("chromium");
    export_plan("cluster 3\ntimeout 1\nwait leader\nload put 20/s\nwait 500ms\nput x 1\n");
    assert_page_has("run.html", writes, "write to peer 1: put x 1");
    export_plan("cluster 3\nwait leader\nput x 1\nload put 500/s\nwait 3s\n");
    assert_page_has("run.html", writes, "write: put x 1");
}

static void cell_of_a_long_entry_shows_the_start_of_its_value(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip_for_package("chromium");
    write_page("cluster 3\nput приветствие \"Добрый день, дорогие студенты!\"\nwait 1s\n",
               "long.html");
    assert_page_has("long.html",
                    "show(frames.length - 1) ?? [...document.querySelectorAll('.log .entry')]"
                    ".filter(entry => /Доб[^#]*$/.test(entry.textContent)).length",
                    "3");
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
        cmocka_unit_test(candidates_show_their_timers_and_votes),
        cmocka_unit_test(leader_shows_its_votes_until_its_first_client_entry),
        cmocka_unit_test(terminal_ends_with_its_borders_and_fills_its_blocks),
        cmocka_unit_test(quiet_run_keeps_its_heartbeats_within_a_megabyte),
        cmocka_unit_test(explanation_draws_the_message_of_its_step),
        cmocka_unit_test(late_candidate_has_its_own_row),
        cmocka_unit_test(page_says_what_it_leaves_out),
        cmocka_unit_test(graph_shows_what_a_fault_costs_under_load),
        cmocka_unit_test(page_lists_the_users_writes_but_not_those_of_the_load),
        cmocka_unit_test(cell_of_a_long_entry_shows_the_start_of_its_value),
    };
    GROUP_TESTS(tests);

    TESTS_IN(LONG_RUN, "*");
    return group_run_with("web_picture", pages_setup, pages_teardown);
}

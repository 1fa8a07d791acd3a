/* tests/ctl/playground/playground_test.c - the playground in Chromium, with real clicks and keys.
 * The Makefile builds the page with this program if Emscripten is installed. */
#include "fault/random/random_plan.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/skip.h"
#include "tests/harness/viz/pages.h"

#include <ctype.h>
#include <jansson.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#define LED_BY_1 "cluster 5 preset watch\ntimeout 1\n"
#define LEADER "page.frame.state.leader"
#define PEER(id) "[data-do=peer][data-value=\"" #id "\"]"
#define OFFER(verb) "#popup [data-value^=" verb "]"

static const struct browser_screen laptop = { 1366, 768, false, false },
                                   phone = { 390, 760, true, true };

/* The result is valid until the next call. */
static const char *value_of(const char *expression)
{
    static char *value;
    free(value);
    return value = browser_evaluate(browser, expression);
}

#define AWAIT(condition) WAIT_UNTIL(strcmp(value_of("Boolean(" condition ")"), "true") == 0)

/* Wait until the page has handled all input so far. */
static void settle(void)
{
    value_of("window.isSettled = false, enqueue(() => isSettled = true)");
    AWAIT("isSettled");
}

static void click(const char *selector)
{
    value_of("window.hasClicked = false, addEventListener('click', () => hasClicked = true)");
    browser_click(browser, selector);
    AWAIT("hasClicked");
    settle();
}

static void press(const char *key)
{
    browser_press(browser, key);
    settle();
}

static void visit(const char *url)
{
    browser_visit(browser, "about:blank", "location.href === 'about:blank'");
    browser_visit(browser, url, "typeof page === 'object'");
    settle();
}

/* Open a link to a plan, or the bare page if `plan` is NULL. */
static void open_plan(const struct browser_screen *screen, const char *plan)
{
    if (browser == NULL) skip_for_package("chromium");
    if (system("command -v emcc >/dev/null") != 0) skip_for_package("emscripten");

    char program[PATH_MAX], *url;
    assert_non_null(realpath(program_path(), program));
    size_t size;
    FILE *file = open_memstream(&url, &size);
    fprintf(file, "file://%s/../../playground.html%s", program, plan != NULL ? "#plan=" : "");
    for (; plan != NULL && *plan != '\0'; plan++)
        fprintf(file, isalnum((unsigned char)*plan) ? "%c" : "%%%02x", (unsigned char)*plan);
    fclose(file);

    browser_set_screen(browser, screen);
    visit(url);
    free(url);
}

/* Stop at a fixed moment, so that the speed of this machine cannot change the story. */
static void go_to(double seconds)
{
    char script[64];
    snprintf(script, sizeof(script), "perform('seek', %.0f)", seconds * 1e9);
    value_of(script);
    settle();
}

/* Headless Chromium cannot open a menu. */
static void choose(const char *id, const char *value)
{
    char script[256];
    snprintf(script, sizeof(script),
             "Object.assign(byId('%s'), {value: '%s'}).dispatchEvent(new Event('change'))", id,
             value);
    value_of(script);
    settle();
}

/* Check that `ringside sim` agrees with the page's run. `bug` may be NULL. Return its exit code. */
static int assert_same_as_native(const char *plan, const char *bug)
{
    const char *path = sandbox_file("playground.plan", plan);
    struct output native = RUN("sim", "--no-shrink", path, bug != NULL ? "--bug" : NULL, bug);
    assert_contains(native.out, value_of("`hash: \"${page.run.hash}\"`"));
    assert_contains(
        native.out,
        value_of("`safe: \"${page.run.failure?.title.startsWith('UNSAFE') ? 'no' : 'yes'}\"`"));
    assert_string_equal(value_of("!page.run.failure"), native.code == 0 ? "true" : "false");
    return native.code;
}

/* ---- what a visitor does ---- */

static void killed_leader_is_replaced(void **state)
{
    UNUSED(state);
    open_plan(&laptop, NULL);
    choose("pace", "4");
    AWAIT(LEADER);
    go_to(4.1);
    value_of("window.first = " LEADER);

    click(".ring .leader");
    click(OFFER("kill"));
    assert_contains(value_of("byId('editor').value"), "at 4.1s kill ");
    click("[data-do=play]");
    AWAIT(LEADER " && " LEADER " !== first");

    go_to(13.9);
    click("[data-do=play]");
    AWAIT("page.frame.time > 14e9"); /* the plan has grown */
}

/* Only press what the guide points at. */
static void guide_leads_to_a_lost_write_on_a_phone(void **state)
{
    UNUSED(state);
    open_plan(&phone, NULL);
    go_to(4.1);
    click(".hinted");
    click(".hinted");
    click("[data-do=write-here]");
    go_to(9);
    assert_contains(value_of("byId('writes').textContent"), "on 2 of 5 peers");

    click(".hinted");
    go_to(11);
    click("[data-do=write]");
    go_to(12);
    assert_string_equal(
        value_of("[...byId('writes').querySelectorAll('li')].map(item => item.className)"),
        "write-committed,write-lost");

    click(".write-lost button");
    assert_contains(value_of("byId('explanation').innerText"), "Why x=1 was lost");
    assert_string_equal(value_of("document.documentElement.scrollWidth"), "390");
}

static void action_in_the_past_replaces_the_future_until_undone(void **state)
{
    UNUSED(state);
    static const char plan[] = LED_BY_1 "at 8s kill 1\nat 10s\n";
    open_plan(&laptop, plan);
    go_to(4);
    value_of("window.before = JSON.stringify(page.frame)");

    click("#slider");
    click(PEER(2));
    click(OFFER("pause"));
    go_to(9);
    assert_string_equal(value_of("page.frame.state.peers.map(peer => peer.condition)"),
                        "up,paused,up,up,up");
    go_to(4);
    assert_string_equal(value_of("before === JSON.stringify(page.frame)"), "true");

    click("[data-do=undo]");
    assert_string_equal(value_of("byId('editor').value"), plan);
}

static void links_and_messages_can_be_clicked(void **state)
{
    UNUSED(state);
    static const char link[] = "[data-do=link][data-value=\"2 3\"]";
    open_plan(&laptop, LED_BY_1 "at 10s\n");
    go_to(0.004);
    click("[data-do=message]");
    assert_contains(value_of("byId('popup').innerText"), "RequestVote: term 1, candidateId 1");

    go_to(1);
    click(link);
    assert_string_equal(value_of("page.frame.state.peers.map(peer => peer.cut)"), ",3,2,,");
    click(link);
    assert_string_equal(value_of("page.frame.state.peers.map(peer => peer.cut)"), ",,,,");
}

static void keyboard_is_enough(void **state)
{
    UNUSED(state);
    open_plan(&laptop, LED_BY_1 "at 10s\n");
    go_to(1);
    press("3");
    press("Tab");
    press(" ");
    for (int i = 0; i < 3; i++) press("Tab"); /* from peer 3 to the first link */
    press("Enter");
    assert_contains(value_of("page.run.plan"), "at 1s pause 3\nat 1s cut 1 2 > 1 2\n");

    press("ArrowRight");
    assert_string_equal(value_of("page.frame.time > 1e9"), "true");
    press(" ");
    assert_string_equal(value_of("page.isPlaying"), "true");
}

static void bug_stops_the_run_and_is_explained(void **state)
{
    UNUSED(state);
    open_plan(&laptop, NULL);
    choose("bugs", "commit-by-counting");
    choose("pace", "64");
    AWAIT("page.explanation && !page.isPlaying");
    assert_contains(value_of("byId('failure').innerText"), "UNSAFE");

    click("#explanation li:nth-child(2) button");
    assert_string_equal(value_of("page.frame.state.verdict"), "safe");
    assert_int_equal(assert_same_as_native(value_of("page.run.plan"), "commit-by-counting"), 3);
}

static void link_and_download_repeat_the_story(void **state)
{
    UNUSED(state);
    open_plan(&laptop, NULL);
    choose("peers", "7");
    click("#pre-vote");
    go_to(4);
    click("#loss");
    click("#delay");
    go_to(4.5);
    click("[data-do=heal]");
    click("[data-do=write]");
    char *url = browser_evaluate(browser, "location.href"),
         *hash = browser_evaluate(browser, "page.run.hash");

    visit(url);
    go_to(0);
    assert_string_equal(value_of("byId('hash').textContent"), hash);
    assert_contains(value_of("page.run.plan"), "pre-vote on\nat 4s drop 45%\nat 4s delay 500ms\n");
    assert_string_equal(value_of("page.frame.state.peers.length"), "7");
    free(url);
    free(hash);

    value_of("HTMLAnchorElement.prototype.click = function() { window.saved = "
             "decodeURIComponent(this.href.split(',')[1]) }");
    click("[data-do=show-plan]");
    click("[data-do=download]");
    assert_contains(value_of("saved"), "\nexpect leader ");
    assert_int_equal(assert_same_as_native(value_of("saved"), NULL), 0);
}

static void link_can_pause_at_the_start(void **state)
{
    UNUSED(state);
    open_plan(&laptop, NULL);
    char *url = browser_evaluate(browser, "location.href + '&at=0'");
    visit(url);
    free(url);
    assert_string_equal(value_of("[page.isPlaying, page.frame.time]"), "false,0");
}

static void edited_plan_has_no_hash_until_it_runs(void **state)
{
    UNUSED(state);
    open_plan(&laptop, "cluster 3\nwait 1m");
    click("[data-do=show-plan]");
    click("#editor");
    press("s");
    assert_string_equal(value_of("byId('hash').checkVisibility()"), "false");

    click("[data-do=apply]");
    assert_string_equal(value_of("byId('hash').checkVisibility()"), "true");
}

/* ---- hostile links ---- */

static void mistake_can_be_repaired_in_the_editor(void **state)
{
    UNUSED(state);
    open_plan(&laptop, "cluster 3\nwait 1");
    assert_contains(value_of("byId('error').innerText"), "playground.plan:2:6: ");

    click("#editor");
    press("m");
    click("[data-do=apply]");
    assert_string_equal(value_of("page.run.end + byId('error').innerText"), "60000000000");
}

#define TAG "<img src=//a onerror=f()>"
static void texts_cannot_inject_html(void **state)
{
    UNUSED(state);
    open_plan(&laptop, "cluster 3 preset hand\nsay \"</script>" TAG
                       "\"\ntimeout 1\nput \"<img>\" \"" TAG "\"\nwait 9m\n");
    assert_contains(value_of("byId('narration').innerText"), TAG);
    go_to(1);
    assert_contains(value_of("byId('writes').innerText"), TAG);
    assert_string_equal(value_of("document.images.length"), "0");

    open_plan(&laptop, "kill \"<img>\"");
    assert_contains(value_of("byId('error').innerText"), "<img>");
    assert_string_equal(value_of("document.images.length"), "0");
}

static void huge_and_endless_plans_are_stopped(void **state)
{
    UNUSED(state);
    static char huge[100000];
    memset(huge, 'a', sizeof(huge) - 1);
    open_plan(&laptop, huge);
    assert_contains(value_of("byId('error').innerText"), "too long");

    open_plan(&laptop, "cluster 3 preset watch\nwait 99m\n");
    go_to(9999);
    assert_contains(value_of("byId('failure').innerText"), "ten minutes");
    assert_contains(value_of("byId('editor').value"), "wait 99m");

    open_plan(&laptop, "load put bytes 500000\nwait 9m\n");
    assert_contains(value_of("byId('error').innerText"), "stopped");

    /* the engine's own limits cannot end a single step */
    value_of("engine.PATIENCE_MS = 500, location.hash = 'plan=rate 0%0Astep 1000m'");
    AWAIT("byId('error').innerText.includes('computes for too long')");
    value_of("engine.PATIENCE_MS = 1e6");
    click("[data-do=reset]");
    assert_string_equal(value_of("page.frame.state.verdict"), "safe");
}

/* ---- the same simulator ---- */

static void hundred_seeds_have_the_native_hashes_and_verdicts(void **state)
{
    UNUSED(state);
    open_plan(&laptop, NULL);
    go_to(0);
    value_of("engine.PATIENCE_MS = 1e6");

    int compared = 0, failures = 0;
    for (unsigned seed = 1; compared < 100; seed++) {
        assert_true(seed <= 130);
        char *plan = random_plan(seed), *script;
        const char *bug = seed % 5 == 0 ? "vote-not-stored" : NULL;
        json_t *request = json_pack("{ss,ss*}", "plan", plan, "bug", bug);
        char *text = json_dumps(request, 0);
        assert_true(asprintf(&script,
                             "enqueue(async () => page.run = await engine.call('run', %s))",
                             text) > 0);
        value_of(script);
        settle();

        /* a few random plans are too large for a browser */
        if (strcmp(value_of("'hash' in page.run"), "true") == 0) {
            failures += assert_same_as_native(plan, bug) != 0;
            compared++;
        } else print_message("# seed %u: %s\n", seed, value_of("page.run.error ?? page.run.limit"));

        json_decref(request);
        free(text);
        free(script);
        free(plan);
    }
    assert_in_range(failures, 1, 26);
}

static void page_has_made_no_request_and_no_error(void **state)
{
    UNUSED(state);
    open_plan(&laptop, NULL);
    assert_string_equal(browser_errors(browser), "");
}

int main(void)
{
    GROUP_TEST(killed_leader_is_replaced);
    GROUP_TEST(guide_leads_to_a_lost_write_on_a_phone);
    GROUP_TEST(action_in_the_past_replaces_the_future_until_undone);
    GROUP_TEST(links_and_messages_can_be_clicked);
    GROUP_TEST(keyboard_is_enough);
    GROUP_TEST(bug_stops_the_run_and_is_explained);
    GROUP_TEST(link_and_download_repeat_the_story);
    GROUP_TEST(link_can_pause_at_the_start);
    GROUP_TEST(edited_plan_has_no_hash_until_it_runs);
    GROUP_TEST(mistake_can_be_repaired_in_the_editor);
    GROUP_TEST(texts_cannot_inject_html);
    GROUP_TEST(huge_and_endless_plans_are_stopped);
    GROUP_TEST(hundred_seeds_have_the_native_hashes_and_verdicts);
    GROUP_TEST(page_has_made_no_request_and_no_error);

    TESTS_IN(LONG_RUN, "*");
    return group_run_with("playground", pages_setup, pages_teardown);
}

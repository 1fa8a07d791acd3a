/* tests/web_picture_test.c - the picture on a web page, in headless Chromium. */
#include <stdio.h>
#include <stdlib.h>

#include "tests/harness/browser.h"
#include "tests/harness/cmocka.h"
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

/* The page opens at the cause: peer 1 counts a vote that has just arrived. */
static void explanation_draws_the_message_of_its_step(void **state)
{
    UNUSED(state);
    if (browser == NULL) skip();
    struct output output =
        RUN("sim", "--seed", "1", "--bug", "stale-vote-reply", "plans/bugs/stale-vote-reply.plan",
            "--html", sandbox_path("bug.html"));
    assert_int_equal(output.code, 3);
    assert_page_has("bug.html",
                    "frames[current].named.message + ' ' + "
                    "[...document.querySelectorAll('.ring .pill')].map(pill => pill.textContent)",
                    "2,1,yes yes");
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
                    "When the links heal, what happens to peer 1's two entries? deleted[1][1]");
    assert_page_has("6.html#page=4",
                    "[...document.querySelector('.deleted .entry').children]"
                    ".map(part => part.getBBox().width).reduce((cell, text) => text < 0.8 * cell)",
                    "true");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(prediction_fits_a_phone),
        cmocka_unit_test(answer_has_its_context_and_the_deleted_entries),
        cmocka_unit_test(explanation_draws_the_message_of_its_step),
    };
    return cmocka_run_group_tests(tests, open_browser, close_browser);
}

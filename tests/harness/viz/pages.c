/* tests/harness/viz/pages.c - opens the browser, and evaluates expressions on a page. */
#include "tests/harness/viz/pages.h"

#include <stdio.h>
#include <stdlib.h>

#include "tests/harness/cmocka.h"
#include "tests/harness/sandbox.h"

struct browser *browser;

int pages_setup(void **state)
{
    UNUSED(state);
    sandbox_open();
    if (browser_is_installed()) browser = browser_open();
    return 0;
}

int pages_teardown(void **state)
{
    if (browser != NULL) browser_close(browser);
    return sandbox_teardown_failed(state);
}

void assert_page_has(const char *name, const char *expression, const char *wanted)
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

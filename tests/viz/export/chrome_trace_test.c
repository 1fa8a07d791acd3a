/* tests/viz/export/chrome_trace_test.c - a real reader loads the trace JSON: the performance panel
 * of Chromium's DevTools. Debian's Chromium does not include chrome://tracing. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/skip.h"
#include "tests/harness/viz/browser.h"

/* Parse the trace, and report the names of its processes and the number of its nested slices. The
 * reader is an internal module of DevTools, so another version of Chromium may lack it. */
static const char script[] =
    "import('./models/trace/trace.js').then(module => module.TraceModel.Model"
    "  .createWithAllHandlers()).then(async model => {"
    "    await model.parse((%s).traceEvents);"
    "    const { Meta, Renderer } = model.parsedTrace().data ?? model.parsedTrace();"
    "    return [...Meta.processNames.values()].map(event => event.args.name) + ' '"
    "           + Renderer.entryToNode.size;"
    "  }, () => 'no reader').catch(String).then(text => window.result = text)";

static bool has_result(struct browser *browser, char **result)
{
    free(*result);
    *result = browser_evaluate(browser, "window.result ?? ''");
    return **result != '\0';
}

static void devtools_reads_every_slice(void **state)
{
    UNUSED(state);
    if (!browser_is_installed()) skip_for_package("chromium");
    assert_int_equal(RUN("sim", "plans/election.plan", "--lanes", sandbox_path("a.json")).code, 0);
    char *trace = file_read_text(sandbox_path("a.json")), *expression, *result = NULL, wanted[128];
    snprintf(wanted, sizeof(wanted), "ringside,peer 1,peer 2,peer 3,peer 4,peer 5 %zu",
             count_matches(trace, "\"ph\":\"X\"") + count_matches(trace, "\"ph\":\"B\""));
    assert_true(asprintf(&expression, script, trace) > 0);
    struct browser *browser = browser_open();
    browser_visit(browser, "devtools://devtools/bundled/devtools_app.html",
                  "location.protocol === 'devtools:' && document.readyState === 'complete'");
    free(browser_evaluate(browser, expression));
    WAIT_UNTIL(has_result(browser, &result));
    browser_close(browser);
    free(expression);
    free(trace);
    bool has_reader = strcmp(result, "no reader") != 0;
    if (has_reader) assert_string_equal(result, wanted);
    free(result);
    if (!has_reader) skip_for_feature("a Chromium with the performance panel");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_SANDBOX(devtools_reads_every_slice),
    };
    GROUP_TESTS(tests);

    TESTS_IN(LONG_RUN, "*");
    return group_run("chrome_trace");
}

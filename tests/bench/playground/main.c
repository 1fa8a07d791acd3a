/* tests/bench/playground/main.c - measures the playground in Chromium, after five simulated
 * minutes. The argument is the page's absolute path. Run by `make bench-playground`. */
#include "tests/harness/sandbox.h"
#include "tests/harness/viz/browser.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

/* Each time includes the engine, the changes of the page, and their layout, but not painting. */
static const char script[] =
    "enqueue(async () => {"
    "  const measure = async (name, count, task) => {"
    "    const times = [];"
    "    for (let i = 0; i < count; i++) {"
    "      await new Promise(resolve => setTimeout(resolve, 20));"
    "      const start = performance.now();"
    "      await task(i);"
    "      document.body.getBoundingClientRect();"
    "      times.push(performance.now() - start);"
    "    }"
    "    const rank = part => times.sort((a, b) => a - b)[part * count].toFixed(1);"
    "    return `${name} ${rank(0.5)} ms (90th percentile: ${rank(0.9)} ms)\\n`;"
    "  };"
    "  await go(300e9);"
    "  window.result = await measure('action', 20, i => act(`put x ${i} nowait`)) +"
    "                  await measure('frame ', 400, () => advance(16));"
    "})";

int main(int count, char **arguments)
{
    struct stat page;
    if (count != 2 || stat(arguments[1], &page) != 0 || !browser_is_installed()) {
        fputs("this benchmark needs the playground's path, and Chromium\n", stderr);
        return 1;
    }

    char url[4200], command[1024];
    snprintf(url, sizeof(url), "file://%s#plan=cluster+5+preset+watch%%0Aat+310s", arguments[1]);
    sandbox_open();
    struct browser *browser = browser_open();
    browser_set_screen(browser, &(struct browser_screen){ .width = 1366, .height = 768 });
    browser_visit(browser, url, "typeof page === 'object'");
    free(browser_evaluate(browser, script));

    char *result;
    while ((result = browser_evaluate(browser, "window.result ?? ''"))[0] == '\0') {
        free(result);
        sleep(1);
    }
    printf("file   %.2f MB\n%s", (double)page.st_size / 1e6, result);
    fflush(stdout);
    free(result);

    /* the tab is the largest renderer; its anonymous memory leaves out Chromium's own code */
    snprintf(command, sizeof(command),
             "for pid in $(pgrep -f 'type=renderer.*%s'); do grep -s RssAnon /proc/$pid/status; "
             "done | sort -nk2 | awk 'END { printf \"memory %%d MB\\n\", $2 * 1024 / 1e6 }'",
             sandbox_path("chromium"));
    int status = system(command);
    browser_close(browser);
    return sandbox_close() != 0 || status != 0;
}

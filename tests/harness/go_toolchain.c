/* tests/harness/go_toolchain.c - asks Go for its cache. */
#include "tests/harness/go_toolchain.h"

#include "tests/harness/sandbox.h"
#include "tests/harness/skip.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void require_go_with_cache(const char *cache)
{
    char own[PATH_MAX] = "";
    FILE *go = popen("go env GOCACHE 2>/dev/null", "r");
    assert_non_null(go);
    bool has_answer = fgets(own, sizeof(own), go) != NULL;
    if (pclose(go) != 0 || !has_answer) skip_for_package("golang-go");

    own[strcspn(own, "\n")] = '\0';
    if (own[0] == '/') setenv("GOCACHE", own, 1);
    setenv("XDG_CACHE_HOME", cache, 1);
}

void require_go_with_shared_cache(void)
{
    char cache[PATH_MAX];
    snprintf(cache, sizeof(cache), "%s-cache", program_path());
    require_go_with_cache(cache);
}

/* tests/host/expected_output.h - lets the rows of one table expect a text that users see, a text
 * that only -v adds, or the ID of a failure. */
#ifndef TESTS_HOST_EXPECTED_OUTPUT_H
#define TESTS_HOST_EXPECTED_OUTPUT_H

#include "tests/harness/cmocka.h"
#include "tests/harness/result.h"

#include <stdlib.h>
#include <string.h>

/* Without one of these, a text must be in the default output. */
#define VERBOSE(text) "-v: " text
#define FAILURE_ID(beginning) "ID: " beginning

static inline bool begins_with(const char *text, const char *beginning)
{
    return strncmp(text, beginning, strlen(beginning)) == 0;
}

/* Like RUN_WITH_RESULT, but add -v if `expected` needs it. */
#define RUN_EXPECTING(expected, subcommand, ...)                                                   \
    (begins_with(expected, VERBOSE("")) ? RUN_WITH_RESULT(subcommand, "-v", __VA_ARGS__)           \
                                        : RUN_WITH_RESULT(subcommand, __VA_ARGS__))

/* `out` is the output of the last run with a result. */
static inline void assert_expected(const char *out, const char *expected)
{
    if (begins_with(expected, FAILURE_ID(""))) {
        const char *id = result_text("failures.0.id");
        if (!begins_with(id, expected + strlen(FAILURE_ID(""))))
            fail_msg("expected the %s, but got %s", expected, id);
        return;
    }

    bool is_verbose = begins_with(expected, VERBOSE(""));
    assert_contains(out, is_verbose ? expected + strlen(VERBOSE("")) : expected);
}

/* Return true if an array or an object of the last result contains `part`. */
static inline bool result_mentions(const char *path, const char *part)
{
    char *text = json_dumps(result_find(path), 0);
    if (text == NULL) fail_msg("the result lacks '%s'", path);

    bool is_found = text != NULL && strstr(text, part) != NULL;
    free(text);
    return is_found;
}

#endif

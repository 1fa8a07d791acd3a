/* tests/host/plain_json_test.c - the parser for plain lines agrees with jansson (PJ1). */
#include "base/rng.h"
#include "host/node/plain_json.h"
#include "tests/harness/group.h"

#include <stdlib.h>
#include <string.h>

static const char *const plain_lines[] = {
    "{\"src\":\"n1\",\"dest\":\"c7\",\"body\":{\"type\":\"read_ok\",\"value\":-20,\"ok\":true}}",
    ("{\"body\": {\"entries\": [[18, 0, \"put x 3\"], []], \"leader\": null, \"a\": false}, \"\": "
     "{}}"),
    "{\"a\":999999999999999999,\"b\":-0,\"a\":[[[[[[[1]]]]]]]}",
};

/* Return true if the text is plain. The copy has no terminator, for AddressSanitizer. */
static bool assert_agreement(const char *text, size_t length)
{
    char *copy = memcpy(xmalloc(MAX_OF(length, 1)), text, length);
    json_t *plain = plain_json_parse(copy, length);
    free(copy);
    if (plain == NULL) return false;

    /* unlike json_equal(), a dump shows the order of members */
    json_t *expected = json_loadb(text, length, JSON_ALLOW_NUL, NULL);
    if (expected == NULL) fail_msg("accepted invalid JSON: %.*s", (int)length, text);
    char *dump = json_dumps(plain, 0), *expected_dump = json_dumps(expected, 0);
    assert_string_equal(dump, expected_dump);

    free(dump);
    free(expected_dump);
    json_decref(plain);
    json_decref(expected);
    return true;
}

static void changed_lines_are_never_misread(void **state)
{
    UNUSED(state);
    for (size_t i = 0; i < COUNT(plain_lines); i++) {
        size_t length = strlen(plain_lines[i]);
        assert_true(assert_agreement(plain_lines[i], length));

        for (size_t at = 0; at < length; at++)
            for (int byte = 0; byte < 256; byte++) {
                char line[128];
                memcpy(line, plain_lines[i], length);
                line[at] = (char)byte;
                assert_agreement(line, length);
                assert_agreement(line, at + 1);
            }
    }
}

static void random_tokens_are_never_misread(void **state)
{
    UNUSED(state);
    static const char *const tokens[] = {
        "{",
        "}",
        "[",
        "]",
        ",",
        ":",
        " ",
        "\"a\":",
        "\"a\"",
        "\"\\\"\"",
        "\"\xc3\xa4\"",
        "0",
        "1",
        "-",
        ".5",
        "e1",
        "true",
        "null",
        "9223372036854775808",
        "\"a123456789b123456789c123456789d123456789e123456789f123456789g123\":",
    };
    struct rng rng;
    rng_seed(&rng, 1, 0, 0);

    int plain_count = 0;
    for (int i = 0; i < 300000; i++) {
        char line[1024], *end = stpcpy(line, "{\"a\":");
        for (uint64_t left = rng_range(&rng, 1, 6); left > 0; left--)
            end = stpcpy(end, tokens[rng_range(&rng, 0, COUNT(tokens) - 1)]);
        end = stpcpy(end, "}");
        plain_count += assert_agreement(line, (size_t)(end - line));
    }
    assert_true(plain_count > 10000);
}

static void deep_nesting_does_not_overflow_the_stack(void **state)
{
    UNUSED(state);
    static char line[1 << 20] = "{\"a\":";
    memset(line + 5, '[', sizeof(line) - 5);
    assert_null(plain_json_parse(line, sizeof(line)));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(changed_lines_are_never_misread),
        cmocka_unit_test(random_tokens_are_never_misread),
        cmocka_unit_test(deep_nesting_does_not_overflow_the_stack),
    };
    GROUP_TESTS(tests);
    return group_run("plain_json");
}

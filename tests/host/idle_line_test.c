/* tests/host/idle_line_test.c - the shortcut for `idle` agrees with the JSON parser. */
#include "host/node/idle_line.h"
#include "tests/harness/group.h"

#include <jansson.h>
#include <string.h>

#define LINE                                                                                       \
    "{\"src\":\"n1\", \"dest\":\"ringside\",\"body\":{\"type\":\"idle\",\"wake_ms\": 1350}}"

static void assert_agreement(const char *line, size_t length)
{
    uint64_t wake_ms;
    if (!idle_line_parse(line, length, &wake_ms)) return;

    json_t *parsed = json_loadb(line, length, 0, NULL), *body = json_object_get(parsed, "body");
    assert_non_null(body);
    assert_string_equal(json_string_value(json_object_get(body, "type")), "idle");
    assert_int_equal(json_integer_value(json_object_get(body, "wake_ms")), wake_ms);
    json_decref(parsed);
}

static void changed_lines_are_never_misread(void **state)
{
    UNUSED(state);
    assert_true(idle_line_parse(LINE, strlen(LINE), &(uint64_t){ 0 }));

    for (size_t at = 0; at < sizeof(LINE); at++)
        for (int byte = 0; byte < 256; byte++) {
            char line[] = LINE;
            line[at] = (char)byte;
            assert_agreement(line, strlen(LINE));
            assert_agreement(line, at + 1);
        }
}

int main(void)
{
    const struct CMUnitTest tests[] = { cmocka_unit_test(changed_lines_are_never_misread) };
    GROUP_TESTS(tests);
    return group_run("idle_line");
}

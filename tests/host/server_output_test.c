/* tests/host/server_output_test.c - which lines of a server explain and identify its crash. */
#include "host/process/panic_scanner.h"
#include "tests/harness/group.h"

#include <string.h>

static void add(struct panic_scanner *scanner, uint64_t now_s, const char *text)
{
    server_output_set_time(&scanner->server, now_s * NS_PER_S);
    panic_scanner_add(scanner, text, strlen(text));
}

static struct panic_scanner scan(const char *text)
{
    struct panic_scanner scanner = { 0 };
    add(&scanner, 100, "[script] starts the server\n");
    add(&scanner, 100, text);
    return scanner;
}

static const struct alarm_row {
    const char *name, *output, *alarm;
} alarm_rows[] = {
    { "the first alarm counts", "up\nFATAL no entry\npanic: exit\nbye\n", "FATAL no entry" },
    { "a heading needs its next line", "RAFT PANIC\n!!!\n\ngap\nbye\n", "RAFT PANIC gap" },
    { "an error hides no assertion", "fatal is on\nassert(x) failed\n", "assert(x) failed" },
    { "a place needs none", "a.c:7: assertion failed\nbye\n", "a.c:7: assertion failed" },
    { "a color hides nothing", "\033[31mFATAL gap\n", "\033[31mFATAL gap" },
    { "an exception is an alarm", "Traceback (most recent call last):\n  f()\nKeyError: 1\n",
      "KeyError: 1" },
    { "a handled segmentation fault is an alarm",
      "Segmentation fault\n  code: SEGV_MAPERR\n  addr: 0x68\n#0  0x59aad9 in main+9\n",
      "code: SEGV_MAPERR addr: 0x68" },
    { "similar words are none", "non-fatal\npanic_on_error\nassertions on\nfatal=no\n", "" },
    { "the script raises none", "[script] fatal error\n", "" },
    { "a line of the start gives way",
      "log level fatal is on\n[script] finds the server ready\npanic: gap\n", "panic: gap" },
};

static void alarm_is_found(void **state)
{
    const struct alarm_row *row = *state;
    struct panic_scanner scanner = scan(row->output);
    assert_string_equal(scanner.server.alarm, row->alarm);
}

static void alarm_that_the_server_survives_gives_way(void **state)
{
    UNUSED(state);
    struct panic_scanner scanner = scan("recovered from a panic in a handler\n");
    add(&scanner, 105, "fatal: gap\n");
    add(&scanner, 110, "memory is fine\n");
    assert_string_equal(scanner.server.alarm, "fatal: gap");

    add(&scanner, 200, "");
    assert_string_equal(scanner.server.alarm, "");
}

static void assertion_outlasts_a_slow_dump(void **state)
{
    UNUSED(state);
    struct panic_scanner scanner = scan("a.c:7: assertion failed\n");
    add(&scanner, 200, "fatal signal 6\n");
    assert_string_equal(scanner.server.alarm, "a.c:7: assertion failed");

    scanner = scan("Fatal assertion 50853\n");
    add(&scanner, 105, "Writing fatal message\n");
    assert_string_equal(scanner.server.alarm, "Fatal assertion 50853");
}

static void leaving_server_may_end_with_an_error_but_not_a_panic(void **state)
{
    UNUSED(state);
    struct panic_scanner scanner =
        scan("FATAL removed\n[script] sees a join or a removal end with code 1\n");
    assert_string_equal(scanner.tolerated_crash, "");

    scanner = scan("PANIC gap\nbye\n[script] sees a join or a removal end with code 1\n");
    assert_string_equal(scanner.tolerated_crash, "(panic): PANIC gap");
}

static void first_lines_matter_only_during_the_start(void **state)
{
    UNUSED(state);
    char text[64];
    struct panic_scanner scanner = scan("a\nb\n0\n1\n2\n3\n4\n\n5\n6\n7\n[script] c\n8\n9\a\n");
    server_output_print(&(struct out){ text, sizeof(text), 0 }, &scanner.server);
    assert_string_equal(text, "a\nb\n0\n...\n4\n5\n6\n7\n8\n9?\n");

    add(&scanner, 101, "[script] finds the server ready\n");
    server_output_print(&(struct out){ text, sizeof(text), 0 }, &scanner.server);
    assert_string_equal(text, "0\n1\n2\n3\n4\n5\n6\n7\n8\n9?\n");
}

#define REPORT(prefix, place, end)                                                                 \
    prefix " === ASSERTION FAILED ===\n" prefix " ==> " place "\n" end

#define PYTHON(line)                                                                               \
    "Traceback (most recent call last):\n  File \"a.py\", line " line                              \
    "\n    assert x\nAssertionError\n"
#define GO(line, caller)                                                                           \
    "panic: bad\nmain.assert(...)\n\t/a.go:1\nmain.f()\n\t/a.go:" line                             \
    "\nmain.g()\n\t/a.go:" caller "\n"

static const struct id_row {
    const char *name, *first, *second;
    bool is_same;
} id_rows[] = {
    { "dates, roles and later lines do not matter", REPORT("7:M 31 Jan", "a.c:1 'x'", "ok\n"),
      REPORT("12:C 01 Feb", "a.c:1 'x'", "FATAL memory\n"), true },
    { "conditions below one heading differ", REPORT("", "'x'", ""), REPORT("", "'y'", ""), false },
    { "Python's places differ", PYTHON("7"), PYTHON("9"), false },
    { "Go's places differ behind a helper", GO("7", "20"), GO("9", "20"), false },
    { "their callers do not matter", GO("7", "20"), GO("7", "30"), true },
    { "messages in brackets differ", "[FATAL] [\"gap\"]\n", "[FATAL] [\"loop\"]\n", false },
    { "a port is no place", "fatal: gap at n.lan:401\n", "fatal: gap at n.lan:502\n", true },
    { "one condition in two places differs", "a.c:7: f: Assertion `e == 0' failed.\n",
      "a.c:9: f: Assertion `e == 0' failed.\n", false },
};

static void each_bug_has_one_id(void **state)
{
    const struct id_row *row = *state;
    struct panic_scanner first = scan(row->first), second = scan(row->second);
    bool is_same = panic_scanner_signature(&first, first.server.alarm) ==
                   panic_scanner_signature(&second, second.server.alarm);
    assert_int_equal(is_same, row->is_same);
}

int main(void)
{
    GROUP_ROWS(alarm_rows, name, alarm_is_found);
    GROUP_ROWS(id_rows, name, each_bug_has_one_id);
    GROUP_TEST(alarm_that_the_server_survives_gives_way);
    GROUP_TEST(assertion_outlasts_a_slow_dump);
    GROUP_TEST(leaving_server_may_end_with_an_error_but_not_a_panic);
    GROUP_TEST(first_lines_matter_only_during_the_start);
    return group_run("server_output");
}

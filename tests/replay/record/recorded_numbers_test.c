/* tests/replay/record/recorded_numbers_test.c - no number in a recording changes its meaning. */
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <stdlib.h>

#define CHECK_NUMBERS                                                                              \
    "python3 tests/replay/record/recorded_numbers.py tests/replay/record/recorded_numbers.txt"

static void numbers_keep_their_meanings(void **state)
{
    UNUSED(state);
    assert_int_equal(system(CHECK_NUMBERS), 0);
}

#define REASONS "base/results/violation_reason.h"
#define TABLES "replay/format/record_tables.c"
#define EVENTS "base/events/trace_event.h"

/* In a script, NEXT stands for the next unused number of a reason. */
static const struct edit {
    const char *name, *file, *sed_script;
    const char *error; /* or NULL if the edit is harmless */
} edits[] = {
    { "reused number is refused", REASONS, "s/X(TWO_WINNERS, /X(NEW, 2, ONE_VOTE, USUAL) &/",
      "NEW reuses the number 2 of VIOLATION_TWO_LEADERS" },
    { "swapped numbers are refused", "fault/command.h",
      "s/X(PAUSE, 3,/X(PAUSE, 4,/; s/X(RESUME, 4,/X(RESUME, 3,/", "VERB_PAUSE is 4" },
    { "replaced row is refused", REASONS, "s/X(TWO_LEADERS, /X(NEW, /", "TWO_LEADERS is gone" },
    { "skipped number is refused", REASONS, "s/X(TWO_WINNERS, /X(NEW, NEXT + 1, CRASH, USUAL) &/",
      "has only" },
    { "value without a number is refused", EVENTS, "s/ANSWER_VALUE = 6/&, ANSWER_NEW/",
      "ANSWER_NEW must state its number" },
    { "field in another word of an event is refused", EVENTS,
      "s/uint64_t pid, /uint64_t /; s/uint64_t d;/& uint64_t pid;/", "pid is 32" },
    { "swapped fields are refused", TABLES,
      "s/(page.term, 40/(page.term, 48/; s/(page.voted_for, 48/(page.voted_for, 40/",
      "page.term:8 is 48" },
    { "field in a gap is refused", TABLES, "s/FIELD(is_copy, 112, 1),/& FIELD(sent.kind, 113, 2),/",
      "garbage" },
    { "retired field is accepted", TABLES, "s/FIELD(age_ns,/RETIRED(age_ns,/", NULL },
    { "member without a field is refused", "shm/status_page.h",
      "s/next_index, match_index/&, added/", "FIELD(page.followers.added" },
    { "new first row is accepted", REASONS, "s/X(TWO_WINNERS, /X(NEW, NEXT, CRASH, USUAL) &/",
      NULL },
    { "new name for a word of an event is accepted", EVENTS, "s/uint64_t d;/& uint64_t new_one;/",
      NULL },
};

/* Edit a copy of the headers. Even `make rewrite` must not accept a harmful edit. */
static void edit_is_judged(void **state)
{
    const struct edit *edit = *state;
    setenv("COPY", sandbox_path(""), 1);
    setenv("FILE", edit->file, 1);
    setenv("SCRIPT", edit->sed_script, 1);
    assert_int_equal(
        system("find base check fault node replay shm tests/replay/record "
               "-name '*.h' -o -name 'recorded_numbers.*' -o -name record_tables.c | "
               "xargs cp --parents -t \"$COPY\" && "
               "next=$(grep -c ^violation_reason tests/replay/record/recorded_numbers.txt) && "
               "sed -i \"$SCRIPT; s/, NEXT\\b/, $next/\" \"$COPY/$FILE\" && "
               "! cmp -s $FILE \"$COPY/$FILE\""),
        0);

    int status = system("cd \"$COPY\" && REWRITE=1 " CHECK_NUMBERS " 2>errors");
    char *errors = file_read_text(sandbox_path("errors"));
    if (edit->error != NULL) assert_contains(errors, edit->error);
    else assert_string_equal(errors, "");
    assert_int_equal(status != 0, edit->error != NULL);
    free(errors);
}

int main(void)
{
    const struct CMUnitTest tests[] = { cmocka_unit_test(numbers_keep_their_meanings) };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(edits, name, edit_is_judged, sandbox_setup, sandbox_teardown);
    TESTS_IN(SHORT_RUN, "numbers_keep_their_meanings");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("recorded_numbers");
}

/* tests/replay/record/format_test.c - a recording opens only in a version with the same format, and
 * the format's number changes whenever a recorded type does. */
#include "base/version.h"
#include "base/words/violation_text.h"
#include "replay/record/recording_format.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"

#include <stdlib.h>
#include <string.h>

#define CHECK_TYPES "tests/replay/record/recorded_types.py tests/replay/record/recorded_types.txt"

static void recorded_types_match_the_format_number(void **state)
{
    UNUSED(state);
    assert_int_equal(system(CHECK_TYPES), 0);
}

static const struct edit {
    const char *name, *file, *sed_script;
    const char *changed; /* the type that the check must name, or NULL if the edit is harmless */
} edits[] = {
    { "new member of a nested struct", "base/raft/node_traits.h",
      "s/bool can_reset;/& bool is_new;/", "struct node_traits" },
    { "swapped members of the same size", "shm/status_page.h",
      "s/next_index, match_index/match_index, next_index/", "struct follower_progress" },
    { "longer array", "base/results/violation.h", "s/DRAWING_BYTES = /&1/", "DRAWING_BYTES" },
    { "new comment", "shm/status_page.h", "s|uint64_t cluster_ns;|& /* a remark */|", NULL },
    { "struct that is not recorded", "base/events/operation_event.h",
      "s/^struct operation_entry {/& int length;/", NULL },
};

/* Edit a copy of the headers. Even `make rewrite` must not accept a change without a new number. */
static void edit_needs_a_new_number_if_it_changes_the_file(void **state)
{
    const struct edit *edit = *state;
    setenv("COPY", sandbox_path(""), 1);
    setenv("FILE", edit->file, 1);
    setenv("SCRIPT", edit->sed_script, 1);
    assert_int_equal(system("find base check fault node replay shm tests/replay/record "
                            "-name '*.h' -o -name 'recorded_types.*' | "
                            "xargs cp --parents -t \"$COPY\" && "
                            "sed -i \"$SCRIPT\" \"$COPY/$FILE\" && ! cmp -s $FILE \"$COPY/$FILE\""),
                     0);

    int status = system("cd \"$COPY\" && REWRITE=1 python3 " CHECK_TYPES " 2>errors");
    assert_int_equal(status != 0, edit->changed != NULL);

    char *errors = file_read_text(sandbox_path("errors"));
    if (edit->changed != NULL) assert_contains(errors, edit->changed);
    free(errors);
}

static const struct stranger {
    const char *name;
    struct file_label label;
    const char *error;
} strangers[] = {
    { "later version",
      { "ringside record", RECORDING_FORMAT + 1, 1, "7.3" },
      "Ringside 7.3 wrote" },
    { "version without a name",
      { "ringside record", 10, 1, "\x9a\x01 a hash" },
      "Ringside 1.6 or earlier wrote" },
    { "other byte order",
      { "ringside record", RECORDING_FORMAT, 1 << 24, RINGSIDE_VERSION },
      "different kind of machine" },
};

static void other_format_gets_one_line_that_names_its_writer(void **state)
{
    const struct stranger *stranger = *state;
    FILE *file = fopen(sandbox_path("other.rec"), "w");
    assert_int_equal(fwrite(&stranger->label, sizeof(stranger->label), 1, file), 1);
    fclose(file);

    struct output output = RUN("play", sandbox_path("other.rec"), "--lanes", "-");
    assert_int_equal(output.code, 1);
    assert_contains(output.err, stranger->error);
    assert_string_equal(strchr(output.err, '\n'), "\n");
}

int main(void)
{
    const struct CMUnitTest tests[] = { cmocka_unit_test(recorded_types_match_the_format_number) };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(edits, name, edit_needs_a_new_number_if_it_changes_the_file, sandbox_setup,
                    sandbox_teardown);
    GROUP_ROWS_WITH(strangers, name, other_format_gets_one_line_that_names_its_writer,
                    sandbox_setup, sandbox_teardown);
    return group_run("format");
}

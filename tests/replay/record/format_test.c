/* tests/replay/record/format_test.c - the tables of records are sound, a reader skips what a
 * later version has added, and a file that it cannot open gets one line. */
#include "base/version.h"
#include "replay/format/record.h"
#include "replay/format/recording_format.h"
#include "replay/record/recording.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/skip.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <xxhash.h>

/* ---- the tables ---- */

/* Set the bytes of a field to 0, and return false if one of them was 0 already. */
static bool clear_field(uint8_t *bytes, struct field_place place, size_t count)
{
    bool was_set = true;
    for (size_t i = 0; i < count; i++) {
        uint8_t *at = bytes + place.offset + i * place.stride;
        was_set &= memchr(at, 0, place.bytes) == NULL;
        memset(at, 0, place.bytes);
    }
    return was_set;
}

static void fields_are_in_order_and_lose_nothing(void **state)
{
    const struct record_table *table = *state;
    static uint8_t record[1 << 16];
    memset(record, 1, sizeof(record));

    for (size_t i = 0; i < table->field_count; i++) {
        const struct record_field *field = &table->fields[i];
        if (i > 0 && field->file.offset <= field[-1].file.offset)
            fail_msg("%s must come before %s", field->name, field[-1].name);
        if (!clear_field(record, field->file, field->count))
            fail_msg("%s overlaps an earlier field", field->name);
        if (field->memory.bytes > field->file.bytes)
            fail_msg("%s is wider than its field; add a wider one", field->name);
    }
}

static void field_that_a_file_lacks_is_zero(void **state)
{
    UNUSED(state);
    struct recording_header header = { .slots = 3, .is_log_rebuilt = 1 };
    uint8_t *record = xmalloc(record_bytes(RECORD_HEADER));
    record_encode(RECORD_HEADER, &header, 1, record);
    assert_memory_equal(record, "\3\0\0\0", 4);

    record_decode(RECORD_HEADER, record, FILE_HEADER_BYTES, 1, &header);
    assert_int_equal(header.slots, 3);
    assert_int_equal(header.is_log_rebuilt, 0);

    record_decode(RECORD_HEADER, record, record_bytes(RECORD_HEADER), 1, &header);
    assert_int_equal(header.is_log_rebuilt, 1);
    free(record);
}

/* ---- files of later versions ---- */

static const struct trace_event start = { .kind = TRACE_STARTED, .self = 1, .term = 7 };

/* Save a recording that has `start` and one more event, and return its path. */
static const char *save(struct recording_header header, struct trace_event event)
{
    header.slots = 3;
    struct recording *recording = recording_new(&header, 0, 0);
    recording_add(recording, &start, 0);
    recording_add(recording, &event, 0);

    assert_int_equal(recording_save(recording, sandbox_path("a.rec")), ERR_OK);
    recording_free(recording);
    return sandbox_path("a.rec");
}

static const struct added_section {
    const char *name;
    uint32_t kind;
    const char *contents;
    err_t err;
} added_sections[] = {
    { "unknown section is skipped", 60, "news", ERR_OK },
    { "empty unknown section is skipped", 1000, "", ERR_OK },
    { "events with a flipped bit in their kind are not skipped", SECTION_EVENTS | 16, "news",
      ERR_CORRUPT },
    { "second plan is damage", SECTION_PLAN, "news", ERR_CORRUPT },
    { "sizes after the records are damage", SECTION_SIZES, "", ERR_CORRUPT },
};

static void added_section_is_judged(void **state)
{
    const struct added_section *added = *state;
    size_t size = strlen(added->contents);
    struct section section = { added->kind, 0, size, XXH3_64bits(added->contents, size) };
    FILE *file = fopen(save((struct recording_header){ 0 }, start), "a");
    fwrite(&section, sizeof(section), 1, file);
    fputs(added->contents, file);
    fclose(file);

    struct recording *recording;
    bool is_truncated;
    assert_int_equal(recording_load(sandbox_path("a.rec"), &recording, &is_truncated), added->err);
    if (added->err != ERR_OK) return;

    assert_false(is_truncated);
    assert_int_equal(recording_end(recording), 2);
    recording_free(recording);
}

static void unknown_event_is_hidden(void **state)
{
    UNUSED(state);
    const char *path = save((struct recording_header){ 0 },
                            (struct trace_event){ .kind = TRACE_KIND_COUNT + 5, .self = 1 });

    struct output output = RUN("play", path, "--lanes", "-");
    assert_int_equal(output.code, 0);
    assert_contains(output.out, "term 7");
    assert_null(strchr(output.out, '?'));
}

static void unknown_failure_is_not_shown_as_safe(void **state)
{
    UNUSED(state);
    const char *path =
        save((struct recording_header){ .violation.reason = VIOLATION_REASON_COUNT + 5 },
             (struct trace_event){ .kind = TRACE_UNSAFE, .failure = FAILURE_KIND_COUNT + 5 });

    struct recording *recording;
    bool is_truncated;
    assert_int_equal(recording_load(path, &recording, &is_truncated), ERR_OK);
    assert_int_equal(recording_failure(recording), FAILURE_UNKNOWN);
    recording_free(recording);

    struct output output = RUN("play", sandbox_path("a.rec"), "--dump");
    assert_int_equal(output.code, 0);
    assert_contains(output.out, failure_title(FAILURE_UNKNOWN));
}

/* ---- refusals ---- */

static void assert_refused(const char *path, const char *error)
{
    struct output output = RUN("play", path, "--lanes", "-");
    assert_int_equal(output.code, 1);
    assert_contains(output.err, error);
    assert_string_equal(strchr(output.err, '\n'), "\n");
}

static const struct stranger {
    const char *name;
    struct file_label label;
    const char *error;
} strangers[] = {
    { "later format", { RECORDING_MAGIC, RECORDING_FORMAT + 1, 1, "7.3" }, "Ringside 7.3 wrote" },
    { "format of 0.6", { RECORDING_MAGIC, 9, 1, "\x9a\x01 a hash" }, "with Ringside 0.6" },
    { "format of 0.4", { RECORDING_MAGIC, 5, 1, "" }, "with Ringside 0.4" },
    { "other byte order",
      { RECORDING_MAGIC, RECORDING_FORMAT, 1 << 24, RINGSIDE_VERSION },
      "different kind of machine" },
    { "label of 1.6 without a header", { RECORDING_MAGIC, 10, 1, "" }, "incomplete header" },
};

static void other_format_gets_one_line_that_names_its_writer(void **state)
{
    const struct stranger *stranger = *state;
    FILE *file = fopen(sandbox_path("other.rec"), "w");
    assert_int_equal(fwrite(&stranger->label, sizeof(stranger->label), 1, file), 1);
    fclose(file);

    assert_refused(sandbox_path("other.rec"), stranger->error);
}

/* These files are sparse. A reader that took them in whole would run out of memory. */
static void huge_file_is_refused_by_its_first_bytes(void **state)
{
    UNUSED(state);
    const off_t largest = (off_t)RECORDING_MIB_MAX << 20;
    if (truncate(sandbox_file("other", "no recording"), largest + 1) != 0)
        skip_for_feature("files of 64 GiB");
    assert_refused(sandbox_path("other"), "not a Ringside recording");

    assert_int_equal(truncate(save((struct recording_header){ 0 }, start), largest), 0);
    assert_refused(sandbox_path("a.rec"), "damaged after event 2");

    assert_int_equal(truncate(sandbox_path("a.rec"), largest + 1), 0);
    assert_refused(sandbox_path("a.rec"), "at most 64 GiB");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(field_that_a_file_lacks_is_zero),
        IN_SANDBOX(unknown_event_is_hidden),
        IN_SANDBOX(unknown_failure_is_not_shown_as_safe),
        IN_SANDBOX(huge_file_is_refused_by_its_first_bytes),
    };
    GROUP_TESTS(tests);
    GROUP_ROWS(record_tables, name, fields_are_in_order_and_lose_nothing);
    GROUP_ROWS_WITH(added_sections, name, added_section_is_judged, sandbox_setup, sandbox_teardown);
    GROUP_ROWS_WITH(strangers, name, other_format_gets_one_line_that_names_its_writer,
                    sandbox_setup, sandbox_teardown);
    return group_run("format");
}

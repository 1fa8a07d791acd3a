/* replay/format/recording_format.h - the format of a recording's file.
 *
 * A recording may be the only evidence of a failure, so it must open in every later version. Raw
 * structs would tie the file to the version that has written it. Instead, the file has its own
 * layout, which only ever grows. All numbers are unsigned and little-endian.
 *
 *     label     48 bytes   a struct file_label
 *     header  4072 bytes   the first bytes of a RECORD_HEADER
 *     hash       8 bytes   the XXH3 of the label and the header
 *     sections             each is a struct section, followed by its contents
 *
 * The contents of most sections are records. replay/format/record_tables.c gives the offset and
 * the width of each field of a record. Sections are small, so that a truncated file loses little.
 * They come in this order:
 *
 *     SIZES         4 bytes for each enum record_kind: the size of such a record in this file. The
 *                   section is omitted if all records have their `first_bytes`
 *     MORE_HEADER   the rest of the RECORD_HEADER. The section is omitted if all of it is 0
 *     COMMAND .. OPTIONS   the texts of enum reproducer_part, without null bytes
 *     for each block of replay/record/recording.h:
 *       KEYFRAME    a RECORD_KEYFRAME, and as many peers, transits and links as that says
 *       EVENTS      up to 128 events. Up to 16 of these sections follow a keyframe
 *     TEXTS         up to 128 commands of log entries. Any number of these sections may follow
 *
 * An event has 40 bytes of data, whose meaning depends on its kind (base/events/trace_event.h). A
 * larger fact takes a following event, as TRACE_KIND_FAULT does.
 *
 * Owns   the label, the sections, and the rules below.
 * Leaves records to replay/format/record.h, writing and reading to recording_save.c and
 *        recording_load.c in replay/record, and formats 10 and 11 to replay/migration.
 * Always -     a number or an offset keeps its meaning, and is never reused.
 *              tests/replay/record/recorded_numbers.txt lists them all
 *        (RF1) a record grows only at its end. A field that a file lacks is 0
 *        (RF2) a reader skips the sections and fields that it does not know, and hides such events.
 *              So an addition must not change the meaning of what is already there.
 *
 * CBOR or protobuf would add a second format, because older files must be read anyway. */
#ifndef REPLAY_FORMAT_RECORDING_FORMAT_H
#define REPLAY_FORMAT_RECORDING_FORMAT_H

#include <stdint.h>

static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__, "numbers are copied to and from files");

#define RECORDING_FORMAT 12
#define RECORDING_MAGIC "ringside record"

/* The first bytes of a file. Every format keeps them, so that any version can name the writer. */
struct file_label {
    char magic[16];
    uint32_t format;
    uint32_t byte_order; /* the number 1 in the writer's byte order */
    char version[24];    /* the writer's RINGSIDE_VERSION; 1.6 and earlier had other data here */
};
static_assert(sizeof(struct file_label) == 48, "it has no padding");

enum { FILE_HEADER_BYTES = 4072 };

/* A section's hash does not cover its kind. So that a flipped bit cannot make a reader skip data, a
 * kind that is one bit away from 1..8 counts as damage. All numbers from 48 to 63 are safe. */
enum section_kind {
    SECTION_KEYFRAME = 1,
    SECTION_EVENTS = 2,
    SECTION_TEXTS = 3,
    SECTION_COMMAND = 4,
    SECTION_FILE_NAME = 5,
    SECTION_PLAN = 6,
    SECTION_LOG = 7,
    SECTION_OPTIONS = 8,
    SECTION_SIZES = 48,
    SECTION_MORE_HEADER = 51
};
struct section {
    uint32_t kind, reserved; /* `reserved` is 0 */
    uint64_t bytes, hash;    /* the size and the XXH3 of the contents */
};
static_assert(sizeof(struct section) == 24, "it has no padding");

/* A keyframe of the largest cluster has less than 2 MiB. */
#define SECTION_BYTES_MAX (64u << 20)

#endif

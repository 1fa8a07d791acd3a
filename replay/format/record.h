/* replay/format/record.h - converts structs to the records of a recording's file, and back.
 * Owns   one table for each kind of record, which serves both directions. A struct's members may
 *        be added, moved or resized without any effect on files.
 * Leaves the order of records in a file to replay/format/recording_format.h.
 * Always any bytes can be decoded: a bool becomes 0 or 1, and a text ends with a null byte. */
#ifndef REPLAY_FORMAT_RECORD_H
#define REPLAY_FORMAT_RECORD_H

#include "base/base.h"

enum record_kind {
    RECORD_HEADER = 0,   /* struct recording_header */
    RECORD_KEYFRAME = 1, /* struct keyframe */
    RECORD_PEER = 2,     /* struct model_peer */
    RECORD_TRANSIT = 3,  /* struct transit */
    RECORD_LINK = 4,     /* struct keyframe_link */
    RECORD_EVENT = 5,    /* struct trace_event */
    RECORD_TEXT = 6,     /* struct entry_text */
    RECORD_KIND_COUNT
};

enum record_field_type { STORED_AS_NUMBER, STORED_AS_BYTES, STORED_AS_BOOL, STORED_AS_TEXT };

/* Where a field is in a struct or in a record. In an array, it repeats every `stride` bytes. */
struct field_place {
    uint32_t offset, bytes, stride;
};
struct record_field {
    const char *name;
    enum record_field_type type;
    uint32_t count; /* 1, or the number of elements */
    struct field_place memory, file;
};
struct record_table {
    const char *name;
    size_t struct_bytes;
    uint32_t first_bytes; /* the record's size in a file without SECTION_SIZES */
    const struct record_field *fields;
    size_t field_count;
};
extern const struct record_table record_tables[RECORD_KIND_COUNT];

/* Return the size of the records that this version writes. */
uint32_t record_bytes(enum record_kind kind);
/* Convert `count` structs to as many records of record_bytes(). Unused bytes are 0. */
void record_encode(enum record_kind kind, const void *structs, size_t count, uint8_t *records);
/* Convert `count` records of `bytes` each, which is the size that their writer has used. */
void record_decode(enum record_kind kind, const uint8_t *records, size_t bytes, size_t count,
                   void *structs);

#endif

/* replay/format/record.c - copies one field at a time, in all records of a batch. */
#include "replay/format/record.h"

#include <string.h>

static size_t file_end(const struct record_field *field)
{
    return field->file.offset + (field->count - 1) * field->file.stride + field->file.bytes;
}

uint32_t record_bytes(enum record_kind kind)
{
    const struct record_table *table = &record_tables[kind];
    size_t end = file_end(&table->fields[table->field_count - 1]);
    return (uint32_t)MAX_OF(end, table->first_bytes);
}

/* Return true if the field is the same run of bytes in a struct and in a record. */
static bool is_plain(const struct record_field *field)
{
    bool needs_check = field->type == STORED_AS_BOOL || field->type == STORED_AS_TEXT;
    return !needs_check && field->count == 1 && field->memory.bytes == field->file.bytes;
}

/* Let `run` also cover `next`, if a single copy can serve both. This makes events fast. */
static bool extend_run(struct record_field *run, const struct record_field *next)
{
    bool is_adjacent = next->memory.offset == run->memory.offset + run->memory.bytes &&
                       next->file.offset == run->file.offset + run->file.bytes;
    if (!is_adjacent || !is_plain(run) || !is_plain(next)) return false;

    run->memory.bytes += next->memory.bytes;
    run->file.bytes += next->file.bytes;
    return true;
}

/* The target is zeroed and both sides are little-endian, so a copy also widens a number. */
static void copy_value(enum record_field_type type, const uint8_t *from, size_t from_bytes,
                       uint8_t *to, size_t to_bytes)
{
    switch (type) {
    case STORED_AS_NUMBER:
    case STORED_AS_BYTES: memcpy(to, from, MIN_OF(from_bytes, to_bytes)); break;
    case STORED_AS_BOOL:
        for (size_t i = 0; i < from_bytes; i++) *to |= from[i] != 0;
        break;
    case STORED_AS_TEXT:
        memcpy(to, from, strnlen((const char *)from, MIN_OF(from_bytes, to_bytes - 1)));
        break;
    }
}

/* Some structs, and as many records. */
struct batch {
    bool is_decoding;
    const uint8_t *from;
    uint8_t *to;
    size_t from_bytes, to_bytes; /* of one struct or record */
    size_t count;
};

static void copy_field(const struct batch *batch, const struct record_field *field)
{
    struct field_place source = batch->is_decoding ? field->file : field->memory;
    struct field_place target = batch->is_decoding ? field->memory : field->file;
    if (source.bytes == 0 || target.bytes == 0) return; /* its member is gone */

    for (size_t item = 0; item < batch->count; item++) {
        const uint8_t *from = batch->from + item * batch->from_bytes + source.offset;
        uint8_t *to = batch->to + item * batch->to_bytes + target.offset;
        for (size_t i = 0; i < field->count; i++)
            copy_value(field->type, from + i * source.stride, source.bytes, to + i * target.stride,
                       target.bytes);
    }
}

static void convert(const struct record_table *table, const struct batch *batch)
{
    size_t file_bytes = batch->is_decoding ? batch->from_bytes : batch->to_bytes;
    const struct record_field *next = table->fields, *end = next + table->field_count;
    while (end > next && file_end(end - 1) > file_bytes) end--; /* the writer lacked it (RF1) */

    memset(batch->to, 0, batch->count * batch->to_bytes);
    while (next < end) {
        struct record_field run = *next++;
        while (next < end && extend_run(&run, next)) next++;
        copy_field(batch, &run);
    }
}

void record_encode(enum record_kind kind, const void *structs, size_t count, uint8_t *records)
{
    const struct record_table *table = &record_tables[kind];
    convert(table, &(struct batch){ false, structs, records, table->struct_bytes,
                                    record_bytes(kind), count });
}

void record_decode(enum record_kind kind, const uint8_t *records, size_t bytes, size_t count,
                   void *structs)
{
    const struct record_table *table = &record_tables[kind];
    convert(table, &(struct batch){ true, records, structs, bytes, table->struct_bytes, count });
}

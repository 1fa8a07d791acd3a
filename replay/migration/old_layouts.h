/* replay/migration/old_layouts.h - where formats 10 and 11 have the bytes of format 12.
 * Leaves the meanings of those bytes to replay/migration/old_events.h and migration.c. */
#ifndef REPLAY_MIGRATION_OLD_LAYOUTS_H
#define REPLAY_MIGRATION_OLD_LAYOUTS_H

#include "replay/format/record.h"

enum old_format { FORMAT_10 = 10, FORMAT_11 = 11 };

/* Return the size of a record. */
uint32_t old_layout_bytes(enum old_format format, enum record_kind kind);
/* Return the offset of the header in a file. */
size_t old_layout_header_at(enum old_format format);
/* Decode one record. Its numbers remain those of the old format. */
void old_layout_decode(enum old_format format, enum record_kind kind, const uint8_t *record,
                       void *decoded);

#endif

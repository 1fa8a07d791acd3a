/* replay/migration/migration.h - reads what earlier versions have recorded, in today's terms.
 *
 * Formats 10 (versions 1.0 to 1.6) and 11 (version 2.0) have the same sections as format 12. But
 * their records have other layouts, and some numbers have other meanings. A record is first
 * rearranged into the bytes of format 12, which never change. So a change to a struct needs no
 * change here.
 *
 * Owns   all knowledge of older formats. Only replay/record/recording_load.c calls this folder.
 * Always -  each event keeps its position, so `play --at N` shows the same moment in all versions
 *        -  a fact that an old file lacks stays unknown. */
#ifndef REPLAY_MIGRATION_MIGRATION_H
#define REPLAY_MIGRATION_MIGRATION_H

#include "replay/format/record.h"
#include "replay/record/recording.h"

struct migration;

/* Begin to read a file of an older format. Get the sizes of its records, and the offset of its
 * header. If the format is too old, return ERR_VERSION and name the version that opens it. */
err_t migration_open(uint32_t format, uint32_t sizes[RECORD_KIND_COUNT], size_t *header_at,
                     struct migration **migration);
/* Do what record_decode() does. Call this for all records, in the order of the file. */
void migration_decode(struct migration *migration, enum record_kind kind, const uint8_t *records,
                      size_t count, void *structs);
/* Update the header and the texts after the last record. A text is allocated or NULL, and may be
 * replaced. `migration` is NULL for format 12, whose plan may also have old spellings. */
void migration_finish(const struct migration *migration, struct recording_header *header,
                      char *reproducer[REPRODUCER_PART_COUNT]);
/* NULL is accepted. */
void migration_free(struct migration *migration);

#endif

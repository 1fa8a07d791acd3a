/* node/storage/journal_internal.h - the format of the journal file, shared by the source files of
 * this module.
 *
 * The file has a header page and segments of equal size. A segment contains records one after
 * another. A transaction writes one record, or several if it is large. Transactions are numbered
 * consecutively. Segments whose entries have all been released are reused, oldest first.
 *
 * The checksum of a record covers its position in the file and the checksum of the previous record.
 * So a record is valid only at its own position and after its predecessor. Data left over from
 * an earlier use of the segment or from a failed write is not valid.
 *
 * The header page contains the number of the last complete transaction. This number is written
 * after the transaction, without a sync. If that transaction is unreadable, the file is damaged. If
 * a later transaction is unreadable and no other follows it, we assume that a crash has interrupted
 * its write, so that nothing depends on it.
 *
 * In an entry, the operations have fixed numbers: put is 0, get 1, del 2, append 3 and cas 4. */
#ifndef NODE_STORAGE_JOURNAL_INTERNAL_H
#define NODE_STORAGE_JOURNAL_INTERNAL_H

#include "node/storage/journal.h"

#include <stdatomic.h>

#define JOURNAL_FORMAT 2u /* format 1 was an LMDB database */
#define JOURNAL_HEADER_BYTES 4096u
#define JOURNAL_SEGMENT_BYTES (4u << 20) /* default size of a segment */
#define JOURNAL_RECORD_MAGIC 0x6c6a7372u
#define JOURNAL_ALIGNMENT 8u
static inline size_t journal_aligned(size_t bytes)
{
    return (bytes + JOURNAL_ALIGNMENT - 1) / JOURNAL_ALIGNMENT * JOURNAL_ALIGNMENT;
}

struct journal_header {
    char magic[16]; /* always JOURNAL_MAGIC, without a terminating null */
    uint32_t format, peer, peers;
    uint32_t segment_bytes;
    uint64_t cluster; /* see struct store_config in node/storage/data_file.h */
    /* random seed for the checksums, so that a client cannot forge a record inside a value */
    uint64_t seed;
    uint64_t checksum;
};
#define JOURNAL_MAGIC "ringside journal"
/* file offset at which the number of the last complete transaction is stored */
#define JOURNAL_COMPLETE_OFFSET 2048

/* the header of a record, which is followed by its entries, each with a struct entry_header */
struct journal_record_header {
    /* checksum of everything after this field, and of the record's position */
    uint64_t checksum;
    uint64_t previous; /* checksum of the previous record */
    uint64_t number;   /* number of the transaction */
    uint32_t part;     /* zero-based position of the record in its transaction */
    uint32_t is_last;
    uint32_t magic;
    uint32_t bytes; /* size of the record without padding */
    uint64_t term;
    uint32_t voted_for;
    uint32_t count;       /* number of entries */
    uint64_t first_index; /* the record replaces all entries at this index and above */
    /* entries before this index are invalid, because a snapshot has replaced them */
    uint64_t log_start;
};
static_assert(sizeof(struct journal_record_header) == 72,
              "the checksum covers all bytes, so there must be no padding");
struct entry_header {
    uint64_t term;
    uint32_t kind, bytes;
};
static_assert(sizeof(struct entry_header) == 16,
              "the checksum covers all bytes, so there must be no padding");

/* Where a record's entries are. The locations are sorted by index, which is also the order in which
 * the records were written. */
struct record_location {
    uint64_t first_index;
    uint64_t position; /* position of the record in the file */
    uint32_t bytes, count;
};
struct record_list {
    struct record_location *items; /* the elements items[first .. end - 1] are valid */
    size_t first, end, capacity;
};
struct journal_end {  /* the position at which the next transaction begins */
    uint32_t segment; /* index of the segment in `segment_order` */
    uint64_t position;
    uint64_t number, previous;
};
/* A transaction that is being written or loaded. It takes effect only once it is complete (S3 of
 * node/storage/disk.h). */
struct transaction {
    uint64_t term, first_index, log_start;
    uint32_t voted_for, part;
    struct journal_end end; /* where the journal ends after this transaction */
    struct record_list new_records;
};

struct journal {
    struct data_file file;
    bool read_only;
    _Atomic uint64_t *mark; /* see struct store_config */
    const struct read_progress *progress;
    struct journal_header header;
    /* number of the last complete transaction, in the mapped header page */
    _Atomic uint64_t *last_complete;

    uint64_t term;
    uint32_t voted_for;
    /* entries log_start..last_index are valid, though the oldest may already have been released */
    uint64_t log_start, last_index;
    uint64_t released; /* the current snapshot contains all entries up to this index */
    struct record_list records;
    struct journal_end end;
    /* numbers of all segments: first those in use, oldest first, up to segment_order[end.segment];
     * then the free ones */
    uint32_t *segment_order;
    uint32_t segments;
    /* size up to which the file is preallocated, if the log is durable */
    uint64_t preallocated_bytes;
    bool has_unsynced_data;

    struct transaction transaction; /* reused for every transaction, to avoid allocations */
    uint8_t *buffer;                /* buffer for encoding and reading records */
    size_t buffer_bytes;
};

/* Return the position of the segment segment_order[rank]. */
uint64_t journal_segment_position(const struct journal *journal, uint32_t rank);
/* Return true if `bytes` begins with a record that is valid at `position`. */
bool journal_record_valid(const struct journal *journal, uint64_t position, const uint8_t *bytes,
                          size_t room, struct journal_record_header *head);
uint64_t journal_record_checksum(const struct journal *journal, uint64_t position,
                                 const uint8_t *record, size_t bytes);
uint64_t journal_header_checksum(const struct journal_header *header);
void journal_records_add(struct record_list *records, struct record_location record);
/* Apply a complete transaction to the journal in memory. */
void journal_apply(struct journal *journal, const struct transaction *transaction);
/* Read all segments, and find the log and the position of the next transaction. */
[[nodiscard]] err_t journal_scan(struct journal *journal);
/* Encode the number of the last complete transaction, so that a flipped bit is detected. */
uint64_t journal_complete_encode(uint64_t number);
bool journal_complete_decode(uint64_t word, uint64_t *number);
err_t journal_damaged(const struct journal *journal, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

#endif

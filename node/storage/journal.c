/* node/storage/journal.c - writes and reads the log of one peer (S1..S3 of node/storage/disk.h).
 * node/storage/journal_internal.h describes the file's format, and node/storage/journal_scan.c
 * reads it when the peer starts.
 *
 * With durability `disk`, a transaction is one synchronous write to a part of the file that already
 * contains data or zeros. The file system then has no metadata to update. */
#include "node/storage/journal_internal.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

/* A transaction is divided into records of this size, so that reading a single entry stays
 * cheap. */
#define RECORD_BYTES ((size_t)64 << 10)
#define FILL_BYTES ((size_t)1 << 20) /* the file is preallocated in steps of FILL_BYTES */

err_t journal_damaged(const struct journal *journal, const char *format, ...)
{
    char text[256];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    return err_set(ERR_STORAGE, "%s: damaged: %s", journal->file.path, text);
}

static uint8_t *reserve_buffer(struct journal *journal, size_t bytes)
{
    if (bytes > journal->buffer_bytes) {
        journal->buffer_bytes = MAX_OF(bytes, 2 * journal->buffer_bytes);
        journal->buffer = xrealloc(journal->buffer, journal->buffer_bytes);
    }
    return journal->buffer;
}

/* ---- segments ---- */

uint64_t journal_segment_position(const struct journal *journal, uint32_t rank)
{
    CHECK(rank < journal->segments);
    return JOURNAL_HEADER_BYTES +
           (uint64_t)journal->segment_order[rank] * journal->header.segment_bytes;
}

/* Return true if all entries in the oldest segment have been released. */
static bool oldest_is_free(const struct journal *journal)
{
    const struct record_list *records = &journal->records;
    if (journal->end.segment == 0) return false;
    if (records->first == records->end) return true;
    uint64_t begin = journal_segment_position(journal, 0);
    uint64_t position = records->items[records->first].position;
    return position < begin || position >= begin + journal->header.segment_bytes;
}

/* Move `end` to the next free segment: one that was never used, the oldest one (recycled), or a
 * newly added one. */
static void move_to_next_segment(struct journal *journal, struct journal_end *end)
{
    uint32_t last = journal->segments - 1;
    if (end->segment == last && oldest_is_free(journal)) {
        uint32_t oldest = journal->segment_order[0];
        memmove(journal->segment_order, journal->segment_order + 1,
                last * sizeof(*journal->segment_order));
        journal->segment_order[last] = oldest;
        journal->end.segment--;
        end->segment--;
    } else if (end->segment == last) {
        journal->segment_order =
            xrealloc(journal->segment_order, (last + 2) * sizeof(*journal->segment_order));
        journal->segment_order[last + 1] = journal->segments++;
    }
    end->segment++;
    end->position = journal_segment_position(journal, end->segment);
}

/* ---- writing ---- */

/* Preallocate the file up to `end`. */
static int preallocate(struct journal *journal, uint64_t end)
{
    static uint8_t zeros[FILL_BYTES]; /* if it were const, it would be part of the program file */
    size_t step = MIN_OF(FILL_BYTES, journal->header.segment_bytes);
    while (journal->file.durable && journal->preallocated_bytes < end) {
        /* this sync is only for speed: later writes need not allocate blocks */
        int error =
            data_file_write_synced(&journal->file, zeros, step, journal->preallocated_bytes);
        if (error != 0) return error;
        journal->preallocated_bytes += step;
    }
    return 0;
}

/* Write the first `length` bytes of the buffer. */
static int buffer_write(struct journal *journal, uint64_t position, size_t length, bool skip_sync)
{
    CHECK(position >= JOURNAL_HEADER_BYTES);
    CHECK(position % JOURNAL_ALIGNMENT == 0); /* the scan finds only aligned records */
    CHECK(length <= journal->buffer_bytes);
    /* for a large write, preallocation would take more time than it saves */
    int error = preallocate(journal, length < FILL_BYTES ? position + length : position);
    if (error != 0) return error;

    /* Sync earlier transactions first. If only this one survived, the gap would look like
     * damage. */
    if (journal->has_unsynced_data && !skip_sync) error = data_file_sync(&journal->file);
    if (error != 0) return error;

    error = skip_sync ? data_file_write(&journal->file, journal->buffer, length, position)
                      : data_file_write_synced(&journal->file, journal->buffer, length, position);
    if (error != 0) return error;

    journal->has_unsynced_data = skip_sync;
    journal->preallocated_bytes = MAX_OF(journal->preallocated_bytes, position + length);
    return 0;
}

/* Return true if an entry's header is valid. Both the writer and the reader check this. */
static bool is_entry_header_valid(const struct entry_header *entry)
{
    return entry->bytes <= ENTRY_BYTES_MAX && entry->kind < ENTRY_KIND_COUNT && entry->term > 0;
}

/* Return how many of the entries fit into one record, and the size of the record. */
static uint32_t count_entries_in_record(const struct journal *journal, const struct entry *entries,
                                        uint32_t count, size_t *bytes)
{
    size_t limit = MIN_OF(RECORD_BYTES, journal->header.segment_bytes / 2);
    uint32_t fitting = 0;
    *bytes = sizeof(struct journal_record_header);
    while (fitting < count && (fitting == 0 || *bytes + entries[fitting].bytes <= limit))
        *bytes += sizeof(struct entry_header) + entries[fitting++].bytes;
    return fitting;
}

static void record_encode(const struct journal *journal, struct transaction *transaction,
                          const struct entry *entries, struct journal_record_header *head,
                          uint8_t *to)
{
    uint8_t *next = to + sizeof(*head);
    for (uint32_t i = 0; i < head->count; i++) {
        struct entry_header entry = { entries[i].term, entries[i].kind, entries[i].bytes };
        CHECK(is_entry_header_valid(&entry));
        memcpy(next, &entry, sizeof(entry));
        if (entry.bytes > 0) memcpy(next + sizeof(entry), entries[i].data, entry.bytes);
        next += sizeof(entry) + entry.bytes;
    }
    CHECK(next == to + head->bytes);
    memset(next, 0, journal_aligned(head->bytes) - head->bytes);
    memcpy(to, head, sizeof(*head));
    head->checksum = journal_record_checksum(journal, transaction->end.position, to, head->bytes);
    memcpy(to, &head->checksum, sizeof(head->checksum));
    if (head->count > 0)
        journal_records_add(&transaction->new_records,
                            (struct record_location){ head->first_index, transaction->end.position,
                                                      head->bytes, head->count });
    transaction->end.previous = head->checksum;
    transaction->end.position += journal_aligned(head->bytes);
}

/* Encode the transaction, and write it with one call per segment. */
static int write_transaction(struct journal *journal, struct transaction *transaction,
                             const struct disk_save *save)
{
    uint64_t begin = transaction->end.position;
    uint32_t done = 0;
    do {
        size_t bytes, used = transaction->end.position - begin;
        uint32_t count =
            count_entries_in_record(journal, save->entries + done, save->count - done, &bytes);
        uint64_t end = journal_segment_position(journal, transaction->end.segment) +
                       journal->header.segment_bytes;
        if (transaction->end.position + journal_aligned(bytes) > end) {
            int error = used > 0 ? buffer_write(journal, begin, used, save->skip_sync) : 0;
            if (error != 0) return error;
            CHECK(journal_aligned(bytes) <= journal->header.segment_bytes);
            move_to_next_segment(journal, &transaction->end);
            begin = transaction->end.position;
            used = 0;
        }
        struct journal_record_header head = { .previous = transaction->end.previous,
                                              .number = transaction->end.number,
                                              .part = transaction->part++,
                                              .is_last = done + count == save->count,
                                              .magic = JOURNAL_RECORD_MAGIC,
                                              .bytes = (uint32_t)bytes,
                                              .term = transaction->term,
                                              .voted_for = transaction->voted_for,
                                              .count = count,
                                              .first_index = transaction->first_index + done,
                                              .log_start = transaction->log_start };
        uint8_t *to = reserve_buffer(journal, used + journal_aligned(bytes)) + used;
        record_encode(journal, transaction, save->entries + done, &head, to);
        done += count;
    } while (done < save->count);
    return buffer_write(journal, begin, transaction->end.position - begin, save->skip_sync);
}

/* Record that all transactions are synced. */
static void mark_complete(struct journal *journal)
{
    uint64_t number = journal->end.number - 1;
    atomic_store_explicit(journal->last_complete, journal_complete_encode(number),
                          memory_order_release);
    if (journal->mark != NULL) atomic_store_explicit(journal->mark, number, memory_order_release);
}

static err_t journal_write(void *state, const struct disk_save *save, int *error)
{
    struct journal *journal = state;
    uint64_t keep = journal->last_index;
    if (save->truncate_from != 0) keep = MIN_OF(keep, save->truncate_from - 1);
    uint64_t first = save->first_index != 0 ? save->first_index : keep + 1;
    /* If a snapshot has replaced all entries before `first`, they must not be loaded after a
     * restart, because they may differ from those in the snapshot. */
    bool replaces_log = first > keep + 1 || first == journal->released + 1;
    CHECK(!journal->read_only);
    CHECK(first > keep);
    struct transaction *transaction = &journal->transaction;
    *transaction =
        (struct transaction){ .term = save->has_term_and_vote ? save->term : journal->term,
                              .voted_for =
                                  save->has_term_and_vote ? save->voted_for : journal->voted_for,
                              .first_index = first,
                              .log_start = replaces_log ? first : journal->log_start,
                              .end = journal->end,
                              .new_records = transaction->new_records };
    transaction->new_records.first = transaction->new_records.end = 0;
    /* journal_load() rejects votes for peers that cannot exist */
    CHECK(transaction->voted_for <= PEER_MAX);
    CHECK(save->count == 0 || save->entries[save->count - 1].term <= transaction->term);
    *error = write_transaction(journal, transaction, save);
    if (*error != 0)
        return err_set(ERR_STORAGE, "%s: cannot save: %s", journal->file.path, strerror(*error));
    transaction->end.number++;
    journal_apply(journal, transaction);
    CHECK(journal->last_index + 1 == first + save->count);
    if (save->skip_sync) return ERR_OK; /* a power failure may lose this transaction */
    mark_complete(journal);
    return ERR_OK;
}

/* ---- reading ---- */

/* Return the record that contains `index`, which must be in the log. */
static const struct record_location *find_record(const struct record_list *records, uint64_t index)
{
    size_t low = records->first, high = records->end;
    CHECK(low < high);
    while (high - low > 1) {
        size_t middle = low + (high - low) / 2;
        if (records->items[middle].first_index <= index) low = middle;
        else high = middle;
    }
    CHECK(index - records->items[low].first_index < records->items[low].count);
    return &records->items[low];
}

static uint64_t first_index(const struct journal *journal)
{
    const struct record_list *records = &journal->records;
    if (records->first == records->end) return journal->last_index + 1;
    return MAX_OF(journal->log_start, records->items[records->first].first_index);
}

/* The range of entries requested from `read`, and the callback for each. */
struct visit {
    uint64_t next, last;
    bool (*each)(void *context, uint64_t index, const struct entry *entry);
    void *context;
    bool stopped;
};

/* Visit the entries of one record. Return false if the record is damaged or cannot be read. If it
 * cannot be read, *read_errno is an errno value, otherwise 0. */
static bool visit_record(struct journal *journal, const struct record_location *record,
                         struct visit *visit, int *read_errno)
{
    struct journal_record_header head;
    uint8_t *bytes = reserve_buffer(journal, record->bytes);
    ssize_t bytes_read = pread(journal->file.fd, bytes, record->bytes, (off_t)record->position);
    *read_errno = bytes_read < 0 ? errno : 0;
    if (bytes_read != (ssize_t)record->bytes) return false;
    read_progress_add(journal->progress, record->bytes);
    if (!journal_record_valid(journal, record->position, bytes, record->bytes, &head)) return false;
    size_t at = sizeof(head);
    uint64_t index = record->first_index;
    for (uint32_t i = 0; i < record->count && !visit->stopped && visit->next <= visit->last; i++) {
        struct entry_header entry;
        if (record->bytes - at < sizeof(entry)) return false;
        memcpy(&entry, bytes + at, sizeof(entry));
        at += sizeof(entry);
        if (record->bytes - at < entry.bytes || !is_entry_header_valid(&entry)) return false;
        struct entry found = { entry.term, entry.kind, entry.bytes, bytes + at };
        at += entry.bytes;
        if (index++ < visit->next) continue;
        visit->stopped = !visit->each(visit->context, visit->next++, &found);
    }
    return true;
}

static err_t damaged_entry(const struct journal *journal, uint64_t index, const char *reason)
{
    journal_damaged(journal, "entry %llu %s", (unsigned long long)index, reason);
    return ERR_CORRUPT;
}

static err_t journal_read(void *state, uint64_t first, uint64_t last,
                          bool (*each)(void *context, uint64_t index, const struct entry *entry),
                          void *context)
{
    struct journal *journal = state;
    struct visit visit = { first, last, each, context, false };
    int read_errno;
    while (!visit.stopped && visit.next <= last) {
        if (visit.next < first_index(journal) || visit.next > journal->last_index)
            return damaged_entry(journal, visit.next, "is missing");
        if (visit_record(journal, find_record(&journal->records, visit.next), &visit, &read_errno))
            continue;
        if (read_errno != 0) return storage_error(journal->file.path, strerror(read_errno));
        return damaged_entry(journal, visit.next, "does not match its checksum");
    }
    return ERR_OK;
}

static void journal_release(void *state, uint64_t index)
{
    struct journal *journal = state;
    struct record_list *records = &journal->records;
    journal->released = MAX_OF(journal->released, index);
    while (records->first < records->end &&
           records->items[records->first].first_index + records->items[records->first].count <=
               index + 1)
        records->first++;
}

/* ---- opening ---- */

static bool read_term(void *context, uint64_t index, const struct entry *entry)
{
    UNUSED(index);
    *(uint64_t *)context = entry->term;
    return true;
}

/* Make the log begin after the current snapshot. Drop all entries if the log does not contain the
 * entry `base`. */
static err_t align_log_with_snapshot(struct journal *journal, const struct snapshot_id *base)
{
    uint64_t first = first_index(journal), index = base->last.index, term = base->last.term;
    if (index + 1 < first)
        return journal_damaged(journal,
                               "the log begins with entry %llu, but the snapshot ends with "
                               "entry %llu; the log or a snapshot file is incomplete",
                               (unsigned long long)first, (unsigned long long)index);
    if (index >= first && index <= journal->last_index) {
        err_t err = journal_read(journal, index, index, read_term, &term);
        if (err != ERR_OK) return ERR_STORAGE;
    }
    if (index <= journal->last_index && term == base->last.term) {
        journal_release(journal, index);
        return ERR_OK;
    }
    journal->records.first = journal->records.end = 0;
    journal->last_index = index;
    journal->log_start = index + 1;
    return ERR_OK;
}

static err_t journal_load(void *state, const struct snapshot_id *base, struct restart_state *found)
{
    struct journal *journal = state;
    uint64_t mark = journal->mark != NULL ? atomic_load(journal->mark) : 0;
    err_t err = journal_scan(journal);
    /* a peer that has forgotten a vote or an acknowledgment can undo a commit [T §3.8] */
    if (err == ERR_OK && journal->end.number - 1 < mark)
        err = storage_error(journal->file.path, "outdated: it is an older copy of the peer's log");
    if (err == ERR_OK && base != NULL) err = align_log_with_snapshot(journal, base);
    if (err != ERR_OK) return err;
    uint64_t last_term = 0, last = journal->last_index;
    if (first_index(journal) <= last && journal_read(journal, last, last, read_term, &last_term))
        return ERR_STORAGE;
    if (last_term > journal->term)
        return journal_damaged(journal,
                               "the current term is %llu, but the last entry has term %llu",
                               (unsigned long long)journal->term, (unsigned long long)last_term);
    if (journal->voted_for > PEER_MAX)
        return journal_damaged(journal, "the vote is for peer %u, but the highest ID is %u",
                               journal->voted_for, PEER_MAX);
    *found =
        (struct restart_state){ journal->term, journal->voted_for,
                                base != NULL ? base->last.index + 1 : first_index(journal), last };
    if (journal->read_only) return ERR_OK;
    /* The previous incarnation may have been killed after writing its last transaction, but before
     * syncing it. */
    err = data_file_result(&journal->file, data_file_sync(&journal->file));
    if (err != ERR_OK) return err;
    mark_complete(journal);
    return ERR_OK;
}

static void journal_close(void *state)
{
    struct journal *journal = state;
    if (journal->last_complete != NULL)
        munmap((void *)((uintptr_t)journal->last_complete - JOURNAL_COMPLETE_OFFSET),
               JOURNAL_HEADER_BYTES);
    data_file_close(&journal->file);
    free(journal->records.items);
    free(journal->transaction.new_records.items);
    free(journal->segment_order);
    free(journal->buffer);
    free(journal);
}

static bool has_magic(const struct journal_header *header)
{
    return memcmp(header->magic, JOURNAL_MAGIC, sizeof(header->magic)) == 0;
}

/* Read and check the header page. Return ERR_EMPTY if the file is too short to contain one. */
static err_t header_read(struct journal *journal)
{
    struct journal_header *header = &journal->header;
    struct stat status;
    ssize_t bytes_read = pread(journal->file.fd, header, sizeof(*header), 0);
    if (bytes_read < 0 || fstat(journal->file.fd, &status) != 0)
        return storage_error(journal->file.path, strerror(errno));
    if (status.st_size < (off_t)JOURNAL_HEADER_BYTES) {
        storage_error(journal->file.path, "the file is empty, so the peer's log is lost");
        return ERR_EMPTY;
    }
    if (!has_magic(header)) return storage_error(journal->file.path, "not a Ringside log");
    if (header->format != JOURNAL_FORMAT)
        return err_set(ERR_STORAGE, "%s: the file has format %u, but this build reads format %u",
                       journal->file.path, header->format, JOURNAL_FORMAT);
    if (journal_header_checksum(header) != header->checksum)
        return journal_damaged(journal, "the header does not match its checksum");
    return ERR_OK;
}

err_t journal_identify(const struct store_config *config, struct journal_identity *identity)
{
    struct journal journal = { .read_only = true };
    struct store_config reader = *config;
    reader.read_only = true;
    *identity = (struct journal_identity){ 0 };
    err_t err = data_file_open(&reader, JOURNAL_FILE_NAME, config->file_fd, &journal.file);
    if (err != ERR_OK) return err;

    identity->is_used = lseek(journal.file.fd, 0, SEEK_END) > (off_t)JOURNAL_HEADER_BYTES;
    err = header_read(&journal);
    identity->has_magic = has_magic(&journal.header);
    identity->peer = journal.header.peer;
    identity->peers = journal.header.peers;
    identity->cluster = journal.header.cluster;

    uint64_t word, number;
    if (data_file_read(&journal.file, &word, sizeof(word), JOURNAL_COMPLETE_OFFSET) == 0 &&
        journal_complete_decode(word, &number))
        identity->transactions = number;
    data_file_close(&journal.file);
    return err;
}

static err_t header_open(struct journal *journal, const struct store_config *config)
{
    const struct journal_header *header = &journal->header;
    err_t err = header_read(journal);
    if (err != ERR_OK) return ERR_STORAGE;
    if (header->peer != config->peer)
        return err_set(ERR_STORAGE, "%s: the log belongs to peer %u, but this is peer %u",
                       journal->file.path, header->peer, config->peer);
    if (header->peers != config->peers)
        return err_set(ERR_STORAGE,
                       "%s: the log belongs to a cluster of %u peers, but this one has %u",
                       journal->file.path, header->peers, config->peers);
    if (header->cluster != config->cluster)
        return storage_error(journal->file.path, "the log belongs to a different cluster");
    void *page = mmap(NULL, JOURNAL_HEADER_BYTES, PROT_READ | (journal->read_only ? 0 : PROT_WRITE),
                      MAP_SHARED, journal->file.fd, 0);
    if (page == MAP_FAILED) return storage_error(journal->file.path, strerror(errno));
    journal->last_complete = (_Atomic uint64_t *)((char *)page + JOURNAL_COMPLETE_OFFSET);
    return ERR_OK;
}

err_t journal_open(const struct store_config *config, struct disk *disk)
{
    struct journal *journal = xcalloc(1, sizeof(*journal));
    journal->mark = config->mark;
    journal->read_only = config->read_only;
    journal->progress = config->progress;
    err_t err = data_file_open(config, JOURNAL_FILE_NAME, config->file_fd, &journal->file);
    if (err == ERR_OK) err = header_open(journal, config);
    if (err != ERR_OK) {
        journal_close(journal);
        return ERR_STORAGE;
    }
    *disk = (struct disk){ .state = journal,
                           .load = journal_load,
                           .write = journal_write,
                           .read = journal_read,
                           .release = journal_release,
                           .close = journal_close,
                           .write_state = journal };
    return ERR_OK;
}

/* Write the header page of a new file. Return 0 or an errno value. */
static int header_write(const struct store_config *config, const struct data_file *file)
{
    union {
        struct journal_header header;
        uint8_t bytes[JOURNAL_HEADER_BYTES];
    } page = { .header = { .format = JOURNAL_FORMAT,
                           .peer = config->peer,
                           .peers = config->peers,
                           .segment_bytes = config->segment_bytes != 0 ? config->segment_bytes
                                                                       : JOURNAL_SEGMENT_BYTES,
                           .cluster = config->cluster } };
    memcpy(page.header.magic, JOURNAL_MAGIC, sizeof(page.header.magic));
    if (getrandom(&page.header.seed, sizeof(page.header.seed), 0) < 0) return errno;
    page.header.checksum = journal_header_checksum(&page.header);
    uint64_t none = journal_complete_encode(0);
    memcpy(page.bytes + JOURNAL_COMPLETE_OFFSET, &none, sizeof(none));
    return data_file_write_synced(file, page.bytes, sizeof(page), 0);
}

err_t journal_create(const struct store_config *config)
{
    struct data_file file;
    struct stat status;
    err_t err = data_file_create(config, JOURNAL_FILE_NAME, config->file_fd, &file);
    if (err != ERR_OK) return err;
    int error = fstat(file.fd, &status) != 0                   ? errno
                : status.st_size > (off_t)JOURNAL_HEADER_BYTES ? EEXIST
                                                               : header_write(config, &file);
    data_file_close(&file);
    return data_file_result(&file, error);
}

uint64_t journal_newest_position(const struct store_config *config)
{
    struct store_config reader = *config;
    struct disk disk;
    uint64_t position = offsetof(struct journal_header, seed);
    reader.read_only = true;
    if (journal_open(&reader, &disk) != ERR_OK) return position;

    struct journal *journal = disk.state;
    if (journal_scan(journal) == ERR_OK && journal->records.first < journal->records.end) {
        const struct record_location *newest = &journal->records.items[journal->records.end - 1];
        position = newest->position + newest->bytes - 1;
    }
    journal_close(journal);
    return position;
}

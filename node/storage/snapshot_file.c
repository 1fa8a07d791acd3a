/* node/storage/snapshot_file.c - loads a snapshot, or writes one: copies the previous snapshot's
 * database and updates the copy in one transaction. */
#include "node/storage/snapshot_file.h"

#include "node/storage/database_layout.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <xxhash.h>

#define SNAPSHOT_FORMAT 1u
#define SNAPSHOT_MAGIC "ringside state"
#define PART_BYTES ((uint64_t)1 << 20) /* number of bytes to write between pauses */
static const uint64_t PAUSE_MAX_NS = 100 * NS_PER_MS;
static_assert(sizeof(struct snapshot_footer) <= SNAPSHOT_FOOTER_BYTES, "the footer fits");

/* Return `error`. Unless it is 0, name the file in err_context(). */
static int blame(const struct snapshot_file *file, int error)
{
    data_file_result(&file->file, error);
    return error;
}

/* ---- the footer ---- */

static uint64_t footer_checksum(const struct snapshot_footer *footer)
{
    size_t from = offsetof(struct snapshot_footer, format);
    return XXH3_64bits(&footer->format, offsetof(struct snapshot_footer, checksum) - from);
}

static void footer_encode(const struct snapshot_footer *footer, uint8_t *sector)
{
    memset(sector, 0, SNAPSHOT_FOOTER_BYTES);
    memcpy(sector, footer, sizeof(*footer));
}

/* Return true if a footer with a wrong checksum was once a valid one of this cluster (SF5). */
static bool is_damaged_footer(struct snapshot_footer footer, uint64_t cluster)
{
    if (footer.cluster == cluster)
        return memcmp(footer.magic, SNAPSHOT_MAGIC, sizeof(SNAPSHOT_MAGIC)) == 0;

    footer.cluster = cluster;
    return footer_checksum(&footer) == footer.checksum;
}

err_t snapshot_file_identify(struct snapshot_file *file, uint64_t cluster)
{
    struct snapshot_footer *footer = &file->footer;
    const char *path = file->file.path;
    struct stat status;
    if (fstat(file->file.fd, &status) != 0) return storage_error(path, strerror(errno));
    /* only a complete file ends inside a page, so no client's value can pose as a footer (SF5) */
    if (status.st_size % SUM_PAGE_BYTES != SNAPSHOT_FOOTER_BYTES) return ERR_EMPTY;

    uint64_t position = (uint64_t)status.st_size - SNAPSHOT_FOOTER_BYTES;
    int error = data_file_read(&file->file, footer, sizeof(*footer), position);
    if (error != 0) return data_file_result(&file->file, error);

    if (footer_checksum(footer) != footer->checksum || footer->bytes != position) {
        if (!is_damaged_footer(*footer, cluster)) return ERR_EMPTY;
        return storage_error(path, "damaged: the footer does not match its checksum");
    }
    if (footer->format != SNAPSHOT_FORMAT)
        return err_set(ERR_STORAGE, "%s: the file has format %llu, but this build reads format %u",
                       path, (unsigned long long)footer->format, SNAPSHOT_FORMAT);
    if (footer->cluster != cluster)
        return storage_error(path, "the snapshot belongs to a different cluster");
    return ERR_OK;
}

/* ---- reading ---- */

/* Compare the database with the footer (SF2), and remember the checksums of its pages. */
static int verify_database(struct snapshot_file *file, const struct read_progress *progress)
{
    int error = page_sums_compute(&file->sums, &file->file, file->footer.bytes, progress);
    return error == 0 && file->sums.whole != file->footer.database_checksum ? EDAMAGED : error;
}

static int sync_and_open(struct snapshot_file *file)
{
    int error = data_file_sync(&file->file);
    return error != 0 ? error : database_open(file->file.fd, &file->sums, &file->database);
}

int snapshot_file_load(struct snapshot_file *file, const struct read_progress *progress)
{
    int error = verify_database(file, progress);
    /* the previous process may have been killed before the footer was synced */
    return blame(file, error != 0 ? error : sync_and_open(file));
}

void snapshot_file_unload(struct snapshot_file *file)
{
    database_close(file->database);
    file->database = NULL;
    page_sums_free(&file->sums);
}

int snapshot_file_read(const struct snapshot_file *file, uint8_t *bytes, size_t length,
                       uint64_t position)
{
    if (position + length > file->footer.bytes) {
        length -= SNAPSHOT_FOOTER_BYTES;
        footer_encode(&file->footer, bytes + length);
    }

    int error = data_file_read(&file->file, bytes, length, position);
    if (blame(file, error) != 0) return EDAMAGED;
    return blame(file, page_sums_match(&file->sums, bytes, length, position) ? 0 : EDAMAGED);
}

/* ---- writing ---- */

/* All peers share the disk and the CPUs, so pause for as long as the last part of the work took. */
static int pause_after_part(const struct snapshot_write *write, uint64_t start_ns)
{
    uint64_t elapsed_ns = MIN_OF(real_now_ns() - start_ns, PAUSE_MAX_NS);
    nanosleep(&(struct timespec){ .tv_nsec = (long)elapsed_ns }, NULL);
    return atomic_load_explicit(write->cancel, memory_order_relaxed) ? ECANCELED : 0;
}

/* Verify all pages of the previous snapshot (SF3). Copy them to `file`, unless it is NULL. */
static int read_base(struct snapshot_file *file, const struct snapshot_write *write)
{
    uint64_t bytes = write->base->footer.bytes;
    uint8_t *part = xmalloc(MIN_OF(bytes, PART_BYTES));
    int error = 0;
    for (uint64_t at = 0; error == 0 && at < bytes; at += PART_BYTES) {
        uint64_t start_ns = real_now_ns(), length = MIN_OF(bytes - at, PART_BYTES);
        error = snapshot_file_read(write->base, part, length, at);
        if (error != 0 || file == NULL) continue;

        error = data_file_write(&file->file, part, length, at);
        if (error == 0) error = data_file_flush(&file->file, at, length);
        error = blame(file, error != 0 ? error : pause_after_part(write, start_ns));
    }
    free(part);
    return error;
}

/* Copy the previous snapshot's database, and describe it in `update`. */
static int copy_base(struct snapshot_file *file, const struct snapshot_write *write,
                     struct database_update *update)
{
    const struct snapshot_file *base = write->base;
    struct database_survey survey;
    CHECK(base != file); /* the old snapshot must survive a crash (P1) */

    /* the survey counts only if the pages are still intact afterwards */
    int survey_error = database_survey(base->file.fd, base->footer.bytes, &survey);
    int error = read_base(survey.is_sparse ? NULL : file, write);
    if (error == 0) error = blame(base, survey_error);
    if (error == 0 && survey.is_sparse)
        error = blame(file, database_compact(base->file.fd, base->footer.bytes, file->file.fd));

    update->bytes = base->footer.bytes;
    update->record_sum = survey.record_sum;
    return error;
}

static int flush_in_parts(const struct snapshot_file *file, const struct snapshot_write *write,
                          uint64_t bytes)
{
    int error = 0;
    for (uint64_t at = 0; error == 0 && file->file.durable && at < bytes; at += PART_BYTES) {
        uint64_t start_ns = real_now_ns();
        error = data_file_flush(&file->file, at, MIN_OF(bytes - at, PART_BYTES));
        if (error == 0) error = pause_after_part(write, start_ns);
    }
    return error;
}

/* Compute the checksums of a new database. They would also fit damage that has happened while it
 * was written, so check its structure and its records afterwards (SF4). */
static int seal_database(struct snapshot_file *file, const struct database_update *update)
{
    struct database_survey survey;
    int error = page_sums_compute(&file->sums, &file->file, update->bytes, NULL);
    if (error == 0) error = database_layout_check(file->file.fd, update->bytes);
    if (error == 0) error = database_survey(file->file.fd, update->bytes, &survey);
    return error == 0 && survey.record_sum != update->record_sum ? EDAMAGED : error;
}

/* Write the footer after everything else is on disk (SF1). */
static int complete_file(struct snapshot_file *file)
{
    uint8_t sector[SNAPSHOT_FOOTER_BYTES];
    file->footer.checksum = footer_checksum(&file->footer);
    footer_encode(&file->footer, sector);

    int error = sync_and_open(file);
    if (error != 0) return error;
    return data_file_write_synced(&file->file, sector, sizeof(sector), file->footer.bytes);
}

/* LMDB reports a partial write as EIO. Extend the file to learn the reason, such as a full disk. */
static int explain_partial_write(const struct data_file *file)
{
    static const uint8_t page[SUM_PAGE_BYTES];
    struct stat status;
    if (fstat(file->fd, &status) != 0) return EIO;

    int error = data_file_write(file, page, sizeof(page), (uint64_t)status.st_size);
    return error != 0 ? error : EIO;
}

int snapshot_file_write(struct snapshot_file *file, const struct snapshot_write *write)
{
    struct database_update update = { .changes = write->changes, .cancel = write->cancel };
    int error = write->base != NULL ? copy_base(file, write, &update) : 0;
    if (error != 0) return error;

    error = database_update(file->file.fd, &update);
    if (error == EIO) error = explain_partial_write(&file->file);
    if (error == 0 && update.bytes % SUM_PAGE_BYTES != 0) error = EDAMAGED;
    if (error == 0) error = data_file_truncate(&file->file, update.bytes);
    if (error == 0) error = seal_database(file, &update);
    if (error == 0) error = flush_in_parts(file, write, update.bytes);
    if (error != 0) return blame(file, error);

    file->footer = (struct snapshot_footer){ .magic = SNAPSHOT_MAGIC,
                                             .format = SNAPSHOT_FORMAT,
                                             .cluster = write->cluster,
                                             .number = write->number,
                                             .id = write->id,
                                             .bytes = update.bytes,
                                             .database_checksum = file->sums.whole };
    return blame(file, complete_file(file));
}

int snapshot_file_accept(struct snapshot_file *file, const struct snapshot_footer *footer,
                         uint64_t number)
{
    if (footer_checksum(footer) != footer->checksum) return blame(file, EBADMSG);
    file->footer = *footer;
    file->footer.number = number;

    /* the sender and the network have verified these bytes, so any damage has happened here */
    int error = verify_database(file, NULL);
    return blame(file, error != 0 ? error : complete_file(file));
}

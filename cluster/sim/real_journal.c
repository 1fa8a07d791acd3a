/* cluster/sim/real_journal.c - repeats a simulated disk's calls on the real journal, and compares
 * them. */
#include "cluster/sim/real_journal.h"

#include "base/text.h"
#include "cluster/sim/volatile_files.h"
#include "node/storage/journal.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { SEGMENT_BYTES = 8192 }; /* so that even short runs reuse segments */

struct real_journal {
    struct volatile_files files; /* must be first, because the layer's state points to both */
    struct file_layer layer;
    struct world *world;
    struct store_config config;
    struct disk disk; /* `state` is NULL while the journal is closed */
    struct rng rng;
    bool is_retired, is_tearing;
    bool was_torn; /* the previous write was torn */
};

static const struct disk_contents *expected_of(const struct real_journal *journal)
{
    return &journal->world->oracle.disks[journal->config.peer];
}

static bool is_open(const struct real_journal *journal)
{
    return journal != NULL && journal->disk.state != NULL;
}

static void retire(struct real_journal *journal)
{
    real_journal_close(journal);
    journal->is_retired = true;
}

static void report_error(struct real_journal *journal)
{
    struct violation violation = VIOLATION(JOURNAL_DIFFERS, .peer = journal->config.peer);
    oracle_report(&journal->world->oracle, violation_set_detail(&violation, err_context()));
    retire(journal);
}

/* ---- writing ---- */

/* Raft allows a failed write to take effect, but the simulated disk has decided that it does not.
 * So it ends with a wrong byte, which is synced: the missing bytes could be right by accident. A
 * second torn write is synced as a whole, or a power cut could complete the first with its sectors.
 */
static int write_or_tear(void *state, int fd, const struct file_write *write)
{
    enum { PADDING_MAX = 8 };
    struct real_journal *journal = state;
    struct file_layer layer = volatile_files_layer(&journal->files);
    if (!journal->is_tearing) return layer.write(layer.state, fd, write);

    size_t length = rng_range(&journal->rng, 0, write->length - PADDING_MAX);
    uint8_t wrong = (uint8_t)~((const uint8_t *)write->bytes)[length];
    layer.write(layer.state, fd,
                &(struct file_write){ write->bytes, length, write->position, journal->was_torn });
    layer.write(layer.state, fd, &(struct file_write){ &wrong, 1, write->position + length, true });
    return EIO;
}

static void write_save(struct real_journal *journal, const struct disk_save *save, bool is_torn)
{
    for (uint32_t i = 0; is_open(journal) && i < save->count; i++)
        if (save->entries[i].bytes > SEGMENT_BYTES / 2) retire(journal);
    if (!is_open(journal)) return;

    int error;
    journal->is_tearing = is_torn;
    journal->world->counts[COUNT_JOURNAL_WRITES]++;
    err_t err = journal->disk.write(journal->disk.write_state, save, &error);
    journal->was_torn = is_torn;
    if (err != ERR_OK && !is_torn) retire(journal);
}

void real_journal_write(struct real_journal *journal, const struct disk_save *save)
{
    write_save(journal, save, false);
}

void real_journal_tear(struct real_journal *journal, const struct disk_save *save)
{
    write_save(journal, save, true);
}

void real_journal_release(struct real_journal *journal, uint64_t index)
{
    if (is_open(journal)) journal->disk.release(journal->disk.state, index);
}

/* ---- reading ---- */

struct journal_comparison {
    const struct disk_contents *expected;
    uint64_t next; /* all entries before this index were equal */
};

static bool compare_entry(void *context, uint64_t index, const struct entry *entry)
{
    struct journal_comparison *comparison = context;
    const struct entry *expected = &comparison->expected->log[comparison->next - 1].entry;
    bool is_next = index == comparison->next;
    bool has_same_header =
        is_next && entry->term == expected->term && entry->kind == expected->kind;
    bool is_equal = has_same_header && entry->bytes == expected->bytes &&
                    memcmp(entry->data, expected->data, entry->bytes) == 0;
    comparison->next += is_equal;
    return is_equal;
}

void real_journal_read(struct real_journal *journal, uint64_t first, uint64_t last)
{
    if (!is_open(journal)) return;

    struct journal_comparison comparison = { expected_of(journal), first };
    err_t err = journal->disk.read(journal->disk.state, first, last, compare_entry, &comparison);
    if (err == ERR_OK && comparison.next <= last)
        err = err_set(ERR_CORRUPT, "entry %llu differs from what was written", U(comparison.next));
    if (err != ERR_OK) report_error(journal);
}

void real_journal_load(struct real_journal *journal, const struct snapshot_id *base)
{
    if (journal == NULL || journal->is_retired) return;
    if (journal_open(&journal->config, &journal->disk) != ERR_OK) {
        report_error(journal);
        return;
    }

    const struct disk_contents *expected = expected_of(journal);
    struct restart_state found = { 0 };
    err_t err = journal->disk.load(journal->disk.state, base, &found);
    bool is_equal = found.term == expected->term && found.voted_for == expected->voted_for &&
                    found.last_index == expected->count;
    if (err == ERR_OK && !is_equal)
        err = err_set(ERR_CORRUPT,
                      "loads term %llu, vote %u and last index %llu, not %llu, %u and %llu",
                      U(found.term), found.voted_for, U(found.last_index), U(expected->term),
                      expected->voted_for, U(expected->count));
    if (err != ERR_OK) report_error(journal);
}

/* ---- lifetime ---- */

struct real_journal *real_journal_new(struct world *world, uint32_t id, uint64_t seed)
{
    struct real_journal *journal = xcalloc(1, sizeof(*journal));
    journal->world = world;
    journal->layer = volatile_files_layer(&journal->files);
    journal->layer.write = write_or_tear;
    journal->config = (struct store_config){ .file_fd = memfd_create("journal", MFD_CLOEXEC),
                                             .durable = true,
                                             .ignores_lock = true,
                                             .peer = id,
                                             .peers = world->slots,
                                             .segment_bytes = SEGMENT_BYTES,
                                             .layer = &journal->layer };
    rng_seed(&journal->rng, seed, 11, id);
    journal->is_retired = journal_create(&journal->config) != ERR_OK;
    return journal;
}

void real_journal_close(struct real_journal *journal)
{
    if (!is_open(journal)) return;
    journal->disk.close(journal->disk.state);
    journal->disk.state = NULL;
}

void real_journal_cut_power(struct real_journal *journal)
{
    if (journal != NULL && !journal->is_retired)
        volatile_files_cut_power(&journal->files, &journal->rng);
}

void real_journal_free(struct real_journal *journal)
{
    if (journal == NULL) return;
    real_journal_close(journal);
    volatile_files_free(&journal->files);
    if (journal->config.file_fd >= 0) close(journal->config.file_fd);
    free(journal);
}

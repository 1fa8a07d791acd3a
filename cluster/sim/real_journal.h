/* cluster/sim/real_journal.h - tests the real journal (node/storage/journal.h) in simulated runs.
 * The journal gets every call that the simulated disk gets, and its file layer loses unsynced data
 * in a power cut.
 * Owns   the journal and its file, which is in memory and has small segments.
 * Checks that the journal loads and reads exactly what the simulated disk contains. Otherwise, the
 *        run fails with the violation JOURNAL_DIFFERS.
 * Always the journal does not influence a run unless that check fails.
 * All functions accept NULL, and then do nothing. The comparison ends for the rest of the run if an
 * entry is too large for the small segments, or if the operating system refuses a write. The
 * counter journal_writes shows how many writes were tested.
 *
 * Snapshots' files are not simulated. Every eighth seed runs the real journal, but only
 * tests/node/storage/power_cut_test.c finds mistakes in how a snapshot is stored. */
#ifndef CLUSTER_SIM_REAL_JOURNAL_H
#define CLUSTER_SIM_REAL_JOURNAL_H

#include "cluster/sim/world_state.h"

struct real_journal;

/* Create an empty journal for peer `id`, whose simulated disk must also be empty. */
struct real_journal *real_journal_new(struct world *world, uint32_t id, uint64_t seed);
void real_journal_free(struct real_journal *journal);

/* These correspond to the functions of struct disk. */
void real_journal_load(struct real_journal *journal, const struct snapshot_id *base);
void real_journal_write(struct real_journal *journal, const struct disk_save *save);
void real_journal_read(struct real_journal *journal, uint64_t first, uint64_t last);
void real_journal_release(struct real_journal *journal, uint64_t index);
void real_journal_close(struct real_journal *journal);

/* Begin a write that fails halfway, and must have no effect. */
void real_journal_tear(struct real_journal *journal, const struct disk_save *save);
/* Lose unsynced data. The journal must be closed. */
void real_journal_cut_power(struct real_journal *journal);

#endif

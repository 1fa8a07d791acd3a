/* sim/node_recovery.c - compares a node's recovered state with the oracle's disk, and writes the
 * difference. */
#include "sim/node_recovery.h"

#include "sim/machine_state.h"

#include <stdlib.h>

enum { ENTRIES_MAX = 1 << 20 }; /* a longer unreported write is not plausible, and is ignored */

static void recover_snapshot(struct oracle *oracle, const struct recovered_state *state)
{
    uint64_t index = state->log->first - 1, term = node_log_term(state->log, index);
    if (term == 0 || stored_term(&oracle->disks[state->self], index) == term) return;

    struct commit commit = { 0 };
    if (index <= oracle->committed.count) commit = oracle->commits[index];
    struct snapshot_id id = { .last = { .index = index, .term = term }, .hash = commit.state_hash };
    oracle_write_snapshot(oracle, state->self, &id, commit.snapshot_hash);
}

static void recover_log(struct oracle *oracle, const struct recovered_state *state)
{
    struct disk_contents *disk = &oracle->disks[state->self];
    const struct node_log *log = state->log;
    uint64_t from = log->first, shared = MIN_OF(log->last, disk->count);
    while (from <= shared && stored_term(disk, from) == node_log_term(log, from)) from++;

    uint64_t count = log->last + 1 - from;
    if (from > disk->count + 1 || count > ENTRIES_MAX) return;

    /* the node may have died after deleting conflicting entries, but before replacing them */
    bool must_keep = from <= oracle->committed.count && oracle->commits[from].term <= disk->term;
    if (!must_keep) disk->count = from - 1;

    struct entry *entries = xcalloc(count + 1, sizeof(*entries));
    for (uint64_t i = 0; i < count; i++) entries[i] = recovered_state_entry(state, from + i);
    struct disk_save save = { .has_term_and_vote = true,
                              .term = state->term,
                              .voted_for = state->voted_for,
                              .truncate_from = from <= disk->count ? from : 0,
                              .first_index = from,
                              .entries = entries,
                              .count = (uint32_t)count };
    oracle_write(oracle, state->self, &save);
    free(entries);
}

void node_recovery_update_oracle(void *context, const struct recovered_state *state)
{
    struct world *world = context;
    const struct disk_contents *disk = &world->oracle.disks[state->self];
    bool has_voted = state->term == disk->term && disk->voted_for != PEER_NONE;
    bool has_forgotten =
        state->term < disk->term || (has_voted && state->voted_for != disk->voted_for);
    bool has_current_log =
        state->term == disk->term && stored_term(disk, disk->count) == disk->term;
    bool has_lost_entries = has_current_log && state->log->last < disk->count;
    if (has_forgotten || has_lost_entries) return; /* the safety checker reports these */
    if (world->machines[state->self].starts == 0) return;

    recover_snapshot(&world->oracle, state);
    recover_log(&world->oracle, state);
}

/* cluster/sim/checks/command_outcomes.c - keeps the outcome of each command in a hash table. */
#include "cluster/sim/checks/command_outcomes.h"

#include "base/hash_table.h"

#include <stdlib.h>

enum command_result { COMMAND_PENDING, COMMAND_COMMITTED, COMMAND_REFUSED };
struct command_outcome {
    struct command_id {
        uint64_t session, sequence;
    } id;
    enum command_result result;
    UT_hash_handle hh;
};

void command_outcomes_free(struct command_outcomes *outcomes)
{
    HASH_FREE(outcomes->table);
}

static enum command_result *find_or_add_outcome(struct command_outcomes *outcomes, uint64_t session,
                                                uint64_t sequence)
{
    struct command_id id = { session, sequence };
    struct command_outcome *outcome;
    HASH_FIND(hh, outcomes->table, &id, sizeof(id), outcome);
    if (outcome == NULL) {
        outcome = xcalloc(1, sizeof(*outcome));
        outcome->id = id;
        HASH_ADD(hh, outcomes->table, id, sizeof(id), outcome);
    }
    return &outcome->result;
}

bool command_outcomes_commit(struct command_outcomes *outcomes, const struct entry *entry,
                             struct kv_command *command)
{
    if (entry->kind != ENTRY_COMMAND) return true;
    if (kv_decode(entry->data, entry->bytes, command) != ERR_OK) return true;
    enum command_result *outcome =
        find_or_add_outcome(outcomes, command->client, command->sequence);
    bool refused = *outcome == COMMAND_REFUSED;
    *outcome = COMMAND_COMMITTED;
    return !refused;
}

bool command_outcomes_refuse(struct command_outcomes *outcomes, uint64_t session, uint64_t sequence)
{
    enum command_result *outcome = find_or_add_outcome(outcomes, session, sequence);
    bool committed = *outcome == COMMAND_COMMITTED;
    *outcome = COMMAND_REFUSED;
    return !committed;
}

bool command_outcomes_is_committed(struct command_outcomes *outcomes, uint64_t session,
                                   uint64_t sequence)
{
    return *find_or_add_outcome(outcomes, session, sequence) == COMMAND_COMMITTED;
}

/* node/recent_writes.c - compares the sessions and sequence numbers of entries. */
#include "node/recent_writes.h"

#include "node/kv.h"

void recent_writes_add(struct recent_writes *recent, uint64_t index, const struct entry *entry)
{
    struct kv_command command;
    struct recent_write *write = &recent->at[index % RECENT_WRITES];
    *write = (struct recent_write){ .index = index };

    /* a read that is retried is really executed again */
    bool is_write = entry->kind == ENTRY_COMMAND &&
                    kv_decode(entry->data, entry->bytes, &command) == ERR_OK &&
                    command.op != OPERATION_GET;
    if (!is_write) return;

    write->client = command.client;
    write->sequence = command.sequence;
}

bool recent_writes_is_duplicate(const struct recent_writes *recent, uint64_t index)
{
    const struct recent_write *write = &recent->at[index % RECENT_WRITES];
    if (write->index != index || write->client == 0) return false;

    for (const struct recent_write *other = recent->at; other < recent->at + RECENT_WRITES; other++)
        if (other->sequence == write->sequence && other->client == write->client &&
            other->index < index)
            return true;
    return false;
}

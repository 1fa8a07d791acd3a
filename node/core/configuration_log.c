/* node/core/configuration_log.c - which configuration a peer uses: always the latest one in its
 * log, whether or not it is committed [T §4.1]. If the log has none, the peer uses the snapshot's,
 * or else the initial one. node/core/membership.c decides what a leader appends. */
#include "node/core/internal.h"

struct configuration initial_configuration(const struct raft *raft)
{
    return configuration_initial(raft->config.voters != 0 ? raft->config.voters
                                                          : raft->config.slots);
}

bool is_voter(const struct raft *raft, uint32_t id)
{
    return peer_in(configuration_voters(&raft->configuration), id);
}

bool is_member(const struct raft *raft, uint32_t id)
{
    return peer_in(configuration_members(&raft->configuration), id);
}

bool is_configuration_committed(const struct raft *raft)
{
    return raft->configuration.index <= raft->commit_index;
}

/* [T §4.2.2] A removed voter still starts elections until its removal is committed, because it may
 * have the only log that can win. */
bool may_campaign(const struct raft *raft)
{
    uint32_t self = raft->config.self;
    bool was_voter = peer_in(configuration_voters(&raft->previous_configuration), self);
    return is_voter(raft, self) || (was_voter && !is_configuration_committed(raft));
}

struct trace_event *raft_trace_configuration(const struct raft *raft, struct update *update,
                                             enum trace_kind kind,
                                             const struct configuration *configuration)
{
    struct trace_event *event = raft_trace(raft, update, kind, 0);
    trace_set_configuration(event, configuration);
    return event;
}

static void trace_latest(const struct raft *raft, enum configuration_source source,
                         struct update *update)
{
    raft_trace_configuration(raft, update, TRACE_CONFIGURED, &raft->configuration)->extra = source;
}

/* ---- new entries ---- */

void raft_load_configuration(struct raft *raft, const struct configuration *configuration)
{
    raft->previous_configuration = raft->configuration;
    raft->configuration = *configuration;
}

void append_configuration(struct raft *raft, struct configuration next, struct update *update)
{
    CHECK(raft->role == LEADER);
    add_recipients(raft, configuration_members(&next) & ~raft->recipients);
    raft->quorum_check_ns = raft->now_ns; /* the quorum may now consist of other peers */

    append_own_entry(raft, PROPOSAL_CONFIGURATION, update);
    next.index = raft->log.last_index;
    raft_load_configuration(raft, &next);
    trace_latest(raft, CONFIGURATION_PROPOSED, update);
}

struct entry raft_own_entry(const struct raft *raft, uint64_t index)
{
    uint64_t term = log_term(&raft->log, index);
    if (index == raft->configuration.index)
        return configuration_to_entry(&raft->configuration, term);
    return (struct entry){ .term = term, .kind = ENTRY_NOOP };
}

/* Use the configurations among the new entries, which start at index `from`. There can be
 * thousands, so only the last two get an event. */
void receive_configurations(struct raft *raft, const struct message *append, uint64_t from,
                            struct update *update)
{
    uint32_t count = 0;
    for (uint64_t index = from; index <= raft->log.last_index; index++) {
        const struct entry *entry = &append->entries[index - append->prev.index - 1];
        struct configuration received;
        if (entry->kind != ENTRY_CONFIGURATION) continue;

        CHECK(configuration_from_entry(entry, index, &received)); /* the host has validated it */
        raft_load_configuration(raft, &received);
        count++;
    }

    if (count > 1)
        raft_trace_configuration(raft, update, TRACE_CONFIGURED, &raft->previous_configuration)
            ->extra = CONFIGURATION_RECEIVED;
    if (count > 0) trace_latest(raft, CONFIGURATION_RECEIVED, update);
}

/* ---- deleted entries ---- */

/* [T §4.1] If a configuration entry is deleted, the peer falls back to the previous one. */
bool undoes_configuration(const struct raft *raft, uint64_t from)
{
    return raft->configuration.index >= from;
}

void truncate_configuration(struct raft *raft, uint64_t from, struct update *update)
{
    if (!raft->config.rules->undoes_configuration(raft, from)) return;

    raft->configuration = raft->previous_configuration;
    trace_latest(raft, CONFIGURATION_RESTORED, update);
}

/* [R Fig.13 InstallSnapshot 8] "load snapshot's cluster configuration". The peer's own may have a
 * higher index, but its entry has been deleted. */
bool takes_snapshot_configuration(const struct raft *raft, const struct configuration *snapshot)
{
    UNUSED(raft);
    UNUSED(snapshot);
    return true;
}

void install_configuration(struct raft *raft, const struct configuration *snapshot,
                           struct update *update)
{
    struct configuration next = snapshot != NULL ? *snapshot : initial_configuration(raft);
    if (!raft->config.rules->takes_snapshot_configuration(raft, &next)) return;

    bool stays_initial = next.index == 0 && raft->configuration.index == 0;
    raft->configuration = raft->previous_configuration = next;
    if (stays_initial) return;
    trace_latest(raft, CONFIGURATION_INSTALLED, update);

    /* the votes of a campaign that began during the installation are from the wrong voters */
    if (raft->role != FOLLOWER) become_follower(raft, update, raft->current_term, PEER_NONE);
}

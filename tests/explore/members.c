/* tests/explore/members.c - converts configurations and changes to words, and back. */
#include "tests/explore/members.h"

#include "tests/explore/restore.h"

static uint64_t encode_sets(const struct configuration *configuration)
{
    CHECK(!configuration_is_joint(configuration)); /* a state has no room for old voters (MB4) */
    return FIELD_PUT(VOTERS, configuration->voters >> 1) |
           FIELD_PUT(LEARNERS, configuration->learners >> 1);
}

static struct configuration decode_sets(uint64_t sets, uint64_t index)
{
    return (struct configuration){ .voters = FIELD_GET(sets, VOTERS) << 1,
                                   .learners = FIELD_GET(sets, LEARNERS) << 1,
                                   .index = index };
}

void members_init(struct state *state, uint32_t peers, uint32_t voters)
{
    struct configuration initial = configuration_initial(voters);
    uint64_t sets = encode_sets(&initial);

    state->members.entries[0] = (uint32_t)sets;
    for (uint32_t i = 0; i < peers; i++) state->members.peer[i] = sets | FIELD_PUT(PREVIOUS, sets);
}

/* ---- peers ---- */

struct configuration members_in_use(const struct state *state, uint32_t id)
{
    uint64_t word = state->members.peer[id - 1];
    return decode_sets(word, FIELD_GET(word, USED_INDEX));
}

void members_load(const struct state *state, uint32_t id, struct raft *raft)
{
    uint64_t word = state->members.peer[id - 1];
    peer_set changed = FIELD_GET(word, CHANGED_PEER) << 1;
    struct membership_image image = {
        .configuration = members_in_use(state, id),
        .previous = decode_sets(FIELD_GET(word, PREVIOUS), FIELD_GET(word, PREVIOUS_INDEX)),
        .change = { .stage = (enum change_stage)FIELD_GET(word, STAGE),
                    .request = { .kind = FIELD_GET(word, REQUEST), .peers = changed },
                    .target = decode_sets(FIELD_GET(word, TARGET), 0),
                    .deadline_ns = TIME_NEVER,
                    .catch_up = { .index = FIELD_GET(word, ROUND_INDEX),
                                  .replied = FIELD_GET(word, REPLIED) ? changed : 0 } },
        .leaving = FIELD_GET(word, LEAVING) << 1,
        .told = FIELD_GET(word, TOLD) << 1,
        .is_turn_due = FIELD_GET(word, TURN_DUE),
    };
    raft_restore_membership(raft, &image);
}

static uint64_t encode_change(const struct membership_change *change)
{
    uint64_t word = FIELD_PUT(STAGE, change->stage) | FIELD_PUT(REQUEST, change->request.kind) |
                    FIELD_PUT(CHANGED_PEER, change->request.peers >> 1) |
                    FIELD_PUT(TARGET, encode_sets(&change->target));
    if (change->stage != STAGE_CATCHING_UP) return word;

    bool has_replied = (change->catch_up.replied & change->request.peers) != 0;
    return word | FIELD_PUT(ROUND_INDEX, change->catch_up.index) | FIELD_PUT(REPLIED, has_replied);
}

static uint64_t encode_leader(const struct raft *raft)
{
    peer_set leaving = raft->recipients & ~configuration_members(&raft->configuration), told = 0;
    for (uint32_t id = 1; id <= raft->config.slots; id++)
        if (raft->followers[id].sent_commit_index >= raft->configuration.index)
            told |= peer_bit(id) & leaving;

    return encode_change(&raft->change) | FIELD_PUT(LEAVING, leaving >> 1) |
           FIELD_PUT(TOLD, told >> 1) | FIELD_PUT(TURN_DUE, raft_deadline(raft) <= raft->now_ns);
}

void members_store(struct state *state, uint32_t id, const struct raft *raft)
{
    const struct configuration *previous = &raft->previous_configuration;
    uint64_t word =
        encode_sets(&raft->configuration) | FIELD_PUT(USED_INDEX, raft->configuration.index) |
        FIELD_PUT(PREVIOUS, encode_sets(previous)) | FIELD_PUT(PREVIOUS_INDEX, previous->index);

    if (raft->role == LEADER) word |= encode_leader(raft);
    state->members.peer[id - 1] = word;
}

/* ---- entries ---- */

bool members_add_entry(struct state *state, const struct configuration *entry, uint64_t term)
{
    uint32_t *entries = state->members.entries;
    uint32_t at = STATE_CONFIGURATIONS - 1;
    if (entries[at] != 0) return false;

    uint64_t word =
        encode_sets(entry) | FIELD_PUT(ENTRY_INDEX, entry->index) | FIELD_PUT(ENTRY_TERM, term);
    for (; at > 1 && (entries[at - 1] == 0 || entries[at - 1] > word); at--)
        entries[at] = entries[at - 1];
    entries[at] = (uint32_t)word;
    return true;
}

struct configuration members_in_log(const struct state *state, uint64_t log)
{
    const uint32_t *entries = state->members.entries;
    uint32_t latest = entries[0];
    for (uint32_t i = 1; i < STATE_CONFIGURATIONS && entries[i] != 0; i++) {
        uint32_t term = log_word_term(log, FIELD_GET(entries[i], ENTRY_INDEX));
        if (term == FIELD_GET(entries[i], ENTRY_TERM)) latest = entries[i];
    }
    return decode_sets(latest, FIELD_GET(latest, ENTRY_INDEX));
}

void members_attach_entries(const struct state *state, struct message *append,
                            struct sent_entries *memory)
{
    for (uint32_t i = 0; i < append->count; i++) {
        uint64_t term = append->terms[i], only_this_entry = term << (4 * (append->prev.index + i));
        struct configuration *found = &memory->configurations[i];

        *found = members_in_log(state, only_this_entry);
        memory->entries[i] = found->index != 0 ? configuration_to_entry(found, term)
                                               : (struct entry){ .term = term, .kind = ENTRY_NOOP };
    }
    append->entries = memory->entries;
}

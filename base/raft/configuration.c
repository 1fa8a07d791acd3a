/* base/raft/configuration.c - quorum arithmetic, and configurations as log entries. */
#include "base/raft/configuration.h"

#include <string.h>

/* An entry contains the three sets, in native byte order. */
enum { ENCODED_BYTES = offsetof(struct configuration, index) };

uint32_t configuration_majority(peer_set voters)
{
    return peer_count(voters) / 2 + 1;
}

static uint32_t shortfall(peer_set voters, peer_set set)
{
    uint32_t needed = configuration_majority(voters), present = peer_count(voters & set);
    return present >= needed ? 0 : needed - present;
}

bool configuration_has_quorum(const struct configuration *configuration, peer_set set)
{
    if (shortfall(configuration->voters, set) > 0) return false;
    return !configuration_is_joint(configuration) || shortfall(configuration->old_voters, set) == 0;
}

static bool has_half(peer_set voters, peer_set set)
{
    return 2 * peer_count(voters & set) >= peer_count(voters);
}

bool configuration_can_commit(const struct configuration *configuration, peer_set set,
                              bool half_commits)
{
    if (!half_commits) return configuration_has_quorum(configuration, set);
    return configuration->voters != 0 && has_half(configuration->voters, set) &&
           has_half(configuration->old_voters, set);
}

uint32_t configuration_shortfall(const struct configuration *configuration, peer_set set)
{
    uint32_t of_new = shortfall(configuration->voters, set);
    if (!configuration_is_joint(configuration)) return of_new;

    /* A peer that is in both sets helps both majorities. */
    uint32_t of_old = shortfall(configuration->old_voters, set);
    uint32_t in_both = peer_count(configuration->voters & configuration->old_voters & ~set);
    return of_new + of_old - MIN_OF(in_both, MIN_OF(of_new, of_old));
}

bool configuration_has_same_sets(const struct configuration *a, const struct configuration *b)
{
    return a->voters == b->voters && a->old_voters == b->old_voters && a->learners == b->learners;
}

struct entry configuration_to_entry(const struct configuration *configuration, uint64_t term)
{
    return (struct entry){ term, ENTRY_CONFIGURATION, ENCODED_BYTES,
                           (const uint8_t *)configuration };
}

bool configuration_from_entry(const struct entry *entry, uint64_t index,
                              struct configuration *configuration)
{
    if (entry->kind != ENTRY_CONFIGURATION || entry->bytes != ENCODED_BYTES) return false;

    *configuration = (struct configuration){ .index = index };
    memcpy(configuration, entry->data, ENCODED_BYTES);

    bool has_valid_ids = !peer_in(configuration_members(configuration), PEER_NONE);
    bool has_overlap = (configuration->voters & configuration->learners) != 0;
    return configuration->voters != 0 && has_valid_ids && !has_overlap;
}

static void print_set(struct out *out, const char *label, peer_set set)
{
    if (set == 0) return;
    out_add(out, "%s ", label);
    out_peers(out, set);
}

void configuration_print(struct out *out, const struct configuration *configuration)
{
    if (configuration->voters == 0) out_add(out, "no voters");
    print_set(out, "voters", configuration->voters);
    print_set(out, ", old voters", configuration->old_voters);
    print_set(out, ", learners", configuration->learners & ~configuration->old_voters);
}

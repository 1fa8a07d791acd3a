/* tests/explore/fingerprint.c - computes state fingerprints that do not depend on peer ids. It
 * sorts the peers by their properties, and then tries all permutations that keep this order.
 * Usually there is only one such permutation. */
#define XXH_INLINE_ALL
#include "tests/explore/fingerprint.h"

#include "tests/explore/members.h"

#include <string.h>
#include <xxhash.h>

static void add_permutation(struct symmetry *symmetry, const uint8_t *old_index)
{
    uint32_t k = symmetry->permutations++, new_id[8] = { 0 };
    CHECK(k < PERMUTATIONS_MAX);
    for (uint32_t i = 0; i < symmetry->peers; i++) {
        symmetry->old_index[k][i] = old_index[i];
        new_id[old_index[i] + 1] = i + 1;
    }
    for (uint32_t ids = 0; ids < 512; ids++)
        symmetry->ids[k][ids] =
            (uint16_t)(new_id[ids & 7] | new_id[ids >> 3 & 7] << 3 | new_id[ids >> 6 & 7] << 6);
    for (uint32_t ends = 0; ends < 64; ends++)
        symmetry->ends[k][ends] = (uint8_t)(new_id[ends & 7] | new_id[ends >> 3 & 7] << 3);
    for (uint32_t set = 0; set < 32; set++) {
        uint32_t renamed = 0;
        for (uint32_t i = 0; i < symmetry->peers; i++) renamed |= (set >> old_index[i] & 1) << i;
        symmetry->sets[k][set] = (uint8_t)renamed;
    }
}

/* Add all permutations of the peers starting at position `at`. */
static void permute(struct symmetry *symmetry, uint8_t *old_index, uint32_t at)
{
    if (at == symmetry->peers) {
        add_permutation(symmetry, old_index);
        return;
    }
    for (uint32_t i = at; i < symmetry->peers; i++) {
        uint8_t first = old_index[at];
        old_index[at] = old_index[i];
        old_index[i] = first;
        permute(symmetry, old_index, at + 1);
        old_index[i] = old_index[at];
        old_index[at] = first;
    }
}

void symmetry_init(struct symmetry *symmetry, uint32_t peers, bool use_symmetry)
{
    uint8_t old_index[STATE_PEERS] = { 0, 1, 2, 3, 4 };
    symmetry->peers = peers;
    symmetry->permutations = 0;
    if (use_symmetry) permute(symmetry, old_index, 0);
    else add_permutation(symmetry, old_index);
    for (uint32_t self = 1; self <= peers; self++)
        for (uint32_t ids = 0; ids < 512; ids++) {
            uint32_t relation = 0;
            for (uint32_t shift = 0; shift < 9; shift += 3) {
                uint32_t id = ids >> shift & 7;
                relation = relation * 3 + (id == 0 ? 0u : id == self ? 1u : 2u);
            }
            symmetry->relation[self - 1][ids] = (uint8_t)relation;
        }
}

static uint64_t mix(uint64_t word)
{
    word *= 0x9e3779b97f4a7c15ull;
    return (word ^ word >> 32) * 0xd6e8feb86659fd93ull;
}

/* Hash each peer's properties. The hash does not depend on ids, so it is unchanged when the peers
 * are renamed. */
static void hash_peers(const struct symmetry *symmetry, const struct state *state,
                       uint64_t *peer_hash)
{
    for (uint32_t i = 0; i < symmetry->peers; i++) {
        uint64_t word = state->peer[i], leadership = state->leadership[i];
        uint64_t sum = mix((word & ~FIELD_MASK(IDS)) | symmetry->relation[i][FIELD_GET(word, IDS)]);
        if (leadership != 0) {
            sum += mix(peer_count(FIELD_GET(leadership, VOTES)) | 64 * (leadership >> i & 1)) >> 1;
            for (leadership >>= FOLLOWER_AT; leadership != 0; leadership >>= FOLLOWER_BITS)
                sum += mix(leadership & FIELD_MASK(FOLLOWER)) >> 2;
        }
        peer_hash[i] = sum;
    }
    for (uint32_t i = 0; i < state->count; i++) {
        uint64_t sum = mix(state->messages[i] >> ENDS_BITS);
        peer_hash[FIELD_GET(state->messages[i], FROM) - 1] += sum;
        peer_hash[FIELD_GET(state->messages[i], TO) - 1] += sum * 5 ^ sum >> 7;
    }
}

static uint64_t rename_followers(const struct symmetry *symmetry, uint32_t k, uint64_t leadership)
{
    uint64_t renamed = 0;
    for (uint32_t i = 0; i < symmetry->peers; i++) {
        uint64_t progress = leadership >> (FOLLOWER_AT + FOLLOWER_BITS * symmetry->old_index[k][i]);
        renamed |= (progress & FIELD_MASK(FOLLOWER)) << (FOLLOWER_AT + FOLLOWER_BITS * i);
    }
    return renamed;
}

/* Rename the sets of peers in the lowest `bits` of a word (MB3). */
static uint64_t rename_sets(const struct symmetry *symmetry, uint32_t k, uint64_t word,
                            uint32_t bits)
{
    uint64_t renamed = word >> bits << bits;
    for (uint32_t at = 0; at < bits; at += VOTERS_BITS)
        renamed |= (uint64_t)symmetry->sets[k][word >> at & FIELD_MASK(VOTERS)] << at;
    return renamed;
}

/* Write the renamed members to `words`, and return the number of words. */
static uint32_t rename_members(const struct symmetry *symmetry, uint32_t k,
                               const struct members *members, uint64_t *words)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < symmetry->peers; i++)
        words[n++] =
            rename_sets(symmetry, k, members->peer[symmetry->old_index[k][i]], PEER_SETS_BITS);
    for (uint32_t i = 0; i < STATE_CONFIGURATIONS; i++)
        words[n++] = rename_sets(symmetry, k, members->entries[i], ENTRY_SETS_BITS);
    return n;
}

static uint64_t hash_renamed(const struct symmetry *symmetry, uint32_t k, const struct state *state)
{
    uint64_t words[STATE_WORDS_MAX + STATE_PEERS + STATE_CONFIGURATIONS];
    uint32_t n = 0;
    for (uint32_t i = 0; i < symmetry->peers; i++) {
        uint64_t word = state->peer[symmetry->old_index[k][i]];
        words[n++] = (word & ~FIELD_MASK(IDS)) | symmetry->ids[k][FIELD_GET(word, IDS)];
    }
    for (uint32_t i = 0; i < symmetry->peers; i++) {
        uint64_t leadership = state->leadership[symmetry->old_index[k][i]];
        uint64_t renamed = symmetry->sets[k][FIELD_GET(leadership, VOTES)];
        if (leadership >> FOLLOWER_AT != 0) renamed |= rename_followers(symmetry, k, leadership);
        renamed |= leadership & FIELD_MASK(BASE) << BASE_AT;
        words[n++] = renamed;
    }
    uint64_t leaders = 0;
    for (uint32_t at = 0; state->leaders >> at != 0; at += IDS_BITS)
        leaders |= (uint64_t)symmetry->ids[k][state->leaders >> at & FIELD_MASK(IDS)] << at;
    words[n++] = leaders;
    words[n++] = state->committed;
    words[n++] = state->commit_terms;
    words[n++] = state->budgets;
    if (state_has_members(state)) n += rename_members(symmetry, k, &state->members, words + n);

    uint64_t *messages = words + n;
    for (uint32_t i = 0; i < state->count; i++) {
        uint64_t word = state->messages[i];
        word = (word & ~FIELD_MASK(ENDS)) | symmetry->ends[k][FIELD_GET(word, ENDS)];
        uint32_t at = i;
        for (; at > 0 && messages[at - 1] > word; at--) messages[at] = messages[at - 1];
        messages[at] = word;
    }
    n += state->count;
    return XXH3_64bits(words, n * sizeof(*words));
}

static bool keeps_order(const struct symmetry *symmetry, uint32_t k, const uint64_t *peer_hash)
{
    for (uint32_t i = 0; i + 1 < symmetry->peers; i++)
        if (peer_hash[symmetry->old_index[k][i]] > peer_hash[symmetry->old_index[k][i + 1]])
            return false;
    return true;
}

uint64_t state_fingerprint(const struct symmetry *symmetry, const struct state *state)
{
    CHECK(state->count <= STATE_MESSAGES);
    if (symmetry->permutations == 1) return hash_renamed(symmetry, 0, state);
    uint64_t peer_hash[STATE_PEERS], lowest = UINT64_MAX;
    hash_peers(symmetry, state, peer_hash);
    for (uint32_t k = 0; k < symmetry->permutations; k++) {
        if (!keeps_order(symmetry, k, peer_hash)) continue;
        uint64_t hash = hash_renamed(symmetry, k, state);
        lowest = MIN_OF(lowest, hash);
    }
    return lowest;
}

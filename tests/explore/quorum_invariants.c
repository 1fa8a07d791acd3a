/* tests/explore/quorum_invariants.c - checks quorums, pre-votes and configurations. */
#include "tests/explore/quorum_invariants.h"

#include "check/safety/quorum.h"
#include "tests/explore/members.h"

/* Return the configuration in the peer's log, because the one that it uses may be wrong (QI1). */
static struct configuration configuration_of(const struct state *state, uint32_t peers, uint32_t id)
{
    if (!state_has_members(state)) return configuration_initial(peers);
    return members_in_log(state, FIELD_GET(state->peer[id - 1], LOG));
}

static peer_set votes_of(const struct state *state, uint32_t id)
{
    return FIELD_GET(state->leadership[id - 1], VOTES) << 1;
}

static bool has_started_election(uint64_t old_word, uint64_t new_word)
{
    bool has_new_term = FIELD_GET(new_word, TERM) > FIELD_GET(old_word, TERM);
    return has_new_term && FIELD_GET(new_word, ROLE) != FOLLOWER;
}

bool check_commit_holders(const struct state *before, const struct state *after, uint32_t peers,
                          uint32_t id, struct violation *finding)
{
    uint64_t word = after->peer[id - 1], index = FIELD_GET(word, COMMIT);
    uint32_t term = log_word_term(FIELD_GET(word, LOG), index);
    peer_set holders = 0;
    for (uint32_t i = 0; i < peers; i++)
        if (log_word_term(FIELD_GET(after->peer[i], LOG), index) == term)
            holders |= peer_bit(i + 1);

    struct configuration latest = configuration_of(after, peers, id);
    if (quorum_is_met(&latest, holders)) return true;

    /* the commit may be what has allowed the leader to append a configuration in this turn */
    struct configuration earlier = configuration_of(before, peers, id);
    if (index < latest.index && quorum_is_met(&earlier, holders)) return true;

    *finding = VIOLATION(TOO_FEW_HOLDERS, .peer = id, .index = index);
    quorum_explain(finding, &latest, holders);
    return false;
}

/* ---- pre-vote ---- */

static bool check_is_unchanged(uint64_t old_word, uint64_t new_word, const struct message *request,
                               struct violation *finding)
{
    uint64_t changed = old_word ^ new_word;
    if (FIELD_GET(changed, TERM) == 0 && FIELD_GET(changed, VOTED) == 0) return true;

    return FOUND(finding, PRE_VOTE_CHANGES_STATE, .peer = request->to, .other = request->from,
                 .term = FIELD_GET(new_word, TERM), .vote = (uint32_t)FIELD_GET(new_word, VOTED),
                 .other_term = FIELD_GET(old_word, TERM),
                 .other_vote = (uint32_t)FIELD_GET(old_word, VOTED));
}

/* Return the pre-votes that a peer may count after a turn. */
static peer_set valid_pre_votes(const struct state *before, uint32_t id,
                                const struct message *received)
{
    uint64_t word = before->peer[id - 1];
    if (FIELD_GET(word, ROLE) != PRE_CANDIDATE) return peer_bit(id);

    bool is_grant = received != NULL && received->kind == MESSAGE_PRE_VOTE_REPLY &&
                    received->granted && received->term == FIELD_GET(word, TERM) + 1;
    return peer_bit(id) | votes_of(before, id) | (is_grant ? peer_bit(received->from) : 0);
}

bool check_pre_vote(const struct state *before, const struct state *after, uint32_t peers,
                    uint32_t id, const struct message *received, struct violation *finding)
{
    uint64_t old_word = before->peer[id - 1], new_word = after->peer[id - 1];
    uint64_t term = FIELD_GET(new_word, TERM);
    if (received != NULL && received->kind == MESSAGE_TIMEOUT_NOW) return true;
    if (received != NULL && received->kind == MESSAGE_PRE_VOTE_REQUEST)
        return check_is_unchanged(old_word, new_word, received, finding);

    peer_set valid = valid_pre_votes(before, id, received), invalid = votes_of(after, id) & ~valid;
    if (FIELD_GET(new_word, ROLE) == PRE_CANDIDATE && invalid != 0)
        return FOUND(finding, PRE_VOTE_NOT_CAST, .peer = id, .term = term + 1,
                     .other = (uint32_t)__builtin_ctzll(invalid));
    if (!has_started_election(old_word, new_word)) return true;

    struct configuration configuration = configuration_of(before, peers, id);
    if (quorum_is_met(&configuration, valid)) return true;

    *finding = VIOLATION(TOO_FEW_PRE_VOTES, .peer = id, .term = term);
    quorum_explain(finding, &configuration, valid);
    return false;
}

/* ---- configurations ---- */

/* [T §4.2.2] A removed voter may campaign until it knows that its removal is committed. */
static bool may_be_candidate(const struct state *state, uint32_t id)
{
    uint64_t word = state->peer[id - 1], log = FIELD_GET(word, LOG);
    struct configuration latest = members_in_log(state, log);
    if (peer_in(latest.voters, id)) return true;
    if (latest.index <= FIELD_GET(word, COMMIT)) return false;

    return peer_in(members_in_log(state, log & log_word_mask(latest.index - 1)).voters, id);
}

bool check_members(const struct state *before, const struct state *after, uint32_t id,
                   struct violation *finding)
{
    uint64_t old_word = before->peer[id - 1], new_word = after->peer[id - 1];
    uint64_t term = FIELD_GET(new_word, TERM);
    struct configuration used = members_in_use(after, id);
    struct configuration stored = members_in_log(after, FIELD_GET(new_word, LOG));

    if (used.index != stored.index || !configuration_has_same_sets(&used, &stored))
        return FOUND(finding, WRONG_CONFIGURATION, .peer = id, .term = term, .index = stored.index,
                     .configuration = used, .other_configuration = stored);
    if (has_started_election(old_word, new_word) && !may_be_candidate(before, id))
        return FOUND(finding, NON_VOTER_CAMPAIGNS, .peer = id, .term = term,
                     .configuration = stored);

    bool has_won = FIELD_GET(new_word, ROLE) == LEADER && FIELD_GET(old_word, ROLE) != LEADER;
    if (!has_won || quorum_is_met(&stored, votes_of(after, id))) return true;

    *finding = VIOLATION(TOO_FEW_VOTES, .peer = id, .term = term);
    quorum_explain(finding, &stored, votes_of(after, id));
    return false;
}

/* Return the index of the last entry in `log` that has changed the voters, or 0. */
static uint64_t voters_index(const struct state *state, uint64_t log)
{
    struct configuration latest = members_in_log(state, log);
    while (latest.index > 0) {
        struct configuration before = members_in_log(state, log & log_word_mask(latest.index - 1));
        if (!quorum_is_unchanged(&before, &latest)) break;
        latest = before;
    }
    return latest.index;
}

bool check_new_configuration(const struct state *before, const struct leader_status *leader,
                             const struct configuration *next, struct violation *finding)
{
    uint32_t id = leader->self;
    uint64_t log = FIELD_GET(before->peer[id - 1], LOG), changed_index = voters_index(before, log);
    struct configuration last = members_in_log(before, log);
    if (quorum_is_unchanged(&last, next)) return true;

    bool is_single = next->voters != 0 && peer_count(last.voters ^ next->voters) <= 1;
    bool has_committed = leader->commit_term == leader->term;

    enum violation_reason reason;
    if (!is_single) reason = VIOLATION_CHANGE_TOO_LARGE;
    else if (changed_index > leader->commit_index) reason = VIOLATION_CHANGES_OVERLAP;
    else if (!has_committed) reason = VIOLATION_CHANGES_BEFORE_OWN_COMMIT;
    else return true;

    *finding = (struct violation){ .reason = reason,
                                   .peer = id,
                                   .term = leader->term,
                                   .index = next->index,
                                   .other_index = changed_index,
                                   .configuration = *next,
                                   .other_configuration = last };
    return false;
}

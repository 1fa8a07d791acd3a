/* tests/explore/invariants.c - checks the invariants on states that are packed into 64-bit
 * words. */
#include "tests/explore/invariants.h"

#include "tests/explore/members.h"
#include "tests/explore/quorum_invariants.h"

struct turn_view { /* peer `id` before and after its turn */
    const struct state *before;
    struct state *after;
    uint32_t peers, id;
    uint64_t old_word, new_word; /* the peer's element of state.peer before and after the turn */
    uint64_t old_log, log;       /* logs as words */
    uint32_t old_term, term;
    uint32_t old_commit, commit;
    struct violation *finding;
};

static struct named_entry name_index(uint64_t log, uint32_t index)
{
    return (struct named_entry){ .index = index, .term = log_word_term(log, index) };
}

/* ---- votes ---- */

bool check_send(struct state *after, uint64_t message, struct violation *finding)
{
    uint32_t kind = message_word_kind(message), from = (uint32_t)FIELD_GET(message, FROM);
    uint32_t vote;
    if (kind == MESSAGE_VOTE_REQUEST) vote = from;
    else if (kind == MESSAGE_VOTE_REPLY && FIELD_GET(message, GRANTED))
        vote = (uint32_t)FIELD_GET(message, TO);
    else return true;
    uint64_t *word = &after->peer[from - 1];
    uint32_t promised = (uint32_t)FIELD_GET(*word, PROMISED);
    if (promised == vote) return true;
    if (promised == 0) {
        *word |= FIELD_PUT(PROMISED, vote);
        return true;
    }
    uint32_t term = (uint32_t)FIELD_GET(message, SENT_TERM);
    return FOUND(finding, VOTED_TWICE, .peer = from, .term = term, .vote = promised,
                 .other_vote = vote);
}

/* ---- one peer's term, log and commit_index ---- */

/* Return the first index at which two logs differ. `difference` is the XOR of the logs, and must
 * not be 0. */
static uint32_t first_difference(uint64_t difference)
{
    return (uint32_t)__builtin_ctzll(difference) / 4 + 1;
}

/* Return the first entry, starting at `from`, that was committed in this term or earlier, or 0 if
 * there is none. */
static uint32_t first_committed_entry(const struct turn_view *turn, uint32_t from)
{
    uint64_t committed = turn->before->committed;
    for (uint32_t i = from; i <= log_word_length(turn->old_log) && i <= log_word_length(committed);
         i++)
        if (log_word_term(turn->old_log, i) == log_word_term(committed, i) &&
            log_word_term(turn->before->commit_terms, i) <= turn->term)
            return i;
    return 0;
}

static bool check_deletions(const struct turn_view *turn)
{
    uint64_t deleted = (turn->old_log ^ turn->log) & log_word_mask(log_word_length(turn->old_log));
    if (deleted == 0) return true;
    uint32_t from = first_difference(deleted), known = (uint32_t)FIELD_GET(turn->old_word, KNOWN);
    if (from <= known)
        return FOUND(turn->finding, DELETES_KNOWN_COMMIT, .peer = turn->id, .index = from,
                     .last_index = log_word_length(turn->old_log), .other_index = known);
    if (FIELD_GET(turn->old_word, ROLE) == LEADER && FIELD_GET(turn->new_word, ROLE) == LEADER &&
        turn->term == turn->old_term)
        return FOUND(turn->finding, LEADER_DELETES, .peer = turn->id, .term = turn->term,
                     .index = from, .last_index = log_word_length(turn->old_log));
    uint32_t lost = first_committed_entry(turn, from);
    if (lost == 0) return true;
    return FOUND(turn->finding, DELETES_OLD_COMMIT, .peer = turn->id, .term = turn->term,
                 .entry = name_index(turn->old_log, lost));
}

static bool check_own_state(const struct turn_view *turn)
{
    if (turn->term < turn->old_term)
        return FOUND(turn->finding, TERM_DECREASED, .peer = turn->id, .term = turn->old_term,
                     .other_term = turn->term);
    if (turn->commit < turn->old_commit)
        return FOUND(turn->finding, COMMIT_DECREASED, .peer = turn->id, .index = turn->old_commit,
                     .other_index = turn->commit);
    return turn->old_log == turn->log || check_deletions(turn);
}

static bool check_logs_match(const struct turn_view *turn)
{
    if (turn->log == turn->old_log) return true;
    for (uint32_t other = 1; other <= turn->peers; other++) {
        uint64_t theirs = turn->after->peer[other - 1] >> LOG_AT;
        uint32_t last = MIN_OF(log_word_length(turn->log), log_word_length(theirs));
        uint64_t difference = (turn->log ^ theirs) & log_word_mask(last);
        if (other == turn->id || difference == 0) continue;
        uint32_t first = first_difference(difference);
        for (uint32_t i = first + 1; i <= last; i++) {
            if ((difference >> (4 * (i - 1)) & 15) != 0) continue;
            return FOUND(turn->finding, PREFIXES_DIFFER, .peer = turn->id,
                         .entry = name_index(turn->log, first), .other = other,
                         .other_entry = name_index(theirs, first), .other_index = i,
                         .term = log_word_term(turn->log, i));
        }
    }
    return true;
}

/* ---- leaders ---- */

bool check_one_leader(struct state *after, uint32_t id, uint32_t term, struct violation *finding)
{
    uint32_t known = leader_of(after, term);
    if (known == 0) after->leaders |= (uint64_t)id << (3 * (term - 1));
    if (known == 0 || known == id) return true;
    return FOUND(finding, TWO_WINNERS, .peer = known, .other = id, .term = term);
}

static bool check_new_leader(const struct turn_view *turn)
{
    if (!check_one_leader(turn->after, turn->id, turn->term, turn->finding)) return false;
    uint64_t committed = turn->before->committed;
    for (uint32_t i = 1; i <= log_word_length(committed); i++) {
        uint32_t commit_term = log_word_term(turn->before->commit_terms, i);
        if (commit_term >= turn->term || log_word_term(committed, i) == log_word_term(turn->log, i))
            continue;
        return FOUND(turn->finding, WINNER_LACKS_OLD_ENTRY, .peer = turn->id, .term = turn->term,
                     .entry = name_index(committed, i));
    }
    return true;
}

static uint32_t match_index_of(uint64_t leadership, uint32_t to)
{
    return (uint32_t)FIELD_GET(leadership >> (FOLLOWER_AT + FOLLOWER_BITS * (to - 1)), MATCH);
}

/* Check match-index for one leader and one follower. */
static bool check_match(const struct turn_view *turn, uint32_t leader, uint32_t follower)
{
    uint64_t ours = turn->after->peer[leader - 1], theirs = turn->after->peer[follower - 1];
    uint32_t match = match_index_of(turn->after->leadership[leader - 1], follower);
    if (match == 0 || FIELD_GET(ours, TERM) != FIELD_GET(theirs, TERM)) return true;
    uint64_t difference = (ours ^ theirs) >> LOG_AT & log_word_mask(match);
    if (difference == 0) return true;
    return FOUND(turn->finding, MATCH_HAS_GAP, .peer = leader, .other = follower, .index = match,
                 .other_index = first_difference(difference));
}

/* If a leader adds a peer that it has removed, it starts again with that peer. */
static bool was_outsider(const struct turn_view *turn, uint32_t id)
{
    if (!state_has_members(turn->before)) return false;

    struct configuration configuration = members_in_log(turn->before, turn->old_log);
    return !peer_in(configuration_members(&configuration), id);
}

static bool check_matches(const struct turn_view *turn)
{
    bool is_leader = FIELD_GET(turn->new_word, ROLE) == LEADER;
    for (uint32_t other = 1; other <= turn->peers; other++) {
        if (other == turn->id) continue;
        if (is_leader && !check_match(turn, turn->id, other)) return false;
        if (FIELD_GET(turn->after->peer[other - 1], ROLE) == LEADER &&
            !check_match(turn, other, turn->id))
            return false;
        if (!is_leader || FIELD_GET(turn->old_word, ROLE) != LEADER || turn->term != turn->old_term)
            continue;
        uint32_t old_match = match_index_of(turn->before->leadership[turn->id - 1], other);
        uint32_t new_match = match_index_of(turn->after->leadership[turn->id - 1], other);
        if (new_match >= old_match || was_outsider(turn, other)) continue;
        return FOUND(turn->finding, MATCH_DECREASED, .peer = turn->id, .term = turn->term,
                     .other = other, .index = old_match, .other_index = new_match);
    }
    return true;
}

/* ---- commitment ---- */

static bool check_leader_commits(const struct turn_view *turn)
{
    uint32_t entry_term = log_word_term(turn->log, turn->commit);
    if (entry_term != turn->term)
        return FOUND(turn->finding, COMMITS_OLD_TERM, .peer = turn->id, .term = turn->term,
                     .index = turn->commit, .other_term = entry_term);
    return check_commit_holders(turn->before, turn->after, turn->peers, turn->id, turn->finding);
}

/* Check state-machine-safety, and add new entries to the committed log. */
static bool check_commits(const struct turn_view *turn)
{
    struct state *after = turn->after;
    for (uint32_t i = 1; i <= turn->commit; i++) {
        uint32_t term = log_word_term(turn->log, i), known = log_word_term(after->committed, i);
        uint32_t commit_term = log_word_term(after->commit_terms, i), shift = 4 * (i - 1);
        if (known != 0 && known != term)
            return FOUND(turn->finding, COMMITS_SECOND_ENTRY, .peer = turn->id, .term = term,
                         .index = i, .entry = name_index(after->committed, i));
        after->committed |= (uint64_t)term << shift;
        if (known != 0 && commit_term <= turn->term) continue;
        after->commit_terms &= ~((uint64_t)15 << shift);
        after->commit_terms |= (uint64_t)turn->term << shift;
    }
    return true;
}

/* Discard any history that later events cannot contradict. For example, a term that all peers have
 * left cannot get a second leader. */
static void forget_history(const struct turn_view *turn)
{
    uint32_t lowest = STATE_TERMS;
    for (uint32_t i = 0; i < turn->peers; i++)
        lowest = MIN_OF(lowest, (uint32_t)FIELD_GET(turn->after->peer[i], TERM));
    if (lowest > 0) turn->after->leaders &= ~(uint64_t)0 << (3 * (lowest - 1));
    for (uint32_t i = 1; i <= STATE_LOG_SIZE; i++)
        if (log_word_term(turn->after->commit_terms, i) < lowest)
            turn->after->commit_terms &= ~((uint64_t)15 << (4 * (i - 1)));
}

bool check_turn(const struct state *before, struct state *after, uint32_t peers, uint32_t id,
                struct violation *finding)
{
    uint64_t old_word = before->peer[id - 1], new_word = after->peer[id - 1];
    struct turn_view turn = { .before = before,
                              .after = after,
                              .peers = peers,
                              .id = id,
                              .old_word = old_word,
                              .new_word = new_word,
                              .old_log = old_word >> LOG_AT,
                              .log = new_word >> LOG_AT,
                              .old_term = (uint32_t)FIELD_GET(old_word, TERM),
                              .term = (uint32_t)FIELD_GET(new_word, TERM),
                              .old_commit = (uint32_t)FIELD_GET(old_word, COMMIT),
                              .commit = (uint32_t)FIELD_GET(new_word, COMMIT),
                              .finding = finding };
    bool is_leader = FIELD_GET(new_word, ROLE) == LEADER;
    if (!check_own_state(&turn) || !check_logs_match(&turn)) return false;
    if (is_leader && (FIELD_GET(old_word, ROLE) != LEADER || turn.term != turn.old_term) &&
        !check_new_leader(&turn))
        return false;
    if (turn.commit > turn.old_commit) {
        /* a leader that commits its own removal steps down in the same turn */
        bool has_led = FIELD_GET(old_word, ROLE) == LEADER && turn.term == turn.old_term;
        if ((is_leader || has_led) && !check_leader_commits(&turn)) return false;
        if (!check_commits(&turn)) return false;
        if (turn.commit > FIELD_GET(new_word, KNOWN))
            after->peer[id - 1] = FIELD_CLEAR(new_word, KNOWN) | FIELD_PUT(KNOWN, turn.commit);
    }
    if (!check_matches(&turn)) return false;
    if (turn.term != turn.old_term || turn.commit != turn.old_commit) forget_history(&turn);
    return true;
}

/* sim/explore/invariants.c - checks the invariants on states that are packed into 64-bit words. */
#include "sim/explore/invariants.h"

#include <stdarg.h>
#include <stdio.h>

struct turn_view { /* peer `id` before and after its turn */
    const struct state *before;
    struct state *after;
    uint32_t peers, id;
    uint64_t was, is;      /* the peer's element of state.peer before and after the turn */
    uint64_t log_was, log; /* logs as words */
    uint32_t term_was, term;
    uint32_t commit_was, commit;
    struct finding *finding;
};

static bool set_violation(struct finding *finding, const char *invariant)
{
    finding->invariant = invariant;
    return false;
}

__attribute__((format(printf, 2, 3))) static void print_finding(char *side, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(side, sizeof(((struct finding *)NULL)->first), format, arguments);
    va_end(arguments);
}

/* ---- V1 ---- */

bool check_send(struct state *after, uint64_t message, struct finding *finding)
{
    uint32_t kind = (uint32_t)FIELD_GET(message, KIND), from = (uint32_t)FIELD_GET(message, FROM);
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
    print_finding(finding->first, "peer %u has voted for %u in term %u", from, promised, term);
    print_finding(finding->second, "peer %u votes for %u in term %u", from, vote, term);
    return set_violation(finding, "V1");
}

/* ---- one peer's term, log and commit_index ---- */

/* Return the index of the first different entry. `difference` must not be 0. */
static uint32_t first_difference(uint64_t difference)
{
    return (uint32_t)__builtin_ctzll(difference) / 4 + 1;
}

/* Return the first entry, starting at `from`, that was committed in this term or earlier, or 0 if
 * there is none. */
static uint32_t lost_committed(const struct turn_view *v, uint32_t from)
{
    uint64_t committed = committed_log(v->before);
    for (uint32_t i = from; i <= log_word_length(v->log_was) && i <= log_word_length(committed);
         i++)
        if (log_word_term(v->log_was, i) == log_word_term(committed, i) &&
            log_word_term(v->before->commit_terms, i) <= v->term)
            return i;
    return 0;
}

static bool check_deletions(const struct turn_view *v)
{
    uint64_t gone = (v->log_was ^ v->log) & log_word_mask(log_word_length(v->log_was));
    if (gone == 0) return true;
    uint32_t from = first_difference(gone), known = (uint32_t)FIELD_GET(v->was, KNOWN);
    print_finding(v->finding->second, "peer %u deletes its entries %u..%u in term %u", v->id, from,
                  log_word_length(v->log_was), v->term);
    if (from <= known) {
        print_finding(v->finding->first, "peer %u knew that entries up to %u are committed", v->id,
                      known);
        return set_violation(v->finding, "CM");
    }
    if (FIELD_GET(v->was, ROLE) == LEADER && FIELD_GET(v->is, ROLE) == LEADER &&
        v->term == v->term_was) {
        print_finding(v->finding->first, "peer %u already led term %u", v->id, v->term);
        return set_violation(v->finding, "LA");
    }
    uint32_t lost = lost_committed(v, from);
    if (lost == 0) return true;
    print_finding(v->finding->first, "entry %u of term %u was committed in term %u or earlier",
                  lost, log_word_term(v->log_was, lost), v->term);
    return set_violation(v->finding, "CM");
}

static bool check_own_state(const struct turn_view *v)
{
    if (v->term < v->term_was) {
        print_finding(v->finding->first, "peer %u was in term %u", v->id, v->term_was);
        print_finding(v->finding->second, "peer %u is in term %u", v->id, v->term);
        return set_violation(v->finding, "TM");
    }
    if (v->commit < v->commit_was) {
        print_finding(v->finding->first, "commit_index of peer %u was %u", v->id, v->commit_was);
        print_finding(v->finding->second, "commit_index of peer %u is %u", v->id, v->commit);
        return set_violation(v->finding, "CM");
    }
    return v->log_was == v->log || check_deletions(v);
}

static bool check_logs_match(const struct turn_view *v)
{
    if (v->log == v->log_was) return true;
    for (uint32_t other = 1; other <= v->peers; other++) {
        uint64_t theirs = v->after->peer[other - 1] >> LOG_AT;
        uint32_t last = MIN_OF(log_word_length(v->log), log_word_length(theirs));
        uint64_t difference = (v->log ^ theirs) & log_word_mask(last);
        if (other == v->id || difference == 0) continue;
        uint32_t first = first_difference(difference);
        for (uint32_t i = first + 1; i <= last; i++) {
            if ((difference >> (4 * (i - 1)) & 15) != 0) continue;
            print_finding(v->finding->first,
                          "entry %u has term %u on peer %u, but term %u on peer %u", first,
                          log_word_term(theirs, first), other, log_word_term(v->log, first), v->id);
            print_finding(v->finding->second, "entry %u has term %u on both peers", i,
                          log_word_term(v->log, i));
            return set_violation(v->finding, "LM");
        }
    }
    return true;
}

/* ---- leaders ---- */

bool check_one_leader(struct state *after, uint32_t id, uint32_t term, struct finding *finding)
{
    uint32_t known = leader_of(after, term);
    if (known == 0) after->leaders |= (uint64_t)id << (3 * (term - 1));
    if (known == 0 || known == id) return true;
    print_finding(finding->first, "peer %u became leader of term %u", known, term);
    print_finding(finding->second, "peer %u also becomes leader of term %u", id, term);
    return set_violation(finding, "ES");
}

static bool check_new_leader(const struct turn_view *v)
{
    if (!check_one_leader(v->after, v->id, v->term, v->finding)) return false;
    uint64_t committed = committed_log(v->before);
    for (uint32_t i = 1; i <= log_word_length(committed); i++) {
        uint32_t since = log_word_term(v->before->commit_terms, i);
        if (since >= v->term || log_word_term(committed, i) == log_word_term(v->log, i)) continue;
        print_finding(v->finding->first, "entry %u of term %u was committed before term %u", i,
                      log_word_term(committed, i), v->term);
        print_finding(v->finding->second,
                      "peer %u becomes leader of term %u, but its entry %u has term %u", v->id,
                      v->term, i, log_word_term(v->log, i));
        return set_violation(v->finding, "LC");
    }
    return true;
}

static uint32_t match_index_of(uint64_t lead, uint32_t to)
{
    return (uint32_t)FIELD_GET(lead >> (FOLLOWER_AT + FOLLOWER_BITS * (to - 1)), MATCH);
}

/* Check invariant MI for one leader and one follower. */
static bool check_match(const struct turn_view *v, uint32_t leader, uint32_t follower)
{
    uint64_t ours = v->after->peer[leader - 1], theirs = v->after->peer[follower - 1];
    uint32_t match = match_index_of(v->after->leadership[leader - 1], follower);
    if (match == 0 || FIELD_GET(ours, TERM) != FIELD_GET(theirs, TERM)) return true;
    uint64_t difference = (ours ^ theirs) >> LOG_AT & log_word_mask(match);
    if (difference == 0) return true;
    print_finding(v->finding->first, "leader %u has match_index %u for peer %u", leader, match,
                  follower);
    print_finding(v->finding->second, "peer %u does not have the leader's entry %u", follower,
                  first_difference(difference));
    return set_violation(v->finding, "MI");
}

static bool check_matches(const struct turn_view *v)
{
    bool leads = FIELD_GET(v->is, ROLE) == LEADER;
    for (uint32_t other = 1; other <= v->peers; other++) {
        if (other == v->id) continue;
        if (leads && !check_match(v, v->id, other)) return false;
        if (FIELD_GET(v->after->peer[other - 1], ROLE) == LEADER && !check_match(v, other, v->id))
            return false;
        if (!leads || FIELD_GET(v->was, ROLE) != LEADER || v->term != v->term_was) continue;
        uint32_t had = match_index_of(v->before->leadership[v->id - 1], other);
        uint32_t has = match_index_of(v->after->leadership[v->id - 1], other);
        if (has >= had) continue;
        print_finding(v->finding->first, "leader %u had match_index %u for peer %u", v->id, had,
                      other);
        print_finding(v->finding->second, "leader %u has match_index %u for peer %u", v->id, has,
                      other);
        return set_violation(v->finding, "MI");
    }
    return true;
}

/* ---- commitment ---- */

static bool check_leader_commits(const struct turn_view *v)
{
    uint32_t of = log_word_term(v->log, v->commit), have = 0;
    if (of != v->term) {
        print_finding(v->finding->first, "peer %u leads term %u", v->id, v->term);
        print_finding(v->finding->second, "peer %u commits up to entry %u, which has term %u",
                      v->id, v->commit, of);
        return set_violation(v->finding, "CQ");
    }
    for (uint32_t i = 0; i < v->peers; i++)
        if (log_word_term(v->after->peer[i] >> LOG_AT, v->commit) == of) have++;
    if (have > v->peers / 2) return true;
    print_finding(v->finding->first, "entry %u of term %u is on %u of %u disks", v->commit, of,
                  have, v->peers);
    print_finding(v->finding->second, "peer %u, leader of term %u, commits it", v->id, v->term);
    return set_violation(v->finding, "CQ");
}

/* Check invariant SM, and add new entries to the committed log. */
static bool check_commits(const struct turn_view *v)
{
    struct state *after = v->after;
    for (uint32_t i = 1; i <= v->commit; i++) {
        uint32_t here = log_word_term(v->log, i), known = log_word_term(committed_log(after), i);
        uint32_t since = log_word_term(after->commit_terms, i), shift = 4 * (i - 1);
        if (known != 0 && known != here) {
            print_finding(v->finding->first, "entry %u of term %u was committed", i, known);
            print_finding(v->finding->second, "peer %u commits and applies entry %u of term %u",
                          v->id, i, here);
            return set_violation(v->finding, "SM");
        }
        after->committed |= (uint64_t)here << shift;
        if (known != 0 && since <= v->term) continue;
        after->commit_terms &= ~((uint64_t)15 << shift);
        after->commit_terms |= (uint64_t)v->term << shift;
    }
    return true;
}

/* Remove history that later events cannot contradict. A term that all peers have left cannot get a
 * second leader. */
static void forget_history(const struct turn_view *v)
{
    uint32_t lowest = STATE_TERMS;
    for (uint32_t i = 0; i < v->peers; i++)
        lowest = MIN_OF(lowest, (uint32_t)FIELD_GET(v->after->peer[i], TERM));
    if (lowest > 0) v->after->leaders &= ~(uint64_t)0 << (3 * (lowest - 1));
    for (uint32_t i = 1; i <= STATE_ENTRIES; i++)
        if (log_word_term(v->after->commit_terms, i) < lowest)
            v->after->commit_terms &= ~((uint64_t)15 << (4 * (i - 1)));
}

bool check_turn(const struct state *before, struct state *after, uint32_t peers, uint32_t id,
                struct finding *finding)
{
    uint64_t was = before->peer[id - 1], is = after->peer[id - 1];
    struct turn_view v = { .before = before,
                           .after = after,
                           .peers = peers,
                           .id = id,
                           .was = was,
                           .is = is,
                           .log_was = was >> LOG_AT,
                           .log = is >> LOG_AT,
                           .term_was = (uint32_t)FIELD_GET(was, TERM),
                           .term = (uint32_t)FIELD_GET(is, TERM),
                           .commit_was = (uint32_t)FIELD_GET(was, COMMIT),
                           .commit = (uint32_t)FIELD_GET(is, COMMIT),
                           .finding = finding };
    bool leads = FIELD_GET(is, ROLE) == LEADER;
    if (!check_own_state(&v) || !check_logs_match(&v)) return false;
    if (leads && (FIELD_GET(was, ROLE) != LEADER || v.term != v.term_was) && !check_new_leader(&v))
        return false;
    if (v.commit > v.commit_was) {
        if (leads && !check_leader_commits(&v)) return false;
        if (!check_commits(&v)) return false;
        if (v.commit > FIELD_GET(is, KNOWN))
            after->peer[id - 1] = FIELD_CLEAR(is, KNOWN) | FIELD_PUT(KNOWN, v.commit);
    }
    if (!check_matches(&v)) return false;
    if (v.term != v.term_was || v.commit != v.commit_was) forget_history(&v);
    return true;
}

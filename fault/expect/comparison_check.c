/* fault/expect/comparison_check.c - reads the fields of peers, and counts events and messages. */
#include "fault/expect/comparison_check.h"

#include "fault/expect/tallies.h"

static_assert((int)COMPARED_RUNS_MAX <= (int)FACT_RUNS_MAX, "a view has all terms that can match");

static bool relates(uint64_t left, enum relation relation, uint64_t right)
{
    switch (relation) {
    case RELATION_LESS: return left < right;
    case RELATION_GREATER: return left > right;
    case RELATION_EQUAL: break;
    }
    return left == right;
}

state_set comparison_reads(const struct comparison *comparison)
{
    state_set reads = STATE_BIT(TERM); /* a node's reports count only if they have a term */

    switch (comparison->measure) {
    case MEASURE_FIELD:
        if (comparison->other_field != FIELD_COUNT)
            reads |= field_rows[comparison->other_field].reads;
        return reads | field_rows[comparison->field].reads;
    case MEASURE_EVENTS: return reads | awaited_reads[comparison->event];
    case MEASURE_COMMITS: return READS_LOGS | STATE_BIT(COMMIT);
    case MEASURE_MESSAGES:
    case MEASURE_REQUESTS: break;
    }
    return 0;
}

/* ---- fields ---- */

static uint64_t length_of(const struct peer_facts *peer)
{
    return peer->last_index + 1 - peer->first_index;
}

static uint64_t value_of(const struct expect_view *view, uint32_t id, enum field field)
{
    const struct peer_facts *peer = &view->peer[id];
    CHECK(peer_in(view->live, id));

    switch (field) {
    case FIELD_ROLE: return peer->role;
    case FIELD_VOTE: return peer->voted_for;
    case FIELD_TERM: return peer->term;
    case FIELD_FIRST: return peer->first_index;
    case FIELD_LAST: return peer->last_index;
    case FIELD_LENGTH: return length_of(peer);
    case FIELD_DURABLE: return peer->durable_index;
    case FIELD_COMMIT: return peer->commit_index;
    case FIELD_APPLIED: return peer->last_applied;
    case FIELD_MATCH:
        return id == expect_view_leader(view, view->live) ? peer->durable_index
                                                          : view->match_index[id];
    case FIELD_TERMS:
    case FIELD_COUNT: break;
    }
    check_failed(__FILE__, __LINE__, "the field is a single value");
}

static bool has_terms(const struct peer_facts *peer, const struct compared_terms *terms)
{
    uint64_t index = peer->first_index;
    for (uint32_t run = 0; run < terms->count; run++) {
        uint64_t last = index + terms->runs[run].entries - 1, term = terms->runs[run].term;
        if (facts_term_at(peer, index) != term || facts_term_at(peer, last) != term) return false;
        index = last + 1;
    }
    return index == peer->last_index + 1;
}

/* Append the newest terms of a log. A "?" is a term that Ringside does not know. */
static void add_terms(struct out *out, const struct peer_facts *peer)
{
    enum { SHOWN_MAX = 24 };
    uint64_t length = length_of(peer), shown = MIN_OF(length, (uint64_t)SHOWN_MAX);
    if (length == 0) out_add(out, " none");
    if (shown < length) out_add(out, " ...");

    for (uint64_t index = peer->last_index + 1 - shown; index <= peer->last_index; index++) {
        uint64_t term = facts_term_at(peer, index);
        if (term == 0) out_add(out, " ?");
        else out_add(out, " %llu", U(term));
    }
    if (shown < length) out_add(out, " (%llu entries)", U(length));
}

/* Append "commit 3", for example. */
static void add_field(struct out *out, const struct expect_view *view, uint32_t id,
                      enum field field)
{
    out_add(out, "%s", field_rows[field].word);
    if (field == FIELD_TERMS) {
        add_terms(out, &view->peer[id]);
        return;
    }

    uint64_t value = value_of(view, id, field);
    if (field == FIELD_ROLE) out_add(out, " %s", role_name((uint32_t)value));
    else if (field == FIELD_VOTE && value == PEER_NONE) out_add(out, " none");
    else out_add(out, " %llu", U(value));
}

/* Return the peer that the value names, or else `otherwise`. */
static uint32_t other_peer(const struct comparison *comparison, uint32_t otherwise)
{
    peer_set peers = comparison->other.peers;
    return peers != 0 ? (uint32_t)__builtin_ctzll(peers) : otherwise;
}

static bool holds_on_peer(const struct expect_view *view, const struct comparison *comparison,
                          uint32_t id)
{
    if (comparison->field == FIELD_TERMS) return has_terms(&view->peer[id], &comparison->terms);

    uint64_t wanted = comparison->number;
    if (comparison->field == FIELD_VOTE) wanted = other_peer(comparison, PEER_NONE);
    if (comparison->other_field != FIELD_COUNT)
        wanted = value_of(view, other_peer(comparison, id), comparison->other_field);

    return relates(value_of(view, id, comparison->field), comparison->relation, wanted);
}

/* Append "peer 2 has last 3 and commit 3", for example. */
static void describe_peer(struct out *out, const struct expect_view *view,
                          const struct comparison *comparison, uint32_t id)
{
    out_add(out, "peer %u has ", id);
    add_field(out, view, id, comparison->field);
    if (comparison->field == FIELD_ROLE || comparison->field == FIELD_VOTE)
        out_add(out, " in term %llu", U(view->peer[id].term));
    if (comparison->other_field == FIELD_COUNT || comparison->other.peers != 0) return;

    out_add(out, " and ");
    add_field(out, view, id, comparison->other_field);
}

/* Append what the comparison needs from the peer in its value, if it has one. */
static void describe_other(struct out *out, const struct expect_view *view,
                           const struct comparison *comparison)
{
    uint32_t other = other_peer(comparison, PEER_NONE);
    if (other == PEER_NONE) return;

    if (comparison->field == FIELD_VOTE) {
        out_add(out, "; expected a vote for peer %u", other);
        return;
    }
    out_add(out, "; peer %u has ", other);
    add_field(out, view, other, comparison->other_field);
}

/* Return false, and say why, if a value cannot be read now. */
static bool can_read(const struct expect_view *view, const struct comparison *comparison,
                     peer_set peers, struct out *observed)
{
    if (comparison->other_field != FIELD_COUNT) peers |= comparison->other.peers;
    peer_set stopped = peers & ~view->live;
    bool needs_leader = comparison->field == FIELD_MATCH || comparison->other_field == FIELD_MATCH;

    if (peers == 0) out_add(observed, "no peer is running");
    else if (stopped != 0) out_add(observed, "peer %d is not running", __builtin_ctzll(stopped));
    else if (needs_leader && expect_view_leader(view, view->live) == PEER_NONE)
        out_add(observed, "no running peer leads, so there is no match index");
    else return true;

    return false;
}

static bool check_fields(const struct expect_view *view, const struct step *step,
                         struct out *observed)
{
    const struct comparison *comparison = step_comparison(step);
    peer_set peers = step->on.peers != 0 ? step->on.peers : view->live;
    if (!can_read(view, comparison, peers, observed)) return false;

    bool holds = true;
    for (uint32_t id = 1; id <= view->slots; id++) {
        if (!peer_in(peers, id) || holds_on_peer(view, comparison, id)) continue;
        if (observed->size == 0) return false; /* most checks need no text */

        out_add(observed, "%s", holds ? "" : "; ");
        describe_peer(observed, view, comparison, id);
        holds = false;
    }

    if (!holds) describe_other(observed, view, comparison);
    return holds;
}

/* ---- counts ---- */

/* What Ringside knows of a count. `doubt` says why the bounds differ. */
struct count {
    uint64_t low, high;
    const char *doubt;
};

static struct count exactly(uint64_t count)
{
    return (struct count){ count, count, "" };
}

static peer_set or_all(const struct expect_view *view, const struct selector *selector)
{
    return selector->peers != 0 ? selector->peers : peers_up_to(view->slots);
}

bool comparison_may_count_terms(const struct step *step)
{
    return comparison_limits_elections(step_comparison(step)) && selector_is_empty(&step->on);
}

static bool counts_terms(const struct expect_view *view, const struct step *step,
                         const struct expect_counts *since)
{
    bool is_blind =
        !coverage_has(view->coverage, STATE_BIT(ROLE)) || view->counts.missed != since->missed;
    return is_blind && comparison_may_count_terms(step);
}

static uint64_t count_terms(const struct expect_view *view, const struct expect_counts *since)
{
    const struct expect_counts *now = &view->counts;
    if (coverage_has(view->coverage, STATE_BIT(ROLE))) return now->term - since->term;
    return now->elections - MIN_OF(since->elections, now->elections); /* see expect_view_infer() */
}

static bool has_pre_candidate(const struct expect_view *view, peer_set peers)
{
    for (uint32_t id = 1; id <= view->slots; id++)
        if (peer_in(peers & view->live, id) && view->peer[id].role == PRE_CANDIDATE) return true;
    return false;
}

static struct count count_events(const struct expect_view *view, const struct step *step,
                                 const struct expect_counts *since)
{
    enum awaited event = step_comparison(step)->event;
    peer_set peers = or_all(view, &step->on);
    if (counts_terms(view, step, since)) return exactly(count_terms(view, since));

    uint64_t seen = tallies_count_events(since->tallies, view, (enum tally)event, peers);
    if (view->counts.missed != since->missed)
        return (struct count){ seen, UINT64_MAX, "Ringside has missed some events" };

    bool may_repeat =
        event == AWAITED_BECAME_PRE_CANDIDATE && program_has(view->coverage.program, RUNS_PROGRAM);
    if (may_repeat && (seen > 0 || has_pre_candidate(view, peers)))
        return (struct count){ seen, UINT64_MAX,
                               "a node's reports do not show when a pre-candidate starts over; "
                               "count its PreVote requests" };

    static const char doubt[] = "the reports do not show whether a snapshot was taken or installed";
    uint64_t unclear = tallies_count_events(since->tallies, view, TALLY_UNCLEAR_SNAPSHOTS, peers);
    if (event == AWAITED_SNAPSHOT_TAKEN) return (struct count){ seen - unclear, seen, doubt };
    if (event == AWAITED_SNAPSHOT_INSTALLED) return (struct count){ seen, seen + unclear, doubt };
    return exactly(seen);
}

/* Return true if a message with this label may be one of the wanted kinds, although it does not
 * match them. Once a node has sent a recognized RPC, its other types are not that RPC. */
static bool may_hide(const struct expect_view *view, rpc_set wanted, struct message_label label)
{
    for (enum rpc rpc = 0; rpc < RPC_COUNT; rpc++) {
        rpc_set results = RPC_BIT(rpc, PART_GRANTED) | RPC_BIT(rpc, PART_REFUSED);
        bool needs_result = (wanted & results) != 0 && !(wanted & RPC_BIT(rpc, PART_REPLY));
        if (needs_result && label.rpc_kind == RPC_KIND(rpc, PART_REPLY)) return true;
        if (label.rpc_kind != RPC_UNRECOGNIZED || view->coverage.steering.states_kinds) continue;

        const rpc_set directions[] = { RPC_BIT(rpc, PART_REQUEST), RPC_REPLIES(rpc) };
        for (size_t i = 0; i < COUNT(directions); i++) {
            struct kinds_list similar = { 1, { { .rpcs = directions[i] } } };
            if ((wanted & directions[i]) != 0 && !tallies_have_seen(view, &similar)) return true;
        }
    }
    return false;
}

static bool may_have_unread_messages(const struct expect_view *view, const struct step *step)
{
    const struct kinds_list *kinds = &step_comparison(step)->kinds;
    if (program_has(view->coverage.program, SHOWS_ALL_STATE)) return false;

    rpc_set wanted = 0;
    for (uint32_t i = 0; i < kinds->count; i++) wanted |= kinds->at[i].rpcs;

    for (uint32_t id = 1; id <= view->slots; id++) {
        const struct message_tally *sent = view->sent[id];
        if (!peer_in(or_all(view, &step->on), id)) continue;
        if (sent->has_overflowed) return true;

        for (uint32_t row = 0; row < message_tally_rows(sent); row++)
            if (may_hide(view, wanted, message_tally_label(sent, row))) return true;
    }
    return false;
}

static struct count count_messages(const struct expect_view *view, const struct step *step,
                                   const struct expect_counts *since)
{
    const struct comparison *comparison = step_comparison(step);
    uint64_t seen =
        tallies_count_messages(since->tallies, view, &comparison->kinds, or_all(view, &step->on),
                               or_all(view, &comparison->other));

    if (!may_have_unread_messages(view, step)) return exactly(seen);
    return (struct count){ seen, UINT64_MAX,
                           "Ringside cannot recognize this kind among the "
                           "nodes' messages; name one of their types" };
}

static struct count count_measure(const struct expect_view *view, const struct step *step,
                                  const struct expect_counts *since)
{
    switch (step_comparison(step)->measure) {
    case MEASURE_EVENTS: return count_events(view, step, since);
    case MEASURE_MESSAGES: return count_messages(view, step, since);
    case MEASURE_COMMITS: return exactly(view->counts.commits - since->commits);
    case MEASURE_REQUESTS: return exactly(view->counts.rpcs - since->rpcs);
    case MEASURE_FIELD: break;
    }
    check_failed(__FILE__, __LINE__, "the measure is a count");
}

static void describe_events(struct out *out, const struct expect_view *view,
                            const struct step *step, const struct expect_counts *since,
                            uint64_t count)
{
    enum awaited event = step_comparison(step)->event;
    bool is_one = count == 1;

    if (counts_terms(view, step, since) && coverage_has(view->coverage, STATE_BIT(ROLE)))
        out_add(out, "%s may have been elected", is_one ? "leader" : "leaders");
    else if (counts_terms(view, step, since))
        out_add(out, "%s begun", is_one ? "term has" : "terms have");
    else if (event == AWAITED_BECAME_LEADER)
        out_add(out, "%s elected", is_one ? "leader was" : "leaders were");
    else out_add(out, "%s so far", is_one ? awaited_words[event] : awaited_plurals[event]);
}

static void describe_count(struct out *out, const struct expect_view *view, const struct step *step,
                           const struct expect_counts *since, uint64_t count)
{
    bool is_one = count == 1;
    out_add(out, "%llu ", U(count));

    switch (step_comparison(step)->measure) {
    case MEASURE_EVENTS: describe_events(out, view, step, since, count); break;
    case MEASURE_MESSAGES:
        out_add(out, "such %s sent", is_one ? "message was" : "messages were");
        break;
    case MEASURE_COMMITS:
        out_add(out, "%s committed", is_one ? "entry was" : "entries were");
        break;
    case MEASURE_REQUESTS: out_add(out, is_one ? "RPC" : "RPCs"); break;
    case MEASURE_FIELD: break;
    }
}

/* With `for`, a count has the whole time to reach its value. */
static enum truth judge_count(const struct comparison *comparison, struct count count,
                              bool may_grow)
{
    uint64_t wanted = comparison->number;
    bool has_exceeded =
        comparison->relation == RELATION_LESS ? count.low >= wanted : count.low > wanted;
    if (has_exceeded) return comparison->relation == RELATION_GREATER ? TRUTH_MET : TRUTH_UNMET;
    if (may_grow) return TRUTH_MET;

    if (count.low == count.high)
        return relates(count.low, comparison->relation, wanted) ? TRUTH_MET : TRUTH_UNMET;
    if (count.high < wanted) return comparison->relation == RELATION_LESS ? TRUTH_MET : TRUTH_UNMET;

    bool cannot_exceed = comparison->relation == RELATION_GREATER && count.high == wanted;
    return cannot_exceed ? TRUTH_UNMET : TRUTH_UNKNOWN;
}

enum truth comparison_check(const struct expect_view *view, const struct step *step,
                            const struct expect_counts *since, struct out *observed)
{
    const struct comparison *comparison = step_comparison(step);
    if (!comparison_is_count(comparison))
        return check_fields(view, step, observed) ? TRUTH_MET : TRUTH_UNMET;

    struct count count = count_measure(view, step, since);
    enum truth truth = judge_count(comparison, count, since->is_period_open);
    if (truth == TRUTH_MET || observed->size == 0) return truth;

    if (truth == TRUTH_UNKNOWN) out_add(observed, "%s", count.doubt);
    else describe_count(observed, view, step, since, count.low);

    bool is_about_messages = comparison->measure == MEASURE_MESSAGES;
    if (is_about_messages && !tallies_have_seen(view, &comparison->kinds)) {
        out_add(observed, "; ");
        tallies_list_seen(observed, view, comparison->kinds.at[0].rpcs == 0);
    }
    return truth;
}

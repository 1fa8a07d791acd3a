/* fault/expect/expect.c - one function for each expectation in EXPECT_LIST (fault/plan/plan.h). */
#include "fault/expect/expect.h"

#include "check/stall/support.h"
#include "fault/expect/comparison_check.h"

#include <stdarg.h>
#include <stdio.h>

static peer_set cluster_members(const struct expect_view *view)
{
    struct configuration configuration = expect_view_configuration(view);
    return configuration_members(&configuration);
}

/* Return the live peers that think they follow `leader`, whether or not they can reach it. */
static peer_set followers_of(const struct expect_view *view, uint32_t leader)
{
    peer_set set = peer_bit(leader);
    for (uint32_t id = 1; id <= view->slots; id++)
        if (peer_in(view->live, id) && view->peer[id].leader == leader &&
            view->peer[id].term == view->peer[leader].term)
            set |= peer_bit(id);
    return set;
}

/* Describe in `observed` what was found instead of the expected state. Most checks are retried
 * until they pass, so `size` is 0 in all but the last attempt. */
__attribute__((format(printf, 3, 4))) static void describe(char *observed, size_t size,
                                                           const char *format, ...)
{
    va_list arguments;
    if (size == 0) return;
    va_start(arguments, format);
    vsnprintf(observed, size, format, arguments);
    va_end(arguments);
}

void expect_add_uncommitted(const struct expect_view *view, struct out *out)
{
    uint32_t id = expect_view_leader(view, view->live), copies = 0;
    peer_set voters = id != PEER_NONE ? configuration_voters(&view->peer[id].configuration) : 0;
    const struct peer_facts *leader = &view->peer[id];
    if (!coverage_has(view->coverage, STATE_BIT(COMMIT))) return;
    if (id == 0 || leader->last_index <= leader->commit_index) return;
    if (leader->last_term != leader->term) return; /* its copies do not count [R §5.4.2] */

    for (uint32_t other = 1; other <= view->slots; other++)
        copies += peer_in(view->live & voters, other) &&
                  view->peer[other].last_term == leader->last_term &&
                  view->peer[other].durable_index >= leader->last_index;
    out_add(out, "entry %llu is on %u of %u peers, but leader %u has not committed it; ",
            U(leader->last_index), copies, peer_count(voters), id);
}

/* Return true if `leader` has committed the entry at `index`. A leader that resumes its term after
 * a restart has forgotten its commit index. But if the entry is from that term, and no later leader
 * was elected, nobody else can have committed it. */
static bool has_committed_entry(const struct expect_view *view, const struct peer_facts *leader,
                                uint64_t index)
{
    bool is_own = leader->term == view->counts.term && facts_term_at(leader, index) == leader->term;
    return leader->commit_index >= index || (is_own && view->counts.commits >= index);
}

/* Return true if the leader should have stepped down, because it has committed a configuration in
 * which it has no vote [T §4.2.2]. */
static bool has_overstayed(const struct expect_view *view, uint32_t id, char *observed, size_t size)
{
    const struct peer_facts *leader = &view->peer[id];
    peer_set voters = configuration_voters(&leader->configuration);
    if (!coverage_has(view->coverage, STATE_BIT(VOTERS) | STATE_BIT(COMMIT))) return false;
    if (voters == 0 || peer_in(voters, id)) return false;

    /* without its index, the configuration can be any entry of the log */
    uint64_t index = leader->configuration.index;
    if (index == 0 && coverage_has(view->coverage, STATE_BIT(LOG))) index = leader->last_index;
    if (index == 0 || !has_committed_entry(view, leader, index)) return false;

    describe(observed, size,
             "peer %u has committed its own removal from the voters, but has not stepped down", id);
    return true;
}

/* Return true if a majority follows `wanted`, or any leader if `wanted` is 0. */
static bool has_followed_leader(const struct expect_view *view, uint32_t wanted, char *observed,
                                size_t size)
{
    uint32_t leader = expect_view_leader(view, view->live);
    if (leader == 0) {
        describe(observed, size, "no leader");
        return false;
    }
    if (has_overstayed(view, leader, observed, size)) return false;

    peer_set followers = followers_of(view, leader) & view->reaches[leader];
    peer_set voters = configuration_voters(&view->peer[leader].configuration);
    bool is_followed = configuration_can_commit(&view->peer[leader].configuration, followers,
                                                coverage_has_half_commits(view->coverage));
    if (is_followed && (wanted == 0 || wanted == leader)) return true;

    bool can_declare = program_has(view->coverage.program, DECLARES_TRAITS);
    bool half_would_do =
        can_declare && !is_followed &&
        configuration_can_commit(&view->peer[leader].configuration, followers, true);
    char claim[32] = "to lead";
    if (coverage_has(view->coverage, STATE_BIT(TERM)))
        snprintf(claim, sizeof(claim), "term %llu", U(view->peer[leader].term));
    describe(observed, size, "peer %u claims %s, and %u of %u voters follow and reach it%s", leader,
             claim, peer_count(followers & voters), peer_count(voters),
             half_would_do ? " (enough only with `half_commits`)" : "");
    return false;
}

/* Return the peers that can reach a majority, including themselves. */
static peer_set connected_peers(const struct expect_view *view)
{
    struct diagnosis diagnosis = { 0 };
    expect_view_get_facts(view, &diagnosis.facts);

    peer_set set = 0;
    for (uint32_t id = 1; id <= view->slots; id++)
        if (support_has_majority(&diagnosis, reach_obstacle, id)) set |= peer_bit(id);
    return set;
}

static bool has_one_leader(const struct expect_view *view, char *observed, size_t size)
{
    uint64_t highest = 0;
    peer_set among = connected_peers(view), members = cluster_members(view);
    uint32_t leader = expect_view_leader(view, among);

    for (uint32_t id = 1; id <= view->slots; id++) {
        if (!peer_in(among, id)) continue;
        /* the members ignore the term of a removed peer */
        if (peer_in(members, id)) highest = MAX_OF(highest, view->peer[id].term);
        for (uint32_t other = id + 1; expect_view_leads(view, id) && other <= view->slots;
             other++) {
            if (!peer_in(among, other) || !expect_view_leads(view, other)) continue;
            if (view->peer[other].term != view->peer[id].term) continue;
            describe(observed, size, "two leaders in term %llu: %u and %u", U(view->peer[id].term),
                     id, other);
            return false;
        }
    }

    if (leader != 0 && view->peer[leader].term == highest)
        return !has_overstayed(view, leader, observed, size);
    if (among == 0) describe(observed, size, "no peer can reach a majority");
    else describe(observed, size, "no connected peer leads term %llu", U(highest));
    return false;
}

static bool has_no_leader(const struct expect_view *view, char *observed, size_t size)
{
    uint32_t leader = expect_view_leader(view, connected_peers(view));
    if (leader == 0) return true;
    describe(observed, size, "peer %u can reach a majority and thinks it leads term %llu", leader,
             U(view->peer[leader].term));
    return false;
}

static bool has_candidate(const struct expect_view *view, char *observed, size_t size)
{
    for (uint32_t id = 1; id <= view->slots; id++)
        if (peer_in(view->live, id) && role_is_campaigning(view->peer[id].role)) return true;
    describe(observed, size, "no candidate");
    return false;
}

static bool is_dead(const struct expect_view *view, uint32_t id, char *observed, size_t size)
{
    if (peer_in(view->dead, id)) return true;
    describe(observed, size, "peer %u is running", id);
    return false;
}

/* Return true if a live peer uses this configuration and knows that it is committed. */
static bool is_committed(const struct expect_view *view, const struct configuration *configuration)
{
    for (uint32_t id = 1; id <= view->slots; id++) {
        const struct peer_facts *peer = &view->peer[id];
        if (!peer_in(view->live, id)) continue;

        bool uses_it = peer->configuration.index == configuration->index &&
                       configuration_has_same_sets(&peer->configuration, configuration);
        if (uses_it && peer->commit_index >= configuration->index) return true;
    }
    return false;
}

static bool has_voters(const struct expect_view *view, peer_set voters, char *observed, size_t size)
{
    if (view->live == 0) {
        describe(observed, size, "no peer is live");
        return false;
    }

    struct configuration configuration = expect_view_configuration(view);
    bool committed = is_committed(view, &configuration);
    struct out out = { observed, size, 0 };
    configuration_print(&out, &configuration);
    if (!committed) out_add(&out, " (not committed)");
    return committed && !configuration_is_joint(&configuration) && configuration.voters == voters;
}

static bool has_same_log(const struct peer_facts *a, const struct peer_facts *b)
{
    return a->last_index == b->last_index && a->last_term == b->last_term &&
           a->last_applied == b->last_applied && a->state_hash == b->state_hash;
}

/* Omit what a user's node has not reported. */
static void describe_log_state(const struct expect_view *view, const struct peer_facts *peer,
                               struct out *out)
{
    bool knows_all = program_has(view->coverage.program, SHOWS_ALL_STATE),
         has_applied = coverage_has(view->coverage, STATE_BIT(APPLIED));
    if (knows_all || peer->last_term != 0) out_add(out, " term %llu", U(peer->last_term));
    out_add(out, ", %s %llu", has_applied ? "applied" : "committed", U(peer->last_applied));
    if (knows_all || peer->state_hash != 0)
        out_add(out, ", state %04llx", U(peer->state_hash & 0xffff));
}

/* Describe each different log once, so that the text stays short. */
static void describe_logs(const struct expect_view *view, char *observed, size_t size)
{
    struct out out = { observed, size, 0 };
    peer_set left = view->live & cluster_members(view);
    if (size == 0) return;

    for (uint32_t id = 1; id <= view->slots; id++) {
        const struct peer_facts *peer = &view->peer[id];
        peer_set same = 0;
        if (!peer_in(left, id)) continue;

        for (uint32_t other = id; other <= view->slots; other++)
            if (peer_in(left, other) && has_same_log(peer, &view->peer[other]))
                same |= peer_bit(other);
        left &= ~same;

        bool is_single = peer_count(same) == 1;
        if (!coverage_has(view->coverage, STATE_BIT(LOG))) {
            out_add(&out, "%s%s ", out.length > 0 ? "; " : "", is_single ? "peer" : "peers");
            out_peers(&out, same);
            out_add(&out, ": applied %llu", U(peer->last_applied));
            continue;
        }

        out_add(&out, "%sthe %s ", out.length > 0 ? "; " : "",
                is_single ? "log of peer" : "logs of peers");
        out_peers(&out, same);
        out_add(&out, " %s at index %llu", is_single ? "ends" : "end", U(peer->last_index));
        describe_log_state(view, peer, &out);
    }

    if (view->starting != 0) out_add(&out, "; %u starting", peer_count(view->starting));
    if (view->live == 0) out_add(&out, "no peer is live");
    else if (out.length == 0) out_add(&out, "no member is live");
}

/* Return true if two peers have other voters, and lag does not explain that, whether they switch
 * when they append an entry or when they apply it. Learners may be known only to the leader. */
static bool has_other_voters(const struct peer_facts *a, const struct peer_facts *b)
{
    const struct configuration *of_a = &a->configuration, *of_b = &b->configuration;
    if (of_a->voters == 0 || of_b->voters == 0) return false; /* unknown */
    if (of_a->voters == of_b->voters && of_a->old_voters == of_b->old_voters) return false;

    uint64_t index = MAX_OF(of_a->index, of_b->index); /* 0 is unknown */
    if (index != 0 && index <= MIN_OF(a->last_applied, b->last_applied)) return true;

    bool have_applied_all = a->last_applied == a->last_index && b->last_applied == b->last_index;
    return have_applied_all && a->last_index == b->last_index;
}

static bool agree_on_voters(const struct expect_view *view, peer_set live, char *observed,
                            size_t size)
{
    if (!coverage_has(view->coverage, STATE_BIT(VOTERS))) return true;

    for (uint32_t a = 1; a <= view->slots; a++) {
        for (uint32_t b = a + 1; peer_in(live, a) && b <= view->slots; b++) {
            if (!peer_in(live, b) || !has_other_voters(&view->peer[a], &view->peer[b])) continue;

            struct out out = { observed, size, 0 };
            out_add(&out, "after the same entries, peer %u uses ", a);
            configuration_print(&out, &view->peer[a].configuration);
            out_add(&out, ", but peer %u uses ", b);
            configuration_print(&out, &view->peer[b].configuration);
            return false;
        }
    }
    return true;
}

static bool has_equal_logs(const struct expect_view *view, char *observed, size_t size)
{
    peer_set members = cluster_members(view);
    peer_set live = view->live & members, starting = view->starting & members;

    /* a comparison needs two live peers (EX3) */
    if (peer_count(members) > 1 && peer_count(live | starting) == 1) {
        describe(observed, size, "only peer %d is running: there is nothing to compare",
                 __builtin_ctzll(live | starting));
        return false;
    }

    const struct peer_facts *first = NULL;
    uint64_t hash = 0;
    bool equal = live != 0 && starting == 0;
    for (uint32_t id = 1; id <= view->slots; id++) {
        const struct peer_facts *peer = &view->peer[id];
        if (!peer_in(live, id)) continue;
        if (first == NULL) first = peer;

        if (peer->last_index != first->last_index) equal = false;
        bool has_terms = peer->last_term != 0 && first->last_term != 0; /* 0 is unknown */
        if (has_terms && peer->last_term != first->last_term) equal = false;
        if (peer->last_applied != peer->last_index) equal = false;
        if (hash == 0) hash = peer->state_hash;
        if (peer->state_hash != 0 && peer->state_hash != hash) equal = false;
    }

    if (!agree_on_voters(view, live, observed, size)) return false;
    if (!equal) describe_logs(view, observed, size);
    return equal;
}

static bool has_other_state(const struct peer_facts *a, const struct peer_facts *b)
{
    bool are_known = a->state_hash != 0 && b->state_hash != 0;
    return are_known && a->last_applied == b->last_applied && a->state_hash != b->state_hash;
}

bool expect_keeps_up(const struct expect_view *view, uint64_t commits)
{
    peer_set members = cluster_members(view), live = view->live & members;
    /* the expectation fails if there is nothing to compare (EX3) */
    bool can_compare = peer_count(live) >= MIN_OF(peer_count(members), 2u);
    if (!can_compare || (view->starting & members) != 0) return false;

    for (uint32_t id = 1; id <= view->slots; id++) {
        if (!peer_in(live, id)) continue;
        if (view->peer[id].last_applied <= commits) return false;

        for (uint32_t other = 1; other < id; other++)
            if (peer_in(live, other) && has_other_state(&view->peer[id], &view->peer[other]))
                return false;
    }
    return agree_on_voters(view, live, NULL, 0);
}

static bool has_caught_up(const struct expect_view *view, uint64_t index, char *observed,
                          size_t size)
{
    if (!has_followed_leader(view, 0, observed, size)) return false;
    if (view->starting != 0) {
        describe(observed, size, "not all peers have started");
        return false;
    }

    peer_set reachable =
        view->reaches[expect_view_leader(view, view->live)] & cluster_members(view);
    for (uint32_t id = 1; id <= view->slots; id++) {
        if (!peer_in(reachable, id) || view->peer[id].last_applied >= index) continue;
        describe(observed, size, "peer %u has %s only %llu of %llu entries", id,
                 coverage_has(view->coverage, STATE_BIT(APPLIED)) ? "applied" : "committed",
                 U(view->peer[id].last_applied), U(index));
        return false;
    }
    return true;
}

static bool has_committed(const struct expect_view *view, uint64_t wanted, char *observed,
                          size_t size)
{
    uint64_t highest = 0;
    for (uint32_t id = 1; id <= view->slots; id++)
        if (peer_in(view->live, id)) highest = MAX_OF(highest, view->peer[id].commit_index);
    describe(observed, size, "the highest commit index is %llu", U(highest));
    return highest >= wanted;
}

static bool is_newest_term(uint64_t term, uint64_t wanted, char *observed, size_t size)
{
    if (term == 0) describe(observed, size, "no leader was ever elected");
    else describe(observed, size, "the newest leader was elected in term %llu", U(term));
    return term == wanted;
}

/* Check an expectation with `on` against one peer, and append what the peer really does. */
static bool holds_on_peer(const struct peer_facts *peer, const struct step *step, struct out *out)
{
    if (step->expect == EXPECT_VOTERS) {
        out_add(out, "uses ");
        configuration_print(out, &peer->configuration);
        return configuration_voters(&peer->configuration) == step->peers;
    }

    out_add(out, "is a %s in term %llu", role_name((uint32_t)peer->role), U(peer->term));

    bool has_leader = peer->leader != PEER_NONE;
    if (!has_leader) out_add(out, ", and knows no leader");
    else if (peer->role != LEADER) out_add(out, ", and follows %u", peer->leader);
    if (step->expect == EXPECT_NO_LEADER) return !has_leader;
    return step->number == 0 ? has_leader : peer->leader == step->number;
}

static bool holds_on_peers(const struct expect_view *view, const struct step *step, char *observed,
                           size_t size)
{
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        if (!peer_in(step->on.peers, id)) continue;
        if (!peer_in(view->live, id)) {
            describe(observed, size, "peer %u is not running", id);
            return false;
        }

        struct out out = { observed, size, 0 };
        out_add(&out, "peer %u ", id);
        if (!holds_on_peer(&view->peer[id], step, &out)) return false;

        uint32_t leader = view->peer[id].leader;
        bool follows_leader = step->expect == EXPECT_LEADER && expect_view_leads(view, leader);
        if (follows_leader && has_overstayed(view, leader, observed, size)) return false;
    }
    return true;
}

bool expects_absence(const struct step *step)
{
    return step->kind == STEP_EXPECT ? step_has(step, IS_ABSENCE) : step->no_answer;
}

bool expect_lacks_majority(const struct expect_view *view)
{
    return view->starting == 0 && connected_peers(view) == 0;
}

bool expect_has_compacted_log(const struct expect_view *view)
{
    for (uint32_t id = 1; id <= view->slots; id++)
        if (peer_in(view->live, id) && view->peer[id].first_index > 1) return true;
    return false;
}

/* Return true if the nodes can lack `snapshot` only because they have taken none. */
static bool shows_each_snapshot(const struct expect_view *view)
{
    if (program_has(view->coverage.program, RUNS_IN_OUR_PROGRAM)) return true;
    return coverage_has(view->coverage, STATE_BIT(FIRST)) && !expect_has_compacted_log(view);
}

/* Return the members that an expectation can do without, because others stand in for them. See
 * expect_view_infer(). */
static state_set inferred_members(const struct expect_view *view, const struct step *step)
{
    struct coverage coverage = view->coverage;
    const struct comparison *comparison = step_comparison(step);
    enum expectation expect = step->expect;

    bool is_polled = !program_has(coverage.program, REPORTS_EACH_CHANGE);
    bool has_applied = coverage_has(coverage, STATE_BIT(APPLIED));
    bool is_term = expect == EXPECT_TERM || comparison->field == FIELD_TERM;
    bool is_about_progress =
        expect == EXPECT_LOGS_EQUAL || expect == EXPECT_CAUGHT_UP || expect == EXPECT_COMMIT;
    bool may_count_terms = comparison_may_count_terms(step);

    state_set inferred = 0;
    if (is_polled && !is_term) inferred |= STATE_BIT(TERM);
    if (is_polled && expect == EXPECT_VOTERS) inferred |= STATE_BIT(COMMIT);
    if (may_count_terms && coverage_has(coverage, STATE_BIT(TERM))) inferred |= STATE_BIT(ROLE);
    if (expect == EXPECT_LOGS_EQUAL && has_applied) inferred |= STATE_BIT(COMMIT);
    if (is_about_progress && has_applied && expect_view_shows_only_applies(view))
        inferred |= STATE_BIT(LOG) | STATE_BIT(COMMIT);

    if (coverage_has(coverage, STATE_BIT(LOG))) inferred |= STATE_BIT(LAST);
    if (shows_each_snapshot(view)) inferred |= STATE_BIT(SNAPSHOT);
    return inferred;
}

state_set expect_reads(const struct step *step)
{
    if (step->expect == EXPECT_COMPARISON) return comparison_reads(step_comparison(step));

    bool is_about_leader = step->expect == EXPECT_LEADER || step->expect == EXPECT_NO_LEADER;
    bool needs_leader = is_about_leader && !selector_is_empty(&step->on);
    return expect_rows[step->expect].reads | (needs_leader ? STATE_BIT(LEADER) : 0);
}

static bool holds(const struct expect_view *view, const struct step *step,
                  const struct expect_counts *since, char *observed, size_t size)
{
    const struct expect_counts *now = &view->counts;
    uint64_t number = step->number;
    if (step->on.peers != 0) return holds_on_peers(view, step, observed, size);

    switch (step->expect) {
    case EXPECT_LEADER: return has_followed_leader(view, (uint32_t)number, observed, size);
    case EXPECT_ONE_LEADER: return has_one_leader(view, observed, size);
    case EXPECT_NO_LEADER: return has_no_leader(view, observed, size);
    case EXPECT_CANDIDATE:
        /* `wait candidate` also ends if a candidate has already won its election */
        if (step->kind == STEP_WAIT && now->elections > since->elections) return true;
        return has_candidate(view, observed, size);
    case EXPECT_DEAD: return is_dead(view, (uint32_t)number, observed, size);
    case EXPECT_VOTERS: return has_voters(view, step->peers, observed, size);
    case EXPECT_LOGS_EQUAL: return has_equal_logs(view, observed, size);
    case EXPECT_CAUGHT_UP: return has_caught_up(view, since->commits, observed, size);
    case EXPECT_TERM: return is_newest_term(now->term, number, observed, size);
    case EXPECT_COMMIT: return has_committed(view, number, observed, size);
    case EXPECT_COMPARISON:
    case EXPECT_VALUE:
    case EXPECT_SETTLED:
    case EXPECT_LINEARIZABLE:
    case EXPECT_COUNT: break;
    }
    check_failed(__FILE__, __LINE__, "other modules check these expectations");
}

static enum truth check(const struct expect_view *view, const struct step *step,
                        const struct expect_counts *since, char *observed, size_t size)
{
    if (step->expect == EXPECT_COMPARISON)
        return comparison_check(view, step, since, &(struct out){ observed, size, 0 });
    return holds(view, step, since, observed, size) ? TRUTH_MET : TRUTH_UNMET;
}

enum truth expect_evaluate(const struct expect_view *view, const struct step *step,
                           const struct expect_counts *since, char *observed, size_t size)
{
    /* even a negative expectation needs a live peer (EX3) */
    if (expects_absence(step) && (view->live | view->starting) == 0) {
        describe(observed, size, "no peer is running, so there is nothing to check");
        return TRUTH_UNMET;
    }

    state_set needs = expect_reads(step) & ~inferred_members(view, step);
    state_set missing = coverage_missing(view->coverage, needs);
    if (missing == 0) {
        enum truth truth = check(view, step, since, observed, size);
        if (truth != TRUTH_UNMET) return truth;
    }

    /* without roles, terms count as elections, but an isolated candidate begins them in vain */
    if (step_limits_elections(step) && (view->live & ~connected_peers(view)) != 0)
        missing |= coverage_missing(view->coverage, STATE_BIT(ROLE));
    if (missing == 0) return TRUTH_UNMET;

    if (size > 0)
        coverage_explain_missing(&(struct out){ observed, size, 0 }, view->coverage, missing);
    /* state that the nodes have not reported neither passes nor fails (EX4) */
    return TRUTH_UNKNOWN;
}

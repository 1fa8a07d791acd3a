/* replay/model/summary/summary.c - collects sets of peers that are in the same state, and writes a
 * sentence for each set. */
#include "replay/model/summary/summary.h"

#include "base/text.h"
#include "base/words/violation_text.h"

#include "replay/model/summary/quorum_text.h"
#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* ---- states of peers ---- */

/* Return the set of peers that have uncut links to and from peer `id`, whether or not they are
 * running. The set includes `id`. */
static peer_set connected_peers(const struct cluster_state *state, uint32_t id)
{
    peer_set connected = 0;
    for (uint32_t other = 1; other <= state->slots; other++)
        if (!state->link[id][other].rule.cut && !state->link[other][id].rule.cut)
            connected |= peer_bit(other);
    return connected | peer_bit(id);
}

/* Return true if a peer can exchange messages with a majority over its links. */
static bool can_reach_majority(const struct cluster_state *state, uint32_t id)
{
    return state_has_quorum(state, id, state_linked(state, id));
}

/* Return true if the running peers would be a majority, but none of them reaches one. */
static bool is_split_into_minorities(const struct cluster_state *state)
{
    if (!quorum_is_known(state)) return false;

    peer_set running = state_running(state);
    for (uint32_t id = 1; id <= state->slots; id++)
        if (peer_in(running, id) && state_has_quorum(state, id, state_linked(state, id) & running))
            return false;
    return state_has_quorum(state, PEER_NONE, running);
}

/* The ways in which cut links can separate a peer from the majority. */
enum cut { CUT_BOTH, CUT_SEND, CUT_RECEIVE, CUT_PARTLY, CUT_COUNT };
static const char *const cut_texts[CUT_COUNT][2] = {
    /* for one peer, and for several */
    [CUT_BOTH] = { "is cut off", "are cut off" },
    [CUT_SEND] = { "cannot send", "cannot send" },
    [CUT_RECEIVE] = { "cannot receive", "cannot receive" },
    [CUT_PARTLY] = { "reaches no majority", "reach no majority" },
};

/* Return the way in which peer `id` is separated. It must not be able to reach a majority. */
static enum cut cut_of(const struct cluster_state *state, uint32_t id)
{
    peer_set receivers = peer_bit(id), senders = peer_bit(id);
    for (uint32_t other = 1; other <= state->slots; other++) {
        if (!link_rule_blocks(&state->link[id][other].rule)) receivers |= peer_bit(other);
        if (!link_rule_blocks(&state->link[other][id].rule)) senders |= peer_bit(other);
    }

    bool sends = state_has_quorum(state, id, receivers);
    bool receives = state_has_quorum(state, id, senders);
    if (sends == receives) return CUT_BOTH;
    if (peer_count(sends ? senders : receivers) > 1) return CUT_PARTLY;
    return sends ? CUT_RECEIVE : CUT_SEND;
}

uint32_t summary_partition(const struct cluster_state *state, peer_set groups[PEER_MAX])
{
    uint32_t count = 0;
    peer_set connected[PEER_MAX + 1] = { 0 };
    for (uint32_t id = 1; id <= state->slots; id++) connected[id] = connected_peers(state, id);
    for (uint32_t id = 1; id <= state->slots; id++) {
        peer_set group = connected[id];
        for (uint32_t other = 1; other <= state->slots; other++)
            if (peer_in(group, other) ? connected[other] != group
                                      : !state->link[id][other].rule.cut)
                return 0;
        if ((uint32_t)__builtin_ctzll(group) == id) groups[count++] = group;
    }
    return count;
}

static bool is_alive(const struct cluster_state *state, uint32_t id)
{
    return state->peer[id].published && state->peer[id].process.alive;
}

static bool has_role(const struct cluster_state *state, uint32_t id, enum role role)
{
    return is_alive(state, id) && state->peer[id].page.role == role;
}

bool summary_is_stale_leader(const struct cluster_state *state, uint32_t id)
{
    if (!has_role(state, id, LEADER)) return false;
    if (state_is_outdated(state, id)) return true;

    bool is_replaced = state->leader != 0 && state_has_newer_claim(state, state->leader, id);
    bool has_newer_term = state->peer[id].page.term < state->term || is_replaced;
    if (!has_newer_term) return false;

    bool still_leads = id == state->leader && can_reach_majority(state, id);
    return !still_leads;
}

peer_set summary_leaders(const struct cluster_state *state)
{
    peer_set leaders = 0;
    for (uint32_t id = 1; id <= state->slots; id++)
        if (has_role(state, id, LEADER)) leaders |= peer_bit(id);
    return leaders;
}

peer_set summary_rival_leaders(const struct cluster_state *state)
{
    peer_set leaders = state_knows(state, STATE_TERM) ? summary_leaders(state) : 0;
    for (uint32_t id = 1; id <= state->slots; id++) {
        peer_set rivals = 0;
        for (uint32_t other = id; other <= state->slots && peer_in(leaders, id); other++)
            if (peer_in(leaders, other) &&
                state->peer[other].page.term == state->peer[id].page.term)
                rivals |= peer_bit(other);
        if (peer_count(rivals) > 1) return rivals;
    }
    return 0;
}

uint32_t summary_reachable_leader(const struct cluster_state *state, uint32_t id)
{
    uint64_t leader = state->peer[id].page.leader;
    bool leads = leader >= 1 && leader <= state->slots && has_role(state, (uint32_t)leader, LEADER);
    if (!leads || !peer_in(connected_peers(state, id), (uint32_t)leader)) return 0;
    bool is_only = peer_count(summary_leaders(state)) == 1;
    return is_only && can_reach_majority(state, (uint32_t)leader) ? 0 : (uint32_t)leader;
}

static bool has_crashed(const struct cluster_state *state, uint32_t id)
{
    const struct process_page *process = &state->peer[id].process;
    const struct violation *failure = &state->page.first_violation;
    if (!state->is_simulated) return !process->alive && process->has_crashed;

    /* a simulation ends at a crash, without an event for the death */
    return state->page.violations > 0 && violation_is_crash(failure) && failure->peer == id;
}

uint32_t summary_stopped_peer(const struct cluster_state *state)
{
    const struct violation *failure = &state->page.first_violation;
    bool has_failed_check =
        state->page.violations > 0 && violation_kind(failure) == FAILURE_INTERNAL_ERROR;
    return has_failed_check ? failure->peer : PEER_NONE;
}

static peer_set crashed_peers(const struct cluster_state *state)
{
    peer_set crashed = 0;
    for (uint32_t id = 1; id <= state->slots; id++)
        if (has_crashed(state, id)) crashed |= peer_bit(id);
    return crashed;
}

static const char *const follower_names[] = {
    [STANDING_VOTER] = "follower",      [STANDING_OLD_VOTER] = "old voter",
    [STANDING_NEW_VOTER] = "new voter", [STANDING_LEARNER] = "learner",
    [STANDING_OUTSIDER] = "outsider",
};

static const char *describe_without_role(struct last_seen seen)
{
    if (last_seen_is(seen, LEADER)) return "seen leader";
    if (last_seen_is(seen, CANDIDATE)) return "seen candidate";
    return seen.term != 0 ? "seen follower" : "running";
}

const char *summary_peer(const struct cluster_state *state, uint32_t id)
{
    const struct model_peer *peer = &state->peer[id];
    bool leads = has_role(state, id, LEADER);
    bool is_dead = !peer->process.alive && peer->process.starts > 0;
    enum standing standing = state_standing(state, id);

    if (has_crashed(state, id)) return "crashed";
    if (id == summary_stopped_peer(state)) return "stopped";
    if (is_dead && standing == STANDING_OUTSIDER) return "dead outsider";
    if (!peer->process.alive && peer->process.is_damaged) return "dead (disk)";
    if (!peer->process.alive) return is_dead ? "dead" : "not started";
    if (!peer->published || peer->page.start_bytes > 0) return "starting";
    if (peer->page.disk_errno != 0) return "disk error";
    if (peer->process.paused) return leads ? "paused leader" : "paused";
    if (peer->page.snapshot_errno != 0) return "disk error";
    if (!state_peer_knows(peer, STATE_ROLE)) return describe_without_role(peer->page.seen);
    if (summary_is_stale_leader(state, id)) return "stale leader";
    if (leads && !can_reach_majority(state, id)) return "leader (cut)";
    if (peer->page.role == FOLLOWER) return follower_names[standing];
    return role_name((uint32_t)MIN_OF(peer->page.role, ROLE_COUNT));
}

const char *summary_cut_off(const struct cluster_state *state, uint32_t id)
{
    peer_set cuts = 0, mutual = 0;
    for (uint32_t from = 1; from <= state->slots; from++) {
        if (from == id || !state->link[from][id].rule.cut) continue;
        cuts |= peer_bit(from);
        if (state->link[id][from].rule.cut) mutual |= peer_bit(from);
    }

    if (state_has_quorum(state, id, ~cuts)) return NULL;
    if (mutual != cuts) return "links cut";
    return peer_count(cuts) + 1 == state->slots ? "isolated" : "minority";
}

/* ---- sentences ---- */

static struct out begin_sentence(struct summary *summary)
{
    CHECK(summary->count < SUMMARY_SENTENCES);
    return (struct out){ .text = summary->sentence[summary->count++], .size = SUMMARY_BYTES };
}

void summary_add_sentence(struct out *out, const char *clause)
{
    if (clause[0] != '\0') out_add(out, "%c%s.", toupper((unsigned char)clause[0]), clause + 1);
}

static void name_peers(struct out *out, peer_set peers, bool is_capitalized)
{
    enum { NAMED_MAX = 4 };
    /* next to peer numbers, "5 peers" is easily read as "peer 5" */
    static const char *const words[][2] = {
        [5] = { "five", "Five" }, { "six", "Six" },   { "seven", "Seven" },
        { "eight", "Eight" },     { "nine", "Nine" },
    };
    static_assert(NAMED_MAX == 4, "every larger count below 10 needs a word");

    uint32_t count = peer_count(peers), left = count;
    if (count >= COUNT(words)) out_add(out, "%u peers", count);
    else if (count > NAMED_MAX) out_add(out, "%s peers", words[count][is_capitalized]);
    else out_add(out, "%s%s ", is_capitalized ? "Peer" : "peer", count == 1 ? "" : "s");

    for (uint32_t id = 1; id <= PEER_MAX && count <= NAMED_MAX; id++) {
        if (!peer_in(peers, id)) continue;
        out_add(out, "%u%s", id, left > 2 ? ", " : left == 2 ? " and " : "");
        left--;
    }
}

void summary_name_peers(struct out *out, peer_set peers)
{
    name_peers(out, peers, true);
}

void summary_mention_peers(struct out *out, peer_set peers)
{
    name_peers(out, peers, false);
}

/* Write "Peer 2 is cut off." or "Peers 2 and 5 are cut off.", or nothing for an empty set. */
static void describe(struct summary *summary, peer_set peers, const char *one, const char *several)
{
    if (peers == 0) return;
    struct out out = begin_sentence(summary);
    summary_name_peers(&out, peers);
    out_add(&out, " %s.", peer_count(peers) == 1 ? one : several);
}

void summary_add_finding(struct out *out, const struct finding *finding, bool has_details)
{
    summary_name_peers(out, finding->peers);
    out_add(out, " ");
    finding_add_predicate(out, finding, has_details);
    out_add(out, ".");
}

static void describe_fault(struct summary *summary, peer_set peers, enum finding_kind kind)
{
    if (peers == 0) return;
    struct out out = begin_sentence(summary);
    summary_add_finding(&out, &(struct finding){ .kind = kind, .peers = peers }, false);
}

static void describe_stall(struct summary *summary, const struct stall_report *stall)
{
    struct out out = begin_sentence(summary);
    summary_add_sentence(&out, stall->cause);
}

static void add_seen_leader(struct out *out, const struct cluster_state *state)
{
    uint32_t leader = state_seen_leader(state);
    if (leader != PEER_NONE) out_add(out, "Peer %u was last seen as leader.", leader);
    else out_add(out, "The leader is unknown.");
}

/* Describe the leader, or its absence. `waiting` peers have not started yet. */
static void describe_leader(struct summary *summary, const struct cluster_state *state,
                            uint32_t waiting)
{
    const struct model_peer *leader = &state->peer[state->leader];
    peer_set rivals = summary_rival_leaders(state);
    struct out out = begin_sentence(summary);
    bool has_live_peer = false;
    for (uint32_t id = 1; id <= state->slots; id++) has_live_peer |= state->peer[id].process.alive;

    if (rivals != 0) {
        summary_name_peers(&out, rivals);
        out_add(&out, " %s lead term %" PRIu64 ".", peer_count(rivals) == 2 ? "both" : "all",
                state->peer[__builtin_ctzll(rivals)].page.term);
    } else if (state->leader != 0) {
        out_add(&out, "Peer %u leads", state->leader);
        if (state_peer_knows(leader, STATE_TERM))
            out_add(&out, " term %" PRIu64, leader->page.term);

        bool is_news = !peer_in(summary->blocked, state->leader);
        if (is_news && leader->process.paused) out_add(&out, ", but is paused");
        else if (is_news && !can_reach_majority(state, state->leader))
            out_add(&out, ", but %s", cut_texts[cut_of(state, state->leader)][0]);
        out_add(&out, ".");
    } else if (waiting > 0) out_add(&out, "The peers are starting.");
    else if (!state_knows(state, STATE_ROLE)) add_seen_leader(&out, state);
    else if (summary_leaders(state) != 0)
        out_add(&out, "Term %" PRIu64 " has no leader.", state->term);
    else if (state->term == 0 && !state_is_polled(state))
        out_add(&out, "There is no leader%s.", has_live_peer ? " yet" : "");
    else if (state->term == 0) out_add(&out, "No peer reports that it leads.");
    else if (state->leaderless_ns < NS_PER_S / 20) out_add(&out, "There is no leader.");
    else out_add(&out, "No leader for %.1f s.", (double)state->leaderless_ns / (double)NS_PER_S);
}

/* If cut links divide the cluster into groups, name them: "Partition: 2 3 | 1 4 5." Return false if
 * there is no such partition, or only single peers are cut off. */
static bool describe_partition(struct summary *summary, const struct cluster_state *state)
{
    enum { NAMED_MAX = 9 };
    char text[SUMMARY_BYTES];
    struct out out = { .text = text, .size = sizeof(text) };
    peer_set groups[PEER_MAX];
    uint32_t count = summary_partition(state, groups), large_groups = 0;

    for (uint32_t i = 0; i < count; i++) {
        out_add(&out, i == 0 ? "Partition: " : " | ");
        out_peers(&out, groups[i]);
        large_groups += peer_count(groups[i]) > 1;
    }
    if (large_groups < 2 || state->slots > NAMED_MAX) return false;

    out = begin_sentence(summary);
    out_add(&out, "%s.", text);
    return true;
}

/* Describe peers that cannot reach a majority. Say if their links are cut in only one direction.
 * If only a single link is cut, name it. */
static void describe_cut_off(struct summary *summary, const struct cluster_state *state,
                             peer_set peers)
{
    peer_set by_cut[CUT_COUNT] = { 0 };
    uint32_t cuts = 0, sender = 0, receiver = 0;
    for (uint32_t from = 1; from <= state->slots; from++)
        for (uint32_t to = 1; to <= state->slots; to++) {
            if (from == to || !state->link[from][to].rule.cut) continue;
            cuts++;
            sender = from;
            receiver = to;
        }
    if (cuts == 1) {
        struct out out = begin_sentence(summary);
        out_add(&out, "Link %u > %u is cut.", sender, receiver);
        return;
    }

    for (uint32_t id = 1; id <= state->slots; id++)
        if (peer_in(peers, id)) by_cut[cut_of(state, id)] |= peer_bit(id);
    for (uint32_t cut = 0; cut < CUT_COUNT; cut++)
        describe(summary, by_cut[cut], cut_texts[cut][0], cut_texts[cut][1]);
}

/* Write a rule whose only fault is for some kinds, as in "100% loss of RequestVote". Return false
 * for any other rule. */
static bool name_kind_fault(struct out *out, const struct link_rule *rule)
{
    struct link_rule general = *rule;
    general.of_kinds = (struct kind_faults){ 0 };
    if (kind_faults_count(&rule->of_kinds) != 1 || !link_rule_is_faultless(&general)) return false;

    const struct kind_fault *fault = &rule->of_kinds.at[0];
    if (fault->is_delay) out_add(out, "Delays of ");
    else out_add(out, "%g%% loss of ", 100.0 * fault->loss_ppm / PPM);
    message_kinds_print(out, &fault->kinds);
    return true;
}

/* If a rule has exactly one rate, and at most a delay besides, write it as in "30% loss" or "30%
 * loss and delays" and return true. */
static bool name_rate(struct out *out, const struct link_rule *rule)
{
    if (kind_faults_count(&rule->of_kinds) > 0) return name_kind_fault(out, rule);

    static const char *const names[] = { "loss", "duplication", "corruption", "reordering" };
    const uint32_t ppm[] = { rule->loss_ppm, rule->dup_ppm, rule->corrupt_ppm, rule->reorder_ppm };
    uint32_t sum = ppm[0] + ppm[1] + ppm[2] + ppm[3];
    for (size_t i = 0; i < COUNT(ppm); i++) {
        if (sum == 0 || ppm[i] != sum || rule->unreliable != 0) continue;
        out_add(out, "%g%% %s", 100.0 * sum / PPM, names[i]);
        if (rule->delay_max_ns != 0 || rule->bytes_per_s != 0) out_add(out, " and delays");
        return true;
    }
    return false;
}

/* Return the number of links from and to a peer that are not cut. */
static uint32_t count_uncut(const struct cluster_state *state, uint32_t peer)
{
    uint32_t count = 0;
    for (uint32_t id = 1; id <= state->slots; id++)
        if (id != peer) count += !state->link[id][peer].rule.cut + !state->link[peer][id].rule.cut;
    return count;
}

/* Describe the links that have faults other than a cut. */
static void describe_faulty_links(struct summary *summary, const struct cluster_state *state)
{
    uint32_t faulty = 0, uncut = 0, sender = 0, receiver = 0;
    peer_set common = peers_up_to(state->slots); /* the peers that all faulty links have */
    bool are_equal = true;
    const char *word = "slow";

    for (uint32_t from = 1; from <= state->slots; from++)
        for (uint32_t to = 1; to <= state->slots; to++) {
            const struct link_rule *rule = &state->link[from][to].rule;
            if (from == to || rule->cut) continue;
            uncut++;
            if (link_rule_is_faultless(rule)) continue;
            if (faulty++ > 0)
                are_equal &= memcmp(rule, &state->link[sender][receiver].rule, sizeof(*rule)) == 0;
            struct link_rule undelayed = *rule;
            undelayed.delay_min_ns = undelayed.delay_max_ns = undelayed.bytes_per_s = 0;
            if (!link_rule_is_faultless(&undelayed)) word = "faulty";
            common &= peer_bit(from) | peer_bit(to);
            sender = from;
            receiver = to;
        }
    if (faulty == 0) return;

    struct out out = begin_sentence(summary);
    uint32_t peer = peer_in(common, sender) ? sender : receiver;
    bool is_one_peer = common != 0 && faulty == count_uncut(state, peer);
    if (are_equal && name_rate(&out, &state->link[sender][receiver].rule)) {
        if (faulty == 1) out_add(&out, " on link %u > %u.", sender, receiver);
        else if (faulty == uncut) out_add(&out, " on all links.");
        else if (is_one_peer) out_add(&out, " on peer %u.", peer);
        else out_add(&out, " on %u links.", faulty);
    } else if (faulty == 1) out_add(&out, "Link %u > %u is %s.", sender, receiver, word);
    else if (faulty == uncut) out_add(&out, "All links are %s.", word);
    else if (is_one_peer) out_add(&out, "Peer %u's links are %s.", peer, word);
    else out_add(&out, "%u links are %s.", faulty, word);
}

/* Return true if a candidate can still get votes from a majority. */
static bool can_win(const struct cluster_state *state, uint32_t id)
{
    const struct model_peer *peer = &state->peer[id];
    peer_set open = connected_peers(state, id) & ~state_rejections(peer);
    for (uint32_t other = 1; other <= state->slots; other++)
        if (!is_alive(state, other)) open &= ~peer_bit(other);
    return state_has_quorum(state, id, peer->page.votes | open);
}

/* If no leader is working, return the candidates in the newest term that has any. */
static peer_set find_candidates(const struct cluster_state *state, uint64_t *term)
{
    bool has_leader = state->leader != 0 && !state->peer[state->leader].process.paused &&
                      can_reach_majority(state, state->leader);
    peer_set candidates = 0;
    *term = 0;
    for (uint32_t id = 1; id <= state->slots && !has_leader; id++) {
        if (!has_role(state, id, CANDIDATE) || !can_reach_majority(state, id)) continue;
        if (state->peer[id].page.term > *term) candidates = 0;
        *term = MAX_OF(*term, state->peer[id].page.term);
        if (state->peer[id].page.term == *term) candidates |= peer_bit(id);
    }
    return candidates;
}

peer_set summary_split_vote(const struct cluster_state *state, uint64_t *term)
{
    peer_set candidates = find_candidates(state, term);
    for (uint32_t id = 1; id <= state->slots; id++) {
        const struct status_page *page = &state->peer[id].page;
        /* the vote is not split if a peer won it, even if that peer has since died */
        bool has_won = page->role == LEADER && page->term == *term;
        if (has_won || (peer_in(candidates, id) && can_win(state, id))) return 0;
    }
    return peer_count(candidates) > 1 ? candidates : 0;
}

/* Write the votes of up to five candidates in descending order, such as " 2-2-1". Include the
 * votes that are still on their way, so that the numbers don't change as they arrive. */
static void put_votes(struct out *out, const struct cluster_state *state, peer_set candidates,
                      uint64_t term)
{
    enum { CANDIDATES_MAX = 5 };
    peer_set votes[PEER_MAX + 1] = { 0 };
    char separator = ' ';
    if (peer_count(candidates) > CANDIDATES_MAX) return;

    for (uint32_t id = 1; id <= state->slots; id++) {
        const struct status_page *page = &state->peer[id].page;
        votes[id] |= page->votes | peer_bit(id);
        if (page->term == term && page->voted_for <= state->slots)
            votes[page->voted_for] |= peer_bit(id);
    }

    for (uint32_t count = state->slots; count > 0; count--)
        for (uint32_t id = 1; id <= state->slots; id++) {
            if (!peer_in(candidates, id) || peer_count(votes[id]) != count) continue;
            out_add(out, "%c%u", separator, count);
            separator = '-';
        }
}

/* Name the peers that have refused a candidate, and their reason if their state shows one. */
static void describe_refusal(struct summary *summary, const struct cluster_state *state,
                             uint32_t id)
{
    const struct status_page *own = &state->peer[id].page;
    peer_set refusers = state_rejections(&state->peer[id]), newer = 0;
    if (refusers == 0) return;

    struct out out = begin_sentence(summary);
    summary_name_peers(&out, refusers);
    out_add(&out, " refuse%s to %s for %u.", peer_count(refusers) == 1 ? "s" : "",
            own->role == PRE_CANDIDATE ? "pre-vote" : "vote", id);

    for (uint32_t voter = 1; voter <= state->slots && state_knows(state, STATE_LOG); voter++) {
        const struct status_page *page = &state->peer[voter].page;
        if (status_page_has_newer_log(page, own)) newer |= peer_bit(voter);
    }
    if ((refusers & ~newer) != 0) return;

    out = begin_sentence(summary);
    out_add(&out, "Its log is behind.");
}

/* Return the peers whose request for a vote or a pre-vote, or a reply to it, is on its way. */
static peer_set find_askers(const struct cluster_state *state)
{
    peer_set askers = 0;
    for (uint32_t i = 0; i < MIN_OF(state->in_flight.count, IN_FLIGHT_MAX); i++) {
        const struct message_event *sent = &state->in_flight.transit[i].sent;
        if (sent->to > state->slots || !is_alive(state, sent->to)) continue;

        if (sent->kind == MESSAGE_VOTE_REQUEST || sent->kind == MESSAGE_PRE_VOTE_REQUEST)
            askers |= peer_bit(sent->from);
        if (sent->kind == MESSAGE_VOTE_REPLY || sent->kind == MESSAGE_PRE_VOTE_REPLY)
            askers |= peer_bit(sent->to);
    }
    return askers;
}

/* A candidate whose requests were lost or refused only waits for its next timeout. */
static void describe_candidates(struct summary *summary, const struct cluster_state *state,
                                peer_set candidates, uint64_t term)
{
    peer_set askers = candidates & find_askers(state);
    bool is_asking = askers != 0;

    char one[48], several[48];
    snprintf(one, sizeof(one), "%s in term %llu", is_asking ? "asks for votes" : "is a candidate",
             U(term));
    snprintf(several, sizeof(several), "%s in term %llu",
             is_asking ? "ask for votes" : "are candidates", U(term));
    describe(summary, is_asking ? askers : candidates, one, several);
}

static void describe_pre_candidates(struct summary *summary, const struct cluster_state *state,
                                    peer_set peers)
{
    peer_set askers = peers & find_askers(state);
    if (askers != 0) describe(summary, askers, "asks for pre-votes", "ask for pre-votes");
    else describe(summary, peers, "is a pre-candidate", "are pre-candidates");
}

/* Describe the leader and the candidates. A lost election comes first, so that it always fits. */
static void describe_election(struct summary *summary, const struct cluster_state *state,
                              peer_set working, uint32_t waiting)
{
    uint64_t term;
    peer_set candidates = find_candidates(state, &term);
    if (summary_split_vote(state, &term) != 0) {
        struct out out = begin_sentence(summary);
        out_add(&out, "The vote in term %llu is split", U(term));
        put_votes(&out, state, candidates, term);
        out_add(&out, ".");
        if (state->leader != 0) describe_leader(summary, state, waiting);
        return;
    }

    peer_set askers = candidates;
    if (askers == 0 && state->leader == PEER_NONE) askers = state_running_as(state, PRE_CANDIDATE);
    uint32_t asker = peer_count(askers) == 1 ? (uint32_t)__builtin_ctzll(askers) : PEER_NONE;
    bool has_lost = asker != PEER_NONE && !can_win(state, asker);
    if (has_lost) describe_refusal(summary, state, asker);

    describe_leader(summary, state, waiting);
    for (uint32_t id = 1; id <= state->slots; id++)
        if (state_is_vote_blocked(&state->peer[id])) candidates &= ~peer_bit(id);
    describe_candidates(summary, state, candidates & working, term);
    if (asker != PEER_NONE && !has_lost) describe_refusal(summary, state, asker);
}

/* Name both majorities of a joint configuration, or the target of a transfer. */
static void describe_change(struct summary *summary, const struct cluster_state *state)
{
    struct configuration configuration = state_configuration(state, PEER_NONE);
    uint64_t target = state->peer[state->leader].page.transfer_target;

    if (configuration_is_joint(&configuration)) {
        struct out out = begin_sentence(summary);
        out_add(&out, "Quorum: %u of ", configuration_majority(configuration.old_voters));
        summary_list_peers(&out, configuration.old_voters);
        out_add(&out, " and %u of ", configuration_majority(configuration.voters));
        summary_list_peers(&out, configuration.voters);
        out_add(&out, ".");
    } else if (target != 0) {
        struct out out = begin_sentence(summary);
        out_add(&out, "Peer %llu is to take over.", U(target));
    }
}

static void describe_deaths(struct summary *summary, const struct cluster_state *state,
                            peer_set dead)
{
    peer_set crashed = dead & crashed_peers(state);

    /* if the failure is a crash, summary_add_failure() names these peers */
    if (!violation_is_crash(&state->page.first_violation))
        describe(summary, crashed, "crashed", "crashed");
    describe_fault(summary, dead & ~crashed, FINDING_DEAD);
}

/* In a live cluster, the header says that messages are held. */
static void describe_held(struct summary *summary, const struct cluster_state *state)
{
    uint32_t count = state->is_simulated ? in_flight_count_held(&state->in_flight) : 0;
    if (count == 0) return;

    struct out out = begin_sentence(summary);
    out_add(&out, "%u message%s held.", count, count == 1 ? " is" : "s are");
}

void summary_write(const struct cluster_state *state, const struct stall_report *stall,
                   struct summary *summary)
{
    peer_set dead = 0, paused = 0, failing = 0, cut = 0, stale = 0, slow = 0, skewed = 0;
    uint32_t waiting = 0;
    char still_leads[48];

    for (uint32_t id = 1; id <= state->slots; id++) {
        const struct model_peer *peer = &state->peer[id];
        bool alive = peer->process.alive, stopped = alive && peer->process.paused;
        bool fails = alive && peer->published && peer->page.disk_errno != 0;

        waiting += !alive && peer->process.starts == 0;
        if (!alive && peer->process.starts > 0) dead |= peer_bit(id);
        if (stopped && id != state->leader) paused |= peer_bit(id);
        if (fails) failing |= peer_bit(id);
        else if (alive && peer->control_page.slow_disk_ns > 0) slow |= peer_bit(id);
        if (alive && state_skew_ppm(peer) != 0) skewed |= peer_bit(id);

        if (id == state->leader) continue;
        if (has_role(state, id, LEADER)) stale |= peer_bit(id);
        else if (alive && !can_reach_majority(state, id)) cut |= peer_bit(id);
    }

    /* two leaders of one term matter more than a stall */
    bool names_stall =
        stall != NULL && summary_rival_leaders(state) == 0 && !state_is_halted(state);
    enum cluster_progress progress = names_stall ? stall->progress : PROGRESS_NORMAL;

    peer_set working = state_running(state) & ~failing;
    summary->count = 0;
    summary->blocked = 0;

    /* a diagnosis takes the view of one peer, which suggests that the others have a majority */
    bool is_split = names_stall && is_split_into_minorities(state);
    summary->is_stalled = is_split || progress == PROGRESS_STALLED;
    if (is_split) {
        struct out out = begin_sentence(summary);
        out_add(&out, "No side has a majority.");
    } else if (summary->is_stalled) {
        describe_stall(summary, stall);
        summary->blocked = stall->blocked;
        paused &= ~stall->blocked;
        dead &= ~stall->blocked;

        /* the whole cause names those that matter */
        if (!stall->is_abridged) dead = paused = failing = slow = 0;
    }
    if (names_stall) describe_held(summary, state);
    describe_election(summary, state, working, waiting);
    describe_change(summary, state);

    /* the card of an active peer shows its role instead of its standing */
    peer_set members = state_members(state, PEER_NONE);
    peer_set active = working & ~state_running_as(state, FOLLOWER);
    describe(summary, active & ~state_voters(state, PEER_NONE), "is not a voter", "are not voters");
    describe_deaths(summary, state, dead & members);

    stale &= ~summary_rival_leaders(state);
    uint32_t first = stale != 0 ? (uint32_t)__builtin_ctzll(stale) : 0;
    uint64_t term = state->peer[first].page.term;
    /* after several sentences, only a short one fits in 80 columns */
    if (summary->count > 1 || !state_knows(state, STATE_TERM))
        snprintf(still_leads, sizeof(still_leads), "thinks it leads");
    else snprintf(still_leads, sizeof(still_leads), "thinks it leads term %" PRIu64, term);
    describe(summary, stale, still_leads, "think they lead");

    /* the diagram already shows a partition, so a second leader gets the room first */
    if (!describe_partition(summary, state)) describe_cut_off(summary, state, cut);
    describe_pre_candidates(summary, state,
                            state_running_as(state, PRE_CANDIDATE) & working & ~cut);

    describe_fault(summary, failing, FINDING_FAILED_DISK);
    describe_fault(summary, paused, FINDING_PAUSED);
    describe_fault(summary, slow, FINDING_SLOW_DISK);
    describe_faulty_links(summary, state);
    describe(summary, skewed, "has clock skew", "have clock skew");
    if (progress == PROGRESS_LAGGING && !is_split && (cut | failing) == 0)
        describe_stall(summary, stall);
}

void summary_list_peers(struct out *out, peer_set peers)
{
    const char *comma = "";
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        uint32_t last = id;
        if (!peer_in(peers, id)) continue;
        while (last < PEER_MAX && peer_in(peers, last + 1)) last++;
        out_add(out, "%s%u", comma, id);
        comma = ",";
        if (last - id < 2) continue;
        out_add(out, "-%u", last);
        id = last;
    }
}

void summary_add_failure(const struct cluster_state *state, struct summary *summary)
{
    const struct violation *failure = &state->page.first_violation;
    enum failure_kind kind = violation_kind(failure);
    if (summary_rival_leaders(state) != 0) return; /* the first sentence already names them */

    summary->count = MIN_OF(summary->count + 1, (uint32_t)SUMMARY_SENTENCES);
    memmove(summary->sentence[1], summary->sentence[0], (summary->count - 1) * SUMMARY_BYTES);
    summary->is_stalled = true;

    struct out out = { summary->sentence[0], SUMMARY_BYTES, 0 };
    if (violation_is_crash(failure)) {
        summary_name_peers(&out, crashed_peers(state) | peer_bit(failure->peer));
        out_add(&out, " crashed.");
    } else if (summary_stopped_peer(state) != PEER_NONE) {
        out_add(&out, "Peer %u has stopped.", failure->peer);
        summary->count = 1; /* the other sentences take that peer for a running one */
        out = begin_sentence(summary);
        summary_add_sentence(&out, violation_broken_invariant(failure));
    } else if (kind == FAILURE_LINEARIZABILITY) out_add(&out, "A client got a wrong answer.");
    else if (failure_is_rule(kind)) out_add(&out, "%s is broken.", violation_rule_name(failure));
    else summary_add_sentence(&out, failure_title(kind));
}

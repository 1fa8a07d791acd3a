/* cluster/sim/checks/message_rules.c - follows elections and logs through messages (MR1..MR3). */
#include "cluster/sim/checks/message_rules.h"

#include "base/hash_table.h"
#include "cluster/sim/checks/log_tree.h"
#include "cluster/sim/checks/open_requests.h"

constexpr int64_t NO_INDEX = INT64_MIN;

/* What one node has to do with one term. */
struct part {
    peer_set voters;         /* whose grants have reached it */
    uint32_t vote;           /* the first candidate that it has voted for, or itself if it leads */
    uint32_t stood_in_start; /* the start in which it has asked for votes, or 0 */
    uint64_t voted_ns, stood_ns;
    int64_t may_hold;  /* the highest index of an entry of this term that has reached it */
    int64_t may_match; /* the highest index up to which it can match this term's leader */
};

struct term {
    int64_t number;
    uint32_t leader;
    struct log_place end;  /* the leader's log is at least this long; its term is 0 if unknown */
    int64_t checked_index; /* the highest leaderCommit that was checked */
    UT_hash_handle hh;
    struct part parts[];
};

struct promise { /* a vote, an acknowledgment or leadership */
    int64_t term;
    uint64_t time_ns;
};

struct node {
    uint32_t starts;
    struct promise promise, promise_at_start; /* the one with the highest term */
    int64_t leader_term;                      /* the highest of any leader since its start */
    bool has_snapshot, has_waiting_requests, has_failed_disk;
    int64_t may_compact; /* it cannot know of a higher commit index */

    struct log_place must_hold; /* its term is 0 if there is none */
    struct promise ack;         /* the reply that has claimed that entry */
    uint32_t ack_start;

    struct open_requests vote_requests[PEER_MAX + 1], appends[PEER_MAX + 1]; /* by sender */
};

struct message_rules {
    struct message_rules_config config;
    struct message_coverage coverage;
    struct gap_notes notes;
    bool has_seen_rpc;
    uint64_t now_ns;
    const struct rpc_reading *reading; /* of the message that is being sent */
    struct term *terms;
    struct log_tree tree;
    int64_t may_commit; /* no correct leader can have committed more */
    struct node nodes[];
};

/* ---- setup ---- */

struct message_rules *message_rules_new(const struct message_rules_config *config)
{
    CHECK(config->nodes <= PEER_MAX);
    struct message_rules *rules =
        xcalloc(1, sizeof(*rules) + (config->nodes + 1u) * sizeof(rules->nodes[0]));
    rules->config = *config;
    rules->coverage = config->dialect->coverage;
    rules->notes = config->dialect->notes;
    rules->may_commit = NO_INDEX;

    for (uint32_t id = 1; id <= config->nodes; id++) rules->nodes[id].starts = 1;
    return rules;
}

void message_rules_restart(struct message_rules *rules, uint32_t id)
{
    CHECK(id <= rules->config.nodes);
    struct node *node = &rules->nodes[id];
    node->starts++;
    node->promise_at_start = node->promise;
    node->leader_term = 0;
    node->has_failed_disk = false;

    for (uint32_t other = 1; other <= rules->config.nodes; other++) {
        open_requests_free(&node->vote_requests[other]);
        open_requests_free(&node->appends[other]);
    }
}

void message_rules_fail_disk(struct message_rules *rules, uint32_t id)
{
    CHECK(id <= rules->config.nodes);
    rules->nodes[id].has_failed_disk = true;
}

void message_rules_free(struct message_rules *rules)
{
    if (rules == NULL) return;

    for (uint32_t id = 1; id <= rules->config.nodes; id++) message_rules_restart(rules, id);
    HASH_FREE(rules->terms);
    log_tree_free(&rules->tree);
    free(rules);
}

void message_rules_stop(struct message_rules *rules, enum message_gap gap)
{
    message_coverage_drop(&rules->coverage, ALL_MESSAGE_RULES, gap);
}

struct message_coverage message_rules_coverage(const struct message_rules *rules)
{
    struct message_coverage coverage = rules->coverage;
    if (!rules->has_seen_rpc) coverage.checked = 0;
    return coverage;
}

const struct gap_notes *message_rules_notes(const struct message_rules *rules)
{
    return &rules->notes;
}

static struct term *get_term(struct message_rules *rules, int64_t number)
{
    struct term *term;
    HASH_FIND(hh, rules->terms, &number, sizeof(number), term);
    if (term != NULL) return term;

    term = xcalloc(1, sizeof(*term) + (rules->config.nodes + 1u) * sizeof(term->parts[0]));
    term->number = number;
    term->checked_index = NO_INDEX;
    for (uint32_t id = 1; id <= rules->config.nodes; id++)
        term->parts[id].may_hold = term->parts[id].may_match = NO_INDEX;

    HASH_ADD(hh, rules->terms, number, sizeof(term->number), term);
    return term;
}

/* ---- findings ---- */

/* The message that is being sent conflicts with one that the same node has sent at `earlier_ns`. */
static void report(const struct message_rules *rules, enum message_rule rule,
                   struct violation violation, uint64_t earlier_ns)
{
    if (!(rules->coverage.checked >> rule & 1)) return;

    /* the last steps look for these (MR3) */
    violation.first = violation.second = (struct trace_event){ .time_ns = rules->now_ns,
                                                               .kind = TRACE_LAST_SEEN,
                                                               .self = (uint8_t)violation.peer };
    violation.first.time_ns = earlier_ns;
    if (violation.reason == VIOLATION_TWO_SENDERS) violation.first.self = (uint8_t)violation.other;
    rules->config.report(rules->config.context, rule, &violation);
}

/* The message that is being sent turns these rules off (MR1). */
static void give_up(struct message_rules *rules, message_rule_set lost, enum message_gap gap)
{
    struct gap_note *note = &rules->notes.of[gap];
    lost &= rules->coverage.checked;
    if (lost != 0 && note->rules == 0) rules->config.note_gap(note, rules->reading);

    note->rules |= lost;
    message_coverage_drop(&rules->coverage, lost, gap);
}

static struct named_entry name_place(struct log_place place)
{
    return (struct named_entry){ .index = (uint64_t)place.index, .term = (uint64_t)place.term };
}

/* ---- terms ---- */

static void promise(struct message_rules *rules, uint32_t id, int64_t term)
{
    struct node *node = &rules->nodes[id];
    if (term > node->promise.term) node->promise = (struct promise){ term, rules->now_ns };
}

static void report_old_term(const struct message_rules *rules, uint32_t id, int64_t term)
{
    const struct node *node = &rules->nodes[id];
    CHECK(term < node->promise.term);
    report(rules, RULE_RISING_TERMS,
           VIOLATION(ACTS_IN_OLD_TERM, .peer = id, .term = (uint64_t)term,
                     .other_term = (uint64_t)node->promise.term),
           node->promise.time_ns);
}

/* Return the highest term that the node had acted in before it began this reply (MR2). */
static int64_t find_term_floor(const struct node *node, const struct pairing *pairing)
{
    int64_t floor = pairing->count > 0 ? INT64_MAX : node->promise_at_start.term;
    for (uint32_t i = 0; i < pairing->count; i++)
        floor = MIN_OF(floor, pairing->requests[i]->promised_term);
    return floor;
}

/* ---- elections ---- */

static struct log_place last_entry_of(const struct message_rules *rules,
                                      const struct rpc_facts *request)
{
    return (struct log_place){ request->prev.index - rules->config.dialect->last_offset,
                               request->prev.term };
}

/* Only a newer leader can have made the node delete this entry, and then forgive() has run. */
static bool must_hold_in(const struct node *node, int64_t term)
{
    return node->must_hold.term > 0 && term > node->ack.term;
}

static void send_vote_request(struct message_rules *rules, uint32_t id,
                              const struct rpc_facts *request)
{
    struct node *node = &rules->nodes[id];
    struct part *part = &get_term(rules, request->term)->parts[id];
    if (part->stood_in_start != node->starts) {
        part->stood_in_start = node->starts;
        part->stood_ns = rules->now_ns;
    }

    if (request->term <= node->promise_at_start.term && node->promise_at_start.term > 0)
        report(rules, RULE_RISING_TERMS,
               VIOLATION(STANDS_IN_OLD_TERM, .peer = id, .term = (uint64_t)request->term,
                         .other_term = (uint64_t)node->promise_at_start.term),
               node->promise_at_start.time_ns);
    if (!must_hold_in(node, request->term)) return;

    struct log_place last = last_entry_of(rules, request);
    int64_t held = log_tree_term_at(&rules->tree, last, node->must_hold.index);
    if (held == node->must_hold.term || held == TERM_UNKNOWN) return;

    struct violation violation =
        VIOLATION(STANDS_WITHOUT_ENTRY, .peer = id, .term = (uint64_t)request->term,
                  .entry = name_place(node->must_hold));
    if (node->ack_start != node->starts) violation.reason = VIOLATION_RESTARTS_WITHOUT_ENTRY;
    report(rules, RULE_KEEP_ENTRIES, violation, node->ack.time_ns);
}

static bool is_older(struct log_place a, struct log_place b)
{
    return a.term != b.term ? a.term < b.term : a.index < b.index;
}

static void check_candidates_log(const struct message_rules *rules, uint32_t id, uint32_t candidate,
                                 int64_t term, const struct pairing *pairing)
{
    const struct node *node = &rules->nodes[id];
    if (pairing->count == 0 || !must_hold_in(node, term)) return;

    for (uint32_t i = 0; i < pairing->count; i++)
        if (!is_older(last_entry_of(rules, &pairing->requests[i]->facts), node->must_hold)) return;

    report(rules, RULE_VOTE_FOR_NEWER,
           VIOLATION(GRANTS_TO_OLDER_LOG, .peer = id, .other = candidate, .term = (uint64_t)term,
                     .entry = name_place(node->must_hold)),
           node->ack.time_ns);
}

/* A grant proves nothing if it may answer a pre-vote. Some nodes reply with the term that they had
 * before the request, and the candidate may count that grant in the term of the request. */
static bool proves_vote(struct message_rules *rules, uint32_t id, uint32_t candidate,
                        const struct rpc_facts *reply, const struct pairing *pairing)
{
    bool names_asked_term = false, may_be_trial = false;
    for (uint32_t i = 0; i < pairing->count; i++) {
        const struct rpc_facts *request = &pairing->requests[i]->facts;
        may_be_trial |= request->shape == SHAPE_TRIAL;
        names_asked_term |= request->term <= reply->term;
    }

    for (uint32_t i = 0; i < pairing->count && !names_asked_term; i++)
        get_term(rules, pairing->requests[i]->facts.term)->parts[candidate].voters |= peer_bit(id);
    if (pairing->count == 0) return !rules->config.dialect->shares_replies;
    return names_asked_term && !may_be_trial;
}

static void send_vote_reply(struct message_rules *rules, uint32_t id, uint32_t candidate,
                            const struct rpc_facts *reply)
{
    struct node *node = &rules->nodes[id];
    struct pairing pairing;
    open_requests_answer(&node->vote_requests[candidate], reply, &pairing);
    if (node->vote_requests[candidate].has_extra_replies)
        give_up(rules, RULES_OF_VOTES, MESSAGE_GAP_EXTRA_VOTE);
    if (!reply->is_granted || !proves_vote(rules, id, candidate, reply, &pairing)) return;

    if (reply->term < find_term_floor(node, &pairing)) report_old_term(rules, id, reply->term);
    promise(rules, id, reply->term);

    /* a restart may forget a candidate's vote for itself, unless that has made it leader */
    struct part *part = &get_term(rules, reply->term)->parts[id];
    bool has_own_vote = part->vote == id || part->stood_in_start == node->starts;
    if (has_own_vote)
        report(rules, RULE_OWN_VOTE,
               VIOLATION(GRANTS_OWN_VOTE, .peer = id, .other = candidate,
                         .term = (uint64_t)reply->term),
               part->vote == id ? part->voted_ns : part->stood_ns);
    else if (part->vote != PEER_NONE && part->vote != candidate)
        report(rules, RULE_OWN_VOTE,
               VIOLATION(GRANTED_TWICE, .peer = id, .vote = part->vote, .other_vote = candidate,
                         .term = (uint64_t)reply->term),
               part->voted_ns);
    if (part->vote == PEER_NONE) {
        part->vote = candidate;
        part->voted_ns = rules->now_ns;
    }

    check_candidates_log(rules, id, candidate, reply->term, &pairing);
}

static void begin_leading(struct message_rules *rules, uint32_t id, struct term *term)
{
    uint32_t nodes = rules->config.nodes;
    struct part *part = &term->parts[id];
    term->leader = id;

    if (term->number < rules->nodes[id].promise_at_start.term)
        report_old_term(rules, id, term->number);
    promise(rules, id, term->number);

    if (part->vote != PEER_NONE)
        report(rules, RULE_OWN_VOTE,
               VIOLATION(LEADS_AFTER_GRANT, .peer = id, .other = part->vote,
                         .term = (uint64_t)term->number),
               part->voted_ns);
    part->vote = id;
    part->voted_ns = rules->now_ns;

    uint32_t needed = nodes / 2 + 1; /* not a quorum of changing members, which stop this rule */
    peer_set voters = part->voters | peer_bit(id);
    if (peer_count(voters) < needed)
        report(rules, RULE_MAJORITY_VOTES,
               VIOLATION(LEADS_WITHOUT_GRANTS, .peer = id, .term = (uint64_t)term->number,
                         .peers = voters, .count = peer_count(voters), .needed = needed,
                         .total = nodes),
               part->stood_in_start != 0 ? part->stood_ns : rules->now_ns);
}

/* ---- what a node may hold ---- */

static bool may_hold(struct message_rules *rules, uint32_t id, struct log_place entry)
{
    if (entry.term <= 0 || entry.index <= 0) return true; /* it may be a placeholder */

    const struct term *term = get_term(rules, entry.term);
    bool may_be_its_own = term->leader == id || term->leader == PEER_NONE;
    bool may_be_in_snapshot = rules->nodes[id].has_snapshot && entry.index <= rules->may_commit;
    return may_be_its_own || may_be_in_snapshot || entry.index <= term->parts[id].may_hold;
}

static uint32_t commit_quorum(const struct message_rules *rules)
{
    uint32_t nodes = rules->config.nodes;
    return rules->config.dialect->has_half_commits ? (nodes + 1) / 2 : nodes / 2 + 1;
}

/* Return the leader, and the nodes that can match its log up to `index`. */
static peer_set find_matching(const struct message_rules *rules, const struct term *term,
                              int64_t index)
{
    peer_set matching = peer_bit(term->leader);
    for (uint32_t id = 1; id <= rules->config.nodes; id++)
        if (term->parts[id].may_match >= index) matching |= peer_bit(id);
    return matching;
}

/* A leader may commit an entry of its own term that can have reached a majority [R §5.4.2]. */
static void raise_may_commit(struct message_rules *rules, const struct term *term)
{
    for (uint32_t id = 1; id <= rules->config.nodes; id++) {
        int64_t index = term->parts[id].may_match;
        if (index <= rules->may_commit) continue;
        if (peer_count(find_matching(rules, term, index)) < commit_quorum(rules)) continue;

        int64_t entry_term = log_tree_term_at(&rules->tree, term->end, index);
        if (entry_term == term->number || entry_term == TERM_UNKNOWN) rules->may_commit = index;
    }
}

/* Assume that the node has stored the entries of this request. */
static void absorb(struct message_rules *rules, uint32_t id, struct open_request *request)
{
    const struct rpc_facts *facts = &request->facts;
    struct node *node = &rules->nodes[id];
    bool knows_commit = !(rules->config.dialect->missing & RPC_FIELD_BIT(COMMIT));
    int64_t commit =
        knows_commit ? facts->commit - rules->config.dialect->commit_offset : INT64_MAX;
    node->may_compact = MAX_OF(node->may_compact, MIN_OF(commit, facts->end.index));
    request->is_waiting = false;

    for (struct log_place end = facts->end; end.term > 0 && end.index > facts->prev.index;) {
        struct part *part = &get_term(rules, end.term)->parts[id];
        part->may_hold = MAX_OF(part->may_hold, end.index);
        end = log_tree_previous_term(&rules->tree, end.term);
    }

    struct term *term = get_term(rules, facts->term);
    if (facts->end.index <= term->parts[id].may_match) return;
    term->parts[id].may_match = facts->end.index;
    raise_may_commit(rules, term);
}

/* A node may handle its requests in any order, so one can wait for the entries of a later one. */
static void absorb_waiting(struct message_rules *rules, uint32_t id)
{
    struct node *node = &rules->nodes[id];
    for (bool has_grown = node->has_waiting_requests; has_grown;) {
        has_grown = node->has_waiting_requests = false;

        for (uint32_t from = 1; from <= rules->config.nodes; from++) {
            for (uint32_t i = 0; i < open_requests_count(&node->appends[from]); i++) {
                struct open_request *request = &node->appends[from].items[i];
                if (request->is_waiting && may_hold(rules, id, request->facts.prev)) {
                    absorb(rules, id, request);
                    has_grown = true;
                }
                node->has_waiting_requests |= request->is_waiting;
            }
        }
    }
}

/* ---- what a node must hold ---- */

/* A newer leader may make the node delete whatever is not known to be in that leader's log. */
static void forgive(struct message_rules *rules, struct node *node, int64_t term)
{
    node->leader_term = MAX_OF(node->leader_term, term);
    if (must_hold_in(node, term))
        node->must_hold =
            log_tree_shared(&rules->tree, node->must_hold, get_term(rules, term)->end);
}

/* A correct node may refuse a request that begins inside its snapshot, or that is outdated. Some
 * also refuse the first request of a new term, while they step down. */
static bool must_fit(const struct message_rules *rules, const struct node *node,
                     const struct rpc_facts *request)
{
    struct log_place prev = request->prev;
    bool is_current =
        prev.index == node->must_hold.index || request->end.index > node->must_hold.index;
    bool knows_term = request->term == node->ack.term || node->ack_start != node->starts;
    if (!is_current || !knows_term || prev.index < node->may_compact) return false;

    return prev.term > 0 &&
           log_tree_term_at(&rules->tree, node->must_hold, prev.index) == prev.term;
}

static void receive_append(struct message_rules *rules, uint32_t from, uint32_t id,
                           const struct rpc_facts *facts)
{
    struct node *node = &rules->nodes[id];
    forgive(rules, node, facts->term);

    struct open_request *request = open_requests_add(&node->appends[from]);
    if (request->is_waiting) absorb(rules, id, request); /* it is about to be forgotten */
    *request = (struct open_request){ *facts, node->promise.term,
                                      .is_waiting = facts->term >= node->promise.term,
                                      .must_fit = must_fit(rules, node, facts) };
    node->has_waiting_requests |= request->is_waiting;
    absorb_waiting(rules, id);
}

/* Return the index up to which a reply claims the leader's log, or NO_INDEX. Some nodes answer each
 * heartbeat with success, so only entries or an index make a claim. A node with a snapshot may
 * acknowledge only that, so a lower number under any name limits the claim. It may be a next index,
 * which is one too high. */
static int64_t find_claim(const struct message_rules *rules, const struct rpc_facts *reply,
                          const struct pairing *pairing)
{
    int64_t claim = INT64_MAX;
    for (uint32_t i = 0; i < pairing->count; i++) {
        const struct rpc_facts *request = &pairing->requests[i]->facts;
        bool has_entries = request->end.index > request->prev.index;
        if (request->term == reply->term)
            claim = MIN_OF(claim, has_entries ? request->end.index : NO_INDEX);
    }
    if (claim == INT64_MAX) return NO_INDEX;

    const struct rpc_dialect *dialect = rules->config.dialect;
    if (reply->has_match && dialect->reads_match) return reply->match - dialect->match_offset;

    bool is_partial = reply->lowest_index > 0 && reply->lowest_index < claim;
    return is_partial ? reply->lowest_index - 1 : claim;
}

static void accept_claim(struct message_rules *rules, uint32_t id, int64_t number, int64_t index)
{
    struct node *node = &rules->nodes[id];
    const struct term *term = get_term(rules, number);
    if (term->end.term <= 0 || index <= rules->tree.first_index - 1) return;

    struct log_place entry = { index, log_tree_term_at(&rules->tree, term->end, index) };
    bool has_arrived = index <= term->end.index && may_hold(rules, id, entry);
    if (!has_arrived && index > rules->tree.first_index)
        report(rules, RULE_TRUE_ACKS,
               VIOLATION(ACKNOWLEDGES_UNSEEN, .peer = id, .other = term->leader,
                         .term = (uint64_t)number, .index = (uint64_t)index),
               rules->now_ns);

    bool is_late = number < MAX_OF(node->ack.term, node->leader_term);
    if (!has_arrived || entry.term <= 0 || is_late) return;

    node->ack.term = number;
    if (log_tree_term_at(&rules->tree, node->must_hold, index) == entry.term) return;
    node->must_hold = entry;
    node->ack.time_ns = rules->now_ns;
    node->ack_start = node->starts;
}

/* [R Fig.2] knows only two reasons for a refusal: an old term, and a log without that entry. */
static void check_refusal(const struct message_rules *rules, uint32_t id, uint32_t leader,
                          const struct rpc_facts *reply, const struct open_request *request)
{
    const struct node *node = &rules->nodes[id];
    bool is_still_current = request->facts.term == reply->term && reply->term >= node->leader_term;
    bool has_excuse = node->has_failed_disk || node->must_hold.term == 0;
    if (!request->must_fit || !is_still_current || has_excuse) return;

    struct violation violation =
        VIOLATION(REFUSES_OWN_ENTRY, .peer = id, .other = leader, .term = (uint64_t)reply->term,
                  .entry = name_place(request->facts.prev));
    if (node->ack_start != node->starts) violation.reason = VIOLATION_REFUSES_AFTER_RESTART;
    report(rules, RULE_KEEP_ENTRIES, violation, node->ack.time_ns);
}

static void send_append_reply(struct message_rules *rules, uint32_t id, uint32_t leader,
                              const struct rpc_facts *reply)
{
    struct pairing pairing;
    struct open_requests *open = &rules->nodes[id].appends[leader];
    bool has_one_request = open->added == 1;
    open_requests_answer(open, reply, &pairing);
    if (pairing.count == 0) return;

    if (!reply->is_granted) {
        if (has_one_request) check_refusal(rules, id, leader, reply, pairing.requests[0]);
        return;
    }

    bool are_all_stale = true, names_their_term = false;
    for (uint32_t i = 0; i < pairing.count; i++) {
        const struct open_request *request = pairing.requests[i];
        are_all_stale &= request->facts.term < request->promised_term;
        names_their_term |= request->facts.term == reply->term;
    }
    if (are_all_stale) report_old_term(rules, id, pairing.requests[0]->facts.term);
    if (!names_their_term) return;

    promise(rules, id, reply->term);
    int64_t index = find_claim(rules, reply, &pairing);
    if (index != NO_INDEX) accept_claim(rules, id, reply->term, index);
}

/* ---- what a leader sends ---- */

/* Return false if the entries contradict earlier messages. */
static bool add_entries(struct message_rules *rules, struct term *term,
                        const struct rpc_reading *reading)
{
    const struct rpc_facts *facts = &reading->facts;
    bool fits = facts->end.term <= term->number;
    if (facts->prev.term > 0) fits &= log_tree_add(&rules->tree, facts->prev, TERM_UNKNOWN);

    int64_t term_before = facts->prev.term;
    for (uint32_t i = 0; i < reading->start_count; i++) {
        struct log_place start = reading->starts[i];
        if (start.term > 0) fits &= log_tree_add(&rules->tree, start, term_before);
        term_before = start.term;
    }
    if (facts->end.term <= 0) return fits;

    struct log_place shorter = facts->end;
    if (term->end.term <= 0 || facts->end.index > term->end.index) {
        shorter = term->end;
        term->end = facts->end;
    }
    if (shorter.term <= 0) return fits;

    int64_t known = log_tree_term_at(&rules->tree, term->end, shorter.index);
    return fits && (known == shorter.term || known == TERM_UNKNOWN);
}

static void check_commit(struct message_rules *rules, uint32_t id, struct term *term, int64_t index)
{
    index = MIN_OF(index, term->end.index);
    if (term->end.term <= 0 || index <= term->checked_index) return;

    /* in a log that begins at 0, a commit index of 0 may mean none */
    struct log_place entry = { index, log_tree_term_at(&rules->tree, term->end, index) };
    if (entry.term <= 0 || index <= 0) return;
    term->checked_index = index;
    if (index <= rules->may_commit || commit_quorum(rules) == 1) return;

    /* an entry that all nodes have is safe in any term [R §5.4.2] */
    peer_set holders = peer_bit(id);
    for (uint32_t other = 1; other <= rules->config.nodes; other++)
        if (may_hold(rules, other, entry)) holders |= peer_bit(other);
    if (holders == peers_up_to(rules->config.nodes)) {
        rules->may_commit = index;
        return;
    }

    struct violation violation =
        VIOLATION(SENDS_EARLY_COMMIT, .peer = id, .term = (uint64_t)term->number,
                  .entry = name_place(entry), .peers = find_matching(rules, term, index),
                  .needed = commit_quorum(rules), .total = rules->config.nodes);
    violation.count = peer_count(violation.peers);
    if (entry.term != term->number) violation.reason = VIOLATION_SENDS_OLD_COMMIT;
    report(rules, RULE_MAJORITY_COMMIT, violation, rules->now_ns);
}

/* The sender is a relay, unless it has not heard of that term's leader, or has won that term. */
static void check_second_sender(struct message_rules *rules, uint32_t id, const struct term *term)
{
    const struct part *part = &term->parts[id];
    bool has_won = peer_count(part->voters | peer_bit(id)) > rules->config.nodes / 2;
    if (has_won || (part->stood_in_start != 0 && rules->nodes[id].leader_term < term->number))
        report(rules, RULE_MAJORITY_VOTES,
               VIOLATION(TWO_SENDERS, .peer = id, .other = term->leader,
                         .term = (uint64_t)term->number),
               term->parts[term->leader].voted_ns);

    bool may_relay = rules->config.dialect->has_relays;
    give_up(rules, RULES_OF_ARRIVALS, may_relay ? MESSAGE_GAP_OPAQUE : MESSAGE_GAP_SECOND_SENDER);
}

static void send_append(struct message_rules *rules, uint32_t id, const struct rpc_reading *reading)
{
    const struct rpc_dialect *dialect = rules->config.dialect;
    struct term *term = get_term(rules, reading->facts.term);
    if (term->leader == PEER_NONE) begin_leading(rules, id, term);
    if (term->leader != id) check_second_sender(rules, id, term);
    rules->nodes[id].may_compact = MAX_OF(rules->nodes[id].may_compact, reading->facts.end.index);

    if (!dialect->reads_terms) return;
    if (!add_entries(rules, term, reading))
        give_up(rules, RULES_OF_LOGS, MESSAGE_GAP_CONTRADICTION);
    check_commit(rules, id, term, reading->facts.commit - dialect->commit_offset);
}

/* ---- messages ---- */

void message_rules_send(struct message_rules *rules, uint32_t from, uint32_t to,
                        const struct rpc_reading *reading, uint64_t now_ns)
{
    CHECK(from <= rules->config.nodes);
    CHECK(to <= rules->config.nodes);
    const struct rpc_facts *facts = &reading->facts;
    rules->now_ns = now_ns;
    rules->reading = reading;
    rules->has_seen_rpc |= facts->shape >= SHAPE_VOTE_REQUEST;

    switch (facts->shape) {
    case SHAPE_VOTE_REQUEST: send_vote_request(rules, from, facts); break;
    case SHAPE_VOTE_REPLY: send_vote_reply(rules, from, to, facts); break;
    case SHAPE_APPEND_REQUEST: send_append(rules, from, reading); break;
    case SHAPE_APPEND_REPLY: send_append_reply(rules, from, to, facts); break;
    case SHAPE_OPAQUE: give_up(rules, RULES_OF_ARRIVALS, MESSAGE_GAP_OPAQUE); break;
    case SHAPE_PLAIN:
    case SHAPE_SNAPSHOT:
    case SHAPE_TRIAL:
    case SHAPE_COUNT: break;
    }
}

void message_rules_receive(struct message_rules *rules, uint32_t from, uint32_t to,
                           const struct rpc_facts *facts)
{
    CHECK(from <= rules->config.nodes);
    CHECK(to <= rules->config.nodes);
    struct node *node = &rules->nodes[to];

    /* such a message may replace the whole log, even after a reply that is still to come (MR1) */
    bool brings_snapshot = facts->shape == SHAPE_SNAPSHOT || facts->has_snapshot;
    if (brings_snapshot || facts->shape == SHAPE_OPAQUE) {
        node->must_hold = (struct log_place){ 0 };
        node->leader_term = MAX_OF(node->leader_term, facts->term);
        node->has_snapshot |= brings_snapshot;
        node->may_compact = MAX_OF(node->may_compact, rules->may_commit);
        absorb_waiting(rules, to);
    }

    if (facts->shape == SHAPE_APPEND_REQUEST) receive_append(rules, from, to, facts);
    bool gets_vote_reply = facts->shape == SHAPE_TRIAL && rules->config.dialect->shares_replies;
    if (facts->shape == SHAPE_VOTE_REQUEST || gets_vote_reply)
        *open_requests_add(&node->vote_requests[from]) =
            (struct open_request){ .facts = *facts, .promised_term = node->promise.term };
    if (facts->shape == SHAPE_VOTE_REPLY && facts->is_granted)
        get_term(rules, facts->term)->parts[to].voters |= peer_bit(from);
}

/* check/coverage.c - the members of a state report that each safety rule needs. */
#include "check/coverage.h"

#include "base/results/failure.h"

#include <jansson.h>
#include <string.h>

static const struct rule {
    enum failure_kind kind;
    const char *part; /* NULL if the row covers the whole rule */
    state_set needs;  /* besides `term`, which all rules need */
    bool is_impossible;
    bool needs_simulator;
    bool is_optional; /* a correct Raft need not follow it; listed only for STATE_BEYOND_PAPER */
} rules[] = {
    { FAILURE_ELECTION_SAFETY, "one leader", .needs = STATE_BIT(ROLE) },
    { FAILURE_ELECTION_SAFETY, "votes", .needs = STATE_BIT(ROLE) | STATE_BIT(VOTED_FOR) },
    { FAILURE_ONE_VOTE, .needs = STATE_BIT(VOTED_FOR) },
    { FAILURE_MONOTONIC_TERM, .needs = 0 },
    { FAILURE_LEADER_APPEND_ONLY, .needs = STATE_BIT(ROLE) | STATE_BIT(LOG) },
    { FAILURE_LOG_MATCHING, .needs = STATE_BIT(ENTRIES) },
    { FAILURE_LEADER_COMPLETENESS, .needs = STATE_BIT(ROLE) | STATE_BIT(COMMIT) | STATE_BIT(LOG) },
    { FAILURE_STATE_MACHINE_SAFETY, .needs = STATE_BIT(APPLIED) | STATE_BIT(ENTRIES) },
    { FAILURE_STATE_MACHINE_SAFETY, "each entry once", .needs = STATE_BIT(CHECKS_APPLIES) },
    { FAILURE_COMMIT_DURABILITY, .needs = STATE_BIT(COMMIT) | STATE_BIT(LOG) },
    { FAILURE_COMMIT_QUORUM, .needs = STATE_BIT(ROLE) | STATE_BIT(COMMIT) | STATE_BIT(LOG) },
    { FAILURE_ELECTION_RESTRICTION,
      .needs = STATE_BIT(ROLE) | STATE_BIT(VOTED_FOR) | STATE_BIT(LOG), .needs_simulator = true },
    { FAILURE_TRUNCATION, .needs = STATE_BIT(ROLE) | STATE_BIT(LOG), .needs_simulator = true },
    { FAILURE_STORE_FIRST, "restarts", .needs = STATE_BIT(VOTED_FOR) | STATE_BIT(LOG) },
    { FAILURE_STORE_FIRST, "messages", .is_impossible = true },
    { FAILURE_MATCH_INDEX, .needs = STATE_BIT(ROLE) | STATE_BIT(MATCH_INDEX) },
    { FAILURE_MATCH_INDEX, "next index", .needs = STATE_BIT(ROLE) | STATE_FOLLOWER_INDEXES },
    { FAILURE_MATCH_INDEX, "copies", .needs = STATE_BIT(LOG), .needs_simulator = true },
    { FAILURE_SNAPSHOT_MATCHING, "contents", .needs = STATE_BIT(STATE_HASH) },
    { FAILURE_LEADER_STABILITY, .is_impossible = true },
    { FAILURE_CONFIGURATION, .needs = COVERAGE_CONFIGURATION, .is_optional = true },
    { FAILURE_PRE_VOTE, .needs = COVERAGE_PRE_VOTE, .is_optional = true },
    { FAILURE_CONFIGURATION, "contents", .needs_simulator = true, .is_optional = true },
    { FAILURE_READ_FRESHNESS, .is_impossible = true, .is_optional = true },
    { FAILURE_LEASE_SAFETY, .is_impossible = true, .is_optional = true },
    { FAILURE_LEADER_WITHOUT_QUORUM, .is_impossible = true, .is_optional = true },
};

/* Reports of these members also check a rule from messages. */
static const struct {
    enum failure_kind kind;
    state_set needs; /* besides `term` */
} message_rules[MESSAGE_RULE_COUNT] = {
    [RULE_MAJORITY_VOTES] = { FAILURE_ELECTION_SAFETY, STATE_BIT(ROLE) | STATE_BIT(VOTED_FOR) },
    [RULE_OWN_VOTE] = { FAILURE_ONE_VOTE, STATE_BIT(VOTED_FOR) },
    [RULE_RISING_TERMS] = { FAILURE_MONOTONIC_TERM, 0 },
    [RULE_MAJORITY_COMMIT] = { FAILURE_COMMIT_QUORUM,
                               STATE_BIT(ROLE) | STATE_BIT(COMMIT) | STATE_BIT(LOG) },
    [RULE_VOTE_FOR_NEWER] = { FAILURE_ELECTION_RESTRICTION,
                              STATE_BIT(ROLE) | STATE_BIT(VOTED_FOR) | STATE_BIT(LOG) },
    [RULE_KEEP_ENTRIES] = { FAILURE_TRUNCATION, STATE_BIT(ROLE) | STATE_BIT(LOG) },
    [RULE_TRUE_ACKS] = { FAILURE_ACKNOWLEDGMENT, STATE_BIT(VOTED_FOR) | STATE_BIT(LOG) },
};

#define MESSAGE_GAP_TEXT(name, is_doubt, text) text,
static const char *const message_gaps[] = { MESSAGE_GAP_LIST(MESSAGE_GAP_TEXT) };

state_set coverage_withdrawn(struct coverage coverage)
{
    const state_set log = STATE_ANY_LOG | STATE_BIT(FIRST) | STATE_BIT(LAST) | STATE_BIT(SNAPSHOT) |
                          STATE_BIT(DURABLE) | STATE_BIT(COMMIT);
    if (!(coverage.problems >> PROBLEM_LOG_WITHDRAWN & 1)) return 0;

    /* a lab's applied index comes from applyCh */
    return program_has(coverage.program, IS_INSPECTED) ? log : log | STATE_BIT(APPLIED);
}

bool coverage_tolerates(struct coverage coverage, enum failure_kind kind)
{
    bool may_concern_log = kind == FAILURE_CONSISTENT_REPORTS || kind == FAILURE_SNAPSHOT_MATCHING;
    state_set needs = may_concern_log ? STATE_BIT(LOG) : 0;
    for (size_t i = 0; i < COUNT(rules); i++)
        if (rules[i].kind == kind) needs |= rules[i].needs;
    return (needs & coverage_withdrawn(coverage)) != 0;
}

state_set coverage_missing(struct coverage coverage, state_set needs)
{
    if (program_has(coverage.program, SHOWS_ALL_STATE)) return 0;

    coverage.reported &= ~coverage_withdrawn(coverage);
    state_set missing = needs & ~coverage.reported;
    if ((coverage.reported | needs) & STATE_BIT(ENTRIES)) missing &= ~STATE_BIT(LOG);
    if (missing & STATE_BIT(LOG)) missing |= STATE_BIT(LAST) & ~coverage.reported;
    return missing;
}

static bool is_impossible(struct coverage coverage, const struct rule *rule)
{
    bool needs_own_service =
        (rule->needs & STATE_BIT(STATE_HASH)) && program_has(coverage.program, RUNS_IN_OUR_PROGRAM);
    bool lacks_order = rule->needs_simulator && !coverage.is_simulated;
    return rule->is_impossible || needs_own_service || lacks_order ||
           !program_has(coverage.program, REPORTS_EACH_CHANGE);
}

static state_set missing_for_rule(struct coverage coverage, const struct rule *rule)
{
    return is_impossible(coverage, rule)
               ? 0
               : coverage_missing(coverage, STATE_BIT(TERM) | rule->needs);
}

/* Why a rule is listed as unchecked. */
enum listing {
    NOT_LISTED,
    LACKS_MEMBERS,
    NOT_DECLARED,
    LACKS_LATER_MEMBERS,
    NOT_SIMULATED,
    IMPOSSIBLE
};

static enum listing listing_of(struct coverage coverage, const struct rule *rule)
{
    if (rule->is_optional && !(coverage.reported & STATE_BEYOND_PAPER)) return NOT_LISTED;
    if (is_impossible(coverage, rule)) return rule->needs_simulator ? NOT_SIMULATED : IMPOSSIBLE;

    state_set missing = missing_for_rule(coverage, rule);
    if (missing & STATE_DECLARATIONS) return NOT_DECLARED;
    if (missing & STATE_LATER_MEMBERS) return LACKS_LATER_MEMBERS;
    return missing != 0 ? LACKS_MEMBERS : NOT_LISTED;
}

state_set coverage_missing_for_all_rules(struct coverage coverage)
{
    state_set needs = STATE_BIT(TERM);
    for (size_t i = 0; i < COUNT(rules); i++)
        if (listing_of(coverage, &rules[i]) == LACKS_MEMBERS) needs |= rules[i].needs;
    return coverage_missing(coverage, needs);
}

bool coverage_is_partial(struct coverage coverage)
{
    return !program_has(coverage.program, REPORTS_EACH_CHANGE) ||
           coverage_missing_for_all_rules(coverage) != 0 ||
           (coverage.problems & PROBLEMS_HIDING_REPORTS) != 0;
}

message_rule_set coverage_wants_message_rules(struct coverage coverage)
{
    message_rule_set wanted = 0;
    for (enum message_rule rule = 0; rule < MESSAGE_RULE_COUNT; rule++)
        if (!coverage_has(coverage, STATE_BIT(TERM) | message_rules[rule].needs))
            wanted |= (message_rule_set)(1u << rule);
    return program_has(coverage.program, DECLARES_TRAITS) ? wanted : 0;
}

/* Return the same as a sum of runs. */
static struct message_coverage with_counts(struct message_coverage messages)
{
    if (messages.runs > 0) return messages;

    for (enum message_rule rule = 0; rule < MESSAGE_RULE_COUNT; rule++) {
        messages.checked_runs[rule] = messages.checked >> rule & 1;
        messages.runs |= messages.checked_runs[rule] > 0 || messages.gaps[rule] != MESSAGE_GAP_NONE;
    }
    return messages;
}

/* The order of the runs must not matter. */
static void merge_messages(struct message_coverage *sum, struct message_coverage other)
{
    *sum = with_counts(*sum);
    other = with_counts(other);

    sum->checked |= other.checked;
    sum->runs += other.runs;
    for (enum message_rule rule = 0; rule < MESSAGE_RULE_COUNT; rule++) {
        sum->gaps[rule] = MAX_OF(sum->gaps[rule], other.gaps[rule]);
        sum->checked_runs[rule] += other.checked_runs[rule];
    }
}

void coverage_merge(struct coverage *sum, struct coverage other)
{
    if (program_has(other.program, HAS_PARTS))
        sum->only_elects = other.only_elects && (sum->only_elects || sum->program != other.program);
    sum->program = MAX_OF(sum->program, other.program); /* the one that shows less */
    sum->reported |= other.reported;
    sum->problems |= other.problems;
    sum->is_simulated |= other.is_simulated;
    sum->election_ms = MAX_OF(sum->election_ms, other.election_ms);
    sum->is_measured |= other.is_measured;
    sum->disk_gaps |= other.disk_gaps;
    steering_merge(&sum->steering, &other.steering);
    merge_messages(&sum->messages, other.messages);
}

/* ---- text ---- */

void coverage_name_members(struct out *out, state_set members)
{
    for (; members != 0; members &= members - 1) {
        int left = __builtin_popcountll(members);
        out_add(out, "`%s`", state_member_names[__builtin_ctzll(members)]);
        if (left > 1) out_add(out, left == 2 ? " and " : ", ");
    }
}

/* Return why Ringside does not know these members of a lab, as words that their names can
 * follow. */
static const char *lab_reason(struct coverage coverage, state_set missing)
{
    const state_set election = STATE_BIT(TERM) | STATE_BIT(ROLE) | STATE_BIT(VOTED_FOR);
    if (coverage.problems >> PROBLEM_UNWATCHED & 1) return "Ringside has stopped watching";
    if (missing & coverage_withdrawn(coverage)) return "Ringside can no longer read";
    if (coverage.only_elects && !(missing & election)) return "in part A, Ringside does not read";
    return "Ringside has not found";
}

void coverage_explain_missing(struct out *out, struct coverage coverage, state_set missing)
{
    if (!program_has(coverage.program, REPORTS_EACH_CHANGE)) {
        state_set hidden = missing & ~(STATE_BIT(ROLE) | STATE_BIT(TERM) | STATE_BIT(COMMIT));
        out_add(out,
                hidden != 0 ? "Ringside cannot see a server's " : "status() has not returned ");
        coverage_name_members(out, hidden != 0 ? hidden : missing);
        out_add(out, " (docs/servers.md)");
        return;
    }

    bool is_inspected = program_has(coverage.program, IS_INSPECTED);
    bool is_withdrawn = (missing & ~coverage_withdrawn(coverage)) == 0;
    if (is_inspected) out_add(out, "%s your Raft's ", lab_reason(coverage, missing));
    else
        out_add(out, is_withdrawn ? "a withdrawn or ambiguous log hides "
                                  : "the nodes have not reported ");
    coverage_name_members(out, missing);
    out_add(out,
            is_inspected ? " (docs/course-reference.md)" : " (docs/node-protocol.md, level 2)");
}

/* Return the rules that some run has not checked, for this reason. */
static message_rule_set rules_with_gap(const struct message_coverage *messages,
                                       enum message_gap gap)
{
    message_rule_set found = 0;
    for (enum message_rule rule = 0; rule < MESSAGE_RULE_COUNT; rule++)
        if (messages->gaps[rule] == gap) found |= (message_rule_set)(1u << rule);
    return found;
}

const char *coverage_gap_text(enum message_gap gap)
{
    return message_gaps[gap];
}

message_rule_set coverage_message_rules_named(const char *name)
{
    for (enum message_rule rule = 0; rule < MESSAGE_RULE_COUNT; rule++)
        if (strcmp(failure_name(message_rules[rule].kind), name) == 0)
            return (message_rule_set)(1u << rule);
    return 0;
}

void coverage_name_message_rules(struct out *out, message_rule_set set, const char *separator)
{
    for (; set != 0; set &= set - 1)
        out_add(out, "%s%s", failure_name(message_rules[__builtin_ctz(set)].kind),
                (set & (set - 1)) != 0 ? separator : "");
}

/* Name the rules that the same number of runs have checked together, the most first. */
static void name_checked_rules(struct out *out, struct message_coverage messages)
{
    for (message_rule_set rest = messages.checked; rest != 0;) {
        uint32_t most = 0;
        message_rule_set group = 0;
        for (enum message_rule rule = 0; rule < MESSAGE_RULE_COUNT; rule++) {
            if (!(rest >> rule & 1) || messages.checked_runs[rule] < most) continue;
            if (messages.checked_runs[rule] > most) group = 0;
            most = messages.checked_runs[rule];
            group |= (message_rule_set)(1u << rule);
        }

        if (rest != messages.checked) out_add(out, "; ");
        if (most < messages.runs) out_add(out, "in %u of %u runs ", most, messages.runs);
        coverage_name_message_rules(out, group, ", ");
        rest &= (message_rule_set)~group;
    }
}

static void explain_gap(struct out *out, const char *words, message_rule_set set,
                        enum message_gap gap)
{
    if (set == 0) return;

    if (words != NULL) {
        out_add(out, "; %s ", words);
        coverage_name_message_rules(out, set, ", ");
    }
    out_add(out, ", because %s", message_gaps[gap]);
}

void coverage_describe_messages(struct out *out, const struct message_coverage *messages)
{
    bool has_gaps = rules_with_gap(messages, MESSAGE_GAP_NONE) != ALL_MESSAGE_RULES;
    if (messages->checked == 0 && !has_gaps) return;

    out_add(out, "checked from messages: %s", messages->checked == 0 ? "no rule" : "");
    name_checked_rules(out, with_counts(*messages));
    for (enum message_gap gap = MESSAGE_GAP_NONE + 1; gap < MESSAGE_GAP_COUNT; gap++) {
        message_rule_set sometimes = rules_with_gap(messages, gap) & messages->checked;
        message_rule_set never = rules_with_gap(messages, gap) & (message_rule_set)~sometimes;
        explain_gap(out, "not always", sometimes, gap);
        explain_gap(out, never == ALL_MESSAGE_RULES ? NULL : "not", never, gap);
    }
}

void coverage_summarize_messages(struct out *out, const struct message_coverage *messages)
{
    struct message_coverage counted = with_counts(*messages);
    int always = 0, ever = __builtin_popcount(counted.checked);
    for (enum message_rule rule = 0; rule < MESSAGE_RULE_COUNT; rule++)
        always += counted.checked_runs[rule] > 0 && counted.gaps[rule] == MESSAGE_GAP_NONE;

    if (always == MESSAGE_RULE_COUNT) out_add(out, "all %d rules from messages", always);
    else out_add(out, "%d of %d rules from messages", always, MESSAGE_RULE_COUNT);
    if (ever > always) out_add(out, ", and %d more in some runs", ever - always);
}

static void begin_clause(struct out *out)
{
    if (out->length > 0) out_add(out, "; ");
}

static bool is_checked_from_messages(struct coverage coverage, const struct rule *rule)
{
    for (enum message_rule other = 0; other < MESSAGE_RULE_COUNT; other++)
        if (message_rules[other].kind == rule->kind && (coverage.messages.checked >> other & 1))
            return true;
    return false;
}

/* Begin a clause with the rules. Return false if there are none. */
static bool name_rules(struct out *out, struct coverage coverage, enum listing listing)
{
    bool is_first = true;
    for (const struct rule *rule = rules; rule < rules + COUNT(rules); rule++) {
        if (listing_of(coverage, rule) != listing) continue;
        if (is_checked_from_messages(coverage, rule)) continue;

        if (is_first) begin_clause(out);
        out_add(out, "%s%s", is_first ? "" : ", ", failure_name(rule->kind));
        if (rule->part != NULL) out_add(out, " (%s)", rule->part);
        is_first = false;
    }
    return !is_first;
}

static void name_missing_state(struct out *out, struct coverage coverage)
{
    bool is_inspected = program_has(coverage.program, IS_INSPECTED);
    if (name_rules(out, coverage, LACKS_MEMBERS)) {
        state_set missing = coverage_missing_for_all_rules(coverage);
        bool is_withdrawn = (missing & ~coverage_withdrawn(coverage)) == 0;
        if (is_inspected) out_add(out, ": %s ", lab_reason(coverage, missing));
        else
            out_add(out, is_withdrawn ? ": a withdrawn or ambiguous log hides "
                                      : ": the nodes must report ");
        coverage_name_members(out, missing);
    }
    if (name_rules(out, coverage, NOT_DECLARED))
        out_add(out, is_inspected ? ": not visible in this run" : ": not declared by the nodes");
    if (name_rules(out, coverage, LACKS_LATER_MEMBERS)) {
        state_set possible = is_inspected ? STATE_FOLLOWER_INDEXES : STATE_LATER_MEMBERS;
        out_add(out, ": no ");
        coverage_name_members(out, coverage_missing(coverage, possible));
        out_add(out, is_inspected ? " seen in this run" : " in the reports");
    }
}

static const char *describe(struct coverage coverage, bool names_impossible,
                            char text[COVERAGE_TEXT])
{
    struct out out = { text, COVERAGE_TEXT, 0 };
    text[0] = '\0';
    if (program_has(coverage.program, SHOWS_ALL_STATE)) return text;
    if (!program_has(coverage.program, REPORTS_EACH_CHANGE)) {
        out_add(&out, "Raft's safety rules: servers are judged only by their answers and crashes");
        return text;
    }

    for (unsigned problem = 0; problem < PROBLEM_COUNT; problem++) {
        if (!((coverage.problems & PROBLEMS_HIDING_REPORTS) >> problem & 1)) continue;
        begin_clause(&out);
        if (problem == PROBLEM_UNWATCHED)
            out_add(&out, "all rules, once Ringside has stopped watching");
        else out_add(&out, "dropped lines: a node %s", node_problem_text(problem));
    }

    if (coverage.problems >> PROBLEM_UNWATCHED & 1 && coverage.reported == 0) return text;
    if (coverage.only_elects) {
        begin_clause(&out);
        if (!coverage_has(coverage, STATE_BIT(VOTED_FOR)))
            out_add(&out, "the rules for votes: %s `voted_for`; ",
                    lab_reason(coverage, STATE_BIT(VOTED_FOR)));
        out_add(&out, "the rules for logs and restarts: part A has neither");
        return text;
    }

    name_missing_state(&out, coverage);
    if (names_impossible && name_rules(&out, coverage, NOT_SIMULATED))
        out_add(&out, ": only for simulated plans");
    if (names_impossible && name_rules(&out, coverage, IMPOSSIBLE))
        out_add(&out, ": not possible for nodes (docs/verdicts.md)");
    return text;
}

const char *coverage_describe(struct coverage coverage, char text[COVERAGE_TEXT])
{
    return describe(coverage, !program_has(coverage.program, IS_INSPECTED), text);
}

const char *coverage_describe_in_full(struct coverage coverage, char text[COVERAGE_TEXT])
{
    return describe(coverage, true, text);
}

/* ---- JSON ---- */

#define PROBLEM_KEY(name, number, text) [number] = #name,
static const char *const problem_keys[] = { NODE_PROBLEM_LIST(PROBLEM_KEY) };

#define MESSAGE_GAP_KEY(name, ...) #name,
static const char *const message_gap_keys[] = { MESSAGE_GAP_LIST(MESSAGE_GAP_KEY) };

static json_t *members_json(state_set members)
{
    json_t *names = json_array();
    for (uint32_t member = 0; member < STATE_MEMBER_COUNT; member++)
        if (members >> member & 1)
            json_array_append_new(names, json_string(state_member_names[member]));
    return names;
}

/* Each rule from messages has true, or the reason why it was not checked. */
static json_t *messages_json(const struct message_coverage *messages)
{
    json_t *object = json_object();
    for (enum message_rule rule = 0; rule < MESSAGE_RULE_COUNT; rule++) {
        const char *name = failure_name(message_rules[rule].kind);
        if (messages->checked >> rule & 1) json_object_set_new(object, name, json_true());
        else if (messages->gaps[rule] != MESSAGE_GAP_NONE)
            json_object_set_new(object, name, json_string(message_gap_keys[messages->gaps[rule]]));
    }
    return object;
}

static json_t *message_runs_json(struct message_coverage messages)
{
    json_t *object = json_pack("{sI}", "all", (json_int_t)messages.runs);
    for (enum message_rule rule = 0; rule < MESSAGE_RULE_COUNT; rule++)
        json_object_set_new(object, failure_name(message_rules[rule].kind),
                            json_integer(messages.checked_runs[rule]));
    return object;
}

/* Each rule that only some runs have checked has the reason why the others have not. */
static json_t *partial_gaps_json(const struct message_coverage *messages)
{
    json_t *object = json_object();
    for (enum message_rule rule = 0; rule < MESSAGE_RULE_COUNT; rule++)
        if ((messages->checked >> rule & 1) && messages->gaps[rule] != MESSAGE_GAP_NONE)
            json_object_set_new(object, failure_name(message_rules[rule].kind),
                                json_string(message_gap_keys[messages->gaps[rule]]));
    return object;
}

static struct message_coverage messages_from_json(const json_t *result)
{
    const json_t *object = json_object_get(result, "from_messages");
    const json_t *runs = json_object_get(result, "message_runs");
    const json_t *partial_gaps = json_object_get(result, "message_gaps");
    struct message_coverage messages = { 0 };
    messages.runs = (uint32_t)json_integer_value(json_object_get(runs, "all"));

    for (enum message_rule rule = 0; rule < MESSAGE_RULE_COUNT; rule++) {
        const char *name = failure_name(message_rules[rule].kind);
        const json_t *value = json_object_get(object, name);
        messages.checked_runs[rule] = (uint32_t)json_integer_value(json_object_get(runs, name));
        if (json_is_true(value)) {
            messages.checked |= (message_rule_set)(1u << rule);
            value = json_object_get(partial_gaps, name);
        }

        for (enum message_gap gap = 0; gap < MESSAGE_GAP_COUNT && json_is_string(value); gap++)
            if (strcmp(json_string_value(value), message_gap_keys[gap]) == 0)
                messages.gaps[rule] = gap;
    }
    return messages;
}

void coverage_to_json(struct coverage coverage, json_t *object)
{
    if (program_has(coverage.program, SHOWS_ALL_STATE)) return;

    json_t *unchecked = json_array();
    for (const struct rule *rule = rules; rule < rules + COUNT(rules); rule++) {
        state_set missing = missing_for_rule(coverage, rule);
        if (listing_of(coverage, rule) == NOT_LISTED) continue;

        json_t *needs = is_impossible(coverage, rule) ? json_null() : members_json(missing);
        json_array_append_new(unchecked,
                              json_pack("{s:s, s:s*, s:o}", "rule", failure_name(rule->kind),
                                        "part", rule->part, "needs", needs));
    }
    if (!program_has(coverage.program, REPORTS_EACH_CHANGE))
        json_object_set_new(object, "servers", json_true());
    if (coverage.is_simulated) json_object_set_new(object, "simulated", json_true());
    json_object_set_new(object, "reported", members_json(coverage.reported));
    json_object_set_new(object, "unchecked", unchecked);
    json_object_set_new(object, "from_messages", messages_json(&coverage.messages));
    struct message_coverage counted = with_counts(coverage.messages);
    if (counted.runs > 0) {
        json_object_set_new(object, "message_runs", message_runs_json(counted));
        json_object_set_new(object, "message_gaps", partial_gaps_json(&counted));
    }

    json_t *faults = json_object();
    for (unsigned gap = 0; gap < GAP_NONE; gap++)
        if (coverage.disk_gaps >> gap & 1)
            json_object_set_new(faults, disk_gap_rows[gap].key,
                                json_string(disk_gap_rows[gap].text));
    json_object_set_new(object, "unchecked_faults", faults);

    json_t *dropped = json_object();
    for (unsigned problem = 0; problem < PROBLEM_COUNT; problem++)
        if ((coverage.problems & PROBLEMS_HIDING_REPORTS) >> problem & 1)
            json_object_set_new(dropped, problem_keys[problem],
                                json_string(node_problem_text(problem)));
    json_object_set_new(object, "dropped_lines", dropped);
}

struct coverage coverage_from_json(const json_t *object)
{
    const json_t *names = json_object_get(object, "reported");
    struct coverage coverage = { .program = names != NULL ? PROGRAM_NODE : PROGRAM_OWN };
    if (json_is_true(json_object_get(object, "servers"))) coverage.program = PROGRAM_SERVER;
    coverage.is_simulated = json_is_true(json_object_get(object, "simulated"));
    coverage.messages = messages_from_json(object);

    for (size_t i = 0; i < json_array_size(names); i++) {
        const char *name = json_string_value(json_array_get(names, i));
        for (uint32_t member = 0; member < STATE_MEMBER_COUNT && name != NULL; member++)
            if (strcmp(name, state_member_names[member]) == 0) coverage.reported |= 1ull << member;
    }

    const json_t *faults = json_object_get(object, "unchecked_faults");
    for (unsigned gap = 0; gap < GAP_NONE; gap++)
        if (json_object_get(faults, disk_gap_rows[gap].key) != NULL)
            coverage.disk_gaps |= (uint8_t)(1u << gap);

    const json_t *dropped = json_object_get(object, "dropped_lines");
    for (unsigned problem = 0; problem < PROBLEM_COUNT; problem++)
        if (json_object_get(dropped, problem_keys[problem]) != NULL)
            coverage.problems |= 1u << problem;
    return coverage;
}

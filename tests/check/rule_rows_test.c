/* tests/check/rule_rows_test.c - each safety rule has all that verdicts and explanations need.
 * There is one test for each rule in FAILURE_LIST, so a new rule fails here until nothing is
 * missing. */
#include "base/results/violation.h"
#include "base/words/violation_words.h"
#include "check/coverage.h"
#include "replay/explain/causal_chain/chain_cause.h"
#include "replay/explain/causal_chain/chain_outline.h"
#include "tests/harness/group.h"

#include <string.h>

/* What a rule may lack, and why. A new rule should need no row here. */
static const struct exception {
    bool has_no_risk, has_no_mistake, needs_no_reports;
} exceptions[FAILURE_KIND_COUNT] = {
    /* These are the harm, or precede it directly. Any of many mistakes can lead there. */
    [FAILURE_STATE_MACHINE_SAFETY] = { .has_no_risk = true },
    [FAILURE_READ_FRESHNESS] = { .has_no_risk = true, .has_no_mistake = true },
    [FAILURE_LOG_MATCHING] = { .has_no_mistake = true },
    [FAILURE_LEADER_COMPLETENESS] = { .has_no_mistake = true },
    /* The clients see these. */
    [FAILURE_LINEARIZABILITY] = { .has_no_risk = true, .needs_no_reports = true },
    [FAILURE_DEFINITE_FAILURE] = { .has_no_risk = true, .needs_no_reports = true },
    /* Only the messages of a user's node break this one. */
    [FAILURE_ACKNOWLEDGMENT] = { .has_no_mistake = true, .needs_no_reports = true },
    /* These cost only time, and the events show who has caused the election. */
    [FAILURE_LEADER_STABILITY] = { .has_no_risk = true, .has_no_mistake = true },
    [FAILURE_PRE_VOTE] = { .has_no_risk = true, .has_no_mistake = true },
    /* This one judges whatever a node reports, and not its Raft. */
    [FAILURE_CONSISTENT_REPORTS] = { .has_no_risk = true,
                                     .has_no_mistake = true,
                                     .needs_no_reports = true },
};

static void check_texts(enum failure_kind kind)
{
    assert_int_equal(failure_find(failure_name(kind)), kind); /* the name is unique */
    assert_string_not_equal(failure_title(kind), "");
    assert_string_not_equal(failure_text(kind), "");

    if (chain_outline(kind).risk == NULL && !exceptions[kind].has_no_risk)
        fail_msg("the outline of %s must say what harm could follow", failure_name(kind));
}

static void check_reasons(enum failure_kind kind)
{
    bool has_reason = false, has_mistake = false;
    for (uint32_t reason = VIOLATION_NONE + 1; reason < VIOLATION_REASON_COUNT; reason++) {
        struct violation violation = { .reason = reason };
        if (violation_kind(&violation) != kind) continue;

        assert_string_not_equal(violation_words(reason), "");
        has_reason = true;

        const struct raft_rule *mistake = chain_violated_rule(&violation);
        if (mistake == NULL) continue;
        if (mistake->demand == NULL || mistake->remedy == NULL)
            fail_msg("a mistake of %s has no texts in chain_rules.c", failure_name(kind));
        has_mistake = true;
    }

    if (!has_reason) fail_msg("%s needs a row in VIOLATION_LIST", failure_name(kind));
    if (!has_mistake && !exceptions[kind].has_no_mistake)
        fail_msg("no explanation of %s would name a mistake: its `mistake` is UNKNOWN",
                 failure_name(kind));
}

/* A verdict must not vouch for a rule if a node reports nothing that the check needs. */
static void check_coverage(enum failure_kind kind)
{
    char text[COVERAGE_TEXT];
    struct coverage silent = { .program = PROGRAM_NODE, .reported = STATE_BEYOND_PAPER };
    coverage_describe_in_full(silent, text);

    bool is_listed = strstr(text, failure_name(kind)) != NULL;
    if (!is_listed && !exceptions[kind].needs_no_reports)
        fail_msg("%s needs a row in check/coverage.c, or it is missing from: %s",
                 failure_name(kind), text);
}

static void row_is_complete(void **state)
{
    enum failure_kind kind = (enum failure_kind)(uintptr_t)*state;
    check_texts(kind);
    check_reasons(kind);
    check_coverage(kind);
}

int main(void)
{
    for (enum failure_kind kind = FAILURE_NONE + 1; kind < FAILURE_KIND_COUNT; kind++)
        if (failure_is_rule(kind))
            group_add(failure_name(kind), row_is_complete, (void *)(uintptr_t)kind);
    return group_run("rule rows");
}

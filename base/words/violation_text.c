/* base/words/violation_text.c - fills in the texts of violations with their facts. */
#include "base/words/violation_text.h"

#include "base/raft/features.h"
#include "base/template.h"
#include "base/words/violation_words.h"

#include <stdio.h>

static void add_entry(struct out *out, const struct named_entry *entry, bool has_index)
{
    if (entry->is_absent) {
        out_add(out, "no index %llu", U(entry->index));
        return;
    }

    if (has_index) out_add(out, "index %llu ", U(entry->index));
    if (entry->term == 0 && entry->index != 0) out_add(out, "term unknown");
    else out_add(out, "term %llu", U(entry->term));
    if (entry->command.text[0] != '\0') out_add(out, " (%s)", entry->command.text);
}

/* Abbreviate a hash, unless the violation's two hashes would then look equal. */
static void add_hash(struct out *out, uint64_t hash, const struct violation *violation)
{
    bool look_equal = (uint32_t)violation->hash == (uint32_t)violation->other_hash;
    out_add(out, "%08llx", U(look_equal ? hash : hash & UINT32_MAX));
}

static void add_number(struct out *out, uint64_t value, struct template_name unit)
{
    if (name_is(unit, "votes")) out_add(out, "%llu vote%s", U(value), value == 1 ? "" : "s");
    else if (name_is(unit, "vote"))
        out_add(out, value != PEER_NONE ? "a vote for %llu" : "no vote", U(value));
    else if (unit.length == 0) out_add(out, "%llu", U(value));
    else {
        CHECK(name_is(unit, "set"));
        if (value != 0) out_peers(out, value);
        else out_add(out, "none");
    }
}

/* The optional members that a text has a place for. */
struct placed {
    bool configuration, detail;
};
struct filling {
    const struct violation *violation;
    struct placed *placed;
};

static uint64_t find_number(const void *context, struct template_name name)
{
    const struct violation *violation = ((const struct filling *)context)->violation;
#define MEMBER(member)                                                                             \
    {                                                                                              \
        #member, violation->member                                                                 \
    }
    const struct {
        const char *name;
        uint64_t value;
    } members[] = {
        MEMBER(line),   MEMBER(peer),       MEMBER(other), MEMBER(vote),        MEMBER(other_vote),
        MEMBER(term),   MEMBER(other_term), MEMBER(index), MEMBER(other_index), MEMBER(last_index),
        MEMBER(count),  MEMBER(needed),     MEMBER(total), MEMBER(hash),        MEMBER(other_hash),
        MEMBER(client), MEMBER(command),    MEMBER(peers),
    };
#undef MEMBER

    for (size_t i = 0; i < COUNT(members); i++)
        if (name_is(name, members[i].name)) return members[i].value;
    check_failed(__FILE__, __LINE__, "each placeholder names a member");
}

static void put_member(struct out *out, const void *context, struct template_name name,
                       struct template_name unit)
{
    const struct filling *filling = context;
    const struct violation *violation = filling->violation;
    filling->placed->configuration |= name_is(name, "configuration");
    filling->placed->detail |= name_is(name, "detail");

    bool has_index = !name_is(unit, "term");
    if (name_is(name, "headline")) out_add(out, "%s", violation->headline);
    else if (name_is(name, "detail")) out_add(out, "%s", violation->detail);
    else if (name_is(name, "entry")) add_entry(out, &violation->entry, has_index);
    else if (name_is(name, "other_entry")) add_entry(out, &violation->other_entry, has_index);
    else if (name_is(name, "configuration")) configuration_print(out, &violation->configuration);
    else if (name_is(name, "other_configuration"))
        configuration_print(out, &violation->other_configuration);
    else if (name_is(unit, "hex")) add_hash(out, find_number(filling, name), violation);
    else add_number(out, find_number(filling, name), unit);
}

static struct placed expand(struct out *out, const struct violation *violation, const char *text)
{
    struct placed placed = { 0 };
    struct filling filling = { violation, &placed };
    template_print(out, text,
                   &(struct template_values){ &filling, find_number, .put = put_member });
    return placed;
}

static void add_clock(struct out *out, const struct clock_finding *clock)
{
    if (clock->state == CLOCKS_WITHIN_BOUND)
        out_add(out, "; all clocks were within the %u%% that leases allow", LEASE_DRIFT_PERCENT);
    else if (clock->state == CLOCK_SKEWED)
        out_add(out, "; the clock of peer %u was off by %+g%%, but leases allow only %u%%",
                clock->peer, ((double)clock->rate_ppm - PPM) * 100 / PPM, LEASE_DRIFT_PERCENT);
    else if (clock->state == CLOCK_BYPASSED)
        out_add(out, "; peer %u kept its lease after it began a transfer", clock->peer);
    else if (clock->state == CLOCK_DISTURBED)
        out_add(out, "; a fault disturbed the clock of peer %u, on which leases rely", clock->peer);
    else if (clock->state == CLOCK_JUMPED)
        out_add(out, "; `timeout` made the clock of peer %u jump, which leases do not allow",
                clock->peer);
}

void violation_add_answer_time(struct out *out, const struct violation *violation)
{
    uint64_t answer_ms = violation->answer_ns / NS_PER_MS;
    if (violation->answer_ns != 0)
        out_add(out, "; the answer came at %.3fs", (double)answer_ms / 1e3);
}

static_assert(sizeof(struct violation_text) <= SPANS_BYTES, "templates do not cut it off");

const char *violation_broken_invariant(const struct violation *violation)
{
    CHECK(violation_kind(violation) == FAILURE_INTERNAL_ERROR);
    if (violation->reason == VIOLATION_CHECK_FAILED) return "one of its own checks has failed";
    return violation_words(violation->reason);
}

struct violation_text violation_describe(const struct violation *violation)
{
    struct violation_text result;
    struct out out = { result.text, sizeof(result.text), 0 };
    const char *text = violation_words(violation->reason);
    if (violation_kind(violation) == FAILURE_INTERNAL_ERROR) /* the detail includes the text */
        text = violation->peer != PEER_NONE ? "peer {peer} stopped: {detail}" : "{detail}";
    if (violation->reason == VIOLATION_STEP_FAILED && violation->stall_details[0] != '\0')
        text = "{detail}; [line?line {line}: ]{headline}"; /* a stall begins with its cause */
    struct placed placed = expand(&out, violation, text);

    if (violation->entry.holder != PEER_NONE) {
        out_add(&out, "; peer %u has ", violation->entry.holder);
        add_entry(&out, &violation->entry, true);
        out_add(&out, ", peer %u has ", violation->other_entry.holder);
        add_entry(&out, &violation->other_entry, true);
    }

    if (violation->configuration.index != 0 && !placed.configuration)
        expand(&out, violation, " ({configuration})");
    /* the detail of a lost write already has the time, before its list of faults */
    if (violation->reason != VIOLATION_ACKNOWLEDGED_WRITE_LOST)
        violation_add_answer_time(&out, violation);
    add_clock(&out, &violation->clock);

    bool has_remark = violation->detail[0] != '\0' && !placed.detail;
    if (has_remark) out_add(&out, " (%s)", violation->detail);
    return result;
}

const char *violation_banner(const struct violation *violation)
{
    enum failure_kind kind = violation_kind(violation);
    if (violation->reason == VIOLATION_PEER_DIED) return "CRASHED";
    if (kind == FAILURE_TEST_FAILED) return "TEST FAILED";
    if (failure_is_misbehavior(kind)) return "FAILED";
    return kind == FAILURE_UNMET_EXPECTATION ? "PLAN FAILED" : "UNSAFE";
}

[[noreturn]] void violation_abort(const char *file, int line, const char *condition,
                                  enum violation_reason reason)
{
    char text[256];
    snprintf(text, sizeof(text), "%s (%s)", violation_words(reason), condition);
    check_abort(&(struct failed_check){ file, line, text, .reason = reason });
}

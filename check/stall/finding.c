/* check/stall/finding.c - fills in the texts of findings with their facts. */
#include "check/stall/finding.h"

#include "base/template.h"
#include "base/words/message_text.h"
#include "check/stall/finding_words.h"

#include <string.h>

enum finding_trait {
    BLOCKS = 1 << 0,
    STOPS_PEER = 1 << 1,
    IS_CUT = 1 << 2,
    IS_IN_TRANSIT = 1 << 3,
    NO_SUBJECT = 1 << 4,
};

#define FINDING_ROW(kind, name, traits) { name, traits },
static const struct {
    const char *name;
    unsigned traits;
} rows[FINDING_NONE + 1] = { FINDING_LIST(FINDING_ROW) };

static const char *const limit_texts[] = {
    [LIMIT_ELECTION_MAX] = "the election timeout of at most",
    [LIMIT_ELECTION_MIN] = "the shortest election timeout of",
    [LIMIT_CLIENT] = "the client's timeout of",
    [LIMIT_PLAN] = "the plan's limit of",
};

const char *finding_name(enum finding_kind kind)
{
    return rows[kind].name;
}

bool finding_blocks(enum finding_kind kind)
{
    return (rows[kind].traits & BLOCKS) != 0;
}

bool finding_stops_peer(enum finding_kind kind)
{
    return (rows[kind].traits & STOPS_PEER) != 0;
}

bool finding_is_cut(enum finding_kind kind)
{
    return (rows[kind].traits & IS_CUT) != 0;
}

bool finding_is_in_transit(enum finding_kind kind)
{
    return (rows[kind].traits & IS_IN_TRANSIT) != 0;
}

bool finding_equals(const struct finding *a, const struct finding *b)
{
    bool has_same_numbers =
        a->count == b->count && a->duration_ns == b->duration_ns && a->counted == b->counted;
    bool has_same_request = a->request.prev_index == b->request.prev_index &&
                            strcmp(a->request.type, b->request.type) == 0;
    bool has_same_fault = memcmp(&a->kind_fault, &b->kind_fault, sizeof(a->kind_fault)) == 0;

    bool is_about_same = a->kind == b->kind && a->other == b->other;
    return is_about_same && has_same_numbers && has_same_request && has_same_fault;
}

void finding_add_subject(struct out *out, peer_set peers)
{
    out_add(out, peers == 0 ? "the cluster" : peer_count(peers) == 1 ? "peer " : "peers ");
    out_peers(out, peers);
}

static void add_majority(struct out *out, const char *noun, peer_set voters, peer_set counted)
{
    out_add(out, "it needs %u of the %s ", configuration_majority(voters), noun);
    out_peers(out, voters);
    out_add(out, " and has %u", peer_count(voters & counted));
}

static void add_quorum(struct out *out, const struct finding *finding)
{
    const struct configuration *configuration = &finding->configuration;
    add_majority(out, "voters", configuration->voters, finding->counted);
    if (!configuration_is_joint(configuration)) return;

    out_add(out, ", and ");
    add_majority(out, "old voters", configuration->old_voters, finding->counted);
}

static uint64_t is_singular(const void *context, struct template_name name)
{
    const struct finding *finding = context;
    CHECK(name_is(name, "one"));
    return peer_count(finding->peers) <= 1;
}

static void put_member(struct out *out, const void *context, struct template_name name,
                       struct template_name unit)
{
    const struct finding *finding = context;
    CHECK(unit.length == 0);

    if (name_is(name, "other")) out_add(out, "%u", finding->other);
    else if (name_is(name, "count")) out_add(out, "%llu", U(finding->count));
    else if (name_is(name, "duration")) out_time(out, finding->duration_ns);
    else if (name_is(name, "kinds")) message_kinds_print(out, &finding->kind_fault.kinds);
    else if (name_is(name, "kind_fault")) kind_fault_print(out, &finding->kind_fault);
    else if (name_is(name, "quorum")) add_quorum(out, finding);
    else if (name_is(name, "prev_term")) out_add(out, "%llu", U(finding->request.prev_term));
    else if (name_is(name, "prev"))
        out_add(out, "prevLogIndex %llu, prevLogTerm %llu", U(finding->request.prev_index),
                U(finding->request.prev_term));
    else if (name_is(name, "request")) {
        char request[96];
        message_event_text(&finding->request, request, sizeof(request));
        out_add(out, "%s", request);
    } else {
        CHECK(name_is(name, "limit"));
        out_add(out, "%s ", limit_texts[finding->limit.kind]);
        out_time(out, finding->limit.ns);
    }
}

void finding_add_predicate(struct out *out, const struct finding *finding, bool has_details)
{
    struct template_values values = { finding, is_singular, .put = put_member };
    const struct finding_words *words = finding_words(finding->kind);

    template_print(out, words->predicate, &values);
    if (has_details && words->details != NULL) template_print(out, words->details, &values);
}

void finding_add_clause(struct out *out, const struct finding *finding, bool has_details)
{
    if ((rows[finding->kind].traits & NO_SUBJECT) == 0) {
        finding_add_subject(out, finding->peers);
        out_add(out, " ");
    }
    finding_add_predicate(out, finding, has_details);
}

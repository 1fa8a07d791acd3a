/* check/stall/diagnosis_text.c - writes a diagnosis as one line of clauses. */
#include "check/stall/diagnosis.h"

static void begin_clause(struct out *out)
{
    if (out->length > 0) out_add(out, "; ");
}

static void add_error(struct out *out, const struct peer_error *error)
{
    bool is_change = error->outcome != CHANGE_PENDING;
    begin_clause(out);
    finding_add_subject(out, error->peers);

    if (is_change) {
        out_add(out, change_is_refused(error->outcome) ? " refused `" : " answered `");
        if (error->change.peers != 0) change_print(out, &error->change);
        else out_add(out, "change");
        out_add(out, "` with `%s`", change_outcome_words[error->outcome]);
    } else if (error->has_code) {
        out_add(out, " answered error %lld", (long long)error->code);
    } else {
        out_add(out, " told the client");
    }

    if (error->text[0] != '\0') out_add(out, ": %s", error->text);
    if (error->count > 1) out_add(out, " (%u times)", error->count);
}

/* Return the fault that stops a peer, or FINDING_NONE. */
static enum finding_kind condition_of(const struct cluster_facts *facts, uint32_t id)
{
    enum finding_kind kind = facts_fault(facts, id, id).kind;
    return finding_blocks(kind) ? kind : FINDING_NONE;
}

static bool are_alike(const struct cluster_facts *facts, uint32_t id, uint32_t other)
{
    const struct peer_facts *a = &facts->peer[id], *b = &facts->peer[other];
    if (condition_of(facts, id) != condition_of(facts, other)) return false;
    if (condition_of(facts, id) != FINDING_NONE) return true;

    return a->role == b->role && a->term == b->term && a->last_index == b->last_index &&
           a->last_term == b->last_term &&
           configuration_has_same_sets(&a->configuration, &b->configuration);
}

static void add_state(struct out *out, const struct peer_facts *peer, struct coverage coverage)
{
    out_add(out, ": %s",
            coverage_has(coverage, STATE_BIT(ROLE)) ? role_name(peer->role) : "role not reported");
    if (coverage_has(coverage, STATE_BIT(TERM))) out_add(out, ", term %llu", U(peer->term));
    if (coverage_has(coverage, STATE_BIT(LOG)))
        out_add(out, ", last entry %llu", U(peer->last_index));
    if (peer->last_term != 0) out_add(out, " of term %llu", U(peer->last_term));

    out_add(out, ", ");
    if (peer->configuration.voters != 0) configuration_print(out, &peer->configuration);
    else out_add(out, "no voters");
}

/* Describe each different state once. */
static void add_peers(struct out *out, const struct cluster_facts *facts)
{
    for (peer_set left = peers_up_to(facts->slots); left != 0;) {
        uint32_t first = (uint32_t)__builtin_ctzll(left);
        struct finding group = { .kind = condition_of(facts, first) };
        for (uint32_t id = first; id <= facts->slots; id++)
            if (are_alike(facts, first, id)) group.peers |= peer_bit(id);
        left &= ~group.peers;

        begin_clause(out);
        if (group.kind != FINDING_NONE) {
            finding_describe(out, &group);
            continue;
        }
        finding_add_subject(out, group.peers);
        add_state(out, &facts->peer[first], facts->coverage);
    }
}

void diagnosis_describe(struct out *out, const struct diagnosis *diagnosis, const char *symptom)
{
    /* a cause comes first, because small screens show only the first clause */
    if (symptom != NULL && !diagnosis->has_cause) out_add(out, "%s", symptom);
    if (diagnosis->stall.kind != STALL_NONE) begin_clause(out);
    stall_describe(&diagnosis->stall, out);
    for (uint32_t i = 0; i < diagnosis->count; i++) {
        begin_clause(out);
        finding_describe(out, &diagnosis->findings[i]);
    }

    const struct peer_error *error = &diagnosis->facts.error;
    bool is_known =
        diagnosis->question.knows_outcome && error->count == 1 && error->text[0] == '\0';
    if (error->count > 0 && !is_known) add_error(out, error);

    if (symptom != NULL && diagnosis->has_cause) out_add(out, "; %s", symptom);
    if (!diagnosis->has_obstacle) add_peers(out, &diagnosis->facts);
}

/* Return the next line of details. If there are too many, it replaces the last one. */
static struct out next_detail(struct diagnosis_text *text)
{
    if (text->detail_count < DETAILS_MAX) text->detail_count++;
    return (struct out){ text->details[text->detail_count - 1], DIAGNOSIS_LINE_SIZE, 0 };
}

void diagnosis_put_in_words(const struct diagnosis *diagnosis, struct diagnosis_text *text)
{
    struct out cause = { text->cause, sizeof(text->cause), 0 };
    uint32_t next = 0;
    text->detail_count = 0;

    if (diagnosis->stall.kind != STALL_NONE) stall_describe(&diagnosis->stall, &cause);
    else if (diagnosis->has_cause) finding_describe(&cause, &diagnosis->findings[next++]);
    else out_add(&cause, "the cause is unknown");

    for (; next < diagnosis->count; next++) {
        struct out line = next_detail(text);
        finding_describe(&line, &diagnosis->findings[next]);
    }
    if (diagnosis->facts.error.count > 0) {
        struct out line = next_detail(text);
        add_error(&line, &diagnosis->facts.error);
    }
}

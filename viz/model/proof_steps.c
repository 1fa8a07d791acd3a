/* viz/model/proof_steps.c - turns the events of a proof into sentences. */
#include "viz/model/proof_steps.h"

#include "base/text.h"
#include "base/trace_text.h"
#include "viz/model/entries.h"
#include "viz/model/proof_reasons.h"
#include "viz/model/proof_search.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

static void add_rule(struct out *out, const struct failure_kind *kind)
{
    out_add(out, "rule %s%s %s.", kind->name, kind->is_rule ? ", which requires that" : ":",
            kind->text);
}

static void explain_event(struct out *out, const struct proof *proof, uint32_t row,
                          const struct entry_texts *texts)
{
    const struct trace_event *event = &proof->row[row].event;
    uint32_t plan_line = proof->plan_line[row];
    const struct failure_kind *ignored = trace_ignored_rule(event);
    struct message_event message;
    char text[128];
    if (ignored != NULL) {
        out_add(out, "This already breaks ");
        add_rule(out, ignored);
        out_add(out, " The run continues to show the harm");
    } else if (message_event_decode(event, &message)) {
        message_event_text(&message, text, sizeof(text));
        out_add(out, "Peer %u receives a message from peer %u: %s", message.to, message.from, text);
    } else {
        if (proof->by_stale_leader[row]) out_add(out, "Peer %u, a stale leader, ", event->self);
        else if (event->self != 0) out_add(out, "Peer %u ", event->self);
        else if (trace_is_operation(event->kind))
            out_add(out, event->kind == TRACE_CALLED ? "A " : "The cluster ");
        else if (plan_line != 0) out_add(out, "Plan line %u: ", plan_line);
        else out_add(out, "Fault: ");
        feed_describe(out, event, peer_bit(event->self));
        if (event->kind == TRACE_LINKS_CHANGED && event->other != 0)
            out_add(out, " (peer %u)", event->other);
        if (event->kind == TRACE_PROPOSED) out_add(out, " in term %llu", U(event->term));
        if (event->kind == TRACE_PROPOSED &&
            entries_list_proposed(texts, event, text, sizeof(text)))
            out_add(out, ": %s", text);
    }
    out_add(out, ".");
}

static void explain_failure(struct out *out, const char *violation)
{
    const struct failure_kind *kind = failure_find(violation);
    const char *colon = strstr(violation, ": "), *text = colon != NULL ? colon + 2 : violation;
    const char *history = strstr(text, "not linearizable: ");
    /* omit the line of the plan, because it is not the cause of the violation */
    if (history != NULL) text = history;
    if (strcmp(kind->name, FAILURE_LV) == 0)
        out_add(out, "The plan fails%s %s.", text_begins_with_word(text, "line") ? " at" : ":",
                text);
    else out_add(out, "%s.", text);
    out->text[0] = (char)toupper((unsigned char)out->text[0]);
    if (strcmp(kind->name, FAILURE_LV) == 0 || strcmp(kind->name, FAILURE_CHECK) == 0) return;
    out_add(out, " This breaks ");
    add_rule(out, kind);
}

/* Return the peers that a text names, as in "peer 2" or "Leader 3". A violation has no other record
 * of its peers. */
static peer_set find_named_peers(const char *text)
{
    static const char *const words[] = { "peer ", "peers ", "leader " };
    peer_set peers = 0;
    for (size_t i = 0; i < COUNT(words); i++)
        for (const char *at = text; (at = strcasestr(at, words[i])) != NULL; at++)
            peers |= explanation_peer((uint32_t)strtoul(at + strlen(words[i]), NULL, 10));
    return peers;
}

bool proof_explain(const struct recording *recording, struct explanation *steps)
{
    struct proof proof;
    proof_of_recording(recording, &proof);
    if (proof.end == 0) return false;
    struct proof_walk walk = { recording, &proof, recording_model(recording), 0 };
    struct explanation_step step = { .index = proof.index };
    steps->count = 0;
    for (uint32_t i = 0; i < proof.count; i++) {
        step.position = proof.row[i].position;
        /* a restarted peer reports its vote as the other peer */
        step.peers = proof.row[i].event.kind == TRACE_STARTED
                         ? 0
                         : explanation_peer(proof.row[i].event.other);
        struct out out = explanation_add_step(steps, recording, step);
        explain_event(&out, &proof, i, recording_texts(recording));
        proof_add_reason(&out, &walk, i);
    }
    model_free(walk.model);
    step = (struct explanation_step){ .position = proof.end, .index = proof.index };
    struct out out = explanation_add_step(steps, recording, step);
    explain_failure(&out, recording_get_header(recording)->violation);
    for (uint32_t i = 0; i < steps->count; i++)
        steps->step[i].peers |= find_named_peers(steps->step[i].text);
    return true;
}

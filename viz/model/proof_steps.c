/* viz/model/proof_steps.c - turns the events of a proof into sentences. */
#include "viz/model/proof_steps.h"

#include "base/text.h"
#include "base/trace_text.h"
#include "viz/model/entries.h"
#include "viz/model/proof_cause.h"
#include "viz/model/proof_reasons.h"
#include "viz/model/proof_search.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

const char *proof_rule_name(const struct failure_kind *kind)
{
    static const char *const names[][2] = {
        { "ES", "Election Safety" },      { "LA", "Leader Append-Only" },
        { "LM", "Log Matching" },         { "LC", "Leader Completeness" },
        { "SM", "State Machine Safety" }, { "LZ", "linearizability" },
    };
    for (size_t i = 0; i < COUNT(names); i++)
        if (strcmp(kind->name, names[i][0]) == 0) return names[i][1];
    return kind->title;
}

/* Write "Log Matching (rule LM)" or "rule PR (sent before stored)". */
static void add_rule(struct out *out, const struct failure_kind *kind)
{
    const char *name = proof_rule_name(kind);
    if (name != kind->title) out_add(out, "%s (rule %s)", name, kind->name);
    else out_add(out, "rule %s (%s)", kind->name, name);
}

/* ---- events ---- */

/* Say which peer has just relied on something that is not on its disk. `state` is the cluster at
 * `position`. Return false if there is no such peer. */
static bool add_unstored(struct out *out, const struct recording *recording, uint64_t position,
                         const struct cluster_state *state)
{
    struct trace_event event = { 0 };
    while (event.kind != TRACE_PROMISED)
        if (position == 0 || !recording_event(recording, --position, &event)) return false;
    if (event.self > state->peers || !state->peer[event.self].page.knows_disk) return false;
    const struct status_page *page = &state->peer[event.self].page;
    if (page->disk_term < event.term)
        out_add(out, "peer %u uses term %llu in a message, but its disk has term %llu", event.self,
                U(event.term), U(page->disk_term));
    else if (event.other != PEER_NONE && page->disk_vote != event.other)
        out_add(out, "peer %u votes in term %llu, but the vote is not on its disk", event.self,
                U(event.term));
    else return false;
    return true;
}

static void explain_ignored_rule(struct out *out, const struct proof_walk *walk,
                                 const struct failure_kind *kind, bool has_cause)
{
    out_add(out, "Rule broken: ");
    bool is_described =
        strcmp(kind->name, "PR") == 0 &&
        add_unstored(out, walk->recording, walk->proof->ignored_at, &walk->model->cluster);
    out_add(out, is_described ? ". This breaks " : "here, the checker finds a violation of ");
    add_rule(out, kind);
    if (!is_described && !has_cause) out_add(out, ": %s", kind->text);
    out_add(out, ". The run goes on to show the harm.");
}

static void explain_message(struct out *out, const struct message_event *message)
{
    static const char *const rpcs[] = { "RequestVote", "AppendEntries", "InstallSnapshot" };
    char text[128];
    message_event_text(message, text, sizeof(text));
    if (message->kind > MESSAGE_SNAPSHOT_REPLY)
        out_add(out, "Peer %u receives a message", message->to);
    else
        out_add(out, "Peer %u receives %s%s", message->to,
                message_is_request(message->kind, false) ? "" : "a reply to ",
                rpcs[message->kind / 2]);
    out_add(out, " from peer %u: %s.", message->from, text);
}

static void explain_event(struct out *out, const struct proof *proof, uint32_t row,
                          const struct entry_texts *texts)
{
    const struct trace_event *event = &proof->row[row].event;
    uint32_t plan_line = proof->plan_line[row];
    if (proof->by_stale_leader[row]) out_add(out, "Peer %u, a stale leader, ", event->self);
    else if (event->self != 0) out_add(out, "Peer %u ", event->self);
    else if (trace_is_operation(event->kind))
        out_add(out, event->kind == TRACE_CALLED ? "A " : "The cluster ");
    else if (plan_line != 0) out_add(out, "Plan line %u: ", plan_line);
    else out_add(out, "Fault: ");
    feed_describe(out, event, peer_bit(event->self));
    if (event->kind == TRACE_LINKS_CHANGED && event->other != 0)
        out_add(out, " (peer %u)", event->other);
    if (event->kind == TRACE_PROPOSED) {
        uint64_t index = proof->index != 0 ? proof->index : event->last_index;
        const char *command = entries_text(texts, event->self, index, event->term);
        out_add(out, " in term %llu", U(event->term));
        if (command != NULL && event->first_index == event->last_index) out_add(out, ": ");
        else if (command != NULL) out_add(out, ". Entry %llu is ", U(index));
        if (command != NULL) explanation_quote(out, command);
    }
    out_add(out, ".");
}

/* ---- the failure ---- */

/* Write the description in a violation, without its rule and other details that are no cause. */
static void add_violation(struct out *out, const char *violation, bool defines_noop)
{
    const char *colon = strstr(violation, ": "), *text = colon != NULL ? colon + 2 : violation;
    const char *history = strstr(text, "not linearizable: ");
    if (history != NULL) text = history + strlen("not linearizable: ");
    const char *key = history != NULL ? strstr(text, ": operation ") : NULL;
    if (key != NULL) text = key + strlen(": ");
    const char *check = strstr(text, " (internal error at ");
    const char *end = check != NULL ? check : text + strlen(text);
    for (const char *at = text; at < end; at++) {
        /* a command follows its entry's term, as in "index 4 term 2 (put x 1)" */
        char command[64];
        int length = 0;
        if (sscanf(at, "term %*u (%n%63[^)])", &length, command) != 1) {
            out_add(out, "%c", *at);
            continue;
        }
        out_add(out, "%.*s", length, at);
        if (strcmp(command, "noop") != 0) explanation_quote(out, command);
        else out_add(out, defines_noop ? "a noop, an entry without a command" : "a noop");
        at = strchrnul(at, ')') - 1;
    }
}

/* Return true if the failure is wrong data or a second leader, not only a rule that prevents it. */
static bool is_harm(const struct proof *proof, const char *violation)
{
    const char *name = failure_find(violation)->name;
    return proof->ignored != NULL || strcmp(name, "SM") == 0 || strcmp(name, "LZ") == 0 ||
           strstr(violation, " both lead ") != NULL;
}

static void explain_failure(struct out *out, const struct proof *proof, const char *violation,
                            bool defines_noop)
{
    const struct failure_kind *kind = failure_find(violation);
    if (strcmp(kind->name, FAILURE_LV) == 0)
        out_add(out, "The plan fails%s ", strncmp(violation, "LV: line ", 9) == 0 ? " at" : ":");
    else if (kind->is_rule) out_add(out, is_harm(proof, violation) ? "Harm: " : "Rule broken: ");
    add_violation(out, violation, defines_noop);
    out_add(out, ".");
    out->text[0] = (char)toupper((unsigned char)out->text[0]);
    if (strcmp(kind->name, FAILURE_LV) == 0 || strcmp(kind->name, FAILURE_CHECK) == 0) return;
    out_add(out, " This breaks ");
    add_rule(out, kind);
    out_add(out, ".");
    if (proof_rule_name(kind) != kind->title && strcmp(kind->name, "LZ") != 0)
        out_add(out, " It requires that %s.", kind->text);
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

/* ---- steps ---- */

struct story {
    struct proof_walk walk;
    struct explanation *steps;
    struct mistake cause; /* the first mistake; its rule is NULL until there is one */
    uint32_t cause_step;  /* counted from 1 */
};

/* Write a mistake. The first one is the cause. */
static void explain_mistake(struct story *story, struct out *out, const struct mistake *mistake)
{
    if (story->cause.rule != NULL) {
        out_add(out, "%c%s. %s", toupper((unsigned char)mistake->action[0]), mistake->action + 1,
                mistake->rule);
        return;
    }
    story->cause = *mistake;
    story->cause_step = story->steps->count;
    story->steps->step[story->steps->count - 1].is_cause = true;
    out_add(out, "Cause: %s. %s", mistake->action, mistake->rule);
}

static void add_row(struct story *story, uint32_t row)
{
    const struct recording *recording = story->walk.recording;
    const struct proof *proof = story->walk.proof;
    const struct trace_event *event = &proof->row[row].event;
    const struct failure_kind *ignored = trace_ignored_rule(event);
    struct explanation_step step = { .position = proof->row[row].position, .index = proof->index };
    struct message_event message;
    struct mistake mistake;
    char reason[EXPLANATION_TEXT] = "";
    proof_add_reason(&(struct out){ reason, sizeof(reason), 0 }, &story->walk, row);
    /* a fault that cuts no peer off is only the background of a violation */
    if (event->kind == TRACE_LINKS_CHANGED && reason[0] == '\0' &&
        failure_find(recording_get_header(recording)->violation) != failure_find(FAILURE_LV))
        return;
    /* a restarted peer reports its vote as the other peer */
    if (event->kind != TRACE_STARTED) step.peers = explanation_peer(event->other);
    struct out out = explanation_add_step(story->steps, recording, step);
    if (proof_find_mistake(recording, proof, row, story->walk.model, &mistake)) {
        explain_mistake(story, &out, &mistake);
        return;
    }
    if (ignored != NULL)
        explain_ignored_rule(&out, &story->walk, ignored, story->cause.rule != NULL);
    else if (message_event_decode(event, &message)) explain_message(&out, &message);
    else explain_event(&out, proof, row, recording_texts(recording));
    out_add(&out, "%s", reason);
}

/* Return true if the last event of the proof commits an entry that another one has committed. */
static bool commits_again(const struct proof *proof)
{
    if (proof->count == 0 || proof->row[proof->count - 1].event.kind != TRACE_COMMITTED)
        return false;
    for (uint32_t i = 0; i + 1 < proof->count; i++)
        if (proof->row[i].event.kind == TRACE_COMMITTED &&
            proof->row[i].event.index_term == proof->row[i].event.term &&
            proof->row[i].event.index >= proof->row[proof->count - 1].event.index)
            return true;
    return false;
}

static bool mentions_noop(const struct explanation *steps)
{
    for (uint32_t i = 0; i < steps->count; i++)
        if (strstr(steps->step[i].text, "a noop") != NULL) return true;
    return false;
}

/* Add the failure, and then repeat its cause. The violation itself may be the first mistake. */
static void add_failure(struct story *story)
{
    const struct recording *recording = story->walk.recording;
    const struct proof *proof = story->walk.proof;
    const char *violation = recording_get_header(recording)->violation;
    struct mistake own = { .rule = proof_violated_rule(violation) };
    bool is_cause = story->cause.rule == NULL && own.rule != NULL;
    bool defines_noop = !mentions_noop(story->steps);
    struct explanation_step step = { .position = proof->end, .index = proof->index };
    struct out out = explanation_add_step(story->steps, recording, step);
    add_violation(&(struct out){ own.action, sizeof(own.action), 0 }, violation, defines_noop);
    if (is_cause) explain_mistake(story, &out, &own);
    else explain_failure(&out, proof, violation, defines_noop);
    if (story->cause.rule == NULL) return;
    out = explanation_add_step(story->steps, recording, step);
    out_add(&out, "In short: %s (step %u). ", story->cause.action, story->cause_step);
    if (is_cause) {
        out_add(&out, "This breaks ");
        add_rule(&out, failure_find(violation));
        out_add(&out, ".");
    } else if (strncmp(violation, "CQ", 2) == 0 && commits_again(proof))
        out_add(&out,
                "That breaks a rule, but does no harm here: the entry was already committed.");
    else out_add(&out, "%s", story->cause.rule);
}

bool proof_explain(const struct recording *recording, struct explanation *steps)
{
    struct proof proof;
    proof_of_recording(recording, &proof);
    if (proof.end == 0) return false;
    struct story story = { .walk = { recording, &proof, recording_model(recording), 0 },
                           .steps = steps };
    steps->count = 0;
    for (uint32_t i = 0; i < proof.count; i++) add_row(&story, i);
    model_free(story.walk.model);
    add_failure(&story);
    explanation_shorten(steps);
    for (uint32_t i = 0; i < steps->count; i++)
        steps->step[i].peers |= find_named_peers(steps->step[i].text);
    return true;
}

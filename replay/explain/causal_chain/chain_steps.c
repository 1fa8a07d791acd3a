/* replay/explain/causal_chain/chain_steps.c - turns the events of a causal chain into sentences. */
#include "replay/explain/causal_chain/chain_steps.h"

#include "base/text.h"
#include "base/words/trace_text.h"
#include "replay/explain/causal_chain/chain_cause.h"
#include "replay/explain/causal_chain/chain_fault.h"
#include "replay/explain/causal_chain/chain_harm.h"
#include "replay/explain/causal_chain/chain_leaders.h"
#include "replay/explain/causal_chain/chain_reasons.h"
#include "replay/explain/causal_chain/chain_search.h"
#include "replay/model/counted_vote.h"
#include "replay/model/replay.h"
#include "replay/model/summary/summary.h"

#include <stdio.h>
#include <string.h>

/* The number of steps after the summary, including the failure but not the remedy. */
enum { STORY_STEPS = 8 };

/* ---- events ---- */

/* Say which peer has just relied on something that is not on its disk. `state` is the cluster at
 * `position`. Return false if there is no such peer. */
static bool add_unstored(struct out *out, const struct recording *recording, uint64_t position,
                         const struct cluster_state *state)
{
    struct trace_event event = { 0 };
    while (event.kind != TRACE_PROMISED)
        if (position == 0 || !recording_event(recording, --position, &event)) return false;
    if (event.self > state->slots) return false;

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

static void explain_ignored_rule(struct out *out, const struct chain_walk *walk,
                                 enum failure_kind kind)
{
    out_add(out, "%s is broken: ", failure_rule_name(kind));
    if (kind != FAILURE_STORE_FIRST ||
        !add_unstored(out, walk->recording, walk->chain->ignored_at, &walk->model->cluster))
        out_add(out, "it requires that %s", failure_text(kind));
    out_add(out, ". The run goes on, so that the harm can be seen.");
}

/* Describe an election, with the fault that led to it and the terms that it has skipped. */
static void explain_election(struct out *out, struct explanation_step *step,
                             const struct chain_walk *walk, uint32_t row)
{
    const struct trace_event *win = &walk->chain->row[row].event;
    struct trace_event event, previous = { 0 }; /* the last win up to this term */
    uint64_t position = walk->chain->row[row].position, previous_at = 0;

    for (uint64_t at = recording_first(walk->recording);
         recording_event(walk->recording, at, &event); at++) {
        if (event.kind != TRACE_BECAME_LEADER || at == position) continue;
        if (event.term > win->term || event.term < previous.term) continue;
        previous = event;
        previous_at = at;
    }

    bool has_previous = row > 0 && previous.self != 0 && previous_at < position;
    if (has_previous && previous.self != win->self &&
        chain_explain_vacancy(out, walk, previous_at, position))
        step->mentions |= MENTION_FAULT;
    if (out->length > 0) step->peers |= explanation_peer(previous.self);

    explanation_event(out, win, 0);
    if (has_previous && win->term == previous.term + 2)
        out_add(out, " (term %llu had no winner)", U(win->term - 1));
    else if (has_previous && win->term > previous.term + 2)
        out_add(out, " (terms %llu-%llu had no winner)", U(previous.term + 1), U(win->term - 1));
    out_add(out, ".");
}

/* Introduce a stale leader with the peers that make it stale. */
static void put_stale_leader(struct out *out, const struct cluster_state *state, uint32_t leader)
{
    peer_set newest = 0;
    uint64_t term = 0;
    for (uint32_t id = 1; id <= state->slots; id++) {
        if (state->peer[id].page.term > term) newest = 0;
        term = MAX_OF(term, state->peer[id].page.term);
        if (state->peer[id].page.term == term) newest |= peer_bit(id);
    }

    if (summary_cut_off(state, leader) != NULL)
        out_add(out, "Peer %u won term %llu, but is now cut off. ", leader,
                U(state->peer[leader].page.term));
    summary_name_peers(out, newest);
    out_add(out, " %s already in term %llu. Peer %u, a stale leader, ",
            peer_count(newest) == 1 ? "is" : "are", U(term), leader);
}

static void explain_event(struct out *out, struct explanation *steps, const struct chain_walk *walk,
                          uint32_t row)
{
    const struct causal_chain *chain = walk->chain;
    const struct trace_event *event = &chain->row[row].event;
    if (chain->by_stale_leader[row]) put_stale_leader(out, &walk->model->cluster, event->self);
    else if (event->self != 0) out_add(out, "Peer %u ", event->self);
    else if (trace_is_operation(event->kind))
        out_add(out, event->kind == TRACE_CALLED ? "A " : "The cluster ");
    else {
        out_add(out, "Fault: ");
        steps->step[steps->newest].mentions |= MENTION_FAULT;
    }

    if (event->kind == TRACE_PROPOSED) { /* name only the entry that the failure is about */
        uint64_t index = MIN_OF(MAX_OF(chain->index, event->first_index), event->last_index);
        uint64_t more = event->last_index - event->first_index;
        explanation_proposal(out, steps, walk->recording, event->self, index, event->term);
        if (more > 0) out_add(out, ", and %llu more", U(more));
    } else
        narrate_in_full(
            out, &(struct narration){ event, VOICE_STORY, .peers = explanation_peer(event->self) });
    out_add(out, ".");
}

/* ---- steps ---- */

struct story {
    struct chain_walk walk;
    const struct violation *violation;
    struct explanation *steps;
    uint32_t count_max; /* the most steps, without the summary and the pointer to the harm */
    char harm_key;
    uint64_t cause_at;                 /* the position of the first mistake */
    struct mistake cause;              /* the first mistake; its rule is NULL until there is one */
    const struct trace_event *last;    /* the event of the last step */
    const struct raft_rule *last_rule; /* the rule that this event ignores, or NULL */
    bool has_wrong_reply;              /* a step shows a reply that must not be counted */
};

/* Adjust the weight of an event to its place in the causal chain. */
static enum weight weigh(const struct story *story, uint32_t row)
{
    const struct causal_chain *chain = story->walk.chain;
    const struct trace_event *event = &chain->row[row].event;
    const struct trace_event *next = row + 1 < chain->count ? &chain->row[row + 1].event : NULL;
    bool is_crash =
        event->kind == TRACE_DIED || (event->kind == TRACE_KILLED && !event->is_power_cut);
    bool restarts_next = next != NULL && next->kind == TRACE_STARTED && next->self == event->other;
    bool is_repeated_by_failure =
        event->kind == TRACE_COMMITTED && next == NULL && chain->index != 0;

    if ((is_crash && restarts_next) || is_repeated_by_failure) return WEIGHT_FILLER;
    if (event->kind == TRACE_RECEIVED && next == NULL) return WEIGHT_MAIN;
    if (event->kind == TRACE_BECAME_LEADER && row == 0) return WEIGHT_DETAIL;
    return trace_row(event->kind)->weight;
}

/* Write a mistake. The first one is the cause. */
static void explain_mistake(struct story *story, struct out *out, const struct mistake *mistake)
{
    bool is_cause = story->cause.rule == NULL, is_repeated = mistake->rule == story->cause.rule;
    if (is_cause) out_add(out, "Cause: %s.", mistake->action);
    else summary_add_sentence(out, mistake->action);
    out_add(out, "%s ", mistake->fields);
    if (is_repeated) out_add(out, "This is the same mistake again.");
    else out_add(out, "Raft requires that %s", mistake->rule->demand);

    story->steps->step[story->steps->newest].weight = is_cause      ? WEIGHT_CAUSE
                                                      : is_repeated ? WEIGHT_CONTEXT
                                                                    : WEIGHT_KEY;
    story->steps->step[story->steps->count - 1].is_cause = is_cause;
    if (!is_cause) return;
    story->cause = *mistake;
    story->cause_at = story->steps->step[story->steps->count - 1].position;
}

/* If an event only repeats or concludes the last step, add it to that step and return true. `rule`
 * is the rule that the event ignores, or NULL. */
static bool merge(struct story *story, const struct space_time_row *row,
                  const struct raft_rule *rule)
{
    const struct trace_event *last = story->last, *event = &row->event;
    enum failure_kind ignored = trace_ignored_rule(event);
    if (last == NULL) return false;

    struct explanation_step *step = &story->steps->step[story->steps->count - 1];
    struct out out = { step->text, sizeof(step->text), strlen(step->text) };
    bool is_repeated = trace_has(event->kind, IS_CHORUS) && event->kind == last->kind &&
                       event->term == last->term && event->other == last->other &&
                       rule == story->last_rule && event->self != last->self;
    bool is_immediate = event->time_ns <= last->time_ns + NS_PER_MS;

    if (ignored != FAILURE_NONE && story->cause.rule != NULL && is_immediate) {
        out_add(&out, " %s is broken.", failure_rule_name(ignored));
        step->weight = MAX_OF(step->weight, WEIGHT_KEY);
    } else if (is_repeated)
        out_add(&out, " Peer %u %s.", event->self,
                rule != NULL ? "makes the same mistake" : "does the same");
    else return false;

    step->peers |= explanation_peer(event->self);
    step->position = row->position;
    step->time_ns = MAX_OF(step->time_ns, event->time_ns);
    return true;
}

static void add_row(struct story *story, uint32_t row)
{
    const struct recording *recording = story->walk.recording;
    const struct causal_chain *chain = story->walk.chain;
    const struct trace_event *event = &chain->row[row].event;
    enum failure_kind ignored = trace_ignored_rule(event);
    struct explanation_step step = { .position = chain->row[row].position, .index = chain->index };
    struct message_event message;
    struct mistake mistake = { 0 };
    char reason[EXPLANATION_TEXT] = "";
    bool is_wrong = chain_add_reason(&(struct out){ reason, sizeof(reason), 0 }, &story->walk, row);

    /* a fault that cuts no peer off is only the background of a violation */
    if (event->kind == TRACE_LINKS_CHANGED && reason[0] == '\0' &&
        !failure_is_unmet(violation_kind(story->violation)))
        return;

    bool is_mistake = chain_find_mistake(recording, chain, row, story->walk.model, &mistake);
    char lost[EXPLANATION_TEXT] = "";
    bool is_lost =
        !is_mistake &&
        chain_explain_lost_elections(&(struct out){ lost, sizeof(lost), 0 }, recording, chain, row);
    if ((is_lost && lost[0] == '\0') || merge(story, &chain->row[row], mistake.rule)) return;

    /* keep the request that leads to the cause */
    bool follows_request = story->last != NULL && story->last->kind == TRACE_RECEIVED &&
                           message_event_decode(story->last, &message) &&
                           message.kind == MESSAGE_APPEND_REQUEST;
    if (is_mistake && story->cause.rule == NULL && follows_request)
        story->steps->step[story->steps->newest].weight = WEIGHT_KEY;

    story->last = event;
    story->last_rule = mistake.rule;
    step.weight = is_lost ? WEIGHT_MAIN : weigh(story, row);
    if (is_wrong && !story->has_wrong_reply) step.weight = WEIGHT_KEY;
    story->has_wrong_reply |= is_wrong;
    if (event == story->walk.loss && !is_mistake) { /* the loss must not displace its reasons */
        step.weight = WEIGHT_KEY;
        story->count_max++;
    }
    if (event->kind == TRACE_BECAME_LEADER) step.win_at = step.position;

    /* a restarted peer reports its vote as the other peer */
    if (event->kind != TRACE_STARTED) step.peers = explanation_peer(event->other);
    step.peers |= explanation_peer(event->self);

    struct out out = explanation_add_step(story->steps, recording, step);
    struct explanation_step *added = &story->steps->step[story->steps->newest];
    if (is_mistake) explain_mistake(story, &out, &mistake);
    else if (is_lost) out_add(&out, "%s", lost);
    else if (ignored != FAILURE_NONE) explain_ignored_rule(&out, &story->walk, ignored);
    else if (event->kind == TRACE_BECAME_LEADER) explain_election(&out, added, &story->walk, row);
    else if (message_event_decode(event, &message))
        chain_explain_message(&out, &story->walk, &message);
    else explain_event(&out, story->steps, &story->walk, row);
    if (is_mistake || is_lost) return;
    out_add(&out, "%s", reason);
    if (event->kind == TRACE_BECAME_LEADER) chain_add_healing(added, &story->walk, row);
}

/* Return true if the violation would only repeat the cause, in the checker's words. */
static bool repeats_cause(const struct story *story)
{
    const struct causal_chain *chain = story->walk.chain;
    enum failure_kind kind = violation_kind(story->violation);
    return story->cause.rule != NULL && story->cause_at == chain->row[chain->count - 1].position &&
           !chain_is_harm(chain, story->violation) &&
           (kind == FAILURE_ELECTION_SAFETY || kind == FAILURE_ONE_VOTE ||
            kind == FAILURE_COMMIT_QUORUM || kind == FAILURE_CONFIGURATION);
}

/* Add the failure. The violation itself may be the first mistake. */
static void add_failure(struct story *story)
{
    const struct recording *recording = story->walk.recording;
    const struct causal_chain *chain = story->walk.chain;
    struct mistake own = { .rule = chain_violated_rule(story->violation) };
    struct out action = { own.action, sizeof(own.action), 0 };

    if (repeats_cause(story)) {
        struct explanation_step *cause = &story->steps->step[story->steps->count - 1];
        out_add(&(struct out){ cause->text, sizeof(cause->text), strlen(cause->text) },
                " %s is broken.", violation_rule_name(story->violation));
        struct trace_event unsafe = { 0 };
        recording_event(recording, chain->end, &unsafe);
        cause->position = chain->end;
        cause->time_ns = MAX_OF(cause->time_ns, unsafe.time_ns);
        return;
    }

    const struct violation *violation = story->violation;
    struct explanation_step step = { .position = chain->end,
                                     .index = chain->index,
                                     .is_failure = true,
                                     .weight = WEIGHT_CAUSE,
                                     .peers = explanation_peer(violation->peer) |
                                              explanation_peer(violation->other) };
    struct out out = explanation_add_step(story->steps, recording, step);
    explanation_mention(story->steps, &violation->entry.command);
    explanation_mention(story->steps, &violation->other_entry.command);

    if (own.rule != NULL) chain_add_violation(&action, story->violation);
    else own.rule = chain_check_stop(recording, chain, &action);
    if (story->cause.rule == NULL && own.rule != NULL) explain_mistake(story, &out, &own);
    else chain_explain_failure(&out, &story->walk, story->violation);
    if (story->cause.rule == NULL)
        chain_add_risk(&out, chain, story->violation); /* else the summary has it */
}

/* Return the position at which the message arrived that led to the cause, or 0. */
static uint64_t find_trigger(const struct story *story)
{
    const struct recording *recording = story->walk.recording;
    struct trace_event cause, event;
    struct message_event reply;
    uint64_t at = story->cause_at;
    if (!recording_event(recording, at, &cause) || cause.kind == TRACE_RECEIVED) return at;
    if (cause.kind == TRACE_VOTE_COUNTED) return counted_vote_find(recording, at, &reply);

    while (at > 0 && recording_event(recording, --at, &event) && event.time_ns >= cause.time_ns)
        if (event.kind == TRACE_RECEIVED && event.self == cause.self && event.other == cause.other)
            return at;
    return 0;
}

static bool names_fault(const struct story *story)
{
    for (uint32_t i = 0; i < story->steps->count; i++)
        if ((story->steps->step[i].mentions & MENTION_FAULT) != 0) return true;
    return false;
}

/* Add the fault that made the cause possible: the one that disturbed its message, or else the last
 * one in effect, unless a step already names a fault. */
static void add_fault(struct story *story)
{
    const struct recording *recording = story->walk.recording;
    const struct causal_chain *chain = story->walk.chain;
    struct explanation_step step = { .index = chain->index };
    char text[EXPLANATION_TEXT] = "";
    struct out out = { text, sizeof(text), 0 };

    if (story->cause_at != chain->end)
        step.position = chain_explain_late(&out, recording, find_trigger(story));
    else /* the violation names the mistake, and the causal chain has the messages that led to it */
        for (uint32_t i = chain->count; i > 0 && step.position == 0; i--)
            step.position = chain_explain_late(&out, recording, chain->row[i - 1].position);
    if (step.position == 0 && !names_fault(story))
        step.position = chain_explain_open_fault(&out, recording, story->cause_at);
    if (step.position == 0) return;

    for (uint32_t i = 0; i < story->steps->count; i++) {
        if (story->steps->step[i].position != step.position) continue;
        memcpy(story->steps->step[i].text, text, sizeof(text));
        return;
    }

    explanation_trim(story->steps, story->count_max - 1);
    out = explanation_add_step(story->steps, recording, step);
    out_add(&out, "%s", text);
}

/* Add the `risk`, which may be "", and point to the recording that continues to the harm. Its
 * `name` is NULL if there is no such recording. */
static void add_outlook(struct story *story, uint32_t rival, const char *risk, const char *name)
{
    struct explanation_step step = { .position = story->walk.chain->end,
                                     .index = story->walk.chain->index,
                                     .peers = explanation_peer(rival) };
    struct out out = explanation_add_step(story->steps, story->walk.recording, step);
    out_add(&out, "%s", risk[0] != '\0' ? risk : "This recording ends at the first broken rule.");
    if (name == NULL) return;

    if (story->harm_key != '\0') out_add(&out, " To see the harm, press %c.", story->harm_key);
    else out_add(&out, " To see the harm, run \"ringside play %s\".", shell_path(name).text);
    text_make_printable(out.text);
}

/* Put the cause and the harm before all other steps, at the moment of the cause. */
static void add_summary(struct story *story, uint32_t rival)
{
    struct explanation *steps = story->steps;
    struct explanation_step summary = steps->step[explanation_find_cause(steps)];
    struct out out = { summary.text, sizeof(summary.text), 0 };
    summary.is_cause = false;
    summary.peers |= explanation_peer(rival);

    out_add(&out, "In short: %s.", story->cause.action);
    if (rival != 0) out_add(&out, " Peer %u could still win and overwrite the entry.", rival);
    else if (!chain_add_risk(&out, story->walk.chain, story->violation))
        chain_add_harm(&out, &story->walk, story->violation,
                       steps->step[steps->count - 1].position > summary.position);
    if (story->cause.rule == &raft_rules[MUST_COMMIT_OWN_TERM] &&
        violation_kind(story->violation) == FAILURE_STATE_MACHINE_SAFETY)
        explanation_remark(&out, "This is Figure 8 of the Raft paper.");
    explanation_remark(&out, "The next steps show how.");
    memmove(steps->step + 1, steps->step, steps->count++ * sizeof(summary));
    steps->step[0] = summary;
}

/* Fill `steps`, with at most `count_max` steps about the events of the causal chain and the
 * failure, and one for the loss of a committed entry. Return false if the whole story is too
 * long. */
static bool describe_chain(const struct recording *recording, const struct causal_chain *chain,
                           struct explanation *steps, uint32_t count_max, char harm_key)
{
    struct story story = { .walk = { recording, chain, recording_model(recording), 0, NULL },
                           .violation = recording_violation(recording),
                           .steps = steps,
                           .harm_key = harm_key };
    char risk[EXPLANATION_TEXT] = "", name[NAME_MAX + 1];
    bool has_harm = harm_key != HARM_OUT_OF_REACH && recording_harm_file(recording, name);
    const char *harm = has_harm ? name : NULL;
    uint32_t rival = chain_explain_rival(&(struct out){ risk, sizeof(risk), 0 }, recording, chain);
    bool has_outlook = harm != NULL || rival != 0;

    story.count_max = count_max - has_outlook;
    steps->count = 0;
    for (uint32_t i = 0; i < chain->count; i++) add_row(&story, i);

    model_free(story.walk.model);
    uint32_t loss_steps = story.count_max + has_outlook - count_max;
    explanation_trim(steps, story.count_max - !repeats_cause(&story));
    add_failure(&story);
    steps->cause = story.cause.rule;
    steps->has_summary = story.cause.rule != NULL;
    if (steps->has_summary) add_fault(&story);
    chain_add_leader_changes(steps, recording);
    if (has_outlook) add_outlook(&story, rival, risk, harm);
    if (steps->has_summary) add_summary(&story, rival);

    bool fits = steps->count <= STORY_STEPS + 1 + loss_steps;
    chain_add_remedy(steps, recording, chain, story.cause.rule);
    if (story.cause.rule == &raft_rules[MUST_COMMIT_OWN_TERM] && recording_omits_noops(recording))
        explanation_append(
            &steps->step[steps->count - 1],
            "Here, new leaders append no noop (empty entry), but that is not the bug.");
    return fits;
}

bool chain_explain(const struct recording *recording, struct explanation *steps, char harm_key)
{
    struct causal_chain chain;
    chain_of_recording(recording, &chain);
    if (chain.end == 0) return false;

    snprintf(steps->title, sizeof(steps->title), "Why the run failed");
    uint32_t count_max = STORY_STEPS; /* leader changes may need steps of their own */
    while (!describe_chain(recording, &chain, steps, count_max, harm_key) &&
           count_max > STORY_STEPS / 2 + 1)
        count_max--;
    explanation_define_terms(steps);

    struct stall_report stall = stall_report_of_verdict(recording_violation(recording));
    explanation_begin_with_stall(steps, recording, chain.end, &stall);
    return true;
}

/* ---- verdicts ---- */

/* Return true if a verdict would say the same twice. */
static bool is_said_by(const struct violation *violation, const struct raft_rule *rule)
{
    static const struct {
        enum violation_reason reason;
        const struct raft_rule *rule;
    } rows[] = {
        { VIOLATION_TOO_FEW_HOLDERS, &raft_rules[MUST_COMMIT_MAJORITY] },
        { VIOLATION_TOO_FEW_HOLDERS, &raft_rules[MUST_COUNT_ONLY_VOTERS] },
        { VIOLATION_CHANGES_BEFORE_OWN_COMMIT, &raft_rules[MUST_CHANGE_AFTER_COMMIT] },
        { VIOLATION_CHANGES_OVERLAP, &raft_rules[MUST_COMMIT_JOINT] },
        { VIOLATION_CHANGES_OVERLAP, &raft_rules[MUST_CHANGE_ONE_AT_A_TIME] },
        { VIOLATION_LEASES_OVERLAP, &raft_rules[MUST_GIVE_UP_LEASE] },
        { VIOLATION_LEASES_OVERLAP, &raft_rules[MUST_BOUND_DRIFT] },
        { VIOLATION_VOTE_REPLACED, &raft_rules[MUST_KEEP_VOTE] },
        { VIOLATION_ACCEPTS_MISMATCH, &raft_rules[MUST_CHECK_PREV_TERM] },
        { VIOLATION_ENTRIES_DIFFER, &raft_rules[MUST_COPY_IN_ORDER] },
        { VIOLATION_VOTE_NOT_SYNCED, &raft_rules[MUST_SYNC_FIRST] },
        { VIOLATION_LOG_NOT_SYNCED, &raft_rules[MUST_SYNC_FIRST] },
        { VIOLATION_APPLIED_PAST_COMMIT, &raft_rules[MUST_APPLY_COMMITTED] },
    };
    for (size_t i = 0; i < COUNT(rows); i++)
        if (rows[i].reason == violation->reason && rows[i].rule == rule) return true;
    return rule == chain_violated_rule(violation);
}

struct known_mistake chain_known_mistake(const struct recording *recording)
{
    struct known_mistake known = { 0 };
    struct causal_chain chain;
    chain_of_recording(recording, &chain);
    if (chain.end == 0) return known;

    struct mistake mistake = { 0 };
    struct model *model = recording_model(recording);
    uint32_t row = 0;
    while (row < chain.count && !chain_find_mistake(recording, &chain, row, model, &mistake)) row++;
    model_free(model);

    struct out action = { mistake.action, sizeof(mistake.action), 0 };
    if (row == chain.count) mistake.rule = chain_check_stop(recording, &chain, &action);
    if (mistake.rule == NULL || is_said_by(recording_violation(recording), mistake.rule))
        return known;

    snprintf(known.text, sizeof(known.text), "%s", mistake.action);
    return known;
}

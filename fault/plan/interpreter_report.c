/* fault/plan/interpreter_report.c - writes test points and comments for the steps of a plan, and
 * decides which failure is the result of the run. */
#include "fault/plan/interpreter_internal.h"

#include "base/words/trace_text.h"
#include "base/words/violation_text.h"
#include "fault/command_event.h"
#include "fault/syntax/selector_syntax.h"

#include <string.h>

static void add_statement(struct out *out, const struct interpreter *run, const struct step *step)
{
    char statement[512];
    step_print(step, statement, sizeof(statement));
    out_add(out, "%s", statement);
    for (uint32_t depth = 1; depth <= run->depth; depth++)
        out_add(out, "%s%llu%s", depth == 1 ? " (round " : ".", U(run->rounds[depth].number),
                depth == run->depth ? ")" : "");
}

void interpreter_name_step(const struct interpreter *run, const struct step *step, char *text,
                           size_t size)
{
    struct out out = { text, size, 0 };
    out_add(&out, "line %u: ", step->line);
    add_statement(&out, run, step);
}

void interpreter_trace_step(const struct interpreter *run, const struct step *step,
                            const char *result)
{
    struct trace_event event = { .kind = TRACE_PLAN_STEP };
    char text[256];
    if (run->backend->trace_step == NULL) return;

    if (step->command != NULL) event = command_event_encode(TRACE_PLAN_STEP, step->command, "");
    event.extra |= MIN_OF(step->line, (uint32_t)STEP_LINE_MAX);

    size_t length = step_print(step, text, sizeof(text));
    /* if there is no room for both, show only the step, not its result */
    if (result != NULL && length + strlen(": ") + strlen(result) <= TRACE_COMMAND_MAX)
        snprintf(text + length, sizeof(text) - length, ": %s", result);
    trace_event_set_command(&event, text);
    run->backend->trace_step(run->backend->state, &event);
}

/* Return cluster time in seconds, rounded down to milliseconds, as the dashboard shows it. */
static double seconds(uint64_t cluster_ns)
{
    uint64_t ms = cluster_ns / NS_PER_MS;
    return (double)ms / 1e3;
}

static void set_failed_step(struct run_result *result, const struct step *step)
{
    if (result->violation.line == 0) result->violation.line = step->line;
    if (result->end != PLAN_UNMET) return;

    result->line = step->line;
    result->step_kind = step->kind;
    step_print(step, result->statement, sizeof(result->statement));
}

static void print_stall(struct tap *tap, const struct diagnosis_text *stall)
{
    tap_yaml_text(tap, "seen", stall->cause);
    struct tap list = tap_yaml_list(tap, "details", stall->detail_count);
    for (uint32_t i = 0; i < stall->detail_count; i++) tap_yaml_item(&list, stall->details[i]);
}

/* `stall` is NULL unless a step has stalled for a known cause. */
static void report_failure(struct interpreter *run, const char *name, const char *cause,
                           const struct diagnosis_text *stall, const struct violation *violation,
                           struct failure_id id)
{
    char reason[sizeof(run->result.failure)];
    struct out out = { reason, sizeof(reason), 0 };
    out_add(&out, "%s", cause);

    struct last_words words = { 0 };
    if (run->backend->add_node_problems != NULL)
        run->backend->add_node_problems(run->backend->state, &out, &words);

    enum failure_kind kind = violation_kind(violation);
    bool halts_peers = !failure_is_found_by_plan(kind);
    bool skips_steps = run->phase == PHASE_STEPS && run->pc + 1 < run->plan->count;
    if (run_result_ignore(&run->result, run->backend->ignored, violation, id,
                          halts_peers || skips_steps)) {
        if (run->tap != NULL) tap_comment(run->tap, "ignoring %s: %s", id.text, reason);
        return;
    }

    const struct step *step = interpreter_current_step(run);
    struct run_result *result = &run->result;
    bool is_unmet = kind == FAILURE_UNMET_EXPECTATION;
    enum interpreter_end end = is_unmet ? PLAN_UNMET : PLAN_UNSAFE;
    if (end > result->end) {
        struct out failure = { result->failure, sizeof(result->failure), 0 };
        if (failure_is_found_by_plan(kind)) out_add(&failure, "%s: ", name);
        out_add(&failure, "%s", reason);

        result->end = end;
        result->id = id;
        result->violation = *violation;
        result->last_words = words;
        if (is_unmet && stall == NULL && !violation_is_crash(violation))
            violation_set_detail(&result->violation, reason);
        if (step != NULL) set_failed_step(result, step);
    } else if (!failure_is_found_by_plan(kind) && !failure_is_rule(kind)) {
        out_add(&(struct out){ result->sequel, sizeof(result->sequel), 0 }, "%s", cause);
    }

    uint64_t at_ns = run->backend->record_failure(run->backend->state, &result->violation);
    if (run->tap == NULL) return;

    tap_point(run->tap, false, "%s", name);
    tap_yaml_begin(run->tap);
    if (stall != NULL) print_stall(run->tap, stall);
    else tap_yaml_text(run->tap, "seen", reason);
    tap_yaml_seconds(run->tap, "at", seconds(at_ns));
    tap_yaml_end(run->tap);
}

void interpreter_fail(struct interpreter *run, const char *name, const char *reason)
{
    struct violation violation = { .reason = VIOLATION_RUN_FAILED };
    snprintf(violation.headline, sizeof(violation.headline), "%s", name);
    report_failure(run, name, reason, NULL, &violation, failure_id_of(&violation));
}

/* Name the exchange that repeats. */
static void explain_storm(const struct interpreter *run, struct violation *storm)
{
    if (run->backend->diagnose == NULL) return;

    struct diagnosis diagnosis;
    run->backend->diagnose(run->backend->state, (struct question){ 0 }, &diagnosis);
    if (diagnosis.facts.evidence != NULL)
        exchanges_describe(diagnosis.facts.evidence->exchanges, storm->peer, storm->other,
                           &(struct out){ storm->detail, sizeof(storm->detail), 0 });
}

/* Return true if a rule has compared one node's claim with what the others have reported. */
static bool relies_on_other_reports(enum violation_reason reason)
{
    static const enum violation_reason reasons[] = {
        VIOLATION_TOO_FEW_VOTES, VIOLATION_TOO_FEW_HOLDERS, VIOLATION_TOO_FEW_DISKS,
        VIOLATION_TOO_FEW_HEARD, VIOLATION_MATCH_WRONG,     VIOLATION_MATCH_PAST_END,
        VIOLATION_MATCH_HAS_GAP,
    };
    for (size_t i = 0; i < COUNT(reasons); i++)
        if (reasons[i] == reason) return true;
    return false;
}

/* If reports lag behind messages, a correct leader seems to act without a majority. */
static void excuse_by_late_reports(const struct interpreter *run, struct violation *violation)
{
    const struct backend *backend = run->backend;
    if (backend->evidence == NULL || !relies_on_other_reports(violation->reason)) return;

    struct expect_view view;
    backend->observe(backend->state, &view);
    const struct evidence *past = backend->evidence(backend->state);
    bool writes_reports =
        view.coverage.program == PROGRAM_NODE && coverage_has(view.coverage, STATE_BIT(TERM));
    if (!writes_reports || past == NULL || past->unreported.from == PEER_NONE) return;

    *violation =
        VIOLATION(REPORTS_LATE, .peer = past->unreported.from, .term = past->unreported.term);
}

void interpreter_fail_unsafe(struct interpreter *run, const char *name,
                             const struct violation *violation)
{
    struct violation explained = *violation;
    if (violation_kind(violation) == FAILURE_MESSAGE_STORM) explain_storm(run, &explained);
    excuse_by_late_reports(run, &explained);
    if (explained.reason != violation->reason) name = failure_name(violation_kind(&explained));

    report_failure(run, name, violation_describe(&explained).text, NULL, &explained,
                   failure_id_of(&explained));
}

static void fail_step(struct interpreter *run, const struct step *step, const char *reason,
                      const struct diagnosis_text *stall)
{
    char name[640];
    interpreter_name_step(run, step, name, sizeof(name));

    struct violation violation = VIOLATION(STEP_FAILED, .line = step->line);
    add_statement(&(struct out){ violation.headline, sizeof(violation.headline), 0 }, run, step);
    if (stall != NULL) diagnosis_keep(stall, &violation);

    report_failure(run, name, reason, stall, &violation, failure_id_of_step(step));
}

void interpreter_fail_step(struct interpreter *run, const struct step *step, const char *reason)
{
    fail_step(run, step, reason, NULL);
}

/* Return true if users' nodes have not even begun an election, and their timeout is unknown. */
static bool may_elect_slowly(const struct interpreter *run, const struct diagnosis *diagnosis)
{
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);

    bool is_known =
        program_has(view.coverage.program, OBEYS_SETTINGS) || view.coverage.election_ms != 0;
    bool has_terms = coverage_has(view.coverage, STATE_BIT(TERM));
    if (is_known || !has_terms || program_has(view.coverage.program, MEETS_COURSE_LIMITS))
        return false;

    const struct evidence *past = diagnosis->facts.evidence;
    for (uint32_t id = 1; id <= view.slots; id++) {
        bool has_asked = past != NULL && past->peer[id].pre_vote_ns != 0;
        if (peer_in(view.live, id) && (view.peer[id].term > 0 || has_asked)) return false;
    }
    return view.live != 0;
}

/* Return true if a client waits for users' nodes that elect leaders, but have never had an
 * entry. */
static bool may_only_elect(const struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    enum program_kind program = facts->coverage.program;
    bool can_declare = program_has(program, DECLARES_TRAITS);
    bool client_waits = diagnosis->question.wait.kind == LIMIT_CLIENT && !diagnosis->has_obstacle;
    if (!can_declare || !client_waits || !diagnosis->can_commit || facts->evidence == NULL)
        return false;

    const struct peer_evidence *leader = &facts->evidence->peer[diagnosis->leader];
    bool shows_entries = leader->reports_log || leader->append_ns != 0;
    return shows_entries && gauge_at(&leader->last, TIME_NEVER) == 0;
}

/* Return what the user could change in the plan or declare, or NULL. */
static const char *hint_for(const struct interpreter *run, const struct step *step,
                            const struct diagnosis *diagnosis)
{
    const struct question *question = &diagnosis->question;
    bool is_instant = step->kind == STEP_EXPECT && step->within_ns == 0 && step->for_ns == 0;
    bool needs_time = question->wait.kind == LIMIT_PLAN && !question->keeps_leader &&
                      !diagnosis->has_obstacle && diagnosis->stuck == PEER_NONE;

    if (is_instant && needs_time) return "to give the cluster time, add `within 5s`";
    if (may_elect_slowly(run, diagnosis))
        return "if elections take more than 1s, declare `election_timeout_ms`";
    if (may_only_elect(diagnosis))
        return "if the node serves no clients yet, declare `elections_only`";

    bool may_be_catching_up = run->doubtful_progress_ns > run->progress_ns;
    if (!may_be_catching_up) return NULL;
    if (coverage_has(diagnosis->facts.coverage, STATE_BIT(NEXT_INDEX)))
        return "if the cluster only needs more time, use `ringside sim`, which waits longer";
    return "to show whether a follower is still catching up, report `next_index`, or "
           "use `ringside sim`, which waits longer";
}

/* Return true if the step would have failed with any program, and on any machine. */
static bool lacks_majority(const struct interpreter *run, const struct step *step)
{
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);

    bool needs_majority = step->command != NULL || step_has(step, NEEDS_MAJORITY);
    return needs_majority && !run->conditions.has_unknown_voters && expect_lacks_majority(&view);
}

void interpreter_fail_stalled(struct interpreter *run, const struct step *step,
                              struct question question, const char *symptom)
{
    if (run->backend->diagnose == NULL) {
        interpreter_fail_step(run, step, symptom);
        return;
    }

    char livelock[MESSAGE_SIZE];
    if (run->livelock_turns > 0) {
        struct out out = { livelock, sizeof(livelock), 0 };
        interpreter_describe_livelock(run, &out);
        out_add(&out, "; %s", symptom);
        symptom = livelock;
    }

    struct diagnosis diagnosis;
    struct diagnosis_text words;
    run->backend->diagnose(run->backend->state, question, &diagnosis);
    run->result.lacks_majority = lacks_majority(run, step);
    diagnosis_put_in_words(&diagnosis, &words);

    char reason[MESSAGE_SIZE];
    struct out line = { reason, sizeof(reason), 0 };
    diagnosis_describe(&line, &diagnosis, symptom);

    const char *hint = hint_for(run, step, &diagnosis);
    if (hint != NULL) {
        out_add(&line, "; %s", hint);
        diagnosis_prepend_detail(&words, hint);
    }

    diagnosis_prepend_detail(&words, symptom);

    /* without a cause, the symptom and the states of the peers are all that the reader has */
    fail_step(run, step, reason, diagnosis.has_cause ? &words : NULL);
    run->result.blames_handicap = diagnosis.blames_handicap;

    char *cause = run->result.last_words.cause;
    if (cause[0] == '\0') snprintf(cause, LAST_CAUSE_SIZE, "%s", diagnosis.facts.error.text);
}

/* Return true if the cluster has had enough time to elect its first leader. */
static bool could_elect(const struct interpreter *run)
{
    uint64_t elapsed_ns = run->backend->cluster_now(run->backend->state) - run->cluster_start_ns;
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);

    if (view.coverage.election_ms != 0) return elapsed_ns >= view.coverage.election_ms * NS_PER_MS;
    return elapsed_ns >= MIN_OF(run->plan->settings.election_max_ns, NS_PER_S);
}

void interpreter_pass_step(struct interpreter *run, const struct step *step)
{
    char name[640];
    run->result.tolerance.expects_absence |= expects_absence(step);

    /* Without faults, a limit such as `elections < 2` is meant for a cluster that works. */
    bool is_hindered = run->result.tolerance.is_disturbed && run->conditions.is_harsh;
    uint64_t limit = MAX_OF(step->number, step_comparison(step)->number);
    bool is_mere_limit = step->kind == STEP_EXPECT && limit > 1 && !is_hindered;
    if (expects_absence(step) && !is_mere_limit && could_elect(run))
        run->expects_no_election = true;

    interpreter_trace_step(run, step, "ok");
    if (run->tap == NULL) return;
    interpreter_name_step(run, step, name, sizeof(name));
    tap_point(run->tap, true, "%s", name);
}

void interpreter_add_caveat(struct interpreter *run, enum caveat_kind kind, const struct step *step,
                            const char *reason)
{
    char name[160];
    interpreter_name_step(run, step, name, sizeof(name));
    caveat_add_formatted(&run->result.caveats, kind, NULL, "%s: %s", name, reason);
}

void interpreter_skip_step(struct interpreter *run, const struct step *step, const char *reason)
{
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    bool is_inspected = program_has(view.coverage.program, IS_INSPECTED);

    /* a correct lab may keep its state where Ringside cannot read it, and must still be graded */
    if (step->expect == EXPECT_COMPARISON && !is_inspected) {
        run->has_unknown_measure = true;
        interpreter_fail_step(run, step, reason);
        return;
    }

    /* the key is not the line, so that a range of random plans gets few warnings */
    char name[160], key[16];
    const char *words = step_expectation_words(step);
    snprintf(key, sizeof(key), "%.*s", (int)strcspn(words, " "), words);
    interpreter_name_step(run, step, name, sizeof(name));
    caveat_add_formatted(&run->result.caveats,
                         is_inspected ? CAVEAT_UNKNOWN_LAB_STEP : CAVEAT_UNKNOWN_STEP, key,
                         "not checked: %s: %s", name, reason);

    interpreter_trace_step(run, step, "unknown");
    if (run->tap != NULL) tap_skip(run->tap, name, reason);
}

/* Return the peers that still need a `restart` or a `resume`, after this one has matched no
 * peer. */
static peer_set find_left_behind(const struct interpreter *run, const struct command *command)
{
    if (!verb_has(command->verb, REPAIRS) || !verb_has(command->verb, ON_PEERS)) return 0;

    /* a number, a name or `all` says exactly which peers the author means */
    uint32_t exact_words = SELECT_BIT(ALL) | SELECT_BIT(NAMES);
    if ((command->group[0].words & ~exact_words) == 0) return 0;

    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    if (command->verb == VERB_RESTART) return view.dead;
    return peers_up_to(view.slots) & ~(view.dead | view.live | view.starting);
}

/* Say which peer is left behind, and how a plan can name it. */
static char *describe_left_behind(const struct command *command, peer_set peers)
{
    bool is_restart = command->verb == VERB_RESTART;
    uint32_t role = command->group[0].words & SELECT_BY_ROLE & SELECT_ONE_PEER;
    struct selector chosen = { .words = role != 0 ? role & -role : SELECT_BIT(RANDOM) };

    char text[MESSAGE_SIZE];
    struct out out = { text, sizeof(text), 0 };
    out_add(&out, "peer %d stays %s; write `name ", __builtin_ctzll(peers),
            is_restart ? "dead" : "paused");
    selector_print(&out, &chosen);
    out_add(&out, " as old` before the %s, and then `%s old`", is_restart ? "kill" : "pause",
            verb_rows[command->verb].word);
    return xstrdup(text);
}

void interpreter_record_effect(struct interpreter *run, const struct step *step,
                               const struct command_effect *effect, const char *outcome)
{
    if (run->effects == NULL) return;
    struct step_effect *summary = &run->effects[step - run->plan->steps];
    const struct command *command = step->command;
    summary->has_effect |= effect != NULL && command_had_effect(command, effect);
    summary->has_found_leader |=
        effect != NULL && command->verb == VERB_TIMEOUT_NOW && effect->leaders != 0;
    if (effect != NULL && command_kills_later(command)) summary->kill_pending |= effect->peers;
    if (summary->has_effect || summary->no_effect_text != NULL) return;

    summary->left_behind = find_left_behind(run, command);
    summary->no_effect_text = summary->left_behind != 0
                                  ? describe_left_behind(command, summary->left_behind)
                                  : xstrdup(outcome);
}

void interpreter_record_lack(struct interpreter *run, const struct step *step, const char *lack)
{
    if (run->effects == NULL) return;

    struct step_effect *summary = &run->effects[step - run->plan->steps];
    summary->has_effect |= lack == NULL;
    if (lack != NULL && summary->no_effect_text == NULL) summary->no_effect_text = xstrdup(lack);
}

/* Return why a step had no effect, or NULL if it had one or was not reached. */
static const char *ineffective_reason(const struct step_effect *effect, peer_set kill_pending)
{
    if (!effect->has_effect) return effect->no_effect_text;
    bool is_still_pending =
        effect->kill_pending != 0 && (effect->kill_pending & ~kill_pending) == 0;
    return is_still_pending ? "no peer was seen at that point" : NULL;
}

/* Return true if the command should make something happen. Others, such as `heal` and `rate 1`,
 * ask for a state, and lose nothing if the cluster is already in it. */
static bool should_act(const struct command *command, const struct step_effect *effect)
{
    if (command == NULL) return true; /* an `await` */

    enum verb verb = command->verb;
    if (effect->left_behind != 0 || (verb == VERB_CAS && !command->is_nowait)) return true;
    if (verb == VERB_SKEW) return command->rate_ppm != PPM;
    if (verb == VERB_SNAPSHOT || verb == VERB_HEARTBEAT) return true;

    /* a plan may ask a certain peer in order to test that it refuses */
    bool is_unawaited = verb == VERB_PROPOSE || (verb_is_operation(verb) && command->is_nowait);
    if (is_unawaited) return command->group[0].peers == 0;
    if (verb_is_change(verb)) return command->groups <= 1;
    return command_is_fault(command) && !effect->has_found_leader;
}

/* Add the step, which is number `count` of those without an effect. */
static void add_idle_line(struct run_result *result, size_t count, const struct step *step,
                          bool is_warning, const char *reason)
{
    result->idle_count = MIN_OF(count, (size_t)IDLE_LINES_MAX);
    struct idle_line *idle = &result->idle_lines[result->idle_count - 1];
    struct out out = { idle->text, sizeof(idle->text), 0 };
    idle->is_warning |= is_warning;
    idle->line = count <= IDLE_LINES_MAX ? step->line : 0;

    char statement[160];
    step_print(step, statement, sizeof(statement));
    if (idle->line != 0) out_add(&out, "line %u: %s: %s", step->line, statement, reason);
    else out_add(&out, "and %zu more", count - IDLE_LINES_MAX + 1);
}

/* Return why a command that has been executed has had no effect after all, or NULL. The result may
 * be in `text`. */
static const char *find_late_lack(const struct interpreter *run, const struct step *step,
                                  const struct expect_view *view, struct out *text)
{
    const struct command *command = step->command;
    if (command == NULL) return NULL;
    if (kind_watch_explain(&run->kinds, step, view, text)) return text->text;

    bool has_run = run->effects[step - run->plan->steps].has_effect;
    bool arms_crashes = has_run && command->verb == VERB_CRASH_POINTS && command->is_on;
    if (arms_crashes && view->counts.crashes == 0)
        return command->key != NULL
                   ? "no node has reached this point"
                   : "no node was seen between two operations on files in its directory";
    return request_watch_lack(&run->requests, step);
}

/* Return true if a count of messages has passed only because a node never sends such a type. */
static bool counts_unknown_type(const struct step *step, const struct expect_view *view)
{
    const struct kinds_list *kinds = &step_comparison(step)->kinds;
    for (uint32_t i = 0; i < kinds->count; i++) {
        struct kinds_list single = { 1, { kinds->at[i] } };
        if (kinds->at[i].rpcs == 0 && !tallies_have_seen(view, &single)) return true;
    }
    return false;
}

/* Warn of the lines that probably do not say what their author means. */
static void list_doubtful(struct interpreter *run, const struct expect_view *view)
{
    if (run->plan->has_optional_faults) return;

    for (const struct step *step = run->plan->steps; step < run->plan->steps + run->plan->count;
         step++) {
        if (step->doubt != NULL)
            caveat_add_formatted(&run->result.caveats, CAVEAT_DOUBTFUL_LINE, NULL, "line %u: %s",
                                 step->line, step->doubt);
        if (run->result.end != PLAN_DONE || !counts_unknown_type(step, view)) continue;

        char seen[CAVEAT_TEXT_SIZE];
        tallies_list_seen(&(struct out){ seen, sizeof(seen), 0 }, view, true);
        caveat_add_formatted(&run->result.caveats, CAVEAT_DOUBTFUL_LINE, NULL,
                             "line %u counts a type that has never occurred; %s", step->line, seen);
    }
}

void interpreter_list_ineffective(struct interpreter *run)
{
    if (run->effects == NULL) return;

    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    kind_watch_update(&run->kinds, &view);
    list_doubtful(run, &view);

    for (size_t i = 0, count = 0; i < run->plan->count; i++) {
        const struct step *step = &run->plan->steps[i];
        char text[MESSAGE_SIZE];
        const char *reason = ineffective_reason(&run->effects[i], view.kill_pending);
        if (reason == NULL)
            reason = find_late_lack(run, step, &view, &(struct out){ text, sizeof(text), 0 });
        if (reason == NULL) continue;

        bool is_warning =
            !run->plan->has_optional_faults && should_act(step->command, &run->effects[i]);
        add_idle_line(&run->result, ++count, step, is_warning, reason);
    }

    /* other seeds of a random plan begin with other points */
    if (view.counts.lacks_crashes && run->result.end == PLAN_DONE &&
        !run->plan->has_optional_faults)
        caveat_add_formatted(&run->result.caveats, CAVEAT_NO_EFFECT, "crash-points",
                             "crash-points has skipped new points, because a run has only %d "
                             "crashes; split the plan",
                             CRASHES_MAX);

    /* a run that has failed may have ended before an effect */
    for (size_t i = 0; i < run->result.idle_count && run->result.end == PLAN_DONE; i++) {
        const struct idle_line *idle = &run->result.idle_lines[i];
        char line[16];
        snprintf(line, sizeof(line), "%u", idle->line);
        if (idle->is_warning)
            caveat_add_formatted(&run->result.caveats, CAVEAT_NO_EFFECT, line, "no effect: %s",
                                 idle->text);
        else caveat_add(&run->result.caveats, CAVEAT_NEEDLESS_LINE, NULL, idle->text);
    }
}

void interpreter_comment_step(struct interpreter *run, const struct step *step, const char *outcome)
{
    char name[640], statement[512];
    if (run->tap == NULL) return;
    interpreter_name_step(run, step, name, sizeof(name));
    step_print(step, statement, sizeof(statement));
    double now_s = seconds(run->backend->cluster_now(run->backend->state));
    if (strcmp(outcome, statement) == 0) tap_comment(run->tap, "%8.3f %s", now_s, name);
    else tap_comment(run->tap, "%8.3f %s: %s", now_s, name, outcome);
}

void interpreter_answer_text(const struct command *command, const struct answer *answer, char *text,
                             size_t size)
{
    const char *word = answer->status == HISTORY_FAIL ? "fail" : "unknown";
    if (answer->status != HISTORY_OK) snprintf(text, size, "%s: %s", word, answer->reason);
    else if (command->verb == VERB_GET && answer->found)
        snprintf(text, size, "value: %.200s", answer->output);
    else if (command->verb == VERB_GET) snprintf(text, size, "absent");
    else if (command->verb == VERB_DEL)
        snprintf(text, size, "ok, it %s", answer->found ? "existed" : "did not exist");
    else if (command->verb == VERB_CAS)
        snprintf(text, size, "ok, %s", answer->found ? "replaced" : "not replaced");
    else snprintf(text, size, "ok");
}

void interpreter_add_leader(struct interpreter *run, char *text, size_t size)
{
    struct step step = { .kind = STEP_WAIT, .expect = EXPECT_LEADER, .number = 1 };
    struct out out = { text, size, strlen(text) };
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    state_set missing = coverage_missing(view.coverage, coverage_leader_members(view.coverage));
    if (missing != 0) {
        out_add(&out, "; ");
        coverage_explain_missing(&out, view.coverage, missing);
        return;
    }

    while (step.number <= view.slots &&
           expect_evaluate(&view, &step, &view.counts, NULL, 0) != TRUTH_MET)
        step.number++;
    if (step.number <= view.slots) out_add(&out, "; the leader is peer %llu", U(step.number));
    else out_add(&out, "; no leader has a majority yet (add `wait leader` before this line)");
}

void interpreter_keep_answer(struct run_result *result, const struct step *step, const char *answer)
{
    static const char more[] = "-v shows more answers";
    char question[256];
    step_print(step, question, sizeof(question));

    bool is_full = result->answers[result->answers_length] != '\0';
    if (is_full) return;

    struct out out = { result->answers, sizeof(result->answers), result->answers_length };
    out_add(&out, "line %u: %s: %s\n", step->line, question, answer);
    if (out.length + sizeof(more) <= out.size) result->answers_length = out.length;
    else memcpy(result->answers + result->answers_length, more, sizeof(more));
}

static void comment_event(struct interpreter *run, const char *label,
                          const struct trace_event *event)
{
    char text[256];
    trace_event_text(event, text, sizeof(text));
    tap_comment(run->tap, "%s: at %.6f peer %u %s", label, (double)event->time_ns / 1e9,
                event->self, text);
}

void interpreter_report_violation(struct interpreter *run, const struct violation *violation)
{
    char name[64];
    enum failure_kind kind = violation_kind(violation);
    snprintf(name, sizeof(name), "%s: %s", failure_name(kind), failure_title(kind));
    interpreter_fail_unsafe(run, name, violation);

    if (run->tap != NULL && violation->second.self != 0) {
        comment_event(run, "first", &violation->first);
        comment_event(run, "second", &violation->second);
    }
}

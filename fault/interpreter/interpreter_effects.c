/* fault/interpreter/interpreter_effects.c - finds the lines of a plan that have not done what they
 * say. One run cannot judge that, because a fault may hit only in some seeds. So each such line
 * becomes a caveat, and ctl/runner/summary.c fails the test if all of its runs have it.
 *
 * A line has an effect in these cases:
 * - `kill`, `pause`, `cut`, `partition`, ...: it changes a peer or a link; a pause or a cut that
 *   is undone at the same instant must have met a message
 * - `drop 1%`, `delay`, `dup`, ...: a message is sent on one of its links, even if chance spares
 *   it
 * - `slow-disk`, `fail-disk`, a crash point: a peer writes, or reaches the point
 * - `every` with a fault: the plan lasts until its `until`, or else until its second time
 * - `load`: a later line gives it time
 * - `at`: the `wait` lines before it end earlier
 * - `await`, `name`: the event occurs in time, or a peer matches
 * - `snapshot`, `transfer`, a change with `nowait`: the nodes report its result, unless they
 *   report no such state
 * - `timeout`, `heartbeat` on a node: a voter stands for election, or the leader sends a message
 * - `cas` without `expect`: it replaces the value
 *
 * If --ignore ends a run, the later lines are excused. */
#include "fault/interpreter/interpreter_internal.h"

#include "fault/expect/misspelling.h"
#include "fault/syntax/selector_syntax.h"

#include <string.h>

/* ---- while the plan runs ---- */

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
    uint32_t word = role != 0 ? role & -role : SELECT_BIT(RANDOM);
    struct selector chosen = { .words = word & SELECT_ANY_WORD };

    char text[MESSAGE_SIZE];
    struct out out = { text, sizeof(text), 0 };
    out_add(&out, "peer %d stays %s; write `name ", __builtin_ctzll(peers),
            is_restart ? "dead" : "paused");
    selector_print(&out, &chosen);
    out_add(&out, " as old` before the %s, and then `%s old`", is_restart ? "kill" : "pause",
            verb_rows[command->verb].word);
    return xstrdup(text);
}

bool interpreter_knows_roles(const struct interpreter *run, const struct expect_view *view)
{
    if (coverage_has(view->coverage, coverage_leader_members(view->coverage))) return true;

    /* a plan whose faults may miss must still fail if no election ever succeeds */
    const struct evidence *evidence = run->backend->evidence(run->backend->state);
    return run->plan->has_optional_faults ? evidence->has_seen_role : evidence->has_seen_leader;
}

/* Return what to write if the selector has found no peer only because an election is still due. */
static const char *hint_for_leader(const struct interpreter *run, const struct step *step)
{
    uint32_t words = step->chosen.words;
    for (uint32_t i = 0; step->command != NULL && i < step->command->groups; i++)
        words |= step->command->group[i].words;
    if (!(words & SELECT_BIT(LEADER))) return "";

    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    if (!coverage_has(view.coverage, STATE_BIT(ROLE))) return "; write a `put` before this line";

    bool lacks_leader = expect_view_leader(&view, view.live) == PEER_NONE;
    return lacks_leader ? "; write `wait leader` before this line" : "";
}

static char *describe_lack(const struct interpreter *run, const struct step *step, const char *lack)
{
    char text[MESSAGE_SIZE];
    snprintf(text, sizeof(text), "%s%s", lack, hint_for_leader(run, step));
    return xstrdup(text);
}

static bool has_acted(const struct interpreter *run, const struct command *command,
                      const struct command_effect *effect)
{
    if (command_had_effect(command, effect) || effect->isolates) return true;
    if (command->verb != VERB_PROPOSE || effect->peers == 0) return false;

    /* a proposal needs a leader, which any of these peers may be if they report no roles */
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    return !coverage_has(view.coverage, STATE_BIT(ROLE));
}

static bool is_cut_already(const struct command *command, const struct command_effect *effect)
{
    bool names_links = effect->senders != 0 && effect->receivers != 0 &&
                       peer_count(effect->senders | effect->receivers) > !effect->is_any_end;
    return verb_cuts_links(command->verb) && names_links && effect->cut > 0;
}

void interpreter_record_effect(struct interpreter *run, const struct step *step,
                               const struct command_effect *effect, const char *outcome)
{
    if (run->effects == NULL) return;
    struct step_effect *summary = &run->effects[step - run->plan->steps];
    const struct command *command = step->command;
    summary->has_effect |= effect != NULL && has_acted(run, command, effect);
    bool may_have_won =
        command->verb == VERB_TIMEOUT_NOW && command->group[0].words != SELECT_BIT(LEADER);
    summary->has_found_leader |= may_have_won && effect != NULL && effect->leaders != 0;
    if (effect != NULL && command_kills_later(command)) summary->kill_pending |= effect->peers;
    if (summary->has_effect || summary->no_effect_text != NULL) return;

    bool was_refused = command->verb == VERB_PROPOSE && effect != NULL && effect->peers != 0;
    if (was_refused) outcome = "none of these peers leads";
    if (effect != NULL && is_cut_already(command, effect))
        outcome = "earlier lines have cut these links; write `heal` before this line";

    summary->left_behind = find_left_behind(run, command);
    summary->no_effect_text = summary->left_behind != 0
                                  ? describe_left_behind(command, summary->left_behind)
                                  : describe_lack(run, step, outcome);
}

void interpreter_record_lack(struct interpreter *run, const struct step *step, const char *lack)
{
    if (run->effects == NULL) return;

    struct step_effect *summary = &run->effects[step - run->plan->steps];
    summary->has_effect |= lack == NULL;
    if (lack != NULL && summary->no_effect_text == NULL)
        summary->no_effect_text = describe_lack(run, step, lack);
}

void interpreter_record_time(struct interpreter *run, const struct step *step)
{
    if (run->instants.is_active) {
        struct expect_view view;
        run->backend->observe(run->backend->state, &view);
        instant_watch_end_step(&run->instants, step, &view,
                               (struct plan_moment){ run->now_ns, run->step_start_ns });
    }

    uint64_t *waited_ns = &run->rounds[run->depth].waited_ns;
    if (step->kind == STEP_WAIT) *waited_ns += step->time_ns;
    if (step->kind == STEP_EXPECT) *waited_ns += step->for_ns;
    if (step->kind != STEP_AT) return;

    bool has_passed = step->time_ns < *waited_ns;
    interpreter_record_lack(
        run, step,
        has_passed ? "the lines before it wait for longer; write a later time, or `wait`" : NULL);
    *waited_ns = MAX_OF(*waited_ns, step->time_ns);
}

void interpreter_record_repetitions(struct interpreter *run, const struct background *background)
{
    /* a repeated request or repair is only a way to try again */
    const struct step *step = background->step;
    if (run->effects == NULL || !command_is_fault(step->command)) return;

    bool has_end = background->until_ns != TIME_NEVER;
    bool is_cut_off =
        has_end ? background->next_ns < background->until_ns && run->now_ns < background->until_ns
                : background->runs < 2;

    struct step_effect *effect = &run->effects[step - run->plan->steps];
    effect->is_cut_off |= is_cut_off;
    effect->has_repeated |= !is_cut_off;
}

/* ---- at its end ---- */

/* Return true if the command should make something happen. Others, such as `heal` and `rate 1`,
 * ask for a state, and lose nothing if the cluster is already in it. */
static bool should_act(const struct command *command, const struct step_effect *effect)
{
    if (command == NULL) return true; /* an `at`, an `await` or a `name` */

    enum verb verb = command->verb;
    if (effect->left_behind != 0 || (verb == VERB_CAS && !command->is_nowait)) return true;
    if (verb == VERB_HOLD) return command->is_on;
    if (command_targets_message(command)) return true;
    if (verb == VERB_LOAD) return command->load.ops != 0 && effect->has_effect;
    if (verb == VERB_SKEW) return command->rate_ppm != PPM;
    if (verb == VERB_SNAPSHOT || verb == VERB_HEARTBEAT) return true;

    /* a plan may ask a certain peer in order to test that it refuses */
    bool is_unawaited = verb == VERB_PROPOSE || (verb_is_operation(verb) && command->is_nowait);
    if (is_unawaited) return command->group[0].peers == 0;
    if (verb_is_operation(verb)) return true; /* `every` could never send it */
    if (verb_is_change(verb)) return command->groups <= 1;
    return command_is_fault(command) && !effect->has_found_leader;
}

static bool precedes_expectation(const struct plan *plan, const struct step *step)
{
    for (step++; step < plan->steps + plan->count; step++)
        if (step->kind == STEP_EXPECT || step->kind == STEP_WAIT) return true;
    return false;
}

/* Return why no peer can have noticed the step's fault, or NULL. The result may be in `text`. */
static const char *find_brevity(const struct interpreter *run, const struct step *step,
                                struct out *text)
{
    const struct step *repair;
    if (!instant_watch_is_brief(&run->instants, step, &repair)) return NULL;
    if (repair == step + 1) return "the next line undoes it at once; put a `wait` between them";

    if (repair != NULL) {
        out_add(text, "line %u undoes it at the same instant; put a `wait` between them",
                repair->line);
        return text->text;
    }

    /* a fault that nothing undoes is a state that an expectation can see */
    bool has_ended = run->pc == run->plan->count && !run->is_left_running;
    if (!has_ended || precedes_expectation(run->plan, step)) return NULL;
    return "the plan ends at once; add a `wait` or an expectation after this line";
}

/* Return why a command that has been executed has had no effect after all, or NULL. The result may
 * be in `text`. */
static const char *find_late_lack(const struct interpreter *run, const struct step *step,
                                  const struct expect_view *view, struct out *text)
{
    const struct step_effect *effect = &run->effects[step - run->plan->steps];
    const struct command *command = step->command;
    if (command == NULL || !effect->has_effect) return request_watch_lack(&run->requests, step);

    bool is_pending =
        effect->kill_pending != 0 && (effect->kill_pending & ~view->kill_pending) == 0;
    if (is_pending) return "no peer was seen at that point, which may need a later `put`";

    if (command->is_unsent && run->backend->awaits_message(run->backend->state, command->sequence))
        return "no message with this number is sent on this link afterwards";

    if (effect->is_cut_off && !effect->has_repeated)
        return step->until_ns != TIME_NEVER
                   ? "the plan ends before the time after `until`; add a `wait` or an `at`"
                   : "the plan ends before its second time; add a `wait` or an `at`";

    if (command->verb == VERB_HOLD && command->is_on && !effect->has_caught) {
        out_add(text, "it has caught no message; in the whole run, ");
        tallies_list_seen(text, view, command->choice.kinds.at[0].type[0] != '\0');
        return text->text;
    }

    const char *brevity = find_brevity(run, step, text);
    if (brevity != NULL) return brevity;
    if (kind_watch_explain(&run->kinds, step, view, text)) return text->text;

    bool arms_crashes = command->verb == VERB_CRASH_POINTS && command->is_on;
    if (arms_crashes && view->counts.crashes == 0)
        return command->key != NULL
                   ? "no node has reached this point"
                   : "no node was seen between two operations on files in its directory";
    return request_watch_lack(&run->requests, step);
}

/* Return why a step has had no effect, or NULL if it has had one or was not reached. The result may
 * be in `text`. */
static const char *find_lack(const struct interpreter *run, const struct step *step,
                             const struct expect_view *view, struct out *text)
{
    const struct step_effect *effect = &run->effects[step - run->plan->steps];
    if (!effect->has_effect && effect->no_effect_text != NULL) return effect->no_effect_text;

    /* if the cluster goes on, any other line may still have its effect */
    if (run->is_left_running) return find_brevity(run, step, text);

    /* a failure that --ignore names may have ended the run before the effect was due */
    const struct ignore_list *ignored = run->backend->ignored;
    bool is_cut_short = ignored != NULL && ignore_list_total(ignored).ended_early > 0;
    return is_cut_short ? NULL : find_late_lack(run, step, view, text);
}

/* Each line needs a caveat of its own, so that another seed can make up for it. */
enum { FOLLOWED_LINES_MAX = CAVEATS_MAX * 3 / 4 };

static void add_idle_caveat(struct run_result *result, const struct idle_line *idle)
{
    char line[16];
    snprintf(line, sizeof(line), "%u", idle->line);

    if (idle->is_needed)
        caveat_add_formatted(&result->caveats, CAVEAT_NO_EFFECT, line, "no effect: %s", idle->text);
    else caveat_add(&result->caveats, CAVEAT_NEEDLESS_LINE, NULL, idle->text);
}

/* List the lines without an effect that should have had one, or else the others. Return how many
 * there are. */
static size_t list_idle_lines(struct interpreter *run, const struct expect_view *view,
                              bool are_needed)
{
    struct run_result *result = &run->result;
    size_t count = 0;

    /* a plan is not to blame if it could not find its peers; the run then has no verdict */
    bool lacks_roles = run->step_by_role != NULL && !interpreter_knows_roles(run, view);
    bool may_miss = run->plan->has_optional_faults || lacks_roles;

    for (size_t i = 0; i < run->plan->count; i++) {
        const struct step *step = &run->plan->steps[i];
        char text[MESSAGE_SIZE];
        const char *lack = find_lack(run, step, view, &(struct out){ text, sizeof(text), 0 });
        if (lack == NULL) continue;

        bool is_excused = may_miss || step->is_optional;
        bool is_needed = !is_excused && should_act(step->command, &run->effects[i]);
        count += is_needed == are_needed;
        if (is_needed != are_needed) continue;

        char statement[160];
        step_print(step, statement, sizeof(statement));
        struct idle_line idle = { .line = step->line, .is_needed = is_needed };
        out_add(&(struct out){ idle.text, sizeof(idle.text), 0 }, "line %u: %s: %s", step->line,
                statement, lack);

        if (result->end == PLAN_DONE && count <= FOLLOWED_LINES_MAX) add_idle_caveat(result, &idle);

        /* a random plan has many idle lines, but the one that a user has added matters most */
        if (may_miss && step->kind == STEP_ALSO && result->idle_count == IDLE_LINES_MAX)
            result->idle_count--;
        if (result->idle_count < IDLE_LINES_MAX) result->idle_lines[result->idle_count++] = idle;
    }
    return count;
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

/* Record that a line probably does not say what its author means. */
static void note_doubt(struct interpreter *run, const struct step *step,
                       const struct expect_view *view)
{
    struct caveat_list *caveats = &run->result.caveats;
    char line[16];
    snprintf(line, sizeof(line), "%u", step->line);

    if (step->doubt != NULL && !run->plan->has_optional_faults)
        caveat_add_formatted(caveats, CAVEAT_DOUBTFUL_LINE, line, "line %u: %s", step->line,
                             step->doubt);

    bool has_run = (size_t)(step - run->plan->steps) < run->pc;
    if (!has_run || run->result.end != PLAN_DONE || !counts_unknown_type(step, view)) return;

    char seen[CAVEAT_TEXT_SIZE];
    tallies_list_seen(&(struct out){ seen, sizeof(seen), 0 }, view, true);
    caveat_add_formatted(caveats, CAVEAT_UNKNOWN_TYPE, line,
                         "line %u counts a type of message that has never occurred; %s", step->line,
                         seen);
}

/* Record that a line names a type of message that is probably a slip. `faults optional` does not
 * excuse that, because such a line can never have its effect. */
static void note_misspelling(struct interpreter *run, const struct step *step,
                             const struct expect_view *view)
{
    const struct command *command = step->command;
    struct kinds_list lists[4] = { step_comparison(step)->kinds };
    if (command != NULL) {
        lists[1] = command->choice.kinds;
        lists[2] = rule_kinds(&command->rule, false);
        lists[3] = rule_kinds(&command->rule, true);
    }

    for (size_t i = 0; i < COUNT(lists); i++) {
        struct misspelling slip = misspelling_find(&lists[i], view);
        if (slip.typed == NULL) continue;

        char line[16], typed[MESSAGE_TYPE_SIZE];
        snprintf(line, sizeof(line), "%u", step->line);
        message_kinds_print(&(struct out){ typed, sizeof(typed), 0 }, slip.typed);
        caveat_add_formatted(&run->result.caveats, CAVEAT_MISSPELLED_KIND, line,
                             "line %u: no node has sent '%s'; did you mean '%s'?", step->line,
                             typed, slip.meant);
        return;
    }
}

/* Record that a fault could not hit, so that no later step blames the program for that. */
static void note_hidden_kind(struct interpreter *run, const struct step *step,
                             const struct expect_view *view)
{
    bool is_needed = !run->plan->has_optional_faults && run->result.end != PLAN_UNSAFE;
    if (!is_needed || !kind_watch_is_hidden(&run->kinds, step, view)) return;

    char line[16], seen[CAVEAT_TEXT_SIZE];
    snprintf(line, sizeof(line), "%u", step->line);
    tallies_list_seen(&(struct out){ seen, sizeof(seen), 0 }, view, false);
    caveat_add_formatted(&run->result.caveats, CAVEAT_HIDDEN_KIND, line,
                         "line %u names a kind that Ringside cannot recognize; %s", step->line,
                         seen);
}

void interpreter_list_ineffective(struct interpreter *run)
{
    if (run->effects == NULL) return;

    struct expect_view view;
    run->backend->observe(run->backend->state, &view);
    kind_watch_update(&run->kinds, &view);
    interpreter_collect_catches(run);

    for (size_t i = 0; i < run->plan->count; i++) {
        note_misspelling(run, &run->plan->steps[i], &view);
        note_doubt(run, &run->plan->steps[i], &view);
        note_hidden_kind(run, &run->plan->steps[i], &view);
    }
    size_t needed_count = list_idle_lines(run, &view, true);
    list_idle_lines(run, &view, false);

    /* a run that has failed may have ended before an effect */
    if (run->result.end != PLAN_DONE) return;
    if (needed_count > FOLLOWED_LINES_MAX)
        caveat_add_formatted(&run->result.caveats, CAVEAT_MANY_IDLE_LINES, NULL,
                             "%zu lines had no effect in one run, and only %d are followed",
                             needed_count, FOLLOWED_LINES_MAX);

    /* other seeds of a random plan begin with other points */
    if (view.counts.lacks_crashes && !run->plan->has_optional_faults)
        caveat_add_formatted(&run->result.caveats, CAVEAT_NO_EFFECT, "crash-points",
                             "crash-points has skipped new points, because a run has only %d "
                             "crashes; split the plan",
                             CRASHES_MAX);
}

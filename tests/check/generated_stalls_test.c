/* tests/check/generated_stalls_test.c - generates plans that stall, and finds out by experiment
 * which of their faults and settings matter. The cause that the diagnosis gives must name one of
 * these, and no harmless one. All its findings must agree with the simulator's state.
 * With the arguments FIRST_SEED STALLS STALLS_OF_NODES, it also prints each wrong diagnosis. */
#include "tests/harness/group.h"
#include "tests/harness/run_text.h"
#include "tests/harness/sizes.h"
#include "tests/harness/stall_plan.h"

#include "cluster/sim/world.h"

#include <string.h>

enum { PERCENT_MIN = 95, SMALL_SAMPLE_PERCENT_MIN = 88 }; /* of right diagnoses */
enum { WORDS_MAX = 28, PLAN_SIZE = 2048 };

/* ---- is it true? ---- */

struct run {
    bool has_stalled;
    struct diagnosis diagnosis;
    struct diagnosis_text text;
    const char *false_statement; /* the name of such a finding, or NULL */
    peer_set were_paused, were_killed, have_led;
};

static const struct link_rule *rule(const struct world *world, uint32_t from, uint32_t to)
{
    return &network_link(&world->network, from, to)->rule; /* the plan's client is 0 */
}

static bool is_blocked(const struct link_rule *link)
{
    return link->cut || link->loss_ppm == PPM || link->corrupt_ppm == PPM;
}

static bool is_lossy(const struct link_rule *link)
{
    return link->loss_ppm > 0 || link->corrupt_ppm > 0 || link->unreliable != UNRELIABLE_OFF;
}

static bool is_running(const struct world *world, uint32_t id)
{
    return world->machines[id].up && !world_is_paused(world, id);
}

static struct peer_status status_of(const struct world *world, uint32_t id)
{
    return world->machines[id].up ? machine_status(&world->machines[id])
                                  : (struct peer_status){ 0 };
}

static bool has_newer_log(const struct world *world, uint32_t id, uint32_t other)
{
    struct peer_status own = status_of(world, id), theirs = status_of(world, other);
    struct entry_id a = log_last(&own.log), b = log_last(&theirs.log);
    return a.term != b.term ? a.term > b.term : a.index > b.index;
}

static bool are_connected(const struct world *world, uint32_t id, uint32_t other)
{
    if (!is_running(world, id) || !is_running(world, other)) return false;
    return id == other ||
           !(is_blocked(rule(world, id, other)) || is_blocked(rule(world, other, id)));
}

static bool could_win(const struct world *world, uint32_t id)
{
    struct peer_status status = status_of(world, id);
    peer_set votes = 0;
    for (uint32_t voter = 1; voter <= world->slots; voter++)
        if (are_connected(world, id, voter) && !has_newer_log(world, voter, id))
            votes |= peer_bit(voter);
    return status.role != LEADER && configuration_has_quorum(&status.configuration, votes);
}

/* Every voter that is counted can be reached, and every other one has some handicap. */
static bool is_true_tally(const struct world *world, const struct finding *tally, uint32_t id)
{
    struct peer_status status = status_of(world, id);
    if (!configuration_has_same_sets(&status.configuration, &tally->configuration)) return false;
    if (configuration_has_quorum(&status.configuration, tally->counted)) return false;

    for (uint32_t voter = 1; voter <= world->slots; voter++) {
        const struct machine *machine = &world->machines[voter];
        bool is_slow = machine->write_delay_ns > 0 || world->machines[id].write_delay_ns > 0 ||
                       rule(world, id, voter)->delay_max_ns > 0 ||
                       rule(world, voter, id)->delay_max_ns > 0 ||
                       world->network.latency.max_ns > 0;
        bool is_behind = status_of(world, voter).log.last_index + 1 < status.log.first_index;
        bool has_handicap = !are_connected(world, id, voter) || is_slow || is_behind ||
                            machine->disk_errno != 0 || has_newer_log(world, voter, id);

        if (!peer_in(configuration_voters(&status.configuration), voter)) continue;
        if (peer_in(tally->counted, voter) ? !are_connected(world, id, voter) : !has_handicap)
            return false;
    }
    return true;
}

/* Return true if what a finding says about peer `id` is so. */
static bool is_true(const struct run *run, const struct world *world, const struct finding *finding,
                    uint32_t id)
{
    const struct machine *machine = &world->machines[id];
    struct peer_status status = status_of(world, id), other = status_of(world, finding->other);
    const struct link_rule *in = rule(world, finding->other, id);
    const struct link_rule *out = rule(world, id, finding->other);
    bool is_narrow = in->bytes_per_s == finding->count || out->bytes_per_s == finding->count;
    uint64_t delay_ns = link_rule_max_delay_ns(in) + link_rule_max_delay_ns(out);
    uint64_t slowest_ns = delay_ns + 2 * world->network.latency.max_ns + machine->write_delay_ns;

    switch (finding->kind) {
    case FINDING_DEAD: return !machine->up;
    case FINDING_PAUSED: return world_is_paused(world, id);
    case FINDING_FAILED_DISK:
    case FINDING_FAILED_SNAPSHOT: return machine->disk_errno != 0;
    case FINDING_LATE_DISK:
    case FINDING_SLOW_DISK: return machine->write_delay_ns == finding->duration_ns;
    case FINDING_SLOW_CLOCK: return machine->rate_ppm < PPM;
    case FINDING_FAST_CLOCK: return machine->rate_ppm > PPM;

    case FINDING_CUT_OFF: return is_blocked(in) && is_blocked(out);
    case FINDING_UNREACHED: return is_blocked(in);
    case FINDING_GARBLED: return in->corrupt_ppm == PPM;
    case FINDING_UNHEARD: return is_blocked(out);
    case FINDING_CLIENTS_CUT_OFF: return is_blocked(in) || is_blocked(out);
    case FINDING_LOSSY:
    case FINDING_CLIENTS_LOSSY: return is_lossy(in) || is_lossy(out);
    case FINDING_NARROW:
    case FINDING_CLIENTS_NARROW: return is_narrow;
    case FINDING_DELAYED:
    case FINDING_CLIENTS_LATE:
    case FINDING_CLIENTS_DELAYED: return delay_ns == finding->duration_ns;
    case FINDING_REORDERED: return in->reorder_ppm > 0;
    case FINDING_LATE_REPLY:
    case FINDING_SLOW_ROUNDS: return finding->duration_ns <= slowest_ns;
    case FINDING_LATE_VOTE:
        return finding->duration_ns <= slowest_ns + world->machines[finding->other].write_delay_ns;

    case FINDING_NO_QUORUM: return is_true_tally(world, finding, id);
    case FINDING_NEWER_LOG: return has_newer_log(world, id, finding->other);
    case FINDING_REFUSES_GOOD_LOG: return !has_newer_log(world, id, finding->other);
    case FINDING_NO_TIMERS:
    case FINDING_TIMERS_RUNNING:
    case FINDING_NO_CANDIDATE:
    case FINDING_IDLE_WHILE_REFUSING:
    case FINDING_HELD_BACK: return could_win(world, id);
    case FINDING_TRANSFER: return status.role == LEADER && status.transfer_target == finding->other;
    case FINDING_NO_HEARTBEATS: return status.role == LEADER;
    case FINDING_SILENT_LEADER: return other.role == LEADER;
    case FINDING_OLD_ENTRY:
        return status.role == LEADER && status.commit_index < finding->count &&
               log_last(&status.log).term < status.term;
    case FINDING_LACKS_ENTRY:
    case FINDING_NOT_STORED: return status.durable_index < finding->count;
    case FINDING_NOT_COMMITTED:
    case FINDING_NOT_LEARNED: return status.commit_index < finding->count;
    case FINDING_NOT_APPLIED: return status.last_applied < finding->count;
    case FINDING_OVERLOADED: return status.log.last_index < other.log.last_index;

    case FINDING_WAS_PAUSED: return peer_in(run->were_paused & run->have_led, id);
    case FINDING_WAS_KILLED: return peer_in(run->were_killed & run->have_led, id);
    case FINDING_REJOINED: return peer_in(run->have_led, finding->other);
    case FINDING_LOST_LINKS:
    case FINDING_HANDED_OVER: return peer_in(run->have_led, id);
    default: return true; /* it tells what has happened, and not how things are */
    }
}

/* Return true if what a finding says about the whole cluster is so for peer `id`. */
static bool is_true_of_all(const struct world *world, const struct finding *finding, uint32_t id)
{
    if (finding->kind == FINDING_NO_QUORUM)
        return is_running(world, id) || !peer_in(finding->counted, id);

    for (uint32_t to = 1; to <= world->slots && finding->kind == FINDING_ALL_LOSSY; to++)
        if (to != id && !is_lossy(rule(world, id, to))) return false;
    return true;
}

static void see_event(void *context, const struct trace_event *event)
{
    struct run *run = context;
    if (event->kind == TRACE_PAUSED) run->were_paused |= peer_bit(event->other);
    if (event->kind == TRACE_KILLED) run->were_killed |= peer_bit(event->other);
    if (event->kind == TRACE_BECAME_LEADER) run->have_led |= peer_bit(event->self);
}

static void see_diagnosis(void *context, const struct diagnosis *diagnosis,
                          const struct world *world)
{
    struct run *run = context;
    run->has_stalled = true;
    run->diagnosis = *diagnosis;
    diagnosis_put_in_words(diagnosis, &run->text);

    for (uint32_t id = 1; id <= diagnosis->facts.slots; id++) {
        struct peer_status status = status_of(world, id);
        const struct peer_facts *said = &diagnosis->facts.peer[id];
        if (said->role != status.role || said->term != status.term) run->false_statement = "state";
        if (id == diagnosis->leader && status.role != LEADER) run->false_statement = "leader";

        for (uint32_t i = 0; i < diagnosis->count; i++) {
            const struct finding *finding = &diagnosis->findings[i];
            if (finding->peers != 0 && !peer_in(finding->peers, id)) continue;

            if (finding->peers != 0 ? !is_true(run, world, finding, id)
                                    : !is_true_of_all(world, finding, id))
                run->false_statement = finding_name(finding->kind);
        }
    }
}

/* ---- does it matter? ---- */

struct experiment {
    struct stall_plan plan;
    struct virtual_nodes *nodes;
    enum { NOT_TRIED, STALLS, PROGRESSES } outcome[1 << INGREDIENTS_MAX][2];
};

/* Run the plan with only the ingredients in `chosen`. Any failure is a stall. */
static void try_plan(struct experiment *experiment, unsigned chosen, unsigned variant,
                     struct run *run)
{
    char text[PLAN_SIZE];
    struct run_result result;
    struct runner_config config = { .nodes = experiment->nodes };
    if (run != NULL)
        config.observer = (struct world_observer){ .each_event = see_event,
                                                   .each_diagnosis = see_diagnosis,
                                                   .context = run };

    stall_plan_print(&(struct out){ text, sizeof(text), 0 }, &experiment->plan, chosen, variant);
    simulate_plan(&config, text, NULL, &result);
    if (result.end == PLAN_UNSAFE) fail_msg("%s\n%s", result.failure, text);
    experiment->outcome[chosen][variant] = result.end == PLAN_DONE ? PROGRESSES : STALLS;
}

static bool stalls(struct experiment *experiment, unsigned chosen, unsigned variant)
{
    if (experiment->outcome[chosen][variant] == NOT_TRIED)
        try_plan(experiment, chosen, variant, NULL);
    return experiment->outcome[chosen][variant] == STALLS;
}

/* An ingredient matters if progress returns without it. If two faults would each stall the cluster,
 * that happens only when the other one is undone as well. Two variants guard against luck. */
static bool matters(struct experiment *experiment, unsigned ingredient)
{
    for (unsigned with = (1u << experiment->plan.count) - 1; with > 0; with--) {
        unsigned without = with & ~(1u << ingredient);
        if (without == with || stalls(experiment, without, 0)) continue;

        if (stalls(experiment, with, 0) && !stalls(experiment, without, 1) &&
            stalls(experiment, with, 1))
            return true;
    }
    return false;
}

/* ---- what does the diagnosis blame? ---- */

/* Return the kinds of ingredients that a reader of the finding would look for. */
static unsigned suspects_of(enum finding_kind kind)
{
    switch (kind) {
    case FINDING_DEAD:
    case FINDING_WAS_KILLED: return KILLS;
    case FINDING_PAUSED:
    case FINDING_WAS_PAUSED: return PAUSES;
    case FINDING_FAILED_DISK:
    case FINDING_FAILED_SNAPSHOT: return FAILS_DISK;
    case FINDING_LATE_DISK:
    case FINDING_HAD_SLOW_DISK:
    case FINDING_SLOW_DISK: return SLOWS_DISK;
    case FINDING_SLOW_CLOCK:
    case FINDING_FAST_CLOCK: return SKEWS;

    case FINDING_CUT_OFF:
    case FINDING_UNREACHED:
    case FINDING_GARBLED:
    case FINDING_UNHEARD:
    case FINDING_REJOINED:
    case FINDING_LOST_LINKS: return CUTS;
    case FINDING_LOSSY:
    case FINDING_ALL_LOSSY: return LOSES;
    case FINDING_NARROW:
    case FINDING_OVERLOADED: return NARROWS;
    case FINDING_DELAYED: return DELAYS;
    case FINDING_REORDERED: return SHUFFLES;
    case FINDING_LATE_REPLY:
    case FINDING_LATE_VOTE:
    case FINDING_SLOW_ROUNDS: return DELAYS | SLOWS_DISK | SETS_TIMERS;
    case FINDING_CLIENTS_CUT_OFF:
    case FINDING_CLIENTS_LOSSY:
    case FINDING_CLIENTS_NARROW:
    case FINDING_CLIENTS_LATE:
    case FINDING_CLIENTS_DELAYED: return HINDERS_CLIENTS;

    case FINDING_NO_TIMERS:
    case FINDING_NO_HEARTBEATS:
    case FINDING_TIMERS_RUNNING:
    case FINDING_SAME_TIMERS: return SETS_TIMERS;
    case FINDING_OLD_ENTRY: return OMITS_EMPTY_ENTRY;
    case FINDING_TRANSFER:
    case FINDING_HANDED_OVER: return TRANSFERS;
    case FINDING_FORCED_TIMEOUT: return FORCES_TIMEOUT;
    case FINDING_NO_MEMBER:
    case FINDING_LEARNER:
    case FINDING_STALE_LEARNER:
    case FINDING_REMOVED_DISRUPTS: return CHANGES_MEMBERS;
    default: return 0;
    }
}

static bool names(const struct finding *finding, const struct ingredient *ingredient)
{
    peer_set named = finding->peers | (finding->other != PEER_NONE ? peer_bit(finding->other) : 0);
    bool is_same_place = finding->peers == 0 || (named & ingredient->peers) != 0;
    return (suspects_of(finding->kind) & ingredient->effects) != 0 && is_same_place;
}

enum grade { RIGHT, UNKNOWN, NAMES_NOTHING, NAMES_HARMLESS, GRADE_COUNT };

static enum grade grade(struct experiment *experiment, const struct diagnosis *diagnosis)
{
    enum grade grade = diagnosis->has_cause ? NAMES_NOTHING : UNKNOWN;
    for (uint32_t i = 0; i < diagnosis->cause_count; i++) {
        const struct finding *finding = &diagnosis->findings[i];
        if (suspects_of(finding->kind) == 0) continue;

        bool is_to_blame = false;
        for (unsigned n = 0; n < experiment->plan.count && !is_to_blame; n++)
            is_to_blame =
                names(finding, &experiment->plan.ingredients[n]) && matters(experiment, n);
        if (!is_to_blame) return NAMES_HARMLESS;
        grade = RIGHT;
    }
    return grade;
}

/* ---- the experiment ---- */

static struct sample {
    unsigned long first_seed, own, nodes;
    bool shows_all;
} sample;

/* A list of peers counts as one word. */
static unsigned count_words(const char *text)
{
    unsigned count = 1;
    for (const char *space = text; (space = strchr(space + 1, ' ')) != NULL;)
        count += !(strchr("0123456789", space[-1]) && strchr("0123456789", space[1]));
    return count;
}

static void show(struct experiment *experiment, const struct run *run, const char *complaint)
{
    char text[PLAN_SIZE];
    stall_plan_print(&(struct out){ text, sizeof(text), 0 }, &experiment->plan, ~0u, 0);
    printf("\n# %s: %s\n", complaint, run->text.cause);
    for (unsigned n = 0; n < experiment->plan.count; n++)
        if (matters(experiment, n)) printf("# matters: %s\n", experiment->plan.ingredients[n].text);
    printf("%s", text);
}

/* Return false if the seed gives no stall, or one that is due to luck or to none of the
 * ingredients. */
static bool find_stall(struct experiment *experiment, struct run *run)
{
    unsigned all = (1u << experiment->plan.count) - 1;
    try_plan(experiment, all, 0, run);
    return run->has_stalled && stalls(experiment, all, 1) && !stalls(experiment, 0, 0);
}

static void run_experiments(struct virtual_nodes *nodes, unsigned long count, unsigned percent_min)
{
    static const char *const grade_names[] = { "right", "unknown", "names no ingredient",
                                               "names a harmless ingredient" };
    uint64_t seed = sample.first_seed;
    unsigned grades[GRADE_COUNT] = { 0 }, defects = 0;

    for (unsigned found = 0; found < count; seed++) {
        struct experiment experiment = { stall_plan_generate(seed, nodes != NULL), .nodes = nodes };
        struct run run = { 0 };
        if (!find_stall(&experiment, &run)) continue;

        enum grade result = grade(&experiment, &run.diagnosis);
        grades[result]++;
        found++;
        if (result != RIGHT && sample.shows_all) show(&experiment, &run, grade_names[result]);

        const char *defect = count_words(run.text.cause) > WORDS_MAX ? "too long" : NULL;
        if (run.false_statement != NULL) defect = run.false_statement;
        if (defect != NULL) show(&experiment, &run, defect);
        defects += defect != NULL;
    }

    for (unsigned i = 0; i < GRADE_COUNT; i++)
        printf("# %s: %u of %lu\n", grade_names[i], grades[i], count);
    assert_int_equal(defects, 0);
    assert_true(grades[RIGHT] * 100ul >= count * percent_min);
}

static void stalls_of_own_peers_are_explained(void **state)
{
    UNUSED(state);
    run_experiments(NULL, sample.own, SHORT_OR_LONG(SMALL_SAMPLE_PERCENT_MIN, PERCENT_MIN));
}

static void stalls_of_nodes_are_explained(void **state)
{
    UNUSED(state);
    struct virtual_program program = { .command = "python3 -S examples/raft.py" };
    struct virtual_nodes *nodes;
    assert_int_equal(virtual_nodes_open(program, &nodes), ERR_OK);

    run_experiments(nodes, sample.nodes, SMALL_SAMPLE_PERCENT_MIN);
    virtual_nodes_close(nodes);
}

int main(int argc, char **argv)
{
    sample = (struct sample){ 1, SHORT_OR_LONG(100, 1960), SHORT_OR_LONG(2, 40), false };
    if (argc == 4)
        sample = (struct sample){ strtoul(argv[1], NULL, 10), strtoul(argv[2], NULL, 10),
                                  strtoul(argv[3], NULL, 10), true };

    GROUP_TEST(stalls_of_own_peers_are_explained);
    GROUP_TEST(stalls_of_nodes_are_explained);

    TESTS_IN(MEDIUM_RUN | LONG_RUN, "*");
    return group_run("generated stalls");
}

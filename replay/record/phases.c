/* replay/record/phases.c - begins a phase at each command, and adds measurements to the phases. */
#include "replay/record/phases.h"

#include "base/raft/change.h"
#include "base/words/trace_text.h"
#include "fault/command_event.h"
#include "replay/record/timeline.h"

#include <math.h>
#include <string.h>

/* A phase with this many commits has a load, even if no command says so. */
enum { LOAD_COMMITS = 100 };

static struct phase *current(struct phases *phases)
{
    return &phases->phase[phases->newest % PHASES_MAX];
}

/* ---- commands ---- */

/* Return the command that an event stands for. Its text is empty if it begins no phase. */
static struct command_event command_of(const struct trace_event *event)
{
    struct command_event command = command_event_decode(event);
    struct out out = { command.text, sizeof(command.text), 0 };
    /* the simulator has no other event for a load */
    bool is_other_step = event->kind == TRACE_PLAN_STEP && command.verb != VERB_LOAD;
    if (is_other_step || trace_confirms_kill(event) || trace_ignored_rule(event) != FAILURE_NONE)
        return (struct command_event){ .verb = VERB_COUNT };

    if (event->kind == TRACE_SLOW_DISK) {
        out_add(&out, "%s ", verb_rows[command.verb].word);
        out_time(&out, event->duration_ns);
        out_add(&out, " on");
    } else if (event->kind == TRACE_CHANGE) {
        change_print(&out, &(struct change_request){ .kind = event->change_kind,
                                                     .peers = event->change_peers });
    } else if (command.text[0] == '\0') {
        out_add(&out, "%s", timeline_fault_of(event).label);
    } else {
        command.peers = 0; /* the text names them */
    }
    return command;
}

static bool links_include(const struct link_set *links, const struct link_set *part)
{
    for (uint32_t from = 0; from <= PEER_MAX; from++)
        if ((part->receivers[from] & ~links->receivers[from]) != 0) return false;
    return true;
}

/* Return true if `later` only sets another value of the same fault or load, as a slider does.
 * `covers_links` is true if it changes all the links that `earlier` has changed. */
static bool replaces(const struct command_event *later, const struct command_event *earlier,
                     bool covers_links)
{
    if (later->verb != earlier->verb || later->peers != earlier->peers) return false;
    if (verb_is_link_fault(later->verb)) return covers_links && earlier->setting_length != 0;
    return later->verb == VERB_LOAD || later->verb == VERB_SLOW_DISK;
}

static void add_command(struct phase *phase, const struct command_event *command, bool covers_links)
{
    if (phase->commands == 0) {
        phase->command_ns = phase->end_ns;
    } else {
        struct command_event *last = &phase->command[MIN_OF(phase->commands, PHASE_COMMANDS) - 1];
        if (strcmp(last->text, command->text) == 0) {
            last->peers |= command->peers;
            return;
        }
        if (replaces(command, last, covers_links)) phase->commands--;
    }

    phase->command[MIN_OF(phase->commands, PHASE_COMMANDS - 1)] = *command;
    phase->commands++;
}

/* Return an empty phase that begins at the end of `before`. */
static struct phase phase_after(const struct phase *before)
{
    return (struct phase){ .start_ns = before->end_ns,
                           .end_ns = before->end_ns,
                           .load = before->load,
                           .baseline = before->baseline };
}

bool phases_add_event(struct phases *phases, const struct trace_event *event)
{
    struct phase *phase = current(phases);
    if (event->kind == TRACE_BECAME_LEADER && phases->is_measuring) phase->new_leaders++;

    struct link_rule rule;
    uint32_t from, to;
    if (link_rule_decode(event, &from, &to, &rule))
        phases->changing.receivers[from] |= peer_bit(to);

    bool is_accepted = event->kind == TRACE_CHANGE && event->extra == CHANGE_PENDING;
    if (event->self != 0 && event->kind != TRACE_TIMEOUT_FORCED && !is_accepted) return false;

    bool covers_links = false;
    if (event->kind == TRACE_LINKS_CHANGED) {
        static const struct link_set none;
        if (links_include(&none, &phases->changing)) return false;

        covers_links = links_include(&phases->changing, &phases->changed);
        phases->changed = phases->changing;
        phases->changing = none;
    }

    struct command_event command = command_of(event);
    if (command.text[0] == '\0') return false;

    bool is_load = command.verb == VERB_LOAD;
    /* a short time without a load would lower the rate of the load that follows */
    bool starts_load = is_load && phase->load != PHASE_LOAD_ON && phases->is_measuring;
    /* and the end of the load must not take a fault's measurements with it */
    bool ends_load = is_load && command.is_off && phase->load == PHASE_LOAD_ON;
    if (starts_load || ends_load || phase->end_ns - phase->start_ns >= PHASE_MIN_NS) {
        phases->newest++;
        *current(phases) = phase_after(phase);
        phase = current(phases);
    } else if (phase->commands == 1 && replaces(&command, &phase->command[0], covers_links))
        *phase = phase_after(phase); /* measure only the value at which a slider stops */

    add_command(phase, &command, covers_links);
    if (is_load) {
        phase->load = command.is_off ? PHASE_LOAD_OFF : PHASE_LOAD_ON;
        phase->baseline = phases->newest;
    }
    return true;
}

/* ---- measurements ---- */

void phases_advance(struct phases *phases, uint64_t time_ns)
{
    struct phase *phase = current(phases);
    phase->end_ns = MAX_OF(phase->end_ns, time_ns);
    /* the time before the first commit is not an outage (PH1) */
    if (!phases->is_measuring) phase->start_ns = phase->end_ns;
    uint64_t gap_ns = phase->end_ns - MAX_OF(phases->committed_ns, phase->start_ns);
    phase->longest_gap_ns = MAX_OF(phase->longest_gap_ns, gap_ns);
}

void phases_advance_idle(struct phases *phases, uint64_t time_ns)
{
    phases->committed_ns = MAX_OF(current(phases)->end_ns, time_ns);
    phases_advance(phases, time_ns);
}

void phases_add_first_call(struct phases *phases)
{
    phases->committed_ns = current(phases)->end_ns;
    current(phases)->longest_gap_ns = 0;
}

void phases_add_commits(struct phases *phases, uint64_t entries)
{
    struct phase *phase = current(phases);
    phases->is_measuring = true;
    phases->committed_ns = phase->end_ns;
    phase->commits += entries;
    if (phase->load == PHASE_LOAD_UNKNOWN && phase->commits >= LOAD_COMMITS) {
        phase->load = PHASE_LOAD_ON;
        phase->baseline = phases->newest;
    }
}

/* Return the phase that contains a time, or NULL if that phase is not stored. */
static struct phase *phase_at(struct phases *phases, uint64_t time_ns)
{
    for (uint64_t number = phases->newest + 1; number-- > phases_oldest(phases);)
        if (phases->phase[number % PHASES_MAX].start_ns <= time_ns)
            return &phases->phase[number % PHASES_MAX];
    return NULL;
}

void phases_add_latency(struct phases *phases, uint64_t appended_ns, uint64_t committed_ns)
{
    double us = fmax(((double)committed_ns - (double)appended_ns) / NS_PER_US, 1);
    long bucket = lround(log2(us) * (double)PHASE_BUCKETS_PER_DOUBLING);
    /* count it where it was appended, so that a backlog does not make the repair look slow (PH2) */
    struct phase *phase = phase_at(phases, appended_ns);
    if (phase == NULL) return;
    phase->histogram[MIN_OF(bucket, PHASE_BUCKETS - 1)]++;
    phase->samples++;
}

/* A fault also delays the calls that began just before it, so use the middle of the wait. */
static struct phase *phase_of_wait(struct phases *phases, uint64_t wait_ns)
{
    uint64_t now_ns = current(phases)->end_ns;
    return phase_at(phases, now_ns - MIN_OF(wait_ns / 2, now_ns));
}

void phases_add_give_up(struct phases *phases, uint64_t wait_ns)
{
    struct phase *phase = phase_of_wait(phases, wait_ns);
    if (phase == NULL) return;

    phase->gave_up++;
    phase->longest_call_ns = MAX_OF(phase->longest_call_ns, wait_ns);
}

void phases_add_call(struct phases *phases, uint64_t wait_ns)
{
    struct phase *phase = phase_of_wait(phases, wait_ns);
    if (phase != NULL) phase->longest_call_ns = MAX_OF(phase->longest_call_ns, wait_ns);
}

void phases_add_lag(struct phases *phases, uint64_t entries)
{
    current(phases)->lag = MAX_OF(current(phases)->lag, entries);
}

void phases_restart(struct phases *phases)
{
    const struct phase *old = current(phases);
    struct phase phase = phase_after(old);
    phase.baseline = 0;
    phase.command_ns = old->command_ns;
    phase.commands = old->commands;
    memcpy(phase.command, old->command, sizeof(phase.command));
    phases->newest = 0;
    phases->phase[0] = phase;
}

/* ---- results ---- */

uint64_t phases_oldest(const struct phases *phases)
{
    return phases->newest - MIN_OF(phases->newest, PHASES_MAX - 1);
}

const struct phase *phases_get(const struct phases *phases, uint64_t number)
{
    if (number < phases_oldest(phases) || number > phases->newest) return NULL;
    return &phases->phase[number % PHASES_MAX];
}

const char *phase_name(const struct phase *phase, char name[PHASE_NAME_SIZE])
{
    struct out out = { name, PHASE_NAME_SIZE, 0 };
    uint32_t named = MIN_OF(phase->commands, PHASE_COMMANDS);
    if (named == 0) out_add(&out, "start");
    for (uint32_t i = 0; i < named; i++) {
        const struct command_event *command = &phase->command[i];
        if (i + 1 == named && phase->commands > named)
            out_add(&out, ", %u more", phase->commands - named);
        out_add(&out, "%s%s%s", i > 0 ? ", " : "", command->text, command->peers != 0 ? " " : "");
        out_peers(&out, command->peers);
    }
    return name;
}

bool phase_has_fault(const struct phase *phase)
{
    for (uint32_t i = 0; i < MIN_OF(phase->commands, PHASE_COMMANDS); i++)
        if (phase->command[i].verb != VERB_LOAD) return true;
    return false;
}

bool phase_is_measured(const struct phase *phase)
{
    return phase->load == PHASE_LOAD_ON && phase->end_ns - phase->start_ns >= PHASE_MIN_NS;
}

uint64_t phase_commits_per_s(const struct phase *phase)
{
    uint64_t ms = MAX_OF((phase->end_ns - phase->start_ns) / NS_PER_MS, 1);
    return (phase->commits * 1000 + ms / 2) / ms;
}

uint64_t phase_latency_ns(const struct phase *phase, uint32_t percent)
{
    uint64_t samples = 0;
    for (int bucket = 0; bucket < PHASE_BUCKETS && phase->samples > 0; bucket++) {
        samples += phase->histogram[bucket];
        if (samples * 100 >= phase->samples * percent)
            return (uint64_t)(exp2((double)bucket / (double)PHASE_BUCKETS_PER_DOUBLING) *
                              NS_PER_US);
    }
    return 0;
}

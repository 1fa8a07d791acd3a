/* fault/watch/fault_log.c - remembers faults, and relates them to a missing write. */
#include "fault/watch/fault_log.h"

#include "fault/syntax/command_syntax.h"

#include <stdlib.h>

enum { SHOWN_MAX = 6 };
/* Without any fault, a peer is assumed to lag behind by less than this time. */
static const uint64_t USUAL_LAG_NS = NS_PER_S;

void fault_log_add(struct fault_log *log, const struct step *step,
                   const struct command_effect *effect, uint64_t time_ns)
{
    if (!command_is_fault(step->command) || !command_had_effect(step->command, effect)) return;

    if (log->count == log->capacity) {
        log->capacity = 2 * log->capacity + 64;
        log->faults = xreallocarray(log->faults, log->capacity, sizeof(*log->faults));
    }
    log->faults[log->count++] = (struct logged_fault){ step, time_ns, effect->peers };
}

/* Return peer `id`, and the running peers to which its messages can get, directly or not. */
static peer_set find_audience(const struct expect_view *view, uint32_t id)
{
    peer_set running = view->live | view->starting, audience = peer_bit(id);
    for (peer_set left = audience; left != 0;) {
        uint32_t from = (uint32_t)__builtin_ctzll(left);
        left &= ~peer_bit(from);

        for (uint32_t to = 1; to <= view->slots; to++) {
            if (!peer_in(running & ~audience, to)) continue;
            if (link_rule_blocks(&view->links->rule[from][to])) continue;

            audience |= peer_bit(to);
            left |= peer_bit(to);
        }
    }
    return audience;
}

static peer_set find_minority(const struct expect_view *view)
{
    struct configuration configuration = expect_view_configuration(view);
    bool has_half_commits = coverage_has_half_commits(view->coverage);

    peer_set minority = 0;
    for (uint32_t id = 1; id <= view->slots; id++)
        if (!configuration_can_commit(&configuration, find_audience(view, id), has_half_commits))
            minority |= peer_bit(id);
    return minority;
}

void fault_log_add_minority(struct fault_log *log, const struct command *command,
                            const struct expect_view *view, uint64_t before_ns, uint64_t after_ns)
{
    log->has_changed_members |= verb_changes_members(command->verb);
    peer_set peers = log->has_changed_members || view->links == NULL ? 0 : find_minority(view);

    size_t count = log->minority_count;
    if (peers == (count > 0 ? log->minorities[count - 1].peers : 0)) return;

    log->minorities = xreallocarray(log->minorities, count + 1, sizeof(*log->minorities));
    log->minorities[log->minority_count++] = (struct minority_change){ before_ns, after_ns, peers };
}

/* Return true if peer `id` could not reach a majority at any time during the write. */
static bool was_in_minority(const struct fault_log *log, const struct missing_write *write,
                            uint32_t id)
{
    if (id == PEER_NONE || id > PEER_MAX) return false;

    uint64_t return_ns = write->call_ns + write->wait_us * NS_PER_US;
    bool is_in_minority = false;
    for (size_t i = 0; i < log->minority_count; i++) {
        const struct minority_change *change = &log->minorities[i];
        bool is_named = peer_in(change->peers, id);

        if (change->after_ns <= write->call_ns) is_in_minority = is_named;
        else if (change->before_ns < return_ns) is_in_minority &= is_named;
    }
    return is_in_minority;
}

bool fault_log_shows_minority(const struct fault_log *log, const struct missing_write *write)
{
    return was_in_minority(log, write, write->peer);
}

void fault_log_free(struct fault_log *log)
{
    free(log->minorities);
    free(log->faults);
    *log = (struct fault_log){ 0 };
}

/* Return the part of the log between the write and the answer that missed it. */
static struct fault_log faults_since(const struct fault_log *log, const struct missing_write *write)
{
    struct fault_log part = { .faults = log->faults, .count = log->count };
    for (; part.count > 0 && part.faults->time_ns <= write->call_ns; part.count--) part.faults++;
    while (part.count > 0 && part.faults[part.count - 1].time_ns > write->missed_ns) part.count--;
    return part;
}

static bool is_crash(const struct logged_fault *fault)
{
    const struct command *command = fault->step->command;
    return verb_rows[command->verb].repaired == REPAIRED_BY_RESTART &&
           !command_kills_later(command);
}

/* Return true if the last read misses the write although every peer has had time to learn of it. */
static bool outlasts_lag(const struct fault_log *log, const struct missing_write *write,
                         uint64_t whole_ns, uint64_t lag_ns)
{
    if (log->count == 0) return write->call_ns + lag_ns <= write->last_read_ns;

    bool is_repaired = whole_ns != TIME_NEVER && log->faults[log->count - 1].time_ns <= whole_ns;
    return is_repaired && write->call_ns < whole_ns && whole_ns + lag_ns <= write->last_read_ns;
}

bool fault_log_shows_loss(const struct fault_log *log, const struct missing_write *write,
                          struct coverage coverage, uint64_t whole_ns)
{
    if (coverage_shows_logs(coverage)) return false;

    /* a peer that was cut off never had the write, and may still be outside the cluster */
    if (was_in_minority(log, write, write->last_reader) && !fault_log_shows_minority(log, write))
        return false;

    /* a restarted peer may apply its log only after an election */
    uint64_t lag_ns = MAX_OF(USUAL_LAG_NS, 2 * NS_PER_MS * coverage.election_ms);
    return outlasts_lag(log, write, whole_ns, lag_ns);
}

static void describe_fault(struct out *out, const struct logged_fault *fault)
{
    struct command command = *fault->step->command;
    if (verb_has(command.verb, ON_PEERS))
        command.group[0] = (struct selector){ .peers = fault->peers };

    char text[128];
    command_print(&command, text, sizeof(text));
    out_add(out, "%s (line %u)", text, fault->step->line);
}

void fault_log_describe(struct out *out, const struct fault_log *log,
                        const struct missing_write *write)
{
    struct fault_log since = faults_since(log, write);
    size_t crashes_left = 0, shown = 0;
    for (size_t i = 0; i < since.count; i++) crashes_left += is_crash(&since.faults[i]);

    out_add(out, "faults since the write: %s", since.count == 0 ? "none" : "");
    for (size_t i = 0; i < since.count && shown < SHOWN_MAX; i++) {
        if (is_crash(&since.faults[i])) crashes_left--;
        else if (shown + crashes_left >= SHOWN_MAX) continue;

        if (shown++ > 0) out_add(out, ", ");
        describe_fault(out, &since.faults[i]);
    }
    if (shown < since.count) out_add(out, " and %zu more", since.count - shown);

    if (since.count == 0 && since.faults != log->faults) { /* it may still be in force */
        out_add(out, "; the last before it: ");
        describe_fault(out, since.faults - 1);
    }
}

/* sim/explore/explore_plan.c - turns the result of a search into a plan. It executes the events
 * once to find out which event delivers each message, and then writes the events with their
 * times. */
#include "sim/explore/explore_plan.h"

#include "base/text.h"
#include "sim/explore/explore_describe.h"

#include <stdlib.h>
#include <string.h>

/* heartbeat intervals of the two presets; a plan uses `fast` if new leaders append a no-op entry,
 * and `lab` otherwise */
static const uint64_t LAB_HEARTBEAT_US = 100000, FAST_HEARTBEAT_US = 50000;
enum {
    BEGIN_US = 100000,
    SLOT_US = 10000,  /* interval between events in a plan */
    BEFORE_US = 2000, /* how long before an event the plan opens the links the event needs */
    /* how long after an event the plan closes those links again; allows for slightly late turns */
    AFTER_US = 2000,
    SLOWDOWN = 100, /* a slow clock runs at 1/100 of the normal speed */
    /* a fast clock runs at ten times the normal speed */
    SPEEDUP = 10,
    COPIES_MAX = 4,
    TRACKED_MAX = EXPLORE_DEPTH_MAX * (STATE_PEERS + 1),
};

struct tracked_message { /* a message and all its copies */
    uint64_t message;
    /* number of the event that sends the message, starting at 0 */
    uint32_t sent;
    uint32_t arrives[COPIES_MAX]; /* numbers of the events that deliver the copies */
    uint32_t arrivals;
    uint32_t in_flight; /* number of copies in flight */
};
struct plan_writer {
    const struct explore_options *options;
    const struct explore_result *result;
    FILE *file;
    struct executor exec;
    struct state states[EXPLORE_DEPTH_MAX + 1];
    struct tracked_message tracked[TRACKED_MAX];
    uint32_t tracked_count;
    uint64_t at_us[EXPLORE_DEPTH_MAX];
    /* for each leader: the elapsed part of its heartbeat interval (on its own clock), and when that
     * was measured */
    uint64_t since_heartbeat_us[STATE_PEERS + 1], measured_us[STATE_PEERS + 1];
};

/* ---- arrivals ---- */

static uint32_t copies_in(const struct state *state, uint64_t message)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < state->count; i++) n += state->messages[i] == message;
    return n;
}

static uint32_t copies_tracked(const struct plan_writer *writer, uint64_t message)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < writer->tracked_count; i++)
        if (writer->tracked[i].message == message) n += writer->tracked[i].in_flight;
    return n;
}

/* Return the first record of `message` that still has a copy in flight. */
static struct tracked_message *find_tracked(struct plan_writer *writer, uint64_t message)
{
    for (uint32_t i = 0; i < writer->tracked_count; i++)
        if (writer->tracked[i].message == message && writer->tracked[i].in_flight > 0)
            return &writer->tracked[i];
    check_failed(__FILE__, __LINE__, "every message in flight was sent by an earlier event");
}

static void track_messages(struct plan_writer *writer, uint32_t event)
{
    const struct state *before = &writer->states[event], *after = before + 1;
    struct action action = writer->result->actions[event];
    if (action.kind <= ACTION_DUPLICATE) {
        struct tracked_message *tracked = find_tracked(writer, before->messages[action.target]);
        if (action.kind == ACTION_DUPLICATE) tracked->in_flight++;
        else tracked->in_flight--;
        if (action.kind == ACTION_DELIVER && tracked->arrivals < COPIES_MAX)
            tracked->arrives[tracked->arrivals++] = event;
    }
    for (uint32_t i = 0; i < after->count; i++) {
        uint64_t message = after->messages[i];
        if (copies_in(after, message) == copies_tracked(writer, message)) continue;
        CHECK(writer->tracked_count < TRACKED_MAX);
        writer->tracked[writer->tracked_count++] =
            (struct tracked_message){ .message = message, .sent = event, .in_flight = 1 };
    }
}

/* ---- clocks ---- */

static uint64_t heartbeat_us(const struct plan_writer *writer)
{
    return writer->options->bounds.noop ? FAST_HEARTBEAT_US : LAB_HEARTBEAT_US;
}

static bool is_heartbeat(const struct plan_writer *writer, uint32_t event)
{
    return writer->result->actions[event].kind == ACTION_HEARTBEAT;
}

static void set_times(struct plan_writer *writer)
{
    uint64_t at_us = BEGIN_US;
    for (uint32_t i = 0; i < writer->result->depth; i++) {
        if (is_heartbeat(writer, i)) at_us += heartbeat_us(writer) / SPEEDUP;
        writer->at_us[i] = at_us;
        at_us += SLOT_US;
    }
}

/* ---- writing ---- */

static void write_time(struct plan_writer *writer, uint64_t us)
{
    bool whole = us % 1000 == 0;
    fprintf(writer->file, "%llu%s", U(whole ? us / 1000 : us), whole ? "ms" : "us");
}

static void write_at(struct plan_writer *writer, uint64_t us)
{
    fprintf(writer->file, "at ");
    write_time(writer, us);
    fprintf(writer->file, " ");
}

static void open_links(struct plan_writer *writer, uint32_t event)
{
    uint64_t now_us = writer->at_us[event];
    for (uint32_t i = 0; i < writer->tracked_count; i++) {
        const struct tracked_message *tracked = &writer->tracked[i];
        if (tracked->sent != event || tracked->arrivals == 0) continue;
        uint64_t first = writer->at_us[tracked->arrives[0]] - now_us;
        uint64_t last = writer->at_us[tracked->arrives[tracked->arrivals - 1]] - now_us;
        uint32_t from = (uint32_t)FIELD_GET(tracked->message, FROM);
        uint32_t to = (uint32_t)FIELD_GET(tracked->message, TO);
        if (tracked->arrivals > 1)
            fprintf(writer->file,
                    "# each copy has a random delay, so it can arrive at a different time\n");
        write_at(writer, now_us - BEFORE_US);
        fprintf(writer->file, "drop 0%% delay ");
        write_time(writer, first);
        if (last != first) {
            fprintf(writer->file, "..");
            write_time(writer, last);
        }
        fprintf(writer->file, "%s on %u > %u\n", tracked->arrivals > 1 ? " dup 100%" : "", from,
                to);
    }
}

static void close_links(struct plan_writer *writer, uint32_t event)
{
    for (uint32_t i = 0; i < writer->tracked_count; i++) {
        const struct tracked_message *tracked = &writer->tracked[i];
        if (tracked->sent != event || tracked->arrivals == 0) continue;
        write_at(writer, writer->at_us[event] + AFTER_US);
        fprintf(writer->file, "drop 100%% delay 0%s on %u > %u\n",
                tracked->arrivals > 1 ? " dup 0%" : "", (uint32_t)FIELD_GET(tracked->message, FROM),
                (uint32_t)FIELD_GET(tracked->message, TO));
    }
}

/* Speed up a leader's clock, so that its next heartbeat is due at the event's time. */
static void speed_up(struct plan_writer *writer, uint32_t event, uint32_t id)
{
    uint64_t at_us = writer->at_us[event], period_us = heartbeat_us(writer);
    uint64_t elapsed_us =
        writer->since_heartbeat_us[id] + (at_us - writer->measured_us[id]) / SLOWDOWN;
    uint64_t left_us = elapsed_us < period_us ? period_us - elapsed_us : 0;
    write_at(writer, at_us - left_us / SPEEDUP);
    fprintf(writer->file, "skew +900%% on %u\n", id);
}

static void slow_down(struct plan_writer *writer, uint32_t event, uint32_t id)
{
    write_at(writer, writer->at_us[event] + AFTER_US);
    fprintf(writer->file, "skew -99%% on %u\n", id);
    writer->since_heartbeat_us[id] = (uint64_t)AFTER_US * SPEEDUP;
    writer->measured_us[id] = writer->at_us[event] + AFTER_US;
}

static bool has_highest_term(const struct state *state, uint32_t peers, uint32_t id)
{
    for (uint32_t i = 0; i < peers; i++)
        if (FIELD_GET(state->peer[i], ROLE) == LEADER &&
            FIELD_GET(state->peer[i], TERM) > FIELD_GET(state->peer[id - 1], TERM))
            return false;
    return true;
}

static void write_action(struct plan_writer *writer, uint32_t event)
{
    struct action action = writer->result->actions[event];
    const struct state *before = &writer->states[event];
    uint64_t at_us = writer->at_us[event];
    switch (action.kind) {
    case ACTION_TIMEOUT:
        write_at(writer, at_us);
        fprintf(writer->file, "timeout %u\n", action.target);
        break;
    case ACTION_PROPOSE:
        if (!has_highest_term(before, writer->options->bounds.peers, action.target))
            fprintf(writer->file, "# a plan cannot choose the leader of a lower term\n");
        /* use `every` to send the write once, without waiting for a reply */
        write_at(writer, at_us);
        fprintf(writer->file, "every 1s until ");
        write_time(writer, at_us + 1000);
        fprintf(writer->file, " put x %u\n", event + 1);
        break;
    case ACTION_SNAPSHOT:
        fprintf(writer->file, "# sending a snapshot takes several messages in a plan\n");
        write_at(writer, at_us);
        fprintf(writer->file, "snapshot %u\n", action.target);
        break;
    case ACTION_CRASH:
    case ACTION_RESTART:
        write_at(writer, at_us);
        fprintf(writer->file, "%s %u\n", action.kind == ACTION_CRASH ? "kill" : "restart",
                action.target);
        break;
    default: break; /* other events need no command, only changes to links or clocks */
    }
}

static void write_event(struct plan_writer *writer, uint32_t event)
{
    struct action action = writer->result->actions[event];
    struct state after;
    const struct state *before = &writer->states[event];
    bool turn = action.kind != ACTION_DROP && action.kind != ACTION_DUPLICATE;
    uint32_t id = action.target;
    if (action.kind == ACTION_DELIVER)
        id = (uint32_t)FIELD_GET(before->messages[action.target], TO);
    /* execute the event again, because action_describe() shows its trace events */
    enum executed executed = explore_execute(&writer->exec, before, action, &after);
    fprintf(writer->file, "\n# %u. ", event + 1);
    action_describe(writer->file, &writer->exec, before, action);
    fprintf(writer->file, "\n");
    if (action.kind == ACTION_HEARTBEAT) speed_up(writer, event, id);
    open_links(writer, event);
    if (action.torn) {
        const struct update *update = &writer->exec.update;
        bool saves = update->save_term_and_vote || update->save_log_from != 0;
        write_at(writer, writer->at_us[event] - BEFORE_US / 2);
        fprintf(writer->file, "kill %u %s\n", id, saves ? "before-write" : "before-send");
    }
    write_action(writer, event);
    close_links(writer, event);
    if (action.kind == ACTION_HEARTBEAT) slow_down(writer, event, id);
    if (!turn || executed == EXECUTED_VIOLATION || FIELD_GET(before->peer[id - 1], ROLE) == LEADER)
        return;
    if (FIELD_GET(after.peer[id - 1], ROLE) != LEADER) return;
    writer->since_heartbeat_us[id] = 0; /* a new leader has just sent its first heartbeat */
    writer->measured_us[id] = writer->at_us[event];
}

static void write_plan(struct plan_writer *writer, const char *bug)
{
    const struct explore_result *result = writer->result;
    const struct bounds *bounds = &writer->options->bounds;
    uint64_t end_us = writer->at_us[result->depth - 1] + SLOT_US;
    fprintf(writer->file, "# Shortest violation of %s (%u events):\n# %s.\n",
            failure_name(violation_kind(&result->finding)), result->depth,
            violation_describe(&result->finding).text);
    if (bug != NULL) fprintf(writer->file, "# Run with --bug %s to reproduce it.\n", bug);
    fprintf(writer->file, "cluster %u seed 1 preset %s\n\n", bounds->peers,
            bounds->noop ? "fast" : "lab");
    fprintf(writer->file, "skew -99%% on all\n");
    if (bounds->peers > 1) fprintf(writer->file, "drop 100%% on all\n");
    for (uint32_t i = 0; i < result->depth; i++) write_event(writer, i);
    fprintf(writer->file, "\nat ");
    write_time(writer, end_us);
    fprintf(writer->file, "\n");
}

char *explore_plan(const struct explore_options *options, const struct explore_result *result,
                   const char *bug)
{
    CHECK(result->end == EXPLORED_VIOLATION);
    char *text = NULL;
    size_t size = 0;
    struct plan_writer *writer = calloc(1, sizeof(*writer));
    FILE *file = writer == NULL ? NULL : open_memstream(&text, &size);
    if (file == NULL) {
        free(writer);
        return NULL;
    }
    writer->options = options;
    writer->result = result;
    writer->file = file;
    executor_init(&writer->exec, &options->bounds, &options->rules);
    state_init(&writer->states[0], options->bounds.peers, options->bounds.budgets);
    for (uint32_t i = 0; i < result->depth; i++) {
        writer->states[i + 1] = (struct state){ 0 };
        explore_execute(&writer->exec, &writer->states[i], result->actions[i],
                        &writer->states[i + 1]);
        track_messages(writer, i);
    }
    set_times(writer);
    write_plan(writer, bug);
    free(writer);
    return fclose(file) == 0 ? text : NULL;
}

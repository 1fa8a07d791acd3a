/* tests/explore/explore_plan.c - turns the result of a search into a plan. It executes the events
 * once to find out which event delivers each message, and then writes the events with their
 * times. */
#include "tests/explore/explore_plan.h"

#include "base/text.h"
#include "base/words/violation_text.h"
#include "tests/explore/explore_describe.h"

#include <stdlib.h>
#include <string.h>

enum {
    BEGIN_US = 100000,
    SLOT_US = 10000,  /* interval between events in a plan */
    BEFORE_US = 2000, /* how long before an event the plan opens the links the event needs */
    /* how long after an event the plan closes those links again; allows for slightly late turns */
    AFTER_US = 2000,
    PROMISE_MS = 300, /* the shortest election timeout of a plan with pre-vote */
    PROMISE_END_US = PROMISE_MS * 1000 / 10, /* how long that takes at ten times the normal speed */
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

/* Return true if the event is a pre-vote request to a peer that may have heard from a leader. */
static bool must_end_promise(const struct plan_writer *writer, uint32_t event)
{
    struct action action = writer->result->actions[event];
    const struct state *before = &writer->states[event];
    if (action.kind != ACTION_DELIVER) return false;

    uint64_t message = before->messages[action.target];
    uint64_t receiver = before->peer[FIELD_GET(message, TO) - 1];
    bool may_have_promised = FIELD_GET(receiver, TERM) > 0 && FIELD_GET(receiver, ROLE) != LEADER;
    return message_word_kind(message) == MESSAGE_PRE_VOTE_REQUEST && may_have_promised;
}

static void set_times(struct plan_writer *writer)
{
    uint64_t at_us = BEGIN_US;
    for (uint32_t i = 0; i < writer->result->depth; i++) {
        if (must_end_promise(writer, i)) at_us += PROMISE_END_US;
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

/* Speed up a peer's clock until its promise to the leader has ended (A7). */
static void end_promise(struct plan_writer *writer, uint32_t event, uint32_t id)
{
    uint64_t end_us = writer->at_us[event] - BEFORE_US;
    write_at(writer, end_us - PROMISE_END_US);
    fprintf(writer->file, "skew +900%% on %u\n", id);
    write_at(writer, end_us);
    fprintf(writer->file, "skew -99%% on %u\n", id);
}

static void write_request(struct plan_writer *writer, struct action action)
{
    char text[32];
    struct out out = { text, sizeof(text), 0 };
    struct change_request request = action_request(action);

    change_print(&out, &request);
    fprintf(writer->file, "%s on %u nowait\n", text, action.target);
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
    case ACTION_HEARTBEAT:
        write_at(writer, at_us);
        fprintf(writer->file, "heartbeat %u\n", action.target);
        break;
    case ACTION_ADD:
    case ACTION_PROMOTE:
    case ACTION_REMOVE:
        write_at(writer, at_us);
        write_request(writer, action);
        break;
    case ACTION_CONTINUE:
        fprintf(writer->file, "# in a plan, this directly follows the peer's previous event\n");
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
    uint32_t id = action.target;
    if (action.kind == ACTION_DELIVER)
        id = (uint32_t)FIELD_GET(before->messages[action.target], TO);
    /* execute the event again, because action_describe() shows its trace events */
    explore_execute(&writer->exec, before, action, &after);
    fprintf(writer->file, "\n# %u. ", event + 1);
    action_describe(writer->file, &writer->exec, before, action);
    fprintf(writer->file, "\n");
    if (action_is_variant(action)) fprintf(writer->file, "# a plan cannot choose the successor\n");

    if (must_end_promise(writer, event)) end_promise(writer, event, id);
    open_links(writer, event);
    if (action.torn) {
        const struct update *update = &writer->exec.update;
        bool saves = update->save_term_and_vote || update->save_log_from != 0;
        write_at(writer, writer->at_us[event] - BEFORE_US / 2);
        fprintf(writer->file, "kill %u %s\n", id, saves ? "before-write" : "before-send");
    }
    write_action(writer, event);
    close_links(writer, event);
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
    fprintf(writer->file, "cluster %u seed 1 preset %s", bounds->peers,
            bounds->noop ? "fast" : "lab");
    if (bounds->voters != 0) fprintf(writer->file, " voters %u", bounds->voters);
    /* with such a wide range, a clock can pass the end of a promise without a timeout */
    if (bounds->pre_vote) fprintf(writer->file, " pre-vote on election %dms..3600s", PROMISE_MS);
    fprintf(writer->file, "\n\nskew -99%% on all\n");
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
    bounds_first_state(&options->bounds, &writer->states[0]);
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

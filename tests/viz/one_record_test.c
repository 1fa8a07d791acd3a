/* tests/viz/one_record_test.c - random keys repeat one write, pause peers and cut links. The status
 * row, the bars and the explanation must never contradict the history or the committed log. */
#include "base/rng.h"
#include "check/history/history.h"
#include "replay/explain/election.h"
#include "replay/explain/lost_entry.h"
#include "replay/model/client.h"
#include "replay/model/replay.h"
#include "replay/record/entry_texts.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"

#include <stdlib.h>
#include <string.h>

enum { KEYS = 24, INDEX_MAX = 256 };

static struct session {
    char lines[KEYS][32]; /* the writes, in the order in which they were sent */
    uint32_t peers[KEYS];
    uint32_t write_count;

    struct history history;
    struct recording *recording;
    uint32_t owner[INDEX_MAX]; /* the operation whose row has claimed each committed entry */
} session;
static struct {
    uint32_t committed, lost, lost_after_ok;
} seen;

/* ---- playing ---- */

/* Press random keys, and write the commands that they send as a plan. */
static const char *press_keys(uint64_t seed)
{
    static const char *const keys[] = { "wx 1\n", "wx 1 on 1\n", "wx 1 on 2\n", "Z",
                                        "c",      "c",           "I",           "H" };
    struct model *model = scene_steady();
    model->cluster.slots = 3;
    struct view *view = new_view(model, true);
    struct rng rng;
    rng_seed(&rng, seed, 1, 1);

    char text[4096];
    peer_set paused = 0;
    struct out plan = { text, sizeof(text), 0 };
    out_add(&plan, "cluster 3 seed %llu faults optional\nwait leader\nput y 1\n", U(seed));
    for (int i = 0; i < KEYS; i++) {
        uint32_t peer = (uint32_t)rng_range(&rng, 1, 3);
        const char *key = keys[rng_range(&rng, 0, COUNT(keys) - 1)];
        type_keys(view, model, (char[]){ (char)('0' + peer), '\0' });
        type_keys(view, model, key);

        /* the dashboard would only show an error for these two */
        bool is_paused = peer_in(paused, peer);
        if ((key[0] == 'c' && !is_paused) || (key[0] == 'Z' && is_paused)) view->outgoing[0] = '\0';
        else if (key[0] == 'c' || key[0] == 'Z') paused ^= peer_bit(peer);

        bool is_write = key[0] == 'w';
        out_add(&plan, "%s%s\nwait %llums\n", view->outgoing, is_write ? " nowait" : "",
                U(rng_range(&rng, 1, 700)));
        if (is_write) {
            const char *target = strstr(view->outgoing, " on ");
            session.peers[session.write_count] = target != NULL ? (uint32_t)(target[4] - '0') : 0;
            snprintf(session.lines[session.write_count++], 32, "%.31s", view->outgoing);
        }
        view->outgoing[0] = '\0';
    }
    out_add(&plan, "heal\nresume all\nwait 10s\nput y 2\nwait 1s\n");

    free(view);
    model_free(model);
    return sandbox_file("keys.plan", text);
}

/* The first operation of the plan is not one of the typed writes. */
static bool is_typed(uint32_t number)
{
    return number >= 2 && number - 2 < session.write_count;
}

static enum history_status status_in_history(uint32_t number)
{
    assert_in_range(number, 1, session.history.count);
    return session.history.operations[number - 1].status;
}

static const char *committed_text(uint64_t index)
{
    const struct cluster_state *end = recording_end_state(session.recording);
    for (uint32_t id = 1; id <= end->slots; id++)
        if (end->peer[id].page.commit_index >= index)
            return entries_text(recording_texts(session.recording), id, index,
                                state_term_at(end, id, index));
    return "nothing";
}

/* ---- judging ---- */

static void check_row(const struct tracked_write *write)
{
    char text[SPANS_BYTES];
    spans_text(&write->status, SPAN_ALL, text, sizeof(text));
    enum history_status status = status_in_history(write->operation);
    bool says_ok = strncmp(text, "ok", 2) == 0;
    if (says_ok) assert_int_equal(status, HISTORY_OK);
    if (write->is_lost && !says_ok) assert_int_not_equal(status, HISTORY_OK);
    seen.lost += write->is_lost;
    seen.lost_after_ok += write->is_lost && says_ok;

    const char *claim = strstr(text, "committed as entry ");
    if (claim == NULL) return;

    uint64_t index = strtoull(claim + strlen("committed as entry "), NULL, 10);
    assert_in_range(index, 1, INDEX_MAX - 1);
    assert_int_not_equal(status, HISTORY_FAIL);
    assert_string_equal(committed_text(index), "put x 1");
    if (session.owner[index] == 0) session.owner[index] = write->operation;
    assert_int_equal(session.owner[index], write->operation);
    seen.committed++;
}

static void check_bar(const struct model *model, const struct client_operation *operation)
{
    char text[64];
    client_model_add_answer(&(struct out){ text, sizeof(text), 0 }, model, operation);
    enum history_status status = status_in_history(operation->bar.call.extra);

    if (strncmp(text, "ok", 2) == 0) assert_int_equal(status, HISTORY_OK);
    else if (strcmp(text, "refused") == 0) assert_int_equal(status, HISTORY_FAIL);
    else if (strcmp(text, "no answer") == 0) assert_int_equal(status, HISTORY_UNKNOWN);
}

static void reply(struct writes *writes, const struct model *model, uint32_t number)
{
    bool is_ok = status_in_history(number) == HISTORY_OK;
    struct command_reply reply = { is_ok ? COMMAND_DONE : COMMAND_FAILED,
                                   .operation_number = number };
    snprintf(reply.operation, sizeof(reply.operation), "%s", session.lines[number - 2]);
    snprintf(reply.text, sizeof(reply.text), "%s", is_ok ? "ok" : "failed");
    writes_reply(writes, model, &reply);
}

/* Show the run as the dashboard would have, with a frame at each event of a write. */
static void check_frames(void)
{
    struct model *model = recording_model(session.recording);
    struct writes writes = { 0 };
    struct trace_event event;

    for (uint64_t at = 1; recording_event(session.recording, at, &event); at++) {
        bool is_last = at + 1 == recording_end(session.recording);
        bool has_write = trace_names_operation(event.kind) && is_typed(event.extra);
        if (!has_write && !is_last) continue;

        if (has_write && event.kind == TRACE_CALLED) {
            recording_show(session.recording, at - 1, model);
            writes_add(&writes, model, session.lines[event.extra - 2],
                       session.peers[event.extra - 2]);
        }
        recording_show(session.recording, at, model);
        /* a failure stops the run, but the dashboard goes on showing its last moment */
        model->now_ns = event.time_ns + (is_last ? NS_PER_S : 0);
        writes_update(&writes, model);
        bool is_answer = event.kind == TRACE_ANSWERED || event.kind == TRACE_CONFLICTING;
        if (has_write && is_answer) reply(&writes, model, event.extra);

        for (uint32_t i = 0; i < WRITES; i++)
            if (writes.write[i].operation != 0) check_row(&writes.write[i]);
        for (uint32_t i = 0; i < model->client.count; i++)
            check_bar(model, &model->client.operation[i]);
    }
    model_free(model);
}

static void check_explanation(bool answers_early)
{
    static struct explanation explanation;
    if (!election_explain(session.recording, &explanation)) return;
    if (!lost_entry_explain(session.recording, &explanation)) return;

    const char *last = explanation.step[explanation.count - 1].text;
    bool has_lost_write = recording_failure(session.recording) == FAILURE_WRITE_LOST;
    if (strstr(last, "A client got \"ok\"") != NULL) assert_true(answers_early);
    if (strstr(last, "no client got") != NULL) assert_false(has_lost_write);
}

static const struct cluster_row {
    const char *name, *option;
    bool answers_early;
} programs[] = {
    { "Ringside's own Raft", "--no-shrink", false },
    { "the template", "--node=examples/raft.py", false },
    { "a node that answers early", "--node=tests/host/programs/variant.py flawed answers-early",
      true },
};

static void nothing_contradicts_the_history(void **state)
{
    const struct cluster_row *row = *state;
    memset(&seen, 0, sizeof(seen));
    for (uint64_t seed = 1; seed <= 16; seed++) {
        session = (struct session){ 0 };
        const char *plan = press_keys(seed);
        struct output run = RUN("sim", row->option, "--no-shrink", "--record",
                                sandbox_path("a.rec"), "--history", sandbox_path("a.jsonl"), plan);
        if (run.code != 0 && !(row->answers_early && run.code == 3))
            fail_msg("%s%s", run.out, run.err);

        bool is_truncated;
        assert_int_equal(recording_load(sandbox_path("a.rec"), &session.recording, &is_truncated),
                         ERR_OK);
        assert_int_equal(history_load(&session.history, sandbox_path("a.jsonl")), ERR_OK);
        check_frames();
        check_explanation(row->answers_early);
        history_free(&session.history);
        recording_free(session.recording);
    }

    assert_true(seen.committed > 0 && seen.lost > 0);
    assert_int_equal(seen.lost_after_ok > 0, row->answers_early);
}

int main(void)
{
    GROUP_ROWS_WITH(programs, name, nothing_contradicts_the_history, sandbox_setup,
                    sandbox_teardown);
    TESTS_IN(SHORT_RUN, "Ringside's own Raft");
    TESTS_IN(MEDIUM_RUN, "*");

    frames_open();
    int failed = group_run("one record");
    frames_close();
    return failed;
}

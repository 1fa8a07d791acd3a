/* tests/replay/explain/explain_test.c - what the dashboard explains: elections, lost writes and
 * replies. */
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "replay/explain/election.h"
#include "replay/explain/lost_entry.h"
#include "replay/model/replay.h"
#include "replay/model/summary/summary.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"
#include "tests/harness/viz/stories.h"
#include "tests/harness/wording.h"
#include "viz/view/playback.h"

/* A peer reports its new term before its new role, but no moment may show a mix of the two. */
static void assert_new_term_makes_a_follower(const struct recording *recording)
{
    struct model *model = recording_model(recording);
    const struct model_peer *peer = model->cluster.peer;
    struct trace_event event;
    for (uint64_t at = recording_first(recording); recording_event(recording, at, &event); at++) {
        if (event.kind != TRACE_TERM_SEEN) continue;
        recording_show(recording, at, model);
        assert_int_equal(peer[event.self].page.role, FOLLOWER);
    }
    model_free(model);
}

/* A leader that has just stepped down must also have a timer. */
static void assert_followers_have_timers(const struct replay *replay)
{
    struct model *model = replay->model;
    struct view *view = replay->view;
    uint32_t left_ppm;
    assert_true(playback_explain(view, replay->recording, NULL));
    for (uint32_t i = 0; i < view->playback.explanation.count; i++) {
        playback_show(view, model);
        for (uint32_t id = 1; id <= model->cluster.slots; id++)
            if (strcmp(summary_peer(&model->cluster, id), "follower") == 0)
                assert_true(state_timer_left_ppm(&model->cluster, id, &left_ppm));
        playback_turn_step(view, false);
    }
}

/* Check that the title and steps that `v` shows for a plan contain the phrases, in this order. Each
 * step ends with the peers and the index that it highlights, as in "<1 2 @3>". */
static void assert_explanation(const char *faults, const char *const *phrases)
{
    struct recording *recording = record_faults(faults);
    struct explanation explanation;
    char text[EXPLANATION_STEPS * EXPLANATION_TEXT];
    struct out out = { text, sizeof(text), 0 };
    assert_new_term_makes_a_follower(recording);
    assert_true(election_explain(recording, &explanation));
    lost_entry_explain(recording, &explanation);
    out_add(&out, "%s\n", explanation.title);
    for (uint32_t i = 0; i < explanation.count; i++) {
        out_add(&out, "%s <", explanation.step[i].text);
        out_peers(&out, explanation.step[i].peers);
        out_add(&out, " @%llu>", U(explanation.step[i].index));
        if (explanation.step[i].deleters != 0) {
            out_add(&out, " term %llu is deleted on ", U(explanation.step[i].deleted_term));
            out_peers(&out, explanation.step[i].deleters);
        }
        out_add(&out, "\n");
    }
    assert_phrases(text, phrases);
    struct replay replay = replay_open(recording);
    assert_followers_have_timers(&replay);
    replay_close(&replay);
}

static void election_steps_give_reasons(void **state)
{
    UNUSED(state);
    assert_explanation("at 1s kill 1\nwait 1s\n",
                       (const char *[]){ "How peer ", " won term 2\nLeader 1 is dead", "times out",
                                         "not voted for another peer",
                                         "The votes are on their way.",
                                         "<<BECAME_LEADER story term=2>> once it has 3 of 5 votes, "
                                         "a majority. It won because it timed out first. ",
                                         NULL });
    assert_explanation(
        "at 1s timeout all\nwait 1s\n",
        (const char *[]){
            "Why the vote in term 2 split\nPeer 1 leads term 1. ",
            "The plan makes peers 2, 3, 4 and 5 time out early.", "Peers 2, 3, 4 and 5 time out",
            "Leader 1 is now stale", "Peer 1 <<STEPPED_DOWN>>",
            ": a leader that sees a higher term (2)",
            "The vote is split: a peer has one vote per term",
            "Peers 1 and 3 voted for 3; peers 2, 4 and 5 for themselves. The new timers",
            "<<BECAME_LEADER story term=3>>", "timed out first this time", NULL });
    assert_explanation(
        "at 1s kill 1\ntimeout all\nwait 50ms\ntimeout all\nwait 50ms\n",
        (const char *[]){ "Why the vote in term 3 split\n", "The vote is split", NULL });
    assert_explanation(
        "at 1s cut 2 > 3 4 5\ntimeout 2\nwait 15ms\ntimeout 3\nwait 1s\n",
        (const char *[]){
            "Peers 2 and 3 time out",
            "Leader 1 sees this higher term and <<STEPPED_DOWN>>. Some peers have already replied.",
            "because its request reached its voters first", NULL });
    assert_explanation("at 1s kill 1\nrestart 1\nskew -50% on 1\nwait 1s\n",
                       (const char *[]){ "Peer 1 no longer leads", NULL });
    /* the new leader cannot send, so the step must not promise a commit */
    assert_explanation(
        "at 1s isolate 1\npropose old on 1\ntimeout 2\nwait 100ms\ncut 2 > rest\n"
        "propose new on 2\nwait 10ms\nheal\nwait 1s\n",
        (const char *[]){ "peer 2, <<PROPOSED story entries='entry 3' commands=\"new\" term=2>>. <",
                          NULL });
    assert_explanation("at 1s partition 1 | 2 3 | 4 5\nwait 1s\n",
                       (const char *[]){ "Why no candidate has won yet\n", " elections in terms ",
                                         "cut links block the votes", " vote messages are lost",
                                         NULL });
    assert_explanation("at 1s kill 1\ntimeout 2\nwait 50ms\nrestart 1\ntimeout 1\nwait 1ms\n",
                       (const char *[]){ "Why no other candidate can win term 2\n", NULL });
    assert_explanation(
        "at 1s isolate 5\nwait 2s\nheal\nwait 1s\n",
        (const char *[]){ "Peer 5 was cut off when it asked", "its last attempts",
                          "All links work now. Peer 5's failed elections have raised its term",
                          "reaches leader 1. Peer 1 <<STEPPED_DOWN>>",
                          "peer 5's higher term made leader 1 step down (no pre-vote).", NULL });
    assert_explanation("at 1s isolate 5\nkill 1\nwait 2s\n",
                       (const char *[]){ "Leader 1 is dead", "<<BECAME_LEADER story term=2>>",
                                         "first on its side", NULL });
    assert_explanation(
        "at 1s delay 20ms on 2 > 3\nkill 1\ncut 2 > 4\ncut 2 > 5\ntimeout 2\ntimeout 3\n"
        "timeout 3\ndelay 30ms on 3 > 4\ndelay 30ms on 3 > 5\nwait 200ms\n",
        (const char *[]){ "Peers 2 and 3 each have fewer than", "<<BECAME_LEADER story term=3>>",
                          NULL });
    assert_explanation("at 1s isolate 5\nput a b\nkill 1\nheal\ntimeout 5\nwait 1s\n",
                       (const char *[]){ " 5: 5's log is behind",
                                         "Peer 5 has fewer than the 3 votes needed",
                                         "<<BECAME_LEADER story>>",
                                         "Peer 5 also tried, but its log was behind.", NULL });
}

/* Right after a kill, the last election is not the one that the user asks about. */
static void v_waits_for_the_next_election(void **state)
{
    UNUSED(state);
    for (int is_over = 0; is_over < 2; is_over++) {
        struct replay replay = replay_open(
            record_faults(is_over ? "at 1s kill 1\nwait 1s\n" : "at 1s kill 1\nwait 10ms\n"));
        type_keys(replay.view, replay.model, "v");
        assert_int_equal(replay.view->playback.explanation.count > 0, is_over);
        assert_int_equal(wcsstr(replay.view->message, L"has not begun") == NULL, is_over);
        char *frame = frame_text(replay.model, replay.view, 80, 24);
        assert_int_equal(strstr(frame, "esc close") != NULL, is_over);
        assert_null(strstr(frame, "end live"));
        free(frame);
        if (is_over) {
            assert_true(view_refuse_command(replay.view));
            assert_int_equal(
                wcscmp(replay.view->message, L"commands need the live cluster: press Esc"), 0);
        }
        type_keys(replay.view, replay.model, "\033"); /* Esc closes the explanation */
        assert_false(replay.view->past || replay.view->playback.explanation.count > 0);
        replay_close(&replay);
    }
}

static void all_lost_writes_are_named(void **state)
{
    UNUSED(state);
    /* peer 2 gets only the first write */
    assert_explanation(
        "at 1s partition 1 2 | rest\npropose a on 1\nwait 10ms\ncut 1 > 2\npropose b on 1\n"
        "wait 1s\nheal\nwait 1s\n",
        (const char *[]){ "Why entries 2..3 were lost",
                          "<<PROPOSED story entries='entries 2..3' commands='\"a\", \"b\"'>>",
                          "peer 1 <<TRUNCATED story entries='entries 2..3' commands='\"a\", "
                          "\"b\"'>> and takes the current leader's entries. ",
                          "Peer 2 also <<TRUNCATED story entries='entry 2'>>.",
                          "were never committed. Raft allows such a loss", NULL });
    /* `propose` has no client, so only the answers to these writes are known */
    assert_explanation(
        "at 1s isolate 1\nput a 1 on 1 nowait\nput b 2 on 1 nowait\nwait 2s\nheal\nwait 1s\n",
        (const char *[]){ "no client got \"ok\" for them. That makes the loss safe", NULL });
    assert_explanation(
        "at 1s load put 50/s\npartition 1 2 | rest\nwait 1s\nheal\nwait 1s\n",
        (const char *[]){
            "Leader 1 <<PROPOSED story entries='entries 2..*' commands='k*=c* more' term=1>>",
            "Peer 2 also <<TRUNCATED story entries='entries 2..'>>", NULL });
    assert_explanation("at 1s fail-disk eio on 1\npropose a on 1\nwait 20ms\npropose b on 1\n"
                       "wait 1s\nfail-disk off\nwait 1s\n",
                       (const char *[]){ "so it sends no heartbeats", "already in a later term",
                                         "\nPeer 1 <<STEPPED_DOWN>>", NULL });
    /* two partitions leave two stale leaders */
    assert_explanation(
        "at 1s isolate 1\npropose a on 1\ntimeout 2\nwait 100ms\npartition 1 | 2 | rest\n"
        "propose b on 2\npropose c on 2\nwait 1300ms\nheal\nwait 1s\n",
        (const char *[]){
            "peer 1 <<TRUNCATED story entries='entry 2' commands='\"a\"'>> and takes the current "
            "leader's entries. ",
            "Peer 2 also <<TRUNCATED story entries='entries 3..4' commands='\"b\", \"c\"'>>.",
            NULL });
}

static void split_vote_takes_six_steps_in_the_order_of_terms(void **state)
{
    UNUSED(state);
    static const char *const plans[] = {
        "at 1s timeout all\nwait 1s\n",
        "at 1s delay 20ms..40ms on all\ntimeout all\nwait 25ms\ntimeout 3\nwait 1s\n",
    };
    for (size_t i = 0; i < COUNT(plans); i++) {
        struct recording *recording = record_faults(plans[i]);
        struct explanation steps;
        uint32_t stale = 0;
        bool has_term_3 = false;
        assert_true(election_explain(recording, &steps));
        assert_int_equal(steps.count, 6);
        for (const struct explanation_step *step = steps.step; step < steps.step + 6; step++) {
            stale += strstr(step->text, "is now stale") != NULL;
            if (has_term_3) assert_null(strstr(step->text, "term 2"));
            has_term_3 |= strstr(step->text, "term 3") != NULL ||
                          find_worded(step->text, "<<BECAME_CANDIDATE term=3>>") != NULL;
        }
        assert_int_equal(stale, 1);
        recording_free(recording);
    }
}

static void candidacy_in_the_old_leaders_term_is_left_out(void **state)
{
    UNUSED(state);
    struct recording *recording =
        record_faults("at 1s kill 1\nwait 1s\nrestart 1\ntimeout all\nwait 1s\n");
    struct explanation steps;
    assert_true(election_explain(recording, &steps));
    assert_non_null(find_worded(steps.step[1].text, "<<BECAME_CANDIDATE term=3>>"));
    for (uint32_t i = 1; i < steps.count; i++) assert_null(strstr(steps.step[i].text, "in term 2"));
    recording_free(recording);
}

static void old_election_is_named_and_starts_at_the_kill(void **state)
{
    UNUSED(state);
    struct replay replay =
        replay_open(record_faults("at 1s timeout 2\nat 2s kill 2\nat 6s drop 1% on all\n"));
    const struct explanation *steps = &replay.view->playback.explanation;
    replay.view->strip.lesson.state = LESSON_WAITS;
    assert_true(playback_explain(replay.view, replay.recording, NULL));
    playback_show(replay.view, replay.model);
    assert_ptr_equal(strstr(steps->step[0].text, "Leader 2 is dead"), steps->step[0].text);
    assert_non_null(strstr(steps->title, " won term 3"));
    assert_int_equal(replay.model->cluster.leaderless_ns, 0);
    assert_int_equal(steps->step[2].peers,
                     steps->step[1].peers); /* the candidate, not its voters */
    assert_int_equal(strip_rows(replay.view, &(struct area){ .columns = 80 }), 0);
    replay_close(&replay);
}

static void long_headline_keeps_the_label_and_the_time(void **state)
{
    UNUSED(state);
    struct replay replay =
        replay_open(record_faults("at 1s kill 5\npartition 1 2 | rest\nwait 1s\n"));
    recording_show(replay.recording, recording_end(replay.recording) - 1, replay.model);
    char *text = frame_text(replay.model, replay.view, 80, 24);
    assert_true(strstr(text, "00:0") < strchr(text, '\n'));
    free(text);
    assert_true(playback_explain(replay.view, replay.recording, NULL));
    text = frame_text(replay.model, replay.view, 80, 24);
    assert_ptr_equal(strstr(text, " No side has a majority."), text);
    assert_non_null(strstr(text, "EXPLAIN"));
    free(text);
    replay_close(&replay);
}

/* Peer 2 is cut off as soon as it has won, so its noop is its only entry. */
static void lost_noop_does_not_hide_the_election(void **state)
{
    UNUSED(state);
    struct recording *recording = record_faults(
        "at 1s timeout 2\nawait election within 1s\nisolate 2\nwait 1s\nheal\nwait 1s\n");
    struct explanation steps = { 0 };
    assert_true(lost_entry_explain(recording, &steps));

    assert_true(election_explain(recording, &steps));
    assert_false(lost_entry_explain(recording, &steps));
    recording_free(recording);
}

static void lost_write_is_explained(void **state)
{
    UNUSED(state);
    struct recording *recording =
        record_faults("at 1s partition 1 2 | rest\nwait 1s\npropose 1\npropose 1\npropose 1\n"
                      "wait 100ms\nheal\ndelay 20ms on 3 4 5 > 1\nwait 1s\n");
    struct explanation steps = { 0 };
    assert_true(lost_entry_explain(recording, &steps));
    assert_int_equal(steps.also_deleted[2], 2);
    recording_free(recording);
    assert_explanation("at 1s partition 1 2 | rest\nwait 1s\npropose 1\nwait 100ms\nheal\n"
                       "delay 20ms on 3 4 5 > 2\nwait 1s\n",
                       (const char *[]){ "peer 1 <<TRUNCATED story entries='entry 2'>>",
                                         "Peer 2 also <<TRUNCATED story entries='entry 2'>>",
                                         "@2> term 1 is deleted on 1 2\n", NULL });
    assert_explanation(
        "at 1s partition 1 2 | rest\nwait 1s\npropose 1\nwait 100ms\nheal\nwait 1s\n",
        (const char *[]){
            "Why \"1\" was lost\nLeader 1 is cut off",
            "<<BECAME_LEADER story term=2>>. Peer 1 has not heard",
            "Leader 1 <<PROPOSED story entries='entry 2'>>", "cut off from the majority",
            "All links work now", "<<STEPPED_DOWN>>", "sends entry 2 (a noop) from term 2. ",
            "Same index, different term: peer 1 <<TRUNCATED story entries='entry 2'>>",
            "Peer 2 also <<TRUNCATED story entries='entry 2'>>", "now have leader",
            "only 2 of 5 peers and was never committed", "Raft allows such a loss", NULL });
    assert_explanation(
        "at 1s isolate 1\npropose 1\nwait 1s\nput a b\nkill 2 3 4 5\nrestart 2 3 4 5\nwait 1s\nput "
        "c d\nheal\nwait 1s\n",
        (const char *[]){ "The new leader", "requires entry ",
                          "(prevLogIndex) to be from term 2 (prevLogTerm)", "retries",
                          "from term 2. ",
                          "peer 1 <<TRUNCATED story entries='entries 2..3' commands='\"1\", a=b'>>",
                          "Its entry 5 (c=d) survives", "<1 2 @5>", "never committed", NULL });
    assert_explanation(
        "at 1s isolate 1\npropose 1\nwait 1s\nheal\nwait 1s\ntimeout 1\nwait 1s\n",
        (const char *[]){ "Peer 1 times out", "Peer 1 <<BECAME_LEADER story>>", NULL });
}

/* The leader needs several requests to send all the entries that peers 1 and 2 lack. */
static void lost_write_ends_when_the_repair_is_complete(void **state)
{
    UNUSED(state);
    struct recording *recording =
        record_faults("at 1s partition 1 2 | rest\npropose 1\nwait 1s\n"
                      "load put 200/s bytes 4000\nwait 1s\nload off\nheal\n"
                      "wait 2s\n");
    struct explanation steps = { 0 };
    struct model *model = recording_model(recording);
    const struct cluster_state *cluster = &model->cluster;
    assert_true(lost_entry_explain(recording, &steps));
    recording_show(recording, steps.step[steps.count - 1].position, model);
    for (uint32_t id = 1; id <= 2; id++) {
        assert_int_equal(cluster->peer[id].page.last_index, cluster->log_end);
        assert_int_equal(cluster->peer[id].page.commit_index, cluster->commit_index);
    }
    assert_non_null(strstr(steps.step[steps.count - 2].text, "Peers 1 and 2 now have leader "));
    model_free(model);
    recording_free(recording);
}

static void refusal_of_a_newer_log_is_a_mistake(void **state)
{
    UNUSED(state);
    struct recording *recording = recording_new(&(struct recording_header){ .slots = 3 }, 0, 0);
    struct explanation steps;
    const struct trace_event events[] = {
        { 1, TRACE_BECAME_CANDIDATE, .self = 1, .term = 6 },
        { 2, TRACE_VOTE_REJECTED_LOG, .self = 2, .other = 1, .term = 6, .candidate_last_term = 5,
          .candidate_last_index = 3, .voter_last_term = 4, .voter_last_index = 9 },
        { 3, TRACE_VOTE_REJECTED_TERM, .self = 1, .other = 3, .term = 6, .stale_term = 5 },
    };
    for (size_t i = 0; i < COUNT(events); i++)
        recording_add(recording, &events[i], events[i].time_ns);
    assert_true(election_explain(recording, &steps));
    assert_non_null(strstr(steps.step[1].text, "'s log is up to date"));
    assert_non_null(strstr(steps.step[2].text, "3 asks in term 5, but term 6"));
    recording_free(recording);
}

static void step_highlights_its_peers_and_its_index(void **state)
{
    UNUSED(state);
    struct model *model = scene_figure_7();
    struct view *view = new_view(model, false);
    struct explanation_step *step = &view->playback.explanation.step[0];
    state_derive(&model->cluster);
    view->playback.explanation.count = 1;
    char *plain = frame_colors(model, view, 200, 60);
    step->peers = peer_bit(1);
    char *before = frame_colors(model, view, 200, 60);
    step->index = model->cluster.log_end;
    char *after = frame_colors(model, view, 200, 60);
    assert_string_not_equal(plain, before);
    assert_string_not_equal(before, after);
    free(plain);
    free(before);
    free(after);
    free(view);
    free(model);
}

static void win_outranks_a_late_candidacy(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    const struct trace_event events[] = {
        { 100 * NS_PER_S, TRACE_BECAME_LEADER, .self = 1, .term = 30 },
        { 101 * NS_PER_S, TRACE_BECAME_CANDIDATE, .self = 2, .term = 30 },
    };
    for (size_t i = 0; i < COUNT(events); i++) feed_add(&model->feed, &events[i]);
    struct view *view = new_view(model, true);
    char *text = frame_text(model, view, 80, 24);
    assert_non_null(find_worded(text, "\n 01:40.000 peer 1 <<BECAME_LEADER term=30>>"));
    free(text);
    free(view);
    free(model);
}

/* At 80 columns, the latest event keeps its reason, and the key is on the screen. */
static void latest_event_offers_the_explanation(void **state)
{
    UNUSED(state);
    struct recording_header head = { .slots = 5 };
    struct model *model = scene_steady();
    struct recording *recording = recording_new(&head, 0, 0);
    const struct trace_event events[] = {
        { NS_PER_S, TRACE_BECAME_LEADER, .self = 1, .term = 5 },
        { 2 * NS_PER_S, TRACE_STEPPED_DOWN, .self = 1, .other = 5, .term = 13, .old_term = 5 },
    };
    struct trace_event win = { 0 };
    for (uint32_t i = 0; i < model->feed.count; i++)
        if (model->feed.lines[i].event.kind == TRACE_BECAME_LEADER)
            win = model->feed.lines[i].event;
    win.time_ns = 3 * NS_PER_S;
    win.term = 14;
    for (size_t i = 0; i < COUNT(events); i++) feed_add(&model->feed, &events[i]);
    feed_add(&model->feed, &win);
    model->recording = recording;
    model->cluster.time_ns = 4 * NS_PER_S;
    struct view *view = new_view(model, true);
    char *text = frame_text(model, view, 80, 24);
    assert_non_null(
        find_worded(text, "<<BECAME_LEADER term=14>>: 5's higher term deposed leader 1"));
    assert_non_null(strstr(text, " v explain why leader 1 stepped down"));
    free(text);
    model->cluster.time_ns = 20 * NS_PER_S;
    text = frame_text(model, view, 80, 24);
    assert_null(strstr(text, " v explain why"));
    free(text);
    free(view);
    free(model);
    recording_free(recording);
}

static bool take(void *context, const char *line, char *answer, size_t size)
{
    UNUSED(context);
    UNUSED(line);
    UNUSED(answer);
    UNUSED(size);
    return true;
}

/* A fake supervisor, whose reply is `context`. */
static bool reply_as_given(void *context, struct command_reply *reply)
{
    *reply = *(const struct command_reply *)context;
    return true;
}

static void replies_describe_the_effect(void **state)
{
    UNUSED(state);
    static struct {
        const char *keys;
        struct command_reply reply;
        const wchar_t *shown;
    } rows[] = {
        { ":heal\n", { COMMAND_EXECUTED, VERB_HEAL, .links = 12 }, L"All links work again." },
        { ":heal 1 > 2\n",
          { COMMAND_EXECUTED, VERB_HEAL, .links = 1, .text = "1 link healed, 3 cut now" },
          L"1 link healed, 3 cut now" },
        { ":partition 1 2 | rest\n",
          { COMMAND_EXECUTED, VERB_PARTITION, .links = 12 },
          L"cut links lose every message" },
        { ":drop 5%\n", { COMMAND_EXECUTED, VERB_DROP, .links = 20 }, L"Now in effect: drop 5%." },
        { ":timeout 1\n",
          { COMMAND_EXECUTED, VERB_TIMEOUT_NOW, .peers = 1 << 1 },
          L"Peer 1 started an election." },
    };
    struct model *model = scene_steady();
    struct view *view = new_view(model, true);
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct viz_options options = { .send = take,
                                       .receive = reply_as_given,
                                       .context = &rows[i].reply };
        type_keys(view, model, rows[i].keys);
        commands_send(view, model, &options);
        commands_show_replies(view, model, &options);
        assert_non_null(wcsstr(view->message, rows[i].shown));
    }
    free(view);
    free(model);
}

static void timeout_of_a_node_does_not_claim_an_election(void **state)
{
    UNUSED(state);
    struct model *model = scene_steady();
    model->cluster.program = PROGRAM_NODE;
    struct view *view = new_view(model, true);
    struct command_reply reply = { COMMAND_EXECUTED, VERB_TIMEOUT_NOW, .peers = 1 << 2 };
    struct viz_options options = { .send = take, .receive = reply_as_given, .context = &reply };

    type_keys(view, model, ":timeout 2\n");
    commands_send(view, model, &options);
    commands_show_replies(view, model, &options);
    assert_non_null(wcsstr(view->message, L"Peer 2 should now time out."));

    free(view);
    free(model);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(election_steps_give_reasons),
        cmocka_unit_test(v_waits_for_the_next_election),
        cmocka_unit_test(split_vote_takes_six_steps_in_the_order_of_terms),
        cmocka_unit_test(candidacy_in_the_old_leaders_term_is_left_out),
        cmocka_unit_test(old_election_is_named_and_starts_at_the_kill),
        cmocka_unit_test(long_headline_keeps_the_label_and_the_time),
        cmocka_unit_test(lost_noop_does_not_hide_the_election),
        cmocka_unit_test(lost_write_is_explained),
        cmocka_unit_test(all_lost_writes_are_named),
        cmocka_unit_test(lost_write_ends_when_the_repair_is_complete),
        cmocka_unit_test(refusal_of_a_newer_log_is_a_mistake),
        cmocka_unit_test(step_highlights_its_peers_and_its_index),
        cmocka_unit_test(win_outranks_a_late_candidacy),
        cmocka_unit_test(latest_event_offers_the_explanation),
        cmocka_unit_test(replies_describe_the_effect),
        cmocka_unit_test(timeout_of_a_node_does_not_claim_an_election),
    };
    frames_open();
    int failed = cmocka_run_group_tests_name("explanations", tests, NULL, NULL);
    frames_close();
    return failed;
}

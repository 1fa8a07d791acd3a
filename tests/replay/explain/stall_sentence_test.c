/* tests/replay/explain/stall_sentence_test.c - every place names the cause of a stall in the same
 * sentence. The tests don't know the wording: they compare the places with each other. */
#include "base/exit_code.h"
#include "base/text.h"
#include "tests/harness/control.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#define WIDE "400x40"

struct sentence {
    char clause[512]; /* as in verdicts and errors */
    char text[512];   /* with a capital letter and a period */
};

static struct sentence sentence_of(const char *clause, size_t length)
{
    struct sentence sentence;
    assert_true(length > strlen("peer 1 "));
    snprintf(sentence.clause, sizeof(sentence.clause), "%.*s", (int)length, clause);
    snprintf(sentence.text, sizeof(sentence.text), "%c%.*s.", toupper(clause[0]), (int)length - 1,
             clause + 1);
    return sentence;
}

static void assert_headline(const char *frame, const struct sentence *sentence)
{
    if (strncmp(frame + 1, sentence->text, strlen(sentence->text)) != 0)
        fail_msg("the headline is not '%s':\n%s", sentence->text, frame);
}

static void assert_first_step(const char *frame, const struct sentence *sentence)
{
    const char *step = strstr(frame, " Step 1 of ");
    if (step == NULL || strstr(step, sentence->text) == NULL)
        fail_msg("the first step lacks '%s':\n%s", sentence->text, frame);
}

/* ---- recordings ---- */

#define LED(settings) "cluster " settings " seed 1\ntimeout 1\nwait leader 1\nput a 1\nwait 1s\n"
#define PATIENT LED("3 preset production election 20s..30s")

static const struct recorded_row {
    const char *name;
    /* LATER: only the plan knows what is missing, or the sentence has a number that grows */
    enum { EARLY, LATER } is_known;
    const char *plan, *option;
} recorded_rows[] = {
    { "dead peers", EARLY, LED("5") "kill 3 4 5\nput a 2\n", NULL },
    { "no leader", EARLY, LED("3") "pause 2\nkill 1\nexpect leader within 3s\n", NULL },
    { "failed disks", EARLY, LED("3") "fail-disk eio on 2 3\nput a 2\n", NULL },
    { "three sides", EARLY, LED("5 preset production") "partition 1 2 | 3 4 | 5\nput a 2\n", NULL },
    { "slow disks", EARLY, PATIENT "slow-disk 15s on 2 3\nput a 2\n", NULL },
    { "slow links", EARLY, "cluster 3 seed 1\ndelay 200ms\nexpect leader within 5s\n", NULL },
    { "clients that are cut off", EARLY, PATIENT "cut clients > 1\nput a 2\n", NULL },
    { "no timers", EARLY, "cluster 3 preset hand\nwait 2s\nexpect leader within 2s\n", NULL },
    { "a removed peer", LATER,
      LED("3") "cut all > 3\nremove 3\nwait 5s\nexpect leader 3 within 3s\n", NULL },
    { "a follower that is cut off", LATER,
      LED("3 preset production") "isolate 3\nput a 2\nexpect logs equal within 2s\n", NULL },
    { "idle nodes", LATER, "cluster 3 seed 1\nexpect leader within 9s\n",
      "--node=python3 -S tests/host/programs/stalled.py" },
    { "a silent node", LATER, "cluster 3 seed 1\nexpect commit 1 within 9s\n",
      "--node=python3 -S tests/host/programs/stalled.py leads" },
};

/* Check the first step, and the headlines in the packed frames. */
static void assert_page(const char *recording, const char *from, const struct sentence *sentence,
                        const struct sentence *headline)
{
    char text[1024];
    const char *page = RUN("play", recording, "--from", from, "--html", "-").out;
    snprintf(text, sizeof(text), "&quot;%s", sentence->text);
    assert_contains(page, text);

    const char *frames = strchr(strstr(page, "id=\"frames\""), '>') + 1;
    char *packed = xstrndup(frames, strcspn(frames, "<"));
    snprintf(text, sizeof(text), "base64 -d <'%s' | python3 -Sc '%s' | grep -qFf '%s'",
             sandbox_file("frames", packed),
             "import sys, zlib; print(zlib.decompress(sys.stdin.buffer.read()).decode())",
             sandbox_file("sentence", headline->text));
    free(packed);
    assert_int_equal(system(text), 0);
}

static void recording_quotes_the_verdict(void **state)
{
    const struct recorded_row *row = *state;
    char path[256], at[32];
    snprintf(path, sizeof(path), "%s", sandbox_path("a.rec"));
    struct output run = RUN("sim", "-v", "--no-shrink", "--record", path,
                            sandbox_file("a.plan", row->plan), row->option);
    assert_int_equal(run.code, EXIT_UNMET);
    assert_contains(run.out, "details:\n");

    const char *seen = value_after(run.out, "seen: \"");
    struct sentence sentence = sentence_of(seen, strlen(seen) - 1);
    snprintf(at, sizeof(at), "%.0fms", 1000 * strtod(value_after(run.out, " at: "), NULL) - 1);

    assert_contains(value_after(run.out, "\nFAIL "), sentence.clause);

    /* the verdict takes the view of one peer, but after a split, the headline is about all sides */
    struct sentence headline = sentence;
    if (strstr(row->plan, "partition") != NULL) strcpy(headline.text, "No side has a majority.");

    assert_headline(RUN("play", path, "--dump", "--size", WIDE).out, &headline);
    assert_first_step(RUN("play", path, "--dump", "--size", WIDE, "--keys", "v").out, &sentence);
    assert_page(path, at, &sentence, &headline);

    const char *narrow = RUN("play", path, "--dump").out;
    assert_null(memmem(narrow, strcspn(narrow, "\n"), "...", 3));
    if (row->is_known == LATER) return;

    /* just before the failure, the dashboard has to find the same cause by itself */
    assert_headline(RUN("play", path, "--dump", "--size", WIDE, "--at", at).out, &headline);
}

static void narrow_headline_keeps_its_point(void **state)
{
    UNUSED(state);
    const char *plan = LED("9") "partition 1 2 3 | 4 5 6 | 7 8 9\nput a 2\n";
    RUN("sim", "--no-shrink", "--record", sandbox_path("a.rec"), sandbox_file("a.plan", plan));
    struct sentence point = { .text = "No side has a majority." };
    assert_headline(RUN("play", sandbox_path("a.rec"), "--dump").out, &point);
    assert_headline(RUN("play", sandbox_path("a.rec"), "--dump", "--at=5s").out, &point);
}

/* A cluster that starts, works or holds an election is not stalled. */
static void progress_is_not_called_a_stall(void **state)
{
    static const char *const moments[] = { "1ms", "1500ms", "3050ms", "5s" };
    UNUSED(state);
    char path[256];
    snprintf(path, sizeof(path), "%s", sandbox_path("a.rec"));
    RUN("sim", "--no-shrink", "--record", path,
        sandbox_file("a.plan", "cluster 3 seed 1\nat 1s put a 1\n"
                               "at 3s kill leader\nat 6s put a 2\n"));

    for (size_t i = 0; i < COUNT(moments); i++) {
        char *frame = RUN("play", path, "--dump", "--size", WIDE, "--at", moments[i]).out;
        frame[strcspn(frame, ".")] = '\0';
        bool is_plain = strstr(frame, " leads term ") != NULL || strstr(frame, "o leader") != NULL;
        if (!is_plain) fail_msg("at %s: %s", moments[i], frame);
    }
}

/* In the README's tour, a peer returns with a high term. It deposes the leader, and with these
 * seeds also the next one, which is elected before the others have learned that term. */
static void returning_peer_is_no_stall(void **state)
{
    static const struct {
        int seed, isolated_s, healed_s;
    } tours[] = { { 9, 9, 7 }, { 20, 13, 8 }, { 200, 2, 4 }, { 269, 2, 3 } };
    UNUSED(state);

    for (size_t i = 0; i < COUNT(tours); i++) {
        char plan[256];
        snprintf(plan, sizeof(plan),
                 "cluster 5 seed %d preset watch\ntimeout 4\nwait 3s\nkill 4\nwait 4s\n"
                 "restart 4\nwait 1s\nisolate 4\nput x 1\nwait %ds\nheal\nwait %ds\n"
                 "wait leader\nwait 500ms\n",
                 tours[i].seed, tours[i].isolated_s, tours[i].healed_s);
        RUN("sim", "--record", sandbox_path("a.rec"), sandbox_file("a.plan", plan));

        char *frame = RUN("play", sandbox_path("a.rec"), "--dump", "--size", WIDE).out;
        frame[strcspn(frame, ".")] = '\0';
        assert_contains(frame, " leads term ");
    }
}

/* ---- live clusters ---- */

static const struct live_row {
    const char *name, *fault;
} live_rows[] = {
    { "live: clients that are cut off", "cut clients > 1" }, { "live: dead peers", "kill 2 3" },
    { "live: a slow leader", "slow-disk 15s on 1" },         { "live: held messages", "hold on" },
    { "live: failed disks", "fail-disk eio on 2 3" },
};

/* Compare `status` and the dashboard with the cause that ends the first line of an error. */
static void assert_live_places(struct ringside *cluster, const char *error)
{
    const char *end = error + strcspn(error, "\n"), *cause = end;
    while (cause > error && cause[-1] != ';') cause--;
    struct sentence sentence = sentence_of(cause + 1, (size_t)(end - cause - 1));
    char line[600];
    snprintf(line, sizeof(line), ": %s\n", sentence.clause);

    assert_contains(RUN("status", cluster->name).out, line);
    assert_headline(RUN("watch", cluster->name, "--dump", "--size", WIDE).out, &sentence);
    assert_first_step(RUN("watch", cluster->name, "--dump", "--size", WIDE, "--keys", "v").out,
                      &sentence);
}

static void live_places_agree_with_the_client(void **state)
{
    const struct live_row *row = *state;
    struct ringside cluster;
    ringside_up(&cluster, 3, (const char *const[]){ "--election", "200s..300s", NULL });
    control_do(&cluster.control, "timeout 1");
    control_do(&cluster.control, "put a 0");
    control_do(&cluster.control, "%s", row->fault);

    assert_live_places(&cluster, RUN("put", "--name", cluster.name, "a", "1").err);
    ringside_down(&cluster);
    ringside_close(&cluster);
}

/* Just after a commit, `status` may name a cause while the dashboard does not show a stall yet. */
static bool blames_removed_peer(struct ringside *cluster, json_t **status)
{
    json_decref(*status);
    control_do(&cluster->control, "rate 1");
    RUN("status", cluster->name); /* gives the cluster some time */
    control_do(&cluster->control, "rate 0");

    *status = control_ask_ok(&cluster->control, "status");
    const char *cause =
        json_string_value(json_object_get(json_object_get(*status, "diagnosis"), "cause"));
    if (cause == NULL || strstr(cause, "removed") == NULL) return false;

    const char *screen = RUN("watch", cluster->name, "--dump", "--size", WIDE).out;
    return strstr(screen, "eer 3 was removed") != NULL;
}

static void dashboard_sees_what_the_peers_have_done(void **state)
{
    UNUSED(state);
    struct ringside cluster;
    json_t *status = NULL;
    ringside_up(&cluster, 3, (const char *const[]){ "--preset", "fast", NULL });
    control_do(&cluster.control, "put a 1");
    json_decref(control_ask(&cluster.control, "transfer 1"));
    control_do(&cluster.control, "cut all > 3");
    json_decref(control_ask(&cluster.control, "remove 3"));

    WAIT_UNTIL(blames_removed_peer(&cluster, &status));
    json_decref(status);
    ringside_down(&cluster);
    ringside_close(&cluster);
}

static void add_test(const char *name, CMUnitTestFunction test, const void *row)
{
    group_add_test(&(struct CMUnitTest){ name, test, sandbox_setup, sandbox_teardown_failed,
                                         (void *)(uintptr_t)row });
}

int main(void)
{
    for (size_t i = 0; i < COUNT(recorded_rows); i++)
        add_test(recorded_rows[i].name, recording_quotes_the_verdict, &recorded_rows[i]);
    add_test("progress is not called a stall", progress_is_not_called_a_stall, NULL);
    add_test("a returning peer is no stall", returning_peer_is_no_stall, NULL);

    for (size_t i = 0; i < COUNT(live_rows); i++)
        add_test(live_rows[i].name, live_places_agree_with_the_client, &live_rows[i]);
    add_test("live: a removed peer", dashboard_sees_what_the_peers_have_done, NULL);
    group_add_test(&(struct CMUnitTest)IN_SANDBOX_FAILED(narrow_headline_keeps_its_point));

    TESTS_IN(MEDIUM_RUN, live_rows[0].name); /* each client waits for 8 seconds */
    ROWS_IN(LONG_RUN, live_rows, name);
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("stall_sentence");
}

/* tests/host/server_alarms_test.c - a server that is correct by construction is never blamed, and
 * its broken variant always is, whichever optional parts its script has. */
#include "base/exit_code.h"
#include "base/text.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/seccomp.h"
#include "tests/harness/sizes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define MODEL "python3 -S tests/host/programs/model_server.py"

static const char *const statuses[] = { "role", "no-status", "term" };
static const char *const refusals[] = { "ConnectionRefusedError", "Refused" };
static const char *const outages[] = { "fails", "hangs" };
static const char *const boots[] = { "fast", "slow" };
enum {
    BATCH = COUNT(statuses) * COUNT(refusals),
    VARIANTS = BATCH * COUNT(outages) * COUNT(boots)
};

/* The lasting faults of random plans. Each format takes a peer. */
static const char *const faults[] = { "pause %s", "isolate %s", "kill %s", "cut %s > rest" };
#define REPAIR "heal\nresume all\nrestart all\n"

static bool has_status(size_t variant)
{
    return strcmp(statuses[variant % COUNT(statuses)], "no-status") != 0;
}

/* These tests follow the steps, which only -v shows. */
static void start_variant(struct program *program, size_t variant, const char *flaw,
                          const char *plan)
{
    skip_without_namespaces();
    skip_without_seccomp();

    char name[32], server[512];
    snprintf(name, sizeof(name), "store-%zu%s", variant, flaw);
    mkdir(sandbox_path(name), 0700);
    snprintf(server, sizeof(server), MODEL " %s %s %s %s %s %s", sandbox_path(name), flaw,
             statuses[variant % COUNT(statuses)],
             refusals[variant / COUNT(statuses) % COUNT(refusals)],
             outages[variant / BATCH % COUNT(outages)], boots[variant / BATCH / COUNT(outages)]);

    snprintf(name, sizeof(name), "%zu%s.plan", variant, flaw);
    program_start(program, (const char *const[]){ "run", "-v", "--server", server,
                                                  sandbox_file(name, plan), NULL });
}

static struct output finish(struct program *program, size_t variant, int code)
{
    struct output output = program_finish(program);
    if (output.code != code)
        fail_msg("variant %zu: exit code %d: %s%s", variant, output.code, output.out, output.err);
    sandbox_delete_warning_logs(output.out);
    return output;
}

/* Return the text from the verdict on, without the steps and fields that -v puts before it. */
static const char *verdict_in(const char *out)
{
    const char *verdict = strstr(out, "\nFAIL ");
    assert_non_null(verdict);
    return verdict;
}

static void add_fault(struct out *plan, size_t variant, size_t fault)
{
    const char *format = faults[fault % COUNT(faults)], *peer = strstr(format, "%s");
    if (has_status(variant)) out_add(plan, "wait leader within 60s\n");
    out_add(plan, "%.*s%s%s\n", (int)(peer - format), format, has_status(variant) ? "leader" : "1",
            peer + 2);
}

/* After each fault, write as a random plan does, or only once. */
static void write_plan(struct out *plan, size_t variant, size_t fault_count)
{
    out_add(plan, "cluster 3\nput k 0\n");
    for (size_t i = 0; i < fault_count; i++) {
        add_fault(plan, variant, variant + i);
        out_add(plan, "wait %dms\n", (variant + i) % 3 == 0 ? 1 : 700);

        bool writes_once = (variant / BATCH + i) % 2 == 0;
        out_add(plan, "repeat 1\n%sput %zu 1\nexpect value %zu 1 within 60s\nend\n",
                writes_once ? "" : "every 1400ms ", i, i);
        if (has_status(variant)) out_add(plan, "wait leader within 60s\n");
        out_add(plan, REPAIR);
    }
    out_add(plan, "power-cut all\n" REPAIR "expect value k 0 within 60s\nexpect linearizable\n");
}

static void wait_for_first_step(const struct program *program)
{
    WAIT_UNTIL(program_has_printed(program->out, " line 2: ") || program_ended(program));
}

/* The runs mostly wait, so a batch of them runs at once. But they start in pairs: on a busy
 * machine, 36 scripts that start together cannot all answer `init` in time. */
static void correct_server_passes_and_broken_one_fails(void **state)
{
    size_t first = *(const size_t *)*state, count = SHORT_OR_LONG(1, BATCH);
    struct program correct[BATCH], broken[BATCH];
    for (size_t i = 0; i < count; i++) {
        char text[2048];
        write_plan(&(struct out){ text, sizeof(text), 0 }, first + i,
                   SHORT_OR_LONG(2, COUNT(faults)));
        start_variant(&correct[i], first + i, "", text);

        struct out plan = { text, sizeof(text), 0 };
        out_add(&plan, "cluster 3\nput k 1\n");
        add_fault(&plan, first + i, first + i + 1);
        out_add(&plan, "wait 700ms\nput k 2\nwait value k\n");
        start_variant(&broken[i], first + i, "broken", text);

        wait_for_first_step(&correct[i]);
        wait_for_first_step(&broken[i]);
    }

    for (size_t i = 0; i < count; i++) {
        assert_null(strstr(finish(&correct[i], first + i, EXIT_OK).out, "term 0"));

        /* a server's threads run concurrently, so its last input need not be what it answers */
        const char *out = finish(&broken[i], first + i, EXIT_UNSAFE).out;
        assert_contains(verdict_in(out), "answers read key=\"k\"");
        assert_null(strstr(out, "from a client"));
        assert_null(strstr(out, "last report"));
    }
    sandbox_delete_node_logs();
}

/* The first attempt fails at peer 1, and overwrites the second put after `heal`. If both attempts
 * were one operation, the last read would look stale. */
static void abandoned_attempt_may_take_effect_later(void **state)
{
    UNUSED(state);
    struct program program;
    start_variant(&program, 1, "",
                  "cluster 3\nput a 1 on 1\nisolate 1\nwait 1s\nput k 1\nput k 2\nheal\n"
                  "expect value k 1 within 60s\nexpect linearizable\n");
    assert_contains(finish(&program, 1, EXIT_OK).out, "may still take effect");
}

/* Without terms, the isolated peer 1 keeps claiming to lead. */
static void newest_claim_selects_the_leader(void **state)
{
    UNUSED(state);
    struct program program;
    start_variant(&program, 0, "",
                  "cluster 3\nput k 1\nisolate 1\nwait 1s\nwait leader within 60s\nkill leader\n");
    assert_null(strstr(finish(&program, 0, EXIT_OK).out, "kill leader: kill 1"));
}

/* The second leader is followed by the first, which no longer gives the term that it led. */
static void only_leaders_need_to_give_their_term(void **state)
{
    UNUSED(state);
    struct program program;
    start_variant(&program, 0, "leader-term",
                  "cluster 3\nput k 1\nisolate 1\nwait 1s\nwait leader within 20s\n"
                  "heal\nisolate 3\nwait 1s\nwait leader within 20s\n");
    finish(&program, 0, EXIT_OK);
}

static void needless_elections_are_counted(void **state)
{
    UNUSED(state);
    enum { WITH_TERMS = 2 };
    struct program correct, resigning;
    start_variant(&correct, WITH_TERMS, "",
                  "cluster 1\nput k 1\nget k\nwait leader\nexpect elections < 2 for 1s\n");
    start_variant(&resigning, WITH_TERMS, "resigns",
                  "cluster 1\nwait leader\nexpect elections < 2 for 60s\n");

    finish(&correct, WITH_TERMS, EXIT_OK);
    assert_contains(verdict_in(finish(&resigning, WITH_TERMS, EXIT_UNMET).out),
                    "leaders were elected");
    sandbox_delete_node_logs();
}

int main(void)
{
    static const struct {
        size_t first;
        const char *name;
    } batches[] = { { 0, "requests fail" },
                    { BATCH, "requests hang" },
                    { 2 * BATCH, "slow boot, requests fail" },
                    { 3 * BATCH, "slow boot, requests hang" } };
    static_assert(COUNT(batches) * BATCH == VARIANTS, "each variant is in a batch");

    const struct CMUnitTest tests[] = { IN_SANDBOX(abandoned_attempt_may_take_effect_later),
                                        IN_SANDBOX(newest_claim_selects_the_leader),
                                        IN_SANDBOX(only_leaders_need_to_give_their_term),
                                        IN_SANDBOX_FAILED(needless_elections_are_counted) };
    GROUP_TESTS(tests);
    GROUP_ROWS_WITH(batches, name, correct_server_passes_and_broken_one_fails, sandbox_setup,
                    sandbox_teardown_failed);
    TESTS_IN(LONG_RUN, "slow boot*", "requests hang", "needless_*");
    TESTS_IN(MEDIUM_RUN | LONG_RUN, "requests fail");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("server_alarms");
}

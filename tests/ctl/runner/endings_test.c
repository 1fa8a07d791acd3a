/* tests/ctl/runner/endings_test.c - every way to test, with every kind of program that it accepts,
 * and every way to end. The exit code, the output, the JSON and the XML must tell the same
 * story. */
#include "base/exit_code.h"
#include "ctl/runner/junit.h"
#include "host/shared/node_files.h"
#include "tests/harness/files.h"
#include "tests/harness/go_toolchain.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/skip.h"

#include <jansson.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

enum program_bit { OWN = 1, NODE = 2, COURSE = 4, GO = 8, SERVER = 16 };
enum { VIRTUAL = OWN | NODE | COURSE | GO };

static const struct program_case {
    const char *name;
    enum program_bit bit;
    const char *words[4];
    const char *broken; /* replaces words[1], and cannot start */
} programs[] = {
    { "own", OWN, .words = { NULL } },
    { "node", NODE, { "--node", "examples/raft.py" }, "tests/host/programs/no-such-node" },
    { "course", COURSE, { "--course", "tests/course" }, "tests/course/labgob" },
    { "go", GO, { "--go", "tests/host/go-adapter", "--go-args", "method" }, "tests/course/labgob" },
    { "server",
      SERVER,
      { "--server", "python3 -S tests/host/programs/server.py steady compares" },
      "false" },
};

enum style { PLAIN, MERGED, GRADED, COURSE_TESTS };
static const struct mode {
    const char *name;
    enum style style;
    unsigned programs;
    const char *words[4];
} modes[] = {
    { "sim", PLAIN, VIRTUAL, { "sim" } },
    { "sim-seeds", PLAIN, VIRTUAL, { "sim", "--seeds", "1..2" } },
    { "run", PLAIN, VIRTUAL | SERVER, { "run" } },
    { "run-seeds", PLAIN, VIRTUAL | SERVER, { "run", "--seeds", "1..2" } },
    { "merged-sim", MERGED, VIRTUAL, { "sim", "--seeds", "1..2" } },
    { "merged-run", MERGED, OWN | SERVER, { "run", "--seeds", "1..2" } },
    { "grade", GRADED, NODE | COURSE, { "grade", "--no-sandbox", "--json=-" } },
    { "tests", COURSE_TESTS, COURSE, { "sim", "--no-blame", "--seeds" } },
};

#define WRITE "wait value a\nput a 1\n"
#define IDLE_FAULT WRITE "cas a 5 6\n"
static const struct ending {
    const char *name, *steps, *course_test, *options[2];
    int signal_number;
    bool is_empty; /* no election may precede the first step */
    bool cannot_start;
    int code;
    const char *verdict, *element; /* in JSON and in XML */
    const char *text;              /* in the output */
} endings[] = {
    { "pass", WRITE, "EndingPass", { "--strict" }, .verdict = "passed", .text = "" },
    { "failure", WRITE "expect value a 2\n", "EndingFailure", .code = EXIT_UNMET, "failed",
      "<failure", "" },
    { "idle", IDLE_FAULT, .code = EXIT_UNMET, "failed", "<failure", "no effect: line 4" },
    { "warning", NULL, "EndingWarning", .verdict = "passed", .text = "warning: " },
    { "strict",
      NULL,
      "EndingWarning",
      { "--strict" },
      .code = EXIT_UNMET,
      "warning",
      "<failure",
      "--strict allows no warning" },
    { "ignored",
      WRITE "expect value a 2\n",
      "Ending(Pass|Failure)",
      { "--ignore=unmet-expectation", "--ignore=test-failed" },
      .verdict = "passed",
      .text = "ignored: " },
    { "empty",
      "kill all\nexpect value a 1 within 100ms\n", /* a put would wait for up to a minute */
      "GoodSkip",
      { "--ignore=unmet-expectation" },
      .is_empty = true,
      .code = EXIT_UNMET,
      "nothing tested",
      "<failure",
      "nothing was tested" },
    { "SIGINT", "load put 10/s\nwait 900h\n", "EndingEndless", .signal_number = SIGINT,
      .code = EXIT_INPUT, "incomplete", "<error", "" },
    { "SIGTERM", "load put 10/s\nwait 900h\n", "EndingEndless", .signal_number = SIGTERM,
      .code = EXIT_INPUT, "incomplete", "<error", "" },
    { "SIGHUP", "load put 10/s\nwait 900h\n", "EndingEndless", .signal_number = SIGHUP,
      .code = EXIT_INPUT, "incomplete", "<error", "" },
    { "no-start", WRITE, "EndingPass", .cannot_start = true, EXIT_INPUT, "incomplete", "<error",
      "" },
};

struct cell {
    char name[64];
    const struct mode *mode;
    const struct program_case *program;
    const struct ending *ending;
};
struct command_line {
    const char *words[WORDS_MAX + 1];
    size_t count;
};

static char json_path[PATH_MAX], xml_path[PATH_MAX], input_path[PATH_MAX];

static void add(struct command_line *line, const char *word)
{
    if (word != NULL) line->words[line->count++] = word;
}

static void require_program(const struct cell *cell)
{
    if (cell->program->bit & (COURSE | GO)) require_go_with_shared_cache();
    if (cell->program->bit == SERVER && system("unshare -r -n -m -u true 2>/dev/null") != 0)
        skip_for_feature("user namespaces");
}

static void add_course_tests(struct command_line *line, const struct ending *ending)
{
    char copy[3 * PATH_MAX];
    snprintf(input_path, sizeof(input_path), "%s", sandbox_path("lab"));
    snprintf(copy, sizeof(copy), "cp -r tests/course %s && cp -r tests/course_tester/* %s",
             input_path, input_path);
    assert_int_equal(system(copy), 0);
    if (ending->cannot_start) sandbox_file("lab/kvraft/server.go", "package kvraft\nfunc");

    add(line, ending->signal_number != 0 ? "1..999999999" : "1..2");
    add(line, "--course");
    add(line, input_path);
    add(line, "--tests");
    add(line, ending->course_test);
}

static void add_plan(struct command_line *line, const struct cell *cell)
{
    const struct program_case *program = cell->program;
    bool is_broken = cell->ending->cannot_start;
    for (size_t i = 0; i < COUNT(program->words); i++)
        add(line, i == 1 && is_broken ? program->broken : program->words[i]);

    char text[256];
    snprintf(text, sizeof(text), "cluster %d preset %s\n%s", program->bit & (NODE | COURSE) ? 2 : 1,
             cell->ending->is_empty && program->bit == OWN ? "hand" : "fast", cell->ending->steps);
    bool lacks_plan = is_broken && program->bit == OWN;
    snprintf(input_path, sizeof(input_path), "%s",
             lacks_plan ? sandbox_path("none.plan") : sandbox_file("a.plan", text));
    add(line, input_path);
}

/* A single run has no worker, so only TAP shows that it has begun. */
static bool has_begun(const struct program *program)
{
    return program_ended(program) || program_has_printed(program->out, "1..1") ||
           find_child_process(program->pid, "ringside-worker") != 0;
}

static struct output run_cell(const struct cell *cell)
{
    /* yesterday's results must not survive */
    snprintf(
        json_path, sizeof(json_path), "%s",
        sandbox_file("a.json", "{\"shard\":1,\"shards\":1,\"bug\":\"\",\"verdict\":\"passed\"}"));
    snprintf(xml_path, sizeof(xml_path), "%s", sandbox_file("a.xml", JUNIT_BEGIN JUNIT_END));

    struct command_line line = { 0 };
    for (size_t i = 0; i < COUNT(cell->mode->words); i++) add(&line, cell->mode->words[i]);
    if (cell->mode->style == COURSE_TESTS) add_course_tests(&line, cell->ending);
    else add_plan(&line, cell);
    for (size_t i = 0; i < COUNT(cell->ending->options); i++) add(&line, cell->ending->options[i]);
    if (cell->ending->signal_number != 0 && cell->mode->style != GRADED) add(&line, "--tap");
    add(&line, "--junit");
    add(&line, xml_path);
    if (cell->mode->style != GRADED) {
        add(&line, "--json");
        add(&line, json_path);
    }

    struct program program;
    program_start(&program, line.words);
    if (cell->ending->signal_number != 0) {
        WAIT_UNTIL(has_begun(&program));
        kill(program.pid, cell->ending->signal_number);
    }
    return program_finish(&program);
}

static void check_xml(const char *element)
{
    char parse[2 * PATH_MAX];
    snprintf(
        parse, sizeof(parse),
        "python3 -S -c 'import pyexpat; pyexpat.ParserCreate().ParseFile(open(0, \"rb\"))' <%s",
        xml_path);
    assert_int_equal(system(parse), 0);

    char *xml = file_read_text(xml_path);
    assert_contains(xml, "<testcase");
    if (element != NULL) assert_contains(xml, element);
    else assert_int_equal(count_matches(xml, "<failure") + count_matches(xml, "<error"), 0);
    free(xml);
}

static void check_text_and_json(const struct ending *ending, struct output output)
{
    json_t *result = json_load_file(json_path, 0, NULL);
    assert_string_equal(json_string_value(json_object_get(result, "verdict")), ending->verdict);
    json_decref(result);

    bool says_ok = strncmp(output.out, "ok ", 3) == 0 || strstr(output.out, "\nok ") != NULL;
    assert_int_equal(says_ok, ending->code == EXIT_OK);
    if (strcmp(ending->verdict, "incomplete") == 0) assert_contains(output.err, "ringside ");
    else if (!says_ok) assert_contains(output.out, "FAIL ");
}

static void all_outputs_agree(void **state)
{
    const struct cell *cell = *state;
    struct ending ending = *cell->ending;
    require_program(cell);
    struct output output = run_cell(cell);

    /* a student's code that does not build is a result of the grading */
    if (cell->mode->style == GRADED && ending.cannot_start && cell->program->bit == COURSE)
        ending = (struct ending){ .code = EXIT_INPUT, .element = "<failure", .text = "not built" };
    /* in real time, a failed step is tolerated on a busy machine */
    if (ending.code == EXIT_UNMET && strstr(output.out, "too busy") != NULL)
        ending = (struct ending){ .code = EXIT_INPUT, "inconclusive", "<error", "too busy" };
    /* a shell stops its loop only if the command has ended by the signal */
    if (output.code != (ending.signal_number != 0 ? -ending.signal_number : ending.code))
        fail_msg("exit code %d:\n%s%s", output.code, output.out, output.err);
    if (ending.signal_number != 0) assert_contains(output.err, ending.name);
    if (ending.signal_number != 0 && cell->mode->style != GRADED && output.out[0] != '\0')
        assert_contains(output.out, "\nBail out! ");

    if (cell->mode->style == MERGED) {
        const char *shard = sandbox_path("shard.json");
        assert_int_equal(rename(json_path, shard), 0);
        output = RUN("sim", "--merge", shard, "--json", json_path, "--junit", xml_path);
        assert_int_equal(output.code, ending.code);
    }

    assert_contains(output.out, ending.text);
    check_xml(ending.element);
    if (cell->mode->style != GRADED) check_text_and_json(&ending, output);
    else
        assert_int_equal(strstr(output.out, "{\"verdict\":\"passed\"") != NULL,
                         ending.code == EXIT_OK);
}

/* Only a failure may leave files behind. */
static int close_sandbox(void **state)
{
    const struct cell *cell = *state;
    bool keeps_files = strcmp(cell->ending->verdict, "failed") == 0 ||
                       (cell->ending->cannot_start && cell->program->bit == SERVER);
    if (keeps_files) node_files_clear(getenv("TMPDIR"));
    return sandbox_teardown(state);
}

static bool ignores_failures(const struct ending *ending)
{
    return ending->options[0] != NULL && strncmp(ending->options[0], "--ignore", 8) == 0;
}

int main(void)
{
    static struct cell cells[COUNT(modes) * COUNT(programs) * COUNT(endings)];
    struct cell *cell = cells;
    for (const struct mode *mode = modes; mode < modes + COUNT(modes); mode++)
        for (size_t s = 0; s < COUNT(programs); s++)
            for (size_t e = 0; e < COUNT(endings) && (mode->programs & programs[s].bit); e++) {
                if (mode->style == GRADED && ignores_failures(&endings[e])) continue;
                bool has_input = mode->style == COURSE_TESTS ? endings[e].course_test != NULL
                                                             : endings[e].steps != NULL;
                if (!has_input) continue;

                *cell = (struct cell){ "", mode, &programs[s], &endings[e] };
                snprintf(cell->name, sizeof(cell->name), "%s %s %s", mode->name, programs[s].name,
                         endings[e].name);
                group_add_test(&(struct CMUnitTest){ cell->name, all_outputs_agree, sandbox_setup,
                                                     close_sandbox, cell });
                cell++;
            }

    TESTS_IN(MEDIUM_RUN, "* own *", "grade node *");
    TESTS_IN(LONG_RUN, "*");
    return group_run("endings");
}

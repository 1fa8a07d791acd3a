/* tests/tools/scripts_test.c - the test scripts run their tests, and fail if there were none. */
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/stories.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>

/* $R is ringside, and $D is a directory for temporary files. */
static const char *const commands[] = {
    "scripts/run_tests.py",
    "scripts/fuzz.sh $D 1 1",
    "scripts/campaign.sh \"$R\" 0",
    "scripts/museum.sh $D/missing",
    "scripts/museum.sh \"$R\" no-such-bug",
    "scripts/circles.sh",
};

static void script_fails_if_nothing_was_tested(void **state)
{
    char line[512];
    setenv("R", program_path(), 1);
    setenv("D", sandbox_path(""), 1);
    snprintf(line, sizeof(line), "{ %s; } >$D/output 2>&1", (const char *)*state);
    assert_int_not_equal(system(line), 0);
}

static void museum_explores_a_bug_in_the_core(void **state)
{
    UNUSED(state);
    setenv("R", program_path(), 1);
    assert_int_equal(
        system(
            "scripts/museum.sh \"$R\" apply-all | grep -q '^apply-all  *internal-error, 4 events'"),
        0);
}

/* Compile three files into the given folders, and return the exit code of scripts/circles.sh. Each
 * calls the next, and the last one calls the first. The output is in the file "output". */
static int check_circle(const char *first, const char *second, const char *third)
{
    const char *const folders[] = { first, second, third };
    char line[512];
    setenv("D", sandbox_path(""), 1);
    for (size_t i = 0; i < COUNT(folders); i++) {
        size_t next = (i + 1) % COUNT(folders);
        snprintf(line, sizeof(line),
                 "mkdir -p $D/%s && echo 'void f%zu(void); void f%zu(void) { f%zu(); }' |"
                 "cc -c -x c - -o $D/%s/%zu.o",
                 folders[i], next, i, next, folders[i], i);
        assert_int_equal(system(line), 0);
    }

    int status = system("script=$PWD/scripts/circles.sh; cd $D;"
                        "\"$script\" $(find * -name '*.o') >output 2>&1");
    return WEXITSTATUS(status);
}

static void circle_between_folders_is_refused(void **state)
{
    UNUSED(state);
    assert_int_equal(check_circle("a", "a/inner", "b"), 1);

    char *output = file_read_text(sandbox_path("output"));
    assert_contains(output, "a/0.o uses f1 of a/inner/1.o\n");
    assert_contains(output, "a/inner/1.o uses f2 of b/2.o\n");
    assert_contains(output, "b/2.o uses f0 of a/0.o\n");
    free(output);
}

static void circle_inside_one_folder_is_accepted(void **state)
{
    UNUSED(state);
    assert_int_equal(check_circle("a", "a", "a"), 0);
}

/* A test must not install packages, so this user's `sudo` only prints its first argument. */
static void sudo_may_ask_only_in_a_terminal(void **state)
{
    UNUSED(state);
    skip_without_executable_sandbox();
    setenv("D", sandbox_path(""), 1);
    int status = system("echo 'echo 1000' >$D/id; echo 'echo sudo $1' >$D/sudo; : >$D/apt-get;"
                        "chmod +x $D/id $D/sudo $D/apt-get; PATH=$D:$PATH; exec </dev/null;"
                        "scripts/install_packages.sh absent >$D/piped 2>&1 &&"
                        "script -qec 'scripts/install_packages.sh absent' /dev/null >$D/typed");
    assert_int_equal(status, 0);

    char *piped = file_read_text(sandbox_path("piped"));
    char *typed = file_read_text(sandbox_path("typed"));
    assert_contains(piped, "packages: absent\nsudo -n\n");
    assert_contains(typed, "packages: absent\r\nsudo env\r\n");
    free(piped);
    free(typed);
}

static void plain_make_names_what_is_missing(void **state)
{
    UNUSED(state);
    setenv("D", sandbox_path(""), 1);
    int status =
        system("unset MAKEFLAGS MAKELEVEL;"
               "make install DESTDIR=$D BUILD=$D LIBRARIES='zlib absent' >$D/library 2>&1 ||"
               "make BUILD=$D CC=absent-cc PKG_CONFIG=absent >$D/tools 2>&1");
    assert_int_not_equal(status, 0);

    char *library = file_read_text(sandbox_path("library"));
    char *tools = file_read_text(sandbox_path("tools"));
    assert_contains(library, "cannot be built without absent.\n");
    assert_contains(tools, "without a C compiler (absent-cc) with its headers, pkg-config.\n");
    free(library);
    free(tools);
}

/* The stand-in for a compiler prints its macros __clang_major__ and __GNUC__. */
static const struct compiler_row {
    const char *name, *macros, *offered_by_apt, *output;
    bool is_refused;
} compilers[] = {
    { "GCC 16 is accepted", "__clang_major__ 16", "4:12.2.0-3", "", false },
    { "clang 23 is accepted", "23 4", "4:12.2.0-3", "", false },
    { "GCC 15 is refused", "__clang_major__ 15", "4:16.1.0-3",
      "Ringside needs GCC 16 or clang 22, but ./cc is GCC 15. Set CC, or use the archive "
      "(docs/install.md).\n",
      true },
    { "clang 21 is refused", "21 4", "4:16.1.0-3",
      "Ringside needs GCC 16 or clang 22, but ./cc is clang 21. Set CC, or use the archive "
      "(docs/install.md).\n",
      true },
    { "an old GCC is not installed", NULL, "4:12.2.0-3",
      "Ringside needs GCC 16 or clang 22, but apt has only GCC 12. Set CC, or use the archive "
      "(docs/install.md).\n",
      true },
    { "a new GCC is installed", NULL, "4:16.1.0-3", "installing missing packages: gcc\n", false },
};

static void compiler_is_checked(void **state)
{
    const struct compiler_row *row = *state;
    skip_without_executable_sandbox();
    setenv("D", sandbox_path(""), 1);
    setenv("MACROS", row->macros != NULL ? row->macros : "", 1);
    setenv("OFFERED", row->offered_by_apt, 1);

    int status = system("script=$PWD/scripts/check_compiler.sh; cd $D; PATH=$D:$PATH;"
                        "[ -z \"$MACROS\" ] || echo 'echo $MACROS' >cc;"
                        "echo 'echo Version: $OFFERED' >apt-cache; echo 'echo 0' >id;"
                        ": >apt-get; : >dpkg-query; chmod +x *;"
                        "\"$script\" --install ./cc >output 2>&1");

    char *output = file_read_text(sandbox_path("output"));
    assert_string_equal(output, row->output);
    assert_int_equal(status != 0, row->is_refused);
    free(output);
}

/* Stand-ins replace apt-get and dpkg-query, so this installs nothing. */
static void installer_is_careful_and_shows_the_error(void **state)
{
    UNUSED(state);
    skip_without_executable_sandbox();
    setenv("D", sandbox_path(""), 1);
    int status = system("echo 'echo 0' >$D/id; echo 'echo \"E: $*\" >&2; exit 100' >$D/apt-get;"
                        ": >$D/dpkg-query; : >$D/pkg-config; chmod +x $D/*; PATH=$D:$PATH;"
                        "scripts/install_packages.sh pkgconf absent >$D/output 2>&1");
    assert_int_not_equal(status, 0);

    char *output = file_read_text(sandbox_path("output"));
    assert_phrases(output, (const char *[]){ "E: install", "--no-remove", "Lock::Timeout",
                                             "type: apt-get install absent\n", NULL });
    free(output);
}

/* Each row has the only program in PATH, and what it prints. There is no compiler. */
static const struct system_row {
    const char *name, *program, *prints, *advice;
} systems[] = {
    { "Fedora gets its packages", "dnf", "",
      "\nsudo dnf install gcc glibc-devel uthash-devel pkgconf-pkg-config lmdb-devel xxhash-devel "
      "libcmocka-devel python3\n" },
    { "Arch gets its packages", "pacman", "",
      "\nsudo pacman -S --needed gcc glibc uthash pkgconf lmdb xxhash cmocka python\n" },
    { "macOS is told that Ringside needs Linux", "uname", "Darwin", "Ringside needs Linux" },
};

static void system_gets_its_advice(void **state)
{
    const struct system_row *row = *state;
    skip_without_executable_sandbox();
    char line[512];
    setenv("D", sandbox_path(""), 1);
    snprintf(line, sizeof(line),
             "P=$D/%s; echo 'echo %s' >$P; chmod +x $P; PATH=$D;"
             "scripts/check_deps.sh cc pkg-config lmdb libxxhash cmocka python3 2>$D/output",
             row->program, row->prints);
    assert_int_not_equal(system(line), 0);

    char *output = file_read_text(sandbox_path("output"));
    assert_contains(output, row->advice);
    free(output);
}

/* Only the fake programs and grep are in this PATH. */
static void missing_sudo_is_not_advised(void **state)
{
    UNUSED(state);
    skip_without_executable_sandbox();
    setenv("D", sandbox_path(""), 1);
    int status = system("echo 'echo $ID' >$D/id; echo 'exit 1' >$D/apt-get;"
                        "chmod +x $D/id $D/apt-get; ln -s $(command -v grep) $D; PATH=$D;"
                        "{ ID=1000 scripts/install_packages.sh absent ||"
                        "  ID=0 scripts/install_packages.sh absent; } >$D/output 2>&1");
    assert_int_not_equal(status, 0);

    char *output = file_read_text(sandbox_path("output"));
    assert_int_equal(count_matches(output, "type: apt-get install absent\n"), 2);
    assert_int_equal(count_matches(output, "sudo"), 0);
    free(output);
}

static void packages_are_installed_only_if_a_library_is_missing(void **state)
{
    UNUSED(state);
    setenv("D", sandbox_path(""), 1);
    int status = system("unset MAKEFLAGS MAKELEVEL; PATH=$D:$PATH; exec >$D/output 2>&1;"
                        "for f in dpkg-query apt-get sudo; do ln -s /bin/false $D/$f; done;"
                        "make deps BUILD=$D && ! make deps BUILD=$D LIBRARIES=absent &&"
                        "grep -q 'apt-get install.*liblmdb-dev' $D/output");
    assert_int_equal(status, 0);
}

static void run_without_a_terminal_fills_one_screen(void **state)
{
    UNUSED(state);
    setenv("R", program_path(), 1);
    setenv("D", sandbox_path(""), 1);
    assert_int_equal(system("scripts/run.sh \"$R\" </dev/null >$D/output"), 0);
    assert_int_not_equal(system("grep -E '.{81}|[^ -~]' $D/output"), 0);

    char *output = file_read_text(sandbox_path("output"));
    assert_phrases(output, (const char *[]){ "leader of", "kills", "leader of", "partition",
                                             "leader of", "heal", "voted for", "\n  5 ",
                                             "\nok   plans/demo.plan: ", " operations", "dashboard",
                                             NULL });
    size_t extra_elections = count_matches(output, "becomes leader") - 3; /* on a busy machine */
    assert_in_range(count_matches(output, "\n"), 1, 23 + 2 * extra_elections);
    free(output);
}

static void run_without_a_terminal_exits_with_the_verdict(void **state)
{
    UNUSED(state);
    setenv("R", program_path(), 1);
    setenv("D", sandbox_path(""), 1);
    sandbox_file("a.plan", "cluster 5\nexpect dead 1\n");
    int status = system("scripts/run.sh \"$R\" $D/a.plan </dev/null >$D/output");
    assert_int_equal(WEXITSTATUS(status), 2);
    assert_int_equal(system("grep -q '^FAIL .*line 2: expect dead 1' $D/output"), 0);
}

static const struct quota {
    const char *name, *setup, *cpus;
} quotas[] = {
    { "without control groups, all CPUs count", "true", "64" },
    { "without a quota, all CPUs count", "echo max 100000 >cpu.max", "64" },
    { "a quota limits the CPUs", "echo 200000 100000 >cpu.max", "2" },
    { "a quota of version 1 is rounded up",
      "mkdir cpu; echo 50000 >cpu/cpu.cfs_quota_us; echo 100000 >cpu/cpu.cfs_period_us", "1" },
};

/* nproc obeys OMP_NUM_THREADS. */
static void cpus_are_counted(void **state)
{
    const struct quota *quota = *state;
    char line[512];
    setenv("D", sandbox_path(""), 1);
    snprintf(line, sizeof(line),
             "(cd $D; %s) && test $(OMP_NUM_THREADS=64 scripts/cpu_count.sh $D) = %s", quota->setup,
             quota->cpus);
    assert_int_equal(system(line), 0);
}

/* A shell script that acts like a test program, and the end of the runner's output. */
static const struct report {
    const char *name, *script;
    int code;
    const char *output;
} reports[] = {
    { "a skip of cmocka 1.1.5 is no failure", "echo '1..1\nnot ok 1 # SKIP a'", 0,
      "\n0 passed, 0 failed, 1 skipped\n" },
    { "a skip of cmocka 1.1.7 names its package",
      "echo '1..2\n# needs package: zsh\nok 1 # SKIP a\nok 2 - b'", 0,
      "apt-get install zsh\n1 passed, 0 failed, 1 skipped\n" },
    { "a skip of cmocka 2 is no pass", "echo '1..2\nok 1 - a\nok 2 - b # SKIP'", 0,
      "\n1 passed, 0 failed, 1 skipped\n" },
    { "a failed test is named", "echo '1..1\nnot ok 1 - a'", 1, "program: a\n0 passed, 1 failed" },
    { "a program without tests fails", "true", 1, "\n0 passed, 1 failed" },
    { "a program that ends early fails", "echo '1..2\nok 1 - a'", 1, "after 1 of 2 tests" },
    { "a failure may follow a message that was cut off", "echo '1..2\ncutnot ok 1 - a\nok 2 - b'",
      1, "failed: program: a\n1 passed, 1 failed" },
    { "an error after the last test fails", "echo '1..1\nok 1 - a'; exit 9", 1, "exit code 9" },
    { "a script's test fails at its first failed command, and the others still run",
      ". tests/harness/script.sh; a() { echo ok 1 - x; false; true; }; "
      "b() { skip_for package zsh; }; run_tests true a b true",
      1, "install zsh\n1 passed, 1 failed, 1 skipped\n" },
    { "a hung test fails", "echo 1..1; while echo busy; do sleep 0.1; done", 1, "test 1 hung" },
};

static void runner_reads_the_report(void **state)
{
    const struct report *report = *state;
    skip_without_executable_sandbox();
    setenv("D", sandbox_path(""), 1);
    setenv("SCRIPT", report->script, 1);
    int status = system("printf '#!/bin/sh\\n%s' \"$SCRIPT\" >$D/program; chmod +x $D/program; "
                        "scripts/run_tests.py --timeout 5 $D/program >$D/output");

    char *output = file_read_text(sandbox_path("output"));
    assert_contains(output, report->output);
    assert_int_equal(WEXITSTATUS(status), report->code);
    free(output);
}

static const struct selection {
    const char *words, *output;
} selections[] = {
    { "test kv lab2c", "b/tests/lab2c_test b/tests/kv_test\n" },
    { "test node/network/ --skip wire", "b/tests/link_test\n" },
    { "test kv shm/ --skip shm/", "b/tests/kv_test\n" },
    { "test scenario course", "tests/host/course.sh b/tests/scenario_test\n" },
    { "test course:correct", "tests/host/course.sh\n" },
    { "test museum", "b/tests/museum_test\n" },
    { "test-long museum", "no test program is selected\n" },
    { "test-all scenario go", "b/tests/go_test\n" },
    { "test-long kv scenario go", "tests/host/go.sh b/tests/scenario_test b/tests/go_test\n" },
    { "test-threads shm/", "b/tests/shm_stress_test\n" },
    { "test-threads node/", "b/tests/snapshot_store_test\n" },
    { "test-medium kv scale", "b/tests/scale_test\n" },
    { "test-long kv", "no test program is selected\n" },
    { "test kv vk", "no test program or folder is named 'vk'\n" },
};

static void runner_selects_programs(void **state)
{
    const struct selection *selection = *state;
    setenv("D", sandbox_path(""), 1);
    setenv("WORDS", selection->words, 1);
    int status = system("scripts/run_tests.py --list --build b --suite $WORDS >$D/output 2>&1");

    char *output = file_read_text(sandbox_path("output"));
    assert_string_equal(output, selection->output);
    assert_int_equal(status == 0, count_matches(output, "tests/") > 0);
    free(output);
}

/* Each row is the source of a program, and the sizes that the built program prints, if any. */
static const struct declaration {
    const char *name, *source, *real_sizes, *suite, *output;
} declarations[] = {
    { "a name may have a semicolon", "TESTS_IN(LONG_RUN, \"a; b\"); TESTS_IN(MEDIUM_RUN, \"*\");",
      "# sizes: MEDIUM_RUN LONG_RUN", "test-long", "1 passed, 0 failed" },
    { "a declaration may be wrapped",
      "TESTS_IN(\n(SHORT_RUN | LONG_RUN), \"a\"); TESTS_IN(MEDIUM_RUN, \"b\", \"*\");",
      "# sizes: SHORT_RUN MEDIUM_RUN LONG_RUN", "test-long", "1 passed, 0 failed" },
    { "a comment declares nothing",
      "/* TESTS_IN(LONG_RUN, \"*\"); */ // TESTS_IN(LONG_RUN, \"*\");", "", "test",
      "1 passed, 0 failed" },
    { "a size that the source hides fails", "if (0) TESTS_IN(LONG_RUN, \"*\");",
      "# sizes: SHORT_RUN LONG_RUN", "test-long", "it has tests in SHORT_RUN" },
    { "a declaration without group_run fails", "TESTS_IN(MEDIUM_RUN, \"*\");", "", "test-all",
      "does not end with group_run" },
    { "long tests that are left out are named", "TESTS_IN(LONG_RUN, \"a\");",
      "# sizes: SHORT_RUN LONG_RUN", "test", "left to `make test-long`: tests of new\n" },
};

/* The runner looks for sources below its working directory, and needs the names in its list of slow
 * programs, so this uses a copy of tests/. */
static void runner_understands_the_declaration(void **state)
{
    const struct declaration *declaration = *state;
    skip_without_executable_sandbox();
    setenv("D", sandbox_path(""), 1);
    setenv("SOURCE", declaration->source, 1);
    setenv("SIZES", declaration->real_sizes, 1);
    setenv("SUITE", declaration->suite, 1);
    int status =
        system("cp -rs \"$PWD/tests\" $D && runner=$PWD/scripts/run_tests.py && cd $D && "
               "mkdir -p b/tests && "
               "printf '#include \"tests/harness/sizes.h\"\n%s' \"$SOURCE\" >new_test.c && "
               "mv new_test.c tests && "
               "printf '#!/bin/sh\necho \"%s\n1..1\nok 1 - a\"' \"$SIZES\" >b/tests/new_test && "
               "chmod +x b/tests/new_test && \"$runner\" --build b --suite $SUITE new >output");

    char *output = file_read_text(sandbox_path("output"));
    assert_contains(output, declaration->output);
    assert_int_equal(status == 0, count_matches(output, " 0 failed") > 0);
    free(output);
}

/* CI relies on this for its few long tests, so a misspelled name must not pass. */
static void runner_runs_a_single_test(void **state)
{
    UNUSED(state);
    setenv("D", sandbox_path(""), 1);
    setenv("PROGRAM", program_path(), 1);
#define RUN_ONLY "scripts/run_tests.py --build \"${PROGRAM%/*}\" --suite test >$D/output scripts:"

    assert_int_equal(system(RUN_ONLY "short_suite_builds_no_*"), 0);
    char *output = file_read_text(sandbox_path("output"));
    assert_contains(output, "\n1 passed, 0 failed, 0 skipped\n");
    free(output);

    assert_int_not_equal(system(RUN_ONLY "no_such_test"), 0);
}

static void short_suite_builds_no_program_without_short_tests(void **state)
{
    UNUSED(state);
    setenv("D", sandbox_path(""), 1);
    assert_int_equal(system("scripts/run_tests.py --list --suite test >$D/output"), 0);

    char *output = file_read_text(sandbox_path("output"));
    assert_contains(output, "/kv_test");                          /* it declares no size */
    assert_contains(output, "/server_test");                      /* it has all three sizes */
    assert_int_equal(count_matches(output, "/museum_test"), 0);   /* it is medium */
    assert_int_equal(count_matches(output, "/scenario_test"), 0); /* it is long */
    free(output);
}

/* Folders have these names. `make -pq` prints the rules without running them. */
static void make_check_and_make_tests_run_the_tests(void **state)
{
    UNUSED(state);
    assert_int_equal(system("test \"$(make -pq Makefile | grep -cE '^(check|tests): test$')\" = 2"),
                     0);
}

int main(void)
{
    GROUP_TEST(make_check_and_make_tests_run_the_tests);
    group_add_test(
        &(struct CMUnitTest)IN_SANDBOX(short_suite_builds_no_program_without_short_tests));
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(runner_runs_a_single_test));
    GROUP_ROWS_WITH(selections, words, runner_selects_programs, sandbox_setup, sandbox_teardown);
    GROUP_ROWS_WITH(declarations, name, runner_understands_the_declaration, sandbox_setup,
                    sandbox_teardown);
    GROUP_ROWS_WITH(reports, name, runner_reads_the_report, sandbox_setup, sandbox_teardown);
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(museum_explores_a_bug_in_the_core));
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(circle_between_folders_is_refused));
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(circle_inside_one_folder_is_accepted));
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(sudo_may_ask_only_in_a_terminal));
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(plain_make_names_what_is_missing));
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(missing_sudo_is_not_advised));
    group_add_test(
        &(struct CMUnitTest)IN_SANDBOX(packages_are_installed_only_if_a_library_is_missing));
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(run_without_a_terminal_fills_one_screen));
    group_add_test(
        &(struct CMUnitTest)IN_SANDBOX_FAILED(run_without_a_terminal_exits_with_the_verdict));
    group_add_test(&(struct CMUnitTest)IN_SANDBOX(installer_is_careful_and_shows_the_error));
    GROUP_ROWS_WITH(compilers, name, compiler_is_checked, sandbox_setup, sandbox_teardown);
    GROUP_ROWS_WITH(systems, name, system_gets_its_advice, sandbox_setup, sandbox_teardown);
    GROUP_ROWS_WITH(quotas, name, cpus_are_counted, sandbox_setup, sandbox_teardown);
    for (size_t i = 0; i < COUNT(commands); i++)
        group_add_test(&(struct CMUnitTest){ commands[i], script_fails_if_nothing_was_tested,
                                             sandbox_setup, sandbox_teardown,
                                             (void *)(uintptr_t)commands[i] });

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("scripts");
}

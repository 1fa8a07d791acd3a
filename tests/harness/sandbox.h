/* tests/harness/sandbox.h - runs a test's programs in temporary directories, and checks that they
 * leave nothing behind.
 * Owns   a directory that contains XDG_RUNTIME_DIR and TMPDIR, both set for this process; all
 *        descendants of this process; runs of `ringside` with their captured output.
 * Leaves sending commands to a running cluster to tests/harness/control.h.
 * Always (SD1) sandbox_close finds every remaining process, including orphans: this process adopts
 *        them as a subreaper
 *        (SD2) remaining processes and files are reported and removed, so that a failed test does
 *        not affect the next one
 *        (SD3) if this process dies, its children also die. */
#ifndef TESTS_HARNESS_SANDBOX_H
#define TESTS_HARNESS_SANDBOX_H

#include "base/base.h"

#include <sys/types.h>

/* Create the sandbox, or abort on failure. Only one sandbox can be open at a time. Also
 * remove the sandboxes of tests that have been killed. */
void sandbox_open(void);
/* Close the sandbox. Print any leftover processes and files, and return the count. Processes get a
 * grace period to exit. Files outside XDG_RUNTIME_DIR and TMPDIR (sandbox_path) do not count. */
int sandbox_close(void);
/* Setup and teardown functions for cmocka. */
int sandbox_setup(void **state);
int sandbox_teardown(void **state);
/* A teardown function for tests that expect a run to fail. It first removes the artifacts of such
 * runs. */
int sandbox_teardown_failed(void **state);
/* Delete the logs that a failed `run --node` has kept. Fail the test if there are none. */
void sandbox_delete_node_logs(void);
/* Delete the folder that `out` names if a warning has kept the logs. Return false if none has. */
bool sandbox_delete_warning_logs(const char *out);
#define IN_SANDBOX(test) cmocka_unit_test_setup_teardown(test, sandbox_setup, sandbox_teardown)
#define IN_SANDBOX_FAILED(test)                                                                    \
    cmocka_unit_test_setup_teardown(test, sandbox_setup, sandbox_teardown_failed)
/* Like sandbox_close, but wait at most `timeout_ns` for processes to exit. Does nothing if no
 * sandbox is open. */
int sandbox_close_within(uint64_t timeout_ns);
/* Return ROOT, the folder of the sandbox. */
const char *sandbox_root(void);
/* Return ROOT/NAME, a path for a test's own files. The string stays valid for the next three
 * calls. */
const char *sandbox_path(const char *name);
/* Create the file ROOT/NAME, which contains `text`, and return its path (see sandbox_path). */
const char *sandbox_file(const char *name, const char *text);
/* Return the number of child processes, including adopted ones. Children that have exited are
 * reaped. */
int sandbox_children(void);
/* Return the first child of `parent` with this name in /proc/PID/comm, or 0. */
pid_t find_child_process(pid_t parent, const char *name);
/* Return true if `folder` (e.g. getenv("TMPDIR")) is empty. */
bool sandbox_is_empty(const char *folder);

#define WORDS_MAX 32
struct program {  /* a running `ringside` process */
    pid_t pid;    /* the process ID; 0 after program_wait has returned */
    int out, err; /* unnamed files that receive the program's output */
};
/* Run `ringside WORDS...`; `words` ends with NULL. $RINGSIDE is the path of the program. By
 * default, it is next to the tests' folder. */
void program_start(struct program *program, const char *const *words);
/* Return the program's path, for tests that run it themselves. It is valid until the next call. */
const char *program_path(void);
/* Return an absolute path of the program that a shell command can use without quotes, even if the
 * source folder's path has a space. It is a link in the sandbox (see sandbox_path). */
const char *program_word(void);
/* Skip the running test if programs in the sandbox cannot be executed, as with a noexec /tmp. */
void skip_without_executable_sandbox(void);
/* Wait until the program exits. Return its exit code, or the negated signal number. Fail the test
 * after PATIENCE_NS. */
int program_wait(struct program *program);
/* Return true if the program has exited. */
bool program_ended(const struct program *program);
/* Return everything that the program has written to `fd`, which is its `out` or `err`. The caller
 * frees the string. */
char *program_output(int fd);
/* Return true if the output in `fd` contains `part`. */
bool program_has_printed(int fd, const char *part);
void program_close(struct program *program);

/* The result of a program that has exited. Its strings stay valid until four more programs exit. */
struct output {
    int code;
    char *out, *err;
};
/* Call program_wait and program_close, and return the program's output. */
struct output program_finish(struct program *program);
/* Run `ringside WORDS...`, wait until it exits, and return what a user gets in a pipe. */
struct output program_run(const char *const *words);
#define RUN(...) program_run((const char *const[]){ __VA_ARGS__, NULL })
/* Return the last argument of RUN for a plan that fails: --no-shrink for `sim`, or else NULL. */
const char *unshrunk(const char *subcommand);
/* Count the non-overlapping occurrences of `part` in `text`. */
size_t count_matches(const char *text, const char *part);
/* Fail the test if `text` does not contain `part`. */
#define assert_contains(text, part) assert_contains_at(text, part, __FILE__, __LINE__)
void assert_contains_at(const char *text, const char *part, const char *file, int line);
/* Find `label` in `text`, and return the rest of its line. Fail the test if `label` is missing. The
 * returned string stays valid for the next three calls. */
const char *value_after(const char *text, const char *label);
/* Replace each line break in `text`, and the indent or "#" that follows it, with one space. Return
 * `text`. */
char *unwrapped(char *text);
/* Return the number in a field that -v prints for a test, or fail the test. This is for what
 * the JSON result lacks, such as latencies; see tests/harness/result.h for the rest. */
long long field_number(const char *out, const char *key);

/* The time limit for each wait. It is generous enough that only a hung program exceeds it, even on
 * a busy machine. The environment variable PATIENCE sets another limit, in seconds. */
#define PATIENCE_NS patience_ns()
uint64_t patience_ns(void);
struct patience {
    uint64_t end_ns;
};
struct patience patience_begin(void);
/* Sleep for 5 ms, or fail the test if the time limit has passed. */
void patience_wait(const struct patience *patience, const char *condition_text, const char *file,
                   int line);
/* Poll until the condition is true, so that tests need no fixed sleeps. */
#define WAIT_UNTIL(condition)                                                                      \
    for (struct patience patience = patience_begin(); !(condition);)                               \
    patience_wait(&patience, #condition, __FILE__, __LINE__)

#endif

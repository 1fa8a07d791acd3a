#!/usr/bin/env python3
"""Select cmocka programs and shell scripts, run them in parallel, and count the results in their TAP output.

Prints one line for each program, and the end of its output if it fails. The last line counts tests,
not programs. Exits with 1 if a test failed, or if there were no tests. Run by `make test`.

Each program's source declares the sizes of its tests (tests/harness/sizes.h). Shell scripts are always long.
"""
import argparse
import concurrent.futures
import dataclasses
import functools
import os
import re
import select
import signal
import subprocess
import sys
import time
from pathlib import Path

PLAN = re.compile(r"1\.\.(\d+)")
# A skipped test is "not ok 2 # SKIP name" in cmocka 1.1.5, "ok 2 # SKIP name" in 1.1.7, and "ok 2 - name # SKIP" in 2.
RESULT = re.compile(r"(ok|not ok) (\d+) (-|# SKIP) (.*?)( # SKIP\b.*)?")
# cmocka cuts a long message off without a newline, so a failure can begin in the middle of a line.
LATE_FAILURE = re.compile(r"(.*\S)(not ok \d+ - .*)")
NEEDS = re.compile(r"# needs (package|feature): (.*)")  # written by tests/harness/skip.h
LEFT_OUT = re.compile(r"# medium tests left out: (\d+)")  # written by tests/harness/group.c
SIZES = re.compile(r"# sizes:((?: [A-Z_]+)*)")  # also written by tests/harness/group.c
TAIL_LINES = 60

SOURCES = "tests/host/*.sh", "tests/shm/*.sh", "tests/tools/*.sh", "tests/**/*_test.c"
STRING = r'"(?:[^"\\\n]|\\.)*"'
STRING_OR_COMMENT = re.compile(rf"({STRING}|'\"')|/\*.*?\*/|//[^\n]*", re.DOTALL)
DECLARATION = re.compile(rf'(?:TESTS|ROWS)_IN\(([^,]+),((?:{STRING}|[^;"])*)\);')
SHORT, MEDIUM, LONG = "SHORT_RUN", "MEDIUM_RUN", "LONG_RUN"
SIZES_OF_SUITE = {"test": {SHORT}, "test-all": {SHORT, MEDIUM}, "test-medium": {MEDIUM}, "test-long": {LONG},
                  "test-threads": {SHORT, MEDIUM}}
THREAD_TESTS = "shm_stress", "snapshot_store", "synced_files"  # they run the product's code in several threads
# These start first, so that no CPU is idle while the last programs sleep. The list has no effect on which tests run.
LONGEST = """transcripts endings course server_plans course_grade race libraries mutants virtual_nodes lab2c lab2d lab2b server
    server_alarms grade node web_slides web_page fault_live learn node_reports web_picture plans bug_run thesis_live
    run_seeds stall_sentence viz_random_keys viz_slow_motion viz_split_vote viz_terminal power_cut journal_refusal""".split()

running = set()  # the programs to kill if this script is interrupted


@dataclasses.dataclass
class Program:
    """A test program, and the sizes of the tests that it is to run."""
    path: str
    sizes: set
    source: Path = None  # unknown if the command line has named the built program
    only_test: str = None  # the one test to run, whatever its size is


def name_of(source):
    return source.stem.removesuffix("_test")


def matches(source, word):
    """A word is the name of a program, PROGRAM:TEST, or a folder below tests/ with a final slash."""
    word = word.partition(":")[0]
    return Path(f"tests/{word}") in source.parents if word.endswith("/") else name_of(source) == word


@functools.cache
def declarations(source):
    """Return the sizes and the patterns of each TESTS_IN. This reads the source, because the program is not built yet."""
    if source.suffix == ".sh":
        return [({LONG}, ['"*"'])]

    code = STRING_OR_COMMENT.sub(lambda match: match[1] or "", source.read_text(errors="replace"))
    return [(set(re.findall(r"[A-Z]+_RUN", names)), re.findall(STRING, patterns))
            for names, patterns in DECLARATION.findall(code)]


@functools.cache
def declared_sizes(source):
    """Return the sizes in which a program may have tests."""
    if source.suffix == ".c" and "tests/harness/sizes.h" not in source.read_text(errors="replace"):
        return {SHORT}

    sizes = set()
    for names, patterns in declarations(source):
        sizes |= names
        if '"*"' in patterns:
            return sizes
    return sizes | {SHORT, LONG}  # the default for tests that match no pattern


def check_sizes(source, real_sizes):
    """Return what is wrong if a program has other sizes than its source seems to declare. Some suite would miss it."""
    if source is None or source.suffix == ".sh" or not declarations(source):
        return None
    if real_sizes is None:
        return "TESTS_IN has no effect, because main() does not end with group_run"
    if missed := real_sizes - declared_sizes(source):
        return f"it has tests in {min(missed)}, but its source does not show that; use TESTS_IN without any condition"
    return None


def sizes_to_run(source, options):
    """Return the sizes that a program runs in this suite. A user who names tests wants them whatever their size is."""
    if options.suite == "test" and options.programs:
        is_only_long = declared_sizes(source) == {LONG}
        return {LONG} if is_only_long and name_of(source) in options.programs else {SHORT, MEDIUM}
    if options.suite == "test-threads" and name_of(source) not in THREAD_TESTS:
        return set()
    return SIZES_OF_SUITE[options.suite]


def tests_named(source, options):
    """Return the single tests of this program that the command line names, as in course:correct."""
    return [word.partition(":")[2] for word in options.programs if ":" in word and matches(source, word)]


def find_sources(options):
    """Return the sources that the command line asks for, in the order in which their programs should start."""
    sources = [path for pattern in SOURCES for path in sorted(Path().glob(pattern))]
    for word in options.programs + options.skip + LONGEST:
        if not any(matches(source, word) for source in sources):
            sys.exit(f"no test program or folder is named '{word}'")

    def is_chosen(source):
        is_wanted = any(matches(source, word) for word in options.programs or ["/"])
        return is_wanted and not any(matches(source, word) for word in options.skip)

    ranks = {name: rank for rank, name in enumerate(LONGEST)}
    return sorted(filter(is_chosen, sources), key=lambda source: ranks.get(name_of(source), len(ranks)))


def select_programs(options):
    """Return the programs to run, and the number of programs that are left to `make test-all`."""
    if not options.suite:
        return [Program(path, {SHORT, MEDIUM}) for path in options.programs], 0

    programs, left_out = [], 0
    for source in find_sources(options):
        path = str(source) if source.suffix == ".sh" else f"{options.build}/tests/{source.stem}"
        sizes = sizes_to_run(source, options)
        if tests := tests_named(source, options):
            programs += [Program(path, {LONG}, source, test) for test in tests]
        elif sizes & declared_sizes(source):
            programs.append(Program(path, sizes, source))
        elif MEDIUM in declared_sizes(source):
            left_out += 1
    return programs, left_out


def settings_for(program, options):
    """Return the variables for tests/harness/, and the seconds after which a test counts as hung."""
    variables = {"CMOCKA_MESSAGE_OUTPUT": "TAP", "TEST_JOBS": str(options.jobs), "TEST_BUILD": options.build}
    if program.only_test:
        variables["ONLY_TEST"] = program.only_test
    if program.sizes == {LONG}:
        return {**variables, "LONG": "1", "PATIENCE": os.environ.get("PATIENCE", "600")}, 900

    if program.sizes == {SHORT}:
        variables["SHORT"] = "1"
    if program.sizes == {MEDIUM}:
        variables["MEDIUM"] = "1"
    if options.suite == "test-threads" or options.build.endswith(("asan", "tsan", "coverage")):
        return {**variables, "PATIENCE": os.environ.get("PATIENCE", "400")}, 600
    return variables, 115


@dataclasses.dataclass
class Run:
    """What one program has reported so far."""
    name: str
    passed: int = 0
    skipped: int = 0
    left_out: int = 0  # the number of medium tests that it did not run
    real_sizes: set = None  # those of all its tests, if it has declared any
    failures: list = dataclasses.field(default_factory=list)
    needs: set = dataclasses.field(default_factory=set)  # pairs of "package" or "feature", and a name
    output: list = dataclasses.field(default_factory=list)
    durations: list = dataclasses.field(default_factory=list)  # pairs of seconds and a test's name
    planned: int = 0  # the number of tests in the current group
    finished: int = 0
    test_began: float = dataclasses.field(default_factory=time.monotonic)
    seconds: float = 0
    cpu_seconds: float = 0

    def read_line(self, line):
        if parts := LATE_FAILURE.fullmatch(line):
            self.output.append(parts[1])
            line = parts[2]

        if self.finished == self.planned and (plan := PLAN.fullmatch(line)):
            self.planned, self.finished = int(plan[1]), 0
        elif (result := RESULT.fullmatch(line)) and int(result[2]) == self.finished + 1:
            self.add_result(result)
        elif needs := NEEDS.fullmatch(line):
            self.needs.add(needs.groups())
        elif sizes := SIZES.fullmatch(line):
            self.real_sizes = set(sizes[1].split())
        elif left_out := LEFT_OUT.fullmatch(line):
            self.left_out += int(left_out[1])
        else:
            self.output.append(line)

    def add_result(self, result):
        now = time.monotonic()
        self.durations.append((now - self.test_began, result[4]))
        self.test_began = now
        self.finished += 1

        if result[3] == "# SKIP" or (result[1] == "ok" and result[5]):
            self.skipped += 1
        elif result[1] == "ok":
            self.passed += 1
        else:
            self.failures.append(result[4])
            self.output.append(result[0])


def read_output(process, run, timeout):
    """Read until the end of the output. Return False if a test takes more than `timeout` seconds."""
    rest = b""
    while (left := run.test_began + timeout - time.monotonic()) > 0:
        if not select.select([process.stdout], [], [], left)[0]:
            break
        data = os.read(process.stdout.fileno(), 1 << 16)
        *lines, rest = (rest + (data or b"\n")).split(b"\n")
        for line in lines:
            run.read_line(line.decode(errors="replace"))
        if not data:
            return True
    return False


def run_program(program, prefix, options):
    variables, usual_timeout = settings_for(program, options)
    timeout = options.timeout or usual_timeout
    run = Run(os.path.basename(program.path))
    began = time.monotonic()
    command = ["setpriv", "--pdeathsig", "KILL", *prefix(), *options.emulator, program.path]
    if program.only_test and program.source.suffix == ".sh":
        command.append(program.only_test)
    process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                               stderr=subprocess.STDOUT, start_new_session=True, env={**os.environ, **variables})
    running.add(process)

    if not read_output(process, run, timeout):
        os.killpg(process.pid, signal.SIGKILL)
        previous = f", after '{run.durations[-1][1]}'," if run.durations else ""
        run.failures.append(f"test {run.finished + 1}{previous} hung for {timeout} s")
    running.remove(process)
    _, status, usage = os.wait4(process.pid, 0)
    process.returncode = os.waitstatus_to_exitcode(status)
    run.seconds, run.cpu_seconds = time.monotonic() - began, usage.ru_utime + usage.ru_stime

    is_complete = process.returncode == 0 and run.finished == run.planned > 0
    if not is_complete and not run.failures:
        run.failures.append(f"exit code {process.returncode} after {run.finished} of {run.planned} tests")
    if is_complete and (mistake := check_sizes(program.source, run.real_sizes)):
        run.failures.append(mistake)
    return run


def uptime_prefix(uptime):
    """Return a function that gives the words to run a program as if the machine had this uptime."""
    if uptime is None:
        return list

    for user in [], ["--map-current-user"]:
        def prefix():
            offset = str(uptime - int(time.monotonic()))
            return ["unshare", "--kill-child", *user, "--time", "--monotonic", offset, "--boottime", offset]
        attempt = subprocess.run([*prefix(), "true"], capture_output=True, text=True, check=False)
        if attempt.returncode == 0:
            return prefix
    print(f"time namespaces are not available ({attempt.stderr.strip()}): the tests run with the real uptime")
    return list


def print_run(run, progress, slow):
    verdict = "FAILED" if run.failures else "ok"
    skipped = f", {run.skipped} skipped" if run.skipped else ""
    print(f"{progress} {verdict} {run.name}, {run.seconds:.0f} s ({run.cpu_seconds:.0f} s of CPU){skipped}")
    for seconds, name in run.durations:
        if seconds >= slow:
            print(f"    {seconds:5.1f} s  {name}")
    if run.failures:
        print(f"---- the last lines of {run.name}", *run.output[-TAIL_LINES:], "----", sep="\n")


def print_left_out(runs, programs_left_out):
    """Say what `make test` has left out. A program that is not built cannot count its tests."""
    tests_left_out = sum(run.left_out for run in runs)
    if tests_left_out or programs_left_out:
        print(f"left to `make test-all`: {tests_left_out} more tests of these programs, "
              f"and {programs_left_out} other programs")


def print_left_out_by_name(options):
    """Say which of the programs that the user has chosen have tests that only another suite runs."""
    left = {"test-all": set(), "test-long": set()}
    for source in find_sources(options):
        for names, _ in [] if tests_named(source, options) else declarations(source):
            if not names & sizes_to_run(source, options):
                left["test-long" if LONG in names else "test-all"].add(name_of(source))

    for suite, names in left.items():
        if names:
            print(f"left to `make {suite}`: tests of", ", ".join(sorted(names)))


def print_summary(runs):
    """Print the failed tests, what the skipped ones need, and the totals. Return the exit code."""
    failures = [f"failed: {run.name}: {failure}" for run in runs for failure in run.failures]
    for failure in failures:
        print(failure)

    needs = sorted(set().union(*(run.needs for run in runs)))
    if features := [name for kind, name in needs if kind == "feature"]:
        print("some skipped tests need", "; ".join(features))
    if packages := [name for kind, name in needs if kind == "package"]:
        print("to run skipped tests, type: sudo apt-get install", *packages)

    passed, skipped = sum(run.passed for run in runs), sum(run.skipped for run in runs)
    print(f"{passed} passed, {len(failures)} failed, {skipped} skipped")
    return 1 if failures else 0


def interrupt(number, _frame):
    for process in list(running):
        os.killpg(process.pid, signal.SIGKILL)
    os._exit(128 + number)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--jobs", type=int, default=1, help="programs to run at a time")
    parser.add_argument("--timeout", type=int, help="seconds after which a test counts as hung")
    parser.add_argument("--uptime", type=int, help="pretend that the machine booted this many seconds ago")
    parser.add_argument("--slow", type=float, default="inf", help="list tests that take this many seconds")
    parser.add_argument("--emulator", nargs=1, default=[], help="run each program with this one")
    parser.add_argument("--suite", choices=SIZES_OF_SUITE, help="the goal of make")
    parser.add_argument("--build", default="build/release", help="the folder in which the suite is built")
    parser.add_argument("--skip", action="append", default=[], help="leave this name or folder out of the suite")
    parser.add_argument("--list", action="store_true", help="only print the paths of the programs")
    parser.add_argument("programs", nargs="*", help="paths; with --suite, names such as kv, course:correct and check/")
    options = parser.parse_args()

    programs, programs_left_out = select_programs(options)
    if not programs:
        sys.exit("no test program is selected")
    if options.list:
        print(*(program.path for program in programs))
        return 0

    sys.stdout.reconfigure(line_buffering=True, errors="replace")
    for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, interrupt)
    prefix = uptime_prefix(options.uptime)

    runs = []
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        futures = [pool.submit(run_program, program, prefix, options) for program in programs]
        for future in concurrent.futures.as_completed(futures):
            runs.append(future.result())
            print_run(runs[-1], f"[{len(runs):3}/{len(futures)}]", options.slow)
    if options.suite == "test" and not options.programs:
        print_left_out(runs, programs_left_out)
    elif options.suite not in (None, "test-medium") and options.programs:
        print_left_out_by_name(options)
    return print_summary(runs)


if __name__ == "__main__":
    sys.exit(main())

#!/usr/bin/env python3
"""Select cmocka programs and shell scripts, run them in parallel, and count the results in their TAP output.

Prints one line for each program, and the end of its output if it fails. The last line counts tests,
not programs. Exits with 1 if a test failed, or if there were no tests. Run by `make test`.
"""
import argparse
import concurrent.futures
import dataclasses
import os
import re
import select
import signal
import subprocess
import sys
import time
from pathlib import Path

PLAN = re.compile(r"1\.\.(\d+)")
# cmocka 1.1.5 reports a skipped test as "not ok", and 1.1.7 as "ok".
RESULT = re.compile(r"(ok|not ok) (\d+) (-|# SKIP) (.*)")
NEEDS = re.compile(r"# needs (package|feature): (.*)")  # written by tests/harness/skip.h
TAIL_LINES = 60

SOURCES = "tests/host/*.sh", "tests/shm/*.sh", "tests/**/*_test.c"
# These spend all their time in Chromium or in hundreds of seeds, so `make test` runs them only by name.
ONLY_LONG = "web_slides web_picture chrome_trace scenario".split()
# These start first, so that no CPU is idle while the last programs sleep.
LONGEST = """transcripts endings course server_plans course_grade libraries mutants virtual_nodes lab2c lab2d lab2b server
    server_alarms grade node web_slides web_page fault_live learn node_reports web_picture plans bug_run thesis_live
    run_seeds stall_sentence""".split()

running = set()  # the programs to kill if this script is interrupted


def name_of(source):
    return source.stem.removesuffix("_test")


def matches(source, word):
    """A word is the name of a program, or a folder below tests/ with a final slash."""
    return Path(f"tests/{word}") in source.parents if word.endswith("/") else name_of(source) == word


def is_in_suite(source, suite, words):
    if source.suffix == ".sh":
        return suite == "test-long"
    if suite == "test-threads":
        return b"pthread_create" in source.read_bytes()
    if name_of(source) in ONLY_LONG:
        return suite == "test-long" or name_of(source) in words
    return suite == "test" or b"tests/harness/long.h" in source.read_bytes()


def select_programs(options):
    """Return the paths of the chosen programs of a suite, in the order in which they should start."""
    sources = [path for pattern in SOURCES for path in sorted(Path().glob(pattern))]
    for word in options.programs + options.skip:
        if not any(matches(source, word) for source in sources):
            sys.exit(f"no test program or folder is named '{word}'")

    def is_chosen(source):
        is_wanted = any(matches(source, word) for word in options.programs or ["/"])
        is_skipped = any(matches(source, word) for word in options.skip)
        return is_wanted and not is_skipped and is_in_suite(source, options.suite, options.programs)

    ranks = {name: rank for rank, name in enumerate(LONGEST)}
    chosen = sorted(filter(is_chosen, sources), key=lambda source: ranks.get(name_of(source), len(ranks)))
    return [str(source) if source.suffix == ".sh" else f"{options.build}/tests/{source.stem}" for source in chosen]


def prepare_suite(options):
    """Set the variables of tests/harness/. Return the seconds after which a test counts as hung."""
    if options.suite == "test-long":
        os.environ.update(LONG="1", PATIENCE="600")
        return 900
    if options.suite == "test-threads" or options.build.endswith(("asan", "tsan")):
        os.environ.update(PATIENCE="400")
        return 600
    return 115


@dataclasses.dataclass
class Run:
    """What one program has reported so far."""
    name: str
    passed: int = 0
    skipped: int = 0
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
        if self.finished == self.planned and (plan := PLAN.fullmatch(line)):
            self.planned, self.finished = int(plan[1]), 0
        elif (result := RESULT.fullmatch(line)) and int(result[2]) == self.finished + 1:
            self.add_result(result)
        elif needs := NEEDS.fullmatch(line):
            self.needs.add(needs.groups())
        else:
            self.output.append(line)

    def add_result(self, result):
        now = time.monotonic()
        self.durations.append((now - self.test_began, result[4]))
        self.test_began = now
        self.finished += 1

        if result[3] == "# SKIP":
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


def run_program(path, prefix, options):
    timeout = options.timeout
    run = Run(os.path.basename(path))
    began = time.monotonic()
    command = ["setpriv", "--pdeathsig", "KILL", *prefix(), *options.emulator, path]
    process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                               stderr=subprocess.STDOUT, start_new_session=True,
                               env={**os.environ, "CMOCKA_MESSAGE_OUTPUT": "TAP", "TEST_JOBS": str(options.jobs)})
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
    parser.add_argument("--suite", choices=["test", "test-long", "test-threads"], help="the goal of make")
    parser.add_argument("--build", default="build/release", help="the folder in which the suite is built")
    parser.add_argument("--skip", action="append", default=[], help="leave this name or folder out of the suite")
    parser.add_argument("--list", action="store_true", help="only print the paths of the programs")
    parser.add_argument("programs", nargs="*", help="paths; with --suite, names such as kv and folders such as check/")
    options = parser.parse_args()

    programs = select_programs(options) if options.suite else options.programs
    if not programs:
        sys.exit("no test program is selected")
    if options.list:
        print(*programs)
        return 0

    usual_timeout = prepare_suite(options)
    options.timeout = options.timeout or usual_timeout

    sys.stdout.reconfigure(line_buffering=True, errors="replace")
    for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, interrupt)
    prefix = uptime_prefix(options.uptime)

    runs = []
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        futures = [pool.submit(run_program, path, prefix, options) for path in programs]
        for future in concurrent.futures.as_completed(futures):
            runs.append(future.result())
            print_run(runs[-1], f"[{len(runs):3}/{len(futures)}]", options.slow)
    return print_summary(runs)


if __name__ == "__main__":
    sys.exit(main())

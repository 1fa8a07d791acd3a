#!/usr/bin/env python3
"""Run cmocka programs and shell scripts in parallel, and count the results in their TAP output.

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

PLAN = re.compile(r"1\.\.(\d+)")
# cmocka 1.1.5 reports a skipped test as "not ok", and 1.1.7 as "ok".
RESULT = re.compile(r"(ok|not ok) (\d+) (-|# SKIP) (.*)")
NEEDS = re.compile(r"# needs (package|feature): (.*)")  # written by tests/harness/skip.h
TAIL_LINES = 60

running = set()  # the programs to kill if this script is interrupted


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
    parser.add_argument("--timeout", type=int, default=115, help="seconds after which a test counts as hung")
    parser.add_argument("--uptime", type=int, help="pretend that the machine booted this many seconds ago")
    parser.add_argument("--slow", type=float, default="inf", help="list tests that take this many seconds")
    parser.add_argument("--emulator", nargs=1, default=[], help="run each program with this one")
    parser.add_argument("programs", nargs="+")
    options = parser.parse_args()

    sys.stdout.reconfigure(line_buffering=True, errors="replace")
    for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, interrupt)
    prefix = uptime_prefix(options.uptime)

    runs = []
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        futures = [pool.submit(run_program, path, prefix, options) for path in options.programs]
        for future in concurrent.futures.as_completed(futures):
            runs.append(future.result())
            print_run(runs[-1], f"[{len(runs):3}/{len(futures)}]", options.slow)
    return print_summary(runs)


if __name__ == "__main__":
    sys.exit(main())

#!/usr/bin/python3 -B
"""Change one thing at a time in examples/raft.py and tests/course, and run seeds on each of these mutants.

Seeds must find each mutant, unless survivors.txt says why they cannot. Run by `make mutants`. A run continues
where the last one has stopped, unless Ringside or the mutant has changed. Its results are in
build/mutants/results.jsonl, and a full run takes 15 to 45 minutes of CPU time.

    make mutants ARGS="'raft.go call:'"            # only those whose names contain this text
    make mutants ARGS="--show 'votes.add(src)'"    # write the program, and print a command that runs it

A change deletes a statement or one target of an assignment, fixes a condition or one of its operands, alters a
comparison, moves a 0 or 1 by one, flips a Boolean, replaces `min` or `max` with an argument, or calls a function
without its `go`. A name has the file, the function and the change: `raft.py on_vote: self.votes.add(src) =>
deleted`.

The run also fails if a seed finds a listed mutant, or if a seed that finds a mutant also fails without the change.
Listed mutants get only four seeds, unless you add --search-listed.

Without `ARGS`, the run also checks the last steps of the verdicts. It replays each step of a mutant of
examples/raft.py in the original, and so knows at which steps the two differ. It fails unless such a step is shown
for 90% of the broken rules. It also compares every step with the log of messages, or with a lab's own output.
tests/mutants/true_steps.py does that for any node that sends `idle`.
"""
import argparse
import concurrent.futures
import hashlib
import json
import os
import pathlib
import shlex
import sys
import tempfile
import threading

from mutant import HERE, PROGRAMS, ROOT, TIMEOUT_S, NoVerdict, mutants_of, original_of

ROUNDS = 4, 20, 100  # all mutants get a few seeds before any gets many
KINDS_OF_REASONS = "harmless: ", "limit: "
HARDEST_COUNT = 5


def read_survivors(path):
    """Return the reason for each name. A paragraph has a reason, and then the indented names."""
    reasons = {}
    for paragraph in path.read_text().split("\n\n"):
        lines = [line for line in paragraph.splitlines() if not line.startswith("#")]
        reason = " ".join(line for line in lines if not line.startswith(" "))
        for name in [line.strip() for line in lines if line.startswith(" ")]:
            if not reason.startswith(KINDS_OF_REASONS):
                sys.exit(f"{path}: no reason for {name} (expected a line that begins with harmless: or limit:)")
            reasons[name] = reason
    return reasons


class Results:
    """How many seeds each mutant has passed, and its failure. The last line about a mutant counts."""

    def __init__(self, options):
        self.path, self.keeps_found = options.output / "results.jsonl", options.keep_found
        self.ringside = hashlib.sha256(options.ringside.read_bytes()).hexdigest()
        lines = self.path.read_text().splitlines() if self.path.exists() else []
        self.by_name = {result["name"]: result for result in map(json.loads, lines)}

    def of(self, mutant):
        empty = {"name": mutant.name, "source": hashlib.sha256(mutant.source).hexdigest(), "ringside": self.ringside,
                 "passed": 0, "failure": None}
        kept = self.by_name.get(mutant.name, empty)
        is_current = kept["ringside"] == self.ringside or self.keeps_found and kept["failure"]
        return kept if is_current and kept["source"] == empty["source"] else empty

    def add(self, mutant, last_seed, failure):
        result = {**self.of(mutant), "passed": failure["seed"] - 1 if failure else last_seed, "failure": failure}
        self.by_name[mutant.name] = result
        with self.path.open("a") as file:
            file.write(json.dumps(result) + "\n")


class Run:
    def __init__(self, options):
        self.options, self.results, self.problems = options, Results(options), []
        self.reasons = read_survivors(options.survivors)
        self.work = tempfile.TemporaryDirectory()

    def seeds_for(self, mutant):
        is_brief = mutant.name in self.reasons and not self.options.search_listed
        return min(self.options.seeds, ROUNDS[0]) if is_brief else self.options.seeds

    def search(self, mutant, first, last):
        """Each thread reuses one folder, because Ringside's cache keeps a program for each folder."""
        folder = pathlib.Path(self.work.name, threading.current_thread().name, mutant.program.name)
        return mutant.search(self.options.ringside, folder, first, last, self.options.timeout)

    def continue_search(self, mutant, limit):
        result, last = self.results.of(mutant), min(limit, self.seeds_for(mutant))
        if result["failure"] is None and result["passed"] < last:
            try:
                self.results.add(mutant, last, self.search(mutant, result["passed"] + 1, last))
            except NoVerdict as error:
                print(f"no verdict: {mutant.name}: {error}")

    def search_all(self, mutants):
        with concurrent.futures.ThreadPoolExecutor(self.options.jobs, "job") as pool:
            for limit in [*ROUNDS, self.options.seeds]:
                list(pool.map(self.continue_search, mutants, [limit] * len(mutants)))

    def judge(self, mutant):
        """Return found or listed, or note a problem."""
        result, is_listed = self.results.of(mutant), mutant.name in self.reasons
        if result["failure"] and is_listed:
            self.problems.append(f"listed, but {describe(result)}: {mutant.name}")
        elif result["failure"]:
            return "found"
        elif is_listed and result["passed"] >= self.seeds_for(mutant):
            return "listed"
        else:
            self.problems.append(f"{describe(result)}: {mutant.name}")
        return "wrong"

    def check_original(self, program, seeds):
        """A seed that also fails without a change has found nothing."""
        for seed in sorted(seeds):
            if failure := self.search(original_of(program), seed, seed):
                self.problems.append(f"{program.name} fails seed {seed} without a change: {failure['failure']}")

    def report(self, program, mutants):
        verdicts = [self.judge(mutant) for mutant in mutants]
        print(f"{program.name}: {len(mutants)} mutants, {verdicts.count('found')} found, "
              f"{verdicts.count('listed')} listed")

        found = [result for result in map(self.results.of, mutants) if result["failure"]]
        for result in sorted(found, key=lambda result: -result["passed"])[:HARDEST_COUNT]:
            print(f"    {describe(result)}: {result['name']}")
        self.check_original(program, {result["failure"]["seed"] for result in found})


def describe(result):
    failure = result["failure"]
    return f"seed {failure['seed']} finds {failure['id']}" if failure else f"survives {result['passed']} seeds"


def show(run, mutants):
    for mutant in mutants:
        result = run.results.of(mutant)
        arguments = mutant.write(run.options.output / "programs" / result["source"][:12])
        seeds = result["failure"]["seed"] if result["failure"] else f"1..{run.options.seeds}"
        print(mutant.name)
        print("   ", describe(result))
        if result["failure"] or mutant.name in run.reasons:
            print("   ", result["failure"]["failure"] if result["failure"] else run.reasons[mutant.name])
        print("   ", shlex.join(["ringside", "sim", *arguments, "--seeds", str(seeds)]))


def parse_options():
    def path(text):
        return pathlib.Path(text).resolve()

    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("texts", nargs="*", metavar="TEXT", default=[""], help="select the mutants whose names contain a TEXT")
    add("--show", action="store_true", help="run nothing; write each program, and print its result and command")
    add("--seeds", type=int, default=300, help="seeds within which a mutant must be found (default: 300)")
    add("--search-listed", action="store_true", help=f"run all seeds on listed survivors, instead of {ROUNDS[0]}")
    add("--keep-found", action="store_true", help="do not repeat mutants that an earlier build has found")
    add("--timeout", type=int, default=TIMEOUT_S, help="seconds after which a search ends without a verdict")
    add("--jobs", type=int, default=len(os.sched_getaffinity(0)), help="mutants to run at a time")
    add("--ringside", type=path, default=ROOT / "build/release/ringside", help="the program to run")
    add("--survivors", type=path, default=HERE / "survivors.txt", help="the list of survivors")
    add("--output", type=path, default=ROOT / "build/mutants", help="the folder for results and programs")
    return parser.parse_args()


def main():
    options = parse_options()
    options.output.mkdir(parents=True, exist_ok=True)
    run = Run(options)

    every = [mutant for program in PROGRAMS for mutant in mutants_of(program)]
    mutants = [mutant for mutant in every if any(text in mutant.name for text in options.texts)]
    if not mutants:
        return "mutants: no name contains this text; --show lists all"
    if options.show:
        return show(run, mutants)

    for name in sorted(run.reasons.keys() - {mutant.name for mutant in every}):
        run.problems.append(f"listed, but there is no such mutant: {name}")
    run.search_all(mutants)

    for program in PROGRAMS:
        if chosen := [mutant for mutant in mutants if mutant.program is program]:
            run.report(program, chosen)

    for problem in run.problems:
        print(problem)
    return 1 if run.problems else 0


if __name__ == "__main__":
    sys.exit(main())

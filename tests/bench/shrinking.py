#!/usr/bin/python3 -B
"""Measure the way from a failure to its smallest plan.

    shrinking.py RINGSIDE NODE MUTANTS [SEEDS]

NODE is a node whose arguments switch on bugs, and each line of the file MUTANTS has the arguments of one mutant.
For each mutant, this shrinks the first failure in SEEDS (default: 1..100), and prints the nodes' turns, the CPU time
and the lines of the smallest plan. Turns and lines are the same on every machine.
"""
import dataclasses
import json
import os
import pathlib
import resource
import statistics
import subprocess
import sys
import tempfile

SHORT_LINES = 15    # a plan that can be read at a glance
PRINTED_LINES = 40  # Ringside does not print a longer plan


@dataclasses.dataclass
class Shrinking:
    is_stall: bool  # the seed has failed without breaking a safety rule
    turns: int
    cpu_seconds: float
    lines: int


def children_cpu_seconds():
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def simulate(ringside, node, *options):
    """Return the JSON results, and the CPU seconds of Ringside and its nodes."""
    before = children_cpu_seconds()
    with tempfile.TemporaryDirectory() as work:
        command = [ringside, "sim", "--node", node, "--jobs", "1", "--json", "-", *options]
        done = subprocess.run(command, capture_output=True, check=False, env={**os.environ, "TMPDIR": work})
    return json.loads(done.stdout), children_cpu_seconds() - before


def measure(ringside, node, seeds):
    """Return the shrinking of the first failure, or None if there is nothing to shrink."""
    search, _ = simulate(ringside, node, "--seeds", seeds, "--no-shrink")
    if not search["failures"]:
        return None

    failure = search["failures"][0]
    _, unshrunk_seconds = simulate(ringside, node, "--seeds", str(failure["seed"]), "--no-shrink")
    results, seconds = simulate(ringside, node, "--seeds", str(failure["seed"]))
    smallest = results["distinct_failures"][0].get("smallest_plan")
    if smallest is None:
        return None
    return Shrinking(not failure["safety"], smallest["turns"], seconds - unshrunk_seconds, smallest["lines"])


def print_row(name, turns, cpu_seconds, lines):
    print(f"{name:44} {turns:9,.0f} turns {cpu_seconds:6.1f} CPU s {lines:4.0f} lines", flush=True)


def print_medians(name, group):
    if group:
        print_row(f"median of {len(group)} {name}", statistics.median(one.turns for one in group),
                  statistics.median(one.cpu_seconds for one in group), statistics.median(one.lines for one in group))


def main(ringside, node, mutants, seeds="1..100"):
    measured = []
    for arguments in pathlib.Path(mutants).read_text().splitlines():
        one = measure(ringside, f"{node} {arguments}", seeds)
        if one is None:
            print(f"{arguments}: nothing to shrink", flush=True)
            continue
        print_row(arguments + (" (stall)" if one.is_stall else ""), one.turns, one.cpu_seconds, one.lines)
        measured.append(one)

    print_medians("stalls", [one for one in measured if one.is_stall])
    print_medians("other failures", [one for one in measured if not one.is_stall])
    short = sum(one.lines <= SHORT_LINES for one in measured)
    long = sum(one.lines > PRINTED_LINES for one in measured)
    print(f"{short} of {len(measured)} plans have at most {SHORT_LINES} lines, and {long} are too long to print")


if __name__ == "__main__":
    if len(sys.argv) not in (4, 5):
        sys.exit(__doc__)
    main(*sys.argv[1:])

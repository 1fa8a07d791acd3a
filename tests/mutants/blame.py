#!/usr/bin/python3 -B
"""Count how often the line that Ringside blames for a mutant of tests/course is in the mutated function.

    blame.py RINGSIDE            # the sample of blame.txt; fails if more lines are in other functions than it allows
    blame.py RINGSIDE SEED COUNT # a fresh sample of COUNT mutants that break a rule

A wrong line costs a student more time than no line. Run by `make mutants`.
"""
import collections
import os
import pathlib
import random
import re
import subprocess
import sys
import tempfile

from mutant import HERE, Course, mutants_of

SEEDS = "1..2"
PLACES = "mutated", "another", "absent"


def function_at(source, line):
    return re.findall(r"^func (?:\(.*?\) )?(\w+)", "\n".join(source.decode().splitlines()[:line]), re.M)[-1]


def output_of(mutant, ringside, work, *options):
    command = [ringside, "sim", *mutant.write(pathlib.Path(work, "lab")), "--jobs", "1", "--no-shrink", *options]
    return subprocess.run(command, capture_output=True, text=True, check=False, env={**os.environ, "TMPDIR": work})


def place_of(mutant, ringside, work):
    """Return one of PLACES and the blamed lines, or None if the mutant breaks no rule. A panic names its own line."""
    done = output_of(mutant, ringside, work, "--seeds", SEEDS)
    if done.returncode != 3 or re.search(r"failure: .*(panic at|deadlock|spins)", done.stdout):
        return None

    notes = re.findall(r"^# peer \d+ .* at raft\.go:\d+.*", done.stdout, re.M)
    functions = {function_at(mutant.source, int(line)) for line in re.findall(r"raft\.go:(\d+)", " ".join(notes))}
    if not functions:
        return "absent", notes
    return "mutated" if mutant.name.split()[1].rstrip(":") in functions else "another", notes


def read_sample():
    """Return the greatest number of lines in other functions, and the names."""
    limit, *names = [line for line in (HERE / "blame.txt").read_text().splitlines() if not line.startswith("#")]
    return int(limit), names


def main(ringside, seed=None, count=None):
    mutants = {mutant.name: mutant for mutant in mutants_of(Course())}
    if seed is None:
        limit, names = read_sample()
        count = len(names)
    else:
        limit = count = int(count)
        names = random.Random(seed).sample(sorted(mutants), len(mutants))

    counts = collections.Counter()
    with tempfile.TemporaryDirectory() as work:
        for name in names:
            result = place_of(mutants.get(name) or sys.exit(f"there is no such mutant: {name}"), ringside, work)
            if seed is None:
                result = result or ("absent", [])  # it has stalled, or the seeds now miss it
            if result:
                counts[result[0]] += 1
                print(f"{result[0]}: {name}", *result[1], sep="\n    ", flush=True)
            if counts.total() == count:
                break

    print("blamed lines:", ", ".join(f"{counts[place]} {place}" for place in PLACES))
    return f"at most {limit} may be in another function" if counts["another"] > limit else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

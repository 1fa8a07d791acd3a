#!/usr/bin/python3 -B
"""Check that seeds still find each mutant of hardest.txt. Run by tests/host/mutants.sh.

    hardest.py RINGSIDE FOLDER

A known seed saves the search. After a change of the generator it may miss, and then the search takes longer, until
REWRITE=1 has stored the new seeds.
"""
import os
import pathlib
import sys

from mutant import HERE, PROGRAMS, mutants_of, original_of

SEEDS_MAX = 1000  # the goal is 300, but any change of the generator draws the first seed anew
PATH = HERE / "hardest.txt"


def find(mutant, known_seed, ringside, folder):
    """Return a seed that finds the mutant."""
    failure = mutant.search(ringside, folder, known_seed, known_seed) or mutant.search(ringside, folder, 1, SEEDS_MAX)
    if failure is None:
        sys.exit(f"survives {SEEDS_MAX} seeds: {mutant.name}")
    return failure["seed"]


def main(ringside, work):
    mutants = {mutant.name: mutant for program in PROGRAMS for mutant in mutants_of(program)}
    lines, used = [], set()
    for line in PATH.read_text().splitlines():
        known_seed, name = line.split(" ", 1)
        mutant = mutants.get(name) or sys.exit(f"{PATH}: there is no such mutant: {name}")
        seed = find(mutant, known_seed, ringside, pathlib.Path(work, mutant.program.name))
        lines.append(f"{seed} {name}\n")
        used.add((mutant.program, seed))

    for program, seed in used:
        if original_of(program).search(ringside, pathlib.Path(work, program.name), seed, seed):
            sys.exit(f"{program.name} fails seed {seed} without a change")
    if "REWRITE" in os.environ:
        PATH.write_text("".join(lines))


if __name__ == "__main__":
    main(*sys.argv[1:])

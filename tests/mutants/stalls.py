#!/usr/bin/python3 -B
"""Check that a mutant's stall is blamed on the step that its mutation breaks, or on the next one.

    stalls.py RINGSIDE [TEXT...]

Runs stalls.plan on the mutants of stalls.txt whose names contain a TEXT. tests/host/mutants.sh runs a part of them.
"""
import os
import pathlib
import re
import subprocess
import sys
import tempfile

from mutant import HERE, PROGRAMS, mutants_of

PERCENT_MIN = 90
STEPS = {  # in the order of check/stall/omitted_step.c, with the words that name them
    "timer": "but starts? none|begins no new term|in the same term|started an election when",
    "request": "no vote request|with lastLogTerm|vote request to silent peer",
    "grant": r"refused to vote|not vote for|not answer .*\(vote",
    "count": "did not become the leader",
    "heartbeat": "no heartbeat|nothing from leader|but not at once to peer|stopped leading",
    "follow": "started an election when|not follow leader",
    "append": "no entry for|does not send entry|its own entry there|answered error 11",
    "store": "reject|not stored|lacks? entry|needs? a snapshot",
    "acknowledge": r"not answer .*\((append|heartbeat)|has acknowledged|sends no append",
    "commit": "does not commit",
    "learn": "not learned|lower leaderCommit",
    "apply": "not applied",
    "answer": "gets no result",
}


def read_steps():
    """Return the broken step for each name."""
    steps, step = {}, None
    for line in (HERE / "stalls.txt").read_text().splitlines():
        if line.startswith(" "):
            steps[line.strip()] = step
        else:
            step = line
    return steps


def cause_of(mutant, ringside, work):
    command = [ringside, "sim", *mutant.write(pathlib.Path(work, mutant.program.name)), HERE / "stalls.plan",
               "--no-shrink", "--no-blame", "--ignore", "leader-stability"]  # that rule would fail before the stall
    done = subprocess.run(command, capture_output=True, text=True, check=False, env={**os.environ, "TMPDIR": work})
    if done.returncode != 2:
        sys.exit(f"does not stall: {mutant.name}\n{done.stdout}{done.stderr}")
    return re.search(r"^FAIL .*stalls\.plan: ([^;\n]*)", done.stdout, re.MULTILINE)[1]


def is_right(cause, step):
    position = list(STEPS).index(step)
    return any(re.search(words, cause) for words in list(STEPS.values())[position:position + 2])


def main(ringside, *texts):
    mutants = {mutant.name: mutant for program in PROGRAMS for mutant in mutants_of(program)}
    steps = {name: step for name, step in read_steps().items() if any(text in name for text in texts or [""])}

    right = 0
    with tempfile.TemporaryDirectory() as work:
        for name, step in steps.items():
            cause = cause_of(mutants.get(name) or sys.exit(f"there is no such mutant: {name}"), ringside, work)
            if is_right(cause, step):
                right += 1
            else:
                print(f"{name}\n    breaks the step `{step}`, but: {cause}")

    print(f"{right} of {len(steps)} stalls have the right cause")
    return 0 if steps and 100 * right >= PERCENT_MIN * len(steps) else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

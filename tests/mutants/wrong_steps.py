#!/usr/bin/python3 -B
"""Check that a broken rule of a mutant of the template is followed by a step at which the mutant really is wrong.
Also check that all steps of each mutant's failure are true (true_steps.py).

    wrong_steps.py RINGSIDE [TEXT...]

Runs the mutants whose names contain a TEXT. Run by `make mutants`; tests/host/mutants.sh runs a part of them.
"""
import concurrent.futures
import json
import pathlib
import sys
import tempfile

import template_replay
import true_steps
from mutant import Template, mutants_of

SEEDS = "1..3"
PERCENT_MIN = 90


def is_same_step(shown, step):
    sender = f"n{shown['sender']}" if "sender" in shown else None
    source = json.loads(step.read)["src"]
    has_same_source = source == sender or (sender is None and not source.startswith("n"))
    return (shown["peer"], shown["time_us"] // 1000) == (step.peer, step.ms) and has_same_source


def shows_wrong_step(mutant, failure, log):
    """Return None if the mutant breaks no rule, or cannot be replayed."""
    steps = None if failure["id"].startswith("crash") else template_replay.read_steps(log)
    wrong = steps and template_replay.wrong_steps(Template.path.read_bytes(), mutant.source, steps)
    if not wrong:
        return None
    return any(is_same_step(shown, step) for shown in failure["last_steps"] for step in wrong)


def judge(mutant, ringside):
    """Return whether a wrong step is shown, the number of steps, and the false ones."""
    with tempfile.TemporaryDirectory() as work:
        failure, log = mutant.explain(ringside, pathlib.Path(work), SEEDS)
    if failure is None:
        return None, 0, []

    steps = failure["last_steps"]
    return shows_wrong_step(mutant, failure, log), len(steps), true_steps.false_turns(steps, true_steps.Log(log))


def main(ringside, *texts):
    mutants = [mutant for mutant in mutants_of(Template()) if any(text in mutant.name for text in texts or [""])]
    with concurrent.futures.ProcessPoolExecutor() as pool:
        verdicts, counts, false_steps = zip(*pool.map(judge, mutants, [ringside] * len(mutants)))

    for mutant, verdict, steps in zip(mutants, verdicts, false_steps):
        if verdict is False:
            print(f"no wrong step is shown: {mutant.name}")
        for step in steps:
            print(f"a step is false: {mutant.name}: {json.dumps(step)}")

    shown, judged = verdicts.count(True), len(verdicts) - verdicts.count(None)
    false_count = sum(map(len, false_steps))
    print(f"a wrong step is shown for {shown} of {judged} broken rules; {false_count} of {sum(counts)} steps are false")
    if false_count > 0:
        return "expected no false step"
    return 0 if judged > 0 and 100 * shown >= PERCENT_MIN * judged else f"expected {PERCENT_MIN}%"


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

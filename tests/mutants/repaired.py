#!/usr/bin/python3 -B
"""Check that the repaired program passes the smallest plan of each bug. Run by tests/host/mutants.sh.

    repaired.py RINGSIDE FOLDER [STRIDE]

The bugs are those of the museum, and every STRIDE-th mutant of the template.
"""
import json
import os
import pathlib
import subprocess
import sys

from mutant import Template, mutants_of, original_of

SHRINKING = "--for=2s"  # a search that stops early must also leave a fair plan


def sim(ringside, work, *arguments):
    command = [ringside, "sim", "--jobs=1", "--no-blame", *map(str, arguments)]
    return subprocess.run(command, capture_output=True, text=True, errors="replace", check=False,
                          env={**os.environ, "TMPDIR": str(work)})


def check(ringside, work, name, broken, repaired):
    """Return true if `broken` fails, and has a smallest plan. Exit if `repaired` does not pass that plan."""
    smallest = work / "bug-smallest.plan"
    smallest.unlink(missing_ok=True)
    sim(ringside, work, *broken, SHRINKING, "--record", work / "bug.rec")
    if not smallest.exists():
        return False

    done = sim(ringside, work, *repaired, "--strict", "--no-shrink", smallest)
    if done.returncode != 0:
        sys.exit(f"{name}: the repaired program fails\n{smallest.read_text()}{done.stdout}{done.stderr}")
    return True


def check_museum(ringside, work):
    bugs = [json.loads(line)["name"] for line in subprocess.check_output([ringside, "bugs", "--json"]).splitlines()]
    return sum(check(ringside, work, bug, ["--bug", bug, "--seeds=1..30"], []) for bug in bugs)


def check_template(ringside, work, stride):
    repaired = original_of(Template()).write(work / "repaired")
    return sum(check(ringside, work, mutant.name, [*mutant.write(work / "broken"), "--seeds=1..5"], repaired)
               for mutant in mutants_of(Template())[::stride])


def main(ringside, folder, stride="20"):
    counts = check_museum(ringside, pathlib.Path(folder)), check_template(ringside, pathlib.Path(folder), int(stride))
    print("%d plans of the museum and %d of the template pass after the repair" % counts)
    if min(counts) < 5:
        sys.exit("too few bugs were found")


if __name__ == "__main__":
    main(*sys.argv[1:])

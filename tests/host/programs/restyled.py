#!/usr/bin/python3 -BS
"""Write a node's state reports in another style: restyled.py STYLE[,STYLE...] [PROGRAM.py ARGUMENT...]

Without a program, this is a filter for a node's output.
full      repeats every member that has not changed
short     leaves out every member that has not changed, as far as docs/node-protocol.md allows
runs      adds the member `log`
MEMBER    never reports this member
"""
import json
import runpy
import sys

STYLES = sys.argv[1].split(",")
NOT_STATE = "type", "entries", "pre_votes", "timeout_now"
CLEARED_BY_TERM = "voted_for", "leader", "match_index", "next_index"
TOGETHER = "voters", "old_voters", "learners", "configuration"
state, terms = {}, {}


def runs_of(report):
    terms.update(row[:2] for row in report.get("entries", []))
    first = report.get("first", 1)
    return [[index, terms[index]] for index in range(first, report["last"] + 1)
            if index == first or terms[index] != terms[index - 1]]


def restyle(report):
    if "runs" in STYLES:
        report["log"] = runs_of(report)

    has_new_term = report.get("term", state.get("term")) != state.get("term")
    for name in (CLEARED_BY_TERM if has_new_term else ()) + (TOGETHER if "voters" in report else ()):
        state.pop(name, None)
    unchanged = [name for name in report if name in state and state[name] == report[name]]
    if report.get("entries") == [] and "last" in state:
        unchanged.append("entries")
    state.update((name, value) for name, value in report.items() if name not in NOT_STATE)

    if "full" in STYLES:
        report = state | report
    omitted = STYLES + (unchanged if "short" in STYLES else [])
    return {name: value for name, value in report.items() if name not in omitted}


def write_line(line, flush=False):
    message = json.loads(line)
    if message["body"]["type"] == "init_ok":
        state.clear()
    if message["body"]["type"] == "state":
        message["body"] = restyle(message["body"])
    sys.stdout.write(json.dumps(message) + "\n")
    if flush:
        sys.stdout.flush()


if len(sys.argv) == 2:
    for line in sys.stdin:
        write_line(line, flush=True)
else:
    __builtins__.print, sys.argv = write_line, sys.argv[2:]
    runpy.run_path(sys.argv[0], run_name="__main__")

#!/usr/bin/python3 -B
"""Compare each value and line in the last steps of a lab with what that lab really did.

    lab_steps.py RINGSIDE [COUNT]

Runs the first COUNT mutants of lab_steps.txt. Each line of theirs that changes Raft's state also prints that state, so
this check shares nothing with Ringside's own view of a lab. Run by `make mutants`.
"""
import collections
import dataclasses
import pathlib
import re
import sys
import tempfile

from mutant import HERE, Course, mutants_of

SEEDS = "1..2"
CHANGE = re.compile(rb"\t+(rf\.(Term\+\+|persister\.Save|[\w., \[\]]+ = )|applyCh <- )[^{/]*?(\{.*\}(?:, \w+\.\.\.)?\)?)?( //.*)?")
TRACE = b'''
func (rf *Raft) trace(line int, m ApplyMsg) {
	match := 0
	for i := len(rf.matchIndex) - 1; i >= 0; i-- {
		match = match*1000 + rf.matchIndex[i]%1000
	}
	print(fmt.Sprintln("TRACE", line, rf.Term, rf.VotedFor+1, rf.role, rf.commitIndex, rf.First+len(rf.Log)-1, match,
		m.CommandIndex+m.SnapshotIndex))
}
'''
TRACE_LINE = re.compile(r"at (\d+) ms, n(\d+) .*TRACE ([-\d ]+)")
ROLES = "follower", "candidate", "leader"
State = collections.namedtuple("State", "ms line term vote role commit last match sent")


def with_traces(source):
    """Keep the line numbers. Each change prints the state before it with line 0, and then the state after it."""
    lines = source.replace(b'"bytes"', b'"bytes"; "fmt"').split(b"\n")
    for number, line in enumerate(lines, 1):
        if match := CHANGE.fullmatch(line):
            code = line[:match.start(4)] if match[4] else line
            if b"applyCh" in code:  # the service may fail the run before the send returns
                lines[number - 1] = b"rf.trace(%d, message); %s" % (number, code)
            else:
                lines[number - 1] = b"rf.trace(0, ApplyMsg{}); %s; rf.trace(%d, ApplyMsg{})" % (code, number)
    return b"\n".join(lines) + TRACE


def read_changes(log):
    """Return each peer's changes, as pairs of the states before and after."""
    changes, last = collections.defaultdict(list), {}
    for ms, peer, numbers in TRACE_LINE.findall(log):
        state = State(int(ms), *map(int, numbers.split()))
        if state.line != 0:
            changes[int(peer)].append((last.get(peer, state), state))
        last[peer] = state
    return changes


def has_values(change, before, after):
    kind, old, new = change["of"], change.get("from"), change.get("to")
    if kind in ("term", "vote", "commit"):
        return (getattr(before, kind), getattr(after, kind)) == (old or 0, new or 0)
    if kind == "role":
        return new is None or ROLES[after.role] == new
    if kind == "match_index":
        return after.match // 1000 ** (change["follower"] - 1) % 1000 == (new or 0) % 1000
    if kind == "entries":
        return new is None or after.last >= new
    if kind == "deletion":
        return new is None or before.last >= new
    return kind in ("save", "compaction") or after.sent == (new or 0)


def is_true(change, step, changes):
    line = int(change["line"].split(":")[1])
    is_sent = change["of"].startswith("sent")  # the service can take it later
    candidates = [(before, after) for before, after in changes[step["peer"]]
                  if after.line == line and (is_sent or after.ms >= step["time_us"] // 1000)]
    if change["of"] == "commit":  # a line can raise it several times in one step
        candidates = [(first, after) for first, _ in candidates for _, after in candidates]
    return any(has_values(change, before, after) and (is_sent or after.ms <= step["time_us"] // 1000 + 1)
               for before, after in candidates)


def function_at(source, line):
    text = "\n".join(source.decode().splitlines()[:line])
    return re.findall(r"^func (?:\(.*?\) )?(\w+)", text, re.M)[-1]


def check(mutant, ringside, work, counts):
    traced = dataclasses.replace(mutant, source=with_traces(mutant.source))
    failure, log = traced.explain(ringside, work, SEEDS)
    if failure is None:
        return

    changes, functions = read_changes(log), set()
    for step in failure["last_steps"]:
        for change in [change for change in step["changes"] if "line" in change]:
            function = function_at(mutant.source, int(change["line"].split(":")[1]))
            is_right = change["function"] == function and is_true(change, step, changes)
            counts["true" if is_right else "false"] += 1
            if not is_right:
                print(f"false: {mutant.name}: peer {step['peer']} at {step['time_us']} us: {change}")
            functions |= {function, *(function_at(mutant.source, int(number))
                                      for number in re.findall(r":(\d+)", change.get("caller", "")))}

    counts["failures"] += 1
    counts["named"] += mutant.name.split()[1].rstrip(":") in functions


def main(ringside, count=None):
    mutants = {mutant.name: mutant for mutant in mutants_of(Course())}
    names = [line for line in (HERE / "lab_steps.txt").read_text().splitlines() if not line.startswith("#")]
    counts = collections.Counter()
    with tempfile.TemporaryDirectory() as work:
        for name in names[:int(count or len(names))]:
            check(mutants.get(name) or sys.exit(f"there is no such mutant: {name}"), ringside, pathlib.Path(work), counts)

    print(f"{counts['true']} changes are true and {counts['false']} false; the mutated function has a line in "
          f"{counts['named']} of {counts['failures']} failures")
    return 0 if counts["true"] > 0 and counts["false"] == 0 else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

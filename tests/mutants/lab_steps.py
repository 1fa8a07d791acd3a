#!/usr/bin/python3 -B
"""Compare each value, line and request in the last steps of a lab with what that lab really did.

    lab_steps.py RINGSIDE [COUNT]

Runs the first COUNT mutants of lab_steps.txt. Each line of theirs that changes Raft's state also prints that state, so
this check shares nothing with Ringside's own view of a lab. Each handler also prints its message while it holds the lock.
A lab with a slow disk adds turns with many handlers, on which the check must also catch requests that are swapped.
Run by `make mutants`.
"""
import collections
import dataclasses
import pathlib
import re
import subprocess
import sys
import tempfile

from mutant import HERE, ROOT, Course, Mutant, mutants_of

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
func handles(format string, values ...interface{}) func() {
	print("HANDLES " + fmt.Sprintf(format, values...) + ";\\n")
	return func() { print("HANDLES ;\\n") }
}
'''
TRACE_LINE = re.compile(r"at (\d+) ms, n(\d+) .*(?:TRACE ([-\d ]+)|HANDLES (.*);)")
# By the start of a function: a pattern for the input of the step in which it holds the lock.
HANDLERS = {
    b"func (rf *Raft) Start(": b'"a client: .*"',
    b"func (rf *Raft) RequestVote(": b'"peer %d: RequestVote lastLogIndex=%d lastLogTerm=%d term=%d", '
                                     b"args.CandidateId+1, args.LastLogIndex, args.LastLogTerm, args.Term",
    b"func (rf *Raft) AppendEntries(": b'"peer %d: AppendEntries entries=.(%d items?)%s. leaderCommit=%d prevLogIndex=%d '
                                       b'prevLogTerm=%d term=%d", args.LeaderId+1, len(args.Entries), '
                                       b'map[bool]string{true: "?"}[len(args.Entries) == 0], args.LeaderCommit, '
                                       b"args.PrevLogIndex, args.PrevLogTerm, args.Term",
    b"func (rf *Raft) InstallSnapshot(": b'"peer %d: InstallSnapshot term=%d", args.LeaderId+1, args.Term',
    b"func (rf *Raft) call(": b'"peer %d: %sReply (success=%v )?term=%d", i+1, method[5:], reply.Success, reply.Term',
}
CROWDED_PLAN = "cluster 3 preset fast\nwait leader\nload put 60/s keys 1 clients 8\nslow-disk 60ms\nwait 2s\n"
ROLES = "follower", "candidate", "leader"
State = collections.namedtuple("State", "ms line term vote role commit last match sent request")


def with_traces(source):
    """Keep the line numbers. Each change prints the state before it with line 0, and then the state after it."""
    lines = source.replace(b'"bytes"', b'"bytes"; "fmt"').split(b"\n")
    handler = None
    for number, line in enumerate(lines, 1):
        if line.startswith(b"func "):
            handler = next((arguments for start, arguments in HANDLERS.items() if line.startswith(start)), None)
        if handler and line == b"\tdefer rf.mu.Unlock()":
            lines[number - 1] += b"; defer handles(%s)()" % handler
        elif match := CHANGE.fullmatch(line):
            code = line[:match.start(4)] if match[4] else line
            if b"applyCh" in code:  # the service may fail the run before the send returns
                lines[number - 1] = b"rf.trace(%d, message); %s" % (number, code)
            else:
                lines[number - 1] = b"rf.trace(0, ApplyMsg{}); %s; rf.trace(%d, ApplyMsg{})" % (code, number)
    return b"\n".join(lines) + TRACE


def read_changes(log):
    """Return each peer's changes, as pairs of the states before and after."""
    changes, last, requests = collections.defaultdict(list), {}, collections.defaultdict(str)
    for ms, peer, numbers, request in TRACE_LINE.findall(log):
        if not numbers:
            requests[peer] = request
            continue
        state = State(int(ms), *map(int, numbers.split()), requests[peer])
        if state.line != 0:
            changes[int(peer)].append((last.get(peer, state), state))
        last[peer] = state
    return changes


def has_values(change, step, before, after):
    kind, old, new = change["of"], change.get("from"), change.get("to")
    if kind in ("term", "vote", "commit"):
        return (getattr(before, kind), getattr(after, kind)) == (old or 0, new or 0)
    if kind == "role":
        return new is None or ROLES[after.role] == new
    if kind == "match_index":
        return after.match // 1000 ** (change["follower"] - 1) % 1000 == (new or 0) % 1000
    if kind == "entries":
        return new is None or after.last == max(other.get("to", 0) for other in step["changes"] if other["of"] == kind)
    if kind == "deletion":
        return new is None or before.last == new and (after.last == old - 1 or "entries" in [c["of"] for c in step["changes"]])
    return kind in ("save", "compaction") or after.sent == (new or 0)


def has_request(step, state):
    """A change outside of these handlers may be the effect of any input."""
    source = step.get("input", "").partition(" from ")[2].removesuffix(" (a duplicate)")
    return not state.request or re.fullmatch(state.request, source)


def is_true(change, step, changes):
    line = int(change["line"].split(":")[1])
    is_sent = change["of"].startswith("sent")  # the service can take it later
    candidates = [(before, after) for before, after in changes[step["peer"]]
                  if after.line == line and (is_sent or has_request(step, after) and after.ms >= step["time_us"] // 1000)]
    if change["of"] == "commit":  # a line can raise it several times in one step
        candidates = [(first, after) for first, _ in candidates for _, after in candidates]
    return any(has_values(change, step, before, after) and (is_sent or after.ms <= step["time_us"] // 1000 + 1)
               for before, after in candidates)


def function_at(source, line):
    text = "\n".join(source.decode().splitlines()[:line])
    return re.findall(r"^func (?:\(.*?\) )?(\w+)", text, re.M)[-1]


def check(mutant, ringside, work, counts, seeds=SEEDS, plan=None):
    """Return the steps, and the changes that the lab has printed."""
    traced = dataclasses.replace(mutant, source=with_traces(mutant.source))
    failure, log = traced.explain(ringside, work, seeds, plan)
    if failure is None:
        return [], {}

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
    return failure["last_steps"], changes


def check_crowded(ringside, work, counts):
    """Give each step that changes the log the request of the next one."""
    script = ROOT / "tests/course/bugs/truncate-matching.sed"
    source = subprocess.check_output(["sed", "-f", script, Course.path])
    (work / "crowded.plan").write_text(CROWDED_PLAN)

    for seed in range(1, 5):
        mutant = Mutant("raft.go AppendEntries: truncates", Course(), source)
        steps, changes = check(mutant, ringside, work, counts, str(seed), work / "crowded.plan")
        appends = [step for step in steps if "AppendEntries " in step.get("input", "") and step["changes"]]
        for step, other in zip(appends, appends[1:]):
            if step["peer"] == other["peer"] and step["input"] != other["input"]:
                swapped = {**step, "input": other["input"]}
                is_missed = all(is_true(change, swapped, changes) for change in step["changes"] if "line" in change)
                counts["missed" if is_missed else "caught"] += 1


def main(ringside, count=None):
    mutants = {mutant.name: mutant for mutant in mutants_of(Course())}
    names = [line for line in (HERE / "lab_steps.txt").read_text().splitlines() if not line.startswith("#")]
    counts = collections.Counter()
    with tempfile.TemporaryDirectory() as work:
        for name in names[:int(count or len(names))]:
            check(mutants.get(name) or sys.exit(f"there is no such mutant: {name}"), ringside, pathlib.Path(work), counts)
        check_crowded(ringside, pathlib.Path(work), counts)

    print(f"{counts['true']} changes are true and {counts['false']} false; the mutated function has a line in "
          f"{counts['named']} of {counts['failures']} failures")
    print(f"{counts['caught']} swapped requests are caught, and {counts['missed']} missed")
    return 0 if counts["true"] > 0 and counts["caught"] > 0 and counts["false"] + counts["missed"] == 0 else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

#!/usr/bin/python3 -B
"""Check that the last steps of a verdict say only what the log of the nodes' messages says.

    true_steps.py [--plant] RINGSIDE sim ARGUMENT...
    true_steps.py [--plant] RINGSIDE run --node COMMAND ARGUMENT...

In `sim`, a step must match one turn of its peer at its time. Each quoted member must be in a line of that turn, and each
change must be the difference of two reports. `run` has no turns and no log, so this script logs the lines itself. There,
each peer's inputs must be in the order of the steps, and so must its outputs.

--plant also tests the check: it changes each number in the steps, and expects that this is noticed.
wrong_steps.py runs the check on all mutants of the template. lab_steps.py checks the changes that have a line of code.
"""
import collections
import copy
import dataclasses
import json
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile
import threading

LOG_LINE = re.compile(r"^at (\d+) ms, n(\d+) (reads |writes to stderr: |writes |)(?:a duplicate: )?(.*)$", re.M)
MEMBER = re.compile(r' (\S+?)=("(?:[^"\\]|\\.)*"|\[\d+ items?\]|\S+)')
ENVELOPE = "type", "msg_id", "in_reply_to", "ringside", "ringside_kind", "ringside_resent", "ringside_summary"
LAB_ENVELOPE = "op", "data", "lab_prefix"
DUPLICATE = " (a duplicate)"


# ---- the log ----

@dataclasses.dataclass
class Turn:
    """An input, and what the peer has written until its next one. A restart lasts for several such turns."""
    ms: int
    inputs: list
    first_report: int  # the number of the peer's earlier reports
    outputs: list = dataclasses.field(default_factory=list)
    stderr: list = dataclasses.field(default_factory=list)
    report_count: int = 0

    def is_start(self):
        return self.inputs[0]["body"]["type"] == "init"


@dataclasses.dataclass
class Peer:
    turns: list = dataclasses.field(default_factory=list)
    reports: list = dataclasses.field(default_factory=list)  # an empty one stands for a start
    faults: list = dataclasses.field(default_factory=list)

    def state(self, count):
        """Return the state after so many reports. A report has only the members that have changed."""
        start = max((i for i in range(count) if not self.reports[i]), default=0)
        state = {"log": {}, "last": 0, "snapshot": 0, "match_index": {}}
        for report in self.reports[start:count]:
            apply_report(state, report)
        return state


def apply_report(state, report):
    if report.get("term", state.get("term")) != state.get("term"):
        state.update(voted_for=None, match_index={})
    state.update({name: report[name] for name in ("term", "role", "voted_for", "commit", "applied") if name in report})

    if report.get("snapshot"):
        state["snapshot"] = max(state["snapshot"], report["snapshot"][0])
        state["last"] = max(state["last"], state["snapshot"])
    if isinstance(match := report.get("match_index"), list):
        match = {f"n{i}": index for i, index in enumerate(match, 1)}
    state["match_index"] = match or state["match_index"]

    for index, term, *text in report.get("entries") or []:
        state["log"][index], state["last"] = (term, *text), index
    state["last"] = report.get("last", state["last"])
    for first, term in report.get("log") or []:
        state["log"].update({index: (term,) for index in range(first, state["last"] + 1)})


def entry_at(state, index):
    return state["log"].get(index) if index <= state["last"] else None


class Log:
    def __init__(self, text):
        self.peers, self.requests, self.is_lab = collections.defaultdict(Peer), {}, False
        for ms, number, verb, rest in LOG_LINE.findall(text):
            peer = self.peers[int(number)]
            if verb == "reads ":
                self.add_input(peer, int(ms), json.loads(rest))
            elif verb == "":
                peer.faults.append(rest)
            elif peer.turns and verb == "writes ":
                self.add_output(peer, json.loads(rest))
            elif peer.turns:
                peer.turns[-1].stderr.append(rest)

    def add_input(self, peer, ms, line):
        self.requests[line["src"], line["body"].get("msg_id")] = line
        peer.turns.append(Turn(ms, [line], len(peer.reports)))
        if peer.turns[-1].is_start():
            peer.reports.append({})

    def add_output(self, peer, line):
        body = line["body"]
        self.is_lab |= body["type"] == "init_ok" and "trials" in body.get("ringside", {})
        if line["dest"] == "ringside" and body["type"] == "state":
            peer.reports.append(body)
            peer.turns[-1].report_count += 1
        elif line["dest"] != "ringside" and body["type"] != "init_ok":
            peer.turns[-1].outputs.append(line)


# ---- quotes ----

def flatten(members):
    for name, value in members:
        yield name, value
        if isinstance(value, dict):
            yield from flatten(value.items())


def shows(text, value):
    if isinstance(value, dict):
        return text == "{"
    if isinstance(value, list):
        return text == ("[]" if not value else "[1 item]" if len(value) == 1 else f"[{len(value)} items]")
    if isinstance(value, str) and text.endswith('..."') and value.startswith(json.loads(text[:-4] + '"')):
        return True
    return text[0] not in "[{" and json.loads(text) == value and (text in ("true", "false")) == isinstance(value, bool)


def quotes(text, line, log):
    """Return True if the text has the line's type and its members in their order, and marks a cut."""
    hidden = ENVELOPE + (LAB_ENVELOPE if log.is_lab else ())
    body = dict(line["body"])
    if log.is_lab and "lab_term" in body:
        body["term"] = body.pop("lab_term")
        hidden += ("term",) if body["term"] is None else ()
    name = body.get("ringside_kind") or body["type"]
    if body.get("ringside_kind") and isinstance(body.get("data"), str):
        hidden += ("data",)
    members = list(flatten(item for item in body.items() if item[0] not in hidden))
    shown = MEMBER.findall(text)

    is_complete = len(shown) == len(members) or len(shown) < len(members) and text.endswith(" ...")
    return text.split()[0] == name and is_complete and all(
        name == real_name and shows(value, real) for (name, value), (real_name, real) in zip(shown, members))


def is_input(text, line, log):
    if text in ("wakes up", "starts", "restarts"):
        return line["body"]["type"] == ("tick" if text == "wakes up" else "init")

    source, message = re.fullmatch(r"(?:reads|gets) from (.*?): (.*)", text.removesuffix(DUPLICATE)).groups()
    pattern = {"a client": r"c\d+", "Ringside": "ringside", "itself": line["dest"]}.get(source, source.replace("peer ", "n"))
    return re.fullmatch(pattern, line["src"]) and quotes(message, line, log)


def output_tests(text, log, turn=None):
    """Return a test for each line that the text says was written."""
    if match := re.fullmatch(r"sends peers? ([\d ]+): (.*)", text):
        return [lambda line, peer=peer: line["dest"] == "n" + peer and quotes(match[2], line, log) for peer in match[1].split()]

    request, answer = re.fullmatch(r'answers ((?:[^"]|"(?:[^"\\]|\\.)*")*? )??with (.*)', text).groups()

    def is_answer(line):
        asked = log.requests.get((line["dest"], line["body"].get("in_reply_to")))
        if not line["dest"].startswith("c") or not quotes(answer, line, log):
            return False
        if request is None:
            return turn and (line["dest"], line["body"]["in_reply_to"]) == (turn.inputs[0]["src"], turn.inputs[0]["body"].get("msg_id"))
        return request == "a client " or asked and quotes(request.strip(), asked, log)

    return [is_answer]


def is_printed(text, stderr):
    """The log splits a line that has arrived in pieces, and a step replaces what a terminal cannot show."""
    printed = re.sub(r"\s", "", "".join(stderr))
    line = re.sub(r"\s", "", text.partition(": ")[2].removesuffix("..."))
    return re.search(re.escape(line).replace(r"\?", ".{0,1}"), printed)


def is_crash_true(text, peer):
    """The log has only the faults of the disk: the call that one has prevented, and what a power cut has kept."""
    calls = [rf"(before|from) `?{call}\b" for call in re.findall(r"(?:before|from) `(\w+)\(", text)]
    kept = re.findall(r"the first \d+ unsynced bytes|\d+ zeros", text)
    return all(any(re.search(pattern, fault) for fault in peer.faults) for pattern in calls + kept)


def is_standing(text, state):
    role, term = re.fullmatch(r"(?:reports|last report): (?!in )?([a-z-]+)?? ?(?:in term (\d+))?", text).groups()
    return role in (None, state.get("role")) and (term is None or int(term) == state.get("term"))


# ---- changes ----

def is_difference(change, before, after):
    kind, old, new = change["of"], change.get("from"), change.get("to")
    if kind in ("term", "role", "commit", "applied", "snapshot", "last_index"):
        name = kind.removesuffix("_index")
        return (before.get(name), after.get(name)) == (old, new)
    if kind == "vote":
        return [before.get("voted_for") or None, after.get("voted_for") or None] == [peer and f"n{peer}" for peer in (old, new)]
    if kind in ("match_index", "first_match_index"):
        indexes = [state["match_index"].get(f"n{change['follower']}", 0) for state in (before, after)]
        return indexes[1] == new and old in (None, indexes[0])

    if old > new:
        return False
    if kind == "deletion":
        return new == before["last"] and entry_at(before, old) != entry_at(after, old)

    has_terms = all((entry_at(after, index) or [None])[0] == change["term"] for index in range(old, new + 1))
    if kind == "tail":
        return has_terms and after["snapshot"] > before["snapshot"] and new <= before["last"]
    return has_terms and entry_at(before, new) != entry_at(after, new) or has_terms and is_replaced(before, after, old)


def is_replaced(before, after, index):
    """An entry after a replaced one is new, even if it looks like the old one."""
    return any(entry_at(before, i) != entry_at(after, i) for i in range(after["snapshot"] + 1, index + 1))


def reported_changes(step):
    return [change for change in step["changes"] if "line" not in change]


def are_differences(step, befores, states):
    """A step has the net change of each number, but each change of the log and of a match index."""
    def is_net(change, before):
        return any(is_difference(change, before, after) for after in (states if "crash" in step else states[-1:]))

    def is_partial(change, before):
        sequence = [before, *states]
        return any(is_difference(change, a, b) for i, a in enumerate(sequence) for b in sequence[i + 1:])

    is_of_log = ("entries", "deletion", "tail", "match_index", "first_match_index")
    return any(all((is_partial if change["of"] in is_of_log else is_net)(change, before) for change in reported_changes(step))
               for before in befores)


def has_state(step, states):
    return "state" not in step or any(step["state"].items() <= state.items() for state in states)


# ---- virtual time ----

def join_restart(peer, number):
    """Return a turn that lasts from a restart to the end of the turn with the first report."""
    joined = copy.deepcopy(peer.turns[number])
    for turn in peer.turns[number + 1:] if peer.reports[:joined.first_report] != [{}] else []:
        if joined.report_count > 0:
            break
        for name in ("inputs", "outputs", "stderr"):
            getattr(joined, name).extend(getattr(turn, name))
        joined.report_count, joined.first_report = turn.report_count, turn.first_report
    return joined


def states_before(peer, number):
    """A killed node runs on until it is idle, but Ringside ignores the rest of that turn."""
    turn = peer.turns[number]
    first = peer.turns[number - 1].first_report if turn.is_start() and number > 0 else turn.first_report
    return [peer.state(count) for count in range(first, turn.first_report + 1)]


def is_line_true(text, turn, peer, log, before):
    if text.startswith(("sends ", "answers ")):
        return all(any(map(test, turn.outputs)) for test in output_tests(text, log, turn))
    if text.startswith("stderr"):
        return is_printed(text, turn.stderr)
    if text.startswith(("reads ", "gets from ")):
        return any(is_input(text, line, log) for line in turn.inputs)
    if text.startswith(("reports: ", "last report: ")):
        return (turn.report_count > 0) == text.startswith("reports") and is_standing(text, before)
    return text.startswith("... and ") or is_crash_true(text, peer)


def matches_turn(step, peer, number, log):
    turn = peer.turns[number]
    if turn.ms != step["time_us"] // 1000 or not is_input(step["input"], turn.inputs[0], log):
        return False

    befores = states_before(peer, number)
    if step["input"] == "restarts":
        turn = join_restart(peer, number)
    first = turn.first_report + (peer.reports[turn.first_report:turn.first_report + 1] == [{}] and turn.inputs[-1]["body"]["type"] == "init")
    states = [peer.state(first + count + 1) for count in range(turn.report_count)]

    last = (states or befores)[-1]
    return all(is_line_true(text, turn, peer, log, last) for text in step.get("lines", [])) \
        and are_differences(step, befores, states) and has_state(step, states)


def false_turns(steps, log):
    """Return the steps that match no turn."""
    def is_true(step):
        peer = log.peers[step["peer"]]
        return "input" in step and any(matches_turn(step, peer, number, log) for number in range(len(peer.turns)))

    return [step for step in steps if not is_true(step)]


# ---- real time ----

def false_lines(steps, log):
    """Return the steps that pair an input with an output, or whose lines are missing or out of order."""
    inputs = {number: iter([turn.inputs[0] for turn in peer.turns]) for number, peer in log.peers.items()}
    outputs = {number: [line for turn in peer.turns for line in turn.outputs] for number, peer in log.peers.items()}

    def takes_output(number, text):
        """Several messages may share a line, so only the first of them has its place in the order."""
        lines = outputs[number]
        places = [next((i for i, line in enumerate(lines) if test(line)), None) for test in output_tests(text, log)]
        if None not in places:
            del lines[:min(places) + 1]
        return None not in places

    def is_true(step):
        number, texts = step["peer"], step.get("lines", [])
        peer, source = log.peers[number], step.get("input", "")
        if source and not any(is_input(source, line, log) for line in inputs[number]):
            return False
        if source.startswith("gets"):
            return not texts and not step["changes"]

        states = [peer.state(count + 1) for count, report in enumerate(peer.reports) if report]
        pairs = [(before, states[i + 1:i + 9]) for i, before in enumerate(states)]
        stderr = [line for turn in peer.turns for line in turn.stderr]
        return not source.startswith("reads") and has_state(step, states) \
            and all(takes_output(number, text) for text in texts if text.startswith(("sends ", "answers "))) \
            and all(is_printed(text, stderr) for text in texts if text.startswith("stderr")) \
            and (not step["changes"] or any(are_differences(step, [before], later[:count + 1])
                                            for before, later in pairs for count in range(len(later))))

    return [step for step in steps if not is_true(step)]


def relay(path, command):
    """Run a node, and log each line before it is passed on."""
    node = subprocess.Popen(command, shell=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    init = sys.stdin.buffer.readline()
    name, log = json.loads(init)["dest"].encode(), open(path, "ab", buffering=0)

    def pass_on(lines, verb, file):
        for line in lines:
            log.write(b"at 0 ms, %s %s %s" % (name, verb, line))
            file.write(line)
            file.flush()

    pass_on([init], b"reads", node.stdin)
    threading.Thread(target=pass_on, args=(sys.stdin.buffer, b"reads", node.stdin), daemon=True).start()
    threading.Thread(target=pass_on, args=(node.stderr, b"writes to stderr:", sys.stderr.buffer), daemon=True).start()
    pass_on(node.stdout, b"writes", sys.stdout.buffer)
    return node.wait()


# ---- the check of the check ----

def with_wrong_numbers(value):
    """Yield copies of a step, or of a part of it, in each of which one number is wrong."""
    if isinstance(value, dict):
        for name in value.keys() & {"input", "lines", "changes", "state", "from", "to", "term"}:
            yield from ({**value, name: wrong} for wrong in with_wrong_numbers(value[name]))
    elif isinstance(value, list):
        for i, item in enumerate(value):
            yield from ([*value[:i], wrong, *value[i + 1:]] for wrong in with_wrong_numbers(item))
    elif isinstance(value, int):
        yield value + 1000
    elif isinstance(value, str) and not value.startswith("stderr"):
        for match in re.finditer(r"(?<==)\d+", value):
            yield f"{value[:match.start()]}{int(match[0]) + 1000}{value[match.end():]}"


# ---- runs ----

def run_ringside(ringside, mode, arguments, work):
    """Return the steps of the first failure, and the log."""
    result, log = work / "result.json", work / "run-messages.log"
    if mode == "sim":
        arguments += ["--no-shrink", "--jobs", "1", "--record", work / "run.rec"]
    else:
        at = arguments.index("--node") + 1
        arguments[at] = shlex.join([sys.executable, "-B", __file__, "--relay", str(log), arguments[at]])
    subprocess.run(["env", f"TMPDIR={work}", ringside, mode, *arguments, "--json", result], capture_output=True, check=False)

    failures = json.loads(result.read_bytes()).get("distinct_failures") if result.exists() else None
    steps = failures[0].get("last_steps", []) if failures else []
    return steps, Log(log.read_text(errors="replace")) if steps else None


def main(*arguments):
    if arguments[0] == "--relay":
        return relay(*arguments[1:])

    plants = arguments[0] == "--plant"
    ringside, mode, *rest = arguments[plants:]
    with tempfile.TemporaryDirectory() as work:
        steps, log = run_ringside(ringside, mode, rest, pathlib.Path(work))
    if not steps:
        return "the verdict has no steps"

    find_false = false_turns if mode == "sim" else false_lines
    false = find_false(steps, log)
    print(f"{len(steps) - len(false)} of {len(steps)} steps are true", *map(json.dumps, false), sep="\n")
    if false or not plants:
        return 1 if false else 0

    planted = [wrong for step in steps for wrong in with_wrong_numbers(step)]
    missed = [step for step in planted if not find_false([step], log)]
    print(f"{len(planted) - len(missed)} of {len(planted)} wrong numbers are caught", *map(json.dumps, missed), sep="\n")
    return 1 if missed or not planted else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

#!/usr/bin/env python3
"""recorded_numbers.py LIST - check that each number in a recording still has its meaning.

LIST has a line for each value of a recorded enum, and one for the place of each name in a trace event's 40 bytes of
data. With REWRITE=1, this program adds new lines to LIST, but it never changes or removes one. Run it in the root of
the source tree.
"""
import os
import re
import subprocess
import sys
import tempfile

ENUMS = ["answer_kind", "change_kind", "change_outcome", "clock_verdict", "commit_flag", "configuration_source",
         "crash_point", "disk_gap", "disk_work", "entry_fate", "failure_kind", "failure_subject", "loss_cause",
         "manual_action", "message_kind", "node_problem", "operation_kind", "pre_vote_decision", "preview_kind",
         "program_kind", "proposal_kind", "quote_kind", "read_basis", "read_mode", "reproducer_part", "role", "rpc",
         "rpc_part", "section_kind", "state_member", "step_change_kind", "trace_kind", "unreliable_mode", "verb",
         "violation_reason"]
# These constants end an enum. They are not stored, and they grow with it.
COUNT = re.compile(r".*_COUNT|GAP_NONE|LOSS_CAUSES")
EVENT_DATA = "event_data"
HEADERS = ["replay/record/recording_format.h", "replay/record/entry_texts.h", "fault/command.h",
           "base/events/operation_event.h", "base/events/step_event.h"]
INCLUDES = "".join(f'#include "{header}"\n' for header in HEADERS)
COMPILER = ["cc", "-std=gnu11", "-D_GNU_SOURCE", "-I.", "-x", "c", "-"]


def body_of(source, definition):
    """Return the text between the braces of a definition such as "enum verb"."""
    start = re.search(rf"\b{definition}\s*{{", source).end()
    depth = 1
    for brace in re.finditer("[{}]", source[start:]):
        depth += 1 if brace[0] == "{" else -1
        if depth == 0:
            return source[start:start + brace.start()]


def constants_of(source, enum):
    """Return the names in an enum, and exit if the position of one decides its number."""
    body = re.sub(r"\{.*?\}", "", body_of(source, f"enum {enum}"), flags=re.DOTALL)
    names = []
    for constant in filter(str.strip, body.split(",")):
        name, has_number, _ = constant.strip().partition(" =")
        if not has_number and not COUNT.fullmatch(name):
            sys.exit(f"recordings store enum {enum}, so {name} must state its number")
        names.append(name)
    return names


def members_of(source, struct):
    return re.findall(r"(\w+)\s*(?:\[[^]]*\])?\s*[,;]", body_of(source, f"struct {struct}"))


def find_expressions():
    """Return the C expression for each (group, name)."""
    source = subprocess.run(COMPILER + ["-E", "-P"], input=INCLUDES, text=True, stdout=subprocess.PIPE,
                            check=True).stdout
    expressions = {(enum, name): name for enum in ENUMS for name in constants_of(source, enum)}

    members = members_of(source, "trace_event")
    members = members[members.index("term"):members.index("operation") + 1]
    for name in members + [f"operation.{name}" for name in members_of(source, "operation_event")]:
        expressions[EVENT_DATA, name] = f"offsetof(struct trace_event, {name}) - offsetof(struct trace_event, term)"
    return expressions


def evaluate(expressions):
    calls = "".join(f'printf("%ld\\n", (long)({expression}));\n' for expression in expressions.values())
    with tempfile.TemporaryDirectory() as folder:
        program = os.path.join(folder, "numbers")
        subprocess.run(COMPILER + ["-o", program], input=f"{INCLUDES}int main(void) {{ {calls} }}", text=True,
                       check=True)
        output = subprocess.run([program], text=True, stdout=subprocess.PIPE, check=True).stdout
    return dict(zip(expressions, map(int, output.split())))


def read_list(path):
    with open(path) as file:
        rows = [line.split() for line in file if not line.startswith("#")]
    return {(group, name): int(number) for group, number, name in rows}


def write_list(path, numbers):
    with open(path, "w") as file:
        file.write("# The numbers that recordings contain. `make rewrite` adds lines (recorded_numbers.py).\n")
        file.write("# A name may be edited if its meaning stays. A number must never be.\n")
        rows = sorted((group, number, name) for (group, name), number in numbers.items())
        file.writelines(f"{group} {number} {name}\n" for group, number, name in rows)


def find_problems(numbers, counts, listed):
    for (group, name), number in listed.items():
        if (group, name) not in numbers:
            yield f"{name} is gone, but old recordings contain it as {number}"
        elif numbers[group, name] != number:
            yield f"{name} is {numbers[group, name]}, but old recordings contain it as {number}"

    owners = {}
    for (group, name), number in {**listed, **numbers}.items():
        owner = owners.setdefault((group, number), name)
        if owner != name and group != EVENT_DATA:
            yield f"{name} reuses the number {number} of {owner}"
        if number >= counts.get(group, number + 1):
            yield f"{name} is {number}, but enum {group} has only {counts[group]} values"


def main(path):
    values = evaluate(find_expressions())
    numbers = {key: value for key, value in values.items() if not COUNT.fullmatch(key[1])}
    counts = {group: value for (group, name), value in values.items() if COUNT.fullmatch(name)}
    listed = read_list(path)

    problems = list(find_problems(numbers, counts, listed))
    if problems:
        sys.exit("\n".join(problems))

    new = [name for group, name in numbers if (group, name) not in listed]
    if new and "REWRITE" not in os.environ:
        sys.exit(f"{path} lacks {', '.join(new)}; run `make rewrite`")
    if new:
        write_list(path, numbers)


if __name__ == "__main__":
    main(sys.argv[1])

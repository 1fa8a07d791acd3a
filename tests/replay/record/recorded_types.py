#!/usr/bin/env python3
"""recorded_types.py LIST - check that no recorded type has changed while RECORDING_FORMAT has not.

LIST has the format's number, and a hash of the definition of each type that a recording contains. With REWRITE=1, this
program updates LIST, but only if the number has been raised. Run it in the root of the source tree.

The definitions come from the preprocessor, so comments and spacing do not count, but the rows of X-macro lists do.
"""
import hashlib
import os
import re
import subprocess
import sys

FORMAT_HEADER = "replay/record/recording_format.h"
# What the sections of a file contain. The types of their members are found from here.
STRUCTS = ["file_header", "section", "keyframe", "keyframe_link", "model_peer", "transit", "entry_text", "trace_event"]
HEADERS = [FORMAT_HEADER, "replay/record/recording_internal.h", "replay/record/entry_texts.h", "fault/command.h",
           "base/events/operation_event.h", "base/events/step_event.h", "base/raft/change.h"]


def preprocess():
    """Return the format's number, and the tokens of HEADERS without those of the system's headers."""
    source = "".join(f'#include "{header}"\n' for header in HEADERS) + "RECORDING_FORMAT\n"
    output = subprocess.run(["cc", "-E", "-std=gnu11", "-D_GNU_SOURCE", "-I.", "-"], input=source, text=True,
                            stdout=subprocess.PIPE, check=True).stdout

    tokens, is_ours = [], True
    for line in output.splitlines():
        marker = re.match(r'# \d+ "(.*)"', line)
        if marker:
            is_ours = not os.path.isabs(marker[1])
        elif is_ours:
            tokens += re.findall(r"\w+|\S", line)
    return int(tokens.pop()), tokens


def body_at(tokens, start):
    """Return the tokens from the opening brace at `start` to its closing one."""
    depth = 0
    for end in range(start, len(tokens)):
        depth += {"{": 1, "}": -1}.get(tokens[end], 0)
        if depth == 0:
            return tokens[start:end + 1]


def find_definitions(tokens):
    """Return the tokens that define each name: "struct x", "enum x", a typedef, or a constant such as an array's size."""
    definitions = {}
    for at, token in enumerate(tokens[:-2]):
        if token in ("struct", "union", "enum") and tokens[at + 2] == "{":
            definitions[f"{token} {tokens[at + 1]}"] = body_at(tokens, at + 2)
        elif token == "enum" and tokens[at + 1] == "{":
            for constant in " ".join(body_at(tokens, at + 1)[1:-1]).split(","):
                words = constant.split()
                if words and words[0].isidentifier():
                    definitions[words[0]] = words[1:]
        elif token == "typedef":
            end = tokens.index(";", at)
            definitions[tokens[end - 1]] = tokens[at + 1:end - 1]
    return definitions


def hash_recorded_types(definitions):
    hashes = {}
    pending = [f"struct {name}" for name in STRUCTS]
    while pending:
        name = pending.pop()
        if name in hashes:
            continue

        body = definitions[name]
        hashes[name] = hashlib.sha256(" ".join(body).encode()).hexdigest()[:12]
        used = body + [f"{keyword} {tag}" for keyword, tag in zip(body, body[1:])]
        pending += [other for other in used if other in definitions and not other.startswith("enum ")]
    return hashes


def read_list(path):
    with open(path) as file:
        entries = dict(line.rstrip("\n").split(": ") for line in file if not line.startswith("#"))
    return int(entries.pop("format")), entries


def write_list(path, number, hashes):
    with open(path, "w") as file:
        file.write("# The types that a recording contains. `make rewrite` updates this file (recorded_types.py).\n")
        file.write(f"format: {number}\n")
        file.writelines(f"{name}: {hashes[name]}\n" for name in sorted(hashes))


def main(path):
    number, tokens = preprocess()
    hashes = hash_recorded_types(find_definitions(tokens))
    listed_number, listed = read_list(path)
    changed = sorted(name for name in hashes.keys() | listed.keys() if hashes.get(name) != listed.get(name))

    if number == listed_number and not changed:
        return
    if number <= listed_number:
        sys.exit(f"recordings contain what has changed ({', '.join(changed)}); set RECORDING_FORMAT in {FORMAT_HEADER} "
                 f"to {listed_number + 1}, and run `make rewrite`")
    if "REWRITE" not in os.environ:
        sys.exit(f"{path} describes format {listed_number}, not {number}; run `make rewrite`")
    write_list(path, number, hashes)


if __name__ == "__main__":
    main(sys.argv[1])

#!/usr/bin/python3 -BS
"""examples/raft.py without reports, and with storage bugs that only a later read shows.

correct        has no bug
stale-marker   takes a marker that a crash has left as proof that its log is applied
short-records  takes a record with a large value for a torn one
"""
import json
import os
import sys

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)) + "/../../../examples")
import raft

WAY = sys.argv[1]


class Journal(raft.Journal):
    def __init__(self, path):
        if WAY == "short-records" and os.path.exists(path):
            with open(path, "r+") as file:
                text = file.read()
                long_line = next((line for line in text.split("\n") if len(line) > 512 and ";" in line), None)
                if long_line:
                    file.truncate(text.index(long_line))
        super().__init__(path)
        self.marker = path + ".busy"

    def save(self, node):
        catches_up = node.role != raft.LEADER and len(node.log) > node.changed_from + 2
        if catches_up:
            open(self.marker, "w").close()
        super().save(node)
        if catches_up and not node.skipped:
            os.remove(self.marker)


class Raft(raft.Raft):
    def __init__(self, name, nodes, journal, now, seed):
        super().__init__(name, nodes, journal, now, seed)
        is_misled = WAY == "stale-marker" and os.path.exists(journal.marker)
        self.skipped = {json.dumps(entry) for entry in self.log} if is_misled else set()

    def apply(self, term, command):
        if json.dumps([term, command]) not in self.skipped:
            super().apply(term, command)


def write_message(src, dest, body, write=raft.write_message):
    if body["type"] == "init_ok":
        body["ringside"]["max_value_bytes"] = 2000
    write(src, dest, body)


raft.Journal, raft.Raft, raft.write_message, raft.report = Journal, Raft, write_message, lambda *_: None
raft.main()

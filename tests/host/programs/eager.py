#!/usr/bin/python3 -BS
"""The template, with a leader that appends entries of its own. The argument says when:

reply        after each reply, which causes the next one, without end
heartbeat    with each heartbeat, which is legal
"""
import json
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../../examples"))
import raft

OWN = json.dumps(["read", {"key": "own"}, None, 0])


class Raft(raft.Raft):
    def on_appended(self, *arguments, **members):
        super().on_appended(*arguments, **members)
        if sys.argv[1] == "reply" and self.role == raft.LEADER:
            self.timeout = self.now

    def send_entries(self):
        self.write_log(len(self.log), [self.current_term, OWN])
        super().send_entries()

    def apply(self, term, command):
        if command != OWN:
            super().apply(term, command)


raft.Raft = Raft
raft.main()

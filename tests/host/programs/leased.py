#!/usr/bin/python3 -BS
"""examples/raft.py, but the leader answers reads during its lease [T §6.4.1]. This is correct,
unless the argument `long` makes the lease outlast the followers' promises."""
import os
import sys

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)) + "/../../../examples")
import raft

PROMISE_MS = raft.ELECTION_MS[0]
LEASE_MS = PROMISE_MS * (20 if "long" in sys.argv else 0.9)


class Raft(raft.Raft):
    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.heard_at, self.echo = self.now, 0  # it may have made a promise before its restart
        self.confirmed_at = {}

    def turn(self, now, src, type, **arguments):
        self.now = now
        if type == "request_vote" and (now < self.heard_at + PROMISE_MS or self.has_lease()):
            type, arguments = "tick", {}
        super().turn(now, src, type, **arguments)

    def send(self, dest, type, **arguments):
        times = {"append_entries": self.now, "appended": self.echo}
        if type in times:
            arguments["sent_at"] = times[type]
        super().send(dest, type, **arguments)

    def become_leader(self):
        super().become_leader()
        self.confirmed_at = {}

    def on_append_entries(self, src, term, sent_at, **arguments):
        self.echo = sent_at
        if term == self.current_term:
            self.heard_at = self.now
        super().on_append_entries(src, term, **arguments)

    def on_appended(self, src, term, success, index, sent_at):
        super().on_appended(src, term, success, index)
        if term == self.current_term and success:
            self.confirmed_at[src] = sent_at

    def has_lease(self):
        recent = [time for time in self.confirmed_at.values() if self.now < time + LEASE_MS]
        return self.role == raft.LEADER and len(recent) + 1 >= self.majority

    def on_request(self, client, operation, msg_id, **arguments):
        has_committed = self.log[self.commit_index][0] == self.current_term
        if operation == "read" and self.has_lease() and has_committed:
            self.send(client, in_reply_to=msg_id, **self.execute(operation, **arguments))
        else:
            super().on_request(client, operation, msg_id, **arguments)


raft.Raft = Raft
raft.main()

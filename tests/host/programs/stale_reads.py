#!/usr/bin/python3 -BS
"""examples/raft.py, but the leader answers some reads too early. The argument says which."""
import os
import sys

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)) + "/../../../examples")
import raft


class IdleLeader(raft.Raft):
    """Reads from memory unless an entry is pending, so one write to an old leader hides the bug."""

    def is_idle(self):
        has_applied_all = self.last_applied == len(self.log) - 1
        return self.role == raft.LEADER and has_applied_all and self.log[-1][0] == self.current_term

    def on_request(self, client, operation, msg_id, **arguments):
        if operation == "read" and self.is_idle():
            self.send(client, in_reply_to=msg_id, **self.execute(operation, **arguments))
        else:
            super().on_request(client, operation, msg_id, **arguments)


class OneFollower(IdleLeader):
    """Also needs a recent reply from one follower, so isolating the leader hides the bug."""

    replied_at = 0

    def on_appended(self, src, term, success, index):
        self.replied_at = self.now
        super().on_appended(src, term, success, index)

    def is_idle(self):
        return super().is_idle() and self.now < self.replied_at + raft.HEARTBEAT_MS


raft.Raft = {"idle": IdleLeader, "one-follower": OneFollower}[sys.argv[1]]
raft.main()

#!/usr/bin/python3 -BS
"""examples/raft.py, which enters a new term before it clears its vote, and reports both steps."""
import os
import sys

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)) + "/../../../examples")
import raft


class KeepsOldVote(raft.Raft):
    def turn(self, now, src, type, term=0, **arguments):
        if term > self.current_term:
            state = {"type": "state", "term": term, "role": raft.FOLLOWER, "voted_for": self.voted_for}
            raft.write_message(self.name, "ringside", state)
        super().turn(now, src, type, term, **arguments)


raft.Raft = KeepsOldVote
raft.main()

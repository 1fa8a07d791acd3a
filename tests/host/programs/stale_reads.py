#!/usr/bin/python3 -BS
"""examples/raft.py, but the leader answers some reads too early. The argument says which.
`read-index` is correct."""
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


class ReadIndex(raft.Raft):
    """A correct ReadIndex [T §6.4]: a read waits until a majority has answered a later heartbeat."""

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.round, self.echo, self.reads = 0, 0, []

    def send(self, dest, type, **arguments):
        rounds = {"append_entries": self.round, "appended": self.echo}
        if type in rounds:
            arguments["round"] = rounds[type]
        super().send(dest, type, **arguments)

    def become_leader(self):
        super().become_leader()
        self.reads = []

    def can_read(self):
        has_committed = self.log[self.commit_index][0] == self.current_term
        return self.role == raft.LEADER and has_committed and self.others

    def begin_round(self):
        self.round += 1
        self.timeout = self.now

    def on_request(self, client, operation, msg_id, **arguments):
        if operation != "read" or not self.can_read():
            return super().on_request(client, operation, msg_id, **arguments)
        self.begin_round()
        self.reads.append((self.round, {self.name}, client, msg_id, self.execute(operation, **arguments)))

    def on_append_entries(self, src, term, round, **arguments):
        self.echo = round
        super().on_append_entries(src, term, **arguments)

    def confirms(self, reply_round, read_round):
        return reply_round >= read_round

    def on_appended(self, src, term, success, index, round):
        super().on_appended(src, term, success, index)
        if self.role != raft.LEADER or term != self.current_term or not success:
            return
        for read_round, confirmed, client, msg_id, answer in self.reads:
            if self.confirms(round, read_round):
                confirmed.add(src)
            if len(confirmed) >= self.majority:
                self.send(client, in_reply_to=msg_id, **answer)
        self.reads = [read for read in self.reads if len(read[1]) < self.majority]


class AnyReply(ReadIndex):
    """Also counts replies to heartbeats that it sent before the read arrived. Its reads wait for
    pending writes, so a single write to an old leader hides the bug."""

    def can_read(self):
        return super().can_read() and self.commit_index == len(self.log) - 1

    def confirms(self, reply_round, read_round):
        return True


class SharedRound(ReadIndex):
    """Lets a read join a round whose heartbeats have already been sent."""

    def begin_round(self):
        if not self.reads:
            super().begin_round()


raft.Raft = {"idle": IdleLeader, "one-follower": OneFollower, "read-index": ReadIndex,
             "any-reply": AnyReply, "shared-round": SharedRound}[sys.argv[1]]
raft.main()

#!/usr/bin/python3 -BS
"""examples/raft.py with snapshots on request, and followers that write in the background. An argument adds a bug:

current-term    a snapshot gets the current term, instead of the term of its last entry
acks-memory     a follower acknowledges a snapshot whose entries it is still writing
stale-write     a finished write expects its entries to be still in the log
no-restore      an installed snapshot does not reach the state machine
no-snapshots    requests for snapshots are ignored
"""
import json
import os
import sys

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)) + "/../../../examples")
import raft

Template, main, raft.main = raft.Raft, raft.main, lambda: None  # snapshots.py replaces the class, and calls main
import snapshots

node = None


class Raft(Template):
    def __init__(self, name, nodes, journal, now, seed):
        global node
        super().__init__(name, nodes, journal, now, seed)
        node, self.journal, self.is_slow = self, journal, False
        self.snapshot, self.snapshot_term = journal.snapshot, journal.snapshot_term
        self.load(self.snapshot)
        self.changed_from = self.log.base + 1
        self.durable = len(self.log) - 1
        self.writing = None                     # the index and the term of the write's last entry
        self.verified = 0, 0                    # a term, and the last index that matches its leader

    state, load = snapshots.Raft.state, snapshots.Raft.load

    def on_slow(self, src, term, work):
        self.is_slow = "write" in work

    def write_log(self, index, entry):
        super().write_log(index, entry)
        self.durable = min(self.durable, index - 1)

    def store_entries(self):
        """Store the new entries now, or begin a write."""
        last = len(self.log) - 1
        if self.durable < last and (self.role == raft.LEADER or not self.is_slow):
            self.journal.store(self, last)
        elif self.durable < last and not self.writing:
            self.writing = last, self.log[last][0]
            self.send("ringside", "begin", work="write")

    def on_finish(self, src, term, work, **_):
        (last, last_term), self.writing = self.writing, None
        if last <= self.log.base:
            return
        is_intact = last < len(self.log) and self.log[last][0] == last_term
        assert is_intact or "stale-write" not in sys.argv
        if is_intact and last > self.durable:
            self.journal.store(self, last)
        if self.leader and self.verified[0] == self.current_term:
            self.send(self.leader, "appended", term=self.current_term, success=True,
                      index=min(self.verified[1], self.durable))

    def send(self, dest, type, **arguments):
        """Never tell a leader of entries that are only in memory."""
        if type == "appended":
            if arguments["success"]:
                self.verified = max(self.verified, (self.current_term, arguments["index"]))
            self.store_entries()
            if arguments["success"] and arguments["index"] > self.durable:
                return                          # on_finish sends it
            arguments["index"] = min(arguments["index"], self.durable)
        super().send(dest, type, **arguments)

    def on_appended(self, *arguments, **more):
        timeout = self.timeout
        super().on_appended(*arguments, **more)
        self.timeout = timeout                  # retry with the next heartbeat, so that a stall is no storm

    def commit_majority(self):
        self.store_entries()
        super().commit_majority()

    def compact(self, state, term, rest):
        self.snapshot, self.snapshot_term = state, term
        self.log.begin(state[0], [[term, None], *rest])

    def on_snapshot(self, src, term):
        if self.last_applied > self.log.base and "no-snapshots" not in sys.argv:
            self.compact(self.state(), self.log[self.last_applied][0], self.log[self.last_applied + 1:])
            if "current-term" in sys.argv:      # the reports stay right, so only the harm shows
                self.log[self.log.base] = [self.current_term, None]
            self.journal.store(self, len(self.log) - 1)

    def send_batch(self, other):
        if self.next_index[other] > self.log.base:
            return super().send_batch(other)
        self.send(other, "install", term=self.current_term, state=self.snapshot, last_term=self.log[self.log.base][0])

    def on_install(self, src, term, state, last_term):
        if term < self.current_term:
            return self.send(src, "appended", term=self.current_term, success=False, index=0)
        self.become_follower(src)
        self.restart_timer()

        index = state[0]
        if index > self.log.base and (index >= len(self.log) or self.log[index][0] != last_term):
            self.compact(state, last_term, [])
            self.load([index, self.store, state[2]] if "no-restore" in sys.argv else state)
            self.changed_from = len(self.log)
            self.journal.store(self, index)
        send = super().send if "acks-memory" in sys.argv else self.send
        send(src, "appended", term=term, success=True, index=index)

    def on_append_entries(self, src, term, prev_log_index, prev_log_term, leader_commit, entries):
        if prev_log_index <= self.log.base:     # the snapshot's entries are committed, so they match
            entries = entries[self.log.base - prev_log_index:]
            prev_log_index, prev_log_term = self.log.base, self.log[self.log.base][0]
        super().on_append_entries(src, term, prev_log_index, prev_log_term, leader_commit, entries)


class Journal:
    """One file with the whole state. It is never synced, so the node does not declare `syncs`."""

    def __init__(self, path):
        self.path, self.vote, self.stored = path, [0, None], [[0, [], []], 0, [[0, None]]]
        if os.path.exists(path):
            with open(path) as file:
                self.vote, self.stored = json.load(file)
        self.snapshot, self.snapshot_term, entries = self.stored
        self.log = snapshots.Log()
        self.log.begin(self.snapshot[0], entries)

    def store(self, node, last):
        node.durable = last
        self.stored = [node.snapshot, node.snapshot_term, node.log[node.log.base:last + 1]]
        self.write(node)

    def write(self, node):
        self.vote = [node.current_term, node.voted_for]
        with open(self.path + ".new", "w") as file:
            file.write(json.dumps([self.vote, self.stored]))
        os.rename(self.path + ".new", self.path)

    def save(self, node):
        node.store_entries()
        if self.vote != [node.current_term, node.voted_for]:
            self.write(node)


def report(node, reported):
    """Also report a change of the members that write_message adds."""
    more = node.log.base, node.durable
    return report_state(node, reported[0] if reported and reported[1] == more else None), more


def write_message(src, dest, body):
    if body["type"] == "init_ok":
        body["ringside"].update(syncs=False, snapshots=True, defers_writes=True)
    if body["type"] == "state":
        base = node.log.base
        body = {**body, "first": base + 1, "snapshot": [base, node.snapshot_term], "durable": node.durable}
    snapshots.write(src, dest, body)


report_state = raft.report
raft.Raft, raft.Journal, raft.report, raft.write_message = Raft, Journal, report, write_message
main()

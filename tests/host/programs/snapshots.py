#!/usr/bin/python3 -BS
"""examples/raft.py with snapshots: nodes delete old entries, and send their whole state to nodes that need them."""
import json
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)) + "/../../../examples")
import raft

KEPT = 10  # number of applied entries that a node keeps in its log
node = None


class Log(list):
    """A log without the entries before `base`. That entry has only a term."""

    base = 0

    def __len__(self):
        return self.base + list.__len__(self)

    def place(self, at):
        if isinstance(at, slice):
            return slice(at.start - self.base, None if at.stop is None else at.stop - self.base)
        return at - self.base if at >= 0 else at

    def __getitem__(self, at):
        return list.__getitem__(self, self.place(at))

    def __setitem__(self, at, value):
        list.__setitem__(self, self.place(at), value)

    def begin(self, base, entries):
        list.__setitem__(self, slice(None), entries)
        self.base = base


class Raft(raft.Raft):
    def __init__(self, name, nodes, journal, now, seed):
        global node
        super().__init__(name, nodes, journal, now, seed)
        node = self
        self.load(journal.state)
        self.changed_from = self.log.base + 1

    def state(self):
        return [self.last_applied, list(self.store.items()), list(self.answers.items())]

    def load(self, state):
        self.last_applied, store, answers = state
        self.store = dict(store)
        self.commit_index = self.last_applied
        self.answers = {tuple(request): answer for request, answer in answers}

    def turn(self, now, *arguments, **more):
        super().turn(now, *arguments, **more)
        base = min(self.last_applied, self.changed_from - 1) - KEPT  # discard only entries that were reported
        if base > self.log.base + KEPT:
            self.log.begin(base, self.log[base:])

    def send_batch(self, other):
        if self.next_index[other] > self.log.base:
            return super().send_batch(other)
        self.send(other, "install", term=self.current_term, state=self.state(),
                  last_term=self.log[self.last_applied][0])

    def on_install(self, src, term, state, last_term):
        if term < self.current_term:
            return self.send(src, "appended", term=self.current_term, success=False, index=0)
        self.become_follower(src)
        self.restart_timer()
        if state[0] > self.last_applied:
            self.load(state)
            matches = state[0] < len(self.log) and self.log[state[0]][0] == last_term
            self.log.begin(state[0], self.log[state[0]:] if matches else [[last_term, None]])
            self.changed_from = len(self.log)
        self.send(src, "appended", term=term, success=True, index=state[0])

    def on_append_entries(self, src, term, prev_log_index, prev_log_term, leader_commit, entries):
        skipped = self.log.base - prev_log_index
        if skipped > 0 and term == self.current_term:  # a late request for entries that were already discarded
            self.become_follower(src)
            self.restart_timer()
            return self.send(src, "appended", term=self.current_term, success=True, index=self.log.base)
        super().on_append_entries(src, term, prev_log_index, prev_log_term, leader_commit, entries)


class Journal(raft.Journal):
    """A journal that starts with a snapshot. It is replaced whenever the node discards entries."""

    def __init__(self, path):
        self.path, self.log = path, Log([[0, None]])
        self.vote, self.state = [0, None], [0, [], []]
        self.file = open(path, "a+")
        self.file.seek(0)
        for line in self.file:
            try:
                self.vote, first, entries, *state = json.loads(line.strip("\0\n"))
            except ValueError:  # empty, or torn by a power cut
                continue
            if state:
                self.state = state[0]
                self.log.begin(first, entries)
            else:
                self.log[first:] = entries
        self.base = self.log.base
        self.sync()
        self.sync_directory()

    def save(self, node):
        if node.log.base == self.base:
            return super().save(node)
        self.vote, self.base = [node.current_term, node.voted_for], node.log.base
        self.file = open(self.path + ".new", "w")
        self.file.write(json.dumps([self.vote, self.base, list(node.log), node.state()]))
        self.sync()
        os.rename(self.path + ".new", self.path)
        self.sync_directory()

    def sync_directory(self):
        directory = os.open(os.path.dirname(self.path), os.O_RDONLY)
        os.fsync(directory)
        os.close(directory)


def write_message(src, dest, body):
    if body["type"] == "state":
        base = node.log.base
        body = {**body, "first": base + 1, "snapshot": [base, node.log[base][0]]}
    write(src, dest, body)


write = raft.write_message
raft.Raft, raft.Journal, raft.write_message = Raft, Journal, write_message
raft.main()

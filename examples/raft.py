#!/usr/bin/env python3
"""A replicated key-value store: an introduction to Raft, and a starting point for your own node.

Read it alongside Figure 2 of the Raft paper, https://raft.github.io/raft.pdf. "[R §5.2]" cites a
section of the paper. Then change a line, and let Ringside find out whether the cluster is safe:

    ringside up --node ./raft.py                      # watch five of these nodes in real time
    ringside sim --node ./raft.py --seeds 1..500      # test 500 clusters in virtual time
"""
import functools
import json
import os
import random
import select
import sys
import time
import zlib

HEARTBEAT_MS = 100
ELECTION_MS = 300, 600                          # random, so that votes rarely split [R §5.2]
ENTRIES_MAX = 1000                              # maximum per message
FOLLOWER, CANDIDATE, LEADER = "follower", "candidate", "leader"


class Raft:
    """The algorithm. It does no I/O: main() supplies the time and sends the messages."""

    def __init__(self, name, nodes, journal, now, seed):
        self.name, self.now, self.random = name, now, random.Random(seed)
        self.others = [node for node in nodes if node != name]
        self.majority = len(nodes) // 2 + 1
        self.messages = []
        self.election_ms, self.heartbeat_ms = ELECTION_MS, HEARTBEAT_MS

        # Some bugs show only if entries arrive in small batches, so simulations try two sizes.
        self.batch_size = 3 if seed is not None and seed % 2 else ENTRIES_MAX

        # Persistent state. An entry of the log is [term, command]. The paper counts entries from 1,
        # so log[0] is only a placeholder.
        self.current_term, self.voted_for = journal.vote
        self.log = journal.log
        self.changed_from = 1                   # the first entry that is not saved yet

        # Volatile state
        self.role, self.leader, self.votes = FOLLOWER, None, set()
        self.commit_index = self.last_applied = 0
        self.next_index, self.match_index = {}, {}
        self.store, self.answers = {}, {}       # the state machine, and all its answers
        self.restart_timer()

    def turn(self, now, src, type, term=0, **arguments):
        """Handle a message, and then follow the "Rules for Servers" of Figure 2."""
        self.now = now
        if term > self.current_term:
            self.current_term, self.voted_for = term, None
            self.become_follower(None)
        if type in ("read", "write", "cas"):
            self.on_request(src, type, **arguments)
        elif type != "tick":
            getattr(self, "on_" + type)(src, term, **arguments)

        if now >= self.timeout and self.role != LEADER:
            self.start_election()
        if self.role == CANDIDATE and len(self.votes) >= self.majority:
            self.become_leader()
        if self.role == LEADER:
            self.commit_majority()
            if now >= self.timeout:
                self.send_entries()
        while self.last_applied < self.commit_index:
            self.last_applied += 1
            self.apply(*self.log[self.last_applied])

    def send(self, dest, type, **arguments):
        self.messages.append((dest, {"type": type, **arguments}))

    # ---- Elections [R §5.2] ----

    def restart_timer(self):
        self.timeout = self.now + self.random.randint(*self.election_ms)

    def become_follower(self, leader):
        if self.role == LEADER:                 # a leader uses the timer for heartbeats
            self.restart_timer()
        self.role, self.leader = FOLLOWER, leader

    def start_election(self):
        self.role, self.leader = CANDIDATE, None
        self.current_term += 1
        self.voted_for, self.votes = self.name, {self.name}
        self.restart_timer()
        for node in self.others:
            self.send(node, "request_vote", term=self.current_term,
                      last_log_index=len(self.log) - 1, last_log_term=self.log[-1][0])

    def on_request_vote(self, src, term, last_log_index, last_log_term):
        up_to_date = (last_log_term, last_log_index) >= (self.log[-1][0], len(self.log) - 1)
        granted = term == self.current_term and self.voted_for in (None, src) and up_to_date
        if granted:                             # [R §5.4.1]
            self.voted_for = src
            self.restart_timer()
        self.send(src, "vote", term=self.current_term, granted=granted)

    def on_vote(self, src, term, granted):
        if term == self.current_term and granted:
            self.votes.add(src)

    def become_leader(self):
        self.role, self.leader = LEADER, self.name
        self.next_index = {node: len(self.log) for node in self.others}
        self.match_index = {node: 0 for node in self.others}
        self.timeout = self.now                 # send heartbeats in this turn

    # ---- Log replication [R §5.3] ----

    def send_entries(self):
        """Send the entries that the others may lack. Without entries, this is a heartbeat."""
        self.timeout = self.now + self.heartbeat_ms
        for node in self.others:
            self.send_batch(node)

    def send_batch(self, node):
        first = self.next_index[node]
        entries = self.log[first:first + self.batch_size]
        self.send(node, "append_entries", term=self.current_term, prev_log_index=first - 1,
                  prev_log_term=self.log[first - 1][0], leader_commit=self.commit_index,
                  entries=entries)
        self.next_index[node] += len(entries)   # if lost, the next append is rejected

    def on_append_entries(self, src, term, prev_log_index, prev_log_term, leader_commit, entries):
        if term < self.current_term:            # the sender is no longer the leader
            return self.send(src, "appended", term=self.current_term, success=False, index=0)
        self.become_follower(src)
        self.restart_timer()
        if prev_log_index >= len(self.log) or self.log[prev_log_index][0] != prev_log_term:
            # after a conflict, only the committed entries are known to be equal
            index = len(self.log) - 1 if prev_log_index >= len(self.log) else self.commit_index
            return self.send(src, "appended", term=term, success=False, index=index)
        for index, entry in enumerate(entries, prev_log_index + 1):
            if self.log[index:index + 1] != [entry]:
                self.write_log(index, entry)
        index = prev_log_index + len(entries)
        self.commit_index = max(self.commit_index, min(leader_commit, index))
        self.send(src, "appended", term=term, success=True, index=index)

    def on_appended(self, src, term, success, index):
        if self.role != LEADER or term < self.current_term:
            return
        if success:
            self.match_index[src] = max(self.match_index[src], index)
            self.next_index[src] = max(self.next_index[src], index + 1)
            if index + 1 == self.next_index[src] < len(self.log):   # it waits for the next batch
                self.send_batch(src)
            return
        index = max(index, self.match_index[src])   # a rejection can arrive late
        if index + 1 < self.next_index[src]:
            self.next_index[src] = index + 1
            self.timeout = self.now             # send earlier entries in this turn

    def write_log(self, index, entry):
        """Write an entry, and delete all entries after it."""
        self.log[index:] = [entry]
        self.changed_from = min(self.changed_from, index)

    def commit_majority(self):
        """Commit the entries that a majority has, if the last is from this term [R §5.4.2]."""
        stored = sorted([len(self.log) - 1, *self.match_index.values()], reverse=True)
        index = stored[self.majority - 1]
        if index > self.commit_index and self.log[index][0] == self.current_term:
            self.commit_index = index

    # ---- Clients [R §8] ----

    def on_request(self, client, operation, msg_id, **arguments):
        """Append the request to the log. The client gets its answer when the entry is applied."""
        if self.role != LEADER:
            return self.send(client, "error", in_reply_to=msg_id, code=11, text="not the leader")
        command = json.dumps([operation, arguments, client, msg_id])
        self.write_log(len(self.log), [self.current_term, command])
        self.timeout = self.now                 # replicate it in this turn

    def apply(self, term, command):
        operation, arguments, client, msg_id = json.loads(command)
        request = client, msg_id
        if request not in self.answers:         # a client may repeat its request
            self.answers[request] = self.execute(operation, **arguments)
        if self.role == LEADER and term == self.current_term:   # this node got the request
            self.send(client, in_reply_to=msg_id, **self.answers[request])

    def execute(self, operation, key, **values):
        if operation == "write":
            self.store[key] = values["value"]
        elif key not in self.store:
            return {"type": "error", "code": 20, "text": "no such key"}
        elif operation == "read":
            return {"type": "read_ok", "value": self.store[key]}
        elif self.store[key] != values["from"]:
            return {"type": "error", "code": 22, "text": f"the value is {self.store[key]}"}
        else:
            self.store[key] = values["to"]
        return {"type": operation + "_ok"}

    # ---- Plans that steer the timers ----

    def adopt(self, settings):
        """Use a plan's timers, and return declarations that say what the node really does."""
        self.election_ms = settings["election_min_ms"], settings["election_max_ms"]
        self.heartbeat_ms = settings["heartbeat_ms"]
        self.restart_timer()
        settings.update(pre_vote=False, check_quorum=False, reads="log", noop=False)
        return {"settings": settings, "campaign": True, "send_heartbeats": True}

    def on_campaign(self, src, term):
        self.timeout = self.now

    on_send_heartbeats = on_campaign            # a leader uses the same timer


class Journal:
    """An append-only file of changes to the persistent state. It survives a power failure."""

    def __init__(self, path):
        self.vote, self.log = [0, None], [[0, None]]
        self.file = open(path, "a+")
        self.file.seek(0)
        for line in self.file:
            try:
                self.vote, first, entries = json.loads(line.strip("\0\n"))    # a power cut can add zeros
                self.log[first:] = entries
            except ValueError:                  # empty, or a crash has interrupted the write
                pass
        self.sync()                             # the last process may have died before its sync
        directory = os.open(os.path.dirname(path), os.O_RDONLY)
        os.fsync(directory)                     # the file's name must also be on disk
        os.close(directory)

    def sync(self):
        """Wait until the file is on disk. After a disk error, the exception ends the process."""
        self.file.flush()
        os.fsync(self.file.fileno())

    def save(self, node):
        vote, entries = [node.current_term, node.voted_for], node.log[node.changed_from:]
        if entries or vote != self.vote:
            self.file.write("\n" + json.dumps([vote, node.changed_from, entries]))
            self.sync()
            self.vote = vote


def read_message(wait_s):
    """Return the next message, or a tick if none arrives within `wait_s` seconds."""
    sys.stdout.flush()
    if wait_s is not None and not select.select([sys.stdin], [], [], wait_s)[0]:
        return None, {"type": "tick"}
    line = sys.stdin.readline()
    if not line:
        sys.exit()
    message = json.loads(line)
    return message["src"], message["body"]


def write_message(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}))


def describe(command):
    """Return a command in Ringside's words, such as "put x 1"."""
    operation, arguments, *_ = json.loads(command)
    words = [str(arguments[name]) for name in ("key", "value", "from", "to") if name in arguments]
    return " ".join([{"read": "get", "write": "put", "cas": "cas"}[operation], *words])


@functools.lru_cache(maxsize=1)                 # most turns apply nothing
def state_hash(node, applied):
    """Nodes that have applied the same entries must have equal values, and equally many answers."""
    contents = repr((sorted(map(repr, node.store.items())), len(node.answers)))
    return [applied, zlib.crc32(contents.encode())]


def report(node, reported):
    """Report the node's state to Ringside's dashboard and safety checker if it has changed."""
    state = {"type": "state", "term": node.current_term, "role": node.role, "leader": node.leader,
             "voted_for": node.voted_for, "commit": node.commit_index, "applied": node.last_applied,
             "last": len(node.log) - 1, "state_hash": state_hash(node, node.last_applied)}
    if node.role == LEADER:
        state.update(match_index=dict(node.match_index), next_index=dict(node.next_index))
    if state != reported or node.changed_from < len(node.log):
        for first in range(node.changed_from, len(node.log) + 1, ENTRIES_MAX):
            entries = enumerate(node.log[first:first + ENTRIES_MAX], first)
            rows = [[index, term, describe(command)] for index, (term, command) in entries]
            write_message(node.name, "ringside", {**state, "entries": rows})
    return state


def main():
    """Run a node: read messages from standard input, and write messages to standard output."""
    sys.stdout.reconfigure(write_through=False)  # buffer the output even with PYTHONUNBUFFERED
    wait_s = None
    while True:
        src, body = read_message(wait_s)
        ringside = body.pop("ringside", {})     # what Ringside adds to Maelstrom's protocol
        now = ringside.get("now_ms", time.monotonic_ns() // 1_000_000)
        if body["type"] == "init":
            is_virtual, reported = "now_ms" in ringside, None
            name, journal = body["node_id"], Journal(ringside["dir"] + "/journal")
            node = Raft(name, body["node_ids"], journal, now, ringside.get("seed"))
            declarations = {"clock": "virtual", "syncs": True, "reset": True, "retries": True}
            if "settings" in ringside:
                declarations.update(node.adopt(ringside["settings"]))
            write_message(name, src, {"type": "init_ok", "in_reply_to": body["msg_id"],
                                      "ringside": declarations})
        else:
            node.turn(now, src, **body)
            journal.save(node)                  # before sending any message [R Figure 2]
        reported = report(node, reported)
        for dest, body in node.messages:
            write_message(name, dest, body)
        if is_virtual:                          # say when the next turn is due
            write_message(name, "ringside", {"type": "idle", "wake_ms": node.timeout})
        else:
            wait_s = max(0, node.timeout - now) / 1000
        node.messages, node.changed_from = [], len(node.log)


if __name__ == "__main__":
    main()

#!/usr/bin/python3
"""A key-value store on PySyncObj, for `ringside sim`. See docs/testing-a-library.md."""
import argparse
import base64
import gzip
import json
import pickle
import random
import sys
import types
import zlib

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, replicated, syncobj
from pysyncobj.node import Node
from pysyncobj.transport import Transport

TICK_MS = 50                                    # the library's default autoTickPeriod
QUICK_MESSAGES = 100                            # so many messages of a turn take no time
ROLES = "follower", "candidate", "leader"
VERBS = {"read": "get", "write": "put", "cas": "cas"}
DECLARATIONS = {"clock": "virtual", "reset": True, "ordered_links": True, "snapshots": True,
                "states_kinds": True,
                "election_timeout_ms": round(SyncObjConf().raftMaxTimeout * 1000)}


def kind_of(message):
    """Return a message's kind as plans name it, or None. The library never refuses a vote aloud."""
    if message["type"] == "append_entries":
        return "InstallSnapshot" if "serialized" in message else "AppendEntries"
    if message["type"] == "next_node_idx":
        return "AppendEntries-granted" if message["success"] else "AppendEntries-refused"
    return {"request_vote": "RequestVote", "response_vote": "RequestVote-granted"}.get(message["type"])


def summary_of(message: dict) -> str:
    if message["type"] == "next_node_idx":
        return f"next {message['next_node_idx']}"
    if not message.get("entries"):
        return f"commit {message['commit_index']}" if "commit_index" in message else ""
    return f"{message['entries'][0][1]}..{message['entries'][-1][1]}, commit {message['commit_index']}"


def private(store: SyncObj, name: str):
    if not hasattr(store, "_SyncObj__" + name):
        sys.exit(f"the adapter needs the field __{name} of SyncObj, which this version of the library lacks")
    return getattr(store, "_SyncObj__" + name)


class Store(SyncObj):
    """The state machine. Reads also go through the log, because local reads may be stale."""

    def __init__(self, *arguments, **options):
        super().__init__(*arguments, **options)
        self.values = {}

    @replicated
    def execute(self, verb, key, *values):
        if verb != "put" and key not in self.values:
            return {"type": "error", "code": 20, "text": "no such key"}
        if verb == "get":
            return {"type": "read_ok", "value": self.values[key]}
        if verb == "cas" and self.values[key] != values[0]:
            return {"type": "error", "code": 22, "text": "the value differs"}

        self.values[key] = values[-1]
        return {"type": "write_ok" if verb == "put" else "cas_ok"}


def node_of(name):
    """The library iterates over sets of nodes. With numeric IDs, their order is reproducible."""
    return Node(int(name[1:]))


def name_of(number):
    return number and f"n{number}"


def by_name(indexes):
    return {name_of(node.id): index for node, index in indexes.items()}


def describe(command):
    """Return a command in Ringside's words, such as "put x 1". Its first byte is its type."""
    return " ".join(map(str, pickle.loads(command[1:])[1])) if command[1:] else ""


class Adapter(Transport):
    """Replaces the library's network, clock and random numbers. The library writes its own files."""

    def __init__(self, init, options):
        ringside = init["ringside"]
        self.name, self.has_reports = init["node_id"], not options.no_reports
        self.is_leader_only = options.leader_only
        self.now_ms = ringside["now_ms"]
        self.messages, self.reported_state, self.reported_log = [], None, []

        random.seed(ringside["seed"])
        syncobj.monotonicTime = lambda: self.now_ms / 1000
        gzip.time = types.SimpleNamespace(time=lambda: 0)   # snapshots contain a timestamp

        splits_entries = self.buggify_always(ringside, "split-entry")
        others = [node_of(name) for name in init["node_ids"] if name != self.name]
        super().__init__(None, node_of(self.name), others)
        self.store = Store(node_of(self.name), others, transport=self, conf=SyncObjConf(
            autoTick=False, useFork=False,
            logCompactionMinEntries=random.choice((2, 10, 20, 50, 5000)),
            appendEntriesBatchSizeBytes=1 if splits_entries else random.choice((200, 1 << 16)),
            logCompactionBatchSize=random.choice((1, 50, 1 << 16)),
            commandsQueueSize=random.choice((0, 2, 100000)),
            journalFile=ringside["dir"] + "/journal", fullDumpFile=ringside["dir"] + "/snapshot"))
        for node in others:
            self._onNodeConnected(node)

    def write(self, dest, body):
        print(json.dumps({"src": self.name, "dest": dest, "body": body}))

    def buggify_always(self, ringside, point):
        """Return whether this run takes a rare path (docs/node-protocol.md, "Buggify")."""
        seed = ringside.get("buggify_seed")
        is_drawn = seed is not None and random.Random(f"{seed} {point}").randrange(4) == 0
        is_enabled = ringside.get("buggify", {}).get(point, is_drawn)
        if is_enabled:
            self.write("ringside", {"type": "buggify", "point": point})
        return is_enabled

    def send(self, node, message):
        body = {name: message[name] for name in ("type", "term") if name in message}
        body["data"] = base64.b64encode(pickle.dumps(message)).decode()
        body["ringside_kind"], body["ringside_summary"] = kind_of(message), summary_of(message)
        self.messages.append((name_of(node.id), body))

        # While its snapshot is not ready, a leader sends empty chunks until the clock has advanced.
        if len(self.messages) > QUICK_MESSAGES:
            self.now_ms += 1
        return True

    def serve(self, client, request):
        def reply(body, failure=FAIL_REASON.SUCCESS):
            if failure != FAIL_REASON.SUCCESS:  # code 13 says that the outcome is unknown
                body = {"type": "error", "code": 13, "text": f"FAIL_REASON {failure}"}
            self.messages.append((client, {**body, "in_reply_to": request["msg_id"]}))

        if self.is_leader_only and not self.store._isLeader():
            return reply({"type": "error", "code": 11, "text": "not the leader"})

        words = [request[name] for name in ("key", "value", "from", "to") if name in request]
        self.store.execute(VERBS[request["type"]], *words, callback=reply)

    def report(self):
        """Report what has changed. The role, the vote and the log are private members."""
        if not self.has_reports:
            return

        store, leader = self.store, self.store._getLeader()
        (_, base_index, base_term), *log = private(store, "raftLog")[:]
        state = {"type": "state", "term": store.raftCurrentTerm,
                 "role": ROLES[private(store, "raftState")], "leader": leader and name_of(leader.id),
                 "voted_for": name_of(private(store, "votedForNodeId")),
                 "commit": store.raftCommitIndex, "applied": store.raftLastApplied,
                 "snapshot": [base_index, base_term],
                 "first": base_index + 1, "last": base_index + len(log)}
        if store._isLeader():
            state.update(match_index=by_name(private(store, "raftMatchIndex")),
                         next_index=by_name(private(store, "raftNextIndex")))

        is_extended = log[:len(self.reported_log)] == self.reported_log
        new = log[len(self.reported_log):] if is_extended else log
        if new or state != self.reported_state:
            rows = [[index, term, describe(command)] for command, index, term in new]
            contents = repr(sorted(map(repr, store.values.items())))
            state_hash = [store.raftLastApplied, zlib.crc32(contents.encode())]
            self.write("ringside", {**state, "entries": rows, "state_hash": state_hash})
        self.reported_state, self.reported_log = state, log

    def turn(self, src, body):
        self.now_ms = max(self.now_ms, body["ringside"]["now_ms"])
        if body["type"] in VERBS:
            self.serve(src, body)
        elif body["type"] == "snapshot":
            self.store.forceLogCompaction()
        elif "data" in body:
            self._onMessageReceived(node_of(src), pickle.loads(base64.b64decode(body["data"])))
            self.report()

        self.store.doTick()
        self.report()

        for message in self.messages:
            self.write(*message)
        self.messages = []
        self.write("ringside", {"type": "idle", "wake_ms": self.now_ms + TICK_MS})
        sys.stdout.flush()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--no-reports", action="store_true",
                        help="report no state, so that a run continues until clients see harm")
    parser.add_argument("--leader-only", action="store_true",
                        help="refuse requests on followers, instead of forwarding them")
    options = parser.parse_args()
    sys.stdout.reconfigure(write_through=False)

    adapter = None
    for message in map(json.loads, sys.stdin):
        src, body = message["src"], message["body"]
        if body["type"] == "init":
            if "now_ms" not in body["ringside"]:
                sys.exit("this node runs only in virtual time; use ringside sim")
            adapter = Adapter(body, options)
            adapter.write(src, {"type": "init_ok", "in_reply_to": body["msg_id"],
                                "ringside": DECLARATIONS})
        adapter.turn(src, body)


if __name__ == "__main__":
    main()

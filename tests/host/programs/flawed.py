#!/usr/bin/python3 -BS
"""The template with the flaws that the arguments name."""
import functools
import os
import sys
import types

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../../examples"))
import raft

NO_OP = '["read", {"key": "none"}]'
REIGN_MS = 4000 if "rarely" in sys.argv else 1000


def fail_twice():
    try:
        {}["caught"]
    except KeyError:
        1 / 0


class Raft(raft.Raft):
    requests = 0  # for transfers

    def turn(self, now, src, type, **arguments):
        if "keeps-own-vote" in sys.argv and self.voted_for == self.name and arguments.get("term", 0) > self.current_term:
            self.current_term = arguments["term"]
            self.become_follower(None)

        if "deadlocks" in sys.argv and self.last_applied > 20:
            self.timeout = now + 1000
        elif type == "snapshot":
            pass
        elif type == "change" and "claims-transfers" in sys.argv:
            self.send(src, type="change_ok", in_reply_to=arguments["msg_id"])
            if "to-another-peer" in sys.argv:
                other, = {"n1", "n2", "n3"} - {self.name, *arguments["nodes"]}
                self.send(other, type="timeout_now", term=self.current_term)
        elif type == "change":
            self.requests += 1
            if self.requests > 1 or "drops-first-transfer" not in sys.argv:
                self.send(arguments["nodes"][0], type="timeout_now", term=self.current_term)
        elif self.role == raft.LEADER and now - self.elected > REIGN_MS and self.must_interrupt():
            self.elected = float("inf")
            if "is-stopped" in sys.argv:
                os.system("kill -STOP $PPID; sleep 0.8; kill -CONT $PPID")
            else:
                self.start_election()
        else:
            super().turn(now, src, type, **arguments)

    def on_timeout_now(self, src, term):
        if term == self.current_term:
            self.start_election()

    def become_leader(self):
        super().become_leader()
        self.elected = self.now
        if "withdraws-log" in sys.argv:
            self.send("ringside", "withdraw_log")
        if "notes" in sys.argv:
            self.send("ringside", "warning", text="a note", counted=True, note=True)
        if "prints" in sys.argv:
            print("I lead")
        if "syncs-outside" in sys.argv:
            with open(__file__) as file:
                os.fsync(file)

    def start_election(self):
        if "never-elects" in sys.argv or "keeps-first-leader" in sys.argv and self.leader is not None:
            self.restart_timer()
        else:
            super().start_election()

    def commit_majority(self):
        before = self.commit_index
        if "never-commits" not in sys.argv:
            super().commit_majority()
        if "commits-alone" in sys.argv and self.role == raft.LEADER:
            self.commit_index = len(self.log) - 1
        if "commits-in-steps" in sys.argv:  # this is legal
            self.commit_index = min(self.commit_index, before + 1)

    def send_entries(self):
        if "appends-heartbeats" in sys.argv:  # this is legal
            self.write_log(len(self.log), [self.current_term, NO_OP])
        super().send_entries()

    def apply(self, term, command):
        if "lacks-sessions" in sys.argv:
            self.answers.clear()
        if command != NO_OP:
            super().apply(term, command)

    def execute(self, operation, key, **values):
        if "cas-creates-key" in sys.argv and operation == "cas":
            self.store.setdefault(key, values["from"])
        return super().execute(operation, key, **values)

    def must_interrupt(self):
        """Return true if a leader ends its reign after REIGN_MS."""
        if "is-stopped" in sys.argv or "resigns" in sys.argv:
            return True
        return "resigns-once" in sys.argv and self.current_term == 1

    def on_request(self, client, operation, msg_id, **arguments):
        if "thread-dies" in sys.argv:
            import threading  # at the top, this would slow down every start
            thread = threading.Thread(target=fail_twice)
            thread.start()
            thread.join()
        if "logs-exception" in sys.argv:
            import traceback
            try:
                1 / 0
            except ZeroDivisionError:
                traceback.print_exc()

        if "reads-memory" in sys.argv and operation == "read" and self.role == raft.LEADER:
            self.send(client, in_reply_to=msg_id, **self.execute(operation, **arguments))
        elif "answers-alone" in sys.argv and self.role == raft.LEADER:
            self.send(client, in_reply_to=msg_id, **self.execute(operation, **arguments))
        elif "answers-early" in sys.argv and operation == "write" and self.role == raft.LEADER:
            self.send(client, "write_ok", in_reply_to=msg_id)
            super().on_request(client, operation, msg_id, **arguments)
        elif "only-elects" not in sys.argv:
            super().on_request(client, operation, msg_id, **arguments)

    def on_request_vote(self, *arguments, **more):
        if "votes-for-any-log" in sys.argv:
            more["last_log_term"] = float("inf")
        super().on_request_vote(*arguments, **more)

    def on_append_entries(self, src, term, **more):
        if "commits-with-entries" in sys.argv and not more["entries"]:
            more["leader_commit"] = 0
        if "accepts-old-terms" in sys.argv and term < self.current_term and self.leader is not None:
            src, term = self.leader, self.current_term
        timeout = self.timeout
        super().on_append_entries(src, term, **more)
        if "ignores-heartbeats" in sys.argv:
            self.timeout = timeout


def report_only_first_start(node, reported, report=raft.report):
    is_restarted = reported is None and node.current_term > 0
    return None if is_restarted else report(node, reported)


if "falls-silent" in sys.argv:
    raft.report = report_only_first_start
if "stops-hashing" in sys.argv:
    state_hash = raft.state_hash
    raft.state_hash = lambda node, applied: [0, 0] if node.name == "n3" or applied == 0 else state_hash(node, applied)
if "is-slow" in sys.argv:
    raft.HEARTBEAT_MS, raft.ELECTION_MS = 5000, (15000, 30000)
if "lacks-heartbeats" in sys.argv:
    raft.HEARTBEAT_MS = 50000
if "never-saves" in sys.argv:
    raft.Journal.save = lambda journal, node: None
if "has-no-files" in sys.argv:
    raft.Journal = lambda path: types.SimpleNamespace(vote=[0, None], log=[[0, None]], save=id)
if "persists-in-memory" in sys.argv:  # this survives `reset`, but not a new process
    raft.Journal.save = lambda journal, node: setattr(journal, "vote", [node.current_term, node.voted_for])
    raft.Journal = functools.cache(raft.Journal)


def write_message(src, dest, body, write=raft.write_message):
    if body["type"] == "init_ok" and src == "n1" and "STARTS" in os.environ:  # the first two starts are probes
        with open(os.environ["STARTS"], "a") as starts:
            starts.write(".")
            if starts.tell() == 3:
                sys.exit("the port is in use")
    if body["type"] == "state" and "reports-first" in sys.argv:
        body = {**body, "first": 1}
    if body["type"] == "state" and "reports-late" in sys.argv:
        write(src, "n2" if src == "n1" else "n1", {"type": "timeout_now", "term": -1})
    if body["type"] == "state" and "claims-empty-log" in sys.argv:
        body = {name: value for name, value in body.items() if name != "match_index"}
        body = {**body, "commit": 0, "applied": 0, "last": 0, "entries": []}
    if body["type"] != "state" or "hides-state" not in sys.argv:
        write(src, dest, body)


if "ignores-settings" in sys.argv:
    Raft.adopt = lambda self, settings: {}
raft.Raft, raft.write_message = Raft, write_message
raft.main()

#!/usr/bin/python3 -BS
"""The template with the ways of answering clients that the arguments name. Only `retries` keeps that declaration."""
import json
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../../examples"))
import raft

REFUSAL = 14 if "aborts" in sys.argv else 13 if "is-unsure" in sys.argv else 11


class Raft(raft.Raft):
    postponed = None
    accepted = frozenset()

    def on_request(self, client, operation, msg_id, **arguments):
        if "postpones-writes" in sys.argv and operation == "write":
            self.postponed = [client, operation, msg_id, arguments]
            return self.send(client, "error", in_reply_to=msg_id, code=14, text="too busy")
        if self.postponed is not None:
            self.on_forward(self.name, self.current_term, self.postponed)
            self.postponed = None

        if "forwards" in sys.argv and self.role != raft.LEADER and self.leader:
            self.send(self.leader, "forward", term=self.current_term, request=[client, operation, msg_id, arguments])
            if "refuses-too" not in sys.argv:
                return
        if self.role == raft.LEADER:
            self.accepted |= {(client, msg_id)}
        super().on_request(client, operation, msg_id, **arguments)

    def on_forward(self, src, term, request):
        client, operation, msg_id, arguments = request
        if self.role == raft.LEADER:
            super().on_request(client, operation, msg_id, **arguments)

    def become_follower(self, *arguments):
        if "refuses-when-deposed" in sys.argv and self.role == raft.LEADER:
            for _, command in self.log[self.commit_index + 1:]:
                *_, client, msg_id = json.loads(command)
                self.send(client, "error", in_reply_to=msg_id, code=REFUSAL, text="deposed")
        super().become_follower(*arguments)

    def apply(self, term, command):
        if "forgets-requests" in sys.argv:
            self.answers.clear()
        super().apply(term, command)
        *_, client, msg_id = json.loads(command)
        if "answers-when-deposed" in sys.argv and (client, msg_id) in self.accepted and self.role != raft.LEADER:
            self.send(client, in_reply_to=msg_id, **self.answers[client, msg_id])

    def execute(self, operation, key, **values):
        if "keeps-first-value" in sys.argv and operation == "write" and key in self.store:
            return {"type": "error", "code": 21, "text": "the key exists"}
        if "aborts-writes-of-2" in sys.argv and values.get("value") == 2:
            return {"type": "error", "code": 14, "text": "aborted"}
        if "drops-zero" in sys.argv and self.store.get(key) == 0:
            del self.store[key]
        return super().execute(operation, key, **values)


def write_message(src, dest, body, write=raft.write_message):
    if body["type"] == "init_ok" and "retries" not in sys.argv:
        del body["ringside"]["retries"]
    write(src, dest, body)


raft.Raft, raft.write_message = Raft, write_message
raft.main()

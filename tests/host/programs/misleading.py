#!/usr/bin/python3 -BS
"""examples/raft.py with bugs whose explanations once were false. The argument names one."""
import json
import os
import sys

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)) + "/../../../examples")
import raft


class RefusesExecutedWrite(raft.Raft):
    """Tells the client that the write of 2 has failed, although it has taken effect."""

    def on_request(self, client, operation, msg_id, **arguments):
        if self.role == raft.LEADER and arguments.get("value") == 2:
            self.send(client, "error", in_reply_to=msg_id, code=14, text="aborted")
            self.store[arguments["key"]] = 2
        else:
            super().on_request(client, operation, msg_id, **arguments)


class RefusesWhenDeposed(raft.Raft):
    """Tells the clients of its uncommitted entries that these have failed, although the next leader may commit them."""

    def become_follower(self, leader):
        if self.role == raft.LEADER:
            for _, command in self.log[self.commit_index + 1:]:
                *_, client, msg_id = json.loads(command)
                self.send(client, "error", in_reply_to=msg_id, code=11, text="not the leader")
        super().become_follower(leader)


class InstallsOldSnapshot(raft.Raft):
    """Takes its commit index from a snapshot that is older than its state."""

    def send_batch(self, node):
        super().send_batch(node)
        if self.commit_index > 1:
            self.send(node, "install_snapshot", term=self.current_term, last_included_index=1)

    def on_install_snapshot(self, src, term, last_included_index):
        self.commit_index = self.last_applied = last_included_index


class MatchesWholeLog(raft.Raft):
    """Takes any success for an acknowledgment of its whole log. The followers are correct, but one request behind."""

    queued = None

    def on_append_entries(self, src, term, **request):
        if self.queued:
            super().on_append_entries(**self.queued)
        self.queued = dict(request, src=src, term=term)

    def on_appended(self, src, term, success, index):
        super().on_appended(src, term, success, len(self.log) - 1 if success else index)


class AcknowledgesWithoutStoring(raft.Raft):
    """Acknowledges entries, but does not keep them."""

    def on_append_entries(self, src, term, **request):
        super().on_append_entries(src, term, **request)
        del self.log[self.commit_index + 1:]


def write_without_retries(src, dest, body, write=raft.write_message):
    """Don't declare `retries`, because an error promises nothing about a request that was sent twice."""
    body.get("ringside", {}).pop("retries", None)
    write(src, dest, body)


raft.Raft = {"refuses": RefusesExecutedWrite, "old-snapshot": InstallsOldSnapshot, "whole-log": MatchesWholeLog,
             "deposed": RefusesWhenDeposed, "forgets": AcknowledgesWithoutStoring}[sys.argv[1]]
if raft.Raft is RefusesWhenDeposed:
    raft.write_message = write_without_retries
raft.main()

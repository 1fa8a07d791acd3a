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


class RepeatsAnAnswer(raft.Raft):
    """Before it gives a wrong result for a read, it repeats its answer to the first write."""

    def on_request(self, client, operation, msg_id, **arguments):
        if operation != "read":
            return super().on_request(client, operation, msg_id, **arguments)
        for (old_client, old_id), answer in list(self.answers.items())[:1]:
            self.send(old_client, in_reply_to=old_id, **answer)
        self.send(client, "read_ok", in_reply_to=msg_id, value=77)


class AnswersAtOnce(raft.Raft):
    """Holds writes until a cas comes. Then it repeats a message, and says that all have succeeded."""

    held = []

    def on_request(self, client, operation, msg_id, **arguments):
        if self.role != raft.LEADER or arguments.get("value") == 1:
            return super().on_request(client, operation, msg_id, **arguments)

        self.held.append((client, operation, msg_id))
        if operation == "cas":
            for node in 2 * list(self.others):
                self.send(node, "hello", term=self.current_term)
            for client, operation, msg_id in self.held:
                self.send(client, operation + "_ok", in_reply_to=msg_id)

    def on_hello(self, src, term):
        pass


class Talks(AcknowledgesWithoutStoring):
    """Prints many lines, and adds more members to its replies than a step has room for."""

    def on_append_entries(self, src, term, **request):
        print(*[f"line {number}" for number in range(1, 10)], "x" * 200, sep="\n", file=sys.stderr)
        super().on_append_entries(src, term, **request)
        self.messages[-1][1].update(hint={"text": "y" * 30}, **{f"member{number}": 123456789 for number in range(20)})

    def on_appended(self, src, term, success, index, **_):
        super().on_appended(src, term, success, index)


class LosesItsLog(raft.Raft):
    """Starts with an empty log. After a restart, its first report comes a turn after `init_ok`."""

    def __init__(self, name, nodes, journal, now, seed):
        del journal.log[1:]
        super().__init__(name, nodes, journal, now, seed)
        self.is_late = self.current_term > 0
        if self.is_late:
            self.timeout = now + 1

    def turn(self, now, src, **message):
        if self.is_late:
            self.now, self.is_late = now, False
            self.restart_timer()
        super().turn(now, src, **message)


class SendsCodeAsText(raft.Raft):
    def execute(self, operation, key, **values):
        return {"type": "error", "code": "20"}


class RefusesPreVotes(raft.Raft):
    """Asks for pre-votes as a follower, and refuses all of them."""

    def start_election(self):
        self.restart_timer()
        for node in self.others:
            self.send(node, "pre_vote", term=self.current_term)

    def on_pre_vote(self, src, term):
        self.send(src, "pre_vote_reply", term=self.current_term, vote_granted=False)

    def on_pre_vote_reply(self, src, term, vote_granted):
        pass


class KeepsItsVote(raft.Raft):
    """Stores its vote, but does not send it. Ringside cannot read its requests."""

    def send(self, dest, type, **arguments):
        if type == "request_vote":
            super().send(dest, "ask", term=arguments["term"])

    def on_ask(self, src, term):
        self.on_request_vote(src, term, 0, 0)


class CountsNoVotes(raft.Raft):
    def on_vote(self, src, term, granted):
        pass


class IgnoresReads(raft.Raft):
    def on_request(self, client, operation, msg_id, **arguments):
        if operation != "read":
            super().on_request(client, operation, msg_id, **arguments)


def write_without_retries(src, dest, body, write=raft.write_message):
    """Don't declare `retries`, because an error promises nothing about a request that was sent twice."""
    body.get("ringside", {}).pop("retries", None)
    write(src, dest, body)


def report_unless_late(node, reported, report=raft.report):
    return reported if node.is_late else report(node, reported)


raft.Raft = {"refuses": RefusesExecutedWrite, "old-snapshot": InstallsOldSnapshot, "whole-log": MatchesWholeLog,
             "deposed": RefusesWhenDeposed, "forgets": AcknowledgesWithoutStoring, "repeats": RepeatsAnAnswer,
             "talks": Talks, "loses-log": LosesItsLog, "code-as-text": SendsCodeAsText, "pre-votes": RefusesPreVotes,
             "keeps-vote": KeepsItsVote, "counts-no-votes": CountsNoVotes, "ignores-reads": IgnoresReads,
             "at-once": AnswersAtOnce}[sys.argv[1]]
if raft.Raft is RefusesWhenDeposed:
    raft.write_message = write_without_retries
if raft.Raft is LosesItsLog:
    raft.report = report_unless_late
raft.main()

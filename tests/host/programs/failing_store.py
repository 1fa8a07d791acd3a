#!/usr/bin/python3 -BS
"""The template with flaws that lose writes or refuse them. Run it through variant.py."""
import os
import sys
import types

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../../examples"))
import raft


class Raft(raft.Raft):
    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.is_restarted = len(self.log) > 1
        self.old_count = len(self.log) - 1
        if self.is_restarted and "cannot-recover" in sys.argv:
            sys.exit("the journal is unreadable")
        if "forgets-entries" in sys.argv:
            del self.log[1:]

    def start_election(self):
        if "stops-campaigning" in sys.argv and len(self.log) > 1:
            self.restart_timer()
        else:
            super().start_election()

    def apply(self, term, command):
        self.old_count -= 1
        if "skips-old-entries" not in sys.argv or self.old_count < 0:
            super().apply(term, command)

    def execute(self, operation, key, **values):
        if "drops-writes" in sys.argv and operation == "write":
            return {"type": "write_ok"}
        return super().execute(operation, key, **values)

    def refuses(self, operation, key, value=None, **others):
        has_failed_over = len(self.log) > 1 and self.log[1][0] < self.current_term
        if "turns-read-only" in sys.argv:
            return has_failed_over and operation == "write"
        if "loses-one-key" in sys.argv:
            return self.is_restarted and key == "x"
        return "wants-short-values" in sys.argv and len(str(value)) > 5

    def on_request(self, client, operation, msg_id, **arguments):
        if self.refuses(operation, **arguments):
            self.send(client, "error", in_reply_to=msg_id, code=14, text="refused")
        else:
            super().on_request(client, operation, msg_id, **arguments)


def save(journal, node, save=raft.Journal.save):
    """After a disk error, a node may refuse to go on until it is restarted."""
    try:
        if not hasattr(journal, "has_failed"):
            save(journal, node)
    except OSError:
        journal.has_failed = True
    if hasattr(journal, "has_failed"):
        node.messages.clear()


def save_without_entries(journal, node, save=raft.Journal.save):
    is_new_vote = journal.vote != [node.current_term, node.voted_for]
    journal.sync = types.MethodType(raft.Journal.sync, journal) if is_new_vote else journal.file.flush
    save(journal, node)


def report_empty_log(node, reported):
    state = {"type": "state", "term": node.current_term, "commit": 0, "last": 0, "entries": []}
    raft.write_message(node.name, "ringside", state)


if "reports-empty-log" in sys.argv:
    raft.report = report_empty_log
if "halts-after-error" in sys.argv:
    raft.Journal.save = save
if "syncs-only-votes" in sys.argv:
    raft.Journal.save = save_without_entries
raft.Raft = Raft
raft.main()

#!/usr/bin/python3 -BS
"""The template, with habits that hide what it does. Each argument selects one.

capital-term   spells the term of its RPCs as Go's encoding/json does
refuses-reads  a leader refuses reads with the followers' error code, but says why
reports-later  each report is sent only in the next turn
"""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../../examples"))
import raft

held_reports = []


class Raft(raft.Raft):
    def on_request(self, client, operation, msg_id, **arguments):
        if "refuses-reads" in sys.argv and self.role == raft.LEADER and operation == "read":
            self.send(client, "error", in_reply_to=msg_id, code=11, text="waiting for my first commit")
        else:
            super().on_request(client, operation, msg_id, **arguments)


def write_message(src, dest, body, write=raft.write_message):
    if "capital-term" in sys.argv and dest != "ringside" and "term" in body:
        body["Term"] = body.pop("term")

    is_won = body.get("role") == raft.LEADER  # a winner that hid its victory would delay the failure
    if "reports-later" in sys.argv and body["type"] == "state" and body["term"] > 0 and not is_won:
        held_reports.append((src, dest, body))
    else:
        write(src, dest, body)


def read_message(wait_s, read=raft.read_message):
    src, body = read(wait_s)
    while held_reports:
        write_report(*held_reports.pop(0))
    if "Term" in body:
        body["term"] = body.pop("Term")
    return src, body


write_report = raft.write_message
raft.Raft, raft.write_message, raft.read_message = Raft, write_message, read_message
raft.main()

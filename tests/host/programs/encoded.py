#!/usr/bin/python3 -BS
"""The template, but its messages to other nodes are opaque. Each argument changes one thing.

states-kinds   each message states its kind
gossips        each message is followed by one that is no RPC
resends        each message is followed by a copy that says so
misspells      it states a kind that does not exist
summarizes     each AppendEntries has a summary
never-refuses  it sends no refusal of a vote
never-catches-up  it sends n3 only empty appends
also-sends-K   each RequestVote follows a message of the kind K
confirms-all   it confirms any settings
ignores-timers it also keeps its own timers
"""
import json
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../../examples"))
import raft

wanted = {}  # the settings of the plan


def kind_of(body):
    if body["type"] == "vote":
        return "RequestVote-granted" if body["granted"] else "RequestVote-refused"
    if body["type"] == "appended":
        return "AppendEntries-granted" if body["success"] else "AppendEntries-refused"
    return {"request_vote": "RequestVote", "append_entries": "AppendEntries"}[body["type"]]


def write_message(src, dest, body, write=raft.write_message):
    if body["type"] == "init_ok":
        body["ringside"]["states_kinds"] = "states-kinds" in sys.argv
        if wanted and {"confirms-all", "ignores-timers"} & set(sys.argv):
            body["ringside"]["settings"] = wanted
    elif dest.startswith("n"):
        if "never-refuses" in sys.argv and kind_of(body) == "RequestVote-refused":
            return
        if "never-catches-up" in sys.argv and dest == "n3" and body["type"] == "append_entries":
            body = {**body, "entries": [], "prev_log_index": 0, "prev_log_term": 0, "leader_commit": 0}
        for other in (word.removeprefix("also-sends-") for word in sys.argv if word.startswith("also-sends-")):
            if body["type"] == "request_vote":
                write(src, dest, {"type": "bytes", "data": json.dumps({"type": "tick"}), "ringside_kind": other})

        has_summary = "summarizes" in sys.argv and body["type"] == "append_entries"
        summary = {"ringside_summary": f"{len(body['entries'])} new, term {body['term']}, and more"} if has_summary else {}
        kind = "Append" if "misspells" in sys.argv else kind_of(body)
        is_stated = "states-kinds" in sys.argv or "misspells" in sys.argv
        body = {"type": "bytes", "data": json.dumps(body), "ringside_kind": kind if is_stated else None, **summary}
    write(src, dest, body)
    if body["type"] == "bytes" and "resends" in sys.argv:
        write(src, dest, {**body, "ringside_resent": True})
    if body["type"] == "bytes" and "gossips" in sys.argv:
        write(src, dest, {"type": "bytes", "data": json.dumps({"type": "tick"})})


def read_message(wait_s, read=raft.read_message):
    src, body = read(wait_s)
    if body["type"] == "bytes":
        body = {**json.loads(body["data"]), "ringside": body.get("ringside", {})}
    elif body["type"] == "init":
        wanted.update(body["ringside"].get("settings", {}))
        if "ignores-timers" in sys.argv:
            body["ringside"].pop("settings", None)
    return src, body


raft.write_message, raft.read_message = write_message, read_message
raft.main()

#!/usr/bin/python3 -BS
"""A node that fails at its 200th write, so that a plan needs all of them. It wakes up every millisecond."""
import json
import sys


def send(dest, **body):
    print(json.dumps({"src": "n1", "dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "init":
        writes = 0
        send(message["src"], type="init_ok", in_reply_to=body["msg_id"], ringside={"clock": "virtual", "reset": True})
    elif body["type"] == "write":
        writes += 1
        send(message["src"], type="write_ok", in_reply_to=body["msg_id"])

    problem = {"failure": "too many writes"} if writes == 200 else {}
    send("ringside", type="idle", wake_ms=body["ringside"]["now_ms"] + 1, **problem)

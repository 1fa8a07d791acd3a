#!/usr/bin/env python3
"""A node in the node protocol of version 1.1 that counts a warning and a note."""
import json
import sys


def send(dest, **body):
    print(json.dumps({"src": message["dest"], "dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    if request["type"] == "init":
        send("ringside", type="warning", text="lost: a", counted=True)
        send("ringside", type="warning", text="slow: a", counted=True, note=True)
        send("ringside", type="warning", text="slow: b", counted=True, note=True)
    send(message["src"], type=request["type"] + "_ok", in_reply_to=request["msg_id"])

#!/usr/bin/env python3
"""Two nodes in the node protocol of version 1.1. n1 leads, and reports a pair of indexes for n2 every 100 ms."""
import json
import sys

INDEXES = [(None, None), (-1, 3), (0, 1), (1, 3), (1, 2), (2, 3), (1, 3)]  # the last match index is a bug


def send(dest, **body):
    print(json.dumps({"src": message["dest"], "dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    request, is_leader = message["body"], message["dest"] == "n1"
    step = request["ringside"]["now_ms"] // 100

    if request["type"] == "init":
        send(message["src"], type="init_ok", in_reply_to=request["msg_id"], ringside={"clock": "virtual"})
        send("ringside", type="state", term=1, role="leader" if is_leader else "follower", last=2, log=[[1, 1]])
    if is_leader and step < len(INDEXES):
        match, next = INDEXES[step]
        send("ringside", type="state", match_index={"n2": match}, next_index={"n2": next})

    send("ringside", type="idle", wake_ms=100 * (step + 1))

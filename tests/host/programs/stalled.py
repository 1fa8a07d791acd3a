#!/usr/bin/python3 -BS
"""A scripted node that answers every request with an error, and sends nothing to other nodes.
With the argument `leads`, n1 claims to be the leader."""
import json
import sys


def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    client, body = message["src"], message["body"]
    now_ms = body.get("ringside", {}).get("now_ms")

    if body["type"] == "init":
        me = body["node_id"]
        send(client, type="init_ok", in_reply_to=body["msg_id"],
             ringside={"clock": "virtual", "single_changes": True})
        send("ringside", type="state", term=0, role="follower", commit=0, entries=[], voters=body["node_ids"])
    elif body["type"] == "change":
        send(client, type="error", reason="busy", in_reply_to=body["msg_id"])
    elif "key" in body:
        send(client, type="error", code=13, text="the table\nis gone", in_reply_to=body["msg_id"])
    elif now_ms == 100:
        send("ringside", type="state", term=1, voted_for="n1")
    elif now_ms == 200 and me == "n1" and "leads" in sys.argv:
        send("ringside", type="state", role="leader")

    if now_ms is not None:
        send("ringside", type="idle", wake_ms=now_ms // 100 * 100 + 100)

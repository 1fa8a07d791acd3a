#!/usr/bin/python3 -BS
"""Rejects all requests for 3 s, and lists them as "TIME NODE" in the file that its first argument names.

n2 campaigns at 2130 ms and wins at 2190 ms. With a second argument, the nodes report nothing.
"""
import json
import sys

requests, is_silent = open(sys.argv[1], "a", buffering=1), len(sys.argv) > 2


def send(to, **body):
    if not (is_silent and body["type"] == "state"):
        print(json.dumps({"src": me, "dest": to, "body": body}))


for line in sys.stdin:
    message = json.loads(line)
    body, sender = message["body"], message["src"]
    kind, now = body["type"], body["ringside"]["now_ms"]
    if kind == "init":
        me = body["node_id"]
        send(sender, type="init_ok", in_reply_to=body["msg_id"], ringside={"clock": "virtual"})
        send("ringside", type="state", term=0, role="follower")
    elif kind == "tick":
        send("ringside", type="state", term=1, role="candidate" if now < 2190 else "leader")
    else:
        print(now, me[1:], file=requests)
        send(sender, type="error", code=11 if now < 3000 else 20, in_reply_to=body["msg_id"])
    send("ringside", type="idle", wake_ms=next((at for at in (2130, 2190) if me == "n2" and at > now), None))
    sys.stdout.flush()

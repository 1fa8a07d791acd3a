#!/usr/bin/python3 -BS
"""Node 1 has all keys, and answers once a majority of the voters has confirmed a request. The nodes report no state,
so Ringside does not know the voters. With `drops-write`, writes get no answer. With `reports`, node 1 reports
its voters at its next read, and with `lies` it never changes them."""
import json
import sys

import register
from register import send

requests = []

for line in sys.stdin:
    message = json.loads(line)
    src, body, register.me = message["src"], message["body"], message["dest"]
    if body["type"] == "init":
        voters = set(body["node_ids"])
        send(src, type="init_ok", in_reply_to=body["msg_id"], ringside={"clock": "virtual", "single_changes": True})
    elif body["type"] == "confirm":
        send(src, type="confirmed", number=body["number"])
    elif body["type"] == "confirmed":
        client, request, confirmers = requests[body["number"]]
        confirmers.add(src)
        if len(confirmers) == len(voters) // 2 + 1:
            send(client, **register.execute(request))
    elif src.startswith("c") and register.me != "n1":
        send(src, type="error", in_reply_to=body["msg_id"], code=11, text="not the primary")
    elif body["type"] == "change":
        voters ^= set() if "lies" in sys.argv else set(body["nodes"])
        send(src, type="change_ok", in_reply_to=body["msg_id"])
    elif "key" in body and "drops-" + body["type"] not in sys.argv:
        for voter in sorted(voters - {"n1"}):
            send(voter, type="confirm", number=len(requests))
        requests.append((src, body, {"n1"}))
    if "reports" in sys.argv and register.me == "n1" and body["type"] in ("init", "read"):
        send("ringside", type="state", term=0, voters=sorted(voters))
    send("ringside", type="idle")

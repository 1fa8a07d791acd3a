#!/usr/bin/python3 -BS
"""Each node has its own keys, and only in memory. Arguments such as min_nodes=4 are declared in init_ok.
With `starves`, the node competes with its children for one CPU."""
import json
import os
import sys

import register

declared = {name: json.loads(value) for name, _, value in (word.partition("=") for word in sys.argv) if value}
if "starves" in sys.argv:
    os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])
    for _ in range(8):
        if os.fork() == 0:
            while True:
                os.sched_yield()

for line in sys.stdin:
    message = json.loads(line)
    src, body = message["src"], message["body"]
    register.me = message["dest"]
    if body["type"] == "init":
        is_virtual = body["ringside"].get("clock") == "virtual"
        print("starting", register.me, file=sys.stderr, flush=True)
        register.send(src, type="init_ok", in_reply_to=body["msg_id"], ringside={"clock": "virtual", **declared})
    elif "key" in body:
        register.send(src, **register.execute(body))
    if is_virtual:
        register.send("ringside", type="idle")

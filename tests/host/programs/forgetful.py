#!/usr/bin/python3 -BS
"""Each node has its own keys, and only in memory. Arguments such as min_nodes=4 are declared in init_ok.
With `works` or `spins`, one or many of its children loop on the first CPU.
With `cannot-read`, `cannot-write` or `cannot-cas`, each such request fails.
With `drops-write`, writes get no answer. With `hides-values`, only absent keys can be read.
With `busy`, writes of the value 9 fail. The key `crash` ends the node, and `freeze` stops its supervisor for a while.
With `stops-child`, one of its processes never runs.
With `reports`, a single node claims that it has committed one entry."""
import json
import os
import signal
import sys
import time

import register

declared = {name: json.loads(value) for name, _, value in (word.partition("=") for word in sys.argv) if value}
for _ in range(24 if "spins" in sys.argv else "works" in sys.argv):
    if os.fork() == 0:
        if "spins" in sys.argv:
            os.setsid()  # the kernel may share a CPU among sessions, and other tests also want it
        os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])
        os.nice(19 if "works" in sys.argv else 0)
        while True:
            pass
if "stops-child" in sys.argv and os.fork() == 0:
    while True:
        os.kill(os.getpid(), signal.SIGSTOP)


def freeze():
    """The peer's process leads the group, and the supervisor is its parent."""
    supervisor = int(open(f"/proc/{os.getpgrp()}/stat").read().rpartition(")")[2].split()[1])
    time.sleep(0.2)
    os.kill(supervisor, signal.SIGSTOP)
    time.sleep(2.5)
    os.kill(supervisor, signal.SIGCONT)


for line in sys.stdin:
    message = json.loads(line)
    src, body = message["src"], message["body"]
    register.me = message["dest"]
    if body.get("key") == "freeze":
        freeze()
    if body["type"] == "init":
        is_virtual = body["ringside"].get("clock") == "virtual"
        print("starting", register.me, file=sys.stderr, flush=True)
        register.send(src, type="init_ok", in_reply_to=body["msg_id"], ringside={"clock": "virtual", **declared})
        if "reports" in sys.argv:
            register.send("ringside", type="state", term=1, commit=1, last=1, entries=[[1, 1, "put a 1"]])
    elif body.get("key") == "crash":
        sys.exit("out of luck")
    elif "cannot-" + body["type"] in sys.argv:
        register.send(src, type="error", in_reply_to=body["msg_id"], code=13, text="no table")
    elif "busy" in sys.argv and body.get("value") == 9:
        register.send(src, type="error", in_reply_to=body["msg_id"], code=14, text="busy")
    elif "key" in body and "drops-" + body["type"] not in sys.argv:
        reply = register.execute(body)
        if "hides-values" in sys.argv and reply["type"] == "read_ok":
            reply = dict(type="error", in_reply_to=body["msg_id"], code=13, text="no table")
        register.send(src, **reply)
    if is_virtual:
        register.send("ringside", type="idle")

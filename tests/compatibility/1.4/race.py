#!/usr/bin/env python3
"""A node that reports a data race in `idle`, as in version 1.4, whenever a client writes."""
import contextlib
import json
import os
import sys


def send(dest, **body):
    print(json.dumps({"src": "n1", "dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    race = {}

    if request["type"] == "init":
        file = open(os.path.join(request["ringside"]["dir"], "log"), "ab", buffering=0)
        send(message["src"], type="init_ok", in_reply_to=request["msg_id"], ringside={"clock": "virtual"})
    elif request["type"] == "write":
        with contextlib.suppress(OSError):
            file.write(b"put\n")
            os.fsync(file)
        send("ringside", type="wrote")
        race = {"failure": "vote writes memory that poll reads", "race": "poll vote"}

    send("ringside", type="idle", **race)

#!/usr/bin/python3 -BS
"""A single node that declares `retries`: copies.py MODE. With `refuses`, it is correct: it refuses the first copy of a
write, and executes the second. With `repeats`, it executes every copy. With `stutters`, it is correct: it executes
the first copy silently, and rejects each other copy twice. With `echoes`, it is correct: it executes the second copy
silently, while it repeats its rejection of the first, and rejects all others."""
import collections
import json
import sys

sys.dont_write_bytecode = True
from register import execute, send

copies = collections.Counter()
for line in sys.stdin:
    message = json.loads(line)
    client, body = message["src"], message["body"]
    request = client, body["msg_id"]
    copies[request] += 1
    if body["type"] == "init":
        send(client, "n1", type="init_ok", in_reply_to=body["msg_id"], ringside=dict(clock="virtual", retries=True))
    elif sys.argv[1] == "stutters" and body["type"] == "write":
        if copies[request] == 1:
            execute(body)
        for _ in range(2 if copies[request] > 1 else 0):
            send(client, "n1", type="error", in_reply_to=body["msg_id"], code=11)
    elif sys.argv[1] == "echoes" and body["type"] == "write":
        if copies[request] == 2:
            execute(body)
        send(client, "n1", type="error", in_reply_to=body["msg_id"], code=11)
    elif sys.argv[1] == "repeats" or body["type"] == "read" or copies[request] == 2:
        send(client, "n1", **execute(body))
    elif copies[request] == 1:
        send(client, "n1", type="error", in_reply_to=body["msg_id"], code=14)
    send("ringside", "n1", type="idle")

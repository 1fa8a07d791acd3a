#!/usr/bin/python3 -BS
"""A single node that passes each request to itself first. With the argument `text`, it stores numbers as strings."""
import json
import sys

store = {}
for line in sys.stdin:
    message = json.loads(line)
    body, me = message["body"], message["dest"]
    dest = body.get("client", message["src"])
    reply = dict(type=body["type"] + "_ok", in_reply_to=body["msg_id"], ringside=dict(clock="virtual"))
    if body["type"] != "init" and "client" not in body:
        dest, reply = me, dict(body, client=dest)
    elif body["type"] == "write":
        store[body["key"]] = str(body["value"]) if "text" in sys.argv else body["value"]
    elif body["type"] == "read":
        reply["value"] = store.get(body["key"])
    print(json.dumps(dict(src=me, dest=dest, body=reply)))
    print(json.dumps(dict(src=me, dest="ringside", body=dict(type="idle"))), flush=True)

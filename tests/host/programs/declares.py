#!/usr/bin/python3 -BS
"""A single node that never syncs its only value: declares.py echo|fresh JSON. It declares the members of JSON. With
`echo`, it adds them to the member `ringside` of `init`."""
import json
import pathlib
import sys

for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    answer = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}

    if body["type"] == "init":
        path = pathlib.Path(body["ringside"]["dir"], "value")
        answer["ringside"] = (body["ringside"] if sys.argv[1] == "echo" else {}) | json.loads(sys.argv[2])
    elif body["type"] == "write":
        path.write_text(json.dumps(body["value"]))
    elif body["type"] == "read" and path.exists() and path.read_text():
        answer["value"] = json.loads(path.read_text())
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": answer}), flush=True)

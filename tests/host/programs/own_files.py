#!/usr/bin/python3 -BS
"""Each node is a store of its own. usage: own_files.py FILE [MODE...]. FILE may contain $TMPDIR."""
import json
import os
import sys

PATH, MODES = os.path.expandvars(sys.argv[1]), set(sys.argv[2:])


def load():
    if "only-logs" in MODES or not os.path.exists(PATH):
        return {}
    with open(PATH, "r+" if "updates" in MODES else "r") as file:
        return json.load(file)


def save():
    if "only-logs" in MODES:
        with open(PATH, "a+") as file:
            file.write("a line for people\n")
        return
    with open(PATH + ".new" if "renames" in MODES else PATH, "w") as file:
        json.dump(values, file)
    if "renames" in MODES:
        os.replace(PATH + ".new", PATH)


if "reads-settings" in MODES:
    assert open("../top/data/settings").read() == "mine\n"

for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    answer = {"type": body["type"] + "_ok"}
    if body["type"] == "init":
        if "enters-dir" in MODES:
            os.chdir(body["ringside"]["dir"])
        values = load()
        if "takes-turns" in MODES:
            answer["ringside"] = {"clock": "virtual", "reset": True}
    elif body["type"] == "write":
        if "forgets" not in MODES:
            values[str(body["key"])] = body["value"]
        save()
    elif body["type"] != "read":
        answer = {"type": "error", "code": 10}
    elif str(body["key"]) in values:
        answer["value"] = values[str(body["key"])]
    else:
        answer = {"type": "error", "code": 20}

    node = message["dest"]
    if "msg_id" in body:
        print(json.dumps({"src": node, "dest": message["src"], "body": {**answer, "in_reply_to": body["msg_id"]}}), flush=True)
    if "takes-turns" in MODES:
        print(json.dumps({"src": node, "dest": "ringside", "body": {"type": "idle"}}), flush=True)

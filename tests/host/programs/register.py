#!/usr/bin/python3 -BS
"""A node without Raft: n1 has all keys, and the others refuse to answer. With `forward`, they pass requests on.
With `commit`, all nodes report a commit index, but no log. With `retries`, the first node that gets a request does not
answer it, and the next one does. With `forgets`, n1 answers only the second copy of a read."""
import json
import os
import sys
import time

keys = {}
forgotten = set()
me = directory = None


def send(dest, src=None, **body):
    print(json.dumps({"src": src or me, "dest": dest, "body": body}), flush=True)


def execute(body):
    key, reply = body["key"], {"in_reply_to": body["msg_id"]}
    if body["type"] == "read" and key in keys:
        return {**reply, "type": "read_ok", "value": keys[key]}
    if body["type"] == "write" or keys.get(key, body) == body.get("from"):
        keys[key] = body["value"] if body["type"] == "write" else body["to"]
        return {**reply, "type": body["type"] + "_ok"}
    return {**reply, "type": "error", "code": 22 if key in keys else 20, "text": "no"}


def main(lines):
    global me, directory
    for line in lines:
        message = json.loads(line)
        src, body = message["src"], message["body"]
        if body["type"] == "init":
            me, directory = body["node_id"], body["ringside"]["dir"]
            send(src, type="init_ok", in_reply_to=body["msg_id"], ringside={"retries": "retries" in sys.argv})
            if "commit" in sys.argv:
                send("ringside", type="state", term=5, commit=2, applied=2)
                send("ringside", type="state", term=5, commit=3, applied=3)
        elif body["type"] == "hello":
            time.sleep(body.get("sleep", 0))  # bad.py sets "sleep" to slow this node down
        elif "retries" in sys.argv:
            seen = f"{directory}/../../{body['msg_id']}"
            if os.path.exists(seen):
                send(src, type=body["type"] + "_ok", in_reply_to=body["msg_id"])
            open(seen, "w").close()
        elif me == "n1" and "forgets" in sys.argv and body["type"] == "read" and body["msg_id"] not in forgotten:
            forgotten.add(body["msg_id"])
        elif me == "n1":
            send(src, **execute(body))
        elif "forward" in sys.argv:
            send("n1", src=src, **body)
        else:
            send(src, type="error", in_reply_to=body["msg_id"], code=11, text="ask n1")


if __name__ == "__main__":
    main(sys.stdin)

#!/usr/bin/python3 -BS
"""A scripted node for sim_distinct_failures_test.c. n1 leads, and the argument selects what goes wrong."""
import json
import os
import signal
import sys

mode = sys.argv[1]
sent = 0


def send(to, **body):
    global sent
    sent += 1
    print(json.dumps({"src": me, "dest": to, "body": {**body, "msg_id": sent}}))


for line in sys.stdin:
    message = json.loads(line)
    body, sender = message["body"], message["src"]
    if body["type"] == "init":
        me, setup = body["node_id"], body["ringside"]
        send(sender, type="init_ok", in_reply_to=body["msg_id"],
             ringside={"clock": "virtual", "reset": mode == "exits", "retries": mode == "unsure",
                       "volatile": mode == "fine"})
        send("ringside", type="state", term=1, role="leader" if me == "n1" else "follower")
    elif body["type"] == "again":
        if mode == "chunks" and body["offset"] < 13000:
            send(sender, type="again", offset=body["offset"] + 1)
        for _ in range({"storm": 1, "loop": 1, "multiplies": 500}.get(mode, 0)):
            send(sender, type="again")
    elif body["type"] == "write" and body["value"] == "harmless":
        send(sender, type="write_ok", in_reply_to=body["msg_id"])
    elif body["type"] == "write":
        if mode == "asserts":
            assert body["value"] != "rare", "the rare bug"
            assert False, f"the common bug at index {setup['seed']}"
        if mode in ("dies", "exits") and body["value"] != "quietly":
            print(f"writing {body['value']}", file=sys.stderr, flush=True)
        if mode == "dies":
            os.kill(os.getpid(), signal.SIGALRM)
        if mode == "exits" and setup.get("restarted"):
            sys.exit(1)
        if mode == "forgets-term":
            send("ringside", type="state", term=0, role="follower")
        if mode in ("storm", "multiplies", "chunks", "loop"):
            send("n1" if mode == "loop" else "n2", type="again", offset=0)
        if mode == "steady":
            for _ in range(90):
                send("n1", type="again")
        if mode == "broken" and setup.get("restarted") or mode == "unsure" and me == "n1":
            send(sender, type="error", code=13, in_reply_to=body["msg_id"])
        else:
            send(sender, type="write_ok", in_reply_to=body["msg_id"])
    if "now_ms" in setup:
        send("ringside", type="idle")
    sys.stdout.flush()

"""A register for a cluster of one node, with the flaw that the argument names."""
import json
import os
import sys
import threading
import time
import traceback

FLAW = sys.argv[1]
lock = threading.Lock()
value = None


def tick():
    while True:
        time.sleep(0.3)
        if FLAW == "timer":
            os._exit(1)


def handle(body):
    global value
    if body["type"] == "write":
        value = body["value"]
    if FLAW == "exits" and value == 13:
        os._exit(1)
    if FLAW in ("dies", "catches") and body.get("value") == 1:
        raise ValueError("in the handler")


threading.Thread(target=tick).start()
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    is_refused = FLAW == "refuses" and body["type"] != "init"
    answer = {"type": "error" if is_refused else body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "read":
        answer["value"] = value

    try:
        handle(body)
    except ValueError:
        if FLAW == "dies":
            raise
        traceback.print_exc()

    text = json.dumps({"src": message["dest"], "dest": message["src"], "body": answer})
    with lock:
        print(text * 2 if FLAW == "joins" and value else text, flush=True)

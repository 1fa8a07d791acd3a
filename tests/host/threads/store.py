"""A store for one node, with one thread for each message. tests/host/go-overlap has its styles, except `exact`:

locked     is correct
unlocked   releases its lock between the two halves of a cas
punctual   is correct, but exits if a handler takes 100 ms
exact      the same for 3 ms
fsync, fdatasync, dsync
           are correct, sync each write in this way, and exit if their timer is a second late
copies     syncs a changed copy of its data outside the lock, and then replaces the data
"""
import json
import os
import sys
import threading
import time

STYLE = sys.argv[1]
data, lock = {}, threading.Lock()


def save(state):
    os.write(journal, json.dumps(list(state.items())).encode() + b"\n")
    if STYLE != "dsync":
        getattr(os, STYLE, os.fsync)(journal)


def write(key, value):
    global data
    changed = {**data, key: value}
    if STYLE.endswith("sync"):
        save(changed)
    if STYLE == "copies":
        lock.release()
        save(changed)
        lock.acquire()
    data = changed


def execute(body):
    if body["type"] == "write":
        write(body["key"], body["value"])
    elif body["type"] == "read":
        return {"value": data.get(body["key"])}
    elif data.get(body["key"]) != body["from"]:
        return {"type": "error", "code": 22}
    else:
        if STYLE == "unlocked":
            lock.release()
            if sys.version_info >= (3, 13):  # its free locks may make no call
                os.write(2, b"the cas matches\n")
            lock.acquire()
        write(body["key"], body["to"])
    return {}


def answer(message, members):
    body = {"type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"], **members}
    os.write(1, json.dumps({"src": message["dest"], "dest": message["src"], "body": body}).encode() + b"\n")


def handle(message, begun):
    with lock:
        members = execute(message["body"])
    answer(message, members)
    if time.monotonic() - begun > {"punctual": 0.1, "exact": 0.003}.get(STYLE, 1e9):
        os._exit(9)


def watch():
    while STYLE.endswith("sync"):
        begun = time.monotonic()
        time.sleep(0.2)
        if time.monotonic() - begun > 1:
            os._exit(9)


init = json.loads(sys.stdin.readline())
folder = init["body"]["ringside"]["dir"]
journal = os.open(folder + "/journal", os.O_RDWR | os.O_CREAT | os.O_APPEND | (os.O_DSYNC if STYLE == "dsync" else 0))
os.fsync(os.open(folder, os.O_RDONLY))
for line in os.read(journal, 1 << 20).split(b"\n")[:-1]:
    data = dict(json.loads(line))

answer(init, {"ringside": {"syncs": True}})
threading.Thread(target=watch, daemon=True).start()
for line in sys.stdin:
    threading.Thread(target=handle, args=(json.loads(line), time.monotonic())).start()

#!/usr/bin/python3 -BS
"""A cluster of one node with one value, for tests/host/node_session_test.c. The arguments select its behavior."""
import json
import os
import sys
import time

MODES = set(sys.argv[1:])


def send(dest, **body):
    print(json.dumps({"src": "n1", "dest": dest, "body": body}), flush=True)


def reply(request, dest=None, **members):
    body = request["body"]
    send(dest or request["src"], **{"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **members})


def save(name, value):
    """The second copy serves as a checksum."""
    with open(name, "w") as file:
        file.write(f"{value}{value}")
        file.flush()
        if "never-syncs" not in MODES:
            os.fsync(file.fileno())


def load(name):
    with open(name) as file:
        text = file.read()
    assert text[:4] == text[4:] or "trusts-files" in MODES, f"{name} is damaged"
    return int(text[:4])


def start(request):
    options = request["body"]["ringside"]
    os.chdir(options["dir"])
    if not os.path.exists("log"):
        if options.get("restarted") and "trusts-files" not in MODES:
            return reply(request, type="error", code=13, text="my files are gone")
        save("log", 1000)
    assert not (options.get("restarted") and "cannot-restart" in MODES), "the bug"
    for name in os.listdir():
        load(name)
    declarations = {mode: True for mode in MODES if "_" in mode}
    reply(request, ringside={"clock": "virtual", "reset": True, "syncs": True, "snapshots": True, **declarations})
    send("ringside", type="state", term=0)


def write(request):
    assert "asserts" not in MODES, "the bug"
    if "bad-report" in MODES:
        send("ringside", type="state", role="leader", leader=2)
    if "unknown-member" in MODES:
        send("ringside", type="state", commit_index=1)
    if "debug-line" in MODES:
        print("debug", flush=True)
    if "long-line" in MODES:
        print("x" * 150 + "y", flush=True)
    if "warns" in MODES:
        for number in range(40):
            send("ringside", type="warning", text=f"number {number}")
    if "exits-slowly" in MODES:
        os.close(1)
        while time.process_time() < 0.4:
            pass
        raise ValueError("the bug")
    if "sparse" in MODES:
        os.truncate("log", 1 << 40)
        return reply(request)
    if "wrong-client" in MODES:
        reply(request, dest="c0")
    if "own-failure" in MODES:
        return send("ringside", type="idle", failure="the bug")
    if "replies-early" in MODES:
        reply(request)
    if "outlives-errors" in MODES:
        assert request["body"]["value"] != 9999, "the bug"
        try:
            save("log", 1000)
        except OSError:
            return reply(request, type="error", code=14, text="no disk")
    save("log", request["body"]["value"])
    if "reports-writes" in MODES:
        send("ringside", type="state", term=request["body"]["value"])
    reply(request)


for line in sys.stdin:
    message = json.loads(line)
    kind = message["body"]["type"]
    if kind == "init":
        unfinished, slow = {}, ["write"] if "always-begins" in MODES else []
        attempts = []
        start(message)
    elif kind == "slow":
        slow = message["body"]["work"]
    elif kind == "snapshot":
        save("snapshot", load("log"))
    elif kind == "read":
        reply(message, value=load("log"))
    elif kind == "finish" and "never-done" in MODES:
        send("ringside", type="begin", work="write")
    elif kind == "finish":
        write(unfinished.pop(message["body"]["id"]))
    elif "rejects-twice" in MODES:
        attempts.append(message)
        assert len(attempts) <= 2, "a write was sent again, although it may still be executed"
        reply(attempts[0], type="error", code=11)
    elif "write" in slow:
        unfinished[message["body"]["msg_id"]] = message
        send("ringside", type="begin", work="write", id=message["body"]["msg_id"])
    else:
        write(message)
    send("ringside", type="idle")

#!/usr/bin/python3 -BS
"""A deterministic node whose failure depends on how many crashes have hit it: counts_crashes.py COUNT

For two seconds, it creates pairs of files with new names, so it has more crash points than Ringside can crash at.
It then fails if COUNT pairs are incomplete. If COUNT is `report`, it always fails, and says how many there are.
"""
import json
import os
import sys


def send(dest, **body):
    print(json.dumps({"src": name, "dest": dest, "body": body}), flush=True)


def create_pair(now):
    letters = "".join(chr(ord("a") + int(digit)) for digit in str(now))  # crash points ignore digits
    for suffix in ".log", ".index":
        os.close(os.open(f"{folder}/{letters}{suffix}", os.O_CREAT | os.O_WRONLY))


def check_pairs():
    incomplete = sum(1 if file.endswith(".log") else -1 for file in os.listdir(folder))
    return {"failure": f"incomplete pairs: {incomplete}"} if sys.argv[1] in ("report", str(incomplete)) else {}


for line in sys.stdin:
    message = json.loads(line)
    body, problem = message["body"], {}
    now = body["ringside"]["now_ms"]

    if body["type"] == "init":
        name, folder = body["node_id"], body["ringside"]["dir"]
        send(message["src"], type="init_ok", in_reply_to=body["msg_id"], ringside={"clock": "virtual", "reset": True})
    elif now < 2000:
        create_pair(now)
    else:
        problem = check_pairs()
    send("ringside", type="idle", wake_ms=now // 20 * 20 + 20, **problem)

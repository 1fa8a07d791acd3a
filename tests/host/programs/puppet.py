"""A node that follows a script, for tests of verdicts. The argument selects it:

ignores, refuses  n2 keeps asking n3 for a pre-vote
storm             n2 rejects an append, and n1 repeats it at once
busy              n1 refuses to add any node
installs          n1 repeats a snapshot, which n2 rejects like an append
full              n1 answers reads, but refuses writes; with `writes`, it first tries its disk
stuck             n1 answers reads, but commits no write
disagrees, late   n3 never reports that n4 is no voter, or only after a second
hands-over        n1 obeys a transfer
random            each run has another first entry
"""
import contextlib
import json
import os
import sys

script = sys.argv[1]
APPEND = dict(type="append", term=1, prevLogIndex=7, prevLogTerm=1, leaderCommit=0, entries=[])


def send(to, **body):
    print(json.dumps({"src": me, "dest": to, "body": body}))


def report(**members):
    send("ringside", type="state", **members)


def tick(now):
    if script in ("ignores", "refuses"):
        if now == 100:
            report(term=1, role="pre-candidate" if me == "n2" else "follower")
        if me == "n2" and now % 500 == 0:
            send("n3", type="pre_vote", term=2, lastLogIndex=0, lastLogTerm=0)
    elif now == 100:
        report(term=1, voted_for="n1")
        if script == "random":
            report(last=1, entries=[[1, 1, os.urandom(8).hex()]])
    elif now == 200:
        report(role="leader" if me == "n1" else "follower", leader="n1")
    elif now == 500 and me == "n1" and script == "storm":
        send("n2", **APPEND)
    elif me == "n1" and script == "installs":
        send("n2", type="install", term=1)


def commit_removal(now):
    if now == 300:
        report(last=1, entries=[[1, 1, "remove n4"]])
    elif now == (400 if me == "n1" else 500):
        report(commit=1)
    elif (now == 600 and me != "n3") or (now == 1600 and script == "late"):
        report(voters=["n1", "n2", "n3"])


for line in sys.stdin:
    message = json.loads(line)
    body, sender = message["body"], message["src"]
    kind, now = body["type"], body["ringside"]["now_ms"]
    if kind == "init":
        me, voters = body["node_id"], body["ringside"].get("voters", body["node_ids"])
        path = body["ringside"]["dir"] + "/log"
        send(sender, type="init_ok", in_reply_to=body["msg_id"],
             ringside={"clock": "virtual", "single_changes": True, "transfers": True})
        report(term=0, role="follower", leader=None, commit=0, last=0, entries=[], voters=voters)
    elif kind == "tick":
        tick(now)
        if script in ("disagrees", "late"):
            commit_removal(now)
    elif kind == "pre_vote" and script == "refuses":
        send(sender, type="pre_vote_reply", term=1, granted=False)
    elif kind in ("append", "install"):
        send(sender, type="append_reply", term=1, success=False)
    elif kind == "append_reply" and script == "storm":
        send(sender, **APPEND)
    elif kind == "read" and script in ("full", "stuck"):
        send(sender, type="error", code=20, in_reply_to=body["msg_id"])
    elif kind == "write" and script == "full":
        if "writes" in sys.argv:
            with contextlib.suppress(OSError), open(path, "w") as file:
                file.write("entry")
        send(sender, type="error", code=14, text="no space", in_reply_to=body["msg_id"])
    elif kind == "write" and script == "stuck" and me == "n1":
        report(last=1, entries=[[1, 1, "write"]])
    elif kind == "change" and script == "hands-over":
        send(body["nodes"][0], type="timeout_now")
    elif kind == "timeout_now":
        report(term=2, role="candidate", voted_for=me, leader=None)
    elif kind == "change":
        reason = "is-member" if body["nodes"][0] in voters else "busy"
        send(sender, type="error", reason=reason, in_reply_to=body["msg_id"])
    send("ringside", type="idle", wake_ms=now // 100 * 100 + 100)
    sys.stdout.flush()

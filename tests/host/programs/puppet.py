"""A node that follows a script, for tests/check/diagnosis_test.c. The argument selects it:

ignores, refuses  n2 keeps asking n3 for a pre-vote
storm             n2 rejects an append, and n1 repeats it at once
busy              n1 refuses to add any node
installs          n1 repeats a snapshot, which n2 rejects like an append
full              n1 answers reads, but refuses writes
"""
import json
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
    elif now == 200:
        report(role="leader" if me == "n1" else "follower", leader="n1")
    elif now == 500 and me == "n1" and script == "storm":
        send("n2", **APPEND)
    elif me == "n1" and script == "installs":
        send("n2", type="install", term=1)


for line in sys.stdin:
    message = json.loads(line)
    body, sender = message["body"], message["src"]
    kind, now = body["type"], body["ringside"]["now_ms"]
    if kind == "init":
        me, voters = body["node_id"], body["ringside"].get("voters", body["node_ids"])
        send(sender, type="init_ok", in_reply_to=body["msg_id"],
             ringside={"clock": "virtual", "single_changes": True})
        report(term=0, role="follower", leader=None, commit=0, last=0, entries=[], voters=voters)
    elif kind == "tick":
        tick(now)
    elif kind == "pre_vote" and script == "refuses":
        send(sender, type="pre_vote_reply", term=1, granted=False)
    elif kind in ("append", "install"):
        send(sender, type="append_reply", term=1, success=False)
    elif kind == "append_reply" and script == "storm":
        send(sender, **APPEND)
    elif kind == "read" and script == "full":
        send(sender, type="error", code=20, in_reply_to=body["msg_id"])
    elif kind == "write" and script == "full":
        send(sender, type="error", code=14, text="no space", in_reply_to=body["msg_id"])
    elif kind == "change":
        reason = "is-member" if body["nodes"][0] in voters else "busy"
        send(sender, type="error", reason=reason, in_reply_to=body["msg_id"])
    send("ringside", type="idle", wake_ms=now // 100 * 100 + 100)
    sys.stdout.flush()

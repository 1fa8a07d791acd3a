#!/usr/bin/python3 -BS
"""Nodes that only report their state: scripted.py SCRIPT [DECLARATION...]. A row of a script is (step, node, report).
A step lasts 10 ms in virtual time. In real time, `get STEP on NODE` starts it. The plan restarts n1 before step 9.
A step can also be the type of a message from another node."""
import json
import sys


def log(*rows):
    return dict(entries=rows, last=rows[-1][0] if rows else 0)


X, Y, Z = (1, 1, "put x 1"), (2, 1, "put y 2"), (1, 2, "put z 3")
EMPTY, COMMIT, COMPACT = dict(term=0, role="follower", **log()), dict(commit=1, applied=1), dict(snapshot=[1, 1], first=2)
LEAD, VOTE = dict(term=1, role="leader", voted_for="n1"), dict(term=1, role="follower", voted_for="n1")
RESTORED = VOTE | COMMIT | COMPACT | dict(last=1, entries=[])
ELECTED = [(0, 1, EMPTY), (0, 2, EMPTY), (0, 3, EMPTY), (1, 2, VOTE), (1, 3, VOTE), (2, 1, LEAD)]
COMMITTED = ELECTED + [(3, 1, log(X)), (3, 2, log(X)), (4, 1, COMMIT)]
INSTALLED = COMMITTED + [(5, 3, RESTORED), (6, 1, log(Y))]
TERMS_ONLY = ELECTED + [(3, 1, dict(log=[[1, 1]], last=1))]
UNSYNCED = ELECTED + [(3, 1, log(X) | dict(durable=0)), (3, 2, log(X))]
NEXT_TERM = [(1, 2, VOTE | dict(term=2)), (2, 1, LEAD | dict(term=2))]
SCRIPTS = {
    "bootstrap-snapshot": [(0, 1, RESTORED), (0, 2, RESTORED)] + NEXT_TERM,
    "bootstrap-entries": [(0, 1, EMPTY | log(X) | COMMIT | dict(term=1)), (0, 2, EMPTY)] + NEXT_TERM,
    "commit-and-compact": ELECTED + [(3, 2, log(X)), (4, 1, log(X) | COMMIT | COMPACT)],
    "empty-log": COMMITTED + [(5, 1, COMPACT), (9, 1, RESTORED)],
    "pre-candidate": COMMITTED + [(5, 2, dict(role="pre-candidate"))],
    "equal-after-snapshot": INSTALLED + [(7, 3, log(Y))],
    "differs-after-snapshot": INSTALLED + [(7, 3, log((2, 1, "put y 3")))],
    "text-comes-later": TERMS_ONLY + [(4, 2, log(X)), (5, 1, COMMIT), (6, 3, log(X) | COMMIT)],
    "text-is-left-out": COMMITTED + [(5, 3, dict(log=[[1, 1]], last=1)), (6, 3, COMMIT)],
    "later-texts-differ": TERMS_ONLY + [(4, 2, log(X)), (5, 3, log((1, 1, "")))],
    "uncommitted-snapshot": ELECTED + [(3, 1, log(X)), (4, 3, dict(snapshot=[9, 1]))],
    "slow-leader-disk": UNSYNCED + [(3, 3, log(X)), (4, 1, COMMIT), (9, 1, VOTE | log())],
    "counts-unsynced": UNSYNCED + [(4, 1, COMMIT)],
    "loses-synced": UNSYNCED + [(4, 1, dict(durable=1)), (9, 1, VOTE | log())],
    "reuses-lost-index": UNSYNCED[:-1] + [(9, 1, LEAD | log()), (10, 1, log((1, 1, "put x 2")))],
    "reuses-copied-index": UNSYNCED + [(9, 1, LEAD | log()), (10, 1, log((1, 1, "put x 2")))],
    "reuses-sent-index": UNSYNCED[:-1] + [(9, 1, LEAD | log()), (10, 1, log((1, 1, "put x 2"))), (11, 2, log(X))],
    "loses-unwritten": ELECTED + [(3, 1, log(X)), (9, 1, VOTE | log())],
    "loses-everything": ELECTED + [(9, 1, EMPTY)],
    "wrong-snapshot": COMMITTED + [(5, 3, dict(term=2, snapshot=[1, 2]))],
    "unnamed-snapshot": ELECTED + [(3, 1, log(X)), (4, 3, dict(term=2, voted_for="n2")),
                                   (5, 2, dict(term=2, role="leader", voted_for="n2") | log(Z)), (6, 3, log(Z)),
                                   (7, 2, COMMIT), (8, 1, dict(term=2, role="follower", first=2, last=1) | COMMIT)],
    "split-restart": COMMITTED + [(9, 1, VOTE), (9, 1, log(X))],
    "only-last-changes": ELECTED + [(3, 1, dict(log=[[1, 1]], last=1)), (4, 1, dict(last=2))],
    "batched-votes": ELECTED[:3] + [(1, 2, dict(term=2, voted_for="n3")), (2, 1, LEAD)],
    "deletes-committed": COMMITTED + [(5, 2, log())],
    "follower-commits": ELECTED + [(3, 1, log(X)), (4, 1, dict(term=2, role="follower") | COMMIT)],
    "early-snapshot": ELECTED + [(3, 1, log(X)), (4, 1, COMPACT)],
    "huge-index": ELECTED + [(3, 1, dict(log=[[1, 1]], last=2**61))],
}

STORING, STORED, BOTH = RESTORED | dict(storing_snapshot=True), dict(storing_snapshot=False), dict(commit=2)
# n2 leads term 2 and has committed Z, while n1 still has X and Y
FOLLOW, W = dict(term=2, role="follower", voted_for="n2"), (2, 2, "put w 4")
DIVERGED = ELECTED + [(2, 1, log(X, Y)), (3, 1, FOLLOW), (3, 2, FOLLOW | dict(role="leader") | log(Z, W)),
                      (3, 3, FOLLOW | log(Z, W)), (4, 2, BOTH)]
RECEIVING = DIVERGED + [(5, 1, dict(snapshot=[2, 2], last=2, storing_snapshot=True))]
SCRIPTS |= {
    "loses-unstored-snapshot": RECEIVING + [(6, 1, log((3, 2, "")) | dict(term=3)), (9, 1, dict(term=3) | log(X, Y))],
    "keeps-unreported-snapshot": RECEIVING + [(9, 1, FOLLOW | dict(snapshot=[2, 2], last=2, entries=[]))],
    "loses-stored-snapshot": RECEIVING + [(6, 1, STORED), (9, 1, FOLLOW | log(X))],
    "loses-own-snapshot": COMMITTED + [(5, 1, STORING), (9, 1, VOTE | log(X))],
    "loses-log-with-snapshot": COMMITTED + [(5, 1, STORING), (9, 1, VOTE | log())],
    "loses-unwritten-repair": DIVERGED + [(5, 1, log(Z, W) | BOTH | dict(durable=0, applied=1)), (9, 1, FOLLOW | log(X, Y))],
    "counts-unstored-snapshot": COMMITTED + [(5, 3, STORING | log(Y)), (6, 1, log(Y) | BOTH)],
    "counts-stored-snapshot": COMMITTED + [(5, 3, STORING | log(Y)), (5, 3, STORED), (6, 1, log(Y) | BOTH)],
}


def uses(voters, old_voters="", learners="", at=(0, 0)):
    sets = dict(voters=voters, old_voters=old_voters, learners=learners)
    return {name: [f"n{digit}" for digit in digits] for name, digits in sets.items()} | dict(configuration=at[:2])


def elected(configuration, voters=(2, 3)):
    return [(0, n, EMPTY | dict(commit=0) | configuration) for n in (1, 2, 3)] + [(1, n, VOTE) for n in voters] + [(2, 1, LEAD)]


ALL, ALONE, PAIR, JOINT = uses("123"), uses("1", learners="23"), uses("13", learners="2"), uses("12", old_voters="13")
COPIED, SECOND = [(3, 1, log(X)), (3, 2, log(X))], (3, 1, "configuration")
FRESH = [(0, 1, EMPTY | dict(voted_for=None)), (1, 3, VOTE), (3, 1, LEAD)]
SETTLED = elected(ALL) + COPIED + [(4, 1, COMMIT)]
REMOVING = SETTLED + [(5, 1, log(Y) | uses("12", at=Y))]
DEPOSED, CAMPAIGN = dict(term=2, role="follower") | log((2, 2, "")), dict(term=1, role="candidate", voted_for="n1")
SCRIPTS |= {
    "starts-as-leader": [(0, 1, EMPTY | LEAD | ALONE | dict(commit=0))],
    "ignores-learners": elected(ALONE, voters=()) + [(3, 1, log(X)), (4, 1, COMMIT)],
    "counts-learner-vote": elected(PAIR, voters=[2]),
    "counts-learner-copy": elected(PAIR) + COPIED + [(4, 1, COMMIT)],
    "joint-quorum": elected(JOINT) + COPIED + [(3, 3, log(X)), (4, 1, COMMIT)],
    "one-tally-of-votes": elected(JOINT, voters=[2]),
    "one-tally-of-copies": elected(JOINT) + COPIED + [(4, 1, COMMIT)],
    "commits-then-switches": elected(ALL) + COPIED + [(4, 1, COMMIT | PAIR)],
    "switches-then-commits": elected(PAIR) + COPIED + [(4, 1, COMMIT | ALL)],
    "switches-then-wins": elected(PAIR, voters=[2])[:-1] + [(2, 1, LEAD | ALL)],
    "commits-with-neither": elected(JOINT) + COPIED + [(4, 1, COMMIT | PAIR)],
    "commits-with-previous": elected(ALL) + COPIED + [(3, 1, PAIR), (4, 1, COMMIT)],
    "commits-and-leaves": elected(ALL) + COPIED + [(4, 1, COMMIT | VOTE | uses("23"))],
    "restarts-with-older": elected(ALL) + [(3, 1, log(X) | ALONE), (9, 1, VOTE | log(X) | COMMIT | ALL)],
    "joins-without-voters": SETTLED + [(0, 3, uses("")), (5, 3, log(X) | COMMIT)],
    "voting-learner": elected(uses("123", learners="3")),
    "changes-in-turn": REMOVING + [(6, 2, log(Y) | uses("12", at=Y)),
                                   (7, 1, log(SECOND) | uses("1", at=SECOND) | dict(commit=3))],
    "changes-overlap": REMOVING + [(7, 1, log(SECOND) | uses("1", at=SECOND))],
    "two-learners": elected(uses("1"), voters=[]) + [(3, 1, log(X) | uses("1", learners="2", at=X)),
                                                     (4, 1, log(Y) | uses("1", learners="23", at=Y))],
    "change-undone": REMOVING + [(6, 1, DEPOSED | ALL)],
    "change-replaced": REMOVING + [(6, 1, DEPOSED | uses("12", at=(2, 2)))],
    "change-survives": REMOVING + [(6, 1, DEPOSED)],
    "has-pre-votes": FRESH + [(1, 1, dict(role="pre-candidate")), (2, 1, CAMPAIGN | dict(pre_votes=["n2"]))],
    "takes-over": FRESH + [(2, 1, CAMPAIGN | dict(timeout_now="n2"))],
    "counts-learner-pre-vote": FRESH + [(1, 1, PAIR), (2, 1, CAMPAIGN | dict(pre_votes=["n2"]))],
}

INSTALL, ONLY_OWN = dict(snapshot=[1, 2], last=2), [(3, 1, log(X)), (4, 1, COMMIT)]
SCRIPTS |= {
    "keeps-tail": DIVERGED + [(5, 1, INSTALL)],
    "repeats-tail": DIVERGED + [(5, 1, INSTALL | log(Y))],
    "replaces-tail": DIVERGED + [(5, 1, INSTALL | log(W))],
    "restarts-with-tail": DIVERGED + [(9, 1, FOLLOW | INSTALL | log(Y))],
    "overwrites-one-entry": DIVERGED + [(5, 1, log(Z, Y))],
    "restarts-with-gap": COMMITTED + [(9, 1, RESTORED | log(SECOND) | dict(first=3))],
    "omits-restored-log": COMMITTED + [(9, 1, VOTE | dict(last=1, entries=[]))],
    "keeps-durable": DIVERGED + [(5, 1, log(Z) | dict(durable=2))],
    "keeps-old-term": ELECTED + [(3, 2, log(Z)), (3, 2, dict(dest="n3", type="hello"))],
    "stores-term-later": ELECTED + [(3, 2, log(Z)), (4, 2, dict(term=2, voted_for=None)), (4, 2, dict(dest="n3", type="hello"))],
    "restarts-in-old-term": ELECTED + [(9, 1, VOTE | log(Z)), (10, 1, dict(dest="n3", type="hello"))],
    "leads-in-old-term": ELECTED + [(3, 1, log(Z))],
    "leads-and-follows": ELECTED + [(3, 1, dict(leader="n2"))],
    "only-learners": ELECTED + [(3, 1, dict(learners=["n3"]))],
    "leads-term-0": [(0, 1, EMPTY), (1, 1, dict(role="leader"))],
    "claims-to-lead": [(0, n, dict(term=1, role="leader")) for n in (1, 2)],
    "half-has-entry": elected(PAIR) + ONLY_OWN,
    "third-has-entry": elected(ALL) + ONLY_OWN,
    "both-halves": elected(JOINT) + ONLY_OWN,
    "one-half": elected(uses("12", old_voters="23")) + ONLY_OWN,
    "half-during-change": REMOVING + [(6, 1, BOTH)],
    "half-after-change": REMOVING + [(6, 2, log(Y)), (7, 1, BOTH), (8, 1, log(SECOND) | dict(commit=3))],
}

# n1 does not say what has become of Y, which conflicts with the snapshot
VAGUE = DIVERGED + [(5, 1, dict(snapshot=[1, 2]))]
SCRIPTS |= {
    "hides-tail": VAGUE,
    "overwrites-hidden-tail": VAGUE + [(6, 1, log(W))],
    "drops-tail-in-next-line": VAGUE + [(5, 1, dict(last=1))],
    "replaces-tail-in-next-line": VAGUE + [(5, 1, log(W))],
    "drops-tail-in-next-turn": VAGUE + [(6, 1, dict(last=1))],
    "overwrites-tail-with-last": VAGUE + [(6, 1, log(W) | dict(last=2))],
    "extends-hidden-tail": VAGUE + [(6, 1, log((3, 2, "")))],
    "shows-hidden-tail": VAGUE + [(6, 1, dict(last=2))],
    "hides-durable-tail": VAGUE + [(4, 1, dict(durable=2))],
    "keeps-old-durable": DIVERGED + [(4, 1, dict(durable=2)), (5, 1, log(Z))],
    "lowers-durable-in-next-line": DIVERGED + [(4, 1, dict(durable=2)), (5, 1, log(Z)), (5, 1, dict(durable=1))],
    "skips-entry-after-snapshot": INSTALLED + [(6, 2, log(Y)), (7, 1, BOTH | log(SECOND)), (8, 3, log(SECOND))],
    "compacts-whole-conflict": DIVERGED + [(5, 1, dict(first=3, last=2) | BOTH)],
}

# n1 steps down, because it could not write X
DROP, REWRITE = VOTE | log(), [(6, 1, LEAD), (7, 1, log((1, 1, "put x 2")) | dict(durable=1))]
COMMITTED_BY_OTHERS = UNSYNCED + [(3, 3, log(X)), (4, 1, COMMIT)]
SCRIPTS |= {
    "drops-unwritten": UNSYNCED + [(6, 1, DROP)],
    "drops-unwritten-later": UNSYNCED + [(4, 1, VOTE), (5, 1, log())],
    "drops-unwritten-commit": COMMITTED_BY_OTHERS + [(6, 1, DROP | dict(commit=0, applied=0))],
    "drops-entry-but-not-commit": COMMITTED_BY_OTHERS + [(5, 1, DROP)],
    "drops-commit-but-not-entry": COMMITTED_BY_OTHERS + [(5, 1, VOTE | dict(commit=0, applied=0))],
    "drops-written": UNSYNCED + [(4, 1, dict(durable=1)), (5, 1, DROP | dict(durable=0))],
    "drops-without-durable": ELECTED + COPIED + [(5, 1, DROP)],
    "drops-while-leading": UNSYNCED + [(5, 1, log())],
    "reuses-dropped-index": UNSYNCED[:-1] + [(5, 1, DROP)] + REWRITE,
    "reuses-dropped-copy": UNSYNCED + [(5, 1, DROP)] + REWRITE,
}

UNVOTED, LEAD_2, VOTE_2 = LEAD | dict(voted_for=None), LEAD | dict(term=2), VOTE | dict(term=2)
UNDER_N1 = dict(leader="n1")
REMOVED = SETTLED + [(5, 1, log(Y) | uses("23", at=Y)), (5, 2, log(Y) | UNDER_N1), (5, 3, log(X, Y) | UNDER_N1)]
REMOVED_AFTER_RESTART = log(X, Y) | uses("23", at=Y) | dict(commit=0)
# n2 leads term 2, and has X from term 1
LEAD_N2 = FOLLOW | dict(role="leader")
INHERITED = ELECTED + COPIED + [(5, 1, FOLLOW), (5, 3, FOLLOW), (6, 2, LEAD_N2)]
# n3 has led term 2 and has Z; n1 leads term 3 with X, as in Figure 8 (c)
FIGURE_8 = ELECTED + COPIED[:1] + [(3, 2, dict(term=2, voted_for="n3")), (4, 3, dict(term=2, role="leader", voted_for="n3") | log(Z)),
                                   (5, 2, VOTE | dict(term=3)), (5, 3, dict(term=3, role="follower")),
                                   (6, 1, LEAD | dict(term=3)), (7, 2, log(X))]
# n1 has won with the vote of n2, which is no longer a voter
OUTGROWN = elected(ALL, voters=[2]) + COPIED + [(4, 1, COMMIT), (5, 1, log(Y) | uses("13", at=Y))]
SCRIPTS |= {
    "wins-without-own-vote": ELECTED[:-1] + [(2, 1, UNVOTED)],
    "sole-voter-needs-no-vote": elected(ALONE, voters=())[:-1] + [(2, 1, UNVOTED), (9, 1, UNVOTED | ALONE | log())],
    "outsider-needs-no-own-vote": elected(uses("23"))[:-1] + [(2, 1, UNVOTED)],
    "outsider-needs-other-votes": elected(uses("23"), voters=[2])[:-1] + [(2, 1, UNVOTED)],
    "resumes-in-later-configuration": OUTGROWN + [(9, 1, LEAD | log(X, Y) | COMMIT | uses("13", at=Y))],
    "wins-again-in-later-configuration": OUTGROWN + [(6, 2, VOTE_2), (9, 1, LEAD_2 | log(X, Y) | uses("13", at=Y))],
    "resumes-candidacy": SCRIPTS["has-pre-votes"] + [(9, 1, LEAD | log())],
    "learns-old-commit": INHERITED + [(4, 1, COMMIT), (7, 2, COMMIT)],
    "counts-old-entry": INHERITED + [(7, 2, COMMIT)],
    "all-have-old-entry": INHERITED + [(6, 3, log(X)), (7, 2, COMMIT)],
    "ignores-match-of-old-entry": INHERITED + [(6, 3, log(X)), (7, 2, COMMIT | dict(match_index=dict(n1=1, n3=0)))],
    "all-have-old-index": FIGURE_8 + [(8, 1, COMMIT)],
    "stale-leader-commits": ELECTED + COPIED[:1] + [(4, 3, FOLLOW), (5, 2, LEAD_N2 | log(Z)), (6, 3, log(Z)), (7, 2, COMMIT),
                                                    (8, 1, COMMIT)],
    "compacts-at-200ms": COMMITTED + [(20, 1, COMPACT)],
    "compacts-at-3s": COMMITTED + [(300, 1, COMPACT)],
    "leads-until-removal-commits": REMOVED,
    "leads-after-removal": REMOVED + [(6, 1, BOTH)],
    "resumes-after-removal": REMOVED + [(6, 1, BOTH), (9, 1, LEAD | REMOVED_AFTER_RESTART)],
    # legal, because n1 has forgotten that its removal is committed [T §4.2.2]
    "wins-after-removal": REMOVED + [(6, 1, BOTH | VOTE), (9, 1, VOTE | REMOVED_AFTER_RESTART), (10, 2, VOTE | dict(term=2)),
                                     (10, 3, VOTE | dict(term=2)), (11, 1, LEAD | dict(term=2)),
                                     (12, 2, UNDER_N1), (12, 3, UNDER_N1)],
}


def tracks(match, next, node="n2"):
    return dict(match_index={node: match}, next_index={node: next})


MATCHED = ELECTED + [(3, 1, log(X, Y)), (3, 2, log(X, Y)), (4, 1, tracks(2, 3))]
SCRIPTS |= {
    "match-goes-back": MATCHED + [(5, 1, tracks(1, 3))],
    "next-goes-too-far-back": MATCHED + [(5, 1, tracks(2, 2))],
    "match-overtakes-next": MATCHED[:-1] + [(4, 1, tracks(0, 1)), (5, 1, dict(match_index={"n2": 2}))],
    "starts-too-far-back": MATCHED[:-1] + [(4, 1, tracks(2, 2))],
    "probes": MATCHED[:-1] + [(4, 1, tracks(0, 3)), (5, 1, tracks(0, 1)), (6, 1, tracks(1, 3)), (7, 1, tracks(1, 2))],
    "reports-each-assignment": MATCHED[:-1] + [(4, 1, tracks(0, 1)), (5, 1, tracks(2, 1)), (5, 1, tracks(2, 3))],
    "has-odd-slots": MATCHED + [(5, 1, dict(match_index=dict(n1=2, n2=2, n3=-1), next_index=dict(n1=0, n2=None, n3=0)))],
    "adds-again": MATCHED + [(5, 1, uses("123", at=Y) | tracks(0, 3))],
    "index-of-nobody": MATCHED + [(5, 1, tracks(2, 3, node="n4"))],
    "next-becomes-a-list": MATCHED[:-1] + [(4, 1, tracks(1, 2)), (5, 1, tracks(2, 3) | dict(next_index=[0, 3, 1]))],
    "lists-indexes": MATCHED[:-1] + [(4, 1, dict(match_index=[0, 2, 0], next_index=[0, 3, 1]))],
    "hides-roles": [(step, n, dict(term=1, voted_for="n1")) for step in (0, 9) for n in (1, 2, 3)],
}


def tells(node):
    """In place of a report, send a message."""
    return dict(dest=f"n{node}", type="hello")


SENT = ELECTED + [(2, 1, log(X)), (2, 1, tells(2))]
ACKNOWLEDGED = SENT + [(3, 2, log(X)), (3, 2, tells(1))]
SCRIPTS |= {
    "lucky-commit": SENT + [(1, 2, tells(1)), (3, 2, log(X)), (6, 1, COMMIT)],
    "relays-reply": SENT + [(3, 2, log(X)), (3, 2, tells(3)), (4, 3, tells(1)), (6, 1, COMMIT)],
    "relays-too-early": SENT + [(3, 2, log(X)), (4, 3, tells(1)), (5, 2, tells(3)), (6, 1, COMMIT)],
    "replies-before-report": SENT + [(3, 2, tells(1)), (4, 2, log(X)), (6, 1, COMMIT)],
    "reports-entry-again": ACKNOWLEDGED + [(4, 1, tells(2)), (5, 2, log(X)), (6, 1, COMMIT)],
    "reports-durable-late": SENT + [(3, 2, log(X) | dict(durable=0)), (4, 2, tells(1)), (5, 2, dict(durable=1)), (6, 1, COMMIT)],
    "commits-beyond-reply": ACKNOWLEDGED + [(4, 1, log(Y)), (4, 1, tells(2)), (5, 2, log(Y)), (6, 1, BOTH)],
    "hears-half": elected(uses("12")) + [(2, 1, tells(2))] + COPIED + [(6, 1, COMMIT)],
}


def rpc(node, type, term, **fields):
    """In place of a report, send a message with the names of Figure 2."""
    return dict(dest=f"n{node}", type=type, term=term, **fields)


# Wrong steps that have done no harm yet, each followed by its legal neighbors.
ASKS = rpc(2, "request_vote", 2, last_log_index=0, last_log_term=0)
BEATS = rpc(2, "append", 1, prev_log_index=0, prev_log_term=0, leader_commit=0, entries=[])
ACCEPTS, GRANTS = rpc(1, "appended", 1, success=True), rpc(3, "vote", 2, granted=True)
FOR_N3 = dict(term=2, role="follower", voted_for="n3")
RIVAL, LEAD_N3 = FOR_N3 | dict(role="candidate"), FOR_N3 | dict(role="leader")
UNCOMMITTED = [(2, 1, dict(commit=0))]  # these scripts send no AppendEntries, so only reports can show commits
BEHIND = ELECTED + UNCOMMITTED + COPIED + [(4, 3, RIVAL), (4, 3, ASKS)]
LED = ELECTED + [(2, 2, UNDER_N1), (3, 1, BEATS), ("append", 2, ACCEPTS), ("request_vote", 2, FOR_N3),
                 ("request_vote", 2, GRANTS)]
PRE_ASKS, PRE_GRANTS = ASKS | dict(type="pre_vote"), GRANTS | dict(type="pre_vote_reply")
# the plan delays the reply of n2 until n1 leads again
REELECTED = ELECTED + COPIED + [(3, 2, ACCEPTS), (4, 3, VOTE_2), (5, 1, LEAD_2 | tracks(0, 2))]


def counts_old(reply):
    """n1 is elected again, and raises a match index when this reply from its first term arrives."""
    return [row for row in REELECTED if row[2] != ACCEPTS] + [(3, 2, reply), (reply["type"], 1, tracks(1, 2))]


# n1 commits X in term 3, while n2 still follows the leader of term 2, which lacked X
OWN = (2, 3, "noop")
OVERTAKEN = ELECTED + COPIED + [(4, 2, FOR_N3), (5, 3, LEAD_N3), (6, 3, VOTE | dict(term=3)),
                                (7, 1, LEAD | dict(term=3) | log(OWN)), (8, 3, log(X, OWN)), (9, 1, BOTH)]
SCRIPTS |= {
    "matches-missing-entry": ELECTED + [(3, 1, log(X)), (4, 1, tracks(1, 2))],
    "matches-past-end": ELECTED + [(4, 1, tracks(1, 2))],
    "matches-committed-entry": COMMITTED + [(5, 1, tracks(1, 2, "n3"))],
    "matches-inherited-entry": INHERITED + [(6, 2, tracks(1, 2, "n3"))],
    "matches-replaced-entry": ELECTED + COPIED + [(4, 2, FOR_N3 | log(Z)), (5, 1, tracks(1, 2))],
    "counts-old-reply": REELECTED + [("appended", 1, tracks(1, 2))],
    "counts-old-reply-on-timer": REELECTED + [(9, 1, tracks(1, 2))],
    "counts-relayed-reply": REELECTED + [(8, 3, tells(1)), (10, 1, tracks(1, 2))],
    "counts-old-reply-with-more-fields": counts_old(ACCEPTS | dict(index=1, follower="n2", conflict_term=0, round=7)),
    "counts-old-reply-with-own-names": counts_old(rpc(1, "ack", 1, ok=True)),
    "verifies-old-reply": counts_old(ACCEPTS | dict(match_term=1)),
    "verifies-old-reply-by-own-name": counts_old(ACCEPTS | dict(mt=1)),
    "verifies-old-reply-by-pair": counts_old(ACCEPTS | dict(match=[1, 1])),
    "may-verify-encoded-old-reply": counts_old(rpc(1, "ack", 1, data="AQE=")),
    "uses-old-reply-below-commit": REELECTED + [(3, 3, log(X)), (3, 3, tells(1)), (4, 1, COMMIT),
                                                ("appended", 1, tracks(1, 2))],
    "replies-before-adopting-term": [row for row in REELECTED if row[2] != ACCEPTS] +
                                    [(6, 2, VOTE_2), (6, 2, ACCEPTS), ("appended", 1, tracks(1, 2))],
    "deletes-acknowledged": ACKNOWLEDGED + [(5, 2, log())],
    "deletes-unacknowledged": SENT + [(3, 2, log(X)), (5, 2, log())],
    "deletes-for-next-leader": ACKNOWLEDGED + [(4, 2, FOR_N3), (5, 3, LEAD_N3), (6, 2, log())],
    "deletes-despite-next-leader": ACKNOWLEDGED + [(3, 3, log(X)), (4, 2, FOR_N3), (5, 3, LEAD_N3), (6, 2, log())],
    "deletes-own-last-entry": ELECTED + [(3, 2, FOR_N3), (4, 3, LEAD_N3), (5, 1, dict(term=2, role="follower") | log(X)),
                                         (5, 1, tells(3)), (6, 1, log(Z))],
    "follower-drops-unwritten": COMMITTED + [(3, 3, log(X) | dict(durable=0)), (5, 3, log())],
    "follower-drops-written": COMMITTED + [(3, 3, log(X) | dict(durable=1)), (5, 3, log() | dict(durable=0))],
    "deletes-for-deposed-leader": OVERTAKEN + [(10, 2, log())],
    "deletes-in-term-of-commit": OVERTAKEN + [(10, 2, dict(term=3)), (11, 2, log())],
    "deletes-and-learns-term-in-batch": OVERTAKEN + [(10, 2, dict(term=3) | log())],
    "votes-for-older-log": BEHIND + [(5, 2, FOR_N3), (5, 2, GRANTS)],
    "votes-in-own-words": BEHIND + [(5, 2, FOR_N3), (5, 2, tells(3))],
    "notes-refused-candidate": BEHIND + [(5, 2, FOR_N3), (5, 2, GRANTS | dict(granted=False))],
    "talks-to-refused-candidate": BEHIND + [(5, 2, FOR_N3), (5, 2, GRANTS | dict(granted=False)), (6, 2, tells(3))],
    "votes-after-refusal": BEHIND + [(5, 2, FOR_N3), (5, 2, GRANTS | dict(granted=False)), (6, 2, GRANTS)],
    "repeats-vote-after-write": ELECTED + [(3, 2, log(X) | dict(durable=0, commit=0)), (4, 3, RIVAL), (4, 3, ASKS), (5, 2, FOR_N3),
                                           (5, 2, GRANTS), (6, 2, dict(durable=1)), (7, 2, GRANTS)],
    "ignores-unwritten-in-vote": ELECTED + [(3, 2, log(X) | dict(durable=0, commit=0)), (4, 3, RIVAL), (4, 3, ASKS),
                                            (5, 2, FOR_N3), (5, 2, GRANTS)],
    "deserts-leader": LED + [(4, 3, RIVAL), (4, 3, ASKS)],
    "deserts-silent-leader": LED + [(12, 3, RIVAL), (12, 3, ASKS)],
    "grants-pre-vote": LED + [(4, 3, PRE_ASKS), ("pre_vote", 2, PRE_GRANTS)],
    "refuses-pre-vote": LED + [(4, 3, PRE_ASKS), ("pre_vote", 2, PRE_GRANTS | dict(granted=False))],
    "leader-yields": LED + [(7, 3, PRE_ASKS | dict(dest="n1")), ("pre_vote", 1, PRE_GRANTS)],
    "lonely-leader-yields": LED + [(13, 3, PRE_ASKS | dict(dest="n1")), ("pre_vote", 1, PRE_GRANTS)],
    "learns-term-in-batch": LED + [(4, 3, RIVAL), (4, 3, rpc(2, "appended", 2, success=False)), (5, 3, ASKS)],
    "is-deposed-in-batch": LED + [(6, 3, RIVAL), (6, 3, rpc(1, "appended", 2, success=False)), (7, 3, ASKS | dict(dest="n1")),
                                  ("request_vote", 1, FOR_N3), ("request_vote", 1, GRANTS)],
    "helps-successor": LED + [(4, 3, RIVAL | dict(timeout_now="n1")), (4, 3, ASKS)],
    "helps-unreported-successor": LED + [(3, 1, tells(3)), (4, 3, RIVAL), (4, 3, ASKS)],
    "states-differ": COMMITTED + [(4, 1, dict(state_hash=[1, 7])), (5, 2, COMMIT | dict(state_hash=[1, 0]))],
    "restores-other-state": COMMITTED + [(4, 1, dict(state_hash=[1, 7])), (9, 1, RESTORED | dict(state_hash=[1, 8]))],
    "restores-before-its-log": COMMITTED + [(4, 1, dict(state_hash=[1, 7])), (9, 1, VOTE | dict(state_hash=[1, 8])), (9, 1, RESTORED)],
    "lags-without-hash": COMMITTED + [(4, 1, dict(state_hash=[1, 7])), (5, 1, log(Y)), (5, 2, COMMIT | log(Y)),
                                      (6, 1, dict(commit=2, applied=2, state_hash=[2, 8]))],
    "high-bits-differ": COMMITTED + [(4, 1, dict(state_hash=[1, 1 << 40])), (5, 2, COMMIT | dict(state_hash=[1, 0]))],
    "hashes-64-bits": COMMITTED + [(4, 1, dict(state_hash=[1, 1 << 63]))],
    "hashes-late": COMMITTED + [(4, 1, dict(state_hash=[1, 7])), (5, 2, COMMIT | dict(state_hash=[0, 5]))],
    "hashes-in-own-way": COMMITTED + [(4, 1, dict(state_hash="a")), (5, 2, COMMIT | dict(state_hash="b"))],
    "ignores-change": REMOVING + [(6, 2, log(Y))],
    "follows-change-in-next-line": REMOVING + [(6, 2, log(Y)), (6, 2, uses("12", at=Y))],
}
DECLARED = dict.fromkeys(sys.argv[2:], True)


def send(dest, **body):
    print(json.dumps(dict(src=message["dest"], dest=dest, body=body)), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    now = body.get("key", body.get("ringside", {}).get("now_ms", 0) // 10)
    if body["type"] == "init":
        send("c0", type="init_ok", in_reply_to=body["msg_id"], ringside=dict(clock="virtual") | DECLARED)
        voters = body["ringside"].get("voters", body["node_ids"])
    if body["type"] == "change" and body["op"] == "add" and body["nodes"][0] in voters:
        send(message["src"], type="error", in_reply_to=body["msg_id"], reason="is-member")
    elif body["type"] == "change":
        send(message["src"], type="change_ok", in_reply_to=body["msg_id"])
    if body["type"] == "change" and body["op"] == "transfer":
        send(body["nodes"][0], type="timeout_now")
    if body["type"] == "timeout_now":
        send("ringside", type="state", term=2, role="candidate", voted_for=message["dest"])
    is_scripted = body["type"] == "hello" or "term" in body
    for step, node, report in SCRIPTS[sys.argv[1]]:
        if (step, f"n{node}") == (body["type"] if is_scripted else now, message["dest"]):
            send(**dict(dest="ringside", type="state") | report)
    if body["type"] == "change" and body["op"] == "add" and body["nodes"][0] not in voters:
        send("ringside", type="state", voters=voters + body["nodes"])
    if body["type"] == "read":
        send(message["src"], type="read_ok", in_reply_to=body["msg_id"], value=None)
    if not is_scripted:
        wake_ms = now * 10 + 10
    send("ringside", type="idle", wake_ms=wake_ms)

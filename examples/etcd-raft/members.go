package main

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

const patienceMs = 1000 // for a learner to catch up, or for a new leader to take over

// change is a request for other members or another leader. The library makes single steps, and
// uses a configuration once its entry is applied.
type change struct {
	request
	op           string
	ids          []uint64
	term, commit uint64 // at the time of the request
	deadlineMs   uint64
	hasBegun     bool // the library has accepted a step
	isAnswered   bool
}

func isMember(c confState, id uint64) bool { return has(c.Voters, id) || has(c.Learners, id) }

func (n *node) isLeader() bool { return n.status().RaftState == raft.StateLeader }
func (n *node) isJoint() bool  { return len(n.members.VotersOutgoing) > 0 }

func decodeChange(entry logEntry) confChange {
	if val(entry.Type) == pb.EntryConfChange {
		return unmarshal[pb.ConfChange](entry.Data).AsV2()
	}
	return unmarshal[pb.ConfChangeV2](entry.Data)
}

func changesIn(entries []logEntry) (changes []confChange) {
	for _, entry := range entries {
		if val(entry.Type) != pb.EntryNormal {
			changes = append(changes, decodeChange(entry))
		}
	}
	return changes
}

func (n *node) unappliedChanges() []confChange {
	return append(changesIn(n.disk.entriesAfter(n.applied.index)), changesIn(n.ready.Entries)...)
}

// isLeaving tells whether this node is losing its vote, or has lost it.
func (n *node) isLeaving() bool {
	for _, c := range n.unappliedChanges() {
		for _, step := range c.Changes {
			if nodeOf(step) == n.id && val(step.Type) != pb.ConfChangeAddNode {
				return true
			}
		}
	}
	return !has(n.members.Voters, n.id)
}

// obstacle returns why the applied configuration may not be the final one, or "".
func (n *node) obstacle() string {
	switch status := n.status(); {
	case !n.isLeader():
		return "not-leader"
	case n.applied.term != status.Term:
		return "no-own-commit"
	case status.LeadTransferee != raft.None || len(n.unappliedChanges()) > 0:
		return "busy"
	}
	return ""
}

// refusal returns why an operation does not apply to a node, or "".
func (n *node) refusal(op string, id uint64) string {
	switch isVoter := has(n.members.Voters, id); {
	case (op == "add" || op == "add_learners") && isMember(n.members, id):
		return "is-member"
	case op == "remove" && !isMember(n.members, id):
		return "not-member"
	case op == "promote" && !has(n.members.Learners, id):
		return "not-learner"
	case op == "demote" && !isVoter:
		return "not-voter"
	case op == "transfer" && (!isVoter || id == n.id):
		return "bad-target"
	}
	return ""
}

// plan returns the remaining steps of an operation, and the number of voters after them.
func (n *node) plan(op string, ids []uint64) (steps []confStep, voters int) {
	kind := pb.ConfChangeAddNode
	if op == "remove" {
		kind = pb.ConfChangeRemoveNode
	} else if op == "demote" || op == "add_learners" {
		kind = pb.ConfChangeAddLearnerNode
	}

	for _, id := range ids {
		if kind == pb.ConfChangeAddNode {
			voters++
		}
		isDone := kind == pb.ConfChangeAddNode && has(n.members.Voters, id) ||
			kind == pb.ConfChangeAddLearnerNode && has(n.members.Learners, id) ||
			kind == pb.ConfChangeRemoveNode && !isMember(n.members, id)
		if !isDone {
			steps = append(steps, newStep(kind, id))
		}
	}

	for _, id := range n.members.Voters {
		if !has(ids, id) && op == "voters" {
			steps = append(steps, newStep(pb.ConfChangeRemoveNode, id))
		} else if !has(ids, id) {
			voters++
		}
	}
	return steps, voters
}

// mistakeIn returns why a request makes no sense in the applied configuration, or "". The library
// leaves these checks to its caller.
func (n *node) mistakeIn(op string, ids []uint64) string {
	for _, id := range ids {
		if reason := n.refusal(op, id); reason != "" {
			return reason
		}
	}
	if _, voters := n.plan(op, ids); voters == 0 {
		return "last-voter"
	}
	return ""
}

// beginChange does not look for other changes, because the library must refuse those that overlap.
func (n *node) beginChange(r request, op string, ids []uint64) {
	status := n.status()
	c := &change{request: r, op: op, ids: ids, term: status.Term, commit: status.Commit, deadlineMs: n.nowMs + patienceMs}

	switch reason := n.mistakeIn(op, ids); {
	case !n.isLeader() || reason != "" && n.obstacle() != "":
		n.endChange(c, n.obstacle())
	case reason != "" && n.isJoint() || n.avoidsRequests():
		n.endChange(c, "busy")
	case reason != "":
		n.endChange(c, reason)
	case op == "transfer":
		n.TransferLeader(ids[0])
	}

	if !c.isAnswered {
		n.changes = append(n.changes, c)
	}
}

func (n *node) endChange(c *change, reason string) {
	c.isAnswered = true
	if reason == "" {
		n.reply(c.request, `"type":"change_ok"`)
	} else {
		n.reply(c.request, `"type":"error","reason":"`+reason+`"`)
	}
}

// propose is like ProposeConfChange, but returns false if the library refuses the change. It does that
// without an error, by replacing the entry with an empty one.
func (n *node) propose(next confChange) bool {
	entries := []logEntry{ref(pb.Entry{Type: ref(pb.EntryConfChangeV2), Data: marshal(next)})}
	isAccepted := n.Step(ref(pb.Message{Type: ref(pb.MsgProp), Entries: entries})) == nil && val(entries[0].Type) != pb.EntryNormal
	if !isAccepted {
		n.refusedUntilMs = n.nowMs + n.tickMs
	}
	return isAccepted
}

// mayPropose limits the attempts after a refusal, because each can add an empty entry to the log.
func (n *node) mayPropose() bool {
	return n.nowMs >= n.refusedUntilMs || n.Status().Progress[n.id].Match == n.applied.index
}

// nextEntry adds new nodes as learners, and lets future voters catch up. Then it makes all steps at once.
func (n *node) nextEntry(c *change, steps []confStep) (next confChange, mustWait bool) {
	next = ref(pb.ConfChangeV2{})
	for _, step := range steps {
		id := nodeOf(step)
		if !isMember(n.members, id) {
			next.Changes = []confStep{newStep(pb.ConfChangeAddLearnerNode, id)}
			return next, false
		}
		if val(step.Type) == pb.ConfChangeAddNode && n.Status().Progress[id].Match < c.commit {
			return next, true
		}
	}

	next.Changes = steps
	if len(next.Changes) > 1 && !n.buggifyAlways("auto-leave") {
		next.Transition = ref(pb.ConfChangeTransitionJointExplicit)
	}
	return next, false
}

// advanceMembers plans anew each time, because another request may have changed the members.
func (n *node) advanceMembers(c *change) {
	isSettled := n.obstacle() == "" && !n.isJoint()
	if c.hasBegun && !isSettled {
		return
	}

	steps, voters := n.plan(c.op, c.ids)
	next, mustWait := n.nextEntry(c, steps)
	isLate := n.nowMs > c.deadlineMs
	switch mistake := n.mistakeIn(c.op, c.ids); {
	case mistake != "" && !c.hasBegun:
		n.endChange(c, mistake)
	case voters == 0:
		n.endChange(c, "last-voter")
	case mustWait && isLate:
		n.endChange(c, "learner-slow")
	case mustWait:
	case len(next.Changes) == 0 && isSettled:
		n.endChange(c, "")
	case len(next.Changes) == 0:
		n.endChange(c, "busy")
	case n.avoidsRequests() || !n.mayPropose():
	case n.propose(next):
		c.hasBegun = true
	case isSettled: // only the limit on uncommitted entries is in the way, so try again later
	case n.applied.term != c.term:
		n.endChange(c, "no-own-commit")
	default:
		n.endChange(c, "busy")
	}
}

func (n *node) advanceRequest(c *change) {
	switch status := n.status(); {
	case c.op == "transfer" && status.Lead == c.ids[0]:
		n.endChange(c, "")
	case c.op == "transfer" && n.nowMs > c.deadlineMs:
		n.endChange(c, "transfer-failed")
	case c.op == "transfer":
	case !n.isLeader() || status.Term != c.term:
		n.endChange(c, "leadership-lost")
	default:
		n.advanceMembers(c)
	}
}

// advanceChanges also finishes the changes of earlier leaders. It runs just before Ready, so that
// unappliedChanges sees what it proposes.
func (n *node) advanceChanges() {
	var open []*change
	for _, c := range n.changes {
		if n.advanceRequest(c); !c.isAnswered {
			open = append(open, c)
		}
	}
	n.changes = open

	if n.isJoint() && !val(n.members.AutoLeave) && n.obstacle() == "" && n.mayPropose() {
		n.propose(ref(pb.ConfChangeV2{}))
	}
	n.handOverIfRemoved()
}

func (n *node) applyChange(entry logEntry) {
	before := len(n.members.Voters) + len(n.members.Learners) + len(n.members.LearnersNext)
	n.members = ref(*n.ApplyConfChange(decodeChange(entry)))
	n.membersAt = n.applied

	// A node ignores a snapshot in which it is not a member.
	hasGrown := len(n.members.Voters)+len(n.members.Learners) > before
	if hasGrown && n.snapshotIndex > 0 {
		n.takeSnapshot()
	}
}

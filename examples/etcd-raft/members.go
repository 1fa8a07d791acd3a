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
	steps        []pb.ConfChangeSingle // those that are not proposed yet
	successor    uint64
	term, commit uint64 // at the time of the request
	deadlineMs   uint64
}

func isMember(c pb.ConfState, id uint64) bool { return has(c.Voters, id) || has(c.Learners, id) }

func (n *node) isLeader() bool { return n.BasicStatus().RaftState == raft.StateLeader }
func (n *node) isJoint() bool  { return len(n.members.VotersOutgoing) > 0 }

func decodeChange(entry pb.Entry) (c pb.ConfChangeV2) {
	if entry.Type == pb.EntryConfChange {
		var old pb.ConfChange
		check(old.Unmarshal(entry.Data))
		return old.AsV2()
	}
	check(c.Unmarshal(entry.Data))
	return c
}

func changesIn(entries []pb.Entry) (changes []pb.ConfChangeV2) {
	for _, entry := range entries {
		if entry.Type != pb.EntryNormal {
			changes = append(changes, decodeChange(entry))
		}
	}
	return changes
}

func (n *node) unappliedChanges() []pb.ConfChangeV2 {
	return append(changesIn(n.disk.entriesAfter(n.applied.index)), changesIn(n.ready.Entries)...)
}

// isLeaving tells whether this node is losing its vote. Such a leader must accept no writes: with
// the longest log, it could block all candidates and yet be unable to campaign.
func (n *node) isLeaving() bool {
	for _, c := range n.unappliedChanges() {
		for _, step := range c.Changes {
			if step.NodeID == n.id && step.Type != pb.ConfChangeAddNode {
				return true
			}
		}
	}
	return !has(n.members.Voters, n.id)
}

// obstacle returns why the library would drop a change, or "".
func (n *node) obstacle() string {
	switch status := n.BasicStatus(); {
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

// plan returns the steps of an operation, and the number of voters after them.
func (n *node) plan(op string, ids []uint64) (steps []pb.ConfChangeSingle, voters int) {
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
		if kind != pb.ConfChangeAddNode || !has(n.members.Voters, id) {
			steps = append(steps, pb.ConfChangeSingle{Type: kind, NodeID: id})
		}
	}

	for _, id := range n.members.Voters {
		if !has(ids, id) && op == "voters" {
			steps = append(steps, pb.ConfChangeSingle{Type: pb.ConfChangeRemoveNode, NodeID: id})
		} else if !has(ids, id) {
			voters++
		}
	}
	return steps, voters
}

// beginChange returns why a request is refused, or "".
func (n *node) beginChange(r request, op string, ids []uint64) string {
	if reason := n.obstacle(); reason != "" {
		return reason
	}
	if n.change != nil || n.isJoint() || n.isLeaving() {
		return "busy"
	}
	for _, id := range ids {
		if reason := n.refusal(op, id); reason != "" {
			return reason
		}
	}

	steps, voters := n.plan(op, ids)
	if voters == 0 {
		return "last-voter"
	}

	status := n.BasicStatus()
	n.change = &change{r, steps, raft.None, status.Term, status.Commit, n.nowMs + patienceMs}
	if op == "transfer" {
		n.change.successor = ids[0]
		n.TransferLeader(ids[0])
	}
	return ""
}

func (n *node) answerChange(r request, reason string) {
	if reason == "" {
		n.reply(r, `"type":"change_ok"`)
	} else {
		n.reply(r, `"type":"error","reason":"`+reason+`"`)
	}
}

func (n *node) endChange(reason string) {
	n.answerChange(n.change.request, reason)
	n.change = nil
}

// proposeSteps adds new nodes as learners, and lets future voters catch up. Then it proposes all
// steps at once.
func (n *node) proposeSteps() {
	status := n.Status()
	var next pb.ConfChangeV2
	for _, step := range n.change.steps {
		id := step.NodeID
		if !isMember(n.members, id) {
			next.Changes = []pb.ConfChangeSingle{{Type: pb.ConfChangeAddLearnerNode, NodeID: id}}
			check(n.ProposeConfChange(next))
			return
		}
		if step.Type == pb.ConfChangeAddNode && status.Progress[id].Match < n.change.commit {
			if n.nowMs > n.change.deadlineMs {
				n.endChange("learner-slow")
			}
			return
		}
		if step.Type != pb.ConfChangeAddLearnerNode || !has(n.members.Learners, id) {
			next.Changes = append(next.Changes, step)
		}
	}

	n.change.steps = nil
	if len(next.Changes) > 1 && !exposes.autoLeave {
		next.Transition = pb.ConfChangeTransitionJointExplicit
	}
	if len(next.Changes) > 0 {
		check(n.ProposeConfChange(next))
	}
}

func (n *node) advanceRequest() {
	switch status, c := n.BasicStatus(), n.change; {
	case c.successor != raft.None:
		if status.Lead == c.successor {
			n.endChange("")
		} else if n.nowMs > c.deadlineMs {
			n.endChange("transfer-failed")
		}
	case !n.isLeader() || status.Term != c.term:
		n.endChange("leadership-lost")
	case n.obstacle() != "" || n.isJoint(): // wait for the previous entry
	case len(c.steps) > 0:
		n.proposeSteps()
	default:
		n.endChange("")
	}
}

// advanceChanges also finishes the changes of earlier leaders. It runs just before Ready, so that
// unappliedChanges sees what it proposes.
func (n *node) advanceChanges() {
	if n.change != nil {
		n.advanceRequest()
	}

	isSettled := !n.isJoint() && has(n.members.Voters, n.id)
	if isSettled || n.members.AutoLeave || n.obstacle() != "" {
		return
	}

	if n.isJoint() {
		check(n.ProposeConfChange(pb.ConfChangeV2{}))
	} else { // the library does not step down on its own
		n.TransferLeader(draw(n.members.Voters...))
	}
}

func (n *node) applyChange(entry pb.Entry) {
	before := len(n.members.Voters) + len(n.members.Learners) + len(n.members.LearnersNext)
	n.members = *n.ApplyConfChange(decodeChange(entry))
	n.membersAt = n.applied

	// A node ignores a snapshot in which it is not a member.
	hasGrown := len(n.members.Voters)+len(n.members.Learners) > before
	if hasGrown && n.snapshotIndex > 0 {
		n.takeSnapshot()
	}
}

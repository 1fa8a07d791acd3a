package main

// The adapter works around the bugs of version 3.4.23 that README.md lists. Each workaround has a buggify
// point, which drops it.

import (
	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/tracker"
)

// mayRead keeps followers from forwarding reads, because the network could duplicate them. Without a
// leader, the library would drop a read silently.
func (n *node) mayRead() bool {
	return n.isLeader() || n.status().Lead != raft.None && n.buggifyAlways("repeated-read")
}

// readContext gives each read a serial number, because the library confuses reads with the same context.
func (n *node) readContext(r request) []byte {
	if !n.buggifyAlways("repeated-read") {
		n.readCount++
		r.serial = number(n.readCount)
	}
	return r.encode()
}

// avoidsRequests tells whether this node is a leader that is losing its vote. After further entries, it
// could block all candidates with the longest log, and yet be unable to campaign.
func (n *node) avoidsRequests() bool {
	return n.isLeader() && n.isLeaving() && !n.buggifyAlways("leaving-leader")
}

// handOverIfRemoved does what the library omits when a leader has lost its vote.
func (n *node) handOverIfRemoved() {
	hasVote := n.isJoint() || has(n.members.Voters, n.id)
	if !hasVote && n.obstacle() == "" && !n.buggifyAlways("removed-leader") {
		n.TransferLeader(draw(n.members.Voters...))
	}
}

// isLateRejection makes the check that the library omits while it probes a follower.
func (n *node) isLateRejection(m raftMessage) (isLate bool) {
	if val(m.Reject) {
		n.WithProgress(func(id uint64, _ raft.ProgressType, p tracker.Progress) {
			isLate = isLate || id == val(m.From) && val(m.Term) == n.status().Term && (val(m.Index) <= p.Match || val(m.RejectHint) < p.Match)
		})
	}
	return isLate
}

// mayCampaign makes the checks that the library omits before an election.
func (n *node) mayCampaign() bool {
	switch commit := n.status().Commit; {
	case n.applied.index == commit:
		return true
	case n.applied.index < n.receivedSnapshot:
		return n.buggifyAlways("pending-snapshot")
	default:
		return n.buggifyAlways("unapplied-change")
	}
}

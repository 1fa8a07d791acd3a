package main

import (
	"fmt"
	"strings"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"go.etcd.io/etcd/raft/tracker"
)

// exposes tells which bugs of version 3.4.23 the adapter does not avoid. The findings in
// docs/bugs.md explain them.
var exposes struct {
	autoLeave, jointSnapshot, unappliedChange, repeatedRead, pendingSnapshot, lateRejection bool
	removedLeader, leavingLeader                                                            bool
}

const bugNames = "auto-leave, joint-snapshot, unapplied-change, repeated-read, pending-snapshot, late-rejection, " +
	"removed-leader, leaving-leader or all"

// expose handles the option -expose.
func expose(names string) error {
	bugs := map[string]*bool{
		"auto-leave":       &exposes.autoLeave,
		"joint-snapshot":   &exposes.jointSnapshot,
		"unapplied-change": &exposes.unappliedChange,
		"repeated-read":    &exposes.repeatedRead,
		"pending-snapshot": &exposes.pendingSnapshot,
		"late-rejection":   &exposes.lateRejection,
		"removed-leader":   &exposes.removedLeader,
		"leaving-leader":   &exposes.leavingLeader,
	}

	for _, name := range strings.Split(names, ",") {
		if name != "all" && bugs[name] == nil {
			return fmt.Errorf("unknown bug %q (expected %s)", name, bugNames)
		}
		for bug, isExposed := range bugs {
			*isExposed = *isExposed || name == bug || name == "all"
		}
	}
	return nil
}

// mayRead keeps followers from forwarding reads, because the network could duplicate them. Without a
// leader, the library would drop a read silently.
func (n *node) mayRead() bool {
	return n.isLeader() || exposes.repeatedRead && n.BasicStatus().Lead != raft.None
}

// readContext gives each read a serial number, because the library confuses reads with the same context.
func (n *node) readContext(r request) []byte {
	if !exposes.repeatedRead {
		n.readCount++
		r.serial = number(n.readCount)
	}
	return r.encode()
}

// avoidsRequests tells whether this node is a leader that is losing its vote. After further entries, it
// could block all candidates with the longest log, and yet be unable to campaign.
func (n *node) avoidsRequests() bool { return !exposes.leavingLeader && n.isLeader() && n.isLeaving() }

// handOverIfRemoved does what the library omits when a leader has lost its vote.
func (n *node) handOverIfRemoved() {
	hasVote := n.isJoint() || has(n.members.Voters, n.id)
	if !hasVote && !exposes.removedLeader && n.obstacle() == "" {
		n.TransferLeader(draw(n.members.Voters...))
	}
}

// isLateRejection makes the check that the library omits while it probes a follower.
func (n *node) isLateRejection(m pb.Message) (isLate bool) {
	if m.Reject && !exposes.lateRejection {
		n.WithProgress(func(id uint64, _ raft.ProgressType, p tracker.Progress) {
			isLate = isLate || id == m.From && m.Term == n.BasicStatus().Term && (m.Index <= p.Match || m.RejectHint < p.Match)
		})
	}
	return isLate
}

// mayCampaign makes the checks that the library omits before an election.
func (n *node) mayCampaign() bool {
	switch commit := n.BasicStatus().Commit; {
	case n.applied.index == commit:
		return true
	case n.applied.index < n.receivedSnapshot:
		return exposes.pendingSnapshot
	default:
		return exposes.unappliedChange
	}
}

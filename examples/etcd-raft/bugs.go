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
var exposes struct{ autoLeave, jointSnapshot, unappliedChange, repeatedRead, pendingSnapshot, lateRejection bool }

const bugNames = "auto-leave, joint-snapshot, unapplied-change, repeated-read, pending-snapshot, late-rejection or all"

// expose handles the option -expose.
func expose(names string) error {
	bugs := map[string]*bool{
		"auto-leave":       &exposes.autoLeave,
		"joint-snapshot":   &exposes.jointSnapshot,
		"unapplied-change": &exposes.unappliedChange,
		"repeated-read":    &exposes.repeatedRead,
		"pending-snapshot": &exposes.pendingSnapshot,
		"late-rejection":   &exposes.lateRejection,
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

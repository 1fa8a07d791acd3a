package main

// This file sends the library's messages, and tells it only what a transport would know of their fate.

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

// A snapshot counts as failed after this time, even if a plan has stopped the library's timers.
const snapshotTimeoutMs = 1000

// A sentSnapshot waits for its receiver's confirmation, which repeats its deadline.
type sentSnapshot struct{ to, deadlineMs uint64 }

func (n *node) transmit(m raftMessage) {
	to, isSnapshot := val(m.To), val(m.Type) == pb.MsgSnap
	if isSnapshot {
		n.forgetSnapshots(func(sent sentSnapshot) bool { return sent.to == to })
	}

	if n.buggify("failed-send") {
		n.ReportUnreachable(to)
		if isSnapshot {
			n.ReportSnapshot(to, raft.SnapshotFailure)
		}
		return
	}

	members := kindMembers(m)
	if isSnapshot {
		deadlineMs := n.nowMs + snapshotTimeoutMs
		n.sentSnapshots = append(n.sentSnapshots, sentSnapshot{to, deadlineMs})
		members += `,"deadline":` + number(deadlineMs)
	}
	n.send(nameOf(to), `"type":"`, val(m.Type).String(), `","term":`, number(val(m.Term)), members,
		`,"data":"`, toText(marshal(m)), `"`)
}

// confirmSnapshot stands for the HTTP response that etcd's own transport sends before the snapshot is installed.
func (n *node) confirmSnapshot(line message) {
	n.send(line.word("src"), `"type":"snapshot_received","ringside_kind":"InstallSnapshot-reply",`,
		`"ringside_summary":"received","deadline":`, line.scalar("deadline"))
}

func (n *node) finishSnapshot(confirmation message) {
	confirmed := sentSnapshot{idOf(confirmation.word("src")), confirmation.number("deadline")}
	if len(n.forgetSnapshots(func(sent sentSnapshot) bool { return sent == confirmed })) > 0 {
		n.ReportSnapshot(confirmed.to, raft.SnapshotFinish)
	}
}

func (n *node) failOverdueSnapshots() {
	for _, sent := range n.forgetSnapshots(func(sent sentSnapshot) bool { return sent.deadlineMs <= n.nowMs }) {
		n.ReportSnapshot(sent.to, raft.SnapshotFailure)
	}
}

// forgetSnapshots removes the chosen ones, and returns them.
func (n *node) forgetSnapshots(isChosen func(sentSnapshot) bool) (chosen []sentSnapshot) {
	others := n.sentSnapshots[:0]
	for _, sent := range n.sentSnapshots {
		if isChosen(sent) {
			chosen = append(chosen, sent)
		} else {
			others = append(others, sent)
		}
	}
	n.sentSnapshots = others
	return chosen
}

// earliestDeadline returns the deadline of the oldest snapshot, unless otherMs is earlier.
func (n *node) earliestDeadline(otherMs uint64) uint64 {
	if len(n.sentSnapshots) > 0 && n.sentSnapshots[0].deadlineMs < otherMs {
		return n.sentSnapshots[0].deadlineMs
	}
	return otherMs
}

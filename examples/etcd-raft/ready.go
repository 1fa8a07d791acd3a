package main

import (
	"encoding/json"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

// work runs the loop from the library's documentation: save, send, apply and advance. While a slow
// step holds up one Ready, the library still gets messages and ticks, as it does in raft.Node.
func (n *node) work() {
	for !n.isBusy {
		n.advanceChanges()
		if !n.HasReady() && n.membersAt == n.reported.membersAt {
			return
		}

		n.ready, n.readyView, n.isBusy = n.Ready(), n.view(), true
		if snapshot := n.ready.Snapshot; !raft.IsEmptySnap(snapshot) {
			n.readyView.members, n.readyView.membersAt = snapshot.Metadata.ConfState, endOf(snapshot)
			n.begin("snapshot", n.saveAndSend)
		} else if n.ready.MustSync {
			n.begin("write", n.saveAndSend)
		} else {
			n.saveAndSend()
		}
	}
}

func (n *node) saveAndSend() {
	ready, hasSnapshot := &n.ready, !raft.IsEmptySnap(n.ready.Snapshot)
	view := &n.readyView
	state := ref(pb.HardState{Term: ref(view.Term), Vote: ref(view.Vote), Commit: ref(view.Commit)})
	change := record{state: state, received: ready.Snapshot, entries: ready.Entries}
	n.disk.save(change, ready.MustSync || hasSnapshot)

	n.endReport()
	n.reportView(n.readyView)
	if hasSnapshot || len(ready.Entries) > 0 {
		n.reportLog(ready.Snapshot, ready.Entries)
	}

	for _, m := range ready.Messages {
		n.transmit(m)
	}

	if hasSnapshot || len(ready.CommittedEntries) > 0 {
		n.begin("apply", n.applyAndAdvance)
	} else {
		n.advance()
	}
}

func (n *node) applyAndAdvance() {
	n.restore(n.ready.Snapshot)
	for _, entry := range n.ready.CommittedEntries {
		n.apply(entry)
	}
	n.reportApplied()
	n.advance()

	if n.applied.index >= n.snapshotIndex+n.snapshotEntries {
		n.takeSnapshot()
	}
}

func (n *node) advance() {
	n.reads = append(n.reads, n.ready.ReadStates...)
	for ; len(n.reads) > 0 && n.reads[0].Index <= n.applied.index; n.reads = n.reads[1:] {
		r := decodeRequest(n.reads[0].RequestCtx)
		n.reply(r, n.store.execute(r))
	}

	// Since version 3.6, a node gets its own pre-vote here, so this call can start an election.
	before := n.status()
	n.Advance(n.ready)
	n.notePreVotes(before)
	n.ready, n.isBusy = raft.Ready{}, false
}

func (n *node) apply(entry logEntry) {
	n.applied = position{val(entry.Index), val(entry.Term)}

	if val(entry.Type) != pb.EntryNormal {
		n.applyChange(entry)
	} else if len(entry.Data) > 0 {
		r := decodeRequest(entry.Data)
		if answer := n.store.executeOnce(r); answer != "" && n.isLeader() {
			n.reply(r, answer)
		}
	}
}

func (n *node) restore(snapshot raftSnapshot) {
	if raft.IsEmptySnap(snapshot) {
		return
	}

	n.applied, n.snapshotIndex = endOf(snapshot), val(snapshot.Metadata.Index)
	n.members, n.membersAt = snapshot.Metadata.ConfState, n.applied
	n.store = store{}
	check(json.Unmarshal(snapshot.Data, &n.store))
	n.store.rehash()
}

// takeSnapshot copies the state machine now, and compacts the log when the copy is stored.
func (n *node) takeSnapshot() {
	wouldBeRefused := n.isJoint() && !n.buggifyAlways("joint-snapshot") // by an outgoing voter
	if wouldBeRefused || n.applied.index == n.snapshotIndex {
		return
	}

	n.snapshotIndex = n.applied.index
	snapshot := ref(pb.Snapshot{Data: must(json.Marshal(n.store)), Metadata: ref(pb.SnapshotMetadata{
		ConfState: n.members, Index: ref(n.applied.index), Term: ref(n.applied.term)})})

	n.begin("snapshot", func() {
		if val(snapshot.Metadata.Index) < must(n.disk.FirstIndex()) { // a leader has sent a newer one
			return
		}
		n.disk.save(record{state: n.disk.state(), taken: snapshot}, true)
		n.endReport()
		n.reportSnapshot(snapshot)
	})
}

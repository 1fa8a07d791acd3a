package main

// This file lets a plan steer the node: with settings, with requests for timers, and by the kinds of its messages.

import (
	"math"
	"unsafe"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

const entryBytes = 64 // about

// settings are those of a plan's `cluster` line (docs/node-protocol.md).
type settings struct {
	PreVote       bool   `json:"pre_vote"`
	CheckQuorum   bool   `json:"check_quorum"`
	Reads         string `json:"reads"`
	Noop          bool   `json:"noop"`
	ElectionMinMs uint64 `json:"election_min_ms"`
	ElectionMaxMs uint64 `json:"election_max_ms"`
	HeartbeatMs   uint64 `json:"heartbeat_ms"`
	LogLimit      uint64 `json:"log_limit,omitempty"`
}

// adopt applies a plan's settings, and declares those that the library really uses.
func (n *node) adopt(s settings, config *raft.Config, declarations map[string]any) {
	for n.tickMs = 10; s.ElectionMinMs%n.tickMs != 0 || s.HeartbeatMs%n.tickMs != 0; {
		n.tickMs--
	}
	n.heartbeatTicks, n.electionTicks = int64(s.HeartbeatMs/n.tickMs), int64(s.ElectionMinMs/n.tickMs)
	if n.electionTicks <= n.heartbeatTicks { // the library refuses that
		n.electionTicks = n.heartbeatTicks + 1
	}
	s.ElectionMinMs = uint64(n.electionTicks) * n.tickMs
	s.ElectionMaxMs = 2 * s.ElectionMinMs

	s.Noop = true
	if s.Reads == "lease" || *useLease {
		s.Reads, s.CheckQuorum, config.ReadOnlyOption = "lease", true, raft.ReadOnlyLeaseBased
	} else {
		s.Reads = "index"
	}
	config.PreVote, config.CheckQuorum = s.PreVote, s.CheckQuorum

	// A written plan counts entries and snapshots, so the seed chooses no sizes for it.
	config.MaxSizePerMsg, config.MaxCommittedSizePerReady, config.MaxInflightMsgs = 64<<10, 64<<10, 256
	config.MaxUncommittedEntriesSize, n.snapshotEntries = math.MaxUint64, math.MaxUint32
	if s.LogLimit != 0 {
		n.snapshotEntries = 1 + s.LogLimit/entryBytes
	}

	declarations["settings"], declarations["campaign"], declarations["send_heartbeats"] = s, true, true
}

// campaign lets the election timer expire. Unlike Campaign, this keeps the checks that precede an election.
func (n *node) campaign() {
	if n.isLeader() || !n.mayCampaign() {
		return
	}

	before := n.status()
	*(*int)(unsafe.Pointer(n.timers.sinceReset.UnsafeAddr())) = int(n.timers.electionTimeout.Int())
	n.Tick()
	n.preVotes = nil
	n.notePreVotes(before)
}

func (n *node) sendHeartbeats() {
	if n.isLeader() {
		*(*int)(unsafe.Pointer(n.timers.sinceHeartbeat.UnsafeAddr())) = int(n.heartbeatTicks)
		n.Tick()
	}
}

// kinds has the names of messages in plans: if the message agrees, and if it rejects. MsgProp has none.
var kinds = map[pb.MessageType][2]string{
	pb.MsgApp:           {"AppendEntries"},
	pb.MsgAppResp:       {"AppendEntries-granted", "AppendEntries-refused"},
	pb.MsgHeartbeat:     {"AppendEntries"},
	pb.MsgHeartbeatResp: {"AppendEntries-granted"},
	pb.MsgVote:          {"RequestVote"},
	pb.MsgVoteResp:      {"RequestVote-granted", "RequestVote-refused"},
	pb.MsgPreVote:       {"PreVote"},
	pb.MsgPreVoteResp:   {"PreVote-granted", "PreVote-refused"},
	pb.MsgSnap:          {"InstallSnapshot"},
	pb.MsgTimeoutNow:    {"TimeoutNow"},
	pb.MsgReadIndex:     {"ReadIndex"},
	pb.MsgReadIndexResp: {"ReadIndex-granted"},
}

// kindMembers returns the members that state a message's kind and its summary, each after a comma, or "".
func kindMembers(m raftMessage) string {
	kind := kinds[val(m.Type)][0]
	if val(m.Reject) {
		kind = kinds[val(m.Type)][1]
	}
	if kind == "" {
		return ""
	}
	return `,"ringside_kind":"` + kind + `","ringside_summary":"` + summaryOf(m) + `"`
}

// summaryOf returns "" if the message's type says enough.
func summaryOf(m raftMessage) string {
	index, count := val(m.Index), uint64(len(m.Entries))
	switch kind := val(m.Type); {
	case kind == pb.MsgApp && count == 0:
		return "after " + number(index) + ", commit " + number(val(m.Commit))
	case kind == pb.MsgApp:
		return number(index+1) + ".." + number(index+count) + ", commit " + number(val(m.Commit))
	case kind == pb.MsgAppResp && val(m.Reject):
		return "at " + number(index) + ", hint " + number(val(m.RejectHint))
	case kind == pb.MsgAppResp:
		return "up to " + number(index)
	case kind == pb.MsgHeartbeat || kind == pb.MsgHeartbeatResp:
		return "heartbeat"
	case kind == pb.MsgSnap:
		return "up to " + number(val(m.Snapshot.Metadata.Index))
	}
	return ""
}

package main

// This file lets a plan steer the node: with settings, with requests for timers, and by the kinds of its messages.

import (
	"bytes"
	"math"
	"reflect"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/hashicorp/raft"
	"ringside"
)

const (
	entryBytes    = 64    // about
	stoppedMs     = 60000 // a plan stops a timer by making it at least this long
	electionMinMs = 10    // the library refuses shorter timers
)

func adopt(s *ringside.Settings) ringside.Body {
	if s.ElectionMinMs < electionMinMs {
		s.ElectionMinMs = electionMinMs
	}
	s.ElectionMaxMs, s.HeartbeatMs = 2*s.ElectionMinMs, s.ElectionMinMs/10

	// A leader without a majority always steps down, unless its timer is stopped.
	s.CheckQuorum = s.CheckQuorum || s.ElectionMinMs < stoppedMs
	s.PreVote, s.Reads, s.Noop = false, "log", true
	return ringside.Body{"campaign": true, "send_heartbeats": true}
}

// configureForPlan lets the seed choose no sizes, because a written plan counts entries and snapshots.
func configureForPlan(config *raft.Config, s *ringside.Settings) {
	election := time.Duration(s.ElectionMinMs) * time.Millisecond
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = election, election, election
	config.CommitTimeout = election / 10

	config.SnapshotThreshold, config.TrailingLogs, config.MaxAppendEntries = math.MaxUint32, 0, 64
	if s.LogLimit != 0 {
		config.SnapshotThreshold = uint64(1 + s.LogLimit/entryBytes)
	}
}

// A transport decides which vote requests say that a leader has handed over. Only those are granted by a node
// that has a leader.
type transport struct {
	*raft.NetworkTransport
	checksQuorum bool
	campaignTerm uint64 // of the last election that `timeout` has started; atomic
}

func (t *transport) isCampaign(term uint64) bool { return term == atomic.LoadUint64(&t.campaignTerm) }

func (t *transport) RequestVote(to id, at raft.ServerAddress, request *raft.RequestVoteRequest,
	reply *raft.RequestVoteResponse) error {
	sent := *request
	sent.LeadershipTransfer = !t.checksQuorum || request.LeadershipTransfer && !t.isCampaign(request.Term)
	return t.NetworkTransport.RequestVote(to, at, &sent, reply)
}

// campaign starts an election with TimeoutNow, because the library's timer is a local variable. So it repeats the
// timer's check of the vote, and plans cannot test that check.
func (a *adapter) campaign() {
	servers := ringside.Peek[[]raft.Server](a.raft, "configurations.latest.Servers")
	if isVoter, _ := find(raft.Configuration{Servers: servers}, a.node.Name); !isVoter {
		return
	}

	// A candidate would ignore TimeoutNow. Any call wakes the library, so that it notices the new role.
	role := (*uint32)(unsafe.Pointer(reflect.ValueOf(a.raft).Elem().FieldByName("state").UnsafeAddr()))
	if atomic.CompareAndSwapUint32(role, uint32(raft.Candidate), uint32(raft.Follower)) {
		_ = a.raft.VerifyLeader().Error()
	}

	atomic.StoreUint64(&a.transport.campaignTerm, a.peek("currentTerm")+1)
	request := &raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}}
	requests := ringside.Peek[chan raft.RPC](a.transport.NetworkTransport, "consumeCh")
	requests <- raft.RPC{Command: request, RespChan: make(chan raft.RPCResponse, 1)}
}

// sendHeartbeats wakes both goroutines of each follower. Only the second one sends entries and the commit index.
func (a *adapter) sendHeartbeats() {
	followers := reflect.ValueOf(ringside.Peek[any](a.raft, "leaderState.replState"))
	for _, name := range a.node.Nodes {
		follower := followers.MapIndex(reflect.ValueOf(id(name)))
		if !follower.IsValid() {
			continue
		}

		for _, channel := range []string{"notifyCh", "triggerCh"} {
			select {
			case ringside.Peek[chan struct{}](follower.Interface(), channel) <- struct{}{}:
			default:
			}
		}
	}
}

// requestKinds is in the order of the byte that precedes each request.
var requestKinds = []string{"AppendEntries", "RequestVote", "InstallSnapshot", "TimeoutNow"}

// kindOf finds a reply's result in its MessagePack, in which 0xc2 is false and 0xc3 is true.
func kindOf(data []byte, request string) string {
	has := func(text string) bool { return bytes.Contains(data, []byte(text)) }
	switch {
	case request == "" && int(data[0]) < len(requestKinds):
		return requestKinds[data[0]]
	case request == "": // the rest of a snapshot
		return ""
	case has("Success\xc2") || has("Granted\xc2"):
		return request + "-refused"
	case has("Success\xc3") || has("Granted\xc3"):
		return request + "-granted"
	}
	return request + "-reply"
}

package main

// This file lets a plan steer the node: with settings, with requests for timers, and by the kinds of its messages.

import (
	"bytes"
	"fmt"
	"math"
	"reflect"
	"sync"
	"sync/atomic"
	"time"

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
	// And a node that has a leader always refuses a pre-vote.
	s.PreVote = s.PreVote && usesPreVote(raft.DefaultConfig())
	s.CheckQuorum = s.CheckQuorum || s.PreVote || s.ElectionMinMs < stoppedMs
	s.Reads, s.Noop = "log", true
	return ringside.Body{"campaign": true, "send_heartbeats": true}
}

// configureForPlan lets the seed choose no sizes, because a written plan counts entries and snapshots.
func configureForPlan(config *raft.Config, s *ringside.Settings) {
	election := time.Duration(s.ElectionMinMs) * time.Millisecond
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = election, election, election
	config.CommitTimeout = election / 10
	if usesPreVote(config) {
		preVoteSwitch(config).SetBool(!s.PreVote)
	}

	config.SnapshotThreshold, config.TrailingLogs, config.MaxAppendEntries = math.MaxUint32, 0, 64
	if s.LogLimit != 0 {
		config.SnapshotThreshold = uint64(1 + s.LogLimit/entryBytes)
	}
}

// preVoteSwitch returns Config.PreVoteDisabled, which is invalid before version 1.7.
func preVoteSwitch(config *raft.Config) reflect.Value {
	return reflect.ValueOf(config).Elem().FieldByName("PreVoteDisabled")
}

func usesPreVote(config *raft.Config) bool {
	return preVoteSwitch(config).IsValid() && !preVoteSwitch(config).Bool()
}

// Without check-quorum, a transport says in each vote request that a leader has handed over. Only such a request is
// granted by a node that has a leader.
type transport struct {
	*raft.NetworkTransport
	checksQuorum bool
}

func (t *transport) RequestVote(to id, at raft.ServerAddress, request *raft.RequestVoteRequest,
	reply *raft.RequestVoteResponse) error {
	sent := *request
	sent.LeadershipTransfer = request.LeadershipTransfer || !t.checksQuorum
	return t.NetworkTransport.RequestVote(to, at, &sent, reply)
}

// campaign does what the library does at a timeout, because its timer is a local variable. So it repeats the timer's
// check of the vote, and plans cannot test that check.
func (a *adapter) campaign() {
	servers := ringside.Peek[[]raft.Server](a.raft, "configurations.latest.Servers")
	if isVoter, _ := find(raft.Configuration{Servers: servers}, a.node.Name); !isVoter {
		return
	}

	a.changeRole(raft.Candidate, raft.Follower)

	lock := ringside.Field(a.raft, "leaderLock").(sync.Locker)
	lock.Lock()
	*ringside.Field(a.raft, leaderField).(*raft.ServerAddress) = ""
	lock.Unlock()

	a.changeRole(raft.Follower, raft.Candidate)
}

// changeRole makes a call that wakes the library, so that it notices the new role.
func (a *adapter) changeRole(from, to raft.RaftState) {
	role := (*uint32)(ringside.Field(a.raft, "state").(*raft.RaftState))
	if atomic.CompareAndSwapUint32(role, uint32(from), uint32(to)) {
		_ = a.raft.VerifyLeader().Error()
	}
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
var requestKinds = []string{"AppendEntries", "RequestVote", "InstallSnapshot", "TimeoutNow", "PreVote"}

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

// numberAfter returns the number that follows a key in MessagePack, or the length of a list.
func numberAfter(data []byte, key string) (number uint64) {
	_, value, _ := bytes.Cut(data, []byte(key))
	if len(value) == 0 {
		return 0
	}

	switch first := value[0]; {
	case first < 0x80:
		return uint64(first)
	case first>>4 == 0x9:
		return uint64(first & 0xf)
	}

	size := map[byte]int{0xcc: 1, 0xcd: 2, 0xce: 4, 0xcf: 8, 0xdc: 2, 0xdd: 4}[value[0]]
	for i := 1; i <= size && i < len(value); i++ {
		number = number<<8 | uint64(value[i])
	}
	return number
}

func summaryOf(data []byte, kind string) string {
	switch kind {
	case "TimeoutNow", "TimeoutNow-reply": // they have no term
		return ""
	case "AppendEntries-granted", "AppendEntries-refused":
		return fmt.Sprint("last ", numberAfter(data, "LastLog"))
	case "InstallSnapshot":
		return fmt.Sprint("up to ", numberAfter(data, "LastLogIndex"))
	case "AppendEntries":
		return summaryOfAppend(data)
	}
	return fmt.Sprint("term ", numberAfter(data, "\xa4Term"))
}

func summaryOfAppend(data []byte) string {
	if !bytes.Contains(data, []byte("PrevLogEntry")) { // it follows the entries, in a later write
		return ""
	}

	previous, count := numberAfter(data, "PrevLogEntry"), numberAfter(data, "Entries")
	commit := numberAfter(data, "LeaderCommitIndex")
	switch {
	case count > 0:
		return fmt.Sprintf("%d..%d, commit %d", previous+1, previous+count, commit)
	case previous == 0 && commit == 0:
		return "heartbeat"
	}
	return fmt.Sprintf("after %d, commit %d", previous, commit)
}

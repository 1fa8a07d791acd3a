// A key-value store on etcd's raft library, for `ringside sim`. It uses snapshots, PreVote,
// CheckQuorum, ReadIndex, membership changes and transfers. See docs/testing-a-library.md.
//
// This file passes input to the library, and ready.go does the work that the library asks for.
package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"io"
	"log"
	"math"
	"runtime"
	"syscall"
	"time"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

// A plan's settings replace these.
const (
	usualTickMs         = 50
	usualHeartbeatTicks = 2
	usualElectionTicks  = 8 // a timeout takes up to twice as many
)

var useLease = flag.Bool("lease", false, "read with ReadOnlyLeaseBased instead of ReadOnlySafe")

func usualDeclarations() map[string]any {
	return map[string]any{
		"clock": "virtual", "reset": true, "syncs": true, "retries": true, "buggify": true, "states_kinds": true,
		"pre_vote": true, "check_quorum": true, "election_timeout_ms": 2 * usualElectionTicks * usualTickMs,
		"single_changes": true, "learner_changes": true, "joint_changes": true, "transfers": true,
		"snapshots": true, "defers_writes": true, "defers_applies": true, "defers_snapshots": true,
	}
}

// quietLogger does not even format the library's frequent remarks.
type quietLogger struct{ raft.Logger }

func (quietLogger) Infof(string, ...any) {}

type node struct {
	*raft.RawNode
	port
	id                uint64
	disk              *disk
	nowMs, nextTickMs uint64
	timers            timers
	points            points

	tickMs                        uint64
	heartbeatTicks, electionTicks int64

	isBusy    bool // with saving or applying ready
	ready     raft.Ready
	readyView view

	store     store
	applied   position
	readCount uint64
	reads     []raft.ReadState // confirmed reads that wait until their index is applied

	snapshotEntries  uint64 // between two snapshots
	snapshotIndex    uint64 // of the last snapshot that was taken or applied
	receivedSnapshot uint64 // index of the last snapshot that the library has accepted
	sentSnapshots    []sentSnapshot

	members        confState
	membersAt      position  // of the entry or snapshot that contains them
	changes        []*change // the requests that are not answered yet
	refusedUntilMs uint64    // see mayPropose

	reported   view
	preVotes   []uint64   // granted since the node became a pre-candidate
	permission permission // for its last election
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func mapped[A, B any](items []A, convert func(A) B) []B {
	result := make([]B, len(items))
	for i, item := range items {
		result[i] = convert(item)
	}
	return result
}

func has[T comparable](items []T, wanted T) bool {
	for _, item := range items {
		if item == wanted {
			return true
		}
	}
	return false
}

// status is the library's BasicStatus, with the same types in all versions.
type status struct {
	raft.SoftState
	ID, Term, Vote, Commit, LeadTransferee uint64
}

func (n *node) status() status {
	s := n.BasicStatus()
	return status{s.SoftState, s.ID, val(s.Term), val(s.Vote), val(s.Commit), s.LeadTransferee}
}

// draw lets the seed choose a value.
func draw(values ...uint64) uint64 { return values[libraryRandom.Intn(len(values))] }

// start handles init. It discards all state that is not on disk.
func (n *node) start(m message) {
	if m.word("clock") != "virtual" {
		log.Fatal("this node runs only in virtual time; use ringside sim")
	}
	if n.disk != nil {
		n.disk.file.Close()
	}

	libraryRandom.Seed(int64(m.number("seed")))
	*n = node{
		port:            port{name: m.word("node_id"), deferred: map[string][]func(){}},
		id:              idOf(m.word("node_id")),
		disk:            openDisk(decode[string](m, "dir")),
		nextTickMs:      m.number("now_ms") + 1 + libraryRandom.Uint64()%usualTickMs,
		tickMs:          usualTickMs,
		heartbeatTicks:  usualHeartbeatTicks,
		electionTicks:   usualElectionTicks,
		points:          pointsOf(m),
		store:           newStore(),
		members:         ref(pb.ConfState{}),
		snapshotEntries: draw(1, 5, 20, 50, 1000),
	}

	config := raft.Config{
		ID: n.id, Storage: n.disk, PreVote: true, CheckQuorum: true,
		MaxSizePerMsg: draw(1, 200, 64<<10), MaxCommittedSizePerReady: draw(1, 200, 64<<10),
		MaxInflightMsgs: int(draw(1, 2, 16, 256)), MaxUncommittedEntriesSize: draw(1, 200, 2000, math.MaxUint64),
		Logger: quietLogger{&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}},
	}
	config.DisableProposalForwarding = n.buggifyAlways("no-forwarding")
	if *useLease {
		config.ReadOnlyOption = raft.ReadOnlyLeaseBased
	}

	declarations := usualDeclarations()
	if m.from("settings") != "" {
		n.adopt(decode[settings](m, "settings"), &config, declarations)
	}
	n.chooseNewerOptions(&config)
	config.HeartbeatTick, config.ElectionTick = int(n.heartbeatTicks), int(n.electionTicks)
	n.RawNode = must(raft.NewRawNode(&config))
	n.timers = timersOf(n.RawNode)

	n.reply(m.request(), `"type":"init_ok","ringside":`+string(must(json.Marshal(declarations))))
	n.endReport()

	if must(n.disk.LastIndex()) > 0 {
		n.restart()
	} else if m.from("voters") != "" {
		n.bootstrap(decode[[]string](m, "voters"))
	} else {
		n.bootstrap(decode[[]string](m, "node_ids"))
	}
}

// restart leaves the log to be applied in the next turn, when the node knows whether that is slow.
func (n *node) restart() {
	snapshot := must(n.disk.Snapshot())
	n.restore(snapshot)

	n.reportView(n.view())
	n.reportLog(snapshot, n.disk.entriesAfter(0))
	n.reportApplied()
}

func (n *node) bootstrap(voters []string) {
	n.members.Voters = mapped(voters, idOf)
	check(n.Bootstrap(mapped(n.members.Voters, func(id uint64) raft.Peer { return raft.Peer{ID: id} })))
	n.work()
}

// serve passes a client's request to the library. A follower forwards a write, and the leader answers it.
func (n *node) serve(r request) {
	isRead := r.kind == "read"
	if n.avoidsRequests() || isRead && !n.mayRead() {
		n.reply(r, `"type":"error","code":11,"text":"not the leader"`)
	} else if isRead {
		n.ReadIndex(n.readContext(r))
	} else if n.Propose(r.encode()) != nil {
		n.reply(r, `"type":"error","code":11,"text":"the library drops the proposal"`)
	}
}

// accepts tells whether the library can handle a message now. If not, the message is lost.
func (n *node) accepts(m raftMessage) bool {
	switch val(m.Type) {
	case pb.MsgTimeoutNow:
		return n.mayCampaign()
	case pb.MsgAppResp:
		return !n.isLateRejection(m) || n.buggifyAlways("late-rejection")
	case pb.MsgProp, pb.MsgReadIndex:
		return !n.avoidsRequests()
	case pb.MsgSnap: // the library uses its configuration at once, so no older change may follow
		return len(changesIn(n.ready.CommittedEntries)) == 0
	}
	return true
}

// step passes another node's message to the library.
func (n *node) step(line message) {
	m := unmarshal[pb.Message](fromText(line.word("data")))
	if !n.accepts(m) {
		return
	}
	if val(m.Type) == pb.MsgSnap {
		n.confirmSnapshot(line)
	}

	before := n.status()
	if before.RaftState != raft.StatePreCandidate {
		n.preVotes = nil
	} else if val(m.Type) == pb.MsgPreVoteResp && !val(m.Reject) {
		n.preVotes = append(n.preVotes, val(m.From))
	}

	// A removed node may reply, and a forwarded write may be dropped.
	if err := n.Step(m); err != raft.ErrStepPeerNotFound && err != raft.ErrProposalDropped {
		check(err)
	}

	switch after := n.status(); {
	case val(m.Type) == pb.MsgSnap && after.Commit > before.Commit:
		n.receivedSnapshot = after.Commit
	case val(m.Type) == pb.MsgTimeoutNow && after.Term > before.Term:
		n.permission = permission{timeoutNow: val(m.From)}
	default:
		n.notePreVotes(before)
	}
}

// notePreVotes keeps the pre-votes that have just won, for the report of the election.
func (n *node) notePreVotes(before status) {
	if before.RaftState == raft.StatePreCandidate && n.status().Term > before.Term {
		n.permission = permission{preVotes: n.preVotes}
	}
}

func (n *node) handle(m message) {
	kind := m.word("type")
	if kind == "init" {
		n.start(m)
		return
	}

	n.nowMs, n.points.isCalm = m.number("now_ms"), m.from("calm") != ""
	n.catchUp()
	n.failOverdueSnapshots()
	switch kind {
	case "read", "write", "cas":
		n.serve(m.request())
	case "change":
		ids := mapped(decode[[]string](m, "nodes"), idOf)
		n.beginChange(m.request(), m.word("op"), ids)
	case "tick":
		if n.nextTickMs <= n.nowMs { // or else only a snapshot is overdue
			n.tick(n.nowMs)
		}
	case "snapshot_received":
		n.finishSnapshot(m)
	case "campaign":
		n.campaign()
	case "send_heartbeats":
		n.sendHeartbeats()
	case "snapshot":
		n.takeSnapshot()
	case "slow":
		n.slowWork = decode[[]string](m, "work")
	case "finish":
		n.finish(m.word("work"))
	default:
		n.step(m)
	}
	n.work()
	n.reportProgress()
}

func main() {
	flag.Parse()
	log.SetFlags(0)
	runtime.GOMAXPROCS(1) // Ringside runs one simulation on each CPU
	// The runtime's monitor thread would wake up at least every 10 ms, and interrupt the only goroutine.
	// A panic sleeps several times, so much more slack would make it look like a hang.
	syscall.AllThreadsSyscall(syscall.SYS_PRCTL, syscall.PR_SET_TIMERSLACK, uintptr(50*time.Millisecond), 0)

	var n node
	lines := bufio.NewScanner(directFile(syscall.Stdin))
	for lines.Buffer(nil, math.MaxInt); lines.Scan(); {
		n.handle(message(lines.Text()))
		n.endTurn(n.earliestDeadline(n.wakeMs()))
	}
	check(lines.Err())
}

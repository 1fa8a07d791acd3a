// A key-value store on etcd's raft library, for `ringside sim`. It uses snapshots, PreVote,
// CheckQuorum, ReadIndex, membership changes and transfers. See docs/testing-a-library.md.
package main

import (
	"bufio"
	"encoding/base64"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand"
	"os"
	"runtime"
	"strconv"
	"sync"
	_ "unsafe" // for go:linkname

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

const (
	tickMs          = 50
	snapshotEntries = 50
)

var (
	useLease = flag.Bool("lease", false, "read with ReadOnlyLeaseBased instead of ReadOnlySafe")
	stdout   = bufio.NewWriter(os.Stdout)
	roles    = map[raft.StateType]string{raft.StateFollower: "follower", raft.StateLeader: "leader",
		raft.StatePreCandidate: "pre-candidate", raft.StateCandidate: "candidate"}
)

// The library draws its election timeouts from this private generator, and has no way to seed it.
//
//go:linkname libraryRandom go.etcd.io/etcd/raft.globalRand
var libraryRandom *struct {
	sync.Mutex
	*rand.Rand
}

type object = map[string]any

// message has the members of all messages that a node receives.
type message struct {
	Src  string
	Body struct {
		request
		Data     []byte
		Op       string
		Nodes    []string
		NodeID   string   `json:"node_id"`
		NodeIDs  []string `json:"node_ids"`
		Ringside struct {
			Dir, Clock string
			Voters     []string
			Seed       int64
			NowMs      int64 `json:"now_ms"`
		}
	}
}

type node struct {
	*raft.RawNode
	name       string
	disk       *disk
	store      store
	members    pb.ConfState
	membersAt  [2]uint64 // index and term of the entry or snapshot that contains them
	reportedAt [2]uint64
	change     *change
	preVotes   []string   // granted since the node became a pre-candidate
	received   pb.Message // in this turn
	nowMs      int64
	applied    uint64
	readCount  uint64
	reads      []raft.ReadState // confirmed reads that wait until their index is applied
	nextTickMs int64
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

func idOf(name string) uint64 { return must(strconv.ParseUint(name[1:], 10, 64)) }

func nameOf(id uint64) string {
	if id == raft.None {
		return ""
	}
	return fmt.Sprint("n", id)
}

func mapped[A, B any](items []A, convert func(A) B) (result []B) {
	for _, item := range items {
		result = append(result, convert(item))
	}
	return result
}

func (n *node) send(dest string, body object) {
	n.sendf(dest, "%s", must(json.Marshal(body)))
}

// sendf is for frequent messages, because encoding a map is slow.
func (n *node) sendf(dest, format string, values ...any) {
	fmt.Fprintf(stdout, `{"src":%q,"dest":%q,"body":`, n.name, dest)
	fmt.Fprintf(stdout, format+"}\n", values...)
}

func (n *node) reply(to request, body object) {
	body["in_reply_to"] = to.MsgID
	n.send(to.Client, body)
}

// start handles init. It discards all state that is not on disk.
func (n *node) start(m message) {
	options := m.Body.Ringside
	if options.Clock != "virtual" {
		log.Fatal("this node runs only in virtual time; use ringside sim")
	}
	if n.disk != nil {
		n.disk.file.Close()
	}

	libraryRandom.Seed(options.Seed)
	*n = node{name: m.Body.NodeID, disk: openDisk(options.Dir), store: store{}}
	n.nextTickMs = options.NowMs + 1 + libraryRandom.Int63n(tickMs)

	config := raft.Config{
		ID: idOf(n.name), Storage: n.disk, HeartbeatTick: 2, ElectionTick: 8,
		PreVote: true, CheckQuorum: true, MaxSizePerMsg: 64 << 10, MaxInflightMsgs: 16,
		Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}
	if *useLease {
		config.ReadOnlyOption = raft.ReadOnlyLeaseBased
	}
	n.RawNode = must(raft.NewRawNode(&config))

	n.reply(m.Body.request, object{"type": "init_ok",
		"ringside": object{"clock": "virtual", "reset": true, "syncs": true, "pre_vote": true,
			"single_changes": true, "learner_changes": true, "joint_changes": true, "transfers": true}})

	if must(n.disk.LastIndex()) > 0 {
		saved := n.disk.contents()
		n.restore(saved.Snapshot)
		n.report(saved)
		return
	}

	if options.Voters == nil {
		options.Voters = m.Body.NodeIDs
	}
	n.members.Voters = mapped(options.Voters, idOf)
	check(n.Bootstrap(mapped(n.members.Voters, func(id uint64) raft.Peer { return raft.Peer{ID: id} })))
}

// serve passes a client's request to the library. Followers don't forward requests, because the
// network could duplicate them.
func (n *node) serve(r request) {
	if !n.isLeader() || n.isLeaving() {
		n.reply(r, object{"type": "error", "code": 11, "text": "not the leader"})
	} else if r.Type == "read" {
		n.readCount++
		r.Serial = n.readCount
		n.ReadIndex(must(json.Marshal(r)))
	} else if n.Propose(must(json.Marshal(r))) != nil {
		n.reply(r, object{"type": "error", "code": 11, "text": "handing over"})
	}
}

// process does the work that the library asks for: save, send and apply.
func (n *node) process(ready raft.Ready) {
	saved := record{n.BasicStatus().HardState, ready.Snapshot, ready.Entries}
	n.disk.save(saved, ready.MustSync)
	n.restore(ready.Snapshot)

	isNew := ready.SoftState != nil || ready.MustSync || !raft.IsEmptyHardState(ready.HardState)
	if isNew {
		n.report(saved)
	}

	for _, m := range ready.Messages {
		n.sendf(nameOf(m.To), `{"type":"%s","term":%d,"data":"%s"}`, m.Type, m.Term,
			base64.StdEncoding.EncodeToString(must(m.Marshal())))
	}

	for _, entry := range ready.CommittedEntries {
		n.apply(entry)
	}
	if n.membersAt != n.reportedAt {
		n.report(record{})
	} else if len(ready.CommittedEntries) > 0 {
		n.sendf("ringside", `{"type":"state","applied":%d}`, n.applied)
	}

	n.reads = append(n.reads, ready.ReadStates...)
	for ; len(n.reads) > 0 && n.reads[0].Index <= n.applied; n.reads = n.reads[1:] {
		r := decodeRequest(n.reads[0].RequestCtx)
		n.reply(r, n.store.execute(r))
	}

	n.Advance(ready)
	for _, m := range ready.Messages {
		if m.Type == pb.MsgSnap { // if it is lost, the follower rejects the next append
			n.ReportSnapshot(m.To, raft.SnapshotFinish)
		}
	}
}

func (n *node) apply(entry pb.Entry) {
	n.applied = entry.Index

	if entry.Type != pb.EntryNormal {
		n.applyChange(entry)
	} else if len(entry.Data) > 0 {
		r := decodeRequest(entry.Data)
		answer := n.store.execute(r)
		if n.isLeader() {
			n.reply(r, answer)
		}
	}
}

func (n *node) restore(snapshot pb.Snapshot) {
	if !raft.IsEmptySnap(snapshot) {
		n.store, n.members, n.applied = nil, snapshot.Metadata.ConfState, snapshot.Metadata.Index
		n.membersAt = [2]uint64{n.applied, snapshot.Metadata.Term}
		check(json.Unmarshal(snapshot.Data, &n.store))
	}
}

func (n *node) compact() {
	snapshot := must(n.disk.CreateSnapshot(n.applied, &n.members, must(json.Marshal(n.store))))
	check(n.disk.Compact(n.applied))
	n.disk.rewrite()
	n.report(record{Snapshot: snapshot})
}

// report tells Ringside the node's state, and the snapshot and entries that it has just saved.
func (n *node) report(saved record) {
	status := n.BasicStatus()
	state := object{"type": "state", "term": status.Term, "role": roles[status.RaftState],
		"voted_for": nameOf(status.Vote), "leader": nameOf(status.Lead),
		"commit": status.Commit, "applied": n.applied, "last": must(n.disk.LastIndex())}

	if n.reportedAt != n.membersAt || n.applied == 0 {
		n.reportedAt = n.membersAt
		state["configuration"] = n.membersAt
		state["voters"] = mapped(n.members.Voters, nameOf)
		state["old_voters"] = mapped(n.members.VotersOutgoing, nameOf)
		state["learners"] = mapped(append(n.members.LearnersNext, n.members.Learners...), nameOf)
	}

	if n.received.Type == pb.MsgTimeoutNow {
		state["timeout_now"] = nameOf(n.received.From)
	} else if n.received.Type == pb.MsgPreVoteResp {
		state["pre_votes"] = n.preVotes
	}

	if snapshot := saved.Snapshot.Metadata; snapshot.Index > 0 {
		state["snapshot"] = []uint64{snapshot.Index, snapshot.Term}
	}

	rows := [][]any{}
	for _, entry := range saved.Entries {
		rows = append(rows, []any{entry.Index, entry.Term, describe(entry)})
	}
	state["entries"] = rows

	n.send("ringside", state)
}

func (n *node) step(data []byte) {
	check(n.received.Unmarshal(data))
	if n.BasicStatus().RaftState != raft.StatePreCandidate {
		n.preVotes = nil
	} else if n.received.Type == pb.MsgPreVoteResp && !n.received.Reject {
		n.preVotes = append(n.preVotes, nameOf(n.received.From))
	}

	if err := n.Step(n.received); err != raft.ErrStepPeerNotFound { // a removed node may reply
		check(err)
	}
}

func (n *node) turn(m message) {
	m.Body.Client = m.Src
	n.nowMs, n.received = m.Body.Ringside.NowMs, pb.Message{}
	switch m.Body.Type {
	case "init":
		n.start(m)
	case "read", "write", "cas":
		n.serve(m.Body.request)
	case "change":
		if reason := n.beginChange(m.Body.request, m.Body.Op, mapped(m.Body.Nodes, idOf)); reason != "" {
			n.reply(m.Body.request, object{"type": "error", "reason": reason})
		}
	case "tick":
		n.nextTickMs = n.nowMs + tickMs
		n.Tick()
	default:
		n.step(m.Body.Data)
	}

	for hasWork := true; hasWork; hasWork = n.HasReady() {
		for n.HasReady() {
			n.process(n.Ready())
		}
		n.advanceChanges()
	}

	// An outgoing voter would ignore a snapshot of a joint configuration.
	if n.applied >= must(n.disk.FirstIndex())+snapshotEntries && !n.isJoint() {
		n.compact()
	}

	n.sendf("ringside", `{"type":"idle","wake_ms":%d}`, n.nextTickMs)
	check(stdout.Flush())
}

func main() {
	flag.Parse()
	log.SetFlags(0)
	runtime.GOMAXPROCS(1) // Ringside runs one simulation on each CPU

	var n node
	for decoder := json.NewDecoder(os.Stdin); decoder.More(); {
		var m message
		check(decoder.Decode(&m))
		n.turn(m)
	}
}

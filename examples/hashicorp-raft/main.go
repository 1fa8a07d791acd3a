// This adapter tests hashicorp/raft with its TCP transport, BoltDB and snapshot files (docs/testing-a-library.md):
//
//	ringside sim --go examples/hashicorp-raft --seeds 1..100 --all
package main

import (
	"errors"
	"math/rand"
	"os"
	"time"

	"github.com/hashicorp/raft"
	"ringside"
)

const timeout = 250 * time.Millisecond // the library's timers expire after up to twice this time

var errBuggify = errors.New("buggify fails this call")

type adapter struct {
	node        *ringside.Node
	raft        *raft.Raft
	storage     *storage
	names       map[string]string // of the nodes, by their addresses
	commit      uint64            // the highest index that the node has known to be committed
	leader      string            // the last one that the node has known
	preVotes    bool              // the library asks for them before an election
	restingTerm uint64            // the last one in which the node did not stand
}

func main() {
	ringside.Adopt = adopt
	ringside.Main(ringside.Body{
		"election_timeout_ms": 2 * timeout.Milliseconds(), "retries": true,
		"syncs": true, "snapshots": true, "defers_applies": true, "defers_snapshots": true,
		"single_changes": true, "learner_changes": true, "transfers": true, "checks_applies": true,
		"check_quorum": true, "thesis_membership": true, "states_kinds": true,
	}, start)
}

func start(node *ringside.Node) ringside.Adapter {
	config := raft.DefaultConfig()
	config.LocalID, config.LogLevel = raft.ServerID(node.Name), "INFO"
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = timeout, timeout, timeout
	config.ShutdownOnRemove = false // plans add removed nodes again

	// A run is too short for the default sizes, and different bugs need different ones.
	config.SnapshotInterval = timeout
	config.SnapshotThreshold = 1 << rand.Intn(9)
	config.TrailingLogs = 1<<rand.Intn(9) - 1
	config.MaxAppendEntries = 1 << rand.Intn(7)

	if node.Settings != nil {
		configureForPlan(config, node.Settings)
	}

	node.KindOf, node.SummaryOf = kindOf, summaryOf
	storage := openStorage(node)
	tcp := must(raft.NewTCPTransport(string(address(node.Name)), nil, rand.Intn(4), 2*config.ElectionTimeout, os.Stderr))
	transport := &transport{NetworkTransport: tcp, checksQuorum: node.Settings == nil || node.Settings.CheckQuorum}
	snapshots := must(raft.NewFileSnapshotStore(node.Dir, 1+rand.Intn(2), os.Stderr))
	first := configurationOf(node.Voters)
	if _, isMember := find(first, node.Name); isMember && !must(raft.HasExistingState(storage, storage, snapshots)) {
		check(raft.BootstrapCluster(config, storage, storage, snapshots, transport, first))
	}

	names := map[string]string{}
	for _, name := range node.Nodes {
		names[string(address(name))] = name
	}

	r := must(raft.NewRaft(config, &machine{node: node}, storage, storage, snapshots, transport))
	a := &adapter{node: node, raft: r, storage: storage, names: names, preVotes: usesPreVote(config)}
	r.RegisterObserver(raft.NewObserver(nil, false, a.rememberLeader))
	return a
}

func (a *adapter) Handle(message ringside.Message) {
	switch message.Type {
	case "read", "write", "cas":
		a.node.Reply(message, a.execute(message.Command()))
	case "change":
		a.node.Reply(message, a.change(message.Op, message.Nodes[0]))
	case "snapshot":
		a.raft.Snapshot()
	case "campaign":
		a.campaign()
	case "send_heartbeats":
		a.sendHeartbeats()
	}
}

func (a *adapter) execute(command ringside.Command) ringside.Body {
	future := a.raft.Apply([]byte(command), timeout)
	switch err := future.Error(); err {
	case nil:
		return future.Response().(ringside.Body)
	case raft.ErrNotLeader, raft.ErrLeadershipTransferInProgress, raft.ErrEnqueueTimeout:
		return ringside.Error(ringside.NotLeader, err)
	default:
		return ringside.Error(ringside.UnknownOutcome, err)
	}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

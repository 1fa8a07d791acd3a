package main

import (
	"strings"
	"sync/atomic"

	"github.com/hashicorp/raft"
	"ringside"
)

const leaderField = "leaderAddr|leader" // renamed in version 1.3.7

// State reports the term, the vote and the log as they are stored, and the rest as it is in memory.
func (a *adapter) State() ringside.Body {
	term, votedFor := a.storage.numbers[termKey], ""
	if a.storage.vote.term == term {
		votedFor = a.names[a.storage.vote.candidate]
	}
	role := a.role(term, votedFor)

	// A leader's replication goroutines commit entries before its main goroutine learns of it.
	for _, field := range []string{"commitIndex", "lastSnapshotIndex", "leaderState.commitment.commitIndex"} {
		if index := a.peek(field); index > a.commit {
			a.commit = index
		}
	}
	a.node.Log.SetSnapshot(a.peek("lastSnapshotIndex"), a.peek("lastSnapshotTerm"))

	members := map[raft.ServerSuffrage][]id{raft.Voter: {}, raft.Nonvoter: {}}
	for _, server := range ringside.Peek[[]raft.Server](a.raft, "configurations.latest.Servers") {
		members[server.Suffrage] = append(members[server.Suffrage], server.ID)
	}

	state := ringside.Body{"term": term, "voted_for": votedFor, "role": role, "commit": a.commit, "applied": a.peek("lastApplied"),
		"voters": members[raft.Voter], "learners": members[raft.Nonvoter],
		"configuration": a.node.Log.Position(a.peek("configurations.latestIndex"))}

	state["leader"] = ""
	if role == "leader" {
		state["leader"] = a.node.Name
	} else if leader := a.names[string(ringside.Peek[raft.ServerAddress](a.raft, leaderField))]; leader != a.node.Name {
		state["leader"] = leader
	}

	if role == "candidate" && a.leader != "" && a.isTransferTarget() {
		state["timeout_now"] = a.leader // the request does not name its sender
	}
	if role == "leader" {
		// There is no next_index, because the library lowers it after any refusal, even below the match index.
		match := ringside.Body{}
		indexes := ringside.Peek[map[id]uint64](a.raft, "leaderState.commitment.matchIndexes")
		for _, voter := range members[raft.Voter] {
			if index, isTracked := indexes[voter]; isTracked && string(voter) != a.node.Name {
				match[string(voter)] = index
			}
		}
		state["match_index"] = match
	}
	return state
}

// role counts a node as a candidate only once it has stored a new term and its own vote.
func (a *adapter) role(term uint64, votedFor string) string {
	switch state := a.raft.State(); {
	case state != raft.Candidate:
		a.restingTerm = term
		return strings.ToLower(state.String())
	case term > a.restingTerm && votedFor == a.node.Name:
		return "candidate"
	case a.preVotes && !a.isTransferTarget():
		return "pre-candidate"
	}
	return "follower"
}

// isTransferTarget reads a flag that is a bool in old versions, and an atomic.Bool in later ones.
func (a *adapter) isTransferTarget() bool {
	const name = "candidateFromLeadershipTransfer"
	if flag, isAtomic := ringside.Field(a.raft, name).(*atomic.Bool); isAtomic {
		return flag.Load()
	}
	return ringside.Peek[bool](a.raft, name)
}

// rememberLeader is needed because the library forgets its leader before it starts an election.
func (a *adapter) rememberLeader(observation *raft.Observation) (isWanted bool) {
	if change, isChange := observation.Data.(raft.LeaderObservation); isChange && change.Leader != "" {
		a.leader = a.names[string(change.Leader)]
	}
	return false
}

func (a *adapter) peek(field string) uint64 { return ringside.Peek[uint64](a.raft, field) }

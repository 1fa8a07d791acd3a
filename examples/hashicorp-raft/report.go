package main

import (
	"strings"

	"github.com/hashicorp/raft"
	"ringside"
)

// State reports the term, the vote and the log as they are stored, and the rest as it is in memory.
func (a *adapter) State() ringside.Body {
	term, votedFor := a.storage.numbers[termKey], ""
	if a.storage.vote.term == term {
		votedFor = a.names[a.storage.vote.candidate]
	}
	role := strings.ToLower(a.raft.State().String())
	if role == "candidate" && votedFor != a.node.Name { // it has not stored its new term and its vote yet
		role = "follower"
	}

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
	} else if leader := a.names[string(ringside.Peek[raft.ServerAddress](a.raft, "leader"))]; leader != a.node.Name {
		state["leader"] = leader
	}

	isTransfer := ringside.Peek[any](a.raft, "candidateFromLeadershipTransfer") == true && !a.transport.isCampaign(term)
	if role == "candidate" && a.leader != "" && isTransfer {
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

// rememberLeader is needed because the library forgets its leader before it starts an election.
func (a *adapter) rememberLeader(observation *raft.Observation) (isWanted bool) {
	if change, isChange := observation.Data.(raft.LeaderObservation); isChange && change.Leader != "" {
		a.leader = a.names[string(change.Leader)]
	}
	return false
}

func (a *adapter) peek(field string) uint64 { return ringside.Peek[uint64](a.raft, field) }

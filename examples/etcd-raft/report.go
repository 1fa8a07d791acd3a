package main

import (
	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

var roles = map[raft.StateType]string{raft.StateFollower: "follower", raft.StateLeader: "leader",
	raft.StatePreCandidate: "pre-candidate", raft.StateCandidate: "candidate"}

// position identifies an entry.
type position struct{ index, term uint64 }

func endOf(s pb.Snapshot) position { return position{s.Metadata.Index, s.Metadata.Term} }
func (p position) pair() string    { return list(number(p.index), number(p.term)) }

// permission is what has allowed the node to start an election.
type permission struct {
	preVotes   []uint64
	timeoutNow uint64
}

// view is the library's state when it returns a Ready. The node reports it after the write, when the
// library may already be in another state.
type view struct {
	raft.BasicStatus
	permission
	members   pb.ConfState
	membersAt position
}

func (n *node) view() view { return view{n.BasicStatus(), n.permission, n.members, n.membersAt} }

// reportView reports the members that have changed.
func (n *node) reportView(now view) {
	before, isFirst := n.reported, n.reported.ID == raft.None
	n.reported = now

	hasNewVote := now.Term != before.Term || now.Vote != before.Vote
	if isFirst || hasNewVote || now.SoftState != before.SoftState {
		n.report("term", number(now.Term))
		n.report("role", `"`+roles[now.RaftState]+`"`)
		n.report("voted_for", nameOrNull(now.Vote))
		n.report("leader", nameOrNull(now.Lead))
	}
	if hasNewVote && now.Vote == now.ID {
		n.report("pre_votes", names(now.preVotes))
		n.report("timeout_now", nameOrNull(now.timeoutNow))
	}
	if isFirst || now.Commit != before.Commit {
		n.report("commit", number(now.Commit))
	}

	if members := now.members; isFirst || now.membersAt != before.membersAt {
		n.report("configuration", now.membersAt.pair())
		n.report("voters", names(members.Voters))
		n.report("old_voters", names(members.VotersOutgoing))
		n.report("learners", names(append(members.LearnersNext, members.Learners...)))
	}
}

func (n *node) reportSnapshot(snapshot pb.Snapshot) {
	n.report("snapshot", endOf(snapshot).pair())
	n.report("first", number(snapshot.Metadata.Index+1))
}

// reportLog reports the snapshot and the entries that the node has just saved or loaded.
func (n *node) reportLog(snapshot pb.Snapshot, entries []pb.Entry) {
	if !raft.IsEmptySnap(snapshot) {
		n.reportSnapshot(snapshot)
	}
	n.report("last", number(must(n.disk.LastIndex())))
	n.report("entries", list(mapped(entries, func(e pb.Entry) string {
		return list(number(e.Index), number(e.Term), describe(e))
	})...))
}

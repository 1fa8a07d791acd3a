package main

import (
	"strings"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/tracker"
)

var roles = map[raft.StateType]string{raft.StateFollower: "follower", raft.StateLeader: "leader",
	raft.StatePreCandidate: "pre-candidate", raft.StateCandidate: "candidate"}

// position identifies an entry.
type position struct{ index, term uint64 }

func endOf(s raftSnapshot) position { return position{val(s.Metadata.Index), val(s.Metadata.Term)} }
func (p position) pair() string     { return list(number(p.index), number(p.term)) }

// permission is what has allowed the node to start an election.
type permission struct {
	preVotes   []uint64
	timeoutNow uint64
}

// view is the library's state when it returns a Ready. The node reports it after the write, when the
// library may already be in another state.
type view struct {
	status
	permission
	members   confState
	membersAt position
	followers []follower
}

// follower has a leader's indexes for another node.
type follower struct{ id, match, next uint64 }

func (n *node) view() view {
	v := view{n.status(), n.permission, n.members, n.membersAt, nil}
	if v.RaftState == raft.StateLeader {
		n.WithProgress(func(id uint64, _ raft.ProgressType, p tracker.Progress) {
			if id != v.ID {
				v.followers = append(v.followers, follower{id, p.Match, p.Next})
			}
		})
	}
	return v
}

// reportIndexes reports one index of each follower, unless they are all the same as before.
func (n *node) reportIndexes(name string, now, before []follower, index func(follower) uint64) {
	isSame := len(now) == len(before)
	for i := 0; isSame && i < len(now); i++ {
		isSame = now[i].id == before[i].id && index(now[i]) == index(before[i])
	}
	if !isSame {
		pairs := mapped(now, func(f follower) string { return `"n` + number(f.id) + `":` + number(index(f)) })
		n.report(name, "{"+strings.Join(pairs, ",")+"}")
	}
}

func (n *node) reportFollowers(now, before []follower) {
	n.reportIndexes("match_index", now, before, func(f follower) uint64 { return f.match })
	n.reportIndexes("next_index", now, before, func(f follower) uint64 { return f.next })
}

// reportProgress is needed because a reply can change a leader's indexes without causing a Ready.
func (n *node) reportProgress() {
	if n.reported.RaftState != raft.StateLeader {
		return
	}

	if now := n.view(); now.RaftState == raft.StateLeader && now.Term == n.reported.Term {
		n.endReport()
		n.reportFollowers(now.followers, n.reported.followers)
		n.reported.followers, n.readyView.followers = now.followers, now.followers
	}
}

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

	if now.Term != before.Term {
		before.followers = nil
	}
	n.reportFollowers(now.followers, before.followers)

	if members := now.members; isFirst || now.membersAt != before.membersAt {
		n.report("configuration", now.membersAt.pair())
		n.report("voters", names(members.Voters))
		n.report("old_voters", names(members.VotersOutgoing))
		n.report("learners", names(append(members.LearnersNext, members.Learners...)))
	}
}

func (n *node) reportApplied() {
	index := number(n.applied.index)
	n.report("applied", index)
	n.report("state_hash", list(index, number(n.store.hash>>2))) // numbers are below 2^62
}

func (n *node) reportSnapshot(snapshot raftSnapshot) {
	n.report("snapshot", endOf(snapshot).pair())
	n.report("first", number(val(snapshot.Metadata.Index)+1))
}

// reportLog reports the snapshot and the entries that the node has just saved or loaded.
func (n *node) reportLog(snapshot raftSnapshot, entries []logEntry) {
	if !raft.IsEmptySnap(snapshot) {
		n.reportSnapshot(snapshot)
	}
	n.report("last", number(must(n.disk.LastIndex())))
	n.report("entries", list(mapped(entries, func(e logEntry) string {
		return list(number(val(e.Index)), number(val(e.Term)), describe(e))
	})...))
}

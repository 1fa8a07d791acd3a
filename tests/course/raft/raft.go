// Package raft implements Raft with the interface that MIT's course 6.5840 requires. It tests --course.
package raft

import (
	"bytes"
	"math/rand"
	"sort"
	"sync"
	"time"

	"6.824/labgob"
	"6.824/labrpc"
)

const (
	heartbeat       = 100 * time.Millisecond
	electionTimeout = 400 * time.Millisecond // the minimum; the maximum is twice as long
)

type ApplyMsg struct {
	CommandValid bool
	Command      interface{}
	CommandIndex int

	SnapshotValid bool
	Snapshot      []byte
	SnapshotTerm  int
	SnapshotIndex int
}

type Entry struct {
	Term    int
	Command interface{}
}

const (
	follower = iota
	candidate
	leader
)

type Raft struct {
	mu        sync.Mutex
	peers     []*labrpc.ClientEnd
	persister *Persister
	me        int
	role      int
	deadline  time.Time  // when the election timer expires
	changed   *sync.Cond // signaled when there is something to apply

	persistent
	commitIndex, lastApplied int
	snapshot                 []byte
	nextIndex, matchIndex    []int
	heard                    []time.Time // when each peer last replied to this leader
}

// Log[0] stands for the last entry of the snapshot, whose index is First.
type persistent struct {
	Term, VotedFor, First int
	Log                   []Entry
}

func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	rf := &Raft{peers: peers, persister: persister, me: me}
	rf.persistent = persistent{VotedFor: -1, Log: []Entry{{}}}
	rf.changed = sync.NewCond(&rf.mu)
	if state := persister.ReadRaftState(); len(state) > 0 {
		rf.persistent = persistent{} // gob omits zeros, such as a vote for peer 0
		labgob.NewDecoder(bytes.NewReader(state)).Decode(&rf.persistent)
	}
	rf.snapshot = persister.ReadSnapshot()
	rf.commitIndex, rf.lastApplied = rf.First, rf.First
	rf.resetTimer()
	go rf.watchTimer()
	go rf.apply(applyCh)
	return rf
}

func (rf *Raft) persist() {
	state := new(bytes.Buffer)
	labgob.NewEncoder(state).Encode(rf.persistent)
	rf.persister.Save(state.Bytes(), rf.snapshot)
}

func (rf *Raft) last() int          { return rf.First + len(rf.Log) - 1 }
func (rf *Raft) term(index int) int { return rf.Log[index-rf.First].Term }

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.Term, rf.role == leader
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.role != leader {
		return -1, rf.Term, false
	}
	rf.Log = append(rf.Log, Entry{rf.Term, command})
	rf.persist()
	rf.sendEntries()
	return rf.last(), rf.Term, true
}

// ---- Elections [R §5.2] ----

func (rf *Raft) resetTimer() {
	rf.deadline = time.Now().Add(electionTimeout + time.Duration(rand.Int63n(int64(electionTimeout))))
}

func (rf *Raft) watchTimer() {
	for sent := time.Now(); ; time.Sleep(10 * time.Millisecond) {
		rf.mu.Lock()
		if rf.role == leader && !rf.reachesMajority() {
			rf.role = follower // step down without changing the term
			rf.resetTimer()
		} else if rf.role == leader && time.Since(sent) >= heartbeat {
			rf.sendEntries()
			sent = time.Now()
		} else if rf.role != leader && time.Now().After(rf.deadline) {
			rf.startElection()
		}
		rf.mu.Unlock()
	}
}

func (rf *Raft) reachesMajority() bool {
	reached := 0
	for i, heard := range rf.heard {
		if i == rf.me || time.Since(heard) < 2*electionTimeout {
			reached++
		}
	}
	return reached > len(rf.peers)/2
}

// enterTerm returns false if a message's term is stale.
func (rf *Raft) enterTerm(term int) bool {
	if term > rf.Term {
		rf.Term, rf.VotedFor, rf.role = term, -1, follower
		rf.persist()
	}
	return term == rf.Term
}

type RequestVoteArgs struct{ Term, CandidateId, LastLogIndex, LastLogTerm int }
type RequestVoteReply struct {
	Term        int
	VoteGranted bool
}

func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	isCurrent := rf.enterTerm(args.Term)
	reply.Term = rf.Term
	last := rf.term(rf.last())
	isUpToDate := args.LastLogTerm > last || args.LastLogTerm == last && args.LastLogIndex >= rf.last()
	if isCurrent && isUpToDate && (rf.VotedFor == -1 || rf.VotedFor == args.CandidateId) {
		rf.VotedFor, reply.VoteGranted = args.CandidateId, true
		rf.persist()
		rf.resetTimer()
	}
}

func (rf *Raft) startElection() {
	rf.Term++
	rf.role, rf.VotedFor = candidate, rf.me
	rf.persist()
	rf.resetTimer()
	args := &RequestVoteArgs{rf.Term, rf.me, rf.last(), rf.term(rf.last())}
	votes := 1
	for i := range rf.peers {
		if i == rf.me {
			continue
		}
		go func(peer *labrpc.ClientEnd) {
			reply := &RequestVoteReply{}
			if !peer.Call("Raft.RequestVote", args, reply) {
				return
			}
			rf.mu.Lock()
			defer rf.mu.Unlock()
			if rf.enterTerm(reply.Term); rf.Term != args.Term || rf.role != candidate || !reply.VoteGranted {
				return
			}
			if votes++; votes == len(rf.peers)/2+1 {
				rf.lead()
			}
		}(rf.peers[i])
	}
}

func (rf *Raft) lead() {
	rf.role = leader
	rf.nextIndex, rf.matchIndex = make([]int, len(rf.peers)), make([]int, len(rf.peers))
	rf.heard = make([]time.Time, len(rf.peers))
	for i := range rf.peers {
		rf.nextIndex[i], rf.heard[i] = rf.last()+1, time.Now()
	}
	rf.sendEntries()
}

// ---- Log replication [R §5.3] ----

type AppendEntriesArgs struct {
	Term                                              uint64
	LeaderId, PrevLogIndex, PrevLogTerm, LeaderCommit int
	Entries                                           []Entry
}

// Index is the last index at which the follower's log may be equal to the leader's.
type AppendEntriesReply struct {
	Term, Index int
	Success     bool
}

type InstallSnapshotArgs struct {
	Term, LeaderId, LastIncludedIndex, LastIncludedTerm int
	Data                                                []byte
}

func (rf *Raft) sendEntries() {
	for i := range rf.peers {
		if i == rf.me {
			continue
		}
		if prev := rf.nextIndex[i] - 1; prev < rf.First {
			args := &InstallSnapshotArgs{rf.Term, rf.me, rf.First, rf.Log[0].Term, rf.snapshot}
			go rf.call(i, "Raft.InstallSnapshot", rf.Term, args)
		} else {
			entries := append([]Entry{}, rf.Log[prev+1-rf.First:]...)
			args := &AppendEntriesArgs{uint64(rf.Term), rf.me, prev, rf.term(prev), rf.commitIndex, entries}
			go rf.call(i, "Raft.AppendEntries", rf.Term, args)
		}
	}
}

func (rf *Raft) call(i int, method string, term int, args interface{}) {
	reply := &AppendEntriesReply{}
	if !rf.peers[i].Call(method, args, reply) {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.enterTerm(reply.Term); rf.Term != term || rf.role != leader {
		return
	}
	rf.heard[i] = time.Now()
	if !reply.Success {
		if reply.Index >= rf.matchIndex[i] && reply.Index+1 < rf.nextIndex[i] {
			rf.nextIndex[i] = reply.Index + 1
		}
		return
	}
	if reply.Index > rf.matchIndex[i] {
		rf.matchIndex[i] = reply.Index
		rf.nextIndex[i] = reply.Index + 1
	}
	rf.matchIndex[rf.me] = rf.last()
	stored := append([]int{}, rf.matchIndex...)
	sort.Ints(stored)
	index := stored[(len(stored)-1)/2]
	if index > rf.commitIndex && rf.term(index) == rf.Term { // [R §5.4.2]
		rf.commit(index)
	}
}

func (rf *Raft) AppendEntries(args *AppendEntriesArgs, reply *AppendEntriesReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	isCurrent := rf.enterTerm(int(args.Term))
	reply.Term = rf.Term
	if !isCurrent {
		return
	}
	rf.role = follower
	rf.resetTimer()
	if args.PrevLogIndex > rf.last() {
		reply.Index = rf.last()
		return
	}
	if args.PrevLogIndex > rf.First && rf.term(args.PrevLogIndex) != args.PrevLogTerm {
		reply.Index = args.PrevLogIndex - 1
		for reply.Index > rf.First && rf.term(reply.Index) == rf.term(args.PrevLogIndex) {
			reply.Index--
		}
		return
	}
	for i, entry := range args.Entries {
		index := args.PrevLogIndex + 1 + i
		if index > rf.First && (index > rf.last() || rf.term(index) != entry.Term) {
			rf.Log = append(rf.Log[:index-rf.First:index-rf.First], args.Entries[i:]...)
			rf.persist()
			break
		}
	}
	reply.Index, reply.Success = args.PrevLogIndex+len(args.Entries), true
	if args.LeaderCommit < reply.Index {
		rf.commit(args.LeaderCommit)
	} else {
		rf.commit(reply.Index)
	}
}

// ---- Snapshots [R §7] ----

// discard replaces all entries up to an index with a snapshot.
func (rf *Raft) discard(index, term int, snapshot []byte) {
	rest := []Entry{}
	if index < rf.last() && rf.term(index) == term {
		rest = rf.Log[index+1-rf.First:]
	}
	rf.Log = append([]Entry{{Term: term}}, rest...)
	rf.First, rf.snapshot = index, snapshot
	rf.persist()
}

func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index > rf.First {
		rf.discard(index, rf.term(index), snapshot)
	}
}

func (rf *Raft) InstallSnapshot(args *InstallSnapshotArgs, reply *AppendEntriesReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	isCurrent := rf.enterTerm(args.Term)
	reply.Term = rf.Term
	if !isCurrent {
		return
	}
	rf.role = follower
	rf.resetTimer()
	reply.Index, reply.Success = args.LastIncludedIndex, true
	if args.LastIncludedIndex > rf.commitIndex {
		rf.discard(args.LastIncludedIndex, args.LastIncludedTerm, args.Data)
		rf.commit(args.LastIncludedIndex)
	}
}

// ---- The service ----

func (rf *Raft) commit(index int) {
	if index > rf.commitIndex {
		rf.commitIndex = index
		rf.changed.Signal()
	}
}

func (rf *Raft) apply(applyCh chan ApplyMsg) {
	for {
		rf.mu.Lock()
		for rf.lastApplied == rf.commitIndex {
			rf.changed.Wait()
		}
		message := ApplyMsg{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotTerm: rf.Log[0].Term, SnapshotIndex: rf.First}
		if rf.lastApplied < rf.First {
			rf.lastApplied = rf.First
		} else {
			rf.lastApplied++
			command := rf.Log[rf.lastApplied-rf.First].Command
			message = ApplyMsg{CommandValid: true, Command: command, CommandIndex: rf.lastApplied}
		}
		rf.mu.Unlock()
		applyCh <- message // don't hold the lock here, because the service may call Snapshot
	}
}

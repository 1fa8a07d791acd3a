# A pre-vote uses the same RPC as a vote [T §9.6].
s|CandidateId, LastLogIndex, LastLogTerm int }|CandidateId, LastLogIndex, LastLogTerm int; IsBinding bool }|
s|rf.me, rf.last(), rf.term(rf.last())}|rf.me, rf.last(), rf.term(rf.last()), true}|
s|^\t\t\trf.startElection()|rf.poll()|
/^func (rf \*Raft) RequestVote/ { n; n; s/$/; if !args.IsBinding { reply.Term, reply.VoteGranted = rf.Term, args.Term > rf.Term; return }/ }
$a func (rf *Raft) poll() {
$a rf.resetTimer(); votes, deadline := 1, rf.deadline
$a args := &RequestVoteArgs{rf.Term + 1, rf.me, rf.last(), rf.term(rf.last()), false}
$a for i := range rf.peers { if i != rf.me { go func(i int) {
$a reply := &RequestVoteReply{}
$a if !rf.peers[i].Call("Raft.RequestVote", args, reply) { return }
$a rf.mu.Lock(); defer rf.mu.Unlock()
$a if rf.enterTerm(reply.Term); !reply.VoteGranted || rf.role == leader || rf.deadline != deadline { return }
$a if votes++; votes == len(rf.peers)/2+1 { rf.startElection() }
$a }(i) } } }

# Raft and its replies have more fields, which often agree with the real ones. No decision depends on them.
s|^\tme        int|&; lastCandidate, lastLeader, heardCommit, heardTerm int|
s|^\tVoteGranted bool|&; IsCurrent, IsUpToDate bool; Voter int|
s|^\tSuccess     bool|&; IsCurrent bool; OldLast, Commit, OldTerm int|
s|^\tif isCurrent && isUpToDate|rf.lastCandidate, reply.IsCurrent, reply.IsUpToDate, reply.Voter = args.CandidateId, isCurrent, isUpToDate, rf.me; &|
/^\tisCurrent := rf.enterTerm(int(args.Term))/ s/$/; reply.IsCurrent, reply.OldLast, reply.Commit, reply.OldTerm = isCurrent, rf.last(), rf.commitIndex, rf.term(rf.last())/
s|^\tif args.PrevLogIndex > rf.last() {|rf.lastLeader, rf.heardCommit, rf.heardTerm = args.LeaderId, args.LeaderCommit, rf.Term; &|
s|^\t\trf.commitIndex = index|&; if index > rf.heardCommit { rf.heardCommit = index }|

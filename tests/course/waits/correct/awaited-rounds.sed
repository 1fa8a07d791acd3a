# A goroutine waits for each round of appends, but the next round does not wait for it.
s/^func (rf \*Raft) sendEntries() {$/& round := new(sync.WaitGroup); round.Add(len(rf.peers) - 1); go func() { round.Wait() }()/
s/go rf.call(i, \(".*"\), rf.Term, args)$/go func(i, term int) { rf.call(i, \1, term, args); round.Done() }(i, rf.Term)/

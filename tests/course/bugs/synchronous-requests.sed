# A leader waits for one peer's reply before it sends entries to the next peer.
# Expect: but not at once to peer
s/^func (rf \*Raft) sendEntries() {$/& calls := []func(){}; defer func() { go func() { for _, call := range calls { call() } }() }()/
s/go rf.call(i, \(".*"\), rf.Term, args)$/i, term := i, rf.Term; calls = append(calls, func() { rf.call(i, \1, term, args) })/

# A leader's only sender calls one follower after the other, and then sleeps.
# Expect: raft.go:243, .*calls one peer after the other
s/^\tme  *int/&; isSending bool/
s/^func (rf \*Raft) sendEntries() {$/& if rf.isSending { return }; rf.isSending = true; calls := []func(){}; defer func() { go func() { for _, call := range calls { call() }; rf.mu.Lock(); rf.isSending = false; rf.mu.Unlock() }() }()/
s/go rf.call(i, \(".*"\), rf.Term, args)$/i, term := i, rf.Term; calls = append(calls, func() { rf.call(i, \1, term, args) })/

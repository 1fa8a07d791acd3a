# A leader calls all followers at once, but begins the next round only when it has read all results from a channel.
# Expect: raft.go:225, .*another goroutine makes the Call at raft.go:243
s/^\tme  *int/&; isSending bool/
s/^func (rf \*Raft) sendEntries() {$/& if rf.isSending { return }; rf.isSending = true; done := make(chan bool); go func() { for range rf.peers[1:] { <-done }; rf.mu.Lock(); rf.isSending = false; rf.mu.Unlock() }()/
s/go rf.call(i, \(".*"\), rf.Term, args)$/go func(i, term int) { rf.call(i, \1, term, args); done <- true }(i, rf.Term)/

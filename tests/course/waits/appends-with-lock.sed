# A leader holds its lock during each Call.
# Expect: raft.go:243, .*holds a lock
/^func (rf \*Raft) call/,/^}/ { s/.*rf.mu.*//; s/reply := .*/&; rf.mu.Lock(); defer rf.mu.Unlock()/ }

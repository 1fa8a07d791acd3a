# The leader holds its lock during Call, so GetState cannot tell who sends the heartbeats.
/^func (rf \*Raft) call/,/^}/ { s/.*rf.mu.*//; s/reply := .*/&; rf.mu.Lock(); defer rf.mu.Unlock()/ }

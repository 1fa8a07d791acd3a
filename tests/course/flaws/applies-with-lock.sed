# The applier deadlocks with Snapshot, if another entry follows at once.
/^func (rf \*Raft) apply/,/^}/ { s/rf.mu.*//; s/^\tfor {/rf.mu.Lock(); &/ }

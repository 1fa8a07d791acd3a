# InstallSnapshot never saves, and the applier polls. So for a while, the log begins far behind the saved snapshot.
s/rf.changed.Wait()/rf.mu.Unlock(); time.Sleep(10 * time.Millisecond); rf.mu.Lock()/
/^func (rf \*Raft) discard/,/^}/s/rf.persist()//
s/rf.discard(index, rf.term(index), snapshot)/&; rf.persist()/

# Raft holds its lock while it applies, and the service calls Snapshot.
# Expect: deadlock: the goroutine that locked at raft.go:[0-9]* waits for a channel at raft.go
s/^\t\tapplyCh <- message .*/\t\trf.mu.Lock(); applyCh <- message; rf.mu.Unlock()/

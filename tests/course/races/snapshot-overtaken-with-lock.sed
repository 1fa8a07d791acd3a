# As in snapshot-overtaken.sed, but the goroutine holds a lock that no other goroutine wants.
# Expect: was preempted at raft.go:370
s|^\tmu        sync.Mutex|&; sending sync.Mutex|
s|^\t\tapplyCh <- message .*|\t\tif message.SnapshotValid { go func() { rf.sending.Lock(); applyCh <- message; rf.sending.Unlock() }() } else { applyCh <- message }|

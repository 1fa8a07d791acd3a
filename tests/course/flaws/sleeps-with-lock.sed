# The applier holds the lock whenever all goroutines are blocked.
s/rf.changed.Wait()/time.Sleep(10 * time.Millisecond); rf.mu.Unlock(); rf.mu.Lock()/

# A candidate asks all peers at once, and polls until each Call has returned.
# Expect: raft.go:193, .*another goroutine makes the Call at raft.go:181
s/^\tvotes := 1$/&; open := len(rf.peers) - 1; go func() {/
s/^\t\tgo func(peer.*/& defer func() { rf.mu.Lock(); open--; rf.mu.Unlock() }()/
s/if votes++; votes == len(rf.peers)\/2+1 {/if votes++; false {/
/^\t\t}(rf.peers\[i\])$/ { n; s/$/; for rf.mu.Lock(); open > 0; rf.mu.Lock() { rf.mu.Unlock(); time.Sleep(10 * time.Millisecond) }; rf.leadWith(votes, args.Term); rf.mu.Unlock() }()/ }
$a func (rf *Raft) leadWith(votes, term int) { if rf.Term == term && rf.role == candidate && votes > len(rf.peers)/2 { rf.lead() } }

# A candidate asks all peers at once, and counts the votes after a WaitGroup.
# Expect: raft.go:193, .*another goroutine makes the Call at raft.go:181
s/^\tvotes := 1$/&; var all sync.WaitGroup; all.Add(len(rf.peers) - 1)/
s/^\t\tgo func(peer.*/& defer all.Done()/
s/if votes++; votes == len(rf.peers)\/2+1 {/if votes++; false {/
/^\t\t}(rf.peers\[i\])$/ { n; s/$/; go func() { all.Wait(); rf.mu.Lock(); defer rf.mu.Unlock(); rf.leadWith(votes, args.Term) }()/ }
$a func (rf *Raft) leadWith(votes, term int) { if rf.Term == term && rf.role == candidate && votes > len(rf.peers)/2 { rf.lead() } }

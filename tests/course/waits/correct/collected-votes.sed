# A candidate reads the results of its calls from a channel, until it has a majority or all have returned.
s/^\tvotes := 1$/&; done := make(chan bool, len(rf.peers))/
s/^\t\tgo func(peer.*/& defer func() { done <- true }()/
s/if votes++; votes == len(rf.peers)\/2+1 {/if votes++; false {/
/^\t\t}(rf.peers\[i\])$/ { n; s/$/; go func() { for range rf.peers[1:] { <-done; rf.mu.Lock(); rf.leadWith(votes, args.Term); rf.mu.Unlock() } }()/ }
$a func (rf *Raft) leadWith(votes, term int) { if rf.Term == term && rf.role == candidate && votes > len(rf.peers)/2 { rf.lead() } }

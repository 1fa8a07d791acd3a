# A candidate asks one peer after the other, and counts the votes after the loop.
# Expect: raft.go:181, .*calls one peer after the other
s/^\tvotes := 1$/&; go func() {/
s/^\t\tgo func(peer/\t\tfunc(peer/
s/if votes++; votes == len(rf.peers)\/2+1 {/if votes++; false {/
/^\t\t}(rf.peers\[i\])$/ { n; s/$/; rf.mu.Lock(); defer rf.mu.Unlock(); rf.leadWith(votes, args.Term) }()/ }
$a func (rf *Raft) leadWith(votes, term int) { if rf.Term == term && rf.role == candidate && votes > len(rf.peers)/2 { rf.lead() } }

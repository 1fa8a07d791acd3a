# A new leader never leaves a loop.
# Expect: a goroutine spins at raft.go:[0-9]
s/^\trf.role = leader$/&; for rf.Term > 0 {}/

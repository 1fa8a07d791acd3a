# A follower reads past the end of its log.
# Expect: panic at raft.go:[0-9]* (from raft.go:[0-9]*): runtime error: index out of range
s/^\tif args.PrevLogIndex > rf.last() {$/\tif false {/

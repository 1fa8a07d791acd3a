# The vote is not restored after a restart.
# Expect: has no vote after a restart
s/^\trf.snapshot = persister.ReadSnapshot()$/&; rf.VotedFor = -1/

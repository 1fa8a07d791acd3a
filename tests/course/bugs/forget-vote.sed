# The vote is not restored after a restart.
# Expect: <<VOTE_FORGOTTEN>>
s/^\trf.snapshot = persister.ReadSnapshot()$/&; rf.VotedFor = -1/

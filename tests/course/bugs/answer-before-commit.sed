# A leader applies an entry as soon as it has appended it.
# Expect: commit-quorum
s/^\treturn rf.last(), rf.Term, true$/\trf.commit(rf.last()); &/

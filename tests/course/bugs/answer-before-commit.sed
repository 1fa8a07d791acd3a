# A leader applies an entry as soon as it has appended it.
# Expect: not linearizable
s/^\treturn rf.last(), rf.Term, true$/\trf.commit(rf.last()); &/

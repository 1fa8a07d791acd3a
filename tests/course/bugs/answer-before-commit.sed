# A leader applies an entry as soon as it has appended it.
# Expect: <<WRONG_ANSWER>>
s/^\treturn rf.last(), rf.Term, true$/\trf.commit(rf.last()); &/

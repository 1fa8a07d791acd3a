# A candidate counts votes for an earlier term.
# Expect: election-safety
s/ rf.Term != args.Term || rf.role != candidate / rf.role != candidate /

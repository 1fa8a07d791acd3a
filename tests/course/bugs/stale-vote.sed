# A candidate counts votes for an earlier term.
# Expect: became leader of term .* are needed
s/ rf.Term != args.Term || rf.role != candidate / rf.role != candidate /

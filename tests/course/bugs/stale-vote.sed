# A candidate counts votes for an earlier term.
# Expect: <<TOO_FEW_VOTES>>
s/ rf.Term != args.Term || rf.role != candidate / rf.role != candidate /

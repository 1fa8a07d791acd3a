# A candidate counts votes for an earlier term. It then leads without a majority.
# Expect: <<TOO_FEW_VOTES>>
s/ rf.Term != args.Term || rf.role != candidate / rf.role != candidate /

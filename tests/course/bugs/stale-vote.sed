# A candidate counts votes for an earlier term. It then leads without a majority, or next to the real winner.
# Expect: election-safety: 
s/ rf.Term != args.Term || rf.role != candidate / rf.role != candidate /

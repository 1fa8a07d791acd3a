# A candidate counts votes for an earlier term. It then leads next to the real winner.
# Expect: <<TWO_WINNERS>>
s/ rf.Term != args.Term || rf.role != candidate / rf.role != candidate /

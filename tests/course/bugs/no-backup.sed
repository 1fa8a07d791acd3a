# A leader does not lower nextIndex after a rejection.
# Expect: has \(not gone back to an entry that\|rejected the same append from\) peer
s/if reply.Index >= rf.matchIndex\[i\] && /if false \&\& /

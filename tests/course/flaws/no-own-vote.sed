# A candidate does not store its vote. It refuses others because of its role, which a restart loses.
s/rf.role, rf.VotedFor = candidate, rf.me/rf.role, rf.VotedFor = candidate, -1/
s/if isCurrent && isUpToDate/& \&\& rf.role == follower/

# A follower appends the entries of a repeated request again.
# Expect: log-matching
s/ && (index > rf.last() || rf.term(index) != entry.Term) {/ \&\& entry.Term > 0 {/
s/append(rf.Log\[:index-rf.First:index-rf.First\], /append(rf.Log, /

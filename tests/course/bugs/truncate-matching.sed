# A delayed message deletes entries that the log already has, and all entries after them. The leader still counts them.
# Expect: <<DELETES_ACKNOWLEDGED>>
s/ && (index > rf.last() || rf.term(index) != entry.Term) {/ \&\& entry.Term > 0 {/

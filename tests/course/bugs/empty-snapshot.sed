# Snapshot does nothing.
# Expect: Snapshot does not discard the log
s/^\tif index > rf.First {$/\tif false {/

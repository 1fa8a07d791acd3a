# A delayed message deletes entries that the log already has, and all entries after them.
# Needs one more line: its shrunk plan has seven.
# Cause: has the same entry
s/^            if self.log\[index:index + 1\] != \[entry\]:$/            if True:/

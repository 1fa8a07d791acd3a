# A leader commits an entry of an older term because a majority has it [R Figure 8].
# Cause: by counting copies
s/^\(        if index > self.commit_index\) and self.log\[index\]\[0\] == self.current_term:$/\1:/

# A request from an older term restarts the election timer.
s/^        if term < self.current_term: .*/&\n            if self.role != LEADER: self.restart_timer()/
# The search is slow, because an unmet expectation shrinks slowly.

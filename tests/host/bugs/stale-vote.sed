# A candidate counts votes for an earlier term.
# Cause: vote from term
s/^        if term == self.current_term and granted:$/        if granted:/

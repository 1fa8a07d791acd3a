# The vote is not restored after a restart, so a node can vote twice in one term.
# Cause: <<VOTE_FORGOTTEN>>
s/^        self.current_term, self.voted_for = journal.vote$/        self.current_term, self.voted_for = journal.vote[0], None/

# A candidate counts votes for an earlier term.
# Its shrunk plan has up to 9 lines.
# Explained: -> leader
s/^        if term == self.current_term and granted:$/        if granted:/

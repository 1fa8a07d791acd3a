# A repeated request is applied again.
# Its shrunk plan has up to 10 lines.
s/^        if request not in self.answers: .*$/        if True:/

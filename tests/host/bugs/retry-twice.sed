# A repeated request is applied again.
s/^        if request not in self.answers: .*$/        if True:/

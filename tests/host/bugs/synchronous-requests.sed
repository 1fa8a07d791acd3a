# A leader waits for one node's reply before it sends entries to the next node.
/def send_entries/,/self.send/ s/^        for node in self.others:$/        for node in [n for n in self.others if self.match_index[n] < len(self.log) - 1][:1]:/

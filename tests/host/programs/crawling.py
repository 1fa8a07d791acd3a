#!/usr/bin/python3 -BS
"""The template, but as slow as Figure 2 allows: each heartbeat carries one entry, and each rejection goes back by one.

With `starts-over` or `resigns`, it loses its way back after 40 rejections, which is a livelock.
With `never-commits`, it only replicates.
"""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../../examples"))
import raft

PREVIOUS = "before" if "own-names" in sys.argv else "prev_log_index"


class Raft(raft.Raft):
    def send_batch(self, node):
        first = self.next_index[node]
        self.send(node, "append_entries", term=self.current_term, **{PREVIOUS: first - 1},
                  prev_log_term=self.log[first - 1][0], leader_commit=self.commit_index,
                  entries=self.log[first:first + 1])

    def on_append_entries(self, *arguments, **more):
        more["prev_log_index"] = more.pop(PREVIOUS)
        super().on_append_entries(*arguments, **more)

    def on_appended(self, src, term, success, index):
        if self.role != raft.LEADER or term < self.current_term:
            return
        if success:
            self.match_index[src] = max(self.match_index[src], index)
            self.next_index[src] = self.match_index[src] + 1
        else:
            self.next_index[src] = max(self.next_index[src] - 1, self.match_index[src] + 1)
            if len(self.log) - self.next_index[src] > 40:
                self.lose_way(src)

    def commit_majority(self):
        if "never-commits" not in sys.argv:
            super().commit_majority()

    def lose_way(self, node):
        if "starts-over" in sys.argv:
            self.next_index[node] = len(self.log)
        if "resigns" in sys.argv:
            self.start_election()


raft.Raft = Raft
raft.main()

#!/usr/bin/env python3
"""raft.py with a bug: it saves its vote and its term in two files (docs/node-disks.md).

Each file is replaced atomically, but a crash between the two leaves the new vote in the old term:

    ringside sim --node ./two-files.py 5-crashes.plan
"""
import json
import os
import sys

sys.dont_write_bytecode = True
import raft


class TwoFiles(raft.Journal):
    def __init__(self, path):
        super().__init__(path)
        self.folder = os.path.dirname(path)
        if os.path.exists(f"{self.folder}/term"):
            self.vote = [self.load("term"), self.load("vote")]

    def save(self, node):
        if [node.current_term, node.voted_for] != self.vote:
            self.replace("vote", node.voted_for)
            self.replace("term", node.current_term)
        super().save(node)

    def load(self, name):
        with open(f"{self.folder}/{name}") as file:
            return json.load(file)

    def replace(self, name, value):
        path = f"{self.folder}/{name}"
        with open(path + ".new", "w") as file:
            json.dump(value, file)
            file.flush()
            os.fsync(file.fileno())
        os.rename(path + ".new", path)

        directory = os.open(self.folder, os.O_RDONLY)
        os.fsync(directory)
        os.close(directory)


raft.Journal = TwoFiles
raft.main()

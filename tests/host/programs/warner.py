#!/usr/bin/python3 -BS
"""Run the template, and send a warning: warner.py restart|once

restart  warns after each restart
once     warns only at the first `init` of each process
"""
import os
import sys

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)) + "/../../../examples")
import raft

write, starts = raft.write_message, []
open_journal = raft.Journal.__init__


def note_start(self, path):
    starts.append(os.path.exists(path))
    open_journal(self, path)


def write_message(src, dest, body):
    write(src, dest, body)
    if body["type"] == "init_ok" and (starts[-1] if sys.argv[1] == "restart" else len(starts) == 1):
        write(src, "ringside", {"type": "warning", "text": "slow recovery"})


raft.Journal.__init__, raft.write_message = note_start, write_message
raft.main()

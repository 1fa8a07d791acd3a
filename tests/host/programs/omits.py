#!/usr/bin/python3 -BS
"""The template, whose state reports omit the members that the arguments name."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../../examples"))
import raft

write_message = raft.write_message


def write_less(src, dest, body):
    if body["type"] == "state":
        body = {name: value for name, value in body.items() if name not in sys.argv[1:]}
    write_message(src, dest, body)


raft.write_message = write_less
raft.main()

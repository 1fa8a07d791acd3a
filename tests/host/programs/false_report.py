#!/usr/bin/python3 -BS
"""examples/raft.py, but from its 12th report on, n2 replaces MEMBER with the JSON text VALUE: false_report.py MEMBER VALUE"""
import json
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)) + "/../../../examples")
import raft

write = raft.write_message
count = 0


def write_message(src, dest, body):
    global count
    if src == "n2" and body["type"] == "state":
        count += 1
        if count >= 12:
            body = {**body, sys.argv[1]: json.loads(sys.argv[2])}
    write(src, dest, body)


raft.write_message = write_message
raft.main()

"""A script for --server that uses what version 1.1 adds. The peers share the directory argv[1]."""
import pathlib
import sys

import ringside

SHARED = pathlib.Path(sys.argv[1])
me = None


def start(self, peers):
    global me
    me = self
    assert me.is_added == (me.id == 3) and len(peers) == 2 + me.is_added
    return ["sleep", 1000]


def read(key):
    return (SHARED / key).read_text() if (SHARED / key).exists() else None


def write(key, value):
    (SHARED / key).write_text(value)


def status():
    return {"role": "leader" if me.name == (read("leader") or "n1") else "follower"}


ringside.serve(start, read, write, status=status, compaction_writes=100, max_value_bytes=1000,
               add_member=lambda peer: write("added", peer.name),
               remove_member=lambda peer: write("removed", peer.address),
               transfer=lambda peer: write("leader", peer.name),
               snapshot=lambda: write("snapshot", me.name))

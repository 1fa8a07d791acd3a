"""A command for --server, with members. Usage: DIRECTORY [FLAW]

The peers share the values and the members through the directory, which has a line in `calls` for
each call. Like etcd, a server exits as soon as it is not a member.
"""
import os
import pathlib
import sys

import ringside

SHARED, FLAW = pathlib.Path(sys.argv[1]), sys.argv[-1]
me = None


def note(*words):
    with open(SHARED / "calls", "a") as file:
        print(*words, file=file)


def member(peer):
    return SHARED / f"member-{peer.id}"


def start(self, peers):
    global me
    me = self
    if me.is_added:
        note(me.name, "joins", *(peer.name for peer in peers), "with", os.listdir())
    else:
        member(me).touch()
    return f"touch log; while [ -e {member(me)} -a ! -e {SHARED}/crash ]; do sleep .1; done; exit 7"


def path(key):
    if not member(me).exists() or (FLAW == "never-joins" and me.is_added):
        raise ConnectionRefusedError
    return SHARED / key


def read(key):
    return path(key).read_text() if path(key).exists() else None


def write(key, value):
    if key == "1000150" and FLAW == "loses":
        return
    if key == "1000150" and (FLAW == "stalls" or FLAW == "fails-once" and read(key) is None):
        path(key).write_text(value)
        raise TimeoutError

    path(key).write_text(value[:5000] if FLAW == "truncates" else value)


def status():
    return {"role": "leader" if str(me.id) == (read("leader") or "1") else "follower", "term": 1}


def remove_member(peer):
    if FLAW == "declines":
        raise ringside.Refused
    was_member = member(peer).exists()
    member(peer).unlink(missing_ok=True)
    if FLAW == "never-confirms" or (FLAW == "confirms-late" and was_member):
        raise TimeoutError


ringside.serve(start, read, write, status=status, election_timeout_ms=300, compaction_writes=300,
               start_timeout_s=5 if FLAW.startswith("never") else 100,
               add_member=lambda peer: member(peer).touch(), remove_member=remove_member,
               transfer=lambda peer: write("leader", str(peer.id)),
               snapshot=lambda: note(me.name, "takes a snapshot"))

"""A command for --server, with members. Usage: DIRECTORY [FLAW]

The peers share the values and the members through the directory, which has a line in `calls` for
each call. Like etcd, a server exits as soon as it is not a member.
"""
import os
import pathlib
import sys
import threading
import time

import ringside

SHARED, FLAW = pathlib.Path(sys.argv[1]), sys.argv[-1]
me, writing = None, threading.Lock()
ENDINGS = {"panics": "echo panic: out of range; exit 2", "aborts": "ulimit -c 0; kill -ABRT $$",
           "asserts": "echo assertion failed: x; exit 1"}


def note(*words):
    with open(SHARED / "calls", "a") as file:
        print(*words, file=file)


def member(peer):
    return SHARED / f"member-{peer.id}"


def start(self, peers):
    global me, is_restarted
    me, is_restarted = self, os.path.exists("log")
    if me.is_added and FLAW == "never-starts":
        raise KeyError("port")
    if me.is_added and FLAW == "never-runs":
        return ["no-such-program"]
    if FLAW == "forgets-term":
        (SHARED / "term").unlink(missing_ok=True)

    if me.is_added:
        note(me.name, "joins", *(peer.name for peer in peers), "with", os.listdir())
    else:
        member(me).touch()
    return (f"touch log; while [ -e {member(me)} -a ! -e {SHARED}/crash ]; do sleep .1; done; "
            + ENDINGS.get(FLAW, "exit 7"))


def path(key):
    if FLAW == "stays-down" and is_restarted:
        raise ConnectionRefusedError
    if not member(me).exists() or (FLAW in ("never-joins", "never-runs") and me.is_added):
        raise ConnectionRefusedError
    return SHARED / key


def read(key):
    if FLAW == "redirects" and me.id == 5 and key != "leader":
        raise ringside.Refused
    return path(key).read_text() if path(key).exists() else None


def write(key, value):
    if FLAW == "limits" and len(value) > 4096:
        raise ValueError("too large")
    if FLAW == "queues":
        with writing:
            time.sleep(0.5)
    if key == "1000150" and FLAW == "loses":
        return
    if key == "1000150" and (FLAW == "stalls" or FLAW == "fails-once" and read(key) is None):
        path(key).write_text(value)
        raise TimeoutError

    new = path(f"new-{threading.get_native_id()}")
    new.write_text(value[:5000] if FLAW == "truncates" else value)
    new.rename(path(key))


def leader():
    """With the flaw `stays`, the lowest member that is not paused leads."""
    if FLAW == "newcomer-leads" and (SHARED / "member-2").exists():
        return 2
    if FLAW != "stays":
        return int(read("leader") or 1)

    path(f"alive-{me.id}").touch()
    return min(int(file.name[-1]) for file in SHARED.glob("alive-*")
               if file.stat().st_mtime > time.time() - 1)


def status():
    id = leader()
    state = {"role": "leader" if id == me.id else "follower"}
    return state if FLAW == "stays" else {**state, "term": int(read("term") or id)}


def remove_member(peer):
    if FLAW == "declines" or (FLAW == "stays" and peer == me):
        raise ringside.Refused
    if FLAW == "never-returns":
        sys.exit("no")
    if FLAW == "hangs":
        time.sleep(1000)
    path(f"asked-{peer.id}").touch()
    if FLAW == "needs-two" and len(list(SHARED.glob("asked-*"))) < 2:
        raise TimeoutError("no quorum")

    was_member = member(peer).exists()
    member(peer).unlink(missing_ok=True)
    if FLAW == "never-confirms" or (FLAW == "confirms-late" and was_member):
        raise TimeoutError
    if peer == me:  # its server has exited, and cannot confirm the change
        (SHARED / "leader").write_text("2")
        raise ConnectionRefusedError


def transfer(peer):
    if FLAW == "transfers-late":
        threading.Timer(1, write, ["leader", str(peer.id)]).start()
    elif FLAW != "never-transfers":
        write("leader", str(peer.id))


is_hopeless = FLAW.startswith("never") or FLAW == "stays-down" and (SHARED / "ready").exists()
ringside.serve(start, read, write, status=status, election_timeout_ms=300, compaction_writes=300,
               start_timeout_s=5 if is_hopeless else 100,
               max_value_bytes=4096 if FLAW == "limits" else None,
               add_member=lambda peer: member(peer).touch(), remove_member=remove_member,
               transfer=transfer,
               snapshot=lambda: note(me.name, "takes a snapshot"))

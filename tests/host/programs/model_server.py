"""A command for --server: a store that is correct by construction. Usage: DIRECTORY OPTION...

All peers share the directory. Each key is a sequence of symbolic links, which are created
atomically, so a paused peer holds no lock. The network decides only which peers are available.
"""
import itertools
import os
import socket
import sys
import threading
import time

import ringside

SHARED, OPTIONS = sys.argv[1], sys.argv[2:]
TIMEOUT_S, TICK_S = 0.5, 0.1
Refusal = ringside.Refused if "Refused" in OPTIONS else ConnectionRefusedError
versions, heard, answered = {}, {}, {}
me = peers = None
known = 0, None  # the term and the leader, which an isolated peer does not update


def newest(key):
    for version in itertools.count(versions.get(key, 0)):
        if not os.path.islink(f"{SHARED}/{key}.{version + 1}"):
            versions[key] = version
            return version, os.readlink(f"{SHARED}/{key}.{version}") if version else None


def replace(key, version, value):
    try:
        os.symlink(value, f"{SHARED}/{key}.{version + 1}")
        return True
    except FileExistsError:
        return False


def recent(times):
    return [peer for peer, when in list(times.items()) if time.monotonic() - when < TIMEOUT_S]


def has_quorum():
    return len(recent(answered)) > len(peers) / 2


def has_leader():
    return known[1] and time.time() - os.lstat(f"{SHARED}/leader.{known[0]}").st_mtime < TIMEOUT_S


def exchange_heartbeats(udp):
    for peer in peers:
        udp.sendto(bytes([me.id, *recent(heard)]), (peer.address, 7000))
    try:
        while message := udp.recv(100):
            heard[message[0]] = time.monotonic()
            if me.id in message[1:]:
                answered[message[0]] = time.monotonic()
    except BlockingIOError:
        pass


def elect():
    global known
    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.bind(("", 7000))
    udp.setblocking(False)
    while not time.sleep(TICK_S):
        exchange_heartbeats(udp)
        if not has_quorum():
            continue
        known = newest("leader")
        if known[1] == me.name and "resigns" in OPTIONS:
            replace("leader", known[0], me.name)
        elif known[1] == me.name:
            os.utime(f"{SHARED}/leader.{known[0]}", follow_symlinks=False)
        elif not has_leader() and (known[1] or me.id == 1):
            replace("leader", known[0], me.name)


def start(*cluster):
    global me, peers
    me, peers = cluster
    threading.Thread(target=elect, daemon=True).start()
    return (f"if ! test -e installed; then sleep {2 if 'slow' in OPTIONS else 0}; "
            f"echo yes > installed; sync .; touch {SHARED}/{me.name}; fi; "
            "test -s installed && exec sleep 1000")


def when_available(action):
    while not (has_quorum() and has_leader()):
        time.sleep(TICK_S)
    return action()


def request(action):
    """Without a quorum, a request hangs or fails. In both cases, it takes effect later."""
    if not all(os.path.exists(f"{SHARED}/{peer.name}") for peer in peers):
        raise Refusal("still booting")
    if "Refused" in OPTIONS and known[1] != me.name:
        raise Refusal("not the leader")
    if "hangs" in OPTIONS or (has_quorum() and has_leader()):
        return when_available(action)

    threading.Thread(target=when_available, args=[action], daemon=True).start()
    raise TimeoutError("no quorum")


def change(key, new, accepts):
    while True:
        version, value = newest(key)
        if not accepts(value):
            return False
        if ("broken" in OPTIONS and version > 0) or replace(key, version, new):
            return True


def status():
    term, leader = known
    role = {"role": "leader" if leader == me.name else "follower"}
    has_term = "term" in OPTIONS or ("leader-term" in OPTIONS and leader == me.name)
    return {**role, "term": term} if has_term else role


ringside.serve(start, lambda key: request(lambda: newest(key)[1]),
               lambda key, value: request(lambda: change(key, value, lambda _: True)),
               lambda key, old, new: request(lambda: change(key, new, old.__eq__)),
               None if "no-status" in OPTIONS else status,
               # with a long timeout, a busy machine cannot cause an election
               election_timeout_ms=30000 if "resigns" in OPTIONS else 600, start_timeout_s=100)

#!/usr/bin/python3
"""Run unmodified etcd servers: ringside up -n 3 --server examples/etcd-server/server.py

With --serializable, reads need no quorum. Other options, such as --unsafe-no-fsync, go to etcd.
"""
import json
import sys
from base64 import b64decode, b64encode
from pathlib import Path
from urllib.error import HTTPError
from urllib.request import urlopen

import ringside


def removals(peer):
    return Path(f"../../removals-{peer.name}")  # all peers share this folder


def port(peer):
    """A joining etcd looks up its ID by its URL. With the old URL, it could get its removed ID."""
    return 2380 + (removals(peer).stat().st_size if removals(peer).exists() else 0)


def url(peer):
    return f"http://{peer.address}:{port(peer)}"


def start(me, peers):
    cluster = ",".join(f"{peer.name}={url(peer)}" for peer in peers)
    return ["etcd", "--name", me.name, "--initial-cluster", cluster, "--logger", "zap",
            "--initial-cluster-state", "existing" if me.is_added else "new",
            "--listen-peer-urls", f"http://0.0.0.0:{port(me)}",
            "--initial-advertise-peer-urls", url(me),
            "--snapshot-count", 100,
            *(option for option in sys.argv[1:] if option != "--serializable")]


def call(path, **arguments):
    with urlopen("http://127.0.0.1:2379/v3/" + path, json.dumps(arguments).encode()) as response:
        return json.load(response)


def encode(text):
    return b64encode(text.encode()).decode()


def read(key):
    result = call("kv/range", key=encode(key), serializable="--serializable" in sys.argv)
    return b64decode(result["kvs"][0].get("value", "")) if "kvs" in result else None


def write(key, value):
    call("kv/put", key=encode(key), value=encode(value))


def cas(key, old, new):
    result = call("kv/txn",
                  compare=[{"key": encode(key), "target": "VALUE", "value": encode(old)}],
                  success=[{"request_put": {"key": encode(key), "value": encode(new)}}])
    return result.get("succeeded", False)


def status():
    """The term in maintenance/status is only that of the last applied entry."""
    with urlopen("http://127.0.0.1:2379/debug/vars") as response:
        raft = json.load(response)["raft.status"]
    if raft["term"] == 0:  # a removed member has stopped its Raft
        return {"role": "follower"}
    return {"role": "leader" if raft["raftState"] == "StateLeader" else "follower",
            "term": raft["term"], "commit": raft["commit"]}


def find_member(peer):
    call("kv/range", key=encode("any"))  # after a linearizable read, the list is current
    members = call("cluster/member/list")["members"]
    return next((member["ID"] for member in members if url(peer) in member["peerURLs"]), None)


def reconfigure(path, **arguments):
    try:
        call(path, **arguments)
    except HTTPError as error:
        message = error.read().decode()
        is_refused = "unhealthy cluster" in message or "not enough started members" in message
        raise (ringside.Refused if is_refused else RuntimeError)(message)


def add_member(peer):
    if not find_member(peer):
        reconfigure("cluster/member/add", peerURLs=[url(peer)])


def remove_member(peer):
    if member := find_member(peer):
        reconfigure("cluster/member/remove", ID=member)
    with removals(peer).open("a") as file:
        file.write(".")


def transfer(peer):
    call("maintenance/transfer-leadership", targetID=find_member(peer))


def snapshot():
    """etcd takes Raft snapshots only by count. On request, it rewrites their database."""
    call("maintenance/defragment")


# After a snapshot, etcd keeps 5,000 entries.
ringside.serve(start, read, write, cas, status, election_timeout_ms=2000, compaction_writes=5200,
               add_member=add_member, remove_member=remove_member, transfer=transfer,
               snapshot=snapshot)

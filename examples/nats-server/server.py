#!/usr/bin/python3
"""Run NATS JetStream's key-value store: ringside up -n 3 --server examples/nats-server/server.py"""
import json
import socket
import uuid
from base64 import b64decode
from urllib.request import urlopen

import ringside

NO_MESSAGE = 10037


def start(me, peers):
    routes = ",".join(f"nats://{peer.address}:6222" for peer in peers)
    return ["nats-server", "--name", me.name, "--jetstream", "--store_dir", ".", "-m", 8222,
            "--cluster_name", "test", "--cluster", f"nats://{me.address}:6222", "--routes", routes]


def request(subject, body):
    inbox = "_INBOX." + uuid.uuid4().hex
    with socket.create_connection(("127.0.0.1", 4222), timeout=2) as connection:
        connection.sendall(f"CONNECT {{}}\r\nSUB {inbox} 1\r\n"
                           f"PUB {subject} {inbox} {len(body.encode())}\r\n{body}\r\n".encode())
        reply = json.loads(next(line for line in connection.makefile() if line.startswith("{")))

    if "error" in reply and reply["error"].get("err_code") != NO_MESSAGE:
        raise OSError(reply["error"]["description"])
    return reply


def setup():
    """Create a bucket. Without `allow_direct`, only its leader answers reads."""
    request("$JS.API.STREAM.CREATE.KV_test", json.dumps({
        "name": "KV_test", "subjects": ["$KV.test.>"], "num_replicas": 3,
        "storage": "file", "max_msgs_per_subject": 1, "discard": "new"}))


def read(key):
    query = json.dumps({"last_by_subj": "$KV.test." + key.encode().hex()})
    reply = request("$JS.API.STREAM.MSG.GET.KV_test", query)
    return b64decode(reply["message"].get("data", "")) if "message" in reply else None


def write(key, value):
    request("$KV.test." + key.encode().hex(), value)


def status():
    with urlopen("http://127.0.0.1:8222/jsz?streams=true") as response:
        streams = json.load(response)["account_details"][0].get("stream_detail", [])
    leaders = [stream["cluster"].get("leader") for stream in streams]  # none without a replica
    return {"role": "leader" if socket.gethostname() in leaders else "follower"}


ringside.serve(start, read, write, status=status, setup=setup,
               election_timeout_ms=9000, min_nodes=3)

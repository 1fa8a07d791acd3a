#!/usr/bin/python3
"""Run an unmodified etcd server as a node, in real time. See docs/testing-a-library.md."""
import argparse
import asyncio
import base64
import contextlib
import functools
import glob
import json
import mmap
import os
import re
import sys
import uuid

POLL_S = 0.25
BATCH_S = 0.02
RESEND_S = 0.5, 1, 2, 4                         # back off, or resends overload a busy machine
ROLES = {"StateFollower": "follower", "StatePreCandidate": "pre-candidate",
         "StateCandidate": "candidate", "StateLeader": "leader"}

tasks = set()                                   # asyncio keeps only weak references to tasks


def spawn(coroutine):
    task = asyncio.create_task(coroutine)
    tasks.add(task)
    task.add_done_callback(tasks.discard)
    return task


def is_saved(term):
    """Return whether the write-ahead log has a record of type 3, a HardState, with this term."""
    digits = [term >> shift & 0x7f for shift in range(0, max(term.bit_length(), 1), 7)]
    varint = bytes([digit | 0x80 for digit in digits[:-1]] + digits[-1:])
    record = rb"\x08\x03\x10.{1,5}\x1a.\x08" + re.escape(varint) + rb"\x10"
    with open(max(glob.glob("data/member/wal/*.wal")), "rb") as file:
        return re.search(record, mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ), re.DOTALL)


def socket_of(name):
    """Return the name of a Unix socket. etcd requires the form HOST:PORT.

    The name is relative, so the same peer URL leads to a different socket in each node's directory.
    etcd listens on its own name there, and this program listens on the names of the other nodes.
    """
    return name + ":0"


def encode(value):
    return base64.b64encode(json.dumps(value).encode()).decode()


async def call_etcd(path, arguments=None):
    """Call etcd's JSON API. Raise OSError if the call fails."""
    method, body = ("GET", "") if arguments is None else ("POST", json.dumps(arguments))
    reader, writer = await asyncio.open_unix_connection(socket_of("localhost"))
    with contextlib.closing(writer):
        writer.write(f"{method} {path} HTTP/1.0\r\nHost: localhost\r\n"
                     f"Content-Length: {len(body)}\r\n\r\n{body}".encode())
        head, _, answer = (await asyncio.wait_for(reader.read(), 10)).partition(b"\r\n\r\n")

    if not head.startswith(b"HTTP/1.0 200"):
        raise OSError(answer.decode())
    return json.loads(answer)


class Tunnel:
    """One end of a connection between two servers. Like TCP, it resends lost segments.

    Segment 0 is empty and opens the connection. Only one segment is in flight in each direction.
    """

    def __init__(self, node, peer, id, reader, writer):
        self.send = functools.partial(node.send_packet, peer, tunnel=id)
        self.writer, self.sent, self.received = writer, 0, 0
        self.acknowledged = asyncio.Event()

        node.tunnels[id] = self
        self.task = spawn(self.forward(reader))
        self.task.add_done_callback(lambda _: node.tunnels.update({id: None}))

    async def forward(self, reader):
        with contextlib.closing(self.writer), contextlib.suppress(OSError):
            await self.deliver(b"")
            while data := await reader.read(1 << 16):
                await self.deliver(data)
        self.send("close")

    async def deliver(self, data):
        self.acknowledged.clear()
        for wait_s in RESEND_S:
            if self.writer.is_closing():
                break
            self.send("segment", number=self.sent, data=base64.b64encode(data).decode())
            with contextlib.suppress(TimeoutError):
                await asyncio.wait_for(self.acknowledged.wait(), wait_s)
                self.sent += 1
                return
        raise ConnectionResetError

    def receive(self, type, number=None, data="", **_):
        if type == "close":
            self.writer.close()
        elif type == "ack" and number == self.sent:
            self.acknowledged.set()
        elif type == "segment" and number <= self.received:
            self.send("ack", number=number)
            if number == self.received:
                self.received += 1
                self.writer.write(base64.b64decode(data))


class Node:
    def __init__(self, name, is_serializable):
        self.name, self.is_serializable = name, is_serializable
        self.tunnels = {}                       # None marks a tunnel that is closed
        self.batches = {}
        self.has_leader = False

    def send(self, dest, type, **body):
        message = {"src": self.name, "dest": dest, "body": {"type": type, **body}}
        print(json.dumps(message), flush=True)

    async def run_etcd(self, names):
        for peer in set(names) - {self.name}:
            await asyncio.start_unix_server(functools.partial(self.accept, peer), socket_of(peer))

        with contextlib.suppress(FileNotFoundError):
            os.remove(socket_of("localhost"))   # a killed server leaves it behind

        peer_url, client_url = "unix://" + socket_of(self.name), "unix://" + socket_of("localhost")
        etcd = await asyncio.create_subprocess_exec(
            "etcd", "--name", self.name, "--data-dir", "data", "--pre-vote", "--logger", "zap",
            "--heartbeat-interval", "250", "--election-timeout", "2000",
            "--initial-cluster", ",".join(f"{name}=unix://{socket_of(name)}" for name in names),
            "--listen-peer-urls", peer_url, "--initial-advertise-peer-urls", peer_url,
            "--listen-client-urls", client_url, "--advertise-client-urls", client_url,
            stdin=asyncio.subprocess.DEVNULL, stdout=sys.stderr)
        spawn(etcd.wait()).add_done_callback(lambda _: os._exit(etcd.returncode))

    # ---- Connections between servers ----

    def send_packet(self, peer, type, **packet):
        """etcd has several connections to each peer. Their packets share one message."""
        if peer not in self.batches:
            asyncio.get_running_loop().call_later(
                BATCH_S, lambda: self.send(peer, "packets", packets=self.batches.pop(peer)))
        self.batches.setdefault(peer, []).append({"type": type, **packet})

    def accept(self, peer, reader, writer):
        Tunnel(self, peer, uuid.uuid4().hex, reader, writer)

    async def receive(self, peer, body):
        id, is_segment = body["tunnel"], body["type"] == "segment"
        if is_segment and body["number"] == 0 and id not in self.tunnels:
            with contextlib.suppress(OSError):  # etcd may not listen yet
                Tunnel(self, peer, id, *await asyncio.open_unix_connection(socket_of(self.name)))

        if tunnel := self.tunnels.setdefault(id):
            tunnel.receive(**body)
        elif is_segment:
            self.send_packet(peer, "close", tunnel=id)

    # ---- Clients ----

    async def serve(self, client, request):
        try:
            answer = await self.execute(**request)
        except OSError as error:                # code 13 says that the outcome is unknown
            answer = {"type": "error", "code": 13, "text": str(error)}
        self.send(client, in_reply_to=request["msg_id"], **answer)

    async def execute(self, type, key, **values):
        key, is_local = encode(key), type == "read" and self.is_serializable
        if not self.has_leader and not is_local:
            return {"type": "error", "code": 11, "text": "no leader"}

        if type == "read":
            result = await call_etcd("/v3/kv/range", {"key": key, "serializable": is_local})
            found = result.get("kvs")
            value = json.loads(base64.b64decode(found[0]["value"])) if found else None
            return {"type": "read_ok", "value": value}

        if type == "write":
            await call_etcd("/v3/kv/put", {"key": key, "value": encode(values["value"])})
            return {"type": "write_ok"}

        result = await call_etcd("/v3/kv/txn", {
            "compare": [{"key": key, "target": "VALUE", "value": encode(values["from"])}],
            "success": [{"request_put": {"key": key, "value": encode(values["to"])}}]})
        if result.get("succeeded"):
            return {"type": "cas_ok"}
        return {"type": "error", "code": 22, "text": "the value differs"}

    # ---- State reports ----

    async def poll(self):
        """Report the Raft state from /debug/vars. The status API has only the applied term."""
        names, term, reported = {}, None, None
        while True:
            await asyncio.sleep(POLL_S)
            with contextlib.suppress(OSError):
                if not names:
                    for member in (await call_etcd("/v3/cluster/member/list", {}))["members"]:
                        socket = member["peerURLs"][0].removeprefix("unix://")
                        names[f"{int(member['ID']):x}"] = socket.partition(":")[0]

                status = (await call_etcd("/debug/vars"))["raft.status"]
                state = {"term": status["term"], "role": ROLES[status["raftState"]],
                         "leader": names.get(status["lead"]),
                         "commit": status["commit"], "applied": status["applied"]}
                self.has_leader = state["leader"] is not None

                # etcd shows a new term before it has saved it.
                if state != reported and (state["term"] == term or is_saved(state["term"])):
                    self.send("ringside", "state", **state)
                    reported, term = state, state["term"]


async def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--serializable", action="store_true",
                        help="read from the local server without a quorum, which may be stale")
    options = parser.parse_args()

    stdin = asyncio.StreamReader(limit=1 << 21)
    await asyncio.get_running_loop().connect_read_pipe(
        lambda: asyncio.StreamReaderProtocol(stdin), sys.stdin)

    async for line in stdin:
        message = json.loads(line)
        src, body = message["src"], message["body"]
        if body["type"] == "init":
            os.chdir(body["ringside"]["dir"])
            node = Node(body["node_id"], options.serializable)
            await node.run_etcd(body["node_ids"])
            node.send(src, "init_ok", in_reply_to=body["msg_id"])
            spawn(node.poll())
        elif body["type"] == "packets":
            for packet in body["packets"]:
                await node.receive(src, packet)
        else:
            spawn(node.serve(src, body))


if __name__ == "__main__":
    asyncio.run(main())

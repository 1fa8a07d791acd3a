"""Connect an unmodified server to `ringside --server`. See docs/servers.md.

Ringside contains this file, and puts it on the PYTHONPATH of your command.
"""
import collections
import contextlib
import ctypes
import json
import math
import os
import pathlib
import re
import signal
import socket
import subprocess
import sys
import threading
import time

from ringside_members import Failure, Members


class Peer(collections.namedtuple("Peer", "id name address")):  # 1, "n1", "10.0.0.1"
    is_added = False  # true for `me` in start(), if it is not a founder of the cluster


class Refused(Exception):
    """The request had no effect and will never have one. The client asks another server."""


_POLL_S, _HANG_S, _SLOW_S = 0.2, 1, 2
_RETRY_S = 2  # for the boot of a server that did not listen after its last restart
_REQUESTS_MAX = 256
_PROBE_KEY, _ABSENT_KEY = "ringside-probe", "ringside-absent"
_UNSUPPORTED, _REFUSED, _UNKNOWN, _DIFFERS = 10, 11, 13, 22
_PR_SET_CHILD_SUBREAPER = 36
_TCP_ESTABLISHED, _TCP_LISTEN = "01", "0A"  # states in /proc/net/tcp
_UNIX_LISTEN = "00010000"  # flags in /proc/net/unix
_CRASH_SIGNALS = signal.SIGSEGV, signal.SIGABRT, signal.SIGBUS, signal.SIGILL, signal.SIGFPE
_ROLES = "leader", "follower", "candidate", "pre-candidate"
_SCRIPT_MARK = b"[script] "  # see host/process/panic_scanner.c
_SCRIPT_FILES = "script-files"  # see host/disk/file_damage.c


def serve(start, read, write, cas=None, status=None, setup=None,
          election_timeout_ms=2000, min_nodes=1, start_timeout_s=30, *, compaction_writes=None,
          max_value_bytes=None, add_member=None, remove_member=None, transfer=None, snapshot=None):
    """Start the server, and answer clients until it ends."""
    if not (10 <= election_timeout_ms <= 30000 and 1 <= min_nodes <= 63):
        sys.exit("serve() needs an election_timeout_ms of 10..30000, and a min_nodes of 1..63")
    if bool(add_member) != bool(remove_member):
        sys.exit("serve() needs both `add_member` and `remove_member`, or neither")
    if compaction_writes is not None and compaction_writes not in range(1, 60001):
        sys.exit("serve() needs a compaction_writes of 1..60000; make the server compact sooner")

    node = _Node(read, write, cas)
    init = json.loads(node.input.readline())["body"]
    node.name, node.is_alone = init["node_id"], len(init["node_ids"]) == 1

    peers = {name: Peer(int(name[1:]), name, "10.0.0." + name[1:]) for name in init["node_ids"]}
    os.chdir(init["ringside"]["dir"])
    socket.setdefaulttimeout(max(10, 2 * election_timeout_ms / 1000))
    is_new = not os.listdir()
    admin = _Admin(node, start_timeout_s, start=start, status=status, add_member=add_member,
                   remove_member=remove_member, transfer=transfer, snapshot=snapshot)
    with node.deadline(start_timeout_s, "start() must return the command, and not run it"):
        is_member = admin.begin(peers, init["ringside"].get("voters", peers))
    _mark_own_output()

    # A new cluster must serve. After a restart, there may be no quorum to wait for.
    if is_member and not init["ringside"].get("restarted"):
        if setup and is_new and node.name == "n1":
            node.set_up(setup, start_timeout_s)
        node.await_service(start_timeout_s, election_timeout_ms / 1000, status)
        os.write(admin.log, _SCRIPT_MARK + b"finds the server ready\n")
        os.sync()  # a power cut must not undo the installation
    elif is_member:
        if is_new:
            node.warn("a server restarts with an empty directory: it was wiped, or the data is "
                      "elsewhere")
        node.await_connection(start_timeout_s, admin.has_exited)
    else:
        _silence_mark(node.name).unlink(missing_ok=True)  # a removed server need not listen

    node.send("c0", "init_ok", in_reply_to=init["msg_id"], ringside={
        "syncs": True, "election_timeout_ms": election_timeout_ms, "min_nodes": min_nodes,
        "single_changes": bool(add_member), "transfers": bool(transfer),
        "snapshots": bool(snapshot),
        **({"compaction_writes": compaction_writes} if compaction_writes else {}),
        **({"max_value_bytes": max_value_bytes} if max_value_bytes else {})})
    admin.watch_members()
    if status:
        _spawn(node.poll, admin.checked_status)
    for line in node.input:
        message = json.loads(line)
        is_admin = message["body"]["type"] in ("change", "snapshot")
        _spawn(admin.answer if is_admin else node.answer, message["src"], message["body"])


def _spawn(function, *arguments):
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


def _repeat(function, period_s):
    while True:
        with contextlib.suppress(OSError):  # the disk may have a fault
            function()
        time.sleep(period_s)


def _exit_code(status):
    return os.WEXITSTATUS(status) if os.WIFEXITED(status) else 128 + os.WTERMSIG(status)


def _start_server(command, log, tolerates_exit):
    """Run the command below a process that adopts daemons, and return the ID of that process.

    The script exits when the server does, unless tolerates_exit(code) returns True.
    """
    def wait():
        code = _exit_code(os.waitpid(keeper, 0)[1])
        if not tolerates_exit(code):
            os._exit(code)

    if not command:
        sys.exit(f"start must return the server's command, but returns {command!r}")

    words = ["/bin/sh", "-c", command] if isinstance(command, str) else list(map(str, command))
    os.write(log, _SCRIPT_MARK + b"starts the server\n")
    if keeper := os.fork():
        _spawn(wait)
        return keeper

    ctypes.CDLL(None).prctl(_PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    try:
        server = subprocess.Popen(words, stdout=log, stderr=log)
    except OSError as error:
        text = f"cannot run {words[0]}: {error.strerror}; install it, or use its absolute path\n"
        os.write(log, text.encode())
        os._exit(1)  # in a thread, sys.exit() would give 0

    # While the command runs, an adopted process is a helper, which may fail but not crash.
    has_only_daemons = False
    with contextlib.suppress(ChildProcessError):
        while True:
            pid, status = os.wait()
            has_only_daemons |= pid == server.pid
            has_crashed = os.WIFSIGNALED(status) and os.WTERMSIG(status) in _CRASH_SIGNALS
            if has_crashed or has_only_daemons and status != 0:
                break
    os._exit(_exit_code(status))


def _file_versions(directory):
    """Return a name for each file below the directory. The name changes if the file is written."""
    versions = set()
    for path in directory.rglob("*"):
        with contextlib.suppress(OSError):
            file = path.lstat()
            versions.add(f"{file.st_ino}-{file.st_size}-{file.st_mtime_ns}")
    return versions


@contextlib.contextmanager
def _marking_own_files(directory):
    """Keep `corrupt-disk` away from the files that the block writes, such as a configuration."""
    marks, before = directory.parent / _SCRIPT_FILES, _file_versions(directory)
    yield
    for version in _file_versions(directory) - before:
        marks.mkdir(exist_ok=True)
        (marks / version).touch()


def _mark_own_output():
    """Mark the lines of the script and its helpers, so that a crash quotes only the server."""
    log, (source, sink) = os.dup(2), os.pipe()
    os.dup2(sink, 1)
    os.dup2(sink, 2)
    _spawn(lambda: all(os.write(log, _SCRIPT_MARK + line) for line in open(source, "rb")))

    # The thread does not outlive an uncaught exception.
    sys.excepthook = lambda *error: (os.dup2(log, 2), sys.__excepthook__(*error))


def _describe(error):
    return f"{type(error).__name__}: {error}".rstrip(": ")[:200]


def _is_refusal(error):
    cause = getattr(error, "reason", None)  # urllib wraps the errors of sockets
    return any(isinstance(each, (Refused, ConnectionRefusedError)) for each in (error, cause))


def _finds_no_listener(error):
    """Client libraries wrap the socket's error in their own, or only quote it."""
    chain = []
    while error is not None and error not in chain:
        chain.append(error)
        error = error.__cause__ or error.__context__

    # A Unix socket does not exist until its server listens.
    return any(isinstance(each, (ConnectionRefusedError, FileNotFoundError))
               or "connection refused" in str(each).lower() for each in chain)


def _silence_mark(name):
    """This file exists while a restarted server is overdue. host/server/server.c also reads it."""
    return pathlib.Path(os.environ["RINGSIDE_SERVED"]).with_name(f"not-listening-{name}")


def _is_anything_listening():
    """Return True if a TCP or Unix socket listens within this peer's network."""
    tables = ("tcp", _TCP_LISTEN), ("tcp6", _TCP_LISTEN), ("unix", _UNIX_LISTEN)
    for name, listens in tables:
        with contextlib.suppress(FileNotFoundError), open(f"/proc/net/{name}") as file:
            if any(line.split()[3:4] == [listens] for line in file):
                return True
    return False


def _has_local_connection():
    """Return True if a TCP connection is established within this peer's network."""
    rows = []
    for table in "/proc/net/tcp", "/proc/net/tcp6":
        with contextlib.suppress(FileNotFoundError), open(table) as file:
            rows += [line.split()[1:4] for line in file]

    return any(state == _TCP_ESTABLISHED and local.split(":")[0] == remote.split(":")[0]
               for local, remote, state in rows)


def _protocol_value(value):
    """The node protocol has numbers for values that look like integers."""
    if isinstance(value, bytes):
        value = value.decode(errors="replace")
    if value is not None and not isinstance(value, (str, int)):
        raise TypeError(f"read must return a string, bytes or None, not {type(value).__name__}")

    is_integer = isinstance(value, str) and re.fullmatch("0|-?[1-9][0-9]{0,18}", value)
    return int(value) if is_integer and -2**63 <= int(value) < 2**63 else value


class _Node:
    def __init__(self, read, write, cas):
        self.read, self.write, self.cas = read, write, cas
        self.name = self.obstacle = None
        self.members = None
        self.is_alone = False  # random plans also try clusters of one
        self.timeout_mark = None  # a file that tells the next start that the server never listened
        self.warnings, self.working = set(), set()
        self.lock, self.slots = threading.Lock(), threading.Semaphore(_REQUESTS_MAX)

        # Keep print() and child processes away from the protocol.
        self.input, self.output = open(os.dup(0), "rb"), open(os.dup(1), "w")
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
        os.dup2(2, 1)
        sys.stdout = sys.stderr

    def send(self, dest, type, **body):
        line = json.dumps({"src": self.name, "dest": dest, "body": {"type": type, **body}})
        with self.lock:
            print(line, file=self.output, flush=True)

    def warn(self, text):
        if text not in self.warnings:
            self.warnings.add(text)
            self.send("ringside", "warning", text=text)

    def count(self, text, is_note, **members):
        self.send("ringside", "warning", text=text, counted=True, note=is_note, **members)

    def count_success(self, function):
        """Ringside warns about a function that never works, so it needs only the first success."""
        if function not in self.working:
            self.working.add(function)
            self.count_call(function, error="")

    def count_call(self, function, error):
        """The error is shown if the function never works, or if it keeps a change open."""
        self.send("ringside", "warning", text=error, function=function)

    def count_exception(self, function, error):
        """Faults cause exceptions, so only those that look like bugs in the script are warnings."""
        is_bug = isinstance(error, (NameError, TypeError, AttributeError, ImportError, SystemExit))
        text = f"{function} raises {_describe(error)}"
        if not isinstance(error, Refused):
            self.count(text, is_note=not is_bug, function=function)
        elif function not in ("read", "write", "cas"):  # the history counts these
            self.count_call(function, text)

    @contextlib.contextmanager
    def deadline(self, timeout_s, obstacle):
        """If the block takes too long, the peer does not start, and `self.obstacle` says why."""
        def watch():  # counts short waits, so that the time in `pause` is left out
            if not any(is_done.wait(timeout_s / 100) for _ in range(100)):
                text = f"the server is not ready after {timeout_s} s (start_timeout_s)"
                load, cpus = os.getloadavg()[0], os.cpu_count()
                if self.is_alone:
                    text += " in a cluster of one (if it cannot run alone, set min_nodes)"
                elif load > 2 * cpus:
                    text += f", maybe because the machine is busy (load {load:.0f} on {cpus} CPUs)"
                text += f": {self.obstacle}"
                self.send("c0", "error", in_reply_to=1, code=_UNKNOWN, text=text)

        self.obstacle, is_done = obstacle, threading.Event()
        _spawn(watch)
        yield
        is_done.set()

    def attempt(self, function, name):
        """Return None if the function succeeds. Otherwise, wait a moment and return its error."""
        try:
            function()
        except Exception as error:
            self.obstacle = f"{name} raises {_describe(error)}"
            time.sleep(_POLL_S)
            return error

    def set_up(self, setup, timeout_s):
        with self.deadline(timeout_s, "setup() does not return"):
            while self.attempt(setup, "setup()") is not None:
                pass

    def await_service(self, timeout_s, election_s, status):
        """Wait until this server has served a request, or keeps refusing although another has.

        A server that boots also refuses, so it gets twice the time of the first server, and an
        election timeout. It gets nearly all the time if it refuses connections or its status fails.
        """
        def check_status():
            state = self.read_status(status)
            if state.get("term") == 0 or "candidate" in state["role"]:
                raise ValueError("the server follows no leader")

        served, begin = os.environ["RINGSIDE_SERVED"], time.time()
        with self.deadline(timeout_s, "it does not answer"):
            while (error := self.attempt(lambda: self.probe(served), "a request")) is not None:
                if not (_is_refusal(error) and os.path.isdir(served)):
                    continue

                waited_s, first_s = time.time() - begin, os.path.getmtime(served) - begin
                is_late = waited_s > 0.8 * timeout_s
                is_settled = is_late or waited_s > first_s + max(first_s, 0) + election_s
                if isinstance(error, Refused) and is_settled:
                    if not status:
                        return self.count("a server that only refuses is assumed to have booted; "
                                          "add `status`", is_note=True)
                    if self.attempt(check_status, "status()") is None:
                        return
                if is_late:
                    return self.warn(f"{self.name} has served nothing at the start: {self.obstacle}")

    def await_connection(self, timeout_s, has_exited):
        """Wait until a restarted server accepts a connection, so that deadlines follow its boot.

        Any answer will do, because the server may lack a quorum. For the same reason, it may accept
        a read and never answer. Some servers do not even listen without a quorum, so the peer also
        starts when the time is over. Its next restarts then wait only briefly, until it has
        listened again. Otherwise, a server that never recovers would take minutes to fail.
        """
        def knock():
            while not has_exited():
                could_answer = _is_anything_listening()
                try:
                    self.read(_PROBE_KEY)
                except BaseException as error:
                    # A command-line client fails with its own error, whatever the reason.
                    is_own_error = not could_answer and not isinstance(error, Refused)
                    if is_own_error or _finds_no_listener(error):
                        is_refused.set()
                        time.sleep(_HANG_S / 2 if self.timeout_mark else _POLL_S / 4)
                        continue
                return

        def wait(limit_s):
            # Count short waits, so that the time in `pause` is left out.
            waited_s = unanswered_s = 0
            while waited_s < limit_s:
                knocker.join(_POLL_S)
                waited_s += _POLL_S
                unanswered_s = 0 if is_refused.is_set() else unanswered_s + _POLL_S
                is_refused.clear()

                is_accepted = unanswered_s >= _HANG_S and _has_local_connection()
                if is_accepted or not knocker.is_alive() or has_exited():
                    mark.unlink(missing_ok=True)
                    return True
            return False

        mark = _silence_mark(self.name)
        has_timed_out, is_refused = mark.exists(), threading.Event()
        knocker = _spawn(knock)
        if wait(min(timeout_s, _RETRY_S) if has_timed_out else timeout_s):
            return

        if not has_timed_out:
            self.count(f"a restarted server accepts no connection within {timeout_s} s "
                       "(start_timeout_s)", is_note=True)
        mark.touch()
        self.timeout_mark = mark
        _spawn(wait, math.inf)

    def probe(self, served):
        self.write(_PROBE_KEY, "ready")
        os.makedirs(served, exist_ok=True)

        value = _protocol_value(self.read(_PROBE_KEY))
        if value not in ("ready", None):
            raise ValueError(f"read returns {value!r} after a write of 'ready'")
        self.probe_absent_key()

    def probe_absent_key(self):
        """An exception would hide lost writes, and a value would look like a bug in the server."""
        try:
            outcome = self.read(_ABSENT_KEY)
        except Refused:
            return
        except Exception as error:
            outcome = error
        if outcome is not None:
            raise ValueError(f"read of an absent key gives {outcome!r}, not None")

    def execute(self, request):
        type, key = request["type"], str(request["key"])
        if self.members and self.members.is_joining:  # it may still be a cluster of its own
            raise Refused("the server has not joined yet")
        if type == "read" and key == _ABSENT_KEY:  # a plan asks if this server serves or redirects
            with contextlib.suppress(Refused):
                self.read(key)
            return {"type": "read_ok", "value": None}
        if type == "read":
            return {"type": "read_ok", "value": _protocol_value(self.read(key))}
        if type == "write":
            if self.write(key, str(request["value"])) is False:
                raise TypeError("it must raise an exception if it fails, not return False")
            return {"type": "write_ok"}
        if not self.cas:
            self.warn("compare-and-set is not tested, because serve() has no `cas`")
            return {"type": "error", "code": _UNSUPPORTED, "text": "serve() has no `cas`"}

        is_replaced = self.cas(key, str(request["from"]), str(request["to"]))
        if is_replaced not in (True, False):
            raise TypeError("it must return True or False")
        return {"type": "cas_ok"} if is_replaced else {"type": "error", "code": _DIFFERS}

    def answer(self, client, request):
        reply = {"type": "error", "code": _REFUSED, "text": "too many requests are waiting"}
        if self.slots.acquire(blocking=False):
            try:
                reply = self.execute(request)
                if self.timeout_mark and reply["type"] != "error":
                    self.timeout_mark.unlink(missing_ok=True)  # a kill may follow the reply at once
            except BaseException as error:
                self.count_exception(request["type"], error)
                is_harmless = _is_refusal(error) or request["type"] == "read"
                reply.update(code=_REFUSED if is_harmless else _UNKNOWN, text=_describe(error))
            self.slots.release()
        self.send(client, in_reply_to=request["msg_id"], **reply)

    def read_status(self, status):
        state = json.loads(json.dumps(status() or {}))  # checks the types
        if state.setdefault("role", "follower") not in _ROLES:
            self.warn(f"status gives the role {state['role']!r}, which counts as 'follower'")
            state["role"] = "follower"
        return state

    def poll(self, status):
        reported = {}
        while True:
            try:
                state = self.read_status(status)
                if "term" in reported:  # some servers tell their term only while they lead
                    state.setdefault("term", 0)
                state = {**reported, **state}
            except BaseException as error:
                self.count_exception("status", error)
                state = reported and {**reported, "role": "follower"}

            if state != reported:
                self.send("ringside", "state", **state)
            reported = state
            time.sleep(_POLL_S)


class _Terms:
    """Checks the terms of one process of a server. They may not be Raft's, so this only warns."""

    def __init__(self, node):
        self.node, self.last, self.led = node, 0, 0

    def check(self, role, term):
        if not isinstance(term, int):
            return

        if term < self.last:
            self.node.count(f"the term of a running server has decreased: {self.node.name} "
                            f"reported {self.last}, and then {term}", is_note=False)
        self.last = term

        if role == "leader" and term > self.led:
            self.led = term
            self.claim(term)

    def claim(self, term):
        path = f"{os.environ['RINGSIDE_SERVED']}-term-{term}"
        with contextlib.suppress(FileExistsError):
            os.symlink(self.node.name, path)

        if (first := os.readlink(path)) != self.node.name:
            self.node.count(f"two servers claim to lead the same term: {first} and "
                            f"{self.node.name} in term {term}", is_note=False)


class _Admin:
    """Starts the server, and executes changes, transfers and snapshots."""

    def __init__(self, node, timeout_s, **functions):
        self.node, self.timeout_s, self.functions = node, timeout_s, functions
        self.peers = self.members = self.reported = None
        self.terms, self.failing = _Terms(node), set()
        self.directory = pathlib.Path.cwd()
        self.log = os.dup(2)  # the server's lines bypass _mark_own_output()
        self.report_lock, self.snapshot_lock = threading.Lock(), threading.Lock()

    def begin(self, peers, voters):
        """Start the server and return True, unless this peer is not a member."""
        self.peers, me = peers, peers[self.node.name]
        if not self.functions["add_member"]:
            self.launch(me, list(peers.values()), lambda code: False)
            return True

        by_id = {peer.id: peer for peer in peers.values()}
        self.members = self.node.members = Members(me, by_id, [peers[v].id for v in voters], self)
        self.members.follow_roster(may_join=False)
        return self.members.is_member

    def launch(self, me, members, tolerates_exit):
        self.terms = _Terms(self.node)
        with _marking_own_files(self.directory):
            command = self.functions["start"](me, members)
        return _start_server(command, self.log, tolerates_exit)

    def has_exited(self):
        """Only a server that joins or leaves may exit. Any other would have ended the script."""
        return self.members is not None and self.members.keeper is None

    def count_exit(self, code):
        os.write(self.log, b"\n%ssees a join or a removal end with code %d\n" % (_SCRIPT_MARK, code))
        self.node.count(f"a server that joins, leaves or has left exits with code {code}", True)

    def follow_roster(self):
        try:
            self.members.follow_roster()
        except BaseException as error:
            self.node.count_exception("starting a member", error)

    def watch_members(self):
        if self.members:
            _spawn(_repeat, self.report_voters, _POLL_S)
            _spawn(_repeat, self.follow_roster, _POLL_S)
            _spawn(_repeat, self.members.repeat_change, 1)

    def report_voters(self):
        with self.report_lock:
            voters = self.members.read().voters()
            if voters != self.reported:
                self.node.send("ringside", "state", **voters)
            self.reported = voters

    def status(self):
        """A server outside the cluster does not lead it, whatever it claims."""
        if self.members and not self.members.is_member:
            return {}

        state = self.functions["status"]()
        if state:
            self.node.count_success("status")
        else:
            self.node.count_call("status", f"status returns {state!r}")
        return state

    def checked_status(self):
        """Only one thread may call this, because answers to several could overtake each other."""
        terms, state = self.terms, self.status()
        if terms is self.terms and isinstance(state, dict):  # the same process has answered
            terms.check(state.get("role"), state.get("term"))
        return state

    def may_lead(self):
        with contextlib.suppress(Exception):
            status = self.functions["status"]
            return not status or status()["role"] == "leader"

    def answers(self):
        with contextlib.suppress(Exception):
            with contextlib.suppress(Refused):  # a follower may refuse everything
                self.node.read(_PROBE_KEY)
            return True

    def call(self, name, *arguments):
        """Call one of the script's functions, and turn its exceptions into a Failure."""
        slow = threading.Timer(_SLOW_S, self.node.count_call, [name, f"{name} has not returned"])
        if name not in self.failing:  # an earlier error says more
            slow.start()

        try:
            if self.functions[name](*arguments) is False:
                raise TypeError("it must raise an exception if it fails, not return False")
        except BaseException as error:
            self.failing.add(name)
            self.node.count_exception(name, error)
            reason = "declined" if isinstance(error, Refused) else "unconfirmed"
            raise Failure(reason, f"{name} raises {_describe(error)}") from None
        finally:
            slow.cancel()

        self.failing.discard(name)
        self.node.count_call(name, error="")

    def take_snapshot(self):
        if self.snapshot_lock.acquire(blocking=False):
            with contextlib.suppress(Failure):
                self.call("snapshot")
            self.snapshot_lock.release()
        else:
            self.node.count("a snapshot is skipped, because the last call has not returned", True)

    def change(self, op, peer):
        if op != "transfer":
            self.members.change(op, peer.id, self.timeout_s)
            return self.report_voters()

        is_outsider = self.members and peer.id not in self.members.read().members
        if is_outsider or peer.name == self.node.name:
            raise Failure("bad-target", "")
        self.call("transfer", peer)

        deadline = time.monotonic() + self.timeout_s
        while self.functions["status"] and self.may_lead():
            if time.monotonic() > deadline:
                raise Failure("unconfirmed", f"transfer returns, but {self.node.name} still leads")
            time.sleep(_POLL_S)

    def answer(self, client, request):
        if request["type"] == "snapshot":
            return self.take_snapshot()

        reply = {"type": "change_ok"}
        try:
            self.change(request["op"], self.peers[request["nodes"][0]])
        except Failure as failure:
            reply = {"type": "error", "reason": failure.args[0], "text": failure.args[1]}
            time.sleep(_POLL_S)  # after a refusal, the client asks again at once
        self.node.send(client, in_reply_to=request["msg_id"], **reply)

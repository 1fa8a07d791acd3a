"""Change the members of a cluster of servers. This is a private part of the module `ringside`.

The peers' scripts share a roster in a file, which no fault reaches. The roster has the members
that a server has confirmed, and at most one open change. An open change may take effect at any
time, so it is never abandoned: the leader repeats it until its server confirms it.
"""
import contextlib
import fcntl
import json
import os
import pathlib
import shutil
import signal
import threading
import time

_POLL_S, _RETRY_S = 0.2, 1


class Failure(Exception):
    """The arguments are a `reason` of docs/node-protocol.md, and a text."""


class Roster:
    """`invited` may start its server. `open` joins or leaves. `left` has an ID for each removal."""

    def __init__(self, members, outsiders):
        self.members, self.invited, self.open, self.left = members, None, None, outsiders

    def voters(self):
        """During a change, the real voters are one of two sets, and progress needs both."""
        new = set(self.members) ^ {self.open} if self.open else self.members
        return {"voters": [f"n{id}" for id in sorted(new)],
                "old_voters": [f"n{id}" for id in self.members if self.open]}


def _descendants(pid):
    with contextlib.suppress(OSError):
        for task in pathlib.Path(f"/proc/{pid}/task").iterdir():
            for child in map(int, (task / "children").read_text().split()):
                yield child
                yield from _descendants(child)


class Members:
    """One peer's view of the roster. It starts and stops the peer's server accordingly."""

    def __init__(self, me, peers, voters, server):
        """`peers` maps IDs to peers. `server` is a ringside._Admin."""
        self.me, self.peers, self.server = me, peers, server
        self.first = sorted(voters), sorted(set(peers) - set(voters))
        self.folder = pathlib.Path.cwd().parent.parent  # it lasts as long as the servers' data
        self.lock, self.keeper = threading.Lock(), None
        self.is_member = self.is_joining = self.is_erasing = False

    def read(self):
        roster = Roster(*map(list, self.first))
        with contextlib.suppress(FileNotFoundError):
            vars(roster).update(json.loads((self.folder / "members.json").read_text()))
        return roster

    @contextlib.contextmanager
    def editing(self):
        """Yield the roster. The locks are held during a call, so that calls cannot overlap."""
        with contextlib.ExitStack() as stack:
            try:
                if not self.lock.acquire(blocking=False):
                    raise BlockingIOError
                stack.callback(self.lock.release)
                file = stack.enter_context(open(self.folder / "members.lock", "w"))
                fcntl.lockf(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                raise Failure("busy", "") from None
            yield self.read()

    def write(self, roster):
        (self.folder / "members.new").write_text(json.dumps(vars(roster)))
        os.replace(self.folder / "members.new", self.folder / "members.json")

    def mark(self, roster, id, step):
        """Return the file that exists once a peer has taken this step since its last removal."""
        return self.folder / f"peer-{id}" / f"{step}-{roster.left.count(id)}"

    # ---- changes ----

    def attempt(self, roster):
        """Ask the server for the open change. An addition also needs a new server that answers."""
        id = roster.open
        if id in roster.members:
            self.server.call("remove_member", self.peers[id])
            roster.members.remove(id)
            roster.left.append(id)
        else:
            self.server.call("add_member", self.peers[id])
            if not self.mark(roster, id, "answered").exists():
                return
            roster.members = sorted([*roster.members, id])

        roster.open = roster.invited = None
        self.write(roster)

    def change(self, op, id, timeout_s):
        """Return when the change is confirmed, or raise Failure."""
        with self.editing() as roster:
            if roster.open:
                raise Failure("busy", f"the change of n{roster.open} is not confirmed")
            if (id in roster.members) == (op == "add"):
                raise Failure("is-member" if op == "add" else "not-member", "")
            if roster.members == [id]:
                raise Failure("last-voter", "")

            roster.open, roster.invited = id, id if op == "add" else None
            self.write(roster)
            text = f"n{id} does not answer"
            try:
                self.attempt(roster)
            except Failure as failure:
                reason, text = failure.args
                if reason == "declined":
                    roster.open = None
                    self.write(roster)
                    raise

        deadline = time.monotonic() + timeout_s
        while self.read().open == id:
            if time.monotonic() > deadline:
                raise Failure("unconfirmed", text)
            time.sleep(_POLL_S)

    def repeat_change(self):
        if self.is_member and self.read().open and self.server.may_lead():
            with contextlib.suppress(Failure), self.editing() as roster:
                if roster.open:
                    self.attempt(roster)

    # ---- this peer's server ----

    def excuses_exit(self, code):
        """A server may exit while it joins or leaves, and after its removal."""
        roster = self.read()
        if self.me.id in roster.members and self.me.id != roster.open:
            return False

        if not self.is_erasing:
            self.server.count_exit(code)
        time.sleep(_RETRY_S)
        self.keeper = None
        return True

    def erase(self):
        self.is_erasing = True
        while self.keeper:
            for pid in list(_descendants(self.keeper)):
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
            time.sleep(_POLL_S)
        self.is_erasing = False

        for path in pathlib.Path().iterdir():
            shutil.rmtree(path) if path.is_dir() and not path.is_symlink() else path.unlink()
        os.sync()  # a power cut must not bring the old member back

    def follow_roster(self, may_join=True):
        """Bring the server up if it belongs to the cluster. A new member starts without files."""
        roster, id = self.read(), self.me.id
        self.is_member, self.is_joining = id in roster.members, id == roster.invited
        if not (self.is_member or (self.is_joining and may_join)):
            return

        self.me.is_added = id in roster.left
        if self.me.is_added and not self.mark(roster, id, "erased").exists():
            self.erase()
            self.mark(roster, id, "erased").touch()

        if not self.keeper:
            members = [self.peers[each] for each in sorted({*roster.members, id})]
            self.keeper = self.server.launch(self.me, members, self.excuses_exit)

        if self.is_joining and id == roster.open and self.server.answers():
            self.mark(roster, id, "answered").touch()

"""Change the members of a cluster of servers. This is a private part of the module `ringside`.

The peers' scripts share a roster in a file, which no fault reaches. The roster has the members
that a server has confirmed, and the open changes. An open change may take effect at any time, so
it is never abandoned: the leader repeats it until its server confirms it.
"""
import contextlib
import fcntl
import json
import os
import pathlib
import shutil
import signal
import time

_POLL_S, _RETRY_S = 0.2, 1


class Failure(Exception):
    """The arguments are a `reason` of docs/node-protocol.md, and a text."""


class Roster:
    """Lists of IDs: `invited` may start, `open` join or leave, and `left` has each removal."""

    def __init__(self, members, outsiders):
        self.members, self.invited, self.open, self.left = members, [], [], outsiders

    def voters(self):
        """During a change, the real voters are between two sets, and progress needs both."""
        return {"voters": [f"n{id}" for id in sorted({*self.members} ^ {*self.open})],
                "old_voters": [f"n{id}" for id in self.members if self.open]}

    def begin(self, op, id):
        """Only removals of a minority may overlap. They test the server's own limit [T 4.1]."""
        changing = {*self.open, id}
        is_minority = changing <= {*self.members} and 2 * len(changing) < len(self.members)
        if self.open and (id in self.open or not is_minority):
            raise Failure("busy", f"the change of n{self.open[0]} is not confirmed")
        if (id in self.members) == (op == "add"):
            raise Failure("is-member" if op == "add" else "not-member", "")
        if self.members == [id]:
            raise Failure("last-voter", "")

        self.open.append(id)
        self.invited = sorted({*self.invited, id} - {*self.members})

    def confirm(self):
        self.left += [id for id in self.open if id in self.members]
        self.members = sorted({*self.members} ^ {*self.open})
        self.invited, self.open = sorted({*self.invited} - {*self.open}), []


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
        self.keeper = None
        self.is_member = self.is_joining = self.is_erasing = False

    def read(self):
        roster = Roster(*map(list, self.first))
        with contextlib.suppress(FileNotFoundError):
            vars(roster).update(json.loads((self.folder / "members.json").read_text()))

        for name in "invited", "open":  # version 1.1 has written one ID, or null
            if not isinstance(ids := getattr(roster, name), list):
                setattr(roster, name, [ids] if ids else [])
        return roster

    @contextlib.contextmanager
    def locking(self, name, mode):
        with open(self.folder / name, "w+") as file:
            try:
                fcntl.flock(file, mode)
            except BlockingIOError:
                raise Failure("busy", "") from None

            try:
                yield
            finally:
                fcntl.flock(file, fcntl.LOCK_UN)  # a new keeper may have inherited the file

    @contextlib.contextmanager
    def editing(self):
        with self.locking("members.lock", fcntl.LOCK_EX):
            yield (roster := self.read())
            (self.folder / "members.new").write_text(json.dumps(vars(roster)))
            os.replace(self.folder / "members.new", self.folder / "members.json")

    def mark(self, roster, id, step):
        """Return the file that exists once a peer has taken this step since its last removal."""
        return self.folder / f"peer-{id}" / f"{step}-{roster.left.count(id)}"

    # ---- changes ----

    def attempt(self, roster, ids):
        """Ask the server for these open changes. An addition also needs a server that answers."""
        for id in ids:
            is_removal = id in roster.members
            self.server.call("remove_member" if is_removal else "add_member", self.peers[id])
            if not (is_removal or self.mark(roster, id, "answered").exists()):
                raise Failure("unconfirmed", f"n{id} does not answer")

        with self.editing() as current:
            if current.open == ids:  # calls that overlap may undo each other, so they are repeated
                current.confirm()

    def change(self, op, id, timeout_s):
        """Return when the change is confirmed, or raise Failure."""
        text = ""
        with self.locking("calls.lock", fcntl.LOCK_SH | fcntl.LOCK_NB):
            with self.editing() as roster:
                roster.begin(op, id)

            try:
                self.attempt(roster, [id])
            except Failure as failure:
                reason, text = failure.args
                if reason == "declined":
                    with self.editing() as roster:
                        roster.open.remove(id)
                    raise

        deadline = time.monotonic() + timeout_s
        while id in self.read().open:
            if time.monotonic() > deadline:
                raise Failure("unconfirmed", text)
            time.sleep(_POLL_S)

    def repeat_change(self):
        roster = self.read()

        # A new server can win an election before its addition is confirmed. It must not confirm
        # that itself, because it may lead a cluster of its own. So all members then try.
        if self.is_joining and self.me.id in roster.open and self.server.may_lead():
            self.mark(roster, self.me.id, "leads").touch()
        has_new_leader = any(self.mark(roster, id, "leads").exists()
                             for id in roster.open if id not in roster.members)

        if self.is_member and roster.open and (has_new_leader or self.server.may_lead()):
            alone = fcntl.LOCK_EX | fcntl.LOCK_NB
            with contextlib.suppress(Failure), self.locking("calls.lock", alone):
                roster = self.read()
                self.attempt(roster, roster.open)

    # ---- this peer's server ----

    def tolerates_exit(self, code):
        """A server may exit while it joins or leaves, and after its removal."""
        roster = self.read()
        if self.me.id in roster.members and self.me.id not in roster.open:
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
        self.is_member, self.is_joining = id in roster.members, id in roster.invited
        if not (self.is_member or (self.is_joining and may_join)):
            return

        self.me.is_added = id in roster.left
        if self.me.is_added and not self.mark(roster, id, "erased").exists():
            self.erase()
            self.mark(roster, id, "erased").touch()

        if not self.keeper:
            members = [self.peers[each] for each in sorted({*roster.members, id})]
            self.keeper = self.server.launch(self.me, members, self.tolerates_exit)

        if self.is_joining and id in roster.open and self.server.answers():
            self.mark(roster, id, "answered").touch()

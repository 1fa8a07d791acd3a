"""A command for --server. Its argument selects a mistake that authors of such scripts make."""
import os
import pathlib
import sys
import threading
import time

import ringside

store = {}
INSTALL = ("test -e installed || { sleep 1; echo yes > new; mv new installed; sync .; }; "
           "test -s installed && exec sleep 1000")


def throw(error):
    raise error


def crashing(ending):
    """The server ends after a write of `crash`. The script writes to stderr before and after it."""
    def write(key, value):
        store[key] = value
        open(key, "w").close()

    print("a line of the script", file=sys.stderr)
    wait = "until test -e crash; do sleep 0.1; done; "
    return {"start": lambda me, peers: wait + ending, "write": write,
            "status": lambda: os.system("echo a line of its helper >&2") and None}


def dying():
    """A write of `crash` ends the server, and fails a moment before the server is gone."""
    def write(key, value):
        if key == "crash":
            pathlib.Path("../request").write_text(key)
            raise ConnectionResetError
        store[key] = value

    def start(me, peers):
        os.mkfifo("../request")
        return [sys.executable, "-S", "-c", "import os, time; open('../request').read(); time.sleep(0.03); os._exit(3)"]

    return {"start": start, "write": write}


def swap_without_reply(key, old, new):
    """A swap of `k` takes effect, but its reply is lost."""
    if store.get(key) != old:
        return False
    store[key] = new
    return key != "k" or throw(TimeoutError())


def leader_only():
    """Peer 1 serves at once. The others always refuse, and have a status once they are installed."""
    def start(me, peers):
        store["id"] = me.id
        return ["sleep", 1000] if me.id == 1 else INSTALL

    def write(key, value):
        if store["id"] != 1:
            raise ringside.Refused
        store[key] = value

    return {"start": start, "write": write, "election_timeout_ms": 100,
            "status": lambda: {"term": 1 if store["id"] == 1 else os.stat("installed").st_nlink}}


def sealed():
    """As in examples/etcd-server/README.md, each start needs a secret that peer 1 has made."""
    secret = pathlib.Path("../../secret")

    def unseal():
        while not (secret.exists() and secret.read_text()):
            time.sleep(0.1)
        store["unsealed"] = True

    def start(me, peers):
        threading.Thread(target=unseal, daemon=True).start()
        pathlib.Path("data").touch()
        return "exec sleep 1000"

    return {"start": start, "setup": lambda: secret.write_text("key"),
            "read": lambda key: store["unsealed"] and store.get(key)}


LAST_WORDS = "ulimit -c 0; echo last words; sleep 0.5; "
CRASHES = {"segfaults": LAST_WORDS + "kill -SEGV $$", "exits-silently": "exit 3",
           "reports": "echo 'fatal: no entry'; seq -f 'region %g' 30; " + LAST_WORDS + "kill -SEGV $$",
           "daemon-segfaults": "setsid -f sh -c 'sleep 0.1; kill -SEGV $$'; exec sleep 1000",
           "helper-fails": "setsid -f sh -c 'sleep 0.1; exit 4'; sleep 0.3; exit 3",
           "aborts-in-shell": LAST_WORDS + "sh -c 'kill -ABRT $$'; exit $?"}
CORRECT = {"start": lambda me, peers: ["sleep", 1000], "read": store.get, "write": store.__setitem__}
MISTAKES = {
    "none": {},
    "role-only": {"status": lambda: {"role": "leader"}},
    "commits": {"status": lambda: {"role": "leader", "term": 1, "commit": 77}},
    "start-hangs": {"start": lambda me, peers: time.sleep(1000), "start_timeout_s": 0.3},
    "setup-raises": {"setup": lambda: 1 / 0, "start_timeout_s": 0.5},
    "always-refuses": {"write": lambda *_: throw(ringside.Refused("no")), "start_timeout_s": 0.5},
    "refuses-at-first": {"start": lambda me, peers: INSTALL, "write": lambda key, value:
                         store.update({key: value}) if os.path.exists("installed")
                         else throw(ringside.Refused("booting"))},
    "loses-reply": {"cas": swap_without_reply},
    "dies": dying(),
    "sealed": sealed(),
    "boots-slowly": leader_only(),
    "only-refuses": {**leader_only(), "status": None},
    "long-timeout": {"election_timeout_ms": 60000},
    "raises": {"status": sys.exit, "write": lambda key, value:
               throw(KeyError("no room for " + value)) if key == "bad" else store.update({key: value})},
    "not-found": {"status": lambda: throw(OSError("404")), "snapshot": lambda: throw(OSError("405"))},
    "refuses": {"status": lambda: None, "snapshot": lambda: throw(ringside.Refused("busy")),
                "write": lambda key, value: store.update({key: value}) if key.startswith("ringside")
                else throw(ringside.Refused("read-only"))},
    "works-later": {"snapshot": lambda: store.pop("k")},
    "no-command": {"start": lambda me, peers: []},
    "absent-raises": {"read": store.__getitem__, "start_timeout_s": 0.5},
    "absent-is-empty": {"read": lambda key: store.get(key, ""), "start_timeout_s": 0.5},
    "types": {"read": lambda key: {1} if key == "bad" else store.get(key),
              "write": lambda key, value: key != "bad" and store.update({key: value}),
              "status": lambda: {"role": b"leader"}},
}

name = sys.argv[1]
ringside.serve(**{**CORRECT, **(crashing(CRASHES[name]) if name in CRASHES else MISTAKES[name])})
